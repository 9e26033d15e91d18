import { createHash } from 'node:crypto';

/**
 * A task counts as possibly polling once it has repeated the same cycle of requests this many
 * times.
 */
export const roundsMin = 12;
/** A loop that runs alone for this many requests is assumed to be endless. */
const loopLengthMax = 500;
/** The longest cycle of requests that is recognized as a loop. */
const periodMax = 32;

/** A request and its reply. */
export interface RoundTrip {
  /** The request and its reply as a diagram shows them. */
  readonly text: string;
  readonly request: string;
  readonly reply: string;
}

/** A cycle of requests that a task keeps repeating with the same replies, as when it polls. */
export interface Loop {
  /**
   * Identifies the loop across schedules. Timestamps and random tokens in its requests are masked.
   */
  readonly name: string;
  /** The number of requests in a round. */
  readonly period: number;
  /**
   * `yields`: the loop counts as polling, so other tasks go first. `continues`: this schedule keeps
   * running the loop, in case it is merely long. `endless`: it kept running and didn't end.
   */
  state: 'yields' | 'continues' | 'endless';
  /** Whether another task or a timer has run in place of the loop's next step. */
  hasYielded: boolean;
}

/**
 * Finds the loops in the requests of one task. Each request takes time in proportion to
 * `periodMax`.
 */
export class LoopFinder {
  /** The loop that the task is currently in, if any. */
  loop: Loop | undefined;
  /** The task's most recent round trips, newest first. */
  readonly #recent: RoundTrip[] = [];
  /**
   * At index `i`: how many consecutive round trips have equaled the round trip `i + 1` places
   * before them.
   */
  readonly #matches: number[] = [];
  readonly #repeats = new Map<string, number>();
  readonly #task: string;
  readonly #onMisjudged: () => void;
  #continuedCount = 0;
  /** The number of this task's requests since another task did anything but poll. */
  #aloneCount = 0;

  /**
   * @param onMisjudged - Called if a very long loop was treated as polling, but then ended without
   *   any change by another task.
   */
  constructor(task: string, onMisjudged: () => void) {
    this.#task = task;
    this.#onMisjudged = onMisjudged;
  }

  add({ text, request, reply }: RoundTrip): void {
    const exchange = { text, request: digestOf(request), reply: digestOf(reply) };
    const expected = this.loop && this.#recent[this.loop.period - 1];
    if (expected?.request !== exchange.request) this.leave();
    else if (expected.reply !== exchange.reply) this.loop = undefined;
    this.#recent.forEach((earlier, index) => {
      const isEqual = earlier.request === exchange.request && earlier.reply === exchange.reply;
      this.#matches[index] = isEqual ? (this.#matches[index] ?? 0) + 1 : 0;
    });
    if (this.#recent.unshift(exchange) > periodMax) this.#recent.pop();
    this.#aloneCount += 1;
    this.loop ??= this.#newLoop();
    this.#continuedCount = this.loop?.state === 'continues' ? this.#continuedCount + 1 : 0;
    if (this.loop && this.#continuedCount === loopLengthMax) this.loop.state = 'endless';
  }

  /** Counts how often the task has had this round trip, in a cycle or not. */
  countRepeats(text: string): number {
    const count = (this.#repeats.get(text) ?? 0) + 1;
    this.#repeats.set(text, count);
    return count;
  }

  /** Records that another task has done something that may end this task's loop. */
  disturb(): void {
    this.#aloneCount = 0;
  }

  /**
   * Records that the task has left its loop although no reply changed, which means that the loop
   * wasn't polling.
   */
  leave(): void {
    const { loop } = this;
    this.loop = undefined;
    if (loop?.hasYielded !== true || this.#aloneCount <= 2 * loop.period) return;
    if ((this.#matches[loop.period - 1] ?? 0) >= loopLengthMax) this.#onMisjudged();
  }

  #newLoop(): Loop | undefined {
    const period =
      1 + this.#matches.findIndex((count, index) => count >= (roundsMin - 1) * (index + 1));
    if (period === 0) return undefined;
    const round = this.#recent.slice(0, period).map(({ text }) => text.replace(tokens, '#'));
    const name = [this.#task, ...round.sort()].join('\n');
    return { name, period, state: 'yields', hasYielded: false };
  }
}

/** Matches long words with a digit, which are probably timestamps, ids or random tokens. */
const tokens = /(?=[\w.:-]*\d)[\w.:-]{8,}/g;

/** Replaces a long text with its hash, to save memory. */
function digestOf(content: string): string {
  return content.length < 500 ? content : createHash('sha256').update(content).digest('base64');
}
