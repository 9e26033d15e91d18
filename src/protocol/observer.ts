import type { AnyStateMachine, EventObject } from 'xstate';
import * as xstate from 'xstate';

/**
 * For each type of observation, a function that returns what changes in the memory, or `false` if this must never be
 * observed.
 *
 * Declare the type of each function's second parameter, as in `(memory, { from }: Received<Elected>) => …`.
 */
export type Rules<Memory> = Readonly<
  Record<string, (memory: Memory, observation: never) => Partial<Memory> | false>
>;

/**
 * A chart for a monitor that remembers something of what processes observe, and judges each observation by it.
 *
 * @param memory - What it remembers at the start: its context.
 * @param rules - What it does with each observation. Others are ignored.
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
  const judge = (known: Memory, event: EventObject) => rules[event.type]?.(known, event as never);
  return xstate
    .setup({
      types: { context: {} as Memory, events: {} as EventObject, tags: {} as 'violation' },
      guards: { isAllowed: ({ context, event }) => judge(context, event) !== false },
      actions: {
        remember: xstate.assign(
          ({ context, event }) => (judge(context, event) ?? {}) as Partial<Memory>,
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
            Object.keys(rules).map((type) => [
              type,
              [{ guard: 'isAllowed', actions: 'remember' }, { target: broken }],
            ]),
          ),
        },
        [broken]: { tags: 'violation' },
      },
    });
}
