import type { FaultlineError } from '../../base/errors.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import type { Action } from '../../engine/system/action.ts';
import { examinerOf } from '../../engine/system/predicate.ts';
import { comesBeforeTick } from '../../engine/verdict/time.ts';
import { none } from './diagrams.ts';
import { Learner } from './move-learner.ts';
import type { SymbolicMove } from './move.ts';
import { MoveSet } from './move-set.ts';
import { anyState, type Relation } from './relation.ts';
import { Saturation } from './saturation.ts';
import { SetPredicate } from './set-predicate.ts';
import type { DiagramManager } from './diagram-manager.ts';
import { movesOnCycles } from './value-graph.ts';
import type { Variable } from './variables.ts';
import { constraintOf } from '../../engine/system/time/horizon.ts';

/**
 * The bytes of heap for each move (transition rule), transition relation and message that the
 * search has stored. Measured for models with small and with large contexts.
 */
const bytesPer = { move: 350, relation: 500, message: 6 };

/** The reachable states of a model, as sets. */
export class StateSpace {
  readonly manager: DiagramManager;
  readonly initial: number;
  /** The reachable states within the constraint. */
  reached = none;
  /**
   * The initial states and the successors of `reached` that violate the constraint. Properties are
   * checked in them, but they aren't expanded.
   */
  outside = none;
  /** The states for which the constraint throws an error. */
  failed = none;
  /** The deadlocked states that have been found. */
  deadlocks = none;
  /**
   * The moves (transition rules) that the reached states enable. Empty until {@link explore} has
   * ended.
   */
  steps: MoveSet;
  readonly constraint: SetPredicate | undefined;
  readonly #learner: Learner;
  readonly #saturation: Saturation;
  #ignoresErrors = false;
  #border: number | undefined;
  #plainTicks: Relation | undefined;
  readonly #kept = new Set<number>();

  constructor(manager: DiagramManager, starts: readonly Int32Array[]) {
    const { diagrams, encoding, relations } = manager;
    const constraint = constraintOf(encoding.slots.model);
    this.manager = manager;
    this.initial = starts.reduce(
      (all, slots) => diagrams.union(all, diagrams.single(encoding.stateOf(slots))),
      none,
    );
    this.constraint =
      constraint &&
      new SetPredicate(
        manager,
        examinerOf(encoding.system, 'constraint', (view) => constraint(view(0))),
        constraint,
      );
    this.steps = new MoveSet(manager, []);
    this.#learner = new Learner(diagrams, encoding);
    this.#saturation = new Saturation(diagrams, relations, this.#learner);
  }

  /**
   * All moves (transition rules) found so far. The search for deadlocks also adds those of states
   * outside the constraint.
   */
  get moves(): readonly SymbolicMove[] {
    return this.#learner.moves;
  }

  /**
   * The states in which safety properties are checked: the reached ones, and those just outside the
   * constraint.
   */
  get checked(): number {
    return this.manager.diagrams.union(this.reached, this.outside);
  }

  /** The reached states with a step that leaves the constraint. */
  get border(): number {
    this.#border ??= this.steps.sources(this.reached, this.outside);
    return this.#border;
  }

  /** The states of a set in which time can pass without a change, as `idleTest` defines them. */
  idleIn(set: number): number {
    const { diagrams, relations, encoding } = this.manager;
    const tick = encoding.system.moves.steps.actions.tick([]);
    this.#plainTicks ??= relations.of(this.steps.moves.filter(({ action }) => action === tick));
    const ticks = this.#plainTicks;
    return diagrams.minus(
      relations.sources(set, ticks, anyState),
      relations.sources(set, ticks, anyState, true),
    );
  }

  /** An error that a chart or the constraint has thrown for a reachable state. */
  get error(): FaultlineError | undefined {
    return this.#ignoresErrors
      ? undefined
      : (this.manager.encoding.error ?? this.constraint?.error);
  }

