/**
 * The states of the reference interpreter. They are plain objects and share no tables with the fast
 * search, so that the reference interpreter can verify its results independently.
 */
import { separates, type Partition } from '../../protocol/faults.ts';
import type { Model, MonitorDeclaration } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import type { EventData } from '../system/action.ts';
import { timeAfter } from '../system/time/horizon.ts';
import type { Trigger } from '../statechart/trigger.ts';
import type { SessionTimer } from '../system/failures.ts';

/** The context of a chart. */
export type Context = Readonly<Record<string, unknown>>;

/**
 * A model for the reference interpreter. In the zone search, its states have symbolic values in
 * place of times and counters: see ADR 36.
 */
export interface ReferenceModel extends Model {
  readonly symbols?: SymbolRules;
}

/**
 * The operations that the reference interpreter needs on data with symbolic times and counters.
 * Apart from these, it only copies such values.
 */
export interface SymbolRules {
  /**
   * Computes the step of a process or a monitor. The step's requests to ready-made servers have
   * already been validated.
   */
  step(
    owner: ProcessDeclaration | MonitorDeclaration,
    from: LocalState | undefined,
    trigger: Trigger,
  ): LocalStep;
  /** Whether the timer with this ID is due, and the next to fire. */
  isNext(process: ReferenceProcess, id: string, failures: readonly string[]): boolean;
  /** Whether the time at which the timer with this ID was due has passed. */
  isOverdue(process: ReferenceProcess, id: string): boolean;
  /**
   * Whether a symbolic deadline of a process, or a plain number of ticks, is more than `ticks`
   * ticks away.
   */
  isBeyond(process: ReferenceProcess, deadline: number, ticks: number): boolean;
  isSameData(one: unknown, other: unknown): boolean;
  /** The model as declared, with its original tick length and drift. */
  readonly declared: Model;
}

/** A process in a state of the reference interpreter. */
export interface ReferenceProcess {
  readonly declaration: ProcessDeclaration;
  /**
   * The chart's state. For a crashed process: the state after a restart, with the durable context
   * as the crash left it.
   */
  readonly state: LocalState;
  /** The durable context. Undefined while the process is up. */
  readonly wake: { readonly recovered: Context } | undefined;
  readonly paused: boolean;
  /** The index of the input with which the process started. */
  readonly input: number;
  /**
   * The ticks until each running timer is due, by timer ID; negative for overdue timers. Empty
   * unless timeouts are timed.
   */
  readonly ticks: Readonly<Record<string, number>>;
  /** The ticks until each session timer must fire, by timer ID: see `heartbeats.ts`. */
  readonly limits?: Readonly<Record<string, number>>;
  /**
   * The time at which each session timer's heartbeats resumed, by timer ID. Only used by the zone
   * search, which treats time symbolically.
   */
  readonly resumed?: Readonly<Record<string, number>>;
  /** The IDs of the timers in `ticks`, in the order in which they were started. */
  readonly order: readonly string[];
  /**
   * The possible offsets of the process's clock from true time, in ticks, ascending. These are all
   * offsets that fit what its timers have done so far. If processes can read the time, there is
   * exactly one.
   */
  readonly offsets: readonly number[];
  /**
   * The symbolic time that properties see on the process's clock. Only used by the zone search,
   * which treats time symbolically.
   */
  readonly shownTime?: number;
  /**
   * Whether a step at the last explored tick (the horizon) has depended on the clock, so that the
   * process might act differently at a later time.
   */
  readonly isWatched?: boolean;
  /**
   * For each running timer, the processes that have crashed or lost a message since the timer
   * started. Empty unless timeouts are accurate and the timer awaits processes.
   */
  readonly suspects: Readonly<Record<string, readonly string[]>>;
  /** The sessions whose client has restarted. */
  readonly orphans: readonly SessionTimer[];
  /**
   * Whether a key in a server has expired while the server was down or paused. The search with
   * symbolic time uses deadlines instead.
   */
  readonly isOverdue?: boolean;
}

/** A message in flight. */
export interface ReferenceMessage {
  readonly from: string;
  readonly to: string;
  readonly message: EventData;
  /** Identifies the message: equal for equal messages between the same two processes. */
  readonly key: string;
  /** The ticks until the message is due; Infinity when delays are unlimited. */
  readonly due: number;
  /**
   * Whether the message was received, in a network that keeps it in flight afterwards. Recorded
   * only if timeouts are accurate.
   */
  readonly isReceived: boolean;
}

/** A state of the reference interpreter, as immutable plain objects. */
export interface ReferenceState {
  readonly processes: readonly ReferenceProcess[];
  /** The messages in flight, in the order of sending. */
  readonly inFlight: readonly ReferenceMessage[];
  /**
   * How much of each budget is used: the number of faults of each limited kind, and the number of
   * steps for each limited stimulus or timer.
   */
  readonly used: Readonly<Record<string, number>>;
  readonly partition: Partition | undefined;
  readonly monitors: readonly LocalState[];
  /**
   * For each monitor, a bit that flips whenever one step leaves the states tagged `hot` and enters
   * one again: see `MonitorTable.phaseOf`.
   */
  readonly phases?: readonly boolean[];
  /** The ticks of true time since the start. Present only if the model has clocks. */
  readonly time?: number;
  /**
   * The time on all clocks while the interpreter follows a log: the time of the last logged event.
   */
  readonly loggedNow?: number;
  /**
   * The latest `loggedNow` so far. Properties see this time, because the events of different
   * processes can be logged out of order.
   */
  readonly loggedNowMax?: number;
}

/** What `Date.now()` gives in a process. Undefined in a model without clocks. */
export function nowOf(
  model: Model,
  { time, loggedNow }: Pick<ReferenceState, 'time' | 'loggedNow'>,
  { offsets }: Pick<ReferenceProcess, 'offsets'>,
): number | undefined {
  return time === undefined ? loggedNow : timeAfter(time + offsets[0]!, model.time);
}

/** Every possible offset of a clock from true time, in ticks, ascending. */
export function offsetsWithin({ faults }: Model): readonly number[] {
  const { ticks = 0 } = faults.drift ?? {};
  return Array.from({ length: 2 * ticks + 1 }, (_, at) => at - ticks);
}

/** Whether the active partition blocks messages from one process to another. */
export function isCut({ partition }: ReferenceState, from: string, to: string): boolean {
  return partition !== undefined && separates(partition, from, to);
}

/** The event of a message, with its sender and its receiver. */
export function addressed({ message, from, to }: ReferenceMessage) {
  return { ...message, from, to };
}

/** Whether neither a stopped receiver nor a partition holds a message up. */
export function isDeliverable(state: ReferenceState, { from, to }: ReferenceMessage): boolean {
  return awake(state, to) !== undefined && !isCut(state, from, to);
}

/** A copy of a list with one item replaced. */
export function replaced<Item>(items: readonly Item[], old: Item, made: Item): readonly Item[] {
  return items.map((item) => (item === old ? made : item));
}

/** The messages in flight from one process to another, in the order of sending. */
export function channelOf(
  { inFlight }: ReferenceState,
  sender: string,
  receiver: string,
): readonly ReferenceMessage[] {
  return inFlight.filter(({ from, to }) => from === sender && to === receiver);
}

/** The process with this ID; undefined when it is down, paused or unknown. */
export function awake(state: ReferenceState, id: string): ReferenceProcess | undefined {
  const process = state.processes.find(({ declaration }) => declaration.id === id);
  return process?.wake === undefined && process?.paused === false ? process : undefined;
}
