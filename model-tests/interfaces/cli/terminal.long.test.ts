import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { program, run } from './support/faultline.ts';

const hasScript = spawnSync('script', ['--version']).stdout?.toString().includes('util-linux');

// `script` runs a command on its own terminal and forwards the output.
describe.runIf(hasScript)('on a terminal', () => {
  it('shows a progress line, redraws it in place, and removes it at the end', async () => {
    const words = [
      'check',
      'model-tests/sample-specs/endless.ts',
      '--states-max',
      '10000',
      '--search',
      'plain',
    ];
    const command = [...program, ...words].map((word) => `'${word}'`).join(' ');
    const { code, stdout } = await run(['script', '-qec', `stty cols 80; ${command}`, '/dev/null']);
    expect(code).toBe(3);
    const redrawn = stdout.split('\r').filter((text) => text.endsWith('\u001B[K'));
    expect(redrawn[0]).toMatch(
      /^plain: \d[\d ]* distinct {2}[\d ]+ generated {2}1 frontier {2}depth [\d ]+ {2}[\d ]+ states\/s/,
    );
    for (const line of redrawn) expect(line.length).toBeLessThanOrEqual(79 + '\u001B[K'.length);
    // The result replaces the progress line, with its title in bold.
    expect(stdout).toContain('\r\u001B[K\u001B[1mA counter without end\u001B[22m');
  });
});
