import { sameSlots } from '../../engine/explore/transition-system.ts';
import { fullLabelOf } from '../../engine/system/action.ts';
import { memoizeLast } from './memoize-last.ts';
import type { Enabled, ModelStepper, StepToTake } from './stepper.ts';
import type { Trace, TraceCycle } from '../../engine/verdict/trace.ts';
import { Step } from './step.ts';

/**
 * All steps that were tried, as a tree. Acting in the past starts a new branch.
 *
 * A run is immutable; every change returns a new one.
 */
export interface Run {
  /** All steps of the tree. Parents come before their children. */
  readonly nodes: readonly Step[];
  /** The last node of the current branch. */
  readonly tip: number;
  /** The selected node, which is on the current branch. */
  readonly selected: number;
  /** Cycles, by the last node of their branch. */
  readonly cycles: ReadonlyMap<number, TraceCycle>;
  /** The names that the user has given to branches, by the last node of each branch. */
  readonly names: ReadonlyMap<number, string>;
  /** The last nodes of deleted branches, which can be restored. */
  readonly deleted: ReadonlySet<number>;
}

/** The selected step. */
export function selectedNode(session: Run): Step {
  return session.nodes[session.selected] as Step;
}

/** The last step of the current branch. */
export function tipOf({ nodes, tip }: Run): Step {
  return nodes[tip] as Step;
}

/** The actions that are enabled after the selected step. */
export function enabledHere({ session }: { readonly session: Run }): readonly Enabled[] {
  return selectedNode(session).enabled;
}

/** The steps from the initial state to this one, both included. */
export function stepsTo({ nodes }: Run, id: number): readonly Step[] {
  return nodes[id]?.path ?? [];
}

/** The nodes of the current branch. */
export const branchOf: (session: Run) => readonly Step[] = memoizeLast(
  (session) => tipOf(session).path,
);

/** The current branch as a trace, with its cycle. */
export function traceOf(session: Run): Trace {
  return tipOf(session).traceWith(session.cycles.get(session.tip));
}

/** The earlier step of the branch whose state an action returns to; undefined if there is none. */
export function leadsBackTo(session: Run, taken: Enabled): number | undefined {
  return selectedNode(session).path.find((step) => isSameState(step, taken))?.depth;
}

/**
 * Takes an action in the selected state. An action that was taken there before follows its branch;
 * any other starts a new one.
 *
 * @param choice - The index of the enabled action.
 */
export function take(session: Run, choice: number, taken: Enabled): Run {
  const { stepper } = selectedNode(session);
  const stretch = 'ms' in taken.action ? stepper.stretchChoice(taken.action) : undefined;
  return takeAll(session, [{ choice: stretch ?? choice, taken }]);
}

/**
 * Takes several steps, each like {@link take}.
 *
 * Cost: one copy of the session. A copy per step would take minutes for a long trace.
 */
export function takeAll(session: Run, steps: readonly StepToTake[]): Run {
  const children = new Map<number, Step[]>();
  for (const node of session.nodes) {
    if (node.before === undefined) continue;
    const siblings = children.get(node.before.id);
    if (siblings === undefined) children.set(node.before.id, [node]);
    else siblings.push(node);
  }
  let known = session.selected;
  let done = 0;
  for (; done < steps.length; done += 1) {
    const again = children.get(known)?.find(({ choice }) => choice === steps[done]?.choice);
    if (again === undefined) break;
    known = again.id;
  }
  const before = done === 0 ? session : select(session, known);
  if (done === steps.length) return before;
  const nodes = [...before.nodes];
  let last = selectedNode(before);
  for (const { choice, taken } of steps.slice(done)) {
    last = last.after(choice, taken, nodes.length);
    nodes.push(last);
  }
  const tip = last.id;
  return { ...before, names: withNameMoved(before.names, known, tip), nodes, tip, selected: tip };
}

/** Selects a node, and switches the branch if necessary. A deleted branch is restored. */
export function select(session: Run, id: number): Run {
  const { nodes, deleted } = session;
  if (nodes[id] === undefined) return session;
  if (branchOf(session).some((node) => node.id === id)) return { ...session, selected: id };
  const end = furthestFrom(session, id);
  const rest = new Set([...deleted].filter((other) => other !== end));
  return { ...session, selected: id, tip: end, deleted: rest };
}

/** Selects the step of the branch with this number, or the nearest one. */
export function selectStep(session: Run, depth: number): Run {
  const branch = branchOf(session);
  const node = branch[Math.min(Math.max(depth, 0), branch.length - 1)] as Step;
  return { ...session, selected: node.id };
}

/** The last node of every branch, oldest first. */
export function tipsOf({ nodes }: Run): readonly Step[] {
  const parents = new Set(nodes.map(({ before }) => before));
  return nodes.filter((node) => !parents.has(node));
}

/** Marks the current branch as ending in a cycle. */
export function withCycle(session: Run, cycle: TraceCycle): Run {
  return { ...session, cycles: new Map([...session.cycles, [session.tip, cycle]]) };
}

