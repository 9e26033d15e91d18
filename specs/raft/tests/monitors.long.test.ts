import { describe, expect, it } from 'vitest';
import { violatedMonitors } from '../../../model-tests/support/observed.ts';
import { logMonitors, type Applied, type Elected } from '../spec.ts';

const elected = (term: number, ...log: unknown[]): Elected<unknown> => ({
  type: 'elected',
  term,
  log,
});
const applied = (term: number, ...entries: unknown[]): Applied<unknown> => ({
  type: 'applied',
  term,
  entries,
});
const violated = violatedMonitors.bind(null, logMonitors);

describe('logMonitors', () => {
  it('allows one leader in a term', () => {
    expect(violated([elected(1), elected(1)], [elected(2)])).toEqual([]);
    expect(violated([elected(1)], [elected(1)])).toEqual(['electionSafety']);
  });

  it.each([
    [
      { term: 1, command: 'x' },
      { term: 1, command: 'x', isSaved: true },
      { term: 2, command: 'x' },
    ],
    [{ command: { a: 1, b: [2] } }, { command: { b: [2], a: 1 } }, { command: { a: 1, b: [3] } }],
    [{ term: 1, command: null }, { term: 1, command: null }, { term: 1 }],
    [
      { term: 1, value: 'x' },
      { value: 'x', term: 1 },
      { term: 1, value: 'y' },
    ],
    ['x', 'x', 'y'],
    [0, 0, 1],
    [null, null, 0],
  ])('treats %j like %j, but not like %j', (entry, same, other) => {
    const first = [applied(1, entry)];
    expect(violated(first, [elected(2, same), applied(2, same, other)])).toEqual([]);
    expect(violated(first, [applied(1, other)])).toEqual(['stateMachineSafety']);
    expect(violated(first, [elected(2, other)])).toEqual(['leaderCompleteness']);
    expect(violated(first, [elected(2)])).toEqual(['leaderCompleteness']);
  });

  it('lets an old leader apply more entries than its successor has applied so far', () => {
    expect(violated([applied(1, 'x', 'y')], [elected(2, 'x', 'y'), applied(2, 'x')])).toEqual([]);
  });

  it.each([
    ['electionSafety', 'term', { type: 'elected', log: [] }],
    ['leaderCompleteness', 'term', { type: 'elected', log: [] }],
    ['leaderCompleteness', 'log', { type: 'elected', term: 1 }],
    ['leaderCompleteness', 'term', { type: 'applied', entries: [] }],
    ['leaderCompleteness', 'entries', { type: 'applied', term: 1 }],
    ['stateMachineSafety', 'entries', { type: 'applied', term: 1 }],
  ] as const)('%s requires %s in %j', (name, field, event) => {
    expect(() => violatedMonitors({ [name]: logMonitors[name] }, [event])).toThrow(
      `a observes "${event.type}" with no "${field}"`,
    );
  });
});
