import { endsSearch, type CheckProgress } from '../engine/verdict/verdict.ts';
import type { Model } from '../protocol/model.ts';
import { isLiveness } from '../protocol/property.ts';
import { FaultlineError } from '../errors.ts';
import { AutoCheck } from './auto-check.ts';
import { CheckRun, inSlices } from './check-run.ts';
import type { AsyncCheckOptions } from './check.ts';
import { searchInSlices } from './search-in-time.ts';
import type { SearchOutcome, SlicedSearch } from './search.ts';

/** The default search of the library and of `--json`: see {@link PlainFirst}. */
export function searchPlainFirst(
  model: Model,
  options: AsyncCheckOptions,
): SearchOutcome | Promise<SearchOutcome> {
  return searchInSlices(model, options, (timed) => new PlainFirst(timed, options));
}

/** When the other searches have found a violation, the plain one looks for its own until its states take this much memory. */
const patienceBytes = 2 ** 29;
/** The shares of the caller's time after which the other searches start, and after which their result is taken. */
const lateShares = { help: 1 / 3, giveUp: 0.7 };

/**
 * The plain search, with the searches that take turns in reserve. Programs rely on the counts and traces of the plain search,
 * so its result stands whenever it can finish.
 *
 * The others start when messages are proved to pile up, or when the caller's time gets short. Their result is taken at once
 * if the plain search has no end: its states are infinitely many, and it has no violation to stop at.
 */
class PlainFirst implements SlicedSearch {
  readonly #run: CheckRun;
  readonly #options: AsyncCheckOptions;
  readonly #plain: SlicedSearch;
  #turns: AutoCheck | undefined;
  /** The outcome of the other searches, or the error in the spec that they have met. */
  #reserve: SearchOutcome | FaultlineError | undefined;
  #sliceCount = 0;

  constructor(model: Model, options: AsyncCheckOptions) {
    this.#options = options;
    this.#run = new CheckRun(model, options);
    this.#plain = inSlices(this.#run, options);
  }

  advance(): boolean {
    const run = this.#run;
    const isEndless = run.isEndless();
    if (this.#turns === undefined && (isEndless || this.#isLate(lateShares.help)))
      this.#turns = new AutoCheck(run.model, this.#options);
    const turns = this.#reserve === undefined ? this.#turns : undefined;
    this.#sliceCount += 1;
    // The others include a plain search, so this one only matters again if they find a violation.
    if (turns !== undefined && (isEndless || this.#sliceCount % 2 === 0)) {
      this.#advanceTurns(turns);
      return true;
    }
    if (this.#reserve !== undefined && isEndless && !this.#mayStopAt(this.#reserve)) return false;
    if (this.#reserve !== undefined && this.#isLate(lateShares.giveUp)) return false;
    return this.#plain.advance();
  }

  #advanceTurns(turns: AutoCheck): void {
    try {
      if (!turns.advance()) this.#reserve = turns.outcome();
    } catch (error) {
      // The plain search may stop at a violation before it gets there.
      if (!(error instanceof FaultlineError)) throw error;
      this.#reserve = error;
    }
  }

  /** Whether the caller has used this share of its time, and the plain search has no end in sight. */
  #isLate(share: number): boolean {
    if ((this.#options.timeUsed?.() ?? 0) < share) return false;
    const { distinct, remaining } = this.#plain.progress();
    const isEndInSight =
      this.#run.search.ending !== undefined || (remaining?.max ?? Infinity) < distinct;
    return !isEndInSight;
  }

  /** Whether the plain search may yet stop at a violation: one that the others have found, or one before their error. */
  #mayStopAt(reserve: SearchOutcome | FaultlineError): boolean {
    if (this.#plain.progress().bytes > patienceBytes) return false;
    if (reserve instanceof FaultlineError) return true;
    const { model, properties } = reserve;
    const canStop = (name: string) =>
      endsSearch(model, name) && !isLiveness(model.properties[name]!);
    return (
      this.#options.keepGoing !== true &&
      properties.some(({ name, verdict }) => verdict === 'violated' && canStop(name))
    );
  }

  /** The search that has the time now, or that has more of it. */
  get #active(): SlicedSearch {
    const isOvertaken = this.#reserve === undefined && this.#run.isEndless();
    return (isOvertaken ? this.#turns : undefined) ?? this.#plain;
  }

  get explicitRun(): SlicedSearch['explicitRun'] {
    return this.#active.explicitRun;
  }

  progress(): CheckProgress {
    return this.#active.progress();
  }

  stop(ending: 'statesMax' | 'bytesMax'): void {
    this.#turns?.stop(ending);
    this.#plain.stop(ending);
  }

  outcome(): SearchOutcome {
    const run = this.#run;
    if (this.#turns === undefined || run.isDecided) return this.#plain.outcome();
    const others = this.#reserve ?? this.#turns.outcome();
    if (others instanceof FaultlineError) throw others;
    const hasVerdict = others.ending === 'complete' || others.ending === 'stopped';
    return hasVerdict || run.isEndless() ? others : this.#plain.outcome();
  }

  close(): void {
    this.#turns?.close();
    this.#plain.close?.();
  }
}
