import type { ProcessId } from '#faultline';
import type { FullEntry, FullLog } from '../raft/extensions/state.ts';

/** What a client asks for: to write a key, or to read it if there is no value. */
export interface Call {
  readonly key: string;
  readonly value?: string;
}

/** The result of a call: the value afterwards, and how often the key has been written. */
export interface Answer {
  readonly value: string | null;
  readonly version: number;
}

/** A call as it is in the log. A client numbers its calls, so that a repeated one is recognized. */
export interface Command extends Call {
  readonly client: ProcessId;
  readonly number: number;
  /** Tells apart calls that got the same number, because the client has lost its log. */
  readonly session?: string;
}

/** The last call of a client that was executed. */
interface LastCall extends Pick<Command, 'number' | 'session'> {
  readonly answer: Answer;
}

/**
 * Keys with their values, and what makes repeated calls harmless. A server has its data in several
 * such layers.
 */
export interface Data {
  readonly keys: Readonly<Record<string, Answer>>;
  /** The last call of each client, and its answer. */
  readonly last: Readonly<Record<ProcessId, LastCall>>;
}

/** An empty store. */
export const noData: Data = { keys: {}, last: {} };

const unwritten: Answer = { value: null, version: 0 };

/**
 * The maximum length of a key and its value together, as JSON. An entry of this size fits into a
 * message of 1 MiB.
 */
export const callLengthMax = 250_000;

/** Why the store doesn't take a call; undefined if it does. */
export function refusalOf(call: Partial<Call> | undefined): string | undefined {
  if (typeof call?.key !== 'string') return 'the key is not a string';
  const { length } = JSON.stringify([call.key, call.value]);
  if (length <= callLengthMax) return undefined;
  return `the key and its value have ${length} characters as JSON, and the limit is ${callLengthMax}`;
}

/** Executes a call on a store of one machine. */
export function invoke(
  keys: Data['keys'],
  call: Call,
): { readonly state: Data['keys']; readonly answer: Answer } {
  const answer = answerTo(call, Object.hasOwn(keys, call.key) ? keys[call.key] : undefined);
  return { state: call.value === undefined ? keys : { ...keys, [call.key]: answer }, answer };
}

function answerTo({ value }: Call, old = unwritten): Answer {
  return value === undefined ? old : { value, version: old.version + 1 };
}

/**
 * The data of a server after some entries of its log: what the last one has changed, on top of all
 * before it. So a command costs the same however many keys there are.
 */
export interface Layers {
  readonly top: Data;
  readonly below: Layers | undefined;
}

/** The last call of a client, with its answer. */
export function lastCallIn(layers: Layers, client: ProcessId): LastCall {
  return find(layers, ({ last }) => last, client) ?? { number: 0, answer: unwritten };
}

function find<Value>(
  layers: Layers,
  recordOf: (data: Data) => Readonly<Record<string, Value>>,
  name: string,
): Value | undefined {
  for (let layer: Layers | undefined = layers; layer !== undefined; layer = layer.below) {
    const record = recordOf(layer.top);
    if (Object.hasOwn(record, name)) return record[name];
  }
  return undefined;
}

/**
 * Executes the entries of a log.
 *
 * @param archive - What was moved out of the log's snapshot, oldest first.
 */
export function executed(log: FullLog, archive: readonly Data[] = noArchive): Layers {
  return log.reduce(executedOn, layersOf(archive));
}

const noArchive: readonly Data[] = [];

// A leader needs the result of its log in every step, so both functions remember their answers.
const archiveLayers = new WeakMap<readonly Data[], Layers>();
const entryLayers = new WeakMap<FullEntry, Layers>();

function layersOf(archive: readonly Data[]): Layers {
  const layers =
    archiveLayers.get(archive) ??
    archive.reduce<Layers>((below, top) => ({ top, below }), { top: noData, below: undefined });
  archiveLayers.set(archive, layers);
  return layers;
}

/** Executes one more entry. */
export function executedOn(below: Layers, entry: FullEntry): Layers {
  const known = entryLayers.get(entry);
  if (known?.below === below) return known;
  const value: unknown = JSON.parse(entry.command.replace(snapshotMark, ''));
  const top = isCommand(value) ? changeBy(value, below) : isData(value) ? value : noData;
  const layers = { top, below };
  entryLayers.set(entry, layers);
  return layers;
}

/**
 * Executes a command, once: a client may have repeated it, and then it is in the log twice.
 *
 * Source: Ongaro & Ousterhout 2014, §8.
 */
function changeBy(command: Command, layers: Layers): Data {
  const { client, number, session, key, value } = command;
  if (number <= lastCallIn(layers, client).number) return noData;
  const old = find(layers, ({ keys }) => keys, key);
  const answer = answerTo(command, old);
  const keys = value === undefined ? {} : { [key]: answer };
  const last = { number, ...(session !== undefined && { session }), answer };
  return { keys, last: { [client]: last } };
}

/**
 * The snapshot of a log together with what its commands change. It lacks what is only in the
 * archive.
 */
export function recentData(log: FullLog, archive: readonly Data[] = noArchive): Data {
  let layers = layersOf(archive);
  return merged(log.map((entry) => (layers = executedOn(layers, entry)).top));
}

/** All data after the entries of a log. Cost: the size of the data. */
export function dataAfter(log: FullLog, archive: readonly Data[] = noArchive): Data {
  return merged([...archive, recentData(log, archive)]);
}

/** Several layers as one. Later ones win. */
export function merged(layers: readonly Data[]): Data {
  return {
    keys: Object.fromEntries(layers.flatMap(({ keys }) => Object.entries(keys))),
    last: Object.fromEntries(layers.flatMap(({ last }) => Object.entries(last))),
  };
}

/** The log entry of a command. */
export function entryOf(term: number, { client, number, session, key, value }: Command): FullEntry {
  return { term, command: JSON.stringify({ client, number, session, key, value }) };
}

const snapshotMark = /^snapshot (\d+) /;

/** An entry that replaces the first entries of a log by their result. */
export function snapshotOf(term: number, count: number, data: Data): FullEntry {
  return { term, command: `snapshot ${count} ${JSON.stringify(data)}` };
}

/** How many entries the first entry of a log replaces; 1 if it is a command. */
export function replacedBy([first]: FullLog): number {
  return Number(snapshotMark.exec(first?.command ?? '')?.[1] ?? 1);
}

/** The client whose command is in an entry; undefined for a snapshot. */
export function clientOf({ command }: FullEntry): ProcessId | undefined {
  return /^\{"client":"([^"]*)"/.exec(command)?.[1];
}

function isCommand(value: unknown): value is Command {
  return typeof value === 'object' && value !== null && 'client' in value && 'number' in value;
}

function isData(value: unknown): value is Data {
  return typeof value === 'object' && value !== null && 'keys' in value && 'last' in value;
}
