import { FaultlineError } from '../errors.ts';
import { judges } from '../engine/refinement.ts';
import { SymbolicRun } from '../engine/symbolic/symbolic-run.ts';
import { System } from '../engine/system/system.ts';
import { testPathEnd } from '../engine/verdict/property-kinds.ts';
import { initialStates } from '../engine/system/steps.ts';
import { retraceActions, type Trace } from '../engine/verdict/trace.ts';
import type { CheckProgress } from '../engine/verdict/verdict.ts';
import type { Model } from '../protocol/model.ts';
import { shortenTrace } from './walk/shorten.ts';
import { CheckRun, type CheckRunOptions } from './check-run.ts';
import type { AsyncCheckOptions } from './check.ts';
import type { SearchOutcome } from './search.ts';
import { symbolicOutcome } from './symbolic-check.ts';
import type { RandomWalk } from './walk/random-walk.ts';
import { WalkedModel } from './walk/walk.ts';
import { workOf, workOfSearch } from './work.ts';

/**
 * The searches that can take turns. `reduced` is the explicit search without the messages that it infers to be obsolete.
 * `symmetric` also merges states that differ only by a permutation of symmetric processes. `covering` decides safety for any
 * number of equal messages, and `bounded` decides the other properties with a bound on these copies.
 */
export type SearchName =
  'plain' | 'symbolic' | 'reduced' | 'symmetric' | 'covering' | 'bounded' | 'walks';

/** A counterexample or witness that a search has found before its end. */
export interface EarlyTrace {
  readonly name: string;
  readonly trace: Trace;
  readonly isShortest: boolean;
}

/** A slice of an explicit search has about this much work. Its number of states adapts to that. */
const sliceWork = 30_000;
const [firstSliceStates, sliceStatesMax] = [20, 1000];

/** The explicit search, with or without reductions. */
export class ExplicitContender {
  readonly name: 'plain' | 'reduced' | 'symmetric';
  readonly run: CheckRun;
  /** Its work so far, without local steps. */
  work = 0;
  /** For each depth, the number of states before it. After a restart, those of the earlier search remain until it gets as deep. */
  readonly statesBefore: number[] = [];
  /** The search that `run` has now, and how many of its levels and findings were looked at. */
  #seen: Pick<CheckRun, 'system' | 'search'> & { levels: number; findings: number };
  /** The work of the searches before the last restart. */
  #earlierWork = 0;
  #slice = firstSliceStates;

  constructor(
    name: ExplicitContender['name'],
    model: Model,
    options: AsyncCheckOptions & CheckRunOptions,
  ) {
    this.name = name;
    this.run = new CheckRun(model, { ...options, symmetry: name === 'symmetric' });
    this.#seen = { system: this.run.system, search: this.run.search, levels: 0, findings: 0 };
  }

  /** Whether it has found all states, or enough. What is left is bounded by what it has done. */
  get isFinishing(): boolean {
    return this.run.search.ending !== undefined;
  }

  /** Whether the reductions have turned out not to apply, so that it repeats the plain search. */
  get isRedundant(): boolean {
    return this.name === 'reduced' && this.run.system.stateSlots.obsolete === undefined;
  }

  /** Whether a turn must not end here: the point depends on the clock. */
  get isInSlice(): boolean {
    return this.run.isInSlice;
  }

  /** Works for some milliseconds, and returns whether there is more to do. */
  advance(): boolean {
    const { run } = this;
    const hasMore = run.advance(this.#slice);
    if (run.isInSlice) return hasMore;
    const before = this.work;
    const sorted = this.name === 'symmetric' ? run.model.processes.length : 0;
    this.work = this.#earlierWork + workOfSearch(this.#seen, sorted);
    const isLong = this.work - before > sliceWork;
    this.#slice = isLong ? Math.ceil(this.#slice / 2) : Math.min(2 * this.#slice, sliceStatesMax);
    if (run.system !== this.#seen.system) {
      this.#seen = { system: run.system, search: run.search, levels: 0, findings: 0 };
      this.#earlierWork = this.work;
      this.#slice = firstSliceStates;
    }
    return hasMore;
  }

  /** Ends a turn. Returns the traces that are new. */
  endTurn(): readonly EarlyTrace[] {
    const seen = this.#seen;
    const { levelStarts, findings } = seen.search;
    for (; seen.levels < levelStarts.length; seen.levels += 1) {
      this.statesBefore[seen.levels] = levelStarts[seen.levels]!;
    }
    if (findings.length === seen.findings) return [];
    seen.findings = findings.length;
    const hasMissed = seen.system.stateSlots.obsolete?.wrong !== undefined;
    return [...this.run.tracesSoFar()]
      .filter(([name, trace]) => isConfirmed(name, trace))
      .map(([name, trace]) => ({ name, trace, isShortest: !hasMissed }));
  }

  progress(): CheckProgress {
    return this.run.progress();
  }

  /** The outcome. With an ending, the outcome so far. */
  outcome(ending?: SearchOutcome['ending']): SearchOutcome {
    if (ending !== undefined && ending !== 'interrupted') this.run.stop(ending);
    return this.run.outcome();
  }
}

/** Whether a property accepts the end of a trace if no states are merged. An unfinished search has not compared them. */
function isConfirmed(name: string, trace: Trace): boolean {
  const { model, initial } = trace;
  const system = new System(model);
  const steps = retraceActions(system, trace);
  const path = [initialStates(system)[initial]!, ...steps.map(({ slots }) => slots)];
  return testPathEnd(system, name, model.properties[name]!, judges)(path);
}

/** The symbolic search. */
export class SymbolicContender {
  readonly name = 'symbolic';
  readonly run: SymbolicRun;
  readonly isInSlice = false;
  readonly isFinishing = false;
  work = 0;
  readonly #explicit: CheckRun;
  #counted = 0;
  /** It takes time to compute, and is asked for in the turns of others, too. */
  #progress: CheckProgress | undefined;

