import type { Ages } from '../../protocol/model.ts';
import { retiming, splitTimes, withoutTimes, type Retime } from '../../protocol/stored-times.ts';
import type { Check, StepTest } from '../explore/checks.ts';
import { absent, PairMap } from '../explore/pair-map.ts';
import { sameSlots, slotsAt, type Successors } from '../explore/transition-system.ts';
import type { LocalState } from '../statechart/local-state.ts';
import { AgeProbes, dataOfState, retimedState } from './age-probes.ts';
import { cappedTimes, withSums } from './time/ages.ts';
import { Interner } from './interner.ts';
import type { StateSlots } from './state-slots.ts';

/**
 * The shift that normalizes a state: it sets the clocks back to the start, and moves the stored
 * timestamps with them.
 */
interface Rebasing {
  readonly number: number;
  /** The ticks by which all clocks go back. */
  readonly ticks: number;
  readonly retime: Retime;
}

/** A check of steps, and the source state of the first step that it has matched. */
interface StepCheck {
  readonly finds: StepTest;
  source?: Int32Array;
}

/**
 * Creates the objects that move stored timestamps into the past, and that verify that the user's
 * code can't detect this, if the model's `clocks` need them.
 */
export function agingOf(stateSlots: StateSlots): Pick<StateSlots, 'probes' | 'aging'> {
  const { ages, onBetweenTicks } = stateSlots.model.clocks ?? {};
  return {
    probes: (ages ?? onBetweenTicks) && new AgeProbes(stateSlots),
    aging: ages && new Aging(stateSlots, ages),
  };
}

/**
 * Keeps the state space finite although charts store timestamps: the clocks stand still, and the
 * timestamps get older instead. Each step is computed in real time, and the new state is then
 * normalized. The clocks go back to the start, all timestamps move with them, and long gaps between
 * timestamps are capped. `AgeProbes` verifies that no step or property can distinguish a state from
 * its normal form.
 *
 * Cost: two table reads for each slot of each successor. The normal form of each local state and
 * message is computed once for each shift.
 *
 * Source: the regions of Alur & Dill, "A theory of timed automata", TCS 126(2), 1994, §4.2, with
 * constants that are learned.
 */
export class Aging {
  /**
   * How many normalized values have been computed: `data` counts chart states and messages, and
   * `all` counts values of every kind.
   */
  readonly imageCounts = { data: 0, all: 0 };
  /** If set, called with each successor state before that state is normalized. */
  onStep: ((action: number, after: Int32Array) => void) | undefined;
  /** Whether a message that contains a timestamp has been in flight. */
  hasStampedMessages = false;
  readonly #stateSlots: StateSlots;
  readonly #ages: Ages;
  /** Numbers the sets of timestamps. The empty set is 0. */
  readonly #sets = new Interner<string, readonly number[]>();
  readonly #unions = new PairMap();
  /** For each slot and value, the number of the set of timestamps that the value contains. */
  readonly #setsOfValues: number[][] = [];
  /**
   * For each process and local state, the number of the set of timestamps that the state contains.
   */
  readonly #setsOfLocals: number[][] = [];
  readonly #setsOfMessages: number[] = [];
  /** For each value of the first process's slot, the true time on its clock, in ticks. */
  readonly #ticks: number[] = [];
  /**
   * The shift that normalizes a state, indexed by the true time in ticks and then by the state's
   * set of timestamps. Null if the state is already normalized.
   */
  readonly #rebasings: (Rebasing | null)[][] = [];
  #rebasingCount = 0;
  /** For a set of timestamps and a shift, the shifted set. */
  readonly #setImages = new PairMap();
  /**
   * Caches of shifted values, keyed by the original value and its shifted set of timestamps. That
   * key is enough, because a shift preserves the order of timestamps.
   */
  readonly #valueImages: PairMap[] = [];
  readonly #localImages: PairMap[] = [];
  readonly #chartImages: PairMap[] = [];
  readonly #messageImages = new PairMap();
  /** Numbers the messages, ignoring their timestamps. */
  readonly #unstamped = new Map<string, number>();
  readonly #stepChecks: StepCheck[] = [];

