import type { Model } from '../../protocol/model.ts';
import type {
  ChartOutline,
  OutlineArrow,
  OutlineState,
} from '../../engine/statechart/chart-outline.ts';
import { largest, type Point } from '../geometry.ts';
import {
  arrowContent,
  emptyContent,
  isContainer,
  isHistory,
  stateContent,
  type Content,
  type Notes,
} from './labels.ts';

/** A line from a state to another, for all arrows between the two. An arrow with several targets has several. */
export interface Connection {
  /** The id of its edge in the graph. */
  readonly id: string;
  readonly arrows: readonly OutlineArrow[];
  readonly source: string;
  readonly target: string;
}

/** The radius of the dot in which a state begins. */
export const dotRadius = 5;

const historySize = 26;

/** Between the words of a state and the states inside it. */
const innerGap = 18;

/** All lines of a chart that have a label. */
export function connectionsOf({ arrows }: ChartOutline): readonly Connection[] {
  const connections = new Map<string, Connection>();
  for (const [index, arrow] of arrows.entries()) {
    const { source } = arrow;
    for (const [at, target] of arrow.targets.entries()) {
      const ends = JSON.stringify([source, target]);
      const known = connections.get(ends) ?? {
        id: `arrow ${index} ${at}`,
        arrows: [],
        source,
        target,
      };
      connections.set(ends, { ...known, arrows: [...known.arrows, arrow] });
    }
  }
  return [...connections.values()];
}

/** What stands in a state of the chart. */
export function contentOf(outline: ChartOutline, state: OutlineState, notes: Notes): Content {
  return isHistory(state) ? emptyContent(historySize) : stateContent(state, outline.arrows, notes);
}

/** What stands beside a line: the labels of its arrows, one below the other and equally wide. */
export function labelsOf(
  { arrows }: ChartOutline,
  connection: Connection,
  notes: Notes,
): readonly Content[] {
  const labels = connection.arrows.map((arrow) => arrowContent(arrow, arrows, notes));
  const width = largest(labels.map((label) => label.width));
  return labels.map((label) => ({ ...label, width }));
}

/** The ids of a state and of what belongs to it. */
export const idOf = {
  state: (path: string) => `state ${path}`,
  /** The dot in which it begins. */
  dot: (path: string) => `dot ${path}`,
  /** The line from there, or from a history state. */
  start: (path: string) => `start ${path}`,
  /** Where a line ends whose other end is inside the same state. */
  mark: (connection: string) => `mark ${connection}`,
  /** The label of a line that leads back to where it starts, and the way back from there. */
  loop: (connection: string) => `loop ${connection}`,
  back: (connection: string) => `back ${connection}`,
};

/**
 * Whether a line leads to the state in which it starts. In the graph its label is a box below the state,
 * with one line from the state for the way there and another for the way back.
 */
export function isLoop({ source, target }: Connection): boolean {
  return source === target;
}

/** The state of a line that is around the one at its other end; undefined when none is. */
export function outerEnd({ source, target }: Connection): 'source' | 'target' | undefined {
  if (source === target) return undefined;
  if (isInside(target, source)) return 'source';
  return isInside(source, target) ? 'target' : undefined;
}

/**
 * Whether a line leads back to a state that comes earlier. The graph inverts it, so that it has no cycles
 * and earlier states are drawn above later ones.
 */
export function leadsBack(outline: ChartOutline, { source, target }: Connection): boolean {
  const places = placesOf(outline);
  return (places.get(target) ?? 0) < (places.get(source) ?? 0);
}

/** Each line asks for the places of its ends. */
const known = new WeakMap<ChartOutline, ReadonlyMap<string, number>>();

/** The order in which states are drawn: each after the one around it, those where it begins first. */
function placesOf(outline: ChartOutline): ReadonlyMap<string, number> {
  const places = known.get(outline) ?? new Map(pathsInOrder(outline).map((path, at) => [path, at]));
  known.set(outline, places);
  return places;
}

