import { getOrMake } from '../../base/maps.ts';
import { FaultlineError } from '../../base/errors.ts';
import type { SlotQuestion } from '../../engine/system/decision-tree.ts';
import {
  ChannelMoves,
  environmentMoves,
  InboxMoves,
} from '../../engine/system/environment-moves.ts';
import { PairMoves } from '../../engine/system/pair-moves.ts';
import type { Effect, Move, Operator } from '../../engine/system/slot-tables.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import type { System } from '../../engine/system/system.ts';
import { VariableOperator, type OperatorCosts, type SymbolicMove } from './move.ts';
import { variablesOf, type Reorder, type Variable } from './variables.ts';

/**
 * Thrown if the current variables can't express a move or a property's question, for example because a channel has
 * none. The search starts again with a new encoding, and keeps its local steps.
 */
export class EncodingMismatch extends Error {
  /** Whether the next encoding may still split inboxes by sender. True if this encoding only lacked a channel. */
  readonly maySplit: boolean;

  constructor(maySplit: boolean) {
    super('The search needs other variables.');
    this.maySplit = maySplit;
  }
}

type Alternatives = readonly (readonly VariableOperator[])[];

/**
 * Presents the slots and moves of a system as variables and moves on them. A state is a value for each level.
 *
 * A process slot contains the local state and the whole inbox. As one variable, a coordinator would have a value for
 * each combination of messages from all participants. So the inbox is split into a bag for each sender, if every effect
 * on the slot says how it splits: see `EffectParts`. The moves themselves are those of the plain search.
 */
export class Encoding {
  readonly costs: OperatorCosts = { bytes: 0 };
  readonly system: System;
  readonly slots: StateSlots;
  readonly variables: readonly Variable[];
  /** Whether inboxes are split into one bag for each sender. The value of a process is then only its local state. */
  readonly isSplit: boolean;
  /** The first error that a chart has thrown. The search goes on without these steps: see {@link failingMoves}. */
  error: FaultlineError | undefined;
  readonly #failing: SymbolicMove[] = [];
  /**
   * For each operator that passes an event to a monitor, the states of the monitor in which that has thrown an error.
   */
  readonly #failingValues = new Map<VariableOperator, Set<number>>();
  readonly #bySlot: (Variable | undefined)[] = [];
  /** For each process, the variables of the queues or bags that hold its incoming messages. */
  readonly #channels: readonly (readonly Variable[])[];
  /** For each process, the bags that make up its inbox. */
  readonly #bags: readonly (readonly Variable[])[];
  readonly #alternatives = new Map<Effect, Alternatives>();
  readonly #takers = new Map<string, VariableOperator>();
  readonly #compositions = new Map<VariableOperator, Map<VariableOperator, VariableOperator>>();
  /**
   * For each message in flight, the actions of the faults that can hit it without a step of its receiver, such as a
   * loss.
   */
  readonly #faultActions = new Map<number, readonly number[]>();
  readonly #pairMoves: PairMoves;
  readonly #inboxMoves: InboxMoves;
  readonly #channelMoves: ChannelMoves;

