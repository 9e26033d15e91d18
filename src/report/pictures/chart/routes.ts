import { overlaps, withMargin, type Box, type Point } from '../geometry.ts';

/** A line that needs a route, and a place for its label. */
export interface Wire {
  readonly id: string;
  readonly from: WireEnd;
  readonly to: WireEnd;
  readonly label: Pick<Box, 'width' | 'height'>;
  readonly isMain: boolean;
  /** Whether the first line of the label may stand above the line, and the rest below it. */
  readonly canSplit: boolean;
  /** The boxes that the line must not touch, including those at its ends. */
  readonly solids: readonly Box[];
}

/** The box at which a line ends. */
export interface WireEnd {
  readonly box: Box;
  /** Lines prefer to end level with this point. */
  readonly anchor: Point;
  /** The minimum distance from the end of a line to the corners of the box. */
  readonly inset: number;
  /** Whether the other end is inside the box. */
  readonly isAround: boolean;
}

/** A line and its label in their places. */
export interface Route {
  readonly points: readonly Point[];
  readonly label: Box;
  /** 0 if the words are flush left, 0.5 if they are centered, 1 if they are flush right. */
  readonly align: number;
  /** Whether the line runs between the first line of the label and the rest. */
  readonly isSplit: boolean;
}

/** The obstacles that a picture has before its lines are routed. */
export interface Ground {
  /** Borders, which a line may cross, but not follow. */
  readonly borders: readonly Box[];
  /** Areas that a line may cross, but that no label may cover. */
  readonly bands: readonly Box[];
}

/** The room that a split label leaves for its line. */
export const splitGap = 16;

/** The cost of each flaw of a route, as an equivalent length of line. */
const costs = { bend: 70, crossing: 160, mainCrossing: 400, above: 90, overhang: 60 };

/** The distance between parallel lines. */
const step = 16;

interface Routed extends Route {
  readonly wire: Wire;
  readonly segments: readonly Box[];
  /** The label and the piece of line beside it. No other line may enter it. */
  readonly zone: Box;
  readonly cost: number;
  /** The part of the route's cost that comes from its length. */
  readonly length: number;
}

/**
 * Routes lines with at most two bends, one after the other, each with a free place for its label. A
 * line that can't be routed is tried first in the next round. Lines to the same state may merge.
 *
 * @returns Undefined if there is too little room.
 *
 * Cost: quadratic in lines, with some thousand candidates for each.
 */
export function routeWires(wires: readonly Wire[], ground: Ground) {
  const lengthOf = ({ from, to }: Wire) => distance(from.anchor, to.anchor);
  const main = wires.filter(({ isMain }) => isMain);
  let rest = wires.filter(({ isMain }) => !isMain).sort((a, b) => lengthOf(a) - lengthOf(b));
  for (let round = 0; round < 3; round += 1) {
    const routes = new Map<string, Routed>();
    const isRouted = (wire: Wire) => {
      const others = [...routes.values()].filter((other) => other.wire !== wire);
      const route = bestRoute(wire, others, ground);
      if (route !== undefined) routes.set(wire.id, route);
      return route !== undefined;
    };
    const stuck = [...main, ...rest].find((wire) => !isRouted(wire));
    if (stuck === undefined) {
      // Route the lines again, because the first lines were routed without knowing the later ones.
      for (const wire of rest) isRouted(wire);
      // Length doesn't count, because unused room is cut out later.
      const cost = [...routes.values()].reduce((sum, route) => sum + route.cost - route.length, 0);
      return { routes: routes as ReadonlyMap<string, Route>, cost };
    }
    if (stuck.isMain) break;
    rest = [stuck, ...rest.filter((wire) => wire !== stuck)];
  }
  return undefined;
}

function bestRoute(wire: Wire, others: readonly Routed[], ground: Ground): Routed | undefined {
  const lines = [...ground.borders, ...others.flatMap(({ segments }) => segments)];
  const zones = others.map(({ zone }) => zone);
  const taken = [...wire.solids, ...ground.bands, ...lines];
  // Labels keep a margin, because two labels that touch look like one.
  taken.push(...zones, ...others.map(({ label }) => withMargin(label, 12)));
  let best: Routed | undefined;
  let triesLeft = 200;
  for (const { points, length, cost: least } of candidatesOf(wire, others)) {
    if (least >= (best?.cost ?? Infinity) || triesLeft === 0) break;
    const segments = points.slice(1).map((point, at) => boxBetween(points[at]!, point));
    if (isBlocked(wire, segments, zones)) continue;
    const cost = least + crossingCost({ wire, points, segments }, others, ground);
    if (cost >= (best?.cost ?? Infinity)) continue;
    triesLeft -= 1;
    const place = labelPlace(wire, segments, lines, taken);
    if (place === undefined || cost + place.cost >= (best?.cost ?? Infinity)) continue;
    best = { ...place, wire, points, segments, length, cost: cost + place.cost };
  }
  return best;
}

