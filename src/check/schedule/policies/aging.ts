/**
 * The policy of aging: the plain search on a variant in which the clock stands still and stored
 * times move into the past. If that search finishes, it has covered all time on its grid. See
 * ADR 26.
 */
import { agesForThresholds, firstAgedModel } from '../../../searches/aging/adapter.ts';
import type { CheckLedger } from '../check-ledger.ts';
import { furtherVariant } from '../create-variants.ts';
import { hasHadItsWork, hasTooManyTicks, mayGiveUpEarly } from '../giving-up.ts';
import { growthIn } from '../infinite-models.ts';
import type { SearchPolicy } from '../search-policy.ts';
import type { Variant } from '../variant.ts';
import { workLimits } from '../work-limits.ts';
import { plainPolicy } from './plain.ts';

/**
 * The aging search, which covers all time by merging old timestamps, starts as soon as the code
 * reads the clock. It is a plain breadth-first search, so the plain search's rules decide its share
 * of the work and its end.
 */
export const agingPolicy: SearchPolicy = {
  ...plainPolicy,
  dueOn: (ledger) => (ledger.readsClock ? [agedVariant(ledger)] : []),
  givesUpOn: (variant) => hasHadItsWork(variant, workMaxOfAging),
};

/**
 * The variant on which aging should run now. A new variant replaces the last one if the zone search
 * has seen the code compare times with a duration that aging hasn't tested.
 */
function agedVariant(ledger: CheckLedger): Variant {
  const { model } = ledger;
  const aged = ledger.last('aging');
  if (aged === undefined)
    return furtherVariant(ledger, 'aging', firstAgedModel(model, ledger.options.sampledAfterMs));
  if ((aged.whyUnsearchable ?? ledger.stop) !== undefined || ledger.isFinal) return aged;
  // While a search such as zones gets nearly all the work, the variant isn't replaced: zones may
  // still find more durations, or prove the model. This rule changes the schedule of
  // `check specs/examples/leader-election.ts`.
  if (ledger.hasLeader) return aged;
  const durationsMs = ledger.fact('comparisons')?.durationsMs ?? [];
  const ages = agesForThresholds(aged.model.clocks!.ages!, durationsMs);
  return ages ? furtherVariant(ledger, 'aging', { ...model, clocks: { ages } }, aged) : aged;
}

/** The work after which the searches with aging give up. */
function workMaxOfAging(variant: Variant): number {
  const { ledger, running } = variant;
  const { agesFirst, search, eventsMax } = ledger.options;
  const growth = growthIn(variant);
  // If something keeps growing, the aging search can't finish, so it only gets the minimum of work
  // before it gives up. The exception is if only messages grow, and another search that may cope
  // with them has joined.
  if (growth && (!growth.isOfMessages || running.length === 1)) return 0;
  // If the user of `faultline check` has set `--search plain` or `--events-max`, aging never gives
  // up on a model that may be finite.
  if (agesFirst && (search === 'breadth-first' || eventsMax !== undefined)) return Infinity;
  // If a delay has so many ticks that aging would have millions of states, aging gives up early.
  // This rule changes the schedule of
  // `check model-tests/designs/durations/tikv-lease-ticks.js --fixed`.
  if (hasTooManyTicks(ledger) && mayGiveUpEarly(variant)) return workLimits.clocks.unlikely;
  return workLimits.clocks.likely;
}
