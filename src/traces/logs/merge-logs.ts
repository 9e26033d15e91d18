import type { Model } from '../../protocol/model.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { Reference } from '../../engine/reference/reference.ts';
import { isExplained, LogFollower, type Unexplained } from './follow-log.ts';
import type { LoggedEvent, OptionalKind } from './logged-event.ts';
import { stepsThrough, type Trace } from '../../engine/verdict/trace.ts';
import { startTime } from '../../protocol/clock-time.ts';

/** The maximum number of events of a process that wait for a message. */
const waitingMax = 100_000;

/** The options of {@link LogMerger}. */
export interface MergeOptions {
  /**
   * Whether the events of different processes may have happened in another order than that in which
   * they are taken, as in logs of several machines. An event that would violate a property then
   * waits as long as others can come first.
   */
  readonly isUnordered?: boolean;
}

/**
 * Follows events whose order is right only within each process, such as those of several logs. An
 * event waits until the message that it receives was sent.
 */
export class LogMerger {
  readonly #follower: LogFollower;
  readonly #waiting = new Map<ProcessId, LoggedEvent[]>();
  readonly #onTaken: (event: LoggedEvent) => void;
  readonly #waits: 'message' | 'violation';

  /**
   * @param onTaken - Is called after each explained event, for example to evaluate the properties.
   */
  constructor(
    follower: LogFollower,
    onTaken: (event: LoggedEvent) => void = () => undefined,
    { isUnordered = false }: MergeOptions = {},
  ) {
    this.#follower = follower;
    this.#onTaken = onTaken;
    this.#waits = isUnordered ? 'violation' : 'message';
  }

  /**
   * Takes the next event of a process. Returns the first event that can't be explained, if there is
   * one.
   */
  take(event: LoggedEvent): Unexplained | undefined {
    const queue = this.#waiting.get(event.process);
    if (queue !== undefined) {
      queue.push(event);
      // The first queued event of this process still waits, and nothing has happened that could
      // unblock it.
      return queue.length > waitingMax ? this.end() : undefined;
    }
    const early = this.#try(event, this.#waits);
    if (early === undefined) {
      const mayHelp = event.kind === 'sent' || this.#waits === 'violation';
      return mayHelp && this.#waiting.size > 0 ? this.#retry() : undefined;
    }
    if (!early.isEarly) return early;
    this.#waiting.set(event.process, [event]);
    return undefined;
  }

  /**
   * Takes the events that still wait, and returns the first one that can't be explained, if there
   * is one.
   */
  end(): Unexplained | undefined {
    for (;;) {
      const unexplained = this.#retry();
      if (unexplained !== undefined) return unexplained;
      const stuck = this.#takeAnyWaiting();
      if (stuck !== undefined || this.#waiting.size === 0) return stuck;
    }
  }

  /**
   * Takes the first waiting event that has any explanation, however unlikely. If no event has one,
   * returns the reason.
   */
  #takeAnyWaiting(): Unexplained | undefined {
    let first: Unexplained | undefined;
    const waiting = [...this.#waiting];
    const ambiguous = waiting.filter(([, queue]) => this.#follower.isAmbiguous(queue[0]!));
    const settled = ambiguous.filter(([process]) => this.#isSenderStuck(process));
    for (const [process, queue] of new Set([...settled, ...ambiguous, ...waiting])) {
      const unexplained = this.#try(queue[0] as LoggedEvent);
      if (unexplained === undefined) {
        queue.shift();
        if (queue.length === 0) this.#waiting.delete(process);
        return undefined;
      }
      first ??= unexplained;
    }
    return first;
  }

  /** Whether the sender that a process waits for is itself blocked until this process continues. */
  #isSenderStuck(process: ProcessId): boolean {
    const passed = new Set<ProcessId>();
    for (let id = process; !passed.has(id);) {
      passed.add(id);
      const event = this.#waiting.get(id)?.[0];
      if (event?.kind !== 'received') return event === undefined;
      if (id !== process && this.#follower.isAmbiguous(event)) return false;
      id = String(event.message.from);
      if (id === process) return true;
    }
    return false;
  }

  #try(event: LoggedEvent, waits?: 'message' | 'violation'): Unexplained | undefined {
    if (waits === 'violation' && this.#follower.isAmbiguous(event)) {
      return { event, why: 'It came too early.', allowed: [], isEarly: true };
    }
    const taken = this.#follower.take(event, waits);
    if (!isExplained(taken)) return taken;
    this.#onTaken(event);
    return undefined;
  }

  /** Takes the waiting events that have become possible. */
  #retry(): Unexplained | undefined {
    for (let hasMoved = true; hasMoved;) {
      hasMoved = false;
      for (const [process, queue] of this.#waiting) {
        while (queue.length > 0) {
          const early = this.#try(queue[0] as LoggedEvent, this.#waits);
          if (early?.isEarly === true) break;
          if (early !== undefined) return early;
          queue.shift();
          hasMoved = true;
        }
        if (queue.length === 0) this.#waiting.delete(process);
      }
    }
    return undefined;
  }
}

/**
 * The trace that a log describes, for reports and files.
 *
 * @param events - All events from the start of the run, explained by a {@link LogFollower} of the
 *   same model.
 */
export function traceOfLog(
  model: Model,
  events: readonly LoggedEvent[],
  unlogged: Iterable<OptionalKind> = [],
): Trace {
  const follow = (isExact: boolean) => {
    const follower = new LogFollower(model, { unlogged, isExact, keepsPath: true });
    const all = complete(new LogFollower(model, { unlogged, isExact }), events);
    return { follower, isWhole: all.every((event) => isExplained(follower.take(event))) };
  };
  // Try without the protocol's log rules first, because only the exact steps of the charts can be
  // replayed.
  const exact = follow(true);
  const byRules = exact.isWhole || model.protocol.logs === undefined ? exact : follow(false);
  const { follower } = byRules.isWhole ? byRules : exact;
  const reference = new Reference(model, startTime);
  const { initial, steps } = follower;
  // Actions don't record times, so the trace of a log with clocks is built from its states instead
  // of being replayed.
  const usesStates = follower !== exact.follower || events.some(({ now }) => now !== undefined);
  let state = (usesStates ? steps[0]?.before : undefined) ?? reference.start(initial);
  const start = reference.record(state);
  const after = steps.map((step) => {
    state = usesStates ? step.after : reference.apply(state, step.action);
    return reference.record(state);
  });
  return { model, initial, ...stepsThrough(model, [start, ...after], follower.path) };
}

/**
 * Completes a log with the steps that were stored but not logged before a crash, each inserted
 * before its crash.
 */
function complete(follower: LogFollower, events: readonly LoggedEvent[]): readonly LoggedEvent[] {
  const all: LoggedEvent[] = [];
  for (const event of events) {
    const missed = event.kind === 'started' ? follower.missedBy(event) : [];
    const taken = follower.take(event);
    const last = all.findLastIndex((one) => one.process === event.process);
    const at = all[last]?.kind === 'crashed' ? last : last + 1;
    if (missed.length > 0) all.splice(at, 0, ...missed);
    all.push(event);
    if (!isExplained(taken)) break;
  }
  return all;
}
