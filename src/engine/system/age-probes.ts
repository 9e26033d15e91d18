import { FaultlineError } from '../../errors.ts';
import type { MonitorDeclaration, ProcessDeclaration } from '../../protocol/model.ts';
import { durablePart, emptyDisk, restartInput } from '../../protocol/role.ts';
import { retiming, splitTimes, type Retime } from '../../protocol/stored-times.ts';
import { withData } from '../statechart/actor-step.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import { stimuliIn } from '../statechart/stimuli.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { AgeTests, type RepeatableCall, type CallResult } from './age-tests.ts';
import type { HeardStep, MonitorTable } from './monitor-table.ts';
import { amnesia, type ProcessTable, type TabledStep } from './process-table.ts';
import type { StateSlots } from './state-slots.ts';

/**
 * Passes each new call of the user's code to {@link AgeTests}: steps, restarts, stimuli, monitors and properties. The calls
 * that repeat them with other times never enter the tables.
 */
export class AgeProbes {
  readonly tests: AgeTests;
  /** False once the search has its result. What explains that result is not verified. */
  isOn = true;
  readonly #stateSlots: StateSlots;
  /** The calls so far. Local states that differ only in their timers or faults have the same ones. */
  readonly #known = new Set<string>();
  readonly #triggers = new Map<Trigger, number>();

  constructor(stateSlots: StateSlots) {
    this.#stateSlots = stateSlots;
    this.tests = new AgeTests(stateSlots.model);
    for (const table of stateSlots.processes) table.onStep = (step) => this.#step(table, step);
    for (const table of stateSlots.monitors)
      table.onStep = (step) => this.#observation(table, step);
  }

