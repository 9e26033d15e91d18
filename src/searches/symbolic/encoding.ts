import { FaultlineError } from '../../base/errors.ts';
import type { SlotQuestion } from '../../engine/system/decision-tree.ts';
import {
  ChannelMoves,
  environmentMoves,
  InboxMoves,
} from '../../engine/system/environment-moves.ts';
import { PairMoves } from '../../engine/system/pair-moves.ts';
import type { Effect, Move } from '../../engine/system/move-arena.ts';
import type { Operator } from '../../engine/system/slot-tables.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import type { System } from '../../engine/system/system.ts';
import { VariableOperator, type OperatorCosts, type SymbolicMove } from './move.ts';
import { variablesOf, type Reorder, type Variable } from './variables.ts';
import { isDataTooLarge } from '../../protocol/values/data-size.ts';

/**
 * Thrown if the current diagram variables can't express a step or something that a property reads,
 * for example because a channel has no variable. The search starts again with new variables, and
 * keeps the local steps that it has computed.
 */
export class EncodingMismatch extends Error {
  /**
   * Whether the restarted search may still split each inbox into one diagram variable per sender.
   * True if the search only failed because a newly used channel had no variable.
   */
  readonly maySplit: boolean;

  constructor(maySplit: boolean) {
    super('The search needs other variables.');
    this.maySplit = maySplit;
  }
}

type Alternatives = readonly (readonly VariableOperator[])[];

/**
 * Translates the states and steps of a compiled system for decision diagrams. The system stores a
 * state as an array of *slots*, one for each process, monitor and channel. The diagrams store it as
 * a tuple with one value per variable.
 *
 * A process's slot contains its local state and its whole inbox. As one variable, a coordinator
 * would have a value for each combination of messages from all participants. So the inbox is split
 * into one variable per sender, called a *bag*, if every effect on the slot says how it splits: see
 * `EffectParts`. The steps themselves are those of the plain search.
 */
export class Encoding {
  readonly costs: OperatorCosts = { bytes: 0 };
  readonly system: System;
  readonly slots: StateSlots;
  readonly variables: readonly Variable[];
  /**
   * Whether each inbox has one diagram variable per sender. The variable of a process then holds
   * only its local state.
   */
  readonly isSplit: boolean;
  /**
   * The first error that a chart has thrown. The search goes on without the steps that throw: see
   * {@link failingMoves}.
   */
  error: FaultlineError | undefined;
  readonly #failing: SymbolicMove[] = [];
  /**
   * For each function that passes an event to a monitor, the states of the monitor in which that
   * event has thrown an error.
   */
  readonly #failingValues = new Map<VariableOperator, Set<number>>();
  readonly #bySlot: (Variable | undefined)[] = [];
  /**
   * For each process, the diagram variables that hold its incoming messages: fifo channels, or the
   * parts of its inbox.
   */
  readonly #channels: readonly (readonly Variable[])[];
  /**
   * For each process, the diagram variables that make up its inbox: one for the messages from each
   * sender.
   */
  readonly #bags: readonly (readonly Variable[])[];
  readonly #alternatives = new Map<Effect, Alternatives>();
  readonly #takers = new Map<string, VariableOperator>();
  readonly #compositions = new Map<VariableOperator, Map<VariableOperator, VariableOperator>>();
  /**
   * For each message in flight, the actions of the faults that can hit it without a step of its
   * receiver, such as a loss.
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
   * The diagram variable for an index (slot) in the system's state array.
   *
   * @throws EncodingMismatch if the slot was added after the variables were chosen, as for a newly
   *   used channel.
   */
  variableOf(slot: number): Variable {
    const variable = this.#bySlot[slot];
    if (variable === undefined) throw new EncodingMismatch(true);
    return variable;
  }

  /**
   * The diagram variables that hold the messages in flight to a process, in their order in the
   * diagram.
   */
  channelsTo(process: number): readonly Variable[] {
    return this.#channels[process]!;
  }

  /**
   * Converts a state from the system's array form into a tuple with one value for each diagram
   * variable.
   */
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

  /**
   * Converts a tuple with one value for each diagram variable back into a state in the system's
   * array form.
   */
  slotsOf(state: readonly number[]): Int32Array {
    const { slots } = this;
    const values = new Int32Array(slots.tables.slotCount);
    for (const variable of this.variables) {
      if (variable.kind !== 'bag') values[variable.slot] = this.slotIn(state, variable);
    }
    return values;
  }

  /**
   * Computes the entry of the system's state array that contains `variable`, from a tuple of
   * diagram variables. For a process, this joins its local state and the parts of its inbox.
   * `value` overrides the variable's value in the tuple.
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

  /**
   * Extracts the id of a process's local state from the value of its diagram variable, which may
   * also encode its inbox.
   */
  localOf({ slot }: Variable, value: number): number {
    return this.isSplit ? value : this.slots.pair(slot, value).local;
  }

