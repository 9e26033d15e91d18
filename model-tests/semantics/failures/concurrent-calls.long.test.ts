/** Calls over gRPC or through a pool that a client hasn't awaited can overtake each other. */
import {
  checkSync,
  checkText,
  plainPalette,
  weak,
  defineProtocol,
  LogFollower,
  modelForLogs,
  role,
  send,
  type Faults,
  type Time,
} from 'faultline';
import { etcd, reads, unguarded } from 'faultline/specs/etcd';
import { redis } from 'faultline/specs/redis';
import { table } from 'faultline/specs/table';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { isExplained, type EventData, type Role } from '#faultline/internal';
import { withServerVersion } from '../../../src/traces/files/earlier-servers.ts';
import { amongPrograms, verdictOfZones, verdictOn } from './every-interpreter.ts';
import { restartOf, twoRequests, withClient } from './restarting-clients.ts';

const timed = { timeouts: 'timed', tick: 1000, delayMax: 1 } as const;
const put = (call: number, key = 'a') =>
  unguarded(call, [{ kind: 'put', key: [key], value: call }]);
const update = (call: number) => ({ type: 'update', call, row: 'a', set: { n: call } });
const sendAll = (...requests: object[]) => requests.map((one) => send('server', one as EventData));

/** A client that sends its requests at once, and judges each reply. */
const pipelining = (requests: object[], isWrong: (event: EventData) => boolean) => ({
  context: { hasRun: true },
  initial: 'waiting',
  states: {
    waiting: {
      entry: sendAll(...requests),
      on: { '*': { guard: ({ event }: { event: EventData }) => isWrong(event), target: 'wrong' } },
    },
    wrong: {},
  },
});

const servers = [
  {
    name: 'etcd',
    make: (ordered?: boolean): Role => etcd(ordered === undefined ? {} : { ordered }),
    write: put,
    read: reads(9, ['a']),
    valueIn: ({ found }: EventData) => (found as { value: number }[][]).flat()[0]?.value,
  },
  {
    name: 'the table',
    make: (ordered?: boolean): Role =>
      table({ a: { n: 0 } }, ordered === undefined ? {} : { ordered }),
    write: update,
    read: { type: 'read', call: 9, row: 'a' },
    valueIn: ({ fields }: EventData) => (fields as { n: number } | undefined)?.n,
  },
];

describe.each(servers)('A call to $name', ({ make, write, read, valueIn }) => {
  const missesWrite = (event: EventData) => event.call === 9 && valueIn(event) !== 1;
  const hasty = (server: Role, time?: Time) =>
    withClient(server, pipelining([write(1), read], missesWrite), {}, time);

  it('overtakes a call that the client has not awaited', async () => {
    expect(await verdictOn(hasty(make()))).toBe('violated');
    expect(verdictOfZones(hasty(make(), timed))).toBe('violated');
    await expect(amongPrograms(hasty(make()))).rejects.toThrow('(right)');
  });

  it('is described as concurrent in the result', () => {
    const textOf = (server: Role) =>
      checkText(checkSync(hasty(server)), {
        columns: 120,
        unicode: true,
        seconds: 0,
        palette: plainPalette,
      });
    expect(textOf(make())).toContain('Concurrent calls to server can overtake each other.');
    expect(textOf(make(true))).toContain('Connections to server keep their order.');
  });

  it('keeps its place with `ordered: true`, and under earlier rules', async () => {
    expect(await verdictOn(hasty(make(true)))).toBe('holds');
    expect(verdictOfZones(hasty(make(true), timed))).toBe('holds');
    expect(checkSync(withServerVersion(hasty(make()), 'beforeLateRequests')).verdict).toBe('holds');
  });

  it('runs after a call that the client has awaited', async () => {
    const client = twoRequests(write(1), read, missesWrite);
    expect(await verdictOn(withClient(make(), client, {}))).toBe('holds');
  });

  it('can undo a later write after the client has given up on it', async () => {
    const is = (call: number) => (step: { event: EventData }) => step.event.call === call;
    const isOld = ({ event }: { event: EventData }) => event.call === 9 && valueIn(event) === 1;
    const client = {
      context: { hasRun: true },
      initial: 'first',
      states: {
        first: { entry: sendAll(write(1)), after: { 1000: 'second' } },
        second: { entry: sendAll(write(2)), on: { '*': { guard: is(2), target: 'reading' } } },
        reading: { entry: sendAll(read), on: { '*': { guard: isOld, target: 'wrong' } } },
        wrong: {},
      },
    };
    expect(await verdictOn(withClient(make(), client, {}))).toBe('violated');
    expect(await verdictOn(withClient(make(true), client, {}))).toBe('holds');
  });

  it.each<[string, Faults, Time?]>([
    ['a restart of the client', restartOf('client')],
    ['a restart of the server', restartOf('server')],
    ['a crash within a step', restartOf('client', true)],
    ['a pause in a timed model', { pause: { max: 1 } }, timed],
  ])('has the same states in each interpreter, with %s', async (_, faults, time = undefined) => {
    const client = pipelining([write(1), write(1), write(2)], () => false);
    expect(await verdictOn(withClient(make(), client, faults, time))).toBe('holds');
  });

  it('can leave in a step that a crash interrupts, while an earlier call never does', () => {
    const sends = (server: Role) => {
      const client = createMachine({
        on: { go: { target: '.sent' } },
        initial: 'idle',
        states: { idle: {}, sent: { entry: sendAll(write(1), write(2)), type: 'final' } },
      });
      return defineProtocol({
        id: 'cut',
        roles: () => ({ server, client: role(client, { stimuli: ['go'] }) }),
        faults: { crash: { max: 1, roles: ['client'], cutsBroadcast: true } },
        properties: ({ stepInvariant }) => ({
          prefix: stepInvariant('the second call never leaves alone', (before, after) => {
            const calls = after.messages.map((one) => (one as EventData).call);
            return before.messages.length > 0 || calls.join() !== '2';
          }),
        }),
      });
    };
    const verdicts = [make(), make(true)].map((server) => checkSync(sends(server)).verdict);
    expect(verdicts).toEqual(['violated', 'holds']);
  });

  it('eventually runs, although a poll keeps overtaking it', () => {
    const client = createMachine({
      entry: sendAll(write(1), read),
      initial: 'polling',
      states: {
        polling: {
          on: {
            '*': [
              { guard: ({ event }) => missesWrite(event), actions: sendAll(read) },
              { guard: ({ event }) => event.call === 9, target: 'done' },
            ],
          },
        },
        done: {},
      },
    });
    const protocol = defineProtocol({
      id: 'polls',
      roles: () => ({ server: make(), client: role(client) }),
      properties: ({ eventually }) => ({
        ends: eventually('the write is seen', (view) => view.process('client').matches('done')),
      }),
    });
    expect(checkSync(protocol).verdict).toBe('holds');
  });
});

