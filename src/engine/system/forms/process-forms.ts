import { hasClocks } from '../../../protocol/model.ts';
import type { ProcessDeclaration } from '../../../protocol/process-declarations.ts';
import { durablePart, emptyDisk } from '../../../protocol/role.ts';
import { requireJson } from '../../../protocol/plain-data.ts';
import type { ProcessStates } from '../process-states.ts';
import type { Stepper } from '../../statechart/chart-stepper.ts';
import type { LocalStep } from '../../statechart/local-step.ts';
import { freeClock, ticksShown, type Clock } from '../time/clock.ts';
import type { ClockReads, TimedModel } from '../time/clock-reads.ts';
import { Forms, type Merging, type Form, type Trial } from './merging.ts';
import type { MessageTable } from '../network.ts';
import type { StepTable } from '../step-table.ts';
import type { StimulusTable, Stimulus } from '../stimulus-table.ts';
import type { ChartSteps, ProcessParts } from '../chart-steps.ts';
import type { TimerTable } from '../time/timer-table.ts';

type Context = Readonly<Record<string, unknown>>;

/** The durable part of a context, as a crash leaves it. */
interface Recovered extends Form {
  readonly recovered: Context;
}

/** Writes the emissions of a step as text. */
type EmittedText = (step: LocalStep) => string;

interface FormParts extends ProcessParts {
  readonly chartSteps: ChartSteps;
  readonly timers: TimerTable;
  readonly merging: Merging;
  readonly isCut: boolean;
}

/**
 * Lists the steps of one process that must agree between the representations of a merged state,
 * such as two orders of the same keys. Restarts must agree, too, so the class also keeps the
 * representations of the durable contexts.
 */
export class ProcessForms {
  readonly #declaration: ProcessDeclaration;
  readonly #model: TimedModel;
  readonly #stepper: Stepper;
  readonly #steps: StepTable;
  readonly #stimuli: StimulusTable;
  readonly #locals: ProcessStates;
  readonly #clockReads: ClockReads;
  readonly #chartSteps: ChartSteps;
  readonly #timers: TimerTable;
  /** Whether the process can crash in the middle of a step. */
  readonly #isCut: boolean;
  readonly #recovered: Forms<Recovered>;
  /** The durable contexts found so far, keyed by their exact representation. */
  readonly #durables = new Map<string, Recovered>();
  /**
   * For each durable context and clock time, the progress in comparing the restarts from its
   * representations: see `Trial.counts`.
   */
  readonly #restartsCompared = new Map<Recovered, Map<number, number[]>>();

  constructor(parts: FormParts) {
    this.#declaration = parts.declaration;
    this.#model = parts.model;
    this.#stepper = parts.stepper;
    this.#steps = parts.steps;
    this.#stimuli = parts.stimuli;
    this.#locals = parts.locals;
    this.#clockReads = parts.clockReads;
    this.#chartSteps = parts.chartSteps;
    this.#timers = parts.timers;
    this.#isCut = parts.isCut;
    this.#recovered = new Forms(parts.declaration.role, parts.merging);
  }

  /**
   * Whether each state and durable context was found in only one representation, so that nothing
   * was merged.
   */
  get areSingle(): boolean {
    return this.#steps.states.areSingle && this.#recovered.areSingle;
  }

  /**
   * The durable contexts that crashes have left, in each representation in which they were found.
   */
  get recovered(): readonly Context[] {
    return [...this.#recovered.all].flat().map(({ recovered }) => recovered);
  }

  /**
   * The steps and restarts to repeat from each representation of a merged state, to verify that all
   * of them behave alike.
   */
  *trials(messageTable: MessageTable, emitted: EmittedText): Generator<Trial> {
    yield* this.#steps.trials({
      formsOf: (given) =>
        this.#clockReads.formsOf(given, (trigger) => {
          const message = messageTable.messageOn(trigger);
          return message === undefined ? [{ trigger }] : messageTable.formsOf(message);
        }),
      counterparts: (given, state) =>
        this.#clockReads
          .formsOf(given, (trigger) => {
            const isStimulus = this.#stimuli.indexOf(trigger) !== undefined;
            const own = isStimulus ? this.#stimuli.counterparts([trigger as Stimulus], state) : [];
            return own.length === 0 ? [{ trigger }] : own.map((one) => ({ trigger: one }));
          })
          .map(({ trigger }) => trigger),
      take: (state, trigger) => this.#chartSteps.attempt(state, trigger, this.#stepper.once),
      textOf: (step) => this.#textNow(step, emitted),
      joinsStimuli: this.#declaration.policy.comparison.joinsStimuli,
      // Also compare what is computed outside of steps: the durable context, the processes that the
      // timers await, and the stimuli.
      restingText: (state) => {
        const context = state.snapshot.context as Context;
        const awaited = state.timers.map((timer) => this.#timers.awaitedIn(state, timer));
        return `${this.#durableNow(context)} ${JSON.stringify(awaited)} ${this.#stimuli.textIn(state)}`;
      },
    });
    const clocks = this.#restartClocks();
    for (const durable of this.#recovered.all) {
      if (durable.length === 1) continue;
      const compared = this.#restartsCompared.getOrInsertComputed(
        durable[0]!,
        () => new Map<number, number[]>(),
      );
      for (const [shown, clock] of clocks) {
        const condition = { input: 0, clock };
        yield {
          stateCount: () => 1,
          eventCount: () => durable.length,
          counts: compared.getOrInsertComputed(shown, () => []),
          take: (_, at) =>
            this.#textNow(
              this.#chartSteps.restartStep(durable[at]!.recovered, condition, this.#stepper.once)
                .step,
              emitted,
            ),
        };
      }
    }
  }

  /** One clock for each time at which the process can restart, keyed by that time in ticks. */
  #restartClocks(): ReadonlyMap<number, Clock> {
    if (!hasClocks(this.#model)) return new Map([[0, freeClock]]);
    return new Map(
      [...this.#locals.allDown].map(({ clock }) => [ticksShown(clock.reading!), clock]),
    );
  }

  /** The results of a step as text. Results that a new search would merge have the same text. */
  #textNow(step: LocalStep, emitted: EmittedText): string {
    const { taken, timersBefore, timersStarted, emissions } = step;
    // Steps are only compared while states are merged, so equal numbers mean equal data. Looking
    // the number up also registers the new representation.
    const number = this.#steps.numberAfter(step);
    if (!taken) return 'ignored';
    const written = this.#isCut ? emissions.map(({ context }) => this.#durableNow(context)) : [];
    return `${number} ${timersBefore.join()} ${timersStarted.join()} ${emitted(step)} ${written.join()}`;
  }

  /**
   * The durable part of a context as text. Contexts that a new search would merge have the same
   * text. Empty when the model has no crashes.
   */
  #durableNow(context: Context): string {
    if (this.#model.faults.crash === undefined) return '';
    return this.#recovered.textNow(this.#durable(durablePart(context, this.#declaration.durable)));
  }

  /** The text that identifies the durable context of a crashed process. */
  diskText(recovered: Context): string {
    return recovered === emptyDisk ? 'empty' : this.#recovered.meet(this.#durable(recovered));
  }

  #durable(recovered: Context): Recovered {
    const key = this.requireJson(recovered);
    const form = `=${JSON.stringify(recovered)}`;
    return this.#durables.getOrInsertComputed(form, () => ({ recovered, key, form }));
  }

  /**
   * The canonical text of a durable context. Throws `FL202` if the context doesn't survive a round
   * trip through JSON.
   */
  requireJson(durable: Context): string {
    return requireJson(durable, `the durable context of ${this.#declaration.id}`);
  }
}
