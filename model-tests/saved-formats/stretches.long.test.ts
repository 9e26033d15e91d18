import { modelOf, replayTrace, Simulation, traceFromJson, traceToJson } from '#faultline';
import { describe, expect, it } from 'vitest';
import { tickText } from '../../src/engine/system/action.ts';
import { verifyTrace } from '../../src/engine/verdict/trace.ts';
import { foldsOf } from '../../src/report/idle-rounds.ts';
import { reasonsOf } from '../../src/report/reasons.ts';
import { linkIn, linkText } from '../../src/traces/files/link.ts';
import { aboutProperty } from '../../src/traces/files/trace-file.ts';
import { linkTextTo, linkToRun, openLink, traceOfLink } from '../../src/traces/files/trace-link.ts';
import { explainTrace } from '../../src/traces/simulation/explain-trace.ts';
import { endOf } from '../../src/traces/simulation/step.ts';
import { fineModel, lease, lock, traceOfSteps } from './stretch-runs.ts';

const ask = ['deliver command*', 'deliver reply*'];
const start = 'stimulus start at worker1';
const held = [start, ...ask];
const refused = [...held, 'stimulus start at worker2', ...ask];
const granted = [600_000, 'timeout *'];

describe('A stretch of time', () => {
  it.each([
    ['a message', [start], 60],
    ['a timer', refused, 5],
    ['a pause', [...refused, 'pause worker2'], 9],
    ['a crash', [...refused, 'crash worker2'], 45],
  ])('equals that many ticks, with %s', (_, before, count) => {
    const model = fineModel(lock, 1000);
    const stretched = traceOfSteps(model, [...before, 1000 * count])!;
    const ticked = traceOfSteps(model, [...before, ...Array<string>(count).fill('tick')])!;
    verifyTrace(stretched);
    expect(endOf(stretched).state).toEqual(endOf(ticked).state);
  });

  it.each([
    ['skips the deadline of a message', [start], 60_001],
    ['skips the deadline of a timer', refused, 5001],
    ['is not a whole number of ticks', held, 1.5],
    ['is empty', held, 0],
  ])('is refused if it %s', (_, before, ms) => {
    expect(traceOfSteps(fineModel(lock), before)).toBeDefined();
    expect(traceOfSteps(fineModel(lock), [...before, ms])).toBeUndefined();
  });

  it('needs no clocks', () => {
    const trace = traceOfSteps(modelOf(lease), [599_900])!;
    verifyTrace(trace);
    expect(Object.values(endOf(trace).state.processes[0]!.ticks!)).toEqual([1]);
  });

  it('leads to a deadlock only if waiting enables nothing', () => {
    const violatedAfter = (ms: number) =>
      endOf(traceOfSteps(fineModel(lease), [...granted, ms])!).violated;
    expect([5, 15_999, 16_000].map(violatedAfter)).toEqual([[], [], ['live']]);
  });

  it.each([
    [250, '250 ms pass'],
    [1000, '1 s passes'],
    [13_999, '13.999 s pass'],
    [600_000, '10 min pass'],
    [3_601_500, '1 h 1.5 s pass'],
  ])('of %i ms reads "%s"', (ms, text) => {
    expect(tickText({ kind: 'tick', ms })).toBe(text);
  });

  it('is folded with the polls around it', () => {
    const polls = Array.from({ length: 8 }, (_, at) => [5000, 'timeout *', at + 1, ...ask]).flat();
    const trace = traceOfSteps(fineModel(lock), [...refused, ...polls])!;
    const explanation = explainTrace(trace, aboutProperty('alone', trace.model.properties.alone!));
    expect(foldsOf(trace, reasonsOf(explanation))).toHaveLength(1);
  });
});

describe.each([
  [
    'alone',
    fineModel(lock, 1000),
    [...held, 45_000, 'timeout * at redis', 'stimulus start at worker2', ...ask],
  ],
  [
    'alone',
    fineModel(lock),
    [
      ...refused,
      'pause worker2',
      45_000,
      'timeout * at redis',
      1,
      'resume worker2',
      'timeout *',
      250,
      ...ask,
    ],
  ],
  ['live', fineModel(lease), [...granted, 86_400_000]],
  ['renews', fineModel(lease), [...granted, 13_999, 'stimulus *']],
  ['stays', fineModel(lease, 100), [...granted, 14_000, 'stimulus *']],
])('A run with stretches that decides "%s" (%#)', (name, model, steps) => {
  const { protocol } = model;
  const trace = traceOfSteps(model, steps)!;

  it('is saved and replayed', async () => {
    const property = {
      ...aboutProperty(name, model.properties[name]!),
      verdict: 'violated',
    } as const;
    const text = JSON.stringify(traceToJson(trace, { spec: protocol.id, property }));
    expect(replayTrace(protocol, await traceFromJson(text)).steps).toEqual(trace.steps);
  });

  it('opens from its link, and gives the same link again', () => {
    const text = linkTextTo(trace, protocol.id)!;
    const link = linkIn(text)!;
    expect(traceOfLink(protocol, link).trace.steps).toEqual(trace.steps);
    expect(linkText(linkToRun(link.settings, openLink(protocol, link).session))).toBe(text);
  });

  it('goes on by one declared tick in a simulation', () => {
    const simulation = new Simulation(model);
    simulation.follow(trace);
    simulation.take(simulation.choices().findLastIndex(({ action }) => action.kind === 'tick'));
    expect(simulation.state.now! - endOf(trace).state.now!).toBe(modelOf(protocol).time.tick);
  });
});
