import { FaultlineError } from '../../base/errors.ts';
import type { MonitorDeclaration } from '../../protocol/model.ts';
import { ignoresKeyOrder } from '../functions/key-order.ts';
import { hasActors, vocabularyOf, type Vocabulary } from '../statechart/chart.ts';
import { canonical } from '../../protocol/plain-data.ts';
import { constantsText, noteConstant } from '../../protocol/values/notes.ts';
import { ValueTable } from '../../protocol/values/value-table.ts';
import { IntList } from '../explore/int-list.ts';
import type { ChartStates } from './chart-states.ts';
import type { LocalState } from '../statechart/local-state.ts';
import { stepperOf, type Stepper } from '../statechart/chart-stepper.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import { passedStates } from '../statechart/passed-states.ts';
import type { Trigger } from '../statechart/trigger.ts';
import type { EventData } from './action.ts';
import { Forms, Merging, type Form, type Trial } from './forms/merging.ts';
import { Interner } from './interner.ts';
import { requireNoIdentity } from './forms/observed-objects.ts';
import { StepTable } from './step-table.ts';

/** An event that a monitor observes. */
interface Observation extends Form {
  readonly event: EventData;
  readonly trigger: Trigger;
}

/** A step of a monitor, between two states by number. */
export interface HeardStep {
  readonly state: number;
  readonly event: EventData;
  readonly next: number;
}

/** Numbers the states of one monitor and its observations. The initial state is 0. */
export class MonitorTable {
  readonly declaration: MonitorDeclaration;
  readonly vocabulary: Vocabulary;
  readonly #stepper: Stepper;
  /** For each monitor state, `2 * chartState + phase`: see {@link phaseOf}. */
  readonly #states = new IntList();
  /**
   * The inverse of `#states`. Each entry is the state's number plus one, so that 0 means unknown.
   */
  readonly #numbers = new IntList();
  /** The invoked actors that are waiting for an answer in some state of the monitor. */
  readonly #waiting = new Set<string>();
  readonly #observations = new Interner<string, Observation>();
  readonly #steps: StepTable;
  readonly #observationForms: Forms<Observation>;
  /** The observations so far, keyed by their exact representation. */
  readonly #known = new Map<string, Observation>();
  /** The observations so far, keyed by their trigger. */
  readonly #onTrigger = new Map<Trigger, Observation>();
  /** Called with each step when it is first taken. */
  onStep: ((step: HeardStep) => void) | undefined;

  /**
   * The monitor's name in `Merging`, which decides whether its equal states and observations are
   * merged.
   */
  readonly owner: string;

