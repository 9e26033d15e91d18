/**
 * The public functions `walk` and `walkSync`. They take random walks, audit the spec as a check
 * does, and build the result.
 */
import { FaultlineError, requireKeys, type Keys } from '../base/errors.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import type { RandomWalk } from '../searches/walks/random-walk.ts';
import type { WalkFinding, WalkProgress } from '../searches/walks/random-walk.ts';
import {
  declaredOf,
  choiceKeys,
  modelOf,
  type Model,
  type ModelChoices,
} from '../protocol/model.ts';
import { isLiveness, type Property } from '../protocol/property.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { FaultCounts } from '../protocol/view.ts';
import { isFault, type Action } from '../engine/system/action.ts';
import type { Pausable } from '../engine/explore/pausable.ts';
import { shortenUntil } from '../searches/walks/shorten.ts';
import { waitsIn } from '../engine/verdict/search-result.ts';
import type { SliceOptions } from '../searches/slices.ts';
import { longRunSteps, notReplayed, verifyInSlices, type Trace } from '../engine/verdict/trace.ts';
import {
  expectedOf,
  endsSearch,
  type PropertyResult,
  type Verdict,
} from '../engine/verdict/verdict.ts';
import { withDefaultHorizon } from '../engine/system/time/horizon.ts';
import { horizonMax } from '../protocol/faults.ts';
import { auditKnownSteps, isImpossibleName, unlessImpossible } from './audit-outcome.ts';
import { assumptions, ofTime, type Doubt } from './doubts.ts';
import { withPauses } from './given-options.ts';
import { skippingHardHistories, unlessSkipping, whySkipping } from './hard-histories.ts';
import { watchingVariables, type Abilities } from './plan.ts';
import type { MachineFinding } from './machine/finding.ts';
import { judgeWalkedMachine } from './machine/walked-machine.ts';
import { perform, wait, type Waiting } from './maybe-async.ts';
import type { CheckOutcome } from './result.ts';
import { WalkedModel } from '../searches/walks/walked-model.ts';

/** The result of random walks for one property. */
export interface WalkedProperty extends PropertyResult {
  /**
   * For a liveness property, the number of walks that showed a fair behavior: they returned to a
   * state or could stay in one. Undefined for other properties.
   */
  readonly behaviors: number | undefined;
}

/** The result of random walks. */
export interface WalkResult {
  readonly model: Model;
  /**
   * The overall verdict, in which declared violations don't count. `unknown` if there are
   * properties, but the walks took no step or could judge none, or if a `linearizable` monitor has
   * reached its limit. A single machine is `violated` if it has an error, and `unknown` if it takes
   * no transition.
   */
  readonly verdict: 'violated' | 'no violation found' | 'unknown';
  readonly properties: readonly WalkedProperty[];
  /** The seed of the random choices. Pass it as the option `seed` to repeat the walks. */
  readonly seed: number;
  /** The number of walks started. */
  readonly walks: number;
  /** The number of steps in all walks. */
  readonly steps: number;
  /** The number of steps that were faults. */
  readonly faultSteps: number;
  /** The number of distinct actions taken. */
  readonly actions: number;
  /** The number of states on the longest walk, including the initial state. */
  readonly depth: number;
  /** Why the walks ended. */
  readonly ending: 'complete' | 'stopped' | 'interrupted';
  /**
   * Statistics on the faults, stimuli and time in the runs. Present if the model has programs or
   * connections.
   */
  readonly live?: LiveFigures;
  /** For a single machine: its errors, and a warning if its types could not be read. */
  readonly findings?: readonly MachineFinding[];
  /**
   * The doubts that the audits of the spec have raised. `doubtsAboutWalks` adds those that follow
   * from the result.
   * @internal
   */
  readonly audited?: readonly Doubt[];
}

/** Statistics over all random runs of a model with programs or connections. */
export interface LiveFigures {
  /** How many faults of each kind have occurred. */
  readonly faults: FaultCounts;
  /** The number of stimuli. */
  readonly stimuli: number;
  /** The number of uncaught errors. */
  readonly errors: number;
  /** The virtual time that has passed. */
  readonly virtualMs: number;
  /** The virtual duration of the longest crash, pause or partition. */
  readonly outageMaxMs: number;
  /** For each `reachable` property, the number of runs that have reached it. */
  readonly goals: Readonly<Record<string, number>>;
  /**
   * Warnings, as sentences, that the runs may check less than intended, for example because of a
   * misspelled key.
   */
  readonly doubts: readonly string[];
}

