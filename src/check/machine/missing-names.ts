import * as xstate from 'xstate';
import type { AnyActorLogic, AnyStateMachine, AnyStateNode } from 'xstate';
import { actorEvents, isMachine } from '../../engine/xstate.ts';
import { missingNames, nodesOf, type MissingName } from '../../engine/statechart/chart.ts';
import { payloadOf } from './payload.ts';

/**
 * Implements the names that a machine leaves to its program, which calls `machine.provide(…)`: actions that do nothing,
 * and actors that can answer at any moment, or only run. The length of a delay makes no difference, because timers can
 * fire in any order. Both results of a guard are explored, except when a timer fires: a check leaves out such steps.
 *
 * @param parents - The machines that run this one. A machine can run itself.
 * @returns The machine itself if nothing is missing.
 * @throws FaultlineError `FL211` for an initial state that does not exist.
 */
export function implementMissing(
  machine: AnyStateMachine,
  parents: readonly AnyStateMachine[] = [],
): AnyStateMachine {
  const missing = [
    ...nodesOf(machine).flatMap((node) => missingNames(machine, node)),
    ...placeholders(machine),
  ];
  const runs = [...parents, machine];
  const children = Object.entries(machine.implementations.actors).flatMap(([name, logic]) => {
    if (!isMachine(logic) || !isLogic(logic) || runs.some(({ config }) => config === logic.config))
      return [];
    const whole = implementMissing(logic, runs);
    return whole === logic ? [] : [[name, whole] as const];
  });
  if (missing.length === 0 && children.length === 0) return machine;
  const of = (section: MissingName['section']) =>
    Object.fromEntries(
      missing
        .filter((one) => one.section === section)
        .map(({ name }) => [name, replacements[section](name, machine)]),
    );
  return machine.provide({
    actions: of('actions'),
    guards: of('guards'),
    delays: of('delays'),
    actors: { ...of('actors'), ...Object.fromEntries(children) },
  } as never) as AnyStateMachine;
}

/**
 * The guards, actions and actors whose implementation is only an empty object with a type:
 * `actors: { load: {} as PromiseActorLogic<User> }`.
 */
function placeholders({ implementations }: AnyStateMachine): readonly MissingName[] {
  return (['actions', 'guards', 'actors'] as const).flatMap((section) =>
    Object.entries(implementations[section] as Readonly<Record<string, unknown>>).flatMap(
      ([name, value]) => {
        return isPlaceholder(section, value) ? [{ section, name }] : [];
      },
    ),
  );
}

/** Whether a value is no implementation, but an empty object, or the generated argument of a function. */
function isPlaceholder(section: MissingName['section'], value: unknown): boolean {
  if (typeof value === 'object' && value !== null && payloadOf(value) !== undefined) return true;
  if (section === 'actors') return !isLogic(value);
  return typeof value === 'object' && Object.keys(value ?? {}).length === 0;
}

function isLogic(value: unknown): value is AnyActorLogic {
  const isObject = typeof value === 'object' && value !== null && payloadOf(value) === undefined;
  return isObject && 'transition' in value && typeof value.transition === 'function';
}

const replacements = {
  actions: () => () => undefined,
  // A guard without parameters isn't called: the event supplies its result (see `guardResultOf`). A timer's event
  // can't, so this throws.
  guards: (name) => () => {
    throw new Error(`Guard '${name}' is not implemented.`);
  },
  delays: () => 1000,
  // The code never runs, but it tells `mayReject` that the real promise may fail.
  actors: (name, machine) =>
    nodesOf(machine).some((node) => expectsEnd(node, name))
      ? xstate.fromPromise(() => Promise.reject(new Error(`The program provides ${name}.`)))
      : xstate.createMachine({ context: {} }),
} satisfies Record<MissingName['section'], (name: string, machine: AnyStateMachine) => unknown>;

/** Whether a state invokes an actor that should end, with `onDone` or `onError`. */
function expectsEnd({ invoke, transitions }: AnyStateNode, name: string): boolean {
  return invoke.some(
    ({ src, id }) =>
      src === name &&
      [actorEvents(id).onDone, actorEvents(id).onError].some((type) => transitions.has(type)),
  );
}
