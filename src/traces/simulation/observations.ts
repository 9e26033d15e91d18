import { recorderChart } from '../../protocol/observer.ts';
import { areInConflict, type PairRule } from '../../protocol/pairwise.ts';
import { isSameData } from '../../protocol/plain-data.ts';
import { strictPolicy } from '../../protocol/policy.ts';
import { Reference } from '../../engine/reference/reference.ts';
import type { ReferenceState } from '../../engine/reference/reference-state.ts';
import { matchesType } from '../../engine/statechart/chart.ts';
import type { EventData } from '../../engine/system/action.ts';
import type { Trace } from '../../engine/verdict/trace.ts';

/** An observation in a trace. */
export interface StepObservation {
  /** The number of the step. It is 0 for the initial state. */
  readonly step: number;
  readonly event: EventData;
  /** If the observation violates a property of pairs, the step of the one that it conflicts with. */
  readonly conflictsWith?: number;
}

/** Marks the first two observations that violate a property of pairs. */
export function withConflict(
  observations: readonly StepObservation[],
  rule: PairRule,
): readonly StepObservation[] {
  for (const [at, later] of observations.entries()) {
    const first = observations
      .slice(0, at)
      .findIndex(({ event }) => areInConflict(rule, event, later.event));
    if (first < 0) continue;
    const earlier = observations[first]!;
    return observations
      .with(first, { ...earlier, conflictsWith: later.step })
      .with(at, { ...later, conflictsWith: earlier.step });
  }
  return observations;
}

/**
 * The observations along a trace, in order.
 *
 * @param types - The types to list, which may have wildcards. A monitor of the model must handle
 *   each of them.
 *
 * Cost: one replay of the trace.
 */
export function observationsIn(trace: Trace, types: readonly string[]): Iterable<StepObservation> {
  if (trace.recording === undefined) return replayedObservations(trace, types);
  return trace.recording.states.flatMap(({ observations }, step) =>
    observations
      .filter((event) => types.some((type) => matchesType(type, event.type)))
      .map((event) => ({ step, event })),
  );
}

/**
 * A trace of charts has no observations, so it is replayed with one more monitor, which lists them.
 */
function* replayedObservations({ model, initial, start, steps }: Trace, types: readonly string[]) {
  const recorder = {
    id: ' recorder',
    chart: recorderChart(types),
    input: undefined,
    policy: strictPolicy(),
  };
  const reference = new Reference({ ...model, monitors: [...model.monitors, recorder] });
  // The extra monitor distinguishes more orders of the first steps, which can renumber the initial
  // states. So find the initial state by its data, not by its index.
  const isStart = (candidate: ReferenceState) => {
    const { processes, monitors = [] } = reference.record(candidate);
    return isSameData([processes, monitors.slice(0, -1)], [start.processes, start.monitors]);
  };
  let state =
    initial < model.starts.length ? reference.start(initial) : reference.starts().find(isStart);
  let count = 0;
  for (let step = 0; state !== undefined; step += 1) {
    const { list } = state.monitors.at(-1)!.snapshot.context as { list: EventData[] };
    for (const event of list.slice(count)) yield { step, event };
    count = list.length;
    const action = steps[step]?.action;
    state = action && reference.apply(state, action);
  }
}
