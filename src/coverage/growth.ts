import type { Ending } from '../engine/explore/breadth-first.ts';
import type { Pausable } from '../engine/explore/pausable.ts';
import { itemsIn } from '../protocol/machine.ts';
import { isCollection, isPlain, membersOf, valueSet } from '../protocol/plain-data.ts';
import type { Model } from '../protocol/model.ts';
import type { StateSlots } from '../engine/system/state-slots.ts';
import {
  contextAt,
  contextsIn,
  fieldCode,
  partsIn,
  type FoundContext,
} from '../audit/found-values.ts';
import { typesReadBy, whyMessagesHinder } from '../engine/system/pile-up.ts';
import { System } from '../engine/system/system.ts';
import { getOrMake } from '../maps.ts';
import { keepsRising } from './rising-run.ts';
import { sinceStart } from '../protocol/clock-time.ts';

/** A value in the states that kept growing during a search. */
export interface Growth {
  /** `receipt of queue`, or `messages to worker`. */
  readonly what: string;
  /** The largest value: a number, or the length of a list or record. */
  readonly most: number;
  /** The field of `defineProtocol` that would limit it: `network: { order: 'set' }`, or a constraint that admits `most`. */
  readonly bound: string;
  /** A stimulus without a limit that sends these messages: `want of client`. */
  readonly stimulus?: string;
  /** Present for messages that need no bound, because the covering search handles any number of them. */
  readonly isCoverable?: true;
  /** Present if the value is or contains a Set with equal items. `most` is then the size of that Set. */
  readonly hasEqualItems?: true;
}

/** A value that has reached a new maximum this many times may grow forever. */
const recordsMin = 6;
/** The microseconds for the long runs of one hint, which nothing can interrupt, and between two pauses. A later call continues the runs. */
const [hintWork, sliceWork] = [800_000, 20_000];

/**
 * Lists the data that was still growing when a search was cut short: numbers, lists and records in contexts, and
 * messages in flight. This is the usual reason why a search does not end. A value in a context is only listed if a long
 * run confirms that it keeps rising.
 *
 * Cost: one look at each distinct local state, inbox and channel content, and `keepsRising` once for each suspect value.
 *
 * @returns Sets with equal items first, then the largest, with one entry for all processes of a role. Empty when the search was
 * complete, or stopped because it had found enough.
 */
export function growthUntil(
  ending: Ending | 'interrupted',
  stateSlots: StateSlots,
): readonly Growth[] {
  if (ending === 'complete' || ending === 'stopped') return [];
  const sets = setsWithEqualItems(stateSlots);
  // After Ctrl-C, a user may have to wait for two hints: one during the search, and one at its end.
  const budget = { work: ending === 'interrupted' ? hintWork / 2 : hintWork };
  const others = risingIn(stateSlots)
    .filter(([what]) => !sets.some((set) => set.what === what))
    .filter(
      ([what, { field }]) => field === undefined || isConfirmed(stateSlots, what, field, budget),
    )
    .map(([what, { most, boundOf }]) => ({
      what,
      most,
      bound: boundOf(),
      ...causeOf(what, stateSlots),
      ...(isCoverable(what, stateSlots) && { isCoverable: true as const }),
    }));
  return [...sets, ...others];
}

/**
 * The largest value that keeps growing in a search, and also in a long run. Unlike the hints of {@link growthUntil}, this is a
 * reason to give up the search. So messages need that run, too: twenty retries look endless at first.
 */
export function* confirmedGrowth(stateSlots: StateSlots): Pausable<ConfirmedGrowth | undefined> {
  const dataFirst = risingIn(stateSlots).toSorted(
    ([, one], [, other]) => Number(!one.field) - Number(!other.field),
  );
  for (const [what, { field, most }] of dataFirst) {
    const ask = () =>
      isConfirmed(stateSlots, field ? what : 'messages', field, { work: sliceWork });
    while (ask() === undefined) yield;
    if (ask()) return { what, most, isOfMessages: field === undefined };
  }
  return undefined;
}

/** A value that keeps growing in a long run, too. */
export interface ConfirmedGrowth extends Pick<Growth, 'what' | 'most'> {
  /** True if no data of a chart grows, but only the number of messages in flight. */
  readonly isOfMessages: boolean;
}

