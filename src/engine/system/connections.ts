/**
 * What the restart of a client does to its connections with ready-made servers: see
 * `connectionClosed`. An effect can read only one slot of the state, so each reply channel has its
 * own flag for whether `connectionClosed` is in flight.
 */
import { markOf, overtaking } from '../../protocol/late-requests.ts';
import {
  closesConnection,
  connectionClosed,
  noticesRestarts,
  serversOf,
  unansweredClientsOf,
} from '../../protocol/server.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import type { ProcessSteps } from './process-steps.ts';
import { needsMarks } from './sessions.ts';
import { disabled } from './slot-tables.ts';
import type { Effect, Move } from './move-arena.ts';
import type { ChannelSlot, StateSlots } from './state-slots.ts';

/**
 * The effects of a client's restart on its connections. Its requests stay in flight, and the
 * replies to them are lost.
 */
export function closingEffects(stateSlots: StateSlots, client: number): readonly Effect[] {
  const { model, messageTable } = stateSlots;
  return serversOf(model, model.processes[client]!.id).flatMap((to) => {
    const message = messageTable.number(client, { ...connectionClosed, to });
    const requests = stateSlots.channelFor(message)!;
    const { slot, channel } = requests;
    // Two `connectionClosed` in a row count as one, so a client that restarts forever without
    // sending anything has finitely many states.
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

/**
 * The effects that mark a restarted client's messages in flight as sent before the restart. Only
 * receivers that have sessions but no connections need these marks: see `needsMarks`.
 */
export function markingEffects(stateSlots: StateSlots, client: number): readonly Effect[] {
  const { model, messageTable, inboxes } = stateSlots;
  const marked = (item: number) => {
    const message = messageTable.messageOf(item);
    if (messageTable.message(message).from !== client) return item;
    const { from, ...sent } = messageTable.envelope(message);
    return messageTable.itemLike(item, messageTable.number(client, { ...sent, ...markOf(from) }));
  };
  // A `set` network may already hold the marked message. Sorting makes it keep the older copy,
  // which is due first.
  const inBag = (bag: number) =>
    inboxes
      .items(bag)
      .map(marked)
      .sort((one, other) => one - other)
      .reduce((inbox, item) => inboxes.add(inbox, item), 0);
  return model.processes.flatMap((declaration, server) => {
    if (server === client || !needsMarks(declaration)) return [];
    const [queue] = stateSlots.channelsBetween(client, server);
    if (queue !== undefined) {
      const { slot, channel } = queue;
      return stateSlots.effect('mark', slot, (value) =>
        stateSlots.queueValue(slot, channel.holding(value, channel.items(value).map(marked))),
      );
    }
    return stateSlots.effect(`mark ${client}`, server, (value) => {
      const { local, inbox } = stateSlots.pair(server, value);
      return stateSlots.pairValue(server, local, inBag(inbox));
    });
  });
}

/**
 * The moves in which a request of a restarted client overtakes requests that the client sent before
 * its restart: see `late-requests.ts`.
 */
export function overtakingMoves(
  { stateSlots, actions }: ProcessSteps,
  { slot, from, to, channel }: ChannelSlot,
  value: number,
): readonly Move[] {
  const { model, messageTable } = stateSlots;
  const traits = model.processes[to]!.server?.lateRequests;
  if (traits === undefined) return [];
  const items = channel.items(value);
  const messages = items.map((item) => messageTable.messageOf(item));
  const queue = messages.map((message) => messageTable.message(message).event);
  return messages.flatMap((message, index) => {
    const after = overtaking(traits, model.processes[from]!.id, queue, index)?.map(
      ({ at, fields }) => {
        const { from: _from, ...sent } = messageTable.envelope(messages[at]!);
        return messageTable.itemLike(items[at]!, messageTable.number(from, { ...sent, ...fields }));
      },
    );
    if (after === undefined) return [];
    const place = messages.indexOf(message) < index ? index + 1 : undefined;
    const own = stateSlots.queueValue(slot, channel.holding(value, after));
    return { own, action: actions.message('reorder', message, place), effects: [] };
  });
}

/**
 * The effects after `connectionClosed` has left a request channel, as two alternatives. If the
 * channel holds no other `connectionClosed`, the reply channels reopen. Otherwise they stay closed.
 */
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

/**
 * Splits a server's moves by whether each client's connection is closed. A closed connection loses
 * the reply, so the client's accurate timers then suspect the server. Exactly one variant is
 * enabled.
 */
export function withLostReplies(
  stateSlots: StateSlots,
  server: number,
  { emissions }: LocalStep,
  moves: readonly Move[],
): readonly Move[] {
  const { processes, time, faults } = stateSlots.model;
  const mayLose = faults.crash?.restart === true && noticesRestarts(processes[server]!.server);
  if (!mayLose || time.timeouts !== 'accurate') return moves;
  return processes.reduce((variants, { id }, client) => {
    const suspicion = stateSlots.suspectAt(client, [server]);
    const isSent = emissions.some(({ event }) => 'to' in event && event.to === id);
    if (!isSent || suspicion.length === 0) return variants;
    const { slot, channel } = stateSlots.channelFrom(server, client, 0);
    const onlyIf = (isClosed: boolean) =>
      stateSlots.effect(`only closed ${isClosed}`, slot, (value) =>
        channel.isClosed(value) === isClosed ? value : disabled,
      );
    return variants.flatMap((move) => [
      { ...move, effects: [onlyIf(false), ...move.effects] },
      { ...move, effects: [onlyIf(true), ...suspicion, ...move.effects] },
    ]);
  }, moves);
}

/**
 * Adds the effects that let the accurate timers of clients suspect a server, if its step leaves
 * their requests without a reply for good.
 */
export function withUnansweredClients(
  stateSlots: StateSlots,
  server: number,
  { next }: LocalStep,
  move: Move,
): Move {
  const { processes } = stateSlots.model;
  if (processes[server]!.server?.unansweredIn === undefined) return move;
  const clients = unansweredClientsOf(processes[server]!, next.snapshot.context);
  const suspicions = processes.flatMap(({ id }, client) =>
    clients.includes(id) ? stateSlots.suspectAt(client, [server]) : [],
  );
  return { ...move, effects: [...move.effects, ...suspicions] };
}

/** Whether a message in a channel is `connectionClosed`. */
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
