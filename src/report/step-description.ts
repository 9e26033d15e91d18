import { isMessageFault } from '../protocol/faults.ts';
import type { ProcessLook } from '../protocol/looks.ts';
import { jsonData } from '../protocol/plain-data.ts';
import { isRecord } from '../protocol/records.ts';
import type { Envelope } from '../protocol/role.ts';
import { withPrimitives } from '../protocol/valid-look.ts';
import { stateText } from '../engine/statechart/chart.ts';
import { eventText } from '../engine/system/action.ts';
import type { Change, TraceCycle } from '../engine/verdict/trace.ts';
import type { Effects, StateLooks, TakenStep } from '../traces/simulation/step.ts';
import {
  actionText,
  codedActionSentence,
  eventOf,
  stepName,
  withCapital,
  withNames,
  readableLabel,
  stateLabel,
} from './step-words.ts';
import { memoryChanges, reasonsOf, wordedText, wordedValue, type Reasons } from './reasons.ts';
import { capitalized, glyphsFor, onOneLine, widthOf, type Glyphs } from './text-layout.ts';
import {
  assignmentTexts,
  changedValueTexts,
  changesInside,
  fieldTexts,
  fittedValueText,
  readValueTexts,
  valueText,
  type ChangedValue,
  type Notation,
  type RankedText,
} from './value-text.ts';

/**
 * How much a description says, and in which form.
 *
 * - `list`: everything, with old values and processes: `server term: 1 → 2`,
 *   `sends vote(term=2) to a, b`.
 * - `lane`: for the lane of the process in a text chart: `[leader]`, `term=2`, `sends vote`.
 * - `note`: the same without long values and messages, for Mermaid.
 * - `log`: the same without the states of monitors, for ShiViz.
 * - `chips`: for a space-time diagram: `follower → leader`, `term 1 → 2`, `timer election`.
 * - `caption`: sentences for an audience: `server1 is now a leader`.
 */
export type Detail = 'list' | 'lane' | 'note' | 'log' | 'chips' | 'caption';

/** How to describe a step. */
export interface DescribeOptions {
  /** How much to say. `list` by default. */
  readonly detail?: Detail;
  /**
   * How the processes are drawn before and after the step. A caption takes its names of processes
   * and states, and any damage, from here.
   */
  readonly names?: { readonly before: StateLooks; readonly after: StateLooks };
  /** The symbols to use. Unicode by default. */
  readonly glyphs?: Glyphs;
  /**
   * The cycle of the trace. A delivery in it that changes nothing is called `ignored`: that is
   * often why there is no progress.
   */
  readonly cycle?: TraceCycle | undefined;
  /** What explains the verdict on the trace. It comes before other data. */
  readonly reasons?: Reasons | undefined;
}

/** A step in words. Each text is on one line. */
export interface StepDescription {
  readonly label: string;
  /**
   * The new state, the reasons for the verdict, other data, the monitors, and then the messages.
   * What the label implies is left out.
   */
  readonly effects: readonly StepEffectText[];
}

/** One effect of a step. */
export interface StepEffectText extends RankedText {
  readonly kind: keyof typeof ranks;
}

/**
 * The priority of each kind of effect where space is short. A new state matters most, then the
 * reasons for the verdict.
 */
const ranks = {
  state: 9,
  read: 8,
  observation: 7,
  monitor: 6,
  harm: 6,
  memory: 5,
  look: 4,
  message: 3,
  context: 1,
  timer: 0,
};

/**
 * Whether an effect explains the verdict: a value that the property read, or what its monitor
 * observes and remembers.
 */
export function isReason({ kind }: Pick<StepEffectText, 'kind'>): boolean {
  return kind === 'read' || kind === 'observation' || kind === 'memory';
}

/**
 * Describes a step for any renderer. No other module turns the changes of a step into words.
 *
 * @param step - Only a step of a run knows which messages a partition drops or holds.
 */
