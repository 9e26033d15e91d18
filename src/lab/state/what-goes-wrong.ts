import { showsWitness } from '../../protocol/property-scopes.ts';
import { linkedBudgets, type Settings } from '../../traces/files/link.ts';
import { faultOf, type Action } from '../../engine/system/action.ts';
import { allFaultKinds, budgetOf, faultKinds, isInScope } from '../../protocol/faults.ts';
import { declaredOf, type Model } from '../../protocol/model.ts';
import { runsText } from '../../report/text/growth-text.ts';
import { modelNotes } from '../../report/text/model-text.ts';
import { isLiveness } from '../../protocol/property.ts';
import { capitalized, counted } from '../../report/text-layout.ts';
import type { Step } from '../../traces/simulation/step.ts';
import {
  notTriedText,
  type CheckedModel,
  type CheckedProperty,
  type Headline,
} from './worker-messages.ts';

/** A model, and what a check of it has found. */
export interface Searched {
  readonly model: Model;
  readonly checked: Pick<
    CheckedModel,
    'verdict' | 'ending' | 'distinct' | 'properties' | 'symbolic'
  > &
    Partial<
      Pick<
        CheckedModel,
        'doubts' | 'repeats' | 'isReduced' | 'leftOut' | 'bound' | 'chosen' | 'untried'
      >
    >;
}

/** The failures that are tried if a model is safe without them. */
const furtherKinds = ['pause', 'crash', 'partition'] as const;

/**
 * The fault budgets to try after a model has passed: one pause, one crash and one partition, each
 * alone. Kinds that the model already allows or rules out are skipped.
 */
export function furtherFailures(model: Model): readonly Settings['budgets'][] {
  const allowed = linkedBudgets.filter(({ kind }) => (budgetOf(model, kind)?.max ?? 0) !== 0);
  const none = Object.fromEntries(allowed.map(({ name }) => [name, 0]));
  return furtherKinds
    .filter((kind) => !(kind in none) && !unmodeledFailures(model).includes(kind))
    .map((kind) => ({ ...none, [kind]: 1 }));
}

/** The kinds of failures that the spec declares as unable to hit any process. */
export function unmodeledFailures(model: Model): readonly string[] {
  return furtherKinds.filter(
    (kind) => !model.processes.some((process) => isInScope(budgetOf(model, kind) ?? {}, process)),
  );
}

/**
 * The fault budgets to try if a model has too many states: each of its failures once, and alone.
 * Their runs are a subset of the model's runs.
 */
export function fewerFailures(model: Model): readonly Settings['budgets'][] {
  const allowed = linkedBudgets.flatMap(({ kind, name }) => {
    const max = budgetOf(model, kind)?.max;
    return typeof max === 'number' && max > 0 ? { name, max } : [];
  });
  if (allowed.length === 1 && allowed[0]?.max === 1) return [];
  return allowed.map((own) => Object.fromEntries(allowed.map((one) => [one.name, +(one === own)])));
}

/**
 * The violation to show. A finite counterexample comes before an infinite one. Within each group,
 * the mutation's target comes first, then an unexpected violation, then a known weakness.
 * Otherwise, the order of the spec and of the searches decides.
 */
export function worstFound<One extends Searched>(searches: readonly One[]) {
  const found = searches.flatMap((searched, order) => {
    const { protocol, mutation = '' } = searched.model;
    return searched.checked.properties.flatMap((property, place) => {
      const { name, verdict, expected, trace } = property;
      if (verdict !== 'violated' || trace === undefined) return [];
      if (isTradeOff(searched.model, name)) return [];
      const isAimed = name === protocol.mutations[mutation]?.violates;
      const isKnown = expected === 'violated' && !isAimed;
      const isEndless = trace.cycleStart !== undefined;
      // Prefer a liveness violation in the model itself to one that needs an extra failure.
      const rank = isAimed ? 0 : isEndless ? 3 + order + Number(isKnown) / 2 : 1 + Number(isKnown);
      return { searched, property, trace, isKnown, isEndless, rank, place };
    });
  });
  return found.sort((one, other) => one.rank - other.rank || one.place - other.place)[0];
}

/**
 * Whether the protocol gives up a property by design in this model, so that a violation is not a
 * bug.
 */
