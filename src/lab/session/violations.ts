import { hasTrait } from '../../protocol/property-scopes.ts';
import type { Property } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import type { ReadCauses } from '../../traces/simulation/property-reads.ts';
import {
  branchOf,
  isSameState,
  selectedNode,
  take,
  withCycle,
  type Run,
} from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { fullLabelOf, isFault, roleOf, type Action } from '../../engine/system/action.ts';
import type { LassoJudgement } from '../../engine/verdict/liveness.ts';
import type { Enabled } from '../../traces/simulation/stepper.ts';
import { repeatedIn } from './replicas.ts';

/**
 * The values that some of the violated properties read. Empty if the step violates none of them.
 */
export function violationCauses({ causes }: Step, names: readonly string[]): ReadCauses {
  const considered = [...causes].map(
    ([part, readers]) => [part, readers.filter((name) => names.includes(name))] as const,
  );
  return new Map(considered.filter(([, readers]) => readers.length > 0));
}

/** The processes and monitors that are involved in a violation. */
export function offendingIn(causes: ReadCauses): ReadonlySet<string> {
  return new Set([...causes.keys()].map((path) => path.slice(0, path.indexOf(' '))));
}

/** Something that a property requires to happen. */
export interface Obligation {
  /** The step that starts the requirement. */
  readonly from: number;
  /** The step that meets it; undefined while it is open. */
  readonly to: number | undefined;
  /** Whether the branch ends in a cycle that never meets it. */
  readonly isNeverMet: boolean;
}

/**
 * The obligations of a liveness property along a branch, in order. One that is met immediately is
 * left out.
 *
 * @param cycleStart - The number of steps before the cycle; undefined if there is none.
 * @returns undefined if the property has no obligations.
 */
export function obligationsOf(
  property: Property,
  branch: readonly Step[],
  cycleStart: number | undefined,
): readonly Obligation[] | undefined {
  if (!hasTrait(property, 'hasLasso')) return undefined;
  const { kind } = property;
  if (kind === 'eventuallyAlways' || kind === 'ltl') return undefined;
  const isAlwaysAsked = { eventually: false, alwaysEventually: true };
  const isMet = branch.map((step) => step.satisfies(property.holds));
  const isAsked =
    kind === 'leadsTo'
      ? branch.map((step) => step.satisfies(property.whenever))
      : branch.map((_, depth) => isAlwaysAsked[kind] || depth === 0);
  const obligations: Obligation[] = [];
  let from: number | undefined;
  for (const [depth, met] of isMet.entries()) {
    if (met && from !== undefined) obligations.push({ from, to: depth, isNeverMet: false });
    if (met) from = kind === 'eventually' ? Infinity : undefined;
    else if (isAsked[depth] === true) from ??= depth;
    if (from === Infinity) return obligations;
  }
  if (from === undefined) return obligations;
  const isNeverMet = cycleStart !== undefined && !isMet.slice(cycleStart).includes(true);
  return [...obligations, { from, to: undefined, isNeverMet }];
}

/**
 * The name of a liveness property that the run still has to meet, but can't without another fault,
 * or a repair that the property doesn't assume. Undefined if there is none, or if too many states follow to tell.
 */
export function blockedProperty(step: Step): string | undefined {
  const { model, path } = step;
  const hasFault = path.some(({ taken }) => taken !== undefined && isFault(taken.action));
  const expected = model.protocol.expectationsFor(model.parameters, model);
  const isBlocked = ([name, property]: readonly [string, Property]) => {
    // The protocol doesn't promise such a property, so an ordinary run may fail it.
    if (!hasFault && expected[name] === 'violated') return false;
    const last = obligationsOf(property, step.path, undefined)?.at(-1);
    if (last === undefined || last.to !== undefined) return false;
    if (!('holds' in property && 'fairness' in property)) return false;
    const assumed: readonly string[] = property.fairness.map(({ of }) => of.kind);
    const mayFollow = (action: Action) =>
      roleOf(action) === 'progress' || (!isFault(action) && assumed.includes(action.kind));
    return isOutOfReach(step, property.holds, mayFollow);
  };
  try {
    return Object.entries(model.properties).find(isBlocked)?.[0];
  } catch {
    // An error of the spec in a later state is reported when the run gets there.
    return undefined;
  }
}

/** The most states that {@link isOutOfReach} visits. It runs after each step of the reader. */
const aheadMax = 400;

/** Whether no state meets a goal, among all that some actions lead to. */
function isOutOfReach(
  step: Step,
  isGoal: (view: View) => boolean,
  mayFollow: (action: Action) => boolean,
): boolean {
  const { stepper, slots: start } = repeatedIn(step, 'same', () => step.model);
  if (start === undefined) return false;
  const seen = new Set([start.join()]);
  // Depth first, because a run that isn't blocked then meets its goal after few states.
  const waiting = [start];
  for (let from = waiting.pop(); from !== undefined; from = waiting.pop()) {
    if (seen.size > aheadMax || isGoal(stepper.view(from))) return false;
    for (const { action, slots } of stepper.successors(from)) {
      if (!mayFollow(action) || seen.has(slots.join())) continue;
      seen.add(slots.join());
      waiting.push(slots);
    }
  }
  return true;
}

