// Bug: a replica installs any snapshot, even one older than its state. Run: the primary gets more
// than threshold writes ahead, and answers a fetch with a snapshot, which is slow. After one more
// write, the next fetch is answered first. The old snapshot then rolls the replica back. Fix:
// ignore old snapshots.
import { boolean, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine } from 'xstate';

const primary = createMachine({
  context: ({ input }) => ({ backlog: input.threshold, head: 0 }),
  on: {
    write: { actions: assign({ head: ({ context }) => context.head + 1 }) },
    fetch: [
      {
        guard: ({ context, event }) => context.head - event.after > context.backlog,
        actions: reply(({ context }) => ({ type: 'snapshot', upTo: context.head })),
      },
      {
        guard: ({ context, event }) => context.head > event.after,
        actions: reply(({ context, event }) => ({
          type: 'entries',
          after: event.after,
          upTo: context.head,
        })),
      },
    ],
  },
});

const apply = assign({ applied: ({ event }) => event.upTo });
const replica = createMachine({
  context: ({ input }) => ({ fixed: input.fixed, applied: 0 }),
  on: {
    entries: { guard: ({ context, event }) => event.after === context.applied, actions: apply },
    snapshot: {
      guard: ({ context, event }) => !context.fixed || event.upTo > context.applied,
      actions: apply,
    },
  },
  initial: 'polling',
  states: {
    polling: {
      entry: send('primary', ({ context }) => ({ type: 'fetch', after: context.applied })),
      after: { 500: { target: 'polling', reenter: true } },
    },
  },
});

export const replicaSnapshot = defineProtocol({
  id: 'replica-snapshot',
  parameters: {
    fixed: boolean({ default: false }),
    threshold: integer({ min: 2, max: 1000, default: 200 }),
  },
  roles: (input) => ({
    primary: role(primary, { input, stimuli: ['write'] }),
    replica: role(replica, { count: 2, input }),
  }),
  budgets: ({ fixed }) => (fixed ? { primary: { write: 8 } } : undefined),
  properties: ({ stepInvariant }) => ({
    monotonic: stepInvariant('a replica never goes back', (before, after) =>
      after
        .all('replica')
        .every((one) => one.context.applied >= before.process(one.id).context.applied),
    ),
  }),
});
