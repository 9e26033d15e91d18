import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import {
  boolean,
  checkSync,
  defineProtocol,
  monitor,
  observer,
  role,
  type CheckOptions,
  type Protocol,
} from '../../index.ts';
import { propertiesFor, type Property } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import { mistakesIn } from './mistakes.fixture.ts';

/** Any data, as in a spec without types. */
type Loose = { readonly [key: string]: Loose } & readonly Loose[] & ReadonlyMap<string, Loose>;

const shopWith = (isAudited: boolean) =>
  createMachine({
    context: {
      sales: 0,
      rows: { item: { stock: 2 }, gift: { stock: 1, wrapped: true } },
      lease: null as object | null,
      log: [] as object[],
      locks: {},
      votes: {},
      prices: new Map([['coffee', { amount: 3 }]]),
      buyers: new Set<string>(),
      unused: {},
    },
    on: {
      sell: {
        guard: ({ context }) => context.sales < 2,
        actions: [
          assign(({ context: { sales, rows, log }, self }) => ({
            sales: sales + 1,
            rows: { ...rows, item: { stock: rows.item.stock - 1 } },
            lease: { owner: { name: self.id } },
            log: [...log, { term: sales }],
            locks: sales === 0 ? { 'lock:0': true, seatA: true, ada: true } : {},
            votes: { [self.id]: { ballot: sales } },
            buyers: new Set(['ada']),
          })),
          emit({ type: 'sold' }),
        ],
      },
      ...(isAudited && { audit: { actions: assign({ lease: { owners: [] } }) } }),
      recall: { guard: () => false, actions: assign({ lease: { owned: true } }) },
    },
  });

const { invariant, stepInvariant, eventually } = propertiesFor();
const dataOf = (view: View, id = 'shop1') => view.process(id).context as unknown as Loose;

function missingIn(asked: Property, options?: CheckOptions) {
  const protocol = defineProtocol({
    id: 'shops',
    parameters: { isAudited: boolean({ says: 'whether there are audits', default: false }) },
    roles: ({ isAudited }) => ({
      shop: role(shopWith(isAudited), { count: 2, stimuli: ['sell'] }),
    }),
    mutations: {
      marks: {
        says: 'marks the lease',
        violates: 'asked',
        charts: { shop: () => createMachine({ context: { lease: { ownerr: 1 } } }) },
      },
    },
    properties: { asked },
  });
  return refusedIn(protocol, options);
}

/**
 * The key that a check refuses, with the one that it suggests. A key that is only doubted fails the
 * test.
 */
function refusedIn(protocol: Protocol, options?: CheckOptions): readonly string[] {
  const result = checkSync(protocol, options);
  const found = /\[FL310\].* reads "(.*?)".* Fix: .*?"(.*?)"/.exec(mistakesIn(result));
  if (found !== null) return [`${found[1]} for ${found[2]}`];
  expect(result.properties[0]!.missing).toBeUndefined();
  return [];
}

const reading = (read: (context: Loose, view: View) => unknown) =>
  invariant('it holds', (view: View) => read(dataOf(view), view) !== 'bad');
const stockOf = (row: Loose | undefined) => row?.stok;

