import { FairnessJudge } from '../../engine/explore/liveness/fairness.ts';
import { withoutLoops } from '../../engine/explore/liveness/find-lasso.ts';
import { listedGraph } from '../../engine/explore/liveness/stored-graph.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { idleTest } from '../../engine/system/environment-moves.ts';
import type { CompiledLiveness, SlotLasso } from '../../engine/verdict/liveness.ts';
import { packedState, slotKey, stepsFrom, type SystemStep } from '../../engine/system/steps.ts';
import { none } from './diagrams.ts';
import type { CycleRule, FairCycles } from './fair-cycles.ts';
import type { SetProduct, Visit } from './set-product.ts';
import { disagreement, type ShortestPaths } from './shortest-path.ts';

/** The inputs of the symbolic search for a lasso that violates a liveness property. */
export interface SetLassoQuestion {
  readonly property: CompiledLiveness;
  readonly product: SetProduct;
  /** The reachable states of the product of the system and the property's automaton. */
  readonly reached: number;
  readonly fair: FairCycles;
  readonly rule: CycleRule;
  readonly paths: ShortestPaths;
}

/**
 * Builds a lasso: a fair accepting cycle, with a shortest path to it. As in the plain search, the
 * cycle is short but not always shortest.
 *
 * @param leading - The product states that lead to such a cycle, from `FairCycles.cycles`. It must
 *   not be empty.
 *
 * Source: Clarke, Grumberg, McMillan & Zhao, "Efficient Generation of Counterexamples and Witnesses
 * in Symbolic Model Checking", DAC 1995.
 */
export function* lassoInto(question: SetLassoQuestion, leading: number): Pausable<SlotLasso> {
  const { product, reached, paths } = question;
  const { space } = product;
  let stem = yield* paths.inProduct(product, reached, space.keep(leading));
  const nearest = space.keep(stem.at(-1)!.pair);
  const component = space.keep(yield* componentAfter(question, leading, nearest));
  if (space.manager.diagrams.intersection(nearest, component) === none) {
    stem = yield* paths.inProduct(product, reached, component);
  }
  const cycle = yield* cycleThrough(question, component, stem.at(-1)!);
  return shortened(question, [...stem, ...cycle], stem.length - 1);
}

/**
 * Finds a strongly connected component of the product that contains a fair cycle. It starts at
 * `first`, and moves on to later components until one is fair as a whole.
 */
function* componentAfter(
  { product, fair, rule }: SetLassoQuestion,
  leading: number,
  first: number,
): Pausable<number> {
  const { space } = product;
  const { diagrams } = space.manager;
  let left = leading;
  let pair = first;
  for (;;) {
    const after = space.keep(yield* product.reachable(left, rule.moves, pair));
    const component = space.keep(yield* product.reaching(after, rule.moves, pair));
    // Every state in `leading` can reach a fair cycle. So a strongly connected component that no
    // step leaves must contain one.
    if (component === after) return component;
    const fairPart = yield* fair.cycles(product, component, rule);
    if (fairPart === component) return component;
    left = fairPart === none ? diagrams.minus(after, component) : fairPart;
    pair = product.first(left).pair;
  }
}

/**
 * Builds a fair accepting cycle from `entry` inside a component. It keeps going to the nearest
 * state that accepts or that satisfies the fairness of an action that the cycle still neglects, and
 * returns to `entry` once nothing is missing.
 */
