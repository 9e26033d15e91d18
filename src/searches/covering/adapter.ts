/**
 * The covering search: stores only the states with the most messages in flight, so that it ends
 * even if retries send ever more copies. See `docs/how-it-works/10-covering.md`.
 *
 * Proves: if it is complete, that no run within the constraint and the horizon violates a safety
 * property, however many equal messages are in flight. It decides no deadlocks, traps or liveness:
 * `bounded.ts` does.
 * Rests on: an extra message in flight never disabling a step or hiding a violation.
 * `whyMessagesHinder` rules out the networks and timeouts in which it could, and `CoveringRun`
 * verifies what the properties read and which messages are obsolete.
 */
import { partKey } from '../coverage-log.ts';
import type { SpecCoverage } from '../exercised-parts.ts';
import { coveringCoverage } from './measure-coverage.ts';
import { CoveringRun } from './covering-run.ts';
import { isCoverable, whyMessagesHinder } from '../../engine/system/unbounded-messages.ts';
import type { CheckProgress, PropertyResult } from '../../engine/verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import {
  askingOnly,
  type SlicedSearch,
  type EarlyTrace,
  type SearchStatus,
} from '../sliced-search.ts';
import type { ModelFact } from '../model-facts.ts';
import { workOf, workOfTables } from '../work.ts';
import { knownStepsOf, type EarlyEnding, type SearchOutcome } from '../outcome.ts';
import { shortenTrace } from '../walks/shorten.ts';
import type { AsyncCheckOptions } from '../options.ts';

/** Why the covering search doesn't suit a check. Undefined if it does. */
export function whyNotCovering(model: Model, { ignored }: AsyncCheckOptions): string | undefined {
  return ignored === 'error' ? 'ignored messages are errors' : whyMessagesHinder(model);
}

/**
 * The work of one step, and of comparing the messages in flight of two states. See `workOf` for the
 * unit.
 */
const workPer = { step: 2, comparison: 0.01 };

/** The work that a covering search has done, apart from computing local steps. */
export function workOfCovering({ effort, controls }: CoveringRun): number {
  return (
    effort.generated * workPer.step +
    effort.comparisons * workPer.comparison +
    effort.followed * workOf.verifiedDelivery +
    effort.moves * workOf.tableEntry +
    workOfTables(controls.system)
  );
}

/** What the other searches have found so far. */
interface Findings {
  /** The names of the undecided properties. */
  readonly open: () => readonly string[];
  readonly results: () => readonly PropertyResult[];
}

/**
 * Two covering searches take turns: an exact one, and one in which delivered messages stay in
 * flight. The exact one first runs alone for at least this much work.
 */
const headStartWork = 100_000;
/**
 * The covering search in which delivered messages stay in flight only starts once the exact one
 * stores more than this many combinations of in-flight messages per control state, on average.
 */
const bagsPerControlMin = 1.2;
/**
 * The covering search in which delivered messages stay in flight gets this many times the work of
 * the exact one.
 */
const keepingShare = 5;
/**
 * After a proof by the covering search in which delivered messages stay in flight, the exact one
 * gets this much work to confirm that the real protocol exercises the same parts of the spec.
 */
const confirmationWork = 1_500_000;
/**
 * The limit on the memory of both covering searches together. Their states are JavaScript objects
 * on Node's heap, which is smaller than the computer's memory.
 */
const heapBytesMax = 2 ** 30;
/**
 * Only traces up to this length are shortened. A longer one takes seconds and gains little, since
 * most of its steps repeat loops.
 */
const shortenedStepsMax = 200;

/**
 * Lets two covering searches take turns. The *exact* one follows the protocol. In the *keeping*
 * one, a delivery leaves its message in flight, so that old requests and their replies don't
 * multiply the combinations of messages. That search has more behaviors than the protocol, so its
 * proofs count, but its counterexamples don't.
 */
export class CoveringSearches implements SlicedSearch {
  work = 0;
  readonly #model: Model;
  readonly #options: AsyncCheckOptions;
  readonly #findings: Findings;
  readonly #scale: number;
  readonly #exact: CoveringRun;
  #keeping: CoveringRun | undefined;
  /**
   * Set once the search in which delivered messages stay in flight has a proof. The exact search
   * then goes on until it has done this much work, to confirm that the real protocol exercises the
   * same parts of the spec.
   */
  #confirmationEnd: number | undefined;
  /** The properties whose traces `newTraces` has already returned. */
  readonly #told = new Set<string>();

  /** @param scale - Multiplies the limits on work. See `SchedulerSettings`. */
  constructor(model: Model, options: AsyncCheckOptions, findings: Findings, scale = 1) {
    this.#model = model;
    this.#options = options;
    this.#findings = findings;
    this.#scale = scale;
    this.#exact = new CoveringRun(askingOnly(model, this.#open), options);
  }

  get localSteps(): number {
    return this.#exact.effort.localSteps + (this.#keeping?.effort.localSteps ?? 0);
  }

  get tables(): SlicedSearch['tables'] {
    return this.#exact.controls.system.stateSlots;
  }

  status(): SearchStatus {
    const { refusal, unsuited } = this.#exact;
    const reasons = [...unsuited].map(([name, reason]) => `the property "${name}" ${reason}`);
    return {
      states: this.progress().distinct,
      limit: this.#proof === undefined ? this.#limit : undefined,
      unsuited: refusal ?? (reasons.length === 0 ? undefined : reasons.join(', and ')),
    };
  }

  facts(): readonly ModelFact[] {
    return this.#exact.hasRepeats ? [{ kind: 'unbounded messages' }] : [];
  }

