/* oxlint-disable typescript/no-explicit-any -- Types would catch these mistakes. */
// A property that reads what can't exist, and a chart that changes a collection behind its frozen
// methods.
import { checkSync, defineProtocol, monitor, observer, role, send } from 'faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { mistakesIn } from '../../src/engine/audit/mistakes.fixture.ts';

const flags = { blamed: { culprit: 'server' } };
const failed = () => ({ lease: { reason: 'expired' }, failure: 'timeout' });

const client = createMachine({
  context: {
    name: 'first',
    queue: [] as number[],
    seen: new Set([1]),
    epoch: 0,
    lease: { owner: 'ann' },
  },
  on: {
    add: {
      guard: ({ context }) => context.queue.length < 3,
      actions: [
        assign({ queue: ({ context }) => [...context.queue, 1] }),
        send('server', ({ context }) => ({ type: 'put', term: context.queue.length })),
        emit(({ context }) => ({
          type: 'added',
          count: context.queue.length,
          lease: context.lease,
        })),
        emit({ type: 'logged', level: 1 }),
      ],
    },
    corrupt: {
      guard: () => false,
      actions: [
        assign({ isCorrupt: true } as object),
        assign((): object => ({ ...failed(), ...flags.blamed })),
        emit({ type: 'added', isForced: true }),
      ],
    },
  },
});

function checkInvariant(holds: (view: any) => boolean) {
  return checkWith({
    properties: ({ invariant }: any) => ({ fine: invariant('it is fine', holds) }),
  });
}

function checkMonitor(rules: Record<string, (memory: any, event: any) => object | false>) {
  return checkWith({ monitors: { fine: monitor('it is fine', observer({ seen: [] }, rules)) } });
}

function checkWith(fields: object) {
  return checkSync(
    defineProtocol({
      id: 'queue',
      roles: () => ({
        client: role(client, { stimuli: ['add', 'corrupt'] }),
        server: role(createMachine({})),
      }),
      ...fields,
    }),
  );
}

const own = (view: any) => view.process('client').context;
const isLong = (list: any) => list.lenght > 2;
const hasManyKeys = (record: any) => (Object.keys(record) as any).legnth > 2;
const isStale = ({ ballot }: any) => ballot < 1;
const labelOf = (item: any) => item.label ?? item;

describe('A property', () => {
  it.each<[string, (view: any) => boolean]>([
    ['"lenght" of a list', (view) => !(own(view).queue.lenght > 2)],
    ['"lenght" of a list', (view) => !(own(view).queue.filter(Boolean).lenght > 2)],
    ['"lenght" of a list', (view) => !(view.inFlight('put').lenght > 2)],
    ['"lenght" of a text', (view) => !(own(view).name.lenght > 2)],
    ['"lenght" of a list', (view) => !isLong(own(view).queue)],
    ['"legnth" of a list', (view) => !hasManyKeys(own(view).lease)],
    ['"epohc" of a copy', (view) => !({ ...own(view), at: 1 }.epohc > 0)],
    [
      '"ballot" of a copy',
      (view) => !view.messages.some(({ to, ...rest }: any) => to && rest.ballot),
    ],
    ['"lease.epoch", which no context of client', (view) => !(own(view).lease.epoch > 0)],
    ['"lease.term", which no context of client', (view) => !(own(view).lease.term > 0)],
    ['"pasued" of client', (view) => !view.process('client').pasued],
    ['"crashs" of faults', (view) => !(view.faults.crashs > 0)],
    ['"szie" of a Set', (view) => !(own(view).seen.szie > 0)],
    ['"queue.size", which no context of client', (view) => !(own(view).queue.size > 2)],
    ['"term", which no context of client', (view) => !(own(view).term > 2)],
    ['"trem", which no such message', (view) => !view.messages.some((one: any) => one.trem > 2)],
    [
      '"epoch", which no such message',
      (view) => !view.inFlight('put').some(({ epoch }: any) => epoch > 2),
    ],
  ])('is refused if it reads %s', (text, holds) => {
    expect(mistakesIn(checkInvariant(holds))).toContain(`[FL310] The property fine reads ${text}`);
    expect('lenght' in []).toBe(false);
  });

  it.each<[string, (view: any) => boolean]>([
    ['frist', (view) => own(view).name !== 'frist'],
    ['Put', (view) => !view.messages.some(({ type }: any) => type === 'Put')],
  ])('is refused if it compares with the misspelled text %s', (text, holds) => {
    expect(mistakesIn(checkInvariant(holds))).toContain(
      `[FL310] The property fine compares a value with "${text}"`,
    );
  });

  it.each<[string, (view: any) => boolean]>([
    ['a key that only a helper sets', (view) => !own(view).failure],
    ['a key that only a constant has', (view) => !own(view).culprit],
    ['an optional field inside a value', (view) => !own(view).lease.reason],
    ['an optional field of a copy', (view) => !{ ...own(view) }.isCorrupt],
    [
      'a type that other protocols have',
      (view) => !view.messages.some(({ type }: any) => type === 'cut'),
    ],
    ['a text that only a helper has', (view) => own(view).name !== 'timeout'],
    ['a text through a helper for any item', (view) => labelOf(own(view).name) === 'first'],
  ])('may read %s', (_, holds) => expect(checkInvariant(holds).verdict).toBe('holds'));

  it('may say that a key which a chart can set is never set', () => {
    const { verdict, properties } = checkInvariant((view) => !own(view).isCorrupt);
    expect([verdict, properties[0]!.missing![0]!.name]).toEqual(['holds', 'isCorrupt']);
  });
});

