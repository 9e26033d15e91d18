import { sortedSessions } from '../../engine/system/sessions.ts';
import { FaultlineError } from '../../base/errors.ts';
import { absent, PairMap } from '../../engine/explore/pair-map.ts';
import { separates, type Partition } from '../../protocol/faults.ts';
import { renamed, type ProcessPermutation } from './permutation.ts';
import { SlotLists } from './slot-lists.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { emptyDisk } from '../../protocol/role.ts';
import { withData } from '../../engine/statechart/actor-step.ts';
import type { DeclaredEnvironment } from '../../engine/statechart/environment.ts';
import type { LocalState } from '../../engine/statechart/local-state.ts';
import type { MessageAt } from '../../engine/system/obsolete-messages.ts';
import type { ChannelSlot, StateSlots } from '../../engine/system/state-slots.ts';

/**
 * A swap of two interchangeable processes. It maps each state, and each part of one, to its
 * *image*, in which the two processes have swapped places and names. Every permutation of processes
 * is a sequence of such swaps.
 *
 * Cost: one table read per slot of a state (such as a process or a channel). Each image of a value
 * is computed once.
 */
export class Exchange {
  readonly permutation: ProcessPermutation;
  readonly #stateSlots: StateSlots;
  /**
   * For each slot of a state (such as a process or a channel), the slot to which swapping the two
   * processes moves its value.
   */
  #targets = new Int32Array(0);
  /**
   * A cache: for each slot of a state (such as a process or a channel) and each value of that slot,
   * the value after swapping the two processes plus one, or 0 if it isn't computed yet.
   */
  readonly images: SlotLists;
  /**
   * Called when states have gained parts, such as a new channel, and the cache `images` has grown
   * for them. The cache has then moved in memory, so the WebAssembly code that reads it needs the
   * new address.
   */
  onMoreSlots: (() => void) | undefined;
  /** A scratch buffer in which `apply` builds the permuted state. */
  #image = new Int32Array(0);
  /**
   * For each process and each of its local states, the number of the permuted local state, once it
   * is computed.
   */
  readonly #locals: number[][] = [];
  readonly #inboxes = new PairMap();
  readonly #items: number[] = [];

  /**
   * @param one - The index of one process to exchange.
   * @param other - The index of the other process.
   * @param orderedLists - The paths of the lists in which the order of process names matters.
   */
  constructor(
    stateSlots: StateSlots,
    one: number,
    other: number,
    orderedLists: ReadonlySet<string>,
  ) {
    const ids = stateSlots.processes.map(({ declaration }) => declaration.id);
    const places = ids.map((_, index) => (index === one ? other : index === other ? one : index));
    const names = new Map(ids.map((id, index) => [id, ids[places[index]!]!]));
    this.#stateSlots = stateSlots;
    this.images = new SlotLists(stateSlots.tables.memory, 1);
    this.permutation = { places, names: Object.assign(names, { orderedLists }) };
  }

  /** A copy of a state with the two processes exchanged. */
  of(slots: Int32Array): Int32Array {
    const image = new Int32Array(this.#stateSlots.tables.slotCount);
    image.set(slots);
    this.apply(image);
    return image;
  }

  /** Exchanges the two processes in a state, in place. */
  apply(slots: Int32Array): void {
    const { length } = slots;
    const targets = this.#targetsOf(length);
    const image = this.#image;
    for (let slot = 0; slot < length; slot += 1) {
      image[targets[slot]!] = this.#valueIn(slot, slots[slot]!);
    }
    for (let slot = 0; slot < length; slot += 1) slots[slot] = image[slot]!;
  }

  /** Whether exchanging the two processes leaves a state unchanged. */
  keeps(slots: Int32Array): boolean {
    const targets = this.#targetsOf(slots.length);
    for (let slot = 0; slot < slots.length; slot += 1) {
      if (slots[targets[slot]!] !== this.#valueIn(slot, slots[slot]!)) return false;
    }
    return true;
  }

  /**
   * What the value of a slot of a state (such as a process or a channel) becomes when the two
   * processes are swapped. If the swap moves the value to another slot, the result is numbered as a
   * value of that slot.
   */
  value(slot: number, value: number): number {
    this.#targetsOf(slot + 1);
    return this.#valueIn(slot, value);
  }

  /**
   * Like {@link value}, but faster: the caller must have made sure that `#targets` has an entry at
   * the index `slot`.
   */
  #valueIn(slot: number, value: number): number {
    const images = this.images.lists[slot]!;
    const known = value < images.length ? images[value]! : 0;
    return known === 0 ? this.#addValue(slot, value) : known - 1;
  }

  #addValue(slot: number, value: number): number {
    const image = this.#imageOf(slot, value);
    this.images.withRoom(slot, value)[value] = image + 1;
    return image;
  }

