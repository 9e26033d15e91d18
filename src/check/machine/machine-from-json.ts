import * as xstate from 'xstate';
import type { AnyStateMachine } from 'xstate';
import { nodesOf } from '../../engine/statechart/chart.ts';
import { actionTypes, actorEvents, isOwnType, stateDoneType } from '../../engine/xstate.ts';
import { implementMissing } from './missing-names.ts';
import { isRecord } from '../../protocol/records.ts';

type Json = Readonly<Record<string, unknown>>;

/**
 * Makes a machine from JSON: either the argument of `createMachine`, as exported by Stately's
 * editor, or the output of `JSON.stringify(machine)`. The latter lacks `always` transitions and
 * guards that are functions.
 *
 * JSON has no code, so everything that the machine names is replaced: see `implementMissing`.
 *
 * @returns undefined if the JSON isn't a machine.
 * @throws Whatever XState throws, if it rejects the machine.
 */
export function machineFromJson(value: unknown): AnyStateMachine | undefined {
  if (!isRecord(value) || !['states', 'initial', 'on', 'invoke'].some((key) => key in value)) {
    return undefined;
  }
  const config = named(isWritten(value) ? configOf(value) : value) as Json;
  const machine = implementMissing(xstate.createMachine(config as never) as AnyStateMachine);
  if (isWritten(value)) {
    const hasHistory = nodesOf(machine).some(({ type }) => type === 'history');
    const targets = hasHistory ? ' and the default targets of history states' : '';
    lacking.set(machine.config, `"always" transitions${targets}`);
  }
  return machine;
}

/**
 * For the configuration of each machine from `JSON.stringify(machine)`, the transitions that it may
 * have lost.
 */
const lacking = new WeakMap<object, string>();

/**
 * Says in words which transitions a machine from `JSON.stringify(machine)` may have lost, since
 * that JSON omits `always`. Undefined for any other machine.
 */
export function transitionsLost({ config }: AnyStateMachine): string | undefined {
  return lacking.get(config);
}

/**
 * Creates a machine if a value looks like the configuration that `createMachine` takes. Undefined
 * for any other value.
 */
export function machineFromConfig(value: unknown): AnyStateMachine | undefined {
  if (!isRecord(value) || !isRecord(value.states)) return undefined;
  const isConfig = typeof value.initial === 'string' || value.type === 'parallel';
  return isConfig ? (xstate.createMachine(value as never) as AnyStateMachine) : undefined;
}

/**
 * Whether JSON comes from `JSON.stringify(machine)` instead of being a configuration. Only XState's
 * output has `order` and `transitions`.
 */
function isWritten(state: Json): boolean {
  return 'order' in state && Array.isArray(state.transitions);
}

interface WrittenTransition {
  readonly eventType: string;
  readonly delay?: number | string;
  readonly actions: readonly unknown[];
  readonly [key: string]: unknown;
}

/** Reconstructs the author's configuration of a state from XState's output. */
function configOf(state: Json): Json {
  const { id, type, history, output, description, meta, tags } = state;
  const children = Object.entries(state.states as Readonly<Record<string, Json>>);
  const { target: starts = [] } = state.initial as { readonly target?: readonly string[] };
  const first = children.find(([, child]) => starts.includes(`#${child.id as string}`))?.[0];
  const transitions = state.transitions as readonly WrittenTransition[];
  const ofType = (wanted: (type: string) => boolean) =>
    transitions.filter(({ eventType }) => wanted(eventType)).map(transitionConfig);
  const types = [...new Set(transitions.map(({ eventType }) => eventType))];
  const own = types.filter((one) => !isOwnType(one));
  const delays = new Set(transitions.flatMap(({ delay }) => delay ?? []));
  const invoke = (state.invoke as readonly Json[]).map((one) => {
    const handled = Object.entries(actorEvents(one.id as string))
      .filter(([, type]) => types.includes(type))
      .map(([key, type]) => [key, ofType((event) => event === type)] as const);
    return { ...one, ...Object.fromEntries(handled) };
  });
  return {
    id,
    ...(type !== 'compound' && type !== 'atomic' && { type }),
    ...(history !== false && { history }),
    ...(first !== undefined && type === 'compound' && { initial: first }),
    on: Object.fromEntries(own.map((one) => [one, ofType((event) => event === one)])),
    after: Object.fromEntries(
      [...delays].map((delay) => [
        delay,
        transitions.filter((one) => one.delay === delay).map(transitionConfig),
      ]),
    ),
    onDone: ofType((event) => event.startsWith(stateDoneType(''))),
    entry: actionsOf(state.entry),
    exit: actionsOf(state.exit),
    ...(invoke.length > 0 && { invoke }),
    ...(children.length > 0 && {
      states: Object.fromEntries(children.map(([key, child]) => [key, configOf(child)])),
    }),
    ...{ output, description, meta, tags },
  };
}

function transitionConfig({ target, guard, actions, reenter, ...rest }: WrittenTransition): Json {
  const { description, meta } = rest;
  return { target, guard, actions: actionsOf(actions), reenter, description, meta };
}

/**
 * The user's own actions in a list, without those that XState adds to start and cancel the timers
 * of a state.
 */
function actionsOf(actions: unknown): readonly unknown[] {
  const own: readonly string[] = [actionTypes.raise, actionTypes.cancel];
  return (actions as readonly unknown[]).filter((action) => !own.includes(typeOf(action)));
}

/**
 * Gives the name `function` to the actions and guards that were functions before the machine became
 * JSON. JSON has `null` for such an action, and nothing for a guard.
 */
function named(config: unknown): unknown {
  if (Array.isArray(config)) {
    // A transition that isn't the last alternative must have had a guard, or it would hide those
    // after it.
    const isGuarded = (one: unknown, index: number) =>
      isRecord(one) && !('src' in one) && one.guard === undefined && index < config.length - 1;
    return config.map((one: unknown, index) =>
      isGuarded(one, index) ? { ...(named(one) as Json), guard: 'function' } : named(one),
    );
  }
  if (!isRecord(config)) return config;
  const entries = Object.entries(config).map(([key, value]) => {
    if (key === 'context' || key === 'meta') return [key, value];
    const isList = actionKeys.includes(key) && Array.isArray(value);
    return [key, isList ? value.map((action: unknown) => action ?? 'function') : named(value)];
  });
  return Object.fromEntries(entries) as Json;
}

function typeOf(action: unknown): string {
  return typeof action === 'string' ? action : ((action as { type?: string } | null)?.type ?? '');
}

const actionKeys = ['actions', 'entry', 'exit'];

/**
 * What is missing from the JSON of a machine, because JSON has no functions.
 *
 * @returns Undefined if nothing is known to be missing.
 */
export function missingInJson(value: unknown): string | undefined {
  if (!isRecord(value)) return undefined;
  if (isWritten(value)) return '"always" transitions, and guards that are functions';
  const isWhole = JSON.stringify(named(value)) === JSON.stringify(value);
  return isWhole ? undefined : 'guards and actions that are functions';
}
