/**
 * The steps of single processes, as the search by rounds needs them. It reads the engine's tables,
 * and adds what a global state would hold: the budgets that a process has spent, and crashes.
 */
import { IntList } from '../../engine/explore/int-list.ts';
import { absent, PairMap } from '../../engine/explore/pair-map.ts';
import type { LocalState, SentMessage } from '../../engine/statechart/local-state.ts';
import type { Emission, LocalStep } from '../../engine/statechart/local-step.ts';
import type { Trigger } from '../../engine/statechart/trigger.ts';
import type { EventData } from '../../engine/system/action.ts';
import { amnesia, restart } from '../../engine/system/chart-steps.ts';
import { Interner } from '../../engine/system/interner.ts';
import { stagesOf } from '../../engine/system/process-steps.ts';
import type { ProcessTable } from '../../engine/system/process-table.ts';
import { cutsSteps } from '../../engine/system/server-restarts.ts';
import { budgetsSpentBy } from '../../engine/system/sources.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import type { SourceBudget } from '../../protocol/budgets.ts';
import { canFail, type FaultKind } from '../../protocol/faults.ts';
import { emptyDisk } from '../../protocol/role.ts';
import { withSender } from '../../protocol/send.ts';

type Context = Readonly<Record<string, unknown>>;

/** What a step emits. Equal effects are the same object. */
export interface StepEffects {
  readonly id: number;
  /** Numbers in the engine's table of messages. */
  readonly sends: readonly number[];
  /** Indices into {@link LocalSteps.observations}. */
  readonly observes: readonly number[];
}

/** A step of one process. */
export interface RoundStep {
  /** The next local state. */
  readonly to: number;
  readonly effects: StepEffects;
  /** Undefined for a crash between two steps, and for the first step of a process. */
  readonly trigger: Trigger | undefined;
  /** Whether the process crashes, during or instead of a step of its chart. */
  readonly isCrash: boolean;
}

/** What a local state has besides a state in the engine's table. */
interface Extra {
  readonly process: number;
  /** How often the process has spent each of its budgets, by name. */
  readonly spent: Readonly<Record<string, number>>;
  readonly exceeded?: SourceBudget | undefined;
  /** The input of a process whose first step has yet to emit its messages and observations. */
  readonly startsWith?: number;
}

const noSteps: readonly RoundStep[] = [];

/** Numbers the local states of all processes together, and lists the steps from each. */
export class LocalSteps {
  readonly stateSlots: StateSlots;
  readonly observations: EventData[] = [];
  readonly noEffects: StepEffects;
  /** The number of steps that were computed outside the engine's tables. */
  watchedCount = 0;
  /** Called with each step of a chart, for measuring the coverage. */
  onStep: ((local: number, trigger: Trigger, step: LocalStep) => void) | undefined;
  readonly #extras = new Interner<string, Extra>();
  readonly #numbers = new PairMap();
  readonly #tableLocals = new IntList();
  readonly #extraNumbers = new IntList();
  readonly #effects = new Interner<string, StepEffects>();
  readonly #effectsByList: Map<LocalStep['emissions'], StepEffects>[];
  readonly #isCut: readonly boolean[];

