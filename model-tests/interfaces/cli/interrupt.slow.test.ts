import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { faultline, program } from './support/faultline.ts';

const endless = ['check', 'model-tests/sample-specs/endless.ts'];

/**
 * Presses Ctrl-C, or sends another signal, once for each of these words as soon as it appears on
 * stderr.
 */
function pressWhen(words: readonly string[], signal: NodeJS.Signals = 'SIGINT') {
  const awaited = [...words];
  return (stderr: string, child: { kill: (signal: NodeJS.Signals) => boolean }) => {
    if (awaited[0] === undefined || !stderr.includes(awaited[0])) return;
    awaited.shift();
    child.kill(signal);
  };
}

describe('SIGTERM and SIGHUP', () => {
  it.each(['SIGTERM', 'SIGHUP'] as const)(
    '%s prints and saves the results so far',
    async (signal) => {
      const folder = mkdtempSync(join(tmpdir(), 'faultline-interrupt-'));
      const words = [...endless, '--keep-going', '--save', folder];
      const { code, stdout } = await faultline(words, { onStderr: pressWhen(['way'], signal) });
      expect(code).toBe(130);
      expect(oneLine(stdout)).toMatch(/Unknown\. The (?:search|check) was interrupted/);
      expect(readdirSync(folder)).toEqual(['endless.canCount.json']);
      rmSync(folder, { recursive: true });
    },
  );
});

describe('a guard that never returns', () => {
  const stuck = ['check', 'model-tests/sample-specs/stuck.ts', '--count-max'];

  it('does not keep the first signal from ending a check that has just begun', async () => {
    const outcome = await faultline([...stuck, '0'], {
      onStderr: pressWhen(['stuck'], 'SIGTERM'),
    });
    expect(outcome).toMatchObject({ code: null, signal: 'SIGTERM', stdout: '' });
  });

  it('may return after all, without a trace of the thread that watched for signals', async () => {
    const progress = pathToFileURL(join(dirname(program[1]), 'progress.js')).href;
    // After ten seconds, that thread uses the inspector.
    const code = `import { withProgress } from ${JSON.stringify(progress)};
      const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
      await withProgress({ erase() {} }, async ({ pause }) => {
        block(400);
        await pause();
        block(11_000);
      });
      console.log('returned');`;
    const node = promisify(execFile);
    const outcome = await node(process.execPath, ['--input-type=module', '--eval', code]);
    expect(outcome).toEqual({ stdout: 'returned\n', stderr: '' });
  });

  it('does not keep a repeated Ctrl-C from ending the program', async () => {
    const presses: NodeJS.Timeout[] = [];
    const outcome = await faultline([...stuck, '3000'], {
      onStderr: (_, child) => presses.push(setInterval(() => child.kill('SIGINT'), 500)),
    });
    for (const press of presses) clearInterval(press);
    expect(outcome).toMatchObject({ code: null, signal: 'SIGINT', stdout: '' });
  });
});

describe('Ctrl-C', () => {
  it('prints the results so far, with exit code 130', async () => {
    const { code, stdout } = await faultline([...endless, '--search', 'plain'], {
      onStderr: pressWhen(['under way']),
    });
    expect(code).toBe(130);
    const [, depth, explored, found] =
      /interrupted at depth (\d+): (\d+) of the (\d+) states found/.exec(oneLine(stdout)) ?? [];
    expect(stdout).toContain('… counts  unknown');
    // The states form a single path, so all but the last one are explored.
    expect(Number(found)).toBeGreaterThan(2000);
    expect(Number(explored)).toBe(Number(found) - 1);
    expect(depth).toBe(found);
  });

  it('prints the same results as JSON', async () => {
    const { code, stdout } = await faultline([...endless, '--json'], {
      onStderr: pressWhen(['under way']),
    });
    expect(code).toBe(130);
    expect(JSON.parse(stdout)).toMatchObject({
      protocol: 'endless',
      verdict: 'unknown',
      ending: 'interrupted',
      frontier: 1,
      properties: [
        { name: 'canCount', verdict: 'holds' },
        { name: 'counts', verdict: 'unknown', steps: null },
      ],
    });
  });

  it('keeps the verdicts on decided liveness properties, and reports the others as unknown', async () => {
    const { code, stdout } = await faultline(
      ['check', 'model-tests/sample-specs/slow-liveness.ts', '--verbose', '--search', 'plain'],
      {
        onStderr: pressWhen(['under way']),
      },
    );
    expect(code).toBe(130);
    expect(stdout).toContain('✓ quick  holds');
    expect(stdout).toContain('… slow   unknown');
    expect(oneLine(stdout)).toContain(
      'Unknown. Every reachable state was visited. The check was interrupted before all liveness properties were decided.',
    );
  });

  it('ends the program immediately when it is pressed again', async () => {
    const { code, signal, stdout } = await faultline([...endless, '--slow-end'], {
      onStderr: pressWhen(['under way', 'nearly done']),
    });
    expect({ code, signal, stdout }).toEqual({ code: null, signal: 'SIGINT', stdout: '' });
  });
});

function oneLine(text: string): string {
  return text.replaceAll(/\s+/g, ' ').replaceAll(/(?<=\d) (?=\d{3}\b)/g, '');
}
