import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { mixed, numberAt, numberLayout, NumberSystem } from './number-system.fixture.ts';
import { StateStore } from './state-store.ts';
import { Successors } from './transition-system.ts';

const system = new NumberSystem({ starts: [], next: () => [] });
const tiny = { stateBits: 2, tableBits: 6 };

function add(store: StateStore, state: number, parent: number): boolean {
  const words = new Int32Array(store.layout.wordCount);
  store.layout.pack(Int32Array.of(state), words, 0);
  if (store.has(words, 0, mixed(state))) return false;
  store.addHere(system.hashFor(state), parent);
  return true;
}

function stateOf(store: StateStore, index: number): number {
  return numberAt(store.layout, store.segmentOf(index), store.offsetOf(index));
}

/** Every state with its parent, in order. */
function contents(store: StateStore): [number, number][] {
  return Array.from({ length: store.count }, (_, index) => [
    stateOf(store, index),
    store.parentOf(index),
  ]);
}

describe('StateStore', () => {
  it('stores states and parents in discovery order, in segments of four', () => {
    const store = new StateStore(system, tiny);
    const states = Array.from({ length: 3_000 }, (_, index) => 5 * index);
    expect(states.every((state, index) => add(store, state, index - 1))).toBe(true);
    expect(states.some((state) => add(store, state, 0))).toBe(false);
    expect(contents(store)).toEqual(states.map((state, index) => [state, index - 1]));
  });

  it('adds a segment of states and one of parents every four states', () => {
    const store = new StateStore(system, tiny);
    const table = 64 * 4;
    const segments = 4 * (2 + 1) * 4;
    const bytes = Array.from({ length: 9 }, (_, state) => {
      add(store, state, -1);
      return store.bytes;
    });
    expect(bytes.map((each) => (each - table) / segments)).toEqual([1, 1, 1, 1, 2, 2, 2, 2, 3]);
  });

  it('records the first parent of each new state in a batch', () => {
    const store = new StateStore(system, tiny);
    add(store, 1, -1);
    const batch = new Successors(system.memory);
    const successors = [[1, 2], [], [2, 3, 3], [4, 1]];
    batch.reserve(7, 2);
    for (const [at, states] of successors.entries()) {
      for (const state of states) {
        store.layout.pack(Int32Array.of(state), batch.words, 2 * batch.count);
        batch.hashes[batch.count] = system.hashFor(state);
        batch.parents[batch.count] = 10 + at;
        batch.count += 1;
      }
    }
    store.addAll(batch);
    expect(contents(store)).toEqual([
      [1, -1],
      [2, 10],
      [3, 12],
      [4, 13],
    ]);
  });

  it('repacks all states in a new layout, and still finds them', () => {
    const growing = new NumberSystem({ starts: [], next: () => [], grows: true });
    const store = new StateStore(growing, tiny);
    const small = Array.from({ length: 15 }, (_, index) => 14 - index);
    small.forEach((state, index) => add(store, state, index - 1));
    const before = contents(store);
    const { bytes } = store;
    growing.layout = numberLayout(2);
    store.relayout(growing.layout);
    expect(contents(store)).toEqual(before);
    // States have two words instead of one. Parents and table are as before.
    expect(store.bytes - bytes).toBe(16 * 4);
    expect(small.some((state) => add(store, state, 0))).toBe(false);
    expect(add(store, 1_000_000, 3)).toBe(true);
    expect(contents(store).at(-1)).toEqual([1_000_000, 3]);
  });
});

/** A store of numbers with custom hashes, and the new ones in each batch. */
function storeOf(tableBits: number, hash = mixed) {
  const numbers = new NumberSystem({ starts: [], next: () => [], hash });
  const store = new StateStore(numbers, { stateBits: 3, tableBits });
  const { layout } = store;
  return {
    store,
    isNew: (state: number) => {
      const words = new Int32Array(2);
      layout.pack(Int32Array.of(state), words, 0);
      if (store.has(words, 0, hash(state))) return false;
      store.addHere(numbers.hashFor(state), -1);
      return true;
    },
    indexOf: (state: number) => {
      const words = new Int32Array(2);
      layout.pack(Int32Array.of(state), words, 0);
      return store.indexOf(words, 0, hash(state));
    },
    addAll: (states: readonly number[]) => {
      const batch = new Successors(numbers.memory);
      batch.reserve(states.length, 2);
      for (const state of states) {
        layout.pack(Int32Array.of(state), batch.words, 2 * batch.count);
        batch.hashes[batch.count] = numbers.hashFor(state);
        batch.count += 1;
      }
      store.addAll(batch);
    },
  };
}

const hashes = {
  'well mixed': mixed,
  // Groups overflow, and the states of a full group are rehashed when the table grows.
  'the same for many states': (state: number) => mixed(state % 10),
  'the same for all states': () => -1,
  'different in the lowest bits only': (state: number) => state,
  'different in the highest bits only': (state: number) => state << 20,
} as const;

describe('The table', () => {
  it.each(Object.entries(hashes))(
    'finds every state after growing, with hashes that are %s',
    (_, hash) => {
      const { isNew, indexOf, store } = storeOf(4, hash);
      const states = Array.from({ length: 1_500 }, (__, index) => 31 * index);
      expect(states.filter((state) => !isNew(state))).toEqual([]);
      expect(states.filter((state) => isNew(state))).toEqual([]);
      expect(states.map(indexOf)).toEqual([...states.keys()]);
      expect(indexOf(7)).toBe(-1);
      expect(store.count).toBe(1_500);
    },
  );

  it('adds a batch like its states one by one', async () => {
    const batches = fc.array(fc.array(fc.nat({ max: 300 }), { maxLength: 120 }));
    await fc.assert(
      fc.property(batches, fc.constantFrom(...Object.values(hashes)), (all, hash) => {
        const whole = storeOf(4, hash);
        const single = storeOf(4, hash);
        for (const batch of all) {
          whole.addAll(batch);
          for (const state of batch) single.isNew(state);
        }
        const states = (store: StateStore) => contents(store).map(([state]) => state);
        expect(states(whole.store)).toEqual(states(single.store));
      }),
      { seed: 1, numRuns: 200 },
    );
  });

  it('is at least three eighths full after growing', () => {
    const { store, isNew } = storeOf(4);
    for (let state = 0; state < 50_000; state += 1) isNew(state);
    const table = store.bytes - Math.ceil(50_000 / 8) * 8 * (2 + 1) * 4;
    expect(table).toBe(2 ** 17 * 4);
  });
});
