import type { AnyMachineSnapshot, AnyStateMachine, AnyStateNode, EventObject } from 'xstate';
import { memoize } from '../../base/maps.ts';
import { FaultlineError } from '../../base/errors.ts';
import { omitsEntryOrder, noteSnapshotRead } from './entry-order.ts';
import { explorable, type EnvironmentKind } from './actor-logic.ts';
import { LiveActors, placeOf, unpacker } from './actor-tree.ts';
import type { Answer } from './answer.ts';
import { timerNameEnd, vocabularyOf, type ChartRun } from './chart.ts';
import {
  actorNames,
  answersIn,
  declaredEvents,
  invokedIn,
  undeclaredValues,
  type DeclaredEnvironment,
} from './environment.ts';
import { Kind } from '../../protocol/values/tuples.ts';
import type { ValueTable } from '../../protocol/values/value-table.ts';
import { areSameItems, isSameData } from '../../protocol/plain-data.ts';
import { frozenCopy, withParts } from '../../protocol/values/copies.ts';
import { noteUse } from '../../protocol/without-clock.ts';
import {
  localState,
  TrialState,
  type ActorTree,
  type LocalState,
  type RestingActor,
  type Timer,
} from './local-state.ts';
import { positionsOf, sortedPositionsOf } from './configurations.ts';
import type { Trigger } from './trigger.ts';
import { outsideActor, outsideMark } from './outside-actor.ts';
import { PassedParts } from './parts.ts';
import { withContextIn, type Executable, type WritableCopies } from './repeated-step.ts';
import { explain, placeText, type Place } from './sandbox.ts';
import { StandIn, UndeclaredError, type Undeclared } from './undeclared.ts';
import { actorEvents, isOwnType, placesIn, resultEvents, withContext } from '../xstate.ts';

/** The process that takes a step, and its chart. */
export interface ActorRunner {
  /** The chart, as copied by `readyToExplore`. */
  readonly machine: AnyStateMachine;
  readonly process: string;
  readonly surroundings: DeclaredEnvironment;
  /** The table in which the next state is numbered. */
  readonly values: ValueTable;
}

/** The result of a step of a process with actors. */
export interface ActorReaction {
  readonly next: LocalState;
  /** The events that the root emits and logs, and the plain functions of all actors. */
  readonly executed: readonly (Executable & { readonly chart: AnyStateMachine })[];
  readonly parts: PassedParts;
  /** For each timer of `next`, its id before the step. Undefined if the step starts it. */
  readonly timersBefore: readonly (string | undefined)[];
  /** The ids of the timers that the step starts, in order. */
  readonly timersStarted: readonly string[];
  /** The names of the actors that the step starts and that still exist after it. */
  readonly actorsStarted: readonly string[];
}

/**
 * Computes what an event does to a process with actors. XState runs all of them until no event is
 * left.
 *
 * @param place - Names the step in errors.
 * @param copies - If given, the charts read writable copies of their data.
 * @throws UndeclaredError when the chart reads an answer that its role doesn't declare.
 *
 * Cost: 30-100 µs, depending on the number of actors.
 */
export function reactWithActors(
  runner: ActorRunner,
  place: ActorPlace,
  trigger: Trigger,
  copies?: WritableCopies,
): ActorReaction {
  const { machine, surroundings } = runner;
  const { actors, tree, executed, parts } = run(runner, place, trigger, copies);
  const { tree: rest, isNew } = actors.rest();
  const next = stateOf(runner.values, machine, rest, surroundings);
  const namesBefore = tree === undefined ? [] : timerNames(tree);
  const names = timerNames(rest);
  const before = new Map(
    names.map((name, index) => [name, namesBefore[actors.timers[index]!.before]]),
  );
  const timersBefore = next.timers.map(({ id }) => before.get(id));
  const timersStarted = names.filter((name) => before.get(name) === undefined);
  const actorsStarted = actorNames(rest).filter((_, index) => isNew(index));
  return { next, executed, parts, timersBefore, timersStarted, actorsStarted };
}

type ActorPlace = Place & { readonly from: LocalState | undefined };

