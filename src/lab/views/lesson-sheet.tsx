import { signal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { placeInCourse } from '../../lessons/courses.ts';
import { stepsOfStage } from '../../lessons/follow-lesson.ts';
import type { Lesson, Stage } from '../../lessons/lesson.ts';
import { rightAnswer } from '../../lessons/grade-lesson.ts';
import { looksInLesson } from '../../lessons/lesson-looks.ts';
import { pngOf, downloadFile } from '../commands/export.ts';
import { inWordsOfLesson } from '../commands/lesson.ts';
import { indicesAmong, leftoverMessages, playOfStage } from '../session/lessons.ts';
import { sheetPicture, slidePicture, titleSlide, type HandoutOptions } from '../session/stage.ts';
import { alarmsAt, lessonPlace, open, type LessonPlace, type OpenProtocol } from '../state/lab.ts';
import { isPrinted } from '../state/layout.ts';
import { notices, problemOf, specs, storedValue, storeValue } from '../state/page.ts';
import { addressOf, loadSpec } from '../state/spec-files.ts';
import { taskHeading } from './lesson-text.tsx';
import { branchOf, selectedNode } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import { unusedMessages } from '../../report/network/network-step.ts';
import { clockRun } from '../../report/spacetime/clock-events.ts';
import { briefActionSentence } from '../../report/step-words.ts';
import type { Step } from '../../traces/simulation/step.ts';

type OpenSpec = Pick<OpenProtocol, 'entry' | 'loaded'>;

/** What a lesson can be printed as. */
type Handout = 'sheet' | 'key' | 'slides';

const handout = signal<Handout>('sheet');
/** The slides that were made last, as SVG documents. */
const deck = signal<readonly string[]>([]);
/** Whether the page is about to be printed. */
const isPrepared = signal(false);

/** Whether the page is on the reader's own computer, so that other people can't open its address. */
const isPrivate =
  location.protocol === 'file:' || /^(?:localhost|127\..*|\[::1\])$/.test(location.hostname);

/** The address of `faultline lab --site`. */
const site = document.querySelector<HTMLMetaElement>('meta[name=faultline-site]')?.content;

/** The address at which students can open the lab; empty if the teacher hasn't given one. */
const studentAddress = signal(
  site ?? storedValue('address') ?? (isPrivate ? '' : location.origin + location.pathname),
);

/** Changes the address on the sheets for students. */
function setStudentAddress(url: string): void {
  studentAddress.value = url.trim();
  storeValue('address', studentAddress.value);
}

/** Buttons that print the lesson as a sheet for students, an answer key, or slides. */
export function PrintButtons() {
  const printAs = async (kind: Handout) => {
    if (kind === 'slides') deck.value = await loadDeck();
    handout.value = kind;
    isPrepared.value = true;
    // The pictures have to be on the page before the browser prints it.
    setTimeout(() => {
      print();
      isPrepared.value = false;
    }, 100);
  };
  return (
    <>
      <button type="button" onClick={() => void printAs('sheet').catch(report)}>
        Sheet
      </button>
      <button type="button" onClick={() => void printAs('key').catch(report)}>
        Answer key
      </button>
      <button type="button" onClick={() => void printAs('slides').catch(report)}>
        Slides
      </button>
      <button type="button" onClick={() => void saveSlides().catch(report)}>
        Slides as pictures
      </button>
      {isPrivate && site === undefined && (
        <label>
          Address of the lab for students:{' '}
          <input
            type="url"
            placeholder="https://…"
            value={studentAddress.value}
            onChange={({ currentTarget }) => setStudentAddress(currentTarget.value)}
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
const answerLines = { tell: 0, do: 4, ask: 1, foresee: 2, sets: 2 } satisfies Record<
  Stage['kind'],
  number
>;

/** The whole lesson, for printing only. */
export function LessonSheet() {
  const lesson = lessonPlace.value?.lesson;
  const shown = open.value;
  // The pictures take a while, so they are drawn only for printing.
  const isDrawn = isPrepared.value || isPrinted.value;
  const entry = shown?.entry;
  const pictures = useMemo(
    () =>
      lesson === undefined || shown === undefined || !isDrawn
        ? []
        : lesson.stages.map((own, stage) => pictureOfStage(shown, { lesson, stage }, own)),
    [lesson, entry, isDrawn],
  );
  if (lesson === undefined || shown === undefined) return null;
  if (handout.value === 'slides') return isDrawn ? <Slides /> : null;
  return (
    <article class="sheet" aria-hidden="true">
      <h1>{lessonHeading(lesson)}</h1>
      <p class="name">{handout.value === 'key' ? 'Answer key' : 'Name:'}</p>
      <p>{lesson.about}</p>
      <ol>
        {lesson.stages.map((stage, index) => (
          <li key={stage.say} class={stage.kind}>
            {pictures[index] !== undefined && <img src={pictures[index]} alt="" />}
            <strong>{taskHeading(stage)}</strong> {textOf(stage)}
            {stage.kind === 'ask' && (
              <span>{stage.choices.map((one) => `☐ ${one}`).join('\n')}</span>
            )}
            {stage.kind === 'sets' && <span> {stage.members.join(' · ')}</span>}
            {handout.value === 'sheet' &&
              Array.from({ length: answerLines[stage.kind] }, (_, line) => <hr key={line} />)}
            {handout.value === 'key' && (
              <Answer stage={stage} path={pathOf(shown, { lesson, stage: index }, stage)} />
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

/** The text of a stage; of a story, all of its sentences. */
function textOf(stage: Stage): string {
  if (stage.kind !== 'tell') return stage.say;
  return [stage.say, ...stage.parts.map(({ say }) => say)].join(' ');
}

/** The answer to a stage, and why it is right. */
function Answer({ stage, path }: { readonly stage: Stage; readonly path: readonly Step[] }) {
  return (
    <div class="answer">
      {(stage.kind === 'ask' || stage.kind === 'foresee') && <p>✓ {rightAnswer(stage)}</p>}
      {stage.kind === 'do' && (
        <p>
          ✓{' '}
          {path
            .slice(1)
            .map(({ taken }) => taken && inWordsOfLesson(briefActionSentence(taken)))
            .join(' · ')}
        </p>
      )}
      {stage.kind === 'sets' && <p>✓ {stage.solution.map((set) => set.join(', ')).join(' | ')}</p>}
      <p>{stage.because}</p>
    </div>
  );
}

/** The state in which a task starts, or in which a story ends. Sets need no picture. */
function pictureOfStage(shown: OpenSpec, place: LessonPlace, stage: Stage): string | undefined {
  if (stage.kind === 'sets') return undefined;
  const path = pathOf(shown, place, stage).slice(stage.kind === 'tell' ? -1 : 0);
  return imageOf(sheetPicture(path[0] as Step, handoutOptions(shown, place, path)));
}

/**
 * Says how to draw a state as the lesson shows it.
 *
 * @param path - The state, and the rest of the stage.
 */
function handoutOptions(
  { entry }: OpenSpec,
  place: LessonPlace,
  path: readonly Step[],
): HandoutOptions {
  const step = path[0] as Step;
  const stage = place.lesson.stages[place.stage];
  const rest = path.slice(1).flatMap(({ taken }) => taken?.action ?? []);
  const left = leftoverMessages(place, step.stepper);
  return {
    title: entry.title,
    violated: alarmsAt(step, place),
    looks: looksInLesson(place.lesson, step, place.stage),
    clocks: place.lesson.diagram && clockRun(step, place.lesson, stage?.picks),
    omittedOf: (messages) =>
      stage?.kind === 'tell'
        ? unusedMessages(messages, rest, stage.keeps)
        : indicesAmong(messages, left),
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

/** A page in the format 16:9 for each title, each sentence of a story, each task or question, and each answer. */
function Slides() {
  return (
    <article class="sheet slides" aria-hidden="true">
      {deck.value.map((svg, index) => (
        <img key={index} src={imageOf(svg)} alt="" />
      ))}
    </article>
  );
}

/** The slides of the whole course that the open lesson is in, or else of the lesson alone. */
async function loadDeck(): Promise<readonly string[]> {
  const lesson = lessonPlace.value?.lesson;
  const shown = open.value;
  if (lesson === undefined || shown === undefined) return [];
  const course = placeInCourse(lesson.id)?.course;
  if (course === undefined) return slidesOf(shown, lesson);
  const slides = [titleSlide(course.title, course.about)];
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

/** The slides of a lesson, as SVG documents. */
function slidesOf(shown: OpenSpec, lesson: Lesson): readonly string[] {
  return [
    titleSlide(lessonHeading(lesson), lesson.about),
    ...lesson.stages.flatMap((stage, index) =>
      slidesOfStage(shown, { lesson, stage: index }, stage),
    ),
  ];
}

function slidesOfStage(shown: OpenSpec, place: LessonPlace, stage: Stage): readonly string[] {
  const { lesson } = place;
  const path = pathOf(shown, place, stage);
  const count = lesson.stages.length > 1 ? ` (${place.stage + 1} of ${lesson.stages.length})` : '';
  const heading = `${lessonHeading(lesson)}${count}`;
  const draw = (steps: number, text: string) =>
    slidePicture(path[steps] as Step, {
      ...handoutOptions(shown, place, path.slice(steps)),
      heading,
      text,
    });
  const choices = stage.kind === 'ask' ? stage.choices.map((one) => `\n☐ ${one}`).join('') : '';
  const answer =
    stage.kind === 'ask' || stage.kind === 'foresee' ? `✓ ${rightAnswer(stage)}\n` : '';
  let told = 0;
  return [
    draw(0, `${stage.say}${choices}`),
    ...(stage.kind === 'tell' ? stage.parts : []).map(({ say, steps }) =>
      draw((told += steps.length), say),
    ),
    draw(path.length - 1, `${answer}${stage.because}`),
  ];
}
