import { around, overlaps, withMargin, type Box, type Point } from '../geometry.ts';
import { peersWithLogs } from './log-grid.ts';
import type { Dimensions } from './pieces.ts';
import { figureOf, reachOf, type NoteSide, type ShownThing, type Slot } from './primitives.ts';

/** The space that is available for a picture. */
export interface DrawingArea {
  /** In pixels. */
  readonly width: number;
  /** In pixels. A picture with many processes may need more. */
  readonly height: number;
  /** Whether it is used on a touch screen, which needs larger targets. */
  readonly isTouched: boolean;
}

/**
 * A process or resource to place, with its drawings at different times. The first entry is the
 * initial one.
 */
type Member = readonly [ShownThing, ...ShownThing[]];

/** The center of a process or resource in the picture, and the space that it has there. */
export interface Seat extends Point, Slot {}

/** The positions of the processes and resources. They don't depend on the state. */
export interface ProcessLayout extends Dimensions {
  /** The number of pixels per unit. */
  readonly scale: number;
  readonly kind: 'ring' | 'rows' | 'columns';
  /** The position of each process or resource, in the order in which they were given. */
  readonly seats: readonly Seat[];
  /** The ellipse on which the processes of a ring lie, if the ring is round. */
  readonly orbit?: Box | undefined;
}

/** The minimum number of pixels per unit. At this scale, the small font is 12 pixels high. */
const scaleMin = 0.93;
/** A narrower picture is drawn for a phone. */
const compactBelow = 520;

interface Plan extends Dimensions {
  readonly members: readonly Member[];
  readonly isCompact: boolean;
  readonly margin: number;
  /** Extra space between shapes. A large scale is only used if it leaves this much. */
  readonly air: number;
  /** Whether this is the smallest scale to try. */
  readonly isLast: boolean;
}

/** The indices of the processes and resources in one row or column. */
type Band = readonly number[];

/**
 * Places processes and resources in an area, at the largest scale that fits. Peers stand on a ring.
 * Several roles have a column or a row each, so that most messages go between neighbors. If nothing
 * fits, the picture is taller than the area.
 */
export function processLayout(members: readonly Member[], area: DrawingArea): ProcessLayout {
  const isCompact = area.width < compactBelow;
  const bands = bandsOf(members);
  const ways = waysFor(members, bands, isCompact);
  const tried = (scale: number, height: number) => {
    const plan = {
      members,
      isCompact,
      air: scale > 1.05 ? 30 : 0,
      isLast: scale === scaleMin,
      margin: isCompact ? 8 : 18,
      width: area.width / scale,
    };
    for (const way of ways) {
      const layout = way({ ...plan, height: height / scale }, bands ?? []);
      if (layout !== undefined) return { ...layout, scale };
    }
    return undefined;
  };
  const natural = members.length === 1 ? [280, 260] : [bands === undefined ? 720 : 620, 360];
  const scaleMax = Math.max(
    1,
    Math.min(area.width / (natural[0] ?? 1), area.height / (natural[1] ?? 1)),
  );
  for (let scale = scaleMax; scale > scaleMin; scale *= 0.94) {
    const layout = tried(scale, area.height);
    if (layout !== undefined) return layout;
  }
  for (let more = 0; ; more += 16) {
    // In a very narrow area, even two columns of peers would touch, so fall back to rows.
    if (more > 100 * members.length && ways[0] !== inRows) [ways[0], more] = [inRows, 0];
    const layout = tried(scaleMin, area.height + more);
    if (layout !== undefined) return layout;
  }
}

type Way = (plan: Plan, bands: readonly Band[]) => Placing;

/** The arrangements, such as a ring or rows, that suit these processes, the best one first. */
function waysFor(
  members: readonly Member[],
  bands: readonly Band[] | undefined,
  isCompact: boolean,
): Way[] {
  if (bands === undefined) return [onRing];
  const starts = members.map(([start]) => start);
  if (bands.length === 2 && isCluster(bands[1], starts)) return [besideRing];
  const hasFile = starts.some(({ shape }) => shape === 'sheet');
  const hasGroup = isCompact && starts.some(({ leader }) => leader !== undefined);
  // Quorums need a row layout, because their loops are drawn around a row.
  const hasQuorums = bands.length === 2 && isOfDiscs(bands[1], starts) && !hasFile;
  if (members.some(isQueue) || hasQuorums || hasGroup) return [inRows];
  return hasFile || members.length < 3 ? [inColumns, inRows] : [inRows, inColumns];
}

/**
 * Groups the processes by role into at most three rows or columns. Undefined if they belong on a
 * ring.
 */
