// Three models with one global state, as a TLA+ user first writes them. Each has four functions:
//
// - `initialState()` returns the initial state.
// - `enabledEvents(state)` lists the events that can occur in a state.
// - `update(state, event)` returns the fields of the state that the event changes.
// - `isSafe(state)` is the invariant.
//
// Processes have the indexes 0 to 2. In an event, `i` is the process that acts and `j` is another
// one. The `.tla` files in this folder are the same models. This file imports nothing, so that the
// naive loop loads neither XState nor Faultline.

/** The models, by the name that `models.ts` uses. Each function takes the model's bounds. */
export const globalStateModels = { bakery, paxos, raft };

const ids = [0, 1, 2];
const pairs = [
  [0, 1],
  [0, 2],
  [1, 2],
];
const majorities = [...pairs, ids];
const otherIds = (i) => ids.filter((j) => j !== i);

/**
 * The bakery algorithm for three customers (Lamport, "A New Solution of Dijkstra's Concurrent
 * Programming Problem"). It has many small states and cheap steps. No ticket exceeds `ticketMax`.
 *
 * A customer's `max` is the highest ticket it has read. `todo` lists the customers it has yet to
 * read or wait for.
 */
function bakery({ ticketMax = 9 } = {}) {
  return {
    initialState: () => ({
      customers: ids.map(() => ({ at: 'idle', ticket: 0, max: 0, todo: [] })),
    }),
    enabledEvents: ({ customers }) => ids.flatMap((i) => customerEvents(customers, i, ticketMax)),
    update: ({ customers }, event) => ({
      customers: customers.with(event.i, updateCustomer(customers, event)),
    }),
    isSafe: ({ customers }) => customers.filter(({ at }) => at === 'served').length <= 1,
  };
}

function customerEvents(customers, i, ticketMax) {
  const { at, max, todo } = customers[i];
  switch (at) {
    case 'idle':
      return [{ type: 'enter', i }];
    case 'choosing':
      if (todo.length > 0) return todo.map((j) => ({ type: 'read', i, j }));
      // Any ticket above `max` is correct, so a customer may skip a number.
      return [0, 1].filter((gap) => max + gap < ticketMax).map((gap) => ({ type: 'draw', i, gap }));
    case 'waiting':
      if (todo.length === 0) return [{ type: 'serve', i }];
      return todo.filter((j) => mayPass(customers, i, j)).map((j) => ({ type: 'pass', i, j }));
    case 'served':
      return [{ type: 'leave', i }];
  }
}

/** Whether customer `i` goes before customer `j`. The lower index wins a tie. */
function mayPass(customers, i, j) {
  const { ticket } = customers[i];
  const other = customers[j];
  if (other.at === 'choosing') return false;
  return other.ticket === 0 || ticket < other.ticket || (ticket === other.ticket && i < j);
}

function updateCustomer(customers, { type, i, j, gap }) {
  const customer = customers[i];
  const { max, todo } = customer;
  switch (type) {
    case 'enter':
      return { ...customer, at: 'choosing', max: 0, todo: otherIds(i) };
    case 'read':
      return {
        ...customer,
        max: Math.max(max, customers[j].ticket),
        todo: todo.filter((id) => id !== j),
      };
    case 'draw':
      return { ...customer, at: 'waiting', ticket: max + 1 + gap, todo: otherIds(i) };
    case 'pass':
      return { ...customer, todo: todo.filter((id) => id !== j) };
    case 'serve':
      return { ...customer, at: 'served' };
    case 'leave':
      return { ...customer, at: 'idle', ticket: 0 };
  }
}

const ballots = [0, 1, 2];
const values = [1, 2];
const kinds = { prepare: 0, promise: 1, accept: 2, accepted: 3 };
/** Stands for no ballot, or for no acceptor. */
const none = -1;
const noValue = 0;

/**
 * Paxos with three acceptors, three ballots and two values (Lamport, "Paxos Made Simple"). Its
 * states are large, because `sent` keeps every message forever.
 */
function paxos() {
  return {
    initialState: () => ({
      acceptors: ids.map(() => ({ promised: none, voted: none, value: noValue })),
      sent: [],
    }),
    enabledEvents: ({ acceptors, sent }) => [
      ...proposerEvents(sent),
      ...acceptorEvents(acceptors, sent),
    ],
    update: updatePaxos,
    isSafe: ({ sent }) => !values.every((value) => isChosen(sent, value)),
  };
}

function proposerEvents(sent) {
  const events = [];
  for (const ballot of ballots) {
    events.push({ type: 'prepare', ballot });
    if (sent.some((message) => isMessage(message, kinds.accept, ballot))) continue;
    for (const value of values) {
      if (mayPropose(sent, ballot, value)) events.push({ type: 'propose', ballot, value });
    }
  }
  return events;
}

/** Whether a quorum has promised the ballot, and its latest vote, if any, was for the value. */
function mayPropose(sent, ballot, value) {
  return pairs.some((quorum) => {
    const promises = sent.filter(
      (message) => isMessage(message, kinds.promise, ballot) && quorum.includes(message.from),
    );
    if (promises.length < quorum.length) return false;
    const latest = Math.max(...promises.map(({ voted }) => voted));
    return (
      latest === none ||
      promises.some((promise) => promise.voted === latest && promise.value === value)
    );
  });
}

