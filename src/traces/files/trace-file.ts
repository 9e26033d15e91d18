import type { Faults, Network, Time } from '../../protocol/faults.ts';
import type { Property } from '../../protocol/property.ts';
import type { Action } from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import type { AbstractTrace } from '../../engine/refinement.ts';
import {
  withoutWords,
  type Change,
  type Trace,
  type TraceStep,
} from '../../engine/verdict/trace.ts';
import type { Verdict } from '../../engine/verdict/verdict.ts';
import type { CallInterval } from '../simulation/call-history.ts';
import {
  explainForFile,
  type TraceExplanation,
  type TraceProperty,
} from '../simulation/explain-trace.ts';
import { startInputs, type ChosenInput } from '../simulation/start-inputs.ts';
import { rulesStampOf } from './earlier-servers.ts';
import { jsonData } from '../../protocol/plain-data.ts';
import { isRecord } from '../../protocol/records.ts';

/**
 * A trace as JSON. It contains the complete model and all actions, so that the trace can be
 * replayed.
 */
export type TraceFile = Readonly<{
  /** Marks the object as a trace file. */
  format: 'faultline-trace';
  /** 2 if the trace has an answer of an actor, `undefined` or `-0`, and otherwise 1. */
  version: (typeof traceFormatVersions)[number];
  /** The id of the protocol. */
  protocol: string;
  /** Where the protocol is found: a name or the path of a file. */
  spec: string;
  /** The value of each parameter. */
  parameters: Record<string, number | boolean | string>;
  /** The name of the mutation, if the model has one. */
  mutation?: string | undefined;
  /** The network of the model. */
  network: Network;
  /** The faults that the model allows. */
  faults: Faults;
  /** Left out where timers may fire at any moment. */
  time?: Time | undefined;
  /**
   * If the trace has shorter ticks than the check: how many of them one clock can gain or lose in
   * one error.
   */
  ticksPerError?: number | undefined;
  /** If the model has a ready-made server or a session: the version of the rules for them. */
  serverRules?: number | undefined;
  /** What the trace shows; null for a trace that leads to an error in the spec. */
  property: TraceProperty | null;
  /**
   * `violated` for a counterexample, `holds` for a trace that satisfies a `reachable` property, or
   * null.
   */
  verdict: Verdict | null;
  /** Which initial state the trace begins in, from 0. */
  initial: number;
  /** The inputs from which the processes start. Only for processes that have several. */
  inputs?: readonly ChosenInput[] | undefined;
  /** The first state. */
  start: StateRecord;
  /** The steps in order. */
  steps: readonly TraceFileStep[];
  /** The number of steps before the cycle, which repeats forever. */
  cycleStart?: number | undefined;
  /** Of a counterexample to a refinement: the steps as the abstract protocol sees them. */
  abstract?: AbstractTrace | undefined;
  /** For a counterexample to `linearizable`: the calls and their answers. */
  history?: readonly CallInterval[] | undefined;
}>;

/**
 * The versions of the trace format that this version of Faultline reads. It writes version 2 only
 * for traces that version 1 can't express: with an answer of an actor, with `undefined` or with
 * `-0`.
 */
export const traceFormatVersions = [1, 2] as const;

/** Describes the property that a trace is about. */
export function aboutProperty(name: string, { kind, says }: Property): TraceProperty {
  return { name, kind, says };
}

/** One step of a trace file. */
export type TraceFileStep = Pick<TraceStep, 'label' | 'action' | 'changes'>;

/** The information that a trace doesn't contain itself. */
export interface AboutTrace {
  /** The name of the spec or the path of its file. */
  readonly spec: string;
  /** The property that the trace is about. You can pass a `PropertyResult`. */
  readonly property?:
    | (TraceProperty & {
        /** The verdict on the property. */
        readonly verdict: Verdict;
      })
    | undefined;
}

/**
 * Converts a trace to JSON, ready for `JSON.stringify`.
 *
 * @param about - The location of the spec, and the property that the trace is about.
 */
