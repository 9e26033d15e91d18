/**
 * Classifies each property from the checks of a protocol: as a guarantee, as violated, or with the
 * reason why it is neither.
 */
import { coreOf, optionsIn, type Core } from '../protocol/groups.ts';
import { modelOf, type Model } from '../protocol/model.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import type { Protocol } from '../protocol/protocol.ts';
import {
  bugsAgainst,
  includesCatchingSize,
  includesDeclaredModel,
  includesModel,
  type CatchingSizes,
} from './catching-sizes.ts';
import { derivedCondition, expectsViolation, type Condition } from './conditions.ts';
import { doubtTexts, isVacuity, type PageDoubt } from './doubts.ts';
import { knownCatchingSizes, knownSizes, type KnownSize } from './recorded.ts';
import type { Study } from './study.ts';

/** What a page may say about a property. */
export type PropertyStanding = Guarantee | NoGuarantee;

interface Stated {
  readonly name: string;
  readonly says: string;
  /**
   * The condition under which the property holds, such as `As long as no client is paused`. Empty
   * if there is none.
   */
  readonly condition: string;
  /** The warnings that weaken the verdict, as Markdown. */
  readonly doubts: readonly string[];
}

/** A property that holds in a model that is large enough for a bug to violate it. */
export interface Guarantee extends Stated, Checked {
  readonly kind: 'guarantee';
  readonly assumesFairness: boolean;
  /**
   * Whether a mutation confirms that the model is large enough to show a bug. False if the property
   * has no mutation.
   */
  readonly hasMutation: boolean;
  readonly isCore: boolean;
  /**
   * The parameters of the optional features that were on in every size that verified this property.
   * Empty unless the property belongs to the protocol's core.
   */
  readonly options: readonly string[];
  /**
   * All models in which the property holds, the strongest first. Some may be too small to show a
   * bug.
   */
  readonly holdsIn: readonly Model[];
}

/**
 * A property that is `broken` (a check or the spec says so), `untested` (it holds, but might hold
 * with a bug, too), `undecided` (its checks were cut off, or chose their own bounds) or
 * `unchecked`.
 */
export interface NoGuarantee extends Stated {
  readonly kind: 'broken' | 'untested' | 'undecided' | 'unchecked';
  /** A model that shows the violation of a broken property, or that may verify another one. */
  readonly model: Model | undefined;
}

/** A model, and the result of its check. */
interface Checked {
  readonly model: Model;
  readonly result: KnownSize;
}

/**
 * Classifies each property that some size checks, the main guarantees first. If the spec expects a
 * violation in some model, checked or not, the guarantee gets a condition. An unexpected violation
 * means that there is no guarantee.
 */
export function standingsOf(protocol: Protocol, study: Study): readonly PropertyStanding[] {
  const { promises = [], properties } = protocol;
  const sizes = Object.keys(protocol.sizes);
  const models = (sizes.length === 0 ? [undefined] : sizes).map((size) =>
    modelOf(protocol, { size }),
  );
  const evidence = {
    protocol,
    core: coreOf(protocol),
    models,
    sizes: knownSizes(study),
    caughtIn: knownCatchingSizes(study),
    confirmed: [
      ...study.mutations.filter(({ verdict }) => verdict === 'violated').map((one) => one.mutation),
      ...Object.keys(study.recorded?.caughtIn ?? {}),
    ],
  };
  return [
    ...new Set([...promises.flatMap((group) => group.properties), ...Object.keys(properties)]),
  ]
    .filter((name) => !showsWitness(properties[name]!.kind))
    .filter((name) => models.some((model) => Object.hasOwn(model.properties, name)))
    .map((name) => standingOf(name, evidence));
}

interface Evidence {
  readonly protocol: Protocol;
  readonly core: Core;
  /** The model of each size, checked or not. */
  readonly models: readonly Model[];
  readonly sizes: readonly KnownSize[];
  readonly caughtIn: CatchingSizes;
  /** The mutations that are known to be caught in the models that they declare. */
  readonly confirmed: readonly (string | null)[];
}

