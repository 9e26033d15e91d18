import { FaultlineError } from '../../base/errors.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { emptyDisk, restartInput } from '../../protocol/role.ts';
import type { Vocabulary } from '../statechart/chart.ts';
import { transportedCopy } from '../../protocol/values/copies.ts';
import type { ProcessStates, ProcessCondition, Start } from './process-states.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { Stepper, TakeStep } from '../statechart/chart-stepper.ts';
import { stillStep, type LocalStep } from '../statechart/local-step.ts';
import { ClockRead } from '../statechart/sandbox.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { labelOf, type Action, type EventData } from './action.ts';
import { ticksShown, type Clock } from './time/clock.ts';
import type { ClockReads, StepAt, TimedModel } from './time/clock-reads.ts';
import { timeAfter } from './time/horizon.ts';
import type { StepTable } from './step-table.ts';
import type { StimulusTable } from './stimulus-table.ts';
import { isDataTooLarge } from '../../protocol/values/data-size.ts';

type Context = Readonly<Record<string, unknown>>;

/** The declarations and tables of one process. */
export interface ProcessParts {
  readonly declaration: ProcessDeclaration;
  readonly vocabulary: Vocabulary;
  readonly model: TimedModel;
  readonly stepper: Stepper;
  readonly steps: StepTable;
  readonly stimuli: StimulusTable;
  readonly locals: ProcessStates;
  readonly clockReads: ClockReads;
}

/** A step that threw an error. */
export interface StepError {
  /** The chart's state before the step. */
  readonly state: LocalState;
  readonly trigger: Trigger;
  readonly error: FaultlineError;
}

/**
 * Computes the starts and steps of one process's chart, and stores the steps in its `StepTable`.
 */
export class ChartSteps {
  /**
   * The states and transitions that the computed steps have visited, by kind of action. Answers of
   * invoked actors count as deliveries.
   */
  readonly passed = {
    deliver: new Set<LocalStep['visited']>(),
    timeout: new Set<LocalStep['visited']>(),
    stimulus: new Set<LocalStep['visited']>(),
  } as const;
  /** The errors that guards and actions threw, if the process records them. */
  readonly errors: StepError[] = [];
  readonly #declaration: ProcessDeclaration;
  readonly #vocabulary: Vocabulary;
  readonly #model: TimedModel;
  readonly #stepper: Stepper;
  readonly #steps: StepTable;
  readonly #stimuli: StimulusTable;
  readonly #locals: ProcessStates;
  readonly #clockReads: ClockReads;
  /**
   * For each chart state, the triggers whose step reads the clock, each with the earliest clock
   * time at which it was taken, in ticks. These steps are cached separately for each time.
   */
  readonly #readsClock = new Map<number, Map<Trigger, number>>();
  /**
   * For each chart state, the errors of the steps whose data is too large. Random runs go on after
   * such a step, and computing it in each run would take far longer than their counted work.
   */
  readonly #tooLarge = new Map<number, Map<Trigger, FaultlineError>>();
  /** For each input, the cached initial step. Steps that read the clock aren't cached. */
  readonly #startSteps: Start[] = [];

  constructor(parts: ProcessParts) {
    this.#declaration = parts.declaration;
    this.#vocabulary = parts.vocabulary;
    this.#model = parts.model;
    this.#stepper = parts.stepper;
    this.#steps = parts.steps;
    this.#stimuli = parts.stimuli;
    this.#locals = parts.locals;
    this.#clockReads = parts.clockReads;
  }

  /**
   * The chart's step from a local state on a trigger. It is computed once, or once for each clock
   * time if it reads the clock.
   */
  stepOn(local: number, trigger: Trigger): LocalStep {
    const state = this.chartStateOf(local);
    let reading = this.#readsClock.size === 0 ? undefined : this.#readsClock.get(state);
    if (reading?.has(trigger) !== true) {
      try {
        return this.#tabled(state, trigger);
      } catch (error) {
        if (!(error instanceof ClockRead)) throw error;
        this.#clockReads.requireReading(this.#locals.at(local).clock, error);
        reading = this.#readsClock.getOrInsertComputed(state, () => new Map<Trigger, number>());
        reading.set(trigger, Infinity);
      }
    }
    const shown = ticksShown(this.#locals.at(local).clock.reading!);
    if (shown < reading.get(trigger)!) {
      const label = labelOf(this.actionOn(trigger));
      this.#clockReads.noteGuard(
        this.stepsOverTime(this.#steps.states.stateAt(state), trigger),
        shown,
        label,
      );
      reading.set(trigger, shown);
    }
    return this.#tabled(state, this.#clockReads.at(trigger, shown));
  }

  /**
   * Returns a function that computes a step at any clock time. Its results aren't cached, because
   * the search may never reach that time.
   */
  stepsOverTime(state: LocalState | undefined, trigger: Trigger): StepAt {
    const { time } = this.#model;
    return (ticks) => this.#stepper.once(state, { ...trigger, now: timeAfter(ticks, time) });
  }

  #tabled(state: number, trigger: Trigger): LocalStep {
    const known = this.#steps.get(state, trigger);
    if (known !== undefined) return known;
    const refusal = this.#tooLarge.get(state)?.get(trigger);
    if (refusal !== undefined) throw refusal;
    const from = this.#steps.states.stateAt(state);
    try {
      const step = this.#steps.add(state, trigger, from, this.attempt(from, trigger));
      if (step.taken) this.passed[this.#kindOf(trigger)].add(step.visited);
      return step;
    } catch (error) {
      if (isDataTooLarge(error))
        this.#tooLarge.getOrInsert(state, new Map<Trigger, FaultlineError>()).set(trigger, error);
      throw error;
    }
  }

  #kindOf(trigger: Trigger): keyof ChartSteps['passed'] {
    if (trigger.kind !== 'event') return trigger.kind === 'timer' ? 'timeout' : 'deliver';
    // An event without a sender is a stimulus even if it isn't among the known stimuli: symmetry
    // can produce a permuted stimulus before the role has offered it.
    const { from } = trigger.event as EventData;
    return from === undefined || this.#stimuli.indexOf(trigger) !== undefined
      ? 'stimulus'
      : 'deliver';
  }

