import { FaultlineError } from '../../base/errors.ts';
import { Checker, type Check } from '../../engine/explore/checks.ts';
import type { ShardLog, StateFound } from './shard-log.ts';

/**
 * Checks the properties on one process's share (*shard*) of the states of a distributed search. A
 * property is no longer checked after the breadth-first level in which any shard has found a trace
 * for it.
 */
export class ShardChecks {
  readonly checker: Checker;
  /** The violations and witnesses that all processes of the cluster have agreed to report. */
  readonly accepted: StateFound[] = [];
  readonly #log: ShardLog;
  /**
   * The violations and witnesses that this process has found at the current depth of the
   * breadth-first search.
   */
  #found: StateFound[] = [];
  #hasToldFailure = false;

  constructor(checks: readonly Check[], log: ShardLog) {
    this.#log = log;
    this.checker = new Checker(checks);
  }

  /**
   * Checks a state against the undecided properties of one kind. `describe` is only called for a
   * finding or an error.
   */
  run(
    kind: 'state' | 'deadlock',
    words: Int32Array,
    offset: number,
    describe: () => StateFound,
  ): void {
    this.test(describe, () => {
      const found = this.checker.find(kind, words, offset);
      for (const check of found) this.add({ ...describe(), check });
      return found.length > 0;
    });
  }

  /** Records that this shard has found a trace for a property, and stops checking that property. */
  add(found: StateFound): void {
    this.#found.push(found);
    this.checker.close(found.check);
  }

  /**
   * Calls a test of a property or the constraint. If the spec throws, this tells all processes to
   * end the search, and returns undefined.
   */
  test(describe: () => StateFound, test: () => boolean): boolean | undefined {
    try {
      return test();
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      const { code, problem, fix } = error;
      if (!this.#hasToldFailure) {
        this.#log.tell({ kind: 'failed', at: describe(), error: { code, problem, fix } });
      }
      this.#hasToldFailure = true;
      return undefined;
    }
  }

  /** Returns and clears what this shard has found in the current breadth-first level. */
  takeFound(): readonly StateFound[] {
    const found = this.#found;
    this.#found = [];
    return found;
  }

  /**
   * Chooses one violation or witness for each property among those that all shards have found.
   * Every process of the cluster makes the same choice.
   */
  accept(all: readonly StateFound[]): readonly StateFound[] {
    const sorted = all.toSorted((one, other) => (textOf(one) < textOf(other) ? -1 : 1));
    const chosen = sorted.filter(
      ({ check }, at) => sorted.findIndex((other) => other.check === check) === at,
    );
    this.accepted.push(...chosen);
    for (const { check } of chosen) this.checker.close(check);
    return chosen;
  }
}

function textOf({ check, slots, last }: StateFound): string {
  return [check, ...slots, ...(last ?? [])].join();
}
