import type { StateGraph } from '../../../traces/simulation/state-graph.ts';
import { baseline, type Box, type Point } from '../geometry.ts';
import { labelElements, markElement } from '../spacetime/shapes.ts';
import {
  arrowHead,
  element,
  numberText,
  pictureText,
  pointsText,
  textElement,
  type PictureOptions,
  type StyleRules,
  type SvgElement,
} from '../svg.ts';
import { nodeText } from './layers.ts';
import type {
  DepthBar,
  GraphPictureEdge,
  GraphPicture,
  LegendEntry,
  GraphPictureNode,
} from './merge-states.ts';
import { graphPicture, type GraphPictureOptions } from './picture.ts';

/** How to draw a state graph. */
export interface GraphSvgOptions extends PictureOptions, GraphPictureOptions {
  /** Whether to number nodes and edges with `data-node` and `data-edge`, for interactive pages. */
  readonly isNumbered?: boolean | undefined;
}

/** Draws a state graph as an SVG document that ends with a line break. */
export function graphSvg(graph: StateGraph, options: GraphSvgOptions = {}): string {
  return graphPictureSvg(graphPicture(graph, options), options);
}

/** Draws a state graph with an existing layout. */
export function graphPictureSvg(
  picture: GraphPicture,
  { isNumbered = false, ...options }: GraphSvgOptions = {},
): string {
  const { width, height, heading, nodes, bars } = picture;
  const [title = '', ...more] = heading.map(({ label }) => label.lines.join(' '));
  const isMarked = isNumbered || nodes.some(({ kind, isHere }) => kind !== undefined || isHere);
  return pictureText(
    {
      kind: 'graph',
      title,
      description: [...more, ...bars.map(({ says }) => says), ...nodes.map(nodeDescription)].join(
        '. ',
      ),
      width,
      height,
      rules: isMarked ? { ...graphRules, ...markRules } : graphRules,
      content: contentOf(picture, isNumbered),
    },
    options,
  );
}

function contentOf(
  { heading, nodes, edges, depths, bars, legend }: GraphPicture,
  isNumbered: boolean,
): readonly SvgElement[] {
  const ranks = { no: 0, stem: 1, cycle: 2 };
  const numbered = edges.map((edge, index) => ({ edge, index }));
  const last = numbered.sort((one, other) => ranks[one.edge.onPath] - ranks[other.edge.onPath]);
  const number = (index: number) => (isNumbered ? index : undefined);
  return [
    ...depths.flatMap((label) => labelElements(label, 'muted')),
    ...last.map(({ edge, index }) => edgeElement(edge, nodes, number(index))),
    ...nodes.map((node, index) => nodeElement(node, number(index))),
    ...edges.flatMap(({ label }) => edgeLabelElements(label)),
    ...bars.flatMap(barElements),
    ...legend.flatMap(meaningElements),
    ...heading.flatMap(({ kind, label }) => labelElements(label, kind)),
  ];
}

/** The font of the letter that shows a node's kind of state. */
const letter = { size: nodeText.size, bold: true };

/** Describes a node, including its symbols. */
export function nodeDescription(node: GraphPictureNode): string {
  const { says, depth, isInitial, isEnd, violates, isFrontier, kind, isHere } = node;
  return [
    says,
    isInitial ? 'initial' : `depth ${depth}`,
    ...(isEnd ? ['no step is possible'] : []),
    ...(isFrontier ? ['not explored further'] : []),
    ...violates.map((name) => `violates ${name}`),
    ...(kind === undefined ? [] : [`${kind.letter}: ${kind.says}`]),
    ...(isHere ? ['the selected state'] : []),
  ].join('; ');
}