function bandsOf(members: readonly Member[]): readonly Band[] | undefined {
  const starts = members.map(([start]) => start);
  if (starts.length < 3) return starts.map((_, index) => [index]);
  const hasFile = starts.some(({ shape }) => shape === 'sheet');
  const roles = [...new Set(starts.map(({ role }) => role))];
  const logs = peersWithLogs(starts).length;
  if (roles.length === 1) return undefined;
  const [store, other] = [...starts.keys()].filter((index) => starts[index]?.shape === 'drum');
  // A small system with a single store: the store gets its own row or column, and all others share
  // the second.
  if (store !== undefined && other === undefined && !hasFile && logs === 0 && starts.length < 6) {
    return [[store], [...starts.keys()].filter((index) => index !== store)];
  }
  if (roles.length === starts.length && logs === 0 && !hasFile) return undefined;
  // If there is a shared file, put the clients between the servers and the file.
  const rankOf = ([first = 0]: Band) =>
    hasFile ? ['tile', 'sheet'].indexOf(starts[first]?.shape ?? '') : 0;
  const bands = roles
    .map((role) => [...starts.keys()].filter((index) => starts[index]?.role === role))
    .sort((one, other) => rankOf(one) - rankOf(other));
  const [first = [], middle = [], last] = bands;
  // Servers with logs talk to each other, so they come last, and get a ring.
  const ring = bands.filter((band) => isCluster(band, starts));
  if (ring.length === 1 && bands.length === 2)
    return [...bands.filter((band) => band !== ring[0]), ...ring];
  // Two roles that talk to the same servers share a row.
  if (bands.length === 3 && last && !hasFile && isOfDiscs(middle, starts)) {
    return [[...first, ...last], middle];
  }
  while (bands.length > 3) {
    const counts = bands.slice(1).map((band, at) => band.length + (bands[at]?.length ?? 0));
    const at = counts.indexOf(Math.min(...counts));
    bands.splice(at, 2, bands.slice(at, at + 2).flat());
  }
  return bands;
}

function isCluster(band: Band = [], starts: readonly ShownThing[]): boolean {
  return (
    isOfDiscs(band, starts) && peersWithLogs(band.flatMap((at) => starts[at] ?? [])).length > 2
  );
}

function isQueue(member: readonly ShownThing[] = []): boolean {
  return member.some(({ cells }) =>
    cells.some(({ kind, items }) => kind === 'queue' && items.length > 0),
  );
}

function isOfDiscs(band: Band = [], starts: readonly ShownThing[]): boolean {
  return band.length > 2 && band.every((index) => starts[index]?.shape === 'disc');
}

/**
 * The slot for the largest shape that a process has during a run, and the space that the process
 * then needs around its center.
 */
interface Fit {
  readonly slot: Slot;
  readonly reach: Box;
}

const fits = new WeakMap<Member, Map<string, Fit>>();

function fitIn(member: Member, slot: Slot): Fit {
  const known = fits.get(member) ?? new Map<string, Fit>();
  fits.set(member, known);
  const key = JSON.stringify(slot);
  const found = known.get(key);
  if (found !== undefined) return found;
  const figures = member.map((thing) => figureOf(thing, slot));
  const size = around(figures.map(({ shape }) => shape));
  const reaches = figures.map((figure) => {
    const reach = reachOf(figure);
    const more = size.height - figure.shape.height;
    return { ...reach, y: reach.y - more / 2, height: reach.height + more };
  });
  const own = { slot: { ...slot, size }, reach: around(reaches) };
  known.set(key, own);
  return own;
}

type Placing = Omit<ProcessLayout, 'scale'> | undefined;

/**
 * The start positions of items with these lengths, spread over `room` with gaps of at most
 * `gapMax`.
 */
function spread(lengths: readonly number[], room: number, gapMax: number) {
  const free = lengths.reduce((left, length) => left - length, room);
  // Part of the free space is left as a margin at both ends.
  const gap = Math.min(gapMax, free / Math.max(1, lengths.length - 0.7));
  let at = (free - gap * (lengths.length - 1)) / 2;
  const starts = lengths.map((length) => (at += length + gap) - length - gap);
  return { starts, gap: lengths.length === 1 && free >= 0 ? Infinity : gap };
}

