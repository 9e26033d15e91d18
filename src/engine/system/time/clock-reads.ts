/**
 * Finds out how long the processes of a model wait: for timers, for stored deadlines and in guards
 * that read the clock. A check with a limit on ticks, or with a budget for a timer, only passes if
 * the limit outlasts these waits.
 */
import { FaultlineError } from '../../../base/errors.ts';
import { isRealDate, latestTimeIn } from '../../../protocol/clock-time.ts';
import { hasClocks, type Model } from '../../../protocol/model.ts';
import type { ProcessDeclaration } from '../../../protocol/process-declarations.ts';
import { tickOfDelays, type Vocabulary } from '../../statechart/chart.ts';
import type { Timer } from '../../statechart/local-state.ts';
import type { LocalStep } from '../../statechart/local-step.ts';
import type { ClockRead } from '../../statechart/sandbox.ts';
import type { Trigger } from '../../statechart/trigger.ts';
import { ticksShown, type Clock, type ClockReading } from './clock.ts';
import { HorizonNeeded, requireHorizon, timeAfter } from './horizon.ts';
import { jsonData } from '../../../protocol/plain-data.ts';

/** What {@link ClockReads} needs to know about a model. */
export type TimedModel = Pick<Model, 'time' | 'faults' | 'clocks'> &
  Partial<Pick<Model, 'processes'>>;

/**
 * Something that a process waits for: a timer, a time that it stores or sends, or a guard that
 * reads the clock.
 */
export interface Wait {
  /** A description of the wait, such as `the timer "renew" of client`. */
  readonly what: string;
  readonly ticks: number;
}

/**
 * The length from which a wait counts as long. With such a wait, few models can be searched
 * completely, and an ordinary random walk ends too soon.
 */
export const longWaitTicks = 20;

/** A wait, and the earliest tick at which it is known to begin. */
export interface StartedWait extends Wait {
  readonly from: number;
}

/** Computes a step that reads the clock, with the clock at a given number of ticks. */
export type StepAt = (ticks: number) => LocalStep;

/** To see what a guard does in the far future, it is evaluated after `2 ** futureBits` ticks. */
const futureBits = 24;

/**
 * Supplies the clock time to the steps of one process, and records how long they wait: for timers,
 * stored deadlines and guards.
 */
export class ClockReads {
  /** The longest wait so far. */
  longest: Wait | undefined;
  /** For each timer and each stored deadline, the wait that ends first. */
  readonly firstWaits = new Map<string, StartedWait>();
  /** For each timer and each deadline, its longest wait. */
  readonly waits = new Map<string, Wait>();
  /**
   * A timestamp in a context or a message that lies between two ticks. `ticks` is its distance from
   * the start.
   */
  between: Wait | undefined;
  /**
   * A date of the real clock in a context, a message or a stimulus, as from `Date.now()` when the
   * file is loaded.
   */
  realDate: Wait | undefined;
  readonly #declaration: ProcessDeclaration;
  readonly #model: TimedModel;
  readonly #timed = new Map<Trigger, Map<number, Trigger>>();
  readonly #untimed = new Map<Trigger, Trigger>();
  /**
   * The earliest time at which each step was noted. At a later time, the step's waits are no
   * longer, so it needn't be noted again.
   */
  readonly #notedAt = new WeakMap<LocalStep, number>();

  constructor(declaration: ProcessDeclaration, model: TimedModel) {
    this.#declaration = declaration;
    this.#model = model;
    if (!hasClocks(model)) return;
    for (const stimulus of declaration.stimuli) this.#noteRealDate(stimulus);
  }

