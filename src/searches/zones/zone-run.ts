/**
 * The algorithm of the zone search. Random walks first find out which numbers are counters. Then
 * all zones are explored several times, first coarsely and at last exactly, until each property has
 * a proof or a replayed trace. `adapter.ts` states what the search proves.
 */
import type { Pausable } from '../../engine/explore/pausable.ts';
import { timeReadersAfter } from '../../engine/verdict/timeless-end.ts';
import { livenessTermsOf, type FairProperty } from '../../engine/verdict/property-kinds.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import type { Model } from '../../protocol/model.ts';
import { isLiveness, type LivenessProperty, type StatePredicate } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import { Random } from '../../base/random.ts';
import { Unsupported } from './cases.ts';
import { UnboundedGrowth } from './counter-fields.ts';
import { ZoneGoals, type ZoneGoal } from './goals.ts';
import { CutByBudget, requireNoHiddenLivelock } from './liveness/budget-cycles.ts';
import { CellGraph } from './liveness/cells.ts';
import { violatedAmong, productOfCells, suspectComponents } from './liveness/components.ts';
import { Livelocks } from './liveness/livelock.ts';
import { SymbolicSteps } from './local-steps.ts';
import { MessageSummaries } from './message-summaries.ts';
import { RealRuns } from './real-run.ts';
import { Replays } from './replays.ts';
import { isZoneProperty, type ZoneProperty } from './scope.ts';
import { ZoneGraph, type ZoneEdge } from './zone-graph.ts';
import { TooManyCopies } from './discrete-states.ts';
import {
  precisions,
  ZoneStore,
  type Precision,
  type StoredNode,
  type ZoneNode,
} from './zone-store.ts';
import { walkZones } from './zone-walk.ts';
import { withoutBudgets } from '../../protocol/budgets.ts';
import { isDataTooLarge } from '../../protocol/values/data-size.ts';

/**
 * The number and the length of the random walks that come before the systematic exploration of
 * zones. They find most counters and constants, and most data that keeps growing.
 */
const firstWalks = { walks: 6, steps: 100 };

/**
 * The limits on the random walks that end the zone search if some zone seems to violate or witness
 * a property, but no real run is known. Each walk is one step longer than the one before, so that a
 * short trace is found first.
 */
const lastWalks = { walks: 200, firstSteps: 4, work: 500_000 };

/**
 * Roughly how many microseconds each operation takes. The search estimates its work from these
 * weights.
 */
const workOf = {
  copy: 2000,
  step: 200,
  call: 1.5,
  decision: 0.5,
  effect: 30,
  edge: 1.5,
  item: 15,
  property: 25,
};

/**
 * Roughly how many bytes stay cached for each call of a property, for each result of a step of the
 * whole system (`effect`), and for each local step.
 */
const bytesOf = { property: 150, effect: 2000, step: 1000 };

/**
 * The search looks for livelocks before it has explored all zones: first after `work` units of
 * work, and then whenever its work has grown by `factor`.
 */
const earlyLiveness = { work: 1_000_000, factor: 5 };
/**
 * How many runs with concrete times are tried to confirm a livelock that a cycle of zones suggests.
 * There is a number for each precision of zones, and `few` applies once a livelock is found. Coarse
 * zones get fewer tries, because their cycles are often spurious.
 */
const livelockWalks = { few: 4, hull: 6, ordered: 8, extrapolated: 20, exact: 20 };

/**
 * The violations and errors that one exploration of the zones has seen. They may be spurious,
 * because a widened zone contains states that no run reaches.
 */
interface Hints {
  /** For each property, how often a zone has seemed to violate or witness it. */
  readonly counts: Map<string, number>;
  /**
   * An error that the model's code has thrown in a zone. The steps beyond that error are
   * unexplored.
   */
  gap: Error | undefined;
}

/**
 * A search over zones. It starts with the coarsest zones, and goes on to finer ones while a
 * property seems violated but no real run confirms that.
 */
