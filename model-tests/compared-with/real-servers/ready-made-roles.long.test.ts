import {
  checkSync,
  defineProtocol,
  modelOf,
  plainPalette,
  program,
  propertiesFor,
  role,
  send,
  traceText,
} from '#faultline';
import { Reference } from '#faultline/internal';
import type { Protocol, ViewOf } from '#faultline';
import type { EventData, ReferenceState } from '#faultline/internal';
import { etcd } from 'faultline/specs/etcd';
import { redis, type RedisContext } from 'faultline/specs/redis';
import { table } from 'faultline/specs/table';
import { ensemble } from 'faultline/specs/zookeeper';
import { expectNoViolation } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, type AnyEventObject, type AnyStateMachine } from 'xstate';
import { RoleRunner } from './role-runner.ts';
import { checkWithoutZones } from '../../support/without-zones.ts';

type Roles = ReturnType<Protocol['rolesFor']>;
type View = ViewOf<Roles>;
type Declaration = Parameters<typeof defineProtocol>[0];

const ask = (request: object) => send('server', request as never);

/** A client that sends all its requests at once, and lists the messages that it gets. */
const sending = (...requests: readonly object[]) =>
  role(
    createMachine({
      context: { heard: [] as readonly AnyEventObject[] },
      entry: requests.map(ask),
      on: {
        '*': { actions: assign({ heard: ({ context, event }) => [...context.heard, event] }) },
      },
    }),
  );

const heardIn = (view: View, id = 'client') =>
  (view.process(id).context as { heard: readonly EventData[] }).heard;

function protocolOf(roles: Roles, more: object = {}): Protocol {
  return defineProtocol({ id: 'case', roles: () => roles, ...more } as Declaration);
}

/** A shortest trace to a state that passes a test, if there is one. */
function traceTo(roles: Roles, holds: (view: View) => boolean, more: object = {}) {
  const properties = {
    never: { kind: 'invariant', says: 'never', holds: (view: View) => !holds(view) },
  };
  return checkSync(protocolOf(roles, { properties, ...more })).properties[0]?.trace;
}

const canReach = (...given: Parameters<typeof traceTo>) => traceTo(...given) !== undefined;
const hears = (type: string) => (view: View) => heardIn(view).some((one) => one.type === type);
const txn = (success: readonly object[], compare: readonly object[] = []) => ({
  type: 'txn',
  call: 1,
  compare,
  success,
  failure: [],
});
const put = (name: string, value = 0, lease: string | null = null) => ({
  kind: 'put',
  key: [name],
  value,
  lease,
});
const command = (...args: readonly unknown[]) => ({ type: 'command', args });
const token = { client: 'client', attempt: 1 };
const timed = { time: { timeouts: 'timed', tick: 1000, delayMax: 0 } };

