import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { faultline } from '../cli/support/faultline.ts';

const lamp = `import { createMachine } from 'xstate';
export const lamp = createMachine({
  id: 'lamp',
  initial: 'off',
  states: { off: { on: { press: 'on' } }, on: { on: { press: 'off' } } },
});`;

describe.runIf(process.platform === 'linux')('the commands on a simulated macOS', () => {
  const top = mkdtempSync(join(tmpdir(), 'faultline-'));
  const folder = join(top, 'var/folders/zz/zyxvpxvq6csfxvn_n0000000000000/T');
  const env = {
    TMPDIR: `${folder}/`,
    NODE_OPTIONS: `--import ${new URL('simulated-system.js', import.meta.url).href}`,
  };

  beforeAll(() => {
    mkdirSync(join(top, 'private/var'), { recursive: true });
    symlinkSync('private/var', join(top, 'var'));
    mkdirSync(folder, { recursive: true });
  });
  afterAll(() => rmSync(top, { recursive: true }));

  it('run a protocol', async () => {
    const { stdout, stderr } = await faultline(['run', 'two-phase-commit', '--seconds', '1'], {
      env,
    });
    // How far it gets in a second depends on the machine.
    expect([stdout, stderr]).toEqual([expect.stringMatching(/^Ran Two-phase commit/), '']);
  });

  it('check and document a machine that is behind the link', async () => {
    const file = join(folder, 'lamp.ts');
    writeFileSync(file, lamp);
    const checked = await faultline(['check', file, '--json'], { env });
    expect(JSON.parse(checked.stdout)).toMatchObject({ verdict: 'holds', distinctStates: 2 });
    const documented = await faultline(['docs', folder, '--out', join(folder, 'docs')], { env });
    expect(documented.code).toBe(0);
    expect(readFileSync(join(folder, 'docs/lamp.md'), 'utf8')).toContain('(Source: ../lamp.ts)');
  });

  it('name the line of an error in a file that is behind the link', async () => {
    const file = join(folder, 'My (old) lamp.mjs');
    writeFileSync(file, `\nthrow new Error('broken');`);
    const { stderr } = await faultline(['check', file], { env });
    expect(stderr.replaceAll(/\s+/g, ' ')).toContain(`(${file}:2:7): broken`);
  });
});
