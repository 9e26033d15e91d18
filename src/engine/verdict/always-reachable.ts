import type { AlwaysReachable } from '../../protocol/property.ts';
import type { BreadthFirst } from '../explore/breadth-first.ts';
import { statesLeadingTo } from '../explore/liveness/cut-off.ts';
import type { Labels } from '../explore/liveness/product.ts';
import { StoredGraph } from '../explore/liveness/stored-graph.ts';
import { besides, type Bytes, type Pausable } from '../explore/pausable.ts';
import { compileStatePredicate } from '../system/predicate.ts';
import type { System } from '../system/system.ts';
import { GoalSearch, goalStatesMax, type GoalOutcome } from './goal-search.ts';
import { packedState } from '../system/steps.ts';
import { SecondSystem } from './second-system.ts';
import { storedPath, traceAlong, type Trace } from './trace.ts';

/** What is known about an `alwaysReachable` property. It holds if all fields are undefined. */
export interface TrapFinding {
  /** A shortest path to a trap: a state from which the goal can't be reached. */
  readonly trace?: Trace;
  /** Why the property is undecided. */
  readonly why?: string;
  /** A shortest path to a state from which a limited search has not found the goal. */
  readonly suspect?: Trace;
}

/**
 * A complete search, an `alwaysReachable` property, and for each state whether the property's goal
 * holds in it.
 */
export interface GoalQuestion {
  readonly system: System;
  readonly search: BreadthFirst;
  readonly name: string;
  readonly property: AlwaysReachable;
  readonly labels: Labels;
}

/**
 * Decides `AG EF goal` by marking the states that lead to the goal, backward. In a bounded search,
 * even a correct protocol has unmarked states, for example those in which it has used its last
 * allowed term. So the search continues from these states, beyond the bounds.
 *
 * Cost: one expansion of each state that lacks the goal, and 5 bytes per state. With bounds, also a
 * {@link GoalSearch} from the unmarked states at the border.
 *
 * Source: Clarke, Emerson & Sistla, "Automatic verification of finite-state concurrent systems
 * using temporal logic specifications", TOPLAS 8(2), 1986, §3.
 */
export function* findGoalTrap(question: GoalQuestion): Pausable<TrapFinding, Bytes> {
  const { search, labels } = question;
  const leads = yield* statesLeadingTo(search.explored, (state) => labels[state] !== 0);
  const first = leads.indexOf(0);
  if (first < 0) return {};
  if (!search.isBounded) return { trace: traceTo(question, first) };
  return yield* besides(leads.byteLength, findBeyondBounds(question, leads));
}

/** Creates a {@link GoalSearch} for the goal of an `alwaysReachable` property. */
export function goalSearchOf(system: System, name: string, { holds }: AlwaysReachable): GoalSearch {
  const isGoal = compileStatePredicate(system, name, holds);
  return new GoalSearch(system, (slots) => isGoal(packedState(system, slots), 0));
}

/**
 * Each of the two passes beyond the bounds gives up after this many expansions, which take some
 * seconds.
 */
export const expansionsMax = 100_000;

/** @param leads - For each state, 1 if it is known to lead to the goal. */
function* findBeyondBounds(
  question: GoalQuestion,
  leads: Uint8Array,
): Pausable<TrapFinding, Bytes> {
  const beyond = new BeyondBounds(question, leads);
  // Most steps lead to later states, so going backward needs few searches. Once a search fails, go
  // forward to find the trap with the shortest path.
  let last = leads.length - 1;
  while (last >= 0 && beyond.expanded < expansionsMax) {
    if ((yield* beyond.outcomeOf(last)) !== 'reached') break;
    last -= 1;
  }
  const end = beyond.expanded + expansionsMax;
  for (let state = 0; state <= last; state += 1) {
    const outcome = beyond.expanded > end ? 'too many' : yield* beyond.outcomeOf(state);
    if (outcome === 'reached') continue;
    if (outcome === 'never') return { trace: traceTo(question, state) };
    // This state is undecided, but a later state may still be provably unable to reach the goal.
    const trap = yield* beyond.firstTrapInBounds();
    if (trap >= 0) return { trace: traceTo(question, trap) };
    const why = whyUndecided[outcome];
    return outcome === 'not found' ? { why, suspect: traceTo(question, state) } : { why };
  }
  return {};
}

/**
 * Why an `alwaysReachable` property is undecided, for each inconclusive outcome of a search for its
 * goal.
 */
export const whyUndecided = {
  'too many': 'too many states can reach the goal only by leaving the bounds',
  failed: 'the spec throws an error beyond the bounds',
  'not found': `one state cannot reach the goal within the bounds, and a search of ${goalStatesMax} states beyond the bounds did not find the goal either`,
};

/** Searches for a goal from stored states, ignoring the bounds of the original search. */
class BeyondBounds {
  readonly #question: GoalQuestion;
  readonly #leads: Uint8Array;
  readonly #graph: StoredGraph;
  readonly #second: SecondSystem;
  readonly #goalSearch: GoalSearch;
  readonly #failures = new Map<number, GoalOutcome>();

  constructor(question: GoalQuestion, leads: Uint8Array) {
    const { system, search, name, property } = question;
    this.#question = question;
    this.#leads = leads;
    this.#graph = new StoredGraph(search.explored);
    this.#second = new SecondSystem(system, search, this.#graph);
    this.#goalSearch = goalSearchOf(this.#second.system, name, property);
  }

  /** The number of expansions so far. */
  get expanded(): number {
    return this.#goalSearch.expanded + this.#second.count;
  }

  *outcomeOf(state: number): Pausable<GoalOutcome, Bytes> {
    const graph = this.#graph;
    const leads = this.#leads;
    if (state % 512 === 0) yield graph.bytes;
    const isKnown = leads[state] === 1 || this.#targetsOf(state).some((next) => leads[next] === 1);
    const outcome = isKnown
      ? 'reached'
      : (this.#failures.get(state) ??
        (yield* besides(graph.bytes, this.#goalSearch.from(this.#second.slotsOf(state)))));
    if (outcome === 'reached') leads[state] = 1;
    else this.#failures.set(state, outcome);
    return outcome;
  }

  /** The first state that can reach neither the goal nor a state outside the bounds, or -1. */
  *firstTrapInBounds(): Pausable<number, Bytes> {
    const { explored } = this.#question.search;
    const isOpen = (state: number) =>
      this.#leads[state] === 1 ||
      state >= explored.expandedCount ||
      this.#targetsOf(state).some((next) => next < 0);
    return (yield* besides(this.#graph.bytes, statesLeadingTo(explored, isOpen))).indexOf(0);
  }

  #targetsOf(state: number): Int32Array {
    const graph = this.#graph;
    graph.open(state);
    return graph.targets.subarray(graph.offsets[state], graph.ends[state]);
  }
}

function traceTo({ system, search }: GoalQuestion, state: number): Trace {
  return traceAlong(system.stateSlots.model, system, storedPath(search, state));
}
