import type { CheckResult } from '../result.ts';
import {
  startJob,
  stopWhen,
  type JobPool,
  type PendingResult,
  type Stop,
} from '../../base/jobs.ts';
import { betweenSlices, type SliceOptions } from '../../searches/slices.ts';
import type { PropertyResult, SearchResult } from '../../engine/verdict/verdict.ts';
import { FaultlineError, requireKeys, requireKind, type Keys } from '../../base/errors.ts';
import { modelOf, type Model, type ModelChoices } from '../../protocol/model.ts';
import { didYouMean } from '../../protocol/nearest.ts';
import { isSameData } from '../../protocol/plain-data.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { isRecord } from '../../protocol/records.ts';
import { withPauses } from '../given-options.ts';
import { inSlices, received, type MutantQuestion, type MutantTask } from './mutant-jobs.ts';
import { mutantsOf, type Mutant } from './mutants.ts';
import { Original, type Judged, type MutantOutcome, type SearchLimits } from './judge-mutants.ts';
import { withProbedHorizon } from '../../engine/system/time/clock-probe.ts';

/**
 * Tests the properties of a protocol: changes its charts in one place at a time, and checks each of
 * these mutants until its first violation. A mutant that survives with another behavior shows a
 * property that may be missing.
 *
 * @param options - Without a size or parameters, it starts at the protocol's first size.
 * @returns The result. If `options.signal` interrupts the run, the result so far.
 * @throws FaultlineError `FL1xx` for an invalid option, `FL410` if no property could catch a mutant
 *   or a mutant is unknown; SpecError for an error in the protocol itself.
 *
 * @example
 * const { mutants } = await mutate(twoPhaseCommit, { size: 'tiny' });
 * const unnoticed = mutants.filter(({ outcome }) => outcome.kind === 'unnoticed');
 */
export async function mutate(
  protocol: Protocol,
  options: MutateOptions = {},
): Promise<MutateResult> {
  requireKeys('What mutate is given', options, optionKeys);
  return mutateWith(protocol, options, undefined);
}

/** Like {@link mutate}, but the workers of a pool check some of the mutants. */
export async function mutateWith(
  protocol: Protocol,
  options: RetryingOptions,
  pool: JobPool<MutantTask> | undefined,
): Promise<MutateResult> {
  const run = new MutateRun(protocol, withPauses(options), pool);
  const isFinished = (await run.checkAll()) && (await run.retry());
  return run.result(isFinished || options.signal?.aborted !== true);
}

/** The options of {@link mutate}. */
export interface MutateOptions
  extends Omit<ModelChoices, 'mutation'>, SearchLimits, SliceOptions<MutateProgress> {
  /** The names of the mutants to check. By default, all. */
  readonly mutants?: readonly string[] | undefined;
  /**
   * The sizes at which survivors are tried again, in order. By default none or, with `isOutOfTime`,
   * those that are declared after the first size.
   */
  readonly retrySizes?: readonly string[] | undefined;
  /**
   * Called regularly once survivors are being checked again at further sizes. If it returns true,
   * these further checks end.
   */
  readonly isOutOfTime?: (() => boolean) | undefined;
}

interface RetryingOptions extends MutateOptions {
  /**
   * The work for all further sizes together, in the unit of `workOf`. Unlike time, it gives the
   * same result each time.
   */
  readonly retryWork?: number | undefined;
}

const optionKeys: Keys<MutateOptions> = {
  size: true,
  parameters: true,
  network: true,
  faults: true,
  time: true,
  mutants: true,
  retrySizes: true,
  isOutOfTime: true,
  statesMax: true,
  bytesMax: true,
  isShortOfMemory: true,
  onProgress: true,
  signal: true,
  isPauseDue: true,
  pause: true,
};

