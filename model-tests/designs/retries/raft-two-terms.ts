// Raft's elections and log replication, with one entry per term. At any time, a leader may send a
// follower its missing entries or an empty heartbeat. The network is a set of messages, so the
// model is finite, but almost any subset of the messages can be in flight.
// Bug: a follower raises its commit index up to the end of its own log. After a heartbeat, that log
// can still end with an entry of an old leader, and the follower commits the wrong entry.
// Fix: the follower commits only up to the last entry that the request has matched (Ongaro and
// Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 2).
import {
  boolean,
  broadcast,
  defineProtocol,
  integer,
  processIds,
  reply,
  role,
  send,
} from 'faultline';
import type { Received, Sent } from 'faultline';
import { assign, enqueueActions, setup } from 'xstate';

type Message =
  | { type: 'requestVote'; term: number; lastIndex: number; lastTerm: number }
  | { type: 'vote'; term: number }
  | {
      type: 'append';
      term: number;
      prevIndex: number;
      prevTerm: number;
      entries: number[];
      commit: number;
    }
  | { type: 'appended'; term: number; ok: boolean; match: number };
type Input = { id: string; peers: string[]; fixed: boolean; terms: number };
type Context = Input & {
  term: number;
  votedFor: string | null;
  votes: string[];
  /** The term of each entry. */
  log: number[];
  /** The index of the last committed entry. Indexes count from 1, as in the paper. */
  commit: number;
  /** On the leader, the index of the next entry to send to each follower. */
  next: Record<string, number>;
  /** On the leader, the highest index that each follower has confirmed. */
  match: Record<string, number>;
};

const node = setup({
  types: {
    input: {} as Input,
    context: {} as Context,
    events: {} as Received<Message> | { type: 'replicate'; peer: string; empty: boolean },
    emitted: {} as Sent<Message>,
  },
}).createMachine({
  context: ({ input }) => ({
    ...input,
    term: 0,
    votedFor: null,
    votes: [],
    log: [],
    commit: 0,
    next: {},
    match: {},
  }),
  initial: 'follower',
  on: {
    requestVote: {
      guard: ({ context, event }) => event.term > context.term,
      target: '.follower',
      actions: enqueueActions(({ context, event, enqueue }) => {
        const lastTerm = termAt(context.log, context.log.length);
        const isCurrent =
          event.lastTerm > lastTerm ||
          (event.lastTerm === lastTerm && event.lastIndex >= context.log.length);
        enqueue.assign({ term: event.term, votedFor: isCurrent ? event.from : null });
        if (isCurrent) enqueue(reply({ type: 'vote', term: event.term }));
      }),
    },
    append: {
      guard: ({ context, event }) => event.term >= context.term,
      target: '.follower',
      actions: enqueueActions(({ context, event, enqueue }) => {
        enqueue.assign({ term: event.term });
        if (
          event.prevIndex > context.log.length ||
          termAt(context.log, event.prevIndex) !== event.prevTerm
        ) {
          enqueue(reply({ type: 'appended', term: event.term, ok: false, match: 0 }));
          return;
        }
        const match = event.prevIndex + event.entries.length;
        const conflicts = event.entries.some(
          (term, offset) => context.log[event.prevIndex + offset] !== term,
        );
        const log = conflicts
          ? [...context.log.slice(0, event.prevIndex), ...event.entries]
          : context.log;
        const commit = Math.max(
          context.commit,
          Math.min(event.commit, context.fixed ? match : log.length),
        );
        enqueue.assign({ log, commit });
        enqueue(reply({ type: 'appended', term: event.term, ok: true, match }));
      }),
    },
  },
  states: {
    follower: {
      entry: assign({ votes: [], next: {}, match: {} }),
      after: { 150: { guard: ({ context }) => context.term < context.terms, target: 'candidate' } },
    },
    candidate: {
      entry: [
        assign(({ context }) => ({
          term: context.term + 1,
          votedFor: context.id,
          votes: [context.id],
        })),
        broadcast(
          ({ context }) => context.peers,
          ({ context: { term, log } }) => ({
            type: 'requestVote',
            term,
            lastIndex: log.length,
            lastTerm: termAt(log, log.length),
          }),
        ),
      ],
      on: {
        vote: {
          guard: ({ context, event }) => event.term === context.term,
          actions: assign({
            votes: ({ context, event }) => [...new Set([...context.votes, event.from])].sort(),
          }),
        },
      },
      always: {
        guard: ({ context }) => isMajority(context, context.votes.length),
        target: 'leader',
      },
      after: {
        150: {
          guard: ({ context }) => context.term < context.terms,
          target: 'candidate',
          reenter: true,
        },
      },
    },
    leader: {
      // A new leader appends one entry of its own term.
      entry: assign(({ context }) => ({
        votes: [],
        log: [...context.log, context.term],
        next: perPeer(context.peers, context.log.length + 1),
        match: perPeer(context.peers, 0),
      })),
      on: {
        replicate: {
          actions: send(
            ({ event }) => event.peer,
            ({ context: { term, log, next, commit }, event }) => {
              const prevIndex = next[event.peer]! - 1;
              return {
                type: 'append',
                term,
                prevIndex,
                prevTerm: termAt(log, prevIndex),
                entries: event.empty ? [] : log.slice(prevIndex),
                commit,
              };
            },
          ),
        },
        appended: {
          guard: ({ context, event }) => event.term === context.term,
          actions: assign(({ context, event }) => {
            if (!event.ok)
              return {
                next: { ...context.next, [event.from]: Math.max(1, context.next[event.from]! - 1) },
              };
            const match = {
              ...context.match,
              [event.from]: Math.max(context.match[event.from]!, event.match),
            };
            const copies =
              1 + Object.values(match).filter((index) => index >= context.log.length).length;
            return {
              match,
              next: { ...context.next, [event.from]: match[event.from]! + 1 },
              commit: isMajority(context, copies) ? context.log.length : context.commit,
            };
          }),
        },
      },
    },
  },
});

/** The term of the entry at this index, or 0 if the log has no such entry. */
function termAt(log: readonly number[], index: number): number {
  return log[index - 1] ?? 0;
}

function isMajority(context: Context, count: number): boolean {
  return 2 * count > context.peers.length + 1;
}

function perPeer(peers: readonly string[], value: number): Record<string, number> {
  return Object.fromEntries(peers.map((peer) => [peer, value]));
}

/** Raft with three nodes and two terms by default. The model has the bug unless you set `fixed`. */
export const raftTwoTerms = defineProtocol({
  id: 'raft-commit',
  parameters: {
    fixed: boolean({ default: false }),
    nodes: integer({ min: 3, max: 5, default: 3 }),
    terms: integer({ min: 1, max: 4, default: 2 }),
  },
  roles: ({ fixed, nodes, terms }) => ({
    node: role(node, {
      count: nodes,
      symmetric: true,
      input: ({ id }) => ({
        id,
        peers: processIds('node', nodes).filter((peer) => peer !== id),
        fixed,
        terms,
      }),
      stimuli: ({ context }) =>
        context.peers.flatMap((peer) =>
          [true, false].map((empty) => ({ type: 'replicate', peer, empty })),
        ),
    }),
  }),
  network: { order: 'set' },
  properties: ({ invariant }) => ({
    sameCommits: invariant('nodes commit the same entry at each index', (view) =>
      view
        .all('node')
        .every(({ context: one }) =>
          view
            .all('node')
            .every(({ context: other }) =>
              one.log
                .slice(0, Math.min(one.commit, other.commit))
                .every((term, index) => other.log[index] === term),
            ),
        ),
    ),
  }),
});
