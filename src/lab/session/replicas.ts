/**
 * Repeats a run with another stepper. A stepper numbers actions in the order in which it has met
 * their parts, and links store these numbers. So the run's own stepper must never look ahead.
 */
import { memoize } from '../../base/maps.ts';
import type { Action } from '../../engine/system/action.ts';
import { stepWith } from '../../engine/system/steps.ts';
import type { Model } from '../../protocol/model.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { ModelStepper } from '../../traces/simulation/stepper.ts';

/**
 * A stepper, and its state after each step of the run. The state is undefined after a step that its
 * model can't take.
 */
interface Replica {
  readonly stepper: ModelStepper;
  readonly states: Map<Step, Int32Array | undefined>;
}

const replicasOf = memoize((_: ModelStepper) => new Map<string, Replica>());

/**
 * Repeats the steps up to `end` in a model.
 *
 * Cost: one expansion for each step that hasn't been repeated under this key.
 *
 * @param key - A name for the model, which is only made once for each run.
 * @returns `slots`, the encoded state, is undefined if the model can't take the steps.
 */
export function repeatedIn(
  end: Step,
  key: string,
  makeModel: () => Model,
): { readonly stepper: ModelStepper; readonly slots: Int32Array | undefined } {
  const { stepper, states } = replicasOf(end.stepper).getOrInsertComputed(key, () => ({
    stepper: new ModelStepper(makeModel(), { recheckFirst: 0 }),
    states: new Map(),
  }));
  for (const step of end.path.filter((one) => !states.has(one))) {
    const from = step.before && states.get(step.before);
    if (step.taken === undefined) states.set(step, stepper.starts[step.choice]);
    else states.set(step, from && slotsAfter(stepper, from, step.taken.action));
  }
  return { stepper, slots: states.get(end) };
}

/**
 * The state after an action. It tries the cheap successors first: only a stretch of time needs
 * `find`, which describes every enabled action.
 */
function slotsAfter(stepper: ModelStepper, from: Int32Array, action: Action) {
  return (stepWith(stepper.successors(from), action) ?? stepper.find(from, action)?.taken)?.slots;
}
