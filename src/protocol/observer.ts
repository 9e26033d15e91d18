import type { AnyStateMachine, EventObject } from 'xstate';
import * as xstate from 'xstate';
import { FaultlineError } from '../base/errors.ts';
import type { HistoryRules } from './linearizable.ts';

/**
 * For each type of observation, a function that returns what changes in the memory, or `false` if
 * this must never be observed.
 *
 * Declare the type of each function's second parameter, as in
 * `(memory, { from }: Received<Elected>) => …`.
 */
export type Rules<Memory> = Readonly<
  Record<string, (memory: Memory, observation: never) => Partial<Memory> | false>
>;

/**
 * Makes a chart for a monitor from plain functions. Each function gets the monitor's memory and an
 * observed event, and returns a change to the memory, or `false` for a violation.
 *
 * @param memory - What it remembers at the start: its context.
 * @param rules - A handler for each type of observation. Other types are ignored.
 * @param states - The names of its two states: before and after a violation.
 *
 * @example
 * const elections = observer<{ readonly leaders: Readonly<Record<number, string>> }>(
 *   { leaders: {} },
 *   {
 *     elected: ({ leaders }, { term, from }: Received<{ type: 'elected'; term: number }>) =>
 *       (leaders[term] ?? from) === from && { leaders: { ...leaders, [term]: from } },
 *   },
 * );
 * const monitors = { electionSafety: monitor('a term has one leader at most', elections) };
 */
export function observer<Memory extends object>(
  memory: Memory,
  rules: Rules<Memory>,
  [holds, broken]: readonly [string, string] = ['watching', 'violated'],
): AnyStateMachine {
  const judge = (known: Memory, event: EventObject, key: string) =>
    checkedChange(event, rules[key]!(known, event as never));
  const chart = xstate
    .setup({
      types: { context: {} as Memory, events: {} as EventObject, tags: {} as 'violation' },
      guards: {
        isAllowed: ({ context, event }, key: string) => judge(context, event, key) !== false,
      },
      actions: {
        remember: xstate.assign(
          ({ context, event }, key: string) =>
            (judge(context, event, key) ?? {}) as Partial<Memory>,
        ),
      },
    })
    .createMachine({
      id: 'observer',
      context: memory,
      initial: holds,
      states: {
        [holds]: {
          on: Object.fromEntries(
            // A key can be a wildcard, so it may differ from the type of the event.
            Object.keys(rules).map((key) => [
              key,
              [
                {
                  guard: { type: 'isAllowed', params: key },
                  actions: { type: 'remember', params: key },
                },
                { target: broken },
              ],
            ]),
          ),
        },
        [broken]: { tags: 'violation' },
      },
    });
  monitorRules.set(chart.config, { kind: 'observer', rules: rules as Rules<unknown> });
  return chart;
}

/** The author's functions in a chart made by {@link observer} or `linearizable`. @internal */
export type MonitorRules =
  { readonly kind: 'observer'; readonly rules: Rules<unknown> } | HistoryRules;

/** The rules of each chart made by `observer` or `linearizable`, by its configuration. @internal */
export const monitorRules = new WeakMap<object, MonitorRules>();

/**
 * Returns the result of a handler.
 *
 * @throws FaultlineError `FL107` for a result that may stand for `false`, as in `count && { … }`.
 * @internal
 */
export function checkedChange<Change>({ type }: EventObject, change: Change): Change {
  const isFalsy = change === null || change === 0 || change === '' || Number.isNaN(change);
  if (!isFalsy && !(change instanceof Promise)) return change;
  throw new FaultlineError(
    'FL107',
    `The handler of an observer for "${type}" returns ${isFalsy ? JSON.stringify(change) : 'a promise'}, which is not a valid result.`,
    'return the changed fields of the memory, {} if nothing changes, or false for a violation.',
  );
}

/**
 * A chart for a monitor that lists the observations of these types, in `context.list`. @internal
 */
export function recorderChart(types: readonly string[]): AnyStateMachine {
  const actions = xstate.assign(({ context, event }) => ({
    list: [...(context.list as EventObject[]), event],
  }));
  return xstate.createMachine({
    context: { list: [] },
    on: Object.fromEntries(types.map((type) => [type, { actions }])),
  });
}
