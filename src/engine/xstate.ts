import type * as xstate from 'xstate';
import type {
  AnyActor,
  AnyActorLogic,
  AnyActorScope,
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  AnyTransitionDefinition,
  EventObject,
  InspectionEvent,
} from 'xstate';
import { FaultlineError } from '../base/errors.ts';

// All undocumented parts of XState that Faultline uses: fields, event names and error texts. Any
// version may change them, so no other file refers to them directly, and a contract test tries them
// with the oldest and the newest version.

/**
 * The oldest supported version. Earlier ones lack functions that are used here, or take some steps
 * differently.
 */
export const oldestXState = [5, 32, 4] as const;

/**
 * Whether a version of XState, such as `5.33.0`, is the oldest supported one or a later one of
 * XState 5.
 */
export function isSupportedXState(version: string): boolean {
  const parts = version.split(/[.-]/).map(Number);
  const differing = oldestXState.findIndex((part, index) => parts[index] !== part);
  return differing < 0 || (differing > 0 && parts[differing]! > oldestXState[differing]!);
}

/** The states of a snapshot, in the order in which XState entered them. */
export interface Places {
  readonly active: readonly AnyStateNode[];
  /** For each history state, by id, the states that it would enter again. */
  readonly history: Readonly<Record<string, readonly AnyStateNode[]>>;
}

interface SnapshotInside {
  readonly _nodes: Places['active'];
  readonly historyValue: Places['history'];
}

/** The states of a snapshot. */
export function placesIn(snapshot: AnyMachineSnapshot): Places {
  const { _nodes: active, historyValue: history } = snapshot as unknown as SnapshotInside;
  return { active, history };
}

/** The same snapshot with other states, which may be those of another copy of its machine. */
export function withPlaces(
  snapshot: AnyMachineSnapshot,
  machine: AnyStateMachine,
  { active: _nodes, history: historyValue }: Places,
): AnyMachineSnapshot {
  const inside: SnapshotInside = { _nodes, historyValue };
  return Object.assign({ ...snapshot }, { machine, ...inside });
}

interface ActorInside {
  id: string;
  logic: AnyActorLogic;
  _snapshot: unknown;
  _parent: AnyActor | undefined;
  readonly _syncSnapshot: boolean | undefined;
  /** 0 before the start, 1 while running, 2 when stopped. */
  readonly _processingStatus: number;
  readonly _actorScope: AnyActorScope & { id: string };
  readonly options: { readonly id?: string; readonly systemId?: string };
  _stop(): void;
}

function inside(actor: AnyActor): ActorInside {
  return actor as unknown as ActorInside;
}

/** The snapshot of an actor. Undefined until the first one is complete. */
export function snapshotOf(actor: AnyActor): AnyMachineSnapshot | undefined {
  return inside(actor)._snapshot as AnyMachineSnapshot | undefined;
}

/** Lets an actor continue from another snapshot. */
export function setSnapshot(actor: AnyActor, snapshot: unknown): void {
  inside(actor)._snapshot = snapshot;
}

/** The actor that created this one. */
export function creatorOf(actor: AnyActor): AnyActor | undefined {
  return inside(actor)._parent;
}

/** Gives a root a parent to which it can send events. */
export function setCreator(actor: AnyActor, parent: AnyActor): void {
  inside(actor)._parent = parent;
}

/** Lets an actor run other logic. */
export function setLogic(actor: AnyActor, logic: AnyActorLogic): void {
  inside(actor).logic = logic;
}

/** Whether an actor has started and not stopped. */
export function isRunning(actor: AnyActor): boolean {
  return inside(actor)._processingStatus === 1;
}

/** Whether an actor has stopped, so that XState sends nothing to it. */
export function hasStopped(actor: AnyActor | undefined): boolean {
  return actor !== undefined && inside(actor)._processingStatus === 2;
}

/** The fields that make XState treat an object as a stopped actor. */
export const stoppedActor = { _processingStatus: 2 } as const;

/** Stops an actor without telling its parent. */
export function stopSilently(actor: AnyActor): void {
  inside(actor)._stop();
}

/** Whether the parent of an actor receives each of its snapshots: `onSnapshot`. */
export function isSynced(actor: AnyActor): boolean {
  return inside(actor)._syncSnapshot === true;
}

/** The ids that a chart gave an actor, if any. */
export function givenIds(actor: AnyActor): ActorInside['options'] {
  return inside(actor).options;
}