function pathsInOrder({ states }: ChartOutline): readonly string[] {
  const inside = new Map<string | null, OutlineState[]>();
  for (const state of states) {
    const siblings = inside.get(state.parent) ?? [];
    // The others stay in the order of the chart, in which most authors tell what happens.
    if (isStart(state, states)) siblings.unshift(state);
    else siblings.push(state);
    inside.set(state.parent, siblings);
  }
  const visit = (state: OutlineState): readonly string[] => [
    state.path,
    ...(inside.get(state.path) ?? []).flatMap(visit),
  ];
  return (inside.get(null) ?? []).flatMap(visit);
}

/** Whether the state around a state begins in it. */
function isStart({ path, parent }: OutlineState, states: readonly OutlineState[]): boolean {
  const initial = states.find((state) => state.path === parent)?.initial ?? null;
  return initial === path || (initial?.startsWith(`${path}.`) ?? false);
}

/** What a graph is to be laid out in. */
export interface Room {
  /** What states need at least, by their paths, besides what their words do. */
  readonly widths: ReadonlyMap<string, number>;
  /** How wide the parts of a state that no line joins are to be together, in terms of their height. */
  readonly aspectRatio: number;
}

/**
 * A chart as a graph of boxes, labels and lines that have sizes and no places.
 *
 */
export function graphOf(
  outline: ChartOutline,
  notes: Notes,
  { widths, aspectRatio }: Room,
): LayoutNode {
  const edges = [...startEdges(outline), ...connectionEdges(outline, notes)];
  return {
    id: 'picture',
    layoutOptions: rootOptions,
    children: nodesIn(null, {
      outline,
      notes,
      widths,
      aspectRatio,
      edges,
      open: openStates(outline),
    }),
    edges,
  };
}

interface Around extends Room {
  readonly outline: ChartOutline;
  readonly notes: Notes;
  readonly edges: readonly LayoutEdge[];
  /** The states that are laid out together with what is inside the states in them. */
  readonly open: ReadonlySet<string>;
}

function nodesIn(parent: string | null, around: Around): LayoutNode[] {
  const { outline, notes } = around;
  const places = placesOf(outline);
  const states = outline.states
    .filter((state) => state.parent === parent)
    .sort((one, other) => (places.get(one.path) ?? 0) - (places.get(other.path) ?? 0));
  const loops = connectionsOf(outline).filter(
    (connection) => isLoop(connection) && states.some(({ path }) => path === connection.target),
  );
  return [
    ...states.map((state) => nodeOf(state, around)),
    ...loops.map((connection) => ({
      id: idOf.loop(connection.id),
      ...sizeOf(labelsOf(outline, connection, notes)),
    })),
  ];
}

function nodeOf(state: OutlineState, around: Around): LayoutNode {
  const { outline, notes, widths, aspectRatio, edges, open } = around;
  const id = idOf.state(state.path);
  if (isHistory(state)) return { id, width: historySize, height: historySize };
  const content = contentOf(outline, state, notes);
  const { height } = content;
  const needed = Math.max(widthForEnds(id, edges), widths.get(state.path) ?? 0);
  const width = Math.max(content.width, needed);
  if (!isContainer(state)) return { id, width, height };
  const marks = marksOf(state, outline);
  const isPart = open.has(state.path) && open.has(state.parent ?? '');
  const size = [width, height];
  return {
    id,
    layoutOptions: {
      ...containerOptions,
      ...(open.has(state.path) ? openOptions : closedOptions),
      // Lines from the words of the state start at its top, so everything has to stand below them.
      'elk.separateConnectedComponents': String(
        !marks.some(({ id: mark }) => mark.startsWith(idOf.mark(''))),
      ),
      'elk.aspectRatio': String(aspectRatio),
      'elk.padding': `[top=${height + innerGap},left=16,bottom=16,right=16]`,
      'elk.nodeSize.constraints': 'MINIMUM_SIZE',
      // The kernel lays out from left to right and turns the result, but not this pair of a state that is laid out
      // together with the one around it.
      'elk.nodeSize.minimum': `(${(isPart ? size.toReversed() : size).join()})`,
    },
    children: [...marks, ...nodesIn(state.path, around)],
  };
}

