// Writes every TypeScript example of the guides and of the tools' reference as a module, for the
// test of the package:
//
//   node model-tests/interfaces/docs/write-examples.ts FOLDER

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeBlocksIn } from '../../support/code-blocks.ts';

const [folder = ''] = process.argv.slice(2);
const pages = [
  ...readdirSync('docs/guide').map((name) => `docs/guide/${name}`),
  ...['conformance', 'documentation', 'programs', 'races', 'runtime', 'servers'].map(
    (name) => `docs/reference/${name}.md`,
  ),
];

/** Turns the code of a fragment into a module. */
type Surround = (code: string) => string;

const imports = `
import { defaultFairness, defineProtocol, integer, linearizable, monitor, role, weak } from 'faultline';
import { propertiesFor, type Received } from 'faultline';
import { createActor, createMachine, fromPromise, setup } from 'xstate';`;

/** The charts and the names that the fragments of protocols refer to. */
const charts = `${imports}
const chart = setup({
  types: {
    input: {} as { me: string; next: string | null; recovered?: { done: string[] } },
    context: {} as { token: number; done: string[]; missing: string[]; shipped: number[] },
    events: {} as { type: 'start' },
  },
  actors: { fetchUser: fromPromise(async (): Promise<{ name: string } | null> => null) },
  guards: { isNew: () => false },
}).createMachine({
  context: () => ({ token: 0, done: [''], missing: [''], shipped: [0] }),
  initial: 'waiting',
  states: { waiting: {}, working: {}, free: {}, lent: {} },
});
const [client, replica, worker] = [chart, chart, chart];
const roles = () => ({
  client: role(chart, { count: 2 }), server: role(chart), warehouse: role(chart), file: role(chart),
});
const { alwaysReachable, deadlockFree, eventually, invariant, leadsTo } = propertiesFor<typeof roles>();
const properties = { fencing: invariant('', () => true) };
const isServed = () => true;
type Called = { type: 'called' };
type Given = { type: 'given'; ticket: number };`;

const statements: Surround = (code) => `${charts}\n${code}`;
const fields: Surround = (code) => {
  const given = code.includes('properties:') ? '' : 'properties,';
  return statements(`defineProtocol({ id: 'example', roles, ${given}\n${code}});`);
};
const roleEntry: Surround = (code) =>
  statements(`defineProtocol({ id: 'example', roles: () => ({\n${code}}) });`);
const property: Surround = (code) => fields(`properties: {\n${code}},`);
const after =
  (declarations: string): Surround =>
  (code) =>
    `${declarations}\n${code}\nexport {};`;

/** A fragment in two parts, of which the second begins with these words. */
function split(words: string, first: Surround, second: (code: string) => string): Surround {
  return (code) =>
    first(code.slice(0, code.indexOf(words))) + second(code.slice(code.indexOf(words)));
}

/** How to complete each fragment, by the words that it starts with. */
const fragments: readonly (readonly [RegExp, Surround])[] = [
  [/^(network|time|survivors|properties|parameters|constraint):/, fields],
  [/^(replica|client): role/, roleEntry],
  [/^(returned|served|granted|recovers):/, property],
  [/^eventually\b/, statements],
  [/^meta:/, (code) => statements(`createMachine({\n${code}});`)],
  [
    /^const (occupied|tickets)/,
    split('monitors:', statements, (code) => `defineProtocol({ id: 'example', roles,\n${code}});`),
  ],
  [
    /^\/\/ In the protocol:\nworker/,
    split(
      'context:',
      roleEntry,
      (code) => `
      setup({ types: { input: {} as { recovered?: { done: string[] } }, context: {} as { done: string[] } } })
        .createMachine({\n${code}});`,
    ),
  ],
  [
    /^async function redeem/,
    after(`
      declare const db: import('pg').Pool;
      declare const bank: { credit(user: string, cents: number): Promise<void> };
      declare function sleep(ms: number): Promise<void>;`),
  ],
  [/^(await|export async function buy)/, after(`import { pool } from './db.ts';`)],
  [
    /^const actor/,
    after(`
      import type { Sent } from 'faultline';
      import { createActor, setup } from 'xstate';
      const office = setup({ types: { emitted: {} as Sent<{ type: 'ticket' }> } }).createMachine({});
      declare const network: {
        send(to: string, message: object): void;
        onMessage(receive: (message: { type: string }) => void): void;
      };`),
  ],
  [
    /^const bank = \{ charge/,
    after(`
      import type { ImplementedProcess } from 'faultline/testing';
      declare const { answerFrom }: ImplementedProcess;`),
  ],
  [
    /^import \{ TestModel \}/,
    after(`
      import { expectConforms, type Implementation } from 'faultline/testing';
      import { it } from 'vitest';
      import { deposits } from '../guide-testing/deposits.ts';
      declare function implementation(process: { role: string }): Implementation;`),
  ],
];

for (const page of pages) {
  const target = join(folder, 'docs', page.replace(/^docs\/|\.md$/g, '').replace('/', '-'));
  const blocks = codeBlocksIn(readFileSync(page, 'utf8')).filter(
    ({ language }) => language === 'ts',
  );
  for (const [index, { name, text }] of blocks.entries()) {
    const surround =
      name === undefined ? fragments.find(([start]) => start.test(text))?.[1] : String;
    if (surround === undefined)
      throw new Error(`Say how to complete this example of ${page}:\n${text}`);
    mkdirSync(target, { recursive: true });
    writeFileSync(join(target, name ?? `fragment-${index}.ts`), surround(text));
  }
}

const specs = [
  ...readdirSync('specs').filter((name) => existsSync(`specs/${name}/spec.ts`)),
  ...readdirSync('specs/servers'),
];
// The declarations of `faultline/runtime` need those of Node. The examples cover them.
const entries = ['', '/testing', '/docgen', ...specs.map((name) => `/specs/${name}`)];
writeFileSync(
  join(folder, 'entries.ts'),
  entries.map((entry, at) => `export * as entry${at} from 'faultline${entry}';\n`).join(''),
);
