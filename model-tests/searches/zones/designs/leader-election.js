// Saved traces and scripts name this path, so the package keeps the file unchanged. Copy specs/examples/leader-election.ts instead.
// This file can't re-export that example: its traces name a timer by its delay, such as "60000", instead of "giveUp".
//
// The leader election of Kubernetes, with its durations: https://github.com/kubernetes/kubernetes/issues/65094.
// A leader only looks at its deadline between two attempts to renew. If a request hangs, the leader outlives its lease.
import { boolean, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine } from 'xstate';

const leaseMs = 15_000;
const retryMs = 2000;
const hangMs = 60_000;
const restartMs = 10_000;

const answer = (type) => reply(({ context }) => ({ ...context, type }));
const store = assign({
  holder: ({ event }) => event.from,
  renewTime: ({ event }) => event.renewTime,
  resourceVersion: ({ event }) => event.resourceVersion + 1,
});
const isCurrent = ({ context, event }) => context.resourceVersion === event.resourceVersion;

const api = createMachine({
  context: { holder: null, renewTime: null, resourceVersion: 1 },
  on: {
    read: { actions: answer('lease') },
    write: [
      { guard: isCurrent, actions: [store, answer('written')] },
      { actions: reply({ type: 'conflict' }) },
    ],
  },
});

const nothingSeen = { holder: null, resourceVersion: 0, seenAt: null };
// A candidate doesn't trust the holder's clock. For it, a lease begins when it first sees that version.
const remember = assign((step) => {
  const { holder, resourceVersion } = step.event;
  return isCurrent(step) ? {} : { holder, resourceVersion, seenAt: Date.now() };
});
const mayWrite = ({ context: { id, holder, seenAt } }) =>
  [null, id].includes(holder) || Date.now() - seenAt >= leaseMs;

function candidate({ fixed, renewDeadline }) {
  const giveUp = { [fixed ? renewDeadline : hangMs]: 'resting' };
  const loop = (initial) => ({
    initial,
    states: {
      resting: {
        always: { guard: ({ context }) => context.isLate, target: '#stopped' },
        after: { [retryMs]: 'reading' },
      },
      reading: {
        entry: send('api', { type: 'read' }),
        on: { lease: { target: 'choosing', actions: remember } },
        after: giveUp,
      },
      choosing: { always: [{ guard: mayWrite, target: 'writing' }, 'resting'] },
      writing: {
        entry: send('api', ({ context: { resourceVersion } }) => ({
          type: 'write',
          resourceVersion,
          renewTime: Date.now(),
        })),
        on: { conflict: 'resting' },
        after: giveUp,
      },
    },
    on: { written: { target: 'leading', reenter: true, actions: remember } },
  });
  return createMachine({
    context: ({ self }) => ({ ...nothingSeen, id: self.id, isLate: false }),
    initial: 'following',
    states: {
      following: loop('reading'),
      leading: {
        ...loop('resting'),
        after: { [renewDeadline]: fixed ? 'stopped' : { actions: assign({ isLate: true }) } },
        exit: assign({ isLate: false }),
      },
      stopped: { id: 'stopped', entry: assign(nothingSeen), after: { [restartMs]: 'following' } },
    },
  });
}

export const leaderElection = defineProtocol({
  id: 'leader-election',
  parameters: {
    fixed: boolean({ default: false }),
    renewDeadline: integer({ min: 3000, max: 30_000, default: 10_000 }),
  },
  roles: (parameters) => ({ api: role(api), candidate: role(candidate(parameters), { count: 2 }) }),
  network: { loss: { max: 1 } },
  time: { timeouts: 'timed', tick: 1000, delayMax: 1 },
  properties: ({ invariant }) => ({
    oneLeader: invariant(
      'at most one candidate leads',
      (view) => view.count('candidate', (one) => one.matches('leading')) < 2,
    ),
  }),
});
