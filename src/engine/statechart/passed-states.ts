import type { AnyMachineSnapshot, AnyStateMachine, AnyStateNode, StateValue } from 'xstate';
import { canBeTogether, inMachine } from './chart.ts';
import { localState, type LocalState } from './local-state.ts';
import type { LocalStep } from './local-step.ts';
import { placesIn } from '../xstate.ts';
import { strictPolicy } from '../../protocol/policy.ts';

/**
 * The states that a monitor is in during a step, and its result last. There are several if an
 * `always` or a `raise` leaves a state at once. All have the context of the result.
 *
 * @param from - Undefined for a start.
 */
export function passedStates(
  from: LocalState | undefined,
  { next, visited }: LocalStep,
): readonly LocalState[] {
  // Leave out the states and transitions of the monitor's child actors.
  const parts = visited.filter(({ node }) => node.machine.config === next.snapshot.machine.config);
  const machine = parts[0]?.node.machine as AnyStateMachine | undefined;
  if (machine === undefined) return [next];
  let active = from === undefined ? [] : placesIn(inMachine(from.snapshot, machine)).active;
  const passed: LocalState[] = [];
  for (const [at, { kind, node }] of parts.entries()) {
    if (kind !== 'state') continue;
    active = [...active.filter((other) => canBeTogether(other, node)), node];
    // XState takes all transitions of a microstep before it enters a state.
    if (parts[at + 1]?.kind !== 'transition') continue;
    const value = valueIn(machine.root as AnyStateNode, active);
    const snapshot = machine.resolveState({ value, context: next.snapshot.context as unknown });
    const run = { chart: machine, policy: strictPolicy() };
    passed.push(localState(next.values, run, snapshot as AnyMachineSnapshot, []));
  }
  return [...passed, next];
}

function valueIn(parent: AnyStateNode, active: readonly AnyStateNode[]): StateValue {
  const children = active.filter((node) => node.parent === parent);
  return Object.fromEntries(children.map((node) => [node.key, valueIn(node, active)]));
}
