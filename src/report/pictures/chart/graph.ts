import { memoize } from '../../../base/maps.ts';
import type { Model } from '../../../protocol/model.ts';
import type {
  ChartOutline,
  OutlineArrow,
  OutlineState,
} from '../../../engine/statechart/chart-outline.ts';
import { largest, type Point } from '../geometry.ts';
import { arrowContent, emptyContent, stateContent, type Content } from './contents.ts';
import { isContainer, isHistory, isWithin, type Notes } from './labels.ts';
import { flowOf } from './main-path.ts';

/**
 * One drawn line that stands for all arrows from one state to another. An arrow with several
 * targets belongs to several connections.
 */
export interface Connection {
  /** The id of its edge in the graph. */
  readonly id: string;
  readonly arrows: readonly OutlineArrow[];
  readonly source: string;
  readonly target: string;
}

/** The radius of the dot that marks an initial state. */
export const dotRadius = 7;

const historySize = 26;

/** The gap between the text of a compound state and its children. */
const innerGap = 18;

/** All lines of a chart that have a label. */
export const connectionsOf = memoize(({ arrows }: ChartOutline): readonly Connection[] => {
  const connections = new Map<string, Connection>();
  for (const [index, arrow] of arrows.entries()) {
    const { source } = arrow;
    for (const [at, target] of arrow.targets.entries()) {
      const ends = JSON.stringify([source, target]);
      const before = connections.get(ends) ?? {
        id: `arrow ${index} ${at}`,
        arrows: [],
        source,
        target,
      };
      connections.set(ends, { ...before, arrows: [...before.arrows, arrow] });
    }
  }
  return [...connections.values()];
});

/** The text and tags to draw in a state of the chart. */
export function contentOf(outline: ChartOutline, state: OutlineState, notes: Notes): Content {
  return isHistory(state) ? emptyContent(historySize) : stateContent(state, outline.arrows, notes);
}

/** The labels of a connection's arrows. They are equally wide, to be stacked beside its line. */
export function labelsOf(
  { arrows }: ChartOutline,
  connection: Connection,
  notes: Notes,
): readonly Content[] {
  const labels = connection.arrows.map((arrow) =>
    arrowContent(arrow, arrows, notes, connection.arrows.length > 3),
  );
  const width = largest(labels.map((label) => label.width));
  return labels.map((label) => ({ ...label, width }));
}

/** Makes the ids that a state and its parts have in the layout graph. */
export const idOf = {
  state: (path: string) => `state ${path}`,
  /** The id of the state's initial dot. */
  dot: (path: string) => `dot ${path}`,
  /** The id of the line from the initial dot, or from a history state to its default. */
  start: (path: string) => `start ${path}`,
  /** The id of the point where a connection meets a state that contains its other end. */
  mark: (connection: string) => `mark ${connection}`,
};

/** Whether a line leads to the state in which it starts. */
export function isLoop({ source, target }: Connection): boolean {
  return source === target;
}

/** Which end of a connection is an ancestor of the other end. Undefined if neither is. */
export function outerEnd({ source, target }: Connection): 'source' | 'target' | undefined {
  if (source === target) return undefined;
  if (isWithin(target, source)) return 'source';
  return isWithin(source, target) ? 'target' : undefined;
}

/**
 * Whether a line leads back to a state that comes earlier. The graph inverts it, so that it has no
 * cycles and earlier states are drawn before later ones.
 */
export function leadsBack(outline: ChartOutline, { source, target }: Connection): boolean {
  const { places } = flowOf(outline);
  return (places.get(target) ?? 0) < (places.get(source) ?? 0);
}

/** The constraints on the layout of a graph. */
export interface Room {
  /** Minimum widths of states, by path, in addition to the width that their text needs. */
  readonly widths: ReadonlyMap<string, number>;
  /** Whether to place nodes by the slower method, which keeps the main path straight. */
  readonly isThorough: boolean;
  /** Whether a flat chart runs from left to right. */
  readonly isSideways?: boolean;
  /** How many states or labels may stand side by side; by default any number. */
  readonly layerSizeMax?: number;
}

/**
 * Converts a chart to a graph for ELK to lay out from top to bottom. Its boxes, labels and lines
 * have sizes, but no positions yet.
 */
export function graphOf(outline: ChartOutline, notes: Notes, room: Room): LayoutNode {
  const edges = [...startEdges(outline), ...connectionEdges(outline, notes)];
  return {
    id: 'picture',
    layoutOptions: { ...containerOptions(room), ...rootOptions },
    children: nodesIn(null, { ...room, outline, notes, edges, open: openStates(outline) }),
    edges,
  };
}

