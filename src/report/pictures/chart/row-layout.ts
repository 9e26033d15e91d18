import type { ChartOutline, OutlineState } from '../../../engine/statechart/chart-outline.ts';
import {
  around,
  largest,
  overlaps,
  smallest,
  withMargin,
  type Box,
  type Point,
} from '../geometry.ts';
import { connectionsOf, contentOf, dotRadius, idOf, labelsOf, sizeOf } from './graph.ts';
import type { Content } from './contents.ts';
import { isBare, isContainer, isHistory, isWithin, type Notes } from './labels.ts';
import { flowOf } from './main-path.ts';
import {
  otherAxis,
  boxBetween,
  endAlong,
  sizeField,
  routeWires,
  type Axis,
  type Route,
  type Wire,
} from './routes.ts';

/** The positions of a chart's boxes and lines, by their ids. */
export interface Placement {
  readonly width: number;
  readonly height: number;
  readonly boxes: ReadonlyMap<string, Box>;
  readonly routes: ReadonlyMap<string, Route>;
}

/**
 * Lays out a small chart with its main path in one row, and each other state below those that lead
 * to it. ELK's layered layout can't do that: it puts the target of every arrow in a later column,
 * which makes a chart twice as wide.
 *
 * The states get cells of a grid with room to spare, then the lines are routed, and then unused
 * room is cut out.
 *
 * @returns Undefined if the chart is too large or too tangled for this.
 */
export function rowPlacement(
  outline: ChartOutline,
  notes: Notes,
  widthMax: number,
): Placement | undefined {
  if (outline.states.length > statesMax || connectionsOf(outline).length > linesMax)
    return undefined;
  // A chart without states has no row.
  if (outline.states.length === 1) return undefined;
  const chart = chartOf(outline, notes);
  const cells = cellsOf(chart.root, chart);
  let best: { readonly placement: Placement; readonly cost: number } | undefined;
  for (const slack of slacks) {
    const grid = gridOf(chart, cells, slack);
    if (slack === 0 && grid.boxes.get(chart.root)!.width > widthMax) break;
    const found = routed(chart, grid);
    const width = found?.placement.width ?? Infinity;
    if (width <= widthMax && found!.cost < (best?.cost ?? Infinity)) best = found;
    // Try a little extra space, which often saves a bend. Try more only if the lines didn't fit.
    if (slack > 0 && (best ?? found) !== undefined) break;
  }
  return best?.placement;
}

/**
 * The maximum number of states for a row layout. Larger charts hardly ever fit, and trying takes
 * longer than ELK.
 */
const statesMax = 24;
const linesMax = 28;

/** The extra room between columns, for each attempt. */
const slacks = [0, 30, 90, 180];

/** A state with what its layout needs. */
interface Node extends OutlineState {
  readonly words: Content;
  /** The child states, in the order of their arrows. */
  readonly children: readonly Node[];
}

interface Link extends Pick<Wire, 'id' | 'label' | 'isMain' | 'canSplit'> {
  readonly from: Node;
  readonly to: Node;
}

interface Chart {
  readonly outline: ChartOutline;
  readonly root: Node;
  readonly nodes: readonly Node[];
  readonly links: readonly Link[];
}

function chartOf(outline: ChartOutline, notes: Notes): Chart {
  const { places, straight } = flowOf(outline);
  const nodes = new Map<string, Node>();
  for (const state of outline.states.toReversed()) {
    const children = [...nodes.values()]
      .filter(({ parent }) => parent === state.path)
      .sort((one, other) => places.get(one.path)! - places.get(other.path)!);
    nodes.set(state.path, { ...state, words: contentOf(outline, state, notes), children });
  }
  const ends = (from: string, to: string) => ({ from: nodes.get(from)!, to: nodes.get(to)! });
  const links = connectionsOf(outline).map((connection): Link => {
    const { id, source, target, arrows } = connection;
    const labels = labelsOf(outline, connection, notes);
    const isMain = arrows.some(({ name }) => straight.has(name));
    const canSplit = isMain && labels.length === 1 && labels[0]!.lines.length > 1;
    return { id, ...ends(source, target), label: sizeOf(labels), isMain, canSplit };
  });
  for (const { path, initial } of outline.states.filter(isHistory)) {
    const plain = { label: { width: 0, height: 0 }, isMain: false, canSplit: false };
    if (initial !== null) links.push({ id: idOf.start(path), ...ends(path, initial), ...plain });
  }
  return { outline, root: nodes.get(outline.states[0]!.path)!, nodes: [...nodes.values()], links };
}

