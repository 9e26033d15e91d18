/**
 * The plain search: breadth-first over single states, each stored exactly.
 *
 * Proves: if it ends as `complete`, it has visited every state that is reachable within the
 * constraint, the horizon and the bounds that the options set. Its counterexamples to safety are
 * shortest ones, except with a bound on events, or for a deadlock after it has dropped obsolete
 * messages.
 * Rests on: the compiled system having the steps of the charts, and on each reduction that the
 * options turn on.
 *
 * The loop itself is `engine/explore/breadth-first.ts`, because the engine also needs it for goals
 * and refinement.
 */
import type { AidedOptions, AsyncCheckOptions, SearchAids } from '../options.ts';
import type { Inference } from '../../engine/system/live-messages.ts';
import type { Model } from '../../protocol/model.ts';
import { ObsoleteReduction } from '../../engine/verdict/obsolete-reduction.ts';
import type { SearchOptions, SearchResult } from '../../engine/verdict/verdict.ts';
import { knownStepsOf, once, type SearchOutcome, type StoredRun } from '../outcome.ts';
import { SearchRun } from '../../engine/verdict/search-run.ts';
import { specCoverage, type SpecCoverage } from '../exercised-parts.ts';
import { countedEventsOf } from '../../engine/verdict/run-bound.ts';
import { eventsMaxOf, modesIn, requireCompatible } from '../modes.ts';
import { growthUntil } from '../growth.ts';
import { hasUnboundedMessages } from '../../engine/system/unbounded-messages.ts';
import { judges } from '../../engine/refinement.ts';
import { largestParts } from '../value-counts.ts';

/**
 * The search first tests for unbounded messages at this many states. A small protocol has shown
 * most of its bugs and witnesses by then, and needn't pay for the test.
 */
const firstProbeStates = 3000;

/**
 * The additional options that other searches, such as `bounded` and `cheapest`, pass to a
 * {@link PlainRun}.
 */
export interface PlainRunOptions
  extends
    Pick<AsyncCheckOptions, 'symbolic' | 'isPauseDue'>,
    Pick<SearchOptions, 'copies' | 'order'> {
  /** @internal */
  readonly mutant?: AsyncCheckOptions['mutant'];
  /**
   * If present, the search infers which messages are obsolete and drops them, and keeps what it
   * learns here. @internal
   */
  readonly inference?: Inference | undefined;
}

/**
 * The plain search of one model. It advances in slices, and connects the engine's search with its
 * reductions.
 */
export class PlainRun extends SearchRun implements StoredRun {
  /** Decides whether the search drops obsolete messages. @hidden */
  readonly reduction: ObsoleteReduction;
  readonly #aids: SearchAids;
  #isEndless = false;
  /**
   * The number of states at which the search next tests whether the messages in flight are
   * unbounded.
   */
  #probeAt = firstProbeStates;

  /**
   * @throws FaultlineError `FL303` or `FL305` for an invalid liveness property, `FL403` for a
   *   checkpoint of a search that can't save one, `FL404` for processes that are not
   *   interchangeable, `FL406` for a checkpoint of another model.
   */
  constructor(model: Model, options: Omit<AidedOptions, 'only' | 'timeMax'> & PlainRunOptions) {
    requireCompatible(modesIn({ ...options, symbolic: false }), model.protocol);
    const eventsMax = eventsMaxOf(model, options);
    const isEnough = (max: number) => max === eventsMax;
    const limits = {
      order:
        options.order ??
        (eventsMax === undefined ? undefined : { counts: countedEventsOf(model), isEnough }),
      search: options.search === 'auto' ? undefined : options.search,
      workers: typeof options.workers === 'object' ? options.workers : undefined,
      statesMax: options.statesMax ?? options.aids.defaultStatesMax(model),
      // If the caller has set a time limit (`isOutOfTime`), the search may pause after a single
      // state. Some steps of a machine take milliseconds, so expanding many states at once could
      // overrun the limit.
      batchMin: 'isOutOfTime' in options ? 1 : undefined,
    };
    const obsolete = new ObsoleteReduction(
      { ...model, mutation: options.mutant ?? model.mutation },
      keepsObsolete(options),
      options.inference,
    );
    super(model, { ...options, ...limits }, { ...featuresFor(options), obsolete });
    this.#aids = options.aids;
    this.reduction = obsolete;
  }

