import type { MarkdownRenderer } from 'vitepress';
import { courses, linkOfStep, type Course } from '../../src/traces/lessons/courses.ts';
import { coursePicture } from '../../src/report/pictures/course-pictures.ts';
import { iconHtml, type IconName } from '../../src/report/pictures/theme.ts';
import { sketchOf } from './sketches.ts';

/**
 * Replaces parts of pages that are plain Markdown in the repository with what only the site can
 * show: cards, sketches, icons, a quiz that answers, and a glossary whose words can be found and
 * linked.
 */
export function showParts(md: MarkdownRenderer, base: string): void {
  const lab = `${base}lab/index.html`;
  md.core.ruler.after('normalize', 'parts', (state) => {
    if (state.inlineMode) return;
    const { relativePath } = state.env as { readonly relativePath?: string };
    const text = state.src
      .replace('<!-- courses -->', () => cards((course) => shortCard(course, lab)))
      .replace(/<!-- generated: courses -->[^]*?<!-- end -->/, () =>
        cards((course) => longCard(course, lab, md)),
      )
      .replace('<!-- still -->', still)
      .replace(/<!-- sketch: (.+?) -->/g, (_, name: string) => sketchOf(name))
      .replace(/<!-- icon: (.+?) -->/g, (_, name: IconName) => iconHtml(name));
    if (relativePath === 'learn/quiz.md') state.src = withChoices(text, md);
    else state.src = relativePath === 'reference/glossary.md' ? withHeadings(text) : text;
  });
}

/**
 * The picture that `write-pages.js` has drawn for the front page. Vue leaves a computed address
 * alone.
 */
const still = `<span class="figure">${['light', 'dark']
  .map(
    (theme) =>
      `<img class="in-${theme}" :src="'./two-leaders.svg#${theme}'" loading="lazy" alt="Five Raft servers. A partition separates two of them from the other three, and each side has a leader.">`,
  )
  .join('')}</span>`;

function cards(cardOf: (course: Course) => string): string {
  return `<div class="courses">${courses.map(cardOf).join('')}</div>`;
}

/**
 * A link to the first step of a course. The lab isn't a page of VitePress, so its router must not
 * handle the link.
 */
function shortCard({ id, title, topic, steps: [first] }: Course, lab: string): string {
  const name = `<b>${title}${iconHtml('next')}</b><small>${topic}</small>`;
  return `<a class="card" href="${lab}${linkOfStep(first!)}" target="_self">${coursePicture(id)}${name}</a>`;
}

function longCard(course: Course, lab: string, { utils }: MarkdownRenderer): string {
  const steps = course.steps.map(
    (step) =>
      `<li><a href="${lab}${linkOfStep(step)}" target="_self">${utils.escapeHtml(step.title)}</a></li>`,
  );
  const plan = `<a class="btn" href="./${course.id}.html" aria-label="For teachers: ${course.title}">For teachers</a>`;
  return `<div class="course">${shortCard(course, lab)}<ol>${steps.join('')}</ol>${plan}</div>`;
}

const question =
  /^((?:- .+\n)+)\n<details><summary>Answer<\/summary>\n\n\*\*(.+)\*\*\n\n([^]+?)\n\n<\/details>(?:\n\n<details><summary>Why not the others\?<\/summary>\n\n([^]+?)\n\n<\/details>)?$/gm;

/**
 * Turns the choices of each question into radio buttons. The stylesheet shows the feedback, so no
 * script is needed.
 */
function withChoices(page: string, md: MarkdownRenderer): string {
  let number = 0;
  return page.replace(
    question,
    (_, ...[list = '', answer, because, runs]: (string | undefined)[]) => {
      number += 1;
      const choices = list
        .trim()
        .split('\n')
        .map((line) => line.slice('- '.length));
      const labels = choices.map((choice) => {
        const [kind, says] = choice === answer ? ['right', 'Right.'] : ['wrong', 'Not quite.'];
        return `<label class="${kind}"><input type="radio" name="question-${number}"><span>${md.renderInline(choice)}</span><b>${says}</b></label>`;
      });
      const group = `<div role="radiogroup" aria-label="Answers to question ${number}">${labels.join('')}</div>`;
      const wrong = choices.flatMap((choice, index) => (choice === answer ? [] : index + 1));
      const refutations = runs === undefined ? '' : refutationsHtml(runs, wrong);
      return `<div class="question">${group}${refutations}<div class="because">\n\n${because}\n\n</div></div>`;
    },
  );
}

/**
 * The runs that refute the wrong choices of a question.
 *
 * @param runs - A sentence and a *Watch* paragraph for each wrong choice, in order, or a single
 *   such pair for all.
 * @param wrong - The numbers of the wrong choices, from 1.
 */
function refutationsHtml(runs: string, wrong: readonly number[]): string {
  const pairs = runs.split(/(?<=^Watch: .+)\n\n/m);
  const blocks = pairs.map((pair, index) => {
    const refuted = pairs.length === 1 ? wrong.join(' ') : wrong[index];
    return `<div data-refutes="${refuted}">\n\n${pair}\n\n</div>`;
  });
  return blocks.join('');
}

function withHeadings(glossary: string): string {
  return glossary
    .replaceAll('| word | meaning |\n| --- | --- |\n', '')
    .replace(/^\| (.+?) \| (.+) \|$/gm, '\n### $1\n\n$2\n');
}
