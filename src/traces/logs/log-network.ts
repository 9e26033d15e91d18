import type { Model } from '../../protocol/model.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { networkBetween, overtakesAll } from '../../protocol/server.ts';
import type { Action, EventData } from '../../engine/system/action.ts';
import { queueFor, messageKey, ordersFrom } from '../../engine/reference/reference-network.ts';
import type { ReferenceMessage, ReferenceState } from '../../engine/reference/reference-state.ts';
import type { OptionalKind } from './logged-event.ts';

/**
 * More messages in flight to one process than this count as lost, if the network may lose messages.
 */
const inFlightMax = 1000;
/**
 * The maximum number of messages to one process that were received, or may have been, and can
 * arrive again.
 */
const repeatedMax = 100;

/**
 * The network of a model while a log is followed. It finds the actions that deliver a logged
 * message, and limits how many messages stay in flight.
 */
export class LogNetwork {
  /** The processes to which so many messages were in flight that the oldest were forgotten. */
  readonly forgottenFor = new Set<ProcessId>();
  readonly #model: Model;
  readonly #unlogged: ReadonlySet<OptionalKind | 'answer'>;
  /** The messages in flight that were received before. */
  readonly #repeatable = new WeakSet<ReferenceMessage>();

  /** @param unlogged - The kinds of steps that the log leaves out. */
  constructor(model: Model, unlogged: ReadonlySet<OptionalKind | 'answer'>) {
    this.#model = model;
    this.#unlogged = unlogged;
  }

  /** The actions that deliver a message in flight; undefined if it isn't. */
  deliveryOf(
    state: ReferenceState,
    received: EventData,
    to: ProcessId,
    prefersLoss = false,
  ): readonly Action[] | undefined {
    const { from, ...logged } = received;
    const key = messageKey(String(from), to, logged);
    const message = this.sentByRules(state, received, to) ?? logged;
    return this.deliveryByKey(state, { from: String(from), to, message, key }, prefersLoss);
  }

  deliveryByKey(
    state: ReferenceState,
    { from: sender, to, message, key: wanted }: Omit<ReferenceMessage, 'due' | 'isReceived'>,
    prefersLoss = false,
  ): readonly Action[] | undefined {
    const channel = queueFor(this.#model, state, { from: sender, to, message });
    const mayArriveSo = (sent: EventData) =>
      ordersFrom(this.#model, sender, sent)
        .slice(1)
        .some((order) => messageKey(sender, to, order) === wanted);
    const at = channel.findIndex((queued) => queued.key === wanted || mayArriveSo(queued.message));
    if (at < 0) return undefined;
    const { key, message: sent } = channel[at]!;
    const subject = {
      process: to,
      from: sender,
      ...(key === wanted ? { message } : { message: sent, received: message }),
    };
    const { order, loss, duplication, reordering, delivery } = networkBetween(this.#model, {
      from: sender,
      to,
    });
    if (order === 'fifo') {
      const isLate = at > 0 && reordering !== undefined && !(prefersLoss && loss !== undefined);
      // The messages ahead of it were lost, or it has overtaken them.
      const envelopeOf = (one: EventData) => ({ ...one, from: sender, to });
      const ahead = (isLate || loss === undefined ? [] : channel.slice(0, at)).filter(
        (one) => !overtakesAll(this.#model, envelopeOf(sent), [envelopeOf(one.message)]),
      );
      return [
        ...(isLate ? [{ kind: 'reorder', ...subject } as const] : []),
        ...ahead.map((one) => {
          return { kind: 'drop', process: to, from: sender, message: one.message } as const;
        }),
        { kind: 'deliver', ...subject },
      ];
    }
    // A message that can arrive twice stays in flight, in case it does.
    const staysInFlight = duplication !== undefined && delivery !== 'keeps';
    const copies: readonly Action[] = staysInFlight ? [{ kind: 'duplicate', ...subject }] : [];
    return [...copies, { kind: 'deliver', ...subject }];
  }

  /** The network over which a received message has come. */
  networkFor({ from }: EventData, to: ProcessId) {
    return networkBetween(this.#model, { from: String(from), to });
  }

  /**
   * A received message as the chart understands it, if its sender has log rules. Of equal ones in
   * the log, the last counts.
   */
  sentByRules(state: ReferenceState, { from, ...message }: EventData, to: ProcessId) {
    if (this.#model.processes.find(({ id }) => id === from)?.logRules === undefined)
      return undefined;
    const key = messageKey(String(from), to, message);
    return state.inFlight.findLast((one) => one.key === key)?.message;
  }

  /** Notes that a message stays in flight only in case it arrives again. */
  noteRepeatable(state: ReferenceState, { from, ...message }: EventData, to: ProcessId): void {
    const { duplication, delivery } = networkBetween(this.#model, { from: String(from), to });
    if (duplication === undefined && delivery !== 'keeps') return;
    const key = messageKey(String(from), to, message);
    const left = state.inFlight.findLast((one) => one.key === key);
    if (left !== undefined) this.#repeatable.add(left);
  }

  /**
   * Forgets the oldest messages that were received, and the oldest ones that the network may have
   * lost.
   */
  pruned(state: ReferenceState): ReferenceState {
    const { loss, duplication, delivery } = this.#model.network;
    const isReceiptLogged = !this.#unlogged.has('received');
    const mayRemain = (loss ?? duplication) !== undefined || delivery === 'keeps';
    if ((!mayRemain && isReceiptLogged) || state.inFlight.length <= repeatedMax) return state;
    const left = new Map<string, number>();
    const keys = new Set<string>();
    const inFlight = state.inFlight.toReversed().filter((letter) => {
      // A message that can arrive any number of times need not be in flight twice.
      const isKeptOnce =
        duplication !== undefined || networkBetween(this.#model, letter).delivery === 'keeps';
      if (isKeptOnce && keys.size === keys.add(letter.key).size) return false;
      const isRepeated = !isReceiptLogged || this.#repeatable.has(letter);
      const group = `${letter.to} ${isRepeated}`;
      const count = (left.get(group) ?? 0) + 1;
      left.set(group, count);
      const isKept = count <= (isRepeated ? repeatedMax : inFlightMax);
      if (!isKept) this.forgottenFor.add(letter.to);
      return isKept;
    });
    return inFlight.length === state.inFlight.length
      ? state
      : { ...state, inFlight: inFlight.reverse() };
  }
}
