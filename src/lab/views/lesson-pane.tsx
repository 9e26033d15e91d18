import { placeInCourse } from '../../traces/lessons/courses.ts';
import { rightAnswer } from '../../traces/lessons/grade-lesson.ts';
import {
  splitHeadline,
  numberedTitle,
  type Lesson,
  type Stage,
} from '../../traces/lessons/lesson.ts';
import { briefOutline } from '../../report/pictures/chart/brief.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import { isStageOver, setsAt } from '../commands/exercise.ts';
import {
  answerQuestion,
  beginStage,
  isQuestion,
  nextLessons,
  replacedAt,
  stageAnswer,
  stageNow,
} from '../commands/lesson.ts';
import { currentPlace, lessonPlace, open, type LessonPlace, type OpenModel } from '../state/lab.ts';
import { inSameView } from '../state/layout.ts';
import { doneLessons, hasHomework } from '../state/progress.ts';
import { CourseSteps } from './courses.tsx';
import { Icon } from './header.tsx';
import { ContinueButton } from './lesson-lead.tsx';
import { choiceLabel, GlossaryText, hasFoot, StageOutcome } from './lesson-text.tsx';
import { Pane } from './pane.tsx';
import { SaveAnswers, StorageWarning } from './progress.tsx';
import { setsText } from './sets-picture.tsx';
import { HopelessNotice, TaskHelp } from './task-help.tsx';

/** The lessons about this protocol. */
export function LessonList({ shown }: { readonly shown: OpenModel }) {
  const { lessons } = shown.loaded;
  const done = doneLessons();
  return (
    <Pane id="lesson" title="Lessons" keyName="O">
      <ul class="found">
        {lessons.map((lesson) => (
          <li key={lesson.id}>
            <button type="button" onClick={() => beginStage(lesson, 0)}>
              {numberedTitle(lesson)}
              {done.includes(lesson.id) ? ' ✓' : ''}
            </button>
          </li>
        ))}
      </ul>
    </Pane>
  );
}

/** The pane with the exercise for the open model, shown while no lesson is open. */
export function TaskPane() {
  const place = currentPlace.value;
  const stage = place?.lesson.stages[0];
  if (lessonPlace.value !== undefined || place === undefined || stage?.kind !== 'do') return null;
  const { headline, rest } = splitHeadline(stage.say, stage.kind);
  return (
    <Pane id="adversary" title={place.lesson.title}>
      {rest !== '' && !isStageOver.value && (
        <p>
          <GlossaryText text={rest} />
        </p>
      )}
      <Task place={place} stage={stage} />
      <TaskHelp goal={headline} />
      <StageOutcome />
      {isStageOver.value && (
        <div class="help">
          <ContinueButton place={place} />
        </div>
      )}
    </Pane>
  );
}

/**
 * What a stage has beside the picture: its explanation, choices and outcome. Or the end of the
 * lesson.
 */
export function LessonSide({ place }: { readonly place: LessonPlace }) {
  const stage = stageNow.value;
  if (stage === undefined) return <LessonEnd lesson={place.lesson} />;
  if (stage.kind === 'tell') return null;
  const { rest } = splitHeadline(stage.say, stage.kind);
  return (
    <>
      {replacedAt.value === place && !isStageOver.value && (
        <p class="quiet">This stage continues from the lesson’s run, which differs from yours.</p>
      )}
      {rest !== '' && (isQuestion.value || !isStageOver.value) && (
        <p class="explanation">
          <GlossaryText text={rest} />
        </p>
      )}
      {'answer' in stage ? <Question stage={stage} /> : <Task place={place} stage={stage} />}
      {(isQuestion.value || !hasFoot.value) && <StageOutcome />}
    </>
  );
}

/** The end of a lesson: the steps of its course, and a link to an alternative next lesson. */
function LessonEnd({ lesson }: { readonly lesson: Lesson }) {
  const course = placeInCourse(lesson.id)?.course;
  const [, other] = nextLessons.value;
  return (
    <>
      <h2>{course?.title ?? 'Well done'}</h2>
      {course !== undefined && <CourseSteps course={course} current={lesson.id} />}
      {other !== undefined && (
        <p>
          Or go on with: <a href={inSameView(other.link)}>{other.title}</a>
        </p>
      )}
      {hasHomework.value && (
        <details class="homework">
          <summary>Is this homework?</summary>
          <SaveAnswers />
        </details>
      )}
      <StorageWarning />
    </>
  );
}

/**
 * The choices. Once there is an answer, the right one is green, and a wrong one that was chosen is
 * red.
 */
function Question({ stage }: { readonly stage: Extract<Stage, { kind: 'ask' | 'foresee' }> }) {
  const given = stageAnswer.value?.text;
  const right = rightAnswer(stage);
  const isAsked = stage.kind === 'ask';
  return (
    <div class={given === undefined ? 'help' : undefined}>
      <ul class={isAsked ? 'choices' : 'choices states'}>
        {(isAsked ? stage.choices : statesOf(stage.process)).map((text) => {
          const tone = given && text === right ? 'right' : text === given ? 'wrong' : '';
          const choose = () => answerQuestion(text);
          return (
            <li key={text}>
              <button type="button" class={tone} aria-pressed={given === text} onClick={choose}>
                {choiceLabel(stage, text)}
                {tone !== '' && (
                  <span role="img" aria-label={tone}>
                    <Icon name={tone === 'right' ? 'check' : 'cross'} />
                  </span>
                )}
              </button>
            </li>
          );
        })}
      </ul>
      {given === undefined && (
        <p class="buttons">
          <button type="button" onClick={() => answerQuestion(right, true)}>
            Show me
          </button>
        </p>
      )}
    </div>
  );
}

/** The states that a process can be in, without their ancestors. */
function statesOf(process: string): readonly string[] {
  const shown = open.value;
  if (shown === undefined) return [];
  const chart = selectedNode(shown.session).charts.find(({ id }) => id === process);
  const states = chart === undefined ? [] : briefOutline(chart.outline).states;
  return states.filter(({ kind }) => kind === 'atomic' || kind === 'final').map(({ path }) => path);
}

interface TaskProps {
  readonly place: LessonPlace;
  readonly stage: Extract<Stage, { kind: 'do' | 'sets' }>;
}

/** How far the reader is with a task. */
function Task({ place, stage }: TaskProps) {
  const depth = open.value === undefined ? 0 : selectedNode(open.value.session).depth;
  const max = stage.kind === 'do' ? stage.stepsMax : undefined;
  return (
    <>
      {stage.kind === 'sets' && <p role="status">{setsText(stage, setsAt(place))}</p>}
      {max !== undefined && (
        <p class={depth > max ? 'bad' : 'quiet'}>
          {depth} of at most {max} steps{depth > max && ': undo some steps, or restart'}
        </p>
      )}
      <HopelessNotice />
    </>
  );
}
