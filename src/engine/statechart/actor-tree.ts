import * as xstate from 'xstate';
import type {
  AnyActor,
  AnyActorLogic,
  AnyMachineSnapshot,
  AnyStateMachine,
  EventObject,
  InspectionEvent,
} from 'xstate';
import { FaultlineError } from '../../base/errors.ts';
import {
  explorable,
  explorableMachine,
  restingSnapshot,
  type ExplorableLogic,
} from './actor-logic.ts';
import { inMachine, isActorEffect } from './chart.ts';
import { withParts } from '../../protocol/values/copies.ts';
import { isCollection, isPlain, objectsIn } from '../../protocol/values/object-kinds.ts';
import type { ActorMark, ActorTree, RestingActor, RestingTimer } from './local-state.ts';
import { outsideActor, outsideMark, type OutsideMark } from './outside-actor.ts';
import type { PassedParts } from './parts.ts';
import type { Executable, WritableCopies } from './repeated-step.ts';
import { methodsOutOfReach, outOfReach, type Place } from './sandbox.ts';
import { timerId, withTimer, type RaiseParams } from './timers.ts';
import {
  actionTypes,
  creatorOf,
  errorTexts,
  givenIds,
  hasStopped,
  interceptEvents,
  isOwnType,
  isRunning,
  isSynced,
  relay,
  rename,
  scopeOf,
  SessionReads,
  setCreator,
  setLogic,
  setSnapshot,
  snapshotOf,
  stopSilently,
  systemOf,
  transitionsIn,
  type SystemInside,
} from '../xstate.ts';
import type { ProcessPolicy } from '../../protocol/policy.ts';

/** A running timer of a live actor. */
interface LiveTimer {
  readonly source: AnyActor;
  readonly target: AnyActor;
  readonly sendId: string;
  readonly event: EventObject;
  readonly delay: number;
  /**
   * The timer's index in the tree from which the actors were restored; -1 if it was started since.
   */
  readonly before: number;
}

/** The machine and the callbacks with which {@link LiveActors} runs a step. */
export interface LiveOptions {
  /** The machine of the root, made by `readyToExplore`. */
  readonly machine: AnyStateMachine;
  /** The id of the root. */
  readonly process: string;
  readonly policy: ProcessPolicy;
  /**
   * Called with each action that XState would perform outside the actors: what the root emits and
   * logs, and each plain function.
   */
  readonly onAction: (action: Executable, actor: AnyActor) => void;
  /** May replace an event before an actor receives it. */
  readonly onEvent: (event: EventObject, target: AnyActor) => EventObject;
  /**
   * May replace the snapshot of an actor before a chart reads it.
   *
   * @param index - See {@link LiveActors.at}.
   */
  readonly onRead: (snapshot: object, index: number) => object;
  /** Receives the transitions of all machines. */
  readonly parts: PassedParts;
  /** If given, the charts read writable copies of what the actors stored. */
  readonly copies?: WritableCopies | undefined;
}

/** The parent of an actor, if it belongs to the process. */
function parentOf(actor: AnyActor): AnyActor | undefined {
  const parent = creatorOf(actor);
  return parent === undefined || outsideMark(parent) !== undefined ? undefined : parent;
}

/**
 * The maximum nesting depth of actors. Deeper nesting is taken as endless recursion, which would
 * soon overflow the stack.
 */
const depthMax = 100;

function depthOf(actor: AnyActor): number {
  const parent = parentOf(actor);
  return parent === undefined ? 0 : 1 + depthOf(parent);
}

/**
 * The actors of one process, as live XState actors for the length of one step.
 *
 * XState itself runs them, so events are handled in its order. Only the clock, and what belongs to
 * the environment, are replaced.
 */
export class LiveActors {
  readonly #options: LiveOptions;
  /** All actors so far, in the order of their creation. */
  readonly #all: AnyActor[] = [];
  /** The logic of each actor. */
  readonly #logic = new Map<AnyActor, ExplorableLogic>();
  #timers: readonly LiveTimer[] = [];
  #isReviving = false;
  readonly #counts = { microsteps: 0, events: 0 };
  /**
   * The first error that only exists in the checker. It ends the step even if an actor handles it.
   */
  #refusal: { readonly error: unknown; readonly actor: AnyActor } | undefined;
  /** The data with which the step starts: the input, or what the actors stored before. */
  #before: unknown;
  /** The number of actors that were restored from the previous state. */
  #continued = 0;
  #sessionReads: SessionReads | undefined;

  constructor(options: LiveOptions) {
    this.#options = options;
  }

  /** The root of the tree. */
  get root(): AnyActor {
    return this.#all[0] as AnyActor;
  }

