import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { chartsIn, chartTexts } from './chart-source.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-'));

describe('spec texts', () => {
  afterAll(() => rmSync(folder, { recursive: true }));

  it('finds imported charts, and escapes their text', () => {
    const imports = [`import "xstate"; import a from "./a";`, `import b from './b.js';`];
    writeFileSync(join(folder, 'spec.ts'), imports.join('\n'));
    for (const id of ['a', 'b']) {
      writeFileSync(join(folder, `${id}.ts`), `createMachine({ id: '${id}' }) as A<B>;`);
    }
    const found = chartTexts(join(folder, 'spec.ts'), folder, new Set(['a', 'b']));
    expect(found.map(({ file }) => file)).toEqual(['a.ts', 'b.ts']);
    expect(found[0]?.lines.join()).toContain('A&lt;B>');
  });

  it("prefers a chart in the spec's folder to a nearer one of another spec", () => {
    const files = {
      'own/spec.ts': `import a from '../own-too/chart.ts'; import b from './options/base.ts';`,
      'own/options/base.ts': `import c from '../chart.ts';`,
      'own/chart.ts': `createMachine({ id: 'client' });`,
      'own-too/chart.ts': `createMachine({ id: 'client' }); createMachine({ id: 'server' });`,
    };
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(join(folder, path, '..'), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    const found = chartTexts(join(folder, 'own/spec.ts'), folder, new Set(['client', 'server']));
    expect(found.map(({ file }) => file)).toEqual(['own/chart.ts', 'own-too/chart.ts']);
  });
});

describe('chartsIn', () => {
  it('finds every transition of a chart under its name', () => {
    const source = `const off = createStateConfig({
      on: { press: [{ guard: 'isWhole', target: 'on' }, 'broken'] },
    });
    export const lamp = rules.createMachine({
      id: 'lamp',
      states: {
        off,
        on: {
          always: {
            guard: and(['isOld', { type: 'isHot', params: 1 }]),
            target: 'broken',
          },
          states: { dim: { onDone: { target: 'off' } } },
        },
      },
    });`;
    expect(chartsIn(source)).toEqual([
      {
        id: 'lamp',
        line: 5,
        arrows: {
          'off.on.press[0]': [2, 2],
          'off.on.press[1]': [2, 2],
          'on.always': [9, 12],
          'on.dim.onDone': [13, 13],
        },
      },
    ]);
  });

  it('finds what a function of the same file makes', () => {
    const source = `const dimming = (first) => ({ states: { dim: { on: { press: 'on' } } } });
    export const lamp = createMachine({ id: 'lamp', ...dimming([]) });`;
    const [{ arrows } = {}] = chartsIn(source);
    expect(arrows).toEqual({ 'dim.on.press': [1, 1] });
  });

  it('names a chart without an id after its variable', () => {
    const [chart] = chartsIn(`const lamp = setup({}).createMachine({ on: { press: '.on' } });`);
    expect(chart).toEqual({ id: 'lamp', line: 1, arrows: { 'on.press': [1, 1] } });
  });

  it('reads short forms, and omits transitions of other files', () => {
    const source = `export const lamp = createMachine({
      id: 'lamp', // Not this: { id: 'other' }
      ...more,
      on: { 'smash!': '.broken' },
      states: { off: { entry: toString, after: { 1000: [{ target: 'on' }] } }, broken: {} },
    });`;
    expect(chartsIn(source)).toEqual([
      { id: 'lamp', line: 2, arrows: { 'on.smash!': [4, 4], 'off.after.1000': [5, 5] } },
    ]);
  });
});
