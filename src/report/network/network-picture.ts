import type { Partition } from '../../protocol/faults.ts';
import type { Envelope } from '../../protocol/role.ts';
import type { ProcessLook } from '../../protocol/looks.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import type { StateLooks } from '../../traces/simulation/step.ts';
import { eventText, type EventData } from '../../engine/system/action.ts';
import type { ProcessRecord, StateRecord } from '../../engine/system/view.ts';
import { fitted, withMargin, isInside, textWidth, type Box, type Point } from '../geometry.ts';
import {
  envelope,
  placeEnvelopes,
  pointOn,
  tieTo,
  type PlacedEnvelope,
} from './envelope-layout.ts';
import {
  partitionSides,
  processBox,
  processLayout,
  wallSegments,
  type DrawingArea,
  type Segment,
  type WallSegment,
} from './network-layout.ts';
import {
  clientCorner,
  colorOf,
  messageColor,
  placedResource,
  type PlacedResource,
} from './process-look.ts';
import { onOneLine } from '../text-layout.ts';

/** A process with its position. */
export interface PlacedProcess extends Box {
  readonly id: string;
  /** The state of its chart, or `down` after a crash. */
  readonly state: string;
  readonly isUp: boolean;
  readonly isPaused: boolean;
  /** The running timers. The description of the last one includes those that do not fit. */
  readonly timers: readonly PlacedTimer[];
  /** Its sides of a partition, such as `side 1`. Empty without a partition. */
  readonly side: string;
  /** Its index among the processes, which determines its color. */
  readonly place: number;
  readonly look: ProcessLook;
  /** Whether it is part of a violation. */
  readonly isMarked: boolean;
  /** Whether the last step changed it. */
  readonly isChanged: boolean;
}

/** A running timer, drawn as a ring. */
export interface PlacedTimer extends Point {
  /** `retry is armed`, or `retry fires in 3 ticks`. */
  readonly says: string;
  /** The remaining ticks. Empty for untimed models. */
  readonly text: string;
}

/** All messages in flight from one process to another. */
export interface PlacedChannel {
  readonly from: string;
  readonly to: string;
  /** The three points of a curve. It bends, so that it avoids the opposite channel and other processes. */
  readonly way: readonly [Point, Point, Point];
  /** The messages, such as `prepare` or `vote ×2`, in delivery order if the network has one. */
  readonly messages: readonly string[];
  readonly envelopes: readonly PlacedEnvelope[];
  /** The line from the curve to the envelopes, if they do not fit on the curve. */
  readonly tie: Segment | undefined;
}

/** The layout of the processes and messages of a state. */
export interface InFlightPicture {
  readonly width: number;
  readonly height: number;
  readonly processes: readonly PlacedProcess[];
  readonly channels: readonly PlacedChannel[];
  readonly wall: readonly WallSegment[];
  readonly resource: PlacedResource | undefined;
  /** The corner that is kept free for a client; undefined if there is none. */
  readonly client: Box | undefined;
  /** The indices of the messages that the last step sent. */
  readonly sent: ReadonlySet<number>;
  /** Whether the network made them, as copies of others. */
  readonly isCopied: boolean;
  /** Whether these messages are not drawn yet. */
  readonly isBeforeSending: boolean;
  readonly traveler: Traveler | undefined;
}

/** A message, or another cause of a step, on its way to its effect. */
export interface Traveler {
  readonly text: string;
  /** The centers of its label at the start and at the end. The picture shows it at the end. */
  readonly from: Point;
  readonly to: Point;
  readonly isLost: boolean;
  /** The color of the message. */
  readonly color?: number | undefined;
}

/** The radius of the ring of a timer. */
/** The radius of the sign of a timer. */
export const timerRadius = 10;
const timersMax = 3;
/** The largest width of the text of a message, as a part of the picture. */
const messagePart = 0.25;
/** How far an arrow bends to its right, best first. None is the negative of another, which the opposite arrow may have. */
const bends = [22, 8, 44, -32, 68, -56, 96, -82];
/** The least distance between the ends of an arrow. */
const arrowMin = 48;
/** With more messages than this, only their types are shown. */
const crowdMin = 6;
/** In a narrower picture, messages are shorter: only their types, and without icons if there are many. */
const narrowBelow = 480;

