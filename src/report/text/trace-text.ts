import { isSameData } from '../../protocol/plain-data.ts';
import { isObject } from '../../protocol/records.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import type { Envelope } from '../../protocol/role.ts';
import { commandText, isConnection, serverTraits } from '../../protocol/server.ts';
import { eventText } from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import type { AbstractStep, AbstractTrace } from '../../engine/refinement.ts';
import {
  copiesAddedPerRound,
  type Change,
  type Trace,
  type TraceCycle,
} from '../../engine/verdict/trace.ts';
import { endOf, type TakenStep } from '../../traces/simulation/step.ts';
import type { DataRead } from '../../traces/simulation/property-reads.ts';
import type { ToldRun } from '../../traces/simulation/told-run.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import { trafficKey } from '../../traces/simulation/traffic.ts';
import type { TraceExplanation, TraceProperty } from '../../traces/simulation/explain-trace.ts';
import { historyLines } from '../history-text.ts';
import { focusOn, valueRead } from './fitted-text.ts';
import { sequenceChart } from './sequence-chart.ts';
import {
  cycleText,
  fairnessTexts,
  clockTexts,
  inputTexts,
  startTexts,
  stepLines,
  stepList,
  nameOf,
  type StepTextOptions,
} from '../step-text.ts';
import { lookTexts, reasonsOf, wordedText, wordedValue, type Reasons } from '../reasons.ts';
import { fittedValueText, partsRead, valueText } from '../value-text.ts';
import { changeTexts, effectTexts } from '../step-description.ts';
import {
  glyphsFor,
  hang,
  hangItems,
  onOneLine,
  padded,
  plainPalette,
  shortened,
  wrap,
  type Glyphs,
  type TextOptions,
} from '../text-layout.ts';
import { mistakeText } from '../mistake-text.ts';

/** How to print a trace. */
export interface TraceTextOptions extends StepTextOptions {
  /**
   * The property that the trace violates or witnesses, for the last line. Can be a
   * `PropertyResult`.
   */
  readonly property?: TraceProperty | undefined;
}

/**
 * Writes a trace that is already explained as text. The public `traceText` calls it.
 *
 * @param explanation - From `explainTrace`. A trace without a property needs none.
 */
export function wordTrace(
  trace: Trace,
  options: TraceTextOptions,
  explanation: TraceExplanation = {},
): string {
  const { abstract, calls = [], reads = [] } = explanation;
  // Calls, and the observations of programs, have lists of their own below the chart.
  const isListed = calls.length > 0 || trace.recording !== undefined;
  const reasons = reasonsOf(isListed ? { ...explanation, observations: [] } : explanation);
  const inputs = hangItems(
    '',
    [...inputTexts(trace), ...clockTexts(trace), ...reasons.observedIn(0)],
    options.columns,
  ).filter((line) => line !== '');
  const outcome = [
    ...mistakeLines(trace, explanation, options),
    ...propertyLines(trace, explanation, options),
  ];
  if (abstract !== undefined) {
    const lines = refinementLines(trace, abstract, options, reasons);
    return [...inputs, ...lines, '', ...outcome].join('\n');
  }
  if (options.isByScene && explanation.told) {
    const scenes = sceneLines(trace, explanation.told, options);
    return [...inputs, ...scenes, '', ...cycleLines(trace, options), ...outcome].join('\n');
  }
  const chart = sequenceChart(trace, options, focusOn(reads, endOf(trace).state), reasons);
  const closing = [
    ...leftOutLines(chart?.leftOut ?? [], options),
    ...endLines(trace, explanation, options),
    // List the calls of a recorded run in full, because its diagram doesn't show them, and no
    // command can print the run again.
    ...historyLines(calls, trace.recording ? { ...options, isBrief: false } : options),
    ...outcome,
    ...(trace.recording?.notes ?? []).flatMap((note) => ['', ...noteLines(note, options)]),
  ];
  const lines = chart?.lines ?? stepList(trace, options, reasons);
  const start = [...inputs, ...initialDataLines(trace, reads, options)];
  // Where space is tight, the line about the mistake replaces the empty line.
  const isTight = options.stepRowsMax === 1 && explanation.mistake !== undefined;
  return [...start, ...lines, ...(closing.length > 0 && !isTight ? [''] : []), ...closing].join(
    '\n',
  );
}

