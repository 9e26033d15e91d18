import type { Envelope } from '../../protocol/role.ts';
import type { Action } from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { stepsOf, type TakenStep } from '../../traces/simulation/step.ts';
import { omissionLines, traceParts, type TracePart, type StepTextOptions } from '../step-text.ts';
import { fittedMessage, type PropertyFocus } from './fitted-text.ts';
import { actionStyles, strokeOf } from '../step-words.ts';
import {
  glyphsFor,
  hang,
  onOneLine,
  Row,
  shortened,
  widthOf,
  wrap,
  type TextOptions,
} from '../text-layout.ts';
import { foldsOf } from '../idle-rounds.ts';
import { isNested, reasonsOf } from '../reasons.ts';
import {
  describeStep,
  isReason,
  saysSame,
  type StepDescription,
  type StepEffectText,
} from '../step-description.ts';
import { fitting } from '../value-text.ts';
import { cutOffText, gapMax, gapMin, laneOf, sequenceLayout } from './sequence-layout.ts';
import {
  arrowRows,
  eventRows,
  everywhereRows,
  joinedRows,
  lastStatesRow,
  nameRow,
  statesRow,
  textRows,
  type Arrow,
  type SequenceCanvas,
  type SequenceText,
} from './sequence-rows.ts';

/** A sequence chart, and the processes that it omits because they take no step. */
export interface SequenceChart {
  readonly lines: readonly string[];
  readonly leftOut: readonly string[];
}

/** A chart with more rows than this repeats the names of the processes at its end. */
const screenRows = 40;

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
  const chart: SequenceCanvas = { ...options, ...layout, glyphs, focus, reasons, cycle };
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
  readonly #chart: SequenceCanvas;
  readonly #options: TextOptions;
  readonly #start: StateRecord;
  #count = 0;

  private constructor(chart: SequenceCanvas, start: StateRecord, options: TextOptions) {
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
function foldRows(
  chart: SequenceCanvas,
  { state, depth }: TakenStep,
  text: string,
): readonly Row[] {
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

function numberText({ numberWidth }: SequenceCanvas, number: number): string {
  return String(number).padStart(numberWidth - 2);
}

/** The sentences of the scenes that begin in some steps. */
function sceneRows(
  { reasons, columns }: SequenceCanvas,
  first: number,
  count: number,
): readonly Row[] {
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
function stepRows(
  chart: SequenceCanvas,
  step: TakenStep,
  number: number,
  isLast: boolean,
): readonly Row[] {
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
  { reasons = reasonsOf(), glyphs }: SequenceCanvas,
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
  { columns, numberWidth, isPictured }: SequenceCanvas,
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

const effectStyles: Partial<Record<StepEffectText['kind'], Partial<SequenceText>>> = {
  context: { tint: 'dim' },
  look: { widthMin: 40 },
  observation: { tint: 'warn', widthMin: 60 },
  memory: { tint: 'warn', widthMin: 60 },
  monitor: { tint: 'warn', widthMin: 40 },
  message: { widthMin: 24 },
};

/** Draws the arrow of a message that a partition drops, if both processes have a lane. */
function cutOffRows(chart: SequenceCanvas, state: StateRecord, message: Envelope): readonly Row[] {
  const [from, to] = [message.from, message.to].map((id) => {
    return chart.lanes.find((lane) => lane.id === id)?.at;
  });
  if (from === undefined || to === undefined) return [];
  const arrow = { from, to, reaches: false, line: chart.glyphs.line, end: chart.glyphs.bad };
  return arrowRows(chart, state, arrow, { text: cutOffText(message), tint: 'bad' });
}

function middleOf({ lanes }: SequenceCanvas): number {
  return Math.round(((lanes[0]?.at ?? 0) + (lanes.at(-1)?.at ?? 0)) / 2);
}

function actionRows(chart: SequenceCanvas, step: TakenStep, text: string): readonly Row[] {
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

function arrowFor(chart: SequenceCanvas, step: TakenStep, action: MessageActionBetween): Arrow {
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
