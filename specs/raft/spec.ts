import { defineProtocol, processIds, role } from '#faultline';
import type { ProcessId, ViewOf } from '#faultline';
import {
  allRules,
  withCheckQuorum,
  withLeaderStickiness,
  withLeases,
  withNoop,
  withTransfer,
} from './options/leadership.ts';
import { aliases, looks, sentences } from './lab/looks.ts';
import { logs } from './logs.ts';
import { membersAtFirst, membershipsOf } from './options/membership.ts';
import { monitors } from './monitors.ts';
import { mutations } from './mutations/mutations.ts';
import { dropsObsolete, isObsolete } from './options/obsolete.ts';
import {
  withEarlierRetries,
  withFsync,
  withMembershipChanges,
  withNonMembers,
  withPreVote,
  withReads,
  withSnapshots,
} from './options/options.ts';
import { hasNoop, parameters, sizeDescriptions, sizes, type Given } from './parameters.ts';
import { brokenByAmnesia, candidateCount, properties } from './properties.ts';
import { noop, startOf, type Log } from './state.ts';
import { survivors } from './mutations/survivors.ts';
import { timeFor, withShortTimeouts, withTimeouts } from './options/timing.ts';

export { logMonitors } from './monitors.ts';
export type { Applied, Elected } from './state.ts';

/**
 * A Raft server: figures 2 and 4 of the paper, with the names of the paper. Read `state.ts` first, then `election.ts`
 * and `replication.ts`, which have the guards and actions.
 *
 * Everything beyond figure 2 is an option, which changes this chart: see `options.ts` and `leadership.ts`.
 *
 * Source: Ongaro & Ousterhout 2014, figures 2 and 4.
 * Differs: every newer term restarts the election timer, and a vote in a term that the server already knows doesn't.
 */
export const server = allRules.createMachine({
  id: 'server',
  meta: { faultline: { mainPath: ['candidate', 'leader'] } },
  context: ({ input }) => startOf(input),
  initial: 'follower',
  // Rules for all servers: on a newer term, become a follower in that term, then process the request.
  on: {
    requestVote: [
      { guard: 'isNewer', target: '.follower', actions: ['adoptTerm', 'reprocess'] },
      { guard: 'mayVote', actions: ['vote', { type: 'answerVote', params: true }] },
      { guard: 'isStale', actions: { type: 'answerVote', params: false } },
    ],
    appendEntries: [
      { guard: 'isNewer', target: '.follower', actions: ['adoptTerm', 'reprocess'] },
      { guard: 'isStale', actions: 'refuseAppend' },
      // A term has one leader, so a candidate that hears from it has lost the election.
      {
        guard: 'matchesLog',
        target: '.follower',
        actions: ['append', 'updateCommitIndex', 'answerAppended'],
      },
      { guard: 'isCurrent', target: '.follower', actions: 'refuseAppend' },
    ],
    vote: { guard: 'isNewer', target: '.follower', actions: 'adoptTerm' },
    appended: { guard: 'isNewer', target: '.follower', actions: 'adoptTerm' },
  },
  states: {
    follower: {
      entry: 'stepDown',
      after: {
        electionTimeout: { target: 'candidate', actions: ['startElection', 'requestVotes'] },
      },
    },
    candidate: {
      on: { vote: { guard: 'isGranted', actions: 'recordVote' } },
      always: {
        guard: 'isElected',
        target: 'leader',
        actions: ['becomeLeader', 'observeElected', 'replicate'],
      },
      after: {
        electionTimeout: {
          target: 'candidate',
          reenter: true,
          actions: ['startElection', 'requestVotes'],
        },
        // Requests can be lost. Re-entering the state would also restart the election timer, which then might never fire.
        retry: { actions: ['requestVotes', 'restartRetry'] },
      },
    },
    leader: {
      on: {
        clientRequest: { actions: ['appendCommand', 'observeCall', 'replicate'] },
        appended: [
          { guard: 'hasAppended', actions: ['recordMatch', 'replicateNext'] },
          { guard: 'hasRefused', actions: ['decrementNextIndex', 'replicateNext'] },
        ],
      },
      always: [
        { guard: 'canCommit', actions: ['commit', 'observeApplied', 'answerClient', 'replicate'] },
      ],
      after: { heartbeat: { target: 'leader', reenter: true, actions: ['replicate'] } },
    },
  },
});

const charts = new Map<string, typeof server>();

/** The chart of figure 2 with the chosen options. The same options always give the same chart. */
function chartWith(given: Given): typeof server {
  const { changes, joint, compacts, prevote, fsyncs, rules } = given;
  const hasNonMembers = changes || joint || membersAtFirst(given) < given.servers;
  const options = [
    prevote && withPreVote,
    (changes || joint) && withMembershipChanges,
    hasNonMembers && rules === 'current' && withNonMembers,
    prevote && rules === 'earlier' && withEarlierRetries,
    compacts && withSnapshots,
    readsMax(given) > 0 && withReads,
    fsyncs !== 'at-once' && withFsync,
    ...leadershipOptions(given),
  ];
  const key = options.map(Boolean).join();
  const chart =
    charts.get(key) ??
    options.reduce((before, option) => (option === false ? before : option(before)), server);
  charts.set(key, chart);
  return chart;
}

