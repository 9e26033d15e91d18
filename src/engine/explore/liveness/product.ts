import type { Bytes, Pausable } from '../pausable.ts';
import type { Buchi } from './buchi.ts';
import type { CycleGraph } from './cycle-graph.ts';
import type { FairClasses } from './fairness.ts';
import type { TransitionGraph } from './stored-graph.ts';

/** For each state of a graph, the propositions that are true, as bits. */
export type Labels = Int32Array | Uint8Array;

/** The input of a search for a fair behavior that an automaton accepts. */
export interface LassoQuestion {
  readonly graph: TransitionGraph;
  /** The part of the graph in which fair cycles can lie. */
  readonly cycles: CycleGraph;
  readonly automaton: Buchi;
  readonly labels: Labels;
  readonly fair: FairClasses;
  /**
   * The fairness classes that every cycle must take, whether or not they are enabled. None by
   * default.
   */
  readonly required?: readonly number[];
  /**
   * The fairness classes that count as taken whenever a behavior is in this state, without any
   * transition. None by default.
   */
  readonly servedIn?: (state: number) => readonly number[];
  /** The numbers of the actions that a cycle must not take. None by default. */
  readonly excluded?: Pick<ReadonlySet<number>, 'has'>;
}

/** The search of the product can pause after this many nodes. */
export const pairsPerPart = 16_384;
const int32Max = 2 ** 31 - 1;

/**
 * The product of a state graph and an automaton. A pair consists of a state and the state of the
 * automaton after reading the path to it. Pairs are numbered and found in breadth-first order.
 *
 * Cost: 8 bytes per pair once a pair is searched. There are as many pairs as states of the graph
 * times states of the automaton.
 */
export class Product {
  readonly question: LassoQuestion;
  /** The number of nodes in the product graph. Some may be unreachable. */
  readonly size: number;
  readonly #width: number;
  readonly #moves: AutomatonMoves;
  /** The product nodes that have been reached, in breadth-first order. */
  #order = new Int32Array(0);
  /**
   * For each product node: 0 if it hasn't been reached, 1 if it is initial, or else its parent plus
   * 2.
   */
  #parents = new Int32Array(0);
  #reachedCount = 0;
  /** The number of product nodes that have been expanded. */
  #extendedCount = 0;

  constructor(question: LassoQuestion) {
    const { graph, automaton } = question;
    this.question = question;
    this.#width = automaton.stateCount;
    this.size = graph.stateCount * this.#width;
    this.#moves = new AutomatonMoves(automaton);
  }

  /**
   * The memory for the product and the state graph. Infinity if the product's nodes can't be
   * numbered with 31 bits.
   */
  get bytes(): number {
    return this.size > int32Max - 2 ? Infinity : 8 * this.size + this.question.graph.bytes;
  }

  /** The state of the graph in a product node. */
  stateOf(pair: number): number {
    return (pair / this.#width) | 0;
  }

  /** The state of the automaton in a product node. */
  placeOf(pair: number): number {
    return pair % this.#width;
  }

  isAccepting(pair: number): boolean {
    return this.question.automaton.accepting[this.placeOf(pair)] === true;
  }

  /** The enabled actions in a state. */
  actionsIn(state: number): Int32Array {
    const { graph } = this.question;
    graph.open(state);
    return graph.actions.subarray(graph.offsets[state], graph.ends[state]);
  }

  /**
   * The possible next states of the automaton from a product node. They are the same for all
   * transitions of the graph.
   */
  movesOf(pair: number): readonly number[] {
    return this.#moves.after(this.question.labels[this.stateOf(pair)]!)[this.placeOf(pair)]!;
  }

  /**
   * The product node after the graph takes the transition `edge` and the automaton goes to the
   * state `move`.
   */
  pairAt(edge: number, move: number): number {
    return this.question.graph.targets[edge]! * this.#width + move;
  }

  /**
   * Finds the first product node, in breadth-first order, that satisfies a condition.
   *
   * @returns That node, or -1.
   */
  *reach(isEnough: (pair: number) => boolean): Pausable<number, Bytes> {
    if (this.#reachedCount === 0) {
      yield this.bytes;
      this.#begin();
    }
    for (let at = 0; at < this.#reachedCount; at += 1) {
      if (at % pairsPerPart === 0) yield this.bytes;
      const pair = this.#order[at]!;
      if (isEnough(pair)) return pair;
      if (at === this.#extendedCount) this.#extend(pair);
    }
    return -1;
  }

  /** The nodes on a shortest path to a product node that has been reached. */
  pathTo(pair: number): readonly number[] {
    const path: number[] = [];
    for (let at = pair; at >= 0; at = this.#parents[at]! - 2) path.push(at);
    return path.reverse();
  }

  /** For each step of a path, the number of an action that takes it. */
  actionsAlong(path: readonly number[]): readonly number[] {
    const { graph } = this.question;
    return path.slice(1).map((next, at) => {
      const state = this.stateOf(path[at]!);
      const target = this.stateOf(next);
      graph.open(state);
      let edge = graph.offsets[state]!;
      while (graph.targets[edge] !== target) edge += 1;
      return graph.actions[edge]!;
    });
  }

  #begin(): void {
    const { graph, automaton } = this.question;
    this.#order = new Int32Array(this.size);
    this.#parents = new Int32Array(this.size);
    for (let state = 0; state < graph.initialCount; state += 1) {
      for (const place of automaton.initial) this.#add(state * this.#width + place, -1);
    }
  }

  #extend(pair: number): void {
    this.#extendedCount += 1;
    const moves = this.movesOf(pair);
    if (moves.length === 0) return;
    const { graph } = this.question;
    const state = this.stateOf(pair);
    graph.open(state);
    const { targets } = graph;
    const end = graph.ends[state]!;
    for (let edge = graph.offsets[state]!; edge < end; edge += 1) {
      const target = targets[edge]!;
      if (target < 0) continue;
      for (let at = 0; at < moves.length; at += 1)
        this.#add(target * this.#width + moves[at]!, pair);
    }
  }

  #add(pair: number, parent: number): void {
    if (this.#parents[pair] !== 0) return;
    this.#parents[pair] = parent + 2;
    this.#order[this.#reachedCount] = pair;
    this.#reachedCount += 1;
  }
}

/**
 * Caches the transitions of an automaton for each set of true propositions. Few such sets occur,
 * even with many states.
 */
export class AutomatonMoves {
  readonly #edges: Buchi['edges'];
  readonly #moves: (readonly (readonly number[])[])[] = [];

  constructor({ edges }: Buchi) {
    this.#edges = edges;
  }

  /**
   * For each state of the automaton, the possible next states after it has read these propositions.
   */
  after(label: number): readonly (readonly number[])[] {
    return (this.#moves[label] ??= this.#edges.map((edges) => targetsAfter(edges, label)));
  }
}

/** The targets of the edges that can read a label. */
function targetsAfter(edges: Buchi['edges'][number], label: number): readonly number[] {
  const open = edges.filter(
    ({ requires, forbids }) => (label & requires) === requires && (label & forbids) === 0,
  );
  return [...new Set(open.map(({ to }) => to))];
}
