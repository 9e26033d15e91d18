import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import { modelOf } from '../protocol/model.ts';
import { defineProtocol } from '../protocol/protocol.ts';
import { role, type Received, type Sent } from '../protocol/role.ts';
import { send } from '../protocol/send.ts';
import { stepsOf } from '../traces/simulation/step.ts';
import type { AbstractTrace } from '../engine/refinement.ts';
import { Simulation } from '../traces/simulation/simulation.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import { mermaidSequence } from '../api/reports.ts';
import { messageAction, paymentTrace, sampleTrace, stimulus } from './samples.fixture.ts';
import { sequenceChart } from './text/sequence-chart.ts';
import { spacetime } from './pictures/spacetime/spacetime.ts';
import { spacetimeSvg } from './pictures/spacetime/svg.ts';
import { cycleText, omissionsOf, stepList } from './step-text.ts';
import { plainPalette, type TextOptions } from './text-layout.ts';
import { refinementLines } from './text/trace-text.ts';
import { traceText } from '../api/reports.ts';

const options: TextOptions = { columns: 80, unicode: true, palette: plainPalette };

describe('stepList', () => {
  it('lists the effects of each step', () => {
    expect(stepList(paymentTrace({ order: 'fifo' }), options)).toEqual([
      '   Initially client is idle; server is ready.',
      ' 1 stimulus buy at client',
      '     client idle → waiting; client cents: nothing → 5; sends pay to server',
      ' 2 duplicate pay client → server',
      ' 3 drop pay client → server',
      ' 4 deliver pay client → server',
      '     server ready → open.busy; sends paid to client',
      ' 5 timeout retry at client',
      '     sends pay to server',
      ' 6 crash server',
      '     server open.busy → down',
      ' 7 restart server',
      '     server down → ready',
      ' 8 deliver paid server → client',
      '     client waiting → done; client cents: 5 → 0',
    ]);
  });

  it('uses ASCII arrows on request', () => {
    const lines = stepList(paymentTrace({ order: 'fifo' }), { ...options, unicode: false });
    expect(lines.join('')).toMatch(/^[\x20-\x7e]+$/);
    expect(lines).toContain(' 4 deliver pay client -> server');
  });

  it('groups processes with the same initial state, and receivers of the same message', () => {
    const trace = sampleTrace({
      processes: { a: 'up', b: 'idle', c: 'idle' },
      steps: [
        {
          action: stimulus('go', 'a'),
          inFlight: ['b', 'c'].map((to) => ({ type: 'm', from: 'a', to })),
        },
      ],
    });
    expect(stepList(trace, options)).toEqual([
      '   Initially a is up; b, c are idle.',
      ' 1 stimulus go at a',
      '     sends m to b, c',
    ]);
  });

  it('wraps long lines, and shortens long values', () => {
    const trace = sampleTrace({
      processes: { server: 'up' },
      steps: [
        {
          action: messageAction(
            'deliver',
            { type: 'write', value: 'x'.repeat(20) },
            'server',
            'server',
          ),
          becomes: { context: { log: 'y'.repeat(60) } },
        },
      ],
    });
    expect(stepList(trace, { ...options, columns: 40 })).toEqual([
      '   Initially server is up.',
      ' 1 deliver',
      '   write(value=xxxxxxxxxxxxxxxxxxxx)',
      '   server → server',
      '     server log: nothing →',
      `     ${'y'.repeat(19)}…`,
      `     ${'y'.repeat(20)}`,
    ]);
  });
});

const ping = { type: 'ping', from: 'a', to: 'b' };
const trace = {
  ...sampleTrace({
    processes: { a: 'idle', b: 'idle' },
    steps: [
      { action: stimulus('wake', 'b'), becomes: { state: 'awake' } },
      { action: { kind: 'timeout', process: 'a', timer: 'again' }, inFlight: [ping] },
      { action: messageAction('deliver', 'ping', 'a', 'b'), inFlight: [] },
    ],
  }),
  cycle: { start: 1, fairBecause: ['taken in the cycle: timeouts at a'] },
};
const property = { name: 'ends', kind: 'eventually', says: 'it ends' } as const;
const cycleTextOptions = { columns: 80, unicode: true, palette: plainPalette, property };

