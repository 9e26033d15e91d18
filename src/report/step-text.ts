import { jsonData } from '../protocol/plain-data.ts';
import { stateText } from '../engine/statechart/chart.ts';
import type { StateRecord } from '../engine/system/state-record.ts';
import { distinctParts, startInputs } from '../traces/simulation/start-inputs.ts';
import { stepsOf, type TakenStep } from '../traces/simulation/step.ts';
import type { Trace, TraceCycle } from '../engine/verdict/trace.ts';
import { briefActionSentence, stepName } from './step-words.ts';
import {
  glyphsFor,
  grouped,
  hang,
  onOneLine,
  truncated,
  wrap,
  type TextOptions,
} from './text-layout.ts';
import { foldsOf, isPlainTick, type Fold } from './idle-rounds.ts';
import { reasonsOf, type Reasons } from './reasons.ts';
import { describeStep, isReason } from './step-description.ts';
import { valueText } from './value-text.ts';

/** How much to print of the steps of a trace. */
export interface StepTextOptions extends TextOptions {
  /** Shortens what messages contain. */
  readonly isBrief?: boolean | undefined;
  /**
   * Shows all fields of each delivered message, even in a brief text: above a short arrow, across
   * the lanes.
   */
  readonly showsFields?: boolean | undefined;
  /**
   * Cuts each step to this many rows. Its action comes first, then its effects, then the fields of
   * its message.
   */
  readonly stepRowsMax?: number | undefined;
  /**
   * Shows the state names and data that pictures show, from the protocol's `looks`, instead of most
   * raw fields.
   */
  readonly isPictured?: boolean | undefined;
  /**
   * If the trace is a run that the protocol declares with scenes, shows those scenes instead of its
   * steps.
   */
  readonly isByScene?: boolean | undefined;
}

/**
 * Lists the steps of a trace with their effects, for traces with too many processes for a chart.
 * The middle of a long trace is omitted.
 */
export function stepList(
  trace: Trace,
  options: StepTextOptions,
  reasons = reasonsOf(),
): readonly string[] {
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
    const { effects } = describeStep(step, { glyphs, cycle, reasons });
    const what = effects.map(({ text }) => text).join('; ');
    return [
      ...heading(index),
      ...[
        ...rowsOf(numberText(index), nameOf(step, options)),
        ...(what === '' ? [] : rowsOf(indent, what).map(palette.dim)),
      ].slice(0, effects.some(isReason) ? undefined : stepRowsMax),
    ];
  };
  return [
    ...(states === '' ? [] : hang(' '.repeat(width), `Initially ${states}.`, columns)).map(
      palette.dim,
    ),
    ...stepLines(trace, options, linesOf, {
      reasons,
      linesOf: (text, first) => [...heading(first), ...hang(numberText(first), text, columns)],
    }),
  ];
}

/**
 * The name of a step in a list. Where space is short, it leaves out the fields of the message,
 * which would crowd out the receiver.
 */
export function nameOf({ taken }: TakenStep, { stepRowsMax, unicode }: StepTextOptions): string {
  if (stepRowsMax === undefined) return stepName(taken, glyphsFor(unicode));
  return onOneLine(briefActionSentence(taken));
}

/**
 * Describes the initial states, grouping processes in the same state: `a, b are idle`, `c is up`.
 */
export function startTexts({ processes }: StateRecord): readonly string[] {
  const states = processes.map(({ id, state }) => ({ id, text: stateText(state) }));
  // Charts without states are omitted.
  return sharedTexts(
    states.filter(({ text }) => text !== ''),
    'is',
    'are',
  );
}

/**
 * A sentence for each text, with the processes that have it and a verb in the singular or plural.
 */
function sharedTexts(owned: readonly { id: string; text: string }[], one: string, many: string) {
  return [...Map.groupBy(owned, ({ text }) => text)].map(([text, same]) =>
    onOneLine(`${same.map(({ id }) => id).join(', ')} ${same.length === 1 ? one : many} ${text}`),
  );
}

/** Says what the times of a trace mean, and which clocks are off at the start. */
export function clockTexts({ model, start, steps, recording }: Trace): readonly string[] {
  const { tick = 1 } = model.time;
  if (start.now === undefined) {
    const { ticks: offMax = 0 } = model.faults.drift ?? {};
    return offMax > 1
      ? [
          `a clock may start up to ${offMax * tick} ms off, so it can gain or lose ${2 * offMax * tick} ms`,
        ]
      : [];
  }
  const off = start.processes.flatMap(({ id, ahead }) =>
    ahead === undefined
      ? []
      : onOneLine(
          `the clock of ${id} starts ${Math.abs(ahead) * tick} ms ${ahead > 0 ? 'ahead' : 'behind'}`,
        ),
  );
  const ticks = steps.flatMap(({ action }) => (action.kind === 'tick' ? action : []));
  const hasOnlyStretches =
    recording === undefined && ticks.length > 0 && ticks.every(({ ms }) => ms !== undefined);
  const unit = hasOnlyStretches ? 'times are in ms' : `a tick is ${tick} ms`;
  return [[`T is the start, and ${unit}`, ...off].join('; ')];
}

