/** Finds the numbers and lengths in a state, which the climb tries to raise. */
import { contextAt } from '../../engine/audit/found-values.ts';
import { hasActors } from '../../engine/statechart/chart.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { latestTimeIn, sinceStart } from '../../protocol/clock-time.ts';
import { hasClocks } from '../../protocol/model.ts';
import { isCollection, isPlain, membersOf } from '../../protocol/values/object-kinds.ts';
import { combinedHash, hashText } from '../../base/random.ts';

/**
 * A number or a length at one path in the states, which the climb can try to raise. All items of a
 * list share their measures: `rows[].attempts` is one measure, however many rows there are.
 */
export interface Measure {
  /** The name for reports, such as `rows[].attempts of db` or `messages to api`. */
  readonly what: string;
  /** The name of the whole field of the context: `rows of db`. */
  readonly field: string;
  /**
   * Whether the measure is in the data of a chart, in the content of messages, or counts the
   * messages in flight.
   */
  readonly source: 'data' | 'content' | 'count';
  readonly isLength: boolean;
  /**
   * The index in the state's array at which this number or length is found. Each process, monitor
   * and channel has one such index, its *slot*.
   */
  readonly slot: number;
  /**
   * A hash that identifies the measure by its name `what`, and by whether it is a length. It is the
   * same for all processes of a role.
   */
  readonly hash: number;
}

/** The numbers and lengths found in a chart's data, or in the messages in an inbox or a channel. */
export interface Measurement {
  readonly values: Map<Measure, { min: number; max: number }>;
  /**
   * A hash of everything but the numbers and lengths, so it is equal for data that differs only in
   * those.
   */
  kind: number;
  /** How many values the chart's data has, or how many messages are in flight. */
  size: number;
  /** The latest clock time stored in the data, or 0 if it has none. */
  time: number;
}

/**
 * In a model with clocks, a number of at least this size is taken for a timestamp, in seconds or
 * milliseconds.
 */
const timeMin = 1e9;
/**
 * An object's keys beyond this many share one measure. Otherwise, each id that is used as a key
 * would get its own.
 */
const keysMax = 16;
/**
 * Values that are nested deeper than this count toward the measures of their ancestor at this
 * depth.
 */
const levelsMax = 8;

/**
 * A path in the data of one process, monitor or type of message, such as `rows[].attempts`, with
 * the measures of the number and the length found there.
 */
interface DataPath {
  readonly path: string;
  readonly level: number;
  readonly owner: string;
  readonly number: Measure;
  readonly length: Measure;
  readonly children: Map<string, DataPath>;
  readonly words: Words;
}

/**
 * A text split into its letters and its numbers, so that the climb can measure the 12 in an id such
 * as `job-12`.
 */
interface TextParts {
  readonly letters: string;
  readonly numbers: readonly number[];
  readonly isTime: boolean;
}

/**
 * Only texts up to this length are cached. The cache is meant for ids, which recur in many states
 * and are rarely longer.
 */
const idLengthMax = 64;

/**
 * In the size of a state, a text counts as one more value for every 2 ** charactersPerValueLog2
 * characters.
 */
const charactersPerValueLog2 = 4;
/**
 * A text with more characters than this may be growing, so its length is measured. Shorter texts
 * are mostly words such as `paid`.
 */
const wordLengthMax = 12;
/** A field that has held more different texts than this is taken to hold ids. */
const wordsMax = 12;

const emptyMeasurement: Measurement = { values: new Map(), kind: 0, size: 0, time: 0 };

/**
 * Reads the numbers and lengths in states. Digits in a text or a key count as a number. Timestamps
 * don't count, because they always rise.
 *
 * Cost: one look at each value of a new local state.
 */
