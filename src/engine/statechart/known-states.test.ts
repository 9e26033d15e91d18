import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createMachine, initialTransition, type AnyMachineSnapshot } from 'xstate';
import { noteConstant } from '../../protocol/exact-texts.ts';
import { KnownStates } from './known-states.ts';
import { localState, type Timer } from './local-state.ts';

const chart = createMachine({ id: 'store', context: {} });
const [first] = initialTransition(chart);
const from = localState(chart, first, []);
const holding = (data: unknown) =>
  ({ ...first, context: { data } }) as unknown as AnyMachineSnapshot;

describe('Known states', () => {
  it('have the texts of `localState`, whatever was seen before', () => {
    const { value } = fc.letrec((inner) => ({
      value: fc.oneof(
        { maxDepth: 2 },
        fc.constantFrom(0, -0, 1, 2 ** 32, 0.5, NaN, '', '1', true, null, undefined, 1n),
        fc.array(inner('value'), { maxLength: 2 }),
        fc.dictionary(fc.constantFrom('a', 'b', '0'), inner('value'), { maxKeys: 2 }),
      ),
    }));
    const known = new KnownStates(chart);
    fc.assert(
      fc.property(value, fc.nat(2), fc.nat(1), (data, place, delay) => {
        const again = [data, structuredClone(data), null][place];
        const timers: Timer[] = [{ id: 'late', event: { type: 'late', again } as never, delay }];
        const { key, form } = localState(chart, holding(data), timers);
        expect(known.stateOf(holding(data), timers, from)).toMatchObject({ key, form });
      }),
      { numRuns: 500 },
    );
  });

  it.each<[string, object, object]>([
    ['is a getter', { a: 1 }, Object.defineProperty({}, 'a', { get: () => 1, enumerable: true })],
    ['hidden keys', {}, Object.defineProperty({}, 'a', { value: 1 })],
    ['hidden keys', {}, { [Symbol('a')]: 1 }],
    ['holes', [undefined], new Array(1)],
    ['the key "a"', [], Object.assign([], { a: 1 })],
    ['an instance of Error', {}, new Error('a')],
  ])('refuse what only looks like a known state: %s', (problem, plain, other) => {
    const known = new KnownStates(chart);
    known.stateOf(holding(plain), [], from);
    expect(() => known.stateOf(holding(other), [], from)).toThrow(problem);
  });

  it('freeze the data of a state that is known', () => {
    const known = new KnownStates(chart);
    const lists = [[{}], [{}]];
    for (const list of lists) known.stateOf(holding(list), [], from);
    expect([lists[1], lists[1]![0]].map(Object.isFrozen)).toEqual([true, true]);
  });

  it('tell an object from an equal one once it is known to live outside', () => {
    const known = new KnownStates(chart);
    const none: unknown[] = [];
    known.stateOf(holding(none), [], from);
    noteConstant(none);
    const forms = [none, []].map((list) => known.stateOf(holding(list), [], from).form);
    expect(forms[0]).not.toBe(forms[1]);
  });
});
