import { batch, computed, effect, signal, untracked } from '@preact/signals';
import type { Protocol } from '../../protocol/protocol.ts';
import type { StageWork } from '../../traces/lessons/read-homework.ts';
import {
  isGoalReached,
  keptInStory,
  momentOf,
  stageStart,
  startsAgain,
  stepsOfStage,
  storyProgress,
} from '../../traces/lessons/follow-lesson.ts';
import { isExercise, isRightAnswer, lessonGrader } from '../../traces/lessons/grade-lesson.ts';
import {
  compareLessons,
  storyParts,
  type Lesson,
  type Refutation,
  type StoryPart,
} from '../../traces/lessons/lesson.ts';
import { actionSentence, withNames } from '../../report/step-words.ts';
import { inWordsOf } from '../../traces/lessons/lesson-looks.ts';
import { leavesBounds } from '../../traces/lessons/tutor.ts';
import {
  indicesAmong,
  isAtStartOfStage,
  isModelOfStage,
  isWorthListing,
  leftoverMessages,
  lessonsAfter,
  panesOfLesson,
  playOfStage,
  settingsOfStage,
  type LessonLink,
} from '../session/lessons.ts';
import { shortNames } from '../session/wording.ts';
import { currentPlace, lessonPlace, movesHere, open, type LessonPlace } from '../state/lab.ts';
import { hidden, isGuided, isInView, isSimple, showOnly } from '../state/layout.ts';
import { notices, sitePath, specs } from '../state/page.ts';
import { doneLessons, recordWork, rememberLessons } from '../state/progress.ts';
import { isEarned, releaseOwnSteps } from './discarded-runs.ts';
import { show, showPlay, writeAddress } from './open.ts';
import { playing, playSteps, stopPlaying } from './player.ts';
import { goTo, shownOrder } from './steps.ts';
import { inOtherModel } from '../session/play.ts';
import { unusedMessages } from '../../report/pictures/network/network-step.ts';
import { fullLabelOf, isFault, type Action } from '../../engine/system/action.ts';
import { begin, branchOf, select, selectedNode, tipOf } from '../../traces/simulation/run.ts';
import { fitsAction, follow } from '../../traces/simulation/script.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { memoizeLast } from '../../traces/simulation/memoize-last.ts';
import type { Enabled, ModelStepper } from '../../traces/simulation/stepper.ts';

/** The actions from the initial state to the selected one. */
const actionsHere = computed(() => {
  const session = open.value?.session;
  if (session === undefined) return [];
  return selectedNode(session).path.flatMap(({ taken }) => taken?.action ?? []);
});

/** The stage of the lesson; undefined without a lesson, and after its last stage. */
export const stageNow = computed(() => lessonPlace.value?.lesson.stages[lessonPlace.value.stage]);

/** Whether the selected state reaches the goal of the stage. */
export const isReached = computed(() => {
  const shown = open.value;
  const place = currentPlace.value;
  return (
    shown !== undefined && place !== undefined && meetsGoal(place, selectedNode(shown.session))
  );
});

function meetsGoal(place: LessonPlace, step: Step): boolean {
  const stage = place.lesson.stages[place.stage];
  try {
    return stage?.kind === 'do' && isGoalReached(stage, momentOf(step));
  } catch {
    return false;
  }
}

/** The progress of the story that a lesson is telling. */
export interface StoryNow {
  /** The current sentence. */
  readonly said: string;
  /** The number of sentences after the first, and how many of them were told. */
  readonly parts: number;
  readonly told: number;
  /** The current part, once all of its steps have been taken. */
  readonly ended: StoryPart | undefined;
  /** Whether the story has reached its end. */
  readonly isOver: boolean;
  /** The takeaway of the story, which is shown at its end. */
  readonly because: string;
}

/**
 * The story that the lesson tells; undefined if it tells none, or if the reader has taken other
 * steps.
 */
export const storyNow = computed<StoryNow | undefined>(() => {
  const place = lessonPlace.value;
  const stage = stageNow.value;
  if (place === undefined || stage?.kind !== 'tell') return undefined;
  const progress = storyProgress(place.lesson, place.stage, actionsHere.value);
  if (progress === undefined) return undefined;
  const { parts: told, current, next } = progress;
  return {
    said: stage.parts[told - 1]?.say ?? stage.say,
    parts: stage.parts.length,
    told,
    ended: actionsHere.value.length === current.length ? stage.parts[told - 1] : undefined,
    isOver: next === undefined && playing.value === 'no',
    because: stage.because,
  };
});

