import { none, type Diagrams } from './diagrams.ts';
import { NodeDraft } from './node-draft.ts';
import type { Learner } from './move-learner.ts';
import type { SymbolicMove } from './move.ts';
import type { Branch, Relation, Relations } from './relation.ts';

/** Learning the moves of one value takes about as long as this many lookups in the cache of the diagrams. */
const learningCost = 500;

/** The state of the saturation at one level. The frames replace the call stack, so that the saturation can pause. */
class Frame {
  readonly draft: NodeDraft;
  /** The node to which this frame applies the relation `task`, before it saturates the result. */
  node = none;
  task: Relation;
  /**
   * How many edges of `node` have been started. Once all are, the frame goes on with the edges of `draft` that have
   * grown.
   */
  edgeCount = 0;
  /**
   * The value of the edge that is being processed. The next fields hold its child, the relation that is applied to it,
   * and how many branches of that relation have been started.
   */
  value = 0;
  child = none;
  relation: Relation;
  branchCount = 0;
  ownedCount = 0;
  /** The branch that waits for a result from the level below. */
  branch: Branch | undefined;

  constructor(diagrams: Diagrams, identity: Relation) {
    this.draft = new NodeDraft(diagrams);
    this.task = identity;
    this.relation = identity;
  }

  beginEdge(value: number, child: number, relation: Relation): void {
    this.value = value;
    this.child = child;
    this.relation = relation;
    this.branchCount = 0;
    this.ownedCount = 0;
  }

  /** The next branch of the relation that is enabled for the value of the current edge. Undefined if none is left. */
  nextBranch(): Branch | undefined {
    const { branches, owned } = this.relation;
    while (this.branchCount < branches.length) {
      const branch = branches[this.branchCount++]!;
      const { operator } = branch;
      if (operator === undefined || operator.isForMonitor || operator.apply(this.value) >= 0) {
        return branch;
      }
    }
    const own = this.value < owned.length ? owned[this.value] : undefined;
    return own !== undefined && this.ownedCount < own.length ? own[this.ownedCount++] : undefined;
  }

  /** Adds an edge to the draft, for a branch whose result on the lower levels is `below`. */
  accept({ operator, to }: Branch, below: number): void {
    if (below === none) return;
    const value = operator === undefined ? this.value : operator.apply(this.value);
    this.draft.add(to < 0 ? value : to, below);
  }
}

/**
 * Adds all states that a set can reach, and learns their moves on the way.
 *
 * A node is saturated if no move that stays at its level or below leads out of it. Each new node is saturated at once,
 * from the bottom up. Such nodes tend to be part of the final diagram, while breadth-first layers need many others.
 *
 * Relations grow while results are cached for them. That is safe because only saturated nodes are used, and all their
 * moves are known.
 *
 * Source: Ciardo, Marmorstein & Siminiceanu, "Saturation Unbound", 2003.
 */
export class Saturation {
  /** The moves that {@link leaveOut} has excluded from saturation, as one relation for each level that owns some. */
  leftOut = new Map<number, Relation>();
  readonly #diagrams: Diagrams;
  readonly #relations: Relations;
  readonly #learner: Learner;
  /** For each level, the relation of the moves whose topmost variable is at that level. */
  #roots: readonly Relation[];
  #isLeftOut: (move: SymbolicMove) => boolean = () => false;
  /** How many of the learner's moves have been added to relations. */
  #placedCount = 0;
  /** The cache key for saturating a node to which no move is applied first. */
  #key: number;
  readonly #frames: readonly Frame[];
  /** The level of the deepest frame in use, or -1 if no saturation is running. */
  #level = -1;
  #result = none;

  constructor(diagrams: Diagrams, relations: Relations, learner: Learner) {
    this.#diagrams = diagrams;
    this.#relations = relations;
    this.#learner = learner;
    this.#roots = relations.byLevel();
    this.#key = diagrams.newKeys();
    this.#frames = this.#roots.map(() => new Frame(diagrams, relations.identity));
  }

