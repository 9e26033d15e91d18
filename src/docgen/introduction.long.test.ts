import { assign, createMachine } from 'xstate';
import { expect, it } from 'vitest';
import { integer } from '../protocol/parameters.ts';
import { defineProtocol } from '../protocol/protocol.ts';
import { role } from '../protocol/role.ts';
import { automataLegend } from './automata.ts';
import { documentation } from './document-protocol.ts';
import { introductionPage } from './introduction.ts';
import { inOrder, study } from './study.ts';

const lamp = createMachine({
  initial: 'off',
  states: { off: { on: { press: 'on' } }, on: { on: { press: 'off' } } },
});

/** Two lamps can be on at once; a single one can't. */
const protocol = defineProtocol({
  id: 'lamps',
  title: 'Lamps',
  parameters: { lamps: integer({ min: 1, max: 2, default: 1 }) },
  sizes: { one: {}, two: { lamps: 2 } },
  roles: ({ lamps }) => ({ lamp: role(lamp, { count: lamps, stimuli: [{ type: 'press' }] }) }),
  properties: ({ invariant }) => ({
    single: invariant('at most one lamp is on', (view) => {
      return view.all('lamp').filter((one) => one.matches('on')).length < 2;
    }),
    dark: invariant('every lamp is off', (view) => {
      return view.all('lamp').every((one) => one.matches('off'));
    }),
  }),
  expectations: ({ lamps }) => ({ dark: 'violated', ...(lamps > 1 && { single: 'violated' }) }),
});

it('explains first, promises nothing that a size breaks, and reports on another page', async () => {
  const limits = { spec: 'lamps', statesMax: 100, mutationStatesMax: 100 };
  const found = await study(protocol, limits);
  const prose = 'Lamps shine.\n\n## What is modeled\n\nThe switch.';
  const files = await documentation({ protocol, study: inOrder(protocol, found), prose });
  const [page = '', report = ''] = ['lamps.md', 'lamps/report.md'].map((path) => files.get(path));
  expect(page).toContain(
    '## How does it fail?\n\nIt does not guarantee:\n\n- at most one lamp is on (violated in size `two`)\n- every lamp is off (violated in size `one`)\n',
  );
  expect(page).toContain('(lamps/report.md)');
  expect(page).not.toContain('The switch.');
  expect(report).toContain('## What is modeled\n\nThe switch.\n\n## What was checked');
  expect(report).toContain('](chart-lamp.svg)');
});

it('guarantees nothing within a bound that the check has chosen, and shows how to accept it', async () => {
  const queue = createMachine({
    types: { context: {} as { jobs: readonly number[] } },
    context: { jobs: [] },
    on: { add: { actions: assign(({ context }) => ({ jobs: [...context.jobs, 1] })) } },
  });
  const pagesWith = async (bounds: { readonly budgets?: { queue: { add: number } } }) => {
    const jobs = defineProtocol({
      id: 'jobs',
      roles: () => ({ queue: role(queue, { stimuli: ['add'] }) }),
      properties: ({ invariant }) => ({
        fine: invariant('no job is 0', (view) => !view.process('queue').context.jobs.includes(0)),
        idle: invariant('no job waits', (view) => view.process('queue').context.jobs.length === 0),
      }),
      expectations: { idle: 'violated' },
      ...bounds,
    });
    const limits = { spec: 'jobs.ts', statesMax: 200, mutationStatesMax: 200 };
    const found = inOrder(jobs, await study(jobs, { ...limits, search: 'auto' }));
    const files = await documentation({ protocol: jobs, study: found, prose: 'Jobs wait.' });
    return [files.get('jobs.md')!, files.get('jobs/report.md')!] as const;
  };
  const [page, report] = await pagesWith({});
  const add = Number(/^budgets: \{ queue: \{ add: (\d+) \} \},$/m.exec(page)?.[1]);
  expect(page).toContain('verify no guarantee');
  expect(report).toContain('| `defaults` | unknown |');
  for (const text of [page, report]) {
    expect(text).toContain('**The check does not pass.** Unknown: a complete search found no');
    expect(text).toContain(`npx faultline check jobs.ts --budget queue.add=${add}\n`);
  }
  for (const text of await pagesWith({ budgets: { queue: { add } } })) {
    expect(text).not.toContain('does not pass');
    expect(text).toContain('- Not tried: dropped messages, duplicated messages, crashes');
  }
});

