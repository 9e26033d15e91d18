import type { Explored } from '../explored.ts';
import { besides, type Bytes, type Pausable } from '../pausable.ts';
import type { Prefix } from './find-lasso.ts';
import { AutomatonMoves, Product, type LassoQuestion } from './product.ts';
import { grown, StepReader, type TransitionGraph } from './stored-graph.ts';

/** Behaviors that leave the bounds of a search while they wait for a goal. */
export interface CutOffWaits {
  /**
   * A shortest path to a *trap*: a waiting state from which no path within the bounds reaches the
   * goal. Undefined if there is no such state.
   */
  readonly trap: Prefix | undefined;
  /** The fewest steps from the end of the `trap` path to a state outside the bounds. */
  readonly stepsToBounds: number | undefined;
}

/**
 * Finds out whether the bounds cut off behaviors that wait for a goal. A behavior waits while the
 * automaton is in an accepting state, and it reaches its goal when the automaton can't stay there.
 *
 * @returns Undefined if no waiting behavior leaves the bounds.
 *
 * Cost: for each accepting state of the automaton, one expansion of the states that lack the goal,
 * and 6 bytes per state. If one of them leaves the bounds, also a search of the `Product` up to the
 * first such state and the first trap.
 */
export function* findCutOffWaits(
  found: Explored,
  question: LassoQuestion,
): Pausable<CutOffWaits | undefined, Bytes> {
  const { graph } = question;
  const { marks, bytes } = yield* markWaits(found, question);
  const product = new Product(question);
  function* firstPair(isWanted: (mark: number) => boolean): Pausable<number, Bytes> {
    if (!marks.some((ofPlace) => ofPlace?.some(isWanted))) return -1;
    const isWantedIn = (state: number, place: number) =>
      marks[place] !== undefined && isWanted(marks[place][state]!);
    return yield* besides(
      bytes,
      product.reach((pair) =>
        product.movesOf(pair).some((place) => isWantedIn(product.stateOf(pair), place)),
      ),
    );
  }
  if ((yield* firstPair((mark) => (mark & leavesBounds) !== 0)) < 0) return undefined;
  const end = yield* firstPair((mark) => (mark & reachesGoal) === 0);
  if (end < 0) return { trap: undefined, stepsToBounds: undefined };
  const path = product.pathTo(end);
  const states = path.map((pair) => product.stateOf(pair));
  const trap = { states, actions: product.actionsAlong(path) };
  const held = bytes + 8 * product.size;
  return { trap, stepsToBounds: yield* besides(held, stepsToBounds(graph, states.at(-1)!)) };
}

/** The maximum number of paths that {@link sampleTraps} returns. */
const trapsMax = 64;

/**
 * The paths to some waiting states that can't reach the goal within the bounds. The sample is
 * densest among the first states, because these are furthest from the bounds.
 *
 * @returns Undefined if no behavior waits.
 *
 * Cost: that of {@link findCutOffWaits}, with a search of the whole `Product`.
 */
export function* sampleTraps(
  found: Explored,
  question: LassoQuestion,
): Pausable<readonly Prefix[] | undefined, Bytes> {
  const { marks, bytes } = yield* markWaits(found, question);
  const product = new Product(question);
  const traps: number[] = [];
  let isAnyWaiting = false;
  const note = (pair: number) => {
    for (const place of product.movesOf(pair)) {
      const mark = marks[place]?.[product.stateOf(pair)];
      isAnyWaiting ||= mark !== undefined;
      if (mark !== undefined && (mark & reachesGoal) === 0) traps.push(pair);
    }
    return false;
  };
  yield* besides(bytes, product.reach(note));
  if (!isAnyWaiting) return undefined;
  const sorted = Int32Array.from(traps).sort();
  const count = Math.min(trapsMax, sorted.length);
  return Array.from({ length: count }, (_, at) => {
    const path = product.pathTo(
      sorted[at + Math.floor((sorted.length - count) * (at / count) ** 3)]!,
    );
    return {
      states: path.map((pair) => product.stateOf(pair)),
      actions: product.actionsAlong(path),
    };
  });
}

/**
 * For each accepting state of the automaton, marks which states of the graph may wait, reach the
 * goal or leave the bounds.
 */
function* markWaits(found: Explored, question: LassoQuestion) {
  const { automaton, labels, graph } = question;
  const moves = new AutomatonMoves(automaton);
  const marks: (Uint8Array | undefined)[] = [];
  let bytes = 0;
  for (const [place, isAccepting] of automaton.accepting.entries()) {
    if (!isAccepting) continue;
    const known: number[] = [];
    const markOf = (label: number) => {
      const after = moves.after(label);
      const mayEnter = after.some((next) => next.includes(place));
      return (mayEnter ? mayWait : 0) | (after[place]!.includes(place) ? 0 : reachesGoal);
    };
    const first = (state: number) => (known[labels[state]!] ??= markOf(labels[state]!));
    marks[place] = yield* besides(bytes + graph.bytes, markStates(found, first));
    bytes += graph.stateCount;
  }
  return { marks, bytes };
}

