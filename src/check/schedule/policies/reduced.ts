/**
 * The policy of the reduced search: the plain search without the messages that it infers to be
 * obsolete. See ADR 20.
 */
import { needsAllMessages } from '../../../engine/verdict/obsolete-reduction.ts';
import { ExplicitSearch } from '../../../searches/plain/adapter.ts';
import { hasMessages, helperPolicy, mayReduce, optionsWithInference } from '../provers.ts';

/**
 * The reduced search joins a plain search that needs help, unless something in the model notices
 * obsolete messages. `helperPolicy` in `provers.ts` adds the conditions that all helpers share: for
 * example, no prover of all states starts if a process's data keeps growing.
 */
export const reducedPolicy = helperPolicy({
  name: 'reduced',
  proves: 'all states',
  decides: () => true,
  allowsAging: false,
  // A state costs twice as much as in the plain search, because inferring which messages are
  // obsolete takes several rounds.
  stateCost: 2,
  dropsObsolete: true,
  isDue: (variant) =>
    mayReduce(variant) && hasMessages(variant) && needsAllMessages(variant.model) === undefined,
  isFutile: (search) => search.knows('no obsolete messages'),
  start: (variant) => new ExplicitSearch(variant.model, optionsWithInference(variant)),
});