  constructor(model: Model, options: AsyncCheckOptions) {
    // Its slices must not depend on the clock. That it has the function tells it to end at once after an interruption.
    const isPauseDue = options.isPauseDue && (() => false);
    const own = { ...options, isPauseDue, search: undefined, symbolic: true };
    this.#explicit = new CheckRun(model, own);
    this.run = new SymbolicRun(this.#explicit, own, { explicitStatesMax: 0 });
  }

  advance(): boolean {
    this.#progress = undefined;
    const hasMore = this.run.advance();
    const { lookups, moves, propertyRuns } = this.run.effort;
    const counted =
      lookups * workOf.diagramLookup +
      moves * workOf.symbolicMove +
      propertyRuns * this.#explicit.model.processes.length * workOf.propertyRun;
    // A slice that counts nothing must not keep the turn forever.
    this.work += Math.max(counted - this.#counted, 100);
    this.#counted = counted;
    return hasMore;
  }

  endTurn(): readonly EarlyTrace[] {
    return [];
  }

  progress(): CheckProgress {
    return (this.#progress ??= this.run.progress());
  }

  outcome(ending?: SearchOutcome['ending']): SearchOutcome {
    if (ending === 'statesMax' || ending === 'bytesMax') this.run.stop(ending);
    return symbolicOutcome(this.run, this.#explicit);
  }
}

/** A series of walks has this many steps. Each has tables of its own, so that memory stays bounded. */
const seriesSteps = 200_000;
/** The series take turns in these depths. */
const walkDepths = [100, 100, 1000];
const walkStepsPerSlice = 100;

/** Random walks, which never end. */
export class WalkContender {
  readonly name = 'walks';
  readonly isInSlice = false;
  readonly isFinishing = false;
  work = 0;
  /** The number of steps taken. */
  steps = 0;
  readonly #model: Model;
  readonly #found = new Set<string>();
  #traces: EarlyTrace[] = [];
  #seed = 0;
  #series: { readonly walked: WalkedModel; readonly walk: RandomWalk } | undefined;

  constructor(model: Model) {
    this.#model = model;
  }

  advance(): boolean {
    const { walked, walk } = (this.#series ??= this.#newSeries());
    const [workBefore, stepsBefore] = [this.#workOfSeries(), walk.progress().steps];
    const hasMore = walked.advance(walk, walkStepsPerSlice);
    this.work += Math.max(this.#workOfSeries() - workBefore, walkStepsPerSlice);
    this.steps += walk.progress().steps - stepsBefore;
    for (const finding of walk.findings) {
      const name = walked.names[finding.check]!;
      if (this.#found.has(name)) continue;
      this.#found.add(name);
      const trace = shortenTrace(walked.traceTo(finding), name);
      this.#traces.push({ name, trace, isShortest: false });
    }
    if (!hasMore) this.#series = undefined;
    return true;
  }

  #newSeries() {
    const depth = walkDepths[this.#seed % walkDepths.length]!;
    this.#seed += 1;
    const walked = new WalkedModel(this.#model);
    const plan = { seed: this.#seed, walks: seriesSteps / depth, depth, guided: 'half' } as const;
    return { walked, walk: walked.walk({ plan }) };
  }

  #workOfSeries(): number {
    const { walked, walk } = this.#series!;
    const { stateSlots, computed } = walked.system;
    const propertyRuns = stateSlots.queries.reduce((sum, { runCount }) => sum + runCount, 0);
    const ofProcess = walk.progress().steps * workOf.walkStep + propertyRuns * workOf.propertyRun;
    return computed * workOf.tableEntry + ofProcess * stateSlots.processes.length;
  }

  endTurn(): readonly EarlyTrace[] {
    return this.#traces.splice(0);
  }
}

/** Whether an error only shows that a search doesn't suit the model, such as symmetry for processes that aren't alike. */
export function isRefusal(error: unknown): error is FaultlineError {
  return error instanceof FaultlineError && ['FL403', 'FL404'].includes(error.code);
}