describe('A trace with a cycle', () => {
  it.each([
    [0, 0, 'nothing ever happens'],
    [3, 3, 'nothing happens after step 3'],
    [2, 3, 'step 3 repeats forever'],
    [0, 3, 'steps 1 to 3 repeat forever'],
  ])('that begins after %i of %i steps is in words: %s', (start, steps, text) => {
    expect(cycleText({ start, fairBecause: [] }, steps)).toBe(text);
  });

  it('is marked in the chart, with the reason why it is fair', () => {
    const lines = traceText(trace, cycleTextOptions).split('\n');
    expect(lines.indexOf('forever:')).toBe(lines.findIndex((line) => line.includes('again')) - 1);
    expect(lines.slice(-2)).toEqual([
      'fair: taken in the cycle: timeouts at a.',
      '✗ violated: steps 2 to 3 repeat forever: it ends (ends)',
    ]);
  });

  it('is marked in the list of steps', () => {
    const lines = traceText(trace, { ...cycleTextOptions, columns: 20 }).split('\n');
    const mark = lines.findIndex((line) => line.trim() === 'Forever:');
    expect(lines[mark + 1]).toMatch(/^ *2 timeout/);
  });

  it('is a loop in a Mermaid diagram', () => {
    const lines = mermaidSequence(trace, property).split('\n');
    const loop = lines.indexOf('  loop forever');
    const end = lines.indexOf('  end');
    expect(lines.slice(loop + 1, end).map((line) => /: (\d)/.exec(line)?.[1])).toEqual(['2', '3']);
  });
});

function longTrace(steps: number, cycleStart?: number): Trace {
  const one = sampleTrace({ processes: { a: 's' }, steps: [{ action: stimulus('go', 'a') }] });
  const trace = { ...one, steps: Array.from({ length: steps }, () => one.steps[0]!) };
  return cycleStart === undefined
    ? trace
    : { ...trace, cycle: { start: cycleStart, fairBecause: [] } };
}

describe('omissions', () => {
  describe('omissionsOf', () => {
    it.each([
      { count: 200, cycleStart: undefined, omitted: [] },
      { count: 201, cycleStart: undefined, omitted: [{ first: 30, count: 141 }] },
      { count: 100_000, cycleStart: 0, omitted: [{ first: 30, count: 99_940 }] },
      { count: 100_000, cycleStart: 100_000, omitted: [{ first: 30, count: 99_940 }] },
      { count: 300, cycleStart: 290, omitted: [{ first: 30, count: 230 }] },
      {
        count: 300,
        cycleStart: 100,
        omitted: [
          { first: 30, count: 40 },
          { first: 130, count: 140 },
        ],
      },
    ])('keeps both ends of $count steps, $cycleStart of them before a cycle', (sample) => {
      expect(omissionsOf(sample.count, sample.cycleStart)).toEqual(sample.omitted);
    });
  });

  describe('A text of a trace of 150 000 steps', () => {
    const trace = longTrace(150_000);
    const omitted = '… 149 940 steps omitted; a saved trace contains them all';

    it('is a chart of its first and last steps', () => {
      const lines = sequenceChart(trace, options)?.lines ?? [];
      // Two rows at the head, two at the foot.
      expect(lines).toHaveLength(60 + 1 + 4);
      expect(lines.slice(31, 34)).toEqual(['     30        ● go', omitted, ' 149971        ● go']);
    });

    it('is a list of its first and last steps', () => {
      const lines = stepList(trace, options);
      expect(lines).toHaveLength(1 + 60 + 1);
      expect(lines.slice(30, 33)).toEqual([
        '     30 stimulus go at a',
        omitted,
        ' 149971 stimulus go at a',
      ]);
    });

    it('is shortened on both sides of a refinement', () => {
      const step = { kind: 'stutters', label: null, changes: [], state: null } as const;
      const abstract: AbstractTrace = {
        protocol: 'Abstract',
        start: null,
        isStart: true,
        allowed: [],
        steps: trace.steps.map(() => step),
      };
      const lines = refinementLines(trace, abstract, options);
      expect(lines).toHaveLength(2 + 60 + 1);
      expect(lines[32]).toBe(omitted);
    });
  });

  it('keeps the start of a cycle', () => {
    const trace = longTrace(1000, 500);
    for (const lines of [sequenceChart(trace, options)?.lines ?? [], stepList(trace, options)]) {
      expect(lines.filter((line) => line.includes('omitted'))).toHaveLength(2);
      const at = lines.findIndex((line) => /forever:/i.test(line));
      expect(lines[at + 1]).toMatch(/^ +501 /);
    }
  });

  it('counts consecutive ticks as one step', () => {
    const tick = { action: { kind: 'tick' } } as const;
    const press = { action: stimulus('press', 'a') };
    const days = Array.from({ length: 100 }, () => [
      ...Array.from({ length: 9 }, () => tick),
      press,
    ]);
    const trace = sampleTrace({ processes: { a: 's' }, steps: days.flat() });
    const lines = sequenceChart(trace, options)?.lines ?? [];
    expect(lines.filter((line) => line.includes('press'))).toHaveLength(100);
    expect(lines.join()).not.toContain('omitted');
  });

  it('notes omissions in ASCII, within the columns', () => {
    const lines = stepList(longTrace(1000), { ...options, columns: 40, unicode: false });
    expect(lines.slice(31, 33)).toEqual([
      '... 940 steps omitted; a saved trace',
      'contains them all',
    ]);
  });
});