/** The end of the newest branch through a node, preferring branches that are not deleted. */
function furthestFrom(session: Run, id: number): number {
  const own = tipsOf(session).filter((tip) => tip.path.some((on) => on.id === id));
  const kept = own.filter((tip) => !session.deleted.has(tip.id));
  return (kept.at(-1) ?? own.at(-1))?.id ?? id;
}

/**
 * Moves a branch's name to its new last node when the branch grows. Names are stored by last node.
 */
function withNameMoved(names: Run['names'], from: number, to: number): ReadonlyMap<number, string> {
  const name = names.get(from);
  if (name === undefined) return names;
  return new Map([...names].map(([at, text]) => [at === from ? to : at, text]));
}

/** Starts in an initial state, or in the first one if there is no such state. */
export function begin(stepper: ModelStepper, initial = 0): Run {
  const known = stepper.starts[initial] === undefined ? 0 : initial;
  const root = new Step({ stepper, slots: stepper.starts[known] as Int32Array, choice: known });
  const nothing = { cycles: new Map(), names: new Map(), deleted: new Set<number>() };
  return { nodes: [root], tip: 0, selected: 0, ...nothing };
}

/** Whether two nodes have the same state. */
export function isSameState(left: { slots: Int32Array }, right: { slots: Int32Array }): boolean {
  return sameSlots(left.slots, right.slots);
}

/** The last nodes of the visible branches, oldest first. */
export function shownTips(session: Run): readonly Step[] {
  return tipsOf(session).filter(({ id }) => !session.deleted.has(id));
}

/** The last nodes of the deleted branches, oldest first. */
export function deletedTips(session: Run): readonly Step[] {
  return tipsOf(session).filter(({ id }) => session.deleted.has(id));
}

/** Renames a branch. An empty name restores the default. */
export function withBranchName(session: Run, tip: number, name: string): Run {
  const others = [...session.names].filter(([at]) => at !== tip);
  const own = name.trim() === '' ? [] : [[tip, name.trim()] as const];
  return { ...session, names: new Map([...others, ...own]) };
}

/**
 * Deletes a branch, unless it is the only one. If it is the current one, the branch that shares the
 * most steps becomes current.
 */
export function withoutBranch(session: Run, tip: number): Run {
  const others = shownTips(session).filter(({ id }) => id !== tip);
  if (others.length === 0) return session;
  const deleted = new Set([...session.deleted, tip]);
  if (session.tip !== tip) return { ...session, deleted };
  const nearest = others.reduce((best, one) =>
    partingOf(session, tip, one.id).depth >= partingOf(session, tip, best.id).depth ? one : best,
  );
  const parting = partingOf(session, tip, nearest.id);
  const { depth } = selectedNode(session);
  const there = select({ ...session, deleted }, nearest.id);
  // Keep a selected step that both branches share.
  return { ...there, selected: depth < parting.depth ? session.selected : parting.id };
}

/** Restores a deleted branch. */
export function restored(session: Run, tip: number): Run {
  return { ...session, deleted: new Set([...session.deleted].filter((id) => id !== tip)) };
}

/** The last node that two branches share. */
function partingOf(session: Run, tip: number, other: number): Step {
  const way = stepsTo(session, other);
  const shared = stepsTo(session, tip).filter(({ id }, depth) => way[depth]?.id === id);
  return shared.at(-1) ?? (session.nodes[0] as Step);
}

/** A step in a comparison of two branches. */
export interface ComparedStep {
  readonly node: Step;
  /** The number of the matching step in the other branch; undefined if there is none. */
  readonly alsoAt: number | undefined;
}

/** Two branches side by side. */
export interface BranchComparison {
  /** The steps that both branches start with. */
  readonly shared: readonly Step[];
  /** The remaining steps, aligned by number. */
  readonly rows: readonly {
    readonly depth: number;
    readonly left: ComparedStep | undefined;
    readonly right: ComparedStep | undefined;
  }[];
}

/**
 * Compares two branches: their common steps, then the rest side by side. Equal steps are matched in
 * order.
 */
export function comparisonOf(session: Run, left: number, right: number): BranchComparison {
  const { depth: parting } = partingOf(session, left, right);
  const way = stepsTo(session, left);
  const other = stepsTo(session, right);
  const after = [way.slice(parting + 1), other.slice(parting + 1)] as const;
  const own = compared(after[0], after[1]);
  const others = compared(after[1], after[0]);
  const count = Math.max(own.length, others.length);
  return {
    shared: way.slice(0, parting + 1),
    rows: Array.from({ length: count }, (_, index) => ({
      depth: parting + 1 + index,
      left: own[index],
      right: others[index],
    })),
  };
}

function compared(steps: readonly Step[], others: readonly Step[]): readonly ComparedStep[] {
  const left = [...others];
  const describe = ({ taken }: Step) => taken && fullLabelOf(taken.action);
  return steps.map((node) => {
    const at = left.findIndex((other) => describe(other) === describe(node));
    const [same] = at < 0 ? [] : left.splice(at, 1);
    return { node, alsoAt: same?.depth };
  });
}
