import { courses, questions } from '../../lessons/courses.ts';
import { compareLessons, numberedTitle } from '../../lessons/lesson.ts';
import { forgetWork } from '../state/homework.ts';
import {
  alarm,
  announcement,
  doneLessons,
  forgetLessons,
  isStorageBlocked,
  labView,
  notices,
  pageState,
  rememberLessons,
  specs,
} from '../state/page.ts';
import { Notices, ThemeSwitch } from './notices.tsx';
import { SaveAnswers } from './save-answers.tsx';

interface AppProps {
  /** The moving picture of each course, as an SVG element. */
  readonly pictures: readonly string[];
  /** Opens a trace file that was dropped on the front page or chosen there. */
  readonly openFile: (file: File | undefined) => Promise<void>;
}

/** The whole page. */
export function App(props: AppProps) {
  return (
    <>
      <Shown {...props} />
      <p class="unseen" role="status" aria-live="polite" id="said">
        {announcement.value}
      </p>
      <p class="unseen" role="alert" id="alarm">
        {alarm.value}
      </p>
    </>
  );
}

function Shown(props: AppProps) {
  const shown = pageState.value;
  switch (shown.kind) {
    case 'loading':
      return <p class="wait">The lab is loading.</p>;
    case 'front':
      return <FrontPage {...props} />;
    case 'lab': {
      const View = labView.value;
      return View === undefined ? null : <View />;
    }
    case 'failed':
      return (
        <main class="front">
          <h1>The protocol cannot be opened</h1>
          <pre class="problem">{shown.problem}</pre>
          <p>
            <a href="#">Go to the front page</a>
          </p>
          <ThemeSwitch />
        </main>
      );
  }
}

/** The front page: a story, the lessons, the protocols, and the reader's own files. Trace files can be dropped on it. */
function FrontPage({ openFile, pictures }: AppProps) {
  const lessons = specs.value
    .flatMap(({ name, lessons }) => lessons.map((one) => ({ ...one, link: linkOf(name, one) })))
    .sort(compareLessons);
  const tasks = lessons.filter(isTask);
  return (
    <main
      class="front"
      onDragOver={(event) => event.preventDefault()}
      onDrop={(event) => {
        event.preventDefault();
        void openFile(event.dataTransfer?.files[0]);
      }}
    >
      <Notices />
      <Beginning lessons={lessons} />
      <Courses lessons={lessons} pictures={pictures} />
      <Course lessons={lessons.filter(({ number }) => number !== undefined)} />
      <Protocols />
      {tasks.length > 0 && (
        <section aria-labelledby="adversary-title">
          <h2 id="adversary-title">Be the adversary</h2>
          <ol class="cards">
            {tasks.map((task) => (
              <Card key={task.id} {...task} />
            ))}
          </ol>
        </section>
      )}
      <section aria-labelledby="files-title">
        <h2 id="files-title">Your files</h2>
        <p>
          <label>
            Open a trace saved by <code>faultline check --save</code>:{' '}
            <input
              type="file"
              accept=".json"
              onChange={({ currentTarget }) => {
                void openFile(currentTarget.files?.[0]);
              }}
            />
          </label>
        </p>
        {lessons.length > 0 && <Progress lessons={lessons.map(({ id }) => id)} />}
      </section>
    </main>
  );
}

type ListedLesson = (typeof specs.value)[number]['lessons'][number];

/** Whether it is a single task: neither a lesson of the course nor a story. */
function isTask({ number, tells }: ListedLesson): boolean {
  return number === undefined && !tells;
}

/** The link to the first stage of a lesson. */
function linkOf(spec: string, { id }: Pick<ListedLesson, 'id'>): string {
  return `#${spec}?n=${id}.0`;
}

interface BeginningProps {
  readonly lessons: readonly (ListedLesson & { readonly link: string })[];
}

