import { expect, test } from 'vitest';
import type { ValueType } from '../../protocol/machine.ts';
import { fitExamples } from './typed-examples.ts';

const oneOf = (...members: readonly (ValueType | string | boolean | null)[]): ValueType => ({
  kind: 'union',
  members: members.map((value) =>
    typeof value === 'object' && value !== null ? value : { kind: 'literal', value },
  ),
});
const record = (fields: Record<string, ValueType>): ValueType => ({ kind: 'record', fields });
const text = { kind: 'string' } as const;
const number = { kind: 'number' } as const;

test.each<[string, ValueType, unknown[], unknown[]]>([
  ['each literal replaces a text', oneOf('left', 'right'), ['x'], ['left', 'right']],
  ['a literal that a guard asks for comes first', oneOf('a', 'b'), ['b'], ['b', 'a']],
  ['a value of the type stays', number, [7, 8], [7, 8]],
  ['ids that differ still do', number, ['id', 'id2'], [1, 2]],
  ['false becomes what is missing in the type', oneOf(null, text), ['x', false], ['x', null, '']],
  ['false becomes an empty text', text, [false], ['']],
  ['the items of a list fit', { kind: 'list', item: number }, [['a', 'a2']], [[1, 2]]],
  ['a text becomes a record', record({ id: number, name: text }), ['x'], [{ id: 1, name: 'name' }]],
  ['a field that the type lacks stays', record({ id: number }), [{ a: 1 }], [{ a: 1, id: 1 }]],
  [
    'a tag selects its member',
    oneOf(record({ tag: oneOf('a'), size: text }), record({ tag: oneOf('b'), size: number })),
    [{ tag: 'b', size: 'size' }],
    [{ tag: 'b', size: 1 }],
  ],
  ['any value fits a class', oneOf(null, { kind: 'unknown' }), ['date'], ['date', null]],
  ['null is tried beside a text', oneOf(null, text), ['x'], ['x', null]],
])('%s', (_, type, examples, fitted) => {
  const events = (values: unknown[]) => values.map((x) => ({ type: 'go', x }));
  const types = { events: { go: record({ x: type }) }, actors: { load: { done: type } } };
  expect(
    fitExamples({ events: events(examples), actors: { load: { done: examples } } }, { types }),
  ).toEqual({ events: events(fitted), actors: { load: { done: fitted } } });
});

test('only an input that is generated changes', () => {
  const types = { input: record({ limit: number }) };
  const input = { limit: 'many' };
  expect(fitExamples({ input }, { types }).input).toEqual({ limit: 1 });
  expect(fitExamples({ input }, { types, input }).input).toBe(input);
});
