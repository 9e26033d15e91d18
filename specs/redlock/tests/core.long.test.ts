import { checkSync } from '#faultline';
import { expect, it } from 'vitest';
import { withOnly } from '../../../model-tests/support/caught.ts';
import { client } from '../chart.ts';
import { redlock } from '../spec.ts';

// Options replace three of the core's guards and actions, so no size runs the core's own versions.
it.each([
  ['two clients', { nodes: 3, delay: 0 }],
  ['late replies to an earlier attempt', { nodes: 2, clients: 1, attempts: 2, delay: 1 }],
])('has as many states with the core as with the extended client: %s', (_, parameters) => {
  const protocol = withOnly(['mutualExclusion'], redlock);
  const core = { says: 'the core', violates: 'mutualExclusion', charts: { client: () => client } };
  const [extended, plain] = [{}, { mutation: 'core' }].map((choice) => {
    const result = checkSync({ ...protocol, mutations: { core } }, { parameters, ...choice });
    return [result.properties[0]?.verdict, result.distinctStates, result.generatedStates];
  });
  expect(plain).toEqual(extended);
  expect(plain?.[0]).toBe('holds');
});