describe('A ready-made server refuses what it does not implement', () => {
  it.each<[string, () => Roles[string], object, string]>([
    ['etcd', etcd, { type: 'put' }, 'the type "put", which is not supported'],
    [
      'etcd',
      etcd,
      txn([], [{ key: ['k'], modRevison: 1 }]),
      '"compare[0].modRevison", which is not supported. This happens in the step "start client".\n  Fix: did you mean "modRevision"?',
    ],
    [
      'etcd',
      etcd,
      txn([], [{ key: ['k'] }]),
      'none of createRevision, modRevision, version, value, lease in "compare[0]"',
    ],
    ['etcd', etcd, txn([{ kind: 'range', under: ['k'], revision: 2 }]), '"success[0].revision"'],
    ['etcd', etcd, txn([{ kind: 'range', under: 'k' }]), '"k" as "success[0].under"'],
    [
      'redis',
      redis,
      command('HSETNX', 'h', 'f', 0),
      '"HSETNX", which is not supported. This happens in the step "start client".\n  Fix: use one of GET,',
    ],
    ['redis', redis, { type: 'get', key: 'k' }, 'Fix: use one of command,'],
    ['redis', redis, { type: 'set', token, nx: true }, 'Fix: leave it out'],
    ['redis', redis, command('SET', 'k', 1, 'PXAT', 5), 'the option "PXAT" of SET'],
    ['redis', redis, command('PEXPIRE', 'k', 5, 'GT'), 'the argument "GT" of PEXPIRE'],
    ['redis', redis, { type: 'exec', commands: [['WATCH', 'k']] }, 'the command "WATCH"'],
    ['redis', redis, { type: 'eval', script: 'unlock' }, 'the script "unlock"'],
    ['redis', redis, { type: 'set', token, key: 'other' }, '"key", which is not supported'],
    ['redis', redis, { type: 'set', token: 'client' }, '"client" as "token"'],
    ['redis', redis, command('BLPOP', 'a', 'b'), '"b" as the timeout of BLPOP'],
    ['table', table, { type: 'select', limit: 1 }, '"limit" but no "orderBy"'],
    ['table', table, { type: 'delete' }, 'neither "row" nor "where"'],
    ['table', table, { type: 'update', row: 'a' }, 'neither "set" nor "add"'],
    ['table', table, { type: 'begin' }, 'the type "begin"'],
    ['table', table, { type: 'read', row: 'a', forUpdate: true }, '"forUpdate"'],
    [
      'table',
      table,
      { type: 'update', row: 'a', set: {}, where: { due: { below: 1 } } },
      '"where.due.below"',
    ],
    [
      'table',
      table,
      { type: 'delete', row: 'a', where: [{ due: [1, 2] }] },
      '[1,2] as "where[0].due"',
    ],
    ['table', table, { type: 'delete', row: 'a', where: { version: undefined } }, 'where.version'],
    [
      'table',
      () => table({}, { columns: ['owner'] }),
      { type: 'delete', row: 'a', where: { ownr: 'a' } },
      'did you mean "owner"?',
    ],
  ])('%s: request %#', (_, server, request, text) => {
    expect(() => checkSync(protocolOf({ server: server(), client: sending(request) }))).toThrow(
      text,
    );
  });

  const range = (fields: object) => txn([{ kind: 'range', ...fields }]);
  const grant = { type: 'leaseGrant', lease: 'a' };
  const zooKeeper = () => ensemble({ clients: ['client'] });

  it.each<[() => Roles[string], object, string, object]>([
    [
      etcd,
      txn([], [{ key: ['k'], create_revision: 0 }]),
      'did you mean "createRevision"?',
      txn([], [{ key: ['k'], createRevision: 0 }]),
    ],
    [
      etcd,
      { ...grant, TTL: 5 },
      "write ttl: 5000 in its place. It is in milliseconds, and etcd's TTL is in seconds.",
      { ...grant, ttl: 5000 },
    ],
    [
      etcd,
      range({ prefix: 'lock/' }),
      "write under: ['lock'] in its place, which matches whole parts of a key.",
      range({ under: ['lock'] }),
    ],
    [
      etcd,
      range({ key: ['lock'], prefix: true }),
      'leave it out, and write "under" in place of "key".',
      range({ under: ['lock'] }),
    ],
    [
      etcd,
      range({ key: 'lock/old' }),
      "write the key as a list of its parts: ['lock', 'old'].",
      range({ key: ['lock', 'old'] }),
    ],
    [
      etcd,
      range({ under: ['/a/b/', 1] }),
      "write the key as a list of its parts: ['', 'a', 'b', 1].",
      range({ under: ['', 'a', 'b', 1] }),
    ],
    [
      redis,
      { type: 'set', token, ex: 2 },
      'write px: 2000 in its place, in milliseconds.',
      { type: 'set', token, px: 2000 },
    ],
    [redis, command('UNLINK', 'k'), 'use DEL.', command('DEL', 'k')],
    [
      zooKeeper,
      { type: 'sync', session: 5 },
      'use session 1, which belongs to client. The first of "clients" has session 1, and "open" returns a new one.',
      { type: 'sync', session: 1 },
    ],
  ])('gives one fix, which works: %#', (server, wrong, fix, right) => {
    const check = (request: object) => () =>
      checkSync(protocolOf({ server: server(), client: sending(request) }));
    expect(check(wrong)).toThrow(expect.objectContaining({ fix }));
    expect(check(right)).not.toThrow();
  });

  it.each<[() => unknown, string]>([
    [
      () => etcd({ expires: 1 } as never),
      'etcd() is called with "expires", which is not supported.\n  Fix: did you mean "expiries"?',
    ],
    [() => etcd({ expiries: 1 }), '"expiries", but without "leases"'],
    [() => redis({ replicas: 1 } as never), 'redis() is called with "replicas"'],
    [() => redis({ ttl: '10s' } as never), '"10s" as "ttl"'],
    [() => table({}, { isolation: 'serializable' } as never), '"isolation"'],
  ])('option %#', (declare, text) => {
    expect(declare).toThrow(text);
  });

  it('names a lifetime that is no whole number of ticks', () => {
    const roles = { server: redis(), client: sending({ type: 'set', token }) };
    expect(() => checkWithoutZones(protocolOf(roles, timed))).toThrow(
      'server has a key, lease or session that lasts 30 ms',
    );
  });
});