  /** The snapshot of the root. */
  get rootSnapshot(): AnyMachineSnapshot {
    return snapshotOf(this.root)!;
  }

  /** The first error that ends the step even if an actor handles it: see {@link refuse}. */
  get refusal(): { readonly error: unknown; readonly actor: AnyActor } | undefined {
    return this.#refusal;
  }

  /** Whether a chart has read the `sessionId` of an actor. */
  get hasReadSession(): boolean {
    return (this.#sessionReads?.count ?? 0) > 0;
  }

  /** The running timers. */
  get timers(): readonly LiveTimer[] {
    return this.#timers;
  }

  /** Starts the root, and every actor that it starts. */
  start(input: unknown): void {
    this.#before = [input];
    const given = this.readable({ input: unpacker([])(input) });
    this.#create(explorableMachine(this.#options.machine).logic, undefined, given);
    this.#listenToRoot();
    this.root.start();
  }

  /** Restores the actors and timers from the data that the previous step has left. */
  continue({ actors, timers }: ActorTree): void {
    this.#before = [actors.map(({ data }) => data), timers];
    this.#isReviving = true;
    for (const { parent, id, src, systemId, isSynced, isRunning, logic } of actors) {
      const isRoot = parent < 0;
      const root = explorableMachine(this.#options.machine).logic;
      this.#create(isRoot ? root : logic, this.#all[parent], {
        src,
        syncSnapshot: isSynced,
        snapshot: { status: 'active' },
        ...(isRunning && { systemId }),
        ...(!isRoot && { id }),
      });
    }
    this.#continued = this.#all.length;
    const unpack = unpacker(this.#all);
    for (const [index, actor] of actors.entries()) {
      setSnapshot(this.#all[index]!, this.#snapshotOf(actor, unpack));
    }
    this.#moveRoot();
    this.#timers = timers.map(({ source, target, event, ...timer }, before) => ({
      ...timer,
      before,
      source: this.#all[source]!,
      target: this.#all[target]!,
      event: this.readable({ event: unpack(event) as EventObject }).event,
    }));
    this.#listenToRoot();
    for (const [index, { isRunning }] of actors.entries()) {
      if (isRunning) this.#all[index]!.start();
      else stopSilently(this.#all[index]!);
    }
    this.#isReviving = false;
  }

  /** Delivers an event, and everything that the actors send in turn. */
  send(target: AnyActor, event: EventObject, source?: AnyActor): void {
    relay(source, target, event);
  }

  /** Lets a timer fire. */
  fire(timer: LiveTimer): void {
    this.#timers = this.#timers.filter((other) => other !== timer);
    this.send(timer.target, timer.event, timer.source);
  }

