/**
 * The policy of random walks up to a horizon that outlasts the model's longest delay, such as a
 * lease of 45 s. That horizon is too long for a complete search, and a search up to the shorter
 * default horizon never sees what happens after the delay.
 */
import { horizonFor } from '../../../engine/system/time/horizon.ts';
import { horizonMax } from '../../../protocol/faults.ts';
import { furtherVariant } from '../create-variants.ts';
import { triesBudgets } from '../infinite-models.ts';
import { shares, type SearchPolicy } from '../search-policy.ts';
import { workLimits } from '../work-limits.ts';
import { walksPolicy } from './walks.ts';

/**
 * Long walks start once: when a delay is known to outlast the horizon that Faultline has chosen,
 * and no search, such as zones, is getting nearly all the work.
 */
export const longWalksPolicy: SearchPolicy = {
  ...walksPolicy,
  dueOn: (ledger, earlier) => {
    const { model, reached, options, primary } = ledger;
    if (earlier.length > 0 || !ledger.outlastsHorizon || ledger.isFinal) return [];
    // A mutant gets no long walks, because it is only compared with the original protocol within
    // the same limits.
    if (options.mutant !== undefined) return [];
    if (primary.first === undefined || !primary.allowsHelpers || ledger.hasLeader) return [];
    const horizon = Math.min(Math.ceil(horizonFor(model, reached.longestWait!.ticks)), horizonMax);
    return [furtherVariant(ledger, 'sampled', { ...model, time: { ...model.time, horizon } })];
  },
  share: ({ variant }) => {
    // While the checks with budgets are at work, the walks run in the background, because those
    // checks may cover all time.
    if (triesBudgets(variant.ledger)) return shares.background;
    return shares.full;
  },
  ends: ({ variant, status, work }) => {
    const { ledger } = variant;
    if (ledger.isFinal || variant.isOver) return true;
    if (status.hasFinding === true || triesBudgets(ledger)) return false;
    return work >= workLimits.walks[ledger.isCoveredInBudgets ? 'beyondBudgets' : 'beyondHorizon'];
  },
};