  constructor(stateSlots: StateSlots, ages: Ages) {
    this.#stateSlots = stateSlots;
    this.#ages = ages;
    this.#setOf([]);
  }

  /** An estimate of the memory. */
  get bytes(): number {
    const images = [
      ...this.#valueImages,
      ...this.#localImages,
      ...this.#chartImages,
      this.#messageImages,
    ];
    const tables = [this.#unions, this.#setImages, ...images.filter(Boolean)];
    return tables.reduce(
      (sum, { entries }) => sum + entries.byteLength,
      200 * (this.#sets.count + this.#rebasingCount),
    );
  }

  /**
   * Wraps a check of steps, so that it sees each step before normalization, when a tick changes the
   * clocks and no stored timestamp. The returned check matches the source state of the step.
   */
  inRealTime(check: Check): Check {
    if (check.kind !== 'step') return check;
    const own: StepCheck = { finds: check.finds };
    this.#stepChecks.push(own);
    return {
      kind: 'step',
      finds: () => false,
      findsFrom: (words, offset) =>
        own.source !== undefined &&
        sameSlots(own.source, slotsAt(this.#stateSlots.tables.layout, words, offset)),
    };
  }

  /**
   * Normalizes the successors of a state by setting their clocks back to the start and shifting
   * their timestamps. The result is invalid if the layout has changed.
   */
  ageSuccessors(state: Int32Array, sink: Successors, isTick: (action: number) => boolean): void {
    const { tables } = this.#stateSlots;
    const { layout } = tables;
    const { actions, hashes, words } = sink;
    const slots = new Int32Array(layout.slotCount);
    let count = 0;
    for (let item = 0; item < sink.count; item += 1) {
      const action = actions[item]!;
      layout.unpack(words, item * layout.wordCount, slots);
      if (this.#stepChecks.length > 0) this.#checkStep(state, slots);
      this.onStep?.(action, slots.slice());
      this.normalize(slots);
      // A tick that changes nothing is not a move.
      if (sameSlots(slots, state) && isTick(action)) continue;
      layout.pack(slots, words, count * layout.wordCount);
      hashes[count] = tables.hashOf(slots);
      actions[count] = action;
      count += 1;
    }
    sink.count = count;
  }

  #checkStep(before: Int32Array, after: Int32Array): void {
    if (sameSlots(before, after)) return;
    const { layout } = this.#stateSlots.tables;
    const words = new Int32Array(2 * layout.wordCount);
    layout.pack(before, words, 0);
    layout.pack(after, words, layout.wordCount);
    for (const own of this.#stepChecks) {
      if (own.source === undefined && own.finds(words, 0, words, layout.wordCount))
        own.source = before;
    }
  }

  /**
   * Normalizes a state in place by setting its clocks back to the start and shifting its
   * timestamps. Returns the state.
   */
  normalize(slots: Int32Array): Int32Array {
    const set = this.#setOfState(slots);
    const ticks = (this.#ticks[slots[0]!] ??= this.#trueTicks(slots[0]!));
    const known = (this.#rebasings[ticks] ??= []);
    const rebasing =
      known[set] === undefined ? (known[set] = this.#rebasingOf(ticks, set)) : known[set]!;
    if (rebasing === null) return slots;
    for (let slot = 0; slot < slots.length; slot += 1) {
      const value = slots[slot]!;
      const images = (this.#valueImages[slot] ??= new PairMap());
      const times = this.#setImage(this.#setAt(slot, value), rebasing);
      const known = images.get(value, times);
      slots[slot] =
        known === absent
          ? this.#keep(images, value, times, this.#imageOf(slot, value, rebasing))
          : known;
    }
    return slots;
  }

  /**
   * Whether a message contains a timestamp. Such a message changes while it is in flight, because
   * its timestamp moves into the past.
   */
  isStamped(message: number): boolean {
    return this.#setOfMessage(message) !== 0;
  }

  /** Numbers the given messages in flight, ignoring their timestamps, and sorts the numbers. */
  withoutStamps(items: readonly number[]): readonly number[] {
    const { messageTable } = this.#stateSlots;
    const numberOf = (item: number) => {
      const message = messageTable.messageOf(item);
      if (!this.isStamped(message)) return item;
      const text = JSON.stringify(withoutTimes(messageTable.envelope(message)));
      return this.#unstamped.getOrInsertComputed(text, () => item);
    };
    return items.map(numberOf).sort((one, other) => one - other);
  }

  /** The distinct timestamps in a state, oldest first. */
  timesIn(slots: Int32Array): readonly number[] {
    return this.#sets.valueOf(this.#setOfState(slots));
  }

  #setOfState(slots: Int32Array): number {
    let set = 0;
    for (let slot = 0; slot < slots.length; slot += 1)
      set = this.#union(set, this.#setAt(slot, slots[slot]!));
    return set;
  }

  #trueTicks(value: number): number {
    const { local } = this.#stateSlots.pair(0, value);
    return this.#stateSlots.processes[0]!.locals.conditionOf(local).clock.reading!.time;
  }

  #rebasingOf(trueTicks: number, set: number): Rebasing | null {
    const { tick = 1 } = this.#stateSlots.model.time;
    const ticks = trueTicks - (trueTicks % (this.#ages.unitMs / tick));
    const times = this.#sets.valueOf(set);
    const capped = cappedTimes(
      this.#ages,
      times.map((time) => time - ticks * tick),
    );
    if (ticks === 0 && capped.every((time, at) => time === times[at])) return null;
    return {
      number: (this.#rebasingCount += 1),
      ticks,
      retime: (time) => capped[times.indexOf(time)]!,
    };
  }

  #setOf(times: readonly number[]): number {
    const sorted = [...new Set(times)].sort((one, other) => one - other);
    return this.#sets.intern(sorted.join(), () => sorted);
  }

  #setIn(data: unknown): number {
    return this.#setOf(withSums(this.#ages, splitTimes(data).times));
  }

  #union(one: number, other: number): number {
    if (one === other || one === 0 || other === 0) return one | other;
    let union = this.#unions.get(one, other);
    if (union !== absent) return union;
    union = this.#setOf([...this.#sets.valueOf(one), ...this.#sets.valueOf(other)]);
    this.#unions.set(one, other, union);
    return union;
  }

  #setAt(slot: number, value: number): number {
    return ((this.#setsOfValues[slot] ??= [])[value] ??= this.#findSet(slot, value));
  }

  #findSet(slot: number, value: number): number {
    const stateSlots = this.#stateSlots;
    const table = stateSlots.chartAt(slot);
    if (table !== undefined && !('locals' in table))
      return this.#setIn(dataOfState(table.state(value)));
    const own =
      table === undefined ? 0 : this.#setOfLocal(slot, stateSlots.pair(slot, value).local);
    return stateSlots
      .itemsAt(slot, value)
      .reduce(
        (set, item) =>
          this.#union(set, this.#setOfMessage(stateSlots.messageTable.messageOf(item))),
        own,
      );
  }

  #setOfLocal(process: number, local: number): number {
    const known = (this.#setsOfLocals[process] ??= []);
    if (known[local] !== undefined) return known[local];
    const table = this.#stateSlots.processes[process]!;
    this.#stateSlots.probes!.localState(table, local);
    const { state, wake } = table.local(local);
    return (known[local] = this.#setIn(wake?.recovered ?? dataOfState(state)));
  }

  #setOfMessage(message: number): number {
    const set = (this.#setsOfMessages[message] ??= this.#setIn(
      this.#stateSlots.messageTable.message(message).event,
    ));
    this.hasStampedMessages ||= set !== 0;
    return set;
  }

  #imageOf(slot: number, value: number, rebasing: Rebasing): number {
    const stateSlots = this.#stateSlots;
    const table = stateSlots.chartAt(slot);
    const itemLike = (item: number) => this.#itemImage(item, rebasing);
    if (table === undefined) {
      const channel = stateSlots.channels.find((one) => one.slot === slot)?.channel;
      return channel === undefined
        ? value
        : stateSlots.queueValue(slot, channel.like(channel, value, itemLike));
    }
    if ('locals' in table) {
      const { local, inbox } = stateSlots.pair(slot, value);
      const items = stateSlots.inboxes.items(inbox).map(itemLike);
      return stateSlots.pairValue(
        slot,
        this.#localImage(slot, local, rebasing),
        stateSlots.inboxes.holding(items),
      );
    }
    const state = this.#chartImage(
      slot,
      table.chartStateOf(value),
      this.#setAt(slot, value),
      rebasing,
    );
    const image = table.numberOf(state, table.phaseOf(value));
    stateSlots.tables.require(slot, image);
    return image;
  }

  #localImage(process: number, local: number, rebasing: Rebasing): number {
    const set = this.#setOfLocal(process, local);
    const images = (this.#localImages[process] ??= new PairMap());
    const times = this.#setImage(set, rebasing);
    const known = images.get(local, times);
    if (known !== absent) return known;
    const table = this.#stateSlots.processes[process]!;
    const { alive, wake, input, paused, clock, blockedSenders, suspects, silence } =
      table.local(local);
    const image = table.numberOf({
      alive,
      // For a crashed process, only the durable context needs to be shifted.
      state: alive
        ? this.#chartImage(process, table.locals.chartStateOf(local), set, rebasing)
        : table.local(local).state,
      wake: wake && { ...wake, recovered: retiming(rebasing.retime)(wake.recovered) },
      clock: {
        ...clock,
        reading: { ...clock.reading!, time: clock.reading!.time - rebasing.ticks },
      },
      input,
      paused,
      blockedSenders,
      suspects,
      silence,
    });
    // Register the normalized local state, too. It represents all longer gaps, and may never occur
    // as a successor.
    this.#setOfLocal(process, image);
    return this.#keep(images, local, times, image);
  }

  #chartImage(slot: number, state: number, set: number, rebasing: Rebasing): LocalState {
    const { states, declaration } = this.#stateSlots.chartAt(slot)!;
    const images = (this.#chartImages[slot] ??= new PairMap());
    const times = this.#setImage(set, rebasing);
    const known = times === set ? state : images.get(state, times);
    if (known !== absent) return states.stateAt(known);
    this.imageCounts.data += 1;
    const image = retimedState(declaration, states.stateAt(state), rebasing.retime);
    return states.stateAt(this.#keep(images, state, times, states.indexOf(image)));
  }

  #itemImage(item: number, rebasing: Rebasing): number {
    const { messageTable } = this.#stateSlots;
    const message = messageTable.messageOf(item);
    const set = this.#setOfMessage(message);
    const times = this.#setImage(set, rebasing);
    let image = times === set ? message : this.#messageImages.get(message, times);
    if (image === absent) {
      this.imageCounts.data += 1;
      const { event, from } = messageTable.message(message);
      const sent = { ...retiming(rebasing.retime)(event), to: messageTable.envelope(message).to };
      image = this.#keep(this.#messageImages, message, times, messageTable.number(from, sent));
    }
    // The shifted message keeps the due time of the original.
    return item - messageTable.itemOf(message) + messageTable.itemOf(image);
  }

  #setImage(set: number, { number, retime }: Rebasing): number {
    const known = set === 0 ? 0 : this.#setImages.get(set, number);
    if (known !== absent) return known;
    return this.#keep(
      this.#setImages,
      set,
      number,
      this.#setOf(this.#sets.valueOf(set).map(retime)),
    );
  }

  #keep(images: PairMap, one: number, other: number, image: number): number {
    this.imageCounts.all += 1;
    images.set(one, other, image);
    return image;
  }
}
