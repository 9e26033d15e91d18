import type { AnyActor } from 'xstate';
import { outOfReach } from './sandbox.ts';
import { stoppedActor } from '../xstate.ts';

/**
 * A reference in data to an actor outside the process. XState writes references in the same way.
 */
export interface OutsideMark {
  readonly xstate$$type: 1;
  readonly id: string;
}

const actors = new Map<string, AnyActor>();
const marks = new WeakMap<object, OutsideMark>();

/**
 * An actor that a single machine knows but doesn't run: its parent, an actor in its input, or one
 * that it finds in the system. It ignores every event, and its snapshot is unknown.
 */
export function outsideActor(id: string): AnyActor {
  const known = actors.get(id);
  if (known !== undefined) return known;
  const made = {
    id,
    sessionId: '',
    send: () => undefined,
    ...Object.fromEntries(hidden.map((name) => [name, outOfReach(name)])),
    // Mark the actor as stopped, so that XState sends nothing to it.
    ...stoppedActor,
  };
  const actor = Object.assign(made, { ref: made }) as unknown as AnyActor;
  actors.set(id, actor);
  marks.set(actor, Object.freeze({ xstate$$type: 1, id }));
  return actor;
}

const hidden = ['getSnapshot', 'subscribe', 'on', 'select'] as const;

/** The reference to an actor from {@link outsideActor}. Undefined for anything else. */
export function outsideMark(actor: object): OutsideMark | undefined {
  return marks.get(actor);
}

/** Whether a value is a reference to an outside actor, or contains one. */
export function hasOutsideMark(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  const isMark = 'xstate$$type' in value && 'id' in value;
  return isMark || Object.values(value).some(hasOutsideMark);
}
