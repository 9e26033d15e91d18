import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { top } from './support/built.ts';
import { faultline } from './support/faultline.ts';

const fixtures = 'model-tests/sample-specs';
const pingPong = `${fixtures}/ping-pong.ts`;
const abstract = 'two-phase-commit-abstract';

describe('faultline check', () => {
  it('prints a summary with the verdict last', async () => {
    const { code, stdout } = await faultline(['check', 'two-phase-commit', '--size', 'small']);
    expect(code).toBe(0);
    expect(stdout.replace(/\s\(\d[\d.\smin]*s\)/, ' (1 s)'))
      .toBe(`Two-phase commit, small: 2 participants, up to 2 crashes
  ✓ 10 properties hold: agreement, commitValidity, stability, abortValidity,
    commits, refinesAtomicCommit, termination, decides, forgetsLast, settles
  ✓ 7 goals are reached (--verbose)
  ! Known weakness: it can happen that a process blocks forever (neverBlocks).
    See how:
  npx faultline check two-phase-commit --size small --only neverBlocks
  - 1 property wasn't checked, and 1 is expected to fail (--verbose)
  - Differs from the source: the coordinator has no vote, aborts at the first
    no, and sends its abort to all; it ignores questions until it decides; it
    logs no start; it logs no end.
  - Not tried: dropped messages, duplicated messages, losses of durable data,
    pauses, partitions.
  - One loss of durable data breaks agreement: --amnesia 1
Checked all 168 944 states: 10 properties hold; neverBlocks fails, as the spec
expects (1 s).
Now break it:
  npx faultline check two-phase-commit --mutation unilateral-abort-after-yes
`);
  });

  it('prints every property with --verbose', async () => {
    const words = ['check', pingPong, '--size', 'tiny', '--verbose'];
    const { code, stdout, stderr } = await faultline(words);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    const [model, ...rest] = stdout.split('\n\n');
    expect(model).toBe(`Ping-pong (size tiny)
  rounds = 1
  Messages arrive in any order; none is lost or duplicated.
  No process crashes.`);
    expect(rest[0]).toBe(`  ✓ oneBall    holds
      always: at most one ball is in the air
  ✓ allPlayed  reached in 1 step
      reachable: every ball is played
  - Not tried: dropped messages, duplicated messages, crashes, losses of durable
    data, pauses, partitions.`);
    // 1 + 3 states for a single ball. Like TLC, the check counts the initial state as generated.
    expect(rest[1]).toMatch(/^4 distinct states, 4 generated, depth 4; /);
    expect(rest[1]).toMatch(/\nHolds\. Every reachable state was visited\.\n$/);
  });

  it('draws a violation and prints how to replay it, with exit code 1', async () => {
    const { code, stdout, stderr } = await faultline(['check', pingPong, '--mutation', 'twoBalls']);
    expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
    expect(stdout).toContain(`
       server     returner
       [idle]      [ready]
 1        ● serve     │
      [waiting]       │
       left=0         │
     sends ping       │
 2 !      ├── ping ──►│
          │ sends pong (2 times)
      [waiting]    [ready]

Still in flight: pong returner → server (2 times)
! mistake in step 2: a correct returner would send pong instead of pong 2 times
✗ violated after step 2: at most one ball is in the air (oneBall)

To replay or share it, save it:
  npx faultline check model-tests/sample-specs/ping-pong.ts --mutation twoBalls --save traces
Or write one file that plays it:
  npx faultline check model-tests/sample-specs/ping-pong.ts --mutation twoBalls --format html > bug.html
To explore it in the lab, start \`npx faultline lab model-tests/sample-specs/ping-pong.ts\` and open:
  http://localhost:4173/#ping-pong/-?m=twoBalls&t=0.0.0&k=`);
  });

  it('prints a link to the counterexample, which replays the same steps', async () => {
    const { stdout } = await faultline(['check', 'ping-pong', '--mutation', 'first-pong-wins']);
    const [link = ''] = /http:\S+/.exec(stdout) ?? [];
    const again = await faultline(['replay', link]);
    expect(again.code).toBe(1);
    expect(again.stdout).toContain('✗ violated after step 3: every ponger has received a ping');
    const broken = link.replace('t=0.0', 't=0.9');
    expect(await faultline(['replay', broken])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('only 0 of its') as string,
    });
    const other = link.replace(/k=\w+/, 'k=000000');
    expect((await faultline(['replay', other])).stderr).toContain('another version');
  });

  it('prints no link if a link cannot encode the chosen options', async () => {
    const words = [
      'check',
      'ping-pong',
      '--mutation',
      'first-pong-wins',
      '--duplication',
      'unbounded',
    ];
    const { stdout } = await faultline(words);
    expect(stdout).toContain('To replay or share it, save it:');
    expect(stdout).not.toContain('http:');
  });

  it.each([[['--format', 'html']], [['--format=html']]])(
    'suggests a command without %j',
    async (format) => {
      const { stderr } = await faultline(['check', pingPong, ...format, '--mutation', 'twoBalls']);
      expect(stderr).toContain(`check ${pingPong} --mutation twoBalls --save traces\nTo explore`);
    },
  );

  it('prints only the diagram with --mermaid, and the verdict to stderr', async () => {
    const words = ['check', pingPong, '--mutation', 'twoBalls', '--mermaid'];
    const { code, stdout, stderr } = await faultline(words);
    expect(code).toBe(1);
    expect(stdout).toMatch(/^sequenceDiagram\n/);
    expect(stdout).toContain('server ->> returner: 2 ping\n');
    expect(stderr).toMatch(/^Ping-pong\n/);
    expect(stderr).toContain('✗ violated after step 2');
  });
});

