/** The states of the reference interpreter. They are plain objects and share no tables with the fast search, so that the reference interpreter can verify its results independently. */
import { separates, type Partition } from '../../protocol/faults.ts';
import type { Model, MonitorDeclaration, ProcessDeclaration } from '../../protocol/model.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import type { EventData } from '../system/action.ts';
import { timeAfter } from '../system/time/horizon.ts';
import type { Trigger } from '../statechart/trigger.ts';
import type { SessionTimer } from '../system/failures.ts';

/** The context of a chart. */
export type Context = Readonly<Record<string, unknown>>;

/** A model whose states may have symbols in place of times and counters: see ADR 36. */
export interface ReferenceModel extends Model {
  readonly symbols?: SymbolRules;
}

/** All that the reference has to know about data with symbols. Apart from these rules, it only moves symbols around. */
export interface SymbolRules {
  /** The step of a process or a monitor. Its requests to ready-made servers are valid. */
  step(
    owner: ProcessDeclaration | MonitorDeclaration,
    from: LocalState | undefined,
    trigger: Trigger,
  ): LocalStep;
  /** Whether the timer with this ID is due, and the next to fire. */
  isNext(process: ReferenceProcess, id: string, failures: readonly string[]): boolean;
  /** Whether the time at which the timer with this ID was due has passed. */
  isOverdue(process: ReferenceProcess, id: string): boolean;
  /** Whether a deadline of a process, or a number of ticks, is more than so many ticks away. */
  isBeyond(process: ReferenceProcess, deadline: number, ticks: number): boolean;
  isSameData(one: unknown, other: unknown): boolean;
  /** The model with its own tick and its drift. */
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
  /** The index of the input with which it started. */
  readonly input: number;
  /**
   * The ticks until each running timer is due, by timer ID; negative for those that were due before.
   * Empty unless timeouts are timed.
   */
  readonly ticks: Readonly<Record<string, number>>;
  /** The limits of the timers of sessions, by timer ID: see `heartbeats.ts`. */
  readonly limits?: Readonly<Record<string, number>>;
  /** In a state with symbols: when the heartbeats have resumed that renew a timer, by timer ID. */
  readonly resumed?: Readonly<Record<string, number>>;
  /** The IDs of the timers in `ticks`, in the order in which they were started. */
  readonly order: readonly string[];
  /**
   * The possible offsets of its clock from true time, in ticks, ascending. Its timers cannot
   * distinguish them. In a model with clocks, there is exactly one.
   */
  readonly offsets: readonly number[];
  /** In a state with symbols, what properties see on its clock. */
  readonly shownTime?: number;
  /** See `ClockReading.isWatched`. */
  readonly isWatched?: boolean;
  /**
   * For each running timer that awaits processes, those that have crashed or lost a message since it was started. Empty
   * unless timeouts are accurate.
   */
  readonly suspects: Readonly<Record<string, readonly string[]>>;
  /** The sessions whose client has restarted. */
  readonly orphans: readonly SessionTimer[];
  /** See `Clock.isOverdue`. In a state with symbols, the deadlines tell. */
  readonly isOverdue?: boolean;
}

/** A message in flight. */
export interface ReferenceMessage {
  readonly from: string;
  readonly to: string;
  readonly message: EventData;
  /** Identifies the message: equal for equal messages between the same two processes. */
  readonly key: string;
  /** The ticks until it is due; Infinity when delays are unlimited. */
  readonly due: number;
  /** Whether it was received, although the network keeps it. Recorded only if timeouts are accurate. */
  readonly isReceived: boolean;
}

/** A state of the reference interpreter, as immutable plain objects. */
export interface ReferenceState {
  readonly processes: readonly ReferenceProcess[];
  /** The messages in flight, in the order of sending. */
  readonly inFlight: readonly ReferenceMessage[];
  /** The number of faults so far for each limited budget, and likewise the steps for each budget for work. */
  readonly used: Readonly<Record<string, number>>;
  readonly partition: Partition | undefined;
  readonly monitors: readonly LocalState[];
  /** For each monitor, whether it has cooled an odd number of times within a step: see `MonitorTable.phaseOf`. */
  readonly phases?: readonly boolean[];
  /** The ticks of true time since the start. Present only if the model has clocks. */
  readonly time?: number;
  /** What all clocks show in a state that explains a log: the time of the last event. */
  readonly loggedNow?: number;
  /**
   * The latest `loggedNow` so far. Properties see this time, because the events of different processes can be logged
   * out of order.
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
