import { FaultlineError } from '../../errors.ts';
import type {
  ChartOutline,
  OutlineArrow,
  OutlineState,
} from '../../engine/statechart/chart-outline.ts';
import { checkDigits } from '../../traces/files/check-digits.ts';
import { largest, type Box, type Point } from '../geometry.ts';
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
  type Direction,
  type LayoutEdge,
  type LayoutEngine,
  type LayoutNode,
} from './graph.ts';
import { contentAt, isContainer, noNotes, type Content, type Notes } from './labels.ts';
import { grouped } from '../text-layout.ts';
import { flowOf } from './main-path.ts';
import { drawnOutline, withShortLabels } from './simplify.ts';
import { descendantsOf, straightened } from './straighten.ts';

/** A statechart with the positions of all parts: plain data, ready to be drawn. */
export interface ChartLayout {
  readonly id: string;
  readonly width: number;
  readonly height: number;
  /** Each after the one around it. */
  readonly states: readonly PlacedState[];
  /** The lines without label, from where a state begins, or from a history state. */
  readonly starts: readonly PlacedStart[];
  readonly arrows: readonly PlacedArrow[];
  /** The paths of the states and the names of the arrows on the main path. */
  readonly main: readonly string[];
  /** Whether actions and descriptions are left out, because the chart is large. */
  readonly isShortened: boolean;
}

/** A state in its place. */
export interface PlacedState extends Pick<OutlineState, 'path' | 'key' | 'kind'> {
  readonly box: Box;
  readonly content: Content;
  /** How far down its words end and the states inside it begin; undefined when there are none. */
  readonly header: number | undefined;
  /** Whether it is active together with its neighbours. */
  readonly isRegion: boolean;
}

/** The way into a state that has others inside. */
export interface PlacedStart {
  /** The state that begins so; or the history state, which leads here at first. */
  readonly path: string;
  /** The middle of the dot; a history state has none. */
  readonly dot: Point | undefined;
  readonly points: readonly Point[];
}

/** An arrow in its place: one for each state to which it leads. */
export interface PlacedArrow extends Pick<OutlineArrow, 'name' | 'kind' | 'source'> {
  readonly target: string;
  readonly points: readonly Point[];
  readonly label: Box;
  readonly content: Content;
}

/**
 * Finds a place for every state and arrow of a chart: from left to right if that fits a page, otherwise from top to
 * bottom. A large chart gets shorter labels, but loses no arrow.
 *
 * @param engine - The `layout` of the Eclipse Layout Kernel, as the package elkjs has it.
 * @param notes - What was counted: a line of small print for an arrow, by its name, or for a state, by its
 * path.
 * @param place - A pane of the lab is narrow, scrolls, and has no tables beside it: there, a chart runs down and keeps its details.
 *
 * Cost: two to five runs of the kernel, which takes 0.2-0.5 s for its first graph and some 20 ms for each one after it.
 */
export async function chartLayout(
  outline: ChartOutline,
  engine: LayoutEngine,
  notes: Notes = noNotes,
  place: 'page' | 'pane' = 'page',
): Promise<ChartLayout> {
  requireDrawable(outline);
  const whole = drawnOutline(outline);
  const short = withShortLabels(whole);
  const canBeShorter = JSON.stringify(short) !== JSON.stringify(whole);
  const isLarge = rowsPassed(whole) > thoroughRowsMax;
  const sketch = async (drawn: ChartOutline): Promise<Sketch> => {
    const toward = async (direction: Direction) => {
      const graph = graphOf(drawn, notes, { direction, isThorough: false, widths: new Map() });
      return { drawn, direction, placed: await engine(graph) };
    };
    if (isLarge || place === 'pane' || largest(rowsOf(drawn).rows) > columnsMax)
      return toward('down');
    const across = await toward('right');
    if (excessOf(across) <= 1) return across;
    const down = await toward('down');
    return excessOf(across) < excessOf(down) ? across : down;
  };
  let best = await sketch(isLarge ? short : whole);
  if (!isLarge && place === 'page' && canBeShorter && excessOf(best) > excessMax) {
    const shortened = await sketch(short);
    if (excessOf(shortened) * excessMax <= excessOf(best)) best = shortened;
  }
  const layout = await finished(best, { engine, notes, isThorough: !isLarge });
  return { ...layout, isShortened: canBeShorter && best.drawn === short };
}

