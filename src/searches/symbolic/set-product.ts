import type { Buchi } from '../../engine/explore/liveness/buchi.ts';
import { anyBehavior } from '../../engine/explore/liveness/find-lasso.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { stepsFrom, type SystemStep } from '../../engine/system/steps.ts';
import { none } from './diagrams.ts';
import type { MoveSet } from './move-set.ts';
import { anyState } from './relation.ts';
import type { StateSpace } from './state-space.ts';

/**
 * One state on a path through the product of the system and a property's automaton. `pair` is the
 * set that contains only this product state, and `slots` is its system state in array form.
 */
export interface Visit {
  readonly pair: number;
  readonly slots: Int32Array;
  /** The number of the action that leads to this state, or -1 at the start of a path. */
  readonly action: number;
}

/**
 * The product of the system and a Büchi automaton. A state of the product is a *pair* of a
 * *location* (a state of the automaton) and the system state that the automaton has read last. A
 * set of pairs is a diagram with the location as one more variable on top, so all operations on
 * sets work on it. Without an automaton, there is only one location.
 */
export class SetProduct {
  readonly space: StateSpace;
  readonly automaton: Buchi;
  /**
   * For each two states of the automaton, the system states on which it goes from the first to the
   * second, or `anyState`.
   */
  readonly #guards: readonly (readonly number[])[];