/**
 * The sentence of each scene of a declared textbook run, and below it the processes whose shown
 * data the scene changes.
 */
function sceneLines(trace: Trace, { scenes }: ToldRun, options: TraceTextOptions) {
  const { columns, palette, unicode } = options;
  const { path } = endOf(trace);
  const textAt = (depth: number, index: number) => {
    const { looks, state } = path[depth]!;
    const { id, alive, paused, state: value } = state.processes[index]!;
    const { name = id, state: word = stateText(value) } = looks.processes[id] ?? {};
    const condition = alive ? word && `[${word}]` : 'crashed';
    const texts = [condition, paused ? 'paused' : '', ...lookTexts(looks, id)].filter(Boolean);
    return onOneLine(`${name}: ${texts.join('; ')}`).replaceAll('✓', glyphsFor(unicode).good);
  };
  return scenes.flatMap(({ says, from, until }) => {
    const steps = from === until ? `Step ${from}` : `Steps ${from}-${until}`;
    const changed = [...trace.start.processes.keys()]
      .filter((index) => textAt(until, index) !== textAt(from - 1, index))
      .map((index) => textAt(until, index));
    return [
      ...hang(`${steps}: `, onOneLine(says), columns).map(palette.strong),
      ...changed.flatMap((text) => hang('  ', text, columns)),
    ];
  });
}

/**
 * The messages, the cycle and the data at the end. A run that is printed as scenes omits the
 * messages and data, which its scenes already describe.
 */
function endLines(trace: Trace, explanation: TraceExplanation, options: TraceTextOptions) {
  if (options.isPictured && explanation.told) return cycleLines(trace, options);
  return [
    ...(trace.cycle?.isCalmEnd ? [] : inFlightLines(trace, options)),
    ...cycleLines(trace, options),
    ...readLines(trace, explanation, options),
  ];
}

/**
 * The initial values of the lists and records that the property read and that the steps change. The
 * steps show only changes inside them. A value whose entries all start equal is left out.
 */
function initialDataLines(trace: Trace, reads: readonly DataRead[], options: TraceTextOptions) {
  const { columns, palette, isBrief = false } = options;
  const { stepRowsMax = isBrief ? briefReadLinesMax : Infinity } = options;
  const glyphs = glyphsFor(options.unicode);
  const items = trace.start.processes.flatMap(({ id, context }) =>
    Object.entries(context).flatMap(([key, value]) => {
      const isRead = reads.some(
        ({ kind, of, name = key }) => kind === 'context' && of === id && name === key,
      );
      const entries = isRead && isObject(value) ? Object.values(value) : [];
      if (entries.every((entry) => isSameData(entry, entries[0]))) return [];
      const isOfKey = (change: Change) =>
        change.kind === 'process' && change.process === id && change.field === `context.${key}`;
      if (!trace.steps.some(({ changes }) => changes.some(isOfKey))) return [];
      return onOneLine(`${id} ${key}=${shownValue(valueText(value), options)}`);
    }),
  );
  if (items.length === 0) return [];
  const lines = hangItems('Initially: ', items, columns);
  return firstLines(lines, stepRowsMax, columns, glyphs).map(palette.dim);
}

function shownValue(text: string, { isBrief = false, unicode }: TraceTextOptions): string {
  return isBrief
    ? fittedValueText(text, briefValueWidth, glyphsFor(unicode).cut, briefQuotedWidth)
    : text;
}

