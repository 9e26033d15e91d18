import type { AnyStateMachine } from 'xstate';
import type { ActorAnswers } from './role.ts';
import type { ProcessPolicy } from './policy.ts';

/** What to assume about the surroundings of a machine. Made from the `--events` option. */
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
   * Ends the search for payloads early.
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
  /** The variables that have stubs. */
  readonly names: readonly string[];
  /** The errors that occurred. */
  readonly reasons: readonly string[];
  /** Whether any environment variable has got an example. */
  readonly lacksVariables?: boolean;
}

/** An event with its payload. */
export interface MachineEvent {
  /** The type of the event. The payload stands beside it. */
  readonly type: string;
  readonly [field: string]: unknown;
}

/** The machine that a protocol consists of, if it was made by `protocolOfMachine`. */
export interface SingleMachine {
  readonly chart: AnyStateMachine;
  /** The name of its only process, which is also that of its role. */
  readonly process: string;
  /**
   * The payloads, input and answers that the machine reads but the notes don't declare, with the
   * examples that the check has assumed.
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
   * The unnamed types that Faultline has guessed, because it knows no declaration of them.
   * @internal
   */
  readonly guessedTypes: readonly string[];
  /** The arguments that were generated for the function that makes the machine. */
  readonly madeWith?: readonly unknown[] | undefined;
  /** @internal */
  readonly unloaded?: Unloaded | undefined;
  /** Whether the time ran out before all payloads were generated. */
  readonly lacksPayloads?: boolean | undefined;
  /** A text about the transitions that the machine may have lost, if it was read from JSON. */
  readonly lacks?: string | undefined;
  /** The declared types of its events, if they were read. @internal */
  readonly eventTypes?: MachineTypes['events'];
  /** Present if it may declare types that could not be read. @internal */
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
   * The names of the sources that the machine has read and that always returned the same value,
   * such as `Date.now()`.
   */
  readonly fixedSources: Set<string>;
  /**
   * The stub browser globals, with what the machine has written to them. Its checks get the same
   * objects, so their traces can be replayed.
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
