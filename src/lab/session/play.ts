import { runTimingOf, withRunTiming } from '../../engine/system/time/clock-probe.ts';
import { budgetsOf, modelFor, type BudgetName, type Settings } from '../../traces/files/link.ts';
import {
  begin,
  branchOf,
  selectedNode,
  selectStep,
  type Run,
} from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import { ModelStepper, type Enabled } from '../../traces/simulation/stepper.ts';
import { fullLabelOf } from '../../engine/system/action.ts';
import type { Model } from '../../protocol/model.ts';

/** A model with the run that the reader plays. */
export interface Play {
  readonly settings: Settings;
  readonly model: Model;
  readonly session: Run;
}

/** A run with the settings of its model. */
export function playOf(settings: Settings, session: Run): Play {
  return { settings, model: selectedNode(session).model, session };
}

/**
 * Prepares another model of the protocol without showing it.
 *
 * @returns The model, and a notice if some steps are not possible in it.
 * @throws FaultlineError `FL1xx` for an invalid choice.
 */
export function inOtherModel(
  { settings: own, model, session: before }: Play,
  changes: Partial<Settings>,
  keepSteps = true,
): { readonly play: Play; readonly left: readonly string[] } {
  const settings = { ...own, ...changes };
  const branch = branchOf(before);
  const keepsStretches = keepSteps && branch.some(({ choice }) => choice < 0);
  const timing = keepsStretches ? runTimingOf(selectedNode(before).model) : {};
  const stepper = new ModelStepper(withRunTiming(modelFor(model.protocol, settings), timing));
  const labels = keepSteps
    ? branch.flatMap(({ taken }) => (taken ? fullLabelOf(taken.action) : []))
    : [];
  const { session, steps } = follow(begin(stepper, branch[0]?.choice), { steps: labels });
  const isWhole = steps === labels.length;
  const left = `Only ${steps} of the ${labels.length} steps are possible in this model.`;
  // Keep the selected step.
  const play = playOf(settings, selectStep(session, selectedNode(before).depth));
  return { play, left: isWhole ? [] : [left] };
}

/** A failure that the reader has chosen in the picture. */
interface WantedFailure {
  /** Whether an action is this failure. */
  readonly isWanted: (one: Enabled) => boolean;
  /** For a partition, the processes on one side. */
  readonly wall?: readonly string[] | undefined;
}

/**
 * The same run in a model that allows one more failure of a kind, and the index of that failure among the enabled actions.
 *
 * @returns Undefined if the failure isn't possible there either.
 */
export function withFailure(
  shown: Play,
  name: BudgetName,
  { isWanted, wall }: WantedFailure,
): { readonly play: Play; readonly choice: number } | undefined {
  const { budgets, walls = [] } = shown.settings;
  const max = budgetsOf(shown.model)[name] ?? 0;
  const allowed = { budgets: { ...budgets, [name]: typeof max === 'number' ? max + 1 : 1 } };
  const ways = [allowed, ...(wall === undefined ? [] : [{ ...allowed, walls: [...walls, wall] }])];
  for (const changes of ways) {
    const { play } = inOtherModel(shown, changes);
    const choice = selectedNode(play.session).enabled.findIndex(isWanted);
    if (choice >= 0) return { play, choice };
  }
  return undefined;
}
