import { propertiesFor, weak, type ViewOf } from '#faultline';
import {
  allDecided,
  allUpDecided,
  allVotedYes,
  atomicCommit,
  atomicCommitState,
  keepsDecisions,
  someDecided,
  type Transaction,
} from '../atomic-commit/spec.ts';
import { acknowledged } from './acknowledgments.ts';
import { areLeftWaiting, fair, hasRecovered } from './blocking.ts';
import type { roles } from './spec.ts';

const { invariant, stepInvariant, reachable, refines, deadlockFree, leadsTo } =
  propertiesFor<typeof roles>();

type View = ViewOf<typeof roles>;

/** What the logs contain about the transaction. The log of the coordinator is included if it is kept forever. */
function transactionIn(view: View): Transaction {
  const { decision } = view.process('coordinator').context;
  const participants = view.all('participant').map(({ context }) => context);
  const isKept = view.parameters.presumes === 'nothing';
  return { participants, ...(isKept && { coordinator: decision }) };
}

/** Whether the transaction has started, or the coordinator crashed before it could. */
const isUnderWay = (view: View) => !view.process('coordinator').matches('init');

/**
 * What two-phase commit guarantees, and what it can't. The literature numbers the conditions of atomic commit in two ways,
 * so each property cites both: BT is Babaoglu & Toueg 1993, BHG is Bernstein, Hadzilacos & Goodman 1987, chapter 7.
 */
export const properties = {
  agreement: invariant(
    'no two processes decide differently',
    (view) =>
      !(someDecided(transactionIn(view), 'commit') && someDecided(transactionIn(view), 'abort')),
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

  // Differs: the sources allow an abort only after a failure. Here, a timeout can fire at any time without leaving a
  // trace in the state, so the coordinator can always abort. A coordinator that has forgotten its decision may have
  // aborted.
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

  // The liveness part of the same condition. Unless `patient` is set, a slow vote can be mistaken for a failure, which
  // leads to an abort.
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

  // Covers agreement and stability again, as a refinement: a decision never contradicts an earlier one.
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

  // The safety part of termination. It doesn't limit how long a decision takes: a waiting participant asks again and
  // again, so there is always an enabled action. For the liveness part, see `decides`.
  termination: deadlockFree('the protocol stops only when every process that is up has decided', {
    harm: 'a process never decides',
    ends: allUpDecided,
    source: 'BHG AC5, which is BT AC5 for a system whose failures are repaired',
  }),

  decides: leadsTo(
    'once a transaction has started, every process eventually decides, provided that crashed processes restart',
    {
      whenever: isUnderWay,
      eventually: (view) => view.processes.every((process) => process.hasTag('decided')),
    },
    {
      harm: 'a process never decides',
      source: 'BHG AC5',
      fairness: [...fair, weak('resume')],
      assumes: ['restart'],
    },
  ),

  // The protocol can block for as long as the coordinator is down, paused or cut off: see `canBlock`.
  neverBlocks: leadsTo(
    'once a transaction has started, every process that is up eventually decides, even if others stay down',
    { whenever: isUnderWay, eventually: allUpDecided },
    {
      harm: 'a process blocks forever',
      source: 'against BT AC5; Skeen 1981; BHG §7.4',
      fairness: fair,
    },
  ),

  ...acknowledged,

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
