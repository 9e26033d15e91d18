import type { ComponentChildren } from 'preact';
import { looksInLesson } from '../../traces/lessons/lesson-looks.ts';
import { briefSentence } from '../../report/step-description.ts';
import type { StateLooks, Step } from '../../traces/simulation/step.ts';
import { inWordsOfLesson } from '../commands/lesson.ts';
import { lessonPlace } from '../state/lab.ts';

/**
 * The appearance of the processes in the picture after a step. All panes take the names and colors
 * of processes from here.
 */
export function looksAt(step: Step): StateLooks {
  return looksInLesson(lessonPlace.peek()?.lesson, step, lessonPlace.peek()?.stage);
}

/** A step in sentences, with the names of the picture. Identifiers are between backticks. */
export function stepCaption(step: Step): string {
  if (!step.isTaken()) return 'The initial state.';
  return inWordsOfLesson(briefSentence(step, looksAt(step.before), looksAt(step)));
}

/** A caption whose identifiers, which are between backticks, are in code type. */
export function withCode(caption: string): ComponentChildren {
  return caption
    .split('`')
    .map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>));
}
