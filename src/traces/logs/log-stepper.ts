/** Runs a model for the search that explains a log. */
import { FaultlineError } from '../../base/errors.ts';
import type { Model } from '../../protocol/model.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { ProcessId } from '../../protocol/role.ts';
import type { View } from '../../protocol/view.ts';
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import type { Action, EventData } from '../../engine/system/action.ts';
import {
  chartStep,
  emitAll,
  startedStep,
  type ChartStep,
} from '../../engine/reference/reference-steps.ts';
import { TimerNames } from '../../engine/reference/reference-records.ts';
import type { ReferenceProcess, ReferenceState } from '../../engine/reference/reference-state.ts';
import { viewOfReference } from '../../engine/reference/reference-view.ts';
import { Reference } from '../../engine/reference/reference.ts';
import { withReceipt } from './allowed-sends.ts';
import { startTime } from '../../protocol/clock-time.ts';
import { processIn, type Explanation, type FollowedStep } from './explanation.ts';
import type { LogNetwork } from './log-network.ts';

/**
 * Extends explanations by given steps of a model, and evaluates the properties after these steps.
 * It doesn't choose the steps, which depend on the log.
 */
export class LogStepper {
  readonly model: Model;
  readonly network: LogNetwork;
  /** The explanation of the empty log, from which all others start. */
  readonly first: Explanation;
  readonly names: TimerNames;
  readonly reference: Reference;
  /** Whether a chart or a property has read the clock, so that events need their time. */
  needsTimes = false;
  /** For each process, whether its first step reads the clock. */
  #startsReadClock: readonly boolean[] = [];

  constructor(model: Model, network: LogNetwork) {
    this.model = model;
    this.network = network;
    this.names = new TimerNames(model);
    this.reference = new Reference(model, startTime);
    const state = this.reference.start(0);
    const violated = this.#violatedIn(state);
    this.first = {
      state,
      before: state,
      owed: new Map(),
      unsent: [],
      receipts: new Map(),
      uncheckedFields: { ignored: [], assumed: [] },
      started: new Set(),
      beforeCrash: new Map(),
      steps: [],
      missing: [],
      unlogged: 0,
      violated,
      violatedNow: violated,
      inputs: model.starts[0] ?? [],
      path: undefined,
    };
  }

  /** The explanation after some actions; undefined if one of them is not enabled. */
  after(explanation: Explanation, actions: readonly Action[]): Explanation | undefined {
    let { state, owed, unsent, receipts } = explanation;
    const steps: FollowedStep[] = [];
    for (const action of actions) {
      const before = state;
      const started = isChartStep(action)
        ? startedStep(this.model, this.names, state, action)
        : undefined;
      if (started !== undefined) {
        this.needsTimes ||= started.readsClock === true;
        state = emitAll(this.model, started);
        const { id, logRules } = started.process.declaration;
        owed = new Map([...owed, [id, emissionsOf(started.step)]]);
        if (logRules !== undefined) {
          const added = state.inFlight.slice(started.state.inFlight.length);
          unsent = [...unsent.filter(({ from }) => from !== id), ...added];
          if (action.kind === 'restart') receipts = new Map([...receipts, [id, []]]);
          if (action.kind === 'deliver') {
            const request = { ...action.message, from: action.from };
            ({ receipts } = withReceipt({ ...explanation, state }, started.process, request));
          }
        }
        steps.push({ action, before, after: state });
        continue;
      }
      try {
        state = this.reference.apply(state, action);
      } catch (error) {
        if (error instanceof FaultlineError && error.code === 'FL402') return undefined;
        throw error;
      }
      steps.push({ action, before, after: state });
    }
    return {
      ...explanation,
      before: explanation.state,
      state: this.network.pruned(state),
      owed,
      unsent,
      receipts,
      steps,
    };
  }

  /** Whether the chart of a process has a transition for an event now. */
  handles(state: ReferenceState, process: ReferenceProcess, event: EventData): boolean {
    try {
      const { step, readsClock } = chartStep(this.model, state, process, { kind: 'event', event });
      this.needsTimes ||= readsClock;
      return step.taken;
    } catch (error) {
      // The chart may throw for a stimulus that the role doesn't offer in this state. If the role
      // does offer it, the real step throws the error again.
      if (process.declaration.chooseStimuli === undefined) throw error;
      return true;
    }
  }

