/**
 * The moves and effects by which a crash or the network ends the connections of a ready-made
 * server: see `server-crashes.ts` and `loss-reports.ts`.
 */
import {
  isNeverLostSilently,
  networkLossReport,
  remainderInPartition,
  remainderOf,
  reportIndex,
} from '../../protocol/loss-reports.ts';
import {
  lossReport,
  lostReplies,
  requestLosses,
  requestOf,
  resendIndex,
  restoreWatches,
  type CrashLoss,
  type TypedEvent,
} from '../../protocol/server-crashes.ts';
import { isClosingItem } from './connections.ts';
import type { ProcessSteps } from './process-steps.ts';
import { disabled } from './slot-tables.ts';
import { onlyLocal, type Effect, type Move } from './move-arena.ts';
import type { ChannelSlot, StateSlots } from './state-slots.ts';

/**
 * The effects of a server's crash on the client libraries: they restore their watches, and resend
 * the requests that were waiting at the server.
 */
export function resendingEffects(
  stateSlots: StateSlots,
  server: number,
  local: number,
): readonly Effect[] {
  const { processes, faults } = stateSlots.model;
  const resends = processes[server]!.server?.connection?.resends;
  if (resends === undefined || faults.crash?.restart !== true) return [];
  const { snapshot } = stateSlots.processes[server]!.local(local).state;
  return resends(snapshot.context as never).map(({ from, ...request }) => {
    const client = processes.findIndex(({ id }) => id === from);
    return resending(stateSlots, client, server, request);
  });
}

/** The moves that lose a message of a channel because a server is down. */
export function crashLossMoves(
  { stateSlots, actions }: ProcessSteps,
  channelSlot: ChannelSlot,
  value: number,
): readonly Move[] {
  const { slot, from, to, channel } = channelSlot;
  const { processes, faults } = stateSlots.model;
  const ofSender = processes[from]!.server?.connection;
  const ofReceiver = processes[to]!.server?.connection;
  if (ofSender === undefined && ofReceiver === undefined) return [];
  const items = channel.items(value);
  const messages = items.map((item) => stateSlots.messageTable.messageOf(item));
  const queue = eventsOf(stateSlots, items);
  const losing = (at: number, loss: CrashLoss, effects: readonly Effect[]): Move => {
    const place = messages.indexOf(messages[at]!) < at ? at + 1 : undefined;
    const action = actions.lostInCrash(messages[at]!, place, loss);
    return { own: stateSlots.queueValue(slot, channel.without(value, at)), action, effects };
  };
  const mayRestart = faults.crash?.restart === true;
  if (ofSender === undefined) {
    const isDown = onlyIfUp(stateSlots, to, false);
    const reports = queue.map((request) => lossReport(ofReceiver!, processes[from]!, request));
    const losingRequest = (at: number, loss: CrashLoss): Move => {
      if (loss === 'lost') {
        const reporting = reportingEffects(stateSlots, to, from, reports[at]);
        const move = losing(at, loss, [isDown, ...stateSlots.suspectAt(from, [to]), ...reporting]);
        return { ...move, own: withoutMessage(stateSlots, channelSlot, value, at) };
      }
      const later = [...items.toSpliced(at, 1), stateSlots.messageTable.itemOf(messages[at]!)];
      const own = stateSlots.queueValue(slot, channel.holding(value, later));
      return { ...losing(at, loss, [isDown, onlyIfUp(stateSlots, from, true)]), own };
    };
    return items.flatMap((item, at) =>
      (mayRestart || reports[at]) && !isClosingItem(stateSlots, item)
        ? requestLosses(ofReceiver!, queue, at).map((loss) => losingRequest(at, loss))
        : [],
    );
  }
  return lostReplies(ofSender, queue, mayRestart).map(({ at, loss, endsWatches }) => {
    const move = losing(at, loss, [
      onlyIfUp(stateSlots, from, false),
      ...(endsWatches ? [onlyUnrestored(stateSlots, to, from)] : []),
      ...(loss === 'resent'
        ? [onlyIfUp(stateSlots, to, true), resending(stateSlots, to, from, requestOf(queue[at]!)!)]
        : stateSlots.suspectAt(to, [from])),
    ]);
    const report = lossReport(ofSender, processes[to]!, requestOf(queue[at]!));
    if (loss === 'resent' || report === undefined) return move;
    const { messageTable } = stateSlots;
    const item = messageTable.itemLike(items[at]!, messageTable.number(from, report));
    return {
      ...move,
      own: stateSlots.queueValue(slot, channel.holding(value, items.with(at, item))),
    };
  });
}

