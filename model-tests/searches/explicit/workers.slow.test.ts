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
  const options = { size, keepGoing: true, statesMax: 30_000 };
  expect(established(checkSync(protocol, { ...options, workers: eagerWorkers(3) }))).toEqual(
    established(checkSync(protocol, options)),
  );
});
