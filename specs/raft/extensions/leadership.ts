import { alterChart, type ProcessId } from '#faultline';
import { and, assertEvent, assign, cancel, enqueueActions, not, raise } from 'xstate';
import { alsoDoing, insertAction } from '../../helpers/transitions.ts';
import { sentToMembers } from './full-log.ts';
import { isQuorum, peersOf } from './members.ts';
import { rules } from './options.ts';
import type { FullChart } from './server.ts';
import { logWithNoop } from './state.ts';

/** Leader to server: start an election now. */
export interface TimeoutNow {
  readonly type: 'timeoutNow';
  /** The leader's term. */
  readonly term: number;
}

/** The requests and timers of the options in this file. */
export type LeadershipEvent =
  /** An administrator asks the leader to hand over to this server. */
  | { readonly type: 'transferRequest'; readonly server: ProcessId }
  | { readonly type: 'quorumCheck' }
  | { readonly type: 'leaderSilence' }
  | { readonly type: 'transferTimeout' }
  | { readonly type: 'leaseEnd' };

/** The part of a server's context that exists only with the options in this file. */
export interface LeadershipState {
  /** Whether it has heard from a leader within the minimum election timeout. */
  readonly hearsLeader?: boolean;
  /** For a leader: the servers that have replied since its last check, in the order of `servers`. */
  readonly repliedBy?: readonly ProcessId[];
  /** For a leader: the current transfer, and whether the target was told to start an election. */
  readonly transfer?: { readonly target: ProcessId; readonly isSent: boolean } | null;
  /** For a leader: whether the time of its lease is running. A `revoked` lease stays so until the end of the term. */
  readonly lease?: 'expired' | 'running' | 'revoked';
}

/**
 * The guards and actions of `options.ts` and of this file. The timers here are started by `raise` and not by `after`,
 * because each heartbeat re-enters the state of a leader and of a follower.
 */
export const allRules = rules.extend({
  guards: {
    hasQuorum: ({ context }) => isQuorum(context, [context.id, ...(context.repliedBy ?? [])]),
    hearsLeader: ({ context }) => context.hearsLeader === true,
    isDisruptive: ({ context, event }) => {
      assertEvent(event, 'requestVote');
      return event.term >= context.currentTerm && event.transfer !== true;
    },
    isTransferring: ({ context }) => Boolean(context.transfer),
    mayTransfer: ({ context, event }) => {
      assertEvent(event, 'transferRequest');
      return !context.transfer && peersOf(context).includes(event.server);
    },
    isTargetReady: ({ context: { transfer, matchIndex, log } }) =>
      transfer?.isSent === false && matchIndex[transfer.target] === log.length,
    isLeaseRunning: ({ context }) => context.lease === 'running',
  },
  actions: {
    appendNoop: assign({ log: ({ context }) => logWithNoop(context) }),

    recordReply: assign({
      repliedBy: ({ context: { servers, repliedBy = [] }, event }) => {
        assertEvent(event, 'appended');
        return servers.filter((id) => id === event.from || repliedBy.includes(id));
      },
    }),
    forgetReplies: assign({ repliedBy: [] }),
    startQuorumTimer: raise({ type: 'quorumCheck' }, { id: 'quorumCheck', delay: 'electionMin' }),
    stopQuorumTimer: cancel('quorumCheck'),

    hearLeader: assign({ hearsLeader: true }),
    missLeader: assign({ hearsLeader: false }),
    startSilenceTimer: raise(
      { type: 'leaderSilence' },
      { id: 'leaderSilence', delay: 'electionMin' },
    ),
    stopSilenceTimer: cancel('leaderSilence'),

    startTransfer: assign({
      transfer: ({ event }) => {
        assertEvent(event, 'transferRequest');
        return { target: event.server, isSent: false };
      },
    }),
    sendTimeoutNow: enqueueActions(({ context: { transfer, currentTerm }, enqueue }) => {
      if (!transfer) return;
      enqueue.assign({ transfer: { ...transfer, isSent: true } });
      enqueue.emit({ to: transfer.target, type: 'timeoutNow', term: currentTerm });
    }),
    requestTransferVotes: enqueueActions(({ context, enqueue }) => {
      for (const request of sentToMembers('requestVotes', context)) {
        assertEvent(request, 'requestVote');
        enqueue.emit({ ...request, transfer: true });
      }
    }),
    endTransfer: assign({ transfer: null }),
    startTransferTimer: raise(
      { type: 'transferTimeout' },
      { id: 'transferTimeout', delay: 'electionMin' },
    ),
    stopTransferTimer: cancel('transferTimeout'),

    startLease: assign(({ context }) => (context.lease === 'revoked' ? {} : { lease: 'running' })),
    expireLease: assign({ lease: 'expired' }),
    revokeLease: assign(({ context }) => (context.lease ? { lease: 'revoked' } : {})),
    startLeaseTimer: raise({ type: 'leaseEnd' }, { id: 'leaseEnd', delay: 'lease' }),
    stopLeaseTimer: cancel('leaseEnd'),
  },
  delays: { electionMin: 300, lease: 200 },
});

/**
 * A leader that begins its term with an empty entry. Committing that entry commits all older ones, without waiting for a
 * client's command.
 *
 * Source: Ongaro & Ousterhout 2014, §8; Ongaro 2014, §6.4.
 */
