import { linkedBudgets, type Settings } from '../../traces/files/link.ts';
import { allFaultKinds, budgetOf, faultKinds } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { isLiveness } from '../../protocol/property.ts';
import { showsWitness } from '../../engine/verdict/property-kinds.ts';
import { counted } from '../../report/text-layout.ts';
import type { CheckedModel, CheckedProperty } from './worker-messages.ts';

/** A model, and what a check of it has found. */
export interface Searched {
  readonly model: Model;
  readonly checked: Pick<
    CheckedModel,
    'verdict' | 'ending' | 'distinct' | 'properties' | 'symbolic'
  >;
}

/** A violation with its counterexample. */
export interface Violation {
  readonly property: CheckedProperty;
  /** The model in which it was found. */
  readonly model: Model;
  /** Whether the protocol declares it as a weakness. */
  readonly isKnown: boolean;
}

/**
 * Budgets with fewer failures, for a model that has too many states: first one failure of each kind, then one failure
 * alone. Each round has only runs that the model has, too.
 */
export function fewerFailures(model: Model): readonly (readonly Settings['budgets'][])[] {
  const allowed = linkedBudgets.flatMap(({ kind, name }) => {
    const max = budgetOf(model, kind)?.max;
    return typeof max === 'number' && max > 0 ? { name, max } : [];
  });
  const withOne = (wanted: typeof allowed) =>
    Object.fromEntries(allowed.map((one) => [one.name, Number(wanted.includes(one))]));
  return [
    ...(allowed.some(({ max }) => max > 1) ? [[withOne(allowed)]] : []),
    ...(allowed.length > 1 ? [allowed.map((one) => withOne([one]))] : []),
  ];
}

/** The failures that are tried if a model holds without them. */
const furtherKinds = ['pause', 'crash', 'partition'] as const;

/** Budgets for a model that holds: one pause, one crash and one partition, each alone, unless the model has it. */
export function furtherFailures(model: Model): readonly Settings['budgets'][] {
  const allowed = linkedBudgets.filter(({ kind }) => (budgetOf(model, kind)?.max ?? 0) !== 0);
  const none = Object.fromEntries(allowed.map(({ name }) => [name, 0]));
  return furtherKinds.filter((kind) => !(kind in none)).map((kind) => ({ ...none, [kind]: 1 }));
}

/**
 * The violation to show: that which a mutation is about, else an unexpected one, else a known weakness. A finite
 * counterexample comes before an infinite one, and of those the shortest. Otherwise, the spec's order decides.
 */
export function worstFound(searches: readonly Searched[]): Violation | undefined {
  const ranked = searches.flatMap(({ model, checked }) => {
    const aimed = model.protocol.mutations[model.mutation ?? '']?.violates;
    return checked.properties.flatMap((property) => {
      const { name, verdict, expected, trace } = property;
      if (verdict !== 'violated' || trace === undefined) return [];
      const isKnown = expected === 'violated' && name !== aimed;
      const rank = name === aimed ? 0 : (isKnown ? 3 : 1) + Number(trace.cycleStart !== undefined);
      const length = trace.cycleStart === undefined ? 0 : trace.steps.length;
      return { rank, length, violation: { property, model, isKnown } };
    });
  });
  return ranked.sort((one, other) => one.rank - other.rank || one.length - other.length)[0]
    ?.violation;
}

/** Whether a check has visited every state and decided every property, without an unexpected violation. */
export function isProven({ checked: { ending, verdict } }: Searched): boolean {
  return ending === 'complete' && (verdict === 'holds' || verdict === 'holds in bounds');
}

/** Whether a model has a property that a run can violate. */
export function canBeViolated({ properties }: Model): boolean {
  return Object.values(properties).some(({ kind }) => !showsWitness(kind));
}

/** The answer to "Can it go wrong?", as the top of the page shows it. */
export interface Headline {
  readonly word: 'Yes' | 'No' | 'Not known yet';
  /** The property that holds or is broken, as a sentence; empty if it is not known. */
  readonly claim: string;
  /** What the answer rests on, in a line. */
  readonly line: string;
  /** Everything that was checked, in paragraphs. */
  readonly details: readonly string[];
}

