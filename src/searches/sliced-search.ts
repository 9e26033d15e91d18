/**
 * The interface that a search implements to take turns with other searches. To add a search, begin here, and then see
 * `docs/how-it-works/12-choosing-searches.md`.
 */
import type { StateSlots } from '../engine/system/state-slots.ts';
import type { RunBound } from '../engine/verdict/run-bound.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import type { CheckProgress } from '../engine/verdict/verdict.ts';
import type { Model } from '../protocol/model.ts';
import type { EarlyEnding, SearchOutcome, StoredRun } from './outcome.ts';
import type { Ledger } from './ledger-entry.ts';
import type { ConfirmedGrowth } from './growth.ts';

/** A search of one model that advances in slices, so that it can take turns with other searches. */
export interface SlicedSearch {
  /** The work done so far, without the local steps: see `workOf`. */
  readonly work: number;
  /** The number of local steps, which are steps of one chart, that the search has asked for. */
  readonly localSteps: number;
  /** The tables of the compiled system that is being searched. A restart may replace them. */
  readonly tables?: StateSlots | undefined;
  /** The search itself, if it stores all states of the model one by one. */
  readonly run?: StoredRun;
  /** True after a pause that depends on the clock. If a turn ended there, the result would depend on the clock, too. */
  readonly isInSlice?: boolean;
  /** True if the turn has to end after this slice, so that every caller gets the same result. */
  readonly isAtMilestone?: boolean;
  /**
   * Works for some milliseconds, and returns whether there is more to do.
   *
   * @throws SpecError for an error in a chart or a property.
   */
  advance(): boolean;
  progress(): CheckProgress;
  standing(): Standing;
  /** The counterexamples and witnesses found since the last call. */
  newTraces?(): readonly EarlyTrace[];
  /** What the search has decided, if anything. If `ending` is given, the search first stops for that reason. */
  outcome(ending?: SearchOutcome['ending']): SearchOutcome | undefined;
  /** Called instead of `outcome('stopped')` if the schedule gives the search no more work, although properties are open. */
  giveUp?(): SearchOutcome | undefined;
  /** Further entries for the ledger, which the schedule collects when the search ends. They need no outcome. */
  lastEntries?(): Ledger;
}

