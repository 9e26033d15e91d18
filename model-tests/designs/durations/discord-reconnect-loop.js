// Report: https://github.com/PsycherosAI/Psycheros/issues/42 Bug: after one missed heartbeat ACK
// the bot reconnects, but keeps `acked = false`. Every new socket
//   is closed at its first heartbeat timer, before it has sent a heartbeat.
// Fix: reset the flag on HELLO.
import { boolean, defineProtocol, reply, role, send } from 'faultline';
import { assign, createMachine } from 'xstate';

const sameSocket = ({ context, event }) => event.socket === context.socket;
const frame =
  (type) =>
  ({ context }) => ({ type, socket: context.socket });

const gateway = createMachine({
  context: { socket: 0 },
  on: {
    connect: {
      guard: ({ context, event }) => event.socket > context.socket,
      actions: [assign({ socket: ({ event }) => event.socket }), reply(frame('hello'))],
    },
    heartbeat: { guard: sameSocket, actions: reply(frame('ack')) },
  },
});

const bot = createMachine({
  context: ({ input }) => ({ fixed: input.fixed, socket: 0, acked: true, healthy: false }),
  initial: 'connecting',
  states: {
    connecting: {
      entry: [
        assign({ socket: ({ context }) => context.socket + 1 }),
        send('gateway', frame('connect')),
      ],
      on: {
        hello: {
          guard: sameSocket,
          target: 'open',
          actions: assign({ acked: ({ context }) => context.fixed || context.acked }),
        },
      },
      after: { 10_000: 'closed' },
    },
    open: {
      on: { ack: { guard: sameSocket, actions: assign({ acked: true, healthy: true }) } },
      after: {
        41_250: [
          {
            guard: ({ context }) => context.acked,
            target: 'open',
            reenter: true,
            actions: [assign({ acked: false }), send('gateway', frame('heartbeat'))],
          },
          { target: 'closed' },
        ],
      },
    },
    closed: { entry: assign({ healthy: false }), after: { 1000: 'connecting' } },
  },
});

export const design = defineProtocol({
  id: 'discord-reconnect-loop',
  parameters: { fixed: boolean({ default: false }) },
  roles: ({ fixed }) => ({ gateway: role(gateway), bot: role(bot, { input: { fixed } }) }),
  network: { order: 'fifo', loss: { max: 2 } },
  time: { timeouts: 'timed', tick: 250, delayMax: 2 },
  properties: ({ leadsTo }) => ({
    recovers: leadsTo('after a disconnect, a heartbeat is acknowledged again', {
      whenever: (view) => view.process('bot').matches('closed'),
      eventually: (view) => view.process('bot').context.healthy,
    }),
  }),
});
