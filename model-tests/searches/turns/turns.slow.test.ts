import {
  checkSync,
  type CheckOptions,
  type CheckResult,
  type Protocol,
  type SearchName,
} from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { droppableProtocols } from '../../compared-with/naive-checker/droppable-protocols.ts';
import { everySpec } from '../../support/every-spec.ts';
import { checkWithoutZones } from '../../support/without-zones.ts';
import { inShortTurns, lineUps, expectSameVerdicts } from './turns-comparison.fixture.ts';

// FAULTLINE_COMPARE=all compares every bundled model and ten times the random ones, which takes
// some minutes.
const isAll = process.env.FAULTLINE_COMPARE === 'all';

describe('Searches that take turns agree with the plain search', () => {
  const models = everySpec.flatMap((protocol) => [
    { name: `${protocol.id} tiny`, protocol, choices: { size: 'tiny' } },
    ...Object.keys(protocol.mutations).map((mutation) => {
      return { name: `${protocol.id} ${mutation}`, protocol, choices: { size: 'tiny', mutation } };
    }),
  ]);
  const chosen = models
    .map((model, at) => ({ ...model, at }))
    .filter(({ at }) => isAll || at % 31 === 0);

  it('on bundled specs and their mutations', { timeout: 3_000_000 }, () => {
    const seen = { finite: 0, endless: 0, 'too large': 0 };
    for (const { name, protocol, choices, at } of chosen) {
      const kind = compareModel(protocol, choices, lineUps[at % lineUps.length]!);
      if (isAll) console.log(`${name}: ${kind}`);
      seen[kind] += 1;
    }
    if (!isAll) expect(seen).toEqual({ finite: 7, endless: 4, 'too large': 1 });
  });

  it('on random protocols', async () => {
    const seen = { fewerStates: 0, symbolic: 0, reduced: 0, deadlocks: 0, cycles: 0 };
    const protocols = await fc.sample(droppableProtocols, {
      seed: 20_261_260,
      numRuns: isAll ? 500 : 50,
    });
    for (const [at, protocol] of protocols.entries()) {
      const plain = checkWithoutZones(protocol, {
        keepGoing: true,
        search: 'breadth-first',
        statesMax: 600,
      });
      if (!plain.isExplored) continue;
      const auto = compared(protocol, plain, at);
      const decidedBy = (name: string) =>
        auto.searches?.find((one) => one.name === name)?.decided ?? [];
      const found = auto.properties.filter(
        ({ name, trace }) => trace && decidedBy('reduced').includes(name),
      );
      seen.fewerStates += Number(auto.distinctStates < plain.distinctStates);
      seen.symbolic += Number(decidedBy('symbolic').length > 0);
      seen.reduced += Number(decidedBy('reduced').length > 0);
      seen.deadlocks += Number(found.some(({ kind }) => kind === 'deadlockFree'));
      seen.cycles += Number(found.some(({ trace }) => trace?.cycle !== undefined));
    }
    expect(Object.entries(seen).filter(([, count]) => count === 0)).toEqual([]);
  }, 3_000_000);
});

function compareModel(protocol: Protocol, choices: CheckOptions, lineUp: readonly SearchName[]) {
  const options = { ...choices, keepGoing: true };
  const statesMax = isAll ? 50_000 : 5000;
  const plain = checkSync(protocol, { ...options, search: 'breadth-first', statesMax });
  if (plain.isExplored) {
    expectSameVerdicts(inShortTurns(protocol, options, lineUp), plain);
    return 'finite';
  }
  // A bug can make a model endless. Then the searches must agree on the violation at which they
  // stop.
  const name = protocol.mutations[plain.model.mutation ?? '']?.violates;
  const found = plain.properties.filter((one) => one.name === name && one.verdict === 'violated');
  if (found.length === 0) return 'too large';
  const auto = inShortTurns(protocol, choices, ['plain', ...lineUp]);
  const properties = auto.properties.filter((one) => one.name === name);
  expectSameVerdicts(
    Object.assign(auto, { properties }),
    Object.assign(Object.create(plain) as typeof plain, { properties: found }),
  );
  return 'endless';
}

function compared(protocol: Protocol, plain: CheckResult, at: number): CheckResult {
  const auto = inShortTurns(protocol, { keepGoing: true }, lineUps[at % lineUps.length]!);
  expectSameVerdicts(auto, plain);
  return auto;
}
