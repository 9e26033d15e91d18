import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, describe, expect, it } from 'vitest';
import { faultline, program } from './support/faultline.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-project-'));
afterAll(() => rmSync(folder, { recursive: true }));

const xstate = "import { createMachine, setup } from 'xstate';\n";
const files = {
  'package.json': '{ "name": "shop", "type": "module" }',
  'src/pay.ts': `${xstate}
    enum Mode { Cash, Card }
    const event = 'outside';
    type Events = /** The customer is ready. */ { type: 'PAY'; mode: Mode };
    /** Takes the money. */
    export const machine = setup({
      types: { events: {} as Events },
      actions: { /** Opens the drawer. */ ring: () => console.log(event) },
    }).createMachine({
      id: 'pay',
      initial: 'due',
      states: {
        /** Nothing is paid yet. */
        due: { on: { PAY: { guard: ({ event }) => event.mode === Mode.Card, target: 'paid', actions: 'ring' } } },
        paid: { type: 'final', description: 'All is well.' },
      },
    });`,
  'src/shop/order.ts': `${xstate}import { machine as pay } from '../pay';
    export const machine = setup({ actors: { pay } }).createMachine({
      id: 'order',
      initial: 'paying',
      states: { paying: { invoke: { src: 'pay', onDone: 'lost' } }, lost: {} },
    });
    export function useLamp() {
      const lamp = createMachine({ initial: 'off', states: { off: { on: { PUSH: 'off' } } } });
      throw new Error(\`\${lamp.id} needs a component\`);
    }`,
  'src/shop/config.ts':
    "export const gate = { id: 'gate', initial: 'shut', states: { shut: {} } };",
  'src/shop/start.ts': `${xstate}import { gate } from './config';
    export const start = () => [connect(), createMachine(gate)];`,
  'src/pay.test.ts': `${xstate}export const fake = createMachine({});`,
  'src/server.ts': "throw new Error('A file without machines is never run.');",
};
for (const [name, text] of Object.entries(files)) {
  mkdirSync(join(folder, dirname(name)), { recursive: true });
  writeFileSync(join(folder, name), text);
}

const read = (path: string) => readFileSync(join(folder, path), 'utf8');
const run = (...words: readonly string[]) => faultline(words, { cwd: folder });
const pages = () => readdirSync(join(folder, 'docs')).filter((name) => name.endsWith('.md'));