const caller = setup({
  types: { events: {} as { type: 'call' }, emitted: {} as Sent<{ type: 'ring' }> },
  actions: { ring: send('phone', { type: 'ring' }) },
}).createMachine({ id: 'caller', on: { call: { actions: 'ring' } } });

const phone = setup({ types: { events: {} as Received<{ type: 'ring' }> } }).createMachine({
  id: 'phone',
  initial: 'quiet',
  states: { quiet: { on: { ring: 'loud' } }, loud: {} },
});

const calls = (messages: 'held' | 'dropped') =>
  defineProtocol({
    id: 'calls',
    title: 'Calls',
    roles: () => ({
      caller: role(caller, { stimuli: [{ type: 'call' }] }),
      phone: role(phone),
    }),
    faults: { partition: { max: 1, messages } },
    properties: () => ({}),
  });

/** Two calls, one before the line is cut and one after it; and a third when it is whole again. */
function walk(messages: 'held' | 'dropped'): Trace {
  const simulation = new Simulation(modelOf(calls(messages)));
  for (const kind of ['stimulus', 'partition', 'stimulus', 'heal', 'stimulus']) {
    simulation.take(simulation.choices().findIndex(({ action }) => action.kind === kind));
  }
  return simulation.trace();
}

describe('cut off', () => {
  describe('a message that a partition drops', () => {
    const trace = walk('dropped');
    const ring = { type: 'ring', from: 'caller', to: 'phone' };

    it('is found for the step, whether it was in flight or sent later', () => {
      expect(stepsOf(trace).map(({ cutOff }) => cutOff)).toEqual([[], [ring], [ring], [], []]);
      expect(stepsOf(trace).flatMap(({ held }) => held)).toEqual([]);
      // What waits is not lost.
      const waiting = stepsOf(walk('held'));
      expect(waiting.map(({ held }) => held)).toEqual([[], [ring], [ring], [], []]);
      expect(waiting.flatMap(({ cutOff }) => cutOff)).toEqual([]);
    });

    it('ends at the partition with a cross and a label', () => {
      const { arrows, cuts, lanes, rows } = spacetime(trace);
      const [cut] = cuts;
      const middle = (cut?.x ?? 0) + (cut?.width ?? 0) / 2;
      expect(middle).toBe(((lanes[0]?.x ?? 0) + (lanes[1]?.x ?? 0)) / 2);
      expect(arrows.map(({ end, way, label }) => [end, way.at(-1)?.x, label?.lines])).toEqual([
        ['lost', middle, ['cut off: ring to phone']],
        ['lost', middle, ['cut off: ring to phone']],
        ['inFlight', expect.any(Number), ['ring']],
      ]);
      const [, atOnce] = arrows;
      expect([atOnce?.sentIn, atOnce?.endsIn, atOnce?.way[0]?.y]).toEqual([3, 3, rows[2]?.y]);
      expect(atOnce?.way.at(-1)?.y).toBeLessThan(rows[2]?.bottom ?? 0);
      expect(atOnce?.says).toBe(
        'ring caller → phone: sent in step 3, lost in step 3, cut off by the partition',
      );
    });

    it('ends at a hatched strip', () => {
      const strip = /<g class="cut">\s*<title>.*<\/title>\s*<rect [^>]*\/>\s*<path d="(M[^"]*)"/;
      const [, slants = ''] = strip.exec(spacetimeSvg(trace)) ?? [];
      expect(slants.match(/M/g)?.length).toBeGreaterThan(2);
    });

    it('appears in the list of steps, the sequence chart and the Mermaid diagram', () => {
      const options = { columns: 80, unicode: true, palette: plainPalette };
      const says = '     ring from caller to phone is cut off by the partition';
      expect(stepList(trace, options).filter((line) => line === says)).toHaveLength(2);
      expect(sequenceChart(trace, options)?.lines.slice(7, 10)).toEqual([
        '              ├─ ring cut off ──✗  │',
        ' 3            ● call               │',
        '              ├─ ring cut off ──✗  │',
      ]);
      expect(mermaidSequence(trace).split('\n').slice(4, 9)).toEqual([
        '  Note over caller: 1 call',
        '  Note over caller,phone: 2 partition caller #124; phone',
        '  caller -x phone: ring, cut off by the partition',
        '  Note over caller: 3 call',
        '  caller -x phone: ring, cut off by the partition',
      ]);
    });
  });

  it('describes a message that a partition holds until it heals', () => {
    const lines = stepList(walk('held'), { columns: 100, unicode: true, palette: plainPalette });
    const text = 'ring from caller to phone is held by the partition';
    expect(lines.map((line) => line.includes(text))).toEqual(
      // The start; a call; the partition; a call, and what becomes of it; the end of it; a call.
      [false, false, false, false, true, false, true, false, false, false],
    );
  });
});
