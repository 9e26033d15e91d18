import type { AnyActorScope, AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { outsideMark } from './outside-actor.ts';
import type { PassedParts } from './parts.ts';
import { setKey } from '../../protocol/values/copies.ts';
import {
  isCollection,
  isDate,
  membersOf,
  type Collection,
} from '../../protocol/values/object-kinds.ts';
import { isObject } from '../../protocol/records.ts';

/** An action that XState has resolved and would execute. */
export interface Executable {
  readonly type: string;
  readonly params: unknown;
  readonly exec: unknown;
  /** The arguments of the action. The context includes the changes of the actions before it. */
  readonly info: { readonly context: Readonly<Record<string, unknown>> };
  /** The chart whose action it is. Default: the chart of the process. */
  readonly chart?: AnyStateMachine;
  /** The state whose action this is: see `Emission.state`. */
  readonly state?: string | undefined;
}

/** XState's result for an event. */
export interface Reaction {
  readonly snapshot: AnyMachineSnapshot;
  readonly executed: readonly Executable[];
  readonly parts: Pick<PassedParts, 'all' | 'hasActed'>;
}

type Fields = Readonly<Record<string, unknown>>;

/**
 * Writable copies of the data that a chart reads in a step, for computing the step a second time.
 *
 * The originals are frozen. Outside strict mode, a write to frozen data is silently ignored,
 * although it would have an effect in production. The copies reveal such writes.
 */
export class WritableCopies {
  readonly #copies = new Map<object, object>();
  /** The values given to charts, by name. */
  readonly #read: Fields[] = [];

  /** Copies of values that a chart is about to read. The names are for the path in the error. */
  read<Values extends Fields>(values: Values): Values {
    this.#read.push(values);
    const copies = Object.entries(values).map(([name, value]) => [name, this.#of(value)] as const);
    return Object.fromEntries(copies) as Values;
  }

  /** A deep copy. Objects that occur twice in the value do so in the copy, too. */
  #of<Value>(value: Value): Value {
    if (!isObject(value) || outsideMark(value) !== undefined) return value;
    const known = this.#copies.get(value);
    if (known !== undefined) return known as Value;
    if (isCollection(value)) return this.#ofCollection(value) as Value;
    const isArray = Array.isArray(value);
    if (!isArray && Object.getPrototypeOf(value) !== Object.prototype) return value;
    const copy = (isArray ? [] : {}) as Record<string, unknown>;
    this.#copies.set(value, copy);
    for (const key of Object.keys(value)) setKey(copy, key, this.#of(value[key]));
    return copy as Value;
  }

  #ofCollection(value: Collection): Collection {
    const copy = isDate(value)
      ? structuredClone(value)
      : value instanceof Map
        ? new Map([...value].map((entry) => [this.#of(entry[0]), this.#of(entry[1])]))
        : new Set([...value].map((item) => this.#of(item)));
    this.#copies.set(value, copy);
    return copy;
  }

  /**
   * @throws TypeError when a copy was written to: the same error as for frozen data in strict mode.
   */
  requireUnchanged(): void {
    const seen = new Set<unknown>();
    for (const values of this.#read) {
      for (const name of Object.keys(values)) this.#requireUnchanged(values[name], name, seen);
    }
  }

  #requireUnchanged(original: unknown, path: string, seen: Set<unknown>): void {
    if (!isObject(original) || seen.has(original)) return;
    const written = this.#copies.get(original);
    if (written === undefined) return;
    seen.add(original);
    this.#requireSameFields(fieldsOf(original), fieldsOf(written), path, seen);
  }

  #requireSameFields(original: Fields, copy: Fields, path: string, seen: Set<unknown>): void {
    const keys = Object.keys(original);
    for (const key of keys) {
      const part = original[key];
      const expected = isObject(part) ? (this.#copies.get(part) ?? part) : part;
      if (!Object.is(copy[key], expected) || !(key in copy)) throw readOnlyError(`${path}.${key}`);
      if (expected !== part) this.#requireUnchanged(part, `${path}.${key}`, seen);
    }
    const added = Object.keys(copy);
    if (added.length === keys.length) return;
    throw readOnlyError(`${path}.${added.find((key) => !Object.hasOwn(original, key))}`);
  }
}

/** The writable contents of an object, a collection or a date, as a record. */
function fieldsOf(value: object): Fields {
  if (!isCollection(value)) return value as Fields;
  return isDate(value) ? { time: value.getTime() } : Object.fromEntries(membersOf(value).entries());
}

/**
 * A variant of a chart whose first step reads a writable copy of the initial context. This is
 * needed if the context is given as a value, which all processes of the chart share.
 */
export function withContextIn(machine: AnyStateMachine, copies: WritableCopies): AnyStateMachine {
  const { context } = machine.config as { readonly context?: unknown };
  if (typeof context !== 'object') return machine;
  const config = { ...machine.config, ...copies.read({ context }) };
  const copy = Object.create(machine, { config: { value: config } }) as AnyStateMachine;
  // An instance's methods are bound to it, so take them from the prototype.
  const chart = Object.getPrototypeOf(machine) as AnyStateMachine;
  return Object.assign(copy, {
    getInitialSnapshot: (scope: AnyActorScope, input: unknown) =>
      chart.getInitialSnapshot.call(copy, scope, input),
  });
}

function readOnlyError(path: string): TypeError {
  return new TypeError(`Cannot assign to read only property '${path}'`);
}
