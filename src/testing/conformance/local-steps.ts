import { Successors } from '../../engine/explore/transition-system.ts';
import { unreachable } from '../../base/errors.ts';
import { isMessageFault } from '../../protocol/faults.ts';
import type { Model, ModelChoices } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { restartInput } from '../../protocol/role.ts';
import type { ChartState } from '../../engine/reference/live-chart.ts';
import { canonical } from '../../protocol/plain-data.ts';
import type { Timer } from '../../engine/statechart/local-state.ts';
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import type { Trigger } from '../../engine/statechart/trigger.ts';
import { fullLabelOf, type Action, type EventData } from '../../engine/system/action.ts';
import type { ProcessState } from '../../engine/system/process-states.ts';
import type { ProcessTable } from '../../engine/system/process-table.ts';
import type { System } from '../../engine/system/system.ts';
import type { SearchRun } from '../../engine/verdict/search-run.ts';
import { graphRun } from '../../traces/simulation/state-graph.ts';
import { jsonKey } from '../../engine/system/steps.ts';
import { storedSlots } from '../../engine/verdict/trace.ts';
import { listIgnored } from '../../searches/walks/step-enumerator.ts';
import { withProbedHorizon } from '../../engine/system/time/clock-probe.ts';

/** An XState chart. */
export type Chart = ProcessDeclaration['chart'];

/** The cause of a process's step. */
export type Cause =
  | {
      readonly kind: 'start';
      /** The input. After a crash, `recovered` contains the durable data. */
      readonly input: unknown;
    }
  | { readonly kind: 'receive'; readonly event: EventData }
  | {
      readonly kind: 'fire';
      /** The timer's name in the chart. */
      readonly timer: string;
    }
  | { readonly kind: 'crash' };

/** A step of one process, and its expected result. */
export interface ExpectedStep<Context = unknown> {
  /** A one-line label: `deliver prepare coordinator → participant1`. */
  readonly label: string;
  readonly cause: Cause;
  /** What the clock of the process shows, in a model that reads clocks. `Date.now()` gives it during the step. */
  readonly now?: number;
  /** The messages and observations that the chart emits in the step, in order. */
  readonly emitted: readonly EventData[];
  /** The fields of these messages that only serve the properties, if the role has any. Don't compare them. */
  readonly ghostFields?: readonly string[];
  /** The names of the timers that it starts, and of those running afterwards, in alphabetical order. */
  readonly started: readonly string[];
  /** The state after the step. Undefined if the process is down. */
  readonly state: ChartState<Context> | undefined;
}

/** A step from one place to another, both given by number. */
export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly step: ExpectedStep;
}

/** The steps of one process, as edges between its local states. */
export interface LocalStepGraph {
  readonly declaration: ProcessDeclaration;
  /** Place 0 is before the process starts. The others are its local states. */
  readonly arrows: readonly Arrow[];
  /** What the chart ignores in each local state, if `arrows` doesn't contain it. */
  readonly ignored: readonly Arrow[];
  /** The steps of the chart behind the arrows. */
  readonly taken: ReadonlySet<LocalStep>;
  /** Whether invoked actors answer the process. An implementation can't be made to take these steps, so they are no arrows. */
  readonly hasAnswers: boolean;
  /** Whether the steps are those of all reachable states. If not, the search was cut. */
  readonly isComplete: boolean;
}

/** The default of `statesMax`. */
export const statesMaxDefault = 100_000;

/** Few, because a state with many events can take milliseconds. */
const statesPerSlice = 100;

/** The limit on the size of the model. */
export interface StepsOptions extends ModelChoices {
  /** The maximum number of states to explore. Default: 100,000. */
  readonly statesMax?: number | undefined;
}

/**
 * Explores a protocol and lists the steps of each process in all reachable states, once per local state. What the chart
 * ignores is a step too, which changes nothing: any message in flight, and any stimulus.
 *
 * @param onAction - Called once with each action of the model.
 * @param onStates - Called often with the number of states so far. It can end the work by throwing.
 * @returns By process, in the order of the model.
 * @throws SpecError for an error in a chart.
 *
 * Cost: the search, and a second expansion of each state.
 */
