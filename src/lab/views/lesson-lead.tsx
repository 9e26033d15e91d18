import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { placeInCourse, teachersPage } from '../../lessons/courses.ts';
import type { Stage } from '../../lessons/lesson.ts';
import {
  beginStage,
  continueStory,
  goBackInStory,
  isReached,
  leaveLesson,
  nextLessons,
  showAllPanes,
  stageAnswer,
  storyNow,
} from '../commands/lesson.ts';
import type { LessonPlace } from '../state/lab.ts';
import { hidden, inSameView } from '../state/layout.ts';
import { catalogLink } from '../../report/header.ts';
import { sitePath } from '../state/page.ts';
import { Icon } from './header.tsx';
import { headlineSize } from './headline.tsx';
import { lessonHeading, PrintButtons } from './lesson-sheet.tsx';
import { GlossaryText, NextStageButton, StageOutcome, StageText } from './lesson-text.tsx';
import { setsAt } from './sets-picture.tsx';

interface PlaceProps {
  readonly place: LessonPlace;
}

/** The top of a lesson: where the reader is, the sentence, and the way on. Its children are the menu. */
export function LessonLead({ place, children }: PlaceProps & { children?: ComponentChildren }) {
  const { lesson } = place;
  const stage = lesson.stages[place.stage];
  const course = placeInCourse(lesson.id)?.course;
  return (
    <section class={`lead ${stage?.kind ?? 'end'}-lead`} id="lesson" aria-labelledby="lesson-title">
      <div class="crumb">
        {course !== undefined && <span class="course-title">{course.title} /</span>}
        <h1 id="lesson-title" tabIndex={-1}>
          {lessonHeading(lesson)}
        </h1>
        <Progress place={place} />
      </div>
      <Sentence place={place} stage={stage} />
      <div class="lead-buttons">
        <WayOn place={place} stage={stage} />
        {children}
      </div>
    </section>
  );
}

/** A bar for each stage or, if the lesson is only a story, for each sentence. */
function Progress({ place: { lesson, stage } }: PlaceProps) {
  const { length } = lesson.stages;
  const story = length === 1 ? storyNow.value : undefined;
  const [now, count] =
    story === undefined ? [stage + 1, length] : [story.told + 1, story.parts + 1];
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

interface StageProps extends PlaceProps {
  /** Undefined after the last one. */
  readonly stage: Stage | undefined;
}

function Sentence({ place, stage }: StageProps) {
  if (stage === undefined) {
    const { title, outcome } = place.lesson;
    const text =
      outcome === undefined ? `You have finished “${title}”.` : `You can now ${outcome}.`;
    return <p class={`headline ${headlineSize(text)}`}>{text}</p>;
  }
  if (stage.kind !== 'tell') {
    const size = headlineSize(`Question. ${stage.say}`);
    return <StageText stage={stage} place={place} class={`headline ${size}`} />;
  }
  const story = storyNow.value;
  // All sentences of a story have the same size.
  const [longest = ''] = [stage, ...stage.parts]
    .map(({ say }) => say)
    .sort((one, other) => other.length - one.length);
  return (
    <div class="story">
      <p class={`told headline ${headlineSize(longest)}`} role="status">
        <GlossaryText text={story?.said ?? 'You have left the story.'} place={place} />
      </p>
      {story?.isOver === true && <StageOutcome place={place} stage={stage} />}
    </div>
  );
}

/** The main button, once there is a way on. */
function WayOn({ place, stage }: StageProps) {
  switch (stage?.kind) {
    case undefined:
      return <NextLesson />;
    case 'tell':
      return <StoryButtons place={place} />;
    case 'ask':
    case 'foresee':
      return stageAnswer(place) === undefined ? null : <NextStageButton place={place} />;
    case 'do':
    case 'sets':
      if (!(stage.kind === 'do' ? isReached.value : stage.goal(...setsAt(place)))) return null;
      return (
        <>
          <span class="solved good">
            <Icon name="check" />
            Solved
          </span>
          <NextStageButton place={place} />
        </>
      );
  }
}

function NextLesson() {
  const [next] = nextLessons.value;
  return (
    <a class="btn main way-on" href={next === undefined ? catalogLink : inSameView(next.link)}>
      {next === undefined ? 'Choose another lesson' : `Next: ${next.title}`}
      <Icon name="next" />
    </a>
  );
}

function StoryButtons({ place }: PlaceProps) {
  const story = storyNow.value;
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    // A reader who opens a link can go on with Enter.
    if (document.activeElement === document.body) button.current?.focus({ preventScroll: true });
  }, []);
  if (story === undefined) {
    const restart = () => beginStage(place.lesson, place.stage);
    return (
      <button type="button" class="btn main way-on" onClick={restart}>
        Start the story again
      </button>
    );
  }
  return (
    <>
      <button type="button" class="btn quiet" disabled={story.told === 0} onClick={goBackInStory}>
        Back
      </button>
      {story.isOver ? (
        <NextStageButton place={place} />
      ) : (
        <button type="button" class="btn main way-on tell" ref={button} onClick={continueStory}>
          Continue
          <Icon name="next" />
        </button>
      )}
    </>
  );
}

/** The items that a lesson adds to the menu. */
export function LessonTools({ place: { lesson, stage } }: PlaceProps) {
  const [site, course] = [sitePath(), placeInCourse(lesson.id)?.course];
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