  /**
   * Whether the search may test if the number of messages in flight can grow without limit. The
   * test needs to know from which state each state was reached, and is pointless once the search
   * has finished.
   */
  get #mayProbe(): boolean {
    const { ending, store } = this.search;
    return ending !== 'complete' && ending !== 'stopped' && store.hasParents && store.count > 0;
  }

  /**
   * Whether the messages in flight are proved to be unbounded, so that the search can never visit
   * all states.
   *
   * @param isLast - Tests now, because the search won't go on. By default, it only tests once the
   *   number of states has doubled.
   * @hidden
   */
  isEndless(isLast = false): boolean {
    const { system, search, model, canonicalForm } = this;
    const isDue = isLast || (search.store.count >= this.#probeAt && !this.isInSlice);
    if (this.#isEndless || !isDue || !this.#mayProbe) return this.#isEndless;
    this.#probeAt = 2 * search.store.count;
    const mayAddCopies =
      model.network.order === 'unordered' && !system.stateSlots.messageTable.isEmpty;
    this.#isEndless =
      mayAddCopies &&
      canonicalForm === undefined &&
      hasUnboundedMessages(system.stateSlots, search);
    return this.#isEndless;
  }

  /** What the search has found so far. @internal */
  outcome(): SearchOutcome {
    const found = this.found();
    const { system, search, model, canonicalForm, tooLarge } = this;
    const isCutShort = !found.isExplored && found.ending !== 'stopped';
    // If a search is cut short, its outcome names the parts of the state that have the most
    // distinct values. Skip that if memory has run out, because counting the values takes more
    // memory.
    const hasLargest =
      isCutShort && found.ending !== 'bytesMax' && model.protocol.machine === undefined;
    return {
      ...found,
      ...(hasLargest && { largest: largestParts(system.stateSlots) }),
      growth: growthUntil(search.ending ?? found.ending, system.stateSlots, this.#aids.probeGrowth),
      ...(tooLarge && { doubts: [{ kind: 'large data', problem: tooLarge.problem }] }),
      knownSteps: knownStepsOf(found, system.stateSlots),
      measureCoverage: once(() => this.#coverage(found, { system, search, canonicalForm })),
      run: this,
    };
  }

  /**
   * Measures which parts of the spec a search has exercised. That search is passed in, because
   * `this.search` may have been replaced by then: a check that raises its bound can start again.
   */
  #coverage(
    { properties: results, isExplored }: SearchResult,
    { system, search, canonicalForm }: Pick<SearchRun, 'system' | 'search' | 'canonicalForm'>,
  ): SpecCoverage {
    // Coverage is incomplete if an obsolete message would take some transition, since the search
    // has dropped such messages.
    const isWhole = system.stateSlots.obsolete?.isAnyTaken !== true;
    const isCut = search.isBounded || system.stateSlots.inboxes.hasCapped;
    const complete = isWhole && isExplored && !isCut;
    let currentState = 0;
    const onState = (state: number) => {
      currentState = state;
    };
    try {
      return specCoverage(system, search, { complete, results, onState, canonicalForm });
    } catch (error) {
      throw this.withTraceToState(error, currentState);
    }
  }
}

/**
 * The functions that the engine's search can't import itself: those that check refinement, and the
 * symmetry reduction if `symmetry` is on.
 */
export function featuresFor({ symmetry, aids }: Pick<AidedOptions, 'symmetry' | 'aids'>) {
  return { ...judges, canonicalForm: symmetry === true ? aids.reduceBySymmetry() : undefined };
}

/** Why these options forbid dropping obsolete messages, as a clause. Undefined if they allow it. */
function keepsObsolete({ ignored, symbolic }: AsyncCheckOptions): string | undefined {
  if (ignored === 'error') return 'ignored messages are errors';
  return symbolic === true ? "a symbolic search can't drop them" : undefined;
}