/** How far a search has come, and the facts that it has found out about the model. */
export interface Standing {
  /** The number of states found. For random walks, the number of steps. */
  readonly states: number;
  /** For each depth of a breadth-first search, the number of states before that depth. */
  readonly statesBefore?: readonly number[];
  /** The fewest bytes that each state of the model needs. 0 if the search leaves out some states. */
  readonly stateBytes?: number;
  /** The work as if no other search had computed local steps for this one: see `ownWorkOf`. */
  readonly ownWork?: number;
  /** A proved lower bound on the number of reachable states. */
  readonly statesMin?: number;
  /** Whether the search has verdicts to report if the check ends now. */
  readonly hasVerdicts?: boolean;
  /** Whether the search has found a trace and is still shortening it. The check must not pass before it has that trace. */
  readonly hasFinding?: boolean;
  /** The highest bound on runs at which the search has decided the properties. */
  readonly completed?: CompletedBound | undefined;
  /** Whether the search has found a loop that adds messages and can be repeated forever. */
  readonly hasRepeats?: boolean;
  /** Whether the states have a number, a list or an inbox that may keep growing. */
  readonly mayGrow?: true;
  /** Whether any message has been sent. */
  readonly hasMessages?: boolean;
  /** Whether the search's reduction has turned out not to apply, so that it only repeats the plain search. */
  readonly isRedundant?: boolean;
  /** Whether the search is about to end, or follows a hint at a violation. */
  readonly isPromising?: boolean;
  /** Whether zones can't prove anything in this model. */
  readonly isBlocked?: boolean;
  /** Whether a user's bound is the reason why zones can't prove anything. */
  readonly isHeldBack?: boolean;
  /** Whether the search has covered all runs, at every moment and with any counters. Only zones can. */
  readonly isProved?: boolean;
  /** Whether there are many zones. A search in ticks then has millions of states. */
  readonly hasManyZones?: boolean;
  /** Whether zones have found a counter. */
  readonly hasCounters?: boolean;
  /** The highest constant with which the code compares a counter. Infinity if zones have found no counter. */
  readonly ceiling?: number;
  /** The durations with which the code compares times. */
  readonly thresholdsMs?: ReadonlySet<number>;
  /** The value that keeps growing, if the climb has confirmed one. */
  readonly growth?: ConfirmedGrowth | undefined;
  /** The value that keeps growing, or that the climb has raised so often that it probably does. */
  readonly risen?: ConfirmedGrowth | undefined;
  /** The list that has kept zones from a proof. It may have a ceiling. */
  readonly growingList?: ConfirmedGrowth | undefined;
  /** The highest budgets that the check has chosen and completed. */
  readonly budgeted?: CompletedBudgets | undefined;
  /** How far the climb has raised the numbers and lengths that have become high. */
  readonly reach?: readonly Pick<ConfirmedGrowth, 'what' | 'most'>[];
  /** Whether a value is high and still rising, so that the climb will soon know whether it keeps growing. */
  readonly isRising?: boolean;
  /** Whether the climb has looked around, and no value has risen far. */
  readonly isFlat?: boolean;
  /** Whether the climb has done all its work. */
  readonly isDone?: boolean;
  /** Whether the climb still looks for a ceiling of the value that keeps growing. */
  readonly followsGrowth?: boolean;
  /** Whether every property looks like a livelock to the climb, so that none can pass. */
  readonly hasOnlyLivelocks?: boolean;
  /** The number of results that the climb has taken over, to follow the runs that a bound cut off before their goal. */
  readonly followedWaits?: number;
  /** The limit that has ended the search without an outcome. */
  readonly limit?: EarlyEnding | undefined;
  /** The limit at which zones have left the decision to other searches. */
  readonly withdrawnAt?: EarlyEnding | undefined;
  /** Why the search can't prove some properties, as a clause. */
  readonly unsuited?: string | undefined;
}

/** What a search knows about all runs within a bound. */
export interface CompletedBound {
  readonly bound: RunBound;
  readonly outcome: SearchOutcome;
  /** The transitions in these runs: see `Reached`. */
  readonly reached: ReadonlySet<string>;
  /** The factor by which the states have grown since the previous completed bound. */
  readonly factor: number;
  /** The work up to this bound: see `ownWorkOf`. */
  readonly work: number;
}

/** What a check knows about all runs within the budgets that it has chosen. */
export interface CompletedBudgets {
  /** Whether the budgets are high enough to pass, and every property is decided within them. */
  readonly isPassing: boolean;
  /** The transitions in these runs: see `Reached`. */
  readonly reached: () => ReadonlySet<string>;
  /** An estimate of the work that the search will have done once it has completed the next higher budget. */
  readonly nextWork: number;
}

/** A counterexample or witness that a search has found before its end. */
export interface EarlyTrace {
  readonly name: string;
  readonly trace: Trace;
  readonly isShortest: boolean;
}

/** The progress of a search that has no states. */
export const noProgress: CheckProgress = {
  distinct: 0,
  generated: 0,
  frontier: 0,
  depth: 0,
  bytes: 0,
  liveness: undefined,
};

/** A search whose outcome is known from the start. */
export function finishedSearch(outcome: SearchOutcome): SlicedSearch {
  return {
    work: 0,
    localSteps: 0,
    advance: () => false,
    progress: () => noProgress,
    standing: () => ({ states: outcome.distinctStates }),
    outcome: () => outcome,
  };
}

/** The model with only some of its properties. */
export function askingOnly(model: Model, names: readonly string[]): Model {
  return {
    ...model,
    properties: Object.fromEntries(names.map((name) => [name, model.properties[name]!])),
  };
}
