/**
 * One step of a run, with all that the lab, the reports and the pictures want to know about it.
 * Steps link to their predecessors, so a simulation and a saved trace are read in the same way.
 */
import { FaultlineError } from '../../base/errors.ts';
import type { Partition } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import type { Envelope } from '../../protocol/role.ts';
import { nameOfState } from '../../engine/statechart/state-names.ts';
import type { PastStep, ProcessLook, RunSoFar, SharedResource } from '../../protocol/looks.ts';
import {
  unusedDeclarations,
  validLook,
  validOutage,
  validResource,
  type Validator,
} from '../../protocol/valid-look.ts';
import type { View } from '../../protocol/view.ts';
import { deliversDuplicate } from '../../protocol/server.ts';
import { isNeverLostSilently } from '../../protocol/loss-reports.ts';
import type { Action } from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import {
  ModelStepper,
  violatedNames,
  type Choice,
  type Enabled,
  type Judgement,
  type PartTaken,
} from './stepper.ts';
import { stepWith } from '../../engine/system/steps.ts';
import {
  handledEvent,
  type Trace,
  type TraceCycle,
  type TraceRecording,
  type TraceStep,
} from '../../engine/verdict/trace.ts';
import { chartsAfter, statePaths, type ChartNow } from './chart-now.ts';
import { readCauses, type ReadCauses } from './property-reads.ts';
import {
  across,
  begunIn,
  inFlightIfHeld,
  messagesIn,
  replayed,
  trafficOf,
  type Replayed,
  type Traffic,
} from './traffic.ts';

/** Where a step is in its run. */
interface StepPlace {
  /** The index of the step in its run. */
  readonly id: number;
  readonly before: Step;
  readonly taken: TraceStep & Effects;
}

/** The state that a step leads to, and the choice that leads there. */
interface Position {
  readonly stepper: ModelStepper;
  readonly slots: Int32Array;
  /** The index among the actions that were enabled, or the number of the initial state. */
  readonly choice: number;
}

/**
 * An action with its effects, either taken or only enabled. `isIdle` is optional, because traces
 * don't record it.
 */
export type Effects = Omit<TraceStep, 'state'> & Partial<Pick<Choice, 'isIdle'>>;

/** A step that is not an initial state. */
export type TakenStep = Step & Pick<StepPlace, 'before' | 'taken'>;

/**
 * A step of a run and the state after it, or an initial state. Derived values, such as the enabled
 * actions, are computed on first use.
 *
 * If the spec throws an error, `problem` has it, and the values that need the failing function are
 * empty.
 */
export class Step {
  readonly model: Model;
  /** The index of the step in its run. */
  readonly id: number;
  /** The step before; undefined for an initial state. */
  readonly before: Step | undefined;
  /** The action with its effects, as plain data; undefined for an initial state. */
  readonly taken: StepPlace['taken'] | undefined;
  /** The number of steps from the initial state. */
  readonly depth: number;
  /** The partition after the step; undefined if the network is connected. */
  readonly partition: Partition | undefined;
  /**
   * The recorded state, in a run of `program` roles or connections. Such a step isn't in a state
   * graph, so no action is enabled after it.
   */
  readonly #recorded: TraceRecording['states'][number] | undefined;
  #position: Position | undefined;
  #initial: number | undefined;
  #traffic: Traffic | undefined;
  #cutOff: readonly Envelope[] | undefined;
  #replayed: Replayed | undefined;
  #state: StateRecord | undefined;
  #view: View | undefined;
  #enabled: readonly Enabled[] | undefined;
  #judged: readonly Judgement[] | undefined;
  #problem: unknown;
  #looks: StateLooks | undefined;
  #past: PastStep | undefined;
  #derived: Readonly<Record<string, unknown>> | undefined;
  #causes: ReadCauses | undefined;
  #charts: readonly ChartNow[] | undefined;
  #visited: readonly ReadonlySet<string>[] | undefined;
  #truths: readonly Truth[] | undefined;
  #trace: Trace | undefined;
  #answers: Map<(view: View) => boolean, boolean> | undefined;

