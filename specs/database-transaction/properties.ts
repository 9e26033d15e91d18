import { monitor, observer, propertiesFor, weak } from '#faultline';
import type { ProcessId, Received, ViewOf } from '#faultline';
import {
  allVotedYes,
  atomicCommit,
  atomicCommitState,
  type Transaction,
} from '../atomic-commit/spec.ts';
import { allDecided, keepsDecisions, someDecided } from '../atomic-commit/transaction.ts';
import { areLeftWaiting } from '../two-phase-commit/blocking.ts';
import { deliveries } from '../two-phase-commit/properties.ts';
import type { Reading, roles, TransactionObserved, Version } from './spec.ts';

/** What a transaction has done at one shard. */
export interface Access {
  readonly at: ProcessId;
  /** The version it has read. */
  readonly read: Version;
  readonly writes: boolean;
  /** The position of its own version among all versions; negative before it is written. */
  readonly position: number;
}

/** A committed transaction, with its reads and writes. */
interface Executed {
  readonly id: ProcessId;
  /** The transactions that had been reported as committed when this one began. */
  readonly after: readonly ProcessId[];
  readonly accesses: readonly Access[];
}

/**
 * Whether the reads and writes match some serial order, in which each transaction comes after all
 * those known to be committed when it began.
 *
 * Cost: tries every order, which is fine for a few transactions.
 * Source: Papadimitriou, "The serializability of concurrent database updates", JACM 26(4), 1979.
 */
export function isSerializable(executed: readonly Executed[]): boolean {
  return ordersOf(executed).some((order) => isInTime(order) && isSerial(order));
}

function isInTime(order: readonly Executed[]): boolean {
  return order.every(({ after }, at) => order.slice(at).every(({ id }) => !after.includes(id)));
}

function isSerial(order: readonly Executed[]): boolean {
  const newest = new Map<ProcessId, { readonly version: Version; readonly position: number }>();
  return order.every(({ id, accesses }) =>
    accesses.every(({ at, read, writes, position }) => {
      const before = newest.get(at) ?? { version: null, position: -1 };
      if (read !== before.version) return false;
      if (!writes) return true;
      newest.set(at, { version: id, position });
      return position < 0 || position > before.position;
    }),
  );
}

function ordersOf<Item>(items: readonly Item[]): readonly (readonly Item[])[] {
  if (items.length === 0) return [[]];
  return items.flatMap((item) =>
    ordersOf(items.filter((other) => other !== item)).map((order) => [item, ...order]),
  );
}

const freshReads = observer<{
  /** The transactions whose clients know that they have committed. */
  readonly committed: readonly ProcessId[];
  /** The transactions that had committed when another transaction or the read began. */
  readonly [later: ProcessId]: readonly ProcessId[];
}>(
  { committed: [] },
  {
    committed: ({ committed }, { from }: Received<TransactionObserved>) =>
      committed.includes(from) ? {} : { committed: [...committed, from].sort() },
    began: ({ committed }, { from }: Received<TransactionObserved>) =>
      committed.length === 0 ? {} : { [from]: committed },
    reading: ({ committed }, { from, writers }: Received<Reading & { type: 'reading' }>) =>
      committed.length === 0 ? {} : { [from]: committed.filter((id) => writers.includes(id)) },
    seen: (known, { from, versions }: Received<Reading & { type: 'seen' }>) =>
      (known[from] ?? []).every((id) => versions.includes(id)) && {},
  },
  ['watching', 'broken'],
);

/** What a reading client can rely on. */
export const monitors = {
  freshReads: monitor(
    'a read sees the writes of every transaction whose commit was reported to its client',
    freshReads,
    { harm: 'a read misses a commit', source: 'Corbett et al. 2012, §1 (external consistency)' },
  ),
};

type View = ViewOf<typeof roles>;

const { invariant, stepInvariant, reachable, refines, deadlockFree, leadsTo } =
  propertiesFor<typeof roles>();

/**
 * A message of each kind eventually arrives if it is sent repeatedly, timers fire, and pauses end.
 * There is no assumption about lost leaders.
 */
const fair = [...deliveries, weak('timeout'), weak('resume')];

/**
 * What the database guarantees, and situations that can occur.
 *
 * BT is Babaoglu & Toueg 1993, BHG is Bernstein, Hadzilacos & Goodman 1987, chapter 7. These
 * properties hold for every transaction. The log of a lost leader counts, because its group still
 * has it.
 */
