/* eslint-disable @typescript-eslint/no-explicit-any -- Types would catch these mistakes. */
// A property that reads what can't exist, and a chart that changes a collection behind its frozen methods.
import { checkSync, defineProtocol, role, send } from 'faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';

const client = createMachine({
  context: { name: 'first', queue: [] as number[], seen: new Set([1]), epoch: 0 },
  on: {
    add: {
      guard: ({ context }) => context.queue.length < 3,
      actions: [
        assign({ queue: ({ context }) => [...context.queue, 1] }),
        send('server', ({ context }) => ({ type: 'put', term: context.queue.length })),
      ],
    },
    corrupt: { guard: () => false, actions: assign({ isCorrupt: true } as object) },
  },
});

function checkInvariant(holds: (view: any) => boolean) {
  return checkSync(
    defineProtocol({
      id: 'queue',
      roles: () => ({
        client: role(client, { stimuli: ['add', 'corrupt'] }),
        server: role(createMachine({})),
      }),
      properties: ({ invariant }) => ({ fine: invariant('it is fine', holds) }),
    }),
  );
}

const own = (view: any) => view.process('client').context;

describe('A property', () => {
  it.each<[string, (view: any) => boolean]>([
    ['"lenght" of a list', (view) => !(own(view).queue.lenght > 2)],
    ['"lenght" of a list', (view) => !(own(view).queue.filter(Boolean).lenght > 2)],
    ['"lenght" of a list', (view) => !(view.inFlight('put').lenght > 2)],
    ['"lenght" of a text', (view) => !(own(view).name.lenght > 2)],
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
    expect(() => checkInvariant(holds)).toThrow(`[FL310] The property fine reads ${text}`);
    expect('lenght' in []).toBe(false);
  });

  it('may say that a key which a chart can set is never set', () => {
    const { verdict, properties } = checkInvariant((view) => !own(view).isCorrupt);
    expect([verdict, properties[0]!.missing![0]!.name]).toEqual(['holds', 'isCorrupt']);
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
