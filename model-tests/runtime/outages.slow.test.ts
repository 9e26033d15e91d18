import { expect, it } from 'vitest';
import { isInstalled } from '../compared-with/real-servers/server-process.ts';
import { survive } from './outages.ts';

// The long form has 64 kills and two outages of 130 s: node model-tests/runtime/outages.ts tcp
it.for(['tcp', 'nats'] as const)(
  'loses and doubles no order while processes are killed and the network fails: %s',
  async (network, { skip }) => {
    if (network === 'nats' && !isInstalled('nats-server')) skip();
    const survived = await survive({
      network,
      kills: 4,
      killEveryMs: 1500,
      outages: 1,
      outageMs: 4000,
      orderEveryMs: 100,
      execArgv: ['--import', 'tsx'],
    });
    expect(survived).toMatchObject({ lost: [], doubled: [], kills: 4 });
    expect(survived.accepted).toBeGreaterThan(5);
  },
);
