import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { BreadthFirst, type Limits } from './breadth-first.ts';
import type { Check, Finding } from './checks.ts';
import { KernelMemory } from './kernel/memory.ts';
import { RecentStates } from './recent-states.ts';
import { numberAt, NumberSystem } from './number-system.fixture.ts';
import type { StoreShape } from './state-store.ts';
import { Successors, type ActionRole } from './transition-system.ts';

const noLimits: Limits = { statesMax: Infinity, depthMax: Infinity, bytesMax: Infinity };
const tiny: StoreShape = { stateBits: 1, tableBits: 5 };

interface Asked {
  readonly starts: readonly number[];
  readonly next: (state: number) => readonly number[];
  readonly grows?: boolean;
  readonly roleOf?: (to: number) => ActionRole;
  readonly checks?: readonly NumberCheck[];
  readonly inside?: (state: number) => boolean;
  readonly stops?: boolean;
  readonly limits?: Partial<Limits>;
  readonly shape?: StoreShape;
}

type NumberCheck =
  | { readonly kind: 'state' | 'deadlock'; readonly finds: (state: number) => boolean }
  | { readonly kind: 'step'; readonly finds: (before: number, after: number) => boolean };

/** Creates a search over numbers. */
function searchFor(asked: Asked): BreadthFirst {
  const { starts, next, grows = false, checks = [], inside, stops = false, roleOf } = asked;
  const system = new NumberSystem({ starts, next, grows, ...(roleOf && { roleOf }) });
  const at = (words: Int32Array, offset: number) => numberAt(system.layout, words, offset);
  return new BreadthFirst({
    system,
    limits: { ...noLimits, ...asked.limits },
    checks: checks.map((check): Check => {
      if (check.kind !== 'step') {
        return { kind: check.kind, finds: (words, offset) => check.finds(at(words, offset)) };
      }
      return {
        kind: 'step',
        finds: (before, beforeOffset, after, afterOffset) =>
          check.finds(at(before, beforeOffset), at(after, afterOffset)),
      };
    }),
    constraint: inside && ((words, offset) => inside(at(words, offset))),
    stopAfter: () => stops,
    ...(asked.shape && { shape: asked.shape }),
  });
}

function run(asked: Asked): BreadthFirst {
  const search = searchFor(asked);
  while (search.advance(1_000));
  return search;
}

/** The states on the path to a finding. */
function wayTo({ store }: BreadthFirst, { from, slots }: Finding): number[] {
  const way = slots === undefined ? [] : [slots[0] as number];
  for (let index = from; index >= 0; index = store.parentOf(index)) {
    way.unshift(numberAt(store.layout, store.segmentOf(index), store.offsetOf(index)));
  }
  return way;
}

function ways(search: BreadthFirst): (readonly [number, number[]])[] {
  return search.findings.map((finding) => [finding.check, wayTo(search, finding)] as const);
}

/** The states, paths and all counters except memory. */
function outcome(search: BreadthFirst) {
  const { bytes, ...progress } = search.progress();
  const { constrained, depthCut, stuck, ending } = search;
  return { ...progress, constrained, depthCut, stuck, ending, ways: ways(search) };
}

/** Jugs of 3 and 5 liters, as 6 big + small: Lamport's TLA+ example DieHard. */
const jugs = {
  starts: [0],
  next: (state: number): readonly number[] => {
    const big = Math.floor(state / 6);
    const small = state % 6;
    const toBig = Math.min(small, 5 - big);
    const toSmall = Math.min(big, 3 - small);
    return [
      [big, 3],
      [5, small],
      [big, 0],
      [0, small],
      [big + toBig, small - toBig],
      [big - toSmall, small + toSmall],
    ].map(([newBig = 0, newSmall = 0]) => 6 * newBig + newSmall);
  },
};
const fourLitres: NumberCheck = { kind: 'state', finds: (state) => Math.floor(state / 6) === 4 };

/** 0, 1, 2 … up to 9. */
const ladder = {
  starts: [0],
  next: (state: number): readonly number[] => (state < 9 ? [state + 1] : []),
};

