/**
 * Estimates how much large contexts and messages slow a search down, so that the counted work
 * stays proportional to the running time.
 */
import { sizeOfData } from '../../protocol/values/data-size.ts';
import { contextInForm, type LocalState } from '../statechart/local-state.ts';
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
 * Counts the work that large data adds to the steps and properties of a system.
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
   * @param size - The number of values in their states. Default: the size of the newest data.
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

/** A sample of a model's first steps ends once the data has grown by this many values. */
const sampledGrowthMax = 2000;

/**
 * Creates a test for a short search that only samples a model's first steps. The test says whether
 * the data has grown so much since this call that the sample should end. Such a search runs outside
 * the check's limits on time and memory, and a limit on its states doesn't limit their size.
 */
export function sampleSizeTest(system: System): () => boolean {
  const sizeMax = newestSize(system) + sampledGrowthMax;
  return () => newestSize(system) > sizeMax;
}

/** The size of the largest among the newest message and the newest state of each process. */
function newestSize({ stateSlots }: System): number {
  const sizes = stateSlots.processes.map((table) =>
    table.localCount === 0 ? 0 : sizeOfState(table.local(table.localCount - 1).state),
  );
  return Math.max(sizeOfData(stateSlots.messageTable.messages.at(-1)?.event), ...sizes);
}

function sizeOfState({ values, key, form, actors }: LocalState): number {
  return values.tuples.sizeOf(actors === undefined ? contextInForm(values, form) : key);
}