/** What to draw in addition to the state. */
export interface InFlightDetails {
  /** The current partition, if any. */
  readonly partition?: Partition | undefined;
  /** The available space. By default, that of a picture in a file. */
  readonly room?: DrawingArea | undefined;
  /** How the processes look. By default, only their states are shown. */
  readonly looks?: StateLooks | undefined;
  /** The processes that are part of a violation. */
  readonly marked?: ReadonlySet<string> | undefined;
  /** The processes that the last step changed. */
  readonly changed?: ReadonlySet<string> | undefined;
  /** The messages that the last step sent, by their indices in the state. */
  readonly sent?: ReadonlySet<number> | undefined;
  /** The indices of messages to leave out. None by default. */
  readonly omitted?: ReadonlySet<number> | undefined;
  /** Whether to show only the types of messages, and equal ones together. By default, this depends on their number. */
  readonly isBrief?: boolean | undefined;
  /** Whether to keep a corner free if the looks declare a client. */
  readonly showsClient?: boolean | undefined;
  /** Whether the network duplicated a message, instead of a process that sent one. */
  readonly isCopied?: boolean | undefined;
  /** Whether to leave out the sent messages, as before they leave. */
  readonly isBeforeSending?: boolean | undefined;
  readonly traveler?: Traveler | undefined;
}

const none: ReadonlySet<never> = new Set<never>();

/** Lays out the processes and messages of a state. The processes always have the same positions. */
export function inFlightPicture(
  { processes, messages }: StateRecord,
  details: InFlightDetails = {},
): InFlightPicture {
  const { partition, room, looks, sent = none, omitted = none } = details;
  const places = processLayout(processes, room);
  const { width, height, scale, boxWidth, middles } = places;
  const placed = processes.map((process, place) =>
    placedAt(process, { ...details, place, boxWidth, middle: middles[place] as Point }),
  );
  const resource = looks?.resource && resourceAmong(placed, places.center, looks.resource);
  const boxes = new Map(placed.map((process) => [process.id, process]));
  const isCrowd = messages.length - omitted.size > crowdMin;
  const isBrief = details.isBrief === true || isCrowd || width < narrowBelow;
  const taken: Box[] = placed.map(wholeBox);
  if (resource !== undefined) taken.push(resource);
  const hasClient = details.showsClient === true && placed.some(({ look }) => look.client);
  const client = hasClient ? clientCorner({ width, height }, taken) : undefined;
  if (client !== undefined) taken.push(client);
  const space = {
    width,
    height,
    taken,
    isGrouped: details.isBrief === true,
    isTight: isCrowd && width < narrowBelow,
    // A finger needs 44 pixels.
    rowHeight: room?.isTouched === true && !isCrowd ? 44 / scale : envelope.height,
  };
  const obstacles = resource === undefined || resource.isStored ? placed : [...placed, resource];
  const textOf = (message: Envelope) =>
    isBrief ? briefText({ ...message }, width) : shortText({ ...message }, width);
  const channels = channelsOf(messages, omitted).flatMap((channel): readonly PlacedChannel[] => {
    const { from, to, own } = channel;
    const [start, end] = [boxes.get(from) ?? outside(boxes.get(to)), boxes.get(to)];
    if (start === undefined || end === undefined) return [];
    const way = from === to ? loop(end) : clearCurve(start, end, { width, height, obstacles });
    const written = own.map((index) => {
      const message = messages[index] as Envelope;
      return { index, text: textOf(message), color: messageColor({ ...message }, looks) };
    });
    const envelopes = placeEnvelopes(way, written, space);
    taken.push(...envelopes);
    const says = own.map((index) => onOneLine(eventText({ ...(messages[index] as Envelope) })));
    return [{ from, to, way, messages: countedTexts(says), envelopes, tie: tieTo(way, envelopes) }];
  });
  const ids = placed.map(({ id }) => id);
  return {
    width,
    height,
    processes: placed,
    channels,
    wall: wallSegments(partition, ids, places),
    resource,
    client,
    sent,
    isCopied: details.isCopied === true,
    isBeforeSending: details.isBeforeSending === true,
    traveler: details.traveler,
  };
}

