/** The watches of the role `etcd`: how they open, fall behind, and go on after a crash. */
import { alterChart } from '#faultline';
import type { ProcessId, Received } from '#faultline';
import {
  assign,
  enqueueActions,
  type AnyEventObject,
  type AnyStateMachine,
  type EventObject,
} from 'xstate';
import type * as api from './messages.ts';
import type { server, Context, Slow, Watcher } from './server.ts';
import { changesAt, isPrefix, isWithin, keyOf, type Store } from './store.ts';

/** An open watch. */
interface OpenWatch extends Watcher {
  /** Whether `under` is the only key, and not a prefix. */
  readonly isExact?: boolean;
  readonly only?: 'put' | 'delete';
  /** Present if the watch started at a future revision. */
  readonly startRevision?: number;
  /** Present if the watch has fallen behind: the first revision whose events it hasn't sent. */
  readonly nextRevision?: number;
  /** The context holds a client's newest watch, and this holds its others. */
  readonly earlier?: readonly OpenWatch[];
}

type WatchRequest = Received<Extract<api.EtcdRequest, { type: 'watch' }>>;

/** The watches of a client, the oldest first. */
function watchesOf({ watchers }: Context, client: ProcessId): readonly OpenWatch[] {
  const stored: OpenWatch | undefined = Object.hasOwn(watchers, client)
    ? watchers[client]
    : undefined;
  if (stored === undefined) return [];
  const { earlier = [], ...newest } = stored;
  return [...earlier, newest];
}

function openedBy(request: WatchRequest, { revision }: Store): OpenWatch {
  const { watch = 0, only, startRevision = 0 } = request;
  return {
    watch,
    ...(isPrefix(request) ? { under: request.under } : { under: request.key, isExact: true }),
    ...(only !== undefined && { only }),
    ...(startRevision > revision + 1 && { startRevision }),
  };
}

/** The watchers after a client's watch is closed, and perhaps opened anew. */
function replacing(context: Context, { from, watch = 0 }: Closed, ...opened: readonly OpenWatch[]) {
  const all = [...watchesOf(context, from).filter((one) => one.watch !== watch), ...opened];
  return withWatches(context.watchers, from, all);
}

function withWatches(watchers: Context['watchers'], client: ProcessId, all: readonly OpenWatch[]) {
  const { [client]: _replaced, ...others } = watchers;
  const newest = all.at(-1);
  if (newest === undefined) return others;
  return {
    ...others,
    [client]: { ...newest, ...(all.length > 1 && { earlier: all.slice(0, -1) }) },
  };
}

type Closed = Pick<WatchRequest, 'from' | 'watch'>;

/** The event of a watch for one revision, if there is one. */
function eventsAt(store: Store, revision: number, to: ProcessId, open: OpenWatch) {
  const { watch, under, isExact = false, only, startRevision = 0 } = open;
  const range = isExact ? { key: under } : { under };
  const changes = changesAt(store, revision, []).filter(
    (change) => isWithin(keyOf(change), range) && (only === undefined || change.kind === only),
  );
  if (changes.length === 0 || revision < startRevision) return [];
  return [{ type: 'watchResponse', to, watch, revision, changes } as const];
}

