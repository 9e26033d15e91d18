import { runTimingOf, withRunTiming } from '../../engine/system/time/clock-probe.ts';
import { budgetsOf, modelFor, type BudgetName, type Settings } from '../../traces/files/link.ts';
import { begin, selectedNode, type Run } from '../../traces/simulation/run.ts';
import { ModelStepper, type Enabled } from '../../traces/simulation/stepper.ts';
import type { Model } from '../../protocol/model.ts';
import { cutNotices, followBranches, writtenBranches } from './branches.ts';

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
 * Prepares another model of the protocol without showing it, and repeats all branches there.
 *
 * @returns The model, and notices if some steps are not possible in it.
 * @throws FaultlineError `FL1xx` for an invalid choice.
 */
export function inOtherModel(
  { settings: own, model, session: before }: Play,
  changes: Partial<Settings>,
  keepSteps = true,
): { readonly play: Play; readonly left: readonly string[] } {
  const settings = { ...own, ...changes };
  const keepsStretches = keepSteps && before.nodes.some(({ choice }) => choice < 0);
  const timing = keepsStretches ? runTimingOf(selectedNode(before).model) : {};
  const stepper = new ModelStepper(withRunTiming(modelFor(model.protocol, settings), timing));
  const branches = keepSteps ? writtenBranches(before) : [];
  const start = begin(stepper, before.nodes[0]?.choice);
  const { session, current, cutCount } = followBranches(
    start,
    branches,
    selectedNode(before).depth,
  );
  const count = branches.find(({ isCurrent }) => isCurrent)?.steps.length ?? 0;
  const left =
    current.steps < count
      ? [`Only ${current.steps} of the ${count} steps are possible in this model.`]
      : [];
  return { play: playOf(settings, session), left: [...left, ...cutNotices(cutCount)] };
}

/** A failure that the reader has chosen in the picture. */
export interface WantedFailure {
  /** Whether an action is this failure. */
  readonly isWanted: (one: Enabled) => boolean;
  /** For a partition, the processes on one side. */
  readonly wall?: readonly string[] | undefined;
}

/**
 * The same run in a model that allows one more failure of a kind, and the index of that failure
 * among the enabled actions.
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
