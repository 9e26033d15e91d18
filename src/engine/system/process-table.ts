import { getOrMake } from '../../maps.ts';
import { FaultlineError } from '../../errors.ts';
import { isInScope, limitOf } from '../../protocol/faults.ts';
import { hasClocks, type ProcessDeclaration } from '../../protocol/model.ts';
import { durablePart, emptyDisk, restartInput, type ProcessId } from '../../protocol/role.ts';
import { ignoresKeyOrder } from '../functions/key-order.ts';
import { hasActors, vocabularyOf, type Vocabulary } from '../statechart/chart.ts';
import {
  areSameItems,
  canonical,
  isAlike,
  requireJson,
  transportedCopy,
} from '../../protocol/plain-data.ts';
import { noteConstant } from '../../protocol/values/notes.ts';
import { absent, PairMap } from '../explore/pair-map.ts';
import type { ChartStates } from './chart-states.ts';
import {
  healthy,
  noSuspects,
  ProcessStates,
  type ProcessCondition,
  type ProcessState,
  type Start,
} from './process-states.ts';
import { requireLifetimes } from '../../protocol/server.ts';
import type { LocalState, Timer } from '../statechart/local-state.ts';
import type { Stepper, TakeStep } from '../statechart/chart-stepper.ts';
import { stillStep, type Emission, type LocalStep } from '../statechart/local-step.ts';
import { ClockRead } from '../statechart/sandbox.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { labelOf, type Action, type EventData } from './action.ts';
import {
  clockAfterStep,
  freeClock,
  hasDueTimer,
  isNext,
  startClock,
  tickLater,
  ticksShown,
  ticksOf,
  withoutTimers,
  type Clock,
  type ClockMove,
} from './time/clock.ts';
import { ClockReads, isTakenLater, type StepAt, type TimedModel } from './time/clock-reads.ts';
import { awaitingName } from './declared-names.ts';
import { timeAfter } from './time/horizon.ts';
import {
  areSilent,
  failureTicks,
  isFailureTimer,
  silenceAfter,
  silenceAfterStep,
  withoutFailures,
  type SilenceChange,
} from './failures.ts';
import { Forms, Merging, type Form, type Trial } from './forms/merging.ts';
import type { MessageTable } from './network.ts';
import { isIgnored, StepTable } from './step-table.ts';
import { StimulusTable, type Stimulus } from './stimulus-table.ts';

type Context = Readonly<Record<string, unknown>>;

/** The durable part of a context, as a crash leaves it. */
interface Recovered extends Form {
  readonly recovered: Context;
}

/** What {@link ProcessTable.trials} needs to know about messages and monitors. */
interface TrialTables {
  readonly messageTable: MessageTable;
  /** The step's emissions as text. Emissions that a new search would merge have the same text. */
  readonly emitted: (process: ProcessTable, step: LocalStep) => string;
}

/** A step that threw an error. */
export interface StepError {
  /** The chart's state before the step. */
  readonly state: LocalState;
  readonly trigger: Trigger;
  readonly error: FaultlineError;
}

/** A local step, with the number of the local state it leads to. */
export interface NumberedStep {
  /** The number of the next local state. */
  readonly next: number;
  readonly step: LocalStep;
}

/** A step from a local state. */
export interface TabledStep {
  readonly local: number;
  readonly trigger: Trigger;
  readonly outcome: NumberedStep;
}

/**
 * Numbers the local states of one process and caches the steps between them.
 *
 * Cost: each step is computed once per chart state and trigger.
 */
