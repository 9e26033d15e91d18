import { alterChart, broadcast, reply, type ProcessId } from '#faultline';
import { and, assertEvent, assign, emit, enqueueActions, not } from 'xstate';
import { restartTimer } from '../restart-timer.ts';
import { actionsOf, insertAction, transitionsIn } from '../../helpers/transitions.ts';
import { asCandidate, isUpToDate, type LogEnd } from '../election.ts';
import { termAt } from '../state.ts';
import { fullCommittable, rewritten } from './full-log.ts';
import {
  changedBy,
  isOutside,
  isQuorum,
  isSettled,
  latestChange,
  membersOf,
  membershipsOf,
  peersOf,
} from './members.ts';
import type { FullChart } from './server.ts';
import { fullTypes, logWithNoop, stored, type FullLog, type FullServer } from './state.ts';

/** Server to server: would you vote for me in the next term? */
interface PreVote extends LogEnd {
  readonly type: 'preVote';
  /** The sender's term, in which it has not heard from a leader for a while. */
  readonly term: number;
}

/** Server to server: I would vote for you. */
interface PreVoted {
  readonly type: 'preVoted';
  /** The term of both servers. */
  readonly term: number;
}

/** Leader to server: install this snapshot, because I have discarded the entries that you need. */
export interface InstallSnapshot {
  readonly type: 'installSnapshot';
  /** The leader's term. */
  readonly term: number;
  /** The last entry in the snapshot. */
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
  /** The state of the state machine. Here, it is the list of all applied entries. */
  readonly data: FullLog;
}

/** Leader to server: am I still the leader? The reply: I know of no newer term. */
interface Confirmation<Type extends string> {
  readonly type: Type;
  /** The leader's term, and that of the server that confirms it. */
  readonly term: number;
  /** The number of the read in this term. An older reply must not confirm it. */
  readonly round: number;
}

/** The messages of options. */
export type Option =
  PreVote | PreVoted | InstallSnapshot | Confirmation<'confirm'> | Confirmation<'confirmed'>;

/** What can be asked of a server with options. */
export type OptionRequest =
  /** An administrator asks the leader to add a server, or to remove it if it is a member. */
  | { readonly type: 'changeMember'; readonly server: ProcessId; readonly command: string }
  /** An administrator asks the leader to replace any number of members at once. */
  | {
      readonly type: 'changeMembers';
      readonly members: readonly ProcessId[];
      readonly command: string;
    }
  /** A server replaces the entries it has applied with a snapshot. */
  | { readonly type: 'takeSnapshot' }
  /** All writes of a server have reached its disk. */
  | { readonly type: 'fsync' }
  /** A client asks the leader for the applied entries. */
  | { readonly type: 'readRequest' };

/**
 * Whether the leader has committed an entry of its own term. Otherwise, it may rely on a membership that another leader
 * has changed in the meantime, and doesn't know what is committed.
 *
 * Source: Ongaro, "bug in single-server membership changes", raft-dev, 2015.
 */
const hasCommittedOwn = ({ log, commitIndex, currentTerm }: FullServer) =>
  termAt(log, commitIndex) === currentTerm;

