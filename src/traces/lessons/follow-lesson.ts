import { sameSlots } from '../../engine/explore/transition-system.ts';
import type { Action } from '../../engine/system/action.ts';
import { FaultlineError, unreachable } from '../../base/errors.ts';
import { modelOf } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import {
  storyParts,
  type AskStage,
  type StageComparison,
  type DoStage,
  type ComparedEnding,
  type Lesson,
  type LessonParameters,
  type ModelChanges,
  type Moment,
  type Stage,
  type StoryPart,
  type TellStage,
} from './lesson.ts';
import { looksOfStage } from './lesson-looks.ts';
import { branchOf } from '../simulation/run.ts';
import { fitsAction, fitsLabel, runOfScript, type Script } from '../simulation/script.ts';
import type { Step } from '../simulation/step.ts';
import { ModelStepper } from '../simulation/stepper.ts';

/** The result of a stage's stored solution. */
export interface FollowedStage {
  /** Whether the goal was already reached before the first step. */
  readonly isReachedAtOnce: boolean;
  /** Whether the solution reaches the goal. */
  readonly isReached: boolean;
  /** The number of steps from the initial state to the end of the stage. */
  readonly length: number;
}

/**
 * Plays a lesson with its stored solutions, for tests.
 *
 * @returns One entry for each stage that has a solution.
 * @throws FaultlineError `FL505` if a step of the lesson isn't enabled.
 */
export function followLesson(protocol: Protocol, lesson: Lesson): readonly FollowedStage[] {
  const play = scriptPlayer(protocol);
  return lesson.stages.flatMap((stage, index) => {
    const start = stageStart(lesson, index);
    const path = play({ ...start, steps: [...start.steps, ...stepsOfStage(stage)] });
    followEndings(protocol, lesson, index);
    if (stage.kind !== 'ask') return [followedStage(stage, path.slice(start.steps.length))];
    for (const refutation of Object.values(stage.refutations ?? {})) {
      play({ model: applyModelChanges(start.model, refutation), steps: refutation.steps });
    }
    return [];
  });
}

/** One of the two alternative endings that a lesson stage shows side by side, with its run. */
export interface FollowedEnding
  extends Omit<ComparedEnding, 'looks'>, Pick<StageComparison, 'shows'> {
  readonly looks: NonNullable<Lesson['looks']>;
  /** The last step. */
  readonly end: Step;
  /** Whether the run violates the property of the comparison. */
  readonly isHarm: boolean;
}

/**
 * Runs the two alternative endings that a lesson stage shows side by side.
 *
 * @throws FaultlineError `FL505` if a step isn't enabled, or the protocol doesn't have the
 *   property.
 */
export function followEndings(
  protocol: Protocol,
  lesson: Lesson,
  stage: number,
): readonly FollowedEnding[] {
  const { endings = [], property = '', shows = [] } = lesson.stages[stage]?.comparison ?? {};
  const { model } = stageStart(lesson, stage);
  const play = scriptPlayer(protocol);
  return endings.map((ending) => {
    const path = play({ model: applyModelChanges(model, ending), steps: ending.steps });
    const end = path.at(-1) as Step;
    const known = Object.keys(end.model.properties);
    if (!known.includes(property)) {
      const problem = `The lesson compares two runs by "${property}", which is not a property.`;
      throw new FaultlineError('FL505', problem, `use one of: ${known.join(', ')}.`);
    }
    const isHarm = path.some(({ violated }) => violated.includes(property));
    return { ...ending, looks: ending.looks ?? looksOfStage(lesson, stage), shows, end, isHarm };
  });
}

/**
 * The model of a lesson stage, with the size, parameters and mutation that one of its example runs
 * overrides.
 */
export function applyModelChanges(
  model: StageStart['model'],
  changes: ModelChanges,
): StageStart['model'] {
  const { size = model.size, parameters = model.parameters, mutate = model.mutation } = changes;
  return { ...model, size, parameters, mutation: mutate ?? undefined };
}

/**
 * Makes a function that follows a script from the initial state on. Scripts of the same model share
 * its computed steps.
 */
