/** Finds the numbers and lengths in a state, which the climb tries to raise. */
import { contextAt } from '../../engine/audit/found-values.ts';
import { hasActors } from '../../engine/statechart/chart.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { getOrMake } from '../../base/maps.ts';
import { latestTimeIn, sinceStart } from '../../protocol/clock-time.ts';
import { hasClocks } from '../../protocol/model.ts';
import { isCollection, isPlain, membersOf } from '../../protocol/values/object-kinds.ts';
import { combinedHash, hashText } from '../../base/random.ts';

/** A number or a length at one place in the states. The items of a list share their measures. */
export interface Measure {
  /** `rows[].attempts of db`, or `messages to api`. */
  readonly what: string;
  /** The name of the whole field of the context: `rows of db`. */
  readonly field: string;
  /** Whether the measure is in the data of a chart, in the content of messages, or counts the messages in flight. */
  readonly source: 'data' | 'content' | 'count';
  readonly isLength: boolean;
  /** The slot of the state in which the measure is found. */
  readonly slot: number;
  /** A hash of the measure, which is the same for all processes of a role. */
  readonly hash: number;
}

/** The measures of a chart's data, or of the messages in an inbox or a channel. */
export interface Measurement {
  readonly values: Map<Measure, { min: number; max: number }>;
  /** A hash of everything but the numbers and lengths. */
  kind: number;
  /** The number of values or messages. */
  size: number;
  /** The latest time among the values, or 0. */
  time: number;
}

/** In a model with clocks, a number from here on is a time, in seconds or milliseconds. */
const timeMin = 1e9;
/** Beyond so many keys of a record, or so many levels, values share their measures. Otherwise, each id would get its own measure. */
const keysMax = 16;
const levelsMax = 8;

/** A path in the data of one slot. */
interface Place {
  readonly path: string;
  readonly level: number;
  readonly owner: string;
  readonly number: Measure;
  readonly length: Measure;
  readonly children: Map<string, Place>;
  readonly words: Words;
}

/** A text without its digits, and the numbers in it. */
interface TextParts {
  readonly letters: string;
  readonly numbers: readonly number[];
  readonly isTime: boolean;
}

/** Only texts up to this length are cached, because a longer text is rarely an id. */
const idLengthMax = 64;

const noReading: Measurement = { values: new Map(), kind: 0, size: 0, time: 0 };

/**
 * Reads the numbers and lengths in states. Digits in a text or a key count as a number. Times don't count, because they always rise.
 *
 * Cost: one look at each value of a new local state.
 */
export class Measures {
  /** The number of values read so far, which counts as work. */
  visited = 0;
  readonly #stateSlots: StateSlots;
  readonly #hasClocks: boolean;
  readonly #roots = new Map<string, Place>();
  /** Cached measurements: of data by slot and local state, of messages in flight by slot and value, and of contents by message. */
  readonly #data: Measurement[][] = [];
  readonly #inFlight: Measurement[][] = [];
  readonly #contents: Measurement[] = [];
  readonly #texts = new Map<string, TextParts>();
  /** The hashes that make up the kind of the reading in progress. */
  readonly #facts = new Set<number>();

  constructor(stateSlots: StateSlots) {
    this.#stateSlots = stateSlots;
    this.#hasClocks = hasClocks(stateSlots.model);
  }

  /** The largest value of a measure in a state, or 0 if the state lacks it. */
  valueIn(slots: Int32Array, measure: Measure): number {
    const { slot, source } = measure;
    const reading = source === 'data' ? this.dataIn(slots, slot) : this.messagesIn(slots, slot);
    return reading.values.get(measure)?.max ?? 0;
  }