describe('The role of etcd', () => {
  const watch = (number: number, name: string) => ({
    type: 'watch',
    watch: number,
    key: [name],
    startRevision: 0,
  });
  const typesIn = (view: View) =>
    heardIn(view)
      .map(({ type }) => type)
      .join();

  it('keeps the order of requests and of watch events, unless it is told not to', () => {
    const client = sending(watch(1, 'k'), txn([put('k', 1)]), txn([put('k', 2)]));
    const goesBack = (view: View) =>
      heardIn(view).find(({ type }) => type === 'watchResponse')?.revision === 3;
    expect(canReach({ server: etcd(), client }, goesBack)).toBe(false);
    expect(canReach({ server: etcd({ ordered: false }), client }, goesBack)).toBe(true);
  });

  it('lets replies overtake a watch event, and the news of an expiry', () => {
    const client = sending(watch(1, 'k'), txn([put('k')]), txn([]));
    expect(
      canReach({ server: etcd(), client }, (view) => typesIn(view) === 'txnResponse,txnResponse'),
    ).toBe(true);
    const server = etcd({ leases: ['client'], expiries: 1 });
    const holder = sending(txn([put('k', 0, 'client')]));
    expect(canReach({ server, client: holder }, (view) => typesIn(view) === 'leaseNotFound')).toBe(
      true,
    );
  });

  it('keeps several watches of a client open', () => {
    const client = sending(watch(1, 'a'), watch(2, 'b'), txn([put('a')]));
    expect(canReach({ server: etcd(), client }, hears('watchResponse'))).toBe(true);
  });

  it('lets an initial lease expire only by `expiries`', () => {
    const keepAlive = { type: 'leaseKeepAlive', lease: 'client' };
    const client = sending(keepAlive, keepAlive);
    expect(canReach({ server: etcd({ leases: ['client'] }), client }, hears('leaseExpired'))).toBe(
      false,
    );
  });

  it('keeps its keys in a crash', () => {
    const client = sending(txn([put('k')]), txn([], [{ key: ['k'], version: 0, result: '>' }]));
    const faults = { crash: { max: 1, restart: true, roles: ['server'] } };
    // With only one reply, the crash may have lost the put before it ran.
    const isLost = (view: View) => heardIn(view)[1]?.succeeded === false;
    expect(canReach({ server: etcd({ ordered: true }), client }, isLost, { faults })).toBe(false);
  });

  /**
   * Takes the key `lock` with a lease, and never releases it. The other client waits until it is
   * deleted.
   */
  function lockWith(
    server: Roles[string],
    grant: object | undefined,
    more: object = {},
    renews = false,
  ) {
    const renewing = {
      after: {
        1000: {
          target: 'holding',
          reenter: true,
          actions: ask({ type: 'leaseKeepAlive', lease: 'holder' }),
        },
      },
    };
    const holder = createMachine({
      entry: [
        ...(grant ? [{ type: 'leaseGrant', lease: 'holder', ...grant }] : []),
        txn([put('lock', 0, 'holder')]),
      ].map(ask),
      initial: 'holding',
      states: { holding: renews ? renewing : {} },
    });
    const client = sending({
      type: 'watch',
      watch: 1,
      key: ['lock'],
      startRevision: 1,
      only: 'delete',
    });
    const isFree = (view: View) =>
      (view.process('server').context as { store: { keys: [] } }).store.keys.length === 0;
    const { leadsTo } = propertiesFor<Roles>();
    const properties = {
      freed: leadsTo('the lock is freed', {
        whenever: (view) => !isFree(view),
        eventually: isFree,
      }),
      freedIfDown: leadsTo('the lock of a crashed holder is freed', {
        whenever: (view) => !view.process('holder').alive && !isFree(view),
        eventually: isFree,
      }),
    };
    const roles = { server, holder: role(holder as AnyStateMachine), client };
    const faults = { crash: { max: 1, roles: ['holder'] } };
    const result = checkSync(
      protocolOf(roles, { properties, faults, network: { order: 'set' }, ...more }),
      { keepGoing: true },
    );
    return result.properties.map(({ verdict }) => verdict);
  }

  it('never relies on the expiry of a lease that is kept alive, but ends that of a crashed client', () => {
    const expected = ['violated', 'holds'];
    expect(lockWith(etcd({ sessions: ['holder'] }), undefined)).toEqual(expected);
    expect(lockWith(etcd(), { keepAlive: true })).toEqual(expected);
    expect(lockWith(etcd(), { keepAlive: true, ttl: 3000 }, timed)).toEqual(expected);
    expect(lockWith(etcd(), { ttl: 3000 }, timed, true)).toEqual(expected);
    expect(
      lockWith(etcd(), {}, { constraint: (view: View) => view.messages.length < 6 }, true)[0],
    ).toBe('violated');
  });

  it('ends a lease that is not renewed', () => {
    expect(lockWith(etcd(), { ttl: 2000 }, timed)).toEqual(['holds', 'holds']);
  });

  it('does not count an expiry as the end of a deadlock', () => {
    const { deadlockFree } = propertiesFor<Roles>();
    const properties = { goesOn: deadlockFree('it goes on', { ends: hears('leaseExpired') }) };
    for (const server of [
      etcd({ leases: ['client'], expiries: 1 }),
      etcd({ sessions: ['client'] }),
    ]) {
      expect(checkSync(protocolOf({ server, client: sending() }, { properties })).verdict).toBe(
        'violated',
      );
    }
  });
});

