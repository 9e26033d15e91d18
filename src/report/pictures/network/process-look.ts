import { eventText, isTimerCalled } from '../../../engine/system/action.ts';
import type { ProcessRecord } from '../../../engine/system/state-record.ts';
import { saysOf } from '../../../engine/verdict/trace.ts';
import type {
  LookBar,
  LookCells,
  LookColor,
  LookIcon,
  LookShape,
  LookValue,
  ProcessLook,
} from '../../../protocol/looks.ts';
import type { Envelope } from '../../../protocol/role.ts';
import { fillOf, validLook, withPrimitives } from '../../../protocol/valid-look.ts';
import type { StateLooks, Step } from '../../../traces/simulation/step.ts';
import { onOneLine } from '../../text-layout.ts';
import type { NameHues } from './colored-names.ts';
import { envelopeOf, stateLabel, withNames } from '../../step-words.ts';

/**
 * What to draw of a state, as plain data without positions. Every text is on one line, and empty if
 * there is none.
 */
export interface Drawing {
  /** The processes in their order, and then the shared resource if no process stores it. */
  readonly things: readonly DrawnThing[];
  readonly links: readonly DrawnLink[];
  readonly loops: readonly DrawnLoop[];
  /** What is wrong with the protocol's `looks` declaration, in sentences for its author. */
  readonly problems: readonly string[];
}

/** The number of a color, from 1 to 6, or 0 for neutral. */
export type Hue = number;

/** A process, or a resource that processes share. */
export interface DrawnThing {
  readonly id: string;
  /** Undefined for a resource that is no process. */
  readonly role: string | undefined;
  readonly name: string;
  readonly state: string;
  readonly isUp: boolean;
  readonly isFrozen: boolean;
  readonly hue: Hue;
  readonly shape: LookShape;
  /**
   * For a process that stands for a group of replicas: the number of the leading replica, from 1,
   * or 0 if there is no leader.
   */
  readonly leader: number | undefined;
  /** Whether the shape is solid. It then has an icon. */
  readonly isFilled: boolean;
  readonly icon: LookIcon | undefined;
  readonly badge: { readonly text: string; readonly hue: Hue } | undefined;
  readonly bar: DrawnBar | undefined;
  readonly cells: readonly DrawnCells[];
  readonly values: readonly DrawnValue[];
  /** Why the message that this step delivers bounces off: `1 < 2`. */
  readonly refusal: string;
  readonly harm: string;
  readonly client: ProcessLook['client'];
}

/** A bar, or a ring around the shape. */
export interface DrawnBar {
  readonly label: string;
  /**
   * The part that is left, from 0 to 1. A timer that can fire at any moment has three quarters, as
   * a sign that it runs.
   */
  readonly left: number;
  /** `20 of 30 ms`, `about to end` or `ran out`; empty for a timer that can fire at any moment. */
  readonly text: string;
  readonly hue: Hue;
  readonly isRing: boolean;
  /** The name of the running timer that the bar shows, if any. */
  readonly timer: string | undefined;
}

/** A row of cells. */
export interface DrawnCells {
  readonly kind: LookCells['kind'];
  /** For votes, with their count: `3 of 5 votes`. */
  readonly label: string;
  readonly items: readonly {
    readonly text: string;
    readonly note: string;
    readonly hue: Hue;
    readonly isSettled: boolean;
    /** The text of the entry that this cell has overwritten. */
    readonly replaces: string;
    /** The id of the cell's owner, to which a line is drawn. */
    readonly owner: string | undefined;
    /** The index of the cell to which an arrow leads. */
    readonly watches: number | undefined;
  }[];
}

/** A line of data. */
export interface DrawnValue {
  readonly text: string;
  /** The name of the writer, `lost`, or other small print. */
  readonly note: string;
  readonly hue: Hue;
  readonly icon: LookIcon | undefined;
  readonly isLost: boolean;
}

/** A line between two processes or resources, by their ids. */
export interface DrawnLink {
  readonly from: string;
  readonly to: string;
  readonly label: string;
  readonly hue: Hue;
  readonly isDotted: boolean;
  readonly isArrow: boolean;
}

/** A loop around some processes, such as a quorum, by their ids. */
export interface DrawnLoop {
  readonly around: readonly string[];
  readonly label: string;
  readonly hue: Hue;
  readonly isDotted: boolean;
}

/** How each process is to be drawn after a step, from the valid parts of the protocol's `looks`. */
interface Cast {
  readonly step: Step;
  readonly looks: ReadonlyMap<string, ProcessLook>;
}