/** A direction in a picture. */
export type Axis = 'x' | 'y';

/** The other direction. */
export const otherAxis = { x: 'y', y: 'x' } as const;

/** The field of a box that has its size in a direction. */
export const sizeField = { x: 'width', y: 'height' } as const;

/** Where a box ends in a direction. */
export function endAlong(box: Box, axis: Axis): number {
  return axis === 'x' ? box.x + box.width : box.y + box.height;
}

/** A straight line from the border of a box to the first obstacle. */
interface Ray {
  readonly point: Point;
  readonly axis: Axis;
  readonly sign: number;
  readonly reach: number;
  readonly cost: number;
}

function raysOf(end: WireEnd, other: WireEnd, solids: readonly Box[]): readonly Ray[] {
  const { box, anchor, inset, isAround } = end;
  return (['x', 'y'] as const).flatMap((axis) => {
    const side = otherAxis[axis];
    const near = (point: Point) => [0, 1, -1, 2, -2, 3, -3].map((at) => point[side] + at * step);
    const places = [...new Set([...near(anchor), ...near(other.anchor)])].filter(
      (place) => place >= box[side] + inset && place <= endAlong(box, side) - inset,
    );
    return [1, -1].flatMap((outward) =>
      places.map((place): Ray => {
        const start = outward > 0 ? endAlong(box, axis) : box[axis];
        const sign = isAround ? -outward : outward;
        let reach = isAround ? box[sizeField[axis]] - step : Infinity;
        for (const solid of solids) {
          const far = sign > 0 ? solid[axis] - start : start - endAlong(solid, axis);
          if (far >= 0 && place > solid[side] && place < endAlong(solid, side))
            reach = Math.min(reach, far);
        }
        const cost = Math.min(Math.abs(place - anchor[side]), 3 * step) * 1.2;
        return { point: pointAt(axis, start, place), axis, sign, reach, cost };
      }),
    );
  });
}

/** All routes between the ends of a wire, the cheapest first. */
function candidatesOf({ from, to, solids }: Wire, others: readonly Routed[]) {
  const walls = [...solids, ...others.map(({ zone }) => zone)];
  const tails = others.map(({ points }) => points[0]!);
  const tips = others.map(({ points }) => points.at(-1)!);
  const freeOf = (rays: readonly Ray[], used: readonly Point[]) =>
    rays.filter(({ point, reach }) => reach >= 24 && used.every((at) => distance(at, point) > 8));
  const starts = freeOf(raysOf(from, to, walls), [...tails, ...tips]);
  const ends = freeOf(raysOf(to, from, walls), tails);
  const found: Pick<Routed, 'points' | 'length' | 'cost'>[] = [];
  for (const start of starts) {
    for (const end of ends) {
      // Prefer routes above the states for self-loops, and below them for other lines.
      const isAbove = start.axis === 'y' && start.sign < 0 && end.sign < 0;
      const extra = start.cost + end.cost + (isAbove === (from.box === to.box) ? 0 : costs.above);
      for (const bends of bendsBetween(start, end)) {
        const points = [start.point, ...bends, end.point];
        let length = 0;
        for (let at = 1; at < points.length; at += 1)
          length += distance(points[at - 1]!, points[at]!) / 2;
        found.push({ points, length, cost: extra + bends.length * costs.bend + length });
      }
    }
  }
  return found.sort((one, other) => one.cost - other.cost);
}

/** The ways to join two rays. */
function bendsBetween(start: Ray, end: Ray): readonly (readonly Point[])[] {
  const { axis, point } = start;
  const side = otherAxis[axis];
  const reaches = (ray: Ray, place: number) => {
    const far = (place - ray.point[ray.axis]) * ray.sign;
    return far >= 24 && far <= ray.reach;
  };
  if (axis !== end.axis) {
    const meets = reaches(start, end.point[axis]) && reaches(end, point[side]);
    return meets ? [[pointAt(axis, end.point[axis], point[side])]] : [];
  }
  const offset = Math.abs(point[side] - end.point[side]);
  if (offset === 0) return start.sign !== end.sign && reaches(start, end.point[axis]) ? [[]] : [];
  if (offset < 2 * step) return [];
  const first = start.sign === end.sign && reaches(start, end.point[axis]) ? end.point : point;
  return lanes
    .map((far) => first[axis] + far * start.sign)
    .filter((lane) => reaches(start, lane) && reaches(end, lane))
    .map((lane) => [pointAt(axis, lane, point[side]), pointAt(axis, lane, end.point[side])]);
}

/** How far from its box a line may turn. */
const lanes = [26, 46, 76, 116, 166, 226, 300];

function isBlocked({ from, to, solids }: Wire, segments: readonly Box[], zones: readonly Box[]) {
  return segments.some((segment, at) => {
    const wide = withMargin(segment, 10);
    const isOwn = (box: Box) =>
      (at === 0 && box === from.box) || (at === segments.length - 1 && box === to.box);
    return (
      solids.some((solid) => overlaps(wide, solid) && !isOwn(solid)) ||
      zones.some((zone) => overlaps(segment, zone))
    );
  });
}