function scriptPlayer(protocol: Protocol): (script: Script<string>) => readonly Step[] {
  const steppers = new Map<string, ModelStepper>();
  return (script) => {
    const key = JSON.stringify(script.model);
    const stepper = steppers.get(key) ?? new ModelStepper(modelOf(protocol, script.model));
    steppers.set(key, stepper);
    return branchOf(runOfScript(stepper, script));
  };
}

/**
 * Makes a function that tells whether a student's steps reach the goal of a task, or its
 * `formerGoal`.
 *
 * @returns A function of the index of the stage and the labels of the steps from the initial state
 *   on.
 */
export function taskChecker(
  protocol: Protocol,
  lesson: Lesson,
): (stage: number, labels: readonly string[]) => boolean {
  const play = scriptPlayer(protocol);
  return (index, steps) => {
    const stage = lesson.stages[index];
    if (stage?.kind !== 'do') return false;
    try {
      const path = play({ model: stageStart(lesson, index).model, steps });
      const moment = momentOf(path.at(-1) as Step);
      const goals = [stage.goal, stage.formerGoal ?? stage.goal];
      return goals.some((goal) => isGoalReached({ ...stage, goal }, moment));
    } catch (error) {
      // One of the steps is not possible.
      if (error instanceof FaultlineError && error.code === 'FL505') return false;
      throw error;
    }
  };
}

/** @param path - The steps of the solution, after the state in which the stage starts. */
function followedStage(stage: Exclude<Stage, AskStage>, path: readonly Step[]): FollowedStage {
  const end = path.at(-1) as Step;
  const length = end.depth;
  switch (stage.kind) {
    case 'do':
    case 'tell': {
      const [isReachedAtOnce, isReached] = [path[0] as Step, end].map((step) =>
        isGoalReached(stage, momentOf(step)),
      ) as [boolean, boolean];
      // A story without parts has no steps, so its goal may hold from the start.
      const hasSteps = stage.kind === 'do' || stage.parts.length > 0;
      return { isReachedAtOnce: isReachedAtOnce && hasSteps, isReached, length };
    }
    case 'foresee': {
      const isReached = end.view.process(stage.process).matches(stage.answer);
      // The correct prediction may be that the process stays in its state.
      return { isReachedAtOnce: false, isReached, length };
    }
    case 'sets':
      return {
        isReachedAtOnce: stage.goal([], []),
        isReached: stage.goal(...stage.solution),
        length,
      };
    default:
      return unreachable(stage);
  }
}

/** The steps that the solution of a stage adds. */
export function stepsOfStage(stage: Stage): readonly string[] {
  switch (stage.kind) {
    case 'do':
      return stage.solution;
    case 'tell':
      return stage.parts.flatMap(({ steps }) => steps);
    case 'foresee':
      return stage.then;
    case 'ask':
    case 'sets':
      return [];
    default:
      return unreachable(stage);
  }
}

/** The model and the steps with which a stage starts. */
export interface StageStart extends Script<string> {
  readonly model: {
    readonly size: string | undefined;
    readonly parameters: LessonParameters;
    readonly mutation: string | undefined;
    readonly faults: { readonly partition: { readonly max: number } } | undefined;
  };
}

/**
 * Finds the starting point of a stage if all previous stages follow their solutions.
 *
 * @param stage - The index of the stage, or the number of stages for the end of the lesson.
 */
export function stageStart(lesson: Lesson, stage: number): StageStart {
  const start = lesson.start ?? [];
  let { size, parameters = {} } = lesson;
  let mutation: string | undefined;
  let steps = start;
  let cycleStart: number | undefined;
  for (const [index, one] of lesson.stages.slice(0, stage + 1).entries()) {
    size = one.size ?? size;
    parameters = one.parameters ?? parameters;
    if (one.mutate !== undefined) mutation = one.mutate ?? undefined;
    if (startsAgain(one)) steps = one.start ?? start;
    cycleStart = one.kind === 'ask' ? one.cycleStart : undefined;
    if (index < stage) steps = [...steps, ...stepsOfStage(one)];
  }
  const { partitions: max } = lesson;
  const faults = max === undefined ? undefined : { partition: { max } };
  return { model: { size, parameters, mutation, faults }, steps, cycleStart };
}

