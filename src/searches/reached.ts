/**
 * Collects the transitions that the searches of a check have taken, and the longest delay, such as
 * a timeout or a lease, that they have met. The schedule chooses searches by that delay, and a
 * result names the transitions that only runs beyond its bound take.
 */
import type { ActionKind } from '../engine/system/action.ts';
import type { StateSlots } from '../engine/system/state-slots.ts';
import { isOfTimer, longWaitTicks, type Wait } from '../engine/system/time/clock-reads.ts';
import { runsLongTimer } from '../engine/system/time/long-timers.ts';
import { longestWaitIn } from '../engine/verdict/time.ts';
import type { Model } from '../protocol/model.ts';
import type { SearchOutcome } from './outcome.ts';

/**
 * For a delay of this many ticks or more, the zone search pays off, because one zone costs about as
 * much as a hundred states.
 */
const realTicksMin = 100;

/**
 * The transitions that searches and random runs have taken, and the longest delay, such as a
 * timeout, that they have met.
 */
export class Reached {
  /** The names of the transitions that were taken, each with its role: `on.write[0] of store`. */
  readonly transitions = new Set<string>();
  longestWait: Wait | undefined;
  readonly #model: Model;
  #runsLongTimer: boolean | undefined;

  constructor(model: Model) {
    this.#model = model;
  }

  /**
   * Whether the longest delay has so many ticks (`longWaitTicks`) that a complete search in ticks
   * is unlikely to finish.
   */
  get hasLongWait(): boolean {
    return (this.longestWait?.ticks ?? 0) >= longWaitTicks;
  }

  /**
   * Whether the longest delay has a hundred ticks or more, such as a lease of 45 s beside a poll of
   * 100 ms.
   */
  get hasRealDurations(): boolean {
    return (this.longestWait?.ticks ?? 0) >= realTicksMin;
  }

  /**
   * Whether a delay of a hundred ticks or more multiplies the states. A long timeout doesn't if a
   * reply always cancels it soon.
   */
  get waitsLong(): boolean {
    if (!this.hasRealDurations) return false;
    if (!isOfTimer(this.longestWait!)) return true;
    this.#runsLongTimer ??= runsLongTimer(this.#model, realTicksMin);
    return this.#runsLongTimer;
  }

  /**
   * Records the transitions and the delays of the steps that a search has computed in its tables.
   *
   * @param isTaken - Which kinds of steps have their transitions recorded. By default, all.
   */
  addSteps(tables: StateSlots, isTaken?: (kind: ActionKind) => boolean): void {
    for (const { declaration, passed, clockReads } of tables.processes) {
      const lists = Object.entries(passed).flatMap(([kind, some]) =>
        isTaken?.(kind as ActionKind) === false ? [] : [...some],
      );
      for (const { kind, name } of lists.flat())
        if (kind === 'transition') this.transitions.add(`${name} of ${declaration.role}`);
      for (const wait of clockReads.waits.values()) this.#addWait(wait);
    }
    const longest = longestWaitIn(tables);
    if (longest !== undefined) this.#addWait(longest);
  }

  #addWait(wait: Wait): void {
    if (wait.ticks > (this.longestWait?.ticks ?? 0)) this.longestWait = wait;
  }
}

/** The transitions that a search has exercised, by their names in {@link Reached.transitions}. */
export function exercisedTransitions({
  measureCoverage,
}: Pick<SearchOutcome, 'measureCoverage'>): ReadonlySet<string> {
  const { items } = measureCoverage();
  return new Set(items.flatMap((one) => (one.exercised ? `${one.name} of ${one.role}` : [])));
}
