import { getOrMake } from '../../maps.ts';
import { Trait } from '../../protocol/values/tuples.ts';
import type { Pausable } from '../explore/pausable.ts';
import type { SlotQuestion } from './decision-tree.ts';
import { Merging } from './merging.ts';
import { Runs } from './order-trials.ts';
import type { Seen } from './questions.ts';
import type { ConstantsAs } from './shown-constants.ts';
import type { StateSlots } from './state-slots.ts';

/** The comparison pauses after this many runs. */
const runsPerSlice = 200;

type States = readonly Int32Array[];

/** What a run of a property reports to. */
export type Reports = Partial<Pick<Seen, 'ask' | 'tally'>>;

/** Runs a property once, with its keys as written. */
type Run = (states: States, hooks: Reports & Pick<Seen, 'constants'>) => boolean | number;

/**
 * Decides what `===` means in a property that reads constants.
 *
 * A property may compare a value with a constant, as a guard does. It may also compare two values of the state, which are then
 * one object if their data is equal. The two meanings conflict if a constant meets an equal value: typically, a list that has
 * become empty meets the `[]` of an initial context. The property then gets the constant itself only if it knows that constant.
 * It does if it can tell the constant from a stand-in.
 *
 * Cost: a second run for each run that reads a constant, and a few more if these two differ.
 */
export class ConstantTrials {
  readonly #stateSlots: StateSlots;
  readonly #run: Run;
  /** The runs that have read objects, in a search that merges states. */
  readonly #runs = new Runs();
  /** The constants with which these were compared, and how many of the runs. */
  #compared = { constants: '', count: 0 };

  constructor(stateSlots: StateSlots, run: Run) {
    this.#stateSlots = stateSlots;
    this.#run = run;
  }

  /**
   * How to show the constants in some states, after a run that has read some. Undefined if each is itself.
   *
   * @param exact - The result of that run. Undefined after an error.
   */
  choose(
    states: States,
    exact: boolean | number | undefined,
    { ask, tally }: Reports,
  ): ConstantsAs | undefined {
    const { asCopies } = this.#stateSlots.propertyValues.constants;
    if (tally !== undefined) {
      // Tests of single processes stand for other states, too. So each of them has to agree.
      if (this.#course(states, {}) === this.#course(states, asCopies)) return undefined;
      tally.giveUp();
    }
    if (this.#resultIfAny(states, { ...(ask && { ask }), constants: asCopies }) === exact)
      return undefined;
    const read: number[] = [];
    const noting = { replace: (number: number) => (read.push(number), number) };
    const isKnown = (constants: ConstantsAs) => this.#tellsStandIns(states, constants, ask);
    return isKnown(noting) || this.#unified(read).some(isKnown) ? undefined : asCopies;
  }

  /** Keeps a run that has read objects for {@link slotsToSeparate}. */
  add(states: States): void {
    if (this.#stateSlots.merging !== Merging.none) this.#runs.add(states);
  }

  /**
   * Finds the slots whose states must not be merged. A merged state may have a constant in one form, and an equal value in
   * another. The property has seen only the first form, which is right unless it knows that constant.
   */
  *slotsToSeparate(questions: Iterable<SlotQuestion>): Pausable<readonly number[]> {
    if (this.#runs.count === 0) return [];
    const varying = [...questions]
      .map((question) => ({ slot: question.slot, values: question.varyingForms?.() ?? [] }))
      .filter(({ values }) => values.length > 0);
    const values = varying.flatMap((one) => one.values);
    const choices = this.#unified(values);
    const constants = this.#constantsIn(values).join();
    if (constants !== this.#compared.constants) this.#compared = { constants, count: 0 };
    let count = 0;
    for (const states of choices.length === 0 ? [] : this.#runs) {
      if ((count += 1) <= this.#compared.count) continue;
      if (choices.some((choice) => this.#tellsStandIns(states, choice)))
        return varying.map(({ slot }) => slot);
      this.#compared.count = count;
      if (count % runsPerSlice === 0) yield;
    }
    return [];
  }

  #constantsIn(values: readonly number[]): readonly number[] {
    const { constants } = this.#stateSlots.propertyValues;
    return [...new Set(values.flatMap((value) => constants.constantsIn(value)))];
  }

  /** The ways to show all equal values as one of the constants in some values. Each constant is shown in at least one. */
  #unified(values: readonly number[]): readonly ConstantsAs[] {
    const { propertyValues, values: table } = this.#stateSlots;
    const byData = new Map<number, number[]>();
    for (const constant of this.#constantsIn(values))
      getOrMake(byData, table.tuples.canonicalOf(constant), () => []).push(constant);
    const length = Math.max(0, ...[...byData.values()].map((equal) => equal.length));
    return Array.from({ length }, (_, at) =>
      propertyValues.constants.unifying(
        new Map([...byData].map(([data, equal]) => [data, equal[at % equal.length]!])),
      ),
    );
  }

  /** Whether the property runs differently if it gets stand-ins for the constants. */
  #tellsStandIns(states: States, { replace }: ConstantsAs, ask?: Seen['ask']): boolean {
    const { tuples } = this.#stateSlots.values;
    let hasConstant = false;
    const noting = (number: number) => {
      const shown = replace!(number);
      hasConstant ||= tuples.has(shown, Trait.constant);
      return shown;
    };
    const course = this.#course(states, { replace: noting }, ask);
    return (
      hasConstant && course !== this.#course(states, { replace: noting, standIns: new Map() }, ask)
    );
  }

  /** The questions of a run, the results of its tests of processes, and its own result, as text. */
  #course(states: States, constants: ConstantsAs, report?: Seen['ask']): string {
    let text = '';
    const ask: Seen['ask'] = (asked) => {
      text += `${asked.key}${asked.side} `;
      report?.(asked);
    };
    const count = (_: unknown, length: number, passes: (index: number) => boolean) => {
      const results = Array.from({ length }, (_, index) => passes(index));
      text += results.join();
      return results.filter(Boolean).length;
    };
    const result = this.#resultIfAny(states, {
      constants,
      ask,
      tally: { count, giveUp: () => {} },
    });
    return `${text} ${result}`;
  }

  /** Undefined for an error: a property may look for an object, and not find it. */
  #resultIfAny(...given: Parameters<Run>): boolean | number | undefined {
    try {
      return this.#run(...given);
    } catch {
      return undefined;
    }
  }
}
