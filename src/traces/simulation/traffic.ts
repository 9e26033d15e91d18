import type { MessageActionKind } from '../../engine/system/action-table.ts';
import type { Change } from '../../engine/verdict/trace.ts';
import { unreachable } from '../../base/errors.ts';
import { separates, type Partition } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import type { Envelope } from '../../protocol/role.ts';
import type { ReferenceState } from '../../engine/reference/reference-state.ts';
import { Reference } from '../../engine/reference/reference.ts';
import { canonical } from '../../protocol/plain-data.ts';
import { networkBetween, shareQueue } from '../../protocol/server.ts';
import type { Action } from '../../engine/system/action.ts';
import type { Step, TakenStep } from './step.ts';

/**
 * One message of a run. It is the same object in every step, which distinguishes it from equal
 * messages. States can't make that distinction.
 */
export interface TrackedMessage {
  readonly envelope: Envelope;
  /** A key that is the same for equal messages. */
  readonly key: string;
  /** The number of the step that sent or duplicated it; 0 if it was in flight initially. */
  readonly sentIn: number;
  /** For a duplicate, the original. */
  readonly copyOf: TrackedMessage | undefined;
}

/** What a step does to messages. */
export interface Traffic {
  /**
   * The messages that the step sends or duplicates. For an initial state, the messages in flight.
   */
  readonly sent: readonly TrackedMessage[];
  /** The message that the step delivers. It stays in flight if the network keeps messages. */
  readonly received?: TrackedMessage;
  /** The message that overtakes the earlier ones in its queue. */
  readonly overtaking?: TrackedMessage;
  /**
   * The messages that the step loses, including those that a partition drops when they are sent.
   */
  readonly lost: readonly TrackedMessage[];
  /**
   * The messages in flight after the step, in sending order or, in a FIFO network, in queue order.
   */
  readonly inFlight: readonly TrackedMessage[];
}

/**
 * Follows the messages through a step.
 *
 * Equal messages on the same channel are indistinguishable, so the first one sent counts as the
 * first one delivered. In a `set` network, sending a message that is already in flight does not
 * create a new one.
 *
 * Cost: a comparison with the messages in flight for each one that is sent, delivered or lost.
 */
export function trafficOf(step: Step): Traffic {
  const made = (envelope: Envelope, copyOf?: TrackedMessage): TrackedMessage => {
    return { envelope, key: trafficKey(envelope), sentIn: step.depth, copyOf };
  };
  if (!step.isTaken()) {
    const sent = step.state.messages.map((envelope) => made(envelope));
    return { sent, lost: [], inFlight: sent };
  }
  const { action, changes, state } = step.taken;
  const inFlight = [...step.before.traffic.inFlight];
  const sent = messagesIn(changes, 'sent').map((envelope) => made(envelope));
  const gone = messagesIn(changes, 'gone').map((envelope) => made(envelope));
  // A restart or a reordering can change an internal mark of a message. That looks like a removal
  // and a send, but it is the same message.
  if (['restart', 'reorder'].includes(begunIn(action).kind))
    for (const marked of [...sent]) if (remove(gone, marked)) remove(sent, marked);
  const copies: TrackedMessage[] = [];
  const lost: TrackedMessage[] = [];
  const begun = begunIn(action);
  const affected = 'from' in begun ? affectedBy(step.model, begun, inFlight) : undefined;
  if ('from' in begun && affected !== undefined) {
    const place = inFlight.indexOf(affected);
    const change = changeInFlight(begun.kind, step, affected.envelope);
    if (change === 'overtakes') {
      inFlight.unshift(...inFlight.splice(place, 1));
    } else if (change === 'copied') {
      // In a queue, the copy is directly behind the original.
      copies.push(made(affected.envelope, affected));
      inFlight.splice(place + 1, 0, ...copies);
      remove(sent, affected);
    } else if (change !== 'stays') {
      inFlight.splice(place, 1);
      if (change === 'lost') lost.push(affected);
      if (!remove(gone, affected)) {
        // The delivered message is still in flight, so the receiver must have sent itself an equal
        // one.
        const keys = state.messages.map(trafficKey);
        sent.push(made(affected.envelope));
        sent.sort((one, other) => keys.lastIndexOf(one.key) - keys.lastIndexOf(other.key));
      }
    }
  }
  for (const { key } of gone) {
    const last = inFlight.findLastIndex((one) => one.key === key);
    if (last >= 0) lost.push(...inFlight.splice(last, 1));
  }
  const neverInFlight = action.kind === 'partition' ? [] : step.cutOff.map((one) => made(one));
  return {
    sent: [...copies, ...sent, ...neverInFlight],
    ...(affected && step.isDelivery && { received: affected }),
    ...(affected && begun.kind === 'reorder' && { overtaking: affected }),
    lost: [...lost, ...neverInFlight],
    inFlight: [...inFlight, ...sent],
  };
}

