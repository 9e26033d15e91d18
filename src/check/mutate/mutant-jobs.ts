/**
 * Lets a worker process check a mutant. Charts and properties are code and can't be sent, so the
 * worker builds them itself.
 */
import type { Pausable } from '../../engine/explore/pausable.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { modelOf, type Model, type ModelChoices } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { betweenSlices, type SliceOptions } from '../../searches/slices.ts';
import { mutantsOf, mutatedProcesses, type Mutant } from './mutants.ts';
import {
  Original,
  type Judged,
  type MutantOutcome,
  type SearchLimits,
  type StatesFound,
} from './judge-mutants.ts';

/** What to find out about a mutant. The fields are the arguments of {@link Original.judge}. */
export interface MutantQuestion {
  readonly mutant: Mutant & { readonly allowed?: string | undefined };
  readonly properties?: readonly string[] | undefined;
  readonly survives?: MutantOutcome | undefined;
  readonly workMax?: number | undefined;
}

/**
 * A `MutantQuestion` as plain data that can be sent to a worker. Without a mutant, the worker only
 * checks the original.
 */
export interface MutantTask extends Omit<MutantQuestion, 'mutant'> {
  readonly size: string | undefined;
  readonly mutant?: {
    readonly name: string;
    readonly says: string;
    readonly allowed: string | undefined;
  };
}

/** Does some work in slices. Returns undefined if it was stopped before its end. */
export async function inSlices<Result>(
  work: Pausable<Result, StatesFound>,
  options: SliceOptions<number>,
): Promise<Result | undefined> {
  let states = 0;
  let goesOn = options.signal?.aborted !== true;
  while (goesOn) {
    const step = work.next();
    if (step.done === true) return step.value;
    states = step.value ?? states;
    goesOn = await betweenSlices(states, options);
  }
  work.return(undefined as never);
  return undefined;
}

/**
 * Creates the function with which a worker checks mutants. The function caches the check of the
 * unchanged model, for the size that was last asked for.
 */
export function mutantJudge(
  protocol: Protocol,
  options: Omit<ModelChoices, 'mutation'> & SearchLimits,
) {
  let known:
    { size: string | undefined; original: Original; mutants: readonly Mutant[] } | undefined;
  let current: SliceOptions<number> = {};
  const limits = { ...options, isPauseDue: () => current.isPauseDue?.() === true };
  return async (task: MutantTask, slices: SliceOptions<number>): Promise<Judged | undefined> => {
    const { size, properties, survives, workMax } = task;
    current = slices;
    if (known === undefined || known.size !== size) {
      known?.original.release();
      known = undefined;
      const model = modelOf(protocol, { ...options, size });
      const original = await inSlices(Original.check(model, limits), slices);
      if (original === undefined) return undefined;
      known = { size, original, mutants: mutantsOf(model) };
    }
    const { original, mutants } = known;
    const mutant = mutants.find(
      ({ name, says }) => name === task.mutant?.name && says === task.mutant.says,
    );
    // A worker has less memory, so its search of the original may have ended early. It then can't
    // judge the mutant.
    if (mutant === undefined || original.result.ending !== 'complete') return undefined;
    const work = original.judge(
      { ...mutant, allowed: task.mutant?.allowed },
      properties,
      survives,
      workMax,
    );
    const judged = await inSlices(work, slices);
    return judged && toSend(judged, original, mutant);
  };
}

/**
 * Replaces the model in a trace that a worker sends: the plain data of the model, and what the
 * receiver needs to restore its code.
 */
interface SentModel {
  readonly data: Partial<Model>;
  readonly properties: readonly string[];
  readonly isMutated: boolean;
}

/**
 * Converts a mutant's outcome to plain data for the main process. Undefined if the outcome is an
 * error, or has a trace whose model has code that the main process can't restore.
 */
function toSend(judged: Judged, original: Original, { role }: Mutant): Judged | undefined {
  const own = original.model;
  let isKnown = !('error' in judged.outcome);
  const sent = withModels(judged, ({ protocol, processes, monitors, properties, ...data }) => {
    const changed = processes.filter((one, index) => one !== own.processes[index]);
    isKnown &&=
      protocol === own.protocol &&
      monitors === own.monitors &&
      processes.length === own.processes.length &&
      changed.every((one) => one.role === role) &&
      Object.entries(properties).every(([name, one]) => one === own.properties[name]);
    const model: SentModel = {
      data,
      properties: Object.keys(properties),
      isMutated: changed.length > 0,
    };
    return model as unknown as Model;
  });
  return isKnown ? sent : undefined;
}

/**
 * Restores the models, with their charts and properties, in the traces of an outcome that a worker
 * has sent.
 */
export function received(judged: Judged, { model: own }: Original, mutant: Mutant): Judged {
  return withModels(judged, (model) => {
    const { data, properties, isMutated } = model as unknown as SentModel;
    return {
      ...(data as Model),
      protocol: own.protocol,
      processes: isMutated ? mutatedProcesses(own, mutant) : own.processes,
      monitors: own.monitors,
      properties: Object.fromEntries(properties.map((name) => [name, own.properties[name]!])),
    };
  });
}

function withModels(judged: Judged, change: (model: Model) => Model): Judged {
  const { outcome } = judged;
  const changed = (trace: Trace) => ({ ...trace, model: change(trace.model) });
  if (outcome.kind === 'caught' && outcome.trace !== undefined) {
    return { ...judged, outcome: { ...outcome, trace: changed(outcome.trace) } };
  }
  if (outcome.kind !== 'unnoticed') return judged;
  const { original, mutant } = outcome.difference;
  const difference = { original: changed(original), mutant: changed(mutant) };
  return { ...judged, outcome: { ...outcome, difference } };
}
