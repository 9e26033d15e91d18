import type { Explored } from '../explored.ts';
import { CAPACITY, COUNT } from '../kernel/fields.ts';
import { Successors, type Recurrence } from '../transition-system.ts';
import type { FairnessJudge } from './fairness.ts';

/** The transitions between the stored states. */
export interface TransitionGraph {
  readonly stateCount: number;
  /** The number of expanded states. The transitions of the others are unknown. */
  readonly expandedCount: number;
  readonly initialCount: number;
  /**
   * For each state on which `open` was called, the index of its first transition, and the index
   * after its last one.
   */
  readonly offsets: Int32Array;
  readonly ends: Int32Array;
  /** The target of each transition, or -1 for a state outside the constraint. */
  readonly targets: Int32Array;
  /** The action number of each transition. */
  readonly actions: Int32Array;
  readonly bytes: number;
  /** Makes the transitions of a state available. This can replace the arrays. */
  open(state: number): void;
}

/** States are expanded in groups of this size, so that the waits for memory overlap. */
const groupSize = 256;

/**
 * The graph of a finished search. It expands states again when their transitions are needed,
 * including stuttering steps. Most liveness checks need the transitions of few states.
 *
 * Cost: 8 bytes per state, and 8 bytes per transition of the states that were needed.
 */
export class StoredGraph implements TransitionGraph {
  readonly stateCount: number;
  readonly expandedCount: number;
  readonly initialCount: number;
  readonly offsets: Int32Array;
  /**
   * For each state, the index after its last transition. 0 until the state is expanded, because
   * transitions are numbered from 1.
   */
  readonly ends: Int32Array;
  targets = new Int32Array(16);
  actions = new Int32Array(16);
  #count = 1;
  readonly #reader: StepReader;

  constructor(found: Explored) {
    const { store, expandedCount, initialCount, stateCount = store.count } = found;
    this.#reader = new StepReader(found);
    this.stateCount = stateCount;
    this.expandedCount = expandedCount;
    this.offsets = new Int32Array(stateCount);
    this.ends = new Int32Array(stateCount);
    this.initialCount = initialCount;
  }

  /** The current memory, including the next growth of the arrays. */
  get bytes(): number {
    return 8 * this.stateCount + 2.5 * (this.targets.byteLength + this.actions.byteLength);
  }

