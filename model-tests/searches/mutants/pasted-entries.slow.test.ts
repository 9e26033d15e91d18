import { checkSync, mutate, type MutateOptions, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { lamportClocks } from '../../../specs/lamport-clocks/spec.ts';
import { paxos } from '../../../specs/paxos/spec.ts';
import { redisLock } from '../../../specs/redis-lock/spec.ts';
import { threePhaseCommit } from '../../../specs/three-phase-commit/spec.ts';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import { deduplicating, everything, single, withEntry } from './protocols.ts';

describe('a pasted entry', () => {
  const paxosAlone = { parameters: { proposers: 1, acceptors: 2, ballots: 1, crashes: 1 } };
  it.each<[string, Protocol, MutateOptions]>([
    ['every kind of place', single(everything, ['go', 'stop']), {}],
    ['obsolete messages', deduplicating, {}],
    ['faults', twoPhaseCommit, { parameters: { participants: 1 }, network: { loss: { max: 1 } } }],
    ['cut broadcasts', threePhaseCommit, { parameters: { participants: 1, crashes: 1 } }],
    ['ticks', redisLock, { parameters: { clients: 1 } }],
    ['monitors', paxos, paxosAlone],
    ['queues', lamportClocks, { parameters: { rounds: 1 }, statesMax: 500 }],
  ])('has the same outcome in a plain search: %s', async (_, protocol, options) => {
    // Of a large chart, some mutants from its end to its start.
    const all = await mutate(protocol, { ...options, signal: { aborted: true } });
    const every = all.mutants.length > 20 ? Math.floor(all.mutants.length / 8) : 1;
    const mutants = all.mutants.toReversed().flatMap(({ name }, at) => (at % every ? [] : name));
    const result = await mutate(protocol, { ...options, mutants });
    const holding = result.properties.map(({ name }) => name);
    const decided = result.mutants.filter(({ outcome }) => outcome.kind !== 'cut off');
    expect(decided.length).toBeGreaterThan(4);
    for (const mutant of decided) {
      const { name, outcome, states } = mutant;
      const pasted = withEntry(protocol, mutant);
      const [[mutation, declared]] = Object.entries(pasted.mutations) as [
        [string, Protocol['mutations'][string]],
      ];
      const check = () => checkSync(pasted, { mutation, keepGoing: outcome.kind !== 'caught' });
      if ('error' in outcome) {
        expect(check, name).toThrow(outcome.error.code);
        continue;
      }
      const { properties, distinctStates } = check();
      const violated = properties.filter(
        (one) => one.verdict === 'violated' && holding.includes(one.name),
      );
      if (outcome.kind === 'caught') {
        const own = violated.find((one) => one.name === declared.violates);
        const found = [name, own?.name, own?.trace?.steps.length];
        expect(found).toEqual([name, outcome.property, declared.steps]);
      } else {
        const expected = outcome.kind === 'unnoticed' ? states : result.original?.distinctStates;
        expect([name, violated, distinctStates]).toEqual([name, [], expected]);
      }
    }
  });
});
