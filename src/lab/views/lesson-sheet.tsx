import { signal } from '@preact/signals';
import { placeInCourse } from '../../traces/lessons/courses.ts';
import { followEndings, stepsOfStage, stepsPlanned } from '../../traces/lessons/follow-lesson.ts';
import { splitHeadline, storyParts, type Lesson, type Stage } from '../../traces/lessons/lesson.ts';
import { rightAnswer } from '../../traces/lessons/grade-lesson.ts';
import { looksInLesson } from '../../traces/lessons/lesson-looks.ts';
import { pngOf, downloadFile } from '../commands/export.ts';
import { inWordsOfLesson } from '../commands/lesson.ts';
import { indicesAmong, leftoverMessages, playOfStage } from '../session/lessons.ts';
import { deliveredMessages } from '../session/stage.ts';
import { alarmsAt, lessonPlace, open, type LessonPlace, type OpenProtocol } from '../state/lab.ts';
import { isPrinted } from '../state/layout.ts';
import { notices, problemOf, specs, storedValue, storeValue } from '../state/page.ts';
import { addressOf, loadSpec } from '../state/spec-files.ts';
import { branchOf, selectedNode } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import { endingPicture } from '../../report/pictures/network/ending-picture.ts';
import { drawInFlight } from '../../report/pictures/network/network-drawing.ts';
import type { DrawingArea } from '../../report/pictures/network/network-layout.ts';
import { inFlightPicture } from '../../report/pictures/network/network-picture.ts';
import { unusedMessages } from '../../report/pictures/network/network-step.ts';
import { clockRun } from '../../report/pictures/spacetime/clock-events.ts';
import { clockPicture } from '../../report/pictures/spacetime/clock-picture.ts';
import { slideOf, type SlideText } from '../../report/pictures/slide.ts';
import { pictureText } from '../../report/pictures/svg.ts';
import { briefActionSentence } from '../../report/step-words.ts';
import type { Step } from '../../traces/simulation/step.ts';

type OpenSpec = Pick<OpenProtocol, 'entry' | 'loaded'>;

/**
 * What a lesson is printed as: a sheet for students, an answer key, or these slides, which are SVG
 * documents.
 */
const handout = signal<'sheet' | 'key' | readonly string[]>('sheet');
/** Whether the page is about to be printed. */
const isPrepared = signal(false);

/**
 * Whether the page is on the reader's own computer, so that other people can't open its address.
 */
const isPrivate =
  location.protocol === 'file:' || /^(?:localhost|127\..*|\[::1\])$/.test(location.hostname);

/** The address of `faultline lab --site`. */
const site = document.querySelector<HTMLMetaElement>('meta[name=faultline-site]')?.content;

/** The address at which students can open the lab; empty if the teacher hasn't given one. */
const studentAddress = signal(
  site ?? storedValue('address') ?? (isPrivate ? '' : location.origin + location.pathname),
);

function printAs(wanted: typeof handout.value): void {
  handout.value = wanted;
  isPrepared.value = true;
  // The pictures have to be on the page before the browser prints it.
  setTimeout(() => {
    print();
    isPrepared.value = false;
  }, 100);
}

const prints = {
  Sheet: () => printAs('sheet'),
  'Answer key': () => printAs('key'),
  Slides: () => void loadDeck().then(printAs, report),
  'Slides as pictures': () => void saveSlides().catch(report),
};

/** Buttons that print the lesson as a sheet for students, an answer key, or slides. */
export function PrintButtons() {
  return (
    <>
      {Object.entries(prints).map(([name, onClick]) => (
        <button type="button" key={name} onClick={onClick}>
          {name}
        </button>
      ))}
      {isPrivate && site === undefined && (
        <label>
          Address of the lab for students:{' '}
          <input
            type="url"
            placeholder="https://…"
            value={studentAddress.value}
            onChange={({ currentTarget: { value } }) =>
              storeValue('address', (studentAddress.value = value.trim()))
            }
          />
        </label>
      )}
    </>
  );
}

/** The title of a lesson, such as `Lesson 3: A lock that breaks`. */
export function lessonHeading({ number, title }: Lesson): string {
  return number === undefined ? title : `Lesson ${number}: ${title}`;
}

