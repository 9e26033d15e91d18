import { batch, computed, effect, signal, untracked } from '@preact/signals';
import type { StageWork } from '../../lessons/read-homework.ts';
import {
  isGoalReached,
  momentOf,
  stageStart,
  startsAgain,
  stepsOfStage,
  storyProgress,
} from '../../lessons/follow-lesson.ts';
import {
  compareLessons,
  type Lesson,
  type Refutation,
  type StoryPart,
} from '../../lessons/lesson.ts';
import { withNames } from '../../report/network/process-look.ts';
import { inWordsOf } from '../../lessons/lesson-looks.ts';
import {
  indicesAmong,
  isModelOfStage,
  isWorthListing,
  leftoverMessages,
  lessonsAfter,
  panesOfLesson,
  playOfStage,
  type LessonLink,
} from '../session/lessons.ts';
import { recordWork } from '../state/homework.ts';
import { currentPlace, lessonPlace, open, type LessonPlace } from '../state/lab.ts';
import { hidden, isFigure, isGuided, isSimple, showOnly } from '../state/layout.ts';
import { doneLessons, notices, rememberLessons, specs } from '../state/page.ts';
import { show, showPlay, writeAddress } from './open.ts';
import { playing, playSteps, stopPlaying } from './player.ts';
import { goTo, shownOrder } from './steps.ts';
import { inOtherModel } from '../session/play.ts';
import { unusedMessages } from '../../report/network/network-step.ts';
import { isFault } from '../../engine/system/action.ts';
import { begin, branchOf, select, selectedNode } from '../../traces/simulation/run.ts';
import { fitsLabel, follow } from '../../traces/simulation/script.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { memoizeLast } from '../../traces/simulation/memoize-last.ts';
import type { ModelStepper } from '../../traces/simulation/stepper.ts';

/** The labels of the steps from the initial state to the selected one. */
const labelsHere = computed(() => {
  const session = open.value?.session;
  if (session === undefined) return [];
  return selectedNode(session).path.flatMap(({ taken }) => taken?.label ?? []);
});

/** Whether the selected state reaches the goal of the stage. */
export const isReached = computed(() => {
  const shown = open.value;
  const place = currentPlace.value;
  const stage = place?.lesson.stages[place.stage];
  if (shown === undefined || stage?.kind !== 'do') return false;
  try {
    return isGoalReached(stage, momentOf(selectedNode(shown.session)));
  } catch {
    return false;
  }
});

/** How much of a story was told. */
export interface StoryNow {
  /** The current sentence. */
  readonly said: string;
  /** The number of sentences after the first, and how many of them were told. */
  readonly parts: number;
  readonly told: number;
  /** The current part, once all of its steps have been taken. */
  readonly ended: StoryPart | undefined;
  /** Whether this is the end. */
  readonly isOver: boolean;
  /** The lesson learned, for the end. */
  readonly because: string;
}

/** The story that the lesson tells; undefined if it tells none, or if the reader has taken other steps. */
export const storyNow = computed<StoryNow | undefined>(() => {
  const place = lessonPlace.value;
  const stage = place?.lesson.stages[place.stage];
  if (place === undefined || stage?.kind !== 'tell') return undefined;
  const progress = storyProgress(place.lesson, place.stage, labelsHere.value);
  if (progress === undefined) return undefined;
  const { parts: told, current, next } = progress;
  return {
    said: stage.parts[told - 1]?.say ?? stage.say,
    parts: stage.parts.length,
    told,
    ended: labelsHere.value.length === current.length ? stage.parts[told - 1] : undefined,
    isOver: next === undefined && playing.value === 'no',
    because: stage.because,
  };
});

/** The stage that has told its whole story, and can be left. A figure shows only the story. */
export const toldStage = computed<LessonPlace | undefined>(() =>
  isFigure || storyNow.value?.isOver !== true ? undefined : lessonPlace.value,
);

/** The lessons to continue with, the best one first. None before the open lesson is complete. */
export const nextLessons = computed<readonly LessonLink[]>(() => {
  const place = lessonPlace.value;
  const spec = open.value?.entry.name;
  if (place === undefined || spec === undefined) return [];
  if (place.stage < place.lesson.stages.length) return [];
  const listed = specs.value
    .flatMap(({ name, lessons }) => lessons.map((one) => ({ ...one, spec: name })))
    .sort(compareLessons);
  return lessonsAfter(place.lesson, spec, { listed, done: doneLessons() });
});

