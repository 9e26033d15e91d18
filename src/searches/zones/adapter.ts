/**
 * The zone search: stores a range of values for each time and counter, so that one stored state
 * stands for many real ones. See `docs/how-it-works/13-zones.md`.
 *
 * Proves: that no run, of any length and with steps at any whole millisecond, violates a property.
 * That includes deadlocks and liveness, but not `refines`, `alwaysReachable` or a formula with
 * `next`. If the model has budgets for stimuli or timers, it covers the runs within them.
 * Rests on: the rewritten copy of each function doing what its original does, and on no time or
 * counter reaching 10¹⁴. Widening a zone only adds states, so it can't hide a violation. Code that
 * zones can't represent, or a user's bound that cuts off a run, rules out a proof. A counterexample
 * only counts once it is replayed without zones.
 */
import { zoneCoverage } from './coverage.ts';
import { finish } from '../../engine/explore/pausable.ts';
import { longRunSteps } from '../../engine/verdict/trace.ts';
import { neverFailing } from '../../engine/statechart/environment.ts';
import { assumedIn } from '../../engine/statechart/plain-actions.ts';
import type { CheckProgress, ZonesResult, PropertyResult } from '../../engine/verdict/verdict.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { limitingBudgets } from '../../protocol/budgets.ts';
import type { Model } from '../../protocol/model.ts';
import { membersOf } from '../../protocol/values/object-kinds.ts';
import { isObject } from '../../protocol/records.ts';
import { Unsupported } from './cases.ts';
import { hasBound, whyNoZones } from './scope.ts';
import { UnboundedGrowth, GrowingList } from './counter-fields.ts';
import { ZoneRun } from './zone-run.ts';
import type { ConfirmedGrowth } from '../growth.ts';
import { sourceOf } from '../growth.ts';
import type { Action } from '../../engine/system/action.ts';
import type { ZoneNode } from './zone-store.ts';
import {
  once,
  unknownCoverage,
  type EarlyEnding,
  type SearchOutcome,
  type Hindrance,
} from '../outcome.ts';
import {
  noProgress,
  type EarlyTrace,
  type SlicedSearch,
  type SearchStatus,
} from '../sliced-search.ts';
import type { ModelFact } from '../model-facts.ts';
import { workOf } from '../work.ts';
import { needsFixedName } from './code/instrumented-model.ts';
import type { Ledger, LedgerEntry } from '../ledger-entry.ts';

/** What the zone search needs from the check that runs it. */
interface ZoneSearchOptions {
  readonly statesMax: number | undefined;
  readonly bytesMax: number | undefined;
  /**
   * Whether a bound of the user, such as a `constraint`, may cut off runs. Zones ignore such
   * bounds, so they then decide no property.
   */
  readonly isHeldBack: boolean;
  /**
   * Whether to run even if zones can't decide the model, only to collect the durations with which
   * the code compares times, such as the 15 s of a lease. The search that merges old timestamps
   * (aging) needs these durations.
   */
  readonly learns: boolean;
  /**
   * The time at which the user's time limit (the horizon) stops the clock. A run that ends later
   * isn't reported.
   */
  readonly lastTime: number | undefined;
  /**
   * Whether the zone search is the only search left, so that it has to report why it has stopped.
   */
  readonly isAlone: () => boolean;
  /** Lists the properties that other searches have decided, which zones then no longer test. */
  readonly decided: () => readonly string[];
  /**
   * Derives the result of each property, including its verdict, from the ledger entries that the
   * zone search passes in.
   */
  readonly resultsFrom: (ledger: Ledger) => readonly PropertyResult[];
}

/**
 * From this many zones on, the search reports that the model has many. The check concludes that a
 * search which takes time tick by tick would probably have too many states to finish.
 */
const manyZones = 10_000;
/**
 * The limit on the memory of zones. They are objects, and Node's heap is smaller than the
 * computer's memory.
 */
