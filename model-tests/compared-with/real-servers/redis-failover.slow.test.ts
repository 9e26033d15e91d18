import {
  checkSync,
  defineProtocol,
  plainPalette,
  propertiesFor,
  role,
  send,
  traceText,
  weak,
} from '#faultline';
import type { Protocol, ViewOf } from '#faultline';
import * as fc from 'fast-check';
import { redis, type RedisContext, type RedisScript } from 'faultline/specs/redis';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, type AnyEventObject } from 'xstate';
import { wordedDoubts } from '../../../src/report/worded.fixture.ts';

type Roles = ReturnType<Protocol['rolesFor']>;
type View = ViewOf<Roles>;

const { invariant, reachable, deadlockFree, leadsTo } = propertiesFor<Roles>();
const command = (...args: readonly (string | number)[]) => ({ type: 'command', args });
const token = { client: 'client', attempt: 1 };
const timed = { time: { timeouts: 'timed', delayMax: 0 } };
const crash = { faults: { crash: { max: 1, restart: true, roles: ['server'] } } };

/** A request, or the milliseconds to wait. */
type Step = number | { readonly type: string; readonly [field: string]: unknown };

/** A client that takes these steps one after another, and lists its replies. */
function client(...steps: readonly Step[]) {
  const note = assign({
    heard: ({ context, event }: { context: { heard: string[] }; event: AnyEventObject }) => [
      ...context.heard,
      String(event.type === 'reply' ? event.value : (event.fence ?? event.type)),
    ],
  });
  const states = steps.map((step, index) => {
    const target = `step${index + 1}`;
    if (typeof step === 'number') return { after: { [step]: target } };
    const { to = 'server', ...request } = step;
    const entry = send(String(to), request as never);
    if (step.type === 'compareAndDelete') return { entry, always: target };
    return { entry, on: { '*': { target, actions: note } } };
  });
  const named = [...states, { tags: 'done' }].map((state, index) => [`step${index}`, state]);
  return role(
    createMachine({
      context: { heard: [] },
      initial: 'step0',
      states: Object.fromEntries(named) as object,
    } as never),
  );
}

const isDone = (view: View) => view.process('client').hasTag('done');
const heardIn = (view: View) =>
  (view.process('client').context as { heard: string[] }).heard.join(' ');

function check(roles: Roles, properties: object, more: object = {}) {
  const protocol: Protocol = defineProtocol({
    id: 'failover',
    roles: () => roles,
    properties,
    ...more,
  } as never);
  return checkSync(protocol, { keepGoing: true });
}

/** Expects that the client can end with each of these lists of replies, and with no other. */
function expectOutcomes(roles: Roles, outcomes: readonly string[], more: object = {}): void {
  const properties = {
    only: invariant('no other', (view) => !isDone(view) || outcomes.includes(heardIn(view))),
    ...Object.fromEntries(
      outcomes.map((one, index) => [
        `outcome${index}`,
        reachable(one, (view) => isDone(view) && heardIn(view) === one),
      ]),
    ),
  };
  const wrong = check(roles, properties, more).properties.filter(
    ({ verdict }) => verdict !== 'holds',
  );
  expect(wrong.map(({ name }) => properties[name as 'only'].says)).toEqual([]);
}