export function localSteps(
  model: Model,
  statesMax = statesMaxDefault,
  onAction: (action: Action) => void = () => undefined,
  onStates: (count: number) => void = () => undefined,
): readonly LocalStepGraph[] {
  const run = graphRun(withProbedHorizon(model), statesMax);
  const tell = () => onStates(run.search.store.count);
  while (run.advance(statesPerSlice)) tell();
  const { stateSlots } = run.system;
  const collectors = stateSlots.processes.map(
    (process, slot) => new Collector(model, process, slot),
  );
  const pairs = collectors.map(() => new Set<number>());
  for (const { slot, id, before, after } of processSteps(run, pairs, onAction, tell)) {
    const localIn = (slots: Int32Array) =>
      stateSlots.processes[slot]!.local(stateSlots.pair(slot, slots[slot]!).local);
    const step = run.system.stepIn(id, before);
    collectors[slot]!.add(localIn(before), run.system.action(id), step, localIn(after));
  }
  for (const [slot, values] of pairs.entries()) {
    const seen = new Map<number, Set<Trigger>>();
    for (const value of values) {
      tell();
      for (const { local, trigger, step } of listIgnored(run.system, slot, value)) {
        const triggers = seen.getOrInsertComputed(
          stateSlots.pair(slot, value).local,
          () => new Set<Trigger>(),
        );
        if (triggers.size < triggers.add(trigger).size)
          collectors[slot]!.ignore(local, trigger, step);
      }
    }
  }
  const isComplete = run.search.ending === 'complete';
  return collectors.map((collector) => ({ ...collector.steps(), isComplete }));
}

/** A step of the whole system in which one process acts. */
interface SystemStep {
  /** The slot of the process. */
  readonly slot: number;
  /** The number of the action. */
  readonly id: number;
  readonly before: Int32Array;
  readonly after: Int32Array;
}

/**
 * The steps of every expanded state, without duplicates for the same process.
 *
 * @param pairs - Receives the values of each process slot.
 */
function* processSteps(
  { system, search }: SearchRun,
  pairs: readonly Set<number>[],
  onAction: (action: Action) => void,
  onState: () => void,
): Generator<SystemStep> {
  const { distinct, frontier } = search.progress();
  const slotOf = slotsOfActions(system, onAction);
  const seen = new Map<number, Set<number>>();
  const isNew = (id: number, value: number): boolean => {
    const values = seen.get(id) ?? new Set();
    seen.set(id, values);
    return values.size < values.add(value).size;
  };
  const sink = new Successors();
  for (let state = 0; state < distinct - frontier; state += 1) {
    onState();
    const before = storedSlots(search.store, state);
    for (const [slot, values] of pairs.entries()) values.add(before[slot]!);
    const { layout } = system;
    sink.clear();
    system.expand(search.store.segmentOf(state), search.store.offsetOf(state), sink);
    for (let item = 0; item < sink.count; item += 1) {
      const id = sink.actions[item]!;
      const slot = slotOf(id);
      if (slot === undefined || !isNew(id, before[slot]!)) continue;
      const after = new Int32Array(layout.slotCount);
      layout.unpack(sink.words, item * layout.wordCount, after);
      yield { slot, id, before, after };
    }
    for (const id of system.stutterNumbers(before)) {
      const slot = slotOf(id);
      if (slot === undefined || !isNew(id, before[slot]!)) continue;
      yield { slot, id, before, after: before };
    }
  }
}

/** Finds the slot of the process that acts. Undefined if there is none. */
function slotsOfActions(
  system: System,
  onAction: (action: Action) => void,
): (id: number) => number | undefined {
  const slots = new Map(
    system.stateSlots.processes.map(({ declaration: { id } }, slot) => [id, slot]),
  );
  const known = new Map<number, number | undefined>();
  return (id) => {
    if (known.has(id)) return known.get(id);
    const action = system.action(id);
    onAction(action);
    const isOne = 'process' in action && !isMessageFault(action.kind);
    known.set(id, isOne ? slots.get(action.process) : undefined);
    return known.get(id);
  };
}

