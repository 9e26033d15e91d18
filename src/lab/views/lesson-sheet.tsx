import { computed, signal } from '@preact/signals';
import type { Protocol } from '../../protocol/protocol.ts';
import { placeInCourse } from '../../traces/lessons/courses.ts';
import { storyParts, type Lesson } from '../../traces/lessons/lesson.ts';
import { pngOf, downloadFile } from '../commands/export.ts';
import { recordAllShown } from '../commands/lesson.ts';
import { sheetAnswer, sheetPicture, slidesOfLesson } from '../session/handouts.ts';
import { lessonPlace, open } from '../state/lab.ts';
import { isPrinted } from '../state/layout.ts';
import { notices, problemOf, specs, storedValue, storeValue } from '../state/page.ts';
import { addressOf, loadSpec } from '../state/spec-files.ts';
import { slideOf } from '../../report/pictures/slide.ts';

/**
 * What a lesson is printed as: a sheet for students, an answer key, or these slides, which are SVG
 * documents.
 */
const handout = signal<'sheet' | 'key' | readonly string[]>('sheet');
// The browser's own print command must not print the last lesson's slides, or another answer key.
computed(() => lessonPlace.value?.lesson.id).subscribe(() => (handout.value = 'sheet'));
/** Whether slides are being drawn or saved. */
const isExporting = signal(false);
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

function printKey(): void {
  const protocol = open.value?.loaded.protocol;
  if (protocol && lessonPlace.value) recordAllShown(protocol, lessonPlace.value.lesson);
  printAs('key');
}

/** The slides have the answers, so the homework records these as shown. */
function revealSlides(protocol: Protocol, lesson: Lesson): readonly string[] {
  recordAllShown(protocol, lesson);
  return slidesOfLesson(protocol, lesson);
}

const prints = {
  Sheet: () => printAs('sheet'),
  'Answer key': printKey,
  Slides: () => void exportSlides(printAs),
  'Slides as pictures': () => void exportSlides(saveSlides),
};

/** Buttons that print the lesson as a sheet for students, an answer key, or slides. */
export function PrintButtons() {
  return (
    <>
      {Object.entries(prints).map(([name, onClick]) => (
        <button type="button" key={name} disabled={isExporting.value} onClick={onClick}>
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
  const placeOf = (stage: number) => {
    return { protocol: shown.loaded.protocol, spec: shown.entry.name, lesson, stage };
  };
  return (
    <article class="sheet" aria-hidden="true">
      <h1>{lessonHeading(lesson)}</h1>
      <p class="name">{kind === 'key' ? 'Answer key' : 'Name:'}</p>
      <p>{lesson.about}</p>
      <ol>
        {lesson.stages.map((stage, index) => (
          <li key={index}>
            {isDrawn && stage.kind !== 'sets' && (
              <img src={imageOf(sheetPicture(placeOf(index)))} alt="" />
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
              <p class="answer">{sheetAnswer(placeOf(index))}</p>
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

function imageOf(svg: string): string {
  return `data:image/svg+xml,${encodeURIComponent(svg)}`;
}

/** Draws the slides and passes them on. A notice shows the progress. */
async function exportSlides(
  use: (slides: readonly string[]) => void | Promise<void>,
): Promise<void> {
  isExporting.value = true;
  try {
    await use(await loadDeck());
    notices.value = [];
  } catch (error) {
    notices.value = [problemOf(error)];
  } finally {
    isExporting.value = false;
  }
}

/** Shows a notice, and gives the browser time to paint it. */
function showProgress(text: string): Promise<void> {
  notices.value = [text];
  return new Promise((resolve) => setTimeout(resolve, 20));
}

/** The slides of the whole course that the open lesson is in, or else of the lesson alone. */
async function loadDeck(): Promise<readonly string[]> {
  const lesson = lessonPlace.value?.lesson;
  const shown = open.value;
  if (lesson === undefined || shown === undefined) return [];
  const course = placeInCourse(lesson.id)?.course;
  if (course === undefined) {
    await showProgress('Drawing the slides…');
    return revealSlides(shown.loaded.protocol, lesson);
  }
  const slides = [slideOf({ heading: course.topic, headline: course.title, rest: course.about })];
  for (const [index, step] of course.steps.entries()) {
    await showProgress(`Drawing the slides of lesson ${index + 1} of ${course.steps.length}…`);
    const entry = specs.value.find(({ name }) => name === step.protocol);
    const loaded = entry && (await loadSpec(addressOf(entry.module), entry.protocol));
    const own = loaded?.lessons.find(({ id }) => id === step.lesson);
    if (loaded && own) slides.push(...revealSlides(loaded.protocol, own));
  }
  return slides;
}

/** Saves slides as PNG files in a ZIP archive. */
async function saveSlides(slides: readonly string[]): Promise<void> {
  const id = lessonPlace.value?.lesson.id ?? '';
  const files: Record<string, Uint8Array> = {};
  for (const [index, svg] of slides.entries()) {
    // The browser paints while it converts the picture.
    notices.value = [`Saving slide ${index + 1} of ${slides.length}…`];
    const content = new Uint8Array(await (await pngOf(svg)).arrayBuffer());
    files[`${String(index + 1).padStart(3, '0')}.png`] = content;
  }
  const { zipSync } = await import('../session/zip.ts');
  // PNG files are compressed already.
  const archive = new Blob([zipSync(files, { level: 0 })], { type: 'application/zip' });
  downloadFile(`${placeInCourse(id)?.course.id ?? id}.zip`, archive);
}
