import { getOrMake } from '../../maps.ts';
import type { Ages } from '../../protocol/model.ts';
import { retiming, splitTimes, type Retime } from '../../protocol/stored-times.ts';
import type { Check, StepTest } from '../explore/checks.ts';
import { absent, PairMap } from '../explore/pair-map.ts';
import { sameSlots, slotsAt, type Successors } from '../explore/transition-system.ts';
import { dataOfState, retimedState } from './age-probes.ts';
import { cappedTimes, withSums } from './ages.ts';
import type { MonitorTable } from './monitor-table.ts';
import type { ProcessTable } from './process-table.ts';
import { Interner } from './slot-tables.ts';
import type { StateSlots } from './state-slots.ts';

/** How a state gets to its normal form. */
interface Rebasing {
  readonly number: number;
  /** The ticks by which all clocks go back. */
  readonly ticks: number;
  readonly retime: Retime;
}

/** A test of steps, and the first state with a step in which it has found something. */
interface StepCheck {
  readonly finds: StepTest;
  source?: Int32Array;
}

/**
 * Lets the clocks of a system stand still while its stored times age. The tables take each step in real time. Then the new
 * state gets its normal form: the clocks go back to the start, all times move with them, and open gaps are capped. `AgeProbes`
 * verifies that no step or property can tell a state from its normal form.
 *
 * Cost: two table reads for each slot of each successor. Each new image of a local state or a message is computed once.
 *
 * Source: the regions of Alur & Dill, "A theory of timed automata", TCS 126(2), 1994, §4.2, with constants that are learned.
 */
export class Aging {
  /** The number of images that were computed. */
  imageCount = 0;
  readonly #stateSlots: StateSlots;
  readonly #ages: Ages;
  /** Numbers the sets of times. The empty one is 0. */
  readonly #sets = new Interner<string, readonly number[]>();
  readonly #unions = new PairMap();
  /** For each slot and value, the set of its times. */
  readonly #setsOfValues: number[][] = [];
  /** The same for each process and local state. */
  readonly #setsOfLocals: number[][] = [];
  readonly #setsOfMessages: number[] = [];
  /** For each value of the first slot, the ticks of true time that its clock has. */
  readonly #ticks: number[] = [];
  /** By the ticks of true time, and by the set of all times. Null for a state in its normal form. */
  readonly #rebasings: (Rebasing | null)[][] = [];
  #rebasingCount = 0;
  /** For each slot, the image for a value and the number of a rebasing. */
  readonly #images: PairMap[] = [];
  /** The images of the states of charts and of messages, by a text with their new times. */
  readonly #parts = new Map<string, number>();
  readonly #stepChecks: StepCheck[] = [];

  constructor(stateSlots: StateSlots, ages: Ages) {
    this.#stateSlots = stateSlots;
    this.#ages = ages;
    this.#setOf([]);
  }