/** What the lab is for, and the first lesson that the reader hasn't completed. */
function Beginning({ lessons }: BeginningProps) {
  const done = doneLessons();
  const next = lessons.find(({ id, number }) => number !== undefined && !done.includes(id));
  const own = specs.value.find(({ path }) => path !== undefined);
  return (
    <div class="beginning">
      <div class="top">
        <h1>Faultline lab</h1>
        <ThemeSwitch />
      </div>
      <p class="lead">
        See your distributed system break before your users do. You are the network, the clocks and
        the failures here, and the statecharts are those that the checker explores: every bug that
        you find is real.
      </p>
      <p class="buttons">
        {own !== undefined && (
          <a class="strong" href={`#${own.name}`}>
            Open {own.title}
          </a>
        )}
        {next !== undefined && (
          <a href={next.link}>
            {next.number === 0 ? 'Start with lesson 0' : `Continue with lesson ${next.number}`}
          </a>
        )}
      </p>
    </div>
  );
}

/** The page that tells a story without the rest of the lab, which takes a tenth of its size. */
function storyLink(id: string): string {
  return `stories/${id}.html`;
}

/** The three courses, each with a moving picture. */
function Courses({ lessons, pictures }: BeginningProps & Pick<AppProps, 'pictures'>) {
  if (
    !courses.some((course) =>
      lessons.some(({ id }) => course.steps.some(({ lesson }) => lesson === id)),
    )
  )
    return null;
  return (
    <ul class="courses">
      {courses.map(({ title, about, picture, steps }, index) => (
        <li key={title}>
          <h2>{title}</h2>
          <p>{about}</p>
          <a
            href={storyLink(picture)}
            // The list has the same link.
            aria-hidden="true"
            tabIndex={-1}
            // The build has drawn it.
            dangerouslySetInnerHTML={{ __html: pictures[index] ?? '' }}
          />
          <ol>
            {steps.map(({ lesson: id }) => {
              const lesson = lessons.find((one) => one.id === id);
              return (
                lesson && (
                  <li key={id}>
                    <a href={lesson.number === undefined ? storyLink(id) : lesson.link}>
                      {lesson.number === undefined ? '▶ ' : ''}
                      {lesson.title}
                    </a>
                    {doneLessons().includes(id) && <small> ✓ done</small>}
                  </li>
                )
              );
            })}
          </ol>
        </li>
      ))}
    </ul>
  );
}

/** The parts of the course, with the number of the first lesson of each. */
const courseParts = [
  { first: 0, title: 'States and steps' },
  { first: 3, title: 'What can go wrong' },
  { first: 6, title: 'How servers agree' },
  { first: 10, title: 'Forever, fair and finite' },
  { first: 13, title: 'Famous designs and their limits' },
] as const;

/** The numbered lessons. */
function Course({ lessons }: Pick<BeginningProps, 'lessons'>) {
  if (lessons.length === 0) return null;
  return (
    <section aria-labelledby="lessons-title">
      <h2 id="lessons-title">Lessons</h2>
      <p>Each takes about ten minutes. You need no knowledge of distributed systems.</p>
      <div class="course">
        {courseParts.map(({ first, title }, index) => {
          const end = courseParts[index + 1]?.first ?? Infinity;
          const own = lessons.filter(({ number = -1 }) => number >= first && number < end);
          if (own.length === 0) return null;
          return (
            <div key={title}>
              <h3>{title}</h3>
              <ol class="cards">
                {own.map((lesson) => (
                  <Card key={lesson.id} {...lesson} title={numberedTitle(lesson)} />
                ))}
              </ol>
            </div>
          );
        })}
      </div>
    </section>
  );
}

