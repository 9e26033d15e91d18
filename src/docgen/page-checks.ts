/** Runs one of the checks that a protocol's page needs, and turns its result into plain data. */
import { FaultlineError } from '../base/errors.ts';
import { modelOf, type Model } from '../protocol/model.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import { formatCheck } from '../report/formats/check-json.ts';
import { runSchedule } from '../check/schedule/schedule.ts';
import { allStarts } from '../check/schedule/all-starts.ts';
import { explainCheck } from '../check/explain.ts';
import { heapTest } from '../check/memory.ts';
import { runCheck } from '../check/plan.ts';
import type { SearchRun } from '../engine/verdict/search-run.ts';
import { withProbedClocks } from '../engine/system/time/clock-probe.ts';
import { searchedRun } from '../traces/simulation/state-graph.ts';
import { withQualified, type PageCheck } from './doubts.ts';
import { contradicts, verdictsIn } from './recorded.ts';
import { exploredStepsOf } from '../check/coverage/explored-steps.ts';
import { asking, mutatedSize } from './catching-sizes.ts';
import { partKey } from '../searches/coverage-log.ts';
import type { AsyncCheckOptions } from '../searches/options.ts';
import type { CheckResult, Search } from '../check/result.ts';
import type { CountedSteps, Question, StudyOptions, TrialOutcome } from './study.ts';

/** A task for a worker: a whole check, or a sample of only its first states. */
export interface CheckTask {
  readonly kind: 'check' | 'sample';
  readonly question: Question;
}

/** The result of a {@link CheckTask}. */
export interface CheckAnswer {
  readonly check: PageCheck;
  /** The explored steps. Undefined for the check of a mutation. */
  readonly steps: CountedSteps | undefined;
  /**
   * How the sample, a search of only the first states, compares with the recorded result of its
   * size.
   */
  readonly sample?: {
    readonly isContradicted: boolean;
    /**
     * The properties that have a counterexample or witness in the recorded result, but none in the
     * sample.
     */
    readonly lacksTraces: readonly string[];
  };
}

/** The number of states to search in a size whose full result is already recorded. */
export const sampleStatesMax = 2_000;

/** Runs a check or takes a sample. Undefined after an interruption. */
export async function answerTo(
  protocol: Protocol,
  { kind, question }: CheckTask,
  options: StudyOptions,
): Promise<CheckAnswer | undefined> {
  if (options.signal?.aborted === true) return undefined;
  const { choices } = question;
  options.onProgress?.(question, 0);
  const { plain, further, run } = await (kind === 'sample'
    ? checkForPage(modelOf(protocol, choices), sampleStatesMax, question, {
        ...options,
        search: undefined,
      })
    : checkWhole(protocol, question, options));
  if ((further ?? plain).ending === 'interrupted') return undefined;
  const check = jsonOfBoth(plain, further, options.spec);
  if (choices.mutation !== undefined) return { check, steps: undefined };
  const steps = withoutLateParts(countedSteps(run ?? sampleInTicks(plain, options), plain), check);
  if (kind === 'check') return { check, steps };
  const verdicts = options.recorded!.verdicts![choices.size!]!;
  const lacksTraces = verdictsIn(verdicts)
    .filter(({ name, verdict }) =>
      showsWitness(protocol.properties[name]!.kind)
        ? verdict.startsWith('holds')
        : verdict === 'violated',
    )
    .map(({ name }) => name)
    .filter((name) => !plain.properties.some((one) => one.name === name && one.trace));
  return { check, steps, sample: { isContradicted: contradicts(plain, verdicts), lacksTraces } };
}

/** Searches for a mutation in one size. Undefined after an interruption. */
export async function runTrial(
  protocol: Protocol,
  question: Question,
  options: StudyOptions,
): Promise<TrialOutcome | undefined> {
  if (options.signal?.aborted === true) return undefined;
  const { mutation = '', size } = question.choices;
  const model = mutatedSize(protocol, mutation, size);
  if (model === undefined) return 'not caught';
  // Limit the trial, because a bug can add infinitely many states, and each size may have to be
  // tried.
  const statesMax = Math.min(options.mutationStatesMax, 4 * options.statesMax);
  try {
    const { plain, further } = await checkForPage(model, statesMax, question, options);
    const { ending, properties } = further ?? plain;
    if (ending === 'interrupted') return undefined;
    const result = properties.find(({ name }) => name === protocol.mutations[mutation]!.violates);
    if (result?.verdict === 'violated') return 'caught';
    return ending === 'bytesMax' ? 'out of memory' : 'not caught';
  } catch (error) {
    // The broken chart was written for the mutation's own parameters, and may fail with others.
    if (error instanceof FaultlineError) return 'not caught';
    throw error;
  }
}

/**
 * Counts how often a check took each transition. That takes as long as the search, so it is skipped
 * for a single machine that wasn't explored completely.
 */
function countedSteps(
  run: SearchRun | undefined,
  { ending, distinctStates }: CheckResult,
): CountedSteps {
  if (run !== undefined && (run.model.protocol.machine === undefined || ending === 'complete')) {
    const { model: _model, ...counted } = exploredStepsOf(run);
    return counted;
  }
  return { complete: false, distinctStates, layers: [], parts: [], messages: [], contents: {} };
}

