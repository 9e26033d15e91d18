import { FaultlineError } from '../../base/errors.ts';
import { linkOfStep, placeInCourse } from '../../traces/lessons/courses.ts';
import { looksInLesson } from '../../traces/lessons/lesson-looks.ts';
import { keptInStory, stageStart, stepsOfStage } from '../../traces/lessons/follow-lesson.ts';
import { splitHeadline, type Lesson, type TellStage } from '../../traces/lessons/lesson.ts';
import { modelOf } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { storyHtml } from '../../report/pictures/network/network-player.ts';
import { escaped } from '../../report/pictures/svg.ts';
import { branchOf } from '../../traces/simulation/run.ts';
import { runOfScript } from '../../traces/simulation/script.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { ModelStepper } from '../../traces/simulation/stepper.ts';
import { findLesson } from '../lessons.ts';

/** A lesson that begins with a story, and the steps of the story. */
export interface Story {
  readonly protocol: Protocol;
  readonly lesson: Lesson;
  readonly stage: TellStage;
  /** The steps of the lesson, from the initial state on. */
  readonly path: readonly Step[];
  /** The number of steps before the story. */
  readonly from: number;
}

/**
 * Follows the steps of a story.
 *
 * @returns Undefined if the lesson begins with a task, or has a diagram, which only the lab can
 *   show.
 * @throws FaultlineError `FL505` if a step isn't possible.
 */
export async function storyOf(id: string): Promise<Story | undefined> {
  const { protocol, lesson } = await findLesson(id);
  const [stage] = lesson.stages;
  if (stage?.kind !== 'tell' || lesson.diagram !== undefined) return undefined;
  const { model, steps: before } = stageStart(lesson, 0);
  const steps = [...before, ...stepsOfStage(stage)];
  const run = runOfScript(new ModelStepper(modelOf(protocol, model)), { steps });
  return { protocol, lesson, stage, path: branchOf(run), from: before.length };
}

/**
 * The HTML of a standalone page for a story. The page loads quickly, and links to the rest of the
 * lesson, or else to the rest of the course.
 */
export function storyPage({ protocol, lesson, stage, path, from }: Story): string {
  const { course, number = 1, next } = placeInCourse(lesson.id) ?? {};
  const lab = `../index.html#${protocol.id}?n=${lesson.id}`;
  const following = lesson.stages[1];
  const onward =
    following !== undefined
      ? { title: following.kind === 'tell' ? 'Continue' : 'Now try it yourself', link: `${lab}.1` }
      : next !== undefined
        ? { title: `Next: ${next.title}`, link: `../index.html${linkOfStep(next)}` }
        : { title: 'All courses', link: '../index.html' };
  return storyHtml({
    title: lesson.title,
    says: inLines(stage.say),
    parts: stage.parts.map(({ say, steps, ...words }) => ({
      ...words,
      says: inLines(say),
      steps: steps.length,
    })),
    because: stage.because,
    path: path.slice(from),
    looksAt: (step) => looksInLesson(lesson, step),
    keptAt: (step) => keptInStory(lesson, 0, step),
    course: {
      title: course?.title ?? protocol.title,
      number,
      count: course?.steps.length ?? 1,
      next: onward,
      lab,
    },
  });
}

/**
 * The page for a story that an edit of its spec has made impossible. The rest of the lab still
 * works.
 */
export function brokenStoryPage(error: unknown): string {
  if (!(error instanceof FaultlineError)) throw error;
  const title = 'This story no longer fits its spec';
  const head = `<!doctype html><html lang="en"><meta charset="utf-8"><title>${title}</title>`;
  return `${head}<h1>${title}</h1><p>${escaped(error.message)}</p><a href="../index.html">Open the lab</a>`;
}

/** A text with its headline on a line of its own, as in the lab. */
function inLines(text: string): string {
  const { headline, rest } = splitHeadline(text, 'tell');
  return `${headline}\n${rest}`.trim();
}
