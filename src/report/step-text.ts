import { groupedBy } from '../maps.ts';
import { isMessageFault } from '../protocol/faults.ts';
import { jsonData } from '../protocol/plain-data.ts';
import { isRecord } from '../protocol/records.ts';
import type { Envelope } from '../protocol/role.ts';
import { stateText } from '../engine/statechart/chart.ts';
import { eventText, type Action } from '../engine/system/action.ts';
import type { StateRecord } from '../engine/system/state-record.ts';
import type { Choice } from '../traces/simulation/stepper.ts';
import { distinctParts, startInputs } from '../traces/simulation/start-inputs.ts';
import { stepsOf, type TakenStep } from '../traces/simulation/step.ts';
import type { Change, Trace, TraceCycle } from '../engine/verdict/trace.ts';
import { briefActionSentence, stepName } from './step-words.ts';
import {
  glyphsFor,
  grouped,
  hang,
  onOneLine,
  truncated,
  widthOf,
  wrap,
  type Glyphs,
  type TextOptions,
} from './text-layout.ts';
import { withTimeTexts } from '../protocol/clock-time.ts';

/** How much to print of the steps of a trace. */
export interface StepTextOptions extends TextOptions {
  /** Shortens what messages contain. */
  readonly isBrief?: boolean | undefined;
  /** Shows all fields of each delivered message, even in a brief text: above a short arrow, across the lanes. */
  readonly showsFields?: boolean | undefined;
  /** Cuts each step to this many rows. Its action comes first, then its effects, then the fields of its message. */
  readonly stepRowsMax?: number | undefined;
}

/**
 * Lists the steps of a trace with their effects, for traces with too many processes for a chart. The middle of a long
 * trace is omitted.
 */
export function stepList(trace: Trace, options: StepTextOptions): readonly string[] {
  const { start, steps, cycle } = trace;
  const { columns, palette, stepRowsMax } = options;
  const glyphs = glyphsFor(options.unicode);
  const width = String(steps.length).length + 2;
  const indent = ' '.repeat(width + 2);
  const states = startTexts(start).join('; ');
  const rowsOf = (first: string, text: string) =>
    stepRowsMax === undefined
      ? hang(first, text, columns)
      : [truncated(first + text, columns, glyphs.cut)];
  const numberText = (index: number) => `${String(index + 1).padStart(width - 1)} `;
  const heading = (index: number) =>
    cycle?.start === index ? [' '.repeat(width) + 'Forever:'] : [];
  const linesOf = (step: TakenStep, index: number) => {
    const what = isIgnoredForever(trace, step) ? 'ignored' : effectsText(step, glyphs);
    return [
      ...heading(index),
      ...[
        ...rowsOf(numberText(index), nameOf(step, options)),
        ...(what === '' ? [] : rowsOf(indent, what).map(palette.dim)),
      ].slice(0, stepRowsMax),
    ];
  };
  return [
    ...(states === '' ? [] : hang(' '.repeat(width), `Initially ${states}.`, columns)).map(
      palette.dim,
    ),
    ...stepLines(trace, options, linesOf, ({ first, count }) => [
      ...heading(first),
      ...rowsOf(numberText(first), `${grouped(count)} ticks`),
    ]),
  ];
}

/** Whether a step of a cycle delivers a message that changes nothing. That is often why there is no progress. */
export function isIgnoredForever({ cycle }: Trace, { taken, depth, traffic }: TakenStep): boolean {
  if (cycle === undefined || depth <= cycle.start || taken.action.kind !== 'deliver') return false;
  return traffic.sent.length === 0 && taken.changes.every(({ kind }) => kind === 'gone');
}

/** A step in a list. Where space is short, the fields of its message would crowd out who receives it. */
export function nameOf({ taken }: TakenStep, { stepRowsMax, unicode }: StepTextOptions): string {
  if (stepRowsMax === undefined) return stepName(taken, glyphsFor(unicode));
  return onOneLine(briefActionSentence(taken));
}

