import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { updateBuild } from '../../../src/cli/clone-build.ts';
import { faultline } from './support/faultline.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-project-'));
afterAll(() => rmSync(folder, { recursive: true }));
execFileSync(process.execPath, [resolve('.ci/package-test/write-project.mjs')], { cwd: folder });

describe('a file of any project', () => {
  it.each([
    ['TSX with aliases, enums, styles, and a package that is not built', 'shop/src/order.tsx'],
    ['TypeScript in a CommonJS project', 'old/order.ts'],
    ['CommonJS', 'old/order.cjs'],
    ['in a folder with ? and # in its name', 'what? #1/order.mts'],
    ['JSON with a byte order mark', 'order.json'],
    ['a program that starts its machine, fails and exits', 'program.ts'],
  ])('is checked: %s', async (_, file) => {
    const { code, stdout } = await faultline(['check', file], { cwd: folder });
    expect({ code, stdout }).toEqual({
      code: 0,
      stdout: expect.stringContaining('Every reachable state was visited: 2 states') as string,
    });
    expect(stdout).not.toContain('still running');
  });

  it('is loaded once to draw it, as a program may take long', async () => {
    const text = `
      import { appendFileSync } from 'node:fs';
      import { createMachine } from 'xstate';
      appendFileSync('loads.txt', 'loaded ');
      export const door = createMachine({ initial: 'open', states: { open: {} }, on: { shut: {} } });`;
    writeFileSync(join(folder, 'door.ts'), text);
    const words = ['draw', 'door.ts', '--format', 'mermaid'];
    expect(await faultline(words, { cwd: folder })).toMatchObject({ code: 0, stderr: '' });
    expect(readFileSync(join(folder, 'loads.txt'), 'utf8')).toBe('loaded ');
  });

  it('opens in the lab, with the machine as a protocol', async () => {
    // Otherwise, the command may report on stderr that it builds the lab.
    await updateBuild('lab');
    const made = await faultline(['lab', 'shop/src/order.tsx', '--out', 'lab'], { cwd: folder });
    expect(made).toMatchObject({ code: 0, stderr: '' });
    const text = readFileSync(join(folder, 'lab/own/spec.js'), 'utf8');
    expect(text).toMatch(/protocol = convertExportedMachine\(.*\{ "name": "order" \}/);
  });

  it('may require Faultline', async () => {
    const { code, stdout } = await faultline(['check', 'old/protocol.js'], { cwd: folder });
    expect({ code, stdout }).toEqual({
      code: 0,
      stdout: expect.stringContaining('✓ 1 property holds') as string,
    });
  });

  it.each([
    [
      "import { Machine } from 'xstate';\nexport const order = Machine({});",
      'The file "old.ts" is written for XState 4: it uses Machine.',
    ],
    [
      "import { createMachine } from 'xstate';\nexport const order = createMachine({ on: { '': {} } });",
      'The file "old.ts" is written for XState 4: it uses the event "".',
    ],
    [
      "import { createMachine } from 'xstate';\nexport const order = createMachine({ on: { GO: { cond: 'ready' } } });",
      'The machine "order" is written for XState 4: it uses "cond".',
    ],
  ])('is refused if it is written for XState 4: %s', async (text, says) => {
    const own = mkdtempSync(join(folder, 'old-'));
    writeFileSync(join(own, 'old.ts'), text);
    const { code, stderr } = await faultline(['check', 'old.ts'], { cwd: own });
    expect({ code, stderr }).toEqual({
      code: 2,
      stderr: expect.stringContaining(`[FL219] ${says}`) as string,
    });
  });
});
