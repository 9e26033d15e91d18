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

/** A thing to place, as it looks at different times. The first is how it starts. */
type Member = readonly [ShownThing, ...ShownThing[]];

/** The center of a thing, and the space that it has there. */
export interface Seat extends Point, Slot {}

/** The places of the things. They don't depend on the state. */
export interface ProcessLayout extends Dimensions {
  /** The number of pixels per unit. */
  readonly scale: number;
  readonly kind: 'ring' | 'rows' | 'columns';
  /** In the order of the members. */
  readonly seats: readonly Seat[];
  /** The ellipse through the seats of a ring, if it is round. */
  readonly orbit?: Box | undefined;
}

/** The least number of pixels per unit, at which small type has 12 pixels. */
const scaleMin = 0.93;
/** A narrower picture is drawn for a phone. */
const compactBelow = 520;

interface Plan extends Dimensions {
  readonly members: readonly Member[];
  readonly isCompact: boolean;
  readonly margin: number;
  /** Further space between things. They are only drawn large if they have it. */
  readonly air: number;
}

/** The places of the members of a row or a column, by their indices. */
type Band = readonly number[];

/**
 * Places things as large as they fit into an area. Peers stand on a ring. Several roles have a column or a row each, so
 * that most messages go between neighbors. If nothing fits, the picture is taller than the area.
 */
export function processLayout(members: readonly Member[], area: DrawingArea): ProcessLayout {
  const isCompact = area.width < compactBelow;
  const bands = bandsOf(members);
  const starts = members.map(([start]) => start);
  const hasQueue = members.flat().some(({ cells }) => cells.some(({ kind }) => kind === 'queue'));
  const hasFile = starts.some(({ shape }) => shape === 'sheet');
  // Loops go around a row.
  const hasQuorums = bands?.length === 2 && isOfDiscs(bands[1], starts) && !hasFile;
  const isLine = hasFile || members.length < 3;
  const inBands = isLine && !hasQueue ? [inColumns, inRows] : [inRows, inColumns];
  const ways = bands === undefined ? [onRing] : hasQueue || hasQuorums ? [inRows] : inBands;
  const tried = (scale: number, height: number) => {
    const plan = {
      members,
      isCompact,
      air: scale > 1.05 ? 30 : 0,
      margin: isCompact ? 8 : 18,
      width: area.width / scale,
    };
    for (const way of ways) {
      const layout = way({ ...plan, height: height / scale }, bands ?? []);
      if (layout !== undefined) return { ...layout, scale };
    }
    return undefined;
  };
  const scaleMax = Math.max(
    1,
    Math.min(area.width / (bands === undefined ? 720 : 620), area.height / 360),
  );
  for (let scale = scaleMax; scale > scaleMin; scale *= 0.94) {
    const layout = tried(scale, area.height);
    if (layout !== undefined) return layout;
  }
  for (let height = area.height; ; height += 16) {
    // In a very narrow area, even two columns of peers would touch.
    if (height > area.height + 100 * members.length) ways[0] = inRows;
    const layout = tried(scaleMin, height);
    if (layout !== undefined) return layout;
  }
}

