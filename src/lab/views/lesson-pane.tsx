import { placeInCourse } from '../../lessons/courses.ts';
import {
  numberedTitle,
  type AskStage,
  type DoStage,
  type ForeseeStage,
  type Lesson,
  type SetsStage,
} from '../../lessons/lesson.ts';
import { briefOutline } from '../../report/chart/brief.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import {
  answerStage,
  stageAnswer,
  beginStage,
  answerQuestion,
  isReached,
  nextLessons,
  predict,
  recordSets,
  showSolution,
} from '../commands/lesson.ts';
import { isTask } from '../session/lessons.ts';
import { lessonWork } from '../state/homework.ts';
import { currentPlace, lessonPlace, open, type LessonPlace, type OpenModel } from '../state/lab.ts';
import { inSameView } from '../state/layout.ts';
import { doneLessons } from '../state/page.ts';
import { CourseSteps } from './courses.tsx';
import { Icon } from './header.tsx';
import { AnswerFeedback, Hints, NextStageButton, StageOutcome, StageText } from './lesson-text.tsx';
import { Pane } from './pane.tsx';
import { SaveAnswers } from './save-answers.tsx';
import { arrangeSets, setsAt, setsText } from './sets-picture.tsx';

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

/** The task about the open model, while no lesson is taken. */
export function TaskPane() {
  const place = currentPlace.value;
  const stage = place?.lesson.stages[0];
  if (lessonPlace.value !== undefined || place === undefined || stage?.kind !== 'do') return null;
  return (
    <Pane id="adversary" title={place.lesson.title}>
      <StageText place={place} stage={stage} />
      <Doing place={place} stage={stage} />
      {isReached.value && <NextStageButton place={place} />}
    </Pane>
  );
}

/** What a stage has beside the picture: its choices, hints and outcome. Or the end of the lesson. */
export function LessonSide({ place }: { readonly place: LessonPlace }) {
  const stage = place.lesson.stages[place.stage];
  switch (stage?.kind) {
    case undefined:
      return <LessonEnd lesson={place.lesson} />;
    case 'tell':
      return null;
    case 'do':
      return <Doing place={place} stage={stage} />;
    case 'ask':
      return <Asking place={place} stage={stage} />;
    case 'foresee':
      return <Foreseeing place={place} stage={stage} />;
    case 'sets':
      return <Sorting place={place} stage={stage} />;
  }
}

/** The end of a lesson: the steps of its course, and another way on than the main one. */
function LessonEnd({ lesson }: { readonly lesson: Lesson }) {
  const course = placeInCourse(lesson.id)?.course;
  const [, other] = nextLessons.value;
  return (
    <>
      <h2>{course?.title ?? 'Well done'}</h2>
      {course !== undefined && <CourseSteps course={course} current={lesson.id} />}
      {other !== undefined && (
        <p>
          You can also go on with <a href={inSameView(other.link)}>{other.title}</a>.
        </p>
      )}
      {Object.keys(lessonWork.value).length > 0 && (
        <details class="homework">
          <summary>Is this homework?</summary>
          <SaveAnswers />
        </details>
      )}
    </>
  );
}

interface ChoiceProps {
  readonly text: string;
  readonly right: string;
  /** The reader's answer; undefined before there is one. */
  readonly given: string | undefined;
  readonly choose: () => void;
  readonly children: string;
}

/** A possible answer. Once there is an answer, the right one is green, and a wrong one that was chosen is red. */
function Choice({ text, right, given, choose, children }: ChoiceProps) {
  const tone = given === undefined ? '' : text === right ? 'right' : text === given ? 'wrong' : '';
  return (
    <li>
      <button type="button" class={tone} aria-pressed={given === text} onClick={choose}>
        {children}
        {tone !== '' && (
          <span role="img" aria-label={tone}>
            <Icon name={tone === 'right' ? 'check' : 'cross'} />
          </span>
        )}
      </button>
    </li>
  );
}