describe('faultline docs for a folder', () => {
  it('writes a page for each machine and an index, and reports a file that does not load', async () => {
    const exits = `${xstate}process.exit(0);\nexport const one = createMachine({});`;
    writeFileSync(join(folder, 'src/exits.ts'), exits);
    const { code, stderr } = await run('docs', 'src');
    expect([code, stderr]).toEqual([2, expect.stringMatching(/^src\/exits\.ts: \[FL607\]/)]);
    expect(pages()).toEqual(['gate.md', 'index.md', 'lamp.md', 'order.md', 'pay.md']);
    expect(read('docs/index.md')).toContain('| [`order`](order.md) |  | [`pay`](pay.md) |');
    rmSync(join(folder, 'src/exits.ts'));
  });

  it('shows what the author has written, and nothing of a check', () => {
    const page = read('docs/pay.md');
    for (const text of [
      '# pay\n\nTakes the money.\n\n![The statechart of pay](pay/chart-pay.svg)',
      'Source: [`src/pay.ts`](../src/pay.ts). It runs as an actor of [`order`](order.md).',
      '| `due` (initial) | Nothing is paid yet. |\n| `paid` (final) | All is well. |',
      '| `due` | `PAY`<br />if `event.mode === Mode.Card` | `paid` | `ring` |',
      '| `PAY` | `mode: Mode` | `due` | The customer is ready. |',
      '| `ring` | action | Opens the drawer. |',
    ]) {
      expect(page).toContain(text);
    }
    expect(page + read('docs/order.md')).not.toMatch(/check|stuck|assumed/);
  });

  it('adds findings on request', async () => {
    await run('docs', 'src/shop/order.ts', '--findings', '--out', 'checked');
    expect(read('checked/machine.md')).toMatch(/## What a check found[^]*\| stuck.* \| `lost` \|/);
  });

  it('puts a chart into a README', async () => {
    writeFileSync(join(folder, 'README.md'), '<!-- generated: chart pay -->\n<!-- end -->\n');
    expect((await run('docs', 'src/pay.ts', '--into', 'README.md')).code).toBe(0);
    expect(read('README.md')).toContain('![The statechart of pay](docs/chart-pay.svg)');
    expect(read('docs/chart-pay.svg')).toContain('data-state="due"');
  });

  it("puts the types of a protocol's chart into a README", async () => {
    writeFileSync(
      join(folder, 'till.ts'),
      `import { defineProtocol, role } from 'faultline';
      import { machine } from './src/pay';
      export const till = defineProtocol({ id: 'till', roles: () => ({ pay: role(machine) }) });`,
    );
    writeFileSync(join(folder, 'till.md'), '<!-- generated: tables -->\n<!-- end -->\n');
    expect((await run('docs', 'till.ts', '--into', 'till.md', '--out', 'till')).code).toBe(0);
    expect(read('till.md')).toContain('| `PAY` | `mode: Mode` | `due` | The customer is ready. |');
  });
});

it('faultline check has a line for each machine of a glob', async () => {
  const { code, stdout } = await run('check', 'src/**/*.ts', '--stuck', 'error');
  expect([code, stdout.split('\n').slice(0, 5)]).toEqual([
    1,
    [
      expect.stringMatching(/^✓ src\/pay\.ts#machine: 2 states, no errors, no dead ends$/),
      '✗ src/shop/order.ts#machine: 1 error',
      expect.stringMatching(/^ {2}✗ lost is stuck/),
      expect.stringMatching(/^ {6}\S/),
      '! src/shop/order.ts:9: not checked: export the machine "lamp".',
    ],
  ]);
});

it('the TypeDoc plugin adds the chart and its tables, in HTML and in Markdown', async () => {
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
  const options = {
    entryPoints: ['api.ts'],
    plugin: [join(dirname(program[1]), 'project/typedoc.js'), 'typedoc-plugin-markdown'],
    outputs: ['html', 'markdown'].map((name) => ({ name, path: name })),
    skipErrorChecking: true,
    readme: 'none',
  };
  const compilerOptions = { module: 'preserve', strict: true, types: [], lib: ['es2022'] };
  writeFileSync(
    join(folder, 'api.ts'),
    `${xstate}export { machine } from './src/pay';
    const lamp = createMachine({ id: 'lamp' });
    export { lamp as light };
    export namespace Garden {
      export const pump = createMachine({ id: 'pump' });
    }
    export const same = <Chart extends typeof lamp>(chart: Chart): Chart => chart;`,
  );
  writeFileSync(join(folder, 'typedoc.json'), JSON.stringify(options));
  writeFileSync(
    join(folder, 'tsconfig.json'),
    JSON.stringify({ compilerOptions, files: ['api.ts'] }),
  );
  const { stdout, stderr } = await promisify(execFile)(
    process.execPath,
    ['node_modules/typedoc/bin/typedoc'],
    {
      cwd: folder,
    },
  );
  expect(stdout + stderr).not.toContain('No chart');
  expect(read('html/variables/machine.html')).toMatch(
    /<img src="\.\.\/media\/chart-pay\.svg"[^]*<table>/,
  );
  expect(read('html/variables/light.html')).toContain('media/chart-lamp.svg');
  expect(read('html/variables/Garden.pump.html')).toContain('media/chart-pump.svg');
  expect(read('markdown/variables/machine.md')).toMatch(
    /\]\(\.\.\/_media\/chart-pay\.svg\)[^]*\n\| `due` \(initial\) \|/,
  );
  expect([read('html/media/chart-pay.svg'), read('markdown/_media/chart-pay.svg')]).toEqual([
    read('docs/chart-pay.svg'),
    read('docs/chart-pay.svg'),
  ]);
});

it('faultline docs notices a page whose machine is gone, and removes it', async () => {
  await run('docs', 'src');
  rmSync(join(folder, 'src/shop'), { recursive: true });
  const { code, stdout } = await run('docs', 'src', '--check');
  expect([code, stdout]).toEqual([1, expect.stringContaining('order.md')]);
  expect((await run('docs', 'src')).code).toBe(0);
  expect([pages(), existsSync(join(folder, 'docs/order/chart-order.svg'))]).toEqual([
    ['index.md', 'pay.md'],
    false,
  ]);
});
