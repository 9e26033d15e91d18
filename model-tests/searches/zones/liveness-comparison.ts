import { expect } from 'vitest';
import { CheckRun } from '../../../src/check/check.ts';
import { System } from '../../../src/engine/system/system.ts';
import { withAges } from '../../../src/engine/system/time/ages.ts';
import { modelOf, type Model } from '../../../src/protocol/model.ts';
import { withProperties } from '../../../src/protocol/protocol.ts';
import { Random } from '../../../src/base/random.ts';
import { ZoneRun } from '../../../src/searches/zones/zone-run.ts';
import { findMissingState, walkedStatesOf } from './comparison.ts';
import { drawLivenessProtocol, type ZoneFeature } from './liveness-protocols.ts';

// For other protocols: `ZONES_SEED=$RANDOM npm run test:slow -- zones/liveness`. Add
// `--silent=false` to see the counts.
const firstSeed = Number(process.env.ZONES_SEED ?? 1);
/** A protocol with more states is skipped. */
const statesMax = 1000;
/** The walks in search of a livelock can take many times as long. */
const workMax = 2e5;

const features = ['fairness', 'drift', 'sessions', 'summaries'] as const;
const livenessNames = [
  'eventually',
  'leadsTo',
  'alwaysEventually',
  'eventuallyAlways',
  'ltl',
  'monitor-hot',
];

/** Compares zones with the plain search on `count` random protocols for each feature. */
export function expectSameLiveness(count: number): void {
  const outcomes: string[] = [];
  for (const feature of features) {
    for (let seed = firstSeed; seed < firstSeed + count; seed += 1) {
      try {
        outcomes.push(...compare(feature, seed));
      } catch (error) {
        expect.soft((error as Error).stack, `${feature}, seed ${seed}`).toBeUndefined();
      }
    }
  }
  const countOf = (outcome: string) => outcomes.filter((one) => one === outcome).length;
  console.log(
    [...new Set(outcomes)]
      .sort()
      .map((one) => `${one}: ${countOf(one)}`)
      .join('\n'),
  );

  for (const outcome of ['proved', 'found'])
    expect(countOf(outcome), outcome).toBeGreaterThan(count);
  if (count <= 10) return;
  for (const group of [...features, ...livenessNames])
    for (const outcome of [`${group} holds, proved`, `${group} violated, found`])
      expect(countOf(outcome), outcome).toBeGreaterThan(count / 30);
  for (const outcome of ['states with drift', 'states with sessions', 'long ticks', 'piled up'])
    expect(countOf(outcome), outcome).toBeGreaterThan(count / 10);
  expect(countOf('open')).toBeLessThan((countOf('proved') + countOf('found')) / 2);
}

/** Returns the outcomes to count. */
function compare(feature: ZoneFeature, seed: number): readonly string[] {
  // The kinds of properties take turns, to save time.
  const names = livenessNames.filter((_, at) => at % 3 === seed % 3);
  const protocol = withProperties(drawLivenessProtocol(feature, seed), [
    ...names,
    'invariant',
    'deadlock',
    'trivial',
  ]);
  const model = modelOf(protocol);
  const plain = seed % 2 === 0 ? withAges(model, searchInTicks) : searchInTicks(model);
  if (plain?.isExplored !== true) return [`${feature} skipped`];
  const run = searchZones(model, feature);
  const hasLongTicks = (model.time.tick ?? 1) > 1;
  const outcomes = [`${feature} compared`, ...(hasLongTicks ? ['long ticks'] : [])];
  if (run.graph.effects.some(({ summary }) => summary)) outcomes.push('piled up');
  if (run.proof !== undefined && !run.summaries.isOn && model.time.timeouts === 'timed') {
    const system = new System(modelOf(protocol, { time: { horizon: 100 } }));
    expect(findMissingState(run, walkedStatesOf(system, new Random(seed)))).toBeUndefined();
    outcomes.push(`states with ${feature}`);
  }
  for (const { name, verdict } of plain.properties) {
    const result = run.proved.has(name) ? 'proved' : run.traces.has(name) ? 'found' : 'open';
    if (verdict === 'violated') expect(result, name).not.toBe('proved');
    // Zones also have the runs with steps between two long ticks.
    if (verdict === 'holds' && !hasLongTicks) expect(result, name).not.toBe('found');
    if (livenessNames.includes(name))
      outcomes.push(result, `${name} ${verdict}, ${result}`, `${feature} ${verdict}, ${result}`);
  }
  return outcomes;
}

function searchInTicks(model: Model) {
  const run = new CheckRun(model, { keepGoing: true, statesMax });
  while (run.advance(Infinity));
  return run.found();
}

function searchZones(model: Model, feature: ZoneFeature): ZoneRun {
  const run = new ZoneRun(model);
  // A new version makes the search start again, with a graph that has summaries of messages.
  if (feature === 'summaries' && run.summaries.turnOn()) run.steps.fields.version += 1;
  while (run.work < workMax && run.advance(workMax - run.work));
  return run;
}