const stepsPerSlice = 1000;

/**
 * Takes random walks through a protocol and looks for violations. Counterexamples are shortened and
 * replayed through XState.
 *
 * Use it for protocols that are too large to check. It never proves that a property holds. A
 * liveness property is checked only on fair behaviors that the walks show: those that return to an
 * earlier state or can stay in a state forever.
 *
 * @param protocol - Made by `defineProtocol`.
 * @param options - Size, parameters, mutation and faults. Seed, number and depth of the walks.
 * @returns After an interruption by `options.signal`, the results so far.
 * @throws FaultlineError for an invalid option (`FL1xx`). SpecError for an error in a chart
 *   (`FL2xx`) or a property (`FL3xx`), with the trace that leads to it.
 *
 * @example
 * const result = await walk(twoPhaseCommit, { size: 'medium', seed: 7 });
 */
export async function walk(
  protocol: Protocol,
  options: AsyncWalkOptions = {},
): Promise<WalkResult> {
  return runWalks(modelToWalk(protocol, options), withPauses(options));
}

/** The synchronous version of {@link walk}. */
export function walkSync(protocol: Protocol, options: WalkOptions = {}): WalkResult {
  return runWalks(modelToWalk(protocol, options), { ...options, pause: undefined }) as WalkResult;
}

/**
 * Takes random walks through a model, and audits the spec as a check does, for example for
 * variables outside the charts' state.
 *
 * @returns A promise only if an ability or `options.pause` has returned one.
 */
export function runWalks(
  model: Model,
  options: AsyncWalkOptions,
  abilities: Pick<Abilities, 'variables'> & {
    readonly onActions?: (taken: readonly Action[]) => void;
  } = {},
): WalkResult | Promise<WalkResult> {
  function* stages(walked: Model): Waiting<WalkResult> {
    const search = () =>
      withDefaultHorizon(walked, (timed) => perform(takeWalks(timed, options)), horizonMax);
    let searched;
    try {
      searched = yield* watchingVariables(walked, abilities, search);
    } catch (error) {
      return yield* stages(skippingHardHistories(walked, error));
    }
    const { outcome, variables } = searched;
    const { result, unfailing, waits } = outcome;
    abilities.onActions?.(outcome.takenActions());
    const { assumed, doubts } = auditKnownSteps(outcome, variables);
    const audited = [
      ...doubts,
      ...assumptions({ assumed, unfailing }),
      ...ofTime({ ...result, waits }),
    ];
    if (audited.length === 0) return result;
    const properties = result.properties.map((one) => unlessImpossible(one, doubts));
    const isMistaken = result.verdict !== 'violated' && doubts.some(isImpossibleName);
    return { ...result, ...(isMistaken && { verdict: 'unknown' }), properties, audited };
  }
  return perform(stages(model));
}

/** The result of random walks, with the data that the audit of the spec reads. */
interface WalkOutcome extends Pick<
  CheckOutcome,
  | 'model'
  | 'properties'
  | 'distinctStates'
  | 'ending'
  | 'knownSteps'
  | 'assumed'
  | 'unfailing'
  | 'waits'
> {
  readonly result: WalkResult;
  readonly isRandom: true;
  readonly takenActions: () => readonly Action[];
}

function* takeWalks(model: Model, options: AsyncWalkOptions): Waiting<WalkOutcome> {
  const run = new WalkRun(model, options);
  const { isPauseDue, signal, onProgress, pause } = options;
  const advance = () => {
    if (isPauseDue === undefined) return run.advance(stepsPerSlice);
    for (let step = 0; step < stepsPerSlice; step += 1) {
      if (!run.advance(1)) return false;
      if (isPauseDue()) break;
    }
    return true;
  };
  while (signal?.aborted !== true && advance()) {
    onProgress?.(run.progress());
    yield* wait(pause?.());
  }
  // If a chart has turned out to read the order in which it entered its states, the walks may have
  // merged states that it can tell apart. So they are repeated, and now keep such states apart.
  if (run.isOutdated && signal?.aborted !== true) return yield* takeWalks(model, options);
  const replay = run.replayFindings();
  while (replay.next().done !== true) if (isPauseDue?.() !== false) yield* wait(pause?.());
  return run.outcome();
}

