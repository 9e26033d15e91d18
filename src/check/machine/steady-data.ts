import { isObject } from '../../protocol/records.ts';
import { collectionWith, withParts } from '../../protocol/values/copies.ts';
import { isCollection, membersOf } from '../../protocol/values/object-kinds.ts';

/**
 * Replaces the values that a machine generates anew each time, such as ids from a counter in its
 * module, by constants. It finds them by comparing two results of the same step.
 *
 * @param other - The result of the same step, computed a second time.
 * @param name - What replaces a string that differs in more than its digits.
 */
export function steadyValue(one: unknown, other: unknown, name = 'value'): unknown {
  if (Object.is(one, other)) return one;
  if (typeof one === 'number' && typeof other === 'number') return 1;
  if (typeof one === 'string' && typeof other === 'string') {
    const [text, same] = [one, other].map((value) => value.replaceAll(/\d+/g, '1'));
    return text === same ? text : name;
  }
  if (!isObject(one) || !isObject(other)) return one;
  if (isCollection(one)) {
    const parts = membersOf(one);
    const others = membersOf(other);
    const result = parts.map((part, index) => steadyValue(part, others[index], 'id'));
    if (result.every((part, index) => Object.is(part, parts[index]))) return one;
    return collectionWith(one, () => result.shift());
  }
  const record = withSteadyKeys(one, other);
  const again = withSteadyKeys(other, one);
  return withParts(record, (part, key) => steadyValue(part, again[key], key));
}

type Fields = Readonly<Record<string, unknown>>;

/**
 * A copy of the object `one` in which each key that differs from those of `other`, such as a
 * generated id, is replaced by a constant.
 */
function withSteadyKeys(one: Fields, other: Fields): Fields {
  const newIn = (record: Fields, known: Fields) =>
    Object.keys(record).filter((key) => !Object.hasOwn(known, key));
  const own = newIn(one, other);
  const others = newIn(other, one);
  const isPlain = Object.getPrototypeOf(one) === Object.prototype;
  if (!isPlain || own.length === 0 || own.length !== others.length) return one;
  const keys = new Map(
    own.map((key, index) => [key, steadyValue(key, others[index], 'id') as string]),
  );
  const entries = Object.entries(one).map(([key, part]) => [keys.get(key) ?? key, part] as const);
  return Object.freeze(Object.fromEntries(entries));
}
