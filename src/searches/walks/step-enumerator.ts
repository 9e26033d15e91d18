/**
 * Lists the steps that a conformance test can ask an implementation to take, each with what the
 * chart does in that step.
 */
import { modelOf, type Model } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { deliversDuplicate } from '../../protocol/server.ts';
import type { StateTest } from '../../engine/explore/checks.ts';
import { Successors } from '../../engine/explore/transition-system.ts';
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import type { Action } from '../../engine/system/action.ts';
import type { ProcessState } from '../../engine/system/process-states.ts';
import type { ProcessTable } from '../../engine/system/process-table.ts';
import { System } from '../../engine/system/system.ts';
import { initialStates, packedState, slotKey, successorsOf } from '../../engine/system/steps.ts';
import type { Trigger } from '../../engine/statechart/trigger.ts';
import { searchGraph } from '../../engine/explore/graph-search.ts';
import { finish } from '../../engine/explore/pausable.ts';
import { compileConstraint, RunStepper } from './run-stepper.ts';

/**
 * A step that a run of a conformance test can take, with what the chart of the affected process
 * does in it.
 */
export interface RunStep {
  readonly action: Action;
  /**
   * The id of the action. Undefined if the step leaves the state of the whole protocol unchanged.
   */
  readonly id: number | undefined;
  /** The state after the step. */
  readonly slots: Int32Array;
  /**
   * The process that the step affects. Undefined for a tick, and for the start or end of a
   * partition.
   */
  readonly process: ProcessTable | undefined;
  /** The state of the affected process before the step. */
  readonly local: ProcessState | undefined;
  /**
   * What the chart of the affected process does. Undefined if the chart does nothing, as in a
   * crash.
   */
  readonly step: LocalStep | undefined;
}

/** A run of a protocol in a conformance test: its initial state and its steps. */
export interface ProtocolRun {
  /** The index of the run's initial state in `StepEnumerator.starts`. */
  readonly initial: number;
  readonly steps: readonly RunStep[];
}

/**
 * Lists the steps that runs can take, one state at a time. They include the events that a chart
 * ignores, because an implementation must ignore them, too.
 *
 * Cost: one expansion per state.
 */
export class StepEnumerator {
  readonly system: System;
  /** The initial states. */
  readonly starts: readonly Int32Array[];
  /**
   * The processes under test for which `listFrom` has left out a step in which an invoked actor,
   * such as a promise, delivers its result. A conformance test can't make an implementation take
   * such a step.
   */
  readonly answered = new Set<ProcessId>();
  /** Whether a process belongs to the role whose implementation is being tested. */
  readonly isTested: (process: ProcessTable) => boolean;
  readonly #constraint: StateTest | undefined;
  readonly #slots: ReadonlyMap<string, number>;
  readonly #stepper: RunStepper;
  /** For each process, the cached action for each event that its chart ignores. */
  readonly #ignored: readonly Map<object, Action>[];

  /** @param role - The role whose implementation is being tested. Undefined for all roles. */
  constructor(system: System, role: string | undefined) {
    const { model } = system.stateSlots;
    this.system = system;
    this.starts = initialStates(system);
    this.isTested = ({ declaration }) => declaration.role === (role ?? declaration.role);
    this.#constraint = compileConstraint(system);
    this.#stepper = new RunStepper(system);
    this.#slots = new Map(model.processes.map(({ id }, slot) => [id, slot]));
    this.#ignored = model.processes.map(() => new Map());
  }

  /** Whether a state satisfies the constraint of the protocol. */
  isInside(slots: Int32Array): boolean {
    return this.#constraint?.(packedState(this.system, slots), 0) ?? true;
  }

