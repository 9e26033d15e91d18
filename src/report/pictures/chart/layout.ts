import { memoize } from '../../../base/maps.ts';
import { FaultlineError } from '../../../base/errors.ts';
import type {
  ChartOutline,
  OutlineArrow,
  OutlineState,
} from '../../../engine/statechart/chart-outline.ts';
import { checkDigits } from '../../../traces/files/check-digits.ts';
import { around, largest, overlaps, type Box, type Point } from '../geometry.ts';
import {
  contentOf,
  dotRadius,
  connectionsOf,
  graphOf,
  idOf,
  isLoop,
  labelsOf,
  leadsBack,
  outerEnd,
  type LayoutEngine,
  type LayoutNode,
  type Room,
} from './graph.ts';
import { contentAt, labelAt, type Content } from './contents.ts';
import {
  isBare,
  isContainer,
  noNotes,
  type DrawnOutline,
  type DrawnState,
  type Notes,
} from './labels.ts';
import { grouped } from '../../text-layout.ts';
import { flowOf } from './main-path.ts';
import { boxBetween, splitGap, type Route } from './routes.ts';
import { rowPlacement, type Placement } from './row-layout.ts';
import { drawnOutline, hasDetails, withShortLabels } from './simplify.ts';
import { descendantsOf, straightened } from './straighten.ts';

/** A statechart with the positions of all parts: plain data, ready to be drawn. */
export interface ChartLayout {
  /** The id of the chart. */
  readonly id: string;
  /** The width of the picture. */
  readonly width: number;
  /** The height of the picture. */
  readonly height: number;
  /** The states. Each comes after the state that contains it. */
  readonly states: readonly PlacedState[];
  /**
   * The unlabeled lines: from an initial dot to its state, and from a history state to its default.
   */
  readonly starts: readonly PlacedStart[];
  /** The transitions that are drawn as arrows. */
  readonly arrows: readonly PlacedArrow[];
  /** The paths of the states and the names of the arrows on the main path. */
  readonly main: readonly string[];
  /** Whether actions and descriptions are left out, because the chart is large. */
  readonly isShortened: boolean;
}

/** A state with its position and size. */
export interface PlacedState extends Pick<OutlineState, 'path' | 'key' | 'kind'> {
  /** The frame of the state. */
  readonly box: Box;
  /** The name of the state, and the text below it. */
  readonly content: Content;
  /**
   * The vertical position at which the state's text ends and its children begin. Undefined if it
   * has no children.
   */
  readonly header: number | undefined;
  /** Whether the state is a region of a parallel state. */
  readonly isRegion: boolean;
  /** Whether it is the whole chart and needs no frame. */
  readonly isBare: boolean;
  /** Whether the state is collapsed, with its children drawn in a separate picture. */
  readonly isClosed?: true;
  /** Whether this box isn't a state, but a list of the states from which its arrows start. */
  readonly isList?: true;
}

/** The line to the initial child of a compound state, or from a history state to its default. */
export interface PlacedStart {
  /** The path of the compound state, or of the history state. */
  readonly path: string;
  /** The middle of the dot; a history state has none. */
  readonly dot: Point | undefined;
  /** The corners of the line. */
  readonly points: readonly Point[];
}

/**
 * An arrow with its route and label. An arrow with several targets is placed once for each target.
 */
export interface PlacedArrow extends Pick<OutlineArrow, 'name' | 'kind' | 'source'> {
  /** The path of the state at which the arrow ends. */
  readonly target: string;
  /** The corners of the arrow, from its source to its target. */
  readonly points: readonly Point[];
  /** The place of the label. */
  readonly label: Box;
  /** The text of the label. */
  readonly content: Content;
}

/**
 * Computes the position of every state and arrow of a chart, in one picture of any width. A large
 * chart gets shorter labels, but loses no arrow.
 *
 * @param engine - The `layout` function of the package elkjs.
 * @param notes - Annotations such as coverage counts, by the name of an arrow or the path of a
 *   state.
 * @param place - With `pane`, a large chart keeps its details, because a pane of the lab scrolls
 *   and has no tables beside it.
 *
 * Cost: up to eight runs of ELK, mostly two or none. It takes 0.2-0.5 s for its first graph and
 * some 20 ms for each one after it.
 */
