import { mutate } from '#faultline';
import { expect, it } from 'vitest';
import { deduplicating } from './protocols.ts';

it('mutate tells the mutants that a property catches from those that survive', async () => {
  const { mutants } = await mutate(deduplicating);
  expect(Object.fromEntries(mutants.map(({ name, outcome }) => [name, outcome.kind]))).toEqual({
    'client:on.go:without': 'unnoticed',
    'client:on.go:without-action1': 'unnoticed',
    // Only a server that counts every ping violates the property.
    'server:on.ping:true': 'caught',
    'server:on.ping:false': 'unnoticed',
    'server:on.ping:without-action1': 'unnoticed',
    'server:on.ping:without-action2': 'unnoticed',
  });
});
