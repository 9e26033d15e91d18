import { alterChart, boolean, broadcast, propertiesFor } from '#faultline';
import type { MutationsOf, ProcessId } from '#faultline';
import { and, assertEvent, assign, cancel, enqueueActions, not, raise } from 'xstate';
import { asCandidate } from '../election.ts';
import type { Given, Sizes, View } from '../parameters.ts';
import type { roles } from '../spec.ts';
import { peersOf } from './members.ts';
import type { FullChart } from './server.ts';
import { fullTypes, withoutStates } from './state.ts';
import { fairness, leadersIn } from './timing.ts';

/**
 * A leader that hands over to another server. It accepts no more entries, waits until the target
 * has its whole log, and tells the target to start an election. After an election timeout, it gives
 * up.
 *
 * Source: Ongaro 2014, §3.10.
 * Differs: `timeoutNow` is sent once, and only the target's first requests for votes are marked as
 * a transfer.
 */
function withTransfer(chart: FullChart): FullChart {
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
          // The message can arrive long after the leader has given up, so no later lease of this
          // term is safe.
          { guard: 'isTargetReady', actions: ['revokeLease', 'sendTimeoutNow'] },
        ].flat(),
      },
    },
  });
}

/** The new guards and actions. */
export const rules = fullTypes
  .extend({
    guards: {
      isTransferring: ({ context }) => Boolean(context.transfer),
      mayTransfer: ({ context, event }) => {
        assertEvent(event, 'transferRequest');
        return !context.transfer && peersOf(context).includes(event.server);
      },
      isTargetReady: ({ context: { transfer, matchIndex, log } }) =>
        transfer?.isSent === false && matchIndex[transfer.target] === log.length,
    },
    actions: {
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
      requestTransferVotes: broadcast(
        ({ context }) => peersOf(context),
        ({ context }) => ({ type: 'requestVote', ...asCandidate(context), transfer: true }),
      ),
      endTransfer: assign({ transfer: null }),
      startTransferTimer: raise(
        { type: 'transferTimeout' },
        { id: 'transferTimeout', delay: 'electionMin' },
      ),
      stopTransferTimer: cancel('transferTimeout'),
    },
  })
  .createMachine(withoutStates);

/** The new field of a server's context. */
export interface TransferState {
  /** For a leader: the current transfer, and whether the target was told to start an election. */
  readonly transfer?: { readonly target: ProcessId; readonly isSent: boolean } | null;
}

/** An administrator asks the leader to hand over to this server. */
export interface TransferRequest {
  readonly type: 'transferRequest';
  readonly server: ProcessId;
}

/** Leader to server: start an election now. */
export interface TimeoutNow {
  readonly type: 'timeoutNow';
  /** The leader's term. */
  readonly term: number;
}

/** The option. */
export const parameters = {
  transfers: boolean({
    says: 'whether a leader can hand over to another server',
    group: 'Leadership',
  }),
};

/** The changes of the chart. */
export const changesFor = ({ transfers }: Given) => [transfers && withTransfer];

/** The rules of the thesis that a model changes. */
export const differencesFor = ({ transfers }: Given) => [
  transfers &&
    'timeoutNow is sent once, and only the first requests for votes are marked as a transfer',
];

/** Any server that starts elections can be the target. */
export function stimuliFor(
  { transfers, timed, candidates }: Given,
  servers: readonly ProcessId[],
): readonly TransferRequest[] {
  if (!transfers) return [];
  const targets = timed ? servers : servers.slice(0, candidates);
  return targets.map((server) => ({ type: 'transferRequest', server }));
}

/** The named models. */
export const sizes = {
  transferring: {
    servers: 2,
    terms: 3,
    entries: 0,
    prevote: true,
    checkQuorum: true,
    transfers: true,
    timed: true,
    crashes: 1,
    restarts: false,
    isolations: 1,
  },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  transferring: 'a transfer whose target can fail, with pre-votes and check-quorum',
} satisfies Record<keyof typeof sizes, string>;

/** A transfer leads to the next term, so the search explores none in the last term. */
export const isWithinBounds = (view: View) =>
  view
    .all('server')
    .every(({ context }) => !context.transfer || context.currentTerm < view.parameters.terms);

const { alwaysEventually } = propertiesFor<typeof roles>();

/** What a transfer guarantees. */
export const properties = {
  transferEnds: alwaysEventually(
    'the latest leader eventually completes a transfer, or gives it up',
    (view) =>
      !leadersIn(view).sort((one, other) => other.currentTerm - one.currentTerm)[0]?.transfer,
    {
      harm: 'a leader refuses commands forever',
      source: 'Ongaro 2014, §3.10',
      fairness,
      asked: (given) => given.timed && given.transfers,
    },
  ),
};

/** A bug in transfers. */
export const mutations = {
  'transfer-never-ends': {
    says: "a leader doesn't give up a transfer, and refuses commands forever",
    group: 'Leadership',
    violates: 'transferEnds',
    steps: 12,
    parameters: { servers: 2, timed: true, transfers: true, entries: 0, crashes: 1 },
    charts: { server: { actions: { startTransferTimer: assign({}) } } },
  },
} as const satisfies MutationsOf<typeof roles>;
