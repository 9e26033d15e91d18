/**
 * The interface that a search implements to take turns with other searches. To add a search, begin
 * here, and then see `docs/how-it-works/12-choosing-searches.md`.
 */
import type { StateSlots } from '../engine/system/state-slots.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import type { CheckProgress, RoundsResult } from '../engine/verdict/verdict.ts';
import type { Model } from '../protocol/model.ts';
import type { EarlyEnding, SearchOutcome, StoredRun } from './outcome.ts';
import type { Ledger } from './ledger-entry.ts';
import type { ModelFact } from './model-facts.ts';

/** A search of one model that advances in slices, so that it can take turns with other searches. */
export interface SlicedSearch {
  /**
   * The work that the search has done so far, not counting its local steps. `workOf` defines the
   * unit.
   */
  readonly work: number;
  /** The number of local steps, which are steps of one chart, that the search has asked for. */
  readonly localSteps: number;
  /**
   * The search's tables of local states and computed steps. They are replaced if the search has to
   * start again.
   */
  readonly tables?: StateSlots | undefined;
  /**
   * The states that the search has stored, and their compiled model. Only a search that stores
   * states one by one has this.
   */
  readonly run?: StoredRun;
  /**
   * True if the search has paused in the middle of a slice, because the caller's clock asked for a
   * pause. A turn must not end there, or the result would depend on the speed of the computer.
   */
  readonly isInSlice?: boolean;
  /**
   * True if the last slice has changed what the search reports, as by completing a bound. Its turn
   * then ends, so that the schedule reacts at once.
   */
  readonly isAtMilestone?: boolean;
  /**
   * Works for some milliseconds, and returns whether there is more to do.
   *
   * @throws SpecError for an error in a chart or a property.
   */
  advance(): boolean;
  /**
   * The search's numbers of states and its memory use. It is called after every slice, so it must
   * be cheap.
   */
  progress(): CheckProgress;
  /**
   * How far the search has come. The schedule reads this after every turn, to choose the search
   * that gets the next one.
   */
  status(): SearchStatus;
  /**
   * All that the search knows about the model by now. After every turn, this list replaces the last
   * one.
   */
  facts?(): readonly ModelFact[];
  /** The counterexamples and witnesses found since the last call. */
  newTraces?(): readonly EarlyTrace[];
  /**
   * What the search has decided, if anything. If `ending` is given, the search first stops for that
   * reason.
   */
  outcome(ending?: SearchOutcome['ending']): SearchOutcome | undefined;
  /**
   * Called instead of `outcome('stopped')` if the schedule gives the search no more work, although
   * properties are open.
   */
  giveUp?(): SearchOutcome | undefined;
  /**
   * Entries for the ledger that belong to no outcome. The schedule collects them when the search
   * ends.
   */
  lastEntries?(): Ledger;
}

/**
 * How far a search has come, and whether it has something to report. What it knows about the model
 * is a {@link ModelFact}.
 */
export interface SearchStatus {
  /** The number of states found. For random runs, the number of steps. */
  readonly states: number;
  /**
   * The work of the search, counting each local step in full even if it was reused from another
   * search. So the figure doesn't depend on which other searches run.
   */
  readonly ownWork?: number;
  /** For a search that raises a bound: what `ownWork` is expected to be once the next is complete. */
  readonly workAtNextBound?: number;
  /**
   * Whether the search deserves more work, because it is about to end or is following up on a sign
   * of a violation.
   */
  readonly isPromising?: boolean;
  /** Whether the search has verdicts to report if the check ends now. */
  readonly hasVerdicts?: boolean;
  /**
   * Whether the search has found a trace and is still shortening it. The check must not pass before
   * it has that trace.
   */
  readonly hasFinding?: boolean;
  /** The caller's limit, such as `statesMax`, that has ended the search. */
  readonly limit?: EarlyEnding | undefined;
  /** The properties that the search has turned out not to decide. */
  readonly givenUp?: readonly string[];
  /** A property without which the search would have far fewer states. */
  readonly hinderedBy?: string | undefined;
  /** Why the search can't prove some properties, as a clause for the result. */
  readonly unsuited?: string | undefined;
  /** For the search by rounds: what it has covered so far. */
  readonly completed?: RoundsResult | undefined;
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

/** Wraps an outcome that is already known as a search, which ends in its first turn. */
export function finishedSearch(outcome: SearchOutcome): SlicedSearch {
  return {
    work: 0,
    localSteps: 0,
    advance: () => false,
    progress: () => noProgress,
    status: () => ({ states: outcome.distinctStates }),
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
