/** What a search can report to the ledger of a check. `judge` in `check/ledger.ts` derives each verdict from these entries. */
import type { StartedWait } from '../engine/system/time/clock-reads.ts';
import type { EarlyEnding, SearchName } from './outcome.ts';
import type { PropertyResult, Scope } from '../engine/verdict/verdict.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import type { WorkSource } from '../protocol/budgets.ts';

/** One thing that a search has established. The order of entries never changes a verdict. */
export type LedgerEntry =
  | FoundRun
  | NoRun
  | Suspicion
  | Undecided
  /** A search that was due couldn't finish. `by` is the caller's limit, or `work` if the search gave up by itself. */
  | { readonly kind: 'stopped'; readonly by: EarlyEnding | 'work' }
  | { readonly kind: 'fact'; readonly fact: LedgerFact };

/** An entry about one property. */
interface Claim {
  readonly property: string;
  readonly by: SearchName;
}

/** A counterexample or a witness that was replayed. */
export interface FoundRun extends Claim {
  readonly kind: 'run';
  /** Undefined if the last search has confirmed that a `reachable` property has no witness. */
  readonly trace: Trace | undefined;
  readonly isShortest: boolean;
}

/** A search has covered all runs in the scope `within`, and has found no counterexample or, for a goal, no witness. */
export interface NoRun extends Claim {
  readonly kind: 'no run';
  readonly within: Scope;
  /** The limits of the scope that Faultline has chosen. They must be large enough. The user's own limits always are. */
  readonly chosen?: readonly (keyof Scope)[];
  /** Present if Faultline has chosen budgets for work: their sources, the budget of each, and the lowest that passes. */
  readonly budget?: {
    readonly sources: readonly WorkSource[];
    readonly max: number;
    readonly least: number;
  };
  readonly notes?: ResultNotes;
}

/** A reason not to pass a property. A search that covers `within` and finds no run dismisses it. */
export interface Suspicion extends Claim {
  readonly kind: 'suspicion';
  readonly within: Scope;
  /** Present if the property is violated on the grid of `within`, but may hold between or after its moments. */
  readonly violation?: GridViolation;
  /** Present if the suspected run needs a counter to reach this value. It then only keeps a chosen limit from passing. */
  readonly behind?: number;
  readonly notes?: ResultNotes;
}

/** A cycle, a deadlock, a trap or an unreached goal that a search in ticks has found. */
export interface GridViolation extends Pick<FoundRun, 'trace' | 'isShortest'> {
  /** Whether it is only a violation if no moment between two ticks undoes it, as with an unreached goal. */
  readonly needsAllMoments: boolean;
  /** Whether it claims that nothing happens after a horizon either, which only samples of later times have tested. */
  readonly needsLaterTimes?: boolean;
}

/**
 * A search has visited all of `within`, and still can't decide the property. So the property doesn't pass in a smaller
 * scope either.
 */
export interface Undecided extends Claim {
  readonly kind: 'undecided';
  readonly within: Scope;
  readonly notes?: ResultNotes;
}

/** The explanations that an entry passes on to the result of its property, such as why the verdict is unknown. */
export type ResultNotes = Pick<PropertyResult, 'why' | 'cutOff' | 'copiesMax'>;

/** What a search has learned that can change a verdict. A `ModelFact`, in contrast, only guides the schedule. */
export type LedgerFact =
  /** The model has this wait, in the declared ticks. A horizon that Faultline has chosen only passes if it reaches `endMs`. */
  | { readonly kind: 'wait'; readonly wait: StartedWait; readonly endMs: number }
  /**
   * The climb has followed the runs that a bound cut off while they waited for a goal, and has raised a counter to
   * `most`.
   */
  | { readonly kind: 'climbed'; readonly most: number }
  /** The code only compares times with these durations. Zones know that if they could follow all code that they have met. */
  | { readonly kind: 'thresholds'; readonly allMs: readonly number[] };

/** All entries of a check. A single entry decides nothing, because another entry may overrule it. */
export type Ledger = readonly LedgerEntry[];