/** Wraps a note, except for the lines of a stack, which editors turn into links. */
function noteLines(note: string, { columns }: TextOptions): readonly string[] {
  return note
    .split('\n')
    .flatMap((line) => (line.startsWith(' ') ? onOneLine(line) : wrap(onOneLine(line), columns)));
}

function leftOutLines(leftOut: readonly string[], { columns, palette }: TextOptions) {
  if (leftOut.length === 0) return [];
  return wrap(onOneLine(`Nothing happens to ${leftOut.join(', ')}.`), columns).map(palette.dim);
}

/** The steps that repeat forever, unless the verdict names them, and why fairness allows it. */
function cycleLines(trace: Trace, options: TraceTextOptions) {
  const { steps, cycle } = trace;
  if (cycle === undefined) return [];
  const { columns, palette, property, isBrief = false } = options;
  const repeated = property === undefined ? [`${cycleText(cycle, steps.length)}.`] : [];
  const hasLaterTimes =
    trace.model.clocks !== undefined &&
    steps.slice(cycle.start).some(({ action }) => action.kind === 'tick');
  const shifts = [
    ...(hasLaterTimes ? ['later times'] : []),
    ...(cycle.shift === 'ids' ? ['other ids or counts'] : []),
  ];
  const added = new Set(copiesAddedPerRound(trace).map(({ type, to }) => `${type} to ${to}`));
  const addedText = `Each round leaves more of these in flight: ${[...added].join(', ')}.`;
  return [
    ...(shifts.length > 0
      ? wrap(`Each round has ${shifts.join(' and ')} than the one before.`, columns)
      : []),
    ...(added.size === 0 ? [] : wrap(onOneLine(addedText), columns)),
    ...repeated.flatMap((text) => wrap(text, columns)).map(palette.strong),
    ...fairnessTexts(cycle, isBrief).flatMap((text) =>
      wrap(onOneLine(`${text}.`), columns).map(palette.dim),
    ),
  ];
}

/** The messages in flight at the end; in a network that keeps messages, those never received. */
function inFlightLines(trace: Trace, options: TraceTextOptions) {
  const { columns, unicode, palette, isBrief = false, stepRowsMax = Infinity } = options;
  const end = endOf(trace);
  const keeps = end.model.network.delivery === 'keeps';
  // A network that keeps delivered messages holds many broadcasts that don't matter, so a brief
  // text lists none.
  if (keeps && isBrief) return [];
  const received = new Set(keeps ? end.path.map(({ traffic }) => traffic.received?.key) : []);
  const left = end.state.messages.filter(
    (message) => !received.has(trafficKey(message)) || isConnection(end.model, message),
  );
  if (left.length === 0) return [];
  const first = keeps ? 'Sent but not received: ' : 'Still in flight: ';
  const named = left.map((message) => {
    const { type, from, to } = message;
    const command = commandText(end.model, message);
    // A server's result alone, such as "1", would be unclear, so it gets the type of its message.
    const isResult = serverTraits(end.model, from) !== undefined && !command?.startsWith(type);
    if (command !== undefined)
      return { type: `${isResult ? `${type} ` : ''}"${command}"`, from, to };
    return isBrief || trace.recording ? { type, from, to } : message;
  });
  const glyphs = glyphsFor(unicode);
  const lines = hangItems(first, inFlightTexts(named, glyphs.arrow), columns);
  return firstLines(lines, stepRowsMax, columns, glyphs).map(palette.dim);
}

/** Describes the messages in flight, with the receivers of equal messages grouped. */
function inFlightTexts(messages: readonly Envelope[], arrow: string): readonly string[] {
  const receivers = new Map<string, string[]>();
  for (const message of messages) {
    const text = onOneLine(`${eventText({ ...message })} ${message.from} ${arrow}`);
    receivers.set(text, [...(receivers.get(text) ?? []), onOneLine(message.to)]);
  }
  return [...receivers].map(([text, to]) => {
    const named = [...new Set(to)].map((id) => {
      const count = to.filter((other) => other === id).length;
      return count > 1 ? `${id} (${count} times)` : id;
    });
    return `${text} ${named.join(', ')}`;
  });
}

