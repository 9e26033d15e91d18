import { checkJson, checkSync, type Protocol } from '#faultline';
import { doubtsAbout } from '#faultline/internal';
import { expect } from 'vitest';
import { isVerifiedBy } from '../../src/docgen/catching-sizes.ts';
import { countsOf } from '../compared-with/published-models/counts.ts';
import { everySpec, mainSpecs } from './every-spec.ts';
import { findingsOf, optionsFor, recordOf, resultIn, verdictsOf } from './results.ts';

const all = everySpec.flatMap((protocol) =>
  Object.keys(protocol.sizes).map((size) => ({ protocol, size })),
);

/** The sizes that `npm test` checks. */
export const mainSizes = all.filter(
  ({ protocol, size }) => size === 'tiny' && mainSpecs.includes(protocol),
);

/** The other sizes that take about a second at most. */
export const smallSizes = all
  .filter((one) => !mainSizes.includes(one) && one.size !== 'full')
  .filter(
    ({ protocol, size }) => size === 'tiny' || resultIn(protocol.id, size).generated <= 100_000,
  );

/** All other sizes. */
export const largeSizes = all.filter((one) => ![...mainSizes, ...smallSizes].includes(one));

/**
 * Expects the recorded results for a protocol in a size, and no violation that the protocol doesn't
 * declare.
 */
export function expectSize({
  protocol,
  size,
}: {
  readonly protocol: Protocol;
  readonly size: string;
}): void {
  const result = checkSync(protocol, optionsFor(size));
  const { distinct, generated, depth, properties, unexercised } = resultIn(protocol.id, size);
  expect(countsOf(result)).toEqual([distinct, generated, depth]);
  const unexpected = result.properties.filter(({ verdict, expected, unconfirmed }) =>
    expected === 'holds' ? !verdict.startsWith('holds') : verdict !== 'violated' && !unconfirmed,
  );
  expect(unexpected.map(({ name, verdict }) => `${name} ${verdict}`)).toEqual([]);
  const { caughtIn = {}, verdicts = {} } = recordOf(protocol.id);
  expect(verdictsOf(result.properties, doubtsAbout(result))).toEqual(verdicts[size]);
  for (const [name, { violates }] of Object.entries(protocol.mutations)) {
    if (caughtIn[name] === size) expect(isVerifiedBy(result, violates), violates).toBe(true);
  }
  if (properties === undefined) return;
  const findings = findingsOf(checkJson(result, { spec: protocol.id, seconds: 0 }));
  expect(findings).toEqual({ properties, unexercised });
}
