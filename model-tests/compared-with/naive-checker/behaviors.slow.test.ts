import { checkSync, strong, weak, type Fairness } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { verdictInTicks } from '../../support/established.ts';
import { claimOf, lively, withClaim } from './lively.ts';
import { naivelyViolatedKinds } from './naive-behaviors.ts';
import { kinds } from './naive-lassos.ts';
import { protocolFromSketch } from './protocol-from-sketch.ts';

const statesMax = 80;
/** In milliseconds, with a margin for a busy machine. */
const timeout = 240_000;

const onlyKind = { requiredKeys: ['kind' as const] };
const process = fc.constantFrom('r01', 'r11');
const fairKinds = ['deliver', 'timeout', 'stimulus', 'restart', 'resume', 'heal', 'tick'] as const;
const ofWhat = fc.oneof(
  fc.constantFrom(...fairKinds),
  fc.record(
    { kind: fc.constant('deliver'), process, from: process, message: fc.constantFrom('a', 'b') },
    onlyKind,
  ),
  fc.record(
    { kind: fc.constant('timeout'), process, timer: fc.constantFrom('10', '20') },
    onlyKind,
  ),
  fc.record({ kind: fc.constant('stimulus'), process, event: fc.constant('go') }, onlyKind),
);
/** If every action is fair, a behavior stops only in a deadlock, so the others end in a cycle. */
const fairness: fc.Arbitrary<readonly Fairness[]> = fc
  .record({
    all: fc.constantFrom(undefined, weak, strong),
    more: fc.array(fc.tuple(fc.constantFrom(weak, strong), ofWhat), { maxLength: 12 }),
  })
  .map(({ all, more }) => [
    ...(all ? fairKinds.map((kind) => all(kind)) : []),
    ...more.map(([how, of]) => how(of)),
  ]);

describe('The search for fair behaviors', () => {
  it('finds a violation exactly if there is one, in random protocols', { timeout }, async () => {
    const seen = new Map<string, number>();
    await fc.assert(
      fc.property(lively, fairness, (sketch, fair) => {
        const random = protocolFromSketch(sketch);
        // A fairness assumption about a name that no chart has is rejected.
        const isKnown = (one: Fairness): boolean => {
          const holds = () => true;
          try {
            checkSync(withClaim(random, { fairness: [one], p: holds, q: holds }), { statesMax: 1 });
            return true;
          } catch (error) {
            return !String(error).includes('[FL303]');
          }
        };
        const known = fair.filter(isKnown);
        const claim = claimOf(random, known);
        const protocol = withClaim(random, claim);
        fc.pre(checkSync(protocol, { search: 'breadth-first', statesMax }).isExplored);
        const { properties, constrainedStates, model } = checkSync(protocol, { keepGoing: true });
        const violated = naivelyViolatedKinds(protocol, claim);
        for (const one of properties) {
          const { name, trace } = one;
          const verdict = verdictInTicks(one);
          const holds = constrainedStates > 0 ? 'holds in bounds' : 'holds';
          const isViolated = violated[name as (typeof kinds)[number]];
          // If every behavior leaves the constraint, some may be known to satisfy the property
          // before that. Nor is anything known behind a tick that can never pass.
          const mayStop = model.time.timeouts === 'timed';
          const isOpen = (!violated.hasBehavior || mayStop) && verdict === 'unknown';
          expect([name, verdict]).toEqual([
            name,
            isViolated ? 'violated' : isOpen ? verdict : holds,
          ]);
          const { start = Infinity } = trace?.cycle ?? {};
          const outcome = `${name} ${start < (trace?.steps.length ?? 0) ? 'goes round' : verdict}`;
          seen.set(outcome, (seen.get(outcome) ?? 0) + 1);
        }
      }),
      { seed: 20_261_221, numRuns: 100 },
    );
    // The comparison is meaningful only if each outcome occurred several times.
    for (const kind of kinds) {
      const often = ['holds', 'violated', 'goes round'].map((what) => seen.get(`${kind} ${what}`));
      expect([kind, Math.min(...often.map((times = 0) => times)) > 2]).toEqual([kind, true]);
    }
  });
});
