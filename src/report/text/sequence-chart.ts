import type { Envelope } from '../../protocol/role.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import { serverTraits } from '../../protocol/server.ts';
import { eventText, type Action } from '../../engine/system/action.ts';
import type { ProcessRecord, StateRecord } from '../../engine/system/state-record.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { stepsOf, type TakenStep } from '../../traces/simulation/step.ts';
import { omissionLines, traceParts, type TracePart, type StepTextOptions } from '../step-text.ts';
import {
  fittedMessage,
  fittedStateText,
  type FittedMessage,
  type PropertyFocus,
} from './fitted-text.ts';
import { actionStyles, actionText, strokeOf } from '../step-words.ts';
import {
  glyphsFor,
  hang,
  onOneLine,
  Row,
  shortened,
  truncated,
  widthOf,
  wrap,
  type Glyphs,
  type TextOptions,
  type Tint,
} from '../text-layout.ts';
import { foldsOf } from '../idle-rounds.ts';
import { isNested, reasonsOf, type Reasons } from '../reasons.ts';
import {
  describeStep,
  isReason,
  saysSame,
  type StepDescription,
  type StepEffectText,
} from '../step-description.ts';
import { fitting } from '../value-text.ts';

/** A sequence chart, and the processes that it omits because they take no step. */
export interface SequenceChart {
  readonly lines: readonly string[];
  readonly leftOut: readonly string[];
}

/** A chart with more rows than this repeats the names of the processes at its end. */
const screenRows = 40;

/** In a brief chart, the rows that the text of a message may have above its arrow. */
const briefRowsMax = 2;

/**
 * Draws a trace as a message sequence chart, with a lane for each process and time running down.
 *
 * Steps are numbered. A delivery is an arrow. Other steps are on the lane of their process, or on a
 * line across all lanes. Below a step are the new chart state in brackets, the changes of the
 * context, and the messages that it sends. The lane of a crashed process is dotted. The last line
 * shows the final states. Idle rounds are folded, and the middle of a long trace is omitted.
 *
 * @param focus - What shortened texts keep.
 * @returns Undefined if the chart does not fit the columns.
 */
export function sequenceChart(
  trace: Trace,
  options: StepTextOptions,
  focus?: PropertyFocus,
  reasons = reasonsOf(),
): SequenceChart | undefined {
  const glyphs = glyphsFor(options.unicode);
  const { start, cycle } = trace;
  const steps = stepsOf(trace);
  const parts = traceParts(steps, cycle?.start, foldsOf(trace, reasons));
  const layout = sequenceLayout(trace, drawnSteps(steps, parts), options.columns, glyphs);
  if (layout === undefined) return undefined;
  const chart: Chart = { ...options, ...layout, glyphs, focus, reasons, cycle };
  const rows = [nameRow(chart), statesRow(chart, start, 'dim')];
  for (const part of parts) {
    const { kind, first, count } = part;
    const step = steps[first] as TakenStep;
    if (cycle?.start === first) rows.push(cycleRow());
    rows.push(...sceneRows(chart, first, count));
    const top = rows.length;
    if (kind === 'omitted') rows.push(...omittedRows(count, options));
    else if (part.kind === 'folded') {
      rows.push(...foldRows(chart, step, part.text));
      if (first + count === steps.length) rows.push(lastStatesRow(chart, steps.at(-1)!));
    } else rows.push(...stepRows(chart, step, step.depth, step === steps.at(-1)));
    if (kind !== 'omitted' && reasons.hasMistake(first + 1, first + count))
      rows[top]?.put(chart.numberWidth - 1, '!', 'warn');
  }
  if (rows.length > screenRows) rows.push(nameRow(chart));
  const shown = new Set(chart.lanes.map(({ id }) => id));
  return {
    lines: rows.map((row) => row.render(options.palette)),
    leftOut: start.processes.map(({ id }) => id).filter((id) => !shown.has(id)),
  };
}

/** Draws a run while it happens. The lanes are those of {@link sequenceChart}. */
export class LiveSequenceChart {
  readonly #chart: Chart;
  readonly #options: TextOptions;
  readonly #start: StateRecord;
  #count = 0;