describe('A monitor', () => {
  it.each<[string, Parameters<typeof checkMonitor>[0]]>([
    [
      'reads "cuont", which no observation "added"',
      { added: (_, { cuont }) => !(cuont > 2) && {} },
    ],
    [
      'reads "level", which no observation "added"',
      { added: (_, { level }) => !(level > 0) && {} },
    ],
    [
      'reads "epoch", which no observation "added"',
      { added: (_, { epoch }) => !(epoch > 0) && {} },
    ],
    ['reads "ballot"', { added: (_, event) => !isStale(event) && {} }],
    ['reads "lease.holder"', { added: (_, { lease }) => !lease.holder && {} }],
    ['reads "sene", which no context of fine', { added: ({ sene }) => !sene && {} }],
    ['reads "lenght" of a list', { added: ({ seen }) => !isLong(seen) && { seen: [...seen, 1] } }],
    ['reads "cuont" of a copy', { added: (_, event) => !({ ...event }.cuont > 2) && {} }],
    ['asks for the observation "addded"', { addded: () => false }],
  ])('is refused if it %s', (text, rules) => {
    expect(mistakesIn(checkMonitor(rules))).toContain(`[FL310] The monitor fine ${text}`);
  });

  const isQuiet = (_: unknown, { level }: any) => !(level > 1) && {};

  it.each<[string, Parameters<typeof checkMonitor>[0]]>([
    ['isForced', { added: (_, { isForced }) => !isForced && {} }],
    ['level', { added: isQuiet, logged: isQuiet }],
    ['last', { added: ({ last }, { count }) => !last && (count > 5 ? { last: count } : {}) }],
  ])('may read the optional field %s', (name, rules) => {
    const { verdict, properties } = checkMonitor(rules);
    expect([verdict, properties[0]!.missing![0]!.name]).toEqual(['holds', name]);
  });
});

it.each<[string, (context: any) => unknown]>([
  ['a Map', ({ map }) => Map.prototype.set.call(map, 'key', 1)],
  ['a nested Set', ({ lists }) => Set.prototype.clear.call(lists[0].set)],
  ['a Date', ({ date }) => Date.prototype.setTime.call(date, 5)],
])('The library notices a change of %s through its prototype', (_, change) => {
  const chart = createMachine({
    context: () => ({ map: new Map(), lists: [{ set: new Set([1]) }], date: new Date(0) }),
    on: { go: { actions: assign(({ context }) => (change(context), {})) } },
  });
  const roles = () => ({ one: role(chart, { stimuli: ['go'] }) });
  expect(() => checkSync(defineProtocol({ id: 'change', roles }))).toThrow('FL207');
});
