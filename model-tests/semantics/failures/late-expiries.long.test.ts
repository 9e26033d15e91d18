/** Clients that rely on a lease or a session ending on time. Version 8 of the rules hid their bugs. */
import { checkSync, replayTrace, send, traceToJson, type Protocol } from 'faultline';
import { etcd, reads, unguarded } from 'faultline/specs/etcd';
import { ensemble } from 'faultline/specs/zookeeper';
import { describe, expect, it } from 'vitest';
import type { EventData } from '#faultline/internal';
import { doubtsAbout } from '../../../src/check/doubts.ts';
import { withServerVersion } from '../../../src/traces/files/earlier-servers.ts';
import { verdictOfZones, verdictOn } from './every-interpreter.ts';
import { restartOf, withClient } from './restarting-clients.ts';

const timed = { timeouts: 'timed', tick: 500, delayMax: 0 } as const;
const version8 = (protocol: Protocol) => withServerVersion(protocol, 'beforeUncertainSessions');
const sendAll = (...requests: readonly object[]) =>
  requests.map((one) => send('server', one as EventData));

async function expectVerdict(protocol: Protocol, verdict: string) {
  expect([await verdictOn(protocol), verdictOfZones(protocol)]).toEqual([verdict, verdict]);
}

describe('A lease of etcd that no library renews', () => {
  const grant = (ttl: number) => ({ type: 'leaseGrant', lease: 'job', ttl });
  const put = unguarded(1, [{ kind: 'put', key: ['job'], value: 1, lease: 'job' }]);
  const renew = { type: 'leaseKeepAlive', lease: 'job' };
  const hasKey = ({ found }: EventData) => (found as unknown[][] | undefined)?.[0]?.length === 1;

  /** A client puts a key with a lease, waits, and sends more requests. */
  function waiting(
    { ttl, waitMs, expiryLagMs }: { ttl: number; waitMs: number; expiryLagMs?: number },
    requests: readonly object[],
    isWrong: (event: EventData) => boolean,
  ) {
    const guard = ({ event }: { event: EventData }) => isWrong(event);
    const states = {
      waiting: { entry: sendAll(grant(ttl), put), after: { [waitMs]: 'asking' } },
      asking: { entry: sendAll(...requests), on: { '*': { guard, target: 'wrong' } } },
      wrong: {},
    };
    const server = etcd({ ordered: true, ...(expiryLagMs !== undefined && { expiryLagMs }) });
    return withClient(server, { context: { hasRun: true }, initial: 'waiting', states }, {}, timed);
  }

  it.each([
    [{ ttl: 3000, waitMs: 3500 }, 'violated'],
    [{ ttl: 3000, waitMs: 4000 }, 'holds'],
    [{ ttl: 1000, waitMs: 2500 }, 'violated'],
    [{ ttl: 1000, waitMs: 3000 }, 'holds'],
    [{ ttl: 3000, waitMs: 3500, expiryLagMs: 0 }, 'holds'],
  ])('can keep its key for a while: %j', async (scene, verdict) => {
    const protocol = waiting(scene, [reads(2, ['job'])], hasKey);
    await expectVerdict(protocol, verdict);
    expect(checkSync(version8(protocol)).verdict).toBe('holds');
  });

  it('can still lose its key on time', async () => {
    const isMissing = (event: EventData) => event.call === 2 && !hasKey(event);
    await expectVerdict(
      waiting({ ttl: 3000, waitMs: 3000 }, [reads(2, ['job'])], isMissing),
      'violated',
    );
  });

  it('causes no warning if it never expires', () => {
    const idle = withClient(
      etcd(),
      { context: { hasRun: true }, initial: 'idle', states: { idle: {}, wrong: {} } },
      {},
      timed,
    );
    expect(JSON.stringify(doubtsAbout(checkSync(idle)))).not.toContain('overdue');
  });

  it('ends at once if it is revoked', async () => {
    const revoke = { type: 'leaseRevoke', lease: 'job' };
    for (const waitMs of [1000, 3500])
      await expectVerdict(
        waiting({ ttl: 3000, waitMs }, [revoke, reads(2, ['job'])], hasKey),
        'holds',
      );
  });

  it("can't be renewed once it is overdue", async () => {
    const isRenewed = (event: EventData) => event.type === 'leaseKeptAlive' || hasKey(event);
    await expectVerdict(
      waiting({ ttl: 3000, waitMs: 3500 }, [renew, reads(2, ['job'])], isRenewed),
      'holds',
    );
  });

  it('is late in a trace, even if only an option makes the model timed', () => {
    const untimed = {
      ...waiting({ ttl: 3000, waitMs: 3500 }, [reads(2, ['job'])], hasKey),
      timeFor: () => ({ timeouts: 'nondeterministic' as const }),
    };
    const [found] = checkSync(untimed, { time: timed }).properties;
    const file = traceToJson(found!.trace!, { spec: untimed.id, property: found! });
    expect(replayTrace(untimed, file).steps).toHaveLength(file.steps.length);
  });
});

describe('A session of ZooKeeper with a timeout of 6 s', () => {
  const path = { directory: '', name: 'leader', sequence: null };

  /** A restarted client waits, and then relies on the end of its ephemeral node. */
  function waiting(waitMs: number) {
    const isBack = ({ context }: { context: { isBack: boolean } }) => context.isBack;
    const create = { type: 'create', session: 1, directory: '', name: 'leader', ephemeral: true };
    const client = {
      context: ({ input }: { input: object }) => ({ hasRun: true, isBack: 'recovered' in input }),
      initial: 'starting',
      states: {
        starting: { always: [{ guard: isBack, target: 'waiting' }, 'leading'] },
        leading: { entry: sendAll(create) },
        waiting: { after: { [waitMs]: 'looking' } },
        looking: {
          entry: sendAll({ type: 'open' }, { type: 'exists', session: 2, path }),
          on: { stat: 'wrong' },
        },
        wrong: {},
      },
    };
    const server = ensemble({ clients: ['client'], sessionTimeoutMs: 6000, staleReads: false });
    return withClient(server, client, restartOf('client'), { ...timed, tick: 1000 });
  }

  it.each([
    [8000, 'violated'],
    [9000, 'holds'],
  ])('may or may not be gone %d ms after a restart: %s', async (waitMs, verdict) => {
    await expectVerdict(waiting(waitMs), verdict);
    expect(checkSync(version8(waiting(waitMs))).verdict).toBe('holds');
  });
});