/** The lessons to continue with, the best one first. None before the open lesson is complete. */
export const nextLessons = computed<readonly LessonLink[]>(() => {
  const place = lessonPlace.value;
  const spec = open.value?.entry.name;
  if (place === undefined || spec === undefined) return [];
  if (place.stage < place.lesson.stages.length) return [];
  const listed = specs.value
    .flatMap(({ name, lessons }) => lessons.map((one) => ({ ...one, spec: name })))
    .sort(compareLessons);
  return lessonsAfter(place.lesson, spec, { listed, done: doneLessons(), site: sitePath() });
});

/** All actions of a story, from the initial state on. */
const actionsOfStory = memoizeLast(({ lesson, stage }: LessonPlace, stepper: ModelStepper) => {
  const parts = storyParts(lesson.stages[stage]);
  const steps = [stageStart(lesson, stage), ...parts].flatMap((one) => one.steps);
  const { session } = follow(begin(stepper), { steps });
  return branchOf(session).flatMap(({ taken }) => taken?.action ?? []);
});

const leftovers = memoizeLast(leftoverMessages);

/**
 * The messages that don't matter to a lesson, by their indices in the state; undefined without a
 * lesson.
 */
export function omittedInLesson(step: Step): ReadonlySet<number> | undefined {
  const place = lessonPlace.value;
  const stage = stageNow.value;
  const { messages } = step.state;
  if (place === undefined || stage === undefined) return undefined;
  if (stage.kind === 'tell' && storyNow.value !== undefined) {
    const rest = actionsOfStory(place, step.stepper).slice(step.depth);
    return unusedMessages(messages, rest, keptInStory(place.lesson, place.stage, step));
  }
  if (!isGuided.value) return undefined;
  return indicesAmong(messages, leftovers(place, step.stepper));
}

/**
 * The indices of the enabled actions that the page lists, in order. Only the view with all panes
 * lists all.
 */
export const listedChoices = computed<readonly number[]>(() => {
  const shown = open.value;
  if (shown === undefined || hasNoActions.value) return [];
  const order = shownOrder(shown);
  if (!isGuided.value && !isSimple.value) return order;
  const enabled = movesHere.value;
  const { stepper, slots } = selectedNode(shown.session);
  const place = lessonPlace.value;
  const stage = stageNow.value;
  const left = place && leftovers(place, stepper);
  const hasFailures = !isGuided.value || !hidden.value.has('failures');
  const listed = order.filter((choice) => {
    const one = enabled[choice]!;
    return (
      (hasFailures || !isFault(one.action)) && isWorthListing(one, stepper.model, { stage, left })
    );
  });
  if (stage?.kind !== 'do') return listed;
  // Moves beyond the bounds of the model come later, because a task rarely needs them. Failures
  // come last, in their own list.
  const rank = ({ action, slots: next }: Enabled) =>
    isFault(action) ? 2 : Number(leavesBounds(stepper, slots, next));
  return listed.sort((first, second) => rank(enabled[first]!) - rank(enabled[second]!));
});

/** The names of the listed actions, which tell them apart. */
const listedNames = computed(() => {
  const listed = listedChoices.value.flatMap((choice) => movesHere.value[choice] ?? []);
  return new Map(shortNames(listed).map((name, index) => [listed[index], name]));
});

/** What the page calls a move: its name in the list, or else its sentence. */
export function nameOfMove(move: Enabled): string {
  return inWordsOfLesson(listedNames.value.get(move) ?? actionSentence(move));
}

/**
 * Whether the page lists no actions, because the stage is a question, its task is solved, or the
 * lesson is over.
 */
export const hasNoActions = computed(
  () => isGuided.value && (stageNow.value === undefined || isQuestion.value || isReached.value),
);

/** A sentence about a step, with the names of the picture and the words of the open lesson. */
export function inWordsOfLesson(text: string): string {
  const said = inWordsOf(lessonPlace.value?.lesson, text);
  return open.value === undefined ? said : withNames(said, selectedNode(open.value.session).looks);
}

