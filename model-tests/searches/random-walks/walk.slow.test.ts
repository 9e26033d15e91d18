import { checkSync, replayTrace, traceFromJson, traceToJson, walkSync } from '#faultline';
import type { Protocol, Trace, WalkResult } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import { isViolation, kinds } from '../../compared-with/naive-checker/naive-lassos.ts';
import { protocolFromSketch } from '../../compared-with/naive-checker/protocol-from-sketch.ts';
import { protocolSketch } from '../../compared-with/naive-checker/protocol-sketch.ts';
import { protocolOfWalker, walker } from '../../compared-with/naive-checker/walker.ts';

/** By mutation, the number of steps until random walks with the seed 1 find it. */
const stepsToFind: Readonly<Record<string, number>> = {
  'unilateral-abort-after-yes': 616,
  'vote-not-logged': 225,
  'send-before-log': 30_892,
  'majority-commit': 1426,
  'count-duplicates': 943,
  'uncertain-peer-aborts': 33_178,
  'restart-aborts': 224,
  'log-not-read': 873,
  'unilateral-commit-after-yes': 1368,
  'decision-not-requested': 213,
  'coordinator-not-asked': 213,
  'forgets-too-soon': 8260,
  'begin-not-logged': 407,
  'never-commits': 20,
  'decision-not-repeated': 27,
};

describe('Random walks through two-phase commit', () => {
  it.each(Object.entries(twoPhaseCommit.mutations))(
    'find the mutation %s',
    async (mutation, { violates }) => {
      const result = walkSync(twoPhaseCommit, { mutation, walks: 10_000 });
      const property = result.properties.find(({ name }) => name === violates);
      expect([property?.verdict, result.verdict, result.ending]).toEqual([
        'violated',
        'violated',
        'stopped',
      ]);
      expect(result.steps).toBe(stepsToFind[mutation]);
      await expectReplayed(twoPhaseCommit, result);
    },
  );

  it('find no violation if there is none', () => {
    const result = walkSync(twoPhaseCommit, { size: 'tiny' });
    expect(result.verdict).toBe('no violation found');
    const found = result.properties.filter(({ verdict }) => verdict === 'violated');
    // A violation that the protocol declares as expected can be found, but does not count.
    expect(found.map(({ name }) => name)).toEqual(['neverBlocks']);
  });
});

describe('Random walks through random protocols', () => {
  it('find only genuine violations, with traces that XState can replay', async () => {
    let found = 0;
    let shortened = 0;
    await fc.assert(
      fc.property(protocolSketch, fc.nat(), async (sketch, seed) => {
        const protocol = protocolFromSketch(sketch);
        const choices = { seed, walks: 20, depth: 20, keepGoing: true };
        const long = walkSync(protocol, { ...choices, shorten: false });
        const short = walkSync(protocol, choices);
        await expectReplayed(protocol, long);
        await expectReplayed(protocol, short);
        for (const [at, { trace, verdict }] of short.properties.entries()) {
          const whole = long.properties[at];
          expect(verdict).toBe(whole?.verdict);
          if (trace === undefined) continue;
          found += 1;
          const steps = trace.steps.length;
          const all = whole?.trace?.steps.length ?? 0;
          expect(steps).toBeLessThanOrEqual(all);
          if (steps < all) shortened += 1;
        }
      }),
      { numRuns: 20 },
    );
    expect([found > 20, shortened > 5]).toEqual([true, true]);
  });

  it('find violated liveness properties, with genuine cycles', async () => {
    const seen = { violated: 0, missed: 0, holds: 0 };
    await fc.assert(
      fc.property(walker, (sketch) => {
        const protocol = protocolOfWalker(sketch);
        const checked = checkSync(protocol, { keepGoing: true });
        const walked = walkSync(protocol, { walks: 50, depth: 40, keepGoing: true });
        for (const kind of kinds) {
          const [is, found] = [checked, walked].map(({ properties }) =>
            properties.find(({ name }) => name === kind),
          );
          if (found?.verdict === 'violated') {
            expect(is?.verdict).toBe('violated');
            expect(isViolation(sketch, kind, found.trace as Trace)).toBe(true);
            seen.violated += 1;
          } else if (is?.verdict === 'violated') seen.missed += 1;
          else seen.holds += 1;
        }
      }),
      { numRuns: 40 },
    );
    expect(seen).toEqual({ violated: 88, missed: 0, holds: 72 });
  });
});

/** Expects every trace to be replayed from its file format, and to show its property. */
async function expectReplayed(protocol: Protocol, { properties }: WalkResult): Promise<void> {
  for (const property of properties) {
    if (property.trace === undefined) continue;
    const file = traceToJson(property.trace, { spec: protocol.id, property });
    const again = replayTrace(protocol, await traceFromJson(JSON.stringify(file)));
    expect(again.steps).toEqual(property.trace.steps);
  }
}
