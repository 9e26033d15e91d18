/** Finds the parts of a spec that the search by rounds has exercised. */
import { FaultlineError } from '../../base/errors.ts';
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import type { Trigger } from '../../engine/statechart/trigger.ts';
import type { Premise } from '../../engine/verdict/property-kinds.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { pairRules } from '../../protocol/pairwise.ts';
import { marksOf, type CoverageLog } from '../coverage-log.ts';
import { coverageOfSearch, type SpecCoverage } from '../exercised-parts.ts';
import { LocalPredicate } from './local-predicate.ts';
import type { RoundRun } from './round-run.ts';

/** The audit of a property of pairs gets its monitor's steps for this many observations. */
const auditedMax = 30;

interface ExampleStep {
  readonly local: number;
  readonly trigger: Trigger;
  readonly step: LocalStep;
}

/** Keeps one step for each list of states and transitions that a step has passed. */
export class RoundCoverage {
  readonly #run: RoundRun;
  readonly #examples: Map<LocalStep['visited'] | Trigger, ExampleStep>[];

  constructor(run: RoundRun) {
    const { steps } = run;
    this.#run = run;
    this.#examples = steps.stateSlots.processes.map(() => new Map<Trigger, ExampleStep>());
    steps.onStep = (local, trigger, step) => {
      const examples = this.#examples[steps.processOf(local)]!;
      if (step.taken && !examples.has(step.visited))
        examples.set(step.visited, { local, trigger, step });
      if (!examples.has(trigger)) examples.set(trigger, { local, trigger, step });
    };
  }

  /**
   * Returns the function that measures the coverage. The search adds behavior, so an exercised part
   * may need more faults than the model allows. So the coverage never counts as complete.
   */
  measuring(results: readonly PropertyResult[]): () => SpecCoverage {
    this.#feedMonitors();
    return () =>
      coverageOfSearch(this.#run.system, {
        complete: false,
        results,
        markMoves: (log) => this.#markSteps(log),
        isEver: (name, holds) => this.#isEver(name, holds),
      });
  }

  /** The audit reads the steps of a monitor to find misspelled fields, but the search takes none. */
  #feedMonitors(): void {
    const { observations, stateSlots } = this.#run.steps;
    for (const monitor of stateSlots.monitors) {
      const rule = pairRules.get(monitor.declaration.chart.config);
      if (rule === undefined || !this.#run.claims.open.has(monitor.declaration.id)) continue;
      const [ones, others] = rule.types.map((type) =>
        observations.filter((one) => one.type === type).slice(0, auditedMax),
      );
      for (const one of ones!)
        for (const other of others!)
          monitor.hearAll(0, [monitor.observation(one), monitor.observation(other)]);
    }
  }

  #markSteps(log: CoverageLog): void {
    const { steps } = this.#run;
    for (const [process, table] of steps.stateSlots.processes.entries()) {
      const { declaration } = table;
      for (const { local, trigger, step } of this.#examples[process]!.values()) {
        const action = table.actionOn(trigger);
        if (action.kind === 'stimulus' && !step.taken) continue;
        for (const mark of marksOf(action, declaration, steps.stateOf(local), step))
          log.mark({ ...mark, isHandled: true });
      }
    }
    // The search covers every fault without taking it as a step.
    for (const item of log.items()) if (item.kind === 'fault') log.mark(item);
  }

  /** The invariants have read their premises, so one local state stands for all with its view. */
  #isEver(name: string, holds: Premise['holds']): boolean | undefined {
    const { system, steps, claims } = this.#run;
    const premise = LocalPredicate.ofStates(system, steps, name, holds);
    system.stateSlots.queries.pop();
    try {
      return claims.judgedStates().some((locals) => premise.holdsIn(locals));
    } catch (error) {
      if (error instanceof FaultlineError) return undefined;
      throw error;
    }
  }
}