/** Describes the effects of a step on one line, with the messages that a partition drops or holds. @internal */
export function effectsText({ taken, cutOff, held }: TakenStep, glyphs: Glyphs): string {
  const texts = [
    ...effectTexts(taken, glyphs),
    ...cutOff.map((message) => cutText(message, 'cut off')),
    ...held.map((message) => cutText(message, 'held')),
  ];
  return texts.map(onOneLine).join('; ');
}

function cutText(message: Envelope, what: string): string {
  const { from, to } = message;
  return `${eventText({ ...message })} from ${from} to ${to} is ${what} by the partition`;
}

/** Describes the initial states, grouping processes in the same state: `a, b are idle`, `c is up`. */
export function startTexts({ processes }: StateRecord): readonly string[] {
  const inState = new Map<string, string[]>();
  for (const { id, state } of processes) {
    const text = onOneLine(stateText(state));
    // Charts without states are omitted.
    if (text === '') continue;
    inState.set(text, [...(inState.get(text) ?? []), id]);
  }
  return [...inState].map(([state, ids]) =>
    onOneLine(`${ids.join(', ')} ${ids.length === 1 ? 'is' : 'are'} ${state}`),
  );
}

/** Says what the times of a trace mean, and which clocks are off at the start. Empty for a model without clocks. */
export function clockTexts({ model, start }: Trace): readonly string[] {
  if (start.now === undefined) return [];
  const { tick = 1 } = model.time;
  const off = start.processes.flatMap(({ id, ahead }) =>
    ahead === undefined
      ? []
      : onOneLine(
          `the clock of ${id} starts ${Math.abs(ahead) * tick} ms ${ahead > 0 ? 'ahead' : 'behind'}`,
        ),
  );
  return [[`T is the start, and a tick is ${tick} ms`, ...off].join('; ')];
}

/** Says from which input each process starts, by what tells it from the role's other inputs: `valve starts with spring=worn`. */
export function inputTexts(trace: Trace): readonly string[] {
  const withText = new Map<string, string[]>();
  for (const { process, index, input } of startInputs(trace)) {
    const { inputs } = trace.model.processes.find(({ id }) => id === process)!;
    const parts = distinctParts(input, inputs.map(jsonData)).map(({ path, value }) => {
      const name = path.join('.') || 'input';
      return value === undefined ? `no ${name}` : `${name}=${valueText(value)}`;
    });
    const text = parts.join(', ') || `inputs[${index}]`;
    withText.set(text, [...(withText.get(text) ?? []), process]);
  }
  return [...withText].map(([text, ids]) =>
    onOneLine(`${ids.join(', ')} ${ids.length === 1 ? 'starts' : 'start'} with ${text}`),
  );
}

/** Describes the effects of a step, except those that its label implies. @internal */
export function effectTexts(
  { action, changes }: Pick<Choice, 'action' | 'changes'>,
  glyphs: Glyphs,
): readonly string[] {
  const isOfMessage = isMessageFault(action.kind);
  return changeTexts(isOfMessage ? changes.filter(({ kind }) => kind !== 'sent') : changes, glyphs);
}

/** Describes changes of processes and the messages sent. @internal */
export function changeTexts(changes: readonly Change[], glyphs: Glyphs): readonly string[] {
  const own = changes.flatMap((change) => processText(change, glyphs));
  const sent = new Map<string, string[]>();
  for (const change of changes) {
    if (change.kind !== 'sent') continue;
    const { command, message } = change;
    const text = command === undefined ? eventText({ ...message }) : `"${command}"`;
    sent.set(text, [...(sent.get(text) ?? []), change.message.to]);
  }
  return [...own, ...[...sent].map(([text, to]) => `sends ${text} to ${to.join(', ')}`)];
}

const valueWidth = 40;

