import { separates, type Partition } from '../../../protocol/faults.ts';
import { commandText } from '../../../protocol/server.ts';
import { eventText } from '../../../engine/system/action.ts';
import { saysOf, type Trace } from '../../../engine/verdict/trace.ts';
import type { TakenStep } from '../../../traces/simulation/step.ts';
import type { LocalRun, MessageLifetime } from '../causality.ts';
import type { Point } from '../geometry.ts';
import { placeLabel, fontSize, lineHeight, type MessageArrow, type StepRow } from './diagram.ts';
import { chipsHeight, type StepShapes } from './lanes.ts';
import { channelText } from '../../step-words.ts';
import type { Mistake } from '../../../traces/simulation/mistake.ts';
import type { TraceProperty } from '../../../traces/simulation/explain-trace.ts';

/** The positions of lanes and rows. */
export interface Grid {
  readonly plan: DiagramPlan;
  /** The x position of each lane, in the order of the processes. */
  readonly lanes: ReadonlyMap<string, number>;
  readonly rows: readonly StepRow[];
  /** The top of the lanes. */
  readonly top: number;
}

/** The arrows of a message: one for each delivery. */
export interface LifetimeArrows {
  readonly lifetime: MessageLifetime;
  readonly arrows: readonly MessageArrow[];
}

/**
 * The distance from the receiver's lane to the end of an undelivered message, as a fraction of the
 * lane distance.
 */
const shortOf = { lost: 0.42, inFlight: 0.34 };
/** The width of the arrow of a message from a process to itself. */
const bulge = 22;

/**
 * Returns the arrows of all messages, in order. The arrow of a duplicate starts on that of its
 * original.
 */
export function messageArrows(grid: Grid): readonly LifetimeArrows[] {
  const all: LifetimeArrows[] = [];
  for (const [index, lifetime] of grid.plan.lifetimes.entries()) {
    const original = lifetime.copyOf === undefined ? undefined : all[lifetime.copyOf];
    const start = startOf(grid, lifetime, original?.arrows.at(-1));
    all.push({
      lifetime,
      arrows: endsOf(grid, { lifetime, index, start }).map((end) =>
        arrow(grid, lifetime, start, end),
      ),
    });
  }
  return all;
}

/** Returns the point of an arrow at a height. */
export function pointAtHeight(way: readonly Point[], y: number): Point {
  for (const [index, to] of way.entries()) {
    const from = way[index - 1];
    if (from === undefined || to.y < y) continue;
    const part = to.y === from.y ? 0 : (y - from.y) / (to.y - from.y);
    return { x: from.x + (to.x - from.x) * Math.max(0, part), y };
  }
  return { x: (way.at(-1) as Point).x, y };
}

/** The direction of a message: right (1) or left (-1). */
export function arrowDirection(
  { lanes }: Pick<Grid, 'lanes'>,
  { from, to }: MessageLifetime['message'],
): 1 | -1 {
  return (lanes.get(to) as number) >= (lanes.get(from) as number) ? 1 : -1;
}

function startOf(
  { lanes, rows, top }: Grid,
  lifetime: MessageLifetime,
  original: MessageArrow | undefined,
): Point {
  const { message, sentIn } = lifetime;
  const y = rows[sentIn - 1]?.y ?? top;
  if (original !== undefined) return pointAtHeight(original.way, y);
  return { x: lanes.get(message.from) as number, y };
}

interface End extends Point, Pick<MessageArrow, 'end' | 'endsIn' | 'label'> {}

interface SentMessage {
  readonly lifetime: MessageLifetime;
  /** The index of the message. */
  readonly index: number;
  /** The start of its arrow. */
  readonly start: Point;
}

function endsOf(grid: Grid, sent: SentMessage): readonly End[] {
  const { lifetime, index } = sent;
  const { plan, lanes, rows } = grid;
  const { message, receivedIn, lostIn } = lifetime;
  const x = lanes.get(message.to) as number;
  const ends = receivedIn.map((step): End => {
    return { x, y: (rows[step - 1] as StepRow).y, end: 'received', endsIn: step, label: undefined };
  });
  if (lostIn !== undefined) ends.push(lostEnd(grid, sent));
  const footer = plan.atEnd.indexOf(index);
  if (footer >= 0) {
    const { y } = rows[rows.length - plan.atEnd.length + footer] as StepRow;
    ends.push(openEnd(grid, sent, { y, end: 'inFlight', endsIn: undefined }));
  }
  if (plan.old.includes(index)) ends.push(stubEnd(grid, sent));
  return ends;
}

/**
 * The end point of the short stub that stands for a message that stays in flight for long. It is
 * above the boxes with its step's changes.
 */
