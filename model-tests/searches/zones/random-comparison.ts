import { expect } from 'vitest';
import { CheckRun } from '../../../src/check/check.ts';
import { System } from '../../../src/engine/system/system.ts';
import { modelOf, type Model } from '../../../src/protocol/model.ts';
import { Random } from '../../../src/base/random.ts';
import { ZoneRun } from '../../../src/searches/zones/zone-run.ts';
import { precisions, type Precision } from '../../../src/searches/zones/zone-store.ts';
import {
  findExtraState,
  findMissingState,
  plainStatesOf,
  walkedStatesOf,
  type PlainState,
} from './comparison.ts';
import { comparedMs, drawZoneSketch, zoneProtocol, type ZoneSketch } from './random-protocols.ts';

// For other protocols: `ZONES_SEED=$RANDOM npm run test:slow -- searches/zones`. Add
// `--silent=false` to see the counts.
const firstSeed = Number(process.env.ZONES_SEED ?? 1);
/** A protocol with more states within its bounds is skipped. */
const statesMax = 600;

/** Counts an outcome. */
type Note = (outcome: string) => void;

/**
 * Compares zones with the plain search on `count` random protocols, which have a time or a counter
 * in each process.
 */
export function expectSameStates({
  kind,
  count,
}: {
  kind: 'time' | 'counter';
  count: number;
}): void {
  const counts = new Map<string, number>();
  const countOf = (outcome: string) => counts.get(outcome) ?? 0;
  const note: Note = (outcome) => counts.set(outcome, countOf(outcome) + 1);
  for (let seed = firstSeed; countOf('exact') < count && seed < firstSeed + 3 * count; seed += 1) {
    try {
      compare(drawZoneSketch(kind, seed), note);
    } catch (error) {
      expect.soft((error as Error).stack, `seed ${seed}`).toBeUndefined();
    }
  }
  console.log(
    [...counts]
      .map((entry) => entry.join(': '))
      .sort()
      .join('\n'),
  );

  expect(countOf('exact')).toBe(count);
  for (const precision of ['hull', 'ordered', 'extrapolated'])
    expect(countOf(precision), precision).toBeGreaterThan(count / 6);
  for (const name of ['age', 'pair', 'goal', 'step', 'deadlock', 'monitor'])
    for (const outcome of [`${name} found`, `${name} proved`])
      expect(countOf(outcome), outcome).toBeGreaterThan(count / 50);
  expect(countOf('plain trace, open')).toBeLessThan(countOf('plain trace, found') / 10);
  if (kind === 'time') expect(countOf('withdrawn')).toBeGreaterThan(count / 50);
}

function compare(sketch: ZoneSketch, note: Note): void {
  const isTimed = sketch.kind === 'time';
  const protocol = zoneProtocol(sketch, 'unbounded');
  const bounded = modelOf(zoneProtocol(sketch, 'bounded'));
  const model = modelOf(protocol, isTimed ? { time: { horizon: comparedMs } } : {});
  const plain = new CheckRun(model, { keepGoing: true, statesMax });
  const states = plainStatesOf(isTimed ? plain.system : new System(bounded), statesMax);
  if (states.length === statesMax) return note('skipped');
  compareExact(sketch, bounded, states, note);

  // The widened precisions take turns, to save time.
  const precision = precisions[sketch.seed % 3]!;
  const { run, isComplete } = searchZones(modelOf(protocol), precision, 3e5);
  while (plain.advance(Infinity));
  if (isComplete) {
    const near = isTimed ? states : plainStatesOf(plain.system, statesMax / 2);
    const far = new System(isTimed ? modelOf(protocol, { time: { horizon: 100 } }) : model);
    const reached = [...near, ...walkedStatesOf(far, new Random(sketch.seed))];
    expect(findMissingState(run, reached), `missing from ${precision}`).toBeUndefined();
  }
  note(isComplete ? precision : `${precision}, unfinished`);
  if (isTimed && sketch.hasRemainder) return expectWithdrawal(run);
  for (const { name, trace } of plain.found().properties) {
    if (name === 'trivial') continue;
    const verdict = run.proved.has(name) ? 'proved' : run.traces.has(name) ? 'found' : 'open';
    if (trace !== undefined) expect(verdict, `${name} with ${precision}`).not.toBe('proved');
    note(`${name} ${verdict}`);
    note(`${trace === undefined ? 'no plain trace' : 'plain trace'}, ${verdict}`);
  }
}

function compareExact(
  sketch: ZoneSketch,
  model: Model,
  states: readonly PlainState[],
  note: Note,
): void {
  const { run, isComplete } = searchZones(model, 'exact', 5e6);
  if (sketch.kind === 'time' && sketch.hasRemainder) {
    expectWithdrawal(run);
    return note('withdrawn');
  }
  expect(isComplete, run.obstacle?.message).toBe(true);
  expect(findMissingState(run, states), 'missing from exact').toBeUndefined();
  expect(findExtraState(run, states), 'only in exact').toBeUndefined();
  if (sketch.kind === 'counter' && run.steps.fields.counterNames.length === 0)
    return note('exact, without counters');
  note('exact');
  for (const trait of [sketch.environment, sketch.peer]) note(`exact, ${trait}`);
}

function expectWithdrawal({ obstacle, proved }: ZoneRun): void {
  expect([obstacle?.message, ...proved]).toEqual(['computes with a time']);
}

function searchZones(model: Model, precision: Precision, workMax: number) {
  const run = new ZoneRun(model, [precision]);
  while (run.work < workMax && run.advance(workMax - run.work));
  // This obstacle rules out a proof only after all zones were found.
  const isComplete = run.proof !== undefined || String(run.obstacle).includes('take no time');
  return { run, isComplete };
}