/** The type of a message, with as many whole arguments as fit into a picture of this width. */
export function shortText({ type, ...fields }: EventData, width: number): string {
  let text = briefText({ type, ...fields }, width);
  if (text !== onOneLine(type)) return text;
  const kept: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(fields)) {
    kept[name] = value;
    const longer = onOneLine(eventText({ type, ...kept }));
    if (textWidth(longer, envelope.face) > messagePart * width) break;
    text = longer;
  }
  return text;
}

/** The type of a message and, if they fit, the values that it carries: `appendEntries(v1)`. */
function briefText(message: EventData, width: number): string {
  const values = Object.values(message).flatMap(carriedValues).join(' ');
  const fits = values !== '' && textWidth(values, envelope.face) < (messagePart * width) / 2;
  return onOneLine(fits ? `${message.type}(${values})` : message.type);
}

/** The texts in a list of records, such as the commands in the entries of a log. None for other values. */
export function carriedValues(field: unknown): readonly string[] {
  if (!Array.isArray(field)) return [];
  return field
    .flatMap((entry: unknown): unknown[] => (entry instanceof Object ? Object.values(entry) : []))
    .filter((value) => typeof value === 'string');
}

function resourceAmong(
  processes: readonly PlacedProcess[],
  center: Point,
  { name, usedBy }: NonNullable<StateLooks['resource']>,
): PlacedResource {
  const users = processes.filter(({ id }) => usedBy.includes(id));
  const owner = processes.find(({ id }) => id === name);
  return placedResource(
    {
      name,
      isStored: owner !== undefined,
      usedBy: users.map((one) => ({
        id: one.id,
        color: colorOf(one.look, one.place),
        at: middleOf(one),
      })),
    },
    owner === undefined ? center : middleOf(owner),
  );
}

/** The space of a process with everything that is drawn at its edges. */
export function wholeBox({ x, y, width, height }: Box): Box {
  const { above, below } = processBox;
  return { x: x - 3, y: y - above, width: width + 6, height: above + height + below };
}

interface Placing extends InFlightDetails {
  /** Its index among the processes. */
  readonly place: number;
  readonly middle: Point;
  readonly boxWidth: number;
}

function placedAt(
  process: ProcessRecord,
  { place, middle: { x, y }, boxWidth, partition, looks, marked, changed }: Placing,
): PlacedProcess {
  const look = looks?.processes[process.id] ?? {};
  const { height, padding } = processBox;
  const room = boxWidth - 2 * padding - (look.icon === undefined ? 0 : processBox.icon);
  const fit = (text: string) => fitted(onOneLine(text), room, processBox.state);
  const sides = partitionSides(partition, process.id);
  return {
    timers: timersOf(process, { x: x + boxWidth / 2, y: y - height / 2 }),
    side:
      sides.length === 0 ? '' : `${sides.length === 1 ? 'side' : 'sides'} ${sides.join(' and ')}`,
    id: process.id,
    state: fit((process.alive ? look.state : undefined) ?? stateText(process.state)),
    isUp: process.alive,
    isPaused: process.paused === true,
    place,
    look,
    isMarked: marked?.has(process.id) === true,
    isChanged: changed?.has(process.id) === true,
    x: x - boxWidth / 2,
    y: y - height / 2,
    width: boxWidth,
    height,
  };
}

/** Places the rings of the timers from right to left. */
function timersOf({ timers, ticks, paused }: ProcessRecord, corner: Point): readonly PlacedTimer[] {
  const all = timers.map((name) => {
    const left = ticks?.[name];
    return left === undefined
      ? { says: `${name} is armed`, text: '' }
      : { says: `${name} fires in ${left} ${left === 1 ? 'tick' : 'ticks'}`, text: String(left) };
  });
  // Without ticks, all clocks would look the same.
  const max = ticks === undefined ? 1 : timersMax;
  return all.slice(0, max).map((one, index) => {
    const others = index === max - 1 ? all.slice(max) : [];
    return {
      text: one.text,
      says: [one, ...others].map(({ says }) => says).join(', '),
      // The sign of a pause comes first.
      x: corner.x - 14 - (index + Number(paused === true)) * (2 * timerRadius + 3),
      // High enough not to cover the name of the process.
      y: corner.y - 2,
    };
  });
}

