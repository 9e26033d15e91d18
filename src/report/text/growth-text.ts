import type { ExplainedCheck } from '../../check/explain.ts';
import type { Growth } from '../../searches/growth.ts';
import type { RunBound } from '../../engine/verdict/run-bound.ts';
import { counted, grouped, onOneLine, wrap } from '../text-layout.ts';
import { listBudgets, type Budgets, type SourceBudget } from '../../protocol/budgets.ts';

/** The maximum number of growing values to name. */
const growthMax = 4;

/** The fields about bounds and growth. Both a result and its JSON form have them. */
export type Bounded = Pick<ExplainedCheck, 'bound' | 'growth' | 'climbed'>;

/** The runs within a bound: `with up to 10 timeouts and stimuli (105 694 states)`. */
export function runsText({ counts, max, states }: RunBound): string {
  const one = counts.replace('s and stimuli', ' or stimulus').replace('steps', 'step');
  return `with up to ${counted(max, one, counts)} (${counted(states, 'state')})`;
}

/** The runs within some budgets: `with up to 3 × begin for each writer`. */
export function budgetsText(budgets: Budgets): string {
  const parts = listBudgets(budgets).map(({ role, name, max }) => {
    const source = /^\d/.test(name) ? `timeout ${name}` : name;
    return `${grouped(max)} × ${source} for each ${role}`;
  });
  return onOneLine(`with up to ${parts.join(' and ')}`);
}

/**
 * The option of the command that sets some budgets, for a protocol with these parameters:
 * `--budget writer.begin=4`.
 */
export function budgetOptionText(budgets: readonly SourceBudget[], parameters: object): string {
  const flag = Object.hasOwn(parameters, 'budget') ? '--option:budget' : '--budget';
  const values = budgets.map(({ role, name, max }) => `${role}.${name}=${max}`);
  const forShell = (value: string) =>
    /^[\w.=:/@-]+$/.test(value) ? value : `'${value.replaceAll("'", `'\\''`)}'`;
  return onOneLine(values.map((value) => `${flag} ${forShell(value)}`).join(' '));
}

/** The option that raises each of some budgets by one. */
export function higherBudgetsText(budgets: Budgets, parameters: object): string {
  const higher = listBudgets(budgets).map((one) => ({ ...one, max: one.max + 1 }));
  return budgetOptionText(higher, parameters);
}

/** Says that a bound has left out some runs, and why there are such runs. */
function longerRunsText(result: Bounded): string {
  const {
    bound,
    growth: [growing],
  } = result;
  if (growing === undefined || bound?.isChosen !== true) return 'There are longer runs.';
  return `There are longer runs, because ${keepsGrowingText(growing.what)}.${climbedText(result)}`;
}

/**
 * A sentence, with a leading space, about the highest values that growing numbers reached. Empty if
 * none got high.
 */
export function climbedText({ climbed = [] }: Bounded): string {
  return climbed.length === 0 ? '' : ` Random runs took ${valuesText(climbed)}.`;
}

/** Some numbers with their last values: "`id` of client to 3 429, `tries` of client to 25". */
export function valuesText(all: NonNullable<Bounded['climbed']>): string {
  // Name each value once, because equal values are usually copies of one counter.
  const values = all.filter((one) => one === all.find(({ most }) => most === one.most));
  // Always name the lowest value too, because it shows which thresholds the check may not have
  // reached.
  const named =
    values.length > growthMax ? [...values.slice(0, growthMax - 1), values.at(-1)!] : values;
  return onOneLine(
    named
      .map(
        ({ what, most }) =>
          `${quoted(what)} to ${Math.abs(most) < 1e15 ? grouped(most) : most.toExponential(0)}`,
      )
      .join(', '),
  );
}

function quoted(what: string): string {
  return what.replace(/^(\S+) of /, '`$1` of ');
}

/** What a check has completed, in sentences. Undefined without a bound. */
export function boundText(result: Bounded): string | undefined {
  const { bound } = result;
  return bound && `Every run ${runsText(bound)} was checked. ${longerRunsText(result)}`;
}

/** A clause such as "`request` of form keeps growing". */
export function keepsGrowingText(what: string): string {
  if (what.startsWith('messages to ')) return onOneLine(`${what} keep piling up`);
  return onOneLine(`${quoted(what)} keeps growing`);
}

/**
 * Lines about the values that kept growing until a check was cut short. Empty if nothing grew, or
 * if the verdict names them.
 */
export function growthLines(
  { growth, bound, model }: ExplainedCheck,
  columns: number,
): readonly string[] {
  if (growth.some(({ hasEqualItems }) => hasEqualItems)) return equalItemsLines(growth, columns);
  const isInBudgets = model.budgets !== undefined && growth[0]?.bound.startsWith('budgets');
  if (growth.length === 0 || bound !== undefined || isInBudgets) return [];
  const named = growth.slice(0, growthMax).map(({ what, most }) => `${what} (${grouped(most)})`);
  return wrap(onOneLine(`Grew during the search: ${named.join(', ')}.`), columns);
}

/**
 * A warning about the values that keep growing, printed while a search that the user chose with an
 * option is still running.
 *
 * @param flags - The options that keep the check from choosing a bound.
 */
export function growingLines(
  growth: readonly Growth[],
  flags: string,
  columns: number,
): readonly string[] {
  if (growth[0]?.hasEqualItems === true) return equalItemsLines(growth, columns);
  // Where data grows, messages often grow because they contain it.
  const { what, most } = growth.find((one) => !one.what.startsWith('messages to ')) ?? growth[0]!;
  const text = `Growing: ${what}, now ${grouped(most)}. This search may never end. Without ${flags}, the check ends by itself.`;
  return wrap(onOneLine(text), columns);
}

/**
 * A warning about Sets that hold equal items more than once. The suggested code is on its own
 * lines, so that it can be copied.
 */
function equalItemsLines(growth: readonly Growth[], columns: number): readonly string[] {
  const sets = growth.filter(({ hasEqualItems }) => hasEqualItems).map(({ what }) => what);
  const text = `A Set in ${sets.join(', and in ')} holds equal items more than once. JavaScript compares records and arrays by identity, so adding one again makes a new state, and the search may never end. Instead of new Set([...items, item]) or add(item), write:`;
  return [
    ...wrap(onOneLine(text), columns),
    "  import { valueSet } from 'faultline';",
    '  valueSet([...items, item])',
  ];
}
