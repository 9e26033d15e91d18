import { FaultlineError } from '../errors.ts';
import { allFaultKinds, canFail, type FaultKind } from '../protocol/faults.ts';
import { modelOf, type Model } from '../protocol/model.ts';
import type { ParameterValues } from '../protocol/parameters.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { codes, joined, plain, type Part } from './markdown.ts';
import type { Study } from './study.ts';

/** What is known about a property in a size. A violation that the spec expects counts, even if no check has found it. */
type Standing = 'holds' | 'bounded' | 'broken' | 'open';

interface SizeStanding {
  readonly model: Model;
  readonly standing: Standing;
}

const titles = {
  holds: 'These hold in every check for this page that could decide them:',
  bounded: 'These hold within the bounds of the model. Nothing is promised beyond them:',
  broken: 'It does not promise:',
  open: 'It does not promise what the checks for this page could not decide:',
} as const satisfies Record<Standing, string>;

/**
 * Lists what a protocol promises, and what it doesn't. Only the verdict `holds` makes a promise, and a violation that a check
 * finds or the spec expects takes it back, even in a size that this page doesn't cover.
 */
export function promisesSection(protocol: Protocol, study: Study): Part {
  const names = Object.keys(protocol.sizes);
  const models = (names.length === 0 ? [undefined] : names).map((size) =>
    modelOf(protocol, { size }),
  );
  const lists = new Map<string, readonly string[]>(
    [titles.holds, titles.bounded, titles.broken].map((title) => [title, []]),
  );
  const open: string[] = [];
  for (const [name, { kind, says }] of Object.entries(protocol.properties)) {
    const sizes = models
      .filter(({ properties }) => Object.hasOwn(properties, name))
      .map((model) => ({ model, standing: standingOf(name, model, study) }));
    if (showsWitness(kind) || sizes.length === 0) continue;
    const title = titleOf(name, sizes, models);
    if (title === titles.open) open.push(says);
    else lists.set(title, [...(lists.get(title) ?? []), says]);
  }
  const parts = [...lists, [titles.open, open] as const]
    .filter(([, list]) => list.length > 0)
    .map(([title, list]) => joined(title, list.map((says) => `- ${plain(says)}`).join('\n')));
  const checked = codes(study.sizes.map(({ size }) => size ?? 'defaults'));
  const scope =
    study.leftOut.sizes.length === 0
      ? undefined
      : `Of its sizes, this page covers only ${checked}.`;
  return parts.length === 0 ? undefined : joined('## What it promises', scope, ...parts);
}

function standingOf(name: string, model: Model, { sizes }: Study): Standing {
  const check = sizes.find(({ size }) => size === (model.size ?? null));
  const verdict = check?.properties.find((one) => one.name === name)?.verdict;
  if (verdict === 'violated' || isExpectedToFail(name, model)) return 'broken';
  if (verdict === 'holds') return 'holds';
  return verdict === 'holds in bounds' ? 'bounded' : 'open';
}

function isExpectedToFail(name: string, { protocol, parameters }: Model): boolean {
  return protocol.expectationsFor(parameters)[name] === 'violated';
}

/** The sentence above the list in which a property belongs. */
function titleOf(name: string, sizes: readonly SizeStanding[], models: readonly Model[]): string {
  const has = (wanted: Standing) => sizes.some(({ standing }) => standing === wanted);
  const best = (['holds', 'bounded'] as const).find(has) ?? 'open';
  const broken = has('broken')
    ? sizes.flatMap(({ model, standing }) => (standing === 'broken' ? model : []))
    : failingMixtures(name, models);
  if (broken.length === 0) return titles[best];
  const causes = broken.map((model) =>
    [faultCause(name, model), optionCause(name, model)].filter(Boolean).join(', '),
  );
  if (causes.includes('')) return titles.broken;
  const cause = [...new Set(causes)]
    .filter((one) => !causes.some((other) => other !== one && one.includes(other)))
    .map((one) => one.replace(', if ', ' and '))
    .join(', or ');
  const rest = best === 'open' ? '' : ' these, although other checks found no violation';
  return `${cause.charAt(0).toUpperCase()}${cause.slice(1)}, it does not promise${rest}:`;
}

