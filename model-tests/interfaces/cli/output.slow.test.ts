import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { faultline, linesTooLong, program, run, shell } from './support/faultline.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-output-'));
afterAll(() => rmSync(folder, { recursive: true }));

const pingPong = 'model-tests/sample-specs/ping-pong.ts';
const violated = ['check', pingPong, '--mutation', 'twoBalls'];
const escape = '\u001B';

describe('colours', () => {
  it('are used only on terminals', async () => {
    const { stdout } = await faultline(violated);
    expect(stdout).not.toContain(escape);
  });

  it('can be forced with FORCE_COLOR', async () => {
    const { stdout } = await faultline(violated, { env: { FORCE_COLOR: '1' } });
    expect(stdout).toContain(`${escape}[31m✗ violated after step 2`);
  });

  it('are off with NO_COLOR, and with --no-color even if they are forced', async () => {
    const plain = (await faultline(violated)).stdout;
    const env = { NO_COLOR: '1' };
    const outcomes = await Promise.all([
      faultline(violated, { env }),
      faultline([...violated, '--no-color'], { env: { FORCE_COLOR: '1' } }),
    ]);
    for (const { stdout } of outcomes) expect(chartOf(stdout)).toBe(chartOf(plain));
  });
});

describe('characters', () => {
  it.each([
    { when: '--ascii is given', words: ['--ascii'], env: {} },
    { when: 'the locale has only ASCII', words: [], env: { LC_ALL: 'C' } },
  ])('are all ASCII when $when', async ({ words, env }) => {
    const { stdout } = await faultline([...violated, ...words], { env });
    expect(stdout).toMatch(/^[\n\x20-\x7e]+$/);
    expect(stdout).toContain('x violated after step 2: at most one ball is in the air (oneBall)');
  });
});

describe('the width', () => {
  it('is 80 columns without a terminal', async () => {
    const words = ['check', 'two-phase-commit', '--mutation', 'majority-commit'];
    const { code, stdout } = await faultline(words);
    expect(code).toBe(1);
    expect(linesTooLong(stdout)).toEqual([]);
    // The chart has one lane for each of the four processes, and no room for a fifth.
    expect(stdout).toMatch(/^ +coordinator +participant1 +participant2 +participant3$/m);
  });
});

describe('a pipe', () => {
  it('carries the whole output, even to a slow reader', async () => {
    const line = `faultline check ${pingPong} --rounds 100 --json | { sleep 1; cat; }`;
    const { stdout } = await shell(line);
    const { distinctStates, properties } = JSON.parse(stdout) as {
      distinctStates: number;
      properties: { trace: { steps: unknown[] } | null }[];
    };
    // 1 + 3 · 100 states; the last ball is served in the 298th step.
    expect(distinctStates).toBe(301);
    expect(properties.map(({ trace }) => trace?.steps.length)).toEqual([undefined, 298]);
  });

  it('that is closed early ends the program silently, with exit code 141', async () => {
    const line = `faultline check ${pingPong} --rounds 100 --json | head -c 1; echo " $PIPESTATUS"`;
    expect(await shell(line)).toMatchObject({ stdout: '{ 141\n', stderr: '' });
  });
});

describe('a full disk', () => {
  const noSpace = 'ENOSPC: no space left on device, write';

  it('causes an error with exit code 2 if the output does not fit', async () => {
    const says = `[FL604] The output cannot be written: ${noSpace}.
  Fix: free some disk space, or send the output elsewhere.
`;
    const { code, stderr } = await shell(`faultline check ${pingPong} --json > /dev/full`);
    expect({ code, stderr }).toEqual({ code: 2, stderr: says });
  });

  it('causes an error if a trace does not fit, after the verdict is printed', async () => {
    const traces = join(folder, 'full');
    const trace = join(traces, 'ping-pong.twoBalls.oneBall.json');
    mkdirSync(traces);
    symlinkSync('/dev/full', trace);
    const { code, stdout, stderr } = await faultline([...violated, '--save', traces]);
    expect(code).toBe(2);
    expect(stdout).toContain('✗ violated after step 2');
    // There is no hint to replay a trace that was not saved.
    expect(stdout).not.toContain('To replay');
    expect(oneLine(stderr)).toBe(
      `[FL604] "${trace}" cannot be written: ${noSpace}. Fix: make room on the disk, or name a folder on another one. `,
    );
  });
});

