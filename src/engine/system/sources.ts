/** Connects budgets with steps: which budgets a step spends, and whether the charts have the sources that budgets name. */
import { FaultlineError, requireKind } from '../../base/errors.ts';
import {
  budgetsFrom,
  listBudgets,
  type Budgets,
  type SourceBudget,
} from '../../protocol/budgets.ts';
import type { Model } from '../../protocol/model.ts';
import { didYouMean } from '../../protocol/nearest.ts';
import { isObject } from '../../protocol/records.ts';
import { isTimerCalled, type Action } from './action.ts';
import { requireKnownName, stimuliAndTimers } from './declared-names.ts';

/** The type of the stimulus, or the name of the timer, that starts a step. Undefined for any other action. */
export function sourceNameOf(action: Action): string | undefined {
  if (action.kind === 'stimulus') return action.event.type;
  return action.kind === 'timeout' ? action.timer : undefined;
}

/** The budgets that an action of a process with this role spends. */
export function budgetsSpentBy(
  { budgets }: Model,
  role: string,
  action: Action,
): readonly SourceBudget[] {
  const source = sourceNameOf(action);
  if (source === undefined) return [];
  const isMeant = (name: string) =>
    action.kind === 'timeout' ? isTimerCalled(source, name) : source === name;
  return listBudgets(budgets).filter((one) => one.role === role && isMeant(one.name));
}

/**
 * The model with the budgets that a check applies: those of its protocol, and over them the given ones.
 *
 * @throws FaultlineError `FL108` for an invalid budget, `FL104` for a role or a source that doesn't exist.
 */
export function withBudgets(model: Model, given?: Budgets): Model {
  const declared = model.budgets ?? model.protocol.budgetsFor?.(model.parameters);
  const all = [declared, given].flatMap((one) => readBudgets(model, one));
  const used = all.filter(({ role }) => model.processes.some((one) => one.role === role));
  const isSame = used.length === 0 || (given === undefined && model.budgets !== undefined);
  return isSame ? model : { ...model, budgets: budgetsFrom(used) };
}

function readBudgets(model: Model, budgets: Budgets | undefined): readonly SourceBudget[] {
  if (budgets === undefined) return [];
  const isRecord = (value: unknown) => isObject(value) && !Array.isArray(value);
  const isNested = isRecord(budgets) && Object.values(budgets).every(isRecord);
  requireKind('"budgets"', budgets, 'a record by role, such as { writer: { begin: 3 } }', isNested);
  const roles = Object.keys(model.protocol.rolesFor(model.parameters));
  const unknown = Object.keys(budgets).find((role) => !roles.includes(role));
  if (unknown !== undefined) {
    throw new FaultlineError(
      'FL104',
      `A budget names the role "${unknown}", which doesn't exist.`,
      didYouMean(unknown, roles, `use ${roles.join(', ')}.`),
    );
  }
  const list = listBudgets(budgets);
  for (const { role, name, max } of list) {
    if (!Number.isSafeInteger(max) || max < 0) {
      throw new FaultlineError(
        'FL108',
        `The budget for "${name}" of "${role}" is ${typeof max === 'number' ? max : JSON.stringify(max)}, which is not valid.`,
        'give a whole number, 0 or more.',
      );
    }
    const use = `A budget of "${role}" names the stimulus or timer`;
    requireKnownName(model, { name, use, code: 'FL104', role, ...stimuliAndTimers });
  }
  return list;
}
