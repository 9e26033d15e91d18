import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Network } from '../../protocol/faults.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import type { AbstractTrace } from '../../engine/refinement.ts';
import { messageAction, sampleTrace, stimulus } from '../samples.fixture.ts';
import { plainPalette, widthOf, type TextOptions } from '../text-layout.ts';
import { refinementLines, outcomeText, type TraceTextOptions } from './trace-text.ts';
import { traceText } from '../../api/reports.ts';
import type { TraceProperty } from '../../traces/simulation/explain-trace.ts';

const options: TraceTextOptions = { columns: 80, unicode: true, palette: plainPalette };
const safe: TraceProperty = { name: 'safe', kind: 'invariant', says: 'nothing bad happens' };

describe('outcomeText', () => {
  it.each([
    ['invariant', 0, 'violated in the initial state: nothing bad happens (safe)'],
    ['invariant', 7, 'violated after step 7: nothing bad happens (safe)'],
    ['stepInvariant', 7, 'violated by step 7: nothing bad happens (safe)'],
    ['deadlockFree', 7, 'violated: deadlock after step 7: nothing bad happens (safe)'],
    ['deadlockFree', 0, 'violated: deadlock in the initial state: nothing bad happens (safe)'],
    ['reachable', 7, 'true after step 7: nothing bad happens (safe)'],
  ] as const)('says of a property of kind %s after %d steps: %s', (kind, steps, text) => {
    expect(outcomeText({ ...safe, kind }, steps)).toBe(text);
  });
});

describe('traceText', () => {
  it('ends with the messages in flight and the property', () => {
    const sent = ['b', 'c'].map((to) => ({ type: 'prepare', from: 'a', to }));
    const vote = { type: 'vote', from: 'b', to: 'a', ballot: 1 };
    const trace = sampleTrace({
      processes: { a: 'idle', b: 'idle', c: 'idle' },
      steps: [
        {
          action: stimulus('begin', 'a'),
          becomes: { state: 'waiting' },
          inFlight: [...sent, vote, vote],
        },
      ],
    });
    expect(traceText(trace, { ...options, property: safe })).toBe(
      [
        '          a           b           c',
        '       [idle]      [idle]      [idle]',
        ' 1        ● begin     │           │',
        '    sends prepare, vote (2        │',
        '       times)         │           │',
        '      [waiting]    [idle]      [idle]',
        '',
        'Still in flight: prepare a → b, c; vote(ballot=1) b → a (2 times)',
        '✗ violated after step 1: nothing bad happens (safe)',
      ].join('\n'),
    );
  });

  it('marks a witness with a check mark', () => {
    const trace = sampleTrace({ processes: { a: 'idle' }, steps: [] });
    const property: TraceProperty = { name: 'canStart', kind: 'reachable', says: 'it starts' };
    expect(traceText(trace, { ...options, property })).toBe(
      '          a\n       [idle]\n\n✓ true in the initial state: it starts (canStart)',
    );
  });

  it('lists messages that were never received, in a network that keeps messages', () => {
    const messages = ['vote', 'ack'].map((type) => ({ type, from: 'b', to: 'a' }));
    const trace = sampleTrace({
      processes: { a: 'idle', b: 'idle' },
      model: { network: { order: 'set', delivery: 'keeps' } },
      steps: [
        { action: stimulus('go', 'b'), inFlight: messages },
        { action: messageAction('deliver', 'vote', 'b', 'a') },
      ],
    });
    expect(traceText(trace, options).split('\n').at(-1)).toBe('Sent but not received: ack b → a');
  });

  it('has no text after the chart without messages or a property', () => {
    const trace = sampleTrace({
      processes: { a: 'idle' },
      steps: [{ action: stimulus('go', 'a') }],
    });
    expect(traceText(trace, options).split('\n').at(-1)?.trim()).toBe('[idle]');
  });

  it('names the processes that the chart omits', () => {
    const ids = Array.from({ length: 8 }, (_, index) => `node${index + 1}`);
    const trace = sampleTrace({
      processes: Object.fromEntries(ids.map((id) => [id, 'idle'])),
      steps: [{ action: messageAction('deliver', 'm', 'node1', 'node2') }],
    });
    expect(traceText(trace, options).split('\n').at(-1)).toBe(
      'Nothing happens to node3, node4, node5, node6, node7, node8.',
    );
  });

  it('is a list of steps if a chart does not fit', () => {
    const ids = Array.from({ length: 7 }, (_, index) => `node${index + 1}`);
    const trace = sampleTrace({
      processes: Object.fromEntries(ids.map((id) => [id, 'idle'])),
      steps: ids.map((id) => ({ action: stimulus('go', id) })),
    });
    expect(traceText(trace, options).split('\n').slice(0, 3)).toEqual([
      '   Initially node1, node2, node3, node4, node5, node6, node7 are idle.',
      ' 1 stimulus go at node1',
      ' 2 stimulus go at node2',
    ]);
  });
});