describe('The role of Redis', () => {
  /** A client that sends one request at once, and another after some time. */
  const later = (first: object, delay: number, second: object) =>
    role(
      createMachine({
        context: { heard: [] as readonly AnyEventObject[] },
        entry: ask(first),
        after: { [delay]: { actions: ask(second) } },
        on: {
          '*': { actions: assign({ heard: ({ context, event }) => [...context.heard, event] }) },
        },
      }),
    );
  const isSetTwice = (view: View) =>
    heardIn(view).filter(({ type, value }) => type === 'ok' || value === 'OK').length === 2;

  it.each<[string, Parameters<typeof redis>[0], object]>([
    ['px', {}, { type: 'set', token, px: 3000 }],
    ['ttl', { ttl: 3000 }, { type: 'set', token }],
    ['EX', {}, command('SET', 'k', 1, 'NX', 'EX', 3)],
  ])('keeps a key as long as %s says', (_, options, set) => {
    const isFreeAfter = (delay: number) =>
      canReach({ server: redis(options), client: later(set, delay, set) }, isSetTwice, timed);
    expect([isFreeAfter(2000), isFreeAfter(3000)]).toEqual([false, true]);
  });

  it.each([{ type: 'set', token, px: 9000 }, command('SET', 'k', 1, 'NX')])(
    'loses its keys in a crash only if it is not persistent: %j',
    (set) => {
      const faults = { crash: { max: 1, restart: true, roles: ['server'] } };
      const time = { timeouts: 'timed', tick: 1000 };
      const isHeld = (view: View) => isSetTwice(view) && view.faults.crashes === 1;
      const stepsWith = (persistent: boolean) =>
        traceTo({ server: redis({ persistent }), client: sending(set, set) }, isHeld, {
          faults,
          time,
        })?.steps;
      expect(stepsWith(false)).toHaveLength(6);
      expect(stepsWith(true)?.length ?? Infinity).toBeGreaterThan(9);
    },
  );

  it('fails a transaction whose watch a restart has ended', () => {
    const client = sending(command('WATCH', 'k'), { type: 'exec', commands: [] });
    const faults = { crash: { max: 1, restart: true, roles: ['server'] } };
    const fails = (view: View) => heardIn(view)[1]?.value === null;
    expect([
      canReach({ server: redis(), client }, fails),
      canReach({ server: redis(), client }, fails, { faults }),
    ]).toEqual([false, true]);
  });

  it('blocks a pop until a push or its timeout', () => {
    const getsAfter = (delay: number, seconds: number) => {
      const client = sending(command('BLPOP', 'jobs', seconds));
      const other = later(command('GET', 'k'), delay, command('RPUSH', 'jobs', 1));
      return ['jobs,1', 'null'].filter((text) =>
        canReach(
          { server: redis(), client, other },
          (view) => String(heardIn(view)[0]?.value) === text,
          timed,
        ),
      );
    };
    expect([getsAfter(3000, 0), getsAfter(1000, 2), getsAfter(3000, 2)]).toEqual([
      ['jobs,1'],
      ['jobs,1'],
      ['null'],
    ]);
  });

  it('takes a request of a blocked client only on another connection', () => {
    const client = sending(command('BLPOP', 'jobs', 0), command('RPUSH', 'jobs', 1));
    const isServed = (view: View) => heardIn(view).length === 2;
    expect(() => canReach({ server: redis(), client }, isServed)).toThrow("ordered: 'pool'");
    expect(canReach({ server: redis({ ordered: 'pool' }), client }, isServed)).toBe(true);
  });

  it('runs a script atomically', () => {
    const server = redis({
      scripts: { double: (call) => call('INCRBY', 'n', Number(call('GET', 'n') ?? 1)) },
    });
    const run = { type: 'eval', script: 'double' };
    const sums = (view: View) =>
      ['client', 'other'].flatMap((id) => heardIn(view, id).map(({ value }) => value));
    const roles = { server, client: sending(run), other: sending(run) };
    expect(canReach(roles, (view) => sums(view).join() === '1,1')).toBe(false);
    expect(canReach(roles, (view) => sums(view).join() === '2,1')).toBe(true);
  });
});