function leadershipOptions(given: Given) {
  const { checkQuorum, leases } = given;
  return [
    hasNoop(given) && withNoop,
    checkQuorum && withCheckQuorum,
    given.transfers && withTransfer,
    leases && withLeases,
    (checkQuorum || leases) && withLeaderStickiness,
    leases && withShortTimeouts,
    given.timed && withTimeouts,
  ];
}

/** How many reads of a term need a confirmation. A lease begins with such a read. */
function readsMax({ reads, leases }: Given): number {
  return Math.max(reads, leases ? 1 : 0);
}

/**
 * Two safe ways to write to disk. A leader that sends only entries on its disk can count its own copy immediately. A
 * leader that sends entries immediately, so that all disks work in parallel, has to wait before it counts its own copy.
 */
const waitsWhere = {
  'before-sending': { toAnswer: true, toSend: true, toCount: false },
  'while-sending': { toAnswer: true, toSend: false, toCount: true },
};

/** The servers. Each one has a client that sends requests only to it. */
export const roles = (given: Given) => {
  const { servers, entries, changes, joint, compacts, clients, fsyncs } = given;
  const ids = processIds('server', servers);
  return {
    server: role(chartWith(given), {
      count: servers,
      input: ({ id, index }) => ({
        id,
        servers: ids,
        members: ids.slice(0, membersAtFirst(given)),
        // A leader that ignores candidates learns of a newer term only from these replies.
        answersStale: given.stale || given.checkQuorum,
        asksFirst: given.prevote,
        ...(given.timed && { isPatient: index >= given.candidates }),
        ...(clients && { client: { command: `v${index + 1}`, written: 'v1' } }),
        ...(fsyncs !== 'at-once' && { waits: waitsWhere[fsyncs] }),
      }),
      durable: ['currentTerm', 'votedFor', 'log', 'snapshotIndex', 'fsyncIndex'],
      obsolete: dropsObsolete(given) ? isObsolete : undefined,
      stimuli: ({ index }) => {
        const targets = given.transfers
          ? ids.slice(0, given.timed ? servers : given.candidates)
          : [];
        const transfers = targets.map((id) => ({ type: 'transferRequest' as const, server: id }));
        if (entries === 0 && !hasNoop(given)) return transfers;
        const command = `v${index + 1}`;
        const changing = changes ? ids : [];
        const memberships = joint ? membershipsAmong(ids) : [];
        return [
          ...(entries > 0 ? [{ type: 'clientRequest' as const, command }] : []),
          ...(readsMax(given) > 0 ? ['readRequest' as const] : []),
          ...(compacts ? ['takeSnapshot' as const] : []),
          ...(fsyncs === 'at-once' ? [] : ['fsync' as const]),
          ...changing.map((id) => ({ type: 'changeMember' as const, server: id, command })),
          ...memberships.map((members) => ({ type: 'changeMembers' as const, members, command })),
          ...transfers,
        ];
      },
    }),
  };
};

/** All possible memberships, each in the order of the servers. */
function membershipsAmong(servers: readonly ProcessId[]): readonly (readonly ProcessId[])[] {
  return servers.flatMap((id, index) => [
    [id],
    ...membershipsAmong(servers.slice(index + 1)).map((others) => [id, ...others]),
  ]);
}

/**
 * The bounds of the exploration, because terms and logs can grow forever.
 *
 * A server that starts elections again and again without being heard skips terms. These terms are not explored, because
 * nothing happens in them.
 */
function isWithinBounds(view: ViewOf<typeof roles>): boolean {
  const { terms, entries, candidates, prevote, reads, timed } = view.parameters;
  const servers = view.all('server');
  const [newest = 0, second = newest] = servers
    .map(({ context }) => context.currentTerm)
    .sort((a, b) => b - a);
  return (
    newest <= terms &&
    (timed || second >= newest - 1) &&
    // A log exceeds the bound only when a leader appends an entry requested by a client.
    servers.every(
      (server) => !server.matches('leader') || requestsIn(server.context.log) <= entries,
    ) &&
    // The same bound applies to reads.
    servers.every(({ context }) => context.round <= readsMax(view.parameters)) &&
    (timed || servers.slice(candidates).every(({ id, context }) => context.votedFor !== id)) &&
    // Only a leader of a later term can break a lease. With `reads`, the last leader reads, too.
    servers.every(
      ({ context }) =>
        reads > 0 || context.lease !== 'running' || context.currentTerm < Math.max(terms, 2),
    ) &&
    // A transfer leads to the next term.
    servers.every(({ context }) => !context.transfer || context.currentTerm < terms) &&
    (!prevote || timed || arePreVotesNeeded(view, newest))
  );
}

/** The number of entries that clients asked for: all except no-ops and those that complete a joint membership. */
function requestsIn(log: Log): number {
  const unasked = log.filter((entry, at) => {
    const before = membershipsOf({ log: log.slice(0, at), members: [] });
    return entry.command === noop || (before.length > 1 && entry.members !== undefined);
  });
  return log.length - unasked.length;
}

