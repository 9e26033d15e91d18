import { Closures } from './transitive-closures.ts';
import { Diagrams, none, unit, type DiagramLimits } from './diagrams.ts';
import type { Encoding } from './encoding.ts';
import { Relations } from './relation.ts';

/**
 * Work is counted in cache lookups. Computing the new value of a diagram variable, such as an inbox
 * with one more message, counts as `lookups`, plus one for every `bytesPerLookup` bytes of new
 * inboxes.
 */
const resultCost = { lookups: 2, bytesPerLookup: 10 };

/**
 * Holds the decision diagrams and their operations for one choice of variables. Sets from different
 * managers can't be combined.
 */
export class DiagramManager {
  readonly encoding: Encoding;
  readonly diagrams: Diagrams;
  readonly relations: Relations;
  readonly closures: Closures;
  /** A long operation pauses after this many lookups in the cache. */
  readonly lookupsPerSlice: number;
  readonly #key: number;

  constructor(encoding: Encoding, limits: DiagramLimits, lookupsPerSlice = 100_000) {
    this.lookupsPerSlice = lookupsPerSlice;
    this.encoding = encoding;
    this.diagrams = new Diagrams(limits);
    // The search pauses after a number of cache lookups, so computing the new value of a variable
    // has to count as lookups, too.
    const { sizes } = encoding.slots.inboxes;
    let counted = sizes.bytes;
    encoding.costs.onResult = () => {
      this.diagrams.lookups +=
        resultCost.lookups + Math.ceil((sizes.bytes - counted) / resultCost.bytesPerLookup);
      counted = sizes.bytes;
    };
    this.relations = new Relations(this.diagrams, encoding.variables.length);
    this.closures = new Closures(
      this.diagrams,
      this.relations,
      encoding.variables.length,
      lookupsPerSlice,
    );
    this.#key = this.diagrams.newKeys();
  }

  /**
   * The states of a set with all channels emptied. This diagram is much smaller, and enough for
   * most properties.
   */
  withoutMessages(set: number, level = 0): number {
    const { diagrams } = this;
    if (set === none || set === unit) return set;
    const known = diagrams.cached(this.#key, set, 0);
    if (known >= 0) return known;
    if (this.encoding.variables[level]!.to < 0) {
      const kept = diagrams.mapped(set, (_, child) => this.withoutMessages(child, level + 1));
      return diagrams.store(this.#key, set, 0, kept);
    }
    let below = none;
    diagrams.forEach(set, (_, child) => {
      below = diagrams.union(below, this.withoutMessages(child, level + 1));
    });
    const base = diagrams.begin();
    diagrams.push(0, below);
    return diagrams.store(this.#key, set, 0, diagrams.make(base));
  }
}
