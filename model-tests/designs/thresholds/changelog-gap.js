// A primary pushes each write to a replica, and keeps the newest `limit` changes in a backlog. A
// replica that sees a gap in the revisions asks for everything after its own revision.
//
// Bug: the primary answers from the backlog without checking that it reaches back far enough. The
// replica skips the trimmed change, and reports that it is up to date with a stale value.
// Fix: send a full snapshot if the backlog starts after the requested revision. Run (limit =
// backlog size = 100): the push of revision 1, a write to `config`, is lost. 100 writes to
// `counter` follow before the replica's catch-up request arrives. The replica applies revisions
// 2..101, and never learns `config`. About limit + 5 steps. The network is fifo, so the bug needs
// the lost message.
import { boolean, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, setup } from 'xstate';

const KEYS = ['config', 'counter'];

const apply = (copy, changes) =>
  changes.reduce(
    (at, change) =>
      change.revision > at.revision
        ? { revision: change.revision, data: { ...at.data, [change.key]: change.value } }
        : at,
    { revision: copy.revision, data: copy.data },
  );

const primary = setup({}).createMachine({
  context: ({ input }) => ({ ...input, revision: 0, data: {}, backlog: [] }),
  on: {
    write: {
      actions: [
        assign(({ context, event }) => {
          const change = {
            revision: context.revision + 1,
            key: event.key,
            value: (context.data[event.key] ?? 0) + 1,
          };
          return {
            ...apply(context, [change]),
            backlog: [...context.backlog, change].slice(-context.limit),
          };
        }),
        send('replica', ({ context }) => ({
          type: 'push',
          change: context.backlog[context.backlog.length - 1],
        })),
      ],
    },
    catchUp: [
      {
        guard: ({ context, event }) =>
          context.fixed && context.backlog[0].revision > event.after + 1,
        actions: reply(({ context }) => ({
          type: 'snapshot',
          revision: context.revision,
          data: context.data,
        })),
      },
      {
        actions: reply(({ context, event }) => ({
          type: 'changes',
          changes: context.backlog.filter((change) => change.revision > event.after),
        })),
      },
    ],
  },
});

const replica = setup({}).createMachine({
  context: { revision: 0, data: {} },
  initial: 'streaming',
  states: {
    streaming: {
      on: {
        push: [
          {
            guard: ({ context, event }) => event.change.revision > context.revision + 1,
            target: 'catchingUp',
          },
          { actions: assign(({ context, event }) => apply(context, [event.change])) },
        ],
      },
    },
    catchingUp: {
      entry: send('primary', ({ context }) => ({ type: 'catchUp', after: context.revision })),
      on: {
        changes: {
          target: 'streaming',
          actions: assign(({ context, event }) => apply(context, event.changes)),
        },
        snapshot: {
          target: 'streaming',
          actions: assign(({ event }) => ({ revision: event.revision, data: event.data })),
        },
      },
    },
  },
});

export const changelogGap = defineProtocol({
  id: 'changelog-gap',
  parameters: {
    fixed: boolean({ default: false }),
    limit: integer({ min: 2, max: 10000, default: 100 }),
  },
  roles: ({ fixed, limit }) => ({
    primary: role(primary, {
      input: { fixed, limit },
      stimuli: KEYS.map((key) => ({ type: 'write', key })),
    }),
    replica: role(replica),
  }),
  network: { order: 'fifo', loss: { max: 1 } },
  budgets: ({ fixed }) => (fixed ? { primary: { write: 7 } } : undefined),
  properties: ({ invariant }) => ({
    sameData: invariant('at the same revision, both copies have the same data', (view) => {
      const source = view.process('primary').context;
      const copy = view.process('replica').context;
      return (
        source.revision !== copy.revision ||
        KEYS.every((key) => source.data[key] === copy.data[key])
      );
    }),
  }),
});
