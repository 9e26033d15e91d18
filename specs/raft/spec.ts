import { defineProtocol, processIds } from '#faultline';
import { logMonitors } from '../consensus/log-monitors.ts';
import { differencesIn } from '../helpers/differences.ts';
import { extendRole } from '../helpers/extend-role.ts';
import { isAllowed, possibleCrashes } from '../helpers/possible-faults.ts';
import * as amnesia from './extensions/amnesia.ts';
import * as checkQuorum from './extensions/check-quorum.ts';
import * as clients from './extensions/clients.ts';
import * as fewerReplies from './extensions/fewer-replies.ts';
import * as fsync from './extensions/fsync.ts';
import * as leases from './extensions/leases.ts';
import * as liveness from './extensions/liveness.ts';
import * as membership from './extensions/membership.ts';
import * as noop from './extensions/noop.ts';
import * as obsolete from './extensions/obsolete.ts';
import * as preVote from './extensions/pre-vote.ts';
import * as reads from './extensions/reads.ts';
import * as snapshots from './extensions/snapshots.ts';
import * as timing from './extensions/timing.ts';
import * as transfer from './extensions/transfer.ts';
import { isWithinBounds } from './extensions/bounds.ts';
import { membersAtFirst } from './extensions/members.ts';
import { chartWith } from './extensions/server.ts';
import type { FullEntry } from './extensions/state.ts';
import { properties as further } from './further-properties.ts';
import { aliases, looks, sentences } from './lab/looks.ts';
import { outage } from './lab/outage.ts';
import { situations } from './lab/situations.ts';
import { textbookRuns } from './lab/textbook-runs.ts';
import { logs } from './logs.ts';
import * as core from './model.ts';
import { mutations } from './mutations.ts';
import { parameters, type Given } from './parameters.ts';
import { monitors, properties } from './properties.ts';
import type * as state from './state.ts';
import { survivors } from './survivors.ts';

// To learn Raft, read `model.ts` and `chart.ts`. This file joins that model with its extensions,
// the lab and the pages.

export { logMonitors };
export { fullServer as server } from './extensions/server.ts';

/** Observed: a server has won the election of this term, with this log. */
export type Elected<LogEntry = FullEntry> = state.Elected<LogEntry>;

/** Observed: a server has applied these entries to its state machine, in its term. */
export type Applied<LogEntry = FullEntry> = state.Applied<LogEntry>;

/** The servers. Each one has a client that sends requests only to it. */
export const roles = (given: Given) => {
  const { server } = core.roles(given);
  const ids = processIds('server', given.servers);
  const commandOf = (index: number) => `v${index + 1}`;
  const hasLog = given.entries > 0 || noop.hasNoop(given);
  return {
    server: extendRole(server, chartWith(given), {
      input: ({ index }) => ({
        members: ids.slice(0, membersAtFirst(given)),
        answersStale: fewerReplies.answersStale(given),
        asksFirst: given.prevote,
        ...timing.inputFor(given, index),
        ...clients.inputFor(given, commandOf(index)),
        ...fsync.inputFor(given),
      }),
      durable: ['snapshotIndex', 'fsyncIndex'],
      obsolete: obsolete.dropsObsolete(given) ? obsolete.isObsolete : undefined,
      stimuli: (process) => {
        const aboutLog = [
          ...(given.entries > 0 ? server.stimuliOf(process) : []),
          ...reads.stimuliFor(given),
          ...snapshots.stimuliFor(given),
          ...fsync.stimuliFor(given),
          ...membership.stimuliFor(given, ids, commandOf(process.index)),
        ];
        return [...(hasLog ? aboutLog : []), ...transfer.stimuliFor(given, ids)];
      },
    }),
  };
};

/** The rules of the sources that a model changes or leaves out. */
function differencesFor(given: Given): readonly string[] {
  return [
    ...fewerReplies.differencesFor(given),
    ...differencesIn(core.model, given, [given.clients && 'no response']),
    ...preVote.differencesFor(given),
    ...membership.differencesFor(given),
    ...snapshots.differencesFor(given),
    ...reads.differencesFor(given),
    ...fsync.differencesFor(given),
    ...checkQuorum.differencesFor(given),
    ...transfer.differencesFor(given),
    ...leases.differencesFor(given),
    ...timing.differencesFor(given),
  ].filter((rule) => rule !== false);
}

