import type { Model } from '../../protocol/model.ts';
import type { OutlineArrow } from '../../engine/statechart/chart-outline.ts';
import { readGuard, type GuardPart, type GuardReading } from '../../engine/audit/guard-reading.ts';
import { fittedValueText, valueText } from '../../report/value-text.ts';
import { statePaths, type ChartNow } from '../../traces/simulation/chart-now.ts';
import type { Step } from '../../traces/simulation/step.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import type { Enabled } from '../../traces/simulation/stepper.ts';
import { ticksText } from '../../report/step-words.ts';

/** A transition from an active state that no enabled action takes. */
export interface ClosedArrow {
  readonly process: string;
  readonly arrow: OutlineArrow;
  /** The reason, as a phrase. */
  readonly why: string;
}

/** The facts needed to explain why a transition is not possible. */
export interface GuardSurroundings {
  readonly model: Model;
  readonly record: StateRecord;
  readonly enabled: readonly Enabled[];
  /** The stimuli that each process accepts, by the id of the process. */
  readonly stimuli: ReadonlyMap<string, readonly string[]>;
  /** The ids of the processes whose stimuli depend on their local state. */
  readonly choosers: readonly string[];
  /** The result of a transition's guard with the values it read; undefined without a guard. */
  readonly guardOf: (process: string, arrow: OutlineArrow) => ShownGuard | undefined;
}

/** Collects what explains why transitions are not possible after a step. */
export function guardSurroundings({ model, state, enabled }: Step): GuardSurroundings {
  const { processes } = model;
  const around: GuardSurroundings = {
    model,
    record: state,
    enabled,
    stimuli: new Map(processes.map(({ id, stimuli }) => [id, stimuli.map(({ type }) => type)])),
    choosers: processes.flatMap(({ id, chooseStimuli }) => (chooseStimuli ? id : [])),
    guardOf: (id, arrow) => {
      const reading = guardNow(model, id, arrow, around);
      if (reading === undefined) return undefined;
      return { is: reading.is, text: guardWords(arrow.guard ?? '', reading) };
    },
  };
  return around;
}

/** The current result of a guard. */
export interface ShownGuard {
  /** Undefined if the guard depends on an event that is not there. */
  readonly is: boolean | undefined;
  readonly text: string;
}

/** Whether a transition starts in an active state and no enabled action takes it. */
function isClosed({ active, ways }: ChartNow, { source, name }: OutlineArrow): boolean {
  return active.has(source) && !ways.has(name);
}

/** The transitions of a process that are not possible now. */
export function closedArrows(chart: ChartNow, around: GuardSurroundings): readonly ClosedArrow[] {
  const { id, outline } = chart;
  if (!chart.isUp) return [];
  return outline.arrows
    .filter((arrow) => isClosed(chart, arrow))
    .map((arrow) => ({ process: id, arrow, why: whyNot(chart, arrow, around) }));
}

function whyNot(chart: ChartNow, arrow: OutlineArrow, around: GuardSurroundings): string {
  const process = around.record.processes.find(({ id }) => id === chart.id);
  if (process?.paused === true) return `${chart.id} is frozen`;
  switch (arrow.kind) {
    case 'event':
      return whyNoEvent(chart, arrow, around);
    case 'after':
      return whyNoTimeout(chart, arrow, around);
    case 'always':
    case 'done':
      return arrow.guard === null
        ? 'it is taken automatically'
        : guardIsFalse(arrow, chart, around);
  }
}

function whyNoEvent(chart: ChartNow, arrow: OutlineArrow, around: GuardSurroundings): string {
  const { id } = chart;
  const { trigger } = arrow;
  const comes = around.enabled.some(
    ({ action }) =>
      (action.kind === 'deliver' && action.process === id && action.message.type === trigger) ||
      (action.kind === 'stimulus' && action.process === id && action.event.type === trigger),
  );
  if (comes) return rivalTakes(arrow, chart, around);
  if ((around.stimuli.get(id) ?? []).includes(trigger)) {
    return arrow.guard === null
      ? `the environment cannot send ${trigger} now`
      : guardIsFalse(arrow, chart, around);
  }
  const isSent = around.record.messages.some(({ to, type }) => to === id && type === trigger);
  if (isSent) return `${trigger} is in flight, but cannot be delivered now`;
  const noChoice = around.choosers.includes(id) ? ', and the environment cannot send one now' : '';
  return `no ${trigger} is in flight to ${id}${noChoice}`;
}

