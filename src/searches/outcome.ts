/** What every search hands back when it ends. The check builds its result from these outcomes. */
import type { SpecCoverage } from './exercised-parts.ts';
import type { StateSlots } from '../engine/system/state-slots.ts';
import type { PropertyResult, RoundsResult, SearchResult } from '../engine/verdict/verdict.ts';
import type { Ledger } from './ledger-entry.ts';
import type { Growth } from './growth.ts';
import type { SearchRun } from '../engine/verdict/search-run.ts';
import type { ValueCount } from './value-counts.ts';
import type { RunBound } from '../engine/verdict/run-bound.ts';

/**
 * What a search has found. It has no overall verdict: `conclude` derives that, and makes the result
 * of the check.
 */
export interface SearchOutcome extends SearchResult {
  /** The values that kept growing until the search was stopped, or chose a bound. */
  readonly growth: readonly Growth[];
  /** The two parts of the state with the most values, if the search was cut short. */
  readonly largest?: readonly ValueCount[];
  readonly hindrance?: Hindrance;
  /**
   * The tables of computed steps, which the audits of the spec read. There is one entry per search
   * that has taken turns, and none if the model doesn't start.
   */
  readonly knownSteps: readonly KnownSteps[];
  /**
   * Finds out which parts of the spec were exercised. The first call can take as long as the
   * search.
   */
  readonly measureCoverage: () => SpecCoverage;
  /** The search with its stored states, if it has stored them one by one. */
  readonly run?: StoredRun | undefined;
  readonly doubts?: readonly SearchDoubt[];
  /**
   * The entries that decide the verdicts. If they are absent, `ledgerOf` derives them from
   * `properties`.
   */
  readonly ledger?: Ledger;
}

/**
 * A warning about something that a particular search couldn't cover. The result of the check shows
 * it as a doubt.
 */
export type SearchDoubt =
  /**
   * The premise of a property was only seen to be true in a simplified model, in which delivered
   * messages stay in flight. It may never be true in a real run.
   */
  | { readonly kind: 'unseen premise'; readonly premise: string }
  /**
   * The value `what` keeps growing even within the user's bound on runs, so the search of that
   * bound can't finish.
   */
  | { readonly kind: 'endless bound'; readonly counts: RunBound['counts']; readonly what: string }
  /** A context or message has become too large for the search. `problem` names it. */
  | { readonly kind: 'large data'; readonly problem: string }
  | { readonly kind: 'untested deadlocks' };

/** What keeps the zone search from deciding a model, among the things that a user can change. */
export type Hindrance =
  | { readonly kind: 'expression' | 'name' | 'budgets' }
  | { readonly kind: 'collection'; readonly name: string; readonly size: number }
  | { readonly kind: 'processes'; readonly role: string; readonly count: number };

/**
 * The view that other searches and the schedule have of a search that stores every state
 * individually.
 */
export interface StoredRun extends SearchRun {
  /**
   * Whether the messages in flight are proved to be unbounded, so that the search can never visit
   * all states.
   */
  isEndless(): boolean;
}

/**
 * The searches that can take turns. `reduced` is the plain search without the messages that it
 * infers to be obsolete. `symmetric` also merges states that differ only by a permutation of
 * symmetric processes. `covering` decides safety for any number of equal messages, and `bounded`
 * decides the other properties with a bound on these copies. If something keeps growing, `cheapest`
 * checks all runs up to a bound on timeouts and stimuli, and the `climb` samples longer runs.
 * `zones` decide safety, deadlocks and liveness for all times and counters, and `rounds` decides
 * safety one term, ballot or epoch at a time. The name `long run` is
 * accepted by this type, but never occurs in a result.
 */
export type SearchName = (typeof searchNames)[number] | 'long run';

/** The names of the searches, in the order of a result's `searches`. */
export const searchNames = [
  'plain',
  'symbolic',
  'reduced',
  'symmetric',
  'covering',
  'bounded',
  'cheapest',
  'climb',
  'walks',
  'zones',
  'rounds',
] as const;

/** What one of the searches that took turns has done. */
export interface SearchReport {
  /** The name of the search, such as `plain` or `covering`. */
  readonly name: SearchName;
  /** The number of states that the search found. For random walks, the number of steps. */
  readonly states: number;
  /** The properties whose verdicts are from this search. */
  readonly decided: readonly string[];
  /** The properties that this search has decided with a trace that may not be a shortest one. */
  readonly maybeLonger: readonly string[];
  /**
   * Why the search turned out not to suit the model, for example because symmetric processes aren't
   * alike.
   */
  readonly refusal?: string;
  /** For the searches by covering and by rounds: why it has left some or all properties open. */
  readonly unsuited?: string;
  /** For the search by rounds: the rounds that it has completed, even if it was stopped later. */
  readonly completed?: RoundsResult;
}

/** The steps that a search has computed, and the properties that it has decided with them. */
export interface KnownSteps {
  readonly tables: StateSlots;
  readonly isExplored: boolean;
  /**
   * True if `tables` only has the steps of some sample runs. The zone search has no concrete
   * states, so it replays such runs to give the audit steps to read.
   */
  readonly isRandom?: boolean;
  readonly properties: readonly string[];
}

/** How a limit or the caller has ended a search. */
export type EarlyEnding = Exclude<SearchResult['ending'], 'complete' | 'stopped'>;

/** Whether a search has ended before it was complete or had found a violation. */
export function isCutShort(ending: SearchResult['ending']): ending is EarlyEnding {
  return ending !== 'complete' && ending !== 'stopped';
}

/**
 * Builds `SearchOutcome.knownSteps` for a search that has computed all its steps in one set of
 * tables.
 */
export function knownStepsOf(found: SearchResult, tables: StateSlots): readonly KnownSteps[] {
  const properties = found.properties.map(({ name }) => name);
  return [{ tables, isExplored: found.isExplored, properties }];
}

/**
 * An empty coverage, for a search that hasn't kept the states that it would need to measure one.
 */
export function unknownCoverage(): SpecCoverage {
  return { complete: false, items: [] };
}

/**
 * Returns a function that calls `compute` once and caches the value. It then drops `compute`, whose
 * closure may hold all states in memory.
 */
export function once<Value>(compute: () => Value): () => Value {
  let pending: (() => Value) | undefined = compute;
  let value: Value;
  return () => {
    if (pending !== undefined) value = pending();
    pending = undefined;
    return value;
  };
}

/**
 * Whether a search has left out longer runs because of budgets, a bound, a depth, or a time limit
 * that Faultline has chosen. Anything that the search hasn't seen may still happen in those runs.
 */
export function hasLongerRuns({
  bound,
  aging,
  model,
  frontier = 0,
  constrainedStates = 0,
  properties = [],
}: Partial<Pick<SearchResult, 'bound' | 'aging' | 'model' | 'frontier' | 'constrainedStates'>> & {
  readonly properties?: readonly Pick<PropertyResult, 'scope'>[];
}): boolean {
  const hasMoreWork = model?.budgets !== undefined && constrainedStates > 0;
  const hasMoreRounds = properties.some(({ scope }) => scope?.rounds !== undefined);
  return (
    hasMoreWork || hasMoreRounds || bound !== undefined || aging?.why !== undefined || frontier > 0
  );
}