  /**
   * Revises an explanation so that a process that hasn't acted yet starts with another of its
   * inputs.
   */
  withInput(explanation: Explanation, id: ProcessId, choice: number): Explanation | undefined {
    const { state, started, inputs } = explanation;
    const process = processIn(state, id);
    const index = state.processes.indexOf(process);
    const isUnchanged = process.state === this.first.state.processes[index]?.state;
    if (!isUnchanged || choice === inputs[index]) return undefined;
    const first = this.startOf(state, process, inputs[index] ?? 0).step;
    const { step } = this.startOf(state, process, choice);
    const [sent, sentNow] = [first, step].map((one) => JSON.stringify(emissionsOf(one)));
    // The log already shows what the process emitted at its start, so the other input must emit the
    // same.
    if (started.has(id) && sent !== sentNow) return undefined;
    const next = this.withStart(state, process, step);
    return next && { ...explanation, state: next, inputs: inputs.with(index, choice) };
  }

  /** The first step of a process, with the input at the index `choice`. */
  startOf(state: ReferenceState, process: ReferenceProcess, choice: number): ChartStep {
    const input = process.declaration.inputs[choice];
    return chartStep(this.model, state, process, { kind: 'start', input });
  }

  /**
   * The state with a process's first step replaced by another one. Undefined if a message from the
   * original first step is no longer in flight.
   */
  withStart(
    state: ReferenceState,
    process: ReferenceProcess,
    step: LocalStep,
  ): ReferenceState | undefined {
    const { id } = process.declaration;
    const old = this.first.state.inFlight.filter(({ from }) => from === id);
    if (old.some((letter) => !state.inFlight.includes(letter))) return undefined;
    const inFlight = state.inFlight.filter((letter) => !old.includes(letter));
    return emitAll(this.model, { state: { ...state, inFlight }, process, step });
  }

  /** Evaluates the properties in the states after some steps. */
  judged(
    { violated, violatedNow, missing }: Explanation,
    steps: readonly FollowedStep[],
  ): Pick<Explanation, 'violated' | 'violatedNow'> {
    const found = steps.flatMap((step) => this.#violatedIn(step.after, step.before));
    // Violations in steps that the log omits are reported with the next logged event.
    const sinceEvent = missing.length === 0 ? found : [...violatedNow, ...found];
    const isNew = found.some((name) => !violated.includes(name));
    return {
      violated: isNew ? [...new Set([...violated, ...found])] : violated,
      violatedNow: sinceEvent,
    };
  }

  /** The safety properties that a state violates, or the step that leads to it. */
  #violatedIn(state: ReferenceState, before?: ReferenceState): readonly string[] {
    const view = this.#view(state);
    return Object.entries(this.model.properties).flatMap(([name, property]) => {
      const unless = (holds: unknown) => {
        if (typeof holds === 'boolean') return holds ? [] : [name];
        const problem = `The property "${name}" gave ${String(holds)}, which is not a boolean.`;
        throw new FaultlineError('FL302', problem, 'return true or false.');
      };
      if (!hasTrait(property, 'isAssertion')) return [];
      if (!hasTrait(property, 'readsStep')) return unless(property.holds(view));
      if (before === undefined) return [];
      return unless(property.holds(this.#view(before), view));
    });
  }

  /**
   * A state as properties see it. If a process reads the clock when it starts but hasn't logged its
   * start yet, it is shown as if it started now.
   */
  #view(state: ReferenceState): View {
    const { loggedNowMax: loggedNow } = state;
    const onTime = () => (this.needsTimes = true);
    if (loggedNow === undefined) return viewOfReference(this.model, this.names, state, { onTime });
    const { state: first, inputs } = this.first;
    if (this.#startsReadClock.length === 0) {
      this.#startsReadClock = first.processes.map(
        (process, index) => this.startOf(first, process, inputs[index] ?? 0).readsClock,
      );
    }
    const processes = state.processes.map((process, index) => {
      const isUnstarted = process.state === first.processes[index]!.state;
      if (!isUnstarted || !this.#startsReadClock[index]!) return process;
      const { step } = this.startOf({ ...state, loggedNow }, process, inputs[index] ?? 0);
      return { ...process, state: step.next };
    });
    return viewOfReference(this.model, this.names, { ...state, processes }, { onTime });
  }
}

/** The messages and observations that a chart emits in a step. */
export function emissionsOf({ emissions }: LocalStep): readonly EventData[] {
  return emissions.map(({ event }) => event as EventData);
}

/** Whether a chart takes a step in an action. */
export function isChartStep({ kind }: Action): boolean {
  return ['deliver', 'timeout', 'stimulus', 'answer', 'restart'].includes(kind);
}
