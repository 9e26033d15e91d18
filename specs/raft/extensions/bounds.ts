import type { ViewOf } from '#faultline';
import { readsMax } from '../parameters.ts';
import type { roles } from '../spec.ts';
import { membershipsOf } from './members.ts';
import { noop, type FullLog } from './state.ts';

/**
 * The bounds of the exploration, because terms and logs can grow forever.
 *
 * A server that starts elections again and again without being heard skips terms. These terms are not explored, because
 * nothing happens in them.
 */
export function isWithinBounds(view: ViewOf<typeof roles>): boolean {
  const { terms, entries, candidates, prevote, reads, timed } = view.parameters;
  const servers = view.all('server');
  const [newest = 0, second = newest] = servers
    .map(({ context }) => context.currentTerm)
    .sort((a, b) => b - a);
  return (
    newest <= terms &&
    (timed || second >= newest - 1) &&
    // A log exceeds the bound only when a leader appends an entry requested by a client.
    servers.every(
      (server) => !server.matches('leader') || requestsIn(server.context.log) <= entries,
    ) &&
    // The same bound applies to reads.
    servers.every(({ context }) => context.round <= readsMax(view.parameters)) &&
    (timed || servers.slice(candidates).every(({ id, context }) => context.votedFor !== id)) &&
    // Only a leader of a later term can break a lease. With `reads`, the last leader reads, too.
    servers.every(
      ({ context }) =>
        reads > 0 || context.lease !== 'running' || context.currentTerm < Math.max(terms, 2),
    ) &&
    // A transfer leads to the next term.
    servers.every(({ context }) => !context.transfer || context.currentTerm < terms) &&
    (!prevote || timed || arePreVotesNeeded(view, newest))
  );
}

/** The number of entries that clients asked for: all except no-ops and those that complete a joint membership. */
function requestsIn(log: FullLog): number {
  const unasked = log.filter((entry, at) => {
    const before = membershipsOf({ log: log.slice(0, at), members: [] });
    return entry.command === noop || (before.length > 1 && entry.members !== undefined);
  });
  return log.length - unasked.length;
}

/**
 * A server needs no pre-votes for a term that isn't explored, and they matter only to servers that start elections.
 * Messages are checked only if there are pre-votes. Otherwise, the result can be reused for all states with the same
 * servers.
 */
function arePreVotesNeeded(view: ViewOf<typeof roles>, newest: number): boolean {
  const { terms, candidates } = view.parameters;
  const servers = view.all('server');
  // The option adds the state `preCandidate` to the three states of figure 2.
  const isPreCandidate = (server: (typeof servers)[number]) =>
    server.alive &&
    !(['follower', 'candidate', 'leader'] as const).some((state) => server.matches(state));
  return (
    (newest < terms ||
      servers.every((server) => server.context.currentTerm < terms || !isPreCandidate(server))) &&
    view
      .inFlight('preVoted')
      .every(({ to }) => servers.slice(0, candidates).some(({ id }) => id === to))
  );
}
