import type { Pausable } from '../../explore/pausable.ts';
import type { SlotQuestion } from '../decision-tree.ts';
import { Merging } from './merging.ts';
import { Runs } from './order-trials.ts';
import type { Seen } from '../questions.ts';
import type { ConstantsAs, ShownConstants } from './shown-constants.ts';
import type { StateSlots } from '../state-slots.ts';

/** The comparison pauses after this many runs. */
const runsPerSlice = 200;
/** After this many trials with other forms in one or two places, all places only change together. */
const partialTrialsMax = 5_000;

type States = readonly Int32Array[];
type Replace = NonNullable<ConstantsAs['replace']>;

/** Runs a property once, with its keys as written. */
type Run = (
  states: States,
  hooks: Partial<Pick<Seen, 'ask' | 'tally' | 'constants'>>,
) => boolean | number;

/**
 * Decides what `===` means in a property that reads constants.
 *
 * A property may compare a value with a constant, as a guard does. It may also compare two values of the state, which are then
 * one object if their data is equal. The two meanings conflict if a constant meets an equal value: typically, a list that has
 * become empty meets the `[]` of an initial context. The property then gets the constant itself only if it *knows* that constant,
 * so that it can tell it from a stand-in.
 *
 * Cost: a second run for each run that reads a constant, a third for a conflict, and a few more if that changes the result.
 */
export class ConstantTrials {
  readonly #stateSlots: StateSlots;
  readonly #shown: ShownConstants;
  readonly #run: Run;
  /** The runs that have read objects, in a search that merges states. */
  readonly #runs = new Runs();
  /** The values with which these were compared, how many of the runs, and with how many mixes. */
  #compared = { values: '', count: 0, partialTrials: 0 };

  constructor(stateSlots: StateSlots, run: Run) {
    this.#stateSlots = stateSlots;
    this.#shown = stateSlots.propertyValues.constants;
    this.#run = run;
  }

  /** How to show the constants in some states, after a run that has read some. Undefined if each is itself. */
  choose(
    states: States,
    { ask, tally }: Partial<Pick<Seen, 'ask' | 'tally'>>,
  ): ConstantsAs | undefined {
    const shown = this.#shown;
    const read: number[] = [];
    const exact = this.#runLog(states, { replace: (number) => (read.push(number), number) });
    const ambiguous = shown.ambiguousIn(read);
    const copying =
      (copied: readonly number[]): Replace =>
      (number) =>
        shown.copying(number, (one) => copied.includes(one));
    // The tests of single processes stand for other states, too. So all of the course has to agree.
    if (ambiguous.length === 0 || exact === this.#runLog(states, { replace: copying(ambiguous) }))
      return undefined;
    tally?.giveUp();
    const unknown = this.#byData(ambiguous).flatMap((equal) => {
      const others = copying(ambiguous.filter((one) => !equal.includes(one)));
      const ways = [
        copying([]),
        others,
        ...equal.map(
          (one): Replace =>
            (number, source) =>
              this.#unified(others(number, source), [one]),
        ),
      ];
      return ways.some((replace) => this.#knows(states, replace, equal, ask)) ? [] : equal;
    });
    return unknown.length === 0 ? undefined : { replace: copying(unknown) };
  }

  /** Whether the property runs in the same way with two ways to show the constants. */
  agree(states: States, one: ConstantsAs, other: ConstantsAs): boolean {
    return this.#runLog(states, one) === this.#runLog(states, other);
  }

