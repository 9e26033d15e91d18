import { questions } from '../../traces/lessons/courses.ts';
import { compareLessons, numberedTitle } from '../../traces/lessons/lesson.ts';
import { specs } from '../state/page.ts';
import { doneLessons } from '../state/progress.ts';
import { ProgressFiles } from './progress.tsx';

/** What a page needs to open trace files. */
export interface FileProps {
  /** Opens a trace file that was dropped on the page or chosen there. */
  readonly openFile: (file: File | undefined) => Promise<void>;
}

/** The list of all protocols, lessons and tasks, and the reader's own files. */
export function Catalog({ openFile }: FileProps) {
  const lessons = specs.value
    .flatMap(({ name, lessons }) => lessons.map((one) => ({ ...one, link: linkOf(name, one) })))
    .sort(compareLessons);
  const tasks = lessons.filter(isTask);
  return (
    <>
      <h1>Everything in the lab</h1>
      <Protocols />
      <Course lessons={lessons.filter(({ number }) => number !== undefined)} />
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
          <label class="btn file">
            Open a saved trace
            <input
              type="file"
              accept=".json"
              onChange={({ currentTarget }) => {
                void openFile(currentTarget.files?.[0]);
              }}
            />
          </label>
        </p>
        {lessons.length > 0 && <ProgressFiles lessons={lessons.map(({ id }) => id)} />}
      </section>
    </>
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

/** The parts of the course, with the number of the first lesson of each. */
const courseParts = [
  { first: 0, title: 'States and steps' },
  { first: 3, title: 'What can go wrong' },
  { first: 6, title: 'How servers agree' },
  { first: 10, title: 'Forever, fair and finite' },
  { first: 13, title: 'Famous designs and their limits' },
] as const;

/** The numbered lessons. */
function Course({ lessons }: { readonly lessons: readonly (ListedLesson & CardProps)[] }) {
  if (lessons.length === 0) return null;
  return (
    <section aria-labelledby="lessons-title">
      <h2 id="lessons-title">Lessons</h2>
      <p>You need no knowledge of distributed systems.</p>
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

/**
 * All protocols by the question that they answer, each with its stories. The reader's own come
 * first.
 */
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
      <p>Open a protocol to explore it freely, or watch one of its stories first.</p>
      <div class="questions">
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
                              title={story.title}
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
      </div>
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
