import {
  budgetOf,
  faultCounts,
  faultKinds,
  limitOf,
  type FaultKind,
} from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { jsonData } from '../../protocol/plain-data.ts';
import type { FaultCounts } from '../../protocol/view.ts';
import { faultOf } from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import {
  itfValue,
  networkVariables,
  traceToJson,
  type AboutTrace,
  type ItfAbout,
  type ItfState,
  type ItfTrace,
} from './trace-file.ts';
import type { Trace } from '../../engine/verdict/trace.ts';

/**
 * Converts a trace to the Informal Trace Format, which the trace viewers of Apalache and Quint
 * read. The result is a plain object, ready for `JSON.stringify`.
 *
 * Each process is a variable. `messages` are those in flight, and `faults` counts the faults with a
 * budget. Some models also have `due`, `monitors` and `partition`. The `#meta` field of a state
 * contains the step that led to it. A trace with a cycle has `loop`: the index of the state that
 * follows the last one.
 *
 * @param about - The spec, and the property that the trace violates or witnesses.
 *
 * Source: Konnov, "ADR-015: Informal Trace Format in JSON", Apalache, 2021.
 */
export function traceItf(trace: Trace, about: AboutTrace): ItfTrace {
  const { start: _start, steps: _steps, ...file } = traceToJson(trace, about);
  const { start, steps, cycle, model } = trace;
  const counts = countsAlong(trace);
  const states = [start, ...steps.map(({ state }) => state)].map((state, index): ItfState => ({
    '#meta': metaOf(trace, index),
    ...variablesOf(model, state, counts[index] as FaultCounts),
  }));
  return {
    '#meta': {
      format: 'ITF',
      'format-description': 'https://apalache-mc.org/docs/adr/015adr-trace.html',
      source: about.spec,
      description: about.property?.says ?? 'leads to an error in the spec',
      faultline: file satisfies ItfAbout,
    },
    vars: Object.keys(states[0] as object).filter((name) => name !== '#meta'),
    states,
    // The last state equals the first one of the cycle, so the loop continues with the next.
    ...(cycle !== undefined && { loop: Math.min(cycle.start + 1, steps.length) }),
  };
}

function metaOf({ steps }: Trace, index: number): Readonly<Record<string, unknown>> {
  const step = steps[index - 1];
  return step === undefined
    ? { index }
    : { index, label: step.label, action: jsonData(step.action) };
}

function variablesOf(
  model: Model,
  { processes, messages, now, due, monitors, partition = '' }: StateRecord,
  faults: FaultCounts,
): ItfState {
  const names = networkVariables(processes.map(({ id }) => id));
  return {
    ...Object.fromEntries(processes.map(({ id, ...rest }) => [id, itfValue(rest)])),
    [names.messages]: itfValue(messages),
    [names.faults]: itfValue(faults),
    ...(now !== undefined && { [names.now]: itfValue(now) }),
    ...(due !== undefined && { [names.due]: itfValue(due) }),
    ...(monitors !== undefined && { [names.monitors]: itfValue(monitors) }),
    ...(model.faults.partition !== undefined && { [names.partition]: partition }),
  };
}

/** For each state, the number of faults so far of each kind with a budget, as in `view.faults`. */
function countsAlong({ model, steps }: Trace): readonly FaultCounts[] {
  const isCounted = (kind: FaultKind): boolean => {
    const budget = budgetOf(model, kind);
    return limitOf(budget) < Infinity || budget?.maxEach !== undefined;
  };
  let counts = faultCounts(() => 0);
  const along = [counts];
  for (const { action } of steps) {
    const kind = faultOf(action);
    if (kind !== undefined && isCounted(kind)) {
      const { counter } = faultKinds[kind];
      counts = { ...counts, [counter]: counts[counter] + 1 };
    }
    along.push(counts);
  }
  return along;
}
