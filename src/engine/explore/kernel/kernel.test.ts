import { describe, expect, it } from 'vitest';
import { BreadthFirst } from '../breadth-first.ts';
import { StepReader } from '../liveness/stored-graph.ts';
import { numberAt, NumberSystem } from '../number-system.fixture.ts';
import { kernelCode } from './code.ts';
import * as plainKernel from './kernel.ts';
import { KernelMemory } from './memory.ts';

const next = (state: number) => [(7 * state + 1) % 60_000, (state ^ 4093) % 60_000];

/** Searches numbers below 60 000, and looks up which of the first steps may be on a cycle. */
function search(memory: KernelMemory) {
  const system = new NumberSystem({ starts: [0], next, memory });
  const limits = { statesMax: Infinity, depthMax: Infinity, bytesMax: Infinity };
  const found = new BreadthFirst({ system, checks: [], limits });
  while (found.advance(1_000));
  const { store } = found.explored;
  // Cycles never change the remainder of a number.
  const components = memory.allocate(60_000);
  for (let state = 0; state < components.length; state += 1) components[state] = state % 3;
  const actions = memory.allocate(2).fill(1);
  const reader = new StepReader(found.explored, { actions, components });
  reader.read(0, () => true, 500);
  const indexes = Array.from({ length: store.count }, (_, index) => index);
  return {
    ...found.progress(),
    recurring: [...reader.targets.subarray(0, reader.ends[reader.count - 1])],
    numbers: indexes.map((at) => numberAt(store.layout, store.segmentOf(at), store.offsetOf(at))),
    parents: indexes.map((at) => store.parentOf(at)),
  };
}

describe('A kernel', () => {
  it('in WebAssembly finds the same as in TypeScript, and as when its memory ends during the search', () => {
    expect(kernelCode).toBeDefined();
    const compiled = new KernelMemory();
    expect(Object.values(plainKernel)).not.toContain(compiled.kernel.expand);
    const found = search(compiled);
    expect(found.distinct).toBe(30_000);
    const { numbers } = found;
    expect(found.recurring).toEqual(
      numbers
        .slice(0, 500)
        .flatMap((state) =>
          next(state).map((to) => (to % 3 === state % 3 ? numbers.indexOf(to) : -1)),
        ),
    );
    expect(search(new KernelMemory(undefined, []))).toEqual(found);
    const small = new KernelMemory(undefined, [17]);
    expect(Object.values(plainKernel)).not.toContain(small.kernel.expand);
    expect(search(small)).toEqual(found);
    expect(Object.values(plainKernel)).toContain(small.kernel.expand);
    expect(small.isShared).toBe(false);
  });

  it('finds the same at addresses past 32 GiB', () => {
    const memory = new KernelMemory(undefined, []);
    // Each block of memory has 4 GiB of addresses, however small it is. These arrays are never
    // used.
    while (memory.addressOf(memory.allocate(2 ** 18, false)) < 2 ** 35);
    expect(search(memory)).toEqual(search(new KernelMemory()));
  });
});

describe('Memory', () => {
  it('fails like a full memory for an array that the kernel could not address', () => {
    const memory = new KernelMemory(undefined, []);
    expect(() => memory.allocate(2 ** 30 + 16)).toThrow('allocation failed');
  });

  it('gives each array its own place, and clears what was used before', () => {
    const memory = new KernelMemory(undefined, [16]);
    const arrays = [10, 300_000, 17, 100_000, 400_000].map((length) => memory.allocate(length));
    for (const [at, array] of arrays.entries()) array.fill(at + 1);
    expect(arrays.map((array) => new Set(array).size)).toEqual([1, 1, 1, 1, 1]);
    const places = arrays.map((array) => memory.addressOf(array));
    expect(places.every((place) => place % 64 === 0)).toBe(true);
    memory.free(arrays[0]!);
    memory.free(arrays[2]!);
    memory.free(arrays[1]!);
    const again = memory.allocate(290_000);
    expect(memory.addressOf(again)).toBe(places[1]);
    expect(new Set(again)).toEqual(new Set([0]));
    expect(arrays[3]![0]).toBe(4);
  });
});