  get #limit(): EarlyEnding | undefined {
    const { statesMax = Infinity, bytesMax = Infinity } = this.#options;
    if (this.progress().bytes > Math.min(bytesMax, heapBytesMax)) return 'bytesMax';
    const runs = [this.#exact, this.#keeping];
    return runs.some((run) => run && run.search.distinct > statesMax) ? 'statesMax' : undefined;
  }

  get #open(): readonly string[] {
    return this.#findings.open().filter((name) => isCoverable(this.#model.properties[name]!));
  }

  advance(): boolean {
    const exact = this.#exact;
    const keeping = this.#usefulKeeping();
    const isKeepingDue =
      keeping?.isComplete === false &&
      workOfCovering(keeping) < keepingShare * workOfCovering(exact);
    if (isKeepingDue) keeping.advance();
    else if (!exact.advance()) return false;
    const counted = workOfCovering(exact) + (this.#keeping ? workOfCovering(this.#keeping) : 0);
    this.work = Math.max(counted, this.work + workOf.emptySlice);
    const isOver = this.#limit !== undefined;
    if (this.#proof === undefined) return !isOver;
    if (this.#confirmationEnd === undefined && this.#unconfirmed().length === 0) return false;
    this.#confirmationEnd ??= workOfCovering(exact) + this.#scale * confirmationWork;
    return !isOver && workOfCovering(exact) < this.#confirmationEnd;
  }

  /**
   * The covering search in which delivered messages stay in flight, which is started here when it
   * is due. Undefined before that, or if it can't prove everything that the exact search might, for
   * example after a spurious counterexample.
   */
  #usefulKeeping(): CoveringRun | undefined {
    const exact = this.#exact;
    const { distinct, controlCount } = exact.search;
    const isDue =
      workOfCovering(exact) >= this.#scale * headStartWork &&
      distinct > bagsPerControlMin * controlCount;
    if (isDue && this.#model.network.delivery !== 'keeps') {
      const options = { compareAll: this.#options.compareAll, keepsMessages: true };
      this.#keeping ??= new CoveringRun(askingOnly(this.#model, this.#open), options);
    }
    const keeping = this.#keeping;
    const isMisled = (name: string) =>
      keeping!.found.has(name) && !showsWitness(this.#model.properties[name]!.kind);
    const isUseful =
      keeping !== undefined && keeping.refusal === undefined && !this.#undecided.some(isMisled);
    return isUseful ? keeping : undefined;
  }

  /** The properties that the exact covering search still has to prove, or find a trace for. */
  get #undecided(): readonly string[] {
    const exact = this.#exact;
    return this.#open.filter((name) => exact.decides(name) && !exact.traces.has(name));
  }

  /**
   * Whichever of the two covering searches has covered all states and decided every property that
   * covering can decide. Undefined if neither has yet.
   */
  get #proof(): CoveringRun | undefined {
    if (this.#exact.isComplete) return this.#exact;
    const keeping = this.#keeping;
    if (keeping?.isComplete !== true) return undefined;
    // The search that keeps delivered messages in flight may reach states outside the constraint
    // although the real protocol never does. Its result would then be `holds in bounds` where
    // `holds` is possible, so it doesn't count as a proof.
    const hasRealBounds = keeping.search.constrained === 0 || this.#exact.search.constrained > 0;
    return hasRealBounds && this.#undecided.every((name) => keeping.decides(name))
      ? keeping
      : undefined;
  }

  #coverageOf(run: CoveringRun): SpecCoverage {
    const results = this.#findings.results().map((result) => ({
      ...result,
      trace: result.trace ?? this.#exact.traces.get(result.name),
    }));
    return coveringCoverage(run, results);
  }

  /**
   * The parts of the spec that were only exercised by the search in which delivered messages stay
   * in flight. The real protocol may never exercise them, because they may need a message to be
   * delivered twice.
   */
  #unconfirmed(): SpecCoverage['items'] {
    const exercisedIn = (run: CoveringRun) =>
      this.#coverageOf(run).items.filter(({ exercised }) => exercised);
    const sure = new Set(exercisedIn(this.#exact).map(partKey));
    return exercisedIn(this.#proof!).filter((item) => !sure.has(partKey(item)));
  }

  newTraces(): readonly EarlyTrace[] {
    return [...this.#exact.traces].flatMap(([name, found]) => {
      if (this.#told.has(name)) return [];
      this.#told.add(name);
      const trace = found.steps.length > shortenedStepsMax ? found : shortenTrace(found, name);
      return { name, trace, isShortest: trace.steps.length === 0 };
    });
  }

  progress(): CheckProgress {
    const exact = this.#exact.progress();
    const keeping = this.#keeping?.progress();
    return { ...(this.#proof?.progress() ?? exact), bytes: exact.bytes + (keeping?.bytes ?? 0) };
  }

  /**
   * The outcome for the decided properties that have no trace. Undefined if neither of the two
   * covering searches has a proof.
   */
  outcome(): SearchOutcome | undefined {
    const proof = this.#proof;
    if (proof === undefined) return undefined;
    const result = proof.result();
    const found = {
      ...result,
      properties: result.properties.filter(({ trace }) => trace === undefined),
    };
    const unconfirmed = proof === this.#exact ? [] : this.#unconfirmed();
    const unseen = unconfirmed.filter(({ kind }) => kind === 'premise');
    const { items } = this.#coverageOf(this.#exact);
    const possible = this.#coverageOf(proof);
    const coverage = {
      ...possible,
      complete: possible.complete && unconfirmed.length === 0,
      items: items.filter((item) => !unseen.some((premise) => partKey(premise) === partKey(item))),
    };
    return {
      ...found,
      growth: [],
      knownSteps: knownStepsOf(found, proof.controls.system.stateSlots),
      measureCoverage: () => coverage,
      doubts: unseen.map(({ name }) => ({ kind: 'unseen premise', premise: name })),
    };
  }
}
