// Designs in which terms or ballots keep rising. Each is correct with `fixed`.
import { boolean, broadcast, defineProtocol, processIds, reply, role, send } from 'faultline';
import { assign, createMachine, enqueueActions } from 'xstate';

const parameters = { fixed: boolean({ default: false }) };
const isNewer = ({ context, event }) => event.term > context.term;
const isCurrent = ({ context, event }) => event.term === context.term;
const adopt = assign({ term: ({ event }) => event.term });
const raiseTerm = (by) => assign({ term: ({ context }) => context.term + by });
const answer = (type) => reply(({ event }) => ({ type, term: event.term }));
const askPeers = (type) =>
  broadcast(
    ({ context }) => context.peers,
    ({ context }) => ({ type, term: context.term }),
  );
const nodes = (chart, count, inputOf, stimuli = []) => {
  const peersOf = (id) => processIds('node', count).filter((other) => other !== id);
  return role(chart, {
    count,
    stimuli,
    input: ({ id, index }) => ({ term: 0, peers: peersOf(id), ...inputOf(index) }),
  });
};
const properties = ({ eventually }) => ({
  wins: eventually('a node wins', (view) => view.count('node', (one) => one.matches('leader')) > 0),
});

const timedNode = createMachine(
  {
    context: ({ input }) => input,
    initial: 'follower',
    on: { ask: { guard: isNewer, target: '.follower', actions: [adopt, answer('yes')] } },
    states: {
      follower: { after: { patience: 'candidate' } },
      candidate: {
        entry: [raiseTerm(1), askPeers('ask')],
        after: { patience: { target: 'candidate', reenter: true } },
        on: { yes: { guard: isCurrent, target: 'leader' } },
      },
      leader: {},
    },
  },
  { delays: { patience: ({ context }) => context.patience } },
);

/** With equal timeouts, each node can vote for itself in every term. */
export const splitVotes = defineProtocol({
  id: 'split-votes',
  parameters,
  roles: ({ fixed }) => ({
    node: nodes(timedNode, 3, (index) => ({ patience: 300 + (fixed ? 200 * index : 0) })),
  }),
  time: { timeouts: 'timed', tick: 100, delayMax: 1 },
  properties,
});

const rival = createMachine({
  context: ({ input }) => input,
  initial: 'follower',
  on: {
    ask: [
      { guard: isNewer, target: '.voter', actions: [adopt, answer('yes')] },
      { actions: answer('no') },
    ],
  },
  states: {
    follower: {
      after: {
        150: { guard: ({ context }) => context.insists || context.term === 0, target: 'candidate' },
      },
    },
    candidate: {
      entry: [raiseTerm(1), askPeers('ask')],
      on: {
        yes: { guard: isCurrent, target: 'leader' },
        no: { guard: isCurrent, target: 'follower' },
      },
    },
    voter: {},
    leader: {},
  },
});

/** Two candidates reject each other forever, but only if both time out first in every term. */
export const refusedVotes = defineProtocol({
  id: 'refused-votes',
  parameters,
  roles: ({ fixed }) => ({
    node: nodes(rival, 2, (index) => ({ insists: !fixed || index === 0 })),
  }),
  properties,
});

const collecting = (type, target) => ({
  entry: [assign({ count: 0 }), askPeers(type)],
  always: { guard: ({ context }) => context.count === 2, target },
  on: {
    [`${type}Ok`]: {
      guard: isCurrent,
      actions: assign({ count: ({ context }) => context.count + 1 }),
    },
    no: { guard: isCurrent, target: 'beaten' },
  },
});
const proposer = createMachine({
  context: ({ input }) => ({ ...input, peers: processIds('acceptor', 3), count: 0 }),
  initial: 'first',
  states: {
    first: collecting('prepare', 'second'),
    second: collecting('accept', 'leader'),
    beaten: {
      always: { guard: ({ context }) => context.insists, target: 'first', actions: raiseTerm(2) },
    },
    leader: {},
  },
});
const isStale = ({ context, event }) => event.term < context.term;
const granting = (type) => [
  { guard: isStale, actions: answer('no') },
  { actions: [adopt, answer(type)] },
];
const acceptor = createMachine({
  context: { term: 0 },
  on: { prepare: granting('prepareOk'), accept: granting('acceptOk') },
});