export class ZoneRun {
  readonly steps: SymbolicSteps;
  readonly goals: ZoneGoals;
  readonly runs: RealRuns;
  readonly replays: Replays;
  graph: ZoneGraph;
  store: ZoneStore;
  /** The properties that are neither proved nor have a trace. */
  readonly open: Map<string, ZoneProperty>;
  /** The replayed counterexamples and witnesses. */
  readonly traces = new Map<string, Trace>();
  /**
   * Traces to deadlocks that aren't certain, because a step may become possible at a time that
   * zones haven't tried.
   */
  readonly unconfirmed = new Map<string, Trace>();
  /**
   * The properties for which the search has proved that no counterexample exists, or for
   * `reachable`, no witness.
   */
  readonly proved = new Set<string>();
  /** The properties that some zone has seemed to violate or witness, with or without a real run. */
  readonly hinted = new Set<string>();
  /**
   * The graph and the zones of the last complete exploration, which contain all reachable states.
   * Undefined until an exploration is complete.
   */
  proof: { readonly graph: ZoneGraph; readonly store: ZoneStore } | undefined;
  /**
   * The node at which each of the initial random walks has ended. The runs to these nodes are
   * replayed later, because the tests for mistakes in the spec, such as misspelled names, need
   * concrete data.
   */
  readonly walkEnds: ZoneNode[] = [];
  /**
   * The nodes at which a chart has first entered a state, or the code of a property has first taken
   * a branch. Runs to these nodes are replayed later, to test the spec for mistakes such as
   * misspelled names.
   */
  readonly coverageNodes: ZoneNode[] = [];
  /**
   * The error that rules out any proof, such as code that zones can't follow. The search may still
   * find counterexamples.
   */
  obstacle: Error | undefined;
  /**
   * The properties that get no proof, because their predicates do something that zones can't
   * represent, such as multiplying a time.
   */
  readonly unfollowed: Map<string, Unsupported>;
  /**
   * The properties whose predicates have ever done such a thing. They may be the cause of the
   * `obstacle`, since that can also turn a counter into an ordinary number.
   */
  readonly hindering = new Map<string, Unsupported>();
  readonly summaries: MessageSummaries;
  readonly #model: Model;
  readonly #onlyLearns: boolean;
  #cells: CellGraph | undefined;
  /**
   * The predicates of the liveness properties. While the zones are explored, these predicates are
   * only evaluated to learn the constants with which they compare times and counters.
   */
  readonly #otherPredicates: readonly StatePredicate<View>[];
  readonly #rest: Pausable<void>;
  readonly #random = new Random(1);
  readonly #seenParts = new Set<unknown>();
  /**
   * The zone graph that belongs to each table of discrete states. The search makes a new graph
   * whenever it starts again, but still has to replay random walks from the earlier graphs.
   */
  readonly #graphs = new WeakMap<object, ZoneGraph>();
  #hasMetUnfollowedCode = false;
  #fieldsVersion = 0;
  #earlierWork = 0;
  /**
   * Set while {@link advance} has paused in the middle of finding or replaying a long run. `end` is
   * the total work at which the interrupted slice ends, and `size` is the number of traces when
   * that slice began.
   */
  #slice: { readonly end: number; readonly size: number } | undefined;

