import { isActor } from '../../engine/statechart/actor-tree.ts';
import { tryValues } from './guard-values.ts';
import { payloadOf } from './payload.ts';
import { answerIn, guardResultOf, type Ask } from './program-answers.ts';
import type { GuardCall } from '../../protocol/policy.ts';

/**
 * Evaluates guards during the trial runs, which find out what payloads a machine expects. The
 * payloads aren't known yet, so a guard that reads one can be forced to be true or false.
 */
export class TrialGuards {
  /**
   * Which of the guards that read a payload is forced to be the only true one in this step,
   * counting from 1. With 0, no guard is forced.
   */
  #chosen = 0;
  /** How many guards that read a payload have been evaluated in this step. */
  #passed = 0;
  /**
   * How many guards have read a payload for the current event. Each of them is then forced to be
   * true in a step of its own.
   */
  count = 0;
  #evaluations = 0;
  #isAsWritten = false;
  readonly #trials = new Map<unknown, string[]>();
  readonly #depending = new Set<unknown>();

  resultOf(call: GuardCall): unknown {
    if (this.#isAsWritten) return guardResultOf(call, askPayload);
    const { guard, given } = call;
    const [seen, params] = given;
    const trials = this.#trials.get(guard) ?? [];
    const shape = Object.values((seen.context ?? {}) as ProbedContext)
      .map(shapeOf)
      .join();
    const isOpen =
      trials.length < trialsMax.all ||
      (trials.length < trialsMax.shapes && !trials.includes(shape));
    if (isOpen && this.#evaluations < evaluationsMax) {
      const evaluate = ([context, own]: readonly unknown[]) => {
        this.#evaluations += 1;
        return guardResultOf({ ...call, given: [{ ...seen, context }, own] }, askPayload);
      };
      if (tryValues(guard, [seen.context, params], evaluate)) this.#depending.add(guard);
      this.#trials.set(guard, [...trials, shape]);
    }
    if (!this.#depending.has(guard)) return guardResultOf(call, askPayload);
    this.#passed += 1;
    if (this.#chosen > 0) return this.#passed === this.#chosen;
    this.count = Math.min(this.#passed, guardsMax);
    return guardResultOf(call, askPayload);
  }

  /**
   * Runs a function while all guards return their real results. Otherwise a trial run forces guards
   * to be true or false, and evaluates them with made-up payloads.
   */
  asWritten<Value>(run: () => Value): Value {
    this.#isAsWritten = true;
    const value = run();
    this.#isAsWritten = false;
    return value;
  }

  /**
   * Forgets which guards were evaluated with candidate values for their payloads, so that they are
   * tried again now that more is known about the payloads.
   */
  tryAgain(): void {
    this.#trials.clear();
  }

  /**
   * Begins a step in which the `guard`-th guard that reads a payload is the only true one. With 0,
   * no guard is forced.
   */
  choose(guard: number): void {
    this.#chosen = guard;
    this.#passed = 0;
    if (guard === 0) this.count = 0;
  }
}

/**
 * Gets the result of a call such as `isOnline()` from an event. If the event is a payload that is
 * still unknown, it gets a field for that result.
 */
const askPayload: Ask = (event, name, choices) => {
  const own = payloadOf(event);
  if (own !== undefined) return own.say(name, choices);
  const inside = [event.output, event.error, event.input].flatMap((one) => payloadOf(one) ?? []);
  return inside[0]?.say(name, choices) ?? answerIn(event, name, choices);
};

/**
 * How often a guard is evaluated with candidate values for its payloads: the first `all` times that
 * it is called, and after that only if the context looks new (see {@link shapeOf}), up to `shapes`
 * times in total.
 */
const trialsMax = { all: 4, shapes: 16 };

/**
 * The most evaluations of guards with candidate values, for all guards together. Some guards search
 * a dictionary, which takes milliseconds.
 */
const evaluationsMax = 4000;

/** The most guards that are forced to be true, one after the other, for one event. */
const guardsMax = 8;

/**
 * The context of a machine during a trial run. Its values may be proxies that stand for payloads
 * which are still unknown.
 */
export type ProbedContext = Readonly<Record<string, unknown>>;

/**
 * A rough summary of a value in the context, for telling whether a trial run has met something new.
 * Large numbers count as equal, and so do long lists.
 */
export function shapeOf(value: unknown): string {
  if (typeof value === 'number') return String(Math.min(value, shapesMax));
  if (typeof value === 'string') return value.slice(0, shapesMax);
  if (typeof value !== 'object' || value === null) return String(value);
  if (payloadOf(value) !== undefined) return 'payload';
  if (Array.isArray(value)) return `list ${Math.min(value.length, shapeItemsMax)}`;
  return isActor(value) ? 'actor' : `record ${Math.min(Object.keys(value).length, shapeItemsMax)}`;
}

/**
 * When a trial run tests whether a context is new, all numbers from this value up count as equal,
 * and only this many characters of a string are compared.
 */
const shapesMax = 10;

/**
 * When a trial run tests whether a context is new, all lists with at least this many items count as
 * equal, and so do all objects with at least this many keys.
 */
const shapeItemsMax = 3;
