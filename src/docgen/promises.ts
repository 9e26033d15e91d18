import { groupedBy } from '../maps.ts';
import { allFaultKinds, budgetOf, faultKinds } from '../protocol/faults.ts';
import { coreOf, optionsIn, type Core } from '../protocol/groups.ts';
import { modelOf, type Model } from '../protocol/model.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { counted } from '../report/text-layout.ts';
import { derivedCondition, expectsViolation, inWords, type Condition } from './conditions.ts';
import { doubtList, doubtTexts, isVacuity, type PageDoubt } from './doubts.ts';
import { code, codes, folded, joined, plain, sentence, table, type Part } from './markdown.ts';
import { knownSizes, type KnownSize } from './recorded.ts';
import type { Study } from './study.ts';

/** A property that a check has confirmed, and that could have failed. */
interface Guarantee {
  readonly kind: 'guarantee';
  readonly says: string;
  /** The doubts that qualify it, as Markdown. */
  readonly doubts: readonly string[];
  /** `As long as no client is paused`. Empty if there is no condition. */
  readonly condition: string;
  readonly assumesFairness: boolean;
  readonly isCore: boolean;
  /** The parameters of options that the largest model sets, if no size of the core has verified this property of the core. */
  readonly options: readonly string[];
  readonly largest: VerifiedModel;
}

/** A model in which a property holds. */
interface VerifiedModel {
  readonly model: Model;
  readonly result: KnownSize;
  readonly isBounded: boolean;
}

/** A property that is not guaranteed. */
interface Disclaimer extends Pick<Guarantee, 'says' | 'doubts'> {
  readonly kind: keyof typeof disclaimerTitles;
}

const disclaimerTitles = {
  broken: 'It does not guarantee',
  open: 'It does not guarantee these properties, which the checks for this page could not decide',
  vacuous: 'It does not guarantee these properties, whose checks may have been unable to fail',
} as const;

/**
 * Shows a table of what a protocol guarantees, and then lists what it doesn't guarantee. Only a check that has confirmed a
 * property, and could have failed, makes a guarantee. A violation that the spec expects, even in a model that this page
 * doesn't cover, gives the guarantee a condition. Any other violation takes it back.
 *
 * The guarantees that only options have are folded away.
 */
export function promisesSection(protocol: Protocol, study: Study): Part {
  const evidence = evidenceOf(protocol, study);
  const listed = [...listProperties(evidence).values()];
  if (listed.length === 0) return undefined;
  const guarantees = listed.filter((one) => one.kind === 'guarantee');
  const ofOptions = tableOf(guarantees.filter(({ isCore }) => !isCore));
  return joined(
    '## What it guarantees',
    tableOf(guarantees.filter(({ isCore }) => isCore)),
    ofOptions && folded('What its options guarantee', ofOptions),
    ...disclaimerLists(listed),
    doubtList(doubtTexts(evidence.sizes, ({ properties = [] }) => properties.length === 0)),
    remarks(guarantees, study),
  );
}

/** The properties that the page lists as not guaranteed because they are violated even without a mutation. */
export function disclaimedProperties(protocol: Protocol, study: Study): readonly string[] {
  const listed = [...listProperties(evidenceOf(protocol, study))];
  return listed.flatMap(([name, { kind }]) => (kind === 'broken' ? name : []));
}

interface Evidence {
  readonly protocol: Protocol;
  readonly core: Core;
  /** One for each size, checked or not. */
  readonly models: readonly Model[];
  readonly sizes: readonly KnownSize[];
}

function evidenceOf(protocol: Protocol, study: Study): Evidence {
  const names = Object.keys(protocol.sizes);
  const models = (names.length === 0 ? [undefined] : names).map((size) =>
    modelOf(protocol, { size }),
  );
  return { protocol, core: coreOf(protocol), models, sizes: knownSizes(study) };
}

function listProperties(evidence: Evidence): ReadonlyMap<string, Guarantee | Disclaimer> {
  const { protocol, models } = evidence;
  return new Map(
    mainFirst(protocol)
      .filter((name) => !showsWitness(protocol.properties[name]!.kind))
      .filter((name) => models.some(({ properties }) => Object.hasOwn(properties, name)))
      .map((name) => [name, listProperty(name, evidence)]),
  );
}

