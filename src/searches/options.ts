/** The options of a check. Every search gets all of them, and reads those that concern it. */
import type { CheckProgress, SearchOptions } from '../engine/verdict/verdict.ts';
import type { Features } from '../engine/verdict/search-result.ts';
import type { Growth, StartGrowthProbe } from './growth.ts';
import type { Model, ModelChoices } from '../protocol/model.ts';
import type { SliceOptions } from './slices.ts';
import type { System } from '../engine/system/system.ts';
import type { ValueCount } from './value-counts.ts';
import type { Budgets } from '../protocol/budgets.ts';

/** The options of a check. */
export interface CheckOptions
  extends
    ModelChoices,
    Omit<SearchOptions, 'batchMin' | 'copies' | 'isPauseDue' | 'order' | 'search' | 'workers'>,
    FindingOptions {
  /**
   * With `auto`, the default, several searches take turns, and the result has the counts of the one
   * that has decided. `breadth-first` is the plain search alone, whose depth and counts other tools
   * can reproduce. `depth-first` is the same with less memory, but can't use several threads or
   * save checkpoints. An option that names a search, or limits the depth, means that search alone.
   */
  readonly search?: SearchOptions['search'] | 'auto';
  /**
   * Lets each process take some stimuli or timers at most this often, such as
   * `{ writer: { begin: 3 } }`. They add to the protocol's `budgets`, and replace those of the same
   * sources. If something still keeps growing, the verdict is `unknown`, and offers further
   * budgets.
   */
  readonly budgets?: Budgets | undefined;
  /**
   * Checks only the runs with at most this many timeouts and stimuli. A timed model counts ticks
   * instead of timeouts. By default, it is the protocol's `eventsMax`.
   */
  readonly eventsMax?: number | undefined;
  /**
   * If messages pile up, liveness, deadlock and `alwaysReachable` properties may pass if they hold
   * with at most this many copies of each message in flight. Only the default search applies this
   * bound. By default, it is the protocol's `copiesMax`.
   */
  readonly copiesMax?: number | undefined;
  /**
   * If roles count terms, ballots or epochs, their invariants may pass if they hold while no process
   * gets beyond this round. Only the default search applies this bound. By default, it is the
   * protocol's `roundsMax`.
   */
  readonly roundsMax?: number | undefined;
  /**
   * Lets a model that reads the clock pass without a proof. The check must try every wait up to
   * this many milliseconds, and only samples of longer waits. By default, it is the protocol's
   * `sampledAfterMs`.
   */
  readonly sampledAfterMs?: number | undefined;
  /** Checks only the properties with these names. By default, all. */
  readonly only?: readonly string[] | undefined;
  /**
   * Ends the check after this time, with what it has decided by then: a number of milliseconds, or
   * a text such as `'30s'`. The result then has the ending `interrupted`, and `isTimeUp`.
   */
  readonly timeMax?: number | `${number}${'ms' | 's' | 'm' | 'h'}` | undefined;
  /**
   * The number of threads for the plain search, or `auto` for one per core. The result is the same
   * for any number. By default, one thread searches.
   */
  readonly workers?: SearchOptions['workers'] | number | 'auto';
  /**
   * Merges states that differ only by a permutation of processes whose role is declared
   * `symmetric`. False by default. Liveness properties then stay undecided.
   */
  readonly symmetry?: boolean | undefined;
}

/** The additional options of an asynchronous check. */
export interface AsyncCheckOptions extends CheckOptions, SliceOptions<CheckProgress> {
  /**
   * Holds sets of states as decision diagrams, if the plain search doesn't end within a moment.
   * This reaches far larger models where many similar processes talk to a hub, and gives the same
   * verdicts.
   */
  readonly symbolic?: boolean | undefined;
  /**
   * Adds {@link CheckResult.profile} to the result of a search that isn't symbolic. False by
   * default.
   */
  readonly profile?: boolean | undefined;
  /**
   * Called regularly during the search, with a function that finds the two parts of the state with
   * the most values.
   */
  readonly onLargest?: ((findLargest: () => readonly ValueCount[]) => void) | undefined;
  /**
   * Called after 10 000 states and whenever their number has grown by half, with a function that
   * finds out what keeps growing.
   */
  readonly onGrowth?: ((findGrowth: () => readonly Growth[]) => void) | undefined;
  /** Called regularly. If it returns true, the check stops as it does at `bytesMax`. */
  readonly isShortOfMemory?: (() => boolean) | undefined;
  /** Called regularly. If it returns true, the check stops as it does at `statesMax`. */
  readonly isOutOfTime?: (() => boolean) | undefined;
  /**
   * If true, `onProgress` is only called after whole slices, and not in the pauses that
   * `isPauseDue` causes. Its calls then don't depend on the clock.
   *
   * @internal
   */
  readonly reportsWholeSlices?: boolean | undefined;
  /** Whether `timeMax` has passed. @internal */
  readonly isTimeUp?: (() => boolean) | undefined;
  /**
   * The name of the mutant, if the model is one. A mutant may act on messages that are obsolete in
   * the original protocol.
   *
   * @internal
   */
  readonly mutant?: string | undefined;
}

/** The options that say which findings about a machine count as errors. */
export interface FindingOptions {
  /** With `error`, a single machine that gets stuck is a violation. `warning` by default. */
  readonly stuck?: 'warning' | 'error' | undefined;
  /** With `error`, an event or message that a state ignores is a violation. `note` by default. */
  readonly ignored?: 'note' | 'error' | undefined;
  /**
   * Whether a single machine must go on as before if it is stored and restored, in every state.
   * False by default.
   */
  readonly restore?: boolean | undefined;
}

/** The options with which a search is started. `withAids` makes them from those of a check. */
export interface AidedOptions extends AsyncCheckOptions {
  readonly aids: SearchAids;
}

/**
 * The functions that one search needs from another. The check passes them in, so that no search
 * imports another.
 */
export interface SearchAids {
  /** Makes the reduction for the option `symmetry`. */
  readonly reduceBySymmetry: () => NonNullable<Features['canonicalForm']>;
  /**
   * The work of the symmetry reduction, for a search of `system` that has generated this many
   * states.
   */
  readonly workOfSymmetry: (system: System, generated: number) => number;
  readonly probeGrowth: StartGrowthProbe;
  /**
   * The limit on states if the options set no `statesMax`. Only the model of a single machine has
   * such a default.
   */
  readonly defaultStatesMax: (model: Model) => number | undefined;
}