describe('faultline check --json', () => {
  it('prints one object on stdout and nothing else', async () => {
    const { code, stdout, stderr } = await faultline(['check', abstract, '--json']);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    const { seconds, bytes, localSteps, properties, coverage, ...object } = JSON.parse(
      stdout,
    ) as Checked;
    // Gray & Lamport's figures for three resource managers, as counted by TLC.
    expect(object).toEqual({
      schemaVersion: 1,
      protocol: 'two-phase-commit-abstract',
      spec: 'two-phase-commit-abstract',
      size: null,
      parameters: { resourceManagers: 3 },
      notAsked: [],
      mutation: null,
      network: { order: 'set', delivery: 'keeps' },
      faults: { crash: { roles: [], max: 0 } },
      time: { timeouts: 'nondeterministic' },
      verdict: 'holds',
      untried: ['crashes', 'losses of durable data', 'pauses', 'partitions'],
      search: 'breadth-first',
      symmetry: 1,
      traces: 'shortest',
      distinctStates: 288,
      generatedStates: 1146,
      growth: [],
      depth: 11,
      ending: 'complete',
      frontier: 0,
      endStates: 0,
      constrainedStates: 0,
      assumed: [],
      unfailing: [],
      merging: { made: 0, needed: 0 },
    });
    for (const figure of [seconds, bytes, localSteps]) expect(figure).toBeGreaterThan(0);
    // Every part of this spec is exercised.
    expect(coverage.items.filter(({ exercised }) => !exercised)).toEqual([]);
    expect(coverage.items.length).toBeGreaterThan(20);
    expect(properties.map(({ says, trace, ...property }) => property)).toEqual([
      {
        name: 'consistent',
        kind: 'invariant',
        verdict: 'holds',
        scope: {},
        expected: 'holds',
        steps: null,
      },
      { name: 'canCommit', kind: 'reachable', verdict: 'holds', expected: 'holds', steps: 10 },
      { name: 'canAbort', kind: 'reachable', verdict: 'holds', expected: 'holds', steps: 3 },
    ]);
  });

  it('is kept separate from the output of a spec', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'faultline-check-'));
    const text = `console.log('loading');\nexport { pingPong } from '${top}${pingPong}';\n`;
    writeFileSync(join(folder, 'talks.ts'), text);
    const outcome = await faultline(['check', 'talks.ts', '--json'], { cwd: folder });
    rmSync(folder, { recursive: true });
    expect(outcome).toMatchObject({ code: 0, stderr: 'loading\n' });
    expect(JSON.parse(outcome.stdout)).toMatchObject({ protocol: 'ping-pong', verdict: 'holds' });
  });

  it('prints the counterexample in the object, with exit code 1', async () => {
    const words = ['check', pingPong, '--mutation', 'twoBalls', '--json'];
    const { code, stdout, stderr } = await faultline(words);
    expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
    expect(JSON.parse(stdout)).toMatchObject({
      verdict: 'violated',
      mutation: 'twoBalls',
      properties: [
        { name: 'oneBall', verdict: 'violated', steps: 2, trace: { format: 'faultline-trace' } },
        { name: 'allPlayed', verdict: 'holds', steps: 1 },
      ],
    });
  });
});

describe('options of faultline check', () => {
  it('override the parameters of a size', async () => {
    const object = await checked([pingPong, '--size', 'small', '--rounds', '3']);
    expect(object).toMatchObject({ size: 'small', parameters: { rounds: 3 }, distinctStates: 10 });
  });

  it('set a parameter if there is one of that name, and a fault otherwise', async () => {
    const parameter = ['two-phase-commit', '--participants', '1', '--crashes', '2', '--loss', '1'];
    expect(await checked([...parameter, '--duplication', 'unbounded'])).toMatchObject({
      parameters: { participants: 1, crashes: 2, cooperative: false },
      network: { order: 'set', loss: { max: 1 }, duplication: { max: 'unbounded' } },
      faults: { crash: { max: 2, restart: true } },
    });
    expect(await checked([pingPong, '--crashes', '2', '--restart', '--loss', '1'])).toMatchObject({
      parameters: { rounds: 2 },
      network: { order: 'unordered', loss: { max: 1 } },
      faults: { crash: { max: 2, restart: true } },
    });
  });

  it('check only some properties', async () => {
    const words = [pingPong, '--mutation', 'twoBalls', '--only', 'allPlayed'];
    const object = await checked(words);
    expect(object).toMatchObject({ verdict: 'holds', properties: [{ name: 'allPlayed' }] });
    const { code, stderr } = await faultline(['check', pingPong, '--only', 'oneBal']);
    expect(code).toBe(2);
    expect(stderr).toContain('did you mean "oneBall"?');
  });

  it('limit the depth, with exit code 3 if a verdict is unknown', async () => {
    // The second and last ball is served only in the fourth step.
    const { code, stdout } = await faultline(['check', pingPong, '--depth-max', '3', '--json']);
    expect(code).toBe(3);
    expect(JSON.parse(stdout)).toMatchObject({
      verdict: 'unknown',
      properties: [
        { name: 'oneBall', verdict: 'holds in bounds' },
        { name: 'allPlayed', verdict: 'unknown' },
      ],
    });
  });
});

interface Checked extends Record<string, unknown> {
  readonly properties: readonly Record<string, unknown>[];
  readonly coverage: { readonly items: readonly Record<string, unknown>[] };
}

async function checked(words: readonly string[]): Promise<Checked> {
  const { stdout } = await faultline(['check', ...words, '--json']);
  return JSON.parse(stdout) as Checked;
}
