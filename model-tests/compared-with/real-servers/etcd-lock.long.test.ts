import { execFileSync } from 'node:child_process';
import type { Trace, TraceStep } from '#faultline';
import { describe, expect, it } from 'vitest';
import type { Txn } from '../../../specs/servers/etcd/messages.ts';
import { etcdLock } from '../../../specs/etcd-lock/spec.ts';
import { counterexampleOf } from '../../support/caught.ts';
import { EtcdServer, keyText } from './etcd-server.ts';
import { isInstalled } from './server-process.ts';

/** Why the bug can't be shown here; undefined if it can. */
function missing(): string | undefined {
  if (!isInstalled('etcd')) return 'etcd is not installed';
  const version = execFileSync('etcd', ['--version'], { encoding: 'utf8' });
  return version.includes('Version: 3.4.') ? undefined : 'only etcd 3.4 has the bug';
}

/**
 * Clients of the lock service that etcd offers itself. It executes the lock of the client library.
 */
class LockClients {
  readonly #server: EtcdServer;
  readonly #expiring: readonly unknown[];
  readonly #leases = new Map<string, unknown>();
  /** The lock key of each client that was granted the lock and hasn't released it since. */
  readonly #held = new Map<string, unknown>();

  constructor(server: EtcdServer, { steps }: Trace) {
    this.#server = server;
    this.#expiring = steps.flatMap(({ action }) =>
      action.kind === 'stimulus' && action.event.type === 'expire' ? [action.event.lease] : [],
    );
  }

  get holders(): readonly string[] {
    return [...this.#held.keys()].toSorted();
  }

  /** Applies a step of the model to the keys. The rest happens inside etcd's lock service. */
  async follow({ action }: TraceStep): Promise<void> {
    if (action.kind === 'stimulus' && action.event.type === 'expire') {
      await this.#expire(String(action.event.lease));
    }
    if (action.kind === 'deliver' && action.message.type === 'txn') {
      const [operation] = (action.message as Txn).success;
      if (operation?.kind === 'put') await this.#lock(action.from);
      if (operation?.kind === 'delete') await this.#unlock(action.from);
    }
  }

  async #lock(client: string): Promise<void> {
    // The leases aren't renewed.
    const seconds = this.#expiring.includes(client) ? 5 : 600;
    const { ID: lease } = await this.#server.call('lease/grant', { TTL: seconds });
    this.#leases.set(client, lease);
    void this.#server
      .call('lock/lock', { name: keyText('lock'), lease })
      .then(({ key }) => this.#held.set(client, key))
      // The server was stopped while the client waited.
      .catch(() => undefined);
    await expect.poll(() => this.#stateOf(client)).toHaveProperty('keys');
  }

  async #unlock(client: string): Promise<void> {
    await expect.poll(() => this.holders).toContain(client);
    await this.#server.call('lock/unlock', { key: this.#held.get(client) });
    this.#held.delete(client);
  }

  async #expire(client: string): Promise<void> {
    await expect.poll(() => this.#stateOf(client), { interval: 100 }).toHaveProperty('TTL', '-1');
  }

  #stateOf(client: string) {
    return this.#server.call('lease/timetolive', { ID: this.#leases.get(client), keys: true });
  }
}

describe('The lock of etcd 3.4', () => {
  it('is granted to two clients at once, as the mutation no-recheck predicts', async ({ skip }) => {
    const reason = missing();
    skip(reason !== undefined, reason);
    const trace = counterexampleOf(etcdLock, 'no-recheck').trace;
    const server = await EtcdServer.start();
    try {
      const clients = new LockClients(server, trace);
      for (const step of trace.steps) await clients.follow(step);
      await expect.poll(() => clients.holders).toEqual(['client2', 'client3']);
    } finally {
      await server.stop();
    }
  });
});
