import { roundsMin, type RoundTrip } from './polling.ts';
import { currentHost, type Task } from './task.ts';
import type { WireRequest } from './wire/wire-protocol.ts';

/**
 * The rules that decide which candidates a choice has, and in which order. A saved schedule names
 * candidates only by number, so it is repeated under the rules of its format. If you change these
 * rules, raise `edition` and add a format that describes the old rules.
 */
export type ScheduleFormat = Readonly<typeof latestFormat>;

/**
 * The format of new schedules, such as `[-3, 1, 3]`. Each older format below lists how it differs
 * from its successor.
 */
export const latestFormat = {
  /**
   * Whether requests on sockets are steps. Otherwise, the calls of a wrapped driver are steps
   * instead.
   */
  schedulesRequests: true,
  /** Whether a wrapped call that answers through a callback is a step. */
  schedulesCallbacks: true,
  /** Whether the calls and timers that an ended task has left behind are steps. */
  schedulesLeftovers: true,
  /** Whether a call that has lost its asynchronous context is a step of the task that ran last. */
  schedulesStrayCalls: true,
  /** Whether each part of a streamed response is a step. */
  schedulesStreams: true,
  /** Whether a mocked `fetch` is a step, and other mocked requests are reported. */
  watchesMocks: true,
  /**
   * Whether a wrapped spy, such as `vi.fn()`, is classified by its mock implementation, and so can
   * be a step.
   */
  schedulesSpies: true,
  /**
   * Whether `wrap` reaches clients in containers, iterators, `using`, and lazy queries that a
   * callback returns.
   */
  wrapsIndirectCalls: true,
  /**
   * Whether only a class from a package counts as a database driver. If false, so does any class
   * that looks like a driver.
   */
  locatesDrivers: true,
  /** Whether a server's timeout for a blocked request is a timer of the task. */
  controlsServerTimeouts: true,
  /** Whether `performance.now()` and `process.hrtime()` follow sleeps and pauses. */
  controlsStopwatches: true,
  /** Whether a late reply or commit is a candidate even if no other step or timer is. */
  numbersLoneVariants: true,
  /**
   * Whether timers come directly after the steps of the task that continues, instead of first or
   * last.
   */
  timersFollowOwnSteps: false,
  /** Whether a task that polls lets the others go first. */
  pollersYield: true,
  /** Whether a task whose turn has lasted too long keeps yielding after each further result. */
  limitsTurns: true,
  /**
   * Whether a kill or a lost reply closes any wrapped object that can be closed, and not only a
   * real connection.
   */
  closesFakes: false,
  /** Decides whether a request is a step, and whether it may commit late. */
  classify: (request: WireRequest) => request,
  /**
   * How early a timer may fire, given the `usedMs` that earlier timers have used: at most `slowMs`
   * each, and twice that in total.
   */
  earlyMaxMs: (slowMs: number, usedMs: number) => Math.min(slowMs, 2 * slowMs - usedMs),
  /**
   * Records a result that a task has received, and returns whether the task now seems to be
   * polling.
   */
  detectPolling: (task: Task, roundTrip: RoundTrip): boolean => {
    task.loops.add(roundTrip);
    return task.isInYieldingLoop;
  },
  /** Whether a step of this task may give polling tasks what they are waiting for. */
  mayEndWaits: (task: Task, _last: Task | undefined): boolean => !task.isInYieldingLoop,
};

/** The format of saved schedules that end with the edition number 2, such as `[-3, 1, 2]`. */
const secondFormat: ScheduleFormat = {
  ...latestFormat,
  closesFakes: true,
  schedulesSpies: false,
  wrapsIndirectCalls: false,
  locatesDrivers: false,
};

/**
 * The format of saved schedules that consist of pairs and have no edition number, such as
 * `[-3, 1]`.
 */
const pairsFormat: ScheduleFormat = {
  ...secondFormat,
  schedulesStreams: false,
  watchesMocks: false,
  controlsServerTimeouts: false,
  controlsStopwatches: false,
  numbersLoneVariants: false,
  limitsTurns: false,
  // Copy a request only if this format classifies it differently: a session may recognize its
  // requests by identity.
  classify: (request) =>
    request.beforeEditions === undefined ? request : { ...request, ...request.beforeEditions },
  detectPolling: (task, { text }) => task.loops.countRepeats(text) >= roundsMin,
  mayEndWaits: (task, last) => task !== last,
};

/** The format of saved schedules that list every choice, such as `[0, 0, 1]`. */
const listFormat: ScheduleFormat = {
  ...pairsFormat,
  schedulesRequests: false,
  schedulesCallbacks: false,
  schedulesLeftovers: false,
  schedulesStrayCalls: false,
  timersFollowOwnSteps: true,
  pollersYield: false,
  earlyMaxMs: (slowMs) => slowMs,
};

/** The last number of a schedule in {@link latestFormat}. */
const edition = 3;

/**
 * Encodes choices for the option `schedule`. Each choice that didn't take the first candidate
 * becomes a pair: its position, negated and counted from 1, and the candidate's index. The format's
 * edition comes last. For example, `[0, 0, 1]` becomes `[-3, 1, 3]`.
 */
export function encodeSchedule(choices: readonly number[]): readonly number[] {
  const pairs = choices.flatMap((candidate, index) =>
    candidate === 0 ? [] : [-1 - index, candidate],
  );
  return [...(pairs.length === 0 ? [-1, 0] : pairs), edition];
}

/** Reads the option `schedule`, and recognizes its format. */
export function decodeSchedule(schedule: readonly number[]): {
  readonly choices: readonly number[];
  readonly format: ScheduleFormat;
} {
  if (schedule.every((number) => number >= 0)) return { choices: schedule, format: listFormat };
  const choices: number[] = [];
  schedule.forEach((number, index) => {
    if (number < 0) choices[-1 - number] = schedule[index + 1] ?? 0;
  });
  if (schedule.length % 2 === 0) return { choices, format: pairsFormat };
  return { choices, format: schedule.at(-1) === 2 ? secondFormat : latestFormat };
}

/** The format of the running schedule. */
export function currentFormat(): ScheduleFormat {
  return currentHost()?.format ?? latestFormat;
}
