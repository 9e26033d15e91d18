import { besides, type Bytes, type Pausable } from '../pausable.ts';
import { reachableFrom, type Buchi } from './buchi.ts';
import { FairnessJudge } from './fairness.ts';
import { AutomatonMoves, pairsPerPart, type LassoQuestion } from './product.ts';
import { strongComponents, type Edges } from './strong-components.ts';

/**
 * Finds the strongly connected components with a fair accepting cycle, whether or not a behavior
 * reaches them.
 *
 * If a component enables a strongly fair class of actions but never takes it, a fair cycle must
 * avoid the states that enable the class. These states are removed, and the rest is searched again.
 *
 * Cost: 24 bytes per pair of a state on cycles and a state of the automaton on cycles, and 8 bytes
 * per transition between them. One visit of each transition, and another one each time that states
 * are removed, which happens at most once per class with strong fairness. Source: Emerson & Lei,
 * "Modalities for model checking", Sci. Comput. Program. 8(3), 1987, §4.
 *
 * @returns The pairs of each component, numbered as in `Product`.
 */
export function* fairComponents(
  question: LassoQuestion,
): Pausable<readonly (readonly number[])[], Bytes> {
  const { fair, required = [], servedIn } = question;
  const pairs = yield* pairGraph(question);
  const { offsets, actions } = pairs;
  const judge = new FairnessJudge(fair, required);
  const isPostponed = (action: number) => fair.of(action).some((one) => judge.isPostponed(one));
  const postpones = (pair: number) => {
    const end = offsets[pair + 1]!;
    let edge = offsets[pair]!;
    while (edge < end && !isPostponed(actions[edge]!)) edge += 1;
    return edge < end;
  };
  const found: (readonly number[])[] = [];
  let left: Uint8Array | undefined;
  do {
    const components = yield* besides(pairs.bytes, strongComponents(pairs));
    left = undefined;
    let tried = 0;
    for (const component of cyclesIn(pairs, components)) {
      tried += component.length;
      if (tried >= pairsPerPart) yield pairs.bytes + components.byteLength;
      tried %= pairsPerPart;
      if (!component.some(pairs.isAccepting)) continue;
      addAll(judge, pairs, component, components);
      if (servedIn) for (const pair of component) judge.serve(servedIn(pairs.stateOf(pair)));
      if (judge.postponed().length === 0) {
        found.push(component.map(pairs.numberOf));
      } else if (!required.some((one) => judge.isPostponed(one))) {
        for (const pair of component.filter((one) => !postpones(one))) {
          left ??= new Uint8Array(components.length);
          left[pair] = 1;
        }
      }
    }
    if (left !== undefined) removeOthers(pairs, left);
  } while (left !== undefined);
  return found;
}

/** Resets a `FairnessJudge`, and adds all states and steps of a component to it. */
function addAll(
  judge: FairnessJudge,
  { offsets, targets, actions }: PairGraph,
  component: readonly number[],
  components: Int32Array,
): void {
  judge.clear();
  const own = components[component[0]!];
  for (const pair of component) {
    const end = offsets[pair + 1]!;
    judge.addState(actions, offsets[pair], end);
    for (let edge = offsets[pair]!; edge < end; edge += 1) {
      const target = targets[edge]!;
      if (target >= 0 && components[target] === own) judge.addStep(actions[edge]!);
    }
  }
}

/** Removes every transition whose source or target isn't marked in `isLeft`. */
function removeOthers({ offsets, targets }: PairGraph, isLeft: Uint8Array): void {
  for (const [pair, mark] of isLeft.entries()) {
    for (let edge = offsets[pair]!; edge < offsets[pair + 1]!; edge += 1) {
      if (mark === 0 || isLeft[targets[edge]!] !== 1) targets[edge] = -1;
    }
  }
}

/**
 * Yields the nodes of each strongly connected component that has a cycle. There can be millions of
 * small components, so the same array is reused for each.
 */
