// Bug: a new log segment enters the manifest only at the next background sync, and recovery deletes
// unlisted segments. Run: fill a segment (threshold appends), append one more, and crash before the
// sync. The acknowledged record is gone. Fix: write the manifest when rotating.
import { boolean, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine, enqueueActions } from 'xstate';

const store = createMachine({
  context: ({ input: { fixed, threshold, recovered } }) => {
    const listed = recovered?.listed ?? 1;
    return { fixed, threshold, listed, segments: (recovered?.segments ?? [0]).slice(0, listed) };
  },
  on: {
    append: {
      actions: [
        enqueueActions(({ context: c, event, enqueue }) => {
          if (event.offset !== length(c)) return;
          const open = c.segments.at(-1);
          const segments =
            open < c.threshold ? [...c.segments.slice(0, -1), open + 1] : [...c.segments, 1];
          enqueue.assign({ segments, listed: c.fixed ? segments.length : c.listed });
        }),
        reply(({ context }) => ({ type: 'stored', end: length(context) })),
      ],
    },
  },
  initial: 'running',
  states: {
    running: {
      after: {
        1000: {
          target: 'running',
          reenter: true,
          actions: assign({ listed: ({ context }) => context.segments.length }),
        },
      },
    },
  },
});
const length = ({ segments }) => segments.reduce((sum, records) => sum + records, 0);

const writer = createMachine({
  context: { acked: 0 },
  initial: 'idle',
  states: {
    idle: { on: { write: 'waiting' } },
    waiting: {
      entry: send('store', ({ context }) => ({ type: 'append', offset: context.acked })),
      on: { stored: { target: 'idle', actions: assign({ acked: ({ event }) => event.end }) } },
      after: { 500: { target: 'waiting', reenter: true } },
    },
  },
});

export const walSegments = defineProtocol({
  id: 'wal-segments',
  parameters: {
    fixed: boolean({ default: false }),
    threshold: integer({ min: 2, max: 1000, default: 128 }),
  },
  roles: (input) => ({
    store: role(store, { input, durable: ['segments', 'listed'] }),
    writer: role(writer, { stimuli: ['write'] }),
  }),
  network: { order: 'fifo' },
  faults: { crash: { max: 1, roles: ['store'], restart: true } },
  eventsMax: ({ fixed }) => (fixed ? 33 : undefined),
  properties: ({ invariant }) => ({
    durable: invariant(
      'acknowledged records are in the log',
      (view) => length(view.process('store').context) >= view.process('writer').context.acked,
    ),
  }),
});
