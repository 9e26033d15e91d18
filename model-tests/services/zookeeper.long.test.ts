import { existsSync } from 'node:fs';
import { processIds } from '#faultline';
import { expect, it } from 'vitest';
import { slowIf } from '../support/slow.ts';
import { zookeeper } from '../../specs/zookeeper/spec.ts';
import { zookeeperElection } from '../../specs/zookeeper-election/spec.ts';
import { zookeeperLock } from '../../specs/zookeeper-lock/spec.ts';
import { walkInLockstep } from './lockstep.ts';
import { isInstalled } from './server-process.ts';
import { zooKeeperJar, ZooKeeperService } from './zookeeper-service.ts';

/** The seeds are chosen so that together, the runs do everything. */
const cases = [
  {
    protocol: zookeeper,
    parameters: { clients: 3, requests: 4, closes: true },
    clients: processIds('client', 3),
    nodes: { '/nodes': '' },
    seeds: [2, 6],
    restartEvery: 5,
    does: ['create', 'delete', 'getChildren', 'close', 'crash'],
  },
  {
    protocol: zookeeperLock,
    parameters: { clients: 3, attempts: 3, accurate: false, crashes: 0 },
    clients: processIds('client', 3),
    nodes: { '/lock': '' },
    seeds: [3, 4],
    restartEvery: 25,
    does: ['create', 'getChildren', 'exists', 'delete', 'connect', 'open', 'crash'],
  },
  {
    protocol: zookeeperElection,
    parameters: { candidates: 3, sessions: 3, accurate: false, crashes: 0 },
    clients: processIds('candidate', 3),
    nodes: { '/election': '', '/state': '', '/state/epoch': '0' },
    seeds: [4],
    restartEvery: 25,
    does: ['create', 'getChildren', 'exists', 'getData', 'setData', 'crash'],
  },
];

for (const { protocol, ...given } of cases) {
  it(
    `ZooKeeper does what ${protocol.id} says`,
    slowIf(protocol !== zookeeperElection),
    async ({ skip }) => {
      skip(!isInstalled('java') || !existsSync(zooKeeperJar), 'ZooKeeper is not installed');
      const taken = new Set<string>();
      for (const seed of given.seeds) {
        const service = await ZooKeeperService.start(given.clients, given.nodes);
        try {
          const choices = { parameters: given.parameters };
          const services = { service };
          const { restartEvery } = given;
          const walk = { choices, services, seed, stepsMax: 200, restartEvery, slowTimers: true };
          for (const name of await walkInLockstep(protocol, walk)) taken.add(name);
        } finally {
          await service.stop();
        }
      }
      expect([...taken]).toEqual(expect.arrayContaining(given.does));
    },
  );
}