interface Channel {
  readonly from: string;
  readonly to: string;
  /** The indices of its messages. */
  readonly own: readonly number[];
}

/** Groups the messages by channel. */
function channelsOf(
  messages: readonly Envelope[],
  omitted: ReadonlySet<number>,
): readonly Channel[] {
  const channels = new Map<string, { from: string; to: string; own: number[] }>();
  for (const [index, { from, to }] of messages.entries()) {
    if (omitted.has(index)) continue;
    const key = JSON.stringify([from, to]);
    const channel = channels.get(key) ?? { from, to, own: [] };
    channel.own.push(index);
    channels.set(key, channel);
  }
  return [...channels.values()];
}

/** The texts of the messages, with a count for equal ones. */
function countedTexts(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)].map((text) => {
    const count = texts.filter((other) => other === text).length;
    return count === 1 ? text : `${text} ×${count}`;
  });
}

/** The start of a message from outside the system, such as from a user: above the receiver. */
function outside(to: Box | undefined): Box | undefined {
  return to && { x: to.x + to.width / 2 - 30, y: to.y - 46, width: 1, height: 1 };
}

interface CurveBounds extends Pick<InFlightPicture, 'width' | 'height'> {
  /** The processes and the shared resource. */
  readonly obstacles: readonly Box[];
}

/** The curve between two processes that stays in the picture and passes behind nothing or, failing that, behind the least. */
function clearCurve(
  start: Box,
  end: PlacedProcess,
  { width, height, obstacles }: CurveBounds,
): PlacedChannel['way'] {
  const others = obstacles
    .filter((box) => box !== start && box !== end)
    .map((box) => withMargin(box, 6));
  const isHidden = (point: Box) =>
    !isInside(point, { x: 0, y: 0, width, height }) || others.some((box) => isInside(point, box));
  const samples = Array.from({ length: 31 }, (_, index) => index / 30);
  let [best, least] = [curve(start, end, 0), Infinity];
  for (const bend of bends) {
    const way = curve(start, end, bend);
    const [from, , to] = way;
    const hidden = samples.filter((part) =>
      isHidden({ ...pointOn(way, part), width: 0, height: 0 }),
    );
    const flaws = hidden.length + Number(Math.hypot(to.x - from.x, to.y - from.y) < arrowMin);
    if (flaws < least) [best, least] = [way, flaws];
    if (least === 0) break;
  }
  return best;
}

function curve(start: Box, end: PlacedProcess, bend: number): PlacedChannel['way'] {
  const [a, b] = [middleOf(start), middleOf(end)];
  const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
  const aside = { x: (-(b.y - a.y) / length) * bend, y: ((b.x - a.x) / length) * bend };
  const middle = { x: (a.x + b.x) / 2 + 2 * aside.x, y: (a.y + b.y) / 2 + 2 * aside.y };
  // A badge, a log or the mark of a violation would hide the head of the arrow.
  const box = end.isMarked ? withMargin(end, 10) : end;
  const above = end.look.badge === undefined ? 0 : processBox.above;
  const below = end.look.log?.[0] === undefined ? 0 : processBox.below;
  const target = { ...box, y: box.y - above, height: above + box.height + below };
  return [leaving(start, middle), middle, leaving(target, middle)];
}

function loop({ x, y, width, height }: Box): PlacedChannel['way'] {
  return [
    { x: x + width - 30, y: y + height },
    { x: x + width + 40, y: y + height + 50 },
    { x: x + width, y: y + height - 10 },
  ];
}

/** The center of a box. */
export function middleOf({ x, y, width, height }: Box): Point {
  return { x: x + width / 2, y: y + height / 2 };
}

/** The point where the line from the center of a box to another point crosses its border. */
export function leaving(box: Box, towards: Point): Point {
  const middle = middleOf(box);
  const [right, down] = [towards.x - middle.x, towards.y - middle.y];
  const scale = Math.min(
    right === 0 ? Infinity : box.width / 2 / Math.abs(right),
    down === 0 ? Infinity : box.height / 2 / Math.abs(down),
  );
  return { x: middle.x + right * scale, y: middle.y + down * scale };
}

/** The fonts of texts outside boxes. */
