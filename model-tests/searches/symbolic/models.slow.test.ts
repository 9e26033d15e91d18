import { readdirSync } from 'node:fs';
import type { CheckOptions, Protocol } from '#faultline';
import { expect, it } from 'vitest';
import { everySpec } from '../../support/every-spec.ts';
import { agreedIn, withPlainSearch, withDiagrams } from './comparison.ts';

/**
 * With `SYMBOLIC_ALL=1`, every model is compared that has up to 30,000 states. Otherwise, every
 * ninth with up to 15,000.
 */
const isAll = process.env.SYMBOLIC_ALL === '1';
const statesMax = isAll ? 30_000 : 15_000;

type Choice = readonly [Protocol, CheckOptions];

async function published(): Promise<readonly Protocol[]> {
  const folder = new URL('../../compared-with/published-models/', import.meta.url);
  const files = readdirSync(folder).filter((name) => /(?<!\.test)\.ts$/.test(name));
  const modules = await Promise.all(
    files.map((name) => import(new URL(name, folder).href) as Promise<object>),
  );
  const exported: unknown[] = modules.flatMap((module) => Object.values(module) as unknown[]);
  return exported.filter((one): one is Protocol => (one as Protocol).kind === 'protocol');
}

const groups: Readonly<Record<string, readonly Choice[]>> = {
  'bundled specs': everySpec.map((protocol) => [protocol, { size: 'tiny' }]),
  mutations: everySpec.flatMap((protocol) =>
    Object.keys(protocol.mutations).map((mutation): Choice => [protocol, { mutation }]),
  ),
  'published models': (await published()).map((protocol) => [protocol, {}]),
};

/** How many of the chosen models the plain search finishes. */
const comparedCounts: Readonly<Record<string, number>> = {
  'bundled specs': 4,
  mutations: 24,
  'published models': 2,
};

for (const [group, all] of Object.entries(groups)) {
  it(`agrees with the plain search on ${group}`, { timeout: 3_600_000 }, async () => {
    const chosen = all.filter((_, at) => isAll || at % 9 === 0);
    let compared = 0;
    for (const [protocol, options] of chosen) {
      const plain = withPlainSearch(protocol, { ...options, statesMax });
      if (plain.ending !== 'complete') continue;
      const symbolic = await withDiagrams(protocol, { ...options, keepGoing: true });
      const name = `${protocol.id} ${JSON.stringify(options)}`;
      expect.soft(agreedIn(symbolic), name).toEqual(agreedIn(plain));
      compared += 1;
    }
    if (isAll) console.log(`Compared ${compared} of ${chosen.length} ${group}.`);
    else expect(compared).toBe(comparedCounts[group]);
  });
}
