import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { faultline } from './support/faultline.ts';
import { warmFaultline } from './support/warm.ts';

const spec = 'model-tests/sample-specs/purse.ts';
const folder = mkdtempSync(join(tmpdir(), 'faultline-choices-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

describe('Stimuli that depend on the local state', () => {
  it('are taken by real processes, whose log validate explains', async () => {
    const log = join(folder, 'events.ndjson');
    const plan = ['--speed', '10', '--seconds', '60', '--save', folder, '--log', log];
    const ran = await faultline(['run', spec, '--lavish', ...plan]);
    expect(ran.stdout).toContain('✗ violated after step 3: a coin is left');
    expect((await warmFaultline(['replay', join(folder, 'purse.saves.json')])).code).toBe(1);

    const frugal = await warmFaultline(['validate', log, '--spec', spec]);
    expect(frugal.stdout.replaceAll(/\s+/g, ' ')).toContain('as a stimulus in this state.');
    expect(frugal.code).toBe(1);
    writeFileSync(log, readFileSync(log, 'utf8').split('\n').slice(0, 3).join('\n'));
    const explained = await warmFaultline(['validate', log, '--spec', spec]);
    expect(explained.stdout).toContain('explains all 3 events');
  });

  it('are listed by simulate with the fields in which they differ', async () => {
    const { stdout } = await faultline(['simulate', spec], { input: '2\n' });
    const [before, after] = stdout.split('> 2\n').map((text) => text.match(/stimulus .*/g));
    expect(new Set(before).size).toBe(6);
    expect(after).toHaveLength(1 + 4);
    expect(after?.[0]).toBe('stimulus pay(coins={"Set":["a"]}, to=bob) at owner');
  });

  it('are found again when a check is resumed', async () => {
    const check = ['check', spec, '--checkpoint', join(folder, 'checkpoint')];
    expect((await warmFaultline([...check, '--states-max', '8'])).code).toBe(3);
    // No coin, one of three for either of two, or two of three.
    const states = 1 + 3 * 2 + 3 * 4;
    const { stdout } = await warmFaultline([...check, '--resume']);
    expect(stdout).toContain(`Holds in all ${states} states`);
  });

  it('are offered to mutants, and named on pages', async () => {
    const { stdout } = await warmFaultline(['mutate', spec, '--retry-seconds', '0']);
    expect(stdout).toContain('change behavior that no property notices');
    await warmFaultline(['docs', spec, '--out', folder]);
    expect(readFileSync(join(folder, 'purse.md'), 'utf8')).toContain('by itself when: `pay`');
  });
});