export function traceToJson(trace: Trace, about: AboutTrace): TraceFile {
  return traceFileOf(trace, about, explainForFile(trace, about.property));
}

/**
 * Like {@link traceToJson}, but doesn't run the model. Use it if you already have the trace's
 * explanation, or if the trace has no property.
 */
export function traceFileOf(
  trace: Trace,
  about: AboutTrace,
  { abstract, calls: history = [] }: TraceExplanation = {},
): TraceFile {
  const { model, initial, start, steps, cycle } = trace;
  const { property } = about;
  const data = {
    start,
    steps: steps.map(({ label, action, changes }) => ({
      label,
      action,
      changes: changes.map(withoutWords),
    })),
    ...(abstract !== undefined && { abstract }),
  };
  const inputs = startInputs(trace);
  const serverRules = rulesStampOf(model);
  const exact = withoutLostValues(data);
  const isOld = exact === data && !steps.some(({ action }) => isAnswer(action));
  return {
    format: 'faultline-trace',
    version: isOld ? 1 : 2,
    protocol: model.protocol.id,
    spec: about.spec,
    parameters: model.parameters,
    ...(model.mutation !== undefined && { mutation: model.mutation }),
    network: model.network,
    faults: model.faults,
    ...(model.time.timeouts !== 'nondeterministic' && { time: model.time }),
    ...((model.ticksPerError ?? 1) > 1 && { ticksPerError: model.ticksPerError }),
    ...(serverRules !== undefined && { serverRules }),
    property: property ? { name: property.name, kind: property.kind, says: property.says } : null,
    verdict: property?.verdict ?? null,
    initial,
    ...(inputs.length > 0 && { inputs }),
    start: exact.start,
    steps: exact.steps,
    ...(cycle !== undefined && { cycleStart: cycle.start }),
    ...(exact.abstract !== undefined && { abstract: exact.abstract }),
    ...(history.length > 0 && { history }),
  };
}

function isAnswer(action: Action): boolean {
  if (action.kind === 'crash') return action.during !== undefined && isAnswer(action.during.action);
  return action.kind === 'answer';
}

/** A state of an ITF trace: an `ItfValue` for each variable, and optional metadata. */
export interface ItfState {
  readonly '#meta'?: Readonly<Record<string, unknown>> | undefined;
  readonly [variable: string]: unknown;
}

/** A trace in the Informal Trace Format (ITF), which Apalache and Quint also write. */
export interface ItfTrace {
  readonly '#meta'?: Readonly<Record<string, unknown>> | undefined;
  readonly params?: readonly string[] | undefined;
  /** The names of the variables. */
  readonly vars: readonly string[];
  readonly states: readonly ItfState[];
  /** The index in `states` of the state that follows the last one, if the trace ends in a cycle. */
  readonly loop?: number | undefined;
}

/** The metadata that Faultline writes to `#meta`. It is enough to replay the steps. */
export type ItfAbout = Omit<TraceFile, 'start' | 'steps'>;

/** The names of the variables other than processes. */
export interface NetworkVariables {
  readonly messages: string;
  readonly faults: string;
  /** The ticks until messages are due. Present only if delivery times are limited. */
  readonly due: string;
  /** The true time. Present only if the model reads the clock. */
  readonly now: string;
  readonly monitors: string;
  /** The current partition, or an empty string. Present only if partitions are possible. */
  readonly partition: string;
}

/** The names of these variables, with underscores added if a process has the same name. */
export function networkVariables(processes: readonly string[]): NetworkVariables {
  const free = (name: string): string => (processes.includes(name) ? free(`${name}_`) : name);
  return {
    messages: free('messages'),
    faults: free('faults'),
    due: free('due'),
    now: free('now'),
    monitors: free('monitors'),
    partition: free('partition'),
  };
}

/**
 * A value in ITF: strings, booleans, lists, records, and objects with a single key that starts with
 * `#`, such as `{ "#bigint": "3" }`.
 */
export type ItfValue =
  string | boolean | number | readonly ItfValue[] | { readonly [key: string]: ItfValue };

