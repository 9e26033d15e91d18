/**
 * The core of the liveness check: searches the graph of states for a lasso, which is a path and
 * then a fair cycle that violate a property. A Büchi automaton accepts exactly the violating
 * behaviors.
 */
import { FaultlineError } from '../../../base/errors.ts';
import { besides, finish, type Bytes, type Pausable } from '../pausable.ts';
import type { Buchi, BuchiEdge } from './buchi.ts';
import { fairComponents } from './fair-components.ts';
import { Product, type Labels, type LassoQuestion } from './product.ts';
import { FairnessJudge, type FairClasses } from './fairness.ts';
import { listedGraph } from './stored-graph.ts';

/** An infinite behavior: a path, then a cycle that repeats forever. */
export type Lasso = Rolled<number, number>;

/**
 * Finds a fair behavior that the automaton accepts, with a short path to its cycle.
 *
 * A behavior is infinite, or it stays forever in a state without enabled fair actions. Most
 * properties hold, and most states are on no cycle. So this looks first for states and cycles in
 * which a behavior could end, and then for a path to one of them.
 *
 * @returns Undefined if there is none.
 *
 * Cost: see `fairComponents`, and `Product` if there is such a state or cycle.
 * Source: Vardi & Wolper, "An automata-theoretic approach to automatic program verification",
 * LICS 1986.
 */
export function* findLasso(question: LassoQuestion): Pausable<Lasso | undefined, Bytes> {
  const product = new Product(question);
  const accepts = stopTest(question);
  if (question.required === undefined && mayStop(question, accepts)) {
    const { expandedCount } = question.graph;
    const stop = yield* product.reach((pair) => {
      const state = product.stateOf(pair);
      const isAccepted = state < expandedCount && accepts(state, product.placeOf(pair));
      return (
        isAccepted && product.actionsIn(state).every((action) => canWait(question, state, action))
      );
    });
    if (stop >= 0) {
      const path = product.pathTo(stop);
      const states = path.map((pair) => product.stateOf(pair));
      return { states, actions: product.actionsAlong(path), cycleStart: states.length - 1 };
    }
  }
  const components = yield* besides(question.graph.bytes, fairComponents(question));
  if (components.length === 0) return undefined;
  yield product.bytes + 4 * product.size;
  /**
   * For each node of the product, the number of its fair component, counted from 1, or 0 for none.
   */
  const numbers = new Int32Array(product.size);
  for (const [at, pairs] of components.entries()) for (const pair of pairs) numbers[pair] = at + 1;
  const entry = yield* besides(
    numbers.byteLength,
    product.reach((pair) => numbers[pair] !== 0),
  );
  if (entry < 0) return undefined;
  const component = { entry, pairs: components[numbers[entry]! - 1]! };
  const stem = product.pathTo(entry);
  const cycle = yield* fairCycle(product, component);
  const lasso = {
    states: [...stem, ...cycle.map(({ pair }) => pair)].map((pair) => product.stateOf(pair)),
    actions: [...product.actionsAlong(stem), ...cycle.map(({ action }) => action)],
    cycleStart: stem.length - 1,
  };
  return rolledUp(lasso, (left, right) => left === right);
}

/**
 * Tests whether the automaton, started in its state `place`, accepts the behavior that stays in
 * `state` forever.
 */
type StopTest = (state: number, place: number) => boolean;

/**
 * A cache for `stopTest`: for each automaton, the results by label and by state of the automaton.
 * Each random walk asks for them again.
 */
const knownStops = new WeakMap<Buchi['edges'], (boolean | undefined)[][]>();

function stopTest({ automaton, labels }: LassoQuestion): StopTest {
  const known = knownStops.get(automaton.edges) ?? [];
  knownStops.set(automaton.edges, known);
  return (state, place) => {
    const label = labels[state]!;
    const places = (known[label] ??= []);
    return (places[place] ??= acceptsLasso({ ...automaton, initial: [place] }, [label], 0));
  };
}

/** Whether a fair behavior can stay in a state although this action is enabled there. */
function canWait({ fair, servedIn }: LassoQuestion, state: number, action: number): boolean {
  const classes = fair.of(action);
  return classes.length === 0 || classes.every((one) => servedIn?.(state).includes(one));
}

