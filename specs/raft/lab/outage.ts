import type { ViewOf } from '#faultline';
import { missingMajority } from '../../consensus/lab/outage.ts';
import type { roles } from '../spec.ts';

/** Without a majority of the members, no leader is elected and no entry is committed. */
export function outage(view: ViewOf<typeof roles>): string | undefined {
  const servers = view.all('server');
  // After a change of the membership, servers can disagree on what a majority is.
  if (servers.some(({ context }) => context.log.some(({ members }) => members))) return undefined;
  const voters = servers.slice(0, view.parameters.members || servers.length);
  return missingMajority(view, { purpose: 'election', voters, noun: 'servers' });
}
