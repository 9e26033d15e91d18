import type { StateLooks, Step } from '../traces/simulation/step.ts';
import type { Lesson } from './lesson.ts';

/** How the processes look after a step, with what a lesson adds. The looks of the protocol take precedence. */
export function looksInLesson(lesson: Pick<Lesson, 'looks'> | undefined, step: Step): StateLooks {
  const processes = { ...step.looks.processes };
  for (const [id, { state, ...look }] of Object.entries(lesson?.looks ?? {})) {
    processes[id] = { ...look, ...(state && { state: state(step.view) }), ...processes[id] };
  }
  return { ...step.looks, processes };
}

/** A sentence about a step, with the names and the words of a lesson. */
export function inWordsOf(
  lesson: Pick<Lesson, 'looks' | 'words'> | undefined,
  text: string,
): string {
  let said = text;
  for (const [usual, own] of Object.entries(lesson?.words ?? {}))
    said = said.replaceAll(usual, own);
  for (const [id, { name = id }] of Object.entries(lesson?.looks ?? {})) {
    const first = name.charAt(0).toUpperCase() + name.slice(1);
    said = said.replace(new RegExp(`\\b${id}\\b`, 'gi'), (found) => (found === id ? name : first));
  }
  return said;
}
