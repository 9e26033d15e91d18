/**
 * What a search can report to the ledger of a check. `judge` in `check/ledger.ts` derives each
 * verdict from these entries.
 */
import type { EarlyEnding, SearchName } from './outcome.ts';
import type { PropertyResult, Scope } from '../engine/verdict/verdict.ts';
import type { Trace } from '../engine/verdict/trace.ts';

/** One thing that a search has established. The order of entries never changes a verdict. */
export type LedgerEntry =
  | FoundRun
  | NoRun
  | Suspicion
  | Undecided
  /**
   * A search that the check needed couldn't finish. `by` is the caller's limit, or `work` if the
   * search gave up by itself.
   */
  | { readonly kind: 'stopped'; readonly by: EarlyEnding | 'work' }
  /** The bounds that the user has declared. Without this entry, only a proof passes. */
  | { readonly kind: 'declared'; readonly bounds: Scope }
  | { readonly kind: 'fact'; readonly fact: LedgerFact };

/** An entry about one property. */
interface Claim {
  readonly property: string;
  readonly by: SearchName;
}

/** A counterexample or a witness that was replayed. */
export interface FoundRun extends Claim {
  readonly kind: 'run';
  /**
   * The counterexample or witness. Undefined if the entry confirms that a `reachable` property has
   * no witness.
   */
  readonly trace: Trace | undefined;
  readonly isShortest: boolean;
}

/**
 * A search has covered all runs in the scope `within`, and has found no counterexample or, for a
 * goal, no witness.
 */
export interface NoRun extends Claim {
  readonly kind: 'no run';
  readonly within: Scope;
  readonly notes?: ResultNotes;
}

/**
 * An unconfirmed sign of a violation, which keeps a property from passing. The suspicion is
 * dismissed if a search covers all runs in `within` and finds no counterexample.
 */
export interface Suspicion extends Claim {
  readonly kind: 'suspicion';
  readonly within: Scope;
  /**
   * Present if the property is violated at the moments that `within` covers, but may hold once
   * steps can happen between or after these moments.
   */
  readonly violation?: GridViolation;
  readonly notes?: ResultNotes;
}

/**
 * A violation that a search has found by trying steps only at whole ticks, so that it may vanish at
 * other times. It is a cycle, a deadlock, a state from which a goal is out of reach, or a goal that
 * no run has reached.
 */
export interface GridViolation extends Pick<FoundRun, 'trace' | 'isShortest'> {
  /**
   * Whether the violation may disappear if steps can also happen between two ticks. For example, a
   * step at half a tick may reach a goal that no run in whole ticks reaches.
   */
  readonly needsAllMoments: boolean;
  /**
   * True if the violation, such as a deadlock, is only real if nothing happens at any later time
   * either. The search has only tried some of those later times.
   */
  readonly needsLaterTimes?: boolean;
  /**
   * True if the run has ended at the user's time limit (the horizon), so that no later time was
   * tried.
   */
  readonly isCutOff?: boolean;
}

/**
 * A search has visited all states in the scope `within`, and still can't decide the property. This
 * entry also keeps the property from passing within a smaller scope, such as a lower bound on runs.
 */
export interface Undecided extends Claim {
  readonly kind: 'undecided';
  readonly within: Scope;
  readonly notes?: ResultNotes;
}

/**
 * The explanations that an entry passes on to the result of its property, such as why the verdict
 * is unknown.
 */
export type ResultNotes = Pick<PropertyResult, 'why' | 'cutOff' | 'copiesMax'>;

/**
 * What a search has learned that can change a result. A `ModelFact`, in contrast, only guides the
 * schedule.
 */
export type LedgerFact =
  /**
   * The zone search could only decide the property with a run in which a counter gets to `behind`,
   * and has found none.
   */
  | { readonly kind: 'ceiling'; readonly property: string; readonly behind: number }
  /**
   * Random runs (the climb) have looked beyond the check's limits. They have continued the runs
   * that a bound cut off before their liveness goal, and have raised a counter as high as `most`.
   */
  | { readonly kind: 'climbed'; readonly most: number }
  /**
   * Every comparison of two times in the code changes its result only when their difference reaches
   * one of `changesMs`, such as 1000 for `age >= 1000`. The zone search reports this fact if it
   * could analyze all the code that it has met.
   */
  | { readonly kind: 'thresholds'; readonly changesMs: readonly number[] };

/**
 * All entries of a check. A single entry decides nothing, because another entry may overrule it.
 */
export type Ledger = readonly LedgerEntry[];
