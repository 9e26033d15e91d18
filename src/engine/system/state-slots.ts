import { limitOf, partitionsOf, separates, type Partition } from '../../protocol/faults.ts';
import type { View } from '../../protocol/view.ts';
import type { Model } from '../../protocol/model.ts';
import { ValueTable } from '../../protocol/values/value-table.ts';
import { withSender } from '../../protocol/send.ts';
import type { Envelope } from '../../protocol/role.ts';
import {
  hasConcurrentCalls,
  overtakesAll,
  queueCount,
  queueIndex,
  requireRequest,
} from '../../protocol/server.ts';
import { isNeverLostSilently } from '../../protocol/loss-reports.ts';
import type { Pausable } from '../explore/pausable.ts';
import type { SentMessage } from '../statechart/local-state.ts';
import { stepperOf, type RecheckOptions, type Stepper } from '../statechart/chart-stepper.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import { refuseRenamedKeys } from '../statechart/xstate4.ts';
import type { ValueParts } from '../explore/test-table.ts';
import type { Action, EventData } from './action.ts';
import type { AgeProbes } from './age-probes.ts';
import { agingOf, type Aging } from './aging.ts';
import { listOrders } from './any-order.ts';
import type { SlotQuestion } from './decision-tree.ts';
import { serversBehindRelays, withRelay } from './sessions.ts';
import { noticesSilence, type SilenceChange } from './failures.ts';
import type { FoundOrders } from './forms/found-orders.ts';
import { Merging, type Comparison } from './forms/merging.ts';
import { Channel, Inboxes, MessageTable } from './network.ts';
import { IntList } from '../explore/int-list.ts';
import { PairMap } from '../explore/pair-map.ts';
import { longer } from '../explore/transition-system.ts';
import { MonitorTable } from './monitor-table.ts';
import type { Inference } from './live-messages.ts';
import { ObsoleteMessages } from './obsolete-messages.ts';
import { ProcessTable } from './process-table.ts';
import type { Seen } from './questions.ts';
import { PropertyValues } from './forms/property-values.ts';
import type { DataQuestion } from './questions.ts';
import { sharedStepper, sharedValues } from './shared-steps.ts';
import { disabled, SlotTables, unknown, type Operator } from './slot-tables.ts';
import { onlyLocal, type Effect, type EffectParts } from './move-arena.ts';
import { StimulusTable } from './stimulus-table.ts';
import { budgetsSpentBy } from './sources.ts';
import { FaultBudgets, type FaultUse } from './fault-budgets.ts';

const noEffects: readonly Effect[] = [];

/** The value of a process slot: a local state of the process and its inbox, both by number. */
export interface Pair {
  readonly local: number;
  readonly inbox: number;
}

/** The local state and the inbox of each value of a process slot. */
class PairValues {
  readonly locals = { table: new Int32Array(32) };
  readonly inboxes = { table: new Int32Array(32) };
  readonly #values = new PairMap();
  /**
   * For each local state, the slot value with the empty inbox, plus one. This is a fast path: a
   * process that gets no messages has no other values.
   */
  readonly #alone = new IntList();
  #count = 0;

  get bytes(): number {
    return this.#values.entries.byteLength + this.#alone.bytes + 8 * this.#count;
  }

  /** The value for a local state and an inbox. A new pair gets the next value. */
  valueOf(local: number, inbox: number): number {
    const known = inbox === 0 ? this.#alone.at(local) - 1 : this.#values.get(local, inbox);
    if (known >= 0) return known;
    const value = this.#count;
    this.#count += 1;
    if (value === this.locals.table.length) {
      for (const part of [this.locals, this.inboxes]) part.table = longer(part.table, value + 1);
    }
    this.locals.table[value] = local;
    this.inboxes.table[value] = inbox;
    if (inbox === 0) this.#alone.set(local, value + 1);
    else this.#values.set(local, inbox, value);
    return value;
  }
}

