import type { AnyStateMachine } from 'xstate';
import { sourceText } from '../functions/function-source.ts';
import type { StateSlots } from '../system/state-slots.ts';
import { isMachine } from '../xstate.ts';
import { chartsEver } from '../../protocol/model-variants.ts';
import type { Model } from '../../protocol/model.ts';
import { closestName, isSlip } from '../../protocol/nearest.ts';
import { isPlain } from '../../protocol/values/object-kinds.ts';
import { isObject } from '../../protocol/records.ts';
import { expressionsOf } from '../../protocol/send.ts';
import { callAgain } from './known-calls.ts';

/**
 * Distinguishes a misspelled key from one that just doesn't occur. In a record whose keys vary,
 * most missing keys are correct: `locks['job:3']`, `votes[id]`, or a field that only a mutation
 * sets. A key only counts as misspelled if it contains a word that occurs nowhere in the protocol's
 * data and charts, and an existing key of the same record has a very similar word. A key that only
 * differs in style also counts: `userId` for `user_id`.
 */
export class Spelling {
  readonly #model: Model;
  readonly #words = new Set<string>();
  /** The whole names in the data and the code, such as `user_id`, without their numbers. */
  readonly #names = new Set<string>();
  readonly #suspects = new Map<string, boolean>();
  readonly #data: () => unknown;
  #dataNames: ReadonlySet<string> | undefined;
  #knowsAllCharts = false;
  /** The data and declarations that haven't been searched for words yet, cheapest first. */
  readonly #sources: (() => unknown)[];

