import { FaultlineError } from '../../base/errors.ts';
import { absent, PairMap } from '../explore/pair-map.ts';
import { eventText } from './action.ts';
import type { Inference } from './live-messages.ts';
import type { NumberedStep, ProcessTable } from './process-table.ts';
import type { StateSlots } from './state-slots.ts';

type Context = Readonly<Record<string, unknown>>;

/** A message and a local state of its receiver, both by number. */
export interface MessageAt {
  readonly process: number;
  readonly local: number;
  readonly message: number;
}

/** A local state in which a message that was dropped could still be in flight. */
export interface DroppedAt extends MessageAt {
  /**
   * The receiver's previous local state, and the number of the action that led from there to this
   * one. Undefined in the state in which the message was dropped.
   */
  readonly after?: { readonly earlier: DroppedAt; readonly action: number | undefined };
}

/** What is known about the local states of one process. */
class Receiver {
  /** For each local state and message, 1 if the message is dropped as obsolete, otherwise 0. */
  readonly answers = new PairMap();
  /** For each local state and inbox, the inbox without obsolete messages. */
  readonly inboxes = new PairMap();
  /** For each local state, its successors, each with the number of an action that leads there. */
  readonly next: Map<number, number | undefined>[] = [];
  /** For each local state, the messages that were dropped there or earlier. */
  readonly dropped: Map<number, DroppedAt>[] = [];
}

/**
 * Drops obsolete messages from their inboxes, and verifies that they are obsolete. Either roles
 * declare them, or they are inferred: a message without an effect is assumed to be obsolete, unless
 * it is known to have one later.
 *
 * A message is dropped when it could be delivered, so dropping it is the same as a delivery without
 * an effect. It could also stay in flight and arrive later. So its delivery is computed in every
 * local state that the receiver reaches from there, also after crashes.
 *
 * Cost: one lookup for each move of a process slot value. One local step for each local state and
 * message dropped before it, which a search that keeps the messages would compute, too.
 */
export class ObsoleteMessages {
  /**
   * The first case in which a dropped message would have had an effect. If there is one, the search
   * has missed states.
   */
  wrong: DroppedAt | undefined;
  /** The dropped messages, by number, each with the first local state in which it was dropped. */
  readonly dropped = new Map<number, MessageAt>();
  /** Whether a chart has taken a transition on a dropped message, without any effect. */
  isAnyTaken = false;
  /** Called each time that a role's `obsolete` function has been evaluated. */
  onAnswer: ((asked: MessageAt) => void) | undefined;
  /** Called for each local state in which a dropped message has been verified to have no effect. */
  onFollow: ((reached: DroppedAt) => void) | undefined;
  /**
   * Under symmetry, all permutations of a message and a local state. The message must be obsolete
   * in all of them or in none.
   */
  orbitOf: (asked: MessageAt) => readonly MessageAt[] = (asked) => [asked];
  /** The number of deliveries that were verified. */
  followedCount = 0;
  readonly #stateSlots: StateSlots;
  readonly #inference: Inference | undefined;
  /**
   * What is known about each receiver. Undefined for a process whose messages are never dropped.
   */
  readonly #receivers: readonly (Receiver | undefined)[];

