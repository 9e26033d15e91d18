import { processIds } from '#faultline';
import { describe, expect, it } from 'vitest';
import { redisLock } from '../../../specs/redis-lock/spec.ts';
import { redlock } from '../../../specs/redlock/spec.ts';
import { walkInLockstep } from './lockstep.ts';
import { RedisService } from './redis-service.ts';
import { isInstalled } from './server-process.ts';

/** The seeds are chosen so that together, the runs do everything. */
const cases = [
  {
    protocol: redisLock,
    parameters: { clients: 3, attempts: 3, extensions: 2, crashes: 2 },
    processes: ['server'],
    seeds: [6, 10],
    does: ['compareAndDelete', 'compareAndExpire', 'crash', 'set', 'ttl'],
  },
  {
    protocol: redlock,
    parameters: { nodes: 3, clients: 3, attempts: 2, extensions: 1, crashes: 1 },
    processes: processIds('node', 3),
    seeds: [1, 2],
    does: ['compareAndDelete', 'compareAndExpire', 'crash', 'set'],
  },
];

describe('Redis', () => {
  it.for(cases)(
    'does what $protocol.id says',
    async ({ protocol, parameters, processes, seeds, does }, { skip }) => {
      skip(!isInstalled('redis-server'), 'redis-server is not installed');
      const taken = new Set<string>();
      for (const seed of seeds) {
        const started = processes.map(async (id) => [id, await RedisService.start()] as const);
        const services = Object.fromEntries(await Promise.all(started));
        try {
          const walk = { choices: { parameters }, services, seed, stepsMax: 150 };
          for (const name of await walkInLockstep(protocol, walk)) taken.add(name);
        } finally {
          await Promise.all(Object.values(services).map((service) => service.stop()));
        }
      }
      expect([...taken].toSorted()).toEqual(does);
    },
  );
});
