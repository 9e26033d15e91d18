/** Decides safety properties for all times and counters. See `docs/how-it-works/13-zones.md`. */
import type { Pausable } from '../engine/explore/pausable.ts';
import { actionType } from '../engine/system/action.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import { getOrMake } from '../maps.ts';
import type { Model } from '../protocol/model.ts';
import { isLiveness, type LivenessProperty, type StatePredicate } from '../protocol/property.ts';
import type { View } from '../protocol/view.ts';
import { Random } from '../random.ts';
import { Unsupported } from './cases.ts';
import { Endless } from './fields.ts';
import { isZoneProperty, ZoneGoals, type ZoneGoal, type ZoneProperty } from './goals.ts';
import { SymbolicSteps } from './local-steps.ts';
import { RealRuns } from './real-run.ts';
import { ShapeGraph, type ShapeEdge } from './shapes.ts';
import { precisions, ZoneStore, type Precision, type ZoneNode } from './zone-store.ts';
import { afterUpdate, startZone, type Zone } from './zone.ts';

/** Random walks come first. They find most counters and constants, and most data that keeps growing. */
const scouting = { walks: 6, steps: 100 };

/** The microseconds of each operation, roughly. */
const workOf = { copy: 2000, step: 200, call: 1.5, decision: 0.5, edge: 15, property: 25 };

/** What a pass over all zones has met, but can't turn into a real run. */
interface Hints {
  /** How often each property has had a goal. */
  readonly counts: Map<string, number>;
  /** The first code that zones couldn't follow. */
  gap: Error | undefined;
}

/** A search over zones. It starts with the coarsest ones, and goes on to finer ones while a property is in doubt. */
export class ZoneRun {
  readonly steps: SymbolicSteps;
  readonly goals: ZoneGoals;
  readonly runs: RealRuns;
  graph: ShapeGraph;
  store: ZoneStore;
  /** The properties that are neither proved nor have a trace. */
  readonly open: Map<string, ZoneProperty>;
  /** The replayed counterexamples and witnesses. */
  readonly traces = new Map<string, Trace>();
  /** The properties that have no counterexample, or no witness. */
  readonly proved = new Set<string>();
  /** The properties that have had a goal in some zone. */
  readonly hinted = new Set<string>();
  /** The last zones that contained all reachable states. */
  proof: { readonly graph: ShapeGraph; readonly store: ZoneStore } | undefined;
  /** The last nodes of the random walks. */
  readonly walkEnds: ZoneNode[] = [];
  /** The nodes at which a chart has first entered a state, or a property has first taken a branch. */
  readonly landmarks: ZoneNode[] = [];
  /** What rules out any proof. The search may still find counterexamples. */
  obstacle: Error | undefined;
  readonly #onlyLearns: boolean;
  /** Those of liveness properties. They only run for their thresholds. */
  readonly #otherPredicates: readonly StatePredicate<View>[];
  readonly #rest: Pausable<void>;
  readonly #random = new Random(1);
  readonly #seenParts = new Set<unknown>();
  #fieldsVersion = 0;
  #earlierWork = 0;

