import type { LongRun } from '../../coverage/long-run.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { SpecError, verifyTrace } from '../../engine/verdict/trace.ts';
import type { CheckProgress } from '../../engine/verdict/verdict.ts';
import { shortenInSlices } from '../walk/shorten.ts';
import { noProgress, type EarlyTrace, type SearchAttempt, type Standing } from './attempt.ts';
import type { Reached } from './reached.ts';
import { workOf } from './work.ts';

/** A longer trace mostly counts up to some number, so that few of its steps could be removed. */
const shortenedStepsMax = 2000;

/** Continues the run that has shown growth, and reports what it finds on its way. */
export class LongRunAttempt implements SearchAttempt {
  work = 0;
  readonly localSteps = 0;
  readonly #run: LongRun;
  readonly #rest: Pausable<never>;
  readonly #traces: EarlyTrace[] = [];

  /** @param open - Lists the properties that are still undecided. */
  constructor(run: LongRun, reached: Reached, open: () => readonly string[]) {
    this.#run = run;
    this.#rest = this.#follow(reached, open);
  }

  advance(): boolean {
    this.#rest.next();
    return true;
  }

  *#follow(reached: Reached, open: () => readonly string[]): Pausable<never> {
    const run = this.#run;
    for (;;) {
      if (!run.isSure) run.advance(workOf.slice);
      this.work += workOf.slice;
      reached.addSteps(run.system.stateSlots);
      for (; run.findings.length > 0; run.findings.shift()) {
        const { about: name, trace: traceOf } = run.findings[0]!;
        if (typeof name !== 'string') throw new SpecError(name, traceOf());
        if (reached.open.some(([condition]) => condition === name)) reached.names.add(name);
        if (!open().includes(name)) continue;
        let trace = traceOf();
        if (trace.steps.length > shortenedStepsMax) verifyTrace(trace);
        else trace = yield* shortenInSlices(trace, name, (steps) => (this.work += steps));
        this.#traces.push({ name, trace, isShortest: false });
      }
      yield;
    }
  }

  progress(): CheckProgress {
    return { ...noProgress, generated: this.#run.steps, bytes: this.#run.system.bytes };
  }

  standing(): Standing {
    return { states: this.#run.steps };
  }

  newTraces(): readonly EarlyTrace[] {
    return this.#traces.splice(0);
  }

  outcome(): undefined {
    return undefined;
  }
}
