import { propertiesFor, type ViewOf } from '#faultline';
import {
  allVotedYes,
  atomicCommit,
  atomicCommitState,
  type Transaction,
} from '../atomic-commit/spec.ts';
import { allDecided, someDecided } from '../atomic-commit/transaction.ts';
import { areLeftWaiting, hasRecovered } from './blocking.ts';
import { keepsDecision } from './extensions/presumption.ts';
import { fair } from './properties.ts';
import type { roles } from './spec.ts';

// The properties that `model.ts` leaves out. BT is Babaoglu & Toueg 1993, and BHG is Bernstein,
// Hadzilacos & Goodman 1987.

const { invariant, reachable, refines, deadlockFree, leadsTo } = propertiesFor<typeof roles>();

type View = ViewOf<typeof roles>;

/**
 * What the logs contain about the transaction. The log of the coordinator is included if it is kept
 * forever.
 */
function transactionIn(view: View): Transaction {
  const { decision } = view.process('coordinator').context;
  const participants = view.all('participant').map(({ context }) => context);
  const isKept = keepsDecision(view.parameters);
  return { participants, ...(isKept && { coordinator: decision }) };
}

/** Which decision the processes make. */
export const outcomes = {
  // Differs: the sources allow an abort only after a failure. Here, a timeout can fire at any time
  // without leaving a trace in the state, so the coordinator can always abort. A coordinator that
  // has forgotten its decision may have aborted.
  abortValidity: invariant(
    'a process aborts only if a participant has not voted yes or the coordinator aborts',
    (view) =>
      !someDecided(transactionIn(view), 'abort') ||
      !allVotedYes(transactionIn(view)) ||
      view.process('coordinator').context.decision === 'abort',
    {
      harm: 'a process aborts without cause',
      when: (view) => view.process('coordinator').context.forgotten !== true,
      unlessFault: ['amnesia'],
      source: 'BT AC3; BHG AC4',
    },
  ),

  // The liveness part of the same condition. Unless `patient` is set, a slow vote can be mistaken
  // for a failure, which leads to an abort.
  commits: leadsTo(
    'if all participants vote yes, all eventually commit, unless there is a real or suspected failure',
    {
      whenever: (view) => allVotedYes(transactionIn(view)),
      eventually: (view) =>
        allDecided(transactionIn(view), 'commit') ||
        (!view.parameters.patient && someDecided(transactionIn(view), 'abort')),
    },
    {
      harm: 'all vote yes, yet not all commit',
      source: 'BT AC3; BHG AC4',
      fairness: fair,
      unlessFault: true,
    },
  ),

  // Covers agreement and stability again, as a refinement: a decision never contradicts an earlier
  // one.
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
};

/** What the acknowledgments of the decision guarantee. */
export const acknowledgments = {
  // Only then can it delete its log entry. A presumption lets it forget one of the two outcomes
  // sooner.
  forgetsLast: invariant(
    'without a crash, the coordinator is done only when every participant has logged the decision',
    (view) =>
      !view.process('coordinator').matches('done') ||
      view.all('participant').every(({ context }) => context.decision !== null),
    { asked: ({ presumes }) => presumes === 'nothing', unlessFault: ['crash'] },
  ),

  settles: deadlockFree(
    'without a fault, a coordinator that has decided gets all acknowledgments before the protocol stops',
    {
      ends: (view) => {
        const coordinator = view.process('coordinator');
        return !coordinator.matches('committed') && !coordinator.matches('aborted');
      },
      unlessFault: true,
    },
  ),
};

/** Situations that can occur. */
export const goals = {
  canCommit: reachable('every process commits', (view) =>
    allDecided(transactionIn(view), 'commit'),
  ),

  canAbort: reachable('every process aborts', (view) => allDecided(transactionIn(view), 'abort')),

  canForget: reachable('the coordinator knows that all participants have decided', (view) =>
    view.process('coordinator').matches('done'),
  ),

  canAbortAfterYes: reachable(
    'every process aborts although all participants voted yes and none crashed',
    (view) =>
      allDecided(transactionIn(view), 'abort') &&
      allVotedYes(transactionIn(view)) &&
      view.faults.crashes === 0,
    { asked: (_, counted) => counted.crashes },
  ),

  // With the coordinator down, no participant that is up can find out the decision.
  canBlock: reachable(
    'the coordinator is down, and every participant is up, has voted yes and is blocked',
    (view) => areLeftWaiting(view, view.process('coordinator'), view.all('participant')),
    { source: 'against BT AC5; Skeen 1981; BHG §7.4', needs: ['crash'] },
  ),

  canRecover: reachable(
    'every process is up again after a crash, and has committed',
    (view) => hasRecovered(view) && allDecided(transactionIn(view), 'commit'),
    { source: 'BHG AC5', needs: ['restart'], asked: (_, counted) => counted.crashes },
  ),

  canRecoverUndecided: reachable(
    'every process is up again after a crash, and has aborted although all voted yes',
    (view) =>
      hasRecovered(view) &&
      allDecided(transactionIn(view), 'abort') &&
      allVotedYes(transactionIn(view)),
    { source: 'BHG AC5', needs: ['restart'], asked: (_, counted) => counted.crashes },
  ),
};
