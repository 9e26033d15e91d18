/**
 * What a search can report to the ledger of a check. `judge` in `check/ledger.ts` derives each verdict from these
 * entries.
 */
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
  /**
   * A search that the check needed couldn't finish. `by` is the caller's limit, or `work` if the search gave up by
   * itself.
   */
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
  /** The counterexample or witness. Undefined if the entry confirms that a `reachable` property has no witness. */
  readonly trace: Trace | undefined;
  readonly isShortest: boolean;
}

/** A search has covered all runs in the scope `within`, and has found no counterexample or, for a goal, no witness. */
export interface NoRun extends Claim {
  readonly kind: 'no run';
  readonly within: Scope;
  /**
   * Which limits of the scope Faultline has chosen, and not the user. Only these must reach a minimum for
   * `holds in bounds`.
   */
  readonly chosen?: readonly (keyof Scope)[];
  /**
   * Present if Faultline has chosen budgets. It lists the stimuli and timers that are limited. Each process may take
   * each of them `max` times, and `holds in bounds` needs a `max` of at least `least`.
   */
  readonly budget?: {
    readonly sources: readonly WorkSource[];
    readonly max: number;
    readonly least: number;
  };
  readonly notes?: ResultNotes;
}

/**
 * A sign of a violation that keeps a property from passing. A search that covers the scope `within` and finds no
 * counterexample dismisses it.
 */
export interface Suspicion extends Claim {
  readonly kind: 'suspicion';
  readonly within: Scope;
  /**
   * Present if the property is violated at the moments that `within` covers, but may hold once steps can happen between
   * or after these moments.
   */
  readonly violation?: GridViolation;
  /**
   * Present if the suspected bug needs a counter to reach this value. Such a suspicion only keeps a property from
   * passing within limits that Faultline has chosen, and not within the user's own.
   */
  readonly behind?: number;
  readonly notes?: ResultNotes;
}

/** A cycle, a deadlock, a trap or an unreached goal that a search in ticks has found. */
export interface GridViolation extends Pick<FoundRun, 'trace' | 'isShortest'> {
  /**
   * Whether the violation may disappear if steps can also happen between two ticks. For example, a step at half a tick
   * may reach a goal that no run in whole ticks reaches.
   */
  readonly needsAllMoments: boolean;
  /**
   * True if the violation, such as a deadlock, is only real if nothing happens at any later time either. The search has
   * only tried some of those later times.
   */
  readonly needsLaterTimes?: boolean;
}

/**
 * A search has visited all states in the scope `within`, and still can't decide the property. This entry also keeps the
 * property from passing within a smaller scope, such as a lower bound on runs.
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
  /**
   * The model has a delay, such as a timeout or a lease, measured in the declared ticks. A horizon that Faultline has
   * chosen only suffices for `holds in bounds` if it reaches `endMs`.
   */
  | { readonly kind: 'wait'; readonly wait: StartedWait; readonly endMs: number }
  /**
   * The climb has looked beyond the check's limits. It has continued the runs that a bound cut off before their
   * liveness goal, and has raised a counter as high as `most`.
   */
  | { readonly kind: 'climbed'; readonly most: number }
  /**
   * The code compares times with no other durations than `allMs`. The zone search reports this if it could analyze all
   * the code that it has met.
   */
  | { readonly kind: 'thresholds'; readonly allMs: readonly number[] };

/** All entries of a check. A single entry decides nothing, because another entry may overrule it. */
export type Ledger = readonly LedgerEntry[];
