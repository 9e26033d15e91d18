import { FaultlineError } from '../../base/errors.ts';
import { limitingBudgets } from '../../protocol/budgets.ts';
import type { AlwaysReachable, StatePredicate } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import type { BreadthFirst } from '../explore/breadth-first.ts';
import type { Explored } from '../explore/explored.ts';
import type { Buchi } from '../explore/liveness/buchi.ts';
import { findCutOffWaits, sampleTraps } from '../explore/liveness/cut-off.ts';
import { bytesOf, cycleGraph, type CycleGraph } from '../explore/liveness/cycle-graph.ts';
import { acceptingCycles } from '../explore/liveness/fair-components.ts';
import {
  acceptsLasso,
  acceptsNone,
  anyBehavior,
  findBadPrefix,
  isBadPrefix,
  isLeftOpen,
  type Lasso,
  type Prefix,
} from '../explore/liveness/find-lasso.ts';
import type { Labels, LassoQuestion } from '../explore/liveness/product.ts';
import { StoredGraph } from '../explore/liveness/stored-graph.ts';
import { besides, finish, type Bytes, type Pausable } from '../explore/pausable.ts';
import { sameSlots } from '../explore/transition-system.ts';
import type { Action } from '../system/action.ts';
import { idleTest } from '../system/environment-moves.ts';
import type { System } from '../system/system.ts';
import { findGoalTrap } from './always-reachable.ts';
import { withoutBudgetCounters } from './budget-cycles.ts';
import {
  ActionClasses,
  fairActionText,
  requireFoundFields,
  judgeCycle,
  type FairnessJudgement,
  type ProcessFairness,
} from './fairness.ts';
import { searchWithoutStarvation, starvedIn } from './starvation.ts';
import { lassoInTime } from './time.ts';
import { packedState, stepsFrom, stepWith } from '../system/steps.ts';
import { storedSlots, traceAlong, type Trace } from './trace.ts';
import type { CutOff } from './verdict.ts';

// The number of states between two pauses. It is small enough that a slow property doesn't block
// other tasks.
const statesPerPart = 1024;

/**
 * Why a liveness property is undecided if all fair behaviors leave the bounds while they could
 * still violate it.
 */
export const nothingInBounds = 'no behavior stays within the bounds';

/**
 * The limits on looking for cycles after an unfinished search: the number of states, and the number
 * of calls of the properties' functions.
 */
const quick = { statesMax: 50_000, callsMax: 1500 };

/** Checks liveness properties on the states that a complete search has found. */
export class LivenessCheck {
  /** For each decided property, its counterexample, if there is one. */
  readonly decided = new Map<string, Trace | undefined>();
  /**
   * The properties for which the bounds have cut off behaviors that were still waiting for their
   * goal.
   */
  readonly cutOff = new Map<string, CutOff>();
  /** Why a property that was checked is undecided. */
  readonly reasons = new Map<string, string>();
  /** The name of the property that is being checked. Undefined at the end. */
  current: string | undefined;
  /**
   * The state in which the current property is being evaluated, so that an error can get a trace to
   * it.
   */
  currentState = 0;
  /** The current and the maximum memory use of the check, in bytes. */
  bytes = 0;
  bytesMost = 0;
  readonly #system: System;
  readonly #search: BreadthFirst;
  readonly #properties: ReadonlyMap<string, CompiledLiveness>;
  #isPauseDue: (() => boolean) | undefined;
  readonly #work: Pausable<void, Bytes>;

  /** @param properties - The properties by name. */
  constructor(
    system: System,
    search: BreadthFirst,
    properties: ReadonlyMap<string, CompiledLiveness>,
  ) {
    this.#system = system;
    this.#search = search;
    this.#properties = properties;
    [this.current] = properties.keys();
    this.#work = this.#decideAll();
  }

