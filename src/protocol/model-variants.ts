/** Lists the models and charts that a protocol has with other parameter values. */
import type { AnyStateMachine } from 'xstate';
import { memoize } from '../base/maps.ts';
import { resolveParameters, type ParameterValues } from './parameters.ts';
import type { Protocol } from './protocol.ts';
import type { RoleRecord } from './role.ts';
import { type Model, type ModelChoices, modelOf } from './model.ts';

/**
 * The charts that a role can run, with any size, parameter value or mutation.
 *
 * @param role - By default, those of all roles.
 */
export function* chartsEver(protocol: Protocol, role?: string): Generator<AnyStateMachine> {
  const mutations = Object.values(protocol.mutations);
  for (const given of parametersEver(protocol)) {
    for (const [name, { chart }] of Object.entries(rolesIfAny(protocol, given))) {
      if (role !== undefined && role !== name) continue;
      yield chart;
      for (const { charts } of mutations) if (charts?.[name]) yield memoized(charts[name])(chart);
    }
  }
}

/**
 * The models of a protocol with any size or parameter value. Leaves out the combinations that the
 * protocol rejects.
 */
export function* modelsEver(protocol: Protocol): Generator<Model> {
  for (const parameters of parametersEver(protocol)) {
    const model = modelIfAny(protocol, { parameters });
    if (model !== undefined) yield model;
  }
}

/** The default parameters, those of each size and mutation, and further values to try. */
function parametersEver(protocol: Protocol): readonly ParameterValues[] {
  const ofMutations = Object.values(protocol.mutations).map((one) => one.parameters ?? {});
  const named = [...Object.values(protocol.sizes), ...ofMutations] as readonly ParameterValues[];
  return [{}, ...named, ...variationsOf(protocol)];
}

/** The model for some choices. Undefined if the protocol rejects them. */
function modelIfAny(protocol: Protocol, choices: ModelChoices): Model | undefined {
  try {
    return modelOf(protocol, choices);
  } catch {
    // The author's function `roles` can reject parameters with any error.
    return undefined;
  }
}

/**
 * Caches the mutated copies of charts. Most sizes share a chart, and each replay of a trace asks
 * for its copies again.
 */
const memoized = memoize((change: (chart: AnyStateMachine) => AnyStateMachine) => memoize(change));

/** The roles for some parameter values. None if the protocol rejects their combination. */
function rolesIfAny(protocol: Protocol, given: object): RoleRecord {
  try {
    return protocol.rolesFor(resolveParameters(protocol.parameters, given as ParameterValues));
  } catch {
    return {};
  }
}

/**
 * The maximum number of values to try for an integer parameter besides its maximum, and the maximum
 * number of combinations of all parameters.
 */
const valuesMax = 16;
const combinationsMax = 128;

/**
 * Parameter values to try: all combinations if there are few, and otherwise each value of one
 * parameter at a time.
 */
function variationsOf({ parameters }: Protocol): readonly ParameterValues[] {
  const each = Object.entries(parameters).map(([name, parameter]) =>
    valuesOf(parameter).map((value): ParameterValues => ({ [name]: value })),
  );
  if (each.reduce((count, { length }) => count * length, 1) > combinationsMax) return each.flat();
  return each.reduce(
    (all, next) => all.flatMap((some) => next.map((one) => ({ ...some, ...one }))),
    [{}],
  );
}

function valuesOf(parameter: Protocol['parameters'][string]): readonly ParameterValues[string][] {
  if (parameter.kind === 'boolean') return [true, false];
  if (parameter.kind !== 'integer') return parameter.choices;
  const { min, max } = parameter;
  return [...Array.from({ length: Math.min(max - min, valuesMax) }, (_, at) => min + at), max];
}

/**
 * The models that differ from this one in one parameter: first another value of a switch or choice,
 * then a count of 0 or 1 raised by one. Leaves out the combinations that the protocol rejects.
 */
export function* neighborsOf(model: Model): Generator<Model, void> {
  const { protocol, mutation } = model;
  for (const parameters of nearbyParameters(model)) {
    const neighbor = modelIfAny(protocol, { parameters, mutation });
    if (neighbor === undefined) continue;
    yield neighbor;
  }
}

function nearbyParameters({ protocol, parameters }: Model): readonly ParameterValues[] {
  return Object.entries(protocol.parameters)
    .sort(([, one], [, other]) => Number(one.kind === 'integer') - Number(other.kind === 'integer'))
    .flatMap(([name, parameter]) => {
      const own = parameters[name]!;
      const isNeighbor = (value: unknown) =>
        typeof own === 'number' ? own <= 1 && value === own + 1 : value !== own;
      return valuesOf(parameter)
        .filter(isNeighbor)
        .map((value) => ({ ...parameters, [name]: value }));
    });
}
