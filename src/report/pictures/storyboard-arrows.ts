/**
 * Draws the messages on a storyboard slide, and decides in which scene each one appears and whether
 * it arrives.
 */
import { separates } from '../../protocol/faults.ts';
import type { Envelope } from '../../protocol/role.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { endOf, type Step } from '../../traces/simulation/step.ts';
import { onOneLine } from '../text-layout.ts';
import { messageLifetimes } from './causality.ts';
import { textWidth } from './geometry.ts';
import { markElement } from './spacetime/shapes.ts';
import { arrowHead, element, numberText, pointsText, textElement, type SvgElement } from './svg.ts';

/**
 * A message counts as `lost` also if a partition or a crash keeps it from its receiver until the
 * end of the run.
 */
type MessageFate = 'received' | 'lost' | 'inFlight';

/**
 * A message with the number of the step that decides its fate. For a message that stays in flight,
 * that is the step of the rest of its broadcast, or else the step that sends it.
 */
interface FatedMessage {
  readonly message: Envelope;
  readonly fate: MessageFate;
  readonly step: number;
}

/** The messages between the processes of a run, in sending order. */
export function fatedMessages(trace: Trace): readonly FatedMessage[] {
  const { path } = endOf(trace);
  const lifetimes = messageLifetimes(trace);
  return lifetimes.flatMap(
    ({ message, sentIn, receivedIn, lostIn }): FatedMessage | readonly FatedMessage[] => {
      if (message.from === message.to) return [];
      if (receivedIn.length > 0)
        return receivedIn.map((step) => ({ message, fate: 'received', step }));
      if (lostIn !== undefined) return { message, fate: 'lost', step: lostIn };
      const cutOffSince = path.findLastIndex((step) => canArrive(message, step)) + 1;
      if (cutOffSince < path.length)
        return { message, fate: 'lost', step: Math.max(1, sentIn, cutOffSince) };
      const [sibling] = lifetimes
        .filter((other) => other.sentIn === sentIn && other.message.type === message.type)
        .flatMap((other) => other.receivedIn);
      return { message, fate: 'inFlight', step: sibling ?? Math.max(1, sentIn) };
    },
  );
}

function canArrive({ from, to }: Envelope, { state, partition }: Step): boolean {
  const isDown = state.processes.some(({ id, alive }) => id === to && !alive);
  return !isDown && (partition === undefined || !separates(partition, from, to));
}

/**
 * The messages of one type in a scene. The arrows of a broadcast share a line, and so do those of
 * its replies.
 */
export interface ArrowGroup {
  readonly name: string;
  readonly lines: readonly (readonly RowArrow[])[];
}

/** A message between two rows. */
interface RowArrow {
  readonly from: number;
  readonly to: number;
  readonly fate: MessageFate;
}

/**
 * Groups the messages of a scene by type. Equal arrows are drawn once.
 *
 * @param ids - The processes, by row.
 */
export function arrowGroups(
  messages: readonly FatedMessage[],
  ids: readonly string[],
): readonly ArrowGroup[] {
  return [...Map.groupBy(messages, ({ message }) => message.type)].map(([type, ofType]) => {
    const lines: RowArrow[][] = [];
    for (const { message, fate } of ofType) {
      const arrow = { from: ids.indexOf(message.from), to: ids.indexOf(message.to), fate };
      const isAlike = (other: RowArrow) => other.to === arrow.to && other.fate === fate;
      if (lines.flat().some((other) => other.from === arrow.from && isAlike(other))) continue;
      const shared = lines.find(
        (line) => line.every((other) => fansOut(arrow, other)) || line.every(isAlike),
      );
      if (shared === undefined) lines.push([arrow]);
      else shared.push(arrow);
    }
    return { name: onOneLine(type), lines };
  });
}

/**
 * Whether two arrows can share a line: they have the same sender, and neither would hide that the
 * other's message doesn't arrive.
 */
function fansOut(one: RowArrow, other: RowArrow): boolean {
  const hides = (long: RowArrow, short: RowArrow) =>
    long.fate !== short.fate &&
    short.fate !== 'received' &&
    (long.to - long.from) / (short.to - short.from) >= 1;
  return one.from === other.from && !hides(one, other) && !hides(other, one);
}

