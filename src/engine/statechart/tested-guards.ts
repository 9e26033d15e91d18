/** Finds out which guards a step tests, and with which results. */
import * as xstate from 'xstate';
import type { AnyStateMachine, AnyTransitionDefinition, EventObject } from 'xstate';
import { memoize } from '../../base/maps.ts';
import { partsOf } from './parts.ts';

/** A guard that a step has tested. */
export interface TestedGuard {
  /** The position of the guard's transition, such as `prepared.on.commit[1]`. */
  readonly transition: string;
  readonly isTrue: boolean;
  /**
   * Whether the step's actions may have run before the test, as for an `always` or a raised event.
   */
  readonly isLater: boolean;
}

/** What a guard reads. */
interface GuardInput {
  readonly context: unknown;
  readonly event: EventObject;
}

/** XState calls the `check` of a built-in guard, and passes the guard itself along. */
interface BuiltInGuard {
  readonly check: (snapshot: unknown, input: GuardInput, guard: BuiltInGuard) => boolean;
}

/**
 * Lists the guards of transitions that a step tests, in order and without repetitions.
 *
 * @param machine - A copy of the author's chart. Its guards are replaced while the step runs.
 * @param start - The context before the step, and its event.
 * @param compute - Computes the step. It isn't called if the chart has no guards.
 */
export function guardsTestedBy(
  machine: AnyStateMachine,
  start: GuardInput,
  compute: () => void,
): readonly TestedGuard[] {
  const guarded = guardedTransitions(machine);
  if (guarded.length === 0) return [];
  const tested = new Map<string, TestedGuard>();
  for (const { name, transition, builtIn } of guarded) {
    const check: BuiltInGuard['check'] = (snapshot, input) => {
      const isTrue = builtIn.check(snapshot, input, builtIn);
      const isLater =
        transition.eventType === '' ||
        input.event.type !== start.event.type ||
        input.context !== start.context;
      tested.set(`${isTrue} ${isLater} ${name}`, { transition: name, isTrue, isLater });
      return isTrue;
    };
    setGuard(
      transition,
      Object.assign(() => false, { check }),
    );
  }
  try {
    compute();
  } finally {
    for (const { transition, guard } of guarded) setGuard(transition, guard);
  }
  return [...tested.values()];
}

const guardedTransitions = memoize((machine: AnyStateMachine) =>
  partsOf(machine).flatMap(({ name, transition }) => {
    if (transition?.guard === undefined) return [];
    const { guard } = transition;
    // Inside `and`, XState resolves the name and the parameters of the guard.
    const builtIn = xstate.and([guard as never]) as unknown as BuiltInGuard;
    return [{ name, transition, guard, builtIn }];
  }),
);

function setGuard(transition: AnyTransitionDefinition, guard: unknown): void {
  Reflect.set(transition, 'guard', guard);
}
