// Report: https://github.com/redisson/redisson/issues/7272
// Bug: the reply to an acquire starts the watchdog. If the caller was interrupted and has already
//   cleaned up, nobody stops the watchdog, and it renews the 30 s lock every 10 s forever.
//   (Here the unlock overtakes the acquire on another pooled connection.)
// Fix: a successful acquire that nobody waits for starts no watchdog, and is unlocked.
import { boolean, defineProtocol, role, send } from 'faultline';
import { redis } from 'faultline/specs/redis';
import { assign, createMachine, raise } from 'xstate';

const script = (name, attemptOf) =>
  send('redis', (args) => ({
    type: 'eval',
    script: name,
    args: [`${args.context.id}:${attemptOf(args)}`],
  }));
const unlock = [raise({ type: 'disarm' }), script('unlock', ({ context }) => context.attempt)];
const arm = [assign({ watched: ({ event }) => event.call }), raise({ type: 'arm' })];
const current = ({ context, event }) => event.call === context.attempt;
const acquired = ({ event }) => event.value === 'OK';

const client = createMachine({
  context: ({ input }) => ({ ...input, attempt: 0, watched: null }),
  type: 'parallel',
  states: {
    thread: {
      initial: 'idle',
      on: {
        reply: [
          {
            guard: (args) => acquired(args) && args.context.fixed,
            actions: script('unlock', ({ event }) => event.call),
          },
          { guard: acquired, actions: arm },
        ],
      },
      states: {
        idle: { on: { lock: 'acquiring' } },
        acquiring: {
          entry: [
            assign({ attempt: ({ context }) => context.attempt + 1 }),
            send('redis', ({ context: { id, attempt } }) => ({
              type: 'command',
              call: attempt,
              args: ['SET', 'lock', `${id}:${attempt}`, 'NX', 'PX', 30_000],
            })),
          ],
          on: {
            reply: [
              { guard: (args) => current(args) && acquired(args), target: 'working', actions: arm },
              { guard: current, target: 'backingOff' },
            ],
            interrupt: { target: 'resting', actions: unlock },
          },
        },
        backingOff: { after: { 1000: 'acquiring' } },
        working: { after: { 15_000: { target: 'resting', actions: unlock } } },
        resting: { after: { 5000: 'idle' } },
      },
    },
    watchdog: {
      initial: 'off',
      states: {
        off: { on: { arm: 'armed' } },
        armed: {
          on: { disarm: { target: 'off', actions: assign({ watched: null }) } },
          after: {
            10_000: {
              target: 'armed',
              reenter: true,
              actions: script('renew', ({ context }) => context.watched),
            },
          },
        },
      },
    },
  },
});

export const design = defineProtocol({
  id: 'redisson-orphan-watchdog',
  parameters: { fixed: boolean({ default: false }) },
  roles: ({ fixed }) => ({
    redis: redis({
      ordered: false,
      scripts: {
        unlock: (call, token) => (call('GET', 'lock') === token ? call('DEL', 'lock') : 0),
        renew: (call, token) =>
          call('GET', 'lock') === token ? call('PEXPIRE', 'lock', 30_000) : 0,
      },
    }),
    client: role(client, {
      count: 2,
      input: ({ id }) => ({ id, fixed }),
      stimuli: ['lock', 'interrupt'],
    }),
  }),
  time: { timeouts: 'timed', tick: 100, delayMax: 1 },
  properties: ({ alwaysEventually, invariant }) => ({
    freed: alwaysEventually(
      'the lock is never kept forever',
      (view) => !view.process('redis').context.data?.lock,
    ),
    exclusive: invariant(
      'at most one client works',
      (view) => view.count('client', (one) => one.matches({ thread: 'working' })) <= 1,
    ),
  }),
});
