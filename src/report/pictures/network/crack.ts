import { separates, type Partition } from '../../../protocol/faults.ts';
import { apart, between, toward, type Box, type Point } from '../geometry.ts';
import { element, numberText, pointsText, type SvgElement } from '../svg.ts';
import { centerOf, pathPoint, type Dimensions } from './pieces.ts';

/** The jagged line that shows a network partition between processes. */
export interface Crack {
  readonly points: readonly Point[];
  /** Whether messages pass in one direction. */
  readonly oneWay: boolean;
}

/** A process or resource that the line of a partition has to avoid. */
interface Obstacle extends Box {
  readonly id: string;
  /** The shape and its notes. */
  readonly boxes: readonly Box[];
}

type Segment = readonly [Point, Point];

/**
 * The sides of a partition that a process is on, counted from 1. A process on two sides can reach
 * both.
 */
export function partitionSides(partition: Partition | undefined, id: string): readonly number[] {
  if (partition === undefined) return [];
  return partition.groups.flatMap((group, index) => (group.includes(id) ? [index + 1] : []));
}

/**
 * The lines that show a partition: one straight line if there is room, or else the borders between
 * the areas around the processes.
 */
export function cracksOf(
  partition: Partition | undefined,
  things: readonly Obstacle[],
  plate: Dimensions,
): readonly Crack[] {
  if (partition === undefined) return [];
  const straight = straightCut(partition, things, plate);
  const lines = straight === undefined ? joined(borders(partition, things, plate)) : [straight];
  // On a phone, processes are closer together, so the zigzag is flatter.
  const depth = plate.width < 520 ? 0.6 : 1;
  return lines.map((line) => ({ points: jagged(line, depth), oneWay: partition.oneWay }));
}

/**
 * The straight line between the two sides of a partition that keeps farthest from all shapes.
 * Nearly vertical lines are preferred.
 */
function straightCut({ groups }: Partition, things: readonly Obstacle[], plate: Dimensions) {
  const [some = [], others = [], ...more] = groups;
  const isShared = some.some((id) => others.includes(id));
  const isUnnamed = things.some(({ id }) => !some.includes(id) && !others.includes(id));
  if (more.length > 0 || isShared) return undefined;
  let best: { readonly score: number; readonly line: Segment | undefined } | undefined;
  for (let degrees = 6; degrees < 366; degrees += 6) {
    const angle = (degrees * Math.PI) / 180;
    const normal = { x: Math.cos(angle), y: Math.sin(angle) };
    const spans = things.map(({ id, boxes }) => {
      const ends = boxes.flatMap((box) => {
        const { x, y } = centerOf(box);
        const half = Math.hypot(box.width * normal.x, box.height * normal.y) / 2;
        return [-half, half].map((end) => x * normal.x + y * normal.y + end);
      });
      return { id, from: Math.min(...ends), to: Math.max(...ends) };
    });
    const from = Math.max(...spans.flatMap((one) => (some.includes(one.id) ? one.to : [])));
    const to = Math.min(...spans.flatMap((one) => (others.includes(one.id) ? one.from : [])));
    const at = (from + to) / 2;
    const isBlocked = isUnnamed && spans.some((one) => one.from < at + 8 && one.to > at - 8);
    const score = Math.min(to - from, 90) * (2 + Math.abs(Math.cos(angle - 0.1)));
    if (!(to - from > 20) || isBlocked || score <= (best?.score ?? 0)) continue;
    const start = { x: normal.x * at, y: normal.y * at };
    best = { score, line: clipped(start, { x: -normal.y, y: normal.x }, plate, []) };
  }
  return best?.line;
}

/**
 * The edges of a Voronoi diagram between separated processes. Cost: cubic in the number of
 * processes.
 */
function borders(partition: Partition, things: readonly Obstacle[], plate: Dimensions): Segment[] {
  return things.flatMap((one, index) =>
    things.slice(index + 1).flatMap((other) => {
      if (!separates(partition, one.id, other.id) && !separates(partition, other.id, one.id)) {
        return [];
      }
      const a = centerOf(one);
      const b = centerOf(other);
      const rest = things.filter((third) => third !== one && third !== other).map(centerOf);
      // The points that are nearer to `a` than to `c`.
      const limits = rest.map((c) => {
        const most = c.x ** 2 + c.y ** 2 - a.x ** 2 - a.y ** 2;
        return [2 * (c.x - a.x), 2 * (c.y - a.y), most] as const;
      });
      const border = clipped(between(a, b, 0.5), { x: a.y - b.y, y: b.x - a.x }, plate, limits);
      return border === undefined ? [] : [border];
    }),
  );
}

/**
 * Clips a line to the area of the picture.
 *
 * @param limits - Further conditions `[a, b, c]`, each for `a * x + b * y <= c`.
 */
function clipped(
  start: Point,
  along: Point,
  { width, height }: Dimensions,
  limits: readonly (readonly [number, number, number])[],
): Segment | undefined {
  let from = -Infinity;
  let to = Infinity;
  const edges = [
    [1, 0, width],
    [-1, 0, 0],
    [0, 1, height],
    [0, -1, 0],
  ] as const;
  for (const [a, b, c] of [...edges, ...limits]) {
    const rise = a * along.x + b * along.y;
    const room = c - a * start.x - b * start.y;
    if (rise > 1e-9) to = Math.min(to, room / rise);
    else if (rise < -1e-9) from = Math.max(from, room / rise);
    else if (room < 0) return undefined;
  }
  const at = (part: number) => ({ x: start.x + part * along.x, y: start.y + part * along.y });
  return to > from && apart(at(from), at(to)) > 1 ? [at(from), at(to)] : undefined;
}

