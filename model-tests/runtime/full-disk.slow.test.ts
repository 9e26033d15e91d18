import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const program = fileURLToPath(new URL('full-disk.ts', import.meta.url));

it.each([
  ['says why it ends, with exit code 1', [], { code: 1, stderr: /disk full/, stdout: '' }],
  ['goes on if it handles the error', ['handled'], { code: 0, stderr: /^$/, stdout: 'handled\n' }],
])('a program whose disk is full %s', async (_, words, expected) => {
  const args = ['--conditions=faultline-source', program, ...words];
  const outcome = await new Promise((resolve) => {
    execFile(process.execPath, args, (error, stdout, stderr) => {
      resolve({ code: error?.code ?? 0, stdout, stderr });
    });
  });
  expect(outcome).toEqual({ ...expected, stderr: expect.stringMatching(expected.stderr) });
});