/** Replaces the id that XState generated for an actor. */
export function rename(actor: AnyActor, id: string): void {
  inside(actor).id = id;
  inside(actor)._actorScope.id = id;
}

/**
 * Counts how often anything but XState reads the session ids of the actors in a system.
 *
 * XState reads them when it registers an actor, when it forgets one, and for each inspection event.
 */
export class SessionReads {
  count = 0;

  constructor(root: AnyActor) {
    const system = root.system as unknown as Record<string, (...given: unknown[]) => unknown>;
    for (const name of ['_register', '_unregister', '_sendInspectionEvent']) {
      const original = system[name]!;
      system[name] = (...given) => {
        // XState has read the session id just before it calls `_register`, so discount that read.
        const count = this.count - Number(name === '_register');
        try {
          return original(...given);
        } finally {
          this.count = count;
        }
      };
    }
  }

  /** Counts the reads of an actor's session id from now on. */
  watch(actor: AnyActor): void {
    const { sessionId } = actor;
    const get = () => {
      this.count += 1;
      return sessionId;
    };
    for (const owner of [actor, scopeOf(actor)]) {
      Object.defineProperty(owner, 'sessionId', { get, enumerable: false });
    }
  }
}

/** The actor scope through which an actor's logic performs actions. */
export function scopeOf(actor: AnyActor): AnyActorScope {
  return inside(actor)._actorScope;
}

/** The parts of a system that deliver events and run timers. */
export interface SystemInside {
  get: (systemId: string) => AnyActor | undefined;
  _relay: (source: AnyActor | undefined, target: AnyActor, event: EventObject) => void;
  readonly scheduler: {
    schedule: (
      ...given: [source: AnyActor, target: AnyActor, event: EventObject, delay: number, id?: string]
    ) => void;
    cancel: (source: AnyActor, id: string) => void;
    cancelAll: (source: AnyActor) => void;
  };
}

/** The system of an actor. */
export function systemOf(actor: AnyActor): SystemInside {
  return actor.system as unknown as SystemInside;
}

/** XState's record of a running timer. */
export interface ScheduledEvent {
  readonly id: string;
  /** The actor that started the timer. */
  readonly source: AnyActor;
  readonly event: EventObject;
  readonly delay: number;
}

/** The timers that the system of an actor runs. */
export function scheduledIn(actor: AnyActor): readonly ScheduledEvent[] {
  return Object.values<object>(actor.system.getSnapshot()._scheduledEvents) as ScheduledEvent[];
}

/** Delivers an event in the name of another actor. */
export function relay(source: AnyActor | undefined, target: AnyActor, event: EventObject): void {
  systemOf(target)._relay(source, target, event);
}

/**
 * Routes all events of an actor system through `deliver`, which gets XState's own delivery function
 * as its first argument.
 */
export function interceptEvents(
  system: SystemInside,
  deliver: (relay: SystemInside['_relay'], ...given: Parameters<SystemInside['_relay']>) => void,
): void {
  const original = system._relay;
  system._relay = (...given) => {
    deliver(original, ...given);
  };
}

/** The transitions that a machine has taken in a microstep. None for other events. */
export function transitionsIn(event: InspectionEvent): readonly AnyTransitionDefinition[] {
  return event.type === '@xstate.microstep' ? event._transitions : [];
}

/** The two halves of `machine.transition`. */
export interface SplitTransition {
  /**
   * Evaluates the guards and returns the enabled transitions. If there are none and no state has
   * `always`, the chart ignores the event.
   */
  readonly select: (
    snapshot: AnyMachineSnapshot,
    event: EventObject,
  ) => readonly AnyTransitionDefinition[];
  /** Takes the step. If transitions are given, it doesn't evaluate their guards again. */
  readonly take: (
    snapshot: AnyMachineSnapshot,
    event: EventObject,
    scope: AnyActorScope,
    transitions?: readonly AnyTransitionDefinition[],
  ) => AnyMachineSnapshot;
}

/**
 * Splits `machine.transition`, so that an ignored event costs little more than its guards.
 *
 * @param machine - A copy of the author's chart. It is changed.
 */
export function splitTransition(machine: AnyStateMachine): SplitTransition {
  const select = machine.getTransitionData.bind(machine);
  let selected: readonly AnyTransitionDefinition[] | undefined;
  let selectedFor: EventObject | undefined;
  machine.getTransitionData = (snapshot, event) => {
    const known = selectedFor === event ? selected : undefined;
    selected = undefined;
    return (known as ReturnType<typeof select> | undefined) ?? select(snapshot, event);
  };
  return {
    select,
    take: (snapshot, event, scope, transitions) => {
      selected = transitions;
      selectedFor = event;
      try {
        return machine.transition(snapshot, event, scope) as AnyMachineSnapshot;
      } finally {
        selected = undefined;
      }
    },
  };
}

