import { checkJson, checkSync, type Protocol } from '#faultline';
import { doubtsAbout } from '#faultline/internal';
import { expect } from 'vitest';
import { isVerifiedBy } from '../../src/docgen/catching-sizes.ts';
import { countsOf } from '../compared-with/published-models/counts.ts';
import { findingsOf, optionsFor, recordOf, resultIn, verdictsOf } from './results.ts';

/** The protocols that `npm test` checks in size `tiny`. */
export const mainSpecs = ['two-phase-commit', 'paxos', 'raft', 'redlock', 'lamport-clocks'];

/** Expects the recorded results for a protocol in a size, and no violation that the protocol doesn't declare. */
export function expectSize(protocol: Protocol, size: string): void {
  const result = checkSync(protocol, optionsFor(size));
  const { distinct, generated, depth, properties, unexercised } = resultIn(protocol.id, size);
  expect(countsOf(result)).toEqual([distinct, generated, depth]);
  const unexpected = result.properties.filter(
    ({ verdict, expected }) =>
      verdict !== 'unknown' && verdict.startsWith('holds') !== (expected === 'holds'),
  );
  expect(unexpected.map(({ name, verdict }) => `${name} ${verdict}`)).toEqual([]);
  const { caughtIn = {}, verdicts = {} } = recordOf(protocol.id);
  if (size in verdicts)
    expect(verdictsOf(result.properties, doubtsAbout(result))).toEqual(verdicts[size]);
  for (const [name, { violates }] of Object.entries(protocol.mutations)) {
    if (caughtIn[name] === size) expect(isVerifiedBy(result, violates), violates).toBe(true);
  }
  if (properties === undefined) return;
  const findings = findingsOf(checkJson(result, { spec: protocol.id, seconds: 0 }));
  expect(findings).toEqual({ properties, unexercised });
}
