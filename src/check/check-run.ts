import { requireKeys, type Keys } from '../errors.ts';
import { ObsoleteReduction } from '../engine/verdict/obsolete-reduction.ts';
import { SearchRun } from '../engine/verdict/search-run.ts';
import { runInSlices } from '../engine/verdict/slices.ts';
import type { CheckProgress, SearchResult } from '../engine/verdict/verdict.ts';
import { specCoverage, type SpecCoverage } from '../coverage/coverage.ts';
import { growthUntil } from '../coverage/growth.ts';
import { largestParts } from '../coverage/value-counts.ts';
import { withAudit } from './audited.ts';
import { failedStart, machineStatesMax, withFindings } from '../machine/findings.ts';
import { isFailedStart } from '../machine/thrown-errors.ts';
import { choiceKeys, modelOf, notAskedIn, type Model } from '../protocol/model.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { judges } from '../engine/refinement.ts';
import { symmetryReduction } from '../engine/symmetry/representatives.ts';
import type { Inference } from '../engine/system/live-messages.ts';
import type { AsyncCheckOptions, CheckOptions, CheckResult } from './check.ts';
import { modesIn, requireCompatible } from './search-modes.ts';
import { withDefaultHorizon } from '../engine/system/horizon.ts';
import { savedHorizon, type Checkpoint } from '../engine/verdict/checkpoint.ts';

const statesPerSlice = 1000;
/** With a time limit, slices are shorter: a state with many events can take a tenth of a second. */
const statesPerTimedSlice = 5;

/** The number of states after which a search looks for what grows. */
const growthAfter = 10_000;

/** Checks a protocol with the explicit search alone, in slices. */
export async function checkExplicitly(
  protocol: Protocol,
  given: AsyncCheckOptions,
): Promise<CheckResult> {
  return checkToHorizon(modelToCheck(protocol, given), given, async (model, options) => {
    const run = runFor(model, options);
    if (!(run instanceof CheckRun)) return run;
    const result = await runToEnd(run, options);
    if (options.profile !== true) return result;
    const { stateProfile } = await import('../coverage/profile.ts');
    // A copy would compute the coverage.
    return Object.assign(result, { profile: stateProfile(run.system, result.isExplored) });
  });
}

/** The same without pauses. */
export function checkExplicitlySync(protocol: Protocol, given: CheckOptions): CheckResult {
  return checkToHorizon(modelToCheck(protocol, given), given, (model, options) => {
    const run = runFor(model, options);
    if (!(run instanceof CheckRun)) return run;
    try {
      while (run.advance(statesPerSlice)) saveIfDue(run, options);
    } finally {
      run.close();
    }
    saveAtEnd(run, options);
    return run.result();
  });
}

/** Runs a check with a default horizon, if it needs one. A saved check continues with its horizon, unless that has to grow. */
function checkToHorizon<Result>(
  given: Model,
  options: AsyncCheckOptions,
  check: (model: Model, options: AsyncCheckOptions) => Result,
): Result {
  const { checkpoint } = options;
  const first = checkpoint?.saved && savedHorizon(checkpoint.saved);
  const work = (model: Model) => {
    const hasGrown = model !== given && model.time.horizon !== first;
    if (checkpoint === undefined || !hasGrown) return check(model, options);
    const anew: Checkpoint = {
      code: checkpoint.code,
      saved: undefined,
      isDue: () => checkpoint.isDue(),
      save: (snapshot) => checkpoint.save(snapshot),
      remove: () => checkpoint.remove(),
    };
    return check(model, { ...options, checkpoint: anew });
  };
  return withDefaultHorizon(given, work, first);
}

/**
 * Runs a check to its end in slices, like `check`, for callers that also need the search.
 *
 * @returns The result. If `options.signal` interrupts the check, the result so far.
 * @internal
 */
export async function runToEnd(run: CheckRun, options: AsyncCheckOptions): Promise<CheckResult> {
  const { isShortOfMemory, isOutOfTime } = options;
  const isOver = () => {
    const isFull = isShortOfMemory?.() === true;
    if (!isFull && isOutOfTime?.() !== true) return false;
    run.stop(isFull ? 'bytesMax' : 'statesMax');
    return true;
  };
  const search = {
    advance: (states: number) => run.advance(states) && !isOver(),
    progress: () => run.progress(),
  };
  const tell = progressNotes(options);
  const note = (progress: CheckProgress) => {
    tell(progress, run);
    saveIfDue(run, options);
  };
  try {
    const states = isOutOfTime === undefined ? statesPerSlice : statesPerTimedSlice;
    await runInSlices(search, states, { ...options, onProgress: note });
  } finally {
    run.close();
  }
  saveAtEnd(run, options);
  return run.result();
}

/** Makes the function that calls the callbacks for progress. It gets the explicit search to look into, if one is running. */
export function progressNotes({ onProgress, onGrowth, onLargest }: AsyncCheckOptions) {
  let lookAt = growthAfter;
  return (progress: CheckProgress, run: CheckRun | undefined): void => {
    onProgress?.(progress);
    if (run === undefined) return;
    const { system, search } = run;
    if (progress.frontier > 0) onLargest?.(() => largestParts(system.stateSlots));
    if (onGrowth === undefined || search.store.count < lookAt) return;
    lookAt = 1.5 * search.store.count;
    onGrowth(() => growthUntil('interrupted', system.stateSlots));
  };
}

function saveIfDue(run: CheckRun, { checkpoint }: CheckOptions): void {
  if (checkpoint?.isDue() !== true) return;
  const snapshot = run.snapshot();
  if (snapshot !== undefined) checkpoint.save(snapshot);
}

