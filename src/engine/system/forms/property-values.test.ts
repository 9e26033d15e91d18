import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { checkSync } from '../../../check/check.ts';
import { defineProtocol } from '../../../protocol/protocol.ts';
import { role } from '../../../protocol/role.ts';

type Keys = readonly string[];

/** Two replicas get the keys a and b in any order, and keep what `make` makes of them. */
function verdictOf(make: (keys: Keys) => unknown, isSame: (one: never, other: never) => boolean) {
  const replica = createMachine({
    types: {} as {
      context: { first?: string; data?: unknown };
      events: { type: 'put'; key: string };
    },
    context: {},
    on: {
      put: {
        guard: ({ context, event }) => context.data === undefined && context.first !== event.key,
        actions: assign(({ context: { first }, event: { key } }) =>
          first === undefined ? { first: key } : { first: '', data: make([first, key]) },
        ),
      },
    },
  });
  const stimuli = ['a', 'b'].map((key) => ({ type: 'put' as const, key }));
  const protocol = defineProtocol({
    id: 'replicas',
    roles: () => ({ replica: role(replica, { count: 2, stimuli }) }),
    properties: ({ invariant }) => ({
      same: invariant('both have the same', (view) => {
        const [one, other] = view.all('replica').map(({ context }) => context.data);
        return one === undefined || other === undefined || isSame(one as never, other as never);
      }),
    }),
  });
  return checkSync(protocol).verdict;
}

const record = (keys: Keys) => Object.fromEntries(keys.map((key) => [key, 1]));
const sameText = (one: unknown, other: unknown) => JSON.stringify(one) === JSON.stringify(other);
const sameItems = (one: Iterable<unknown>, other: Iterable<unknown>) =>
  sameText([...one], [...other]);

describe('A property that compares equal values', () => {
  it.each([
    { name: 'a record', make: record, isSame: sameText },
    { name: 'a record in a list', make: (keys: Keys) => [record(keys)], isSame: sameText },
    {
      name: 'each of two records',
      make: (keys: Keys) => [record(keys), record(keys)],
      isSame: sameText,
    },
  ])('is refused if it sees their order, and $name is written in two', ({ make, isSame }) => {
    expect(() => verdictOf(make, isSame)).toThrow(/FL302.*another order/);
  });

  it.each([
    { name: 'a Set', make: (keys: Keys) => new Set(keys), isSame: sameItems },
    {
      name: 'a Map',
      make: (keys: Keys) => new Map(keys.map((key) => [key, 1])),
      isSame: sameItems,
    },
  ])('sees both orders of $name', ({ make, isSame }) => {
    expect(verdictOf(make, isSame)).toBe('violated');
  });

  it('may see their order if all are written in the same one', () => {
    expect(verdictOf((keys) => record(keys.toSorted()), sameText)).toBe('holds');
  });

  it.each([record, (keys: Keys) => new Set(keys)])('may compare them by identity', (make) => {
    expect(verdictOf(make, (one, other) => one === other)).toBe('holds');
  });
});