  /** The data of the process or monitor in a slot. */
  dataIn(slots: Int32Array, slot: number): Measurement {
    const value = slots[slot] ?? 0;
    const isProcess = slot < this.#stateSlots.processes.length;
    const local = isProcess ? this.#stateSlots.pair(slot, value).local : value;
    return ((this.#data[slot] ??= [])[local] ??= this.#readData(slot, value, local));
  }

  /** The messages in flight in a slot: their number, and the content of the newest one. */
  messagesIn(slots: Int32Array, slot: number): Measurement {
    const value = slots[slot] ?? 0;
    return ((this.#inFlight[slot] ??= [])[value] ??= this.#readMessages(slot, value));
  }

  #readData(slot: number, value: number, local: number): Measurement {
    const stateSlots = this.#stateSlots;
    const process = stateSlots.processes[slot];
    const monitor = stateSlots.monitors[slot - stateSlots.monitorSlot(0)];
    const owner = process?.declaration.role ?? monitor?.declaration.id;
    if (owner === undefined) return noReading;
    const fields = Object.entries(contextAt(stateSlots, slot, value) ?? {});
    const { state = monitor!.state(value), alive, paused } = process?.local(local) ?? {};
    if (state.timers.length > 1) fields.push(['the list of timers', state.timers.length]);
    for (const { event } of state.timers)
      if (Object.keys(event).length > 1) fields.push(['the timers', { ...event, type: '' }]);
    if (process !== undefined && hasActors(process.declaration.chart))
      fields.push(['the actors', state.actors?.actors.slice(1).map(({ data }) => data)]);
    const control = JSON.stringify([alive, paused, state.snapshot.value]);
    return this.#read(
      control,
      fields.map(([key, data]) => [this.#root(slot, 'data', key, ` of ${owner}`), data]),
    );
  }

  #readMessages(slot: number, value: number): Measurement {
    const { messageTable, model } = this.#stateSlots;
    const items = this.#stateSlots.itemsAt(slot, value);
    if (items.length === 0) return noReading;
    const kinds = new Set<number>();
    let newest = 0;
    for (const item of items) {
      const message = messageTable.messageOf(item);
      kinds.add((this.#contents[message] ??= this.#readContent(slot, message)).kind);
      newest = Math.max(newest, message);
    }
    const { role } = model.processes[messageTable.message(newest).to]!;
    const count = this.#root(slot, 'count', `messages to ${role}`, '').number;
    const size = items.length;
    const values = new Map(this.#contents[newest]!.values).set(count, { min: size, max: size });
    return { values, kind: hashOfSet(kinds), size, time: 0 };
  }

  #readContent(slot: number, message: number): Measurement {
    const { type, from: _, ...fields } = this.#stateSlots.messageTable.message(message).event;
    const placeOf = (key: string) => this.#root(slot, 'content', key, ` of ${type} messages`);
    return this.#read(
      type,
      Object.entries(fields).map(([key, data]) => [placeOf(key), data]),
    );
  }

  #root(slot: number, source: Measure['source'], path: string, owner: string): Place {
    return getOrMake(this.#roots, `${slot} ${path}${owner}`, () =>
      newPlace({ path, owner, level: 0 }, { field: path + owner, source, slot }),
    );
  }

  #read(control: string, fields: readonly (readonly [Place, unknown])[]): Measurement {
    const reading: Measurement = { values: new Map(), kind: 0, size: 0, time: 0 };
    this.#facts.clear();
    for (const [place, data] of fields) this.#add(reading, place, data);
    reading.kind = combinedHash(hashText(control), hashOfSet(this.#facts));
    this.visited += reading.size;
    return reading;
  }

  #add(reading: Measurement, place: Place, data: unknown): void {
    reading.size += 1;
    if (typeof data === 'number' || typeof data === 'bigint') {
      const number = Number(data);
      if (this.#hasClocks && sinceStart(number) !== undefined)
        reading.time = Math.max(reading.time, number);
      // The largest numbers stand for "no limit", and would hide all other values.
      const isSkipped = this.#hasClocks ? number >= timeMin : number === Number.MAX_SAFE_INTEGER;
      if (Math.abs(number) < Number.MAX_VALUE && !isSkipped) note(reading, place.number, number);
    } else if (typeof data === 'string') this.#addText(reading, place, data);
    else if (typeof data !== 'object' || data === null)
      this.#facts.add(combinedHash(place.number.hash, data === true ? 1 : 0));
    else if (Array.isArray(data) || isCollection(data)) this.#addItems(reading, place, data);
    else if (isPlain(data)) {
      const keys = Object.keys(data);
      note(reading, place.length, keys.length);
      for (const key of keys) {
        const isNumbered = /\d/.test(key);
        if (isNumbered) this.#addText(reading, childOf(place, ' (keys)'), key);
        this.#add(reading, childOf(place, isNumbered ? '[]' : key), data[key]);
      }
    }
    if (place.level === levelsMax && typeof data === 'object')
      note(reading, place.length, reading.size);
  }

  #addItems(reading: Measurement, place: Place, list: object): void {
    const isMap = list instanceof Map;
    const items: readonly unknown[] = isMap ? [...list.values()] : membersOf(list);
    note(reading, place.length, items.length);
    this.#facts.add(combinedHash(place.length.hash, Math.min(items.length, 2)));
    const inner = childOf(place, '[]');
    for (const item of items) this.#add(reading, inner, item);
    if (isMap) for (const key of list.keys()) this.#add(reading, childOf(place, ' (keys)'), key);
  }

  #addText(reading: Measurement, place: Place, text: string): void {
    const { letters, numbers, isTime } = this.#partsOf(text);
    if (isTime) return;
    reading.size += text.length >> 4;
    const word = place.words.numberOf(letters);
    this.#facts.add(combinedHash(place.number.hash, word));
    // The words of a field differ in length, too. Only a text that may be growing needs a ladder.
    if (place.words.areIds || text.length > 12) note(reading, place.length, text.length);
    if (place.words.areIds) note(reading, place.number, place.words.indexOf(text));
    else for (const number of numbers) note(reading, place.number, number);
  }

  /** Splits a text into its digits and the rest. The result is cached, because a long list has the same ids in state after state. */
  #partsOf(text: string): TextParts {
    const known = this.#texts.get(text);
    if (known !== undefined) return known;
    const parts = {
      letters: text.replace(/\d+/g, ''),
      numbers: text.match(/\d{1,15}/g)?.map(Number) ?? [],
      isTime: this.#hasClocks && latestTimeIn(text) !== undefined,
    };
    if (text.length <= idLengthMax) this.#texts.set(text, parts);
    return parts;
  }
}

/** Tells the few words that a field can have, such as `paid` and `refunded`, from ids that are made of letters. */
export class Words {
  readonly #indices = new Map<string, number>();