export class Measures {
  /**
   * How many values in contexts and messages have been read so far to find numbers and lengths.
   * This counts toward the climb's work.
   */
  visited = 0;
  readonly #stateSlots: StateSlots;
  readonly #hasClocks: boolean;
  readonly #roots = new Map<string, DataPath>();
  /**
   * Cached measurements. `#data` is indexed by process or monitor and then by local state,
   * `#inFlight` by position in the state's array and then by the value there, and `#contents` by
   * message.
   */
  readonly #data: Measurement[][] = [];
  readonly #inFlight: Measurement[][] = [];
  readonly #contents: Measurement[] = [];
  readonly #texts = new Map<string, TextParts>();
  /** The hashes from which `Measurement.kind` is computed, for the measurement in progress. */
  readonly #facts = new Set<number>();

  constructor(stateSlots: StateSlots) {
    this.#stateSlots = stateSlots;
    this.#hasClocks = hasClocks(stateSlots.model);
  }

  /** The largest value of a measure in a state, or 0 if the state lacks it. */
  valueIn(slots: Int32Array, measure: Measure): number {
    const { slot, source } = measure;
    const measurement = source === 'data' ? this.dataIn(slots, slot) : this.messagesIn(slots, slot);
    return measurement.values.get(measure)?.max ?? 0;
  }

  /**
   * Measures the data of the process or monitor at index `slot` of a state. The result is cached
   * for each local state.
   */
  dataIn(slots: Int32Array, slot: number): Measurement {
    const value = slots[slot] ?? 0;
    const isProcess = slot < this.#stateSlots.processes.length;
    const local = isProcess ? this.#stateSlots.pair(slot, value).local : value;
    this.#data[slot] ??= [];
    const cached = this.#data[slot];
    cached[local] ??= this.#readData(slot, value, local);
    return cached[local];
  }

  /**
   * Measures the messages in the inbox or channel at index `slot` of a state: their count, and the
   * content of the newest one.
   */
  messagesIn(slots: Int32Array, slot: number): Measurement {
    const value = slots[slot] ?? 0;
    this.#inFlight[slot] ??= [];
    const cached = this.#inFlight[slot];
    cached[value] ??= this.#readMessages(slot, value);
    return cached[value];
  }

  #readData(slot: number, value: number, local: number): Measurement {
    const stateSlots = this.#stateSlots;
    const process = stateSlots.processes[slot];
    const monitor = stateSlots.monitors[slot - stateSlots.monitorSlot(0)];
    const owner = process?.declaration.role ?? monitor?.declaration.id;
    if (owner === undefined) return emptyMeasurement;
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
    if (items.length === 0) return emptyMeasurement;
    const kinds = new Set<number>();
    let newest = 0;
    for (const item of items) {
      const message = messageTable.messageOf(item);
      this.#contents[message] ??= this.#readContent(slot, message);
      kinds.add(this.#contents[message].kind);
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
    const dataPathOf = (key: string) => this.#root(slot, 'content', key, ` of ${type} messages`);
    return this.#read(
      type,
      Object.entries(fields).map(([key, data]) => [dataPathOf(key), data]),
    );
  }

