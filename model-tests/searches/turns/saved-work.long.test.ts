import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { check, defineProtocol, role, send } from 'faultline';
import type { View } from '../../../src/protocol/view.ts';
import { boundedElection } from '../../../.scripts/bench/designs/election.ts';
import { boundedSelectiveRepeat } from '../../../.scripts/bench/designs/selective-repeat.ts';
import { boundedStalePromise } from '../../../.scripts/bench/designs/stale-promise.ts';

const fixed = { parameters: { fixed: true }, search: 'auto' } as const;

/** A sender that can send three letters at any time. */
function letters(order: 'fifo' | 'unordered', constraint: (view: View) => boolean) {
  const types = ['a', 'b', 'c'];
  const sender = createMachine({
    on: Object.fromEntries(types.map((type) => [type, { actions: send('reader', { type }) }])),
  });
  return defineProtocol({
    id: 'letters',
    network: { order },
    roles: () => ({
      sender: role(sender, { stimuli: types }),
      reader: role(createMachine({ on: { '*': {} } })),
    }),
    constraint,
  });
}

describe('A constraint on the messages in flight', () => {
  it('runs once for each length, and not for each state, if it only counts', async () => {
    let runs = 0;
    const constraint = (view: View) => {
      runs += 1;
      return boundedSelectiveRepeat.constraint(view);
    };
    const result = await check({ ...boundedSelectiveRepeat, constraint }, fixed);
    expect(result.distinctStates).toBe(157_900);
    expect(runs).toBeLessThan(500);
  });

  // Up to two letters make 13 queues or 10 bags. Three letters without an "a" make 8 queues or 4
  // bags.
  describe.each([
    ['fifo', 21],
    ['unordered', 14],
  ] as const)('in a %s network', (order, states) => {
    const readers: Record<string, (messages: View['messages'], view: View) => boolean> = {
      some: (messages) => messages.some(({ type }) => type === 'a'),
      structuredClone: (messages) => structuredClone(messages).some(({ type }) => type === 'a'),
      inspect: (messages) => inspect(messages).includes("'a'"),
      'a sort in place': (messages) =>
        (messages as unknown as { type: string }[]).sort((one, other) =>
          one.type.localeCompare(other.type),
        )[0]!.type === 'a',
      'a test of each process': (messages, view) =>
        view.processes.some(({ id }) => messages.some(({ to, type }) => to === id && type === 'a')),
      'the count of one type': (_, view) => view.inFlight('a').length > 0,
    };
    it.each(Object.entries(readers))('may count first, and read later with %s', async (_, hasA) => {
      const protocol = letters(order, (view) => {
        const { messages } = view;
        return messages.length < 3 || (messages.length === 3 && !hasA(messages, view));
      });
      expect((await check(protocol)).distinctStates).toBe(states);
    });
  });
});

describe('A state just outside the constraint', () => {
  const counter = createMachine({
    context: { count: 0 },
    on: {
      add: {
        guard: ({ context }) => context.count < 3,
        actions: assign({ count: ({ context }) => context.count + 1 }),
      },
    },
  });
  const blinking = createMachine({
    initial: 'on',
    states: { on: { after: { 1: 'off' } }, off: { after: { 1: 'on' } } },
  });

  it.each([
    ['holds in bounds', 'go on', blinking, 0],
    ['violated', 'only crash', createMachine({}), 1],
  ])('gives "%s" if the other process can %s', async (verdict, _, other, max) => {
    const protocol = defineProtocol({
      id: 'border',
      roles: () => ({ counter: role(counter, { stimuli: ['add'] }), other: role(other) }),
      faults: { crash: { max, roles: ['other'] } },
      constraint: (view) => view.process('counter').context.count < 3,
      properties: ({ deadlockFree }) => ({ moves: deadlockFree('something can happen') }),
    });
    expect((await check(protocol)).verdict).toBe(verdict);
  });
});

describe('A search that is bound to lose', () => {
  it('starts again early if a chart tells merged states apart', async () => {
    const counts: number[] = [];
    const result = await check(boundedElection, {
      ...fixed,
      onProgress: ({ distinct }) => void counts.push(distinct),
    });
    expect(result.distinctStates).toBe(117_865);
    expect(counts.findLast((count, at) => counts[at + 1]! < count)).toBeLessThan(15_000);
  });

  it('gives way to the search by rounds within a constraint', async () => {
    const { searches = [], verdict } = await check(boundedStalePromise, fixed);
    expect(verdict).toBe('holds in bounds');
    expect(searches.flatMap(({ name, decided }) => (decided.length > 0 ? name : []))).toEqual([
      'rounds',
    ]);
  });
});

describe('The look for growth in wide levels', () => {
  type Counts = Record<string, number>;
  const counting = (key: string, max = Infinity) => ({
    guard: ({ context }: { context: Counts }) => context[key]! < max,
    actions: assign(({ context }: { context: Counts }) => ({ [key]: context[key]! + 1 })),
  });
  const bounded = createMachine({
    context: { a: 0, b: 0 },
    on: { a: counting('a', 12), b: counting('b', 12) },
  } as never);

  it('goes on while bounded counters hide a slower one', async () => {
    const rounds = createMachine({
      context: { round: 0 },
      initial: 'first',
      on: { abort: '.first' },
      states: {
        first: { on: { open: 'second' } },
        second: { on: { vote: 'third' } },
        third: { on: { tally: 'last' } },
        last: { on: { close: { ...counting('round'), target: 'first' } } },
      },
    } as never);
    const protocol = defineProtocol({
      id: 'rounds',
      roles: () => ({
        one: role(bounded, { stimuli: ['a', 'b'] }),
        other: role(bounded, { stimuli: ['a', 'b'] }),
        rounds: role(rounds, { stimuli: ['abort', 'open', 'vote', 'tally', 'close'] }),
      }),
      properties: ({ invariant }) => ({
        few: invariant(
          'there are few rounds',
          (view) => view.process('rounds').context.round < 300,
        ),
      }),
    });
    const { verdict, searches = [] } = await check(protocol, { search: 'auto' });
    expect(verdict).toBe('violated');
    expect(Number(searches[0]!.states)).toBeLessThan(10_000_000);
  });
});