  private constructor(chart: Chart, start: StateRecord, options: TextOptions) {
    this.#chart = chart;
    this.#start = start;
    this.#options = options;
  }

  /** Starts a chart. Undefined if the processes do not fit the columns. */
  static of(start: StateRecord, options: TextOptions): LiveSequenceChart | undefined {
    const numberWidth = 8;
    const ids = start.processes.map(({ id }) => id);
    const gap = Math.min(gapMax, Math.floor((options.columns - numberWidth) / ids.length));
    if (gap < gapMin) return undefined;
    const glyphs = glyphsFor(options.unicode);
    const lanes = ids.map((id, index) => ({
      id,
      name: shortened(onOneLine(id), gap - 2, glyphs.cut),
      at: numberWidth + Math.floor(gap / 2) + index * gap,
    }));
    const layout = { lanes, gap, numberWidth, columns: options.columns };
    return new LiveSequenceChart({ ...layout, glyphs }, start, options);
  }

  /** The names of the processes, and their initial states. */
  get heading(): readonly string[] {
    return this.#lines([nameRow(this.#chart), statesRow(this.#chart, this.#start, 'dim')]);
  }

  /** The rows of the next step. */
  step(step: TakenStep): readonly string[] {
    this.#count += 1;
    return this.#lines(stepRows(this.#chart, step, this.#count, false));
  }