describe('any trace', () => {
  const text = fc.oneof(
    fc.stringMatching(/^[a-z]{1,12}$/),
    fc.string({ unit: fc.constantFrom(...'aé投💥 \n\u001b7') }),
  );
  const ids = fc.uniqueArray(
    text.filter((id) => !/^\d*$/.test(id)),
    { minLength: 1, maxLength: 8 },
  );
  const network = fc.constantFrom<Network>({ order: 'fifo' }, { order: 'set' });

  // What happens is drawn from three numbers: to whom, from whom, and what.
  const steps = fc.array(fc.tuple(fc.nat(), fc.nat(), fc.nat(5), text), { maxLength: 6 });
  const traces = fc.tuple(ids, network, steps).map(([names, order, drawn]) =>
    sampleTrace({
      processes: Object.fromEntries(names.map((id) => [id, 'idle'])),
      model: { network: order },
      steps: drawn.map(([toIndex, fromIndex, what, word]) => {
        const process = names[toIndex % names.length] as string;
        const from = names[fromIndex % names.length] as string;
        const kinds = ['deliver', 'drop', 'duplicate'] as const;
        const kind = kinds[what];
        if (kind !== undefined) {
          const message = { type: word, from, to: process };
          return { action: messageAction(kind, word, from, process), inFlight: [message] };
        }
        if (what === 3) return { action: { kind: 'timeout', process, timer: word } };
        if (what === 4) return { action: { kind: 'crash', process }, becomes: { alive: false } };
        return { action: stimulus(word, process), becomes: { state: word, context: { word } } };
      }),
    }),
  );

  it('fits the columns, and contains no terminal control characters', async () => {
    const property = { ...safe, says: 'nothing bad happens\never' };
    await fc.assert(
      fc.property(traces, fc.integer({ min: 40, max: 120 }), fc.boolean(), (trace, ...how) => {
        const [columns, unicode] = how;
        const lines = traceText(trace, { ...options, columns, unicode, property }).split('\n');
        expect(lines.filter((line) => widthOf(line) > columns)).toEqual([]);
        expect(lines.join('')).not.toMatch(/\p{Cc}/u);
      }),
    );
  });
});

const refinementTextOptions: TextOptions = { columns: 80, unicode: false, palette: plainPalette };
const trace = sampleTrace({
  processes: { a: 'idle', b: 'idle' },
  steps: [
    { action: stimulus('go', 'a'), becomes: { state: 'gone' } },
    { action: messageAction('deliver', 'm', 'a', 'b'), becomes: { state: 'bad' } },
  ],
});

function record(state: string, context = {}): StateRecord {
  const process = { id: 'all', role: 'all', alive: true, state, context, timers: [] };
  return { processes: [process], messages: [] };
}

const change = {
  kind: 'process',
  process: 'all',
  field: 'state',
  before: 'one',
  after: 'two',
} as const;
const abstract: AbstractTrace = {
  protocol: 'Abstract',
  start: record('one', { n: 0 }),
  isStart: true,
  steps: [
    { kind: 'stutters', label: null, changes: [], state: record('one') },
    { kind: 'breaks', label: null, changes: [change], state: record('two') },
  ],
  allowed: ['stimulus up at all', 'deliver m x → y'],
};

describe('refinementLines', () => {
  it('has both levels side by side, and the allowed steps', () => {
    expect(refinementLines(trace, abstract, refinementTextOptions)).toEqual([
      'A sample                                 Abstract',
      '   Initially a, b are idle.              Initially all is one; all has {"n":0}.',
      ' 1 stimulus go at a; a idle -> gone      stutters',
      ' 2 deliver m a -> b; b idle -> bad       fails: no step does all one -> two',
      '',
      'Abstract would have allowed: to stutter; stimulus up at all; deliver m x -> y.',
    ]);
  });

  it('reports a missing abstract state, and that only stuttering was possible', () => {
    const lost: AbstractTrace = {
      ...abstract,
      steps: [
        { kind: 'steps', label: 'stimulus up at all', changes: [change], state: record('two') },
        { kind: 'breaks', label: null, changes: [], state: null },
      ],
      allowed: [],
    };
    expect(refinementLines(trace, lost, refinementTextOptions).slice(2)).toEqual([
      ' 1 stimulus go at a; a idle -> gone      stimulus up at all; all one -> two',
      ' 2 deliver m a -> b; b idle -> bad       fails: no matching state',
      '',
      'Abstract would have allowed: only to stutter.',
    ]);
  });

  it('reports an abstract state that is not initial', () => {
    const early = { ...trace, steps: [] };
    const nowhere = { ...abstract, steps: [], allowed: [] };
    const second = (about: AbstractTrace) =>
      refinementLines(early, about, refinementTextOptions).slice(1).join(' ').replace(/\s+/g, ' ');
    expect(second({ ...nowhere, isStart: false })).toContain(
      'Fails: not an initial state: all is one',
    );
    expect(second({ ...nowhere, start: null, isStart: false })).toContain(
      'Fails: no matching state',
    );
  });

  it('fits the columns', () => {
    for (const columns of [40, 57, 100]) {
      const widths = refinementLines(trace, abstract, { ...refinementTextOptions, columns }).map(
        ({ length }) => length,
      );
      expect(Math.max(...widths)).toBeLessThanOrEqual(columns);
    }
  });
});