export function describeStep(
  step: Effects | TakenStep,
  options: DescribeOptions = {},
): StepDescription {
  const { detail = 'list', glyphs = glyphsFor(true), names, cycle, reasons = noReasons } = options;
  const taken = 'taken' in step ? step.taken : step;
  const { action } = taken;
  const wording = wordings[detail](glyphs, names);
  const actor = 'process' in action ? action.process : undefined;
  const changes = taken.changes.filter((change) => {
    if (change.kind !== 'process') return !isMessageFault(action.kind) || change.kind !== 'sent';
    if (change.process !== actor) return !wording.isOnLane;
    return !(wording.impliesCrash && action.kind === 'crash' && change.field === 'state');
  });
  const changed = changes.flatMap((change) => changeEffects(change, wording, reasons));
  const effects = [
    ...('taken' in step ? withReasons(step, changed, wording, reasons) : changed),
    ...effectsOf('message', wording.messages?.(changes, 'taken' in step ? step : undefined) ?? []),
    ...effectsOf('context', 'taken' in step && isIgnoredIn(cycle, step) ? ['ignored'] : []),
  ];
  return {
    label: onOneLine(wordedText(wording.label(taken), reasons)),
    effects: (names === undefined ? effects : withLooks(step, effects, names)).map((effect) => ({
      ...effect,
      text:
        effect.kind === 'look'
          ? effect.text.replaceAll('✓', glyphs.good)
          : wordedText(effect.text, reasons),
    })),
  };
}

const noReasons = reasonsOf();

/**
 * Orders a step's effects so that the values that the property read come first, and adds the
 * changes of monitors and of the data that pictures show.
 */
function withReasons(
  step: TakenStep,
  effects: readonly StepEffectText[],
  wording: Wording,
  reasons: Reasons,
): readonly StepEffectText[] {
  const { data, hasAllLooks = false } = wording;
  if (data === undefined) return effects;
  const ofKind = (wanted: StepEffectText['kind']) => effects.filter(({ kind }) => kind === wanted);
  const memory = memoryChanges(step, reasons).flatMap(({ monitor, value }) =>
    readValueTexts(inWords(value, reasons), [[]], data).read.map((text) => `${monitor} ${text}`),
  );
  const observed = reasons
    .observedIn(step.depth)
    .map((text) => fittedValueText(wordedText(text, reasons), 2 * changeWidth, '...', valueWidth));
  const lookChanges = hasAllLooks || ofKind('read').length > 0 ? reasons.lookChangesIn(step) : [];
  return [
    ...ofKind('state'),
    ...ofKind('read'),
    ...effectsOf('observation', observed),
    ...effectsOf('memory', memory),
    ...effectsOf(
      'look',
      lookChanges.filter((line) => !effects.some(({ text }) => saysSame(text, line))),
    ),
    ...effects.filter(({ kind }) => kind !== 'state' && kind !== 'read'),
  ];
}

/**
 * Whether a change such as `currentTerm=2` says the same as a line from a picture, such as
 * `term 2`.
 */
export function saysSame(change: string, line: string): boolean {
  return change
    .replace(/ ?= ?|:? \S+ (?:→|->) /, ' ')
    .toLowerCase()
    .endsWith(line.toLowerCase());
}

function inWords({ path, before, after }: ChangedValue, reasons: Reasons): ChangedValue {
  return { path, before: wordedValue(before, reasons), after: wordedValue(after, reasons) };
}

/** The effects of a step as phrases for a list. */
export function effectTexts(
  step: Effects | TakenStep,
  options?: DescribeOptions,
): readonly string[] {
  if ('isIdle' in step && step.isIdle) return ['changes nothing'];
  return describeStep(step, options).effects.map(({ text }) => text);
}

/**
 * A step and its effects, in sentences for an audience: "server2 votes for server1. server1 is now
 * a leader." Names of events and timers are in backticks.
 *
 * @param before - How the processes are drawn before the step. A state's name in the picture
 *   replaces its name in the chart.
 * @param after - How the processes look after the step.
 */