  /**
   * Swaps the two processes in a local state of the process at the index `process`. If that process
   * is one of the two, the result is a local state of the other one.
   */
  local(process: number, local: number): number {
    this.#locals[process] ??= [];
    const images = this.#locals[process];
    images[local] ??= this.#localImage(process, local);
    return images[local];
  }

  #localImage(process: number, local: number): number {
    const { processes } = this.#stateSlots;
    const { places } = this.permutation;
    const { state, wake, blockedSenders, suspects, silence, ...others } =
      processes[process]!.local(local);
    const there = processes[places[process]!]!;
    const placesOf = (indices: readonly number[]) =>
      indices.map((index) => places[index]!).sort((one, other) => one - other);
    return there.numberOf({
      ...others,
      // For a process that is down, only the durable data is renamed, because its restart discards
      // the rest.
      state: wake === undefined ? this.#renamedIn(there.declaration, state) : state,
      wake: wake && { ...wake, recovered: this.#renamed(wake.recovered) },
      blockedSenders: placesOf(blockedSenders),
      suspects: suspects.map(placesOf),
      silence: {
        stopped: this.#renamed(silence.stopped).toSorted(),
        cutOff: this.#renamed(silence.cutOff).toSorted(),
        orphans: sortedSessions(
          silence.orphans.map(({ id, ...processes }) => ({ id, ...this.#renamed(processes) })),
        ),
      },
    });
  }

  #renamed<Data>(data: Data): Data {
    return data === emptyDisk ? data : (renamed(data, this.permutation.names) as Data);
  }

  /**
   * Renames the processes in the data of a local state. What the state's actors may answer, such as
   * the results of a promise, isn't renamed: it is read anew from the declaration of `owner`.
   */
  #renamedIn(
    owner: Pick<ProcessDeclaration, 'chart'> & DeclaredEnvironment,
    state: LocalState,
  ): LocalState {
    const image = withData(owner.chart, state, (data) => this.#renamed(data), owner);
    // Renaming processes leaves each object in the data as it is, or replaces it with a new one. So
    // if the original local state can be rebuilt exactly from its data, the renamed one can, too.
    image.isRebuildable = state.isRebuildable;
    return image;
  }

  /**
   * The number of the message that results from exchanging the two processes in a message's sender,
   * receiver and data.
   */
  message(message: number): number {
    const { messageTable } = this.#stateSlots;
    return messageTable.messageOf(this.#item(messageTable.itemOf(message)));
  }

  /** Exchanges the two processes in a message, and in the local state of its receiver. */
  messageAt({ process, local, message }: MessageAt): MessageAt {
    return {
      process: this.permutation.places[process]!,
      local: this.local(process, local),
      message: this.message(message),
    };
  }

  #item(item: number): number {
    this.#items[item] ??= this.#itemImage(item);
    return this.#items[item];
  }

  #itemImage(item: number): number {
    const { messageTable, processes } = this.#stateSlots;
    const { places } = this.permutation;
    const message = messageTable.messageOf(item);
    const { event, from, to } = messageTable.message(message);
    const sent = { ...this.#renamed(event), to: processes[places[to]!]!.declaration.id };
    const image = messageTable.number(places[from]!, sent);
    // `item` is one number that encodes a message and its remaining delay. Replace the message by
    // its counterpart with the two processes swapped, and keep the delay.
    return item - messageTable.itemOf(message) + messageTable.itemOf(image);
  }

  /**
   * For each slot of a state (such as a process or a channel), the slot to which swapping the two
   * processes moves its value. The array has at least `slotCount` entries.
   */
  #targetsOf(slotCount: number): Int32Array {
    if (slotCount > this.#targets.length) this.#addSlots(slotCount);
    return this.#targets;
  }

  #addSlots(slotCount: number): void {
    this.#targets = Int32Array.from({ length: slotCount }, (_, slot) => this.#targetOf(slot));
    this.#image = new Int32Array(this.#stateSlots.tables.slotCount);
    this.images.addSlots(slotCount);
    for (const [slot, target] of this.#targets.entries()) this.images.setTarget(slot, target);
    this.onMoreSlots?.();
  }

  #inbox(inbox: number): number {
    const { inboxes } = this.#stateSlots;
    let image = this.#inboxes.get(inbox, 0);
    if (image !== absent) return image;
    image = inboxes.holding(inboxes.items(inbox).map((item) => this.#item(item)));
    this.#inboxes.set(inbox, 0, image);
    return image;
  }

  #targetOf(slot: number): number {
    const { processes } = this.#stateSlots;
    const { places } = this.permutation;
    if (slot < processes.length) return places[slot]!;
    const channel = this.#channelAt(slot);
    if (channel === undefined) return slot;
    return this.#stateSlots.channelFrom(places[channel.from]!, places[channel.to]!, channel.stream)
      .slot;
  }

  #channelAt(slot: number): ChannelSlot | undefined {
    return this.#stateSlots.channels.find((each) => each.slot === slot);
  }

  #imageOf(slot: number, value: number): number {
    const stateSlots = this.#stateSlots;
    const { processes, monitors, tables, environmentSlot } = stateSlots;
    const target = this.#targets[slot]!;
    const itemLike = (item: number) => this.#item(item);
    if (slot < processes.length) {
      const { local, inbox } = stateSlots.pair(slot, value);
      return stateSlots.pairValue(target, this.local(slot, local), this.#inbox(inbox));
    }
    if (slot === environmentSlot) {
      return stateSlots.environmentValue(this.#faultsImage(value));
    }
    const channel = this.#channelAt(slot);
    if (channel !== undefined) {
      const other = this.#channelAt(target)!;
      return stateSlots.queueValue(target, other.channel.like(channel.channel, value, itemLike));
    }
    const monitor = monitors.find((_, index) => stateSlots.monitorSlot(index) === slot)!;
    const state = this.#renamedIn(monitor.declaration, monitor.state(value));
    const next = monitor.numberOf(state, monitor.phaseOf(value));
    tables.require(slot, next);
    return next;
  }

  #faultsImage(value: number): number {
    const { faults } = this.#stateSlots;
    const { counters, workCounters } = faults;
    const { counts, spent, partition, down } = faults.record(value);
    return faults.numberOf({
      // The counts of faults move with the swapped processes: if A had crashed once and B never,
      // now B has crashed once.
      counts: counters.map(({ use, process }) => {
        const before = process === undefined ? undefined : this.permutation.places.indexOf(process);
        return counts[counters.findIndex((one) => one.use === use && one.process === before)] ?? 0;
      }),
      spent: workCounters.map(({ name, process }) => {
        const before = this.permutation.places.indexOf(process);
        return spent[workCounters.findIndex((one) => one.name === name && one.process === before)]!;
      }),
      down,
      partition: partition === 0 ? 0 : this.partition(partition),
    });
  }

  /**
   * The number of the partition that results from exchanging the two processes. Partitions are
   * numbered from 1.
   *
   * @throws FaultlineError `FL404` if the model doesn't have the resulting partition.
   */
  partition(partition: number): number {
    const { partitions, processes } = this.#stateSlots;
    const { names } = this.permutation;
    const ids = processes.map(({ declaration }) => declaration.id);
    const before = partitions[partition - 1] as Partition;
    const isLike = (other: Partition) =>
      ids.every((from) =>
        ids.every(
          (to) =>
            separates(before, from, to) === separates(other, names.get(from)!, names.get(to)!),
        ),
      );
    const at = partitions.findIndex(isLike);
    if (at >= 0) return at + 1;
    throw new FaultlineError(
      'FL404',
      'A partition treats interchangeable processes differently.',
      'declare partitions that include every such process in the same way, or check without symmetry.',
    );
  }
}

/**
 * The groups of interchangeable processes of a system, and the swaps of two processes within a
 * group.
 */
export class Exchanges {
  /** The indices of the processes of each group, ascending. */
  readonly groups: readonly (readonly number[])[];
  readonly #stateSlots: StateSlots;
  readonly #known: readonly (Exchange | undefined)[][];
  /**
   * For each slot of a state (such as a process or a channel), how many of its values
   * {@link complete} has permuted with all swaps of two processes.
   */
  readonly #completeCounts: number[] = [];
  /**
   * How many channels the system had when {@link addChannels} last added their permuted
   * counterparts.
   */
  #channelCount = 0;
  /**
   * Rises whenever the cache of a swap has grown because states have gained parts, such as a new
   * channel. The addresses that the WebAssembly code has for these caches are then outdated.
   */
  changeCount = 0;