/** Joins segments that meet. */
function joined(segments: Segment[]): readonly (readonly Point[])[] {
  const lines: Point[][] = [];
  for (let next = segments.pop(); next !== undefined; next = segments.pop()) {
    const line = [...next];
    // The line is extended at one end as far as possible, and then at the other.
    for (let ends = 0; ends < 2;) {
      const isThere = (point: Point) => apart(point, line.at(-1) as Point) < 2;
      const at = segments.findIndex((segment) => segment.some(isThere));
      const [found] = at < 0 ? [] : segments.splice(at, 1);
      if (found !== undefined) line.push(isThere(found[0]) ? found[1] : found[0]);
      else [ends] = [ends + 1, line.reverse()];
    }
    lines.push(line);
  }
  return lines;
}

/** The offsets of the corners of a partition's zigzag: across its line, and along it. */
const jags = [
  [9, 0.15],
  [-9, -0.2],
  [11, 0.25],
  [-13, 0.1],
  [8, 0.3],
  [-11, -0.1],
] as const;

/** Turns a line into a zigzag that runs from top to bottom. */
export function jagged(line: readonly Point[], depth = 1): readonly Point[] {
  const [first, ...rest] = (line[0]?.y ?? 0) > (line.at(-1)?.y ?? 0) ? line.toReversed() : line;
  const points = [first as Point];
  for (const to of rest) {
    const from = points.at(-1) as Point;
    const count = Math.round(apart(from, to) / 56);
    for (let corner = 1; corner < count; corner += 1) {
      const [aside, along] = jags[(points.length - 1) % jags.length] ?? jags[0];
      points.push(toward(from, to, (apart(from, to) * (corner + along)) / count, aside * depth));
    }
    points.push(to);
  }
  return points;
}

/**
 * The point where the straight line between two points first crosses the line of a partition.
 * Undefined if it crosses none.
 */
export function crackBetween(cracks: readonly Crack[], from: Point, to: Point): Point | undefined {
  const parts = cracks.flatMap(({ points }) =>
    points.slice(1).flatMap((b, index) => {
      const a = points[index] as Point;
      const cross = (to.x - from.x) * (b.y - a.y) - (to.y - from.y) * (b.x - a.x);
      const own = ((a.x - from.x) * (b.y - a.y) - (a.y - from.y) * (b.x - a.x)) / cross;
      const its = ((a.x - from.x) * (to.y - from.y) - (a.y - from.y) * (to.x - from.x)) / cross;
      return own >= 0 && own <= 1 && its >= 0 && its <= 1 ? own : [];
    }),
  );
  return parts.length === 0 ? undefined : between(from, to, Math.min(...parts));
}

/**
 * The partition line that splits the picture's background into a left and a right half, if there is
 * no other such line.
 */
export function splitOf(
  cracks: readonly Crack[],
  { width, height }: Dimensions,
): Crack | undefined {
  const [crack, other] = cracks;
  const ends = [crack?.points[0], crack?.points.at(-1)];
  const isThrough = ends.every((end, at) => {
    return (
      end !== undefined && Math.abs(end.y - at * height) < 1 && end.x > 30 && end.x < width - 30
    );
  });
  return other === undefined && crack?.oneWay === false && isThrough ? crack : undefined;
}

/**
 * Draws the plate, which is the background of the picture. A partition from top to bottom breaks it
 * into halves, and the right half is drawn lower.
 */
export function plateElement(cracks: readonly Crack[], plate: Dimensions): SvgElement {
  const width = Math.floor(plate.width) - 0.5;
  const height = Math.floor(plate.height) - 0.5;
  const points = splitOf(cracks, plate)?.points;
  if (points === undefined) {
    const box = { x: 0.5, y: 0.5, width: width - 0.5, height: height - 0.5 };
    return element('rect', { class: 'ground', ...box, rx: 16 });
  }
  const edge = (by: number, top: number, bottom: number) =>
    points
      .map(({ x, y }) => `${numberText(x + by)} ${numberText(Math.max(top, Math.min(bottom, y)))}`)
      .join('L');
  const left = `M${edge(-6, 0.5, height - 11)}H16.5q-16 0-16-16V16.5q0-16 16-16z`;
  const right = `M${edge(6, 11.5, height)}H${width - 16}q16 0 16-16V27.5q0-16-16-16z`;
  return element('path', { class: 'ground', d: left + right });
}

/**
 * Draws the jagged line of a partition, widest in its middle. It is dashed if messages pass in one
 * direction.
 */
export function crackElement({ points, oneWay }: Crack, widthMax = 8): SvgElement {
  const d = `M${points.map(pathPoint).join('L')}`;
  if (oneWay) return element('path', { class: 'wall one-way', d });
  const side = (sign: number) =>
    points.map((point, at) => {
      const from = points[at - 1] ?? point;
      const to = points[at + 1] ?? point;
      const half = 0.4 + (Math.sin((Math.PI * at) / (points.length - 1)) * widthMax) / 2;
      const ahead = { x: point.x + to.x - from.x, y: point.y + to.y - from.y };
      return toward(point, ahead, 0, sign * Math.max(half, points.length < 3 ? 2 : 0));
    });
  const outline = pointsText([...side(1), ...side(-1).reverse()]);
  return element('g', { class: 'wall' }, [
    element('path', { class: 'rift', d, 'stroke-width': widthMax + 2 }),
    element('polygon', { points: outline }),
  ]);
}
