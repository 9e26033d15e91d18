import { modesIn, takesTurns } from '../searches/modes.ts';
import type { Growth } from '../searches/growth.ts';
import { capitalized } from '../report/text-layout.ts';
import { keepsGrowingText } from '../report/text/growth-text.ts';
import { currentTimeout, realNow } from './test-timeout.ts';
import type { AsyncCheckOptions, CheckOptions } from '../searches/options.ts';
import type { CheckResult } from '../check/result.ts';

/**
 * After this fraction of the test's time, a check ends if its states seem to grow forever.
 * The remaining time is for the report.
 */
const growthShare = 0.7;
/**
 * How long before the test's timeout a search ends: a fraction of the test's time, clamped to a
 * range of milliseconds. A passing check needs that time for its audits.
 */
const margin = { share: 0.25, minMs: 100, maxMs: 1500 };
/**
 * If the test runner lets late tests pass, a growing value only ends a check once it has reached
 * this size.
 */
const endlessMin = 50;

/**
 * Ends a check shortly before the running test would time out. A runner can't interrupt a check,
 * because it blocks the thread.
 *
 * Some runners let a late test pass if it has never yielded. Under those runners, a check only ends
 * if something seems to grow forever.
 */
export class CheckDeadline {
  readonly #timeout = currentTimeout();
  readonly #started = realNow();
  #findGrowth: (() => readonly Growth[]) | undefined;
  #isGrowing = false;
  #isAlone = false;

  /**
   * Adds the abort signal and the callbacks that enforce the deadline to the options of a check.
   */
  limiting(options: CheckOptions): AsyncCheckOptions {
    const timeout = this.#timeout;
    if (timeout === undefined) return options;
    const { leftMs, isStrict = false } = timeout;
    const endMs = leftMs - Math.min(margin.maxMs, Math.max(margin.minMs, margin.share * leftMs));
    const isPast = (ms: number) => realNow() - this.#started > ms;
    const isOver = () =>
      (isStrict && isPast(endMs)) ||
      (isPast(growthShare * leftMs) && this.#grows(isStrict ? 0 : endlessMin));
    // If several searches take turns, the check handles a growing value by choosing a bound for it.
    this.#isAlone = !takesTurns(modesIn(options), {});
    return {
      signal: {
        get aborted() {
          return isOver();
        },
      },
      isPauseDue: () => isStrict && isPast(endMs),
      onGrowth: this.#isAlone ? (findGrowth) => (this.#findGrowth = findGrowth) : undefined,
      ...options,
    };
  }

  #grows(sizeMin: number): boolean {
    const growth = this.#findGrowth?.() ?? [];
    this.#findGrowth = undefined;
    this.#isGrowing ||= growth.some(
      ({ most, isCoverable }) => most >= sizeMin && isCoverable !== true,
    );
    return this.#isGrowing;
  }

  /**
   * Explains a missing verdict that the test's timeout has caused. Empty if there is a verdict, or
   * the cause is another.
   */
  explainTimeout({ ending, verdict, growth, isTimeUp }: CheckResult): readonly string[] {
    const isLate = ending === 'interrupted' && verdict === 'unknown' && !isTimeUp;
    if (this.#timeout === undefined || !isLate) return [];
    const { ms, fix } = this.#timeout;
    const late = `The check didn't finish within the timeout of this test, which is ${ms} ms.`;
    if (growth[0] === undefined) return [`${late}\n  Fix: ${fix}.`];
    const cause = `${late} ${capitalized(keepsGrowingText(growth[0].what))}`;
    return [
      this.#isAlone
        ? `${cause}, so this search may never end.\n  Fix: leave out the options that name or limit a search, and ${fix}.`
        : `${cause}, and a pass then needs a timeout of up to a minute.\n  Fix: ${fix}.`,
    ];
  }
}
