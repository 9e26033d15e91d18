/**
 * The two buttons of a presenter's remote control. They lead through a whole course without a mouse,
 * like its slides: each question or task, then its answer, then the next stage.
 */
import { computed } from '@preact/signals';
import { learningPath } from '../../traces/lessons/courses.ts';
import { stageStart } from '../../traces/lessons/follow-lesson.ts';
import { branchOf, selectedNode } from '../../traces/simulation/run.ts';
import { lessonPlace, open, type LessonPlace } from '../state/lab.ts';
import { inSameView, isFigure } from '../state/layout.ts';
import { specs } from '../state/page.ts';
import { isStageOver, reopenExercise, revealExercise } from './exercise.ts';
import {
  continueStory,
  goBackInStory,
  nextLessons,
  nextStage,
  openStage,
  playSolution,
  stageNow,
  storyNow,
} from './lesson.ts';
import { goTo } from './steps.ts';

type Command = () => void;

/** Moves forward: to the next step or sentence, the answer, the next stage or the next lesson. */
export function advance(): void {
  forward.value?.();
}

/** Goes back: to the previous step or sentence, the question, the previous stage or lesson. */
export function goBack(): void {
  backward.value?.();
}

/** Whether {@link advance} does anything. */
export const canAdvance = computed(() => forward.value !== undefined);
/** Whether {@link goBack} does anything. */
export const canGoBack = computed(() => backward.value !== undefined);

/** Whether the last step of the branch is selected. */
export const isAtLastStep = computed(() => {
  const session = open.value?.session;
  return session !== undefined && selectedNode(session).depth === branchOf(session).length - 1;
});

const depthHere = computed(() => (open.value ? selectedNode(open.value.session).depth : 0));

/** The stage to lead through. An embedded figure shows only its story or its run. */
const presentedPlace = computed(() => (isFigure ? undefined : lessonPlace.value));

const forward = computed<Command | undefined>(() => {
  const place = presentedPlace.value;
  const stage = stageNow.value;
  const step = isAtLastStep.value ? undefined : () => goTo({ by: 1 });
  if (storyNow.value?.isOver === false) return continueStory;
  if (place === undefined) return step;
  if (stage === undefined) return step ?? linkCommand(nextLessons.value[0]?.link);
  if (isStageOver.value) return () => nextStage(place);
  // The run has left the story.
  if (stage.kind === 'tell') return () => openStage(place.lesson, place.stage);
  return (stage.kind === 'do' ? step : undefined) ?? (() => revealExercise(place));
});

const backward = computed<Command | undefined>(() => {
  const place = presentedPlace.value;
  const stage = stageNow.value;
  const step = depthHere.value === 0 ? undefined : () => goTo({ by: -1 });
  if ((storyNow.value?.told ?? 0) > 0) return goBackInStory;
  if (place === undefined) return storyNow.value === undefined ? step : undefined;
  if (stage?.kind === 'do') {
    if (depthHere.value > stageStart(place.lesson, place.stage).steps.length) return step;
  } else if (stage?.kind !== 'tell' && isStageOver.value) return () => reopenExercise(place);
  if (place.stage === 0) return linkCommand(endOfLessonBefore(place));
  return () => returnToStage({ ...place, stage: place.stage - 1 });
});

/** Returns to the end of a story, or to the start of a question or task. */
function returnToStage(place: LessonPlace): void {
  if (place.lesson.stages[place.stage]?.kind === 'tell') {
    playSolution(place);
    goTo({ step: Infinity });
  } else reopenExercise(place);
}

/** The link to the end of the previous lesson on the learning path; undefined if there is none. */
function endOfLessonBefore({ lesson }: LessonPlace): string | undefined {
  const id = learningPath[learningPath.indexOf(lesson.id) - 1];
  return specs.value
    .flatMap(({ name, lessons }) =>
      lessons.flatMap((one) => (one.id === id ? `#${name}?n=${id}.${one.stages}` : [])),
    )
    .at(0);
}

function linkCommand(link: string | undefined): Command | undefined {
  if (link === undefined) return undefined;
  return () => location.assign(inSameView(link));
}