/** Lets the actors of a process take a step. */
function run(
  { machine, process, surroundings }: ActorRunner,
  { from, ...place }: ActorPlace,
  trigger: Trigger,
  copies?: WritableCopies,
) {
  const { policy } = surroundings;
  const executed: ActorReaction['executed'][number][] = [];
  const parts = new PassedParts();
  const standIns = new StandIns();
  let failure: ActorFailure | undefined;
  const where = { ...place, from };
  const tree = from && treeOf(from);
  const actors: LiveActors = new LiveActors({
    machine: copies && from === undefined ? withContextIn(machine, copies) : machine,
    process,
    policy,
    copies,
    parts,
    onAction: (action, actor) => {
      if (parts.pass(action)) return;
      executed.push({ ...action, chart: actor.logic as AnyStateMachine, state: parts.state });
    },
    onEvent: (event, target) => {
      const given = standIns.watch(event);
      if (target === actors.root && event.type.startsWith(failed)) {
        failure = { id: event.type.slice(failed.length), error: standIns.errorIn(given) };
      }
      return given;
    },
    onRead: (read, index) => {
      // XState itself reads the snapshots of children. So only count the read if it could reveal an
      // order: for the root, or for a snapshot with several children.
      const { children = {} } = read as { readonly children?: object };
      if (index === 0 || Object.keys(children).length > 1)
        noteSnapshotRead({ chart: machine, policy });
      if (index === 0) return read;
      const before = tree?.actors[index];
      if (tree === undefined || before === undefined) return standIns.hide(read);
      if ('context' in before.data)
        return standIns.hide(read, undeclaredValues(surroundings, tree, index));
      return withoutAnswers(read, before, (key) => {
        const error = notStored(where, before, key);
        actors.refuse(error);
        throw error;
      });
    },
  });
  if (tree !== undefined) actors.continue(tree);
  take(actors, { tree, trigger, surroundings, standIns });
  if (actors.hasReadSession) noteUse({ kind: 'session', name: 'sessionId' });
  const snapshot = actors.rootSnapshot;
  if (snapshot.status === 'error' && failure !== undefined && actors.refusal === undefined) {
    requireHandled(where, failure, snapshot);
  }
  standIns.requireUnread(where);
  if (actors.refusal !== undefined) {
    const { error, actor } = actors.refusal;
    throw explain(actor === actors.root ? where : placeOf(actor, place.event), error);
  }
  if (snapshot.status === 'error') throw explain(where, snapshot.error);
  return { actors, tree, executed, parts };
}

/**
 * A copy of an actor's snapshot in which reading `output`, `error` or `context` throws. The state
 * doesn't store these results, because no data refers to the actor.
 *
 * @param refuse - Called when a chart reads one of these fields.
 */
function withoutAnswers(
  read: object,
  { logic }: RestingActor,
  refuse: (key: string) => never,
): object {
  const isActive = (read as AnyMachineSnapshot).status === 'active';
  const ofActive = explorable(logic).kind === 'observable' ? ['context'] : [];
  const keys = isActive ? ofActive : ['output', 'error', 'context'];
  const getters = keys.map((key) => [key, { get: () => refuse(key), enumerable: true }] as const);
  return Object.defineProperties({ ...read }, Object.fromEntries(getters));
}

function notStored(place: Place, { id }: RestingActor, key: string): FaultlineError {
  return new FaultlineError(
    'FL204',
    `${placeText(place)} reads the ${key} of the actor "${id}" through "self" or "system", which the checker does not support.`,
    'take it from the event in onDone, onError or onSnapshot, and store it with assign().',
  );
}

/** The prefix of the event types that report an actor's failure. The actor's id follows it. */
const failed = actorEvents('').onError;

/** The last failure of an actor that was reported to the root. */
interface ActorFailure {
  readonly id: string;
  readonly error: unknown;
}

/**
 * @throws FaultlineError `FL203` when the root has stopped because it doesn't handle the failure.
 */