/**
 * Converts plain data to ITF.
 *
 * ITF has no null, so null becomes `None` as in Quint. Numbers that aren't integers can't be
 * expressed. Records with special keys (`#…`, or Quint's `tag`) become maps.
 *
 * Source: Konnov, "ADR-015: Informal Trace Format in JSON", Apalache, 2021.
 */
export function itfValue(value: unknown): ItfValue {
  if (value === null) return { tag: 'None', value: { '#tup': [] } };
  if (value === undefined || Object.is(value, -0)) {
    return { '#unserializable': value === undefined ? 'undefined' : '-0' };
  }
  if (typeof value === 'number') {
    return Number.isInteger(value)
      ? { '#bigint': BigInt(value).toString() }
      : { '#unserializable': String(value) };
  }
  if (typeof value !== 'object') return value as string | boolean;
  if (Array.isArray(value)) return value.map(itfValue);
  const entries = Object.entries(value).map(([key, item]) => [key, itfValue(item)] as const);
  const hasPlainKeys = entries.every(([key]) => !key.startsWith('#') && key !== 'tag');
  return hasPlainKeys ? Object.fromEntries(entries) : { '#map': entries };
}

/**
 * Converts an ITF value to plain data. Tuples and sets become lists, `None` becomes null, and
 * `Some(x)` becomes `x`. Values that ITF can't express become null.
 */
export function plainValue(value: ItfValue): unknown {
  if (typeof value !== 'object') return value;
  if (isList(value)) return value.map(plainValue);
  if (value['#unserializable'] === 'undefined') return undefined;
  const special = specialValue(value);
  switch (special?.kind) {
    case undefined:
      return Object.fromEntries(
        Object.entries(value).map(([key, item]) => [key, plainValue(item)]),
      );
    case 'number':
      return special.number;
    case 'list':
    case 'set':
      return special.items.map(plainValue);
    case 'map':
      return Object.fromEntries(special.entries.map(([key, item]) => [key, plainValue(item)]));
    case 'option':
      return special.some === undefined ? null : plainValue(special.some);
    case 'unknown':
      return null;
  }
}

/** An ITF object that isn't a record. */
export type SpecialValue =
  | { readonly kind: 'number'; readonly number: number }
  | { readonly kind: 'list' | 'set'; readonly items: readonly ItfValue[] }
  | { readonly kind: 'map'; readonly entries: readonly (readonly [string, ItfValue])[] }
  /** Quint's option type. `some` is missing for `None`. */
  | { readonly kind: 'option'; readonly some?: ItfValue }
  | { readonly kind: 'unknown' };

/** Interprets an ITF object. Undefined for a record. */
export function specialValue(value: {
  readonly [key: string]: ItfValue;
}): SpecialValue | undefined {
  const { tag, value: some } = value;
  if (tag === 'None') return { kind: 'option' };
  if (tag === 'Some' && some !== undefined) return { kind: 'option', some };
  const [[key, inside] = ['', ''], ...more] = Object.entries(value);
  if (!key.startsWith('#') || more.length > 0) return undefined;
  if (key === '#bigint') return { kind: 'number', number: Number(inside) };
  if (key === '#tup') return { kind: 'list', items: listed(inside) };
  if (key === '#set') return { kind: 'set', items: listed(inside) };
  if (key === '#map') {
    const entries = listed(inside).map((entry): [string, ItfValue] => {
      const [name = '', item = ''] = listed(entry);
      return [textOfKey(name), item];
    });
    return { kind: 'map', entries };
  }
  // The value is unserializable. Faultline writes numbers that aren't integers this way, and Quint
  // and Apalache write values such as the set of all integers.
  const number = Number(inside);
  return Number.isNaN(number) ? { kind: 'unknown' } : { kind: 'number', number };
}

/** Whether a value is a list. `Array.isArray` doesn't narrow readonly arrays. */
export function isList(value: ItfValue): value is readonly ItfValue[] {
  return Array.isArray(value);
}

function listed(value: ItfValue): readonly ItfValue[] {
  return isList(value) ? value : [];
}

