import { propertiesFor, type Protocol, type ViewOf } from '#faultline';
import { raft, type roles } from '../../specs/raft/spec.ts';
import { isLog } from '../../specs/raft/extensions/state.ts';
import { replicatedGroup } from '../../specs/replicated-group/spec.ts';
import { groupState } from '../../specs/replicated-group/logs.ts';

type View = ViewOf<typeof roles>;

const { refines } = propertiesFor<typeof roles>();

/**
 * Raft, with the refinement of a replicated group as its only property. The log of the group is the
 * longest one applied by any server. Its leader is the server elected in the newest term, as long
 * as it leads.
 */
export const raftGroup: Protocol = {
  ...raft,
  properties: {
    refinesReplicatedGroup: refines(
      'it implements a replicated group',
      replicatedGroup,
      (view) => groupState(commandsOf(appliedIn(view)), leaderLogIn(view)),
      // Steps that leave the bounds are checked as well, and may make a log longer by one.
      { parameters: ({ entries, servers }) => ({ entries: entries + 1, values: servers }) },
    ),
  },
  mutations: Object.fromEntries(
    Object.entries(raft.mutations).map(([name, mutation]) => [
      name,
      { ...mutation, violates: 'refinesReplicatedGroup' },
    ]),
  ),
};

function appliedIn(view: View): unknown {
  const { applied } = view.monitor('stateMachineSafety').context;
  return applied;
}

function leaderLogIn(view: View): readonly string[] | undefined {
  const { elected } = view.monitor('leaderCompleteness').context;
  const newest = Math.max(...keysOf(elected).map(Number));
  const leader = view
    .all('server')
    .find((server) => server.matches('leader') && server.context.currentTerm === newest);
  return leader && commandsOf(leader.context.log);
}

function keysOf(value: unknown): readonly string[] {
  return typeof value === 'object' && value !== null ? Object.keys(value) : [];
}

function commandsOf(log: unknown): readonly string[] {
  return isLog(log) ? log.map(({ command }) => command) : [];
}