/**
 * For each state, 1 if a path within the bounds leads from it to a goal, and otherwise 0.
 *
 * Cost: one expansion of the states that lack the goal, and 5 bytes per state.
 */
export function* statesLeadingTo(
  found: Explored,
  isGoal: (state: number) => boolean,
): Pausable<Uint8Array, Bytes> {
  const marks = yield* markStates(found, (state) => (isGoal(state) ? reachesGoal : mayWait));
  return marks.map((mark) => Number((mark & reachesGoal) !== 0));
}

/** The bits of a state's mark. */
const mayWait = 1;
const reachesGoal = 2;
const leavesBounds = 4;

const statesPerPart = 512;

/**
 * Marks the states from which a path leads to the goal, and those in which a waiting behavior can
 * leave the bounds.
 *
 * Most steps lead to states with higher indices, so the states are visited in reverse order. Only a
 * state without a marked successor has to be remembered as a predecessor.
 *
 * @param first - The initial mark of a state, before its steps are considered.
 */
function* markStates(
  found: Explored,
  first: (state: number) => number,
): Pausable<Uint8Array, Bytes> {
  const { count } = found.store;
  yield 5 * count;
  const marks = new Uint8Array(count);
  for (let state = 0; state < count; state += 1) {
    const mark = first(state);
    const isCut = state >= found.expandedCount && (mark & mayWait) !== 0;
    marks[state] = isCut ? mark | leavesBounds : mark;
  }
  const predecessors = new Predecessors(marks);
  const reader = new StepReader(found);
  const isWanted = (state: number) => (marks[state]! & mayWait) !== 0;
  for (let end = found.expandedCount; end > 0; end -= statesPerPart) {
    reader.read(Math.max(0, end - statesPerPart), isWanted, end);
    for (let at = reader.count - 1; at >= 0; at -= 1) predecessors.addState(reader, at);
    yield 5 * count + predecessors.bytes;
  }
  return marks;
}

/**
 * Passes the mark `reachesGoal` from states to their predecessors, which it keeps in linked lists.
 */
class Predecessors {
  readonly #marks: Uint8Array;
  /** For each state, the index of its first link, or 0. */
  readonly #heads: Int32Array;
  /** Each link is a predecessor, and the index of the next link. */
  #links = new Int32Array(16);
  #end = 2;

  constructor(marks: Uint8Array) {
    this.#marks = marks;
    this.#heads = new Int32Array(marks.length);
  }

  /** The memory for the links, including their next growth. */
  get bytes(): number {
    return 2.5 * this.#links.byteLength;
  }

  /** Adds the state at position `at` of a `StepReader`'s batch, with its steps. */
  addState({ members, ends, targets }: StepReader, at: number): void {
    const marks = this.#marks;
    const state = members[at]!;
    const first = ends[at - 1] ?? 0;
    const end = ends[at]!;
    let mark = 0;
    for (let step = first; step < end; step += 1) {
      const target = targets[step]!;
      mark |= target < 0 ? leavesBounds : marks[target]! & reachesGoal;
    }
    marks[state]! |= mark;
    if ((marks[state]! & reachesGoal) !== 0) this.#passOn(state);
    else for (let step = first; step < end; step += 1) this.#link(state, targets[step]!);
  }

  #link(state: number, target: number): void {
    if (target < 0) return;
    if (this.#end + 2 > this.#links.length) this.#links = grown(this.#links);
    this.#links[this.#end] = state;
    this.#links[this.#end + 1] = this.#heads[target]!;
    this.#heads[target] = this.#end;
    this.#end += 2;
  }

  #passOn(from: number): void {
    if (this.#heads[from] === 0) return;
    const open = [from];
    for (let state = open.pop(); state !== undefined; state = open.pop()) {
      for (let link = this.#heads[state]!; link !== 0; link = this.#links[link + 1]!) {
        const before = this.#links[link]!;
        if ((this.#marks[before]! & reachesGoal) !== 0) continue;
        this.#marks[before]! |= reachesGoal;
        open.push(before);
      }
    }
  }
}

/**
 * The length of a shortest path from a state to a state outside the bounds. Undefined if there is
 * none.
 */
function* stepsToBounds(
  graph: TransitionGraph,
  start: number,
): Pausable<number | undefined, Bytes> {
  const isSeen = new Uint8Array(graph.stateCount);
  isSeen[start] = 1;
  for (let level = [start], steps = 1; level.length > 0; steps += 1) {
    const next: number[] = [];
    for (const [at, state] of level.entries()) {
      if (at % statesPerPart === 0) yield graph.bytes + graph.stateCount;
      if (state >= graph.expandedCount) return steps;
      graph.open(state);
      for (const target of graph.targets.subarray(graph.offsets[state], graph.ends[state])) {
        if (target < 0) return steps;
        if (isSeen[target] === 0) next.push(target);
        isSeen[target] = 1;
      }
    }
    level = next;
  }
  return undefined;
}
