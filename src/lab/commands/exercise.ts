/** How far the reader is with the question or task of a stage. */
import { computed, signal } from '@preact/signals';
import { rightAnswer } from '../../traces/lessons/grade-lesson.ts';
import type { SetsStage } from '../../traces/lessons/lesson.ts';
import { lessonPlace, type LessonPlace } from '../state/lab.ts';
import { keepInTab, tabValue } from '../state/page.ts';
import {
  answerQuestion,
  forgetAnswer,
  isReached,
  openStage,
  playSolution,
  recordShown,
  recordSolution,
  stageAnswer,
  stageKey,
  stageNow,
  storyNow,
} from './lesson.ts';

/** Whether the story is told, the task solved or the question answered. */
export const isStageOver = computed(() => {
  const place = lessonPlace.value;
  const stage = stageNow.value;
  if (place !== undefined && stage?.kind === 'sets') return stage.goal(...setsAt(place));
  return storyNow.value?.isOver ?? (isReached.value || stageAnswer.value !== undefined);
});

/** Shows the author's answer to a question or solution of a task, without a search. */
export function revealExercise(place: LessonPlace): void {
  const stage = place.lesson.stages[place.stage];
  if (stage === undefined || stage.kind === 'tell') return;
  if ('answer' in stage) {
    answerQuestion(rightAnswer(stage), true);
    return;
  }
  recordShown(place);
  if (stage.kind === 'sets') arrangeSets(place, stage, stage.solution);
  else playSolution(place);
}

/** Opens a question or task without its answer. The homework doesn't change. */
export function reopenExercise(place: LessonPlace): void {
  forgetAnswer();
  sorted.value = { at: '', sets: [[], []] };
  openStage(place.lesson, place.stage);
}

/** The members of each of the two sets that the reader arranges. */
export type Sets = readonly [readonly string[], readonly string[]];
const sorted = signal<{ readonly at: string; readonly sets: Sets }>({ at: '', sets: [[], []] });

/** The sets as the reader has arranged them. */
export function setsAt(place: LessonPlace): Sets {
  if (sorted.value.at === stageKey(place)) return sorted.value.sets;
  return JSON.parse(tabValue(`sets ${stageKey(place)}`) ?? '[[],[]]') as Sets;
}

/**
 * Arranges the sets of a stage. A solution goes into the homework, and unfinished sets survive a
 * reload.
 */
export function arrangeSets(place: LessonPlace, stage: SetsStage, sets: Sets): void {
  const isSolution = stage.goal(...sets);
  keepInTab(`sets ${stageKey(place)}`, JSON.stringify(isSolution ? [[], []] : sets));
  sorted.value = { at: stageKey(place), sets };
  if (isSolution) recordSolution(place, { sets });
}