/**
 * What to draw after a step.
 *
 * @param declared - How each process is drawn. By default, as the protocol's `looks` declare. A
 *   lesson adds its own.
 */
export function drawingOf(step: Step, declared: StateLooks = step.looks): Drawing {
  const { processes } = step.state;
  const ids = processes.map(({ id }) => id);
  const problems = [...(declared.problems ?? [])];
  const checked = (where: string, one: unknown) => {
    const { look, errors } = validLook(where, one, ids);
    problems.push(...errors.map(({ message }) => message));
    return withPrimitives(look);
  };
  const looks = new Map(
    ids.map((id) => [id, checked(`The look of ${id}`, declared.processes[id] ?? {})]),
  );
  const cast = { step, looks };
  const { name = '', usedBy = [], ...shared } = declared.resource ?? {};
  const stored = looks.get(name);
  if (stored !== undefined) looks.set(name, { ...shared, ...stored });
  const valid = { ...declared, processes: Object.fromEntries(looks) };
  const things = processes.map((process) =>
    thingOf(cast, process, stateLabel(valid, process.id, process.state)),
  );
  if (name !== '' && stored === undefined) {
    looks.set(name, { shape: 'sheet', ...shared });
    const record = { id: name, role: '', alive: true, state: '', context: {}, timers: [] };
    things.push({ ...thingOf(cast, record, looks.get(name)?.state ?? ''), role: undefined });
  }
  const links = ids.flatMap((from) => {
    const own = looks.get(from)?.links ?? [];
    const isUser = usedBy.includes(from) && !own.some(({ to }) => to === name);
    return [...own, ...(isUser ? [{ to: name }] : [])].map((link) => ({
      from,
      to: link.to,
      label: onOneLine(link.label ?? ''),
      hue: hueOf(cast, link.color, from),
      isDotted: link.isDotted === true,
      isArrow: link.isArrow === true,
    }));
  });
  const loops = ids.flatMap((id) =>
    (looks.get(id)?.loops ?? [])
      .filter(({ around }) => around.length > 0)
      .map(({ around, label, color, isDotted = false }) => ({
        around,
        label: onOneLine(label),
        hue: hueOf(cast, color, id),
        isDotted,
      })),
  );
  return { things, links, loops, problems: problems.map((one) => one.replace(/\s+/g, ' ')) };
}

/** Whether a process is drawn filled, which sets it apart, as a leader is. */
export function isSetApart(look: ProcessLook): boolean {
  return fillOf(look) !== undefined;
}

function thingOf(cast: Cast, process: ProcessRecord, state: string): DrawnThing {
  const { id, role, alive } = process;
  const look = cast.looks.get(id) ?? {};
  const { name = id, shape = 'tile', fill, badge, refusal = '', harm = '' } = look;
  const { text = '', color } = typeof badge === 'object' ? badge : { text: badge };
  const { last } = cast.step.run;
  return {
    id,
    role,
    name: onOneLine(name),
    state: onOneLine(state),
    isUp: alive,
    isFrozen: process.paused === true,
    hue: hueOf(cast, undefined, id),
    shape: look.group === undefined ? shape : 'tile',
    leader: look.group?.leader,
    isFilled: fill !== undefined,
    icon: fill ?? look.icon,
    badge: text === '' ? undefined : { text: onOneLine(text), hue: hueOf(cast, color, id) },
    bar: look.bar && barOf(cast, process, look.bar),
    cells: [look.cells ?? []].flat().map((row) => cellsOf(cast, id, row)),
    values: [look.value ?? []].flat().map((value) => valueOf(cast, value)),
    refusal: cast.step.isDelivery && last?.process === id ? onOneLine(refusal) : '',
    harm: onOneLine(harm),
    client: look.client,
  };
}

const hues = 6;

/** @param owner - The process whose hue is the default. */
function hueOf(cast: Cast, color: LookColor | undefined, owner = ''): Hue {
  const own = color ?? cast.looks.get(owner)?.color ?? 0;
  if (typeof own === 'number') return numberHue(own);
  const declared = cast.looks.get(own)?.color;
  if (typeof declared === 'number') return numberHue(declared);
  const { processes } = cast.step.state;
  const role = processes.find(({ id }) => id === own)?.role;
  const peers = processes.filter((process) => process.role === role);
  return numberHue(peers.findIndex(({ id }) => id === own) + 1);
}