function nodeElement(node: GraphPictureNode, number: number | undefined): SvgElement {
  const { x, y, width, height, lines, isInitial, isEnd, violates, isFrontier, onPath } = node;
  const { kind, isHere } = node;
  const isRound = width === height && lines.length <= 1;
  const kinds = [
    ...(violates.length > 0 ? ['violating'] : []),
    ...(isFrontier ? ['frontier'] : []),
    ...(onPath === 'no' ? [] : [onPath]),
    ...(kind === undefined ? [] : [`kind-${kind.colour}`]),
    ...(isHere ? ['here'] : []),
  ];
  const shape = (box: Box) => shapeElement(box, { isRound, isEnd });
  // The cross must not cover the number of states.
  const inset = isRound ? width * 0.1 : 0;
  const cross = { x: x + width - inset, y: y + inset };
  return element('g', { class: ['node', ...kinds].join(' '), 'data-node': number }, [
    element('title', {}, [nodeDescription(node)]),
    ...(isHere ? [pointer({ x: x - (isInitial ? 5 : 1), y: y + height / 2 })] : []),
    ...(isInitial ? [shape({ x: x - 4, y: y - 4, width: width + 8, height: height + 8 })] : []),
    shape({ x, y, width, height }),
    ...lines.map((line, index) =>
      textElement(line, {
        x: isRound ? x + width / 2 : x + nodeText.padding,
        y: isRound
          ? y + baseline(height, nodeText)
          : y + nodeText.padding / 2 + index * nodeText.line + baseline(nodeText.line, nodeText),
        ...(isRound && { anchor: 'middle' as const }),
        size: nodeText.size,
      }),
    ),
    ...(kind !== undefined && !isRound
      ? [
          textElement(kind.letter, {
            x: x + width - 6,
            y: y + nodeText.padding / 2 + baseline(nodeText.line, nodeText),
            anchor: 'end',
            ...letter,
          }),
        ]
      : []),
    ...(violates.length > 0 ? [markElement('lost', cross)] : []),
  ]);
}

/** Draws a triangle that points at the selected state from the left. */
function pointer({ x, y }: Point): SvgElement {
  const points = [
    { x: x - 1, y },
    { x: x - 12, y: y - 7 },
    { x: x - 12, y: y + 7 },
  ];
  return element('polygon', { class: 'pointer', points: pointsText(points) });
}

/** Draws a circle or a box. States without transitions have sharp corners. */
function shapeElement(
  { x, y, width, height }: Box,
  { isRound, isEnd }: { readonly isRound: boolean; readonly isEnd: boolean },
): SvgElement {
  const rx = isEnd ? 0 : isRound ? width / 2 : 8;
  return element('rect', { x, y, width, height, rx });
}

function edgeElement(
  { from, to, way, actions, onPath }: GraphPictureEdge,
  nodes: readonly GraphPictureNode[],
  number: number | undefined,
): SvgElement {
  const [start, ...others] = way as [Point, ...Point[]];
  const tip = way.at(-1) as Point;
  const before = way.at(-2) as Point;
  const isBack = way.length > 2;
  const kinds = ['edge', ...(isBack ? ['back'] : []), ...(onPath === 'no' ? [] : [onPath])];
  const curve = others.map(({ x, y }) => `${numberText(x)} ${numberText(y)}`).join(' ');
  const ends = [nodes[from], nodes[to]].map((node) => node?.says.split(':')[0]).join(' → ');
  return element('g', { class: kinds.join(' '), 'data-edge': number }, [
    element('title', {}, [`${ends}: ${actions.join('; ')}`]),
    element('path', {
      d: `M${numberText(start.x)} ${numberText(start.y)} ${isBack ? 'C' : 'L'}${curve}`,
    }),
    element('polygon', { points: pointsText(arrowHead(before, tip, 7)) }),
  ]);
}

/** Draws the label of an edge on a background that hides the line. */
export function edgeLabelElements(label: GraphPictureEdge['label']): readonly SvgElement[] {
  if (label === undefined) return [];
  const { x, y, width, height } = label;
  const ground = element('rect', { class: 'backdrop', x, y, width, height });
  return [ground, ...labelElements(label, 'muted')];
}

function barElements({ x, y, width, height, violatingWidth, label, says }: DepthBar) {
  return [
    element('rect', { class: 'bar', x, y, width, height }, [element('title', {}, [says])]),
    ...(violatingWidth === 0
      ? []
      : [element('rect', { class: 'bar violating', x, y, width: violatingWidth, height })]),
    ...labelElements(label, 'muted'),
  ];
}

