import {
  courses,
  linkOfStep,
  opening,
  type Course,
  type CourseStep,
} from '../../traces/lessons/courses.ts';
import { coursePicture } from '../../report/pictures/course-pictures.ts';
import { catalogLink } from '../../report/pictures/header.ts';
import { alarm, announcement, labView, pageState, specs } from '../state/page.ts';
import { doneLessons } from '../state/progress.ts';
import { Catalog, type FileProps } from './catalog.tsx';
import { CourseSteps } from './courses.tsx';
import { Icon, SiteHeader } from './header.tsx';
import { Notices } from './notices.tsx';

/** The whole page. */
export function App(props: FileProps) {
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

function Shown({ openFile }: FileProps) {
  const shown = pageState.value;
  if (shown.kind === 'loading') return <p class="wait">The lab is loading.</p>;
  const View = labView.value;
  if (shown.kind === 'lab') return View === undefined ? null : <View />;
  return (
    <>
      <SiteHeader current={shown.kind === 'front' ? 'Learn' : 'Protocols'} />
      <main
        class={`front ${shown.kind}-page`}
        onDragOver={(event) => event.preventDefault()}
        onDrop={(event) => {
          event.preventDefault();
          void openFile(event.dataTransfer?.files[0]);
        }}
      >
        <Notices />
        {shown.kind === 'front' && <FrontPage />}
        {shown.kind === 'catalog' && <Catalog openFile={openFile} />}
        {shown.kind === 'failed' && (
          <>
            <h1>The protocol cannot be opened</h1>
            <pre class="problem">{shown.problem}</pre>
            <a href="#">Go to the front page</a>
          </>
        )}
      </main>
    </>
  );
}

/** Five Raft servers, with a leader on each side of a partition. */
const twoLeaders =
  '#raft/-?q=servers:5,candidates:5,terms:3&f=p1&w=server1.server2&t=0.0.2.0.4.0.r.s.7.9.i.5.4.6.8.6';

/** The front page: a live cluster, and the courses. */
function FrontPage() {
  const own = specs.value.find(({ path }) => path !== undefined);
  const steps = courses.flatMap((course) => course.steps);
  const isDone = ({ lesson }: CourseStep) => doneLessons().includes(lesson);
  const isNew = ![opening, ...steps].some(isDone);
  const next = isNew ? opening : steps.find((step) => !isDone(step));
  const [word, link] =
    own !== undefined
      ? [`Open ${own.title}`, `#${own.name}`]
      : next === undefined
        ? ['Open Raft', '#raft']
        : [isNew ? 'Start a course' : 'Continue', linkOfStep(next)];
  return (
    <>
      <div class="hero">
        <div>
          <h1>
            Crash a server. <br />
            Cut the network. <br />
            See what <span class="bad">breaks</span>.
          </h1>
          <p class="buttons">
            <a class="btn main big" href={link}>
              <Icon name="play" />
              {word}
            </a>
            <a class="btn big" href={catalogLink}>
              All protocols
            </a>
          </p>
        </div>
        <figure>
          <figcaption>
            <b>Two leaders at once</b> <small>Click a server to crash it.</small>
          </figcaption>
          <iframe title="Five Raft servers" src={`index.html${twoLeaders}&v=stage`} />
        </figure>
      </div>
      <ul class="courses">
        {courses.map((course) => (
          <CourseCard key={course.id} course={course} />
        ))}
      </ul>
    </>
  );
}

function CourseCard({ course }: { readonly course: Course }) {
  return (
    <li class="plate">
      <div class="course-picture" dangerouslySetInnerHTML={{ __html: coursePicture(course.id) }} />
      <h2>{course.title}</h2>
      <p class="quiet">{course.topic}</p>
      <CourseSteps course={course} />
    </li>
  );
}