/** Raft: a replicated log with a strong leader. */
export const raft = defineProtocol({
  id: 'raft',
  title: 'Raft',
  about:
    "Raft keeps the same log of commands on several servers, even while some of them are down. All servers that execute this log have the same data. One server is the leader. It appends commands to its log and replicates them to the others. An entry is committed, and never lost, once a majority has stored it in the term in which it was written. If the followers don't hear from the leader for a while, one of them starts an election in a new term and wins with a majority of the votes. A server votes only for a candidate whose log is at least as up-to-date as its own. So every leader has all committed entries.",
  source: 'Ongaro & Ousterhout 2014',
  parameters,
  sizes: {
    tiny: { candidates: 2, terms: 1 },
    deposing: { candidates: 2 },
    small: { candidates: 2, crashes: 1 },
    medium: { candidates: 2, terms: 3 },
    large: { candidates: 2, terms: 3, crashes: 1 },
    five: { servers: 5, candidates: 2 },
    ...fewerReplies.sizes,
    ...liveness.sizes,
    ...amnesia.sizes,
    ...obsolete.sizes,
    ...preVote.sizes,
    ...membership.sizes,
    ...snapshots.sizes,
    ...reads.sizes,
    ...clients.sizes,
    ...fsync.sizes,
    ...noop.sizes,
    ...checkQuorum.sizes,
    ...transfer.sizes,
    ...leases.sizes,
    ...timing.sizes,
  },
  legacySizes: { full: { candidates: 3, terms: 3, entries: 2, prunes: true } },
  sizeDescriptions: {
    tiny: 'one election',
    deposing: 'a second election deposes the leader',
    small: 'two elections and a crash',
    medium: 'three elections',
    large: 'three elections and a crash',
    five: 'five servers',
    ...fewerReplies.sizeDescriptions,
    ...liveness.sizeDescriptions,
    ...amnesia.sizeDescriptions,
    ...obsolete.sizeDescriptions,
    ...preVote.sizeDescriptions,
    ...membership.sizeDescriptions,
    ...snapshots.sizeDescriptions,
    ...reads.sizeDescriptions,
    ...clients.sizeDescriptions,
    ...fsync.sizeDescriptions,
    ...noop.sizeDescriptions,
    ...checkQuorum.sizeDescriptions,
    ...transfer.sizeDescriptions,
    ...leases.sizeDescriptions,
    ...timing.sizeDescriptions,
  },
  roles,
  network: (given) => {
    if (given.once) return liveness.network;
    // With time, a message arrives once, and in time.
    return given.timed ? { order: 'set' } : core.model.networkFor(given);
  },
  faults: (given) => {
    const { crash } = core.model.faultsFor(given);
    const amnesias = given.restarts ? given.amnesias : 0;
    return {
      ...(crash && { crash: { ...crash, restart: given.restarts, amnesia: amnesias } }),
      ...timing.faultsFor(given),
    };
  },
  time: timing.timeFor,
  constraint: isWithinBounds,
  // Results list the properties in this order.
  properties: {
    ...properties,
    committedIsStored: further.committedIsStored,
    matchesAcknowledged: further.matchesAcknowledged,
    ...preVote.properties,
    refinesConsensus: further.refinesConsensus,
    ...liveness.properties,
    canCommit: further.canCommit,
    canRecover: further.canRecover,
    ...membership.properties,
    ...snapshots.properties,
    ...reads.properties,
    ...clients.properties,
    canDepose: further.canDepose,
    canConflict: further.canConflict,
    recovers: timing.properties.recovers,
    ...checkQuorum.properties,
    ...transfer.properties,
    canFailOver: timing.properties.canFailOver,
  },
  monitors: ({ paper }: { readonly paper: boolean }) => ({
    // A search of all states is smaller with monitors that only remember a summary of the history.
    // The refinement reads that summary, too.
    ...(paper ? monitors : logMonitors),
    ...preVote.monitors,
    ...reads.monitors,
    ...clients.monitors,
  }),
  expectations: (declared, { faults }) => {
    const given = { ...declared, ...possibleCrashes(declared, faults) };
    return { ...liveness.expectationsFor(given), ...amnesia.expectationsFor(given) };
  },
  faultNote: ({ once, timed, isolations }, { faults: { partition } }) =>
    once && !timed && isolations === 0 && isAllowed(partition) && partition?.mustHeal !== true
      ? "A server that stays cut off can't win or commit: size isolated checks that the majority goes on."
      : undefined,
  limits: (given) => {
    const { terms, entries, candidates, servers, timed } = given;
    return {
      bounds: [
        `terms up to ${terms}`,
        `${entries} ${entries === 1 ? 'entry' : 'entries'} from clients`,
        ...(timed ? [] : [`${Math.min(candidates, servers)} of ${servers} servers as candidates`]),
      ].join(', '),
      differs: differencesFor(given),
      brokenBy: { fault: 'amnesia', property: 'electionSafety', options: '--size amnesic' },
      stronger: terms <= 4 && entries <= 2 && servers <= 3 ? 'full' : undefined,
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
  mutations: {
    ...mutations,
    ...preVote.mutations,
    ...membership.mutations,
    ...snapshots.mutations,
    ...reads.mutations,
    ...clients.mutations,
    ...fsync.mutations,
    ...noop.mutations,
    ...checkQuorum.mutations,
    ...transfer.mutations,
    ...leases.mutations,
    ...timing.mutations,
  },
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