/** All protocols by the question that they answer, each with its stories. The reader's own come first. */
function Protocols() {
  const own = specs.value.filter(({ path }) => path !== undefined);
  const bundled = specs.value.filter((one) => !own.includes(one));
  const asked = questions.map(({ question, protocols }) => ({
    question,
    listed: protocols.flatMap((name) => bundled.filter((one) => one.name === name)),
  }));
  const others = bundled.filter((one) => !asked.some(({ listed }) => listed.includes(one)));
  const groups = [
    { question: 'Yours', listed: own },
    ...asked,
    { question: 'More', listed: others },
  ];
  return (
    <section aria-labelledby="protocols-title">
      <h2 id="protocols-title">Protocols</h2>
      <p>Open a protocol to explore it freely, or watch its story first (▶).</p>
      {groups.map(
        ({ question, listed }) =>
          listed.length > 0 && (
            <div class="question" key={question}>
              <h3>{question}</h3>
              <ul class="protocols">
                {listed.map(({ name, title, lessons }) => (
                  <li key={name}>
                    <a href={`#${name}`}>{title}</a>
                    <ul class="cards">
                      {lessons
                        .filter((lesson) => lesson.number === undefined && !isTask(lesson))
                        .map((story) => (
                          <Card
                            key={story.id}
                            id={story.id}
                            title={`▶ ${story.title}`}
                            link={linkOf(name, story)}
                          />
                        ))}
                    </ul>
                  </li>
                ))}
              </ul>
            </div>
          ),
      )}
    </section>
  );
}

interface CardProps {
  readonly id: string;
  readonly title: string;
  readonly about?: string;
  readonly link: string;
}

/** A link to a lesson, a story or a task. */
function Card({ id, title, about, link }: CardProps) {
  return (
    <li>
      <a href={link}>
        <strong>{title}</strong>
        {doneLessons().includes(id) && <small> ✓ done</small>}
        {about !== undefined && <span>{about}</span>}
      </a>
    </li>
  );
}

/** Saves, loads and resets the progress, which is stored only in this browser. */
function Progress({ lessons }: { readonly lessons: readonly string[] }) {
  const done = doneLessons().filter((id) => lessons.includes(id));
  return (
    <div class="progress">
      <p class="buttons">
        <span>
          {done.length} of {lessons.length} lessons done.
        </span>
        {done.length > 0 && (
          <>
            <a
              download="faultline-progress.json"
              href={`data:application/json,${encodeURIComponent(lessonProgressText(done))}`}
            >
              Save progress
            </a>
            <button
              type="button"
              onClick={() => {
                forgetLessons();
                forgetWork();
              }}
            >
              Reset progress
            </button>
          </>
        )}
        <label>
          Load saved progress:{' '}
          <input
            type="file"
            accept=".json"
            onChange={({ currentTarget }) => {
              void currentTarget.files?.[0]?.text().then((text) => load(text, lessons));
            }}
          />
        </label>
      </p>
      <SaveAnswers />
      {isStorageBlocked.value && (
        <p class="forgetful">
          This browser does not store data for this page. Save your progress as a file before you
          close it.
        </p>
      )}
    </div>
  );
}

function load(text: string, lessons: readonly string[]): void {
  const found = lessonsIn(text, lessons);
  if (found !== undefined) rememberLessons(found);
  notices.value =
    found === undefined
      ? ['This is not a progress file. Choose a file saved with “Save progress”.']
      : [`Loaded: ${found.length} of ${lessons.length} lessons done.`];
}

const format = 'faultline-progress';

/** The completed lessons as a file. */
export function lessonProgressText(done: readonly string[]): string {
  return JSON.stringify({ format, done }, undefined, 2);
}

/**
 * Parses a progress file.
 *
 * @param lessons - The ids of all lessons.
 * @returns The completed lessons; undefined if it is not a progress file.
 */
export function lessonsIn(text: string, lessons: readonly string[]): readonly string[] | undefined {
  try {
    const file = JSON.parse(text) as { readonly format?: unknown; readonly done?: unknown } | null;
    const done: unknown = file?.done;
    if (file?.format !== format || !Array.isArray(done)) return undefined;
    return lessons.filter((id) => done.includes(id));
  } catch {
    return undefined;
  }
}