interface Around extends Room {
  readonly outline: ChartOutline;
  readonly notes: Notes;
  readonly edges: readonly LayoutEdge[];
  /** The paths of the states that ELK lays out in one pass with their descendants. */
  readonly open: ReadonlySet<string>;
}

function nodesIn(parent: string | null, around: Around): LayoutNode[] {
  const { outline } = around;
  const { places } = flowOf(outline);
  const states = outline.states
    .filter((state) => state.parent === parent)
    .sort((one, other) => (places.get(one.path) ?? 0) - (places.get(other.path) ?? 0));
  return states.map((state) => nodeOf(state, around));
}

function nodeOf(state: OutlineState, around: Around): LayoutNode {
  const { outline, notes, widths, edges, open, isSideways = false } = around;
  const id = idOf.state(state.path);
  if (isHistory(state)) return { id, width: historySize, height: historySize };
  const content = contentOf(outline, state, notes);
  const ends = roomForEnds(id, edges);
  const width = Math.max(content.width, isSideways ? 0 : ends, widths.get(state.path) ?? 0);
  const height = Math.max(content.height, isSideways ? ends : 0);
  if (!isContainer(state)) return { id, width, height };
  const marks = marksOf(state, outline);
  const isTurned = open.has(state.path) && open.has(state.parent ?? '');
  const size = [width, height];
  const children = nodesIn(state.path, around);
  const hasFewRegions = state.kind === 'parallel' && children.length <= 20;
  return {
    id,
    layoutOptions: {
      ...containerOptions(around),
      ...(open.has(state.path) ? openOptions : closedOptions),
      // Lines from the state to its own children start at its top, so ELK must not put any child
      // beside their start.
      'elk.separateConnectedComponents': String(
        !marks.some(({ id: mark }) => mark.startsWith(idOf.mark(''))),
      ),
      // Regions may stand side by side. States that no line leads to stand below the others.
      'elk.aspectRatio': hasFewRegions ? String(((around.layerSizeMax ?? 6) - 1) / 4) : '0.2',
      'elk.padding': `[top=${content.height + innerGap},left=18,bottom=18,right=18]`,
      'elk.nodeSize.constraints': 'MINIMUM_SIZE',
      // ELK lays out from left to right and rotates the result. It doesn't rotate the minimum size
      // of a state that is laid out together with its parent, so width and height are swapped here.
      'elk.nodeSize.minimum': `(${(isTurned ? size.toReversed() : size).join()})`,
    },
    children: [...marks, ...children],
  };
}

/**
 * The states whose border a line crosses, and their parents. ELK lays out every other state
 * separately.
 */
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
    while (path !== null && path !== other && !isWithin(other, path)) {
      open.add(path);
      path = parents.get(path) ?? null;
      if (path !== null) open.add(path);
    }
  }
}

/** The size of labels that stand below each other. */
export function sizeOf(labels: readonly Content[]) {
  const height = labels.reduce((sum, label) => sum + label.height, 0);
  return { width: labels[0]?.width ?? 0, height };
}

/**
 * The width that a box needs to keep the ends of its edges apart. Edges enter on one side and leave
 * on the other.
 */
function roomForEnds(id: string, edges: readonly LayoutEdge[]): number {
  const above = edges.filter(({ targets }) => targets.includes(id)).length;
  const below = edges.filter(({ sources }) => sources.includes(id)).length;
  return (Math.max(above, below) + 1) * endGap;
}

/** The distance between the ends of two lines on a box. */
export const endGap = 13;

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
    return [
      {
        id: idOf.start(path),
        sources: [from],
        targets: [idOf.state(initial)],
        layoutOptions: straightOptions,
      },
    ];
  });
}

function connectionEdges(outline: ChartOutline, notes: Notes): LayoutEdge[] {
  const { straight } = flowOf(outline);
  const rankOf = ({ arrows }: Connection) => Number(!arrows.some(({ name }) => straight.has(name)));
  // ELK puts what comes first to the left.
  const connections = connectionsOf(outline).toSorted((one, other) => rankOf(one) - rankOf(other));
  return connections.flatMap((connection): LayoutEdge[] => {
    const { id, source, target } = connection;
    const outer = outerEnd(connection);
    const ends = [
      outer === 'source' ? idOf.mark(id) : idOf.state(source),
      outer === 'target' ? idOf.mark(id) : idOf.state(target),
    ] as const;
    const [from, to] = leadsBack(outline, connection) ? [ends[1], ends[0]] : ends;
    const size = sizeOf(labelsOf(outline, connection, notes));
    const label = { id: `label ${id}`, text: id, ...size, layoutOptions: labelOptions };
    const layoutOptions = rankOf(connection) === 0 ? straightOptions : {};
    return [{ id, sources: [from], targets: [to], labels: [label], layoutOptions }];
  });
}

