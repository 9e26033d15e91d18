import { FaultlineError } from '../base/errors.ts';
import { nearest } from './nearest.ts';
import { isRecord } from './records.ts';

/**
 * A runtime validator for a setting, a look or a request to a ready-made server. It is needed
 * because specs are loaded without type checks.
 */
export interface Shape {
  /** What to write, in words that follow "write": `a whole number from 1`. */
  readonly says: string;
  /** Whether a record may leave the field out. */
  readonly isOptional?: boolean;
  /** The first mistake in a value. `path` leads to the value, as in `compare[0].key`. */
  readonly mistakeIn: (value: unknown, path: string) => Mistake | undefined;
}

/** What is wrong with a value, in words that follow "with", and what to write instead. */
interface Mistake {
  readonly problem: string;
  readonly fix: string;
}

/**
 * Checks a value against a shape.
 *
 * @param subject - The start of the error's sentence: `etcd() is called`.
 * @throws FaultlineError `FL108` that names the unknown, missing or invalid field.
 */
export function requireShape(subject: string, value: unknown, expected: Shape): void {
  const mistake = expected.mistakeIn(value, '');
  if (mistake === undefined) return;
  throw new FaultlineError('FL108', `${subject} with ${mistake.problem}.`, mistake.fix);
}

/**
 * Builds shapes.
 *
 * @example
 * shape.record({ key: shape.list(shape.text), px: shape.optional(shape.whole(1)) });
 */
