/** How the reference interpreter counts faults, stimuli and timeouts against their budgets. */
import { budgetOf, isCounted, isInScope, limitOf, type FaultKind } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import type { Action } from '../system/action.ts';
import { noteExceeded } from '../../protocol/budgets.ts';
import { budgetsSpentBy } from '../system/sources.ts';
import type { ReferenceProcess, ReferenceState } from './reference-state.ts';

/**
 * Whether a fault cannot affect a process. True when the model excludes the fault or `id` is not a
 * process.
 */
export function isSpared(model: Model, fault: FaultKind, id: string): boolean {
  const budget = budgetOf(model, fault);
  const process = model.processes.find((each) => each.id === id);
  if (budget === undefined || process === undefined || limitOf(budget) === 0) return true;
  return !isInScope(budget, process);
}

/** The state after one more fault of a kind; undefined when that exceeds a budget. */
export function spendBudget(
  model: Model,
  state: ReferenceState,
  fault: FaultKind,
  id: string,
): ReferenceState | undefined {
  const budget = budgetOf(model, fault);
  const ticksPerError = fault === 'drift' ? (model.ticksPerError ?? 1) : 1;
  const limits = {
    [fault]: isCounted(model, fault)
      ? Math.min(limitOf(budget) / ticksPerError, model.faults.total ?? Infinity)
      : Infinity,
    [`${fault} at ${id}`]: budget?.maxEach ?? Infinity,
    all: model.faults.total ?? Infinity,
  };
  const used: Record<string, number> = { ...state.used };
  if (model.flagged?.includes(fault) && !isCounted(model, fault)) used[fault] = 1;
  for (const [name, limit] of Object.entries(limits)) {
    if (limit === Infinity) continue;
    used[name] = (used[name] ?? 0) + 1;
    if (used[name] > limit) return undefined;
  }
  return { ...state, used };
}

/** The key that `ReferenceState.used` gets once the budget of a stimulus or timer is exceeded. */
export const overBudgetKey = 'over budget';

const workKeyStart = 'work ';

/** How many steps have counted against the budget of a stimulus or timer. */
export function workSpentIn({ used }: ReferenceState): number {
  const counts = Object.entries(used).filter(([key]) => key.startsWith(workKeyStart));
  return counts.reduce((sum, [, count]) => sum + count, 0);
}

/** The state after a process has taken a stimulus or a timer, even beyond its budget. */
export function withWorkSpent(
  model: Model,
  state: ReferenceState,
  { declaration: { id, role } }: ReferenceProcess,
  action: Action,
): ReferenceState {
  if (model.budgets === undefined) return state;
  const used: Record<string, number> = { ...state.used };
  for (const budget of budgetsSpentBy(model, role, action)) {
    const key = `${workKeyStart}${budget.name} at ${id}`;
    used[key] = (used[key] ?? 0) + 1;
    if (used[key] <= budget.max) continue;
    used[overBudgetKey] = 1;
    noteExceeded(model.budgets, budget);
  }
  return { ...state, used };
}

/**
 * The state after a clock has gained or lost some ticks. One unit of the drift budget covers
 * `ticksPerError` ticks, and is spent with the first of them.
 */
export function spendDrift(
  model: Model,
  state: ReferenceState,
  id: string,
  ticks: number,
): ReferenceState | undefined {
  const { ticksPerError = 1 } = model;
  const name = `spare drift at ${id}`;
  const { [name]: spare = 0, ...others } = state.used;
  const errors = Math.max(0, Math.ceil((ticks - spare) / ticksPerError));
  const left = spare + errors * ticksPerError - ticks;
  const used = left === 0 ? others : { ...others, [name]: left };
  let after: ReferenceState | undefined = { ...state, used };
  for (let count = 0; after !== undefined && count < errors; count += 1)
    after = spendBudget(model, after, 'drift', id);
  return after;
}