export function withNoop(chart: FullChart): FullChart {
  const elected = insertAction(chart.config.states?.candidate?.always, 'appendNoop', 'replicate');
  // One no-op is enough, also for a leader that was removed.
  const actions = elected.filter((action) => action !== 'appendNoopIfRemoved');
  return alterChart(chart, { states: { candidate: { always: { actions } } } });
}

/**
 * A leader that steps down if no majority has replied for an election timeout. Until then, it ignores candidates.
 *
 * Source: Ongaro 2014, §6.2 and §4.2.3.
 * Differs: it checks once in each election timeout, so it can take almost two of them to step down.
 */
export function withCheckQuorum(chart: FullChart): FullChart {
  const { follower, candidate, leader } = chart.config.states ?? {};
  return alterChart(chart, {
    states: {
      follower: { entry: [follower?.entry, 'forgetReplies', 'stopQuorumTimer'].flat() },
      candidate: { always: alsoDoing(candidate?.always, ['startQuorumTimer']) },
      leader: {
        on: {
          requestVote: { guard: 'isDisruptive' },
          appended: [
            ...alsoDoing(leader?.on?.appended, ['recordReply']),
            { guard: 'isCurrent', actions: 'recordReply' },
          ],
          quorumCheck: [
            { guard: 'hasQuorum', actions: ['forgetReplies', 'startQuorumTimer'] },
            { target: 'follower' },
          ],
        },
      },
    },
  });
}

/**
 * A server that ignores candidates for the minimum election timeout after it has heard from a leader. It also does so after
 * a restart, because it may have confirmed a lease just before its crash.
 *
 * Source: Ongaro 2014, §4.2.3.
 */
export function withLeaderStickiness(chart: FullChart): FullChart {
  const on = chart.config.on ?? {};
  const hear = ['hearLeader', 'stopSilenceTimer', 'startSilenceTimer'];
  const fromLeader = (['appendEntries', 'installSnapshot', 'confirm'] as const)
    .filter((type) => type in on)
    .map((type) => [type, alsoDoing(on[type], hear, ['isNewer', 'isStale'])] as const);
  return alterChart(chart, {
    entry: [chart.config.entry ?? [], 'hearLeader', 'startSilenceTimer'].flat(),
    on: {
      ...Object.fromEntries(fromLeader),
      requestVote: [{ guard: and(['hearsLeader', 'isDisruptive']) }, on.requestVote].flat(),
      leaderSilence: { actions: 'missLeader' },
    },
  });
}

/**
 * A leader that hands over to another server. It accepts no more entries, waits until the target has its whole log, and tells
 * the target to start an election. After an election timeout, it gives up.
 *
 * Source: Ongaro 2014, §3.10.
 * Differs: `timeoutNow` is sent once, and only the target's first requests for votes are marked as a transfer.
 */
export function withTransfer(chart: FullChart): FullChart {
  const { follower, leader } = chart.config.states ?? {};
  const requests = (['clientRequest', 'changeMember', 'changeMembers'] as const).flatMap((type) => {
    const accepted = leader?.on?.[type];
    return accepted ? [[type, [{ guard: 'isTransferring' }, accepted]] as const] : [];
  });
  return alterChart(chart, {
    on: {
      timeoutNow: [
        { guard: 'isNewer', target: '.follower', actions: ['adoptTerm', 'reprocess'] },
        {
          guard: and(['isCurrent', not('isOutside')]),
          target: '.candidate',
          actions: ['startElection', 'requestTransferVotes'],
        },
      ],
    },
    states: {
      follower: { entry: [follower?.entry, 'endTransfer', 'stopTransferTimer'].flat() },
      leader: {
        on: {
          ...Object.fromEntries(requests),
          transferRequest: {
            guard: 'mayTransfer',
            actions: ['startTransfer', 'startTransferTimer'],
          },
          transferTimeout: { actions: 'endTransfer' },
        },
        always: [
          leader?.always,
          // The message can arrive long after the leader has given up, so no later lease of this term is safe.
          { guard: 'isTargetReady', actions: ['revokeLease', 'sendTimeoutNow'] },
        ].flat(),
      },
    },
  });
}

/**
 * A leader that answers reads without any message while it has a lease. The lease begins when the leader asks for the
 * confirmation of a read, and is valid once a majority has confirmed. Apply it after `withReads`, and add
 * {@link withLeaderStickiness}.
 *
 * Source: Ongaro 2014, §6.4.1.
 * Differs: only the confirmations of a read renew the lease, not every heartbeat.
 */
export function withLeases(chart: FullChart): FullChart {
  const { follower, leader } = chart.config.states ?? {};
  const renew = ['startLease', 'stopLeaseTimer', 'startLeaseTimer'];
  return alterChart(chart, {
    states: {
      follower: { entry: [follower?.entry, 'expireLease', 'stopLeaseTimer'].flat() },
      leader: {
        on: {
          readRequest: [
            {
              guard: and(['mayRead', 'isLeaseRunning']),
              actions: ['observeReadRequest', 'observeRead'],
            },
            ...alsoDoing(leader?.on?.readRequest, renew),
          ],
          leaseEnd: { guard: 'isLeaseRunning', actions: 'expireLease' },
        },
      },
    },
  });
}