export function briefSentence(
  step: Effects | TakenStep,
  before: StateLooks,
  after: StateLooks,
): string {
  const { label, effects } = describeStep(step, { detail: 'caption', names: { before, after } });
  const sentences = [label, ...effects.map(({ text }) => text)];
  return sentences.map((sentence) => `${onOneLine(withNames(sentence, after))}.`).join(' ');
}

/**
 * How one {@link Detail} describes each kind of effect. An effect is left out if it has no function
 * here, or if its text is empty.
 */
interface Wording {
  readonly label: (step: Effects) => string;
  /**
   * Whether the texts stand at the process that takes the step. They then don't name it, and leave
   * out other processes.
   */
  readonly isOnLane?: boolean;
  /** Whether the description of a crash leaves out the new state of the process. */
  readonly impliesCrash?: boolean;
  /** `before` is null after a restart, and `after` is null after a crash. */
  readonly state: (process: string, before: unknown, after: unknown) => string;
  readonly monitor?: (name: string, before: string, after: string) => string;
  readonly data?: Notation;
  /**
   * Whether the data that pictures show replaces long values in every step. Otherwise, it is only
   * added to values that the property read.
   */
  readonly hasAllLooks?: boolean;
  /** Whether a list that was emptied is left out, unless the property read it. */
  readonly skipsEmptied?: boolean;
  readonly timers?: (started: readonly string[]) => string;
  readonly messages?: (changes: readonly Change[], step?: TakenStep) => readonly string[];
}

const wordings: Record<Detail, (glyphs: Glyphs, names: DescribeOptions['names']) => Wording> = {
  list: listWording,
  lane: (glyphs) => ({
    ...noteWording(),
    data: assignments(glyphs),
    hasAllLooks: false,
    // Don't use brackets for a monitor's state, because on a lane they mean the state of the
    // process.
    monitor: (name, _, after) => `monitor ${name}: ${after}`,
    messages: sentTypeTexts,
  }),
  note: noteWording,
  log: () => ({
    ...noteWording(),
    label: readableLabel,
    impliesCrash: false,
    monitor: () => '',
  }),
  chips: chipWording,
  caption: (_, names) => captionWording(names),
};

function changeEffects(
  change: Change,
  wording: Wording,
  reasons: Reasons,
): readonly StepEffectText[] {
  if (change.kind === 'monitor') {
    const { monitor, before, after } = change;
    return effectsOf('monitor', [wording.monitor?.(monitor, stateText(before), stateText(after))]);
  }
  if (change.kind !== 'process') return [];
  const { process, field, before, after } = change;
  if (field === 'state') return effectsOf('state', [wording.state(process, before, after)]);
  if (field === 'timers') {
    const started = (after as string[]).filter((timer) => !(before as string[]).includes(timer));
    return effectsOf('timer', [wording.timers?.(started)]);
  }
  if (!field.startsWith('context.') || wording.data === undefined) return [];
  const path = field.slice('context.'.length);
  const value = inWords({ path, before, after }, reasons);
  const paths = reasons.pathsIn(process, path);
  const named = (texts: readonly string[]) =>
    texts.map((text) => (wording.isOnLane || text === '' ? text : `${process} ${text}`));
  if (paths.length === 0) {
    if (wording.skipsEmptied && !change.texts && Array.isArray(after) && after.length === 0)
      return [];
    return effectsOf('context', named(change.texts ?? changedValueTexts(value, wording.data)));
  }
  const own = readValueTexts(value, paths, wording.data);
  const { read, others } = change.texts ? dividedLike(own, change.texts) : own;
  return [
    ...effectsOf('read', named(read)),
    ...effectsOf('context', named(others), ranks.context + 1),
  ];
}

/**
 * Splits the texts that a built-in server model gives for a change into those that the property
 * read and the others. The server may shorten a path: `job.owner=a` for `rows.job.owner=a`.
 */
function dividedLike(own: ReturnType<typeof readValueTexts>, texts: readonly string[]) {
  const isOther = (text: string) =>
    own.read.length === 0 || own.others.some((other) => other.endsWith(text));
  return { read: texts.filter((text) => !isOther(text)), others: texts.filter(isOther) };
}

