import type { Received } from '#faultline';
import { requireShape, shape, type Shape } from '#faultline/internal';

/**
 * Makes a function that checks these fields of an observation. The observation may have other
 * fields, too.
 *
 * The function throws a FaultlineError `FL108` that names the process and the missing or invalid
 * field.
 */
export function fieldChecker(fields: Readonly<Record<string, Shape>>) {
  const checks = Object.entries(fields);
  return (observation: Received<{ readonly type: string }>): void => {
    for (const [name, field] of checks) {
      const value: unknown = Reflect.get(observation, name);
      if (value === undefined && field.isOptional === true) continue;
      if (field.mistakeIn(value, name) === undefined) continue;
      const subject = `${observation.from} observes "${observation.type}"`;
      requireShape(subject, { [name]: value }, shape.record({ [name]: field }));
    }
  };
}

/**
 * Whether two observed values are equal as data, in any order of keys. A key that is `undefined`
 * counts as missing, because a message in JSON loses it.
 */
export function isSameValue(one: unknown, other: unknown): boolean {
  if (one === other) return true;
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) {
    return Object.is(one, other);
  }
  const kind = kindOf(one);
  if (kind !== kindOf(other)) return false;
  if (kind === 'Date') return Number(one) === Number(other);
  if (isCollection(one) && isCollection(other)) {
    const items = [...one];
    const others = [...other];
    return includesAll(items, others) && includesAll(others, items);
  }
  const keys =
    kind === 'Array' ? ['length', ...Object.keys(one)] : Object.keys({ ...one, ...other });
  return keys.every((key) => isSameValue(Reflect.get(one, key), Reflect.get(other, key)));
}

/** Unlike `instanceof`, this also recognizes objects from a test runner's sandbox. */
function kindOf(value: object): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

function isCollection(value: object): value is Iterable<unknown> {
  return ['Map', 'Set'].includes(kindOf(value));
}

function includesAll(items: readonly unknown[], others: readonly unknown[]): boolean {
  return others.every((other) => items.some((item) => isSameValue(item, other)));
}
