/**
 * The properties that the search by rounds can decide, evaluated on local states and observations.
 * Sorting a run changes the order of its observations and the states in between, so it only decides
 * invariants, step invariants and properties of pairs.
 */
import { FaultlineError } from '../../base/errors.ts';
import { absent, PairMap } from '../../engine/explore/pair-map.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { askProperty } from '../../engine/system/predicate.ts';
import type { System } from '../../engine/system/system.ts';
import { areInConflict, pairRules, type PairRule } from '../../protocol/pairwise.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { Invariant, StepInvariant } from '../../protocol/property.ts';
import { LocalPredicate } from './local-predicate.ts';
import type { LocalSteps } from './local-steps.ts';
import { combinationsOf, LocalViews } from './local-views.ts';
import { TupleTable } from './tuple-table.ts';

/** A local step, by the local states before and after it. */
export type LocalChange = readonly [from: number, to: number];

/** The check of step invariants pauses after this many evaluations. */
const evaluationsPerSlice = 10_000;

const noNames: readonly string[] = [];

/** Evaluates the properties that are still open. */
export class Claims {
  /** The names of the properties that have neither a counterexample, nor were given up. */
  readonly open = new Set<string>();
  /** What the invariants read. */
  readonly reading: LocalViews;
  evaluationCount = 0;
  readonly #steps: LocalSteps;
  readonly #stepReading: LocalViews;
  readonly #invariants = new Map<string, LocalPredicate>();
  readonly #stepInvariants = new Map<string, LocalPredicate>();
  readonly #pairs = new Map<string, PairRule>();
  /** For each combination of views, an index into `#violations`. */
  #judged: TupleTable;
  /** For each two observations, an index into `#violations`. */
  readonly #conflicts = new PairMap();
  readonly #violations: (readonly string[])[] = [noNames];
  #changes: LocalChange[] = [];
  #changedViews = new PairMap();

  constructor(system: System, steps: LocalSteps) {
    const { properties, monitors } = system.stateSlots.model;
    this.#steps = steps;
    this.reading = new LocalViews(steps);
    this.#stepReading = new LocalViews(steps);
    this.#judged = new TupleTable(steps.processCount, 1);
    for (const [name, property] of Object.entries(properties)) {
      if (!hasTrait(property, 'isAssertion')) continue;
      const chart = monitors.find(({ id }) => id === name)?.chart;
      const rule = chart && pairRules.get(chart.config);
      if (rule !== undefined) this.#pairs.set(name, rule);
      else this.#compile(system, name, property);
      this.open.add(name);
    }
  }

  #compile(system: System, name: string, property: Invariant | StepInvariant): void {
    const steps = this.#steps;
    if (hasTrait(property, 'readsStep'))
      this.#stepInvariants.set(name, LocalPredicate.ofSteps(system, steps, name, property.holds));
    else this.#invariants.set(name, LocalPredicate.ofStates(system, steps, name, property.holds));
  }

  /** Rises whenever a property reads something new that makes the earlier views too coarse. */
  get version(): number {
    return this.reading.version + this.#stepReading.version;
  }

  /** Forgets all that depends on views, before the search starts again. */
  reset(): void {
    this.#judged = new TupleTable(this.#steps.processCount, 1);
    this.#changes = [];
    this.#changedViews = new PairMap();
  }

  /** Evaluates each property again on earlier states, to detect hidden state. */
  askAgain(): void {
    for (const [name, { query }] of [...this.#invariants, ...this.#stepInvariants])
      if (this.open.has(name)) query.askAgain();
  }

  /** The invariants that are false for these views, one for each process. */
  violatedIn(views: Int32Array): readonly string[] {
    const judged = this.#judged;
    const known = judged.count;
    const cell = (judged.add(views) + 1) * judged.rowLength - 1;
    if (judged.count > known) {
      const locals = Array.from(views, (view) => this.reading.exampleOf(view));
      const names = [...this.#invariants].flatMap(([name, predicate]) =>
        this.#fails(name, () => predicate.holdsIn(locals), predicate, this.reading) ? name : [],
      );
      judged.cells[cell] = this.#indexOf(names);
    }
    return this.#violations[judged.cells[cell]!]!;
  }

  /** The combinations of local states on which the invariants have been evaluated. */
  *judgedStates(): Generator<readonly number[]> {
    const views = new Int32Array(this.#steps.processCount);
    for (let row = 0; row < this.#judged.count; row += 1)
      yield Array.from(this.#judged.read(row, views), (view) => this.reading.exampleOf(view));
  }

  /** Whether a property of pairs is about an observation. */
  concerns(observation: number): boolean {
    const { type } = this.#steps.observations[observation]!;
    return this.#pairs
      .entries()
      .some(([name, { types }]) => this.open.has(name) && types.includes(type));
  }

  /** The properties of pairs that two observations violate. Some may no longer be open. */
  violatedBy(one: number, other: number): readonly string[] {
    const known = this.#conflicts.get(one, other);
    if (known !== absent) return this.#violations[known]!;
    const { observations } = this.#steps;
    const names = [...this.#pairs].flatMap(([name, rule]) => {
      const holds = () => !areInConflict(rule, observations[one]!, observations[other]!);
      return this.#fails(name, () => askProperty(name, holds)) ? name : [];
    });
    this.#conflicts.set(one, other, this.#indexOf(names));
    return names;
  }

  /** Notes a step for {@link violatingChanges}. A state that stays as it is counts, too. */
  noteChange(from: number, to: number): void {
    if (this.#stepInvariants.size === 0) return;
    const before = this.#stepReading.viewOf(from);
    const after = this.#stepReading.viewOf(to);
    if (this.#changedViews.get(before, after) !== absent) return;
    this.#changedViews.set(before, after, 0);
    this.#changes.push([from, to]);
  }

  /**
   * For each step invariant, the noted steps that violate it beside some states of the other
   * processes. A real step can happen beside states of any round.
   */
  *violatingChanges(): Pausable<ReadonlyMap<string, readonly LocalChange[]>> {
    const found = new Map<string, LocalChange[]>();
    const { version } = this;
    const others = this.#stepReading.examplesAmong(this.#changes.map(([from]) => from));
    for (const [name, predicate] of this.#stepInvariants) {
      for (const [from, to] of this.#changes) {
        for (const locals of combinationsOf(others.with(this.#steps.processOf(from), [from]))) {
          if (!this.open.has(name) || this.version !== version) break;
          if (this.evaluationCount % evaluationsPerSlice === 0) yield;
          if (!this.#fails(name, () => predicate.holdsIn(locals, to), predicate, this.#stepReading))
            continue;
          found.getOrInsert(name, []).push([from, to]);
          break;
        }
      }
    }
    return found;
  }

  /**
   * Whether an open property is false. It is given up if it reads more than local states, or if it
   * throws, since no real run may get to these states.
   */
  #fails(name: string, holds: () => boolean, predicate?: LocalPredicate, reading?: LocalViews) {
    if (!this.open.has(name)) return false;
    this.evaluationCount += 1;
    try {
      const result = holds();
      if (predicate?.teach(reading!) !== false) return !result;
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
    }
    this.open.delete(name);
    return false;
  }

  #indexOf(names: readonly string[]): number {
    return names.length === 0 ? 0 : this.#violations.push(names) - 1;
  }
}
