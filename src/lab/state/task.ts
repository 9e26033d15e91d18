import { computed } from '@preact/signals';
import { leavesBounds, staysInBounds, type TutoredTask } from '../../lessons/tutor.ts';
import type { Step } from '../../traces/simulation/step.ts';
import type { Enabled } from '../../traces/simulation/stepper.ts';
import { currentPlace, open } from './lab.ts';
import { isGuided } from './layout.ts';

const stepper = computed(() => open.value?.session.nodes[0]?.stepper);

/** The task in which the learner takes steps; undefined if there is none. */
export const taskNow = computed<TutoredTask | undefined>(() => {
  const place = currentPlace.value;
  if (place?.lesson.stages[place.stage]?.kind !== 'do' || !stepper.value) return undefined;
  return { ...place, isBounded: isGuided.value && staysInBounds(place, stepper.value) };
});

/** Whether the learner may make an enabled move. The task of a lesson stays within the constraint of its protocol. */
export function isAllowedMove(step: Step, move: Enabled): boolean {
  return taskNow.value?.isBounded !== true || !leavesBounds(step.stepper, step.slots, move.slots);
}
