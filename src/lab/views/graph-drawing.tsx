import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type {
  GraphPicture,
  GraphPictureNode,
} from '../../report/pictures/state-graph/merge-states.ts';
import { actionsText, placeEdgeLabels } from '../../report/pictures/state-graph/picture.ts';
import {
  graphPictureSvg,
  edgeLabelElements,
  nodeDescription,
} from '../../report/pictures/state-graph/svg.ts';
import { svgText } from '../../report/pictures/svg.ts';
import { selectGraphState, type ShownGraph } from '../commands/state-graph.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { isGraphFitted } from '../state/layout.ts';
import { scrollTo, drawnNumberAt } from './picture.tsx';

interface DrawingProps {
  readonly shown: OpenProtocol;
  readonly looked: ShownGraph;
  readonly picture: GraphPicture;
}

/** The picture of the graph. A click or Enter on a node selects its state. */
export function GraphDrawing({ shown, looked, picture }: DrawingProps) {
  const holder = useRef<HTMLDivElement>(null);
  const hadFocus = useRef(false);
  const { nodes } = picture;
  const here = hereIn(nodes);
  const { pointed, pointAtNothing, ...pointing } = usePointing();
  const svg = useMemo(
    () => graphPictureSvg(picture, { id: 'lab-graph', isNumbered: true }),
    [picture],
  );
  // Reset the highlighted node before the reader can interact with the new picture.
  useLayoutEffect(() => {
    if (holder.current === null) return;
    pointAtNothing();
    makeOperable(holder.current, picture, here);
    showNode(holder.current, here, hadFocus.current);
    hadFocus.current = false;
  }, [svg]);
  useLayoutEffect(() => placeLabels(holder.current, picture, pointed), [svg, pointed]);
  const go = (index: number) => {
    const [state] = nodes[index]?.states ?? [];
    if (state === undefined || holder.current === null) return;
    hadFocus.current = holder.current.contains(document.activeElement);
    selectGraphState(shown, looked, state);
  };
  return (
    <>
      <div
        ref={holder}
        class="picture graph-picture"
        data-fitted={isGraphFitted.value}
        tabIndex={nodes.length === 0 ? 0 : undefined}
        role="group"
        aria-label="Picture of the graph; the arrow keys move between its states"
        {...pointing}
        onClick={({ target }) => {
          const clicked = drawnNumberAt(target, 'node');
          if (clicked !== undefined) go(clicked);
        }}
        onKeyDown={(event) => {
          const from = drawnNumberAt(event.target, 'node');
          if (from === undefined || holder.current === null) return;
          const next = nodeFor(event, nodes, from);
          if (next === undefined) return;
          event.preventDefault();
          if (next === 'go') go(from);
          else showNode(holder.current, next, true);
        }}
        // Faultline generates this SVG and escapes its labels.
        dangerouslySetInnerHTML={{ __html: svg }}
      />
      <p class="graph-caption">{captionOf(picture, pointed ?? here)}</p>
    </>
  );
}

/**
 * The node to explain: under the pointer, or else focused. Scrolling under a resting pointer does
 * not count.
 */
function usePointing() {
  const [underMouse, setUnderMouse] = useState<number | undefined>(undefined);
  const [atKeys, setAtKeys] = useState<number | undefined>(undefined);
  return {
    pointed: underMouse ?? atKeys,
    pointAtNothing: () => {
      setUnderMouse(undefined);
      setAtKeys(undefined);
    },
    onPointerMove: ({ target }: Event) => setUnderMouse(drawnNumberAt(target, 'node')),
    onPointerLeave: () => setUnderMouse(undefined),
    onFocusIn: ({ target }: Event) => {
      setUnderMouse(undefined);
      setAtKeys(drawnNumberAt(target, 'node'));
    },
    onFocusOut: () => setAtKeys(undefined),
  };
}

/** The node that receives focus first: the selected one, or the first. */
function hereIn(nodes: readonly GraphPictureNode[]): number {
  return Math.max(
    0,
    nodes.findIndex(({ isHere }) => isHere),
  );
}

/** The result of a key press on a node: another node, `go` to select its state, or undefined. */
function nodeFor(event: KeyboardEvent, nodes: readonly GraphPictureNode[], from: number) {
  if (event.ctrlKey || event.metaKey || event.altKey) return undefined;
  if (event.key === 'Enter' || event.key === ' ') return 'go';
  return neighbourOf(nodes, from, event.key);
}