  /** Whether a known step from a local state reads the clock. */
  readsClock(local: number, trigger: Trigger): boolean {
    return this.#readsClock.get(this.chartStateOf(local))?.has(trigger) === true;
  }

  /** Whether any known step from a local state reads the clock. */
  hasClockRead(local: number): boolean {
    return this.#readsClock.has(this.chartStateOf(local));
  }

  /**
   * The number of the chart's state. For a crashed process, that of the state after its restart.
   */
  chartStateOf(local: number): number {
    const state = this.#locals.chartStateOf(local);
    return state >= 0 ? state : this.#steps.numberAfter(this.#locals.at(local).wake!.step);
  }

  /**
   * Computes a step. If the step throws and the process's policy tolerates errors, the error is
   * recorded and the step counts as not enabled.
   */
  attempt(state: LocalState, trigger: Trigger, step: TakeStep = this.#stepper.step): LocalStep {
    try {
      return step(state, trigger);
    } catch (error) {
      // A step with too much data is a real step, so it must not pass for one that does nothing.
      if (!(error instanceof FaultlineError) || isDataTooLarge(error)) throw error;
      this.#declaration.policy.onError(error);
      this.errors.push({ state, trigger, error });
      return stillStep(state);
    }
  }

  /** The initial step for the input at index `choice`, with the given clock. */
  started(choice: number, clock: Clock): Start {
    const known = this.#startSteps[choice];
    if (known !== undefined) return known;
    try {
      const start = this.#startWith(this.#declaration.inputs[choice], clock);
      if (!start.readsClock) this.#startSteps[choice] = start;
      this.#steps.count += 1;
      return start;
    } catch (error) {
      throw error instanceof FaultlineError ? this.#declaration.policy.startError(error) : error;
    }
  }

  #startWith(input: unknown, clock: Clock, take: TakeStep = this.#stepper.step): Start {
    const trigger = { kind: 'start', input } as const;
    try {
      return { step: take(undefined, trigger), readsClock: false };
    } catch (error) {
      if (!(error instanceof ClockRead)) throw error;
      const shown = this.#clockReads.requireReading(clock, error);
      const label = `start ${this.#declaration.id}`;
      this.#clockReads.noteGuard(this.stepsOverTime(undefined, trigger), shown, label);
      const now = timeAfter(shown, this.#model.time);
      return { step: take(undefined, { ...trigger, now }), readsClock: true };
    }
  }

  /** The step of a restart. */
  restartStep(
    recovered: Context,
    { input, clock }: Pick<ProcessCondition, 'input' | 'clock'>,
    take?: TakeStep,
  ): Start {
    const restarted = restartedInput(this.#declaration.inputs[input], recovered);
    return this.#startWith(restarted, clock, take);
  }

  /** The action in which the process takes a step on a trigger. */
  actionOn(trigger: Trigger): Action {
    const { id: process } = this.#declaration;
    switch (trigger.kind) {
      case 'start':
        return { kind: 'restart', process, ...(trigger === amnesia && { amnesia: true }) };
      case 'timer':
        return { kind: 'timeout', process, timer: this.#vocabulary.timerName(trigger) };
      case 'answer':
        return { kind: 'answer', process, ...trigger.answer };
      case 'event': {
        const event: EventData = trigger.event;
        const { from, ...message } = event;
        if (this.#kindOf(trigger) === 'stimulus') return { kind: 'stimulus', process, event };
        return { kind: 'deliver', process, from: from as string, message };
      }
    }
  }
}

/**
 * The input of a process after a crash. A real process reads its durable context from disk, so it
 * gets new objects.
 */
export function restartedInput(input: unknown, recovered: Context): unknown {
  return restartInput(input, recovered === emptyDisk ? recovered : transportedCopy(recovered));
}

/**
 * The trigger of a restart. It has no `input`, because the input depends on the durable context.
 */
export const restart: Trigger = { kind: 'start' };

/** The trigger of a restart that has lost its durable context: the process starts anew. */
export const amnesia: Trigger = { kind: 'start' };
