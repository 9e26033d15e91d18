import { memoize } from '../base/maps.ts';
import { FaultlineError } from '../base/errors.ts';
import { hasTrait } from '../protocol/property-scopes.ts';
import { BreadthFirst } from './explore/breadth-first.ts';
import type { Check } from './explore/checks.ts';
import { StoredGraph } from './explore/liveness/stored-graph.ts';
import { sameSlots, slotsAt } from './explore/transition-system.ts';
import { modelOf, type Model } from '../protocol/model.ts';
import type { ParameterValues } from '../protocol/parameters.ts';
import type { AbstractProcess, AbstractState, Refines } from '../protocol/property.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { View } from '../protocol/view.ts';
import { canonical } from '../protocol/plain-data.ts';
import { labelOf } from './system/action.ts';
import { compileStateNumber } from './system/predicate.ts';
import type { ProcessTable } from './system/process-table.ts';
import { MergedForms } from './system/forms/merged-forms.ts';
import { Merging } from './system/forms/merging.ts';
import { System } from './system/system.ts';
import { stateRecord, type StateRecord } from './system/state-record.ts';
import type { Judges } from './verdict/property-kinds.ts';
import { initialStates, packedState } from './system/steps.ts';
import {
  changesBetween,
  retraceActions,
  storedSlots,
  type Change,
  type Trace,
} from './verdict/trace.ts';

/** The check for `refines` properties, which callers pass to the searches. */
export const judges: Judges = { refines: refinementCheck };

/**
 * What a search looks for: an initial state that maps to no abstract initial state, or else a step
 * that the abstract protocol doesn't allow.
 *
 * Cost: two evaluations of the mapping for each step.
 *
 * @param name - The name of the property, for errors.
 */
function refinementCheck(system: System, name: string, property: Refines): Check {
  const abstraction = abstractionOf(property, system.stateSlots.model.parameters);
  const { numberAt, tree } = compileMapping(system, name, property, abstraction);
  const badStarts = initialStates(system).filter(
    (slots) => !abstraction.isInitial(numberAt(packedState(system, slots), 0)),
  );
  if (badStarts.length > 0) {
    return {
      kind: 'state',
      finds: (words, offset) => {
        const slots = slotsAt(system.layout, words, offset);
        return badStarts.some((start) => sameSlots(start, slots));
      },
    };
  }
  return {
    kind: 'step',
    finds: (before, beforeOffset, after, afterOffset) =>
      !abstraction.allows(numberAt(before, beforeOffset), numberAt(after, afterOffset)),
    questions: {
      get questionCount() {
        return tree.questionCount;
      },
      // The mapping is evaluated on the states before and after a step, so list each read for both.
      get readings() {
        const { readings } = tree;
        return [...readings, ...readings.map((reading) => ({ ...reading, side: 1 as const }))];
      },
    },
  };
}

/** Tests whether the abstract protocol allows a step. It says nothing about initial states. */
export function refinementStep(model: Model, property: Refines) {
  const abstraction = abstractionOf(property, model.parameters);
  const numberOf = (view: View) => abstraction.numberOf(property.mapping(view));
  return (before: View, after: View) => abstraction.allows(numberOf(before), numberOf(after));
}

/**
 * Compiles a refinement mapping into a function from a state to the number of its abstract state,
 * or `unmapped`.
 */
function compileMapping(
  system: System,
  name: string,
  { mapping }: Refines,
  abstraction: Abstraction,
) {
  // Add one, so that the value for `unmapped` isn't negative.
  const number = compileStateNumber(
    system,
    name,
    (view) => abstraction.numberOf(mapping(view)) + 1,
  );
  const numberAt = (words: Int32Array, offset: number) => number(words, offset) - 1;
  return { numberAt, tree: number.tree };
}

/** The number for a result of the refinement mapping that matches no abstract state. */
const unmapped = -1;

const statesMax = 100_000;

/**
 * The abstract protocol of a refinement: its states, numbered from 0, and the steps between them.
 *
 * Cost: a search of the abstract protocol, and 8 bytes per transition. Each new result of the
 * mapping is compared with every state once.
 */
class Abstraction {
  readonly title: string;
  readonly #system: System;
  readonly #slots: readonly Int32Array[];
  readonly #graph: StoredGraph;
  readonly #numbers = new Map<string, number>();

