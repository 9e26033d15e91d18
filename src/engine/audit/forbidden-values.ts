import { processView } from '../system/chart-views.ts';
import type { Query, StateSlots } from '../system/state-slots.ts';
import type { ConstantValue } from '../verdict/verdict.ts';
import { isObject } from '../../protocol/records.ts';
import type { View } from '../../protocol/view.ts';
import { mayAssign } from './spelling.ts';

/**
 * Whether data is constant because an invariant demands it, as with `!context.revoked`. Such an invariant isn't vacuous:
 * a chart has code that changes the value, and that change alone would violate the invariant.
 *
 * Cost: two calls of the invariant, and one look at the chart's code.
 */
export function isChangeForbidden(
  stateSlots: StateSlots,
  property: string,
  { of, key, value }: ConstantValue,
): boolean {
  const other = raisedValue(value);
  if (key === null || other === undefined) return false;
  const owner = [...stateSlots.processes, ...stateSlots.monitors].find(
    ({ declaration }) => declaration.id === of,
  );
  if (owner === undefined || !mayAssign(owner.declaration.chart, key)) return false;
  const queries = stateSlots.queries.filter(({ name }) => name === property);
  return queries.every((query) => decidesAlone(query, { of, key, value: other }));
}

/** The value of a flag, a counter, an error or a list after a bad event. Undefined if the value is none of these. */
function raisedValue(value: unknown): unknown {
  if (typeof value === 'boolean') return !value;
  if (value === 0) return 1;
  if (value === null || value === undefined || value === '') return 'something';
  return Array.isArray(value) && value.length === 0 ? ['something'] : undefined;
}

/** Whether the changed value changes the answer, and the property reads nothing new, as `!committed || voted` would. */
function decidesAlone(query: Query, { of, key, value }: ConstantValue): boolean {
  const changed = <Chart extends { readonly id: string; readonly context: unknown }>(
    chart: Chart,
  ) => {
    const actual = chart.context;
    if (chart.id !== of || !isObject(actual)) return chart;
    // A proxy inspects its target after each read. For the actual context, that would count as a read of all its keys.
    const get = (_: object, name: string): unknown =>
      name === key ? value : Reflect.get(actual, name);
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
