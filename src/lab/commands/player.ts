import { effect, signal, untracked } from '@preact/signals';
import { Random } from '../../base/random.ts';
import { timelineMarks } from '../../report/pictures/marks.ts';
import { stagedStepTo, type Beat } from '../../report/pictures/network/network-step.ts';
import { alarmsAt, open } from '../state/lab.ts';
import { isInView } from '../state/layout.ts';
import { notices } from '../state/page.ts';
import { show } from './open.ts';
import { isPressed } from './press.ts';
import {
  branchOf,
  enabledHere,
  selectedNode,
  selectStep,
  take,
} from '../../traces/simulation/run.ts';
import { sessionChooser, type WalkStrategy } from '../../searches/walks/choosers.ts';
import type { Step } from '../../traces/simulation/step.ts';

/** What is playing: the current branch, a random walk, or time that passes. */
export type Playing = 'no' | 'branch' | 'walk' | 'time';

/** What is playing, until it is stopped or has no next step. */
export const playing = signal<Playing>('no');

/** The available speeds. */
export const speeds = [0.25, 0.5, 1, 2, 4, 8] as const;
/** The speed at which steps are played; 1 is normal. */
export const speed = signal<number>(1);

/**
 * The duration of one beat, in milliseconds. A step is animated in up to three beats: its cause
 * travels, the state changes, and new messages leave.
 */
export function beatMs(): number {
  // Steps play twice as fast while time passes, because many of them belong together.
  return (playing.value === 'time' ? 350 : 700) / speed.value;
}

/** The current phase of the selected step's animation; undefined once the whole step is shown. */
export const beat = signal<Beat | undefined>(undefined);

/**
 * How long to delay the animation while the reader is pressing the mouse button, in milliseconds.
 */
const pressedMs = 100;

let beatTimer: ReturnType<typeof setTimeout> | undefined;
/** The last step that playback has selected. */
let played: Step | undefined;

/**
 * Animates each step that directly follows the previously selected one, whether the reader or the
 * lab has taken it.
 */
export function playBeats(): void {
  let last: Step | undefined;
  effect(() => {
    const shown = open.value;
    const node = shown && selectedNode(shown.session);
    if (node === last) return;
    // Stop playback if the reader has opened another protocol.
    if (last !== undefined && last.model.protocol.id !== node?.model.protocol.id) stopPlaying();
    // The reader has chosen another step.
    if (playing.peek() === 'branch' && node !== played) stopPlaying();
    const isNext = last !== undefined && node?.before === last;
    last = node;
    playFrom(isNext ? beatsHere() : []);
  });
}

function playFrom([first, ...others]: readonly Beat[]): void {
  clearTimeout(beatTimer);
  beat.value = first;
  const endAfter = (ms: number) => {
    beatTimer = setTimeout(() => (isPressed.value ? endAfter(pressedMs) : playFrom(others)), ms);
  };
  if (first !== undefined) endAfter(untracked(beatMs));
}

/** The phases in which the selected step is animated. */
function beatsHere(): readonly Beat[] {
  const shown = open.peek();
  if (shown === undefined) return [];
  const { session } = shown;
  return stagedStepTo(selectedNode(session))?.beats ?? [];
}

/** How long it takes to play the selected step, in milliseconds. */
export function playMs(): number {
  return beatsHere().length * beatMs();
}

let timer: ReturnType<typeof setTimeout> | undefined;

/**
 * Plays the branch from the selected step, or stops. At the end, it starts over, or repeats the
 * cycle.
 */
export function play(): void {
  const session = open.value?.session;
  if (playing.value !== 'no') stopPlaying();
  else if (session !== undefined) {
    const end = branchOf(session).length - 1;
    const { depth } = selectedNode(session);
    const repeats = (session.cycles.get(session.tip)?.start ?? end) < end;
    playSteps(depth === end && !repeats ? 0 : depth);
  }
}

/**
 * Animates steps of the current branch. The reader stops playback by choosing a step.
 *
 * @param from - The number of the state to start in.
 * @param to - The number of the last step. By default, playback goes on to the next violation, and
 *   repeats a cycle.
 */
