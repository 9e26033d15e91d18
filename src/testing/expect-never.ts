import type { AnyStateMachine } from 'xstate';
import type { MachineNotes } from '../protocol/machine.ts';
import { propertiesFor } from '../protocol/property.ts';
import type { ProcessView } from '../protocol/view.ts';
import { traceHtml } from '../report/network/network-player.ts';
import { unnamed } from '../engine/statechart/chart.ts';
import { protocolOfMachine } from '../machine/protocol-of-machine.ts';
import { checkSync, type CheckOptions, type CheckResult } from '../check/check.ts';
import { machineEventText } from '../machine/finding-context.ts';
import { shareText } from './share-text.ts';

/** What to assume about a machine, and how many of its states to try. */
export interface NeverOptions extends Omit<MachineNotes, 'name'>, Pick<CheckOptions, 'statesMax'> {}

/**
 * Fails the test if an XState machine can get into a state that it must never reach. The message has a shortest list of
 * events that lead there.
 *
 * It tries every event in every state, with the payloads that `faultline check` makes up, unless you declare some. If the
 * machine has too many states, it tries every list of events up to a length: see `ending` in the result.
 *
 * @param machine - A machine made by XState's `createMachine`. No protocol is needed.
 * @param isWrong - Whether a state is one of those. It must depend on nothing but the state.
 * @returns The result of the check, for more assertions.
 * @throws Error if the machine gets there, or if a part of it can't be explored; FaultlineError like `checkSync`.
 *
 * @example
 * const cart = createMachine({
 *   context: { items: 0 },
 *   on: {
 *     add: {
 *       guard: ({ context }) => context.items < 3,
 *       actions: assign({ items: ({ context }) => context.items + 1 }),
 *     },
 *   },
 * });
 * it('never holds more than three items', () => {
 *   expectNever(cart, ({ context }) => context.items > 3);
 * });
 */
export function expectNever<Machine extends AnyStateMachine>(
  machine: Machine,
  isWrong: (state: ProcessView<Machine>) => boolean,
  { statesMax, ...notes }: NeverOptions = {},
): CheckResult {
  const protocol = protocolOfMachine(machine, notes);
  const { invariant } = propertiesFor();
  const never = invariant(
    'the machine never gets there',
    ({ processes }) => !isWrong(processes[0] as unknown as ProcessView<Machine>),
  );
  const result = checkSync({ ...protocol, properties: { never } }, { statesMax });
  const name = machine.id === unnamed ? 'The machine' : `The machine "${machine.id}"`;
  const property = result.properties[0]!;
  const { trace } = property;
  if (trace !== undefined) {
    const events = trace.steps.map(({ action }) => machineEventText(action));
    const way =
      events.length === 0
        ? 'It starts there.'
        : `These events lead there:\n  ${events.join(' → ')}`;
    const page = () => traceHtml(trace, { spec: protocol.id, property });
    throw failure(`${name} gets into such a state. ${way}\n${shareText(protocol.id, page)}`);
  }
  const open = result.machine?.findings.find(({ kind }) => kind === 'notExplored');
  if (open === undefined) return result;
  const { names, state, detail, fix } = open;
  throw failure(
    `${name} may get into such a state: ${names.join()} in ${state} was not explored, because it ${detail}.\nFix: ${fix}`,
  );
}

function failure(message: string): Error {
  const error = new Error(message);
  Error.captureStackTrace(error, expectNever);
  return error;
}
