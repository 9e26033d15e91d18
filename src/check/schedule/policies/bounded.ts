/**
 * The policy of the bounded search, which limits the copies of each message. If messages pile up,
 * it decides the properties that covering can't: deadlocks, liveness and traps.
 */
import { isCoverable } from '../../../engine/system/unbounded-messages.ts';
import type { Property } from '../../../protocol/property.ts';
import { whyNotCovering } from '../../../searches/covering/adapter.ts';
import { BoundedSearch } from '../../../searches/covering/bounded.ts';
import { askingOnly } from '../../../searches/sliced-search.ts';
import { hasUnboundedCopies } from '../estimates.ts';
import { helperPolicy, optionsWithInference } from '../provers.ts';
import type { Variant } from '../variant.ts';
import { workLimits } from '../work-limits.ts';

/**
 * The bounded search joins a plain search with ever more messages in flight, if a property is open
 * that covering can't decide. It first waits a while for covering to decide the safety properties.
 * `helperPolicy` in `provers.ts` adds the conditions that all helpers share. Unlike the helpers
 * that try to visit all states, this search also starts if a process's data keeps growing.
 */
export const boundedPolicy = helperPolicy({
  name: 'bounded',
  stores: 'any number of copies',
  proves: 'within a bound',
  decides: isBeyondCovering,
  allowsAging: true,
  dropsObsolete: true,
  isDue: (variant) =>
    hasUnboundedCopies(variant) &&
    !waitsForCovering(variant) &&
    variant.hasOpen(isBeyondCovering) &&
    whyNotCovering(variant.model, variant.options) === undefined,
  start: (variant) => {
    const { model, ledger } = variant;
    const names = variant.open.filter((name) => isBeyondCovering(model.properties[name]!));
    const covered = variant.outcomes.find(({ covering }) => covering);
    const options = { ...optionsWithInference(variant), covered };
    return new BoundedSearch(askingOnly(model, names), options, ledger.settings.scale);
  },
});

function isBeyondCovering(property: Property): boolean {
  return !isCoverable(property);
}

/**
 * Whether the bounded search, which limits the copies of each message, should wait for the covering
 * search, which allows any number. It waits while the covering search works on a safety property
 * and hasn't taken long. Only by comparing local states with a complete covering search can it tell
 * that more copies may show a bug. This rule changes the schedule in
 * `model-tests/searches/covering/covering.long.test.ts`.
 */
function waitsForCovering(variant: Variant): boolean {
  const isCovering = variant.running.some(({ policy }) => policy.stores === 'any number of copies');
  return isCovering && variant.work < workLimits.long && variant.hasOpen(isCoverable);
}