describe('--save', () => {
  it('creates the folder and writes a file for each counterexample and witness', async () => {
    const traces = join(folder, 'deep', 'traces');
    const { stdout } = await faultline([...violated, '--save', traces]);
    expect(readdirSync(traces)).toEqual([
      'ping-pong.twoBalls.allPlayed.json',
      'ping-pong.twoBalls.oneBall.json',
    ]);
    const file = join(traces, 'ping-pong.twoBalls.oneBall.json');
    expect(stdout).toContain(`faultline replay ${file}\n`);
  });

  it('is rejected before the check if the folder cannot be created', async () => {
    const outcome = await faultline([...violated, '--save', 'package.json/traces']);
    expect(outcome).toMatchObject({ code: 2, stdout: '' });
    expect(outcome.stderr).toBe(
      `[FL604] "package.json/traces" cannot be written: ENOTDIR: not a directory, mkdir
'package.json/traces'.
  Fix: name a folder in which you may write.
`,
    );
  });

  it('is rejected if the folder is read-only', async () => {
    const traces = join(folder, 'read-only');
    mkdirSync(traces, { mode: 0o500 });
    // Root can write to any folder, unless it gives up this right.
    const asUser = process.getuid?.() === 0 ? ['setpriv', '--bounding-set=-dac_override'] : [];
    const { code, stdout, stderr } = await run([
      ...asUser,
      ...program,
      ...violated,
      '--save',
      traces,
    ]);
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
    expect(stderr).toMatch(/EACCES:\s+permission denied/);
  });
});

describe('a counterexample of 30 000 steps', () => {
  const spec = 'model-tests/sample-specs/long-count.ts';
  const traces = join(folder, 'long');
  const trace = join(traces, 'long-count.aboveZero.json');
  const omitted = '     2  ══ 29 997 steps repeat, until counter has left=2';

  it('is saved in full, but printed in part', async () => {
    const words = ['check', spec, '--save', traces, '--format', 'svg'];
    const { code, stdout, stderr } = await faultline(words);
    expect({ code, stdout }).toEqual({ code: 1, stdout: '' });
    expect(stderr.split('\n')).toContain(omitted);
    expect(stderr).toContain('✗ violated after step 30000: the countdown does not end');
    expect(oneLine(stderr)).toContain(
      'The trace has 30 000 steps, but --format svg allows at most 20 000.',
    );
    expect(readdirSync(traces)).toEqual(['long-count.aboveZero.json']);
    const { steps } = JSON.parse(readFileSync(trace, 'utf8')) as { steps: readonly unknown[] };
    expect(steps).toHaveLength(30_000);
  });

  it('can be replayed', async () => {
    const { code, stdout } = await faultline(['replay', trace]);
    expect(code).toBe(1);
    expect(stdout.split('\n')).toContain(omitted);
    const picture = await faultline(['replay', trace, '--format', 'svg']);
    expect(picture).toMatchObject({ code: 2, stdout: '' });
  });

  it('can be replayed from a link of any length, but not from a damaged one', async () => {
    const link = `#long-count/-?q=steps:6000&t=0${'.0'.repeat(6000)}`;
    const whole = await faultline(['replay', link, '--spec', spec]);
    expect(whole.code).toBe(1);
    expect(whole.stdout).toContain('✗ violated after step 6000');
    expect(whole.stdout).toContain('The link does not end in check digits (k=…).');
    const damaged = await faultline(['replay', `${link}.%`, '--spec', spec]);
    expect(damaged).toMatchObject({ code: 2, stdout: '' });
    expect(damaged.stderr).toContain('[FL503] Step 6001 of the 6001 steps of the link');
  });
});

/** The part between the statistics and the hints, both of which differ between runs. */
function chartOf(stdout: string): string {
  return stdout.slice(stdout.indexOf('Violated.'), stdout.indexOf('To replay'));
}

function oneLine(text: string): string {
  return text.replaceAll(/\s+/g, ' ');
}