function inRows(plan: Plan, bands: readonly Band[]): Placing {
  const { members, width, height, margin, isCompact } = plan;
  const room = width - 2 * margin;
  const hasLoops = isOfDiscs(
    bands[1],
    members.map(([start]) => start),
  );
  const all = bands.length === 0 ? [[...members.keys()]] : bands;
  const rows = all.flatMap((band) => {
    const least = band.every((index) => members[index]?.[0].shape === 'disc') ? 72 : 118;
    const count = Math.ceil(band.length / Math.max(1, Math.floor(room / least)));
    const length = Math.ceil(band.length / count);
    return Array.from({ length: count }, (_, at) => band.slice(at * length, (at + 1) * length));
  });
  if (isCompact && !plan.isLast && rows.length > all.length) return undefined;
  const lines = rows.map((row) => {
    const pitch = Math.floor(Math.min(room / row.length, row.length === 1 ? room : 270));
    const slot = { side: 'below', widthMax: pitch - 10, isCompact, isOnRing: false } as const;
    const own = row.map((index) =>
      fitIn(members[index] as Member, {
        ...slot,
        hasLoops: hasLoops && bands[1]?.includes(index) === true,
      }),
    );
    return { row, pitch, own, reach: around(own.map(({ reach }) => reach)) };
  });
  // The lines from a queue to its owners need room.
  const heights = lines.map(
    ({ row, reach }) => reach.height + (row.some((index) => isQueue(members[index])) ? 26 : 0),
  );
  const { starts, gap } = spread(heights, height - 2 * margin, 130);
  if (gap < (isCompact ? 26 : 34) + (hasLoops ? 44 : 0) + plan.air) return undefined;
  const seats: Seat[] = [];
  for (const [line, { row, pitch, own, reach }] of lines.entries()) {
    const y = margin + (starts[line] ?? 0) - reach.y;
    // On a phone, a file stands aside, so that the lines to it have room for their labels.
    const isAside =
      isCompact &&
      rows[line - 1]?.length === 2 &&
      row.length === 1 &&
      members[row[0] ?? 0]?.[0].shape === 'sheet';
    const middle = isAside ? width - margin - 6 - reach.width / 2 : width / 2;
    for (const [at, index] of row.entries()) {
      seats[index] = {
        ...(own[at] as Fit).slot,
        x: middle + (at - (row.length - 1) / 2) * pitch,
        y,
      };
    }
  }
  return { kind: 'rows', width, height, seats };
}

function inColumns(plan: Plan, bands: readonly Band[]): Placing {
  const { members, width, height, margin, isCompact } = plan;
  const gapMin = isCompact ? 70 : 84;
  const share = (width - 2 * margin + gapMin) / bands.length - gapMin;
  if (share < 124) return undefined;
  const columns = bands.map((band, at) => {
    const outer = at === 0 ? 'left' : at === bands.length - 1 ? 'right' : 'below';
    const side: NoteSide = band.length > 1 ? outer : 'below';
    const slot = {
      side,
      widthMax: Math.floor(Math.min(share + 24, 230)),
      isCompact,
      isOnRing: false,
    };
    const own = band.map((index) => fitIn(members[index] as Member, slot));
    const reaches = own.map(({ reach }) => reach);
    const heights = reaches.map((reach) => reach.height);
    return { band, own, reach: around(reaches), ...spread(heights, height - 2 * margin, 110) };
  });
  const widths = columns.map(({ reach }) => reach.width);
  const across = spread(widths, width - 2 * margin, 240);
  if (across.gap < gapMin - 24 + plan.air || columns.some(({ gap }) => gap < 6 + plan.air / 2))
    return undefined;
  const seats: Seat[] = [];
  for (const [column, { band, own, reach, starts }] of columns.entries()) {
    const x = margin + (across.starts[column] ?? 0) - reach.x;
    const ys = own.map((one, at) => margin + (starts[at] ?? 0) - one.reach.y);
    // Center the shapes rather than their notes, as far as there is room, because notes change from
    // step to step.
    const free = starts[0] ?? 0;
    const off = (height - (ys[0] ?? 0) - (ys.at(-1) ?? 0)) / 2;
    const shift = Math.max(-free, Math.min(free, off));
    for (const [at, index] of band.entries()) {
      seats[index] = { ...(own[at] as Fit).slot, x, y: (ys[at] ?? 0) + shift };
    }
  }
  return { kind: 'columns', width, height, seats };
}

/**
 * Places the second group of processes on a ring, and the first group to its left or, on a phone,
 * above it.
 */