function requireHandled(
  place: Place,
  { id, error: given }: ActorFailure,
  { error }: AnyMachineSnapshot,
) {
  if (error !== given) return;
  const message = given instanceof Error ? `: ${given.message}` : '';
  throw new FaultlineError(
    'FL203',
    `${placeText(place)} stops: its actor "${invokedIn(place.chart, id) ?? id}" fails, and there is no onError${message}.`,
    invokedIn(place.chart, id) === undefined
      ? `handle it: on: { '${failed}${id}': … }.`
      : 'add onError to the invoke.',
  );
}

interface Taking {
  readonly tree: ActorTree | undefined;
  readonly trigger: Trigger;
  readonly surroundings: DeclaredEnvironment;
  readonly standIns: StandIns;
}

/** Runs the actors until no event is left. */
function take(actors: LiveActors, { tree, trigger, surroundings, standIns }: Taking): void {
  switch (trigger.kind) {
    case 'start':
      actors.start(trigger.input);
      break;
    case 'event':
      actors.send(actors.root, unpacker([])(trigger.event) as EventObject);
      break;
    case 'timer':
      actors.fire(actors.timers[timerNames(tree!).indexOf(trigger.id)]!);
      break;
    case 'answer':
      give(actors, tree!, trigger.answer, { surroundings, standIns });
  }
}

/** Delivers a result of a promise, observable or callback, as the actor's own code would. */
function give(
  actors: LiveActors,
  tree: ActorTree,
  answer: Answer,
  { surroundings, standIns }: Pick<Taking, 'surroundings' | 'standIns'>,
): void {
  const index = actorNames(tree).indexOf(answer.actor);
  const { parent, logic } = tree.actors[index]!;
  const actor = actors.at(index);
  const { kind } = explorable(logic);
  const { outcome } = answer;
  if (outcome === 'sends' || outcome === 'receives') {
    const event = answer.value as EventObject;
    const declared = declaredEvents(surroundings, tree, index, outcome);
    const isDeclared = declared?.some((one) => isSameData(one, event)) ?? false;
    const given = isDeclared
      ? actors.readable({ event: frozenCopy(event) }).event
      : standIns.event({ source: answer.actor, outcome }, event);
    if (outcome === 'receives') actors.send(actor, given);
    else actors.send(actors.at(parent), given, actor);
    return;
  }
  const { data } = actors.readable({
    data: 'value' in answer ? frozenCopy(answer.value) : undeclaredValue(answer),
  });
  actors.send(
    actor,
    { type: resultEvents[kind as EnvironmentKind][outcome as never], data } as EventObject,
    actor,
  );
}

/** A placeholder in an actor's data for a value that the role doesn't declare. */
interface UndeclaredValue {
  readonly faultline$$undeclared: Undeclared;
}

function undeclaredValue({ actor, outcome }: Answer): UndeclaredValue {
  return { faultline$$undeclared: { source: actor, outcome } };
}

function undeclaredIn(value: unknown): Undeclared | undefined {
  const is = typeof value === 'object' && value !== null && 'faultline$$undeclared' in value;
  return is ? (value as UndeclaredValue).faultline$$undeclared : undefined;
}

/** Detects whether a chart reads undeclared values. */
class StandIns {
  readonly #read = new Map<StandIn, Undeclared>();
  /** For each stub that replaces the fields of an event, the type of that event. */
  readonly #types = new Map<StandIn, string>();
  /** For each event or snapshot that contains a stub, that stub. */
  readonly #hidden = new Map<object, StandIn>();

  /** Replaces an undeclared value in an event by a stub. */
  watch(event: EventObject): EventObject {
    // Only XState's own events contain the results of actors. Inspecting any other event would
    // count as a read by the chart.
    if (!isOwnType(event.type)) return event;
    const { snapshot } = event as EventObject & { readonly snapshot?: unknown };
    if (typeof snapshot !== 'object' || snapshot === null) return this.hide(event);
    const hidden = this.hide(snapshot);
    return hidden === snapshot ? event : ({ ...event, snapshot: hidden } as EventObject);
  }

