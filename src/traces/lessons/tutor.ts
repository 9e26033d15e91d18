import { sameSlots } from '../../engine/explore/transition-system.ts';
import { labelOf, type Action } from '../../engine/system/action.ts';
import { begin, selectedNode } from '../simulation/run.ts';
import { fitsAction, follow, isWrittenAs } from '../simulation/script.ts';
import type { Step } from '../simulation/step.ts';
import { violatedNames, type ModelStepper } from '../simulation/stepper.ts';
import { stageStart } from './follow-lesson.ts';
import type { DoStage, Goal, Lesson, Moment } from './lesson.ts';
import { pathTo } from '../../engine/explore/graph-search.ts';
import { slotKey } from '../../engine/system/steps.ts';
import { constraintOf } from '../../engine/system/time/horizon.ts';

/** What the checker knows about a task after some moves. */
export interface Advice {
  /**
   * The number of the first step after which the goal is proved to be out of reach. Undefined if
   * the goal can be reached, or if the search was cut off.
   */
  readonly lostAt: number | undefined;
  /**
   * Whether the proof that the goal is out of reach covers only the runs within the protocol's
   * `constraint`.
   */
  readonly isInBounds?: boolean;
  /**
   * A solution from the learner's state or else from an earlier one. Undefined if none was found.
   */
  readonly way: Path | undefined;
}

/** Moves that solve a task. */
interface Path {
  /** The number of the learner's steps that the solution keeps. */
  readonly from: number;
  readonly actions: readonly Action[];
}

/** A stage of the kind `do`, by its index. */
export interface TutoredTask {
  readonly lesson: Lesson;
  readonly stage: number;
}

/** Whether a search that has found this many states is cut off. */
type SearchLimit = (states: number) => boolean;

/** The maximum number of states for the search that follows the author's solution. */
const authorsStatesMax = 2000;
/**
 * The maximum number of states for a search beyond the protocol's `constraint`. It rarely succeeds,
 * and the learner waits for it.
 */
const beyondStatesMax = 300;

/**
 * Searches for a shortest solution of a task from the learner's state. If there is none, it goes
 * back along the learner's moves to the last state that has one.
 *
 * Only a complete search shows that the goal is out of reach. If the search is cut off, the
 * suggestion is made of the moves of the author's solution. It may then be longer than necessary,
 * or start in an earlier state.
 *
 * With unbounded terms or clocks, no search would end. So it stays within the `constraint` of the
 * protocol, if the author's solution does. Only if that fails, a short search looks beyond it.
 *
 * Cost: a breadth-first search for each hopeless move, and one more. They share the states that
 * can't reach the goal, unless the task limits its steps.
 */
export function adviseOnTask(task: TutoredTask, step: Step, isEnough: SearchLimit): Advice {
  const search = new TaskSearch(task, step.stepper, staysInBounds(task, step.stepper));
  const beyond = new TaskSearch(task, step.stepper, false);
  const isEnoughBeyond = (states: number) => states > beyondStatesMax || isEnough(states);
  let lost: Omit<Advice, 'way'> = { lostAt: undefined };
  let isCutOff = false;
  for (let node: Node | undefined = nodeOf(step); node !== undefined; node = node.before) {
    const known = beyond.authorsWay(node);
    const found: Outcome = isCutOff ? 'cut off' : search.shortestWay(node, isEnough, known?.depth);
    const mayBeBeyond = found === 'none' && search.hasMetBounds && known === undefined;
    const widest = mayBeBeyond ? beyond.shortestWay(node, isEnoughBeyond) : found;
    const end = typeof widest === 'string' ? known : widest;
    if (end !== undefined) {
      const actions = pathTo(end).flatMap(({ action }) => action ?? []);
      return { ...lost, way: { from: node.depth, actions: actions.slice(node.depth) } };
    }
    if (found === 'none') lost = { lostAt: node.depth, isInBounds: widest !== 'none' };
    else isCutOff = true;
  }
  return { ...lost, way: undefined };
}

/** Whether a move leads from a state within the constraint of the protocol to one outside. */
export function leavesBounds(stepper: ModelStepper, from: Int32Array, to: Int32Array): boolean {
  try {
    return !stepper.isWithinBounds(to) && stepper.isWithinBounds(from);
  } catch {
    // The constraint has thrown an error. The learner can still make the move, and a check reports
    // the error.
    return false;
  }
}

/** Whether every move of the author's solution stays within the protocol's `constraint`. */
function staysInBounds(task: TutoredTask, stepper: ModelStepper): boolean {
  if (constraintOf(stepper.model) === undefined) return true;
  const { path } = selectedNode(follow(begin(stepper), { steps: solutionLabels(task) }).session);
  return !path.some(({ before, slots }) => before && leavesBounds(stepper, before.slots, slots));
}