export async function chartLayout(
  outline: ChartOutline,
  engine: LayoutEngine,
  notes: Notes = noNotes,
  place: 'page' | 'pane' = 'page',
): Promise<ChartLayout> {
  requireDrawable(outline);
  const whole = drawnOutline(outline);
  const setting = { engine, notes };
  const isShortened = hasDetails(whole) && rowsPassed(whole) > detailedRowsMax[place];
  const layout = await chooseLayout(isShortened ? withShortLabels(whole) : whole, setting);
  return { ...layout, isShortened };
}

/**
 * A chart whose arrows cross more rows of states than this in total is laid out only once, and by a
 * faster method.
 */
const thoroughRowsMax = 600;

const detailedRowsMax = { page: 60, pane: thoroughRowsMax };

/** The engine, the annotations and the maximum width for a layout. */
export interface LayoutSetting {
  readonly engine: LayoutEngine;
  readonly notes: Notes;
  /** The maximum width of the picture. Without it, the picture can have any width, and scrolls. */
  readonly widthMax?: number;
}

/**
 * Lays out a chart in a row or downward, whichever has fewer crossings and takes less room.
 *
 * @returns The narrowest layout if none fits.
 */
export async function chooseLayout(
  drawn: DrawnOutline,
  setting: LayoutSetting,
): Promise<ChartLayout> {
  const { notes, widthMax = Infinity } = setting;
  const placement = rowPlacement(drawn, notes, Math.min(widthMax, rowWidthMax));
  const row = placement && read(placement, drawn, notes).layout;
  const isPlainRow = row !== undefined && countCrossedArrows(row) === 0;
  // ELK's layout would have neither fewer crossings nor less height than this row.
  if (isPlainRow && (row.height <= rowHeightMax || widthMax === Infinity)) return row;
  const column = await columnLayout(drawn, setting.engine, notes, widthMax);
  // With many states, a row layout with crossings is hard to follow, because its lines run in all
  // directions.
  const isMaze = !isPlainRow && drawn.states.length > mazeStatesMin && column.width <= widthMax;
  if (row === undefined || isMaze) return column;
  return layoutCost(row, widthMax) <= layoutCost(column, widthMax) ? row : column;
}

const rowWidthMax = 1350;
const rowHeightMax = 700;
const mazeStatesMin = 10;

/**
 * How hard a layout is to read, in units of the picture. One that is too wide costs more than any
 * that fits.
 */
export function layoutCost(layout: ChartLayout, widthMax: number): number {
  const { width, height } = layout;
  if (width > widthMax) return 1e6 * width;
  const length = segmentsOf(layout).reduce(
    (sum, segment) => sum + segment.width + segment.height,
    0,
  );
  return width / 2 + height + length / 4 + crossingCost * countCrossedArrows(layout);
}

/** The cost of two lines crossing, which equals the height of two rows of states. */
const crossingCost = 240;

/** How often the lines of a layout cross. Arrows that share a line count once. */
export function countCrossedArrows(layout: ChartLayout): number {
  const segments = segmentsOf(layout);
  const upright = segments.filter(({ width }) => width < 0.5);
  const places = segments
    .filter(({ height }) => height < 0.5)
    .flatMap((level) =>
      upright.filter((other) => overlaps(level, other)).map(({ x }) => `${x} ${level.y}`),
    );
  return new Set(places).size;
}

function segmentsOf({ arrows, starts }: ChartLayout): readonly Box[] {
  const lines = new Set([...starts, ...arrows].map(({ points }) => points));
  return [...lines].flatMap((points) =>
    points.slice(1).map((point, at) => boxBetween(points[at]!, point)),
  );
}

/**
 * Lays out a chart from top to bottom with ELK. If the result is too wide, the chart is laid out
 * from left to right, or with fewer states side by side.
 */
