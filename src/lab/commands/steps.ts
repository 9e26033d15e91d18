import { signal } from '@preact/signals';
import { actionStyles, envelopeOf } from '../../report/step-words.ts';
import { settingsOf, type BudgetName, type Settings } from '../../traces/files/link.ts';
import type { TraceFile } from '../../traces/files/trace-file.ts';
import { ModelStepper, type Enabled } from '../../traces/simulation/stepper.ts';
import { refusalText } from '../session/faults.ts';
import { withAllRepairs, withFurtherMove, type FurtherMove } from '../session/further-moves.ts';
import type { MainMove } from '../session/main-moves.ts';
import { swapped } from '../session/swap.ts';
import { furtherHere, movesHere, open, type OpenModel, type OpenProtocol } from '../state/lab.ts';
import { announcement, notices, problemOf, tellUndoable } from '../state/page.ts';
import { copyMarks, markOwnStep, offerReturn } from './discarded-runs.ts';
import { show, showPlay, type AddressKind } from './open.ts';
import { releaseMessage } from './pass-time.ts';
import { playing, stopPlaying } from './player.ts';
import {
  begin,
  enabledHere,
  stepsTo,
  restored,
  select,
  selectedNode,
  selectStep,
  shownTips,
  take,
  withBranchName,
  withoutBranch,
  type Run,
  tipOf,
} from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import { inOtherModel, withFailure, type Play } from '../session/play.ts';
import { hasClocks } from '../../protocol/model.ts';

const branchNotice = 'This is a new branch. Your earlier steps are kept under Branches.';

/** Does what a button stands for. A disabled button says why it does nothing. */
export function makeMove(move: MainMove): void {
  switch (move.kind) {
    case 'step':
      return takeAction(move.choice);
    case 'fault':
      return allowAndTake(move.name, move.isWanted, move.wall);
    case 'repair':
      return repairAll();
    case 'disabled':
      notices.value = [move.title];
  }
}

/** Takes the move with this index in {@link movesHere}. */
export function takeAction(choice: number): void {
  const shown = open.value;
  if (shown === undefined) return;
  const { session } = shown;
  const taken = enabledHere(shown)[choice];
  if (taken === undefined) {
    const further = furtherHere.value[choice - enabledHere(shown).length];
    if (further !== undefined) takeFurther(shown, further);
    return;
  }
  // Taking a step stops playback, except that time keeps passing.
  if (playing.value !== 'time') stopPlaying();
  const next = take(session, choice, taken);
  markOwnStep(selectedNode(next));
  if (taken.action.kind === 'deliver') releaseMessage(envelopeOf(taken.action));
  const isBranch = next.nodes.length > session.nodes.length && session.selected !== session.tip;
  show(next, isBranch ? 'place' : 'step');
  if (isBranch) {
    tellUndoable(branchNotice, () => {
      show(session, 'place');
    });
  } else notices.value = [];
}

function takeFurther(shown: OpenProtocol, further: FurtherMove): void {
  const larger = withFurtherMove(shown, further);
  takeIn(larger);
  if (larger.notice !== '') offerReturn(larger.notice, shown);
}

/** Repairs all failures that the protocol can repair, and says which remain. */
function repairAll(): void {
  const shown = open.value;
  if (shown === undefined) return;
  if (playing.value !== 'time') stopPlaying();
  const { play, notice } = withAllRepairs(shown);
  const { session } = shown;
  const isBranch =
    play.session.nodes.length > session.nodes.length && session.selected !== session.tip;
  notices.value = [];
  copyMarks(selectedNode(session), selectedNode(play.session));
  selectedNode(play.session)
    .path.slice(selectedNode(session).depth + 1)
    .forEach(markOwnStep);
  if (play.model === shown.model) show(play.session, isBranch ? 'place' : 'step');
  else showPlay(play);
  const text = `${isBranch ? branchNotice : ''} ${notice}`.trim();
  if (text !== '') offerReturn(text, shown);
}

/** Opens a larger model, and takes one of its enabled actions. */
function takeIn({ play, choice }: { readonly play: Play; readonly choice: number }): void {
  if (open.value) copyMarks(selectedNode(open.value.session), selectedNode(play.session));
  showPlay(play);
  takeAction(choice);
}