function meaningElements({ sign, at, label, kind: own }: LegendEntry): readonly SvgElement[] {
  const box = { x: at.x - 7, y: at.y - 7, width: 14, height: 14 };
  const shapes: Readonly<Record<LegendEntry['sign'], readonly SvgElement[]>> = {
    initial: [
      element('circle', { cx: at.x, cy: at.y, r: 9 }),
      element('circle', { cx: at.x, cy: at.y, r: 6 }),
    ],
    end: [element('rect', box)],
    violating: [element('circle', { cx: at.x, cy: at.y, r: 8 }), markElement('lost', at)],
    frontier: [element('circle', { cx: at.x, cy: at.y, r: 7 })],
    merged: [
      element('circle', { cx: at.x, cy: at.y, r: 9 }),
      textElement('n', { x: at.x, y: at.y + 4, anchor: 'middle', size: nodeText.size }),
    ],
    path: [element('path', { d: `M${at.x - 9} ${at.y} h18` })],
    cycle: [element('path', { d: `M${at.x - 9} ${at.y} h18` })],
    here: [pointer({ x: at.x + 6, y: at.y })],
    kind: [
      element('circle', { cx: at.x, cy: at.y, r: 8 }),
      textElement(own?.letter ?? '', { x: at.x, y: at.y + 4, anchor: 'middle', ...letter }),
    ],
  };
  const kind =
    { path: 'edge stem', cycle: 'edge cycle', kind: `node kind-${own?.colour ?? 0}` }[
      sign as string
    ] ?? `node ${sign}`;
  return [element('g', { class: kind }, shapes[sign]), ...labelElements(label, 'muted')];
}

/** The styles of a state graph. */
const graphRules: StyleRules = {
  '.model, .note, .muted': 'fill: var(--muted)',
  '.node rect, .node circle': 'fill: var(--panel); stroke: var(--line); stroke-width: 1.5',
  '.node.stem rect': 'fill: var(--accent-soft); stroke: var(--accent); stroke-width: 3',
  '.node.cycle rect': 'fill: var(--warn-soft); stroke: var(--warn); stroke-width: 3',
  '.node.violating rect, .node.violating circle':
    'fill: var(--bad-soft); stroke: var(--bad); stroke-width: 2.5',
  '.node.frontier rect, .node.frontier circle': 'stroke-dasharray: 3 3',
  '.mark': 'fill: none; stroke: var(--bad); stroke-width: 3; stroke-linecap: round',
  '.edge path': 'fill: none; stroke: var(--line); stroke-width: 1',
  '.edge polygon': 'fill: var(--line)',
  '.edge.back path': 'stroke-dasharray: 4 3',
  '.edge.stem path': 'stroke: var(--accent); stroke-width: 3; stroke-dasharray: none',
  '.edge.stem polygon': 'fill: var(--accent)',
  '.edge.cycle path': 'stroke: var(--warn); stroke-width: 4; stroke-dasharray: none',
  '.edge.cycle polygon': 'fill: var(--warn)',
  '.bar': 'fill: var(--accent-soft); stroke: var(--accent)',
  '.bar.violating': 'fill: var(--bad-soft); stroke: var(--bad)',
};

/** The color of each kind of state. These are the colors that other pictures use for processes. */
const kindRules: StyleRules = Object.fromEntries(
  [1, 2, 3, 4, 5, 6, 7, 8].flatMap((colour) => [
    [`.kind-${colour} rect, .kind-${colour} circle`, `stroke: var(--process-${colour})`],
    // The outline shows the path of a trace, and violations override the fill.
    [
      `.node.kind-${colour}:not(.violating) rect, .node.kind-${colour} circle`,
      `fill: var(--process-${colour}); fill-opacity: 0.22`,
    ],
  ]),
);

/** The styles of kinds and of the selected state, which only some graphs need. */
const markRules: StyleRules = {
  ...kindRules,
  '.pointer': 'fill: var(--accent); stroke: var(--surface)',
  '.node.here rect': 'stroke: var(--accent); stroke-width: 4',
};
