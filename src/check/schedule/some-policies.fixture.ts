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
 * The policies of only the named searches, for a test. If the plain search isn't named, it is still
 * included, but lets the others decide whatever they can.
 */
export function only(
  names: readonly SearchPolicy['name'][],
): Pick<SchedulerSettings, 'policies' | 'first'> {
  return {
    policies: () => portablePolicies.filter(({ name }) => name === 'plain' || names.includes(name)),
    first: names.includes('plain') ? undefined : patientPlain,
  };
}
