/**
 * Remembers, for each number and length in the states, the runs that have raised it to a new
 * highest value.
 */
import type { Measure, Measurement } from './measures.ts';
import type { LinkedRun, CheckedRuns } from './checked-runs.ts';
import type { RunStrategy } from './run-strategies.ts';

/** A run in which a number has reached a higher `value` than in any run before. */
export interface RecordRun {
  readonly value: number;
  readonly run: LinkedRun;
}

/**
 * A number counts as having reached its maximum once enough runs in a row have failed to raise it:
 * `failuresMin`, plus one for each time that it has reached a new highest value, but at most
 * `failuresMax`.
 */
const failuresMin = 3;
const failuresMax = 30;

/**
 * Each new highest value of a number counts as this much work spent on that number. Otherwise,
 * numbers that rise together, such as a log's length and its last index, would each get a full
 * share of the runs.
 */
const recordWork = 100;

/**
 * A number that has reached a new highest value this often has risen further than the counts and
 * indices of most finite models.
 */
const highRecordsMin = 10;
/**
 * Multiplies the cost of raising a number, so that the climb prefers lengths, and counters that
 * also fall. Code mostly tests those against limits, and rarely ids (`otherData`) or copies of a
 * number in messages (`copy`).
 */
const costFactor = { lengthOrCounter: 1, otherData: 3, copy: 16 };

/**
 * The runs that have raised one number to a new highest value, from the lowest value up, and
 * statistics on the attempts to raise it further.
 */
export class RecordHistory {
  readonly records: RecordRun[] = [];
  readonly valueOf: (run: LinkedRun) => number;
  /** The work of all runs that have tried to raise the number. */
  work = 0;
  /** How many runs have failed to raise the number since it last reached a new highest value. */
  failures = 0;
  /**
   * Whether the number rises only rarely, such as once per job. A run that tries to raise it then
   * gets extra steps: twice as many as the previous rise took.
   */
  isSlow = false;
  /**
   * How many runs have tried faults from a state in which this number had reached a new highest
   * value, and their total work.
   */
  readonly faultRuns = { count: 0, work: 0 };
  /** The strategy that has raised the number most often per unit of work. */
  best: { readonly strategy: RunStrategy; readonly rate: number } | undefined;

  constructor(valueOf: (run: LinkedRun) => number) {
    this.valueOf = valueOf;
  }

  /** The number's highest value so far, with the run that reaches it. */
  get top(): RecordRun {
    return this.records.at(-1)!;
  }

  /**
   * Whether the number has reached a new highest value at least `highRecordsMin` times. The counts
   * and indices of most finite models stop rising before that.
   */
  get isHigh(): boolean {
    return this.records.length >= highRecordsMin;
  }

  /**
   * Whether so many runs in a row have failed to raise the number that it seems to be at its
   * maximum.
   */
  get isStuck(): boolean {
    return this.failures >= Math.min(failuresMin + this.records.length, failuresMax);
  }

  /**
   * Updates the statistics after a run with `strategy` has raised the number to a new highest value
   * `gained` times.
   */
  noteTry(strategy: RunStrategy, gained: number, work: number): void {
    this.work += work;
    if (gained === 0) this.failures += 1;
    if (strategy === this.best?.strategy || gained / work > (this.best?.rate ?? 0))
      this.best = gained > 0 ? { strategy, rate: gained / work } : undefined;
  }

  /**
   * Adds a run if the number is higher at its end than ever before. A run that only equals the
   * highest value replaces the stored run if its state is smaller, or if the states are equally
   * large and the run is shorter.
   */
  offer(run: LinkedRun, runs: CheckedRuns): void {
    const value = this.valueOf(run);
    const top = this.records.at(-1);
    if (top === undefined || value > top.value) {
      this.records.push({ value, run });
      this.failures = 0;
      return;
    }
    // Among runs that reach the same highest value, keep the one with the smaller state, whose
    // steps are cheaper. In a tie, keep the shorter run, which makes a shorter counterexample.
    if (
      value === top.value &&
      (runs.sizeOf(run) - runs.sizeOf(top.run) || run.length - top.run.length) < 0
    )
      this.records[this.records.length - 1] = { value, run };
  }
}

/**
 * The runs that have raised one number or length (a measure) to new highest values. Runs with
 * different faults or held-back steps have separate histories.
 */
export interface MeasureHistory extends RecordHistory {
  readonly measure: Measure;
  readonly isDisturbed: boolean;
}