/** The columns and rows that states take. */
type Cells = ReadonlyMap<Node, Box>;

/**
 * Assigns grid cells to the children of a state: the main path in the first row and detours below
 * it, or one region below the other.
 */
function cellsOf(node: Node, chart: Chart): Cells {
  const cells = new Map<Node, Box>();
  const blocks = new Map(node.children.map((child) => [child, cellsOf(child, chart)]));
  const put = (child: Node, { x, y }: Point) => {
    for (const [one, cell] of blocks.get(child)!)
      cells.set(one, { ...cell, x: cell.x + x, y: cell.y + y });
  };
  const { straight } = flowOf(chart.outline);
  const isRegions = node.kind === 'parallel';
  const row = node.children.filter(({ path }) => isRegions || straight.has(path));
  for (const child of row) {
    const { width, height } = around([...cells.values()]);
    put(child, isRegions ? { x: 0, y: height } : { x: width, y: 0 });
  }
  const detours = node.children.filter((child) => !row.includes(child));
  // Each detour is placed twice, because only the second pass knows where the later states are.
  for (const child of [...detours, ...detours]) {
    const others = node.children.flatMap((one) => (one === child ? [] : (cells.get(one) ?? [])));
    const { width, height } = around(others);
    let best = { x: 0, y: height, cost: Infinity };
    for (let y = 1; y <= height; y += 1) {
      for (let x = 0; x <= width; x += 1) {
        put(child, { x, y });
        const cell = cells.get(child)!;
        if (others.some((other) => overlaps(other, cell))) continue;
        const growth = Math.max(0, x + cell.width - Math.max(width, 3));
        const cost = tangleOf(cells, chart) + 3 * growth + y / 10;
        if (cost < best.cost) best = { x, y, cost };
      }
    }
    put(child, best);
  }
  return cells.set(node, around([...cells.values(), { x: 0, y: 0, width: 1, height: 1 }]));
}

/**
 * Estimates how long and crooked the lines are, if each runs down from its upper end and then
 * sideways.
 */
function tangleOf(cells: Cells, { links }: Chart): number {
  const leaves = [...cells].flatMap(([node, cell]) => (isContainer(node) ? [] : [cell]));
  const nearest = (box: Box, to: Point): Point => ({
    x: Math.min(Math.max(to.x, box.x + 0.5), endAlong(box, 'x') - 0.5),
    y: Math.min(Math.max(to.y, box.y + 0.5), endAlong(box, 'y') - 0.5),
  });
  let cost = 0;
  for (const { from, to } of links) {
    const one = cells.get(from);
    const other = cells.get(to);
    if (one === undefined || other === undefined) continue;
    const [upper, lower] = one.y < other.y ? [one, other] : [other, one];
    const end = nearest(lower, nearest(upper, lower));
    const start = nearest(upper, end);
    const corner = { x: start.x, y: end.y };
    const down = boxBetween(start, corner);
    const sideways = boxBetween(corner, end);
    const hit = leaves
      .filter((cell) => overlaps(down, cell) || overlaps(sideways, cell))
      .filter((cell) => !overlaps(one, cell) && !overlaps(other, cell));
    const bend = down.height > 0 && sideways.width > 0 ? 1 : 0;
    cost += 0.8 * down.height + sideways.width + bend + 3 * hit.length;
  }
  return cost;
}

interface Grid {
  readonly boxes: ReadonlyMap<Node, Box>;
  /** The middle of the first cell of each state. */
  readonly anchors: ReadonlyMap<Node, Point>;
}

/** The distance from the center of the initial dot to the initial state. */
const startLength = 34;

function gridOf(chart: Chart, cells: Cells, slack: number): Grid {
  const tallest = largest([0, ...chart.links.map(({ label }) => label.height)]);
  const spansX = spansOf(chart, cells, 'x', slack);
  const spansY = spansOf(chart, cells, 'y', tallest + 40 + slack / 4);
  const boxes = new Map<Node, Box>();
  const anchors = new Map<Node, Point>();
  for (const node of chart.nodes.toReversed()) {
    const x = spansX(node);
    const y = spansY(node);
    const parent = chart.nodes.find(({ path }) => path === node.parent);
    // The regions of a state are equally wide.
    const regions = parent?.kind === 'parallel' && isContainer(node) ? parent.children : [node];
    const left = smallest(regions.map((region) => spansX(region).start));
    const right = largest(regions.map((region) => spansX(region).end));
    boxes.set(node, boxBetween({ x: left, y: y.start }, { x: right, y: y.end }));
    anchors.set(node, { x: x.middle, y: y.middle });
  }
  return { boxes, anchors };
}

