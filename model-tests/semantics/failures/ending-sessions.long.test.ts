/** When the session of a client can end, with the default options of a server. */
import { checkSync, defineProtocol, role, send, type Protocol, type Time } from 'faultline';
import { etcd } from 'faultline/specs/etcd';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import type { EventData, Role } from '#faultline/internal';
import { withServerVersion } from '../../../src/traces/files/earlier-servers.ts';
import { amongPrograms, expectHiddenBug, verdictOfZones, verdictOn } from './every-interpreter.ts';
import { restartOf, twoLives, withClient } from './restarting-clients.ts';

const timed = { timeouts: 'timed', tick: 1000, delayMax: 1 } as const;

describe('A session of 6 s with delays of up to 1 s', () => {
  /** A client that waits after its restart, and then relies on the end of its old session. */
  function waiting(waitMs: number) {
    const client = createMachine({
      context: ({ input }: { input: { recovered?: object } }) => ({
        isBack: 'recovered' in input,
        hasRun: true,
      }),
      initial: 'starting',
      states: {
        starting: {
          always: [{ guard: ({ context }) => context.isBack, target: 'waiting' }, 'holding'],
        },
        holding: {},
        waiting: { after: { [waitMs]: 'sure' } },
        sure: {},
      },
    });
    return defineProtocol({
      id: 'sessions',
      roles: () => ({
        server: etcd({ sessions: ['client'], ttl: 6000 }),
        client: role(client, { durable: ['hasRun'] }),
      }),
      time: timed,
      faults: restartOf('client'),
      properties: ({ invariant }) => ({
        right: invariant('the old session is gone', (view) => {
          const hasLease = 'client' in view.process('server').context.store.leases;
          return !(view.process('client').matches('sure') && hasLease);
        }),
      }),
    });
  }

  it.each([
    [8000, 'violated'],
    [9000, 'holds'],
  ])('may or may not be gone %d ms after a restart: %s', async (waitMs, verdict) => {
    const protocol = waiting(waitMs);
    expect([await verdictOn(protocol), verdictOfZones(protocol)]).toEqual([verdict, verdict]);
  });

  it('can outlast its time among programs', async () => {
    const protocol = waiting(6000);
    await expect(amongPrograms(protocol)).rejects.toThrow('(right)');
    await expect(amongPrograms(waiting(9000))).resolves.toBeUndefined();
  });

  /**
   * A client that looks at its clock each second, and trusts its lease unless it has stalled for
   * longer.
   */
  function trusting(stallMs: number, pauses: number, heartbeatMs?: number) {
    const note = assign({ noted: () => Date.now() });
    const isFresh = ({ context }: { context: { noted: number } }) =>
      Date.now() - context.noted <= stallMs;
    const client = createMachine({
      context: () => ({ noted: Date.now() }),
      initial: 'trusting',
      states: {
        trusting: {
          after: {
            1000: [
              { guard: isFresh, target: 'trusting', reenter: true, actions: note },
              { target: 'resigned' },
            ],
          },
        },
        resigned: {},
      },
    });
    return defineProtocol({
      id: 'trusting',
      roles: () => ({
        server: etcd({ sessions: ['client'], ttl: 6000, ...(heartbeatMs && { heartbeatMs }) }),
        client: role(client),
      }),
      time: timed,
      faults: { pause: { max: pauses, roles: ['client'] } },
      properties: ({ invariant }) => ({
        safe: invariant('a client that has just looked has its lease', (view) => {
          const own = view.process('client');
          const isSure = own.matches('trusting') && own.now === own.context.noted;
          return !isSure || 'client' in view.process('server').context.store.leases;
        }),
      }),
    });
  }

  it.each([
    [2000, 1, undefined, 'holds'],
    [3000, 1, undefined, 'violated'],
    [3000, 1, 1000, 'holds'],
    [4000, 1, 1000, 'violated'],
    [2000, 2, undefined, 'violated'],
  ])(
    'after a stall of %d ms in %d pauses, with heartbeatMs %s: %s',
    (stallMs, pauses, heartbeatMs, verdict) => {
      const protocol = trusting(stallMs, pauses, heartbeatMs);
      expect(checkSync(protocol, { search: 'auto' }).verdict).toBe(verdict);
      const inTicks = checkSync(protocol, { search: 'breadth-first', time: { horizon: 14 } });
      expect(inTicks.verdict).toBe(verdict === 'holds' ? 'holds in bounds' : verdict);
    },
  );
});

