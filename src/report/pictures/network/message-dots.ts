import { separates, type Partition } from '../../../protocol/faults.ts';
import type { Envelope } from '../../../protocol/role.ts';
import { apart, between, isInside, overlaps, toward, type Box, type Point } from '../geometry.ts';
import { element, numberText, type SvgElement } from '../svg.ts';
import { crackBetween, type Crack } from './crack.ts';
import { edgeOf } from './links.ts';
import type { PlacedProcess } from './network-picture.ts';
import {
  boxAround,
  centerOf,
  crosses,
  cutTo,
  keptOn,
  labelPiece,
  moveTo,
  pathPoint,
  pieceAt,
  placesBeside,
  tagPiece,
  takeClear,
  takeFree,
  takeNearest,
  textAt,
  textPiece,
  typefaces,
  type Dimensions,
  type Piece,
  type Surface,
} from './pieces.ts';
import type { DrawnMessage } from './process-look.ts';

/** The curve along which messages travel from one process to another. */
export interface Way {
  readonly start: Point;
  /** The control point of a curve. It bends where other processes are in between. */
  readonly bend: Point;
  readonly end: Point;
  /** Whether the route ends early, at a partition or at a crashed process. */
  readonly isBlocked: boolean;
}

/** The processes and partition lines that the route of a message depends on. */
export interface Terrain {
  readonly processes: readonly PlacedProcess[];
  readonly partition: Partition | undefined;
  readonly cracks: readonly Crack[];
  /** The size of the background. No route leaves it. */
  readonly layout: Dimensions;
}

/** The route of a message. Undefined if its receiver isn't in the picture. */
export function wayOf(
  { processes, partition, cracks, layout }: Terrain,
  { from, to }: Pick<Envelope, 'from' | 'to'>,
): Way | undefined {
  const [sender, receiver] = [from, to].map((id) => processes.find((one) => one.id === id));
  if (receiver === undefined) return undefined;
  const b = centerOf(receiver);
  const isDown = !receiver.isUp;
  if (sender === undefined || sender === receiver) {
    // The message comes from outside the system, or goes to its own sender.
    const corner = {
      x: Math.min(b.x + receiver.width / 2 + 60, layout.width - 4),
      y: Math.min(b.y + receiver.height / 2 + 30, layout.height - 4),
    };
    const start = sender === undefined ? corner : edgeOf(sender, { ...corner, y: b.y }, 4);
    return {
      start,
      bend: corner,
      end: edgeOf(receiver, { ...corner, x: b.x + 30 }, 4),
      isBlocked: isDown,
    };
  }
  const a = centerOf(sender);
  if (partition !== undefined && separates(partition, from, to)) {
    const start = edgeOf(sender, b, 6);
    const hit = crackBetween(cracks, a, b) ?? between(a, b, 0.5);
    const end = toward(hit, a, 12);
    return { start, bend: between(start, end, 0.5), end, isBlocked: true };
  }
  const others = processes.filter((one) => one !== sender && one !== receiver);
  const ways = [0, 60, -60, 120, -120, 170, -170, 230, -230].map((aside) => {
    const bend = toward(a, b, apart(a, b) / 2, aside);
    const start = edgeOf(sender, bend, 6);
    const end = edgeOf(receiver, bend, isDown ? 10 : 6);
    return { start, bend: aside === 0 ? between(start, end, 0.5) : bend, end, isBlocked: isDown };
  });
  const samples = (way: Way) => Array.from({ length: 11 }, (_, at) => pointOn(way, at / 10));
  const plate = { x: 0, y: 0, width: layout.width, height: layout.height };
  const isOnPlate = (point: Point) => isInside(boxAround(point, { width: 8, height: 8 }), plate);
  const isClear = (way: Way) => samples(way).every(isOnPlate) && !crosses(samples(way), others);
  return ways.find(isClear) ?? ways[0];
}

