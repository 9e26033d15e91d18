import type { Protocol } from '../../protocol/protocol.ts';
import { actionSentence } from '../../report/step-words.ts';
import type { Action } from '../../engine/system/action.ts';
import type { Settings } from '../../traces/files/link.ts';
import type { Step, Effects } from '../../traces/simulation/step.ts';
import { closedArrows, guardSurroundings } from './charts.ts';
import { linkToRun, openLink } from '../../traces/files/trace-link.ts';
import { selectedNode, tipOf, type Run } from '../../traces/simulation/run.ts';
import type { Followed } from '../../traces/simulation/script.ts';
import { cutNotices, followBranches, writtenBranches } from './branches.ts';
import { playOf, type Play } from './play.ts';

/** A session in a new version of its protocol. */
export interface Repeated extends Play {
  /** What could not be kept, in sentences. */
  readonly notices: readonly string[];
}

/**
 * Repeats the steps of all branches in a new version of the protocol, by their labels and as far as they are possible.
 *
 * @param before - The session with the old version.
 */
export function inNewVersion(
  protocol: Protocol,
  { settings, session: before }: { readonly settings: Settings; readonly session: Run },
): Repeated {
  const start = linkToRun(settings, { ...before, tip: 0, selected: 0 });
  const opened = openLink(protocol, start);
  const { session, current, cutCount } = followBranches(
    opened.session,
    writtenBranches(before),
    selectedNode(before).depth,
  );
  const { path, depth } = tipOf(before);
  const next = path[current.steps + 1]?.taken;
  const notices = [
    ...opened.problems.map(({ problem }) => problem),
    ...(next === undefined ? [] : [stopText(next, current, depth)]),
    ...cutNotices(cutCount),
  ];
  return { ...playOf(opened.settings, session), notices };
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
