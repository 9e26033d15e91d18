import { check, checkSync, defineProtocol, processIds, role, send } from '#faultline';
import type { Protocol, ViewOf } from '#faultline';
import { etcd } from 'faultline/specs/etcd';
import { redis } from 'faultline/specs/redis';
import { table } from 'faultline/specs/table';
import { describe, expect, it } from 'vitest';
import { createMachine, type AnyEventObject } from 'xstate';

type Roles = ReturnType<Protocol['rolesFor']>;
type View = ViewOf<Roles>;

/** A request, given the client's id and the last reply, and the state to which its reply leads. */
type Call = readonly [
  request: (id: string, reply: AnyEventObject) => object,
  next: (reply: AnyEventObject, id: string) => string,
];

interface Arguments {
  readonly context: { readonly id: string };
  readonly event: AnyEventObject;
}

/** Two clients that make one call in each of these states, and end in `won` or `lost`. */
function clients(calls: Readonly<Record<string, Call>>) {
  const names = [...Object.keys(calls), 'won', 'lost'];
  const stateFor = ([request, next]: Call) => ({
    entry: send('server', (({ context, event }: Arguments) => request(context.id, event)) as never),
    on: {
      '*': names.map((target) => ({
        guard: ({ context, event }: Arguments) => next(event, context.id) === target,
        target,
      })),
    },
  });
  const states = Object.fromEntries(
    Object.entries(calls).map(([name, call]) => [name, stateFor(call)]),
  );
  const chart = createMachine({
    context: ({ input }: { input: Arguments['context'] }) => input,
    initial: names[0],
    states: { ...states, won: {}, lost: {} },
  } as never);
  return role(chart, {
    count: 2,
    input: (({ id }: { id: string }) => ({ id })) as never,
    symmetric: true,
  });
}

const command = (...args: readonly unknown[]) => ({ type: 'command', args });
const txn = (success: readonly object[], compare: readonly object[] = []) => ({
  type: 'txn',
  call: 1,
  compare,
  success,
  failure: [],
});
const winners = (view: View) => view.count('client', (client) => client.matches('won'));

function race(roles: Roles, isSafe = (view: View) => winners(view) <= 1, faults = {}) {
  return defineProtocol({
    id: 'race',
    roles: () => roles,
    faults,
    properties: ({ invariant, reachable }) => ({
      safe: invariant('it is safe', isSafe),
      canWin: reachable('a client wins', (view) => winners(view) > 0),
    }),
  });
}

/** Well-known mistakes, each with its fix. */
const recipes: Readonly<Record<string, (isFixed: boolean) => Protocol>> = {
  'a client of Redis crashes between SETNX and EXPIRE': (isFixed) =>
    race(
      {
        server: redis(),
        client: clients({
          locking: [
            (id) =>
              isFixed ? command('SET', 'lock', id, 'NX', 'EX', 5) : command('SETNX', 'lock', id),
            ({ value }) => (value ? 'expiring' : 'lost'),
          ],
          expiring: [() => command('EXPIRE', 'lock', 5), () => 'won'],
        }),
      },
      (view) => {
        const { data } = view.process('server').context as {
          data?: { lock?: { value: string; px?: number } };
        };
        return (
          data?.lock === undefined ||
          data.lock.px !== undefined ||
          view.process(data.lock.value).alive
        );
      },
      { crash: { max: 1, roles: ['client'] } },
    ),
  'two clients of Redis check and set a key without WATCH': (isFixed) =>
    race({
      server: redis(),
      client: clients({
        watching: [
          () => (isFixed ? command('WATCH', 'seat') : command('UNWATCH')),
          () => 'reading',
        ],
        reading: [
          () => command('GET', 'seat'),
          ({ value }) => (value === null ? 'writing' : 'lost'),
        ],
        writing: [
          (id) => ({ type: 'exec', commands: [['SET', 'seat', id]] }),
          ({ value }) => (value === null ? 'lost' : 'won'),
        ],
      }),
    }),
  'two consumers of a queue in etcd delete the same item': (isFixed) =>
    race({
      server: etcd({ leases: processIds('client', 2) }),
      client: clients({
        filling: [
          () =>
            txn(
              [
                { kind: 'put', key: ['jobs', 'a'], value: 0 },
                { kind: 'put', key: ['filled'], value: 0 },
              ],
              [{ key: ['filled'], version: 0 }],
            ),
          () => 'reading',
        ],
        reading: [
          () => txn([{ kind: 'range', under: ['jobs'], only: 'first' }]),
          ({ found }) =>
            (found as unknown[][] | undefined)?.[0]?.length === 1 ? 'claiming' : 'lost',
        ],
        claiming: [
          (_, { found }) => {
            const [[{ key, modRevision }]] = found as [[{ key: string[]; modRevision: number }]];
            return txn([{ kind: 'delete', key }], isFixed ? [{ key, modRevision }] : []);
          },
          ({ succeeded }) => (succeeded === true ? 'won' : 'lost'),
        ],
      }),
    }),
  'two workers select the same job from a table': (isFixed) =>
    race({
      server: table({ job1: { owner: null } }),
      client: clients({
        selecting: [
          () => ({ type: 'select', where: { owner: null }, orderBy: 'id', limit: 1 }),
          ({ rows }) => ((rows as unknown[]).length > 0 ? 'claiming' : 'lost'),
        ],
        claiming: [
          (owner) => ({
            type: 'update',
            row: 'job1',
            set: { owner },
            where: isFixed ? { owner: null } : {},
          }),
          ({ count }) => (count === 1 ? 'won' : 'lost'),
        ],
      }),
    }),
};

describe.each(Object.entries(recipes))('If %s', (_, recipe) => {
  it('the check finds it, and the fix holds', () => {
    expect([checkSync(recipe(false)).verdict, checkSync(recipe(true)).verdict]).toEqual([
      'violated',
      'holds',
    ]);
  });

  it('the symbolic search and symmetry agree', async () => {
    const plain = checkSync(recipe(true));
    const symbolic = await check(recipe(true), { symbolic: true });
    expect([symbolic.verdict, symbolic.distinctStates]).toEqual(['holds', plain.distinctStates]);
    const merged = checkSync(recipe(true), { symmetry: true });
    expect(merged.verdict).toBe('holds');
    expect(merged.distinctStates).toBeLessThan(plain.distinctStates);
    expect(checkSync(recipe(false), { symmetry: true }).verdict).toBe('violated');
  });
});