/** The status of a liveness property on a path. */
export type LivenessStatus =
  /** The property was met in this step. */
  | { readonly kind: 'met'; readonly step: number }
  /** The property isn't met yet. `isAsked` says whether it is required already. */
  | { readonly kind: 'open'; readonly isAsked: boolean }
  /**
   * It can stay unmet forever: the steps after the first `start` form a cycle, or nothing else has
   * to happen. `because` says why fairness does not rule this out.
   */
  | { readonly kind: 'never'; readonly start: number; readonly because: readonly string[] }
  /**
   * The steps after the first `start` form a cycle, but fairness requires the actions in `to` to be
   * taken.
   */
  | { readonly kind: 'unfair'; readonly start: number; readonly to: readonly string[] };

/**
 * Decides whether a path meets a liveness property, or whether it can continue forever without
 * meeting it.
 *
 * @param way - The steps from an initial state on.
 */
export function livenessStatus(way: readonly Step[], name: string): LivenessStatus {
  const property = way[0]?.model.properties[name];
  const asked = property && obligationsOf(property, way, undefined);
  const met = asked?.at(-1)?.to;
  if (met !== undefined) return { kind: 'met', step: met };
  const last = way.at(-1);
  const cycles = way
    .filter((node) => last !== undefined && isSameState(node, last))
    .map(({ depth: start }) => {
      return { start, judged: judgedOnCycle(way, start, name) };
    });
  for (const { start, judged } of cycles) {
    if (judged?.kind === 'violated') return { kind: 'never', start, because: judged.because };
  }
  for (const { start, judged } of cycles.slice(0, -1)) {
    if (judged?.kind === 'unfair') return { kind: 'unfair', start, to: judged.to };
    // A property that waits for no particular event is met by the cycle as a whole.
    if (judged?.kind === 'kept' && asked === undefined)
      return { kind: 'met', step: way.length - 1 };
  }
  return { kind: 'open', isAsked: asked?.length !== 0 };
}

/**
 * Evaluates a liveness property on a run that repeats the steps after the first `cycleStart`
 * forever.
 *
 * @param way - The steps from an initial state on.
 * @returns undefined if the property is not about infinite runs.
 */
export function judgedOnCycle(
  way: readonly Step[],
  cycleStart: number,
  name: string,
): LassoJudgement | undefined {
  const path = way.map(({ slots }) => slots);
  const actions = way.flatMap(({ taken }) => taken?.action ?? []);
  return way[0]?.stepper.judgeForEver(name, { path, actions, cycleStart });
}

/** The number of steps after a situation in which {@link typicalStarvation} looks for a cycle. */
const typicalStepsMax = 40;

/**
 * Finds a run that violates a liveness property and begins with one of the spec's prepared
 * scenarios (`situations`), which is more instructive than the shortest run. After the scenario,
 * nothing fails and nothing is repaired, and the other actions take turns.
 *
 * @param start - A run whose initial state is selected.
 */
export function typicalStarvation(start: Run, name: string): Run | undefined {
  const { model, view } = selectedNode(start);
  for (const situation of Object.values(model.protocol.situations)) {
    const steps = typeof situation === 'function' ? situation(view) : situation;
    const followed = follow(start, { steps });
    let { session } = followed;
    for (let count = 0; followed.steps === steps.length && count < typicalStepsMax; count += 1) {
      const { path, enabled } = selectedNode(session);
      const status = livenessStatus(path, name);
      if (status.kind === 'never') {
        return withCycle(session, { start: status.start, fairBecause: status.because });
      }
      const lastTurn = ({ label }: Enabled) => path.findLastIndex((s) => s.taken?.label === label);
      const [next] = enabled
        .filter(({ action: { kind } }) => ['deliver', 'timeout', 'tick'].includes(kind))
        .sort((one, other) => lastTurn(one) - lastTurn(other));
      if (next === undefined || status.kind === 'met') break;
      session = take(session, enabled.indexOf(next), next);
    }
  }
  return undefined;
}

/** An action that a cycle enables but never takes. */
export interface NeverTaken extends Pick<Enabled, 'label' | 'action' | 'says'> {
  /** The steps after which it is enabled. */
  readonly after: readonly number[];
  /** The number of states in the cycle. */
  readonly states: number;
}

/**
 * The actions that the cycle at the end of the branch never takes, most often enabled first.
 * Failures are left out, since fairness never requires them.
 *
 * @returns Empty if there is no cycle or it takes every enabled action.
 */
export function starvedActions(session: Run): readonly NeverTaken[] {
  const start = session.cycles.get(session.tip)?.start;
  if (start === undefined) return [];
  const branch = branchOf(session);
  // The last state of a cycle equals its first one, unless the run only stutters.
  const end = branch.length - 1;
  const states = start < end ? branch.slice(start, end) : branch.slice(end);
  const describe = ({ action, label }: Pick<Enabled, 'action' | 'label'>) =>
    action.kind === 'stimulus' ? fullLabelOf(action) : label;
  const taken = new Set(branch.slice(start + 1).map((node) => describe(node.taken!)));
  const found = new Map<string, NeverTaken>();
  for (const node of states) {
    for (const move of node.enabled) {
      const { action, says, isIdle } = move;
      const label = describe(move);
      if (taken.has(label) || isFault(action) || isIdle) continue;
      const after = [...(found.get(label)?.after ?? []), node.depth];
      found.set(label, { label, action, ...(says && { says }), after, states: states.length });
    }
  }
  return [...found.values()].sort((one, other) => other.after.length - one.after.length);
}