  #lines(rows: readonly Row[]): readonly string[] {
    return rows.map((row) => row.render(this.#options.palette));
  }
}

function drawnSteps(
  steps: readonly TakenStep[],
  parts: readonly TracePart[],
): readonly TakenStep[] {
  return parts.flatMap(({ kind, first }) =>
    kind === 'omitted' ? [] : [steps[first] as TakenStep],
  );
}

/** The rows for omitted steps. */
function omittedRows(count: number, options: TextOptions): readonly Row[] {
  return omissionLines(count, options).map((line) => {
    const row = new Row();
    row.put(0, line, 'dim');
    return row;
  });
}

/** Draws folded steps as one. */
function foldRows(chart: Chart, { state, depth }: TakenStep, text: string): readonly Row[] {
  const { lanes, columns, numberWidth, glyphs } = chart;
  const fits = widthOf(text) + 5 <= lanes.at(-1)!.at - lanes[0]!.at;
  const rows = fits
    ? everywhereRows(chart, state, { text, tint: 'dim' })
    : hang(`${glyphs.everywhere.repeat(2)} `, text, columns - numberWidth).map((line) => {
        const row = new Row();
        row.put(numberWidth, line, 'dim');
        return row;
      });
  rows[0]?.put(0, numberText(chart, depth), 'dim');
  return rows;
}

function numberText({ numberWidth }: Chart, number: number): string {
  return String(number).padStart(numberWidth - 2);
}

/** The sentences of the scenes that begin in some steps. */
function sceneRows({ reasons, columns }: Chart, first: number, count: number): readonly Row[] {
  return Array.from({ length: count }, (_, index) => reasons?.sceneAt(first + index + 1) ?? [])
    .flat()
    .flatMap((says) => wrap(onOneLine(says), columns))
    .map((line) => {
      const row = new Row();
      row.put(0, line, 'strong');
      return row;
    });
}

/** The row above the steps of a cycle. */
function cycleRow(): Row {
  const row = new Row();
  row.put(0, 'forever:', 'strong');
  return row;
}

/** @param number - From 1. */
function stepRows(chart: Chart, step: TakenStep, number: number, isLast: boolean): readonly Row[] {
  const { action, state } = step.taken;
  const { glyphs, cycle, reasons, stepRowsMax } = chart;
  const described = describeStep(step, { detail: 'lane', glyphs, cycle, reasons });
  const { label, effects } = chart.isPictured ? pictured(chart, step, described) : described;
  // Show a server's command in full if it explains the verdict, because the condition at its end
  // says why it changed the value.
  const isWhole = step.taken.command !== undefined && effects.some(isReason) && stepRowsMax !== 1;
  const lost = step.cutOff.flatMap((message) => cutOffRows(chart, state, message));
  const rows = [
    ...actionRows(isWhole ? { ...chart, showsFields: true } : chart, step, label),
    ...lost,
  ];
  rows[0]?.put(0, numberText(chart, number), 'dim');
  const lane = 'process' in action ? laneOf(chart, action.process) : undefined;
  const at = lane?.at ?? middleOf(chart);
  // Omit the new state of the last step, because the row of final states follows it.
  const texts = effects
    .filter(({ kind }) => kind !== 'state' || !(isLast || lane?.hidesState === true))
    .sort((one, other) => Number(one.kind === 'monitor') - Number(other.kind === 'monitor'))
    .map((effect) => ({ ...effect, tint: undefined, ...effectStyles[effect.kind] }));
  if (stepRowsMax === undefined && !chart.isPictured) {
    rows.push(...texts.flatMap((text) => textRows(chart, state, at, text)));
  } else if (stepRowsMax !== 1 || texts.some(isReason)) {
    rows.push(
      ...inRows(fitting(texts, Infinity), chart).flatMap((row) =>
        joinedRows(chart, state, at, row),
      ),
    );
  }
  return isLast ? [...rows, lastStatesRow(chart, step)] : rows;
}

/**
 * Describes a step briefly: the type of its message, the changes that pictures show, and the plain
 * values that the property read. The state of a monitor is left out, because it would read as the
 * state of the process.
 */
function pictured(
  { reasons = reasonsOf(), glyphs }: Chart,
  step: TakenStep,
  { label, effects }: StepDescription,
): StepDescription {
  const { action, command } = step.taken;
  const [before, after] = [step.depth - 1, step.depth].map((depth) =>
    'process' in action ? reasons.lookStateOf(action.process, depth) : undefined,
  );
  const hasState = after !== undefined && action.kind !== 'crash';
  const kept = effects.filter(({ kind, text }) =>
    kind === 'state' ? !hasState : kind === 'read' && !isNested(text),
  );
  const states = hasState && after !== '' && after !== before ? [`[${onOneLine(after)}]`] : [];
  const looks = reasons
    .lookChangesIn(step)
    .filter((line) => !kept.some(({ text }) => saysSame(text, line)))
    .map((line) => line.replaceAll('✓', glyphs.good));
  const isMessage = action.kind === 'deliver' && command === undefined;
  return {
    label: isMessage ? onOneLine(action.message.type) : label,
    effects: [
      ...states.map((text) => ({ kind: 'state' as const, text, rank: Infinity })),
      ...kept,
      ...looks.map((text) => ({ kind: 'look' as const, text, rank: 0 })),
    ],
  };
}

/**
 * Divides effects into rows. An effect that doesn't fit is left out, unless it is a reason for the
 * verdict.
 */
function inRows<Effect extends StepEffectText>(
  effects: readonly Effect[],
  { columns, numberWidth, isPictured }: Chart,
) {
  const rows: Effect[][] = [[]];
  for (const effect of effects) {
    const row = rows.at(-1)!;
    const fits =
      widthOf([...row, effect].map(({ text }) => text).join('; ')) < columns - numberWidth - 2;
    if (fits || row.length === 0) row.push(effect);
    else if (isPictured || isReason(effect) || effect.kind === 'monitor') rows.push([effect]);
  }
  return rows;
}

const effectStyles: Partial<Record<StepEffectText['kind'], Partial<ChartText>>> = {
  context: { tint: 'dim' },
  look: { widthMin: 40 },
  observation: { tint: 'warn', widthMin: 60 },
  memory: { tint: 'warn', widthMin: 60 },
  monitor: { tint: 'warn', widthMin: 40 },
  message: { widthMin: 24 },
};

/** Centers texts on a column in one row, or none without texts. They may cover other lanes. */
function joinedRows(
  chart: Chart,
  state: StateRecord,
  middle: number,
  texts: readonly ChartText[],
): readonly Row[] {
  if (texts.length === 0) return [];
  const { columns, numberWidth, glyphs } = chart;
  const all = texts.map(({ text }) => text).join('; ');
  const text = ` ${truncated(all, columns - numberWidth - 2, glyphs.cut)} `;
  const at = Math.min(centered(middle, text), columns - widthOf(text));
  const row = laneRow(chart, state);
  row.put(Math.max(numberWidth, at), text, texts[0]?.tint);
  return [row];
}

/** Draws the arrow of a message that a partition drops, if both processes have a lane. */
function cutOffRows(chart: Chart, state: StateRecord, message: Envelope): readonly Row[] {
  const [from, to] = [message.from, message.to].map((id) => {
    return chart.lanes.find((lane) => lane.id === id)?.at;
  });
  if (from === undefined || to === undefined) return [];
  const arrow = { from, to, reaches: false, line: chart.glyphs.line, end: chart.glyphs.bad };
  return arrowRows(chart, state, arrow, { text: cutOffText(message), tint: 'bad' });
}

function middleOf({ lanes }: Chart): number {
  return Math.round(((lanes[0]?.at ?? 0) + (lanes.at(-1)?.at ?? 0)) / 2);
}

function actionRows(chart: Chart, step: TakenStep, text: string): readonly Row[] {
  const { action, state } = step.taken;
  const { tint, glyph } = actionStyles[action.kind];
  if (!('process' in action)) return everywhereRows(chart, state, { text, tint });
  if (!isBetweenProcesses(action)) {
    return eventRows(chart, state, chart.glyphs[glyph], {
      at: laneOf(chart, action.process).at,
      text,
      tint,
    });
  }
  if (step.taken.command !== undefined) {
    // The text of a server's command may cover other lanes, because it is short and needs all of
    // its words.
    const widthMin = chart.columns;
    return arrowRows(chart, state, arrowFor(chart, step, action), { text, tint, widthMin });
  }
  return arrowRows(chart, state, arrowFor(chart, step, action), {
    text,
    tint,
    fitted: (width) =>
      fittedMessage(step, text, width, { cut: chart.glyphs.cut, focus: chart.focus }),
  });
}

type MessageActionBetween = Extract<Action, { readonly from: string }>;

/** Whether an action affects a message between two different processes. */
function isBetweenProcesses(action: Action): action is MessageActionBetween {
  return 'from' in action && action.from !== action.process;
}

function arrowFor(chart: Chart, step: TakenStep, action: MessageActionBetween): Arrow {
  const { glyphs } = chart;
  const from = laneOf(chart, action.from).at;
  const to = laneOf(chart, action.process).at;
  const head = from < to ? glyphs.headRight : glyphs.headLeft;
  const { line, end } = strokeOf(step);
  const isCopy = line === 'dashed';
  return {
    from,
    to,
    reaches: end === 'head',
    line: isCopy ? glyphs.brokenLine : glyphs.line,
    end: end === 'cross' ? glyphs.bad : isCopy && end === 'open' ? glyphs.twice : head,
  };
}

/** The vertical line that stands for one process. */
interface Lane {
  readonly id: string;
  /** The name above the lane, shortened if necessary. */
  readonly name: string;
  /** The column of the line. */
  readonly at: number;
  /**
   * Whether the state of the process's chart is left out, which a built-in server model can ask
   * for.
   */
  readonly hidesState?: boolean;
}

/** The layout of a sequence chart. */
interface SequenceLayout {
  readonly lanes: readonly Lane[];
  /** The number of columns between lanes. */
  readonly gap: number;
  /** The number of columns for step numbers. */
  readonly numberWidth: number;
  /** The total number of columns. */
  readonly columns: number;
}

const gapMin = 12;
const gapMax = 32;
/** The columns of an arrow in addition to its text: two spaces, a tail and a head. */
const arrowExtra = 6;
/** The distance from the receiver's lane to the end of an arrow that does not reach it. */
const shortfall = 3;

/**
 * Spaces the lanes of a sequence chart evenly, and no further apart than the texts need.
 *
 * Every process has a lane. If they do not fit, only those that take a step have one.
 *
 * @param drawn - The steps that are not omitted.
 * @returns Undefined if the chart does not fit the columns.
 */
function sequenceLayout(
  trace: Trace,
  drawn: readonly TakenStep[],
  columns: number,
  glyphs: Glyphs,
): SequenceLayout | undefined {
  const steps = stepsOf(trace);
  const numberWidth = String(steps.length).length + 3;
  const room = (count: number) => Math.floor((columns - numberWidth) / count);
  const all = trace.start.processes.map(({ id }) => id);
  const involved = all.filter((id) => steps.some(({ taken }) => isAbout(taken.action, id)));
  const shown = room(all.length) >= gapMin ? all : involved;
  if (shown.length === 0 || room(shown.length) < gapMin) return undefined;
  const gap = Math.max(
    gapMin,
    Math.min(wantedGap(trace, drawn, shown), room(shown.length), gapMax),
  );
  const lanes = shown.map((id, index) => ({
    id,
    name: shortened(onOneLine(id), gap - 2, glyphs.cut),
    at: numberWidth + Math.floor(gap / 2) + index * gap,
    hidesState: serverTraits(trace.model, id)?.hidesState === true,
  }));
  const isClear = new Set(lanes.map(({ name }) => name)).size === lanes.length;
  return isClear ? { lanes, gap, numberWidth, columns } : undefined;
}

/** The text of a message that a partition drops. */
function cutOffText(message: Envelope): string {
  return `${onOneLine(eventText({ ...message }))} cut off`;
}

function isAbout(action: Action, id: string): boolean {
  if (!('process' in action)) return false;
  return action.process === id || ('from' in action && action.from === id);
}

function wantedGap(trace: Trace, steps: readonly TakenStep[], shown: readonly string[]): number {
  const { start } = trace;
  const states = [start, ...steps.map(({ state }) => state)].flatMap(({ processes }) =>
    processes.filter(({ id }) => shown.includes(id)).map(({ state }) => stateText(state)),
  );
  const boxes = [...shown, ...states.map((state) => `[${state}]`)].map((text) => widthOf(text) + 2);
  const actions = steps.map(({ taken }) => {
    const { action } = taken;
    // Steps of all processes use the full width, and the texts of crashes are wrapped.
    if (!('process' in action) || action.kind === 'crash') return gapMin;
    const width = widthOf(actionText(taken));
    if (!('from' in action) || action.from === action.process) return width + 4;
    const span = Math.abs(shown.indexOf(action.from) - shown.indexOf(action.process));
    const needed = width + arrowExtra + (action.kind === 'deliver' ? 0 : shortfall);
    return Math.ceil(needed / span);
  });
  const cutOff = steps
    .flatMap((step) => step.cutOff)
    .map((message) => {
      const span = Math.abs(shown.indexOf(message.from) - shown.indexOf(message.to));
      return Math.ceil((widthOf(cutOffText(message)) + arrowExtra + shortfall) / span);
    });
  return Math.max(...boxes, ...actions, ...cutOff);
}

/** The data needed to draw a row of a sequence chart. */
interface Chart
  extends
    SequenceLayout,
    Pick<StepTextOptions, 'isBrief' | 'showsFields' | 'stepRowsMax' | 'isPictured'> {
  readonly glyphs: Glyphs;
  readonly focus?: PropertyFocus | undefined;
  readonly reasons?: Reasons;
  readonly cycle?: Trace['cycle'];
}

/** A text on a lane or an arrow. */
interface ChartText {
  readonly text: string;
  readonly tint: Tint | undefined;
  /** The columns that it may take, even where lanes are closer together. */
  readonly widthMin?: number;
  /** Shortens the text to a width. By default, its end is cut off. */
  readonly fitted?: (width: number) => FittedMessage;
}

/** An arrow between two columns. If `reaches` is false, it ends before the second. */
interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly reaches: boolean;
  readonly line: string;
  readonly end: string;
}