function effectsOf(
  kind: StepEffectText['kind'],
  texts: readonly (string | undefined)[],
  rank = ranks[kind],
): readonly StepEffectText[] {
  return texts.flatMap((text) => (text ? { kind, text: onOneLine(text), rank } : []));
}

function isIgnoredIn(cycle: TraceCycle | undefined, step: TakenStep): boolean {
  const { action, changes } = step.taken;
  if (cycle === undefined || step.depth <= cycle.start || action.kind !== 'deliver') return false;
  return step.traffic.sent.length === 0 && changes.every(({ kind }) => kind === 'gone');
}

/** The columns of a value in a list, and of a change of a long list in a note. */
const valueWidth = 40;

function listWording(glyphs: Glyphs): Wording {
  const { arrow, cut } = glyphs;
  const short = (value: unknown) => fittedValueText(valueText(value), valueWidth, cut);
  const whole = ({ path, before, after }: ChangedValue) =>
    `${path}: ${short(before)} ${arrow} ${short(after)}`;
  return {
    label: (step) => stepName(step, glyphs),
    state: (process, before, after) =>
      `${process} ${stateText(before)} ${arrow} ${stateText(after)}`,
    monitor: (name, before, after) => `${name} ${before} ${arrow} ${after}`,
    data: {
      isShort: ({ before, after }) => {
        const [first, second] = isRecord(after) ? (changesInside(before, after) ?? []) : [];
        // A single changed field would be hard to find among the others.
        if (first?.sign === '±' && second === undefined) return false;
        return [before, after].every((value) => widthOf(valueText(value)) <= valueWidth);
      },
      whole,
      inside: ({ path }, changes) =>
        changes.map((one) => whole({ ...one, path: `${path}.${one.path}` })),
    },
    messages: (changes, step) => [
      ...messageTexts(changes, 'sent', 'sends'),
      ...(step?.cutOff ?? []).map((message) => partitionedText(message, 'cut off')),
      ...(step?.held ?? []).map((message) => partitionedText(message, 'held')),
    ],
  };
}

/** Groups the receivers of equal messages: `sends prepare to a, b`. */
function messageTexts(changes: readonly Change[], kind: 'sent' | 'gone', verb: string) {
  const own = changes.flatMap((change) => (change.kind === kind ? change : []));
  const byText = Map.groupBy(own, ({ command, message }) =>
    command === undefined ? eventText({ ...message }) : `"${command}"`,
  );
  return [...byText].map(
    ([text, same]) => `${verb} ${text} to ${same.map(({ message }) => message.to).join(', ')}`,
  );
}

function partitionedText(message: Envelope, what: string): string {
  const { from, to } = message;
  return `${eventText({ ...message })} from ${from} to ${to} is ${what} by the partition`;
}

function noteWording(): Wording {
  return {
    label: actionText,
    isOnLane: true,
    hasAllLooks: true,
    impliesCrash: true,
    // A chart with a single state has no state name.
    state: (_, __, after) => stateText(after) && `[${stateText(after)}]`,
    monitor: (name, _, after) => `${name} [${after}]`,
    data: { ...assignments(glyphsFor(true)), briefWidth: valueWidth },
  };
}

/**
 * An assignment that is wider than this many columns is described by the changes inside its value.
 */
const assignmentWidth = 24;

/**
 * A change that is wider than this is printed without quotes. Beyond twice this width, it is also
 * shortened in the middle.
 */
const changeWidth = 64;

function assignments({ cut }: Glyphs): Notation {
  const short = (text: string) => fittedValueText(text, 2 * changeWidth, cut, changeWidth);
  const whole = ({ path, after }: ChangedValue) =>
    `${path}=${after === undefined ? 'undefined' : valueText(after)}`;
  return {
    isShort: (value) =>
      !isRecord(value.after) && widthOf(onOneLine(whole(value))) <= assignmentWidth,
    whole: (value) => short(whole(value)),
    inside: (value, changes) => assignmentTexts(value, changes).map(short),
  };
}

