/**
 * The search `bounded`, for a model whose messages pile up. It decides the properties that the
 * covering search can't: liveness, deadlocks, and `alwaysReachable`, whose violation is a *trap*, a
 * state from which the goal is out of reach.
 *
 * Proves: that no behavior with at most k copies of each message in flight violates these
 * properties. That is no proof, unless the bound has cut off nothing. If stored times age in
 * messages, it only finds violations.
 * Rests on: the plain search, with its inference of obsolete messages. A cycle that was found by
 * losing surplus copies must replay with all copies, and a covering search must confirm such a
 * trap.
 */
import { partsIn } from '../../engine/audit/found-values.ts';
import { CoveringRun } from './covering-run.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import type { Inference } from '../../engine/system/live-messages.ts';
import { mostCopies } from '../../engine/system/unbounded-messages.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { initialStates } from '../../engine/system/steps.ts';
import { System } from '../../engine/system/system.ts';
import { needsMoreCopies } from '../../engine/verdict/search-run.ts';
import {
  endsSearch,
  type CheckProgress,
  type CopyBound,
  type PropertyResult,
} from '../../engine/verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { isLiveness, type AlwaysReachable } from '../../protocol/property.ts';
import {
  askingOnly,
  noProgress,
  type SlicedSearch,
  type EarlyTrace,
  type SearchStatus,
} from '../sliced-search.ts';
import { workOfCovering } from './adapter.ts';
import { ExplicitSearch } from '../plain/adapter.ts';
import { workOf } from '../work.ts';
import { isCutShort, once, type EarlyEnding, type SearchOutcome } from '../outcome.ts';
import type { AidedOptions } from '../options.ts';
import { withoutBudgets } from '../../protocol/budgets.ts';

/** The bounds on the copies of a message, in the order in which they are tried. */
const bounds = [1, 2, 3, 4, 8, 16, 32, 64];
/**
 * The work for all bounds on copies after the first one, together: usually about 3 seconds. It is
 * 30 seconds while a property is `unknown`, or while some local states that the covering search has
 * found need more copies.
 */
const higherBoundsWork = { usual: 3_000_000, inDoubt: 30_000_000 };
/**
 * The limits of the bounded search if messages contain timestamps that age. The search can then
 * only look for violations.
 */
const stamped = { copiesMax: 2, work: 3_000_000 };
/**
 * A trap is a state from which the goal of `alwaysReachable` is out of reach. A covering search may
 * spend this much work to confirm that the goal stays out of reach with any number of copies of
 * messages.
 */
const trapWork = 5_000_000;
/**
 * The work charged for each slice of a search, because the search for cycles reports no work of its
 * own.
 */
const workPerSlice = 500;

interface BoundedOptions extends AidedOptions {
  readonly inference: Inference;
  /** The outcome of a complete covering search, if there is one. */
  readonly covered?: SearchOutcome | undefined;
}

/**
 * Raises the bound on the copies of each message in flight up to the user's `copiesMax`, or for as
 * long as that is cheap.
 *
 * Each bound has two searches. The first cuts off the states beyond the bound, as a constraint
 * does. That hides a sender that resends forever to a process that is down, because no state
 * repeats. So the second search loses the surplus copies instead, which closes such cycles. Its
 * counterexamples count only if the protocol, which loses nothing, has them too.
 */
export class BoundedSearch implements SlicedSearch {
  work = 0;
  localSteps = 0;
  readonly #model: Model;
  readonly #options: BoundedOptions;
  readonly #scale: number;
  readonly #steps: Pausable<void>;
  /** The best result so far for each property. */
  readonly #results = new Map<string, PropertyResult>();
  #search: ExplicitSearch | undefined;
  /**
   * The total work at which the current search is given up. The search with the lowest bound on
   * copies has no such limit.
   */
  #workEnd = Infinity;
  /** The caller's limit, such as `statesMax`, that has ended one of the searches, if any. */
  #limit: EarlyEnding | undefined;
  /**
   * The outcome whose counts of states are reported: that of the last complete search that cuts off
   * states with too many copies, or else that of the first complete search.
   */
  #outcome: SearchOutcome | undefined;

  /**
   * @param model - The model, with only the properties that this search should decide.
   * @param scale - Multiplies the limits on work. See `SchedulerSettings`.
   */
  constructor(model: Model, options: BoundedOptions, scale = 1) {
    this.#model = model;
    this.#options = options;
    this.#scale = scale;
    this.#steps = this.#raiseBound();
  }

  get tables(): StateSlots | undefined {
    return this.#search?.tables;
  }

