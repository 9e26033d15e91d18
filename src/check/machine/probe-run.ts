import type { AnyMachineSnapshot, AnyStateNode, EventObject } from 'xstate';
import { isActor } from '../../engine/statechart/actor-tree.ts';
import { stateText, type ChartRun } from '../../engine/statechart/chart.ts';
import { scopeFor } from '../../engine/statechart/compute-step.ts';
import { outsideActor } from '../../engine/statechart/outside-actor.ts';
import { keysRead, calledNames, payloadOf, spreadNow, typesRead, unnamedKey } from './payload.ts';
import type { Executable } from '../../engine/statechart/repeated-step.ts';
import { selfOf } from '../../engine/statechart/sandbox.ts';
import { actionTypes, errorTexts, placesIn, startType } from '../../engine/xstate.ts';
import { type TrialGuards, shapeOf, type ProbedContext } from './trial-guards.ts';

/**
 * A trial run continues from the same set of active states this many times, even if the context has
 * nothing new.
 */
const visitsMax = 4;

/** The settings of a trial run: which events it sends to the machine, and when it ends. */
interface ProbeContext {
  readonly isOver: (steps: number) => boolean;
  readonly eventsFor: (active: readonly AnyStateNode[]) => readonly EventObject[];
  /** The functions that compute the inputs of the actors that a state invokes. */
  readonly inputsFor: (node: AnyStateNode) => readonly unknown[];
}

/** What one trial run of a machine has shown about its payloads and its context. */
export interface ProbeResult {
  /**
   * For each field of the context, its initial number of items plus the most that one step has
   * added.
   */
  readonly sizes: ReadonlyMap<string, number>;
  /** Whether a step has failed because it read a field of `undefined`. */
  readonly missesValue: boolean;
  /**
   * Whether an error has revealed something new about a payload, such as a method. The run is then
   * worth repeating.
   */
  readonly hasLearned: boolean;
  /**
   * The number of items at which a field of the context stops growing. Undefined if it keeps
   * growing, or never grows.
   */
  readonly ceilingOf: (part: string) => number | undefined;
  /** The types of the events whose payloads the machine adds to a list in its context. */
  readonly listed: ReadonlySet<string>;
  /** How many different sets of active states the run has reached. */
  readonly reached: number;
  /**
   * Whether the machine copies all fields of its input when it starts, as in
   * `context: ({ input }) => ({ ...input })`.
   */
  readonly copiesInput: boolean;
}

/**
 * Makes a trial run, to find out what payloads a machine expects: sends all events in each set of
 * active states that the machine reaches. It does so again whenever a field of the context looks
 * new there (see `shapeOf`), because a guard may wait for the third attempt, or for an address.
 */
