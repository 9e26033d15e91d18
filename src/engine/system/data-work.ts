/**
 * Estimates how much long lists in contexts slow a search down, so that the counted work stays
 * proportional to the running time.
 */
import { isObject } from '../../protocol/records.ts';
import { membersOf } from '../../protocol/values/object-kinds.ts';
import type { System } from './system.ts';

/**
 * The standard cost estimates for a step and for a property already cover states with this many
 * values.
 */
const usualSize = 40;
/**
 * The extra microseconds for each value beyond `usualSize`. A step copies and numbers the value,
 * and a property gets a copy of it.
 */
const workOfValue = { step: 0.5, property: 0.6 };

/**
 * Counts the work that long lists add to the steps and properties of a system.
 *
 * It charges by the size of the data, and not by the values that were really built. How many were
 * built depends on which steps other searches have computed, and a result must not depend on that.
 */
export class DataWork {
  /** The work so far, in units of about one microsecond. */
  work = 0;
  readonly #system: System;
  #steps = 0;
  #calls = 0;

  constructor(system: System) {
    this.#system = system;
  }

  /**
   * Adds the work of the steps and property evaluations since the last call.
   *
   * @param size - The number of values in their states. Default: the size of the newest local
   * states.
   */
  charge(size = newestSize(this.#system)): void {
    const { localSteps: steps, stateSlots } = this.#system;
    const calls = stateSlots.queries.reduce((sum, { runCount }) => sum + runCount, 0);
    const uses =
      (steps - this.#steps) * workOfValue.step + (calls - this.#calls) * workOfValue.property;
    this.work += Math.max(0, size - usualSize) * uses;
    [this.#steps, this.#calls] = [steps, calls];
  }
}

function newestSize({ stateSlots }: System): number {
  const sizes = stateSlots.processes.map((table) =>
    table.localCount === 0 ? 0 : sizeOf(table.local(table.localCount - 1).state.snapshot.context),
  );
  return Math.max(0, ...sizes);
}

/**
 * Estimates the number of values in some data, taking the last item of a long list as typical. The
 * depth is limited, because objects of classes may contain themselves.
 */
function sizeOf(value: unknown, depth = 0): number {
  if (!isObject(value) || depth > 5) return 1;
  const members = Array.isArray(value) ? (value as readonly unknown[]) : membersOf(value);
  if (members.length > 16) return 1 + members.length * sizeOf(members.at(-1), depth + 1);
  return members.reduce<number>((sum, one) => sum + sizeOf(one, depth + 1), 1);
}