function standingOf(name: string, evidence: Evidence): PropertyStanding {
  const { protocol, core, models, sizes } = evidence;
  const property = protocol.properties[name]!;
  const { says } = property;
  const checked = models.flatMap((model) => {
    const result = sizes.find(({ size }) => size === (model.size ?? null));
    const verdict = result?.properties.find((one) => one.name === name)?.verdict;
    return result === undefined || verdict === undefined ? [] : { model, result, verdict };
  });
  const violated = checked.filter(({ verdict }) => verdict === 'violated');
  const refuted = violated.find(({ model }) => !expectsViolation(name, model));
  const condition = refuted === undefined ? conditionOn(name, evidence) : undefined;
  if (condition === undefined) {
    const model = (refuted ?? violated[0])?.model;
    return { kind: 'broken', name, says, condition: '', doubts: [], model };
  }
  const stated = { name, says, condition: condition.text };
  const relevant = checked.filter(({ model }) => condition.isMetBy(model));
  const held = relevant.filter(({ verdict }) => verdict.startsWith('holds'));
  const isAbout = ({ properties = [] }: PageDoubt) => properties.includes(name);
  // A model that never stops says nothing about a property of final states.
  const isEmpty = ({ result: { doubts = [] } }: Checked) =>
    Number(doubts.some((doubt) => doubt.kind === 'empty' && isAbout(doubt)));
  const testing = testingModels(name, condition, evidence);
  const [best] = held
    .filter(({ result }) => !result.doubts?.some((doubt) => isVacuity(doubt, name)))
    .filter(({ model }) => testing.includes(model))
    .sort((one, other) => isEmpty(one) - isEmpty(other) || compareModels(other, one, evidence));
  if (best === undefined) {
    const asking = models.filter(
      (one) => Object.hasOwn(one.properties, name) && condition.isMetBy(one),
    );
    const bugs = bugsAgainst(protocol, name);
    const likely = asking.filter((one) => bugs.some((bug) => includesDeclaredModel(one, bug)));
    const model = [...testing, ...likely, ...asking].find(
      (one) =>
        checked.every(({ model }) => model !== one) &&
        !held.some(({ model }) => includesModel(model, one)),
    );
    const kind = held.length > 0 ? 'untested' : relevant.length > 0 ? 'undecided' : 'unchecked';
    return { kind, ...stated, doubts: doubtTexts(sizes, isAbout), model };
  }
  // If the property couldn't have failed in a smaller model or a variant, that doesn't weaken its
  // check in the best model.
  const smaller = checked.filter((one) => compareModels(one, best, evidence) < 0);
  const doubted = sizes.map((size) =>
    smaller.some(({ result }) => result === size)
      ? { ...size, doubts: size.doubts?.filter(({ kind }) => kind !== 'vacuous') ?? [] }
      : size,
  );
  const isCore = core.properties.includes(name);
  return {
    kind: 'guarantee',
    ...stated,
    doubts: doubtTexts(doubted, isAbout),
    assumesFairness: 'fairness' in property && property.fairness.length > 0,
    hasMutation: bugsAgainst(protocol, name).length > 0,
    isCore,
    options: isCore ? optionsIn(protocol, best.model.parameters) : [],
    holdsIn: held
      .toSorted((one, other) => compareModels(other, one, evidence))
      .map(({ model }) => model),
    model: best.model,
    result: best.result,
  };
}

/**
 * The models in which a bug could violate a property, as its mutations show. Without mutations, a
 * model only counts as too small if it has one process of a role where a larger model has several.
 */
function testingModels(name: string, condition: Condition, evidence: Evidence): readonly Model[] {
  const { protocol, caughtIn, confirmed } = evidence;
  const models = evidence.models.filter(
    (model) => Object.hasOwn(model.properties, name) && condition.isMetBy(model),
  );
  const bugs = bugsAgainst(protocol, name);
  const isLargeEnough = (model: Model, bug: string) =>
    includesCatchingSize(model, bug, caughtIn) ||
    (caughtIn[bug] !== null && confirmed.includes(bug) && includesDeclaredModel(model, bug));
  return models.filter((model) =>
    bugs.length > 0
      ? bugs.some((bug) => isLargeEnough(model, bug))
      : !models.some((other) => addsRivals(other, model)),
  );
}

/**
 * Whether a model has all processes of another one, and several of a role of which the other has
 * one.
 */
function addsRivals(larger: Model, model: Model): boolean {
  const counts = [...Map.groupBy(model.processes, ({ role }) => role)].map(([role, own]) => ({
    own: own.length,
    other: larger.processes.filter((one) => one.role === role).length,
  }));
  return (
    counts.every(({ own, other }) => other >= own) &&
    counts.some(({ own, other }) => own === 1 && other > 1)
  );
}

/**
 * Orders models from the weakest evidence to the strongest. The size that the protocol recommends
 * as `stronger` wins, then a model without optional features, then the one with more processes, and
 * then the one with more states.
 */
function compareModels(one: Checked, other: Checked, { protocol, core }: Evidence): number {
  const advised = protocol.limitsFor?.(modelOf(protocol).parameters)?.stronger ?? null;
  const isAdvised = ({ model }: Checked) => Number(model.size === advised);
  const isCore = ({ model }: Checked) => Number(core.sizes.includes(model.size ?? ''));
  return (
    isAdvised(one) - isAdvised(other) ||
    isCore(one) - isCore(other) ||
    one.model.processes.length - other.model.processes.length ||
    one.result.distinctStates - other.result.distinctStates
  );
}

/**
 * The condition that the spec declares, or else one that follows from its expectations. Undefined
 * if there is none.
 */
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
  // If the author lists the guarantees and omits this property, that is deliberate.
  const isLeftOut = tradeOffs.includes(name) || (promises !== undefined && group === undefined);
  return isLeftOut && derived?.text !== '' ? undefined : derived;
}
