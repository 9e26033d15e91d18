import { getOrMake } from '../../base/maps.ts';
import type { Measure, Measurement } from './measures.ts';
import type { LinkedRun, CheckedRuns } from './runs.ts';
import type { Tactic } from './tactics.ts';

/** A run that has set a record. */
export interface Rung {
  readonly value: number;
  readonly run: LinkedRun;
}

/** A ladder has met its ceiling after this many failures in a row. A low ladder needs fewer. */
const failuresMax = 30;

/** Each rung counts as this much work, so that numbers that rise together don't get a whole share each. */
const rungWork = 100;

/** The runs that have raised the record of one number, in that order. */
export class Ladder {
  readonly rungs: Rung[] = [];
  readonly valueOf: (run: LinkedRun) => number;
  /** The work that was spent to raise it. */
  work = 0;
  /** The number of tries since its last record. */
  failures = 0;
  /** Whether a try may take as long as the last rung has, because the number rises only once in a whole job. */
  isSlow = false;
  /** The number of side trips from its rungs, and their work. */
  readonly trips = { count: 0, work: 0 };
  /** The tactic that has gained the most rungs for its work. */
  best: { readonly tactic: Tactic; readonly rate: number } | undefined;

  constructor(valueOf: (run: LinkedRun) => number) {
    this.valueOf = valueOf;
  }

  get top(): Rung {
    return this.rungs.at(-1)!;
  }

  /** Whether it has more rungs than the counts and indices of most finite models. */
  get isHigh(): boolean {
    return this.rungs.length >= 10;
  }

  get isStuck(): boolean {
    return this.failures >= Math.min(3 + this.rungs.length, failuresMax);
  }

  /** Notes how many rungs a tactic has gained for some work. */
  noteTry(tactic: Tactic, gained: number, work: number): void {
    this.work += work;
    if (gained === 0) this.failures += 1;
    if (tactic === this.best?.tactic || gained / work > (this.best?.rate ?? 0))
      this.best = gained > 0 ? { tactic, rate: gained / work } : undefined;
  }

  /** Adds a run if it sets a record. */
  offer(run: LinkedRun, runs: CheckedRuns): void {
    const value = this.valueOf(run);
    const top = this.rungs.at(-1);
    if (top === undefined || value > top.value) {
      this.rungs.push({ value, run });
      this.failures = 0;
      return;
    }
    // A small state has cheap steps, and a short run makes a short counterexample.
    if (
      value === top.value &&
      (runs.sizeOf(run) - runs.sizeOf(top.run) || run.length - top.run.length) < 0
    )
      this.rungs[this.rungs.length - 1] = { value, run };
  }
}

/** The ladder of a measure, among the runs with the same handicap. */
export interface MeasureLadder extends Ladder {
  readonly measure: Measure;
  readonly hasHandicap: boolean;
}

/** The ladders of all measures that have changed: one for the rises, and one for the falls in a row, as in a countdown. */
export class Ladders {
  readonly all: MeasureLadder[] = [];
  /** The measures that have fallen in a run without a fault. Thresholds are more often about these than about ids. */
  readonly #fallen = new Set<Measure>();
  readonly #runs: CheckedRuns;
  readonly #byHandicap = new Map<string | undefined, Record<Direction, Map<Measure, Ladder>>>();

  constructor(runs: CheckedRuns) {
    this.#runs = runs;
  }

  /** The ladder with the lowest cost is raised next. Low ladders get more work, or one long list would take all of it. Those that keep failing get less. */
  costOf({ work, rungs: { length }, failures, measure, hasHandicap }: MeasureLadder): number {
    // Messages and the items of lists mostly carry copies.
    const isCopy = measure.source !== 'data' || (hasHandicap && measure.what.includes('[]'));
    const factor = isCopy ? 16 : measure.isLength || this.#fallen.has(measure) ? 1 : 3;
    return factor * (work + rungWork * length) * (Math.sqrt(length) + 2) * (1 + failures / 4) ** 2;
  }

  /** Offers a run to the ladders of the measures that its last step has changed. */
  note(run: LinkedRun): void {
    const { measures } = this.#runs;
    const before = run.before!.slots;
    const after = run.slots;
    for (let slot = 0; slot < after.length; slot += 1) {
      if (after[slot] === (before[slot] ?? 0)) continue;
      this.#compare(run, measures.dataIn(before, slot), measures.dataIn(after, slot));
      // That held messages pile up is no news.
      if (run.handicap?.isHeld === undefined)
        this.#compare(run, measures.messagesIn(before, slot), measures.messagesIn(after, slot));
    }
  }

  #compare(run: LinkedRun, before: Measurement, after: Measurement): void {
    if (before === after) return;
    for (const [measure, { min, max }] of after.values) {
      const old = before.values.get(measure);
      if (max > (old?.max ?? 0) || (max < 0 && measure.source === 'content'))
        this.#offer(run, measure, 'up');
      if (old && max < old.max && run.handicap === undefined) this.#fallen.add(measure);
      if (measure.source === 'data' && !measure.isLength && min !== old?.min)
        this.#countFalls(run, measure, min < (old?.min ?? min));
    }
  }

  #countFalls(run: LinkedRun, measure: Measure, hasFallen: boolean): void {
    const before = run.falls.get(measure) ?? 0;
    const falls = hasFallen ? before + 1 : 0;
    if (falls !== before) run.falls = new Map(run.falls).set(measure, falls);
    // A single fall is usually a reset.
    if (falls > 1) this.#offer(run, measure, 'down');
  }

  #offer(run: LinkedRun, measure: Measure, direction: Direction): void {
    const own = getOrMake(this.#byHandicap, run.handicap?.name, () => ({
      up: new Map<Measure, Ladder>(),
      down: new Map<Measure, Ladder>(),
    }));
    const ladder = getOrMake(own[direction], measure, () => {
      const made = new Ladder((one) => this.#valueOf(one, measure, direction));
      this.all.push(Object.assign(made, { measure, hasHandicap: run.handicap !== undefined }));
      return made;
    });
    ladder.offer(run, this.#runs);
  }

  #valueOf({ slots, falls, handicap }: LinkedRun, measure: Measure, direction: Direction): number {
    if (direction === 'down') return falls.get(measure) ?? 0;
    const { measures } = this.#runs;
    const value = measures.valueIn(slots, measure);
    if (measure.source === 'content') return Math.abs(value);
    return handicap === undefined ? value : value - measures.valueIn(handicap.since, measure);
  }
}

type Direction = 'up' | 'down';

/** The first item with the lowest cost. Undefined if all costs are infinite. */
export function cheapestOf<Item>(
  items: readonly Item[],
  costOf: (item: Item) => number,
): Item | undefined {
  let cheapest: Item | undefined;
  let least = Infinity;
  for (const item of items) {
    const cost = costOf(item);
    if (cost < least) [cheapest, least] = [item, cost];
  }
  return cheapest;
}
