/**
 * Which objects a chart gets with an event. Most are new, as after a network. But a stimulus may offer a part of the context,
 * and a stimulus or an observation may carry a constant. These stay the same objects, as they do in XState.
 */
import type { EventObject } from 'xstate';
import type { ProcessDeclaration } from '../../protocol/model.ts';
import { flatCopy } from '../../protocol/plain-data.ts';
import { copyWithConstants, noteOf, sharingCopy } from '../../protocol/values/notes.ts';
import type { LocalState } from './local-state.ts';
import { mayOfferObjects, offeredEvent } from './stimuli.ts';

/**
 * The frozen event that a chart gets in a state.
 *
 * @param receiver - Undefined for a monitor, or a chart without a role.
 */
export function receivedEvent(
  receiver: ProcessDeclaration | undefined,
  from: LocalState,
  event: EventObject,
): EventObject {
  const offered = mayOfferObjects(receiver, event) && offeredEvent(receiver!, from.snapshot, event);
  // Only the objects of states and the constants have notes.
  if (offered) return sharingCopy(offered, (object) => noteOf(object) !== undefined);
  return (flatCopy(event) as EventObject | undefined) ?? copyWithConstants(event);
}