  /** Keeps a run that has read objects for {@link slotsToSeparate}. */
  add(states: States): void {
    if (this.#stateSlots.merging !== Merging.none) this.#runs.add(states);
  }

  /**
   * Finds the slots whose states must not be merged. A merged state may have a constant in one form, and an equal value in
   * another. The property has seen only the first form, which is right unless it knows that constant.
   */
  *slotsToSeparate(questions: ReadonlyMap<string, SlotQuestion>): Pausable<readonly number[]> {
    if (this.#runs.count === 0) return [];
    const varying = [...questions].flatMap(([key, { slot, varyingForms }]) => {
      const values = [...new Set(varyingForms?.())];
      return values.length === 0 ? [] : { key, slot, values };
    });
    const text = varying.map(({ values }) => values.join()).join(' ');
    if (text !== this.#compared.values)
      this.#compared = { values: text, count: 0, partialTrials: 0 };
    const constants = [
      ...new Set(
        varying.flatMap(({ values }) => values.flatMap((one) => this.#shown.constantsIn(one))),
      ),
    ];
    const { tuples } = this.#stateSlots.values;
    const forms = new Map(
      varying.map(({ key, values }) => [
        key,
        Map.groupBy(values, (one) => tuples.canonicalOf(one)),
      ]),
    );
    // A source is the key of a question, and then the side of the step.
    const formsAt = (number: number, source: string | number) =>
      forms.get(String(source).slice(0, -1))?.get(tuples.canonicalOf(number)) ?? [];
    let count = 0;
    for (const states of constants.length === 0 ? [] : this.#runs) {
      if ((count += 1) <= this.#compared.count) continue;
      for (const replace of this.#otherForms(constants, formsAt))
        if (this.#knows(states, replace, constants)) return varying.map(({ slot }) => slot);
      this.#compared.count = count;
      if (count % runsPerSlice === 0) yield;
    }
    return [];
  }

  /**
   * The ways to show the forms of one state. The first is as it was found, and notes what the property reads. Then each constant
   * is in all places with its data, and then another form is in one or two places.
   */
  *#otherForms(
    constants: readonly number[],
    formsAt: (number: number, source: string | number) => readonly number[],
  ): Generator<Replace> {
    const changes = new Map<string, readonly [source: string | number, form: number]>();
    yield (number, source) => {
      for (const form of formsAt(number, source))
        if (form !== number) changes.set(`${source} ${form}`, [source, form]);
      return number;
    };
    if (changes.size === 0) return;
    const classes = this.#byData(constants);
    for (let at = 0; classes.some(({ length }) => at < length); at += 1)
      yield (number) =>
        this.#unified(
          number,
          classes.map((equal) => equal[at % equal.length]!),
        );
    const all = [...changes.values()];
    for (const [at, one] of all.entries()) {
      for (const other of all.slice(at)) {
        if ((this.#compared.partialTrials += 1) > partialTrialsMax) return;
        const formsBySource = new Map([one, other]);
        yield (number, source) => formsBySource.get(source) ?? number;
      }
    }
  }

  #byData(constants: readonly number[]): readonly (readonly number[])[] {
    const { tuples } = this.#stateSlots.values;
    return [...Map.groupBy(constants, (one) => tuples.canonicalOf(one)).values()];
  }

  #unified(number: number, constants: readonly number[]): number {
    const { tuples } = this.#stateSlots.values;
    return this.#shown.unified(
      number,
      new Map(constants.map((one) => [tuples.canonicalOf(one), one])),
    );
  }

  /** Whether the property runs differently if it gets stand-ins for some constants. */
  #knows(
    states: States,
    replace: Replace,
    constants: readonly number[],
    ask?: Seen['ask'],
  ): boolean {
    const standIns = this.#shown.standInsFor(constants);
    return (
      this.#runLog(states, { replace }, ask) !== this.#runLog(states, { replace, standIns }, ask)
    );
  }

  /** The questions of a run, the results of its tests of processes, and its own result, as text. */
  #runLog(states: States, constants: ConstantsAs, report?: Seen['ask']): string {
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
    try {
      const result = this.#run(states, { constants, ask, tally: { count, giveUp: () => {} } });
      return `${text} ${result}`;
    } catch {
      // A property may look for an object, and not find it.
      return text;
    }
  }
}