/** The number of lines on a sheet for the steps of a solution, or for the reason for a choice. */
const answerLines = { tell: 0, do: 4, ask: 1, foresee: 2, sets: 2 };

/** The whole lesson, for printing only. A slide is a page in the format 16:9. */
export function LessonSheet() {
  const lesson = lessonPlace.value?.lesson;
  const shown = open.value;
  const kind = handout.value;
  // The pictures take a while, so they are drawn only for printing.
  const isDrawn = isPrepared.value || isPrinted.value;
  if (lesson === undefined || shown === undefined) return null;
  if (typeof kind !== 'string') {
    return (
      <article class="sheet slides" aria-hidden="true">
        {isDrawn && kind.map((svg, index) => <img key={index} src={imageOf(svg)} alt="" />)}
      </article>
    );
  }
  return (
    <article class="sheet" aria-hidden="true">
      <h1>{lessonHeading(lesson)}</h1>
      <p class="name">{kind === 'key' ? 'Answer key' : 'Name:'}</p>
      <p>{lesson.about}</p>
      <ol>
        {lesson.stages.map((stage, index) => (
          <li key={index}>
            {isDrawn && stage.kind !== 'sets' && (
              <img src={pictureOfStage(shown, { lesson, stage: index }, stage)} alt="" />
            )}
            <p>{[stage, ...storyParts(stage)].map(({ say }) => say).join(' ')}</p>
            {stage.kind === 'ask' &&
              stage.choices.map((one) => (
                <p class="choice" key={one}>
                  ☐ {one}
                </p>
              ))}
            {stage.kind === 'sets' && <p>{stage.members.join(' · ')}</p>}
            {kind === 'sheet' ? (
              Array.from({ length: answerLines[stage.kind] }, (_, line) => <hr key={line} />)
            ) : (
              <p class="answer">{answerOf(shown, { lesson, stage: index }, stage)}</p>
            )}
          </li>
        ))}
      </ol>
      {studentAddress.value !== '' && (
        <footer>
          {studentAddress.value.replace(/#.*/, '')}#{shown.entry.name}?n={lesson.id}.0
        </footer>
      )}
    </article>
  );
}

/** The answer to a stage, and in a second line why it is right. */
function answerOf(shown: OpenSpec, place: LessonPlace, stage: Stage): string {
  if (stage.kind === 'tell') return stage.because;
  if ('answer' in stage) return `✓ ${rightAnswer(stage)}\n${stage.because}`;
  const said = ({ taken }: Step) => taken && inWordsOfLesson(briefActionSentence(taken));
  const parts =
    stage.kind === 'do'
      ? pathOf(shown, place, stage).slice(1).map(said)
      : stage.solution.map((set) => set.join(', '));
  return `✓ ${parts.join(' · ')}\n${stage.because}`;
}

/** The state in which a task starts, or in which a story ends. */
function pictureOfStage(shown: OpenSpec, place: LessonPlace, stage: Stage): string {
  const path = pathOf(shown, place, stage).slice(stage.kind === 'tell' ? -1 : 0);
  const room = { width: 640, height: 380, isTouched: false };
  return imageOf(pictureText(drawingOf(place, path)(room), { theme: 'light' }));
}

/**
 * Makes a function that draws a state as the lesson shows it.
 *
 * @param path - The state, and the rest of the stage.
 */
function drawingOf(place: LessonPlace, path: readonly Step[], picks?: number) {
  const { lesson } = place;
  const step = path[0] as Step;
  const stage = lesson.stages[place.stage];
  return (room: DrawingArea) => {
    if (lesson.diagram !== undefined) {
      const steps = stepsPlanned(lesson, place.stage);
      return clockPicture(clockRun(step, lesson, picks ?? stage?.picks, stage), { ...room, steps });
    }
    const rest = path.slice(1).flatMap(({ taken }) => taken?.action ?? []);
    const omitted =
      stage?.kind === 'tell'
        ? unusedMessages(step.state.messages, rest, stage.keeps)
        : indicesAmong(step.state.messages, leftoverMessages(place, step.stepper));
    const picture = inFlightPicture(step, {
      room,
      violated: alarmsAt(step, place),
      logs: room.width > 1000 ? 'grid' : 'beside',
      looksAt: (one) => looksInLesson(lesson, one, place.stage),
      omittedAt: () => new Set([...deliveredMessages(step), ...omitted]),
    });
    return drawInFlight(picture, lesson.title);
  };
}

/** The state in which a stage starts, and the steps of its story or solution. */
function pathOf({ loaded, entry }: OpenSpec, place: LessonPlace, stage: Stage): readonly Step[] {
  const start = playOfStage({ protocol: loaded.protocol, spec: entry.name, ...place }).session;
  const { session } = follow(start, { steps: stepsOfStage(stage) });
  return branchOf(session).slice(selectedNode(start).depth);
}

function imageOf(svg: string): string {
  return `data:image/svg+xml,${encodeURIComponent(svg)}`;
}

/** The slides of the whole course that the open lesson is in, or else of the lesson alone. */
async function loadDeck(): Promise<readonly string[]> {
  const lesson = lessonPlace.value?.lesson;
  const shown = open.value;
  if (lesson === undefined || shown === undefined) return [];
  const course = placeInCourse(lesson.id)?.course;
  if (course === undefined) return slidesOf(shown, lesson);
  const slides = [slideOf({ heading: course.topic, headline: course.title, rest: course.about })];
  for (const step of course.steps) {
    const entry = specs.value.find(({ name }) => name === step.protocol);
    const loaded = entry && (await loadSpec(addressOf(entry.module), entry.protocol));
    const own = loaded?.lessons.find(({ id }) => id === step.lesson);
    if (entry && loaded && own) slides.push(...slidesOf({ entry, loaded }, own));
  }
  return slides;
}

/** Saves the slides as PNG files in a ZIP archive. */
async function saveSlides(): Promise<void> {
  const id = lessonPlace.value?.lesson.id ?? '';
  const files: Record<string, Uint8Array> = {};
  for (const [index, svg] of (await loadDeck()).entries()) {
    const content = new Uint8Array(await (await pngOf(svg)).arrayBuffer());
    files[`${String(index + 1).padStart(3, '0')}.png`] = content;
  }
  const { zipSync } = await import('../session/zip.ts');
  // PNG files are compressed already.
  const archive = new Blob([zipSync(files, { level: 0 })], { type: 'application/zip' });
  downloadFile(`${placeInCourse(id)?.course.id ?? id}.zip`, archive);
}

function report(error: unknown): void {
  notices.value = [problemOf(error)];
}

/**
 * The slides of a lesson, as SVG documents: its title, each sentence, task or question, each answer
 * and each ending.
 */
function slidesOf(shown: OpenSpec, lesson: Lesson): readonly string[] {
  const slides = lesson.stages.flatMap((stage, index) => {
    const place = { lesson, stage: index };
    const heading = lesson.title;
    const path = pathOf(shown, place, stage);
    const slide = (text: Omit<SlideText, 'heading'>, steps: number, picks?: number) =>
      slideOf({ ...text, heading }, drawingOf(place, path.slice(steps), picks));
    const choices = stage.kind === 'ask' ? stage.choices : [];
    const answer = 'answer' in stage && {
      headline: `✓ ${rightAnswer(stage)}`,
      rest: stage.because,
    };
    let told = 0;
    return [
      slide({ ...splitHeadline(stage.say, stage.kind), choices }, 0),
      ...storyParts(stage).map(({ say, steps, picks }) =>
        slide(splitHeadline(say, 'tell'), (told += steps.length), picks),
      ),
      slide(answer || splitHeadline(stage.because, 'tell'), -1, storyParts(stage).at(-1)?.picks),
      ...followEndings(shown.loaded.protocol, lesson, index).map((one) =>
        slideOf(
          { heading, headline: one.title, rest: `${one.isHarm ? '✗' : '✓'} ${one.says}` },
          (room) => endingPicture(one, room),
        ),
      ),
    ];
  });
  return [
    slideOf({ heading: shown.entry.title, headline: lesson.title, rest: lesson.about }),
    ...slides,
  ];
}