function processText(change: Change, { arrow, cut }: Glyphs): readonly string[] {
  if (change.kind === 'monitor') {
    return [`${change.monitor} ${stateText(change.before)} ${arrow} ${stateText(change.after)}`];
  }
  if (change.kind !== 'process') return [];
  const { process, field, before, after } = change;
  if (change.texts !== undefined) return change.texts.map((text) => `${process} ${text}`);
  if (field === 'alive' || field === 'paused' || field === 'ahead') return [];
  if (field === 'state') return [`${process} ${stateText(before)} ${arrow} ${stateText(after)}`];
  if (field === 'timers' || field === 'ticks') return [];
  const name = field.slice('context.'.length);
  const isLong = [before, after].some((value) => widthOf(valueText(value)) > valueWidth);
  // The beginnings of long values are often the same.
  const inside = isLong ? changesInside(before, after) : undefined;
  const parts = inside?.map((one) => ({ ...one, path: `${name}.${one.path}` })) ?? [];
  const shown =
    parts.length > 0 && parts.length <= partsMax ? parts : [{ path: name, before, after }];
  const short = (value: unknown) => fittedValueText(valueText(value), valueWidth, cut);
  return shown.map(
    (one) => `${process} ${one.path}: ${short(one.before)} ${arrow} ${short(one.after)}`,
  );
}

/** More changes inside one value are not listed one by one. */
const partsMax = 3;

/** A change inside a value. */
export interface InsideChange {
  /** Added, removed or changed. */
  readonly sign: '+' | '−' | '±';
  /** The path, such as `server2` or `2.term`. List indices count from 0. */
  readonly path: string;
  /** Undefined if the value was added. */
  readonly before: unknown;
  /** Undefined if the value was removed. */
  readonly after: unknown;
}

/**
 * The innermost changes between two lists or two records. Items that only move along in a list haven't changed.
 *
 * @returns undefined if the values are not two lists or two records.
 */
export function changesInside(
  before: unknown,
  after: unknown,
): readonly InsideChange[] | undefined {
  const [was, is] = [partsOf(before), partsOf(after)];
  if (was === undefined || is === undefined) return undefined;
  if (Array.isArray(before) !== Array.isArray(after)) return undefined;
  const moved = Array.isArray(before) ? insertedAndRemoved(before, after as unknown[]) : undefined;
  if (moved !== undefined) return moved;
  return [...new Set([...was.keys(), ...is.keys()])].flatMap((path): readonly InsideChange[] => {
    const [old, now] = [was.get(path), is.get(path)];
    if (!was.has(path)) return [{ sign: '+', path, before: undefined, after: now }];
    if (!is.has(path)) return [{ sign: '−', path, before: old, after: undefined }];
    const within = changesInside(old, now);
    if (within !== undefined) return within.map((one) => ({ ...one, path: `${path}.${one.path}` }));
    return Object.is(old, now) ? [] : [{ sign: '±', path, before: old, after: now }];
  });
}

/** Longer lists are compared index by index, unless they differ in one place. */
const alignedMax = 100;

/**
 * The fewest items to remove and to insert to get from one list to another: those outside a longest common subsequence.
 *
 * @returns Undefined if a comparison index by index finds as few changes.
 */
function insertedAndRemoved(
  before: readonly unknown[],
  after: readonly unknown[],
): readonly InsideChange[] | undefined {
  const textsOf = (list: readonly unknown[]) => list.map((item) => JSON.stringify(item));
  const [was, is] = [textsOf(before), textsOf(after)];
  const shorter = Math.min(was.length, is.length);
  let [start, end] = [0, 0];
  while (start < shorter && was[start] === is[start]) start += 1;
  while (start + end < shorter && was.at(-1 - end) === is.at(-1 - end)) end += 1;
  const [old, now] = [was.slice(start, was.length - end), is.slice(start, is.length - end)];
  if (Math.min(old.length, now.length) > alignedMax) return undefined;
  // The length of a longest common subsequence of the rests from two indices on.
  const common = Array.from({ length: old.length + 1 }, () => new Int32Array(now.length + 1));
  for (let i = old.length - 1; i >= 0; i -= 1) {
    for (let j = now.length - 1; j >= 0; j -= 1) {
      const [row, below] = [common[i]!, common[i + 1]!];
      row[j] = old[i] === now[j] ? below[j + 1]! + 1 : Math.max(below[j]!, row[j + 1]!);
    }
  }
  const inPlace = was.filter((text, at) => text === is[at]).length;
  if (inPlace >= start + end + common[0]![0]!) return undefined;
  const changes: InsideChange[] = [];
  for (let [i, j] = [0, 0]; i < old.length || j < now.length;) {
    if (i < old.length && j < now.length && old[i] === now[j]) [i, j] = [i + 1, j + 1];
    else if (i < old.length && common[i + 1]![j] === common[i]![j]) {
      changes.push({
        sign: '−',
        path: `${start + i}`,
        before: before[start + i],
        after: undefined,
      });
      i += 1;
    } else {
      changes.push({ sign: '+', path: `${start + j}`, before: undefined, after: after[start + j] });
      j += 1;
    }
  }
  return changes;
}