export class ProcessTable {
  readonly declaration: ProcessDeclaration;
  readonly vocabulary: Vocabulary;
  readonly clockReads: ClockReads;
  /** The parts of the chart that its known steps pass, by the kind of action. Answers count as deliveries. */
  readonly passed = {
    deliver: new Set<LocalStep['visited']>(),
    timeout: new Set<LocalStep['visited']>(),
    stimulus: new Set<LocalStep['visited']>(),
  } as const;
  readonly #stepper: Stepper;
  readonly #model: TimedModel;
  readonly locals: ProcessStates;
  readonly #steps: StepTable;
  /** Whether the process can crash. */
  readonly #crashes: boolean;
  /** Whether it can do so in the middle of a step. */
  readonly #isCut: boolean;
  readonly #recovered: Forms<Recovered>;
  /** The durable contexts found so far, by form. */
  readonly #durables = new Map<string, Recovered>();
  /** How many merged forms of a durable context were compared at each time: see `Trial`. */
  readonly #restartsCompared = new Map<Recovered, Map<number, number[]>>();
  /**
   * For each state of the chart, the triggers whose step reads the clock, each with the fewest ticks that the clock has shown
   * to it. Their steps are known by triggers with a time.
   */
  readonly #readsClock = new Map<number, Map<Trigger, number>>();
  /** The next local state for a local state and a trigger, unless it follows from the chart's step: see {@link #isPlain}. */
  readonly #outcomes = new PairMap();
  /** For each local state, which timers are failures. */
  readonly #failures = new Map<number, readonly boolean[]>();
  /** For each input, the step of its start, unless that reads the clock. */
  readonly #startSteps: Start[] = [];
  /** By the index of the input and the offset of the clock. */
  readonly #starts = new Map<string, NumberedStep & { readonly choice: number }>();
  readonly #stimuli: StimulusTable;
  /** The number of stimuli that {@link #triggers} has. */
  #stimuliWritten = 0;
  /** All triggers except messages, by their text. */
  readonly #triggers = new Map<string, Trigger>();
  /** Called with each step from a local state when it is first taken. */
  onStep: ((step: TabledStep) => void) | undefined;
  /** The errors that guards and actions threw, if the process records them. */
  readonly errors: StepError[] = [];

