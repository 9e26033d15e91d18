import { FaultlineError } from '../../base/errors.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import { isLiveness } from '../../protocol/property.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { isOutOfMemory, safetyOf } from '../../engine/verdict/property-kinds.ts';
import { resultOf } from '../../engine/verdict/search-result.ts';
import type { SearchRun } from '../../engine/verdict/search-run.ts';
import { stoppedTime } from '../../engine/verdict/time.ts';
import { initialStates } from '../../engine/system/steps.ts';
import { verifyTrace, type Trace } from '../../engine/verdict/trace.ts';
import {
  endsSearch,
  type CheckProgress,
  type CutOff,
  type PropertyResult,
  type SearchOptions,
  type SearchResult,
  type SymbolicProgress,
} from '../../engine/verdict/verdict.ts';
import { DiagramsFull, type DiagramLimits } from './diagrams.ts';
import { Encoding, EncodingMismatch } from './encoding.ts';
import { Findings } from './findings.ts';
import { SetLiveness } from './set-liveness.ts';
import { StateSpace } from './state-space.ts';
import { DiagramManager } from './diagram-manager.ts';
import { tooManyVariables, type Reorder } from './variables.ts';

/** Changes how a symbolic search works, but never its result. For tests. */
export interface SymbolicTuning extends Omit<DiagramLimits, 'bytesMax'> {
  /** How many states the plain search explores before the symbolic search takes over. */
  readonly explicitStatesMax?: number | undefined;
  readonly maySplit?: boolean | undefined;
  readonly reorder?: Reorder | undefined;
  readonly lookupsPerSlice?: number | undefined;
}

/**
 * The symbolic search takes over once the plain search reaches any of these limits, after less than
 * a second. It reuses the local steps that were computed.
 */
const explicitMax = { states: 50_000, localSteps: 5_000, tableEntries: 30_000 };

/** The plain search pauses after expanding this many states. */
const explicitStatesPerSlice = 1000;

/**
 * A property is reported as costly if the user's function has been called this often, which takes
 * about a second.
 */
const costlyRunsMin = 10_000;

/** What the symbolic search has established with one choice of diagram variables. */
interface Attempt {
  readonly space: StateSpace;
  readonly findings: Findings;
  readonly liveness: SetLiveness;
  /** The properties that are decided, each with its counterexample or witness if it has one. */
  readonly decided: Map<string, Trace | undefined>;
  /**
   * For each liveness property, a behavior that is still waiting for the goal when the constraint
   * cuts it off, if there is one.
   */
  readonly cutOff: Map<string, CutOff>;
  readonly reasons: Map<string, string>;
  isExplored: boolean;
  timeStops: boolean;
}

/**
 * A check that begins with the plain search, and goes on with decision diagrams. It advances in
 * slices.
 *
 * The diagrams reveal even a shallow bug only after all states are found, and never if they are
 * infinitely many. So the plain search runs first. If it ends within a moment, its result is the
 * answer: see {@link isExplicit}.
 */
export class SymbolicRun {
  readonly #explicit: SearchRun;
  readonly #options: SearchOptions;
  readonly #tuning: SymbolicTuning;
  readonly #rest: Pausable<void>;
  /** The traces that other searches have found. */
  readonly #adopted = new Map<string, Trace>();
  #attempt: Attempt | undefined;
  #task: SymbolicProgress['task'] = 'states';
  #property: string | undefined;
  #ending: SearchResult['ending'] | undefined;

  /**
   * @param explicit - A plain search that hasn't started. It must have no reductions, and no limits
   *   other than `bytesMax`.
   */
  constructor(explicit: SearchRun, options: SearchOptions, tuning: SymbolicTuning = {}) {
    this.#explicit = explicit;
    this.#options = options;
    this.#tuning = tuning;
    this.#rest = this.#check();
  }

  /**
   * Whether only the plain search has run so far. The result then comes from that search, and not
   * from {@link found}.
   */
  get isExplicit(): boolean {
    return this.#attempt === undefined;
  }

