import { hasTrait } from '../../protocol/property-scopes.ts';
import { sameSlots, Successors } from '../explore/transition-system.ts';
import type { Property } from '../../protocol/property.ts';
import { labelOf, type Action } from '../system/action.ts';
import type { Inboxes } from '../system/network.ts';
import { System } from '../system/system.ts';
import { stateRecord, type StateRecord } from '../system/state-record.ts';
import { testPathEnd, violatingCycle, type Judges } from './property-kinds.ts';
import { initialStates, jsonKey, stepsFrom, stepWith, type SystemStep } from '../system/steps.ts';
import { changesBetween, traceAlong, type Trace, type TraceStep } from './trace.ts';

/**
 * The maximum number of rounds for which a cycle is repeated until it closes. With obsolete
 * messages in flight, its first round can differ from the later ones.
 */
const roundsMax = 3;

/**
 * Turns the traces of a search that drops obsolete messages or surplus copies into traces of the
 * protocol, in which they stay in flight until they are delivered. So saved traces, replays and the
 * lab know nothing of the reduction.
 */
export class TracesWithObsolete {
  readonly #system: System;
  readonly #judges: Judges;
  readonly #inboxes: Inboxes;

  /** The first argument is the reduced system, which drops obsolete messages or surplus copies. */
  constructor({ stateSlots: { model, merging, inboxes } }: System, judges: Judges) {
    this.#system = new System(model, undefined, merging);
    this.#judges = judges;
    this.#inboxes = inboxes;
  }

  /** Replays the actions of a trace with all messages kept in flight. */
  along(trace: Trace): Trace {
    const path = new Path(this.#system, trace, false);
    path.take(trace.steps);
    return path.trace;
  }

  /**
   * Rebuilds a property's counterexample or witness with all messages kept in flight. A deadlock or
   * a fair cycle gets the extra deliveries that it needs.
   *
   * @returns Undefined if the trace is no longer a counterexample or witness once the dropped
   * messages are back.
   */
  about(name: string, property: Property, trace: Trace): Trace | undefined {
    const start = trace.cycle?.start;
    if (start !== undefined) {
      const lasso = (how: Repetition) => this.#lasso([name, property], trace, start, how);
      const closed = lasso({ delivers: false }) ?? lasso({ delivers: true });
      return (
        closed ??
        (this.#inboxes.hasCapped ? lasso({ delivers: true, mayAddCopies: true }) : undefined)
      );
    }
    if (!hasTrait(property, 'readsDeadlocks')) return this.along(trace);
    const path = new Path(this.#system, trace, true);
    path.take(trace.steps);
    const isDeadlock = testPathEnd(this.#system, name, property, this.#judges);
    return isDeadlock(path.states) ? path.trace : undefined;
  }

  #lasso(
    [name, property]: readonly [string, Property],
    trace: Trace,
    start: number,
    { delivers, mayAddCopies = false }: Repetition,
  ): Trace | undefined {
    const path = new Path(this.#system, trace, delivers);
    path.take(trace.steps.slice(0, start));
    for (let round = 0; round < roundsMax; round += 1) {
      const cycleStart = path.actions.length;
      path.beginRound();
      path.take(trace.steps.slice(start));
      const isClosed = sameSlots(path.states[cycleStart]!, path.states.at(-1)!);
      if (!isClosed && !mayAddCopies) continue;
      const lasso = { path: path.states, actions: path.actions, cycleStart };
      const cycle = violatingCycle(this.#system, name, property, lasso);
      if (isClosed || cycle !== undefined) return cycle && { ...path.trace, cycle };
    }
    return undefined;
  }
}

/** How to repeat a cycle. */
interface Repetition {
  /** Whether to deliver obsolete messages as soon as possible. */
  readonly delivers: boolean;
  /** Whether each round may leave more messages in flight. */
  readonly mayAddCopies?: boolean;
}

/**
 * Builds a path with all messages kept in flight, by following a trace from which obsolete messages
 * were dropped.
 */
class Path {
  readonly states: Int32Array[];
  readonly actions: Action[] = [];
  readonly #system: System;
  readonly #delivers: boolean;
  readonly #sink = new Successors();
  /** The current state without obsolete messages. */
  #reduced: StateRecord;
  /**
   * The labels of the deliveries in this round of a cycle that change nothing. Undefined before the
   * cycle.
   */
  #idle: Set<string> | undefined;

  /** @param delivers - Whether to deliver obsolete messages as soon as possible. */
  constructor(system: System, { initial, start }: Trace, delivers: boolean) {
    this.#system = system;
    this.#delivers = delivers;
    this.#reduced = start;
    this.states = [initialStates(system)[initial]!];
    this.#deliverObsolete();
  }

  get trace(): Trace {
    return traceAlong(this.#system.stateSlots.model, this.#system, this.states, this.actions);
  }

  /**
   * Begins a round of a cycle. If the network keeps delivered messages, fairness may require
   * delivering them again in each round.
   */
  beginRound(): void {
    this.#idle = new Set();
    this.#deliverObsolete();
  }

  take(steps: readonly TraceStep[]): void {
    for (const { action, state } of steps) {
      // The action is still enabled, because extra messages in flight disable no action.
      this.#add(stepWith(this.#enabled, action)!);
      this.#reduced = state;
      this.#deliverObsolete();
    }
  }

  #deliverObsolete(): void {
    if (!this.#delivers) return;
    for (let step = this.#nextDelivery(); step !== undefined; step = this.#nextDelivery()) {
      this.#idle?.add(labelOf(step.action));
      this.#add(step);
    }
  }

  #nextDelivery(): SystemStep | undefined {
    const here = this.states.at(-1)!;
    const obsolete = changesBetween(this.#reduced, stateRecord(this.#system, here)).flatMap(
      (change) => (change.kind === 'sent' ? [jsonKey(change.message)] : []),
    );
    return this.#enabled.find(({ action, id, slots }) => {
      if (action.kind !== 'deliver' || this.#hasEffect(id, slots)) return false;
      const { message, from, process: to } = action;
      if (!obsolete.includes(jsonKey({ ...message, from, to }))) return false;
      return !sameSlots(slots, here) || this.#idle?.has(labelOf(action)) === false;
    });
  }

  /**
   * Whether a delivery changes its receiver's state or emits anything. A surplus copy may do so,
   * unlike an obsolete message, and delivering it would then diverge from the trace.
   */
  #hasEffect(id: number, after: Int32Array): boolean {
    const system = this.#system;
    const here = this.states.at(-1)!;
    const process = system.processOf(id)!;
    const localIn = (slots: Int32Array) => system.stateSlots.pair(process, slots[process]!).local;
    return localIn(here) !== localIn(after) || system.stepIn(id, here)!.emissions.length > 0;
  }

  get #enabled(): readonly SystemStep[] {
    return stepsFrom(this.#system, this.states.at(-1)!, this.#sink);
  }

  #add({ action, slots }: SystemStep): void {
    this.actions.push(action);
    this.states.push(slots);
  }
}