export async function columnLayout(
  outline: ChartOutline,
  engine: LayoutEngine,
  notes: Notes = noNotes,
  widthMax = Infinity,
): Promise<ChartLayout> {
  const drawn = drawnOutline(outline);
  const isThorough = rowsPassed(drawn) <= thoroughRowsMax;
  const arrange = async (room: Omit<Room, 'widths'>, sketch?: LayoutNode) => {
    const widths = new Map<string, number>();
    for (let attempt = 1; ; attempt += 1) {
      const graph = graphOf(drawn, notes, { ...room, widths });
      const placed = await engine(sketch === undefined ? graph : straightened(graph, sketch));
      const { layout, cramped } = read(placementOf(placed, drawn, notes), drawn, notes);
      if (cramped.size === 0 || attempt === attemptsMax)
        return { layout, placed, room, cost: layoutCost(layout, widthMax) };
      for (const [path, width] of cramped) widths.set(path, width);
    }
  };
  const mustFit = widthMax < Infinity;
  // The slower method also gives narrower layouts.
  let best = await arrange({ isThorough: isThorough && mustFit });
  if (!isThorough) return best.layout;
  if (mustFit && countCrossedArrows(best.layout) > hopelessCrossings) return best.layout;
  if (best.layout.width > widthMax && isFan(drawn, best.layout)) {
    const turned = await arrange({ ...best.room, isSideways: true });
    if (turned.layout.width <= widthMax) return turned.layout;
  }
  for (const layerSizeMax of layerSizesMax) {
    if (best.layout.width <= widthMax || drawn.states.length > narrowedStatesMax) break;
    const narrower = await arrange({ isThorough, layerSizeMax });
    // If the layout got wider, its width comes from the lines, and more layers would only make them
    // longer.
    if (narrower.layout.width > best.layout.width * 1.05) break;
    if (narrower.cost < best.cost) best = narrower;
  }
  if (best.layout.width > widthMax) return best.layout;
  // ELK fails on a few graphs with fixed ports. In that case, keep the previous layout, whose main
  // path is less straight.
  const straight = await arrange({ ...best.room, isThorough }, best.placed).catch(() => best);
  return !mustFit || straight.cost <= best.cost + 1.5 * crossingCost
    ? straight.layout
    : best.layout;
}

/**
 * Whether a chart is flat and much wider than deep, such as a state with many branches. Such a
 * chart may fit if it runs from left to right.
 */
function isFan(drawn: DrawnOutline, { width, height }: ChartLayout): boolean {
  const isFlat =
    !drawn.states.slice(1).some(isContainer) &&
    !connectionsOf(drawn).some((line) => outerEnd(line));
  return isFlat && width > 1.5 * height;
}

/** How many states or labels may stand side by side, for each further attempt. */
const layerSizesMax = [4, 3, 2];

/** A layout with more crossings than this isn't worth improving. */
const hopelessCrossings = 8;

/**
 * Charts with more states aren't narrowed by adding layers, because routing lines through so many
 * layers takes minutes.
 */
const narrowedStatesMax = 60;

/**
 * The maximum number of attempts to widen states. After that, a line may run behind the text of a
 * state.
 */
const attemptsMax = 4;

interface Reading {
  readonly layout: ChartLayout;
  /** How wide states should be so that no line runs across their words. */
  readonly cramped: ReadonlyMap<string, number>;
}

/** Reads the positions of all boxes and lines from the graph that ELK has laid out. */
function placementOf(placed: LayoutNode, outline: ChartOutline, notes: Notes): Placement {
  const boxes = new Map(descendantsOf(placed).map((node) => [node.id, boxOf(node)]));
  const connections = new Map(connectionsOf(outline).map((one) => [one.id, one]));
  const routes = (placed.edges ?? []).map(({ id, sections, labels }): [string, Route] => {
    const { startPoint, bendPoints = [], endPoint } = sections?.[0] ?? missing(id);
    const points = [startPoint, ...bendPoints, endPoint].map(({ x, y }) => ({ x, y }));
    const connection = connections.get(id);
    const outer = connection && outerEnd(connection);
    const state = outer && outline.states.find(({ path }) => path === connection[outer]);
    // A line from a state to its own descendant begins below the text of that state.
    if (state !== undefined)
      points[0]!.y = boxes.get(idOf.state(state.path))!.y + contentOf(outline, state, notes).height;
    if (connection !== undefined && leadsBack(outline, connection)) points.reverse();
    const label = labels?.[0] === undefined ? around([]) : boxOf(labels[0]);
    return [id, { points, label, align: 0, isSplit: false }];
  });
  const { width = missing('width'), height = missing('height') } = placed;
  return { width: Math.ceil(width), height: Math.ceil(height), boxes, routes: new Map(routes) };
}

/**
 * Completes a layout from the positions of its boxes and lines, by positioning the text of each
 * state and arrow.
 */
