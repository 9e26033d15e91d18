/**
 * Chooses the stimuli and timers ("sources") that get budgets. A set of sources can only stop the
 * growth if it has one source of each run that has shown growth. So the candidates are the smallest
 * such sets. If the model still grows with a candidate, the run that shows this narrows the choice
 * further.
 *
 * Source: the hitting sets of Reiter, "A theory of diagnosis from first principles", AI
 * 32(1), 1987.
 */
import { budgetFor, type WorkSource } from '../../protocol/budgets.ts';
import type { Model } from '../../protocol/model.ts';
import type { GrowthSource } from '../../searches/growth.ts';

/**
 * Proposes sets of stimuli and timers whose budgets may stop a model's growth, the smallest sets
 * first.
 */
export class SourceChoice {
  readonly #model: Model;
  /** The stimuli and timers of all runs that have shown growth, the likeliest cause first. */
  readonly #sources: GrowthSource[] = [];
  /** For each run that has shown growth, the indices of its stimuli and timers in `#sources`. */
  readonly #runs: (readonly number[])[] = [];
  readonly #tried = new Set<string>();

  constructor(model: Model) {
    this.#model = model;
  }

  /**
   * Notes the stimuli and timers of a run in which a value keeps growing.
   *
   * @param limited - The sources that had a budget in that run, so that they haven't caused its
   *   growth.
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

  /**
   * The best set of stimuli and timers that hasn't been given budgets yet. Undefined if none is
   * left, as when messages alone drive the growth.
   */
  next(): readonly GrowthSource[] | undefined {
    const sets = this.#hittingSets().filter((set) => !this.#tried.has(set.join()));
    const costOf = (set: readonly number[]) =>
      set.reduce((sum, index) => sum + this.#costOf(index), 0);
    const [best] = sets.sort((one, other) => costOf(one) - costOf(other));
    if (best === undefined) return undefined;
    this.#tried.add(best.join());
    return best.map((index) => this.#sources[index]!);
  }

  /**
   * The sets of stimuli and timers whose budgets could stop the growth: each has at least one
   * stimulus or timer of every run that has shown growth. A set is a sorted list of indices into
   * `#sources`. The smallest such sets are included.
   */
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

  /**
   * Whether Faultline may give a stimulus or timer a budget. It may not if the user has set one
   * already, or for a timer without a delay in a timed model, whose budget would end all runs at
   * once.
   */
  #mayLimit(source: GrowthSource): boolean {
    const isInstant = source.delayMs === 0 && this.#model.time.timeouts === 'timed';
    return !isInstant && budgetFor(this.#model.budgets, source) === Infinity;
  }
}

/**
 * At most this many sets of stimuli and timers are kept as candidates. A check has the time to try
 * about twenty.
 */
const setsMax = 1000;

/**
 * The penalty for giving a stimulus or timer a budget. The set with the lowest sum is tried first.
 * Any single one is cheaper than a pair, except for a timer in a timed model, whose budget also
 * limits the time.
 */
const costs = { stimulus: 1000, fairStimulus: 1200, timer: 1400, timedTimer: 10_000 };

function isSame(one: WorkSource, other: WorkSource): boolean {
  return one.role === other.role && one.name === other.name;
}

/**
 * Whether some property assumes fairness for a stimulus, so that a budget for that stimulus would
 * cut off fair runs.
 */
function isAssumedFair({ properties }: Model, { name }: WorkSource): boolean {
  return Object.values(properties)
    .flatMap((one) => ('fairness' in one ? one.fairness : []))
    .some(({ of }) => of.kind === 'stimulus' && (of.event ?? name) === name);
}
