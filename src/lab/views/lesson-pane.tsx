import { useEffect, useRef } from 'preact/hooks';
import {
  numberedTitle,
  type AskStage,
  type DoStage,
  type ForeseeStage,
  type SetsStage,
  type TellStage,
} from '../../lessons/lesson.ts';
import {
  answerStage,
  stageAnswer,
  beginStage,
  answerQuestion,
  continueStory,
  goBackInStory,
  isReached,
  leaveLesson,
  nextLessons,
  predict,
  recordSets,
  showAllPanes,
  showSolution,
  storyNow,
} from '../commands/lesson.ts';
import { briefOutline } from '../../report/chart/brief.ts';
import { isTask } from '../session/lessons.ts';
import type { Lesson } from '../../lessons/lesson.ts';
import { currentPlace, lessonPlace, open, type LessonPlace, type OpenModel } from '../state/lab.ts';
import { lessonWork } from '../state/homework.ts';
import { hidden, inSameView, isGuided } from '../state/layout.ts';
import { doneLessons } from '../state/page.ts';
import { AnswerFeedback, GlossaryText, NextStageButton, Hints, StageText } from './lesson-text.tsx';
import { lessonHeading, PrintButtons } from './lesson-sheet.tsx';
import { Pane, GoalReached } from './pane.tsx';
import { SaveAnswers } from './save-answers.tsx';
import { arrangeSets, setsAt, setsText } from './sets-picture.tsx';
import { selectedNode } from '../../traces/simulation/run.ts';

/** The current lesson or, without one, the list of lessons about this protocol. */
export function LessonPane({ shown }: { readonly shown: OpenModel }) {
  const place = lessonPlace.value;
  if (place !== undefined) return <Taken place={place} />;
  const { lessons } = shown.loaded;
  if (lessons.length === 0) return null;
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
      <Doing place={place} stage={stage} />
    </Pane>
  );
}

function Taken({ place }: { readonly place: LessonPlace }) {
  const { lesson, stage } = place;
  const { stages } = lesson;
  return (
    <Pane id="lesson" title={lessonHeading(lesson)} keyName="O">
      {(stage === stages.length || stages.length > 1) && (
        <p class="quiet">
          {stage === stages.length ? 'Done' : `Stage ${stage + 1} of ${stages.length}`}
        </p>
      )}
      {stage === 0 && !isTask(lesson) && (storyNow.value?.told ?? 0) === 0 && <Purpose />}
      <AnyStage place={place} />
      {!isGuided.value && <LessonTools />}
    </Pane>
  );
}

/** What is less often needed in a lesson, and therefore below the actions. */
export function LessonTools() {
  const place = lessonPlace.value;
  if (place === undefined) return null;
  const { lesson, stage } = place;
  return (
    <p class="buttons lesson-tools">
      {stage > 0 && (
        <button type="button" onClick={() => beginStage(lesson, stage - 1)}>
          ← Previous stage
        </button>
      )}
      <PrintButtons />
      {hidden.value.size > 0 && (
        <button type="button" onClick={showAllPanes}>
          Show all panes
        </button>
      )}
      <button type="button" onClick={leaveLesson}>
        Exit lesson
      </button>
      <a href="#">All lessons</a>
    </p>
  );
}

