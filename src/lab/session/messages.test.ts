import { describe, expect, it } from 'vitest';
import type { Model } from '../../protocol/model.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { endOf, type Step } from '../../traces/simulation/step.ts';
import { sentStepsAt, whyNotDeliverable } from './messages.ts';

const note = (n: number) => ({ type: 'note', n, from: 'a', to: 'b' });
const sent = (n: number) => ({ kind: 'sent', message: note(n) });
const gone = (n: number) => ({ kind: 'gone', message: note(n) });
const state = (...messages: readonly object[]) => ({ processes: [], messages });
const give = { kind: 'stimulus', process: 'a', event: { type: 'go' } };
const arrive = (n: number) => ({
  kind: 'deliver',
  process: 'b',
  from: 'a',
  message: { type: 'note', n },
});

/** Sends 1, 1 again and 2; the first arrives, and then 2 is lost. */
const trace = {
  model: { network: { order: 'unordered' }, faults: {}, processes: [] },
  start: state(),
  steps: [
    { action: give, changes: [sent(1)], state: state(note(1)) },
    { action: give, changes: [sent(1)], state: state(note(1), note(1)) },
    { action: give, changes: [sent(2)], state: state(note(1), note(1), note(2)) },
    { action: arrive(1), changes: [gone(1)], state: state(note(1), note(2)) },
    { action: { ...arrive(2), kind: 'drop' }, changes: [gone(2)], state: state(note(1)) },
  ],
} as unknown as Trace;

describe('sent', () => {
  it.each([
    [0, [], []],
    [1, [1], []],
    [3, [1, 2], [3]],
    [4, [2], [3]],
    [5, [2], []],
  ] as const)('knows after step %i which steps sent what is in flight', (step, ones, twos) => {
    const sentStepsOf = sentStepsAt(endOf(trace).path[step] as Step);
    expect([sentStepsOf(note(1)), sentStepsOf(note(2))]).toEqual([ones, twos]);
  });
});

const [first, second] = [1, 2].map((n) => ({ type: 'note', n, from: 'a', to: 'b' }));
const record = { processes: [{ id: 'b', alive: true }], messages: [first, second] };
const why = (order: string, changes: object = {}) =>
  whyNotDeliverable(
    { network: { order }, processes: [] } as unknown as Model,
    { ...record, ...changes } as unknown as StateRecord,
    second as never,
  );

describe('whyNotDeliverable', () => {
  it('explains why a message cannot be delivered', () => {
    expect(why('fifo')).toBe('note(n=1) is ahead of it in the queue');
    expect(why('unordered')).toBe('b does not accept it now');
    expect(why('fifo', { messages: [second] })).toBe('b does not accept it now');
    expect(why('unordered', { partition: '{a} | {b}' })).toBe('the network is partitioned');
    expect(why('fifo', { processes: [{ id: 'b', alive: false }] })).toBe('b is down');
    expect(why('fifo', { processes: [{ id: 'b', alive: true, paused: true }] })).toBe(
      'b is frozen',
    );
  });
});