/**
 * The action that a step begins with: for a crash during a step, the interrupted action, whose
 * message was already received.
 */
export function begunIn(action: Action): Action {
  return action.kind === 'crash' ? (action.during?.action ?? action) : action;
}

/** A text that is the same for equal messages. */
export function trafficKey(envelope: Envelope): string {
  const marks = { fromEarlierLife: null, lateConnection: null, lateConnections: null };
  return canonical({ ...envelope, ...marks }, 'a message');
}

/** The messages that are in flight only after some changes, or only before them. */
export function messagesIn(changes: readonly Change[], kind: 'sent' | 'gone'): readonly Envelope[] {
  return changes.flatMap((change) => (change.kind === kind ? [change.message] : []));
}

/** Removes one of the messages that equal this one. Returns whether there was one. */
function remove(messages: TrackedMessage[], { key }: TrackedMessage): boolean {
  const at = messages.findIndex((one) => one.key === key);
  if (at >= 0) messages.splice(at, 1);
  return at >= 0;
}

/**
 * The message that an action affects: the first of equal ones, or the one at a position in the
 * queue.
 */
function affectedBy(
  model: Model,
  { from, process: to, message, place }: Extract<Action, { readonly from: string }>,
  inFlight: readonly TrackedMessage[],
): TrackedMessage | undefined {
  if (place === undefined) {
    const key = trafficKey({ ...message, from, to });
    return inFlight.find((one) => one.key === key);
  }
  const named = { type: message.type, from, to };
  return inFlight.filter(({ envelope }) => shareQueue(model, envelope, named))[place - 1];
}

/** The messages whose sender and receiver a partition separates. */
export function across(partition: Partition, messages: readonly Envelope[]): readonly Envelope[] {
  return messages.filter(({ from, to }) => separates(partition, from, to));
}

/**
 * A state of the reference interpreter, with two interpreters that can step from it: one whose
 * partitions drop messages, and one whose partitions hold them.
 */
export interface Replayed {
  readonly dropping: Reference;
  readonly holding: Reference;
  readonly state: ReferenceState;
}

/**
 * Takes a step again with the reference interpreter. `before` is the result for the step before.
 */
export function replayed(step: Step, before: Replayed | undefined): Replayed {
  if (step.isTaken() && before !== undefined) {
    return { ...before, state: before.dropping.apply(before.state, step.taken.action) };
  }
  const dropping = new Reference(step.model);
  const holding = new Reference(withHeldMessages(step.model));
  return { dropping, holding, state: dropping.start(step.choice) };
}

function withHeldMessages(model: Model): Model {
  const { partition } = model.faults;
  if (partition === undefined) return model;
  return { ...model, faults: { ...model.faults, partition: { ...partition, messages: 'held' } } };
}

/**
 * The messages that would be in flight after a step if partitions held messages instead of dropping
 * them. Those that a partition drops when they are sent are in no state, so this is the only way to
 * find them.
 */
export function inFlightIfHeld(
  { taken }: TakenStep,
  { holding, state }: Replayed,
): readonly Envelope[] {
  const { inFlight } = holding.apply(state, taken.action);
  return inFlight.map(({ from, to, message }) => ({ ...message, from, to }));
}

/** What happens to the message in flight that an action names. */
function changeInFlight(kind: MessageActionKind, step: Step, message: Envelope) {
  switch (kind) {
    case 'deliver':
      return networkBetween(step.model, message).delivery === 'keeps' ? 'stays' : 'consumed';
    case 'drop':
      return 'lost';
    case 'duplicate':
      return step.isDelivery ? 'stays' : 'copied';
    case 'reorder':
      return 'overtakes';
    default:
      return unreachable(kind);
  }
}
