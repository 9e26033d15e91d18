/**
 * Finds the values that keep growing, such as a counter, a log or the number of messages in flight.
 * They are the usual reason why a search doesn't end, so a result names them and suggests a bound.
 */
import type { Ending } from '../engine/explore/breadth-first.ts';
import type { Scope } from '../engine/verdict/verdict.ts';
import { itemsIn } from '../protocol/machine.ts';
import { valueSet } from '../protocol/plain-data.ts';
import { isCollection, isPlain, membersOf } from '../protocol/values/object-kinds.ts';
import type { Model } from '../protocol/model.ts';
import type { ProcessDeclaration } from '../protocol/process-declarations.ts';
import type { StateSlots } from '../engine/system/state-slots.ts';
import { contextsIn, partsIn, type FoundContext } from '../engine/audit/found-values.ts';
import { typesReadBy, whyMessagesHinder } from '../engine/system/unbounded-messages.ts';
import { memoize } from '../base/maps.ts';
import { longestWaitIn } from '../engine/verdict/time.ts';
import { sinceStart } from '../protocol/clock-time.ts';
import type { WorkSource } from '../protocol/budgets.ts';
import { vocabularyOf } from '../engine/statechart/chart.ts';
import type { LocalState } from '../engine/statechart/local-state.ts';
import type { Action } from '../engine/system/action.ts';
import { sameSlots, Successors } from '../engine/explore/transition-system.ts';
import { successorsOf } from '../engine/system/steps.ts';
import type { SearchRun } from '../engine/verdict/search-run.ts';
import { storedPath } from '../engine/verdict/trace.ts';
import { sourceNameOf } from '../engine/system/sources.ts';

/** A value in the states that kept growing during a search. */
export interface Growth {
  /** The name of the value for a report, such as `receipt of queue` or `messages to worker`. */
  readonly what: string;
  /** The highest that the growing value got: a number, or the length of a list or record. */
  readonly most: number;
  /** A suggested field of `defineProtocol` that would limit the growth, such as `eventsMax: 4`. */
  readonly bound: string;
  /**
   * If the growing value counts messages: a stimulus without a limit that sends them, such as
   * `want of client`.
   */
  readonly stimulus?: string;
  /**
   * Present if the growing value counts messages that need no bound, because the covering search
   * handles any number of them.
   */
  readonly isCoverable?: true;
  /**
   * Present if the growing value is or contains a Set with equal items. `most` is then the size of
   * that Set.
   */
  readonly hasEqualItems?: true;
}

/** A part of the state that random runs have raised again and again. */
export interface ConfirmedGrowth {
  /** The name of the value for a report, such as `request of form` or `messages to worker`. */
  readonly what: string;
  /** The highest number or length that the growing value has reached in any of the random runs. */
  readonly most: number;
  /** True if only the number of messages in flight is known to grow. */
  readonly isOfMessages: boolean;
  /**
   * The stimuli and timers in the run that reached the highest value, the likeliest cause first.
   * The list may have duplicates.
   */
  readonly sources: () => readonly GrowthSource[];
}

/** A stimulus or a timer that may drive some growth. */
export interface GrowthSource extends WorkSource {
  /** The delay of the timer. Absent for a stimulus. */
  readonly delayMs?: number;
}

/**
 * Describes the data whose size has ended a search as a value that keeps growing. Its sources are
 * the stimuli and timers on the path to the newest state, the latest first.
 */
export function growthOfLargeData(run: SearchRun): ConfirmedGrowth | undefined {
  const { tooLarge, system, search } = run;
  const { stateSlots } = system;
  // Data can get too large within budgets without growing forever: lower budgets may be fine.
  if (tooLarge === undefined || stateSlots.model.budgets !== undefined) return undefined;
  const path = storedPath(search, search.store.count - 1);
  const sink = new Successors();
  const sources = path.slice(0, -1).flatMap((before, at) => {
    const step = successorsOf(system, before, sink).find(({ slots }) =>
      sameSlots(slots, path[at + 1]!),
    );
    const process = step && system.processOf(step.id);
    if (step === undefined || process === undefined) return [];
    const table = stateSlots.processes[process]!;
    const { state } = table.local(stateSlots.pair(process, before[process]!).local);
    return sourceOf(step.action, table.declaration, state) ?? [];
  });
  const { where: what, limit: most } = tooLarge;
  return { what, most, isOfMessages: false, sources: () => sources.toReversed() };
}

/**
 * The stimulus or timer that causes an action of a process. Undefined for other kinds of actions.
 */
export function sourceOf(
  action: Action,
  { role, chart }: ProcessDeclaration,
  { timers }: Pick<LocalState, 'timers'>,
): GrowthSource | undefined {
  const name = sourceNameOf(action);
  if (name === undefined) return undefined;
  if (action.kind === 'stimulus') return { role, name };
  const { delay } = timers.find((one) => vocabularies(chart).timerName(one) === name)!;
  return { role, name, delayMs: delay };
}

const vocabularies = memoize((chart: ProcessDeclaration['chart']) => vocabularyOf(chart));

