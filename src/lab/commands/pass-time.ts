import { computed, effect, signal } from '@preact/signals';
import type { Envelope } from '../../protocol/role.ts';
import { isBlocked } from '../../report/pictures/network/network-picture.ts';
import { channelText } from '../../report/step-words.ts';
import { selectedNode, take } from '../../traces/simulation/run.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { Random } from '../../base/random.ts';
import { PassingTime, type Countdowns } from '../session/passing-time.ts';
import { open } from '../state/lab.ts';
import { notices } from '../state/page.ts';
import { markChanceStep } from './discarded-runs.ts';
import { show } from './open.ts';
import { isHarm, keepOn, playing, playMs, seed, speed, stopPlaying } from './player.ts';

/**
 * The texts of the messages in flight that the reader holds back from automatic delivery. This only
 * chooses among the model's runs, so it isn't a step.
 */
export const held = signal<ReadonlySet<string>>(new Set());

/** Whether the reader holds a message back. */
export function isHeld(message: Envelope): boolean {
  return held.value.has(channelText(message));
}

/** Holds a message back while time passes. */
export function holdBack(message: Envelope): void {
  held.value = new Set([...held.value, channelText(message)]);
}

/** Lets a message arrive by itself again. */
export function releaseMessage(message: Envelope): void {
  if (isHeld(message)) held.value = held.value.difference(new Set([channelText(message)]));
}

/**
 * Whether simulated time is paused, because the reader is choosing what to do to a process or a
 * message.
 */
export const isTimeWaiting = signal(false);

/**
 * The real milliseconds, at normal speed, of an update of simulated time in which no step is taken.
 */
const momentMs = 100;

const lastCountdowns = signal<Countdowns | undefined>(undefined);

/** The running timers and repeated messages between two steps. Undefined unless time passes. */
export const countdowns = computed(() =>
  playing.value === 'time' ? lastCountdowns.value : undefined,
);

/**
 * The latest resent messages whose route is blocked. They change no state, and the picture shows
 * them bouncing back.
 */
export const bounced = signal<readonly { readonly id: number; readonly message: Envelope }[]>([]);

/** The maximum number of blocked messages that are animated at once. */
const bouncesMax = 12;

let stoppedAt: Step | undefined;

/**
 * Whether simulated time may run from a step. If the step violates a property, time may only resume
 * at the step where it has just stopped.
 */
export function canTimePass(step: Step): boolean {
  return step.violated.length === 0 || step === stoppedAt;
}

/**
 * Starts simulated time, or stops any playback. Messages arrive and timers fire by themselves, even
 * after the reader's own actions, until a property is violated. If nothing more can happen, time
 * waits for the reader.
 */
export function passTime(): void {
  if (playing.value !== 'no') {
    stopPlaying();
    return;
  }
  const random = new Random(seed.value);
  seed.value += 1;
  let isFirst = true;
  bounced.value = [];
  const time = new PassingTime({
    fraction: () => random.fraction(),
    isHeld,
    // The first call only catches up on earlier steps.
    onSent: (message) => {
      if (isFirst || isNewStep || last === undefined || !isBlocked(last, message)) return;
      const id = (bounced.value.at(-1)?.id ?? 0) + 1;
      bounced.value = [...bounced.value.slice(1 - bouncesMax), { id, message }];
    },
  });
  const protocol = open.value?.loaded.protocol;
  let [last, quiet]: (Step | undefined)[] = [];
  let isNewStep = false;
  notices.value = [];
  const next = () => {
    const shown = open.value;
    if (shown === undefined || shown.loaded.protocol !== protocol) return false;
    const here = selectedNode(shown.session);
    // Steps that the reader has taken in the meantime are animated too.
    isNewStep = last !== undefined && here !== last;
    last = here;
    if (isNewStep || isTimeWaiting.value) return true;
    const choice = time.next(here);
    isFirst = false;
    lastCountdowns.value = time.countdowns();
    const taken = choice === undefined ? undefined : here.enabled[choice];
    if (choice === undefined || taken === undefined) {
      if (!time.isQuiet || quiet === here) return true;
      quiet = here;
      notices.value = [
        'Nothing more changes by itself. Click a process or a message to interfere.',
      ];
      return true;
    }
    const session = take(shown.session, choice, taken);
    markChanceStep(selectedNode(session));
    show(session);
    last = selectedNode(session);
    isNewStep = true;
    stoppedAt = isHarm(last) ? last : undefined;
    return stoppedAt === undefined;
  };
  keepOn('time', next, () => (isNewStep ? playMs() : 0) + momentMs / speed.value);
}

// Forgets the held messages that are no longer in flight, as in another run.
effect(() => {
  const session = open.value?.session;
  if (held.value.size === 0) return;
  const messages = session === undefined ? [] : selectedNode(session).state.messages;
  const kept = held.value.intersection(new Set(messages.map(channelText)));
  if (kept.size < held.value.size) held.value = kept;
});
