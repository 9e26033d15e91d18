import { courses, linkOfStep } from '../../docs/.vitepress/questions.ts';
import { everyLesson } from '../../model-tests/support/every-lesson.ts';
import { withSection } from '../../src/docgen/sections.ts';
import type { GeneratedPage } from './generated-page.ts';

/** The start page for learners, with the courses, and the numbered lessons from the specs. */
export const lessonPage: GeneratedPage = {
  path: 'docs/learn/index.md',
  render: (present) =>
    Object.entries({ courses: courseList(), lessons: lessonList() }).reduce(
      (page, [name, text]) => withSection(page, name, text),
      present,
    ),
};

/** The site shows cards in its place. */
function courseList(): string {
  return courses
    .map(
      ({ id, title, topic, steps }) =>
        `- [${title}](${id}.md) ${topic}. It begins at \`${linkOfStep(steps[0]!)}\`.`,
    )
    .join('\n');
}

function lessonList(): string {
  return everyLesson
    .flatMap(({ protocol, lesson: { id, number, title, stages } }) =>
      number === undefined
        ? []
        : `- **${number} · ${title}**: ${protocol.title}, ${stages.length} stages, \`#${protocol.id}?n=${id}\`.`,
    )
    .join('\n');
}