  /**
   * @param tried - The ways to store zones, the coarsest first.
   * @param onlyLearns - Whether to decide nothing, and only collect the constants with which the
   *   code compares times.
   * @param skipped - The properties to leave out, each with its reason.
   */
  constructor(
    model: Model,
    tried: readonly Precision[] = precisions,
    onlyLearns = false,
    skipped: ReadonlyMap<string, Unsupported> = new Map(),
  ) {
    const asked = Object.entries(model.properties).filter(([name]) => !skipped.has(name));
    this.unfollowed = new Map(skipped);
    this.#onlyLearns = onlyLearns;
    this.#otherPredicates = asked.flatMap(([, one]) => (isLiveness(one) ? predicatesIn(one) : []));
    this.steps = new SymbolicSteps(model);
    this.#model = model;
    this.summaries = new MessageSummaries(this.steps);
    this.goals = new ZoneGoals(this.steps, this.summaries);
    this.replays = new Replays(withoutBudgets(model), this.steps);
    this.runs = new RealRuns(
      this.steps,
      (node) =>
        this.#graphs.get(node.discrete.layout.table)!.expand(node.discrete, node.zone).edges,
    );
    this.graph = this.#newGraph();
    this.store = new ZoneStore('exact', this.steps, this.graph);
    this.open = new Map(
      asked.flatMap(([name, one]) => (isZoneProperty(one) ? [[name, one] as const] : [])),
    );
    this.#rest = this.#search(tried);
  }