describe('A lock server of the user', () => {
  const restOf = (event: object) => (event as { rest: string[] }).rest;

  /**
   * Each life of the client sends `acquire` along a route, or nothing. Only an expiry frees the
   * lock.
   */
  function locking(
    routes: readonly [readonly string[], readonly string[]],
    timeouts: Time['timeouts'],
  ) {
    const client = twoLives([], [], () => false);
    const asking = ([to, ...rest]: readonly string[]) =>
      to === undefined ? {} : { entry: send(to, { type: 'acquire', rest }) };
    const states = { ...client.states, first: asking(routes[0]), second: asking(routes[1]) };
    const pass = send(
      ({ event }) => restOf(event)[0]!,
      ({ event }) => ({ type: 'acquire', rest: restOf(event).slice(1) }),
    );
    const proxy = createMachine({ on: { acquire: { actions: pass } } });
    const server = createMachine(
      {
        initial: 'free',
        states: { free: { on: { acquire: 'held' } }, held: { after: { session: 'free' } } },
      },
      { delays: { session: 3000 } },
    );
    return defineProtocol({
      id: 'locking',
      roles: () => ({
        client: role(createMachine({ ...client, states } as object), { durable: ['hasRun'] }),
        proxy: role(proxy, { count: 2 }),
        server: role(server, { failures: ['session'], awaits: { session: () => ['client'] } }),
      }),
      faults: restartOf('client'),
      time: timeouts === 'timed' ? timed : { timeouts },
      properties: ({ leadsTo }) => ({
        freed: leadsTo('a lock of a restarted client is freed', {
          whenever: (view) =>
            view.process('server').matches('held') && view.process('client').matches('second'),
          eventually: (view) => view.process('server').matches('free'),
        }),
      }),
    });
  }

  describe.each(['nondeterministic', 'accurate', 'timed'] as const)(
    'with %s timeouts',
    (timeouts) => {
      it.each<[string, string[], string[], string]>([
        ['ends the session that a dead client has asked for', ['server'], [], 'holds'],
        ['ends it if that has asked through a proxy', ['proxy1', 'server'], [], 'holds'],
        ['keeps the session of a restarted client', [], ['server'], 'violated'],
        ['keeps it behind a proxy', [], ['proxy1', 'server'], 'violated'],
        ['keeps it behind two proxies', [], ['proxy2', 'proxy1', 'server'], 'violated'],
      ])('%s', async (_, first, second, verdict) => {
        expect(await verdictOn(locking([first, second], timeouts))).toBe(verdict);
      });
    },
  );
});