/** The progress of {@link mutate}. */
export interface MutateProgress {
  /**
   * What is being checked: the protocol itself, its mutants, or whether a property that has caught
   * no mutant would catch one if the search went on after the first violation.
   */
  readonly task: 'original' | 'mutants' | 'properties';
  readonly size: string | undefined;
  /** How many mutants the current task has checked so far, out of `total`. */
  readonly done: number;
  readonly total: number;
  /** The number of mutants caught so far. */
  readonly caught: number;
  /** The number of distinct states in the current search. */
  readonly states: number;
}

/** The result of {@link mutate}. */
export interface MutateResult {
  /** The unchanged model at the first size that was checked. */
  readonly model: Model;
  /**
   * The check of the unchanged model. Undefined if it was interrupted. Mutants are only checked if
   * this check is complete.
   */
  readonly original: (SearchResult & Pick<CheckResult, 'verdict' | 'offer'>) | undefined;
  readonly mutants: readonly MutantResult[];
  /**
   * For each property that holds in the unchanged protocol, how many mutants it has caught. Other
   * properties can't catch any.
   */
  readonly properties: readonly PropertyCatches[];
  /**
   * One entry for each further size at which surviving mutants were checked again. Empty if there
   * was nothing to retry.
   */
  readonly retries: readonly Retry[];
  /**
   * How many local steps the searches of mutants have reused from earlier searches, instead of
   * computing them.
   */
  readonly stepsReused: number;
  /**
   * Present if survivors were only compared with the original up to this many copies of each
   * message. @internal
   */
  readonly comparedCopiesMax?: number | undefined;
  /**
   * Survivors were compared with the original only in runs with at most this many counted steps,
   * such as 6 timeouts and stimuli. Undefined if the length of these runs wasn't limited.
   */
  readonly comparedRunsMax?: number | undefined;
  /** Whether `mutate` has finished, or was interrupted. */
  readonly ending: 'complete' | 'interrupted';
}

/** A mutant with its outcome. */
export interface MutantResult extends Mutant {
  readonly outcome: MutantOutcome;
  /** The unchanged model, at the size at which the mutant had this outcome. */
  readonly model: Model;
  /**
   * The number of distinct states that the mutant's search found. 0 if no search was needed, or it
   * ended with an error.
   */
  readonly states: number;
  /** The further sizes at which the mutant was checked again, and also survived. */
  readonly survived: readonly string[];
  /**
   * The declared reason why this mutant is allowed to survive, if the protocol lists it in
   * `survivors`.
   */
  readonly allowed: string | undefined;
}

/** How many mutants one property has caught. */
export interface PropertyCatches {
  /** The name of the property. */
  readonly name: string;
  /**
   * The number of mutants that are known to violate the property. More may do so, because a search
   * ends at its first violation.
   */
  readonly caught: number;
  /**
   * If the property has caught no mutant: the number of mutants for which it stayed undecided.
   * Otherwise 0.
   */
  readonly undecided: number;
}

/** How far `mutate` got with checking the uncaught mutants again at one further size. */
export interface Retry {
  readonly size: string;
  /** The number of mutants that no earlier size had caught. */
  readonly waiting: number;
  /**
   * How many of the mutants that no earlier size had caught were checked to the end at this size.
   */
  readonly tried: number;
  /**
   * Why some uncaught mutants weren't checked to the end at this size, such as `the time was up`.
   */
  readonly why: string | undefined;
}

/** Whether a mutant has passed every property in a complete search. */
export function isSurvivor({ outcome: { kind } }: Pick<MutantResult, 'outcome'>): boolean {
  return kind === 'unexercised' || kind === 'unchanged' || kind === 'unnoticed';
}

/** The properties that the unchanged protocol violates, although they are expected to hold. */
export function unexpectedIn({ original }: MutateResult): readonly PropertyResult[] {
  const properties = original?.properties ?? [];
  return properties.filter(
    ({ verdict, expected }) => verdict === 'violated' && expected === 'holds',
  );
}

/** What is known about a mutant so far. */
interface Entry {
  result: MutantResult;
  readonly violated: Set<string>;
  /** The properties that are still undecided for this mutant at the first size. */
  open: readonly string[];
}