  /**
   * @throws FaultlineError `FL308` if the abstract protocol has too many states. See also
   *   `modelOf`.
   */
  constructor(protocol: Protocol, parameters: Readonly<Record<string, unknown>>) {
    const model = modelOf(protocol, { parameters });
    // Compare all merged states of the abstract protocol, not a sample, because the verdict on a
    // refinement has no way to report an incomplete comparison.
    const merging = Merging.ofData(true);
    const limits = { statesMax, depthMax: Infinity, bytesMax: Infinity };
    let system: System;
    let search: BreadthFirst;
    do {
      system = new System(model, undefined, merging);
      search = new BreadthFirst({ system, checks: [], limits });
      while (search.advance(statesMax));
      if (search.ending !== 'complete') throw tooLarge(protocol.id);
    } while (new MergedForms(system.stateSlots).isMistaken());
    const { store } = search;
    const graph = new StoredGraph(search.explored);
    for (let state = 0; state < store.count; state += 1) graph.open(state);
    this.title = protocol.title;
    this.#system = system;
    this.#graph = graph;
    this.#slots = Array.from({ length: store.count }, (_, state) => storedSlots(store, state));
  }

  /**
   * The number of the state of the abstract protocol that a result of the mapping describes, or
   * `unmapped`.
   *
   * @throws FaultlineError `FL301` for an unknown process or state, `FL307` if the description
   * matches several states.
   */
  numberOf(description: AbstractState): number {
    const text = canonical(description, 'the state that a refinement maps to');
    const known = this.#numbers.get(text);
    if (known !== undefined) return known;
    const tests = this.#testsOf(description);
    const fitting = [...this.#slots.keys()].filter((state) => tests.every((test) => test(state)));
    if (fitting.length > 1) throw this.#ambiguous(text, fitting);
    const number = fitting[0] ?? unmapped;
    this.#numbers.set(text, number);
    return number;
  }

  /** Whether this is an initial state. */
  isInitial(state: number): boolean {
    return state !== unmapped && state < this.#graph.initialCount;
  }

  /** Whether the abstract protocol has a step between these states, or they are the same. */
  allows(from: number, to: number): boolean {
    if (from === unmapped || to === unmapped) return false;
    if (from === to) return true;
    const { offsets, ends, targets } = this.#graph;
    return targets.subarray(offsets[from], ends[from]).includes(to);
  }

  /** The steps that leave a state, with their labels and targets. */
  stepsFrom(state: number): readonly { readonly label: string; readonly to: number }[] {
    const { offsets, ends, targets, actions } = this.#graph;
    const steps: { label: string; to: number }[] = [];
    for (let at = offsets[state] as number; at < (ends[state] as number); at += 1) {
      const to = targets[at] as number;
      if (to === state) continue;
      steps.push({ label: labelOf(this.#system.action(actions[at] as number)), to });
    }
    return steps;
  }

  /** A state as plain data. */
  record(state: number): StateRecord {
    return stateRecord(this.#system, this.#slots[state] as Int32Array);
  }

  /** The tests that an abstract state must pass to match a result of the refinement mapping. */
  #testsOf({ processes, messages }: AbstractState): readonly ((state: number) => boolean)[] {
    const ofProcesses = Object.entries(processes).map(([id, wanted]) =>
      this.#processTest(id, typeof wanted === 'string' ? { state: wanted } : wanted),
    );
    if (messages === undefined) return ofProcesses;
    const wanted = messagesKey(messages);
    return [...ofProcesses, (state) => messagesKey(this.record(state).messages) === wanted];
  }

  #processTest(id: string, { state, context = {} }: AbstractProcess) {
    const { stateSlots } = this.#system;
    const slot = stateSlots.processes.findIndex(({ declaration }) => declaration.id === id);
    if (slot < 0) throw unknownProcess(id, stateSlots.processes);
    const process = stateSlots.processes[slot] as ProcessTable;
    if (state !== null) process.vocabulary.requireState(state);
    const wanted = Object.entries(context).map(([key, value]) => [key, valueKey(value)] as const);
    return (number: number): boolean => {
      const value = (this.#slots[number] as Int32Array)[slot] as number;
      const local = process.local(stateSlots.pair(slot, value).local);
      const { snapshot } = local.state;
      const isThere = state === null ? !local.alive : local.alive && snapshot.matches(state);
      const had = snapshot.context as Readonly<Record<string, unknown>>;
      return isThere && wanted.every(([key, text]) => valueKey(had[key]) === text);
    };
  }

  #ambiguous(description: string, fitting: readonly number[]): FaultlineError {
    const [one, other] = fitting.map((state) => JSON.stringify(this.record(state)));
    return new FaultlineError(
      'FL307',
      `The refinement mapping is ambiguous: its result ${description} fits ${fitting.length} states of "${this.title}", such as ${one} and ${other}.`,
      'make the mapping return the states, context keys or messages in which these states differ.',
    );
  }
}

const abstractionsOf = memoize((_: Refines) => new Map<string, Abstraction>());

/** The abstract protocol for these parameters. It is explored only once. */
function abstractionOf(property: Refines, parameters: ParameterValues): Abstraction {
  const given = property.parameters?.(parameters) ?? {};
  const text = JSON.stringify(given);
  const made = abstractionsOf(property);
  return made.getOrInsertComputed(
    text,
    () => new Abstraction(property.abstract as Protocol, given),
  );
}

function valueKey(value: unknown): string {
  return value === undefined ? 'undefined' : canonical(value, 'a refinement');
}

function messagesKey(messages: readonly object[]): string {
  return messages.map(valueKey).sort().join();
}

function unknownProcess(id: string, processes: readonly ProcessTable[]): FaultlineError {
  return new FaultlineError(
    'FL301',
    `A refinement maps to the process "${id}", which the abstract protocol does not have.`,
    `use ${processes.map(({ declaration }) => declaration.id).join(', ')}.`,
  );
}

function tooLarge(id: string): FaultlineError {
  return new FaultlineError(
    'FL308',
    `The abstract protocol "${id}" has more than ${statesMax} states.`,
    'choose smaller parameters, or remove details that the refinement does not need.',
  );
}

/** The abstract protocol's part in one step of a trace. */
export interface AbstractStep {
  /**
   * What the abstract protocol does.
   *
   * - `steps`: it takes a step.
   * - `stutters`: its state doesn't change.
   * - `breaks`: no step leads to the state that the mapping describes. This violates the
   *   refinement.
   */
  readonly kind: 'steps' | 'stutters' | 'breaks';
  /** The label of the abstract protocol's action. Null unless it takes a step. */
  readonly label: string | null;
  /** The changes between the abstract states before and after the step. */
  readonly changes: readonly Change[];
  /** The abstract state after the step. Null if the mapping describes no reachable state. */
  readonly state: StateRecord | null;
}

/** The steps of the abstract protocol along a trace. */
export interface AbstractTrace {
  /** The id of the abstract protocol. */
  readonly protocol: string;
  /** The abstract state at the start. Null if the mapping describes no reachable state. */
  readonly start: StateRecord | null;
  /** Whether `start` is an initial state. */
  readonly isStart: boolean;
  /** One step for each step of the trace. */
  readonly steps: readonly AbstractStep[];
  /**
   * The labels of the steps that the abstract protocol could have taken where the refinement
   * breaks. Empty if the refinement holds along the trace.
   */
  readonly allowed: readonly string[];
}

/**
 * Translates a trace to the abstract protocol of a refinement.
 *
 * @param trace - Any trace of the model. Its actions are replayed.
 * @param name - The name of a `refines` property.
 * @returns Undefined if the property is of another kind.
 */
export function abstractTrace(trace: Trace, name: string): AbstractTrace | undefined {
  const { properties } = trace.model.protocol;
  const property = Object.hasOwn(properties, name) ? properties[name] : undefined;
  return hasTrait(property, 'hasAbstractTrace') ? traceOf(trace, name, property) : undefined;
}

function traceOf(trace: Trace, name: string, property: Refines): AbstractTrace {
  const system = new System(trace.model);
  const abstraction = abstractionOf(property, trace.model.parameters);
  const path = [
    initialStates(system)[trace.initial]!,
    ...retraceActions(system, trace).map(({ slots }) => slots),
  ];
  // Compile the mapping after the replay, which may have added channels to the state.
  const { numberAt } = compileMapping(system, name, property, abstraction);
  const numbers = path.map((slots) => numberAt(packedState(system, slots), 0));
  const first = numbers[0] as number;
  const isStart = abstraction.isInitial(first);
  const steps = numbers.slice(1).map((to, at) => stepOf(abstraction, numbers[at] as number, to));
  const broken = steps.findIndex(({ kind }) => kind === 'breaks');
  const from = broken < 0 ? unmapped : (numbers[broken] as number);
  const allowed = from === unmapped ? [] : abstraction.stepsFrom(from).map(({ label }) => label);
  return {
    protocol: abstraction.title,
    start: recordOf(abstraction, first),
    isStart,
    steps,
    allowed: [...new Set(allowed)],
  };
}

function stepOf(abstraction: Abstraction, from: number, to: number): AbstractStep {
  const state = recordOf(abstraction, to);
  const before = recordOf(abstraction, from);
  const changes = before === null || state === null ? [] : changesBetween(before, state);
  if (!abstraction.allows(from, to)) return { kind: 'breaks', label: null, changes, state };
  if (from === to) return { kind: 'stutters', label: null, changes, state };
  const taken = abstraction.stepsFrom(from).find((step) => step.to === to);
  return { kind: 'steps', label: taken?.label ?? null, changes, state };
}

function recordOf(abstraction: Abstraction, state: number): StateRecord | null {
  return state === unmapped ? null : abstraction.record(state);
}