describe.each(['accurate', 'timed'] as const)('With %s timeouts, a session', (timeouts) => {
  const time = timeouts === 'timed' ? timed : { timeouts };
  const isTimed = timeouts === 'timed';
  type Step = { context: { holder: unknown; waiter: unknown }; event: EventData };

  /** A server that tells the client when its session expires. */
  function serving(states: object, session: (step: never) => unknown = () => ['client']): Role {
    const chart = createMachine(
      {
        context: { holder: null, waiter: null },
        initial: Object.keys(states)[0],
        states: { ...states, expired: { entry: send('client', { type: 'expired' }) } },
      } as object,
      { delays: { session: 3000 } },
    );
    return role(chart, { failures: ['session'], awaits: { session } as never });
  }

  /** A client that takes the lock of its second life for safe. */
  const trusting = (server: Role, first: string[], second: string[]) => {
    const requests = (types: string[]) => types.map((type) => ({ type }));
    const client = twoLives(requests(first), requests(second), ({ type }) => type === 'expired');
    return withClient(server, client, restartOf('client'), time);
  };
  const note = (key: string) => assign({ [key]: ({ event }: Step) => event.from });
  const held = { after: { session: 'expired' } };
  const busy = { on: { acquire: { target: 'queued', actions: note('waiter') } } };

  it('of a waiter can expire, although the next life has spoken before the grant', async () => {
    const queued = { on: { hello: 'releasing' } };
    const server = serving({ busy, queued, releasing: { after: { 1000: 'held' } }, held });
    const protocol = trusting(server, ['acquire'], ['hello']);
    await expectHiddenBug(protocol, isTimed ? 11 : 7);
    if (!isTimed) return;
    expect(verdictOfZones(protocol)).toBe('violated');
    await expect(amongPrograms(protocol)).rejects.toThrow('(right)');
  });

  it('of a waiter can expire if a message of the next life triggers the grant', () => {
    const queued = { on: { poll: { target: 'held', actions: note('holder') } } };
    const protocol = trusting(serving({ busy, queued, held }), ['acquire'], ['poll']);
    return expectHiddenBug(protocol, isTimed ? 9 : 6);
  });

  it('of a waiter can expire if the server has queued it without the name of its client', () => {
    const anonymous = { on: { acquire: 'queued' } };
    const queued = { on: { poll: { target: 'held', actions: note('holder') } } };
    const protocol = trusting(serving({ anonymous, queued, held }), ['acquire'], ['poll']);
    return expectHiddenBug(protocol, isTimed ? 9 : 6);
  });

  it.each([
    ['a ticket in its queue', 'violated', ({ context }: Step) => context.waiter ?? 0],
    ['the message', 'holds', ({ event }: Step) => (event.from === 'client' ? 0 : event.from)],
  ])('whose client comes from %s: %s', async (_, verdict, ticketOf) => {
    const grant = [note('last'), assign({ holder: ticketOf })];
    const states = {
      busy: { on: { '*': { target: 'queued', actions: assign({ waiter: 0 }) } } },
      queued: { on: { poll: { target: 'held', actions: grant } } },
      held,
    };
    const ownerOf = ({ context }: Pick<Step, 'context'>) => [
      context.holder === 0 ? 'client' : (context.holder ?? 'client'),
    ];
    const protocol = trusting(serving(states, ownerOf), ['acquire'], ['hello', 'poll']);
    expect(await verdictOn(protocol)).toBe(verdict);
    if (isTimed) expect(verdictOfZones(protocol)).toBe(verdict);
  });

  it('of a queued ticket can expire, although the same step starts a session for the sender', async () => {
    const states = {
      busy: { on: { acquire: 'queued' } },
      queued: { on: { poll: { target: 'held', actions: note('waiter') } } },
      held: { ...held, after: { ...held.after, presence: {} } },
    };
    const { chart } = serving(states);
    const server = role(chart.provide({ delays: { presence: 3000 } }), {
      failures: ['session', 'presence'],
      awaits: { session: () => ['client'], presence: ({ context }: Step) => [context.waiter] },
    } as never);
    expect(await verdictOn(trusting(server, ['acquire'], ['poll']))).toBe('violated');
  });

  it.each(['a guard', 'awaits'])(
    'of a queued ticket can expire if %s refuses strangers',
    async (by) => {
      const guard = ({ event }: Step) => by !== 'a guard' || event.from === 'client';
      const states = {
        busy: { on: { acquire: 'queued' } },
        queued: {
          after: { 1000: {} },
          on: { poll: { guard, target: 'held', actions: note('waiter') } },
        },
        held,
      };
      const queues = new Map<unknown, string[]>([['client', ['client']]]);
      const ownerOf = ({ context }: Step) => queues.get(context.waiter)!.slice(0, 1);
      const protocol = trusting(serving(states, ownerOf), ['acquire'], ['poll']);
      expect(await verdictOn(protocol)).toBe('violated');
    },
  );

  it('lasts if the request of the next life has brought the name of the client', async () => {
    const free = { on: { acquire: { target: 'held', actions: note('holder') } } };
    const renewing = { ...held, on: { write: { target: 'held', reenter: true } } };
    const protocol = trusting(serving({ free, held: renewing }), [], ['acquire', 'write']);
    expect(await verdictOn(protocol)).toBe('holds');
    if (isTimed) expect(verdictOfZones(protocol)).toBe('holds');
  });

  it('need not expire if the next life has asked for it again', async () => {
    const again = { ...held, on: { again: { target: 'held', reenter: true } } };
    const { rolesFor } = trusting(serving({ held: again }), [], ['again']);
    const protocol: Protocol = defineProtocol({
      id: 'again',
      roles: rolesFor,
      faults: restartOf('client'),
      time,
      properties: ({ leadsTo }) => ({
        freed: leadsTo('the lock is freed', {
          whenever: (view) => view.process('client').matches('second'),
          eventually: (view) => view.process('server').matches('expired'),
        }),
      }),
    });
    expect(checkSync(withServerVersion(protocol, 'beforeUncertainSessions')).verdict).toBe('holds');
    expect(await verdictOn(protocol)).toBe('violated');
  });
});

describe('A lost heartbeat', () => {
  const losing = (server: Role, max: number): Protocol => {
    const client = { initial: 'up', states: { up: { on: { '*': 'wrong' } }, wrong: {} } };
    return defineProtocol({
      id: 'losing',
      roles: () => ({ server, client: role(createMachine(client)) }),
      network: { loss: { max } },
      time: timed,
      properties: ({ invariant }) => ({
        right: invariant('its session lasts', (view) => !view.process('client').matches('wrong')),
      }),
    });
  };

  it('ends a lease of etcd only together with a second one', async () => {
    const server = etcd({ sessions: ['client'], ttl: 6000 });
    expect(await verdictOn(losing(server, 1))).toBe('holds');
    await expectHiddenBug(losing(server, 2), 8);
    expect(verdictOfZones(losing(server, 2))).toBe('violated');
  });

  it("ends a session of the user's server whose client renews rarely", () => {
    const chart = createMachine(
      { after: { session: { actions: send('client', { type: 'expired' }) } } },
      { delays: { session: 4000 } },
    );
    const awaits = { session: () => ['client'] };
    const server = role(chart, { failures: ['session'], awaits, heartbeatMs: 2000 });
    return expectHiddenBug(losing(server, 1), 6);
  });
});
