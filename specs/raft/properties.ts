import { propertiesFor } from '#faultline';
import type { roles } from './spec.ts';
import { startsWith, type Log } from './state.ts';

const { invariant, stepInvariant } = propertiesFor<typeof roles>();

/**
 * The two guarantees of figure 3 that are about the present logs. `monitors.ts` has the three that are about the whole
 * history.
 *
 * OO is Ongaro & Ousterhout 2014.
 */
export const logProperties = {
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

/** Whether two logs are identical up to the last entry that has the same index and term in both. */
function doMatch(log: Log, other: Log): boolean {
  const last = log.findLastIndex(({ term }, at) => other[at]?.term === term);
  return startsWith(other, log.slice(0, last + 1));
}
