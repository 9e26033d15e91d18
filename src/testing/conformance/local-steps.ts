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
  /**
   * The time on the process's clock, if the model has clocks. `Date.now()` returns this time during
   * the step.
   */
  readonly now?: number;
  /** The messages and observations that the chart emits in the step, in order. */
  readonly emitted: readonly EventData[];
  /**
   * The message fields that exist only for the properties, if the role declares any. Don't compare
   * these fields.
   */
  readonly ghostFields?: readonly string[];
  /**
   * The names of the timers that the step starts and that are still running afterwards, in
   * alphabetical order.
   */
  readonly started: readonly string[];
  /** The state after the step. Undefined if the process is down. */
  readonly state: ChartState<Context> | undefined;
}

/** An edge in the graph of a process's local states. `from` and `to` are node numbers. */
export interface StepEdge {
  readonly from: number;
  readonly to: number;
  readonly step: ExpectedStep;
}

/** The steps of one process, as edges between its local states. */
export interface LocalStepGraph {
  readonly declaration: ProcessDeclaration;
  /** Node 0 stands for the process before its start. The other nodes are its local states. */
  readonly edges: readonly StepEdge[];
  /**
   * Self-loops for the events that the chart ignores in each local state, unless `edges` already
   * has them.
   */
  readonly ignored: readonly StepEdge[];
  /** The chart's steps from which the edges were made. */
  readonly taken: ReadonlySet<LocalStep>;
  /**
   * Whether the process receives results from invoked actors. A test can't force those steps on an
   * implementation, so they have no edges.
   */
  readonly hasAnswers: boolean;
  /** Whether the graph covers all reachable states. False if the search stopped at a limit. */
  readonly isComplete: boolean;
}

/** The default of `statesMax`. */
export const statesMaxDefault = 100_000;

/**
 * How many states to explore between checks of the deadline. The number is small because a state
 * with many events can take milliseconds.
 */
const statesPerSlice = 100;

/** The limit on the size of the model. */
export interface StepsOptions extends ModelChoices {
  /** The maximum number of states to explore. Default: 100,000. */
  readonly statesMax?: number | undefined;
}

/**
 * Explores a protocol and lists the steps of each process in all reachable states, once per local
 * state. An in-flight message or a stimulus that the chart ignores also counts as a step, which
 * changes nothing.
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

/**
 * Returns a function that maps an action's number to the slot of the acting process, or to
 * undefined if no process acts.
 */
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
  readonly #nodes = new Map<string, number>();
  readonly #edges = new Map<string, StepEdge>();
  readonly #ignored = new Map<string, StepEdge>();
  readonly #taken = new Set<LocalStep>();
  #hasAnswers = false;

  constructor({ starts }: Model, process: ProcessTable, slot: number) {
    const { id, inputs } = process.declaration;
    this.#process = process;
    this.#node('not begun');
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
    // Drop the message's position in the queue: the receiver can't distinguish equal messages.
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
    const edge = edgeKey(key, occasion);
    // An ignored event must not create a node: only explored steps make a node reachable.
    if (!this.#nodes.has(key) || this.#edges.has(edge)) return;
    const node = this.#node(key);
    const expected = expectedStepOf(this.#process, occasion, step);
    this.#ignored.set(edge, { from: node, to: node, step: expected });
  }

  steps(): Omit<LocalStepGraph, 'isComplete'> {
    const { declaration } = this.#process;
    const steps = { edges: [...this.#edges.values()], ignored: [...this.#ignored.values()] };
    return {
      declaration,
      ...inOrderOfTime(steps, this.#nodes.size),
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
    if (this.#edges.has(edgeKey(from, occasion))) return;
    this.#add(from, String(step.next.key), expectedStepOf(this.#process, occasion, step));
  }

  #add(from: string, to: string, step: ExpectedStep): void {
    const edge = { from: this.#node(from), to: this.#node(to), step };
    this.#edges.set(edgeKey(from, step), edge);
  }

  #node(key: string): number {
    const known = this.#nodes.get(key) ?? this.#nodes.size;
    this.#nodes.set(key, known);
    return known;
  }
}

type Edges = Pick<LocalStepGraph, 'edges' | 'ignored'>;

/**
 * Keeps the clock from going backward on any path. Each node stands for the earliest time at which
 * the process reaches that state. An edge that arrives later is redirected to a dead end.
 */
function inOrderOfTime({ edges, ignored }: Edges, nodeCount: number): Edges {
  const earliest = new Map<number, number>();
  for (const { to, step } of edges) {
    earliest.set(to, Math.min(earliest.get(to) ?? Infinity, step.now ?? 0));
  }
  const isLate = ({ to, step }: StepEdge) => (step.now ?? 0) > earliest.get(to)!;
  return {
    edges: [...edges, ...ignored.filter(isLate)].map((edge) =>
      isLate(edge) ? { ...edge, to: nodeCount + edge.to } : edge,
    ),
    ignored: ignored.filter((edge) => !isLate(edge)),
  };
}

/** Why and when a process takes a step. */
interface Occasion extends Pick<ExpectedStep, 'label' | 'cause'> {
  readonly now?: number | undefined;
}

/**
 * Converts an action of the model to the event that the acting process sees. Undefined if its chart
 * takes no step, as in a pause.
 */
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

/** Converts a step of a chart to the result that is expected of an implementation. */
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

/** The expected step for a crash: no output and no state. */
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

/**
 * A key that identifies an edge. The label alone isn't enough: it omits the input, and shows `1`
 * and `'1'` alike.
 */
function edgeKey(from: string, { label, cause, now }: Occasion): string {
  return `${from}\n${label}\n${jsonKey(cause)}\n${now}`;
}

/**
 * A key that identifies a node: the chart's state if the process is up, and its durable data if it
 * is down.
 */
function keyOf(local: ProcessState): string {
  return local.alive ? String(local.state.key) : `down ${durableText(local)}`;
}

function durableText({ wake }: ProcessState): string {
  return canonical(wake?.recovered ?? {}, 'what is durable');
}
