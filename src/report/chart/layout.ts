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
  type LayoutEdge,
  type LayoutEngine,
  type LayoutNode,
  type Room,
} from './graph.ts';
import { contentAt, isContainer, noNotes, type Content, type Notes } from './labels.ts';
import { grouped } from '../text-layout.ts';
import {
  drawnOutline,
  everything,
  moreClosed,
  readable,
  scaleOnScreen,
  simplification,
  type Simplification,
} from './simplify.ts';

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
 * Finds a place for all that a chart consists of.
 *
 * @param engine - The `layout` of the Eclipse Layout Kernel, as the package elkjs has it.
 * @param notes - What was counted: a line of small print for an arrow, by its name, or for a state, by its
 * path.
 *
 * Cost: 0.2-0.5 s for the first chart, some 20 ms for each one after it.
 */
export async function chartLayout(
  outline: ChartOutline,
  engine: LayoutEngine,
  notes: Notes = noNotes,
): Promise<ChartLayout> {
  requireDrawable(outline);
  const place: Place = (simpler, aspectRatio) =>
    placedChart(outline, simpler, { engine, notes, aspectRatio });
  let { closed } = everything;
  let best = await withFewerLines(outline, closed, place);
  let last = best;
  while (scaleOnScreen(best) < scaleMin) {
    const more = moreClosed(last.states, closed);
    if (more.size === closed.size) break;
    closed = more;
    last = await withFewerLines(outline, closed, place);
    if (scaleOnScreen(last) > scaleOnScreen(best)) best = last;
  }
  return best;
}

type Place = (simpler: Simplification, aspectRatio: number) => Promise<ChartLayout>;

/** Leaves out long lines until the picture fits a screen. Returns the largest on a screen if none does. */
async function withFewerLines(
  outline: ChartOutline,
  closed: Simplification['closed'],
  place: Place,
): Promise<ChartLayout> {
  const shown = drawnOutline(outline, { ...everything, closed });
  let simpler = firstSimplification(outline, closed);
  let aspectRatio = screenRatio;
  let best = await place(simpler, aspectRatio);
  let last = best;
  for (const lengthMax of lengthsMax) {
    if (scaleOnScreen(best) === 1) return best;
    const next = simplification(shown, last.arrows, { before: simpler, lengthMax });
    if (next.listed.size === simpler.listed.size && lengthMax > 0) continue;
    simpler = next;
    last = await place(simpler, aspectRatio);
    if (scaleOnScreen(last) > scaleOnScreen(best)) best = last;
    // Widen charts that are too tall, by half of what is missing, because parts move in jumps.
    aspectRatio *= Math.sqrt((screenRatio * last.height) / last.width);
  }
  return best;
}

/** A picture whose text would be smaller shows fewer levels: it would be less than 7.5 pixels high on a screen. */
const scaleMin = 0.9;

/** What to leave out before the first layout, so that it takes at most 2 s. */
function firstSimplification(
  outline: ChartOutline,
  closed: Simplification['closed'],
): Simplification {
  const before = { ...everything, closed };
  const shown = drawnOutline(outline, before);
  const all = new Set(outline.arrows.map(({ name }) => name));
  const lines = connectionsOf(shown).flatMap(({ arrows, source, target }) =>
    arrows.map(({ name }) => ({ name, source, target, points: [] })),
  );
  const near = simplification(shown, lines, { before, lengthMax: 0 });
  const isQuick = (one: Simplification) => rowsPassed(drawnOutline(outline, one)) <= quickRowsMax;
  return [before, near].find(isQuick) ?? { ...before, listed: all };
}

const quickRowsMax = 2000;

const screenRatio = readable.width / readable.height;

/**
 * Where a picture is too large for a screen, lines that are longer are left out, the longest first. The last
 * steps only change the proportions.
 */
const lengthsMax = [700, 0, 0, 0, 0];

