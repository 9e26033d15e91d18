import { defineProtocol, role } from 'faultline';
import { assign, createMachine } from 'xstate';

// The Raft with one global state of docs/reference/other-tools.md, with its bug, and a naive search that calls the same functions.

const ids = [0, 1, 2, 3];
const subsets = ids.reduce((sets, id) => [...sets, ...sets.map((set) => [...set, id])], [[]]);
const lastTerm = (log) => log.at(-1)?.term ?? 0;
const isPrefix = (log, other) => log.every(({ term }, at) => term === other[at]?.term);

const start = () => ({
  servers: ids.map(() => ({ term: 0, leads: false, log: [] })),
  committed: [],
});

function choicesOfServer(servers, i) {
  const { term, leads, log } = servers[i];
  const members = ids.filter((j) => log.every(({ removed }) => removed !== j));
  const quorums = (agrees) => {
    const able = members.filter((j) => agrees(servers[j]));
    return subsets.filter(
      (set) => 2 * set.length > members.length && set.every((j) => able.includes(j)),
    );
  };
  const mayVote = (voter) =>
    voter.term <= term &&
    (lastTerm(log) - lastTerm(voter.log) || log.length - voter.log.length) >= 0;
  const hasLog = (server) => server.term === term && isPrefix(log, server.log);
  const others = ids.filter((j) => j !== i);
  return [
    ...(term < 3 ? quorums(mayVote) : [])
      .filter((set) => set.includes(i))
      .map((quorum) => ({ type: 'elect', i, quorum })),
    ...(leads && members.length === ids.length ? others : []).map((j) => ({
      type: 'remove',
      i,
      j,
    })),
    ...others
      .filter((j) => servers[j].term < term + Number(leads))
      .map((j) => ({ type: 'copy', i, j })),
    ...(leads && lastTerm(log) === term && quorums(hasLog).length > 0
      ? [{ type: 'commit', i }]
      : []),
  ];
}

const choices = ({ servers }) => ids.flatMap((i) => choicesOfServer(servers, i));

function after({ servers, committed }, { type, i, j, quorum }) {
  const { term, leads, log } = servers[i];
  switch (type) {
    case 'commit':
      return isPrefix(log, committed) ? {} : { committed: log };
    case 'remove':
      return { servers: servers.with(i, { term, leads, log: [...log, { term, removed: j }] }) };
    case 'copy':
      return {
        servers: servers.with(j, { term, leads: false, log: leads ? log : servers[j].log }),
      };
    default:
      return {
        servers: servers.map((server, id) =>
          quorum.includes(id) ? { term: term + 1, leads: id === i, log: server.log } : server,
        ),
      };
  }
}

const isComplete = ({ servers, committed }) =>
  servers.every(
    ({ term, leads, log }) => !leads || term < lastTerm(committed) || isPrefix(committed, log),
  );

const world = createMachine({
  context: start,
  on: { '*': { actions: assign(({ context, event }) => after(context, event)) } },
});

/** The model, whose stimuli depend on its state. */
export const globalRaft = defineProtocol({
  id: 'global-raft',
  roles: () => ({ world: role(world, { stimuli: ({ context }) => choices(context) }) }),
  properties: ({ invariant }) => ({
    complete: invariant('a leader has all entries that were committed before its term', (view) =>
      isComplete(view.process('world').context),
    ),
  }),
});

/** Searches up to the bug without XState, and keeps the states as JSON. */
export function searchNaively() {
  const queue = [start()];
  const seen = new Set([JSON.stringify(queue[0])]);
  let generatedStates = 1;
  for (const state of queue) {
    for (const choice of choices(state)) {
      const next = { ...state, ...after(state, choice) };
      generatedStates += 1;
      if (seen.size === seen.add(JSON.stringify(next)).size) continue;
      if (!isComplete(next)) return { distinctStates: seen.size, generatedStates, localSteps: 0 };
      queue.push(next);
    }
  }
  throw new Error('The naive search has missed the bug.');
}