/** Continues the story: plays the steps up to its next sentence. */
export function continueStory(): void {
  isStoryPlaying.value = false;
  tellNext();
}

function tellNext(): void {
  const place = lessonPlace.value;
  const shown = open.value;
  if (place === undefined || shown === undefined) return;
  const progressAt = (steps: readonly (Action | string)[]) =>
    storyProgress(place.lesson, place.stage, steps);
  // If the reader continues while steps are playing, skip to the end of the current part.
  const seen = playing.value === 'no' ? actionsHere.value : progressAt(actionsHere.value)?.current;
  const labels = seen && progressAt(seen)?.next;
  if (seen === undefined || labels === undefined) {
    goTo({ step: Infinity });
    return;
  }
  // Switch to the stage's model if needed, because a saved link may name a model that lacks some
  // steps of the story.
  const stage = { ...place, protocol: shown.loaded.protocol, spec: shown.entry.name };
  const play = isModelOfStage(shown.settings, stage) ? shown : playOfStage(stage);
  if (play !== shown) showPlay(play);
  show(follow(select(play.session, 0), { steps: labels }).session);
  playSteps(seen.length, labels.length);
}

/** Returns to the previous sentence of the story. */
export function goBackInStory(): void {
  isStoryPlaying.value = false;
  const place = lessonPlace.value;
  const stage = stageNow.value;
  const now = storyNow.value;
  if (place === undefined || stage?.kind !== 'tell' || now === undefined) return;
  const start = stageStart(place.lesson, place.stage).steps.length;
  const before = stage.parts.slice(0, Math.max(0, now.told - 1)).flatMap(({ steps }) => steps);
  goTo({ step: start + before.length });
}

/** Starts a stage of a lesson where the stored solutions of the earlier stages end. */
export function beginStage(lesson: Lesson, stage: number): void {
  openStage(lesson, stage);
  recordAttempt({ lesson, stage });
}

/** Counts a start of a task. A question is counted when it is answered. */
function recordAttempt(place: LessonPlace): void {
  const kind = place.lesson.stages[place.stage]?.kind;
  if (kind === 'do' || kind === 'sets') record(place, (work) => ({ attempts: work.attempts + 1 }));
}

/**
 * Records what the reader does, for homework. Once a stage has an answer or a solution, the reader
 * can explore it without changing the record.
 */
export function record(
  place: LessonPlace,
  change: (work: StageWork) => Partial<StageWork>,
  protocol = open.peek()?.loaded.protocol,
): void {
  recordWork(place.lesson.id, place.stage, (work) =>
    protocol && isSettled(protocol, place, work) ? work : { ...work, ...change(work) },
  );
}

/**
 * Whether the reader's stored work has an answer to a stage, or a solution. A solution is checked
 * again, because the lesson may have changed.
 */
function isSettled(protocol: Protocol, { lesson, stage }: LessonPlace, work: StageWork): boolean {
  if ((work.answers ?? work.steps ?? work.sets) === undefined) return false;
  const grades = lessonGrader(protocol, lesson)({ [lesson.id]: { [stage]: work } });
  return grades.some(({ result }) => result !== 'open' && result !== 'invalid');
}

/** Records that the lab shows the solution of a task, or a move of it. */
export function recordShown(place: LessonPlace): void {
  record(place, () => ({ isShown: true }));
}

/** Records the steps or the sets that complete a task. */
export function recordSolution(place: LessonPlace, solution: Partial<StageWork>): void {
  record(place, ({ attempts }) => ({ ...solution, attempts: Math.max(1, attempts) }));
}

/** Records that a handout shows all answers and solutions of a lesson. */
export function recordAllShown(protocol: Protocol, lesson: Lesson): void {
  for (const [stage, one] of lesson.stages.entries())
    if (isExercise(one)) record({ lesson, stage }, () => ({ isShown: true }), protocol);
}

/** The steps that have been tested against the goal of a task. */
const testedSteps = new WeakSet<Step>();