/** A function of states, such as a property or a constraint. */
export interface Query {
  /** The name of the property. Several queries can have the same one. */
  readonly name: string;
  /** How often the function has run. */
  readonly runCount: number;
  /** How many evaluations bypassed the decision tree that caches the function's results. */
  readonly directRunCount: number;
  /**
   * Evaluates the function again on earlier states, to detect hidden state.
   *
   * @throws FaultlineError `FL302` if a result differs.
   */
  askAgain(): void;
  /**
   * Some earlier evaluations that read objects, as functions that repeat them with other views.
   * First come those that read something new. The rest are a sample of the whole search, in a
   * scattered order, so that a caller can stop early.
   */
  knownCalls(): Iterable<
    (shown: Pick<Seen, 'processView'> & { readonly wrap?: (view: View) => View }) => unknown
  >;
  /** Repeats one earlier evaluation with other views. Undefined if the function has never run. */
  repeatCall(
    shown: Partial<Pick<Seen, 'processView' | 'ask'>> & { readonly wrap?: (view: View) => View },
  ): boolean | number | undefined;
  /**
   * Whether some evaluations have read ordered data, and {@link watchRuns} hasn't repeated them
   * yet.
   */
  readonly hasUnwatchedRuns: boolean;
  /**
   * Repeats the evaluations that bypassed the decision tree, to find the records, Sets and Maps
   * whose order the function sees.
   */
  watchRuns(): Pausable<void>;
  /** Whether the function has seen the order of keys in a record, as with `Object.keys`. */
  readonly listsKeys: boolean;
  /**
   * Evaluates the function again with the other representations of merged states: each order in
   * which charts have written the values that it lists, and each choice of constants.
   *
   * @throws FaultlineError `FL302` if the order of keys in a record changes an answer.
   */
  compareForms(found: FoundOrders, comparesAll: boolean): Pausable<void>;
  /**
   * How many combinations of key orders the function has been evaluated with, and how many there
   * are.
   */
  readonly comparison: Comparison;
  /** The roles and monitors whose merged states the function may be able to distinguish. */
  ownersToldApart(): readonly string[];
  /** Everything that the function has read from states so far, by key. */
  readonly asked: ReadonlyMap<string, SlotQuestion>;
}

/** A fifo channel from one process to another, and its slot. */
export interface ChannelSlot {
  /** Whether a message may arrive before those that are ahead of it. */
  readonly isConcurrent: boolean;
  readonly slot: number;
  readonly from: number;
  readonly to: number;
  /**
   * The channel's index among those from this sender to this receiver. Only a server with streams
   * has several.
   */
  readonly stream: number;
  readonly channel: Channel;
}

/**
 * Defines the slots of a state and the operators that change them.
 *
 * The order of the slots: one per process; one for the environment (fault record and time), if the
 * model needs it; one per monitor; one per fifo channel, in the order of first use.
 */
export class StateSlots {
  /**
   * Whether any property has read the remaining ticks of a timer. `areFaultsRead` says the same
   * about fault counts.
   */
  isTimerRead = false;
  areFaultsRead = false;
  readonly model: Model;
  readonly merging: Merging;
  readonly tables = new SlotTables();
  readonly processes: readonly ProcessTable[];
  readonly monitors: readonly MonitorTable[];
  readonly messageTable: MessageTable;
  readonly faults: FaultBudgets;
  /** The partitions that can occur. The fault record numbers them from 1. */
  readonly partitions: readonly Partition[];
  /** The properties and constraints that are compiled for this system. */
  readonly queries: Query[] = [];
  /** For each slot, what properties and constraints have read from it, by name. */
  readonly questions: Map<string, DataQuestion>[] = [];
  /** The data of states, as properties and constraints see it. */
  readonly propertyValues: PropertyValues;
  /**
   * Numbers the data of all charts. Exception: if only some processes use `SharedSteps`, these have
   * a separate table.
   */
  readonly values: ValueTable;
  /**
   * The slot that holds the fault counts, and that owns the moves for ticks. -1 if the model needs
   * neither.
   */
  readonly environmentSlot: number;
  readonly isTimed: boolean;
  /** The inboxes of all processes. A fifo network does not use them. */
  readonly inboxes: Inboxes;
  readonly channels: ChannelSlot[] = [];
  /** Drops obsolete messages. Undefined if they stay in flight. */
  readonly obsolete: ObsoleteMessages | undefined;
  /**
   * Moves stored timestamps into the past as time passes, so that the clocks can stand still.
   * Undefined unless the model's `clocks` have `ages`.
   */
  readonly aging: Aging | undefined;
  /**
   * Repeats steps and properties with other timestamps. Undefined unless the model's `clocks` ask
   * for these tests.
   */
  readonly probes: AgeProbes | undefined;
  /**
   * Creates the moves that deliver one of a channel's `items` to a receiver whose slot has the
   * value `pair`, and returns their position in the arena. `Moves` sets this function.
   */
  deliveryRun: (items: readonly number[], pair: number, slot: ChannelSlot) => number = () => -1;