/** The labels of the author's moves after a step; undefined if the learner has made other moves. */
export function restOfSolution(task: TutoredTask, { path }: Step): readonly string[] | undefined {
  const solution = solutionLabels(task);
  const made = path.slice(1);
  const isSame = made.every((step, index) => isWrittenAs(solution[index], step));
  return isSame ? solution.slice(made.length) : undefined;
}

/** The labels of the author's solution, from the initial state on. */
function solutionLabels({ lesson, stage }: TutoredTask): readonly string[] {
  return [...stageStart(lesson, stage).steps, ...(lesson.stages[stage] as DoStage).solution];
}

/**
 * A node of the search for a solution: a state, with the path to it. A {@link Step} would cost ten
 * times as much, because it describes all of its moves.
 */
interface Node {
  readonly slots: Int32Array;
  readonly before: Node | undefined;
  readonly action: Action | undefined;
  readonly depth: number;
  /**
   * In the search along the author's solution: how many of that solution's moves were made or
   * skipped.
   */
  readonly passed?: number;
  violated?: readonly string[];
}

/**
 * The result of a search for a solution: its last node, `none` if no solution exists, or `cut off`
 * if the search couldn't finish.
 */
type Outcome = Node | 'none' | 'cut off';

/** Returns the successors that a search tries after a node. */
type Moves = (node: Node) => readonly Node[];

/** The fields of a {@link Moment} that depend on the path to a state, and not only on the state. */
const pathFields = ['steps', 'violated', 'wereViolated', 'isAgain'] as const;
type PathField = (typeof pathFields)[number];

/**
 * Breadth-first searches for the goal of a task.
 *
 * A goal is any function of the path, so two paths to a state may be merged only if the goal can't
 * tell them apart. The search notes which fields the goal reads. When it reads a new one, the
 * search starts again with that field in its keys.
 */
class TaskSearch {
  readonly #stepper: ModelStepper;
  readonly #stage: DoStage;
  readonly #solution: readonly string[];
  readonly #isBounded: boolean;
  /** False if the state alone shows that the goal isn't reached. Far cheaper than the goal. */
  readonly #mayBeGoal: (slots: Int32Array) => boolean;
  readonly #read = new Set<PathField>();
  /** The keys of the paths that are proved to have no solution. */
  readonly #dead = new Set<string>();
  /** Whether an action has thrown an error, so that the states after it are unknown. */
  #hasThrown = false;
  /** Whether a search has skipped a move because it violates the protocol's `constraint`. */
  hasMetBounds = false;

  /** @param isBounded - Whether to leave out the moves that violate the protocol's `constraint`. */
  constructor(task: TutoredTask, stepper: ModelStepper, isBounded: boolean) {
    this.#stepper = stepper;
    this.#stage = task.lesson.stages[task.stage] as DoStage;
    this.#solution = solutionLabels(task);
    this.#isBounded = isBounded;
    this.#mayBeGoal = compileGoal(stepper, this.#stage.goal);
  }

