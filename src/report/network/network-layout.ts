import type { Partition } from '../../protocol/faults.ts';
import { textWidth, type Point } from '../geometry.ts';

/** The space that is available for a picture. */
export interface DrawingArea {
  /** In pixels. */
  readonly width: number;
  /** In pixels. A picture with many processes may need more. */
  readonly height: number;
  /** Whether it is used on a touch screen, which needs larger targets. */
  readonly isTouched: boolean;
}

/** A process to place. */
export interface NamedProcess {
  readonly id: string;
  readonly role: string;
}

/** The positions of the processes, which depend only on their names and roles, and on the available space. */
export interface ProcessLayout {
  /** The size of the picture, in its own units. */
  readonly width: number;
  readonly height: number;
  /** The number of pixels per unit. */
  readonly scale: number;
  /** The width of a process box. */
  readonly boxWidth: number;
  /** The center of each process, in order. */
  readonly middles: readonly Point[];
  /** A place without a process, near the middle. */
  readonly center: Point;
}

/** A straight line between two points. */
export interface Segment {
  readonly from: Point;
  readonly to: Point;
}

/** The dimensions of a process: its box, and the space for what is drawn at its upper and its lower edge. */
export const processBox = {
  height: 48,
  above: 14,
  below: 20,
  padding: 9,
  icon: 30,
  name: { size: 16, bold: true },
  state: { size: 13 },
};

/** The area of a picture in a file. */
const usualArea: DrawingArea = { width: 720, height: 450, isTouched: false };

/** The space between the processes and the border. */
const margin = 14;
/** The least space between two processes that are beside or below each other. A message fits in between. */
const gap = { beside: 56, below: 34 };
/** The largest height, as a multiple of the width. In a tall picture, the processes would be far apart. */
const tallest = 1.2;
/** The smallest picture, so that few processes do not become larger than necessary. Two fit into a flat one. */
const sizeMin = { width: 560, height: 330, flat: 170 };
/** The smallest number of pixels per unit at which texts are readable, and how exactly the largest is determined. */
const [scaleMin, scaleStep] = [0.86, 0.04];

/**
 * Places the processes as large as they fit into the area: in a column for each role, in a narrow area in a row for each
 * role or, if there is only one role, on a ring. Then most messages go between neighboring columns or rows.
 */
export function processLayout(
  processes: readonly NamedProcess[],
  area: DrawingArea = usualArea,
): ProcessLayout {
  const { width } = area;
  const height = Math.min(area.height, tallest * width);
  const names = processes.map(({ id }) => id);
  const inColumns = columnLayout(processes, { width, height });
  if (inColumns !== undefined) return inColumns;
  const room = (width / scaleMin - 2 * margin - gap.beside) / 2;
  const boxWidth = Math.min(boxWidthFor(names), room);
  const heightMin = names.length < 3 ? sizeMin.flat : sizeMin.height;
  const scaleMax = Math.min(width / sizeMin.width, height / heightMin);
  for (let scale = scaleMax; scale > scaleMin; scale -= scaleStep) {
    const ring = clearRing(names.length, boxWidth, {
      width: width / scale,
      height: height / scale,
    });
    if (ring !== undefined) return { ...ring, scale };
  }
  // There is not enough space, so the picture is taller.
  for (let tall = height / scaleMin; ; tall += 20) {
    const ring = clearRing(names.length, boxWidth, { width: width / scaleMin, height: tall });
    if (ring !== undefined) return { ...ring, scale: scaleMin };
  }
}

/** The space between two columns. The type of a message fits in between. */
const columnGap = 130;

/** The places of the processes of one or more roles below each other, by their indices. */
interface Column {
  readonly places: readonly number[];
  /** How far every other process is moved to the right, so that those around it can be connected by a line. */
  readonly shift: number;
}

/**
 * Places the processes of each role in a column. The processes of a role form a ring in it, as they may talk to each other.
 * If there is not enough space, neighboring roles with few processes share a column.
 *
 * @returns Undefined if there is only one role or column, or only one process of each role.
 */
