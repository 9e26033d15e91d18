import { fieldCode } from '../../engine/audit/found-values.ts';
import type { Model } from '../../protocol/model.ts';
import { isSameData } from '../../protocol/plain-data.ts';
import { isRecord } from '../../protocol/records.ts';
import type { MutantResult } from './mutate.ts';
import type { Milestone } from './milestones.ts';

/**
 * Writes a mutant as TypeScript for the `mutations` of its protocol. It needs no imports.
 *
 * A mutation has to name the property that it violates. For a mutant that isn't caught, the entry
 * names the first property and says so in a comment.
 */
export function mutationEntry(mutant: MutantResult): string {
  const { role, says, outcome, model, chart, durable } = mutant;
  const caught = outcome.kind === 'caught' ? outcome : undefined;
  const fields = {
    says: `${role}: ${says}`,
    violates: caught?.property ?? Object.keys(model.properties)[0],
    steps: caught?.trace?.steps.length,
    ...choicesOf(model),
    charts: chart && { [role]: chart },
    durable: durable && { [role]: durable },
  };
  const lines = Object.entries(fields).flatMap(([key, value]) => {
    if (value === undefined) return [];
    const isOpen = key === 'violates' && caught === undefined;
    return `  ${key}: ${codeOf(value)},${isOpen ? ' // Not yet: name the property that should catch it.' : ''}`;
  });
  return [`${codeOf(mutationName(mutant))}: {`, ...lines, '},'].join('\n');
}

/** A mutant's name as a key for `mutations`: only letters, digits, `_` and `-`. */
export function mutationName({ name }: Pick<MutantResult, 'name'>): string {
  return name.replaceAll('*', 'any').replaceAll(/[^\w-]+/g, '-');
}

/**
 * Writes a property that fails if a process's chart state or context value (a `Milestone`) can't be
 * reached, as TypeScript for the `properties` of a protocol.
 */
export function milestoneProperty(milestone: Milestone): string {
  const process = `view.process(${codeOf(milestone.process)})`;
  const about =
    milestone.kind === 'state' ? milestone.path.join(' ') : `${milestone.key} ${milestone.value}`;
  const words = `${milestone.process} reaches ${about}`.match(/[a-z\d]+/gi)!;
  const name = words.map((word, at) => (at === 0 ? word : word[0]!.toUpperCase() + word.slice(1)));
  const says = codeOf(`${milestone.process} reaches ${milestoneText(milestone)}`);
  if (milestone.kind === 'state') {
    const state = milestone.path
      .slice(0, -1)
      .reduceRight<unknown>((inside, key) => ({ [key]: inside }), milestone.path.at(-1));
    return `${name.join('')}: reachable(${says}, (view) => ${process}.matches(${codeOf(state)})),`;
  }
  const { kind, key, value } = milestone;
  const read = fieldCode(`${process}.context`, key) + (kind === 'value' ? '' : `?.${kind}`);
  return `${name.join('')}: reachable(${says}, (view) => ${read} === ${codeOf(value)}),`;
}

/**
 * Describes a chart state or context value without naming its process: `working.done`, `count = 3`,
 * `log.length = 2`.
 */
export function milestoneText(milestone: Milestone): string {
  if (milestone.kind === 'state') return milestone.path.join('.');
  const { kind, key, value } = milestone;
  return `${key}${kind === 'value' ? '' : `.${kind}`} = ${JSON.stringify(value)}`;
}

/**
 * The parameters, network, faults and time of a model, each only if it differs from the protocol's
 * defaults.
 */
function choicesOf({ protocol, parameters, network, faults, time }: Model) {
  const changed = Object.entries(parameters).filter(
    ([name, value]) => value !== protocol.parameters[name]!.default,
  );
  const unless = (declared: object, own: object) => (isSameData(declared, own) ? undefined : own);
  return {
    parameters: changed.length === 0 ? undefined : Object.fromEntries(changed),
    network: unless(protocol.networkFor(parameters), network),
    faults: unless(protocol.faultsFor(parameters), faults),
    time: unless(protocol.timeFor(parameters), time),
  };
}

/** A value as code on one line. The only functions in a mutant are constant guards. */
function codeOf(value: unknown): string {
  if (typeof value === 'function') return `() => ${String((value as () => boolean)())}`;
  if (typeof value === 'string') {
    return `'${JSON.stringify(value).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
  }
  if (Array.isArray(value)) return `[${value.map(codeOf).join(', ')}]`;
  if (!isRecord(value)) return String(value);
  const fields = Object.entries(value).map(([key, inside]) => {
    const isPlain = /^(?:[A-Za-z_$][\w$]*|0|[1-9]\d{0,14})$/.test(key);
    return `${isPlain ? key : codeOf(key)}: ${codeOf(inside)}`;
  });
  return fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`;
}
