import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { boolean, integer } from '../protocol/parameters.ts';
import { defineProtocol } from '../protocol/protocol.ts';
import { role } from '../protocol/role.ts';
import { catchingSection } from './page.ts';
import { joined } from './markdown.ts';
import { promiseParts } from './promises.ts';
import { hashCode, readRecorded, type RecordedResults, type RecordedVerdicts } from './recorded.ts';
import { inOrder, study } from './study.ts';

const lamp = createMachine({
  initial: 'off',
  states: { off: { on: { press: 'on' } }, on: { on: { press: 'off' } } },
});

/** `dark` is violated after one step, and the spec doesn't expect that. */
const protocol = defineProtocol({
  id: 'lamps',
  parameters: {
    lamps: integer({ min: 1, max: 12, default: 1 }),
    dims: boolean({ group: 'Dimmers' }),
  },
  sizes: { one: {}, five: { lamps: 5 }, dimmed: { lamps: 6, dims: true } },
  roles: ({ lamps }) => ({ lamp: role(lamp, { count: lamps, stimuli: ['press'] }) }),
  properties: ({ invariant }) => ({
    fine: invariant('all is fine', () => true),
    soft: invariant('the light is soft', () => true, { asked: ({ dims }) => dims }),
    dark: invariant('all are off', (view) => view.all('lamp').every((one) => one.matches('off')), {
      asked: ({ lamps }) => lamps > 1,
    }),
  }),
  mutations: { worse: { says: 'it gets worse', violates: 'fine', faults: { crash: { max: 1 } } } },
});

/** Only the size `one` has fewer states than the limit. */
async function studyWith(five: RecordedVerdicts | undefined) {
  const found = await study(protocol, { spec: 'lamps', statesMax: 10, mutationStatesMax: 10 });
  const recorded: RecordedResults = {
    sizes: { one: { distinct: 2 }, five: { distinct: 32 }, dimmed: { distinct: 64 } },
    verdicts: {
      one: { holds: 'fine' },
      dimmed: { holds: 'fine soft', violated: 'dark' },
      ...(five && { five }),
    },
    caughtIn: { worse: 'five' },
  };
  return { ...inOrder(protocol, found), recorded };
}

/** The models, the guarantees and the failures on a page. */
function promisesText(...input: Parameters<typeof promiseParts>): string {
  const { models, guarantees, failures } = promiseParts(...input);
  return joined(models, guarantees, failures);
}

const sectionWith = async (five?: RecordedVerdicts) =>
  promisesText(protocol, await studyWith(five));

const inFive =
  /^\*\*With 5 lamps\*\* \(size `five`, recorded\):\n\n(?:- [^C].*\n)+- Checked: `fine`/m;
const inOne = /^\*\*With 1 lamp\*\* \(size `one`\)/m;

it.each<[RecordedVerdicts | undefined, RegExp]>([
  [{ holds: 'fine', violated: 'dark' }, inFive],
  [
    { 'holds in bounds': 'fine', violated: 'dark' },
    /`five`, recorded\)[^|]*Checked only in bounds/,
  ],
  [{ unknown: 'fine', violated: 'dark' }, inOne],
  [{ violated: 'dark' }, inOne],
  // The page's own check contradicts these two records.
  [{ holds: 'fine dark' }, inOne],
  [{ holds: 'fine' }, inOne],
  [undefined, inOne],
])('claims no more than is recorded: %j', async (verdicts, model) => {
  const [core = ''] = (await sectionWith(verdicts)).split('| All is fine. | none |');
  expect(core).toMatch(model);
});

it('takes a recorded check that could not have failed for a doubt, not for evidence', async () => {
  const constants = [{ of: 'lamp1', key: 'watts', value: 0 }];
  const doubts = [{ kind: 'constant data', property: 'fine', constants }] as const;
  expect(await sectionWith({ holds: 'fine', violated: 'dark', doubts })).toMatch(
    /With 1 lamp[^]*\| All is fine\.<br \/>\*\*Doubt\.\*\* In `five`: .+ \| none \|/,
  );
});

it('leaves the same doubt about a smaller model to the report', async () => {
  const constants = [{ of: 'lamp1', key: 'watts', value: 0 }];
  const doubts = [{ kind: 'constant data', property: 'fine', constants }] as const;
  const whole = await studyWith(undefined);
  const verdicts = {
    five: { holds: 'fine', violated: 'dark' },
    dimmed: { holds: 'fine', violated: 'dark', doubts },
  };
  const doubted = { ...whole, recorded: { ...whole.recorded, verdicts } };
  expect(promisesText(protocol, doubted)).toMatch(/With 5 lamps[^]*\| All is fine\. \| none \|/);
});