/** Lays out a chart until no line runs behind words. */
async function placedChart(
  outline: ChartOutline,
  simpler: Simplification,
  {
    engine,
    notes,
    aspectRatio,
  }: { readonly engine: LayoutEngine; readonly notes: Notes } & Pick<Room, 'aspectRatio'>,
): Promise<ChartLayout> {
  const drawn = drawnOutline(outline, simpler);
  const widths = new Map<string, number>();
  for (let attempt = 1; ; attempt += 1) {
    const placed = await engine(graphOf(drawn, notes, { widths, aspectRatio }));
    const { layout, cramped } = read(placed, drawn, notes);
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
function read(placed: LayoutNode, outline: ChartOutline, notes: Notes): Reading {
  const nodes = new Map(nodesOf(placed).map((node) => [node.id, boxOf(node)]));
  const edges = new Map((placed.edges ?? []).map((edge) => [edge.id, edge]));
  const boxes: Boxes = (id) => nodes.get(id) ?? missing(id);
  const starts = outline.states
    .filter(({ initial }) => initial !== null)
    .map((state) => placedStart(state, edges, boxes));
  const arrows = placedArrows(outline, notes, edges, boxes);
  const ways = [...starts, ...arrows].map(({ points }) => points);
  const cramped = new Map<string, number>();
  const states = outline.states.map((state) => {
    const { needed, ...found } = placedState(outline, state, { notes, boxes, ways });
    if (needed > 0) cramped.set(state.path, needed);
    return found;
  });
  const width = Math.ceil(placed.width ?? missing('width'));
  const height = Math.ceil(placed.height ?? missing('height'));
  return { layout: { id: outline.id, width, height, states, starts, arrows }, cramped };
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
    : { shift: 0, needed: 0 };
  const around = outline.states.find((other) => other.path === parent);
  return {
    path,
    key,
    kind,
    box,
    content: contentAt(words, { x: box.x + shift, y: box.y }),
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

function placedArrows(
  outline: ChartOutline,
  notes: Notes,
  edges: ReadonlyMap<string, LayoutEdge>,
  boxes: Boxes,
): readonly PlacedArrow[] {
  const headerOf = (path: string): number => {
    const state = outline.states.find((other) => other.path === path) ?? missing(path);
    return boxes(idOf.state(path)).y + contentOf(outline, state, notes).height;
  };
  return connectionsOf(outline).flatMap((connection) => {
    const { id, source, target } = connection;
    const edge = edges.get(id) ?? missing(id);
    const label = isLoop(connection)
      ? boxes(idOf.loop(id))
      : boxOf(edge.labels?.[0] ?? missing(id));
    const way = pointsOf(edge);
    const outer = outerEnd(connection);
    const points =
      outer === undefined ? way : endingAt(headerOf(outer === 'source' ? source : target), way);
    const back = isLoop(connection) ? pointsOf(edges.get(idOf.back(id)) ?? missing(id)) : [];
    const whole = [...points, ...back.toReversed()];
    const line = leadsBack(outline, connection) ? whole.toReversed() : whole;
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

/** A line that starts at this height, where the words of the outer state end. */
function endingAt(y: number, [first, ...rest]: readonly Point[]): readonly Point[] {
  return first === undefined ? [] : [{ x: first.x, y }, ...rest];
}

function nodesOf(node: LayoutNode): readonly LayoutNode[] {
  return [node, ...(node.children ?? []).flatMap(nodesOf)];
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

/** At this limit a layout takes 20 s and 1 GB. The largest of the bundled charts has 39 rows. */
const rowsPassedMax = 20_000;

/** Whether the layout of a chart has enough memory. */
export function isDrawable(outline: ChartOutline): boolean {
  return rowsPassed(outline) <= rowsPassedMax;
}

/**
 * Refuses a chart whose layout would take all memory.
 *
 * @throws FaultlineError `FL601`.
 */
export function requireDrawable(outline: ChartOutline): void {
  if (isDrawable(outline)) return;
  const rows = rowsPassed(outline);
  throw new FaultlineError(
    'FL601',
    `The chart "${outline.id}" is too large for a picture: its arrows pass ${grouped(rows)} rows of states, and the limit is ${grouped(rowsPassedMax)}.`,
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
  const places = new Map(outline.states.map(({ path }, place) => [path, place]));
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
  return arrows.reduce(
    (sum, { from, to }) => sum + (rows[to] as number) - (rows[from] as number),
    0,
  );
}
