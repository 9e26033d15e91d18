import type { Pausable } from '../../explore/pausable.ts';
import type { SlotQuestion } from '../decision-tree.ts';
import { Merging } from './merging.ts';
import { Runs } from './order-trials.ts';
import type { Seen } from '../questions.ts';
import type { ConstantsAs, ShownConstants } from './shown-constants.ts';
import type { StateSlots } from '../state-slots.ts';

/** The comparison pauses after this many evaluations of the property. */
const runsPerSlice = 200;
/**
 * The maximum number of trials that change the representation of only one or two values in a state.
 * After that, trials only change all values together.
 */
const partialTrialsMax = 5_000;

type States = readonly Int32Array[];
type Replace = NonNullable<ConstantsAs['replace']>;

/** Evaluates a property once, with the keys of records in their original order. */
type Run = (
  states: States,
  hooks: Partial<Pick<Seen, 'ask' | 'tally' | 'constants'>>,
) => boolean | number;

/**
 * Decides what `===` means in a property that reads constants, which are objects that also exist
 * outside the states.
 *
 * A property may compare a value with a constant, as a guard does. It may also compare two values
 * of the state, which are the same object if their data is equal. The two meanings conflict if the
 * state has both a constant and an equal value: typically the `[]` of an initial context and a list
 * that has become empty. The property then gets the original constant only if it has its own
 * reference to it. To find out, the property is evaluated again with a copy ("stand-in") of the
 * constant.
 *
 * Cost: a second evaluation for each one that reads a constant, a third for a conflict, and a few
 * more if that changes the result.
 */
export class ConstantTrials {
  readonly #stateSlots: StateSlots;
  readonly #shown: ShownConstants;
  readonly #run: Run;
  /**
   * The states of the evaluations that have read objects. Only kept in a search that merges states.
   */
  readonly #runs = new Runs();
  /**
   * The progress of {@link slotsToSeparate}: the values that it has tried, the number of
   * evaluations that it has repeated, and the number of trials that changed only one or two values.
   */
  #compared = { values: '', count: 0, partialTrials: 0 };

  constructor(stateSlots: StateSlots, run: Run) {
    this.#stateSlots = stateSlots;
    this.#shown = stateSlots.propertyValues.constants;
    this.#run = run;
  }

  /**
   * Chooses which constants the property gets as copies in these states. Call it after an
   * evaluation that has read a constant. Undefined if the property gets all constants as the
   * original objects.
   */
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
    // The results of tests of single processes are reused in other states. So the whole log of the
    // evaluation has to agree, not just its result.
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

  /**
   * Whether the property reads the same things and has the same results with two ways of passing
   * constants.
   */
  agree(states: States, one: ConstantsAs, other: ConstantsAs): boolean {
    return this.#runLog(states, one) === this.#runLog(states, other);
  }

  /** Keeps the states of an evaluation that has read objects, for {@link slotsToSeparate}. */
  add(states: States): void {
    if (this.#stateSlots.merging !== Merging.none) this.#runs.add(states);
  }

  /**
   * Finds the slots whose states must not be merged. One representation of a merged state may hold
   * a constant where another holds an equal copy. The property has only seen the first
   * representation, which is enough unless it compares the value with that constant.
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
    // `source` is the key of a read, followed by one digit: 0 for the state before a step, 1 for
    // the state after it.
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
   * Generates the representations of a state with which to evaluate the property. The first is the
   * state as it was found, and records what the property reads. The next ones put a constant in
   * every place that has equal data. The last ones change the representation of one or two values.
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

  /**
   * Whether the property has its own reference to one of these constants: it behaves differently if
   * it gets copies of them.
   */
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

  /**
   * Evaluates the property and returns a log as text: what it reads, the results of its tests of
   * processes, and its own result.
   */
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
      // With copies in place of constants, a property may fail to find an object and throw.
      return text;
    }
  }
}