  readonly #pairs: readonly PairValues[];
  readonly #sendsOf = new Map<LocalStep['emissions'], readonly Effect[]>();
  /** Effects by slot and description. */
  readonly #effects = new Map<string, Effect>();
  readonly #orders: (readonly number[])[] = [];
  readonly #deliveries = new Map<number | string, number>();

  /**
   * @param merging - Decides which states and messages are merged. Default: only those that nothing
   * can distinguish.
   * @param dropsObsolete - Whether to drop obsolete messages. `ObsoleteReduction` says when that is
   * sound.
   */
  constructor(
    model: Model,
    recheck?: RecheckOptions,
    merging = Merging.none,
    dropsObsolete: boolean | Inference = false,
  ) {
    const { network, faults, time } = model;
    this.model = model;
    this.merging = merging;
    for (const { chart, policy } of [...model.processes, ...model.monitors]) {
      if (policy.checksNames) refuseRenamedKeys(chart.config, chart.id);
    }
    const inference = typeof dropsObsolete === 'object' ? dropsObsolete : undefined;
    const values = (this.values =
      sharedValues(model.processes) ?? inference?.values ?? new ValueTable());
    this.propertyValues = new PropertyValues(values, model.processes.length > 1);
    const steppers = new Map<unknown, Stepper>();
    this.processes = model.processes.map((declaration) => {
      const { chart, id, role } = declaration;
      const make = () => stepperOf(chart, { ...recheck, name: role, values, freezesLater: true });
      const stepper =
        sharedStepper(declaration) ?? steppers.getOrInsertComputed(chart, make).as(id, declaration);
      const stimuli = new StimulusTable(declaration, stepper.once, model);
      return new ProcessTable(declaration, stepper, model, { merging, stimuli });
    });
    this.monitors = model.monitors.map(
      (declaration) => new MonitorTable(declaration, merging, values),
    );
    this.messageTable = new MessageTable(
      model.processes.map(({ id }) => id),
      // If the network keeps delivered messages, accurate timers must know which were received. A
      // delay of 1 tick serves as that flag.
      time.timeouts === 'accurate' && network.delivery === 'keeps' ? 1 : time.delayMax,
      merging,
      model.processes.map(({ role }) => role),
    );
    this.isTimed = time.timeouts === 'timed';
    const mayPart = limitOf(faults.partition) > 0;
    this.partitions =
      mayPart && faults.partition ? partitionsOf(faults.partition, model.processes) : [];
    this.faults = new FaultBudgets(model);
    this.inboxes = new Inboxes(network.order === 'set', this.messageTable);
    this.obsolete = dropsObsolete === false ? undefined : new ObsoleteMessages(this, inference);
    this.#pairs = model.processes.map(() => new PairValues());
    this.tables.addSlot(false, model.processes.length);
    this.environmentSlot = this.faults.isNeeded || this.isTimed ? this.tables.addSlot(false) : -1;
    this.monitors.forEach(() => this.tables.addSlot(false));
    const needsAll = mayPart || time.delayMax !== undefined || time.timeouts === 'accurate';
    if (needsAll) this.#addAllChannels();
    ({ probes: this.probes, aging: this.aging } = agingOf(this));
  }