/**
 * Removes the chart parts that have no count because only the zone search reached them, so that no
 * picture labels them "never taken".
 */
function withoutLateParts(steps: CountedSteps, { zones, coverage }: PageCheck): CountedSteps {
  if (zones === undefined) return steps;
  const exercised = new Set(coverage?.items.filter((item) => item.exercised).map(partKey));
  return {
    ...steps,
    parts: steps.parts.filter((part) => part.count > 0 || !exercised.has(partKey(part))),
  };
}

/**
 * Explores the first states of a timed model in discrete ticks. The zone search gives the verdict,
 * but pictures and tables need concrete values.
 */
function sampleInTicks(
  { model, zones }: CheckResult,
  { statesMax }: StudyOptions,
): SearchRun | undefined {
  try {
    return zones && searchedRun(withProbedClocks(model), Math.min(statesMax, tickSampleStatesMax));
  } catch (error) {
    // Ticks may not suit the model, for example because they don't divide a delay.
    if (error instanceof FaultlineError) return undefined;
    throw error;
  }
}

/**
 * The number of states in the sample of a timed model. That is enough to see the fields of most
 * messages.
 */
const tickSampleStatesMax = 4_000;
/**
 * Runs a complete check of a size or a mutation. A mutation is checked only against the property
 * that should catch it.
 */
function checkWhole(protocol: Protocol, question: Question, options: StudyOptions) {
  const { choices } = question;
  const declared = protocol.mutations[choices.mutation ?? ''];
  const asked = declared === undefined ? protocol : asking(protocol, declared.violates);
  const statesMax = declared === undefined ? options.statesMax : options.mutationStatesMax;
  return checkForPage(modelOf(asked, choices), statesMax, question, options);
}

/** The work that the interleaved searches of one check share: about ten seconds. */
const workMax = 10_000_000;

/**
 * Checks a model with the plain breadth-first search, whose step counts the page shows. If that
 * search doesn't finish, checks again with all searches. Neither result gets explanations, because
 * a page shows only some results.
 *
 * @returns The plain search as `run`, and `further` only if the second check finishes or finds a
 *   first bug.
 */
async function checkForPage(
  model: Model,
  statesMax: number,
  question: Question,
  options: StudyOptions,
) {
  const { onProgress, signal, isPauseDue, pause, isShortOfMemory = heapTest(), bytesMax } = options;
  const keepGoing = model.mutation === undefined;
  const limits: AsyncCheckOptions = {
    signal,
    isPauseDue,
    pause,
    isShortOfMemory,
    bytesMax,
    keepGoing,
    onProgress: ({ distinct }) => onProgress?.(question, distinct),
  };
  const variables = keepGoing ? options.variables : undefined;
  const runs: (SearchRun | undefined)[] = [];
  const checkWith = (own: AsyncCheckOptions, work: number | undefined) => {
    const search: Search = async (searched) => {
      const outcome = await runSchedule(
        searched,
        { ...limits, ...own },
        { starts: allStarts, workMax: work },
      );
      runs.push(outcome.run);
      return outcome;
    };
    return runCheck(model, limits, { search, variables });
  };
  const plain = await checkWith({ statesMax }, 0);
  const [run] = runs;
  const isLimited = plain.ending === 'statesMax' || plain.ending === 'bytesMax';
  if (!isLimited || model.protocol.machine) return { plain, run };
  // Skip the other searches if the result is recorded, because they could at best confirm it.
  if (options.search !== 'auto' && isRecorded(plain, question, options)) return { plain, run };
  const further = await (options.search === 'auto'
    ? checkWith({}, workMax)
    : checkWith({ statesMax }, undefined));
  const isCut = further.ending === 'statesMax' || further.ending === 'bytesMax';
  const isFirstBug = further.verdict === 'violated' && plain.verdict !== 'violated';
  return isCut && !isFirstBug ? { plain, run } : { plain, further, run };
}

/**
 * Whether the spec's recorded results cover this size or mutation, and the unfinished check doesn't
 * contradict them.
 */
function isRecorded(
  check: CheckResult,
  { choices }: Question,
  { recorded }: StudyOptions,
): boolean {
  if (choices.mutation !== undefined)
    return Object.hasOwn(recorded?.caughtIn ?? {}, choices.mutation);
  const verdicts = recorded?.verdicts?.[choices.size ?? ''];
  return verdicts !== undefined && !contradicts(check, verdicts);
}

/**
 * The better of two results as plain data, without its duration, which differs between runs and
 * isn't shown.
 */
function jsonOfBoth(plain: CheckResult, further: CheckResult | undefined, spec: string): PageCheck {
  const explained = explainCheck(further ?? plain, { traces: 'files', coverage: 'all' });
  const json = withQualified(formatCheck(explained, { spec, seconds: 0 }), explained);
  if (further === undefined) return json;
  // A search with symmetry has no coverage.
  const coverage = (json.coverage?.items.length ?? 0) > 0 ? json.coverage : plain.coverage;
  return { ...json, coverage, searches: json.searches ?? [] };
}
