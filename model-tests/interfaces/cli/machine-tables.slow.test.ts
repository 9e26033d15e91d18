import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { compile } from '@mdx-js/mdx';
import remarkGfm from 'remark-gfm';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { faultline } from './support/faultline.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-tables-'));
afterAll(() => rmSync(folder, { recursive: true }));

const xstate = `import { and, assign, createMachine, fromPromise, setup, spawnChild } from 'xstate';`;
const files = {
  'package.json': '{ "type": "module" }',
  'tsconfig.json': '{ "compilerOptions": { "lib": ["es2022"], "paths": { "#/*": ["./src/*"] } } }',
  'src/types.ts': `import type { Base } from 'not-installed';
    export enum Door { Open = 'open', Shut = 'shut' }
    type With<Type, Value> = { type: Type; value: Value };
    interface Stamped extends Base { type: 'stamp'; by: string }
    export type Events =
      | { type: Door.Open | Door.Shut; floor?: number }
      /** The operator picks a speed. */
      | { type: 'pick'; speed: 'slow' | 'fast' }
      | With<'load', string[]>
      | { type: 'call'; up: true } | { type: 'call'; floor: number }
      | Stamped
      | { type: 'alarm' };
    export interface Context {
      /** Who rides. */
      rider: string | null;
      speed: 'slow' | 'fast';
      key: Base;
    }`,
  'src/lift.ts': `${xstate}
    import type { Context, Events } from '#/types';
    export const lift = setup({
      types: { context: {} as Context, events: {} as Events, input: {} as { rider: string }, output: {} as number },
    }).createMachine({
      context: ({ input }) => ({ rider: input.rider, speed: 'slow', key: 1 }),
      initial: 'still',
      states: {
        still: { on: {
          pick: { actions: assign({ speed: ({ event }) => event.speed }) },
          open: { guard: and([({ context }) => !context.key || context.key > 0]), target: 'moving' },
        } },
        moving: { on: { shut: [
          { guard: ({ context }) => context.speed === 'slow', target: 'still' },
          { guard: ({ context }) => {
            const { speed } = context;
            return speed === 'fast';
          }, target: 'still' },
        ] } },
      },
    });`,
  'src/chime.ts': `import { raise, sendTo, setup, stateIn } from 'xstate';
    type MachineContext = Partial<{ volume: number }>;
    export const chime = setup({ types: { context: {} as MachineContext } }).createMachine({
      type: 'parallel',
      context: { volume: undefined },
      states: {
        power: { initial: 'up', states: { up: { on: { hit: { actions: raise({ type: 'ring' }, { delay: 50 }) } } } } },
        tone: { on: { ring: { guard: stateIn({ power: 'up' }), actions: sendTo('hall', { type: 'echo' }, { delay: 9 }) } } },
      },
    });`,
  'src/cabin.ts': `${xstate}
    export default createMachine({ initial: 'dark', states: { dark: {} } });
    export const makeFan = (spinMs: number) => createMachine({
      id: 'fan', initial: 'on', states: { on: { after: { [spinMs]: 'off' } }, off: { after: { 500: 'on' } } },
    });`,
  'src/tower.js': `${xstate}
    import cabin, { makeFan } from './cabin';
    const loadPlan = fromPromise(async () => 1);
    const bell = createMachine({});
    export const tower = createMachine({
      description: 'import { a } from <b>, and {c}',
      context: { cabin: null },
      entry: [spawnChild(bell), assign({ cabin: ({ spawn }) => [spawn(cabin), spawn(makeFan(9))] })],
      on: { quit: '.closed' },
      initial: 'loading',
      states: {
        loading: { invoke: { src: loadPlan, onDone: 'saving' } },
        saving: { invoke: { src: fromPromise(async () => 1) }, on: { quit: undefined, '{{ <a> }}': 'closed' } },
        closed: { onEntry: 'ring' },
      },
    });`,
  'native/node_modules/typescript/package.json': '{ "version": "7.0.0" }',
  'native/node_modules/typescript/index.js': 'exports.version = "7.0.0";',
  'native/lamp.ts': `${xstate}
    export const lamp = createMachine({ types: { events: {} as { type: 'dim'; by: number } }, on: { dim: {} } });`,
};
for (const [name, text] of Object.entries(files)) {
  mkdirSync(join(folder, dirname(name)), { recursive: true });
  writeFileSync(join(folder, name), text);
}