  /**
   * @param data - Returns data whose words count as correctly spelled, in addition to those in the
   * model's declarations.
   * @param code - More declarations whose words count as correctly spelled.
   */
  constructor(model: Model, data: () => unknown = () => [], code?: unknown) {
    const { processes, parameters, protocol } = model;
    this.#model = model;
    this.#data = () => [data(), parameters, processes.map(({ id, role }) => [id, role])];
    this.#sources = [
      () => processes.map(({ id, inputs, stimuli, actors }) => [id, inputs, stimuli, actors]),
      () => [data(), code],
      () => [parameters, protocol.parameters, processes.map(({ chart }) => chart)],
    ];
  }

  /**
   * Creates a `Spelling` from the tables of a search or a random walk, which contain every string
   * of every state.
   */
  static of({ model, processes, monitors, messageTable }: StateSlots, code?: unknown): Spelling {
    const tables = new Set([...processes, ...monitors].map(({ states }) => states.values));
    const data = () => [
      [...tables].map(({ tuples }) => tuples.texts),
      messageTable.data,
      processes.map(({ stimuli }) => stimuli.map(({ event }) => event)),
      monitors.map(({ observations }) => observations),
    ];
    return new Spelling(model, data, code);
  }

  /** Adds the words in `data` to those that count as correctly spelled. */
  learn(data: unknown): void {
    for (const text of textsIn(data)) {
      for (const word of wordsOf(text)) this.#words.add(word);
      for (const name of text.match(/[\p{L}\d_$]+/gu) ?? []) this.#names.add(unnumbered(name));
      if (text.length <= keyLengthMax) this.#names.add(unnumbered(text));
    }
  }

  /**
   * Whether a name occurs as a key or a string in the data. This is the fastest test, because it
   * skips the code.
   */
  isInData(name: string): boolean {
    this.#dataNames ??= new Set([...textsIn(this.#data())].map(unnumbered));
    return this.#dataNames.has(unnumbered(name));
  }

  /** The text in the data that a name is a misspelling of, if any. */
  meantInData(name: string): string | undefined {
    if (this.isInData(name) || wordsOf(name).length === 0) return undefined;
    return [...this.#dataNames!].find((one) => isMisspelling(name, one));
  }

  /** Whether a name occurs anywhere, with any parameters or mutation. */
  knowsName(name: string): boolean {
    if (!this.#mentions(name)) this.#learnAllCharts();
    return this.#mentions(name);
  }

  /**
   * Whether a key may be misspelled. Call this first, because a negative result saves a pass over
   * all contexts.
   */
  isSuspect(key: string): boolean {
    if (!/\p{L}/u.test(key)) return false;
    const hasOtherStyle = () => [...this.#names].some((name) => isOtherStyle(key, name));
    return this.#suspects.getOrInsertComputed(
      unnumbered(key),
      () => !this.#mentions(key) || hasOtherStyle(),
    );
  }

  /**
   * Whether a name occurs in this model. This is much faster than {@link knowsName}, which covers
   * all parameters and mutations.
   */
  #mentions(name: string): boolean {
    for (const source of this.#sources.splice(0)) this.learn(source());
    return this.#names.has(unnumbered(name));
  }

  /**
   * Adds the words of the charts for all parameters and mutations. Building these charts can take
   * 100 ms.
   */
  #learnAllCharts(): void {
    if (!this.#knowsAllCharts) callAgain(() => this.learn([...chartsEver(this.#model.protocol)]));
    this.#knowsAllCharts = true;
  }

  /** The words of a key that occur nowhere in the model's data or code. */
  unknownWords(key: string): readonly string[] {
    return wordsOf(key).filter((word) => {
      while (!this.#words.has(word) && this.#sources.length > 0)
        this.learn(this.#sources.shift()!());
      return !this.#words.has(word);
    });
  }

  /**
   * The key that was probably meant, or undefined if the key isn't misspelled.
   *
   * @param known - The keys that do exist in the same record.
   */
  meant(key: string, known: readonly string[]): string | undefined {
    const restyled = known.find((one) => isOtherStyle(key, one));
    if (restyled !== undefined) return restyled;
    const similar = () => {
      const unknown = this.unknownWords(key);
      const isMeant = (word: string) => unknown.some((other) => isSlip(other, word));
      return known.filter((one) => wordsOf(one).some(isMeant));
    };
    if (similar().length === 0) return undefined;
    this.#learnAllCharts();
    return closestName(key, similar());
  }
}

/**
 * Whether a name is a typo for another. Names with different first letters count as different
 * words: `get` and `set`, `nack` and `ack`.
 */
export function isMisspelling(name: string, meant: string): boolean {
  return isOtherStyle(name, meant) || (name.startsWith(meant.charAt(0)) && isSlip(name, meant));
}

/**
 * Whether each word of a key occurs in the code or the data of some declarations, such as charts.
 */
export function spellsOut(declarations: unknown, key: string): boolean {
  const words = new Set([...textsIn(declarations)].flatMap(wordsOf));
  return wordsOf(key).every((word) => words.has(word));
}

/**
 * Whether a chart has an `assign` that may give a key another value than `value`, as
 * `assign({ revoked: true })` does.
 */
export function mayChange(chart: AnyStateMachine, key: string, value: unknown): boolean {
  const changesIn = (code: string) =>
    [...code.matchAll(/[{,]\s*([\w$]+)\s*:\s*([^,}]*)/g)].some(
      ([, name, assigned]) => name === key && assigned!.trim() !== String(value),
    );
  const isChanging = ({ assignment, collect }: { assignment?: unknown; collect?: unknown }) => {
    if (typeof assignment === 'function') return changesIn(sourceText(assignment));
    if (isObject(assignment))
      return Object.hasOwn(assignment, key) && Reflect.get(assignment, key) !== value;
    // In `enqueueActions`, only the object after each `assign(` counts, and not the payload of a
    // message.
    const calls = typeof collect === 'function' ? sourceText(collect) : '';
    return (calls.match(/\bassign\([^}]*/g) ?? []).some(changesIn);
  };
  const seen = new Set<unknown>();
  const containsChange = (data: unknown): boolean => {
    if (seen.has(data)) return false;
    seen.add(data);
    if (typeof data === 'function' && isChanging(data as object)) return true;
    return [...declaredParts(data)].some(containsChange);
  };
  return containsChange([chart.config, chart.implementations.actions]);
}

/**
 * The words in a text: sequences of three or more letters. Numbers and single letters are left out,
 * because they only enumerate things: `seat:2`, `itemB`.
 */
function wordsOf(text: string): readonly string[] {
  return text.replaceAll(/(?<=\p{Ll})\p{Lu}(?!\p{L})/gu, '').match(/\p{L}{3,}/gu) ?? [];
}

/** Strings longer than this are assumed not to be keys. */
const keyLengthMax = 80;

/** A key with each number replaced by `#`, so that `seat:1` and `seat:2` are the same. */
export function unnumbered(key: string): string {
  return key.replaceAll(/\d+/g, '#');
}

/**
 * Whether two keys differ only in case and separators: `userId` and `user_id`, `user-1` and
 * `user:1`.
 */
function isOtherStyle(key: string, other: string): boolean {
  const bare = (text: string) =>
    unnumbered(text)
      .toLowerCase()
      .replaceAll(/[^\p{L}#]/gu, '');
  return unnumbered(key) !== unnumbered(other) && bare(key) === bare(other);
}

function textsIn(data: unknown, texts = new Set<string>(), seen = new Set<unknown>()): Set<string> {
  if (typeof data === 'string') return texts.add(data);
  if (seen.has(data)) return texts;
  seen.add(data);
  for (const part of declaredParts(data)) textsIn(part, texts, seen);
  return texts;
}

/**
 * The direct parts of a value in a declaration, for a recursive search. The parts of a function are
 * its source text and the data that is attached to it.
 */
function declaredParts(data: unknown): Iterable<unknown> {
  if (typeof data === 'function')
    return [sourceText(data), expressionsOf(data), Object.values(data)];
  if (!isObject(data)) return [];
  if (Array.isArray(data) || data instanceof Set || data instanceof Map) return data;
  if (isMachine(data)) return [data.config, data.implementations];
  return isPlain(data) ? Object.entries(data) : [];
}