function stubEnd({ plan, lanes }: Grid, { lifetime: { message }, start }: SentMessage): End {
  const lane = lanes.get(message.to) as number;
  const way = arrowDirection({ lanes }, message);
  const far = message.from === message.to ? bulge : Math.abs(lane - start.x) / 2;
  const x = start.x + way * Math.min(far, plan.gap * 0.36);
  return { x, y: start.y + markDepth - 2, end: 'inFlight', endsIn: undefined, label: undefined };
}

function lostEnd(grid: Grid, sent: SentMessage): End {
  const { lifetime, index } = sent;
  const step = lifetime.lostIn as number;
  const row = grid.rows[step - 1] as StepRow;
  const order = vanishedIn(grid.plan, step).indexOf(index);
  // A step that drops the message already has a label that names it, so the arrow needs none.
  if (order < 0)
    return { ...openEnd(grid, sent, { y: row.y, end: 'lost', endsIn: step }), label: undefined };
  const room = vanishedIn(grid.plan, step).length * lostRowHeight;
  const isAtOnce = cutOffHeight(grid.plan, step) > 0;
  const top = isAtOnce ? row.y + markDepth : row.bottom - room;
  const y = top + (order + 0.5) * lostRowHeight - markDepth / 4;
  return openEnd(grid, sent, { y, end: 'lost', endsIn: step });
}

/**
 * The x position where a partition drops a message, or holds it at the end. Undefined if no
 * partition does.
 */
function cutAt({ plan, lanes }: Grid, { lifetime, start }: SentMessage): number | undefined {
  const { from, to } = lifetime.message;
  const last = plan.steps.at(-1)?.partition;
  const isHeld = lifetime.isInFlight && last !== undefined && separates(last, from, to);
  const partition = isHeld ? last : cutOffBy(plan, lifetime);
  if (partition === undefined) return undefined;
  const way = arrowDirection({ lanes }, lifetime.message);
  // If the strip surrounds a process that reaches both sides, the arrow ends before its lane.
  const ends = partitionStrips([...lanes], partition).map(({ x, width, bridge }) => {
    return x + width / 2 - (bridge === undefined ? 0 : (way * width) / 2);
  });
  const ahead = ends.filter((x) => way * x > way * start.x);
  return ahead.length === 0 ? undefined : way * Math.min(...ahead.map((x) => way * x));
}

/** An end between two lanes, labeled with the message. */
function openEnd(grid: Grid, sent: SentMessage, end: Pick<End, 'y' | 'end' | 'endsIn'>): End {
  const { lifetime, start } = sent;
  const { message } = lifetime;
  const { gap } = grid.plan;
  const way = arrowDirection(grid, message);
  const isOwn = message.from === message.to;
  const short = gap * (end.end === 'lost' ? shortOf.lost : shortOf.inFlight);
  const lane = grid.lanes.get(message.to) as number;
  // A duplicate may start beyond the usual end.
  const towards = way * Math.max(way * (lane - way * short), (way * (start.x + lane)) / 2);
  const x = isOwn ? lane + bulge : (cutAt(grid, sent) ?? towards);
  const text =
    commandText(grid.plan.trace.model, message) ??
    eventText({ ...shownMessage(grid.plan, message) });
  const label = placeLabel(
    cutOffBy(grid.plan, lifetime) ? `cut off: ${text} to ${message.to}` : text,
    {
      x: x + way * 9,
      y: end.y,
      align: way > 0 ? 'left' : 'right',
      at: 'middle',
      widthMax: gap + short - 30,
      linesMax: 1,
    },
  );
  return { x, ...end, label };
}

/**
 * The message as its label shows it. An illustration, the simplified diagram, omits the fields if
 * the protocol has a sentence for the message.
 */
function shownMessage({ isIllustration, trace }: DiagramPlan, message: MessageLifetime['message']) {
  const { type, from, to } = message;
  const delivery = { kind: 'deliver', process: to, from, message: { ...message } } as const;
  return isIllustration && saysOf(trace.model, delivery) ? { type, from, to } : message;
}

function arrow(
  { lanes, plan }: Grid,
  lifetime: MessageLifetime,
  start: Point,
  { x, y, ...end }: End,
): MessageArrow {
  const { message, sentIn, copyOf } = lifetime;
  return {
    way: message.from === message.to ? ownWay(start, { x, y }) : [start, { x, y }],
    sentIn,
    sender: [...lanes.keys()].indexOf(message.from),
    isCopy: copyOf !== undefined,
    says: `${channelText(shownMessage(plan, message))}: ${lifeText(lifetime, end)}${cutOffBy(plan, lifetime) ? ', cut off by the partition' : ''}`,
    ...end,
  };
}