/** The states whose border a line crosses, each with the one around it. All others are laid out by themselves. */
function openStates(outline: ChartOutline): ReadonlySet<string> {
  const parents = new Map(outline.states.map(({ path, parent }) => [path, parent]));
  const starts = outline.states.flatMap(({ path, initial }) =>
    initial === null ? [] : [{ source: path, target: initial }],
  );
  const open = new Set<string>();
  for (const { source, target } of [...connectionsOf(outline), ...starts]) {
    openAround(source, target);
    openAround(target, source);
  }
  return open;

  function openAround(inner: string, other: string): void {
    let path = parents.get(inner) ?? null;
    while (path !== null && path !== other && !isInside(other, path)) {
      open.add(path);
      path = parents.get(path) ?? null;
      if (path !== null) open.add(path);
    }
  }
}

function sizeOf(labels: readonly Content[]) {
  const height = labels.reduce((sum, label) => sum + label.height, 0);
  return { width: labels[0]?.width ?? 0, height };
}

/** What a box needs so that the heads of its arrows stand apart: lines come from above and leave below. */
function widthForEnds(id: string, edges: readonly LayoutEdge[]): number {
  const above = edges.filter(({ targets }) => targets.includes(id)).length;
  const below = edges.filter(({ sources }) => sources.includes(id)).length;
  return (Math.max(above, below) + 1) * endGap;
}

const endGap = 13;

function marksOf({ path, initial }: OutlineState, outline: ChartOutline): LayoutNode[] {
  const size = 2 * dotRadius;
  const mark = { layoutOptions: markOptions };
  return [
    ...(initial === null ? [] : [{ id: idOf.dot(path), width: size, height: size, ...mark }]),
    ...connectionsOf(outline)
      .filter((connection) => {
        const outer = outerEnd(connection);
        return (
          outer !== undefined &&
          path === (outer === 'source' ? connection.source : connection.target)
        );
      })
      .map(({ id }) => ({ id: idOf.mark(id), width: 1, height: 1, ...mark })),
  ];
}

function startEdges({ states }: ChartOutline): LayoutEdge[] {
  return states.flatMap((state) => {
    if (state.initial === null) return [];
    const { path, initial } = state;
    const from = isContainer(state) ? idOf.dot(path) : idOf.state(path);
    return [{ id: idOf.start(path), sources: [from], targets: [idOf.state(initial)] }];
  });
}

function connectionEdges(outline: ChartOutline, notes: Notes): LayoutEdge[] {
  return connectionsOf(outline).flatMap((connection): LayoutEdge[] => {
    const { id, source, target } = connection;
    if (isLoop(connection)) {
      const ends = { sources: [idOf.state(target)], targets: [idOf.loop(id)] };
      return [
        { id, ...ends },
        { id: idOf.back(id), ...ends },
      ];
    }
    const outer = outerEnd(connection);
    const ends = [
      outer === 'source' ? idOf.mark(id) : idOf.state(source),
      outer === 'target' ? idOf.mark(id) : idOf.state(target),
    ] as const;
    const [from, to] = leadsBack(outline, connection) ? [ends[1], ends[0]] : ends;
    const size = sizeOf(labelsOf(outline, connection, notes));
    const label = { id: `label ${id}`, text: id, ...size, layoutOptions: labelOptions };
    return [{ id, sources: [from], targets: [to], labels: [label] }];
  });
}

function isInside(inner: string, outer: string): boolean {
  return outer === '' || inner.startsWith(`${outer}.`);
}

