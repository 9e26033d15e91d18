// Report: https://github.com/nats-io/nats-streaming-server/issues/600
// Bug: a missed heartbeat marks a durable subscription so that redelivery is skipped. The restarted
//   client gets a fresh failure count, so no later heartbeat clears the subscription's mark.
// Fix: clear the mark when the durable subscription is resumed.
import { boolean, defaultFairness, defineProtocol, reply, role, send, weak } from 'faultline';
import { assign, createMachine } from 'xstate';

const deliver = send('subscriber', ({ context }) => ({ type: 'msg', seq: context.seq }));

const server = createMachine({
  context: ({ input }) => ({ fixed: input.fixed, seq: 0, ping: 0, failing: false, skip: false }),
  type: 'parallel',
  states: {
    heartbeat: {
      initial: 'noClient',
      on: {
        subscribe: {
          target: '.sleeping',
          actions: assign(({ context }) => ({
            failing: false,
            skip: context.fixed ? false : context.skip,
          })),
        },
      },
      states: {
        noClient: {},
        sleeping: { after: { 30_000: 'pinging' } },
        pinging: {
          entry: [
            assign({ ping: ({ context }) => context.ping + 1 }),
            send('subscriber', ({ context }) => ({ type: 'ping', id: context.ping })),
          ],
          on: {
            pong: {
              guard: ({ context, event }) => event.id === context.ping,
              target: 'sleeping',
              actions: assign(({ context }) =>
                context.failing ? { failing: false, skip: false } : {},
              ),
            },
          },
          after: { 10_000: { target: 'sleeping', actions: assign({ failing: true, skip: true }) } },
        },
      },
    },
    // MaxInflight is 1.
    delivery: {
      initial: 'empty',
      states: {
        empty: {
          on: {
            publish: {
              target: 'pending',
              actions: [assign({ seq: ({ context }) => context.seq + 1 }), deliver],
            },
          },
        },
        pending: {
          on: {
            ack: { guard: ({ context, event }) => event.seq === context.seq, target: 'empty' },
          },
          after: {
            30_000: [
              { guard: ({ context }) => context.skip, target: 'pending', reenter: true },
              { target: 'pending', reenter: true, actions: deliver },
            ],
          },
        },
      },
    },
  },
});

const subscriber = createMachine({
  context: { seq: null },
  initial: 'booting',
  states: {
    // Ignores whatever was sent to the previous connection.
    booting: { after: { 3000: 'subscribed' } },
    subscribed: {
      entry: send('server', { type: 'subscribe' }),
      on: { ping: { actions: reply(({ event }) => ({ type: 'pong', id: event.id })) } },
      initial: 'idle',
      states: {
        idle: {
          on: { msg: { target: 'handling', actions: assign({ seq: ({ event }) => event.seq }) } },
        },
        handling: {
          after: {
            2000: {
              target: 'idle',
              actions: send('server', ({ context }) => ({ type: 'ack', seq: context.seq })),
            },
          },
        },
      },
    },
  },
});

export const design = defineProtocol({
  id: 'stan-skipped-redelivery',
  parameters: { fixed: boolean({ default: false }) },
  roles: ({ fixed }) => ({
    server: role(server, { input: { fixed }, stimuli: ['publish'] }),
    subscriber: role(subscriber),
  }),
  network: { order: 'fifo' },
  faults: { crash: { max: 1, roles: ['subscriber'], restart: true } },
  time: { timeouts: 'timed', tick: 500, delayMax: 1 },
  properties: ({ leadsTo }) => ({
    acknowledged: leadsTo(
      'every message is acknowledged in the end',
      {
        whenever: (view) => view.process('server').matches({ delivery: 'pending' }),
        eventually: (view) => view.process('server').matches({ delivery: 'empty' }),
      },
      { fairness: [...defaultFairness, weak('restart')] },
    ),
  }),
});
