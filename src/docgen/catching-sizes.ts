import { allFaultKinds } from '../protocol/faults.ts';
import { modelOf, type Model } from '../protocol/model.ts';
import { mostOf } from '../protocol/premises.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { CheckJson } from '../report/formats/check-json.ts';

/**
 * For each mutation that was tried, a size in which the mutation violates its property while the
 * correct protocol satisfies it. `null` if no such size was found.
 */
export type CatchingSizes = Readonly<Record<string, string | null>>;

/**
 * Builds the model of a size with one mutation, and with only the property that the mutation should
 * violate.
 *
 * The mutation's own parameters are ignored, so that the model matches the size that was verified.
 * A mutation of a chart or its durable data also uses the size's network, faults and time. A
 * mutation that changes only the network, faults or time keeps those changes, because they are its
 * bug.
 *
 * @param size - Undefined for the default parameters.
 * @returns Undefined if the size doesn't ask for the property, or lacks a part that the mutation
 *   changes.
 */
export function mutatedSize(
  protocol: Protocol,
  mutation: string,
  size: string | undefined,
): Model | undefined {
  const { parameters: _parameters, ...declared } = protocol.mutations[mutation]!;
  const { network: _network, faults: _faults, time: _time, ...ofRoles } = declared;
  const mutations = { [mutation]: changesRoles(declared) ? ofRoles : declared };
  try {
    const model = modelOf(
      { ...asking(protocol, declared.violates), mutations },
      { size, mutation },
    );
    return Object.hasOwn(model.properties, declared.violates) ? model : undefined;
  } catch {
    // The author's function can reject the chart of this size with any error.
    return undefined;
  }
}

/** The protocol with only one of its properties. */
export function asking(protocol: Protocol, name: string): Protocol {
  const properties = Object.entries(protocol.properties).filter(([property]) => property === name);
  return { ...protocol, properties: Object.fromEntries(properties), expectationsFor: () => ({}) };
}

/**
 * Sorts sizes so that the likeliest to catch a mutation comes first: by how many parameters are
 * below the values that the mutation declares, and then by the number of states.
 */
export function likeliestFirst<Size extends Pick<CheckJson, 'size' | 'distinctStates'>>(
  protocol: Protocol,
  mutation: string,
  sizes: readonly Size[],
): readonly (Size & { readonly shortfall: number })[] {
  const given = protocol.mutations[mutation]!.parameters ?? {};
  const ranked = sizes.map((one) => {
    const lacking = Object.entries(protocol.parameters).filter(([name, parameter]) => {
      const needed = given[name] ?? parameter.default;
      const value = protocol.sizes[one.size ?? '']?.[name] ?? parameter.default;
      return typeof needed === 'string' ? value !== needed : Number(value) < Number(needed);
    });
    return { ...one, shortfall: lacking.length };
  });
  return ranked.sort(
    (one, other) => one.shortfall - other.shortfall || one.distinctStates - other.distinctStates,
  );
}

/** Whether a check has found that a property holds, if only within the bounds of its model. */
export function isVerifiedBy(
  { properties }: { readonly properties: readonly { name: string; verdict: string }[] },
  property: string,
): boolean {
  return properties.some(({ name, verdict }) => name === property && verdict.startsWith('holds'));
}

/**
 * The sizes that catch the mutations of a property, and the mutations that no size catches or that
 * weren't tried.
 */
export function sizesCatching({ mutations }: Protocol, property: string, found: CatchingSizes) {
  const names = Object.keys(mutations).filter((name) => mutations[name]!.violates === property);
  const tried = names.filter((name) => Object.hasOwn(found, name));
  return {
    sizes: [...new Set(tried.flatMap((name) => found[name] ?? []))],
    uncaught: tried.filter((name) => found[name] === null),
    untried: names.filter((name) => !tried.includes(name)),
  };
}

/**
 * The names of the mutations that should violate a property. Mutations that only set parameters are
 * left out, because they add no bug.
 */
export function bugsAgainst({ mutations }: Protocol, property: string): readonly string[] {
  return Object.entries(mutations).flatMap(([name, mutation]) => {
    const isBug = changesRoles(mutation) || changesAssumptions(mutation);
    return mutation.violates === property && isBug ? name : [];
  });
}

/** Whether a model is at least as large as the size that catches a mutation. */
export function includesCatchingSize(model: Model, mutation: string, caughtIn: CatchingSizes) {
  const { protocol } = model;
  const size = caughtIn[mutation];
  if (typeof size !== 'string') return false;
  return includesModel(
    model,
    modelOf(protocol, Object.hasOwn(protocol.sizes, size) ? { size } : {}),
  );
}

/**
 * Whether a model is at least as large as the one that a mutation declares. False if the mutation
 * changes a role and also needs its own network, faults or time.
 */
export function includesDeclaredModel(model: Model, mutation: string): boolean {
  const declared = model.protocol.mutations[mutation]!;
  if (changesRoles(declared) && changesAssumptions(declared)) return false;
  return includesModel(model, modelOf(model.protocol, { parameters: declared.parameters }));
}

/**
 * Whether `model` is at least as large as `other`: no integer parameter or fault budget is lower,
 * and it has every option that `other` turns on.
 */
export function includesModel(model: Model, other: Model): boolean {
  const hasParameters = Object.entries(model.protocol.parameters).every(([name, parameter]) => {
    const value = model.parameters[name];
    const needed = other.parameters[name];
    if (parameter.kind === 'integer') return Number(value) >= Number(needed);
    return value === needed || (needed === parameter.default && needed !== true);
  });
  return hasParameters && allFaultKinds.every((kind) => mostOf(model, kind) >= mostOf(other, kind));
}

function changesRoles({ charts, durable }: Protocol['mutations'][string]): boolean {
  return Object.keys({ ...charts, ...durable }).length > 0;
}

function changesAssumptions({ network, faults, time }: Protocol['mutations'][string]): boolean {
  return (network ?? faults ?? time) !== undefined;
}