export function isTradeOff(model: Model, name: string): boolean {
  const { protocol, mutation = '' } = model;
  return (
    protocol.tradeOffs?.includes(name) === true &&
    declaredOf(model)[name] === 'violated' &&
    protocol.mutations[mutation]?.violates !== name
  );
}

/**
 * Whether a check has visited every state and decided every property, without an unexpected
 * violation.
 */
export function isProven({ checked: { ending, verdict } }: Searched): boolean {
  return ending === 'complete' && (verdict === 'holds' || verdict === 'holds in bounds');
}

/**
 * Whether a check has proved its model, at least within a bound that the check has chosen itself.
 */
export function isExhausted(searched: Searched): boolean {
  return isProven(searched) || searched.checked.chosen !== undefined;
}

/** Whether a symbolic search has confirmed everything but some liveness properties. */
function isSafe({ model, checked: { symbolic, verdict, ending, properties } }: Searched): boolean {
  const open = properties.filter((property) => property.verdict === 'unknown');
  const isComplete = symbolic !== undefined && ending === 'complete' && verdict === 'unknown';
  return isComplete && open.every(({ name }) => isLiveness(model.properties[name]!));
}

/**
 * Answers whether a protocol can go wrong, and says where the searches have looked.
 *
 * @param whole - The search of the model itself.
 * @param others - If that one is exhausted, the searches with {@link furtherFailures}. Otherwise,
 *   those with fewer failures.
 */
export function headlineOf(whole: Searched, others: readonly Searched[]): Headline {
  const searches = [whole, ...others];
  const options = Object.entries(whole.model.parameters).flatMap(([name, value]) =>
    value === false || value === 0 || isCount(name, value) ? [] : `${name} = ${value}`,
  );
  const optionsText = options.length === 0 ? [] : [`Other parameters: ${options.join(', ')}.`];
  const { doubts = [] } = whole.checked;
  const details = [...searches.map(searchText), ...doubts.map(({ text }) => text), ...optionsText];
  const worst = worstFound(searches);
  if (worst !== undefined) {
    const { searched, property, trace, isKnown, isEndless } = worst;
    const steps = trace.steps.map(({ action }) => action);
    const headline = harmHeadline(searched.model, property.name, steps, isEndless);
    const known = isKnown ? ' This is a known weakness of the protocol.' : '';
    const enough = `But ${oneFailureText(searched.model)} is enough.`;
    const isFurther = isExhausted(whole) && worstFound([whole]) === undefined;
    const not = isProven(whole) ? 'Not' : 'No violation was found';
    const before = isFurther ? `${not} ${faultBudgetText(whole.model)}. ${enough} ` : '';
    return {
      ...headline,
      details: [`${before}The run violates “${property.says}”.${known}`, ...details],
    };
  }
  const claim = mainClaim(whole);
  const unknown = (line: string): Headline => ({ word: 'Not known yet', claim: '', line, details });
  const cut = searches.find(({ checked }) => checked.ending !== 'complete');
  if (Object.values(whole.model.properties).every(({ kind }) => showsWitness(kind))) {
    return unknown('The protocol has no property that says what must not happen.');
  }
  if (cut !== undefined) return unknown(`No violation in ${statesText(cut)}.`);
  const offer = offerAmong(whole, others);
  if (offer !== undefined) return { ...unknown(offer.line), ...offer };
  if (claim === undefined || !(isProven(whole) || isSafe(whole))) {
    return unknown(`No violation in ${statesText(whole)}, but some properties are not confirmed.`);
  }
  const open = isProven(whole) ? '' : ' Liveness isn’t confirmed.';
  const skipped = whole.checked.symbolic === undefined ? '' : ' Further failures weren’t checked.';
  const prices = whole.checked.properties
    .filter(({ name, verdict }) => verdict === 'violated' && isTradeOff(whole.model, name))
    .map(({ name }) => ` The trade-off: ${harmOf(whole.model, name)}.`);
  // The summary line has room for only one doubt. The details list them all.
  const vacuous = doubts.find(({ kind }) => kind === 'vacuous');
  const but = vacuous === undefined ? '' : ` ${vacuous.text.replace(/^The/, 'But the')}`;
  const repeats = whole.checked.repeats === undefined ? '' : ` ${whole.checked.repeats}`;
  const when = whole.checked.leftOut === 'times' ? ' at sampled times,' : '';
  const line = `That holds${when} in ${statesText(whole)}.${repeats}${but}${prices.join('')}${open}${notTriedText(untriedInAll(searches))}${skipped}`;
  const scope = whole.checked.bound && { scope: 'up to a bound' };
  return { word: 'No', ...scope, claim: `${capitalized(claim)}.`, line, details };
}