describe('A failover of Redis', () => {
  const server = redis({ failovers: 1, resends: false, splitBrain: false });
  const redeemTwice = client(
    command('SET', 'voucher', 10),
    command('DEL', 'voucher'),
    command('DEL', 'voucher'),
  );

  it('can bring a deleted key back, which a crash cannot', () => {
    expectOutcomes({ server, client: redeemTwice }, ['OK 1 0', 'OK 0 0', 'OK 1 1']);
    expectOutcomes(
      { server: redis({ persistent: false }), client: redeemTwice },
      ['OK 1 0', 'OK 0 0'],
      crash,
    );
  });

  it('says in a trace which writes it loses', () => {
    const once = invariant('once', (view) => heardIn(view) !== 'OK 1 1');
    const trace = check({ server, client: redeemTwice }, { once }).properties[0]!.trace!;
    const text = traceText(trace, { columns: 160, unicode: true, palette: plainPalette });
    expect(trace.steps).toHaveLength(8);
    expect(text).toContain('replica: voucher=10');
    expect(trace.steps.map(({ says }) => says)).toContain(
      'server fails over and loses the deletion of voucher',
    );
  });

  it('can go back further than the one before', () => {
    const incr = command('INCR', 'n');
    const get = command('GET', 'n');
    const goesBack = reachable('back', (view) => heardIn(view) === '1 2 3 2 1');
    const verdicts = [1, 2].map(
      (failovers) =>
        check(
          { server: redis({ failovers }), client: client(incr, incr, incr, get, get) },
          { goesBack },
        ).verdict,
    );
    expect(verdicts).toEqual(['violated', 'holds']);
  });

  it('fails a transaction that relies on a watch, or runs it unguarded', () => {
    const watcher = client(command('WATCH', 'k'), { type: 'exec', commands: [['INCR', 'n']] });
    expectOutcomes({ server, client: watcher }, ['OK 1', 'OK null']);
  });

  it('can keep a push and lose the pop of a blocked client, who is then served again', () => {
    const pop = command('BLPOP', 'jobs', 0);
    const roles = {
      server,
      client: client(pop, pop),
      producer: client(2, command('RPUSH', 'jobs', 'a')),
    };
    expectOutcomes(roles, ['jobs,a jobs,a'], timed);
  });

  it('can lose the second of two pops that one transaction unblocks', () => {
    const pop = command('BLPOP', 'jobs', 0);
    const commands = [
      ['RPUSH', 'jobs', 'a', 'b'],
      ['PEXPIRE', 'jobs', 3],
    ];
    const rolesWith = (waitMs: number) => ({
      server,
      first: client(pop),
      client: client(1, pop, waitMs, command('LRANGE', 'jobs', 0, -1)),
      producer: client(2, { type: 'exec', commands }),
    });
    // The client gets the first value if the failover has ended the other pop.
    expectOutcomes(rolesWith(2), ['jobs,a b', 'jobs,b ', 'jobs,b b', 'jobs,b a,b'], timed);
    expectOutcomes(rolesWith(4), ['jobs,a ', 'jobs,b '], timed);
  });

  it('can restore the keys that a crash without persistence has lost', () => {
    const get = command('GET', 'k');
    const roles = {
      server: redis({ failovers: 1, persistent: false, splitBrain: false }),
      client: client(command('SET', 'k', 1), get, get),
    };
    expectOutcomes(roles, ['OK 1 1', 'OK 1 null', 'OK null null', 'OK null 1'], crash);
  });

  it.each([true, false])('is not repeated after a crash (persistent: %s)', (persistent) => {
    const set = { type: 'set', token, px: 9 };
    const roles = {
      server: redis({ failovers: 1, persistent }),
      client: client(set, set, set, set),
    };
    const grantsAtMost = (count: number) =>
      invariant('few', (view) => heardIn(view).split('1').length - 1 <= count);
    const grants = persistent ? 2 : 3;
    const { properties } = check(
      roles,
      { enough: grantsAtMost(grants), few: grantsAtMost(grants - 1) },
      { ...timed, ...crash },
    );
    expect(properties.map(({ verdict }) => verdict)).toEqual(['holds', 'violated']);
  });

  it('is counted for each server', () => {
    const steps = ['server1', 'server1', 'server2', 'server2'].map((to) => ({
      ...command('INCR', 'n'),
      to,
    }));
    const roles = {
      server: redis({ count: 2, failovers: 1, resends: false }),
      client: client(...steps),
    };
    expectOutcomes(roles, ['1 2 1 2', '1 1 1 2', '1 2 1 1', '1 1 1 1']);
  });

  it('does not end a deadlock, and is not fair', () => {
    const keyIn = (view: View) => (view.process('server').context as RedisContext).data?.k;
    const isGone = (view: View) => isDone(view) && keyIn(view) === undefined;
    const goal = { whenever: isDone, eventually: isGone };
    const fairness = [weak('deliver'), weak('timeout'), weak('stimulus')];
    const properties = {
      goesOn: deadlockFree('goes on', { ends: isGone }),
      gone: leadsTo('gone', goal, { fairness }),
    };
    const verdictsAfter = (...steps: readonly Step[]) =>
      check(
        { server: redis({ failovers: 1 }), client: client(...steps) },
        properties,
      ).properties.map(({ verdict }) => verdict);
    expect(verdictsAfter(command('SET', 'k', 1))).toEqual(['violated', 'violated']);
    // A key that comes back expires, unless the failover has lost its time to live.
    expect(verdictsAfter(command('SET', 'k', 1, 'PX', 5), command('DEL', 'k'))).toEqual([
      'holds',
      'holds',
    ]);
    expect(verdictsAfter(command('SET', 'k', 1), command('PEXPIRE', 'k', 5))).toEqual([
      'violated',
      'violated',
    ]);
  });

  it.each([command('SET', 'k', 1), { type: 'set', token }])(
    'adds no warning to a verdict: %j',
    (write) => {
      const fine = invariant('fine', (view) => view.messages.length <= 1);
      const result = check({ server, client: client(write) }, { fine });
      expect(wordedDoubts(result, ['vacuous'])).toEqual([]);
    },
  );

  it('leaves finitely many states if a client writes forever', () => {
    const entry = send('server', command('SET', 'k', 1, 'PX', 5) as never);
    const writer = role(createMachine({ entry, on: { reply: { actions: entry } } }));
    const properties = { fine: invariant('fine', (view) => view.messages.length <= 1) };
    expect(check({ server: redis({ failovers: 2 }), writer }, properties).verdict).toBe('holds');
  });
});

