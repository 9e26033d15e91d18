/**
 * The moves of the compiled system that no process starts: ticks, partitions, and the delivery,
 * loss, duplication and reordering of messages.
 */
import { canFail, faultKinds, faultKindsOn, type FaultKindOn } from '../../protocol/faults.ts';
import { isConnection } from '../../protocol/server.ts';
import { isLossReport } from '../../protocol/loss-reports.ts';
import { suspicionsAtCut } from './accurate-timeouts.ts';
import { sameSlots } from '../explore/transition-system.ts';
import type { ActionTable } from './action-table.ts';
import type { ClockMove } from './time/clock.ts';
import { isClosingItem, overtakingMoves, reopeningEffects } from './connections.ts';
import { crashLossMoves, cutOffMoves, itemsLeftByPartition, networkLoss } from './crash-losses.ts';
import type { Channel } from './network.ts';
import type { ProcessSteps } from './process-steps.ts';
import { disabled, type Operator } from './slot-tables.ts';
import { onlyLocal, type Effect, type EffectParts, type Move } from './move-arena.ts';
import type { ChannelSlot, Pair, StateSlots } from './state-slots.ts';

type FindMoves = (stateSlots: StateSlots, actions: ActionTable, value: number) => readonly Move[];

/** The moves for each kind of network fault, including its repair. */
const networkFaults: Readonly<Record<FaultKindOn<'network'>, FindMoves>> = {
  partition: partitionMoves,
};

/**
 * The moves that affect the whole system, ticks and partitions, when the environment slot has this
 * value.
 */
export function environmentMoves(
  stateSlots: StateSlots,
  actions: ActionTable,
  value: number,
): readonly Move[] {
  return [
    ...(stateSlots.isTimed ? tickMoves(stateSlots, actions, value) : []),
    ...faultKindsOn('network').flatMap((kind) => networkFaults[kind](stateSlots, actions, value)),
  ];
}

function partitionMoves(
  stateSlots: StateSlots,
  actions: ActionTable,
  value: number,
): readonly Move[] {
  const { faults, partitions, model } = stateSlots;
  const activePartition = faults.partition(value);
  if (activePartition > 0) {
    if (model.faults.partition?.heal === false) return [];
    const own = stateSlots.environmentValue(faults.partitioned(value, 0));
    const effects = partitionEffects(stateSlots, activePartition, false);
    return [{ own, action: actions.heal(), effects }];
  }
  const spent = faults.after('partition', undefined, value);
  if (spent === disabled) return [];
  return partitions.flatMap((partition, at) =>
    suspicionsAtCut(stateSlots, at + 1).map((suspicions) => ({
      own: stateSlots.environmentValue(faults.partitioned(spent, at + 1)),
      action: actions.partition(partition, at),
      effects: [...suspicions, ...partitionEffects(stateSlots, at + 1, true)],
    })),
  );
}

/**
 * Returns a test for whether time can pass in a state without changing it: nothing is due, no timer
 * or message counts down, and no timestamp gets older. The search generates no move for such a
 * tick. In a model with a limit on ticks, only states at that limit pass the test.
 */
export function idleTest(stateSlots: StateSlots): (slots: Int32Array) => boolean {
  if (!stateSlots.isTimed) return () => false;
  const hasHorizon = stateSlots.model.time.horizon !== undefined;
  const effects = hasHorizon ? idleAtHorizon(stateSlots) : tickEffects(stateSlots, new Map());
  const { aging, tables } = stateSlots;
  if (aging === undefined) {
    return (slots) =>
      effects.every(({ slot, operator }) => {
        const value = slots[slot] ?? 0;
        return tables.apply(operator, value) === value;
      });
  }
  return (slots) => {
    const later = slots.slice();
    const canTick = effects.every(
      ({ slot, operator }) => (later[slot] = tables.apply(operator, slots[slot]!)) >= 0,
    );
    return canTick && sameSlots(aging.normalize(later), slots);
  };
}

/** The clocks that drift during a tick, and the fault record after it. */
interface Drift {
  readonly clocks: readonly (readonly [process: number, ticks: 1 | -1])[];
  readonly record: number;
}