/**
 * The types of the messages that a step sends. Their arrows come when they arrive, which may be
 * much later or never.
 */
function sentTypeTexts(_: unknown, step?: TakenStep): readonly string[] {
  const { sent = [], lost = [] } = step?.traffic ?? {};
  const leaving = sent.filter((message) => message.copyOf === undefined && !lost.includes(message));
  const envelopes = leaving.map(({ envelope }) => envelope);
  const types = [...Map.groupBy(envelopes, ({ type }) => type)].map(([type, same]) => {
    // A broadcast counts once.
    const count = Math.max(
      ...[...Map.groupBy(same, ({ to }) => to).values()].map(({ length }) => length),
    );
    return count === 1 ? type : `${type} (${count} times)`;
  });
  return types.length === 0 ? [] : [`sends ${types.join(', ')}`];
}

/**
 * The maximum width of a value in a chip of a diagram. Longer values would crowd out short ones.
 */
const chipWidth = 28;

function chipWording(): Wording {
  const whole = ({ path, before, after }: ChangedValue) => {
    const isCount = typeof before === 'number' && typeof after === 'number';
    return isCount ? `${path} ${before} → ${after}` : `${path} = ${valueText(after)}`;
  };
  return {
    label: actionText,
    isOnLane: true,
    hasAllLooks: true,
    impliesCrash: true,
    state: (_, before, after) =>
      (before === null ? '' : `${stateText(before)} → `) + stateText(after),
    monitor: (name, before, after) => `${name}: ${before} → ${after}`,
    data: {
      isShort: (value) => widthOf(onOneLine(whole(value))) <= chipWidth,
      whole,
      inside: assignmentTexts,
      briefWidth: chipWidth,
    },
    skipsEmptied: true,
    timers: timersText,
  };
}

/** `timer retry`, `timers retry, lease`. Empty if there is none. */
export function timersText(names: readonly string[]): string {
  if (names.length === 0) return '';
  return onOneLine(`${names.length === 1 ? 'timer' : 'timers'} ${names.join(', ')}`);
}

function captionWording(names: DescribeOptions['names']): Wording {
  return {
    label: (step) => withCapital(codedActionSentence(step), step.action),
    impliesCrash: true,
    state: (process, before, after) => {
      const look = names?.after.processes[process] ?? {};
      const was = before === null ? '' : stateLabel(names?.before, process, before);
      const is = stateLabel(names?.after, process, after);
      if (is === '' || is === was) return '';
      return `${process} ${predicateOf(is, look.state !== undefined)}${votesText(look)}`;
    },
  };
}

/**
 * Adds the effects that only the protocol's `looks` describe: why a message is refused, and any new
 * explanation of a state, damage or outage.
 */
function withLooks(
  step: Effects | TakenStep,
  effects: readonly StepEffectText[],
  { before, after }: NonNullable<DescribeOptions['names']>,
): readonly StepEffectText[] {
  const { action } = 'taken' in step ? step.taken : step;
  const refusal = action.kind === 'deliver' ? after.processes[action.process]?.refusal : undefined;
  const reasons = Object.entries(after.processes).flatMap(([id, { reason }]) =>
    reason === before.processes[id]?.reason ? [] : (reason ?? []),
  );
  const outage = after.outage === before.outage ? [] : (after.outage ?? []);
  // A process keeps its name as it is, also at the start of a sentence.
  const asSentence = (text: string) =>
    Object.hasOwn(after.processes, text.split(/\W/)[0] ?? '') ? text : capitalized(text);
  return [
    ...effectsOf('message', ['taken' in step ? lateText(step) : undefined]),
    ...effectsOf('message', [refusal && `Refused: ${refusal}`]),
    ...effects,
    ...effectsOf(
      'harm',
      [...newHarms(before, after), ...new Set(reasons), outage].flat().map(asSentence),
    ),
  ];
}

/**
 * Says that a delivered message was sent before its sender crashed or paused. Without that, "a asks
 * b" would contradict the picture.
 */
