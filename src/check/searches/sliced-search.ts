import type { StateSlots } from '../../engine/system/state-slots.ts';
import type { RunBound } from '../../engine/verdict/run-bound.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import type { CheckProgress } from '../../engine/verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';
import type { CheckRun } from '../check-run.ts';
import type { EarlyEnding, SearchOutcome } from '../search.ts';

/** A search of one model that advances in slices, so that it can take turns with other searches. */
export interface SlicedSearch {
  /** Its work so far, without local steps: see `workOf`. */
  readonly work: number;
  /** The number of local steps that it has asked for. */
  readonly localSteps: number;
  /** The tables of its present search. */
  readonly tables?: StateSlots | undefined;
  /** The search itself, if it stores all states of the model one by one. */
  readonly run?: CheckRun;
  /** True after a pause that depends on the clock. If a turn ended there, the result would depend on the clock, too. */
  readonly isInSlice?: boolean;
  /**
   * Works for some milliseconds, and returns whether there is more to do.
   *
   * @throws SpecError for an error in a chart or a property.
   */
  advance(): boolean;
  progress(): CheckProgress;
  standing(): Standing;
  /** The traces that it has found since the last call. */
  newTraces?(): readonly EarlyTrace[];
  /** What it has decided, if anything. With an ending, it stops first. */
  outcome(ending?: SearchOutcome['ending']): SearchOutcome | undefined;
}

/** How far a search has come. */
export interface Standing {
  /** The number of states that it has found. For random walks, the number of steps. */
  readonly states: number;
  /** Of a breadth-first search: for each depth, the number of states before it. */
  readonly statesBefore?: readonly number[];
  /** A proved lower bound on the number of reachable states. */
  readonly statesMin?: number;
  /** Whether it has verdicts to report if the check ends now. */
  readonly hasVerdicts?: boolean;
  /** Whether it is shortening a trace. The check must not pass before it has got that trace. */
  readonly hasFinding?: boolean;
  /** The highest bound on runs at which it has decided the properties. */
  readonly completed?: CompletedBound | undefined;
  /** Whether it has found a loop that adds messages, and can be repeated forever. */
  readonly hasRepeats?: boolean;
  /** Whether its reduction has turned out not to apply, so that it repeats the plain search. */
  readonly isRedundant?: boolean;
  /** Of zones: whether their queue has begun to shrink, or they are following a hint at a violation. */
  readonly isPromising?: boolean;
  /** Of zones: whether a proof is ruled out, and whether growing data is the reason. */
  readonly isBlocked?: boolean;
  readonly isEndless?: boolean;
  /** Of zones: whether each counter may stop at a constant of the code. */
  readonly mayBeFinite?: boolean;
  /** The limit that has ended it without an outcome. */
  readonly limit?: EarlyEnding | undefined;
  /** Why it can't prove some properties, as a clause. */
  readonly unsuited?: string | undefined;
}

/** What a search knows about all runs within a bound. */
export interface CompletedBound {
  readonly bound: RunBound;
  readonly outcome: SearchOutcome;
  /** The transitions in these runs: see `Reached`. */
  readonly reached: ReadonlySet<string>;
  /** By how much the states have grown since the bound before. */
  readonly factor: number;
  /** The work up to this bound: see `ownWorkOf`. */
  readonly work: number;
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