/** A tick moves each clock by one tick. A clock that drifts moves by none or by two. */
function tickMoves(stateSlots: StateSlots, actions: ActionTable, value: number): readonly Move[] {
  const { faults, model } = stateSlots;
  let drifts: readonly Drift[] = [{ clocks: [], record: value }];
  for (const [index, process] of model.processes.entries()) {
    if (!canFail(model, 'drift', process)) continue;
    drifts = drifts.flatMap((drift) => {
      const record = faults.after('drift', index, drift.record);
      const directions = record === disabled ? [] : ([1, -1] as const);
      const others = directions.map((ticks) => ({
        clocks: [...drift.clocks, [index, ticks] as const],
        record,
      }));
      return [drift, ...others];
    });
  }
  const ticks = drifts.map(({ clocks, record }) => ({
    own: stateSlots.environmentValue(record),
    action: actions.tick(clocks),
    effects: tickEffects(stateSlots, new Map(clocks)),
  }));
  if (model.time.horizon === undefined) return ticks;
  const idle = idleAtHorizon(stateSlots);
  // A move's conditions can't express "some process is waiting". So there is one move for each
  // process that can be the first waiting one.
  const conditions = [
    [onlyIf(stateSlots, 0, 'elsewhere')],
    ...idle.map((_, index) => [...idle.slice(0, index), onlyIf(stateSlots, index, 'waiting')]),
  ];
  return [
    ...conditions.flatMap((tests) =>
      ticks.map((tick) => ({ ...tick, effects: [...tests, ...tick.effects] })),
    ),
    { own: value, action: actions.tick([]), effects: idle },
  ];
}

/**
 * Effects that require that a state is at the last explored tick (the horizon), and that no process
 * is waiting for time to pass. A tick then changes nothing, as in a model without clocks, so a
 * stuck protocol shows up as a deadlock or a cycle. Any other tick at the horizon leaves the bounds
 * of the search.
 */
function idleAtHorizon(stateSlots: StateSlots): readonly Effect[] {
  return stateSlots.processes.map((_, index) => onlyIf(stateSlots, index, 'idle'));
}

/**
 * An effect that only tests a process. `idle`: it is at the last explored tick, and more time would
 * change nothing. `waiting`: it is at that tick, and waits for time to pass. `elsewhere`: it is at
 * an earlier tick.
 */
function onlyIf(
  stateSlots: StateSlots,
  index: number,
  wanted: 'idle' | 'waiting' | 'elsewhere',
): Effect {
  const { processes, inboxes, messageTable, model } = stateSlots;
  const table = processes[index]!;
  const mayWait = model.network.delivery === 'keeps' || model.network.ignored === 'deferred';
  const test = (value: number) => {
    const { local, inbox } = stateSlots.pair(index, value);
    if (!table.isAtHorizon(local)) return wanted === 'elsewhere' ? value : disabled;
    if (wanted === 'elsewhere') return disabled;
    const waiting = (mayWait ? inboxes.items(inbox) : [])
      .map((item) => messageTable.message(messageTable.messageOf(item)))
      .filter(({ from }) => !table.local(local).blockedSenders.includes(from))
      .map(({ trigger }) => trigger);
    return table.isIndifferentToTime(local, waiting) === (wanted === 'idle') ? value : disabled;
  };
  const parts = mayWait && wanted !== 'elsewhere' ? undefined : onlyLocal;
  return stateSlots.effect(`only ${wanted}`, index, test, parts);
}

/**
 * The effects of one tick on all clocks and messages in flight. They are disabled while a timer or
 * a message is due, because time can't pass a deadline.
 *
 * @param drift - The processes whose clocks drift, by index.
 */
function tickEffects(
  stateSlots: StateSlots,
  drift: ReadonlyMap<number, 1 | -1>,
): readonly Effect[] {
  const { processes, channels, model } = stateSlots;
  const aged = processes.map((_, index) => {
    const move = (1 + (drift.get(index) ?? 0)) as ClockMove;
    const tick = processLater(stateSlots, index, move, 1);
    const effectWith = (words: string, parts: EffectParts | undefined) =>
      stateSlots.effect(`tick ${move} ${words}`, index, tick, parts);
    return effectWith('whole', tickParts(stateSlots, index, effectWith));
  });
  if (model.time.delayMax === undefined) return aged;
  return [
    ...aged,
    ...channels.map((one) => stateSlots.effect('tick', one.slot, channelLater(stateSlots, one, 1))),
  ];
}

/**
 * The state after `count` ticks without drift. Undefined if a timer or a message is due earlier. It
 * adds no move to the tables.
 */
export function slotsLater(
  stateSlots: StateSlots,
  slots: Int32Array,
  count: number,
): Int32Array | undefined {
  const later = slots.slice();
  for (const index of stateSlots.processes.keys())
    later[index] = processLater(stateSlots, index, 1, count)(slots[index]!);
  for (const one of stateSlots.channels)
    later[one.slot] = channelLater(stateSlots, one, count)(slots[one.slot]!);
  return later.includes(disabled) ? undefined : (stateSlots.aging?.normalize(later) ?? later);
}