  /** Evaluates all properties in the first state, so that errors show early. */
  probeInitialStates(): void {
    const { store } = this.#search;
    if (store.count === 0) return;
    for (const { read } of this.#properties.values()) read(store.segmentOf(0), store.offsetOf(0));
  }

  /**
   * Continues the check for a short time.
   *
   * @param bytesMax - The maximum memory use, which the check never exceeds.
   * @returns Whether there is more to do, or whether it would need too much memory.
   */
  advance(bytesMax: number, isPauseDue?: () => boolean): 'more' | 'done' | 'bytesMax' {
    this.#isPauseDue = isPauseDue;
    const isTooMuch = (bytes: number) => bytes > bytesMax || bytes === Infinity;
    if (isTooMuch(this.bytes)) return 'bytesMax';
    const part = this.#work.next();
    if (part.done === true) return 'done';
    this.bytes = part.value;
    if (isTooMuch(this.bytes)) return 'bytesMax';
    this.bytesMost = Math.max(this.bytesMost, this.bytes);
    return 'more';
  }

  /**
   * Looks briefly for violations among the first states of a search that has ended early. It never
   * proves a property.
   */
  findViolationsSoFar(): void {
    const { explored, store } = this.#search;
    const { queries } = this.#system.stateSlots;
    const calls = () => queries.reduce((sum, { runCount }) => sum + runCount, 0);
    const countMax = Math.min(explored.expandedCount, quick.statesMax);
    const open = [...this.#properties]
      .filter(([name, { goal }]) => goal === undefined && !this.decided.has(name))
      .map(([name, property]) => {
        return { name, property, labels: new Int32Array(countMax), isKept: false };
      });
    if (open.length === 0 || countMax === 0) return;
    let count = 0;
    for (const end = calls() + quick.callsMax; count < countMax && calls() < end; count += 1)
      for (const { labels, property } of open)
        labels[count] = property.read(store.segmentOf(count), store.offsetOf(count));
    const initialCount = Math.min(explored.initialCount, count);
    const first = { ...explored, stateCount: count, expandedCount: count, initialCount };
    const { graph, cycles, fairness } = finish(this.#structure(open, first));
    for (const [at, { name, property, labels }] of open.entries()) {
      const automaton = property.violations;
      const question = { graph, cycles, automaton, labels, fair: fairness[at]! };
      const found = finish(this.#lasso(question)) ?? finish(findBadPrefix(question));
      if (found !== undefined) this.decided.set(name, this.#traceOf(name, property, found));
    }
  }

  *#decideAll(): Pausable<void, Bytes> {
    const open: OpenProperty[] = [];
    let labelBytes = 0;
    for (const [name, property] of this.#properties) {
      this.current = open[0]?.name ?? name;
      const labels = yield* besides(labelBytes, this.#labels(property));
      if (property.goal !== undefined) {
        const work = this.#decideGoal(name, property.goal, labels);
        yield* besides(labelBytes + labels.byteLength, work);
        continue;
      }
      const isKept = acceptsNone(property.violations, labels);
      if (isKept && !this.#search.isBounded) {
        this.decided.set(name, undefined);
        continue;
      }
      labelBytes += labels.byteLength;
      open.push({ name, property, labels, isKept });
    }
    if (open.length > 0) yield* besides(labelBytes, this.#decide(open));
    this.current = undefined;
  }

  *#decideGoal(name: string, property: AlwaysReachable, labels: Labels): Pausable<void, Bytes> {
    const question = { system: this.#system, search: this.#search, name, property, labels };
    const { trace, why, suspect } = yield* findGoalTrap(question);
    if (suspect !== undefined) this.cutOff.set(name, { trace: suspect, stepsToBounds: undefined });
    if (why === undefined) this.decided.set(name, trace);
    else this.reasons.set(name, why);
  }

  /** Decides the properties that need a search for cycles. */
  *#decide(open: readonly OpenProperty[]): Pausable<void, Bytes> {
    const { store, cheapest } = this.#search;
    const explored = yield* this.#statesForCycles();
    if (explored.expandedCount === store.count && cheapest?.isCut !== true) {
      for (const { property } of open) requireFoundFields(this.#system, property.fairness);
    }
    const { graph, cycles, fairness } = yield* this.#structure(open, explored);
    for (const [at, { name, property, labels, isKept }] of open.entries()) {
      this.current = name;
      const automaton = property.violations;
      const question = { graph, cycles, automaton, labels, fair: fairness[at]! };
      const bytes = bytesOf(cycles);
      const found = isKept ? undefined : yield* besides(bytes, this.#violation(question));
      if (found !== undefined) {
        this.decided.set(name, this.#traceOf(name, property, found));
      } else if (cheapest?.isCut === true) {
        yield* besides(bytes, this.#decideInRunBound(name, question, explored));
      } else if (this.#search.isBounded)
        yield* besides(bytes, this.#decideInBounds(name, question, explored));
      else this.decided.set(name, undefined);
    }
  }

  /**
   * The states in which to look for cycles. If a budget has cut off a run, states that differ only
   * in their budget counters are merged, because that run may then be a cycle.
   */
  *#statesForCycles(): Pausable<Explored, Bytes> {
    const { explored } = this.#search;
    const isCut = limitingBudgets(this.#system.stateSlots.model) !== undefined;
    return isCut ? yield* withoutBudgetCounters(this.#system, explored) : explored;
  }

  /**
   * Decides a property that no behavior within the bounds violates, and records whether the bounds
   * cut off behaviors that wait for its goal.
   */
  *#decideInBounds(name: string, question: Question, explored: Explored): Pausable<void, Bytes> {
    const isMeaningful = yield* this.#isMeaningful(question);
    const waits = yield* findCutOffWaits(explored, question);
    if (waits !== undefined) {
      const { trap, stepsToBounds } = waits;
      this.cutOff.set(name, { trace: trap && this.#traceAlong(trap), stepsToBounds });
    }
    if (isMeaningful) this.decided.set(name, undefined);
    else this.reasons.set(name, nothingInBounds);
  }

  /**
   * Decides a property that no behavior within a bound on the length of runs violates. It records
   * paths to the waiting states that are cut off, so that the climb (a heuristic search for long
   * runs) can continue from them.
   */
  *#decideInRunBound(name: string, question: Question, explored: Explored): Pausable<void, Bytes> {
    const traps = yield* sampleTraps(explored, question);
    const suspects = traps?.map(({ states, actions }) => ({
      initial: this.#traceAlong({ states: states.slice(0, 1), actions: [] }).initial,
      actions: actions.map((action) => this.#system.action(action)),
    }));
    if (suspects) this.cutOff.set(name, { trace: undefined, stepsToBounds: undefined, suspects });
    this.decided.set(name, undefined);
  }

  /**
   * Finds a fair behavior that violates the property. In a bounded search, also a path that
   * violates it however it continues.
   */
  *#violation(question: Question): Pausable<Lasso | Prefix | undefined, Bytes> {
    const lasso = yield* this.#lasso(question);
    if (lasso !== undefined) return lasso;
    if (!this.#search.isBounded) return undefined;
    return yield* findBadPrefix(question);
  }

  /**
   * Whether "no violation found" is meaningful in a bounded search: a fair behavior stays within
   * the bounds, or behaviors that leave them can't violate the property anymore.
   */
  *#isMeaningful(question: Question): Pausable<boolean, Bytes> {
    if (!(yield* isLeftOpen(question))) return true;
    return (yield* this.#lasso({ ...question, automaton: anyBehavior })) !== undefined;
  }

  #lasso(question: Question): Pausable<Lasso | undefined, Bytes> {
    const slotsOf = (state: number) => storedSlots(this.#search.store, state);
    const search = searchWithoutStarvation(this.#system, question.fair, slotsOf);
    return lassoInTime(this.#system, question, slotsOf, search);
  }

  /** Builds the graphs and fairness classes that all open properties share. */
  *#structure(open: readonly OpenProperty[], found: Explored): Pausable<Structure, Bytes> {
    const system = this.#system;
    for (;;) {
      const { computed } = system;
      const classes = new Map<string, ActionClasses>();
      const fairness = open.map(({ property }) => {
        const key = JSON.stringify(property.fairness);
        const known = classes.get(key) ?? new ActionClasses(system, property.fairness);
        if (property.fairness.length > 0) classes.set(key, known);
        return known;
      });
      const cycles = yield* cycleGraph(found, [...classes.values()], this.#cycleTest(open), {
        // Skip `recurrence` if only the first states are searched. It reads all tables, which would
        // take too long.
        recurrence: found.stateCount === undefined ? system.recurrence() : undefined,
        mayStay: this.#idleWithDrift(),
      });
      // If the system has computed new steps meanwhile, the classes and cycles may be incomplete,
      // so start again.
      if (system.computed !== computed) continue;
      return { graph: new StoredGraph(found), cycles, fairness };
    }
  }

  /**
   * A test for states in which time can pass without a change. If timestamps move into the past
   * with each tick, such a state still enables a tick with drift, but a fair behavior needn't take
   * it. Undefined if timestamps don't move, or without drift.
   */
  #idleWithDrift(): ((state: number) => boolean) | undefined {
    const { stateSlots } = this.#system;
    if (stateSlots.aging === undefined || stateSlots.model.faults.drift === undefined)
      return undefined;
    const isIdle = idleTest(stateSlots);
    return (state) => isIdle(storedSlots(this.#search.store, state));
  }

  /**
   * Returns a test for whether a cycle through a state could violate an open property. In a search
   * with a constraint or a maximum depth, every state passes.
   */
  #cycleTest(open: readonly OpenProperty[]): (state: number) => boolean {
    if (this.#search.isBounded && this.#search.cheapest?.isCut !== true) return () => true;
    const tests = open.map(({ property, labels }) => {
      const { after } = acceptingCycles(property.violations);
      return (state: number) => after(labels[state]!).some((moves) => moves.length > 0);
    });
    return (state) => tests.some((test) => test(state));
  }

  /**
   * Evaluates the propositions of a property in each state. Most properties have at most eight,
   * which fit into one byte per state.
   */
  *#labels({ read, violations }: CompiledLiveness): Pausable<Labels, Bytes> {
    const { store } = this.#search;
    const bits = violations.edges.flat().map(({ requires, forbids }) => requires | forbids);
    const isSmall = bits.every((each) => (each & 0xff) === each);
    yield (isSmall ? 1 : 4) * store.count;
    const labels = isSmall ? new Uint8Array(store.count) : new Int32Array(store.count);
    for (let first = 0; first < store.count; first += statesPerPart) {
      const end = Math.min(first + statesPerPart, store.count);
      for (let state = first; state < end; state += 1) {
        this.currentState = state;
        labels[state] = read(store.segmentOf(state), store.offsetOf(state));
        // Check for a pause every 32 states. A property can be slow, although its result is cached
        // for most states.
        if (state % 32 === 0 && this.#isPauseDue?.() === true) yield labels.byteLength;
      }
      yield labels.byteLength;
    }
    return labels;
  }

  #inSlots({ states, actions }: Prefix): Omit<SlotLasso, 'cycleStart'> {
    return {
      path: states.map((state) => storedSlots(this.#search.store, state)),
      actions: actions.map((action) => this.#system.action(action)),
    };
  }

  #traceAlong(found: Prefix): Trace {
    const { path, actions } = this.#inSlots(found);
    return traceAlong(this.#system.stateSlots.model, this.#system, path, actions);
  }

  #traceOf(name: string, property: CompiledLiveness, found: Lasso | Prefix): Trace {
    return counterexampleAlong(this.#system, name, property, { ...found, ...this.#inSlots(found) });
  }
}

/**
 * Builds the trace of a lasso, or of a path that violates a property however it continues. The
 * violation is verified again, independently of the search that found it.
 *
 * @throws FaultlineError `FL901` if the path isn't a counterexample.
 */
export function counterexampleAlong(
  system: System,
  name: string,
  property: CompiledLiveness,
  found: SlotLasso | Omit<SlotLasso, 'cycleStart'>,
): Trace {
  const trace = traceAlong(system.stateSlots.model, system, found.path, found.actions);
  if (!('cycleStart' in found)) {
    if (violatesAtOnce(system, property, found.path)) return trace;
  } else {
    const fairBecause = fairnessReasons(system, property, found);
    if (fairBecause !== undefined)
      return { ...trace, cycle: { start: found.cycleStart, fairBecause } };
  }
  throw new FaultlineError(
    'FL901',
    `A behavior seemed to violate "${name}", but a second check found no violation.`,
    'please report this.',
  );
}

/** The input of a search for a lasso, with the fairness classes of the system's actions. */
interface Question extends LassoQuestion {
  readonly fair: ActionClasses;
}

/**
 * A liveness property that needs a search of the transitions, because the labels of the states
 * don't decide it.
 */
interface OpenProperty {
  readonly name: string;
  readonly property: CompiledLiveness;
  readonly labels: Labels;
  /**
   * Whether no sequence of the found states can violate the property. Only a bounded search still
   * has to examine such a property.
   */
  readonly isKept: boolean;
}

/** The graphs that all liveness properties share, and the fairness classes of each property. */
interface Structure {
  readonly graph: StoredGraph;
  readonly cycles: CycleGraph;
  readonly fairness: readonly ActionClasses[];
}

/** A liveness property, compiled for a system. */
export interface CompiledLiveness {
  /** Accepts the behaviors that violate the property. */
  readonly violations: Buchi;
  /** The propositions that are true in a state, as bits. */
  readonly read: (words: Int32Array, offset: number) => number;
  /** The user's functions that define the propositions, in the order of their bits. */
  readonly predicates: readonly StatePredicate<View>[];
  readonly fairness: readonly ProcessFairness[];
  /**
   * Present for `alwaysReachable`, which no single behavior violates. Its goal is the only
   * proposition.
   */
  readonly goal?: AlwaysReachable;
}

/**
 * An infinite behavior: a path, then a cycle that repeats forever. Its states are given by their
 * slots.
 */
export interface SlotLasso {
  /** The states from an initial state on. The last one equals the first state of the cycle. */
  readonly path: readonly Int32Array[];
  /** The actions between the states of `path`. */
  readonly actions: readonly Action[];
  /**
   * The index in `path` at which the cycle starts. If it is the last one, the behavior stays there.
   */
  readonly cycleStart: number;
}

/**
 * The verdict of a property on a lasso: satisfied, violated, or violated only by an unfair
 * behavior.
 */
export type LassoJudgement = { readonly kind: 'kept' } | FairnessJudgement;

/**
 * Checks a lasso independently of the search that found it: it must close, violate the property and
 * be fair.
 *
 * @returns Why it is fair, in short phrases. Undefined if it isn't a counterexample.
 */
export function fairnessReasons(
  system: System,
  property: CompiledLiveness,
  lasso: SlotLasso,
): readonly string[] | undefined {
  const last = lasso.path.at(-1);
  const first = lasso.path[lasso.cycleStart];
  if (last === undefined || first === undefined || !sameSlots(last, first)) return undefined;
  const judged = judgeLasso(system, property, lasso);
  return judged.kind === 'violated' ? judged.because : undefined;
}

/**
 * Whether a path violates a property however it continues. For example, a state without `p`
 * violates `[] p`.
 *
 * @param path - The slots of its states, from an initial state on.
 */
export function violatesAtOnce(
  system: System,
  { violations, read }: CompiledLiveness,
  path: readonly Int32Array[],
): boolean {
  return isBadPrefix(
    violations,
    path.map((slots) => read(packedState(system, slots), 0)),
  );
}

/** Decides whether a closed lasso satisfies a property. */
export function judgeLasso(
  system: System,
  { violations, read, fairness }: CompiledLiveness,
  { path, actions, cycleStart }: SlotLasso,
): LassoJudgement {
  const stays = cycleStart === path.length - 1;
  const passed = stays ? path : path.slice(0, -1);
  const labels = passed.map((slots) => read(packedState(system, slots), 0));
  if (!acceptsLasso(violations, labels, cycleStart)) return { kind: 'kept' };
  const states = passed.slice(cycleStart);
  const steps = states.map((slots) => stepsFrom(system, slots));
  const taken = actions
    .slice(cycleStart)
    .flatMap((action, at) => stepWith(steps[at]!, action)?.id ?? []);
  const judged = judgeCycle(system, fairness, {
    enabled: steps.map((there) => there.map(({ id }) => id)),
    changing: steps.flatMap((there, at) =>
      there.flatMap(({ id, slots }) => (sameSlots(slots, states[at]!) ? [] : id)),
    ),
    hasIdleState: states.some(idleTest(system.stateSlots)),
    taken,
  });
  if (judged.kind === 'unfair') return judged;
  const starved = starvedIn(system, new ActionClasses(system, fairness), states, taken);
  const to = new Set(starved.map((id) => fairActionText(system.timelessAction(id))));
  return to.size === 0 ? judged : { kind: 'unfair', to: [...to] };
}