  /**
   * @param tried - The precisions to use.
   * @param onlyLearns - Whether to decide nothing, and only collect the thresholds of the code.
   */
  constructor(model: Model, tried: readonly Precision[] = precisions, onlyLearns = false) {
    this.#onlyLearns = onlyLearns;
    this.#otherPredicates = Object.values(model.properties).flatMap((one) =>
      isLiveness(one) ? predicatesIn(one) : [],
    );
    this.steps = new SymbolicSteps(model);
    this.goals = new ZoneGoals(model, this.steps);
    this.runs = new RealRuns(model, this.steps);
    this.graph = new ShapeGraph(this.steps, this.goals.judge);
    this.store = new ZoneStore('exact', this.steps, this.graph);
    this.open = new Map(
      Object.entries(model.properties).flatMap(([name, one]) =>
        isZoneProperty(one) ? [[name, one] as const] : [],
      ),
    );
    this.#rest = this.#search(tried);
  }

  /** An estimate of the microseconds so far. */
  get work(): number {
    const { reporter, terms, count } = this.steps;
    const { calls, decisions } = terms.decider.counts;
    return (
      this.#earlierWork +
      this.store.work +
      this.runs.work +
      this.graph.edges.length * workOf.edge +
      this.goals.count * workOf.property +
      reporter.copyCount * workOf.copy +
      count * workOf.step +
      calls * workOf.call +
      decisions * workOf.decision
    );
  }

  /** An estimate of the memory in use. */
  get bytes(): number {
    return (
      this.store.bytes +
      1500 * this.graph.shapeCount +
      900 * this.graph.edges.length +
      1000 * this.steps.count
    );
  }

  /**
   * Does about this much work, and returns whether there is more to do.
   *
   * @throws SpecError for an error in a chart or a property.
   */
  advance(work: number): boolean {
    return this.steps.reporter.guardingTexts(() => {
      const [end, { size }] = [this.work + work, this.traces];
      while (this.work < end && this.traces.size === size)
        if (this.#rest.next().done === true) return false;
      return true;
    });
  }

  /** Whether a predicate is true in some zone of the proof. Undefined without a proof, or if zones can't follow it. */
  mayBeTrue(predicate: StatePredicate<View>): boolean | undefined {
    try {
      return this.steps.reporter.guardingTexts(() =>
        this.proof?.store.nodes.some(
          ({ shape, zone }) => this.goals.partsWhere(predicate, true, shape, zone).length > 0,
        ),
      );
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
        this.#root();
        yield* this.#scout();
        if (!this.#isStale) yield* this.#refine(tried);
      } catch (error) {
        if (!(error instanceof Unsupported)) throw error;
        fields.demote(error.variables);
        if (!fields.isResetDue) return void (this.obstacle ??= error);
      }
    } while (this.#isStale);
  }

  /** Whether the graph was made for another choice of counters. */
  get #isStale(): boolean {
    return this.#fieldsVersion !== this.steps.fields.version;
  }

  /** The node before the first steps, in a graph for the present choice of counters. */
  #root(): ZoneNode {
    if (this.#isStale) {
      this.steps.fields.reset();
      this.steps.terms.decider.thresholds.counter.clear();
      this.#fieldsVersion = this.steps.fields.version;
      this.#earlierWork += this.graph.edges.length * workOf.edge;
      this.graph = new ShapeGraph(this.steps, this.goals.judge);
    }
    return { shape: this.graph.root, zone: startZone, origin: undefined, merged: [] };
  }

  *#scout(): Pausable<void> {
    const random = this.#random;
    while (this.walkEnds.length < scouting.walks) {
      // Each walk favors other kinds of steps, so that it gets far in one direction.
      const weights = new Map<string, number>();
      const weightOf = ({ action, role }: ShapeEdge) =>
        getOrMake(
          weights,
          typeof action === 'number' ? '' : actionType(action),
          () => 8 ** random.fraction() / (role === 'fault' ? 40 : 1),
        );
      let node = this.#root();
      for (let count = 0; count < scouting.steps; count += 1) {
        let [next, best] = [node, Infinity];
        this.#expand(
          node,
          ({ error }) => this.#meetOnRun(error!),
          (part, origin) => {
            for (const zone of this.graph.zonesAfter(part, origin.edge)) {
              const draw = -Math.log(random.fraction()) / weightOf(origin.edge);
              if (draw < best)
                [next, best] = [{ shape: origin.edge.target, zone, origin, merged: [] }, draw];
            }
          },
        );
        if (this.#isStale) return;
        node = next;
        yield;
      }
      this.walkEnds.push(node);
    }
  }

  /** Handles code that zones can't follow, and that a real run reaches. Only a timed model may still have bugs that others miss. */
  #meetOnRun(error: Error): void {
    if (!(error instanceof Unsupported)) return;
    const { fields, isTimed } = this.steps;
    fields.demote(error.variables);
    if (fields.isResetDue || !isTimed || error instanceof Endless) throw error;
    this.obstacle ??= error;
  }

  *#refine(tried: readonly Precision[]): Pausable<void> {
    for (const precision of tried) {
      if (
        precision === 'ordered' &&
        tried.includes('hull') &&
        this.steps.fields.counterNames.length === 0
      )
        continue;
      do {
        const isSettled = yield* this.#pass(precision);
        if (isSettled || this.#isStale) return;
      } while (this.store.isOutdated);
    }
  }

  /** Searches with one precision. Returns whether finer zones would add nothing. */
  *#pass(precision: Precision): Pausable<boolean> {
    const root = this.#root();
    this.#earlierWork += this.store.work;
    const store = (this.store = new ZoneStore(precision, this.steps, this.graph));
    const hints: Hints = { counts: new Map(), gap: undefined };
    const isHinted = (name: string) => hints.counts.has(name);
    for (let node: ZoneNode | undefined = root; node !== undefined; node = store.next()) {
      this.#visit(node, hints);
      this.#noteLandmark(node);
      if (this.#isStale) return false;
      if (this.open.size === 0 && this.proof !== undefined) return true;
      if (hints.gap !== undefined && precision === 'exact') this.obstacle ??= hints.gap;
      const isInDoubt =
        (hints.gap !== undefined && this.obstacle === undefined) ||
        (this.open.size > 0 && [...this.open.keys()].every(isHinted));
      if (isInDoubt) return false;
      yield;
    }
    if (this.obstacle === undefined && !this.#onlyLearns)
      this.#prove([...this.open.keys()].filter((name) => !isHinted(name)));
    return ![...this.open.keys()].some(isHinted);
  }

  #noteLandmark(node: ZoneNode): void {
    const { size } = this.#seenParts;
    for (const part of node.origin?.edge.locals[0]?.step.visited ?? [])
      if (part.kind === 'state') this.#seenParts.add(part.node);
    if (this.#seenParts.add(this.goals.lastSites.size).size > size && node.origin)
      this.landmarks.push(node);
  }

  #prove(names: readonly string[]): void {
    const { steps, graph, store } = this;
    if (steps.terms.needsRecentTimes) steps.fields.requireRecentTimes();
    if (steps.isTimed && hasInstantCycle(graph, steps.model.time.delayMax))
      return void (this.obstacle = new Unsupported(
        'steps that take no time may follow each other forever',
      ));
    this.proof = { graph, store };
    for (const name of names) {
      this.open.delete(name);
      this.proved.add(name);
    }
  }

  #visit(node: ZoneNode, hints: Hints): void {
    const { graph, store } = this;
    const meet = (goal: ZoneGoal) => this.#meetInZone(node, goal, hints);
    for (const [name, property] of node.origin === undefined ? [] : this.open) {
      for (const goal of this.goals.find(property, graph, node.shape, node.zone)) {
        if (goal.error === undefined) this.#confirm(name, node, goal, hints);
        else meet(goal);
      }
    }
    if (this.steps.isTimed && node.origin !== undefined)
      for (const one of this.#otherPredicates)
        this.goals.partsWhere(one, true, node.shape, node.zone);
    this.#expand(node, meet, (part, origin) => {
      const { edge } = origin;
      for (const name of edge.violated) {
        const zone = afterUpdate(part, edge);
        this.#confirm(
          name,
          { shape: edge.target, zone, origin, merged: [] },
          { zone, error: undefined, waitMs: 0 },
          hints,
        );
      }
      for (const zone of graph.zonesAfter(part, edge)) store.add(zone, origin);
    });
  }

  /** Calls a function for each step from a node, with the part of the zone that enables it. */
  #expand(
    parent: ZoneNode,
    onError: (goal: ZoneGoal) => void,
    onStep: (zone: Zone, origin: NonNullable<ZoneNode['origin']>) => void,
  ): void {
    const { moves, variables } = parent.shape;
    for (const offered of moves.split(parent.zone, variables)) {
      if (offered.error !== undefined) onError(offered);
      const all = offered.value ?? [];
      for (const move of all) {
        for (const taken of move.split(offered.zone, variables)) {
          if (taken.error !== undefined) onError(taken);
          for (const edge of taken.value ?? []) onStep(taken.zone, { parent, move, edge });
        }
      }
      // Most candidates are never enabled.
      const possible = all.filter(({ constant }) => constant?.length !== 0);
      if (possible.length < all.length) all.splice(0, all.length, ...possible);
    }
  }

  /** Looks for a real run to a goal, less and less often. */
  #confirm(name: string, node: ZoneNode, goal: ZoneGoal, { counts }: Hints): void {
    if (this.#onlyLearns) return;
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    this.hinted.add(name);
    if (!this.open.has(name) || !Number.isInteger(Math.log2(count))) return;
    const run = this.runs.find(node, goal);
    const trace = run && this.runs.traceOf(run, name);
    if (trace === undefined) return;
    this.traces.set(name, trace);
    this.open.delete(name);
  }

  /** Handles a call that has thrown in a zone, which may be widened. */
  #meetInZone(node: ZoneNode, goal: ZoneGoal, hints: Hints): void {
    const error = goal.error!;
    if (error instanceof Unsupported) this.steps.fields.demote(error.variables);
    if (
      this.#isStale ||
      this.#onlyLearns ||
      (hints.gap !== undefined && !(error instanceof Endless))
    )
      return;
    hints.gap = error;
    const run =
      node.origin === undefined ? { initial: 0, actions: [] } : this.runs.find(node, goal);
    if (run === undefined) return;
    if (error instanceof Unsupported) return this.#meetOnRun(error);
    this.runs.systemAfter([run]);
    this.#meetOnRun(
      new Unsupported(
        `code that zones cannot follow has thrown an error (${error.message.split('\n')[0]!})`,
      ),
    );
  }
}

function predicatesIn(property: LivenessProperty): readonly StatePredicate<View>[] {
  if (property.kind === 'ltl') return Object.values(property.where);
  return [property.holds, ...(property.kind === 'leadsTo' ? [property.whenever] : [])];
}

/** Whether time may stop. That needs a cycle of deliveries and timeouts which are all due as soon as they are started. */
function hasInstantCycle({ edges }: ShapeGraph, delayMax: number | undefined): boolean {
  let left = edges.filter(([, { action, locals }]) => {
    if (typeof action === 'number') return false;
    if (action.kind !== 'timeout') return action.kind === 'deliver' && delayMax === 0;
    return locals[0]!.from!.timers.some(({ delay }) => delay === 0);
  });
  for (let count = Infinity; left.length < count;) {
    const sources = new Set(left.map(([source]) => source));
    [count, left] = [left.length, left.filter(([, { target }]) => sources.has(target))];
  }
  return left.length > 0;
}