  /**
   * @param inference - If given, obsolete messages are inferred, and the roles' `obsolete`
   * functions are ignored.
   */
  constructor(stateSlots: StateSlots, inference?: Inference) {
    this.#stateSlots = stateSlots;
    this.#inference = inference;
    this.#receivers = stateSlots.model.processes.map(
      ({ obsolete }) => (inference ?? obsolete) && new Receiver(),
    );
  }

  /** An estimate of the memory. */
  get bytes(): number {
    return this.#receivers.reduce(
      (sum, one) =>
        sum +
        (one
          ? one.answers.entries.byteLength + one.inboxes.entries.byteLength + 300 * one.next.length
          : 0),
      150 * this.followedCount,
    );
  }

  /** The inbox without the messages that are obsolete in a local state. */
  without(process: number, local: number, inbox: number): number {
    const receiver = this.#receivers[process];
    if (receiver === undefined || inbox === 0) return inbox;
    const known = receiver.inboxes.get(local, inbox);
    if (known !== absent) return known;
    const { inboxes } = this.#stateSlots;
    const rest = inboxes.keep(inbox, (message) => !this.drops({ process, local, message }));
    receiver.inboxes.set(local, inbox, rest);
    return rest;
  }

  /**
   * Whether a message is dropped in a local state. If so, its verification begins.
   *
   * @throws FaultlineError `FL409` if the role's function throws an error or doesn't return a
   *   boolean.
   */
  drops(asked: MessageAt): boolean {
    const { process, local, message } = asked;
    const known = this.#receivers[process]!.answers.get(local, message);
    if (known !== absent) return known === 1;
    if (this.#inference !== undefined) return this.#infer(asked, this.#inference);
    const isDropped = this.#canArrive(asked) && this.#isDeclared(asked);
    this.#answer(asked, isDropped);
    this.onAnswer?.(asked);
    return isDropped;
  }

  #answer(asked: MessageAt, isDropped: boolean): void {
    const { process, local, message } = asked;
    this.#receivers[process]!.answers.set(local, message, Number(isDropped));
    if (!isDropped) return;
    if (!this.dropped.has(message)) this.dropped.set(message, asked);
    this.follow([asked]);
  }

  #infer(asked: MessageAt, { live, keptTypes }: Inference): boolean {
    const { messageTable } = this.#stateSlots;
    const { type } = messageTable.message(asked.message).event;
    if (keptTypes.has(type) || !this.#canArrive(asked)) {
      this.#answer(asked, false);
      return false;
    }
    const isLive = ({ process, local, message }: MessageAt) =>
      live[process]!.has(this.#keyOf(process, local), messageTable.message(message).key);
    if (!isLive(asked) && this.hasEffect(asked)) this.#noteLive(asked);
    const orbit = this.orbitOf(asked);
    const isDropped = !orbit.some(isLive);
    for (const image of orbit) this.#answer(image, isDropped);
    return isDropped;
  }

  #noteLive({ process, local, message }: MessageAt): void {
    const { key } = this.#stateSlots.messageTable.message(message);
    this.#inference?.live[process]!.add(this.#keyOf(process, local), key);
  }

  /**
   * The key of the chart's state in a local state. The key leaves out faults and clocks, so that
   * what is learned about a message applies for all of their values.
   */
  #keyOf(process: number, local: number): number {
    return this.#table(process).locals.keyOf(local);
  }

  /**
   * Notes that a process can get from one local state to another.
   *
   * @param action - The number of the action. Undefined for a change from outside, such as a tick.
   */
  noteChange(process: number, from: number, to: number, action?: number): void {
    const receiver = this.#receivers[process];
    if (receiver === undefined || from === to) return;
    const next = (receiver.next[from] ??= new Map());
    if (next.has(to)) return;
    next.set(to, action);
    this.#inference?.live[process]!.addStep(this.#keyOf(process, from), this.#keyOf(process, to));
    const dropped = [...(receiver.dropped[from]?.values() ?? [])];
    this.follow(dropped.map((earlier) => ({ ...earlier, local: to, after: { earlier, action } })));
  }

  /**
   * Verifies that dropped messages have no effect in the given local states, or in any local state
   * that can follow.
   */
  follow(open: DroppedAt[]): void {
    // The list grows during the loop.
    for (const earlier of open) {
      const { process, local, message } = earlier;
      const { dropped, next } = this.#receivers[process]!;
      const known = (dropped[local] ??= new Map());
      // If obsolete messages are inferred, continue after a wrong drop, to learn more for the next
      // search.
      if (known.has(message) || (this.wrong && !this.#inference)) continue;
      known.set(message, earlier);
      this.followedCount += 1;
      if (this.hasEffect(earlier)) {
        this.#refute(earlier);
        continue;
      }
      this.onFollow?.(earlier);
      for (const [later, action] of next[local] ?? []) {
        if (dropped[later]?.has(message) === true) continue;
        open.push({ process, local: later, message, after: { earlier, action } });
      }
    }
  }

  /**
   * Records that a dropped message has an effect, and marks it as live in every state since it was
   * dropped. Under symmetry, these states can belong to different processes.
   */
  #refute(wrong: DroppedAt): void {
    this.wrong ??= wrong;
    for (let at: DroppedAt | undefined = wrong; at !== undefined; at = at.after?.earlier) {
      this.#noteLive(at);
    }
  }

  #canArrive({ process, local, message }: MessageAt): boolean {
    const { alive, paused, blockedSenders } = this.#table(process).local(local);
    const { from } = this.#stateSlots.messageTable.message(message);
    return alive && !paused && !blockedSenders.includes(from);
  }

  /** Whether a message can arrive in a local state, and then changes, sends or starts anything. */
  hasEffect(delivered: MessageAt): boolean {
    if (!this.#canArrive(delivered)) return false;
    const orders = this.#stateSlots.ordersOf(delivered.message);
    return orders.some((message) => this.#hasEffectAsSent({ ...delivered, message }));
  }

  #hasEffectAsSent(delivered: MessageAt): boolean {
    const outcome = this.delivery(delivered);
    if (outcome instanceof FaultlineError) return true;
    const { emissions, timersStarted, actorsStarted, taken } = outcome.step;
    this.isAnyTaken ||= taken;
    const started = timersStarted.length + actorsStarted.length;
    return outcome.next !== delivered.local || emissions.length + started > 0;
  }

  /** The step that delivers a message, or the error that the chart causes in it. */
  delivery({ process, local, message }: MessageAt): NumberedStep | FaultlineError {
    const { trigger } = this.#stateSlots.messageTable.message(message);
    try {
      return this.#table(process).take(local, trigger);
    } catch (error) {
      if (error instanceof FaultlineError) return error;
      throw error;
    }
  }

  #isDeclared({ process, local, message }: MessageAt): boolean {
    const table = this.#table(process);
    const { obsolete, role } = table.declaration;
    const { event } = this.#stateSlots.messageTable.message(message);
    const refuse = (what: string, cause?: unknown) =>
      new FaultlineError(
        'FL409',
        `The function "obsolete" of the role "${role}" ${what} for the message ${eventText(event)}.`,
        'let it return true or false for every message that the role receives.',
        { cause },
      );
    const { snapshot } = table.local(local).state;
    let answer: unknown;
    try {
      answer = obsolete!(snapshot.context as Context, event, snapshot);
    } catch (error) {
      throw refuse(`threw "${error instanceof Error ? error.message : String(error)}"`, error);
    }
    if (typeof answer === 'boolean') return answer;
    throw refuse(`returned ${String(answer)}`);
  }

  #table(process: number): ProcessTable {
    return this.#stateSlots.processes[process]!;
  }
}