  constructor(
    declaration: ProcessDeclaration,
    stepper: Stepper,
    model: TimedModel,
    { merging = Merging.none, stimuli = new StimulusTable(declaration, stepper.once) } = {},
  ) {
    this.#recovered = new Forms(declaration.role, merging);
    // The inputs are created once, so a chart gets the same objects each time it starts.
    noteConstant(declaration.inputs);
    this.declaration = declaration;
    this.#stimuli = stimuli;
    const { role, durable } = declaration;
    const { crash } = model.faults;
    this.#crashes = crash !== undefined && limitOf(crash) > 0 && isInScope(crash, declaration);
    this.#isCut = this.#crashes && crash?.cutsBroadcast === true;
    const durableOf = this.#isCut ? (context: Context) => durablePart(context, durable) : undefined;
    this.#steps = new StepTable({
      run: declaration,
      stepper,
      isMerged: merging.merges(role),
      stimuli,
      durableOf,
    });
    this.locals = new ProcessStates(this.#steps.states);
    this.vocabulary = vocabularyOf(declaration.chart, declaration.role);
    this.#stepper = stepper;
    this.#model = model;
    this.clockReads = new ClockReads(declaration, model);
  }

  /** The number of local steps computed by XState. */
  get stepsComputed(): number {
    return this.#steps.count;
  }

  /** The states of its chart, in each form in which they were found. */
  get states(): ChartStates {
    return this.#steps.states;
  }

  /** An estimate of the memory for its states and steps, without the table of values. */
  get bytes(): number {
    return (
      this.#steps.bytes +
      this.#stimuli.bytes +
      this.locals.bytes +
      this.#outcomes.entries.byteLength
    );
  }

  /** The steps so far, for reading only. */
  get steps(): Pick<StepTable, 'get' | 'hasStimuli' | 'listNumberIn' | 'knownTriggers'> {
    return this.#steps;
  }

  /** The plain functions that the chart's steps would have called: see `Stepper.assumed`. */
  get assumed(): ReadonlySet<string> {
    return this.#stepper.assumed;
  }

  /** The invoked actors whose failure was not explored: see `Stepper.unfailing`. */
  get unfailing(): ReadonlySet<string> {
    return this.#stepper.unfailing;
  }

  /** The local state with this number. It may be a new object each time. */
  local(id: number): ProcessState {
    return this.locals.at(id);
  }

  /** The number of local states so far. */
  get localCount(): number {
    return this.locals.count;
  }

  /** The stimuli that the role lists, or that its function has returned so far. */
  get stimuli(): readonly Stimulus[] {
    return this.#stimuli.all;
  }

  /** The stimuli that can arrive in a local state, if it is awake. The chart may ignore them. */
  stimuliIn(local: number): readonly Stimulus[] {
    return this.#steps.stimuliIn(this.#chartStateOf(local));
  }

  /** The stimuli and the answers of actors that can arrive in a local state, if it is awake. The chart may ignore them. */
  offersIn(local: number): readonly Trigger[] {
    const { answers } = this.local(local).state;
    if (answers.length === 0) return this.stimuliIn(local);
    return [
      ...this.stimuliIn(local),
      ...answers.map((answer) => this.triggerLike({ kind: 'answer', answer })),
    ];
  }

  /** Whether any state found so far runs a timer that is due when it starts. */
  get hasInstantTimer(): boolean {
    return this.states.hasInstantTimer;
  }

  /** The type of a stimulus that can send a message to one of these processes again and again, as far as steps are known. */
  endlessStimulus(receivers: readonly string[]): string | undefined {
    const sends = ({ event }: Emission) => 'to' in event && receivers.includes(event.to as string);
    const isEndless = (trigger: Trigger) =>
      Array.from({ length: this.states.count }).some((_, state) => {
        const step = this.#steps.get(state, trigger);
        return step?.emissions.some(sends) === true && step.next.key === this.states.keyAt(state);
      });
    return this.stimuli.find(isEndless)?.event.type;
  }

  /** The initial step for each input, in the order of the declaration, and those so far in which the clock is off. */
  starts(): readonly (NumberedStep & { readonly choice: number })[] {
    this.start(0);
    return [...this.#starts.values()];
  }

  /** What `Date.now()` gives in a local state. Undefined in a model without clocks. */
  nowIn({ clock: { reading } }: ProcessState): number | undefined {
    return reading && timeAfter(ticksShown(reading), this.#model.time);
  }

  /** The start with the input at an index, when the clock is this one. */
  #started(choice: number, clock: Clock): Start {
    const known = this.#startSteps[choice];
    if (known !== undefined) return known;
    try {
      const start = this.#startWith(this.declaration.inputs[choice], clock);
      if (!start.readsClock) this.#startSteps[choice] = start;
      this.#steps.count += 1;
      return start;
    } catch (error) {
      throw error instanceof FaultlineError ? this.declaration.policy.startError(error) : error;
    }
  }

  #startWith(input: unknown, clock: Clock, take: TakeStep = this.#stepper.step): Start {
    const trigger = { kind: 'start', input } as const;
    try {
      return { step: take(undefined, trigger), readsClock: false };
    } catch (error) {
      if (!(error instanceof ClockRead)) throw error;
      const shown = this.clockReads.requireReading(clock, error);
      const label = `start ${this.declaration.id}`;
      this.clockReads.noteGuard(this.#stepsOverTime(undefined, trigger), shown, label);
      const now = timeAfter(shown, this.#model.time);
      return { step: take(undefined, { ...trigger, now }), readsClock: true };
    }
  }

  /**
   * The initial step for the input at index `choice`.
   *
   * @param offset - See `allStartOffsets`.
   */
  start(choice: number, offset = 0): NumberedStep {
    const clock = startClock(this.#model, offset);
    // The states of all inputs are numbered first, whichever is asked for.
    if (!this.#starts.has(`${choice} ${offset}`)) {
      for (const index of this.declaration.inputs.keys()) {
        const condition = { ...healthy, clock, input: this.#crashes ? index : 0 };
        const outcome = this.#outcome(this.#started(index, clock).step, condition, []);
        this.#starts.set(`${index} ${offset}`, { ...outcome, choice: index });
      }
    }
    return this.#starts.get(`${choice} ${offset}`)!;
  }

  /**
   * The step that the process takes on a trigger.
   *
   * @param trigger - One of `stimuli`, the trigger of a message, {@link restart}, {@link amnesia}, or from `triggerLike`.
   * @throws FaultlineError `FL901` for a restart of a process that is not down.
   */
  take(local: number, trigger: Trigger): NumberedStep {
    const isStart = trigger.kind === 'start';
    if (!isStart && this.#isPlain(local)) {
      const step = this.#stepOn(local, trigger);
      const stays = !step.taken && isIgnored(step, this.local(local).state);
      return {
        next: stays
          ? local
          : this.#up(this.#steps.numberAfter(step), this.locals.conditionOf(local)),
        step,
      };
    }
    const start = isStart ? this.#restartFrom(local, trigger) : undefined;
    const step = start?.step ?? this.#stepOn(local, trigger);
    const number = this.#steps.triggerNumber(trigger);
    const known = this.#outcomes.get(local, number);
    if (known !== absent) return { next: known, step };
    const outcome =
      start === undefined
        ? this.#taken(local, trigger, step)
        : this.#outcome(step, this.#watching(this.locals.conditionOf(local), start.readsClock), []);
    this.#outcomes.set(local, number, outcome.next);
    this.onStep?.({ local, trigger, outcome });
    return outcome;
  }

  /** Computes steps from any state of the chart, without keeping them. */
  get stepper(): Pick<Stepper, 'once' | 'isIdle'> {
    return this.#stepper;
  }

  /** Whether a step that was taken reads the clock. */
  readsClock(local: number, trigger: Trigger): boolean {
    if (trigger.kind === 'start') return this.#restartFrom(local, trigger).readsClock;
    return this.#readsClock.get(this.#chartStateOf(local))?.has(trigger) === true;
  }

  /** Whether a step changes nothing but the chart's state, and needs no note of when it is first taken. */
  #isPlain(local: number): boolean {
    const isTimed = this.#model.time.timeouts === 'timed';
    return this.onStep === undefined && !isTimed && this.locals.isHealthy(local);
  }

  /** The trigger of this process with the same data, which is always the same object. */
  triggerLike(trigger: Trigger): Trigger {
    if (trigger.kind === 'start') return trigger;
    while (trigger.kind === 'event' && this.#stimuliWritten < this.stimuli.length) {
      const own = this.stimuli[this.#stimuliWritten++]!;
      getOrMake(this.#triggers, triggerText(own), () => own);
    }
    return getOrMake(this.#triggers, triggerText(trigger), () => trigger);
  }

  /** The action in which the process takes a step on a trigger. */
  actionOn(trigger: Trigger): Action {
    const { id: process } = this.declaration;
    switch (trigger.kind) {
      case 'start':
        return { kind: 'restart', process, ...(trigger === amnesia && { amnesia: true }) };
      case 'timer':
        return { kind: 'timeout', process, timer: this.vocabulary.timerName(trigger) };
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

  /**
   * Whether the clock allows a running timer to fire now. Always true when timeouts are untimed.
   */
  isDue(local: number, timer: Timer): boolean {
    const from = this.local(local);
    const at = from.state.timers.findIndex(({ id }) => id === timer.id);
    if (this.declaration.failures === undefined) return isNext(from.clock, at);
    const failures = this.#failuresAt(local);
    if (failures[at] === true) return (from.clock.remaining[at] ?? 0) <= 0;
    return isNext(withoutFailures(from.clock, failures), at);
  }

  /** Whether a step on a stimulus or a running timer is one of the role's `failures` in a local state. */
  isFailure(local: number, trigger: Trigger): boolean {
    const { failures } = this.declaration;
    if (failures === undefined) return false;
    if (trigger.kind === 'event') return failures.includes(trigger.event.type);
    if (trigger.kind !== 'timer') return false;
    const from = this.local(local);
    return this.#failuresAt(local)[from.state.timers.findIndex(({ id }) => id === trigger.id)]!;
  }

  #mayFail(timer: Timer): boolean {
    return isFailureTimer(this.declaration, this.vocabulary.timerName(timer));
  }

  #failuresAt(local: number): readonly boolean[] {
    return getOrMake(this.#failures, local, () => this.#failuresIn(this.local(local)));
  }

  /** For each running timer, whether it is a failure now. */
  #failuresIn({ state, silence }: Pick<ProcessState, 'state' | 'silence'>): readonly boolean[] {
    return state.timers.map(
      (timer) =>
        this.#mayFail(timer) &&
        !silence.orphans.includes(timer.id) &&
        !areSilent(silence, this.awaitedIn(state, timer)),
    );
  }

  /** The local state after heartbeats have stopped or resumed. The timers that wait for them start anew. */
  noticing(local: number, change: SilenceChange): number {
    const from = this.local(local);
    const { state, alive, clock } = from;
    const isAbandoned = (timer: Timer) => {
      if (change.kind !== 'restart') return false;
      const awaited = this.awaitedIn(state, timer);
      return (
        this.#mayFail(timer) && awaited.includes(change.process) && areSilent(from.silence, awaited)
      );
    };
    const abandoned = alive ? state.timers.filter(isAbandoned).map(({ id }) => id) : [];
    const silence = silenceAfter(from.silence, change, abandoned);
    if (clock.remaining.length === 0) return this.with(local, { silence });
    const [before, after] = [this.#failuresAt(local), this.#failuresIn({ state, silence })];
    const remaining = clock.remaining.map((left, at) =>
      before[at] === after[at] ? left : ticksOf(state.timers[at]!, this.#model.time),
    );
    return this.with(local, { silence, clock: { ...clock, remaining } });
  }

  /**
   * The local state after a crash: it keeps the durable context and the step of a later restart.
   *
   * @param context - The context at the time of the crash, or `emptyDisk`. Default: the current context.
   */
  crash(local: number, context?: Context): number {
    const { durable } = this.declaration;
    const { state, clock, blockedSenders, input, silence } = this.local(local);
    const recovered =
      context === emptyDisk && durable.length > 0
        ? emptyDisk
        : durablePart(context ?? (state.snapshot.context as Context), durable);
    return this.#down(recovered, {
      ...healthy,
      clock: withoutTimers(clock),
      blockedSenders,
      input,
      silence: { ...silence, orphans: [] },
    });
  }

  /** The number of a local state, which is added if it is new. */
  numberOf(state: ProcessState): number {
    const { wake } = state;
    const { input, paused, clock, blockedSenders, suspects, silence } = state;
    const condition = { input, paused, clock, blockedSenders, suspects, silence };
    if (wake !== undefined) return this.#down(wake.recovered, condition);
    return this.#up(this.#steps.numberOf(state.state), condition);
  }

  /** The local state with another condition, such as after a pause. */
  with(local: number, change: Partial<ProcessCondition>): number {
    const before = this.local(local);
    const { wake } = before;
    const condition = { ...this.locals.conditionOf(local), ...change };
    if (wake === undefined) return this.#up(this.locals.chartStateOf(local), condition);
    if (wake.readsClock) return this.#down(wake.recovered, condition);
    return this.locals.down(this.#diskText(wake.recovered), condition, () => before);
  }

  /** The name by which the role declares the processes that a timer awaits, if any. */
  awaitsOf(timer: Timer): string | undefined {
    return awaitingName(this.declaration, this.vocabulary.timerName(timer));
  }

  /** The other processes that a running timer awaits in a state of the chart. */
  awaitedIn({ snapshot }: LocalState, timer: Timer): readonly ProcessId[] {
    const { declaration } = this;
    const name = this.awaitsOf(timer);
    if (name === undefined) return [];
    const context = snapshot.context as Context;
    const waiting = { ...declaration, context, timer: this.vocabulary.timerName(timer) };
    return [...new Set(declaration.awaits[name]?.(waiting))].filter((id) => id !== declaration.id);
  }

  /** The local state after these processes have crashed, or the network has lost a message of theirs. */
  suspecting(local: number, others: readonly number[]): number {
    const { state, wake, suspects } = this.local(local);
    if (wake !== undefined || others.length === 0) return local;
    const next = state.timers.map((timer, at) => {
      const before = suspects[at] ?? [];
      if (this.awaitsOf(timer) === undefined) return before;
      return [...new Set([...before, ...others])].sort((one, other) => one - other);
    });
    return next.some((each) => each.length > 0) ? this.with(local, { suspects: next }) : local;
  }

  /**
   * The local state `count` ticks later, or -1 if a timer is due earlier, or if the clock can't move like this.
   *
   * @param move - By how many ticks the clock moves with each tick.
   */
  ticked(local: number, move: ClockMove, count = 1): number {
    const from = this.local(local);
    const { alive, paused, clock, state } = from;
    if (clock === freeClock) return move === 1 ? local : -1;
    const failures = this.declaration.failures && this.#failuresAt(local);
    const running = failures === undefined ? clock : withoutFailures(clock, failures);
    if (alive && !paused && hasDueTimer(running, count)) return -1;
    const later = tickLater(running, move, this.#model.faults.drift?.ticks ?? 0, count);
    if (later === undefined) return -1;
    if (failures === undefined) return this.with(local, { clock: later });
    const remaining = later.remaining.map((left, at) => {
      if (failures[at] !== true) return left;
      const timer = state.timers[at]!;
      const isAwaiting = this.awaitsOf(timer) !== undefined;
      return failureTicks(timer, clock.remaining[at]! - move * count, this.#model.time, isAwaiting);
    });
    return this.with(local, { clock: { ...later, remaining } });
  }

  /** The name under which its states are merged. */
  get owner(): string {
    return this.declaration.role;
  }

  /** See {@link StepTable.isOutdated}. */
  get isOutdated(): boolean {
    return this.#steps.isOutdated;
  }

  /** Whether merged forms differ only in the order of keys, which the process is proved to ignore. */
  get isMergeProved(): boolean {
    const { chart, inputs, awaits, obsolete, chooseStimuli, policy } = this.declaration;
    const declared = [chart.config, chart.implementations, inputs, awaits, obsolete, chooseStimuli];
    return (
      policy.comparison.usesProof &&
      !hasActors(chart) &&
      ignoresKeyOrder(declared) &&
      this.states.differInKeyOrder(this.declaration)
    );
  }

  /** Whether the search found every state in a single form, so that nothing was merged. */
  get areSingle(): boolean {
    return this.states.areSingle && this.#recovered.areSingle;
  }

  /** The durable parts that crashes have left, in each form in which they were found. */
  get recovered(): readonly Context[] {
    return [...this.#recovered.all].flat().map(({ recovered }) => recovered);
  }

  /** The steps to compare between merged forms. */
  *trials(surroundings: TrialTables): Generator<Trial> {
    const { messageTable } = surroundings;
    yield* this.#steps.trials({
      formsOf: (given) =>
        this.clockReads.formsOf(given, (trigger) => {
          const message = messageTable.messageOn(trigger);
          return message === undefined ? [{ trigger }] : messageTable.formsOf(message);
        }),
      counterparts: (given, state) =>
        this.clockReads
          .formsOf(given, (trigger) => {
            const isStimulus = this.#stimuli.indexOf(trigger) !== undefined;
            const own = isStimulus ? this.#stimuli.counterparts([trigger as Stimulus], state) : [];
            return own.length === 0 ? [{ trigger }] : own.map((one) => ({ trigger: one }));
          })
          .map(({ trigger }) => trigger),
      take: (state, trigger) => this.#attempt(state, trigger, this.#stepper.once),
      textOf: (step) => this.#textNow(step, surroundings),
      joinsStimuli: this.declaration.policy.comparison.joinsStimuli,
      // The context that a crash would leave, the processes that the timers await, and the stimuli.
      restingText: (state) => {
        const context = state.snapshot.context as Context;
        const awaited = state.timers.map((timer) => this.awaitedIn(state, timer));
        return `${this.#durableNow(context)} ${JSON.stringify(awaited)} ${this.#stimuli.textIn(state)}`;
      },
    });
    const clocks = this.#restartClocks();
    for (const durable of this.#recovered.all) {
      if (durable.length === 1) continue;
      const compared = getOrMake(
        this.#restartsCompared,
        durable[0]!,
        () => new Map<number, number[]>(),
      );
      for (const [shown, clock] of clocks) {
        const condition = { input: 0, clock };
        yield {
          stateCount: () => 1,
          eventCount: () => durable.length,
          counts: getOrMake(compared, shown, () => []),
          take: (_, at) =>
            this.#textNow(
              this.#restartStep(durable[at]!.recovered, condition, this.#stepper.once).step,
              surroundings,
            ),
        };
      }
    }
  }

  /** A clock for each time at which the process can restart, by the ticks that it shows. */
  #restartClocks(): ReadonlyMap<number, Clock> {
    if (!hasClocks(this.#model)) return new Map([[0, freeClock]]);
    return new Map(
      [...this.locals.allDown].map(({ clock }) => [ticksShown(clock.reading!), clock]),
    );
  }

  /** The results of a step as text. Results that a new search would merge have the same text. */
  #textNow(step: LocalStep, { emitted }: TrialTables): string {
    const { taken, timersBefore, timersStarted, emissions } = step;
    // Steps are compared only while states are merged, so the number stands for the data. Asking for it notes the form.
    const number = this.#steps.numberAfter(step);
    if (!taken) return 'ignored';
    const written = this.#isCut ? emissions.map(({ context }) => this.#durableNow(context)) : [];
    return `${number} ${timersBefore.join()} ${timersStarted.join()} ${emitted(this, step)} ${written.join()}`;
  }

  /**
   * The durable context after a crash, as text of the same kind. Empty when the model has no
   * crashes.
   */
  #durableNow(context: Context): string {
    if (this.#model.faults.crash === undefined) return '';
    return this.#recovered.textNow(this.#durable(durablePart(context, this.declaration.durable)));
  }

  #restartFrom(local: number, trigger: Trigger): Start {
    const { input, clock, wake } = this.local(local);
    const start = trigger === amnesia ? this.#started(input, clock) : wake;
    if (start === undefined) throw notDown(this.declaration.id);
    return start;
  }

  #taken(local: number, trigger: Trigger, step: LocalStep): NumberedStep {
    const from = this.locals.conditionOf(local);
    const { state } = this.local(local);
    const before = this.#watching(from, this.#dependsOnTime(local, trigger, step));
    const stays = before === from && !from.paused && isIgnored(step, state);
    return stays ? { next: local, step } : this.#outcome(step, before, state.timers);
  }

  /** Whether a step at the horizon reads the clock, unless the chart ignores its event for good. */
  #dependsOnTime(local: number, trigger: Trigger, { taken }: LocalStep): boolean {
    if (!this.readsClock(local, trigger) || !this.isAtHorizon(local)) return false;
    const state = this.#chartStateOf(local);
    const shown = ticksShown(this.local(local).clock.reading!);
    return taken || isTakenLater(this.#stepsOverTime(this.states.stateAt(state), trigger), shown);
  }

  /** The condition after a step that may have depended on the clock: see `ClockReading.isWatched`. */
  #watching(from: ProcessCondition, hasDepended: boolean): ProcessCondition {
    const { reading } = from.clock;
    if (!hasDepended || reading!.time !== this.#model.time.horizon) return from;
    return { ...from, clock: { ...from.clock, reading: { ...reading!, isWatched: true } } };
  }

  /** Whether the true time in a local state is the horizon. */
  isAtHorizon(local: number): boolean {
    const { reading } = this.local(local).clock;
    return reading !== undefined && reading.time === this.#model.time.horizon;
  }

  /**
   * Whether a process at the horizon waits for nothing that time would bring.
   *
   * @param waiting - The messages that stay in flight while it ignores them.
   */
  isIndifferentToTime(local: number, waiting: readonly Trigger[]): boolean {
    const { alive, paused, clock } = this.local(local);
    if (clock.reading!.isWatched) return false;
    if (clock.remaining.length > 0) {
      // Timers stand still if they are failures, or are due in a paused process.
      const later = this.ticked(local, 1);
      if (later < 0 || !areSameItems(this.local(later).clock.remaining, clock.remaining))
        return false;
    }
    if (!alive || paused) return true;
    return [...this.offersIn(local), ...waiting].every((trigger) => {
      const { next, step } = this.take(local, trigger);
      return step.taken || !this.local(next).clock.reading!.isWatched;
    });
  }

  /** The step of the chart, which is computed if it is new: once, or once for each time if it reads the clock. */
  #stepOn(local: number, trigger: Trigger): LocalStep {
    const state = this.#chartStateOf(local);
    let reading = this.#readsClock.size === 0 ? undefined : this.#readsClock.get(state);
    if (reading?.has(trigger) !== true) {
      try {
        return this.#tabled(state, trigger);
      } catch (error) {
        if (!(error instanceof ClockRead)) throw error;
        this.clockReads.requireReading(this.local(local).clock, error);
        reading = getOrMake(this.#readsClock, state, () => new Map<Trigger, number>());
        reading.set(trigger, Infinity);
      }
    }
    const shown = ticksShown(this.local(local).clock.reading!);
    if (shown < reading.get(trigger)!) {
      const label = labelOf(this.actionOn(trigger));
      this.clockReads.noteGuard(
        this.#stepsOverTime(this.states.stateAt(state), trigger),
        shown,
        label,
      );
      reading.set(trigger, shown);
    }
    return this.#tabled(state, this.clockReads.at(trigger, shown));
  }

  /** A step at any time. The results aren't kept, as the search may never get to that time. */
  #stepsOverTime(state: LocalState | undefined, trigger: Trigger): StepAt {
    const { time } = this.#model;
    return (ticks) => this.#stepper.once(state, { ...trigger, now: timeAfter(ticks, time) });
  }

  #tabled(state: number, trigger: Trigger): LocalStep {
    const known = this.#steps.get(state, trigger);
    if (known !== undefined) return known;
    const from = this.states.stateAt(state);
    const step = this.#steps.add(state, trigger, from, this.#attempt(from, trigger));
    if (step.taken) this.passed[this.#kindOf(trigger)].add(step.visited);
    return step;
  }

  #kindOf(trigger: Trigger): keyof ProcessTable['passed'] {
    if (trigger.kind !== 'event') return trigger.kind === 'timer' ? 'timeout' : 'deliver';
    // The image of a stimulus under symmetry may not have been offered yet.
    const { from } = trigger.event as EventData;
    return from === undefined || this.#stimuli.indexOf(trigger) !== undefined
      ? 'stimulus'
      : 'deliver';
  }

  /** The number of the chart's state. For a crashed process, that of the state after its restart. */
  #chartStateOf(local: number): number {
    const state = this.locals.chartStateOf(local);
    return state >= 0 ? state : this.#steps.numberAfter(this.local(local).wake!.step);
  }

  /** Computes a step. If the policy accepts its error, one that throws is not enabled. */
  #attempt(state: LocalState, trigger: Trigger, step: TakeStep = this.#stepper.step): LocalStep {
    try {
      return step(state, trigger);
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      this.declaration.policy.onError(error);
      this.errors.push({ state, trigger, error });
      return stillStep(state);
    }
  }

  /** @param from - The condition before the step, when these timers ran. */
  #outcome(step: LocalStep, from: ProcessCondition, timers: readonly Timer[]): NumberedStep {
    const { input, blockedSenders } = from;
    const { id, server } = this.declaration;
    if (server !== undefined && this.#model.time.timeouts === 'timed') {
      requireLifetimes(id, step.next.timers, this.#model.time);
    }
    const stepped = clockAfterStep(from.clock, timers, step, this.#model.time);
    // Heartbeats restart timers without a step, so the order in which steps have started them says nothing.
    const hasTurns =
      stepped.turns.length === 0 || !step.next.timers.some((timer) => this.#mayFail(timer));
    const clock = hasTurns ? stepped : { ...stepped, turns: freeClock.turns };
    if (clock.reading !== undefined) this.clockReads.noteStep(step, clock.reading, this.vocabulary);
    else if (clock.remaining.length > 0) this.clockReads.noteTimers(step, this.vocabulary);
    const kept = step.timersBefore.map((before) => {
      return from.suspects[timers.findIndex((timer) => timer.id === before)] ?? [];
    });
    const suspects = kept.some((each) => each.length > 0) ? kept : noSuspects;
    const silence = silenceAfterStep(from.silence, step);
    const condition = { input, paused: false, clock, blockedSenders, suspects, silence };
    return { next: this.#up(this.#steps.numberAfter(step), condition), step };
  }

  #down(recovered: Context, condition: ProcessCondition): number {
    return this.locals.down(this.#diskText(recovered), condition, () => {
      const { step, readsClock } = this.#restartStep(recovered, condition);
      return { state: stateWhileDown(step, recovered), wake: { recovered, step, readsClock } };
    });
  }

  /**
   * The step of a restart. A real process reads its durable context from disk, so it gets new
   * objects.
   */
  #restartStep(
    recovered: Context,
    { input, clock }: Pick<ProcessCondition, 'input' | 'clock'>,
    take?: TakeStep,
  ): Start {
    const copy = recovered === emptyDisk ? recovered : transportedCopy(recovered);
    const restarted = restartInput(this.declaration.inputs[input], copy);
    return this.#startWith(restarted, clock, take);
  }

  #diskText(recovered: Context): string {
    return recovered === emptyDisk ? 'empty' : this.#recovered.meet(this.#durable(recovered));
  }

  #durable(recovered: Context): Recovered {
    const key = this.#requireJson(recovered);
    const form = `=${JSON.stringify(recovered)}`;
    return getOrMake(this.#durables, form, () => ({ recovered, key, form }));
  }

  #requireJson(durable: Context): string {
    return requireJson(durable, `the durable context of ${this.declaration.id}`);
  }

  #up(state: number, condition: ProcessCondition): number {
    const known = this.locals.findUp(state, condition);
    if (known >= 0) return known;
    // A real process would write it now, whether it crashes or not.
    const { durable } = this.declaration;
    if (durable.length > 0)
      this.#requireJson(
        durablePart(this.states.stateAt(state).snapshot.context as Context, durable),
      );
    return this.locals.addUp(state, condition);
  }
}