function whyNoTimeout(chart: ChartNow, arrow: OutlineArrow, around: GuardSurroundings): string {
  const { id } = chart;
  const { trigger } = arrow;
  const fires = around.enabled.some(
    ({ action }) => action.kind === 'timeout' && action.process === id && action.timer === trigger,
  );
  if (fires) return rivalTakes(arrow, chart, around);
  const process = around.record.processes.find((one) => one.id === id);
  if (process?.timers.includes(trigger) !== true) return `the timer ${trigger} is not running`;
  const left = process.ticks?.[trigger];
  return left === undefined || left === 0
    ? `the timer ${trigger} may not fire while the one it waits for can still answer`
    : `the timer ${trigger} fires in ${ticksText(left, around.model)}`;
}

/**
 * Explains why a transition isn't taken although its event can arrive: another transition takes the
 * event.
 */
function rivalTakes(arrow: OutlineArrow, chart: ChartNow, around: GuardSurroundings): string {
  if (arrow.guard === null) return 'an earlier transition has priority';
  return guardIsFalse(arrow, chart, around);
}

function guardIsFalse(arrow: OutlineArrow, { id }: ChartNow, around: GuardSurroundings): string {
  const said = around.guardOf(id, arrow);
  if (said?.is === false) return said.text;
  if (said?.is === true) return `${said.text}; an earlier transition has priority`;
  return `the guard [${arrow.guard}] is false, or an earlier transition has priority`;
}

/** Evaluates the guard of a transition; undefined without a guard or while the process is down. */
export function guardNow(
  { processes }: Model,
  id: string,
  arrow: OutlineArrow,
  around: GuardSurroundings,
): GuardReading | undefined {
  const index = processes.findIndex((one) => one.id === id);
  const declared = processes[index];
  const process = around.record.processes[index];
  if (declared === undefined || process?.alive !== true || arrow.guard === null) return undefined;
  const { context, state: value } = process;
  return readGuard(declared.chart, arrow.name, {
    context,
    value,
    event: eventFor(id, arrow, around),
  });
}

/** Describes the result of a guard and the values it read. */
export function guardWords(guard: string, { is, parts }: GuardReading): string {
  const truth = is === undefined ? 'depends on the event' : is ? 'is true' : 'is false';
  // If a guard of several conditions is false, name only the conditions that are false.
  const told = is === false && parts.length > 1 ? parts.filter((part) => part.is === false) : parts;
  const reads = (told.length === 0 ? parts : told).map(partWords).filter((text) => text !== '');
  return `[${guard}] ${truth}${reads.length === 0 ? '' : `: ${reads.join('; ')}`}`;

  function partWords({ text, is: own, reads: read }: GuardPart): string {
    const values = read.map(
      ({ path, value }) =>
        `${path.replace(/^context\./, '')} = ${fittedValueText(valueText(value), valueWidth, '…')}`,
    );
    if (parts.length === 1) return values.join(', ');
    const sign = own === undefined ? '?' : own ? '✓' : '✗';
    return `${sign} ${text}${values.length === 0 ? '' : ` (${values.join(', ')})`}`;
  }
}

/** The maximum width, in characters, at which a value that a guard read is shown. */
const valueWidth = 60;

/** The event that triggers a transition, if it is possible now or in flight. */
function eventFor(id: string, { kind, trigger }: OutlineArrow, around: GuardSurroundings) {
  if (kind !== 'event') return undefined;
  for (const { action } of around.enabled) {
    if (action.kind === 'stimulus' && action.process === id && action.event.type === trigger) {
      return action.event;
    }
  }
  const message = around.record.messages.find(({ to, type }) => to === id && type === trigger);
  return message && { ...message };
}

/**
 * The steps of the branch that enter a state of a chart; 0 if it is active initially.
 *
 * @param path - The path of the state, such as `working.waiting`.
 */
export function stepsEntering(
  branch: readonly Step[],
  { id, path }: { readonly id: string; readonly path: string },
): readonly number[] {
  const isIn = ({ state }: Step) => {
    const process = state.processes.find((one) => one.id === id);
    return process?.alive === true && statePaths(process.state).includes(path);
  };
  return branch.flatMap((step) => {
    if (!isIn(step)) return [];
    if (step.before === undefined || !isIn(step.before)) return step.depth;
    const isAgain = step.parts.some(
      ({ process, kind, name }) => process === id && kind === 'state' && name === path,
    );
    return isAgain ? step.depth : [];
  });
}
