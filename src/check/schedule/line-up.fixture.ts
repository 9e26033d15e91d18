import { claims, mayProve, type Attempt } from './accounts.ts';
import { portableAttempts } from './attempts.ts';
import { plainAttempt } from './plain.ts';
import type { SchedulerSettings } from './schedule.ts';

/** A plain search that rests while any other search may prove something. */
const patientPlain: Attempt = {
  ...plainAttempt,
  claim: (own) => {
    const claim = plainAttempt.claim(own);
    const hasRival = own.variant.accounts.some((one) => one !== own && mayProve(one));
    return claim && hasRival ? claims.resting : claim;
  },
};

/** Only some rows of the table of attempts. Unless the plain search is among them, it lets the others decide whatever they can. */
export function only(
  names: readonly Attempt['name'][],
): Pick<SchedulerSettings, 'attempts' | 'first'> {
  return {
    attempts: () => portableAttempts.filter(({ name }) => name === 'plain' || names.includes(name)),
    first: names.includes('plain') ? undefined : patientPlain,
  };
}