/**
 * Says which input each process starts with, naming only the fields that differ among the role's
 * inputs: `valve starts with spring=worn`.
 */
export function inputTexts(trace: Trace): readonly string[] {
  const owned = startInputs(trace).map(({ process, index, input }) => {
    const { inputs } = trace.model.processes.find(({ id }) => id === process)!;
    const parts = distinctParts(input, inputs.map(jsonData)).map(({ path, value }) => {
      const name = path.join('.') || 'input';
      return value === undefined ? `no ${name}` : `${name}=${valueText(value)}`;
    });
    return { id: process, text: parts.join(', ') || `inputs[${index}]` };
  });
  return sharedTexts(owned, 'starts with', 'start with');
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
 * Explains the fairness of a cycle: which further assumption would have ended it, or else why it is
 * fair.
 *
 * @param isBrief - Leaves out why the cycle is fair.
 * @returns One line, or none if the trace gives no reason.
 */
export function fairnessTexts({ fairBecause }: TraceCycle, isBrief = false): readonly string[] {
  const possible = fairBecause.find((reason) => reason.startsWith(notAssumed));
  if (possible !== undefined) {
    const what = possible.slice(notAssumed.length);
    return [`This was possible all along, but no fairness assumption requires it: ${what}`];
  }
  return isBrief || fairBecause.length === 0 ? [] : [`fair: ${fairBecause.join('; ')}`];
}

/** Consecutive steps that a text omits. */
export interface Omission {
  /** The index of the first omitted step. */
  readonly first: number;
  readonly count: number;
}

/** A list with more steps than this is shortened. */
const shownMax = 200;

/** The number of steps to keep at each end of a shortened list. */
const keptAtEnds = 30;

/**
 * Decides which steps of a long list to omit: the middle of those before the cycle, and the middle
 * of the cycle. Omits nothing from up to 200 steps.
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

/** A row of a chart or list: a single step, folded steps, or omitted steps. */
export type TracePart = Omission &
  (
    | { readonly kind: 'step' }
    | { readonly kind: 'omitted' }
    | { readonly kind: 'folded'; readonly text: string }
  );

/**
 * Divides a trace into the parts to print. Consecutive ticks are folded, too, and the middle of a
 * long trace is omitted.
 */
export function traceParts(
  steps: readonly TakenStep[],
  beforeCycle: number | undefined,
  folds: readonly Fold[],
): readonly TracePart[] {
  const parts: TracePart[] = [];
  const foldAt = new Map(folds.map((fold) => [fold.from - 1, fold]));
  const partAt = (first: number): TracePart => {
    const ticks = ticksFrom(steps, first, beforeCycle);
    const fold = foldAt.get(first);
    if (fold && fold.until - first > ticks)
      return { kind: 'folded', first, count: fold.until - first, text: fold.text };
    if (ticks > 1) return { kind: 'folded', first, count: ticks, text: `${grouped(ticks)} ticks` };
    return { kind: 'step', first, count: 1 };
  };
  for (let first = 0; first < steps.length;) {
    const part = partAt(first);
    parts.push(part);
    first += part.count;
  }
  const cycleStart = parts.findIndex(({ first }) => first === beforeCycle);
  const omissions = omissionsOf(parts.length, cycleStart < 0 ? undefined : cycleStart);
  // Applying the last omission first keeps the indices of the others valid.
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

/**
 * Counts the consecutive ticks from a step on. Stops at a tick in which a clock drifts, and at the
 * start of a cycle.
 */
function ticksFrom(
  steps: readonly TakenStep[],
  first: number,
  beforeCycle: number | undefined,
): number {
  let next = first;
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
 * @param folding - What decides which steps are folded, and the lines of a fold.
 */
export function stepLines(
  trace: Trace,
  options: TextOptions,
  linesOf: (step: TakenStep, index: number) => readonly string[],
  folding: {
    readonly reasons: Reasons;
    readonly linesOf: (text: string, index: number, count: number) => readonly string[];
  },
): readonly string[] {
  const steps = stepsOf(trace);
  return traceParts(steps, trace.cycle?.start, foldsOf(trace, folding.reasons)).flatMap((part) => {
    const { kind, first, count } = part;
    if (kind === 'omitted') return omissionLines(count, options).map(options.palette.dim);
    return part.kind === 'folded'
      ? folding.linesOf(part.text, first, count)
      : linesOf(steps[first]!, first);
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
