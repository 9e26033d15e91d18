import type { AnyStateMachine } from 'xstate';
import type { ParameterValues } from './parameters.ts';
import type {
  ChartOf,
  ContextOf,
  Envelope,
  MessageOf,
  ParametersIn,
  ProcessId,
  ProcessIdOf,
  RoleOfId,
  RoleRecord,
  RolesFunction,
  RolesIn,
  StateOf,
  TagOf,
} from './role.ts';

/** One process, as a property sees it. */
export interface ProcessView<Chart extends AnyStateMachine = AnyStateMachine> {
  readonly id: ProcessId;
  readonly role: string;
  /** False while the process is down after a crash. */
  readonly alive: boolean;
  /** Whether the process is paused. */
  readonly paused: boolean;
  /** Whether the chart has reached its final state. */
  readonly done: boolean;
  /**
   * Whether the chart is in this state. False while the process is down.
   *
   * @throws FaultlineError `FL301` if the chart has no such state.
   */
  matches(state: StateOf<Chart>): boolean;
  /** Whether an active state has this tag. False while the process is down. */
  hasTag(tag: TagOf<Chart>): boolean;
  /**
   * The ticks until a timer fires: 0 if it is due, undefined if it isn't running. Without `timed`
   * timeouts, a running timer can always fire now, so the result is 0.
   *
   * @param timer - Its delay or its id. If several running timers have this name, the result is for
   *   the first to fire.
   * @throws FaultlineError `FL301` if no chart has such a timer.
   */
  ticksUntil(timer: string): number | undefined;
  /**
   * What `Date.now()` gives in this process, also while it is down or paused. With `drift`, it
   * differs from {@link View.now}.
   *
   * @throws FaultlineError `FL301` without `timed` timeouts.
   */
  readonly now: number;
  /** The context. While a process is down, this is the context with which it would restart. */
  readonly context: ContextOf<Chart>;
}

/** A monitor, as a property sees it. */
export interface MonitorView {
  readonly id: string;
  /**
   * Whether the chart is in this state.
   *
   * @throws FaultlineError `FL301` if the chart has no such state.
   */
  matches(state: string | object): boolean;
  /** Whether an active state has this tag. */
  hasTag(tag: string): boolean;
  readonly context: Readonly<Record<string, unknown>>;
  /**
   * A bit that flips when a single step leaves the states tagged `hot` and enters one again.
   * @internal
   */
  readonly phase?: 0 | 1;
}

type SentBy<Roles extends RoleRecord> = {
  [Name in keyof Roles]: MessageOf<ChartOf<Roles, Name>>;
}[keyof Roles];

/** A message in flight. */
export type InFlight<Roles extends RoleRecord> =
  SentBy<Roles> extends infer Message
    ? Message extends { type: string }
      ? Message & Envelope
      : never
    : never;

/**
 * A global state, as a property sees it.
 *
 * Faultline caches a property's result by the values that it reads from the view. A property must
 * not read anything else.
 */
export interface View<
  Roles extends RoleRecord = RoleRecord,
  Parameters extends ParameterValues = ParameterValues,
> {
  readonly parameters: Parameters;
  /** All processes, in the order of their declaration. */
  readonly processes: readonly ProcessView[];
  /** The process with this name. */
  process<Id extends ProcessIdOf<Roles>>(id: Id): ProcessView<ChartOf<Roles, RoleOfId<Roles, Id>>>;
  /** The processes of a role, in order. */
  all<Name extends keyof Roles & string>(role: Name): readonly ProcessView<ChartOf<Roles, Name>>[];
  /**
   * The number of processes of a role that pass a test, as in
   * `view.count('server', (server) => server.alive)`. The test must only read, and change nothing.
   *
   * In a symbolic search, this is much faster than filtering `all(role)`: the property runs once
   * for each count, and not for each combination of processes.
   */
  count<Name extends keyof Roles & string>(
    role: Name,
    test: (process: ProcessView<ChartOf<Roles, Name>>) => boolean,
  ): number;
  /** All messages in flight. In a `fifo` network, each queue starts with its head. */
  readonly messages: readonly InFlight<Roles>[];
  /** The messages of one type in flight. This is cheaper than filtering `messages`. */
  inFlight<Type extends InFlight<Roles>['type']>(
    type: Type,
  ): readonly Extract<InFlight<Roles>, { readonly type: Type }>[];
  /** The monitor with this name. */
  monitor(name: string): MonitorView;
  /**
   * Whether messages can get from one process to another. False while a partition separates them.
   */
  reaches(from: ProcessIdOf<Roles>, to: ProcessIdOf<Roles>): boolean;
  /**
   * The true time, in milliseconds since 1970.
   *
   * @throws FaultlineError `FL301` without `timed` timeouts.
   */
  readonly now: number;
  /** The faults that have occurred so far. */
  readonly faults: FaultCounts;
}

/**
 * How many faults of each kind have occurred. Reading the number of faults without a limit is an
 * error.
 */
export interface FaultCounts {
  /** Lost messages. */
  readonly drops: number;
  /** Extra deliveries of messages. */
  readonly duplicates: number;
  /** Messages that overtook others in a `fifo` network. */
  readonly reorders: number;
  /** Crashes of processes. */
  readonly crashes: number;
  /** Restarts that lost the durable data. */
  readonly amnesias: number;
  /** Pauses of processes. */
  readonly pauses: number;
  /** Partitions of the network. */
  readonly partitions: number;
  /** Errors of clocks. */
  readonly drifts: number;
}

/** Which numbers in {@link FaultCounts} a property can read: those of faults with a limit. */
export type CountedFaults = Readonly<Record<keyof FaultCounts, boolean>>;

/**
 * The view that properties of these roles receive. Use it to type functions that several properties
 * share.
 *
 * @example
 * type View = ViewOf<typeof roles>;
 */
export type ViewOf<Roles extends RoleRecord | RolesFunction> = View<
  RolesIn<Roles>,
  ParametersIn<Roles>
>;

/**
 * The labels of several steps, in which `*` stands for any text: `drop ping*`. A step that is given
 * as a list of labels may match any of them.
 */
export type SituationSteps = readonly (string | readonly string[])[];

/**
 * The processes of a role that are in a state with a tag, such as all lock holders.
 *
 * @throws FaultlineError `FL301` for an unknown role or tag.
 *
 * @example
 * const { reachable } = propertiesFor<typeof roles>();
 * reachable('two participants are uncertain at once', (view) => {
 *   return withTag(view, 'participant', 'uncertain').length === 2;
 * });
 */
export function withTag<Roles extends RoleRecord, Name extends keyof Roles & string>(
  view: View<Roles, ParameterValues>,
  role: Name,
  tag: TagOf<ChartOf<Roles, Name>>,
): readonly ProcessView<ChartOf<Roles, Name>>[] {
  return view.all(role).filter((process) => process.hasTag(tag));
}
