import { computed } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { placeInCourse, teachersPage } from '../../traces/lessons/courses.ts';
import { splitHeadline, storyParts } from '../../traces/lessons/lesson.ts';
import { isStageOver } from '../commands/exercise.ts';
import {
  beginStage,
  continueStory,
  goBackInStory,
  isQuestion,
  leaveLesson,
  nextLessons,
  nextStage,
  showAllPanes,
  stageNow,
  storyNow,
} from '../commands/lesson.ts';
import type { LessonPlace } from '../state/lab.ts';
import { hidden, inSameView } from '../state/layout.ts';
import { catalogLink } from '../../report/pictures/header.ts';
import { sitePath } from '../state/page.ts';
import { Icon } from './header.tsx';
import { headlineSize } from './headline.tsx';
import { lessonHeading, PrintButtons } from './lesson-sheet.tsx';
import { comparisonNow, GlossaryText, hasFoot, StageOutcome } from './lesson-text.tsx';

interface PlaceProps {
  readonly place: LessonPlace;
}

/** Whether a lesson's story has ended. The headline then shows its conclusion. */
const isConcluded = computed(() => storyNow.value?.isOver === true && storyNow.value.parts > 0);

/**
 * The top of a lesson: the reader's progress, the headline, and the button to continue. Its
 * children are the menu.
 */
export function LessonLead({ place, children }: PlaceProps & { children?: ComponentChildren }) {
  const course = placeInCourse(place.lesson.id)?.course;
  const { headline, rest } = textsNow(place);
  const isStory = stageNow.value?.kind === 'tell';
  return (
    <section class={isStory ? 'lead story' : 'lead'} id="lesson" aria-labelledby="lesson-title">
      <div class="crumb">
        {course !== undefined && <span class="course-title">{course.title} /</span>}
        <h1 id="lesson-title" tabIndex={-1}>
          {course === undefined ? lessonHeading(place.lesson) : place.lesson.title}
        </h1>
        <Progress place={place} />
      </div>
      <div class="told" role="status">
        <p class={`headline ${headlineSize(headline)}${isConcluded.value ? ' reached' : ''}`}>
          <GlossaryText text={headline} />
        </p>{' '}
        {!hasFoot.value && isStory && <GlossaryText text={rest} />}
        {!hasFoot.value && !isConcluded.value && (isStory || comparisonNow.value !== undefined) && (
          <StageOutcome />
        )}
      </div>
      <div class="lead-buttons">
        {!hasFoot.value && <WayOn place={place} />}
        {children}
      </div>
    </section>
  );
}

/**
 * On a phone, the feedback and the button to continue. The feedback on an answer stays with the
 * choices.
 */
export function LessonFoot({ place }: PlaceProps) {
  const hasOutcome =
    hasFoot.value && isStageOver.value && (!isQuestion.value || comparisonNow.value !== undefined);
  useEffect(() => {
    // The reader may have scrolled down to the actions, which are gone now.
    if (hasOutcome) scrollTo(0, 0);
  }, [hasOutcome]);
  if (!hasFoot.value) return null;
  return (
    <div class="foot">
      {storyNow.value !== undefined && (
        <p role="status">
          <GlossaryText text={textsNow(place).rest} />
        </p>
      )}
      {hasOutcome && !isConcluded.value && <StageOutcome />}
      <WayOn place={place} />
    </div>
  );
}

function textsNow({ lesson: { title, outcome } }: LessonPlace) {
  const stage = stageNow.value;
  if (stage?.kind === 'tell') {
    if (isConcluded.value) return { headline: stage.because, rest: storyNow.value?.said ?? '' };
    return splitHeadline(storyNow.value?.said ?? 'You have left the story.', stage.kind);
  }
  const end = outcome === undefined ? `You have finished “${title}”.` : `You can now ${outcome}.`;
  return stage === undefined ? { headline: end, rest: '' } : splitHeadline(stage.say, stage.kind);
}

