/**
 * Karp and Miller's algorithm, which is the core of the covering search. It splits a state into a
 * *bag*, the unordered messages in flight, and a *control state*, which is everything else.
 */
import type { Pausable } from '../../engine/explore/pausable.ts';
import type { ObsoleteMessages } from '../../engine/system/obsolete-messages.ts';
import {
  accelerated,
  bagAfter,
  bitsOfBag,
  copiesIn,
  covers,
  many,
  noMessage,
  type Bag,
} from './bag.ts';
import type { Control, ControlMove, Controls, ControlStep } from './controls.ts';

/**
 * A state of the covering search: a control state with a multiset (bag) of messages in flight. It
 * stands for all states with this control state and at most these messages in flight.
 */
export interface CoveringState {
  /** The step that leads to this state. `step.to` is this state's control state. */
  readonly step: ControlStep;
  readonly bag: Bag;
  readonly bits: number;
  readonly parent: CoveringState | undefined;
  /** The number of states on the path from an initial state, including this one. */
  readonly depth: number;
  /**
   * The repeatable loops that end in this state and add messages. Because of them, these messages
   * count as having any number of copies (`many`).
   */
  readonly loops: readonly CoveringLoop[];
  /**
   * Whether a later state has the same control state and at least these messages, so that this one
   * needn't be expanded.
   */
  isCovered: boolean;
}

/**
 * A path that returns to the control state of its start with at least the same messages in flight,
 * so that it can be repeated.
 */
export interface CoveringLoop {
  readonly start: CoveringState;
  /**
   * The messages in flight after one pass through this repeatable path, which begins at `start`.
   */
  readonly bag: Bag;
}

/** What a {@link CoveringSearch} needs. */
export interface CoveringTask {
  readonly controls: Controls;
  /**
   * Whether a delivery leaves its message in flight. The search then finds states that the protocol
   * may not have.
   */
  readonly keepsMessages: boolean;
  /**
   * Decides which messages in flight are obsolete, so that the search can drop them. If it is set,
   * the search also skips the steps that lose a message. Both shortcuts only change the count of
   * faults, so this field is undefined if a property reads that count.
   */
  readonly obsolete: ObsoleteMessages | undefined;
  /**
   * Called when a control state is first reached, to check the properties in it. Returns whether
   * that state satisfies the constraint.
   */
  readonly onControl: (state: CoveringState) => boolean;
  /** Called for each step that changes the control state, to check the step properties. */
  readonly onStep: ((state: CoveringState) => void) | undefined;
}

/**
 * Work is counted in comparisons of the messages in flight of two states. A list of messages (a
 * `Bag`) up to this length counts as one comparison. A longer one adds to `comparisons` in
 * proportion to its length.
 */
const usualBagLength = 64;

/**
 * Work is counted in comparisons of the messages in flight. Building a list of messages costs
 * `extraEntry` for each entry beyond `usualBagLength`. Storing a state costs `rival` for each
 * stored state with the same control state.
 */
const comparisonsPer = { extraEntry: 4, rival: 3 };
/**
 * Estimates of memory: for a control state and each entry of its array, and for a stored state and
 * each entry of its list of messages.
 */
const bytesPer = { control: 300, slot: 8, state: 300, bagEntry: 10 };

/**
 * The expansion of a state pauses after this many comparisons of the messages in flight.
 * `#saturated`, which takes all steps that only add messages, can't pause, so it stops at this
 * limit.
 */
export const comparisonsPerSlice = 5_000_000;
/** Toward `comparisonsPerSlice`, computing a local step counts as this many comparisons. */
const comparisonsPerLocalStep = 2000;
/**
 * `#saturated` makes at most this many passes over the steps that only add messages. This limit
 * stops it sooner than `comparisonsPerSlice` if each pass adds only a few new messages.
 */
const saturationRoundsMax = 100;

const noLoops: readonly CoveringLoop[] = [];

/**
 * Finds every reachable control state, and every step between two control states, however many
 * messages are in flight.
 *
 * A state can do everything that the same control state can do with fewer messages: it *covers*
 * that state. So the search stores only the states that no other covers. If a path returns to a
 * control state with more messages, that path can be repeated, so there can be any number (`many`)
 * of these messages. The search ends if there are finitely many control states and different
 * messages.
 *
 * Cost: for each successor, one comparison with each stored state that has the same control state.
 * Source: Karp & Miller, "Parallel program schemata", Journal of Computer and System Sciences 3(2),
 * 1969, §4.
 */