/** The members by role, in at most three bands. Undefined if they belong on a ring. */
function bandsOf(members: readonly Member[]): readonly Band[] | undefined {
  const starts = members.map(([start]) => start);
  if (starts.length < 3) return starts.map((_, index) => [index]);
  const hasFile = starts.some(({ shape }) => shape === 'sheet');
  const roles = [...new Set(starts.map(({ role }) => role))];
  // Servers with logs talk to each other.
  if (roles.length === 1 || (!hasFile && peersWithLogs(starts).length > 2)) return undefined;
  const [store, other] = [...starts.keys()].filter((index) => starts[index]?.shape === 'drum');
  // All others talk to the one store.
  if (store !== undefined && other === undefined && !hasFile && starts.length < 6) {
    return [[store], [...starts.keys()].filter((index) => index !== store)];
  }
  if (roles.length === starts.length && !hasFile) return undefined;
  // Clients stand between their servers and their file.
  const rankOf = ([first = 0]: Band) =>
    hasFile ? ['tile', 'sheet'].indexOf(starts[first]?.shape ?? '') : 0;
  const bands = roles
    .map((role) => [...starts.keys()].filter((index) => starts[index]?.role === role))
    .sort((one, other) => rankOf(one) - rankOf(other));
  const [first = [], middle = [], last] = bands;
  // Those who talk to the same servers share a row.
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

function isOfDiscs(band: Band = [], starts: readonly ShownThing[]): boolean {
  return band.length > 2 && band.every((index) => starts[index]?.shape === 'disc');
}

const reaches = new WeakMap<Member, Map<string, Box>>();

/** The space around its center that a member needs in a slot. */
function reachIn(member: Member, slot: Slot): Box {
  const known = reaches.get(member) ?? new Map<string, Box>();
  reaches.set(member, known);
  const key = JSON.stringify(slot);
  const reach = known.get(key) ?? around(member.map((thing) => reachOf(figureOf(thing, slot))));
  known.set(key, reach);
  return reach;
}

type Placing = Omit<ProcessLayout, 'scale'> | undefined;

/** Where each of some lengths starts, if they are spread over a room with gaps of at most `gapMax`. */
function spread(lengths: readonly number[], room: number, gapMax: number) {
  const free = lengths.reduce((left, length) => left - length, room);
  // The ends get half a gap's share of what is free.
  const gap = Math.min(gapMax, free / Math.max(1, lengths.length - 0.7));
  let at = (free - gap * (lengths.length - 1)) / 2;
  const starts = lengths.map((length) => (at += length + gap) - length - gap);
  return { starts, gap: lengths.length === 1 && free >= 0 ? Infinity : gap };
}

function inRows(plan: Plan, bands: readonly Band[]): Placing {
  const { members, width, height, margin, isCompact } = plan;
  const room = width - 2 * margin;
  const all = bands.length === 0 ? [[...members.keys()]] : bands;
  const rows = all.flatMap((band) => {
    const least = band.every((index) => members[index]?.[0].shape === 'disc') ? 72 : 118;
    const count = Math.ceil(band.length / Math.max(1, Math.floor(room / least)));
    const length = Math.ceil(band.length / count);
    return Array.from({ length: count }, (_, at) => band.slice(at * length, (at + 1) * length));
  });
  const lines = rows.map((row) => {
    const pitch = Math.floor(Math.min(room / row.length, row.length === 1 ? room : 270));
    const slot = { side: 'below', widthMax: pitch - 8, isCompact, isOnRing: false } as const;
    const reach = around(row.map((index) => reachIn(members[index] as Member, slot)));
    return { row, pitch, slot, reach };
  });
  const heights = lines.map(({ reach }) => reach.height);
  const { starts, gap } = spread(heights, height - 2 * margin, 130);
  const hasLoops = isOfDiscs(
    bands[1],
    members.map(([start]) => start),
  );
  if (gap < (isCompact ? 26 : 34) + (hasLoops ? 44 : 0) + plan.air) return undefined;
  const seats: Seat[] = [];
  for (const [line, { row, pitch, slot, reach }] of lines.entries()) {
    const y = margin + (starts[line] ?? 0) - reach.y;
    for (const [at, index] of row.entries()) {
      seats[index] = { ...slot, x: width / 2 + (at - (row.length - 1) / 2) * pitch, y };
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
    const own = band.map((index) => reachIn(members[index] as Member, slot));
    const heights = own.map((reach) => reach.height);
    return { band, slot, own, reach: around(own), ...spread(heights, height - 2 * margin, 110) };
  });
  const widths = columns.map(({ reach }) => reach.width);
  const across = spread(widths, width - 2 * margin, 240);
  if (across.gap < gapMin - 24 + plan.air || columns.some(({ gap }) => gap < 6 + plan.air / 2))
    return undefined;
  const seats: Seat[] = [];
  for (const [column, { band, slot, own, reach, starts }] of columns.entries()) {
    const x = margin + (across.starts[column] ?? 0) - reach.x;
    for (const [at, index] of band.entries()) {
      const y = band.length === 1 ? height / 2 : margin + (starts[at] ?? 0) - (own[at]?.y ?? 0);
      seats[index] = { ...slot, x, y };
    }
  }
  return { kind: 'columns', width, height, seats };
}

/** The roundest ring on which nothing touches. The least round one consists of two columns. */
function onRing(plan: Plan): Placing {
  const { members, width, height, margin, isCompact } = plan;
  const hasDiscs = members.every(([start]) => start.shape === 'disc');
  for (const roundness of [1, 0.5, 0]) {
    const points = members.map((member, index) => {
      // The first two are on the left, so that the usual partition runs from top to bottom.
      const angle = Math.PI * (1 + (2 * index - 1) / members.length);
      const [cos, sin] = [Math.cos(angle), -Math.sin(angle)];
      const x = Math.abs(cos) < 1e-9 ? 0 : Math.sign(cos) * Math.abs(cos) ** roundness;
      const y = roundness === 1 ? sin : (2 * Math.asin(sin)) / Math.PI;
      const widthMax = isCompact ? (hasDiscs ? 104 : 140) : 170;
      const slot = { side: sideAt(cos, sin, isCompact), widthMax, isCompact, isOnRing: true };
      return { x, y, slot, reach: reachIn(member, slot) };
    });
    const down = fit(
      points.map(({ y, reach }) => [y, reach.y, reach.height]),
      height - 2 * margin - (hasDiscs && !isCompact ? 36 : 0),
      width * 0.7,
    );
    const across = fit(
      points.map(({ x, reach }) => [x, reach.x, reach.width]),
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
      return withMargin({ ...reach, x: x + reach.x, y: y + reach.y }, members.length < 7 ? 14 : 4);
    });
    if (boxes.some((box, at) => boxes.slice(at + 1).some((one) => overlaps(box, one)))) continue;
    const size = { width: 2 * across.radius, height: 2 * down.radius };
    const orbit = { x: center.x - across.radius, y: center.y - down.radius, ...size };
    const isRound = hasDiscs && roundness === 1;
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
 * The largest radius at which things fit into a length, and how far their center is then from its middle.
 *
 * @param things - Of each, its place from -1 to 1, where it starts relative to that place, and its length.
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
