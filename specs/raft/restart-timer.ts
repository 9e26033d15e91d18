import { sharedEffect } from 'faultline';
import { raise } from 'xstate';

/**
 * An action that starts a timer of `after` again when it has fired. Unlike `reenter`, it leaves the
 * state's other timers running. It uses the name that XState gives the timer, so leaving the state
 * cancels the timer as usual.
 *
 * @param delay - The key in `after`.
 * @param stateId - The ID of the state: `'server.candidate'`.
 */
export function restartTimer(delay: string, stateId: string) {
  const id = `xstate.after.${delay}.${stateId}`;
  // oxlint-disable-next-line faultline/no-cast -- XState's types leave out the events of `after`.
  return sharedEffect<object>(raise({ type: id } as never, { id, delay: delay as never }));
}