export function runProbe(
  { chart: machine, policy }: ChartRun,
  input: unknown,
  guards: TrialGuards,
  { isOver, eventsFor, inputsFor }: ProbeContext,
): ProbeResult {
  const self = selfOf(machine, machine.id, { policy, parent: outsideActor('parent') });
  const visits = new Map<string, number>();
  /**
   * What the trial run has seen: each key combines the active states, a field of the context, and a
   * rough summary of that field's value.
   */
  const known = new Set<string>();
  const open: AnyMachineSnapshot[] = [];
  const later: AnyMachineSnapshot[] = [];
  const sizes = { first: new Map<string, number>(), gains: new Map<string, number>() };
  let steps = 0;
  const listed = new Set<string>();
  const errors = { hasLearned: false, missesValue: false };
  /** For each field of the context, the last snapshot in which it has grown. */
  const grown = new Map<string, AnyMachineSnapshot>();
  const noteError = (error: unknown): void => {
    if (!(error instanceof Error)) return;
    errors.hasLearned = learnFrom(error) || errors.hasLearned;
    errors.missesValue ||= /\bundefined\b/.test(error.message);
  };
  const noteSizes = (
    snapshot: AnyMachineSnapshot,
    event: EventObject,
    before?: ProbedContext,
  ): void => {
    const { first, gains } = sizes;
    for (const [part, value] of Object.entries((snapshot.context ?? {}) as ProbedContext)) {
      if (before === undefined) first.set(part, sizeOf(value));
      else if (value !== before[part]) {
        if (isLonger(value, before[part])) listed.add(event.type);
        const gain = sizeOf(value) - sizeOf(before[part]);
        gains.set(part, Math.max(gains.get(part) ?? 0, gain));
        if (gain > 0) grown.set(part, snapshot);
      }
    }
  };
  const attempt = (event: EventObject, step: () => unknown, before?: ProbedContext): void => {
    steps += 1;
    keysRead.length = 0;
    spreadNow.length = 0;
    typesRead.length = 0;
    const { value, failure } = policy.run(step);
    const snapshot = value as AnyMachineSnapshot | undefined;
    noteError(failure?.error ?? snapshot?.error);
    if (snapshot?.status === 'done') visits.set(stateText(snapshot.value), 1);
    if (snapshot?.status !== 'active') return;
    for (const compute of activeNodes(snapshot).flatMap(inputsFor)) {
      if (typeof compute !== 'function') continue;
      const context: unknown = snapshot.context;
      policy.run(() => (compute as (given: object) => unknown)({ context, event, self }));
    }
    noteSelection(snapshot.context, 2);
    noteCopies(snapshot.context as ProbedContext, before);
    const text = stateText(snapshot.value);
    const visited = visits.get(text) ?? 0;
    visits.set(text, visited + 1);
    const parts = Object.entries((snapshot.context ?? {}) as ProbedContext);
    noteSizes(snapshot, event, before);
    const novel = parts.map(([part, value]) => `${text} ${part} ${shapeOf(value)}`);
    const isNovel = novel.some((one) => !known.has(one));
    novel.forEach((one) => known.add(one));
    if (isNovel || visited < visitsMax) open.push(snapshot);
    // A guard may compare two fields, so a context is also explored if only the combination of its
    // values is new. There can be many such contexts, so they come last.
    const combined = `${text} ${parts.map(([, value]) => shapeOf(value)).join()}`;
    if (!known.has(combined) && !isNovel && visited >= visitsMax) later.push(snapshot);
    known.add(combined);
  };
  const noteEffect = ({ type, params }: Executable): void => {
    // Of XState's actions, only `stopChild` has its argument directly as `params`. So if `params`
    // is an unknown payload, that payload is taken to be the id of the actor to stop.
    const stopped = payloadOf(params);
    if (stopped !== undefined) return stopped.useAs('text');
    const { to, delay } = (params ?? {}) as Readonly<Record<'to' | 'delay', unknown>>;
    if (type === actionTypes.sendTo) payloadOf(to)?.useAs('actor');
    payloadOf(delay)?.useAs('number');
  };
  attempt({ type: startType, input } as EventObject, () =>
    machine.getInitialSnapshot(scopeFor(noteEffect, self.in(undefined)), input),
  );
  const copiesInput = spreadNow.some((one) => one === payloadOf(input));
  for (const snapshot of open) {
    for (const event of eventsFor(activeNodes(snapshot))) {
      // The event is first sent with the real results of the guards. Then each guard that reads a
      // payload is forced to be the only true one.
      for (let chosen = 0; chosen <= guards.count; chosen += 1) {
        if (isOver(steps)) break;
        guards.choose(chosen);
        const scope = scopeFor(noteEffect, self.in(snapshot));
        const step = () => machine.transition(snapshot, event, scope);
        attempt(event, step, snapshot.context as ProbedContext);
      }
    }
    const next = snapshot === open.at(-1) ? later.shift() : undefined;
    if (next !== undefined) open.push(next);
  }
  const parts = [...new Set([...sizes.first.keys(), ...sizes.gains.keys()])];
  const successorsOf = function* (snapshot: AnyMachineSnapshot) {
    for (const event of eventsFor(activeNodes(snapshot))) {
      const scope = scopeFor(noteEffect, self.in(snapshot));
      yield policy.run(() => machine.transition(snapshot, event, scope)).value;
    }
  };
  return {
    ...errors,
    ceilingOf: (part) => (isOver(0) ? undefined : ceilingOf(part, grown.get(part), successorsOf)),
    listed,
    reached: visits.size,
    copiesInput,
    sizes: new Map(
      parts.map((part) => [part, (sizes.first.get(part) ?? 0) + (sizes.gains.get(part) ?? 0)]),
    ),
  };
}

/**
 * Learns from the error of a step. After "x is not a function", unknown payloads get the method
 * `x`. After a failed `assertEvent`, the payload gets the expected type. Returns whether the trial
 * run should be repeated.
 */
function learnFrom({ message }: Error): boolean {
  const method = /([\w$]+) is not a function/.exec(message)?.[1];
  if (method !== undefined) return calledNames.size < calledNames.add(method).size;
  const asserted = errorTexts.assertedTypes.exec(message)?.[1];
  const payload = typesRead.at(-1);
  if (asserted === undefined || payload === undefined || payloadOf(payload.asValue()) === undefined)
    return false;
  payload.settle(...asserted.split('", "'));
  return true;
}

/** The limits of {@link ceilingOf}: the items that a field may gain, and the steps to try. */
const growthMax = { items: 400, steps: 3000 };

