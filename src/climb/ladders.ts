import { getOrMake } from '../maps.ts';
import type { Measure, Reading } from './measures.ts';
import type { Run, Runs } from './runs.ts';
import type { Tactic } from './tactics.ts';

/** A run that has set a record. */
export interface Rung {
  readonly value: number;
  readonly run: Run;
}

/** A ladder has met its ceiling after this many failures in a row. A low ladder needs fewer. */
const failuresMax = 30;

/** The runs that have raised the record of one number, in that order. */
export class Ladder {
  readonly rungs: Rung[] = [];
  readonly valueOf: (run: Run) => number;
  /** The work that was spent to raise it. */
  work = 0;
  /** The number of tries since its last record. */
  failures = 0;
  /** The number of side trips from its rungs, and their work. */
  readonly trips = { count: 0, work: 0 };
  /** The tactic that has gained the most rungs for its work. */
  best: { readonly tactic: Tactic; readonly rate: number } | undefined;

  constructor(valueOf: (run: Run) => number) {
    this.valueOf = valueOf;
  }

  get top(): Rung {
    return this.rungs.at(-1)!;
  }

  get isStuck(): boolean {
    return this.failures >= Math.min(3 + this.rungs.length, failuresMax);
  }

  /** Adds a run if it sets a record, and returns whether it does. */
  offer(run: Run, runs: Runs): boolean {
    const [value, top] = [this.valueOf(run), this.rungs.at(-1)];
    if (top === undefined || value > top.value) {
      this.rungs.push({ value, run });
      this.failures = 0;
      return true;
    }
    // A small state has cheap steps, and a short run makes a short counterexample.
    if (
      value === top.value &&
      (runs.sizeOf(run) - runs.sizeOf(top.run) || run.length - top.run.length) < 0
    )
      this.rungs[this.rungs.length - 1] = { value, run };
    return false;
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
  /** The ladders that have got a rung. The caller clears this set. */
  readonly raised = new Set<Ladder>();
  readonly #runs: Runs;
  readonly #byHandicap = new Map<string | undefined, Record<Direction, Map<Measure, Ladder>>>();

  constructor(runs: Runs) {
    this.#runs = runs;
  }

  /** Offers a run to the ladders of the measures that its last step has changed. */
  note(run: Run): void {
    const { measures } = this.#runs;
    const [before, after] = [run.before!.slots, run.slots];
    for (let slot = 0; slot < after.length; slot += 1) {
      if (after[slot] === (before[slot] ?? 0)) continue;
      this.#compare(run, measures.dataIn(before, slot), measures.dataIn(after, slot));
      // That held messages pile up is no news.
      if (run.handicap?.isHeld === undefined)
        this.#compare(run, measures.messagesIn(before, slot), measures.messagesIn(after, slot));
    }
  }

  #compare(run: Run, before: Reading, after: Reading): void {
    if (before === after) return;
    for (const [measure, { min, max }] of after.values) {
      const old = before.values.get(measure);
      if (max > (old?.max ?? 0) || (max < 0 && measure.source === 'content'))
        this.#offer(run, measure, 'up');
      if (measure.source !== 'data' || measure.isLength || min === old?.min) continue;
      const falls = old && min < old.min ? (run.falls.get(measure) ?? 0) + 1 : 0;
      if (falls !== (run.falls.get(measure) ?? 0))
        run.falls = new Map(run.falls).set(measure, falls);
      // A single fall is usually a reset.
      if (falls > 1) this.#offer(run, measure, 'down');
    }
  }

  #offer(run: Run, measure: Measure, direction: Direction): void {
    const own = getOrMake(this.#byHandicap, run.handicap?.name, () => ({
      up: new Map(),
      down: new Map(),
    }));
    const ladder = getOrMake(own[direction], measure, () => {
      const made = new Ladder((one) => this.#valueOf(one, measure, direction));
      this.all.push(Object.assign(made, { measure, hasHandicap: run.handicap !== undefined }));
      return made;
    });
    if (ladder.offer(run, this.#runs)) this.raised.add(ladder);
  }

  #valueOf({ slots, falls, handicap }: Run, measure: Measure, direction: Direction): number {
    if (direction === 'down') return falls.get(measure) ?? 0;
    const { measures } = this.#runs;
    const value = measures.valueIn(slots, measure);
    if (measure.source === 'content') return Math.abs(value);
    return handicap === undefined ? value : value - measures.valueIn(handicap.since, measure);
  }
}

type Direction = 'up' | 'down';
