import { FaultlineError } from '../../base/errors.ts';
import type { FaultCounts, View } from '../../protocol/view.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import { canonical } from '../../protocol/plain-data.ts';
import type { Action } from '../../engine/system/action.ts';
import type { System } from '../../engine/system/system.ts';
import {
  stateRecord,
  type ProcessRecord,
  type StateRecord,
} from '../../engine/system/state-record.ts';
import { viewOf } from '../../engine/system/view.ts';
import type { Seen } from '../../engine/system/questions.ts';
import { slotKey, slotsNow, successorsOf } from '../../engine/system/steps.ts';
import {
  isList,
  networkVariables,
  plainValue,
  specialValue,
  type ItfState,
  type ItfValue,
} from './trace-file.ts';

/** The messages in flight and the number of faults. */
export interface NetworkState extends Pick<StateRecord, 'messages'> {
  readonly faults: FaultCounts;
}

/** A difference between a state of the model and the trace. */
export interface ItfDifference {
  /** The difference as text. */
  readonly text: string;
  /** Whether the trace uses a field that the process doesn't have. */
  readonly isUnknownField?: true;
}

/** The part of a process that a trace can refer to. */
export interface KnownProcess extends Pick<ProcessRecord, 'id' | 'role' | 'context'> {
  /** Whether the process's chart has these states. Accepts XState's state value or a part of it. */
  readonly hasState: (value: unknown) => boolean;
}

/**
 * A condition on a process or the network, from one variable of the trace. It returns the
 * differences from a state of the model.
 */
export type Agreement =
  | {
      readonly kind: 'process';
      /** The index of the process. */
      readonly at: number;
      readonly differences: (actual: ProcessRecord) => readonly ItfDifference[];
    }
  | {
      /** The current partition. */
      readonly kind: 'partition';
      readonly differences: (actual: string) => readonly ItfDifference[];
    }
  | {
      readonly kind: 'network';
      readonly differences: (actual: NetworkState) => readonly ItfDifference[];
    };

/**
 * Converts a state of an ITF trace to conditions on a state of the model.
 *
 * A variable counts if its name is that of a process, `messages`, `faults` or `partition`, or that
 * of a role with a map by process. Module prefixes of Quint are ignored. The value of a process is
 * a state, such as `"working"` or `{ "working": "voting" }`, or a record with fields of
 * `ProcessRecord` or the context. Only the given context keys count. A state can be given without
 * its inner states.
 *
 * @param processes - In the order of the model, each with the context of any state.
 * @returns An empty list if no variable is known.
 * @throws FaultlineError `FL504` if the value for a role isn't a map by process.
 */
export function agreementsWith(
  given: ItfState,
  processes: readonly KnownProcess[],
): readonly Agreement[] {
  const names = networkVariables(processes.map(({ id }) => id));
  return Object.entries(given).flatMap(([variable, value]): readonly Agreement[] => {
    const name = variable.slice(variable.lastIndexOf(':') + 1);
    const says = value as ItfValue;
    switch (name) {
      case names.messages:
        return [
          { kind: 'network', differences: ({ messages }) => bagDifferences(says, messages, name) },
        ];
      case names.faults:
        return [
          {
            kind: 'network',
            differences: ({ faults }) => keyDifferences(says, { ...faults }, name),
          },
        ];
      case names.partition:
        return [{ kind: 'partition', differences: (actual) => differences(says, actual, name) }];
      default:
        return processesNamed(name, says, processes).map(({ at, own }) => {
          const process = processes[at] as KnownProcess;
          const isState = isStateOf(process, own);
          return {
            kind: 'process',
            at,
            differences: (actual) =>
              isState
                ? stateDifferences(own, actual.state, process.id)
                : processDifferences(own, actual),
          };
        });
    }
  });
}

interface NamedProcess {
  /** The index of the process. */
  readonly at: number;
  /** The value of the process in the ITF trace. */
  readonly own: ItfValue;
}

