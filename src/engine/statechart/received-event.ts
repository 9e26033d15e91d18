/**
 * Which objects a chart gets with an event. Most are new, as after a network. But a stimulus may offer a part of the context,
 * and a stimulus or an observation may carry a constant. These stay the same objects, as they do in XState.
 */
import type { EventObject } from 'xstate';
import type { ProcessDeclaration } from '../../protocol/model.ts';
import { deepFreeze, flatCopy } from '../../protocol/plain-data.ts';
import { copyWithConstants, noteOf, sharingCopy } from '../../protocol/values/notes.ts';
import type { LocalState } from './local-state.ts';
import { hasUnknownObject, offeredObjects } from './stimuli.ts';

/**
 * The frozen event that a chart gets in a state.
 *
 * @param chooser - The process, if a function chooses its stimuli.
 */
export function receivedEvent(
  chooser: ProcessDeclaration | undefined,
  from: LocalState,
  event: EventObject,
): EventObject {
  return (
    offeredCopy(chooser, from, event) ??
    (flatCopy(event) as EventObject | undefined) ??
    copyWithConstants(event)
  );
}

/** The same, if it depends on the state. Otherwise undefined. */
export function offeredCopy(
  chooser: ProcessDeclaration | undefined,
  from: LocalState,
  event: EventObject,
): EventObject | undefined {
  const offered = chooser && offeredObjects(chooser, from.snapshot, event);
  if (offered === undefined) return undefined;
  // Only the objects of states and the constants have notes.
  if (noteOf(offered) !== undefined || hasUnknownObject(offered))
    return sharingCopy(offered, (object) => noteOf(object) !== undefined);
  const copy = Object.assign({}, offered);
  deepFreeze(copy);
  return copy;
}