export function playSteps(from: number, to = Infinity): void {
  const session = open.value?.session;
  if (session === undefined) return;
  const tip = session.nodes[session.tip];
  if (selectedNode(session).depth !== from) show(selectStep(session, from));
  keepOn('branch', () => {
    const now = open.value?.session;
    // The reader may have left the branch.
    return now !== undefined && now.nodes[now.tip] === tip && toNextStep(to);
  });
}

/**
 * Repeats a function, starting immediately. Each time, it waits until the step has been played.
 *
 * @param next - Returns whether to continue.
 * @param waitMs - How long to wait. By default, a little longer than the step's animation, so that
 *   the reader sees the result.
 */
export function keepOn(
  what: Exclude<Playing, 'no'>,
  next: () => boolean,
  waitMs = () => playMs() + beatMs(),
): void {
  stopPlaying();
  playing.value = what;
  const goOn = () => {
    if (next()) wait();
    else stopPlaying();
  };
  const wait = (ms = waitMs()) => {
    timer = setTimeout(() => {
      if (isPressed.value) wait(pressedMs);
      else if (isInView.value) goOn();
      else wait();
    }, ms);
  };
  goOn();
}

/** Stops playback. */
export function stopPlaying(): void {
  clearTimeout(timer);
  playing.value = 'no';
}

function toNextStep(last: number): boolean {
  const session = open.value?.session;
  if (session === undefined) return false;
  const end = branchOf(session).length - 1;
  const { depth } = selectedNode(session);
  const cycle = session.cycles.get(session.tip);
  const repeats = last === Infinity && cycle !== undefined && cycle.start < end;
  if (depth >= Math.min(end, last) && !repeats) return false;
  const next = selectStep(session, depth < end ? depth + 1 : (cycle?.start ?? 0));
  played = selectedNode(next);
  show(next);
  return last < Infinity || !isHarm(played);
}

/**
 * Whether playback should stop at a step: it is the first to violate a property, or its picture
 * newly marks damage, such as lost data.
 */
export function isHarm(step: Step): boolean {
  const isNew = (name: string) =>
    step.path.find(({ violated }) => violated.includes(name)) === step;
  const marks = timelineMarks(step.path.slice(-2));
  return alarmsAt(step).some(isNew) || marks.some(({ rank }) => rank === 0);
}

/** How a walk chooses its steps. */
export const walkStrategy = signal<WalkStrategy>('random');
/** The seed of the next walk. The same seed and state give the same walk. */
export const seed = signal(1);

/** The maximum length of a walk. */
const stepsMax = 200;

/** Takes random steps from the selected state until a property is violated, or stops. */
export function playRandomWalk(): void {
  if (playing.value !== 'no') {
    stopPlaying();
    return;
  }
  const random = new Random(seed.value);
  const about = { seed: seed.value, steps: 0 };
  const model = open.value?.model;
  // The next walk differs unless the reader enters the same seed.
  seed.value += 1;
  keepOn('walk', () => {
    if (open.value?.model !== model) return false;
    const outcome = step(random);
    if (outcome === 'taken') about.steps += 1;
    const isLong = about.steps >= stepsMax;
    const why = outcome === 'taken' ? (isLong ? 'step limit reached' : undefined) : outcome;
    notices.value = [
      `A walk with seed ${about.seed}: ${about.steps} ${about.steps === 1 ? 'step' : 'steps'}${why === undefined ? '' : `; ${why}`}.`,
    ];
    return why === undefined;
  });
}

/** Takes a step, and returns `taken` or the reason why the walk ends. */
function step(random: Random): string {
  const shown = open.value;
  if (shown === undefined) return 'nothing is open';
  const { session } = shown;
  const choice = sessionChooser(session, {
    strategy: walkStrategy.value,
    fraction: () => random.fraction(),
  })(enabledHere(shown));
  const taken = choice === undefined ? undefined : enabledHere(shown)[choice];
  if (choice === undefined || taken === undefined) return 'no action is possible';
  const next = take(session, choice, taken);
  show(next);
  const { violated, problem } = selectedNode(next);
  if (problem !== undefined) return 'the spec throws an error';
  return violated.length === 0 ? 'taken' : `violated: ${violated.join(', ')}`;
}
