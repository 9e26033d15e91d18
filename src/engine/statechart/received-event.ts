/**
 * Decides which objects in an event a chart gets as copies. Most are copied, as if they had crossed
 * a network. But a stimulus may contain a part of the context, and a stimulus or an observation may
 * contain a constant. These keep their identity, as they do in XState.
 */
import type { EventObject } from 'xstate';
import { flatCopy } from '../../protocol/values/copies.ts';
import { declaredEvent } from '../../protocol/stimulus-objects.ts';
import { isConstant, noteOf, sharingCopy } from '../../protocol/values/notes.ts';
import type { DeclaredEnvironment } from './environment.ts';
import type { LocalState } from './local-state.ts';
import { chosenEvent } from './stimuli.ts';

/** The event that a chart gets in a state. */
export function receivedEvent(
  environment: DeclaredEnvironment,
  from: LocalState,
  name: EventObject,
): EventObject {
  return (
    offeredCopy(environment, from, name) ??
    (flatCopy(name) as EventObject | undefined) ??
    sharingCopy(name, isConstant)
  );
}

/**
 * The copy of a stimulus that a chart gets if the stimulus contains objects of the context or from
 * outside the state. These objects keep their identity. Undefined for other events.
 */
export function offeredCopy(
  { chooser, policy }: DeclaredEnvironment,
  from: LocalState,
  name: EventObject,
): EventObject | undefined {
  const event =
    chooser === undefined ? declaredEvent(name) : chosenEvent(chooser, from.snapshot, name);
  if (event === undefined) return undefined;
  if (policy.lent?.lends(event) === true) return event;
  // Don't copy objects that belong to a state or live outside all states. Only those have a
  // `ValueNote`.
  return sharingCopy(
    event,
    (object) => policy.lent?.lends(object) === true || noteOf(object) !== undefined,
  );
}
