import { sameSlots } from '../../engine/explore/transition-system.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { modelFor, settingsFor, type Settings } from '../../traces/files/link.ts';
import { learningPath, pitfalls } from '../../traces/lessons/courses.ts';
import {
  applyModelChanges,
  stageStart,
  stepsOfStage,
  storyPartAt,
} from '../../traces/lessons/follow-lesson.ts';
import type { DoStage, Lesson, ModelChanges, Stage } from '../../traces/lessons/lesson.ts';
import type { Model } from '../../protocol/model.ts';
import type { Envelope } from '../../protocol/role.ts';
import { channelText, envelopeOf } from '../../report/step-words.ts';
import { ModelStepper, type Enabled } from '../../traces/simulation/stepper.ts';
import { begin, selectedNode } from '../../traces/simulation/run.ts';
import { fitsLabel, follow } from '../../traces/simulation/script.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { playOf, type Play } from './play.ts';

/** Whether a lesson is a single task, in which the reader violates a property by hand. */
export function isTask({ stages }: Lesson): boolean {
  return stages.length === 1 && stages[0]?.kind === 'do';
}

/** The task whose model is exactly this one; undefined if there is none. */
export function taskWith(settings: Settings, lessons: readonly Lesson[]): Lesson | undefined {
  return lessons.find(
    (lesson) =>
      isTask(lesson) && isModelOfStage(settings, { spec: settings.spec, lesson, stage: 0 }),
  );
}

/** A lesson that the lab can open. */
interface ListedLesson extends Pick<Lesson, 'id' | 'title' | 'number'> {
  /** The name of its protocol. */
  readonly spec: string;
}

/** A link to a lesson, from `#` on. */
export type LessonLink = NonNullable<Lesson['next']>;

/**
 * The lessons to offer after this one, the best first. The best is the next one on the learning
 * path. For a lesson off that path, it is the lesson with the next number or, after a story or a
 * task, the lesson that it names or the first one about the same protocol.
 *
 * @param spec - The name of the protocol of the lesson.
 * @param listed - All lessons, in the order of their numbers.
 * @param done - The ids of the completed lessons.
 * @param site - The path to the site, which has the pitfalls on one page, and the quiz. Undefined
 *   without a site.
 */
export function lessonsAfter(
  { id, number, next }: Pick<Lesson, 'id' | 'number' | 'next'>,
  spec: string,
  {
    listed,
    done,
    site,
  }: {
    readonly listed: readonly ListedLesson[];
    readonly done: readonly string[];
    readonly site?: string | undefined;
  },
): readonly LessonLink[] {
  const linkWhere = (isWanted: (one: ListedLesson) => boolean): LessonLink | undefined => {
    const found = listed.find(isWanted);
    return found && { title: found.title, link: `#${found.spec}?n=${found.id}.0` };
  };
  const following = learningPath.includes(id)
    ? learningPath[learningPath.indexOf(id) + 1]
    : undefined;
  const page = (title: string, name: string) =>
    site === undefined ? undefined : { title, link: `${site}learn/${name}.html` };
  const onPath =
    (following === pitfalls[0] ? page('Ten pitfalls', 'pitfalls') : undefined) ??
    (id === learningPath.at(-1) ? page('Quiz', 'quiz') : linkWhere((one) => one.id === following));
  const isKnown = done.some((one) => next?.link.includes(`?n=${one}.`) === true);
  const related = isKnown ? undefined : next;
  const byNumber = number === undefined ? undefined : linkWhere((one) => one.number === number + 1);
  const sibling = () => linkWhere((one) => one.spec === spec && one.number !== undefined);
  const others = number === undefined ? [related ?? sibling()] : [byNumber, related];
  const links = onPath === undefined ? others : [onPath, byNumber];
  return links.flatMap((one, index) =>
    one === undefined || (index > 0 && one.link === links[0]?.link) ? [] : one,
  );
}

function textOf({ spec, size, mutation, parameters, budgets }: Settings): string {
  const sorted = (values: object) => Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1));
  return JSON.stringify([spec, size, mutation, sorted(parameters), sorted(budgets)]);
}

/** A stage of a lesson, and the protocol it is about. */
export interface StagePlace {
  readonly protocol: Protocol;
  /** The name of the spec. */
  readonly spec: string;
  readonly lesson: Lesson;
  /** Counted from 0. */
  readonly stage: number;
}

/** The ids of the panes that a lesson has asked for up to a stage; undefined for all. */
export function panesOfLesson({
  lesson,
  stage,
}: Pick<StagePlace, 'lesson' | 'stage'>): readonly string[] | undefined {
  const { panes, stages } = lesson;
  if (panes === undefined) return undefined;
  // A `foresee` stage asks for a prediction in the chart pane. Later stages don't inherit that
  // pane, because it would take room from their pictures.
  const added = stages
    .slice(0, stage + 1)
    .flatMap((one, index) => (one.kind === 'foresee' && index < stage ? [] : (one.panes ?? [])));
  return [...new Set(['lesson', ...panes, ...added])];
}

/**
 * The violations that a lesson points out. A stage is about one property: that of its task or, for
 * a question, that of the task before it. A stage without one points out only what is unexpected,
 * so that normal behavior is no alarm.
 *
 * @param violated - The names of the violated properties.
 * @param isExpected - Whether the model is known to violate a property.
 */
export function violationsOfStage(
  { lesson: { stages }, stage }: Pick<StagePlace, 'lesson' | 'stage'>,
  violated: readonly string[],
  isExpected: (name: string) => boolean,
): readonly string[] {
  // Nothing is left to point out after the last stage.
  if (stage >= stages.length) return [];
  const own = stages[stage];
  const task = own?.kind === 'tell' ? own : stages.slice(0, stage + 1).findLast(isDoing);
  if (task?.goal.property !== undefined) {
    return violated.filter((name) => name === task.goal.property);
  }
  const aim = task?.kind === 'do' ? task.aim : undefined;
  const isAsked = aim === 'break' || aim === 'avoid';
  return violated.filter((name) => isAsked || !isExpected(name)).slice(0, 1);
}