/** The point at a fraction of a message's route, from 0 to 1. */
export function pointOn({ start, bend, end }: Way, part: number): Point {
  return between(between(start, bend, part), between(bend, end, part), part);
}

/** The dot of a message. Messages without room for dots of their own share a dot. */
export interface PlacedEnvelope extends Box, DrawnMessage {
  /**
   * The indices of the dot's messages among those in flight. Empty for a message that is no longer
   * in flight.
   */
  readonly messages: readonly number[];
  /**
   * The type of the message. It labels the dot if the message has no phrase, or if the picture has
   * many messages.
   */
  readonly text: string;
  readonly way: Way;
  /** The previous position of the dot. Its tail points there. */
  readonly behind: Point;
}

const dotSize = { width: 26, height: 26 };

/**
 * Finds a free place for the dot of a message: on its route or, if the route is blocked, where it
 * bounces to.
 */
export function placeDot(
  way: Way,
  surface: Surface,
  size: Dimensions = dotSize,
): Box & Pick<PlacedEnvelope, 'way' | 'behind'> {
  const { start, bend, end } = way;
  const back = Math.min(34, apart(start, end) * 0.6);
  const spots = way.isBlocked
    ? [28, -28, 46, -46, 0, 64, -64].flatMap((aside) =>
        [back, back + 24].map((far) => ({ at: toward(end, bend, far, aside), behind: end })),
      )
    : [0, 24, -24, 48, -48].flatMap((aside) =>
        [0.42, 0.6, 0.26, 0.74, 0.51, 0.34, 0.86, 0.14].map((part) => {
          const on = pointOn(way, part);
          const at = toward(on, pointOn(way, part + 0.05), 0, aside);
          const behind = toward(at, { x: at.x + start.x - on.x, y: at.y + start.y - on.y }, 40);
          return { at, behind };
        }),
      );
  const boxes = spots.map(({ at }) => boxAround(at, size));
  const free = takeFree(surface, boxes);
  const behind = spots[boxes.indexOf(free as Box)]?.behind ?? (way.isBlocked ? end : start);
  if (free !== undefined) return { ...free, way, behind };
  // If there is no room for a touch target, look for room for the dot alone, so that it stays on
  // its route.
  if (size.width > dotSize.width) {
    const small = placeDot(way, surface);
    return { ...small, ...boxAround(centerOf(small), size) };
  }
  const wanted = keptOn(surface, boxes[0] as Box);
  return { ...(takeNearest(surface, wanted) ?? wanted), way, behind };
}

/** A dot around the origin, with a tail that points in a direction. A reply is hollow. */
export function dotElements(
  { number, hue, isReply }: DrawnMessage,
  behind: Point,
): { readonly tail: SvgElement; readonly dot: readonly SvgElement[] } {
  const degrees = Math.round((Math.atan2(behind.y, behind.x) * 180) / Math.PI);
  const r = number === undefined ? 8 : number > 9 ? 11 : 10;
  const kind = isReply ? `hollow s${hue}` : `f${hue} s${hue}`;
  const ink = isReply ? 'mid' : 'mid on';
  return {
    tail: element('g', { class: `tail l${hue}`, transform: `rotate(${degrees})` }, [
      element('circle', { cx: r + 7, r: 4, opacity: 0.6 }),
      element('circle', { cx: r + 16, r: 2.8, opacity: 0.45 }),
      element('circle', { cx: r + 23, r: 1.8, opacity: 0.35 }),
    ]),
    dot: [
      element('circle', { class: kind, r }),
      ...(number === undefined
        ? []
        : [textAt(String(number), { x: 0, y: 0 }, { size: 13, bold: true }, ink)]),
    ],
  };
}

