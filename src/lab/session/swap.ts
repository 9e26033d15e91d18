import { sameSlots } from '../../engine/explore/transition-system.ts';
import { isMessageFault } from '../../protocol/faults.ts';
import { directCauses } from '../../report/pictures/causality.ts';
import { branchOf, select, selectStep, traceOf, type Run } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import type { Action } from '../../engine/system/action.ts';

/** A swap of two steps, which is applied on demand, or the reason why it is not possible. */
export type Swap =
  | { readonly kind: 'possible'; readonly make: () => Run }
  | { readonly kind: 'refused'; readonly because: string };

/**
 * Swaps a step with the one before it, in a new branch that repeats all other steps. This is
 * refused if one step causes the other, or if the two orders lead to different states. The selected
 * step number stays the same.
 *
 * @param step - The number of the later step, at least 2.
 *
 * Source: Mazurkiewicz, "Trace Theory", 1987: independent neighbors may be exchanged.
 */
export function swapped(session: Run, step: number): Swap {
  const branch = branchOf(session);
  const [start, first, second] = branch.slice(step - 2, step + 1);
  if (start === undefined || first?.taken === undefined || second?.taken === undefined) {
    return refused('there is no step before it');
  }
  // Neighbors have no step between them, so any dependency is direct.
  const reasons = directCauses(traceOf(session))[step - 1];
  if (reasons?.has(step - 1) === true)
    return refused(reasonOf(first.taken.action, second.taken.action));
  const order = [second.taken.action, first.taken.action];
  const there = follow(select(session, start.id), { steps: order });
  if (there.steps === 0) return refused(`it cannot happen before step ${step - 1} in this model`);
  if (there.steps === 1) return refused(`step ${step - 1} cannot happen after it in this model`);
  const end = there.session.nodes[there.session.selected];
  if (end === undefined || !sameSlots(end.slots, second.slots)) {
    return refused('the other order leads to a different state');
  }
  const make = () => {
    const rest = branch.slice(step + 1).flatMap(({ taken }) => taken?.action ?? []);
    return selectStep(follow(there.session, { steps: rest }).session, step);
  };
  return { kind: 'possible', make };
}

function reasonOf(first: Action, second: Action): string {
  const isHere = 'process' in first && 'process' in second && first.process === second.process;
  if (first.kind === 'tick' || second.kind === 'tick') return 'a tick affects every process';
  if (isHere && !isMessageFault(second.kind))
    return `both happen at ${first.process}, one after the other`;
  return 'its message was sent by the step before';
}

function refused(because: string): Swap {
  return { kind: 'refused', because };
}