function columnLayout(processes: readonly NamedProcess[], area: Size): ProcessLayout | undefined {
  const roles = [...new Set(processes.map(({ role }) => role))];
  if (roles.length < 2 || roles.length === processes.length) return undefined;
  const boxWidth = Math.min(boxWidthFor(processes.map(({ id }) => id)), columnBoxMax);
  let columns = roles.map((role): Column => {
    const places = [...processes.keys()].filter((place) => processes[place]?.role === role);
    return { places, shift: places.length > 2 ? boxWidth / 2 + 40 : 0 };
  });
  while (columns.length > 1) {
    const layout = placedColumns(columns, boxWidth, area);
    if (layout.scale >= scaleMin) return layout;
    if (columns.some(({ shift }) => shift > 0)) {
      columns = columns.map(({ places }) => ({ places, shift: 0 }));
      continue;
    }
    const inRows =
      columns.length === roles.length ? placedRows(columns, boxWidth, area) : undefined;
    if (inRows !== undefined) return inRows;
    columns = merged(columns);
  }
  return undefined;
}

/** The least width of a process in a row, and the least space beside and below it. A message for a finger fits below. */
const inRow = { boxMin: 120, gap: 12, below: 58 };

/** Places the processes of each column side by side instead. Undefined if they don't fit, or if there are over three rows. */
function placedRows(
  rows: readonly Column[],
  boxMax: number,
  area: Size,
): ProcessLayout | undefined {
  const { above, below, height: boxHeight } = processBox;
  const whole = above + boxHeight + below;
  const needed = 2 * margin + rows.length * (whole + inRow.below) - inRow.below;
  const scale = Math.max(scaleMin, Math.min(area.width / sizeMin.width, area.height / needed));
  const [width, height] = [area.width / scale, Math.max(needed, area.height / scale)];
  const count = Math.max(...rows.map(({ places }) => places.length));
  const boxWidth = Math.min(boxMax, (width - 2 * margin + inRow.gap) / count - inRow.gap);
  if (boxWidth < inRow.boxMin || rows.length > 3) return undefined;
  const middles: Point[] = [];
  for (const [index, { places }] of rows.entries()) {
    const y =
      margin + above + boxHeight / 2 + (index * (height - 2 * margin - whole)) / (rows.length - 1);
    const alongX = stretched(
      [...places.keys()],
      [margin + boxWidth / 2, width - margin - boxWidth / 2],
    );
    for (const [at, place] of places.entries()) middles[place] = { x: alongX(at), y };
  }
  const center = freePlace(middles, boxWidth, { width, height });
  return { width, height, scale, boxWidth, middles, center };
}

/** The largest width of a process in a column. Longer names are smaller. */
const columnBoxMax = 165;

/** Puts the two neighboring columns with the fewest processes into one. */
function merged(columns: readonly Column[]): Column[] {
  const counts = columns.slice(1).map(({ places }, index) => {
    return places.length + (columns[index] as Column).places.length;
  });
  const at = counts.indexOf(Math.min(...counts));
  const places = columns.slice(at, at + 2).flatMap((column) => column.places);
  return [...columns.slice(0, at), { places, shift: 0 }, ...columns.slice(at + 2)];
}

function placedColumns(columns: readonly Column[], boxWidth: number, area: Size): ProcessLayout {
  const { above, below, height: boxHeight } = processBox;
  const row = above + boxHeight + below + gap.below;
  const rows = Math.max(...columns.map(({ places }) => places.length));
  const own = columns.map(({ shift }) => boxWidth + shift);
  const needed = own.reduce((sum, one) => sum + one, 2 * margin + (columns.length - 1) * columnGap);
  const scale = Math.min(
    area.width / needed,
    Math.max(scaleMin, area.width / sizeMin.width),
    area.height / Math.max(rows * row, sizeMin.height),
  );
  const [width, height] = [area.width / scale, area.height / scale];
  const space = columnGap + (width - needed) / (columns.length - 1);
  const middles: Point[] = [];
  let left = margin;
  for (const [index, { places, shift }] of columns.entries()) {
    for (const [at, place] of places.entries()) {
      middles[place] = {
        x: left + boxWidth / 2 + (at % 2) * shift,
        y: (above - below) / 2 + (height * (at + 0.5)) / places.length,
      };
    }
    left += (own[index] as number) + space;
  }
  return {
    width,
    height,
    scale,
    boxWidth,
    middles,
    center: freePlace(middles, boxWidth, { width, height }),
  };
}