it("lets no record hide a violation that the page's own check has found", async () => {
  expect(await sectionWith({ holds: 'fine dark' })).toContain(
    'It does not guarantee:\n\n- all are off (violated in size `five`)',
  );
});

it('folds away the guarantees of options', async () => {
  const [core, options] = promiseParts(protocol, await studyWith(undefined)).guarantees!.split(
    '<details>',
  );
  expect(core).not.toContain('soft');
  expect(options).toMatch(/\| The light is soft\. † \| none \| \[6 lamps\]/);
});

it('reports the recorded size that catches a mutation', async () => {
  expect(catchingSection(protocol, await studyWith(undefined))).toContain('| `fine` | `five` |');
});

it('names the option if no size of the core has verified a guarantee of the core', async () => {
  const selection = { sizes: ['five', 'dimmed'] };
  const found = await study(protocol, {
    spec: 'lamps',
    statesMax: 10,
    mutationStatesMax: 10,
    selection,
  });
  const { recorded } = await studyWith(undefined);
  expect(promisesText(protocol, { ...inOrder(protocol, found, selection), recorded })).toContain(
    '| All is fine. | with `dims=true` |',
  );
});

it('points from a guarantee to a doubt about its whole model', async () => {
  const fuse = createMachine({
    initial: 'burning',
    states: { burning: { after: { 5000: 'blown' } }, blown: {} },
  });
  const timed = defineProtocol({
    id: 'fuse',
    time: { timeouts: 'timed', tick: 1000, horizon: 2 },
    roles: () => ({ fuse: role(fuse, {}) }),
    properties: ({ invariant }) => ({
      safe: invariant('The fuse never blows.', (view) => !view.process('fuse').matches('blown')),
    }),
  });
  const found = await study(timed, { spec: 'fuse', statesMax: 10, mutationStatesMax: 10 });
  expect(promisesText(timed, inOrder(timed, found))).toContain(
    '| [1 fuse](#what-was-checked), in bounds, see the doubts below |',
  );
});

const complete = { holds: 'fine', violated: 'dark' };

it.each<[string, RecordedVerdicts | undefined, number, object?]>([
  ['samples a recorded size', complete, 2000],
  ['searches the first size with an option', complete, 3000, { dims: true }],
  ['searches a size without a record', undefined, 3000],
  ['searches a size whose sample contradicts the record', { holds: 'fine dark' }, 3000],
  ['searches a size whose sample lacks a counterexample', { violated: 'fine dark' }, 3000],
])('%s', async (_, many, states, options = {}) => {
  const recorded = { sizes: { many: { distinct: 4096 } }, verdicts: { ...(many && { many }) } };
  const larger = { ...protocol, sizes: { one: {}, many: { lamps: 12, ...options } } };
  const found = await study(larger, {
    spec: 'lamps',
    statesMax: 3000,
    mutationStatesMax: 10,
    recorded,
  });
  expect(found.steps.get('size many')?.distinctStates).toBe(states);
});

it.each([
  [{ worse: 'five' }, []],
  [{}, ['mutation worse in size one']],
])('tries a mutation in the sizes only if it has no record: %j', async (caughtIn, tried) => {
  const recorded = { sizes: {}, caughtIn };
  const found = await study(protocol, {
    spec: 'lamps',
    statesMax: 10,
    mutationStatesMax: 10,
    recorded,
  });
  expect([...found.trials.keys()]).toEqual(tried);
  expect(inOrder(protocol, found).isPartial).toBe(false);
});

const spec =
  "import { role } from '#faultline';\nimport { count } from './sizes.ts';\nrole(count);";
const sizes = 'export const count = 3;';

it.each([
  [
    'ignores a record after a change of the spec',
    spec.replace('(count)', '(count + 1)'),
    sizes,
    false,
  ],
  ['ignores a record after a change of an imported file', spec, sizes.replace('3', '4'), false],
  [
    'uses a record after a new comment or type',
    `// A spec.\n${spec}`,
    'export const count: number =\n  3;',
    true,
  ],
])('%s', (_, changedSpec, changedSizes, isUsed) => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  write('spec.ts', spec);
  write('sizes.ts', sizes);
  const record = { sizes: { one: { distinct: 2 } } };
  mkdirSync(join(folder, 'results'));
  write(
    'results/results.json',
    JSON.stringify({ codeHash: hashCode(join(folder, 'spec.ts')), ...record }),
  );
  write('spec.ts', changedSpec);
  write('sizes.ts', changedSizes);
  expect(readRecorded(join(folder, 'results/results.json'))).toEqual(isUsed ? record : undefined);
});