describe('BreadthFirst', () => {
  it('solves the water jug puzzle in six steps, with the same counts as TLC', () => {
    const search = run({ ...jugs, checks: [fourLitres] });
    // Fill the big jug, pour, empty the small one, pour, fill the big one, pour.
    const way = [0, 30, 15, 12, 2, 32, 27];
    expect(outcome(search)).toEqual({
      distinct: 16,
      generated: 97,
      frontier: 0,
      depth: 8,
      constrained: 0,
      depthCut: false,
      stuck: 0,
      ending: 'complete',
      ways: [[0, way]],
    });
  });

  it('can stop at a finding, with the same path', () => {
    const search = run({ ...jugs, checks: [fourLitres], stops: true });
    // The depth as TLC counts it: the number of states on the path.
    expect(outcome(search)).toMatchObject({
      ending: 'stopped',
      depth: 7,
      ways: [[0, expect.any(Array)]],
    });
    expect(ways(search)).toEqual(ways(run({ ...jugs, checks: [fourLitres] })));
  });

  it('records the first finding of each check, and continues', () => {
    const search = run({
      ...ladder,
      checks: [
        { kind: 'state', finds: (state) => state >= 3 },
        { kind: 'state', finds: (state) => state === 0 },
        { kind: 'step', finds: (before, after) => before + after >= 9 },
        { kind: 'deadlock', finds: () => true },
        { kind: 'deadlock', finds: (state) => state !== 9 },
      ],
    });
    expect(outcome(search)).toMatchObject({ distinct: 10, stuck: 1, ending: 'complete' });
    expect(ways(search).toSorted(([one], [other]) => one - other)).toEqual([
      [0, [0, 1, 2, 3]],
      [1, [0]],
      [2, [0, 1, 2, 3, 4, 5]],
      [3, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]],
    ]);
  });

  it('checks every step that changes the state, even to visited states', () => {
    const steps: string[] = [];
    const note = (before: number, after: number) => {
      steps.push(`${before} ${after}`);
      return false;
    };
    run({
      starts: [0],
      next: (state) => [state, 1 - state, 1 - state],
      checks: [{ kind: 'step', finds: note }],
    });
    expect(steps).toEqual(['0 1', '0 1', '1 0', '1 0']);
  });

  it('counts duplicate initial states and stutter steps as generated', () => {
    const search = run({ starts: [4, 2, 4], next: (state) => [state, state] });
    expect(outcome(search)).toMatchObject({ distinct: 2, generated: 7, depth: 1, stuck: 0 });
  });

  it('refuses a system without an initial state', () => {
    expect(() => run({ starts: [], next: () => [] })).toThrow(
      expect.objectContaining({ code: 'FL401' }),
    );
  });
});

describe('A deadlock', () => {
  /** States from 10 on are reached by repairs, from 20 on by faults, and the others by progress. */
  const roleOf = (to: number) => (['progress', 'repair', 'fault'] as const)[Math.floor(to / 10)]!;
  const among = (edges: Readonly<Record<number, readonly number[]>>): Asked => ({
    starts: [0],
    roleOf,
    next: (state) => edges[state] ?? [],
    checks: [{ kind: 'deadlock', finds: () => true }],
  });

  it('is a state without progress, even after repairs, whatever faults are still possible', () => {
    const search = run(among({ 0: [1], 1: [20], 20: [10], 10: [20] }));
    expect(outcome(search)).toMatchObject({ distinct: 4, stuck: 3, ways: [[0, [0, 1]]] });
  });

  it("isn't a state where repairs enable progress", () => {
    const search = run(among({ 0: [1, 20], 1: [0], 20: [10, 21], 10: [11], 11: [0] }));
    expect(outcome(search)).toMatchObject({ distinct: 6, stuck: 1, ways: [[0, [0, 20, 21]]] });
  });

  it('is shown by a shortest path with the fewest faults', () => {
    const toOther = among({ 0: [20, 1], 20: [2], 1: [3] });
    expect(ways(run(toOther))).toEqual([[0, [0, 1, 3]]]);
    expect(ways(run({ ...toOther, stops: true }))).toEqual([[0, [0, 1, 3]]]);
    const toSame = among({ 0: [20, 1], 20: [2], 1: [2], 2: [3] });
    expect(ways(run(toSame))).toEqual([[0, [0, 1, 2, 3]]]);
  });

  it('matches a brute-force search in random graphs', async () => {
    const to = fc.nat({ max: 29 });
    const edges = fc.array(fc.array(to, { maxLength: 3 }), { minLength: 30, maxLength: 30 });
    await fc.assert(
      fc.property(edges, (next) => {
        const search = run(among(next));
        const deadlocked = next.map((_, state) => isDeadlocked(next, state, roleOf));
        const best = nearest(next, deadlocked, roleOf);
        const way = ways(search)[0]?.[1];
        const faults = way?.filter((state, at) => at > 0 && roleOf(state) === 'fault').length;
        expect(way && { steps: way.length - 1, faults }).toEqual(best);
      }),
      { seed: 5, numRuns: 150 },
    );
  });
});

