import { fc, test } from '@fast-check/vitest';
import { describe, expect, it } from 'vitest';
import { canonical } from '../plain-data.ts';
import { membersOf } from './object-kinds.ts';
import { isObject } from '../records.ts';
import { noteConstant, noteConstants } from './notes.ts';
import { SharedValues } from './shared-values.ts';
import { ValueTable } from './value-table.ts';

const source = { where: () => 'it' };
const constant = { shared: [1] };
noteConstant(constant);

/** Says how to make a value. `again` is the object that was finished so many objects ago. */
type Recipe =
  | { readonly kind: 'simple'; readonly value: unknown }
  | { readonly kind: 'again'; readonly ago: number }
  | { readonly kind: 'list' | 'set' | 'map'; readonly parts: readonly Recipe[] }
  | {
      readonly kind: 'record' | 'bare';
      readonly keys: readonly string[];
      readonly parts: readonly Recipe[];
    };

// Few values and short lists, so that equal data occurs in several forms.
const { recipe } = fc.letrec<{ recipe: Recipe }>((tie) => ({
  recipe: fc.oneof(
    { maxDepth: 3, depthSize: 'large' },
    fc.record({
      kind: fc.constant('simple' as const),
      value: fc.constantFrom<unknown>(
        0,
        -0,
        2 ** 27,
        -(2 ** 27),
        NaN,
        '0',
        1n,
        undefined,
        constant,
        constant.shared,
      ),
    }),
    fc.record({ kind: fc.constant('again' as const), ago: fc.nat(2) }),
    fc.record({
      kind: fc.constantFrom('list' as const, 'set' as const, 'map' as const),
      parts: fc.array(tie('recipe'), { maxLength: 3 }),
    }),
    fc.record({
      kind: fc.constantFrom('record' as const, 'bare' as const),
      keys: fc.shuffledSubarray(['a', '__proto__', '1']),
      parts: fc.array(tie('recipe'), { maxLength: 3 }),
    }),
  ),
}));

function made(one: Recipe, objects: object[] = []): unknown {
  if (one.kind === 'simple') return one.value;
  if (one.kind === 'again') return objects.at(-1 - one.ago);
  const parts = one.parts.map((part) => made(part, objects));
  let object: object = parts;
  if (one.kind === 'set') object = new Set(parts);
  if (one.kind === 'map') object = new Map(parts.map((part, at) => [part, parts[at + 1]]));
  if ('keys' in one) object = Object.fromEntries(one.keys.map((key, at) => [key, parts[at]]));
  if (one.kind === 'bare') Object.setPrototypeOf(object, null);
  objects.push(object);
  return object;
}

/** All that a program can find out about a value. */
function portrait(value: unknown, met: unknown[] = [constant, constant.shared]): string {
  if (!isObject(value)) return canonical(value, 'it');
  if (met.includes(value)) return `@${met.indexOf(value)}`;
  met.push(value);
  const name = (Object.getPrototypeOf(value) as object | null)?.constructor.name;
  return `${name}(${Object.keys(value).join()}:${membersOf(value)
    .map((part) => portrait(part, met))
    .join()})`;
}

describe('A table of values', () => {
  const table = new ValueTable();
  const portraits = new Map<number, string>();
  const forms = new Map<string, number>();
  const texts = new Map<number, string>();
  const keys = new Map<string, number>();
  const same = <Key, Value>(known: Map<Key, Value>, key: Key, value: Value) => {
    expect(known.get(key) ?? value).toBe(value);
    known.set(key, value);
  };

  test.prop([recipe], { numRuns: 600 })(
    'has one form for what no program can distinguish, and one key for equal data',
    (one) => {
      const value = made(one);
      const form = table.formOf([value], source);
      same(portraits, form, portrait(value));
      same(forms, portrait(value), form);
      const key = table.tuples.canonicalOf(form);
      same(texts, key, canonical(made(one), 'it'));
      same(keys, canonical(made(one), 'it'), key);
      const number = table.numberOf(value, source);
      expect(table.formOf([value], source)).toBe(form);
      expect(table.numberOfCopy(made(one), source)).toBe(number);
    },
  );

  test.prop([recipe], { numRuns: 600 })(
    'makes frozen values that no program can distinguish from the first',
    (one) => {
      const value = made(one);
      const form = table.formOf([value], source);
      const [again] = table.rebuild(form);
      expect(portrait(again)).toBe(portrait(value));
      expect(Object.isFrozen(again)).toBe(true);
      expect(table.formOf([again], source)).toBe(form);
      const shown = new SharedValues(table).valueOf(table.numberOf(value, source));
      expect(canonical(shown, 'it')).toBe(canonical(value, 'it'));
    },
  );

  it('finds shared objects among many, and inside a Set that the author has frozen', () => {
    const many = Array.from({ length: 40 }, () => ({}));
    const [list, again] = table.rebuild(table.formOf([many, many[35]], source));
    expect((list as unknown[]).indexOf(again)).toBe(35);
    const formWith = (inside: object, outside: object) =>
      table.formOf([outside, Object.freeze(new Set([inside]))], source);
    const item = {};
    expect(formWith(item, item)).not.toBe(formWith({}, {}));
    expect(table.wasRebuildable).toBe(false);
  });

  const loop: unknown[] = [];
  loop.push({ loop });
  const hidden = (object: object) => Object.defineProperty(object, 'a', { value: 1 });

  it.each<[string, object, object]>([
    ['is a getter', { a: 1 }, Object.defineProperty({}, 'a', { get: () => 1, enumerable: true })],
    ['hidden keys', {}, hidden({})],
    ['hidden keys', {}, { [Symbol('a')]: 1 }],
    ['holes', [undefined], new Array(1)],
    ['the key "a"', [], Object.assign([], { a: 1 })],
    ['the key "a"', [1, 2, 3, 4, 5], hidden([1, 2, 3, 4, 5])],
    ['an instance of Error', {}, new Error('a')],
    ['contains itself', [], loop],
  ])('refuses what only looks like a known value: %s', (problem, plain, other) => {
    table.formOf([plain], source);
    expect(() => table.formOf([[other]], source)).toThrow(problem);
    expect(() => table.numberOf([other], source)).toThrow(problem);
  });

  it('tells an object from an equal one once two computations have shown that it lives outside', () => {
    const none = [] as unknown[];
    const old = [1];
    table.numberOf(old, source);
    const step = () => [{ list: none, old, made: [2] }];
    const before = table.formOf(step(), source);
    expect(noteConstants([old], step(), step())).toEqual([none]);
    expect(noteConstants([old], step(), step())).toEqual([]);
    const form = table.formOf(step(), source);
    expect(form).not.toBe(before);
    const [rebuilt] = table.rebuild(form) as ReturnType<typeof step>;
    expect([rebuilt!.list === none, rebuilt!.old === old]).toEqual([true, false]);
  });
});
