/** The policies of one check. Most checks end in their first turn, so the lab loads the other policies only after it. */
import { wait, type Waiting } from '../maybe-async.ts';
import { plainPolicy } from './policies/plain.ts';
import type { SchedulerSettings } from './schedule.ts';
import type { SearchPolicy } from './search-policy.ts';

/** The table of searches. Until it is loaded, its only row is the search with which the check begins. */
export class PolicyTable {
  /** Earlier rows start first, and end last. */
  rows: readonly SearchPolicy[];
  /** The rows as the caller has given them, without `settings.first`. Undefined until the table is loaded. */
  given: readonly SearchPolicy[] | undefined;
  readonly #settings: SchedulerSettings;

  constructor(settings: SchedulerSettings) {
    this.#settings = settings;
    this.rows = [settings.first ?? plainPolicy];
  }

  *load(): Waiting<void> {
    if (this.given !== undefined) return;
    const { policies, first = plainPolicy } = this.#settings;
    this.given = yield* wait(policies());
    this.rows = this.given.map((row) => (row === plainPolicy ? first : row));
  }
}