it.each([
  [{ type: 'select' }, true],
  [{ type: 'select', orderBy: 'id' }, false],
  [{ type: 'update', set: { due: 2 }, where: {}, returning: true }, true],
])('The table returns rows in any order unless they are sorted: %j', (request, expected) => {
  const roles = { server: table({ a: {}, b: {} }), client: sending(request) };
  const startsWithB = (view: View) =>
    (heardIn(view)[0]?.rows as { row: string }[] | undefined)?.[0]?.row === 'b';
  expect(canReach(roles, startsWithB)).toBe(expected);
});

it.each<[string, Roles[string], object, (context: never) => boolean]>([
  [
    'A persistent Redis',
    redis({ persistent: true }),
    command('SET', 'a', 1),
    ({ data }: RedisContext) => data?.a !== undefined,
  ],
  [
    'A table',
    table(),
    { type: 'insert', row: 'a', fields: {} },
    ({ rows }: { rows: object }) => 'a' in rows,
  ],
])(
  '%s writes before it replies, even if it crashes in between',
  (_, server, request, hasWritten) => {
    const faults = { crash: { max: 1, roles: ['server'], restart: true, cutsBroadcast: true } };
    const isLost = (view: View) =>
      heardIn(view).length > 0 && !hasWritten(view.process('server').context as never);
    expect(canReach({ server, client: sending(request) }, isLost, { faults })).toBe(false);
  },
);

describe('A table', () => {
  const lastReply = (server: Roles[string], ...requests: readonly object[]) => {
    const runner = new RoleRunner(server);
    return requests.map((request) => runner.request('client', request as EventData)).at(-1)![0];
  };
  const insert = (row: string | number) => ({ type: 'insert', row, fields: {} });
  const byId = { type: 'select', orderBy: 'id' };

  it('compares numeric ids as numbers', () => {
    const claim = { type: 'update', set: { owner: 'ada' }, where: { id: 1 } };
    expect(lastReply(table({ 1: { owner: null } }), claim)).toMatchObject({ count: 1 });
    const remove = { type: 'delete', where: { id: { lt: 10 } } };
    expect(lastReply(table(), insert(9), insert(10), remove)).toMatchObject({ count: 1 });
  });

  it.each<[string, Roles[string], readonly object[], readonly string[]]>([
    ['initial numbers', table({ 10: {}, 9: {} }), [], ['9', '10']],
    ['inserted numbers', table(), [insert(10), insert(9)], ['9', '10']],
    ['initial text', table({ a: {} }), [insert('10'), insert('9')], ['10', '9', 'a']],
    ['listed ids', table({}, { columns: ['id'] }), [insert('10'), insert('9')], ['9', '10']],
    ['inserted text', table({ 9: {} }), [insert('10-retry')], ['10-retry', '9']],
  ])('sorts ids by their type: %s', (_, server, inserts, ids) => {
    expect(lastReply(server, ...inserts, byId)).toMatchObject({
      rows: ids.map((row) => ({ row })),
    });
  });

  it('fills in the column id if it is listed', () => {
    const server = table({ 1: {} }, { columns: ['id', 'due'] });
    expect(lastReply(server, insert('2'), { ...byId, where: { id: 2 } })).toMatchObject({
      rows: [{ fields: { id: 2, due: null } }],
    });
  });

  it.each([
    [{ type: 'delete', where: { id: 1 } }, 'compare or add "a" and 1 in the column "id"'],
    [{ type: 'read', row: 1 }, "are strings, so it can't have the row 1"],
    [{ type: 'select', where: [{}, { done: { ne: 0 } }] }, 'false and 0 in the column "done"'],
    [{ type: 'delete', row: 'b', where: { done: 'no' } }, 'false and "no" in the column "done"'],
  ])('names a comparison of different types: %j', (request, text) => {
    const roles = { server: table({ a: { done: false }, b: {} }), client: sending(request) };
    expect(() => checkSync(protocolOf(roles))).toThrow(text);
  });

  it('stores a quoted number in a numeric column as a number', () => {
    const update = { type: 'update', row: 'a', set: { n: '5', name: '5' }, returning: true };
    const rows = { a: { n: 1, name: 'ada' } };
    expect(lastReply(table(rows), update)).toMatchObject({ fields: { n: 5, name: '5' } });
    const inserted = { type: 'insert', row: 'b', fields: { n: '10' } };
    expect(lastReply(table(rows), inserted, { type: 'read', row: 'b' })).toMatchObject({
      fields: { n: 10 },
    });
  });

  it('adds without "set"', () => {
    const update = { type: 'update', row: 'a', add: { n: 2 }, returning: true };
    expect(lastReply(table({ a: { n: 1 } }), update)).toMatchObject({ fields: { n: 3 } });
  });
});

