import { checkSync } from '#faultline';
import { expect, it } from 'vitest';
import { eagerWorkers } from '../../support/eager-workers.ts';
import { established } from '../../support/established.ts';
import { everySpec } from '../../support/every-spec.ts';

/** Protocols that together have every kind of network, fault, time and property. */
const varied = ['database-transaction', 'raft', 'redis-lock', 'zookeeper'];

const cases = everySpec.flatMap((protocol) =>
  (varied.includes(protocol.id) ? ['tiny', 'small'] : ['tiny']).map((size) => ({
    id: protocol.id,
    size,
    protocol,
  })),
);

it.each(cases)('finds the same with three threads: $id, $size', ({ protocol, size }) => {
  // At the limit, other searches would take over. They use no threads, and need up to a minute for
  // a small size.
  const search = size === 'tiny' ? undefined : 'breadth-first';
  const options = { size, search, keepGoing: true, statesMax: 30_000 } as const;
  expect(established(checkSync(protocol, { ...options, workers: eagerWorkers(3) }))).toEqual(
    established(checkSync(protocol, options)),
  );
});
