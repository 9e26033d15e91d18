import { modesIn, takesTurns } from '../searches/modes.ts';
import type { Growth } from '../searches/growth.ts';
import { capitalized } from '../report/text-layout.ts';
import { keepsGrowingText } from '../report/text/growth-text.ts';
import { currentTimeout, realNow } from './test-timeout.ts';
import type { AsyncCheckOptions, CheckOptions } from '../searches/options.ts';
import type { CheckResult } from '../check/result.ts';

/** After this share of the test's time, a check ends if something grows. The report about that takes time, too. */
const growthShare = 0.7;
/** Any other search ends this share of the time before the timeout, within these milliseconds. The audits of a pass need that time. */
const margin = { share: 0.25, minMs: 100, maxMs: 1500 };
/** A test with a shorter timeout has no time for all further grids. */
const briefMs = 30_000;
/** Where a late test would pass, only a value of this size counts as growing. */
const endlessMin = 50;

/**
 * Ends a check shortly before the running test would time out. A runner can't interrupt a check, because it blocks the thread.
 *
 * Some runners let a late test pass if it has never yielded. There, a check only ends if something seems to grow forever.
 */
export class CheckDeadline {
  readonly #timeout = currentTimeout();
  readonly #started = realNow();
  #findGrowth: (() => readonly Growth[]) | undefined;
  #isGrowing = false;
  #isAlone = false;

  /** The options of a check, with the means to end it. */
  limiting(options: CheckOptions): AsyncCheckOptions {
    const timeout = this.#timeout;
    if (timeout === undefined) return options;
    const { leftMs, isStrict = false } = timeout;
    const endMs = leftMs - Math.min(margin.maxMs, Math.max(margin.minMs, margin.share * leftMs));
    const isPast = (ms: number) => realNow() - this.#started > ms;
    const isOver = () =>
      (isStrict && isPast(endMs)) ||
      (isPast(growthShare * leftMs) && this.#grows(isStrict ? 0 : endlessMin));
    // Any other check chooses a bound if something grows.
    this.#isAlone =
      options.search === 'breadth-first' || !takesTurns(['auto', ...modesIn(options)], {});
    return {
      signal: {
        get aborted() {
          return isOver();
        },
      },
      isBrief: isStrict && timeout.ms < briefMs,
      isPauseDue: () => isStrict && isPast(endMs),
      timeUsed: () => (isStrict ? (realNow() - this.#started) / leftMs : 0),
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

  /** The sentences that say why a check has no verdict, if the time of the test is the reason. */
  excuse({ ending, verdict, growth, isTimeUp }: CheckResult): readonly string[] {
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