/**
 * Whether a behavior may be able to stop: some state enables no fair action, and the automaton
 * accepts staying there forever from one of its states.
 */
function mayStop(question: LassoQuestion, accepts: StopTest): boolean {
  const { cycles, graph, automaton, fair } = question;
  const places = [...automaton.edges.keys()];
  const canStayIn = (state: number) => places.some((place) => accepts(state, place));
  if (fair.isStrong.length === 0) {
    for (let state = 0; state < graph.expandedCount; state += 1) if (canStayIn(state)) return true;
    return false;
  }
  const { states, offsets, actions } = cycles;
  for (const [number, state] of states.entries()) {
    if (state >= graph.expandedCount) break;
    let edge = offsets[number]!;
    const end = offsets[number + 1]!;
    while (edge < end && canWait(question, state, actions[edge]!)) edge += 1;
    if (edge === end && canStayIn(state)) return true;
  }
  return false;
}

/**
 * Whether an automaton accepts a behavior.
 *
 * @param labels - For each state, the true propositions as bits. At least one state.
 * @param cycleStart - The index in `labels` of the state that follows the last one.
 */
export function acceptsLasso(
  automaton: Buchi,
  labels: readonly number[],
  cycleStart: number,
): boolean {
  const states = Int32Array.from(labels.keys());
  const offsets = Int32Array.from({ length: labels.length + 1 }, (_, state) => state);
  const targets = states.map((state) => (state + 1 < labels.length ? state + 1 : cycleStart));
  const transitions = { offsets, targets, actions: new Int32Array(labels.length) };
  const graph = listedGraph(transitions, { expandedCount: 0, initialCount: 1 });
  const question = {
    graph,
    cycles: { ...transitions, states },
    automaton,
    labels: Int32Array.from(labels),
    fair: nothingFair,
  };
  return finish(findLasso(question)) !== undefined;
}

const nothingFair: FairClasses = { of: () => [], served: () => [], isStrong: [] };

/** Longer counterexamples aren't shortened. */
const stepsMax = 500;

/**
 * Removes unnecessary loops from a counterexample: paths from a state back to itself, as long as
 * the rest is still fair and accepted.
 *
 * Cost: up to n² attempts for n steps, each linear in n.
 */
export function withoutLoops(question: Omit<LassoQuestion, 'cycles'>, lasso: Lasso): Lasso {
  let best = lasso;
  if (lasso.actions.length > stepsMax) return lasso;
  for (let start = 0; start < best.actions.length; start += 1) {
    for (let end = best.actions.length; end > start; end -= 1) {
      const { states, cycleStart } = best;
      const isOnePart = start >= cycleStart || end <= cycleStart;
      if (!isOnePart || states[start] !== states[end]) continue;
      const shorter = without(best, start, end);
      if (!isCounterexample(question, shorter)) continue;
      best = shorter;
      end = best.actions.length + 1;
    }
  }
  const rolled = rolledUp(best, (left, right) => left === right);
  return rolled.actions.length < lasso.actions.length ? withoutLoops(question, rolled) : rolled;
}

function without({ states, actions, cycleStart }: Lasso, start: number, end: number): Lasso {
  return {
    states: [...states.slice(0, start), ...states.slice(end)],
    actions: [...actions.slice(0, start), ...actions.slice(end)],
    cycleStart: end <= cycleStart ? cycleStart - (end - start) : cycleStart,
  };
}

function isCounterexample(question: Omit<LassoQuestion, 'cycles'>, lasso: Lasso): boolean {
  const { automaton, labels } = question;
  const { states, cycleStart } = lasso;
  const passed = cycleStart === states.length - 1 ? states : states.slice(0, -1);
  const read = passed.map((state) => labels[state]!);
  return isFair(question, lasso) && acceptsLasso(automaton, read, cycleStart);
}