/** The place nearest to the middle that is far enough from every process. */
function freePlace(middles: readonly Point[], boxWidth: number, { width, height }: Size): Point {
  const middle = { x: width / 2, y: height / 2 };
  const steps = [-4, -3, -2, -1, 0, 1, 2, 3, 4].map((step) => step / 10);
  const places = steps.flatMap((right) =>
    steps.map((down) => ({ x: middle.x + right * width, y: middle.y + down * height })),
  );
  const far = ({ x, y }: Point) => Math.hypot(x - middle.x, y - middle.y);
  const isFree = ({ x, y }: Point) =>
    middles.every(
      (one) =>
        Math.abs(one.x - x) > boxWidth / 2 + 40 || Math.abs(one.y - y) > processBox.height + 40,
    );
  return places.sort((one, other) => far(one) - far(other)).find(isFree) ?? middle;
}

/** All boxes have the width that the longest name needs beside an icon. */
function boxWidthFor(names: readonly string[]): number {
  const longest = Math.max(...names.map((name) => textWidth(name, processBox.name)));
  return Math.max(150, Math.min(190, longest + 2 * processBox.padding + processBox.icon));
}

interface Size {
  readonly width: number;
  readonly height: number;
}

/** How round a ring is. With 1, it is nearly an ellipse. With 0, it consists of two columns, for a narrow area. */
const shapes = [1, 0.5, 0];

/** The roundest ring on which the processes have enough space, or undefined. */
function clearRing(
  count: number,
  boxWidth: number,
  size: Size,
): Omit<ProcessLayout, 'scale'> | undefined {
  for (const roundness of shapes) {
    // The first process is at the top, or to the left of it.
    for (const turn of count === 2 ? [0.5] : [0, 0.5]) {
      const ring = ringOf(count, boxWidth, size, { roundness, turn });
      if (isClear(ring)) return ring;
    }
  }
  return undefined;
}

function isClear({ middles, boxWidth }: Pick<ProcessLayout, 'middles' | 'boxWidth'>): boolean {
  const least = {
    x: boxWidth + gap.beside,
    y: processBox.above + processBox.height + processBox.below + gap.below,
  };
  return middles.every((one, index) =>
    middles
      .slice(index + 1)
      .every(({ x, y }) => Math.abs(one.x - x) > least.x - 1 || Math.abs(one.y - y) >= least.y),
  );
}

function ringOf(
  count: number,
  boxWidth: number,
  { width, height }: Size,
  { roundness, turn }: { readonly roundness: number; readonly turn: number },
): Omit<ProcessLayout, 'scale'> {
  // `place` counts clockwise from the top. The rows have equal distances.
  const onCircle = (place: number): Point => {
    const part = ((((place - turn) / count) % 1) + 1) % 1;
    const across = Math.sin(2 * Math.PI * part);
    const isMiddle = Math.abs(across) < 1e-9;
    return {
      x: isMiddle ? 0 : Math.sign(across) * Math.abs(across) ** roundness,
      y: 1 - 2 * Math.abs(1 - 2 * part),
    };
  };
  const circle = Array.from({ length: count }, (_, place) => onCircle(place));
  const { above, below, height: boxHeight } = processBox;
  const alongX = stretched(
    circle.map(({ x }) => x),
    [margin + boxWidth / 2, width - margin - boxWidth / 2],
  );
  const alongY = stretched(
    circle.map(({ y }) => y),
    [margin + above + boxHeight / 2, height - margin - below - boxHeight / 2],
  );
  const at = ({ x, y }: Point): Point => ({ x: alongX(x), y: alongY(y) });
  const middle = at({ x: 0, y: 0 });
  return {
    width,
    height,
    boxWidth,
    middles: circle.map(at),
    // Between two processes, there are messages. Below them is more space.
    center: count < 3 ? { x: middle.x, y: Math.min(middle.y + 110, height - 45) } : middle,
  };
}