/** The names of the properties: those that the spec declares as guarantees, and then the others. */
function mainFirst({ promises = [], properties }: Protocol): readonly string[] {
  return [
    ...new Set([...promises.flatMap((group) => group.properties), ...Object.keys(properties)]),
  ];
}

function listProperty(name: string, evidence: Evidence): Guarantee | Disclaimer {
  const { protocol, core, models, sizes } = evidence;
  const property = protocol.properties[name]!;
  const { says } = property;
  const checked = models.flatMap((model) => {
    const result = sizes.find(({ size }) => size === (model.size ?? null));
    const verdict = result?.properties.find((one) => one.name === name)?.verdict;
    if (result === undefined || verdict === undefined) return [];
    return { model, result, verdict, isBounded: verdict === 'holds in bounds' };
  });
  const isRefuted = checked.some(
    ({ model, verdict }) => verdict === 'violated' && !expectsViolation(name, model),
  );
  const condition = isRefuted ? undefined : conditionOn(name, evidence);
  if (condition === undefined) return { kind: 'broken', says, doubts: [] };
  const held = checked.filter(
    ({ model, verdict }) => verdict.startsWith('holds') && condition.isMetBy(model),
  );
  const isAbout = ({ properties = [] }: PageDoubt) => properties.includes(name);
  // A model that never stops says nothing about a property of final states.
  const isEmpty = ({ result: { doubts = [] } }: VerifiedModel) =>
    Number(doubts.some((doubt) => doubt.kind === 'empty' && isAbout(doubt)));
  const [largest] = held
    .filter(({ result }) => !result.doubts?.some((doubt) => isVacuity(doubt, name)))
    .sort((one, other) => isEmpty(one) - isEmpty(other) || compareModels(other, one, core));
  if (largest === undefined) {
    const proviso = condition.text === '' ? '' : ` (${uncapitalized(condition.text)})`;
    const doubts = doubtTexts(sizes, isAbout);
    return { kind: held.length === 0 ? 'open' : 'vacuous', says: `${says}${proviso}`, doubts };
  }
  // A smaller model or a variant in which the property could not have failed says nothing against the largest one.
  const smaller = checked.filter((one) => compareModels(one, largest, core) < 0);
  const doubted = sizes.map((size) =>
    smaller.some(({ result }) => result === size)
      ? { ...size, doubts: size.doubts?.filter(({ kind }) => kind !== 'vacuous') ?? [] }
      : size,
  );
  const isCore = core.properties.includes(name);
  return {
    kind: 'guarantee',
    says,
    doubts: doubtTexts(doubted, isAbout),
    condition: condition.text,
    assumesFairness: 'fairness' in property && property.fairness.length > 0,
    isCore,
    options: isCore ? optionsIn(protocol, largest.model.parameters) : [],
    largest,
  };
}

/** Orders models by their processes, and then by their states. A model with options is a variant, so it counts as smaller. */
function compareModels(one: VerifiedModel, other: VerifiedModel, core: Core): number {
  const isCore = ({ model }: VerifiedModel) => Number(core.sizes.includes(model.size ?? ''));
  return (
    isCore(one) - isCore(other) ||
    one.model.processes.length - other.model.processes.length ||
    one.result.distinctStates - other.result.distinctStates
  );
}

function uncapitalized(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1);
}

/** The condition that the spec declares, or else one that follows from its expectations. Undefined if there is none. */
function conditionOn(name: string, { protocol, models }: Evidence): Condition | undefined {
  const { promises, tradeOffs = [] } = protocol;
  const group = promises?.find(({ properties }) => properties.includes(name));
  if (group?.asLongAs !== undefined) {
    const isMetBy = (model: Model) =>
      !group.properties.some((member) => expectsViolation(member, model));
    const isFailing = (model: Model) => expectsViolation(name, model);
    if (models.every(isFailing)) return undefined;
    return { text: `As long as ${group.asLongAs}`, isMetBy };
  }
  const derived = derivedCondition(name, models);
  // An author who declares the guarantees has left this one out for a reason.
  const isLeftOut = tradeOffs.includes(name) || (promises !== undefined && group === undefined);
  return isLeftOut && derived?.text !== '' ? undefined : derived;
}