function partsOf(value: unknown): ReadonlyMap<string, unknown> | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  return new Map(Object.entries(value));
}

/** A value as text on one line. */
export function valueText(value: unknown): string {
  if (value === undefined) return 'nothing';
  return typeof value === 'string' ? value : withTimeTexts(JSON.stringify(value));
}

/** Short texts for the changes of one process and of the monitors. */
export interface ProcessChangeTexts {
  /** The new state in brackets, such as `[prepared]`. Empty if unchanged. */
  readonly states: readonly string[];
  /** Short context changes, such as `vote=yes` or `log+={"term":1}`. */
  readonly context: readonly string[];
  /** The monitors that changed state, such as `mutex [held]`. */
  readonly monitors: readonly string[];
}

const contextTextMax = 24;

/**
 * Describes the changes of one process for a diagram. Without a process, only monitors are included.
 *
 * @param describe - The texts for a changed value of the context. By default, only short values have one.
 */
export function processChangeTexts(
  process: string | undefined,
  changes: readonly Change[],
  describe: (name: string, after: unknown, before: unknown) => readonly string[] = shortTexts,
): ProcessChangeTexts {
  const states: string[] = [];
  const context: string[] = [];
  const monitors: string[] = [];
  for (const change of changes) {
    if (change.kind === 'monitor') {
      monitors.push(onOneLine(`${change.monitor} [${stateText(change.after)}]`));
    }
    if (change.kind !== 'process' || change.process !== process) continue;
    const { field, before, after } = change;
    if (field === 'state') {
      // A chart with a single state has no state name.
      if (stateText(after) !== '') states.push(`[${onOneLine(stateText(after))}]`);
    } else if (change.texts !== undefined) {
      context.push(...change.texts.map(onOneLine));
    } else if (field.startsWith('context.')) {
      context.push(...describe(field.slice('context.'.length), after, before).map(onOneLine));
    }
  }
  return { states, context, monitors };
}

/** A new value if it is short. Otherwise the changes of a list if they are short, or its length. None for records. */
function shortTexts(name: string, after: unknown, before: unknown): readonly string[] {
  const whole = wholeText(name, after);
  if (whole !== undefined) return [whole];
  if (!Array.isArray(after)) return [];
  const texts = insideTexts(name, after, before);
  const areShort = texts.length <= partsMax && texts.every((text) => text.length <= valueWidth);
  return areShort ? texts : [`${name}.length=${after.length}`];
}

/** Undefined for a record or a long value. */
function wholeText(name: string, value: unknown): string | undefined {
  if (value !== null && typeof value === 'object' && !Array.isArray(value)) return undefined;
  const text = `${name}=${value === undefined ? 'undefined' : valueText(value)}`;
  return onOneLine(text).length <= contextTextMax ? text : undefined;
}

/** The changes inside a value: `seat.owner=ada`, `seat.owner removed`, and for the items of a list `log+=7`, `log+=7 at 0` and `log-=7`. */
function insideTexts(name: string, after: unknown, before: unknown): readonly string[] {
  const inside = changesInside(before ?? (Array.isArray(after) ? [] : {}), after) ?? [];
  if (inside.length === 0) return [`${name}=${valueText(after)}`];
  const inserted = new Set(inside.flatMap(({ sign, path }) => (sign === '+' ? path : [])));
  return inside.map(({ sign, path, before: old, after: now }) => {
    const keys = path.split('.').slice(0, -1);
    const around = keys.reduce((value, key) => partsOf(value)?.get(key), after);
    if (sign === '±' || !Array.isArray(around)) {
      return sign === '−' ? `${name}.${path} removed` : `${name}.${path}=${valueText(now)}`;
    }
    const list = [name, ...keys].join('.');
    if (sign === '−') return `${list}-=${valueText(old)}`;
    const index = Number(path.split('.').at(-1));
    const isAppended = around.every(
      (_, at) => at <= index || inserted.has([...keys, at].join('.')),
    );
    return `${list}+=${valueText(now)}${isAppended ? '' : ` at ${index}`}`;
  });
}