/**
 * In a brief text, the lines for the values that a property read, and the columns for each value
 * without and with quotes.
 */
const briefReadLinesMax = 6;
const briefValueWidth = 240;
const briefQuotedWidth = 80;

/**
 * The data that the property read at the end, as one sentence for a picture. Empty if it read only
 * the states of charts.
 */
export function readSentence(
  trace: Trace,
  property: TraceProperty | undefined,
  explanation: TraceExplanation,
): string {
  const options = {
    property,
    columns: 400,
    stepRowsMax: 1,
    isBrief: true,
    unicode: true,
    palette: plainPalette,
  };
  return readLines(trace, explanation, options).join('');
}

/**
 * The data that the property read at the end. The states of the charts are in the last row of the
 * sequence chart.
 */
function readLines(
  trace: Trace,
  explanation: TraceExplanation,
  options: TraceTextOptions,
): readonly string[] {
  const { reads: asked = [] } = explanation;
  const reasons = reasonsOf(explanation);
  const { property, columns, palette, isBrief = false } = options;
  const { stepRowsMax = isBrief ? briefReadLinesMax : Infinity } = options;
  if (property === undefined) return [];
  const glyphs = glyphsFor(options.unicode);
  const states = [trace.start, ...trace.steps.map(({ state }) => state)];
  const shown = states.slice(hasTrait(property, 'readsStep') ? -2 : -1);
  // Find out whether any message has fields, because the list of messages in flight omits them, and
  // the property may have read them.
  const hasFields = ({ type, from, to, ...fields }: Envelope) => Object.keys(fields).length > 0;
  const isListed = !shown.some(({ messages }) => messages.some(hasFields));
  const reads = asked.filter(
    ({ kind, name }) =>
      kind !== 'state' && !(kind === 'messages' && name === undefined && isListed),
  );
  if (reads.length === 0) return [];
  const textOf = (read: DataRead, state: StateRecord) => {
    const value =
      isBrief && read.kind === 'context' ? wordedValue(valueRead(read, state), reasons) : undefined;
    if (value === undefined || read.name === undefined) return readText(read, state, trace, glyphs);
    return valueText(partsRead(value, reasons.pathsIn(read.of!, read.name)));
  };
  const linesOf = (ordered: readonly DataRead[]) => {
    const owners = new Map<string, string[]>();
    for (const read of ordered) {
      const values = new Set(shown.map((state) => wordedText(textOf(read, state), reasons)));
      const value = [...values].map((text) => shownValue(text, options)).join(` ${glyphs.arrow} `);
      const owner =
        read.of ?? (read.kind === 'time' ? 'true time' : `${read.name ?? 'messages'} in flight:`);
      const name = read.kind !== 'messages' && read.name !== undefined ? `${read.name}=` : '';
      owners.set(owner, [...(owners.get(owner) ?? []), name + value]);
    }
    const items = [...owners].map(([owner, texts]) => onOneLine(`${owner} ${texts.join(', ')}`));
    return hangItems('The property read: ', items, columns);
  };
  const all = linesOf(reads);
  const lines = all.length <= stepRowsMax ? all : linesOf(culpritsFirst(reads, trace, glyphs));
  return firstLines(lines, stepRowsMax, columns, glyphs).map(palette.dim);
}

/**
 * Sorts the data that a property read, the likeliest cause of the violation first: the data that
 * the last step has changed, then other data of the process that took it, then the rest. Within
 * each group, later reads come first, because a property usually returns at the value that violates
 * it.
 */
