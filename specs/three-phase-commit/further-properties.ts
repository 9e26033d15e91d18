import { propertiesFor, type ViewOf } from '#faultline';
import {
  allVotedYes,
  atomicCommit,
  atomicCommitState,
  type Decision,
  type Transaction,
} from '../atomic-commit/spec.ts';
import { allDecided } from '../atomic-commit/transaction.ts';
import { violatedWithQuorums } from './extensions/quorum.ts';
import type { Phase, roles } from './spec.ts';

// The properties that `model.ts` leaves out. BT is Babaoglu & Toueg 1993, and BHG is Bernstein,
// Hadzilacos & Goodman 1987.

type View = ViewOf<typeof roles>;

const { invariant, reachable, refines } = propertiesFor<typeof roles>();

/** Why the protocol is correct. */
export const reasons = {
  refinesAtomicCommit: refines(
    'decisions are made only as atomic commit allows',
    atomicCommit,
    (view) => atomicCommitState(transactionIn(view)),
    {
      harm: 'a decision breaks atomic commit',
      parameters: ({ participants }) => ({ participants }),
      source: 'BT AC1 and AC4',
    },
  ),

  // The two conditions for a nonblocking commit protocol: each process that is up can tell from its
  // own phase what the others may have done.
  committedBesideWaiting: invariant(
    'no process has committed while one that is up may still abort',
    (view) => !(isAnyIn(view, 'committed') && isUpIn(view, 'waiting')),
    {
      harm: 'one commits, another may abort',
      source: 'Skeen 1981, the fundamental nonblocking theorem',
    },
  ),

  abortedBesidePreCommitted: invariant(
    'no process has aborted while one that is up is ready to commit',
    (view) => !(isAnyIn(view, 'aborted') && isUpIn(view, 'preCommitted')),
    {
      harm: 'one aborts, another may commit',
      source: 'Skeen 1981, the fundamental nonblocking theorem',
    },
  ),

  // These two conditions read the phases from the logs, so they rely on this one. The variants have
  // further states.
  logsPhase: invariant(
    'an undecided process has logged the phase that it is in',
    (view) => {
      const coordinator = view.process('coordinator');
      const isLogged = (['waiting', 'preCommitted'] as const).every(
        (phase) => !coordinator.matches(phase) || coordinator.context.phase === phase,
      );
      return (
        isLogged &&
        view.all('participant').every((participant) => {
          const { phase } = participant.context;
          if (participant.matches({ following: 'waiting' })) return phase === 'waiting';
          return !participant.matches({ leading: 'counting' }) || phase === 'preCommitted';
        })
      );
    },
    { asked: ({ variant }) => variant === 'plain' },
  ),
};

/** Situations that can occur. */
export const goals = {
  canCommit: reachable('every process commits', (view) =>
    allDecided(transactionIn(view), 'commit'),
  ),

  canAbort: reachable('every process aborts', (view) => allDecided(transactionIn(view), 'abort')),

  canCommitWithout: reachable(
    'the coordinator crashes before it decides, and every participant commits',
    (view) => isWithoutDecision(view) && participantsAre(view, 'committed'),
    { source: 'Skeen 1981; BHG §7.5, TR4', needs: ['crash'] },
  ),

  canAbortAfterYes: reachable(
    'the coordinator is down, and every participant aborts although all voted yes',
    (view) =>
      isWithoutDecision(view) &&
      participantsAre(view, 'aborted') &&
      allVotedYes(transactionIn(view)),
    { source: 'BHG §7.5, TR3', needs: ['crash'] },
  ),

  // This situation blocks two-phase commit. Here, it is only temporary, as `neverBlocks` shows.
  canBeUncertain: reachable(
    "the coordinator is down, and every participant is up and has voted yes, but doesn't know the decision",
    (view) =>
      !view.process('coordinator').alive &&
      view.all('participant').every(({ alive }) => alive) &&
      participantsAre(view, 'waiting') &&
      (['preCommit', 'commit', 'abort'] as const).every((type) => view.inFlight(type).length === 0),
    { source: 'BHG §7.4 and §7.5', needs: ['crash'] },
  ),
};

function allProcesses(view: View) {
  return [view.process('coordinator'), ...view.all('participant')];
}

/** What the logs contain about the transaction. */
function transactionIn(view: View): Transaction {
  return {
    coordinator: decisionIn(view.process('coordinator').context.phase),
    participants: view.all('participant').map(({ context: { vote, phase } }) => {
      return { vote, decision: decisionIn(phase) };
    }),
  };
}

function decisionIn(phase: Phase): Decision {
  if (phase === 'committed') return 'commit';
  return phase === 'aborted' ? 'abort' : null;
}

function isAnyIn(view: View, phase: Phase): boolean {
  return (
    view.process('coordinator').context.phase === phase ||
    view.count('participant', ({ context }) => context.phase === phase) > 0
  );
}

function isUpIn(view: View, phase: Phase): boolean {
  return allProcesses(view).some(
    (process) => process.alive && process.context.phase === phase && !isRecovering(view, process),
  );
}

/** Whether it has restarted, and doesn't know the decision yet. */
function isRecovering(view: View, process: ReturnType<typeof allProcesses>[number]): boolean {
  return view.parameters.variant === 'recovering' && process.hasTag('recovering');
}

function participantsAre(view: View, phase: Phase): boolean {
  return view.all('participant').every(({ context }) => context.phase === phase);
}

function isWithoutDecision(view: View): boolean {
  const { alive, context } = view.process('coordinator');
  return !alive && decisionIn(context.phase) === null;
}

/** The main guarantees, with their conditions. */
export const promises = [
  {
    asLongAs:
      'decisions need a quorum, or else timeouts are accurate, no process is paused, and the network is not partitioned',
    properties: ['agreement', 'refinesAtomicCommit'],
  },
  {
    asLongAs:
      'timeouts are accurate, no process is paused, crashed processes stay down, and in the variant with quorums each process can reach a majority',
    properties: ['neverBlocks', 'termination'],
  },
  {
    asLongAs:
      'timeouts are accurate, no process is paused, the network is not partitioned, and decisions need no quorum',
    properties: ['committedBesideWaiting', 'abortedBesidePreCommitted'],
  },
  { properties: ['commitValidity', 'stability'] },
];

const violated = 'violated' as const;

type Chosen = Parameters<typeof roles>[0];

/** The properties that are violated, by the size and the variant. */
export const expectations = (chosen: Chosen) => ({
  ...(chosen.crashes === 0 && {
    canCommitWithout: violated,
    canAbortAfterYes: violated,
    canBeUncertain: violated,
  }),
  ...(chosen.crashes <= chosen.participants && { canFailTotally: violated }),
  // A timeout can abort the transaction although nothing has failed.
  ...(chosen.asynchronous && { abortValidity: violated, commits: violated }),
  ...(chosen.variant === 'quorum' ? violatedWithQuorums(chosen) : violatedWithoutQuorums(chosen)),
});

function violatedWithoutQuorums({
  participants,
  crashes,
  partitions,
  variant,
  asynchronous,
}: Chosen) {
  return {
    // The protocol doesn't tolerate wrong timeouts.
    ...((partitions > 0 || asynchronous) && {
      committedBesideWaiting: violated,
      abortedBesidePreCommitted: violated,
      agreement: violated,
      refinesAtomicCommit: violated,
    }),
    // All processes wait if each of them has crashed or is unreachable.
    ...(variant === 'recovering' &&
      (partitions > 0 ? crashes > 0 : crashes > participants) && {
        neverBlocks: violated,
        termination: violated,
      }),
  };
}
