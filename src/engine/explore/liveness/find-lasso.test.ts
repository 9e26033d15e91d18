import { describe, expect, it } from 'vitest';
import { negatedForms } from '../../verdict/property-kinds.ts';
import { finish } from '../pausable.ts';
import {
  acceptsLasso,
  acceptsNone,
  findLasso as lassoWork,
  rolledUp,
  withoutLoops,
} from './find-lasso.ts';
import type { LassoQuestion } from './product.ts';
import type { FairClasses } from './fairness.ts';
import { listedGraph } from './stored-graph.ts';

type Edge = readonly [from: number, action: number, to: number];

/** A graph that starts in state 0, with its edges in the order of their sources. */
function graphOf(
  stateCount: number,
  edges: readonly Edge[],
  expandedCount = stateCount,
): Pick<LassoQuestion, 'graph' | 'cycles'> {
  const offsets = Int32Array.from({ length: stateCount + 1 }, (_, state) => {
    return edges.filter(([from]) => from < state).length;
  });
  const targets = Int32Array.from(edges, ([, , to]) => to);
  const actions = Int32Array.from(edges, ([, action]) => action);
  const transitions = { offsets, targets, actions };
  return {
    graph: listedGraph(transitions, { expandedCount, initialCount: 1 }),
    cycles: { ...transitions, states: Int32Array.from({ length: stateCount }, (_, at) => at) },
  };
}

const nothingTrue = (count: number) => new Int32Array(count);
const findLasso = (question: LassoQuestion) => finish(lassoWork(question));

/** Action 0 belongs to no class, action 1 to the first, and action 2 to the second. */
function fairness({
  weak = [],
  strong = [],
}: {
  readonly weak?: readonly number[];
  readonly strong?: readonly number[];
}): FairClasses {
  const of = (action: number) => [...weak, ...strong].filter((one) => one === action - 1);
  return { of, served: of, isStrong: [first, second].map((one) => strong.includes(one)) };
}

const first = 0;
const second = 1;

describe('findLasso', () => {
  it('returns immediately if nothing is fair', () => {
    const graph = graphOf(1, [[0, 1, 0]]);
    const fair = fairness({});
    const question = { ...graph, automaton: negatedForms.eventually, labels: nothingTrue(1), fair };
    expect(findLasso(question)).toEqual({ states: [0], actions: [], cycleStart: 0 });
  });

  it('pauses often, so that Ctrl-C ends a long check at once', () => {
    const count = 2 ** 17;
    const states = Int32Array.from({ length: count }, (_, state) => state);
    const offsets = Int32Array.from({ length: count + 1 }, (_, state) => state);
    // Cycles of two states, of which none takes the fair action.
    const targets = states.map((state) => state ^ 1);
    const transitions = { offsets, targets, actions: new Int32Array(count).fill(1) };
    const question = {
      graph: listedGraph(transitions, { expandedCount: count, initialCount: 1 }),
      cycles: { ...transitions, states },
      automaton: negatedForms.eventually,
      labels: nothingTrue(count),
      fair: { of: () => [first], served: () => [], isStrong: [false] },
    };
    const work = lassoWork(question);
    let pauses = 0;
    for (let part = work.next(); ; part = work.next(), pauses += 1) {
      if (part.done !== true) continue;
      expect(part.value).toBeUndefined();
      break;
    }
    // For each 16 384 states, one to list them and one to judge them; and five to begin.
    expect(pauses).toBe(21);
  });

  it('finds a shortest cycle for strong fairness', () => {
    // The second fair action is enabled only in 1, which the cycle can avoid.
    const graph = graphOf(2, [
      [0, 0, 1],
      [0, 1, 0],
      [1, 2, 0],
    ]);
    const fair = fairness({ strong: [first, second] });
    const question = { ...graph, automaton: negatedForms.eventually, labels: nothingTrue(2), fair };
    expect(findLasso(question)).toEqual({
      states: [0, 0],
      actions: [1],
      cycleStart: 0,
    });
    // If the first action leads to 1, both must be taken.
    const both = graphOf(2, [
      [0, 1, 1],
      [1, 2, 0],
    ]);
    expect(findLasso({ ...question, ...both })).toEqual({
      states: [0, 1, 0],
      actions: [1, 2],
      cycleStart: 0,
    });
  });

  // Action 0 alternates between 0 and 1. In 1, the fair action 1 leads to 2, where p is true.
  const away: readonly Edge[] = [
    [0, 0, 1],
    [1, 0, 0],
    [1, 1, 2],
    [2, 0, 2],
  ];
  const question = { automaton: negatedForms.eventually, labels: Int32Array.of(0, 0, 1) };

  it("may ignore a weakly fair action that isn't continuously enabled", () => {
    const fair = fairness({ weak: [first] });
    const lasso = findLasso({ ...question, ...graphOf(3, away), fair });
    expect(lasso).toEqual({ states: [0], actions: [], cycleStart: 0 });
  });

  it('takes a strongly fair action unless it is never enabled in the cycle', () => {
    const fair = fairness({ weak: [second], strong: [first] });
    expect(findLasso({ ...question, ...graphOf(3, [[0, 2, 1], ...away.slice(1)]), fair })).toBe(
      undefined,
    );
    // With a loop at 0, part of the component {0, 1} doesn't enable the action.
    const loop: readonly Edge[] = [[0, 2, 0], [0, 2, 1], ...away.slice(1)];
    expect(findLasso({ ...question, ...graphOf(3, loop), fair })).toEqual({
      states: [0, 0],
      actions: [2],
      cycleStart: 0,
    });
  });

  it('ignores unexpanded states and transitions out of bounds', () => {
    const graph = graphOf(2, [[0, 1, 1]], 1);
    const fair = fairness({ weak: [first] });
    const labels = nothingTrue(2);
    expect(findLasso({ ...graph, automaton: negatedForms.eventually, labels, fair })).toBe(
      undefined,
    );
    const outside = graphOf(2, [[0, 1, -1]], 1);
    expect(findLasso({ ...outside, automaton: negatedForms.eventually, labels, fair })).toBe(
      undefined,
    );
  });
});