function isFair(
  question: Omit<LassoQuestion, 'cycles'>,
  { states, actions, cycleStart }: Lasso,
): boolean {
  const { graph, fair, required, servedIn } = question;
  const judge = new FairnessJudge(fair, required);
  for (const state of states.slice(cycleStart)) {
    graph.open(state);
    judge.addState(graph.actions, graph.offsets[state], graph.ends[state]);
    judge.serve(servedIn?.(state));
  }
  for (const action of actions.slice(cycleStart)) judge.addStep(action);
  return judge.postponed().length === 0;
}

/** A strongly connected component of the product graph that contains a fair accepting cycle. */
interface FairComponent {
  /** The component's node that the search reached first. */
  readonly entry: number;
  /** All nodes of the component, numbered as in `Product`. */
  readonly pairs: readonly number[];
}

/** A step of a cycle: its action number and the next node of the product graph. */
interface CycleStep {
  readonly action: number;
  readonly pair: number;
}

/**
 * Builds a fair accepting cycle through the entry of a component. It repeatedly goes to the nearest
 * node (pair) of the product that meets another requirement, and returns to the entry once all are
 * met.
 *
 * The cycle needs an accepting pair and an action of each class that is enabled in all its states
 * (weak fairness) or in one of them (strong fairness). These classes depend on the path.
 *
 * Cost: one breadth-first search of the component for each requirement, 4 bytes per pair of the
 * product and 16 per pair of the component. The cycle is short but not always shortest, because
 * finding a shortest one is NP-hard. Source: Clarke, Grumberg, McMillan & Zhao, "Efficient
 * generation of counterexamples and witnesses in symbolic model checking", DAC 1995.
 */
function* fairCycle(
  product: Product,
  component: FairComponent,
): Pausable<readonly CycleStep[], Bytes> {
  const bytes = product.bytes + 4 * product.size + 16 * component.pairs.length;
  yield bytes;
  const { entry } = component;
  const walk = new Walk(product, component);
  const wanted = new Wanted(product, entry);
  const steps: CycleStep[] = [];
  const isAtEntry = () => steps.length > 0 && steps.at(-1)!.pair === entry;
  // The path back to the entry can enable another strongly fair class, so check the requirements
  // again.
  while (wanted.isMissing() || !isAtEntry()) {
    const helps = wanted.isMissing()
      ? (edge: number, pair: number) => wanted.helps(edge, pair)
      : (_: number, pair: number) => pair === entry;
    for (const step of walk.from(steps.at(-1)?.pair ?? entry, helps)) {
      steps.push(step);
      wanted.pass(step);
    }
    yield bytes;
  }
  return steps;
}

/**
 * The requirements that a cycle under construction doesn't meet yet: an accepting state, and the
 * postponed fairness classes.
 */
class Wanted {
  readonly #product: Product;
  readonly #judge: FairnessJudge;
  #postponed: readonly number[] = [];
  #accepting = true;

  constructor(product: Product, entry: number) {
    const { fair, required } = product.question;
    this.#product = product;
    this.#judge = new FairnessJudge(fair, required);
    this.#arriveAt(entry);
  }

  isMissing(): boolean {
    return this.#accepting || this.#postponed.length > 0;
  }

  /** Whether a step meets a requirement that is still open. */
  helps(edge: number, pair: number): boolean {
    const product = this.#product;
    if (this.#accepting && product.isAccepting(pair)) return true;
    const { fair, graph, servedIn } = product.question;
    const isPostponed = (one: number) => this.#judge.isPostponed(one);
    if (fair.served(graph.actions[edge]!).some(isPostponed)) return true;
    if (servedIn?.(product.stateOf(pair)).some(isPostponed) === true) return true;
    const weak = this.#postponed.filter((one) => fair.isStrong[one] === false);
    if (weak.length === 0) return false;
    const enabled = new Set(
      [...product.actionsIn(product.stateOf(pair))].flatMap((one) => fair.of(one)),
    );
    return weak.some((one) => !enabled.has(one));
  }

  /** Adds a step to the cycle. */
  pass({ action, pair }: CycleStep): void {
    this.#judge.addStep(action);
    this.#arriveAt(pair);
  }

  #arriveAt(pair: number): void {
    const product = this.#product;
    const state = product.stateOf(pair);
    this.#judge.addState(product.actionsIn(state));
    this.#judge.serve(product.question.servedIn?.(state));
    this.#postponed = this.#judge.postponed();
    this.#accepting &&= !product.isAccepting(pair);
  }
}

