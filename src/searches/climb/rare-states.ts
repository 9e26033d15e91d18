import { combinedHash, hashText, Random } from '../../base/random.ts';
import type { Measurement } from './measures.ts';
import { Region } from './regions.ts';
import type { CheckedRuns, LinkedRun } from './checked-runs.ts';
import { RunStrategies } from './run-strategies.ts';

/** The number of steps that a run takes from the rarely visited state at which it starts. */
const stepsPerRun = 12;
/**
 * How a rare state is drawn: the least visited of 20 candidates. States that were found early are
 * no likelier candidates than later ones.
 */
const sampling = { count: 20, earlyBias: 1 };
/**
 * The search stops after this many runs per known combination of local states, because a small
 * model is then unlikely to have more.
 */
const runsPerCombination = 30;

/** The work of looking up one process's local state, in estimated microseconds. */
const lookupWork = 0.1;

/**
 * Takes short runs that go on from rare combinations of local states. A bug that needs three
 * unlikely events then takes about the sum of the steps that each event needs, and not their
 * product.
 *
 * For half of the runs, a combination consists of all processes, ignoring the numbers in their
 * data, because a growing id makes every state rare. For the others, it is a pair of processes,
 * including their numbers, because with many processes every whole combination is rare.
 *
 * Cost: for each step that a run could take, one lookup per process.
 * Source: Ecoffet et al., "First return, then explore", Nature 590, 2021.
 */
export class RareStates {
  readonly #runs: CheckedRuns;
  readonly #random: Random;
  readonly #strategies: RunStrategies;
  readonly #stepsMax: number;
  readonly #faultWeight: number;
  readonly #wholes = new Region(sampling);
  readonly #pairs = new Region(sampling);
  /**
   * For each process, a hash of its role. When the climb counts how rare a combination of local
   * states is, it doesn't tell the processes of one role apart.
   */
  readonly #roles: readonly number[];
  readonly #hashes = new Map<Measurement, number>();
  #runCount = 0;
  #lookupCount = 0;

  constructor(runs: CheckedRuns, options: Record<'seed' | 'stepsMax' | 'faultWeight', number>) {
    this.#runs = runs;
    this.#random = new Random(options.seed >>> 0);
    this.#strategies = new RunStrategies(runs, this.#random);
    this.#stepsMax = options.stepsMax;
    this.#faultWeight = options.faultWeight;
    this.#roles = runs.system.stateSlots.model.processes.map(({ role }) => hashText(role));
    for (const run of runs.starts()) this.#note(run);
  }

  /** The work so far, in the unit of {@link CheckedRuns.work}. */
  get work(): number {
    return this.#runs.work + lookupWork * this.#lookupCount;
  }

  /**
   * Takes one more run from a rare state. Undefined if so many runs were taken that new
   * combinations of local states are unlikely.
   */
  takeRun(): LinkedRun | undefined {
    this.#runCount += 1;
    const runsMax = runsPerCombination * (this.#wholes.size + this.#pairs.size);
    let run = (this.#runCount % 2 === 0 ? this.#wholes : this.#pairs).draw(this.#random);
    if (run === undefined || this.#runCount > runsMax) return undefined;
    // Turn off the rule that delivers messages first when many are in flight. In a network that
    // keeps delivered messages, many are always in flight, so the run would do nothing but deliver.
    const strategy = { ...this.#strategies.wandering(this.#faultWeight), limitsBacklog: false };
    for (const end = Math.min(run.length + stepsPerRun, this.#stepsMax); run.length < end;) {
      const steps = this.#runs.stepsFrom(run);
      for (const step of steps)
        if (step.slots !== run.slots) this.#note(this.#strategies.take(run, step));
      const next = this.#strategies.step(run, steps, strategy, true);
      if (next === undefined) break;
      run = next;
    }
    return run;
  }

  /** Records the combinations of local states that the last step of a run has produced. */
  #note(run: LinkedRun | undefined): void {
    if (run === undefined || run.isOutside || run.length >= this.#stepsMax) return;
    const { measures } = this.#runs;
    const locals = this.#roles.map((_, slot) => measures.dataIn(run.slots, slot));
    let whole = 0;
    for (const [slot, local] of locals.entries()) {
      whole = (whole + combinedHash(this.#roles[slot]!, local.kind)) | 0;
      if (run.before && local === measures.dataIn(run.before.slots, slot)) continue;
      const own = this.#hashOf(local, slot);
      for (const [at, other] of locals.entries())
        this.#pairs.add(run, at === slot ? own : (own + this.#hashOf(other, at)) | 0);
    }
    this.#wholes.add(run, whole);
    this.#lookupCount += locals.length;
  }

  /**
   * A hash of a process's local state that, unlike `Measurement.kind`, also depends on its numbers
   * and lengths.
   */
  #hashOf(local: Measurement, slot: number): number {
    return this.#hashes.getOrInsertComputed(local, () =>
      [...local.values].reduce(
        (sum, [{ hash }, { max }]) => (sum + combinedHash(hash, max)) | 0,
        combinedHash(this.#roles[slot]!, local.kind),
      ),
    );
  }
}
