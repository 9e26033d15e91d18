import { FaultlineError } from '../../base/errors.ts';
import type { StateTest, StepTest } from '../explore/checks.ts';
import type { View } from '../../protocol/view.ts';
import { readsDate, withoutClock } from '../../protocol/without-clock.ts';
import type { Pausable } from '../explore/pausable.ts';
import { firstRechecks, isRechecked } from '../statechart/rechecks.ts';
import { ConstantTrials } from './forms/constant-trials.ts';
import { DecisionTree, type Examine, type SlotQuestion } from './decision-tree.ts';
import type { FoundOrders } from './forms/found-orders.ts';
import { KeptViews } from './kept-views.ts';
import { OrderTrials, Runs } from './forms/order-trials.ts';
import type { Comparison } from './forms/merging.ts';
import type { KeyOrder } from './forms/property-values.ts';
import { Reordering } from './forms/reordering.ts';
import type { ConstantsAs } from './forms/shown-constants.ts';
import type { Query, StateSlots } from './state-slots.ts';
import type { System } from './system.ts';
import { viewOf } from './view.ts';
import type { Seen } from './questions.ts';
import { HorizonNeeded, missingClocks } from './time/horizon.ts';

/** The decision tree that caches the results of a compiled predicate. */
export interface Learned {
  readonly tree: DecisionTree;
}

/**
 * Compiles a predicate over views to one over packed states; see {@link DecisionTree}.
 *
 * @param name - The name of the predicate in error messages.
 * @throws FaultlineError `FL302` when `predicate` is not a function. The compiled predicate throws
 * it when the author's predicate throws or does not return a boolean.
 */
export function compileStatePredicate(
  system: System,
  name: string,
  predicate: (view: View) => boolean,
): StateTest & Learned {
  requireFunction(name, predicate);
  const tree = compile(system, name, (view) => predicate(view(0)));
  const test = (words: Int32Array, offset: number) => tree.test(words, offset, words, offset);
  return Object.assign(test, { tree });
}

/** Like {@link compileStatePredicate}, for a predicate over steps. */
export function compileStepPredicate(
  system: System,
  name: string,
  predicate: (before: View, after: View) => boolean,
): StepTest & Learned {
  requireFunction(name, predicate);
  const tree = compile(system, name, (view) => predicate(view(0), view(1)));
  const test: StepTest = (before, beforeOffset, after, afterOffset) =>
    tree.test(before, beforeOffset, after, afterOffset);
  return Object.assign(test, { tree });
}

/**
 * Like {@link compileStatePredicate}, for a function that returns an integer of 0 or more for each
 * state.
 *
 * @param name - The name of the property in error messages.
 */
export function compileStateNumber(
  system: System,
  name: string,
  numberOf: (view: View) => number,
): ((words: Int32Array, offset: number) => number) & Learned {
  const tree = compile(system, name, (view) => numberOf(view(0)), 'number');
  const number = (words: Int32Array, offset: number) => tree.number(words, offset);
  return Object.assign(number, { tree });
}

/**
 * Throws unless a property's predicate is a function. Spec files run without a type check, so it
 * may be anything.
 */
function requireFunction(name: string, predicate: unknown): void {
  if (typeof predicate === 'function') return;
  throw new FaultlineError(
    'FL302',
    `The property "${name}" has no predicate.`,
    'pass a function, `(view) => …`. For leadsTo, pass two: `{ whenever: (view) => …, eventually: (view) => … }`.',
  );
}

/**
 * Calls the user's function with the views that it needs. Side 0 is the only state or the state
 * before a step, and side 1 is the state after it.
 */
type Call = (view: (side: 0 | 1) => View) => boolean | number;

/** Runs a predicate on single states or steps, with the same checks as a compiled one. */
export function examinerOf(system: System, name: string, call: Call): Examine {
  return new AskedProperty(name, system.stateSlots, call, 'boolean').examine;
}

function compile(
  system: System,
  name: string,
  ask: Call,
  type: 'boolean' | 'number' = 'boolean',
): DecisionTree {
  const asked = new AskedProperty(name, system.stateSlots, ask, type);
  if (name === 'constraint' && type === 'boolean') asked.messageUse = 'counts';
  return new DecisionTree(() => system.layout, asked.examine, asked.run);
}

/**
 * An evaluation is added to the sample whenever the number of evaluations has grown by this factor.
 * That keeps the first 500, and 3,800 more up to a million.
 */
const sampleFactor = 1.002;
/**
 * A prime that exceeds the size of the sample. Stepping through the sample by this stride visits
 * each entry once, in a scattered order.
 */
