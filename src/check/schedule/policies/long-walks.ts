/**
 * The policy of random walks up to a horizon that outlasts the longest wait. That horizon is too long for a complete
 * search, and the default horizon never sees what happens after the wait.
 */
import { horizonFor } from '../../../engine/system/time/horizon.ts';
import { horizonMax } from '../../../protocol/faults.ts';
import { furtherVariant } from '../create-variants.ts';
import { triesBudgets } from '../infinite-models.ts';
import { shares, type SearchPolicy } from '../search-policy.ts';
import { workLimits } from '../work-limits.ts';
import { walksPolicy } from './walks.ts';

/** Long walks start once, when a wait is known to outlast the default horizon and zones no longer lead. */
export const longWalksPolicy: SearchPolicy = {
  ...walksPolicy,
  dueOn: (ledger, earlier) => {
    const { model, reached, options, primary } = ledger;
    if (earlier.length > 0 || !ledger.outlastsHorizon || ledger.isFinal) return [];
    // A mutant is only compared with its original within the same limits.
    if (options.mutant !== undefined) return [];
    if (primary.first === undefined || !primary.allowsHelpers || ledger.hasLeader) return [];
    const horizon = Math.min(Math.ceil(horizonFor(model, reached.longestWait!.ticks)), horizonMax);
    return [furtherVariant(ledger, 'sampled', { ...model, time: { ...model.time, horizon } })];
  },
  share: ({ variant, status }) => {
    // The walks are shortening a counterexample, which has many ticks.
    if (status.hasFinding === true) return shares.lead;
    // Budgets may cover all time.
    if (triesBudgets(variant.ledger)) return shares.background;
    return shares.full;
  },
  ends: ({ variant, status, work }) => {
    const { ledger } = variant;
    if (ledger.isFinal || variant.isOver) return true;
    // Aging has covered all time.
    if (ledger.last('aging')!.isDecided) return true;
    if (status.hasFinding === true || triesBudgets(ledger)) return false;
    return work >= workLimits.walks[ledger.passesInBudgets ? 'beyondHighBound' : 'beyondHorizon'];
  },
};
