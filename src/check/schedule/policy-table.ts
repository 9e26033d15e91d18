/** The policies of one check. Most checks end in their first turn, so the lab loads the other policies only after it. */
import { wait, type Waiting } from '../maybe-async.ts';
import type { CheckLedger } from './check-ledger.ts';
import { plainPolicy } from './policies/plain.ts';
import type { SchedulerSettings } from './scheduler-settings.ts';
import type { SearchPolicy } from './search-policy.ts';

/** The table of searches. Until it is loaded, its only row is the search with which the check begins. */
export class PolicyTable {
  /** Earlier rows start first, and end last. */
  rows: readonly SearchPolicy[];
  #isLoaded = false;

  constructor({ first = plainPolicy }: SchedulerSettings) {
    this.rows = [first];
  }

  /** Loads all rows, unless they are loaded, and notes them in the ledger. */
  *load(ledger: CheckLedger): Waiting<void> {
    if (this.#isLoaded) return;
    const { policies, first = plainPolicy } = ledger.settings;
    ledger.policies = yield* wait(policies());
    this.rows = ledger.policies.map((row) => (row === plainPolicy ? first : row));
    this.#isLoaded = true;
  }
}