export class CoveringSearch {
  /**
   * The number of stored states, without those for which another state has the same control state
   * and more messages. `controlCount` is the number of different control states among them.
   */
  distinct = 0;
  controlCount = 0;
  generated = 0;
  constrained = 0;
  depth = 0;
  /**
   * How often the messages in flight of two states were compared so far, weighted by the cost. It
   * measures the work of the search.
   */
  comparisons = 0;
  /** The estimated bytes of the states that the covering search has stored. */
  bytes = 0;
  /**
   * Whether a loop has added messages. Unless equal messages count as one, the protocol then has
   * infinitely many states.
   */
  hasRepeats = false;
  /**
   * The state that is being expanded or checked, and the message that is being delivered. If the
   * spec throws an error, they tell where it happened.
   */
  current: CoveringState | undefined;
  currentMessage = noMessage;

  readonly #task: CoveringTask;
  readonly #copiesMax: number;
  readonly #losesAcrossPartitions: boolean;
  /**
   * For the index of each control state, the stored states with that control state, without those
   * whose messages are all in another of them. Null if the control state is outside the constraint.
   */
  readonly #stored: (CoveringState[] | null | undefined)[] = [];
  readonly #unsaturated = new WeakSet<CoveringState>();
  #level: CoveringState[] = [];
  #nextLevel: CoveringState[] = [];
  /** For the id of each message that has been in flight, the index of its receiver. */
  readonly #receivers: number[] = [];
  /**
   * The messages that were dropped as obsolete while the current state was expanded, each with the
   * control state in which it was dropped.
   */
  readonly #dropped: { readonly control: Control; readonly message: number }[] = [];

  constructor(task: CoveringTask) {
    const { network, faults } = task.controls.system.stateSlots.model;
    this.#task = task;
    this.#copiesMax = task.keepsMessages || network.order === 'set' ? 1 : many;
    this.#losesAcrossPartitions = faults.partition?.messages === 'dropped';
  }

  /** The number of states that wait to be expanded. */
  get frontier(): number {
    return this.#level.length + this.#nextLevel.length;
  }

  /**
   * The control states (states without their unordered messages) found so far that satisfy the
   * constraint.
   */
  get controls(): readonly Control[] {
    return this.#task.controls.all.filter(({ index }) => this.#stored[index]);
  }

