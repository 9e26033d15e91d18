import type { Protocol } from '../../protocol/protocol.ts';
import { actionSentence } from '../../report/step-words.ts';
import type { Action } from '../../engine/system/action.ts';
import type { Settings } from '../../traces/files/link.ts';
import type { Step, Effects } from '../../traces/simulation/step.ts';
import { closedArrows, guardSurroundings } from './charts.ts';
import { linkToRun, openLink } from '../../traces/files/trace-link.ts';
import { selectedNode, tipOf, type Run } from '../../traces/simulation/run.ts';
import { follow, type Followed } from '../../traces/simulation/script.ts';
import { cutNotices, followBranches, writtenBranches, type WrittenBranch } from './branches.ts';
import { playOf, type Play } from './play.ts';

/** A session in a new version of its protocol. */
export interface Repeated extends Play {
  /** What could not be kept, in sentences. */
  readonly notices: readonly string[];
  /**
   * The full branches that this version can only partly repeat. A later version may allow them
   * again.
   */
  readonly cut: readonly WrittenBranch[];
}

/**
 * Repeats the steps of all branches in a new version of the protocol, by their labels and as far as
 * they are possible.
 *
 * @param before - The session with the old version.
 * @param cutEarlier - The branches that earlier versions have cut short. Those that are possible
 *   again join the run.
 */
export function inNewVersion(
  protocol: Protocol,
  { settings, session: before }: { readonly settings: Settings; readonly session: Run },
  cutEarlier: readonly WrittenBranch[] = [],
): Repeated {
  const start = linkToRun(settings, { ...before, tip: 0, selected: 0 });
  const opened = openLink(protocol, start);
  const isCut = ({ steps }: WrittenBranch) =>
    follow(opened.session, { steps }).steps < steps.length;
  const branches = writtenBranches(before);
  const restored = cutEarlier.filter((branch) => !isCut(branch));
  const cutNow = branches.filter((branch) => !branch.isDeleted && isCut(branch));
  const { path, depth } = tipOf(before);
  // The reader returns to the branch that was current, unless they have left it since.
  const shown = branches.find(({ isCurrent }) => isCurrent);
  const resumed = restored.find((branch) => branch.isCurrent && shown && continues(branch, shown));
  const selected = selectedNode(before).depth;
  const { session, current, cutCount } = followBranches(
    opened.session,
    [...branches, ...restored].map((branch) => ({
      ...branch,
      isCurrent: branch === (resumed ?? shown),
    })),
    selected === depth ? Infinity : selected,
  );
  const next = path[current.steps + 1]?.taken;
  const notices = [
    ...opened.problems.map(({ problem }) => problem),
    ...(next === undefined ? [] : [stopText(next, current, depth)]),
    ...cutNotices(cutCount),
    ...(cutNow.length > 0 ? ['To get these steps back, undo your edit and save the file.'] : []),
    ...(restored.length > 0 ? ['The steps that an earlier version cut short are back.'] : []),
  ];
  const cut = [...cutEarlier.filter((branch) => !restored.includes(branch)), ...cutNow];
  return { ...playOf(opened.settings, session), notices, cut };
}

function continues(branch: WrittenBranch, start: WrittenBranch): boolean {
  return start.steps.every((step, index) => step === branch.steps[index]);
}

/** Says where and why a branch could not be continued. */
function stopText(next: Effects, { session, steps, problem }: Followed, all: number): string {
  const kept = steps === 0 ? 'none' : `only ${steps}`;
  const why =
    problem === undefined ? whyNot(selectedNode(session), next.action) : 'the spec throws an error';
  return `The new version allows ${kept} of the ${all} steps. Step ${steps + 1} was "${actionSentence(next)}", but ${why}.`;
}

/** Why an action is not possible in the selected state, as a phrase. */
function whyNot(here: Step, action: Action): string {
  const { charts } = here;
  const named = [
    ...('from' in action ? [action.from] : []),
    ...('process' in action ? [action.process] : []),
  ];
  const missing = named.find((id) => !charts.some((chart) => chart.id === id));
  if (missing !== undefined) return `there is no process ${missing}`;
  const trigger = triggerOf(action);
  const chart = charts.find(({ id }) => id === named.at(-1));
  if (trigger === undefined || chart === undefined) return 'the model does not allow it now';
  const closed = closedArrows(chart, guardSurroundings(here)).find(
    ({ arrow }) => arrow.trigger === trigger,
  );
  return closed?.why ?? `${chart.id} has no transition for ${trigger} in its state`;
}

function triggerOf(action: Action): string | undefined {
  switch (action.kind) {
    case 'deliver':
      return action.message.type;
    case 'stimulus':
      return action.event.type;
    case 'timeout':
      return action.timer;
    default:
      return undefined;
  }
}
