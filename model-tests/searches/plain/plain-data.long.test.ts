import { checkSync, defineProtocol, role } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';

describe('Durable data', () => {
  const garage = (slots: readonly unknown[], crashes: number) =>
    defineProtocol({
      id: 'garage',
      title: 'A garage',
      faults: { crash: { max: crashes, restart: true } },
      roles: () => ({
        garage: role(
          setup({
            types: {
              context: {} as { slots: readonly unknown[]; owner: string | undefined },
              events: {} as { type: 'park' },
            },
          }).createMachine({
            context: { slots: ['car'], owner: undefined },
            on: { park: { actions: assign({ slots }) } },
          }),
          { durable: ['slots', 'owner'], stimuli: [{ type: 'park' }] },
        ),
      }),
    });

  it.each([0, 1])('is refused if a disk would change it, with %i crashes', (crashes) => {
    expect(() => checkSync(garage([undefined], crashes))).toThrow(
      '[FL202] The value at slots[0] in the durable context of garage is undefined, which JSON does not keep.',
    );
  });

  it('can leave a key of the context undefined', () => {
    expect(checkSync(garage([null], 1)).verdict).toBe('holds');
  });
});

/** What a property sees of a process. */
interface Cart {
  readonly context: Readonly<Record<string, unknown>>;
}

describe('Properties see data', () => {
  const cart = setup({
    types: {
      context: {} as { items: readonly string[]; count: number; last: object | null },
      events: {} as { type: 'both' } | { type: 'fill' } | { type: 'count' } | { type: 'empty' },
    },
  }).createMachine({
    context: () => ({ items: [], count: 0, last: null }),
    on: {
      both: { actions: assign({ items: () => ['book'], count: 1 }) },
      fill: {
        actions: assign({ items: () => ['book'], last: () => ({ type: 'fill', by: 'me' }) }),
      },
      count: { actions: assign({ count: 1 }) },
      empty: { actions: assign({ items: () => [], count: 0 }) },
    },
  });
  const protocolWith = (test: (before: Cart, after: Cart) => boolean) =>
    defineProtocol({
      id: 'cart',
      title: 'A cart',
      roles: () => ({
        one: role(cart, {
          count: 2,
          stimuli: [{ type: 'fill' }, { type: 'both' }, { type: 'count' }, { type: 'empty' }],
        }),
      }),
      properties: ({ stepInvariant }) => ({
        good: stepInvariant('it is good', (before, after) =>
          test(before.processes[0]!, after.processes[0]!),
        ),
      }),
    });
  const lengthOf = (test: (before: Cart, after: Cart) => boolean) =>
    checkSync(protocolWith(test)).properties[0]?.trace?.steps.length;

  it('in which equal values are one object, also before and after a step', () => {
    const isSame = (before: Cart, after: Cart) => before.context.items === after.context.items;
    expect(lengthOf((before, after) => isSame(before, after) || after.context.count === 0)).toBe(1);
    // With a full cart, counting keeps the list, and so does filling it again with an equal one.
    const isEqual = (before: Cart, after: Cart) =>
      String(before.context.items) === String(after.context.items);
    expect(
      lengthOf((before, after) => isSame(before, after) === isEqual(before, after)),
    ).toBeUndefined();
  });

  it('and can change none of it', () => {
    const change = 'The property "good" threw an error: Cannot';
    const by = (test: (cart: Cart) => unknown) => () => lengthOf((before) => test(before) === 0);
    expect(by(({ context }) => (context.items as string[]).push('pen'))).toThrow(change);
    expect(by(({ context }) => Object.assign(context, { count: 2 }))).toThrow(change);
    expect(by((cart) => Object.assign(cart, { id: 'two' }))).toThrow(change);
  });

  it('and must not compare texts that depend on the order of keys', () => {
    const text = '{"type":"fill","by":"me"}';
    const isOther = (_: Cart, { context }: Cart) => JSON.stringify(context.last) !== text;
    expect(() => lengthOf(isOther)).toThrow('when the keys of an object are in another order');
  });

  it('and must not keep a memory', () => {
    let highest = 0;
    const grows = (_: Cart, { context }: Cart) => {
      const count = context.count as number;
      highest = Math.max(highest, count);
      return count === highest;
    };
    expect(() => lengthOf(grows)).toThrow('gave two answers for the same state');
    let asked = 0;
    expect(() => lengthOf(() => (asked += 1) < 3)).toThrow('gave two answers for the same state');
  });
});

describe('A context may hold a Map', () => {
  type Votes = ReadonlyMap<string, bigint>;
  const vote = (name: string) =>
    assign<{ votes: Votes }, { type: string }, undefined, { type: string }, never>({
      votes: ({ context }) => new Map(context.votes).set(name, 1n),
    });
  const protocolWith = (add: object, test: (votes: Votes) => boolean) =>
    defineProtocol({
      id: 'votes',
      title: 'Votes',
      roles: () => ({
        box: role(
          setup({ types: { context: {} as { votes: Votes } } }).createMachine({
            context: () => ({ votes: new Map<string, bigint>() }),
            on: { a: { actions: vote('a') }, b: { actions: vote('b') }, ...add },
          }),
          { stimuli: [{ type: 'a' }, { type: 'b' }, { type: 'c' }] },
        ),
      }),
      properties: ({ invariant }) => ({
        good: invariant('it is good', (view) =>
          test((view.process('box').context as { votes: Votes }).votes),
        ),
      }),
    });
  const withVoteC = { c: { actions: vote('c') } };

  it('whatever the order of its entries, and properties can read it', () => {
    const protocol = protocolWith(withVoteC, (votes) => votes.size < 3 || votes.get('a') !== 1n);
    const { verdict, properties } = checkSync(protocol);
    expect([verdict, properties[0]?.trace?.steps.length]).toEqual(['violated', 3]);
    expect(properties[0]?.trace?.steps.at(-1)?.state.processes[0]?.context).toEqual({
      votes: {
        Map: [
          ['a', '1n'],
          ['b', '1n'],
          ['c', '1n'],
        ],
      },
    });
    expect(checkSync(protocolWith(withVoteC, () => true)).distinctStates).toBe(8);
  });

  it('that neither charts nor properties change in place', () => {
    const inPlace = ({ context }: { context: { votes: Map<string, bigint> } }) => ({
      votes: context.votes.set('c', 1n),
    });
    const writing = protocolWith({ c: { actions: assign(inPlace as never) } }, () => true);
    expect(() => checkSync(writing)).toThrow('[FL207]');
    const reading = protocolWith(withVoteC, (votes) => (votes as Map<string, bigint>).delete('a'));
    expect(() => checkSync(reading)).toThrow('The property "good" threw an error: Cannot');
  });
});