function modelToWalk(protocol: Protocol, options: WalkOptions): Model {
  requireKeys('What a walk is given', options, walkOptionKeys);
  return modelOf(protocol, options);
}

/** A series of random walks that can be run in parts. */
class WalkRun {
  readonly walk: RandomWalk;
  readonly #walked: WalkedModel;
  readonly #options: AsyncWalkOptions;
  readonly #seed: number;
  /**
   * The counterexamples and witnesses that the walks have found, by the index of their property.
   */
  readonly #traces = new Map<number, Trace>();
  #isInterrupted = false;

  constructor(model: Model, options: AsyncWalkOptions) {
    const { seed = 1, walks = 1000, depth = 100, guided = 'half', faultWeight = 1 } = options;
    requireLimits('walk', { walks, depth, faultWeight }, 0);
    const walked = new WalkedModel(model);
    this.#walked = walked;
    this.#options = options;
    this.#seed = seed;
    this.walk = walked.walk({
      plan: { seed, walks, depth, guided },
      pace: options.depth === undefined ? walked.pace(seed, depth) : undefined,
      weightOf: (action) => (isFault(walked.system.action(action)) ? faultWeight : 1),
      stopAfter: ({ check }) =>
        options.keepGoing !== true && endsSearch(model, walked.names[check] as string),
    });
  }

  /** Takes up to `steps` more steps. Returns false once the walks have ended. */
  advance(steps: number): boolean {
    return this.#walked.advance(this.walk, steps);
  }

  progress(): WalkProgress {
    return this.walk.progress();
  }

  /**
   * Whether the walks must be repeated, because a chart has turned out to read the order in which
   * it entered its states.
   */
  get isOutdated(): boolean {
    const { processes, monitors } = this.#walked.system.stateSlots;
    return [...processes, ...monitors].some(({ isOutdated }) => isOutdated);
  }

  /**
   * Replays each counterexample and witness of the walks into a trace. Once the caller has aborted,
   * it stops shortening the traces, and skips the long ones.
   */
  *replayFindings(): Pausable<void> {
    const isOver = () => {
      this.#isInterrupted ||= this.#options.signal?.aborted === true;
      return this.#isInterrupted;
    };
    for (const finding of this.walk.findings) {
      const work = this.#traceTo(finding, isOver);
      while (!(finding.path.length > longRunSteps && isOver())) {
        const part = work.next();
        if (part.done !== true) yield;
        else {
          this.#traces.set(finding.check, part.value);
          break;
        }
      }
    }
  }

  *#traceTo(finding: WalkFinding, isOver: () => boolean): Pausable<Trace> {
    const trace = yield* this.#walked.traceTo(finding);
    const name = this.#walked.names[finding.check]!;
    if (this.#options.shorten !== false) return yield* shortenUntil(trace, name, isOver);
    yield* verifyInSlices(trace);
    return trace;
  }

  /** The results of the walks so far, with the data that the audits need. */
  outcome(): WalkOutcome {
    const { model, names, system } = this.#walked;
    const walked = this.#result();
    const result = { ...walked, ...judgeWalkedMachine(system, walked.verdict) };
    return {
      result,
      model,
      properties: result.properties,
      ending: result.ending,
      isRandom: true,
      takenActions: () => this.walk.takenActions().map((action) => system.action(action)),
      // Walks don't count distinct states, so this is an estimate that assumes a new state at each
      // step.
      distinctStates: result.steps + 1,
      knownSteps: [{ tables: system.stateSlots, isExplored: false, properties: names }],
      assumed: system.assumed,
      unfailing: system.unfailing,
      ...(model.time.horizon !== undefined && { waits: waitsIn(system) }),
    };
  }

