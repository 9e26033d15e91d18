import { computed, signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { isRightAnswer, rightAnswer } from '../../traces/lessons/grade-lesson.ts';
import type { AskStage, ForeseeStage } from '../../traces/lessons/lesson.ts';
import { looksInLesson } from '../../traces/lessons/lesson-looks.ts';
import { splitAtNames } from '../../report/pictures/network/colored-names.ts';
import { huesOfNames } from '../../report/pictures/network/process-look.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import { isStageOver } from '../commands/exercise.ts';
import { refutation, stageAnswer, stageNow } from '../commands/lesson.ts';
import { withGlossaryWords } from '../session/wording.ts';
import { loadMeanings, meanings } from '../state/glossary.ts';
import { currentPlace, lessonPlace, open } from '../state/lab.ts';
import { isGuided, isNarrow, isPresented } from '../state/layout.ts';
import { Icon } from './header.tsx';
import { GoalReached } from './pane.tsx';

const isAnswerWrong = computed(() => {
  const stage = stageNow.value;
  const answer = stageAnswer.value;
  return stage !== undefined && answer !== undefined && !isRightAnswer(stage, answer.text);
});

/**
 * The pair of alternative endings that replaces the list of actions or choices once a stage is
 * over.
 */
export const comparisonNow = computed(() =>
  isGuided.value && isStageOver.value && !isAnswerWrong.value
    ? stageNow.value?.comparison
    : undefined,
);

/**
 * Whether the main button and the feedback are below the timeline, within reach of the thumb on a
 * phone.
 */
export const hasFoot = computed(() => isNarrow.value && !isPresented.value);

/**
 * The conclusion of a stage, shown once the stage is over. It is red for a wrong answer, neutral if
 * it describes something going wrong, and otherwise green.
 */
export function StageOutcome() {
  const place = currentPlace.value;
  const stage = place?.lesson.stages[place.stage];
  if (stage === undefined || !isStageOver.value) return null;
  const tone = isAnswerWrong.value ? 'wrong' : stage.endsBadly === true ? 'sober' : '';
  const refuting = refutation.value;
  return (
    <GoalReached tone={tone}>
      {refuting !== undefined && (
        <p class="refutation">
          <strong>Not quite. </strong>
          {refuting.says}{' '}
        </p>
      )}
      <p>
        {'answer' in stage ? (
          <AnswerVerdict stage={stage} />
        ) : (
          stage.kind !== 'tell' && <Icon name="check" />
        )}
        <GlossaryText text={stage.because} />
      </p>
    </GoalReached>
  );
}

/**
 * Names the right answer unless the reader has chosen it, because the text that follows explains
 * that answer.
 */
function AnswerVerdict({ stage }: { readonly stage: AskStage | ForeseeStage }) {
  const { text = '', isShown = false } = stageAnswer.value ?? {};
  const answer = `The answer is “${choiceLabel(stage, rightAnswer(stage))}”`;
  if (!isAnswerWrong.value) return <strong>{isShown ? answer : 'Right'}. </strong>;
  if (refutation.value !== undefined) return <>{answer}. </>;
  return (
    <>
      <strong>Not quite. </strong>
      {answer}, not “{choiceLabel(stage, text)}”.{' '}
    </>
  );
}

/** The text on the button of a choice. A state is named without its ancestors. */
export function choiceLabel({ kind }: AskStage | ForeseeStage, choice: string): string {
  return kind === 'ask' ? choice : choice.slice(choice.lastIndexOf('.') + 1);
}

/** Matches punctuation that must stay on the same line as the word before it. */
const punctuation = /^[.,:;!?)"]+/;

/** The word whose definition is open, and its text. */
const explained = signal({ text: '', word: '' });

/** A text of a lesson. A click on a new term shows its definition. */
export function GlossaryText({ text }: { readonly text: string }) {
  const place = currentPlace.value;
  if (place === undefined) return null;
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

/**
 * Colors the names of processes in a text as in the picture, unless the picture's colors stand for
 * something else, such as election terms.
 */
function withNamesInColor(text: string): ComponentChildren {
  const session = open.value?.session;
  if (session === undefined) return text;
  const step = selectedNode(session);
  const looks = looksInLesson(lessonPlace.value?.lesson, step, lessonPlace.value?.stage);
  return splitAtNames(text, huesOfNames(step, looks)).map((piece) =>
    piece.hue === undefined ? piece.text : <span class={`who h${piece.hue}`}>{piece.text}</span>,
  );
}