  /**
   * An estimate of the microseconds that the search has taken, computed from counts so that it is
   * deterministic.
   */
  get work(): number {
    const { instrumenter, terms, count, fields } = this.steps;
    const { calls, decisions } = terms.decider.counts;
    return (
      this.#earlierWork +
      this.store.work +
      this.runs.work +
      this.replays.work +
      (this.#cells?.work ?? 0) +
      workOfGraph(this.graph) +
      this.goals.count * workOf.property +
      instrumenter.copyCount * workOf.copy +
      count * workOf.step +
      (this.#model.budgets ? fields.itemCount * workOf.item : 0) +
      calls * workOf.call +
      decisions * workOf.decision
    );
  }

  /** An estimate of the memory in use. */
  get bytes(): number {
    return (
      this.store.bytes +
      (this.#cells?.bytes ?? 0) +
      this.graph.discreteStates.bytes +
      bytesOf.property * this.goals.count +
      bytesOf.effect * this.graph.effects.length +
      bytesOf.step * this.steps.count
    );
  }

  /**
   * Continues the search for about `work` microseconds, or until it finds a trace. Returns whether
   * there is more to do.
   *
   * @throws SpecError for an error in a chart or a property.
   */
  advance(work: number): boolean {
    return this.steps.instrumenter.guardingTexts(() => {
      const slice = this.#slice ?? { end: this.work + work, size: this.traces.size };
      do {
        const { done, value } = this.#rest.next();
        this.#slice = value === 'in slice' ? slice : undefined;
        if (done === true) return false;
      } while (!this.isInSlice && this.work < slice.end && this.traces.size === slice.size);
      return true;
    });
  }

  /** Whether {@link advance} has paused in the middle of finding or replaying a long run. */
  get isInSlice(): boolean {
    return this.#slice !== undefined;
  }

  /**
   * Whether a predicate is true in some of the zones that together cover all reachable states.
   * Undefined if the search hasn't covered them all, or if the predicate does something that zones
   * can't represent.
   */
  mayBeTrue(predicate: StatePredicate<View>): boolean | undefined {
    try {
      return this.steps.instrumenter.guardingTexts(() => {
        for (const { discrete, zone } of this.proof?.store.nodes ?? [])
          if (this.goals.partsWhere(predicate, true, discrete, zone).length > 0) return true;
        return this.proof && false;
      });
    } catch (error) {
      if (error instanceof Unsupported) return undefined;
      throw error;
    }
  }

  *#search(tried: readonly Precision[]): Pausable<void> {
    const { fields } = this.steps;
    do {
      try {
        if (fields.isResetDue) this.walkEnds.length = 0;
        if (this.#isStale) this.#restart();
        yield* this.#takeFirstWalks();
        if (!this.#isStale) yield* this.#refine(tried);
      } catch (error) {
        if (!(error instanceof Unsupported)) throw error;
        fields.demote(error.variables);
        if (fields.isResetDue || this.#startsSummaries(error)) continue;
        this.obstacle ??= error;
        return;
      }
    } while (this.#isStale);
  }

  /**
   * Whether zones could represent all that the model's code has done so far with times and
   * counters. It stays true if the only obstacle is data that keeps growing, or a budget.
   */
  get followsCode(): boolean {
    const isBlocked = this.obstacle !== undefined && !(this.obstacle instanceof UnboundedGrowth);
    const isFollowed = this.unfollowed.values().every((error) => error instanceof CutByBudget);
    return !isBlocked && !this.#hasMetUnfollowedCode && isFollowed;
  }

  /**
   * Whether the search has to start again because it now represents states differently, for example
   * because another field is treated as a counter.
   */
  get #isStale(): boolean {
    return this.#fieldsVersion !== this.steps.fields.version;
  }

  #newGraph(): ZoneGraph {
    const graph = new ZoneGraph(this.steps, this.summaries);
    this.#graphs.set(graph.discreteStates, graph);
    return graph;
  }

  /**
   * Discards the graph and the zones. The new, empty ones reflect which fields are now treated as
   * counters.
   */
  #restart(): void {
    this.steps.fields.reset();
    this.steps.histories.restart();
    this.steps.terms.decider.thresholds.counter.clear();
    this.#fieldsVersion = this.steps.fields.version;
    this.#earlierWork += workOfGraph(this.graph) + this.store.work;
    this.graph = this.#newGraph();
    this.store = new ZoneStore('exact', this.steps, this.graph);
  }

  /**
   * If an error says that a message has too many copies in flight, makes the search start again,
   * this time with the older copies merged into summaries. Returns whether the search will start
   * again.
   */
  #startsSummaries(error: Error): boolean {
    if (!(error instanceof TooManyCopies) || !this.summaries.turnOn()) return false;
    this.steps.fields.version += 1;
    this.walkEnds.length = 0;
    return true;
  }

  *#takeFirstWalks(): Pausable<void> {
    while (this.walkEnds.length < firstWalks.walks) {
      let end: ZoneNode = this.store.root;
      for (end of this.#walk(firstWalks.steps)) yield;
      if (this.#isStale) return;
      this.walkEnds.push(end);
    }
  }

  /**
   * Yields the nodes of a random walk through exact zones. The walk ends early if the search has to
   * start again.
   */
  #walk(stepsMax: number): Generator<ZoneNode, void> {
    return walkZones(this.graph, this.store.root, {
      stepsMax,
      random: this.#random,
      isStale: () => this.#isStale,
      onError: (error) => this.#meetOnRun(error),
    });
  }

  /**
   * Takes random walks to confirm the violations and witnesses that zones have shown without a real
   * run. The systematic search keeps only one path to each zone, and zones ignore where a second
   * begins and how fast a clock drifts. So the kept path may be impossible with concrete times,
   * although a longer path is possible.
   */
  *#takeLastWalks(): Pausable<void> {
    const isInDoubt = ([name, one]: [string, ZoneProperty]) =>
      this.hinted.has(name) && !isLiveness(one);
    const end = this.work + lastWalks.work;
    for (
      let index = 0;
      index < lastWalks.walks && this.work < end && [...this.open].some(isInDoubt);
      index += 1
    ) {
      const hints: Hints = { counts: new Map(), gap: undefined };
      for (const node of this.#walk(Math.min(lastWalks.firstSteps + index, firstWalks.steps))) {
        yield* this.#checkSafety(node, this.graph.expand(node.discrete, node.zone).edges, hints);
        yield;
      }
      if (this.#isStale) return;
    }
  }

  /**
   * Handles an operation that zones can't represent, such as `version % 2`, once a real run reaches
   * it. If the operation uses a counter, the search may start again and treat that counter as an
   * ordinary number. Otherwise there can be no proof. The search then only goes on in a timed
   * model, where it may still find bugs that other searches miss.
   */
  #meetOnRun(error: Error): void {
    if (!(error instanceof Unsupported)) return;
    const { fields, isTimed } = this.steps;
    fields.demote(error.variables);
    if (fields.isResetDue || !isTimed || error instanceof UnboundedGrowth) throw error;
    this.obstacle ??= error;
  }

  *#refine(tried: readonly Precision[]): Pausable<void> {
    const { fields, instrumenter } = this.steps;
    for (const precision of tried) {
      fields.ordersTimes = instrumenter.clock.isRead && [...this.open.values()].every(isLiveness);
      if (
        precision === 'ordered' &&
        tried.includes('hull') &&
        !fields.ordersTimes &&
        fields.counterNames.length === 0
      )
        continue;
      do {
        const isSettled = yield* this.#pass(precision);
        if (isSettled || this.#isStale) return;
      } while (this.store.isOutdated);
    }
    if (tried.includes('exact')) yield* this.#takeLastWalks();
  }

  /**
   * Explores all zones, widened as far as `precision` says. Returns true if exploring finer zones
   * couldn't decide any more properties.
   */
  *#pass(precision: Precision): Pausable<boolean> {
    this.#earlierWork += this.store.work;
    const store = new ZoneStore(precision, this.steps, this.graph);
    this.store = store;
    const hints: Hints = { counts: new Map(), gap: undefined };
    const isHinted = (name: string) => hints.counts.has(name);
    let livenessAt = this.work + earlyLiveness.work;
    for (let node = store.next(); node !== undefined; node = store.next()) {
      yield* this.#visit(node, hints);
      if (this.#otherPredicates.length > 0 && this.work > livenessAt && !store.isConverging) {
        yield* this.#checkLiveness(livelockWalks[precision] / 2);
        livenessAt = earlyLiveness.factor * this.work;
      }
      if (this.#isStale) return false;
      if (this.open.size === 0 && this.proof !== undefined) return true;
      if (hints.gap !== undefined && precision === 'exact') this.obstacle ??= hints.gap;
      const isInDoubt =
        (hints.gap !== undefined && this.obstacle === undefined) ||
        (hints.counts.size > 0 && this.open.size > 0 && [...this.open.keys()].every(isHinted));
      if (isInDoubt) return false;
      yield;
    }
    this.#prove(
      [...this.open].flatMap(([name, one]) => (isLiveness(one) || isHinted(name) ? [] : name)),
    );
    const kept = yield* this.#checkLiveness(livelockWalks[precision]);
    if (this.#isStale) return false;
    this.#prove(kept);
    const isSuspect = ([name, one]: [string, ZoneProperty]) =>
      isLiveness(one)
        ? !this.#onlyLearns && !kept.includes(name) && !this.unfollowed.has(name)
        : isHinted(name);
    return ![...this.open].some(isSuspect);
  }

  /**
   * Looks for livelocks in the zones so far. Returns the liveness properties that these zones
   * prove.
   */
  *#checkLiveness(walksMax: number): Pausable<readonly string[]> {
    const kept: string[] = [];
    for (const [name, property] of this.#onlyLearns ? [] : this.open) {
      if (!isLiveness(property) || this.#isStale) continue;
      try {
        this.unfollowed.delete(name);
        if (yield* this.#hasNoCycle(name, property, walksMax)) kept.push(name);
      } catch (error) {
        if (!(error instanceof Unsupported)) throw error;
        this.steps.fields.demote(error.variables);
        this.unfollowed.set(name, error);
        this.hindering.set(name, error);
      }
      this.#earlierWork += this.#cells?.work ?? 0;
      this.#cells = undefined;
    }
    return kept;
  }

  *#hasNoCycle(name: string, property: FairProperty, walksMax: number): Pausable<boolean> {
    const terms = livenessTermsOf(this.#model, property);
    const cells = new CellGraph(this, terms);
    this.#cells = cells;
    const vertices = yield* productOfCells(cells, terms.violations);
    // The search doesn't go on after a step that exceeds a budget. So a run that has already
    // violated the property may end there without reaching any cycle, and has to be looked for
    // separately.
    const beyond = this.graph.effectsOverBudget;
    const lost = beyond.length > 0 ? violatedAmong(vertices, terms.violations) : [];
    for (const { cell } of lost.slice(0, walksMax)) yield* this.#replay(name, cell.node, cell);
    if (lost.length > 0) return false;
    const components = yield* suspectComponents(cells, vertices);
    this.goals.requireSummariesUnseen();
    if (components.length === 0) {
      yield* requireNoHiddenLivelock(cells, vertices, terms.violations, beyond);
      return !cells.hasGap;
    }
    this.hinted.add(name);
    const livelocks = new Livelocks(cells, this.runs, vertices, components);
    let best: Trace | undefined;
    for (let index = 0; index < (best ? livelockWalks.few : walksMax); index += 1) {
      const run = yield* livelocks.attempt(index);
      if (run && run.steps.length + run.cycle!.length < (best?.steps.length ?? Infinity))
        best = (yield* this.replays.traceOf(run, name)) ?? best;
    }
    this.#noteTrace(name, best);
    return false;
  }

  /**
   * Finds runs with concrete times into `goal`, the part of a zone that seems to violate or witness
   * a property. The first run that a replay confirms becomes the property's trace.
   */
  *#replay(name: string, node: ZoneNode, goal: Omit<ZoneGoal, 'error'>): Pausable<void> {
    for (const run of yield* this.runs.findInSlices(node, goal))
      if (this.open.has(name)) this.#noteTrace(name, yield* this.replays.traceOf(run, name));
  }

  #noteTrace(name: string, trace: Trace | undefined): void {
    if (trace === undefined) return;
    if (this.#restsOnSamples(name, trace))
      return void this.unconfirmed.getOrInsertComputed(name, () => trace);
    this.traces.set(name, trace);
    this.open.delete(name);
  }

  /**
   * Whether a trace to a deadlock is uncertain, because a step may become possible at a later time.
   * That is so if code reads the time in the trace's last state, and the model has code that zones
   * couldn't analyze.
   */
  #restsOnSamples(name: string, trace: Trace): boolean {
    const property = this.open.get(name);
    if (this.followsCode || property?.kind !== 'deadlockFree') return false;
    const { steps, property: isRead } = timeReadersAfter(trace, name, property);
    return steps || isRead;
  }