/**
 * A snapshot with another context. It lists the fields one by one, because spreading an object that
 * came from a spread would take ten times as long.
 */
export function withContext(snapshot: AnyMachineSnapshot, context: unknown): AnyMachineSnapshot {
  const { status, output, error, machine, _nodes, value, tags, children, historyValue } =
    snapshot as Record<keyof AnyMachineSnapshot, unknown>;
  const { matches, hasTag, can, getMeta, toJSON } = snapshot as Record<
    keyof AnyMachineSnapshot,
    unknown
  >;
  const copy = {
    status,
    output,
    error,
    machine,
    context,
    _nodes,
    value,
    tags,
    children,
    historyValue,
    matches,
    hasTag,
    can,
    getMeta,
    toJSON,
  };
  hasKnownFields ??= Object.keys(snapshot).every((key) => key in copy);
  return (hasKnownFields ? copy : { ...snapshot, context }) as AnyMachineSnapshot;
}

let hasKnownFields: boolean | undefined;

/** The properties of `self` that XState reads when a machine takes a step without an actor. */
export function selfProperties(of: {
  readonly parent: PropertyDescriptor;
  readonly snapshot: () => AnyMachineSnapshot | undefined;
}): PropertyDescriptorMap {
  return { _parent: of.parent, _snapshot: { get: of.snapshot } };
}

/**
 * The properties of an actor system that XState calls when it creates an actor, and for each
 * inspection event.
 */
export function systemProperties(on: {
  readonly newActor: () => never;
  readonly inspection: (event: InspectionEvent) => void;
}): PropertyDescriptorMap {
  return { _bookId: { value: on.newActor }, _sendInspectionEvent: { value: on.inspection } };
}

/**
 * Calls `listener` for each state node once XState has resolved its transitions. The call for the
 * root marks the end of creating a machine.
 */
export function afterInitializing(
  stateNode: typeof xstate.StateNode,
  listener: (node: AnyStateNode) => void,
): void {
  const prototype = stateNode.prototype as unknown as { _initialize: (this: AnyStateNode) => void };
  const initialize = prototype._initialize;
  prototype._initialize = function (this: AnyStateNode) {
    initialize.call(this);
    listener(this);
  };
}

/** Whether a value is a machine. */
export function isMachine(value: unknown): value is AnyStateMachine {
  return typeof value === 'object' && value !== null && '__xstatenode' in value;
}

/** The snapshot of an observable that nothing subscribes to. */
export const noSubscription = { _subscription: { unsubscribe: (): void => undefined } };

/** The fields in which XState stores its own functions on a built-in action. */
export const ownCodeFields: readonly string[] = ['execute', 'resolve', 'retryResolve'];

/** What the author has given to `assign`. */
export type Assignment =
  ((seen: object, params: unknown) => unknown) | Readonly<Record<string, unknown>>;

/** What an action assigns. Undefined unless `assign` has made it. */
export function assignmentOf(action: unknown): Assignment | undefined {
  if (typeof action !== 'function' || !('resolve' in action)) return undefined;
  const { type, assignment } = action as { type?: string; assignment?: Assignment };
  return type === actionTypes.assign ? assignment : undefined;
}

/**
 * The events that an action emits in a step. Undefined unless `emit` or `enqueueActions` has made
 * the action. It must enqueue nothing but `emit`.
 */
export function eventsEmittedBy(action: unknown, step: object): readonly unknown[] | undefined {
  if (!isBuiltIn(action)) return undefined;
  const { event, collect } = action as {
    readonly event?: EventObject | ((step: object) => unknown);
    readonly collect?: (step: object) => void;
  };
  if (action.type === actionTypes.emit) return [typeof event === 'function' ? event(step) : event];
  if (collect === undefined) return undefined;
  const events: unknown[] = [];
  collect({ ...step, enqueue: { emit: (one: unknown) => events.push(one) } });
  return events;
}

/** An action that a function of XState has made, such as `emit`. */
interface BuiltInAction {
  readonly type: string;
  readonly resolve: (
    ...given: unknown[]
  ) => readonly [snapshot: unknown, effect: unknown, enqueued?: readonly unknown[]];
}