function read(placement: Placement, outline: DrawnOutline, notes: Notes): Reading {
  const { width, height, boxes, routes } = placement;
  const starts = outline.states
    .filter(({ initial }) => initial !== null)
    .map(({ path }): PlacedStart => {
      const dot = boxes.get(idOf.dot(path));
      const { points } = routes.get(idOf.start(path)) ?? missing(path);
      return { path, dot: dot && { x: dot.x + dotRadius, y: dot.y + dotRadius }, points };
    });
  const arrows = connectionsOf(outline).flatMap((connection) => {
    const { id, source, target } = connection;
    const { points, label: all, align, isSplit } = routes.get(id) ?? missing(id);
    let { y } = all;
    return labelsOf(outline, connection, notes).map((words, index): PlacedArrow => {
      const { name, kind } = connection.arrows[index] as OutlineArrow;
      const content = labelAt(words, { x: all.x, y }, align, isSplit ? splitGap : 0);
      const label = { x: all.x, y, width: content.width, height: content.height };
      y += label.height;
      return { name, kind, source, target, label, content, points };
    });
  });
  const ways = [...starts, ...arrows].map(({ points }) => points);
  const cramped = new Map<string, number>();
  const states = outline.states.map((state) => {
    const box = boxes.get(idOf.state(state.path)) ?? missing(state.path);
    const { needed, ...found } = placedState(outline, state, { notes, box, ways });
    if (needed > 0) cramped.set(state.path, needed);
    return found;
  });
  const { id } = outline;
  const main = [...(outline.main ?? [])];
  const layout = { id, width, height, states, starts, arrows, main, isShortened: false };
  return { layout, cramped };
}

interface PlacedParts {
  readonly notes: Notes;
  readonly box: Box;
  readonly ways: readonly (readonly Point[])[];
}

function placedState(
  outline: ChartOutline,
  state: DrawnState,
  { notes, box, ways }: PlacedParts,
): PlacedState & Pick<HeaderShift, 'needed'> {
  const { path, key, kind, parent } = state;
  const words = contentOf(outline, state, notes);
  const band = { ...box, height: words.height };
  const { shift, needed } = isContainer(state)
    ? headerPlace(band, words.width, ways)
    : { shift: (box.width - words.width) / 2, needed: 0 };
  const drop = isContainer(state) || words.rules.length > 0 ? 0 : (box.height - words.height) / 2;
  return {
    path,
    key,
    kind,
    box,
    content: contentAt(words, { x: box.x + shift, y: box.y + drop }),
    header: isContainer(state) ? box.y + words.height : undefined,
    isRegion: outline.states.find((other) => other.path === parent)?.kind === 'parallel',
    isBare: parent === null && isBare(outline),
    ...(state.hides && { isClosed: true }),
    ...(state.lists && { isList: true }),
    needed,
  };
}

function boxOf({ id, x, y, width, height }: Partial<Box> & { readonly id: string }): Box {
  return {
    x: x ?? missing(id),
    y: y ?? missing(id),
    width: width ?? missing(id),
    height: height ?? missing(id),
  };
}

function missing(what: string): never {
  throw new FaultlineError(
    'FL901',
    `The layout of the picture has no position for "${what}".`,
    'please report this.',
  );
}

const clearance = 4;

/** The position of the text at the top of a compound state. */
export interface HeaderShift {
  /** How far the text moves to the right. */
  readonly shift: number;
  /** The width that the state needs if its text has no free place. Otherwise 0. */
  readonly needed: number;
}

/**
 * How far to move the text at the top of a state to the right, so that no line runs across it.
 *
 * @param band - The top of the state, where the text is.
 * @param width - The width of the text, with some space on both sides.
 * @param ways - All lines of the chart.
 */
export function headerPlace(
  band: Box,
  width: number,
  ways: readonly (readonly Point[])[],
): HeaderShift {
  const crossings = ways.flatMap((way) => crossingsOf(band, way));
  const right = band.x + band.width;
  const isFree = (left: number) =>
    left >= band.x &&
    left + width <= right &&
    crossings.every(([from, to]) => to + clearance <= left || from - clearance >= left + width);
  const places = [band.x, ...crossings.map(([, to]) => to + clearance)].sort((a, b) => a - b);
  const free = places.find(isFree);
  // The width that fits the text to the right of all lines, because the layout widens a state on
  // its right.
  const needed = largest(places) + width - band.x;
  return { shift: (free ?? band.x) - band.x, needed: free === undefined ? needed : 0 };
}

type Interval = readonly [from: number, to: number];