function tableOf(guarantees: readonly Guarantee[]): Part {
  return table(['guarantee', 'condition', 'largest model verified'], guarantees.map(rowOf));
}

function disclaimerLists(listed: readonly (Guarantee | Disclaimer)[]): readonly Part[] {
  return Object.entries(disclaimerTitles).map(([kind, title]) => {
    const lines = listed
      .filter((one) => one.kind === kind)
      .map(({ says, doubts }) => `- ${[plain(says), ...doubts].join('<br />')}`);
    return lines.length === 0 ? undefined : joined(`${title}:`, lines.join('\n'));
  });
}

function rowOf({
  says,
  doubts,
  condition,
  assumesFairness,
  options,
  largest,
}: Guarantee): string[] {
  const { model, result, isBounded } = largest;
  const settings = options.map((name) => code(`${name}=${String(model.parameters[name])}`));
  const conditions = [
    plain(uncapitalized(condition)),
    assumesFairness ? 'assuming fairness' : '',
    settings.length === 0 ? '' : `with ${inWords(settings)}`,
  ];
  const isModelDoubted = result.doubts?.some(
    ({ kind, properties = [] }) => kind === 'vacuous' && properties.length === 0,
  );
  const facts = [
    ...(model.size === undefined ? [] : [`size ${code(model.size)}`]),
    ...(isBounded
      ? [`within bounds${result.bound ? ` (${result.bound.max} ${result.bound.counts})` : ''}`]
      : []),
    ...(result.isRecorded === true ? ['recorded'] : []),
    ...(isModelDoubted === true ? ['see the doubts below'] : []),
  ];
  return [
    [sentence(says), ...doubts.map((doubt) => `**Doubt.** ${doubt}`)].join('<br />'),
    conditions.filter((text) => text !== '').join(', ') || 'none',
    `${plain(scopeText(model))}${facts.length === 0 ? '' : ` (${facts.join(', ')})`}`,
  ];
}

/** The processes and faults of a model: `3 servers, with up to 1 crash`. */
function scopeText(model: Model): string {
  const roles = [...groupedBy(model.processes, ({ role }) => role)];
  const numerous = roles.filter(([, { length }]) => length > 1);
  const counts = (numerous.length === 0 ? roles : numerous).map(([role, { length }]) =>
    counted(length, role.replace(/(?<=[a-z])[A-Z]/g, ' $&').toLowerCase()),
  );
  const budgets = allFaultKinds.map((kind) => ({
    max: budgetOf(model, kind)?.max ?? 0,
    noun: faultKinds[kind].noun,
  }));
  const limited = budgets.flatMap(({ max, noun }) =>
    max === 0 || max === 'unbounded' ? [] : counted(max, noun[0], noun[1]),
  );
  const faults = [
    ...limited.map((text, index) => (index === 0 ? `up to ${text}` : text)),
    ...budgets.filter(({ max }) => max === 'unbounded').map(({ noun }) => noun[1]),
    ...(model.network.delivery === 'keeps' ? ['lost or repeated messages'] : []),
  ];
  return `${inWords(counts)}, ${faults.length === 0 ? 'without faults' : `with ${inWords(faults)}`}`;
}

/** What a reader must know to take the guarantees for no more than they are. */
function remarks(guarantees: readonly Guarantee[], { sizes, leftOut }: Study): Part {
  const names = codes(sizes.map(({ size }) => size ?? 'defaults'));
  const sentences = [
    leftOut.sizes.length > 0 && `Of its sizes, this page covers only ${names}.`,
    guarantees.some(({ largest }) => largest.isBounded) &&
      '*Within bounds* means that the check has covered only some runs, or only some moments. Nothing is guaranteed beyond these bounds.',
    guarantees.some(({ largest }) => largest.result.isRecorded) &&
      "A *recorded* result comes from a complete check that Faultline's tests repeat, and that takes too long to run for this page.",
    guarantees.some(({ assumesFairness }) => assumesFairness) &&
      '*Fairness* means that the steps that the property relies on, such as deliveries, are not postponed forever.',
  ];
  return sentences.filter((text) => text !== false).join(' ') || undefined;
}
