import type { Ending } from '../engine/explore/breadth-first.ts';
import { itemsIn } from '../protocol/machine.ts';
import type { Model } from '../protocol/model.ts';
import type { LocalState } from '../engine/statechart/local-state.ts';
import type { StateSlots } from '../engine/system/state-slots.ts';

/** A value in the states that kept growing during a search. */
export interface Growth {
  /** `receipt of queue`, or `messages to worker`. */
  readonly what: string;
  /** The largest value: a number, or the length of a list or record. */
  readonly most: number;
  /** The field of `defineProtocol` that would limit it: `network: { order: 'set' }`. */
  readonly bound: string;
  /** A stimulus without a limit that sends these messages: `want of client`. */
  readonly stimulus?: string;
}

/** A value that has reached a new maximum this many times probably grows forever. */
const recordsMin = 6;

/**
 * Lists the data that was still growing when a search was cut short: numbers, lists and records in contexts, and
 * messages in flight. This is the usual reason why a search does not end.
 *
 * Cost: one look at each distinct local state, inbox and channel content.
 *
 * @returns The largest first, with one entry for all processes of a role. Empty when the search was
 * complete, or stopped because it had found enough.
 */
export function growthUntil(
  ending: Ending | 'interrupted',
  stateSlots: StateSlots,
): readonly Growth[] {
  if (ending === 'complete' || ending === 'stopped') return [];
  // A list of processes, or a message from each, grows up to their number and then no more.
  const usual = stateSlots.processes.length;
  const sizes = new Map<string, Sizes>();
  for (const { what, size, boundOf } of sizesIn(stateSlots)) {
    const known = sizes.get(what) ?? { seen: 0, records: 0, lastRecord: 0, most: size, boundOf };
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
    .map(([what, { most, boundOf }]) => ({ what, most, bound: boundOf(), ...causeOf(what, stateSlots) }))
    .sort((one, other) => other.most - one.most);
}

function causeOf(what: string, { model, processes }: StateSlots): Pick<Growth, 'stimulus'> {
  const receivers = model.processes.flatMap(({ id, role }) => (what === `messages to ${role}` ? id : []));
  for (const process of processes) {
    const type = process.endlessStimulus(receivers);
    if (type !== undefined) return { stimulus: `${type} of ${process.declaration.role}` };
  }
  return {};
}

interface Sizes {
  seen: number;
  records: number;
  /** The number of values seen when the maximum was reached. */
  lastRecord: number;
  most: number;
  readonly boundOf: Sized['boundOf'];
}

interface Sized {
  readonly what: string;
  readonly size: number;
  /** Writes the field of `defineProtocol` that would limit the size. */
  readonly boundOf: () => string;
}

/** Enough for most protocols to show what they do. */
const boundMax = 3;

/** The sizes of inboxes, context fields and channels, in the order in which the search found them. */
function* sizesIn(stateSlots: StateSlots): Generator<Sized> {
  const { model, tables, processes, monitors, channels, inboxes } = stateSlots;
  // Most often, a timer sends the same message again.
  const boundOfMessages = () =>
    model.network.order === 'unordered'
      ? networkAsSet(model)
      : `constraint: (view) => view.messages.length <= ${boundMax}`;
  for (const [slot, process] of processes.entries()) {
    const { role } = process.declaration;
    const seen = new Set<number>();
    for (let value = 0; value < tables.valueCount(slot); value += 1) {
      const { local, inbox } = stateSlots.pair(slot, value);
      yield {
        what: `messages to ${role}`,
        size: inboxes.items(inbox).length,
        boundOf: boundOfMessages,
      };
      if (seen.size < seen.add(local).size)
        yield* sizesOf(
          role,
          process.local(local).state,
          (test) => `view.all('${role}').every(({ context }) => ${test})`,
        );
    }
  }
  for (const [index, monitor] of monitors.entries()) {
    const count = tables.valueCount(stateSlots.monitorSlot(index));
    for (let value = 0; value < count; value += 1) {
      const { id } = monitor.declaration;
      yield* sizesOf(id, monitor.state(value), (test) =>
        test.replace('context', `view.monitor('${id}').context`),
      );
    }
  }
  for (const { slot, to, channel } of channels) {
    const what = `messages to ${processes[to]!.declaration.role}`;
    for (let value = 0; value < tables.valueCount(slot); value += 1) {
      yield { what, size: channel.items(value).length, boundOf: boundOfMessages };
    }
  }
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

/** @param inView - Turns a test of `context` into one of the view. */
function* sizesOf(
  owner: string,
  { snapshot }: LocalState,
  inView: (test: string) => string,
): Generator<Sized> {
  for (const [key, value] of Object.entries(snapshot.context as object)) {
    yield {
      what: `${key} of ${owner}`,
      size: typeof value === 'number' ? value : itemsIn(value),
      boundOf: () => `constraint: (view) => ${inView(`${sizeCode(key, value)} <= ${boundMax}`)}`,
    };
  }
}

/** The size of a value in a context, as code. */
function sizeCode(key: string, value: unknown): string {
  const field = /^[\w$]+$/.test(key) ? `context.${key}` : `context[${JSON.stringify(key)}]`;
  if (typeof value === 'number') return field;
  return Array.isArray(value) ? `${field}.length` : `Object.keys(${field} ?? {}).length`;
}