const heapBytesMax = 2 ** 29;
/**
 * If zones can't decide a model, they still run for this much work (about microseconds), to collect
 * the durations with which the code compares times. The search that merges old timestamps (aging)
 * needs them.
 */
const thresholdWork = 200_000;
/**
 * A widened zone also has states that no short run reaches. If only such a zone violates a
 * property, the real violation may need a high counter. The result says so if the code compares a
 * counter with at least this constant. Lower values need no such note, because random runs reach
 * them.
 */
const ceilingMin = 16;
/**
 * A violation in a widened zone may be a bug that no other search finds, so the search asks for
 * more work while it stays below these limits. `constantsMax` limits how many different constants
 * the code may compare counters with. If there are many, the code is comparing a counter with an
 * ordinary number that keeps growing, and the search wouldn't end.
 */
const suspicion = { constantsMax: 12, discreteStatesMax: 5000, workMax: 6_000_000 };

/**
 * The search over zones. If it reaches the caller's limit on states or memory, it stops, and the
 * other searches decide.
 *
 * If the code of a property may have ruled out a proof, the search starts again without that
 * property. The earlier run goes on afterward, since it can still find a counterexample.
 */
export class ZoneSearch implements SlicedSearch {
  readonly localSteps = 0;
  readonly #model: Model;
  readonly #options: ZoneSearchOptions;
  /** All runs so far. Each one leaves out more properties than the one before. */
  readonly #runs: ZoneRun[];
  /** The runs with more to do. The last one gets the work. */
  readonly #unfinished: ZoneRun[];
  readonly #unsuited: string | undefined;
  readonly #told = new Set<string>();
  #limit: EarlyEnding | undefined;

  constructor(model: Model, options: ZoneSearchOptions) {
    this.#model = model;
    this.#options = options;
    this.#unsuited = whyNoZones(model) ?? (options.isHeldBack ? hasBound : undefined);
    this.#runs = [new ZoneRun(model, undefined, this.#unsuited !== undefined)];
    this.#unfinished = [...this.#runs];
  }

  get work(): number {
    return this.#runs.reduce((sum, { work }) => sum + work, 0);
  }

  get isInSlice(): boolean {
    return this.#unfinished.at(-1)?.isInSlice === true;
  }

