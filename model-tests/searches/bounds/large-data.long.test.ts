import {
  checkJson,
  checkSync,
  defineProtocol,
  reply,
  role,
  send,
  walkSync,
  type CheckResult,
} from 'faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';

type Grow = (data: never) => unknown;

const doubleList = (list: readonly number[]) => [...list, ...list];
const doubleText = (text: string) => text + text;
const pairUp = (tree: unknown) => [tree, tree];
const wrap = (parent: unknown) => ({ parent });

/** One process whose data grows with each stimulus. Its property fails after `stepsMax` steps. */
function inContext(first: unknown, grow: Grow, stepsMax = Infinity) {
  const store = createMachine({
    id: 'store',
    context: { data: first, steps: 0 },
    on: {
      grow: {
        actions: assign(({ context }) => ({
          data: grow(context.data as never),
          steps: stepsMax === Infinity ? 0 : context.steps + 1,
        })),
      },
    },
  });
  return defineProtocol({
    id: 'store',
    roles: () => ({ store: role(store, { stimuli: ['grow'] }) }),
    properties: ({ invariant }) => ({
      isEarly: invariant('is early', (view) => view.process('store').context.steps <= stepsMax),
    }),
  });
}

/** Two processes that keep no data, and pass a growing message back and forth. */
function inMessage(first: unknown, grow: Grow) {
  const on = {
    ball: {
      actions: reply(({ event }) => ({
        type: 'ball',
        data: grow(Reflect.get(event, 'data') as never),
      })),
    },
  };
  const server = createMachine({ entry: send('receiver', { type: 'ball', data: first }), on });
  return defineProtocol({
    id: 'rally',
    roles: () => ({ server: role(server), receiver: role(createMachine({ on })) }),
    properties: ({ invariant }) => ({
      oneBall: invariant('one ball', (view) => view.messages.length === 1),
    }),
  });
}

const doubtsOf = (result: CheckResult) =>
  (checkJson(result, { spec: 'spec', seconds: 0 }).doubts ?? []).map(({ text }) => text).join(' ');

describe('Data that grows too large', () => {
  const inStore = 'in the context of chart "store"';
  // The counts follow from the limits. For example, 2^17 items fit into 250,000 values, and 2^18
  // don't, so the lists of 2^0 to 2^17 items make 18 states.
  const designs = [
    ['a list that doubles', inContext([1], doubleList), 18, `250,000 values ${inStore}`],
    ['a text that doubles', inContext('a', doubleText), 22, `250,000 values ${inStore}`],
    ['a tree with shared halves', inContext(0, pairUp), 17, `250,000 values ${inStore}`],
    ['a chain of objects', inContext(null, wrap), 500, `500 levels of nested objects ${inStore}`],
    ['a message that doubles', inMessage('a', doubleText), 22, '250,000 values in the event'],
    ['a message that nests', inMessage(0, (inner) => [[[[inner]]]]), 125, '500 levels'],
  ] as const;

  it.each(designs)('ends the plain search without a verdict: %s', (_, protocol, states, text) => {
    const result = checkSync(protocol, { search: 'breadth-first' });
    expect([result.verdict, result.distinctStates]).toEqual(['unknown', states]);
    expect(doubtsOf(result)).toContain(text);
  });

  it('only ends one random walk', () => {
    const result = walkSync(inMessage('a', doubleText), { walks: 10, seed: 1 });
    expect([result.verdict, result.steps]).toEqual(['no violation found', 10 * 21]);
  });

  it('passes within a declared bound that keeps the data small, but not within a wider one', () => {
    const protocol = inContext('a', doubleText);
    expect(checkSync(protocol, { eventsMax: 10 }).verdict).toBe('holds in bounds');
    expect(checkSync(protocol, { eventsMax: 30 }).verdict).toBe('unknown');
    expect(checkSync(protocol, { budgets: { store: { grow: 30 } } }).verdict).toBe('unknown');
  });

  it('gets the offer of a bound', () => {
    const result = checkSync(inContext('a', doubleText), { search: 'auto' });
    expect(result.verdict).toBe('unknown');
    expect(result.offer).toBeDefined();
  });

  it('hides no earlier violation, and lets no later one pass', () => {
    expect(checkSync(inContext('a', doubleText, 15)).verdict).toBe('violated');
    expect(checkSync(inContext('a', doubleText, 25)).verdict).toBe('unknown');
  });

  it('is an error in an initial state', () => {
    const protocol = inContext('a'.repeat(5_000_000), doubleText);
    expect(() => checkSync(protocol)).toThrow('[FL224]');
  });
});
