import { plainPolicy } from './policies/plain.ts';
import { portablePolicies } from './portable-policies.ts';
import type { SchedulerSettings } from './scheduler-settings.ts';
import { mayProve, shares, type SearchPolicy } from './search-policy.ts';

/** A plain search that pauses while any other search may prove something. */
const patientPlain: SearchPolicy = {
  ...plainPolicy,
  share: (search) => {
    const hasRival = search.variant.searches.some((one) => one !== search && mayProve(one));
    return hasRival ? shares.paused : plainPolicy.share(search);
  },
};

/**
 * Only some rows of the table of searches. Unless the plain search is among them, it lets the
 * others decide whatever they can.
 */
export function only(
  names: readonly SearchPolicy['name'][],
): Pick<SchedulerSettings, 'policies' | 'first'> {
  return {
    policies: () => portablePolicies.filter(({ name }) => name === 'plain' || names.includes(name)),
    first: names.includes('plain') ? undefined : patientPlain,
  };
}