it("sorts an author's sections by their figures, and takes the automata from the model that they name", async () => {
  const found = await study(protocol, { spec: 'lamps', statesMax: 100, mutationStatesMax: 100 });
  const prose = [
    'Lamps shine.',
    '<!-- figure: automata lamps --lamps 2 -->',
    '## The switch\n\n```sh\n## no heading\n```\n\n### Its spring',
    '## Two at once\n\n<!-- figure: check lamps --lamps 2 --only single -->',
    '## The remedy',
  ].join('\n\n');
  const files = await documentation({ protocol, study: inOrder(protocol, found), prose });
  const page = files.get('lamps.md')!;
  expect(page.match(/^##.*/gm)).toEqual([
    '## How does it work?',
    '### The switch',
    '## no heading',
    '#### Its spring',
    '## What does it guarantee?',
    '## How does it fail?',
    '### Two at once',
    '### The remedy',
    '## What was checked?',
  ]);
  expect(page).toContain(
    'It does not guarantee:\n\n- at most one lamp is on. A run violates it in this model: lamps = 2.\n- every lamp is off',
  );
  expect(files.get('lamps/automaton-lamp.svg')).toContain('From all 4 states');
});

it.each([{ statesMax: 3 }, { statesMax: 1 }, { statesMax: 9, selection: { sizes: ['one'] } }])(
  'promises nothing that the spec expects to fail, even unchecked: %j',
  async (limits) => {
    const found = await study(protocol, { spec: 'lamps', mutationStatesMax: 1, ...limits });
    const parts = { study: inOrder(protocol, found, limits.selection), prose: '', report: '' };
    const page = introductionPage(protocol, parts);
    expect(page).toMatch(/(?:It does not guarantee|has shown it):\n\n- at most one lamp is on/);
    expect(page).toContain('verify no guarantee.');
    expect(page.includes('this page covers only `one`')).toBe('selection' in limits);
  },
);

it('begins with the automata and a run that goes well, in the words of the looks, and then has its promises', async () => {
  const hall = defineProtocol({
    id: 'hall',
    parameters: { watts: integer({ min: 1, max: 9, default: 7 }) },
    roles: () => ({ lamp: role(lamp, { count: 2, stimuli: ['press'] }) }),
    properties: ({ invariant, reachable }) => ({
      fine: invariant('all is fine', () => true),
      main: invariant('no fuse blows', () => true),
      lit: reachable('both are on', (view) => view.all('lamp').every((each) => each.matches('on'))),
    }),
    promises: [{ asLongAs: 'the power is steady', properties: ['main'] }],
    looks: { lamp: (each) => ({ value: each.matches('on') ? '800 lumens' : 'dark' }) },
  });
  const found = await study(hall, { spec: 'hall', statesMax: 100, mutationStatesMax: 1 });
  const prose = 'Lamps shine.\n\n## Why?\n\nFor light.';
  const files = await documentation({ protocol: hall, study: inOrder(hall, found), prose });
  expect(files.get('hall.md')).toContain(
    [
      'Lamps shine.',
      '[How does it work?](#how-does-it-work) · [What does it guarantee?](#what-does-it-guarantee) · [What was checked?](#what-was-checked)',
      '## How does it work?',
      automataLegend,
      '![The automaton of lamp](hall/automaton-lamp.svg)',
      'A run without faults. At its end, both are on:',
      '![A trace: lit](hall/good-run.svg)',
      '### Why?',
      'For light.',
      '## What does it guarantee?',
      [
        '| guarantee | condition | checked with | property |',
        '| --- | --- | --- | --- |',
        '| No fuse blows. † | as long as the power is steady | [2 lamps](#what-was-checked) | `main` |',
        '| All is fine. † | none | [2 lamps](#what-was-checked) | `fine` |',
      ].join('\n'),
    ].join('\n\n'),
  );
  expect(files.get('hall.md')).toContain(
    '**With 2 lamps**:\n\n- Messages arrive in any order; none is lost or duplicated.\n- No process crashes.\n- Not tried: dropped messages, duplicated messages, crashes, losses of durable data, pauses, partitions.\n- Checked: `main`, `fine`.',
  );
  expect(files.get('hall/good-run.svg')).toContain('>800 lumens<');
  expect(files.get('hall/good-run.svg')).not.toContain('watts');
});

