/** The pictures and answers of a lesson on paper: on its worksheet, its answer key and its slides. */
import type { Protocol } from '../../protocol/protocol.ts';
import { endingPicture } from '../../report/pictures/network/ending-picture.ts';
import { drawInFlight } from '../../report/pictures/network/network-drawing.ts';
import type { DrawingArea } from '../../report/pictures/network/network-layout.ts';
import { inFlightPicture } from '../../report/pictures/network/network-picture.ts';
import { unusedMessages } from '../../report/pictures/network/network-step.ts';
import { setsDrawing } from '../../report/pictures/network/sets-drawing.ts';
import { slideOf, type SlideText } from '../../report/pictures/slide.ts';
import { clockRun } from '../../report/pictures/spacetime/clock-events.ts';
import { clockPicture } from '../../report/pictures/spacetime/clock-picture.ts';
import { pictureText, type Picture } from '../../report/pictures/svg.ts';
import { briefActionSentence, withNames } from '../../report/step-words.ts';
import {
  followEndings,
  keptInStory,
  stepsOfStage,
  stepsPlanned,
} from '../../traces/lessons/follow-lesson.ts';
import { rightAnswer } from '../../traces/lessons/grade-lesson.ts';
import { inWordsOf, looksInLesson } from '../../traces/lessons/lesson-looks.ts';
import { splitHeadline, storyParts, type Lesson, type Stage } from '../../traces/lessons/lesson.ts';
import { branchOf, selectedNode } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import type { Step } from '../../traces/simulation/step.ts';
import {
  alarmsOfStage,
  droppedInStory,
  indicesAmong,
  leftoverMessages,
  playOfStage,
  type StagePlace,
} from './lessons.ts';
import { deliveredMessages } from './stage.ts';

/**
 * The slides of a lesson, as SVG documents: its title, each sentence, task or question, each answer
 * and each ending.
 */
export function slidesOfLesson(protocol: Protocol, lesson: Lesson): readonly string[] {
  const slides = lesson.stages.flatMap((stage, index) => {
    const place = { protocol, spec: protocol.id, lesson, stage: index };
    const heading = lesson.title;
    const path = pathOf(place);
    const slide = (text: Omit<SlideText, 'heading'>, steps: number, moment: StageMoment) =>
      slideOf({ ...text, heading }, stageDrawing(place, path.slice(steps), moment));
    const choices = stage.kind === 'ask' ? stage.choices : [];
    const answer = 'answer' in stage && {
      headline: `✓ ${rightAnswer(stage)}`,
      rest: stage.because,
    };
    const end = { isOver: true, picks: storyParts(stage).at(-1)?.picks };
    let told = 0;
    return [
      slide({ ...splitHeadline(stage.say, stage.kind), choices }, 0, { isOver: false }),
      ...storyParts(stage).map(({ say, steps, picks }) =>
        slide(splitHeadline(say, 'tell'), (told += steps.length), { isOver: false, picks }),
      ),
      slide(answer || splitHeadline(stage.because, 'tell'), -1, end),
      ...followEndings(protocol, lesson, index).map((one) =>
        slideOf(
          { heading, headline: one.title, rest: `${one.isHarm ? '✗' : '✓'} ${one.says}` },
          (room) => endingPicture(one, room),
        ),
      ),
    ];
  });
  return [
    slideOf({ heading: protocol.title, headline: lesson.title, rest: lesson.about }),
    ...slides,
  ];
}

/** The state in which a task starts, or in which a story ends, as an SVG document. */
export function sheetPicture(place: StagePlace): string {
  const isStory = stageAt(place).kind === 'tell';
  const draw = stageDrawing(place, pathOf(place).slice(isStory ? -1 : 0), { isOver: isStory });
  return pictureText(draw({ width: 640, height: 380, isTouched: false }), { theme: 'light' });
}

/** The answer to a stage, and in a second line why it is right. */
export function sheetAnswer(place: StagePlace): string {
  const stage = stageAt(place);
  if (stage.kind === 'tell') return stage.because;
  if ('answer' in stage) return `✓ ${rightAnswer(stage)}\n${stage.because}`;
  const said = ({ taken, looks }: Step) =>
    taken && withNames(inWordsOf(place.lesson, briefActionSentence(taken)), looks);
  const parts =
    stage.kind === 'do'
      ? pathOf(place).slice(1).map(said)
      : stage.solution.map((set) => set.join(', '));
  return `✓ ${parts.join(' · ')}\n${stage.because}`;
}

/** Which moment of a stage a picture shows. */
interface StageMoment {
  /** Whether the picture may show the answer. */
  readonly isOver: boolean;
  /** The step to select in a diagram, in place of the stage's. */
  readonly picks?: number | undefined;
}

/** The width for which sets are drawn. A slide enlarges them to fill its room. */
const setsWidth = 640;

/**
 * Makes a function that draws a state as the lesson shows it.
 *
 * @param path - The state, and the rest of the stage.
 */
function stageDrawing(place: StagePlace, path: readonly Step[], { isOver, picks }: StageMoment) {
  const { lesson } = place;
  const step = path[0] as Step;
  const stage = stageAt(place);
  const isAsked = !isOver && 'answer' in stage;
  return (room: DrawingArea): Picture => {
    if (stage.kind === 'sets') {
      const members = isOver ? stage.solution : [];
      const sets = stage.names.map((name, index) => ({ name, members: members[index] ?? [] }));
      return setsDrawing(stage.members, sets, setsWidth);
    }
    if (lesson.diagram !== undefined) {
      const run = clockRun(step, lesson, isAsked ? 0 : (picks ?? stage.picks), stage);
      return clockPicture(run, { ...room, steps: stepsPlanned(lesson, place.stage) });
    }
    const rest = path.slice(1).flatMap(({ taken }) => taken?.action ?? []);
    const omitted =
      stage.kind === 'tell'
        ? unusedMessages(step.state.messages, rest, keptInStory(lesson, place.stage, step))
        : indicesAmong(step.state.messages, leftoverMessages(place, step.stepper));
    const isToJudge = isAsked && stage.kind === 'ask' && stage.aim === 'judge';
    const picture = inFlightPicture(step, {
      room,
      violated: isToJudge ? [] : alarmsOfStage(place, step),
      logs: room.width > 1000 ? 'grid' : 'beside',
      looksAt: (one) => looksInLesson(lesson, one, place.stage),
      omittedAt: () => new Set([...deliveredMessages(step), ...omitted]),
      dropped: droppedInStory(place, step),
    });
    return drawInFlight(picture, lesson.title);
  };
}

/** The state in which a stage starts, and the steps of its story or solution. */
function pathOf(place: StagePlace): readonly Step[] {
  const start = playOfStage(place).session;
  const { session } = follow(start, { steps: stepsOfStage(stageAt(place)) });
  return branchOf(session).slice(selectedNode(start).depth);
}

function stageAt({ lesson, stage }: StagePlace): Stage {
  return lesson.stages[stage] as Stage;
}
