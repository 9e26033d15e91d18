import { checkSync, type CheckResult, type Protocol } from '#faultline';
import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { depthWithin, findingsOf } from './comparison.ts';
import { contradictions, modes, plainCheck } from './modes.ts';
import { naiveSearch } from './naive-search.ts';
import { protocolFromSketch } from './protocol-from-sketch.ts';
import { protocolSketch, type ProtocolSketch, type RuleSketch } from './protocol-sketch.ts';

const statesMax = 300;

/** A random protocol whose function `stimuli` offers `go` at one count only. */
function withFunction(sketch: ProtocolSketch, count: number): Protocol {
  const protocol = protocolFromSketch(sketch);
  const rolesFor: Protocol['rolesFor'] = (parameters) =>
    Object.fromEntries(
      Object.entries(protocol.rolesFor(parameters)).map(([name, role]) => {
        const listed = role.stimuliOf({ id: name, index: 0 });
        const chooseStimuli = (process: object) => {
          const { context } = process as { readonly context: { readonly count: number } };
          return listed.filter(({ type }) => type !== 'go' || context.count === count);
        };
        return [name, { ...role, stimuliOf: chooseStimuli, chooseStimuli }];
      }),
    );
  return { ...protocol, rolesFor };
}

/** The same protocol with a list of stimuli, and the condition in its guards. */
function withGuards(sketch: ProtocolSketch, count: number): Protocol {
  const guarded = (rule: RuleSketch): RuleSketch => {
    if (rule.on !== 'go') return rule;
    return { ...rule, when: (rule.when ?? count) === count ? count : -1 };
  };
  const roles = sketch.roles.map((role) => ({ ...role, rules: role.rules.map(guarded) }));
  return protocolFromSketch({ ...sketch, roles });
}

/** Few random charts would take `go` in their first steps. */
function withEarlyGo(sketch: ProtocolSketch): ProtocolSketch {
  const effects = [{ kind: 'count' }] as const;
  const rule: RuleSketch = { in: 0, on: 'go', to: undefined, when: undefined, effects };
  const roles = sketch.roles.map((role) => ({ ...role, rules: [...role.rules, rule] }));
  return { ...sketch, roles };
}

describe('Stimuli that depend on the local state', async () => {
  const drawn = await fc.sample(fc.tuple(protocolSketch, fc.nat(1)), { seed: 61, numRuns: 60 });

  it('give the states and verdicts of guards, also in the reference semantics', () => {
    let restricted = 0;
    for (const [random, count] of drawn.slice(0, 12)) {
      const sketch = withEarlyGo(random);
      const protocol = withFunction(sketch, count);
      const options = { depthMax: Math.max(2, depthWithin(protocol, 30)), keepGoing: true };
      const found = findingsOf(checkSync(protocol, options));
      expect(found).toEqual(findingsOf(checkSync(withGuards(sketch, count), options)));
      expect(found).toEqual(naiveSearch(protocol, options.depthMax));
      const free = checkSync(protocolFromSketch(sketch), {
        ...options,
        search: 'breadth-first',
        statesMax,
      });
      if (free.generatedStates !== found.generated) restricted += 1;
    }
    expect(restricted).toBeGreaterThan(1);
  });

  describe('in each way of checking', () => {
    const sample: (readonly [Protocol, CheckResult])[] = [];
    beforeAll(() => {
      for (const [sketch, count] of drawn) {
        const goes = sketch.roles.some(({ rules }) => rules.some(({ on }) => on === 'go'));
        const plain = goes && sample.length < 5 && plainCheck(withGuards(sketch, count), statesMax);
        if (plain) sample.push([withFunction(sketch, count), plain]);
      }
    });

    // These protocols aren't symmetric.
    const suitable = Object.entries(modes).filter(([name]) => name !== 'symmetry');

    it.each(suitable)('%s agrees with the plain search of guards', async (_, mode) => {
      expect(sample).toHaveLength(5);
      const found = [];
      for (const [protocol, plain] of sample)
        found.push(await contradictions(mode, protocol, plain));
      const compared = found.filter((one) => one !== undefined);
      expect(compared.flat()).toEqual([]);
      expect(compared.length).toBeGreaterThan(0);
    });
  });
});