/** Keys with the time at which they expire. The built-in lock is the keys `lock` and `fence`. */
type Keys = Record<string, { value: number; px?: number; until?: number } | undefined>;

/** Executes a step in the plain model. Returns its reply, if it has one. */
function execute(keys: Keys, step: Exclude<Step, number>, now: number): unknown {
  const lifetime = (px: unknown) => (typeof px === 'number' ? { px, until: now + px } : {});
  const run = (...args: unknown[]) => execute(keys, { type: 'command', args }, now);
  const [name = step.type, key = 'lock', first, , px] = (step.args ?? []) as [
    string?,
    string?,
    ...number[],
  ];
  const old = keys[key];
  switch (name) {
    case 'GET':
      return old?.value ?? 'null';
    case 'SET':
      keys[key] = { value: first!, ...lifetime(px) };
      return 'OK';
    case 'INCR':
      keys[key] = { ...old, value: (old?.value ?? 0) + 1 };
      return keys[key].value;
    case 'DEL':
    case 'compareAndDelete':
      keys[key] = undefined;
      return name === 'DEL' ? Number(old !== undefined) : undefined;
    case 'PEXPIRE':
      keys[key] = old && { ...old, ...lifetime(first) };
      return Number(old !== undefined);
    case 'set':
      keys.lock ??= { value: 0, ...lifetime(step.px ?? 3) };
      return old ? 'nil' : run('INCR', 'fence');
    case 'compareAndExpire':
      keys.lock = old && { ...old, ...lifetime(step.px ?? old.px) };
      return old ? 'extended' : 'notExtended';
    case 'exec':
      return (step.commands as unknown[][])
        .map((args) => run(...args))
        .join()
        .replaceAll('null', '');
    default:
      return [run('INCR', 'a'), run('INCR', 'b')].join();
  }
}