/** The moves in which a client library gives up on a message of a channel during a partition. */
export function cutOffMoves(
  { stateSlots, actions }: ProcessSteps,
  queue: ChannelSlot,
  value: number,
): readonly Move[] {
  const { messageTable, model, partitions } = stateSlots;
  if (partitions.length === 0) return [];
  const { from, to, channel } = queue;
  const [server, client] = model.processes[from]!.server ? [from, to] : [to, from];
  const messages = channel.items(value).map((item) => messageTable.messageOf(item));
  return messages.flatMap((message, at) => {
    if (networkLossReport(model, messageTable.envelope(message)) === undefined) return [];
    const loss = networkLoss(stateSlots, queue, value, at);
    const place = messages.indexOf(message) < at ? at + 1 : undefined;
    const effects = [
      onlyIfApart(stateSlots, client, server),
      ...stateSlots.suspectAt(client, [server]),
      ...loss.effects,
    ];
    return { own: loss.own, action: actions.lostInCrash(message, place, 'cutOff'), effects };
  });
}

/**
 * The channel after the network has lost its item at index `at`, and the effects that tell the
 * client, if it gets a report.
 */
export function networkLoss(
  stateSlots: StateSlots,
  queue: ChannelSlot,
  value: number,
  at: number,
): Pick<Move, 'own' | 'effects'> {
  const { slot, from, to, channel } = queue;
  const { messageTable, model } = stateSlots;
  const items = channel.items(value);
  const lost = messageTable.envelope(messageTable.messageOf(items[at]!));
  const found = networkLossReport(model, lost);
  if (found === undefined)
    return { own: withoutMessage(stateSlots, queue, value, at), effects: [] };
  const { from: server, ...report } = found;
  const isReply = server === lost.from;
  const item = messageTable.itemOf(messageTable.number(isReply ? from : to, report));
  const reported = (ahead: readonly number[]) =>
    ahead.toSpliced(reportIndex(report, eventsOf(stateSlots, ahead)), 0, item);
  if (isReply) {
    const after = [...reported(items.slice(0, at)), ...items.slice(at + 1)];
    return { own: stateSlots.queueValue(slot, channel.holding(value, after)), effects: [] };
  }
  const { slot: replySlot, channel: replies } = stateSlots.channelFrom(to, from, 0);
  const reporting = stateSlots.effect(`insert report ${item}`, replySlot, (other) =>
    replies.isClosed(other)
      ? other
      : stateSlots.queueValue(replySlot, replies.holding(other, reported(replies.items(other)))),
  );
  return { own: withoutMessage(stateSlots, queue, value, at), effects: [reporting] };
}

/** The value of a channel's slot after the message at index `at` is lost: see `remainderOf`. */
function withoutMessage(
  stateSlots: StateSlots,
  { slot, from, channel }: ChannelSlot,
  value: number,
  at: number,
): number {
  const { messageTable, model } = stateSlots;
  const items = channel.items(value);
  const lost = messageTable.envelope(messageTable.messageOf(items[at]!));
  const remainder = remainderOf(model, lost, eventsOf(stateSlots, items.slice(0, at)));
  if (remainder === undefined) return stateSlots.queueValue(slot, channel.without(value, at));
  const item = messageTable.itemLike(items[at]!, messageTable.number(from, remainder));
  return stateSlots.queueValue(slot, channel.holding(value, items.with(at, item)));
}

