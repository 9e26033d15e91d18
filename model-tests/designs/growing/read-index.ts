// A Raft leader queues each read, and confirms its term with a heartbeat that carries the read's
// id. An acknowledgment releases that read and all earlier reads. Readers may retry any number of
// times.
// Bug: a retry queues the same id again. A delayed acknowledgment then releases the reads ahead of
// the retry, although a new leader has committed a write.
// Fix: every attempt gets its own id.
// Report: https://github.com/etcd-io/etcd/issues/20418, fixed by #21399.
import {
  boolean,
  broadcast,
  defineProtocol,
  linearizable,
  processIds,
  reply,
  role,
  send,
} from 'faultline';
import type { Received, Sent } from 'faultline';
import { assign, emit, enqueueActions, setup } from 'xstate';

type ReadIndex = { type: 'readIndex'; readId: string };
type Answer = { type: 'answer'; index: number };
type Heartbeat = { type: 'heartbeat'; readId: string };
type HeartbeatReply = { type: 'ack'; readId: string } | { type: 'rejected' };
type Voting = { type: 'requestVote' } | { type: 'voteGranted' };
type Returned = { type: 'returned'; index: number };

const followers = processIds('follower', 2);
const returned = ({ index }: Answer): Returned => ({ type: 'returned', index });

const reader = setup({
  types: {
    input: {} as { id: string; fixed: boolean },
    context: {} as { id: string; fixed: boolean; serial: number },
    events: {} as Received<Answer> | { type: 'read' },
    emitted: {} as Sent<ReadIndex> | { type: 'called' } | Returned,
  },
  actions: {
    ask: send('leader', ({ context: { id, serial } }) => ({
      type: 'readIndex',
      readId: `${id}-${serial}`,
    })),
    chooseId: assign(({ context }) => (context.fixed ? { serial: context.serial + 1 } : {})),
  },
}).createMachine({
  context: ({ input }) => ({ ...input, serial: 0 }),
  initial: 'idle',
  states: {
    idle: { on: { read: { target: 'waiting', actions: emit({ type: 'called' }) } } },
    waiting: {
      entry: 'ask',
      after: { 500: { target: 'waiting', reenter: true, actions: 'chooseId' } },
      on: { answer: { target: 'done', actions: emit(({ event }) => returned(event)) } },
    },
    done: {},
  },
});

// This leader commits nothing, so its index stays at 0.
const leader = setup({
  types: {
    context: {} as { reads: readonly { readId: string; from: string }[] },
    events: {} as Received<ReadIndex | HeartbeatReply>,
    emitted: {} as Sent<Heartbeat | Answer>,
  },
}).createMachine({
  context: { reads: [] },
  initial: 'leading',
  states: {
    leading: {
      on: {
        readIndex: {
          actions: [
            assign(({ context: { reads }, event: { readId, from } }) => {
              const isQueued = reads.some((read) => read.readId === readId);
              return isQueued ? {} : { reads: [...reads, { readId, from }] };
            }),
            broadcast(followers, ({ event: { readId } }) => ({ type: 'heartbeat', readId })),
          ],
        },
        ack: {
          actions: enqueueActions(({ context: { reads }, event, enqueue }) => {
            const released = reads.findIndex(({ readId }) => readId === event.readId) + 1;
            enqueue.assign({ reads: reads.slice(released) });
            for (const { from } of reads.slice(0, released)) {
              enqueue.emit({ type: 'answer', to: from, index: 0 });
            }
          }),
        },
        rejected: 'steppedDown',
      },
    },
    steppedDown: { entry: assign({ reads: [] }) },
  },
});

// The first follower can win the next term with the vote of the second, and then commits at once.
const follower = setup({
  types: {
    input: {} as { mayCampaign: boolean },
    context: {} as { mayCampaign: boolean },
    events: {} as Received<Heartbeat | Voting> | { type: 'campaign' },
    emitted: {} as Sent<HeartbeatReply | Voting> | { type: 'committed' },
  },
  actions: { reject: reply({ type: 'rejected' }) },
}).createMachine({
  context: ({ input }) => input,
  initial: 'oldTerm',
  states: {
    oldTerm: {
      on: {
        campaign: { guard: ({ context }) => context.mayCampaign, target: 'campaigning' },
        requestVote: { target: 'newTerm', actions: reply({ type: 'voteGranted' }) },
        heartbeat: { actions: reply(({ event: { readId } }) => ({ type: 'ack', readId })) },
      },
    },
    campaigning: {
      entry: send('follower2', { type: 'requestVote' }),
      on: { voteGranted: { target: 'newTerm', actions: emit({ type: 'committed' }) } },
    },
    newTerm: {},
  },
  on: { heartbeat: { actions: 'reject' } },
});

const commitIndex = {
  initial: 0,
  invoke: (index: number, call: string) => {
    const state = call === 'commit' ? 1 : index;
    return { state, answer: state };
  },
};

/** ReadIndex with retries that keep piling up. It has the bug unless you set `fixed`. */
export const retriedReadIndex = defineProtocol({
  id: 'read-index',
  parameters: { fixed: boolean() },
  roles: ({ fixed }) => ({
    reader: role(reader, { count: 2, input: ({ id }) => ({ id, fixed }), stimuli: ['read'] }),
    leader: role(leader),
    follower: role(follower, {
      count: followers.length,
      input: ({ id }) => ({ mayCampaign: id === 'follower1' }),
      stimuli: ['campaign'],
    }),
  }),
  eventsMax: ({ fixed }) => (fixed ? 4 : undefined),
  monitors: {
    freshReads: linearizable('a read returns the latest commit index', commitIndex, {
      called: ({ from }) => ({ client: from, call: 'read' }),
      returned: ({ from, index }: Received<Returned>) => ({ client: from, answer: index }),
      committed: ({ from }) => ({ client: from, call: 'commit', answer: 1 }),
    }),
  },
});
