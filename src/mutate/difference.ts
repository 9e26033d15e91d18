import { sameSlots, Successors } from '../engine/explore/transition-system.ts';
import type { Action } from '../engine/system/action.ts';
import { getOrMake } from '../engine/system/merging.ts';
import { compileStatePredicate } from '../engine/system/predicate.ts';
import { System } from '../engine/system/system.ts';
import {
  initialStates,
  jsonKey,
  slotKey,
  slotsNow,
  stepsFrom,
  stepWith,
  packedState,
  successorsOf,
  traceAlong,
  verifyTrace,
  type Trace,
} from '../engine/verdict/trace.ts';
import type { Model } from '../protocol/model.ts';
import { canonical } from '../protocol/plain-data.ts';

/**
 * A shortest run in which a mutant differs from the original. Both take the same steps, and only the last one has another
 * result. If only one of them can take that step, the trace of the other is shorter. Without steps, the initial states
 * differ.
 */
export interface Difference {
  readonly original: Trace;
  readonly mutant: Trace;
}

/** A state of the original and one of the mutant that look the same, and the step that first led there. */
interface StatePair {
  readonly original: Int32Array;
  readonly mutant: Int32Array;
  readonly initial: number;
  readonly before?: StatePair;
  readonly action?: Action;
}

const pairsPerSlice = 200;

/**
 * Runs a mutant in lockstep with the original, breadth first, until their states differ: in a chart's state or context,
 * in the messages in flight, or in a monitor. A timer that only one of them runs counts once it fires and changes something.
 *
 * @returns Undefined if no run within the constraint differs.
 *
 * Cost: up to one expansion of each reachable state in both systems.
 */
export function* firstDifference(
  originalSystem: System,
  mutantSystem: System,
): Generator<undefined, Difference | undefined> {
  const texts = new Map<string, number>();
  const [original, mutant] = [new Side(originalSystem, texts), new Side(mutantSystem, texts)];
  const seen = new Set<string>();
  const queue: StatePair[] = [];
  const differs = (pair: StatePair): boolean => {
    const key = `${slotKey(pair.original)} ${slotKey(pair.mutant)}`;
    if (seen.has(key)) return false;
    seen.add(key);
    if (original.lookOf(pair.original) !== mutant.lookOf(pair.mutant)) return true;
    if (original.isInside(pair.original) && mutant.isInside(pair.mutant)) queue.push(pair);
    return false;
  };
  const [starts, mutantStarts] = [initialStates(originalSystem), initialStates(mutantSystem)];
  // Crashes during first steps add initial states, so the numbers can differ.
  for (let initial = 0; initial < Math.max(starts.length, mutantStarts.length); initial += 1) {
    const pair = {
      original: starts[initial] ?? starts[0]!,
      mutant: mutantStarts[initial] ?? mutantStarts[0]!,
      initial,
    };
    if (differs(pair)) return differenceAt(pair, original.model, mutant.model);
  }
  for (const [index, before] of queue.entries()) {
    const [own, other] = [original.stepsFrom(before.original), mutant.stepsFrom(before.mutant)];
    for (const [id, { action }] of new Map([...own, ...other])) {
      // A step that one of them can't take leaves it where it is.
      const pair = {
        original: own.get(id)?.slots ?? before.original,
        mutant: other.get(id)?.slots ?? before.mutant,
        initial: before.initial,
        before,
        action,
      };
      if (differs(pair)) return differenceAt(pair, original.model, mutant.model);
    }
    if (index % pairsPerSlice === 0) yield;
  }
  return undefined;
}

/** One of the two systems. It numbers its actions and the parts of its states in the same way as the other. */
class Side {
  readonly model: Model;
  readonly #system: System;
  readonly #texts: Map<string, number>;
  readonly #sink = new Successors();
  readonly #actions: number[] = [];
  /** For each slot, the number of the text of each value. */
  readonly #looks: number[][] = [];
  readonly #constraint: ((words: Int32Array, offset: number) => boolean) | undefined;

  constructor(system: System, texts: Map<string, number>) {
    this.model = system.stateSlots.model;
    this.#system = system;
    this.#texts = texts;
    const { constraint } = this.model.protocol;
    this.#constraint = constraint && compileStatePredicate(system, 'constraint', constraint);
  }

  isInside(slots: Int32Array): boolean {
    return this.#constraint?.(packedState(this.#system, slotsNow(this.#system, slots)), 0) ?? true;
  }

  /** The steps that change a state, by the common number of their action. */
  stepsFrom(slots: Int32Array) {
    const steps = successorsOf(this.#system, slotsNow(this.#system, slots), this.#sink);
    return new Map(
      steps
        .filter((step) => !sameSlots(step.slots, slots))
        .map((step) => [(this.#actions[step.id] ??= this.#number(jsonKey(step.action))), step]),
    );
  }

  /** A text that is the same for states of either system that look the same. */
  lookOf(slots: Int32Array): string {
    const looks = slots.map(
      (value, slot) => ((this.#looks[slot] ??= [])[value] ??= this.#lookAt(slot, value)),
    );
    // Each system adds channels in the order in which it first uses them.
    return looks.filter(Boolean).sort().join();
  }

  /** 0 for an empty channel, and for the record of faults, which follows from the actions. */
  #lookAt(slot: number, value: number): number {
    const { stateSlots } = this.#system;
    const { processes, monitors, messageTable } = stateSlots;
    const messages = stateSlots
      .itemsAt(slot, value)
      .map((item) => canonical(messageTable.envelope(messageTable.messageOf(item)), 'a message'));
    const process = processes[slot]?.local(stateSlots.pair(slot, value).local);
    const state = process?.state ?? monitors[slot - stateSlots.monitorSlot(0)]?.state(value);
    if (state === undefined) return messages.length === 0 ? 0 : this.#number(messages.join());
    const { value: active, context } = state.snapshot as { value: unknown; context: unknown };
    const isUp = process?.alive ?? true;
    const data = [slot, isUp && active, context, process?.paused, messages.sort()];
    return this.#number(canonical(data, 'a state', 'any'));
  }

  #number(text: string): number {
    return getOrMake(this.#texts, text, () => this.#texts.size + 1);
  }
}

function differenceAt(last: StatePair, original: Model, mutant: Model): Difference {
  const actions: Action[] = [];
  for (let pair = last; pair.before !== undefined; pair = pair.before) actions.push(pair.action!);
  actions.reverse();
  return {
    original: traceOfActions(original, last.initial, actions),
    mutant: traceOfActions(mutant, last.initial, actions),
  };
}

/** Takes those of the actions that are enabled, in a system that neither merges states nor drops obsolete messages. */
function traceOfActions(model: Model, initial: number, actions: readonly Action[]): Trace {
  const system = new System(model);
  const starts = initialStates(system);
  const path = [starts[initial] ?? starts[0]!];
  const taken: Action[] = [];
  for (const action of actions) {
    const step = stepWith(stepsFrom(system, slotsNow(system, path.at(-1)!)), action);
    if (step === undefined) continue;
    path.push(step.slots);
    taken.push(step.action);
  }
  const trace = traceAlong(model, system, path, taken);
  verifyTrace(trace);
  return trace;
}
