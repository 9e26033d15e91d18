import type { AnyStateMachine } from 'xstate';
import type { ActorAnswers } from './role.ts';
import type { ProcessPolicy } from './policy.ts';

/**
 * What to assume about the environment of a single machine: its input, its events and the results
 * of its actors. Made from the `--events` option.
 */
export interface MachineNotes {
  /** The name of the machine, such as that of its export. By default, the machine's own id. */
  readonly name?: string | undefined;
  /**
   * Events with their payloads, such as `{ type: 'rename', name: 'Ada' }`. Event types that are
   * left out are sent without a payload.
   */
  readonly events?: readonly MachineEvent[] | undefined;
  /** The input of the machine. */
  readonly input?: unknown;
  /** The answers of the promises, observables and callbacks that the machine invokes, by name. */
  readonly actors?: Readonly<Record<string, ActorAnswers>> | undefined;
  /**
   * Returns true when the search for event payloads must stop.
   *
   * @internal
   */
  readonly isOutOfTime?: (() => boolean) | undefined;
  /** @internal */
  readonly unloaded?: Unloaded | undefined;
  /**
   * The arguments to try first for a function that makes the machine.
   *
   * @internal
   */
  readonly madeWith?: readonly unknown[] | undefined;
  /**
   * The types that generated values must have.
   *
   * @internal
   */
  readonly types?: MachineTypes | undefined;
}

/**
 * The declared types of the values that reach a machine.
 *
 * @internal
 */
export interface MachineTypes {
  /**
   * By event type. The key `key.*` stands for a type that allows any text after `key.`, and `*` for
   * `string`.
   */
  readonly events?: Readonly<Record<string, ValueType>> | undefined;
  readonly input?: ValueType | undefined;
  /** For each named actor: its output, and its events if it is a machine. */
  readonly actors?:
    | Readonly<
        Record<
          string,
          { readonly done?: ValueType | undefined; readonly receives?: MachineTypes['events'] }
        >
      >
    | undefined;
}

/**
 * A type of TypeScript, as far as JSON has values for it. Any other is `unknown`.
 *
 * @internal
 */
export type ValueType =
  | { readonly kind: 'string' | 'number' | 'undefined' | 'unknown' }
  | { readonly kind: 'literal'; readonly value: string | number | boolean | null }
  | { readonly kind: 'list'; readonly item: ValueType }
  | { readonly kind: 'record'; readonly fields: Readonly<Record<string, ValueType>> }
  | { readonly kind: 'union'; readonly members: readonly ValueType[] };

/**
 * What is missing in the file of a machine that could be loaded only in part.
 *
 * @internal
 */
export interface Unloaded {
  /** The variables that could not be loaded, and were replaced by stubs. */
  readonly names: readonly string[];
  /** The errors that occurred. */
  readonly reasons: readonly string[];
  /** Whether a missing environment variable was given an example value. */
  readonly lacksVariables?: boolean;
}

/** An event with its payload. */
export interface MachineEvent {
  /** The type of the event. The other fields are its payload. */
  readonly type: string;
  readonly [field: string]: unknown;
}

/** The machine that a protocol consists of, if it was made by `protocolOfMachine`. */
export interface SingleMachine {
  readonly chart: AnyStateMachine;
  /** The name of its only process, which is also that of its role. */
  readonly process: string;
  /**
   * The example payloads, input and actor results that the check has assumed, because the machine
   * reads them and the user hasn't declared them.
   */
  readonly assumed: MachineNotes;
  /**
   * How many items each part of the context may have. States with more are not explored further.
   */
  readonly itemsMax: (part: string) => number;
  /**
   * For each part of the context, how many items it has first, and how many more one step can add.
   */
  readonly sizes: ReadonlyMap<string, number>;
  /** The event types that only a wildcard such as `*` or `order.*` matches. */
  readonly unnamedTypes: readonly string[];
  /**
   * The event types that Faultline has made up to match wildcards, because it found no declared
   * types for them.
   * @internal
   */
  readonly guessedTypes: readonly string[];
  /** The arguments that were generated for the function that makes the machine. */
  readonly madeWith?: readonly unknown[] | undefined;
  /** @internal */
  readonly unloaded?: Unloaded | undefined;
  /** Whether the time ran out before all payloads were generated. */
  readonly lacksPayloads?: boolean | undefined;
  /** A warning about the transitions that may be missing because the machine was read from JSON. */
  readonly lacks?: string | undefined;
  /** The TypeScript types of the machine's events, if they could be read. @internal */
  readonly eventTypes?: MachineTypes['events'];
  /**
   * Why the machine's TypeScript types could not be read, and how to fix that. Present only if the
   * machine may declare types. @internal
   */
  readonly untyped?: { readonly why: string; readonly fix: string } | undefined;
  /** @internal */
  readonly trial: TrialNotes;
}

/**
 * What a machine has done before any check: while it was made, and in the runs that generate its
 * payloads.
 *
 * @internal
 */
export interface TrialNotes extends Pick<ProcessPolicy, 'snapshotReaders'> {
  /**
   * The clocks and random generators that the machine has called, such as `Date.now()`. Each always
   * returned the same value.
   */
  readonly fixedSources: Set<string>;
  /**
   * The stubs for browser globals, including what the machine has written to them. All checks of
   * the machine use these same objects, so that traces can be replayed.
   */
  readonly globals: Readonly<Record<string, unknown>>;
}

/**
 * The number of items in a list or record, including nested items.
 *
 * @param instances - How many objects of classes to look into, one inside the other. Such objects
 *   may contain themselves.
 */
export function itemsIn(value: unknown, instances = 2): number {
  if (typeof value !== 'object' || value === null) return 0;
  const isInstance = !Array.isArray(value) && value.constructor !== Object;
  if (isInstance && instances === 0) return 0;
  const left = instances - Number(isInstance);
  return Object.values(value).reduce((sum: number, part) => sum + 1 + itemsIn(part, left), 0);
}