/** Whether XState resolves an action itself, instead of calling it. */
export function isBuiltIn(action: unknown): action is BuiltInAction {
  return Boolean(action) && 'resolve' in (action as object);
}

/**
 * Resolves an action that doesn't change the snapshot, and passes its effect to the scope. Returns
 * the actions that it enqueues.
 */
export function resolveBuiltIn(
  action: BuiltInAction,
  {
    scope,
    snapshot,
    raised,
  }: {
    readonly scope: AnyActorScope;
    readonly snapshot: AnyMachineSnapshot;
    readonly raised: EventObject[];
  },
  info: object,
  params: unknown,
): readonly unknown[] | undefined {
  const result = action.resolve(scope, snapshot, info, params, action, { internalQueue: raised });
  if ('execute' in action)
    scope.actionExecutor({ type: action.type, info, params: result[1], exec: undefined } as never);
  return result[2];
}

/** Whether a type of events or actions belongs to XState itself. */
export function isOwnType(type: string): boolean {
  return type.startsWith('xstate.');
}

/** The type of the event with which a machine starts. */
export const startType = 'xstate.init';

/** The type of the event with which a program enters a state that has a `route`. */
export const routeType = 'xstate.route';

/** The type of the event that tells an actor to stop. */
export const stopType = 'xstate.stop';

/**
 * The types of the events that report what an actor does, by the keys of the transitions that
 * handle them.
 */
export function actorEvents(id: string) {
  return {
    onDone: `xstate.done.actor.${id}`,
    onError: `xstate.error.actor.${id}`,
    onSnapshot: `xstate.snapshot.${id}`,
  } as const;
}

/**
 * The key under which a state handles an event of XState, such as `onDone`. Undefined for other
 * events.
 */
export function handlerOf(type: string): keyof ReturnType<typeof actorEvents> | undefined {
  const what = /^xstate\.(done|error|snapshot)\./.exec(type)?.[1];
  return ({ done: 'onDone', error: 'onError', snapshot: 'onSnapshot' } as const)[what ?? ''];
}

/** The type of the event that XState raises when a state is done. */
export function stateDoneType(id: string): string {
  return `xstate.done.state.${id}`;
}

/** Whether a type or an id is that of a timer of `after`. */
export function isAfter(name: unknown): boolean {
  return typeof name === 'string' && name.startsWith('xstate.after.');
}

/**
 * Whether the source of an actor is a name. XState generates names for logic that a state invokes
 * in place.
 */
export function isNamed(src: unknown): src is string {
  return typeof src === 'string' && !src.startsWith('xstate.invoke.');
}

/** The types of the actions that XState makes or performs. */
export const actionTypes = {
  assign: 'xstate.assign',
  cancel: 'xstate.cancel',
  emit: 'xstate.emit',
  enqueueActions: 'xstate.enqueueActions',
  log: 'xstate.log',
  raise: 'xstate.raise',
  sendTo: 'xstate.sendTo',
  spawnChild: 'xstate.spawnChild',
  stopChild: 'xstate.stopChild',
} as const;

/** The events by which XState's own logic handles the results of promises and observables. */
export const resultEvents = {
  promise: { done: 'xstate.promise.resolve', error: 'xstate.promise.reject' },
  observable: {
    next: 'xstate.observable.next',
    done: 'xstate.observable.complete',
    error: 'xstate.observable.error',
  },
  events: { done: 'xstate.observable.complete', error: 'xstate.observable.error' },
  callback: {},
} as const satisfies Readonly<Record<string, Readonly<Record<string, string>>>>;

/**
 * Patterns for XState's errors about mistakes in a chart. Some capture the offending name in their
 * first group.
 */
export const errorTexts = {
  missingGuard: /Guard '(.+?)' is not implemented/,
  missingActor: /Actor logic '(.+?)' not implemented/,
  endless: /Infinite loop detected/,
  noParent: /Unable to send event to actor '#_parent'/,
  assertedEvent: /Expected event (\{.*\}) to have (?:one of )?types? /,
  assertedTypes: /^Expected event [^]* to have (?:one of )?types? (?:matching )?"(.*)"$/m,
  missingReceiver: /Unable to send event to actor '(.+?)' from machine/,
} as const;

let isTried = false;

/**
 * Checks once that this version of XState has all the internals that this file uses.
 *
 * @throws FaultlineError `FL608`.
 */
export function requireXStateInside(version: XState): void {
  if (isTried) return;
  const missing = missingIn(version);
  if (missing.length > 0) throw lacking(missing);
  const installed = installedVersion();
  if (/^\d/.test(installed) && !isSupportedXState(installed)) {
    throw lacking(['the steps of later versions'], installed);
  }
  isTried = true;
}

