import { around, isInside, overlaps, textWidth, type Box, type Point } from '../geometry.ts';
import type { Segment } from './network-layout.ts';

/** A message in flight, without a position. */
export interface MessageInFlight {
  /** Its index among the messages of the state. */
  readonly index: number;
  readonly text: string;
  /** The number of its color. By default, messages have the same color. */
  readonly color?: number | undefined;
}

/** An envelope: one message, several equal ones, or all those that do not fit. */
export interface PlacedEnvelope extends Box {
  readonly text: string;
  /** The color of its messages. */
  readonly color?: number | undefined;
  /** The indices of its messages among those of the state. */
  readonly messages: readonly number[];
  /** The distance from its left edge to the text. The icon is in between if it fits. */
  readonly indent: number;
}

/** The dimensions of an envelope. A mouse target needs 24 pixels. */
export const envelope = { height: 28, icon: 26, padding: 8, face: { size: 13, bold: true } };

const gap = 3;
const envelopesMax = 3;

/** The three points of a curve; see `PlacedChannel`. */
type Curve = readonly [Point, Point, Point];

/** The area for envelopes. */
export interface EnvelopeArea {
  /** The size of the picture. */
  readonly width: number;
  readonly height: number;
  /** The height of each envelope, with the area around it that can be touched. */
  readonly rowHeight: number;
  /** Whether equal messages share an envelope. Otherwise, they do so only if there are too many. */
  readonly isGrouped: boolean;
  /** Whether to omit the icons, so that more envelopes fit. */
  readonly isTight: boolean;
  /** The boxes that envelopes should not cover. */
  readonly taken: readonly Box[];
}

/** Places the envelopes of a channel below each other, in message order, where they cover the least. */
export function placeEnvelopes(
  curve: Curve,
  messages: readonly MessageInFlight[],
  { width, height, rowHeight, isGrouped, isTight, taken }: EnvelopeArea,
): readonly PlacedEnvelope[] {
  const indent = isTight ? envelope.padding : envelope.icon;
  const all = inEnvelopes(messages, isGrouped).map((one) => sized({ ...one, indent }, rowHeight));
  // This is done for hundreds of places, so it moves one box instead of all envelopes.
  const size = around(below(all, { x: 0, y: 0 }));
  const area = { x: 2, y: 2, width: width - 4, height: height - 4 };
  let best = pointOn(curve, 0.5);
  let covered = Infinity;
  for (const place of placesAlong(curve, size)) {
    const own = { ...size, x: size.x + place.x, y: size.y + place.y };
    if (!isInside(own, area)) continue;
    const common = coveredArea(own, taken, covered);
    // If every position covers something, use the one that covers the least.
    if (common < covered) [best, covered] = [place, common];
    if (covered === 0) break;
  }
  return below(all, best);
}

/** The area that a box has in common with others, or at least `enough`. */
function coveredArea(own: Box, taken: readonly Box[], enough: number): number {
  let sum = 0;
  for (const box of taken) {
    if (sum >= enough) break;
    if (overlaps(box, own)) sum += commonArea(box, own);
  }
  return sum;
}

/** The directions in which envelopes can be moved away from the line. */
const sides = [
  [0, -1],
  [0, 1],
  [-1, 0],
  [1, 0],
  [-1, -1],
  [1, -1],
  [-1, 1],
  [1, 1],
] as const;

/** Yields positions for the center of the envelopes, best first: on the line near its middle, then beside it. */
function* placesAlong(curve: Curve, { width, height }: Box): Generator<Point> {
  const points = [50, 44, 56, 38, 62, 32, 68, 26, 74].map((part) => pointOn(curve, part / 100));
  // Moved by less than half of their size, they still touch the line.
  for (const far of [0, 0.25, 0.48, 0.8, 1.2, 2, 3, 4.5]) {
    for (const [right, down] of far === 0 ? [[0, 0] as const] : sides) {
      for (const { x, y } of points) {
        yield { x: x + right * far * width, y: y + down * far * height };
      }
    }
  }
}

function commonArea(one: Box, other: Box): number {
  const common = (from: 'x' | 'y', length: 'width' | 'height') =>
    Math.min(one[from] + one[length], other[from] + other[length]) -
    Math.max(one[from], other[from]);
  return Math.max(0, common('x', 'width')) * Math.max(0, common('y', 'height'));
}

/**
 * Returns the shortest line from a channel to its envelopes.
 *
 * @returns Undefined if they touch it.
 */
export function tieTo(curve: Curve, placed: readonly PlacedEnvelope[]): Segment | undefined {
  if (placed.length === 0) return undefined;
  const { x, y, width, height } = around(placed);
  const ties = Array.from({ length: 41 }, (_, index) => {
    const from = pointOn(curve, index / 40);
    const to = { x: between(x, from.x, x + width), y: between(y, from.y, y + height) };
    return { from, to, length: Math.hypot(to.x - from.x, to.y - from.y) };
  });
  const shortest = ties.reduce((best, tie) => (tie.length < best.length ? tie : best));
  return shortest.length < gap ? undefined : shortest;
}

function between(least: number, value: number, most: number): number {
  return Math.max(least, Math.min(value, most));
}

type Unplaced = Omit<PlacedEnvelope, keyof Box | 'indent'>;

/** Makes one envelope per message. If there are too many, it groups equal messages, and then the rest. */
function inEnvelopes(
  messages: readonly MessageInFlight[],
  isGrouped: boolean,
): readonly Unplaced[] {
  const single = messages.map(({ index, ...message }) => ({ ...message, messages: [index] }));
  if (!isGrouped && messages.length <= envelopesMax) return single;
  const kinds = new Map(messages.map((one) => [`${one.text} ${one.color ?? ''}`, one]));
  const equal = [...kinds.values()].map(({ text, color }): Unplaced => {
    const own = messages.filter((message) => message.text === text && message.color === color);
    const count = own.length === 1 ? '' : ` ×${own.length}`;
    return {
      text: `${text}${count}`,
      color,
      messages: own.map(({ index }) => index),
    };
  });
  if (equal.length <= envelopesMax) return equal;
  const shown = equal.slice(0, envelopesMax - 1);
  const rest = equal.slice(shown.length);
  const others = rest.flatMap((one) => one.messages);
  return [...shown, { text: `and ${rest.length} more`, messages: others }];
}

function sized(one: Omit<PlacedEnvelope, keyof Box>, height: number): PlacedEnvelope {
  const text = textWidth(one.text, envelope.face);
  return { ...one, x: 0, y: 0, width: Math.ceil(one.indent + text + envelope.padding), height };
}

/** Stacks envelopes around a point. */
function below(all: readonly PlacedEnvelope[], { x, y }: Point): readonly PlacedEnvelope[] {
  // Touch targets already include a margin.
  const height = all[0]?.height ?? 0;
  const step = height === envelope.height ? height + gap : height;
  const top = y - (all.length * step) / 2;
  return all.map((one, index) => ({ ...one, x: x - one.width / 2, y: top + index * step }));
}

/** The point of a curve after a part of it, from 0 to 1. */
export function pointOn([a, b, c]: Curve, part: number): Point {
  const along = (p: number, q: number, r: number) =>
    p * (1 - part) ** 2 + 2 * q * part * (1 - part) + r * part ** 2;
  return { x: along(a.x, b.x, c.x), y: along(a.y, b.y, c.y) };
}
