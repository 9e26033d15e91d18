import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { faultline } from './support/faultline.ts';
import { warmFaultline } from './support/warm.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-files-'));
afterAll(() => rmSync(folder, { recursive: true }));

const machine = (context: string) =>
  `createMachine({ context: { size: ${context} }, initial: 'a', states: { a: { on: { go: { guard: ({ context }) => context.size === 5, target: 'b' } } }, b: { type: 'final' } } })`;
const xstate = "import { createMachine } from 'xstate';\n";

const aliases = { compilerOptions: { paths: { 'sizes/*': ['./lib/*'] } } };

/** A project whose tsconfig.json, with the settings `root`, refers to one with `app`. */
function projectWithAlias(name: string, root: object, app: object) {
  const references = [{ path: './tsconfig.app.json' }];
  return {
    [`${name}/tsconfig.json`]: JSON.stringify({ ...root, references }),
    [`${name}/tsconfig.app.json`]: JSON.stringify(app),
    [`${name}/lib/five.ts`]: 'export const size = 5;',
    [`${name}/main.ts`]: `${xstate}import { size } from 'sizes/five';\nexport const one = ${machine('size')};`,
  };
}

const files = {
  'package.json': '{ "type": "module" }',
  '.env': 'VITE_SIZE=5\nSECRET=1',
  'five.txt': 'five!',
  'not-final.ts': `${xstate}export const one = ${machine('5').replace("type: 'final'", '')};`,
  // Node doesn't find the name that this module exports.
  'node_modules/tools/index.js': "const all = {}; all['size'] = () => 5; module.exports = all;",
  'node_modules/tools/package.json': '{ "name": "tools", "main": "index.js" }',
  'commonjs.ts': `${xstate}import { size } from 'tools';\nexport const one = ${machine('size()')};`,
  'vite.ts': `${xstate}export const one = ${machine('Number(import.meta.env.VITE_SIZE)')};`,
  'tsconfig.json':
    '{ "files": [], "references": [{ "path": "./tsconfig.node.json" }, { "path": "./tsconfig.app.json" }] }',
  'tsconfig.node.json': '{ "extends": "@tsconfig/not-installed" }',
  'tsconfig.app.json': '{ "compilerOptions": { /* Vite */ "paths": { "#/*": ["./source/*"] } } }',
  'source/size.ts': 'export const size = 5;',
  'alias.ts': `${xstate}import { size } from '#/size';\nexport const one = ${machine('size')};`,
  ...projectWithAlias('no-package', {}, { extends: '@tsconfig/not-installed', ...aliases }),
  ...projectWithAlias('no-file', {}, { extends: './.nuxt/tsconfig.json', ...aliases }),
  ...projectWithAlias('no-root-base', { extends: './.nuxt/tsconfig.json' }, aliases),
  ...projectWithAlias('own-paths', { extends: '@tsconfig/not-installed', ...aliases }, {}),
  ...projectWithAlias('inherited', {}, { extends: './base.json' }),
  'inherited/base.json': JSON.stringify(aliases),
  'decorated/tsconfig.json':
    '{ "compilerOptions": { "experimentalDecorators": true, "paths": { "#/*": ["./*"] } } }',
  'decorated/size.ts':
    'const mark = () => {};\nclass Size { constructor(@mark size) {} }\nexport const size = new Size() && 5;',
  'decorated/main.ts': `${xstate}import { size } from '#/size';\nexport const one = ${machine('size')};`,
  'nest.ts': `${xstate}const inject = () => () => {};\nclass Service { constructor(@inject() log) {} }\nexport const one = ${machine('5')};`,
  'glob.ts': `${xstate}const pages = import.meta.glob('./*.vue');\nexport const one = ${machine('5 + Object.keys(pages).length')};`,
  'worker.ts': `${xstate}import url from './five.txt?worker&url';\nexport const one = ${machine('url.length - 4')};`,
  'web-worker.ts': `${xstate}import Worker from './five.txt?worker';\nnew Worker().postMessage(1);\nexport const one = ${machine('5')};`,
  'case.ts': `${xstate}import { size } from './source/Size';\nexport const one = ${machine('size')};`,
  'bare.ts': `${xstate}export const one = ${machine('5, table: Object.create(Object.create(null))')};`,
  'logs.ts': `${xstate}const { warn } = console;\nexport const one = ${machine('5').replace('=> context', "=> warn('noise') ?? (process.stderr.write('noise'), context)")};`,
  'raw.ts': `${xstate}import text from './five.txt?raw';\nexport const one = ${machine('text.length')};`,
  'src/sizes/small.ts': 'export const size = 5;',
  'usual.ts': `${xstate}import { size } from '@/sizes/small';\nexport const one = ${machine('size')};`,
  'secret.ts': `${xstate}if (import.meta.env.VITE_API_KEY === undefined) throw new Error('no key');\nexport const one = ${machine('5')};`,
  'hidden.ts': `${xstate}const one = ${machine('5')};\nconsole.log(one.id);`,
  'function.ts': `${xstate}export function make(size = 5) { return ${machine('size')}; }`,
  'dice.ts': `${xstate}export function make() { const size = 10 * Math.random(); return ${machine('size')}; }`,
  'config.ts': "export const one = { initial: 'a', states: { a: { on: { go: 'b' } }, b: {} } };",
  'ONE.JSON':
    '{ // A comment\n "initial": "a", "states": { "a": { "on": { "go": "b", }, }, "b": {}, } }',
  'options.ts': `${xstate}export function make({ size }) { return ${machine('size')}; }`,
  'needy.ts': `${xstate}export function make(text) { return ${machine('JSON.parse(text).form.size')}; }`,
  'example/package.json': '{}',
  'example/.env.example': 'VITE_SIZE=5',
  'example/main.ts': `${xstate}export const one = ${machine('Number(import.meta.env.VITE_SIZE)')};`,
  'node_modules/native/package.json': '{ "name": "native", "type": "module" }',
  'node_modules/native/index.js': "throw new Error('no device');\nexport const device = {};",
  'partly/client.ts': `
    import connect, { isAllowed, log } from 'database';
    export const { client, pool: other } = connect(\`
a text whose line is not indented\`);
    export const size = 5;
    export { isAllowed, log };`,
  'partly/package.ts': `${xstate}import { client, size } from './client';\nclient.open();\nexport const one = ${machine('size')};`,
  'partly/generated.ts': `${xstate}import * as schema from './schema';\nexport class Row extends schema.Base {}\nexport const one = ${machine('5')};`,
  'partly/native.ts': `${xstate}import { device } from 'native';\ndevice.wake();\nexport const one = ${machine('5')};`,
  'partly/page.ts': `${xstate}export const one = ${machine("Number(localStorage.getItem('size') ?? 5)")};`,
  'partly/log.ts': `${xstate}import { log } from './client';\nexport const one = ${machine('5').replace('=> context', '=> log.info() ?? context')};`,
  'partly/guard.ts': `${xstate}import { isAllowed } from './client';\nexport const one = ${machine('5').replace('context.size === 5', 'isAllowed(context)')};`,
  'partly/action.ts': `${xstate}import { fill } from 'forms';
    export const one = createMachine({ context: { form: null }, entry: fill, on: { go: { guard: ({ context }) => context.form.ok } } });`,
  'partly/constant.ts': `${xstate}import { five } from 'sizes';\nexport const one = ${machine('5').replace('=== 5', '=== five')};`,
  'partly/states.ts': `${xstate}import { State } from 'states';\nexport const one = createMachine({ initial: 'a', states: { a: {}, [State.B]: {} } });`,
  'partly/typo.ts': `${xstate}import { asign } from 'xstate';\nexport const one = createMachine({ entry: asign({}) });`,
  'random.ts': `${xstate}import { randomInt } from 'node:crypto';\nexport const one = ${machine('5').replace('=== 5', '=== randomInt(5, 6)')};`,
  'drawn.ts': `${xstate}export const one = ${machine('Math.random().toFixed(8)')};`,
  'partly/promise.ts': `${xstate}(async () => chrome.storage.get())();\nchrome.tabs.query();\nexport const one = ${machine('5')};`,
  'partly/unfinished.ts': 'export const table = {',
  'partly/syntax.ts': `${xstate}import { table } from './unfinished';\nconsole.log(table);\nexport const one = ${machine('5')};`,
  // What only looks like code stays as it is.
  'texts.ts': `${xstate}export const hint = "Set process.env.SHOP_KEY first.";\nexport const one = ${machine("'import.meta.url'.length + `process.env.DB_URL`.length - 28")};`,
  'quoted.ts': `${xstate}export const sample = \`\nimport { produce } from 'immer';\nconstructor(@inject log) {}\`;\nexport const one = ${machine('5')};`,
  'unset.ts': `${xstate}export const one = ${machine('Number(process.env.SHOP_ID ?? 5)')};`,
  'place/five': 'five!',
  'place/size.cjs': "exports.size = require('node:fs').readFileSync(`${__dirname}/five`).length;",
  'place.ts': `#!/usr/bin/env node\n${xstate}import { size } from './place/size.cjs';\nexport const one = ${machine("import.meta.url.endsWith('/place.ts') ? size : 0")};`,
  'keyed.ts': `${xstate}import { defineProtocol, role } from 'faultline';
    if (process.env.SHOP_KEY === undefined) throw new Error('no key');
    export const shop = defineProtocol({ id: 'shop', title: 'Shop', roles: () => ({ one: role(${machine('5')}) }) });`,
  'started.ts':
    "import { createActor, createMachine } from 'xstate';\nconst one = createMachine({ initial: 'b', states: { a: {} } });\nexport default createActor(one).start();",
  'inside.ts': `${xstate}let count = 0;\nfunction make() { return ${machine('count')}; }\nexport const size = 5;`,
  'old.ts':
    "import { createModel } from 'xstate/lib/model';\nexport const model = createModel({});",
};
for (const [name, text] of Object.entries(files)) {
  mkdirSync(join(folder, dirname(name)), { recursive: true });
  writeFileSync(join(folder, name), text);
}