describe('A misspelled key inside a value of a context', () => {
  it.each<[string, Parameters<typeof reading>[0], string]>([
    ['a column', ({ rows }) => rows!.item?.stok, 'rows.item.stok for rows.item.stock'],
    ['another separator', ({ locks }) => locks!['lock-0'], 'locks.lock-0 for locks.lock:0'],
    ['another case', ({ locks }) => locks!.seat_a, 'locks.seat_a for locks.seatA'],
    [
      'a computed key, once',
      ({ locks, log }) => locks![`lokc:${log!.length}`],
      'locks.lokc:0 for locks.lock:0',
    ],
    ['a row', ({ rows }) => rows!.itme?.stock, 'rows.itme for rows.item'],
    ['in a helper', ({ rows }) => stockOf(rows!.item), 'rows.item.stok for rows.item.stock'],
    [
      'in every row, once',
      ({ rows }) => Object.values(rows!).map(stockOf),
      'rows.item.stok for rows.item.stock',
    ],
    [
      'in a value that is null at first',
      ({ lease }) => lease?.owner!.nmae,
      'lease.owner.nmae for lease.owner.name',
    ],
    [
      'in the items of a list',
      ({ log }) => log!.some((one) => one.trem),
      'log[].trem for log[].term',
    ],
    ['a key that comes and goes', ({ locks }) => locks!['lokc:0'], 'locks.lokc:0 for locks.lock:0'],
    ['tested with "in"', ({ locks }) => 'lokc:0' in locks!, 'locks.lokc:0 for locks.lock:0'],
    ['tested with hasOwn', ({ rows }) => Object.hasOwn(rows!, 'gifts'), 'rows.gifts for rows.gift'],
    ['tested in the context itself', (context) => 'leese' in context, 'leese for lease'],
    ['the key of a Map', ({ prices }) => prices!.get('cofee'), 'prices.cofee for prices.coffee'],
    [
      'in the values of a Map',
      ({ prices }) => prices!.get('coffee')!.amuont,
      'prices[].amuont for prices[].amount',
    ],
    [
      'under the id of a process',
      ({ votes }) => votes!.shop1?.balot,
      'votes.shop1.balot for votes.shop1.ballot',
    ],
    [
      'read in one state only',
      ({ log, rows }, view) =>
        log!.length === 2 && dataOf(view, 'shop2').log!.length === 1 && rows!.item!.stok,
      'rows.item.stok for rows.item.stock',
    ],
  ])('is named: %s', (_name, read, expected) => {
    expect(missingIn(reading(read))).toEqual([expected]);
  });

  it('is named without a likeness if the property spells out a field that a row never has', () => {
    const column = invariant('it lasts', (view: View) => !dataOf(view).rows!.item?.quantity);
    const field = invariant('it is new', (view: View) => !dataOf(view).log![0]?.epoch);
    expect(missingIn(column)).toEqual(['rows.item.quantity for rows.item.stock']);
    expect(missingIn(field)).toEqual(['log[].epoch for log[].term']);
  });

  it('is named if a Set is asked for its length', () => {
    const asked = invariant('few buy', (view: View) => dataOf(view).buyers!.length !== 2);
    expect(missingIn(asked)).toEqual(['buyers.length for buyers.size']);
  });

  it.each<[string, Property, CheckOptions?]>([
    [
      'a step invariant',
      stepInvariant('it stays', (_: View, after: View) => !stockOf(dataOf(after).rows!.item)),
    ],
    ['liveness', eventually('it comes', (view: View) => !stockOf(dataOf(view).rows!.item))],
    ['a depth-first search', reading(({ rows }) => stockOf(rows!.item)), { search: 'depth-first' }],
  ])('is named for %s', (_name, asked, options) => {
    expect(missingIn(asked, options)).toEqual(['rows.item.stok for rows.item.stock']);
  });

  it('is named if it is read only late in a long search', () => {
    const counter = createMachine({
      context: { row: { count: 0 } },
      on: {
        up: {
          guard: ({ context }) => context.row.count < 3000,
          actions: assign({ row: ({ context }) => ({ count: context.row.count + 1 }) }),
        },
      },
    });
    const asked = invariant('it holds', (view: View) => {
      const { row } = dataOf(view, 'counter');
      return Number(row!.count) < 2000 || row!.cuont === undefined;
    });
    const roles = () => ({ counter: role(counter, { stimuli: ['up'] }) });
    const protocol = defineProtocol({ id: 'long', roles, properties: { asked } });
    expect(refusedIn(protocol)).toEqual(['row.cuont for row.count']);
  });
});

it.each<[string, Parameters<typeof reading>[0]]>([
  ['a key that comes and goes', ({ locks }) => locks!['lock:0']],
  ['a field that only another row has', ({ rows }) => rows!.item!.wrapped],
  ['a process that never has an entry', ({ votes }) => votes!.shop2],
  ['a key that is computed from the state', ({ locks, log }) => locks![`lock:${log!.length + 5}`]],
  ['a key with another letter at its end', ({ locks }) => locks!.seatB],
  ['another short name', ({ locks }) => locks!.bad],
  ['an index beyond a list', ({ log }) => log![7]?.term],
  ['a field that an untaken transition sets', ({ lease }) => lease?.owned],
  ['a field that is set with other parameters', ({ lease }) => lease?.owners],
  ['a field that a mutation sets', ({ lease }) => lease?.ownerr],
  ['a key without a similar one', ({ locks }) => locks!.corrupted],
  ['another form of a word', ({ locks }) => locks!.unlock ?? locks!.locs],
  ['a test for such a key in the context', (context) => 'corrupted' in context],
  ['a record that stays empty', ({ unused }) => unused!.stok],
  ['a key that a Map never has', ({ prices }) => prices!.has('tea')],
  ['a helper for any collection', ({ log }) => log!.size ?? log!.length],
  ['a value as JSON', ({ rows }) => JSON.stringify(rows)],
  [
    'a key that is read only if equal values are two objects',
    ({ rows }, view) =>
      rows!.gift === dataOf(view, 'shop2').rows!.gift || stockOf(rows!.gift) === undefined,
  ],
])('No key is missing for %s', (_name, read) => {
  expect(missingIn(reading(read))).toEqual([]);
});

describe('A misspelled key of a table', () => {
  const shop = role(shopWith(false), { stimuli: ['sell'] });

  it.each([
    ['lokc:0', [{ of: 'context', name: 'locks.lokc:0', nearest: 'locks.lock:0' }]],
    ['lock:7', undefined],
  ])('is named in a function "stimuli": %s', (key, missing) => {
    const choosing = role(shopWith(false), {
      stimuli: ({ context }) => (key in context.locks ? [] : ['sell']),
    });
    const { coverage } = checkSync(defineProtocol({ id: 'shop', roles: () => ({ choosing }) }));
    expect(coverage.unoffered?.[0]?.missing).toEqual(missing);
  });

  it.each([
    ['cofee', ['prices.cofee']],
    ['tea', undefined],
  ])('is named in a monitor: %s', (key, names) => {
    const watch = observer(
      { prices: new Map([['coffee', 3]]) },
      { sold: ({ prices }) => !prices.has(key) && {} },
    );
    const protocol = defineProtocol({
      id: 'shop',
      roles: () => ({ shop }),
      monitors: { asked: monitor('it holds', watch) },
    });
    expect(checkSync(protocol).properties[0]!.missing?.map(({ name }) => name)).toEqual(names);
  });
});