/** The values that have reached a new maximum often and recently, by name, the largest first. */
function risingIn(stateSlots: StateSlots): readonly (readonly [what: string, sizes: Sizes])[] {
  // A list of processes, or a message from each, grows up to their number and then no more.
  const usual = stateSlots.processes.length;
  const sizes = new Map<string, Sizes>();
  for (const { what, size, boundOf, field } of sizesIn(stateSlots)) {
    const known = sizes.get(what) ?? {
      seen: 0,
      records: 0,
      lastRecord: 0,
      most: size,
      boundOf,
      field,
    };
    sizes.set(what, known);
    known.seen += 1;
    if (size <= known.most) continue;
    known.records += 1;
    known.lastRecord = known.seen;
    known.most = size;
  }
  return [...sizes]
    .filter(
      ([, { seen, records, lastRecord, most }]) =>
        records >= recordsMin && lastRecord > seen / 4 && most > usual,
    )
    .sort(([, one], [, other]) => other.most - one.most);
}

/**
 * Continues the long run for a value. Returns undefined if the budget runs out first.
 *
 * @param field - Undefined for the number of messages in flight.
 */
function isConfirmed(
  { model }: StateSlots,
  what: string,
  field: Field | undefined,
  budget: { work: number },
): boolean | undefined {
  const runs = getOrMake(longRuns, model, () => new Map<string, LongRun>());
  const run = getOrMake(runs, what, (): LongRun => {
    // A single run needs no ages.
    const system = new System(model.clocks?.ages === undefined ? model : { ...model, clocks: {} });
    const countIn = (slots: Int32Array) =>
      slots.reduce((sum, value, slot) => sum + system.stateSlots.itemsAt(slot, value).length, 0);
    return { rest: field ? isUnbounded(system, field) : keepsRising(system, countIn, true) };
  });
  while (run.rest !== undefined && budget.work > 0) {
    const step = run.rest.next();
    if (step.done === true) [run.rest, run.answer] = [undefined, step.value];
    else budget.work -= step.value;
  }
  return run.answer;
}

interface LongRun {
  rest: Pausable<boolean, number> | undefined;
  answer?: boolean;
}

/** By the name of the value. A running check asks again and again. */
const longRuns = new WeakMap<Model, Map<string, LongRun>>();

/** A list that doubles in each step would fill the memory before it has risen often. */
const itemsMax = 50_000;

function isUnbounded(system: System, { slot: example, key }: Field): Pausable<boolean, number> {
  const { stateSlots } = system;
  const { owner } = stateSlots.chartAt(example)!;
  const sizes = new Map<string, number>();
  const sizeAt = (value: number, slot: number) => {
    if (stateSlots.chartAt(slot)?.owner !== owner) return -Infinity;
    return getOrMake(sizes, `${slot} ${value}`, () => {
      const data = contextAt(stateSlots, slot, value)[key];
      return itemsIn(data) > itemsMax ? Infinity : sizeOf(data);
    });
  };
  return keepsRising(system, (slots) => Math.max(...Array.from(slots, sizeAt)));
}

function sizeOf(value: unknown): number {
  return typeof value === 'number' ? value : itemsIn(value);
}

/** Equal items pile up as a search goes deeper, so the last contexts of each process are enough. */
const lastContextsMax = 500;

/** The keys of contexts with a Set that holds equal items. Messages can't contain Sets. */
function setsWithEqualItems(stateSlots: StateSlots): readonly Growth[] {
  const owners = [
    ...stateSlots.processes.map(({ declaration: { role } }, slot) => {
      const test = (code: string) => `view.all('${role}').every(({ context }) => ${code})`;
      return { name: role, slot, context: 'context', test };
    }),
    ...stateSlots.monitors.map(({ declaration: { id } }, index) => {
      const slot = stateSlots.monitorSlot(index);
      return { name: id, slot, context: `view.monitor('${id}').context`, test: String };
    }),
  ];
  const found = new Map<string, Growth>();
  for (const { name, slot, context, test } of owners) {
    const contexts = [...contextsIn(stateSlots, slot, lastContextsMax)];
    for (const [key, value] of contexts.flatMap((one) => Object.entries(one))) {
      const [what, most] = [`${key} of ${name}`, sizeWithEqualItems(value)];
      if (most <= (found.get(what)?.most ?? 0)) continue;
      const isSet = value instanceof Set && value.size === most;
      const code = isSet
        ? `(${fieldCode(context, key)}?.size ?? 0) <= ${most}`
        : boundCode(context, key, contexts);
      const bound = `constraint: (view) => ${test(code)}`;
      found.set(what, { what, most, bound, hasEqualItems: true });
    }
  }
  return [...found.values()];
}