function lateText({ taken: { action }, state }: TakenStep): string | undefined {
  const sender = state.processes.find(({ id }) => action.kind === 'deliver' && id === action.from);
  if (sender === undefined || (sender.alive && sender.paused !== true)) return undefined;
  return `The message was sent before the ${sender.alive ? 'freeze' : 'crash'}`;
}

/**
 * Says that a process is in a state, such as "is now a leader". A state's name can be any
 * identifier, so it is only used as an English word if it is known to fit.
 */
function predicateOf(state: string, isPhrase: boolean): string {
  const fits =
    isPhrase || /^(?:[a-z]{2,}(?:ing|[^e]ed)|idle|ready|busy|free|done|open|on|off)$/.test(state);
  return predicates.get(state) ?? (fits ? `is now ${state}` : `enters the state \`${state}\``);
}

/** Common states that don't fit after "is now". */
const predicates = new Map([
  ...['leader', 'follower', 'candidate'].map((noun) => [noun, `is now a ${noun}`] as const),
  ...['committed', 'aborted', 'finished', 'resigned'].map((verb) => [verb, `has ${verb}`] as const),
  ['critical', 'enters the critical section'],
]);

/**
 * A phrase such as `, with 3 of 5 votes`, to follow a process's new state. The last reply alone may
 * be a refusal, and wouldn't explain that state.
 */
function votesText(look: ProcessLook): string {
  const votes = [withPrimitives(look).cells ?? []].flat().find(({ kind }) => kind === 'votes');
  const count = votes?.items.filter(({ isSettled }) => isSettled).length ?? 0;
  return votes === undefined || count === 0
    ? ''
    : `, with ${count} of ${votes.items.length} ${votes.label ?? 'votes'}`;
}

/**
 * The descriptions of damage, such as `client2's change is lost`, that the drawing of a state has
 * and that of an earlier state doesn't.
 */
export function newHarms(before: StateLooks, after: StateLooks): readonly string[] {
  const known = harmsIn(before);
  return [...harmsIn(after)].filter((harm) => !known.has(harm));
}

function harmsIn({ processes, resource }: StateLooks): ReadonlySet<string> {
  const harms = [...Object.values(processes), resource].map((look) => look?.harm ?? '');
  return new Set(harms.filter((harm) => harm !== ''));
}

/**
 * The fields of the message of a step, such as `term=2`. Those that a property read have the
 * highest rank, then those that the receiver stores, then those that differ from the last message
 * of that type.
 */
export function rankedFields(
  { taken: { action, changes }, before }: TakenStep,
  isRead: (field: string) => boolean,
): readonly RankedText[] {
  const event = eventOf(action);
  const earlier = before.path
    .map(({ taken }) => taken && eventOf(taken.action))
    .findLast((other) => other?.type === event?.type);
  const known = new Set(fieldTexts(jsonData(earlier ?? event)));
  const stored = new Set(
    changes.flatMap((change) => {
      if (change.kind !== 'process' || !change.field.startsWith('context.')) return [];
      const parts = changesInside(change.before, change.after) ?? [
        { ...change, path: change.field },
      ];
      return parts.flatMap(({ path, after }) => fieldTexts(after, path.split('.').at(-1)));
    }),
  );
  return [...new Set(fieldTexts(jsonData({ ...event, type: undefined })))].map((text) => ({
    text,
    rank: 4 * Number(isRead(text)) + 2 * Number(stored.has(text)) + Number(!known.has(text)),
  }));
}

/**
 * Describes the changes between two states like the effects of a step.
 *
 * @param lacks - The words before a message that only the first state has. Such a message is left
 *   out by default.
 */
export function changeTexts(
  changes: readonly Change[],
  glyphs: Glyphs,
  lacks?: string,
): readonly string[] {
  const wording = listWording(glyphs);
  return [
    ...changes
      .flatMap((change) => changeEffects(change, wording, noReasons))
      .map(({ text }) => text),
    ...messageTexts(changes, 'sent', 'sends'),
    ...(lacks === undefined ? [] : messageTexts(changes, 'gone', lacks)),
  ];
}
