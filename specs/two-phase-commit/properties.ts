import { propertiesFor, strong, weak, type ViewOf } from 'faultline';
import type { Decision } from './chart.ts';
import type { roles } from './model.ts';

// The literature numbers the conditions of atomic commit in two ways, so each property cites both:
// BT is Babaoglu & Toueg 1993, and BHG is Bernstein, Hadzilacos & Goodman 1987, chapter 7.

type View = ViewOf<typeof roles>;

const { invariant, stepInvariant, deadlockFree, leadsTo } = propertiesFor<typeof roles>();

/** The decisions in the logs of all processes. They survive a crash. */
export const loggedDecisions = (view: View): readonly Decision[] => [
  view.process('coordinator').context.decision,
  ...view.all('participant').map(({ context }) => context.decision),
];

/** What must never happen to these decisions. */
export const safetyOf = (decisionsIn: (view: View) => readonly Decision[]) => ({
  agreement: invariant(
    'no two processes decide differently',
    (view) => !(decisionsIn(view).includes('commit') && decisionsIn(view).includes('abort')),
    { harm: 'one commits, another aborts', source: 'BT AC1; BHG AC1' },
  ),

  // The votes are read from the logs. After a lost disk, a missing vote proves nothing.
  commitValidity: invariant(
    'a process commits only if every participant has voted yes',
    (view) =>
      !decisionsIn(view).includes('commit') ||
      view.all('participant').every(({ context }) => context.vote === 'yes'),
    { harm: 'a commit lacks a yes vote', source: 'BT AC2; BHG AC3', unlessFault: ['amnesia'] },
  ),

  stability: stepInvariant(
    'a decision is never changed',
    (before, after) => {
      const later = decisionsIn(after);
      return decisionsIn(before).every(
        (decision, at) => decision === null || decision === later[at],
      );
    },
    { harm: 'a decision changes', source: 'BT AC4; BHG AC2' },
  ),
});

/**
 * Messages that are sent repeatedly eventually arrive, even if the network loses some. This has to
 * hold for each kind of message separately: participants can ask each other forever, so it is not
 * enough that some message is delivered again and again.
 */
export const deliveries = (
  ['prepare', 'yes', 'no', 'commit', 'abort', 'decisionRequest'] as const
).map((message) => strong({ kind: 'deliver', message }));

/** Besides, timers fire, and participants vote when they are asked. */
export const fair = [...deliveries, weak('timeout'), weak('stimulus')];

/** Whether the transaction has started, or the coordinator crashed before it could. */
const isUnderWay = (view: View) => !view.process('coordinator').matches('init');

/** Whether every process that is up knows the decision. A paused one counts when it has resumed. */
const allUpDecided = (view: View) =>
  view.processes.every((process) => !process.alive || process.hasTag('decided') || process.paused);

/** What must happen in the end. Two-phase commit can't guarantee the last of these. */
export const liveness = {
  // The safety part of termination. It doesn't limit how long a decision takes: a waiting
  // participant asks again and again, so there is always an enabled action. For the liveness part,
  // see `decides`.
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

  // The protocol can block for as long as the coordinator is down, paused or cut off.
  neverBlocks: leadsTo(
    'once a transaction has started, every process that is up eventually decides, even if others stay down',
    { whenever: isUnderWay, eventually: allUpDecided },
    {
      harm: 'a process blocks forever',
      source: 'against BT AC5; Skeen 1981; BHG §7.4',
      fairness: fair,
    },
  ),
};