/** The names of the processes above their lanes. */
function nameRow({ lanes }: Chart): Row {
  const row = new Row();
  for (const { name, at } of lanes) row.put(centered(at, name), name, 'strong');
  return row;
}

function lastStatesRow(chart: Chart, { state, path }: TakenStep): Row {
  return statesRow(
    chart,
    state,
    'strong',
    path.map((step) => step.state),
  );
}

/** The states of all processes in brackets. Charts without states are omitted. */
function statesRow(
  { lanes, gap, glyphs, focus, reasons, isPictured }: Chart,
  { processes }: StateRecord,
  tint: Tint,
  earlier: readonly StateRecord[] = [],
): Row {
  const row = new Row();
  for (const { id, at, hidesState } of lanes) {
    if (hidesState === true) continue;
    const process = processes.find((candidate) => candidate.id === id) as ProcessRecord;
    const before = earlier.map((record) => record.processes[processes.indexOf(process)]?.state);
    const isRead = (region: string) => focus?.hasRegion(id, region) === true;
    const depth = Math.max(0, earlier.length - 1);
    const look = isPictured && process.alive ? reasons?.lookStateOf(id, depth) : undefined;
    const words = fittedStateText(
      look ?? process.state,
      { earlier: before, isRead },
      gap - 3,
      glyphs.cut,
    );
    if (words === '') continue;
    const text = `[${words}]`;
    row.put(centered(at, text), text, process.alive ? tint : 'bad');
  }
  return row;
}