  /**
   * Replaces the undeclared value in an event or a snapshot by a stub.
   *
   * @param ofContext - If given, the context is treated as undeclared, whatever its current value.
   */
  hide<Value extends object>(value: Value, ofContext?: Undeclared): Value {
    const { output, error, context } = value as Readonly<Record<string, unknown>>;
    const [inOutput, inError, inContext = ofContext] = [output, error, context].map(undeclaredIn);
    if (inOutput !== undefined) return this.#hide(value, 'output', inOutput);
    if (inError !== undefined) return this.#hide(value, 'error', inError);
    return inContext === undefined ? value : this.#hide(value, 'context', inContext);
  }

  /**
   * Wraps an event whose fields aren't declared. A chart may read its type, and any other read is
   * recorded as an error.
   */
  event(undeclared: Undeclared, event: EventObject): EventObject {
    const standIn = new StandIn(event.type);
    this.#types.set(standIn, event.type);
    const read = (key: string): unknown => {
      this.#read.set(standIn, undeclared);
      return (standIn.value as Readonly<Record<string, unknown>>)[key];
    };
    return new Proxy(event, {
      get: (_, key) =>
        (typeof key === 'symbol' || key in event ? Reflect.get(event, key) : read(key)) as unknown,
      has: (_, key) => key in event || (typeof key === 'string' && read(key) !== undefined),
    });
  }

  /** The error in an event, or its stub. This doesn't count as a read by the chart. */
  errorIn(event: EventObject): unknown {
    return this.#hidden.get(event)?.value ?? Object.getOwnPropertyDescriptor(event, 'error')?.value;
  }

  /** @throws UndeclaredError when the chart has read an undeclared value. */
  requireUnread(place: Place): void {
    const [first] = this.#read;
    if (first === undefined) return;
    const [standIn, undeclared] = first;
    const type = this.#types.get(standIn);
    const fields = standIn.example;
    const example = type === undefined ? fields : { type, ...(fields as object) };
    throw new UndeclaredError(placeText(place), undeclared, example);
  }

  #hide<Value extends object>(value: Value, key: string, undeclared: Undeclared): Value {
    const standIn = new StandIn('value');
    const get = (): unknown => {
      this.#read.set(standIn, undeclared);
      return standIn.value;
    };
    const hidden = Object.defineProperty({ ...value }, key, { get, enumerable: true });
    this.#hidden.set(hidden, standIn);
    return hidden;
  }
}

/** A local state as a tree of actors, even if the root is the only one. */
function treeOf({ actors, snapshot, timers }: LocalState): ActorTree {
  if (actors !== undefined) return actors;
  const { status } = snapshot;
  const context = snapshot.context as unknown;
  const root: RestingActor = {
    id: '',
    src: undefined,
    logic: snapshot.machine,
    parent: -1,
    systemId: undefined,
    isSynced: false,
    isRunning: true,
    machineSnapshot: snapshot,
    data: { status, context },
    children: [],
  };
  const own = timers.map(({ id, event, delay }) => ({
    source: 0,
    target: 0,
    sendId: id,
    event,
    delay,
  }));
  return { actors: [root], timers: own };
}

/** The local state of a process whose actors have handled all events. */
function stateOf(
  values: ValueTable,
  chart: AnyStateMachine,
  tree: ActorTree,
  surroundings: DeclaredEnvironment,
): LocalState {
  const { actors } = tree;
  const run = { chart, policy: surroundings.policy };
  const [{ data, machineSnapshot }] = actors as readonly [RestingActor];
  // Properties and traces show a reference to an actor as its id.
  const shown = unpacker(
    actors.map(({ id }) => id),
    (id) => id,
  )(data) as typeof data;
  const snapshot = { ...machineSnapshot, ...shown, children: {} } as AnyMachineSnapshot;
  if (snapshot.status !== 'active') return localState(values, run, snapshot, []);
  const names = timerNames(tree);
  const timers = tree.timers.map(({ event, delay }, index): Timer => {
    return { id: names[index]!, event: event as EventObject, delay };
  });
  if (actors.length === 1 && shown === data) return localState(values, run, snapshot, timers);
  return {
    values,
    ...numbersOf(values, run, tree, names),
    isRebuildable: false,
    isPlain: false,
    snapshot,
    timers: timers.sort((left, right) => (left.id < right.id ? -1 : 1)),
    answers: answersIn(chart, tree, surroundings),
    actors: tree,
  };
}

