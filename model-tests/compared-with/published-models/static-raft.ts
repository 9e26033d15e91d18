import { defineProtocol, integer, role } from '#faultline';
import { assign, setup } from 'xstate';
import { indices } from './lists.ts';

interface Server {
  readonly term: number;
  readonly isPrimary: boolean;
  /** The terms of its entries. */
  readonly log: readonly number[];
  /**
   * Whether it belongs to the configuration, which is the same for all servers and never changes.
   */
  readonly isMember: boolean;
}

/** A committed entry: its index, counted from 1, and its term. */
interface Entry {
  readonly index: number;
  readonly term: number;
}

/** Every variable of MongoStaticRaft.tla. Servers are indices, counted from 0. */
interface State {
  readonly servers: readonly Server[];
  /** A set, kept sorted. */
  readonly committed: readonly Entry[];
}

type Alone = { readonly type: 'clientRequest'; readonly i: number };
type Pair = {
  readonly type: 'getEntries' | 'rollbackEntries' | 'updateTerms';
  readonly i: number;
  readonly j: number;
};
type ByQuorum = {
  readonly type: 'becomeLeader' | 'commitEntry';
  readonly i: number;
  /** The servers that vote for the candidate, or have the entry. It includes the candidate. */
  readonly quorum: readonly number[];
};

/**
 * All servers in one chart, because they read each other's state directly instead of sending
 * messages.
 *
 * The context is the representative of all states that differ only by a permutation of servers.
 *
 * Source: MongoStaticRaft.tla. Events are named after the actions there.
 */
const system = setup({
  types: {
    input: {} as State,
    context: {} as State,
    events: {} as Alone | Pair | ByQuorum,
  },
}).createMachine({
  id: 'staticRaft',
  context: ({ input }) => representativeOf(input),
  on: {
    clientRequest: {
      guard: ({ context, event: { i } }) => serverOf(context, i).isPrimary,
      actions: assign(({ context, event: { i } }) => {
        const { log, term } = serverOf(context, i);
        return changed(context, [i], { log: [...log, term] });
      }),
    },
    getEntries: {
      guard: ({ context, event: { i, j } }) => {
        const { isPrimary, log } = serverOf(context, i);
        const { log: other } = serverOf(context, j);
        const isSame = log.length === 0 || other[log.length - 1] === log.at(-1);
        return !isPrimary && other.length > log.length && isSame;
      },
      actions: assign(({ context, event: { i, j } }) => {
        const { log } = serverOf(context, i);
        const { log: other } = serverOf(context, j);
        return changed(context, [i], { log: [...log, other[log.length] ?? 0] });
      }),
    },
    rollbackEntries: {
      guard: ({ context, event: { i, j } }) => {
        const { isPrimary, log } = serverOf(context, i);
        const { log: other } = serverOf(context, j);
        const isPrefix = log.every((term, at) => other[at] === term);
        return !isPrimary && lastTerm(log) < lastTerm(other) && !isPrefix;
      },
      actions: assign(({ context, event: { i } }) =>
        changed(context, [i], { log: serverOf(context, i).log.slice(0, -1) }),
      ),
    },
    becomeLeader: {
      guard: ({ context, event: { i, quorum } }) =>
        isQuorum(context, quorum) && quorum.every((voter) => canVote(context, voter, i)),
      actions: assign(({ context, event: { i, quorum } }) => {
        const { servers } = context;
        const term = serverOf(context, i).term + 1;
        const next = servers.map((server, at) =>
          quorum.includes(at) ? { ...server, term, isPrimary: at === i } : server,
        );
        return representativeOf({ ...context, servers: next });
      }),
    },
    commitEntry: {
      guard: ({ context, event: { i, quorum } }) => {
        const { isPrimary, log, term } = serverOf(context, i);
        const isOwn = isPrimary && log.at(-1) === term;
        const hasIt = (other: Server) => other.log[log.length - 1] === term && other.term === term;
        return (
          isOwn &&
          isQuorum(context, quorum) &&
          quorum.every((one) => hasIt(serverOf(context, one))) &&
          !context.committed.some((entry) => entry.index === log.length && entry.term === term)
        );
      },
      actions: assign(({ context, event: { i } }) => {
        const { log, term } = serverOf(context, i);
        const committed = [...context.committed, { index: log.length, term }];
        return {
          committed: committed.sort(
            (left, right) => left.index - right.index || left.term - right.term,
          ),
        };
      }),
    },
    updateTerms: {
      guard: ({ context, event: { i, j } }) =>
        serverOf(context, i).term > serverOf(context, j).term,
      actions: assign(({ context, event: { i, j } }) =>
        changed(context, [j], { term: serverOf(context, i).term, isPrimary: false }),
      ),
    },
  },
});

/**
 * Raft as in MongoDB, with a fixed configuration: servers pull log entries and roll back
 * conflicting ones.
 */
