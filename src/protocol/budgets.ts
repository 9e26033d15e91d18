/**
 * Budgets for work. A source is one type of stimulus, or one timer, of a role, and its budget lets
 * each process take it at most k times. The step beyond a budget stays enabled and only leaves the
 * bounds of the check, as with a constraint. So a budget never causes a deadlock or a fair cycle.
 * See ADR 40.
 */
import { memoize } from '../base/maps.ts';
import type { Model } from './model.ts';
import type { View } from './view.ts';

/**
 * How often each process of a role may take a stimulus or a timer, by role and then by the type of
 * the stimulus or the name of the timer. Restarts don't refill a budget, and a step that changes
 * nothing is free.
 *
 * @example
 * const budgets: Budgets = { writer: { begin: 3 }, server: { electionTimeout: 2 } };
 */
export type Budgets = Readonly<Record<string, Readonly<Record<string, number>>>>;

/** A type of stimulus, or a timer, of a role. */
export interface WorkSource {
  readonly role: string;
  readonly name: string;
}

/** The maximum number of times that a process may take one stimulus or timer. */
export interface SourceBudget extends WorkSource {
  readonly max: number;
}

/** The budgets as a list. */
export function listBudgets(budgets: Budgets = {}): readonly SourceBudget[] {
  return Object.entries(budgets).flatMap(([role, own]) =>
    Object.entries(own).map(([name, max]) => ({ role, name, max })),
  );
}

/** The inverse of {@link listBudgets}. A later budget of a source replaces an earlier one. */
export function budgetsFrom(list: readonly SourceBudget[]): Budgets {
  const ofRole = (role: string) =>
    Object.fromEntries(list.filter((one) => one.role === role).map(({ name, max }) => [name, max]));
  return Object.fromEntries(list.map(({ role }) => [role, ofRole(role)]));
}

/** How often a process may take this stimulus or timer. Infinity if it has no budget. */
export function budgetFor(budgets: Budgets | undefined, { role, name }: WorkSource): number {
  const own = listBudgets(budgets).find((one) => one.role === role && one.name === name);
  return own?.max ?? Infinity;
}

/**
 * Maps a model's `budgets` object to the stimuli and timers whose budget a step has exceeded.
 * Copies of a model share that object, and so share the entry.
 */
const exceeded = new WeakMap<Budgets, Set<string>>();

/** Records that a search has found a step that exceeds the budget of this stimulus or timer. */
export function noteExceeded(budgets: Budgets, { role, name }: WorkSource): void {
  exceeded.getOrInsertComputed(budgets, () => new Set()).add(JSON.stringify([role, name]));
}

/** Those budgets of a model that have cut off a run so far. Undefined if none has. */
export function limitingBudgets({ budgets = {} }: Pick<Model, 'budgets'>): Budgets | undefined {
  const limiting = listBudgets(budgets).filter(({ role, name }) =>
    exceeded.get(budgets)?.has(JSON.stringify([role, name])),
  );
  return limiting.length === 0 ? undefined : budgetsFrom(limiting);
}

/**
 * A model without its `budgets` for stimuli and timers. Traces are replayed, saved and shown in
 * such a model.
 */
export const withoutBudgets = memoize((model: Model): Model => {
  const { budgets, ...unlimited } = model;
  return budgets === undefined ? model : unlimited;
});

/**
 * The key of a hidden method of `View` that tells whether a budget is exceeded. Only the views that
 * a search makes have this method.
 */
export const overBudgetTest = Symbol.for('faultline.overBudgetTest');

/** Whether the step into a state has exceeded a budget. */
export function isOverBudget(view: View & { readonly [overBudgetTest]?: () => boolean }): boolean {
  return view[overBudgetTest]?.() === true;
}