/** Draws an arrow with its text on it or, if it is too short, above or beside it. */
function arrowRows(
  chart: Chart,
  state: StateRecord,
  arrow: Arrow,
  { fitted, ...whole }: ChartText,
): readonly Row[] {
  const { glyphs, lanes } = chart;
  const { text, tint } = whole;
  const way = Math.sign(arrow.to - arrow.from);
  const end = arrow.to - way * (arrow.reaches ? 1 : shortfall);
  const row = laneRow(chart, state);
  const left = Math.min(arrow.from, end);
  const right = Math.max(arrow.from, end);
  row.put(left, arrow.line.repeat(right - left + 1), tint);
  for (const { at } of lanes) if (at > left && at < right) row.put(at, glyphs.crossing, tint);
  row.put(arrow.from, way > 0 ? glyphs.leavesRight : glyphs.leavesLeft, 'dim');
  row.put(end, arrow.end, tint);
  const middle = Math.round((left + right) / 2);
  const room = right - left - 5;
  const fit = (width: number) =>
    fitted?.(width) ?? { text: shortened(text, width, glyphs.cut), isTelling: true };
  const short = fit(room);
  const above =
    widthOf(text) <= room
      ? []
      : rowsAbove(chart, state, middle, { ...whole, isTelling: short.isTelling });
  if (above.length > 0) return [...above, row];
  const before = left - chart.numberWidth - 3;
  const after = chart.columns - right - 4;
  const name = text.split(fitted ? '(' : /[ (]/)[0]!;
  if (short.text.startsWith(name) || Math.max(before, after) <= room) {
    row.put(centered(middle, ` ${short.text} `), ` ${short.text} `, tint);
  } else {
    const label = ` ${fit(Math.max(before, after)).text} `;
    row.put(after >= before ? right + 2 : left - 1 - widthOf(label), label, tint);
  }
  return [row];
}

/**
 * The text of a message above its arrow. No rows if the text doesn't fit there and its short form
 * on the arrow says enough.
 */
function rowsAbove(
  chart: Chart,
  state: StateRecord,
  middle: number,
  { isTelling, ...text }: ChartText & Pick<FittedMessage, 'isTelling'>,
): readonly Row[] {
  const { isBrief = false, showsFields = false, stepRowsMax, columns } = chart;
  if (showsFields) return textRows(chart, state, middle, { ...text, widthMin: columns });
  if (stepRowsMax !== undefined)
    return joinedRows(chart, state, middle, stepRowsMax > 2 ? [text] : []);
  const rows = textRows(chart, state, middle, text);
  if (!isBrief || rows.length <= briefRowsMax) return rows;
  const wide = textRows(chart, state, middle, { ...text, widthMin: columns });
  return isTelling || wide.length > briefRowsMax ? [] : wide;
}

/** Draws a step of all processes as a text on a line across the lanes. */
function everywhereRows(
  chart: Chart,
  state: StateRecord,
  { text, tint }: ChartText,
): readonly Row[] {
  const { lanes, glyphs } = chart;
  const left = lanes[0]?.at ?? 0;
  const right = lanes.at(-1)?.at ?? 0;
  const middle = Math.round((left + right) / 2);
  const row = laneRow(chart, state);
  row.put(left, glyphs.everywhere.repeat(right - left + 1), tint);
  if (widthOf(text) + 5 > right - left) {
    const widthMin = chart.isPictured ? chart.columns : 0;
    return [row, ...textRows(chart, state, middle, { text, tint, widthMin })];
  }
  row.put(centered(middle, ` ${text} `), ` ${text} `, tint);
  return [row];
}

/**
 * Draws a step of one process as a symbol on its lane with a text beside it, to the right if it
 * fits.
 */
function eventRows(
  chart: Chart,
  state: StateRecord,
  sign: string,
  { at, text, tint }: ChartText & { readonly at: number },
): readonly Row[] {
  const { gap, columns, lanes, numberWidth } = chart;
  const longest = Math.max(...text.split(' ').map(widthOf));
  // The text may cover other lanes, but must stay within the chart.
  const space = { right: columns - at - 2, left: at - 1 - numberWidth };
  const isLast = lanes.at(-1)?.at === at;
  const roomRight = isLast ? space.right : gap - 3;
  const roomLeft = lanes[0]?.at === at ? space.left : gap - 3;
  const toRight = longest <= roomRight || roomRight >= roomLeft;
  const room = Math.max(toRight ? roomRight : roomLeft, longest);
  const wrapped = wrap(text, Math.min(room, toRight ? space.right : space.left));
  const isOneRow = chart.isPictured && widthOf(text) <= Math.max(space.left, space.right);
  if (wrapped.length > 1 && (chart.stepRowsMax !== undefined || isOneRow)) {
    const isRight = widthOf(text) <= space.right || space.right >= space.left;
    const line = truncated(text, isRight ? space.right : space.left, chart.glyphs.cut);
    return [eventRow(isRight, line, 0)];
  }
  return wrapped.map((line, index) => eventRow(toRight, line, index));

  function eventRow(isRight: boolean, line: string, index: number): Row {
    const row = laneRow(chart, state);
    if (index === 0) row.put(at, sign, tint);
    row.put(isRight ? at + 2 : at - 1 - widthOf(line), line, tint);
    return row;
  }
}

/** Centers a text on a column, in as many rows as it needs. */
function textRows(
  chart: Chart,
  state: StateRecord,
  middle: number,
  { text, tint, widthMin = 0 }: ChartText,
): readonly Row[] {
  const { gap, numberWidth, columns } = chart;
  // Text is wrapped to stay between the lanes. A single long word may cover them.
  const longest = Math.max(...text.split(' ').map(widthOf));
  const width = Math.min(Math.max(gap - 2, longest, widthMin), columns - numberWidth);
  return wrap(text, width).map((line) => {
    const row = laneRow(chart, state);
    const at = Math.min(centered(middle, line), columns - widthOf(line));
    row.put(Math.max(numberWidth, at), line, tint);
    return row;
  });
}

/** Finds the lane of a process, which must exist. */
function laneOf({ lanes }: SequenceLayout, id: string): Lane {
  return lanes.find((lane) => lane.id === id) as Lane;
}

function laneRow({ lanes, glyphs }: Chart, { processes }: StateRecord): Row {
  const row = new Row();
  for (const { id, at } of lanes) {
    const process = processes.find((candidate) => candidate.id === id);
    const isUp = process?.alive === true && process.paused !== true;
    row.put(at, isUp ? glyphs.lane : glyphs.downLane, 'dim');
  }
  return row;
}

function centered(middle: number, text: string): number {
  return middle - Math.floor(widthOf(text) / 2);
}