  /**
   * Excludes some moves from saturation: they are still learned, but not taken. Call this only between saturations, and
   * only to exclude more moves than before.
   */
  leaveOut(isLeftOut: (move: SymbolicMove) => boolean): void {
    this.#isLeftOut = isLeftOut;
    // Results that were cached with the earlier moves are no longer valid, so all relations are rebuilt with new keys.
    this.#relations.forgetChains();
    this.#roots = this.#relations.byLevel();
    this.#key = this.#diagrams.newKeys();
    this.leftOut = new Map();
    this.#placedCount = 0;
    this.#placeMoves();
  }

  /** Begins to saturate a set. */
  start(set: number): void {
    const { identity } = this.#relations;
    this.#result = this.#known(set, identity);
    if (this.#result < 0) this.#descend(set, identity);
  }

  /** Continues the saturation for about this many lookups. Returns the saturated set, or -1 if there is more to do. */
  advance(lookups: number): number {
    const diagrams = this.#diagrams;
    const learner = this.#learner;
    const limit = lookups + diagrams.lookups + learningCost * learner.learnedCount;
    while (this.#level >= 0) {
      if (diagrams.lookups + learningCost * learner.learnedCount >= limit) return -1;
      const frame = this.#frames[this.#level]!;
      let branch = frame.child === none ? undefined : frame.nextBranch();
      while (branch === undefined && this.#nextEdge(frame)) branch = frame.nextBranch();
      if (branch === undefined) this.#ascend(frame);
      else {
        const below = this.#known(frame.child, branch.rest);
        frame.branch = branch;
        if (below >= 0) frame.accept(branch, below);
        else this.#descend(frame.child, branch.rest);
      }
    }
    return this.#result;
  }

  /** The nodes that the running saturation still needs, which must survive the collection of garbage. */
  get nodes(): readonly number[] {
    const frames = this.#frames.slice(0, this.#level + 1);
    return frames.flatMap(({ node, child, draft }) => [node, child, ...draft.children]);
  }

  /** A lower bound on the number of states in the result. */
  get foundMin(): number {
    const sizeOf = ({ draft }: Frame) =>
      draft.children.reduce((sum, child) => sum + this.#diagrams.size(child), 0);
    return Math.max(...this.#frames.map(sizeOf));
  }

  #known(node: number, relation: Relation): number {
    const isIdentity = relation === this.#relations.identity;
    if (isIdentity && this.#diagrams.isSaturated(node)) return node;
    return this.#diagrams.cached(isIdentity ? this.#key : relation.key, node, 0);
  }

  #descend(node: number, relation: Relation): void {
    this.#level += 1;
    const frame = this.#frames[this.#level]!;
    frame.node = node;
    frame.task = relation;
    frame.edgeCount = 0;
    frame.child = none;
  }

  /**
   * Moves a frame on to its next edge, and returns false if none is left. The frame first applies its task to each edge
   * of its node. Then it applies the moves of its level to each edge that has grown.
   */
  #nextEdge(frame: Frame): boolean {
    const { edges } = this.#diagrams;
    const at = this.#diagrams.start(frame.node) + 2 * frame.edgeCount;
    if (at < this.#diagrams.end(frame.node)) {
      frame.edgeCount += 1;
      frame.beginEdge(edges[at]!, edges[at + 1]!, frame.task);
      return true;
    }
    const value = frame.draft.nextGrown();
    if (value < 0) return false;
    frame.beginEdge(value, frame.draft.child(value), this.#roots[this.#level]!);
    this.#learner.learn(this.#level, value, frame.child);
    this.#placeMoves();
    return true;
  }

  #ascend({ node, task, draft }: Frame): void {
    const result = draft.finish();
    this.#diagrams.markSaturated(result);
    this.#diagrams.store(task === this.#relations.identity ? this.#key : task.key, node, 0, result);
    this.#level -= 1;
    if (this.#level < 0) this.#result = result;
    else this.#frames[this.#level]!.accept(this.#frames[this.#level]!.branch!, result);
  }

  #placeMoves(): void {
    const { moves } = this.#learner;
    while (this.#placedCount < moves.length) {
      const move = moves[this.#placedCount++]!;
      if (move.from === move.to && move.operators.length === 0) continue;
      if (!this.#isLeftOut(move)) this.#relations.addByLevel(this.#roots, move);
      else {
        const relation = this.leftOut.get(move.owner.level) ?? this.#relations.of();
        this.leftOut.set(move.owner.level, relation);
        this.#relations.add(relation, 0, move);
      }
    }
  }
}
