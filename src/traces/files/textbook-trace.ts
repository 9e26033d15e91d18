/**
 * Turns a well-known counterexample that a protocol declares (a textbook run) into a verified
 * trace, which a check can show in place of its own counterexample.
 */
import type { Trace } from '../../engine/verdict/trace.ts';
import { FaultlineError } from '../../base/errors.ts';
import { modelOf, type Model } from '../../protocol/model.ts';
import { isSameData } from '../../protocol/plain-data.ts';
import { scriptOfScenes, type TextbookRun } from '../../protocol/textbook-run.ts';
import { begin, traceOf } from '../simulation/run.ts';
import { follow } from '../simulation/script.ts';
import { endOf } from '../simulation/step.ts';
import { ModelStepper } from '../simulation/stepper.ts';
import { textbookRunsOf } from '../simulation/told-run.ts';
import { replayTrace } from './replay.ts';
import { traceToJson, type AboutTrace } from './trace-file.ts';

/** The model and the initial state in which a run begins. */
type RunStart = Pick<Trace, 'model' | 'initial'>;

/**
 * The first textbook run that violates a property in a model. Undefined if there is none. If the
 * protocol's `freePlay.sequel` needs other parameter values to show the damage, and a longer
 * textbook run exists for those values, the longer run is returned.
 *
 * @param onMisfit - Called for each run that the model's faults or timing rule out.
 */
export function textbookTrace(
  start: RunStart,
  about: AboutTrace,
  onMisfit?: (run: TextbookRun, error: FaultlineError) => void,
): Trace | undefined {
  const trace = firstFittingRun(start, about, onMisfit);
  const model = trace && modelOfSequel(trace);
  const longer = model && firstFittingRun({ model, initial: start.initial }, about);
  return trace && longer && longer.steps.length > trace.steps.length ? longer : trace;
}

/** Like {@link textbookTrace}, but the run always belongs to the given model. */
export function firstFittingRun(
  start: RunStart,
  about: AboutTrace,
  onMisfit?: (run: TextbookRun, error: FaultlineError) => void,
): Trace | undefined {
  for (const run of textbookRunsOf(start.model, about.property?.name)) {
    try {
      return verifiedRun(run, start, about);
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      onMisfit?.(run, error);
    }
  }
  return undefined;
}

/**
 * The model of a trace, with the parameter values that `freePlay.sequel` needs to continue the
 * trace until the damage is visible. Undefined if the model already has these values, or if they
 * are invalid.
 */
function modelOfSequel(trace: Trace): Model | undefined {
  const { protocol, parameters: own, mutation, network, faults, time } = trace.model;
  const sequel = trace.cycle ? undefined : protocol.freePlay?.sequel?.(endOf(trace).view);
  const parameters = { ...own, ...sequel?.parameters };
  if (isSameData(parameters, own)) return undefined;
  try {
    return modelOf(protocol, { parameters, mutation, network, faults, time });
  } catch (error) {
    if (error instanceof FaultlineError) return undefined;
    throw error;
  }
}

/**
 * Takes the steps of a run in a model, and replays them as `faultline replay` would.
 *
 * @throws FaultlineError if a step isn't possible, or if the run doesn't violate the property.
 */
function verifiedRun(run: TextbookRun, { model, initial }: RunStart, about: AboutTrace): Trace {
  const script = scriptOfScenes(run);
  const { session, steps: count } = follow(begin(new ModelStepper(model), initial), script);
  if (count < script.steps.length) {
    const problem = `Step ${count + 1} ("${script.steps[count]}") cannot be taken.`;
    throw new FaultlineError('FL503', problem, 'write a step that is enabled there.');
  }
  const taken = traceOf(session);
  return { ...replayTrace(model.protocol, traceToJson(taken, about)), model };
}