/** A bar for each stage or, if the lesson has only stories, for each sentence. */
function Progress({ place: { lesson, stage } }: PlaceProps) {
  const isAllTold = lesson.stages.every(({ kind }) => kind === 'tell');
  const bars = lesson.stages.map((one) => (isAllTold ? storyParts(one).length + 1 : 1));
  const barsBefore = (end: number) => bars.slice(0, end).reduce((sum, one) => sum + one, 0);
  const told = isAllTold ? (storyNow.value?.told ?? 0) : 0;
  const now = barsBefore(stage) + told + 1;
  const count = barsBefore(bars.length);
  if (count === 1 && now === 1) return null;
  return (
    <>
      <span class="progress-bars" aria-hidden="true">
        {Array.from({ length: count }, (_, index) => (
          <i key={index} class={index < now ? '' : 'todo'} />
        ))}
      </span>
      <span class="stage-count">{now > count ? 'Done' : `${now} of ${count}`}</span>
    </>
  );
}

/** The main button of a lesson, shown once the reader can continue. */
function WayOn({ place }: PlaceProps) {
  const stage = stageNow.value;
  const story = storyNow.value;
  const [next] = nextLessons.value;
  if (stage === undefined) {
    return (
      <a class="btn main way-on" href={next === undefined ? catalogLink : inSameView(next.link)}>
        {next === undefined ? 'Choose another lesson' : `Next: ${next.title}`}
        <Icon name="next" />
      </a>
    );
  }
  if (stage.kind !== 'tell' && !isStageOver.value) return null;
  return (
    <>
      {story !== undefined && story.told > 0 && (
        <button type="button" class="btn quiet" onClick={goBackInStory}>
          Back
        </button>
      )}
      {stage.kind !== 'tell' && !isQuestion.value && (
        <span class="solved good">
          <Icon name="check" />
          Solved
        </span>
      )}
      <ContinueButton key={place.stage} place={place} />
    </>
  );
}

/**
 * Goes on to the next sentence of a story, or to the next stage. A story that was left starts
 * again.
 */
export function ContinueButton({ place }: PlaceProps) {
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    // Focus the button if nothing else has the focus, so that Enter continues. That happens after
    // opening a link, and after the action that solved a task has disappeared.
    if (document.activeElement === document.body) button.current?.focus({ preventScroll: true });
  }, []);
  const leave = () => {
    if (isStageOver.value) nextStage(place);
    else beginStage(place.lesson, place.stage);
    // Move the focus to the title, because this button disappears, and the title may have scrolled
    // out of view.
    document.getElementById('lesson-title')?.focus({ preventScroll: true });
    scrollTo(0, 0);
  };
  const isTelling = storyNow.value?.isOver === false;
  return (
    <button
      ref={button}
      type="button"
      class={`btn main way-on ${isTelling ? 'tell' : 'go-on'}`}
      onClick={isTelling ? continueStory : leave}
    >
      {isTelling || isStageOver.value ? 'Continue' : 'Start the story again'}
      <Icon name="next" />
    </button>
  );
}

/** The items that a lesson adds to the menu. */
export function LessonTools({ place: { lesson, stage } }: PlaceProps) {
  const site = sitePath();
  const course = placeInCourse(lesson.id)?.course;
  return (
    <>
      {stage > 0 && (
        <button type="button" onClick={() => beginStage(lesson, stage - 1)}>
          Previous stage
        </button>
      )}
      {hidden.value.size > 0 && (
        <button type="button" onClick={showAllPanes}>
          Show all panes
        </button>
      )}
      <button type="button" onClick={leaveLesson}>
        Exit lesson
      </button>
      <a href={catalogLink}>All lessons</a>
      <details class="prints">
        <summary>For teachers</summary>
        {site !== undefined && course !== undefined && (
          <a href={site + teachersPage(course)}>Plan and answers</a>
        )}
        <PrintButtons />
      </details>
    </>
  );
}