  /** @param atoms - For each proposition, the reached states in which it is true. */
  constructor(space: StateSpace, automaton = anyBehavior, atoms: readonly number[] = []) {
    const { diagrams } = space.manager;
    this.space = space;
    this.automaton = automaton;
    this.#guards = automaton.edges.map((edges) => {
      const guards = automaton.edges.map(() => none);
      for (const { to, requires, forbids } of edges) {
        const states = atoms.reduce((set, atom, bit) => {
          if ((forbids >> bit) & 1) return diagrams.minus(set, atom);
          return (requires >> bit) & 1 ? diagrams.intersection(set, atom) : set;
        }, space.reached);
        guards[to] = space.keep(diagrams.union(guards[to]!, states));
      }
      return guards.map((guard) => (guard === space.reached ? anyState : guard));
    });
  }

  /**
   * The initial states of the product: each initial system state, paired with the automaton states
   * that the automaton reaches by reading it.
   */
  get initial(): number {
    const { initial } = this.automaton;
    return this.pairs((to) =>
      this.#union(initial, (from) => this.read(this.space.initial, from, to)),
    );
  }

  /**
   * Builds a set of product states from the system states that `statesAt` gives for each state
   * (location) of the automaton.
   */
  pairs(statesAt: (location: number) => number): number {
    const { diagrams } = this.space.manager;
    const children = this.#guards.map((_, location) => statesAt(location));
    const base = diagrams.begin();
    for (const [location, child] of children.entries()) diagrams.push(location, child);
    return diagrams.make(base);
  }

  /**
   * The system states that a set of product states pairs with one state (location) of the
   * automaton.
   */
  at(pairs: number, location: number): number {
    return this.space.manager.diagrams.child(pairs, location);
  }

  /** The system states that occur in a set of product states, with any state of the automaton. */
  statesIn(pairs: number): number {
    return this.#union([...this.#guards.keys()], (location) => this.at(pairs, location));
  }

  /**
   * Filters a set of product states: `select` gets the system states that are paired with each
   * state (location) of the automaton, and returns those to keep.
   */
  where(pairs: number, select: (states: number, location: number) => number): number {
    return this.space.manager.diagrams.mapped(pairs, (location, states) =>
      select(states, location),
    );
  }

  /** The product states among `pairs` in which the automaton is in an accepting state. */
  accepting(pairs: number): number {
    return this.where(pairs, (states, location) =>
      this.automaton.accepting[location] ? states : none,
    );
  }

  /**
   * The system states among `states` on which the automaton can go from its state `from` to `to`.
   */
  read(states: number, from: number, to: number): number {
    const guard = this.#guards[from]![to]!;
    return guard === anyState ? states : this.space.manager.diagrams.intersection(states, guard);
  }

  /**
   * The system states that the property's automaton can read in its state `from`, such that its
   * next state and that system state form a pair in `target`.
   */
  entering(from: number, target: number): number {
    return this.#union([...this.#guards.keys()], (to) => this.read(this.at(target, to), from, to));
  }

  /** The product states among `pairs` that have a step into `target`, using only `moves`. */
  sources(pairs: number, moves: MoveSet, target: number): number {
    return this.where(pairs, (states, from) => moves.sources(states, this.entering(from, target)));
  }

  /** Like {@link sources}, but faster if `target` is smaller than `within`. */
  predecessors(within: number, moves: MoveSet, target: number): number {
    return this.where(within, (states, from) =>
      moves.predecessors(this.entering(from, target), states),
    );
  }

  /** The product states in `within` that are successors of `pairs`, using only `moves`. */
  successors(within: number, moves: MoveSet, pairs: number): number {
    const { diagrams } = this.space.manager;
    return this.where(within, (states, to) =>
      this.#union([...this.#guards.keys()], (from) => {
        const possible = this.at(pairs, from) === none ? none : this.read(states, from, to);
        if (possible === none) return none;
        return diagrams.intersection(moves.successors(this.at(pairs, from)), possible);
      }),
    );
  }

  /**
   * Backward reachability in the product: the states of `within` that can reach its subset `target`
   * without leaving `within`.
   */
  *reaching(within: number, moves: MoveSet, target: number): Pausable<number> {
    const { diagrams, closures } = this.space.manager;
    for (let found = target; ;) {
      const closed: number[] = [];
      // `closures` handles the steps in which the automaton stays in its state. The steps that
      // change the automaton's state follow below.
      for (const location of this.#guards.keys()) {
        const [most, known] = [within, found].map((set) =>
          this.read(this.at(set, location), location, location),
        );
        closed.push(yield* closures.reaching(most!, known!, moves.byLevel));
      }
      found = diagrams.union(
        found,
        this.pairs((location) => closed[location]!),
      );
      if (this.#isOneLocation(within)) return found;
      const more = this.sources(diagrams.minus(within, found), moves, found);
      if (more === none) return found;
      found = diagrams.union(found, more);
      yield;
    }
  }

  /**
   * Forward reachability in the product: the states of `within` that its subset `start` can reach
   * without leaving `within`.
   */
  *reachable(within: number, moves: MoveSet, start: number): Pausable<number> {
    const { diagrams, closures } = this.space.manager;
    for (let found = start; ;) {
      const closed: number[] = [];
      for (const location of this.#guards.keys()) {
        const known = this.at(found, location);
        const most = diagrams.union(
          known,
          this.read(this.at(within, location), location, location),
        );
        closed.push(yield* closures.reachable(most, known, moves.byLevel));
      }
      found = this.pairs((location) => closed[location]!);
      if (this.#isOneLocation(within)) return found;
      const more = this.successors(diagrams.minus(within, found), moves, found);
      if (more === none) return found;
      found = diagrams.union(found, more);
      yield;
    }
  }

  /**
   * Whether a set of product states has only one state of the property's automaton, and the
   * automaton can stay there on reading any system state of the set. A search inside the set can
   * then ignore the automaton.
   */
  #isOneLocation(pairs: number): boolean {
    const locations = [...this.#guards.keys()].filter(
      (location) => this.at(pairs, location) !== none,
    );
    const [location = 0] = locations;
    const states = this.at(pairs, location);
    return locations.length <= 1 && this.read(states, location, location) === states;
  }

  /** All states of the product that some behavior reaches within the constraint. */
  *reached(): Pausable<number> {
    const { reached, steps, manager } = this.space;
    const { diagrams } = manager;
    const locations = [...this.#guards.keys()];
    // Most automata can stay in their initial state whatever they read. That automaton state is
    // then paired with every reached system state, so these pairs need no search.
    const waiting = this.automaton.initial.filter(
      (location) => this.#guards[location]![location] === anyState,
    );
    const after = (from: readonly number[]) =>
      this.pairs((to) => this.#union(from, (location) => this.read(reached, location, to)));
    const within = this.where(after(locations), (states, location) =>
      waiting.includes(location) ? none : states,
    );
    const known = after(waiting);
    const start = diagrams.intersection(diagrams.union(known, this.initial), within);
    return diagrams.union(known, yield* this.reachable(within, steps, start));
  }

  /** Picks one product state from a set, which must not be empty. */
  first(pairs: number): Visit {
    const { diagrams, encoding } = this.space.manager;
    const tuple = diagrams.first(pairs);
    return { pair: diagrams.single(tuple), slots: encoding.slotsOf(tuple.slice(1)), action: -1 };
  }

  /**
   * Finds a step of the compiled system that leads from a product state into `target`, and that
   * `isWanted` accepts.
   */
  stepInto(
    target: number,
    { pair, slots }: Visit,
    isWanted = (_: SystemStep) => true,
  ): Visit | undefined {
    const { diagrams, encoding } = this.space.manager;
    const [from] = diagrams.first(pair);
    for (const step of stepsFrom(encoding.system, slots).filter(isWanted)) {
      const state = encoding.stateOf(step.slots);
      const to = this.#guards[from!]!.findIndex(
        (guard, location) =>
          diagrams.has(target, [location, ...state]) &&
          (guard === anyState || diagrams.has(guard, state)),
      );
      if (to >= 0)
        return { pair: diagrams.single([to, ...state]), slots: step.slots, action: step.id };
    }
    return undefined;
  }

  #union(locations: readonly number[], statesFor: (location: number) => number): number {
    const { diagrams } = this.space.manager;
    return locations.reduce((all, location) => diagrams.union(all, statesFor(location)), none);
  }
}
