import { isTimerCalled } from '../../engine/system/action.ts';
import type { ProgramTimer } from '../../programs/event-loop.ts';
import type { HostedCode } from './hosted-code.ts';
import { requireTimers } from './implementation.ts';
import type { ExpectedStep } from './local-steps.ts';

/** For each name of a timer, its duration in the code. A function gets the chart's delay. */
export type Delays = Readonly<Record<string, Duration | ((delay: number) => Duration)>>;

/** Milliseconds, or the least and the most. */
type Duration = number | readonly [min: number, max: number];

/** A shorter wait that the chart doesn't have stands for the time that some work takes, such as a write. */
const pauseMaxMs = 100;
/** More pauses in one step are an endless loop. */
const pausesMax = 1000;

/** A timer of the chart, as the code runs it. */
interface NamedTimer {
  readonly name: string;
  readonly fire: () => void;
  /** Whether the present step has started it. */
  isNew: boolean;
  /** Present if the code has used `setTimeout` or the like, with the phase of the event loop in which it did. */
  readonly real?: { readonly own: ProgramTimer; readonly startedIn: number };
}

/**
 * The timers of a class, by their names in the chart. A real timer gets the name of the chart's timer that starts in the
 * same step and has the same delay.
 */
export class HostTimers {
  readonly #code: HostedCode;
  readonly #delays: Delays;
  readonly #races: { readonly won: number; readonly lost: number };
  readonly #named = new Set<NamedTimer>();
  /** The delays of the present step's pauses. */
  #pauses: number[] = [];
  #countBefore = 0;

  /** @param races - See `Handlers.races`. */
  constructor(code: HostedCode, delays: Delays, races = { won: 0, lost: 0 }) {
    this.#code = code;
    this.#delays = delays;
    this.#races = races;
  }

  get names(): readonly string[] {
    return this.#list().map(({ name }) => name);
  }

  /** Whether the present step has neither started nor canceled a timer so far. */
  get isUntouched(): boolean {
    const timers = this.#list();
    const areNamed = timers.filter(({ real }) => real).length === this.#code.loop.timers.length;
    return areNamed && timers.length === this.#countBefore && !timers.some(({ isNew }) => isNew);
  }

  /** The running timers that have a name. A real one loses its name when it is cleared or starts again. */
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
        .filter(({ timer }) => timer.delayMs < pauseMaxMs && !timer.repeats)
        .sort((first, second) => first.dueMs - second.dueMs);
      if (pause === undefined) break;
      if (this.#pauses.push(pause.timer.delayMs) > pausesMax) {
        throw code.stall(
          `it keeps starting timers of ${pause.timer.delayMs} ms, which the chart doesn't have`,
        );
      }
      code.advanceTo(pause.dueMs);
      code.fire(pause);
    }
  }

  /** For each real timer that the chart doesn't run, a function that gets rid of it, or throws. */
  *listSurplus(step: ExpectedStep): Generator<() => Promise<void>> {
    for (const timer of this.#list()) {
      const { name, real, isNew } = timer;
      const isCanceled = !(name in step.state!.timers) || step.started.includes(name);
      if (real && !isNew && isCanceled) yield () => this.#dropLoser(real.own, step, timer);
    }
    for (const own of this.#nameNew(step)) yield () => this.#dropLoser(own, step);
  }

  /** Returns the real timers that fit none of the chart. */
  #nameNew(step: ExpectedStep): readonly ProgramTimer[] {
    const running = Object.keys(step.state!.timers);
    return this.#code.loop.timers.filter((own) => {
      const timers = this.#list();
      if (timers.some(({ real }) => real?.own === own)) return false;
      const fitting = running.filter((name) => {
        const [min, max] = this.#rangeOf(name, step);
        return min <= own.timer.delayMs && own.timer.delayMs <= max;
      });
      const isFree = (full: string) =>
        !timers.some(
          ({ name, isNew }) => isTimerCalled(full, name) && (isNew || !step.started.includes(full)),
        );
      const name = fitting.find(isFree);
      if (name === undefined) return true;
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
    // Node makes every timer take at least a millisecond.
    return [min, Math.max(1, max)];
  }

  /**
   * Code rarely clears the timer of a `Promise.race` that something else has won, and can't clear that of
   * `AbortSignal.timeout`. Only firing a timer shows whether it is one of these. Its effects are compared with the step's.
   *
   * @throws If it is any other timer.
   */
  async #dropLoser(own: ProgramTimer, step: ExpectedStep, named?: NamedTimer): Promise<void> {
    const { won, lost } = this.#races;
    const { delayMs, repeats } = own.timer;
    const problem = named
      ? `It doesn't cancel the timer "${named.name}" (${delayMs} ms).`
      : `It starts a timer of ${delayMs} ms that the chart doesn't start.${this.#describeMissing(step, delayMs)}`;
    if (named) this.#named.delete(named);
    try {
      this.#code.fire(own);
      await this.#code.drain();
    } catch (cause) {
      throw new Error(problem, { cause });
    }
    const isLoser = own.signal !== undefined || this.#races.lost > lost;
    if (!isLoser || repeats || this.#races.won > won) throw new Error(problem);
  }

  /** A sentence and a fix for the first timer that only the chart has started, after a space. Empty if there is none. */
  #describeMissing(step: ExpectedStep, usedMs: number): string {
    const started = this.#list().filter(({ isNew }) => isNew);
    const missing = step.started.find(
      (full) => !started.some(({ name }) => isTimerCalled(full, name)),
    );
    if (missing === undefined) return '';
    const range = [...new Set(this.#rangeOf(missing, step))].join(' to ');
    const [ms = usedMs] = this.#pauses;
    return ` It doesn't start the timer "${missing}" (${range} ms).\n  Fix: use the chart's delay. If your code waits ${ms} ms on purpose, write adapt(create, { delays: { '${missing}': ${ms} } }), or give a range [min, max] for a random duration.`;
  }

  /**
   * Ends a step.
   *
   * @throws If the code has started or canceled other timers than the chart.
   */
  compare(step: ExpectedStep): void {
    const [pause] = this.#pauses;
    const missing = pause === undefined ? '' : this.#describeMissing(step, pause);
    if (missing !== '')
      throw new Error(`It waits for ${pause} ms, which fits no timer of the chart.${missing}`);
    const timers = this.#list();
    requireTimers(this.names, Object.keys(step.state!.timers));
    requireTimers(
      timers.filter(({ isNew }) => isNew).map(({ name }) => name),
      step.started,
      'start',
    );
    for (const timer of timers) timer.isNew = false;
    this.#pauses = [];
    this.#countBefore = timers.length;
    // A timer that starts again in the next step must show another phase.
    this.#code.loop.enterPhase('poll');
  }
}
