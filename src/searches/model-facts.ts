/**
 * What a running search can find out about a model, apart from its verdicts. The schedule keeps
 * these facts, and chooses the searches by them. So one search can profit from
 * another without importing it.
 */
import type { RunBound } from '../engine/verdict/run-bound.ts';
import type { ConfirmedGrowth } from './growth.ts';
import type { EarlyEnding, SearchOutcome } from './outcome.ts';

/** One thing that a search knows about the model. A search reports each kind at most once. */
export type ModelFact = SizeFact | MessageFact | GrowthFact | CoverageFact | ZoneFact;

/** The facts of one kind. */
export type FactOf<Kind extends ModelFact['kind']> = Extract<ModelFact, { kind: Kind }>;

type SizeFact =
  | {
      readonly kind: 'levels';
      /** For each depth of a breadth-first search, the number of states at all smaller depths. */
      readonly statesBefore: readonly number[];
    }
  /** The model is proved to have at least `count` reachable states. */
  | { readonly kind: 'states at least'; readonly count: number };

type MessageFact =
  /** No step so far has sent a message. */
  | { readonly kind: 'no messages' }
  /** Some loop adds messages and can be repeated forever, so no search can store every state. */
  | { readonly kind: 'unbounded messages' }
  /**
   * No message is ever obsolete, so a search that drops obsolete messages only repeats the plain
   * search.
   */
  | { readonly kind: 'no obsolete messages' };

type GrowthFact =
  /** The states so far have a number, a list or an inbox that has begun to rise. */
  | { readonly kind: 'possible growth' }
  /** Random runs have raised a value so often that it probably keeps growing. */
  | { readonly kind: 'likely growth'; readonly growth: ConfirmedGrowth }
  /** A value has become so high or so large that the check treats the model as infinite. */
  | { readonly kind: 'growth'; readonly growth: ConfirmedGrowth }
  /** A list has become too long for a proof by zones. It may still have a maximum length. */
  | { readonly kind: 'growing list'; readonly growth: ConfirmedGrowth }
  | Trend
  | {
      readonly kind: 'followed waits';
      /**
       * How many results of liveness properties have been followed up. In each, a bound had cut off
       * a run before its goal, and random steps have since continued that run to look for a
       * livelock.
       */
      readonly count: number;
    };

/** How the numbers and the lengths of lists develop in long random runs. */
interface Trend {
  readonly kind: 'trend';
  /**
   * Each number or list that has become large in the random runs, with the highest value or length
   * so far.
   */
  readonly highest: readonly Pick<ConfirmedGrowth, 'what' | 'most'>[];
  /**
   * Whether a value is high and still rising, so that it will soon be known whether it keeps
   * growing.
   */
  readonly isRising: boolean;
  /**
   * Whether the first random runs are over, no value has risen far, and no run is being kept from a
   * liveness goal.
   */
  readonly isFlat: boolean;
  /** Whether the random runs have had all the work that was planned for them. */
  readonly isFinal: boolean;
}

type CoverageFact =
  /**
   * A search has covered all runs: with steps at any moment, not just at ticks, and however high
   * counters get.
   */
  { readonly kind: 'all runs covered' } | CompletedBound | CompletedBudgets | CompletedRounds;

/** The terms, ballots or epochs within which a search has covered all runs. */
interface CompletedRounds {
  readonly kind: 'completed rounds';
  readonly count: number;
  /** What `SearchStatus.ownWork` was at the end of the last one. */
  readonly work: number;
}

/**
 * The highest bound on the length of runs within which a search has visited all states and judged
 * the properties.
 */
export interface CompletedBound {
  readonly kind: 'completed bound';
  readonly bound: RunBound;
  readonly outcome: SearchOutcome;
  /**
   * The transitions that the runs within the bound take, by their names in `Reached.transitions`.
   */
  readonly reached: ReadonlySet<string>;
}

/** The highest budgets that the check has chosen, and within which it has covered all runs. */
export interface CompletedBudgets {
  readonly kind: 'completed budgets';
  /** How often each process may take each limited stimulus or timer. */
  readonly max: number;
  /** Whether no property is undecided within the budgets, so that the check can offer them. */
  readonly coversAll: boolean;
  /** The transitions that the runs within the budgets take, as `Reached.transitions` names them. */
  readonly reached: () => ReadonlySet<string>;
}

type ZoneFact =
  | Comparisons
  /**
   * Zones can't prove anything in this model. `isBoundTheCause` is true if only a user's bound
   * prevents a proof.
   */
  | { readonly kind: 'no proof by zones'; readonly isBoundTheCause: boolean }
  /**
   * How many zones the model has. `isHigh` is true for thousands: a search in ticks would then have
   * millions of states.
   */
  | { readonly kind: 'zone count'; readonly isHigh: boolean }
  /** The zones of the model exceed one of the caller's limits. */
  | { readonly kind: 'too many zones'; readonly limit: EarlyEnding };

/** The constants with which the code of the charts compares its times. */
interface Comparisons {
  readonly kind: 'comparisons';
  /** The durations with which the code compares times, such as the length of a lease. */
  readonly durationsMs: ReadonlySet<number>;
}