  get areIds(): boolean {
    return this.#indices.size > 12;
  }

  /** The number of different texts that were seen before this text. */
  indexOf(text: string): number {
    return getOrMake(this.#indices, text, () => this.#indices.size);
  }

  /** A hash of a word, and 0 for all ids. */
  numberOf(text: string): number {
    if (this.areIds) return 0;
    this.indexOf(text);
    return hashText(text);
  }
}

function note({ values }: Measurement, measure: Measure, value: number): void {
  const range = values.get(measure);
  if (range === undefined) values.set(measure, { min: value, max: value });
  else if (value > range.max) range.max = value;
  else if (value < range.min) range.min = value;
}

function childOf(parent: Place, key: string): Place {
  const { children, path, owner, level } = parent;
  const known = level === levelsMax ? parent : children.get(key);
  if (known !== undefined) return known;
  if (children.size >= keysMax && key !== '[]') return childOf(parent, '[]');
  const inner = /^[[ ]/.test(key) ? path + key : `${path}.${key}`;
  const child = newPlace({ path: inner, owner, level: level + 1 }, parent.number);
  children.set(key, child);
  return child;
}

function newPlace(
  { path, owner, level }: Pick<Place, 'path' | 'owner' | 'level'>,
  { field, source, slot }: Pick<Measure, 'field' | 'source' | 'slot'>,
): Place {
  const what = path + owner;
  const number = { what, field, source, isLength: false, slot, hash: hashText(what) };
  const length = { ...number, isLength: true, hash: number.hash + 1 };
  return { path, owner, level, number, length, children: new Map(), words: new Words() };
}

function hashOfSet(hashes: ReadonlySet<number>): number {
  let sum = 0;
  for (const hash of hashes) sum = (sum + hash) | 0;
  return sum;
}
