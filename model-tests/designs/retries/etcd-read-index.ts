// A Raft leader queues each read, and sends a heartbeat to confirm that it still leads. An
// acknowledgment releases its read and all earlier reads. Readers resend until they get an answer.
// Bug: the heartbeat is tagged with the reader's request id. A resent request queues that id again,
// so an old acknowledgment releases a newer read, and a deposed leader returns stale data.
// Fix: the leader tags heartbeats with its own counter, and never reuses a tag.
// Report: https://github.com/etcd-io/etcd/issues/20418
import { boolean, defineProtocol, monitor, observer, reply, role, send } from 'faultline';
import type { Received, Sent } from 'faultline';
import { assign, emit, enqueueActions, setup } from 'xstate';

type ReadIndex = { type: 'readIndex' };
type Answer = { type: 'answer'; index: number };
type Heartbeat = { type: 'heartbeat'; tag: string };
type Ack = { type: 'ack'; tag: string };
type Returned = { type: 'returned'; index: number };
type Read = { reader: string; tag: string };

/** Bounds the leader's counter. The bug needs three queued reads. */
const READS_MAX = 4;
const returned = ({ index }: Answer): Returned => ({ type: 'returned', index });

// Each reader reads once, so the reader's name serves as the request id.
const reader = setup({
  types: {
    events: {} as Received<Answer> | { type: 'read' },
    emitted: {} as Sent<ReadIndex> | { type: 'called' } | Returned,
  },
}).createMachine({
  initial: 'idle',
  states: {
    idle: { on: { read: { target: 'waiting', actions: emit({ type: 'called' }) } } },
    waiting: {
      entry: send('leader', { type: 'readIndex' }),
      after: { 500: { target: 'waiting', reenter: true } },
      on: { answer: { target: 'done', actions: emit(({ event }) => returned(event)) } },
    },
    done: {},
  },
});

// The leader's commit index stays at 0, because the leader never hears of the next term.
const leader = setup({
  types: {
    input: {} as { fixed: boolean },
    context: {} as { fixed: boolean; count: number; queue: Read[] },
    events: {} as Received<ReadIndex | Ack>,
    emitted: {} as Sent<Heartbeat | Answer>,
  },
}).createMachine({
  context: ({ input }) => ({ fixed: input.fixed, count: 0, queue: [] }),
  initial: 'idle',
  states: {
    idle: {},
    confirming: {
      entry: send('peer', ({ context }) => ({ type: 'heartbeat', tag: context.queue.at(-1)!.tag })),
      after: { 100: { target: 'confirming', reenter: true } },
      always: { guard: ({ context }) => context.queue.length === 0, target: 'idle' },
    },
  },
  on: {
    readIndex: {
      guard: ({ context, event }) =>
        context.count < READS_MAX && !context.queue.some((read) => read.reader === event.from),
      target: '.confirming',
      actions: assign(({ context: { fixed, count, queue }, event }) => ({
        count: count + 1,
        queue: [...queue, { reader: event.from, tag: fixed ? `read${count + 1}` : event.from }],
      })),
    },
    ack: {
      actions: enqueueActions(({ context, event, enqueue }) => {
        const released = context.queue.findIndex((read) => read.tag === event.tag) + 1;
        for (const read of context.queue.slice(0, released)) {
          enqueue.emit({ type: 'answer', to: read.reader, index: 0 });
        }
        enqueue.assign({ queue: context.queue.slice(released) });
      }),
    },
  },
});

// The peer forms a quorum with the leader. At `takeOver`, the peer instead wins the next term and
// commits a write, with the help of a third node that the model omits.
const peer = setup({
  types: {
    events: {} as Received<Heartbeat> | { type: 'takeOver' },
    emitted: {} as Sent<Ack> | { type: 'committed' },
  },
}).createMachine({
  initial: 'following',
  states: {
    following: {
      on: {
        heartbeat: { actions: reply(({ event }) => ({ type: 'ack', tag: event.tag })) },
        takeOver: { target: 'leading', actions: emit({ type: 'committed' }) },
      },
    },
    leading: {},
  },
});

const freshness = observer<{ committed: number; atCall: Record<string, number> }>(
  { committed: 0, atCall: {} },
  {
    committed: ({ committed }) => ({ committed: committed + 1 }),
    called: ({ committed, atCall }, { from }) => ({ atCall: { ...atCall, [from]: committed } }),
    returned: ({ atCall }, { from, index }: Received<Returned>) => index >= atCall[from]! && {},
  },
);

/** Linearizable reads with etcd's ReadIndex. The model has the bug unless you set `fixed`. */
export const etcdReadIndex = defineProtocol({
  id: 'etcd-read-index',
  parameters: { fixed: boolean({ default: false }) },
  roles: ({ fixed }) => ({
    reader: role(reader, { count: 2, stimuli: ['read'] }),
    leader: role(leader, { input: { fixed } }),
    peer: role(peer, { stimuli: ['takeOver'] }),
  }),
  monitors: { freshReads: monitor('a read sees every earlier committed write', freshness) },
});