const stride = 7_919;
/** `watchRuns` pauses after this many evaluations. */
const runsPerSlice = 1_000;

type Hooks = Partial<Pick<Seen, 'ask' | 'count' | 'tally' | 'processView' | 'constants'>> & {
  readonly wrap?: (view: View) => View;
};

/** A result of a property, and the states on which it was evaluated. */
interface Answered {
  readonly states: readonly Int32Array[];
  readonly result: boolean | number;
}

/**
 * Evaluates a property, and verifies that its results can be cached.
 *
 * A result is reused for all states in which the property reads the same values: see
 * {@link DecisionTree}. So it must depend on these values alone. To detect hidden state, the
 * property is evaluated again later. If it lists keys or entries, it is also evaluated with these
 * sorted, and in each order that charts have written: see {@link OrderTrials}.
 *
 * A property may depend on the order of a Set or a Map. The search then must not merge states that
 * differ in that order.
 */
class AskedProperty implements Query {
  readonly asked = new Map<string, SlotQuestion>();
  readonly name: string;
  directRunCount = 0;
  /**
   * Whether the property only counts messages in flight, as many constraints do. One evaluation
   * then covers all states with the same count. Once the property has read a message, it gets
   * ordinary lists, which are faster to create.
   */
  messageUse: 'counts' | 'has just read' | 'reads' = 'reads';
  readonly #stateSlots: StateSlots;
  readonly #call: Call;
  readonly #type: 'boolean' | 'number';
  readonly #answered: Answered[] = [];
  /**
   * The states of evaluations that have read objects. `#novel` has those in which the property read
   * something new, and `#sample` has a sample of the others.
   */
  readonly #novel: Answered['states'][] = [];
  readonly #sample: Answered['states'][] = [];
  #objectRuns = 0;
  #sampleAt = 0;
  readonly #orders = new OrderTrials({
    resultOf: (states, order) => {
      this.#withEntries.clear();
      return this.#resultIfAny(states, order);
    },
    readsMergedEntries: () =>
      [...this.#withEntries].some(
        (slot) => !this.#toldApart.has(slot) && !this.#tableAt(slot).areSingle,
      ),
    onEntryOrder: () => this.#withEntries.forEach((slot) => this.#toldApart.add(slot)),
  });
  readonly #constants: ConstantTrials;
  #readsConstants = false;
  /** The last result of {@link #constantsToReorder}. */
  #reordered:
    | { readonly states: Answered['states']; readonly constants: ConstantsAs | undefined }
    | undefined;
  /**
   * The slots whose merged states the property can distinguish, by the order of a Set or a Map, or
   * by the identity of a constant.
   */
  readonly #toldApart = new Set<number>();
  /** The slots from which the current evaluation has read a Set or a Map with several entries. */
  readonly #withEntries = new Set<number>();
  /**
   * The evaluations that bypassed the decision tree and read ordered data. `#watchedCount` of them
   * have since been repeated by {@link watchRuns}.
   */
  readonly #unwatched = new Runs();
  #watchedCount = 0;
  #keptViews: KeptViews | undefined;
  #count = 0;
  /** The number of evaluations at the time of the last call of {@link askAgain}. */
  #countAsked = 0;

  constructor(name: string, stateSlots: StateSlots, call: Call, type: 'boolean' | 'number') {
    this.name = name;
    this.#type = type;
    this.#stateSlots = stateSlots;
    this.#call = call;
    this.#constants = new ConstantTrials(stateSlots, (states, hooks) =>
      this.#runOnce(states, 'written', hooks),
    );
    stateSlots.queries.push(this);
  }

  /**
   * @throws FaultlineError `FL302` if the result depends on anything else than the data of the
   *   states.
   */
  readonly examine: Examine = (states, ask, count, tally) => {
    const report = this.#reporting(ask);
    const answered = this.#first(states, { ask: report, count, tally });
    const { hasOrder } = this.#stateSlots.propertyValues;
    const seesOrder = hasOrder && this.#noteListed(answered, this.#isOften);
    if (!hasOrder && this.#isOften) this.#requireSame(answered, ['written']);
    // Another order of keys may change a test of one process here, but the property's result only
    // in another state. So the tests can't be cached separately.
    if (seesOrder || this.#withEntries.size > 0) tally?.giveUp();
    const result = this.#final(answered, { ask: report });
    if (this.messageUse === 'has just read') {
      this.messageUse = 'reads';
      tally?.restart?.();
    }
    return result;
  };

  /**
   * Like {@link examine}, but faster, because it only reports reads that no earlier evaluation has
   * made. It doesn't check whether the property depends on the order of keys. {@link watchRuns}
   * does that later, if any data turns out to have several orders.
   *
   * @param ask - Must be the same function each time.
   */
  readonly run: Examine = (states, ask) => {
    const kept = (this.#keptViews ??= new KeptViews(this.#reporting(ask), this.asked));
    const answered = this.#first(states, kept);
    this.directRunCount += 1;
    if (this.#stateSlots.propertyValues.hasOrder) this.#unwatched.add(states);
    if (this.#isOften) this.#requireSame(answered, ['written'], kept);
    return this.#final(answered, kept);
  };

  #reporting(ask: Seen['ask']): Seen['ask'] {
    return (asked) => {
      if (!this.asked.has(asked.key)) this.asked.set(asked.key, asked.question);
      ask(asked);
    };
  }

  /** Whether the current evaluation is one of those that are repeated, to detect hidden state. */
  get #isOften(): boolean {
    return isRechecked(this.#count);
  }

  /** Evaluates the property on new states, before any repetition. */
  #first(states: Answered['states'], hooks: Hooks): Answered {
    const probed = this.#stateSlots.probes?.property(this, states, (ask) =>
      this.#result(states, 'written', { ask }),
    );
    // The tests with shifted timestamps only cover this combination of values, so tests of single
    // processes can't be cached separately.
    if (probed !== undefined && probed.length > 0) hooks.tally?.giveUp();
    this.#stateSlots.propertyValues.hasOrder = false;
    if (this.#withEntries.size > 0) this.#withEntries.clear();
    const { propertyValues } = this.#stateSlots;
    const questions = this.asked.size;
    const objects = propertyValues.objectsRead;
    const result = this.#result(states, 'written', hooks);
    this.#count += 1;
    if (propertyValues.objectsRead > objects)
      this.#keepExample(states, this.asked.size > questions);
    if (probed !== undefined) for (const asked of probed) hooks.ask?.(asked);
    return { states, result };
  }

  #keepExample(states: Answered['states'], isNovel: boolean): void {
    this.#objectRuns += 1;
    this.#constants.add(states);
    if (isNovel && this.#novel.length < firstRechecks) this.#novel.push(states);
    else if (this.#objectRuns >= this.#sampleAt) {
      this.#sample.push(states);
      this.#sampleAt = this.#objectRuns * sampleFactor;
    }
  }

  /**
   * The result to report for an evaluation, after the check of the order of Sets and Maps. It
   * sometimes repeats an earlier evaluation, to detect hidden state.
   */
  #final(answered: Answered, { ask, processView }: Hooks & Pick<Seen, 'ask'>): boolean | number {
    const final =
      this.#withEntries.size > 0 ? this.#withEntryOrder(answered, ask) : answered.result;
    if (!this.#isOften) return final;
    this.#requireSame(this.#answered[this.#count % this.#answered.length], ['written'], {
      processView,
    });
    if (this.#answered.length < firstRechecks) this.#answered.push(answered);
    return final;
  }

  get hasUnwatchedRuns(): boolean {
    return this.#watchedCount < this.#unwatched.count;
  }

  *watchRuns(): Pausable<void> {
    let count = 0;
    for (const states of this.#unwatched) {
      if ((count += 1) <= this.#watchedCount) continue;
      this.#noteListed({ states, result: this.#result(states, 'written') }, false);
      this.#watchedCount = count;
      if (count % runsPerSlice === 0) yield;
    }
  }

  /**
   * Repeats an evaluation to find the records, Sets and Maps whose order the property sees. If
   * there are any, it keeps the states for {@link compareForms} and returns true.
   */
  #noteListed(answered: Answered, isOften: boolean): boolean {
    const orders = this.#orders;
    let order = new Reordering({ isEager: orders.isEager });
    if (this.#resultIfAny(answered.states, order) !== answered.result) {
      // The result has changed, so the property either has hidden state or notices proxies, as
      // `structuredClone` does.
      this.#requireSame(answered, ['written']);
      orders.isEager = true;
      order = new Reordering({ isEager: true });
      if (this.#result(answered.states, order) !== answered.result) throw this.#remembers();
    }
    if (order.listed.size === 0) return false;
    orders.add(answered.states, order.listed);
    // Try sorted keys now, to report a dependence on their order early, and also in random walks.
    if (isOften && orders.listsKeys)
      this.#requireSame(answered, ['keys ascending', 'keys descending']);
    return true;
  }

  /**
   * The result of a property that has read Sets or Maps. If their order changes the result, records
   * that the states that contain them must not be merged.
   */
  #withEntryOrder({ states, result }: Answered, report: Seen['ask']): boolean | number {
    const ascending = this.#resultIfAny(states, 'entries ascending');
    const descending = this.#resultIfAny(states, 'entries descending');
    if (ascending === result && descending === result) return result;
    // Equal Sets in different orders are different objects. If the property only compares them with
    // `===`, use the result for sorted Sets, which are one object.
    const isAlike = ascending !== undefined && ascending === descending;
    const separate = new Reordering({ base: 'entries ascending', isSeparate: true, isEager: true });
    if (isAlike && this.#resultIfAny(states, separate) === result) {
      return this.#result(states, 'entries ascending', { ask: report });
    }
    for (const slot of this.#withEntries) this.#toldApart.add(slot);
    return result;
  }

  /**
   * The property's result, or undefined if it throws. With reordered data, it may look for an entry
   * or an identical object and not find it.
   */
  #resultIfAny(states: Answered['states'], order: KeyOrder): boolean | number | undefined {
    try {
      return this.#result(states, order);
    } catch {
      return undefined;
    }
  }

  get runCount(): number {
    return this.#count;
  }

  askAgain(): void {
    if (this.#countAsked === this.#count) return;
    this.#countAsked = this.#count;
    for (const one of this.#answered.toReversed()) this.#requireSame(one, ['written']);
  }

  *knownCalls(): ReturnType<Query['knownCalls']> {
    const scattered = this.#sample.map((_, at, all) => all[(at * stride) % all.length]!);
    for (const states of [...this.#novel, ...scattered])
      yield (hooks) => this.#result(states, 'written', hooks);
  }

  repeatCall(hooks: Hooks): boolean | number | undefined {
    const [first] = this.#answered;
    return first && this.#result(first.states, 'written', hooks);
  }

  get listsKeys(): boolean {
    return this.#orders.listsKeys;
  }

  get comparison(): Comparison {
    return this.#orders.comparison;
  }

  *compareForms(found: FoundOrders, comparesAll: boolean): Pausable<void> {
    if (yield* this.#orders.compare(found, comparesAll)) throw this.#dependsOnOrder();
    for (const slot of yield* this.#constants.slotsToSeparate(this.asked))
      this.#toldApart.add(slot);
  }

  ownersToldApart(): readonly string[] {
    const tables = [...this.#toldApart].map((slot) => this.#tableAt(slot));
    return tables.filter(({ areSingle }) => !areSingle).map(({ owner }) => owner);
  }

  #tableAt(slot: number) {
    const stateSlots = this.#stateSlots;
    const { processes, monitors } = stateSlots;
    return processes[slot] ?? monitors.find((_, at) => stateSlots.monitorSlot(at) === slot)!;
  }

  #requireSame(answered: Answered | undefined, orders: readonly KeyOrder[], hooks?: Hooks): void {
    if (answered === undefined) return;
    const { states, result } = answered;
    for (const order of orders) {
      if (this.#result(states, order, hooks) === result) continue;
      const isOrder = order !== 'written' && this.#result(states, 'written') === result;
      throw isOrder ? this.#dependsOnOrder() : this.#remembers();
    }
  }

  /**
   * Evaluates the property. {@link ConstantTrials} chooses which constants it gets as the original
   * objects and which as copies.
   */
  #result(states: readonly Int32Array[], order: KeyOrder, hooks: Hooks = {}): boolean | number {
    if (order !== 'written')
      return this.#runOnce(states, order, {
        ...hooks,
        constants: this.#constantsToReorder(states),
      });
    const { propertyValues } = this.#stateSlots;
    const { constantsRead } = propertyValues;
    let exact: boolean | number | undefined;
    let failure: unknown;
    try {
      exact = this.#runOnce(states, order, hooks);
    } catch (error) {
      if (!(error instanceof FaultlineError) || error.code !== 'FL302') throw error;
      failure = error;
    }
    if (propertyValues.constantsRead > constantsRead) {
      this.#readsConstants = true;
      const constants = this.#constants.choose(states, hooks);
      if (constants !== undefined)
        return this.#runOnce(states, order, { constants, ...(hooks.ask && { ask: hooks.ask }) });
    }
    if (exact === undefined) throw failure;
    return exact;
  }

  /**
   * How to pass constants (objects that live outside the states) to the property while trying other
   * orders of keys. A constant can't be reordered, so the property gets copies, unless it depends
   * on the identity of the constants.
   */
  #constantsToReorder(states: readonly Int32Array[]): ConstantsAs | undefined {
    if (!this.#readsConstants) return undefined;
    if (this.#reordered?.states !== states) {
      const { asCopies } = this.#stateSlots.propertyValues.constants;
      const chosen = this.#constants.choose(states, {});
      this.#reordered = {
        states,
        constants: this.#constants.agree(states, chosen ?? {}, asCopies) ? asCopies : chosen,
      };
    }
    return this.#reordered.constants;
  }

  #runOnce(
    states: readonly Int32Array[],
    order: KeyOrder,
    { ask, count, tally, processView, constants, wrap }: Hooks,
  ): boolean | number {
    const stateSlots = this.#stateSlots;
    stateSlots.propertyValues.trim();
    // A memoized selector may keep a view, and read it while the property is asked about another
    // state.
    let isCurrent = true;
    const view = (side: 0 | 1): View => {
      const { slotCount } = stateSlots.tables;
      let slots = states[side]!;
      if (slots.length < slotCount) {
        // The search has added slots since it stored the state.
        slots = new Int32Array(slotCount);
        slots.set(states[side]!);
      }
      return viewOf({
        stateSlots,
        side,
        slots,
        order,
        constants,
        ask: (asked) => void (isCurrent && ask?.(asked)),
        onEntries: this.#noteEntries,
        onMessageRead: this.messageUse === 'counts' ? this.#noteMessageRead : undefined,
        readsOnce: true,
        count: count && ((counting) => (isCurrent ? count(counting) : undefined)),
        tally,
        processView,
      });
    };
    const call = () => this.#call(wrap === undefined ? view : (side) => wrap(view(side)));
    const isTimed = stateSlots.model.time.timeouts === 'timed';
    const result = askProperty(this.name, isTimed ? () => withoutDate(call) : call);
    isCurrent = false;
    if (typeof result === this.#type) return result;
    throw new FaultlineError(
      'FL302',
      `The property "${this.name}" gave ${String(result)}, which is not a ${this.#type}.`,
      this.#type === 'boolean' ? 'return true or false.' : 'return a number.',
    );
  }

  readonly #noteMessageRead = (): void => void (this.messageUse = 'has just read');

  readonly #noteEntries = (slot: number): void => void this.#withEntries.add(slot);

  #dependsOnOrder(): FaultlineError {
    return new FaultlineError(
      'FL302',
      `The property "${this.name}" gives a different answer when the keys of an object are in another order.`,
      'compare the values of single keys, not texts such as JSON.stringify(record). If the order matters, store the data in a list.',
    );
  }

  #remembers(): FaultlineError {
    return new FaultlineError(
      'FL302',
      `The property "${this.name}" gave two answers for the same state.`,
      'make the property depend only on the state: no outer counters or caches, and no regular expression with the flag g. To compare a state with the one before it, use stepInvariant.',
    );
  }
}

/**
 * Refuses `Date.now()` in a property. That call would return the real date, at which every deadline
 * of the model has long passed.
 */
function withoutDate<Result>(ask: () => Result): Result {
  const names = new Set<string>();
  const { value, failure } = withoutClock(ask, names);
  // The property may have caught the error.
  if (names.has(missingClocks)) throw new HorizonNeeded('A property reads the time.');
  if (names.has('Math.random()')) {
    throw new FaultlineError(
      'FL302',
      'A property reads Math.random(), so its result is not repeatable.',
      'make the property depend only on the view.',
    );
  }
  const name = [...names].find((one) => readsDate({ kind: 'clock', name: one }));
  if (name !== undefined) {
    throw new FaultlineError(
      'FL206',
      `A property reads ${name}, but only processes have clocks.`,
      "use view.now for the true time, or view.process('…').now for the clock of a process.",
    );
  }
  if (failure !== undefined) throw failure.error;
  return value;
}

/**
 * Runs the code of a property.
 *
 * @throws FaultlineError with the name of the property, and the code `FL302` if the property itself
 * throws.
 */
export function askProperty<Result>(name: string, ask: () => Result): Result {
  try {
    return ask();
  } catch (error) {
    if (error instanceof FaultlineError) {
      const { code, problem, fix } = error;
      const named = problem.replace(/^A property\b/, `The property "${name}"`);
      throw named === problem ? error : new FaultlineError(code, named, fix, { cause: error });
    }
    throw new FaultlineError(
      'FL302',
      `The property "${name}" threw an error: ${error instanceof Error ? error.message : String(error)}`,
      'correct the property so that it works in every reachable state.',
      { cause: error },
    );
  }
}
