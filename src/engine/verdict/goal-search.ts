import { FaultlineError } from '../../base/errors.ts';
import type { Bytes, Pausable } from '../explore/pausable.ts';
import { Successors } from '../explore/transition-system.ts';
import type { System } from '../system/system.ts';
import { slotKey, successorsOf, type SystemStep } from '../system/steps.ts';

/** A search for a goal gives up after it has expanded this many states. */
export const goalStatesMax = 5000;

/**
 * The maximum number of deliveries that the search follows in a row. A chain of deliveries may
 * never end.
 */
const deliveriesMax = 100;

/**
 * The outcome of a search for a goal.
 *
 * - `reached`: a path leads to the goal.
 * - `never`: all states that can follow were visited, and none satisfies the goal.
 * - `not found`: none of the first {@link goalStatesMax} states satisfies it.
 * - `failed`: the goal wasn't found, and a chart or the goal threw an error that may hide it.
 */
export type GoalOutcome = 'reached' | 'never' | 'not found' | 'failed';

/** A state that a search has seen. */
interface Visit {
  readonly key: string;
  readonly slots: Int32Array;
  readonly parent: Visit | undefined;
  isExpanded: boolean;
}

/**
 * Searches forward from single states for a goal, without regard to the constraint or a maximum
 * depth.
 *
 * Most goals are a few rounds of messages away, which is too deep for a breadth-first search of all
 * interleavings. So the search delivers messages until none is left. It then picks the next state
 * from two queues in turn: all states, and those that follow a state without deliverable messages.
 */
export class GoalSearch {
  /** The number of states that all calls of {@link from} have expanded. */
  expanded = 0;
  readonly #system: System;
  readonly #isGoal: (slots: Int32Array) => boolean;
  /** The states from which an earlier search has reached the goal. */
  readonly #leading = new Set<string>();
  readonly #sink = new Successors();

  constructor(system: System, isGoal: (slots: Int32Array) => boolean) {
    this.#system = system;
    this.#isGoal = isGoal;
  }

  /** Whether the goal can be reached from a state. */
  *from(start: Int32Array): Pausable<GoalOutcome, Bytes> {
    const frontier = new Frontier(start);
    const end = this.expanded + goalStatesMax;
    let hasFailed = false;
    for (let first = frontier.next(); first !== undefined; first = frontier.next()) {
      let visit: Visit | undefined = first;
      for (let count = 0; visit !== undefined && count < deliveriesMax; count += 1) {
        if (this.expanded === end) return hasFailed ? 'failed' : 'not found';
        this.expanded += 1;
        const steps = this.#stepsUnlessGoal(visit);
        if (steps === 'goal') return 'reached';
        hasFailed ||= steps === 'error';
        visit = frontier.expand(visit, steps === 'error' ? [] : steps);
      }
      yield 0;
    }
    return hasFailed ? 'failed' : 'never';
  }

  #stepsUnlessGoal(visit: Visit): readonly SystemStep[] | 'goal' | 'error' {
    try {
      if (!this.#leading.has(visit.key) && !this.#isGoal(visit.slots)) {
        return successorsOf(this.#system, visit.slots, this.#sink);
      }
    } catch (error) {
      if (error instanceof FaultlineError) return 'error';
      throw error;
    }
    for (let one: Visit | undefined = visit; one !== undefined; one = one.parent) {
      this.#leading.add(one.key);
    }
    return 'goal';
  }
}

/** The states of one search that wait to be expanded. */
class Frontier {
  readonly #seen = new Map<string, Visit>();
  /**
   * Two queues: one of all states, and one of the successors of states in which no message can be
   * delivered.
   */
  readonly #queues = [0, 1].map(() => ({ visits: [] as Visit[], head: 0 }));
  #turn = 0;

  constructor(start: Int32Array) {
    this.#visitOf(start, undefined);
  }

  /** The next state to expand. It alternates between the two queues. */
  next(): Visit | undefined {
    this.#turn = 1 - this.#turn;
    for (const queue of [this.#queues[this.#turn]!, this.#queues[1 - this.#turn]!]) {
      while (queue.visits[queue.head]?.isExpanded === true) queue.head += 1;
      if (queue.head < queue.visits.length) return queue.visits[queue.head];
    }
    return undefined;
  }

  /**
   * Adds the successors of a state. Returns an unexpanded successor that a delivery leads to, if
   * there is one.
   */
  expand(visit: Visit, steps: readonly SystemStep[]): Visit | undefined {
    visit.isExpanded = true;
    const successors = steps.map(({ slots }) => this.#visitOf(slots, visit));
    const delivered = successors.filter((_, at) => steps[at]!.action.kind === 'deliver');
    if (delivered.length === 0) this.#queues[1]!.visits.push(...successors);
    return delivered.find(({ isExpanded }) => !isExpanded);
  }

  #visitOf(slots: Int32Array, parent: Visit | undefined): Visit {
    const key = slotKey(slots);
    const known = this.#seen.get(key);
    if (known !== undefined) return known;
    const visit = { key, slots, parent, isExpanded: false };
    this.#seen.set(key, visit);
    this.#queues[0]!.visits.push(visit);
    return visit;
  }
}
