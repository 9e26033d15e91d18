/**
 * How random runs group actions into kinds, give each kind a random weight, and choose by weight.
 */
import { hashText } from '../../base/random.ts';
import { actionType, fullLabelOf, roleOf, type Action } from '../../engine/system/action.ts';
import type { ProcessTable } from '../../engine/system/process-table.ts';
import { handledEvent } from '../../engine/verdict/trace.ts';

/**
 * The weights that a kind of step can get: from `from` to `to`, with a uniformly distributed
 * logarithm.
 */
export interface WeightRange {
  readonly from: number;
  readonly to: number;
  /**
   * Each run draws a number from 0 to 1 for the kind of step. If that number is `below` or `above`
   * these limits, the run avoids such steps by giving them this low `weight`.
   */
  readonly avoided?: { readonly below?: number; readonly above?: number; readonly weight: number };
}

/**
 * The weight of a kind of step in one run. Each run favors different kinds, so that it can build up
 * a long series of similar steps.
 *
 * Source: Groce, Zhang, Eide, Chen & Regehr, "Swarm Testing", ISSTA 2012.
 *
 * @param fraction - A random number from 0 to 1 that is the same for the kind throughout the run.
 * @param variant - Another such number for a subgroup of the kind, such as messages with one
 *   payload. It multiplies the weight by up to `to / from`.
 */
export function weighKind(
  { from, to, avoided }: WeightRange,
  fraction: number,
  variant = 0,
): number {
  if (avoided && (fraction < (avoided.below ?? 0) || fraction > (avoided.above ?? 1)))
    return avoided.weight;
  return from * (to / from) ** (fraction + variant);
}

/**
 * Picks one of the first `count` indices, with a probability in proportion to its weight. -1 if all
 * weights are 0.
 */
export function pickByWeight(
  weights: ArrayLike<number>,
  fraction: number,
  count = weights.length,
): number {
  let total = 0;
  for (let at = 0; at < count; at += 1) total += weights[at]!;
  let picked = -1;
  for (let at = 0, left = fraction * total; at < count && !(left < 0); at += 1) {
    if (weights[at] !== 0) picked = at;
    left -= weights[at]!;
  }
  return picked;
}

/**
 * The hashes of a step's action, one for each way to group actions into kinds. Unlike the id of an
 * action, a hash doesn't depend on earlier runs.
 */
export const hashAction = {
  /**
   * Equal for actions with the same label, which includes the process and the payload. This is the
   * finest grouping.
   */
  label: hashing(({ action }) => fullLabelOf(action)),
  /** Equal for actions that differ only in their payload. */
  type: hashing(({ action }) => actionType(action)),
  /**
   * Equal for actions that differ only in their payload, and in which process of a role they
   * affect.
   */
  typeInRole: hashing(({ action, process }: ProcessStep) => {
    const event = action.kind === 'stimulus' ? action.event : 'message' in action && action.message;
    const name = action.kind === 'timeout' ? action.timer : event && event.type;
    return JSON.stringify([action.kind, process?.declaration.role ?? false, name]);
  }),
  /**
   * Like `typeInRole`, but all drops at a role get one hash, whatever message they hit, and
   * likewise for other faults.
   */
  eventInRole: hashing(eventText),
  /** Like `eventInRole`, but tells processes apart. */
  eventAtProcess: hashing((step: ProcessStep) => {
    const timer = step.action.kind === 'timeout' ? step.action.timer : '';
    return `${eventText(step)} ${step.process?.declaration.id} ${timer}`;
  }),
};

interface ProcessStep {
  readonly action: Action;
  readonly process: ProcessTable | undefined;
}

function eventText({ action, process }: ProcessStep): string {
  return `${action.kind} ${roleOf(action)} ${process?.declaration.role} ${handledEvent(action)?.type}`;
}

function hashing<Step extends { readonly action: Action }>(describe: (step: Step) => string) {
  const known = new WeakMap<Action, number>();
  return (step: Step) => known.getOrInsertComputed(step.action, () => hashText(describe(step)));
}