  /** The actors as data, once no event is left to handle, and which of them are new. */
  rest(): { readonly tree: ActorTree; readonly isNew: (index: number) => boolean } {
    const packer = new Packer(this.#all, this.#timers, this.#options.policy);
    const tree = packer.tree((actor) => this.#logic.get(actor)!);
    const isNew = (index: number) => this.#all.indexOf(packer.order[index]!) >= this.#continued;
    return { tree, isNew };
  }

  /**
   * The values to pass to a chart: writable copies if `copies` is set in {@link LiveOptions}, and
   * otherwise the originals.
   */
  readable<Values extends Readonly<Record<string, unknown>>>(values: Values): Values {
    return this.#options.copies?.read(values) ?? values;
  }

  /** The live actor at an index of the tree from which the actors were restored. */
  at(index: number): AnyActor {
    return this.#all[index]!;
  }

  /** Records an error that ends the step, even if an actor handles it. */
  refuse(error: unknown, actor = this.root): void {
    this.#refusal ??= { error, actor };
  }

  #create(logic: AnyActorLogic, parent: AnyActor | undefined, given: object): void {
    const root = { inspect: (event: InspectionEvent) => this.#inspect(event) };
    xstate.createActor(logic, {
      id: this.#options.process,
      logger: () => undefined,
      ...(parent === undefined ? root : { parent }),
      ...given,
    });
  }

  #snapshotOf(
    { machineSnapshot, data, children }: RestingActor,
    unpack: (data: unknown) => unknown,
  ): unknown {
    const values = this.readable(unpack(data) as Readonly<Record<string, unknown>>);
    if (machineSnapshot === undefined) return restingSnapshot(values);
    const actors = children.map(([name, index]) => [name, this.#all[index]]);
    return { ...machineSnapshot, ...values, children: Object.fromEntries(actors) as unknown };
  }

  /**
   * Subscribes to the root's errors. Without a listener, XState would rethrow them from a timer.
   */
  #listenToRoot(): void {
    this.root.subscribe({ error: () => undefined });
    this.#refuseListeners(this.root);
  }

  /** Lets the root continue in `options.machine`, which may be another copy of its chart. */
  #moveRoot(): void {
    setSnapshot(this.root, inMachine(this.rootSnapshot, this.#options.machine));
  }

  #inspect(event: InspectionEvent): void {
    if (event.type === '@xstate.actor') this.#adopt(event.actorRef as AnyActor);
    else if (event.type === '@xstate.microstep') {
      this.#count('microsteps');
      this.#options.parts.take(transitionsIn(event));
    } else if (event.type === '@xstate.event') this.#count('events');
  }

  #count(what: 'microsteps' | 'events'): void {
    if (this.#isReviving) return;
    this.#counts[what] += 1;
    if (this.#counts[what] <= this.#options.machine.options.maxIterations!) return;
    this.#refuseEndless();
  }

  #refuseEndless(): never {
    // Use XState's own message for an infinite loop, which `explain` recognizes.
    const error = new Error(errorTexts.endless.source);
    this.refuse(error);
    throw error;
  }

  /**
   * Takes control of a new actor. XState reports each actor before it computes the actor's first
   * snapshot.
   */
  #adopt(actor: AnyActor): void {
    if (this.#all.length === 0) this.#replaceClock(systemOf(actor));
    (this.#sessionReads ??= new SessionReads(actor)).watch(actor);
    if (givenIds(actor).id === undefined) rename(actor, this.#freeId());
    if (depthOf(actor) > depthMax) this.#refuseEndless();
    const index = this.#all.push(actor) - 1;
    const outside = this.#options.policy.outsideActor;
    if (index === 0 && outside !== undefined) setCreator(actor, outside('parent'));
    if (index > 0) this.#refuseListeners(actor);
    try {
      const explored = explorable(actor.logic as AnyActorLogic);
      const { kind, logic } = explored;
      this.#logic.set(actor, explored);
      setLogic(actor, kind === 'machine' ? this.#watched(actor, logic) : logic);
      const getSnapshot = () => this.#options.onRead(snapshotOf(actor)!, index);
      Object.assign(actor, { getSnapshot });
    } catch (error) {
      this.refuse(error);
      throw error;
    }
    for (const name of methodsOutOfReach) {
      if (name !== 'start' && name !== 'subscribe')
        Object.assign(actor, { [name]: outOfReach(name) });
    }
    const scope = scopeOf(actor);
    const execute = scope.actionExecutor;
    scope.actionExecutor = (action) => {
      const { type, params } = action as Executable;
      const { raise, cancel } = actionTypes;
      if (type === raise || type === cancel || isActorEffect(type)) {
        if (type === raise) {
          // An `after` without a delay starts no timer, which is a mistake.
          const raised = params as RaiseParams;
          this.#check(actor, () => void withTimer(placeOf(actor, raised.event), [], raised));
        }
        execute(action);
      } else if (actor === this.root || !isOwnType(type)) {
        this.#check(actor, () => {
          this.#options.onAction(action, actor);
        });
      }
    };
  }

  /**
   * Refuses subscriptions to an actor, because a listener would be lost between two steps. Only
   * XState's own subscription for `onSnapshot` is allowed.
   */
  #refuseListeners(actor: AnyActor): void {
    const subscribe = actor.subscribe.bind(actor);
    let isExpected = isSynced(actor);
    const guarded = (...given: Parameters<typeof subscribe>) => {
      if (!isExpected) return outOfReach('subscribe')();
      isExpected = false;
      return subscribe(...given);
    };
    Object.assign(actor, { subscribe: guarded });
  }

  /** Runs a validation of something that an actor does. If it throws, the error ends the step. */
  #check(actor: AnyActor, check: () => void): void {
    try {
      check();
    } catch (error) {
      this.refuse(error, actor);
    }
  }

  /**
   * Wraps a machine's logic to catch errors that only exist in the checker. XState would pass them
   * to the parent actor, which might handle and so hide them.
   */
  #watched(actor: AnyActor, logic: AnyActorLogic): AnyActorLogic {
    const note = (error: unknown): void => {
      if (error instanceof FaultlineError || onlyChecked.some((text) => text.test(String(error)))) {
        this.refuse(error, actor);
      }
    };
    const transition: AnyActorLogic['transition'] = (snapshot, event, scope) => {
      try {
        return logic.transition(snapshot, event, scope) as unknown;
      } catch (error) {
        note(error);
        throw error;
      }
    };
    const getInitialSnapshot: AnyActorLogic['getInitialSnapshot'] = (scope, input) => {
      const snapshot = logic.getInitialSnapshot(scope, input) as AnyMachineSnapshot;
      if (snapshot.status === 'error') note(snapshot.error);
      return snapshot;
    };
    return Object.create(logic, {
      transition: { value: transition },
      getInitialSnapshot: { value: getInitialSnapshot },
    }) as AnyActorLogic;
  }