/**
 * The same local state with changed data: `change` is applied to the context of each actor and to
 * each timer's event.
 *
 * @param surroundings - Declares what the actors of the new state can answer.
 */
export function withData(
  chart: AnyStateMachine,
  state: LocalState,
  change: (data: unknown) => unknown,
  surroundings: DeclaredEnvironment,
): LocalState {
  const { values, actors: tree } = state;
  if (tree === undefined)
    return new TrialState(state, { chart, policy: surroundings.policy }, change).numbered;
  // Intern the references to actors, so that all references to one actor remain the same object
  // after copying.
  const marks = unpacker(
    tree.actors.map((_, index) => Object.freeze({ xstate$$type: 1, index })),
    (id) => outsideMark(outsideActor(id)),
  );
  const changed = (data: unknown) => marks(change(data));
  const actors = tree.actors.map((actor) => ({
    ...actor,
    id: change(actor.id) as string,
    children: actor.children.map(([name, child]) => [change(name) as string, child] as const),
    data: changed(actor.data) as RestingActor['data'],
  }));
  const running = tree.timers.map((timer) => ({ ...timer, event: changed(timer.event) }));
  return stateOf(values, chart, { actors, timers: running }, surroundings);
}

/**
 * A local state with changed data and timers. Unlike {@link withData}, it passes the name of each
 * actor to `change`, and can change delays.
 *
 * @param change - `data` gets each context, output and error with the name of its actor, which is
 * empty for the root. Both functions must keep the references to actors.
 */
export function withActorData(
  owner: ChartRun & DeclaredEnvironment,
  { values, snapshot, timers, actors: tree }: LocalState,
  change: {
    readonly data: (data: unknown, actor: string) => unknown;
    readonly timer: (timer: Timer) => Timer;
  },
): LocalState {
  if (tree === undefined) {
    const changed = withContext(snapshot, change.data(snapshot.context, ''));
    return localState(values, owner, changed, timers.map(change.timer));
  }
  const actors = actorNames(tree).map((name, at) => {
    const actor = tree.actors[at]!;
    const data = withParts(actor.data, (part) => change.data(part, name));
    return { ...actor, data: data as RestingActor['data'] };
  });
  const running = timerNames(tree).map((name, at) => {
    const { event, delay } = change.timer(timers.find(({ id }) => id === name)!);
    return { ...tree.timers[at]!, event, delay };
  });
  return stateOf(values, owner.chart, { actors, timers: running }, owner);
}

/**
 * The numbers that identify a tree of actors: `key` for its data, and `form` for its exact
 * representation. See `LocalState`.
 */
function numbersOf(
  values: ValueTable,
  { chart, policy }: ChartRun,
  tree: ActorTree,
  names: readonly string[],
): Pick<LocalState, 'key' | 'form'> {
  const sorted = sortedByName(tree);
  // A chart that reads its own snapshot can see the order in which actors were started.
  const shown = sorted === tree || omitsEntryOrder({ chart, policy }) ? sorted : tree;
  const formOf = (of: ActorTree, positions: typeof positionsOf) => {
    const data = dataIn(chart, of, names);
    const where = (index: number) => data[index - 1]![1];
    const all = [treeText(of, names, positions), ...data.map(([value]) => value)];
    const source = { where, classes: policy.classes };
    const form = values.formOf(all, source);
    for (const value of all) values.numberOf(value, source);
    return form;
  };
  const visible = (nodes: readonly AnyStateNode[]) => {
    const entered = positionsOf(nodes);
    const ascending = sortedPositionsOf(nodes);
    const isUsual = areSameItems(entered, ascending);
    return isUsual || omitsEntryOrder({ chart: nodes[0]!.machine, policy }) ? ascending : entered;
  };
  const { tuples } = values;
  const key = tuples.canonicalOf(formOf(sorted, sortedPositionsOf));
  return { key, form: tuples.of(Kind.variant, [key, formOf(shown, visible)]) };
}

/** A value, and its description for errors. */
type Named = readonly [value: unknown, where: string];