  #prove(names: readonly string[]): void {
    const { steps, graph, store } = this;
    if (this.obstacle !== undefined || this.#onlyLearns) return;
    if (steps.terms.needsRecentTimes) steps.fields.requireRecentTimes();
    this.goals.requireSummariesUnseen();
    if (graph.hasInstantCycle()) {
      this.obstacle = new Unsupported('steps that take no time may follow each other forever');
      return;
    }
    this.proof = { graph, store };
    for (const name of names) {
      this.open.delete(name);
      this.proved.add(name);
    }
  }

  *#visit(node: StoredNode, hints: Hints): Pausable<void> {
    const { graph, store, goals } = this;
    const { discrete, zone } = node;
    const { size } = goals.lastSites;
    const { edges, errors } = graph.expand(discrete, zone);
    errors.push(...(yield* this.#checkSafety(node, edges, hints)));
    for (const goal of errors) yield* this.#meetInZone(node, goal, hints);
    if (discrete.id > 0)
      for (const one of this.#otherPredicates) goals.partsWhere(one, true, discrete, zone);
    if (goals.lastSites.size > size) this.coverageNodes.push(node);
    for (let via = 0; via < edges.length; via += 1) {
      const edge = edges[via]!;
      const zones = graph.zonesAfter(edge);
      for (const next of zones) store.add(next, edge, node, via);
      if (zones.length > 0 && this.#entersNewState(edge))
        this.coverageNodes.push({
          discrete: edge.target,
          zone: zones[0]!,
          parent: node,
          via,
          merged: [],
        });
    }
  }

  /**
   * Checks the undecided safety properties at a node of the zone graph, and tries to replay each
   * violation or witness with concrete times. Returns the parts of the node's zone in which a
   * property throws an error.
   */
  *#checkSafety(
    node: ZoneNode,
    edges: readonly ZoneEdge[],
    hints: Hints,
  ): Pausable<readonly ZoneGoal[]> {
    const errors: ZoneGoal[] = [];
    for (const [name, property] of node.discrete.id === 0 ? [] : this.open) {
      if (isLiveness(property)) continue;
      for (const goal of this.goals.find(property, this.graph, node.discrete, node.zone)) {
        if (goal.error instanceof Unsupported) this.hindering.set(name, goal.error);
        if (goal.error === undefined) yield* this.#confirm(name, node, goal, hints);
        else errors.push(goal);
      }
      if (property.kind === 'stepInvariant')
        yield* this.#checkSteps([name, property.holds], node, edges, hints);
    }
    return errors;
  }

  #entersNewState({
    effect: {
      locals: [local],
    },
  }: ZoneEdge): boolean {
    if (local === undefined || this.#seenParts.has(local)) return false;
    const { size } = this.#seenParts.add(local);
    for (const part of local.step.visited)
      if (part.kind === 'state') this.#seenParts.add(part.node);
    return this.#seenParts.size > size;
  }

  *#checkSteps(
    [name, holds]: readonly [string, (before: View, after: View) => boolean],
    parent: ZoneNode,
    edges: readonly ZoneEdge[],
    hints: Hints,
  ): Pausable<void> {
    for (const edge of edges) {
      if (edge.effect.isOverBudget) continue;
      for (const goal of this.goals.violationsOn(holds, parent.discrete, edge)) {
        if (goal.error instanceof Unsupported) this.hindering.set(name, goal.error);
        if (goal.error === undefined) yield* this.#confirm(name, parent, { ...goal, edge }, hints);
        else yield* this.#meetInZone(parent, goal, hints);
      }
    }
  }

