import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { unreachable } from '../../errors.ts';
import type { Stage } from '../../lessons/lesson.ts';
import { looksInLesson } from '../../lessons/lesson-looks.ts';
import { huesOfNames, splitAtNames } from '../../report/network/colored-names.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import { nextStage, recordHint, refutationIn, type LessonAnswer } from '../commands/lesson.ts';
import { withGlossaryWords } from '../session/wording.ts';
import { loadMeanings, meanings } from '../state/glossary.ts';
import { lessonPlace, open, type LessonPlace } from '../state/lab.ts';
import { Icon } from './header.tsx';
import { GoalReached } from './pane.tsx';

interface SayingProps {
  readonly place: LessonPlace;
  readonly stage: Stage;
}

/** The task or question of a stage. */
export function StageText({ place, stage, ...rest }: SayingProps & { readonly class?: string }) {
  return (
    <p {...rest}>
      <span class="ask">{taskHeading(stage)}</span> <GlossaryText text={stage.say} place={place} />
    </p>
  );
}

/** What a story or a solved task has shown. It is red if it is harm. */
export function StageOutcome({ place, stage }: SayingProps) {
  const isBad = stage.endsBadly === true;
  return (
    <GoalReached isWrong={isBad}>
      <p>
        <Icon name={isBad ? 'cross' : 'check'} />
        <GlossaryText text={stage.because} place={place} />
      </p>
    </GoalReached>
  );
}

/** What must not begin a line. */
const punctuation = /^[.,:;!?)"]+/;

/** The word whose definition is open, and its text. */
const explained = signal({ text: '', word: '' });

interface GlossedProps {
  readonly place: LessonPlace;
  readonly text: string;
}

/** A text of a lesson. A click on a new term shows its definition. */
export function GlossaryText({ place, text }: GlossedProps) {
  const word = explained.value.text === text ? explained.value.word : '';
  return (
    <>
      {withGlossaryWords(place.lesson, text).map((piece, index, pieces) => {
        const isAfterWord = pieces[index - 1]?.word !== undefined;
        if (piece.word === undefined) {
          return withNamesInColor(isAfterWord ? piece.text.replace(punctuation, '') : piece.text);
        }
        return (
          // The browser would break the line between a button and a period.
          <span key={piece.word} class="unbroken">
            <button
              type="button"
              class="word"
              aria-expanded={piece.word === word}
              onClick={() => {
                void loadMeanings();
                explained.value = { text, word: piece.word === word ? '' : (piece.word ?? '') };
              }}
            >
              {piece.text}
            </button>
            {punctuation.exec(pieces[index + 1]?.text ?? '')?.[0]}
          </span>
        );
      })}
      {word !== '' && meanings.value[word] !== undefined && (
        <span class="meaning" role="status">
          <dfn>{word}</dfn>: {meanings.value[word]}
        </span>
      )}
    </>
  );
}

/** A text in which a process has the hue of the picture, if that stands for the process and not for a term. */
function withNamesInColor(text: string): ComponentChildren {
  const session = open.value?.session;
  if (session === undefined) return text;
  const step = selectedNode(session);
  const looks = looksInLesson(lessonPlace.value?.lesson, step, lessonPlace.value?.stage);
  return splitAtNames(text, huesOfNames(step, looks)).map((piece) =>
    piece.hue === undefined ? piece.text : <span class={`who h${piece.hue}`}>{piece.text}</span>,
  );
}

const aimWords = {
  reach: 'Try it.',
  avoid: 'Keep it safe.',
  break: 'Break it.',
  shorten: 'Use fewer steps.',
  swap: 'Swap the order.',
  predict: 'Predict.',
  judge: 'Question.',
  repair: 'Fix it.',
} as const;

/** The heading for the kind of task. */
export function taskHeading(stage: Stage): string {
  switch (stage.kind) {
    case 'tell':
      return 'Watch.';
    case 'do':
      return aimWords[stage.aim ?? 'reach'];
    case 'ask':
      return aimWords[stage.aim ?? 'predict'];
    case 'foresee':
      return aimWords.predict;
    case 'sets':
      return aimWords.reach;
    default:
      return unreachable(stage);
  }
}

/** The number of visible hints, and their stage. */
const shownHints = signal({ at: '', count: 0 });

interface HintsProps {
  readonly place: LessonPlace;
  readonly hints: readonly string[];
  /** Shows the solution. */
  readonly show: () => void;
  /** More buttons. */
  readonly children?: ComponentChildren;
}

/** Hints, shown one at a time, and the solution. */
export function Hints({ place, hints, show, children }: HintsProps) {
  const at = `${place.lesson.id} ${place.stage}`;
  const count = shownHints.value.at === at ? shownHints.value.count : 0;
  return (
    <>
      {hints.slice(0, count).map((hint) => (
        <p key={hint} class="hint" role="status">
          Hint: {hint}
        </p>
      ))}
      <p class="buttons">
        {count < hints.length && (
          <button
            type="button"
            onClick={() => {
              shownHints.value = { at, count: count + 1 };
              recordHint(place);
            }}
          >
            Hint
          </button>
        )}
        {children}
        <button type="button" onClick={show}>
          Show me
        </button>
      </p>
    </>
  );
}

interface AnsweredProps {
  readonly place: LessonPlace;
  readonly answer: LessonAnswer;
  /** The right answer, as shown to the reader. */
  readonly right: string;
  readonly because: string;
}

/** Tells whether the answer was right, and why. */
export function AnswerFeedback({ place, answer, right, because }: AnsweredProps) {
  const isRight = answer.text === right;
  const verdict = answer.isShown
    ? `The answer is: ${right}. `
    : isRight
      ? 'Right. '
      : 'Not quite. ';
  const refutation = refutationIn(place);
  return (
    <GoalReached isWrong={!isRight}>
      <p>
        <strong>{verdict}</strong>
        <GlossaryText text={because} place={place} />
      </p>
      {refutation !== undefined && <p class="refutation">{refutation.says}</p>}
    </GoalReached>
  );
}

/** Moves to the next stage. */
export function NextStageButton({ place }: { readonly place: LessonPlace }) {
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    // The action that solved the task is gone, and the focus with it.
    if (document.activeElement === document.body) button.current?.focus({ preventScroll: true });
  }, []);
  return (
    <button
      ref={button}
      type="button"
      class="btn main way-on go-on"
      onClick={() => {
        nextStage(place, refutationIn(place) !== undefined);
        // This button disappears, so move the focus to the title of the lesson.
        const title = document.getElementById('lesson-title');
        title?.focus({ preventScroll: true });
        // The new stage begins with its sentence, which an answer may have pushed up.
        scrollTo(0, 0);
      }}
    >
      Continue
      <Icon name="next" />
    </button>
  );
}