/**
 * Places the columns or the rows, each as early as the states before it and the labels between them
 * allow.
 */
function spansOf({ root, nodes, links }: Chart, cells: Cells, axis: Axis, slack: number) {
  const lineOf = (node: Node) => cells.get(node)![axis];
  const half = ({ words }: Node) => Math.ceil(words[sizeField[axis]] / 2);
  const padding = 18 + slack;
  const lead = (node: Node) =>
    axis === 'x' && nodes.some(({ initial }) => initial === node.path) ? startLength + 4 : 0;
  const before = (node: Node): number => {
    if (node.children.length === 0) return half(node);
    const first = node.children.filter((child) => lineOf(child) === lineOf(node));
    const top = axis === 'y' ? node.words.height + padding : 18;
    return largest(first.map((child) => before(child) + lead(child))) + top;
  };
  const middles = [before(root)];
  const spanOf = (node: Node): { start: number; middle: number; end: number } => {
    const middle = middles[lineOf(node)]!;
    const start = middle - before(node);
    const ends = node.children.map((child) => spanOf(child).end + padding);
    // The label of a line that leads down stands on its right.
    for (const { from, to, label } of axis === 'x' && node !== root ? links : []) {
      const isDown = cells.get(from)!.y < cells.get(to)!.y;
      if (isDown && from.parent === node.path && holds(node, to))
        ends.push(middles[lineOf(from)]! + label.width + 38);
    }
    return { start, middle, end: Math.max(start + 2 * half(node), ...ends) };
  };
  const gapBetween = (one: Node, other: Node) => {
    const a = cells.get(one)!;
    const b = cells.get(other)!;
    const side = otherAxis[axis];
    if (a[side] >= endAlong(b, side) || b[side] >= endAlong(a, side)) return 20 + slack;
    const joins = (from: Node, to: Node) => holds(one, from) && holds(other, to);
    const between = links.filter(({ from, to }) => joins(from, to) || joins(to, from));
    return 20 + slack + largest([20, ...between.map(({ label }) => label[sizeField[axis]])]);
  };
  for (let line = 1; line < cells.get(root)![sizeField[axis]]; line += 1) {
    const needs = nodes.flatMap(({ children }) =>
      children
        .filter((node) => lineOf(node) === line)
        .flatMap((node) =>
          children
            .filter((other) => endAlong(cells.get(other)!, axis) <= line)
            .map(
              (other) => spanOf(other).end + gapBetween(other, node) + lead(node) + before(node),
            ),
        ),
    );
    middles.push(Math.max(middles[line - 1]!, ...needs));
  }
  return spanOf;
}

function holds(outer: Node, inner: Node): boolean {
  return outer === inner || isWithin(inner.path, outer.path);
}

/** Adds the dots and the lines to a grid. */
function routed({ outline, root, nodes, links }: Chart, { boxes, anchors }: Grid) {
  const boxOf = (node: Node) => boxes.get(node)!;
  const frames = nodes.filter((node) => isContainer(node) && (node !== root || !isBare(outline)));
  const starts = new Map<string, Box>();
  for (const { path, initial } of nodes.filter(({ kind }) => kind === 'compound')) {
    const first = nodes.find((node) => node.path === initial);
    if (first === undefined) continue;
    // Move the initial dot up if an arrow of the main path enters the state where the dot would be.
    const isTaken = links.some(
      ({ from, to, isMain }) => isMain && holds(first, to) && !holds(first, from),
    );
    const y = anchors.get(first)!.y - (isTaken ? 17 : 0);
    starts.set(path, { x: boxOf(first).x - startLength, y, width: startLength, height: 0 });
  }
  const dots = [...starts].map(([path, { x, y }]) => {
    return [idOf.dot(path), withMargin({ x, y, width: 0, height: 0 }, dotRadius)] as const;
  });
  const titleOf = (node: Node) => ({ ...boxOf(node), ...sizeOf([node.words]) });
  const fixed = [...frames.map(titleOf), ...dots.map(([, dot]) => dot)];
  const wires = links.map(({ from, to, ...link }): Wire => {
    // Shift opposite lines between two states apart, and likewise the two ends of a loop.
    const hasTwin = !link.isMain && links.some((one) => one.from === to && one.to === from);
    const aside = hasTwin ? 16 * Math.sign(boxOf(to).y - boxOf(from).y) : 0;
    const endAt = (node: Node, other: Node, loopSide: number) => {
      const isAround = node !== other && holds(node, other);
      const box = isAround ? belowHeader(boxOf(node), node.words.height) : boxOf(node);
      const inset = isContainer(node) ? 20 : node.kind === 'final' || isHistory(node) ? 28 : 8;
      const { x, y } = anchors.get(isAround ? other : node)!;
      const anchor = { x: x + (from === to ? loopSide : aside), y };
      return { box, anchor, inset: Math.min(inset, box.height / 2), isAround };
    };
    const solids = nodes.filter((node) => [from, to].every((e) => e === node || !holds(node, e)));
    const own = [...solids.map(boxOf), ...fixed];
    return { ...link, from: endAt(from, to, -16), to: endAt(to, from, 16), solids: own };
  });
  const bands = frames.map((node) => ({ ...boxOf(node), height: node.words.height }));
  const sides = frames.flatMap((node) => [
    boxOf(node),
    belowHeader(boxOf(node), node.words.height),
  ]);
  const borders = [...starts.values(), ...sides.flatMap(bordersOf)];
  const found = routeWires(wires, { borders, bands });
  if (found === undefined) return undefined;
  const routes = new Map(found.routes);
  for (const [path, line] of starts) {
    const points = [line, { x: endAlong(line, 'x'), y: line.y }];
    routes.set(idOf.start(path), { points, label: line, align: 0, isSplit: false });
  }
  const leaves = nodes.filter((node) => !isContainer(node));
  const corners = frames.flatMap((node) => bordersOf(boxOf(node))).map(cornerOf);
  const all = new Map([...nodes.map((n) => [idOf.state(n.path), boxOf(n)] as const), ...dots]);
  const rigid = [...leaves.map(boxOf), ...fixed, ...corners];
  const placement = squeezed(all, routes, rigid, frames.includes(root) ? undefined : root);
  return { placement, cost: found.cost + (placement.width + placement.height) / 2 };
}

