import type { StateLooks, Step } from '../simulation/step.ts';
import type { Lesson } from './lesson.ts';

type LessonLooks = Pick<Lesson, 'looks'> & Partial<Pick<Lesson, 'stages'>>;

/**
 * How the processes look after a step in a lesson. The fields that the lesson gives replace those
 * of the protocol.
 *
 * @param stage - The index of the stage. If this stage or an earlier one declares `looks`, the
 *   latest of these replace the lesson's.
 */
export function looksInLesson(lesson: LessonLooks | undefined, step: Step, stage = 0): StateLooks {
  const processes = { ...step.looks.processes };
  for (const [id, { state, look, ...fixed }] of Object.entries(looksOfStage(lesson, stage))) {
    if (!step.state.processes.some((process) => process.id === id)) continue;
    processes[id] = {
      ...processes[id],
      ...fixed,
      ...(state && { state: state(step.view) }),
      ...look?.(step.view),
    };
  }
  return { ...step.looks, processes };
}

/**
 * The `looks` that apply in a stage: its own, those of an earlier stage, or those of the lesson.
 */
export function looksOfStage(
  lesson: LessonLooks | undefined,
  stage: number,
): NonNullable<Lesson['looks']> {
  const own = lesson?.stages?.slice(0, stage + 1).findLast(({ looks }) => looks !== undefined);
  return (own ?? lesson)?.looks ?? {};
}

/** A sentence about a step, with the names and the words of a lesson. */
export function inWordsOf(
  lesson: Pick<Lesson, 'looks' | 'words'> | undefined,
  text: string,
): string {
  let said = text;
  for (const [usual, own] of Object.entries(lesson?.words ?? {}))
    said = said.replaceAll(usual, own);
  for (const [id, { name }] of Object.entries(lesson?.looks ?? {})) {
    if (name !== undefined) said = said.replace(new RegExp(`\\b${id}\\b`, 'gi'), () => name);
  }
  return said;
}
