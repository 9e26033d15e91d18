import { allFaultKinds, budgetOf, faultKinds } from '../protocol/faults.ts';
import { modelOf, type Model } from '../protocol/model.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { counted } from '../report/text-layout.ts';
import { sizesCatching } from './catching-sizes.ts';
import { derivedCondition, expectsViolation, inWords, type Condition } from './conditions.ts';
import { doubtList, doubtTexts, isVacuity } from './doubts.ts';
import { code, codes, joined, plain, type Part } from './markdown.ts';
import type { Study } from './study.ts';

/** A property in the list that its title begins. */
interface ListedProperty {
  readonly title: string;
  readonly says: string;
  /** What was checked: `verified for up to 3 servers, without faults`. Undefined for what is not guaranteed. */
  readonly scope?: string;
  /** Which sizes catch its mutations, as Markdown. */
  readonly catching?: Part;
  /** The doubts that qualify it, as Markdown. */
  readonly doubts?: readonly string[];
  readonly assumesFairness?: boolean;
}

const titles = {
  holds: 'These properties hold in every check',
  bounded:
    'These properties hold within the bounds of the model. Nothing is guaranteed beyond them',
  broken: 'It does not guarantee',
  open: 'It does not guarantee these properties, which the checks for this page could not decide',
  vacuous: 'It does not guarantee these properties, whose checks may have been unable to fail',
} as const;

/**
 * Lists what a protocol guarantees, each with its condition and what was checked, and then what it doesn't guarantee. Only a
 * check that has confirmed a property, and could have failed, makes a guarantee. A violation that the spec expects, even in a model that this page
 * doesn't cover, gives the guarantee a condition. Any other violation takes it back.
 */
export function promisesSection(protocol: Protocol, study: Study): Part {
  const listed = [...listProperties(protocol, study).values()];
  if (listed.length === 0) return undefined;
  const guaranteed = listed.filter(({ scope }) => scope !== undefined);
  const order = new Set([
    ...guaranteed.map(({ title }) => title),
    titles.broken,
    titles.open,
    titles.vacuous,
  ]);
  return joined(
    '## What it guarantees',
    ...[...order].map((title) => listText(listed.filter((item) => item.title === title))),
    doubtList(doubtTexts(study.sizes, ({ properties = [] }) => properties.length === 0)),
    remarks(guaranteed, study),
  );
}

/** The properties that the page lists as not guaranteed because they are violated even without a mutation. */
export function disclaimedProperties(protocol: Protocol, study: Study): readonly string[] {
  const listed = [...listProperties(protocol, study)];
  return listed.flatMap(([name, { title }]) => (title === titles.broken ? name : []));
}

function listProperties(protocol: Protocol, study: Study): ReadonlyMap<string, ListedProperty> {
  const sizes = Object.keys(protocol.sizes);
  const models = (sizes.length === 0 ? [undefined] : sizes).map((size) =>
    modelOf(protocol, { size }),
  );
  return new Map(
    mainFirst(protocol)
      .filter((name) => !showsWitness(protocol.properties[name]!.kind))
      .filter((name) => models.some(({ properties }) => Object.hasOwn(properties, name)))
      .map((name) => [name, listProperty(name, { protocol, models, study })]),
  );
}

/** The names of the properties: those that the spec declares as guarantees, and then the others. */
function mainFirst({ promises = [], properties }: Protocol): readonly string[] {
  return [
    ...new Set([...promises.flatMap((group) => group.properties), ...Object.keys(properties)]),
  ];
}

interface Evidence {
  readonly protocol: Protocol;
  /** One for each size, checked or not. */
  readonly models: readonly Model[];
  readonly study: Study;
}

function listProperty(name: string, evidence: Evidence): ListedProperty {
  const { protocol, models, study } = evidence;
  const property = protocol.properties[name]!;
  const { says } = property;
  const checkOf = (model: Model) => study.sizes.find(({ size }) => size === (model.size ?? null));
  const verdictIn = (model: Model) =>
    checkOf(model)?.properties.find((result) => result.name === name)?.verdict;
  const isRefuted = models.some(
    (model) => verdictIn(model) === 'violated' && !expectsViolation(name, model),
  );
  const condition = isRefuted ? undefined : conditionOn(name, evidence);
  if (condition === undefined) return { title: titles.broken, says };
  const held = models.filter(
    (model) => verdictIn(model)?.startsWith('holds') === true && condition.isMetBy(model),
  );
  const verified = held.filter(
    (model) => !checkOf(model)?.doubts?.some((doubt) => isVacuity(doubt, name)),
  );
  const doubts = doubtTexts(study.sizes, ({ properties = [] }) => properties.includes(name));
  if (verified.length === 0) {
    const proviso = condition.text === '' ? '' : ` (${uncapitalized(condition.text)})`;
    const title = held.length === 0 ? titles.open : titles.vacuous;
    return { title, says: `${says}${proviso}`, doubts };
  }
  const isBounded = verified.some((model) => verdictIn(model) === 'holds in bounds');
  const bounds = isBounded && condition.text !== '' ? ', within the bounds of the model' : '';
  return {
    title: plain(condition.text) || (isBounded ? titles.bounded : titles.holds),
    says,
    scope: `${scopeText(verified)}${bounds}`,
    catching: catchingText(name, evidence),
    doubts,
    assumesFairness: 'fairness' in property && property.fairness.length > 0,
  };
}