/** The size of the largest Set in a value that holds equal items, or 0. */
function sizeWithEqualItems(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  if (!isPlain(value) && !isCollection(value)) return 0;
  const own = value instanceof Set && valueSet(value).size < value.size ? value.size : 0;
  return membersOf(value).reduce(
    (most: number, part) => Math.max(most, sizeWithEqualItems(part)),
    own,
  );
}

/** Whether these are messages that neither wait in a queue nor are read by a property. */
function isCoverable(what: string, stateSlots: StateSlots): boolean {
  const { model, messageTable, queries, channels, tables } = stateSlots;
  const isReceiver = (process: number) => what === `messages to ${model.processes[process]!.role}`;
  const read = typesReadBy(queries);
  const own = messageTable.messages.filter(({ to }) => isReceiver(to));
  const isQueued = channels.some(
    ({ to, slot, channel }) =>
      isReceiver(to) && channel.items(tables.valueCount(slot) - 1).length > model.processes.length,
  );
  const isRead = read.has(undefined) || own.some(({ event }) => read.has(event.type));
  return own.length > 0 && !isQueued && !isRead && whyMessagesHinder(model) === undefined;
}

function causeOf(what: string, { model, processes }: StateSlots): Pick<Growth, 'stimulus'> {
  const receivers = model.processes.flatMap(({ id, role }) =>
    what === `messages to ${role}` ? id : [],
  );
  for (const process of processes) {
    const type = process.endlessStimulus(receivers);
    if (type !== undefined) return { stimulus: `${type} of ${process.declaration.role}` };
  }
  return {};
}

/** A key in the contexts of a role or monitor. */
interface Field {
  /** The slot of the monitor, or of any process of the role. */
  readonly slot: number;
  readonly key: string;
}

interface Sizes {
  seen: number;
  records: number;
  /** The number of values seen when the maximum was reached. */
  lastRecord: number;
  most: number;
  readonly boundOf: Sized['boundOf'];
  readonly field: Field | undefined;
}

interface Sized {
  readonly what: string;
  readonly size: number;
  /** Writes the field of `defineProtocol` that would limit the size. */
  readonly boundOf: () => string;
  /** Absent for messages. */
  readonly field?: Field;
}

/** The sizes of inboxes, context fields and channels, in the order in which the search found them. */
function* sizesIn(stateSlots: StateSlots): Generator<Sized> {
  const { model, tables, processes, monitors, channels, inboxes } = stateSlots;
  // Most often, a timer sends the same message again.
  const boundOfMessages = () =>
    model.network.order === 'unordered'
      ? networkAsSet(model)
      : `constraint: (view) => view.messages.length <= ${messagesMost(stateSlots)}`;
  for (const [slot, process] of processes.entries()) {
    const { role } = process.declaration;
    const boundOfKey = (key: string) => {
      const slots = model.processes.flatMap((other, at) => (other.role === role ? at : []));
      function* contexts() {
        for (const at of slots) yield* contextsIn(stateSlots, at);
      }
      return `view.all('${role}').every(({ context }) => ${boundCode('context', key, contexts())})`;
    };
    const what = `messages to ${role}`;
    // A set grows only as far as there are different messages. A constraint on it would also rule out dropping obsolete ones.
    for (const inbox of model.network.order === 'set' ? [] : partsIn(stateSlots, slot, 'inboxes')) {
      yield { what, size: inboxes.items(inbox).length, boundOf: boundOfMessages };
    }
    for (const context of contextsIn(stateSlots, slot))
      yield* sizesOf(role, slot, context, boundOfKey);
  }
  for (const [index, monitor] of monitors.entries()) {
    const { id } = monitor.declaration;
    const slot = stateSlots.monitorSlot(index);
    const boundOfKey = (key: string) =>
      boundCode(`view.monitor('${id}').context`, key, contextsIn(stateSlots, slot));
    for (const context of contextsIn(stateSlots, slot))
      yield* sizesOf(id, slot, context, boundOfKey);
  }
  for (const { slot, to, channel } of channels) {
    const what = `messages to ${processes[to]!.declaration.role}`;
    for (let value = 0; value < tables.valueCount(slot); value += 1) {
      yield { what, size: channel.items(value).length, boundOf: boundOfMessages };
    }
  }
}

