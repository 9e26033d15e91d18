import { defineProtocol, processIds, role, type ProcessId } from '#faultline';
import { isAllowed, possibleCrashes } from '../helpers/possible-faults.ts';
import { aliases, looks, sentences } from './lab/looks.ts';
import { outage } from './lab/outage.ts';
import { textbookRuns } from './lab/textbook-runs.ts';
import { situations } from './lab/situations.ts';
import { mutations } from './mutations.ts';
import { survivors } from './survivors.ts';
import { isWithinBounds } from './extensions/bounds.ts';
import { logs } from './logs.ts';
import { membersAtFirst } from './extensions/members.ts';
import { monitors } from './extensions/monitors.ts';
import { dropsObsolete, isObsolete } from './extensions/obsolete.ts';
import { brokenByAmnesia, candidateCount, furtherProperties } from './further-properties.ts';
import { chartWith } from './extensions/server.ts';
import type { FullEntry } from './extensions/state.ts';
import { timeFor } from './extensions/timing.ts';
import {
  hasNoop,
  parameters,
  readsMax,
  sizeDescriptions,
  sizes,
  type Given,
} from './parameters.ts';
import { logProperties } from './properties.ts';
import type * as core from './state.ts';

// The protocol itself is in `chart.ts`. This file joins it with its options, and declares what a check needs.

export { logMonitors } from '../consensus/log-monitors.ts';
export { fullServer as server } from './extensions/server.ts';

/** Observed: a server has won the election of this term, with this log. */
export type Elected<LogEntry = FullEntry> = core.Elected<LogEntry>;

/** Observed: a server has applied these entries to its state machine, in its term. */
export type Applied<LogEntry = FullEntry> = core.Applied<LogEntry>;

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
  properties: { ...logProperties, ...furtherProperties },
  monitors,
  expectations: (declared, { faults }) => {
    const given = { ...declared, ...possibleCrashes(declared, faults) };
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
  faultNote: ({ once, timed, isolations }, { faults: { partition } }) =>
    once && !timed && isolations === 0 && isAllowed(partition) && partition?.mustHeal !== true
      ? "A server that stays cut off can't win or commit: size isolated checks that the majority goes on."
      : undefined,
  limits: ({ terms, entries, candidates, servers, crashes, timed }) => {
    const [size, isCovered] =
      crashes === 0
        ? ['full', entries <= 2]
        : ['large', entries <= 1 && candidates <= 2 && crashes <= 1];
    return {
      bounds: [
        `terms up to ${terms}`,
        `${entries} ${entries === 1 ? 'entry' : 'entries'} from clients`,
        ...(timed ? [] : [`${Math.min(candidates, servers)} of ${servers} servers as candidates`]),
      ].join(', '),
      brokenBy: { fault: 'amnesia', property: 'electionSafety', options: '--size amnesic' },
      stronger: isCovered && terms <= 3 && servers <= 3 ? size : undefined,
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
        'membersAgree',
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
  outage,
  sentences,
  textbookRuns,
  freePlay: { bounds: ['amnesias'], recovery: () => ({ restarts: true }) },
  situations,
});