  /** @param merging - Decides whether states and observations are merged. */
  constructor(declaration: MonitorDeclaration, merging = Merging.none, values = new ValueTable()) {
    const { id, chart, input } = declaration;
    this.owner = `monitor ${id}`;
    this.#observationForms = new Forms(this.owner, merging);
    noteConstant(input);
    this.declaration = declaration;
    this.vocabulary = vocabularyOf(chart);
    this.#stepper = stepperOf(chart, { values }).as(chart.id, declaration);
    this.#steps = new StepTable({
      run: declaration,
      stepper: this.#stepper,
      isMerged: merging.merges(this.owner),
    });
    this.numberOf(monitorStart(id, this.#stepper.step(undefined, { kind: 'start', input })));
  }

  /** The number of steps computed by XState. */
  get stepsComputed(): number {
    return this.#steps.count;
  }

  /**
   * The monitor's code that the check doesn't run: plain functions as actions, and invoked actors,
   * which never answer.
   */
  get assumed(): readonly string[] {
    return [
      ...this.#stepper.assumed,
      ...[...this.#waiting].map((actor) => `${actor} in ${this.owner}`),
    ];
  }

  /** The states of the monitor's chart, in each representation in which they were found. */
  get states(): ChartStates {
    return this.#steps.states;
  }

  /** An estimate of the memory for the monitor's states and steps. */
  get bytes(): number {
    return this.#steps.bytes + this.#states.bytes + this.#numbers.bytes;
  }

  /** Computes steps from any state of the chart, without caching them. */
  get stepper(): Pick<Stepper, 'once' | 'isIdle'> {
    return this.#stepper;
  }

  /** The state with this number. */
  state(value: number): LocalState {
    return this.states.stateAt(this.chartStateOf(value));
  }

  /** The number of a monitor state's chart state in {@link states}. */
  chartStateOf(value: number): number {
    return this.#states.at(value) >> 1;
  }

  /**
   * A bit that flips whenever a step leaves the states tagged `hot` and enters one again. Without
   * it, the states before and after such a step wouldn't show that the monitor has left them.
   */
  phaseOf(value: number): 0 | 1 {
    return (this.#states.at(value) & 1) as 0 | 1;
  }

  /** Whether a state has a tag. */
  hasTag(value: number, tag: string): boolean {
    return (
      this.vocabulary.tags.has(tag) && this.states.placesAt(this.chartStateOf(value)).hasTag(tag)
    );
  }

  /** The observations so far. */
  get observations(): readonly EventData[] {
    return [...this.#known.values()].map(({ event }) => event);
  }

  /** The distinct types of the observations so far. */
  get observedTypes(): readonly string[] {
    return [...new Set(this.observations.map(({ type }) => type))];
  }

  /** The steps so far, for reading only. */
  get steps(): Pick<StepTable, 'get' | 'hasStimuli' | 'knownTriggers'> {
    return this.#steps;
  }

  /** The number of an observation, which is added if it is new. */
  observation(event: EventData): number {
    const observed = this.#observed(event);
    return this.#observations.intern(this.#observationForms.meet(observed), () => observed);
  }

  /**
   * The number of the state that follows `value` after the observations of a step. If they lead
   * through a state tagged `violation`, the monitor stays there.
   */
  hearAll(value: number, observations: readonly number[]): number {
    const passed = [this.state(value)];
    let next = value;
    for (const observation of observations) {
      const step = this.#step(next, observation);
      passed.push(...passedStates(this.state(next), step));
      next = this.numberOf(step.next, this.phaseOf(next));
    }
    const phase = this.phaseOf(value);
    const isHot = passed.map(({ snapshot }) => snapshot.hasTag('hot'));
    const hasCooled = isHot[0] === true && isHot.includes(false);
    return this.numberOf(stayingState(passed.slice(1)), hasCooled === (phase === 0) ? 1 : 0);
  }

  /** The number of the state that follows `value` after an observation. */
  hear(value: number, observation: number): number {
    return this.numberOf(this.#step(value, observation).next, this.phaseOf(value));
  }

  #step(value: number, observation: number): LocalStep {
    const { event, trigger } = this.#observations.valueOf(observation);
    const state = this.chartStateOf(value);
    const known = this.#steps.get(state, trigger);
    if (known !== undefined) return known;
    const from = this.states.stateAt(state);
    const computed = this.#stepper.step(from, trigger);
    requireSilent(this.declaration.id, computed);
    requireNoIdentity(this.declaration, this.#stepper, { from, event, step: computed });
    const step = this.#steps.add(state, trigger, from, computed);
    const next = this.numberOf(step.next, this.phaseOf(value));
    this.onStep?.({ state: value, event, next });
    return step;
  }

  /**
   * The key that an observation would have if the search started again, with what is now known
   * about merging.
   */
  textNow(event: EventData): string {
    return this.#observationForms.textNow(this.#observed(event));
  }

  /**
   * The steps to repeat from each representation of a merged state, to verify that all of them
   * behave alike.
   */
  trials(): Generator<Trial> {
    return this.#steps.trials({
      formsOf: (trigger) => this.#observationForms.like(this.#onTrigger.get(trigger)!),
      take: this.#stepper.once,
      textOf: (step) => {
        // A state that the monitor only passes through can be a violation, too.
        const entered = step.visited.flatMap(({ kind, name }) => (kind === 'state' ? name : []));
        // Steps are only compared while states are merged, so equal numbers mean equal data.
        // Looking the number up also registers the new representation.
        const number = this.#steps.numberOf(requireSilent(this.declaration.id, step));
        return `${entered.join()} ${number}`;
      },
    });
  }

  /** Whether the search must be repeated: see `StepTable.isOutdated`. */
  get isOutdated(): boolean {
    return this.#steps.isOutdated;
  }

  /**
   * Whether the monitor's merged states differ only in the order of keys, and its code is proved to
   * ignore that order.
   */
  get isMergeProved(): boolean {
    const { chart, input } = this.declaration;
    const declared = [chart.config, chart.implementations, input];
    return (
      !hasActors(chart) &&
      ignoresKeyOrder(declared) &&
      this.states.differInKeyOrder(this.declaration)
    );
  }

  /**
   * Whether each state and observation was found in only one representation, so that nothing was
   * merged.
   */
  get areSingle(): boolean {
    return this.states.areSingle && this.#observationForms.areSingle;
  }

  #observed(event: EventData): Observation {
    const form = `=${JSON.stringify(event)}${constantsText(event)}`;
    const key = () => canonical(event, `the observation "${event.type}"`);
    return this.#known.getOrInsertComputed(form, () => {
      const observation = { event, trigger: { kind: 'event', event }, key: key(), form } as const;
      this.#onTrigger.set(observation.trigger, observation);
      return observation;
    });
  }

  /** The number of a state, which is added if it is new. For phases, see {@link phaseOf}. */
  numberOf(state: LocalState, phase: 0 | 1 = 0): number {
    const now = phase === 1 && state.snapshot.hasTag('hot') ? 1 : 0;
    const code = 2 * this.#steps.numberOf(state) + now;
    if (this.#numbers.at(code) === 0) {
      this.#numbers.set(code, this.#states.push(code) + 1);
      for (const { actor } of state.answers) this.#waiting.add(actor);
    }
    return this.#numbers.at(code) - 1;
  }
}

/** The first state of a monitor. */
export function monitorStart(id: string, step: LocalStep): LocalState {
  requireSilent(id, step);
  return stayingState(passedStates(undefined, step));
}

/**
 * The state in which a monitor ends a step, given the states that it passes through. That is the
 * last one, unless this would hide a violation.
 */
function stayingState(passed: readonly LocalState[]): LocalState {
  const isViolation = ({ snapshot }: LocalState) => snapshot.hasTag('violation');
  const last = passed.at(-1)!;
  return isViolation(last) ? last : (passed.find(isViolation) ?? last);
}

/**
 * The state after a step of a monitor, which may only change its own state.
 *
 * @throws FaultlineError `FL107` when the step emits an event or starts a timer.
 */
export function requireSilent(id: string, { next, emissions }: LocalStep): LocalState {
  const [emission] = emissions;
  const [timer] = next.timers;
  if (emission === undefined && timer === undefined) return next;
  throw new FaultlineError(
    'FL107',
    emission === undefined
      ? `The monitor "${id}" starts a timer, but monitors may not use timers.`
      : `The monitor "${id}" emits "${emission.event.type}", but monitors may not emit events.`,
    'remove this from the monitor. A monitor only observes the protocol, so it may only change its own state.',
  );
}
