import type { AnyStateMachine } from 'xstate';
import { isMachine } from '../../engine/xstate.ts';
import type { MachineTypes } from '../../protocol/machine.ts';

/**
 * Whether a machine in a user's file, or a machine among its `actors`, was given `types`. Only then
 * is it worth running the TypeScript compiler, which takes seconds. If the `types` were given to
 * `setup`, `watched-xstate.ts` marks the machine with a field `schemas`.
 */
export function declaresTypes(chart: AnyStateMachine): boolean {
  const children = Object.values<unknown>(chart.implementations.actors).filter(isMachine);
  return [chart, ...children].some(
    ({ config, schemas }) => 'types' in config || schemas !== undefined,
  );
}

/**
 * The types of a machine, as the TypeScript compiler reports them. A missing field means that the
 * type isn't known.
 */
export interface DeclaredTypes {
  readonly events?: readonly DeclaredEvent[] | undefined;
  readonly context?: DeclaredData | undefined;
  readonly input?: DeclaredData | undefined;
  readonly output?: DeclaredData | undefined;
  /** The same types in the structured form from which a check generates example values. */
  readonly values?: MachineTypes | undefined;
  /** Why some types aren't known, as a clause for the reader of the machine's page. */
  readonly whyUnknown: string;
  /** What to do, if the compiler couldn't run. */
  readonly fix?: string | undefined;
}

/** An event type in `types.events`. */
export interface DeclaredEvent {
  readonly type: string;
  /**
   * The fields besides `type`, for each member of the union that has this type. Undefined if they
   * are not known.
   */
  readonly payloads: readonly (readonly DeclaredField[])[] | undefined;
  /** The doc comment on the event's type in the user's source. */
  readonly about?: string | undefined;
}

/** The fields of an object type, or the text of any other type. */
export type DeclaredData = readonly DeclaredField[] | string;

/** A field of an object type. */
export interface DeclaredField {
  /** The name of the field, with `?` at the end if it is optional. */
  readonly name: string;
  /** The type of the field as TypeScript text. Undefined if it isn't known. */
  readonly type?: string | undefined;
  /** The doc comment on the field in the user's source. */
  readonly about?: string | undefined;
}
