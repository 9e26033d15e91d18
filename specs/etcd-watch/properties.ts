import { monitor, observer, propertiesFor, weak } from '#faultline';
import type { ProcessId, Received, ViewOf } from '#faultline';
import type { Change, Key } from '../servers/etcd/messages.ts';
import { reads } from '../servers/etcd/requests.ts';
import { changesAt, execute, isUnder, keyOf, withChange } from '../servers/etcd/store.ts';
import type { Observation, roles } from './spec.ts';

/** All keys under this path are watched. */
export const watched: Key = ['config'];

const source = 'etcd 2024, "KV API guarantees", "Watch APIs"';

/** What a watcher has received. */
interface Told {
  /** The latest revision it has received, either as a change or by reading all keys. */
  readonly revision: number;
  /** The keys of that revision it has received; `all` after reading. */
  readonly keys: readonly string[] | 'all';
  /** The revision of the last progress notification. */
  readonly bookmark: number;
}

type Heard = Extract<Observation, { type: 'heard' }>;

/** A monitor that tracks what each watcher receives, and detects wrong messages. */
const detects = (isWrong: (told: Told, heard: Heard) => boolean) => {
  type Memory = { readonly watchers: Readonly<Record<ProcessId, Told>> };
  const record = ({ watchers }: Memory, { from, ...event }: Received<Observation>) => {
    return { watchers: { ...watchers, [from]: after(watchers[from] ?? nothing, event) } };
  };
  return observer<Memory>(
    { watchers: {} },
    {
      heard: (memory, heard: Received<Heard>) =>
        !isWrong(memory.watchers[heard.from] ?? nothing, heard) && record(memory, heard),
      listed: record,
      bookmarked: record,
    },
    ['following', 'violated'],
  );
};

const nothing: Told = { revision: 0, keys: 'all', bookmark: 0 };

function after(told: Told, event: Observation): Told {
  const { revision } = event;
  if (event.type === 'listed') return { revision, keys: 'all', bookmark: 0 };
  if (event.type === 'bookmarked') return { ...told, bookmark: revision };
  const known = revision === told.revision && told.keys !== 'all' ? told.keys : [];
  return { ...told, revision, keys: [...known, ...event.changes.map(nameOf)] };
}

const nameOf = (change: Change) => keyOf(change).join('/');

/** Whether a message repeats a change that the watcher has already received. */
function isRepeated({ revision, keys }: Told, heard: Heard): boolean {
  if (heard.revision !== revision) return false;
  return keys === 'all' || heard.changes.some((change) => keys.includes(nameOf(change)));
}

/** What etcd guarantees about the changes that a watcher receives. */
export const monitors = {
  ordered: monitor(
    'a watcher receives changes in the order of their revisions',
    detects((told, heard) => heard.revision < told.revision),
    { harm: 'changes arrive out of order', source },
  ),
  unique: monitor('a watcher receives each change at most once', detects(isRepeated), {
    harm: 'a change arrives twice',
    source,
  }),
  atomic: monitor(
    'a watcher receives all changes of a revision in one message',
    detects((told, heard) => heard.revision === told.revision && !isRepeated(told, heard)),
    { harm: 'a revision arrives in parts', source },
  ),
  bookmarkable: monitor(
    'before a progress notification, a watcher has received all changes up to its revision',
    detects((told, heard) => heard.revision <= told.bookmark),
    { harm: 'progress is reported too early', source },
  ),
};

type View = ViewOf<typeof roles>;
type WatcherView = ReturnType<typeof watchersOf>[number];

const watchersOf = (view: View) => view.all('watcher');

/** Whether the server has received the latest watch request of a watcher. */
const isOpen = (view: View, { id, alive, context }: WatcherView) =>
  alive && view.process('server').context.watchers[id]?.watch === context.calls;

/** The messages in flight for the current watch of a watcher. */
const streamOf = (view: View, { id, context }: WatcherView) =>
  view.inFlight('watchResponse').filter(({ to, watch }) => to === id && watch === context.calls);

/**
 * The changes in flight to a watcher, each with the value that the watcher will have for this key
 * by then.
 */
function toldTo(view: View, watcher: WatcherView) {
  const told = streamOf(view, watcher).flatMap(({ revision, changes }) =>
    changes.map((change) => ({ change, revision })),
  );
  const changes: readonly Change[] = told.map(({ change }) => change);
  return told.map(({ change, revision }, index) => {
    const copy = changes.slice(0, index).reduce(withChange, watcher.context.cache);
    return { change, revision, before: copy.find(({ key }) => isSame(key, keyOf(change))) ?? null };
  });
}

/** The copy of a watcher after it has received all messages in flight. */
const expectedCopy = (view: View, watcher: WatcherView) =>
  streamOf(view, watcher)
    .flatMap(({ changes }) => changes)
    .reduce(withChange, watcher.context.cache);

/** All watched keys. */
const keysOf = (view: View) =>
  execute(view.process('server').context.store, reads(0, watched)).found[0] ?? [];

function isWritten(view: View): boolean {
  const writer = view.process('writer');
  return writer.matches('idle') && writer.context.calls === writer.context.writes;
}

