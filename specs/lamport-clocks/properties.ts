import { monitor, observer, propertiesFor, weak } from 'faultline';
import type { Envelope, ProcessId, Received, ViewOf } from 'faultline';
import type { Happened } from './chart.ts';
import type { roles } from './model.ts';

const { invariant, reachable, deadlockFree, leadsTo } = propertiesFor<typeof roles>();

/** What mutual exclusion with logical clocks guarantees, and situations that can occur. */
export const properties = {
  mutex: invariant(
    'at most one process is in the critical section',
    (view) => processesOf(view).filter(isInside).length <= 1,
    { harm: 'two processes enter at once', source: 'Lamport 1978, condition I' },
  ),

  // This compares timestamps. Since the clock condition holds, it also respects the happened-before
  // relation.
  inOrder: invariant(
    'a process in the critical section requested it before every waiting process',
    (view) =>
      processesOf(view)
        .filter(isInside)
        .every((inside) => waitingIn(view).every((waiting) => hasAskedBefore(inside, waiting))),
    { harm: 'a process jumps the queue', source: 'Lamport 1978, condition II' },
  ),

  // Differs: the source allows three messages in a channel, one of each kind. This property is the
  // reason.
  boundedNetwork: invariant(
    'at most one message of each kind is in flight from one process to another, unless the network duplicates one',
    (view) => kinds.every((kind) => haveOwnChannels(view.inFlight(kind))),
    {
      harm: 'messages pile up',
      source: 'Merz, LamportMutex.tla, BoundedNetwork',
      unlessFault: ['duplicate'],
    },
  ),

  neverStuck: deadlockFree('the protocol stops only when no process waits', {
    harm: 'a process waits forever',
    ends: (view) => waitingIn(view).length === 0,
  }),

  // It is enough to check that at some point no process is waiting: then all of them have entered.
  noStarvation: leadsTo(
    'every waiting process eventually enters, provided that every process that enters also leaves',
    {
      whenever: (view) => waitingIn(view).length > 0,
      eventually: (view) => waitingIn(view).length === 0,
    },
    {
      harm: 'a process waits forever',
      source: 'Lamport 1978, condition III',
      fairness: [weak('deliver'), weak('resume'), weak({ kind: 'stimulus', event: 'exit' })],
    },
  ),

  // The clock condition says nothing about an event that its monitor doesn't see.
  allObserved: invariant('the clock condition is checked for every event', (view) => {
    const observer = view.monitor('clockCondition');
    const latest = new Map(Object.entries(observer.context.latest ?? {}));
    return (
      observer.matches('broken') ||
      processesOf(view).every(({ id, context }) => context.clock <= Number(latest.get(id) ?? 0))
    );
  }),

  canFinish: reachable(
    'every process has completed all its rounds',
    (view) =>
      processesOf(view).every((process) => process.matches('idle') && process.context.rounds === 0),
    { asked: ({ clocks }) => clocks === 0 },
  ),

  canQueue: reachable(
    'one process is in the critical section, and all others wait behind it',
    (view) =>
      processesOf(view).some(isInside) && waitingIn(view).length === view.parameters.processes - 1,
  ),

  canTie: reachable('two processes send requests with the same timestamp', (view) =>
    unheardOf(view).some((one) =>
      unheardOf(view).some((other) => one.id !== other.id && stampOf(one) === stampOf(other)),
    ),
  ),

  // The converse of the clock condition is false: C(a) < C(b) doesn't mean that a happened before
  // b.
  canDifferUnrelated: reachable(
    'two concurrent requests have different timestamps',
    (view) =>
      unheardOf(view).some((one) =>
        unheardOf(view).some((other) => stampOf(one) !== stampOf(other)),
      ),
    { source: 'Lamport 1978, after the clock condition' },
  ),
};

/**
 * The clock condition, checked by an observer of all events: a → b ⇒ C(a) < C(b).
 *
 * The happened-before relation consists of two kinds of links, and each has a condition. C1: an
 * event is later than the previous one of the same process. C2: receiving a message is later than
 * sending it.
 *
 * Source: Lamport 1978, C1 and C2.
 */
const clockCondition = observer<{
  /** The clock value of the latest event of each process. */
  readonly latest: Readonly<Record<ProcessId, number>>;
}>(
  { latest: {} },
  {
    happened: ({ latest }, { from, at, sentAt = 0 }: Received<Happened>) =>
      at > Math.max(latest[from] ?? 0, sentAt) && { latest: { ...latest, [from]: at } },
  },
  ['kept', 'broken'],
);

/** The monitor that checks the clocks. */
export const monitors = {
  clockCondition: monitor(
    'an event has a greater clock value than all events that happened before it',
    clockCondition,
    { harm: 'a clock contradicts causality', source: 'Lamport 1978, C1 and C2' },
  ),
};

type View = ViewOf<typeof roles>;

type Process = ReturnType<typeof processesOf>[number];

const kinds = ['request', 'acknowledgement', 'release'] as const;

function processesOf(view: View) {
  return view.all('process');
}

function isInside(process: Process): boolean {
  return process.matches('critical');
}

function waitingIn(view: View): readonly Process[] {
  return processesOf(view).filter((process) => process.matches('requesting'));
}

/** The timestamp of its own request; 0 if it has none. */
function stampOf({ id, context }: Process): number {
  return context.queue[id] ?? 0;
}

function hasAskedBefore(one: Process, other: Process): boolean {
  const { processes } = one.context;
  const isFirst = processes.indexOf(one.id) < processes.indexOf(other.id);
  return stampOf(one) < stampOf(other) || (stampOf(one) === stampOf(other) && isFirst);
}

/** The processes whose request no other process has received yet. Such requests are concurrent. */
function unheardOf(view: View): readonly Process[] {
  const requests = view.inFlight('request');
  return waitingIn(view).filter(
    ({ id, context }) =>
      requests.filter(({ from }) => from === id).length === context.processes.length - 1,
  );
}

function haveOwnChannels(messages: readonly Envelope[]): boolean {
  return new Set(messages.map(({ from, to }) => `${from} ${to}`)).size === messages.length;
}