  /**
   * An id for an actor without one. XState would generate a new one for each actor that ever runs.
   * Here, an id is free again once no actor has it and no data contains it, so that the number of
   * states stays finite.
   */
  #freeId(): string {
    const texts = [...objectsIn(this.#before)].flatMap((one): unknown[] =>
      Object.entries(one).flat(),
    );
    const stored = texts.flatMap((text) =>
      typeof text === 'string' ? (text.match(/x:\d+/g) ?? []) : [],
    );
    const taken = new Set([...this.#all.map(({ id }) => id), ...stored]);
    let number = 1;
    while (taken.has(`x:${number}`)) number += 1;
    this.#options.policy.madeUpIds.add(`x:${number}`);
    return `x:${number}`;
  }

  #replaceClock(system: SystemInside): void {
    const { scheduler } = system;
    const find = system.get.bind(system);
    const outside = this.#options.policy.outsideActor;
    if (outside !== undefined) system.get = (id) => find(id) ?? outside(id);
    interceptEvents(system, (deliver, source, target, event) => {
      // An actor that has stopped ignores every event.
      if (this.#isReviving || hasStopped(target)) return;
      deliver(source, target, this.#options.onEvent(event, target));
    });
    // oxlint-disable-next-line max-params -- This is XState's own function.
    scheduler.schedule = (source, target, event, delay, id) => {
      if (outsideMark(target) !== undefined) return;
      const raised = { event, delay, ...(id !== undefined && { id }) };
      const sendId = timerId(raised);
      this.#check(source, () => {
        const running = this.#timers.filter((one) => one.source === source);
        withTimer(
          placeOf(source, event),
          running.map((one) => ({ ...one, id: one.sendId })),
          raised,
        );
      });
      this.#timers = [...this.#timers, { source, target, event, delay, sendId, before: -1 }];
    };
    scheduler.cancel = (source, id) => {
      this.#timers = this.#timers.filter((one) => one.source !== source || one.sendId !== id);
    };
    scheduler.cancelAll = (source) => {
      this.#timers = this.#timers.filter((one) => one.source !== source);
    };
  }
}

/**
 * Patterns for errors that only occur in the checker, and for XState's errors about mistakes in a
 * chart.
 */
const onlyChecked: readonly RegExp[] = [
  /out of reach|read[- ]?only|not extensible/i,
  errorTexts.missingGuard,
  errorTexts.missingActor,
  errorTexts.endless,
];

/** Describes an actor's current step, for error messages. */
export function placeOf(actor: AnyActor, event: EventObject): Place {
  // `getSnapshot` throws until the first snapshot is complete.
  const snapshot = snapshotOf(actor);
  const from = snapshot && { snapshot };
  return { chart: actor.logic as AnyStateMachine, from, event };
}

/** Serializes live actors into an `ActorTree`. */
class Packer {
  /** The actors, by their index in the tree. */
  readonly order: AnyActor[] = [];
  readonly #marks = new Map<unknown, ActorMark>();
  /** The actors to which data refers. */
  readonly #referenced = new Set<AnyActor>();
  readonly #copies = new Map<object, unknown>();
  readonly #all: readonly AnyActor[];
  readonly #timers: readonly LiveTimer[];
  readonly #policy: ProcessPolicy;

  /** @param all - The actors of the process, the root first. */
  constructor(all: readonly AnyActor[], timers: readonly LiveTimer[], policy: ProcessPolicy) {
    this.#all = all;
    this.#timers = timers;
    this.#policy = policy;
    this.#include(all[0]!);
  }