function processLater(
  stateSlots: StateSlots,
  index: number,
  move: ClockMove,
  count: number,
): Operator {
  const { processes, inboxes, messageTable } = stateSlots;
  const table = processes[index]!;
  return (value) => {
    const { local, inbox } = stateSlots.pair(index, value);
    const { alive, paused, blockedSenders } = table.local(local);
    const ticked = table.timers.ticked(local, move, count);
    const mayWait = (message: number) =>
      !alive || paused || blockedSenders.includes(messageTable.message(message).from);
    const later = inboxes.tickLater(inbox, mayWait, count);
    return ticked < 0 || later < 0 ? disabled : stateSlots.pairValue(index, ticked, later);
  };
}

function channelLater(
  stateSlots: StateSlots,
  { slot, channel }: ChannelSlot,
  count: number,
): Operator {
  const { model, messageTable } = stateSlots;
  const isReport = (item: number) =>
    isLossReport(model, messageTable.envelope(messageTable.messageOf(item)));
  return (value) => {
    const later = channel.tickLater(value, count, isReport);
    return later < 0 ? disabled : stateSlots.queueValue(slot, later);
  };
}

/**
 * A tick is only split into parts if at most this many processes can crash or pause. Each such
 * process doubles the number of tick transitions in the symbolic search.
 */
const stoppingMax = 7;

/**
 * Splits the effect of a tick on one process into independent effects on its local state and its
 * messages, for the symbolic search. A message that is due may wait while its receiver is down or
 * paused, so that case is a separate alternative.
 */
function tickParts(
  stateSlots: StateSlots,
  index: number,
  effectWith: (words: string, parts: EffectParts) => Effect,
): EffectParts | undefined {
  const { model, partitions, inboxes, processes } = stateSlots;
  if (model.time.delayMax === undefined) return onlyLocal;
  const stopping = faultKindsOn('process').filter((kind) => faultKinds[kind].stopsProcess);
  const mayStop = model.processes.map((process) =>
    stopping.some((kind) => canFail(model, kind, process)),
  );
  if (partitions.length > 0 || mayStop.filter(Boolean).length > stoppingMax) return undefined;
  const aging = (mayWait: boolean): EffectParts => {
    return { kind: 'both', apply: (bag) => inboxes.tickLater(bag, () => mayWait) };
  };
  if (!mayStop[index]!) return aging(false);
  const effectsIf = (isStopped: boolean) => {
    const only = (value: number) => {
      const { alive, paused } = processes[index]!.local(stateSlots.pair(index, value).local);
      return (!alive || paused) === isStopped ? value : disabled;
    };
    const words = `stopped ${isStopped}`;
    return [
      stateSlots.effect(`only ${words}`, index, only, onlyLocal),
      effectWith(words, aging(isStopped)),
    ];
  };
  return { kind: 'either', alternatives: () => [effectsIf(false), effectsIf(true)] };
}

/** The effects on processes and channels when a partition begins or heals. */
function partitionEffects(
  stateSlots: StateSlots,
  partition: number,
  begins: boolean,
): readonly Effect[] {
  const { processes, inboxes, messageTable, channels, model } = stateSlots;
  const drops = model.faults.partition?.messages === 'dropped';
  const words = begins ? `part ${partition}` : `join ${partition}`;
  const indices = [...processes.keys()];
  const processEffects = [...processes.entries()].flatMap(([index, table]) => {
    const senders = indices.filter((from) => stateSlots.isCut(partition, from, index));
    if (senders.length === 0) return [];
    const change = (value: number) => {
      const { local, inbox } = stateSlots.pair(index, value);
      const isKept = (message: number) => !senders.includes(messageTable.message(message).from);
      const rest = begins && drops ? inboxes.keep(inbox, isKept) : inbox;
      const next = table.with(local, { blockedSenders: begins ? senders : [] });
      return stateSlots.pairValue(index, next, rest);
    };
    return stateSlots.effect(words, index, change, drops ? undefined : onlyLocal);
  });
  const suspicions = drops
    ? indices.flatMap((index) => {
        const unheard = indices.filter((other) => stateSlots.isCut(partition, other, index));
        return stateSlots.suspectAt(index, unheard);
      })
    : [];
  const silences = indices.flatMap((index) => {
    const cutOff = model.processes
      .filter(
        (_, other) =>
          stateSlots.isCut(partition, other, index) || stateSlots.isCut(partition, index, other),
      )
      .map(({ id }) => id);
    if (cutOff.length === 0) return [];
    return stateSlots.noticeAt(index, { kind: 'partition', cutOff: begins ? cutOff : [] });
  });
  // A channel needs to know about a partition only if messages are dropped or have a due time.
  if (!drops && model.time.delayMax === undefined) return [...processEffects, ...silences];
  const cut = channels
    .filter(({ from, to }) => stateSlots.isCut(partition, from, to))
    .map((queue) =>
      stateSlots.effect(words, queue.slot, (value) => {
        const { slot, channel } = queue;
        const items =
          begins && drops ? itemsLeftByPartition(stateSlots, queue, value) : channel.items(value);
        return stateSlots.queueValue(slot, channel.cut(value, begins, items));
      }),
    );
  return [...processEffects, ...silences, ...suspicions, ...cut];
}