/** The guards and actions of the options in this file. */
export const rules = fullTypes.extend({
  guards: {
    // A server answers this only if it has not heard from a leader for a while itself.
    mayPreVote: ({ context: { currentTerm, log }, event }) => {
      assertEvent(event, 'preVote');
      return event.term === currentTerm && isUpToDate(event, log);
    },

    // At least one member is left, and the current membership is committed.
    mayChange: ({ context, event }) => {
      assertEvent(event, 'changeMember');
      const isOneLeft = changedBy(context, event.server).length > 0;
      return isOneLeft && isSettled(context) && hasCommittedOwn(context);
    },
    mayReplace: ({ context, event }) => {
      assertEvent(event, 'changeMembers');
      const members = membersOf(context);
      const isSame =
        event.members.length === members.length &&
        event.members.every((id) => members.includes(id));
      return isSettled(context) && !isSame;
    },
    isJointCommitted: ({ context }) =>
      latestChange(context) <= context.commitIndex && membershipsOf(context).length > 1,
    isOutside: ({ context }) => isOutside(context),
    isRemoved: ({ context }) => {
      const latest = latestChange(context);
      const isCommitted = latest > context.commitIndex && latest <= fullCommittable(context);
      return isCommitted && !membersOf(context).includes(context.id);
    },

    mayCompact: ({ context }) => context.commitIndex > context.snapshotIndex,
    isUnwritten: ({ context }) => stored(context) < context.log.length,

    // The leader must know what is committed, and have answered the previous read.
    mayRead: ({ context }) => context.confirmedBy === null && hasCommittedOwn(context),
    // Confirmations of older reads don't count.
    isCurrentRound: ({ context, event }) => {
      assertEvent(event, 'confirmed');
      return event.term === context.currentTerm && event.round === context.round;
    },
    // A majority has confirmed, after the read request, that the leader still leads.
    canAnswer: ({ context }) =>
      context.confirmedBy !== null && isQuorum(context, [context.id, ...context.confirmedBy]),
  },
  actions: {
    startPreVote: assign({ votesGranted: ({ context }) => [context.id] }),
    observePreVote: emit(({ context }) => ({ type: 'doubted', term: context.currentTerm })),
    requestPreVotes: broadcast(
      ({ context }) => peersOf(context),
      ({ context }) => ({ type: 'preVote', ...asCandidate(context) }),
    ),
    restartPreVoteRetry: restartTimer('retry', 'server.preCandidate'),
    answerPreVote: reply(({ context }) => ({ type: 'preVoted', term: context.currentTerm })),
    observeElection: emit(({ context }) => ({
      type: 'stood',
      term: context.currentTerm,
      memberships: membershipsOf(context),
    })),

    // The entry that starts a membership change has the new membership, or the joint one.
    appendChange: assign({
      log: ({ context, event }) => {
        assertEvent(event, ['changeMember', 'changeMembers']);
        const { command } = event;
        const change =
          event.type === 'changeMember'
            ? { members: changedBy(context, event.server) }
            : { members: event.members, former: membersOf(context) };
        return [...context.log, { term: context.currentTerm, command, ...change }];
      },
    }),
    // An earlier leader may have started the joint membership.
    completeChange: assign({
      log: ({ context: { currentTerm, log } }) => {
        const { command = '', members = [] } = log.findLast((entry) => entry.former) ?? {};
        return [...log, { term: currentTerm, command, members }];
      },
    }),
    appendNoopIfRemoved: assign(({ context }) =>
      membersOf(context).includes(context.id) ? {} : { log: logWithNoop(context) },
    ),

    takeSnapshot: assign({ snapshotIndex: ({ context }) => context.commitIndex }),
    // An older snapshot than its own is ignored. If the log has the last entry of the snapshot, the entries after it
    // stay. Otherwise, the whole log is replaced: figure 13, 5 to 7.
    install: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, 'installSnapshot');
      const { log, commitIndex, currentTerm, snapshotIndex } = context;
      const { lastIncludedIndex: index, lastIncludedTerm, data } = event;
      const rest = termAt(log, index) === lastIncludedTerm ? log.slice(index) : [];
      enqueue.assign({
        ...rewritten(context, index > snapshotIndex ? [...data, ...rest] : log),
        snapshotIndex: Math.max(snapshotIndex, index),
        commitIndex: Math.max(commitIndex, index),
      });
      if (index <= commitIndex) return;
      enqueue.emit({ type: 'applied', term: currentTerm, entries: data });
    }),
    answerInstalled: reply(({ context, event }) => {
      assertEvent(event, 'installSnapshot');
      const index = event.lastIncludedIndex;
      return { type: 'appended', term: context.currentTerm, success: true, index };
    }),

    fsync: assign({ fsyncIndex: ({ context }) => context.log.length }),

    startRead: assign(({ context }) => ({ round: context.round + 1, confirmedBy: [] })),
    observeReadRequest: emit(({ context }) => ({ type: 'asked', term: context.currentTerm })),
    confirm: enqueueActions(({ context, enqueue }) => {
      const { currentTerm: term, round, confirmedBy } = context;
      if (confirmedBy === null) return;
      for (const to of peersOf(context)) enqueue.emit({ to, type: 'confirm', term, round });
    }),
    answerConfirm: reply(({ context, event }) => {
      assertEvent(event, 'confirm');
      return { type: 'confirmed', term: context.currentTerm, round: event.round };
    }),
    recordConfirmation: assign({
      confirmedBy: ({ context: { servers, confirmedBy }, event }) => {
        assertEvent(event, 'confirmed');
        return confirmedBy && servers.filter((id) => id === event.from || confirmedBy.includes(id));
      },
    }),
    // The reply is everything the leader has applied by now, so also what was committed at the time of the request.
    observeRead: emit(({ context: { currentTerm, commitIndex } }) => {
      return { type: 'read', term: currentTerm, index: commitIndex };
    }),
    finishRead: assign({ confirmedBy: null }),
  },
});

/**
 * A server that asks before an election whether it would win it, so that it doesn't depose a leader that the others
 * still hear from.
 *
 * Source: Ongaro 2014, §9.6.
 * Differs: the request has the current term, not the next one; a refusal gets no reply.
 */
export function withPreVote(chart: FullChart): FullChart {
  const election = chart.config.states?.follower?.after?.electionTimeout;
  const preVote = { target: 'preCandidate', reenter: undefined, actions: undefined };
  return alterChart(chart, {
    on: { preVote: { guard: 'isNewer', target: '.follower', actions: 'adoptTerm' } },
    states: {
      follower: { after: { electionTimeout: preVote } },
      preCandidate: {
        entry: ['startPreVote', 'observePreVote', 'requestPreVotes'],
        on: {
          // Only servers that have not heard from a leader for a while grant a pre-vote. It changes no state.
          preVote: { guard: 'mayPreVote', actions: 'answerPreVote' },
          preVoted: { guard: 'isCurrent', actions: 'recordVote' },
        },
        always: {
          guard: 'isElected',
          target: 'candidate',
          actions: insertAction(election, 'observeElection', 'requestVotes'),
        },
        after: { retry: { actions: ['requestPreVotes', 'restartPreVoteRetry'] } },
      },
      candidate: { after: { electionTimeout: preVote } },
    },
  });
}