  /** Searches all moves for a shortest solution that ends before `depthEnd`. */
  shortestWay(start: Node, isEnough: SearchLimit, depthEnd = Infinity): Outcome {
    const movesOf = (node: Node) => (node.depth + 1 < depthEnd ? this.#moves(node) : []);
    const seen = new Set<string>();
    const found = this.#trySearch(start, movesOf, isEnough, seen);
    // With a limit on the depth, a shorter path to the same state may have a solution.
    const isUnlimited = Math.min(depthEnd, this.#stage.stepsMax ?? Infinity) === Infinity;
    if (found === 'none' && isUnlimited) for (const key of seen) this.#dead.add(key);
    return found;
  }

  /**
   * Tries the moves of the author's solution in their order. If the learner has departed from that
   * solution, any of the moves may be skipped.
   */
  authorsWay(start: Node): Node | undefined {
    const made = pathTo(start).slice(1);
    const parting = made.findIndex(({ action }, at) => !fitsAction(this.#solution[at], action!));
    const movesOf = (node: Node) =>
      this.#moves(node).flatMap((next) => {
        const move = next.action as Action;
        const from = node.passed as number;
        const isOpen = (at: number) => (parting < 0 ? at === from : at >= from);
        const at = this.#solution.findIndex((own, index) => isOpen(index) && fitsAction(own, move));
        return at < 0 ? [] : { ...next, passed: at + 1 };
      });
    const passed = parting < 0 ? start.depth : parting;
    const isEnough = (states: number) => states > authorsStatesMax;
    const found = this.#trySearch({ ...start, passed }, movesOf, isEnough, new Set());
    return typeof found === 'string' ? undefined : found;
  }

  /** @param seen - Receives the keys of the paths that the search finds. */
  #trySearch(start: Node, movesOf: Moves, isEnough: SearchLimit, seen: Set<string>): Outcome {
    try {
      return this.#search(start, movesOf, isEnough, seen);
    } catch {
      // A property throws an error in some state.
      return 'cut off';
    }
  }

  #search(start: Node, movesOf: Moves, isEnough: SearchLimit, seen: Set<string>): Outcome {
    const { stepsMax = Infinity } = this.#stage;
    if (start.depth > stepsMax) return 'none';
    if (this.#isGoal(start)) return start;
    const fieldCount = this.#read.size;
    seen.clear();
    seen.add(this.#keyOf(start));
    const queue = [start];
    for (const node of queue) {
      for (const next of node.depth < stepsMax ? movesOf(node) : []) {
        const key = this.#keyOf(next);
        const isNew = !seen.has(key) && !this.#dead.has(key);
        // A step invariant is violated by a step, which may lead to a known state.
        if (!isNew && !this.#read.has('violated')) continue;
        const isGoal = this.#isGoal(next);
        if (this.#read.size > fieldCount) return this.#search(start, movesOf, isEnough, seen);
        if (isGoal) return next;
        if (!isNew || this.#skipsAtBounds(node, next)) continue;
        if (isEnough(seen.add(key).size)) return 'cut off';
        queue.push(next);
      }
    }
    return this.#hasThrown ? 'cut off' : 'none';
  }

  #skipsAtBounds(node: Node, next: Node): boolean {
    const isSkipped = this.#isBounded && leavesBounds(this.#stepper, node.slots, next.slots);
    this.hasMetBounds ||= isSkipped;
    return isSkipped;
  }

  #moves(before: Node): readonly Node[] {
    try {
      return this.#stepper
        .successors(before.slots)
        .map(({ action, slots }) => ({ slots, before, action, depth: before.depth + 1 }));
    } catch {
      this.#hasThrown = true;
      return [];
    }
  }

  /**
   * A key for a path. Two paths with the same key can be continued to the goal in the same ways.
   */
  #keyOf(node: Node): string {
    const read = this.#read;
    return [
      slotKey(node.slots),
      node.passed,
      read.has('steps') && labelsTo(node),
      read.has('wereViolated') && this.#wereViolated(node).sort(),
      read.has('isAgain') && [
        isAgain(node),
        ...[...new Set(pathTo(node).map(({ slots }) => slotKey(slots)))].sort(),
      ],
    ].join('|');
  }

  #isGoal(node: Node): boolean {
    if (!this.#mayBeGoal(node.slots)) return false;
    const fields = {
      steps: () => labelsTo(node),
      violated: () => this.#violated(node),
      wereViolated: () => this.#wereViolated(node),
      isAgain: () => isAgain(node),
    } satisfies Record<Exclude<keyof Moment, 'view'>, unknown>;
    const moment = lazyMoment(this.#stepper.view(node.slots), (field) => {
      this.#read.add(field);
      return fields[field]();
    });
    try {
      if (!this.#stage.goal(moment)) return false;
      this.#stepper.successors(node.slots);
      this.#violated(node);
      return true;
    } catch {
      // The lab accepts no state in which the goal, an action or a property throws an error.
      return false;
    }
  }

  #violated(node: Node): readonly string[] {
    const lastStep = node.before === undefined ? [node.slots] : [node.before.slots, node.slots];
    return (node.violated ??= violatedNames(this.#stepper.judge(lastStep)));
  }

  #wereViolated(node: Node): string[] {
    return [...new Set(pathTo(node).flatMap((earlier) => this.#violated(earlier)))];
  }
}

/**
 * Compiles a goal like an invariant. The result is also true where the goal reads the path or
 * throws an error.
 */
function compileGoal(stepper: ModelStepper, goal: Goal): (slots: Int32Array) => boolean {
  const test = stepper.compile('goal', (view) => {
    let readsPath = false;
    const moment = lazyMoment(view, () => (readsPath = true));
    return isTrueOrThrows(() => goal(moment)) || readsPath;
  });
  // The test throws if the goal depends on more than its arguments.
  return (slots) => isTrueOrThrows(() => test(slots));
}

function isTrueOrThrows(test: () => unknown): boolean {
  try {
    return Boolean(test());
  } catch {
    return true;
  }
}

/**
 * A {@link Moment} whose path-dependent fields, such as `steps`, are computed only when the goal
 * reads them.
 */
function lazyMoment(view: Moment['view'], read: (field: PathField) => unknown): Moment {
  const moment = { view } as Moment;
  for (const field of pathFields) {
    Object.defineProperty(moment, field, { get: () => read(field), enumerable: true });
  }
  return moment;
}

function nodeOf({ path }: Step): Node | undefined {
  return path.reduce<Node | undefined>(
    (before, { slots, taken, depth }) => ({ slots, before, action: taken?.action, depth }),
    undefined,
  );
}

function labelsTo(end: Node): readonly string[] {
  return pathTo(end).flatMap(({ action }) => (action === undefined ? [] : labelOf(action)));
}

function isAgain(end: Node): boolean {
  return pathTo(end).some((node) => node !== end && sameSlots(node.slots, end.slots));
}