function besideRing(plan: Plan, bands: readonly Band[]): Placing {
  const { members, width, height, isCompact } = plan;
  const others = bands.slice(0, -1);
  const band = bands.at(-1) ?? [];
  for (const share of [0.2, 0.25, 0.3, 0.35, 0.4, 0.45, 0.5, 0.55]) {
    const [x, y] = isCompact ? [0, share * height] : [share * width, 0];
    const rest = isCompact
      ? inRows({ ...plan, height: y }, others)
      : inColumns({ ...plan, width: x }, others);
    if (rest === undefined) continue;
    const own = band.map((index) => members[index] as Member);
    const ring = onRing({ ...plan, members: own, width: width - x, height: height - y });
    if (ring === undefined) return undefined;
    const moved = <Place extends Point>(place: Place) => ({
      ...place,
      x: place.x + x,
      y: place.y + y,
    });
    const seats = members.map(
      (_, at) => rest.seats[at] ?? moved(ring.seats[band.indexOf(at)] as Seat),
    );
    return { kind: 'ring', width, height, seats, orbit: ring.orbit && moved(ring.orbit) };
  }
  return undefined;
}

/**
 * Places the processes on the roundest ring on which no shapes touch. The narrowest ring is two
 * columns.
 */
function onRing(plan: Plan): Placing {
  const { members, width, height, margin, isCompact } = plan;
  const hasDiscs = members.every(([start]) => start.shape === 'disc');
  for (const roundness of [1, 0.5, 0]) {
    const points = members.map((member, index) => {
      // The first two are on the left, so that the usual partition runs from top to bottom.
      const angle = Math.PI * (1 + (2 * index - 1) / members.length);
      const cos = Math.cos(angle);
      const sin = -Math.sin(angle);
      const x = Math.abs(cos) < 1e-9 ? 0 : Math.sign(cos) * Math.abs(cos) ** roundness;
      const y = roundness === 1 ? sin : (2 * Math.asin(sin)) / Math.PI;
      const widthMax = isCompact ? (hasDiscs ? 104 : 140) : 170;
      const slot = { side: sideAt(cos, sin, isCompact), widthMax, isCompact, isOnRing: true };
      return { x, y, ...fitIn(member, slot) };
    });
    const isRound = hasDiscs && roundness === 1;
    // The ellipse through the processes must fit into the picture too.
    const ends = (isRound ? [-1, 1] : []).map((at) => [at, -8, 16] as const);
    const down = fit(
      [...ends, ...points.map(({ y, reach }) => [y, reach.y, reach.height] as const)],
      height - 2 * margin - (hasDiscs && !isCompact ? 36 : 0),
      width * 0.7,
    );
    const across = fit(
      [...ends, ...points.map(({ x, reach }) => [x, reach.x, reach.width] as const)],
      width - 2 * margin,
      down.radius *
        (hasDiscs && members.length < 8 && !isCompact ? 1.22 : members.length < 5 ? 1.6 : 2.2),
    );
    const center = { x: width / 2 + across.shift, y: height / 2 + down.shift };
    const seats = points.map(({ x, y, slot }) => {
      return { ...slot, x: center.x + x * across.radius, y: center.y + y * down.radius };
    });
    const boxes = points.map(({ reach }, at) => {
      const { x, y } = seats[at] as Seat;
      return withMargin(
        { ...reach, x: x + reach.x, y: y + reach.y },
        members.length < 4 ? 26 : members.length < 7 ? 14 : 4,
      );
    });
    if (boxes.some((box, at) => boxes.slice(at + 1).some((one) => overlaps(box, one)))) continue;
    const size = { width: 2 * across.radius, height: 2 * down.radius };
    const orbit = { x: center.x - across.radius, y: center.y - down.radius, ...size };
    return { kind: 'ring', width, height, seats, orbit: isRound ? orbit : undefined };
  }
  return undefined;
}

/** Notes point away from the middle of a ring, where the messages are. */
function sideAt(cos: number, sin: number, isCompact: boolean): NoteSide {
  if (!isCompact && Math.abs(cos) > 0.2) return cos < 0 ? 'left' : 'right';
  if (isCompact && cos > 0.2 && cos < 0.4) return 'right';
  return sin < -1e-9 ? 'above' : 'below';
}

/**
 * The largest radius at which the shapes on a ring fit into `room`, and the offset of the ring's
 * center from the middle.
 *
 * @param things - For each shape: its position from -1 to 1, where it starts relative to that
 *   position, and its length.
 */
function fit(things: readonly (readonly [number, number, number])[], room: number, most: number) {
  const limits = things.flatMap(([one, start]) =>
    things.flatMap(([other, otherStart, length]) =>
      other - one > 1e-6 ? (room - (otherStart + length - start)) / (other - one) : [],
    ),
  );
  const radius = Math.max(0, Math.min(most, ...limits));
  const from = Math.min(...things.map(([at, start]) => at * radius + start));
  const to = Math.max(...things.map(([at, start, length]) => at * radius + start + length));
  return { radius, shift: -(from + to) / 2 };
}