/** Explains the ends of the arrows that a slide has. */
export function arrowLegend(groups: readonly ArrowGroup[]): readonly string[] {
  const fates = new Set(groups.flatMap(({ lines }) => lines.flat()).map(({ fate }) => fate));
  return [
    ...(fates.size > 0 ? ['Arrows are messages.'] : []),
    ...(fates.has('lost') ? ['A cross: lost or cut off.'] : []),
    ...(fates.has('inFlight') ? ['A ring: still in flight at the end.'] : []),
  ];
}

const nameFace = { size: 18 };
const nameWidth = 19;
const lineGap = 12;

/** The width that some groups take, side by side. */
export function arrowsWidth(groups: readonly ArrowGroup[]): number {
  return groups.reduce((width, { lines }) => width + nameWidth + lines.length * lineGap, 0);
}

/** The height that the name of a group takes. It runs along its arrows. */
export function nameLength({ name }: ArrowGroup): number {
  return textWidth(name, nameFace);
}

/** Where the arrows of a scene go. */
interface ArrowRoom {
  readonly left: number;
  readonly top: number;
  readonly bottom: number;
  /** The height of each row's line. */
  readonly lanes: readonly number[];
  /** The heights at which a partition cuts the network. */
  readonly cuts: readonly number[];
}

/** Draws the groups from left to right, each with its name before it. */
export function arrowElements(
  groups: readonly ArrowGroup[],
  room: ArrowRoom,
): readonly SvgElement[] {
  return groups.map((group, index) => {
    const left = room.left + arrowsWidth(groups.slice(0, index));
    const arrows = group.lines.flatMap((line, at) =>
      // A solid arrow covers the dashed ones on its line.
      line
        .toSorted(
          (one, other) => Number(one.fate === 'received') - Number(other.fate === 'received'),
        )
        .map((arrow) => rowArrowElement(arrow, left + nameWidth + 5 + at * lineGap, room)),
    );
    return element('g', { class: 'messages' }, [...nameElements(group, left, room), ...arrows]);
  });
}

function nameElements(group: ArrowGroup, left: number, { top, bottom, lanes }: ArrowRoom) {
  const ends = group.lines.flat().flatMap(({ from, to }) => [lanes[from]!, lanes[to]!]);
  const half = nameLength(group) / 2;
  const middle = (Math.min(...ends) + Math.max(...ends)) / 2;
  const y = Math.max(top + half, Math.min(bottom - half, middle));
  const x = left + nameWidth - 4;
  // The background of the name covers the lines of the rows.
  const plate = { x: left, y: y - half - 2, width: nameWidth + 1, height: 2 * half + 4 };
  return [
    element('rect', { class: 'plate', ...plate }),
    element('g', { transform: `rotate(-90 ${numberText(x)} ${numberText(y)})` }, [
      textElement(group.name, { x, y, kind: 'message', anchor: 'middle', ...nameFace }),
    ]),
  ];
}

/**
 * A message that doesn't arrive ends short of its receiver, or at the partition that cuts it off.
 */
function rowArrowElement({ from, to, fate }: RowArrow, x: number, { lanes, cuts }: ArrowRoom) {
  const start = { x, y: lanes[from]! };
  const lane = lanes[to]!;
  const cut = cuts.find((y) => fate === 'lost' && (y - start.y) * (y - lane) < 0);
  const shortfall = fate === 'received' ? 0 : 24;
  const end = { x, y: cut ?? lane - Math.sign(to - from) * shortfall };
  const heads = {
    received: element('polygon', { points: pointsText(arrowHead(start, end, 12)) }),
    lost: markElement('lost', end),
    inFlight: element('circle', { class: 'ring', cx: x, cy: end.y, r: 4.5 }),
  } satisfies Record<MessageFate, SvgElement>;
  return element('g', { class: `arrow ${fate}` }, [
    element('polyline', { points: pointsText([start, end]) }),
    element('circle', { cx: x, cy: start.y, r: 3.5 }),
    heads[fate],
  ]);
}