type Edges = readonly (readonly number[])[];
type RoleOf = NonNullable<Asked['roleOf']>;

function isDeadlocked(edges: Edges, start: number, roleOf: RoleOf): boolean {
  const reached = new Set([start]);
  for (const state of reached) {
    if (edges[state]!.some((to) => roleOf(to) === 'progress')) return false;
    for (const to of edges[state]!) if (roleOf(to) === 'repair') reached.add(to);
  }
  return true;
}

/**
 * The length of the shortest paths from 0 to a wanted state, and the fewest faults on any of them.
 */
function nearest(edges: Edges, isWanted: readonly boolean[], roleOf: RoleOf) {
  const known = new Set<number>();
  let level = new Map([[0, 0]]);
  for (let steps = 0; level.size > 0; steps += 1) {
    const found = [...level].filter(([state]) => isWanted[state]);
    if (found.length > 0) return { steps, faults: Math.min(...found.map(([, faults]) => faults)) };
    for (const state of level.keys()) known.add(state);
    const after = new Map<number, number>();
    for (const [state, faults] of level) {
      for (const to of edges[state]!.filter((each) => !known.has(each))) {
        const count = faults + Number(roleOf(to) === 'fault');
        after.set(to, Math.min(count, after.get(to) ?? Infinity));
      }
    }
    level = after;
  }
  return undefined;
}

describe('A constraint', () => {
  it('has states outside it checked, but neither counted nor expanded', () => {
    const search = run({
      // From 0 to 1, 2 and 3; from each other state to its double.
      starts: [0],
      next: (state) => (state === 0 ? [1, 2, 3] : [2 * state]),
      inside: (state) => state < 6,
      checks: [{ kind: 'state', finds: (state) => state === 6 }],
    });
    expect(outcome(search)).toEqual({
      // 0, 1, 2, 3 and 4. 6 and 8 are outside.
      distinct: 5,
      generated: 1 + 3 + 4,
      frontier: 0,
      depth: 3,
      constrained: 2,
      depthCut: false,
      stuck: 0,
      ending: 'complete',
      ways: [[0, [0, 3, 6]]],
    });
  });

  it('counts a state outside it each time it is reached', () => {
    const search = run({
      starts: [1, 2, 3],
      next: () => [7, 7],
      inside: (state) => state !== 7,
    });
    expect(outcome(search)).toMatchObject({ distinct: 3, constrained: 6, generated: 9 });
  });

  it('can reject some initial states, but not all', () => {
    const search = run({ ...ladder, starts: [0, 5], inside: (state) => state > 3 });
    expect(outcome(search)).toMatchObject({ distinct: 5, constrained: 1, ending: 'complete' });
    const nothing = searchFor({ ...ladder, inside: () => false });
    expect(() => nothing.advance(1)).toThrow(expect.objectContaining({ code: 'FL405' }));
    expect(wayTo(nothing, { check: -1, ...nothing.current })).toEqual([0]);
  });
});

