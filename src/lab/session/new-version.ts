import type { Protocol } from '../../protocol/protocol.ts';
import { actionSentence } from '../../report/step-words.ts';
import { fullLabelOf, type Action } from '../../engine/system/action.ts';
import type { Settings } from '../../traces/files/link.ts';
import type { Step, Effects } from '../../traces/simulation/step.ts';
import { closedArrows, guardSurroundings } from './charts.ts';
import { linkToRun, openLink } from '../../traces/files/trace-link.ts';
import {
  branchOf,
  isSameState,
  select,
  selectedNode,
  selectStep,
  tipsOf,
  withCycle,
  type Run,
} from '../../traces/simulation/run.ts';
import { follow, type Followed } from '../../traces/simulation/script.ts';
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
  const { cutCount: _, ...repeated } = repeatBranches(
    playOf(opened.settings, opened.session),
    before,
  );
  const problems = opened.problems.map(({ problem }) => problem);
  return { ...repeated, notices: [...problems, ...repeated.notices] };
}

/** Repeats all branches of a run from the initial state of another model, with their names and the selected step. Counts those that end early. */
export function repeatBranches(start: Play, before: Run): Repeated & { readonly cutCount: number } {
  let { session } = start;
  let cutCount = 0;
  const names = new Map<number, string>();
  const deleted = new Set<number>();
  let current = 0;
  let notices: readonly string[] = [];
  for (const tip of tipsOf(before)) {
    const labels = tip.path.flatMap(({ taken }) => (taken ? fullLabelOf(taken.action) : []));
    const followed = follow(select(session, 0), { steps: labels });
    session = followed.session;
    const end = session.selected;
    const next = tip.path[followed.steps + 1]?.taken;
    if (tip.id === before.tip) {
      current = end;
      notices = next === undefined ? [] : [stopText(next, followed, labels.length)];
    }
    if (next !== undefined) {
      if (!before.deleted.has(tip.id)) cutCount += 1;
      continue;
    }
    session = withOldCycle(session, before, tip.id);
    const name = before.names.get(tip.id);
    if (name !== undefined) names.set(end, name);
    if (before.deleted.has(tip.id)) deleted.add(end);
  }
  const there = select({ ...session, names, deleted }, current);
  const depth = Math.min(selectedNode(before).depth, selectedNode(there).depth);
  return { ...playOf(start.settings, selectStep(there, depth)), notices, cutCount };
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

/** Marks the current branch as a cycle, if it still is one. */
function withOldCycle(session: Run, before: Run, tip: number): Run {
  const cycle = before.cycles.get(tip);
  const branch = branchOf(session);
  const start = branch[cycle?.start ?? -1];
  const end = branch.at(-1);
  if (cycle === undefined || start === undefined || end === undefined) return session;
  return isSameState(start, end) ? withCycle(session, cycle) : session;
}