/** All data in a tree of actors, each value with a description for error messages. */
function dataIn(
  chart: AnyStateMachine,
  { actors, timers }: ActorTree,
  names: readonly string[],
): readonly Named[] {
  const data = actors.flatMap(({ data: { status, ...values }, id, parent }): readonly Named[] => {
    const owner = parent < 0 ? `chart "${chart.id}"` : `the actor "${id}" of chart "${chart.id}"`;
    return Object.entries(values)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [value, `the ${name} of ${owner}`]);
  });
  const events = inOrder(names).map((index): Named => [
    timers[index]!.event,
    `the event of timer "${names[index]!}"`,
  ]);
  return [...data, ...events];
}

/** The indices of the texts in alphabetical order. */
function inOrder(texts: readonly string[]): readonly number[] {
  return [...texts.keys()].sort((one, other) => (texts[one]! < texts[other]! ? -1 : 1));
}

/**
 * The same tree with its actors in alphabetical order, whatever the order in which they were
 * started.
 */
function sortedByName(tree: ActorTree): ActorTree {
  const { actors, timers } = tree;
  const order = inOrder(actorNames(tree));
  const isSorted = order.every((from, to) => from === to);
  const isInOrder = ({ children }: RestingActor) =>
    children.every(([name], at) => at === 0 || children[at - 1]![0] < name);
  if (isSorted && actors.every(isInOrder)) return tree;
  const places = actors.map((_, index) => order.indexOf(index));
  const moved = unpacker(
    places.map((index) => Object.freeze({ xstate$$type: 1, index })),
    (id) => outsideMark(outsideActor(id)),
  );
  return {
    actors: order.map((index) => {
      const { parent, children, data, ...actor } = actors[index]!;
      return {
        ...actor,
        parent: places[parent] ?? -1,
        data: moved(data) as RestingActor['data'],
        children: inOrder(children.map(([name]) => name)).map((at) => {
          const [name, child] = children[at]!;
          return [name, places[child]!] as const;
        }),
      };
    }),
    timers: timers.map(({ source, target, event, ...timer }) => ({
      ...timer,
      source: places[source]!,
      target: places[target]!,
      event: moved(event),
    })),
  };
}

function treeText(
  { actors, timers }: ActorTree,
  names: readonly string[],
  positions: (nodes: readonly AnyStateNode[]) => readonly number[],
): string {
  const each = actors.map(({ machineSnapshot, src, logic, data: values, ...actor }) => [
    ...[
      actor.parent < 0 ? '' : actor.id,
      actor.parent,
      actor.systemId,
      actor.isSynced,
      actor.isRunning,
      actor.children,
    ],
    // Leave out the root's logic. Each search has its own copy of that chart, and keys must be
    // comparable between searches.
    actor.parent < 0 ? '' : typeof src === 'string' ? src : numberOf(logic),
    ...[values.status, Object.keys(values)],
    machineSnapshot && placesText(machineSnapshot, positions),
  ]);
  const running = inOrder(names).map((index) => {
    const { source, target, delay } = timers[index]!;
    return [names[index], source, target, delay];
  });
  return JSON.stringify({ each, running });
}

function placesText(
  snapshot: AnyMachineSnapshot,
  positions: (nodes: readonly AnyStateNode[]) => readonly number[],
): unknown {
  const { active, history } = placesIn(snapshot);
  const ids = Object.keys(history).sort();
  return [positions(active), ids.map((id) => [id, positions(history[id] ?? [])])];
}

let logicCount = 0;

/** A unique number for actor logic that has no name. */
const numberOf = memoize((_: object) => logicCount++);

/** The ids of the timers of a tree, each unique. The root's timers keep the ids of the chart. */
function timerNames(tree: ActorTree): readonly string[] {
  const names = actorNames(tree);
  return tree.timers.map(({ source, sendId }) => {
    if (source === 0) return sendId;
    const machine = tree.actors[source]!.machineSnapshot?.machine as AnyStateMachine | undefined;
    const name = machine === undefined ? sendId : vocabularyOf(machine).timerName({ id: sendId });
    const full = `${name} in ${names[source]!}`;
    // Append the id, because timers of different states can have the same name, and fairness must
    // distinguish them.
    return name === sendId ? full : `${full}${timerNameEnd}${sendId}`;
  });
}
