import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { temporaryFolder } from '../../compared-with/real-servers/server-process.ts';
import { faultline } from './support/faultline.ts';

const { path: cwd, remove } = temporaryFolder();
afterAll(remove);
writeFileSync(
  join(cwd, 'upload.mjs'),
  `import { createMachine } from 'xstate';
  export const upload = createMachine({ initial: 'a', states: { a: { on: { put: 'b' } }, b: { on: { put: 'a' } } } });`,
);

it('runs a machine with an events file that no argument could hold', async () => {
  writeFileSync(
    join(cwd, 'events.json'),
    JSON.stringify([{ type: 'put', text: 'x'.repeat(140_000) }]),
  );
  const { code, stderr } = await faultline(
    ['run', 'upload.mjs', '--events', 'events.json', '--seconds', '1'],
    { cwd },
  );
  expect([code, stderr]).toEqual([0, '']);
});

it.each([
  ['the limit is 256 MB', ['replay', 'large.json']],
  ['the limit is 256 MB', ['check', 'upload.mjs', '--events', 'large.json']],
  ['more than 128 million characters', ['validate', 'large.json', '--spec', 'ping-pong']],
])('refuses a file that is too large, because %s: %j', async (why, words) => {
  writeFileSync(join(cwd, 'large.json'), '{"a":"');
  truncateSync(join(cwd, 'large.json'), 300_000_000);
  const { code, stderr } = await faultline(words, { cwd });
  expect([code, stderr.replaceAll(/\s+/g, ' ')]).toEqual([2, expect.stringContaining(why)]);
});

it('does not blame the file if the program of esbuild cannot be started', async () => {
  writeFileSync(join(cwd, 'esbuild'), '');
  const env = { ESBUILD_BINARY_PATH: join(cwd, 'esbuild') };
  const { code, stderr } = await faultline(['check', 'upload.mjs'], { cwd, env });
  expect([code, stderr]).toEqual([2, expect.stringContaining('needs esbuild to load files')]);
});