/** Infinite if the route runs along another line. */
function crossingCost(
  { wire: { isMain }, points, segments }: Pick<Routed, 'wire' | 'points' | 'segments'>,
  others: readonly Routed[],
  { borders }: Ground,
): number {
  let cost = 0;
  const add = (lines: readonly Box[], crossing: number, canMerge: boolean) => {
    for (const segment of segments) {
      const axis = axisOf(segment);
      const near = withMargin(segment, step - 3);
      for (const line of lines) {
        if (!overlaps(near, line)) continue;
        if (axisOf(line) !== axis) cost += overlaps(segment, line) ? crossing : 0;
        else if (!canMerge || line[otherAxis[axis]] !== segment[otherAxis[axis]]) cost = Infinity;
      }
    }
  };
  add(borders, costs.crossing, false);
  for (const { wire, points: theirs, segments: lines } of others) {
    const canMerge = !isMain && !wire.isMain && distance(points.at(-1)!, theirs.at(-1)!) === 0;
    add(lines, wire.isMain ? costs.mainCrossing : costs.crossing, canMerge);
  }
  return cost;
}

/** The best free place beside a route: in the middle of a piece that no other line crosses. */
function labelPlace(
  wire: Wire,
  segments: readonly Box[],
  lines: readonly Box[],
  taken: readonly Box[],
) {
  const isLoop = wire.from.box === wire.to.box;
  const places = segments.flatMap((segment, index) => {
    const axis = axisOf(segment);
    const size = wire.label[sizeField[axis]];
    const cuts = lines
      .filter((line) => axisOf(line) !== axis && overlaps(withMargin(line, 1), segment))
      .map((line) => line[axis]);
    const stops = [segment[axis], ...cuts.sort((a, b) => a - b), endAlong(segment, axis)];
    return stops.slice(1).flatMap((stop, at) => {
      const spare = stop - stops[at]! - size;
      const fits = spare >= 16;
      // A label may be longer than its segment only in the middle segment of a route with two
      // bends.
      if (!fits && (index !== 1 || segments.length < 3 || cuts.length > 0)) return [];
      // Labels stay near the start of vertical lines, so that those of lines from the same row are
      // aligned.
      const first = axis === 'y' ? Math.min(spare / 2, 36) : spare / 2;
      const shifts = fits
        ? [first, spare / 2, spare / 4, (spare * 3) / 4, 10, spare - 10]
        : [first];
      return [...new Set(shifts)].flatMap((shift, rank) =>
        placesAt(wire, segment, Math.round(stops[at]! + shift)).map((place, side) => {
          const cost =
            6 * rank +
            2 * side +
            (isLoop ? 30 * Math.abs(index - 1) : 3 * index + (fits ? 0 : costs.overhang));
          return { ...place, segment, cost };
        }),
      );
    });
  });
  return places
    .sort((one, other) => one.cost - other.cost)
    .find(
      ({ zone, segment }) =>
        !taken.some((box) => overlaps(zone, box)) &&
        !segments.some((own) => own !== segment && overlaps(zone, own)),
    );
}

/**
 * The places of a label that begins at a point of a segment. It keeps farther from other lines than
 * from its own.
 */
function placesAt({ label: { width, height }, canSplit }: Wire, segment: Box, start: number) {
  const place = (label: Box, align: number, zone: Box) => {
    return { label, align, zone, isSplit: label.height > height };
  };
  if (axisOf(segment) === 'y') {
    const at = (x: number, extra = 0) => ({ x, y: start, width: width + extra, height });
    return [
      place(at(segment.x + 4), 0, at(segment.x - 2, 22)),
      place(at(segment.x - 4 - width), 1, at(segment.x - 20 - width, 22)),
    ];
  }
  const at = (y: number, extra = 0) => ({ x: start, y, width, height: height + extra });
  const split = at(segment.y - 29, splitGap);
  return [
    ...(canSplit ? [place(split, 0.5, split)] : []),
    place(at(segment.y - 5 - height), 0.5, at(segment.y - 17 - height, 19)),
    place(at(segment.y + 5), 0.5, at(segment.y - 2, 19)),
  ];
}

/**
 * The smallest box around two points. A horizontal or vertical segment is a box without thickness.
 */
export function boxBetween(one: Point, other: Point): Box {
  return {
    x: Math.min(one.x, other.x),
    y: Math.min(one.y, other.y),
    width: Math.abs(one.x - other.x),
    height: Math.abs(one.y - other.y),
  };
}

function axisOf({ width }: Box): Axis {
  return width === 0 ? 'y' : 'x';
}

function pointAt(axis: Axis, along: number, aside: number): Point {
  return axis === 'x' ? { x: along, y: aside } : { x: aside, y: along };
}

function distance(one: Point, other: Point): number {
  return Math.abs(one.x - other.x) + Math.abs(one.y - other.y);
}