/** No state that was found has more messages in flight. */
function messagesMost(stateSlots: StateSlots): number {
  const { tables, processes, inboxes, channels } = stateSlots;
  const longest = (lists: readonly (readonly number[])[]) =>
    lists.reduce((most, { length }) => Math.max(most, length), 0);
  const inInboxes = processes.map((_, slot) =>
    longest(partsIn(stateSlots, slot, 'inboxes').map((inbox) => inboxes.items(inbox))),
  );
  const inChannels = channels.map(({ slot, channel }) =>
    longest(Array.from({ length: tables.valueCount(slot) }, (_, value) => channel.items(value))),
  );
  return [...inInboxes, ...inChannels].reduce((sum, most) => sum + most, 0);
}

/** The network that the protocol declares, as code, but with equal messages counted as one. */
function networkAsSet({ protocol, parameters }: Model): string {
  const json = JSON.stringify({ ...protocol.networkFor(parameters), order: 'set' });
  const code = json
    .replaceAll(/"(\w+)":/g, '$1: ')
    .replaceAll('"', "'")
    .replaceAll(',', ', ');
  return `network: ${code.replaceAll('{', '{ ').replaceAll('}', ' }')}`;
}

/** @param boundOfKey - Writes the test of the view that limits the value of a key. */
function* sizesOf(
  owner: string,
  slot: number,
  context: FoundContext,
  boundOfKey: (key: string) => string,
): Generator<Sized> {
  for (const [key, value] of Object.entries(context)) {
    // A time ages, or ends at the horizon.
    if (typeof value === 'number' && sinceStart(value) !== undefined) continue;
    yield {
      what: `${key} of ${owner}`,
      size: sizeOf(value),
      field: { slot, key },
      boundOf: () => `constraint: (view) => ${boundOfKey(key)}`,
    };
  }
}

/** The strictest limit for a key that all these contexts satisfy, as code. */
function boundCode(context: string, key: string, contexts: Iterable<FoundContext>): string {
  const all = { arePresent: true, areNumbers: true, areLists: true };
  const most = { number: 0, length: 0, textLength: 0 };
  for (const { [key]: value } of contexts) {
    if (value === undefined || value === null) {
      all.arePresent = false;
      continue;
    }
    all.areNumbers &&= typeof value === 'number';
    all.areLists &&= Array.isArray(value);
    if (typeof value === 'number') most.number = Math.max(most.number, value);
    most.length = Math.max(most.length, Object.keys(value).length);
    // A list or record that stays short grows inside.
    most.textLength = most.length < recordsMin ? Math.max(most.textLength, jsonLength(value)) : NaN;
  }
  const field = fieldCode(context, key);
  const or = (empty: string) => (all.arePresent ? field : `${field} ?? ${empty}`);
  const grouped = (empty: string) => (all.arePresent ? field : `(${or(empty)})`);
  if (all.areNumbers) return `${grouped('0')} <= ${most.number}`;
  if (!Number.isNaN(most.textLength))
    return `JSON.stringify(${or('0')}).length <= ${most.textLength}`;
  return all.areLists
    ? `${grouped('[]')}.length <= ${most.length}`
    : `Object.keys(${or('{}')}).length <= ${most.length}`;
}

/** NaN if JSON can't hold the value. */
function jsonLength(value: object): number {
  try {
    return JSON.stringify(value).length;
  } catch {
    return NaN;
  }
}