/**
 * Lets a field of the context grow for as long as some path of events makes it larger.
 *
 * @returns The field's final number of items. Undefined if it is still growing at the limit.
 */
function ceilingOf(
  part: string,
  start: AnyMachineSnapshot | undefined,
  successorsOf: (snapshot: AnyMachineSnapshot) => Iterable<AnyMachineSnapshot | undefined>,
): number | undefined {
  if (start === undefined) return undefined;
  const sizeIn = ({ context }: AnyMachineSnapshot) => sizeOf((context as ProbedContext)[part]);
  const first = sizeIn(start);
  let size = first;
  let steps = 0;
  // Holds one snapshot for each set of active states, all with the largest size of the field so
  // far. The loop refills the map whenever that size grows.
  const open = new Map([[stateText(start.value), start]]);
  for (const snapshot of open.values()) {
    for (const next of successorsOf(snapshot)) {
      steps += 1;
      if (steps > growthMax.steps || size > first + growthMax.items) return undefined;
      const nextSize = next?.status === 'active' ? sizeIn(next) : -1;
      if (next === undefined || nextSize < size) continue;
      const hasGrown = nextSize > size;
      if (hasGrown) open.clear();
      size = nextSize;
      if (!open.has(stateText(next.value))) open.set(stateText(next.value), next);
      if (hasGrown) break;
    }
  }
  return size;
}

/**
 * Finds the object in the context into which the last step has spread a payload, as in
 * `{ ...form, ...event.changes }`, and gives the payload that object's fields.
 */
function noteCopies(context: ProbedContext, before: ProbedContext | undefined): void {
  const [copied] = spreadNow;
  if (copied === undefined || before === undefined) return;
  const record = Object.keys(context)
    .filter((part) => context[part] !== before[part])
    .map((part) => before[part])
    .find((value) => typeof value === 'object' && value !== null && !Array.isArray(value));
  // If no object in the context has changed, the payload may have been spread into the context
  // itself: `assign(({ event: { type, ...changes } }) => changes)`.
  if (context !== before) copied.copyFields(record ?? before);
}

/**
 * The most indices that are tried for a payload that selects a cell of a list. Five allow three in
 * a row in tic-tac-toe, and keep the check quick.
 */
const positionsMax = 5;

/** Whether a list has gained an item that is or contains the proxy for an unknown payload. */
function isLonger(value: unknown, before: unknown): boolean {
  const itemsOf = (list: unknown): readonly unknown[] | undefined =>
    Array.isArray(list) || list instanceof Map
      ? [...(list.values() as Iterable<unknown>)]
      : undefined;
  const items = itemsOf(value) ?? [];
  if (items.length <= (itemsOf(before)?.length ?? Infinity)) return false;
  const item = items.at(-1);
  if (payloadOf(item) !== undefined) return true;
  return typeof item === 'object' && item !== null && Object.values(item).some(payloadOf);
}

/**
 * The number of nested items in a field of a context. The contents of actors and of unknown
 * payloads don't count. A cycle is only cut off here, and reported as an error later.
 */
function sizeOf(value: unknown, around: readonly unknown[] = []): number {
  const isData = typeof value === 'object' && value !== null && payloadOf(value) === undefined;
  if (!isData || isActor(value) || around.includes(value)) return 0;
  const inside = [...around, value];
  return Object.values(value).reduce((sum: number, part) => sum + 1 + sizeOf(part, inside), 0);
}

/**
 * Finds the object in the context in which a payload was used as a key, as in
 * `{ ...form, [event.field]: event.value }`. That object's keys become the payload's possible
 * values.
 */
function noteSelection(value: unknown, depth: number): void {
  const key = keysRead.at(-1);
  if (key === undefined || depth === 0 || typeof value !== 'object' || value === null) return;
  if (payloadOf(value) !== undefined || isActor(value)) return;
  if (Array.isArray(value)) {
    // A list of primitives may be the board of a game, so the payload gets the indices of its
    // cells.
    const isBoard = value.length > 1 && value.every((cell) => typeof cell !== 'object' || !cell);
    if (isBoard) key.choose([...value.keys()].slice(0, positionsMax));
    return;
  }
  if (!Object.hasOwn(value, unnamedKey)) {
    for (const part of Object.values(value)) noteSelection(part, depth - 1);
    return;
  }
  const isText = (part: unknown) => typeof part === 'string' || (part ?? null) === null;
  const names = Object.entries(value).flatMap(([name, part]) =>
    name !== unnamedKey && (isText(part) || payloadOf(part) !== undefined) ? [name] : [],
  );
  if (names.length > 0) key.choose(names);
}

function activeNodes(snapshot: AnyMachineSnapshot): readonly AnyStateNode[] {
  return placesIn(snapshot).active;
}
