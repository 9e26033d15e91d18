import {
  boolean,
  checkSync,
  defineProtocol,
  integer,
  propertiesFor,
  role,
  type Budgets,
} from 'faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, enqueueActions, raise } from 'xstate';
import type { View } from '../../../src/protocol/view.ts';
import { orders, readings } from './protocols.ts';

const budgetOf = (order: number): Budgets => ({ user: { order } });

describe('A declared budget', () => {
  it('limits each process, and causes no deadlock or livelock', () => {
    const { verdict, properties, distinctStates } = checkSync(orders, {
      parameters: { users: 1 },
      budgets: budgetOf(2),
    });
    // The user is idle or browses after 0, 1 or 2 orders, and each order has a request and a reply
    // in flight.
    expect([verdict, distinctStates]).toEqual(['holds in bounds', 3 * 2 + 2 * 2]);
    for (const { scope } of properties) expect(scope).toEqual({ budgets: budgetOf(2) });
  });

  it('finds a bug with exactly the work that it needs, in a trace without budgets', () => {
    const parameters = { capacity: 5 };
    expect(checkSync(orders, { parameters, budgets: budgetOf(2) }).verdict).toBe('holds in bounds');
    const { trace } = checkSync(orders, { parameters, budgets: budgetOf(3) }).properties[0]!;
    expect([trace!.steps.length, trace!.model.budgets]).toEqual([13, undefined]);
  });

  it('survives a restart', () => {
    const faults = { crash: { max: 1, roles: ['user'], restart: true } };
    const options = { parameters: { users: 1, capacity: 2 }, faults, only: ['fits'] };
    expect(checkSync(orders, { ...options, budgets: budgetOf(1) }).verdict).toBe('holds in bounds');
  });

  it('leaves a goal beyond it unknown', () => {
    const isThird = (view: View) => (view.process('shop').context.orders as unknown[]).length === 3;
    const third = propertiesFor().reachable('a third order arrives', isThird);
    const protocol = { ...orders, properties: { third } };
    const verdictWith = (max: number) => checkSync(protocol, { budgets: budgetOf(max) }).verdict;
    expect([verdictWith(1), verdictWith(2)]).toEqual(['unknown', 'holds']);
  });

  it('comes from the protocol, unless an option replaces it', () => {
    const protocol = { ...orders, budgetsFor: () => ({ user: { order: 1, browse: 0 } }) };
    const scopeWith = (budgets?: Budgets) => checkSync(protocol, { budgets }).properties[0]!.scope;
    expect(scopeWith()).toEqual({ budgets: { user: { order: 1, browse: 0 } } });
    expect(scopeWith(budgetOf(2))).toEqual({ budgets: { user: { order: 2, browse: 0 } } });
  });

  it('can be shared by the sources that begin alike', () => {
    const statesWith = (user: Budgets[string]) =>
      checkSync(orders, { budgets: { user } }).distinctStates;
    expect(statesWith({ 'ord*': 1 })).toBe(statesWith({ order: 1 }));
  });

  it.each([
    ['is written out', raise({ type: 'tick' }, { delay: 100 })],
    ['a function returns', raise(() => ({ type: 'tick' }), { delay: 100 })],
    [
      'enqueueActions raises',
      enqueueActions(({ enqueue }) => enqueue.raise({ type: 'tick' }, { delay: 100 })),
    ],
  ])('limits a timer by the type of its event, which %s', (_, again) => {
    const ticker = createMachine({
      context: { count: 0 },
      entry: again,
      on: {
        tick: { actions: [assign({ count: ({ context }) => Number(context.count) + 1 }), again] },
      },
    } as never);
    const protocol = defineProtocol({ id: 'ticker', roles: () => ({ ticker: role(ticker) }) });
    const options = { budgets: { ticker: { tick: 2 } }, statesMax: 100 };
    expect(checkSync(protocol, options).distinctStates).toBe(3);
  });

  it('must have a source, also if the chart raises events in a function', () => {
    const actions = enqueueActions(({ enqueue }) => enqueue.raise({ type: 'inner' }));
    const chart = createMachine({ on: { begin: { actions } } });
    const roles = () => ({ writer: role(chart, { stimuli: ['begin'] }) });
    const budgets = { writer: { begn: 2 } };
    expect(() => checkSync(defineProtocol({ id: 'raising', roles }), { budgets })).toThrow('FL104');
  });

  it.each(['reply', 'inner'])('is refused for the event "%s", which is no source', (name) => {
    const chart = createMachine({
      on: { begin: { actions: raise({ type: 'inner' }) }, inner: {}, reply: {} },
    });
    const roles = () => ({ writer: role(chart, { stimuli: ['begin'] }) });
    const check = (source: string) =>
      checkSync(defineProtocol({ id: 'events', roles }), { budgets: { writer: { [source]: 2 } } });
    expect(() => check(name)).toThrow(
      /neither a stimulus nor the name of a timer\.\s+Fix: use begin\./,
    );
    expect(check('begin').distinctStates).toBe(1);
  });

  it('limits a stimulus that depends on the state', () => {
    const notes = createMachine({
      context: { ids: [0] },
      on: {
        copy: { actions: assign({ ids: ({ context }) => [...context.ids, context.ids.length] }) },
      },
    });
    const protocol = defineProtocol({
      id: 'notes',
      roles: () => ({
        app: role(notes, {
          stimuli: ({ context }) => context.ids.map((id) => ({ type: 'copy', id })),
        }),
      }),
      properties: ({ invariant }) => ({ any: invariant('anything goes', () => true) }),
    });
    expect(checkSync(protocol, { budgets: { app: { copy: 3 } } }).distinctStates).toBe(4);
    expect(() => checkSync(protocol, { budgets: { app: { coppy: 3 } } })).toThrow('FL104');
  });

  it('is left out if its timer only exists with other parameters', () => {
    const budgets = { sensor: { 1000: 2 }, alarm: { 5000: 1 } };
    const { properties } = checkSync(readings, { budgets, parameters: { alarmMs: 6000 } });
    expect(properties[0]!.scope!.budgets).toEqual({ sensor: { 1000: 2 } });
  });

  it('is left out if its stimulus or its role only exists with other parameters', () => {
    const add = assign({ count: ({ context }) => Number(context.count) + 1 });
    const chart = createMachine({
      context: { count: 0 },
      on: { begin: { actions: add }, cancel: { actions: add } },
    } as never);
    const protocol = defineProtocol({
      id: 'optional',
      parameters: { cancels: boolean(), admin: boolean() },
      roles: ({ cancels, admin }) => ({
        user: role(chart, { stimuli: cancels ? ['begin', 'cancel'] : ['begin'] }),
        ...(admin ? { admin: role(chart, { stimuli: ['begin'] }) } : {}),
      }),
      budgets: { user: { begin: 2, cancel: 1 }, admin: { begin: 4 } },
    });
    const statesWith = (parameters: { cancels?: boolean; admin?: boolean }) =>
      checkSync(protocol, { parameters }).distinctStates;
    expect(statesWith({})).toBe(3);
    expect(statesWith({ cancels: true })).toBe(3 * 2);
    expect(statesWith({ admin: true })).toBe(3 * 5);
  });

  it('is left out if only a higher number selects the chart that has its source', () => {
    const plain = createMachine({ on: { begin: {} } });
    const large = createMachine({ on: { 'job.*': {} } });
    const protocol = defineProtocol({
      id: 'sized',
      parameters: { level: integer({ min: 1, max: 5, default: 1 }) },
      roles: ({ level }) => ({
        user: level < 4 ? role(plain, { stimuli: ['begin'] }) : role(large, { stimuli: ['job.a'] }),
      }),
    });
    expect(checkSync(protocol, { budgets: { user: { 'job*': 1 } } }).distinctStates).toBe(1);
    expect(() => checkSync(protocol, { budgets: { user: { 'jab*': 1 } } })).toThrow('FL104');
  });

  it.each<[unknown, string]>([
    [{ user: { added: 2 } }, 'FL104'],
    [{ users: { order: 2 } }, 'did you mean "user"'],
    [{ user: { ordre: 2 } }, 'did you mean "order"'],
    [{ user: { order: -1 } }, 'FL108'],
    [{ user: { order: '2' } }, 'FL108'],
    [{ user: 2 }, 'a record by stimulus or timer'],
    [3, 'FL108'],
  ])('is refused if it is %j', (budgets, says) => {
    expect(() => checkSync(orders, { budgets: budgets as Budgets })).toThrow(says);
  });
});