/** Whether two values are equal, whatever the order of their keys. */
function isSame(one: unknown, other: unknown): boolean {
  if (!isObject(one) || !isObject(other)) return one === other;
  const keys = Object.keys(one);
  return (
    keys.length === Object.keys(other).length && keys.every((key) => isSame(one[key], other[key]))
  );
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

const { invariant, stepInvariant, reachable, leadsTo } = propertiesFor<typeof roles>();

/** What a watcher can rely on, and situations that can occur. */
export const properties = {
  reliable: invariant(
    'the copy of a watcher, together with the changes in flight to it, equals the store',
    (view) =>
      watchersOf(view).every(
        (watcher) => !isOpen(view, watcher) || isSame(expectedCopy(view, watcher), keysOf(view)),
      ),
    { harm: 'a watcher misses a change', source },
  ),

  resumable: stepInvariant(
    'a watch receives all changes from its start revision on, or is canceled if some of them are compacted',
    (before, after) => {
      const { store } = before.process('server').context;
      const still = after.inFlight('watch');
      return before
        .inFlight('watch')
        .filter(({ from, watch }) => !still.some((one) => one.from === from && one.watch === watch))
        .every(({ from, watch, startRevision }) => {
          const start = startRevision === 0 ? store.revision + 1 : startRevision;
          const isAbout = (one: { readonly to: string; readonly watch: number }) =>
            one.to === from && one.watch === watch;
          const told = after.inFlight('watchResponse').filter(isAbout);
          const canceled = after.inFlight('watchCanceled').filter(isAbout);
          if (start < store.compactRevision) return told.length === 0 && canceled.length === 1;
          const due = Array.from(
            { length: store.revision - start + 1 },
            (_, index) => start + index,
          ).filter((revision) => changesAt(store, revision, watched).length > 0);
          return (
            canceled.length === 0 &&
            isSame(
              told.map(({ revision }) => revision),
              due,
            )
          );
        });
    },
    { harm: 'a watch skips changes', source },
  ),

  filtered: invariant(
    'a watcher receives only changes of the keys that it watches',
    (view) =>
      view
        .inFlight('watchResponse')
        .every(({ changes }) => changes.every((change) => isUnder(keyOf(change), watched))),
    { harm: 'a watcher gets other keys', source },
  ),

  tellsPrevious: invariant(
    'each change contains the previous value that the watcher has for that key, unless it is compacted',
    (view) => {
      const { compactRevision } = view.process('server').context.store;
      return watchersOf(view).every((watcher) =>
        toldTo(view, watcher).every(
          ({ change, before, revision }) =>
            isSame(change.previous, before) ||
            (change.previous === null && revision <= compactRevision),
        ),
      );
    },
    { harm: 'a previous value is wrong', source },
  ),

  tellsCreation: invariant(
    "a change is reported as a creation if and only if the watcher doesn't have the key",
    (view) =>
      watchersOf(view).every((watcher) =>
        toldTo(view, watcher).every(
          ({ change, before }) =>
            change.kind === 'delete' ||
            (change.keyValue.createRevision === change.keyValue.modRevision) === (before === null),
        ),
      ),
    { harm: 'a creation is misreported', source },
  ),

  neverGoesBack: stepInvariant(
    'a watcher never returns to an older revision while it runs',
    (before, after) => {
      const later = watchersOf(after);
      return watchersOf(before).every(
        ({ context }, index) =>
          later[index]?.alive !== true || context.last <= later[index].context.last,
      );
    },
    { source: 'etcd 2024, "KV API guarantees"' },
  ),

  catchesUp: leadsTo(
    'every watcher that is up eventually has the last change',
    {
      whenever: (view) => isWritten(view),
      eventually: (view) =>
        watchersOf(view).every(
          ({ alive, context: { cache } }) => !alive || isSame(cache, keysOf(view)),
        ),
    },
    {
      harm: 'a watcher never catches up',
      source,
      fairness: [weak('deliver'), weak('resume'), weak({ kind: 'stimulus', event: 'catchUp' })],
    },
  ),

  canResume: reachable('a watcher that has reconnected gets the next change', (view) =>
    watchersOf(view).some(
      (watcher) =>
        watcher.matches({ following: 'reconnecting' }) && streamOf(view, watcher).length > 0,
    ),
  ),

  canBeCanceled: reachable(
    'a watcher asks for a compacted revision, and its watch is canceled',
    (view) => view.inFlight('watchCanceled').length > 0,
    { source: 'etcd 2024, "etcd API", "Watch API"' },
  ),

  canBeTooSlow: reachable(
    'a watch that has reported a change is canceled because its watcher was slow',
    (view) =>
      view
        .inFlight('watchCanceled')
        .some((canceled) =>
          view
            .inFlight('watchResponse')
            .some(({ to, watch }) => to === canceled.to && watch === canceled.watch),
        ),
    { asked: ({ lags }) => lags > 0, source: 'etcd 2024, "etcd API", "Watch API"' },
  ),

  canMissMiddle: reachable(
    'a watcher reads all keys again, and never receives a change that was compacted',
    (view) =>
      watchersOf(view).some(
        ({ id, context: { calls, last } }) =>
          last > 0 &&
          view
            .inFlight('txnResponse')
            .some(({ to, call, revision }) => to === id && call === calls && revision >= last + 2),
      ),
  ),

  // The watcher can now resume even if all changes up to this revision are compacted.
  canBeTakenFurther: reachable(
    'a progress notification moves a watcher past the last change it has received',
    (view) =>
      watchersOf(view).some(
        (watcher) =>
          streamOf(view, watcher).length === 0 &&
          view
            .inFlight('watchProgress')
            .some(
              ({ to, watch, revision }) =>
                to === watcher.id &&
                watch === watcher.context.calls &&
                revision > watcher.context.last,
            ),
      ),
    { source: 'etcd 2024, "etcd API", "Watch API"' },
  ),
};
