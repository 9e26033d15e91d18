import { model } from '../model.ts';
import type { View } from '../parameters.ts';
import * as leases from './leases.ts';
import { membershipsOf } from './members.ts';
import * as preVote from './pre-vote.ts';
import * as reads from './reads.ts';
import { noop, type FullLog } from './state.ts';
import * as transfer from './transfer.ts';

/** The bounds of `model.ts` for a server with extensions, and the bounds of the extensions. */
export function isWithinBounds(view: View): boolean {
  return (
    (view.parameters.paper ? model.constraint?.(view) === true : isWithinCoreBounds(view)) &&
    reads.isWithinBounds(view) &&
    leases.isWithinBounds(view) &&
    transfer.isWithinBounds(view) &&
    preVote.isWithinBounds(view)
  );
}

function isWithinCoreBounds(view: View): boolean {
  const given = view.parameters;
  const servers = view.all('server');
  return (
    servers.every(({ context }) => context.currentTerm <= given.terms) &&
    (given.timed || skipsNoTerm(view)) &&
    // A log exceeds the bound only when a leader appends an entry requested by a client.
    servers.every(
      (server) => !server.matches('leader') || requestsIn(server.context.log) <= given.entries,
    ) &&
    (given.timed ||
      servers.every(
        ({ id, context }, index) => context.votedFor !== id || index < given.candidates,
      ))
  );
}

/**
 * A server that starts elections again and again without being heard skips terms. These terms are
 * not explored, because nothing happens in them.
 */
function skipsNoTerm(view: View): boolean {
  const [newest = 0, second = newest] = view
    .all('server')
    .map(({ context }) => context.currentTerm)
    .sort((a, b) => b - a);
  return second >= newest - 1;
}

/**
 * The number of entries that clients asked for: all except no-ops and those that complete a joint
 * membership.
 */
function requestsIn(log: FullLog): number {
  const unasked = log.filter((entry, at) => {
    const before = membershipsOf({ log: log.slice(0, at), members: [] });
    return entry.command === noop || (before.length > 1 && entry.members !== undefined);
  });
  return log.length - unasked.length;
}
