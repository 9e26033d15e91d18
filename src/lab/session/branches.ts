import { fullLabelOf } from '../../engine/system/action.ts';
import type { TraceCycle } from '../../engine/verdict/trace.ts';
import { counted } from '../../report/text-layout.ts';
import {
  begin,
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

/** A branch as plain data, which another model or a later visit of the page can repeat. */
export interface WrittenBranch {
  /** The label of each step, or its index among the enabled actions. */
  readonly steps: readonly (string | number)[];
  readonly name: string | undefined;
  readonly cycle: TraceCycle | undefined;
  readonly isDeleted: boolean;
  readonly isCurrent: boolean;
}

/** All branches of a run, oldest first. */
export function writtenBranches(run: Run): readonly WrittenBranch[] {
  return tipsOf(run).map(({ id, path }) => ({
    steps: path.flatMap(({ taken }) => (taken ? fullLabelOf(taken.action) : [])),
    name: run.names.get(id),
    cycle: run.cycles.get(id),
    isDeleted: run.deleted.has(id),
    isCurrent: id === run.tip,
  }));
}

/** The result of repeating branches. */
export interface FollowedBranches {
  readonly session: Run;
  /** How many steps of the current branch could be repeated. */
  readonly current: Followed;
  /** The number of other branches that end early, without the deleted ones. */
  readonly cutCount: number;
}

/**
 * Repeats branches as far as they are possible.
 *
 * @param start - A run without steps.
 * @param depth - The step of the current branch to select.
 */
export function followBranches(
  start: Run,
  branches: readonly WrittenBranch[],
  depth: number,
): FollowedBranches {
  let session = start;
  let current = follow(start, { steps: [] });
  let cutCount = 0;
  const names = new Map<number, string>();
  const deleted = new Set<number>();
  for (const { steps, name, cycle, isDeleted, isCurrent } of branches) {
    const followed = follow(select(session, 0), { steps });
    session = followed.session;
    if (isCurrent) current = followed;
    if (followed.steps < steps.length) {
      if (!isDeleted && !isCurrent) cutCount += 1;
      continue;
    }
    const cycleStart = branchOf(session)[cycle?.start ?? -1];
    if (cycle && cycleStart && isSameState(cycleStart, selectedNode(session))) {
      session = withCycle(session, cycle);
    }
    if (name !== undefined) names.set(session.selected, name);
    if (isDeleted) deleted.add(session.selected);
  }
  const there = select({ ...session, names, deleted }, current.session.selected);
  return { session: selectStep(there, Math.min(depth, current.steps)), current, cutCount };
}

/**
 * A notice that says how many other branches could only be repeated in part. Empty if there are
 * none.
 */
export function cutNotices(cutCount: number): readonly string[] {
  if (cutCount === 0) return [];
  return [`${counted(cutCount, 'other branch is', 'other branches are')} cut short.`];
}

/** Adds the other branches to the run of a link, which holds only the current one. */
export function withOtherBranches(linked: Run, branches: readonly WrittenBranch[]): Run {
  const { stepper, depth } = selectedNode(linked);
  // Two actions can share a label, so the indices of the link are more exact.
  const [initial, ...steps] = branchOf(linked).map(({ choice }) => choice);
  const exact = branches.map((branch) => (branch.isCurrent ? { ...branch, steps } : branch));
  return followBranches(begin(stepper, initial), exact, depth).session;
}

/** Whether a run has every step and every name of another run. Deleted branches don't count. */
export function containsRun(run: Run, other: Run): boolean {
  const branches = writtenBranches(run);
  const isKept = ({ steps, name }: WrittenBranch) =>
    branches.some(
      (branch) =>
        steps.every((step, index) => step === branch.steps[index]) &&
        (name === undefined || name === branch.name),
    );
  return writtenBranches(other).every((branch) => branch.isDeleted || isKept(branch));
}