interface AskingProps {
  readonly place: LessonPlace;
  readonly stage: AskStage;
}

/** A stage with a multiple-choice question. */
function Asking({ place, stage }: AskingProps) {
  const given = stageAnswer(place);
  const right = stage.choices[stage.answer] ?? '';
  return (
    <div class="stage">
      <ul class="choices">
        {stage.choices.map((text) => (
          <Choice
            key={text}
            {...{ text, right }}
            given={given?.text}
            choose={() => answerQuestion(place, text)}
          >
            {text}
          </Choice>
        ))}
      </ul>
      {given === undefined ? (
        <p class="buttons">
          <button type="button" onClick={() => answerStage(place, right, true)}>
            Show me
          </button>
        </p>
      ) : (
        <AnswerFeedback place={place} answer={given} right={right} because={stage.because} />
      )}
    </div>
  );
}

interface ForeseeingProps {
  readonly place: LessonPlace;
  readonly stage: ForeseeStage;
}

/** A stage that asks for the next state of a process. The reader clicks it in the chart or in a list. */
function Foreseeing({ place, stage }: ForeseeingProps) {
  const given = stageAnswer(place);
  const { process, answer: right, because } = stage;
  return (
    <div class="stage">
      <p class="how">
        Click a state in the chart of {process}, or choose one here. The steps are then played.
      </p>
      <ul class="choices states">
        {statesOf(process).map((path) => (
          <Choice
            key={path}
            text={path}
            right={right}
            given={given?.text}
            choose={() => predict(path)}
          >
            {path.slice(path.lastIndexOf('.') + 1)}
          </Choice>
        ))}
      </ul>
      {given === undefined ? (
        <p class="buttons">
          <button type="button" onClick={() => predict(right, true)}>
            Show me
          </button>
        </p>
      ) : (
        <AnswerFeedback place={place} answer={given} right={right} because={because} />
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

interface DoingProps {
  readonly place: LessonPlace;
  readonly stage: DoStage;
}

/** A stage with a goal to reach. */
function Doing({ place, stage }: DoingProps) {
  return (
    <div class="stage">
      <Allowed stage={stage} />
      {isReached.value ? (
        <StageOutcome place={place} stage={stage} />
      ) : (
        <Helping place={place} stage={stage} />
      )}
    </div>
  );
}

/** The number of steps, and its limit. */
function Allowed({ stage }: { readonly stage: DoStage }) {
  const session = open.value?.session;
  if (stage.stepsMax === undefined || session === undefined) return null;
  const { depth } = selectedNode(session);
  const isOver = depth > stage.stepsMax;
  return (
    <p class={isOver ? 'bad' : 'quiet'}>
      {isOver ? '✗ ' : ''}
      {depth} of at most {stage.stepsMax} steps
      {isOver ? ': undo some steps, or restart' : ''}
    </p>
  );
}

function Helping({ place, stage }: DoingProps) {
  const longer = isTask(place.lesson) ? place.lesson.next : undefined;
  return (
    <>
      <Hints place={place} hints={stage.hints} show={() => showSolution(place)}>
        <button type="button" onClick={() => beginStage(place.lesson, place.stage)}>
          Restart
        </button>
      </Hints>
      {longer !== undefined && (
        <p>
          The lesson <a href={longer.link}>{longer.title}</a> explains this run step by step.
        </p>
      )}
    </>
  );
}

interface SortingProps {
  readonly place: LessonPlace;
  readonly stage: SetsStage;
}

/** A stage that sorts members into two sets. They are in place of the picture. */
function Sorting({ place, stage }: SortingProps) {
  const sets = setsAt(place);
  const show = () => {
    arrangeSets(place, stage.solution);
    recordSets(place, stage.solution, true);
  };
  return (
    <div class="stage">
      <p role="status">{setsText(stage, sets)}</p>
      {stage.goal(...sets) ? (
        <StageOutcome place={place} stage={stage} />
      ) : (
        <Hints place={place} hints={stage.hints} show={show} />
      )}
    </div>
  );
}
