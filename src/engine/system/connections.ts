/**
 * What the restart of a client does to its connections with ready-made servers: see `connectionClosed`. An effect sees only
 * one slot, so the channels for replies record that this message is in flight.
 */
import { closesConnection, connectionClosed, serversOf } from '../../protocol/server.ts';
import { disabled, type Effect } from './slot-tables.ts';
import type { ChannelSlot, StateSlots } from './state-slots.ts';

/** The effects of a restart. The client's requests stay in flight, and the replies to them are lost. */
export function closingEffects(stateSlots: StateSlots, client: number): readonly Effect[] {
  const { model, messageTable } = stateSlots;
  return serversOf(model, model.processes[client]!.id).flatMap((to) => {
    const message = messageTable.number(client, { ...connectionClosed, to });
    const requests = stateSlots.channelFor(message)!;
    const { slot, channel } = requests;
    // A client that restarts forever without sending anything has finitely many states.
    const close = (value: number) =>
      channel
        .items(value)
        .slice(-1)
        .some((last) => isClosingItem(stateSlots, last))
        ? value
        : stateSlots.queueValue(slot, channel.push(value, messageTable.itemOf(message)));
    return [stateSlots.effect('close', slot, close), ...onReplies(stateSlots, requests, true)];
  });
}

/** The effects after `connectionClosed` has left its channel, as two alternatives: it was the last one, or it wasn't. */
export function reopeningEffects(
  stateSlots: StateSlots,
  requests: ChannelSlot,
): readonly (readonly Effect[])[] {
  const { slot, channel } = requests;
  const onlyIf = (isClosing: boolean) =>
    stateSlots.effect(`only closing ${isClosing}`, slot, (value) =>
      channel.items(value).some((item) => isClosingItem(stateSlots, item)) === isClosing
        ? value
        : disabled,
    );
  return [[onlyIf(false), ...onReplies(stateSlots, requests, false)], [onlyIf(true)]];
}

/** Whether an item of a channel is `connectionClosed`. */
export function isClosingItem({ model, messageTable }: StateSlots, item: number): boolean {
  return closesConnection(model, messageTable.envelope(messageTable.messageOf(item)));
}

function onReplies(stateSlots: StateSlots, { from, to }: ChannelSlot, closed: boolean) {
  return stateSlots
    .channelsBetween(to, from)
    .map(({ slot, channel }) =>
      stateSlots.effect(`closed ${closed}`, slot, (value) =>
        stateSlots.queueValue(slot, channel.closed(value, closed)),
      ),
    );
}
