import * as z from 'zod';
import { FaultlineError } from '../../base/errors.ts';
import { digitsOf } from './homework.ts';

const count = z.int().nonnegative();
const texts = z.array(z.string()).readonly();

const stageWork = z
  .object({
    attempts: count.describe('How often the student has answered or started the task.'),
    hints: count.describe('How many hints were shown.'),
    isShown: z.boolean().describe('Whether the lab has shown the solution, or a move of it.'),
    isSolved: z
      .literal(true)
      .exactOptional()
      .describe('Set if the student has found the right answer to a question.'),
    answers: texts.exactOptional().describe('The answers to a question. The first one counts.'),
    sets: z.array(texts).readonly().exactOptional().describe('Two sets that reach the goal.'),
    steps: texts
      .exactOptional()
      .describe('The labels of the steps that complete a task, from the initial state on.'),
  })
  .readonly();

const homework = z.object({
  name: z.string(),
  lessons: z.record(z.string(), z.record(z.string(), stageWork).readonly()).readonly(),
});

/** What a student has done in one stage of a lesson. */
export type StageWork = z.output<typeof stageWork>;

/** The work that a student hands in. */
export type Homework = Readonly<z.output<typeof homework>>;

/** The work of a student, by the id of the lesson and the index of the stage. */
export type LessonWork = Homework['lessons'];

/**
 * Reads a file of homework.
 *
 * @throws FaultlineError `FL506` if it isn't one, has another version, or was edited.
 */
export function homeworkFromJson(text: string): Homework {
  const file = parsed(text);
  if (file.format !== 'faultline-homework') {
    throw refusal('is not a homework file', 'use a file saved with "Save answers" in the lab.');
  }
  if (file.version !== 1) {
    throw refusal(
      `has version ${JSON.stringify(file.version) ?? 'none'}, but this program reads version 1`,
      'use the version of Faultline that saved it.',
    );
  }
  const fix = 'ask for the file as the lab has saved it.';
  const { data } = homework.safeParse(file);
  if (data === undefined) throw refusal('is incomplete', fix);
  if (file.check !== digitsOf(file)) throw refusal('was edited after it was saved', fix);
  return data;
}

function refusal(what: string, fix: string): FaultlineError {
  return new FaultlineError('FL506', `The file ${what}.`, fix);
}

function parsed(text: string): Readonly<Record<string, unknown>> {
  try {
    return (JSON.parse(text) ?? {}) as Readonly<Record<string, unknown>>;
  } catch {
    return {};
  }
}