/** Describes a node and its next steps. */
function captionOf({ nodes, edges, bars }: GraphPicture, index: number): string {
  const node = nodes[index];
  if (node === undefined) return `The bars show ${bars.length} depths.`;
  const onwards = edges.filter(({ from, to }) => from === index && to !== index);
  const ways = onwards.map(({ actions }) => actionsText(actions)).join('; ');
  return `${nodeDescription(shortened(node))}. ${ways === '' ? 'No outgoing steps are shown.' : `Next steps: ${ways}.`}`;
}

/** Cuts the description of a node to 300 characters, for its caption. */
function shortened(node: GraphPictureNode): GraphPictureNode {
  const says = node.says.length > 300 ? `${node.says.slice(0, 300)} …` : node.says;
  return { ...node, says };
}

/** Turns the nodes into buttons. Tab reaches one of them, the arrow keys the others. */
function makeOperable(holder: Element, { nodes }: GraphPicture, first: number): void {
  if (nodes.length === 0) return;
  // An image cannot contain buttons, so it becomes a group.
  holder.querySelector('svg')?.setAttribute('role', 'group');
  for (const [index, node] of nodes.entries()) {
    const drawn = nodeIn(holder, index);
    drawn?.setAttribute('role', 'button');
    drawn?.setAttribute('tabindex', index === first ? '0' : '-1');
    if (node.isHere) drawn?.setAttribute('aria-current', 'true');
  }
}

/** Scrolls to a node and, if needed, focuses it. */
function showNode(holder: HTMLElement, index: number, hasFocus: boolean): void {
  const node = nodeIn(holder, index);
  if (node === null) return;
  if (hasFocus) {
    for (const other of holder.querySelectorAll('[tabindex="0"]')) {
      other.setAttribute('tabindex', '-1');
    }
    node.setAttribute('tabindex', '0');
    node.focus({ preventScroll: true });
  }
  scrollTo(holder, node);
}

/**
 * Finds the neighbor for an arrow key: in the same layer, or the nearest one of the next layer.
 *
 * @returns undefined for other keys and for an unknown node.
 */
function neighbourOf(
  nodes: readonly GraphPictureNode[],
  from: number,
  key: string,
): number | undefined {
  const node = nodes[from];
  if (node === undefined) return undefined;
  const middle = ({ x, width }: GraphPictureNode) => x + width / 2;
  const down = { ArrowDown: 1, ArrowUp: -1 }[key];
  const right = { ArrowRight: 1, ArrowLeft: -1 }[key];
  if (down === undefined && right === undefined) return undefined;
  const distance = (other: GraphPictureNode) => Math.abs(middle(other) - middle(node));
  const fitting = [...nodes.entries()].filter(([index, other]) => {
    if (down !== undefined) return other.depth === node.depth + down;
    const isRight = Math.sign(middle(other) - middle(node)) === right;
    return index !== from && other.depth === node.depth && isRight;
  });
  const [nearest] = fitting.sort(([, one], [, other]) => distance(one) - distance(other));
  // Stay at the edge of the picture.
  return nearest?.[0] ?? from;
}

/** Highlights the edges of a node, and labels its outgoing ones. */
function placeLabels(
  holder: Element | null,
  { nodes, edges }: GraphPicture,
  pointed: number | undefined,
): void {
  if (holder === null) return;
  holder.querySelector('.pointed-labels')?.remove();
  for (const [index, { from, to }] of edges.entries()) {
    const isOwn = pointed !== undefined && (from === pointed || to === pointed);
    holder.querySelector(`[data-edge="${index}"]`)?.classList.toggle('pointed', isOwn);
  }
  if (pointed === undefined) return;
  const onwards = edges.filter(({ from, label }) => from === pointed && label === undefined);
  // Labels may cover other nodes, but not those of the highlighted edges.
  const ends = new Set([pointed, ...onwards.map(({ to }) => to)]);
  const obstacles = nodes.map((node, index) =>
    ends.has(index) ? node : { ...node, x: 0, y: 0, width: 0, height: 0 },
  );
  const labels = placeEdgeLabels(onwards, obstacles);
  const layer = document.createElementNS('http://www.w3.org/2000/svg', 'g');
  layer.setAttribute('class', 'pointed-labels');
  layer.setAttribute('aria-hidden', 'true');
  layer.innerHTML = labels.flatMap(edgeLabelElements).map(svgText).join('');
  holder.querySelector('svg')?.append(layer);
}

function nodeIn(holder: Element, index: number): SVGElement | null {
  return holder.querySelector<SVGElement>(`[data-node="${index}"]`);
}