/** Draws the route of a message as a faint line, with a spark where it is blocked. */
export function wireElement({ start, bend, end, isBlocked }: Way, hue: number): SvgElement {
  const d = `M${pathPoint(start)}Q${pathPoint(bend)} ${pathPoint(end)}`;
  const spark = `M${pathPoint(end)}m-4-4l8 8m0-8l-8 8`;
  return element('g', { class: 'channel' }, [
    element('path', { class: `wire s${hue}`, d }),
    ...(isBlocked ? [element('path', { class: 'spark', d: spark })] : []),
  ]);
}

/** How a dot is drawn. */
interface Flight {
  /** The point where the dot starts, if it moves. On a blocked route, the dot then bounces. */
  readonly from?: Point | undefined;
  /** Further classes: `fades`, `traveler`. */
  readonly kind?: string | undefined;
  /** The label beside the dot, if there is room. By default, there is none. */
  readonly labeled?: 'phrase' | 'type' | undefined;
}

/**
 * Draws a message with its labels at its final position. CSS custom properties hold the offset to
 * its start, for the animation.
 */
export function flightElement(
  placed: PlacedEnvelope,
  surface: Surface,
  { from, kind = '', labeled }: Flight,
): SvgElement {
  const { way, messages } = placed;
  const center = centerOf(placed);
  const local = ({ x, y }: Point) => ({ x: x - center.x, y: y - center.y });
  const { tail, dot } = dotElements(placed, local(placed.behind));
  const label =
    labeled && labelBeside(placed, surface, labeled === 'phrase' ? placed.phrase : undefined);
  const tip = boxAround(toward(center, placed.behind, 28), { width: 2, height: 2 });
  const hasTail = kind.includes('traveler') || !surface.taken.some((box) => overlaps(box, tip));
  const tag = tagPiece(placed.phrase ?? placed.label, surface.width - 8, 'pointed');
  const above = keptOn(surface, boxAround({ x: center.x, y: center.y - 16 - tag.height / 2 }, tag));
  const motion = from === undefined ? '' : way.isBlocked ? 'bounces' : 'moves';
  const style = from && `${offsetText('', local(from))}; ${offsetText('hit-', local(way.end))}`;
  const attributes = { class: 'envelope', 'data-messages': messages.join(' ') || undefined };
  const words = label === undefined ? [] : [pieceAt(label.piece, local(label.place))];
  return element('g', { transform: moveTo(center) }, [
    // Only the label's own place is known to be free, so the label doesn't move with the dot.
    ...(from === undefined ? [] : words),
    element('g', { class: ['flight', motion, kind].filter(Boolean).join(' '), style }, [
      ...(hasTail ? [tail] : []),
      ...(from === undefined ? words : []),
      element('g', attributes, [
        element('circle', { class: 'around', r: placed.width / 2 }),
        ...dot,
      ]),
      ...(messages.length === 0 ? [] : [pieceAt(tag, local(above))]),
    ]),
  ]);
}

/**
 * The phrase of a message, or else its type, if possible where it crosses no line. Equal messages
 * get equal words.
 */
export function labelBeside(placed: PlacedEnvelope, surface: Surface, phrase?: string) {
  const type = textPiece(cutTo(placed.text, 190, typefaces.code), typefaces.code, 'soft');
  const labels = phrase ? [170, 120, 96, 72].map((width) => labelPiece(phrase, width)) : [type];
  const tail = [centerOf(placed), placed.behind];
  const placesOf = (piece: Piece) =>
    [1, 10].flatMap((gap) => placesBeside(placed, piece, gap, surface));
  return (
    takeClear(surface, labels, [tail, ...(surface.lines ?? [])], placesOf) ??
    takeClear(surface, [...labels, type], [tail], placesOf) ??
    takeClear(surface, [type], [], (piece) =>
      [1, 10, 24].flatMap((gap) => placesBeside(placed, piece, gap, surface)),
    )
  );
}

/** An offset as the CSS custom properties that the animations read. */
export function offsetText(prefix: string, { x, y }: Point): string {
  return `--${prefix}x: ${numberText(Math.round(x))}px; --${prefix}y: ${numberText(Math.round(y))}px`;
}