  #root(slot: number, source: Measure['source'], path: string, owner: string): DataPath {
    return this.#roots.getOrInsertComputed(`${slot} ${path}${owner}`, () =>
      newDataPath({ path, owner, level: 0 }, { field: path + owner, source, slot }),
    );
  }

  #read(control: string, fields: readonly (readonly [DataPath, unknown])[]): Measurement {
    const measurement: Measurement = { values: new Map(), kind: 0, size: 0, time: 0 };
    this.#facts.clear();
    for (const [dataPath, data] of fields) this.#add(measurement, dataPath, data);
    measurement.kind = combinedHash(hashText(control), hashOfSet(this.#facts));
    this.visited += measurement.size;
    return measurement;
  }

  #add(measurement: Measurement, dataPath: DataPath, data: unknown): void {
    measurement.size += 1;
    if (typeof data === 'number' || typeof data === 'bigint') {
      const number = Number(data);
      if (this.#hasClocks && sinceStart(number) !== undefined)
        measurement.time = Math.max(measurement.time, number);
      // Skip timestamps, and numbers such as `Number.MAX_SAFE_INTEGER` that stand for "no limit".
      // They would hide all other values of this field.
      const isSkipped = this.#hasClocks ? number >= timeMin : number === Number.MAX_SAFE_INTEGER;
      if (Math.abs(number) < Number.MAX_VALUE && !isSkipped)
        note(measurement, dataPath.number, number);
    } else if (typeof data === 'string') this.#addText(measurement, dataPath, data);
    else if (typeof data !== 'object' || data === null)
      this.#facts.add(combinedHash(dataPath.number.hash, data === true ? 1 : 0));
    else if (Array.isArray(data) || isCollection(data)) this.#addItems(measurement, dataPath, data);
    else if (isPlain(data)) {
      const keys = Object.keys(data);
      note(measurement, dataPath.length, keys.length);
      for (const key of keys) {
        const isNumbered = /\d/.test(key);
        if (isNumbered) this.#addText(measurement, childOf(dataPath, ' (keys)'), key);
        this.#add(measurement, childOf(dataPath, isNumbered ? '[]' : key), data[key]);
      }
    }
    if (dataPath.level === levelsMax && typeof data === 'object')
      note(measurement, dataPath.length, measurement.size);
  }

  #addItems(measurement: Measurement, dataPath: DataPath, list: object): void {
    const isMap = list instanceof Map;
    const items: readonly unknown[] = isMap ? [...list.values()] : membersOf(list);
    note(measurement, dataPath.length, items.length);
    this.#facts.add(combinedHash(dataPath.length.hash, Math.min(items.length, 2)));
    const inner = childOf(dataPath, '[]');
    for (const item of items) this.#add(measurement, inner, item);
    if (isMap)
      for (const key of list.keys()) this.#add(measurement, childOf(dataPath, ' (keys)'), key);
  }

  #addText(measurement: Measurement, dataPath: DataPath, text: string): void {
    const { letters, numbers, isTime } = this.#partsOf(text);
    if (isTime) return;
    measurement.size += text.length >> charactersPerValueLog2;
    const word = dataPath.words.numberOf(letters);
    this.#facts.add(combinedHash(dataPath.number.hash, word));
    // Fixed words such as `paid` and `refunded` differ in length too, so only measure the length of
    // a text that may be growing.
    if (dataPath.words.areIds || text.length > wordLengthMax)
      note(measurement, dataPath.length, text.length);
    if (dataPath.words.areIds) note(measurement, dataPath.number, dataPath.words.indexOf(text));
    else for (const number of numbers) note(measurement, dataPath.number, number);
  }

  /**
   * Splits a text into its digits and the rest. The result is cached, because a long list has the
   * same ids in state after state.
   */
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

/**
 * Collects the texts that one field has held, to tell whether they are a few fixed words, such as
 * `paid` and `refunded`, or ids, of which there are ever more.
 */
export class Words {
  readonly #indices = new Map<string, number>();

  get areIds(): boolean {
    return this.#indices.size > wordsMax;
  }

  /**
   * The number of different texts that were seen before this text first appeared. For ids made of
   * letters, it serves as a counter.
   */
  indexOf(text: string): number {
    return this.#indices.getOrInsertComputed(text, () => this.#indices.size);
  }

  /**
   * Records a text and returns its hash. Returns 0 once the field has held so many different texts
   * that they count as ids.
   */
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

function childOf(parent: DataPath, key: string): DataPath {
  const { children, path, owner, level } = parent;
  const known = level === levelsMax ? parent : children.get(key);
  if (known !== undefined) return known;
  if (children.size >= keysMax && key !== '[]') return childOf(parent, '[]');
  const inner = /^[[ ]/.test(key) ? path + key : `${path}.${key}`;
  const child = newDataPath({ path: inner, owner, level: level + 1 }, parent.number);
  children.set(key, child);
  return child;
}

function newDataPath(
  { path, owner, level }: Pick<DataPath, 'path' | 'owner' | 'level'>,
  { field, source, slot }: Pick<Measure, 'field' | 'source' | 'slot'>,
): DataPath {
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