const outOfTime = 'the time was up';

class MutateRun {
  readonly #options: MutateOptions;
  readonly #pool: JobPool<MutantTask> | undefined;
  readonly #declared: Model;
  /** The unchanged model at the first size, with a horizon added if it reads the clock. */
  #model: Model;
  readonly #entries: readonly Entry[];
  readonly #retrySizes: readonly string[];
  readonly #retries: Retry[] = [];
  #original: Pick<Original, 'result' | 'holding' | 'copiesMax' | 'comparedRuns'> | undefined;
  #stepsReused = 0;
  #retryWorkLeft: number;
  #task: Omit<MutateProgress, 'caught' | 'states'>;

  constructor(protocol: Protocol, options: RetryingOptions, pool: JobPool<MutantTask> | undefined) {
    this.#pool = pool;
    this.#retryWorkLeft = options.retryWork ?? Infinity;
    const sizes = Object.keys(protocol.sizes);
    const isChosen = Object.keys(options.parameters ?? {}).length > 0;
    const size = options.size ?? (isChosen ? undefined : sizes[0]);
    this.#declared = modelOf(protocol, { ...options, size });
    const model = withProbedHorizon(this.#declared);
    requireProperty(model, Object.keys(model.properties));
    const later =
      options.isOutOfTime || options.retryWork ? sizes.slice(sizes.indexOf(size ?? '') + 1) : [];
    this.#retrySizes = options.retrySizes ?? later;
    for (const name of options.retrySizes ?? []) modelOf(protocol, { size: name });
    this.#options = options;
    this.#model = model;
    const allowed = reasonsIn(protocol);
    const unchecked = { outcome: { kind: 'unchecked' }, model, states: 0, survived: [] } as const;
    this.#entries = chosen(mutantsOf(model), options.mutants).map((mutant) => ({
      result: { ...mutant, ...unchecked, allowed: allowed.get(mutant.name) },
      violated: new Set(),
      open: Object.keys(model.properties),
    }));
    this.#task = { task: 'original', size, done: 0, total: this.#entries.length };
  }

  /** Checks the original and every mutant at the first size. Returns whether it got to the end. */
  async checkAll(): Promise<boolean> {
    const original = await this.#checkOriginal(this.#declared, this.#options.signal);
    if (original === undefined) return false;
    const { result, holding, copiesMax, comparedRuns } = original;
    this.#original = { result, holding, copiesMax, comparedRuns };
    this.#model = original.model;
    for (const entry of this.#entries) entry.result = { ...entry.result, model: original.model };
    try {
      if (result.ending !== 'complete') return false;
      requireProperty(this.#model, holding);
      if (!(await this.#firstRound(original))) return false;
      return this.#options.mutants !== undefined || (await this.#findFurtherCatches(original));
    } finally {
      original.release();
    }
  }

  async #firstRound(original: Original): Promise<boolean> {
    const started = this.#entries.map((entry) => ({
      entry,
      judgment: this.#start(original, { mutant: entry.result }, this.#options.signal),
    }));
    let isFinished = true;
    for (const { entry, judgment } of this.#counting('mutants', started)) {
      const judged = await judgment();
      // Go on after an interrupt, because a worker may already have the outcome of a later mutant.
      isFinished &&= judged !== undefined;
      if (judged === undefined) continue;
      note(entry, judged, entry.result, original.model);
      entry.open = judged.open;
    }
    return isFinished;
  }

  /**
   * Checks the caught mutants against the properties that have caught none. A search ends at its
   * first violation, which can hide that another property would catch the mutant, too. Returns
   * whether it got to the end.
   */
  async #findFurtherCatches(original: Original): Promise<boolean> {
    const caught = this.#entries.filter(({ result }) => result.outcome.kind === 'caught');
    const idleIn = ({ open }: Entry) => open.filter((name) => this.#catchesOf(name) === 0);
    const started = new Map<
      Entry,
      { idle: readonly string[]; judgment: PendingResult<Judged | undefined> }
    >();
    // Start all remaining mutants at once, each against the properties that have caught nothing so
    // far. If an earlier mutant is then caught by one of these, the later ones restart without that
    // property.
    const startAll = (entries: readonly Entry[]) => {
      for (const entry of entries) {
        const idle = idleIn(entry);
        if (isSameData(idle, started.get(entry)?.idle)) continue;
        started.delete(entry);
        if (idle.length === 0) continue;
        const stop = stopWhen(() => started.get(entry)?.idle !== idle, this.#options.signal);
        const question = { mutant: entry.result, properties: idle, survives: passes };
        started.set(entry, { idle, judgment: this.#start(original, question, stop) });
      }
    };
    startAll(caught);
    for (const entry of this.#counting('properties', caught)) {
      while (started.has(entry)) {
        const judged = await started.get(entry)!.judgment();
        started.delete(entry);
        if (judged === undefined) return false;
        const { outcome, violated, open } = judged;
        for (const name of violated) entry.violated.add(name);
        if (!('error' in outcome)) entry.open = open;
        if (outcome.kind === 'caught') startAll(caught.slice(caught.indexOf(entry)));
      }
    }
    return true;
  }

  /**
   * Checks the survivors again at the further sizes, and the mutants whose search was cut off.
   * Returns whether it got to the end.
   */
  async retry(): Promise<boolean> {
    const tried = [this.#model.parameters];
    for (const size of this.#retrySizes) {
      const waiting = this.#entries.filter(
        ({ result }) => isSurvivor(result) || result.outcome.kind === 'cut off',
      );
      if (waiting.length === 0) break;
      const retry = { size, waiting: waiting.length, tried: 0, why: undefined as Retry['why'] };
      try {
        const model = modelOf(this.#model.protocol, { ...this.#options, size });
        if (tried.some((parameters) => isSameData(parameters, model.parameters))) continue;
        tried.push(model.parameters);
        if (!(await this.#retryAt(model, waiting, retry))) retry.why = outOfTime;
      } catch (error) {
        if (!(error instanceof FaultlineError)) throw error;
        retry.why = `the protocol itself has an error there: [${error.code}] ${error.problem}`;
      }
      this.#retries.push(retry);
      if (this.#options.signal?.aborted !== true) continue;
      if (retry.why === outOfTime) retry.why = 'the run was interrupted';
      return false;
    }
    return true;
  }

  /**
   * Checks the uncaught mutants at one further size, and counts them in `retry`. Returns false if
   * it was stopped early.
   */
  async #retryAt(
    model: Model,
    waiting: readonly Entry[],
    retry: { size: string; tried: number; why: Retry['why'] },
  ): Promise<boolean> {
    const { isOutOfTime = () => false, signal } = this.#options;
    const stop = stopWhen(() => this.#retryWorkLeft < 0 || isOutOfTime(), signal);
    this.#task = { task: 'original', size: model.size, done: 0, total: waiting.length };
    const original = await this.#checkOriginal(model, stop, this.#retryWorkLeft);
    this.#retryWorkLeft = original === undefined ? -1 : this.#retryWorkLeft - original.work;
    if (original === undefined) return false;
    const workMax = this.#retryWorkLeft === Infinity ? undefined : this.#retryWorkLeft;
    try {
      if (original.result.ending !== 'complete') {
        retry.why = 'the search of the original protocol was cut off';
        return true;
      }
      if (original.holding.length === 0) {
        retry.why = 'no property holds there';
        return true;
      }
      // List the mutants anew at this size. A chart can depend on the parameters, so the same
      // change may be at another position, or missing.
      const mutants = mutantsOf(model);
      // Start with the mutants that are known to behave differently from the original. They are the
      // likeliest to violate a property, and needn't be compared with the original again.
      const differs = ({ result }: Entry) => Number(result.outcome.kind === 'unnoticed');
      const ordered = waiting.toSorted((one, other) => differs(other) - differs(one));
      const started = ordered.map((entry) => {
        const { role, says } = entry.result;
        const mutant = mutants.find((one) => one.role === role && one.says === says);
        return {
          entry,
          mutant,
          judgment: mutant && this.#start(original, { ...retryOf(entry, mutant), workMax }, stop),
        };
      });
      for (const { entry, mutant, judgment } of this.#counting('mutants', started)) {
        if (mutant === undefined) {
          retry.why ??= 'the chart lacks the changed part';
          continue;
        }
        const judged = await judgment!();
        // Charge the mutants' work in the order of the list, even if workers have finished later
        // mutants first. The work then runs out at the same mutant with any number of workers.
        this.#retryWorkLeft -= judged?.work ?? 0;
        if (judged === undefined || this.#retryWorkLeft < 0) return false;
        if (judged.outcome.kind === 'cut off') retry.why = 'the search was cut off';
        else {
          noteRetry(entry, judged, mutant, original.model);
          retry.tried += 1;
        }
      }
      return true;
    } finally {
      original.release();
    }
  }

  *#counting<Item>(task: MutateProgress['task'], items: readonly Item[]): Generator<Item> {
    for (const [done, item] of items.entries()) {
      this.#task = { task, size: this.#task.size, done, total: items.length };
      yield item;
    }
  }

  /**
   * Checks the unchanged model. Each worker checks it too, because the computed steps can't be sent
   * between processes.
   */
  async #checkOriginal(
    model: Model,
    stop: Stop | undefined,
    workMax?: number,
  ): Promise<Original | undefined> {
    if (stop?.aborted !== true) this.#pool?.prepare({ size: model.size });
    const here = () => inSlices(Original.check(model, this.#options, workMax), this.#slices(stop));
    return startJob(this.#pool, { name: 'the protocol itself', here, stop })();
  }

  #start(
    original: Original,
    question: MutantQuestion,
    stop: Stop | undefined,
  ): PendingResult<Judged | undefined> {
    const { mutant, properties, survives, workMax } = question;
    const { name, says, allowed } = mutant;
    const judgment = startJob(this.#pool, {
      name,
      task: {
        size: original.model.size,
        mutant: { name, says, allowed },
        properties,
        survives,
        workMax,
      },
      here: () =>
        inSlices(original.judge(mutant, properties, survives, workMax), this.#slices(stop)),
      receive: (sent: Judged) => received(sent, original, mutant),
      stop,
    });
    return async () => {
      // Report progress here, because a mutant that needs no search, or runs in a worker, never
      // pauses in this process.
      await betweenSlices(0, this.#slices(stop));
      const judged = await judgment();
      this.#stepsReused += judged?.stepsReused ?? 0;
      return judged;
    };
  }

  #slices(signal: Stop | undefined): SliceOptions<number> {
    const onProgress = (states: number) => {
      const caught = this.#entries.filter(({ result }) => result.outcome.kind === 'caught').length;
      this.#options.onProgress?.({ ...this.#task, caught, states });
    };
    return { pause: this.#options.pause, onProgress, signal };
  }

  #catchesOf(property: string): number {
    return this.#entries.filter(({ violated }) => violated.has(property)).length;
  }

  result(isComplete: boolean): MutateResult {
    const properties = (this.#original?.holding ?? []).map((name) => {
      const caught = this.#catchesOf(name);
      const undecided = this.#entries.filter(({ open }) => open.includes(name)).length;
      return { name, caught, undecided: caught > 0 ? 0 : undecided };
    });
    return {
      model: this.#model,
      original: this.#original?.result,
      mutants: this.#entries.map(({ result }) => result),
      properties,
      retries: this.#retries,
      stepsReused: this.#stepsReused,
      comparedCopiesMax: this.#original?.copiesMax,
      comparedRunsMax: this.#original?.comparedRuns?.max,
      ending: isComplete ? 'complete' : 'interrupted',
    };
  }
}

/**
 * The outcome to report for a surviving mutant if the caller doesn't need to know in which way it
 * survives.
 */
const passes: MutantOutcome = { kind: 'unchanged' };

/**
 * The outcomes of a mutant that a larger size may replace, from the least informative to the most.
 */
const weakestFirst: readonly MutantOutcome['kind'][] = [
  'unexercised',
  'unchanged',
  'unnoticed',
  'cut off',
];

/**
 * What to check for a mutant at a further size. If the mutant is known to differ from the original,
 * or its search was cut off, its runs aren't compared with the original's again.
 */
function retryOf({ result: { outcome, allowed } }: Entry, mutant: Mutant): MutantQuestion {
  const isCompared = outcome.kind === 'unnoticed' || outcome.kind === 'cut off';
  return { mutant: { ...mutant, allowed }, survives: isCompared ? passes : undefined };
}

/**
 * Records a mutant's outcome at a further size, if that outcome is more informative than the
 * earlier one.
 */
function noteRetry(entry: Entry, judged: Judged, mutant: Mutant, model: Model): void {
  const rank = weakestFirst.indexOf(judged.outcome.kind);
  if (rank < 0 || rank > weakestFirst.indexOf(entry.result.outcome.kind))
    note(entry, judged, mutant, model);
  if (rank >= 0) {
    entry.result = { ...entry.result, survived: [...entry.result.survived, model.size!] };
  }
}

function note(entry: Entry, { outcome, states, violated }: Judged, mutant: Mutant, model: Model) {
  const { name, survived, allowed } = entry.result;
  entry.result = { ...mutant, name, outcome, model, states, survived, allowed };
  for (const property of violated) entry.violated.add(property);
}

/** @throws FaultlineError `FL410` if there are no properties to catch mutants. */
function requireProperty({ protocol }: Model, properties: readonly string[]): void {
  if (protocol.machine !== undefined) {
    throw new FaultlineError(
      'FL410',
      `"${protocol.title}" is a single machine, so it has no property that could catch a mutant.`,
      'make the machine a role of a protocol with properties: defineProtocol({ id, roles: () => ({ name: role(machine, { stimuli }) }), properties }).',
    );
  }
  if (properties.length > 0) return;
  throw new FaultlineError(
    'FL410',
    `"${protocol.id}" has no property that holds with these parameters, so nothing could catch a mutant.`,
    'add a property that holds, or choose parameters with which one does. A check shows the verdicts.',
  );
}

/**
 * Selects the mutants with these names, or all if no names are given.
 *
 * @throws FaultlineError `FL410` for an unknown name.
 */
function chosen(all: readonly Mutant[], names: readonly string[] | undefined): readonly Mutant[] {
  const known = all.map(({ name }) => name);
  const unknown = names?.find((name) => !known.includes(name));
  if (unknown === undefined) return all.filter(({ name }) => names?.includes(name) ?? true);
  throw new FaultlineError(
    'FL410',
    `There is no mutant "${unknown}" with these parameters.`,
    didYouMean(unknown, known, 'use one of the names that `faultline mutate --verbose` prints.'),
  );
}

/**
 * The declared reason for each mutant that the protocol allows to survive, by the mutant's name.
 *
 * @throws FaultlineError `FL108` if `survivors` isn't a list of `{ because, mutants }`.
 */
function reasonsIn({ survivors = [] }: Protocol): ReadonlyMap<string, string> {
  const isGroup = (one: unknown) =>
    isRecord(one) && typeof one.because === 'string' && Array.isArray(one.mutants);
  const example = "survivors: [{ because: '…', mutants: ['…'] }]";
  const isRight = survivors instanceof Array && survivors.every(isGroup);
  requireKind('"survivors"', survivors, example, isRight);
  return new Map(
    survivors.flatMap(({ because, mutants }) => mutants.map((name) => [name, because])),
  );
}
