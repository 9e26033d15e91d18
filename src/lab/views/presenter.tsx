import { useEffect } from 'preact/hooks';
import { advance, goBack, isAtLastStep, present } from '../commands/keyboard.ts';
import {
  inWordsOfLesson,
  isReached,
  isStoryPlaying,
  nextLessons,
  playStory,
  stopStory,
  storyNow,
  toldStage,
} from '../commands/lesson.ts';
import { passTime } from '../commands/pass-time.ts';
import { play, playing, playSteps } from '../commands/player.ts';
import { panesOfLesson } from '../session/lessons.ts';
import { captionOf } from '../session/stage.ts';
import { lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { isFigure } from '../state/layout.ts';
import { address } from '../state/page.ts';
import { ActionsPane } from './actions-pane.tsx';
import { FailuresPane } from './failures-pane.tsx';
import { LessonPane } from './lesson-pane.tsx';
import { ActingStage } from './network-pane.tsx';
import { Notices } from './notices.tsx';
import { ScenePane } from './scene-pane.tsx';
import { StageView, ViolationText } from './stage.tsx';
import { GoWrongButton } from './time-buttons.tsx';
import { SpeedChooser } from './timeline.tsx';
import { branchOf, selectedNode } from '../../traces/simulation/run.ts';

const noMotion = matchMedia('(prefers-reduced-motion: reduce)');

/** Only the picture and the current step, in large type, for an audience or as a figure on another page. */
export function Presenter({ shown }: { readonly shown: OpenProtocol }) {
  const { session, entry } = shown;
  const node = selectedNode(session);
  const { depth, taken } = node;
  const end = branchOf(session).length - 1;
  const story = storyNow.value;
  const isOver =
    story === undefined
      ? isAtLastStep.value && nextLessons.value.length === 0
      : story.isOver && toldStage.value === undefined;
  useEffect(() => {
    if (!isFigure || noMotion.matches) return undefined;
    if (storyNow.value === undefined) {
      if (depth < end) playSteps(depth);
      return undefined;
    }
    playStory();
    return stopStory;
  }, []);
  return (
    <main class={`lab presenter${isFigure ? ' figure' : ''}`}>
      <h1 class="unseen">{entry.title}</h1>
      <Notices />
      <div class="presented">
        {isFigure || story !== undefined ? (
          <StageView shown={shown} />
        ) : (
          <ActingStage shown={shown} />
        )}
      </div>
      <Beside shown={shown} />
      <div class="caption">
        <ViolationText shown={shown} />
        <p class="sentence">
          {story?.said ??
            (taken === undefined
              ? 'The initial state.'
              : `${depth}. ${inWordsOfLesson(captionOf(node))}`)}
        </p>
        {story?.isOver === true && <p class="learned">{story.because}</p>}
      </div>
      <PresenterControls depth={depth} end={end} isOver={isOver} />
    </main>
  );
}

/** What a lesson shows beside the picture: its task with the possible actions, and the protocol's own overview. */
function Beside({ shown }: { readonly shown: OpenProtocol }) {
  const place = lessonPlace.value;
  // A figure has room only for the picture and its sentence.
  if (place === undefined || (isFigure && storyNow.value !== undefined)) return null;
  const isTask = storyNow.value === undefined;
  const isToDo = place.lesson.stages[place.stage]?.kind === 'do' && !isReached.value;
  const hasScene = panesOfLesson(place)?.includes('scene') === true;
  if (!isTask && !hasScene) return null;
  return (
    <div class="beside">
      {isTask && <LessonPane shown={shown} />}
      {hasScene && <ScenePane shown={shown} />}
      {isToDo && <ActionsPane shown={shown} />}
      {isToDo && <FailuresPane shown={shown} />}
    </div>
  );
}

interface ControlsProps {
  readonly depth: number;
  readonly end: number;
  /** Whether there is no next step or sentence. */
  readonly isOver: boolean;
}

/** The controls for those without a keyboard. They are visible in figures, and while the mouse is on them. */
function PresenterControls({ depth, end, isOver }: ControlsProps) {
  const story = storyNow.value;
  const isStory = story !== undefined;
  const isPlayed = isStory ? isStoryPlaying.value : playing.value === 'branch';
  return (
    <p class="buttons">
      <button type="button" disabled={depth === 0} onClick={goBack}>
        ← Back
      </button>
      <button
        type="button"
        disabled={end === 0 && !isStory}
        aria-pressed={isPlayed}
        onClick={isStory ? playStory : play}
      >
        {isPlayed ? '‖ Stop' : '▶ Play'}
      </button>
      {!isStory && !isFigure && (
        <button type="button" aria-pressed={playing.value === 'time'} onClick={passTime}>
          {playing.value === 'time' ? '‖ Stop time' : 'Run'}
        </button>
      )}
      {!isStory && !isFigure && <SpeedChooser />}
      {lessonPlace.value === undefined && !isFigure && <GoWrongButton />}
      <button type="button" disabled={isOver} onClick={advance}>
        Next →
      </button>
      <span class="place">
        {isStory ? `${story.told + 1} of ${story.parts + 1}` : `step ${depth} of ${end}`}
      </span>
      {isFigure ? (
        <a href={address.value.replace(/[?&]v=stage/, '')} target="_top">
          Open in the lab
        </a>
      ) : (
        <button type="button" onClick={() => present(false)}>
          Close
        </button>
      )}
    </p>
  );
}
