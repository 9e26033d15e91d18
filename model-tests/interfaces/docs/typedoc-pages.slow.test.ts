import { exec, execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { updateBuild } from '../../../src/cli/clone-build.ts';
import { hasBrowser, launched, openContext } from '../../support/browser.ts';
import { readPage } from '../../support/page-files.ts';
import { builtProgram } from '../cli/support/built.ts';

const lines = (line: (index: number) => string) =>
  Array.from({ length: 30 }, (_, index) => line(index)).join('\n');

const machine = (id: string, more = '') => `setup({
  types: { context: {} as { uses: number }, events: {} as { type: 'open' } | { type: 'close' } },
  guards: { isNew: ({ context }) => context.uses < 3 },
}).createMachine({
  id: '${id}', context: { uses: 0 }, initial: 'closed', ${more}
  states: { closed: { on: { open: { guard: 'isNew', target: 'opened' } } }, opened: { on: { close: 'closed' } } },
})`;

const machines = `import { setup } from 'xstate';
/** A door. */
export const door = ${machine('door')};
export const bare = ${machine('bare')};
export const described = ${machine('described', 'description: `A hatch.\n\nIt is round.`,')};
/**
 * A gate, which is like a {@link door} but \`wide\`.
${lines((index) => ` *\n * Detail ${index}.`)}
 * @example
 * start(gate);
 */
export const gate = ${machine('gate')};
/**
 * A lid.
 * \`\`\`ts
${lines(() => ' * start(lid);\n *')}
 * \`\`\`
 */
export const lid = ${machine('lid')};
/** Makes a valve. */
export function makeValve(options: { ${lines((index) => `option${index}?: number;`)} }) {
  return ${machine('valve')};
}
/** Makes a tap. */
export const makeTap = () => ${machine('tap')};
/** A window. */
export default ${machine('window')};`;

const entryPoint = `import { defineProtocol, role } from 'faultline';
import { door, gate } from './machines';
export * from './machines';
export { default } from './machines';
/** A house. */
export const house = defineProtocol({ id: 'house', roles: () => ({ door: role(door), gate: role(gate) }) });`;

/** The text above the chart on each page. */
const summaries = {
  'variables/door': 'A door.',
  'variables/bare': '',
  'variables/described': 'A hatch.',
  'variables/gate': 'A gate, which is like a door but wide.',
  'variables/lid': 'A lid.',
  'functions/makeValve': 'Makes a valve.',
  'functions/makeTap': 'Makes a tap.',
  'variables/house': 'A house.',
  'variables/default': 'A window.',
};

describe.skipIf(!hasBrowser)("a machine's page in TypeDoc", () => {
  let folder: string;
  let browser: Browser;
  beforeAll(async () => {
    // Inside the package, a file can import it by its name. TypeDoc knows a protocol by the
    // package's types.
    await updateBuild('types');
    mkdirSync('.faultline', { recursive: true });
    folder = mkdtempSync(resolve('.faultline/typedoc-'));
    browser = await launched();
    const compilerOptions = { module: 'preserve', strict: true, types: [], lib: ['es2022'] };
    writeFileSync(join(folder, 'api.ts'), entryPoint);
    writeFileSync(join(folder, 'machines.ts'), machines);
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
    const plugin = resolve(builtProgram, '../project/typedoc.js');
    const typedoc = resolve('node_modules/typedoc/bin/typedoc');
    const options = ['--plugin', plugin, '--skipErrorChecking', '--readme', 'none', '--out', 'api'];
    await promisify(execFile)(process.execPath, [typedoc, 'api.ts', ...options], { cwd: folder });
  });
  afterAll(async () => {
    rmSync(folder, { recursive: true });
    await browser.close();
  });

  async function openPage(name: string, options?: BrowserContextOptions): Promise<Page> {
    const context = await openContext(browser, options);
    onTestFinished(() => context.close());
    const page = await context.newPage();
    await page.goto(pathToFileURL(join(folder, `api/${name}.html`)).href);
    // TypeDoc hides the page until its script has run.
    await page.locator('h1').waitFor();
    return page;
  }

  it.each([
    [1366, 768, 'light'],
    [1366, 768, 'dark'],
    [375, 667, 'light'],
    [375, 667, 'dark'],
  ] as const)(
    'begins with its summary and chart at %i × %i, %s',
    async (width, height, colorScheme) => {
      for (const [name, summary] of Object.entries(summaries)) {
        const page = await openPage(name, { viewport: { width, height }, colorScheme });
        const chart = page.getByAltText('The statechart of').first();
        expect(await chart.count(), name).toBe(1);
        const box = (await chart.boundingBox())!;
        const above = await chart.locator('xpath=ancestor::p/preceding-sibling::*').allInnerTexts();
        expect(above.join(), name).toBe(summary);
        expect(box.height, name).toBeGreaterThan(80);
        expect(box.y + box.height, name).toBeLessThan(height);
        expect(box.x + box.width, name).toBeLessThan(width);
        expect(await page.locator('.tsd-signature').first().innerText(), name).toMatch(
          /: (?:StateMachine<…>|Protocol)/,
        );
      }
    },
  );

  it('keeps the rest of the comment, and links to the chart in full size', async () => {
    const page = await openPage('variables/gate');
    expect(await page.locator('.col-content').innerText()).toMatch(
      /Detail 0\.[^]*Detail 29\.[^]*isNew[^]*start\(gate\)/,
    );
    await page.getByAltText('The statechart of').click();
    await page.waitForURL(/chart-gate\.svg$/);
  });
});

it("describes the states by their comments, with the README's command in a clone", async () => {
  mkdirSync('.faultline', { recursive: true });
  const folder = mkdtempSync(resolve('.faultline/typedoc-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [command = ''] = /^npx typedoc .*\\\n.*/m.exec(readPage('README.md')) ?? [];
  await promisify(exec)(command.replace('.faultline/api', JSON.stringify(folder)));
  expect(readFileSync(join(folder, 'variables/participant.html'), 'utf8')).toContain(
    'The uncertainty period: after a yes vote',
  );
});