/** A longer change loses the quotes of its values. Beyond twice this width, it loses its middle, too. */
const changeWidth = 64;

/** More changes inside one value are counted. */
const changesMax = 6;

/**
 * Like {@link shortTexts}, but lists all changes: `rows.seat.owner=ada`, `rows+={"id":1}` for an inserted item, and
 * `servers.{1,2}.term=2` for the same change in several entries.
 */
export function everyChangeTexts(
  name: string,
  after: unknown,
  before: unknown,
  cut: string,
): readonly string[] {
  const whole = wholeText(name, after);
  if (whole !== undefined) return [whole];
  if (isRecord(after) && Object.keys(after).length === 0) return [`${name}={}`];
  const all = insideTexts(name, after, before);
  const texts = (all.length > partsMax ? mergedTexts(name, all) : all).map((text) =>
    fittedValueText(text, 2 * changeWidth, cut, changeWidth),
  );
  if (texts.length <= changesMax) return texts;
  return [...texts.slice(0, changesMax - 1), `${texts.length - changesMax + 1} more in ${name}`];
}

/** Merges the changes of a value that differ only in their first key. */
function mergedTexts(name: string, texts: readonly string[]): readonly string[] {
  const changes = texts.map((text) => {
    const [, key, rest] = /^\.(.+?)((?:[. ]|[+-]?=).*)$/s.exec(text.slice(name.length)) ?? [];
    return { text, key, rest };
  });
  return [...groupedBy(changes, (change) => change.rest ?? change).values()].map((same) => {
    const { text, rest } = same[0]!;
    return same.length === 1 ? text : `${name}.{${same.map(({ key }) => key).join()}}${rest}`;
  });
}

/**
 * A text with a value in at most `width` columns. If it is too long, it loses its quotes, and then its middle.
 *
 * @param quotedWidth - A longer text loses its quotes even if it fits.
 */
export function fittedValueText(
  text: string,
  width: number,
  cut: string,
  quotedWidth = width,
): string {
  if (widthOf(text) <= quotedWidth) return text;
  const bare = unquoted(text);
  if (widthOf(bare) <= width) return bare;
  const reversed = (part: string) => [...part].reverse().join('');
  const head = truncated(bare, Math.ceil(width / 2), cut);
  return head + reversed(truncated(`${reversed(bare)}.`, width - widthOf(head), ''));
}

