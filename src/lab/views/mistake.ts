import { mistakeText } from '../../report/mistake-text.ts';
import { withNames } from '../../report/step-words.ts';
import { capitalized } from '../../report/text-layout.ts';
import { mistakeIn } from '../../traces/simulation/explain-trace.ts';
import type { Mistake } from '../../traces/simulation/mistake.ts';
import { tipOf, traceOf } from '../../traces/simulation/run.ts';
import { inWordsOfLesson, isToJudge } from '../commands/lesson.ts';
import { alarmsAt, lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { looksAt } from './words.tsx';

/**
 * The first step of the branch in which the mutated protocol departs from the correct one. A lesson
 * reveals it only after the violation, so that it gives nothing away.
 */
export function shownMistake({ session }: Pick<OpenProtocol, 'session'>): Mistake | undefined {
  const tip = tipOf(session);
  const { mutation, properties } = tip.model;
  if (mutation === undefined || isToJudge.value) return undefined;
  if (lessonPlace.value !== undefined && alarmsAt(tip).length === 0) return undefined;
  const kinds = tip.violated.map((name) => properties[name]?.kind);
  return mistakeIn(
    traceOf(session),
    kinds.find((kind) => kind === 'deadlockFree'),
  );
}

/**
 * The {@link shownMistake} in the words of the picture, briefly with its first difference only.
 * Empty if there is none.
 */
export function mistakeCaption(shown: Pick<OpenProtocol, 'session'>, isBrief = false): string {
  const mistake = shownMistake(shown);
  if (mistake === undefined) return '';
  const step = tipOf(shown.session).path[mistake.step]!;
  const text = withNames(
    mistakeText(mistake, step.model, { isPictured: true, isBrief }),
    looksAt(step),
  );
  return `${capitalized(inWordsOfLesson(text))}.`;
}
