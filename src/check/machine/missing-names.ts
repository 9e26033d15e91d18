import * as xstate from 'xstate';
import type { AnyActorLogic, AnyStateMachine, AnyStateNode } from 'xstate';
import { actorEvents, isMachine } from '../../engine/xstate.ts';
import { missingNames, nodesOf, type MissingName } from '../../engine/statechart/chart.ts';
import { payloadOf } from './payload.ts';

/**
 * Supplies the implementations that a machine expects from `machine.provide(…)`. A missing action
 * does nothing. A missing actor can finish or fail at any moment, or just keeps running if no state
 * awaits its end. The length of a delay makes no difference, because timers can fire in any order.
 * Both results of a guard are explored, except when a timer fires: a check leaves out such steps.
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

/**
 * Whether a value isn't a real implementation: it is an empty object, or an argument that the check
 * has made up for the machine's factory.
 */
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
  // The stub for a missing guard. A check doesn't call a guard without parameters, such as this
  // stub, but reads its result from an extra field of the event: see `guardResultOf`. A timer's
  // event has no such field, so for a timer the stub is called, and throws.
  guards: (name) => () => {
    throw new Error(`Guard '${name}' is not implemented.`);
  },
  delays: () => 1000,
  // The stub for a missing actor never runs. Its code has a `reject` so that `mayReject`, which
  // reads that code, concludes that the real promise may fail.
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