/** A server at which a client can have several watches, with filters, and cancel them. */
export function withManyWatches(chart: typeof server): typeof server {
  const closeWatch = assign(
    ({
      context,
      event,
    }: {
      readonly context: Context;
      readonly event: Received<api.WatchCancel>;
    }) => ({
      watchers: replacing(context, event),
    }),
  );
  const provided = chart.provide({
    actions: {
      openWatch: enqueueActions(({ context, enqueue }, request: WatchRequest) => {
        const { from, startRevision = 0 } = request;
        const { store } = context;
        const open = openedBy(request, store);
        enqueue.assign({ watchers: replacing(context, request, open) });
        const first = startRevision === 0 ? store.revision + 1 : startRevision;
        for (let revision = first; revision <= store.revision; revision += 1) {
          for (const event of eventsAt(store, revision, from, open)) enqueue.emit(event);
        }
      }),
      cancelWatch: enqueueActions(({ context, enqueue }, { from, watch = 0 }: Closed) => {
        enqueue.assign({ watchers: replacing(context, { from, watch }) });
        const { compactRevision } = context.store;
        enqueue.emit({ type: 'watchCanceled', to: from, watch, compactRevision });
      }),
      notifyWatchers: enqueueActions(({ context, enqueue }) => {
        const { store, watchers } = context;
        const { revision } = store;
        enqueue.emit({ type: 'changed', revision, changes: store.history.at(-1) ?? [] });
        for (const client of Object.keys(watchers)) {
          for (const open of watchesOf(context, client).filter((one) => !isBehind(one))) {
            for (const event of eventsAt(store, revision, client, open)) enqueue.emit(event);
          }
        }
      }),
    },
  });
  return alterChart(provided, {
    states: {
      serving: {
        on: {
          watchCancel: { actions: closeWatch },
          // A watch's own stream delays its events. Only compactions need more: see
          // `withSlowWatches`.
          fallBehind: undefined,
          catchUp: undefined,
          tellProgress: undefined,
        },
      },
    },
  });
}

/** The watches of a client, and the last revision whose events they have sent. */
interface Restore extends EventObject {
  readonly from: ProcessId;
  readonly watches: readonly OpenWatch[];
  readonly revision: number;
}

/** The requests with which client libraries restore their watches after a crash. */
export function restoresIn(context: Context): readonly Restore[] {
  return Object.keys(context.watchers).map((from) => ({
    type: 'restoreWatches',
    from,
    watches: watchesOf(context, from),
    revision: context.store.revision,
  }));
}

/**
 * A server at which watches go on after the last revision that they have seen, unless the next one
 * has been compacted.
 */
export function withRestoring(chart: AnyStateMachine): AnyStateMachine {
  const restore = watchAction<Restore>((step) => {
    const { from, watches, revision } = step.event;
    const kept = resume(step, from, watches, revision + 1);
    if (kept.length > 0)
      step.enqueue.assign({ watchers: withWatches(step.context.watchers, from, kept) });
  });
  return alterChart(chart, {
    states: { serving: { on: { restoreWatches: { actions: restore } } } },
  });
}

/** The context of a server whose watches can fall behind. */
interface LaggingContext extends Context {
  /**
   * Whether watches have caught up since the last compaction. One lag for each compaction rules out
   * endless lagging.
   */
  readonly hasCaughtUp?: true | undefined;
}

/** The server stops sending the events of a watch. */
export interface WatchLag extends Slow {
  readonly type: 'fallBehind';
  readonly watch: number;
}

/**
 * A watch only falls behind if a compaction can follow. Otherwise, a lag is the same as a delay of
 * its events.
 */
export function lagStimuli(context: LaggingContext): readonly WatchLag[] {
  // A check warns if `stimuli` reads a field that the context never has, so the optional fields are
  // read from copies.
  const { compactionsLeft, hasCaughtUp } = { ...context };
  if (compactionsLeft === 0 || hasCaughtUp) return [];
  return Object.keys(context.watchers).flatMap((watcher) =>
    watchesOf(context, watcher)
      .filter((open) => !isBehind({ ...open }))
      .map(({ watch }) => ({ type: 'fallBehind', watcher, watch }) as const),
  );
}

function isBehind({ nextRevision }: OpenWatch): boolean {
  return nextRevision !== undefined;
}

/**
 * A server whose watches can fall behind. A compaction cancels a watch if it discards the watch's
 * next revision. The other watches catch up with a timer of 0 ms, because a stimulus wouldn't be
 * fair.
 *
 * Source: etcd 2024, "etcd API", the field `compact_revision` of a `WatchResponse`.
 */