/**
 * Random runs that try to raise the numbers and lengths in a model's states. `Climb` in
 * `climb/climb.ts` implements this interface.
 */
export interface GrowthProbe {
  readonly work: number;
  /** The value that keeps growing, if the runs have confirmed one. */
  readonly growth: ConfirmedGrowth | undefined;
  /** The value that keeps growing, or has risen so often that it probably does. */
  readonly risen: ConfirmedGrowth | undefined;
  /**
   * Whether a value is high and still rising, so that the runs will soon tell whether it keeps
   * growing.
   */
  readonly isRising: boolean;
  readonly isDone: boolean;
  advance(work: number): void;
}

/**
 * Starts random runs that look for growth. `field` restricts them to one value, such as
 * `log of server`, and `eventsMax` bounds their timeouts and stimuli.
 */
export type StartGrowthProbe = (
  model: Model,
  options: { readonly field?: string; readonly eventsMax?: number },
) => GrowthProbe;

/**
 * A value is suspected of growing forever once it has reached a new maximum this many times in a
 * search.
 */
const recordsMin = 6;
/**
 * The work that one report may spend on confirming that values keep growing: after a limit has
 * ended the search, while the search is running, and after Ctrl-C. This work can't be interrupted,
 * and a later report continues it.
 */
const hintWork = { limit: 800_000, running: 200_000, interrupted: 80_000 };
/**
 * A value is taken to have a maximum if random runs have stopped raising it after this much work.
 */
const ceilingWork = 100_000;
/**
 * The `eventsMax` to suggest if no search has completed a bound. Ten of eleven real bugs that we
 * tried need no more.
 */
const suggestedEvents = 4;

/**
 * The `eventsMax` to suggest for a value that keeps growing, if an option has chosen the search. It
 * leaves room for the ticks of the longest delay, and for the events that lead to it.
 */
function boundFor(stateSlots: StateSlots): string {
  return `eventsMax: ${suggestedEvents + Math.ceil(longestWaitIn(stateSlots)?.ticks ?? 0)}`;
}

/**
 * Lists the data that was still growing when a search was cut short: numbers, lists and records in
 * contexts, and messages in flight. This is the usual reason why a search does not end. A value in
 * a context is only listed if random runs (a climb) confirm that it keeps rising.
 *
 * Cost: one look at each distinct local state, inbox and channel content, and a `Climb` for each
 * suspect value.
 *
 * @returns Sets with equal items first, then the largest, with one entry for all processes of a
 *   role. Empty when the search was complete, or stopped because it had found enough.
 */
export function growthUntil(
  ending: Ending | 'interrupted' | 'running',
  stateSlots: StateSlots,
  probe: StartGrowthProbe,
): readonly Growth[] {
  if (ending === 'complete' || ending === 'stopped') return [];
  const sets = setsWithEqualItems(stateSlots);
  const isLimit = ending !== 'running' && ending !== 'interrupted';
  const limit = {
    workLeft: hintWork[isLimit ? 'limit' : ending],
    isLast: ending === 'interrupted',
  };
  const others = risingIn(stateSlots)
    .filter(([what]) => !sets.some((set) => set.what === what))
    .filter(([what]) => isMessageCount(what) || isConfirmed(stateSlots, what, limit, probe))
    .map(([what, { most }]) => ({
      what,
      most,
      bound: boundFor(stateSlots),
      ...causeOf(what, stateSlots),
      ...(isCoverable(what, stateSlots) && { isCoverable: true as const }),
    }));
  return [...sets, ...others];
}

/**
 * Turns a value that random runs have confirmed to keep growing into an entry of a result's
 * `growth`. To stop the growth, the entry suggests `limit`: the budgets or the bound within which
 * the check has covered all runs.
 */
export function growthOf(
  { what, most }: ConfirmedGrowth,
  limit: Pick<Scope, 'budgets' | 'events'>,
): Growth {
  const { budgets, events = suggestedEvents } = limit;
  const bound = budgets ? `budgets: ${JSON.stringify(budgets)}` : `eventsMax: ${events}`;
  return { what, most, bound };
}

/**
 * Whether the name of a growing value, such as `messages to worker`, stands for the number of
 * messages in flight to a role.
 */
export function isMessageCount(what: string): boolean {
  return what.startsWith('messages to ');
}

/**
 * Whether a number, a list or an inbox has begun to rise in a search's states, so that random runs
 * should test if it keeps growing.
 */
export function mayGrow(stateSlots: StateSlots): boolean {
  return risingIn(stateSlots, recordsMin / 2).length > 0;
}

