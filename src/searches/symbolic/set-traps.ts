import type { AlwaysReachable } from '../../protocol/property.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { System } from '../../engine/system/system.ts';
import {
  expansionsMax,
  goalSearchOf,
  whyUndecided,
  type TrapFinding,
} from '../../engine/verdict/always-reachable.ts';
import type { GoalOutcome } from '../../engine/verdict/goal-search.ts';
import { initialStates } from '../../engine/system/steps.ts';
import { retraceActions, traceAlong, type Trace } from '../../engine/verdict/trace.ts';
import { none } from './diagrams.ts';
import type { ShortestPaths } from './shortest-path.ts';
import type { StateSpace } from './state-space.ts';

/** An `alwaysReachable` property in a state space that has been explored. */
export interface SetTrapQuestion {
  readonly space: StateSpace;
  readonly paths: ShortestPaths;
  readonly name: string;
  readonly property: AlwaysReachable;
  /** The reached states in which the goal of the property is true. */
  readonly goal: number;
}

/**
 * Finding the path to one state takes about as long as expanding this many states does while
 * searching from that state for the goal of `alwaysReachable`.
 */
const pathCost = 100;

const tooMany =
  'the symbolic search has too many states that can reach the goal only by leaving the bounds';

/**
 * Decides an `alwaysReachable` property (`AG EF goal`) on sets, as `findGoalTrap` does on single
 * states. If no state is outside the constraint, one backward reachability search from the goal is
 * enough.
 */
export function* findSetTrap(question: SetTrapQuestion): Pausable<TrapFinding> {
  const { space, goal } = question;
  const lost = space.keep(yield* notLeading(space, space.reached, goal));
  if (lost === none) return {};
  if (space.outside !== none) return yield* findBeyondBounds(question, lost);
  return { trace: (yield* nearestIn(question, lost)).trace };
}

/**
 * Checks suspected traps, which are states that seem unable to reach the goal, one at a time by
 * searching beyond the constraint. If a state reaches the goal there, no state that leads to it is
 * a trap either.
 *
 * @param lost - The states that can't reach the goal within the constraint.
 */
function* findBeyondBounds(question: SetTrapQuestion, lost: number): Pausable<TrapFinding> {
  const { space, name, property } = question;
  const { diagrams, encoding } = space.manager;
  const certain = space.keep(yield* notLeading(space, lost, space.border));
  // This search gets a separate system, because its steps beyond the constraint must not count
  // toward coverage.
  const system = new System(encoding.slots.model);
  const search = goalSearchOf(system, name, property);
  let left = lost;
  let pathCount = 0;
  const spent = () => search.expanded + pathCost * pathCount;
  function* follow(states: number): Pausable<{ trace: Trace; outcome: GoalOutcome }> {
    space.keep(left);
    const { trace, end } = yield* nearestIn(question, states);
    pathCount += 1;
    if (diagrams.intersection(end, certain) !== none) return { trace, outcome: 'never' };
    const work = search.from(
      retraceActions(system, trace).at(-1)?.slots ?? initialStates(system)[trace.initial]!,
    );
    let part = work.next();
    for (; part.done !== true; part = work.next()) yield;
    if (part.value === 'reached') left = yield* notLeading(space, left, end);
    return { trace, outcome: part.value };
  }
  // First search for the goal from the states that have a step out of the constraint. If such a
  // state reaches the goal, so do the many states that lead to it. At the first failure, go on to
  // the loop below, which looks for the nearest state that can't reach the goal (a trap).
  while (spent() < expansionsMax) {
    const border = diagrams.intersection(left, space.border);
    if (border === none) break;
    if ((yield* follow(diagrams.single(diagrams.first(border)))).outcome !== 'reached') break;
  }
  let open: TrapFinding | undefined;
  for (const limit = spent() + expansionsMax; left !== none && open === undefined;) {
    const { trace, outcome } = yield* follow(left);
    if (outcome === 'never') return { trace };
    if (outcome === 'failed') open = { why: whyUndecided.failed };
    else if (outcome === 'not found') open = { why: whyUndecided[outcome], suspect: trace };
    else if (left !== none && spent() > limit) open = { why: tooMany };
  }
  // The search may have given up on the nearest state that seems unable to reach the goal. If a
  // farther state certainly can't reach the goal, report that state instead.
  return certain === none ? (open ?? {}) : { trace: (yield* nearestIn(question, certain)).trace };
}

/** The states of `set` that can't reach `target` without leaving `set`. */
function* notLeading(
  { manager, steps }: StateSpace,
  set: number,
  target: number,
): Pausable<number> {
  const { diagrams, closures } = manager;
  const inside = diagrams.intersection(target, set);
  return diagrams.minus(set, yield* closures.reaching(set, inside, steps.byLevel));
}

/**
 * A shortest trace from an initial state into a given set of states. `end` is the set that holds
 * only its last state.
 */
interface Nearest {
  readonly trace: Trace;
  readonly end: number;
}

function* nearestIn({ space, paths }: SetTrapQuestion, states: number): Pausable<Nearest> {
  const { diagrams, encoding } = space.manager;
  const path = yield* paths.to(states);
  return {
    trace: traceAlong(encoding.slots.model, encoding.system, path),
    end: diagrams.single(encoding.stateOf(path.at(-1)!)),
  };
}
