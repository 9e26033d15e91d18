import type { SharedSteps } from '../../engine/system/shared-steps.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import type { SearchPolicy } from './search-policy.ts';

/** The searches that a caller can run, and the limits that only Faultline itself sets. */
export interface SchedulerSettings {
  /** Loads the table of searches. It is called unless the first turn decides the check. */
  readonly policies: () => readonly SearchPolicy[] | Promise<readonly SearchPolicy[]>;
  /** The search with which the check begins instead of the plain search, such as the one that `symbolic` asks for. */
  readonly first?: SearchPolicy | undefined;
  /** Set if zones have proved a similar model, such as a mutant's original. Zones then start at once, and ignore any bound on runs. */
  readonly prefersZones?: boolean | undefined;
  /** Whether an outer check has chosen the budgets of this model. That check looks beyond them, and needs no counts. */
  readonly hasChosenBudgets?: boolean | undefined;
  /** The default horizon to begin with, if the model is known to read the clock. */
  readonly horizon?: number | undefined;
  /** Ends the check as `statesMax` does, after this much work. A plain search that is wanted and can finish is exempt. */
  readonly workMax?: number | undefined;
  /**
   * Whether a search's tables have grown too large. It is called before each slice, and true ends the search as
   * `statesMax` does.
   */
  readonly isOutgrown?: ((tables: StateSlots) => boolean) | undefined;
  /** The local steps that the caller shares between several checks. */
  readonly steps?: SharedSteps | undefined;
  /** For tests: shortens the turns, and most limits on work, by this factor, so that small models need several searches, too. */
  readonly scale?: number | undefined;
}