/**
 * Saves a check that a limit has ended. Keeps the last checkpoint if the check can't continue from its end, for example
 * after a failed allocation.
 */
function saveAtEnd(run: CheckRun, { checkpoint }: CheckOptions): void {
  if (run.isDecided) {
    checkpoint?.remove();
    return;
  }
  const snapshot = checkpoint && run.snapshot();
  if (snapshot !== undefined) checkpoint?.save(snapshot);
}

/** Begins a check. A machine that throws an error when it starts has no states, so its result is known. */
function runFor(model: Model, options: CheckOptions): CheckRun | CheckResult {
  try {
    return new CheckRun(model, options);
  } catch (error) {
    if (isFailedStart(error, model)) return failedStart(model, error);
    throw error;
  }
}

/**
 * The model that the options of a check choose.
 *
 * @throws FaultlineError `FL1xx` for an invalid option, `FL403` for options that exclude each other.
 */
export function modelToCheck(protocol: Protocol, options: AsyncCheckOptions): Model {
  requireKeys('What a check is given', options, checkOptionKeys);
  const model = modelOf(protocol, options);
  requireCompatible(modesIn(options), protocol);
  return model;
}

/** The features that options choose, for a search by one process or by several. */
export function featuresFor({ symmetry }: Pick<CheckOptions, 'symmetry'>) {
  return { ...judges, canonicalForm: symmetry === true ? symmetryReduction() : undefined };
}

/** Why these options need obsolete messages to stay in flight, if they do. */
function keepsObsolete({ ignored, symbolic }: AsyncCheckOptions): string | undefined {
  if (ignored === 'error') return 'ignored messages are errors';
  return symbolic === true ? "a symbolic search can't drop them" : undefined;
}

/** What the searches that build on a {@link CheckRun} tell it. */
interface RunOptions extends Pick<AsyncCheckOptions, 'symbolic' | 'isPauseDue'> {
  /** Infers obsolete messages. @internal */
  readonly inference?: Inference | undefined;
}

/** A check that advances in slices. It connects the search with the features, which don't know each other. */
export class CheckRun extends SearchRun {
  readonly #options: CheckOptions;

  /**
   * @throws FaultlineError `FL303` or `FL305` for an invalid liveness property, `FL403` for a checkpoint of a search that
   * can't save one, `FL404` for processes that are not interchangeable, `FL406` for a checkpoint of another model.
   */
  constructor(model: Model, options: CheckOptions & RunOptions = {}) {
    requireCompatible(modesIn({ ...options, symbolic: false }), model.protocol);
    const { machine } = model.protocol;
    const limits = {
      search: options.search === 'auto' ? undefined : options.search,
      statesMax: options.statesMax ?? (machine && machineStatesMax(machine)),
      // Some steps of a machine take milliseconds, and it has to stop in time.
      batchMin: 'isOutOfTime' in options ? 1 : undefined,
    };
    const obsolete = new ObsoleteReduction(model, keepsObsolete(options), options.inference);
    super(model, { ...options, ...limits }, { ...featuresFor(options), obsolete });
    this.#options = options;
  }

  override result(): CheckResult {
    const searched = super.result();
    const { system, search, model } = this;
    const found = withAudit(searched, system.stateSlots);
    // The protocol has properties, but none for these parameters.
    const isUnasked = found.properties.length === 0 && notAskedIn(model).length > 0;
    let known: SpecCoverage | undefined;
    // The closure holds the whole search in memory, so it is released after its only call.
    let compute: (() => SpecCoverage) | undefined = () => this.#coverage(found);
    const isCutShort = !found.isExplored && found.ending !== 'stopped';
    // Counting values takes memory.
    const hasLargest =
      isCutShort && found.ending !== 'bytesMax' && model.protocol.machine === undefined;
    const result = {
      ...found,
      ...(hasLargest && { largest: largestParts(system.stateSlots) }),
      ...(isUnasked && found.verdict !== 'violated' && { verdict: 'unknown' as const }),
      growth: growthUntil(search.ending ?? found.ending, system.stateSlots),
      get coverage() {
        known ??= (compute as () => SpecCoverage)();
        compute = undefined;
        return known;
      },
    };
    const { machine } = model.protocol;
    if (machine !== undefined) {
      return withFindings(result, { model, machine, system, search }, this.#options);
    }
    return withIgnored(result, this.#options);
  }

  #coverage({ properties: results, isExplored }: SearchResult): SpecCoverage {
    const { system, search, canonicalForm } = this;
    // A transition that only obsolete messages take is missing in the search.
    const isWhole = system.stateSlots.obsolete?.isAnyTaken !== true;
    const complete = isWhole && isExplored && !search.depthCut && search.constrained === 0;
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

/** Makes an ignored message a violation, if the options say so. */
export function withIgnored(result: CheckResult, { ignored }: CheckOptions): CheckResult {
  if (ignored !== 'error') return result;
  const isIgnored = result.coverage.items.some(({ ignoredIn = [] }) => ignoredIn.length > 0);
  return isIgnored ? { ...result, verdict: 'violated' } : result;
}

/** The keys of {@link AsyncCheckOptions}. */
const checkOptionKeys: Keys<AsyncCheckOptions> = {
  ...choiceKeys,
  statesMax: true,
  depthMax: true,
  bytesMax: true,
  keepGoing: true,
  search: true,
  shorten: true,
  symmetry: true,
  symbolic: true,
  compareAll: true,
  stuck: true,
  ignored: true,
  restore: true,
  checkpoint: true,
  shape: true,
  workers: true,
  onProgress: true,
  onGrowth: true,
  onLargest: true,
  profile: true,
  signal: true,
  isShortOfMemory: true,
  isOutOfTime: true,
  isPauseDue: true,
  pause: true,
};
