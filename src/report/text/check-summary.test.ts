import { describe, expect, it } from 'vitest';
import { summaryOf } from '../worded.fixture.ts';
import {
  messageAction,
  sampleModel,
  sampleProperty,
  sampleResult,
  sampleTrace,
} from '../samples.fixture.ts';
import { plainPalette } from '../text-layout.ts';

const options = {
  columns: 80,
  unicode: true,
  palette: plainPalette,
  seconds: 1.5,
};

const trace = sampleTrace({
  processes: { a: 'idle', b: 'idle' },
  steps: [{ action: messageAction('deliver', 'm', 'a', 'b'), becomes: { state: 'bad' } }],
});

describe('checkSummary', () => {
  it('names the rules, the known weaknesses and the surprises, and ends with the verdict', () => {
    const properties = [
      sampleProperty({ name: 'mutex' }),
      sampleProperty({ name: 'order', kind: 'stepInvariant' }),
      sampleProperty({ name: 'slow', verdict: 'violated', expected: 'violated' }),
      sampleProperty({ name: 'late', expected: 'violated' }),
    ];
    const model = { ...sampleModel, faults: { crash: { max: 2, restart: true } } };
    const text = summaryOf(sampleResult({ model, properties, distinctStates: 1200 }), options);
    expect(text.split('\n')).toEqual([
      'A sample: up to 2 crashes',
      '  ✓ 2 properties hold: mutex, order',
      "  ! Known weakness: it isn't always true that nothing bad happens (slow).",
      '  ✓ late  holds, although a violation was expected',
      '      always: nothing bad happens',
      '  - 1 property is expected to fail (--verbose)',
      '  - Not tried: dropped messages, duplicated messages, losses of durable data,',
      '    pauses, partitions.',
      'Holds, apart from the known weakness slow. Every reachable state was visited. A',
      'violation was expected and did not happen: late. It took 1.5 s.',
    ]);
  });

  it('shows one counterexample and names the others', () => {
    const worst = sampleProperty({ name: 'mutex', verdict: 'violated', trace });
    const other = sampleProperty({ name: 'order', verdict: 'violated', trace });
    const result = sampleResult({ verdict: 'violated', properties: [worst, other] });
    const text = summaryOf(result, options);
    expect(text.split('\n').slice(0, 4)).toEqual([
      'A sample',
      '  Also violated: order (--verbose shows how).',
      '',
      'How mutex is violated:',
    ]);
    expect(text.match(/How .* is violated/g)).toEqual(['How mutex is violated']);
  });

  it('names a goal that is never reached, which has no counterexample', () => {
    const worst = sampleProperty({ name: 'canWin', kind: 'reachable', verdict: 'violated' });
    const result = sampleResult({ verdict: 'violated', properties: [worst] });
    expect(summaryOf(result, options)).toContain('✗ canWin');
  });
});
