import type { AnyActorLogic, AnyActorScope, AnyStateMachine, EventObject } from 'xstate';
import { FaultlineError } from '../../base/errors.ts';
import { keyOf, mayContain, nodesIn, parseFunction } from '../functions/function-source.ts';
import { checkRestrictions, readyToExplore } from './chart.ts';
import { isMachine, noSubscription, resultEvents, stopType } from '../xstate.ts';

/**
 * The kind of logic that an actor runs. Promises, observables and callbacks belong to the
 * environment: a check never runs their code, and each of their results is a separate step.
 * `events` is an observable of events.
 */
export type ActorKind = 'machine' | 'reducer' | EnvironmentKind;

/** The kinds of actors that belong to the environment. */
export type EnvironmentKind = 'promise' | 'observable' | 'events' | 'callback';

/** Actor logic that has been prepared for a search: see {@link explorable}. */
export interface ExplorableLogic {
  /**
   * Whether the code of a promise, observable or callback sends events to other actors. A check
   * never runs that code.
   */
  readonly sendsItself?: boolean;
  readonly kind: ActorKind;
  readonly logic: AnyActorLogic;
}

type Snapshot = Readonly<Record<string, unknown>>;
type Transition = (snapshot: Snapshot, event: EventObject, scope: AnyActorScope) => Snapshot;

const known = new WeakMap<AnyActorLogic, ExplorableLogic>();

/**
 * Prepares actor logic so that its actors can be stopped after each step and restored from data.
 * The same logic always gives the same result.
 *
 * @throws FaultlineError `FL204` for custom logic that XState's own functions didn't make; any
 * error of {@link checkRestrictions} for a machine.
 */
export function explorable(logic: AnyActorLogic): ExplorableLogic {
  const found = known.get(logic) ?? prepared(logic);
  known.set(logic, found);
  known.set(found.logic, found);
  return found;
}

/** The kind of some actor logic. Undefined if a check would refuse the logic. */
export function knownKind(logic: unknown): ActorKind | undefined {
  if (typeof logic !== 'object' || logic === null) return undefined;
  if (isMachine(logic)) return 'machine';
  try {
    return explorable(logic as AnyActorLogic).kind;
  } catch {
    return undefined;
  }
}

function prepared(logic: AnyActorLogic): ExplorableLogic {
  if (isMachine(logic)) {
    const machine = readyToExplore(logic);
    checkRestrictions(machine);
    return explorableMachine(machine);
  }
  const kind = kindOf(logic);
  // The snapshot leaves out the actor's input, because only the actor's own code reads it, and that
  // code never runs.
  const getInitialSnapshot = () => restingSnapshot({ status: 'active' });
  const common = { ...logic, restoreSnapshot: (snapshot: unknown) => snapshot };
  if (kind === 'reducer') return { kind, logic: common };
  const start = (): void => undefined;
  const transition = kind === 'callback' ? callbackTransition : logic.transition;
  const sendsItself = sendsToActors((logic as { readonly config?: unknown }).config);
  const made = {
    kind,
    sendsItself,
    logic: { ...common, start, getInitialSnapshot, transition } as AnyActorLogic,
  };
  const key = `${kind} ${sendsItself}`;
  const shared = ofEnvironment.get(key) ?? made;
  ofEnvironment.set(key, shared);
  return shared;
}

/**
 * Whether the function of an actor may send to something that it gets as an argument, as in
 * `input.parent.send(…)`.
 */
function sendsToActors(code: unknown): boolean {
  if (typeof code !== 'function') return false;
  return mayContain(code, ['send'], (node) => {
    if (keyOf(node) !== 'send') return false;
    const parsed = parseFunction(code)!;
    const parent = parsed.parentOf(node)!;
    // The receiver may be the result of a call, such as `system.get('log')`.
    const parts = nodesIn(node.type === 'Property' ? parsed.parentOf(parent)! : node);
    return parts.some((part) => parsed.pathOf(part) !== undefined);
  });
}

/**
 * One shared logic for each kind of environment actor, such as promises. Their code never runs, so
 * all actors of a kind behave the same, even if a chart creates new logic for each one:
 * `spawn(fromPromise(…))`.
 */
const ofEnvironment = new Map<string, ExplorableLogic>();

/** A machine made by `readyToExplore`, as logic for an actor. */
export function explorableMachine(machine: AnyStateMachine): ExplorableLogic {
  const found = known.get(machine);
  if (found !== undefined) return found;
  const restoreSnapshot = { value: (snapshot: unknown) => snapshot };
  const logic = Object.create(machine, { restoreSnapshot }) as AnyStateMachine;
  const made: ExplorableLogic = { kind: 'machine', logic };
  known.set(machine, made);
  known.set(logic, made);
  return made;
}

/** Rebuilds the snapshot of an actor that isn't a machine from its stored fields. */
export function restingSnapshot(stored: Snapshot): Snapshot {
  const none = { output: undefined, error: undefined, context: undefined, input: undefined };
  return { ...none, ...noSubscription, ...stored };
}

/**
 * The transition function of a callback actor. It ignores every event except the one that stops it.
 */
const callbackTransition: Transition = (snapshot, { type }) =>
  type === stopType ? { ...snapshot, status: 'stopped' } : snapshot;

/**
 * Determines the kind of actor logic by testing how it reacts to XState's internal events, such as
 * a resolved promise.
 */
function kindOf(logic: AnyActorLogic): ActorKind {
  // Only promises, observables and callbacks have a `start` function.
  if (logic.start === undefined) return 'reducer';
  const value = {};
  const after = (type: string): Snapshot | undefined => {
    try {
      const event = { type, data: value };
      return (logic.transition as Transition)(
        restingSnapshot({ status: 'active' }),
        event,
        noScope,
      );
    } catch {
      // Callback logic throws here, because it looks up receivers that don't exist before it
      // starts.
      return undefined;
    }
  };
  const { promise, observable } = resultEvents;
  if (after(promise.done)?.output === value) return 'promise';
  if (after(observable.next)?.context === value) return 'observable';
  if (after(observable.done)?.status === 'done') return 'events';
  if ('config' in logic && after(observable.next) === undefined) return 'callback';
  throw new FaultlineError(
    'FL204',
    'A chart runs an actor with custom logic. The checker cannot restore such an actor from a stored state.',
    'create the actor with fromPromise, fromObservable, fromCallback, fromTransition or createMachine.',
  );
}

const noScope = { self: {} } as AnyActorScope;