export const shape = {
  any: where('any value', () => true),
  text: where('a string', (value) => typeof value === 'string'),
  flag: where('true or false', (value) => typeof value === 'boolean'),
  whole: (min: number, max = Infinity) =>
    where(
      `a whole number from ${min}${max === Infinity ? '' : ` to ${max}`}`,
      (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
    ),
  oneOf: (...values: readonly (string | boolean | null)[]) =>
    where(values.map(literalText).join(' or '), (value) => values.some((one) => one === value)),
  optional: (inner: Shape): Shape => ({ ...inner, isOptional: true }),
  where,
  either,
  list,
  record,
  dictionary,
  tagged,
  refined,
};

/** The values that pass a test. */
function where(says: string, fits: (value: unknown) => boolean): Shape {
  return {
    says,
    mistakeIn: (value, path) => (fits(value) ? undefined : invalid(value, path, says)),
  };
}

/**
 * Accepts a value that has any of these shapes. If none fits, a mistake inside a record or a list
 * is reported in preference to a mismatch of the whole value.
 */
function either(...shapes: readonly Shape[]): Shape {
  const says = shapes.map((one) => one.says).join(', or ');
  const mistakeIn: Shape['mistakeIn'] = (value, path) => {
    const mistakes = shapes.map((one) => one.mistakeIn(value, path));
    if (mistakes.includes(undefined)) return undefined;
    const whole = invalid(value, path, says);
    return mistakes.find((one) => one?.problem !== whole.problem) ?? whole;
  };
  return { says, mistakeIn };
}

/** A list of items of one shape. */
function list(item: Shape): Shape {
  const says = `a list in which each item is ${item.says}`;
  const mistakeIn: Shape['mistakeIn'] = (value, path) =>
    Array.isArray(value)
      ? firstMistake(Array.from(value, (one, at) => item.mistakeIn(one, `${path}[${at}]`)))
      : invalid(value, path, says);
  return { says, mistakeIn };
}

/**
 * A record with these fields and no others. A field that is `undefined` counts as left out.
 *
 * @param hints - The fixes for well-known fields of the real server that the record lacks. Each
 *   gets the field's value.
 */
function record(
  fields: Readonly<Record<string, Shape>>,
  hints: Readonly<Record<string, (value: unknown) => string>> = {},
): Shape {
  const names = Object.keys(fields);
  const says = `a record with ${names.join(', ') || 'no fields'}`;
  const mistakeIn: Shape['mistakeIn'] = (value, path) => {
    if (!isRecord(value)) return invalid(value, path, says);
    const stranger = Object.keys(value).find(
      (name) => value[name] !== undefined && !names.includes(name),
    );
    if (stranger !== undefined) {
      const hint = Object.hasOwn(hints, stranger) ? hints[stranger] : undefined;
      return {
        problem: `"${pathTo(path, stranger)}", which is not supported`,
        fix: hint?.(value[stranger]) ?? fixForUnknownField(stranger, value, fields),
      };
    }
    return firstMistake(
      Object.entries(fields).map(([name, field]) =>
        value[name] === undefined && field.isOptional === true
          ? undefined
          : field.mistakeIn(value[name], pathTo(path, name)),
      ),
    );
  };
  return { says, mistakeIn };
}

/**
 * Suggests a similar name only if renaming works: the record lacks that field, and the value is of
 * its kind.
 */
function fixForUnknownField(
  stranger: string,
  value: Readonly<Record<string, unknown>>,
  fields: Readonly<Record<string, Shape>>,
): string {
  const names = Object.keys(fields);
  const given = value[stranger];
  const fitting = names.filter(
    (name) =>
      value[name] === undefined &&
      fields[name]!.mistakeIn(given, name)?.problem !== invalid(given, name, '').problem,
  );
  const match = nearest(stranger, fitting);
  if (match !== undefined) return `did you mean "${match}"?`;
  return `leave it out${names.length === 0 ? '' : `: the supported names are ${names.join(', ')}`}.`;
}

/** A record with any keys, whose values have one shape. */
function dictionary(entry: Shape): Shape {
  const says = `a record in which each value is ${entry.says}`;
  const mistakeIn: Shape['mistakeIn'] = (value, path) =>
    isRecord(value)
      ? firstMistake(
          Object.entries(value).map(([name, one]) => entry.mistakeIn(one, pathTo(path, name))),
        )
      : invalid(value, path, says);
  return { says, mistakeIn };
}

/** One of several records, told apart by the field `tag`. Their shapes don't list that field. */
function tagged(tag: string, variants: Readonly<Record<string, Shape>>): Shape {
  const names = Object.keys(variants);
  const says = `a record whose "${tag}" is one of ${names.join(', ')}`;
  const mistakeIn: Shape['mistakeIn'] = (value, path) => {
    if (!isRecord(value)) return invalid(value, path, says);
    const { [tag]: name, ...fields } = value;
    if (typeof name !== 'string') return invalid(name, pathTo(path, tag), names.join(' or '));
    if (names.includes(name)) return variants[name]!.mistakeIn(fields, path);
    const fitting = names.filter((one) => variants[one]!.mistakeIn(fields, path) === undefined);
    const match = nearest(name, fitting);
    return {
      problem: `the ${pathTo(path, tag)} "${name}", which is not supported`,
      fix: match === undefined ? `use one of ${names.join(', ')}.` : `did you mean "${match}"?`,
    };
  };
  return { says, mistakeIn };
}

/**
 * A shape with a rule that involves several fields. The rule only sees values that have the shape.
 */
function refined(inner: Shape, rule: (value: never, path: string) => Mistake | undefined): Shape {
  return {
    ...inner,
    mistakeIn: (value, path) => inner.mistakeIn(value, path) ?? rule(value as never, path),
  };
}

function invalid(value: unknown, path: string, says: string): Mistake {
  if (path === '') return { problem: literalText(value), fix: `write ${says}.` };
  if (value === undefined) return { problem: `no "${path}"`, fix: `set "${path}" to ${says}.` };
  return { problem: `${literalText(value)} as "${path}"`, fix: `write ${says}.` };
}

function firstMistake(mistakes: readonly (Mistake | undefined)[]): Mistake | undefined {
  return mistakes.find((one) => one !== undefined);
}

function pathTo(path: string, name: string): string {
  return path === '' ? name : `${path}.${name}`;
}

/** A value as an error quotes it. @internal */
export function literalText(value: unknown): string {
  if (typeof value === 'function') return 'a function';
  // JSON has no NaN, and no undefined.
  if (typeof value !== 'string' && Object(value) !== value) return String(value);
  try {
    const text = JSON.stringify(value);
    if (typeof value === 'string' || text.length <= literalLengthMax) return text;
  } catch {
    // `JSON.stringify` throws for a value that contains itself or a BigInt.
  }
  return Array.isArray(value) ? 'a list' : 'a record';
}

/**
 * The maximum length of a value that an error quotes. For a longer value, the error only names its
 * kind.
 */
const literalLengthMax = 200;
