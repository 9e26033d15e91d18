import { modelForRuns } from './model.ts';
import type { Protocol } from './protocol.ts';

/**
 * The names of the parts of a protocol that belong to its core. All other parts belong to its
 * options.
 */
export type Core = Readonly<
  Record<'parameters' | 'mutations' | 'sizes' | 'properties', readonly string[]>
>;

/**
 * Finds the core of a protocol: the parameters and mutations without a `group`, the sizes that use
 * no option, and the properties that one of these sizes asks. Without such a size, the default
 * parameters decide. A situation that only an option can reach belongs to the options, even if the
 * core asks it and expects it to be unreachable.
 */
export function coreOf(protocol: Protocol): Core {
  const parameters = namesIn(protocol.parameters, ({ group }) => group === undefined);
  const mutations = namesIn(protocol.mutations, ({ group }) => group === undefined);
  const sizes = namesIn(protocol.sizes, (values) => optionsIn(protocol, values).length === 0);
  const all = Object.keys(protocol.properties);
  if (groupsOf(protocol).length === 0) return { parameters, mutations, sizes, properties: all };
  const asked = (sizes.length === 0 ? [undefined] : sizes).flatMap((size) => {
    const model = modelForRuns(protocol, { size });
    const expected = protocol.expectationsFor(model.parameters);
    return Object.entries(model.properties)
      .filter(([name, { kind }]) => kind !== 'reachable' || expected[name] !== 'violated')
      .map(([name]) => name);
  });
  return { parameters, mutations, sizes, properties: all.filter((name) => asked.includes(name)) };
}

/**
 * The titles of a protocol's options, in the order in which its parameters and then its mutations
 * name them.
 */
export function groupsOf({ parameters, mutations }: Protocol): readonly string[] {
  const parts = [...Object.values(parameters), ...Object.values(mutations)];
  return [...new Set(parts.flatMap(({ group }) => group ?? []))];
}

/** The parameters of options that these values change from their defaults. */
export function optionsIn(
  { parameters }: Protocol,
  values: Readonly<Record<string, unknown>>,
): readonly string[] {
  return namesIn(
    parameters,
    (parameter, name) =>
      parameter.group !== undefined && (values[name] ?? parameter.default) !== parameter.default,
  );
}

function namesIn<Value>(
  record: Readonly<Record<string, Value>>,
  isWanted: (value: Value, name: string) => boolean,
): readonly string[] {
  return Object.entries(record).flatMap(([name, value]) => (isWanted(value, name) ? name : []));
}