/** A quick layout, which shows how large a picture will be. */
interface Sketch {
  readonly drawn: ChartOutline;
  readonly direction: Direction;
  readonly placed: LayoutNode;
}

/** The largest picture that a page shows well. A reader can scroll down, but a wider one is scaled. */
const page = { width: 1250, height: 1500 };

/** How many times too large a picture is for a page. */
function excessOf({ placed: { width = 0, height = 0 } }: Sketch): number {
  return Math.max(width / page.width, height / page.height);
}

/** More states than this in a row never fit the width of a page. */
const columnsMax = 7;

/** A larger picture gets short labels. */
const excessMax = 1.15;

/** A larger chart is laid out once, and by a faster method. */
const thoroughRowsMax = 600;

/** Lays out a sketch again, with a straight main path, until no line runs behind words. */
async function finished(
  { drawn, direction, placed: sketched }: Sketch,
  { engine, notes, isThorough }: { engine: LayoutEngine; notes: Notes; isThorough: boolean },
): Promise<ChartLayout> {
  const widths = new Map<string, number>();
  const place = () => {
    const graph = graphOf(drawn, notes, { direction, isThorough, widths });
    if (!isThorough) return engine(graph);
    // The kernel fails on a few graphs with fixed ends. Their path is then less straight.
    return engine(straightened(graph, sketched, direction)).catch(() => engine(graph));
  };
  for (let attempt = 1; ; attempt += 1) {
    const placed = attempt === 1 && !isThorough ? sketched : await place();
    const { layout, cramped } = read(placed, drawn, notes, direction);
    if (cramped.size === 0 || attempt === attemptsMax) return layout;
    for (const [path, width] of cramped) widths.set(path, width);
  }
}

/** After so many attempts a line may run behind the words of a state. */
const attemptsMax = 4;

interface Reading {
  readonly layout: ChartLayout;
  /** How wide states should be so that no line runs across their words. */
  readonly cramped: ReadonlyMap<string, number>;
}

/** Reads from the graph where everything is. */
function read(
  placed: LayoutNode,
  outline: ChartOutline,
  notes: Notes,
  direction: Direction,
): Reading {
  const nodes = new Map(descendantsOf(placed).map((node) => [node.id, boxOf(node)]));
  const edges = new Map((placed.edges ?? []).map((edge) => [edge.id, edge]));
  const boxes: Boxes = (id) => nodes.get(id) ?? missing(id);
  const starts = outline.states
    .filter(({ initial }) => initial !== null)
    .map((state) => placedStart(state, edges, boxes));
  const arrows = placedArrows(outline, { notes, edges, boxes, direction });
  const ways = [...starts, ...arrows].map(({ points }) => points);
  const cramped = new Map<string, number>();
  const states = outline.states.map((state) => {
    const { needed, ...found } = placedState(outline, state, { notes, boxes, ways });
    if (needed > 0) cramped.set(state.path, needed);
    return found;
  });
  const width = Math.ceil(placed.width ?? missing('width'));
  const height = Math.ceil(placed.height ?? missing('height'));
  const main = [...flowOf(outline).main];
  const layout = {
    id: outline.id,
    width,
    height,
    states,
    starts,
    arrows,
    main,
    isShortened: false,
  };
  return { layout, cramped };
}

type Boxes = (id: string) => Box;

interface PlacedParts {
  readonly notes: Notes;
  readonly boxes: Boxes;
  readonly ways: readonly (readonly Point[])[];
}

