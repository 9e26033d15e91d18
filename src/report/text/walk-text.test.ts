import { describe, expect, it } from 'vitest';
import type { WalkedProperty, WalkResult } from '../../check/run-walks.ts';
import { walkJson } from '../../api/reports.ts';
import { paymentTrace, sampleModel, sampleProperty, sampleJsonHead } from '../samples.fixture.ts';
import { plainPalette } from '../text-layout.ts';
import { walkText } from '../../api/reports.ts';

function sampleWalk(differences: Partial<WalkResult> = {}): WalkResult {
  return {
    model: sampleModel,
    verdict: 'no violation found',
    properties: [],
    ending: 'complete',
    seed: 7,
    walks: 1000,
    steps: 9234,
    faultSteps: 0,
    actions: 1,
    depth: 12,
    ...differences,
  };
}

function walked(differences: Partial<WalkedProperty>): WalkedProperty {
  return {
    ...sampleProperty({ verdict: 'no violation found' }),
    behaviors: undefined,
    ...differences,
  };
}

function textOf(result: WalkResult): string {
  return walkText(result, { seconds: 0.5, columns: 80, unicode: true, palette: plainPalette });
}

/** The line of one property. */
function lineOf(differences: Partial<WalkedProperty>): string | undefined {
  return textOf(sampleWalk({ properties: [walked(differences)] })).match(
    /^ {2}\S safe {2}.*$/m,
  )?.[0];
}

const trace = paymentTrace({ order: 'unordered' });

describe('walkText', () => {
  it('contains statistics and the seed', () => {
    const [figures, ...verdict] = textOf(sampleWalk({ properties: [walked({})] }))
      .split('\n')
      .slice(-3);
    expect(figures).toBe('1 000 walks, 9 234 steps, depth 12; 1 different action, 0.50 s, seed 7');
    expect(verdict.join(' ')).toBe(
      'No violation found. All walks are done; states that they did not visit are unchecked.',
    );
  });

  it.each<[string, Partial<WalkedProperty>]>([
    ['  · safe  no violation found', {}],
    ['  ✗ safe  violated, shown in 8 steps', { verdict: 'violated', trace }],
    [
      '  ✗ safe  violated, as expected, shown in 8 steps',
      { verdict: 'violated', expected: 'violated', trace },
    ],
    ['  ✓ safe  reached in 8 steps', { kind: 'reachable', verdict: 'holds', trace }],
    ['  … safe  not reached', { kind: 'reachable', verdict: 'unknown' }],
    ['  · safe  no violation found in 3 fair walks', { kind: 'eventually', behaviors: 3 }],
    [
      '  … safe  unknown: no walk was a fair behavior',
      { kind: 'eventually', verdict: 'unknown', behaviors: 0 },
    ],
  ])('never says that something always holds: %s', (line, differences) => {
    expect(lineOf(differences)).toBe(line);
  });

  it('explains why the walks ended', () => {
    const violated = { verdict: 'violated', ending: 'stopped' } as const;
    expect(textOf(sampleWalk(violated))).toContain(
      '\nViolated. The walks stopped at the first unexpected violation.',
    );
    expect(textOf(sampleWalk({ ...violated, model: { ...sampleModel, mutation: 'm' } }))).toContain(
      '\nViolated. The walks stopped when the mutation was caught.',
    );
    expect(textOf(sampleWalk({ ending: 'interrupted' }))).toContain(
      '\nNo violation found. The walks were interrupted;',
    );
  });

  it('marks expected violations, and draws them', () => {
    const property = walked({ verdict: 'violated', expected: 'violated', trace });
    const text = textOf(sampleWalk({ properties: [property] }));
    expect(text).toContain('Violated, as expected: safe. All walks are done');
    expect(text).toContain('\nHow safe is violated:\n');
  });

  it('explains how liveness was judged, if there are liveness properties', () => {
    const says = 'Liveness was judged only on walks';
    expect(textOf(sampleWalk({ properties: [walked({})] }))).not.toContain(says);
    const property = walked({ kind: 'eventually', behaviors: 3 });
    expect(textOf(sampleWalk({ properties: [property] }))).toContain(says);
  });
});

describe('walkJson', () => {
  it('contains the same results', () => {
    const properties = [walked({ kind: 'eventually', behaviors: 3 }), walked({})];
    const { properties: written, ...json } = walkJson(sampleWalk({ properties }), {
      seconds: 0.25,
      spec: 'sample',
    });
    expect(json).toEqual({
      ...sampleJsonHead,
      verdict: 'no violation found',
      ending: 'complete',
      seconds: 0.25,
      seed: 7,
      walks: 1000,
      steps: 9234,
      faultSteps: 0,
      actions: 1,
      depth: 12,
    });
    expect(written.map(({ verdict, behaviors }) => [verdict, behaviors])).toEqual([
      ['no violation found', 3],
      ['no violation found', null],
    ]);
  });
});