function culpritsFirst(reads: readonly DataRead[], trace: Trace, glyphs: Glyphs) {
  const { start, steps } = trace;
  const last = steps.at(-1);
  const before = steps.at(-2)?.state ?? start;
  const actor = last !== undefined && 'process' in last.action ? last.action.process : null;
  const rankOf = (read: DataRead) => {
    const isChanged =
      readText(read, before, trace, glyphs) !== readText(read, last?.state ?? start, trace, glyphs);
    return (isChanged ? 0 : 2) + (read.of === actor ? 0 : 1);
  };
  return reads.toReversed().sort((one, other) => rankOf(one) - rankOf(other));
}

function readText(read: DataRead, state: StateRecord, { model }: Trace, { arrow }: Glyphs): string {
  const { kind, name, of } = read;
  if (kind === 'time') {
    const { ahead = 0 } = state.processes.find(({ id }) => id === of) ?? {};
    return valueText(state.now! + ahead * (model.time.tick ?? 1));
  }
  if (kind === 'messages') {
    const messages = state.messages.filter(({ type }) => name === undefined || type === name);
    return inFlightTexts(messages, arrow).join(', ') || 'none';
  }
  const value = valueRead(read, state);
  return value === undefined ? 'undefined' : valueText(value);
}

function mistakeLines({ model }: Trace, { mistake }: TraceExplanation, options: StepTextOptions) {
  if (mistake === undefined) return [];
  const { columns, palette, isPictured, stepRowsMax = Infinity } = options;
  const linesOf = (isBrief: boolean) =>
    hang('! ', mistakeText(mistake, model, { isPictured, isBrief }), columns);
  return linesOf(linesOf(false).length > stepRowsMax + 1).map(palette.warn);
}

function propertyLines(
  { steps, cycle }: Trace,
  explanation: TraceExplanation,
  options: TraceTextOptions,
): readonly string[] {
  const { property, columns, palette } = options;
  if (property === undefined) return [];
  const { good, bad } = glyphsFor(options.unicode);
  const [sign, tint] = showsWitness(property.kind)
    ? ([good, 'good'] as const)
    : ([bad, 'bad'] as const);
  return hang(
    `${sign} `,
    outcomeText(property, explanation.told?.violatedAt ?? steps.length, cycle),
    columns,
  ).map(palette[tint]);
}

/**
 * Describes the outcome of a trace: `violated after step 7: no two processes differ (agreement)`.
 *
 * @param steps - The number of steps up to the outcome.
 * @param cycle - The cycle of the trace, if it has one.
 */
export function outcomeText(
  { name, kind, says }: TraceProperty,
  steps: number,
  cycle?: TraceCycle,
): string {
  const finding =
    cycle === undefined ? findingText(kind, steps) : `violated: ${cycleText(cycle, steps)}`;
  return onOneLine(`${finding}: ${says} (${name})`);
}

function findingText(kind: TraceProperty['kind'], steps: number): string {
  const place = steps === 0 ? 'in the initial state' : `after step ${steps}`;
  switch (kind) {
    case 'invariant':
      return `violated ${place}`;
    case 'stepInvariant':
      return `violated by step ${steps}`;
    case 'refines':
      return steps === 0 ? `violated ${place}` : `violated by step ${steps}`;
    case 'deadlockFree':
      return `violated: deadlock ${place}`;
    case 'reachable':
      return `true ${place}`;
    case 'alwaysReachable':
      return `violated: the goal is out of reach ${place}`;
    case 'eventually':
    case 'leadsTo':
    case 'alwaysEventually':
    case 'eventuallyAlways':
    case 'ltl':
      return `violated ${place}, whatever follows`;
  }
}

const gap = 3;

/**
 * Prints a trace beside the steps of an abstract protocol. After the step that the abstract
 * protocol does not allow, it lists the allowed ones. The middle of a long trace is omitted.
 */