/**
 * For each number or length (measure) that has changed, the runs that have raised it to new highest
 * values. A measure can have two such histories: one for its value, and one for how often it has
 * fallen in a row, as in a countdown.
 */
export class RecordHistories {
  readonly all: MeasureHistory[] = [];
  /**
   * The numbers and lengths that have fallen in a run without a fault. Code more often tests such
   * counters against a limit than ids, which only rise.
   */
  readonly #fallen = new Set<Measure>();
  readonly #runs: CheckedRuns;
  readonly #byDisturbance = new Map<
    string | undefined,
    Record<Direction, Map<Measure, RecordHistory>>
  >();

  constructor(runs: CheckedRuns) {
    this.#runs = runs;
  }

  /**
   * The number with the lowest cost is raised next. Numbers that have risen only a few times are
   * cheaper, or one long list would take all the work. Numbers that runs keep failing to raise cost
   * more.
   */
  costOf({ work, records: { length }, failures, measure, isDisturbed }: MeasureHistory): number {
    // Numbers in messages are mostly copies of numbers in a chart's data. In runs with a fault or
    // held-back steps, the numbers in the items of lists count as copies, too.
    const isCopy = measure.source !== 'data' || (isDisturbed && measure.what.includes('[]'));
    const isLengthOrCounter = measure.isLength || this.#fallen.has(measure);
    const ownFactor = isLengthOrCounter ? costFactor.lengthOrCounter : costFactor.otherData;
    const factor = isCopy ? costFactor.copy : ownFactor;
    return (
      factor * (work + recordWork * length) * (Math.sqrt(length) + 2) * (1 + failures / 4) ** 2
    );
  }

  /**
   * Adds a run to the record history of each measure that its last step has raised to a new highest
   * value.
   */
  note(run: LinkedRun): void {
    const { measures } = this.#runs;
    const before = run.before!.slots;
    const after = run.slots;
    for (let slot = 0; slot < after.length; slot += 1) {
      if (after[slot] === (before[slot] ?? 0)) continue;
      this.#compare(run, measures.dataIn(before, slot), measures.dataIn(after, slot));
      // Messages always accumulate while a run holds steps back, so their growth means nothing
      // then.
      if (run.disturbance?.isHeld === undefined)
        this.#compare(run, measures.messagesIn(before, slot), measures.messagesIn(after, slot));
    }
  }

  #compare(run: LinkedRun, before: Measurement, after: Measurement): void {
    if (before === after) return;
    for (const [measure, { min, max }] of after.values) {
      const old = before.values.get(measure);
      if (max > (old?.max ?? 0) || (max < 0 && measure.source === 'content'))
        this.#offer(run, measure, 'up');
      if (old && max < old.max && run.disturbance === undefined) this.#fallen.add(measure);
      if (measure.source === 'data' && !measure.isLength && min !== old?.min)
        this.#countFalls(run, measure, min < (old?.min ?? min));
    }
  }

  #countFalls(run: LinkedRun, measure: Measure, hasFallen: boolean): void {
    const before = run.falls.get(measure) ?? 0;
    const falls = hasFallen ? before + 1 : 0;
    if (falls !== before) run.falls = new Map(run.falls).set(measure, falls);
    // Track a number as a countdown only once it has fallen twice in a row. A single fall is
    // usually a reset.
    if (falls > 1) this.#offer(run, measure, 'down');
  }

  #offer(run: LinkedRun, measure: Measure, direction: Direction): void {
    const own = this.#byDisturbance.getOrInsertComputed(run.disturbance?.name, () => ({
      up: new Map<Measure, RecordHistory>(),
      down: new Map<Measure, RecordHistory>(),
    }));
    const history = own[direction].getOrInsertComputed(measure, () => {
      const made = new RecordHistory((one) => this.#valueOf(one, measure, direction));
      this.all.push(Object.assign(made, { measure, isDisturbed: run.disturbance !== undefined }));
      return made;
    });
    history.offer(run, this.#runs);
  }

  #valueOf(
    { slots, falls, disturbance }: LinkedRun,
    measure: Measure,
    direction: Direction,
  ): number {
    if (direction === 'down') return falls.get(measure) ?? 0;
    const { measures } = this.#runs;
    const value = measures.valueIn(slots, measure);
    if (measure.source === 'content') return Math.abs(value);
    return disturbance === undefined ? value : value - measures.valueIn(disturbance.since, measure);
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
    if (cost < least) {
      cheapest = item;
      least = cost;
    }
  }
  return cheapest;
}