  /** An estimate of the memory. */
  get bytes(): number {
    const tables = [this.#unions, ...this.#images];
    const objects = this.#sets.count + this.#rebasingCount + this.#parts.size;
    return tables.reduce((sum, { entries }) => sum + entries.byteLength, 200 * objects);
  }

  /** Lets a check see each step as it is in real time, where a tick changes the clocks and no stored time. It finds the state before the step. */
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

  /** Replaces the successors of a state by their normal forms. The result is invalid if the layout has changed. */
  ageSuccessors(state: Int32Array, sink: Successors, isTick: (action: number) => boolean): void {
    const { tables } = this.#stateSlots;
    const { layout } = tables;
    const steps: (readonly [action: number, slots: Int32Array])[] = [];
    for (let item = 0; item < sink.count; item += 1) {
      const action = sink.actions[item]!;
      const real = slotsAt(layout, sink.words, item * layout.wordCount);
      if (this.#stepChecks.length > 0) this.#checkStep(state, real);
      const aged = this.normalize(real);
      // A tick that changes nothing is not a move.
      if (!isTick(action) || !sameSlots(aged, state)) steps.push([action, aged]);
    }
    if (layout !== tables.layout) return;
    sink.clear();
    sink.reserve(steps.length, layout.wordCount);
    for (const [action, slots] of steps) {
      layout.pack(slots, sink.words, sink.count * layout.wordCount);
      sink.hashes[sink.count] = tables.hashOf(slots);
      sink.actions[sink.count] = action;
      sink.count += 1;
    }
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

  /** Replaces a state by its normal form, and returns it. */
  normalize(slots: Int32Array): Int32Array {
    let set = 0;
    for (let slot = 0; slot < slots.length; slot += 1)
      set = this.#union(set, this.#setAt(slot, slots[slot]!));
    const ticks = (this.#ticks[slots[0]!] ??= this.#trueTicks(slots[0]!));
    const known = (this.#rebasings[ticks] ??= []);
    const rebasing =
      known[set] === undefined ? (known[set] = this.#rebasingOf(ticks, set)) : known[set]!;
    if (rebasing === null) return slots;
    for (let slot = 0; slot < slots.length; slot += 1) {
      const images = (this.#images[slot] ??= new PairMap());
      let image = images.get(slots[slot]!, rebasing.number);
      if (image === absent)
        images.set(
          slots[slot]!,
          rebasing.number,
          (image = this.#imageOf(slot, slots[slot]!, rebasing)),
        );
      slots[slot] = image;
    }
    return slots;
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
    return (this.#setsOfMessages[message] ??= this.#setIn(
      this.#stateSlots.messageTable.message(message).event,
    ));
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
      table,
      table.chartStateOf(value),
      this.#setAt(slot, value),
      rebasing,
    );
    const image = table.numberOf(state, table.phaseOf(value));
    stateSlots.tables.require(slot, image);
    return image;
  }

  #localImage(process: number, local: number, rebasing: Rebasing): number {
    const table = this.#stateSlots.processes[process]!;
    const { clock, ...condition } = table.locals.conditionOf(local);
    const { alive, state, wake } = table.local(local);
    const reading = { ...clock.reading!, time: clock.reading!.time - rebasing.ticks };
    const set = this.#setOfLocal(process, local);
    return table.numberOf({
      ...condition,
      clock: { ...clock, reading },
      alive,
      // While a process is down, only what it recovers counts.
      state: alive
        ? this.#chartImage(table, table.locals.chartStateOf(local), set, rebasing)
        : state,
      wake: wake && { ...wake, recovered: retiming(rebasing.retime)(wake.recovered) },
    });
  }

  #chartImage(
    { states, declaration }: ProcessTable | MonitorTable,
    state: number,
    set: number,
    rebasing: Rebasing,
  ) {
    const name = `${'role' in declaration} ${declaration.id} ${state}`;
    const make = () =>
      states.indexOf(retimedState(declaration, states.stateAt(state), rebasing.retime));
    return states.stateAt(set === 0 ? state : this.#part(name, set, rebasing, make));
  }

  #itemImage(item: number, rebasing: Rebasing): number {
    const { messageTable } = this.#stateSlots;
    const message = messageTable.messageOf(item);
    const set = this.#setOfMessage(message);
    if (set === 0) return item;
    const image = this.#part(String(message), set, rebasing, () => {
      const { event, from } = messageTable.message(message);
      return messageTable.number(from, {
        ...retiming(rebasing.retime)(event),
        to: messageTable.envelope(message).to,
      });
    });
    // Both are due at the same time.
    return item - messageTable.itemOf(message) + messageTable.itemOf(image);
  }

  /** The number of an image. It only depends on where the times of its original go. */
  #part(name: string, set: number, { retime }: Rebasing, make: () => number): number {
    return getOrMake(this.#parts, `${name} ${this.#sets.valueOf(set).map(retime).join()}`, () => {
      this.imageCount += 1;
      return make();
    });
  }
}