/** Answers whether a protocol can go wrong. The parameters are those of {@link canGoWrongText}. */
export function headlineOf(whole: Searched, others: readonly Searched[]): Headline {
  const details = canGoWrongText(whole, others);
  const { model } = whole;
  const worst = worstFound([whole, ...others]);
  if (worst !== undefined) {
    const line =
      isProven(whole) && worst.model !== model
        ? (details[0] ?? '')
        : `It happens ${sizeOf(worst.model)}${faultBudgetText(worst.model)}.`;
    return { word: 'Yes', claim: brokenText(worst.property.says), line, details };
  }
  if (!canBeViolated(model) || !(isProven(whole) || isSafe(whole))) {
    return { word: 'Not known yet', claim: '', line: details[0] ?? '', details: details.slice(1) };
  }
  const line = `No violation in all ${statesText(whole)} ${sizeOf(model)}${faultBudgetText(model)}${boundsText(whole)}.`;
  const skipped = isProven(whole) ? '' : ' Liveness wasn’t checked.';
  return { word: 'No', claim: mainClaim(whole), line: line + skipped, details };
}

/** The headline of a model that no search has looked at. */
export function uncheckedHeadline(model: Model): Headline {
  const line = `No check so far. It runs ${faultBudgetText(model)}.`;
  return { word: 'Not known yet', claim: '', line, details: [] };
}

/** A violated property as a sentence. */
export function brokenText(says: string): string {
  return `Broken: ${says}.`;
}

/** The property that the first mutation breaks is the one that the protocol is about. Else it is the first one. */
function mainClaim({ model, checked }: Searched): string {
  const kept = checked.properties.filter(
    ({ kind, verdict }) => !showsWitness(kind) && verdict === 'holds',
  );
  const aimed = Object.values(model.protocol.mutations)[0]?.violates;
  const says = (kept.find(({ name }) => name === aimed) ?? kept[0])?.says;
  return says === undefined ? '' : `${says.charAt(0).toUpperCase()}${says.slice(1)}.`;
}

/**
 * Answers whether a protocol can go wrong, and says where the searches have looked.
 *
 * @param whole - The search of the model that is open.
 * @param others - If that one is proven, the searches with {@link furtherFailures}. Otherwise, those with fewer failures.
 * @returns The paragraphs of the answer.
 */
export function canGoWrongText(whole: Searched, others: readonly Searched[]): readonly string[] {
  if (!canBeViolated(whole.model)) {
    return ['That is not known. The protocol has no property that says what must not happen.'];
  }
  const worst = worstFound([whole, ...others]);
  const { ending } = whole.checked;
  if (worst !== undefined) {
    const found = foundText(worst);
    if (isProven(whole) && worst.model !== whole.model) {
      const [before, after] = [faultBudgetText(whole.model), oneFailureText(worst.model)];
      return worstFound([whole]) === undefined
        ? [`Not ${before}${boundsText(whole)}. But ${after} is enough.`, found]
        : [`It takes only ${after}.`, found];
    }
    return worst.isKnown && ending !== 'complete'
      ? [
          `${found} Something else may go wrong, too: ${faultBudgetText(whole.model)}, ${uncheckedText(whole)}.`,
        ]
      : [found];
  }
  if (isProven(whole)) return provenText(whole, others);
  if (isSafe(whole)) {
    const open = whole.checked.properties.filter(({ verdict }) => verdict === 'unknown');
    return [
      `Nothing bad can happen ${sizeOf(whole.model)}${faultBudgetText(whole.model)}${boundsText(whole)}. No violation in all ${statesText(whole)} from the initial state.`,
      `With so many states, the checker can’t tell whether ${list.format(open.map(({ says }) => `“${says}”`))}.`,
    ];
  }
  if (ending === 'complete') {
    return [
      `That is not known. There is no counterexample ${whereText(whole.model)}, but the checker can’t confirm every property. Checker has the details.`,
    ];
  }
  const proven = others.filter(isProven).map(({ model }) => faultBudgetText(model));
  const part = proven.length === 0 ? '' : ` It can’t go wrong ${proven.join(', or ')}.`;
  return [`No violation so far, but ${uncheckedText(whole)} ${whereText(whole.model)}.${part}`];
}

