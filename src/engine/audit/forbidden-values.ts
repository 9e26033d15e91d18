import { processView } from '../system/chart-views.ts';
import type { Query, StateSlots } from '../system/state-slots.ts';
import type { ConstantValue } from '../verdict/verdict.ts';
import { isObject } from '../../protocol/records.ts';
import type { View } from '../../protocol/view.ts';
import { mayChange } from './spelling.ts';

/**
 * Whether data is constant because an invariant demands it, as with `!context.revoked`. Such an
 * invariant isn't vacuous: each value is a boolean or a counter at 0, a chart has code that changes
 * it, and a change would violate the invariant.
 *
 * Cost: two calls of the invariant and one look at a chart's code, for each value.
 */
export function areChangesForbidden(
  stateSlots: StateSlots,
  property: string,
  constants: readonly ConstantValue[],
): boolean {
  if (!constants.every((one) => isChangeable(stateSlots, one))) return false;
  const raised = constants.map((one) => ({ ...one, value: one.value === 0 ? 1 : !one.value }));
  // Also try all changes together: `sent === received` rejects each change alone, but allows both.
  const trials = [...raised.map((one) => [one]), raised];
  const queries = stateSlots.queries.filter(({ name }) => name === property);
  return queries.every((query) => trials.every((changes) => changesAnswer(query, changes)));
}

/**
 * Whether a value is a boolean or is a counter at 0, and its chart has code that changes it. For
 * other values, there is no obvious change to try.
 */
function isChangeable(stateSlots: StateSlots, { of, key, value }: ConstantValue): boolean {
  if (key === null || (typeof value !== 'boolean' && value !== 0)) return false;
  const owner = [...stateSlots.processes, ...stateSlots.monitors].find(
    ({ declaration }) => declaration.id === of,
  );
  return owner !== undefined && mayChange(owner.declaration.chart, key, value);
}

/**
 * Whether changing these values changes a property's result, without making it read anything new,
 * as `!committed || voted` would.
 */
function changesAnswer(query: Query, changes: readonly ConstantValue[]): boolean {
  const changed = <Chart extends { readonly id: string; readonly context: unknown }>(
    chart: Chart,
  ) => {
    const actual = chart.context;
    const own = changes.filter(({ of }) => of === chart.id);
    if (own.length === 0 || !isObject(actual)) return chart;
    // Keep the proxy's target separate from the context. A proxy inspects its target after each
    // read, which would count as a read of all the context's keys.
    const get = (_: object, name: string): unknown =>
      own.find(({ key }) => key === name)?.value ?? Reflect.get(actual, name);
    const context = new Proxy({}, { get });
    return Object.create(chart, { context: { value: context } }) as Chart;
  };
  const withMonitors = (view: View) =>
    Object.create(view, {
      monitor: { value: (name: string) => changed(view.monitor(name)) },
    }) as View;
  const questions: string[] = [];
  try {
    const answer = query.repeatCall({
      processView: (seen, slot) => changed(processView(seen, slot)),
      wrap: withMonitors,
      ask: (asked) => void questions.push(asked.key),
    });
    return questions.every((one) => query.asked.has(one)) && answer !== query.repeatCall({});
  } catch {
    // The property expects another kind of value, so its answer is unknown.
    return false;
  }
}