  /** A lower bound on the number of reachable states. */
  get foundMin(): number {
    const found = Math.max(this.manager.diagrams.size(this.reached), this.#saturation.foundMin);
    return Math.min(found, Number.MAX_VALUE);
  }

  /**
   * An estimate of the memory for local steps, moves (transition rules) and transition relations,
   * which JavaScript can't measure.
   */
  get objectBytes(): number {
    const { encoding, relations } = this.manager;
    const { moves, learnedCount, messageCount } = this.#learner;
    return (
      encoding.system.bytes +
      encoding.costs.bytes +
      bytesPer.move * (learnedCount + moves.length) +
      bytesPer.relation * relations.count +
      bytesPer.message * messageCount
    );
  }

  /**
   * Protects a set from the collection of garbage until {@link release} is called, and returns that
   * set.
   */
  keep(set: number): number {
    this.#kept.add(set);
    return set;
  }

  release(): void {
    this.#kept.clear();
  }

  /**
   * Frees unused nodes if enough garbage has built up. All sets become invalid, except the fields
   * of this class, those protected by {@link keep}, and the arguments.
   */
  collectGarbage(...kept: readonly number[]): void {
    const { diagrams } = this.manager;
    if (!diagrams.hasGarbage) return;
    const { initial, reached, outside, failed, deadlocks } = this;
    diagrams.collect([
      initial,
      reached,
      outside,
      failed,
      deadlocks,
      this.#border ?? none,
      ...this.#kept,
      ...this.#saturation.nodes,
      ...kept,
    ]);
  }

  /**
   * Finds all reachable states. With a constraint, saturation, which applies steps until no new
   * state appears, only gets the steps that can't affect the constraint. The others are taken one
   * step at a time, and the constraint is evaluated after each step.
   */
  *explore(): Pausable<void> {
    const { constraint } = this;
    yield* constraint ? this.#exploreWithin(constraint) : this.#saturate(this.initial);
    this.steps = new MoveSet(this.manager, [...this.moves]);
  }

  *#exploreWithin(constraint: SetPredicate): Pausable<void> {
    const { relations } = this.manager;
    for (let hasGrown = yield* this.#admit(this.initial, constraint); hasGrown;) {
      hasGrown = false;
      for (const owner of [...this.#saturation.leftOut.keys()]) {
        const next = relations.successors(this.reached, this.#saturation.leftOut.get(owner)!);
        if (yield* this.#admit(next, constraint)) hasGrown = true;
      }
    }
  }

  /**
   * Evaluates the constraint on new states. Adds those that satisfy it to `reached`, with all
   * states that they reach by steps that can't affect the constraint. Returns whether any state was
   * added.
   */
  *#admit(states: number, constraint: SetPredicate): Pausable<boolean> {
    const { diagrams } = this.manager;
    const { questionCount } = constraint;
    const fresh = diagrams.minus(states, this.reached);
    const { found, failed } = yield* constraint.select(fresh, true);
    this.outside = diagrams.union(this.outside, diagrams.minus(fresh, found));
    this.failed = diagrams.union(this.failed, failed);
    if (constraint.questionCount !== questionCount) {
      this.#saturation.leaveOut(constraint.changeTest(false));
    }
    if (found !== none) yield* this.#saturate(diagrams.union(this.reached, found));
    this.collectGarbage();
    return found !== none;
  }

  *#saturate(set: number): Pausable<void> {
    const saturation = this.#saturation;
    saturation.start(set);
    let result = saturation.advance(this.manager.lookupsPerSlice);
    for (; result < 0; result = saturation.advance(this.manager.lookupsPerSlice)) {
      this.collectGarbage();
      yield;
    }
    this.reached = result;
  }

  /** The reached states in which a chart throws an error. */
  withChartErrors(): number {
    const { encoding, relations } = this.manager;
    return relations.sources(
      this.reached,
      relations.of(encoding.failingMoves(this.moves)),
      anyState,
    );
  }

  /** Finds the reached states that are deadlocked. */
  *findDeadlocks(): Pausable<void> {
    this.deadlocks = yield* this.#deadlocksIn(this.reached);
  }

  /**
   * Adds the deadlocked states just outside the constraint. As in the plain search, an error in a
   * step from there is ignored.
   */
  *findDeadlocksOutside(): Pausable<void> {
    this.#ignoresErrors = true;
    this.#learner.learnAll(this.outside);
    const more = yield* this.#deadlocksIn(this.outside);
    this.deadlocks = this.manager.diagrams.union(this.deadlocks, more);
  }

  /**
   * The deadlocked states of a set, whose steps must have been computed: the states that can't make
   * progress, even after repairs. Repairs are followed beyond the constraint. `Deadlocks` has the
   * definition.
   */
  *#deadlocksIn(set: number): Pausable<number> {
    const { diagrams, relations, encoding } = this.manager;
    const withRole = (role: string) =>
      this.moves.filter(({ action }) => encoding.system.roleOf(action) === role);
    let idle = none;
    let seen = set;
    for (let fresh = set; fresh !== none; this.#learner.learnAll(fresh)) {
      const active = [...withRole('progress'), ...encoding.failingMoves(this.moves)];
      const more = yield* this.#disabling(fresh, active);
      idle = diagrams.union(idle, more);
      fresh = diagrams.minus(relations.successors(more, relations.of(withRole('repair'))), seen);
      seen = diagrams.union(seen, fresh);
    }
    return diagrams.intersection(yield* this.#trapped(idle, withRole('repair'), seen), set);
  }

  /**
   * Whether a timed model has a state after which time can never pass again, as `timeStops` defines
   * it.
   */
  *stopsTime(): Pausable<boolean> {
    const { diagrams, relations, encoding } = this.manager;
    if (!encoding.slots.isTimed) return false;
    const withAction = (isWanted: (action: Action) => boolean) =>
      this.moves.filter(({ action }) => isWanted(encoding.system.action(action)));
    const urgent = withAction(comesBeforeTick);
    // Urgent steps are those that must happen before the next tick. If they can't form a cycle,
    // they always lead to a state that enables none of them. Only these few states then need a
    // check.
    const ends =
      movesOnCycles(urgent).length > 0
        ? this.reached
        : yield* this.#disabling(this.reached, urgent);
    const ticks = relations.of(withAction(({ kind }) => kind === 'tick'));
    // Time can pass in every state that enables a tick, even if that tick changes nothing. Keep
    // only the other states.
    const due = diagrams.minus(ends, relations.sources(ends, ticks, anyState));
    yield;
    return (yield* this.#trapped(due, urgent, this.checked)) !== none;
  }

  /**
   * The states of a set in which none of these moves (transition rules) is enabled. A tick that
   * changes nothing doesn't count.
   */
  *#disabling(set: number, moves: readonly SymbolicMove[]): Pausable<number> {
    const { diagrams, relations } = this.manager;
    const byOwner = Map.groupBy(moves, ({ owner }) => owner);
    let left = set;
    // Filtering by the topmost diagram variables first leaves fewer nodes for each later pass.
    // Ticks touch every process's variable, so they come last.
    const rank = ({ kind, level }: Variable) => (kind === 'environment' ? Infinity : level);
    for (const [{ kind }, own] of [...byOwner].sort(([one], [other]) => rank(one) - rank(other))) {
      left = diagrams.minus(
        left,
        relations.sources(left, relations.of(own), anyState, kind === 'environment'),
      );
      yield;
    }
    return left;
  }

  /**
   * The states of `set` from which no sequence of these moves (transition rules) leads out of
   * `set`.
   *
   * @param all - A set that contains all successors of `set`.
   */
  *#trapped(set: number, moves: readonly SymbolicMove[], all: number): Pausable<number> {
    const { diagrams, relations, closures } = this.manager;
    if (set === none) return none;
    const leaving = relations.sources(set, relations.of(moves), diagrams.minus(all, set));
    return diagrams.minus(set, yield* closures.reaching(set, leaving, relations.byLevel(moves)));
  }
}