/**
 * A leader that changes the members of the cluster: one at a time, or any number of them by joint consensus.
 *
 * Source: Ongaro & Ousterhout 2014, §6; Ongaro 2014, §4.1 to §4.3.
 */
export function withMembershipChanges(chart: FullChart): FullChart {
  const always = transitionsIn(chart.config.states?.leader?.always);
  const commit = always.find(({ guard }) => guard === 'canCommit');
  return alterChart(chart, {
    states: {
      leader: {
        on: {
          changeMember: { guard: 'mayChange', actions: ['appendChange', 'replicate'] },
          changeMembers: { guard: 'mayReplace', actions: ['appendChange', 'replicate'] },
        },
        always: [
          // A leader that is removed leads until the change is committed.
          { guard: 'isRemoved', target: 'follower', actions: actionsOf(commit) },
          ...always,
          // Once the joint membership is committed, the new one follows.
          { guard: 'isJointCommitted', actions: ['completeChange', 'replicate'] },
        ],
      },
    },
  });
}

/**
 * A server that starts no election while it knows that it isn't a member. Until its removal is committed, the cluster may
 * need it as a leader. It then appends a no-op, so that it commits the removal and steps down without a client's command.
 * It always grants votes and pre-votes, because it may have been added without knowing.
 *
 * Source: Ongaro 2014, §4.2.2.
 */
export function withNonMembers(chart: FullChart): FullChart {
  const { follower, preCandidate, candidate } = chart.config.states ?? {};
  const wait = { guard: 'isOutside', target: 'follower', reenter: true };
  const actions = insertAction(candidate?.always, 'appendNoopIfRemoved', 'replicate');
  const leaving = alterChart(chart, { states: { candidate: { always: { actions } } } });
  return alterChart(leaving, {
    states: preCandidate
      ? { preCandidate: { always: { guard: and(['isElected', not('isOutside')]) } } }
      : { follower: { after: { electionTimeout: [wait, follower?.after?.electionTimeout] } } },
  });
}

/** The retries of a server with `rules: 'earlier'`, which older traces and links need. */
export function withEarlierRetries(chart: FullChart): FullChart {
  return chart.provide({ actions: { restartPreVoteRetry: assign({}) } });
}

/**
 * A server that replaces the entries it has applied by a snapshot, and sends it to followers that need those entries.
 *
 * Source: Ongaro & Ousterhout 2014, §7 and figure 13.
 * Differs: a snapshot is sent in one message, and gets the same reply as entries.
 */
export function withSnapshots(chart: FullChart): FullChart {
  return alterChart(chart, {
    on: {
      takeSnapshot: { guard: 'mayCompact', actions: 'takeSnapshot' },
      installSnapshot: [
        { guard: 'isNewer', target: '.follower', actions: ['adoptTerm', 'reprocess'] },
        { guard: 'isStale', actions: 'refuseAppend' },
        { guard: 'isCurrent', target: '.follower', actions: ['install', 'answerInstalled'] },
      ],
    },
  });
}

/**
 * A leader that answers reads without a log entry. For each read, it asks the others whether it is still the leader.
 *
 * Source: Ongaro 2014, §6.4.
 * Differs: the confirmation names the read, so not every heartbeat counts.
 */
export function withReads(chart: FullChart): FullChart {
  const { always = [], after } = chart.config.states?.leader ?? {};
  return alterChart(chart, {
    on: {
      confirm: [
        { guard: 'isNewer', target: '.follower', actions: ['adoptTerm', 'reprocess'] },
        { guard: 'isCurrent', target: '.follower', actions: 'answerConfirm' },
      ],
    },
    states: {
      leader: {
        on: {
          readRequest: {
            guard: 'mayRead',
            actions: ['startRead', 'observeReadRequest', 'confirm'],
          },
          confirmed: { guard: 'isCurrentRound', actions: 'recordConfirmation' },
        },
        always: [always, { guard: 'canAnswer', actions: ['observeRead', 'finishRead'] }].flat(),
        after: { heartbeat: { actions: [...actionsOf(after?.heartbeat), 'confirm'] } },
      },
    },
  });
}

/**
 * A server whose writes reach the disk with a delay.
 *
 * Source: Vanlightly, RaftFsync.tla; Ongaro 2014, §10.2.1.
 */
export function withFsync(chart: FullChart): FullChart {
  return alterChart(chart, {
    on: { fsync: { guard: 'isUnwritten', actions: 'fsync' } },
    states: {
      leader: { on: { fsync: { guard: 'isUnwritten', actions: ['fsync', 'replicate'] } } },
    },
  });
}