  /**
   * The steps that a conformance test can take from a state. It can't dictate the result of an
   * invoked actor, such as a promise, to the implementation. So steps that deliver such a result to
   * a process under test are left out.
   *
   * @throws FaultlineError `FL2xx` if a chart throws an error in one of the steps.
   */
  listFrom(before: Int32Array): readonly RunStep[] {
    const system = this.system;
    const stepper = this.#stepper;
    const found: RunStep[] = [];
    for (const { action, id, slots } of [...stepper.stepsFrom(before), ...stepper.idleSteps()]) {
      const slot = 'process' in action ? this.#slots.get(action.process)! : -1;
      const process = system.stateSlots.processes[slot];
      if (action.kind === 'answer' && this.isTested(process!)) {
        this.answered.add(action.process);
        continue;
      }
      const local = process?.local(this.localIn(before, slot));
      const step = system.stepIn(id, before) ?? this.#takeDuplicate(action, before, slot);
      found.push({ action, id: slots === before ? undefined : id, slots, process, local, step });
    }
    for (const [slot, process] of system.stateSlots.processes.entries()) {
      if (!this.isTested(process)) continue;
      for (const { local, trigger, step } of listIgnored(system, slot, before[slot]!)) {
        const action = this.#ignored[slot]!.getOrInsertComputed(trigger, () =>
          process.actionOn(trigger),
        );
        found.push({ action, id: undefined, slots: before, process, local, step });
      }
    }
    return found;
  }

  /**
   * The step in which a process receives a duplicate. A network that is a set can't hold a second
   * copy, so it delivers the copy at once.
   */
  #takeDuplicate(action: Action, before: Int32Array, slot: number): LocalStep | undefined {
    const { model, processes } = this.system.stateSlots;
    if (action.kind !== 'duplicate' || !deliversDuplicate(model, action)) return undefined;
    const process = processes[slot]!;
    const event = { ...(action.received ?? action.message), from: action.from };
    const trigger = process.triggerLike({ kind: 'event', event });
    return process.take(this.localIn(before, slot), trigger).step;
  }

  /** The id of the local state of the process with the index `slot`, in the state `slots`. */
  localIn(slots: Int32Array, slot: number): number {
    return this.system.stateSlots.pair(slot, slots[slot]!).local;
  }
}

/** An event that a chart ignores. */
interface IgnoredEvent {
  readonly local: ProcessState;
  readonly trigger: Trigger;
  readonly step: LocalStep;
}

/**
 * Lists the events that can arrive at a process although the model has no action for them: stimuli
 * that the chart ignores, and in a network that keeps messages, ignored messages.
 *
 * @param value - The process's entry in the state array, which encodes its local state and its
 *   inbox.
 */
export function listIgnored(
  { stateSlots }: System,
  slot: number,
  value: number,
): readonly IgnoredEvent[] {
  const { messageTable, inboxes, model } = stateSlots;
  const process = stateSlots.processes[slot]!;
  const { local: number, inbox } = stateSlots.pair(slot, value);
  const local = process.local(number);
  if (!local.alive || local.paused) return [];
  const triggers = process.offersIn(number).filter(({ kind }) => kind === 'event');
  for (const item of model.network.delivery === 'keeps' ? inboxes.items(inbox) : []) {
    const { from, trigger } = messageTable.message(messageTable.messageOf(item));
    if (!local.blockedSenders.includes(from)) triggers.push(trigger);
  }
  return triggers
    .map((trigger) => ({ local, trigger, step: process.take(number, trigger).step }))
    .filter(({ step }) => !step.taken);
}

/**
 * The simpler protocol that a `refines` property compares with counts as large if its search
 * exceeds these limits, which take a few tenths of a second.
 */
const abstractLimits = { states: 20_000, localSteps: 5000 };

/**
 * Removes the refinements whose abstract protocol is large. A refinement is judged against all
 * abstract states, and a conformance test must not wait for a long search of these states.
 */
export function dropLargeRefinements(model: Model): Model {
  const kept = Object.entries(model.properties).filter(([, property]) => {
    if (property.kind !== 'refines') return true;
    const parameters = property.parameters?.(model.parameters) ?? {};
    return isSmall(new System(modelOf(property.abstract as Protocol, { parameters })));
  });
  return { ...model, properties: Object.fromEntries(kept) };
}

function isSmall(system: System): boolean {
  const sink = new Successors();
  const search = searchGraph({
    starts: initialStates(system),
    successors: (before) => successorsOf(system, before, sink).map(({ slots }) => slots),
    key: slotKey,
    isOverLimit: (count) =>
      count > abstractLimits.states || system.localSteps > abstractLimits.localSteps,
  });
  return !finish(search).isCutOff;
}