  open(state: number): void {
    if (this.ends[state] !== 0) return;
    const from = state - (state % groupSize);
    const to = Math.min(from + groupSize, this.stateCount);
    const expanded = Math.max(from, Math.min(to, this.expandedCount));
    this.#expand(from, expanded);
    this.offsets.fill(this.#count, expanded, to);
    this.ends.fill(this.#count, expanded, to);
  }

  #expand(from: number, to: number): void {
    const reader = this.#reader;
    for (let state = from; state < to;) {
      state = reader.read(state, () => true, to);
      let step = 0;
      for (let at = 0; at < reader.count; at += 1) {
        const member = reader.members[at]!;
        this.offsets[member] = this.#count;
        for (; step < reader.ends[at]!; step += 1) {
          this.#add(reader.targets[step]!, reader.actions[step]!);
        }
        for (const action of reader.stuttersOf(at)) this.#add(member, action);
        this.ends[member] = this.#count;
      }
    }
  }

  #add(target: number, action: number): void {
    if (this.#count === this.targets.length) {
      this.targets = grown(this.targets);
      this.actions = grown(this.actions);
    }
    this.targets[this.#count] = target;
    this.actions[this.#count] = action;
    this.#count += 1;
  }
}

const batchStates = 512;

/**
 * Expands a batch of stored states again, and looks up the targets of the steps that may be on a
 * cycle.
 */
export class StepReader {
  /** The number of states in the batch. */
  count = 0;
  /** The indices of the states in the batch. */
  readonly members: Int32Array;
  /** For each state in the batch, the end of its steps in `targets` and `actions`. */
  readonly ends: Int32Array;
  /** For each state in the batch, the number of its stuttering steps. */
  readonly #stutterCounts: Int32Array;
  readonly #found: Explored;
  readonly #recurrence: Recurrence | undefined;
  readonly #slots: Int32Array;
  readonly #sink: Successors;

  /** @param recurrence - Which steps can be on a cycle. By default, all are looked up. */
  constructor(found: Explored, recurrence?: Recurrence) {
    this.#found = found;
    const { memory } = found.system;
    this.#sink = new Successors(memory);
    this.members = memory.allocate(batchStates);
    this.ends = memory.allocate(batchStates);
    this.#stutterCounts = memory.allocate(batchStates);
    this.#recurrence = recurrence;
    this.#slots = new Int32Array(found.store.layout.slotCount);
  }

  /** The action of each step. */
  get actions(): Int32Array {
    return this.#sink.actions;
  }

  /** The target of each step, or -1 if no cycle contains the step. */
  get targets(): Int32Array {
    return this.#sink.indices;
  }

  /**
   * Expands the next batch of states that pass `isWanted`, from `first` on. Returns the index at
   * which to continue.
   */
  read(
    first: number,
    isWanted: (state: number) => boolean,
    end = this.#found.expandedCount,
  ): number {
    const { system, store, stateCount, merged } = this.#found;
    let state = first;
    for (this.count = 0; state < end && this.count < batchStates; state += 1) {
      if (isWanted(state)) this.members[this.count++] = state;
    }
    this.#sink.clear();
    for (let at = 0; at < this.count; at += 1) {
      if (system.isTable === true) at = this.#expandFrom(at);
      if (at < this.count) this.#expand(at);
    }
    if (merged === undefined) store.findRecurring(this.#sink, this.#recurrence);
    else merged.findTargets(this.#sink);
    if (stateCount === undefined) return state;
    for (let step = 0; step < this.#sink.count; step += 1)
      if (this.targets[step]! >= stateCount) this.targets[step] = -1;
    return state;
  }

  /**
   * Lets the kernel expand the batch from position `first` on. Returns the position of the first
   * state for which the buffer has no room or a table entry is missing.
   */
  #expandFrom(first: number): number {
    const {
      system: { memory },
      store,
    } = this.#found;
    const sink = this.#sink;
    sink.fields[CAPACITY / 4] = sink.capacity(store.layout.wordCount);
    sink.fields[COUNT / 4] = sink.count;
    const lists = [this.members, this.ends, this.#stutterCounts].map((list) =>
      memory.addressOf(list),
    );
    const next = memory.kernel.expandListed(
      sink.address,
      store.address,
      lists[0]!,
      lists[1]!,
      lists[2]!,
      first,
      this.count,
    );
    sink.count = sink.fields[COUNT / 4]!;
    return next;
  }

  #expand(at: number): void {
    const { system, store } = this.#found;
    const sink = this.#sink;
    const state = this.members[at]!;
    const { count } = sink;
    sink.generated = 0;
    system.expand(store.segmentOf(state), store.offsetOf(state), sink);
    system.represent?.(sink, count);
    sink.parents.fill(state, count, sink.count);
    this.ends[at] = sink.count;
    this.#stutterCounts[at] = sink.generated - (sink.count - count);
  }

  /** The actions of the stuttering steps of the state at position `at` of the batch. */
  stuttersOf(at: number): readonly number[] {
    if (this.#stutterCounts[at] === 0) return noActions;
    const { system, store } = this.#found;
    const state = this.members[at]!;
    store.layout.unpack(store.segmentOf(state), store.offsetOf(state), this.#slots);
    return system.stutterNumbers!(this.#slots);
  }

  /** Whether a fair behavior can stay forever in the state at position `at` of the batch. */
  canStay(at: number, judge: FairnessJudge): boolean {
    const { actions, targets } = this;
    const member = this.members[at]!;
    const first = this.ends[at - 1] ?? 0;
    const end = this.ends[at]!;
    let step = first;
    while (step < end && targets[step] !== member) step += 1;
    // Most states have no self-loop. A behavior can then only stay if no fair action is enabled.
    if (step === end && this.#stutterCounts[at] === 0) {
      step = first;
      while (step < end && !judge.isFair(actions[step]!)) step += 1;
      return step === end;
    }
    judge.clear();
    judge.addState(actions, first, end);
    for (const action of this.stuttersOf(at)) judge.addStep(action);
    for (; step < end; step += 1) if (targets[step] === member) judge.addStep(actions[step]!);
    return judge.postponed().length === 0;
  }
}

const noActions: readonly number[] = [];

/** A graph whose transitions are all known, from compressed sparse rows. */
export function listedGraph(
  { offsets, targets, actions }: Pick<TransitionGraph, 'offsets' | 'targets' | 'actions'>,
  counts: Pick<TransitionGraph, 'expandedCount' | 'initialCount'>,
): TransitionGraph {
  const bytes = offsets.byteLength + targets.byteLength + actions.byteLength;
  return {
    ...counts,
    stateCount: offsets.length - 1,
    offsets,
    ends: offsets.subarray(1),
    targets,
    actions,
    bytes,
    open: () => undefined,
  };
}

/** A copy of an array that is 50% longer, plus 16 entries. */
export function grown(array: Int32Array<ArrayBuffer>): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(Math.ceil(array.length * 1.5) + 16);
  larger.set(array);
  return larger;
}
