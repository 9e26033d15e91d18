import type { SharedSteps } from '../../engine/system/shared-steps.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import type { Model } from '../../protocol/model.ts';
import type { SearchName } from '../../searches/outcome.ts';
import type { SlicedSearch } from '../../searches/sliced-search.ts';
import type { RowId } from './table.ts';
import type { Variant } from './variant.ts';

/**
 * Starts a search on a variant. Returns a reason instead if the search doesn't suit the model.
 *
 * @param model - The variant's model, without the properties that this search leaves to others.
 */
export type StartSearch = (variant: Variant, model: Model) => SlicedSearch | string;

/** How to start the rows of the table of searches. A check skips the rows that are left out. */
export type Starts = Readonly<Partial<Record<RowId, StartSearch>>>;

/** A search that runs in the place of the plain search, and that no other prover in ticks joins. */
export interface NamedSearch {
  readonly name: SearchName;
  readonly start: StartSearch;
}

/** The searches that a caller can run, and the limits that only Faultline itself sets. */
export interface SchedulerSettings {
  /**
   * The searches that the caller can run, or a function that loads them. That function isn't called
   * if the first turn of the plain search decides the check.
   */
  readonly starts: Starts | (() => Promise<Starts>);
  /** The search that an option such as `symbolic` asks for. */
  readonly named?: NamedSearch | undefined;
  /**
   * Set if zones have proved a similar model, such as a mutant's original. Zones then start at
   * once, and ignore any bound on runs.
   */
  readonly prefersZones?: boolean | undefined;
  /**
   * Whether this check runs inside another check, which has chosen the model's budgets. The outer
   * check looks beyond these budgets itself.
   */
  readonly hasChosenBudgets?: boolean | undefined;
  /**
   * The horizon to begin with, in ticks, if the model declares none but is already known to read
   * the clock.
   */
  readonly horizon?: number | undefined;
  /**
   * Ends the check as `statesMax` does, after this much work. The work of the plain search is
   * exempt if `statesMax` limits it, and it isn't known to have unbounded messages.
   */
  readonly workMax?: number | undefined;
  /**
   * Whether a search's tables have grown too large. It is called before each slice, and true ends
   * the search as `statesMax` does.
   */
  readonly isOutgrown?: ((tables: StateSlots) => boolean) | undefined;
  /** The local steps that the caller shares between several checks. */
  readonly steps?: SharedSteps | undefined;
  /**
   * For tests: shortens the turns, and most limits on work, by this factor, so that small models
   * need several searches, too.
   */
  readonly scale?: number | undefined;
}
