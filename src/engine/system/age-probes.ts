import { FaultlineError } from '../../base/errors.ts';
import { memoize } from '../../base/maps.ts';
import type { MonitorDeclaration } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { durablePart, emptyDisk, restartInput } from '../../protocol/role.ts';
import { retiming, splitTimes, type Retime } from '../../protocol/stored-times.ts';
import { withData } from '../statechart/actor-step.ts';
import { TrialState, type LocalState } from '../statechart/local-state.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import { stimuliIn } from '../statechart/stimuli.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { AgeTests, type RepeatableCall, type CallResult } from './time/age-tests.ts';
import type { Asked } from './decision-tree.ts';
import type { HeardStep, MonitorTable } from './monitor-table.ts';
import { amnesia } from './chart-steps.ts';
import type { ProcessTable, TabledStep } from './process-table.ts';
import type { Query, StateSlots } from './state-slots.ts';

/** Runs a predicate, and calls `ask` for each part of the state that the predicate reads. */
type PredicateRun = (ask: (asked: Asked) => void) => boolean | number;

/**
 * Verifies that the user's code can't detect *aging*, in which clocks stand still, stored
 * timestamps move into the past, and long gaps between them are capped. This class passes each new
 * step, restart, list of stimuli, monitor step and property evaluation to {@link AgeTests}, which
 * repeats the call with other timestamps. The results of these repetitions never enter the search.
 */
