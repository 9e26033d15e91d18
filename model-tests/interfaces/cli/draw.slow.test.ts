import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { hasBrowser, launched } from '../../support/browser.ts';
import { warmFaultline } from './support/warm.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-pictures-'));
afterAll(() => rmSync(folder, { recursive: true }));

const participant = ['draw', 'two-phase-commit', '--chart', 'participant'];

describe('faultline draw', () => {
  it('draws a statechart as SVG, and writes it to a file with --out', async () => {
    const path = join(folder, 'participant.svg');
    const [shown, written] = await Promise.all([
      warmFaultline(participant),
      warmFaultline([...participant, '--out', path]),
    ]);
    expect(written).toEqual({ code: 0, signal: null, stdout: '', stderr: '' });
    expect(shown).toMatchObject({ code: 0, stderr: '', stdout: readFileSync(path, 'utf8') });
    expect(shown.stdout).toMatch(/^<svg [^>]*class="faultline-chart" role="img"/);
    expect(shown.stdout).toContain('prefers-color-scheme: dark');
    expect(shown.stdout).toContain('>decisionTimeout</tspan>');
  });

  it('refuses to write SVG into a file that is called PNG', async () => {
    const { code, stderr } = await warmFaultline([...participant, '--out', 'chart.png']);
    expect([code, stderr]).toEqual([2, expect.stringContaining('write --out chart.svg.')]);
  });

  it('shows no delay that comes from a generated argument', async () => {
    const path = join(folder, 'kettle.ts');
    writeFileSync(
      path,
      `import { createMachine } from 'xstate';
      export const makeKettle = (boilMs: number) => createMachine({
        initial: 'heating',
        states: { heating: { after: { [boilMs]: 'hot' } }, hot: { after: { 700: 'cold' } }, cold: {} },
      });`,
    );
    const { stdout } = await warmFaultline(['draw', path, '--format', 'mermaid']);
    expect(stdout.match(/after .*/g)).toEqual(['after boilMs', 'after 700 ms']);
  });

  it('draws with a single theme', async () => {
    const { code, stdout } = await warmFaultline([...participant, '--theme', 'dark']);
    expect(code).toBe(0);
    expect(stdout).not.toContain('var(');
  });

  it.each([
    ['mermaid', /^stateDiagram-v2\n/, '  s3 --> s4 : prepare\n'],
    ['dot', /^digraph "participant" \{\n/, '  s3 -> s4 [label="prepare"]\n'],
    ['json', /^\{\n/, '"name": "working.waiting.on.prepare"'],
  ])('writes a statechart as %s', async (format, begins, contains) => {
    const { code, stdout } = await warmFaultline([...participant, '--format', format]);
    expect(code).toBe(0);
    expect(stdout).toMatch(begins);
    expect(stdout).toContain(contains);
  });

  it('draws only what is inside a state', async () => {
    const { code, stdout } = await warmFaultline([...participant, '--inside', 'working']);
    expect(code).toBe(0);
    expect(stdout.match(/data-state="[^"]*"/g)).toHaveLength(3);
    const unknown = await warmFaultline([...participant, '--inside', 'prepared']);
    expect(unknown).toMatchObject({ code: 2, stdout: '' });
    expect(unknown.stderr).toContain('Fix: use one of working.');
  });

  it('counts how often each arrow is taken, and dashes the unused ones', async () => {
    const covered = [...participant, '--size', 'tiny', '--coverage', '--theme', 'light'];
    const { code, stdout, stderr } = await warmFaultline(covered);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout).toContain('<g class="arrow never" data-arrow="working.on.decisionRequest">');
    expect(stdout).toContain('between all 8 041 states take each arrow');
  });

  it('shows the path of a trace in a chart, up to any step, for all processes or one', async () => {
    await warmFaultline(['check', 'two-phase-commit', '--size', 'tiny', '--save', folder]);
    const trace = [...participant, '--trace', join(folder, 'two-phase-commit.canCommit.json')];
    const [whole, begun, step, format, size, process] = await Promise.all([
      warmFaultline(trace),
      warmFaultline([...trace, '--step', '0', '--process', 'participant2']),
      warmFaultline([...trace, '--step', '99']),
      warmFaultline([...trace, '--format', 'dot']),
      warmFaultline([...trace, '--size', 'tiny']),
      warmFaultline([...participant, '--process', 'participant2']),
    ]);
    expect(whole).toMatchObject({ code: 0, stderr: '' });
    expect(whole.stdout).toContain('<g class="state filled active taken" data-state="committed">');
    expect(whole.stdout).toContain('the way of participant1, participant2 in the trace');
    expect(begun.stdout).toContain('>here: participant2</text>');
    expect(begun.stdout).not.toContain('participant1');
    expect(step.stderr).toMatch(/The option "--step" has the value 99\.\n +Fix: the trace has/);
    expect(format.stderr).toContain('use svg or json with --trace.');
    expect(size.stderr).toContain('the trace already defines the model.');
    expect(process.stderr).toContain('add --trace.');
  });

  it('draws the message flow between roles', async () => {
    const flow = ['draw', 'two-phase-commit', '--size', 'tiny', '--flow'];
    const [picture, mermaid, dot] = await Promise.all([
      warmFaultline(flow),
      warmFaultline([...flow, '--format', 'mermaid']),
      warmFaultline([...flow, '--format', 'dot']),
    ]);
    expect(picture).toMatchObject({ code: 0, stderr: '' });
    expect(picture.stdout).toContain(
      '<title id="flow-title">Message flow of Two-phase commit</title>',
    );
    expect(mermaid.stdout).toContain('r0 -- "prepare<br/>abort<br/>commit" --> r1\n');
    expect(dot.code).toBe(2);
    expect(dot.stderr).toContain('use svg, mermaid or json with --flow.');
  });

  it('lists the charts if there are several, and suggests a name after a typo', async () => {
    const [none, wrong] = await Promise.all([
      warmFaultline(['draw', 'two-phase-commit']),
      warmFaultline(['draw', 'two-phase-commit', '--chart', 'particpant']),
    ]);
    expect(none).toMatchObject({ code: 2, stdout: '' });
    expect(none.stderr).toBe(`[FL601] There are several charts, and none was chosen.
  Fix: use --chart with one of coordinator, participant.
`);
    expect(wrong.code).toBe(2);
    expect(wrong.stderr).toContain('did you mean "participant"?');
  });

  it('rejects a chart whose layout needs gigabytes, but writes it for other programs', async () => {
    const large = ['draw', 'model-tests/sample-specs/crossing-arrows.ts'];
    const [picture, dot] = await Promise.all([
      warmFaultline(large),
      warmFaultline([...large, '--format', 'dot']),
    ]);
    expect(picture).toMatchObject({ code: 2, stdout: '' });
    expect(picture.stderr).toContain('[FL601] The chart "wanderer" is too large for a picture');
    expect(dot).toMatchObject({ code: 0, stderr: '' });
    expect(dot.stdout.match(/label="cross"/g)).toHaveLength(600);
  });

  it.runIf(hasBrowser)(
    'shows a machine that the chart invokes after a click on its name',
    async () => {
      const [source, picture] = ['shop.ts', 'shop.svg'].map((name) => join(folder, name)) as [
        string,
        string,
      ];
      writeFileSync(
        source,
        `import { createMachine } from 'xstate';
const cart = createMachine({ id: 'cart', initial: 'empty', states: { empty: {} } });
export const shop = createMachine({ id: 'shop', invoke: { src: cart } });`,
      );
      expect(await warmFaultline(['draw', source, '--out', picture])).toMatchObject({ code: 0 });
      const browser = await launched();
      try {
        const page = await browser.newPage();
        await page.goto(pathToFileURL(picture).href);
        // Whatever is outside of the root element is cut off.
        const isShown = async () => {
          const [root, state] = await Promise.all(
            ['svg', '[data-state="empty"]'].map((name) => page.locator(name).boundingBox()),
          );
          if (!root || !state) return undefined;
          return state.y >= root.y && state.y + state.height <= root.y + root.height;
        };
        expect(await isShown()).toBe(false);
        await page.getByText('invoke machine cart').click();
        expect(await isShown()).toBe(true);
        await page.getByText('← shop').click();
        expect(await isShown()).toBe(false);
      } finally {
        await browser.close();
      }
    },
  );

  it('draws the only chart by default', async () => {
    const only = ['draw', 'vector-clocks', '--format', 'mermaid'];
    expect(await warmFaultline(only)).toMatchObject({ code: 0, stderr: '' });
  });
});
