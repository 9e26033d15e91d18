import { SpecError } from '../../engine/verdict/trace.ts';
import { FaultlineError } from '../../base/errors.ts';
import type { Model } from '../../protocol/model.ts';
import type { ConformanceError } from './outcomes.ts';
import { ConformanceRunner, idleStepsMax } from './compared-runs.ts';
import type { ConformanceTest } from './conformance-test.ts';
import type { Sizes } from './sizes.ts';

/** Takes runs of the whole protocol, with its own faults, in sizes above the default. */
export class LargerRuns {
  /** The number of runs that have passed. */
  count = 0;
  /** The model of the size in which an implementation differed from its chart, if any. */
  difference: Model | undefined;
  readonly #test: ConformanceTest;
  readonly #sizes: Sizes;
  readonly #limits: Record<'stepsMax' | 'faultWeight', number>;
  readonly #runners = new Map<Model, ConformanceRunner>();

  constructor(
    test: ConformanceTest,
    sizes: Sizes,
    limits: Record<'stepsMax' | 'faultWeight', number>,
  ) {
    this.#test = test;
    this.#sizes = sizes;
    this.#limits = limits;
  }

  /**
   * Takes one run.
   *
   * @param draw - Gives the random numbers of fast-check.
   */
  async sample(draw: () => number): Promise<void> {
    for (const model of this.#sizes.listLarger(draw())) {
      try {
        return await this.#run(model, draw);
      } catch (error) {
        const runner = this.#runners.get(model);
        if (runner?.difference === undefined) {
          if (!(error instanceof FaultlineError || error instanceof SpecError)) throw error;
          this.#sizes.noteRejected();
        } else if (await this.#sizes.isBuiltIn(model, runner.failure)) {
          runner.difference = undefined;
        } else {
          this.difference = model;
          return;
        }
      }
    }
  }

  async #run(model: Model, draw: () => number): Promise<void> {
    const { stepsMax, faultWeight } = this.#limits;
    const settings = { faultWeight, skipsProperties: true };
    const runner = this.#runners.getOrInsertComputed(
      model,
      () => new ConformanceRunner(this.#test, model, settings),
    );
    await runner.run(draw(), async (run) => {
      while (run.steps.length < stepsMax / 4 && run.idleCount < idleStepsMax)
        await runner.advance(run, draw());
    });
    this.count += 1;
  }

  /** Shrinks the failing run. Returns whether the shrunk run fails again when it is repeated. */
  shrink(): Promise<boolean> {
    return this.#runners.get(this.difference!)!.shrink();
  }

  /** Creates the error that reports the failing run, with a paragraph on its size. */
  report(found: string): ConformanceError {
    const model = this.difference!;
    return this.#runners.get(model)!.report([...this.#sizes.explain(model), found].join('\n\n'));
  }
}
