import { propertiesFor, strong, weak } from '#faultline';
import { fair } from './blocking.ts';
import type { roles } from './spec.ts';

const { invariant, deadlockFree, leadsTo } = propertiesFor<typeof roles>();

/** What the acknowledgments of the decision guarantee. */
export const acknowledged = {
  // Only then can it delete its log entry. A presumption lets it forget one of the two outcomes sooner.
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

  forgets: leadsTo(
    'a coordinator that has decided can eventually forget the transaction, provided that crashed processes restart',
    {
      whenever: (view) => view.process('coordinator').hasTag('decided'),
      eventually: (view) => view.process('coordinator').matches('done'),
    },
    {
      harm: 'a log entry is kept forever',
      source: 'Mohan, Lindsay & Obermarck 1986',
      fairness: [...fair, strong({ kind: 'deliver', message: 'ack' }), weak('resume')],
      assumes: ['restart'],
      asked: ({ resends }) => resends,
    },
  ),
};
