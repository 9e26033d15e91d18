/**
 * The network of the reference interpreter: sending, queues, and the loss, duplication and
 * reordering of messages.
 */
import type { FaultKindOn } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { canonical } from '../../protocol/plain-data.ts';
import { transportedCopy } from '../../protocol/values/copies.ts';
import {
  isConnection,
  hasConcurrentCalls,
  networkBetween,
  overtakesAll,
  queueIndex,
  requireRequest,
  serverTraits,
} from '../../protocol/server.ts';
import type { Action, EventData } from '../system/action.ts';
import { listOrders } from '../system/any-order.ts';
import { overtaking } from '../../protocol/late-requests.ts';
import {
  isLossReport,
  isNeverLostSilently,
  networkLossReport,
  remainderOf,
  reportIndex,
} from '../../protocol/loss-reports.ts';
import { isClosed, isClosing } from './reference-servers.ts';
import {
  channelOf,
  addressed,
  isCut,
  type ReferenceMessage,
  type ReferenceModel,
  type ReferenceState,
} from './reference-state.ts';
import { isSpared, spendBudget } from './reference-budgets.ts';
import { suspecting, withLoss } from './reference-timers.ts';

/** The state after a message is sent. */
export function withMessageSent(
  model: ReferenceModel,
  state: ReferenceState,
  from: string,
  event: EventData,
): ReferenceState {
  const { to, message, key } = transported(event, from);
  const { symbols } = model;
  if (symbols === undefined) requireRequest(model, { ...message, from, to });
  if (model.network.order === 'set') {
    // A connection merges a new message only with an equal one directly ahead of it in the queue.
    const rivals = isConnection(model, { from, to })
      ? queueFor(model, state, { from, to, message }).slice(-1)
      : state.inFlight;
    const isSame = (queued: ReferenceMessage) =>
      queued.key === key ||
      symbols?.isSameData([queued.from, queued.to, queued.message], [from, to, message]);
    if (rivals.some(isSame)) return state;
  }
  const drops = model.faults.partition?.messages === 'dropped';
  const isLost = isClosed(model, state, from, to);
  const noticed = isLost ? suspecting(model, state, to, from) : state;
  const isAcross = drops && isCut(state, from, to);
  const next = isAcross && !isCut(state, to, from) ? suspecting(model, noticed, from, to) : noticed;
  if (isLost || (isAcross && !isNeverLostSilently(model, { ...message, from, to }))) return next;
  return { ...next, inFlight: [...next.inFlight, newMessage(model, from, event)] };
}

/** A message that is newly in flight. */
export function newMessage({ time }: Model, from: string, event: EventData): ReferenceMessage {
  const { to, message, key } = transported(event, from);
  return { from, to, message, key, due: time.delayMax ?? Infinity, isReceived: false };
}

type Transported = Pick<ReferenceMessage, 'from' | 'to' | 'message' | 'key'>;

/**
 * The last message that was made from each emitted event. A step that is reused emits the same
 * frozen objects again.
 */
const lastTransported = new WeakMap<EventData, Transported>();

function transported(event: EventData, from: string): Transported {
  const known = lastTransported.get(event);
  if (known?.from === from) return known;
  // The network sets the sender, so a `from` in the message is ignored.
  const { to, from: _from, ...sent } = event as EventData & { readonly to: string };
  const message = transportedCopy<EventData>(sent);
  const made = { from, to, message, key: messageKey(from, to, message) };
  if (Object.isFrozen(event)) lastTransported.set(event, made);
  return made;
}

/** A text key for a message between two processes. */
export function messageKey(from: string, to: string, message: EventData): string {
  return JSON.stringify([from, to, canonical(message, `the message "${message.type}"`)]);
}

/** An action on a message in flight. */
export type ActionOnMessage = Action & { readonly kind: 'deliver' | FaultKindOn<'message'> };

/** The state after a message is dropped, duplicated or moved to the head of its queue. */
export function networkFault(
  model: Model,
  state: ReferenceState,
  action: ActionOnMessage,
): ReferenceState | undefined {
  const queued = queuedMessageOf(model, state, action);
  const { kind, process } = action;
  if (queued === undefined || kind === 'deliver') return undefined;
  if (kind === 'reorder' && isConnection(model, queued)) return overtaken(model, state, queued);
  if (isSpared(model, kind, process)) return undefined;
  if (isClosing(model, queued) || isLossReport(model, addressed(queued))) return undefined;
  const { inFlight } = state;
  const rest = inFlight.filter((other) => other !== queued);
  const used = spendBudget(model, state, kind, process);
  switch (kind) {
    case 'drop':
      return used && withLoss(model, lostInNetwork(model, used, queued), action.from, process);
    case 'duplicate': {
      const doubled = inFlight.flatMap((one) => (one === queued ? [one, { ...one }] : [one]));
      return used && { ...used, inFlight: doubled };
    }
    case 'reorder': {
      const [head] = queueFor(model, state, queued);
      if (model.network.order !== 'fifo' || head === queued) return undefined;
      return used && { ...used, inFlight: [queued, ...rest] };
    }
  }
}

