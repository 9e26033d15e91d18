import { sameSlots } from '../../engine/explore/transition-system.ts';
import {
  ChannelMoves,
  environmentMoves,
  InboxMoves,
} from '../../engine/system/environment-moves.ts';
import { PairMoves } from '../../engine/system/pair-moves.ts';
import type { Effect, Move } from '../../engine/system/move-arena.ts';
import type { System } from '../../engine/system/system.ts';
import { noMessage, type BagChange } from './bag.ts';

/**
 * A *control state*: everything in a state except the multiset (bag) of messages in flight. It has
 * the local states, monitors, fault budgets and ordered queues, and also the messages that a
 * property reads.
 */
export interface Control {
  /** The position of this control state in `Controls.all`. */
  readonly index: number;
  readonly slots: number[];
  readonly hash: number;
  /** The next control state with the same hash, which forms a chain in the hash table. */
  readonly next: Control | undefined;
}

/**
 * A *move* (a transition rule, such as "the server, while idle, receives this request"), split into
 * its effect on the messages in flight and its effect on the rest of the state.
 */
export interface ControlMove extends Move, BagChange {
  /**
   * The index in the state array of the process, channel or environment that acts. `value` is the
   * entry at that index before the step.
   */
  readonly slot: number;
  readonly value: number;
  /** Whether the step only loses a message in flight. */
  readonly isLoss: boolean;
  /**
   * Whether the covering search has found this step enabled in some state. Only then does it count
   * as exercised in the coverage report.
   */
  isEnabled: boolean;
}

/**
 * A step from a specific control state: its action, its effect on the messages in flight, and the
 * control state that it leads to.
 */
export interface ControlStep extends BagChange {
  readonly action: number;
  readonly to: Control;
}

/**
 * One entry of the state array, such as a process with its inbox, split in two: the `value` that
 * remains in the control state, and the ids of the unordered messages in `sent`.
 */
interface Split {
  readonly value: number;
  readonly sent: readonly number[];
}

const ascending = (left: number, right: number) => left - right;

/**
 * Stores the control states of a covering search, and finds their moves (transition rules). It has
 * no semantics of its own: all moves come from the system.
 */
export class Controls {
  readonly all: Control[] = [];
  /** All moves (transition rules) that were computed so far. */
  readonly moves: ControlMove[] = [];
  readonly system: System;
  /**
   * Whether an unordered message in flight contains a timestamp that ages. Such a message changes
   * with each tick, so it can't be kept apart from the control state, and the covering search is
   * invalid.
   */
  hasStampedBag = false;
  readonly #readTypes: ReadonlySet<string>;
  readonly #byHash = new Map<number, Control>();
  readonly #pair: PairMoves;
  readonly #inbox: InboxMoves;
  readonly #channel: ChannelMoves;
  /**
   * Caches, by index in the state array and then by the entry there. `#own` has the moves
   * (transition rules) that need no unordered message, `#received` those for each message, and
   * `#splits` the entry split into control state and unordered messages.
   */
  readonly #own: (readonly ControlMove[])[][] = [];
  readonly #received: Map<number, readonly ControlMove[]>[][];
  readonly #splits: Split[][];

  /**
   * @param readTypes - The types of messages that properties read. These messages stay in the
   *   control state, so that their exact numbers are known.
   */
  constructor(system: System, readTypes: ReadonlySet<string>) {
    const { steps } = system.moves;
    this.system = system;
    this.#readTypes = readTypes;
    this.#pair = new PairMoves(steps);
    this.#inbox = new InboxMoves(steps);
    this.#channel = new ChannelMoves(steps);
    this.#received = system.stateSlots.processes.map(() => []);
    this.#splits = system.stateSlots.processes.map(() => []);
  }