  /** An estimate of the memory for local states, their data and their steps. */
  get bytes(): number {
    const pairs = this.#pairs.reduce((sum, { bytes }) => sum + bytes, 0);
    const tables = this.tables.bytes + (this.aging?.bytes ?? 0);
    const charts = [...this.processes, ...this.monitors];
    return charts.reduce(
      (sum, { bytes }) => sum + bytes,
      pairs +
        tables +
        this.values.tuples.bytes +
        this.inboxes.bytes +
        this.messageTable.bytes +
        (this.obsolete?.bytes ?? 0),
    );
  }

  /**
   * The number of the context of a chart's state in {@link values}, if it has one: see
   * `ChartStates.contextAt`.
   */
  contextOf({ states }: ProcessTable | MonitorTable, state: number): number | undefined {
    return state >= 0 && states.values === this.values ? states.contextAt(state) : undefined;
  }

  /** The slot of a monitor. */
  monitorSlot(monitor: number): number {
    return this.processes.length + Number(this.environmentSlot >= 0) + monitor;
  }

  /** The process or monitor whose states a slot holds. Undefined for other slots. */
  chartAt(slot: number): ProcessTable | MonitorTable | undefined {
    return this.processes[slot] ?? this.monitors[slot - this.monitorSlot(0)];
  }

  /** The local state and the inbox behind a value of a process slot. */
  pair(process: number, value: number): Pair {
    const { locals, inboxes } = this.partsOf(process);
    return { local: locals.table[value] as number, inbox: inboxes.table[value] as number };
  }

  /** The local states and the inboxes behind all values of a process slot. */
  partsOf(process: number): Readonly<Record<'locals' | 'inboxes', ValueParts>> {
    return this.#pairs[process] as PairValues;
  }

  /** The value of a process slot for a local state and an inbox. */
  pairValue(process: number, local: number, inbox: number): number {
    const value = (this.#pairs[process] as PairValues).valueOf(local, inbox);
    this.tables.require(process, value);
    return value;
  }

  /**
   * Like {@link pairValue}, but without obsolete messages and surplus copies, if they are dropped.
   */
  reducedValue(process: number, local: number, inbox: number): number {
    const live = this.obsolete?.without(process, local, inbox) ?? inbox;
    return this.pairValue(process, local, this.inboxes.capped(live));
  }

  /** The items in a slot with this value: those of a process's inbox or of a channel. */
  itemsAt(slot: number, value: number): readonly number[] {
    if (slot < this.processes.length) return this.inboxes.items(this.pair(slot, value).inbox);
    return this.channels.find((each) => each.slot === slot)?.channel.items(value) ?? [];
  }

  /**
   * The numbers of the variants in which a message can arrive, one for each order of its `anyOrder`
   * list. The message itself comes first.
   */
  ordersOf(message: number): readonly number[] {
    return (this.#orders[message] ??= this.#findOrders(message));
  }

  #findOrders(message: number): readonly number[] {
    const { messageTable, model } = this;
    const { event, from, to } = messageTable.message(message);
    const others = listOrders(model.processes[from]!, event).slice(1);
    const receiver = model.processes[to]!.id;
    return [message, ...others.map((one) => messageTable.number(from, { ...one, to: receiver }))];
  }

  /** The effects of all emissions of a step, in order. */
  sends(from: number, step: LocalStep): readonly Effect[] {
    if (step.emissions.length === 0) return noEffects;
    const known = this.#sendsOf.get(step.emissions);
    if (known !== undefined) return known;
    const effects = this.emissions(from, step, step.emissions.length, () => true);
    this.#sendsOf.set(step.emissions, effects);
    return effects;
  }

  /**
   * The effects of the first `count` emissions of a step, without the messages that were not sent.
   *
   * @param isSent - Whether the message at this index among the emissions was sent.
   */
  emissions(
    from: number,
    step: LocalStep,
    count: number,
    isSent: (at: number) => boolean,
  ): readonly Effect[] {
    const emitted = step.emissions.slice(0, count).map(({ event }) => event);
    return [
      ...emitted.flatMap((event, at) =>
        'to' in event && isSent(at)
          ? [this.#send(from, event as SentMessage), ...this.#relaying(from, event.to as string)]
          : [],
      ),
      ...this.#observe(
        from,
        emitted.filter((event) => !('to' in event)),
      ),
    ];
  }

  /**
   * The effects of a message on the servers that wait to hear from a restarted client: see
   * `withRelay`.
   */
  #relaying(sender: number, to: string): readonly Effect[] {
    const { processes } = this.model;
    const from = processes[sender]!.id;
    return serversBehindRelays(this.model).flatMap((server) => {
      if (server.id === from || server.id === to) return [];
      const index = processes.indexOf(server);
      const table = this.processes[index]!;
      const note = (value: number) => {
        const { local, inbox } = this.pair(index, value);
        const { silence } = table.local(local);
        const orphans = withRelay(silence.orphans, from, to);
        return this.pairValue(
          index,
          table.with(local, { silence: { ...silence, orphans } }),
          inbox,
        );
      };
      return this.effect(`relay ${from} ${to}`, index, note, onlyLocal);
    });
  }

