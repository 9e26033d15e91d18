import { createWriteStream, readFileSync, type WriteStream } from 'node:fs';
import { finished } from 'node:stream/promises';
import { cannotWrite } from '../base/errors.ts';
import type { Model } from '../protocol/model.ts';
import type { ReferenceState } from '../engine/reference/reference-state.ts';
import { Reference } from '../engine/reference/reference.ts';
import type { StateRecord } from '../engine/system/state-record.ts';
import { VisitedParts } from '../traces/logs/coverage-record.ts';
import { isExplained, LogFollower, type Unexplained } from '../traces/logs/follow-log.ts';
import type { LoggedEvent } from '../traces/logs/logged-event.ts';
import { traceOfLog } from '../traces/logs/merge-logs.ts';
import { wordedChanges, textsOf, type Trace, type TraceStep } from '../engine/verdict/trace.ts';
import { LogTally } from './log-tally.ts';
import { startTime } from '../protocol/clock-time.ts';

/** Writes the log of a run, and compares it with the protocol while it grows. */
export class FollowedRun {
  readonly model: Model;
  /** The path of the log, with one event as JSON on each line. */
  readonly path: string;
  /** The first event that no behavior of the protocol explains. */
  unexplained: Unexplained | undefined;
  /** The first safety property that is violated and not declared to be. */
  violated: string | undefined;
  /** What the events have covered. */
  readonly tally: LogTally;
  /** The visited states and transitions, if they are collected. */
  readonly visited: VisitedParts | undefined;
  readonly #follower: LogFollower;
  readonly #reference: Reference;
  readonly #waiting: string[] = [];
  #file: WriteStream | undefined;
  readonly #isWatched: boolean;
  #state: ReferenceState;
  #error: unknown;

  /**
   * @param path - The log. It is overwritten once a process has started.
   * @param options - `isWatched`: whether anything shows the steps. Describing the steps is the
   *   slowest part, so it is skipped otherwise.
   */
  constructor(
    model: Model,
    path: string,
    { coverage, isWatched }: { readonly coverage: boolean; readonly isWatched: boolean },
  ) {
    this.model = model;
    this.tally = new LogTally(model);
    this.#isWatched = isWatched;
    this.path = path;
    this.#follower = new LogFollower(model, {
      isExact: true,
      onStep: (step) => this.visited?.addLogged(step),
    });
    this.visited = coverage ? VisitedParts.ofLog(model) : undefined;
    this.#reference = new Reference(model, startTime);
    this.#state = this.#reference.start(0);
  }

  /** Writes the lines that wait, and opens the log if necessary. */
  #flush(): WriteStream {
    this.#file ??= createWriteStream(this.path).on('error', (error) => (this.#error = error));
    for (const line of this.#waiting.splice(0)) this.#file.write(line);
    return this.#file;
  }

  get start(): StateRecord {
    return this.#reference.record(this.#reference.start(0));
  }

  /**
   * Whether a chart or a property has read the real clock. Then only the log can repeat the run: a
   * trace has no such times.
   */
  get readsClock(): boolean {
    return this.#follower.readsClock;
  }

  /** Whether the run can end, because something is wrong. */
  get isOver(): boolean {
    return (
      this.unexplained !== undefined || this.violated !== undefined || this.#error !== undefined
    );
  }

  /**
   * Processes the next event. Returns the corresponding steps of the protocol, if anything shows
   * them.
   */
  take(event: LoggedEvent): readonly TraceStep[] {
    if (this.isOver) return [];
    this.#waiting.push(`${JSON.stringify({ at: new Date().toISOString(), ...event })}\n`);
    // If the first event is a crash, the process failed to load. Don't overwrite an earlier log for
    // that.
    if (this.#file !== undefined || event.kind !== 'crashed') this.#flush();
    this.tally.add(event);
    const actions = this.#follower.take(event);
    if (!isExplained(actions)) {
      this.unexplained = actions;
      return [];
    }
    [this.violated] = this.tally.unexpected(this.#follower.violations());
    if (actions.length === 0 || !this.#isWatched) return [];
    const before = this.#state;
    const after = this.#follower.state;
    this.#state = after;
    const changes = wordedChanges(
      this.model,
      this.#reference.record(withoutMessages(before, after)),
      this.#reference.record(withoutMessages(after, before)),
    );
    const state = this.#reference.record(after);
    const last = actions.length - 1;
    return actions.map((action, index) => ({
      action,
      ...textsOf(this.model, action, () => changes),
      changes: index === last ? changes : [],
      state,
    }));
  }

  /**
   * Waits until the log is written.
   *
   * @throws FaultlineError `FL604` if it can't be written, unless something else is wrong, which
   *   matters more.
   */
  async close(): Promise<void> {
    this.#follower.end();
    const file = this.#flush().end();
    if (this.#error === undefined)
      await finished(file).catch((error: unknown) => (this.#error = error));
    const isWrong = this.unexplained !== undefined || this.violated !== undefined;
    if (this.#error !== undefined && !isWrong) throw cannotWrite(this.path, this.#error);
  }

  /** The steps from the start to the end of the log. Undefined if it couldn't be written. */
  trace(): Trace | undefined {
    if (this.#error !== undefined) return undefined;
    const lines = readFileSync(this.path, 'utf8').trimEnd().split('\n');
    return traceOfLog(
      this.model,
      lines.map((line) => JSON.parse(line) as LoggedEvent),
    );
  }
}

/** A state without the messages that the other state also has. There can be thousands of these. */
function withoutMessages(state: ReferenceState, other: ReferenceState): ReferenceState {
  const known = new Set(other.inFlight);
  return { ...state, inFlight: state.inFlight.filter((queued) => !known.has(queued)) };
}