describe('Limits', () => {
  it('stop the search at a number of states', () => {
    const limited = (statesMax: number) => outcome(run({ ...ladder, limits: { statesMax } }));
    expect(limited(4)).toMatchObject({ distinct: 4, ending: 'statesMax', frontier: 1 });
    expect(limited(10)).toMatchObject({ distinct: 10, ending: 'complete', frontier: 0 });
  });

  it('keep a finding in the last state before the limit', () => {
    const checks: NumberCheck[] = [{ kind: 'state', finds: (state) => state === 3 }];
    const search = run({ ...ladder, checks, limits: { statesMax: 4 } });
    expect(ways(search)).toEqual([[0, [0, 1, 2, 3]]]);
  });

  it('stop the search at a depth, whose states are checked but not expanded', () => {
    const checks: NumberCheck[] = [{ kind: 'state', finds: (state) => state === 3 }];
    const limited = (depthMax: number) => outcome(run({ ...ladder, checks, limits: { depthMax } }));
    expect(limited(3)).toMatchObject({ distinct: 3, generated: 3, depth: 3, ways: [] });
    expect(limited(4)).toMatchObject({
      distinct: 4,
      depth: 4,
      depthCut: true,
      ending: 'complete',
      stuck: 0,
      ways: [[0, [0, 1, 2, 3]]],
    });
    expect(limited(1)).toMatchObject({ distinct: 1, generated: 1, depth: 1, depthCut: true });
    expect(limited(11)).toMatchObject({ distinct: 10, depthCut: false, stuck: 1 });
  });

  it('stop the search at an amount of memory', () => {
    const wide = { starts: [0], next: (state: number) => [2 * state + 1, 2 * state + 2] };
    for (const mebibytes of [4, 7]) {
      const bytesMax = mebibytes * 2 ** 20;
      const search = run({ ...wide, limits: { bytesMax } });
      const { bytes, distinct, frontier } = search.progress();
      expect(search.ending).toBe('bytesMax');
      // It may exceed the limit by one segment of states, but not by a table of twice the size.
      expect(bytes).toBeLessThanOrEqual(bytesMax + 2 ** 20);
      expect(bytes).toBeGreaterThan(bytesMax / 2);
      expect(frontier).toBeGreaterThan(distinct / 3);
    }
  });
});

describe('The current position of a search', () => {
  const fails = (kind: 'state' | 'deadlock' | 'step', at: number): NumberCheck => {
    const fail = (state: number) => {
      if (state === at) throw new Error(`fails at ${at}`);
      return false;
    };
    return kind === 'step' ? { kind, finds: (_, after) => fail(after) } : { kind, finds: fail };
  };

  it.each([
    { what: 'a state', asked: { checks: [fails('state', 4)] }, way: [0, 1, 2, 3, 4] },
    { what: 'the initial state', asked: { checks: [fails('state', 0)] }, way: [0] },
    { what: 'a step', asked: { checks: [fails('step', 2)] }, way: [0, 1, 2] },
    {
      what: 'an end',
      asked: { checks: [fails('deadlock', 9)] },
      way: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9],
    },
    {
      what: 'the constraint',
      asked: { inside: (state: number) => !fails('state', 3).finds(state, state) },
      way: [0, 1, 2, 3],
    },
    {
      what: 'an expansion',
      asked: {
        next: (state: number) => {
          if (state === 2) throw new Error('fails at 2');
          return [state + 1];
        },
      },
      way: [0, 1, 2],
    },
  ])('is correct when $what fails', ({ asked, way }) => {
    const search = searchFor({ ...ladder, ...asked });
    expect(() => {
      while (search.advance(1_000));
    }).toThrow(/^fails at/);
    expect(wayTo(search, { check: -1, ...search.current })).toEqual(way);
  });
});

/** A graph of 40 states, each with its successors, possibly none or itself. */
interface Graph {
  readonly starts: readonly number[];
  readonly edges: readonly (readonly number[])[];
  /** A state outside the constraint. */
  readonly outside: number | undefined;
  readonly wanted: number;
}

const graph: fc.Arbitrary<Graph> = fc.record({
  starts: fc.array(fc.nat({ max: 39 }), { minLength: 1, maxLength: 3 }),
  edges: fc.array(fc.array(fc.nat({ max: 39 }), { maxLength: 4 }), {
    minLength: 40,
    maxLength: 40,
  }),
  outside: fc.option(fc.nat({ max: 39 }), { nil: undefined }),
  wanted: fc.nat({ max: 39 }),
});

