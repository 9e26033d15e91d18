import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { top } from './support/built.ts';
import { linesTooLong } from './support/faultline.ts';
import { warmFaultline } from './support/warm.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-graphs-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Every folder in `specs` that contains a protocol, sorted. */
const specs = readdirSync(`${top}specs`)
  .filter((name) => existsSync(`${top}specs/${name}/spec.ts`))
  .sort();

describe('faultline list', () => {
  it.each([
    ['program', 'roles: () => ({ node: program(() => ({})) })'],
    [
      'connections',
      "roles: () => ({ node: role(createMachine({})) }), network: { order: 'connections' }",
    ],
  ])('suggests a walk if a check is impossible: %s', async (id, fields) => {
    const path = join(folder, `${id}.ts`);
    writeFileSync(
      path,
      `import { defineProtocol, program, role } from 'faultline';
      import { createMachine } from 'xstate';
      export default defineProtocol({ id: '${id}', ${fields} });`,
    );
    expect((await warmFaultline(['list', path])).stdout).toContain(`npx faultline walk ${path}`);
  });

  it('has one line for every spec', async () => {
    const { code, stdout, stderr } = await warmFaultline(['list']);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout.match(/^[a-z][^ ]+/gm)).toEqual(specs);
    expect(stdout).toContain('\ntwo-phase-commit-abstract    Two-phase commit (TwoPhase.tla)\n');
    expect(linesTooLong(stdout)).toEqual([]);
  });

  it('shows what a spec declares', async () => {
    const { code, stdout } = await warmFaultline(['list', 'two-phase-commit-abstract']);
    expect(code).toBe(0);
    expect(stdout).toContain(`
Parameters
  --resource-managers 1..13 (3)  how many resource managers

Sizes
`);
    expect(stdout).toContain('\n  canCommit   reachable: every resource manager commits\n');
    expect(linesTooLong(stdout)).toEqual([]);
  });

  it('shows the core first, and then each option with its parameters and mutations', async () => {
    const { stdout } = await warmFaultline(['list', 'raft']);
    const lists = stdout.split('\n\n').slice(1, -1);
    const titles = lists.map((list) => list.split(/[:\n]/, 1)[0]);
    expect([...new Set(titles)]).toEqual([
      ...['Parameters', 'Sizes', 'Properties', 'Mutations'],
      ...['Option', 'Sizes with options', 'Properties of options'],
    ]);
    const [ofPrevote, ...others] = lists.filter((list) => list.includes('  --prevote '));
    expect(others).toEqual([]);
    expect(ofPrevote).toMatch(/^Option: [^]*\n {2}--mutation /);
    expect(stdout).toMatch(/\(at-once\)\n +when a leader's/);
    expect(linesTooLong(stdout)).toEqual([]);
  });

  it('prints an array with --json, and nothing else', async () => {
    const { code, stdout, stderr } = await warmFaultline(['list', '--json']);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    const listed = JSON.parse(stdout) as readonly Record<string, unknown>[];
    expect(listed.map(({ id }) => id)).toEqual(specs);
    expect(listed.find(({ id }) => id === 'two-phase-commit-abstract')).toMatchObject({
      title: 'Two-phase commit (TwoPhase.tla)',
      parameters: { resourceManagers: { kind: 'integer', min: 1, max: 13, default: 3 } },
      sizes: { tiny: { resourceManagers: 3 } },
      properties: [
        { name: 'consistent', kind: 'invariant', expected: 'holds' },
        { name: 'canCommit', kind: 'reachable', expected: 'holds' },
        { name: 'canAbort', kind: 'reachable', expected: 'holds' },
      ],
    });
    expect(listed.find(({ id }) => id === 'two-phase-commit')).toMatchObject({
      mutations: expect.arrayContaining([
        {
          name: 'vote-not-logged',
          says: 'a participant sends its yes vote without logging it',
          violates: 'agreement',
          steps: 6,
        },
      ]) as unknown,
    });
  });
});

