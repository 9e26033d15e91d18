import { stepperOf } from '../statechart/chart-stepper.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import { WritableCopies } from '../statechart/repeated-step.ts';
import type { Trigger } from '../statechart/trigger.ts';
import type { MonitorTable } from '../system/monitor-table.ts';
import type { ProcessTable } from '../system/process-table.ts';
import { Recorder, type KeyPath } from './recorder.ts';

/** The states and steps of a process or a monitor. */
export type ChartTable = ProcessTable | MonitorTable;

/** A call of the user's code in one state of a chart. */
export interface KnownCall {
  /** The index of the state in the table's `states`. */
  readonly state: number;
  /** The cause of the step. Undefined for a call of the role's function `stimuli`. */
  readonly trigger: Trigger | undefined;
}

/**
 * Each distinct call of a chart's code that a search or a walk has made: its steps, including those
 * on ignored events, and the calls of the function `stimuli`. The calls of a property come from
 * `Query.knownCalls`.
 *
 * Cost: one look at each step. There are far fewer of them than states of the protocol.
 */
export function* knownCalls(table: ChartTable): Generator<KnownCall> {
  const { states, steps, declaration } = table;
  const choosesStimuli = 'role' in declaration && declaration.chooseStimuli !== undefined;
  for (let state = 0; state < states.count; state += 1) {
    if (choosesStimuli && steps.hasStimuli(state)) yield { state, trigger: undefined };
    for (const trigger of steps.knownTriggers(state)) yield { state, trigger };
  }
}

/**
 * Passes data to a function through proxies, and collects the keys that the function reads but that
 * don't exist.
 */
export class MissedKeys extends WritableCopies {
  /**
   * The distinct paths of the missing keys. Each begins with the name of an argument, and ends with
   * the missing key.
   */
  readonly paths = new Set<KeyPath>();
  readonly #roots: readonly string[] | undefined;
  readonly #recorder = new Recorder(({ path }) => this.paths.add(path), { onlyMisses: true });

  /** @param roots - The arguments to record, such as `event`. Default: all. */
  constructor(roots?: readonly string[]) {
    super();
    this.#roots = roots;
  }

  override read<Values extends Readonly<Record<string, unknown>>>(values: Values): Values {
    const watched: Record<string, unknown> = { ...values };
    for (const root of this.#roots ?? Object.keys(values)) {
      if (root in values) watched[root] = this.#recorder.watch(root, values[root]);
    }
    return watched as Values;
  }
}

/** Repeats a step on data that records reads. Undefined if the step throws an error. */
export type RepeatStep = (
  from: LocalState,
  trigger: Trigger,
  missed: MissedKeys,
) => LocalStep | undefined;

/**
 * Returns a function that repeats the steps of a chart. It uses its own stepper, because the
 * search's stepper must never cache states that contain recording proxies.
 */
export function repeaterOf({ declaration }: ChartTable): RepeatStep {
  const stepper = stepperOf(declaration.chart);
  const own = 'role' in declaration ? stepper.as(declaration.id, declaration) : stepper;
  return (from, trigger, missed) => own.onCopies(from, trigger, missed);
}

/**
 * Repeats a call on data that records reads. The same call succeeded in the search, so an error is
 * caused by the recording proxies, and is ignored.
 */
export function callAgain(call: () => unknown): void {
  try {
    call();
  } catch {
    // The reads before the error still count.
  }
}