  /**
   * The paths of lists in which the order of processes matters: see `ProcessNames`.
   */
  readonly orderedLists: ReadonlySet<string>;

  /** @throws FaultlineError `FL404` if no processes are interchangeable. */
  constructor(stateSlots: StateSlots, orderedLists: ReadonlySet<string> = new Set()) {
    const { model } = stateSlots;
    const roles = model.protocol.rolesFor(model.parameters);
    this.#stateSlots = stateSlots;
    this.orderedLists = orderedLists;
    this.#known = model.processes.map(() => model.processes.map(() => undefined));
    this.groups = Object.entries(roles)
      .filter(([, { symmetric }]) => symmetric)
      .map(([name]) =>
        [...model.processes.keys()].filter((index) => model.processes[index]!.role === name),
      )
      .filter(({ length }) => length > 1);
    if (this.groups.length > 0) return;
    throw new FaultlineError(
      'FL404',
      'Symmetry cannot be used: no two processes are declared interchangeable.',
      'check without symmetry, or declare a role of interchangeable processes with "symmetric: true".',
    );
  }

  /** The number of permutations, including the identity. */
  get permutationCount(): number {
    return this.groups.reduce((product, { length }) => product * factorial(length), 1);
  }

  /** The swap of two interchangeable processes, given by their indices. */
  between(one: number, other: number): Exchange {
    const low = Math.min(one, other);
    const high = Math.max(one, other);
    const withLow = this.#known[low]!;
    withLow[high] ??= this.#newExchange(low, high);
    return withLow[high];
  }