  /** The effects of a crash on the processes with accurate timers that may wait for an answer. */
  crashed(other: number): readonly Effect[] {
    // Without restarts, the process stays down. The timers that await it can see that directly, so
    // they needn't record the crash.
    if (this.model.faults.crash?.restart !== true) return [];
    return [...this.processes.keys()].flatMap((index) => this.suspectAt(index, [other]));
  }

  /**
   * The effects on all processes that expect heartbeats from `other`, when `other` crashes,
   * restarts, pauses or resumes.
   */
  noticed(kind: Exclude<SilenceChange['kind'], 'partition'>, other: number): readonly Effect[] {
    const change = { kind, process: this.model.processes[other]!.id };
    return [...this.processes.keys()].flatMap((index) => this.noticeAt(index, change));
  }

  /**
   * The effect on one process when heartbeats stop or resume. Empty if the process expects none.
   */
  noticeAt(index: number, change: SilenceChange): readonly Effect[] {
    const table = this.processes[index]!;
    if (!noticesSilence(table.declaration, change)) return noEffects;
    const notice = (value: number) => {
      const { local, inbox } = this.pair(index, value);
      return this.pairValue(index, table.timers.noticing(local, change), inbox);
    };
    return [this.effect(`notice ${JSON.stringify(change)}`, index, notice, onlyLocal)];
  }

  /**
   * The effect that lets the accurate timers of a process stop waiting for `others`, after a fault.
   * Empty if the process has no such timers.
   */
  suspectAt(index: number, others: readonly number[]): readonly Effect[] {
    const table = this.processes[index] as ProcessTable;
    const isWaiting =
      this.model.time.timeouts === 'accurate' && Object.keys(table.declaration.awaits).length > 0;
    if (!isWaiting || others.length === 0 || others.includes(index)) return [];
    const suspect = (value: number) => {
      const { local, inbox } = this.pair(index, value);
      return this.pairValue(index, table.timers.suspecting(local, others), inbox);
    };
    return [this.effect(`suspect ${others.join()}`, index, suspect, onlyLocal)];
  }

  /** The effect of a fault on the fault record; empty when no budget limits the fault. */
  use(fault: FaultUse, process: number): readonly Effect[] {
    if (!this.faults.isNoted(fault, process)) return [];
    return [
      this.effect(`${fault} ${process}`, this.environmentSlot, (value) =>
        this.environmentValue(this.faults.after(fault, process, value)),
      ),
    ];
  }