/** Returns from the end of a lesson to the end of its story; false if the lesson does not end with one. */
export function returnToStory(): boolean {
  const place = lessonPlace.value;
  const stage = (place?.stage ?? 0) - 1;
  if (place?.stage !== place?.lesson.stages.length || place?.lesson.stages[stage]?.kind !== 'tell')
    return false;
  if (storyProgress(place.lesson, stage, labelsHere.value) === undefined) return false;
  moveTo({ lesson: place.lesson, stage });
  writeAddress('place');
  return true;
}

/** All actions of a story, from the initial state on. */
const actionsOfStory = memoizeLast(({ lesson, stage }: LessonPlace, stepper: ModelStepper) => {
  const own = lesson.stages[stage];
  const steps = [
    ...stageStart(lesson, stage).steps,
    ...(own === undefined ? [] : stepsOfStage(own)),
  ];
  const { session } = follow(begin(stepper), { steps });
  return branchOf(session).flatMap(({ taken }) => taken?.action ?? []);
});

const leftovers = memoizeLast(leftoverMessages);

/** The messages that don't matter to a lesson, by their indices in the state; undefined without a lesson. */
export function omittedInLesson(step: Step): ReadonlySet<number> | undefined {
  const place = lessonPlace.value;
  const stage = place?.lesson.stages[place.stage];
  const { messages } = step.state;
  if (place === undefined || stage === undefined) return undefined;
  if (stage.kind === 'tell' && storyNow.value !== undefined) {
    const rest = actionsOfStory(place, step.stepper).slice(step.depth);
    return unusedMessages(messages, rest, stage.keeps);
  }
  if (!isGuided.value) return undefined;
  return indicesAmong(messages, leftovers(place, step.stepper));
}

/** The indices of the enabled actions that the page lists, in order. Only the view with all panes lists all. */
export const listedChoices = computed<readonly number[]>(() => {
  const shown = open.value;
  if (shown === undefined || hasNoActions.value) return [];
  const order = shownOrder(shown);
  if (!isGuided.value && !isSimple.value) return order;
  const { enabled, stepper } = selectedNode(shown.session);
  const place = lessonPlace.value;
  const stage = place?.lesson.stages[place.stage];
  const left = place && leftovers(place, stepper);
  const hasFailures = !isGuided.value || !hidden.value.has('failures');
  return order.filter((choice) => {
    const one = enabled[choice]!;
    return (
      (hasFailures || !isFault(one.action)) && isWorthListing(one, stepper.model, { stage, left })
    );
  });
});

/** Whether the page lists no actions, because the stage is a question, its task is solved, or the lesson is over. */
export const hasNoActions = computed(() => {
  const place = lessonPlace.value;
  if (place === undefined || !isGuided.value) return false;
  const kind = place.lesson.stages[place.stage]?.kind;
  return kind === undefined || kind === 'ask' || kind === 'foresee' || isReached.value;
});

/** A sentence about a step, with the names of the picture and the words of the open lesson. */
export function inWordsOfLesson(text: string): string {
  const said = inWordsOf(lessonPlace.value?.lesson, text);
  return open.value === undefined ? said : withNames(said, selectedNode(open.value.session).looks);
}

/** Continues the story: plays the steps up to its next sentence. */
export function continueStory(): void {
  stopStory();
  tellNext();
}

function tellNext(): void {
  const place = lessonPlace.value;
  const shown = open.value;
  if (place === undefined || shown === undefined) return;
  const progressAt = (labels: readonly string[]) =>
    storyProgress(place.lesson, place.stage, labels);
  // A reader who continues while steps are played has seen enough of them.
  const seen = playing.value === 'no' ? labelsHere.value : progressAt(labelsHere.value)?.current;
  const labels = seen && progressAt(seen)?.next;
  if (seen === undefined || labels === undefined) {
    goTo({ step: Infinity });
    return;
  }
  show(follow(select(shown.session, 0), { steps: labels }).session);
  playSteps(seen.length, labels.length);
}