  #newExchange(low: number, high: number): Exchange {
    const exchange = new Exchange(this.#stateSlots, low, high, this.orderedLists);
    exchange.onMoreSlots = () => {
      this.changeCount += 1;
    };
    return exchange;
  }

  /**
   * The swap of two processes, if {@link between} has made it already. The lower index comes first.
   */
  known(low: number, high: number): Exchange | undefined {
    return this.#known[low]![high];
  }

  /**
   * Adds the permuted counterpart of each known channel. Call this before you permute a state that
   * may use new channels.
   */
  addChannels(): void {
    const { channels } = this.#stateSlots;
    if (channels.length === this.#channelCount) return;
    // This loop also visits the channels that it adds.
    for (const { from, to, stream } of channels) {
      for (const { permutation } of this.ofNeighbors) {
        this.#stateSlots.channelFrom(permutation.places[from]!, permutation.places[to]!, stream);
      }
    }
    this.#channelCount = channels.length;
  }

  /**
   * Applies every swap of two processes to all known local states, channels and other parts of
   * states, so that no later swap produces a new value.
   */
  complete(): void {
    const { tables } = this.#stateSlots;
    const exchanges = this.groups.flatMap((group) =>
      group.flatMap((one, at) => group.slice(at + 1).map((other) => this.between(one, other))),
    );
    this.addChannels();
    // A permuted value may be new, and then has to be permuted in turn.
    for (let isNew = true; isNew;) {
      isNew = false;
      for (let slot = 0; slot < tables.slotCount; slot += 1) {
        for (
          let value = this.#completeCounts[slot] ?? 0;
          value < tables.valueCount(slot);
          value += 1
        ) {
          for (const exchange of exchanges) exchange.value(slot, value);
          this.#completeCounts[slot] = value + 1;
          isNew = true;
        }
      }
    }
  }

  /**
   * The swaps of two processes that are adjacent in their group of interchangeable processes. Every
   * permutation is a sequence of these swaps.
   */
  get ofNeighbors(): readonly Exchange[] {
    return this.groups.flatMap((group) =>
      group.slice(1).map((process, at) => this.between(group[at]!, process)),
    );
  }
}

function factorial(count: number): number {
  return count < 2 ? 1 : count * factorial(count - 1);
}
