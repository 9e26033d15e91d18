import { describe, expect, it } from 'vitest';
import type { ProcessRecord, StateRecord } from '../../engine/system/state-record.ts';
import type { Judgement } from '../../traces/simulation/stepper.ts';
import { choicesText, judgementsText, violationsText, wholeStateText } from './simulation-text.ts';
import { plainPalette } from '../text-layout.ts';

const options = { columns: 60, unicode: true, palette: plainPalette };

function process(differences: Partial<ProcessRecord>): ProcessRecord {
  return { id: 'a', role: 'a', alive: true, state: 'up', context: {}, timers: [], ...differences };
}

describe('wholeStateText', () => {
  it('shows processes, monitors, time and the network', () => {
    const state: StateRecord = {
      processes: [
        process({ context: { count: 2, name: 'x' }, timers: ['soon'], ticks: { soon: 1 } }),
        process({ id: 'other', alive: false, state: null, context: { kept: [1], more: 0 } }),
        process({ id: 'c', paused: true, ahead: -2 }),
      ],
      messages: [
        { type: 'hello', from: 'a', to: 'c' },
        { type: 'bye', from: 'c', to: 'a' },
      ],
      due: [1, 2],
      monitors: [{ id: 'watch', state: 'calm', context: { seen: 3 } }],
      partition: 'a | other, c',
    };
    expect(wholeStateText(state, options)).toBe(`  a      up
         count=2; name=x; timers soon in 1 tick
  other  down
         restarts with kept=[1]; more=0
  c      up, paused, its clock 2 behind
  watch  calm (monitor)
         seen=3
  In flight: hello a → c, due in 1 tick;
             bye c → a, due in 2 ticks
  Partition: a | other, c`);
  });

  it('omits the state of a chart with a single state', () => {
    const processes = [process({ state: {}, context: { count: 2 } }), process({ state: {} })];
    expect(wholeStateText({ processes, messages: [] }, options)).toBe(
      '  a  count=2\n  a  \n  In flight: nothing',
    );
  });

  it('says that nothing is in flight', () => {
    expect(wholeStateText({ processes: [process({})], messages: [] }, options)).toBe(
      '  a  up\n  In flight: nothing',
    );
  });
});

describe('choicesText', () => {
  it('numbers the possible steps, and marks those without effect', () => {
    const action = { kind: 'stimulus', process: 'a', event: { type: 'go' } } as const;
    const change = { kind: 'process', process: 'a', field: 'state' } as const;
    const choices = [
      {
        label: 'stimulus go at a',
        action,
        isIdle: false,
        changes: [{ ...change, before: 'x', after: 'y' }],
      },
      {
        label: 'stimulus stay at a',
        action: { ...action, event: { type: 'stay' } },
        changes: [],
        isIdle: true,
      },
      // What it changes is no process: its label says all.
      { label: 'heal', action: { kind: 'heal' }, changes: [], isIdle: false } as const,
    ];
    expect(choicesText(choices, { ...options, unicode: false })).toBe(`  1  stimulus go at a
       a x -> y
  2  stimulus stay at a
       changes nothing
  3  heal`);
    expect(choicesText([], options)).toBe('  No step is possible.');
  });
});

describe('judgementsText', () => {
  const notes = { says: 'it is so', holds: () => true };
  const kinds = {
    invariant: { kind: 'invariant', ...notes },
    stepInvariant: { kind: 'stepInvariant', ...notes },
    reachable: { kind: 'reachable', ...notes },
    deadlockFree: { kind: 'deadlockFree', says: 'it is so', ends: () => true },
    eventually: { kind: 'eventually', fairness: [], ...notes },
  } as const;

  it.each<[keyof typeof kinds, Judgement['is'], string]>([
    ['invariant', true, '✓ p  true here'],
    ['invariant', false, '✗ p  violated: not true here'],
    ['stepInvariant', true, '✓ p  true of the last step'],
    ['stepInvariant', 'no step', '· p  not judged: no step has changed the state yet'],
    ['reachable', true, '✓ p  true here: a witness'],
    ['reachable', false, '· p  not true here'],
    ['deadlockFree', true, '✓ p  true here: no deadlock'],
    ['deadlockFree', false, '✗ p  violated: deadlock here'],
    ['eventually', 'not judged', '… p  not judged: it depends on complete behaviors'],
  ])('says of %s that is %s: %s', (kind, is, line) => {
    const judgement = { name: 'p', property: kinds[kind], is };
    expect(judgementsText([judgement], options)).toBe(`  ${line}\n      it is so`);
    const isViolated = is === false && kind !== 'reachable';
    expect(violationsText([judgement], options)).toBe(
      isViolated ? '  ✗ p is violated: it is so' : '',
    );
  });

  it('says that there is no property', () => {
    expect(judgementsText([], options)).toBe('  The spec states no property.');
  });
});