function numberHue(number: number): Hue {
  return number < 1 ? 0 : ((Math.floor(number) - 1) % hues) + 1;
}

function barOf(
  cast: Cast,
  { id, timers, ticks }: ProcessRecord,
  bar: LookBar,
): DrawnBar | undefined {
  const drawn = {
    label: onOneLine(bar.label),
    hue: hueOf(cast, bar.color, id),
    isRing: bar.isRing === true,
  };
  if (!('timer' in bar)) return { ...drawn, ...amountOf(bar), timer: undefined };
  const timer = timers.find((name) => isTimerCalled(name, bar.timer));
  if (timer === undefined) return undefined;
  const left = ticks?.[timer];
  if (left === undefined) return { ...drawn, left: 0.75, text: '', timer };
  // A timer with no time left is still in effect until it fires: a key with 0 ms left is still
  // taken.
  if (left === 0 && !isOverdue(cast.step, id, timer)) {
    return { ...drawn, left: 0.02, text: 'about to end', timer };
  }
  const { tick = 1 } = cast.step.model.time;
  const of = ticksAtStart(cast.step, id, timer);
  return { ...drawn, ...amountOf({ left: left * tick, of: of * tick, unit: 'ms' }), timer };
}

function amountOf({ left, of, unit }: { left: number; of: number; unit: string }) {
  return left === 0
    ? { left: 0, text: 'ran out' }
    : { left: Math.min(1, left / of), text: onOneLine(`${left} of ${of} ${unit}`).trim() };
}

/** Whether a timer that is due couldn't fire, because its process was frozen. */
function isOverdue(last: Step, process: string, timer: string): boolean {
  for (let step: Step | undefined = last; step !== undefined; step = step.before) {
    const { ticks, paused } = step.state.processes.find(({ id }) => id === process) ?? {};
    if (ticks?.[timer] !== 0) break;
    if (paused === true) return true;
  }
  return false;
}

/** The ticks that a running timer had when it was last started. */
function ticksAtStart(last: Step, process: string, timer: string): number {
  let most = 0;
  for (let step: Step | undefined = last; step !== undefined; step = step.before) {
    const ticks = step.state.processes.find(({ id }) => id === process)?.ticks?.[timer];
    if (ticks === undefined || ticks < most) break;
    most = ticks;
  }
  return most;
}

function cellsOf(cast: Cast, id: string, { kind, label = kind, items }: LookCells): DrawnCells {
  const settled = items.filter(({ isSettled }) => isSettled).length;
  return {
    kind,
    label: onOneLine(kind === 'votes' ? `${settled} of ${items.length} ${label}` : label),
    items: items.map(
      ({ text = '', note = '', color, isSettled = false, replaces = '', owner, watches }) => ({
        text: onOneLine(text),
        note: onOneLine(note),
        hue: hueOf(cast, color ?? owner, id),
        isSettled,
        replaces: onOneLine(replaces),
        owner,
        watches: watches !== undefined && watches < items.length ? watches : undefined,
      }),
    ),
  };
}

function valueOf(cast: Cast, value: string | LookValue): DrawnValue {
  const line: LookValue = typeof value === 'string' ? { text: value } : value;
  const { text, by, color, icon, isLost = false } = line;
  const writer = by === undefined ? '' : (cast.looks.get(by)?.name ?? by);
  return {
    text: onOneLine(text),
    note: onOneLine(line.note ?? (isLost ? 'lost' : writer)),
    hue: hueOf(cast, color ?? by),
    icon,
    isLost,
  };
}

/** How to draw a message. */
export interface DrawnMessage {
  /** Its term, ballot, epoch or fencing token, if it has one. */
  readonly number: number | undefined;
  readonly hue: Hue;
  /** Whether the message is a reply, which is drawn as a hollow dot. */
  readonly isReply: boolean;
  /** The message in words, such as `server3 confirms entry a`, or else its type and fields. */
  readonly label: string;
  /**
   * A phrase for the message while it is in flight: `a heartbeat from server1`. Undefined if its
   * sentence can't be turned into one.
   */
  readonly phrase: string | undefined;
}

/** The message fields that hold a term or a similar number, which decides the message's color. */
const numberFields = ['term', 'ballot', 'epoch', 'fence'];

/**
 * How to draw a message that is in flight after a step.
 *
 * Cost: one pass over the run, at most.
 */
