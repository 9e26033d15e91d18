/**
 * The policy of the covering search, which proves safety for any number of copies of each message.
 * See ADR 30.
 */
import { isCoverable } from '../../../engine/system/unbounded-messages.ts';
import { CoveringSearches, whyNotCovering } from '../../../searches/covering/adapter.ts';
import { resultsFrom } from '../../ledger.ts';
import { hasUnboundedCopies } from '../estimates.ts';
import { hasMessages, helperPolicy } from '../provers.ts';

/**
 * The covering search joins a plain search that needs help, in a model with messages. It gives up
 * at once if one message can block another, as in a `fifo` network. `helperPolicy` in `provers.ts`
 * adds the conditions that all helpers share: for example, no prover of all states starts if a
 * process's data keeps growing.
 */
export const coveringPolicy = helperPolicy({
  name: 'covering',
  stores: 'any number of copies',
  proves: 'all states',
  decides: isCoverable,
  allowsAging: true,
  isDue: hasMessages,
  // If another search has reached `statesMax` and no loop adds messages, the covering search gives
  // up: it would have just as many states.
  isFutile: (search) =>
    search.variant.limit === 'statesMax' &&
    !hasUnboundedCopies(search.variant) &&
    !search.knows('unbounded messages'),
  start: (variant) => {
    const { model, options, ledger } = variant;
    const refusal = whyNotCovering(model, options);
    if (refusal !== undefined) return refusal;
    const findings = {
      open: () => variant.open,
      results: () => resultsFrom(ledger.entries, model),
    };
    return new CoveringSearches(model, options, findings, ledger.settings.scale);
  },
});