export class AgeProbes {
  readonly tests: AgeTests;
  /**
   * False once the search has its result. Calls that only serve to explain the result aren't
   * verified.
   */
  isOn = true;
  readonly #stateSlots: StateSlots;
  /**
   * Keys of the calls that have been verified. Local states that differ only in their timers or
   * faults share a key.
   */
  readonly #known = new Set<string>();
  readonly #triggers = new Map<Trigger, number>();
  /**
   * For each predicate, the parts of the state that it has read only when it was repeated with
   * other timestamps.
   */
  readonly #further = new Map<Query, Map<string, Asked>>();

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
    // A step that doesn't read the clock now may read it when the stored timestamps are older.
    const clock = (readsClock || this.#stateSlots.aging !== undefined) && now;
    if (!this.#isNew(declaration.id, number, this.#triggers.get(trigger), clock)) return;
    const { state } = from;
    if (table.stepper.isIdle(state, trigger)) return;
    // An event from a `stimuli` function may contain a part of the context, and only numbering the
    // whole state reveals that.
    const isSimple = state.actors === undefined && declaration.chooseStimuli === undefined;
    this.tests.verify({
      what: `the step of ${declaration.role} on ${triggerText(table, trigger)}`,
      input: [state.snapshot.value, dataOfState(state), trigger],
      owner: `${declaration.id} ${clock}`,
      now: readsClock ? now : undefined,
      // A cached step doesn't have the context at each emission, which a crash in the middle of the
      // step needs.
      result: this.#mayBeCut ? undefined : this.#resultOf(declaration, outcome.step),
      run: (stored, fresh) => {
        const given = Object.assign({}, retiming(fresh)(trigger), { now: fresh(now) });
        const other = isSimple
          ? new TrialState(state, declaration, retiming(stored))
          : retimedState(declaration, state, stored);
        return this.#resultOf(declaration, table.stepper.once(other, given));
      },
    });
  }

  /**
   * Verifies the user code that runs on a local state outside of any step: the restart of a crashed
   * process, or the `stimuli` and `awaits` functions of a running process.
   */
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
        const awaited = other.timers.map((timer) => table.timers.awaitedIn(other, timer));
        return { data: [stimuliIn(declaration, other.snapshot), other.answers, awaited] };
      },
    });
  }

  #restart(table: ProcessTable, local: number, recovered: Readonly<Record<string, unknown>>): void {
    const { declaration } = table;
    const from = table.local(local);
    const now = table.nowIn(from)!;
    const disk = JSON.stringify(recovered);
    if (!this.#isNew(declaration.id, recovered === emptyDisk, disk, from.input, now)) return;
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
   * Verifies one evaluation of a property's predicate or of a constraint.
   *
   * With other timestamps, a predicate may read more: `isOverdue && isOpen` reads `isOpen` only if
   * the timestamp is old. So the tests are repeated until their input includes everything that the
   * predicate reads.
   *
   * @returns The reads on which the tests depend. The verification only covers states in which
   * these reads give the same values. Empty if the predicate reads no timestamp.
   */
  property(query: Query, states: readonly Int32Array[], run: PredicateRun): readonly Asked[] {
    const { queries, tables, model } = this.#stateSlots;
    const isConstraint = query.name === 'constraint' && model.properties.constraint === undefined;
    // The limit on ticks is also implemented as a constraint. Skip it, because it isn't the user's
    // code.
    if (!this.isOn || (isConstraint && model.protocol.constraint === undefined)) return [];
    const read = new Map<string, Asked>();
    let answer: boolean | number;
    try {
      answer = run((asked) => read.set(nameOf(asked), asked));
    } catch (error) {
      // The search reports this error when it evaluates the predicate itself.
      if (error instanceof FaultlineError) return [];
      throw error;
    }
    if (splitTimes(this.#answersTo(read, states)).times.length === 0) return [];
    const further = this.#further.getOrInsertComputed(query, () => new Map<string, Asked>());
    const note = (asked: Asked) => read.has(nameOf(asked)) || further.set(nameOf(asked), asked);
    for (let count = -1; count < further.size;) {
      count = further.size;
      for (const [name, asked] of further) read.set(name, asked);
      this.tests.verify({
        what: isConstraint ? 'the constraint' : `the property ${query.name}`,
        // The slot count is part of the input, because each new channel is one more place to read
        // messages from.
        input: [tables.slotCount, this.#answersTo(read, states)],
        owner: query.name,
        predicate: { index: queries.indexOf(query), readsFurther: count > 0, isConstraint },
        result: { data: answer, branch: String(answer) },
        run: this.#withOtherTimes(() => run(note)),
      });
    }
    return [...read.values()];
  }

  /** The values that a predicate's reads return in these states, each with the name of the read. */
  #answersTo(questions: ReadonlyMap<string, Asked>, states: readonly Int32Array[]): unknown {
    const { propertyValues, messageTable } = this.#stateSlots;
    const answers = [...questions].map(([name, { side, question }]) => {
      const answer = question.answerFor(states[side]![question.slot] ?? 0);
      if (typeof answer === 'number') return [name, propertyValues.show(answer, name)];
      const messages = answer === '' ? [] : answer.split(',');
      return [name, messages.map((message) => messageTable.envelope(Number(message)))];
    });
    return Object.fromEntries(answers);
  }

  #withOtherTimes(predicate: () => boolean | number): RepeatableCall['run'] {
    const { propertyValues } = this.#stateSlots;
    const isClock = (source: string | number) => /^\d+ (own|true) time/.test(String(source));
    return (stored, fresh) => {
      propertyValues.lens = (value, source) => retiming(isClock(source) ? fresh : stored)(value);
      try {
        const data = predicate();
        return { data, branch: String(data) };
      } finally {
        propertyValues.lens = undefined;
      }
    };
  }

  /**
   * The complete result of a step, for comparison: the transitions taken, the next state, the
   * emissions and the timers.
   */
  #resultOf({ durable }: Pick<ProcessDeclaration, 'durable'>, step: LocalStep): CallResult {
    const { next, emissions, visited, taken, timersBefore, timersStarted } = step;
    const emitted = emissions.map(({ event, context }) => [
      event,
      this.#mayBeCut && durablePart(context, durable),
    ]);
    return {
      branch: `${taken} ${partsText(visited)} ${JSON.stringify(next.snapshot.value)}`,
      data: [dataOfState(next), emitted, timersBefore, timersStarted],
    };
  }
}

const partsText = memoize((parts: LocalStep['visited']) => parts.map(({ name }) => name).join());

function nameOf({ key, side }: Asked): string {
  return `${side} ${key}`;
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

/**
 * The data in a chart's state that can contain timestamps: its context, its timers and its actors.
 */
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

/** A copy of a chart's state in which `retime` has changed every timestamp. */
export function retimedState(
  declaration: ProcessDeclaration | MonitorDeclaration,
  state: LocalState,
  retime: Retime,
): LocalState {
  const change = retiming(retime);
  const data = dataOfState(state);
  if (change(data) === data) return state;
  const image = withData(declaration.chart, state, change, declaration);
  // The copy only contains objects of the original state and new objects, so it can be rebuilt if
  // the original can.
  image.isRebuildable = state.isRebuildable;
  return image;
}
