import { broadcast, defineProtocol, processIds, role, type Received, type Sent } from '#faultline';
import { assign, enqueueActions, setup } from 'xstate';

type Value = 'prepared' | 'aborted';
type Ballot = 0 | 1;
/** An acceptor's last vote in an instance. */
interface Vote {
  readonly ballot: Ballot;
  readonly value: Value;
}
/** A quorum that shows a value to be chosen: every member has voted for it in the ballot. */
interface Way {
  readonly ballot: Ballot;
  readonly majority: readonly string[];
}

/** The state of one instance of Paxos, which decides on one resource manager. */
interface Instance {
  /** Whether the phase 1a message of ballot 1 has been sent. */
  readonly isStarted: boolean;
  /** The value proposed in phase 2a, by ballot. */
  readonly proposals: readonly [Value | null, Value | null];
  /** By acceptor, the highest ballot that it has seen. */
  readonly ballots: Readonly<Record<string, Ballot>>;
  readonly lastVotes: Readonly<Record<string, Vote | null>>;
  /** Phase 1b of ballot 1: by sender, its last vote before. */
  readonly promises: Readonly<Record<string, Vote | null>>;
  /** Phase 2b: by acceptor, the ballots in which it has voted. */
  readonly votes: Readonly<Record<string, readonly Ballot[]>>;
}

type Step =
  | { readonly type: 'prepare' | 'chooseToAbort' | 'phase1a' }
  | { readonly type: 'phase1b'; readonly acceptor: string }
  | { readonly type: 'phase2a'; readonly majority: readonly string[] }
  | { readonly type: 'phase2b'; readonly acceptor: string; readonly ballot: Ballot };
type Phase1b = Extract<Step, { readonly type: 'phase1b' }>;
type Phase2a = Extract<Step, { readonly type: 'phase2a' }>;
type Phase2b = Extract<Step, { readonly type: 'phase2b' }>;

/** To the process that announces aborts: this instance has chosen `aborted`. */
type ChoseAborted = { readonly type: 'choseAborted'; readonly way: Way };
/**
 * To the first instance: this one has chosen `prepared`. `other` is a way in which the first may
 * have chosen it.
 */
type ChosePrepared = { readonly type: 'chosePrepared'; readonly way: Way; readonly other: Way };
type Decision = { readonly type: 'commit' | 'abort' };

const acceptors = ['a1', 'a2', 'a3'];
const majorities = [
  ['a1', 'a2'],
  ['a1', 'a3'],
  ['a2', 'a3'],
];
const ways = ([0, 1] as const).flatMap((ballot) =>
  majorities.map((majority): Way => ({ ballot, majority })),
);
const managers = processIds('manager', 2);

/**
 * A resource manager with the instance of Paxos that decides on it. Instances don't read each
 * other's messages, so the messages sent are part of the context.
 */
