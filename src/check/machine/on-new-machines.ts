import * as xstate from 'xstate';
import type { AnyStateMachine } from 'xstate';
import { afterInitializing } from '../../engine/xstate.ts';

/**
 * From now on, reports each machine while `createMachine` or `provide` makes it. This patches
 * XState, so it is only for programs that don't share their XState with other code.
 */
export function onNewMachines(listener: (machine: AnyStateMachine) => void): void {
  afterInitializing(xstate.StateNode, ({ parent, machine }) => {
    if (parent === undefined) listener(machine);
  });
}
