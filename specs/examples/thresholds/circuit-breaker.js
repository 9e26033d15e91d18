// Bug: cancelling the half-open trial call doesn't give back the trial permit. Run: the backend
// degrades, threshold calls in a row fail, the breaker opens and cools down, and the trial call is
// cancelled. No call is ever admitted again. Fix: release the permit on cancellation.
import { boolean, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine } from 'xstate';

const backend = createMachine({
  initial: 'healthy',
  states: {
    healthy: {
      on: {
        degrade: 'sick',
        request: { actions: reply(({ event }) => ({ type: 'ok', id: event.id })) },
      },
    },
    sick: {
      on: {
        recover: 'healthy',
        request: { actions: reply(({ event }) => ({ type: 'failed', id: event.id })) },
      },
    },
  },
});

const current = ({ context, event }) => event.id === context.id;
const request = [
  assign({ id: ({ context }) => context.id + 1 }),
  send('backend', ({ context }) => ({ type: 'request', id: context.id })),
];
const succeeded = { guard: current, target: 'closed', actions: assign({ failures: 0 }) };
const proxy = createMachine({
  context: ({ input }) => ({ ...input, id: 0, failures: 0, permit: false }),
  initial: 'closed',
  states: {
    closed: {
      tags: 'admits',
      always: { guard: ({ context }) => context.failures >= context.threshold, target: 'open' },
      on: { call: 'calling' },
    },
    calling: {
      entry: request,
      on: {
        ok: succeeded,
        failed: {
          guard: current,
          target: 'closed',
          actions: assign({ failures: ({ context }) => context.failures + 1 }),
        },
        cancel: 'closed',
      },
    },
    open: { after: { 30000: { target: 'halfOpen', actions: assign({ permit: true }) } } },
    halfOpen: { on: { call: { guard: ({ context }) => context.permit, target: 'trial' } } },
    trial: {
      entry: [assign({ permit: false }), ...request],
      on: {
        ok: succeeded,
        failed: { guard: current, target: 'open' },
        cancel: { target: 'halfOpen', actions: assign({ permit: ({ context }) => context.fixed }) },
      },
    },
  },
});
const admits = (view) =>
  view.process('proxy').hasTag('admits') || view.process('proxy').context.permit;

export const circuitBreaker = defineProtocol({
  id: 'circuit-breaker',
  parameters: {
    fixed: boolean({ default: false }),
    threshold: integer({ min: 2, max: 1000, default: 20 }),
  },
  roles: (input) => ({
    proxy: role(proxy, { input, stimuli: ['call', 'cancel'] }),
    backend: role(backend, { stimuli: ['degrade', 'recover'] }),
  }),
  eventsMax: ({ fixed }) => (fixed ? 13 : undefined),
  properties: ({ leadsTo }) => ({
    admitsAgain: leadsTo('the breaker admits a call again', {
      whenever: (view) => !admits(view),
      eventually: admits,
    }),
  }),
});
