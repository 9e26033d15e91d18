import { modelForRuns } from './model.ts';
import type { Protocol } from './protocol.ts';

/**
 * The names of the parameters, mutations, sizes and properties of the basic protocol, without its
 * optional extensions (such as pre-votes in Raft).
 */
export type Core = Readonly<
  Record<'parameters' | 'mutations' | 'sizes' | 'properties', readonly string[]>
>;

/**
 * Finds the core of a protocol, which is the part without its optional extensions: the parameters
 * and mutations without a `group`, the sizes that use no extension, and the properties that apply
 * to one of these sizes. Without such a size, the default parameters decide. A `reachable` goal
 * that only an extension can reach is not in the core, even if the core checks that it is
 * unreachable.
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
 * The titles of a protocol's optional extensions, in the order in which its parameters and then its
 * mutations name them as `group`.
 */
export function groupsOf({ parameters, mutations }: Protocol): readonly string[] {
  const parts = [...Object.values(parameters), ...Object.values(mutations)];
  return [...new Set(parts.flatMap(({ group }) => group ?? []))];
}

/**
 * The parameters of optional extensions (those with a `group`) that these values change from their
 * defaults.
 */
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