/** These files are checked in another process, which needs real streams. */
const checkedElsewhere = [
  'function.ts',
  'dice.ts',
  'options.ts',
  'needy.ts',
  'hidden.ts',
  'started.ts',
  'inside.ts',
  'partly/action.ts',
];

async function check(file: string) {
  const run = checkedElsewhere.includes(file) ? faultline : warmFaultline;
  const { code, stdout, stderr } = await run(['check', file, '--verbose'], {
    cwd: folder,
  });
  return { code, says: (stdout + stderr).replaceAll(/\s+/g, ' ') };
}

describe('a file with a machine', () => {
  it.each([
    'commonjs.ts',
    'vite.ts',
    'example/main.ts',
    'random.ts',
    'alias.ts',
    'no-package/main.ts',
    'no-file/main.ts',
    'no-root-base/main.ts',
    'own-paths/main.ts',
    'inherited/main.ts',
    'decorated/main.ts',
    'nest.ts',
    'glob.ts',
    'raw.ts',
    'worker.ts',
    'web-worker.ts',
    'bare.ts',
    'case.ts',
    'usual.ts',
    'secret.ts',
    'texts.ts',
    'quoted.ts',
    'unset.ts',
    'place.ts',
    'hidden.ts',
    'function.ts',
    'dice.ts',
    'config.ts',
    'ONE.JSON',
  ])('is loaded as in a build: %s', async (file) => {
    const { code, says } = await check(file);
    expect([code, says]).toEqual([0, expect.stringContaining('visited: 2 states')]);
  });

  it.each(['vite.ts', 'not-final.ts'])('suggests no test against its end: %s', async (file) => {
    const { says } = await check(file);
    expect(says).toMatch(/expectNever\(one, \(state\) => state\.matches\('<state>'\)\)\); $/);
  });

  it('has its logs discarded, also those of a logger that it has made when it was loaded', async () => {
    const { says } = await check('logs.ts');
    expect([says.includes('visited: 2 states'), says.includes('noise')]).toEqual([true, false]);
  });

  it('gets generated arguments if a function makes the machine', async () => {
    const { code, says } = await check('options.ts');
    // With the generated size, the guard lets the machine take no step.
    expect([code, says]).toEqual([3, expect.stringContaining('Made with make({"size":')]);
  });

  it.each([
    [
      'needy.ts',
      `the function "make", but Faultline doesn't know which arguments to pass to it to get a machine.`,
    ],
    ['started.ts', 'starts in "b", which is not one of its states'],
    ['inside.ts', 'exports neither a machine nor a protocol. Fix'],
    ['old.ts', 'is written for XState 4: it uses "xstate/lib/model".'],
  ])('is refused with the reason: %s', async (file, reason) => {
    const { code, says } = await check(file);
    expect([code, says]).toEqual([2, expect.stringContaining(reason)]);
  });
});

