import { alterChart, broadcast, reply, withEvent } from '#faultline';
import type { ProcessId, Received, Sent } from '#faultline';
import { assign, setup, type ContextFrom } from 'xstate';
import { isMajority } from '../../helpers/majority.ts';
import { rulesOf } from '../../helpers/rules-of.ts';
import type { Abort, Commit, DecisionRequest } from '../../two-phase-commit/chart.ts';
import type { coordinator, participant, Phase, StateReport } from './base.ts';

/**
 * A coordinator that commits as soon as a majority of the sites, including itself, knows that all votes are yes.
 *
 * Source: Skeen 1982, with a majority as the quorum for both commit and abort.
 */
export const coordinatorByQuorum = (chart: typeof coordinator) =>
  chart.provide({
    guards: {
      allAnswered: ({ context }) => {
        const { phase, participants, missing } = context;
        if (phase !== 'preCommitted') return rulesOf(chart).holds('allAnswered', { context });
        return isMajority(1 + participants.length - missing.length, participants.length + 1);
      },
    },
    actions: { suspectFirst: assign({}) },
  });

/**
 * A participant that needs the replies of a majority of the sites to end the transaction, but aborts without preparing
 * (`--aborts at-once`). This is unsafe: a site that has reported "waiting" can still acknowledge a preCommit, and then
 * counts for both majorities. `quorum.ts` has the correct protocol.
 *
 * @param sites - The number of sites, including the coordinator.
 */
export function participantByQuorum(chart: typeof participant, sites: number) {
  return chart.provide({
    guards: {
      allAnswered: ({ context: { after, missing } }) =>
        isMajority(1 + after.length - missing.length, sites),
    },
    actions: { suspectFirst: assign({}) },
  });
}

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

/** A guard: whether the log has this phase. */
export const isIn =
  (phase: Phase) =>
  ({ context }: { readonly context: { readonly phase: Phase } }) =>
    context.phase === phase;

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

/** The message that announces the decision in the log. */
export const decisionIn = ({ context }: { readonly context: { readonly phase: Phase } }) =>
  ({ type: context.phase === 'committed' ? 'commit' : 'abort' }) as const;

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
 * A coordinator that can restart. It doesn't coordinate again, but asks the participants for the decision.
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

/** A restarted process follows all those that stayed up. The chart itself gives up on the first coordinator. */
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
 * A participant that can restart, and then asks the others for the decision. Its question also tells them that it has
 * crashed, if no timer has told them yet.
 *
 * Left out: finding out which process failed last. If every process has crashed, all of them ask, and none knows the
 * decision.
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
