import { checkSync, type CheckResult, type Protocol } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { depthWithin, findingsOf } from './comparison.ts';
import { naiveSearch } from './naive-search.ts';
import { protocolFromSketch } from './protocol-from-sketch.ts';
import { protocolSketch, type FormulaSketch, type RoleSketch } from './protocol-sketch.ts';

const seed = 20_261_124;
const statesMax = 200;
/** In milliseconds, with a margin for a busy machine. */
const timeout = 240_000;

describe('The search', () => {
  it(
    'agrees with a naive search that uses the public functions of XState',
    { timeout },
    async () => {
      await fc.assert(
        fc.property(protocolSketch, (sketch) => {
          const protocol = protocolFromSketch(sketch);
          const depthMax = depthWithin(protocol, statesMax);
          const result = checkSync(protocol, { depthMax, keepGoing: true });
          expect(findingsOf(result)).toEqual(naiveSearch(protocol, depthMax));
        }),
        { seed, numRuns: 100 },
      );
    },
  );

  it('agrees where it only counts steps that lead to known states', { timeout }, async () => {
    await fc.assert(
      fc.property(protocolSketch, (sketch) => {
        const whole = protocolFromSketch(sketch);
        // Properties of steps need all of them, and so does a constraint.
        const { stepInvariant: _, ...properties } = whole.properties;
        const protocol: Protocol = { ...whole, constraint: undefined, properties };
        const depthMax = depthWithin(protocol, statesMax);
        const result = checkSync(protocol, { depthMax, keepGoing: true });
        expect(findingsOf(result)).toEqual(naiveSearch(protocol, depthMax));
      }),
      { seed, numRuns: 40 },
    );
  });

  it('lets time pass while a process is down after a crash that interrupted its restart', () => {
    const idle: RoleSketch = {
      count: 1,
      rules: [],
      opening: [],
      ends: false,
      lamp: false,
      durable: [],
      counts: [0],
    };
    const send = (to: number) => ({ kind: 'send', type: 'a', to, carries: false }) as const;
    const always: FormulaSketch = { join: 'and', literals: [] };
    const protocol = protocolFromSketch({
      roles: [
        { ...idle, rules: [{ in: 0, on: 'go', when: undefined, to: 1, effects: [send(1)] }] },
        { ...idle, opening: [send(0)] },
      ],
      failures: {
        network: { order: 'fifo' },
        crash: { max: 2, roles: ['r1'], restart: true, cutsBroadcast: true },
        time: { timeouts: 'timed', tick: 10, delayMax: 0 },
      },
      heardMax: undefined,
      messagesMax: undefined,
      invariant: always,
      reachable: always,
      stepInvariant: [always, always],
      ends: always,
    });
    expect(findingsOf(checkSync(protocol, { keepGoing: true }))).toEqual(
      naiveSearch(protocol, Infinity),
    );
  });

  it(
    'has the same findings and traces with segments of any size, and with stored results of tests',
    { timeout },
    async () => {
      await fc.assert(
        fc.property(protocolSketch, (sketch) => {
          const protocol = protocolFromSketch(sketch);
          const limits = { depthMax: depthWithin(protocol, 1_000), keepGoing: true };
          const usual = checkSync(protocol, limits);
          const tiny = checkSync(protocol, {
            ...limits,
            shape: { stateBits: 2, tableBits: 6, testsMin: 0 },
          });
          expect(findingsOf(tiny)).toEqual(findingsOf(usual));
          expect(tracesOf(tiny)).toEqual(tracesOf(usual));
        }),
        { seed, numRuns: 30 },
      );
    },
  );
});

/** Every trace in full, except for its model, which contains functions. */
function tracesOf({ properties }: CheckResult) {
  return properties.map(({ trace }) => trace && { ...trace, model: undefined });
}
