/**
 * Chooses the sources that get budgets. A set of sources can only stop the growth if it has one source of each run
 * that has shown growth. So the candidates are the smallest such sets, and each one that fails adds a run.
 *
 * Source: the hitting sets of Reiter, "A theory of diagnosis from first principles", AI 32(1), 1987.
 */
import { budgetFor, type WorkSource } from '../../protocol/budgets.ts';
import type { Model } from '../../protocol/model.ts';
import type { GrowthSource } from '../../searches/growth.ts';

/** The sets of sources to try, from the smallest to the largest. */
export class SourceChoice {
  readonly #model: Model;
  /** The sources of all runs so far, the likeliest cause first. */
  readonly #sources: GrowthSource[] = [];
  /** For each run that has shown growth, the indices of its sources. */
  readonly #runs: (readonly number[])[] = [];
  readonly #tried = new Set<string>();

  constructor(model: Model) {
    this.#model = model;
  }

  /**
   * Notes a run that keeps growing.
   *
   * @param limited - The sources that had a budget in that run, so that they haven't caused its growth.
   */
  addRun(sources: readonly GrowthSource[], limited: readonly WorkSource[] = []): void {
    const free = sources.filter(
      (one) => this.#mayLimit(one) && !limited.some((other) => isSame(one, other)),
    );
    const indices = free.map((source) => {
      const known = this.#sources.findIndex((one) => isSame(one, source));
      if (known < 0) return this.#sources.push(source) - 1;
      if ((source.delayMs ?? 0) < (this.#sources[known]!.delayMs ?? 0))
        this.#sources[known] = source;
      return known;
    });
    this.#runs.push([...new Set(indices)]);
  }

  /** The best set that hasn't been tried. Undefined if none is left, as when messages alone drive the growth. */
  next(): readonly GrowthSource[] | undefined {
    const sets = this.#hittingSets().filter((set) => !this.#tried.has(set.join()));
    const costOf = (set: readonly number[]) =>
      set.reduce((sum, index) => sum + this.#costOf(index), 0);
    const [best] = sets.sort((one, other) => costOf(one) - costOf(other));
    if (best === undefined) return undefined;
    this.#tried.add(best.join());
    return best.map((index) => this.#sources[index]!);
  }

  /** The sets with a source of each run, each as a sorted list. Every minimal such set is among them. */
  #hittingSets(): (readonly number[])[] {
    let sets: (readonly number[])[] = [[]];
    for (const run of this.#runs) {
      const extended = sets.flatMap((set) =>
        run.some((index) => set.includes(index))
          ? [set]
          : run.map((index) => [...set, index].sort((one, other) => one - other)),
      );
      sets = [...new Map(extended.map((set) => [set.join(), set])).values()].slice(0, setsMax);
    }
    return sets;
  }

  #costOf(index: number): number {
    const source = this.#sources[index]!;
    const isTimer = source.delayMs !== undefined;
    const isTimed = this.#model.time.timeouts === 'timed';
    if (isTimer) return index + (isTimed ? costs.timedTimer : costs.timer);
    return index + (isAssumedFair(this.#model, source) ? costs.fairStimulus : costs.stimulus);
  }

  /** A source may have the user's own budget already. And a timer without a delay would end all runs at once. */
  #mayLimit(source: GrowthSource): boolean {
    const isInstant = source.delayMs === 0 && this.#model.time.timeouts === 'timed';
    return !isInstant && budgetFor(this.#model.budgets, source) === Infinity;
  }
}

/** No more candidates are kept. A check has the time to try about twenty. */
const setsMax = 1000;

/**
 * What it costs to limit a source. Any single source is cheaper than a pair, except for a timer in a timed model: its
 * budget also limits the time.
 */
const costs = { stimulus: 1000, fairStimulus: 1200, timer: 1400, timedTimer: 10_000 };

function isSame(one: WorkSource, other: WorkSource): boolean {
  return one.role === other.role && one.name === other.name;
}

/** Whether some property assumes that a stimulus keeps coming, so that its budget cuts off fair runs. */
function isAssumedFair({ properties }: Model, { name }: WorkSource): boolean {
  return Object.values(properties)
    .flatMap((one) => ('fairness' in one ? one.fairness : []))
    .some(({ of }) => of.kind === 'stimulus' && (of.event ?? name) === name);
}
