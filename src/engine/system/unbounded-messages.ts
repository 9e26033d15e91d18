/**
 * Detects messages that pile up without bound. If extra messages in flight never disable a step, a
 * loop that adds messages can repeat forever.
 */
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

/**
 * Whether the covering search, in which a state also stands for those with fewer messages in
 * flight, can decide a property. It can't for liveness and deadlocks, because a state with more
 * messages may hide a violation of these.
 */
export function isCoverable(property: Property): boolean {
  return !isLiveness(property) && !hasTrait(property, 'readsDeadlocks');
}

/**
 * The types of the messages in flight that these functions have read so far. Undefined stands for
 * all types.
 */
export function typesReadBy(queries: readonly Query[]): ReadonlySet<string | undefined> {
  const subjects = queries.flatMap(({ asked }) => [...asked.values()].map((one) => one.subject));
  return new Set(
    subjects.flatMap((subject) => (subject?.kind === 'messages' ? [subject.name] : [])),
  );
}

/**
 * The messages that pile up if a path is repeated. The path must end in its first state plus more
 * copies of these messages. They must be in flight all along the path, so that each repetition
 * enables the same actions. Empty for any other path.
 *
 * @param reader - The name of the property or constraint that must not read these messages. It must
 * have been evaluated on the states of the path.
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

/** The highest number of copies of any one message in a sorted inbox. */
export function mostCopies(items: readonly number[]): number {
  let most = Math.min(1, items.length);
  for (let at = 1; at < items.length; at += 1) if (items[at] === items[at - most]) most += 1;
  return most;
}

/** A breadth-first search with the parents of its states. */
interface PathFinder extends Pick<Explored, 'store'> {
  pathTo(state: number): readonly number[];
}

/** The number of states that are sampled to find the one with the most copies of a message. */
const samplesMax = 500;

/**
 * Whether a search is proved to have infinitely many states, because messages pile up on the path
 * to one of its last states. False proves nothing.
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