  get #mayBeCut(): boolean {
    return this.#stateSlots.model.faults.crash?.cutsBroadcast === true;
  }

  #isNew(...parts: readonly unknown[]): boolean {
    return this.isOn && this.#known.size < this.#known.add(parts.join()).size;
  }

  #step(table: ProcessTable, { local, trigger, outcome }: TabledStep): void {
    if (trigger.kind === 'start') {
      if (trigger === amnesia) this.#restart(table, local, emptyDisk);
      return;
    }
    const { declaration } = table;
    const from = table.local(local);
    const readsClock = table.readsClock(local, trigger);
    const now = table.nowIn(from)!;
    if (!this.#triggers.has(trigger)) this.#triggers.set(trigger, this.#triggers.size);
    const number = table.locals.chartStateOf(local);
    if (!this.#isNew(declaration.id, number, this.#triggers.get(trigger), readsClock && now))
      return;
    const { state } = from;
    if (table.stepper.isIdle(state, trigger)) return;
    this.tests.verify({
      what: `the step of ${declaration.role} on ${triggerText(table, trigger)}`,
      input: [state.snapshot.value, dataOfState(state), trigger],
      owner: declaration.id,
      now: readsClock ? now : undefined,
      // A kept step lacks the context at each emission.
      result: this.#mayBeCut ? undefined : this.#resultOf(declaration, outcome.step),
      run: (stored, fresh) => {
        const given = { ...retiming(fresh)(trigger), now: fresh(now) };
        return this.#resultOf(
          declaration,
          table.stepper.once(retimedState(declaration, state, stored), given),
        );
      },
    });
  }

  /** Verifies what follows from a local state without a step: its restart, or what it offers and awaits. */
  localState(table: ProcessTable, local: number): void {
    const { declaration } = table;
    const { state, wake } = table.local(local);
    if (wake !== undefined) return this.#restart(table, local, wake.recovered);
    if (!this.#isNew(declaration.id, table.locals.chartStateOf(local))) return;
    const { chooseStimuli, awaits, role } = declaration;
    const isComputed =
      chooseStimuli !== undefined || state.answers.length + Object.keys(awaits).length > 0;
    this.tests.verify({
      what: `what the environment sends to ${role}`,
      input: isComputed ? [state.snapshot.value, dataOfState(state)] : undefined,
      owner: declaration.id,
      run: (stored) => {
        const other = isComputed ? retimedState(declaration, state, stored) : state;
        const awaited = other.timers.map((timer) => table.awaitedIn(other, timer));
        return { data: [stimuliIn(declaration, other.snapshot), other.answers, awaited] };
      },
    });
  }

  #restart(table: ProcessTable, local: number, recovered: Readonly<Record<string, unknown>>): void {
    const { declaration } = table;
    const from = table.local(local);
    const now = table.nowIn(from)!;
    if (
      !this.#isNew(
        declaration.id,
        recovered === emptyDisk,
        JSON.stringify(recovered),
        from.input,
        now,
      )
    )
      return;
    this.tests.verify({
      what: `the restart of ${declaration.role}`,
      input: recovered,
      owner: `${declaration.id} ${from.input}`,
      now,
      run: (stored, fresh) => {
        const input = restartInput(declaration.inputs[from.input], retiming(stored)(recovered));
        return this.#resultOf(
          declaration,
          table.stepper.once(undefined, { kind: 'start', input, now: fresh(now) }),
        );
      },
    });
  }

  #observation(table: MonitorTable, { state: value, event }: HeardStep): void {
    if (!this.isOn) return;
    const { declaration } = table;
    const state = table.state(value);
    if (table.stepper.isIdle(state, { kind: 'event', event })) return;
    this.tests.verify({
      what: `the step of the monitor ${declaration.id} on "${event.type}"`,
      input: [state.snapshot.value, dataOfState(state), event],
      owner: declaration.id,
      run: (stored, fresh) => {
        const given = { kind: 'event', event: retiming(fresh)(event) } as const;
        return this.#resultOf(
          { durable: [] },
          table.stepper.once(retimedState(declaration, state, stored), given),
        );
      },
    });
  }

  /**
   * Verifies a run of a property or a constraint.
   *
   * @returns Whether it reads any time.
   */
  property(name: string, ask: () => boolean | number): boolean {
    if (!this.isOn) return false;
    const { propertyValues } = this.#stateSlots;
    const askThrough = (lens: typeof propertyValues.lens) => {
      propertyValues.lens = lens;
      try {
        return ask();
      } finally {
        propertyValues.lens = undefined;
      }
    };
    const input: unknown[] = [];
    let answer: boolean | number;
    try {
      answer = askThrough((value) => (input.push(value), value));
    } catch (error) {
      // The run that counts will report it.
      if (error instanceof FaultlineError) return false;
      throw error;
    }
    if (splitTimes(input).times.length === 0) return false;
    const run: RepeatableCall['run'] = (stored, fresh) => {
      const isClock = (source: string | number) => /^\d+ (own|true) time/.test(String(source));
      const data = askThrough((value, source) => retiming(isClock(source) ? fresh : stored)(value));
      return { data, branch: String(data) };
    };
    const what = name === 'constraint' ? 'the constraint' : `the property ${name}`;
    this.tests.verify({
      what,
      input,
      owner: name,
      result: { data: answer, branch: String(answer) },
      run,
    });
    return true;
  }

  /** All that a step does. */
  #resultOf({ durable }: Pick<ProcessDeclaration, 'durable'>, step: LocalStep): CallResult {
    const { next, emissions, visited, taken, timersBefore, timersStarted } = step;
    const emitted = emissions.map(({ event, context }) => [
      event,
      this.#mayBeCut && durablePart(context, durable),
    ]);
    return {
      branch: `${taken} ${visited.map(({ name }) => name).join()} ${JSON.stringify(next.snapshot.value)}`,
      data: [dataOfState(next), emitted, timersBefore, timersStarted],
    };
  }
}

function triggerText(
  { vocabulary }: ProcessTable,
  trigger: Exclude<Trigger, { kind: 'start' }>,
): string {
  if (trigger.kind === 'event') return `"${trigger.event.type}"`;
  return trigger.kind === 'timer'
    ? `the timer "${vocabulary.timerName(trigger)}"`
    : `an answer of ${trigger.answer.actor}`;
}

/** All data of a chart's state. */
export function dataOfState({ snapshot, timers, actors: tree }: LocalState): unknown {
  const running = (tree?.timers ?? timers).map(({ event, delay }) => [event, delay]);
  if (tree === undefined) return [snapshot.context, running];
  const actors = tree.actors.map(({ id, data, isRunning, machineSnapshot }): unknown[] => [
    id,
    data,
    isRunning,
    machineSnapshot?.value,
  ]);
  return [actors, running];
}

/** A chart's state with other times. */
export function retimedState(
  declaration: ProcessDeclaration | MonitorDeclaration,
  state: LocalState,
  retime: Retime,
): LocalState {
  const change = retiming(retime);
  const data = dataOfState(state);
  if (change(data) === data) return state;
  const image = withData(declaration.chart, state, change, declaration);
  // Its objects are those of the state, or new ones.
  image.isRebuildable = state.isRebuildable;
  return image;
}