  /**
   * The time on a process's clock, in ticks, for a step that has tried to read it.
   *
   * @throws FaultlineError `FL206` in a model without clocks.
   */
  requireReading({ reading }: Clock, { problem }: ClockRead): number {
    if (reading !== undefined) return ticksShown(reading);
    const { time, processes = [this.#declaration] } = this.#model;
    if (time.timeouts === 'timed') throw new HorizonNeeded(problem);
    const tick = tickOfDelays(processes.map(({ chart }) => chart)) || 1000;
    throw new FaultlineError(
      'FL206',
      problem,
      `give each process a clock: add time: { timeouts: 'timed', tick: ${tick} } to the protocol. Or take the value from the event or the input.`,
    );
  }

  /** A copy of a trigger with `now` set to a clock time. Equal arguments give the same object. */
  at(trigger: Trigger, ticks: number): Trigger {
    const known = this.#timed.getOrInsertComputed(trigger, () => new Map<number, Trigger>());
    return known.getOrInsertComputed(ticks, () => {
      const timed = { ...trigger, now: timeAfter(ticks, this.#model.time) };
      this.#untimed.set(timed, trigger);
      return timed;
    });
  }

  /** The merged representations of a trigger's event, as triggers with the same `now`. */
  formsOf(
    trigger: Trigger,
    formsOf: (untimed: Trigger) => readonly { readonly trigger: Trigger }[],
  ): readonly { readonly trigger: Trigger }[] {
    const { now } = trigger;
    if (now === undefined) return formsOf(trigger);
    const forms = formsOf(this.#untimed.get(trigger)!);
    return forms.map((form) => ({ trigger: { ...form.trigger, now } }));
  }

  /**
   * Notes the timers that a step starts, and the times that it stores or sends.
   *
   * @throws HorizonNeeded if the default limit on ticks is too short for them.
   */
  noteStep(step: LocalStep, reading: ClockReading, names: Vocabulary): void {
    const shown = ticksShown(reading);
    if ((this.#notedAt.get(step) ?? Infinity) <= shown) return;
    const { role } = this.#declaration;
    const { time } = this.#model;
    const { tick = 1 } = time;
    for (const { id, delay } of step.next.timers) {
      requireHorizon(this.#model, delay / tick, `${role} ${id}`);
      this.#noteStart(this.#waitOf({ id, delay }, names), reading.time, id);
    }
    for (const data of [step.next.snapshot.context, ...step.emissions.map(({ event }) => event)]) {
      this.#noteRealDate(data);
      const stored = latestTimeIn(data);
      if (stored === undefined) continue;
      const what = `the time in "${stored.field}" of ${role}`;
      const exact = (stored.time - timeAfter(0, time)) / tick;
      const ticks = Math.ceil(exact);
      // Tolerate a millisecond or two, which code adds only to make a time unique, or to turn `>`
      // into `>=`.
      const offMs = Math.abs(exact - Math.round(exact)) * tick;
      if (offMs > 2.5) this.between ??= { what, ticks: exact };
      this.#noteStart({ what, ticks: ticks - shown }, reading.time);
    }
    this.#notedAt.set(step, shown);
  }

  /** Notes the timers after a step of a timed model without clocks. */
  noteTimers({ next }: LocalStep, names: Vocabulary): void {
    const { tick = 1 } = this.#model.time;
    for (const timer of next.timers)
      if (timer.delay / tick > (this.waits.get(timer.id)?.ticks ?? 0))
        this.#noteStart(this.#waitOf(timer, names), 0, timer.id);
  }

  #waitOf({ id, delay }: Omit<Timer, 'event'>, names: Vocabulary): Wait {
    const what = `the timer "${names.timerName({ id })}" of ${this.#declaration.role}`;
    return { what, ticks: delay / (this.#model.time.tick ?? 1) };
  }

  /**
   * Records how long it takes until a step's behavior stops changing with the clock. That finds
   * waits such as the guard `Date.now() - lastSeen > limit`, which stores no deadline.
   *
   * @throws HorizonNeeded if the default limit on ticks is too short for that.
   *
   * Cost: two steps, and up to 72 more if the wait is the longest so far.
   */
  noteGuard(stepAt: StepAt, shown: number, label: string): void {
    if (this.#model.time.horizon === undefined) return;
    const end = endOfWait((ticks) => wayOf(stepAt, ticks), shown + (this.longest?.ticks ?? 0));
    if (end !== undefined)
      this.#noteWait({ what: `the comparison in the step "${label}"`, ticks: end - shown });
  }

  #noteRealDate(data: unknown): void {
    const stored = this.realDate === undefined ? latestTimeIn(data, isRealDate) : undefined;
    if (stored === undefined) return;
    const { time } = this.#model;
    this.realDate = {
      what: `the time in "${stored.field}" of ${this.#declaration.role}`,
      ticks: (stored.time - timeAfter(0, time)) / (time.tick ?? 1),
    };
  }

  #noteStart(wait: Wait, from: number, key = wait.what): void {
    const first = this.firstWaits.get(key);
    if (wait.ticks > 0 && (first === undefined || from + wait.ticks < first.from + first.ticks))
      this.firstWaits.set(key, { ...wait, from });
    if (wait.ticks > (this.waits.get(key)?.ticks ?? 0)) this.waits.set(key, wait);
    this.#noteWait(wait);
  }

  #noteWait(wait: Wait): void {
    if (wait.ticks <= (this.longest?.ticks ?? 0)) return;
    requireHorizon(this.#model, wait.ticks);
    this.longest = wait;
  }
}

/**
 * The tick from which some code behaves as it does in the far future. Undefined if it already does
 * at the tick `first`, or if it never stops changing.
 *
 * @param wayAt - Returns the code's behavior at a tick, or undefined if it throws.
 */
export function endOfWait(wayAt: (ticks: number) => unknown, first: number): number | undefined {
  const future = 2 ** futureBits;
  const last = wayAt(future);
  let early = first;
  let late = future;
  if (last === undefined || wayAt(early) === last || wayAt(future / 2) !== last) return undefined;
  while (late - early > 1) {
    const middle = Math.floor((early + late) / 2);
    if (wayAt(middle) === last) late = middle;
    else early = middle;
  }
  // A guard such as `Date.now() % period < limit` changes all the time, and waits for nothing.
  if (wayAt(late + 1) !== last || late > future / 2) return undefined;
  for (let ticks = 2; ticks < late - first; ticks *= 2)
    if (wayAt(late + ticks) !== last || wayAt(late - ticks) === last) return undefined;
  return late;
}

/**
 * A step's behavior at a clock time, as text: its transitions, and its data with all numbers
 * removed. Undefined if the step throws. The search reports that error if it reaches that time.
 */
function wayOf(stepAt: StepAt, ticks: number): string | undefined {
  try {
    const { taken, visited, next, emissions } = stepAt(ticks);
    const data = jsonData([next.snapshot.context, emissions.map(({ event }) => event)]);
    const words = JSON.stringify(data).replaceAll(/-?\d[\d.]*/g, '');
    return `${taken} ${visited.map(({ name }) => name).join()} ${words}`;
  } catch (error) {
    if (error instanceof FaultlineError) return undefined;
    throw error;
  }
}

/**
 * Whether a chart that ignores an event at the last explored tick (`horizon`) would handle it
 * later. Tries each tick up to twice the horizon, and then the powers of 2.
 */
export function isTakenLater(stepAt: StepAt, horizon: number): boolean {
  const near = Array.from({ length: 2 * horizon }, (_, at) => at + 1);
  const far = Array.from({ length: futureBits }, (_, bits) => 2 ** (bits + 1));
  const later = [...near, ...far].filter((ticks) => ticks > horizon);
  return later.some((ticks) => wayOf(stepAt, ticks)?.startsWith('false') !== true);
}

/** Whether a wait is for a timer, rather than for a guard or a stored deadline. */
export function isOfTimer({ what }: Wait): boolean {
  return what.startsWith('the timer ');
}
