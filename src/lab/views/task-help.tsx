import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { SetsStage } from '../../traces/lessons/lesson.ts';
import { briefActionSentence } from '../../report/step-words.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { arrangeSets, isStageOver } from '../commands/exercise.ts';
import { focusPane } from '../commands/keyboard.ts';
import {
  beginStage,
  inWordsOfLesson,
  nameOfMove,
  record,
  recordShown,
  stageKey,
} from '../commands/lesson.ts';
import { hintAtMove, hopelessMove, moveHint, showSolution, takeBack } from '../commands/tutor.ts';
import { isTask } from '../session/lessons.ts';
import { currentPlace } from '../state/lab.ts';
import { GlossaryText } from './lesson-text.tsx';
import { scrollToShow } from './pane.tsx';

/** How often Hint was pressed, and in which stage. */
const presses = signal({ at: '', count: 0 });

/**
 * The help with an unsolved task. The Hint button shows the author's hints one at a time, and then
 * the checker's next move. The author's hints are skipped once the goal is out of reach.
 *
 * @param goal - What to achieve, if the page's headline doesn't say it. It stays in view with the
 *   buttons.
 */
export function TaskHelp({ goal }: { readonly goal?: string }) {
  const place = currentPlace.value;
  const stage = place?.lesson.stages[place.stage];
  if (place === undefined || stage === undefined || !('hints' in stage) || isStageOver.value) {
    return null;
  }
  const count = presses.value.at === stageKey(place) ? presses.value.count : 0;
  const longer = isTask(place.lesson) ? place.lesson.next : undefined;
  const isHopeless = hopelessMove.value !== undefined;
  const hint = () => {
    record(place, ({ hints }) => ({ hints: hints + 1 }));
    if (!isHopeless) presses.value = { at: stageKey(place), count: count + 1 };
    if (stage.kind === 'do' && (isHopeless || count >= stage.hints.length)) hintAtMove();
    if (stage.kind === 'sets' && count >= stage.hints.length) recordShown(place);
    if (stage.kind === 'sets' && count > stage.hints.length)
      arrangeSets(place, stage, stage.solution);
  };
  const show = () => {
    recordShown(place);
    if (stage.kind === 'do') showSolution();
    else arrangeSets(place, stage, stage.solution);
  };
  const words = stage.hints[count - 1];
  const text = stage.kind === 'do' ? (moveHintText() ?? words) : (words ?? setsHint(stage, count));
  return (
    <>
      {longer !== undefined && (
        <p class="quiet longer">
          The lesson <a href={longer.link}>{longer.title}</a> explains this run step by step.
        </p>
      )}
      <div class="help">
        {goal !== undefined && (
          <p class="task-goal">
            <GlossaryText text={goal} />
          </p>
        )}
        <div role="status">
          {text !== undefined && !isHopeless && <p class="hint">Hint: {text}</p>}
        </div>
        <p class="buttons">
          <button type="button" onClick={hint}>
            Hint
          </button>
          {stage.kind === 'do' && (
            <button type="button" onClick={() => beginStage(place.lesson, place.stage)}>
              Restart
            </button>
          )}
          <button type="button" onClick={show}>
            Show me
          </button>
        </p>
      </div>
    </>
  );
}

function moveHintText(): ComponentChildren {
  const hint = moveHint.value;
  if (hint === undefined) return undefined;
  if (hint.kind === 'searching') return 'The checker is searching from here…';
  if (hint.kind === 'move') {
    return (
      <>
        <strong>{nameOfMove(hint.move)}</strong>. Press Hint again to make this move.
      </>
    );
  }
  const target = hint.to ? `step ${hint.to}` : 'the start';
  return `The checker has found no way from here, but it knows one from ${target}. Press Hint again to go back there.`;
}

function setsHint({ names, solution }: SetsStage, count: number): string | undefined {
  const sets = names.map((name, index) => `${name}: ${solution[index]?.join(', ')}`);
  return count === 0 ? undefined : `${sets.join('; ')}. Press Hint again to choose them.`;
}

/**
 * Says that the goal is out of reach, names the move that decided it, and offers to take it back.
 */
export function HopelessNotice() {
  const box = useRef<HTMLDivElement>(null);
  const { step, isDeciding, isInBounds } = hopelessMove.value ?? {};
  useLayoutEffect(() => scrollToShow(box.current), [step]);
  if (step === undefined) return null;
  const undo = () => {
    takeBack();
    // Move the focus, because this button is about to disappear.
    focusPane('actions');
  };
  return (
    <div class="hopeless" role="alert" ref={box}>
      <p>
        <strong>
          The goal can’t be reached anymore{isInBounds && ' within the bounds of the model'}.
        </strong>{' '}
        {causeText(step, isDeciding)}
      </p>
      <button type="button" class="strong" onClick={undo}>
        {step.isTaken() ? 'Take it back' : 'Restart'}
      </button>
    </div>
  );
}

function causeText({ taken, depth }: Step, isDeciding = false): string {
  if (taken === undefined) return 'No run of this model reaches it.';
  const move = inWordsOfLesson(briefActionSentence(taken));
  return `Step ${depth} decided it${isDeciding ? '' : ', if no earlier one did'}: ${move}.`;
}