export const properties = {
  agreement: invariant(
    'no two processes decide differently',
    (view) =>
      transactionsIn(view).every(
        (transaction) => !(someDecided(transaction, 'commit') && someDecided(transaction, 'abort')),
      ),
    { harm: 'one commits, another aborts', source: 'BT AC1; BHG AC1' },
  ),

  // The votes are read from the logs. After a lost disk, a missing vote proves nothing.
  commitValidity: invariant(
    'a process commits only if every participant has voted yes',
    (view) =>
      transactionsIn(view).every(
        (transaction) => !someDecided(transaction, 'commit') || allVotedYes(transaction),
      ),
    { harm: 'a commit lacks a yes vote', source: 'BT AC2; BHG AC3', unlessFault: ['amnesia'] },
  ),

  stability: stepInvariant(
    'a decision is never changed',
    (before, after) => {
      const later = transactionsIn(after);
      return transactionsIn(before).every((transaction, at) =>
        keepsDecisions(transaction, later[at] ?? transaction),
      );
    },
    { harm: 'a decision changes', source: 'BT AC4; BHG AC2' },
  ),

  voteStability: invariant(
    'a shard that has voted yes on a transaction never votes no on it',
    (view) =>
      view
        .inFlight('no')
        .every(({ from, to }) =>
          view
            .all('shard')
            .every(({ id, context }) => id !== from || context.branches[to]?.vote !== 'yes'),
        ),
    { harm: 'a shard takes back its yes', source: 'BHG §7.4: a yes vote is final' },
  ),

  // All transactions are alike, so checking the first one is enough.
  refinesAtomicCommit: refines(
    'the first transaction is decided only as atomic commit allows, whatever the others do',
    atomicCommit,
    (view) => atomicCommitState(transactionIn(view, 'coordinator1')),
    { parameters: ({ shards }) => ({ participants: shards }), source: 'BT AC1 and AC4' },
  ),

  strictSerializability: invariant(
    'the committed transactions read and wrote the same values as in a serial order that places each one after all transactions known to be committed when it began',
    (view) => isSerializable(executionIn(view)),
    { harm: 'no serial order fits', source: 'Papadimitriou 1979; Adya 1999, §3.1' },
  ),

  neverBlocks: leadsTo(
    'a shard eventually releases its lock, whichever leader is lost, as long as groups elect new ones',
    { whenever: (view) => isLocked(view), eventually: (view) => !isLocked(view) },
    {
      harm: 'a shard stays locked',
      source: 'Gray & Lamport 2006, §4',
      fairness: fair,
      assumes: ['restart'],
    },
  ),

  // A group that loses its majority blocks two-phase commit forever.
  neverBlocksWithoutMajority: leadsTo(
    'a shard that has a lock and a leader releases the lock, even if another group has lost its leader forever',
    { whenever: (view) => waits(view), eventually: (view) => !waits(view) },
    {
      harm: 'without a majority, a shard stays locked',
      source: 'against BT AC5; BHG §7.4',
      fairness: fair,
    },
  ),

  termination: deadlockFree(
    'the protocol stops only when no shard has a lock, or when a group has no leader',
    {
      ends: (view) =>
        !isLocked(view) ||
        [...view.all('coordinator'), ...view.all('shard')].some(({ alive }) => !alive),
      source: 'BHG AC5',
    },
  ),

  canCommit: reachable('every transaction commits at every shard', (view) =>
    transactionsIn(view).every((transaction) => allDecided(transaction, 'commit')),
  ),

  canAbort: reachable('every transaction aborts at every shard', (view) =>
    transactionsIn(view).every((transaction) => allDecided(transaction, 'abort')),
  ),

  canWaitForLeader: reachable(
    'a coordinator has no leader, and every shard holds a lock and waits for the decision',
    (view) => areLeftWaiting(view, view.process('coordinator1'), view.all('shard')),
    { source: 'BHG §7.4', needs: ['crash'] },
  ),

  // All shards have voted. So a vote request that is still in flight comes from a newer leader
  // without a decision.
  canCommitAfterLoss: reachable(
    'every transaction commits at every shard, although a leader was lost after it had requested votes',
    (view) =>
      view.inFlight('prepare').length > 0 &&
      transactionsIn(view).every((transaction) => allDecided(transaction, 'commit')),
    { needs: ['restart'] },
  ),

  canConflict: reachable(
    'a shard refuses a transaction because another one holds the lock',
    (view) =>
      view
        .all('shard')
        .some(({ context }) => Object.values(context.branches).some(({ vote }) => vote === 'no')),
  ),

  canFollow: reachable('a transaction reads a value that another one has written', (view) =>
    view
      .all('shard')
      .some(({ context }) => Object.values(context.branches).some(({ read }) => read !== null)),
  ),
};

/** All transactions, in the order of their coordinators. */
function transactionsIn(view: View): readonly Transaction[] {
  return view.all('coordinator').map(({ id }) => transactionIn(view, id));
}

/** What the logs of all groups contain about one transaction. */
function transactionIn(view: View, id: ProcessId): Transaction {
  const coordinator = view.all('coordinator').find((other) => other.id === id);
  return {
    coordinator: coordinator?.context.decision ?? null,
    participants: view.all('shard').map(({ context }) => {
      return context.branches[id] ?? { vote: null, decision: null };
    }),
  };
}

/**
 * The committed transactions with their reads and writes, even if some shards don't know the
 * decision yet.
 */
function executionIn(view: View): readonly Executed[] {
  return view
    .all('coordinator')
    .filter(({ id }) => someDecided(transactionIn(view, id), 'commit'))
    .map(({ id }) => ({
      id,
      after: committedBefore(view, id),
      accesses: view
        .all('shard')
        .flatMap(({ id: at, context: { branches, versions, writers } }) => {
          const branch = branches[id];
          if (branch?.vote !== 'yes') return [];
          const position = versions.indexOf(id);
          return [{ at, read: branch.read, writes: writers.includes(id), position }];
        }),
    }));
}

/** The transactions that had been reported as committed when another one began. */
function committedBefore(view: View, id: ProcessId): readonly ProcessId[] {
  const told = view.monitor('freshReads').context[id];
  return areIds(told) ? told : [];
}

function areIds(value: unknown): value is readonly ProcessId[] {
  return Array.isArray(value);
}

function isLocked(view: View): boolean {
  return lockedShards(view).length > 0;
}

/** Whether a shard that has a leader holds a lock. */
function waits(view: View): boolean {
  return lockedShards(view).some(({ alive }) => alive);
}

function lockedShards(view: View) {
  return view
    .all('shard')
    .filter(({ context }) =>
      Object.values(context.branches).some(
        ({ vote, decision }) => vote === 'yes' && decision === null,
      ),
    );
}