export function withSlowWatches(chart: typeof server): typeof server {
  const catchUpLater = [{ type: 'catchUp' }, { id: 'catchUp', delay: 0 }] as const;
  const fallBehind = watchAction<WatchLag>(({ context, event: { watcher, watch }, enqueue }) => {
    const all = watchesOf(context, watcher).map((open) =>
      open.watch === watch
        ? { ...open, nextRevision: open.startRevision ?? context.store.revision + 1 }
        : open,
    );
    enqueue.assign({ watchers: withWatches(context.watchers, watcher, all) });
    enqueue.cancel('catchUp');
    enqueue.raise(...catchUpLater);
  });
  const catchUp = watchAction((step) => {
    step.enqueue.assign({ hasCaughtUp: true });
    resumeWatches(step, isBehind);
  });
  const cancelCompacted = watchAction((step) => {
    const { store, hasCaughtUp } = step.context;
    if (hasCaughtUp) step.enqueue.assign({ hasCaughtUp: undefined });
    resumeWatches(step, ({ nextRevision = Infinity }) => nextRevision < store.compactRevision);
  });
  // Without connections, watches survive a crash, but timers don't.
  const restartTimer = watchAction(({ context, enqueue }) => {
    const all = Object.keys(context.watchers).flatMap((client) => watchesOf(context, client));
    if (all.some(isBehind)) enqueue.raise(...catchUpLater);
  });
  return alterChart(chart, {
    entry: [chart.config.entry ?? [], restartTimer].flat(),
    states: {
      serving: {
        on: {
          fallBehind: { actions: fallBehind },
          catchUp: { actions: catchUp },
          compact: { actions: ['compact', cancelCompacted] },
        },
      },
    },
  });
}

function resumeWatches(step: WatchStep, isChosen: (open: OpenWatch) => boolean): void {
  const { context, enqueue } = step;
  let { watchers } = context;
  for (const client of Object.keys(watchers)) {
    const all = watchesOf(context, client);
    if (!all.some(isChosen)) continue;
    const kept = all.flatMap((open) => (isChosen(open) ? resume(step, client, [open]) : open));
    watchers = withWatches(watchers, client, kept);
  }
  if (watchers !== context.watchers) enqueue.assign({ watchers });
}

/**
 * Sends the events that some watches have missed, and cancels those whose next revision has been
 * compacted. Returns the others.
 *
 * @param next - The next revision of the watches that aren't behind.
 */
function resume(
  { context: { store }, enqueue }: WatchStep,
  to: ProcessId,
  watches: readonly OpenWatch[],
  next = store.revision + 1,
): readonly OpenWatch[] {
  const { compactRevision } = store;
  const firstOf = ({ nextRevision = next }: OpenWatch) => nextRevision;
  const kept = watches.filter((open) => firstOf(open) >= compactRevision);
  for (const { watch } of watches.filter((open) => !kept.includes(open)))
    enqueue.emit({ type: 'watchCanceled', to, watch, compactRevision });
  const first = kept
    .map(firstOf)
    .reduce((one, other) => (other < one ? other : one), store.revision + 1);
  for (let revision = first; revision <= store.revision; revision += 1) {
    const due = kept.filter((open) => firstOf(open) <= revision);
    for (const event of due.flatMap((open) => eventsAt(store, revision, to, open)))
      enqueue.emit(event);
  }
  return kept.map(({ nextRevision: _sent, ...open }) => open);
}

type Collect<Event extends EventObject> = Parameters<
  typeof enqueueActions<
    LaggingContext,
    Event,
    undefined,
    AnyEventObject,
    never,
    never,
    never,
    never,
    AnyEventObject
  >
>[0];

type WatchStep = Pick<Parameters<Collect<EventObject>>[0], 'context' | 'enqueue'>;

/** An action with more data and events than the types of `server` know. */
function watchAction<Event extends EventObject = EventObject>(collect: Collect<Event>) {
  return enqueueActions(collect);
}
