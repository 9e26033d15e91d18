/** When further messages in flight take nothing away from a state, so that a loop which adds some can be repeated forever. */
import type { Model } from '../../protocol/model.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { isLiveness, type Property } from '../../protocol/property.ts';
import type { Explored } from '../explore/explored.ts';
import { slotsAt } from '../explore/transition-system.ts';
import type { Query, StateSlots } from './state-slots.ts';

/** Why a further message in flight can disable a step of this model. Undefined if it can't. */
export function whyMessagesHinder({ network, time }: Model): string | undefined {
  if (network.order === 'fifo') return 'in a "fifo" network, a message holds up those behind it';
  if (time.delayMax !== undefined) return 'with "delayMax", a message in flight can hold up time';
  if (time.timeouts === 'accurate') return 'a message in flight can hold up an "accurate" timeout';
  const mayWait = network.delivery === 'keeps' || network.ignored === 'deferred';
  if (mayWait && time.horizon !== undefined) {
    return 'a message that waits in flight decides whether time goes on at the horizon';
  }
  return undefined;
}

/** Whether the covering search can decide a property. For the others, more messages aren't better. */
export function isCoverable(property: Property): boolean {
  return !isLiveness(property) && !hasTrait(property, 'readsDeadlocks');
}

/** The types of the messages in flight that these functions have read so far. Undefined stands for all types. */
export function typesReadBy(queries: readonly Query[]): ReadonlySet<string | undefined> {
  const subjects = queries.flatMap(({ asked }) => [...asked.values()].map((one) => one.subject));
  return new Set(
    subjects.flatMap((subject) => (subject?.kind === 'messages' ? [subject.name] : [])),
  );
}

/**
 * The messages that pile up if a path is repeated: it ends where it began, but with more copies of them. They are in flight all
 * along the path, so each repetition enables the same actions. Empty for any other path.
 *
 * @param reader - The property or constraint that must not see these messages. It has been asked about the states of the path.
 */
export function messagesAddedByLoop(
  stateSlots: StateSlots,
  path: readonly Int32Array[],
  reader: string,
): readonly number[] {
  const { model, messageTable, queries } = stateSlots;
  const first = path[0]!;
  const last = path.at(-1)!;
  if (model.network.order !== 'unordered' || whyMessagesHinder(model) !== undefined) return [];
  if (controlKey(stateSlots, first) !== controlKey(stateSlots, last)) return [];
  const bags = path.map((slots) => copiesByMessage(stateSlots, slots));
  const before = bags[0]!;
  const after = bags.at(-1)!;
  if ([...before].some(([message, copies]) => copies > (after.get(message) ?? 0))) return [];
  const grown = [...after.keys()].filter((message) => after.get(message) !== before.get(message));
  const read = typesReadBy(queries.filter(({ name }) => name === reader));
  const isUnnoticed = (message: number) =>
    stateSlots.aging?.isStamped(message) !== true &&
    bags.every((bag) => bag.has(message)) &&
    !read.has(messageTable.message(message).event.type);
  return !read.has(undefined) && grown.every(isUnnoticed) ? grown : [];
}

/** Identifies a state apart from its unordered messages. */
export function controlKey(stateSlots: StateSlots, slots: Int32Array): string {
  const { processes, tables } = stateSlots;
  return Array.from({ length: tables.slotCount }, (_, slot) =>
    slot < processes.length ? stateSlots.pair(slot, slots[slot]!).local : (slots[slot] ?? 0),
  ).join();
}

function copiesByMessage(stateSlots: StateSlots, slots: Int32Array): ReadonlyMap<number, number> {
  const copies = new Map<number, number>();
  for (const slot of stateSlots.processes.keys()) {
    for (const message of stateSlots.itemsAt(slot, slots[slot]!))
      copies.set(message, (copies.get(message) ?? 0) + 1);
  }
  return copies;
}

/** The most copies of one message in an inbox, whose items are sorted. */
export function mostCopies(items: readonly number[]): number {
  let most = Math.min(1, items.length);
  for (let at = 1; at < items.length; at += 1) if (items[at] === items[at - most]) most += 1;
  return most;
}

/** A breadth-first search with the parents of its states. */
interface PathFinder extends Pick<Explored, 'store'> {
  pathTo(state: number): readonly number[];
}

/** The state with the most copies is chosen among this many. */
const samplesMax = 500;

/**
 * Whether a search is proved to have infinitely many states, because messages pile up on the path to one of its last states.
 * False proves nothing.
 *
 * Cost: a look at {@link samplesMax} states, and at the states of one path.
 */
export function hasUnboundedMessages(stateSlots: StateSlots, search: PathFinder): boolean {
  const { store } = search;
  const slotsOf = (state: number) =>
    slotsAt(store.layout, store.segmentOf(state), store.offsetOf(state));
  let fullest = { state: 0, surplus: 0 };
  const stride = Math.ceil(store.count / 2 / samplesMax);
  for (let state = store.count >> 1; state < store.count; state += stride) {
    const copies = [...copiesByMessage(stateSlots, slotsOf(state)).values()];
    const surplus = copies.reduce((sum, count) => sum + count - 1, 0);
    if (surplus > fullest.surplus) fullest = { state, surplus };
  }
  const path = search.pathTo(fullest.state).map(slotsOf);
  const lastVisit = new Map<string, number>();
  return path.some((slots, end) => {
    const key = controlKey(stateSlots, slots);
    const start = lastVisit.get(key);
    lastVisit.set(key, end);
    if (start === undefined) return false;
    return messagesAddedByLoop(stateSlots, path.slice(start, end + 1), 'constraint').length > 0;
  });
}