it.each([
  ['the spec expects it', { expectations: () => ({ dark: 'violated' as const }) }],
  ['a check finds it', {}],
])('lists no mutation as breaking a property that is violated anyway, if %s', async (_, more) => {
  const hall = defineProtocol({
    id: 'hall',
    parameters: { lamps: integer({ min: 1, max: 2, default: 1 }) },
    roles: ({ lamps }) => ({ lamp: role(lamp, { count: lamps, stimuli: ['press'] }) }),
    properties: ({ invariant }) => ({
      dark: invariant('all are off', (view) => view.all('lamp').every((one) => one.matches('off'))),
      single: invariant(
        'one is on at most',
        (view) => view.all('lamp').filter((one) => one.matches('on')).length < 2,
      ),
    }),
    mutations: {
      bright: { says: 'it is bright', violates: 'dark', parameters: { lamps: 2 } },
      second: { says: 'a lamp is added', violates: 'single', parameters: { lamps: 2 } },
    },
    ...more,
  });
  const found = await study(hall, { spec: 'hall', statesMax: 100, mutationStatesMax: 100 });
  const page = introductionPage(hall, { study: inOrder(hall, found), prose: '', report: '' });
  expect(page).toContain('It does not guarantee:\n\n- all are off');
  expect(page).toContain('| A lamp is added. | One is on at most. |');
  expect(page).not.toContain('It is bright');
  expect(page).toContain('The report has [1 more]');
});

it('names a model that stops for a property of final states, even if a larger one never stops', async () => {
  const candle = createMachine({ initial: 'on', states: { on: { on: { blow: 'off' } }, off: {} } });
  const hall = defineProtocol({
    id: 'hall',
    parameters: { lamps: integer({ min: 0, max: 2 }) },
    sizes: { dim: {}, bright: { lamps: 2 } },
    roles: ({ lamps }) => ({
      candle: role(candle, { stimuli: ['blow'] }),
      lamp: role(lamp, { count: lamps, stimuli: ['press'] }),
    }),
    properties: ({ deadlockFree }) => ({
      out: deadlockFree('it ends dark', { ends: (view) => view.process('candle').matches('off') }),
    }),
  });
  const found = await study(hall, { spec: 'hall', statesMax: 100, mutationStatesMax: 1 });
  const page = introductionPage(hall, { study: inOrder(hall, found), prose: '', report: '' });
  expect(page).toMatch(/In `bright`: The protocol never stops[^]*\(size `dim`\)/);
});

it.each([
  [['one'], undefined, /not verified here.*\n\n- two are never on/],
  [['one'], { lamps: 2 }, /not verified here.*\n\n- two are never on \(try size `two`\)/],
  [['one', 'two'], { lamps: 2 }, /\| Two are never on\. \| none \|[^]*\(size `two`\)/],
])(
  'verifies a property only in a size that catches its mutation: %j, declared with %j',
  async (sizes, parameters, text) => {
    const dead = createMachine({ initial: 'off', states: { off: {}, on: {} } });
    const hall = defineProtocol({
      id: 'hall',
      parameters: { lamps: integer({ min: 1, max: 2, default: 1 }) },
      sizes: { one: {}, two: { lamps: 2 } },
      roles: ({ lamps }) => ({ lamp: role(dead, { count: lamps }) }),
      properties: ({ invariant }) => ({
        single: invariant('two are never on', (view) => {
          return view.all('lamp').filter((one) => one.matches('on')).length < 2;
        }),
      }),
      mutations: {
        lit: {
          says: 'lamps start lit',
          violates: 'single',
          ...(parameters && { parameters }),
          charts: { lamp: () => createMachine({ initial: 'on', states: { off: {}, on: {} } }) },
        },
      },
    });
    const selection = { sizes };
    const found = await study(hall, {
      spec: 'hall',
      statesMax: 9,
      mutationStatesMax: 9,
      selection,
    });
    const parts = { study: inOrder(hall, found, selection), prose: '', report: '' };
    expect(introductionPage(hall, parts)).toMatch(text);
  },
);