const manager = setup({
  types: {
    input: {} as { readonly isFirst: boolean },
    context: {} as Instance & { readonly isFirst: boolean },
    events: {} as Step | Received<ChosePrepared> | Received<Decision>,
    emitted: {} as Sent<ChoseAborted | ChosePrepared | Decision>,
  },
  guards: {
    mayPromise: ({ context }, { acceptor }: Phase1b) =>
      context.isStarted && context.ballots[acceptor] === 0,
    mayPropose: ({ context }, { majority }: Phase2a) =>
      context.proposals[1] === null &&
      majority.every((acceptor) => context.promises[acceptor] !== undefined),
    mayVote: ({ context }, { acceptor, ballot }: Phase2b) =>
      context.proposals[ballot] !== null && (context.ballots[acceptor] ?? 0) <= ballot,
    hasChosenSo: ({ context }, { other }: ChosePrepared) => hasChosen(context, other, 'prepared'),
  },
  actions: {
    propose: assign({
      proposals: ({ context: { proposals } }, { value }: { readonly value: Value }) =>
        [value, proposals[1]] as const,
    }),
    start: assign({ isStarted: true }),
    promise: assign(({ context: { ballots, promises, lastVotes } }, { acceptor }: Phase1b) => ({
      ballots: { ...ballots, [acceptor]: 1 as const },
      promises: { ...promises, [acceptor]: lastVotes[acceptor] ?? null },
    })),
    // Before ballot 1, acceptors can have voted only in ballot 0.
    proposeSafe: assign({
      proposals: ({ context: { proposals, promises } }, { majority }: Phase2a) => {
        const vote = majority.map((acceptor) => promises[acceptor]).find((last) => last !== null);
        return [proposals[0], vote?.value ?? 'aborted'] as const;
      },
    }),
    vote: assign(({ context }, { acceptor, ballot }: Phase2b) => {
      const value = context.proposals[ballot] ?? 'aborted';
      const before = context.votes[acceptor] ?? [];
      const after = before.includes(ballot) ? before : [...before, ballot];
      return {
        ballots: { ...context.ballots, [acceptor]: ballot },
        lastVotes: { ...context.lastVotes, [acceptor]: { ballot, value } },
        votes: { ...context.votes, [acceptor]: after },
      };
    }),
    // Repeated messages are harmless: the network is a set, so it holds each one once.
    tellWhatIsChosen: enqueueActions(({ context, enqueue }) => {
      for (const way of ways) {
        if (hasChosen(context, way, 'aborted')) {
          enqueue.emit({ type: 'choseAborted', way, to: 'announcer' });
        }
        if (context.isFirst || !hasChosen(context, way, 'prepared')) continue;
        for (const other of ways) {
          enqueue.emit({ type: 'chosePrepared', way, other, to: 'manager1' });
        }
      }
    }),
    announceCommit: broadcast(managers, { type: 'commit' }),
  },
}).createMachine({
  id: 'manager',
  context: ({ input: { isFirst } }) => ({
    isFirst,
    isStarted: false,
    proposals: [null, null],
    ballots: Object.fromEntries(acceptors.map((acceptor) => [acceptor, 0 as const])),
    lastVotes: {},
    promises: {},
    votes: {},
  }),
  initial: 'working',
  on: {
    phase1a: { actions: 'start' },
    phase1b: {
      guard: { type: 'mayPromise', params: ({ event }) => event },
      actions: { type: 'promise', params: ({ event }) => event },
    },
    phase2a: {
      guard: { type: 'mayPropose', params: ({ event }) => event },
      actions: { type: 'proposeSafe', params: ({ event }) => event },
    },
    phase2b: {
      guard: { type: 'mayVote', params: ({ event }) => event },
      actions: [{ type: 'vote', params: ({ event }) => event }, 'tellWhatIsChosen'],
    },
    chosePrepared: {
      guard: { type: 'hasChosenSo', params: ({ event }) => event },
      actions: 'announceCommit',
    },
    commit: '.committed',
    abort: '.aborted',
  },
  states: {
    working: {
      on: {
        prepare: {
          actions: { type: 'propose', params: { value: 'prepared' } },
          target: 'prepared',
        },
        chooseToAbort: {
          actions: { type: 'propose', params: { value: 'aborted' } },
          target: 'aborted',
        },
      },
    },
    prepared: {},
    committed: {},
    aborted: {},
  },
});

/** The part of the leader that announces aborts. It has no state. */
const announcer = setup({
  types: { events: {} as Received<ChoseAborted>, emitted: {} as Sent<Decision> },
  actions: { announceAbort: broadcast(managers, { type: 'abort' }) },
}).createMachine({ id: 'announcer', on: { choseAborted: { actions: 'announceAbort' } } });

/**
 * Paxos Commit with two resource managers, three acceptors and two ballots; the network is the set
 * of all messages ever sent.
 *
 * Each process is a resource manager and the instance of Paxos that decides on it, because the
 * leader's steps read many messages of one instance at once. A commit depends on both instances:
 * the second sends the first each way in which it has chosen `prepared`, for each way in which the
 * first may have. These messages follow from its state, so the states are those of the source.
 * Left out: PCTypeOK, which the compiler checks.
 */
export const paxosCommit = defineProtocol({
  id: 'published-paxos-commit',
  title: 'Paxos Commit (PaxosCommit.tla)',
  source: 'Lamport, PaxosCommit.tla and PaxosCommit.cfg; Gray & Lamport 2006',
  roles: () => ({
    manager: role(manager, {
      count: 2,
      input: ({ index }) => ({ isFirst: index === 0 }),
      stimuli: [
        { type: 'prepare' },
        { type: 'chooseToAbort' },
        { type: 'phase1a' },
        ...acceptors.flatMap((acceptor): Step[] => [
          { type: 'phase1b', acceptor },
          { type: 'phase2b', acceptor, ballot: 0 },
          { type: 'phase2b', acceptor, ballot: 1 },
        ]),
        ...majorities.map((majority): Step => ({ type: 'phase2a', majority })),
      ],
    }),
    announcer: role(announcer),
  }),
  network: { order: 'set', delivery: 'keeps' },
  properties: ({ invariant, reachable }) => ({
    consistent: invariant(
      'no two resource managers decide differently',
      (view) =>
        !view.all('manager').some((process) => process.matches('committed')) ||
        !view.all('manager').some((process) => process.matches('aborted')),
      { source: 'Lamport, TCommit.tla, TCConsistent' },
    ),
    commits: reachable('both commit', (view) =>
      view.all('manager').every((process) => process.matches('committed')),
    ),
    abortsPrepared: reachable('a resource manager aborts after it was prepared to commit', (view) =>
      view
        .all('manager')
        .some(
          (process) => process.matches('aborted') && process.context.proposals[0] === 'prepared',
        ),
    ),
  }),
});

function hasChosen({ proposals, votes }: Instance, way: Way, value: Value): boolean {
  return (
    proposals[way.ballot] === value &&
    way.majority.every((acceptor) => votes[acceptor]?.includes(way.ballot) === true)
  );
}
