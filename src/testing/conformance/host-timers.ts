import { isTimerCalled } from '../../engine/system/action.ts';
import type { ProgramTimer } from '../programs/event-loop.ts';
import type { HostedCode } from './hosted-code.ts';
import { requireTimers, type Delays } from './implementation.ts';
import type { ExpectedStep } from './local-steps.ts';
import { Races } from './test-scope.ts';

/**
 * A timer shorter than this that the chart doesn't have is a *pause*: it simulates the duration of
 * some work, such as a write.
 */
const pauseMaxMs = 100;
/**
 * A step with more than this many pauses (short timers that the chart doesn't have) counts as an
 * endless loop.
 */
const pausesMax = 1000;

/** A running timer of the implementation that corresponds to a timer of the chart. */
interface NamedTimer {
  readonly name: string;
  readonly fire: () => void;
  /** Whether the timer was started in the current step. */
  isNew: boolean;
  /**
   * Set if the code used `setTimeout` or a similar function: the timer, and the event-loop phase in
   * which it was started.
   */
  readonly real?: { readonly own: ProgramTimer; readonly startedIn: number };
}

/**
 * The timers of a class, by their names in the chart. A real timer gets the name of the chart's
 * timer that starts in the same step and has the same delay.
 */
export class HostTimers {
  readonly #code: HostedCode;
  readonly #delays: Delays;
  readonly #races: Races;
  readonly #named = new Set<NamedTimer>();
  /** The delays of the current step's pauses: short timers that the chart doesn't have. */
  #pauses: number[] = [];
  #countBefore = 0;
  #wonBefore: number;
  /**
   * The delays used so far by pauses, and by real timers that match a timer of the chart. A delay
   * in both sets could hide an extra timer.
   */
  readonly #used = { pauses: new Set<number>(), timers: new Set<number>() };
  /**
   * Real timers that the code may have abandoned, as the loser of a `Promise.race`. Each maps to
   * its former name in the chart, or to ''.
   */
  readonly #stale = new Map<ProgramTimer, string>();

  constructor(code: HostedCode, delays: Delays, races = new Races()) {
    this.#code = code;
    this.#delays = delays;
    this.#races = races;
    this.#wonBefore = races.won;
  }

  get names(): readonly string[] {
    return this.#list().map(({ name }) => name);
  }

  /** Whether the present step has neither started nor canceled a timer so far. */
  get isUntouched(): boolean {
    const timers = this.#list();
    const areNamed = timers.filter(({ real }) => real).length === this.#listReal().length;
    return areNamed && timers.length === this.#countBefore && !timers.some(({ isNew }) => isNew);
  }

  get hasStale(): boolean {
    return this.#stale.size > 0;
  }

