/**
 * The symbolic search: stores sets of states as decision diagrams, and applies each *move* to a
 * whole set at once. A move is a transition rule, such as "participant 1, while waiting, receives
 * `prepare` and sends its vote". See `docs/how-it-works/6-symbolic.md`.
 *
 * Proves: the same as the plain search, for all properties, once it has found every reachable state
 * within the constraint and the horizon. It doesn't run while stored times age, and can't end if
 * there are infinitely many states.
 * Rests on: the moves of the compiled system, which it shares with the plain search, and on a
 * property's result depending only on the values that it reads from the view. Each counterexample
 * is replayed without diagrams.
 */
import { growthUntil } from '../growth.ts';
import { symbolicCoverage } from './coverage.ts';
import { SymbolicRun, type SymbolicTuning } from './symbolic-run.ts';
import type { CheckProgress, SearchResult } from '../../engine/verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';
import { isLiveness } from '../../protocol/property.ts';
import { isCutShort, knownStepsOf, once, unknownCoverage, type SearchOutcome } from '../outcome.ts';
import {
  askingOnly,
  type SlicedSearch,
  type EarlyTrace,
  type SearchStatus,
} from '../sliced-search.ts';
import type { ModelFact } from '../model-facts.ts';
import { workOf } from '../work.ts';
import type { AidedOptions, SearchAids } from '../options.ts';
import { PlainRun } from '../plain/plain-run.ts';

/**
 * The work of one lookup in the cache of the decision diagrams, and of computing one move (a
 * transition rule). See `workOf` for the unit.
 */
const workPer = { lookup: 0.2, move: 30 };

/**
 * The symbolic search, in slices. By default, the plain search runs first for a moment, and
 * decision diagrams only take over if it hasn't finished by then.
 */
export class SymbolicSearch implements SlicedSearch {
  work = 0;
  readonly #run: SymbolicRun;
  readonly #explicit: PlainRun;
  readonly #known: (() => readonly EarlyTrace[]) | undefined;
  readonly #aids: SearchAids;
  #counted = 0;
  /**
   * The progress as of the last slice. It is cached because it is costly, and the scheduler asks
   * for it during the turns of other searches.
   */
  #progress: CheckProgress | undefined;

  /**
   * @param known - Lists the traces that other searches have found, so that this search needn't
   *   look for them.
   */
  constructor(
    model: Model,
    options: AidedOptions,
    tuning?: SymbolicTuning,
    known?: () => readonly EarlyTrace[],
  ) {
    const own = { ...options, search: undefined, workers: undefined, symbolic: true };
    this.#explicit = new PlainRun(model, own);
    this.#run = new SymbolicRun(this.#explicit, own, tuning);
    this.#known = known;
    this.#aids = options.aids;
  }

  get localSteps(): number {
    return this.#explicit.system.localSteps;
  }

  advance(): boolean {
    this.#progress = undefined;
    for (const { name, trace } of this.#known?.() ?? []) this.#run.adopt(name, trace);
    const hasMore = this.#run.advance();
    const { lookups, moves, propertyRuns } = this.#run.effort;
    const counted =
      lookups * workPer.lookup +
      moves * workPer.move +
      propertyRuns * this.#explicit.model.processes.length * workOf.propertyRun;
    this.work += Math.max(counted - this.#counted, workOf.emptySlice);
    this.#counted = counted;
    return hasMore;
  }

  progress(): CheckProgress {
    this.#progress ??= this.#run.progress();
    return this.#progress;
  }

  status(): SearchStatus {
    return { states: this.progress().distinct, hasVerdicts: this.#run.space !== undefined };
  }

  facts(): readonly ModelFact[] {
    return [{ kind: 'states at least', count: this.progress().distinct }];
  }

  outcome(ending?: SearchOutcome['ending']): SearchOutcome {
    const run = this.#run;
    if (ending === 'statesMax' || ending === 'bytesMax') run.stop(ending);
    if (run.isExplicit) {
      this.#explicit.findCyclesSoFar();
      return this.#explicit.outcome();
    }
    const { stateSlots } = this.#explicit.system;
    const found =
      this.#known === undefined ? withEarlyCycles(run.found(), this.#aids) : run.found();
    const { space } = run;
    return {
      ...found,
      growth: growthUntil(
        found.isExplored ? 'complete' : found.ending,
        stateSlots,
        this.#aids.probeGrowth,
      ),
      knownSteps: knownStepsOf(found, stateSlots),
      measureCoverage:
        space === undefined || !found.isExplored
          ? unknownCoverage
          : once(() => symbolicCoverage(space, found.properties)),
    };
  }
}

/**
 * The limits on states and local steps of the plain search in `withEarlyCycles`. They keep it below
 * about half a second.
 */
const statesMax = 10_000;
const localStepsMax = 1500;

/** `withEarlyCycles` tests its limit on local steps after expanding this many states. */
const statesPerAdvance = 50;

/**
 * Adds violations of liveness to the result of a search that was cut short, by running a small
 * plain search. The symbolic search only looks for cycles once it has all states.
 */
function withEarlyCycles(found: SearchResult, aids: SearchAids): SearchResult {
  const { model, ending, properties } = found;
  const open = properties.filter(
    ({ name, verdict }) => verdict === 'unknown' && isLiveness(model.properties[name]!),
  );
  if (!isCutShort(ending) || open.length === 0) return found;
  const run = new PlainRun(
    askingOnly(
      model,
      open.map(({ name }) => name),
    ),
    { statesMax, aids },
  );
  while (run.search.ending === undefined && run.system.localSteps < localStepsMax)
    run.advance(statesPerAdvance);
  run.findCyclesSoFar();
  const violated = run.found().properties.filter(({ verdict }) => verdict === 'violated');
  return {
    ...found,
    properties: properties.map((own) => violated.find(({ name }) => name === own.name) ?? own),
  };
}