/**
 * The effects of a lost message: the accurate timers of its sender and its receiver may stop
 * waiting for each other, since both may now wait for an answer in vain.
 */
function lossEffects(stateSlots: StateSlots, lost: number): readonly Effect[] {
  const { from, to } = stateSlots.messageTable.message(lost);
  return [...stateSlots.suspectAt(from, [to]), ...stateSlots.suspectAt(to, [from])];
}

/** Finds the moves of the messages in an inbox: delivery, loss and duplication. */
export class InboxMoves {
  readonly #steps: ProcessSteps;
  /** The moves for each kind of message fault. */
  readonly #faults: Readonly<
    Record<FaultKindOn<'message'>, (index: number, pair: Pair, item: number) => readonly Move[]>
  > = {
    drop: (index, pair, item) => this.#losses(index, pair, item),
    duplicate: (index, pair, item) => this.#duplications(index, pair, item),
    // An inbox is unordered, so there is nothing to reorder.
    reorder: () => [],
  };
  /** Whether a message stays in flight while its receiver would ignore it. */
  readonly #waits: boolean;

  constructor(steps: ProcessSteps) {
    this.#steps = steps;
    const { delivery, ignored } = steps.stateSlots.model.network;
    this.#waits = delivery === 'keeps' || ignored === 'deferred';
  }

  /**
   * The moves that deliver, drop or duplicate one message in the inbox of the process at `index`.
   */
  moves(index: number, pair: Pair, item: number): readonly Move[] {
    let moves = this.#deliveries(index, pair, item);
    for (const kind of this.#steps.messageFaults(index))
      moves = moves.concat(this.#faults[kind](index, pair, item));
    return moves;
  }

  /**
   * The subset of {@link moves} in which the receiver takes no step, such as a loss. They don't
   * depend on its local state.
   */
  withoutReceiver(index: number, pair: Pair, item: number): readonly Move[] {
    const isCopied = this.#steps.stateSlots.model.network.order === 'unordered';
    return this.#steps
      .messageFaults(index)
      .filter((kind) => kind !== 'duplicate' || isCopied)
      .flatMap((kind) => this.#faults[kind](index, pair, item));
  }

  #deliveries(index: number, { local, inbox }: Pair, item: number): readonly Move[] {
    const { stateSlots, actions } = this.#steps;
    const keeps = stateSlots.model.network.delivery === 'keeps';
    const message = stateSlots.messageTable.messageOf(item);
    if (!this.#canArrive(index, local, message)) return [];
    const { inboxes } = stateSlots;
    const rest = keeps ? inboxes.received(inbox, item) : inboxes.remove(inbox, item);
    const action = actions.message('deliver', message);
    return this.#steps.deliveries({ index, local, inbox: rest, action }, message, this.#waits);
  }

  #losses(index: number, { local, inbox }: Pair, item: number): readonly Move[] {
    const { stateSlots, actions } = this.#steps;
    const own = stateSlots.pairValue(index, local, stateSlots.inboxes.remove(inbox, item));
    const message = stateSlots.messageTable.messageOf(item);
    const action = actions.message('drop', message);
    const effects = [...stateSlots.use('drop', index), ...lossEffects(stateSlots, message)];
    return [{ own, action, effects }];
  }

  #duplications(index: number, { local, inbox }: Pair, item: number): readonly Move[] {
    const { stateSlots, actions } = this.#steps;
    const message = stateSlots.messageTable.messageOf(item);
    const action = actions.message('duplicate', message);
    const effects = stateSlots.use('duplicate', index);
    if (stateSlots.model.network.order === 'unordered') {
      const own = stateSlots.pairValue(index, local, stateSlots.inboxes.add(inbox, item));
      return [{ own, action, effects }];
    }
    // A set cannot hold a message twice, so a duplicate is a delivery that leaves the message in
    // flight.
    if (!this.#canArrive(index, local, message)) return [];
    return this.#steps.deliveries(
      { index, local, inbox, action, before: effects },
      message,
      this.#waits,
    );
  }

  #canArrive(index: number, local: number, message: number): boolean {
    const now = this.#steps.table(index).local(local);
    const { from } = this.#steps.stateSlots.messageTable.message(message);
    if (now.clock.isOverdue === true) return false;
    return this.#steps.isAwake(now) && !now.blockedSenders.includes(from);
  }
}

