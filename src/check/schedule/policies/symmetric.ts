/**
 * The policy of the symmetric search: the reduced search, which also merges states that differ only
 * by a permutation of symmetric processes. See ADR 11.
 */
import type { Model } from '../../../protocol/model.ts';
import { isLiveness } from '../../../protocol/property.ts';
import { ExplicitSearch } from '../../../searches/plain/adapter.ts';
import { helperPolicy, mayReduce, optionsWithInference } from '../provers.ts';

/**
 * The symmetric search joins a plain search that needs help if a `symmetric` role has several
 * processes. `helperPolicy` in `provers.ts` adds the conditions that all helpers share: for
 * example, no prover of all states starts if a process's data keeps growing.
 */
export const symmetricPolicy = helperPolicy({
  name: 'symmetric',
  proves: 'all states',
  decides: (property) => !isLiveness(property),
  allowsAging: false,
  // A state costs seven times as much as in the plain search, because the symmetric search sorts
  // its processes.
  stateCost: 7,
  dropsObsolete: true,
  isDue: (variant) => mayReduce(variant) && hasSymmetry(variant.model),
  start: (variant) =>
    new ExplicitSearch(variant.model, { ...optionsWithInference(variant), symmetry: true }),
});

function hasSymmetry({ protocol, parameters, processes }: Model): boolean {
  const roles = protocol.rolesFor(parameters);
  return processes.some(({ role, index }) => index > 0 && roles[role]!.symmetric);
}
