import { describe, expect, it } from 'vitest';
import { faultline } from './support/faultline.ts';

const fixtures = 'model-tests/sample-specs';
const pingPong = `${fixtures}/ping-pong.ts`;

describe('faultline check', () => {
  it('finds the same with --low-memory', async () => {
    const words = ['check', pingPong, '--mutation', 'twoBalls', '--low-memory', '--verbose'];
    const { code, stdout, stderr } = await faultline(words);
    expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
    expect(stdout).toContain(' generated, depth 3; ');
    const saved = await faultline([...words, '--checkpoint', 'unused']);
    expect(saved.stderr).toContain("[FL403] A search for low memory can't save a checkpoint");
  });

  it('says which flags exclude each other, and which have no effect', async () => {
    const refused = await faultline([
      'check',
      pingPong,
      '--checkpoint',
      'x',
      '--faults-up-to',
      '1',
    ]);
    expect(refused.code).toBe(2);
    expect(refused.stderr).toMatch(/^\[FL403\][^]*--faults-up-to and\s+--checkpoint exclude/);
    const { code, stderr } = await faultline(['check', pingPong, '--low-memory', '--workers', '2']);
    expect({ code, stderr }).toEqual({
      code: 0,
      stderr: '--workers has no effect with --low-memory.\n',
    });
  });

  it('finds the search that can finish', async () => {
    const words = ['check', 'two-phase-commit-abstract', '--size', 'large'];
    const { code, stdout } = await faultline(words);
    expect(code).toBe(0);
    expect(stdout).toMatch(/\nHolds in all 10\s340\s352 states/);
  });

  it('finds the smallest number of faults that violates a property', async () => {
    const words = ['check', 'two-phase-commit', '--mutation', 'send-before-log'];
    const levels = [...words, '--faults-up-to', '3'];
    const { code, stdout, stderr } = await faultline(levels);
    expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
    expect(stdout).toMatch(/\n {2}✓ 0 faults: [^\n]+\n {2}✗ 1 fault: [^\n]+; violated: agreement,/);
    expect(stdout).toContain('\nViolated with 1 fault, but not with fewer: agreement, ');
    expect(stdout).toContain('--faults-up-to 3 --save traces\n');
    const json = await faultline([...levels, '--json']);
    expect(JSON.parse(json.stdout)).toMatchObject({ faultsThatBreak: 1, verdict: 'violated' });
    expect(await faultline([...levels, '--mermaid'])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('[FL601] The option "--format"') as string,
    });
    const none = await faultline(['check', pingPong, '--faults-up-to', '2']);
    expect(none).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('Holds without a fault, and no fault can occur.') as string,
    });
  });
});

describe('a limit that is reached', () => {
  it('gives the verdict unknown, with exit code 3, and reports what was covered', async () => {
    const { code, stdout, stderr } = await faultline([
      'check',
      pingPong,
      '--states-max',
      '5',
      '--verbose',
    ]);
    expect({ code, stderr }).toEqual({ code: 3, stderr: '' });
    expect(stdout).toContain('  … oneBall    unknown\n');
    expect(lastLines(stdout)).toContain(
      'Unknown. The limit on the number of states was reached at depth 5: 4 of the 5 states found were explored; the successors of the other 1 are unknown. Most values: ',
    );
  });

  it('may be the memory limit', async () => {
    const words = ['two-phase-commit-abstract', '--size', 'large', '--memory-max', '1'];
    const { code, stdout, stderr } = await faultline(['check', ...words]);
    expect({ code, stderr }).toEqual({ code: 3, stderr: '' });
    expect(lastLines(stdout)).toMatch(
      /^Unknown\. The limit on memory was reached at depth \d+: [\d ]+ of the [\d ]+ states found were explored; the successors of the other [\d ]+ are unknown\./,
    );
    expect(stdout).toContain('\nWith --checkpoint <folder>, a check can continue on a larger');
  });

  it('may be the heap size, if the contexts of charts are large', async () => {
    const words = [`${fixtures}/endless.ts`, '--padding', '8000', '--search', 'plain'];
    const env = { NODE_OPTIONS: '--max-old-space-size=300' };
    const { code, stdout } = await faultline(['check', ...words], { env });
    expect(code).toBe(3);
    expect(lastLines(stdout)).toContain('Unknown. The limit on memory was reached at depth ');
  });

  it('may be the memory of the machine', async () => {
    const words = [`${fixtures}/no-memory.ts`, '--size', 'large'];
    const { code, stdout, stderr } = await faultline(['check', ...words]);
    expect({ code, stderr }).toEqual({ code: 3, stderr: '' });
    expect(lastLines(stdout)).toContain('Unknown. The limit on memory was reached at depth ');
  });
});

/** The last paragraph, starting from its verdict, on one line. */
function lastLines(stdout: string): string {
  return stdout.slice(stdout.lastIndexOf('Unknown.')).trimEnd().replaceAll('\n', ' ');
}