  /**
   * Whether messages contain timestamps that age. Surplus copies of a message then can't be
   * dropped, so this search only looks for violations.
   */
  get #hasStamps(): boolean {
    return this.tables?.aging?.hasStampedMessages === true;
  }

  get isInSlice(): boolean {
    return this.#search?.isInSlice ?? false;
  }

  advance(): boolean {
    return this.#steps.next().done !== true;
  }

  *#raiseBound(): Pausable<void> {
    const least = copiesAtStart(this.#model);
    let names = Object.keys(this.#model.properties);
    let firstEnd: number | undefined;
    const { copiesMax } = this.#options;
    const all = copiesMax ? [...bounds.filter((bound) => bound < copiesMax), copiesMax] : bounds;
    for (const max of [least, ...all.filter((bound) => bound > least)]) {
      if (this.#hasStamps && max > stamped.copiesMax) return;
      const results = yield* this.#resultsAt(max, names);
      if (results === undefined) return;
      for (const result of results) {
        const { name, verdict } = result;
        if (verdict === 'unknown' && this.#results.get(name)?.verdict === 'holds in bounds')
          continue;
        this.#results.set(
          name,
          verdict === 'holds in bounds' ? { ...result, copiesMax: max } : result,
        );
      }
      const verdictOf = (name: string) => this.#results.get(name)?.verdict;
      const isRefuted = names.some(
        (name) => verdictOf(name) === 'violated' && endsSearch(this.#model, name),
      );
      names = names.filter((name) => verdictOf(name) !== 'violated' && verdictOf(name) !== 'holds');
      if (names.length === 0 || (isRefuted && this.#options.keepGoing !== true)) return;
      // If the user has set `copiesMax`, the search goes on up to that bound without any limit on
      // work.
      if (copiesMax !== undefined) continue;
      const isInDoubt =
        names.some((name) => verdictOf(name) === 'unknown') || this.#lacksLocalStates;
      firstEnd ??= this.work;
      this.#workEnd = firstEnd + this.#scale * higherBoundsWork[isInDoubt ? 'inDoubt' : 'usual'];
    }
  }

  get #lacksLocalStates(): boolean {
    const covered = this.#options.covered?.knownSteps[0]?.tables;
    const { tables } = this.#outcome!.knownSteps[0]!;
    const countIn = (some: StateSlots, process: number) => partsIn(some, process, 'locals').length;
    return covered?.processes.some((_, at) => countIn(tables, at) < countIn(covered, at)) === true;
  }

  /**
   * The results with at most `max` copies of each message, from a search that cuts off states with
   * more and one that loses the surplus. Undefined if they need too much work or memory. Empty if
   * messages contain timestamps, because only violations count then, and these are recorded
   * directly.
   */
  *#resultsAt(
    max: number,
    names: readonly string[],
  ): Pausable<readonly PropertyResult[] | undefined> {
    const { properties } = this.#model;
    // A path to a goal stays valid if surplus copies of messages are lost. So `alwaysReachable`
    // properties only need the search that loses them, and not the one that cuts off states.
    const goals = names.filter((name) => hasTrait(properties[name], 'needsGoalSearch'));
    const others = names.filter((name) => !goals.includes(name));
    const cut = yield* this.#searched({ max, beyond: 'cut off' }, others);
    if (cut === undefined) return undefined;
    // Record the violations from the search that cuts off states with too many copies of a message
    // right away. The next search, which loses the surplus copies instead, may run out of time.
    for (const result of cut)
      if (result.verdict === 'violated') this.#results.set(result.name, result);
    if (this.#hasStamps) return [];
    const suspects = cut.filter(
      ({ name, verdict, cutOff }) =>
        isLiveness(properties[name]!) &&
        (verdict === 'unknown' || (cutOff !== undefined && verdict !== 'violated')),
    );
    const lossy = yield* this.#searched({ max, beyond: 'lost' }, [
      ...suspects.map(({ name }) => name),
      ...goals,
    ]);
    if (lossy === undefined) return undefined;
    const results = cut.map((result) => {
      const other = lossy.find(({ name }) => name === result.name);
      // Each bound on copies has two searches: one cuts off states with too many copies, and
      // `other` loses the surplus copies instead. `other` has more runs, but can't tell whether a
      // fair run stays within the bound. So use its result only if that is a violation, or if both
      // searches have the same verdict.
      const isBetter = other?.verdict === 'violated' || other?.verdict === result.verdict;
      return isBetter ? other : result;
    });
    for (const goal of lossy.filter(({ name }) => goals.includes(name)))
      results.push(yield* this.#confirmed(goal));
    return results;
  }

  *#searched(
    copies: CopyBound,
    names: readonly string[],
  ): Pausable<readonly PropertyResult[] | undefined> {
    if (names.length === 0) return [];
    // Only the search with the lowest bound on copies gets the caller's `statesMax`. Those with
    // higher bounds end within seconds anyway, and a limit on their states would only keep the
    // check from offering a bound.
    const statesMax = this.#workEnd === Infinity ? this.#options.statesMax : undefined;
    const options = { ...this.#options, statesMax, copies, keepGoing: true };
    const search = new ExplicitSearch(askingOnly(this.#model, names), options);
    this.#search = search;
    const { work: workBefore, localSteps: stepsBefore } = this;
    for (let slices = 0; search.advance();) {
      // If `isPauseDue` has cut a slice short, don't charge for it yet. Such pauses depend on the
      // computer's clock, and the counted work must be the same each time.
      if (search.isInSlice) {
        if (this.#options.isPauseDue?.() === true) yield;
        continue;
      }
      slices += 1;
      this.work = workBefore + search.work + workPerSlice * slices;
      this.localSteps = stepsBefore + search.localSteps;
      if (this.work > (this.#hasStamps ? this.#scale * stamped.work : this.#workEnd))
        return undefined;
      yield;
    }
    if (copies.beyond === 'lost' && this.#hasStamps) return undefined;
    const outcome = search.outcome();
    if (isCutShort(outcome.ending)) this.#limit = outcome.ending;
    if (outcome.ending !== 'complete') return undefined;
    if (copies.beyond === 'cut off' || this.#outcome === undefined)
      this.#outcome = {
        ...outcome,
        measureCoverage: once(outcome.measureCoverage),
        run: undefined,
      };
    return outcome.properties;
  }

  /**
   * Confirms that the goal of `alwaysReachable` is out of reach from a state (a trap). The search
   * that found the trap has lost surplus copies of messages, which the goal may need. So a covering
   * search from the trap decides whether any number of copies can reach the goal.
   */
  *#confirmed(result: PropertyResult): Pausable<PropertyResult> {
    const { name, trace } = result;
    if (trace === undefined || !this.#search!.run.system.stateSlots.inboxes.hasCapped)
      return result;
    const run = new CoveringRun(withGoal(this.#model, name), { after: trace });
    const workBefore = this.work;
    while (run.advance() && run.decides(name) && workOfCovering(run) < trapWork) {
      this.work = Math.max(workBefore + workOfCovering(run), this.work + workOf.emptySlice);
      yield;
    }
    const isTrap = run.isComplete && run.decides(name) && run.search.constrained === 0;
    return isTrap
      ? result
      : { ...result, verdict: 'unknown', trace: undefined, ...needsMoreCopies };
  }

  /** The traces to deadlocks that were found since the last call. */
  newTraces(): readonly EarlyTrace[] {
    return (this.#search?.newTraces() ?? []).map((early) => ({ ...early, isShortest: false }));
  }

  progress(): CheckProgress {
    return this.#search?.progress() ?? noProgress;
  }

  status(): SearchStatus {
    return {
      states: this.progress().distinct,
      hasVerdicts: this.#results.size > 0,
      limit: this.#limit,
    };
  }

  /** The outcome for the properties that are decided. Undefined if there are none yet. */
  outcome(): SearchOutcome | undefined {
    const properties = [...this.#results.values()].filter(({ trace }) => trace ?? !this.#hasStamps);
    if (properties.length === 0) return undefined;
    const isShortest = properties.every(
      ({ trace }) => trace === undefined || trace.cycle !== undefined,
    );
    return { ...this.#outcome!, properties, traces: isShortest ? 'shortest' : 'as found' };
  }
}

/** The most copies of a message in an initial state, and at least one. */
function copiesAtStart(model: Model): number {
  const system = new System(model);
  const inboxes = initialStates(system).flatMap((slots) =>
    model.processes.map((_, process) => system.stateSlots.itemsAt(process, slots[process]!)),
  );
  return inboxes.reduce((most, items) => Math.max(most, mostCopies(items)), 1);
}

/**
 * The model that asks whether the goal of a property is reachable. As in any search for a goal, no
 * constraint or budget applies.
 */
function withGoal(model: Model, name: string): Model {
  const { says, holds } = model.properties[name] as AlwaysReachable;
  const protocol = { ...model.protocol, constraint: undefined };
  const properties = { [name]: { kind: 'reachable', says, holds } } as const;
  return { ...withoutBudgets(model), protocol, properties };
}
