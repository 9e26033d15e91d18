import type { Model } from '../../protocol/model.ts';
import type { GraphView, CustomView } from '../../report/pictures/state-graph/merge-states.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import type { ProcessRecord } from '../../engine/system/state-record.ts';
import { budgetsOf } from '../../traces/files/link.ts';
import type { GraphState } from '../../traces/simulation/state-graph.ts';
import { failuresOf } from './faults.ts';

/** A way to group or color states. */
export interface StateGrouping<What> {
  readonly id: string;
  readonly says: string;
  readonly what: What;
}

/**
 * The ways to group the states of a model. Undefined stands for the first one that is small enough.
 *
 * @param here - The processes in some state. Their numeric values, such as terms, can be used for
 *   grouping.
 */
export function groupingsOf(
  model: Model,
  here: readonly ProcessRecord[],
): readonly StateGrouping<GraphView | undefined>[] {
  const roles = [...new Set(model.processes.map(({ role }) => role))];
  const ids = model.processes.map(({ id }) => id);
  const named = [...new Set([...(roles.length > 1 ? roles : []), ...ids])];
  const own = ownViews(model).map(({ id, says, what }) => ({ id, says, what: asView(says, what) }));
  return [
    { id: 'auto', says: 'automatic', what: undefined },
    { id: 'all', says: 'nothing: show every state', what: 'all' },
    { id: 'charts', says: 'chart states', what: 'charts' },
    { id: 'counts', says: 'states per role', what: 'counts' },
    ...named.map((name) => ({ id: `of ${name}`, says: `${name} only`, what: [name] })),
    ...numbersIn(here).map((name) => ({
      id: `value ${name}`,
      says: `same ${name}`,
      what: asView(name, (state) => numbersText(state, name)),
    })),
    ...own,
  ];
}

/** The names of the numeric context values. */
function numbersIn(here: readonly ProcessRecord[]): readonly string[] {
  const names = here.flatMap(({ context }) =>
    Object.keys(context).filter((name) => typeof context[name] === 'number'),
  );
  return [...new Set(names)];
}

function numbersText({ record }: GraphState, name: string): string {
  const texts = record.processes.flatMap(({ id, context }) => {
    return Object.hasOwn(context, name) ? [`${id}: ${name}=${JSON.stringify(context[name])}`] : [];
  });
  return texts.join(', ');
}

/** The ways to color states. */
export function coloringsOf(
  model: Model,
  here: readonly ProcessRecord[],
): readonly StateGrouping<(state: GraphState) => string>[] {
  const charts = here.map(({ id }, place) => ({
    id: `of ${id}`,
    says: `what ${id} does`,
    what: ({ record }: GraphState) => `${id}: ${stateText(record.processes[place]?.state ?? null)}`,
  }));
  const values = here.flatMap(({ id, context }, place) =>
    Object.keys(context)
      .filter((key) => typeof context[key] === 'number')
      .map((key) => ({
        id: `value ${id}.${key}`,
        says: `${key} of ${id}`,
        what: ({ record }: GraphState) =>
          `${id}: ${key}=${JSON.stringify(record.processes[place]?.context[key]) ?? 'nothing'}`,
      })),
  );
  return [...ownViews(model), ...charts, ...values];
}

function ownViews(model: Model): readonly StateGrouping<(state: GraphState) => string>[] {
  const properties = {
    id: 'properties',
    says: 'violated properties',
    what: ({ violates = [] }: GraphState) =>
      violates.length === 0 ? 'no violations' : `violates ${violates.join(', ')}`,
  };
  const failures = {
    id: 'failures',
    says: 'failures so far',
    what: (state: GraphState) => failuresText(model, state),
  };
  const canFail = Object.keys(budgetsOf(model)).length > 0;
  return canFail ? [properties, failures] : [properties];
}

function failuresText(model: Model, { faults }: GraphState): string {
  if (faults === undefined) return 'no failures';
  const used = failuresOf(model, faults).filter((failure) => failure.used > 0);
  return used.length === 0
    ? 'no failures'
    : used.map(({ title, used: count }) => `${title.toLowerCase()} ×${count}`).join(', ');
}

function asView(says: string, textOf: (state: GraphState) => string): CustomView {
  return {
    same: `it is the same ${says}`,
    keyOf: textOf,
    linesOf: (state) => textOf(state).split(', '),
  };
}
