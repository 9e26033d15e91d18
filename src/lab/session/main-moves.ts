/** Decides what the four buttons of free play do in a state, or why they can do nothing. */
import { roleOf, type Action } from '../../engine/system/action.ts';
import { fillOf } from '../../protocol/valid-look.ts';
import { actionSentence } from '../../report/step-words.ts';
import type { BudgetName } from '../../traces/files/link.ts';
import type { Step } from '../../traces/simulation/step.ts';
import type { Enabled } from '../../traces/simulation/stepper.ts';
import { cutsOff, whyOutOfScope } from './faults.ts';
import type { WantedFailure } from './play.ts';

/** The faults that a reader can aim at a process. */
type ProcessFault = 'crash' | 'pause' | 'partition';

/** What a button does. Its `title` says so in words, or gives the reason why it is disabled. */
export type MainMove = { readonly title: string } & (
  | { readonly kind: 'step'; readonly choice: number }
  | ({ readonly kind: 'fault'; readonly name: BudgetName } & WantedFailure)
  | { readonly kind: 'repair' | 'disabled' }
);

/**
 * The four buttons, by their words. The last one partitions the network if nothing has failed.
 *
 * @param moves - The enabled actions, and then those that need a larger model.
 */
export function mainMoves(step: Step, moves: readonly Enabled[]) {
  const hasFailed = step.partition !== undefined || !step.state.processes.every(isRunning);
  const last = hasFailed
    ? ({ word: 'Heal', move: repairMove(moves) } as const)
    : ({ word: 'Split', move: aimedFault(step, 'partition') } as const);
  return [
    { word: 'Request', move: requestMove(step, moves) },
    { word: 'Crash', move: aimedFault(step, 'crash') },
    { word: 'Freeze', move: aimedFault(step, 'pause') },
    last,
  ] as const;
}

function requestMove(step: Step, moves: readonly Enabled[]): MainMove {
  const [main] = runningByRank(step);
  const requestAmong = (some: readonly Enabled[]) => {
    const requests = some.filter(({ action, isIdle }) => action.kind === 'stimulus' && !isIdle);
    return requests.find(({ action }) => isAt(action, main)) ?? requests[0];
  };
  // Prefer a request that the open model allows to one that needs a larger model.
  const request = requestAmong(step.enabled) ?? requestAmong(moves);
  return request === undefined
    ? { kind: 'disabled', title: 'No process accepts a request now.' }
    : { kind: 'step', title: actionSentence(request), choice: moves.indexOf(request) };
}

function repairMove(moves: readonly Enabled[]): MainMove {
  return moves.some(({ action }) => roleOf(action) === 'repair' || action.kind === 'restart')
    ? { kind: 'repair', title: 'Repair all failures' }
    : { kind: 'disabled', title: 'This model has no repair for what has failed.' };
}

/** A fault at the most important process that it can affect. */
function aimedFault(step: Step, name: ProcessFault): MainMove {
  const moves = runningByRank(step).map((id) => faultMove(step, name, id));
  const none = { kind: 'disabled', title: 'No process is running.' } as const;
  return moves.find(({ kind }) => kind === 'fault') ?? moves[0] ?? none;
}

/** The verb for each fault. */
export const faultVerbs = {
  crash: 'Crash',
  pause: 'Freeze',
  partition: 'Cut off',
} satisfies Record<ProcessFault, string>;

/** A fault at a process. A partition cuts the process off from all others. */
export function faultMove({ model, looks }: Step, name: ProcessFault, id: string): MainMove {
  const whyNot = whyOutOfScope(model, name, id);
  if (whyNot !== undefined) return { kind: 'disabled', title: whyNot };
  const title = `${faultVerbs[name]} ${looks.processes[id]?.name ?? id}`;
  if (name !== 'partition') {
    const isWanted = ({ action }: Enabled) =>
      action.kind === name && isAt(action, id) && !('during' in action);
    return { kind: 'fault', title, name, isWanted };
  }
  if (model.processes.length === 1) {
    return { kind: 'disabled', title: 'A partition needs two processes.' };
  }
  const isWanted = ({ action }: Enabled) => cutsOff(action, id, model);
  return { kind: 'fault', title, name, isWanted, wall: [id] };
}

/** The ids of the running processes. A leader or the holder of a lock comes first. */
function runningByRank({ state, looks }: Step): readonly string[] {
  const rankOf = (id: string) =>
    ['crown', 'padlock'].includes(fillOf(looks.processes[id] ?? {}) ?? '') ? 0 : 1;
  return state.processes
    .filter(isRunning)
    .map(({ id }) => id)
    .sort((one, other) => rankOf(one) - rankOf(other));
}

function isRunning({ alive, paused }: Step['state']['processes'][number]): boolean {
  return alive && paused !== true;
}

function isAt(action: Action, id: string | undefined): boolean {
  return 'process' in action && action.process === id;
}
