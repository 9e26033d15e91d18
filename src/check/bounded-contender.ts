import { CoveringRun } from '../engine/covering/covering-run.ts';
import type { Pausable } from '../engine/explore/pausable.ts';
import type { Inference } from '../engine/system/live-messages.ts';
import { needsMoreCopies } from '../engine/verdict/search-run.ts';
import { endsSearch, type CheckProgress, type PropertyResult } from '../engine/verdict/verdict.ts';
import type { Model } from '../protocol/model.ts';
import type { AlwaysReachable } from '../protocol/property.ts';
import type { AsyncCheckOptions } from './check.ts';
import { ExplicitContender, type EarlyTrace } from './contenders.ts';
import { askingOnly, workOfCovering } from './covering-contender.ts';
import { once, type SearchOutcome } from './search.ts';

/** The bounds on the copies of a message, in the order in which they are tried. */
const bounds = [1, 2, 3, 4, 8, 16, 32, 64];
/** Once every property holds at some bound, the higher ones have this much work together: about three seconds. */
const higherBoundsWork = 3_000_000;
/** The work in which a covering search has to confirm a trap. */
const trapWork = 5_000_000;

/**
 * Decides liveness, deadlocks and traps with a bound on the copies of each message in flight. It raises the bound for as long as
 * that is cheap.
 *
 * A step that exceeds the bound isn't cut off, but loses the surplus copies. So the search has every behavior within the bound,
 * and each of them can go on fairly: a sender can't escape the check by resending forever to a process that is down. A
 * counterexample counts only if the protocol, which loses nothing, has it too.
 */
export class BoundedContender {
  readonly name = 'bounded';
  readonly isFinishing = false;
  work = 0;
  readonly #model: Model;
  readonly #options: AsyncCheckOptions & { readonly inference: Inference };
  readonly #scale: number;
  readonly #steps: Pausable<void>;
  /** The best result so far for each property. */
  readonly #results = new Map<string, PropertyResult>();
  #search: ExplicitContender | undefined;
  /** The outcome for the highest bound that was searched to the end. */
  #outcome: SearchOutcome | undefined;

  /**
   * @param model - Has only the properties to decide.
   * @param scale - See `TurnSettings`.
   */
  constructor(
    model: Model,
    options: AsyncCheckOptions & { readonly inference: Inference },
    scale = 1,
  ) {
    this.#model = model;
    this.#options = options;
    this.#scale = scale;
    this.#steps = this.#raiseBound();
  }

  get isInSlice(): boolean {
    return this.#search?.isInSlice ?? false;
  }

  advance(): boolean {
    return this.#steps.next().done !== true;
  }

  *#raiseBound(): Pausable<void> {
    let names = Object.keys(this.#model.properties);
    let workEnd = Infinity;
    for (const copiesMax of bounds) {
      const outcome = yield* this.#searchWith(copiesMax, names, workEnd);
      if (outcome?.ending !== 'complete') return;
      this.#outcome = {
        ...outcome,
        measureCoverage: once(outcome.measureCoverage),
        run: undefined,
      };
      for (const found of outcome.properties) {
        const result = yield* this.#confirmed(found);
        if (result.verdict !== 'unknown' || !this.#holds(found.name))
          this.#results.set(found.name, result);
      }
      const { hasCapped } = this.#search!.run.system.stateSlots.inboxes;
      names = names.filter((name) => hasCapped && this.#results.get(name)!.verdict !== 'violated');
      if (
        names.length < outcome.properties.length &&
        this.#options.keepGoing !== true &&
        this.#isRefuted
      )
        return;
      if (names.length === 0) return;
      const isOpen = names.some((name) => this.#results.get(name)!.why === needsMoreCopies.why);
      workEnd = Math.min(workEnd, this.work + this.#scale * higherBoundsWork * (isOpen ? 10 : 1));
    }
  }

  #holds(name: string): boolean {
    return this.#results.get(name)?.verdict === 'holds in bounds';
  }

  get #isRefuted(): boolean {
    return [...this.#results.values()].some(
      ({ name, verdict }) => verdict === 'violated' && endsSearch(this.#model, name),
    );
  }

  /** Undefined if the search needs more work than is left. */
  *#searchWith(
    copiesMax: number,
    names: readonly string[],
    workEnd: number,
  ): Pausable<SearchOutcome | undefined> {
    // It must not stop at a deadlock that only the lost copies cause.
    const options = { ...this.#options, copiesMax, keepGoing: true };
    const search = (this.#search = new ExplicitContender(
      'reduced',
      askingOnly(this.#model, names),
      options,
    ));
    const workBefore = this.work;
    for (let slices = 1; search.advance(); slices += 1) {
      // The slices of the search for cycles count nothing.
      this.work = workBefore + search.work + 100 * slices;
      if (this.work > workEnd && !search.isFinishing) return undefined;
      yield;
    }
    return search.outcome();
  }

  /** The goal may need the copies that were lost. Whether it can be reached with any number is a question of covering. */
  *#confirmed(result: PropertyResult): Pausable<PropertyResult> {
    const { name, trace } = result;
    const property = this.#model.properties[name]!;
    const { hasCapped } = this.#search!.run.system.stateSlots.inboxes;
    if (trace === undefined || property.kind !== 'alwaysReachable' || !hasCapped) return result;
    const run = new CoveringRun(withGoal(this.#model, name, property), { after: trace });
    const workBefore = this.work;
    while (run.advance() && run.decides(name) && workOfCovering(run) < trapWork) {
      this.work = Math.max(workBefore + workOfCovering(run), this.work + 100);
      yield;
    }
    const isTrap = run.isComplete && run.decides(name) && run.search.constrained === 0;
    return isTrap
      ? result
      : { ...result, verdict: 'unknown', trace: undefined, ...needsMoreCopies };
  }

  /** Ends a turn. Returns the deadlocks that are new. */
  endTurn(): readonly EarlyTrace[] {
    return (this.#search?.endTurn() ?? []).map((early) => ({ ...early, isShortest: false }));
  }

  progress(): CheckProgress {
    const none = {
      distinct: 0,
      generated: 0,
      frontier: 0,
      depth: 0,
      bytes: 0,
      liveness: undefined,
    };
    return this.#search?.progress() ?? none;
  }

  /** What it has decided. Undefined if even the lowest bound has too many states. */
  outcome(): SearchOutcome | undefined {
    const properties = [...this.#results.values()];
    const hasDeadlock = properties.some(
      ({ kind, trace }) => kind === 'deadlockFree' && trace !== undefined,
    );
    return (
      this.#outcome && {
        ...this.#outcome,
        properties,
        traces: hasDeadlock ? 'as found' : 'shortest',
      }
    );
  }
}

/** The model that asks whether the goal of a property is reachable. As in any search for a goal, the constraint doesn't apply. */
function withGoal(model: Model, name: string, { says, holds }: AlwaysReachable): Model {
  const protocol = { ...model.protocol, constraint: undefined };
  return { ...model, protocol, properties: { [name]: { kind: 'reachable', says, holds } } };
}