// A link or a counterexample reveals a solution even before the reader selects its last step.
effect(() => {
  const shown = open.value;
  const place = currentPlace.value;
  if (shown === undefined) return;
  untracked(() => {
    const newSteps = tipOf(shown.session).path.filter((step) => !testedSteps.has(step));
    for (const step of newSteps) testedSteps.add(step);
    if (!place || !isModelOfStage(shown.settings, { spec: shown.entry.name, ...place })) return;
    const startDepth = stageStart(place.lesson, place.stage).steps.length;
    const solving = newSteps.find((step) => step.depth > startDepth && meetsGoal(place, step));
    if (solving !== undefined && !isEarned(solving)) recordShown(place);
  });
});

// Records the steps that complete a task.
effect(() => {
  const place = currentPlace.value;
  if (!isReached.value || place === undefined) return;
  untracked(() => {
    const shown = open.value;
    if (shown && isModelOfStage(shown.settings, { spec: shown.entry.name, ...place })) {
      if (!selectedNode(shown.session).path.some(isEarned)) recordShown(place);
      recordSolution(place, { steps: actionsHere.value.map(fullLabelOf) });
    }
  });
});

/** Like {@link beginStage}, but it doesn't count as an attempt. */
export function openStage(lesson: Lesson, stage: number): void {
  const shown = open.value;
  if (shown === undefined) return;
  const { protocol } = shown.loaded;
  stopPlaying();
  // Change the stage and the run together, so that the new goal isn't tested against the old steps.
  batch(() => {
    moveTo({ lesson, stage });
    showPlay(playOfStage({ protocol, spec: shown.entry.name, lesson, stage }));
  });
}

/** The stage at which the lab has replaced the reader's run with the lesson's own run. */
export const replacedAt = signal<LessonPlace | undefined>(undefined);

/**
 * Moves to the next stage. Its texts describe the state in which the stored solutions end, so the
 * reader's run is kept only if it ends in that state, too.
 */
export function nextStage({ lesson, stage }: LessonPlace): void {
  // While a wrong answer is being refuted, the page shows a state that the lesson doesn't continue
  // from.
  const isAside = refutation.value !== undefined;
  // Finish any playback first, because the next stage begins at the end of the steps.
  if (playing.value !== 'no') goTo({ step: Infinity });
  releaseOwnSteps();
  const next = lesson.stages[stage + 1];
  if (next === undefined) rememberLessons([lesson.id]);
  // A story continues from the stored solutions, because its steps may not be possible from
  // elsewhere.
  if (next !== undefined && (isAside || startsAgain(next) || next.kind === 'tell')) {
    beginStage(lesson, stage + 1);
    return;
  }
  const shown = open.value;
  const place = { lesson, stage: stage + 1 };
  if (next && shown && !isAtStartOfStage(shown, { spec: shown.entry.name, ...place })) {
    beginStage(lesson, stage + 1);
    replacedAt.value = lessonPlace.value;
    return;
  }
  moveTo(place);
  recordAttempt(place);
  notices.value = [];
  writeAddress('place');
}

/** Starts a stage again, and plays the steps of its stored solution. */
export function playSolution({ lesson, stage }: LessonPlace): void {
  openStage(lesson, stage);
  const shown = open.value;
  const own = lesson.stages[stage];
  if (shown === undefined || own === undefined) return;
  showPlay({ ...shown, session: follow(shown.session, { steps: stepsOfStage(own) }).session });
  playSteps(selectedNode(shown.session).depth);
}

/** Whether the lab tells the story by itself, with time to read, and starts over at its end. */
export const isStoryPlaying = signal(false);

/** Lets the lab tell the story, or stops it. */
export function playStory(): void {
  isStoryPlaying.value = !isStoryPlaying.value;
}

effect(() => {
  if (!isStoryPlaying.value || playing.value !== 'no' || !isInView.value) return undefined;
  const place = lessonPlace.value;
  const now = storyNow.value;
  if (place === undefined || now === undefined) {
    isStoryPlaying.value = false;
    return undefined;
  }
  // Allow less time for a sentence with steps, because half of it is read while they are played.
  const wordMs = now.told === 0 || now.isOver ? 240 : 120;
  const readingMs = 1000 + (now.isOver ? now.because : now.said).split(' ').length * wordMs;
  const startOver = () => openStage(place.lesson, place.stage);
  const timer = setTimeout(now.isOver ? startOver : tellNext, readingMs);
  return () => clearTimeout(timer);
});

