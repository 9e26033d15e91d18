import { propertiesFor, weak, type ViewOf } from '#faultline';
import { areFenced } from '../redis-lock/fencing.ts';
import { areAtomic, areIsolated, areStable, entriesOf, isUnderWay } from '../saga/properties.ts';
import type { Mode } from '../saga/spec.ts';
import type { roles } from './spec.ts';

type View = ViewOf<typeof roles>;

const { invariant, stepInvariant, reachable, leadsTo } = propertiesFor<typeof roles>();

/**
 * Messages arrive, processes restart, resume and reconnect, jobs are retried, and workers
 * eventually give up on a step.
 */
const fair = [
  weak('deliver'),
  weak('restart'),
  weak('resume'),
  weak('heal'),
  weak('timeout'),
  weak({ kind: 'stimulus', event: 'job' }),
];

/**
 * What the application guarantees, and situations that can occur. GS is Garcia-Molina & Salem 1987.
 */
export const properties = {
  sagaAtomicity: invariant(
    'if the log says that the saga is done, all its effects exist; if it has aborted, none do',
    (view) => areAtomic(view.all('log'), view.all('service')),
    { harm: 'a saga is left half done', source: 'GS' },
  ),

  stability: stepInvariant(
    'once the log records the end of the saga, it never changes again',
    (before, after) => areStable(before.all('log'), after.all('log')),
    { harm: 'a saga changes its outcome', source: 'GS' },
  ),

  outcomeIsLogged: invariant(
    'when a worker has finished, the log matches what the worker believes',
    (view) =>
      view
        .all('worker')
        .every(
          (one) => !one.matches('finished') || one.context.mode === logOf(view, one)?.context.mode,
        ),
    { harm: 'the log contradicts a worker' },
  ),

  actsUnderItsFence: invariant(
    'without a crash or a duplicate, a worker that holds the lock uses the fencing token of the lock, or none',
    (view) => {
      const { holder, fence } = view.process('lock').context;
      return view
        .all('worker')
        .every(
          ({ id, context }) => id !== holder || context.fence === 0 || context.fence === fence,
        );
    },
    {
      harm: 'a worker uses the wrong token',
      // A worker whose request arrives twice can be granted the lock twice.
      unlessFault: ['crash', 'duplicate'],
      source: 'Kleppmann 2016, "Making the lock safe with fencing"',
    },
  ),

  singleActiveOrchestrator: stepInvariant(
    'the fencing tokens of log writes never decrease',
    (before, after) => {
      const later = after.all('log');
      return before
        .all('log')
        .every(({ context: { fence } }, index) => fence <= (later[index]?.context.fence ?? 0));
    },
    {
      harm: 'a former worker writes the log',
      source: 'Kleppmann 2016, "Making the lock safe with fencing"',
    },
  ),

  fencingSafety: stepInvariant(
    'the fencing tokens of the requests that a service accepts never decrease',
    (before, after) => areFenced(before.all('service'), after.all('service')),
    {
      harm: 'a service obeys a former worker',
      source: 'Kleppmann 2016, "Making the lock safe with fencing"',
    },
  ),

  // Holds only if the lock doesn't expire. Otherwise, another saga can see effects that may still
  // be compensated.
  noDirtyRead: stepInvariant(
    'no step builds on the effect of another unfinished saga',
    (before, after) => areIsolated(before.all('log'), before.all('service'), after.all('service')),
    { harm: 'a step builds on dirty data', source: 'against isolation, which GS gives up' },
  ),

  // Not guaranteed: a worker learns only from a refusal that it has lost the lock.
  oneAtWork: invariant('at most one worker runs a saga', (view) => atWork(view).length <= 1, {
    harm: 'two workers run one saga',
    source: 'against Kleppmann 2016, "Protecting a resource with a lock"',
  }),

  finishes: leadsTo(
    'a saga that has started eventually ends',
    {
      whenever: (view) => view.all('log').some(({ context: { mode } }) => isUnderWay(mode)),
      eventually: (view) => !view.all('log').some(({ context: { mode } }) => isUnderWay(mode)),
    },
    {
      harm: 'a saga never finishes',
      source: 'GS',
      fairness: fair,
      // Two workers with two sagas can always lose the lock once more, until they exceed the bound
      // on fences.
      asked: ({ workers, sagas, expires }) => !expires || workers === 1 || sagas === 1,
    },
  ),

  canFinish: reachable(
    'every saga is done, and the lock is free',
    (view) =>
      view.all('log').every(({ context: { mode } }) => mode === 'done') &&
      view.process('lock').matches('free'),
  ),

  canTakeOver: reachable(
    'a saga is done while a worker that lost the lock still waits for one of its steps',
    (view) => view.all('worker').some((one) => isOutpaced(view, one, 'done')),
  ),

  canUndoForAnother: reachable(
    'all steps are compensated while a worker that lost the lock still waits for one',
    (view) =>
      view
        .all('worker')
        .some(
          (one) =>
            isOutpaced(view, one, 'aborted') &&
            entriesOf(view.all('service'), one.context.log).every(
              (entry) => entry === 'compensated',
            ),
        ),
  ),

  canBeRefused: reachable(
    'a service refuses a request because another worker holds the lock',
    (view) => view.inFlight('stale').some(({ from }) => !from.startsWith('log')),
    { source: 'Kleppmann 2016, "Protecting a resource with a lock"' },
  ),
};

type Worker = ReturnType<typeof atWork>[number];

function atWork(view: View) {
  return view.all('worker').filter((one) => one.matches('running'));
}

function logOf(view: View, { context }: Worker) {
  return view.all('log').find(({ id }) => id === context.log);
}

/** Whether a worker waits for a step of a saga that another worker has already finished. */
function isOutpaced(view: View, worker: Worker, mode: Mode): boolean {
  const log = logOf(view, worker)?.context;
  const isWaiting = worker.matches({ running: 'executing' });
  return isWaiting && log?.mode === mode && worker.context.fence < log.fence;
}
