import { sourceText } from '../engine/functions/function-source.ts';
import type { StateSlots } from '../engine/system/state-slots.ts';
import { isMachine } from '../engine/xstate.ts';
import { chartsEver, type Model } from '../protocol/model.ts';
import { closestName, isSlip } from '../protocol/nearest.ts';
import { isPlain } from '../protocol/plain-data.ts';
import { isObject } from '../protocol/records.ts';
import { expressionsOf } from '../protocol/send.ts';
import { callAgain } from './known-calls.ts';

/**
 * Tells a misspelled key from one that just doesn't occur. In a record whose keys come and go, most missing keys are right:
 * `locks['job:3']`, `votes[id]`, or a field that only a mutation sets. A key counts as misspelled only if it has a word that
 * occurs nowhere in the protocol's data and charts, and a key in the same place has nearly that word.
 */
export class Spelling {
  readonly #model: Model;
  readonly #words = new Set<string>();
  #knowsAllCharts = false;
  /** What hasn't been searched for words yet, the cheapest first. */
  readonly #sources: (() => unknown)[];

  /** @param data - Returns the data and the code whose words are right, besides the model's declarations. */
  constructor(model: Model, data: () => unknown = () => []) {
    const { processes, parameters, protocol } = model;
    this.#model = model;
    this.#sources = [
      () => processes.map(({ id, inputs, stimuli, actors }) => [id, inputs, stimuli, actors]),
      data,
      () => [parameters, protocol.parameters, processes.map(({ chart }) => chart)],
    ];
  }

  /** For the tables of a search or a walk, which have numbered each text in any state. */
  static of({ model, processes, monitors, messageTable }: StateSlots, code?: unknown): Spelling {
    const tables = new Set([...processes, ...monitors].map(({ states }) => states.values));
    return new Spelling(model, () => [
      [...tables].map(({ tuples }) => tuples.texts),
      messageTable.data,
      processes.map(({ stimuli }) => stimuli.map(({ event }) => event)),
      monitors.map(({ observations }) => observations),
      code,
    ]);
  }

  /** Accepts the words in more data. */
  learn(data: unknown): void {
    collectWords(data, this.#words, new Set());
  }

  /** The words of a key that occur nowhere. Ask this first: it saves a look at all contexts. */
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
   * @param known - The keys that exist in its place.
   */
  meant(key: string, known: readonly string[]): string | undefined {
    const similar = () => {
      const unknown = this.unknownWords(key);
      const isMeant = (word: string) => unknown.some((other) => isSlip(other, word));
      return known.filter((one) => wordsOf(one).some(isMeant));
    };
    if (similar().length === 0) return undefined;
    // Making the charts for all parameters and mutations can take 100 ms.
    if (!this.#knowsAllCharts) callAgain(() => this.learn([...chartsEver(this.#model.protocol)]));
    this.#knowsAllCharts = true;
    return closestName(key, similar());
  }
}

/** Whether each word of a key occurs in the code or the data of some declarations, such as charts. */
export function spellsOut(declarations: unknown, key: string): boolean {
  const words = new Set<string>();
  collectWords(declarations, words, new Set());
  return wordsOf(key).every((word) => words.has(word));
}

/** Runs of three or more letters. Numbers and single letters only count things: `seat:2`, `itemB`. */
function wordsOf(text: string): readonly string[] {
  return text.replaceAll(/(?<=\p{Ll})\p{Lu}(?!\p{L})/gu, '').match(/\p{L}{3,}/gu) ?? [];
}

function collectWords(data: unknown, words: Set<string>, seen: Set<unknown>): void {
  if (typeof data === 'string') {
    for (const word of wordsOf(data)) words.add(word);
  } else if (!seen.has(data)) {
    seen.add(data);
    for (const part of partsOf(data)) collectWords(part, words, seen);
  }
}

function partsOf(data: unknown): Iterable<unknown> {
  if (typeof data === 'function')
    return [sourceText(data), expressionsOf(data), Object.values(data)];
  if (!isObject(data)) return [];
  if (Array.isArray(data) || data instanceof Set || data instanceof Map) return data;
  if (isMachine(data)) return [data.config, data.implementations];
  return isPlain(data) ? Object.entries(data) : [];
}