const run = (...argv: readonly string[]) => faultline(argv, { cwd: folder });
const page = (name: string) => readFileSync(join(folder, 'docs', `${name}.md`), 'utf8');

beforeAll(async () => {
  expect(await run('docs', 'src', 'native')).toMatchObject({ code: 0, stderr: '' });
  expect((await run('docs', 'two-phase-commit', '--size', 'tiny')).code).toBe(0);
}, 300_000);

it.each([
  ['lift', '| `open` | `floor?: number` | `still` |'],
  ['lift', '| `shut` | `floor?: number` | `moving` |'],
  ['lift', "| `pick` | `speed: 'slow' \\| 'fast'` | `still` | The operator picks a speed. |"],
  ['lift', '| `load` | `value: string[]` | no state |'],
  ['lift', '| `call` | `up: true`<br />or<br />`floor: number` |'],
  ['lift', '| `stamp` | not known |'],
  ['lift', '| `alarm` | none |'],
  ['lift', '| `rider` | `string \\| null` | Who rides. |'],
  ['lift', '| `key` | `Base` |'],
  ['lift', '## Input\n\n| field | type |\n| --- | --- |\n| `rider` | `string` |'],
  ['lift', '## Output\n\n`number`'],
  ['lift', '| `pick` | stays | [`assign speed`](../src/lift.ts#L10) |'],
  ['lift', 'if `(!context.key \\|\\| context.key > 0)`'],
  ['lift', "if `context.speed === 'slow'`"],
  ['lift', 'else if [inline code in line 15](../src/lift.ts#L15)'],
  ['chime', '| `volume?` | `number` |'],
  ['chime', '| the whole machine (parallel) |'],
  ['chime', '| `hit` | stays | `raise ring (delayed)` |'],
  ['chime', 'if `in power.up` | stays | `send echo to hall (delayed)` |'],
  ['fan', '| `on` | after `spinMs` | `off` |\n| `off` | after 500 ms | `on` |'],
  ['tower', '| `quit` | not known | any state, but blocked in `saving` |'],
  ['tower', '| `saving` | `quit` | stays, and blocks the event |'],
  ['tower', '| `loading` | `loadPlan done` | `saving` |'],
  ['tower', '| `saving` | promise | invoked in `saving` |'],
  ['tower', 'on entry: `spawn bell`'],
  ['tower', '| [`bell`](bell.md) | machine | spawned |'],
  ['tower', '| [`cabin`](cabin.md) | machine | spawned |'],
  ['tower', '| [`fan`](fan.md) | machine | spawned |'],
  ['tower', '| `cabin` | not known |'],
  ['tower', 'Why a type is not known: the machine has no `types`.'],
  ['tower', 'Note: XState ignores the key "onEntry" of closed'],
  ['cabin', 'It runs as an actor of [`tower`](tower.md).'],
  ['lamp', 'Why a type is not known: TypeScript 7.0.0 has no JavaScript API'],
])('the page of %s has %s', (name, text) => {
  expect(page(name)).toContain(text);
});

it('all pages compile as MDX, and contain no JavaScript', async () => {
  const paths = readdirSync(join(folder, 'docs'), { recursive: true, encoding: 'utf8' });
  const pages = paths.filter((path) => path.endsWith('.md')).map((path) => path.slice(0, -3));
  expect(pages).toEqual(expect.arrayContaining(['index', 'tower', 'two-phase-commit']));
  for (const name of pages) {
    const keepTree = () => (tree: object) => {
      expect(JSON.stringify(tree)).not.toMatch(/"type":"(?:mdxjsEsm|mdx\w+Expression)"/);
    };
    await compile(page(name), { remarkPlugins: [remarkGfm, keepTree] });
  }
});

it('a check generates only values of the declared types', async () => {
  const { stdout } = await run('check', 'src/lift.ts', '--json');
  expect(JSON.parse(stdout)).toMatchObject({
    machine: { assumed: { events: ['slow', 'fast'].map((speed) => ({ type: 'pick', speed })) } },
  });
  expect(stdout).not.toMatch(/stuck/i);
});

it('the check of a folder gives no tick if no transition was taken', async () => {
  expect((await run('check', 'src/cab*.ts')).stdout).toMatch(
    /^! src\/cabin\.ts#cabin: .*; no transition was taken$/m,
  );
});