  /** The effects of a stimulus or a timeout on the budgets that limit it. */
  spend(process: number, action: Action): readonly Effect[] {
    const { model, faults, environmentSlot } = this;
    return budgetsSpentBy(model, model.processes[process]!.role, action).map(({ name }) =>
      this.effect(`spend ${process} ${name}`, environmentSlot, (value) =>
        this.environmentValue(faults.afterSpending(process, name, value)),
      ),
    );
  }

  /** Makes room for a value of the environment slot and returns it. Ignores negative values. */
  environmentValue(value: number): number {
    if (value >= 0) this.tables.require(this.environmentSlot, value);
    return value;
  }

  /**
   * An effect on a slot. Calls with the same slot and `words` return the same effect.
   *
   * @param words - A short description, unique among the effects on this slot.
   */
  effect(words: string, slot: number, apply: Operator, parts?: EffectParts): Effect {
    return this.#effects.getOrInsertComputed(`${slot} ${words}`, () => ({
      parts,
      slot,
      operator: this.tables.addOperator(slot, this.#reducing(slot, apply)),
    }));
  }

  /**
   * Wraps an operator on a process slot, so that it drops obsolete messages and reports each change
   * of the local state to `ObsoleteMessages`.
   */
  #reducing(slot: number, apply: Operator): Operator {
    const { obsolete } = this;
    if (obsolete === undefined || slot >= this.processes.length) return apply;
    return (value) => {
      const result = apply(value);
      if (result < 0) return result;
      const { local, inbox } = this.pair(slot, result);
      obsolete.noteChange(slot, this.pair(slot, value).local, local);
      return this.reducedValue(slot, local, inbox);
    };
  }

  /**
   * The items of a channel that can arrive next: its head, and the concurrent calls that can
   * overtake it.
   */
  offeredBy({ channel, isConcurrent }: ChannelSlot, value: number): readonly number[] {
    const items = channel.items(value);
    if (!isConcurrent || items.length < 2) return items.slice(0, 1);
    const { model, messageTable } = this;
    const ahead = new Set<Envelope>();
    return items.filter((item) => {
      const message = messageTable.envelope(messageTable.messageOf(item));
      // Of equal messages, the oldest arrives first.
      if (ahead.has(message)) return false;
      const isOffered = overtakesAll(model, message, [...ahead]);
      ahead.add(message);
      return isOffered;
    });
  }

  /** The effect that removes a deliverable message from a channel. */
  take({ slot, channel, isConcurrent }: ChannelSlot, item: number): Effect {
    if (!isConcurrent)
      return this.effect('pop', slot, (queue) => this.queueValue(slot, channel.pop(queue)));
    return this.effect(`take ${item}`, slot, (queue) => {
      const at = channel.items(queue).indexOf(item);
      return at < 0 ? disabled : this.queueValue(slot, channel.without(queue, at));
    });
  }

  /**
   * Makes room for a value of a channel, registers the operator that delivers its next message, and
   * returns the value.
   */
  queueValue(slot: number, value: number): number {
    const { tables } = this;
    tables.require(slot, value);
    if (tables.heads[tables.slotBase[slot]! + value] !== unknown) return value;
    const owner = this.channels.find((channel) => channel.slot === slot) as ChannelSlot;
    const items = this.offeredBy(owner, value);
    const key = items.length > 1 ? items.join() : (items[0] ?? -1 - owner.to);
    const operator = this.#deliveries.getOrInsertComputed(key, () =>
      tables.addOperator(owner.to, (pair) =>
        items.length === 0 ? disabled : this.deliveryRun(items, pair, owner),
      ),
    );
    tables.heads[(tables.slotBase[slot] as number) + value] = operator;
    return value;
  }

  /** All channels from one process to another; none if their messages go to the inbox. */
  channelsBetween(from: number, to: number): readonly ChannelSlot[] {
    const { processes } = this.model;
    const length = queueCount(this.model, { from: processes[from]!.id, to: processes[to]!.id });
    return Array.from({ length }, (_, stream) => this.channelFrom(from, to, stream));
  }

  /** The channel that carries a message. Undefined if the message goes to the inbox. */
  channelFor(message: number): ChannelSlot | undefined {
    const { from, to } = this.messageTable.message(message);
    const stream = queueIndex(this.model, this.messageTable.envelope(message));
    return stream === undefined ? undefined : this.channelFrom(from, to, stream);
  }

  /** A channel from one process to another. The first call adds its slot. */
  channelFrom(from: number, to: number, stream: number): ChannelSlot {
    const known = this.channels.find(
      (channel) => channel.from === from && channel.to === to && channel.stream === stream,
    );
    if (known !== undefined) return known;
    const { processes } = this.model;
    const ends = { from: processes[from]!.id, to: processes[to]!.id };
    const added = {
      slot: this.tables.addSlot(true),
      from,
      to,
      stream,
      isConcurrent: hasConcurrentCalls(this.model, ends),
      channel: new Channel(this.messageTable, this.inboxes.sizes),
    };
    this.channels.push(added);
    return added;
  }

  /**
   * Whether a partition, counted from 1, blocks messages from one process to another. False for 0.
   */
  isCut(partition: number, from: number, to: number): boolean {
    const relation = this.partitions[partition - 1];
    const idOf = (index: number) => (this.processes[index] as ProcessTable).declaration.id;
    return relation !== undefined && separates(relation, idOf(from), idOf(to));
  }

  /** The effect of sending a message: it is added to an inbox or a channel. */
  #send(from: number, sent: SentMessage): Effect {
    const message = this.messageTable.number(from, sent);
    const { to } = this.messageTable.message(message);
    const item = this.messageTable.itemOf(message);
    requireRequest(this.model, this.messageTable.envelope(message));
    const queue = this.channelFor(message);
    if (queue !== undefined) return this.#push(queue, item);
    const table = this.processes[to]!;
    const isDropped = (local: number) =>
      this.#dropsAcross && table.local(local).blockedSenders.includes(from);
    const add = (value: number) => {
      const { local, inbox } = this.pair(to, value);
      return isDropped(local) ? value : this.reducedValue(to, local, this.inboxes.add(inbox, item));
    };
    if (this.#dropsAcross && this.partitions.length > 0) return this.effect(`add ${item}`, to, add);
    const apply = (bag: number) => this.inboxes.add(bag, item);
    return this.effect(`add ${item}`, to, add, { kind: 'messages', sender: from, apply });
  }

  /**
   * In a `set` network, a connection merges a message with an equal one directly ahead of it, so
   * that retries stay finite.
   */
  #push({ slot, channel }: ChannelSlot, item: number): Effect {
    const { messageTable, model } = this;
    const isRepeated = (last: number | undefined) =>
      model.network.order === 'set' &&
      last !== undefined &&
      messageTable.messageOf(last) === messageTable.messageOf(item);
    const effect = this.effect(`push ${item}`, slot, (value) => {
      const isLost =
        channel.isCut(value) &&
        this.#dropsAcross &&
        !isNeverLostSilently(model, messageTable.envelope(messageTable.messageOf(item)));
      if (isLost || isRepeated(channel.items(value).at(-1))) return value;
      return this.queueValue(slot, channel.push(value, item));
    });
    this.tables.isTotal[effect.operator] = true;
    return effect;
  }

  get #dropsAcross(): boolean {
    return this.model.faults.partition?.messages === 'dropped';
  }

  /** The effects of the observations of a step on the monitors. */
  #observe(from: number, events: readonly EventData[]): readonly Effect[] {
    if (events.length === 0) return [];
    const { id } = (this.processes[from] as ProcessTable).declaration;
    return this.monitors.map((monitor, index) => {
      const slot = this.monitorSlot(index);
      const heard = events.map((event) => monitor.observation(withSender(event, id)));
      return this.effect(`hear ${heard.join()}`, slot, (value) => {
        const next = monitor.hearAll(value, heard);
        this.tables.require(slot, next);
        return next;
      });
    });
  }

  #addAllChannels(): void {
    for (const from of this.processes.keys()) {
      for (const to of this.processes.keys()) this.channelsBetween(from, to);
    }
  }
}
