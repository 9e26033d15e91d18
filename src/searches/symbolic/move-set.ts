import { none } from './diagrams.ts';
import type { SymbolicMove } from './move.ts';
import type { Relation } from './relation.ts';
import type { DiagramManager } from './diagram-manager.ts';

/**
 * A set of moves, with operations that apply them to sets of states once the search has ended. As in the plain search,
 * a move of the environment only counts as a step where it changes the state, so an idle tick doesn't. Each relation is
 * built when it is first needed.
 */
export class MoveSet {
  readonly moves: readonly SymbolicMove[];
  readonly #manager: DiagramManager;
  /**
   * The moves in two groups: those that count as a step wherever they are enabled, and those that only count where they
   * change the state.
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

  /** For each level, the relation of the moves that start at it, as `Closures` needs them. */
  get byLevel(): readonly Relation[] {
    const changes = ({ from, to, operators }: SymbolicMove) => from !== to || operators.length > 0;
    this.#byLevel ??= this.#manager.relations.byLevel(this.moves.filter(changes));
    return this.#byLevel;
  }

  /** The states of a set with a step into `target`, which may be `anyState`. */
  sources(set: number, target: number): number {
    return this.#union(this.#forward, (relation, mustChange) =>
      this.#manager.relations.sources(set, relation, target, mustChange),
    );
  }

  /** The states after a step from a set. */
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