function* cycleThrough(
  question: SetLassoQuestion,
  component: number,
  entry: Visit,
): Pausable<readonly Visit[]> {
  const { product, fair, rule } = question;
  const { diagrams, encoding } = product.space.manager;
  const isIdle = idleTest(encoding.slots);
  const judge = new FairnessJudge(fair.classes, rule.required);
  const allowed = new Set(rule.moves.moves.map(({ action }) => action));
  const isAllowed = ({ id }: SystemStep) => allowed.has(id);
  const serves = (step: SystemStep) =>
    isAllowed(step) && fair.classes.served(step.id).some((id) => judge.isPostponed(id));
  const cycle: Visit[] = [];
  let isAccepted = false;
  for (let here = entry, next: readonly Visit[] = [entry]; ;) {
    for (here of next) {
      judge.addState(stepsFrom(encoding.system, here.slots).map(({ id }) => id));
      if (isIdle(here.slots)) judge.serve(fair.ticks);
      isAccepted ||= product.accepting(here.pair) !== none;
    }
    const missing = judge.postponed();
    const isComplete = isAccepted && missing.length === 0;
    if (isComplete && cycle.length > 0 && here.pair === entry.pair) return cycle;
    const wanted = missing.flatMap((id) => [
      fair.served(product, component, rule, id),
      fair.classes.isStrong[id]
        ? none
        : diagrams.minus(component, fair.enabled(product, component, id)),
    ]);
    if (!isAccepted) wanted.push(product.accepting(component));
    const goal = isComplete ? entry.pair : wanted.reduce((all, set) => diagrams.union(all, set));
    const serving = product.stepInto(component, here, serves);
    next = serving
      ? [serving]
      : yield* pathInside(question, component, { from: here, goal, isAllowed });
    for (const visit of next) judge.addStep(visit.action);
    cycle.push(...next);
    yield;
  }
}

/**
 * A shortest path of at least one step from `from` to `goal` inside a strongly connected component.
 * The result omits `from`.
 */
function* pathInside(
  { product, rule: { moves } }: SetLassoQuestion,
  component: number,
  {
    from,
    goal,
    isAllowed,
  }: { from: Visit; goal: number; isAllowed: (step: SystemStep) => boolean },
): Pausable<readonly Visit[]> {
  const { diagrams } = product.space.manager;
  const layers = [product.successors(component, moves, from.pair)];
  for (let seen = layers[0]!; diagrams.intersection(layers.at(-1)!, goal) === none;) {
    const layer = diagrams.minus(product.successors(component, moves, layers.at(-1)!), seen);
    if (layer === none) throw disagreement();
    layers.push(layer);
    seen = diagrams.union(seen, layer);
    yield;
  }
  const pairs = [product.first(diagrams.intersection(layers.pop()!, goal)).pair];
  for (const layer of layers.reverse()) {
    pairs.unshift(product.first(product.predecessors(layer, moves, pairs[0]!)).pair);
  }
  let here = from;
  return pairs.map((pair) => {
    const next = product.stepInto(pair, here, isAllowed);
    if (next === undefined) throw disagreement();
    here = next;
    return next;
  });
}

/**
 * Removes needless loops from a lasso. It uses the plain search's `withoutLoops`, on a graph that
 * has only the lasso's states.
 */
function shortened(
  { product, property, fair, rule }: SetLassoQuestion,
  visits: readonly Visit[],
  cycleStart: number,
): SlotLasso {
  const { system, slots: stateSlots } = product.space.manager.encoding;
  const distinct = new Map(visits.map(({ slots }) => [slotKey(slots), slots]));
  const numbers = new Map([...distinct.keys()].map((key, number) => [key, number]));
  const states = [...distinct.values()];
  const enabled = states.map((slots) => stepsFrom(system, slots).map(({ id }) => id));
  const offsets = new Int32Array(states.length + 1);
  for (const [state, { length }] of enabled.entries())
    offsets[state + 1] = offsets[state]! + length;
  const actions = Int32Array.from(enabled.flat());
  const counts = { expandedCount: states.length, initialCount: 1 };
  const isIdle = idleTest(stateSlots);
  const lasso = withoutLoops(
    {
      graph: listedGraph({ offsets, actions, targets: actions.map(() => -1) }, counts),
      automaton: property.violations,
      labels: Int32Array.from(states, (slots) => property.read(packedState(system, slots), 0)),
      fair: fair.classes,
      required: rule.required,
      servedIn: (state) => (isIdle(states[state]!) ? fair.ticks : []),
    },
    {
      states: visits.map(({ slots }) => numbers.get(slotKey(slots))!),
      actions: visits.slice(1).map(({ action }) => action),
      cycleStart,
    },
  );
  return {
    path: lasso.states.map((state) => states[state]!),
    actions: lasso.actions.map((action) => system.action(action)),
    cycleStart: lasso.cycleStart,
  };
}
