import { alterChart, broadcast, propertiesFor, reply, withEvent } from '#faultline';
import type { MutationsOf, ProcessId, Received, Sent } from '#faultline';
import { assign, setup, type ContextFrom } from 'xstate';
import type { Abort, Commit, DecisionRequest } from '../../two-phase-commit/chart.ts';
import type { roles } from '../spec.ts';
import { decisionIn, isIn, type coordinator, type participant, type StateReport } from './base.ts';

// `--variant recovering`: crashed processes restart, and ask the others for the decision.

type AtCoordinator = ContextFrom<typeof coordinator>;

type AtParticipant = ContextFrom<typeof participant>;

type Answer = Sent<DecisionRequest | Commit | Abort | StateReport>;

interface Asked<Context> {
  readonly context: Context;
  readonly event: Received<DecisionRequest>;
}

const events = {} as Received<DecisionRequest>;

const emitted = {} as Answer;

const ofCoordinator = setup({ types: { context: {} as AtCoordinator, events, emitted } });

const ofParticipant = setup({ types: { context: {} as AtParticipant, events, emitted } });

/** Where a process starts and restarts: it announces the decision, or asks the others for it. */
const starting = ({ ask, tell }: { readonly ask: unknown; readonly tell: unknown }) => ({
  always: [
    { guard: isIn('initial'), target: 'initial' },
    { guard: isIn('committed'), target: 'committed', actions: tell },
    { guard: isIn('aborted'), target: 'aborted', actions: tell },
    { target: 'recovering', actions: ask },
  ],
});

/** It doesn't decide alone, whatever its log says, and coordinators don't wait for it. */
const repeatRequest = { actions: ofParticipant.createAction(reply({ type: 'decisionRequest' })) };

const recovering = {
  tags: 'recovering',
  on: {
    commit: 'committed',
    abort: 'aborted',
    stateRequest: repeatRequest,
    preCommit: repeatRequest,
  },
};

/** A process that asks has restarted, so its earlier reply will not arrive. */
const recordReply = withEvent('recordReply');

const answering = {
  on: {
    decisionRequest: { actions: ofCoordinator.createAction(reply(decisionIn)) },
    stateRequest: {
      actions: ofCoordinator.createAction(
        reply(({ context: { phase } }) => ({ type: 'stateReport', phase })),
      ),
    },
  },
};

/**
 * A coordinator that can restart. It doesn't coordinate again, but asks the participants for the
 * decision.
 *
 * Source: Bernstein, Hadzilacos & Goodman 1987, §7.5: recovery; Skeen 1981.
 */
export const recoveringCoordinator = (chart: typeof coordinator) =>
  alterChart(chart, {
    initial: 'starting',
    states: {
      // As always, a decision is sent when the state is entered.
      starting: starting({
        ask: ofCoordinator.createAction(
          broadcast(({ context }) => context.participants, { type: 'decisionRequest' }),
        ),
        tell: [],
      }),
      recovering,
      // From a participant that crashed before it could vote.
      initial: { on: { abort: 'aborted' } },
      waiting: {
        on: {
          abort: 'aborted',
          decisionRequest: {
            guard: ({ context, event }: Asked<AtCoordinator>) =>
              context.missing.includes(event.from),
            target: 'aborted',
          },
        },
      },
      'preCommitted.counting': { on: { decisionRequest: { actions: recordReply } } },
      committed: answering,
      aborted: answering,
    },
  });

/** A restarted participant has not given up on any other process yet. */
const allOthers = ({ context }: { readonly context: AtParticipant }): readonly ProcessId[] => [
  ...context.leaders,
  ...context.after,
];

/**
 * A restarted process follows all those that stayed up. The chart itself gives up on the first
 * coordinator.
 */
const letFollow = ofParticipant.createAction(
  assign({
    leaders: ({ context, event }) =>
      context.leaders.filter((id, index) => index === 0 || id !== event.from),
    after: ({ context, event }) => [...context.after.filter((id) => id !== event.from), event.from],
  }),
);

const isLeader = ({ context, event }: Asked<AtParticipant>) => context.leaders[0] === event.from;

const answer = ofParticipant.createAction(reply(decisionIn));

const informing = {
  on: {
    preCommit: { actions: answer },
    decisionRequest: [
      { guard: isLeader, target: '.leaderless', actions: [letFollow, answer] },
      { actions: [letFollow, answer] },
    ],
  },
};

/**
 * A participant that can restart, and then asks the others for the decision. Its question also
 * tells them that it has crashed, if no timer has told them yet.
 *
 * Left out: finding out which process failed last. If every process has crashed, all of them ask,
 * and none knows the decision.
 */
export const recoveringParticipant = (chart: typeof participant) =>
  alterChart(chart, {
    initial: 'starting',
    states: {
      starting: starting({
        ask: ofParticipant.createAction(broadcast(allOthers, { type: 'decisionRequest' })),
        tell: ofParticipant.createAction(broadcast(allOthers, decisionIn)),
      }),
      recovering: {
        ...recovering,
        on: { ...recovering.on, decisionRequest: { actions: letFollow } },
      },
      initial: {
        on: {
          decisionRequest: [
            { guard: isLeader, target: '#participant.aborted.leaderless', actions: letFollow },
            { actions: letFollow },
          ],
        },
      },
      following: {
        on: {
          decisionRequest: [
            { guard: isLeader, target: '.leaderless', actions: letFollow },
            { actions: letFollow },
          ],
        },
      },
      leading: {
        on: {
          // From a process that had decided before it crashed.
          commit: '#participant.committed.leading',
          abort: '#participant.aborted.leading',
          decisionRequest: { actions: [letFollow, recordReply] },
        },
      },
      committed: informing,
      aborted: informing,
    },
  });

/** The named models. */
export const sizes = {
  recovering: { participants: 2, crashes: 1, variant: 'recovering' },
} as const;

/** What each size is for. */
export const sizeDescriptions = {
  recovering: 'crashed processes restart',
} satisfies Record<keyof typeof sizes, string>;

const { reachable } = propertiesFor<typeof roles>();

/** A situation that recovery can reach. BHG is Bernstein, Hadzilacos & Goodman 1987. */
export const properties = {
  canFailTotally: reachable(
    'all processes are up, but none knows the decision, because each of them has crashed',
    (view) => view.processes.every((process) => process.hasTag('recovering')),
    {
      source: 'BHG §7.5, total failure',
      needs: ['restart', 'restart'],
      asked: ({ variant }) => variant === 'recovering',
    },
  ),
};

/** A bug in recovery. */
export const mutations = {
  'recovers-alone': {
    says: 'a restarted participant without a decision in its log aborts without asking others',
    group: 'Recovery and quorums',
    violates: 'agreement',
    steps: 7,
    parameters: { participants: 1, crashes: 1, variant: 'recovering' },
    charts: {
      participant: { states: { recovering: { always: 'aborted' } } },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
