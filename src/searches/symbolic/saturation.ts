import { none, type Diagrams } from './diagrams.ts';
import { NodeDraft } from './node-draft.ts';
import type { Learner } from './move-learner.ts';
import type { SymbolicMove } from './move.ts';
import type { Branch, Relation, Relations } from './relation.ts';

/**
 * Computing the steps for one new value of a diagram variable takes about as long as this many
 * lookups in the cache of the diagrams.
 */
const learningCost = 500;

/**
 * One stack frame of the saturation algorithm, which recurses once for each diagram variable. An
 * explicit stack replaces the call stack, so that the saturation can pause.
 */
class Frame {
  readonly draft: NodeDraft;
  /**
   * The input of this stack frame: the diagram node to which it applies the transition relation
   * `task`, before it adds all states that the result can reach.
   */
  node = none;
  task: Relation;
  /**
   * How many edges of the input diagram node `node` this stack frame has started to process. Once
   * all are done, it processes each edge of the result `draft` whose child set has grown.
   */
  edgeCount = 0;
  /**
   * The variable's value on the diagram edge that is being processed. The next fields hold the
   * edge's child, the transition relation that is applied to it, and how many alternatives of that
   * relation have been started.
   */
  value = 0;
  child = none;
  relation: Relation;
  branchCount = 0;
  ownedCount = 0;
  /**
   * The alternative of the transition relation whose result for the lower variables is being
   * computed by the next stack frame.
   */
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

  /**
   * The next alternative of the transition relation that is enabled for the value on the current
   * diagram edge. Undefined if none is left.
   */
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

  /**
   * Completes one alternative of the transition relation: adds an edge from the variable's new
   * value to `below`, the result for the lower variables, to the node that is being built.
   */
  accept({ operator, to }: Branch, below: number): void {
    if (below === none) return;
    const value = operator === undefined ? this.value : operator.apply(this.value);
    this.draft.add(to < 0 ? value : to, below);
  }
}

/**
 * The saturation algorithm: adds all states that a set can reach, and discovers their moves
 * (transition rules) on the way.
 *
 * A diagram node is *saturated* if its set is closed under all moves that involve only its variable
 * and those below. Each new node is saturated at once, from the bottom up. Such nodes tend to be
 * part of the final diagram, while breadth-first layers need many others.
 *
 * Relations grow while results are cached for them. That is safe because only saturated nodes are
 * used, and all their moves are known.
 *
 * Source: Ciardo, Marmorstein & Siminiceanu, "Saturation Unbound", 2003.
 */
export class Saturation {
  /**
   * The moves (transition rules) that {@link leaveOut} has excluded from saturation. They form one
   * transition relation for each `owner` variable, by that variable's position in the diagram.
   */
  leftOut = new Map<number, Relation>();
  readonly #diagrams: Diagrams;
  readonly #relations: Relations;
  readonly #learner: Learner;
  /**
   * For each diagram variable, the transition relation of the moves that involve this variable and
   * none above it.
   */
  #roots: readonly Relation[];
  #isLeftOut: (move: SymbolicMove) => boolean = () => false;
  /** How many entries of `Learner.moves` have been added to the transition relations. */
  #placedCount = 0;
  /**
   * The cache key for saturating a diagram node as it is, without first applying a transition
   * relation to it.
   */
  #key: number;
  readonly #frames: readonly Frame[];
  /**
   * The level of the decision diagram that is being processed, which is also the top of the stack
   * `#frames`. -1 if no saturation is running.
   */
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
   * Excludes some moves (transition rules) from saturation, such as those that may leave the
   * constraint. They are still discovered, but not taken. Call this only between saturations, and
   * only to exclude more moves than before.
   */
  leaveOut(isLeftOut: (move: SymbolicMove) => boolean): void {
    this.#isLeftOut = isLeftOut;
    // Results that were cached before more steps were excluded are no longer valid, so rebuild all
    // transition relations with new cache keys.
    this.#relations.forgetChains();
    this.#roots = this.#relations.byLevel();
    this.#key = this.#diagrams.newKeys();
    this.leftOut = new Map();
    this.#placedCount = 0;
    this.#placeMoves();
  }

  /** Begins to add all states that a set can reach. Call {@link advance} to do the work. */
  start(set: number): void {
    const { identity } = this.#relations;
    this.#result = this.#known(set, identity);
    if (this.#result < 0) this.#descend(set, identity);
  }

  /**
   * Continues the saturation for about this many cache lookups. Returns the set of all states that
   * were reached, or -1 if there is more to do.
   */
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

  /**
   * The nodes that the running saturation still needs, which must survive the collection of
   * garbage.
   */
  get nodes(): readonly number[] {
    const frames = this.#frames.slice(0, this.#level + 1);
    return frames.flatMap(({ node, child, draft }) => [node, child, ...draft.children]);
  }

  /**
   * A lower bound on the number of reachable states, from the parts of the diagram that have been
   * built so far.
   */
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
   * Advances a stack frame to its next diagram edge, and returns false if none is left. The frame
   * first applies the transition relation `task` to each edge of its input node. Then it applies
   * the steps that begin at its own variable to each edge of the result whose child set has grown.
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