/** The values that have reached a new maximum often and recently, by name, the largest first. */
function risingIn(
  stateSlots: StateSlots,
  often = recordsMin,
): readonly (readonly [what: string, sizes: Sizes])[] {
  // A size up to the number of processes is no sign of growth: a list of processes, or a message
  // from each, gets that large.
  const usual = stateSlots.processes.length;
  const sizes = new Map<string, Sizes>();
  for (const { what, size } of sizesIn(stateSlots)) {
    const known = sizes.get(what) ?? {
      seen: 0,
      records: 0,
      lastRecord: 0,
      most: size,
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
        records >= often && lastRecord > seen / 4 && most > usual,
    )
    .sort(([, one], [, other]) => other.most - one.most);
}

/**
 * Whether random runs that try to raise a value (a climb) confirm that it keeps growing. Each call
 * continues these runs for at most `limit.workLeft`. After an interrupt (`limit.isLast`), it is
 * enough that the value has risen far.
 */
function isConfirmed(
  { model }: StateSlots,
  field: string,
  limit: { workLeft: number; readonly isLast: boolean },
  probe: StartGrowthProbe,
): boolean {
  const known = climbs.getOrInsertComputed(model, () => new Map<string, GrowthProbe | boolean>());
  const climb = known.getOrInsertComputed(field, () => probe(model, { field }));
  if (typeof climb === 'boolean') return climb;
  const end = climb.work + limit.workLeft;
  const isOpen = () => climb.growth === undefined && (climb.isRising || climb.work < ceilingWork);
  while (isOpen() && climb.work < end) climb.advance(1);
  limit.workLeft = end - climb.work;
  if (!isOpen()) known.set(field, climb.growth !== undefined);
  return (limit.isLast ? climb.risen : climb.growth) !== undefined;
}

/**
 * For each model and each name of a value: the random runs that are still trying to raise it, or
 * else whether they have confirmed that it keeps growing. These are cached, because a running check
 * asks repeatedly.
 */
const climbs = new WeakMap<Model, Map<string, GrowthProbe | boolean>>();

/** A part of a state that could grow, such as `request of form` or `messages to api`. */
interface SizedPart {
  readonly what: string;
  readonly size: number;
}

function sizeOf(value: unknown): number {
  return typeof value === 'number' ? value : itemsIn(value);
}

/**
 * To find Sets with equal items, only this many of each process's latest contexts are read: such
 * items accumulate as a search goes deeper.
 */
const lastContextsMax = 500;

/**
 * Finds the context keys that hold a Set with equal items, which grows although its content seems
 * the same. Messages can't contain Sets.
 */
export function setsWithEqualItems(stateSlots: StateSlots): readonly Growth[] {
  const found = new Map<string, Growth>();
  for (const { name, slot } of chartsIn(stateSlots)) {
    const contexts = [...contextsIn(stateSlots, slot, lastContextsMax)];
    for (const [key, value] of contexts.flatMap((one) => Object.entries(one))) {
      const what = `${key} of ${name}`;
      const most = sizeWithEqualItems(value);
      if (most <= (found.get(what)?.most ?? 0)) continue;
      found.set(what, { what, most, bound: boundFor(stateSlots), hasEqualItems: true });
    }
  }
  return [...found.values()];
}

/** The slot of each process and monitor, with the name of the role or monitor. */
function chartsIn(stateSlots: StateSlots): readonly { name: string; slot: number }[] {
  const { processes, monitors } = stateSlots.model;
  return [
    ...processes.map(({ role }, slot) => ({ name: role, slot })),
    ...monitors.map(({ id }, index) => ({ name: id, slot: stateSlots.monitorSlot(index) })),
  ];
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

/**
 * Whether `what` names messages that the covering search can handle: they neither wait in a queue
 * nor are read by a property.
 */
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

interface Sizes {
  seen: number;
  records: number;
  /**
   * How many sizes of this value had been seen when it reached its current maximum. If that was
   * long ago, the value has stopped growing.
   */
  lastRecord: number;
  most: number;
}

/**
 * The sizes of inboxes, context fields and channels, in the order in which the search found them.
 */
function* sizesIn(stateSlots: StateSlots): Generator<SizedPart> {
  const { model, tables, processes, channels, inboxes } = stateSlots;
  for (const { name, slot } of chartsIn(stateSlots)) {
    // Inboxes are skipped in a network with the order `set`: they hold no copies, so they only grow
    // if the messages differ.
    const mayAddCopies = slot < processes.length && model.network.order !== 'set';
    for (const inbox of mayAddCopies ? partsIn(stateSlots, slot, 'inboxes') : [])
      yield { what: `messages to ${name}`, size: inboxes.items(inbox).length };
    for (const context of contextsIn(stateSlots, slot)) yield* sizesOf(name, context);
  }
  for (const { slot, to, channel } of channels) {
    const what = `messages to ${processes[to]!.declaration.role}`;
    for (let value = 0; value < tables.valueCount(slot); value += 1)
      yield { what, size: channel.items(value).length };
  }
}

function* sizesOf(owner: string, context: FoundContext): Generator<SizedPart> {
  for (const [key, value] of Object.entries(context)) {
    // A timestamp doesn't count as growth. Searches keep timestamps finite, either by merging old
    // ones or by stopping the clock at a time limit.
    if (typeof value !== 'number' || sinceStart(value) === undefined)
      yield { what: `${key} of ${owner}`, size: sizeOf(value) };
  }
}