/** Moves to a stage, and shows the panes that it needs unless they are the same as before. */
function moveTo(place: LessonPlace): void {
  const before = lessonPlace.value;
  lessonPlace.value = place;
  const panes = panesOfLesson(place);
  if (before === undefined || String(panesOfLesson(before)) !== String(panes)) showOnly(panes);
}

/** Shows the whole lab during a lesson. */
export function showAllPanes(): void {
  showOnly();
  writeAddress('step');
}

/** Exits the lesson and keeps the steps taken. */
export function leaveLesson(): void {
  lessonPlace.value = undefined;
  showOnly();
  writeAddress('place');
}

/**
 * The last answer: the chosen text or the path of the chosen state, and whether the lab gave it.
 */
const given = signal({ at: '', text: '', isShown: false });

/** The answer to the stage; undefined before there is one. */
export const stageAnswer = computed(() => {
  const place = lessonPlace.value;
  return place && given.value.at === stageKey(place) ? given.value : undefined;
});

/** Takes the last answer off the page. The homework keeps it. */
export function forgetAnswer(): void {
  given.value = { at: '', text: '', isShown: false };
}

/**
 * The demonstration that the chosen answer is wrong; undefined if it is right or there is no
 * demonstration.
 */
export const refutation = computed(() => {
  const stage = stageNow.value;
  const text = stageAnswer.value?.text;
  if (stage?.kind !== 'ask' || text === undefined) return undefined;
  return stage.refutations?.[stage.choices.indexOf(text)];
});

/**
 * Answers the question. The lab then plays the predicted steps, or those that refute a wrong
 * answer.
 */
export function answerQuestion(text: string, isShown = false): void {
  const place = lessonPlace.value;
  if (place === undefined) return;
  // Return to the question's state, because refuting a previous answer has moved away from it.
  if (refutation.value !== undefined) openStage(place.lesson, place.stage);
  given.value = { at: stageKey(place), text, isShown };
  const isFound = !isShown && isRightAnswer(place.lesson.stages[place.stage]!, text);
  record(place, (work) => ({
    ...(isFound && !work.isShown && { isSolved: true }),
    attempts: isShown ? work.attempts : work.attempts + 1,
    isShown: work.isShown || isShown,
    answers: [text],
  }));
  if (stageNow.value?.kind === 'foresee') playSolution(place);
  else if (refutation.value !== undefined) playRefutation(place, refutation.value);
}

function playRefutation(place: LessonPlace, refuting: Refutation): void {
  const { steps, size, parameters, mutate } = refuting;
  const shown = open.value;
  if (shown === undefined) return;
  const settings = settingsOfStage({ spec: shown.entry.name, ...place }, refuting);
  const isSameModel = [size, parameters, mutate].every((change) => change === undefined);
  const play = isSameModel ? shown : inOtherModel(shown, settings, false).play;
  const { session } = follow(select(play.session, 0), { steps });
  // Animate only the steps after the prefix that this run shares with the question's run.
  const asked = actionsHere.value;
  const shared = steps.findIndex(
    (step, index) => !(asked[index] && fitsAction(step, asked[index])),
  );
  showPlay({ ...play, session });
  playSteps(shared < 0 ? 0 : shared);
}

/** Whether the stage is a question. */
export const isQuestion = computed(() => ['ask', 'foresee'].includes(stageNow.value?.kind ?? ''));

/** Whether a question has no answer yet. The lab then hides what each action would do. */
export const isQuestionOpen = computed(() => isQuestion.value && stageAnswer.value === undefined);

/** The process whose next state the lesson asks for; undefined if it asks for none. */
export const askedProcess = computed(() => {
  const stage = stageNow.value;
  return isQuestionOpen.value && stage?.kind === 'foresee' ? stage.process : undefined;
});

/**
 * Whether the lesson asks the reader to judge the trace. Until there is an answer, the lab hides
 * its own verdict.
 */
export const isToJudge = computed(() => {
  const stage = stageNow.value;
  return isQuestionOpen.value && stage?.kind === 'ask' && stage.aim === 'judge';
});

/** A key that identifies a stage, for what the page remembers about it. */
export function stageKey({ lesson, stage }: LessonPlace): string {
  return `${lesson.id} ${stage}`;
}
