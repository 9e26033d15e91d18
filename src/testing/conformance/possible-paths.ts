import { StepEnumerator } from '../../searches/walks/step-enumerator.ts';
import { slotKey } from '../../engine/system/steps.ts';
import { System } from '../../engine/system/system.ts';
import { withProbedHorizon } from '../../engine/system/time/clock-probe.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { isAlike } from '../../protocol/plain-data.ts';
import { expectStart, expectStep } from './compared-runs.ts';
import type { ExpectedStep } from './local-steps.ts';

/**
 * If the search exceeds this many states, the path is assumed to be possible, so its failure is
 * reported.
 */
const statesMax = 10_000;

/**
 * Tells whether the steps of a process occur together in some behavior of the model. A path may
 * enter a local state in one behavior and leave it in another. Correct code that remembers more
 * than its chart can fail on such a path.
 *
 * Cost: a search of the model for each question, so ask only about failures.
 */
export class PossiblePaths {
  readonly #model: Model;
  readonly #process: ProcessDeclaration;
  #enumerator: StepEnumerator | undefined;

  constructor(model: Model, process: ProcessDeclaration) {
    this.#model = model;
    this.#process = process;
  }

  /**
   * The index of the first step that can't follow the steps before it. Undefined if all are
   * possible.
   */
  findImpossible(steps: readonly ExpectedStep[]): number | undefined {
    const { id, role } = this.#process;
    const enumerator = (this.#enumerator ??= new StepEnumerator(
      new System({ ...withProbedHorizon(this.#model), properties: {} }),
      role,
    ));
    const seen = new Set<string>();
    /** The states to expand, by the number of steps that the process has taken. */
    const open: Int32Array[][] = [[]];
    const add = (
      slots: Int32Array,
      count: number,
      taken: readonly ReturnType<typeof expectStep>[],
    ) => {
      const own = taken.flatMap((one) => (one?.process.declaration.id === id ? one.expected : []));
      if (!own.every(({ cause }, at) => isAlike(cause, steps[count + at]?.cause))) return;
      const next = count + own.length;
      if (seen.size < seen.add(`${next} ${slotKey(slots)}`).size) (open[next] ??= []).push(slots);
    };
    for (const slots of enumerator.starts) add(slots, 0, expectStart(enumerator, slots));
    while (open.length <= steps.length && seen.size < statesMax) {
      const count = open.findLastIndex((states = []) => states.length > 0);
      // The search skips the results of invoked actors, so with such actors the path may still be
      // possible.
      if (count < 0) return enumerator.answered.size > 0 ? undefined : open.length - 1;
      const slots = open[count]!.shift()!;
      if (!enumerator.isInside(slots)) continue;
      for (const step of enumerator.listFrom(slots))
        add(step.slots, count, [expectStep(enumerator, step)]);
    }
    return undefined;
  }
}