describe('an imported file in UTF-16', () => {
  it.each([
    ['marked.ts', '\uFEFFexport default 5;'],
    ['unmarked.ts', 'export default 5;'],
    ['marked.json', '\uFEFF5'],
  ])('is refused until it is saved as UTF-8: %s', async (name, text) => {
    const main = `imports-${name}.ts`;
    const source = `${xstate}import size from './${name}';\nexport const one = ${machine('size')};`;
    writeFileSync(join(folder, main), source);
    writeFileSync(join(folder, name), text, 'utf16le');
    expect(await check(main)).toEqual({
      code: 2,
      says: expect.stringContaining(
        `(${name}:1:0): The file is not in UTF-8. Fix: save the file as UTF-8.`,
      ) as string,
    });
    writeFileSync(join(folder, name), text);
    const { code, says } = await check(main);
    expect([code, says]).toEqual([0, expect.stringContaining('visited: 2 states')]);
  });
});

describe('a file that can be loaded only in part', () => {
  it.each([
    [
      'package.ts',
      "Cannot find package 'database' Assumed to make no difference: connect, isAllowed, log.",
    ],
    ['generated.ts', "Cannot find module '"],
    ['native.ts', 'no device Assumed to make no difference: device.'],
    ['page.ts', 'localStorage is that of an empty page'],
    ['log.ts', "Cannot find package 'database'"],
    ['syntax.ts', 'partly/unfinished.ts: Expected identifier but found end of file'],
    ['promise.ts', 'chrome is not defined'],
    ['../secret.ts', 'VITE_API_KEY isn\'t set, and is assumed to be "VITE_API_KEY"'],
  ])('is checked, with the assumption: %s', async (file, reason) => {
    const { code, says } = await check(`partly/${file}`);
    expect(says).toContain(`loaded only in part: ${reason}`);
    expect([code, says]).toEqual([0, expect.stringContaining('visited: 2 states')]);
  });

  it.each([
    ['guard.ts', 3, 'not explored: go in a: uses isAllowed, which is not available in a check'],
    ['action.ts', 3, 'may throw on go'],
    ['constant.ts', 3, 'not reached without what could not be loaded: b'],
    ['typo.ts', 2, '"xstate" has no export "asign"'],
    ['states.ts', 2, 'Could not resolve "states"'],
  ])('has no certain result that depends on a stub: %s', async (file, expected, text) => {
    const { code, says } = await check(`partly/${file}`);
    expect([code, says]).toEqual([expected, expect.stringContaining(text)]);
  });
});

it('checks a machine whose first context is drawn when it loads, and says so', async () => {
  const { code, says } = await check('drawn.ts');
  const reason = 'not reached while the code of the first context always returned the same: b';
  expect([code, says]).toEqual([3, expect.stringContaining(reason)]);
});

it('generates a key that a protocol needs to load, and says so', async () => {
  const { code, says } = await check('keyed.ts');
  expect([code, says]).toEqual([0, expect.stringContaining("SHOP_KEY isn't set")]);
});