/** A graph as ELK takes it, and gives it back with coordinates. */
export interface LayoutNode {
  readonly id: string;
  readonly x?: number;
  readonly y?: number;
  readonly width?: number;
  readonly height?: number;
  readonly layoutOptions?: LayoutOptions;
  readonly children?: LayoutNode[];
  readonly ports?: LayoutPort[];
  readonly edges?: LayoutEdge[];
}

/** The place on the border of a node where an edge ends, relative to its upper left corner. */
export interface LayoutPort extends Point {
  readonly id: string;
  readonly layoutOptions: LayoutOptions;
}

/** An edge between two nodes anywhere in the graph. */
export interface LayoutEdge {
  readonly id: string;
  readonly sources: string[];
  readonly targets: string[];
  readonly labels?: LayoutLabel[];
  readonly layoutOptions?: LayoutOptions;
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

/** The route of an edge, as ELK returns it. */
export interface LayoutSection {
  readonly id: string;
  readonly startPoint: Point;
  readonly bendPoints?: Point[];
  readonly endPoint: Point;
}

type LayoutOptions = Record<string, string>;

/**
 * A function that lays out a graph with ELK. It is passed in because ELK is large: commands load
 * it, and web pages get precomputed layouts.
 */
export type LayoutEngine = (graph: LayoutNode) => Promise<LayoutNode>;

/** Options of a node that has others inside. */
function containerOptions({ isThorough, isSideways = false, layerSizeMax }: Room): LayoutOptions {
  return {
    'elk.algorithm': 'layered',
    'elk.direction': isSideways ? 'RIGHT' : 'DOWN',
    'elk.edgeRouting': 'ORTHOGONAL',
    ...(layerSizeMax !== undefined && {
      'elk.layered.layering.strategy': 'COFFMAN_GRAHAM',
      'elk.layered.layering.coffmanGraham.layerBound': String(layerSizeMax),
    }),
    'elk.layered.nodePlacement.strategy': isThorough ? 'NETWORK_SIMPLEX' : 'BRANDES_KOEPF',
    'elk.layered.nodePlacement.favorStraightEdges': 'true',
    // This puts labels to the right of vertical lines.
    'elk.layered.edgeLabels.sideSelection': 'ALWAYS_UP',
    'elk.spacing.componentComponent': '24',
    'elk.spacing.nodeNode': '28',
    'elk.spacing.edgeNode': '18',
    'elk.spacing.edgeEdge': '16',
    'elk.spacing.edgeLabel': '3',
    'elk.spacing.nodeSelfLoop': '20',
    'elk.layered.spacing.nodeNodeBetweenLayers': '18',
    'elk.layered.spacing.edgeNodeBetweenLayers': '16',
    'elk.layered.spacing.edgeEdgeBetweenLayers': '10',
  };
}

/** Whether an edge belongs to the main path of its state. */
export function isStraight({ layoutOptions }: LayoutEdge): boolean {
  return layoutOptions === straightOptions;
}

/** Options of a line of the main path. */
const straightOptions: LayoutOptions = {
  'elk.layered.priority.straightness': '100',
  'elk.layered.priority.shortness': '10',
};

/** ELK's options for a state that is laid out in one pass with its descendants. */
const openOptions: LayoutOptions = { 'elk.hierarchyHandling': 'INCLUDE_CHILDREN' };

/**
 * ELK's options for a state that is laid out separately. Only then can ELK keep the order of the
 * nodes.
 */
const closedOptions: LayoutOptions = {
  'elk.hierarchyHandling': 'SEPARATE_CHILDREN',
  'elk.layered.considerModelOrder.strategy': 'PREFER_EDGES',
  'elk.layered.considerModelOrder.components': 'MODEL_ORDER',
};

/** Options of the graph as a whole: one layout of all levels, in coordinates of the picture. */
const rootOptions: LayoutOptions = {
  'elk.json.shapeCoords': 'ROOT',
  'elk.json.edgeCoords': 'ROOT',
  'elk.padding': '[top=6,left=6,bottom=6,right=6]',
};

/** Options of a label: it stands beside its line. */
const labelOptions: LayoutOptions = {
  'elk.edgeLabels.placement': 'CENTER',
};

/**
 * ELK's options for the point where a line from a state to its own child starts. The point goes
 * into the first layer.
 */
const markOptions: LayoutOptions = {
  'elk.layered.layering.layerConstraint': 'FIRST',
};

/**
 * The name of a monitor's chart among the charts of a model: the monitor's name, or `monitor:lamp`
 * if a role is also called `lamp`.
 */
export function monitorChart(name: string, { processes }: Pick<Model, 'processes'>): string {
  return processes.some(({ role }) => role === name) ? `monitor:${name}` : name;
}
