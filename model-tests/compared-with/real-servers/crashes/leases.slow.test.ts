/** A real etcd and its client library judge when a renewed lease can expire. */
import { Etcd3 } from 'etcd3';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { withServerVersion } from '../../../../src/traces/files/earlier-servers.ts';
import { fatesOf, holdingProtocol, ticks } from '../../heartbeats/timelines.ts';
import { EtcdServer } from '../etcd-server.ts';
import { isInstalled } from '../server-process.ts';
import { Relay } from './relay.ts';

const ttlSeconds = 9;

/**
 * Silences a client shortly before a renewal. Returns after how many seconds its key is gone,
 * rounded up.
 */
async function secondsUntilExpiry(port: number): Promise<number> {
  const relay = await Relay.open(port);
  const observer = new Etcd3({ hosts: `127.0.0.1:${port}` });
  const client = new Etcd3({ hosts: `127.0.0.1:${relay.port}` });
  const lease = client.lease(ttlSeconds).on('lost', () => undefined);
  try {
    await lease.put('owner').value('client');
    await once(lease, 'keepaliveSucceeded');
    await sleep(2400);
    const stoppedMs = performance.now();
    relay.hold('requests');
    while ((await observer.get('owner')) !== null) await sleep(20);
    return Math.ceil((performance.now() - stoppedMs) / 1000);
  } finally {
    lease.release();
    relay.close();
    for (const one of [client, observer]) one.close();
  }
}

it('a lease of etcd ends at a time that the model allows, and the earlier rules did not', async ({
  skip,
}) => {
  skip(!isInstalled('etcd'), 'the server is not installed');
  const server = await EtcdServer.start();
  onTestFinished(() => server.stop());
  const protocol = holdingProtocol(
    { server: 'etcd', sessionTicks: ttlSeconds, delayMax: 1 },
    'implicit',
  );
  const earlier = withServerVersion(protocol, 'beforeLateRequests');
  // A busy machine only makes the expiry seem later, and then the lease is tried again.
  for (;;) {
    const seconds = await secondsUntilExpiry(Number(new URL(server.url).port));
    const timeline = [...ticks(6), 'pause client', ...ticks(seconds)] as const;
    expect(fatesOf(protocol, timeline).at(-1)).toContain('gone');
    if (fatesOf(earlier, timeline).at(-1) === 'open') break;
  }
});
