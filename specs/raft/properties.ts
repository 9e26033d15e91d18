import { pairwise, propertiesFor, type Received } from 'faultline';
import type { roles } from './model.ts';
import { startsWith, type Applied, type Elected, type Log } from './state.ts';

// The five guarantees of figure 3. OO is Ongaro & Ousterhout 2014.

const { invariant, stepInvariant } = propertiesFor<typeof roles>();

/** Two guarantees are about the present logs. */
export const properties = {
  leaderAppendOnly: stepInvariant(
    'a leader never overwrites or deletes entries of its log',
    (before, after) => {
      const later = after.all('server');
      return before.all('server').every((server, index) => {
        const next = later[index];
        const leads = server.matches('leader') && next?.matches('leader') === true;
        return !leads || startsWith(next.context.log, server.context.log);
      });
    },
    { harm: 'a leader rewrites its log', source: 'OO fig. 3; §5.3' },
  ),

  logMatching: invariant(
    'two logs that have an entry with the same index and term are identical up to that entry',
    (view) => {
      const logs = view.all('server').map(({ context }) => context.log);
      return logs.every((log, at) => logs.slice(at + 1).every((other) => doMatch(log, other)));
    },
    { harm: 'matching logs differ', source: 'OO fig. 3; §5.3' },
  ),
};

/**
 * Three guarantees are about the whole history. Each compares any two observations of a run: a
 * server observes `elected` when it wins an election, and `applied` when it applies entries.
 */
export const monitors = {
  electionSafety: pairwise(
    'at most one leader is elected in a term',
    'elected',
    (one: Received<Elected>, other) => one.term !== other.term || one.from === other.from,
    { harm: 'two leaders share a term', source: 'OO fig. 3; §5.2' },
  ),

  leaderCompleteness: pairwise(
    'entries that are committed in a term are in the logs of the leaders of all later terms',
    ['applied', 'elected'],
    (applied: Applied, elected: Elected) =>
      elected.term <= applied.term || startsWith(elected.log, applied.entries),
    { harm: 'a leader lacks a committed entry', source: 'OO fig. 3; §5.4' },
  ),

  stateMachineSafety: pairwise(
    'no two servers apply different entries at an index',
    'applied',
    (one: Applied, other) =>
      startsWith(one.entries, other.entries) || startsWith(other.entries, one.entries),
    { harm: 'servers apply different entries', source: 'OO fig. 3; §5.4.3' },
  ),
};

/** Whether two logs are identical up to the last entry that has the same index and term in both. */
function doMatch(log: Log, other: Log): boolean {
  const last = log.map(({ term }, at) => other[at]?.term === term).lastIndexOf(true);
  return startsWith(other, log.slice(0, last + 1));
}