/** The items of a channel that are left when a partition begins to drop its messages. */
export function itemsLeftByPartition(
  stateSlots: StateSlots,
  { from, channel }: ChannelSlot,
  value: number,
): readonly number[] {
  const { messageTable, model } = stateSlots;
  const left: number[] = [];
  for (const item of channel.items(value)) {
    const message = messageTable.envelope(messageTable.messageOf(item));
    if (isClosingItem(stateSlots, item) || isNeverLostSilently(model, message)) {
      left.push(item);
      continue;
    }
    const remainder = remainderInPartition(model, message);
    if (remainder) left.push(messageTable.itemLike(item, messageTable.number(from, remainder)));
  }
  return left;
}

/** An effect that only tests the state: a partition must block either direction of a connection. */
function onlyIfApart(stateSlots: StateSlots, client: number, server: number): Effect {
  return stateSlots.effect(
    `only apart ${client} ${server}`,
    stateSlots.environmentSlot,
    (value) => {
      const partition = stateSlots.faults.partition(value);
      const isApart =
        stateSlots.isCut(partition, client, server) || stateSlots.isCut(partition, server, client);
      return isApart ? value : disabled;
    },
  );
}

/** The effect that tells a client of its lost request, if there is a report. */
function reportingEffects(
  stateSlots: StateSlots,
  server: number,
  client: number,
  report: ReturnType<typeof lossReport>,
): readonly Effect[] {
  if (report === undefined) return [];
  const { messageTable } = stateSlots;
  const item = messageTable.itemOf(messageTable.number(server, report));
  const { slot, channel } = stateSlots.channelFrom(server, client, 0);
  const push = (value: number) => stateSlots.queueValue(slot, channel.push(value, item));
  return [stateSlots.effect(`report ${item}`, slot, push)];
}

/**
 * The effect that inserts a resent request into a client's channel, ahead of the requests that the
 * client has sent since.
 */
function resending(
  stateSlots: StateSlots,
  client: number,
  server: number,
  request: TypedEvent,
): Effect {
  const { messageTable, model } = stateSlots;
  const message = messageTable.number(client, { ...request, to: model.processes[server]!.id });
  const { slot, channel } = stateSlots.channelFrom(client, server, 0);
  return stateSlots.effect(`resend ${message}`, slot, (value) => {
    const items = channel.items(value);
    const at = resendIndex(eventsOf(stateSlots, items));
    const more = items.toSpliced(at, 0, messageTable.itemOf(message));
    return stateSlots.queueValue(slot, channel.holding(value, more));
  });
}

/**
 * An effect that only tests the state: the process must be up if `isUp` is true, and down
 * otherwise.
 */
export function onlyIfUp(stateSlots: StateSlots, index: number, isUp: boolean): Effect {
  const table = stateSlots.processes[index]!;
  const test = (value: number) =>
    table.local(stateSlots.pair(index, value).local).alive === isUp ? value : disabled;
  return stateSlots.effect(`only up ${isUp}`, index, test, onlyLocal);
}

/**
 * An effect that only tests the state: no `restoreWatches` request may be in flight from the client
 * to the server.
 */
function onlyUnrestored(stateSlots: StateSlots, client: number, server: number): Effect {
  const { slot, channel } = stateSlots.channelFrom(client, server, 0);
  return stateSlots.effect('only unrestored', slot, (value) =>
    eventsOf(stateSlots, channel.items(value)).some(({ type }) => type === restoreWatches)
      ? disabled
      : value,
  );
}

function eventsOf({ messageTable }: StateSlots, items: readonly number[]): readonly TypedEvent[] {
  return items.map((item) => messageTable.message(messageTable.messageOf(item)).event);
}