  /**
   * Looks for a real run into a part of a zone that seems to violate or witness a property. That is
   * costly, so it is only tried for the 1st, 2nd, 4th, 8th … such part of each property.
   */
  *#confirm(name: string, node: ZoneNode, goal: ZoneGoal, { counts }: Hints): Pausable<void> {
    if (this.#onlyLearns) return;
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    this.hinted.add(name);
    if (!this.open.has(name) || !Number.isInteger(Math.log2(count))) return;
    yield* this.#replay(name, node, goal);
  }

  /**
   * Handles an error that a step or a property has thrown in a zone. A widened zone contains states
   * that no run reaches, so the error only counts if a real run leads to it.
   */
  *#meetInZone(node: ZoneNode, goal: ZoneGoal, hints: Hints): Pausable<void> {
    const error = goal.error!;
    if (isDataTooLarge(error)) throw new UnboundedGrowth('a context or message grows too large');
    if (error instanceof Unsupported) this.steps.fields.demote(error.variables);
    if (this.#onlyLearns && !this.#isStale)
      this.#hasMetUnfollowedCode ||= !(error instanceof UnboundedGrowth);
    if (
      this.#isStale ||
      this.#onlyLearns ||
      (hints.gap !== undefined && !(error instanceof UnboundedGrowth))
    )
      return;
    hints.gap = error;
    const [run] = yield* this.runs.findInSlices(node, goal);
    if (run === undefined) return;
    if (error instanceof Unsupported) return this.#meetOnRun(error);
    yield* this.replays.systemAfter([run]);
    this.#meetOnRun(
      new Unsupported(
        `code that a proof cannot follow has thrown an error (${error.message.split('\n')[0]!})`,
      ),
    );
  }
}

function predicatesIn(property: LivenessProperty): readonly StatePredicate<View>[] {
  if (property.kind === 'ltl') return Object.values(property.where);
  return [property.holds, ...(property.kind === 'leadsTo' ? [property.whenever] : [])];
}

function workOfGraph({ effects, edgeCount }: ZoneGraph): number {
  return effects.length * workOf.effect + edgeCount * workOf.edge;
}
