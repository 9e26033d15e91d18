import { linearizable, monitor, observer } from '#faultline';
import type { ProcessId, Received } from '#faultline';
import type { SequentialObject } from '#faultline/internal';
import type { Committed, Noticed, WriteBegan, WriteEnded } from './servers.ts';

type Seen = Extract<Noticed, { type: 'seen' }>;

/** The object that clients write to: the version of the nodes, which each write has to name. */
const version: SequentialObject<number, number, boolean> = {
  initial: 0,
  invoke: (current, named) =>
    named === current ? { state: current + 1, answer: true } : { state: current, answer: false },
};

/**
 * The calls and replies of a client. After it has moved to another server, it doesn't know whether
 * its last write was executed.
 */
const heard = {
  writeBegan: (began: Received<WriteBegan>) => ({ client: nameOf(began), call: began.version }),
  writeEnded: (ended: Received<WriteEnded>) => ({ client: nameOf(ended), answer: ended.isDone }),
};

/**
 * Linearizability of writes.
 *
 * @param isAsked - Whether to record the history, which adds many states.
 */
const writes = (isAsked: boolean) =>
  linearizable('writes are linearizable', version, isAsked ? heard : {}, {
    harm: 'no order of the writes fits',
    source: 'Hunt et al. 2010, §2.3',
    asked: (parameters) => parameters.histories === true,
  });

const nameOf = ({ from, connection }: Received<WriteBegan | WriteEnded>) => `${from}/${connection}`;

/** Detects a client that reads older data after a sync than existed when it requested the sync. */
const freshAfterSync = observer<{
  /** The last transaction. */
  readonly zxid: number;
  /** The last transaction when each client requested its latest `sync`. */
  readonly asked: Readonly<Record<ProcessId, number>>;
  /** The last transaction when each client requested its latest `sync` that was answered. */
  readonly least: Readonly<Record<ProcessId, number>>;
}>(
  { zxid: 0, asked: {}, least: {} },
  {
    committed: (_, { zxid }: Committed) => ({ zxid }),
    syncBegan: ({ asked, zxid }, { from }: Received<Noticed>) => {
      return { asked: { ...asked, [from]: zxid } };
    },
    syncEnded: ({ asked, least }, { from }: Received<Noticed>) => {
      return { least: { ...least, [from]: asked[from] ?? 0 } };
    },
    seen: ({ least }, { from, zxid }: Received<Seen>) => zxid >= (least[from] ?? 0) && {},
  },
  ['kept', 'broken'],
);

/** Detects a client that sees an older state than before. */
const singleSystemImage = observer<{ readonly seen: Readonly<Record<ProcessId, number>> }>(
  { seen: {} },
  {
    seen: ({ seen }, { from, zxid }: Received<Seen>) =>
      zxid >= (seen[from] ?? 0) && { seen: { ...seen, [from]: zxid } },
  },
  ['kept', 'broken'],
);

/** Properties of what clients see. */
export const monitors = ({ histories }: { readonly histories: boolean }) => ({
  singleSystemImage: monitor(
    'a client never sees an older state than before, even on another server',
    singleSystemImage,
    {
      harm: 'a client goes back in time',
      source: 'Apache ZooKeeper 2022, "Programmer\'s Guide", "Consistency Guarantees"',
    },
  ),
  freshAfterSync: monitor(
    'after a sync, a client reads everything that was written before it requested the sync',
    freshAfterSync,
    { harm: 'a read after sync is stale', source: 'Hunt et al. 2010, §4.4' },
  ),
  linearizableWrites: writes(histories),
});