/** Returns to the previous sentence of the story. */
export function goBackInStory(): void {
  stopStory();
  const place = lessonPlace.value;
  const stage = place?.lesson.stages[place.stage];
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
function recordAttempt({ lesson, stage }: LessonPlace): void {
  const kind = lesson.stages[stage]?.kind;
  if (kind !== 'do' && kind !== 'sets') return;
  record({ lesson, stage }, (work) => ({ ...work, attempts: work.attempts + 1 }));
}

/** Records what the reader does. */
function record({ lesson, stage }: LessonPlace, change: (work: StageWork) => StageWork): void {
  recordWork(lesson.id, stage, change);
}

/** Counts a hint that the reader has asked for. */
export function recordHint(place: LessonPlace): void {
  record(place, (work) => ({ ...work, hints: work.hints + 1 }));
}

/** Records two sets that reach the goal. */
export function recordSets(
  place: LessonPlace,
  sets: readonly (readonly string[])[],
  isShown: boolean,
): void {
  record(place, (work) => ({
    ...work,
    attempts: Math.max(1, work.attempts),
    isShown: work.isShown || isShown,
    sets,
  }));
}

// Records the steps that complete a task.
effect(() => {
  const place = currentPlace.value;
  if (!isReached.value || place === undefined) return;
  untracked(() => {
    const shown = open.value;
    if (shown === undefined) return;
    const { entry, settings } = shown;
    if (!isModelOfStage(settings, { spec: entry.name, ...place })) return;
    record(place, (work) => ({
      ...work,
      attempts: Math.max(1, work.attempts),
      steps: labelsHere.value,
    }));
  });
});

function openStage(lesson: Lesson, stage: number): void {
  const shown = open.value;
  if (shown === undefined) return;
  const { protocol } = shown.loaded;
  stopPlaying();
  // The goal of the new stage must not see the old steps.
  batch(() => {
    moveTo({ lesson, stage });
    showPlay(playOfStage({ protocol, spec: shown.entry.name, lesson, stage }));
  });
}

/**
 * Moves to the next stage. It continues from the current state unless it has its own start.
 *
 * @param isAside - Whether the current state comes from a demonstration instead of the lesson.
 */
export function nextStage({ lesson, stage }: LessonPlace, isAside: boolean): void {
  // The next stage begins where the steps end, not in the middle.
  if (playing.value !== 'no') goTo({ step: Infinity });
  const next = lesson.stages[stage + 1];
  if (next === undefined) rememberLessons([lesson.id]);
  // A story continues from the stored solutions, because its steps may not be possible from elsewhere.
  if (next !== undefined && (isAside || startsAgain(next) || next.kind === 'tell')) {
    beginStage(lesson, stage + 1);
    return;
  }
  moveTo({ lesson, stage: stage + 1 });
  recordAttempt({ lesson, stage: stage + 1 });
  notices.value = [];
  writeAddress('place');
}

/** Plays the stored solution of the stage. */
export function showSolution({ lesson, stage }: LessonPlace): void {
  const own = lesson.stages[stage];
  if (own?.kind !== 'do') return;
  record({ lesson, stage }, (work) => ({ ...work, isShown: true }));
  openStage(lesson, stage);
  playLabels(own.solution);
}

/** Takes steps from the selected state, and plays them. */
function playLabels(labels: readonly string[]): void {
  const shown = open.value;
  if (shown === undefined) return;
  const { depth } = selectedNode(shown.session);
  const { session } = follow(shown.session, { steps: labels });
  showPlay({ ...shown, session });
  playSteps(depth);
}

/** The time to read a sentence of a story, in milliseconds. */
function readingMs(sentence: string): number {
  const perWordMs = 240;
  return 1000 + sentence.split(' ').length * perWordMs;
}

/** Whether the lab tells the story by itself. */
export const isStoryPlaying = signal(false);

let storyTimer: ReturnType<typeof setTimeout> | undefined;

/** Tells the story of the open lesson without the reader, with time to read, and starts over at its end; or stops. */
export function playStory(): void {
  if (isStoryPlaying.value) {
    stopStory();
    return;
  }
  isStoryPlaying.value = true;
  const waitToRead = () => {
    storyTimer = setTimeout(goOn, readingMs(storyNow.value?.said ?? ''));
  };
  const goOn = () => {
    const place = lessonPlace.value;
    const now = storyNow.value;
    if (place === undefined || now === undefined) {
      stopStory();
      return;
    }
    // The steps are still being played.
    if (playing.value !== 'no') {
      storyTimer = setTimeout(goOn, 200);
      return;
    }
    if (now.isOver) {
      storyTimer = setTimeout(startOver, readingMs(now.because));
      return;
    }
    tellNext();
    waitToRead();
  };
  const startOver = () => {
    const place = lessonPlace.value;
    if (place === undefined || storyNow.value?.isOver !== true) {
      stopStory();
      return;
    }
    openStage(place.lesson, place.stage);
    waitToRead();
  };
  waitToRead();
}

/** Lets the reader continue the story. */
export function stopStory(): void {
  clearTimeout(storyTimer);
  isStoryPlaying.value = false;
}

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

/** The answer to a stage. */
export interface LessonAnswer {
  /** The chosen text, or the path of the chosen state. */
  readonly text: string;
  /** Whether the lab gave the answer. */
  readonly isShown: boolean;
}

const given = signal<LessonAnswer & { readonly at: string }>({ at: '', text: '', isShown: false });

/** The answer to a stage; undefined before there is one. */
export function stageAnswer(place: LessonPlace): LessonAnswer | undefined {
  return given.value.at === nameOf(place) ? given.value : undefined;
}

/** Answers a stage. */
export function answerStage(place: LessonPlace, text: string, isShown = false): void {
  given.value = { at: nameOf(place), text, isShown };
  record(place, (work) => ({
    ...work,
    attempts: isShown ? work.attempts : work.attempts + 1,
    isShown: work.isShown || isShown,
    answers: [...(work.answers ?? []), text],
  }));
}

/** The demonstration that the chosen answer is wrong; undefined if it is right or there is no demonstration. */
export function refutationIn(place: LessonPlace): Refutation | undefined {
  const stage = place.lesson.stages[place.stage];
  const text = stageAnswer(place)?.text;
  if (stage?.kind !== 'ask' || text === undefined) return undefined;
  return stage.refutations?.[stage.choices.indexOf(text)];
}

/** Answers a question, and plays the demonstration if the answer is wrong. */
export function answerQuestion(place: LessonPlace, text: string): void {
  const wasRefuted = refutationIn(place) !== undefined;
  answerStage(place, text);
  // A previous demonstration has left the state that the question is about.
  if (wasRefuted) openStage(place.lesson, place.stage);
  const refutation = refutationIn(place);
  const shown = open.value;
  if (refutation === undefined || shown === undefined) return;
  const { size, steps } = refutation;
  const play = size === undefined ? shown : inOtherModel(shown, { size }, false).play;
  const { session } = follow(select(play.session, 0), { steps });
  // Play what differs from the state of the question.
  const asked = labelsHere.value;
  const shared = steps.findIndex((step, index) => !fitsLabel(step, asked[index] ?? ''));
  showPlay({ ...play, session });
  playSteps(shared < 0 ? 0 : shared);
}

/** The process whose next state the lesson asks for; undefined if it asks for none. */
export const askedProcess = computed(() => {
  const place = lessonPlace.value;
  const stage = place?.lesson.stages[place.stage];
  return isQuestionOpen.value && stage?.kind === 'foresee' ? stage.process : undefined;
});

/** Whether a question has no answer yet. The lab then hides what each action would do. */
export const isQuestionOpen = computed(() => {
  const place = lessonPlace.value;
  const stage = place?.lesson.stages[place.stage];
  if (place === undefined || (stage?.kind !== 'ask' && stage?.kind !== 'foresee')) return false;
  return stageAnswer(place) === undefined;
});

/** Whether the lesson asks the reader to judge the trace. Until there is an answer, the lab hides its own verdict. */
export const isToJudge = computed(() => {
  const place = lessonPlace.value;
  const stage = place?.lesson.stages[place.stage];
  return isQuestionOpen.value && stage?.kind === 'ask' && stage.aim === 'judge';
});

/** Answers which state a process will be in, and plays the steps that show it. */
export function predict(path: string, isShown = false): void {
  const place = lessonPlace.value;
  const stage = place?.lesson.stages[place.stage];
  if (place === undefined || stage?.kind !== 'foresee') return;
  openStage(place.lesson, place.stage);
  answerStage(place, path, isShown);
  playLabels(stage.then);
}

function nameOf({ lesson, stage }: LessonPlace): string {
  return `${lesson.id} ${stage}`;
}