/** JSON without the quotes around keys and words. */
export function unquoted(text: string): string {
  return text.replaceAll(/(?<=[[{,:])"(?!(?:true|false|null)")([a-z_$][\w$]*)"(?=[\]},:])/gi, '$1');
}

/**
 * Describes the cycle of a trace: `steps 5 to 9 repeat forever`.
 *
 * @param steps - The number of steps in the trace.
 */
export function cycleText({ start, isCalmEnd }: TraceCycle, steps: number): string {
  if (isCalmEnd) return 'unmet after the calm end';
  if (start === steps) {
    return steps === 0 ? 'nothing ever happens' : `nothing happens after step ${steps}`;
  }
  return start + 1 === steps
    ? `step ${steps} repeats forever`
    : `steps ${start + 1} to ${steps} repeat forever`;
}

const notAssumed = 'always enabled, but not assumed to be fair: ';

/**
 * What could have ended a cycle, had the property assumed it, or else why the cycle is fair. The trace has both.
 *
 * @param isBrief - Leaves out why the cycle is fair, which explains a verdict that is right.
 * @returns One line, or none if the trace gives no reason.
 */
export function fairnessTexts({ fairBecause }: TraceCycle, isBrief = false): readonly string[] {
  const possible = fairBecause.find((reason) => reason.startsWith(notAssumed));
  if (possible !== undefined) {
    const what = possible.slice(notAssumed.length);
    return [`The property doesn't assume what was possible all along: ${what}`];
  }
  return isBrief || fairBecause.length === 0 ? [] : [`fair: ${fairBecause.join('; ')}`];
}

/** Consecutive steps that a text omits. */
export interface Omission {
  /** The index of the first one. */
  readonly first: number;
  readonly count: number;
}

/** Longer lists are shortened. */
const shownMax = 200;

/** The number of steps to keep at each end of a shortened list. */
const keptAtEnds = 30;

/**
 * Decides which steps of a long list to omit: the middle of those before the cycle, and the middle of the cycle. Omits
 * nothing from up to 200 steps.
 *
 * @param count - The number of steps. Ticks that are drawn as one step count once.
 * @param cycleStart - The number of steps before the cycle.
 */
export function omissionsOf(count: number, cycleStart = count): readonly Omission[] {
  if (count <= shownMax) return [];
  const parts = [
    { from: 0, to: cycleStart },
    { from: cycleStart, to: count },
  ];
  return parts
    .map(({ from, to }) => ({ first: from + keptAtEnds, count: to - from - 2 * keptAtEnds }))
    .filter((omission) => omission.count > 0);
}

/** A row of a chart or list: a single step, consecutive ticks, or omitted steps. */
export interface TracePart {
  readonly kind: 'step' | 'ticks' | 'omitted';
  /** The index of the first step. */
  readonly first: number;
  readonly count: number;
}

/** Divides a trace into the parts to print. The middle of a long trace is omitted. */
export function traceParts(
  steps: readonly TakenStep[],
  beforeCycle: number | undefined,
  joinsTicks = true,
): readonly TracePart[] {
  const parts: TracePart[] = [];
  for (let first = 0; first < steps.length;) {
    const ticks = !joinsTicks ? 0 : ticksFrom(steps, first, beforeCycle);
    const part: TracePart =
      ticks > 1 ? { kind: 'ticks', first, count: ticks } : { kind: 'step', first, count: 1 };
    parts.push(part);
    first += part.count;
  }
  const cycleStart = parts.findIndex(({ first }) => first === beforeCycle);
  const omissions = omissionsOf(parts.length, cycleStart < 0 ? undefined : cycleStart);
  // Starting with the last one keeps the other indices valid.
  for (const omission of omissions.toReversed()) {
    const { first } = parts[omission.first] as TracePart;
    const next = parts[omission.first + omission.count] as TracePart;
    parts.splice(omission.first, omission.count, {
      kind: 'omitted',
      first,
      count: next.first - first,
    });
  }
  return parts;
}

/** Counts the consecutive ticks from a step on. Stops at a tick in which a clock drifts, and at the start of a cycle. */
function ticksFrom(
  steps: readonly TakenStep[],
  first: number,
  beforeCycle: number | undefined,
): number {
  let next = first;
  const isPlainTick = (action?: Action) =>
    action?.kind === 'tick' && action.drift === undefined && action.ms === undefined;
  while (isPlainTick(steps[next]?.taken.action)) {
    next += 1;
    if (next === beforeCycle) break;
  }
  return next - first;
}

/**
 * Returns the lines of all steps of a trace, with a note in place of omitted steps.
 *
 * @param linesOf - Returns the lines of one step. `index` counts from 0.
 * @param ticksLines - Returns the lines of consecutive ticks. By default, each has its own.
 */
export function stepLines(
  trace: Trace,
  options: TextOptions,
  linesOf: (step: TakenStep, index: number) => readonly string[],
  ticksLines?: (part: TracePart) => readonly string[],
): readonly string[] {
  const steps = stepsOf(trace);
  return traceParts(steps, trace.cycle?.start, ticksLines !== undefined).flatMap((part) => {
    const { kind, first, count } = part;
    if (kind === 'omitted') return omissionLines(count, options).map(options.palette.dim);
    return kind === 'ticks' ? ticksLines!(part) : linesOf(steps[first]!, first);
  });
}

/** The note in place of omitted steps. */
export function omissionLines(
  steps: number,
  { columns, unicode }: Pick<TextOptions, 'columns' | 'unicode'>,
): readonly string[] {
  const text = `${grouped(steps)} steps omitted; a saved trace contains them all`;
  return wrap(`${unicode ? '…' : '...'} ${text}`, columns);
}