  constructor(stateSlots: StateSlots) {
    const { model, processes } = stateSlots;
    this.stateSlots = stateSlots;
    this.#effectsByList = processes.map(() => new Map<LocalStep['emissions'], StepEffects>());
    this.#isCut = model.processes.map(
      (one) => cutsSteps(model, one) && canFail(model, 'crash', one),
    );
    this.noEffects = this.#effectsOf(0, []);
  }

  get processCount(): number {
    return this.stateSlots.processes.length;
  }

  /** The number of local states so far. */
  get count(): number {
    return this.#tableLocals.length;
  }

  /** The local states of all processes, for each choice of their inputs. */
  starts(): readonly (readonly number[])[] {
    return this.stateSlots.model.starts.map((choices) =>
      choices.map((choice, process) => {
        const { next, step } = this.stateSlots.processes[process]!.start(choice);
        const isPending = step.emissions.length > 0;
        return this.#local(next, { process, spent: {}, ...(isPending && { startsWith: choice }) });
      }),
    );
  }

  processOf(local: number): number {
    return this.#extraOf(local).process;
  }

  /** The number of a local state in the engine's table of its process. */
  tableLocalOf(local: number): number {
    return this.#tableLocals.at(local);
  }

  /** The value of the process's slot in a global state with this local state, and no messages. */
  slotValueOf(local: number): number {
    return this.stateSlots.pairValue(this.processOf(local), this.tableLocalOf(local), 0);
  }

  stateOf(local: number): LocalState {
    return this.#tableOf(local).local(this.tableLocalOf(local)).state;
  }

  isDown(local: number): boolean {
    return this.#tableOf(local).locals.chartStateOf(this.tableLocalOf(local)) < 0;
  }

  /** Whether the first step of the process has yet to emit its messages and observations. */
  isUnstarted(local: number): boolean {
    return this.#extraOf(local).startsWith !== undefined;
  }

  /** Whether a crash can interrupt the steps of the process. */
  mayBeCut(local: number): boolean {
    return this.#isCut[this.processOf(local)]!;
  }

  /** The budget that the process has exceeded, if any. */
  exceededBudgetOf(local: number): SourceBudget | undefined {
    return this.#extraOf(local).exceeded;
  }

  /**
   * The steps that need no message. Every timer may fire, and no fault has a limit. A pause is no
   * step, because it only delays the process.
   */
  ownSteps(local: number): readonly RoundStep[] {
    if (this.isUnstarted(local)) return this.#firstSteps(local);
    if (this.isDown(local)) return this.#restarts(local);
    const table = this.#tableOf(local);
    const own = this.tableLocalOf(local);
    const timers = this.stateOf(local).timers.map(({ id }) =>
      table.triggerLike({ kind: 'timer', id }),
    );
    const steps = [...timers, ...table.offersIn(own)].flatMap((one) => this.#stepsOn(local, one));
    if (!this.#canFail(local, 'crash')) return steps;
    const to = this.#local(table.crash(own), this.#extraNumbers.at(local));
    return [...steps, { to, effects: this.noEffects, trigger: undefined, isCrash: true }];
  }

  /** The steps that handle a message. None if the process ignores it. */
  stepsOn(local: number, message: number): readonly RoundStep[] {
    if (!this.receives(local)) return noSteps;
    return this.#stepsOn(local, this.stateSlots.messageTable.message(message).trigger);
  }

  receives(local: number): boolean {
    return !this.isDown(local) && !this.isUnstarted(local);
  }

  /**
   * Like {@link stepsOn}, but the chart gets `copy` in place of the message, so that the caller can
   * see which fields it reads. A step that changes nothing isn't kept in the engine's tables.
   */
  watchedStepsOn(
    local: number,
    message: number,
    copy: EventData,
  ): readonly RoundStep[] | undefined {
    const state = this.stateOf(local);
    const step = this.#tableOf(local).stepper.watched(state, copy);
    this.watchedCount += 1;
    if (step === undefined) return undefined;
    if (step.next.form !== state.form || this.mayBeCut(local)) return this.stepsOn(local, message);
    const { trigger } = this.stateSlots.messageTable.message(message);
    this.onStep?.(local, trigger, step);
    if (step.emissions.length === 0) return noSteps;
    const effects = this.#effectsOf(this.processOf(local), step.emissions);
    return [{ to: local, effects, trigger, isCrash: false }];
  }

  #stepsOn(local: number, trigger: Trigger): readonly RoundStep[] {
    const own = this.tableLocalOf(local);
    const { next, step } = this.#tableOf(local).take(own, trigger);
    this.onStep?.(local, trigger, step);
    if (next === own && step.emissions.length === 0 && !this.mayBeCut(local)) return noSteps;
    const isIdle = next === own && step.emissions.length === 0;
    const extra = isIdle ? this.#extraNumbers.at(local) : this.#extraAfter(local, trigger);
    const effects = this.#tabledEffects(this.processOf(local), step);
    const whole = { to: this.#local(next, extra), effects, trigger, isCrash: false };
    if (!this.mayBeCut(local)) return [whole];
    const disk = trigger === amnesia ? emptyDisk : this.#diskOf(local);
    return [...(isIdle ? [] : [whole]), ...this.#cuts(local, whole, step, disk)];
  }

  #firstSteps(local: number): readonly RoundStep[] {
    const { process, startsWith } = this.#extraOf(local);
    const { next, step } = this.#tableOf(local).start(startsWith!);
    const to = this.#local(next, { process, spent: {} });
    const effects = this.#tabledEffects(process, step);
    const whole = { to, effects, trigger: undefined, isCrash: false };
    return this.mayBeCut(local) ? [whole, ...this.#cuts(local, whole, step, emptyDisk)] : [whole];
  }

  #restarts(local: number): readonly RoundStep[] {
    if (this.stateSlots.model.faults.crash?.restart !== true) return noSteps;
    const triggers = this.#canFail(local, 'amnesia') ? [restart, amnesia] : [restart];
    return triggers.flatMap((trigger) => this.#stepsOn(local, trigger));
  }

  /**
   * The crashes within a step. Each sends all messages up to the next write of durable data, which
   * covers any subset of these messages, because a message need never arrive.
   */
  #cuts(local: number, whole: RoundStep, step: LocalStep, disk: Context): readonly RoundStep[] {
    const table = this.#tableOf(local);
    const stages = stagesOf(step, disk, table.declaration);
    // After a step that changes nothing, a separate crash has the same result as the last stage.
    const needed = whole.to === local ? stages.slice(0, -1) : stages;
    return needed.map(({ written, end }) => {
      const down = table.crash(this.tableLocalOf(whole.to), written, this.tableLocalOf(local));
      const to = this.#local(down, this.#extraNumbers.at(whole.to));
      const effects = this.#effectsOf(this.processOf(local), step.emissions.slice(0, end));
      return { to, effects, trigger: whole.trigger, isCrash: true };
    });
  }

  #diskOf(local: number): Context {
    const { wake, state } = this.#tableOf(local).local(this.tableLocalOf(local));
    return wake?.recovered ?? (state.snapshot.context as Context);
  }

  #extraAfter(local: number, trigger: Trigger): number {
    const { model } = this.stateSlots;
    if (model.budgets === undefined) return this.#extraNumbers.at(local);
    const table = this.#tableOf(local);
    const { process, spent: before } = this.#extraOf(local);
    const budgets = budgetsSpentBy(model, table.declaration.role, table.actionOn(trigger));
    const counts = budgets.map(({ name }) => [name, (before[name] ?? 0) + 1] as const);
    const spent = Object.fromEntries([...Object.entries(before), ...counts].sort());
    const exceeded = budgets.find(({ name, max }) => spent[name]! > max);
    return this.#extraNumber({ process, spent, exceeded });
  }

  #tabledEffects(process: number, { emissions }: LocalStep): StepEffects {
    if (emissions.length === 0) return this.noEffects;
    const known = this.#effectsByList[process]!;
    return known.getOrInsertComputed(emissions, () => this.#effectsOf(process, emissions));
  }

  #effectsOf(process: number, emissions: readonly Emission[]): StepEffects {
    const { stateSlots } = this;
    const sends = emissions.flatMap(({ event }) =>
      'to' in event
        ? stateSlots.ordersOf(stateSlots.messageTable.number(process, event as SentMessage))
        : [],
    );
    const observes = emissions.flatMap(({ event }) =>
      'to' in event ? [] : this.#observation(process, event),
    );
    const effects = this.#effects;
    const make = () => ({ id: effects.count, sends, observes });
    return effects.valueOf(effects.intern(`${sends.join()} ${observes.join()}`, make));
  }

  /** The number of an observation. None if the model has no monitor. */
  #observation(process: number, emitted: EventData): readonly number[] {
    const { monitors, model } = this.stateSlots;
    const event = withSender(emitted, model.processes[process]!.id);
    const [number] = monitors.map((monitor) => monitor.observation(event));
    if (number === undefined) return [];
    this.observations[number] ??= event;
    return [number];
  }

  #local(tableLocal: number, extra: number | Extra): number {
    const extraNumber = typeof extra === 'number' ? extra : this.#extraNumber(extra);
    const known = this.#numbers.get(tableLocal, extraNumber);
    if (known !== absent) return known;
    this.#numbers.set(tableLocal, extraNumber, this.count);
    this.#extraNumbers.push(extraNumber);
    return this.#tableLocals.push(tableLocal);
  }

  #extraNumber(extra: Extra): number {
    return this.#extras.intern(JSON.stringify(extra), () => extra);
  }

  #extraOf(local: number): Extra {
    return this.#extras.valueOf(this.#extraNumbers.at(local));
  }

  #tableOf(local: number): ProcessTable {
    return this.stateSlots.processes[this.processOf(local)]!;
  }

  #canFail(local: number, fault: FaultKind): boolean {
    return canFail(this.stateSlots.model, fault, this.#tableOf(local).declaration);
  }
}
