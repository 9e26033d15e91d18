import { stageStart, stepsOfStage } from '../../lessons/follow-lesson.ts';
import type { Lesson, TellStage } from '../../lessons/lesson.ts';
import { modelOf } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { drawInFlight } from '../../report/network/network-drawing.ts';
import { inFlightPicture } from '../../report/network/network-picture.ts';
import { storyHtml, storyRoom } from '../../report/network/network-player.ts';
import { unusedMessages } from '../../report/network/network-step.ts';
import { element, pictureText, type Picture } from '../../report/svg.ts';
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
  /** From the initial state on. */
  readonly path: readonly Step[];
  /** The number of steps before the story. */
  readonly from: number;
}

/**
 * Follows the steps of a story.
 *
 * @returns Undefined if the lesson begins with a task.
 * @throws FaultlineError `FL505` if a step isn't possible.
 */
export async function storyOf(id: string): Promise<Story | undefined> {
  const { protocol, lesson } = await findLesson(id);
  const [stage] = lesson.stages;
  if (stage?.kind !== 'tell') return undefined;
  const { model, steps: before } = stageStart(lesson, 0);
  const steps = [...before, ...stepsOfStage(stage)];
  const run = runOfScript(new ModelStepper(modelOf(protocol, model)), { steps });
  return { protocol, lesson, stage, path: branchOf(run), from: before.length };
}

/** Four pictures of a story on top of each other, as an SVG element. The front page shows them in turn. */
export function movingPicture({ lesson, stage, path, from }: Story): string {
  const actions = path.flatMap(({ taken }) => taken?.action ?? []);
  // The last part of a story often repairs what the picture is about.
  const last = actions.length - (stage.parts.at(-1)?.steps.length ?? 0);
  const frames = [0, 1, 2, 3].map((frame) => {
    const step = path[Math.round(from + (frame / 3) * (last - from))] as Step;
    const { state, looks, partition, depth } = step;
    const omitted = unusedMessages(state.messages, actions.slice(depth), stage.keeps);
    const details = { looks, partition, omitted, room: storyRoom, isBrief: true };
    return drawInFlight(inFlightPicture(state, details), lesson.title, partition);
  });
  const content = frames.map((one, frame) =>
    element('g', { class: 'frame', style: `--frame: ${frame}` }, one.content),
  );
  return pictureText({ ...(frames[3] as Picture), content }, { id: lesson.id });
}

/** A story as a page of its own. It loads in an instant, and leads to the tasks of the lesson in the lab. */
export function storyPage({ protocol, lesson, stage, path, from }: Story): string {
  const hasTasks = lesson.stages.length > 1;
  return storyHtml({
    title: lesson.title,
    about: '',
    says: stage.say,
    parts: stage.parts.map(({ say, steps, ...words }) => ({
      ...words,
      says: say,
      steps: steps.length,
    })),
    because: stage.because,
    path: path.slice(from),
    kept: stage.keeps ?? [],
    next: {
      title: hasTasks ? 'Now try it yourself' : 'Try it in the lab',
      link: `../index.html#${protocol.id}${hasTasks ? `?n=${lesson.id}.1` : ''}`,
    },
  });
}
