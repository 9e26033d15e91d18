/**
 * Offers an undo button after any command that discards steps. It compares the run before and after
 * each command, so the commands need no undo code. The browser's back button works too, because
 * each history entry holds all branches of its run.
 */
import { effect } from '@preact/signals';
import { shownTips } from '../../traces/simulation/run.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { containsRun } from '../session/branches.ts';
import { lessonPlace, open, type LessonPlace, type OpenProtocol } from '../state/lab.ts';
import { notices, specs, tellUndoable } from '../state/page.ts';
import { showProtocol } from './open.ts';
import { stopPlaying } from './player.ts';

/** What the page showed after the last command. */
let last: { readonly shown: OpenProtocol; readonly place: LessonPlace | undefined } | undefined;

/** The steps that the reader has chosen, as opposed to those that the lab has played. */
let ownSteps = new WeakSet<Step>();

/** The steps that have followed by chance, while time passed. */
const chanceSteps = new WeakSet<Step>();

/** Starts to watch the run. */
export function offerDiscardedRuns(): void {
  effect(() => {
    void open.value;
    void lessonPlace.value;
    // A command may change the run and the notices several times.
    queueMicrotask(compareRuns);
  });
}

function compareRuns(): void {
  const before = last;
  const now = open.value;
  last = now && { shown: now, place: lessonPlace.value };
  if (before === undefined) return;
  const { shown, place } = before;
  // Steps are only added to a tree, so the same root means the same run.
  if (now?.session.nodes[0] === shown.session.nodes[0]) return;
  // The file has a new version, and the old one can't be shown again. `followFile` keeps the steps.
  if (!specs.value.includes(shown.entry)) return;
  const isSameProtocol = now?.entry === shown.entry;
  if (isSameProtocol && containsRun(now.session, shown.session)) return;
  // Offer an undo only if the reader's own work was lost. Lessons replace their steps all the time,
  // and many protocols run by themselves.
  const isWork =
    shown.session.nodes.some((step) => ownSteps.has(step)) ||
    (place === undefined && (isSameProtocol || shownTips(shown.session).length > 1));
  if (!isWork) return;
  const notice = isSameProtocol ? 'Steps of your run were discarded.' : 'Your run was closed.';
  tellUndoable([...notices.value, notice], () => returnTo(shown, place));
}

/** Shows a notice whose button returns to an earlier run of the same stage or protocol. */
export function offerReturn(notice: string, shown: OpenProtocol): void {
  const place = lessonPlace.value;
  tellUndoable(notice, () => returnTo(shown, place));
}

function returnTo(shown: OpenProtocol, place: LessonPlace | undefined): void {
  last = undefined;
  stopPlaying();
  showProtocol(shown, place);
}

/** Notes that the reader has chosen a step. */
export function markOwnStep(step: Step): void {
  ownSteps.add(step);
}

/** Notes that a step has followed by chance. */
export function markChanceStep(step: Step): void {
  chanceSteps.add(step);
}

/** Gives the steps of a run the marks of another run that it repeats. */
export function copyMarks(original: Step, repeated: Step): void {
  for (const [depth, step] of repeated.path.entries()) {
    const before = original.path[depth];
    for (const marked of [ownSteps, chanceSteps])
      if (before && marked.has(before)) marked.add(step);
  }
}

/** Whether the reader has chosen a step, or it has followed by chance after a chosen one. */
export function isEarned(step: Step): boolean {
  const isUnplanned = ownSteps.has(step) || chanceSteps.has(step);
  return isUnplanned && step.path.some((one) => ownSteps.has(one));
}

/**
 * Stops counting the reader's steps as work to protect, so that a lesson can replace them without
 * offering an undo.
 */
export function releaseOwnSteps(): void {
  ownSteps = new WeakSet();
}