/**
 * A server needs no pre-votes for a term that isn't explored, and they matter only to servers that start elections.
 * Messages are checked only if there are pre-votes. Otherwise, the result can be reused for all states with the same
 * servers.
 */
function arePreVotesNeeded(view: ViewOf<typeof roles>, newest: number): boolean {
  const { terms, candidates } = view.parameters;
  const servers = view.all('server');
  // The option adds the state `preCandidate` to the three states of figure 2.
  const isPreCandidate = (server: (typeof servers)[number]) =>
    server.alive &&
    !(['follower', 'candidate', 'leader'] as const).some((state) => server.matches(state));
  return (
    (newest < terms ||
      servers.every((server) => server.context.currentTerm < terms || !isPreCandidate(server))) &&
    view
      .inFlight('preVoted')
      .every(({ to }) => servers.slice(0, candidates).some(({ id }) => id === to))
  );
}

const electServer1 = [
  'timeout electionTimeout at server1',
  'deliver requestVote* server1 → server2',
  'deliver vote*voteGranted=true) server2 → server1',
];

/** Raft: a replicated log with a strong leader. */
export const raft = defineProtocol({
  id: 'raft',
  title: 'Raft',
  about:
    "Raft keeps the same log of commands on several servers, even while some of them are down. All servers that execute this log have the same data. One server is the leader. It appends commands to its log and replicates them to the others. An entry is committed, and never lost, once a majority has stored it in the term in which it was written. If the followers don't hear from the leader for a while, one of them starts an election in a new term and wins with a majority of the votes. A server votes only for a candidate whose log is at least as up-to-date as its own. So every leader has all committed entries.",
  source: 'Ongaro & Ousterhout 2014',
  parameters,
  sizes,
  sizeDescriptions,
  roles,
  network: (given) => {
    if (given.once) return { order: 'set', loss: { max: 'unbounded' } };
    // Without time, a message can be received at any moment, repeatedly or never, as in TLA+.
    return given.timed ? { order: 'set' } : { order: 'set', delivery: 'keeps' };
  },
  faults: ({ crashes, restarts, amnesias, isolations }) => ({
    crash: { max: crashes, restart: restarts, amnesia: restarts ? amnesias : 0 },
    ...(isolations > 0 && {
      partition: { max: isolations, shapes: ['isolated'], messages: 'dropped' },
    }),
  }),
  time: timeFor,
  constraint: isWithinBounds,
  properties,
  monitors,
  expectations: (given) => {
    const { once, stale, prevote, terms, crashes } = given;
    const candidates = candidateCount(given);
    const areSeveral = candidates > 1;
    // With two candidates and an odd number of servers, one of them always gets a majority.
    const canSplit = areSeveral && !(candidates === 2 && membersAtFirst(given) % 2 === 1);
    return {
      // Candidates can split the vote again and again, and a pre-vote may get no reply.
      ...(once && ((prevote && terms > 1) || canSplit) && { elects: 'violated' }),
      // A restarted candidate has a newer term. But it doesn't tell an older leader about it, unless `stale` is set.
      ...(once && !stale && areSeveral && terms > 1 && crashes > 0 && { commits: 'violated' }),
      ...brokenByAmnesia(given),
    };
  },
  promises: [
    {
      asLongAs: 'servers keep their disks',
      properties: [
        'electionSafety',
        'leaderCompleteness',
        'stateMachineSafety',
        'logMatching',
        'leaderAppendOnly',
        'linearizable',
        'committedIsStored',
        'votesForCandidates',
        'refinesConsensus',
      ],
    },
    {
      asLongAs:
        'servers keep their disks and, with leases, clocks run at the same rate and no leader is paused',
      properties: ['freshReads'],
    },
    {
      asLongAs:
        'messages take much less time than an election timeout, and the timeouts of candidates differ',
      properties: ['recovers', 'stepsDown', 'transferEnds'],
    },
    {
      asLongAs:
        "a majority is up and connected, candidates don't split the vote forever, requests for pre-votes are answered, and an outdated leader learns of the newer term",
      properties: ['elects', 'commits'],
    },
    { asLongAs: 'servers ask for pre-votes', properties: ['noDisruption', 'preVotesForElectable'] },
  ],
  mutations,
  survivors,
  logs,
  aliases,
  looks,
  sentences,
  situations: {
    'Elect server1': electServer1,
    'Isolate the leader': (view) => {
      const leader = view.all('server').find((one) => one.matches('leader'));
      const id = leader?.id ?? 'server1';
      const isolate = [`partition ${id} |*`, `partition *| ${id}`];
      return leader === undefined ? [...electServer1, isolate] : [isolate];
    },
    'Split the vote': ['timeout electionTimeout at server1', 'timeout electionTimeout at server2'],
    'Delay a vote until the next term': [
      'timeout electionTimeout at server1',
      'deliver requestVote* server1 → server2',
      'timeout electionTimeout at server1',
    ],
  },
});