describe('An error about a request names the step that sends it', () => {
  const actions = ask({ type: 'reed', row: 'a' });
  it.each([
    [{ on: { click: { actions } } }, ['click'], 'stimulus click at client'],
    [
      { entry: ask({ type: 'read', row: 'a' }), on: { row: { actions } } },
      [],
      'deliver row(row=a, fields=null) server → client',
    ],
  ])('chart %#', (config, stimuli, step) => {
    const client = role(createMachine(config as never), { stimuli });
    const protocol = protocolOf({ server: table(), client });
    const named = `This happens in the step "${step}".`;
    expect(() => checkSync(protocol)).toThrow(named);
    const reference = new Reference(modelOf(protocol));
    const explore = (state: ReferenceState): unknown =>
      reference.successors(state).map((next) => explore(next.state));
    expect(() => reference.starts().map(explore)).toThrow(named);
  });
});

it('An error about a request names the start, a delivery to the server, and the step of a program', async () => {
  const checked = (request: object) => () =>
    checkSync(protocolOf({ server: table({ a: {} }), client: sending(request) }));
  expect(checked({ type: 'reed' })).toThrow('This happens in the step "start client".');
  expect(checked({ type: 'read', row: 1 })).toThrow(
    'the step "deliver read(row=1) client → server".',
  );
  const client = program(({ send: request }) => ({
    stimuli: { click: () => request('server', { type: 'reed' }) },
  }));
  await expect(
    expectNoViolation(protocolOf({ server: table(), client }), { seed: 1 }),
  ).rejects.toThrow('This happens in the step "stimulus click at client".');
});

describe('The steps of a ready-made server read like commands', () => {
  const waiter = (name: string) => ({ kind: 'put', key: ['waiters', name], value: 0 });

  it.each<[Roles[string], readonly object[], readonly string[]]>([
    [
      etcd(),
      [txn([waiter('a'), waiter('b')]), txn([{ kind: 'range', under: ['waiters'] }])],
      ['put waiters/a, put waiters/b', 'waiters/a=0', 'range waiters: 2 keys', 'ok: 2 keys (a, b)'],
    ],
    [
      redis(),
      [command('RPUSH', 'jobs', 1, 2), command('LPOP', 'jobs')],
      ['RPUSH jobs 1 2: 2', 'jobs=[1, 2]', 'LPOP jobs: 1'],
    ],
    [
      table(),
      [
        { type: 'insert', row: 'a', fields: { due: 1 } },
        { type: 'update', row: 'a', set: { due: 5 }, where: { due: { lt: 3 } } },
      ],
      ['insert a: 1 row', 'a.due=1', 'update a set due=5 where due<3: 1 row'],
    ],
  ])('server %#', (server, requests, texts) => {
    const trace = traceTo(
      { server, client: sending(...requests) },
      (view) => heardIn(view).length === 2,
    )!;
    const text = traceText(trace, { columns: 80, unicode: true, palette: plainPalette });
    for (const one of texts) expect(text).toContain(one);
  });
});

it('A trace names the replies of Redis in flight, and omits the state of its built-in lock', () => {
  const trace = traceTo({ server: redis(), client: sending(command('INCR', 'n')) }, (view) =>
    view.messages.some(({ type }) => type === 'reply'),
  )!;
  const text = traceText(trace, { columns: 80, unicode: true, palette: plainPalette });
  expect(text).toContain('Still in flight: reply "1" server → client');
  expect(text).not.toContain('absent');
});