function* cyclesIn(
  { offsets, targets }: Edges,
  components: Int32Array,
): Generator<readonly number[], void> {
  const ends = new Int32Array(components.length + 1);
  for (let node = 0; node < components.length; node += 1) ends[components[node]! + 1]! += 1;
  for (let at = 0; at < components.length; at += 1) ends[at + 1]! += ends[at]!;
  const sorted = new Int32Array(components.length);
  for (let node = 0; node < components.length; node += 1) {
    sorted[ends[components[node]!]!++] = node;
  }
  const component: number[] = [];
  for (let at = 0; at < sorted.length;) {
    const first = sorted[at]!;
    component.length = 0;
    for (const end = ends[components[first]!]!; at < end; at += 1) component.push(sorted[at]!);
    const hasLoop = () => targets.subarray(offsets[first], offsets[first + 1]).includes(first);
    if (component.length > 1 || hasLoop()) yield component;
  }
}

/**
 * The part of the product of state graph and automaton that a fair accepting cycle can pass
 * through. Its nodes are called pairs. A transition that is on no cycle has the target -1.
 */
interface PairGraph extends Edges {
  readonly actions: Int32Array;
  readonly bytes: number;
  readonly isAccepting: (pair: number) => boolean;
  /** The index in the whole state graph of a product node's state. */
  readonly stateOf: (pair: number) => number;
  /** The number that `Product` uses for a node of this graph. */
  readonly numberOf: (pair: number) => number;
}

function* pairGraph({ automaton, cycles, labels }: LassoQuestion): Pausable<PairGraph, Bytes> {
  const { places, after } = acceptingCycles(automaton);
  const moves: (readonly number[])[] = [];
  const width = places.length;
  const count = width * cycles.states.length;
  yield 4 * count;
  const offsets = new Int32Array(count + 1);
  for (let at = 0; at < cycles.states.length; at += 1) {
    const degree = cycles.offsets[at + 1]! - cycles.offsets[at]!;
    const next = after(labels[cycles.states[at]!]!);
    for (let place = 0; place < width; place += 1) {
      const pair = at * width + place;
      offsets[pair + 1] = offsets[pair]! + degree * next[place]!.length;
    }
  }
  const bytes = 4 * count + 8 * offsets[count]!;
  yield bytes;
  const targets = new Int32Array(offsets[count]!);
  const actions = new Int32Array(offsets[count]!);
  let end = 0;
  for (let at = 0; at < cycles.states.length; at += 1) {
    if ((at + 1) % pairsPerPart === 0) yield bytes;
    const label = labels[cycles.states[at]!]!;
    for (const move of (moves[label] ??= after(label).flat())) {
      for (let edge = cycles.offsets[at]!; edge < cycles.offsets[at + 1]!; edge += 1) {
        const target = cycles.targets[edge]!;
        targets[end] = target < 0 ? -1 : target * width + move;
        actions[end] = cycles.actions[edge]!;
        end += 1;
      }
    }
  }
  return {
    offsets,
    targets,
    actions,
    bytes,
    isAccepting: (pair) => automaton.accepting[places[pair % width]!] === true,
    stateOf: (pair) => cycles.states[Math.floor(pair / width)]!,
    numberOf: (pair) =>
      cycles.states[Math.floor(pair / width)]! * automaton.stateCount + places[pair % width]!,
  };
}

/**
 * The states of an automaton that are on a cycle with an accepting one. Accepting runs finally stay
 * in them.
 */
export function acceptingCycles(automaton: Buchi) {
  const { edges, accepting } = automaton;
  // Quadratic in the number of states, which is small.
  const reached = edges.map((_, place) => reachableFrom(automaton, place));
  const places = [...edges.keys()].filter((place) =>
    [...reached[place]!].some((to) => accepting[to] === true && reached[to]!.has(place)),
  );
  const moves = new AutomatonMoves(automaton);
  const known: (readonly (readonly number[])[])[] = [];
  return {
    places,
    /**
     * For each automaton state in `places`, the indices in `places` of its successors after reading
     * a label.
     */
    after: (label: number) =>
      (known[label] ??= places.map((place) =>
        moves
          .after(label)
          [place]!.map((to) => places.indexOf(to))
          .filter((to) => to >= 0),
      )),
  };
}