/** A graph as the Eclipse Layout Kernel takes it, and gives it back with coordinates. */
export interface LayoutNode {
  readonly id: string;
  readonly x?: number;
  readonly y?: number;
  readonly width?: number;
  readonly height?: number;
  readonly layoutOptions?: LayoutOptions;
  readonly children?: LayoutNode[];
  readonly edges?: LayoutEdge[];
}

/** An edge between two nodes anywhere in the graph. */
export interface LayoutEdge {
  readonly id: string;
  readonly sources: string[];
  readonly targets: string[];
  readonly labels?: LayoutLabel[];
  readonly sections?: LayoutSection[];
}

/** The room for the label of an edge. */
export interface LayoutLabel {
  readonly id: string;
  readonly text: string;
  readonly x?: number;
  readonly y?: number;
  readonly width: number;
  readonly height: number;
  readonly layoutOptions: LayoutOptions;
}

/** The way of an edge. */
export interface LayoutSection {
  readonly id: string;
  readonly startPoint: Point;
  readonly bendPoints?: Point[];
  readonly endPoint: Point;
}

type LayoutOptions = Record<string, string>;

/**
 * What lays a graph out. It is an argument, since the layout kernel is large and no part of the checker: a
 * command brings it along, and a page in a browser gets layouts that were made before.
 */
export type LayoutEngine = (graph: LayoutNode) => Promise<LayoutNode>;

/** Options of a node that has others inside. */
const containerOptions: LayoutOptions = {
  'elk.algorithm': 'layered',
  'elk.direction': 'DOWN',
  'elk.edgeRouting': 'ORTHOGONAL',
  'elk.layered.nodePlacement.strategy': 'BRANDES_KOEPF',
  'elk.layered.nodePlacement.bk.fixedAlignment': 'BALANCED',
  'elk.spacing.componentComponent': '28',
  'elk.spacing.nodeNode': '28',
  'elk.spacing.edgeNode': '16',
  'elk.spacing.edgeEdge': '14',
  'elk.spacing.edgeLabel': '4',
  'elk.spacing.nodeSelfLoop': '14',
  'elk.layered.spacing.nodeNodeBetweenLayers': '26',
  'elk.layered.spacing.edgeNodeBetweenLayers': '14',
  'elk.layered.spacing.edgeEdgeBetweenLayers': '12',
};

/** Options of a state that is laid out together with what is inside the states in it. */
const openOptions: LayoutOptions = { 'elk.hierarchyHandling': 'INCLUDE_CHILDREN' };

/** Options of a state that is laid out by itself. Only there the kernel can keep to the order of the nodes. */
const closedOptions: LayoutOptions = {
  'elk.hierarchyHandling': 'SEPARATE_CHILDREN',
  'elk.layered.considerModelOrder.strategy': 'PREFER_NODES',
  'elk.layered.considerModelOrder.components': 'MODEL_ORDER',
};

/** Options of the graph as a whole: one layout of all levels, in coordinates of the picture. */
const rootOptions: LayoutOptions = {
  ...containerOptions,
  'elk.json.shapeCoords': 'ROOT',
  'elk.json.edgeCoords': 'ROOT',
  'elk.padding': '[top=12,left=12,bottom=12,right=12]',
};

/** Options of a label: it stands on its line. */
const labelOptions: LayoutOptions = {
  'elk.edgeLabels.placement': 'CENTER',
  'elk.edgeLabels.inline': 'true',
};

/** Options of a mark from which a line starts, above everything else in its state. */
const markOptions: LayoutOptions = {
  'elk.layered.layering.layerConstraint': 'FIRST',
};

/**
 * What the chart of a monitor is called among those of a model: by the name of the monitor, or `monitor:lamp`
 * where a role is called `lamp`.
 */
export function monitorChart(name: string, { processes }: Pick<Model, 'processes'>): string {
  return processes.some(({ role }) => role === name) ? `monitor:${name}` : name;
}
