import { besides, type Bytes, type Pausable } from '../pausable.ts';
import { FairnessJudge, type FairClasses } from './fairness.ts';
import type { Explored } from '../explored.ts';
import { grown, StepReader } from './stored-graph.ts';
import { strongComponents } from './strong-components.ts';
import type { Recurrence } from '../transition-system.ts';

/**
 * The part of a state graph in which fair cycles can lie. Its states have their own numbers, and
 * its transitions are compressed sparse rows: see `Edges`.
 */
export interface CycleGraph {
  /** The number of each state in the whole graph, ascending. */
  readonly states: Int32Array;
  /** The index of each state's first transition, and at the end the number of transitions. */
  readonly offsets: Int32Array;
  /** The target of each transition, or -1 if no cycle can continue there. */
  readonly targets: Int32Array;
  /**
   * The action number of each transition. Actions without a fairness assumption are only listed if
   * their target may be on a cycle.
   */
  readonly actions: Int32Array;
}

/** What a system knows about its cycles. */
interface CycleHints {
  readonly recurrence?: Recurrence | undefined;
  /** Whether a fair behavior may stay in a state although a fair action is enabled there. */
  readonly mayStay?: ((state: number) => boolean) | undefined;
}

/**
 * Finds the states that are on cycles, or in which a behavior can stay, with their transitions.
 *
 * Most steps aren't on any cycle. `recurrence` shows this for many of them, so only the targets of
 * the others are looked up. The states on cycles are then expanded again, because fairness depends
 * on all their actions.
 *
 * Cost: one or two expansions per state that passes `isOpen`, one or two probes and 8 bytes for
 * each step that may be on a cycle, 5 bytes per state, and 8 bytes for each transition of the
 * states that remain.
 *
 * @param fairness - The fairness classes of each property that will be checked. Leave out
 * properties without fairness, whose behaviors can stay in any state.
 * @param isOpen - Whether a cycle through a state could violate a property.
 */
export function* cycleGraph(
  found: Explored,
  fairness: readonly FairClasses[],
  isOpen: (state: number) => boolean,
  { recurrence, mayStay }: CycleHints = {},
): Pausable<CycleGraph, Bytes> {
  const count = found.stateCount ?? found.store.count;
  const judges = fairness.map((fair) => new FairnessJudge(fair));
  const reader = new StepReader(found, recurrence);
  yield 5 * count;
  const isWanted = (state: number) => found.merged?.isKept(state) !== false && isOpen(state);
  const isKept = new Uint8Array(count);
  const links = new TransitionList();
  for (let state = 0; state < found.expandedCount;) {
    state = reader.read(state, isWanted);
    for (let at = 0; at < reader.count; at += 1) {
      for (const judge of judges) if (reader.canStay(at, judge)) isKept[reader.members[at]!] = 1;
      if (mayStay?.(reader.members[at]!) === true) isKept[reader.members[at]!] = 1;
      links.addLinks(reader, at);
    }
    yield 5 * count + links.bytes;
  }
  yield* besides(5 * count + links.bytes, markCycles(links.graph(count), isKept));
  const transitions = new TransitionList();
  const isOnCycle = (state: number) => isKept[state] === 1;
  const isFair = (action: number) => fairness.some((fair) => fair.of(action).length > 0);
  for (let state = 0; state < found.expandedCount;) {
    state = reader.read(state, isOnCycle);
    for (let at = 0; at < reader.count; at += 1) transitions.addAll(reader, at, isFair);
    yield 5 * count + transitions.bytes;
  }
  return transitions.graph(count);
}

/** Marks the states that are on a cycle with other states. */
function* markCycles(links: CycleGraph, isOnCycle: Uint8Array): Pausable<void, Bytes> {
  const components = yield* strongComponents(links);
  const sizes = new Int32Array(components.length);
  for (const component of components) sizes[component]! += 1;
  for (let node = 0; node < components.length; node += 1) {
    if (sizes[components[node]!]! > 1) isOnCycle[links.states[node]!] = 1;
  }
}

/** The memory for a cycle graph, in bytes. */
export function bytesOf({ states, offsets, targets, actions }: CycleGraph): number {
  return states.byteLength + offsets.byteLength + targets.byteLength + actions.byteLength;
}

/** The transitions of some states, in the order in which they are added. */
class TransitionList {
  #states = new Int32Array(0);
  #offsets = new Int32Array(0);
  #targets = new Int32Array(0);
  #actions = new Int32Array(0);
  #stateCount = 0;
  #count = 0;

  /** The current memory, including the next growth of the arrays. */
  get bytes(): number {
    return 8 * 2.5 * (this.#states.length + this.#targets.length);
  }

  /**
   * Adds a state's steps that may be on a cycle, except for self-loops. The state is only added if
   * it has such a step.
   */
  addLinks({ members, ends, targets }: StepReader, at: number): void {
    const state = members[at]!;
    const before = this.#count;
    for (let step = ends[at - 1] ?? 0; step < ends[at]!; step += 1) {
      if (targets[step]! >= 0 && targets[step] !== state) this.#add(targets[step]!, 0);
    }
    if (this.#count > before) this.#begin(state, before);
  }

  /** Adds a state, with all its steps that have a fairness assumption or may be on a cycle. */
  addAll(reader: StepReader, at: number, isFair: (action: number) => boolean): void {
    const { members, ends, targets, actions } = reader;
    this.#begin(members[at]!, this.#count);
    for (let step = ends[at - 1] ?? 0; step < ends[at]!; step += 1) {
      const action = actions[step]!;
      if (targets[step]! >= 0 || isFair(action)) this.#add(targets[step]!, action);
    }
    for (const action of reader.stuttersOf(at)) this.#add(members[at]!, action);
  }

  #begin(state: number, first: number): void {
    if (this.#stateCount === this.#states.length) {
      this.#states = grown(this.#states);
      this.#offsets = grown(this.#offsets);
    }
    this.#states[this.#stateCount] = state;
    this.#offsets[this.#stateCount] = first;
    this.#stateCount += 1;
  }

  #add(target: number, action: number): void {
    if (this.#count === this.#targets.length) {
      this.#targets = grown(this.#targets);
      this.#actions = grown(this.#actions);
    }
    this.#targets[this.#count] = target;
    this.#actions[this.#count] = action;
    this.#count += 1;
  }

  /**
   * The graph of the added states, renumbered from 0. `count` is the number of states in the whole
   * graph.
   */
  graph(count: number): CycleGraph {
    const states = this.#states.subarray(0, this.#stateCount);
    const targets = this.#targets.subarray(0, this.#count);
    const numbers = new Int32Array(count).fill(-1);
    for (let number = 0; number < states.length; number += 1) numbers[states[number]!] = number;
    for (let edge = 0; edge < targets.length; edge += 1) {
      if (targets[edge]! >= 0) targets[edge] = numbers[targets[edge]!]!;
    }
    const offsets = new Int32Array(states.length + 1);
    offsets.set(this.#offsets.subarray(0, states.length));
    offsets[states.length] = this.#count;
    return { states, offsets, targets, actions: this.#actions.subarray(0, this.#count) };
  }
}