export const staticRaft = defineProtocol({
  id: 'published-static-raft',
  title: 'Raft with a static configuration (MongoStaticRaft.tla)',
  source: 'Schultz, MongoStaticRaft.tla, with MCMongoStaticRaft.tla',
  parameters: {
    servers: integer({ min: 1, max: 3, default: 3 }),
    logMax: integer({ min: 1, max: 2, default: 2, says: 'the maximum length of a log' }),
    termMax: integer({ min: 1, max: 4, default: 3, says: 'the largest term; the first is 0' }),
  },
  roles: ({ servers }) => ({
    raft: role(system, {
      inputs: indices(servers).map((members) => initialState(servers, members + 1)),
      stimuli: actionsOf(servers),
    }),
  }),
  constraint: (view) => {
    const { termMax, logMax } = view.parameters;
    return view
      .process('raft')
      .context.servers.every(({ term, log }) => term <= termMax && log.length <= logMax);
  },
  properties: ({ invariant, reachable }) => ({
    onePrimaryPerTerm: invariant(
      'there is at most one primary per term',
      (view) => {
        const primaries = view.process('raft').context.servers.filter(({ isPrimary }) => isPrimary);
        return new Set(primaries.map(({ term }) => term)).size === primaries.length;
      },
      { source: 'MongoStaticRaft.tla, OnePrimaryPerTerm' },
    ),
    leaderCompleteness: invariant(
      'a primary has every entry that was committed in an earlier term',
      (view) => {
        const { servers, committed } = view.process('raft').context;
        return servers.every(
          ({ isPrimary, term, log }) =>
            !isPrimary ||
            committed.every((entry) => entry.term >= term || log[entry.index - 1] === entry.term),
        );
      },
      { source: 'MongoStaticRaft.tla, LeaderCompleteness' },
    ),
    stateMachineSafety: invariant(
      'at most one entry is committed at an index',
      (view) => {
        const { committed } = view.process('raft').context;
        return new Set(committed.map(({ index }) => index)).size === committed.length;
      },
      { source: 'MongoStaticRaft.tla, StateMachineSafety' },
    ),
    canRollBack: reachable('an entry written by a primary is lost', (view) => {
      const { servers, committed } = view.process('raft').context;
      return committed.some(
        ({ index, term }) => term > 1 && servers.some(({ log }) => (log[index - 1] ?? term) < term),
      );
    }),
  }),
});

function initialState(count: number, members: number): State {
  const server = { term: 0, isPrimary: false, log: [] };
  return {
    servers: indices(count).map((at) => ({ ...server, isMember: at < members })),
    committed: [],
  };
}

/** One stimulus for each way in which TLC can find an action enabled. */
function actionsOf(count: number): readonly (Alone | Pair | ByQuorum)[] {
  const servers = indices(count);
  const quorums = servers.reduce<readonly (readonly number[])[]>(
    (sets, server) => [...sets, ...sets.map((set) => [...set, server])],
    [[]],
  );
  return servers.flatMap((i): (Alone | Pair | ByQuorum)[] => [
    { type: 'clientRequest', i },
    ...(['getEntries', 'rollbackEntries', 'updateTerms'] as const).flatMap((type) =>
      servers.filter((j) => j !== i).map((j): Pair => ({ type, i, j })),
    ),
    ...quorums
      .filter((quorum) => quorum.includes(i))
      .map((quorum): ByQuorum => ({ type: 'becomeLeader', i, quorum })),
    ...quorums
      .filter((quorum) => quorum.length > 0)
      .map((quorum): ByQuorum => ({ type: 'commitEntry', i, quorum })),
  ]);
}

function serverOf({ servers }: State, index: number): Server {
  return servers[index] as Server;
}

function lastTerm(log: readonly number[]): number {
  return log.at(-1) ?? 0;
}

/** `Quorums(config)`: more than half of the members, and only members. */
function isQuorum({ servers }: State, quorum: readonly number[]): boolean {
  const members = servers.filter(({ isMember }) => isMember).length;
  return quorum.every((one) => servers[one]?.isMember) && quorum.length * 2 > members;
}

/** Whether a server can vote for a candidate in the term after the candidate's current one. */
function canVote(state: State, voter: number, candidate: number): boolean {
  const { term, log } = serverOf(state, voter);
  const { term: before, log: other } = serverOf(state, candidate);
  const isLonger = lastTerm(other) === lastTerm(log) && other.length >= log.length;
  return term < before + 1 && (lastTerm(other) > lastTerm(log) || isLonger);
}

function changed(state: State, which: readonly number[], changes: Partial<Server>): State {
  const servers = state.servers.map((server, at) =>
    which.includes(at) ? { ...server, ...changes } : server,
  );
  return representativeOf({ ...state, servers });
}

/**
 * The representative of all states that differ only by a permutation of servers, which never refer
 * to each other.
 */
function representativeOf(state: State): State {
  const byText = state.servers.map((server) => [JSON.stringify(server), server] as const);
  const sorted = byText.sort(([left], [right]) => (left < right ? -1 : Number(left > right)));
  return { ...state, servers: sorted.map(([, server]) => server) };
}