  /**
   * How many messages are in flight in the diagram variable of a channel or an inbox part, if it
   * has this value. 0 for any other variable.
   */
  messageCount({ kind, slot }: Variable, value: number): number {
    if (kind === 'bag') return this.slots.inboxes.items(value).length;
    return kind === 'queue' ? this.slots.itemsAt(slot, value).length : 0;
  }

  /**
   * Splits something that a property reads from a state, such as the messages to a process, by
   * diagram variable. Each variable comes with a function from its value to its part of the result.
   */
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

  /**
   * The ids of the in-flight messages that the receiver can take next, in ascending order, if the
   * diagram variable of a channel or an inbox part has this value.
   */
  offered({ kind, slot }: Variable, value: number): readonly number[] {
    const { slots } = this;
    if (kind !== 'queue') return slots.inboxes.offered(value);
    const channel = slots.channels.find((one) => one.slot === slot)!;
    return slots.offeredBy(channel, value).toSorted((left, right) => left - right);
  }

  /**
   * The moves (transition rules) that start from this value of one diagram variable, such as the
   * timeouts of a process or the loss of a message. Deliveries depend on two variables: see
   * {@link deliveries}.
   */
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

  /**
   * The moves (transition rules) in which a process receives the in-flight message `item`, if the
   * process's diagram variable has this value.
   */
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
      const faults = this.#faultActions.getOrInsertComputed(item, () =>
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
   * The update that removes the message `item` from the diagram variable of a channel. It disables
   * the step unless `item` can be delivered next. The messages of the inbox with the id `left` are
   * put back, such as a copy that stays in flight.
   */
  #taker(channel: Variable, item: number, left: number): VariableOperator {
    const { inboxes } = this.slots;
    return this.#takers.getOrInsertComputed(`${item} ${left}`, () => {
      return new VariableOperator(
        this.costs,
        channel,
        (value) => {
          if (!this.offered(channel, value).includes(item)) return -1;
          // A fifo channel stays unchanged here, because the delivery has a separate effect that
          // removes the message.
          if (channel.kind === 'queue') return value;
          const rest = inboxes.remove(value, item);
          return inboxes.items(left).reduce((bag, one) => inboxes.add(bag, one), rest);
        },
        'precondition',
      );
    });
  }

  /**
   * Returns the moves (transition rules) that `find` computes. If a chart throws an error instead,
   * this method records the error and returns no moves.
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
    if (!(error instanceof FaultlineError) || isDataTooLarge(error)) throw error;
    this.error ??= error;
  }

  /**
   * Moves (transition rules) that are enabled in exactly the states in which a chart throws an
   * error. They serve to find these states. `moves` must be all ordinary moves found so far.
   */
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
   * Translates a move (transition rule) of the compiled system, which changes entries of the state
   * array, into moves that change diagram variables.
   *
   * @param first - Updates to apply before the effects of the move, such as taking the message from
   *   its channel.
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
      const next = this.#alternatives.getOrInsertComputed(effect, () =>
        this.#alternativesOf(effect),
      );
      all = all.flatMap((before) => next.map((more) => [...before, ...more]));
    }
    return all;
  }

  /**
   * Translates a step's effect on one entry of the state array, such as adding a message to an
   * inbox, into alternative lists of updates to diagram variables. In each state, at most one of
   * the lists is enabled.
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
    // No diagram variable holds the messages from this sender to this receiver. That is fine as
    // long as the step adds no such message.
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
        this.#failingValues.getOrInsertComputed(operator, () => new Set()).add(value);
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
    const known = this.#compositions.getOrInsertComputed(
      first,
      () => new Map<VariableOperator, VariableOperator>(),
    );
    return known.getOrInsertComputed(second, () => {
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
   * Converts the value of a diagram variable into the corresponding entry of the system's state
   * array. The two are equal, except for a process whose inbox has separate variables: its entry
   * combines the local state with an empty inbox.
   */
  slotWith(variable: Variable, value: number): number {
    return this.#isLocal(variable) ? this.slots.pairValue(variable.slot, value, 0) : value;
  }

  /**
   * Extracts the value of a diagram variable from the corresponding entry of the system's state
   * array, such as the local state from an entry that also encodes the inbox.
   */
  #valueIn(variable: Variable, value: number): number {
    if (variable.kind === 'bag') return this.slots.pair(variable.slot, value).inbox;
    return this.#isLocal(variable) ? this.slots.pair(variable.slot, value).local : value;
  }
}
