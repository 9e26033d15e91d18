/**
 * Holds the policies of one check. Most checks end in the first turn of their first search, so the
 * policies of the other searches are only loaded after that turn. This spares the lab from loading
 * their code.
 */
import { wait, type Waiting } from '../maybe-async.ts';
import type { CheckLedger } from './check-ledger.ts';
import { plainPolicy } from './policies/plain.ts';
import type { SchedulerSettings } from './scheduler-settings.ts';
import type { SearchPolicy } from './search-policy.ts';

/**
 * The policies of a check's searches, one per row. Until `load` is called, it only has the policy
 * of the first search.
 */
export class PolicyTable {
  /** One policy for each search. The searches of earlier rows start first, and end last. */
  rows: readonly SearchPolicy[];
  #isLoaded = false;

  constructor({ first = plainPolicy }: SchedulerSettings) {
    this.rows = [first];
  }

  /**
   * Fills the table with the policies of all searches that the caller can run
   * (`settings.policies`), and stores that list in `ledger.policies`. A second call does nothing.
   */
  *load(ledger: CheckLedger): Waiting<void> {
    if (this.#isLoaded) return;
    const { policies, first = plainPolicy } = ledger.settings;
    ledger.policies = yield* wait(policies());
    this.rows = ledger.policies.map((row) => (row === plainPolicy ? first : row));
    this.#isLoaded = true;
  }
}