  /**
   * @param origin - Its position or, for a step of a trace, the trace. The position is then found
   *   on first use: text and most pictures don't need it.
   */
  constructor(origin: Position | Trace, place?: StepPlace) {
    if ('stepper' in origin) this.#position = origin;
    else if (place === undefined) [this.#initial, this.#state] = [origin.initial, origin.start];
    this.model = 'stepper' in origin ? origin.stepper.model : origin.model;
    this.id = place?.id ?? 0;
    this.before = place?.before;
    this.taken = place?.taken;
    this.depth = place === undefined ? 0 : place.before.depth + 1;
    this.partition = place && partitionAfter(place);
    this.#recorded = 'stepper' in origin ? undefined : origin.recording?.states[this.depth];
  }

  /**
   * The step that an enabled action leads to.
   *
   * @param id - Its index in the run. In a run without branches, that is its depth.
   */
  after(choice: number, taken: Enabled, id = this.depth + 1): Step {
    return new Step(
      { stepper: this.stepper, slots: taken.slots, choice },
      { id, before: this, taken },
    );
  }

  /** Whether this step has an action, and so is not an initial state. */
  isTaken(): this is TakenStep {
    return this.taken !== undefined;
  }

  get stepper(): ModelStepper {
    return this.#located.stepper;
  }

  get slots(): Int32Array {
    return this.#located.slots;
  }

  /**
   * The index among the actions that were enabled, or the number of the initial state. A negative
   * number -n means that n ticks pass.
   */
  get choice(): number {
    return this.#initial ?? this.#located.choice;
  }

  get #located(): Position {
    for (const step of this.#pathSince((one) => one.#position)) step.#position = positionOf(step);
    return this.#position as Position;
  }

  /** The steps from the initial state to this one, both included. */
  get path(): readonly Step[] {
    return [...backwards(this)].reverse();
  }

  /** The state after the step, as plain data. */
  get state(): StateRecord {
    return this.taken?.state ?? (this.#state ??= this.stepper.record(this.slots));
  }

  /** The state after the step, as properties see it. */
  get view(): View {
    return (this.#view ??= this.#recorded?.view ?? this.stepper.view(this.slots));
  }

  /** The actions that are enabled after the step. */
  get enabled(): readonly Enabled[] {
    return (this.#enabled ??= this.#listed(() => this.stepper.enabled(this.slots)));
  }

  /** The result of each property after the step. */
  get judged(): readonly Judgement[] {
    return (this.#judged ??= this.#listed(() =>
      this.stepper.judge(this.path.map(({ slots }) => slots)),
    ));
  }

  /** The error that the spec throws after the step; undefined if there is none. */
  get problem(): unknown {
    // Computing these two values records any error in `#problem`.
    void [this.enabled, this.judged];
    return this.#problem;
  }

  #listed<Item>(workOut: () => readonly Item[]): readonly Item[] {
    if (this.#recorded !== undefined) return [];
    try {
      return workOut();
    } catch (error) {
      this.#problem ??= error;
      return [];
    }
  }

  /** The names of the properties that the step violates. */
  get violated(): readonly string[] {
    return this.#recorded?.violated ?? violatedNames(this.judged);
  }

  /**
   * Maps each value that a violated property has read, named like `server1 log`, to the names of
   * the properties that read it.
   */
  get causes(): ReadCauses {
    return (this.#causes ??= readCauses(this));
  }

  /** Whether a predicate of the spec is true after the step. */
  satisfies(holds: (view: View) => boolean): boolean {
    this.#answers ??= new Map();
    const answer = this.#answers.get(holds) ?? holds(this.view);
    this.#answers.set(holds, answer);
    return answer;
  }

  /** How the processes look after the step, as the spec declares it. */
  get looks(): StateLooks {
    return (this.#looks ??= looksOf(this));
  }

  /** The run up to this step, as the spec's `looks` functions receive it. */
  get run(): RunSoFar {
    const pastOf = (step: Step) => (step.isTaken() ? (step.#past ??= pastStepOf(step)) : undefined);
    const stepsOfRun = () => this.path.flatMap((step) => pastOf(step) ?? []);
    let steps: readonly PastStep[] | undefined;
    return {
      last: pastOf(this),
      mutation: this.model.mutation,
      get steps() {
        return (steps ??= stepsOfRun());
      },
    };
  }

  /** The derived values that the spec defines, by name. An error becomes its message. */
  get derived(): Readonly<Record<string, unknown>> {
    return (this.#derived ??= Object.fromEntries(
      Object.entries(this.model.protocol.aliases).map(([name, valueOf]) => {
        try {
          return [name, valueOf(this.view)];
        } catch (error) {
          return [name, String(error)];
        }
      }),
    ));
  }

  /** Which messages the step sends, delivers and loses, and which are in flight after it. */
  get traffic(): Traffic {
    for (const step of this.#pathSince((one) => one.#traffic)) step.#traffic = trafficOf(step);
    return this.#traffic as Traffic;
  }

  /**
   * Whether a process receives a message in this step. That includes a duplication in a `set`
   * network, which can't hold two copies and so delivers the duplicate immediately.
   */
  get isDelivery(): boolean {
    const action = this.taken && begunIn(this.taken.action);
    if (action?.kind === 'duplicate') return deliversDuplicate(this.model, action);
    return action?.kind === 'deliver';
  }

  /**
   * The messages that a partition holds back until it heals. For the step that starts the
   * partition, these are the messages in flight across it; for a later step, those that the step
   * sends across it.
   */
  get held(): readonly Envelope[] {
    const { partition, taken } = this;
    if (partition === undefined || taken === undefined || this.#dropsMessages) return [];
    const isNew = taken.action.kind === 'partition';
    return across(partition, isNew ? taken.state.messages : messagesIn(taken.changes, 'sent'));
  }

  /**
   * The messages that a partition drops. For the step that starts the partition, these are the
   * messages in flight across it; for a later step, those that the step sends across it.
   *
   * Cost: during such a partition, two steps of the reference interpreter.
   */
  get cutOff(): readonly Envelope[] {
    const { partition } = this;
    if (this.#recorded && this.taken?.action.kind !== 'partition') return this.#recorded.cutOff;
    if (partition === undefined || !this.isTaken()) return [];
    const { action, changes } = this.taken;
    if (action.kind === 'partition') return messagesIn(changes, 'gone');
    if (!this.#dropsMessages || !('process' in action)) return [];
    return (this.#cutOff ??= across(partition, inFlightIfHeld(this, this.before.#again)).filter(
      (message) => !isNeverLostSilently(this.model, message),
    ));
  }

  get #dropsMessages(): boolean {
    const { faults, network } = this.model;
    return faults.partition?.messages === 'dropped' || network.order === 'connections';
  }

  get #again(): Replayed {
    for (const step of this.#pathSince((one) => one.#replayed)) {
      step.#replayed = replayed(step, step.before && step.before.#replayed);
    }
    return this.#replayed as Replayed;
  }

  /** The states that the step enters and the transitions that it takes. */
  get parts(): readonly PartTaken[] {
    const { before, taken } = this;
    if (before === undefined || taken === undefined) return [];
    return this.stepper.partsTaken(before.slots, taken.action);
  }

  /** For each enabled action, the states and transitions of a chart that it would use. */
  get nextParts(): readonly (readonly PartTaken[])[] {
    return this.enabled.map(({ action }) => this.stepper.partsTaken(this.slots, action));
  }

  /** The statecharts of all processes after the step. */
  get charts(): readonly ChartNow[] {
    return (this.#charts ??= chartsAfter(this));
  }

  /** The paths of the states that each process has entered so far. */
  get visited(): readonly ReadonlySet<string>[] {
    for (const step of this.#pathSince((one) => one.#visited)) {
      const earlier = step.before?.visited;
      step.#visited = step.state.processes.map(({ state }, index) => {
        const known = earlier?.[index] ?? new Set();
        const paths = statePaths(state);
        return paths.every((path) => known.has(path)) ? known : new Set([...known, ...paths]);
      });
    }
    return this.#visited ?? [];
  }

  /** The results of every property along the run. */
  get truths(): readonly Truth[] {
    for (const step of this.#pathSince((one) => one.#truths)) {
      const earlier = step.before?.truths;
      step.#truths = Object.keys(this.model.properties).map((_, index) =>
        withResult(earlier?.[index] ?? [], step.judged[index], step.depth),
      );
    }
    return this.#truths ?? [];
  }

  /**
   * The last steps of the path for which a cached value isn't known yet. Callers loop over them,
   * because recursion would overflow the stack on a long run.
   */
  #pathSince(known: (step: Step) => unknown): readonly Step[] {
    const path: Step[] = [];
    for (const step of backwards(this)) {
      if (known(step) !== undefined) break;
      path.push(step);
    }
    return path.reverse();
  }

  /**
   * The run up to this step, as a trace.
   *
   * @param cycle - The cycle at its end, if it has one.
   */
  traceWith(cycle: TraceCycle | undefined): Trace {
    if (this.#trace !== undefined && this.#trace.cycle === cycle) return this.#trace;
    const [start, ...steps] = this.path;
    this.#trace = {
      model: this.model,
      initial: start?.choice ?? 0,
      start: (start ?? this).state,
      steps: steps.flatMap(({ taken }) => taken ?? []),
      ...(cycle !== undefined && { cycle }),
    };
    ends.set(this.#trace, this);
    return this.#trace;
  }
}

/**
 * The last step of each trace. It is cached, because traces are immutable, and most are shown in
 * several ways.
 */
const ends = new WeakMap<Trace, Step>();

/**
 * The last step of a trace, or its initial state if it has no steps. The opposite of
 * {@link Step.traceWith}.
 */
export function endOf(trace: Trace): Step {
  const end =
    ends.get(trace) ??
    trace.steps.reduce(
      (before, taken) => new Step(trace, { id: before.id + 1, before, taken }),
      new Step(trace),
    );
  ends.set(trace, end);
  return end;
}

/** The steps of a trace, without the initial state. Everything that shows a trace reads these. */
export function stepsOf(trace: Trace): readonly TakenStep[] {
  return endOf(trace).path.filter((step) => step.isTaken());
}

function partitionAfter({ before, taken: { action } }: StepPlace): Partition | undefined {
  if (action.kind === 'partition') return action;
  return action.kind === 'heal' ? undefined : before.partition;
}

/** Finds a step of a trace in the state space. The position of the step before it is known. */
function positionOf(step: Step): Position {
  if (!step.isTaken()) {
    const stepper = new ModelStepper(step.model);
    return { stepper, slots: stepper.starts[step.choice] as Int32Array, choice: step.choice };
  }
  const { stepper, enabled, slots } = step.before;
  const { action } = step.taken;
  const stretch = stepper.stretchChoice(action);
  const found =
    stretch === undefined ? stepWith(enabled, action) : stepper.enabledAt(slots, stretch);
  if (found !== undefined)
    return { stepper, slots: found.slots, choice: stretch ?? enabled.indexOf(found) };
  throw new FaultlineError(
    'FL505',
    `The trace takes the action "${step.taken.label}", which isn't possible in the state before it.`,
    'use a trace that was found or replayed with this protocol.',
  );
}

/** A step and all steps before it, the latest first. */
function* backwards(last: Step): Iterable<Step> {
  for (let step: Step | undefined = last; step !== undefined; step = step.before) yield step;
}

/** How to draw each process in a state, by its id, and the resource that the processes share. */
export interface StateLooks {
  readonly processes: Readonly<Record<string, ProcessLook>>;
  /** The names of the processes' states, for looks without a `state`. */
  readonly stateNames?: Readonly<Record<string, string>>;
  readonly resource: SharedResource | undefined;
  /** Why the protocol can't make progress, if it can't. */
  readonly outage?: string | undefined;
  /** The errors that the spec's `looks` functions threw, and why invalid fields were left out. */
  readonly problems?: readonly string[];
}

/**
 * Evaluates the protocol's `looks`, which say how to draw each process. An error in one of them is
 * listed in `problems`, so that the rest can still be drawn.
 */
function looksOf(step: Step): StateLooks {
  const { view, run } = step;
  const { looks, resource, outage } = step.model.protocol;
  const problems = unusedDeclarations(step.model).map(({ message }) => message);
  const ids = view.processes.map(({ id }) => id);
  const tried = <Look>(where: string, valid: Validator<Look>, lookOf: () => unknown) => {
    try {
      const { look, errors } = valid(where, lookOf(), ids);
      problems.push(...errors.map(({ message }) => message));
      return look;
    } catch (error) {
      problems.push(`${where} threw ${String(error)}`);
      return undefined;
    }
  };
  const processes = view.processes.map((process) => {
    const lookOf = () => looks[process.role]?.(process, view, run) ?? {};
    return [process.id, tried(`The look of ${process.id}`, validLook, lookOf) ?? {}] as const;
  });
  const stateNames = step.state.processes.flatMap(({ id, state }) => {
    const chart = step.model.processes.find((one) => one.id === id)?.chart;
    return chart === undefined ? [] : [[id, nameOfState(chart, state)] as const];
  });
  return {
    processes: Object.fromEntries(processes),
    stateNames: Object.fromEntries(stateNames),
    resource: resource && tried('The resource', validResource, () => resource(view, run)),
    outage: outage && tried('The outage', validOutage, () => outage(view)),
    problems,
  };
}

function pastStepOf(step: TakenStep): PastStep {
  const { action } = step.taken;
  // In a `set` network, a duplication delivers the message immediately, so it counts as a delivery.
  const handled = step.isDelivery ? ({ ...begunIn(action), kind: 'deliver' } as Action) : action;
  const event = handledEvent(handled);
  return {
    process: event !== undefined && 'process' in action ? action.process : undefined,
    event,
    get before() {
      return step.before.view;
    },
    get after() {
      return step.view;
    },
  };
}

/**
 * The results of a property along a run, with equal neighbors merged. Undefined if the spec throws
 * an error.
 */
export type Truth = readonly ValueRange<Judgement | undefined>[];

function withResult(truth: Truth, value: Judgement | undefined, depth: number): Truth {
  const last = truth.at(-1);
  return last !== undefined && last.value?.is === value?.is
    ? [...truth.slice(0, -1), { ...last, to: depth }]
    : [...truth, { from: depth, to: depth, value }];
}

/** Consecutive steps with the same value. */
export interface ValueRange<Value> {
  /** The first and last step, counted from 0. */
  readonly from: number;
  readonly to: number;
  readonly value: Value;
}

/**
 * Merges equal neighbors.
 *
 * @param values - One value per step.
 */
export function valueRanges<Value>(
  values: readonly Value[],
  isSame: (one: Value, other: Value) => boolean,
): readonly ValueRange<Value>[] {
  const begins = [...values.keys()].filter(
    (step) => step === 0 || !isSame(values[step - 1] as Value, values[step] as Value),
  );
  return begins.map((from, index) => {
    return { from, to: (begins[index + 1] ?? values.length) - 1, value: values[from] as Value };
  });
}
