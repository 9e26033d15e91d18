// Ordinary files and command lines that a command has to take as Node and the help do.
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { lampMachine, scratchProject } from './support/scratch-project.ts';

const flat = (text: string) => text.replaceAll(/\s+/g, ' ');

function order(event: string, comment = ''): string {
  return `import { assign, setup } from 'xstate';
    const fees: Record<string, { fee: number }> = { a: { fee: 1 }, b: { fee: 1 }, c: { fee: 1 }, d: { fee: 1 },
      e: { fee: 1 }, f: { fee: 1 }, g: { fee: 1 }, h: { fee: 1 }, i: { fee: 1 } };
    export const order = setup({
      ${comment}
      types: { context: {} as { fee: number }, events: {} as { type: 'pay'; ${event} } },
    }).createMachine({ context: { fee: 0 }, initial: 'open', states: { paid: { type: 'final' },
      open: { on: { pay: { target: 'paid', actions: assign({ fee: ({ event }) => fees[event.method]!.fee }) } } } } });`;
}

describe('A single machine', () => {
  it.each([
    ['after a comment', order(`method: 'a' | 'z'`, '// Its events.')],
    ['beside a generated one', order(`method: 'a' | 'z'; amount: number`)],
    ['among many', order(`method: 'a' | 'b' | 'c' | 'd' | 'e' | 'f' | 'g' | 'h' | 'i' | 'z'`)],
  ])('fails if it throws for a declared value %s', async (_, source) => {
    const { code, stdout } = await scratchProject({ 'order.ts': source }).run('check', 'order.ts');
    expect([code, flat(stdout)]).toEqual([
      1,
      expect.stringMatching(/open throws on pay\(method=z/),
    ]);
  });

  it('only may throw for a generated text', async () => {
    const project = scratchProject({ 'order.ts': order('method: string') });
    expect((await project.run('check', 'order.ts')).code).not.toBe(1);
  });

  const withTypeScript7 = (source: string) =>
    scratchProject({
      'order.ts': source,
      'node_modules/typescript/package.json': '{ "name": "typescript", "version": "7.0.2" }',
    });
  const renaming = (create: string, fields: string) => `
    import { assign, createMachine, setup } from 'xstate';
    const declared = { types: {} as { events: { type: 'rename'; name: string } } };
    export const order = ${create}({ ${fields}, on: { rename: { actions: assign({ name: ({ event }) => event.name }) } } });`;

  it.each([
    ['check', order(`method: 'a'`)],
    ['walk', order(`method: 'a'`)],
    ['check', renaming('setup(declared).extend({}).createMachine', 'context: {}')],
    ['check', renaming('createMachine', '...declared')],
  ])("lets %s say if its types can't be read, case %#", async (command, source) => {
    const { stdout } = await withTypeScript7(source).run(command, 'order.ts');
    expect(flat(stdout)).toMatch(
      /the types could not be read.*Fix: run npm install --save-dev @typescript\/typescript6/,
    );
  });

  it.each([
    ['createMachine', 'context: { prototypes: [] }'],
    ['setup({}).createMachine', 'context: { types: [] }'],
  ])('needs no compiler without types: %s with %s', async (create, fields) => {
    const { code, stdout } = await withTypeScript7(renaming(create, fields)).run(
      'check',
      'order.ts',
    );
    expect([code, stdout]).toEqual([0, expect.not.stringContaining('could not be read')]);
  });

  it.each([
    ['pay(method=z)', order(`method: 'a' | 'z'`)],
    [
      'add',
      `import { assign, createMachine } from 'xstate';
      export const order = createMachine({ context: { count: 0 }, on: { add: {
        actions: assign({ count: ({ context }) => (context.count < 30 ? context.count + 1 : context.total.value) }) } } });`,
    ],
  ])('fails its walks if it throws on %s', async (event, source) => {
    const { code, stdout } = await scratchProject({ 'order.ts': source }).run('walk', 'order.ts');
    expect([code, flat(stdout)]).toEqual([1, expect.stringContaining(`throws on ${event}:`)]);
  });

  it.each([
    `on: { open: closed }`,
    `after: { 100: closed }`,
    `invoke: { src: fromPromise(async () => 1), onDone: closed }`,
  ])('is unknown to check and walk if its only transition is guarded: %s', async (transition) => {
    const project = scratchProject({
      'gate.js': `import { createMachine, fromPromise } from 'xstate';
        const closed = { guard: ({ context }) => context.isFree, target: 'open' };
        export const gate = createMachine({ context: { isFree: false }, initial: 'shut',
          states: { shut: { ${transition} }, open: { type: 'final' } } });`,
    });
    expect((await project.run('check', 'gate.js')).code).toBe(3);
    expect((await project.run('walk', 'gate.js')).code).toBe(3);
  });

  it.each([
    '() => false',
    '({ context }) => context.count > 0',
    '({ event }) => isValid(event.code)',
  ])('is unknown if its guard %s lets it take no step', async (guard) => {
    const project = scratchProject({
      'gate.js': `import { createMachine } from 'xstate';
          const isValid = (code) => String(code).split('').reverse().join('') === 'emases nepo';
          export const gate = createMachine({ context: { count: 0 }, initial: 'shut',
            states: { shut: { on: { open: { guard: ${guard}, target: 'open' } } }, open: { type: 'final' } } });`,
    });
    expect((await project.run('check', 'gate.js')).code).toBe(3);
  });
});

describe("A user's file", () => {
  it('resolves paths and packages from its own folder, with the conditions of Node', async () => {
    const project = scratchProject({
      'node_modules/names/package.json':
        '{ "type": "module", "exports": { "module-sync": "./index.js" } }',
      'node_modules/names/index.js': 'export const name = "found";',
      'lib/places.ts': `export const places = ['./data.json', 'names'].map((one) => import.meta.resolve(one));`,
      'lamp.js': `import { name } from 'names'; import { places } from './lib/places.ts';
        console.log(name, ...places); ${lampMachine('lamp')}`,
    });
    const urls = ['lib/data.json', 'node_modules/names/index.js'].map((path) =>
      pathToFileURL(project.at(path)),
    );
    expect((await project.run('check', 'lamp.js')).stderr).toContain(`found ${urls.join(' ')}`);
  });

  it.each([
    `const { resolve, url } = import.meta; console.log(resolve('./data.json'), url);`,
    `const show = (meta) => console.log(meta.resolve('./data.json'), meta.url); show(import.meta);`,
  ])('has its own import.meta in %s', async (code) => {
    const project = scratchProject({
      'lib/places.js': code,
      'lamp.js': `import './lib/places.js'; ${lampMachine('lamp')}`,
    });
    const urls = ['lib/data.json', 'lib/places.js'].map((path) => pathToFileURL(project.at(path)));
    expect((await project.run('check', 'lamp.js')).stderr).toContain(urls.join(' '));
  });
});

describe('A command', () => {
  const spec = `import { boolean, defineProtocol, integer, role, send } from 'faultline';
    import { createMachine } from 'xstate';
    export default defineProtocol({ id: 'p',
      parameters: { noWriteBack: boolean({}), noOps: integer({ min: 0, max: 3, default: 0 }) },
      roles: () => ({
        one: role(createMachine({ entry: send('other', { type: 'put', value: { z: 1, a: 2 }, key: 'k' }) })),
        other: role(createMachine({ initial: 'empty', states: { empty: { on: { put: 'full' } }, full: {} } })),
      }),
      properties: ({ invariant }) => ({ set: invariant('set', ({ parameters, process }) =>
        parameters.noWriteBack || parameters.noOps === 2 || process('other').matches('empty')) }) });`;

  it.each([
    ['--no-write-back', 0],
    ['--no-write-back=true', 0],
    ['--no-no-write-back', 1],
    ['--no-ops 2', 0],
    ['--no-ops=1', 1],
  ])('takes a parameter whose name starts with "no": %s', async (option, code) => {
    const project = scratchProject({ 'p.js': spec });
    expect((await project.run('check', 'p.js', ...option.split(' '))).code).toBe(code);
  });

  it('replays a trace with sorted keys', async () => {
    const project = scratchProject({ 'p.js': spec });
    await project.run('check', 'p.js', '--save', 'traces');
    const sorted = (_: string, value: unknown) =>
      value?.constructor === Object ? Object.fromEntries(Object.entries(value).sort()) : value;
    const trace: unknown = JSON.parse(project.read('traces/p.set.json'));
    project.write('traces/p.set.json', JSON.stringify(trace, sorted));
    const { code, stderr } = await project.run('replay', 'traces/p.set.json');
    expect([code, stderr]).toEqual([1, '']);
  });
});
