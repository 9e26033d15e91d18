import type { Finding } from './checks.ts';
import type { Levels } from './levels.ts';
import type { ComputedSteps, SavedCounters, SearchSnapshot } from './saved-search.ts';
import type { StateStore } from './state-store.ts';

/** The counters of a search before a batch, from which the batch can be repeated. */
export interface BatchStart extends Pick<
  SavedCounters,
  'count' | 'next' | 'generated' | 'constrained' | 'stuck'
> {
  readonly batchStart: number;
  readonly findingCount: number;
}

/**
 * Takes snapshots of a search. Each one reads only the states that were found since the last one.
 */
export class Snapshots {
  /** The sum of the hashes of the first `count` states. */
  #hashed = { count: 0, sum: 0 };

  /** The search as it was before a batch. */
  take(
    { batchStart, findingCount, ...counts }: BatchStart,
    { store, steps, levels, findings }: SnapshotSource,
  ): SearchSnapshot {
    const { count } = counts;
    const { wordCount } = store.layout;
    const sum = (this.#hashed.sum + store.hashesFrom(this.#hashed.count, count)) | 0;
    this.#hashed = { count, sum };
    const counters = {
      wordCount,
      ...counts,
      ...(batchStart < counts.next && { batchStart }),
      depth: levels.depth,
      levels: levels.starts,
      levelEnd: levels.end,
      hashes: sum,
      findings: findings
        .slice(0, findingCount)
        .map((one) => ({ ...one, slots: one.slots && [...one.slots] })),
    };
    const { states, parents } = store.lists;
    return {
      counters,
      lists: {
        states: { ...states, length: count * wordCount },
        parents: { ...parents, length: count },
        steps: steps.list,
      },
    };
  }
}

interface SnapshotSource {
  readonly store: StateStore;
  readonly steps: ComputedSteps;
  readonly levels: Levels;
  readonly findings: readonly Finding[];
}