  /**
   * The cost of the search so far, counted in comparisons of the messages in flight, with local
   * steps converted to that unit.
   */
  get #cost(): number {
    return this.comparisons + comparisonsPerLocalStep * this.#task.controls.system.localSteps;
  }

  /** Adds an initial state. */
  start(slots: Int32Array): void {
    this.#add(this.#stateAfter(undefined, this.#task.controls.arrivalAt(slots)));
    this.#noteDropped();
  }

  /**
   * Expands the next state, in breadth-first order. It pauses only if that takes long, as with many
   * different messages in flight.
   */
  *expandNext(): Pausable<void> {
    if (this.#level.length === 0) {
      // Expand the states with the most messages first: their successors often make those of the
      // other states redundant.
      this.#level = this.#nextLevel
        .reverse()
        .sort((one, other) => one.bag.length - other.bag.length);
      this.#nextLevel = [];
    }
    const state = this.#level.pop()!;
    if (state.isCovered) return;
    const isSaturated = !this.#unsaturated.has(state);
    let pauseAt = this.#cost + comparisonsPerSlice;
    for (const move of this.#movesIn(state)) {
      const step = this.#take(state.step.to, move);
      if (step === undefined) continue;
      const isStill = step.to === state.step.to;
      // Skip steps that keep the control state and give no new messages. If `#saturated` has
      // already taken all steps that only add messages, only a step that trades one message for
      // another can give something new.
      if (isStill && (step.sent.length === 0 || (isSaturated && !this.#usesUp(state.bag, step))))
        continue;
      const next = this.#stateAfter(state, step);
      if (!isStill && this.#task.onStep !== undefined) {
        this.current = next;
        this.#task.onStep(next);
      }
      this.#add(next);
      this.current = state;
      // A successor of this state has the same processes' states and at least the same messages in
      // flight. That successor is queued, and can take every step that is left here, so stop
      // expanding this state.
      if (!isSaturated && state.isCovered) break;
      if (this.#cost < pauseAt) continue;
      yield;
      pauseAt = this.#cost + comparisonsPerSlice;
    }
    this.#noteDropped();
  }

  /** Whether a step leaves fewer copies of the message that it receives. */
  #usesUp(bag: Bag, { taken, sent }: ControlStep): boolean {
    if (taken === noMessage || this.#task.keepsMessages) return false;
    return copiesIn(bag, taken) < many && !sent.includes(taken);
  }

  #movesIn(state: CoveringState): readonly ControlMove[] {
    const { controls } = this.#task;
    const { bag, step } = state;
    this.current = state;
    const moves = [...controls.movesOf(step.to)];
    for (let at = 0; at < bag.length; at += 2) {
      this.currentMessage = bag[at]!;
      for (const move of controls.movesOn(step.to, bag[at]!)) moves.push(move);
    }
    this.currentMessage = noMessage;
    return moves;
  }

  /**
   * Applies a move (a transition rule) to a control state. Undefined if the move is disabled, or
   * only loses a message and may be skipped.
   */
  #take(from: Control, move: ControlMove): ControlStep | undefined {
    const { controls, obsolete } = this.#task;
    const isLeftOut = move.isLoss && obsolete !== undefined;
    if (isLeftOut && move.isEnabled) return undefined;
    const step = controls.take(from, move);
    if (step === undefined) return undefined;
    move.isEnabled = true;
    this.generated += 1;
    if (isLeftOut) return undefined;
    for (let slot = 0; slot < controls.system.stateSlots.processes.length; slot += 1) {
      if (from.slots[slot] === step.to.slots[slot]) continue;
      obsolete?.noteChange(slot, this.#localIn(from, slot), this.#localIn(step.to, slot));
    }
    return step;
  }

  #localIn({ slots }: Control, process: number): number {
    return this.#task.controls.system.stateSlots.partsOf(process).locals.table[slots[process]!]!;
  }

  #stateAfter(parent: CoveringState | undefined, step: ControlStep): CoveringState {
    const change = this.#task.keepsMessages ? { taken: noMessage, sent: step.sent } : step;
    const before = parent?.step.to.slots;
    const after = step.to.slots;
    const receivers = this.#receivers;
    // A message that was already in flight can only become obsolete or be dropped if its receiver's
    // state has changed.
    const stays = (message: number, isNew: boolean) =>
      (!isNew && before![receivers[message]!] === after[receivers[message]!]) ||
      this.#stays(step.to, message);
    const bag = bagAfter(parent?.bag ?? [], change, this.#copiesMax, stays);
    this.comparisons += comparisonsPer.extraEntry * Math.max(0, bag.length - usualBagLength);
    const depth = (parent?.depth ?? 0) + 1;
    return { step, bag, bits: bitsOfBag(bag), parent, depth, loops: noLoops, isCovered: false };
  }

  /**
   * Whether a message stays in flight in a control state: no partition drops it, and it isn't
   * obsolete there.
   */
  #stays(control: Control, message: number): boolean {
    const { controls, obsolete } = this.#task;
    const { messageTable, processes } = controls.system.stateSlots;
    const { from, to: process } = messageTable.message(message);
    while (this.#receivers.length <= message) this.#receivers.push(0);
    this.#receivers[message] = process;
    const local = this.#localIn(control, process);
    if (
      this.#losesAcrossPartitions &&
      processes[process]!.local(local).blockedSenders.includes(from)
    )
      return false;
    if (obsolete?.drops({ process, local, message }) !== true) return true;
    this.#dropped.push({ control, message });
    return false;
  }

  /**
   * Marks the steps that messages dropped as obsolete would have enabled, because those steps count
   * as exercised in the coverage report too.
   */
  #noteDropped(): void {
    const { controls } = this.#task;
    for (let dropped = this.#dropped.pop(); dropped !== undefined; dropped = this.#dropped.pop()) {
      const { control, message } = dropped;
      if (!this.#stored[control.index]) continue;
      for (const move of controls.movesOn(control, message))
        move.isEnabled ||= controls.take(control, move) !== undefined;
    }
  }

  /**
   * Stores a state, with all the messages that its loops can add, unless a stored state has the
   * same control state and at least these messages.
   */
  #add(found: CoveringState): void {
    const control = found.step.to;
    if (this.#stored[control.index] === undefined) {
      this.current = found;
      const isInside = this.#task.onControl(found);
      while (this.#stored.length < control.index) this.#stored.push(undefined);
      this.#stored[control.index] = isInside ? [] : null;
      this.controlCount += Number(isInside);
      this.bytes += bytesPer.control + bytesPer.slot * control.slots.length;
    }
    const rivals = this.#stored[control.index];
    if (!rivals) {
      this.constrained += 1;
      return;
    }
    if (this.#isCoveredBy(rivals, found)) return;
    const state = this.#saturated(rivals.length === 0 ? found : this.#accelerated(found, Infinity));
    for (const rival of rivals)
      rival.isCovered = (rival.bits & ~state.bits) === 0 && covers(state.bag, rival.bag);
    const kept = [...rivals.filter(({ isCovered }) => !isCovered), state];
    this.#stored[control.index] = kept;
    this.#nextLevel.push(state);
    this.distinct += kept.length - rivals.length;
    this.comparisons += comparisonsPer.rival * rivals.length;
    this.depth = Math.max(this.depth, state.depth);
    this.bytes +=
      (state.depth - found.depth + 1) * (bytesPer.state + bytesPer.bagEntry * state.bag.length);
  }

  #isCoveredBy(rivals: readonly CoveringState[], { bag, bits }: CoveringState): boolean {
    // The states that were stored last have the most messages, so they are tried first.
    for (let at = rivals.length - 1; at >= 0; at -= 1) {
      const rival = rivals[at]!;
      this.comparisons += 1;
      if ((bits & ~rival.bits) !== 0) continue;
      if (bag.length > usualBagLength) this.comparisons += bag.length >> 2;
      if (covers(rival.bag, bag)) return true;
    }
    return false;
  }

  /**
   * Takes the steps that only add messages, until none adds any more. Each resulting state has all
   * messages of the one before, and so replaces it. If every message leads to a new one, this never
   * ends, so after a limit the rest is left to the normal expansion.
   */
  #saturated(found: CoveringState): CoveringState {
    const control = found.step.to;
    const costMax = this.#cost + comparisonsPerSlice;
    let state = found;
    for (let round = 0; round < saturationRoundsMax && this.#cost < costMax; round += 1) {
      const before = state;
      for (const move of this.#movesIn(before)) {
        if (move.own !== move.value) continue;
        const step = this.#take(control, move);
        if (step?.to !== control || this.#usesUp(state.bag, step) || !this.#adds(state.bag, step))
          continue;
        const next = this.#stateAfter(state, step);
        if (covers(state.bag, next.bag)) continue;
        this.hasRepeats = true;
        state = this.#accelerated(next, 1);
        if (this.#cost >= costMax) break;
      }
      if (state === before) return state;
    }
    this.#unsaturated.add(state);
    return state;
  }

  /**
   * Whether a step would add to the messages in flight: it sends a message that stays in flight and
   * hasn't reached its maximum of copies.
   */
  #adds(bag: Bag, { sent, to }: ControlStep): boolean {
    for (const message of sent) {
      if (copiesIn(bag, message) < this.#copiesMax && this.#stays(to, message)) return true;
    }
    return false;
  }

  /**
   * Looks for loops of at most `stepsMax` steps that end in a state and add messages. Such a loop
   * can be repeated, so these messages get any number of copies (`many`).
   */
  #accelerated(state: CoveringState, stepsMax: number): CoveringState {
    if (this.#copiesMax === 1) return state;
    const { system } = this.#task.controls;
    let { bag, loops } = state;
    for (let end = state; end.parent && state.depth - end.depth < stepsMax; end = end.parent) {
      // A loop through a partition can't pile up messages, because each pass through the loop drops
      // those that the pass before has added.
      if (this.#losesAcrossPartitions && system.action(end.step.action).kind === 'partition') break;
      const start = end.parent;
      this.comparisons += 1;
      if (start.step.to !== state.step.to) continue;
      if (bag.length > usualBagLength) this.comparisons += bag.length >> 2;
      if (!covers(bag, start.bag)) continue;
      const larger = accelerated(bag, start.bag);
      if (larger !== bag) loops = [...loops, { start, bag }];
      bag = larger;
    }
    if (bag === state.bag) return state;
    this.hasRepeats = true;
    return { ...state, bag, loops };
  }
}
