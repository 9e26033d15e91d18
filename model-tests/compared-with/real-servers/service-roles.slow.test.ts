import { checkSync, processIds, type Protocol } from '#faultline';
import { etcd } from 'faultline/specs/etcd';
import { redis } from 'faultline/specs/redis';
import { ensemble, zookeeper } from 'faultline/specs/zookeeper';
import { describe, expect, it } from 'vitest';
import { etcdLock } from '../../../specs/etcd-lock/spec.ts';
import { redisLock } from '../../../specs/redis-lock/spec.ts';
import { redlock } from '../../../specs/redlock/spec.ts';

type Roles = ReturnType<Protocol['rolesFor']>;

/**
 * Protocols with their own declaration of a service, and the exported role that can take its place.
 */
const cases: readonly (readonly [name: string, protocol: Protocol, roles: Roles])[] = [
  [
    'etcd',
    etcdLock,
    { server: etcd({ leases: processIds('client', 2), expiries: 1, ordered: false }) },
  ],
  ['redis', redisLock, { server: redis({ ordered: false }) }],
  ['redis', redlock, { node: redis({ count: 3, ordered: false }) }],
  [
    'ensemble',
    zookeeper,
    { service: ensemble({ clients: processIds('client', 2), staleReads: false }) },
  ],
];

describe('The exported role of a service', () => {
  it.each(cases)('%s can stand for the service in its specs', (_, protocol, roles) => {
    const rolesFor: Protocol['rolesFor'] = (given) => ({ ...protocol.rolesFor(given), ...roles });
    const result = checkSync({ ...protocol, rolesFor }, { size: 'tiny' });
    const { distinctStates, verdict } = checkSync(protocol, { size: 'tiny' });
    expect([result.distinctStates, result.verdict]).toEqual([distinctStates, verdict]);
  });
});
