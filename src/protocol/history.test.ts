import { describe, expect, it } from 'vitest';
import { withAnswer, withCall, type History, type SequentialObject } from './history.ts';
import { linearization } from './linearizable.ts';

type Call = 'read' | { readonly write: string };
type Answer = string | null;

/** A register with the initial value `a`. */
const register: SequentialObject<string, Call, Answer> = {
  initial: 'a',
  invoke: (state, call) =>
    call === 'read' ? { state, answer: state } : { state: call.write, answer: null },
};

type Event = readonly [client: string, call: Call] | readonly [client: string, 'ok', Answer];

function historyOf(...events: readonly Event[]): History<Call, Answer> {
  return events.reduce<History<Call, Answer>>(
    (history, [client, what, ...answer]) =>
      what === 'ok'
        ? withAnswer(history, client, answer[0] as Answer)
        : withCall(history, client, what),
    {},
  );
}

function orderOf(...events: readonly Event[]) {
  return linearization(historyOf(...events), register)?.map(({ client }) => client);
}

describe('A history', () => {
  it('tells what was answered before an operation was called', () => {
    const history = historyOf(['x', 'read'], ['x', 'ok', 'a'], ['y', 'read'], ['x', 'read']);
    expect(history).toEqual({
      x: [
        { call: 'read', answer: 'a', after: {} },
        { call: 'read', after: {} },
      ],
      y: [{ call: 'read', after: { x: 1 } }],
    });
  });

  it('is the same for runs that differ in the order of what is concurrent', () => {
    const calls = [['x', 'read'] as const, ['y', 'read'] as const];
    expect(historyOf(...calls)).toEqual(historyOf(...calls.toReversed()));
  });
});

describe('linearization', () => {
  it('finds the order of one operation after another', () => {
    expect(
      orderOf(['x', { write: 'b' }], ['x', 'ok', null], ['y', 'read'], ['y', 'ok', 'b']),
    ).toEqual(['x', 'y']);
  });

  it('lets an operation without an answer have taken effect, or not', () => {
    expect(orderOf(['x', { write: 'b' }], ['y', 'read'], ['y', 'ok', 'b'])).toEqual(['x', 'y']);
    expect(orderOf(['x', { write: 'b' }], ['y', 'read'], ['y', 'ok', 'a'])).toEqual(['y']);
    expect(orderOf()).toEqual([]);
  });

  it('has no order where a read gives what was overwritten before it was called', () => {
    expect(
      orderOf(['x', { write: 'b' }], ['x', 'ok', null], ['y', 'read'], ['y', 'ok', 'a']),
    ).toBeUndefined();
  });

  it('has no order where a value is read before anybody has called to write it', () => {
    expect(orderOf(['x', 'read'], ['x', 'ok', 'b'], ['y', { write: 'b' }])).toBeUndefined();
  });

  // Each pair of adjacent operations has a valid order, but all of them together do not. Herlihy &
  // Wing 1990, fig. 1, has such a case: after a read of the new value, no later read returns the
  // old one.
  it('has no order where the new value is read, and then the old one', () => {
    const write: Event = ['x', { write: 'b' }];
    const reads = (first: string, second: string): Event[] => [
      ['y', 'read'],
      ['y', 'ok', first],
      ['z', 'read'],
      ['z', 'ok', second],
    ];
    expect(orderOf(write, ...reads('a', 'b'))).toEqual(['y', 'x', 'z']);
    expect(orderOf(write, ...reads('b', 'a'))).toBeUndefined();
  });

  it('takes answers for the same whose keys came in another order', () => {
    const versions = {
      initial: 1,
      invoke: (version: number) => ({ state: version, answer: { value: 'a', version } }),
    };
    const history = { x: [{ call: 'read', answer: { version: 1, value: 'a' }, after: {} }] };
    expect(linearization(history, versions)).toHaveLength(1);
  });

  // 8 writes have 8! = 40 320 orders. A write that is overwritten only uses up a call, so the
  // search drops it.
  it('does not try again what was hopeless', () => {
    const writers = Array.from({ length: 8 }, (_, at) => `w${at}`);
    const writes = writers.map((id): Event => [id, { write: id }]);
    let tried = 0;
    const counting: typeof register = {
      ...register,
      invoke: (state, call) => {
        tried += 1;
        return register.invoke(state, call);
      },
    };
    const history = historyOf(...writes, ['r', 'read'], ['r', 'ok', 'nothing']);
    expect(linearization(history, counting)).toBeUndefined();
    // 9 calls in 9 states. Some are repeated, to test that the object is pure.
    expect(tried).toBeLessThan(500);
  });
});
