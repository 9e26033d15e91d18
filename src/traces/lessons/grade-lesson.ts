import { unreachable } from '../../base/errors.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import type { LessonWork, StageWork } from './read-homework.ts';
import { taskChecker } from './follow-lesson.ts';
import type { AskStage, DoStage, ForeseeStage, Lesson, SetsStage, Stage } from './lesson.ts';

/**
 * The result of a stage:
 *
 * - `solved`: by the student, perhaps after the author's hints.
 * - `shown`: the lab has shown the solution, or a move of it.
 * - `wrong`: the first answer is wrong. Later ones don't count, because the lab reveals the right
 *   answer after the first.
 * - `open`: there is no answer.
 * - `invalid`: the saved steps don't complete the task. Either the file isn't genuine, or the
 *   protocol has changed.
 */
export type StageResult = 'solved' | 'shown' | 'wrong' | 'open' | 'invalid';

/** The grade of a stage. */
export interface StageGrade {
  /** Counted from 1, as in the lab. */
  readonly stage: number;
  /**
   * `shown` means that the lab has shown the solution or a move of it, `wrong` that the first
   * answer is wrong, `open` that there is no answer, and `invalid` that the saved steps don't
   * complete the task.
   */
  readonly result: StageResult;
  /** The number of the student's attempts. */
  readonly attempts: number;
  /** The number of hints that the student has seen. */
  readonly hints: number;
}

/** A stage that a student has to complete. */
type Exercise = DoStage | AskStage | ForeseeStage | SetsStage;

/**
 * Makes a function that grades the work of a student in a lesson. It replays the saved steps of
 * each task. Stories are not graded.
 */
export function lessonGrader(
  protocol: Protocol,
  lesson: Lesson,
): (lessons: LessonWork) => readonly StageGrade[] {
  const isCompletedBy = taskChecker(protocol, lesson);
  const resultOf = (stage: Exercise, index: number, work: StageWork): StageResult => {
    const solved = work.isShown ? 'shown' : 'solved';
    switch (stage.kind) {
      case 'do':
        if (work.steps === undefined) return work.isShown ? 'shown' : 'open';
        return isCompletedBy(index, work.steps) ? solved : 'invalid';
      case 'ask':
      case 'foresee': {
        const [first] = work.answers ?? [];
        if (first === undefined) return work.isShown ? 'shown' : 'open';
        return isRightAnswer(stage, first) ? solved : 'wrong';
      }
      case 'sets': {
        const [one, other] = work.sets ?? [];
        if (one === undefined || other === undefined) return work.isShown ? 'shown' : 'open';
        return stage.goal(one, other) ? solved : 'invalid';
      }
      default:
        return unreachable(stage);
    }
  };
  return (lessons) =>
    lesson.stages.flatMap((stage, index) => {
      if (!isExercise(stage)) return [];
      const work = lessons[lesson.id]?.[index];
      const { attempts = 0, hints = 0 } = work ?? {};
      const result = work === undefined ? 'open' : resultOf(stage, index, work);
      return [{ stage: index + 1, result, attempts, hints }];
    });
}

/** Whether a stage asks something of the student. */
export function isExercise(stage: Stage): stage is Exercise {
  return stage.kind !== 'tell';
}

/** The right answer to a question, as the lab shows it. */
export function rightAnswer(stage: AskStage | ForeseeStage): string {
  return stage.kind === 'ask' ? (stage.choices[stage.answer] ?? '') : stage.answer;
}

/**
 * Whether the text of a saved answer is the right one, in its present wording or an earlier one.
 */
export function isRightAnswer(stage: Stage, text: string): boolean {
  if (stage.kind === 'ask' && stage.formerAnswers?.includes(text)) return true;
  return (stage.kind === 'ask' || stage.kind === 'foresee') && text === rightAnswer(stage);
}