/** Says which checks of a property could have failed. Undefined for a protocol without mutations. */
function catchingText(name: string, { protocol, study }: Evidence): Part {
  if (Object.keys(protocol.mutations).length === 0) return undefined;
  const { sizes, uncaught, untried } = sizesCatching(protocol, name, study.caughtIn ?? {});
  const listed = (noun: string, names: readonly string[]) =>
    `the ${noun}${names.length === 1 ? '' : 's'} ${inWords(names.map((one) => code(one)))}`;
  const where =
    Object.keys(protocol.sizes).length === 0
      ? 'with the default parameters'
      : `in ${listed('size', sizes)}`;
  const other = uncaught.length + untried.length > 0 ? 'other ' : '';
  const sentences = [
    uncaught.length > 0 &&
      `No size that verifies it on this page has caught ${listed('mutation', uncaught)}.`,
    untried.length > 0 &&
      `This page has not checked whether a size catches ${listed('mutation', untried)}.`,
    sizes.length > 0 && `Its ${other}mutations are caught ${where}.`,
  ];
  return sentences.filter((text) => text !== false).join(' ') || 'It has no mutation.';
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

/** The most processes and faults in some models: `verified for up to 3 servers, with up to 1 crash`. */
function scopeText(models: readonly Model[]): string {
  const roles = new Set(models.flatMap(({ processes }) => processes.map(({ role }) => role)));
  const counts = [...roles].flatMap((role) => {
    const most = Math.max(
      ...models.map(({ processes }) => processes.filter((process) => process.role === role).length),
    );
    return most < 2 ? [] : counted(most, role.replace(/(?<=[a-z])[A-Z]/g, ' $&').toLowerCase());
  });
  const budgets = allFaultKinds.map((kind) => {
    const limits = models.map((model) => budgetOf(model, kind)?.max ?? 0);
    const most = Math.max(...limits.map((max) => (max === 'unbounded' ? Infinity : max)));
    return { most, noun: faultKinds[kind].noun };
  });
  const limited = budgets
    .filter(({ most }) => most > 0 && most < Infinity)
    .map(({ most, noun }) => counted(most, noun[0], noun[1]));
  const faults = [
    ...limited.map((text, index) => (index === 0 ? `up to ${text}` : text)),
    ...budgets.filter(({ most }) => most === Infinity).map(({ noun }) => noun[1]),
    ...(models.some(({ network }) => network.delivery === 'keeps')
      ? ['lost or repeated messages']
      : []),
  ];
  const size = counts.length === 0 ? '' : ` for up to ${inWords(counts)},`;
  return `verified${size} ${faults.length === 0 ? 'without faults' : `with ${inWords(faults)}`}`;
}

/** A list below its title. What was checked for all of its items stands in the title. */
function listText(items: readonly ListedProperty[]): Part {
  const [first] = items;
  if (first === undefined) return undefined;
  const isShared = items.every(({ scope }) => scope === first.scope);
  const scoped = (text: string, scope: Part) => (scope ? `${text} (${plain(scope)})` : text);
  const lines = items.map(({ says, scope, catching, doubts = [] }) => {
    const line = `- ${scoped(plain(says), isShared ? '' : scope)}`;
    return [line, ...doubts, ...(catching === undefined ? [] : [catching])].join('<br />');
  });
  return joined(`${scoped(first.title, isShared ? first.scope : '')}:`, lines.join('\n'));
}

/** What a reader must know to take the guarantees for no more than they are. */
function remarks(guaranteed: readonly ListedProperty[], { sizes, leftOut }: Study): Part {
  const names = codes(sizes.map(({ size }) => size ?? 'defaults'));
  const sentences = [
    leftOut.sizes.length > 0 && `Of its sizes, this page covers only ${names}.`,
    guaranteed.length > 0 &&
      sizes.length > 1 &&
      'Each number is the highest in any model that was checked completely; no single model needs to have them all.',
    guaranteed.some(({ assumesFairness }) => assumesFairness) &&
      'A guarantee that something happens eventually also assumes the fairness that its property declares.',
  ];
  return sentences.filter((text) => text !== false).join(' ') || undefined;
}