function belowHeader(box: Box, header: number): Box {
  return { ...box, y: box.y + header, height: box.height - header };
}

function bordersOf(box: Box): readonly Box[] {
  const level = { ...box, height: 0 };
  const upright = { ...box, width: 0 };
  return [
    level,
    upright,
    { ...level, y: endAlong(box, 'y') },
    { ...upright, x: endAlong(box, 'x') },
  ];
}

function cornerOf({ x, y }: Point): Box {
  return { x, y, width: 0, height: 0 };
}

/** The maximum size of a strip of the picture that is empty except for lines that cross it. */
const gapsMax = { x: 18, y: 28 };

/**
 * Narrows the empty strips of a picture. The order of all coordinates stays, so nothing new
 * overlaps.
 *
 * @param rigid - The areas that keep their size, besides labels.
 * @param bare - The root, if it has no frame. It then fills the picture.
 */
function squeezed(
  boxes: Placement['boxes'],
  routes: Placement['routes'],
  rigid: readonly Box[],
  bare: Node | undefined,
): Placement {
  const parts = [...routes.values()].flatMap(({ label, points }) => [
    label,
    ...points.map(cornerOf),
  ]);
  const margin = 18;
  const scaleOf = (axis: Axis, start: number) => {
    const sorted = [...rigid, ...parts].sort((one, other) => one[axis] - other[axis]);
    const cuts = [{ from: -Infinity, shift: start - sorted[0]![axis] }];
    let end = sorted[0]![axis];
    for (const box of sorted) {
      const excess = box[axis] - end - gapsMax[axis];
      if (excess > 0) cuts.push({ from: box[axis], shift: cuts.at(-1)!.shift - excess });
      end = Math.max(end, endAlong(box, axis));
    }
    const place = (at: number) => at + cuts.findLast(({ from }) => from <= at)!.shift;
    return { place, size: Math.ceil(place(end) + margin) };
  };
  const toX = scaleOf('x', margin);
  const toY = scaleOf('y', bare?.words.height ?? margin);
  const moved = ({ x, y }: Point) => ({ x: toX.place(x), y: toY.place(y) });
  const fitted = (box: Box) =>
    boxBetween(moved(box), moved({ x: endAlong(box, 'x'), y: endAlong(box, 'y') }));
  const size = { width: Math.max(toX.size, bare?.words.width ?? 0), height: toY.size };
  const placed = new Map([...boxes].map(([id, box]) => [id, fitted(box)]));
  if (bare !== undefined) placed.set(idOf.state(bare.path), { x: 0, y: 0, ...size });
  const lines = [...routes].map(([id, route]): [string, Route] => [
    id,
    { ...route, points: route.points.map(moved), label: fitted(route.label) },
  ]);
  return { ...size, boxes: placed, routes: new Map(lines) };
}