/**
 * Takes a failure. If the model doesn't allow it, the model is changed first.
 *
 * @param isWanted - Whether an action is this failure.
 * @param wall - For a partition, the processes on one side.
 */
export function allowAndTake(
  name: BudgetName,
  isWanted: (one: Enabled) => boolean,
  wall?: readonly string[],
): void {
  const shown = open.value;
  if (shown === undefined) return;
  const before = enabledHere(shown).findIndex(isWanted);
  if (before >= 0) {
    takeAction(before);
    return;
  }
  try {
    const allowed = withFailure(shown, name, { isWanted, wall });
    if (allowed === undefined) notices.value = [refusalText(shown.model, name)];
    else takeIn(allowed);
  } catch (error) {
    notices.value = [problemOf(error)];
  }
}

/** The indices of the moves in the order in which they are listed and numbered. */
export function shownOrder({ model }: OpenProtocol): readonly number[] {
  const kinds = Object.keys(actionStyles);
  const ids = model.processes.map(({ id }) => id);
  // The sort is stable, so moves of the same kind keep their order. A request stays with its
  // process even once it needs a larger model.
  return movesHere.value
    .map(({ action }, choice) => ({
      choice,
      kind: kinds.indexOf(action.kind),
      process: action.kind === 'stimulus' ? ids.indexOf(action.process) : 0,
    }))
    .sort((one, other) => one.kind - other.kind || one.process - other.process)
    .map(({ choice }) => choice);
}

/**
 * Selects a step of the branch by its number, or relative to the selected step. This stops
 * playback.
 */
export function goTo(where: { readonly step: number } | { readonly by: number }): void {
  const session = open.value?.session;
  if (session === undefined) return;
  stopPlaying();
  const depth = 'step' in where ? where.step : selectedNode(session).depth + where.by;
  showOtherStep(session, selectStep(session, depth), 'step');
}

/** Selects another step, and closes the notices, which are about the step that the reader leaves. */
function showOtherStep(before: Run, next: Run, how: AddressKind): void {
  if (next.selected !== before.selected) notices.value = [];
  show(next, how);
}

/** Swaps a step with the one before it, in a new branch, if the model allows it. */
export function swapWithBefore(step: number): void {
  const shown = open.value;
  if (shown === undefined) return;
  const swap = swapped(shown.session, step);
  if (swap.kind === 'refused') return;
  const made = swap.make();
  markOwnStep(selectedNode(made));
  show(made, 'place');
  tellUndoable(
    `Steps ${step - 1} and ${step} are swapped in a new branch, which reaches the same state.`,
    () => show(shown.session, 'place'),
  );
}

/** Selects any node of the tree. */
export function goToNode(id: number): void {
  const session = open.value?.session;
  if (session !== undefined) showOtherStep(session, select(session, id), 'place');
}

/** Starts in an initial state. */
export function beginIn(initial: number): void {
  const shown = open.value;
  if (shown !== undefined) show(begin(selectedNode(shown.session).stepper, initial), 'place');
}

/** Opens another model of the protocol and repeats all branches as far as they are possible. */
export function changeModel(changes: Partial<Settings>, keepSteps = true): void {
  const shown = open.value;
  if (shown === undefined) return;
  try {
    const { play, left } = inOtherModel(shown, changes, keepSteps);
    copyMarks(tipOf(shown.session), tipOf(play.session));
    showPlay(play, left);
  } catch (error) {
    notices.value = [problemOf(error)];
  }
}

/** Shows a trace from the worker, such as the one to an error in the spec. */
export function loadTrace(trace: TraceFile): void {
  const shown = open.value;
  if (shown !== undefined) loadSteps(shown, trace, []);
}

/** Shows the steps of a trace as far as they are possible. */
export function loadSteps(
  shown: OpenProtocol,
  trace: TraceFile,
  fairBecause: readonly string[],
): void {
  const { session: before } = shown;
  const actions = trace.steps.map(({ action }) => action);
  const { stepper } = selectedNode(before);
  const { time = stepper.model.time, faults } = trace;
  // Use the trace's timing if it differs from the open model's: the check may have chosen a finer
  // tick, or added clocks.
  const lacksClocks = trace.start.now !== undefined && !hasClocks(stepper.model);
  const own =
    time.tick === stepper.model.time.tick && !lacksClocks
      ? stepper
      : new ModelStepper({ ...stepper.model, time, faults, ...(lacksClocks && { clocks: {} }) });
  const isSameRoot = own === stepper && before.nodes[0]?.choice === trace.initial;
  const from: Run = isSameRoot ? select(before, 0) : begin(own, trace.initial);
  const { cycleStart } = trace;
  const { session, steps } = follow(from, { steps: actions, cycleStart, fairBecause });
  show(session, 'place');
  notices.value =
    steps === actions.length
      ? []
      : [`Only ${steps} of the ${actions.length} steps of the trace are possible.`];
}

