/**
 * Gives each local state of a process a number, and remembers the steps between them. So XState
 * computes each step once, however many global states contain it.
 */
import { FaultlineError } from '../../base/errors.ts';
import { isInScope, limitOf } from '../../protocol/faults.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { durablePart, emptyDisk } from '../../protocol/role.ts';
import { ignoresKeyOrder } from '../functions/key-order.ts';
import { hasActors, vocabularyOf, type Vocabulary } from '../statechart/chart.ts';
import { areSameItems, canonical, isAlike } from '../../protocol/plain-data.ts';
import { transportedCopy } from '../../protocol/values/copies.ts';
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
import type { Stepper } from '../statechart/chart-stepper.ts';
import type { Emission, LocalStep } from '../statechart/local-step.ts';
import type { TestedGuard } from '../statechart/tested-guards.ts';
import type { Trigger } from '../statechart/trigger.ts';
import {
  clockAfterStep,
  freeClock,
  startClock,
  ticksShown,
  withoutTimers,
  type Clock,
  type TimerChanges,
} from './time/clock.ts';
import { ClockReads, isTakenLater, type TimedModel } from './time/clock-reads.ts';
import { withRenewal } from './time/heartbeats.ts';
import { timeAfter } from './time/horizon.ts';
import type { SessionTimer } from './failures.ts';
import { Merging, type Trial } from './forms/merging.ts';
import type { MessageTable } from './network.ts';
import { storesTimers, withStoredTimers } from './server-restarts.ts';
import {
  earlierSenderOf,
  hasSessions,
  orphansAfter,
  orphansAfterCrash,
  sortedSessions,
  type Sessions,
} from './sessions.ts';
import { sessionsIn } from './session-lives.ts';
import { isIgnored, StepTable } from './step-table.ts';
import { StimulusTable, type Stimulus } from './stimulus-table.ts';
import type { Action } from './action.ts';
import { amnesia, ChartSteps, restartedInput, type StepError } from './chart-steps.ts';
import { ProcessForms } from './forms/process-forms.ts';
import { TimerTable } from './time/timer-table.ts';

type Context = Readonly<Record<string, unknown>>;

/** What {@link ProcessTable.trials} needs to know about messages and monitors. */
interface TrialTables {
  readonly messageTable: MessageTable;
  /** The step's emissions as text. Emissions that a new search would merge have the same text. */
  readonly emitted: (process: ProcessTable, step: LocalStep) => string;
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
  readonly #stepper: Stepper;
  readonly #model: TimedModel;
  readonly locals: ProcessStates;
  readonly #steps: StepTable;
  /** Whether the process can crash. */
  readonly #crashes: boolean;
  readonly #hasSessions: boolean;
  readonly #chartSteps: ChartSteps;
  readonly timers: TimerTable;
  readonly #forms: ProcessForms;
  /**
   * The next local state for a local state and a trigger. Not stored if it follows directly from
   * the chart's step: see {@link #isPlain}.
   */
  readonly #outcomes = new PairMap();
  /** The initial steps, keyed by the index of the input and the offset of the clock. */
  readonly #starts = new Map<string, NumberedStep & { readonly choice: number }>();
  readonly #stimuli: StimulusTable;
  /** The number of stimuli that have been entered into {@link #triggers}. */
  #stimuliWritten = 0;
  /** All triggers except messages, by their text. */
  readonly #triggers = new Map<string, Trigger>();
  /** Called with each step from a local state when it is first taken. */
  onStep: ((step: TabledStep) => void) | undefined;