  /** The newest run, which is the only one that can have a proof. */
  get #run(): ZoneRun {
    return this.#runs.at(-1)!;
  }

  get #bytes(): number {
    return this.#runs.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  advance(): boolean {
    const run = this.#unfinished.at(-1);
    const { statesMax = Infinity, bytesMax = Infinity, learns } = this.#options;
    if (run === undefined || (this.#unsuited !== undefined && !learns)) return false;
    if (!run.isInSlice) this.#dropDecided();
    const hasMore = run.advance(workOf.slice);
    if (run.isInSlice) return true;
    if (hasMore && run.store.count > statesMax) this.#limit = 'statesMax';
    else if (hasMore && this.#bytes > bytesMax / 2) this.#limit = 'bytesMax';
    if (this.#limit !== undefined || this.#bytes > heapBytesMax) return false;
    if (this.#unsuited !== undefined) return hasMore && run.work < thresholdWork;
    if (!hasMore) this.#unfinished.pop();
    this.#restartIfHindered();
    const next = this.#unfinished.at(-1);
    return next !== undefined && (next === this.#run || next.open.size > 0);
  }

  #dropDecided(): void {
    const own = this.#runs.flatMap(({ traces, proved }) => [...traces.keys(), ...proved]);
    for (const name of [...this.#options.decided(), ...own])
      for (const run of this.#runs) run.open.delete(name);
  }

  #restartIfHindered(): void {
    const { obstacle, proof, hindering, unfollowed, open } = this.#run;
    if (obstacle === undefined || proof !== undefined || hindering.size === 0) return;
    if (open.keys().every((name) => hindering.has(name))) return;
    const run = new ZoneRun(this.#model, undefined, false, new Map([...unfollowed, ...hindering]));
    this.#runs.push(run);
    this.#unfinished.push(run);
  }

  progress(): CheckProgress {
    const { store } = this.#run;
    return {
      ...noProgress,
      distinct: store.count,
      generated: store.offered,
      frontier: store.frontier,
      bytes: this.#bytes,
    };
  }

  status(): SearchStatus {
    const { store, steps, graph, work, proof } = this.#run;
    const constants = steps.terms.decider.thresholds.counter;
    const followsHint =
      this.#suspects.length > 0 &&
      constants.size < suspicion.constantsMax &&
      graph.discreteStates.count < suspicion.discreteStatesMax &&
      work < suspicion.workMax;
    return {
      states: (proof?.store ?? store).count,
      hasVerdicts: true,
      isPromising: store.isConverging || followsHint,
      limit: this.#options.isAlone() ? this.#limit : undefined,
    };
  }

  facts(): readonly ModelFact[] {
    const { store, proof, obstacle } = this.#run;
    const durationsMs = this.#runs
      .map(({ steps }) => steps.terms.decider.thresholds.time)
      .reduce((all, own) => all.union(own));
    const growth = growingListOf(this.#run);
    const facts: ModelFact[] = [{ kind: 'comparisons', durationsMs }];
    if (proof !== undefined) facts.push({ kind: 'all runs covered' });
    if (growth !== undefined) facts.push({ kind: 'growing list', growth });
    if ((this.#unsuited ?? obstacle) !== undefined)
      facts.push({ kind: 'no proof by zones', isBoundTheCause: this.#unsuited === hasBound });
    facts.push({ kind: 'zone count', isHigh: store.count >= manyZones && obstacle === undefined });
    if (this.#limit !== undefined) facts.push({ kind: 'too many zones', limit: this.#limit });
    return facts;
  }

  newTraces(): readonly EarlyTrace[] {
    const fresh = this.#traces.filter(([name]) => !this.#told.has(name));
    for (const [name] of fresh) this.#told.add(name);
    return fresh.map(([name, trace]) => ({ name, trace, isShortest: trace.steps.length === 0 }));
  }

  get #traces(): readonly (readonly [name: string, trace: Trace])[] {
    const { lastTime = Infinity } = this.#options;
    return this.#runs
      .flatMap(({ traces }) => [...traces])
      .filter(([, { steps }]) => (steps.at(-1)?.state.now ?? 0) <= lastTime);
  }

  giveUp(): SearchOutcome {
    return this.outcome();
  }

  outcome(ending?: SearchOutcome['ending']): SearchOutcome {
    const run = this.#run;
    const model = this.#model;
    const hindrance = this.#unsuited === undefined ? hindranceOf(run) : undefined;
    const { proof } = run;
    const hasTraces = this.#runs.some(({ traces }) => traces.size > 0);
    const ledger = this.#entries();
    const overBudgetCount = proof?.graph.effectsOverBudget.length ?? 0;
    const properties = this.#options.resultsFrom(ledger);
    const { store } = proof ?? run;
    return {
      model,
      ledger,
      properties,
      zones: this.#report(ending !== undefined),
      ...(hindrance && { hindrance }),
      distinctStates: store.count,
      generatedStates: store.offered,
      frontier: store.frontier,
      bytes: run.bytes,
      localSteps: run.steps.count,
      ending: proof === undefined ? 'stopped' : 'complete',
      isExplored: proof !== undefined,
      endStates: run.goals.stuckStateIds.size,
      traces: hasTraces ? 'as found' : 'shortest',
      depth: 0,
      constrainedStates: overBudgetCount,
      symmetry: 1,
      merging: { made: 0, needed: 0 },
      search: 'breadth-first',
      isBounded: overBudgetCount > 0,
      growth: [],
      unfailing: [
        ...new Set(run.steps.model.processes.flatMap(({ chart }) => [...neverFailing(chart)])),
      ].sort(),
      ...(proof === undefined && !hasTraces
        ? { assumed: [], knownSteps: [], measureCoverage: unknownCoverage }
        : this.#audit(properties, ending === 'interrupted')),
    };
  }

  /**
   * The ledger entries of the zone search: its traces, its proofs, and suspicions about the runs
   * that it could neither replay nor rule out.
   */
  #entries(): Ledger {
    const { proved, steps } = this.#run;
    const unconfirmed = new Map(this.#runs.flatMap((run) => [...run.unconfirmed]));
    const unreplayed = new Set(this.#runs.flatMap(({ replays }) => [...replays.skipped]));
    const behind = Math.max(0, ...steps.terms.decider.thresholds.counter);
    const suspicion = (property: string, why: string) =>
      ({ kind: 'suspicion', property, by: 'zones', within: {}, notes: { why } }) as const;
    const changesMs = [...steps.terms.decider.changesMs];
    const thresholds = { kind: 'fact', fact: { kind: 'thresholds', changesMs } } as const;
    return [
      ...this.#traces.map(([property, trace]): LedgerEntry => ({
        kind: 'run',
        property,
        by: 'zones',
        trace,
        isShortest: trace.steps.length === 0,
      })),
      ...[...proved].map((property): LedgerEntry => ({
        kind: 'no run',
        property,
        by: 'zones',
        within: this.#isCutOff ? { budgets: limitingBudgets(this.#model)! } : {},
      })),
      ...(this.#run.followsCode && whyNoZones(this.#model) === undefined ? [thresholds] : []),
      ...[...unconfirmed].map(([name, trace]) => ({
        ...suspicion(
          name,
          'it is violated at the moments that were tried, but a step may be possible at a later one',
        ),
        violation: { trace, isShortest: false, needsAllMoments: true },
      })),
      ...[...unreplayed].map((name) =>
        suspicion(
          name,
          'a run that violates it has too much drift to replay; let fewer clocks drift, or by less',
        ),
      ),
      ...(behind < ceilingMin ? [] : this.#suspects).map(
        (property) => ({ kind: 'fact', fact: { kind: 'ceiling', property, behind } }) as const,
      ),
    ];
  }

  #report(isEarly: boolean): ZonesResult {
    const { proof, store, proved, open, steps, unfollowed } = this.#run;
    const obstacle = this.#run.obstacle ?? [...unfollowed.values()][0];
    const reason = obstacle instanceof Unsupported ? obstacle.why : obstacle?.message;
    const isAnySkipped = unfollowed.keys().some((name) => this.#runs[0]!.open.has(name));
    return {
      count: (proof?.store ?? store).count,
      proved: this.#isCutOff ? [] : [...proved],
      counters: steps.fields.counterNames,
      ...((open.size > 0 || isAnySkipped || (proof === undefined && this.#options.isAlone())) && {
        why:
          this.#unsuited ??
          reason ??
          (isEarly ? 'the check has ended first' : this.#whyUnfinished()),
      }),
    };
  }

  /** Whether the budget of a stimulus or a timer has cut off a run. */
  get #isCutOff(): boolean {
    return (this.#run.proof ?? this.#run).graph.effectsOverBudget.length > 0;
  }

  /**
   * The undecided properties for which a widened zone contains a violation or a witness, but no
   * real run is known.
   */
  get #suspects(): readonly string[] {
    const { hinted, open } = this.#run;
    return [...hinted].filter((name) => open.has(name));
  }

  #whyUnfinished(): string {
    if (this.#suspects.length === 0) return 'a proof needs too many states';
    return `a run that decides ${this.#suspects.join(', ')} can be neither found nor ruled out`;
  }

  /**
   * Collects the concrete data that the tests for mistakes in the spec need, such as the test for
   * misspelled names. Zones have no concrete data, so this replays the random walks and a run to
   * each of `ZoneRun.coverageNodes`. If the check was interrupted, it skips the long runs.
   */
  #audit(
    properties: SearchOutcome['properties'],
    isInterrupted: boolean,
  ): Pick<SearchOutcome, 'assumed' | 'knownSteps' | 'measureCoverage'> {
    const run = this.#run;
    const ends = run.proof ? [...run.walkEnds, ...run.coverageNodes] : [];
    const walks = ends
      .filter((end) => !isInterrupted || !isFar(end))
      .flatMap((end) => run.runs.find(end, end).slice(0, 1));
    const system = finish(run.replays.systemAfter(walks));
    const charts = new Set(run.steps.known.map(({ step }) => step.next.snapshot.machine));
    return {
      assumed: [
        ...new Set([...system.assumed, ...[...charts].flatMap((one) => [...assumedIn(one)])]),
      ].sort(),
      knownSteps: [
        {
          tables: system.stateSlots,
          isExplored: false,
          isRandom: walks.length > 0,
          properties: [...run.proved],
        },
      ],
      measureCoverage: once(() => zoneCoverage(run, system, properties)),
    };
  }
}

/**
 * Describes the growing list that has prevented a proof, if there is one. Any stimulus or timer
 * that the search has taken counts as a possible source of the growth.
 */
function growingListOf({ obstacle, graph }: ZoneRun): ConfirmedGrowth | undefined {
  if (!(obstacle instanceof GrowingList)) return undefined;
  const sources = graph.effects.flatMap(({ action, process }) =>
    process ? (sourceOf(action as Action, process.declaration, process.state) ?? []) : [],
  );
  return { what: obstacle.list, most: obstacle.size, isOfMessages: false, sources: () => sources };
}

/**
 * Whether the search has taken more than `longRunSteps` steps to reach a node of the zone graph.
 */
function isFar(node: ZoneNode): boolean {
  let count = 0;
  for (let { parent } = node; parent !== undefined && count <= longRunSteps; { parent } = parent)
    count += 1;
  return count > longRunSteps;
}

/**
 * The likeliest reason why the zone search has left properties undecided. The report turns it into
 * advice.
 */
function hindranceOf(run: ZoneRun): Hindrance | undefined {
  const { steps, proof, obstacle = [...run.unfollowed.values()][0] } = run;
  if (obstacle?.message.startsWith(needsFixedName) === true) return { kind: 'name' };
  if (obstacle !== undefined && !(obstacle instanceof UnboundedGrowth))
    // If the reason quotes an expression, the report advises the user to only compare times and
    // counters. Leave that advice out for a loop such as `i < version`, whose test is a comparison
    // already.
    return obstacle instanceof Unsupported && /^`(?!.* loops up to )/.test(obstacle.why)
      ? { kind: 'expression' }
      : undefined;
  if (proof !== undefined) return undefined;
  if (obstacle === undefined && steps.model.budgets !== undefined) return { kind: 'budgets' };
  const { role, index } = steps.model.processes.reduce((most, one) =>
    one.index > most.index ? one : most,
  );
  return (
    growingCollection(steps) ??
    (index >= 2 && obstacle === undefined
      ? { kind: 'processes', role, count: index + 1 }
      : undefined)
  );
}

/**
 * Finds a collection in a context that probably keeps growing: it has had more different sizes than
 * a list of processes can have.
 */
function growingCollection({ known, model }: ZoneRun['steps']): Hindrance | undefined {
  const sizes = new Map<string, Set<number>>();
  for (const { owner, step } of known) {
    for (const [key, value] of Object.entries((step.next.snapshot.context ?? {}) as object)) {
      const name = `\`${key}\` of ${'role' in owner ? owner.role : owner.id}`;
      if (isObject(value))
        sizes
          .getOrInsertComputed(name, () => new Set<number>())
          .add(value instanceof Map ? value.size : [...membersOf(value)].length);
    }
  }
  const [most] = [...sizes].sort(([, one], [, other]) => other.size - one.size);
  if (most === undefined || most[1].size <= Math.max(3, model.processes.length + 1))
    return undefined;
  return { kind: 'collection', name: most[0], size: Math.max(...most[1]) };
}
