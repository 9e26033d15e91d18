import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { faultline } from './support/faultline.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-wildcards-'));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(
  join(folder, 'events.ts'),
  `export type Keys = { type: 'key.up' } | { type: 'key.arrow.left'; speed: 'slow' | 'fast' } | { type: 'blur' };`,
);

/** Writes a machine whose first state has the given transitions. */
function write(name: string, events: string, idle: string, rest = 'export { keys };'): string {
  writeFileSync(
    join(folder, name),
    `import { assign, setup } from 'xstate';
    import type { Keys } from './events';
    const keys = setup({ types: { events: {} as ${events} } }).createMachine({
      id: 'keys', context: { last: '' }, initial: 'idle', states: { idle: { ${idle} }, moved: { type: 'final' }, jammed: {} },
    });
    ${rest}`,
  );
  return name;
}

async function printed(...words: readonly string[]): Promise<string> {
  const { stdout, stderr } = await faultline(words, { cwd: folder });
  return (stdout + stderr).replaceAll(/\s+/g, ' ');
}

const isFastLeft = `({ event }) => event.type.endsWith('left') && event.speed === 'fast'`;
const guarded = (wildcard: string) =>
  `on: { '${wildcard}': [{ guard: ${isFastLeft}, target: 'jammed' }, 'moved'] }`;

it.each([
  [guarded('key.*'), 'key.up, key.arrow.left.'],
  [guarded('*'), 'key.up, key.arrow.left, blur.'],
  [
    `on: { 'key.arrow.*': { guard: ${isFastLeft}, target: 'jammed' }, 'key.*': 'moved' }`,
    'key.arrow.left, key.up.',
  ],
])('sends the declared events with their payloads: %s', async (idle, sent) => {
  const text = await printed('check', write('declared.ts', 'Keys', idle));
  expect(text).toContain('not final key.arrow.left(speed=fast)');
  expect(text).toContain(`what your types declare: ${sent}`);
  expect(text).not.toContain('other');
});

it.each([
  ['an open type', 'Keys | { type: `key.f${string}` }', 'key.fother'],
  ['no declared match', "{ type: 'blur' }", 'key.other'],
  ['unreadable types', "import('not-installed').Keys", 'key.other'],
])('names its guess for %s, and calls nothing unreachable', async (_, events, guess) => {
  const idle = `on: { blur: 'moved', 'key.*': { actions: assign({ last: ({ event }) => event.type }) } },
    always: { guard: ({ context }) => context.last.endsWith('f1'), target: 'jammed' }`;
  const text = await printed('check', write('open.ts', events, idle));
  expect(text).toContain(`so it guessed ${guess}.`);
  expect(text).toContain(`with ${guess} for wildcards: jammed`);
  expect(text).not.toContain('unreachable');
});

it('sends the declared events to an invoked machine', async () => {
  const parent = `export const parent = setup({ actors: { keys } }).createMachine({
    initial: 'open', states: { open: { invoke: { src: 'keys', onDone: 'shut' } }, shut: {} } });`;
  const idle = `on: { 'key.*': { guard: ${isFastLeft}, target: 'moved' } }`;
  const text = await printed('check', write('parent.ts', 'Keys', idle, parent));
  expect(text).toContain('shut is stuck');
  expect(text).not.toContain('key.other');
});

it('sends the declared events for a glob and for a page', async () => {
  const file = write('page.ts', 'Keys', guarded('key.*'));
  expect(await printed('check', 'page*.ts')).toContain('key.arrow.left(speed=fast)');
  await printed('docs', file, '--findings');
  expect(readFileSync(join(folder, 'docs/keys.md'), 'utf8')).toContain(
    'key.arrow.left(speed=fast)',
  );
});
