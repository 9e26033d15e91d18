import * as xstate from 'xstate';
import type { AnyStateMachine } from 'xstate';
import { afterInitializing } from '../../engine/xstate.ts';

/**
 * From now on, reports each machine while `createMachine` or `provide` makes it. For programs that own their XState.
 */
export function onNewMachines(listener: (machine: AnyStateMachine) => void): void {
  afterInitializing(xstate.StateNode, ({ parent, machine }) => {
    if (parent === undefined) listener(machine);
  });
}