  #listReal(): readonly ProgramTimer[] {
    return this.#code.loop.timers.filter((own) => !this.#stale.has(own));
  }

  /**
   * The running timers that have a name in the chart. A real timer loses its name when it is
   * cleared or restarted.
   */
  #list(): readonly NamedTimer[] {
    for (const timer of this.#named) {
      const { own, startedIn } = timer.real ?? {};
      if (own && !(own.timer.isSet && own.startedIn === startedIn)) this.#named.delete(timer);
    }
    return [...this.#named];
  }

  /** Starts a timer by its name. Returns the function that cancels it. */
  start(name: string, callback: () => unknown): () => void {
    const timer = { name: `${name}`, fire: () => this.#code.run(callback), isNew: true };
    this.#named.add(timer);
    return () => void this.#named.delete(timer);
  }

  fire(full: string): void {
    const timers = this.#list();
    const timer =
      timers.find(({ name }) => name === full) ??
      timers.find(({ name }) => isTimerCalled(full, name))!;
    this.#named.delete(timer);
    if (timer.real) this.#code.advanceTo(timer.real.own.dueMs);
    timer.fire();
  }

  /** Lets the code finish its step, and names the real timers that it starts. */
  async settle(step: ExpectedStep): Promise<void> {
    const code = this.#code;
    for (;;) {
      await code.drain();
      const [pause] = this.#nameNew(step)
        .filter(
          (own) =>
            delayOf(own) < pauseMaxMs && !own.timer.repeats && !this.#used.timers.has(delayOf(own)),
        )
        .sort((first, second) => first.dueMs - second.dueMs);
      if (pause === undefined) break;
      if (this.#pauses.push(pause.timer.delayMs) > pausesMax) {
        throw code.stall(
          `it keeps starting timers of ${pause.timer.delayMs} ms, which the chart doesn't have`,
        );
      }
      this.#used.pauses.add(delayOf(pause));
      code.advanceTo(pause.dueMs);
      code.fire(pause);
    }
    // Code rarely clears a timer that has lost a `Promise.race`, and can't clear the timer of
    // `AbortSignal.timeout`.
    const mayHaveLost = ({ signal, timer }: ProgramTimer) =>
      signal !== undefined || (this.#races.won > this.#wonBefore && !timer.repeats);
    for (const timer of this.#listCanceled(step).filter(({ real }) => mayHaveLost(real!.own))) {
      this.#named.delete(timer);
      this.#stale.set(timer.real!.own, timer.name);
    }
    if (this.#findMissing(step) !== undefined) return;
    for (const own of this.#nameNew(step).filter(mayHaveLost)) this.#stale.set(own, '');
  }

  /** The real timers that still run, although the chart has canceled them in this step. */
  #listCanceled({ state, started }: ExpectedStep): readonly NamedTimer[] {
    return this.#list().filter(
      ({ name, real, isNew }) =>
        real && !isNew && (!(name in state!.timers) || started.includes(name)),
    );
  }

  /**
   * Gives new real timers the names of the chart's timers with matching delays. Returns the real
   * timers that match none.
   */
  #nameNew(step: ExpectedStep): readonly ProgramTimer[] {
    const running = Object.keys(step.state!.timers);
    return this.#listReal().filter((own) => {
      const timers = this.#list();
      if (timers.some(({ real }) => real?.own === own)) return false;
      const fitting = running.filter((name) => {
        const [min, max] = this.#rangeOf(name, step);
        return min <= delayOf(own) && delayOf(own) <= max;
      });
      const isFree = (full: string) =>
        !timers.some(
          ({ name, isNew }) => isTimerCalled(full, name) && (isNew || !step.started.includes(full)),
        );
      const widthOf = (full: string) => this.#rangeOf(full, step).reduce((min, max) => max - min);
      const name = fitting.sort((one, other) => widthOf(one) - widthOf(other)).find(isFree);
      if (name === undefined) return true;
      if (widthOf(name) === 0) this.#used.timers.add(delayOf(own));
      const real = { own, startedIn: own.startedIn };
      this.#named.add({ name, fire: () => this.#code.fire(own), isNew: true, real });
      return false;
    });
  }

  #rangeOf(full: string, { state }: ExpectedStep): readonly [number, number] {
    const [, given] =
      Object.entries(this.#delays).find(([name]) => isTimerCalled(full, name)) ?? [];
    const own = this.#delays[full] ?? given ?? state!.timers[full]!;
    const delay = typeof own === 'function' ? own(state!.timers[full]!) : own;
    const [min, max] = typeof delay === 'number' ? [delay, delay] : delay;
    // Node truncates a delay, and makes every timer take at least a millisecond.
    return [Math.trunc(min), Math.max(1, Math.trunc(max))];
  }

  /**
   * Fires the timers that the code has abandoned. Only firing shows whether a timer is the harmless
   * loser of a `Promise.race`.
   * @param requireNoEffect - Called after each timer.
   * @throws If a timer has an effect, or hasn't lost a race.
   */
  async fireStale(
    isDue: (name: string) => boolean,
    requireNoEffect: () => Promise<void>,
  ): Promise<void> {
    for (const [own, name] of [...this.#stale].filter((entry) => isDue(entry[1]))) {
      const isLoser = this.#races.watch();
      const problem = `It doesn't cancel ${name ? `the timer "${name}"` : 'a timer'} (${own.timer.delayMs} ms) when the chart no longer needs it.`;
      this.#stale.delete(own);
      if (!own.timer.isSet) continue;
      try {
        this.#code.fire(own);
        await requireNoEffect();
      } catch (cause) {
        throw new Error(
          `${problem} If that timer fires after this step:\n${(cause as Error).message}`,
          { cause },
        );
      }
      if (own.signal === undefined && !isLoser()) throw new Error(problem);
    }
  }

  /** The name of the first timer that the chart has started in this step, and the code hasn't. */
  #findMissing(step: ExpectedStep): string | undefined {
    const started = this.#list().filter(({ isNew }) => isNew);
    return step.started.find((full) => !started.some(({ name }) => isTimerCalled(full, name)));
  }

  /**
   * The error text for the first timer that the chart has started and the code hasn't, with a
   * leading space. Empty if there is no such timer.
   */
  #describeMissing(step: ExpectedStep, ms: number): string {
    const missing = this.#findMissing(step);
    if (missing === undefined) return '';
    const range = [...new Set(this.#rangeOf(missing, step))].join(' to ');
    return ` It doesn't start the timer "${missing}" (${range} ms).\n  Fix: use the chart's delay. If your code waits ${ms} ms on purpose, write adapt(create, { delays: { '${missing}': ${ms} } }), or give a range [min, max] for a random duration.`;
  }

  /**
   * Ends a step.
   *
   * @throws If the code has started or canceled other timers than the chart.
   */
  compare(step: ExpectedStep): void {
    this.#compareReal(step);
    const timers = this.#list();
    requireTimers(this.names, Object.keys(step.state!.timers));
    requireTimers(
      timers.filter(({ isNew }) => isNew).map(({ name }) => name),
      step.started,
      'start',
    );
    for (const timer of timers) timer.isNew = false;
    this.#pauses = [];
    this.#wonBefore = this.#races.won;
    this.#countBefore = timers.length;
    // Enter a new phase, so that a timer that is restarted in the next step gets a different
    // `startedIn`.
    this.#code.loop.enterPhase('poll');
  }

  #compareReal(step: ExpectedStep): void {
    const [kept] = this.#listCanceled(step);
    if (kept)
      throw new Error(
        `It doesn't cancel the timer "${kept.name}" (${kept.real!.own.timer.delayMs} ms).`,
      );
    const [pause] = this.#pauses;
    const extraMs =
      pause !== undefined && this.#findMissing(step) !== undefined
        ? pause
        : this.#nameNew(step)[0]?.timer.delayMs;
    if (extraMs !== undefined) {
      throw new Error(
        `It starts a timer of ${extraMs} ms that the chart doesn't start.${this.#describeMissing(step, extraMs)}`,
      );
    }
    for (const ms of this.#used.pauses) {
      if (this.#used.timers.has(ms))
        throw new Error(
          `It has also started the chart's timer of ${ms} ms in an earlier step, in which the chart didn't.`,
        );
    }
  }
}

/** The milliseconds that a real timer waits. */
function delayOf({ timer }: ProgramTimer): number {
  return Math.trunc(timer.delayMs);
}