/** Whether a symbolic search has confirmed everything but the liveness properties, which it can't decide. */
function isSafe({ model, checked: { symbolic, verdict, ending, properties } }: Searched): boolean {
  const isDecided = ({ name, verdict: own }: CheckedProperty) =>
    own !== 'unknown' || isLiveness(model.properties[name]!);
  const isComplete = symbolic !== undefined && ending === 'complete';
  const isKept = ({ kind, verdict: own }: CheckedProperty) =>
    !showsWitness(kind) && own.startsWith('holds');
  return (
    isComplete && verdict === 'unknown' && properties.every(isDecided) && properties.some(isKept)
  );
}

function foundText({ property, model, isKnown }: Violation): string {
  const { steps = [], cycleStart } = property.trace ?? {};
  const known = isKnown ? ' This is a known weakness of the protocol.' : '';
  const run =
    cycleStart === undefined
      ? `The shortest run has ${counted(steps.length, 'step')}`
      : 'The run never ends';
  return `“${property.says}” is violated.${known} ${run}, ${whereText(model)}.`;
}

/** The answer for a model that holds, if no further failure has led to a violation. */
function provenText(whole: Searched, further: readonly Searched[]): readonly string[] {
  const { model } = whole;
  const tried = further.map((one) => {
    const failure = `With ${oneFailureText(one.model)} alone`;
    if (one.checked.ending !== 'complete') {
      return `${failure}, it is not known: ${uncheckedText(one)}.`;
    }
    return one.checked.properties.some(({ verdict }) => verdict === 'unknown')
      ? `${failure}, the checker can’t confirm every property.`
      : `${failure}, there is no violation in all ${statesText(one)}${boundsText(one)}.`;
  });
  return [
    `It can’t go wrong ${sizeOf(model)}${faultBudgetText(model)}${boundsText(whole)}. No violation in all ${statesText(whole)} from the initial state.`,
    ...(tried.length === 0 ? [] : [tried.join(' ')]),
  ];
}

function whereText(model: Model): string {
  return `from the initial state, ${sizeOf(model)}${faultBudgetText(model)}`;
}

function statesText({ checked: { distinct, symbolic } }: Searched): string {
  return `${BigInt(symbolic?.states ?? distinct).toLocaleString('en')} ${distinct === 1 ? 'state' : 'states'}`;
}

function uncheckedText(searched: Searched): string {
  const isFull = searched.checked.ending === 'bytesMax';
  return `${isFull ? 'the browser has memory for' : 'the search has reached'} only the first ${statesText(searched)}`;
}

function boundsText({ checked: { properties, verdict } }: Searched): string {
  const verdicts = [verdict, ...properties.map((property) => property.verdict)];
  return verdicts.includes('holds in bounds') ? ' within the bounds of the model' : '';
}

/** The failure of a model with {@link furtherFailures}, such as `one pause`. */
function oneFailureText(model: Model): string {
  return `one ${furtherKinds.find((kind) => budgetOf(model, kind)?.max === 1) ?? 'failure'}`;
}

/** The numbers that bound a model, such as `for 3 servers, 2 terms, `. Those of failures are left out. */
function sizeOf({ parameters }: Model): string {
  const counters: readonly string[] = allFaultKinds.map((kind) => faultKinds[kind].counter);
  const numbers = Object.entries(parameters).flatMap(([name, value]) =>
    typeof value === 'number' && value > 0 && !counters.includes(name)
      ? amountText(name, value)
      : [],
  );
  return numbers.length === 0 ? '' : `for ${numbers.join(', ')}, `;
}

/** A parameter with its value: `3 servers`, `1 entry`, `margin 2`. */
export function amountText(name: string, value: number | string | boolean): string {
  if (typeof value !== 'number' || !/^[a-z]+[^su]s$/.test(name)) return `${name} ${value}`;
  return counted(value, name.replace(/ies$/, 'y').replace(/(?<=sh|ch)es$|s$/, ''), name);
}

/** The failures of a model, such as `with up to 1 crash and up to 2 partitions`. */
export function faultBudgetText(model: Model): string {
  const failures = allFaultKinds.flatMap((kind) => {
    const max = budgetOf(model, kind)?.max;
    if (max === undefined || max === 0) return [];
    const [one, many] = faultKinds[kind].noun;
    return max === 'unbounded' ? `any number of ${many}` : `up to ${counted(max, one, many)}`;
  });
  if (model.network.delivery === 'keeps') failures.push('lost and repeated messages');
  return failures.length === 0 ? 'without failures' : `with ${list.format(failures)}`;
}

const list = new Intl.ListFormat('en');
