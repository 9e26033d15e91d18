// Writes a project into the present folder whose files use what TypeScript, Node and bundlers
// allow, and what Node alone doesn't run: enums, path aliases, imports without an extension, JSX,
// styles, and a package that isn't built.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

const states = `initial: 'open', states: { open: { on: { PAY: 'paid' } }, paid: { type: 'final' } }`;

const files = {
  'shop/tsconfig.json': `{
    // Comments and trailing commas are allowed.
    "compilerOptions": { "baseUrl": ".", "paths": { "@/*": ["src/*"] }, },
  }`,
  'shop/src/status.ts': `export enum Status { Open = 'open', Paid = 'paid' }
    export namespace Limits { export const items = 3; }`,
  'shop/src/start.json': '{ "start": "open" }',
  'shop/src/style.css': 'p { color: red }',
  'shop/src/name.ts': `export const name: string = 'order';`,
  'shop/src/order.tsx': `import { createMachine } from 'xstate';
    import { upper } from '@shop/text';
    import { Limits, Status } from '@/status';
    import { name } from './name';
    import { name as same } from './name.js';
    import { start } from './start.json';
    import './style.css';
    export const View = () => <p>{import.meta.env.MODE}</p>;
    export const order = createMachine({
      id: name === same && Limits.items === 3 ? upper(name) : 'wrong',
      initial: start,
      states: { [Status.Open]: { on: { PAY: Status.Paid } }, [Status.Paid]: { type: 'final' } },
    });`,
  'packages/text/package.json': '{ "name": "@shop/text", "exports": "./dist/index.js" }',
  'packages/text/src/index.ts':
    'export const upper = (text: string): string => text.toUpperCase();',
  'old/package.json': '{ "type": "commonjs" }',
  'old/name.ts': `export const name: string = 'order';`,
  'old/order.ts': `import { createMachine } from 'xstate';
    import { name } from './name';
    export const order = createMachine({ id: name, ${states} });`,
  'old/order.cjs': `exports.order = require('xstate').createMachine({ ${states} });`,
  'old/protocol.js': `const { defineProtocol, role } = require('faultline');
    const { order } = require('./order.cjs');
    exports.shop = defineProtocol({
      id: 'shop',
      title: 'A shop',
      roles: () => ({ order: role(order, { stimuli: [{ type: 'PAY' }] }) }),
      properties: ({ deadlockFree }) => ({ paid: deadlockFree('every order is paid') }),
    });`,
  'what? #1/name.ts': `export const name = 'order';`,
  'what? #1/order.mts': `import { createMachine } from 'xstate';
    import { name } from './name';
    export default createMachine({ id: name, ${states} });`,
  'program.ts': `import { createActor, createMachine } from 'xstate';
    export const order = createMachine({ ${states} });
    createActor(order).start();
    setInterval(() => process.stdout.write('still running'), 1);
    Promise.reject(new Error('no network'));
    setTimeout(() => process.exit(7), 20);`,
};

for (const [path, text] of Object.entries(files)) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${text}\n`);
}
mkdirSync('node_modules/@shop', { recursive: true });
symlinkSync('../../packages/text', 'node_modules/@shop/text', 'dir');
// Notepad may write a byte order mark.
const json = { id: 'order', initial: 'open', states: { open: { on: { PAY: 'paid' } }, paid: {} } };
writeFileSync('order.json', `\uFEFF${JSON.stringify(json)}`);