function acceptorEvents(acceptors, sent) {
  const events = [];
  for (const { kind, ballot, value } of sent) {
    for (const i of ids) {
      const { promised } = acceptors[i];
      if (kind === kinds.prepare && ballot > promised) events.push({ type: 'promise', i, ballot });
      if (kind === kinds.accept && ballot >= promised) {
        events.push({ type: 'vote', i, ballot, value });
      }
    }
  }
  return events;
}

function updatePaxos({ acceptors, sent }, { type, i, ballot, value }) {
  switch (type) {
    case 'prepare':
      return { sent: addMessage(sent, { kind: kinds.prepare, ballot }) };
    case 'propose':
      return { sent: addMessage(sent, { kind: kinds.accept, ballot, value }) };
    case 'promise': {
      const { voted, value: votedValue } = acceptors[i];
      return {
        acceptors: acceptors.with(i, { promised: ballot, voted, value: votedValue }),
        sent: addMessage(sent, { kind: kinds.promise, ballot, from: i, voted, value: votedValue }),
      };
    }
    case 'vote':
      return {
        acceptors: acceptors.with(i, { promised: ballot, voted: ballot, value }),
        sent: addMessage(sent, { kind: kinds.accepted, ballot, from: i, value }),
      };
  }
}

/** Keeps the list sorted and free of duplicates, so that equal sets of messages are equal lists. */
function addMessage(sent, { kind, ballot, from = none, voted = none, value = noValue }) {
  const added = { kind, ballot, from, voted, value };
  if (sent.some((message) => compareMessages(message, added) === 0)) return sent;
  return [...sent, added].sort(compareMessages);
}

function compareMessages(one, other) {
  return (
    one.kind - other.kind ||
    one.ballot - other.ballot ||
    one.from - other.from ||
    one.voted - other.voted ||
    one.value - other.value
  );
}

function isChosen(sent, value) {
  return ballots.some((ballot) => {
    const votes = sent.filter(
      (message) => isMessage(message, kinds.accepted, ballot) && message.value === value,
    );
    return votes.length >= 2;
  });
}

function isMessage(message, kind, ballot) {
  return message.kind === kind && message.ballot === ballot;
}

const termMax = 4;
const entriesMax = 3;

/**
 * Raft with three servers, in which an election is one step (Ongaro and Ousterhout, "In Search of
 * an Understandable Consensus Algorithm"). The invariant is Leader Completeness, from figure 3.
 *
 * A log lists the terms of its entries. Copying a log shares the array, so one object can occur
 * several times in a state.
 */
function raft() {
  return {
    initialState: () => ({
      servers: ids.map(() => ({ term: 0, leads: false, log: [] })),
      committed: [],
    }),
    enabledEvents: ({ servers }) =>
      ids.flatMap((i) => [...electionEvents(servers, i), ...leaderEvents(servers, i)]),
    update: updateRaft,
    isSafe: ({ servers, committed }) =>
      servers.every(
        ({ term, leads, log }) => !leads || term < lastTerm(committed) || isPrefix(committed, log),
      ),
  };
}

function electionEvents(servers, i) {
  const candidate = servers[i];
  if (candidate.term >= termMax) return [];
  return majorities
    .filter((quorum) => quorum.includes(i) && quorum.every((j) => mayVote(servers[j], candidate)))
    .map((quorum) => ({ type: 'elect', i, quorum }));
}

/** Whether the candidate's term and log are at least as recent as the voter's. */
function mayVote(voter, { term, log }) {
  const lead = lastTerm(log) - lastTerm(voter.log) || log.length - voter.log.length;
  return voter.term <= term && lead >= 0;
}

function leaderEvents(servers, i) {
  const { term, leads, log } = servers[i];
  if (!leads) return [];
  const followers = otherIds(i).filter((j) => servers[j].term <= term);
  const replicas = servers.filter((server) => server.term === term && isPrefix(log, server.log));
  return [
    ...(log.length < entriesMax ? [{ type: 'append', i }] : []),
    ...followers.map((j) => ({ type: 'copy', i, j })),
    ...(lastTerm(log) === term && replicas.length >= 2 ? [{ type: 'commit', i }] : []),
  ];
}

function updateRaft({ servers, committed }, { type, i, j, quorum }) {
  const { term, leads, log } = servers[i];
  switch (type) {
    case 'elect':
      return {
        servers: servers.map((server, id) =>
          quorum.includes(id) ? { term: term + 1, leads: id === i, log: server.log } : server,
        ),
      };
    case 'append':
      return { servers: servers.with(i, { term, leads, log: [...log, term] }) };
    case 'copy':
      return { servers: servers.with(j, { term, leads: false, log }) };
    case 'commit':
      return { committed: isPrefix(log, committed) ? committed : log };
  }
}

function lastTerm(log) {
  return log.at(-1) ?? 0;
}

function isPrefix(prefix, log) {
  return prefix.every((term, index) => term === log[index]);
}