function processesNamed(
  name: string,
  says: ItfValue,
  processes: readonly KnownProcess[],
): readonly NamedProcess[] {
  const at = processes.findIndex(({ id }) => id === name);
  if (at >= 0) return [{ at, own: says }];
  const ids = processes.filter(({ role }) => role === name).map(({ id }) => id);
  if (ids.length === 0) return [];
  const entries = fieldsOf(says);
  const unknown = entries?.find(([process]) => !ids.includes(process));
  if (entries === undefined || unknown !== undefined) {
    const found =
      unknown === undefined
        ? `its value is ${JSON.stringify(plainValue(says))}`
        : `its key "${unknown[0]}" is not one of them`;
    throw new FaultlineError(
      'FL504',
      `The variable "${name}" has the name of a role, so it must map that role's processes to values. But ${found}.`,
      `make the variable a map with the keys ${ids.join(', ')}; or choose size and parameters as in the trace.`,
    );
  }
  return entries.map(([process, own]) => ({
    at: processes.findIndex(({ id }) => id === process),
    own,
  }));
}

const recordFields = ['state', 'context', 'timers', 'ticks', 'paused', 'ahead', 'alive', 'role'];

/** Whether the value is only a state, and not a record with fields. */
function isStateOf({ context, hasState }: KnownProcess, says: ItfValue): boolean {
  const fields = isOption(says) ? undefined : fieldsOf(says);
  if (fields === undefined) return true;
  const isField = ([key]: readonly [string, ItfValue]) =>
    recordFields.includes(key) || Object.hasOwn(context, key);
  return fields.length > 0 && !fields.some(isField) && hasState(plainValue(says));
}

function processDifferences(says: ItfValue, actual: ProcessRecord): readonly ItfDifference[] {
  const { id, context } = actual;
  return (fieldsOf(says) ?? []).flatMap(([field, value]) => {
    const where = `${id}.${field}`;
    switch (field) {
      case 'state':
        return stateDifferences(value, actual.state, where);
      case 'context':
        return keyDifferences(value, context, where);
      case 'timers':
        return bagDifferences(value, actual.timers, where);
      case 'ticks':
        return keyDifferences(value, actual.ticks ?? {}, where);
      case 'paused':
        return differences(value, actual.paused ?? false, where);
      case 'ahead':
        // Skip `ahead`, which is derived from the other data, and which older traces compute
        // differently.
        return [];
      case 'alive':
      case 'role':
        return differences(value, actual[field], where);
      default:
        // A key may be added to the context later. Until then its value is `None`.
        return Object.hasOwn(context, field) || isSame(value, undefined)
          ? differences(value, context[field], where)
          : [{ text: `${id} has no field "${field}"`, isUnknownField: true }];
    }
  });
}

/** Compares states from the outermost one on: `working` matches `working.voting`. */
function stateDifferences(
  says: ItfValue,
  actual: unknown,
  place: string,
): readonly ItfDifference[] {
  const given = stateText(plainValue(says));
  const text = stateText(actual);
  const parts = text.split(', ');
  const agrees = given
    .split(', ')
    .every((state) => parts.some((part) => part === state || part.startsWith(`${state}.`)));
  return agrees ? [] : [differenceOf(place, text, given)];
}

/** Compares only the given keys. */
function keyDifferences(
  says: ItfValue,
  actual: Readonly<Record<string, unknown>>,
  place: string,
): readonly ItfDifference[] {
  const fields = fieldsOf(says);
  if (fields === undefined) return differences(says, actual, place);
  return fields.flatMap(([key, value]) => differences(value, actual[key], `${place}.${key}`));
}

/** Compares two lists, ignoring their order. In a set, duplicates don't count either. */
function bagDifferences(
  says: ItfValue,
  actual: readonly unknown[],
  place: string,
): readonly ItfDifference[] {
  const special = isList(says) || typeof says !== 'object' ? undefined : specialValue(says);
  const isSet = special?.kind === 'set';
  const items = plainValue(says);
  if (!Array.isArray(items)) return [differenceOf(place, actual, items)];
  const textsOf = (list: readonly unknown[]) => {
    const texts = list.map((item) => canonical(item, place)).sort();
    return (isSet ? [...new Set(texts)] : texts).join();
  };
  return textsOf(items) === textsOf(actual) ? [] : [differenceOf(place, actual, items)];
}

function differences(says: ItfValue, actual: unknown, place: string): readonly ItfDifference[] {
  return isSame(says, actual) ? [] : [differenceOf(place, actual, plainValue(says))];
}