/** The sizes with one parameter of another size, where the spec expects a violation. */
function failingMixtures(name: string, models: readonly Model[]): readonly Model[] {
  const values = new Map(
    models
      .flatMap(({ parameters }) => Object.entries(parameters))
      .map(([key, value]) => [`${key}=${String(value)}`, { [key]: value }]),
  );
  return models.flatMap((model) =>
    [...values.values()]
      .filter((value) =>
        isExpectedToFail(name, { ...model, parameters: { ...model.parameters, ...value } }),
      )
      .flatMap((value) => changed(name, model, value)),
  );
}

/** Each fault as a clause about a role. */
const faultClauses = {
  drop: () => 'a message is lost',
  duplicate: () => 'a message arrives twice',
  reorder: () => 'a message overtakes another',
  crash: (one) => `${one} crashes`,
  amnesia: (one) => `${one} loses its durable data`,
  pause: (one) => `${one} is paused`,
  partition: () => 'the network is partitioned',
  drift: () => 'a clock drifts',
} as const satisfies Record<FaultKind, (one: string) => string>;

/** The faults without which the spec expects no violation: `if a client is paused`. */
function faultCause(name: string, model: Model): Part {
  if (!isExpectedToFail(name, model)) return undefined;
  const spared = Object.entries(model.protocol.parameters)
    .flatMap(([key, one]) =>
      one.kind === 'integer' ? changed(name, model, { [key]: one.min }) : [],
    )
    .filter((other) => !isExpectedToFail(name, other));
  const kinds = allFaultKinds.filter(
    (kind) =>
      rolesHitBy(kind, model).length > 0 &&
      spared.some((other) => rolesHitBy(kind, other).length === 0),
  );
  const clauses = kinds
    // Data is only lost in a crash.
    .filter((kind) => kind !== 'crash' || !kinds.includes('amnesia'))
    .map((kind) => {
      const [role = '', ...more] = rolesHitBy(kind, model);
      const article = /^[aeio]/.test(role) ? 'an' : 'a';
      return faultClauses[kind](more.length > 0 ? 'a process' : `${article} ${plain(role)}`);
    });
  return clauses.length === 0 ? undefined : `if ${clauses.join(' and ')}`;
}

function rolesHitBy(kind: FaultKind, model: Model): readonly string[] {
  const hit = model.processes.filter((process) => canFail(model, kind, process));
  return [...new Set(hit.map(({ role }) => role))];
}

/** An option whose opposite the spec expects to prevent the violation: `unless all clocks run at the same rate`. */
function optionCause(name: string, model: Model): Part {
  if (!isExpectedToFail(name, model)) return undefined;
  return Object.entries(model.protocol.parameters)
    .flatMap(([key, { kind, says = '' }]) => {
      const [, condition] = /^whether ([^;,]+)/.exec(says) ?? [];
      if (kind !== 'boolean' || condition === undefined) return [];
      const isSet = model.parameters[key] === true;
      return changed(name, model, { [key]: !isSet })
        .filter((other) => !isExpectedToFail(name, other))
        .map(() => `${isSet ? 'if' : 'unless'} ${plain(condition)}`);
    })
    .at(-1);
}

/** The model with other parameters. Empty if the protocol refuses them, or doesn't have the property with them. */
function changed(name: string, model: Model, values: ParameterValues): readonly Model[] {
  try {
    const other = modelOf(model.protocol, { parameters: { ...model.parameters, ...values } });
    return Object.hasOwn(other.properties, name) ? [other] : [];
  } catch (error) {
    if (error instanceof FaultlineError) return [];
    throw error;
  }
}