  #result(): WalkResult {
    const { model, names, system } = this.#walked;
    const properties = names.map((name, check) =>
      unlessSkipping(model, this.#propertyResult(name, check)),
    );
    const declared = declaredOf(model);
    const isViolated = properties.some(
      ({ name, verdict }) => verdict === 'violated' && declared[name] !== 'violated',
    );
    const progress = this.walk.progress();
    const isJudged = progress.steps > 0 && properties.some(({ verdict }) => verdict !== 'unknown');
    const isAtLimit = names.some((name) => whySkipping(model, name) !== undefined);
    const isReplayed = this.walk.findings.every(({ check }) => this.#traces.has(check));
    const unviolated =
      (isJudged && !isAtLimit && isReplayed) || properties.length === 0
        ? 'no violation found'
        : 'unknown';
    return {
      model,
      verdict: isViolated ? 'violated' : unviolated,
      properties,
      seed: this.#seed,
      ...progress,
      faultSteps: this.walk.stepsWith((action) => isFault(system.action(action))),
      ending: (this.#isInterrupted ? undefined : this.walk.ending) ?? 'interrupted',
    };
  }

  #propertyResult(name: string, check: number): WalkedProperty {
    const property = this.#walked.model.protocol.properties[name] as Property;
    const finding = this.walk.findings.find((one) => one.check === check);
    const trace = this.#traces.get(check);
    const behaviors = isLiveness(property) ? this.walk.judgedFor(check) : undefined;
    return {
      name,
      kind: property.kind,
      says: property.says,
      source: property.source,
      verdict: walkVerdict(property, finding !== undefined, behaviors),
      expected: expectedOf(this.#walked.model, name),
      trace,
      behaviors,
      ...(finding && !trace && { verdict: 'unknown', ...notReplayed }),
    };
  }
}

/**
 * Checks the limits of random runs, and `faultWeight`.
 *
 * @param caller - The function that has these options.
 * @param least - The lowest value of a limit.
 * @throws FaultlineError `FL108` for a value with which the runs would check nothing, or never end.
 * @internal
 */
export function requireLimits(
  caller: string,
  limits: Readonly<Record<string, number>>,
  least: number,
): void {
  for (const [name, value] of Object.entries(limits)) {
    const isWeight = name === 'faultWeight';
    // Walks accept `Infinity` as a limit, because the caller can interrupt them.
    const isCount = Number.isInteger(value) || (value === Infinity && least === 0);
    if (isWeight ? Number.isFinite(value) && value >= 0 : isCount && value >= least) continue;
    throw new FaultlineError(
      'FL108',
      `The option "${name}" of ${caller} is ${value}, which is not valid.`,
      isWeight ? 'give a number, 0 or more.' : `give a whole number, ${least} or more.`,
    );
  }
}

function walkVerdict(property: Property, found: boolean, behaviors: number | undefined): Verdict {
  if (showsWitness(property.kind)) return found ? 'holds' : 'unknown';
  if (found) return 'violated';
  return behaviors === 0 ? 'unknown' : 'no violation found';
}

/** The options of random walks. */
export interface WalkOptions extends ModelChoices {
  /** A whole number, 0 or more. The same seed produces the same walks. 1 by default. */
  readonly seed?: number | undefined;
  /** The number of walks, 1000 by default. */
  readonly walks?: number | undefined;
  /**
   * The maximum number of states on a walk, including the initial state. 100 by default, but the
   * walks of a timed model then last beyond its longest wait.
   */
  readonly depth?: number | undefined;
  /** The probability of a fault relative to other actions: 1 by default, 0 for no faults. */
  readonly faultWeight?: number | undefined;
  /**
   * Which walks are guided. Guided walks prefer actions that have rarely been taken, so they reach
   * unusual states. The others choose all actions with equal probability. Each kind finds some bugs
   * sooner than the other, so by default (`half`) every second walk is guided.
   */
  readonly guided?: 'all' | 'half' | 'none' | undefined;
  /** Continues after an unexpected violation until all walks are finished. False by default. */
  readonly keepGoing?: boolean | undefined;
  /** Removes unnecessary steps from traces. True by default. */
  readonly shorten?: boolean | undefined;
}

/** The additional options of asynchronous walks. */
export interface AsyncWalkOptions extends WalkOptions, SliceOptions<WalkProgress> {}

/** The keys of {@link AsyncWalkOptions}. */
const walkOptionKeys: Keys<AsyncWalkOptions> = {
  ...choiceKeys,
  seed: true,
  walks: true,
  depth: true,
  faultWeight: true,
  guided: true,
  keepGoing: true,
  shorten: true,
  onProgress: true,
  signal: true,
  isPauseDue: true,
  pause: true,
};
