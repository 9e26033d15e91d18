import { FaultlineError } from '../base/errors.ts';
import { answerKey, type SequentialObject } from './history.ts';
import { isSameData } from './plain-data.ts';
import { ValueTable, type Source } from './values/value-table.ts';

/** The base cost of computing the result of a call, where looking up a cached result costs 1. */
const resultWeight = 8;
/** The cost of a result grows by 1 for every so many values in its state and answer. */
const valuesPerWeight = 4;
/** If the cached results weigh more than this in total, they are dropped before the next search. */
const keptWeightMax = 2_000_000;
/**
 * To detect an `invoke` that isn't repeatable, it is called twice for the first `againFirst`
 * results, and then for one use in `againEvery`.
 */
const againFirst = 10_000;
const againEvery = 16;

/** What a call does in one state. */
export interface CallOutcome<Answer> {
  /** The number of the next state. */
  readonly state: number;
  readonly answer: Answer;
  /** The text of the answer. Equal answers have the same text. */
  readonly text: string;
  /** An estimate of the time and memory that this result takes. */
  readonly weight: number;
  /** The number of the last search that has used this result. */
  search: number;
}

/** The known outcomes of one call, by the number of the state. */
export interface CallResults<Call, Answer> {
  readonly id: number;
  readonly call: Call;
  readonly outcomes: Map<number, CallOutcome<Answer>>;
}

/**
 * Numbers the states of a sequential object, and remembers the results of its calls. The order of
 * keys and items counts, because the object may read it.
 *
 * Its methods throw a FaultlineError `FL202` if the object holds something that is not plain data,
 * and `FL302` if it changes what it is given or keeps a memory.
 */
export class ResultTable<State, Call, Answer> {
  /** The number of the initial state. */
  initial = 0;
  /**
   * The total cost in time and memory of the distinct results that the current search has used,
   * whether or not an earlier search had cached them.
   */
  weight = 0;
  /**
   * Caches the long searches that found no linearization. The key is a text of the history, made
   * from the ids of its calls.
   */
  readonly failures = new Map<string, { readonly isRefuted: boolean; readonly work: number }>();
  readonly #object: SequentialObject<State, Call, Answer>;
  readonly #name: string;
  readonly #source: Source;
  readonly #states = new Map<number, State>();
  readonly #calls = new Map<number, CallResults<Call, Answer>>();
  #callsByObject = new WeakMap<object, CallResults<Call, Answer>>();
  #callValues = new ValueTable();
  #stateValues = new ValueTable();
  #keptWeight = 0;
  #searchCount = 0;
  #resultCount = 0;
  #useCount = 0;

  /**
   * @param name - What errors call the object, without an article.
   * @param classes - If given, states and calls may hold bytes and objects of classes.
   */
  constructor(
    object: SequentialObject<State, Call, Answer>,
    name: string,
    classes?: Source['classes'],
  ) {
    this.#source = { where: () => `the ${name}`, classes };
    this.#object = object;
    this.#name = name;
    this.forget();
  }

  /** Frees all cached states and results. That is safe, because histories don't refer to them. */
  forget(): void {
    this.#callValues = new ValueTable();
    this.#callsByObject = new WeakMap();
    this.#calls.clear();
    this.failures.clear();
    this.#forgetStates();
  }

  #forgetStates(): void {
    this.#stateValues = new ValueTable();
    this.#keptWeight = 0;
    this.#states.clear();
    for (const { outcomes } of this.#calls.values()) outcomes.clear();
    this.initial = this.#numberState(this.#object.initial);
  }

  /** Resets {@link weight}. The numbers of states from earlier searches may become invalid. */
  beginSearch(): void {
    if (this.#keptWeight > keptWeightMax) this.#forgetStates();
    this.#searchCount += 1;
    this.weight = 0;
  }

  /** The results of a call. Equal calls get the same object. */
  resultsOf(call: Call): CallResults<Call, Answer> {
    const find = () => {
      const id = this.#numberOf(call, this.#callValues);
      return this.#calls.getOrInsertComputed(id, () => ({ id, call, outcomes: new Map() }));
    };
    const isObject = typeof call === 'object' && call !== null;
    return isObject ? this.#callsByObject.getOrInsertComputed(call, find) : find();
  }

  /** The outcome of a call in the state with this number. */
  invoke({ call, outcomes }: CallResults<Call, Answer>, state: number): CallOutcome<Answer> {
    let outcome = outcomes.get(state);
    const isEarly = outcome === undefined && (this.#resultCount += 1) <= againFirst;
    if (outcome === undefined) {
      const result = this.#attempt(state, call);
      const { answer } = result;
      const next = this.#numberState(result.state);
      const text = answerKey(answer);
      const size = countValues(result.state) + countValues(answer);
      const weight = resultWeight + Math.floor(size / valuesPerWeight);
      outcomes.set(state, (outcome = { state: next, answer, text, weight, search: 0 }));
      this.#keptWeight += weight;
    }
    if (isEarly || (this.#useCount += 1) % againEvery === 0) {
      const again = this.#attempt(state, call);
      if (
        this.#numberOf(again.state) !== outcome.state ||
        !isSameData(again.answer, outcome.answer)
      )
        throw this.#invalid('gave two results for the same state and call');
    }
    if (outcome.search !== this.#searchCount) this.weight += outcome.weight;
    outcome.search = this.#searchCount;
    return outcome;
  }

  /** Each state in which one of these calls has been tried so far, with that call. */
  invocationsOf(calls: readonly Call[]): readonly { state: State; call: Call }[] {
    return [...new Set(calls.map((call) => this.resultsOf(call)))].flatMap(({ call, outcomes }) =>
      [...outcomes.keys()].map((number) => ({ state: this.#states.get(number) as State, call })),
    );
  }

  #numberState(state: State): number {
    const number = this.#numberOf(state);
    if (!this.#states.has(number)) this.#states.set(number, state);
    return number;
  }

  #numberOf(value: unknown, values = this.#stateValues): number {
    // `numberOf` is called only to freeze the value.
    values.numberOf(value, this.#source);
    return values.formOf([value], this.#source);
  }

  #attempt(state: number, call: Call) {
    try {
      return this.#object.invoke(this.#states.get(state) as State, call);
    } catch (error) {
      throw this.#invalid(`threw an error: ${String(error)}`);
    }
  }

  #invalid(what: string): FaultlineError {
    return new FaultlineError(
      'FL302',
      `The ${this.#name} ${what}.`,
      'let "invoke" return a new state and the answer. It must not change the state or the call, nor use variables outside it.',
    );
  }
}

/** The number of values in some data. A long text counts as several. */
function countValues(data: unknown): number {
  if (typeof data === 'string') return 1 + (data.length >> 4);
  if (typeof data !== 'object' || data === null) return 1;
  let count = 1;
  for (const part of Symbol.iterator in data ? (data as Iterable<unknown>) : Object.values(data))
    count += countValues(part);
  return count;
}