export function drawnMessage(
  step: Step,
  envelope: Envelope,
  declared: StateLooks = step.looks,
): DrawnMessage {
  const { from, to, ...message } = envelope;
  const fields: Readonly<Record<string, unknown>> = message;
  const number = numberFields
    .map((field) => fields[field])
    .find((one): one is number => typeof one === 'number' && one > 0);
  const cast = { step, looks: new Map(Object.entries(declared.processes)) };
  const isNumbered = [...cast.looks.values()].some(({ color }) => Number(color) > 0);
  // Between a client and a store, the hue is the client's in both directions.
  const owner = [from, to].find((id) => cast.looks.get(id)?.color === id);
  const ownHue = hueOf(cast, undefined, owner ?? from) || hueOf(cast, undefined, to);
  const says = saysOf(step.model, { kind: 'deliver', process: to, from, message });
  const label = onOneLine(says === undefined ? eventText(message) : withNames(says, declared));
  return {
    number,
    hue: isNumbered && number !== undefined ? numberHue(number) : ownHue,
    isReply: isReply(step, envelope),
    label,
    phrase: says && phraseOf(label, withNames(from, declared), withNames(to, declared)),
  };
}

/**
 * Turns the sentence for a delivery into a phrase for the message in flight, which must not claim
 * that it has arrived.
 */
function phraseOf(sentence: string, sender: string, receiver: string): string | undefined {
  const after = (...starts: readonly string[]) => {
    const start = starts.find((one) => sentence.startsWith(one));
    return start && sentence.slice(start.length);
  };
  if (after(`${sender}'s `)) return /^(.+) (?:reaches|arrives)\b/.exec(sentence)?.[1];
  if (after(`${sender} `, `the ${sender} `)) return sentence;
  const news = after(`${receiver} hears that `, `${receiver} learns that `);
  return news ? `to ${receiver}: ${news}` : after(`${receiver} gets `, `${receiver} receives `);
}

/**
 * Whether a message goes back to the sender of the request that caused it. An answer to a reply, or
 * a broadcast, counts as a new request.
 */
function isReply(last: Step, envelope: Envelope): boolean {
  let wanted = envelope;
  let answers = 0;
  const textOf = (one: Envelope) => `${one.from} ${one.to} ${eventText({ ...one })}`;
  for (let step: Step | undefined = last; step?.taken !== undefined; step = step.before) {
    const { action, changes } = step.taken;
    const { type } = wanted;
    const sent = changes.flatMap((one) => (one.kind === 'sent' ? one.message : []));
    if (!sent.some((one) => one.type === type && textOf(one) === textOf(wanted))) continue;
    // A step of the network, such as a duplication, only repeats a message, so keep looking for the
    // step that sent it.
    if (action.kind !== 'deliver' && 'message' in action) continue;
    const isToAll = sent.filter((one) => one.type === type).length > 1;
    if (action.kind !== 'deliver' || action.from !== wanted.to || isToAll) break;
    wanted = envelopeOf(action);
    answers += 1;
  }
  return answers % 2 === 1;
}

/** Describes a process or resource in words: `server1 is leader, term 2, log: a (settled) b`. */
export function thingSays(thing: DrawnThing): string {
  const { name, state, isFrozen, badge, bar, cells, values, refusal, harm } = thing;
  const rows = cells.map(({ kind, label, items }) => {
    const texts = items.map(
      ({ text, isSettled, replaces }) =>
        text + (isSettled ? ' (settled)' : '') + (replaces && ` (overwrote ${replaces})`),
    );
    if (kind === 'votes') return label;
    return items.length === 0 ? '' : `${label}: ${texts.join(' ')}`;
  });
  const said = [
    state === '' ? name : `${name} is ${state}`,
    isFrozen ? 'frozen' : '',
    thing.leader === undefined ? '' : 'a group of replicas',
    badge?.text ?? '',
    bar === undefined ? '' : `${bar.label}: ${bar.text || 'running'}`,
    ...rows,
    ...values.map(({ text, note }) => (note === '' ? text : `${text} (${note})`)),
    refusal === '' ? '' : `refused: ${refusal}`,
    harm,
  ];
  return said.filter((one) => one !== '').join(', ');
}

/**
 * The colors in which sentences show the names of processes. A process is left out if its color
 * stands for something else, such as an election term.
 */
export function huesOfNames(step: Step, looks: StateLooks): NameHues {
  const owners = drawingOf(step, looks).things.filter(
    ({ id }) => looks.processes[id]?.color === id,
  );
  return new Map(owners.map(({ name, hue }) => [name.toLowerCase(), hue]));
}
