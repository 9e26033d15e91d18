import { none } from './diagrams.ts';
import type { SymbolicMove } from './move.ts';
import type { Relation } from './relation.ts';
import type { DiagramManager } from './diagram-manager.ts';

/**
 * A set of moves (transition rules), with operations that apply them to sets of states once all
 * reachable states are known. As in the plain search, a move of the environment, such as a tick,
 * only counts as a step in the states that it changes. Each transition relation is built when it is
 * first needed.
 */
export class MoveSet {
  readonly moves: readonly SymbolicMove[];
  readonly #manager: DiagramManager;
  /**
   * The moves in two groups: those that count as a step wherever they are enabled, and those, such
   * as ticks, that only count in states that they change.
   */
  readonly #groups: readonly (readonly SymbolicMove[])[];
  readonly #forward: Relation[] = [];
  readonly #backward: Relation[] = [];
  #byLevel: readonly Relation[] | undefined;

  constructor(manager: DiagramManager, moves: readonly SymbolicMove[]) {
    const mayIdle = ({ owner, from, to }: SymbolicMove) =>
      owner.kind === 'environment' && from === to;
    this.moves = moves;
    this.#manager = manager;
    this.#groups = [moves.filter((move) => !mayIdle(move)), moves.filter(mayIdle)];
  }

  /**
   * For each diagram variable, the transition relation of the moves that involve it and no variable
   * above it, as `Closures` needs them.
   */
  get byLevel(): readonly Relation[] {
    const changes = ({ from, to, operators }: SymbolicMove) => from !== to || operators.length > 0;
    this.#byLevel ??= this.#manager.relations.byLevel(this.moves.filter(changes));
    return this.#byLevel;
  }

  /**
   * The states of `set` that have a step into the set `target`. With `anyState` as the target,
   * those that have any step.
   */
  sources(set: number, target: number): number {
    return this.#union(this.#forward, (relation, mustChange) =>
      this.#manager.relations.sources(set, relation, target, mustChange),
    );
  }

  /** The successors of the states in a set. */
  successors(set: number): number {
    return this.#union(this.#forward, (relation, mustChange) =>
      this.#manager.relations.successors(set, relation, mustChange),
    );
  }

  /** The same as {@link sources}, but faster if `target` is the smaller set. */
  predecessors(target: number, within: number): number {
    return this.#union(this.#backward, (relation, mustChange) =>
      this.#manager.relations.predecessors(target, relation, within, mustChange),
    );
  }

  #union(built: Relation[], take: (relation: Relation, mustChange: boolean) => number): number {
    const { diagrams, relations } = this.#manager;
    return this.#groups.reduce((all, moves, at) => {
      if (moves.length === 0) return all;
      built[at] ??= built === this.#forward ? relations.of(moves) : relations.reversed(moves);
      return diagrams.union(all, take(built[at], at === 1));
    }, none);
  }
}