/** The state without a message, and with the report of its loss if its client gets one. */
export function lostInNetwork(
  model: Model,
  state: ReferenceState,
  queued: ReferenceMessage,
): ReferenceState {
  const rest = inFlightAfterLoss(model, state, queued);
  const report = networkLossReport(model, addressed(queued));
  if (report === undefined || isClosed(model, state, report.from, report.to))
    return { ...state, inFlight: rest };
  const added = newMessage(model, report.from, { ...report });
  const replies = queueFor(model, state, added);
  const ahead = replies.includes(queued) ? replies.slice(0, replies.indexOf(queued)) : replies;
  const events = ahead.map(({ message }) => message);
  const previous = ahead[reportIndex(report, events) - 1];
  const at = previous === undefined ? 0 : rest.indexOf(previous) + 1;
  return { ...state, inFlight: rest.toSpliced(at, 0, added) };
}

/** The messages in flight after one is lost. A write can leave a message in its place. */
export function inFlightAfterLoss(
  model: Model,
  state: ReferenceState,
  queued: ReferenceMessage,
): readonly ReferenceMessage[] {
  const queue = queueFor(model, state, queued);
  const ahead = queue.slice(0, queue.indexOf(queued)).map(({ message }) => message);
  const remainder = remainderOf(model, addressed(queued), ahead);
  const left = remainder && {
    ...newMessage(model, queued.from, { ...remainder }),
    due: queued.due,
  };
  return state.inFlight.flatMap((one) => (one === queued ? (left ?? []) : one));
}

/**
 * The state after a request of a restarted client has overtaken the requests that it sent before
 * the restart. Undefined if it can't.
 */
function overtaken(
  model: Model,
  state: ReferenceState,
  queued: ReferenceMessage,
): ReferenceState | undefined {
  const { from, to } = queued;
  const traits = serverTraits(model, to)?.lateRequests;
  if (traits === undefined) return undefined;
  const queue = queueFor(model, state, queued);
  const messages = queue.map(({ message }) => message);
  const after = overtaking(traits, from, messages, queue.indexOf(queued))?.map(({ at, fields }) => {
    if (fields === undefined) return queue[at]!;
    const { message, key } = newMessage(model, from, { ...messages[at]!, ...fields, to });
    return { ...queue[at]!, message, key };
  });
  const others = state.inFlight.filter((one) => !queue.includes(one));
  return after && { ...state, inFlight: [...others, ...after] };
}

/**
 * The messages in the queue to which a message belongs. In a network without queues, all messages
 * from its sender to its receiver.
 */
export function queueFor(
  model: Model,
  state: ReferenceState,
  { from, to, message }: Pick<ReferenceMessage, 'from' | 'to' | 'message'>,
): readonly ReferenceMessage[] {
  const indexFor = ({ type }: EventData) => queueIndex(model, { type, from, to });
  const index = indexFor(message);
  return channelOf(state, from, to).filter((other) => indexFor(other.message) === index);
}

/**
 * Whether a message is the head of its queue, or a concurrent call that can overtake all messages
 * ahead of it.
 */
export function canArriveNext(
  model: Model,
  state: ReferenceState,
  queued: ReferenceMessage,
): boolean {
  const queue = queueFor(model, state, queued);
  if (queue[0] === queued) return true;
  if (!hasConcurrentCalls(model, queued)) return false;
  const ahead = queue.slice(0, queue.indexOf(queued));
  return overtakesAll(model, addressed(queued), ahead.map(addressed));
}

/**
 * The forms in which a message can arrive: one for each order of its `anyOrder` list, with the
 * original first.
 */
export function ordersFrom(model: Model, from: string, message: EventData): readonly EventData[] {
  const sender = model.processes.find(({ id }) => id === from);
  return sender === undefined ? [message] : listOrders(sender, message);
}

/** The state after one more duplicate to a process; undefined when this is not allowed. */
export function duplicated(
  model: Model,
  state: ReferenceState,
  to: string,
): ReferenceState | undefined {
  return isSpared(model, 'duplicate', to) ? undefined : spendBudget(model, state, 'duplicate', to);
}

/** The message that an action refers to. Among equal messages, the one that is due first. */
export function queuedMessageOf(
  model: Model,
  state: ReferenceState,
  { from, process, message, place }: ActionOnMessage,
): ReferenceMessage | undefined {
  const channel = queueFor(model, state, { from, to: process, message });
  // Actions generated from a state contain the same message object, whose key is already known.
  const same = channel.find((queued) => queued.message === message);
  const key = same?.key ?? messageKey(from, process, message);
  const equal = channel.filter(
    (queued, at) => queued.key === key && (place === undefined || place === at + 1),
  );
  if (networkBetween(model, { from, to: process }).order === 'fifo') return equal[0];
  return equal.toSorted((left, right) => left.due - right.due)[0];
}