/**
 * All lists of replies, from a model that keeps every request, and can cut off that list before any
 * step, or before a reply.
 */
function plainOutcomes(steps: readonly Step[], failovers: number): readonly string[] {
  type Entry = readonly [step: Exclude<Step, number>, time: number];
  const outcomes = new Set<string>();
  const replay = (log: readonly Entry[]) => {
    const keys: Keys = {};
    const replies = log.map(([step, time]) => {
      for (const key in keys) if ((keys[key]?.until ?? Infinity) <= time) keys[key] = undefined;
      return execute(keys, step, time);
    });
    return replies.at(-1) ?? [];
  };
  const visit = (index: number, log: readonly Entry[], left: number, heard: unknown[]): void => {
    const step = steps[index];
    if (step === undefined) return void outcomes.add(heard.join(' '));
    if (typeof step === 'number') return visit(index + 1, log, left, heard);
    if (left > 0) for (const kept of log.keys()) visit(index, log.slice(0, kept), left - 1, heard);
    const waits = steps.slice(0, index).filter((one) => typeof one === 'number');
    const longer = [...log, [step, waits.reduce((sum, ms) => sum + ms, 0)] as const];
    visit(index + 1, longer, left, heard.concat(replay(longer)));
    // The library resends the request. A release has no reply, so the requests after it can have
    // run as well.
    let sent: readonly Entry[] = log;
    for (const next of left > 0 ? steps.slice(index) : []) {
      if (typeof next === 'number') break;
      sent = [...sent, [next, longer.at(-1)![1]]];
      visit(index, sent, left - 1, heard);
      if (next.type !== 'compareAndDelete') break;
    }
  };
  visit(0, [], failovers, []);
  return [...outcomes];
}

describe('The role of Redis has the outcomes of a model with the whole list of writes', () => {
  const both: RedisScript = (call) => [call('INCR', 'a'), call('INCR', 'b')];
  // Lifetimes are odd and waits are even, so no request arrives just when a key expires.
  const px = fc.constantFrom(1, 3, 5);
  const read = {
    type: 'exec',
    commands: [
      ['GET', 'a'],
      ['GET', 'b'],
    ],
  };
  const onKeys = fc.oneof(
    px.map((ms) => command('SET', 'a', 7, 'PX', ms)),
    px.map((ms) => command('PEXPIRE', 'a', ms)),
    fc.constantFrom<Step>(
      command('SET', 'a', 5),
      command('INCR', 'a'),
      command('DEL', 'a'),
      read,
      { type: 'eval', script: 'both' },
      {
        type: 'exec',
        commands: [
          ['DEL', 'a'],
          ['SET', 'b', 3, 'PX', 3],
        ],
      },
    ),
    fc.constant(2),
  );
  const take = { type: 'set', token };
  const onLock = fc.oneof(
    fc.record(
      { type: fc.constantFrom('set', 'compareAndExpire'), token: fc.constant(token), px },
      { requiredKeys: ['type', 'token'] },
    ),
    fc.constantFrom<Step>({ type: 'compareAndDelete', token }, 2),
  );

  it.each<[string, fc.Arbitrary<Step>, Step]>([
    ['keys', onKeys, read],
    ['the lock', onLock, take],
    ['both', fc.oneof(onKeys, onLock), read],
  ])('for %s', async (_, step, probe) => {
    const steps = fc
      .array(step, { minLength: 4, maxLength: 5 })
      .map((some) => [...some, probe, 2, probe]);
    const isAlike = fc.property(steps, fc.constantFrom(1, 2), (all, failovers) => {
      const server = redis({ failovers, ttl: 3, scripts: { both } });
      expectOutcomes({ server, client: client(...all) }, plainOutcomes(all, failovers), timed);
    });
    await fc.assert(isAlike, {
      seed: 91,
      numRuns: Number(process.env.REDIS_RUNS ?? 8),
      endOnFailure: true,
    });
  });
});