/** The current stage, or the end of the lesson. */
function AnyStage({ place }: { readonly place: LessonPlace }) {
  const stage = place.lesson.stages[place.stage];
  switch (stage?.kind) {
    case undefined:
      return <LessonEnd lesson={place.lesson} />;
    case 'tell':
      return <Telling place={place} stage={stage} />;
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

/** The end of a lesson: what the reader can do now, and where to go on. */
function LessonEnd({ lesson: { title, outcome } }: { readonly lesson: Lesson }) {
  const [first, other] = nextLessons.value;
  return (
    <>
      <p class="good">
        ✓ {outcome === undefined ? `You have finished “${title}”.` : `You can now ${outcome}.`}
      </p>
      {first !== undefined && (
        <p class="buttons">
          <a class="strong" href={inSameView(first.link)}>
            Next: {first.title}
          </a>
          {other !== undefined && (
            <span>
              or <a href={inSameView(other.link)}>{other.title}</a>
            </span>
          )}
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

/** What the protocol is for, in a sentence. */
function Purpose() {
  const sentence = /^.*?\.(?= |$)/.exec(open.value?.model.protocol.about ?? '')?.[0];
  return sentence === undefined ? null : <p class="purpose">{sentence}</p>;
}

interface TellingProps {
  readonly place: LessonPlace;
  readonly stage: TellStage;
}

/** A stage that tells a story, one sentence at a time. */
function Telling({ place, stage }: TellingProps) {
  const now = storyNow.value;
  const story = useRef<HTMLDivElement>(null);
  useEffect(() => {
    // A reader who opens a link can go on with Enter.
    if (document.activeElement !== document.body) return;
    story.current?.querySelector<HTMLElement>('.tell')?.focus({ preventScroll: true });
  }, []);
  if (now === undefined) {
    return (
      <div class="stage">
        <p>You have taken other steps than the story.</p>
        <p class="buttons">
          <button
            type="button"
            class="strong"
            onClick={() => beginStage(place.lesson, place.stage)}
          >
            Start the story again
          </button>
        </p>
      </div>
    );
  }
  return (
    <div class="stage" ref={story}>
      <p class="told" role="status">
        <GlossaryText text={now.said} place={place} />
      </p>
      {now.isOver && (
        <GoalReached>
          <p>
            <GlossaryText text={stage.because} place={place} />
          </p>
          <NextStageButton place={place} />
        </GoalReached>
      )}
      {/* With its own element at the end, the focus moves to the button of the next stage. */}
      <p class="buttons" key={String(now.isOver)}>
        {!now.isOver && (
          <button type="button" class="strong tell" onClick={continueStory}>
            Continue
          </button>
        )}
        <button type="button" disabled={now.told === 0} onClick={goBackInStory}>
          Back
        </button>
        <span class="quiet stage-count">
          {now.told + 1} of {now.parts + 1}
        </span>
      </p>
    </div>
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
  const markOf = (text: string) => (text === right ? '✓ ' : text === given?.text ? '✗ ' : '');
  return (
    <div class="stage">
      <StageText stage={stage} place={place} />
      <ul class="choices">
        {stage.choices.map((text) => (
          <li key={text}>
            <button
              type="button"
              aria-pressed={given?.text === text}
              onClick={() => answerQuestion(place, text)}
            >
              {given === undefined ? '' : markOf(text)}
              {text}
            </button>
          </li>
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
  const markOf = (path: string) => (path === right ? '✓ ' : path === given?.text ? '✗ ' : '');
  return (
    <div class="stage">
      <StageText stage={stage} place={place} />
      <p class="how">
        Click a state in the chart of {process}, or choose one here. The steps are then played.
      </p>
      <ul class="choices states">
        {statesOf(process).map((path) => (
          <li key={path}>
            <button type="button" aria-pressed={given?.text === path} onClick={() => predict(path)}>
              {given === undefined ? '' : markOf(path)}
              {path.split('.').at(-1)}
            </button>
          </li>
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
      <StageText stage={stage} place={place} />
      <Allowed stage={stage} />
      {isReached.value ? (
        <GoalReached>
          <p>
            <span class="good">✓</span> <GlossaryText text={stage.because} place={place} />
          </p>
          <NextStageButton place={place} />
        </GoalReached>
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
      <StageText stage={stage} place={place} />
      <p role="status">{setsText(stage, sets)}</p>
      {stage.goal(...sets) ? (
        <GoalReached>
          <p>
            <span class="good">✓</span> <GlossaryText text={stage.because} place={place} />
          </p>
          <NextStageButton place={place} />
        </GoalReached>
      ) : (
        <Hints place={place} hints={stage.hints} show={show} />
      )}
    </div>
  );
}
