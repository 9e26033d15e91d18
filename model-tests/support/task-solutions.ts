import type { Lesson, Protocol } from '#faultline';
import { pathTo } from '../../src/engine/explore/graph-search.ts';
import { sameSlots } from '../../src/engine/explore/transition-system.ts';
import { labelOf, type Action } from '../../src/engine/system/action.ts';
import { slotKey } from '../../src/engine/system/steps.ts';
import { stageStart } from '../../src/traces/lessons/follow-lesson.ts';
import type { DoStage, Moment } from '../../src/traces/lessons/lesson.ts';
import { modelOf } from '../../src/protocol/model.ts';
import { branchOf } from '../../src/traces/simulation/run.ts';
import { runOfScript } from '../../src/traces/simulation/script.ts';
import { ModelStepper, violatedNames } from '../../src/traces/simulation/stepper.ts';

/** The end of a run. */
interface Node {
  readonly slots: Int32Array;
  readonly before: Node | undefined;
  readonly action: Action | undefined;
}

/**
 * Lists ways to solve a task, each up to the first state that reaches the goal. It tries all moves,
 * including failures.
 *
 * A search from the start would not get to the end of a long task. So a breadth-first search starts
 * at each step of the author's solution, and visits up to `statesMax` states. The list is complete
 * only for a task with fewer states.
 */
export function* listSolutions(
  { protocol, lesson }: { readonly protocol: Protocol; readonly lesson: Lesson },
  stage: number,
  statesMax: number,
): Generator<Moment> {
  const { goal, solution, stepsMax = Infinity } = lesson.stages[stage] as DoStage;
  const { model, steps } = stageStart(lesson, stage);
  const stepper = new ModelStepper(modelOf(protocol, model));
  const authors: Node[] = [];
  for (const step of branchOf(runOfScript(stepper, { steps: [...steps, ...solution] }))) {
    authors.push({ slots: step.slots, before: authors.at(-1), action: step.taken?.action });
  }
  for (const start of authors.slice(steps.length, -1)) {
    const seen = new Set([slotKey(start.slots)]);
    const queue = [start];
    for (const before of queue) {
      if (pathTo(before).length > stepsMax) break;
      for (const { action, slots } of stepper.successors(before.slots)) {
        const node = { slots, before, action };
        const moment = momentAt(stepper, node);
        if (goal(moment)) yield moment;
        else if (seen.size < statesMax && !seen.has(slotKey(slots))) {
          seen.add(slotKey(slots));
          queue.push(node);
        }
      }
    }
    if (seen.size < statesMax) return;
  }
}

/** Each field is computed on access, because most goals read only one. */
function momentAt(stepper: ModelStepper, end: Node): Moment {
  const violatedAt = ({ before, slots }: Node) =>
    violatedNames(stepper.judge(before === undefined ? [slots] : [before.slots, slots]));
  return {
    get view() {
      return stepper.view(end.slots);
    },
    get steps() {
      return pathTo(end).flatMap(({ action }) => (action === undefined ? [] : labelOf(action)));
    },
    get violated() {
      return violatedAt(end);
    },
    get wereViolated() {
      return pathTo(end).flatMap(violatedAt);
    },
    get isAgain() {
      return pathTo(end).some((node) => node !== end && sameSlots(node.slots, end.slots));
    },
  };
}