/** Finds shortest paths within a component. */
class Walk {
  readonly #product: Product;
  /** For each node of the product, its index in the component plus one, or 0 if it is outside. */
  readonly #places: Int32Array;
  readonly #queue: Int32Array;
  readonly #parents: Int32Array;
  readonly #edges: Int32Array;

  constructor(product: Product, { pairs }: FairComponent) {
    this.#product = product;
    this.#places = new Int32Array(product.size);
    pairs.forEach((pair, at) => (this.#places[pair] = at + 1));
    this.#queue = new Int32Array(pairs.length);
    this.#parents = new Int32Array(pairs.length);
    this.#edges = new Int32Array(pairs.length);
  }

  /** A shortest nonempty path from `start` whose last step passes `isWanted`. */
  from(start: number, isWanted: (edge: number, pair: number) => boolean): readonly CycleStep[] {
    const product = this.#product;
    const { graph, excluded } = product.question;
    this.#parents.fill(-1);
    this.#queue[0] = start;
    let count = 1;
    for (let at = 0; at < count; at += 1) {
      const pair = this.#queue[at]!;
      const state = product.stateOf(pair);
      graph.open(state);
      for (let edge = graph.offsets[state]!; edge < graph.ends[state]!; edge += 1) {
        if (graph.targets[edge]! < 0 || excluded?.has(graph.actions[edge]!) === true) continue;
        for (const move of product.movesOf(pair)) {
          const next = product.pairAt(edge, move);
          const place = this.#places[next]! - 1;
          if (place < 0) continue;
          if (isWanted(edge, next)) return [...this.#wayTo(pair, start), this.#step(edge, next)];
          if (next === start || this.#parents[place] !== -1) continue;
          this.#parents[place] = pair;
          this.#edges[place] = edge;
          this.#queue[count] = next;
          count += 1;
        }
      }
    }
    throw new FaultlineError(
      'FL901',
      'The liveness check could not build a cycle from states that should form one.',
      'please report this.',
    );
  }

  #wayTo(end: number, start: number): readonly CycleStep[] {
    const way: CycleStep[] = [];
    for (let pair = end; pair !== start;) {
      const place = this.#places[pair]! - 1;
      way.push(this.#step(this.#edges[place]!, pair));
      pair = this.#parents[place]!;
    }
    return way.reverse();
  }

  #step(edge: number, pair: number): CycleStep {
    return { action: this.#product.question.graph.actions[edge]!, pair };
  }
}

/** A path that ends in a cycle. */
export interface Rolled<State, Action> {
  /** The last state equals the first state of the cycle. */
  readonly states: readonly State[];
  readonly actions: readonly Action[];
  /**
   * The index in `states` at which the cycle starts. If it is the last one, the behavior stays
   * there.
   */
  readonly cycleStart: number;
}

/**
 * Moves the start of the cycle as early as possible, so that the path before it is as short as
 * possible.
 *
 * Cost: linear in the length.
 */
export function rolledUp<State, Action>(
  { states, actions, cycleStart }: Rolled<State, Action>,
  isSame: (left: State, right: State) => boolean,
): Rolled<State, Action> {
  const length = actions.length - cycleStart;
  if (length === 0) return { states, actions, cycleStart };
  let start = cycleStart;
  while (start > 0 && isSame(states[start - 1]!, states[start - 1 + length]!)) start -= 1;
  const cycle = actions.slice(cycleStart);
  const turned = Array.from({ length }, (_, at) => cycle[modulo(start - cycleStart + at, length)]!);
  return {
    states: states.slice(0, start + length + 1),
    actions: [...actions.slice(0, start), ...turned],
    cycleStart: start,
  };
}

function modulo(number: number, length: number): number {
  return ((number % length) + length) % length;
}

/**
 * Whether the labels alone show that the automaton accepts no behavior. The transitions then
 * needn't be searched.
 *
 * @param labels - For each state, the true propositions as a bit mask.
 *
 * Cost: one lookup for each label, and the number of states times edges of the automaton, which is
 * small.
 */
export function acceptsNone({ edges, initial, accepting }: Buchi, labels: Labels): boolean {
  const present = distinct(labels);
  const canRead = ({ requires, forbids }: BuchiEdge): boolean =>
    present.some((label) => (label & requires) === requires && (label & forbids) === 0);
  const next = edges.map((leaving) => leaving.filter(canRead).map(({ to }) => to));
  const reached = closure(initial, next);
  return ![...reached].some(
    (state) => accepting[state] === true && closure(next[state] ?? [], next).has(state),
  );
}

function distinct(labels: Labels): readonly number[] {
  const found = new Set<number>();
  let last: number | undefined;
  for (let state = 0; state < labels.length; state += 1) {
    // Consecutive states usually have the same label.
    if (labels[state] !== last) found.add((last = labels[state]!));
  }
  return [...found];
}

/** All states that are reachable from the given ones, including these. */
function closure(
  from: readonly number[],
  next: readonly (readonly number[])[],
): ReadonlySet<number> {
  const found = new Set(from);
  for (const state of found) for (const to of next[state] ?? []) found.add(to);
  return found;
}

/** Accepts every behavior. */
export const anyBehavior: Buchi = {
  stateCount: 1,
  initial: [0],
  accepting: [true],
  edges: [[{ to: 0, requires: 0, forbids: 0 }]],
};

/** A path from an initial state. */
export interface Prefix {
  readonly states: readonly number[];
  /** The action number of each step. */
  readonly actions: readonly number[];
}

/**
 * Finds a shortest path after which the automaton accepts every continuation. For example, the path
 * already violates `[] p`. It can end in an unexpanded state.
 *
 * @returns Undefined if there is none.
 *
 * Cost: see `Product`.
 * Source: Kupferman & Vardi, "Model checking of safety properties", Formal Methods in System Design
 * 19(3), 2001 (bad prefixes).
 */
export function* findBadPrefix(question: LassoQuestion): Pausable<Prefix | undefined, Bytes> {
  const isSure = sureStates(question.automaton);
  if (!isSure.includes(true)) return undefined;
  const product = new Product(question);
  const end = yield* product.reach((pair) => product.movesOf(pair).some((to) => isSure[to]));
  if (end < 0) return undefined;
  const path = product.pathTo(end);
  return {
    states: path.map((pair) => product.stateOf(pair)),
    actions: product.actionsAlong(path),
  };
}

/**
 * Whether the automaton may accept a behavior that leaves the bounds of the search.
 *
 * Cost: see `Product`.
 */
export function* isLeftOpen(question: LassoQuestion): Pausable<boolean, Bytes> {
  const { graph } = question;
  const product = new Product(question);
  const leaves = (state: number) => {
    if (state >= graph.expandedCount) return true;
    graph.open(state);
    return graph.targets.subarray(graph.offsets[state], graph.ends[state]).includes(-1);
  };
  const found = yield* product.reach(
    (pair) => product.movesOf(pair).length > 0 && leaves(product.stateOf(pair)),
  );
  return found >= 0;
}

/**
 * Whether the automaton accepts every behavior that starts with these states.
 *
 * @param labels - For each state, the true propositions as bits.
 */
export function isBadPrefix(automaton: Buchi, labels: readonly number[]): boolean {
  const isSure = sureStates(automaton);
  let reached: ReadonlySet<number> = new Set(automaton.initial);
  for (const label of labels) {
    const open = [...reached].flatMap((state) =>
      automaton.edges[state]!.filter(
        ({ requires, forbids }) => (label & requires) === requires && (label & forbids) === 0,
      ),
    );
    reached = new Set(open.map(({ to }) => to));
    if ([...reached].some((state) => isSure[state])) return true;
  }
  return false;
}

/**
 * For each state of the automaton, whether a run can stay in it forever and is accepted, whatever
 * it reads.
 */
export function sureStates({ accepting, edges }: Buchi): readonly boolean[] {
  return edges.map(
    (leaving, state) =>
      accepting[state] === true &&
      leaving.some(({ to, requires, forbids }) => to === state && requires === 0 && forbids === 0),
  );
}
