import { useEffect, useMemo } from 'preact/hooks';
import { branchOf, selectedNode } from '../../traces/simulation/run.ts';
import { present } from '../commands/keyboard.ts';
import { inWordsOfLesson, isStoryPlaying, stageNow, storyNow } from '../commands/lesson.ts';
import { passTime } from '../commands/pass-time.ts';
import { beat, playSteps } from '../commands/player.ts';
import { advance, canAdvance, canGoBack, goBack, isAtLastStep } from '../commands/presenter.ts';
import { panesOfLesson } from '../session/lessons.ts';
import { captionOf } from '../session/stage.ts';
import { lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { isFigure, prefersNoMotion } from '../state/layout.ts';
import { address } from '../state/page.ts';
import { LessonLead } from './lesson-lead.tsx';
import { ActingStage } from './network-pane.tsx';
import { Notices } from './notices.tsx';
import { YourMove } from './panes.tsx';
import { ScenePane } from './scene-pane.tsx';
import { SetsPicture } from './sets-picture.tsx';
import { ClockDiagram } from './spacetime-clocks.tsx';
import { StageView, ViolationText } from './stage.tsx';
import { PlayButton, SpeedChooser } from './timeline.tsx';
import { withCode } from './words.tsx';

/**
 * Only the picture and the current step, in large type, for an audience or as a figure on another
 * page.
 */
export function Presenter({ shown }: { readonly shown: OpenProtocol }) {
  const isLive = useMemo(
    () => isFigure && lessonPlace.value === undefined && isAtLastStep.value,
    [],
  );
  return isLive ? <LiveCluster shown={shown} /> : <Presentation shown={shown} />;
}

/** A figure without steps to play: time passes, and a click crashes a process. */
function LiveCluster({ shown }: { readonly shown: OpenProtocol }) {
  useEffect(() => {
    if (!prefersNoMotion.value) passTime();
  }, []);
  return (
    <main class="lab presenter figure live" aria-label={shown.entry.title}>
      <h1 class="unseen">{shown.entry.title}</h1>
      <div class="presented">
        <ActingStage shown={shown} />
      </div>
      <PlayButton />
    </main>
  );
}

function Presentation({ shown }: { readonly shown: OpenProtocol }) {
  const { session, entry } = shown;
  const node = selectedNode(session);
  const { depth } = node;
  const end = branchOf(session).length - 1;
  const place = lessonPlace.value;
  // A task about sets doesn't show the run, which is left over from an earlier stage.
  const hasRun = stageNow.value?.kind !== 'sets';
  useEffect(() => {
    if (!isFigure || prefersNoMotion.value) return;
    if (storyNow.value !== undefined) isStoryPlaying.value = true;
    else if (depth < end) playSteps(depth);
  }, []);
  return (
    <main class={`lab presenter${isFigure ? ' figure' : ''}`}>
      {place === undefined && <h1 class="unseen">{entry.title}</h1>}
      <Notices />
      <div class="presented">
        <Picture shown={shown} />
      </div>
      <Beside shown={shown} />
      <div class="caption">
        {hasRun && <ViolationText shown={shown} />}
        {place !== undefined && <LessonLead place={place} />}
        {hasRun && storyNow.value === undefined && (
          <p class="sentence">
            {depth === 0
              ? 'The initial state.'
              : withCode(`${depth}. ${inWordsOfLesson(captionOf(node, beat.value))}`)}
          </p>
        )}
      </div>
      <PresenterControls depth={depth} end={end} />
    </main>
  );
}

/** The picture of the presenter view. An audience can act in it, except in a story. */
function Picture({ shown }: { readonly shown: OpenProtocol }) {
  const place = lessonPlace.value;
  const stage = stageNow.value;
  if (place && stage?.kind === 'sets') return <SetsPicture place={place} stage={stage} />;
  if (place?.lesson.diagram !== undefined) return <ClockDiagram shown={shown} />;
  const isWatched = isFigure || storyNow.value !== undefined;
  return isWatched ? <StageView shown={shown} /> : <ActingStage shown={shown} />;
}

/**
 * What a lesson shows beside the picture: the choices or actions of its task, and the protocol's
 * own overview.
 */
function Beside({ shown }: { readonly shown: OpenProtocol }) {
  const place = lessonPlace.value;
  // A figure has room only for the picture and its sentence.
  if (place === undefined || (isFigure && storyNow.value !== undefined)) return null;
  const isTask = storyNow.value === undefined;
  const hasScene =
    shown.model.protocol.scene !== undefined && panesOfLesson(place)?.includes('scene') === true;
  if (!isTask && !hasScene) return null;
  return (
    <div class="beside">
      {hasScene && (
        <div class="plate move">
          <ScenePane shown={shown} />
        </div>
      )}
      {isTask && <YourMove shown={shown} />}
    </div>
  );
}

/**
 * The controls for those without a keyboard. They are visible in figures, and while the mouse is on
 * them.
 */
function PresenterControls({ depth, end }: { readonly depth: number; readonly end: number }) {
  const story = storyNow.value;
  const isStory = story !== undefined;
  const hasRun = stageNow.value?.kind !== 'sets';
  return (
    <p class="buttons">
      {hasRun && <PlayButton />}
      <button type="button" disabled={!canGoBack.value} onClick={goBack}>
        Back
      </button>
      <button type="button" disabled={!canAdvance.value} onClick={advance}>
        Next
      </button>
      {hasRun && !isStory && !isFigure && <SpeedChooser />}
      <span class="place">
        {isStory ? `${story.told + 1} of ${story.parts + 1}` : hasRun && `step ${depth} of ${end}`}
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
