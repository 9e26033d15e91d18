import { checkSync, defineProtocol, role } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { wordedDoubts } from '../../../src/report/worded.fixture.ts';

type Counter = { readonly n: number; readonly limit?: number };

/** A chain of local states, one for each number up to `last`. */
function counting(last: number, next: (n: number) => object, isOffered = (_: Counter) => true) {
  const chart = createMachine({
    context: { n: 0 },
    on: { count: { actions: assign(({ context }) => next(context.n + 1)) } },
  });
  const stimuli = ({ context }: { context: Counter }) =>
    context.n < last && isOffered(context) ? [{ type: 'count' }] : [];
  return defineProtocol({
    id: 'counting',
    roles: () => ({ counter: role(chart, { stimuli }) }),
    properties: ({ invariant }) => ({
      counts: invariant('it counts', (view) => view.process('counter').context.n >= 0),
    }),
  });
}

describe('A misspelled key in "stimuli"', () => {
  it.each([
    { where: 'in one state of a small model', last: 9001, isRead: (n: number) => n === 8999 },
    {
      where: 'in the last states of a large model',
      last: 20_000,
      isRead: (n: number) => n > 19_900,
    },
    {
      where: 'in every second state of a large model',
      last: 22_000,
      isRead: (n: number) => n % 2 === 1,
    },
  ])('is found $where', ({ last, isRead }) => {
    const protocol = counting(
      last,
      (n) => ({ n }),
      (context) => !isRead(context.n) || context.limit === undefined,
    );
    expect(wordedDoubts(checkSync(protocol), ['vacuous'])[0]?.text).toContain('"limit"');
  });
});

describe('Late in a large model, a check still refuses', () => {
  it('a hidden key in a single result', () => {
    const next = (n: number) => ({
      n,
      ...(n === 17_001 && { list: Object.defineProperty([], 'hidden', { value: n }) }),
    });
    expect(() => checkSync(counting(17_002, next))).toThrow('FL202');
  });

  it('a step that has become impure', () => {
    const calls = new Int32Array(1);
    const next = (n: number) => ({ n, ...(n > 17_000 && { stamp: Atomics.add(calls, 0, 1) }) });
    expect(() => checkSync(counting(17_020, next))).toThrow('FL208');
  });
});