/**
 * Applies a mutation in the smallest model that shows the bug, unless the reader's own model keeps
 * more of the run. Without a mutation, restores the protocol and keeps the model, so that both can
 * be compared.
 */
export function applyMutation(mutation: string | undefined): void {
  const shown = open.value;
  if (shown === undefined) return;
  if (mutation !== undefined) {
    const smallest = { mutation, size: undefined, parameters: {}, budgets: {} };
    const isOwnBetter = stepsKept(shown, { mutation }) > stepsKept(shown, smallest);
    changeModel(isOwnBetter && shown.settings.mutation === undefined ? { mutation } : smallest);
    return;
  }
  const mended = { ...shown.model, mutation: undefined };
  changeModel(settingsOf(mended, shown.settings.spec).settings);
}

/**
 * The number of steps of the branch that another model can repeat. 0 if the protocol rejects that
 * model.
 */
function stepsKept(shown: OpenProtocol, changes: Partial<Settings>): number {
  if (tipOf(shown.session).depth === 0) return 0;
  try {
    const atEnd = { ...shown, session: select(shown.session, shown.session.tip) };
    return selectedNode(inOtherModel(atEnd, changes).play.session).depth;
  } catch {
    return 0;
  }
}

/**
 * Whether the open model is the one that its mutation declares, in which the bug is known to show.
 */
export function isSmallest({ settings: { size, parameters, budgets } }: OpenModel): boolean {
  const chosen = [...Object.keys(parameters), ...Object.keys(budgets)];
  return size === undefined && chosen.length === 0;
}

/** Two branches to compare, by their last nodes, and the selected step of each. */
export interface Comparing {
  readonly left: number;
  readonly right: number;
  readonly leftStep: number;
  readonly rightStep: number;
}

/** The comparison that is open; undefined if there is none. */
export const comparing = signal<Comparing | undefined>(undefined);

/** The name of a branch: the reader's, or its position in the list. */
export function branchName(session: Run, tip: number): string {
  const own = session.names.get(tip);
  if (own !== undefined) return own;
  const place = shownTips(session).findIndex(({ id }) => id === tip);
  return place < 0 ? 'a deleted branch' : `branch ${place + 1}`;
}

/** Renames a branch. */
export function renameBranch(tip: number, name: string): void {
  const session = open.value?.session;
  if (session === undefined) return;
  const next = withBranchName(session, tip, name);
  show(next);
  announcement.value = `The branch is now called ${branchName(next, tip)}.`;
}

/** Hides a branch. It can be restored from the list of branches. */
export function deleteBranch(tip: number): void {
  const session = open.value?.session;
  if (session === undefined) return;
  const name = branchName(session, tip);
  if (comparing.value?.left === tip || comparing.value?.right === tip) comparing.value = undefined;
  show(withoutBranch(session, tip), 'place');
  tellUndoable(`Deleted ${name}. You can restore it under Branches.`, () => {
    show(session, 'place');
  });
}

/** Restores a deleted branch. */
export function restoreBranch(tip: number): void {
  const session = open.value?.session;
  if (session !== undefined) show(restored(session, tip));
}

/** Compares a branch with the current one, starting at their last states. */
export function compareWith(right: number): void {
  const session = open.value?.session;
  if (session === undefined) return;
  const left = session.tip;
  const endOf = (tip: number) => stepsTo(session, tip).length - 1;
  comparing.value = { left, right, leftStep: endOf(left), rightStep: endOf(right) };
  announcement.value = `${branchName(session, left)} beside ${branchName(session, right)}.`;
}

/** Selects the step of one branch whose state is compared. */
export function compareStep(side: 'left' | 'right', step: number): void {
  const now = comparing.value;
  if (now !== undefined) comparing.value = { ...now, [`${side}Step`]: step };
}
