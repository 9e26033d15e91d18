import type { Explained } from '../../check/explain.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { FaultlineError } from '../../errors.ts';
import { scriptOfScenes, type TextbookRun } from '../../protocol/textbook-run.ts';
import { replayTrace } from '../../traces/files/replay.ts';
import { traceToJson, type AboutTrace } from '../../traces/files/trace-file.ts';
import { explainTrace } from '../../traces/simulation/explain-trace.ts';
import { begin, traceOf } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import { ModelStepper } from '../../traces/simulation/stepper.ts';
import { textbookRunsOf } from '../../traces/simulation/told-run.ts';
import { writeLine, type CheckRequest } from './check-output.ts';

/**
 * Returns a function that replaces the counterexample of a property by the first of its textbook runs that fits the model.
 * JSON and `--verbose` keep the counterexample that the search has found.
 */
export function preferringTextbookRuns({ given, found: { spec }, output }: CheckRequest) {
  const isWanted = output.format !== 'json' && given.options.verbose !== true;
  const known = new Map<string, Trace | undefined>();
  const firstFitting = (property: PropertyResult, found: Trace) => {
    for (const run of textbookRunsOf(found.model, property.name)) {
      try {
        return verifiedRun(run, found, { spec, property });
      } catch (error) {
        if (!(error instanceof FaultlineError)) throw error;
        // Other faults or timing can rule a run out, which only matters if you want its slide.
        if (output.format !== 'svg') continue;
        writeLine(
          process.stderr,
          `The run "${run.title}" doesn't fit this model. ${error.problem}`,
        );
      }
    }
    return undefined;
  };
  return (property: Explained<PropertyResult>): Explained<PropertyResult> => {
    const { name, verdict, trace: found, explanation } = property;
    if (!isWanted || verdict !== 'violated' || found === undefined) return property;
    if (!known.has(name)) known.set(name, firstFitting(property, found));
    const trace = known.get(name);
    if (trace === undefined) return property;
    return {
      ...property,
      trace,
      ...(explanation && { explanation: explainTrace(trace, property) }),
    };
  };
}

/**
 * Takes the steps of a run in the model of a counterexample, and replays them as `faultline replay` would.
 *
 * @throws FaultlineError if a step isn't possible, or if the run doesn't violate the property.
 */
function verifiedRun(run: TextbookRun, { model, initial }: Trace, about: AboutTrace): Trace {
  const script = scriptOfScenes(run);
  const { session, steps: count } = follow(begin(new ModelStepper(model), initial), script);
  if (count < script.steps.length) {
    const problem = `Step ${count + 1} ("${script.steps[count]}") cannot be taken.`;
    throw new FaultlineError('FL503', problem, 'write a step that is enabled there.');
  }
  const taken = traceOf(session);
  return { ...replayTrace(model.protocol, traceToJson(taken, about)), model };
}