/** The queue after each kind of message fault at an index, counted from 0. */
const queueAfter: Readonly<
  Record<FaultKindOn<'message'>, (channel: Channel, queue: number, at: number) => number>
> = {
  drop: (channel, queue, at) => channel.without(queue, at),
  duplicate: (channel, queue, at) => channel.doubled(queue, at),
  reorder: (channel, queue, at) => channel.overtaken(queue, at),
};

/** Finds the moves of a fifo channel: delivery, loss, duplication and reordering. */
export class ChannelMoves {
  readonly #steps: ProcessSteps;
  /** The cached effects of each fault, by the number of its action. */
  readonly #faultEffects: (readonly Effect[])[] = [];

  constructor(steps: ProcessSteps) {
    this.#steps = steps;
  }

  /** The moves that deliver one message of a channel, given the value of the receiver's slot. */
  delivery(item: number, value: number, channel: ChannelSlot): readonly Move[] {
    const { stateSlots, actions } = this.#steps;
    const { to, from } = channel;
    const { local, inbox } = stateSlots.pair(to, value);
    const now = this.#steps.table(to).local(local);
    if (!this.#steps.isAwake(now) || now.clock.isOverdue === true) return [];
    const { messageTable, model } = stateSlots;
    const message = messageTable.messageOf(item);
    if (now.blockedSenders.includes(from) && !isLossReport(model, messageTable.envelope(message)))
      return [];
    const action = actions.message('deliver', message);
    const before = [stateSlots.take(channel, item)];
    const step = { index: to, local, inbox, action, before };
    if (!isClosingItem(stateSlots, item)) return this.#steps.deliveries(step, message);
    const outcome = this.#steps.receive(to, local, message);
    return reopeningEffects(stateSlots, channel).map((effects) =>
      this.#steps.moveOf({ ...step, outcome, before: [...before, ...effects] }),
    );
  }

  /** The moves for faults of the messages in a channel, at any position in the queue. */
  faults(queue: ChannelSlot, value: number): readonly Move[] {
    const { slot, to, channel } = queue;
    const { stateSlots, actions } = this.#steps;
    const { messageTable, model } = stateSlots;
    const items = channel.items(value);
    const messages = items.map((item) => messageTable.messageOf(item));
    const kinds = this.#steps.messageFaults(to);
    stateSlots.inboxes.sizes.queueFaults += kinds.length * items.length;
    const mayBreak = [queue.from, queue.to].some((end) => model.processes[end]!.server?.connection);
    const moves: Move[] = [
      ...crashLossMoves(this.#steps, queue, value),
      ...cutOffMoves(this.#steps, queue, value),
      ...overtakingMoves(this.#steps, queue, value),
    ];
    // Within a sequence of equal messages, a fault leaves the same queue whichever message it hits,
    // so the result is reused.
    let queues: Partial<Record<FaultKindOn<'message'>, number>> = {};
    for (let at = 0; at < items.length; at += 1) {
      const message = messages[at]!;
      const place = messages.indexOf(message) < at ? at + 1 : undefined;
      if (at > 0 && items[at] !== items[at - 1]) queues = {};
      if (kinds.length === 0 || isClosingItem(stateSlots, items[at]!)) continue;
      if (isLossReport(model, messageTable.envelope(message))) continue;
      for (const kind of kinds) {
        if (kind === 'reorder' && (at === 0 || isConnection(model, messageTable.envelope(message))))
          continue;
        const next = (queues[kind] ??= queueAfter[kind](channel, value, at));
        const action = actions.message(kind, message, place);
        const effects = (this.#faultEffects[action] ??= this.#effectsOf(kind, message, to));
        const loss =
          kind === 'drop' && mayBreak ? networkLoss(stateSlots, queue, value, at) : undefined;
        if (loss) moves.push({ own: loss.own, action, effects: [...effects, ...loss.effects] });
        else moves.push({ own: stateSlots.queueValue(slot, next), action, effects });
      }
    }
    return moves;
  }

  #effectsOf(kind: FaultKindOn<'message'>, message: number, to: number): readonly Effect[] {
    const { stateSlots } = this.#steps;
    const losses = kind === 'drop' ? lossEffects(stateSlots, message) : [];
    return [...stateSlots.use(kind, to), ...losses];
  }
}
