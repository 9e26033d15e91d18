import type { BreadthFirst } from '../explore/breadth-first.ts';
import type { TransitionGraph } from '../explore/liveness/stored-graph.ts';
import { Successors } from '../explore/transition-system.ts';
import { initialStates, stepsFrom, stepWith, type SystemStep } from '../system/steps.ts';
import { System } from '../system/system.ts';
import { storedPath, traceAlong } from './trace.ts';

/**
 * A second system, in which the stored states of a search can be followed beyond its bounds. The
 * search's own system can't be used: coverage is read from its tables, and it may drop messages
 * that only a later state needs.
 */
export class SecondSystem {
  readonly system: System;
  readonly #searched: System;
  readonly #search: BreadthFirst;
  readonly #graph: TransitionGraph;
  readonly #sink = new Successors();
  /** Stored states, as slots of the second system. */
  readonly #slots = new Map<number, Int32Array>();
  /**
   * For each action number of the search's system, the number of the same action in the second
   * system.
   */
  readonly #actions: number[] = [];

  constructor(searched: System, search: BreadthFirst, graph: TransitionGraph) {
    const { model } = searched.stateSlots;
    this.system = new System(model);
    this.#searched = searched;
    this.#search = search;
    this.#graph = graph;
    const starts = initialStates(this.system);
    for (let state = 0; state < graph.initialCount; state += 1) {
      const { initial } = traceAlong(model, searched, storedPath(search, state));
      this.#slots.set(state, starts[initial]!);
    }
  }

  /** The number of stored states that have been rebuilt in the second system. */
  get count(): number {
    return this.#slots.size;
  }

  /** Rebuilds a stored state in the second system, by replaying the path to it. */
  slotsOf(end: number): Int32Array {
    const graph = this.#graph;
    const path = this.#search.pathTo(end);
    for (const [at, state] of path.entries()) {
      if (this.#slots.has(state)) continue;
      const parent = path[at - 1]!;
      graph.open(parent);
      const action = graph.actions[graph.targets.indexOf(state, graph.offsets[parent])]!;
      this.#slots.set(state, this.take(this.#slots.get(parent)!, action).slots);
    }
    return this.#slots.get(end)!;
  }

  /** Takes a step in the second system, given the number of its action in the search's system. */
  take(slots: Int32Array, action: number): SystemStep {
    const steps = this.stepsFrom(slots);
    const step =
      steps.find(({ id }) => id === this.#actions[action]) ??
      stepWith(steps, this.#searched.action(action))!;
    this.#actions[action] = step.id;
    return step;
  }

  stepsFrom(slots: Int32Array): readonly SystemStep[] {
    return stepsFrom(this.system, slots, this.#sink);
  }
}
