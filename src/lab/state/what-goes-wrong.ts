import { linkedBudgets, type Settings } from '../../traces/files/link.ts';
import { allFaultKinds, budgetOf, faultKinds } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { counted } from '../../report/text-layout.ts';
import type { CheckedModel, CheckedProperty } from './worker-messages.ts';

/** A model, and what a check of it has found. */
export interface Searched {
  readonly model: Model;
  readonly checked: Pick<CheckedModel, 'verdict' | 'ending' | 'distinct' | 'properties'>;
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

/**
 * Answers whether a protocol can go wrong, and says where the searches have looked.
 *
 * @param whole - The search of the model that is open.
 * @param smaller - The searches with fewer failures.
 */
export function canGoWrongText(whole: Searched, smaller: readonly Searched[]): string {
  const worst = worstFound([whole, ...smaller]);
  const where = (model: Model) =>
    `from the initial state, ${sizeOf(model)}${faultBudgetText(model)}`;
  const { distinct, ending, verdict } = whole.checked;
  const states = `${distinct.toLocaleString('en')} ${distinct === 1 ? 'state' : 'states'}`;
  const unchecked = `${ending === 'bytesMax' ? 'the browser has memory for' : 'the search has reached'} only the first ${states}`;
  if (worst !== undefined) {
    const { property, model, isKnown } = worst;
    const { steps = [], cycleStart } = property.trace ?? {};
    const known = isKnown ? ', as is known of this protocol' : '';
    const way = cycleStart === undefined ? 'a shortest way there' : 'a short way there';
    const found = `It can go wrong${known}: “${property.says}” is violated. ${steps.length === 1 ? 'This step is' : `These ${steps.length} steps are`} ${way}, ${where(model)}.`;
    return isKnown && ending !== 'complete'
      ? `${found} Something else may go wrong, too: ${faultBudgetText(whole.model)}, ${unchecked}.`
      : found;
  }
  if (isProven(whole)) {
    const bounds = verdict === 'holds' ? '' : ' within these bounds';
    return `It can’t go wrong${bounds}. No violation in all ${states} ${where(whole.model)}.`;
  }
  if (ending === 'complete') {
    return `That is not known. There is no counterexample ${where(whole.model)}, but the checker can’t confirm every property. Checker has the details.`;
  }
  const proven = smaller.filter(isProven).map(({ model }) => faultBudgetText(model));
  const part = proven.length === 0 ? '' : ` It can’t go wrong ${proven.join(', or ')}.`;
  return `No violation so far, but ${unchecked} ${where(whole.model)}.${part}`;
}

/** The numbers that bound a model, such as `for servers=3, terms=2, `. Those of failures are left out. */
function sizeOf({ parameters }: Model): string {
  const counters: readonly string[] = allFaultKinds.map((kind) => faultKinds[kind].counter);
  const numbers = Object.entries(parameters).flatMap(([name, value]) =>
    typeof value === 'number' && value > 0 && !counters.includes(name) ? `${name}=${value}` : [],
  );
  return numbers.length === 0 ? '' : `for ${numbers.join(', ')}, `;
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
