import { propertiesFor, weak, type ViewOf } from '#faultline';
import {
  allDecided,
  allUpDecided,
  allVotedYes,
  atomicCommit,
  atomicCommitState,
  keepsDecisions,
  someDecided,
  type Decision,
  type Transaction,
} from '../atomic-commit/spec.ts';
import type { Phase, roles } from './spec.ts';

type View = ViewOf<typeof roles>;

const { invariant, stepInvariant, reachable, refines, deadlockFree, leadsTo } =
  propertiesFor<typeof roles>();

/** Messages arrive, timers fire when they can, and participants vote when they are asked. */
const fair = [weak('deliver'), weak('timeout'), weak('stimulus')];

/**
 * What three-phase commit guarantees, and situations that can occur.
 *
 * BT is Babaoglu & Toueg 1993, BHG is Bernstein, Hadzilacos & Goodman 1987, chapter 7. Votes and phases are taken from the logs, so they survive a crash.
 */
export const properties = {
  agreement: invariant(
    'no two processes decide differently',
    (view) => !(isAnyIn(view, 'committed') && isAnyIn(view, 'aborted')),
    { harm: 'one commits, another aborts', source: 'BT AC1; BHG AC1' },
  ),

  // The votes are read from the logs. After a lost disk, a missing vote proves nothing.
  commitValidity: invariant(
    'a process commits only if every participant has voted yes',
    (view) => !someDecided(transactionIn(view), 'commit') || allVotedYes(transactionIn(view)),
    { harm: 'a commit lacks a yes vote', source: 'BT AC2; BHG AC3', unlessFault: ['amnesia'] },
  ),

  stability: stepInvariant(
    'a decision is never changed',
    (before, after) => keepsDecisions(transactionIn(before), transactionIn(after)),
    { harm: 'a decision changes', source: 'BT AC4; BHG AC2' },
  ),

  abortValidity: invariant(
    'a process aborts only if a participant has voted no or a failure has occurred',
    (view) => !someDecided(transactionIn(view), 'abort') || someVotedNo(view),
    {
      harm: 'a transaction aborts without a reason',
      source: 'BT AC3; BHG AC4',
      unlessFault: true,
    },
  ),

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

  // The two conditions for a nonblocking commit protocol: each process that is up can tell from its own phase what the
  // others may have done.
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

  // These two conditions read the phases from the logs, so they rely on this one. The variants have further states.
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

  termination: deadlockFree('the protocol stops only when every process that is up has decided', {
    harm: 'a process never decides',
    ends: allUpDecided,
    source: 'BT AC5',
  }),

  neverBlocks: leadsTo(
    'once a transaction has started, every process that is up eventually decides, even if others stay down',
    {
      whenever: (view) => !view.process('coordinator').matches('initial'),
      eventually: allUpDecided,
    },
    { harm: 'a process blocks forever', source: 'BT AC5; Skeen 1981', fairness: fair },
  ),

  commits: leadsTo(
    'if all participants vote yes, all eventually commit, unless there is a failure',
    {
      whenever: (view) => allVotedYes(transactionIn(view)),
      eventually: (view) => allDecided(transactionIn(view), 'commit'),
    },
    {
      harm: 'all vote yes, yet not all commit',
      source: 'BT AC3; BHG AC4',
      fairness: fair,
      unlessFault: true,
    },
  ),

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

  canFailTotally: reachable(
    'all processes are up, but none knows the decision, because each of them has crashed',
    (view) => allProcesses(view).every((process) => isRecovering(view, process)),
    {
      source: 'BHG §7.5, total failure',
      needs: ['restart', 'restart'],
      asked: ({ variant }) => variant === 'recovering',
    },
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

function someVotedNo(view: View): boolean {
  return view.all('participant').some(({ context }) => context.vote === 'no');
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

function violatedWithQuorums(chosen: Chosen) {
  const { participants, crashes, partitions, freezes, recovers, asynchronous } = chosen;
  const restarts = recovers ? crashes : 0;
  return {
    // A single participant is never a majority.
    ...(participants === 1 && { canAbortAfterYes: violated }),
    ...(participants === 1 && restarts < 2 && { canCommitWithout: violated }),
    // A majority doesn't wait for the other sites.
    ...(participants > 1 && { committedBesideWaiting: violated }),
    ...(participants > 1 &&
      (partitions + freezes + restarts > 0 || asynchronous) && {
        abortedBesidePreCommitted: violated,
      }),
    ...blockedWithQuorums(chosen),
  };
}

function blockedWithQuorums({
  participants,
  crashes,
  partitions,
  freezes,
  recovers,
  asynchronous,
}: Chosen) {
  // A backup doesn't poll the sites that it has given up on, even if they are up.
  const canLackQuorum = 2 * crashes > participants || (asynchronous && crashes + participants > 2);
  const canPauseQuorum = freezes > 0 && (asynchronous || 2 * (crashes + freezes) > participants);
  const canWaitForever = partitions > 0 || (canPauseQuorum && crashes > 0 && !asynchronous);
  return {
    ...((partitions > 0 || canLackQuorum || canPauseQuorum) && { neverBlocks: violated }),
    ...((canWaitForever || (canLackQuorum && (!recovers || participants > 1))) && {
      termination: violated,
    }),
  };
}
