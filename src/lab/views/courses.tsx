import { linkOfStep, teachersPage, type Course } from '../../traces/lessons/courses.ts';
import { sitePath } from '../state/page.ts';
import { doneLessons } from '../state/progress.ts';
import { Icon } from './header.tsx';

interface CourseStepsProps {
  readonly course: Course;
  /** The id of the open lesson. */
  readonly current?: string;
}

/**
 * The numbered steps of a course, with a tick for each one that is done, and its page for teachers.
 */
export function CourseSteps({ course, current }: CourseStepsProps) {
  const site = sitePath();
  return (
    <>
      <ol class="course-steps">
        {course.steps.map((step, index) => (
          <li key={step.lesson}>
            <a href={linkOfStep(step)} aria-current={step.lesson === current ? 'step' : undefined}>
              {doneLessons().includes(step.lesson) ? (
                <span class="n done" role="img" aria-label={`${index + 1}, done:`}>
                  <Icon name="check" />
                </span>
              ) : (
                <span class="n">{index + 1}</span>
              )}{' '}
              {step.title}
            </a>
          </li>
        ))}
      </ol>
      {site !== undefined && (
        <a class="teachers" href={site + teachersPage(course)}>
          For teachers<span class="unseen">: {course.title}</span>
        </a>
      )}
    </>
  );
}