/**
 * Describes the coverage of the first search that had to choose its own bound. Undefined if none
 * had to.
 */
function offerAmong(
  whole: Searched,
  others: readonly Searched[],
): Pick<Headline, 'line' | 'accept'> | undefined {
  const bounded = [whole, ...others].find(({ checked }) => checked.chosen !== undefined);
  if (bounded?.checked.chosen === undefined) return undefined;
  const { scope, beyond, accept } = bounded.checked.chosen;
  const when = bounded.checked.leftOut === 'times' ? ' at sampled times:' : '';
  const line = `No violation${when} ${scope}, ${settingText(bounded.model)}.${beyond}`;
  // If only the search with a further failure needed a bound, the open model has no bound to
  // accept.
  return bounded === whole ? { line, accept } : { line };
}

/** The kinds of faults that none of some searches has tried. */
function untriedInAll(searches: readonly Searched[]): readonly string[] {
  const lists = searches.map(({ checked: { untried = [] } }) => untried);
  // If crashes are untried, restarts are too, although the list doesn't name them.
  const lacks = (untried: readonly string[], kind: string) =>
    untried.includes(kind) || (kind === 'restarts' && untried.includes('crashes'));
  const common = [...new Set(lists.flat())].filter((kind) =>
    lists.every((one) => lacks(one, kind)),
  );
  return common.filter((kind) => kind !== 'restarts' || !common.includes('crashes'));
}

/**
 * The headline for a run that violates a property: what goes wrong, and the steps and failures that
 * are needed for it.
 */
export function harmHeadline(
  model: Model,
  name: string,
  steps: readonly Action[],
  isEndless: boolean,
): Headline {
  const failures = allFaultKinds.flatMap((kind) => {
    const { length } = steps.filter((action) => faultOf(action) === kind);
    const [one, many] = faultKinds[kind].noun;
    return length === 0 ? [] : length === 1 ? `one ${one}` : `${length} ${many}`;
  });
  const end = isEndless ? '. The run never ends' : '';
  const line = `${[counted(steps.length, 'step'), ...failures].join(', ')}${end}.`;
  return { word: 'Yes', claim: `${capitalized(harmOf(model, name))}.`, line, details: [] };
}

/**
 * A sentence on what goes wrong in a violation, with the outage that explains it, if any.
 *
 * @param stuck - A step in the cycle of a run that never ends.
 */
export function harmClaim(model: Model, name: string, stuck?: Step): string {
  const clauses = [harmOf(model, name), stuck?.looks.outage ?? []].flat();
  return clauses.map((clause) => `${capitalized(clause)}.`).join(' ');
}

/** What goes wrong if a property is violated, as a clause. */
export function harmOf({ properties }: Model, name: string): string {
  return properties[name]?.harm ?? `this can fail: “${properties[name]?.says ?? name}”`;
}

/**
 * The property that the protocol is mainly about: the one that its first mutation violates, or else
 * its first property.
 */
export function mainProperty({
  protocol: { mutations },
  mutation = '',
}: Model): string | undefined {
  return (mutations[mutation] ?? Object.values(mutations)[0])?.violates;
}

function mainClaim({ model, checked }: Searched): string | undefined {
  const kept = checked.properties.filter(
    ({ kind, verdict }) => !showsWitness(kind) && verdict.startsWith('holds'),
  );
  const main = mainAmong(
    model,
    kept.map(({ name }) => name),
  );
  return kept.find(({ name }) => name === main)?.says;
}

/**
 * The most important of some properties: the first promise of the protocol, else its main property,
 * else the first one.
 */
export function mainAmong(model: Model, names: readonly string[]): string | undefined {
  const declared = model.mutation === undefined ? model.protocol.promises?.[0]?.properties[0] : '';
  return [declared, mainProperty(model)].find((name) => names.includes(name ?? '')) ?? names[0];
}

