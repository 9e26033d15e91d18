import { copiesIn, noMessage, type Bag } from './bag.ts';
import type { ControlStep } from './controls.ts';
import type { CoveringState } from './covering-search.ts';

/**
 * A path that the protocol can really take, with exact numbers of messages, rebuilt from a path of
 * the covering search.
 */
export interface RealPath {
  /** The initial state of the covering search at which the path starts. */
  readonly start: CoveringState;
  /** The ids of the actions on the path, in order. */
  readonly actions: readonly number[];
}

/**
 * `realPathTo` gives up on a path longer than this, which is of no use to a reader. Nested loops
 * can need exponentially many steps.
 */
const stepsMax = 100_000;

/**
 * Builds a path of the real protocol to the control state of `end`, a state of the covering search.
 * It goes backward and counts the copies that the later steps need. So it repeats each loop just
 * often enough, and leaves out the steps that only add unneeded messages.
 *
 * @param wanted - One of the messages of `end` that must be in flight at the end.
 * @returns Undefined if the path is too long, or if it needs a message that was wrongly dropped as
 *   obsolete.
 */
export function realPathTo(end: CoveringState, wanted = noMessage): RealPath | undefined {
  const needed = new Map<number, number>(wanted === noMessage ? [] : [[wanted, 1]]);
  const actions: number[] = [];
  const isEnough = (bag: Bag) =>
    [...needed].every(([message, copies]) => copies <= copiesIn(bag, message));
  const prepend = ({ action, taken, sent }: ControlStep) => {
    actions.push(action);
    for (const message of sent) needed.set(message, Math.max(0, (needed.get(message) ?? 0) - 1));
    if (taken !== noMessage) needed.set(taken, (needed.get(taken) ?? 0) + 1);
  };
  let state = end;
  for (; state.parent !== undefined; state = state.parent) {
    for (const { start, bag } of state.loops.toReversed()) {
      while (!isEnough(bag)) {
        if (actions.length > stepsMax) return undefined;
        for (let at = state; at !== start; at = at.parent!) prepend(at.step);
      }
    }
    const { parent, step } = state;
    if (parent.step.to !== step.to || !isEnough(parent.bag)) prepend(step);
  }
  return isEnough(state.bag) ? { start: state, actions: actions.reverse() } : undefined;
}
