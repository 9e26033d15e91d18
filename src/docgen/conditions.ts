import { FaultlineError } from '../base/errors.ts';
import { budgetOf, canFail, type AllowedFaults, type FaultKind } from '../protocol/faults.ts';
import { modelOf, type Model } from '../protocol/model.ts';
import type { Parameter, ParameterValues } from '../protocol/parameters.ts';
import type { Protocol } from '../protocol/protocol.ts';

/** The condition of a guarantee. */
export interface Condition {
  /** The start of a sentence: `As long as no client is paused`. Empty if nothing is required. */
  readonly text: string;
  readonly isMetBy: (model: Model) => boolean;
}

/**
 * The parameters and faults on which a clause of a condition is evaluated. A model has them too,
 * but is much more expensive to make.
 */
interface Setting extends AllowedFaults {
  readonly parameters: ParameterValues;
}

/** A part of a condition: that a fault doesn't occur, or that an option is on or off. */
interface Clause {
  readonly text: string;
  /** Whether the text states what must not be the case. */
  readonly isException: boolean;
  readonly isMetBy: (setting: Setting) => boolean;
}

/**
 * Finds a condition under which a spec expects a property to hold. It excludes every expected
 * violation in the sizes, and in all models that differ from a size in one or two parameters.
 *
 * @param models - One for each size.
 * @returns Undefined if no faults and options explain the violations, as when more processes are
 *   enough.
 */
export function derivedCondition(name: string, models: readonly Model[]): Condition | undefined {
  const failing = failingSettings(name, models);
  const suffices = (clauses: readonly Clause[]) =>
    !failing.some(
      ({ setting, isValid }) => clauses.every(({ isMetBy }) => isMetBy(setting)) && isValid(),
    );
  if (suffices([])) return { text: '', isMetBy: () => true };
  const [shortest] = models
    .filter((model) => Object.hasOwn(model.properties, name) && !expectsViolation(name, model))
    .map((model) => clausesFor(models).filter(({ isMetBy }) => isMetBy(model)))
    .filter(suffices)
    .map((all) =>
      all.reduce((kept, clause) => {
        const fewer = kept.filter((other) => other !== clause);
        return suffices(fewer) ? fewer : kept;
      }, all),
    )
    .sort((first, second) => first.length - second.length);
  if (shortest === undefined) return undefined;
  const isMetBy = (model: Model) => shortest.every((clause) => clause.isMetBy(model));
  return { text: conditionText(shortest), isMetBy };
}

/** Whether the spec expects a property to be violated in a model. */
export function expectsViolation(
  name: string,
  { protocol, parameters }: Pick<Model, 'protocol' | 'parameters'>,
): boolean {
  return protocol.expectationsFor(parameters)[name] === 'violated';
}

/** Joins texts as a sentence does: `a, b and c`. */
export function inWords(texts: readonly string[]): string {
  return new Intl.ListFormat('en-GB').format(texts);
}

function conditionText(clauses: readonly Clause[]): string {
  const required = clauses.filter(({ isException }) => !isException).map(({ text }) => text);
  const excepted = clauses.filter(({ isException }) => isException).map(({ text }) => text);
  if (required.length === 0) return `Unless ${excepted.join(', or ')}`;
  const exceptions = excepted.length === 0 ? '' : `, and unless ${excepted.join(', or ')}`;
  return `As long as ${inWords(required)}${exceptions}`;
}

/**
 * The settings in which the spec expects a violation. Whether a setting makes a valid model with
 * the property is only computed on demand.
 */
function failingSettings(name: string, models: readonly Model[]) {
  const { protocol } = models[0]!;
  const changes = Object.entries(protocol.parameters).flatMap(([key, parameter]) => {
    const inSizes = models.map(({ parameters }) => parameters[key]!);
    return [...new Set([...valuesToTry(parameter), ...inSizes])].map((value) => ({ [key]: value }));
  });
  const pairs = changes.flatMap((first, index) =>
    changes.slice(index).map((second) => ({ ...first, ...second })),
  );
  return models
    .flatMap(({ parameters }) => [{}, ...pairs].map((pair) => ({ ...parameters, ...pair })))
    .flatMap((parameters: ParameterValues) => {
      const setting = unlessRefused(() =>
        expectsViolation(name, { protocol, parameters })
          ? settingFor(protocol, parameters)
          : undefined,
      );
      const isValid = () =>
        unlessRefused(() => Object.hasOwn(modelOf(protocol, { parameters }).properties, name));
      return setting === undefined ? [] : { setting, isValid: () => isValid() === true };
    });
}

function valuesToTry(parameter: Parameter): readonly ParameterValues[string][] {
  switch (parameter.kind) {
    case 'integer':
      return [parameter.min, Math.min(parameter.min + 1, parameter.max), parameter.max];
    case 'boolean':
      return [false, true];
    case 'choice':
      return parameter.choices;
  }
}

function settingFor(protocol: Protocol, parameters: ParameterValues): Setting {
  return {
    parameters,
    network: protocol.networkFor(parameters),
    faults: protocol.faultsFor(parameters),
  };
}

/** The result of a function. Undefined if the protocol rejects the parameters. */
function unlessRefused<Result>(make: () => Result): Result | undefined {
  try {
    return make();
  } catch (error) {
    if (error instanceof FaultlineError) return undefined;
    throw error;
  }
}

/**
 * The clause that rules out each fault, given the processes that can have it. Stronger clauses come
 * first, so that they are dropped first.
 */
const absences = {
  crash: (who) => `no ${who} crashes`,
  partition: () => 'the network is not partitioned',
  drop: () => 'no message is lost',
  duplicate: () => 'no message arrives twice',
  reorder: () => 'no message overtakes another',
  pause: (who) => `no ${who} is paused`,
  drift: () => 'no clock drifts',
  amnesia: (who) => `no ${who} loses its durable data`,
} as const satisfies Record<FaultKind, (who: string) => string>;

/** All clauses, in the order in which they are dropped: a fault explains more than an option. */
function clausesFor(models: readonly Model[]): readonly Clause[] {
  const options = Object.entries(models[0]!.protocol.parameters).flatMap(([key, parameter]) => {
    if (parameter.kind !== 'boolean') return [];
    const [, text = `"${key}" is set`] = /^whether ([^;]+)/.exec(parameter.says ?? '') ?? [];
    return [true, false].map((value) => ({
      text,
      isException: !value,
      isMetBy: ({ parameters }: Setting) => parameters[key] === value,
    }));
  });
  const faults = (Object.keys(absences) as FaultKind[]).map((kind) => {
    const hit = models.flatMap((model) =>
      model.processes.filter((process) => canFail(model, kind, process)),
    );
    const [role = 'process', ...others] = new Set(hit.map((process) => process.role));
    return {
      text: absences[kind](others.length === 0 ? role : 'process'),
      isException: false,
      isMetBy: (setting: Setting) => (budgetOf(setting, kind)?.max ?? 0) === 0,
    };
  });
  return [...options, ...faults];
}