/** Converts a map key to a record key: strings unchanged, and other values as JSON. */
function textOfKey(key: ItfValue): string {
  if (typeof key === 'string') return key;
  const plain = plainValue(key);
  return typeof plain === 'string' ? plain : JSON.stringify(plain);
}

/** The key of a record that stands for a value that JSON can't express. */
const valueKey = '#value';

/** The parts of a trace file that contain data of charts. */
type TraceData = Pick<TraceFile, 'start' | 'steps' | 'abstract'>;

/**
 * Replaces the values that JSON loses, `undefined` and `-0`, by records such as
 * `{ "#value": "-0" }`.
 *
 * @returns The same objects if there are none. Then format version 1 can express the trace.
 */
export function withoutLostValues(data: TraceData): TraceData {
  return mapped(data, encoded);
}

/** Restores what {@link withoutLostValues} has replaced. */
export function withLostValues(data: TraceData): TraceData {
  return mapped(data, decoded);
}

function mapped(data: TraceData, change: (value: unknown) => unknown): TraceData {
  const { start, steps, abstract } = data;
  const changed = {
    start: change(start) as TraceFile['start'],
    steps: all(steps, (step) => stepWith(step, change)),
    ...(abstract && { abstract: change(abstract) as TraceFile['abstract'] }),
  };
  const isSame =
    changed.start === start && changed.steps === steps && changed.abstract === abstract;
  return isSame ? data : changed;
}

function stepWith(step: TraceFileStep, change: (value: unknown) => unknown): TraceFileStep {
  const action = change(jsonData(step.action)) as TraceFileStep['action'];
  const changes = all(step.changes, (one): Change => {
    if (!('before' in one)) return one;
    // An undefined `before` or `after` means that the key is absent there, so it isn't encoded.
    const [before, after] = [one.before, one.after].map((value) =>
      value === undefined ? undefined : change(value),
    );
    return before === one.before && after === one.after ? one : { ...one, before, after };
  });
  return action === step.action && changes === step.changes ? step : { ...step, action, changes };
}

function encoded(value: unknown): unknown {
  if (value === undefined) return { [valueKey]: 'undefined' };
  if (Object.is(value, -0)) return { [valueKey]: '-0' };
  const inside = within(value, encoded);
  // A record in the chart's data may have the key `#value` itself, so it is wrapped to escape it.
  return isRecord(inside) && Object.hasOwn(inside, valueKey) ? { [valueKey]: inside } : inside;
}

function decoded(value: unknown): unknown {
  if (!isRecord(value) || !Object.hasOwn(value, valueKey)) return within(value, decoded);
  const inside = value[valueKey];
  if (inside === 'undefined') return undefined;
  return inside === '-0' ? -0 : within(inside, decoded);
}

/**
 * Applies a function to each item of a list or field of a record. Returns the same object if
 * nothing changes.
 */
function within(value: unknown, change: (part: unknown) => unknown): unknown {
  if (Array.isArray(value)) return all(value as readonly unknown[], change);
  if (!isRecord(value)) return value;
  const entries = Object.entries(value).map(([key, part]) => [key, change(part)] as const);
  const isSame = entries.every(([key, part]) => Object.is(part, value[key]));
  return isSame ? value : Object.fromEntries(entries);
}

function all<Item>(items: readonly Item[], change: (item: Item) => unknown): readonly Item[] {
  const changed = items.map(change) as Item[];
  return changed.every((item, at) => Object.is(item, items[at])) ? items : changed;
}

/**
 * Whether an existing file is a trace that Faultline saved for the same protocol, so that a new
 * trace may overwrite it. A file with other content, or with added fields, belongs to the user.
 */
export function isEarlierTrace(text: string, next: TraceFile): boolean {
  try {
    const present = JSON.parse(text) as Partial<TraceFile>;
    const optional = ['time', 'inputs', 'cycleStart', 'abstract', 'history'];
    return (
      present.format === next.format &&
      present.protocol === next.protocol &&
      present.property?.name === next.property?.name &&
      Object.keys(present).every((key) => key in next || optional.includes(key))
    );
  } catch {
    return false;
  }
}