/** The violated properties that a stage points out at a step. */
export function alarmsOfStage(
  place: Pick<StagePlace, 'lesson' | 'stage'>,
  { model, violated }: Step,
): readonly string[] {
  // A lesson with a diagram shows the limits of clocks, and may run a mutation on purpose, so it
  // points out no violations.
  if (place.lesson.diagram !== undefined) return [];
  const expected = model.protocol.expectationsFor(model.parameters, model);
  return violationsOfStage(place, violated, (name) => expected[name] === 'violated');
}

/**
 * The messages that a story has dropped in its current part, up to a step. The picture keeps them
 * for as long as the sentence about them is shown.
 */
export function droppedInStory(
  { lesson, stage }: Pick<StagePlace, 'lesson' | 'stage'>,
  { path, depth }: Step,
): readonly Envelope[] {
  const { start = depth } = storyPartAt(lesson, stage, depth) ?? {};
  const actions = path.slice(start + 1).flatMap(({ taken }) => taken?.action ?? []);
  return actions.flatMap((action) => (action.kind === 'drop' ? envelopeOf(action) : []));
}

function isDoing(stage: Stage): stage is DoStage {
  return stage.kind === 'do';
}

/** Up to this many unused messages are still shown in a lesson's picture. */
const fewMax = 6;

/**
 * The texts of the messages to hide in a stage: those that are in flight when it starts, and that
 * neither its solution nor an answer uses. If there are only a few, none is hidden, unless the
 * network keeps delivered messages.
 */
export function leftoverMessages(
  { lesson, stage }: Pick<StagePlace, 'lesson' | 'stage'>,
  stepper: ModelStepper,
): ReadonlySet<string> {
  const own = lesson.stages[stage];
  if (own === undefined) return new Set();
  const start = stageStart(lesson, stage);
  const refutations = own.kind === 'ask' ? Object.values(own.refutations ?? {}) : [];
  const next = refutations.flatMap(({ steps }) =>
    steps.filter((one) => !start.steps.includes(one)),
  );
  // A task can often be solved with another receiver, so keep the message for any receiver.
  const solution = stepsOfStage(own).map((step) =>
    own.kind === 'do' ? step.replace(/ → \S+$/, ' → *') : step,
  );
  const uses = [...solution, ...next, ...(own.keeps ?? []).map((kept) => `deliver ${kept}`)];
  const { messages } = selectedNode(follow(begin(stepper), start).session).state;
  if (stepper.model.network.delivery !== 'keeps' && messages.length <= fewMax) return new Set();
  return new Set(
    messages
      .map(channelText)
      .filter((text) => !uses.some((step) => fitsLabel(step, `deliver ${text}`))),
  );
}

/** The indices of the messages that are among the {@link leftoverMessages}. */
export function indicesAmong(
  messages: readonly Envelope[],
  left: ReadonlySet<string>,
): ReadonlySet<number> {
  return new Set(messages.flatMap((one, index) => (left.has(channelText(one)) ? index : [])));
}

/**
 * Whether an action belongs in a lesson's shortened list of actions. A network that keeps messages
 * can deliver each of them forever, mostly without effect.
 *
 * @param left - The {@link leftoverMessages} of the stage.
 */
export function isWorthListing(
  { action, label, isIdle }: Enabled,
  { network }: Model,
  {
    stage,
    left,
  }: { readonly stage?: Stage | undefined; readonly left?: ReadonlySet<string> | undefined },
): boolean {
  if (stage?.kind === 'do' && stage.solution.includes(label)) return true;
  if (isIdle && network.delivery === 'keeps') return false;
  if (action.kind !== 'deliver') return true;
  const text = channelText(envelopeOf(action));
  return left?.has(text) !== true;
}

/**
 * The settings for the model of a lesson's stage, or for the model in which a wrong answer is
 * refuted.
 */
export function settingsOfStage(
  { spec, lesson, stage }: Omit<StagePlace, 'protocol'>,
  changes: ModelChanges = {},
): Settings {
  const { size, parameters, mutation, faults } = applyModelChanges(
    stageStart(lesson, stage).model,
    changes,
  );
  // Settings contain text, as in links.
  const texts = Object.entries(parameters).map(([name, value]) => [name, String(value)] as const);
  const budgets = faults === undefined ? {} : { partition: faults.partition.max };
  return { ...settingsFor(spec, size), parameters: Object.fromEntries(texts), budgets, mutation };
}

/** Whether a model is that of a stage, and the reader has not changed it. */
export function isModelOfStage(settings: Settings, place: Omit<StagePlace, 'protocol'>): boolean {
  return textOf(settings) === textOf(settingsOfStage(place));
}

/** Whether the reader is in the state in which a stage starts, by whichever steps. */
export function isAtStartOfStage(
  { settings, session }: Play,
  place: Omit<StagePlace, 'protocol'>,
): boolean {
  if (!isModelOfStage(settings, place)) return false;
  const { stepper, slots } = selectedNode(session);
  const start = follow(begin(stepper), stageStart(place.lesson, place.stage)).session;
  return sameSlots(slots, selectedNode(start).slots);
}

/** Starts a stage where the stored solutions of the stages before it end. */
export function playOfStage({ protocol, ...place }: StagePlace): Play {
  const settings = settingsOfStage(place);
  const start = begin(new ModelStepper(modelFor(protocol, settings)));
  return playOf(settings, follow(start, stageStart(place.lesson, place.stage)).session);
}