/** Returns a function that maps the values to a range, or to its middle if they are equal. */
function stretched(
  values: readonly number[],
  [from, to]: readonly [number, number],
): (value: number) => number {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  if (most - least < 1e-9) return (value) => (from + to) / 2 + (value - least) * ((to - from) / 2);
  return (value) => from + ((value - least) / (most - least)) * (to - from);
}

/** A part of the wall between processes that a partition separates. */
export interface WallSegment extends Segment {
  /** Whether messages pass in one direction. */
  readonly oneWay: boolean;
}

/** The sides of a partition that a process is on, counted from 1. A process on two sides can reach both. */
export function partitionSides(partition: Partition | undefined, id: string): readonly number[] {
  if (partition === undefined) return [];
  return partition.groups.flatMap((group, index) => (group.includes(id) ? [index + 1] : []));
}

/**
 * Returns the wall of a partition: the border between the areas that are nearest to processes which share no side. A
 * process that the partition does not name can reach all others.
 *
 * These are edges of a Voronoi diagram. Cost: cubic in the number of processes.
 */
export function wallSegments(
  partition: Partition | undefined,
  ids: readonly string[],
  layout: Pick<ProcessLayout, 'middles' | 'width' | 'height'>,
): readonly WallSegment[] {
  if (partition === undefined) return [];
  const sides = ids.map((id) => partitionSides(partition, id));
  return sides.flatMap((own, one) =>
    sides.flatMap((others, other) => {
      if (other <= one || own.length === 0 || others.length === 0) return [];
      if (own.some((side) => others.includes(side))) return [];
      const border = borderBetween(one, other, layout);
      return border === undefined ? [] : { ...border, oneWay: partition.oneWay };
    }),
  );
}

/** Boxes are wider than high, so distances up and down count more. */
const upright = 2;

/** The border between the areas of two processes. Undefined if others are in between. */
function borderBetween(
  one: number,
  other: number,
  { middles, width, height }: Pick<ProcessLayout, 'middles' | 'width' | 'height'>,
): Segment | undefined {
  const points = middles.map(({ x, y }) => ({ x, y: y * upright }));
  const [a, b] = [points[one] as Point, points[other] as Point];
  const start = { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 };
  const along = { x: a.y - b.y, y: b.x - a.x };
  let [from, to] = [-Infinity, Infinity];
  /** Keeps the part of the line where `rise * t <= limit`. */
  const keep = (rise: number, limit: number) => {
    if (rise > 1e-9) to = Math.min(to, limit / rise);
    else if (rise < -1e-9) from = Math.max(from, limit / rise);
    else if (limit < 0) to = -Infinity;
  };
  keep(along.x, width - start.x);
  keep(-along.x, start.x);
  keep(along.y, height * upright - start.y);
  keep(-along.y, start.y);
  for (const [index, c] of points.entries()) {
    if (index === one || index === other) continue;
    // The points that are nearer to `a` than to `c`.
    const [right, down] = [2 * (c.x - a.x), 2 * (c.y - a.y)];
    const limit = c.x ** 2 + c.y ** 2 - a.x ** 2 - a.y ** 2;
    keep(right * along.x + down * along.y, limit - right * start.x - down * start.y);
  }
  if (to - from < 1e-6) return undefined;
  const at = (part: number): Point => {
    return { x: start.x + part * along.x, y: (start.y + part * along.y) / upright };
  };
  return { from: at(from), to: at(to) };
}