describe('withoutLoops', () => {
  // The fair action 1 leads from 0 to 1, and action 0 leads back.
  const graph = graphOf(2, [
    [0, 1, 1],
    [1, 0, 0],
  ]);
  const question = { ...graph, automaton: negatedForms.eventually, labels: nothingTrue(2) };
  const twice = { states: [0, 1, 0, 1, 0], actions: [1, 0, 1, 0], cycleStart: 0 };

  it('removes repetitions from a cycle, but keeps what fairness needs', () => {
    const fair = fairness({ strong: [first] });
    const once = { states: [0, 1, 0], actions: [1, 0], cycleStart: 0 };
    expect(withoutLoops({ ...question, fair }, twice)).toEqual(once);
  });

  it('leaves nothing if the behavior may stop', () => {
    const stops = { states: [0], actions: [], cycleStart: 0 };
    expect(withoutLoops({ ...question, fair: fairness({}) }, twice)).toEqual(stops);
  });
});

describe('The automata of negated formulas', () => {
  // By the bits of p (1) and q (2). The cycle starts at the second-to-last index.
  const p = 1;
  const q = 2;
  it.each([
    ['eventually', [0, 0, 0], true],
    ['eventually', [0, p, 0], false],
    ['leadsTo', [p, 0, 0], true],
    ['leadsTo', [p, q, 0], false],
    ['leadsTo', [p | q, 0, 0], false],
    ['alwaysEventually', [p, 0, 0], true],
    ['alwaysEventually', [0, 0, p], false],
    ['eventuallyAlways', [0, p, p], false],
    ['eventuallyAlways', [p, 0, p], true],
  ] as const)('%s reads %j: %s', (form, labels, accepts) => {
    expect(acceptsLasso(negatedForms[form], labels, 1)).toBe(accepts);
  });
});

/** Compacts a lasso written as `states|cycle`, with an action between consecutive states. */
function roll(stem: string, cycle: string, actions: string): string {
  const states = [...stem, ...cycle];
  const lasso = { states, actions: [...actions], cycleStart: stem.length };
  const rolled = rolledUp(lasso, (left, right) => left === right);
  const [before, after] = [0, rolled.cycleStart].map((from, at) =>
    rolled.states.slice(from, at === 0 ? rolled.cycleStart : undefined).join(''),
  );
  return `${before}|${after} ${rolled.actions.join('')}`;
}

describe('A compacted lasso', () => {
  it('starts its cycle at the first state that belongs to it', () => {
    // b and c alternate from the second state on: x leads to c, y to b.
    expect(roll('abc', 'bcb', 'uxyxy')).toBe('a|bcb uxy');
    expect(roll('ab', 'cbc', 'uxyx')).toBe('a|bcb uxy');
  });

  it("keeps the cycle's actions if the stem took different ones", () => {
    expect(roll('ab', 'cbc', 'uzyx')).toBe('a|bcb uxy');
  });

  it('is unchanged if the stem differs or nothing repeats', () => {
    expect(roll('ab', 'cdc', 'uvxy')).toBe('ab|cdc uvxy');
    expect(roll('aa', 'a', 'uv')).toBe('aa|a uv');
    expect(roll('', 'aa', 'x')).toBe('|aa x');
  });

  it('can lose its stem', () => {
    expect(roll('aaa', 'aa', 'uvwx')).toBe('|aa x');
  });
});

const none = 0;
const p = 1;
const q = 2;
const both = 3;

describe('An automaton that reads the true propositions of each state', () => {
  it.each([
    { form: 'leadsTo', labels: [none, q], empty: true, why: 'the premise is never true' },
    { form: 'leadsTo', labels: [none, both], empty: true, why: 'what is promised is true at once' },
    { form: 'leadsTo', labels: [p, both], empty: false, why: 'the premise is true alone' },
    { form: 'leadsTo', labels: [p, none], empty: false, why: 'nothing follows' },
    { form: 'eventually', labels: [p], empty: true, why: 'it is true everywhere' },
    { form: 'eventually', labels: [p, none], empty: false, why: 'it is not true somewhere' },
    { form: 'alwaysEventually', labels: [p], empty: true, why: 'it is never false' },
    { form: 'eventuallyAlways', labels: [none, p], empty: false, why: 'it may change forever' },
  ] as const)('accepts nothing ($empty) of $form where $why', ({ form, labels, empty }) => {
    expect(acceptsNone(negatedForms[form], Int32Array.from(labels))).toBe(empty);
  });

  it('rejects a run that visits an accepting state only once', () => {
    const once = {
      stateCount: 2,
      initial: [0],
      accepting: [true, false],
      edges: [[{ to: 1, requires: 0, forbids: 0 }], [{ to: 1, requires: 0, forbids: 0 }]],
    };
    expect(acceptsNone(once, Int32Array.from([none]))).toBe(true);
  });
});