/** Collects the steps of one process. */
class Collector {
  readonly #process: ProcessTable;
  readonly #places = new Map<string, number>();
  readonly #arrows = new Map<string, Arrow>();
  readonly #ignored = new Map<string, Arrow>();
  readonly #taken = new Set<LocalStep>();
  #hasAnswers = false;

  constructor({ starts }: Model, process: ProcessTable, slot: number) {
    const { id, inputs } = process.declaration;
    this.#process = process;
    this.#place('not begun');
    for (const choice of new Set(starts.map((choices) => choices[slot]!))) {
      const cause = { kind: 'start', input: inputs[choice] } as const;
      for (const { next, step } of process.starts().filter((one) => one.choice === choice)) {
        const now = process.nowIn(process.local(next));
        this.#take('not begun', { label: `start ${id}`, cause, now }, step);
      }
    }
  }

  /**
   * Adds the effect of an action on the process.
   *
   * @param step - The step that the process takes, if any.
   */
  add(local: ProcessState, action: Action, step: LocalStep | undefined, next: ProcessState): void {
    const from = keyOf(local);
    if (action.kind === 'crash') this.#crash(from, next);
    this.#hasAnswers ||= action.kind === 'answer';
    const cause = findCause(this.#process, local, action);
    if (step === undefined || cause === undefined) return;
    // The receiver can't distinguish equal messages.
    const { place: _, ...same } = { place: undefined, ...action };
    this.#take(from, { label: fullLabelOf(same), cause, now: this.#process.nowIn(local) }, step);
  }

  /** Adds an event that the chart ignores in a local state. */
  ignore(local: ProcessState, trigger: Trigger, step: LocalStep): void {
    const action = this.#process.actionOn(trigger);
    const key = keyOf(local);
    const label = fullLabelOf(action);
    const cause = findCause(this.#process, local, action)!;
    const occasion = { label, cause, now: this.#process.nowIn(local) };
    const arrow = arrowKey(key, occasion);
    // Only an explored step makes a place reachable.
    if (!this.#places.has(key) || this.#arrows.has(arrow)) return;
    const place = this.#place(key);
    const expected = expectedStepOf(this.#process, occasion, step);
    this.#ignored.set(arrow, { from: place, to: place, step: expected });
  }

  /** The collected steps. */
  steps(): Omit<LocalStepGraph, 'isComplete'> {
    const { declaration } = this.#process;
    const steps = { arrows: [...this.#arrows.values()], ignored: [...this.#ignored.values()] };
    return {
      declaration,
      ...inOrderOfTime(steps, this.#places.size),
      taken: this.#taken,
      hasAnswers: this.#hasAnswers,
    };
  }

  #crash(from: string, next: ProcessState): void {
    // Crashes differ in the durable data: one in the middle of a step may preserve more or less.
    const left = durableText(next);
    const label = `crash ${this.#process.declaration.id}, leaving ${left}`;
    this.#add(from, keyOf(next), describeCrash(label, this.#process.nowIn(next)));
  }

  #take(from: string, occasion: Occasion, step: LocalStep): void {
    this.#taken.add(step);
    if (this.#arrows.has(arrowKey(from, occasion))) return;
    this.#add(from, String(step.next.key), expectedStepOf(this.#process, occasion, step));
  }

  #add(from: string, to: string, step: ExpectedStep): void {
    const arrow = { from: this.#place(from), to: this.#place(to), step };
    this.#arrows.set(arrowKey(from, step), arrow);
  }

  #place(key: string): number {
    const known = this.#places.get(key) ?? this.#places.size;
    this.#places.set(key, known);
    return known;
  }
}

type Arrows = Pick<LocalStepGraph, 'arrows' | 'ignored'>;

/**
 * Keeps the clock from going back on any path. A place stands for the earliest time at which the process is there, and an arrow
 * that gets there later ends its path.
 */
function inOrderOfTime({ arrows, ignored }: Arrows, placeCount: number): Arrows {
  const earliest = new Map<number, number>();
  for (const { to, step } of arrows) {
    earliest.set(to, Math.min(earliest.get(to) ?? Infinity, step.now ?? 0));
  }
  const isLate = ({ to, step }: Arrow) => (step.now ?? 0) > earliest.get(to)!;
  return {
    arrows: [...arrows, ...ignored.filter(isLate)].map((arrow) =>
      isLate(arrow) ? { ...arrow, to: placeCount + arrow.to } : arrow,
    ),
    ignored: ignored.filter((arrow) => !isLate(arrow)),
  };
}

/** Why and when a process takes a step. */
interface Occasion extends Pick<ExpectedStep, 'label' | 'cause'> {
  readonly now?: number | undefined;
}

/** What an action is to the process that takes it. Undefined if its chart takes no step, as in a pause. */
export function findCause(
  { declaration }: ProcessTable,
  local: ProcessState,
  action: Action,
): Cause | undefined {
  switch (action.kind) {
    case 'deliver':
      return {
        kind: 'receive',
        event: { ...(action.received ?? action.message), from: action.from },
      };
    case 'stimulus':
      return { kind: 'receive', event: action.event };
    case 'timeout':
      return { kind: 'fire', timer: action.timer };
    case 'restart': {
      const input = declaration.inputs[local.input];
      if (action.amnesia) return { kind: 'start', input };
      return { kind: 'start', input: restartInput(input, local.wake?.recovered ?? {}) };
    }
    case 'answer':
    case 'drop':
    case 'duplicate':
    case 'reorder':
    case 'crash':
    case 'pause':
    case 'resume':
    case 'partition':
    case 'heal':
    case 'tick':
      return undefined;
    default:
      return unreachable(action);
  }
}

/** A step of a chart, as an implementation is compared with it. */
export function expectedStepOf(
  { vocabulary, declaration: { ghostFields } }: Pick<ProcessTable, 'vocabulary' | 'declaration'>,
  { label, cause, now }: Occasion,
  { next, emissions, timersBefore, timersStarted }: LocalStep,
): ExpectedStep {
  const { value, context, status } = next.snapshot as unknown as ChartState;
  const nameOf = (timer: Timer) => vocabulary.timerName(timer);
  // `adapt` tells real timers with equal delays apart by the order of their starts.
  const inOrder = next.timers.toSorted(
    (one, other) => timersStarted.indexOf(one.id) - timersStarted.indexOf(other.id),
  );
  const timers = Object.fromEntries(inOrder.map((timer) => [nameOf(timer), timer.delay]));
  return {
    label,
    cause,
    ...(now !== undefined && { now }),
    emitted: emissions.map(({ event }) => event),
    ...(ghostFields && { ghostFields }),
    started: next.timers
      .filter((_, at) => timersBefore[at] === undefined)
      .map(nameOf)
      .sort(),
    state: { value, context, status, timers },
  };
}

/** A crash, as an implementation is compared with it. */
export function describeCrash(label: string, now?: number): ExpectedStep {
  const crash: ExpectedStep = {
    label,
    cause: { kind: 'crash' },
    emitted: [],
    started: [],
    state: undefined,
  };
  return now === undefined ? crash : { ...crash, now };
}

/** A label shows no input, and is the same for the number 1 and the string '1'. */
function arrowKey(from: string, { label, cause, now }: Occasion): string {
  return `${from}\n${label}\n${jsonKey(cause)}\n${now}`;
}

/** Identifies the state of a chart, and the ways in which a process can be down. */
function keyOf(local: ProcessState): string {
  return local.alive ? String(local.state.key) : `down ${durableText(local)}`;
}

function durableText({ wake }: ProcessState): string {
  return canonical(wake?.recovered ?? {}, 'what is durable');
}