  tree(logicOf: (actor: AnyActor) => ExplorableLogic): ActorTree {
    const data = new Map<AnyActor, RestingActor['data']>();
    const readAll = (): void => {
      const isNeeded = (actor: AnyActor) =>
        !data.has(actor) &&
        (actor === this.order[0] || this.#referenced.has(actor) || isReadable(actor, logicOf));
      let next = this.order.find(isNeeded);
      for (; next !== undefined; next = this.order.find(isNeeded))
        data.set(next, this.#dataOf(next));
    };
    readAll();
    for (const actor of this.#all) {
      if (!isRunning(actor)) continue;
      this.#include(actor);
      readAll();
    }
    const timers = this.#timers.map(({ source, target, event, delay, sendId }): RestingTimer => ({
      source: this.#include(source),
      target: this.#include(target),
      event: this.#pack(event),
      delay,
      sendId,
    }));
    readAll();
    const actors = this.order.map((actor): RestingActor => {
      const { kind, logic } = logicOf(actor);
      const parent = parentOf(actor);
      const snapshot = snapshotOf(actor)!;
      const isMachine = kind === 'machine' && data.has(actor);
      return {
        id: actor.id,
        src: actor.src,
        logic,
        parent: parent === undefined ? -1 : this.#include(parent),
        systemId: givenIds(actor).systemId,
        isSynced: isSynced(actor),
        isRunning: isRunning(actor),
        machineSnapshot: isMachine ? { ...snapshot, context: {}, children: {} } : undefined,
        data: data.get(actor) ?? { status: snapshot.status },
        children: isMachine ? this.#childrenOf(snapshot) : [],
      };
    });
    return { actors, timers };
  }

  #include(actor: AnyActor): number {
    const known = this.#marks.get(actor);
    if (known !== undefined) return known.index;
    const parent = parentOf(actor);
    // Parents come first, so that they exist when their children are restored.
    if (parent !== undefined) this.#include(parent);
    const index = this.order.push(actor) - 1;
    this.#marks.set(actor, Object.freeze({ xstate$$type: 1, index }));
    return index;
  }

  #dataOf(actor: AnyActor): RestingActor['data'] {
    const snapshot = snapshotOf(actor)!;
    for (const child of Object.values<AnyActor | undefined>(snapshot.children ?? {})) {
      // Leave out a finished child with a generated id. Nothing can address it, unless some data
      // refers to it.
      if (child !== undefined && (isRunning(child) || isNamed(child))) {
        this.#include(child);
      }
    }
    const { status, context, output, error } = snapshot as unknown as Readonly<
      Record<string, unknown>
    >;
    const finished = status === 'active' ? {} : { output, error };
    return this.#pack({ status, context, ...finished }) as RestingActor['data'];
  }

  #childrenOf({ children }: AnyMachineSnapshot): RestingActor['children'] {
    return Object.entries(children as Readonly<Record<string, AnyActor>>).flatMap(
      ([name, child]) => {
        const index = this.#marks.get(child)?.index;
        return index === undefined ? [] : [[name, index] as const];
      },
    );
  }

  /**
   * Replaces each reference to an actor in some data by an `ActorMark`. Data without references
   * stays the same object.
   */
  #pack(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value;
    const outside = outsideMark(value);
    if (outside !== undefined) return outside;
    if (isActor(value)) {
      // The chart may refer to an actor that the surrounding program has started.
      const isOwn = [...this.#all].includes(value);
      const foreign = isOwn ? undefined : this.#policy.outsideActor?.(value.id);
      if (foreign !== undefined) return outsideMark(foreign);
      this.#include(value);
      this.#referenced.add(value);
      return this.#marks.get(value);
    }
    if (!hasParts(value)) return value;
    return withParts(value, (part) => this.#pack(part), this.#copies);
  }
}

function hasParts(value: object): value is Readonly<Record<string, unknown>> {
  return isPlain(value) || isCollection(value);
}

/** Whether an actor's data can influence a later step without any reference to the actor. */
function isReadable(actor: AnyActor, logicOf: (actor: AnyActor) => ExplorableLogic): boolean {
  const { kind } = logicOf(actor);
  return isRunning(actor) && (kind === 'machine' || kind === 'reducer');
}

/** Whether the chart gave the actor its id: see `#freeId`. */
function isNamed(actor: AnyActor): boolean {
  return !/^x:\d+$/.test(actor.id);
}

/** Recognizes references to actors like XState does. */
export function isActor(value: object): value is AnyActor {
  return 'sessionId' in value && 'send' in value && 'ref' in value;
}

/**
 * Returns a function that replaces each `ActorMark` in some data by the item of `values` at the
 * mark's index.
 *
 * @param outside - Returns the value for an actor outside the process, by its id.
 */
export function unpacker(
  values: readonly unknown[],
  outside: (id: string) => unknown = outsideActor,
): (data: unknown) => unknown {
  const copies = new Map<object, unknown>();
  const unpack = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null || !hasParts(value)) return value;
    if ('xstate$$type' in value) {
      const { index, id } = value as unknown as Partial<ActorMark & OutsideMark>;
      return index === undefined ? outside(id ?? '') : values[index];
    }
    return withParts(value, unpack, copies);
  };
  return unpack;
}
