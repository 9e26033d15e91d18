import { computed, effect, signal, untracked } from '@preact/signals';
import { fullLabelOf } from '../../engine/system/action.ts';
import { restOfSolution, type Advice, type TutoredTask } from '../../traces/lessons/tutor.ts';
import { select, selectedNode } from '../../traces/simulation/run.ts';
import { choicesTo, follow, type WrittenStep } from '../../traces/simulation/script.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { stepWith } from '../../engine/system/steps.ts';
import { isModelOfStage } from '../session/lessons.ts';
import { currentPlace, lessonPlace, open } from '../state/lab.ts';
import { askWorker } from './check.ts';
import { beginStage, isReached, playSolution, recordShown } from './lesson.ts';
import { show } from './open.ts';
import { playSteps, stopPlaying } from './player.ts';
import { goToNode, takeAction } from './steps.ts';

/**
 * The milliseconds before the search for a hint starts. The delay skips the search if the learner
 * moves quickly.
 */
const restMs = 300;

/** The task in which the learner takes steps; undefined if there is none. */
const taskNow = computed<TutoredTask | undefined>(() => {
  const place = currentPlace.value;
  return place?.lesson.stages[place.stage]?.kind === 'do' ? place : undefined;
});

/** The state in which the learner is. */
const here = computed(() => open.value && selectedNode(open.value.session));

/** A state that the learner has reached in a task. */
interface AtStep {
  readonly task: TutoredTask;
  readonly step: Step;
}

/** The result of the last search. */
const advised = signal<(AtStep & Advice) | undefined>(undefined);
/** The help that the learner has asked for last. */
const asked = signal<(AtStep & { readonly help: 'move' | 'solution' }) | undefined>(undefined);

const wantedHelp = computed(() => {
  const { task, step, help } = asked.value ?? {};
  return task === taskNow.value && step === here.value ? help : undefined;
});

/**
 * The tutor's advice for the learner's state. The last search result also applies to the states on
 * its solution, and to those after the goal became unreachable.
 */
const adviceHere = computed<Advice | undefined>(() => {
  const last = advised.value;
  const step = here.value;
  if (last === undefined || step === undefined || last.task !== taskNow.value) return undefined;
  const path = step.path;
  const searched = last.step.path;
  const passes = (depth = Infinity) => depth <= step.depth && path[depth] === searched[depth];
  if (step === last.step || passes(last.lostAt)) return last;
  const { way } = last;
  if (way === undefined || !passes(way.from)) return undefined;
  const labels = way.actions.map(fullLabelOf);
  const made = path.slice(way.from + 1);
  if (made.some(({ taken }, index) => fullLabelOf(taken!.action) !== labels[index]))
    return undefined;
  return { lostAt: undefined, way: { from: step.depth, actions: way.actions.slice(made.length) } };
});

/** The rest of the author's solution; undefined if the learner has left it. */
const authorsRest = computed(() => {
  const shown = open.value;
  const task = taskNow.value;
  const step = here.value;
  if (shown === undefined || task === undefined || step === undefined) return undefined;
  const isSameModel = isModelOfStage(shown.settings, { spec: shown.entry.name, ...task });
  return isSameModel ? restOfSolution(task, step) : undefined;
});

/**
 * The state from which to search for a solution. On the author's solution, the goal is always
 * reachable, so only a hint needs a search. Outside a lesson, the search waits until the reader
 * asks for help.
 */
const stepToSearch = computed(() => {
  const isTrying = lessonPlace.value !== undefined || asked.value?.task === taskNow.value;
  const isNeeded = wantedHelp.value !== undefined || (isTrying && authorsRest.value === undefined);
  return isNeeded && !isReached.value ? here.value : undefined;
});

// Searches after each move, in a worker that the next move ends.
effect(() => {
  const task = taskNow.value;
  const step = stepToSearch.value;
  const shown = open.peek();
  if (!task || !step || !shown || adviceHere.peek() !== undefined) return undefined;
  let end = () => clearTimeout(timer);
  const search = () => {
    const order = { ...task, lesson: task.lesson.id, from: choicesTo(step) };
    end = askWorker(shown, { kind: 'advice', ...order }, (news) => {
      const advice = 'advice' in news ? news.advice : { lostAt: undefined, way: undefined };
      advised.value = { task, step, ...advice };
    });
  };
  const timer = setTimeout(search, wantedHelp.peek() === undefined ? restMs : 0);
  return () => end();
});

/**
 * The first step after which the goal is proved to be out of reach, and whether it could still be
 * reached before.
 */
export const hopelessMove = computed(() => {
  const { lostAt, way, isInBounds = false } = adviceHere.value ?? {};
  const step = lostAt === undefined || isReached.value ? undefined : here.value?.path[lostAt];
  return step && { step, isInBounds, isDeciding: way?.from === step.depth - 1 };
});

/**
 * The answer to the learner's request for the next move: the index of an enabled action, or the
 * number of the step to go back to, which is undefined for the start of the task. Undefined without
 * a request.
 */
export const moveHint = computed(() => {
  const advice = adviceHere.value;
  const step = here.value;
  if (wantedHelp.value === undefined || step === undefined) return undefined;
  if (advice === undefined) return { kind: 'searching' } as const;
  const { from, actions: [next] = [] } = advice.way ?? {};
  const move = from === step.depth && next ? stepWith(step.enabled, next) : undefined;
  if (move === undefined) return { kind: 'back', to: from } as const;
  return { kind: 'move', move, choice: step.enabled.indexOf(move) } as const;
});

// A hint that names a move reveals a part of the solution, whoever then makes the move.
effect(() => {
  const task = taskNow.value;
  if (task !== undefined && moveHint.value?.kind === 'move') untracked(() => recordShown(task));
});

/** Shows the next move of a solution. If it is shown already, makes it. */
export function hintAtMove(): void {
  const hint = moveHint.value;
  if (hopelessMove.value !== undefined || hint?.kind === 'back') takeBack();
  else if (hint?.kind === 'move') takeAction(hint.choice);
  else ask('move');
}

/** Returns to the last state from which a solution is known. */
export function takeBack(): void {
  const task = taskNow.value;
  const start = startOfWay();
  stopPlaying();
  if (start !== undefined) goToNode(start.id);
  else if (task !== undefined) beginStage(task.lesson, task.stage);
}

/**
 * Plays a solution from the learner's state or, if none is known, from the last state that has one.
 */
export function showSolution(): void {
  const task = taskNow.value;
  const way = adviceHere.value?.way;
  const start = startOfWay();
  const step = here.value;
  const rest = authorsRest.value;
  if (way !== undefined && start !== undefined) playFrom(start, way.actions);
  else if (step !== undefined && rest !== undefined) playFrom(step, rest);
  else if (adviceHere.value === undefined) ask('solution');
  else if (task !== undefined) playSolution(task);
}

// Plays the solution that the learner has been waiting for.
effect(() => {
  if (wantedHelp.value === 'solution' && adviceHere.value !== undefined) untracked(showSolution);
});

function ask(help: 'move' | 'solution'): void {
  const task = taskNow.value;
  const step = here.value;
  stopPlaying();
  asked.value = task && step && { task, step, help };
}

function startOfWay(): Step | undefined {
  const way = adviceHere.value?.way;
  return way && here.value?.path[way.from];
}

function playFrom(start: Step, steps: readonly WrittenStep[]): void {
  const session = open.value?.session;
  if (session === undefined) return;
  asked.value = undefined;
  const solved = follow(select(session, start.id), { steps }).session;
  show(select(solved, start.id), 'place');
  playSteps(start.depth, selectedNode(solved).depth);
}
