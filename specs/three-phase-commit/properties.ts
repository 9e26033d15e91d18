import { propertiesFor, weak, type ViewOf } from 'faultline';
import type { Phase } from './chart.ts';
import type { roles } from './model.ts';

// BT is Babaoglu & Toueg 1993, and BHG is Bernstein, Hadzilacos & Goodman 1987, chapter 7. Votes
// and phases are taken from the logs, so they survive a crash.

type View = ViewOf<typeof roles>;

const { invariant, stepInvariant, deadlockFree, leadsTo } = propertiesFor<typeof roles>();

/** What must never happen. */
export const safety = {
  agreement: invariant(
    'no two processes decide differently',
    (view) => !(isAnyIn(view, 'committed') && isAnyIn(view, 'aborted')),
    { harm: 'one commits, another aborts', source: 'BT AC1; BHG AC1' },
  ),

  // The votes are read from the logs. After a lost disk, a missing vote proves nothing.
  commitValidity: invariant(
    'a process commits only if every participant has voted yes',
    (view) => !isAnyIn(view, 'committed') || allVotedYes(view),
    { harm: 'a commit lacks a yes vote', source: 'BT AC2; BHG AC3', unlessFault: ['amnesia'] },
  ),

  stability: stepInvariant(
    'a decision is never changed',
    (before, after) => {
      const later = phasesIn(after);
      const isDecision = (phase: Phase) => phase === 'committed' || phase === 'aborted';
      return phasesIn(before).every((phase, at) => !isDecision(phase) || phase === later[at]);
    },
    { harm: 'a decision changes', source: 'BT AC4; BHG AC2' },
  ),

  abortValidity: invariant(
    'a process aborts only if a participant has voted no or a failure has occurred',
    (view) => !isAnyIn(view, 'aborted') || someVotedNo(view),
    {
      harm: 'a transaction aborts without a reason',
      source: 'BT AC3; BHG AC4',
      unlessFault: true,
    },
  ),
};

/** Messages arrive, timers fire when they can, and participants vote when they are asked. */
const fair = [weak('deliver'), weak('timeout'), weak('stimulus')];

/** What must happen in the end. */
export const liveness = {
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
      whenever: (view) => allVotedYes(view),
      eventually: (view) => phasesIn(view).every((phase) => phase === 'committed'),
    },
    {
      harm: 'all vote yes, yet not all commit',
      source: 'BT AC3; BHG AC4',
      fairness: fair,
      unlessFault: true,
    },
  ),
};

function phasesIn(view: View): readonly Phase[] {
  return [view.process('coordinator'), ...view.all('participant')].map(
    ({ context }) => context.phase,
  );
}

function isAnyIn(view: View, phase: Phase): boolean {
  return (
    view.process('coordinator').context.phase === phase ||
    view.count('participant', ({ context }) => context.phase === phase) > 0
  );
}

function allVotedYes(view: View): boolean {
  return view.all('participant').every(({ context }) => context.vote === 'yes');
}

function someVotedNo(view: View): boolean {
  return view.all('participant').some(({ context }) => context.vote === 'no');
}

/** Whether every process that is up knows the decision. A paused one counts when it has resumed. */
function allUpDecided(view: View): boolean {
  return view.processes.every(
    (process) => !process.alive || process.hasTag('decided') || process.paused,
  );
}