/**
 * The visible state of a crashed process. The restart step has not run yet, so the durable context
 * is still unchanged.
 */
function stateWhileDown({ next }: LocalStep, recovered: Context): LocalState {
  const restarted = next.snapshot.context as Context;
  const changed = Object.entries(transportedCopy(recovered)).filter(
    ([key, value]) => !isAlike(value, restarted[key]),
  );
  const context = { ...restarted, ...Object.fromEntries(changed) };
  const snapshot = { ...next.snapshot, context } as LocalState['snapshot'];
  return { ...next, snapshot, isRebuildable: false };
}

/** The ticks until a timer fires: 0 when it may fire now, undefined when it is not running. */
export function ticksUntil(
  { state, clock }: Pick<ProcessState, 'state' | 'clock'>,
  { id }: Pick<Timer, 'id'>,
): number | undefined {
  const at = state.timers.findIndex((timer) => timer.id === id);
  return at < 0 ? undefined : Math.max(0, clock.remaining[at] ?? 0);
}

/** The trigger of a restart. The input depends on what is durable. */
export const restart: Trigger = { kind: 'start' };

/** The trigger of a restart that has lost its durable context: the process starts anew. */
export const amnesia: Trigger = { kind: 'start' };

function triggerText(trigger: Trigger): string {
  // No canonical text begins with a letter.
  if (trigger.kind === 'timer' && trigger.now === undefined) return `timer ${trigger.id}`;
  return canonical({ ...trigger }, 'a trigger');
}

function notDown(process: string): FaultlineError {
  return new FaultlineError(
    'FL901',
    `${process} restarts without having crashed.`,
    'please report this.',
  );
}