function isSame(says: ItfValue, actual: unknown): boolean {
  if (typeof says !== 'object') return says === actual;
  if (isList(says)) return isSameList(says, actual);
  const special = specialValue(says);
  switch (special?.kind) {
    case 'number':
      return special.number === actual;
    case 'list':
      return isSameList(special.items, actual);
    case 'set':
      return bagDifferences(says, Array.isArray(actual) ? actual : [actual], '').length === 0;
    case 'option':
      return special.some === undefined ? (actual ?? null) === null : isSame(special.some, actual);
    case 'unknown':
      // A value that the other tool couldn't serialize matches any value.
      return true;
    case 'map':
    case undefined: {
      const fields = fieldsOf(says) ?? [];
      if (typeof actual !== 'object' || actual === null || Array.isArray(actual)) return false;
      const values = actual as Readonly<Record<string, unknown>>;
      const keys = new Set([...fields.map(([key]) => key), ...Object.keys(values)]);
      return (
        keys.size === fields.length && fields.every(([key, value]) => isSame(value, values[key]))
      );
    }
  }
}

function isSameList(says: readonly ItfValue[], actual: unknown): boolean {
  const list: readonly unknown[] = Array.isArray(actual) ? actual : [];
  return (
    Array.isArray(actual) &&
    says.length === list.length &&
    says.every((item, index) => isSame(item, list[index]))
  );
}

/** The fields of a record or a map. Undefined for other values. */
function fieldsOf(value: ItfValue): readonly (readonly [string, ItfValue])[] | undefined {
  if (typeof value !== 'object' || isList(value)) return undefined;
  const special = specialValue(value);
  if (special === undefined) return Object.entries(value);
  return special.kind === 'map' ? special.entries : undefined;
}

function isOption(value: ItfValue): boolean {
  return typeof value === 'object' && !isList(value) && specialValue(value)?.kind === 'option';
}

function differenceOf(place: string, actual: unknown, given: unknown): ItfDifference {
  const is = actual === undefined ? 'missing' : JSON.stringify(actual);
  return { text: `${place} is ${is}, not ${JSON.stringify(given)}` };
}

/** A state of the model with a key that is the same for equal states. */
export interface KeyedState {
  readonly slots: Int32Array;
  readonly key: string;
}

type ProcessAgreement = Extract<Agreement, { readonly kind: 'process' }>;

/**
 * The states of a system, with cached successors and differences. Differences are cached by local
 * state, because processes have few of them.
 */
export class ModelStates {
  readonly #system: System;
  readonly #successors = new Map<
    string,
    readonly { readonly action: Action; readonly state: KeyedState }[]
  >();
  readonly #byLocal = new Map<Agreement, Map<number, readonly ItfDifference[]>>();

  /** Creating a view is expensive, so one view is reused for all states. */
  readonly #seen: Seen;
  readonly #view: View;

  constructor(system: System) {
    this.#system = system;
    const slots = new Int32Array(system.layout.slotCount);
    this.#seen = { stateSlots: system.stateSlots, slots, side: 0, ask: () => undefined };
    this.#view = viewOf(this.#seen);
  }

  /** The successors of a state, with their actions. */
  after({ slots, key }: KeyedState) {
    return this.#successors.getOrInsertComputed(key, () =>
      successorsOf(this.#system, slots).map((next) => {
        return { action: next.action, state: keyed(next.slots) };
      }),
    );
  }

  /** The differences between a state and the conditions. */
  differences(state: KeyedState, agreements: readonly Agreement[]): readonly ItfDifference[] {
    return agreements.flatMap((agreement) => {
      if (agreement.kind === 'process') return this.#ofProcess(state, agreement);
      if (agreement.kind === 'partition') {
        const { partition = '' } = stateRecord(this.#system, state.slots);
        return agreement.differences(partition);
      }
      this.#seen.slots = slotsNow(this.#system, state.slots);
      return agreement.differences(this.#view);
    });
  }

  #ofProcess(state: KeyedState, agreement: ProcessAgreement): readonly ItfDifference[] {
    const { at, differences } = agreement;
    const { local } = this.#system.stateSlots.pair(at, state.slots[at] as number);
    const byLocal = this.#byLocal.getOrInsertComputed(
      agreement,
      () => new Map<number, readonly ItfDifference[]>(),
    );
    return byLocal.getOrInsertComputed(local, () => {
      return differences(stateRecord(this.#system, state.slots).processes[at]!);
    });
  }
}

/** Adds the key to a state. */
export function keyed(slots: Int32Array): KeyedState {
  return { slots, key: slotKey(slots) };
}
