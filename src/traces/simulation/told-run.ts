/**
 * Finds the title and the scenes for a trace that follows one of the well-known counterexamples in
 * the protocol's `textbookRuns`.
 */
import type { Trace } from '../../engine/verdict/trace.ts';
import type { Model } from '../../protocol/model.ts';
import { scriptOfScenes, type TextbookRun } from '../../protocol/textbook-run.ts';
import { fitsAction } from './script.ts';
import { endOf } from './step.ts';

/** The title and the scenes of a textbook run, for a trace that takes its steps. */
export interface ToldRun {
  readonly title: string;
  /**
   * The number of the step that violates the property. The run may go on until the damage shows.
   */
  readonly violatedAt: number;
  /** The scenes, each with the numbers of its first and its last step, from 1. */
  readonly scenes: readonly {
    readonly says: string;
    readonly from: number;
    readonly until: number;
  }[];
}

/**
 * Recognizes a textbook run by its steps, so that a saved trace or a link is told in the same words
 * as the check.
 *
 * @param property - The name of the property that the trace violates.
 */
export function toldRun(trace: Trace, property: string | undefined): ToldRun | undefined {
  const run = textbookRunsOf(trace.model, property).find((one) => {
    const { steps, cycleStart } = scriptOfScenes(one);
    return (
      cycleStart === trace.cycle?.start &&
      steps.length === trace.steps.length &&
      trace.steps.every(({ action }, index) => fitsAction(steps[index], action))
    );
  });
  if (run === undefined) return undefined;
  let until = 0;
  const scenes = run.scenes.map(({ says, steps }) => {
    until += steps.length;
    return { says, from: until - steps.length + 1, until };
  });
  const first = endOf(trace).path.findIndex(({ violated }) => violated.includes(run.violates));
  const violatedAt = trace.cycle === undefined && first >= 0 ? first : trace.steps.length;
  return { title: run.title, violatedAt, scenes };
}

/**
 * The textbook runs that a protocol declares for a property, with the parameters and the mutation
 * of a model.
 */
export function textbookRunsOf(
  { protocol, parameters, mutation }: Model,
  property: string | undefined,
): readonly TextbookRun[] {
  const runs = protocol.textbookRunsFor?.(parameters) ?? [];
  return runs.filter((run) => run.violates === property && run.mutation === mutation);
}