function placedState(
  outline: ChartOutline,
  state: OutlineState,
  { notes, boxes, ways }: PlacedParts,
): PlacedState & Pick<HeaderPlace, 'needed'> {
  const { path, key, kind, parent } = state;
  const box = boxes(idOf.state(path));
  const words = contentOf(outline, state, notes);
  const band = { ...box, height: words.height };
  const { shift, needed } = isContainer(state)
    ? headerPlace(band, words.width, ways)
    : { shift: (box.width - words.width) / 2, needed: 0 };
  const drop = isContainer(state) || words.rules.length > 0 ? 0 : (box.height - words.height) / 2;
  const around = outline.states.find((other) => other.path === parent);
  return {
    path,
    key,
    kind,
    box,
    content: contentAt(words, { x: box.x + shift, y: box.y + drop }),
    header: isContainer(state) ? box.y + words.height : undefined,
    isRegion: around?.kind === 'parallel',
    needed,
  };
}

function placedStart(
  state: OutlineState,
  edges: ReadonlyMap<string, LayoutEdge>,
  boxes: Boxes,
): PlacedStart {
  const { path } = state;
  const edge = edges.get(idOf.start(path)) ?? missing(path);
  const dot = isContainer(state) ? middle(boxes(idOf.dot(path))) : undefined;
  return { path, dot, points: pointsOf(edge) };
}

interface PlacedGraph extends Pick<PlacedParts, 'notes' | 'boxes'> {
  readonly edges: ReadonlyMap<string, LayoutEdge>;
  readonly direction: Direction;
}

function placedArrows(
  outline: ChartOutline,
  { notes, edges, boxes, direction }: PlacedGraph,
): readonly PlacedArrow[] {
  /** Lets a line begin at the left border of the state around it, or below its words. */
  const fromBorder = (path: string, [first, ...rest]: readonly Point[]): readonly Point[] => {
    const state = outline.states.find((other) => other.path === path) ?? missing(path);
    const { x, y } = boxes(idOf.state(path));
    const border =
      direction === 'right' ? { x } : { y: y + contentOf(outline, state, notes).height };
    return [{ ...(first ?? missing(path)), ...border }, ...rest];
  };
  return connectionsOf(outline).flatMap((connection) => {
    const { id, source, target } = connection;
    const edge = edges.get(id) ?? missing(id);
    const label = boxOf(edge.labels?.[0] ?? missing(id));
    const way = pointsOf(edge);
    const outer = outerEnd(connection);
    const points =
      outer === undefined ? way : fromBorder(outer === 'source' ? source : target, way);
    const line = leadsBack(outline, connection) ? points.toReversed() : points;
    let y = label.y;
    return labelsOf(outline, connection, notes).map((content, index): PlacedArrow => {
      const { name, kind } = connection.arrows[index] as OutlineArrow;
      const { width, height } = content;
      const box = { x: label.x, y, width, height };
      y += height;
      return {
        name,
        kind,
        source,
        target,
        label: box,
        content: contentAt(content, box),
        points: line,
      };
    });
  });
}

function boxOf({ id, x, y, width, height }: Partial<Box> & { readonly id: string }): Box {
  return {
    x: x ?? missing(id),
    y: y ?? missing(id),
    width: width ?? missing(id),
    height: height ?? missing(id),
  };
}

function pointsOf({ id, sections }: LayoutEdge): readonly Point[] {
  const section = sections?.[0] ?? missing(id);
  return [section.startPoint, ...(section.bendPoints ?? []), section.endPoint].map(({ x, y }) => ({
    x,
    y,
  }));
}

function middle({ x, y }: Box): Point {
  return { x: x + dotRadius, y: y + dotRadius };
}

function missing(what: string): never {
  throw new FaultlineError('FL901', `The layout has no "${what}".`, 'please report this.');
}

const clearance = 4;

/** A place for the words at the top of a state. */
export interface HeaderPlace {
  /** How far they move to the right. */
  readonly shift: number;
  /** 0; or, when there is no free place, how wide the state should rather be. */
  readonly needed: number;
}

/**
 * How far to the right the words at the top of a state move, so that no line runs across them.
 *
 * @param band - The top of the state, in which the words stand.
 * @param width - Of the words, with some space on both sides.
 * @param ways - All lines of the chart.
 */