export function refinementLines(
  trace: Trace,
  abstract: AbstractTrace,
  options: StepTextOptions,
  reasons = reasonsOf(),
): readonly string[] {
  const { columns, palette, stepRowsMax = Infinity } = options;
  const glyphs = glyphsFor(options.unicode);
  const width = Math.floor((columns - gap) / 2);
  const row = (...sides: readonly [readonly string[], readonly string[]]): string[] => {
    const [left = [], right = []] = sides.map((lines) =>
      firstLines(lines, stepRowsMax, width, glyphs),
    );
    return Array.from({ length: Math.max(left.length, right.length) }, (_, line) =>
      `${padded(left[line] ?? '', width)}${' '.repeat(gap)}${right[line] ?? ''}`.trimEnd(),
    );
  };
  const digits = String(trace.steps.length).length + 1;
  const { title } = trace.model.protocol;
  const stepRows = (text: string, index: number, count = 1) => {
    const effects = new Set(
      abstract.steps.slice(index, index + count).map((step) => abstractText(step, glyphs)),
    );
    return row(
      hang(`${String(index + 1).padStart(digits)} `, text, width),
      wrap([...effects].join('; '), width),
    );
  };
  return [
    ...row(wrap(onOneLine(title), width), wrap(onOneLine(abstract.protocol), width)).map(
      palette.strong,
    ),
    ...row(
      hang(' '.repeat(digits + 1), `Initially ${startTexts(trace.start).join('; ')}.`, width),
      wrap(startText(abstract), width),
    ),
    ...stepLines(
      trace,
      options,
      (step, index) => stepRows(stepText(step, options, reasons), index),
      {
        reasons,
        linesOf: stepRows,
      },
    ),
    ...allowedLines(abstract, options),
  ];
}

/** The first lines of a text. The last of them ends with a sign if there are more. */
function firstLines(lines: readonly string[], count: number, width: number, { cut }: Glyphs) {
  if (lines.length <= count) return lines;
  const rest = [lines[count - 1], ...lines.slice(count).map((line) => line.trim()), cut].join(' ');
  return [...lines.slice(0, count - 1), shortened(rest, width, cut)];
}

function stepText(step: TakenStep, options: StepTextOptions, reasons: Reasons): string {
  const effects = effectTexts(step, { glyphs: glyphsFor(options.unicode), reasons });
  return onOneLine([nameOf(step, options), ...effects].join('; '));
}

function startText({ start, isStart }: AbstractTrace): string {
  if (start === null) return 'Fails: no matching state.';
  const text = onOneLine(stateTexts(start).join('; '));
  return isStart ? `Initially ${text}.` : `Fails: not an initial state: ${text}.`;
}

/** The chart states and the non-empty contexts. */
function stateTexts(record: StateRecord): readonly string[] {
  const contexts = record.processes
    .filter(({ context }) => Object.keys(context).length > 0)
    .map(({ id, context }) => `${id} has ${valueText(context)}`);
  return [...startTexts(record), ...contexts];
}

function abstractText({ kind, label, changes, state }: AbstractStep, glyphs: Glyphs): string {
  const what = changeTexts(changes, glyphs);
  switch (kind) {
    case 'stutters':
      return 'stutters';
    case 'steps':
      return onOneLine([(label ?? '').replaceAll('→', glyphs.arrow), ...what].join('; '));
    case 'breaks':
      if (state === null) return 'fails: no matching state';
      return onOneLine(`fails: no step does ${what.join('; ')}`);
  }
}

function allowedLines({ protocol, allowed, steps }: AbstractTrace, options: StepTextOptions) {
  if (!steps.some(({ kind }) => kind === 'breaks')) return [];
  const { columns, unicode, stepRowsMax = Infinity } = options;
  const glyphs = glyphsFor(unicode);
  const labels = allowed.map((label) => onOneLine(label.replaceAll('→', glyphs.arrow)));
  const what = labels.length === 0 ? 'only to stutter' : `to stutter; ${labels.join('; ')}`;
  const lines = wrap(`${onOneLine(protocol)} would have allowed: ${what}.`, columns);
  return ['', ...firstLines(lines, stepRowsMax, columns, glyphs)];
}
