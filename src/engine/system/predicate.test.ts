import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { modelOf } from '../../protocol/model.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role, type Envelope, type Received, type Sent } from '../../protocol/role.ts';
import type { View } from '../../protocol/view.ts';
import { send } from '../../protocol/send.ts';
import { CheckRun } from '../../check/check.ts';
import { compileStateNumber, compileStatePredicate, compileStepPredicate } from './predicate.ts';
import { viewOf } from './view.ts';

const caller = setup({
  types: {
    input: {} as { readonly peer: string },
    context: {} as { readonly peer: string; readonly calls: number },
    events: {} as { readonly type: 'call' } | Received<{ readonly type: 'ring' }>,
    emitted: {} as Sent<{ readonly type: 'ring' }>,
  },
  guards: { mayCall: ({ context }) => context.calls < 3 },
  actions: {
    count: assign({ calls: ({ context }) => context.calls + 1 }),
    ring: send(({ context }) => context.peer, { type: 'ring' }),
  },
}).createMachine({
  id: 'caller',
  context: ({ input }) => ({ peer: input.peer, calls: 0 }),
  on: { call: { guard: 'mayCall', actions: ['count', 'ring'] }, ring: {} },
});

/** Three processes in a ring. Each calls the next one three times, in any interleaving. */
const calls = defineProtocol({
  id: 'calls',
  title: 'Calls',
  network: { order: 'fifo' },
  roles: () => ({
    caller: role(caller, {
      count: 3,
      input: ({ index }) => ({ peer: `caller${((index + 1) % 3) + 1}` }),
      stimuli: [{ type: 'call' }],
    }),
  }),
});

function callsOf(view: View): readonly number[] {
  return view.processes.map(({ context }) => (context as { readonly calls: number }).calls);
}

/** Every state that the search has found so far. */
function statesOf({ search: { store } }: CheckRun) {
  return Array.from({ length: store.count }, (_, index) => ({
    words: store.segmentOf(index),
    offset: store.offsetOf(index),
  }));
}

function directView({ system, search }: CheckRun, words: Int32Array, offset: number): View {
  const slots = new Int32Array(search.store.layout.slotCount);
  search.store.layout.unpack(words, offset, slots);
  return viewOf({ stateSlots: system.stateSlots, slots, side: 0, ask: () => undefined });
}

const predicates: readonly [string, (view: View) => boolean][] = [
  ['everything in flight', (view) => view.messages.length === 2],
  ['the heads of queues', (view) => (view.messages[0] as Envelope | undefined)?.to === 'caller2'],
  ['one type', (view) => view.inFlight('ring' as never).length > 3],
  ['one key of one context', (view) => callsOf(view)[1] === 2],
  [
    'what depends on what was said before',
    (view) => {
      const [first = 0, second = 0, third = 0] = callsOf(view);
      return first === 0 ? third > 1 : view.messages.length === first + second;
    },
  ],
  ['nothing', () => true],
];

describe('A compiled predicate', () => {
  it.each(predicates)("matches the author's function in every state: %s", (_, predicate) => {
    const run = new CheckRun(modelOf(calls));
    let runs = 0;
    const compiled = compileStatePredicate(run.system, 'says', (view) => {
      runs += 1;
      return predicate(view);
    });
    // Test during the search, while channels are still being added.
    let asked = 0;
    while (run.advance(1)) {
      for (const { words, offset } of statesOf(run).slice(asked)) {
        expect(compiled(words, offset)).toBe(predicate(directView(run, words, offset)));
        asked += 1;
      }
    }
    // Each process has made 0 to 3 calls, of which any number can be in flight: 10 combinations.
    expect(run.search.store.count).toBe(10 ** 3);
    for (const { words, offset } of statesOf(run)) {
      expect(compiled(words, offset)).toBe(predicate(directView(run, words, offset)));
    }
    expect(runs).toBeLessThan(6 * asked);
  });

  it("returns the author's numbers, with one run per combination of answers", () => {
    const run = new CheckRun(modelOf(calls));
    const sumOf = (view: View) => {
      return callsOf(view).reduce((sum, count) => sum + count, 0) + 100 * view.messages.length;
    };
    let runs = 0;
    const number = compileStateNumber(run.system, 'numbers', (view) => {
      runs += 1;
      return sumOf(view);
    });
    let asked = 0;
    while (run.advance(1)) {
      for (const { words, offset } of statesOf(run).slice(asked)) {
        expect(number(words, offset)).toBe(sumOf(directView(run, words, offset)));
        asked += 1;
      }
    }
    runs = 0;
    for (const { words, offset } of statesOf(run)) {
      expect(number(words, offset)).toBe(sumOf(directView(run, words, offset)));
    }
    for (const { words, offset } of statesOf(run)) number(words, offset);
    expect(runs).toBeLessThanOrEqual(run.search.store.count);
    const broken = compileStateNumber(run.system, 'numbers', () => {
      throw new Error('not here');
    });
    expect(() => broken(run.search.store.segmentOf(0), 0)).toThrow(
      '[FL302] The property "numbers" threw an error: not here',
    );
  });

  it('names itself and the role if it asks for a state that the chart lacks', () => {
    const run = new CheckRun(modelOf(calls));
    run.advance(1);
    const [{ id } = { id: '' }] = run.model.processes;
    const asks = compileStatePredicate(run.system, 'mutex', (view) =>
      view.process(id).matches('lost'),
    );
    expect(() => asks(run.search.store.segmentOf(0), 0)).toThrow(
      '[FL301] The property "mutex" asks whether chart "',
    );
  });

  it("matches the author's function on steps", () => {
    const run = new CheckRun(modelOf(calls));
    while (run.advance(100));
    const sum = (view: View): number => callsOf(view).reduce((total, each) => total + each, 0);
    const predicate = (before: View, after: View): boolean =>
      after.messages.length > before.messages.length && sum(before) % 2 === 0;
    const compiled = compileStepPredicate(run.system, 'says', predicate);
    const states = statesOf(run).filter((_, index) => index % 23 === 0);
    let yes = 0;
    for (const before of states) {
      for (const after of states) {
        const direct = predicate(
          directView(run, before.words, before.offset),
          directView(run, after.words, after.offset),
        );
        expect(compiled(before.words, before.offset, after.words, after.offset)).toBe(direct);
        yes += Number(direct);
      }
    }
    expect(yes).toBeGreaterThan(100);
    expect(yes).toBeLessThan(states.length ** 2 - 100);
  });

  it.each<[string, () => unknown, string, unknown]>([
    ['throws', fail, 'The property "p" threw an error: oh', new TypeError('oh')],
    [
      'gives nothing',
      () => undefined,
      'The property "p" gave undefined, which is not a boolean.',
      undefined,
    ],
    ['gives 1', () => 1, 'The property "p" gave 1, which is not a boolean.', undefined],
  ])('reports that a predicate %s', (_, predicate, problem, cause) => {
    const run = new CheckRun(modelOf(calls));
    run.advance(1);
    const compiled = compileStatePredicate(run.system, 'p', predicate as () => boolean);
    const [state] = statesOf(run);
    expect(() => compiled(state?.words as Int32Array, 0)).toThrow(
      expect.objectContaining({ code: 'FL302', problem, ...(cause !== undefined && { cause }) }),
    );
  });
});

function fail(): never {
  throw new TypeError('oh');
}