  /** The reachable states, once all of them have been found. Undefined before that. */
  get space(): StateSpace | undefined {
    return this.#attempt?.isExplored === true ? this.#attempt.space : undefined;
  }

  /**
   * The counts from which the work of the search is estimated, apart from local steps. They start
   * at 0 again when the search restarts with other diagram variables.
   */
  get effort(): Readonly<Record<'lookups' | 'moves' | 'propertyRuns', number>> {
    const { space, findings } = this.#attempt ?? {};
    const predicates = [...[...(findings?.predicates.values() ?? [])].flat(), space?.constraint];
    return {
      lookups: space?.manager.diagrams.lookups ?? 0,
      moves: space?.moves.length ?? 0,
      propertyRuns: predicates.reduce((sum, predicate) => sum + (predicate?.runs ?? 0), 0),
    };
  }

  /**
   * Takes the counterexample or witness that another search has found, instead of looking for one.
   */
  adopt(name: string, trace: Trace): void {
    this.#adopted.set(name, trace);
    this.#attempt?.decided.set(name, trace);
  }

  /**
   * Works for some milliseconds. Running out of memory ends the check like a limit.
   *
   * @returns Whether there is more to do.
   * @throws SpecError for an error in a chart or a property; FaultlineError `FL403` if the diagrams
   *   have too many levels.
   */
  advance(): boolean {
    if (this.#ending !== undefined) return false;
    try {
      this.#limitMemory();
      if (this.#rest.next().done === true) this.#ending ??= 'complete';
    } catch (error) {
      if (!(error instanceof DiagramsFull) && !isOutOfMemory(error)) throw error;
      this.#ending = 'bytesMax';
    }
    return this.#ending === undefined;
  }

  /**
   * Gives the diagrams all memory that the rest of the check doesn't use, and throws `DiagramsFull`
   * if the diagrams already need more.
   */
  #limitMemory(): void {
    if (this.#attempt === undefined) return;
    const { diagrams } = this.#attempt.space.manager;
    diagrams.bytesMax = (this.#options.bytesMax ?? Infinity) - this.#otherBytes(this.#attempt);
    if (diagrams.bytes > diagrams.bytesMax) throw new DiagramsFull();
  }

  #otherBytes({ space }: Attempt): number {
    return this.#explicit.search.store.bytes + space.objectBytes;
  }

  /** Ends the check early, with some properties undecided. */
  stop(ending: 'statesMax' | 'bytesMax'): void {
    this.#ending ??= ending;
    if (this.isExplicit) this.#explicit.stop(ending);
  }

  /**
   * Runs the plain search, and then the symbolic one. Both start again if a chart or a property
   * turns out to distinguish local states that were merged.
   */
  *#check(): Pausable<void> {
    const explicit = this.#explicit;
    do {
      this.#attempt = undefined;
      if (yield* this.#searchExplicitly()) return;
      if (explicit.restartIfRefuted()) continue;
      const known = explicit.found().properties.filter(({ trace }) => trace !== undefined);
      try {
        const isStopped = yield* this.#searchSymbolically(known);
        this.#task = 'merging';
        yield* explicit.forms.compare(undefined, this.#options.isPauseDue);
        if (explicit.restartIfRefuted()) continue;
        this.#ending = isStopped ? 'stopped' : 'complete';
      } catch (error) {
        if (!(error instanceof FaultlineError) || !explicit.restartIfRefuted()) throw error;
      }
    } while (this.#ending === undefined);
  }

  /**
   * Runs the plain search up to `explicitMax`. Returns true if it has ended before that, so that no
   * diagrams are needed.
   */
  *#searchExplicitly(): Pausable<boolean> {
    const explicit = this.#explicit;
    const { explicitStatesMax: statesMax = explicitMax.states } = this.#tuning;
    while (explicit.advance(Math.min(statesMax, explicitStatesPerSlice))) {
      const { search, system } = explicit;
      const isLarge =
        search.store.count >= statesMax ||
        system.localSteps > explicitMax.localSteps ||
        system.computed > explicitMax.tableEntries;
      if (isLarge && search.ending === undefined) return false;
      yield;
    }
    return true;
  }

  /**
   * Decides the properties with diagrams, and starts again whenever the diagram variables have to
   * change. Returns whether it has stopped early at a violation.
   */
  *#searchSymbolically(known: readonly PropertyResult[]): Pausable<boolean> {
    const { system } = this.#explicit;
    const { bytesMax = Infinity } = this.#options;
    const tuning = this.#tuning;
    const starts = initialStates(system);
    for (let { maySplit = true } = tuning; ;) {
      const encoding = new Encoding(system, maySplit, tuning.reorder);
      const manager = new DiagramManager(encoding, { ...tuning, bytesMax }, tuning.lookupsPerSlice);
      const space = new StateSpace(manager, starts);
      const decided = new Map(known.map(({ name, trace }) => [name, trace]));
      for (const [name, trace] of this.#adopted) decided.set(name, trace);
      const findings = new Findings(space);
      this.#attempt = {
        space,
        findings,
        liveness: new SetLiveness(space, findings),
        decided,
        cutOff: new Map(),
        reasons: new Map(),
        isExplored: false,
        timeStops: false,
      };
      try {
        return yield* this.#decide(this.#attempt);
      } catch (error) {
        if (error instanceof RangeError && error.message.includes('call stack')) {
          const pairs = encoding.variables.filter(({ to }) => to >= 0);
          throw tooManyVariables(encoding.slots.processes.length, pairs.length);
        }
        if (!(error instanceof EncodingMismatch)) throw error;
        maySplit &&= error.maySplit;
      }
    }
  }

  *#decide(attempt: Attempt): Pausable<boolean> {
    const { model } = this.#explicit;
    const { space, findings, decided } = attempt;
    this.#task = 'states';
    yield* space.explore();
    this.#task = 'deadlocks';
    yield* space.findDeadlocks();
    yield* findings.requireNoErrors();
    if (safetyOf(model).some(([, property]) => hasTrait(property, 'readsDeadlocks'))) {
      yield* space.findDeadlocksOutside();
    }
    attempt.timeStops = yield* space.stopsTime();
    attempt.isExplored = true;
    this.#task = 'property';
    // Properties that look for a witness come last, because a counterexample matters more.
    const properties = safetyOf(model)
      .filter(([name]) => !decided.has(name))
      .sort(
        ([, one], [, other]) => Number(showsWitness(one.kind)) - Number(showsWitness(other.kind)),
      );
    for (const [name, property] of properties) {
      this.#property = name;
      const trace = yield* this.#untilAdopted(name, findings.traceAbout(name, property));
      if (this.#adopted.has(name)) continue;
      decided.set(name, trace);
      if (trace !== undefined && this.#options.keepGoing !== true && endsSearch(model, name)) {
        return true;
      }
    }
    yield* this.#decideLiveness(attempt);
    return false;
  }

  /**
   * Decides all open liveness properties. As in the plain search, a violation of one doesn't stop
   * the check of the others.
   */
  *#decideLiveness({ liveness, decided, cutOff, reasons }: Attempt): Pausable<void> {
    for (const [name, property] of Object.entries(this.#explicit.model.properties)) {
      if (!isLiveness(property) || decided.has(name)) continue;
      this.#property = name;
      const found = yield* this.#untilAdopted(name, liveness.decide(name, property));
      if (found === undefined) continue;
      if (found.cutOff !== undefined) cutOff.set(name, found.cutOff);
      if (found.why === undefined) decided.set(name, found.trace);
      else reasons.set(name, found.why);
    }
  }

  /**
   * Runs `task`, which decides a property, but stops if another search finds the property's trace
   * first. A goal that is a few steps away can take minutes on sets, because the user's function
   * has to run for every combination of the values that it reads.
   */
  *#untilAdopted<Result>(name: string, task: Pausable<Result>): Pausable<Result | undefined> {
    while (!this.#adopted.has(name)) {
      const step = task.next();
      if (step.done === true) return step.value;
      yield;
    }
    return undefined;
  }

  progress(): CheckProgress {
    if (this.#attempt === undefined) return this.#explicit.progress();
    const { space, liveness } = this.#attempt;
    const { nodeCount: nodes, bytes } = space.manager.diagrams;
    const { system, search, forms } = this.#explicit;
    const task = this.#task;
    return {
      distinct: Math.max(space.foundMin, search.store.count),
      generated: 0,
      frontier: 0,
      depth: 0,
      bytes: bytes + this.#otherBytes(this.#attempt),
      liveness: undefined,
      comparing: task === 'merging' ? forms.comparison : undefined,
      symbolic: {
        task,
        property: task === 'property' ? this.#property : undefined,
        round: task === 'property' && liveness.round > 0 ? liveness.round : undefined,
        nodes,
        localSteps: system.localSteps,
      },
    };
  }

  /**
   * The result of the symbolic search. If the check has not ended, the result so far.
   *
   * @throws FaultlineError for an error in a chart, if the check has ended before it found the
   *   trace.
   */
  found(): SearchResult {
    const attempt = this.#attempt!;
    const { space, findings, decided, isExplored } = attempt;
    const { diagrams } = space.manager;
    const { model, system, forms } = this.#explicit;
    const ending = this.#ending ?? 'interrupted';
    // The limit on memory is lifted, so that the results so far can be reported with their
    // coverage. Coverage needs only a few more diagram nodes.
    diagrams.bytesMax = Infinity;
    const { error } = space;
    // The search has merged local states with equal data. A proof or an error is only valid if
    // these states really behave alike, so finish comparing them. A counterexample or witness needs
    // no such comparison, because it is replayed.
    const needsMerging = error !== undefined || [...decided.values()].includes(undefined);
    if (needsMerging && ending !== 'complete' && ending !== 'stopped') forms.finish(false);
    if (error !== undefined && !forms.isRefuted) throw error;
    const progress = this.progress();
    // The count of states of an unfinished search is reported as a lower bound. Floating-point
    // rounding may have made it too high, so keep only the digits that are certain.
    const states = isExplored ? diagrams.count(space.reached) : roundedDown(progress.distinct);
    const found = resultOf({
      model,
      system,
      forms,
      ending,
      form: undefined,
      mustEndAtOnce: this.#options.isPauseDue !== undefined,
      search: {
        ending: isExplored ? 'complete' : undefined,
        constrained: diagrams.size(space.outside),
        stuck: diagrams.size(diagrams.intersection(space.deadlocks, space.reached)),
        depthCut: false,
        progress: () => ({ ...progress, distinct: Number(states) }),
      },
      traceAbout: (name) => {
        const trace = decided.get(name);
        if (trace !== undefined) verifyTrace(trace);
        return trace;
      },
      liveness: attempt,
      undecided: (name) => undecided(attempt, name),
    });
    const costly = [...findings.predicates]
      .map(([property, all]) => ({ property, runs: all.reduce((sum, { runs }) => sum + runs, 0) }))
      .filter(({ runs }) => runs >= costlyRunsMin)
      .sort((one, other) => other.runs - one.runs);
    return { ...found, symbolic: { states: String(states), nodes: diagrams.nodeCount, costly } };
  }
}

function undecided(
  { decided, timeStops }: Attempt,
  name: string,
): Pick<PropertyResult, 'why'> | undefined {
  if (!decided.has(name)) return {};
  return timeStops ? stoppedTime : undefined;
}

function roundedDown(count: number): bigint {
  if (Number.isSafeInteger(count)) return BigInt(count);
  const unit = 10n ** BigInt(Math.floor(Math.log10(count)) - 2);
  return (BigInt(count * (1 - 1e-9)) / unit) * unit;
}
