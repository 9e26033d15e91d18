import { modelOf, Simulation, spacetimePages } from '#faultline';
import { describe, expect, it } from 'vitest';
import { raft } from '../../../specs/raft/spec.ts';
import { everySpec } from '../../support/every-spec.ts';
import { flawsOf, flawsOfPage } from '../../support/spacetime-flaws.ts';

describe('a space-time diagram', () => {
  it.each(everySpec.map((protocol) => [protocol.id, protocol] as const))(
    'of a long random walk of %s is legible',
    async (_id, protocol) => {
      expect(await flawsOf(protocol, { numRuns: 2, stepsMax: 60 })).toEqual([]);
    },
  );

  it('of 60 steps of five servers has two legible pages', () => {
    const parameters = { servers: 5, candidates: 3, crashes: 1 };
    const simulation = new Simulation(modelOf(raft, { parameters }));
    for (let step = 1; step <= 60; step += 1) {
      simulation.take((step * 7919) % simulation.choices().length);
    }
    const pages = spacetimePages(simulation.trace());
    expect(pages.map(({ lanes, happenings }) => [lanes.length, happenings.length])).toEqual([
      [5, 30],
      [5, 30],
    ]);
    expect(pages.flatMap(flawsOfPage)).toEqual([]);
  });
});
