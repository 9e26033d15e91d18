/**
 * Applies the user's constraint and budgets to single processes. Sorting a run by rounds changes
 * the states in between, so a local state is only cut off if the constraint excludes it whatever
 * the other processes do.
 */
import { FaultlineError } from '../../base/errors.ts';
import { IntList } from '../../engine/explore/int-list.ts';
import { neverWrites } from '../../engine/functions/called-functions.ts';
import type { Asked, Tally } from '../../engine/system/decision-tree.ts';
import type { System } from '../../engine/system/system.ts';
import { viewOf } from '../../engine/system/view.ts';
import type { SourceBudget } from '../../protocol/budgets.ts';
import type { View } from '../../protocol/view.ts';
import { LocalPredicate } from './local-predicate.ts';
import type { LocalSteps } from './local-steps.ts';
import { combinationsOf, LocalViews } from './local-views.ts';

/**
 * A local state counts as within the constraint if this many evaluations can't show that it isn't.
 * That only adds runs.
 */
const evaluationsMax = 100_000;

const isWithin = 1;
const isOutside = 2;

/** Decides which local states lie within the user's bounds. */
export class LocalBounds {
  /** The budgets that have cut off a local state. */
  readonly exceeded = new Map<string, SourceBudget>();
  /** Whether the constraint has ever cut off a local state. */
  hasConstrained = false;
  readonly #steps: LocalSteps;
  readonly #constraint: LocalPredicate | undefined;
  readonly #reading: LocalViews;
  /** For each local state, `isWithin` or `isOutside`. 0 until that is decided. */
  readonly #decisions = new IntList();
  readonly #within: number[] = [];
  /** The local states that the constraint excludes beside any state of the others. */
  #certainCount = 0;
  /** The local states that it only excludes beside the states found so far. */
  #doubtful: number[] = [];
  #isPure: boolean | undefined;
  /** What is known for the current version of the views. */
  #byView = newViews(-1, []);

  constructor(system: System, steps: LocalSteps) {
    const { constraint } = system.stateSlots.model.protocol;
    this.#steps = steps;
    this.#reading = new LocalViews(steps);
    this.#constraint =
      constraint && LocalPredicate.ofStates(system, steps, 'constraint', constraint);
    for (const local of new Set(steps.starts().flat())) this.#admit(local);
  }

  /** The number of local states that the constraint has cut off. */
  get constrainedCount(): number {
    return this.#certainCount + this.#doubtful.length;
  }

  includes(local: number): boolean {
    const known = this.#decisions.at(local);
    if (known !== 0) return known === isWithin;
    const budget = this.#steps.exceededBudgetOf(local);
    if (budget !== undefined) this.exceeded.set(`${budget.role}.${budget.name}`, budget);
    const exclusion = budget === undefined ? this.#exclusionOf(local) : 'by budget';
    if (exclusion === 'none') this.#admit(local);
    else this.#decisions.set(local, isOutside);
    if (exclusion === 'certain') this.#certainCount += 1;
    if (exclusion === 'so far') this.#doubtful.push(local);
    this.hasConstrained ||= this.constrainedCount > 0;
    return exclusion === 'none';
  }

  /**
   * Tests the excluded local states beside the states that were found since. Returns false if some
   * are within the constraint after all, so that the search must start again.
   */
  confirm(): boolean {
    this.#byView = newViews(-1, []);
    const { admitted = [], excluded = [] } = Object.groupBy(this.#doubtful, (local) =>
      this.#exclusionOf(local) === 'none' ? 'admitted' : 'excluded',
    );
    this.#doubtful = excluded;
    for (const local of admitted) this.#admit(local);
    return admitted.length === 0;
  }

  #admit(local: number): void {
    this.#decisions.set(local, isWithin);
    this.#within.push(local);
    if (this.#constraint === undefined || this.#byView.version !== this.#reading.version) return;
    const examples = this.#byView.examples[this.#steps.processOf(local)]!;
    const view = this.#reading.viewOf(local);
    if (!this.#byView.listed.has(view)) examples.push(local);
    this.#byView.listed.add(view);
  }

  #exclusionOf(local: number): Exclusion {
    if (this.#constraint === undefined) return 'none';
    const reading = this.#reading;
    for (;;) {
      const { version } = reading;
      if (this.#byView.version !== version) {
        const examples = reading.examplesAmong(this.#within).map((some) => [...some]);
        this.#byView = newViews(version, examples);
        for (const one of examples.flat()) this.#byView.listed.add(reading.viewOf(one));
      }
      const exclusion = this.#byView.exclusions.getOrInsertComputed(reading.viewOf(local), () =>
        this.#decide(local, this.#constraint!),
      );
      if (reading.version === version) return exclusion;
    }
  }

  #decide(local: number, constraint: LocalPredicate): Exclusion {
    const process = this.#steps.processOf(local);
    let count = 0;
    try {
      for (const locals of combinationsOf(this.#byView.examples.with(process, [local]))) {
        const mayHold = constraint.holdsIn(locals);
        const isLocal = constraint.teach(this.#reading);
        if (count === 0 && !mayHold && this.#failsAlone(locals, process)) return 'certain';
        if (mayHold || !isLocal || (count += 1) > evaluationsMax) return 'none';
      }
    } catch (error) {
      // No run may have this combination of local states.
      if (error instanceof FaultlineError) return 'none';
      throw error;
    }
    return 'so far';
  }

  /**
   * Whether the constraint is false because of one process alone, as in `servers.every(isSmall)`.
   * It tries both results for each pure test that reads another process.
   */
  #failsAlone(locals: readonly number[], process: number): boolean {
    const { stateSlots } = this.#steps;
    const slots = this.#constraint!.slotsOf(locals);
    const hasPureTests = (this.#isPure ??= neverWrites(stateSlots.model.protocol.constraint));
    const pending: boolean[][] = [[]];
    for (const choices of pending) {
      let chosenCount = 0;
      let foreignCount = 0;
      const ask = ({ key, question }: Asked) => {
        const isLocal = this.#reading.learn([[key, question]]);
        if (!isLocal || question.slot !== process) foreignCount += 1;
      };
      const resultOf = (passes: () => boolean) => {
        const before = foreignCount;
        const result = passes();
        if (foreignCount === before) return result;
        foreignCount = before;
        if (chosenCount === choices.length) {
          pending.push([...choices, false]);
          choices.push(true);
        }
        return choices[chosenCount++]!;
      };
      const tally: Tally = {
        count: (_code, length, passes) =>
          Array.from({ length }).filter((_, index) => resultOf(() => passes(index))).length,
        giveUp: () => void (foreignCount = Infinity),
      };
      const view = viewOf({ stateSlots, side: 0, slots, ask, tally, hasPureTests });
      if (mayBeTrue(stateSlots.model.protocol.constraint!, view) || foreignCount > 0) return false;
      if (pending.length > evaluationsMax) return false;
    }
    return true;
  }
}

/** Whether the constraint excludes a local state beside all others, or beside those found so far. */
type Exclusion = 'none' | 'certain' | 'so far';

function newViews(version: number, examples: number[][]) {
  return { version, examples, listed: new Set<number>(), exclusions: new Map<number, Exclusion>() };
}

function mayBeTrue(constraint: (view: View) => boolean, view: View): boolean {
  try {
    return constraint(view);
  } catch {
    // The chosen results of tests may contradict the data.
    return true;
  }
}