export function headerPlace(
  band: Box,
  width: number,
  ways: readonly (readonly Point[])[],
): HeaderPlace {
  const crossings = ways.flatMap((way) => crossingsOf(band, way));
  const right = band.x + band.width;
  const isFree = (left: number) =>
    left >= band.x &&
    left + width <= right &&
    crossings.every(([from, to]) => to + clearance <= left || from - clearance >= left + width);
  const places = [band.x, ...crossings.map(([, to]) => to + clearance)].sort((a, b) => a - b);
  const free = places.find(isFree);
  // The layout adds room on the right.
  const needed = largest(places) + width - band.x;
  return { shift: (free ?? band.x) - band.x, needed: free === undefined ? needed : 0 };
}

type Interval = readonly [from: number, to: number];

/** From where to where the pieces of a line within the band reach from left to right. */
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
 * A name for what is drawn of a chart, such as `participant-9c20f1-03ab77`: charts with the same name look the
 * same. It can name a file.
 */
export function chartName(outline: ChartOutline): string {
  const name = names.get(outline) ?? nameOf(outline);
  names.set(outline, name);
  return name;
}

// A page asks for the names of its charts with every step.
const names = new WeakMap<ChartOutline, string>();

function nameOf(outline: ChartOutline): string {
  const text = JSON.stringify(outline);
  // Two names of the two halves: of the many charts of one id no two are taken for each other.
  const half = text.length >> 1;
  const id = outline.id.replace(/[^\w-]/g, '_');
  return `${id}-${checkDigits(text.slice(0, half))}-${checkDigits(text.slice(half))}`;
}

/**
 * The largest chart that is laid out. At the limit on rows, a layout takes 20 s and 1 GB; the largest of the bundled charts
 * has 39. The kernel's time also grows steeply with the levels, and its stack with the states.
 */
const limits = { rows: 20_000, levels: 24, states: 1000 };

/** Why a chart can't be laid out. Undefined if it can. */
function excessText(outline: ChartOutline): string | undefined {
  const levels = new Map<string | null, number>();
  for (const { path, parent } of outline.states) levels.set(path, (levels.get(parent) ?? -1) + 1);
  const limit = (name: keyof typeof limits) => `and the limit is ${grouped(limits[name])}`;
  const [depth, count] = [largest(levels.values()), outline.states.length - 1];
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
 * Refuses a chart whose layout would take minutes, or all memory.
 *
 * @throws FaultlineError `FL601`.
 */
export function requireDrawable(outline: ChartOutline): void {
  const excess = excessText(outline);
  if (excess === undefined) return;
  throw new FaultlineError(
    'FL601',
    `The chart "${outline.id}" is too large for a picture: ${excess}.`,
    'use faultline draw with --format dot or --format mermaid, without --trace.',
  );
}

/**
 * How many rows of states the arrows of a chart pass, all together, when each state stands below those that
 * lead to it. The layout keeps a node for each arrow in each row: its time and memory grow with this number.
 *
 * Cost: linear in states and arrows.
 */
export function rowsPassed(outline: ChartOutline): number {
  return rowsOf(outline).passed;
}

/** The row of each state, and how many all arrows pass. */
function rowsOf(outline: ChartOutline) {
  const { places } = flowOf(outline);
  const arrows = connectionsOf(outline)
    .filter((connection) => !isLoop(connection))
    .map(({ source, target }) => {
      const ends = [places.get(source) ?? 0, places.get(target) ?? 0] as const;
      return { from: Math.min(...ends), to: Math.max(...ends) };
    })
    .sort((one, other) => one.from - other.from);
  const rows = outline.states.map(() => 0);
  // Whatever leads to a state stands earlier: its row is known when its arrows are looked at.
  for (const { from, to } of arrows) {
    rows[to] = Math.max(rows[to] as number, (rows[from] as number) + 1);
  }
  const passed = arrows.reduce(
    (sum, { from, to }) => sum + (rows[to] as number) - (rows[from] as number),
    0,
  );
  return { rows, passed };
}