/** The horizontal intervals in which a line crosses the band at the top of a state. */
function crossingsOf(band: Box, way: readonly Point[]): readonly Interval[] {
  return way.slice(1).flatMap((to, index): Interval[] => {
    const from = way[index] as Point;
    const top = Math.min(from.y, to.y);
    const bottom = Math.max(from.y, to.y);
    const isWithin = top < band.y + band.height && bottom > band.y;
    return isWithin ? [[Math.min(from.x, to.x), Math.max(from.x, to.x)]] : [];
  });
}

/**
 * A name that identifies the drawn content of a chart, such as `participant-9c20f1-03ab77`. Charts
 * with the same name look the same. The name is valid as a file name.
 */
export const chartName = memoize((outline: ChartOutline): string => {
  const text = JSON.stringify(outline);
  // Each half of the text gets its own checksum, which makes a collision between charts with the
  // same id unlikely.
  const half = text.length >> 1;
  const id = outline.id.replace(/[^\w-]/g, '_');
  return `${id}-${checkDigits(text.slice(0, half))}-${checkDigits(text.slice(half))}`;
});

/**
 * The limits on a chart that is laid out. At the limit on rows crossed by arrows, a layout takes 20
 * s and 1 GB; the largest bundled chart has 39. ELK's time also grows steeply with the nesting
 * depth, and its stack with the number of states.
 */
const limits = { rows: 20_000, levels: 24, states: 1000 };

/** Why a chart can't be laid out. Undefined if it can. */
function excessText(outline: ChartOutline): string | undefined {
  const levels = new Map<string | null, number>();
  for (const { path, parent } of outline.states) levels.set(path, (levels.get(parent) ?? -1) + 1);
  const limit = (name: keyof typeof limits) => `and the limit is ${grouped(limits[name])}`;
  const depth = largest(levels.values());
  const count = outline.states.length - 1;
  if (depth > limits.levels) return `its states are nested ${depth} deep, ${limit('levels')}`;
  if (count > limits.states) return `it has ${grouped(count)} states, ${limit('states')}`;
  const rows = rowsPassed(outline);
  if (rows <= limits.rows) return undefined;
  return `its arrows pass ${grouped(rows)} rows of states, ${limit('rows')}`;
}

/** Whether a chart is small enough to be laid out. */
export function isDrawable(outline: ChartOutline): boolean {
  return excessText(outline) === undefined;
}

/**
 * Refuses a chart whose layout would take minutes or all memory, or whose main path names an
 * unknown state.
 *
 * @throws FaultlineError `FL601`.
 */
export function requireDrawable(outline: ChartOutline): void {
  const excess = excessText(outline);
  const paths = outline.states.map(({ path }) => path);
  // Only a whole chart is validated, because the outline of one state's inside lacks some states of
  // the main path.
  const unknown =
    paths[0] === '' ? outline.mainPath?.find((one) => !paths.includes(one)) : undefined;
  if (unknown !== undefined) {
    throw new FaultlineError(
      'FL601',
      `The main path of the chart "${outline.id}" names "${unknown}", which is not a state.`,
      `in meta.faultline.mainPath, use some of ${paths.slice(1).join(', ')}.`,
    );
  }
  if (excess === undefined) return;
  throw new FaultlineError(
    'FL601',
    `The chart "${outline.id}" is too large for a picture: ${excess}.`,
    'use faultline draw with --format dot or --format mermaid, without --trace.',
  );
}

/**
 * The total number of rows that the arrows of a chart cross, if each state is placed below its
 * predecessors. ELK makes a node for each arrow in each row, so its time and memory grow with this
 * number.
 *
 * Cost: linear in states and arrows.
 */
export function rowsPassed(outline: ChartOutline): number {
  const { places } = flowOf(outline);
  const arrows = connectionsOf(outline)
    .filter((connection) => !isLoop(connection))
    .map(({ source, target }) => {
      const ends = [places.get(source) ?? 0, places.get(target) ?? 0] as const;
      return { from: Math.min(...ends), to: Math.max(...ends) };
    })
    .sort((one, other) => one.from - other.from);
  const rows = outline.states.map(() => 0);
  // The sources of arrows come in order, so a state's row is final before its own arrows are
  // visited.
  for (const { from, to } of arrows) {
    rows[to] = Math.max(rows[to] as number, (rows[from] as number) + 1);
  }
  return arrows.reduce(
    (sum, { from, to }) => sum + (rows[to] as number) - (rows[from] as number),
    0,
  );
}