describe('A search of random graphs', () => {
  const askedOf = ({ starts, edges, outside, wanted }: Graph): Asked => ({
    starts,
    next: (state: number) => edges[state] as readonly number[],
    ...(outside !== undefined && {
      inside: (state: number) => state !== outside || starts.includes(state),
    }),
    checks: [
      { kind: 'state', finds: (state) => state === wanted },
      { kind: 'step', finds: (before, after) => before > after && after === wanted },
      { kind: 'deadlock', finds: (state) => state >= wanted },
    ],
  });

  it('finds the distances of the Floyd-Warshall algorithm', async () => {
    await fc.assert(
      fc.property(graph, ({ starts, edges, wanted }) => {
        const search = run(askedOf({ starts, edges, wanted, outside: undefined }));
        const distances = floydWarshall(edges);
        const near = edges.map((_, state) =>
          Math.min(...starts.map((start) => (distances[start] as number[])[state] as number)),
        );
        const reachable = near.filter((distance) => distance < Infinity);
        const found = search.findings.find(({ check }) => check === 0);
        expect(search.store.count).toBe(reachable.length);
        expect(search.progress().depth).toBe(Math.max(...reachable) + 1);
        expect(found ? wayTo(search, found).length - 1 : Infinity).toBe(near[wanted]);
        expect(search.progress().generated).toBe(
          starts.length +
            edges.reduce((sum, next, at) => sum + (near[at] === Infinity ? 0 : next.length), 0),
        );
      }),
      { seed: 3, numRuns: 100 },
    );
  });

  it('gives the same result in slices, in tiny segments, and when states outgrow their words', async () => {
    await fc.assert(
      fc.property(graph, fc.integer({ min: 1, max: 9 }), (sketch, slice) => {
        const asked = askedOf(sketch);
        const usual = outcome(run(asked));
        const sliced = searchFor(asked);
        while (sliced.advance(slice));
        expect(outcome(sliced)).toEqual(usual);
        expect(outcome(run({ ...asked, shape: tiny }))).toEqual(usual);
        // States from 16 on need a second word, which is detected in the middle of a level.
        const starts = asked.starts.filter((state) => state < 16);
        if (starts.length === 0) return;
        expect(outcome(run({ ...asked, starts, grows: true, shape: tiny }))).toEqual(
          outcome(run({ ...asked, starts })),
        );
      }),
      { seed: 4, numRuns: 60 },
    );
  });
});

/** The distances between all states. */
function floydWarshall(edges: readonly (readonly number[])[]): number[][] {
  const distances = edges.map((next, from) =>
    edges.map((_, to) => (from === to ? 0 : next.includes(to) ? 1 : Infinity)),
  );
  for (const through of edges.keys()) {
    for (const row of distances) {
      for (const to of edges.keys()) {
        const detour = (row[through] as number) + ((distances[through] as number[])[to] as number);
        if (detour < (row[to] as number)) row[to] = detour;
      }
    }
  }
  return distances;
}

/**
 * Filters a batch of states of one word, each its own hash. The parent of each state is its place.
 */
function filtered(recent: RecentStates, states: readonly number[], first = 0) {
  const batch = new Successors(memory);
  for (const [place, state] of states.entries()) {
    batch.words[place] = batch.hashes[place] = state;
    batch.parents[place] = place;
  }
  batch.count = states.length;
  recent.dropRecent(batch, first);
  const { words, hashes, parents, count, droppedCount } = batch;
  expect([...hashes.subarray(0, count)]).toEqual([...words.subarray(0, count)]);
  expect(count + droppedCount).toBe(states.length);
  return { states: [...words.subarray(0, count)], parents: [...parents.subarray(0, count)] };
}

const memory = new KernelMemory();

function recentStates(): RecentStates {
  const recent = new RecentStates(memory);
  recent.clear({ wordCount: 1 });
  return recent;
}

describe('RecentStates', () => {
  it('keeps unseen states in order, with their parents', () => {
    const recent = recentStates();
    expect(filtered(recent, [5, 5, 9, 5, 2, 9])).toEqual({ states: [5, 9, 2], parents: [0, 2, 4] });
    expect(filtered(recent, [2, 7, 5])).toEqual({ states: [7], parents: [1] });
    expect(filtered(recent, [5, 5, 8], 1)).toEqual({ states: [5, 8], parents: [0, 2] });
  });

  it('forgets a state when another has the same low hash bits', () => {
    const state = 3;
    const twin = 3 + 2 ** 16;
    expect(filtered(recentStates(), [state, twin, twin, state]).states).toEqual([
      state,
      twin,
      state,
    ]);
  });

  it('forgets all states when the layout changes', () => {
    const recent = recentStates();
    filtered(recent, [1, 2]);
    recent.clear({ wordCount: 1 });
    expect(filtered(recent, [1, 2]).states).toEqual([1, 2]);
  });
});
