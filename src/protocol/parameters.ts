import { FaultlineError } from '../base/errors.ts';
import type { Fixed } from './records.ts';

/** A whole number in a range. */
export interface IntegerParameter {
  /** A whole number. */
  readonly kind: 'integer';
  /** The smallest value. */
  readonly min: number;
  /** The largest value. */
  readonly max: number;
  /** The value if none is chosen. */
  readonly default: number;
  /** A description for `--help`. */
  readonly says?: string;
  /**
   * The title of the option that the parameter belongs to, such as `Pre-votes`. Leave it out for
   * the protocol's core.
   */
  readonly group?: string;
}

/** A boolean option. */
export interface BooleanParameter {
  /** True or false. */
  readonly kind: 'boolean';
  /** The value if none is chosen. False unless you give it. */
  readonly default: boolean;
  /** A description for `--help`. */
  readonly says?: string;
  /**
   * The title of the option that the parameter belongs to, such as `Pre-votes`. Leave it out for
   * the protocol's core.
   */
  readonly group?: string;
}

/** One of several strings. */
export interface ChoiceParameter<Choice extends string = string> {
  /** One of several strings. */
  readonly kind: 'choice';
  /** The possible values. */
  readonly choices: readonly Choice[];
  /** The value if none is chosen. */
  readonly default: Choice;
  /**
   * The value for traces and links that were stored before the protocol had this parameter. Set it
   * when a new parameter changes the default behavior, so that old traces still open.
   */
  readonly legacy?: Choice;
  /** Hides the parameter from the help, the pages and the lab. @internal */
  readonly onlyFor?: 'old traces';
  /** A description for `--help`. */
  readonly says?: string;
  /**
   * The title of the option that the parameter belongs to, such as `Pre-votes`. Leave it out for
   * the protocol's core.
   */
  readonly group?: string;
}

/** A parameter of a protocol, with its default and its possible values. */
export type Parameter = IntegerParameter | BooleanParameter | ChoiceParameter;

/** The parameters of a protocol by name. */
export type ParameterRecord = Readonly<Record<string, Parameter>>;

/** The type of a parameter's value. */
export type ValueOf<P extends Parameter> = P extends IntegerParameter
  ? number
  : P extends BooleanParameter
    ? boolean
    : P extends ChoiceParameter<infer Choice>
      ? Choice
      : never;

/** The values of a record of parameters. */
export type ValuesOf<Ps extends ParameterRecord> = { readonly [K in keyof Ps]: ValueOf<Ps[K]> };

/** Parameter values whose names the types don't know. */
export type ParameterValues = Readonly<Record<string, number | boolean | string>>;

/**
 * Declares a whole-number parameter.
 *
 * @param range - `min` and `max` (inclusive), `default`, which is `min` unless it is given, and
 *   optionally `says`, a line for `--help`, and `group`.
 * @throws FaultlineError `FL102` if the default isn't a whole number in the range.
 */
export function integer(
  range: Omit<IntegerParameter, 'kind' | 'default'> & {
    /** The value if none is chosen. By default, `min`. */
    readonly default?: number;
  },
): IntegerParameter {
  const parameter: IntegerParameter = { kind: 'integer', default: range.min, ...range };
  checkedValue('The default', parameter, parameter.default);
  return parameter;
}

/**
 * Declares a boolean parameter, false by default.
 *
 * @throws FaultlineError `FL102` for anything but options: JavaScript accepts `boolean(true)`, too.
 */
export function boolean(options: Partial<Omit<BooleanParameter, 'kind'>> = {}): BooleanParameter {
  const given: unknown = options;
  if (given === true || given === false) {
    throw new FaultlineError(
      'FL102',
      `boolean() takes an object of options, but got ${String(given)}.`,
      `write boolean({ default: ${String(given)} }).`,
    );
  }
  const parameter: BooleanParameter = { kind: 'boolean', default: false, ...options };
  checkedValue('The default', parameter, parameter.default);
  return parameter;
}

/**
 * Declares a parameter that takes one of several strings.
 *
 * @param choices - The strings. The first one is the default unless `default` is given.
 * @throws FaultlineError `FL102` if the default isn't one of them.
 */
export function choice<const Choice extends string>(
  choices: readonly [Choice, ...Choice[]],
  options: {
    /** The value if none is chosen. By default, the first choice. */
    readonly default?: Fixed<Choice>;
    /** The value for traces and links that were stored before the protocol had this parameter. */
    readonly legacy?: Fixed<Choice>;
    /** @internal */
    readonly onlyFor?: 'old traces';
    /** A description for `--help`. */
    readonly says?: string;
    /**
     * The title of the option that the parameter belongs to. Leave it out for the protocol's core.
     */
    readonly group?: string;
  } = {},
): ChoiceParameter<Choice> {
  const parameter = { kind: 'choice', choices, default: choices[0], ...options } as const;
  checkedValue('The default', parameter, parameter.default);
  return parameter;
}

/** The parameters that users are shown, with their names. */
export function shownParameters(parameters: ParameterRecord): readonly [string, Parameter][] {
  return Object.entries(parameters).filter(([, one]) => !('onlyFor' in one));
}

/** Describes the possible values of a parameter, for example `a whole number from 1 to 9`. */
export function rangeOf(parameter: Parameter): string {
  switch (parameter.kind) {
    case 'integer':
      return `a whole number from ${parameter.min} to ${parameter.max}`;
    case 'boolean':
      return 'true or false';
    case 'choice':
      return `one of ${parameter.choices.join(', ')}`;
  }
}

/**
 * The values to assume for parameters that a stored trace or link lacks. See
 * `ChoiceParameter.legacy`.
 */
export function legacyValues(declared: ParameterRecord): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(declared).flatMap(([name, parameter]) =>
      parameter.kind === 'choice' && parameter.legacy !== undefined
        ? [[name, parameter.legacy] as const]
        : [],
    ),
  );
}

/**
 * Adds the defaults to the given values and checks each value's range.
 *
 * @param owner - Where the values come from, for errors: `of size "tiny"`.
 * @throws FaultlineError `FL102` for an undeclared name or a value out of range.
 */
export function resolveParameters(
  declared: ParameterRecord,
  given: Readonly<Record<string, unknown>>,
  owner?: string,
): ParameterValues {
  const values: Record<string, number | boolean | string> = {};
  for (const [name, parameter] of Object.entries(declared)) values[name] = parameter.default;
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined) continue;
    const parameter = Object.hasOwn(declared, name) ? declared[name] : undefined;
    if (parameter === undefined) {
      const names = Object.keys(declared);
      throw new FaultlineError(
        'FL102',
        `There is no parameter "${name}".`,
        names.length === 0 ? 'leave it out: this protocol has none.' : `use ${names.join(', ')}.`,
      );
    }
    const place = `The parameter "${name}"${owner === undefined ? '' : ` ${owner}`}`;
    values[name] = checkedValue(place, parameter, value);
  }
  return values;
}

function checkedValue(place: string, parameter: Parameter, value: unknown) {
  if (parameter.kind === 'integer') {
    const isWhole = typeof value === 'number' && Number.isInteger(value);
    if (isWhole && value >= parameter.min && value <= parameter.max) return value;
  } else if (parameter.kind === 'boolean') {
    if (typeof value === 'boolean') return value;
  } else if (typeof value === 'string' && parameter.choices.includes(value)) {
    return value;
  }
  const shown = typeof value === 'string' ? JSON.stringify(value) : String(value);
  throw new FaultlineError(
    'FL102',
    `${place} is ${shown}, which is not ${rangeOf(parameter)}.`,
    `give ${rangeOf(parameter)}.`,
  );
}