/** The error for a version of XState that lacks something. */
export function lacking(missing: readonly string[], version = installedVersion()): FaultlineError {
  return new FaultlineError(
    'FL608',
    `XState ${version} doesn't work with Faultline, because it lacks ${missing.join(', ')}. Faultline needs ${oldestXState.join('.')} or newer, but not XState 6.`,
    `run npm install xstate@${oldestXState.join('.')}.`,
  );
}

/** The installed version, if the program runs on Node. */
function installedVersion(): string {
  const { process } = globalThis as {
    readonly process?: {
      getBuiltinModule?: (name: string) => {
        createRequire: (url: string) => (id: string) => unknown;
      };
    };
  };
  try {
    const require = process?.getBuiltinModule?.('node:module').createRequire(import.meta.url);
    // Try `import.meta.resolve` first, because the command-line tool may import another copy of
    // XState than `require` finds.
    const { resolve } = import.meta as Partial<ImportMeta>;
    const url = resolve?.('xstate/package.json');
    const path = url && decodeURIComponent(new URL(url).pathname).replace(/^\/(?=\w:)/, '');
    return (require?.(path ?? 'xstate/package.json') as { readonly version: string }).version;
  } catch {
    return '(unknown version)';
  }
}

type XState = Pick<typeof xstate, 'createActor' | 'createMachine' | 'fromPromise' | 'sendParent'>;

/** The descriptions of the XState internals that {@link missingIn} tests. */
const contract = [
  'the transitions of a microstep',
  'a clock that can be replaced',
  'the delivery of events',
  'the fields of an actor',
  'the active states',
  'the mark of a machine',
  'the options of a machine',
  'the end of an actor',
  'the error without a parent',
] as const;

/**
 * Tests the XState internals that this file uses.
 *
 * @returns The descriptions of those that this version lacks.
 */
export function missingIn(version: XState): readonly string[] {
  const found = new Set<string>();
  try {
    tryAll(version, (name, isFound) => isFound && found.add(name));
  } catch {
    // If a test throws, that internal and all later ones count as missing.
  }
  return contract.filter((name) => !found.has(name));
}

function tryAll(
  { createActor, createMachine, fromPromise, sendParent }: XState,
  note: (name: (typeof contract)[number], isFound: boolean) => void,
): void {
  const machine = createMachine({
    initial: 'a',
    invoke: {
      id: 'job',
      src: fromPromise(() => new Promise<never>(() => undefined)),
      onSnapshot: {},
    },
    states: {
      a: { on: { go: 'b' }, after: { 1000: 'b' } },
      b: { type: 'parallel', states: { c: {} } },
    },
  });
  note('the mark of a machine', isMachine(machine));
  note('the options of a machine', 'options' in machine && 'implementations' in machine);
  const actor = createActor(machine, {
    id: 'root',
    inspect: (event) => {
      const isTaken = transitionsIn(event).some(({ eventType }) => eventType === 'go');
      if (isTaken) note('the transitions of a microstep', '_sendInspectionEvent' in actor.system);
    },
  });
  const system = systemOf(actor);
  let timers = 0;
  system.scheduler.schedule = () => void (timers += 1);
  let delivered = 0;
  interceptEvents(system, (deliver, ...given) => {
    delivered += 1;
    deliver(...given);
  });
  actor.start();
  note('a clock that can be replaced', timers === 1);
  const job = actor.getSnapshot().children.job as AnyActor;
  const isChild = creatorOf(job) === actor && isSynced(job) && givenIds(job).id === 'job';
  const runs = isRunning(actor) && !hasStopped(actor);
  note('the fields of an actor', isChild && runs && 'actionExecutor' in scopeOf(actor));
  const before = delivered;
  relay(undefined, actor, { type: 'go' });
  note('the delivery of events', delivered > before);
  const { active, history } = placesIn(snapshotOf(actor)!);
  const keys = active.map(({ key }) => key).join();
  note('the active states', keys === '(machine),b,c' && typeof history === 'object');
  stopSilently(actor);
  note('the end of an actor', hasStopped(actor));
  const orphan = createActor(createMachine({ entry: sendParent({ type: 'lost' }) }));
  orphan.subscribe({ error: () => undefined });
  orphan.start();
  const { error } = orphan.getSnapshot() as { readonly error?: unknown };
  note('the error without a parent', errorTexts.noParent.exec(String(error)) !== null);
}
