import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import {
  checkSync,
  defineProtocol,
  modelOf,
  role,
  Simulation,
  spacetimePages,
  spacetimeSvg,
  traceText,
} from '#faultline';
import { figure8 } from '../../../specs/raft/lab/lessons/figure-8.ts';
import { raft } from '../../../specs/raft/spec.ts';
import { redlock } from '../../../specs/redlock/spec.ts';
import { stepsOfStage } from '../../../src/traces/lessons/follow-lesson.ts';
import { traceFormats } from '../../../src/report/pictures/trace-formats.ts';
import { plainPalette } from '../../../src/report/text-layout.ts';
import { traceOf } from '../../../src/traces/simulation/run.ts';
import { runOfScript } from '../../../src/traces/simulation/script.ts';
import { ModelStepper } from '../../../src/traces/simulation/stepper.ts';
import { redisLock } from '../../../specs/redis-lock/spec.ts';
import { mistakeIn } from '../../../src/traces/simulation/explain-trace.ts';

/** A page of A4 that is 880 px wide. */
const pageHeight = 1245;

describe("figure 8 of Raft's paper", () => {
  const model = { mutation: 'figure-8' };
  const steps = stepsOfStage(figure8.stages[0]!);
  const trace = traceOf(runOfScript(new ModelStepper(modelOf(raft, model)), { model, steps }));
  const correction = 'a correct server1 would have commitIndex=0, not 1';

  it.each([true, false])('marks the early commit, as an illustration: %s', (isIllustration) => {
    const { rows } = spacetimePages(trace, { isIllustration })[0]!;
    expect(rows.filter(({ isMistake }) => isMistake).map(({ step }) => step)).toEqual([17]);
  });

  it('marks it in the terminal and in the page that plays it', async () => {
    const text = traceText(trace, { columns: 120, unicode: true, palette: plainPalette });
    expect(text.match(/^ *\d+ !/gm)).toEqual([' 17 !']);
    expect(text).toContain(`! mistake in step 17: ${correction}`);
    expect(await traceFormats.html.write(trace, { spec: 'raft' })).toContain(correction);
  });

  it('draws the logs of all servers beside the mistake, on one page', () => {
    const pages = spacetimePages(trace, { isIllustration: true });
    const { chips } = pages[0]!.happenings.find(({ step }) => step === 17)!;
    expect(chips.map(({ text, entry }) => [text, entry?.note, entry?.isSettled])).toEqual([
      ['a', '1', true],
      ['b', '2', false],
      // server3 hasn't heard of the commit.
      ['a', '1', false],
    ]);
    expect(pages.map(({ height }) => height <= pageHeight)).toEqual([true]);
  });

  it('is exported with one name for each command', async () => {
    const svg = await traceFormats.svg.write(trace, { spec: 'raft' });
    expect(svg).toContain('server3 confirms entry a');
    expect(svg).not.toMatch(/\bv[12]\b/);
  });
});

it.each([
  ['Raft', modelOf(raft, { parameters: { servers: 5, terms: 4 }, faults: { crash: { max: 1 } } })],
  ['Redlock', modelOf(redlock, { parameters: { attempts: 2, pauses: 1 } })],
])('accounts for each step of a long run of %s, and folds no fault or request', (_, model) => {
  const simulation = new Simulation(model);
  for (let step = 0; step < 45; step += 1) {
    const { length } = simulation.choices();
    if (length > 0) simulation.take((step * 7) % length);
  }
  const trace = simulation.trace();
  const groups = spacetimePages(trace, { isIllustration: true })
    .flatMap(({ rows }) => rows)
    .map(({ step, until = step }) => (step ? trace.steps.slice(step - 1, until) : []));
  expect(groups.flat().map(({ label }) => label)).toEqual(trace.steps.map(({ label }) => label));
  const folded = groups.filter(({ length }) => length > 1).flat();
  expect(folded).not.toEqual([]);
  for (const { action } of folded) expect(['deliver', 'timeout', 'tick']).toContain(action.kind);
});

it('leaves out the counter by which a goal of Redlock recognizes its run', () => {
  const property = checkSync(redlock, { size: 'tiny' }).properties.find(
    ({ name }) => name === 'canHoldInTurn',
  )!;
  const svg = spacetimeSvg(property.trace!, { property, isIllustration: true });
  const texts = [...svg.matchAll(/>([^<]*)<\/text>/g)].map(([, text]) => text);
  expect(texts).toContain('3 of 3 keys');
  expect(texts.join()).not.toContain('fence');
});

it.each([
  ['volatile-restart', 'restart'],
  ['clock-jump', 'answer'],
])('blames %s on the step that the mutation is about', (mutation, kind) => {
  const { trace } = checkSync(redisLock, { mutation }).properties.find(
    ({ name }) => name === 'mutualExclusion',
  )!;
  expect(trace!.steps[mistakeIn(trace!)!.step - 1]!.action.kind).toBe(kind);
});

it('keeps the data that a look leaves out, if no sentence tells it', async () => {
  const chart = createMachine({
    context: { accounts: { x: 5, y: 5 }, credit: 5 },
    on: { move: { actions: assign({ accounts: { x: 3, y: 6 }, credit: 0 }) } },
  });
  const protocol = defineProtocol({
    id: 'bank',
    roles: () => ({ bank: role(chart, { stimuli: [{ type: 'move' }] }) }),
    looks: { bank: ({ context }) => ({ value: context.credit > 0 ? 'open' : 'closed' }) },
    properties: ({ invariant }) => ({
      kept: invariant('x has 5', (view) => view.process('bank').context.accounts.x === 5),
    }),
  });
  const property = checkSync(protocol).properties[0]!;
  const svg = await traceFormats.svg.write(property.trace!, { spec: 'bank', property });
  expect(svg).toContain('accounts = {x:3');
  expect(svg).toContain('credit 5 → 0');
});