describe('faultline graph', () => {
  const spec = 'model-tests/sample-specs/ping-pong.ts';
  const tiny = ['graph', spec, '--size', 'tiny'];

  it('draws the state graph as DOT', async () => {
    const outcome = await warmFaultline(tiny);
    expect(outcome).toMatchObject({ code: 0, stderr: '' });
    expect(outcome.stdout).toMatch(/^digraph "ping-pong" \{\n/);
    expect(outcome.stdout).toContain('  2 -> 3 [label="deliver pong returner → server"]\n');
  });

  it('writes the state graph in the Aldebaran format', async () => {
    const outcome = await warmFaultline([...tiny, '--format', 'aut']);
    expect(outcome).toMatchObject({ code: 0, stderr: '' });
    expect(outcome.stdout).toBe(`des (0, 3, 4)
(0, "stimulus serve at server", 1)
(1, "deliver ping server -> returner", 2)
(2, "deliver pong returner -> server", 3)
`);
  });

  it('draws it as a Mermaid state diagram, limited to 100 states by default', async () => {
    const outcome = await warmFaultline([...tiny, '--format', 'mermaid']);
    expect(outcome).toMatchObject({ code: 0, stderr: '' });
    expect(outcome.stdout).toMatch(/^stateDiagram-v2\n/);
    expect(outcome.stdout).toContain('  s2 --> s3 : deliver pong returner → server\n');
    const spec = 'model-tests/sample-specs/ping-pong.ts';
    const many = ['graph', spec, '--rounds', '40', '--format', 'mermaid'];
    const [guarded, whole] = await Promise.all([
      warmFaultline(many),
      warmFaultline([...many, '--states-max', '200']),
    ]);
    expect(guarded.code).toBe(3);
    expect(guarded.stdout).toContain('The first 100 states#59; more are reachable.');
    expect(whole.code).toBe(0);
    expect(whole.stdout).toContain('%% 121 states, 120 transitions');
  });

  it('writes it as JSON, and to a file with --out', async () => {
    const path = join(folder, 'ping-pong.json');
    const outcomes = await Promise.all([
      warmFaultline([...tiny, '--json']),
      warmFaultline([...tiny, '--format', 'json', '--out', path]),
    ]);
    expect(outcomes[1]).toEqual({ code: 0, signal: null, stdout: '', stderr: '' });
    const text = readFileSync(path, 'utf8');
    expect(outcomes[0]).toEqual({ code: 0, signal: null, stdout: text, stderr: '' });
    expect(JSON.parse(text)).toMatchObject({
      protocol: 'ping-pong',
      size: 'tiny',
      parameters: { rounds: 1 },
      mutation: null,
      network: { order: 'unordered' },
      faults: {},
      complete: true,
      states: [{ id: 0, initial: true }, { id: 1 }, { id: 2 }, { id: 3 }],
      edges: [
        { from: 0, to: 1 },
        { from: 1, to: 2 },
        { from: 2, to: 3 },
      ],
    });
  });

  it('reports missing states, with exit code 3', async () => {
    const { code, stdout, stderr } = await warmFaultline([...tiny, '--states-max', '2', '--json']);
    expect({ code, stderr }).toEqual({
      code: 3,
      stderr:
        'The graph is incomplete: it has the first 2 states. To change the limit, use --states-max.\n',
    });
    expect(JSON.parse(stdout)).toMatchObject({ complete: false, states: [{ id: 0 }, { id: 1 }] });
  });

  it('draws it as SVG, and merges states that look the same in a view', async () => {
    const svg = [...tiny, '--format', 'svg'];
    const [all, one, dark, unknown, useless] = await Promise.all([
      warmFaultline(svg),
      warmFaultline([...svg, '--view', 'server']),
      warmFaultline([...svg, '--theme', 'dark']),
      warmFaultline([...svg, '--view', 'judge']),
      warmFaultline([...tiny, '--view', 'counts']),
    ]);
    expect(all).toMatchObject({ code: 0, stderr: '' });
    expect(all.stdout).toMatch(/^<svg [^]*<\/svg>\n$/);
    expect(all.stdout.match(/<g class="node">/g)).toHaveLength(4);
    expect(one.stdout.match(/<g class="node">/g)?.length).toBeLessThan(4);
    expect(all.stdout).toContain('prefers-color-scheme: dark');
    expect(dark.stdout).not.toMatch(/prefers-color-scheme|var\(/);
    expect(unknown).toMatchObject({ code: 2, stdout: '' });
    expect(unknown.stderr).toContain('use all, charts, counts, or some of server');
    expect(useless.stderr).toBe(
      '[FL601] --view is only for pictures, but the format is dot.\n' +
        '  Fix: add --format svg, or leave it out.\n',
    );
  });

  it('shows the path of a saved trace, if the trace has the same model', async () => {
    const broken = ['--mutation', 'twoBalls'];
    const { code } = await warmFaultline(['check', spec, ...broken, '--save', folder]);
    expect(code).toBe(1);
    const trace = ['--format', 'svg', '--trace', join(folder, 'ping-pong.twoBalls.oneBall.json')];
    const [fits, not] = await Promise.all([
      warmFaultline(['graph', spec, ...broken, ...trace]),
      warmFaultline([...tiny, ...trace]),
    ]);
    expect(fits).toMatchObject({ code: 0, stderr: '' });
    expect(fits.stdout).toContain('class="edge stem"');
    expect(fits.stdout).toContain('class="mark lost"');
    expect(not.stderr).toContain('[FL601] The graph does not contain the states of the trace.');
  });

  it('reports an error if the file cannot be written', async () => {
    expect(await warmFaultline([...tiny, '--out', '/dev/full'])).toEqual({
      code: 2,
      signal: null,
      stdout: '',
      stderr: `[FL604] "/dev/full" cannot be written: ENOSPC: no space left on device, write.
  Fix: make room on the disk, or name a folder on another one.
`,
    });
  });
});
