/**
 * The policy of the symbolic search, which stores sets of states as decision diagrams. See ADR 22.
 */
import type { Model } from '../../../protocol/model.ts';
import { isLiveness } from '../../../protocol/property.ts';
import type { EarlyTrace } from '../../../searches/sliced-search.ts';
import { SymbolicSearch } from '../../../searches/symbolic/adapter.ts';
import { withAids } from '../../aids.ts';
import { ofKind } from '../../ledger.ts';
import { hasUnboundedCopies } from '../estimates.ts';
import { exceedsCallersWork } from '../giving-up.ts';
import { helperPolicy } from '../provers.ts';
import {
  entriesOfSearches,
  shares,
  type ScheduledSearch,
  type SearchPolicy,
} from '../search-policy.ts';
import type { Variant } from '../variant.ts';
import { plainPolicy } from './plain.ts';

const asHelper = helperPolicy({
  name: 'symbolic',
  stores: 'sets of states',
  proves: 'all states',
  decides: () => true,
  allowsAging: false,
  // The symbolic search needs several processes, because decision diagrams gain from their
  // independence. It decides nothing before it has all states, so it doesn't start with `statesMax`
  // or with unbounded messages.
  isDue: (variant) =>
    variant.model.processes.length > 1 &&
    variant.options.statesMax === undefined &&
    !hasBudgetedLiveness(variant.model) &&
    !variant.first!.knows('unbounded messages'),
  isFutile: ({ variant }) => hasUnboundedCopies(variant),
  start: (variant) => {
    const { model, options } = variant;
    // The slices of the symbolic search must not depend on the clock, so its `isPauseDue` always
    // returns false. The function is still passed, because its presence tells the search to end at
    // once after an interruption.
    const isPauseDue = options.isPauseDue && (() => false);
    const aided = withAids({ ...options, isPauseDue });
    return new SymbolicSearch(model, aided, { explicitStatesMax: 0 }, () => shortestIn(variant));
  },
});

/**
 * The symbolic search joins a plain search that needs help. Once no verdict needs it, it may go on
 * to count the states. `helperPolicy` in `provers.ts` adds the conditions that all helpers share:
 * for example, no prover of all states starts if a process's data keeps growing.
 */
export const symbolicPolicy: SearchPolicy = {
  ...asHelper,
  share: (search) => (asHelper.ends(search) ? shares.background : asHelper.share(search)),
  ends: (search) => asHelper.ends(search) && !isCountUseful(search),
};

/**
 * The symbolic search in place of the plain search, as the option `symbolic` asks. No other search
 * joins it.
 */
export const symbolicAlonePolicy: SearchPolicy = {
  ...plainPolicy,
  name: 'symbolic',
  nameOn: undefined,
  runsAlone: true,
  start: (variant) =>
    hasBudgetedLiveness(variant.model)
      ? plainPolicy.start(variant)
      : new SymbolicSearch(variant.model, withAids(variant.options)),
};

/**
 * Whether a model has both budgets and a liveness property. The symbolic search can't decide such a
 * property, because it misses the cycles that pass through a step with a budget.
 */
function hasBudgetedLiveness({ budgets, properties }: Model): boolean {
  return budgets !== undefined && Object.values(properties).some(isLiveness);
}

/**
 * Whether the symbolic search should go on to count the states, because the caller waits for the
 * plain search. That number shows whether the plain search can fit all states into memory.
 */
function isCountUseful({ variant }: ScheduledSearch): boolean {
  const isPlainAwaited = variant.first!.state === 'running' && variant.wantsPlainResult;
  return isPlainAwaited && !hasUnboundedCopies(variant) && !exceedsCallersWork(variant);
}

/**
 * The shortest traces that the searches of a variant have found. The symbolic search needn't look
 * for these again.
 */
function shortestIn({ searches }: Variant): readonly EarlyTrace[] {
  return ofKind(entriesOfSearches(searches), 'run').flatMap(({ property, trace, isShortest }) =>
    trace && isShortest ? { name: property, trace, isShortest } : [],
  );
}