/**
 * The number of steps that the run will have if the learner follows the lesson from this stage
 * until the next stage that restarts the protocol.
 */
export function stepsPlanned(lesson: Lesson, stage: number): number {
  const again = lesson.stages.findIndex((one, index) => index > stage && startsAgain(one));
  const last = (again < 0 ? lesson.stages.length : again) - 1;
  const own = lesson.stages[last];
  return stageStart(lesson, last).steps.length + (own ? stepsOfStage(own).length : 0);
}

/** Whether a stage restarts the protocol instead of continuing from the previous stage. */
export function startsAgain(stage: Stage): boolean {
  const { size, parameters, mutate, afresh = false, start } = stage;
  return afresh || [size, parameters, mutate, start].some((given) => given !== undefined);
}

/** Whether the learner has completed a task, or a story is over. */
export function isGoalReached(stage: DoStage | TellStage, moment: Moment): boolean {
  const { stepsMax = Infinity } = stage.kind === 'do' ? stage : {};
  return moment.steps.length <= stepsMax && stage.goal(moment);
}

/**
 * Finds how much of a story the learner has seen.
 *
 * @param stage - The index of the story in the lesson.
 * @param taken - The actions up to the current state, or their labels.
 * @returns The number of parts that have begun, the steps from the initial state to the end of the
 *   current part, and those to the next sentence, if there is one. Undefined if the steps are not
 *   those of the story.
 */
export function storyProgress(
  lesson: Lesson,
  stage: number,
  taken: readonly (Action | string)[],
):
  | {
      readonly parts: number;
      readonly current: readonly string[];
      readonly next: readonly string[] | undefined;
    }
  | undefined {
  const story = lesson.stages[stage];
  if (story?.kind !== 'tell') return undefined;
  const start = stageStart(lesson, stage).steps;
  const whole = [...start, ...stepsOfStage(story)];
  const isTold = taken.every((step, index) =>
    typeof step === 'string' ? fitsLabel(whole[index], step) : fitsAction(whole[index], step),
  );
  if (!isTold) return undefined;
  let end = start.length;
  const ends = story.parts.map(({ steps }) => (end += steps.length));
  const next = [start.length, ...ends].find((one) => one > taken.length);
  const parts = [start.length, ...ends].filter((begin) => begin < taken.length).length;
  return {
    parts,
    current: whole.slice(0, ends[parts - 1] ?? start.length),
    next: next === undefined ? undefined : whole.slice(0, next),
  };
}

/** The labels of the messages that a story keeps in the picture at a step. */
export function keptInStory(lesson: Lesson, stage: number, { depth }: Step): readonly string[] {
  const ofPart = storyPartAt(lesson, stage, depth)?.part.keeps ?? [];
  return [...(lesson.stages[stage]?.keeps ?? []), ...ofPart];
}

/**
 * The part of a story that has the step with this number, and the number of steps before that part.
 * Undefined if the step is not in the story.
 */
export function storyPartAt(
  lesson: Lesson,
  stage: number,
  depth: number,
): { readonly part: StoryPart; readonly start: number } | undefined {
  let start = stageStart(lesson, stage).steps.length;
  for (const part of storyParts(lesson.stages[stage])) {
    if (start < depth && depth <= start + part.steps.length) return { part, start };
    start += part.steps.length;
  }
  return undefined;
}

/**
 * Describes the learner's progress for the goals of lessons.
 *
 * @throws FaultlineError `FL2xx` or `FL3xx` if the protocol throws an error after the step.
 */
export function momentOf(step: Step): Moment {
  const { path, slots, view, violated, problem } = step;
  if (problem !== undefined) throw problem as Error;
  return {
    view,
    steps: path.flatMap(({ taken }) => taken?.label ?? []),
    violated,
    // Computed on access, because most goals don't need it.
    get wereViolated() {
      return [...new Set(path.flatMap((one) => one.violated))];
    },
    isAgain: path.slice(0, -1).some((one) => sameSlots(one.slots, slots)),
  };
}