  constructor(
    declaration: ProcessDeclaration,
    stepper: Stepper,
    model: TimedModel,
    { merging = Merging.none, stimuli = new StimulusTable(declaration, stepper.once) } = {},
  ) {
    // The inputs are created once, so a chart gets the same objects each time it starts.
    noteConstant(declaration.inputs);
    this.declaration = declaration;
    this.#stimuli = stimuli;
    const { role, durable } = declaration;
    const { crash } = model.faults;
    this.#crashes = crash !== undefined && limitOf(crash) > 0 && isInScope(crash, declaration);
    this.#hasSessions = hasSessions(declaration);
    const isCut = this.#crashes && crash?.cutsBroadcast === true;
    const durableOf = isCut ? (context: Context) => durablePart(context, durable) : undefined;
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
    const { vocabulary, locals, clockReads } = this;
    const parts = {
      declaration,
      vocabulary,
      model,
      stepper,
      steps: this.#steps,
      stimuli,
      locals,
      clockReads,
    };
    this.#chartSteps = new ChartSteps(parts);
    this.timers = new TimerTable(this, model);
    this.#forms = new ProcessForms({
      ...parts,
      chartSteps: this.#chartSteps,
      timers: this.timers,
      merging,
      isCut,
    });
  }

  /** The number of local steps computed by XState. */
  get stepsComputed(): number {
    return this.#steps.count;
  }

  /** The states of the process's chart, in each representation in which they were found. */
  get states(): ChartStates {
    return this.#steps.states;
  }

  /** An estimate of the memory for the process's states and steps, without the `ValueTable`. */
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

  /** See {@link ChartSteps.passed}. */
  get passed(): ChartSteps['passed'] {
    return this.#chartSteps.passed;
  }

  /** See {@link ChartSteps.errors}. */
  get errors(): readonly StepError[] {
    return this.#chartSteps.errors;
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

  /**
   * The stimuli that can arrive in a local state while the process is up and not paused. The chart
   * may ignore them.
   */
  stimuliIn(local: number): readonly Stimulus[] {
    return this.#steps.stimuliIn(this.#chartSteps.chartStateOf(local));
  }

  /**
   * The stimuli, and the answers of invoked actors, that can arrive in a local state while the
   * process is up and not paused. The chart may ignore them.
   */
  offersIn(local: number): readonly Trigger[] {
    const { answers } = this.local(local).state;
    if (answers.length === 0) return this.stimuliIn(local);
    return [
      ...this.stimuliIn(local),
      ...answers.map((answer) => this.triggerLike({ kind: 'answer', answer })),
    ];
  }

  /** Whether any state found so far has a timer with a delay of 0. */
  get hasInstantTimer(): boolean {
    return this.states.hasInstantTimer;
  }

  /**
   * The type of a stimulus that sends a message to one of `receivers` without changing the chart's
   * state, and so can repeat forever. Only the steps computed so far are considered.
   */
  endlessStimulus(receivers: readonly string[]): string | undefined {
    const sends = ({ event }: Emission) => 'to' in event && receivers.includes(event.to as string);
    const isEndless = (trigger: Trigger) =>
      Array.from({ length: this.states.count }).some((_, state) => {
        const step = this.#steps.get(state, trigger);
        return step?.emissions.some(sends) === true && step.next.key === this.states.keyAt(state);
      });
    return this.stimuli.find(isEndless)?.event.type;
  }

  /**
   * The initial step for each input, in declaration order, and the initial steps computed so far
   * for clocks with an offset.
   */
  starts(): readonly (NumberedStep & { readonly choice: number })[] {
    this.start(0);
    return [...this.#starts.values()];
  }

  /** What `Date.now()` gives in a local state. Undefined in a model without clocks. */
  nowIn({ clock: { reading } }: ProcessState): number | undefined {
    return reading && timeAfter(ticksShown(reading), this.#model.time);
  }

  /**
   * The initial step for the input at index `choice`.
   *
   * @param offset - See `allStartOffsets`.
   */
  start(choice: number, offset = 0): NumberedStep {
    const clock = startClock(this.#model, offset);
    // Compute the initial states of all inputs together, so that their numbers don't depend on
    // which is requested first.
    if (!this.#starts.has(`${choice} ${offset}`)) {
      for (const index of this.declaration.inputs.keys()) {
        const condition = { ...healthy, clock, input: this.#crashes ? index : 0 };
        const outcome = this.#outcome(this.#chartSteps.started(index, clock).step, condition, []);
        this.#starts.set(`${index} ${offset}`, { ...outcome, choice: index });
      }
    }
    return this.#starts.get(`${choice} ${offset}`)!;
  }

  /**
   * The step that the process takes on a trigger.
   *
   * @param trigger - One of `stimuli`, the trigger of a message, `restart`, {@link amnesia}, or
   *   from `triggerLike`.
   * @throws FaultlineError `FL901` for a restart of a process that is not down.
   */
  take(local: number, trigger: Trigger): NumberedStep {
    const isStart = trigger.kind === 'start';
    if (!isStart && this.#isPlain(local) && !this.#isFromEarlierLife(trigger)) {
      const step = this.#chartSteps.stepOn(local, trigger);
      const stays = !step.taken && isIgnored(step, this.local(local).state);
      return {
        next: stays
          ? local
          : this.#up(this.#steps.numberAfter(step), this.locals.conditionOf(local)),
        step,
      };
    }
    const start = isStart ? this.#restartFrom(local, trigger) : undefined;
    const step = start?.step ?? this.#chartSteps.stepOn(local, trigger);
    const number = this.#steps.triggerNumber(trigger);
    const known = this.#outcomes.get(local, number);
    if (known !== absent) return { next: known, step };
    const outcome =
      start === undefined ? this.#taken(local, trigger, step) : this.#restarted(local, start);
    this.#outcomes.set(local, number, outcome.next);
    this.onStep?.({ local, trigger, outcome });
    return outcome;
  }

  /** Computes steps from any state of the chart, without keeping them. */
  get stepper(): Pick<Stepper, 'once' | 'isIdle' | 'watched'> {
    return this.#stepper;
  }

  /** The guards that a step has tested. Cost: the step is computed again. */
  testedGuards(local: number, trigger: Trigger): readonly TestedGuard[] {
    const before = this.local(local);
    const now = this.nowIn(before);
    const timed = { ...trigger, ...(now !== undefined && { now }) };
    if (timed.kind !== 'start') return this.#stepper.testedGuards(before.state, timed);
    const own = this.declaration.inputs[before.input];
    const input = trigger === amnesia ? own : restartedInput(own, before.wake!.recovered);
    return this.#stepper.testedGuards(undefined, { ...timed, input });
  }

  /** Whether a step that was taken reads the clock. */
  readsClock(local: number, trigger: Trigger): boolean {
    if (trigger.kind === 'start') return this.#restartFrom(local, trigger).readsClock;
    return this.#chartSteps.readsClock(local, trigger);
  }

  /**
   * Whether any step that was tried in a local state reads the clock. For a crashed process, that
   * is its restart.
   */
  hasClockRead(local: number): boolean {
    return this.local(local).wake?.readsClock === true || this.#chartSteps.hasClockRead(local);
  }

  /**
   * Whether the steps from a local state change only the chart's state, and no `onStep` listener is
   * set. These steps take a faster path.
   */
  #isPlain(local: number): boolean {
    const isTimed = this.#model.time.timeouts === 'timed';
    return this.onStep === undefined && !isTimed && this.locals.isHealthy(local);
  }

  #isFromEarlierLife(trigger: Trigger): boolean {
    if (!this.#hasSessions || trigger.kind !== 'event') return false;
    return earlierSenderOf(this.declaration, trigger.event) !== undefined;
  }

  /** Interns a trigger: equal triggers of this process are always the same object. */
  triggerLike(trigger: Trigger): Trigger {
    if (trigger.kind === 'start') return trigger;
    while (trigger.kind === 'event' && this.#stimuliWritten < this.stimuli.length) {
      const own = this.stimuli[this.#stimuliWritten++]!;
      this.#triggers.getOrInsertComputed(triggerText(own), () => own);
    }
    return this.#triggers.getOrInsertComputed(triggerText(trigger), () => trigger);
  }

  /** The action in which the process takes a step on a trigger. */
  actionOn(trigger: Trigger): Action {
    return this.#chartSteps.actionOn(trigger);
  }

  /**
   * The local state after a crash: it keeps the durable context and the step of a later restart.
   *
   * @param context - The context at the time of the crash, or `emptyDisk`. Default: the current
   *   context.
   * @param before - If the crash interrupts a step that leads to `local`, the local state before
   *   that step.
   */
  crash(local: number, context?: Context, before = local): number {
    const { durable } = this.declaration;
    const { state, blockedSenders, input, silence } = this.local(local);
    const recovered =
      context === emptyDisk && durable.length > 0
        ? emptyDisk
        : durablePart(context ?? (state.snapshot.context as Context), durable);
    return this.#down(recovered, {
      ...healthy,
      clock: this.#clockWhileDown(local, recovered),
      blockedSenders,
      input,
      silence: { ...silence, orphans: this.#orphansWhileDown([before, local], recovered) },
    });
  }

  #orphansWhileDown(locals: readonly number[], recovered: Context): readonly SessionTimer[] {
    const states = locals.map((local) => this.local(local));
    if (states.every(({ silence }) => silence.orphans.length === 0)) return [];
    const down = stateWhileDown(
      this.#chartSteps.restartStep(recovered, states[0]!).step,
      recovered,
    );
    return sortedSessions(
      states.flatMap((one) => orphansAfterCrash(this.declaration, this.#sessionsOf(one), down)),
    );
  }

  #sessionsOf({ state, alive, silence: { orphans } }: ProcessState): Sessions {
    return { all: sessionsIn(this.declaration, state), orphans, state: alive ? state : undefined };
  }

  /**
   * A process's condition after a step, with `silence.orphans` updated: the sessions whose client
   * has restarted.
   */
  #withOrphans(from: ProcessCondition, local: number, step: LocalStep, trigger?: Trigger) {
    const isEarlier = trigger !== undefined && this.#isFromEarlierLife(trigger);
    if (from.silence.orphans.length === 0 && !isEarlier) return from;
    const before = this.local(local);
    const now = this.nowIn(before);
    const take = (other: Trigger) =>
      this.#stepper.once(other.kind === 'start' ? undefined : before.state, {
        ...other,
        ...(now !== undefined && { now }),
      });
    const handled = trigger?.kind === 'event' ? { message: trigger.event, take } : undefined;
    const orphans = orphansAfter(this.declaration, this.#sessionsOf(before), step, handled);
    return { ...from, silence: { ...from.silence, orphans } };
  }

  /**
   * The clock after a crash. A crash stops all timers, unless the process stores them. The stored
   * timers that a restart would start keep running.
   */
  #clockWhileDown(local: number, recovered: Context): Clock {
    const from = this.local(local);
    const { clock, state } = from;
    if (!storesTimers(this.declaration) || clock.remaining.length === 0)
      return withoutTimers(clock);
    const { step } = this.#chartSteps.restartStep(recovered, from);
    const stored = withStoredTimers(step, idsOf(state.timers));
    return this.#clockAfter(clock, state.timers, stored);
  }

  #clockAfter(before: Clock, timers: readonly Timer[], changes: TimerChanges): Clock {
    const clock = clockAfterStep(before, timers, changes, this.#model.time);
    const isOver = clock.isOverdue === true && !this.timers.hasExpired(changes.next, clock, 1);
    return isOver ? { ...clock, isOverdue: false } : clock;
  }

  #restarted(local: number, { step, readsClock }: Start): NumberedStep {
    const watching = this.#watching(this.locals.conditionOf(local), readsClock);
    const from = this.#withOrphans(watching, local, step);
    const timers = from.clock.remaining.length === 0 ? [] : this.local(local).state.timers;
    const changes = timers.length === 0 ? step : withStoredTimers(step, idsOf(timers));
    return this.#outcome(step, from, timers, { ...changes, isRestart: true });
  }

  /** The number of a local state, which is added if it is new. */
  numberOf(state: ProcessState): number {
    const { wake } = state;
    const { input, paused, clock, blockedSenders, suspects, silence } = state;
    const condition = { input, paused, clock, blockedSenders, suspects, silence };
    if (wake !== undefined) return this.#down(wake.recovered, condition);
    return this.#up(this.#steps.numberOf(state.state), condition);
  }

  /** The number of a local state with some fields changed, such as `paused`. */
  with(local: number, change: Partial<ProcessCondition>): number {
    const before = this.local(local);
    const { wake } = before;
    const condition = { ...this.locals.conditionOf(local), ...change };
    if (wake === undefined) return this.#up(this.locals.chartStateOf(local), condition);
    if (wake.readsClock) return this.#down(wake.recovered, condition);
    return this.locals.down(this.#forms.diskText(wake.recovered), condition, () => before);
  }

  /**
   * The process's name in `Merging`, which decides whether its equal states are merged. It is the
   * name of its role.
   */
  get owner(): string {
    return this.declaration.role;
  }

  /** See {@link StepTable.isOutdated}. */
  get isOutdated(): boolean {
    return this.#steps.isOutdated;
  }

  /**
   * Whether the process's merged states differ only in the order of keys, and its code is proved to
   * ignore that order.
   */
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

  /** Whether each state was found in only one representation, so that nothing was merged. */
  get areSingle(): boolean {
    return this.#forms.areSingle;
  }

  /**
   * The durable contexts that crashes have left, in each representation in which they were found.
   */
  get recovered(): readonly Context[] {
    return this.#forms.recovered;
  }

  /**
   * The steps to repeat from each representation of a merged state, to verify that all of them
   * behave alike.
   */
  trials({ messageTable, emitted }: TrialTables): Generator<Trial> {
    return this.#forms.trials(messageTable, (step) => emitted(this, step));
  }

  #restartFrom(local: number, trigger: Trigger): Start {
    const { input, clock, wake } = this.local(local);
    const start = trigger === amnesia ? this.#chartSteps.started(input, clock) : wake;
    if (start === undefined) throw notDown(this.declaration.id);
    return start;
  }

  #taken(local: number, trigger: Trigger, step: LocalStep): NumberedStep {
    const from = this.locals.conditionOf(local);
    const { state } = this.local(local);
    const before = this.#watching(from, this.#dependsOnTime(local, trigger, step));
    const stays = before === from && !from.paused && isIgnored(step, state);
    if (stays) return { next: local, step };
    const request = trigger.kind === 'event' ? trigger.event : undefined;
    const changes = withRenewal(this.#model, this.declaration, step, request);
    const condition = this.#withOrphans(before, local, step, trigger);
    return this.#outcome(step, condition, state.timers, changes);
  }

  /**
   * Whether the result of a step at the last explored tick may depend on the time: the step reads
   * the clock, and the chart takes it now or would take it later.
   */
  #dependsOnTime(local: number, trigger: Trigger, { taken }: LocalStep): boolean {
    if (!this.readsClock(local, trigger) || !this.isAtHorizon(local)) return false;
    const state = this.#chartSteps.chartStateOf(local);
    const shown = ticksShown(this.local(local).clock.reading!);
    return (
      taken ||
      isTakenLater(this.#chartSteps.stepsOverTime(this.states.stateAt(state), trigger), shown)
    );
  }

  /**
   * Sets `ClockReading.isWatched` if a step at the last explored tick has depended on the clock.
   */
  #watching(from: ProcessCondition, hasDepended: boolean): ProcessCondition {
    const { reading } = from.clock;
    if (!hasDepended || reading!.time !== this.#model.time.horizon) return from;
    return { ...from, clock: { ...from.clock, reading: { ...reading!, isWatched: true } } };
  }

  /**
   * Whether the true time in a local state is the horizon: the last tick that the search explores.
   */
  isAtHorizon(local: number): boolean {
    const { reading } = this.local(local).clock;
    return reading !== undefined && reading.time === this.#model.time.horizon;
  }

  /**
   * Whether more time would change nothing for a process at the last explored tick: no timer counts
   * down, and no event that it ignores now would be handled later.
   *
   * @param waiting - The messages that stay in flight while the process ignores them.
   */
  isIndifferentToTime(local: number, waiting: readonly Trigger[]): boolean {
    const { alive, paused, clock } = this.local(local);
    if (clock.reading!.isWatched) return false;
    if (clock.remaining.length > 0) {
      // A tick doesn't change every timer: not those that count as failures, nor those that are due
      // in a paused process.
      const later = this.timers.ticked(local, 1);
      const countsOf = ({ remaining, limits = [] }: Clock) => [...remaining, ...limits];
      if (later < 0 || !areSameItems(countsOf(this.local(later).clock), countsOf(clock)))
        return false;
    }
    if (!alive || paused) return true;
    return [...this.offersIn(local), ...waiting].every((trigger) => {
      const { next, step } = this.take(local, trigger);
      return step.taken || !this.local(next).clock.reading!.isWatched;
    });
  }

  /**
   * The local state that a chart's step leads to.
   *
   * @param from - The process's faults and clock before the step.
   * @param timers - The timers that were running before the step.
   */
  #outcome(
    step: LocalStep,
    from: ProcessCondition,
    timers: readonly Timer[],
    changes: TimerChanges = step,
  ): NumberedStep {
    const { input, blockedSenders, silence } = from;
    const { id, server } = this.declaration;
    if (server !== undefined && this.#model.time.timeouts === 'timed') {
      requireLifetimes(id, step.next.timers, this.#model.time);
    }
    const counted = this.#clockAfter(from.clock, timers, changes);
    const stepped = this.timers.afterStep({ clock: counted, silence }, timers, changes);
    // Heartbeats restart session timers without a step, so the order in which steps started the
    // timers doesn't determine the order in which they fire.
    const hasTurns =
      stepped.turns.length === 0 || !step.next.timers.some((timer) => this.timers.mayFail(timer));
    const clock = hasTurns ? stepped : { ...stepped, turns: freeClock.turns };
    if (clock.reading !== undefined) this.clockReads.noteStep(step, clock.reading, this.vocabulary);
    else if (clock.remaining.length > 0) this.clockReads.noteTimers(step, this.vocabulary);
    const kept = step.timersBefore.map((before) => {
      return from.suspects[timers.findIndex((timer) => timer.id === before)] ?? [];
    });
    const suspects = kept.some((each) => each.length > 0) ? kept : noSuspects;
    const condition = { input, paused: false, clock, blockedSenders, suspects, silence };
    return { next: this.#up(this.#steps.numberAfter(step), condition), step };
  }

  #down(recovered: Context, condition: ProcessCondition): number {
    return this.locals.down(this.#forms.diskText(recovered), condition, () => {
      const { step, readsClock } = this.#chartSteps.restartStep(recovered, condition);
      return { state: stateWhileDown(step, recovered), wake: { recovered, step, readsClock } };
    });
  }

  #up(state: number, condition: ProcessCondition): number {
    const known = this.locals.findUp(state, condition);
    if (known >= 0) return known;
    // The durable data must be JSON in every state, because a real process would write it now,
    // whether it crashes or not.
    const { durable } = this.declaration;
    if (durable.length > 0)
      this.#forms.requireJson(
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

function idsOf(timers: readonly Timer[]): readonly string[] {
  return timers.map(({ id }) => id);
}

function triggerText(trigger: Trigger): string {
  // This key can't collide with the result of `canonical`, which never begins with a letter.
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
