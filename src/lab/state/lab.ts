import { computed, signal } from '@preact/signals';
import type { Lesson } from '../../traces/lessons/lesson.ts';
import { memoizeLast } from '../../traces/simulation/memoize-last.ts';
import { furtherMoves } from '../session/further-moves.ts';
import { alarmsOfStage, taskWith } from '../session/lessons.ts';
import { violationCauses } from '../session/violations.ts';
import { problemOf, type Offer } from './page.ts';
import type { LoadedSpec, SpecEntry } from './spec-files.ts';
import type { Checking, Headline } from './worker-messages.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import type { ReadCauses } from '../../traces/simulation/property-reads.ts';
import type { Step } from '../../traces/simulation/step.ts';
import type { Play } from '../session/play.ts';

/** The open protocol, with its model and session. */
export interface OpenProtocol extends Play {
  readonly entry: SpecEntry;
  readonly loaded: LoadedSpec;
}

/** The open protocol without its run, so that the value doesn't change with each step. */
export type OpenModel = Omit<OpenProtocol, 'session'>;

/** A stage of a lesson. */
export interface LessonPlace {
  readonly lesson: Lesson;
  /** Counted from 0. Equal to the number of stages when the lesson is complete. */
  readonly stage: number;
}

/** The open protocol. */
export const open = signal<OpenProtocol | undefined>(undefined);
/** The status of the check of the open model. */
export const checking = signal<Checking>({ kind: 'none' });

/**
 * The answer to "Can it go wrong?", or the progress of its search. It says nothing about any other
 * model.
 */
export interface ShownAnswer extends Headline, Pick<Play, 'model'> {
  readonly offer?: Offer | undefined;
  /** Runs the check again in the browser. Present if the answer is a recorded one. */
  readonly repeat?: () => void;
}

/** The last answer that the page has looked for. */
export const verdict = signal<ShownAnswer | undefined>(undefined);

let endCheck = () => {};

/**
 * Ends the last check, and forgets its result.
 *
 * @param start - Starts the next one, and returns a function that ends it.
 */
export function discardCheck(start?: () => () => void): void {
  endCheck();
  checking.value = { kind: 'none' };
  endCheck = start?.() ?? (() => {});
}
/** The lesson that the reader has started. */
export const lessonPlace = signal<LessonPlace | undefined>(undefined);
/**
 * The stage that the learner is in. Without a lesson, it is the task about the open model, if there
 * is one.
 */
export const currentPlace = computed<LessonPlace | undefined>(() => {
  const shown = open.value;
  if (lessonPlace.value !== undefined || shown === undefined) return lessonPlace.value;
  const task = taskWith(shown.settings, shown.loaded.lessons);
  return task && firstStageOf(task);
});

/** The moves that need a larger model than the open one. A lesson keeps its model. */
export const furtherHere = computed(() =>
  open.value === undefined || lessonPlace.value !== undefined ? [] : furtherMoves(open.value),
);

/**
 * The moves that the reader can take: the enabled actions, with their indices, and then
 * {@link furtherHere}.
 */
export const movesHere = computed(() => [
  ...(open.value === undefined ? [] : selectedNode(open.value.session).enabled),
  ...furtherHere.value.map(({ move }) => move),
]);

const firstStageOf = memoizeLast((lesson: Lesson): LessonPlace => ({ lesson, stage: 0 }));

/**
 * The violated properties that the lab points out at a node. Outside a lesson, these are all.
 *
 * @param place - The stage of a lesson, by default the one that the reader is in.
 */
export function alarmsAt(step: Step, place = lessonPlace.value): readonly string[] {
  return place === undefined ? step.violated : alarmsOfStage(place, step);
}

/** The values read by the violated properties that the lab points out at a step. */
export function offendersAt(node: Step): ReadCauses {
  return violationCauses(node, alarmsAt(node));
}

/** The error that the spec throws in the selected state; undefined if there is none. */
export const specError = computed(() => {
  const shown = open.value;
  const problem = shown && selectedNode(shown.session).problem;
  return problem === undefined ? undefined : problemOf(problem);
});
