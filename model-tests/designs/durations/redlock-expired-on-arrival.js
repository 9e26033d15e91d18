// Report: https://github.com/mike-marcacci/node-redlock/issues/296 Bug: acquire() counts the 1 s
// lock's expiration from before the first attempt. After some of its ten
//   200 ms retries, it returns a lock whose expiration is already in the past.
// Fix: count from the start of the attempt that succeeded.
import { boolean, defineProtocol, role, send } from 'faultline';
import { redis } from 'faultline/specs/redis';
import { assign, createMachine } from 'xstate';

const DURATION = 1000;
const DRIFT = Math.round(DURATION * 0.01) + 2;
const token = ({ id, lock }) => `${id}:${lock}`;

const worker = createMachine({
  context: ({ input }) => ({ ...input, lock: 0, retries: 0, start: 0, expiration: 0 }),
  initial: 'idle',
  states: {
    idle: {
      on: {
        acquire: {
          target: 'trying',
          actions: assign(({ context }) => ({
            lock: context.lock + 1,
            retries: 0,
            start: Date.now(),
          })),
        },
      },
    },
    trying: {
      entry: [
        assign({ start: ({ context }) => (context.fixed ? Date.now() : context.start) }),
        send('redis', ({ context }) => ({
          type: 'command',
          args: ['SET', 'resource', token(context), 'NX', 'PX', DURATION],
        })),
      ],
      on: {
        reply: [
          {
            guard: ({ event }) => event.value === 'OK',
            target: 'acquired',
            actions: assign({ expiration: ({ context }) => context.start + DURATION - DRIFT }),
          },
          { guard: ({ context }) => context.retries < 10, target: 'waiting' },
          { target: 'idle' },
        ],
      },
    },
    waiting: {
      after: {
        200: {
          target: 'trying',
          actions: assign({ retries: ({ context }) => context.retries + 1 }),
        },
      },
    },
    acquired: {
      always: [
        { guard: ({ context }) => context.expiration < Date.now(), target: 'alreadyExpired' },
        { target: 'working' },
      ],
    },
    working: { on: { finish: 'releasing' } },
    releasing: {
      entry: send('redis', ({ context }) => ({
        type: 'eval',
        script: 'release',
        args: [token(context)],
      })),
      on: { reply: 'resting' },
    },
    resting: { after: { 500: 'idle' } },
    alreadyExpired: {},
  },
});

export const design = defineProtocol({
  id: 'redlock-expired-on-arrival',
  parameters: { fixed: boolean({ default: false }) },
  roles: ({ fixed }) => ({
    redis: redis({
      scripts: {
        release: (call, value) => (call('GET', 'resource') === value ? call('DEL', 'resource') : 0),
      },
    }),
    worker: role(worker, {
      count: 2,
      input: ({ id }) => ({ id, fixed }),
      stimuli: ['acquire', 'finish'],
    }),
  }),
  time: { timeouts: 'timed', tick: 50, delayMax: 1 },
  properties: ({ invariant }) => ({
    freshLock: invariant('acquire never returns an expired lock', (view) =>
      view.all('worker').every((one) => !one.matches('alreadyExpired')),
    ),
    exclusive: invariant(
      'at most one worker has an unexpired lock',
      (view) =>
        view.count('worker', (one) => one.matches('working') && one.now < one.context.expiration) <=
        1,
    ),
  }),
});
