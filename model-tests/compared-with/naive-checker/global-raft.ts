import { boolean, defineProtocol, role } from '#faultline';
import { assign, setup } from 'xstate';

type Log = { term: number; removed: number }[];
type Server = { term: number; leads: boolean; log: Log };
type World = { fixed: boolean; servers: Server[]; committed: Log };
type Choice =
  | { type: 'elect'; i: number; quorum: number[] }
  | { type: 'remove' | 'copy'; i: number; j: number }
  | { type: 'commit'; i: number };

const ids = [0, 1, 2, 3];
const subsets = ids.reduce<number[][]>(
  (sets, id) => [...sets, ...sets.map((set) => [...set, id])],
  [[]],
);
const lastTerm = (log: Log) => log.at(-1)?.term ?? 0;
const isPrefix = (log: Log, other: Log) => log.every(({ term }, at) => term === other[at]?.term);

function choices({ fixed, servers, committed }: World, i: number): Choice[] {
  const { term, leads, log } = servers[i]!;
  const members = ids.filter((j) => log.every(({ removed }) => removed !== j));
  const quorums = (
    agrees: (server: Server) => boolean,
    able = members.filter((j) => agrees(servers[j]!)),
  ) =>
    subsets.filter((set) => 2 * set.length > members.length && set.every((j) => able.includes(j)));
  const mayVote = (voter: Server) =>
    voter.term <= term &&
    (lastTerm(log) - lastTerm(voter.log) || log.length - voter.log.length) >= 0;
  const hasLog = (server: Server) => server.term === term && isPrefix(log, server.log);
  const mayRemove =
    leads && members.length === ids.length && (!fixed || lastTerm(committed) === term);
  const others = ids.filter((j) => j !== i);
  return [
    ...(term < 3 ? quorums(mayVote) : [])
      .filter((set) => set.includes(i))
      .map((quorum): Choice => ({ type: 'elect', i, quorum })),
    ...(mayRemove ? others : []).map((j): Choice => ({ type: 'remove', i, j })),
    ...others
      .filter((j) => servers[j]!.term < term + Number(leads))
      .map((j): Choice => ({ type: 'copy', i, j })),
    ...(leads && lastTerm(log) === term && quorums(hasLog).length > 0
      ? [{ type: 'commit' as const, i }]
      : []),
  ];
}

function after({ fixed, servers, committed }: World, choice: Choice): Partial<World> {
  const { term, leads, log } = servers[choice.i]!;
  if (choice.type === 'commit') return isPrefix(log, committed) ? {} : { committed: log };
  if (choice.type === 'remove')
    return {
      servers: servers.with(choice.i, { term, leads, log: [...log, { term, removed: choice.j }] }),
    };
  if (choice.type !== 'elect')
    return {
      servers: servers.with(choice.j, {
        term,
        leads: false,
        log: leads ? log : servers[choice.j]!.log,
      }),
    };
  const voted = servers.map((server, j) =>
    choice.quorum.includes(j) ? { term: term + 1, leads: false, log: server.log } : server,
  );
  return {
    servers: voted.with(choice.i, {
      term: term + 1,
      leads: true,
      log: fixed ? [...log, { term: term + 1, removed: -1 }] : log,
    }),
  };
}

const world = setup({
  types: { input: {} as { fixed: boolean }, context: {} as World, events: {} as Choice },
}).createMachine({
  context: ({ input }) => ({
    ...input,
    servers: ids.map(() => ({ term: 0, leads: false, log: [] })),
    committed: [],
  }),
  on: { '*': { actions: assign(({ context, event }) => after(context, event)) } },
});

/**
 * Raft with one global state. Unless `fixed`, a leader may remove a server before it has committed
 * in its term.
 */
export const globalRaft = defineProtocol({
  id: 'raft',
  parameters: { fixed: boolean({ default: false }) },
  roles: ({ fixed }) => ({
    world: role(world, {
      input: { fixed },
      stimuli: ({ context }) => ids.flatMap((i) => choices(context, i)),
    }),
  }),
  properties: ({ invariant }) => ({
    complete: invariant('a leader has all entries that were committed before its term', (view) => {
      const { servers, committed } = view.process('world').context;
      return servers.every(
        ({ term, leads, log }) => !leads || term < lastTerm(committed) || isPrefix(committed, log),
      );
    }),
  }),
});