/** The arrow of a message from a process to itself. */
function ownWay(from: Point, to: Point): readonly Point[] {
  const bend = Math.min(10, (to.y - from.y) / 2);
  const out = Math.max(from.x, to.x, from.x + bulge);
  if (to.x > from.x) return [from, { x: out, y: from.y + bend }, to];
  return [from, { x: from.x + bulge, y: from.y + bend }, { x: from.x + bulge, y: to.y - bend }, to];
}

function lifeText(
  { sentIn, copyOf }: MessageLifetime,
  { end, endsIn }: Pick<MessageArrow, 'end' | 'endsIn'>,
): string {
  const made = copyOf === undefined ? 'sent' : 'duplicated';
  const begins = sentIn === 0 ? 'in flight from the start' : `${made} in step ${sentIn}`;
  if (end === 'inFlight') return `${begins}, still in flight at the end`;
  return `${begins}, ${end} in step ${endsIn}`;
}

/** The content of a diagram, before its height is known. */
export interface DiagramPlan {
  readonly trace: Trace;
  readonly steps: readonly TakenStep[];
  readonly property: TraceProperty | undefined;
  /** The measured label of each step, and its chips: the small boxes that show its changes. */
  readonly shapes: readonly StepShapes[];
  readonly lifetimes: readonly MessageLifetime[];
  /** The distance between lanes. */
  readonly gap: number;
  /** The runs of steps that are drawn as one event, by step number. */
  readonly runAt: ReadonlyMap<number, Pick<LocalRun, 'from' | 'until'>>;
  /** Further lines for the heading. */
  readonly notes?: readonly string[];
  readonly mistake?: Mistake | undefined;
  /**
   * Whether to draw the simplified diagram for readers who don't know the code. See `PagesOptions`.
   */
  readonly isIllustration?: boolean;
  /** The messages that each step loses as a side effect, by step number. */
  readonly vanished: ReadonlyMap<number, readonly number[]>;
  /** The messages in flight at the end that were sent recently. Each has its own row. */
  readonly atEnd: readonly number[];
  /** The messages in flight at the end that were sent long before. */
  readonly old: readonly number[];
}

/** Sorts the messages by how they end, once for the whole diagram. */
export function planDiagram(known: Omit<DiagramPlan, 'vanished' | 'atEnd' | 'old'>): DiagramPlan {
  const { steps, lifetimes } = known;
  const vanished = new Map<number, number[]>();
  for (const [index, { lostIn }] of lifetimes.entries()) {
    if (lostIn === undefined || steps[lostIn - 1]?.taken.action.kind === 'drop') continue;
    vanished.set(lostIn, [...(vanished.get(lostIn) ?? []), index]);
  }
  const left = unreceived(known);
  const isOld = (index: number) =>
    left.length > atEndMax ||
    steps.length - (lifetimes[index] as MessageLifetime).sentIn > recentStepsMax;
  return {
    ...known,
    vanished,
    atEnd: left.filter((index) => !isOld(index)),
    old: left.filter(isOld),
  };
}

/** The distance from the middle of a row to the first box that shows a change. */
export const markDepth = 10;
/** The height of a row for an undelivered message. */
const lostRowHeight = 17;
const bandTab = 20;

/** The messages that a step loses as a side effect, because of a partition. */
function vanishedIn({ vanished }: DiagramPlan, step: number): readonly number[] {
  return vanished.get(step) ?? [];
}

/** The partition that dropped a message, when it began or when the message was sent. */
function cutOffBy({ steps }: DiagramPlan, { lostIn = 0 }: MessageLifetime): Partition | undefined {
  const step = steps[lostIn - 1];
  return step !== undefined && step.cutOff.length > 0 ? step.partition : undefined;
}

/**
 * The height that a step needs for the messages that it sends into a partition. They are drawn
 * above its changes.
 */
export function cutOffHeight(plan: DiagramPlan, step: number): number {
  const isOfProcess = 'process' in (plan.steps[step - 1] as TakenStep).taken.action;
  return isOfProcess ? vanishedIn(plan, step).length * lostRowHeight : 0;
}

/**
 * The maximum number of undelivered messages with full arrows. More arrows would cross the whole
 * diagram.
 */
const atEndMax = 4;

/**
 * An undelivered message counts as recent for this many steps. The arrow of an older message would
 * be almost parallel to its lane.
 */
const recentStepsMax = 12;