describe('The events of etcd', () => {
  const watching = (watches: object[]) => ({
    context: { hasRun: true, revision: 0 },
    initial: 'watching',
    states: {
      watching: {
        entry: sendAll(...watches, put(1, 'a'), put(2, 'b')),
        on: {
          watchResponse: [
            {
              guard: ({ context, event }: { context: { revision: number }; event: EventData }) =>
                (event.revision as number) < context.revision,
              target: 'wrong',
            },
            { actions: assign({ revision: ({ event }) => event.revision as number }) },
          ],
        },
      },
      wrong: {},
    },
  });

  it('overtake those of another watch', async () => {
    const watches = ['a', 'b'].map((key, watch) => ({ type: 'watch', watch, key: [key] }));
    expect(await verdictOn(withClient(etcd(), watching(watches), {}))).toBe('violated');
  });

  it('keep their order within a watch', async () => {
    const client = watching([{ type: 'watch', under: [] }]);
    expect(await verdictOn(withClient(etcd(), client, {}))).toBe('holds');
  });
});

it('lets no write overtake the grant of its lease', async () => {
  const requests = [
    { type: 'leaseGrant', lease: 'mine', call: 1 },
    unguarded(2, [{ kind: 'put', key: ['a'], value: 1, lease: 'mine' }]),
  ];
  const client = pipelining(requests, ({ type }) => type === 'leaseNotFound');
  expect(await verdictOn(withClient(etcd({ ttl: 6000 }), client, {}, timed))).toBe('holds');
});

it('keeps the order of pipelined commands of Redis, which has one connection', async () => {
  const requests = [
    { type: 'command', args: ['SET', 'a', 1] },
    { type: 'command', args: ['GET', 'a'] },
  ];
  const client = pipelining(requests, ({ value }) => value === null);
  expect(await verdictOn(withClient(redis(), client, {}))).toBe('holds');
});

it.each<[string, Role, object[], string[]]>([
  ['a failover', redis({ failovers: 1 }), [{ type: 'command', args: ['SET', 'a', 1] }], ['reply']],
  [
    'a slow watch',
    etcd({ compactions: 1 }),
    [{ type: 'watch', key: ['a'] }, put(1)],
    ['watchResponse', 'watchCanceled'],
  ],
])('ends %s under a fairness that only names deliveries', (...[, server, requests, ends]) => {
  const on = Object.fromEntries(ends.map((type) => [type, 'done']));
  const client = createMachine({
    initial: 'waiting',
    states: { waiting: { entry: sendAll(...requests), on }, done: {} },
  });
  const protocol = defineProtocol({
    id: 'recovery',
    roles: () => ({ server, client: role(client) }),
    properties: ({ eventually }) => ({
      ends: eventually('the client hears of it', (view) => view.process('client').matches('done'), {
        fairness: [weak('deliver')],
      }),
    }),
  });
  expect(checkSync(protocol).verdict).toBe('holds');
});

it('assumes no expiry of a key, although a failover ends under any fairness', () => {
  const setting = send('server', { type: 'command', args: ['SET', 'a', 1, 'PX', 1000] });
  const protocol = defineProtocol({
    id: 'expiry',
    roles: () => ({
      server: redis({ failovers: 1 }),
      client: role(createMachine({ entry: setting })),
    }),
    properties: ({ eventuallyAlways }) => ({
      ends: eventuallyAlways(
        'the key is gone',
        (view) => view.process('server').context.data?.a === undefined,
        { fairness: [weak('deliver')] },
      ),
    }),
  });
  expect(checkSync(protocol).verdict).toBe('violated');
});

it('explains a log in which a call overtakes another, although either could be lost', () => {
  const protocol = defineProtocol({
    id: 'logged',
    roles: () => ({
      server: table({ a: { n: 0 } }),
      client: role(createMachine({ entry: sendAll(update(1), update(2)) })),
    }),
    network: { order: 'unordered', loss: { max: 1 } },
  });
  const follower = new LogFollower(modelForLogs(protocol), { unlogged: ['sent'] });
  const takes = (call: number) =>
    follower.take({
      kind: 'received',
      process: 'server',
      message: { ...update(call), from: 'client' },
    });
  expect([2, 1].map(takes).map(isExplained)).toEqual([true, true]);
});