/** What a search has covered, and what it has found. */
function searchText(searched: Searched): string {
  const { properties, ending, chosen } = searched.checked;
  const namesOf = (verdict: CheckedProperty['verdict']) =>
    properties.flatMap((one) =>
      one.verdict === verdict && !showsWitness(one.kind) ? one.name : [],
    );
  const violated = namesOf('violated');
  const open = ending === 'complete' && chosen === undefined ? namesOf('unknown') : [];
  const { model } = searched;
  const harms = new Set(
    violated.map(
      (name) => `${harmOf(model, name)}${isTradeOff(model, name) ? ' (a trade-off)' : ''}`,
    ),
  );
  const ruledOut = (model.ruledOut ?? []).filter(
    ({ name }) => !showsWitness(model.protocol.properties[name]!.kind),
  );
  const found = [...harms].join('; ') || 'no violation';
  const undecided = open.length === 0 ? '' : ` Undecided: ${list.format(open)}.`;
  const bounded = properties.some(({ verdict }) => verdict === 'holds in bounds');
  const within =
    searched.checked.leftOut === 'times' ? 'at sampled times, and within any' : 'within the';
  const declared = bounded ? ` Runs were followed only ${within} bounds of the model.` : '';
  const bounds = chosen ? ` The search was complete only ${chosen.scope}.` : declared;
  return [
    `${capitalized(statesText(searched))}: ${found}.${undecided}${bounds}`,
    ...modelNotes({ ...model, ruledOut }),
  ].join(' ');
}

/**
 * The states of a search, with the numbers that bound its model:
 * `all 288 states with 3 servers and 1 crash`.
 */
function statesText({
  model,
  checked: { distinct, symbolic, ending, isReduced, bound },
}: Searched): string {
  // Name the bound only for an incomplete search. A complete one already names it in its `repeats`
  // text.
  if (bound !== undefined && ending !== 'complete')
    return `all runs ${model.protocol.constraint ? "within the model's bounds " : ''}${runsText(bound)}, ${settingText(model)}`;
  const count = BigInt(symbolic?.states ?? distinct).toLocaleString('en');
  if (isReduced === true) return `all states ${settingText(model)} (reduced to ${count})`;
  return `${ending === 'complete' ? 'all' : 'the first'} ${count} states ${settingText(model)}`;
}

/** The numbers that bound a model: `with 3 servers and 1 crash`. */
export function settingText(model: Model): string {
  const counters: readonly string[] = allFaultKinds.map((kind) => faultKinds[kind].counter);
  const numbers = Object.entries(model.parameters).flatMap(([name, value]) =>
    isCount(name, value) && value > 0 && !counters.includes(name) ? amountText(name, value) : [],
  );
  return faultBudgetText(model, numbers);
}

/** The failure of a model with {@link furtherFailures}, such as `one pause`. */
function oneFailureText(model: Model): string {
  return `one ${furtherKinds.find((kind) => budgetOf(model, kind)?.max === 1) ?? 'failure'}`;
}

/** A parameter with its value: `3 servers`, `1 entry`, `margin 2`. */
export function amountText(name: string, value: number | string | boolean): string {
  const words = name.replace(/[A-Z]/g, ' $&').toLowerCase();
  if (!isCount(name, value)) return `${words} ${value}`;
  const fault = Object.values(faultKinds).find(({ counter }) => counter === name);
  if (fault !== undefined) return counted(value, fault.noun[0], fault.noun[1]);
  return counted(value, words.replace(/ies$/, 'y').replace(/(?<=sh|ch|ss)es$|s$/, ''), words);
}

/** Whether a parameter is a number of things, as `servers` is and `margin` isn't. */
function isCount(name: string, value: unknown): value is number {
  return typeof value === 'number' && /[^su]s$/.test(name);
}

/**
 * The most failures that a model allows, such as `with 1 crash and 2 partitions`.
 *
 * @param before - Other bounds, which are listed first.
 */
export function faultBudgetText(model: Model, before: readonly string[] = []): string {
  const failures = allFaultKinds.flatMap((kind) => {
    const max = budgetOf(model, kind)?.max;
    if (max === undefined || max === 0) return [];
    const [one, many] = faultKinds[kind].noun;
    return max === 'unbounded' ? many : counted(max, one, many);
  });
  if (model.network.delivery === 'keeps') failures.push('lost or repeated messages');
  if (before.length + failures.length === 0) return 'without failures';
  return `with ${list.format([...before, ...(failures.length === 0 ? ['no failures'] : failures)])}`;
}

const list = new Intl.ListFormat('en-GB');
