import type { SharedSteps } from '../../engine/system/shared-steps.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import type { SearchPolicy } from './search-policy.ts';

/** The searches that a caller can run, and the limits that only Faultline itself sets. */
export interface SchedulerSettings {
  /**
   * Loads the policies of all searches that the caller can run. It isn't called if the first turn
   * decides the check.
   */
  readonly policies: () => readonly SearchPolicy[] | Promise<readonly SearchPolicy[]>;
  /**
   * The search with which the check begins instead of the plain search, such as the one that
   * `symbolic` asks for.
   */
  readonly first?: SearchPolicy | undefined;
  /**
   * Set if zones have proved a similar model, such as a mutant's original. Zones then start at
   * once, and ignore any bound on runs.
   */
  readonly prefersZones?: boolean | undefined;
  /**
   * Whether this check runs inside another check, which has chosen the model's budgets. The outer
   * check looks beyond these budgets itself, and doesn't need the plain search to finish for its
   * number of states.
   */
  readonly hasChosenBudgets?: boolean | undefined;
  /**
   * The horizon to begin with, in ticks, if the model declares none but is already known to read
   * the clock.
   */
  readonly horizon?: number | undefined;
  /**
   * Ends the check as `statesMax` does, after this much work. The work of the plain search is
   * exempt if the caller wants its result, and it isn't known to have unbounded messages.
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