  constructor(system: System, maySplit: boolean, reorder?: Reorder) {
    const { stateSlots: slots, moves } = system;
    this.system = system;
    this.slots = slots;
    this.isSplit = maySplit && slots.model.network.order !== 'fifo';
    this.variables = variablesOf(slots, this.isSplit, reorder);
    for (const one of this.variables) if (one.kind !== 'bag') this.#bySlot[one.slot] = one;
    this.#channels = slots.processes.map((_, index) =>
      this.variables.filter(({ to }) => to === index),
    );
    this.#bags = this.#channels.map((all) => all.filter(({ kind }) => kind === 'bag'));
    this.#pairMoves = new PairMoves(moves.steps);
    this.#inboxMoves = new InboxMoves(moves.steps);
    this.#channelMoves = new ChannelMoves(moves.steps);
  }

  /**
   * The variable that represents a slot of the system.
   *
   * @throws EncodingMismatch if the slot is newer than this encoding.
   */
  variableOf(slot: number): Variable {
    const variable = this.#bySlot[slot];
    if (variable === undefined) throw new EncodingMismatch(true);
    return variable;
  }

  /** The variables of the queues or bags that hold the messages to a process, from the top level down. */
  channelsTo(process: number): readonly Variable[] {
    return this.#channels[process]!;
  }

  /** Converts the slots of a state into a tuple with one value for each level of the diagrams. */
  stateOf(values: Int32Array): number[] {
    const { slots } = this;
    return this.variables.map((variable) => {
      const value = values[variable.slot] ?? 0;
      if (variable.kind !== 'bag') return this.#valueIn(variable, value);
      const isInBag = (message: number) =>
        slots.messageTable.message(message).from === variable.from;
      return slots.inboxes.keep(slots.pair(variable.slot, value).inbox, isInBag);
    });
  }

  /** Converts a tuple of the diagrams back into the slots of a state. */
  slotsOf(state: readonly number[]): Int32Array {
    const { slots } = this;
    const values = new Int32Array(slots.tables.slotCount);
    for (const variable of this.variables) {
      if (variable.kind !== 'bag') values[variable.slot] = this.slotIn(state, variable);
    }
    return values;
  }

  /**
   * The value of the slot that contains `variable`, for a tuple of the diagrams. `value` overrides the variable's own
   * value in that tuple.
   */
  slotIn(state: readonly number[], variable: Variable, value = state[variable.level]!): number {
    if (!this.#isLocal(variable)) return value;
    const { inboxes } = this.slots;
    let inbox = 0;
    for (const { level } of this.#bags[variable.slot]!) {
      for (const item of inboxes.items(state[level]!)) inbox = inboxes.add(inbox, item);
    }
    return this.slots.pairValue(variable.slot, value, inbox);
  }

  /** The number of the local state that a value of a process stands for. */
  localOf({ slot }: Variable, value: number): number {
    return this.isSplit ? value : this.slots.pair(slot, value).local;
  }

  /** How many messages a queue or a bag holds if it has this value. 0 for any other variable. */
  messageCount({ kind, slot }: Variable, value: number): number {
    if (kind === 'bag') return this.slots.inboxes.items(value).length;
    return kind === 'queue' ? this.slots.itemsAt(slot, value).length : 0;
  }

  /** The variables that decide the answer to a property's question, each with its part of the answer. */
  partsOf(question: SlotQuestion): readonly (readonly [Variable, SlotQuestion['answerFor']])[] {
    const { slot, parts, answerFor } = question;
    const { slots } = this;
    const variable = this.variableOf(slot);
    if (!this.#isLocal(variable)) return [[variable, answerFor]];
    const { locals, inboxes } = slots.partsOf(slot);
    if (parts === locals)
      return [[variable, (local) => answerFor(slots.pairValue(slot, local, 0))]];
    if (parts !== inboxes) throw new EncodingMismatch(false);
    const answerForBag = (bag: number) => answerFor(slots.pairValue(slot, 0, bag));
    return this.#bags[slot]!.map((bag) => [bag, answerForBag]);
  }

  /** The messages that the receiver can take next from a queue or a bag with this value, as ascending item numbers. */
  offered({ kind, slot }: Variable, value: number): readonly number[] {
    const { slots } = this;
    return kind === 'queue' ? slots.itemsAt(slot, value).slice(0, 1) : slots.inboxes.offered(value);
  }

  /** The moves that depend on the value of one variable alone. */
  ownMoves(owner: Variable, value: number): readonly SymbolicMove[] {
    return this.#attempt({ owner, from: value, to: value, operators: [], action: -1 }, () =>
      this.#slotMoves(owner, value).flatMap((move) => this.#convert(owner, value, move, [])),
    );
  }

  #slotMoves(owner: Variable, value: number): readonly Move[] {
    const { slots } = this;
    const { kind, slot, to } = owner;
    switch (kind) {
      case 'process':
        return this.#pairMoves.moves(slot, this.slotWith(owner, value));
      case 'environment':
        return environmentMoves(slots, this.system.moves.steps.actions, value);
      case 'queue':
        return this.#channelMoves.faults(
          slots.channels.find((one) => one.slot === slot)!,
          value,
        );
      case 'bag':
        return this.offered(owner, value).flatMap((item) => this.#faults(to, value, item));
      case 'monitor':
        return [];
    }
  }

  #faults(process: number, inbox: number, item: number): readonly Move[] {
    return this.#inboxMoves.withoutReceiver(process, { local: 0, inbox }, item);
  }

  /** The moves in which a process receives the in-flight message `item`, if its variable has this value. */
  deliveries(process: Variable, value: number, item: number): readonly SymbolicMove[] {
    const { slots } = this;
    const message = slots.messageTable.messageOf(item);
    const { from, to } = slots.messageTable.message(message);
    const queue = slots.channelFor(message);
    const channel = queue === undefined ? this.#bag(from, to)! : this.variableOf(queue.slot);
    const alone = slots.inboxes.add(0, item);
    const offers = this.#taker(channel, item, alone);
    const guard = { owner: process, from: value, to: value, operators: [offers], action: -1 };
    return this.#attempt(guard, () => {
      if (queue !== undefined) {
        const moves = this.#channelMoves.delivery(item, this.slotWith(process, value), queue);
        return moves.flatMap((move) => this.#convert(process, value, move, [offers]));
      }
      const faults = getOrMake(this.#faultActions, item, () =>
        this.#faults(to, alone, item).map(({ action }) => action),
      );
      return this.#inboxMoves.moves(to, { local: value, inbox: alone }, item).flatMap((move) => {
        if (faults.includes(move.action)) return [];
        const takes = this.#taker(channel, item, slots.pair(to, move.own).inbox);
        return this.#convert(process, value, move, [takes]);
      });
    });
  }

  /**
   * The operator that takes a message from a channel. It is disabled unless the channel offers `item`, and it replaces
   * that item by those of the inbox `left`.
   */
  #taker(channel: Variable, item: number, left: number): VariableOperator {
    const { inboxes } = this.slots;
    return getOrMake(this.#takers, `${item} ${left}`, () => {
      return new VariableOperator(
        this.costs,
        channel,
        (value) => {
          if (!this.offered(channel, value).includes(item)) return -1;
          // A queue stays unchanged here, because the move has a separate effect that removes its head.
          if (channel.kind === 'queue') return value;
          const rest = inboxes.remove(value, item);
          return inboxes.items(left).reduce((bag, one) => inboxes.add(bag, one), rest);
        },
        'precondition',
      );
    });
  }

  /**
   * Returns the moves that `find` computes. If a chart throws an error instead, it records the error and returns none.
   *
   * @param guard - A move that is enabled in exactly the states in which that error occurs.
   */
  #attempt(guard: SymbolicMove, find: () => readonly SymbolicMove[]): readonly SymbolicMove[] {
    try {
      return find();
    } catch (error) {
      this.#note(error);
      this.#failing.push(guard);
      return [];
    }
  }

  #note(error: unknown): void {
    if (!(error instanceof FaultlineError)) throw error;
    this.error ??= error;
  }

  /** Moves that are enabled in exactly the states in which a chart throws an error, given all other moves. */
  failingMoves(moves: readonly SymbolicMove[]): readonly SymbolicMove[] {
    const ofMonitors = [...this.#failingValues].flatMap(([failing, values]) => {
      const guard = new VariableOperator(this.costs, failing.variable, (one) =>
        values.has(one) ? one : -1,
      );
      return moves
        .filter(({ operators }) => operators.includes(failing))
        .map((move) => {
          return {
            ...move,
            operators: move.operators.map((one) => (one === failing ? guard : one)),
          };
        });
    });
    return [...this.#failing, ...ofMonitors];
  }

  /**
   * Translates a move of the compiled system, which changes slots, into symbolic moves, which change variables.
   *
   * @param first - Operators to apply before the effects of the move.
   */
  #convert(
    owner: Variable,
    from: number,
    { own, action, effects }: Move,
    first: readonly VariableOperator[],
  ): readonly SymbolicMove[] {
    return this.#alternativesOfAll(effects, first).flatMap((inOrder) => {
      let to = this.#valueIn(owner, own);
      const operators: VariableOperator[] = [];
      for (const operator of inOrder) {
        if (operator.variable === owner) {
          to = operator.apply(to);
          if (to < 0) return [];
          continue;
        }
        const at = operators.findIndex(({ variable }) => variable === operator.variable);
        if (at < 0) operators.push(operator);
        else operators[at] = this.#composed(operators[at]!, operator);
      }
      return { owner, from, to, operators, action };
    });
  }

  #alternativesOfAll(effects: readonly Effect[], first: readonly VariableOperator[]): Alternatives {
    let all: Alternatives = [first];
    for (const effect of effects) {
      const next = getOrMake(this.#alternatives, effect, () => this.#alternativesOf(effect));
      all = all.flatMap((before) => next.map((more) => [...before, ...more]));
    }
    return all;
  }

  /**
   * Translates an effect on a slot into alternative lists of operators on variables. In each state, at most one of the
   * lists is enabled.
   */
  #alternativesOf({ slot, operator, parts }: Effect): Alternatives {
    const variable = this.variableOf(slot);
    const onSlot = (value: number) => {
      const result = this.slots.tables.apply(operator, this.slotWith(variable, value));
      return result < 0 ? result : this.#valueIn(variable, result);
    };
    if (variable.kind === 'monitor') return [[this.#onMonitor(variable, onSlot)]];
    const own = new VariableOperator(this.costs, variable, onSlot);
    if (!this.#isLocal(variable)) return [[own]];
    switch (parts?.kind) {
      case 'local':
        return [[own]];
      case 'messages':
        return this.#onBag(this.#bag(parts.sender, slot), parts.apply);
      case 'both':
        return [
          [
            own,
            ...this.#bags[slot]!.map((bag) => new VariableOperator(this.costs, bag, parts.apply)),
          ],
        ];
      case 'either':
        return parts.alternatives().flatMap((effects) => this.#alternativesOfAll(effects, []));
      case undefined:
        throw new EncodingMismatch(false);
    }
  }

  #onBag(bag: Variable | undefined, apply: Operator): Alternatives {
    if (bag !== undefined) return [[new VariableOperator(this.costs, bag, apply)]];
    // A bag that stays empty needs no variable.
    const result = apply(0);
    if (result > 0) throw new EncodingMismatch(true);
    return result === 0 ? [[]] : [];
  }

  #onMonitor(monitor: Variable, hear: Operator): VariableOperator {
    const attempt = (value: number) => {
      try {
        return hear(value);
      } catch (error) {
        this.#note(error);
        getOrMake(this.#failingValues, operator, () => new Set()).add(value);
        return value;
      }
    };
    const operator: VariableOperator = new VariableOperator(
      this.costs,
      monitor,
      attempt,
      'monitor',
    );
    return operator;
  }

  #composed(first: VariableOperator, second: VariableOperator): VariableOperator {
    const known = getOrMake(
      this.#compositions,
      first,
      () => new Map<VariableOperator, VariableOperator>(),
    );
    return getOrMake(known, second, () => {
      return new VariableOperator(this.costs, first.variable, (value) => {
        const between = first.apply(value);
        return between < 0 ? -1 : second.apply(between);
      });
    });
  }

  #bag(from: number, to: number): Variable | undefined {
    return this.#bags[to]!.find((bag) => bag.from === from);
  }

  #isLocal({ kind }: Variable): boolean {
    return kind === 'process' && this.isSplit;
  }

  /**
   * The value of a slot that holds only this value of the variable. For a process with a split inbox, that is the local
   * state with an empty inbox.
   */
  slotWith(variable: Variable, value: number): number {
    return this.#isLocal(variable) ? this.slots.pairValue(variable.slot, value, 0) : value;
  }

  /** Extracts the value of a variable from the value of its slot. */
  #valueIn(variable: Variable, value: number): number {
    if (variable.kind === 'bag') return this.slots.pair(variable.slot, value).inbox;
    return this.#isLocal(variable) ? this.slots.pair(variable.slot, value).local : value;
  }
}