/** Two proposers of Paxos keep preempting each other. */
export const duelingProposers = defineProtocol({
  id: 'dueling-proposers',
  parameters,
  roles: ({ fixed }) => ({
    node: nodes(proposer, 2, (index) => ({ term: index + 1, insists: !fixed || index === 0 })),
    acceptor: role(acceptor, { count: 3 }),
  }),
  properties,
});

// In this Raft, a log lists the terms of its entries. A node and one peer are a majority.
const follow = assign((step) => (isNewer(step) ? { term: step.event.term, hasVoted: false } : {}));
const addEntry = assign({ log: ({ context }) => [...context.log, context.term] });
const vote = enqueueActions(({ context: { hasVoted, log }, event, enqueue }) => {
  if (hasVoted || (event.last - (log.at(-1) ?? 0) || event.length - log.length) < 0) return;
  enqueue.assign({ hasVoted: true });
  enqueue(answer('yes'));
});
const replicate = enqueueActions(({ context: { term, log, committed, sent }, enqueue }) => {
  for (const [peer, at] of Object.entries(sent))
    enqueue(
      send(peer, {
        type: 'append',
        term,
        committed,
        at,
        before: log[at - 1] ?? 0,
        entries: log.slice(at, at + 1),
      }),
    );
});
const store = enqueueActions(({ context: { term, log, committed }, event, enqueue }) => {
  const { at, before, entries } = event;
  if ((log[at - 1] ?? 0) !== before)
    return enqueue(reply({ type: 'gap', term, at: Math.min(at - 1, log.length) }));
  const end = at + entries.length;
  if (end > at && log[at] !== entries[0])
    enqueue.assign({ log: [...log.slice(0, at), ...entries] });
  enqueue.assign({ committed: Math.max(committed, Math.min(event.committed, end)) });
  return enqueue(reply({ type: 'stored', term, at: end }));
});
const notePeer = assign({
  sent: ({ context, event }) => ({ ...context.sent, [event.from]: event.at }),
});
const commit = assign(({ context: { fixed, log, term, committed }, event: { at } }) =>
  fixed && log[at - 1] !== term ? {} : { committed: Math.max(committed, at) },
);
const campaign = broadcast(
  ({ context }) => context.peers,
  ({ context: { term, log } }) => ({
    type: 'ask',
    term,
    length: log.length,
    last: log.at(-1) ?? 0,
  }),
);
const server = createMachine({
  context: ({ input }) => ({ ...input, hasVoted: false, log: [], committed: 0, sent: {} }),
  initial: 'follower',
  on: {
    ask: [
      { guard: isNewer, target: '.follower', actions: [follow, vote] },
      { guard: isCurrent, actions: vote },
    ],
    append: { guard: (step) => !isStale(step), target: '.follower', actions: [follow, store] },
  },
  states: {
    follower: { after: { 1400: 'candidate' } },
    candidate: {
      entry: [raiseTerm(1), assign({ hasVoted: true }), campaign],
      after: { 1400: { target: 'candidate', reenter: true } },
      on: { yes: { guard: isCurrent, target: 'leader' } },
    },
    leader: {
      entry: [
        assign({
          sent: ({ context }) =>
            Object.fromEntries(context.peers.map((peer) => [peer, context.log.length])),
        }),
        addEntry,
      ],
      exit: assign({ sent: () => ({}) }),
      on: {
        write: { actions: addEntry },
        stored: { guard: isCurrent, actions: [notePeer, commit] },
        gap: { guard: isCurrent, actions: notePeer },
      },
      initial: 'sending',
      states: {
        sending: { entry: replicate, after: { 100: { target: 'sending', reenter: true } } },
      },
    },
  },
});

/**
 * A leader commits an entry of an earlier term because a majority has it. This takes four
 * elections.
 */
export const oldTerm = defineProtocol({
  id: 'old-term',
  parameters,
  roles: (input) => ({ node: nodes(server, 3, () => input, ['write']) }),
  network: { order: 'fifo' },
  eventsMax: ({ fixed }) => (fixed ? 4 : undefined),
  properties: ({ invariant }) => ({
    complete: invariant('a leader has all entries of earlier commits', (view) => {
      const has = (own, { term, log, committed }) =>
        term > own.term || log.slice(0, committed).every((entry, at) => own.log[at] === entry);
      const all = view.all('node');
      return all.every(
        (one) => !one.matches('leader') || all.every((other) => has(one.context, other.context)),
      );
    }),
  }),
});