  /**
   * Splits a whole state into a control state and the unordered messages in flight. The result has
   * the form of a step without an action, which leads to that control state and sends all these
   * messages.
   */
  arrivalAt(state: Int32Array): ControlStep {
    const splits = [...state].map((value, slot) => this.#split(slot, value));
    const slots = splits.map(({ value }) => value);
    const hash = this.system.stateSlots.tables.hashOf(Int32Array.from(slots));
    const sent = splits.flatMap((split) => split.sent).sort(ascending);
    return { action: -1, taken: noMessage, sent, to: this.#controlWith(slots, hash) };
  }

  /**
   * The moves (transition rules) of a control state that need no unordered message, such as
   * timeouts, stimuli and deliveries from fifo channels.
   */
  movesOf({ slots }: Control): readonly ControlMove[] {
    const moves: ControlMove[] = [];
    for (let slot = 0; slot < slots.length; slot += 1) {
      const value = slots[slot]!;
      this.#own[slot] ??= [];
      const known = this.#own[slot]!;
      known[value] ??= this.#findMoves(slot, value);
      const own = known[value];
      for (const move of own) moves.push(move);
    }
    for (const channel of this.system.stateSlots.channels) {
      const { slot, to } = channel;
      for (const item of this.system.stateSlots.offeredBy(channel, slots[slot] ?? 0)) {
        const find = () =>
          this.#channel
            .delivery(item, slots[to]!, channel)
            .map((move) => this.#divided(to, slots[to]!, move));
        moves.push(...this.#receivedAt(to, slots[to]!).getOrInsertComputed(item, find));
      }
    }
    return moves;
  }

  /**
   * The moves (transition rules) of a control state that deliver, lose or duplicate one unordered
   * message in flight.
   */
  movesOn({ slots }: Control, message: number): readonly ControlMove[] {
    const { stateSlots } = this.system;
    const { to } = stateSlots.messageTable.message(message);
    const value = slots[to]!;
    const received = this.#receivedAt(to, value);
    const known = received.get(message);
    if (known !== undefined) return known;
    const { local, inbox } = stateSlots.pair(to, value);
    const moves = this.#inbox
      .moves(to, { local, inbox: stateSlots.inboxes.add(inbox, message) }, message)
      .map((move) => this.#divided(to, value, move, message));
    received.set(message, moves);
    return moves;
  }

  /**
   * Applies a move (a transition rule) to a control state. Undefined if the move is disabled there,
   * for example because its fault budget is used up.
   */
  take(from: Control, move: ControlMove): ControlStep | undefined {
    const { tables, aging } = this.system.stateSlots;
    const { slot: owner, value, own, action, taken, effects } = move;
    let { sent } = move;
    if (own === value && effects.length === 0) return { action, taken, sent, to: from };
    const slots = from.slots.slice();
    // A fifo channel only gets its entry in the state array when it is first needed, so an older
    // control state may lack some. Add these channels as empty.
    while (slots.length < tables.slotCount) slots.push(0);
    slots[owner] = own;
    let hash = from.hash ^ tables.hashChange(owner, value, own);
    for (const { slot, operator } of effects) {
      const result = tables.apply(operator, slots[slot]!);
      if (result < 0) return undefined;
      const split = this.#split(slot, result);
      if (split.sent.length > 0) sent = [...sent, ...split.sent].sort(ascending);
      hash ^= tables.hashChange(slot, slots[slot]!, split.value);
      slots[slot] = split.value;
    }
    const aged = aging?.normalize(Int32Array.from(slots));
    const to = aged
      ? this.#controlWith([...aged], tables.hashOf(aged))
      : this.#controlWith(slots, hash);
    return { action, taken, sent, to };
  }

  #controlWith(slots: number[], hash: number): Control {
    const next = this.#byHash.get(hash);
    for (let known = next; known !== undefined; known = known.next) {
      if (sameSlots(known.slots, slots)) return known;
    }
    const control = { index: this.all.length, slots, hash, next };
    this.all.push(control);
    this.#byHash.set(hash, control);
    return control;
  }

  #receivedAt(process: number, value: number): Map<number, readonly ControlMove[]> {
    const known = this.#received[process]!;
    known[value] ??= new Map();
    return known[value];
  }

  #findMoves(slot: number, value: number): readonly ControlMove[] {
    const { stateSlots, moves } = this.system;
    const divided = (found: readonly Move[]) =>
      found.map((move) => this.#divided(slot, value, move));
    if (slot < stateSlots.processes.length) return divided(this.#pair.moves(slot, value));
    if (slot === stateSlots.environmentSlot)
      return divided(environmentMoves(stateSlots, moves.steps.actions, value));
    const channel = stateSlots.channels.find((one) => one.slot === slot);
    return channel === undefined ? [] : divided(this.#channel.faults(channel, value));
  }

  #divided(slot: number, value: number, move: Move, taken = noMessage): ControlMove {
    const own = this.#split(slot, move.own);
    const sent = [...own.sent];
    const effects: Effect[] = [];
    for (const effect of move.effects) {
      // Most effects only add a message to an inbox, whatever the receiver's state. Applying such
      // an effect to the empty inbox reveals that message.
      const inbox = effect.parts?.kind === 'messages' ? effect.parts.apply(0) : 0;
      const [message] = this.system.stateSlots.inboxes.items(inbox);
      if (message !== undefined && this.#isInBag(message)) sent.push(message);
      else effects.push(effect);
    }
    const { action } = move;
    const divided = {
      slot,
      value,
      own: own.value,
      action,
      effects,
      taken,
      sent: sent.sort(ascending),
      isLoss: taken !== noMessage && this.system.action(action).kind === 'drop',
      isEnabled: false,
    };
    this.moves.push(divided);
    return divided;
  }

  #split(slot: number, value: number): Split {
    const known = this.#splits[slot];
    if (known === undefined) return { value, sent: [] };
    known[value] ??= this.#splitInbox(slot, value);
    return known[value];
  }

  #splitInbox(process: number, value: number): Split {
    const { stateSlots } = this.system;
    const { local, inbox } = stateSlots.pair(process, value);
    const rest = stateSlots.inboxes.keep(inbox, (message) => !this.#isInBag(message));
    const sent = stateSlots.inboxes.items(inbox).filter((message) => this.#isInBag(message));
    return { value: stateSlots.pairValue(process, local, rest), sent };
  }

  #isInBag(message: number): boolean {
    const { messageTable, aging } = this.system.stateSlots;
    const isInBag = !this.#readTypes.has(messageTable.message(message).event.type);
    this.hasStampedBag ||= isInBag && aging?.isStamped(message) === true;
    return isInBag;
  }
}
