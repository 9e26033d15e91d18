/**
 * Connects the budgets of stimuli and timers with steps. The stimulus or timer that a budget limits
 * is called its *source*. This file finds the budgets that a step spends, and checks that their
 * sources exist.
 */
import { FaultlineError, requireKind } from '../../base/errors.ts';
import {
  budgetsFrom,
  listBudgets,
  type Budgets,
  type SourceBudget,
} from '../../protocol/budgets.ts';
import { namesOfTimer, timerNamesIn, type Names } from '../statechart/names.ts';
import { chartsEver, modelsEver } from '../../protocol/model-variants.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { didYouMean } from '../../protocol/nearest.ts';
import { isTimerCalled, type Action } from './action.ts';
import { matchesType } from '../statechart/chart.ts';
import { eventsIn, requireKnownName } from './declared-names.ts';

/**
 * The type of the stimulus, or the name of the timer, that starts a step. Undefined for any other
 * action.
 */
export function sourceNameOf(action: Action): string | undefined {
  if (action.kind === 'stimulus') return action.event.type;
  return action.kind === 'timeout' ? action.timer : undefined;
}

/** The budgets that an action of a process with this role spends. */
export function budgetsSpentBy(
  { budgets, processes }: Model,
  role: string,
  action: Action,
): readonly SourceBudget[] {
  const source = sourceNameOf(action);
  if (source === undefined) return [];
  const { chart } = processes.find((one) => one.role === role)!;
  const aliases = action.kind === 'timeout' ? namesOfTimer(chart, source) : [];
  return listBudgets(budgets).filter(
    (one) =>
      one.role === role && [source, ...aliases].some((name) => isTimerCalled(name, one.name)),
  );
}

/**
 * The model with the budgets that a check applies: those of its protocol, overridden by the given
 * ones.
 *
 * @throws FaultlineError `FL108` for an invalid budget, `FL104` for a role or a source that doesn't
 * exist.
 */
export function withBudgets(model: Model, given?: Budgets): Model {
  const read = (budgets: Budgets | undefined) =>
    readBudgets(model, budgets).filter((one) => hasSource(model, one));
  if (model.budgets !== undefined && given === undefined) return model;
  const own = model.budgets
    ? listBudgets(model.budgets)
    : read(model.protocol.budgetsFor?.(model.parameters));
  const all = [...own, ...read(given)];
  return all.length === 0 ? model : { ...model, budgets: budgetsFrom(all) };
}

/**
 * Whether the role has the stimulus or timer that a budget names, with the current parameters. It
 * may exist only with other parameter values, like a timer whose delay is a parameter.
 */
function hasSource({ processes }: Model, { role, name }: SourceBudget): boolean {
  const players = processes.filter((one) => one.role === role);
  return players.some(({ chart }) => {
    const { known, mayGrow } = sourcesIn(players, chart, name);
    return mayGrow || known.some((source) => isTimerCalled(source, name));
  });
}

/**
 * The stimuli and timers of a role. If its stimuli depend on the state, any event of its chart may
 * be one.
 */
function sourcesIn(
  players: readonly ProcessDeclaration[],
  chart: ProcessDeclaration['chart'],
  name: string,
): Names {
  const timers = timerNamesIn(chart);
  const fixed = players.flatMap(({ stimuli }) => stimuli.map(({ type }) => type));
  if (players.every(({ chooseStimuli }) => chooseStimuli === undefined))
    return { known: [...fixed, ...timers.known], mayGrow: timers.mayGrow };
  const events = eventsIn(chart, name);
  const isMatched = events.known.some((one) => matchesType(one, name));
  return {
    known: [...events.known, ...timers.known],
    mayGrow: isMatched || events.mayGrow || timers.mayGrow,
  };
}

function readBudgets(model: Model, budgets: Budgets | undefined): readonly SourceBudget[] {
  if (budgets === undefined) return [];
  requireKind('"budgets"', budgets, 'a record by role, such as { writer: { begin: 3 } }');
  for (const [role, own] of Object.entries(budgets))
    requireKind(
      `"budgets" of "${role}"`,
      own,
      'a record by stimulus or timer, such as { begin: 3 }',
    );
  const roles = Object.keys(model.protocol.rolesFor(model.parameters));
  const unknown = Object.keys(budgets).find(
    (role) => !roles.includes(role) && chartsEver(model.protocol, role).next().done,
  );
  if (unknown !== undefined) {
    throw new FaultlineError(
      'FL104',
      `A budget names the role "${unknown}", which doesn't exist.`,
      didYouMean(unknown, roles, `use ${roles.join(', ')}.`),
    );
  }
  const list = listBudgets(budgets);
  for (const budget of list) {
    if (!Number.isSafeInteger(budget.max) || budget.max < 0) {
      throw new FaultlineError(
        'FL108',
        `The budget for "${budget.name}" of "${budget.role}" is not valid.`,
        'give a whole number, 0 or more.',
      );
    }
    requireSource(model, budget);
  }
  return list;
}

/**
 * Requires that a budget names a stimulus or a timer of its role, with these parameters or with
 * others.
 */
function requireSource(model: Model, budget: SourceBudget): void {
  const { role, name } = budget;
  const players = model.processes.filter((one) => one.role === role);
  if (players.length === 0 || hasSource(model, budget)) return;
  for (const other of modelsEver(model.protocol)) if (hasSource(other, budget)) return;
  const isEvent = players.some(({ chart }) => eventsIn(chart, name).known.includes(name));
  requireKnownName(model, {
    name,
    use: `A budget of "${role}" names${isEvent ? '' : ' the stimulus or timer'}`,
    code: 'FL104',
    role,
    namesIn: (chart) => sourcesIn(players, chart, name),
    isMeant: isTimerCalled,
    otherMeaning: isEvent
      ? 'is an event of its chart, but neither a stimulus nor the name of a timer'
      : undefined,
  });
}