/** The messages in flight at the end; in a network that keeps messages, those never received. */
function unreceived({
  trace,
  lifetimes,
}: Pick<DiagramPlan, 'trace' | 'lifetimes'>): readonly number[] {
  const keeps = trace.model.network.delivery === 'keeps';
  return [...lifetimes.keys()].filter((index) => {
    const { isInFlight, receivedIn } = lifetimes[index] as MessageLifetime;
    return isInFlight && !(keeps && receivedIn.length > 0);
  });
}

/**
 * Lays out the rows: one for each step, one for a cycle without steps, and one for each message in
 * flight.
 */
export function layOutRows(plan: DiagramPlan, top: number): readonly StepRow[] {
  const { trace, steps, property, shapes, mistake } = plan;
  const { cycle } = trace;
  const rows: StepRow[] = [];
  const add = (above: number, below: number, more: Partial<StepRow>) => {
    const start = rows.at(-1)?.bottom ?? top;
    const y = start + above;
    rows.push({
      step: undefined,
      top: start,
      y,
      bottom: y + below,
      isInCycle: false,
      isShown: false,
      ...more,
    });
  };
  for (const [index, shape] of shapes.entries()) {
    const step = index + 1;
    const run = plan.runAt.get(step);
    if (run !== undefined && run.from < step) {
      add(0, 0, { step, isInCycle: rows.at(-1)!.isInCycle });
      continue;
    }
    const isEverywhere = !('process' in (steps[index] as TakenStep).taken.action);
    const tab = cycle !== undefined && (index === 0 || index === cycle.start) ? bandTab : 0;
    const lostHeight = vanishedIn(plan, step).length * lostRowHeight;
    const { above, below } = plan.isIllustration
      ? captionRow(shape)
      : labelRow(shape, isEverywhere, run !== undefined);
    const isMistake = mistake && step <= mistake.step && mistake.step <= (run?.until ?? step);
    add(tab + above, below + lostHeight, {
      step,
      until: run?.until,
      isInCycle: cycle !== undefined && index >= cycle.start,
      isShown: property !== undefined && cycle === undefined && step === steps.length,
      ...(isMistake && { isMistake }),
    });
  }
  if (cycle?.start === steps.length) add(bandTab + 12, 12, { isInCycle: true });
  plan.atEnd.forEach(() => {
    add(lostRowHeight / 2, lostRowHeight / 2, {});
  });
  return rows;
}

/**
 * The heights above and below a step whose label is beside its symbol, or centered across all
 * lanes.
 */
function labelRow({ label, chips }: StepShapes, isEverywhere: boolean, isFold: boolean) {
  const line = lineHeight(fontSize);
  const overhang = isEverywhere || isFold ? Math.max(0, label.height - line) / 2 : 0;
  return {
    above: isEverywhere ? label.height / 2 + 5 : Math.max(label.height + 3, line),
    below: markDepth + chipsHeight(chips) + overhang,
  };
}

/** The heights above and below a step whose sentence and remarks are beside the lanes. */
export function captionRow({ label, chips, remarks = [] }: StepShapes) {
  const textHeight = remarks.reduce((sum, remark) => sum + remark.label.height, label.height);
  return { above: 11, below: Math.max(markDepth + chipsHeight(chips), textHeight - 3) };
}

/** A strip that shows a partition: between two lanes, or around one. */
export interface PartitionStrip {
  readonly x: number;
  readonly width: number;
  /** The process that reaches both sides, if the strip is around its lane. */
  readonly bridge: string | undefined;
}

/** The distance from a lane to the edges of a strip around it. */
const aroundLane = 14;

/**
 * Returns the strips of a partition. They are between neighboring lanes that it separates. If
 * processes that reach both sides are in between, the strips are around their lanes instead.
 */
export function partitionStrips(
  lanes: readonly (readonly [id: string, x: number])[],
  partition: Partition,
): readonly PartitionStrip[] {
  const areApart = (one: number, other: number) => {
    const a = lanes[one]?.[0] ?? '';
    const b = lanes[other]?.[0] ?? '';
    return separates(partition, a, b) || separates(partition, b, a);
  };
  return lanes.flatMap(([, right], to): readonly PartitionStrip[] => {
    const from = lanes.findLastIndex((_, one) => one < to && areApart(one, to));
    if (from < 0) return [];
    // Separated lanes in between already have a strip.
    const inside = lanes.slice(from, to).map((_, index) => from + index);
    if (inside.some((one) => inside.some((other) => one < other && areApart(one, other))))
      return [];
    const left = (lanes[from] as readonly [string, number])[1];
    const between = lanes.slice(from + 1, to);
    if (between.length === 0) return [{ x: (left + right) / 2 - 6, width: 12, bridge: undefined }];
    return between.map(([id, x]) => ({ x: x - aroundLane, width: 2 * aroundLane, bridge: id }));
  });
}
