// Report: https://github.com/tikv/tikv/issues/9728 (clock drift added, as discussed in issue 964)
// Bug: the leader's read lease equals the election timeout, 5 Raft ticks of 2 s. But followers
// count
//   ticks, and the first may come right after a heartbeat, so they can elect a leader after 8 s.
// Fix: the lease is the election timeout minus one Raft tick, minus 500 ms for drift
//   (two clocks, each of which can mismeasure an interval by 200 ms).
import { boolean, broadcast, defineProtocol, processIds, reply, role } from 'faultline';
import { assign, createMachine, raise } from 'xstate';

const RAFT_TICK = 2000;
const ELECTION_TICKS = 5;
const peers = ({ context }) => context.peers;
const sameTerm = ({ context, event }) => event.term === context.term;
const follow = assign(({ event }) => ({ term: event.term, elapsed: 0 }));
const heartbeat = broadcast(peers, ({ context }) => ({
  type: 'heartbeat',
  term: context.term,
  sentAt: Date.now(),
}));
const countTick = [
  {
    guard: ({ context }) => context.elapsed + 1 >= context.timeout,
    target: 'candidate',
    reenter: true,
  },
  { actions: assign({ elapsed: ({ context }) => context.elapsed + 1 }) },
];
const vote = {
  target: 'follower',
  actions: [follow, reply(({ event }) => ({ type: 'vote', term: event.term }))],
};

const store = createMachine({
  context: ({ input }) => ({ ...input, term: 1, elapsed: 0, leaseUntil: 0 }),
  type: 'parallel',
  states: {
    ticker: {
      initial: 'running',
      states: {
        running: {
          after: {
            [RAFT_TICK]: { target: 'running', reenter: true, actions: raise({ type: 'raftTick' }) },
          },
        },
      },
    },
    raft: {
      initial: 'starting',
      on: {
        heartbeat: {
          guard: ({ context, event }) => event.term >= context.term,
          target: '.follower',
          actions: [
            follow,
            reply(({ event }) => ({ type: 'ack', term: event.term, sentAt: event.sentAt })),
          ],
        },
      },
      states: {
        starting: {
          always: [
            { guard: ({ context }) => context.first, target: 'leader' },
            { target: 'follower' },
          ],
        },
        follower: {
          on: {
            raftTick: countTick,
            requestVote: {
              guard: ({ context, event }) =>
                event.term > context.term && context.elapsed >= ELECTION_TICKS,
              ...vote,
            },
          },
        },
        candidate: {
          entry: [
            assign(({ context }) => ({ term: context.term + 1, elapsed: 0 })),
            broadcast(peers, ({ context }) => ({ type: 'requestVote', term: context.term })),
          ],
          on: {
            raftTick: countTick,
            requestVote: { guard: ({ context, event }) => event.term > context.term, ...vote },
            vote: { guard: sameTerm, target: 'leader' },
          },
        },
        leader: {
          tags: 'leader',
          entry: heartbeat,
          exit: assign({ leaseUntil: 0 }),
          on: {
            raftTick: { actions: heartbeat },
            ack: {
              guard: sameTerm,
              actions: assign({
                leaseUntil: ({ context, event }) =>
                  Math.max(context.leaseUntil, event.sentAt + context.lease),
              }),
            },
          },
        },
      },
    },
  },
});

export const design = defineProtocol({
  id: 'tikv-lease-ticks',
  parameters: { fixed: boolean({ default: false }) },
  roles: ({ fixed }) => ({
    store: role(store, {
      count: 3,
      input: ({ id, index }) => ({
        peers: processIds('store', 3).filter((peer) => peer !== id),
        first: index === 0,
        timeout: ELECTION_TICKS + [2, 0, 1][index],
        lease: fixed ? (ELECTION_TICKS - 1) * RAFT_TICK - 500 : ELECTION_TICKS * RAFT_TICK,
      }),
    }),
  }),
  faults: { partition: { max: 1, shapes: ['isolated'], messages: 'dropped' }, drift: { ticks: 1 } },
  time: { timeouts: 'timed', tick: 100, delayMax: 1 },
  properties: ({ invariant }) => ({
    noStaleReads: invariant('no leader has a valid lease once a newer leader exists', (view) => {
      const leaders = view.all('store').filter((one) => one.hasTag('leader'));
      return !leaders.some(
        (old) =>
          leaders.some((one) => one.context.term > old.context.term) &&
          old.now < old.context.leaseUntil,
      );
    }),
  }),
});
