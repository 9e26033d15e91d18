import { fullLabelOf, type Action } from '../../engine/system/action.ts';
import { handledEvent } from '../../engine/verdict/trace.ts';
import type { ProtocolRun, RunStep, StepEnumerator } from './step-enumerator.ts';
import { partsToRemove } from './shorten.ts';

/** The maximum number of steps in all attempts to shrink a run. */
const shrinkingStepsMax = 40_000;
/**
 * When steps are removed from a failing run, stretches of up to this many steps are tried in every
 * length and at every position. Longer stretches don't overlap, and their length is halved each
 * time.
 */
const smallPartMax = 4;

/**
 * Removes steps from a failing run as long as it still fails: first all steps of one process, then
 * halves, quarters and so on. fast-check can only remove random choices, which changes what all
 * later ones mean. Here the actions stay.
 *
 * Cost: usually a few attempts per step.
 * Source: Zeller & Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", IEEE
 * Transactions on Software Engineering 28(2), 2002.
 *
 * @param attempt - Tests a run. Returns it up to the step that fails, or undefined if it passes.
 */
export async function shrinkRun(
  enumerator: StepEnumerator,
  failing: ProtocolRun,
  attempt: (run: ProtocolRun) => Promise<ProtocolRun | undefined>,
): Promise<void> {
  let best = failing;
  let stepsLeft = shrinkingStepsMax;
  let preferred: PreferredPayload;
  const remove = async (isRemoved: (step: RunStep, at: number) => boolean): Promise<void> => {
    const steps = best.steps.filter((step, at) => !isRemoved(step, at));
    if (steps.length === best.steps.length || stepsLeft <= 0) return;
    stepsLeft -= steps.length;
    const unchanged = best.steps.findIndex(isRemoved);
    const shorter = await attempt(
      retake(enumerator, { initial: best.initial, steps }, unchanged, preferred),
    );
    best = shorter ?? best;
  };
  const removeGroups = async () => {
    const { length } = best.steps;
    await remove(({ id }, at) => id === undefined && at < length - 1);
    for (const process of enumerator.system.stateSlots.processes) {
      await remove((step) => step.process === process);
    }
  };
  // Removing steps can change a message's payload, so a similar message has to replace it. Most
  // failures need the one with the highest payload, such as the newest term, but some need a stale
  // one.
  for (preferred of ['highest', 'lowest'] as const) {
    // The last step is the one that fails, so it stays.
    await removeSteps(() => best.steps.length, remove, removeGroups, 1);
  }
}

/**
 * Tries to remove halves of a run, then quarters and so on, until a whole pass has removed nothing.
 *
 * @param remove - Tries the run without some steps, and keeps it if it still fails.
 * @param removeGroups - Called at the start of each pass, to remove steps that belong together
 *   although they are far apart.
 * @param keptCount - The number of last steps that stay.
 */
export async function removeSteps(
  countSteps: () => number,
  remove: (isRemoved: (step: unknown, at: number) => boolean) => Promise<void>,
  removeGroups: () => Promise<void>,
  keptCount = 0,
): Promise<void> {
  for (let length = Infinity; countSteps() < length;) {
    length = countSteps();
    await removeGroups();
    for (
      let size = countSteps() >> 1;
      size >= 1;
      size = size > smallPartMax ? size >> 1 : size - 1
    ) {
      const parts = partsToRemove(
        () => countSteps() - keptCount,
        size,
        size > smallPartMax ? size : 1,
      );
      for (const { start, end } of parts) await remove((_, at) => at >= start && at < end);
    }
  }
}

/**
 * Which of several similar messages replaces one that is no longer sent after steps were removed:
 * that with the highest or the lowest payload, such as a term.
 */
type PreferredPayload = 'highest' | 'lowest';

/**
 * Takes the actions of a run that are still possible. A message may have another payload now, such
 * as a lower term, so one of the same type between the same processes replaces it.
 *
 * @param unchanged - The number of first steps that are known to be possible.
 */
function retake(
  enumerator: StepEnumerator,
  { initial, steps }: ProtocolRun,
  unchanged: number,
  preferred: PreferredPayload,
): ProtocolRun {
  const taken = steps.slice(0, unchanged);
  let enabled = enumerator.listFrom(taken.at(-1)?.slots ?? enumerator.starts[initial]!);
  for (const { action, id } of steps.slice(unchanged)) {
    const similar = enabled.filter(
      (step) => isSimilar(step.action, action) && enumerator.isInside(step.slots),
    );
    const label = fullLabelOf(action);
    // Sort by label, because the order in which enabled steps are listed depends on earlier runs.
    const labeled = similar
      .map((step) => ({ step, label: fullLabelOf(step.action) }))
      .sort((first, second) => (first.label < second.label ? 1 : -1));
    if (preferred === 'lowest') labeled.reverse();
    const found =
      labeled.find((other) => other.label === label) ??
      labeled.find(({ step }) => (step.id === undefined) === (id === undefined)) ??
      // In place of the original step, the shorter run may also deliver an old message that the
      // chart ignores, because the implementation may react to it.
      (preferred === 'lowest' ? labeled[0] : undefined);
    if (found === undefined) continue;
    taken.push(found.step);
    if (found.step.id !== undefined) enabled = enumerator.listFrom(found.step.slots);
  }
  return { initial, steps: taken };
}

function isSimilar(first: Action, second: Action): boolean {
  if (first.kind !== second.kind) return false;
  if ('process' in first && 'process' in second && first.process !== second.process) return false;
  if ('from' in first && 'from' in second) {
    return first.from === second.from && first.message.type === second.message.type;
  }
  return handledEvent(first)?.type === handledEvent(second)?.type;
}
