/**
 * The states of the reference interpreter, and the steps in which a chart runs. It uses plain objects and no tables, so
 * that it can verify the fast search independently. `reference.ts` adds crashes, partitions and time.
 */
import { misleadingFaults, silentTags } from '../../protocol/silent-tags.ts';
import {
  budgetOf,
  canFail,
  isCounted,
  isInScope,
  limitOf,
  separates,
  type FaultKind,
  type FaultKindOn,
  type Partition,
} from '../../protocol/faults.ts';
import type { Model, MonitorDeclaration, ProcessDeclaration } from '../../protocol/model.ts';
import { emptyDisk, nonceType, restartInput } from '../../protocol/role.ts';
import { vocabularyOf, type Vocabulary } from '../statechart/chart.ts';
import { canonical, isSameData, jsonData } from '../../protocol/plain-data.ts';
import { transportedCopy } from '../../protocol/values/copies.ts';
import {
  isConnection,
  hasConcurrentCalls,
  networkBetween,
  overtakesAll,
  queueIndex,
  requireRequest,
  serverTraits,
} from '../../protocol/server.ts';
import type { LocalState, Timer } from '../statechart/local-state.ts';
import { publicStart, publicStep, stepReading } from './public-step.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import { partitionText, type Action, type EventData } from '../system/action.ts';
import { passedStates } from '../statechart/passed-states.ts';
import { declaredName, stimuliIn } from '../statechart/stimuli.ts';
import { listOrders } from '../system/any-order.ts';
import { awaitingName } from '../system/declared-names.ts';
import type { TimerChanges } from '../system/time/clock.ts';
import { isTakenLater } from '../system/time/clock-reads.ts';
import { withRenewal } from '../system/time/heartbeats.ts';
import { timeAfter } from '../system/time/horizon.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { atTime } from '../../protocol/without-clock.ts';
import type { SessionTimer } from '../system/failures.ts';
import { isAbandoned } from '../system/sessions.ts';
import { overtaking } from '../../protocol/late-requests.ts';
import { mayFail, orphansAfterStep, withOrphans, withRelays } from './reference-failures.ts';
import { isRenewed, unorderedTimers, withLimitsAfterStep } from './reference-heartbeats.ts';
import {
  isClosed,
  isClosing,
  isOverdue,
  stillOverdue,
  withClosedConnections,
  withMarkedMessages,
} from './reference-servers.ts';
import { withStoredTimers } from '../system/server-restarts.ts';
import { requireSilent } from '../system/monitor-table.ts';
import type { StateRecord } from '../system/state-record.ts';
import { noteExceeded } from '../../protocol/budgets.ts';
import { budgetsSpentBy } from '../system/sources.ts';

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
  readonly letters: readonly ReferenceMessage[];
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

/** A step of a chart, and what it has to do with the clock. */
interface ChartStep {
  readonly step: LocalStep;
  readonly readsClock: boolean;
  /** Whether the step is at the horizon, and might have another result at a later time. */
  readonly dependsOnTime: boolean;
}

/** The step of a process on a trigger, at the time that its clock shows. */
export function chartStep(
  model: ReferenceModel,
  state: Pick<ReferenceState, 'time' | 'loggedNow'>,
  process: Pick<ReferenceProcess, 'declaration' | 'offsets'> & { readonly state?: LocalState },
  trigger: Trigger,
): ChartStep {
  const { declaration } = process;
  const known = model.symbols?.step(declaration, process.state, trigger);
  if (known !== undefined) return { step: known, readsClock: false, dependsOnTime: false };
  const take = () =>
    trigger.kind === 'start'
      ? publicStart(declaration.chart, trigger.input, declaration)
      : publicStep(declaration.chart, process.state!, trigger, declaration);
  const { step, readsClock } = stepReading(nowOf(model, state, process), take);
  const stepAt = (ticks: number) => atTime(timeAfter(ticks, model.time), take);
  const { time } = state;
  const dependsOnTime =
    readsClock &&
    time !== undefined &&
    time === model.time.horizon &&
    (trigger.kind === 'start' || step.taken || isTakenLater(stepAt, time + process.offsets[0]!));
  return { step, readsClock, dependsOnTime };
}

/**
 * Creates text keys for states: equal exactly for equal states.
 *
 * Local states and messages have long texts, so they are numbered in the order in which they are
 * found. Keys are therefore comparable only within one instance.
 */
export class StateKeys {
  readonly #model: Model;
  readonly #numbers = new Map<string | number, number>();

  constructor(model: Model) {
    this.#model = model;
  }

  /** The key of a state. */
  of({ processes, letters, used, partition, monitors, phases, time }: ReferenceState): string {
    const inFlight = letters.map(({ from, to, message, key, due, isReceived }) => {
      const queue = queueIndex(this.#model, { type: message.type, from, to });
      return {
        channel: queue === undefined ? -1 : this.#numberOf(`${from} ${to} ${queue}`),
        number: this.#numberOf(
          `${key}${due === Infinity ? '' : ` ${due}`}${isReceived ? ' received' : ''}`,
        ),
      };
    });
    // Sorting is stable, so the messages of a queue keep their order.
    const sorted = inFlight.sort(
      (left, right) =>
        left.channel - right.channel || (left.channel >= 0 ? 0 : left.number - right.number),
    );
    const locals = processes.map((process) => {
      const { state, wake, paused, offsets, isWatched = false } = process;
      const text = wake === undefined ? state.key : `down ${diskText(wake.recovered)}`;
      const input = canFail(this.#model, 'crash', process.declaration) ? process.input : 0;
      return `${this.#numberOf(text)} ${input} ${paused} ${clockText(process)} ${offsets.join()} ${isWatched} ${suspectsText(process)} ${JSON.stringify(process.orphans)} ${process.isOverdue === true}`;
    });
    const world = `${canonical(used, 'budgets')} ${partition && partitionText(partition)} ${time}`;
    const watching = monitors.map(({ key }, index) => {
      return `${this.#numberOf(key)}${phases?.[index] === true ? '*' : ''}`;
    });
    return [locals, sorted.map(({ number }) => number), world, watching].join('|');
  }

  #numberOf(text: string | number): number {
    const known = this.#numbers.get(text);
    if (known !== undefined) return known;
    this.#numbers.set(text, this.#numbers.size);
    return this.#numbers.size - 1;
  }
}

/** What is durable, as text: equal exactly for equal data. */
export function diskText(durable: Context): string {
  return durable === emptyDisk ? 'empty' : canonical(durable, 'what is durable');
}

/** When the timers fire, as text. Of those that are due, only the order matters. */
function clockText(process: ReferenceProcess): string {
  const { ticks, order } = process;
  const due = [...new Set(Object.values(ticks).filter((left) => left <= 0))].sort(
    (one, other) => other - one,
  );
  const times = Object.entries(ticks).map(([id, left]) => {
    const turn = order.filter((other) => isStartedBefore(process, other, id)).length;
    return [id, left > 0 ? left : -due.indexOf(left), turn, String(process.limits?.[id])];
  });
  return JSON.stringify(times.sort(([one = ''], [other = '']) => (one < other ? -1 : 1)));
}

function suspectsText({ suspects }: ReferenceProcess): string {
  const known = Object.entries(suspects).filter(([, others]) => others.length > 0);
  const sorted = known.map(([timer, others]) => `${timer}: ${others.toSorted().join()}`);
  return sorted.sort().join(' ');
}

/** Whether two timers have the same delay and are due at the same time, and the first one was started first. */
function isStartedBefore(process: ReferenceProcess, one: string, other: string): boolean {
  const { ticks, order } = process;
  const { timers } = process.state;
  if (timers.some((timer) => mayFail(process, timer))) return false;
  const delayOf = (timer: string) => timers.find(({ id }) => id === timer)?.delay;
  const areAlike = ticks[one] === ticks[other] && delayOf(one) === delayOf(other);
  return areAlike && order.indexOf(one) < order.indexOf(other);
}

/**
 * Whether a timer is the next to fire. Timers fire in the order in which they are due, and those of the same delay in the
 * order in which they were started.
 */
function isNext(
  model: ReferenceModel,
  state: ReferenceState,
  process: ReferenceProcess,
  id: string,
): boolean {
  const { symbols } = model;
  const failures = unorderedTimers(model, state, process);
  if (failures.includes(id) && isRenewed(model, process, id)) return false;
  if (symbols !== undefined) return symbols.isNext(process, id, failures);
  const { ticks, order } = process;
  const left = ticks[id] ?? Infinity;
  const isBefore = (other: string) =>
    !failures.includes(other) &&
    ((ticks[other] as number) < left || isStartedBefore(process, other, id));
  return left <= 0 && (failures.includes(id) || !order.some(isBefore));
}

/** Looks up the names of timers in their charts. */
export class TimerNames {
  readonly #words: Map<unknown, Vocabulary>;

  constructor({ processes }: Model) {
    this.#words = new Map(processes.map(({ chart }) => [chart, vocabularyOf(chart)]));
  }

  /** The name of a timer in the chart of a process. */
  nameOf({ declaration: { chart } }: ReferenceProcess, timer: Timer): string {
    // Log rules can change the chart of the model.
    if (!this.#words.has(chart)) this.#words.set(chart, vocabularyOf(chart));
    return (this.#words.get(chart) as Vocabulary).timerName(timer);
  }
}

/** The state as plain data, in the format of `stateRecord`. */
export function referenceRecord(
  { monitors, time }: Model,
  names: TimerNames,
  state: ReferenceState,
): StateRecord {
  const { letters, partition } = state;
  return {
    ...(state.time !== undefined && { now: timeAfter(state.time, time) }),
    processes: state.processes.map((process) => {
      const { declaration, wake, paused, offsets } = process;
      const ahead = offsets[0]! + (state.time === undefined ? offsets.at(-1)! : 0);
      const { value, context } = valueOf(process.state);
      const alive = wake === undefined;
      const running = alive ? process.state.timers : [];
      return {
        id: declaration.id,
        role: declaration.role,
        alive,
        state: alive ? value : null,
        context,
        timers: running.map((timer) => names.nameOf(process, timer)),
        ...(time.timeouts === 'timed' && {
          ticks: Object.fromEntries(
            running.map((timer) => {
              return [names.nameOf(process, timer), Math.max(0, process.ticks[timer.id] ?? 0)];
            }),
          ),
        }),
        ...(paused && { paused }),
        ...(ahead !== 0 && { ahead }),
      };
    }),
    messages: letters.map(({ from, to, message }) => ({ ...message, from, to })),
    ...(time.delayMax !== undefined && { due: letters.map(({ due }) => due) }),
    ...(monitors.length > 0 && {
      monitors: monitors.map(({ id }, index) => {
        const { value, context } = valueOf(state.monitors[index] as LocalState);
        return { id, state: value, context };
      }),
    }),
    ...(partition !== undefined && { partition: partitionText(partition) }),
  };
}

function valueOf({ snapshot }: LocalState): { readonly value: unknown; readonly context: Context } {
  const { value, context } = snapshot as { readonly value: unknown; readonly context: unknown };
  return { value, context: jsonData(context) as Context };
}

/**
 * Whether a fault cannot affect a process. True when the model excludes the fault or `id` is not a
 * process.
 */
export function isSpared(model: Model, fault: FaultKind, id: string): boolean {
  const budget = budgetOf(model, fault);
  const process = model.processes.find((each) => each.id === id);
  if (budget === undefined || process === undefined || limitOf(budget) === 0) return true;
  return !isInScope(budget, process);
}

/** The state after one more fault of a kind; undefined when that exceeds a budget. */
export function spendBudget(
  model: Model,
  state: ReferenceState,
  fault: FaultKind,
  id: string,
): ReferenceState | undefined {
  const budget = budgetOf(model, fault);
  const ticksPerError = fault === 'drift' ? (model.ticksPerError ?? 1) : 1;
  const limits = {
    [fault]: isCounted(model, fault)
      ? Math.min(limitOf(budget) / ticksPerError, model.faults.total ?? Infinity)
      : Infinity,
    [`${fault} at ${id}`]: budget?.maxEach ?? Infinity,
    all: model.faults.total ?? Infinity,
  };
  const used: Record<string, number> = { ...state.used };
  if (model.flagged?.includes(fault) && !isCounted(model, fault)) used[fault] = 1;
  for (const [name, limit] of Object.entries(limits)) {
    if (limit === Infinity) continue;
    used[name] = (used[name] ?? 0) + 1;
    if (used[name] > limit) return undefined;
  }
  return { ...state, used };
}

/** The key in `ReferenceState.used` that is present once a budget for work is exceeded. */
export const overBudgetKey = 'over budget';

const workKeyStart = 'work ';

/** How many steps have spent a budget for work. */
export function workSpentIn({ used }: ReferenceState): number {
  const counts = Object.entries(used).filter(([key]) => key.startsWith(workKeyStart));
  return counts.reduce((sum, [, count]) => sum + count, 0);
}

/** The state after a process has taken a stimulus or a timer, even beyond its budget. */
function withWorkSpent(
  model: Model,
  state: ReferenceState,
  { declaration: { id, role } }: ReferenceProcess,
  action: Action,
): ReferenceState {
  if (model.budgets === undefined) return state;
  const used: Record<string, number> = { ...state.used };
  for (const budget of budgetsSpentBy(model, role, action)) {
    const key = `${workKeyStart}${budget.name} at ${id}`;
    used[key] = (used[key] ?? 0) + 1;
    if (used[key] <= budget.max) continue;
    used[overBudgetKey] = 1;
    noteExceeded(model.budgets, budget);
  }
  return { ...state, used };
}

/** The state after a clock has gained or lost some ticks. An error is spent with the first of its `ticksPerError` ticks. */
export function spendDrift(
  model: Model,
  state: ReferenceState,
  id: string,
  ticks: number,
): ReferenceState | undefined {
  const { ticksPerError = 1 } = model;
  const name = `spare drift at ${id}`;
  const { [name]: spare = 0, ...others } = state.used;
  const errors = Math.max(0, Math.ceil((ticks - spare) / ticksPerError));
  const left = spare + errors * ticksPerError - ticks;
  const used = left === 0 ? others : { ...others, [name]: left };
  let after: ReferenceState | undefined = { ...state, used };
  for (let count = 0; after !== undefined && count < errors; count += 1)
    after = spendBudget(model, after, 'drift', id);
  return after;
}

/** A step that a process is about to take. None of its effects are in `state` yet. */
export interface Emitted {
  readonly state: ReferenceState;
  readonly process: ReferenceProcess;
  readonly step: LocalStep;
  /** The stimulus that it handles, or the message with its sender. */
  readonly message?: EventData;
}

/** The `ticks` of every process in an untimed model. They share one object, so that its text is computed only once. */
const noTicks: ReferenceProcess['ticks'] = {};

/**
 * The state after a complete step: the process is in its next state, its timers run, and its
 * messages are in flight.
 */
export function emitAll(model: Model, { state, process, step, message }: Emitted): ReferenceState {
  const { timers } = step.next;
  const renewing = withRenewal(model, process.declaration, step, message);
  const { ticks, order } = timersAfter(model, process, renewing);
  const suspects = Object.fromEntries(
    timers.map(({ id }, at) => [id, process.suspects[step.timersBefore[at] ?? ''] ?? []]),
  );
  const orphans = orphansAfterStep(process, step, message);
  const about = { ticks, order, suspects, orphans, ...stillOverdue(process, ticks) };
  const stepped = { ...process, state: step.next, wake: undefined, paused: false, ...about };
  const next = withLimitsAfterStep(model, state, stepped, renewing);
  const moved = { ...state, processes: replaced(state.processes, process, next) };
  const passed = [moved];
  for (const { event } of step.emissions) pass(model, passed, process.declaration.id, event);
  return afterStep(passed);
}

/** The running timers of a process after a step. */
export function timersAfter(
  model: Model,
  process: ReferenceProcess,
  step: TimerChanges,
): Pick<ReferenceProcess, 'ticks' | 'order'> {
  const isTimed = model.time.timeouts === 'timed';
  const { tick = 1 } = model.time;
  const { timers } = step.next;
  const { timersBefore, timersStarted } = process.wake
    ? withStoredTimers(step, process.order)
    : step;
  // A timer that goes on may have another ID after the step.
  const kept = process.order.flatMap((id) => timers[timersBefore.indexOf(id)]?.id ?? []);
  // A final state also stops the timers that the step into it starts.
  const started = timers.length === 0 ? [] : timersStarted;
  const order = isTimed ? [...kept, ...started] : process.order;
  const ticks = isTimed
    ? Object.fromEntries(
        step.next.timers.map(({ id, delay }, at) => {
          const before = timersBefore[at];
          return [id, before === undefined ? delay / tick : (process.ticks[before] as number)];
        }),
      )
    : noTicks;
  return { ticks, order };
}

/**
 * Applies one event that a process emits: sends a message, or tells the monitors an observation. `passed` collects the
 * states that the step goes through.
 */
export function pass(
  model: ReferenceModel,
  passed: ReferenceState[],
  from: string,
  event: EventData,
): void {
  if ('to' in event) {
    const sent = send(model, passed.pop()!, from, event);
    passed.push(withRelays(model, sent, from, event.to as string));
    return;
  }
  for (const [index, monitor] of model.monitors.entries()) {
    const state = passed.at(-1)!;
    const before = state.monitors[index]!;
    const trigger: Trigger = { kind: 'event', event: { ...event, from } as EventData };
    const step =
      model.symbols?.step(monitor, before, trigger) ?? publicStep(monitor.chart, before, trigger);
    requireSilent(monitor.id, step);
    for (const heard of passedStates(before, step)) {
      passed.push({ ...state, monitors: state.monitors.with(index, heard) });
    }
  }
}

/**
 * The last of the states that a step passes. Its monitors remember the violation that they passed, and whether they left
 * the states tagged `hot`.
 */
export function afterStep(passed: readonly ReferenceState[]): ReferenceState {
  const last = passed.at(-1) as ReferenceState;
  const pathOf = (index: number) => passed.map(({ monitors }) => monitors[index] as LocalState);
  const isIn = (tag: string) => (state: LocalState) => state.snapshot.hasTag(tag);
  const monitors = last.monitors.map((state, index) => {
    if (isIn('violation')(state)) return state;
    return pathOf(index).slice(1).find(isIn('violation')) ?? state;
  });
  const phases = monitors.map((state, index) => {
    if (!isIn('hot')(state)) return false;
    const path = pathOf(index);
    const cools = isIn('hot')(path[0] as LocalState) && !path.every(isIn('hot'));
    return (last.phases?.[index] === true) !== cools;
  });
  return { ...last, monitors, phases };
}

/** Every possible offset of a clock from true time, in ticks, ascending. */
export function offsetsWithin({ faults }: Model): readonly number[] {
  const { ticks = 0 } = faults.drift ?? {};
  return Array.from({ length: 2 * ticks + 1 }, (_, at) => at - ticks);
}

/** The state after a message is sent. */
function send(
  model: ReferenceModel,
  state: ReferenceState,
  from: string,
  event: EventData,
): ReferenceState {
  const { to, message, key } = transported(event, from);
  const { symbols } = model;
  if (symbols === undefined) requireRequest(model, { ...message, from, to });
  if (model.network.order === 'set') {
    // A connection only merges a message with the one directly ahead of it.
    const rivals = isConnection(model, { from, to })
      ? queueFor(model, state, { from, to, message }).slice(-1)
      : state.letters;
    const isSame = (queued: ReferenceMessage) =>
      queued.key === key ||
      symbols?.isSameData([queued.from, queued.to, queued.message], [from, to, message]);
    if (rivals.some(isSame)) return state;
  }
  const drops = model.faults.partition?.messages === 'dropped';
  const isLost = isClosed(model, state, from, to);
  const noticed = isLost ? suspecting(model, state, to, from) : state;
  if (drops && isCut(state, from, to)) {
    return isCut(state, to, from) ? noticed : suspecting(model, noticed, from, to);
  }
  if (isLost) return noticed;
  return { ...state, letters: [...state.letters, newMessage(model, from, event)] };
}

/** A message that is newly in flight. */
export function newMessage({ time }: Model, from: string, event: EventData): ReferenceMessage {
  const { to, message, key } = transported(event, from);
  return { from, to, message, key, due: time.delayMax ?? Infinity, isReceived: false };
}

type Transported = Pick<ReferenceMessage, 'from' | 'to' | 'message' | 'key'>;

/** The last message that was made from each emitted event. A step that is reused emits the same frozen objects again. */
const lastTransported = new WeakMap<EventData, Transported>();

function transported(event: EventData, from: string): Transported {
  const known = lastTransported.get(event);
  if (known?.from === from) return known;
  // The network sets the sender, so a `from` in the message is ignored.
  const { to, from: _from, ...sent } = event as EventData & { readonly to: string };
  const message = transportedCopy<EventData>(sent);
  const made = { from, to, message, key: messageKey(from, to, message) };
  if (Object.isFrozen(event)) lastTransported.set(event, made);
  return made;
}

/** Whether the active partition blocks messages from one process to another. */
export function isCut({ partition }: ReferenceState, from: string, to: string): boolean {
  return partition !== undefined && separates(partition, from, to);
}

/** Whether neither a stopped receiver nor a partition holds a message up. */
export function isDeliverable(state: ReferenceState, { from, to }: ReferenceMessage): boolean {
  return awake(state, to) !== undefined && !isCut(state, from, to);
}

/** A text key for a message between two processes. */
export function messageKey(from: string, to: string, message: EventData): string {
  return JSON.stringify([from, to, canonical(message, `the message "${message.type}"`)]);
}

/** A copy of a list with one item replaced. */
export function replaced<Item>(items: readonly Item[], old: Item, made: Item): readonly Item[] {
  return items.map((item) => (item === old ? made : item));
}

/**
 * A step that a process is about to take, with the context that a crash before its first write
 * would preserve.
 */
export interface StartedStep extends Emitted {
  readonly durable: Context;
  readonly readsClock?: boolean;
}

/** An action on a message in flight. */
export type ActionOnMessage = Action & { readonly kind: 'deliver' | FaultKindOn<'message'> };

/**
 * Prepares the step that an action starts: the message is removed and budgets are spent, but the
 * step has no effects yet.
 *
 * @returns Undefined when the action is not enabled or starts no step.
 */
export function startedStep(
  model: Model,
  names: TimerNames,
  state: ReferenceState,
  action: Action,
): StartedStep | undefined {
  switch (action.kind) {
    case 'deliver':
    case 'duplicate':
      return received(model, state, action);
    case 'timeout': {
      const process = awake(state, action.process);
      const timer = process?.state.timers.find(
        (running) => names.nameOf(process, running) === action.timer,
      );
      if (process === undefined || timer === undefined) return undefined;
      const isEarly = model.time.timeouts === 'timed' && !isNext(model, state, process, timer.id);
      if (isEarly || !mayTimeOut(model, state, process, { id: timer.id, name: action.timer }))
        return undefined;
      const next = chartStep(model, state, process, { kind: 'timer', id: timer.id });
      return stepOf(withWorkSpent(model, state, process, action), process, next);
    }
    case 'stimulus': {
      const process = awake(state, action.process);
      if (process === undefined || !isStimulus(process, action.event)) return undefined;
      const event = declaredName(process.declaration, action.event);
      const next = chartStep(model, state, process, { kind: 'event', event });
      if (!next.step.taken) return undefined;
      const spent = withWorkSpent(model, state, process, action);
      return { ...stepOf(spent, process, next), message: event };
    }
    case 'answer': {
      const process = awake(state, action.process);
      const { kind, process: id, ...answer } = action;
      const isPossible = process?.state.answers.some((one) => isSameData({ ...one }, answer));
      if (process === undefined || isPossible !== true) return undefined;
      const next = chartStep(model, state, process, { kind: 'answer', answer });
      return next.step.taken ? stepOf(state, process, next) : undefined;
    }
    case 'restart':
      return restarted(model, state, action);
    default:
      return withoutStep[action.kind];
  }
}

/** The actions in which no chart takes a step. The compiler reports a new kind that is neither here nor above. */
const withoutStep = {
  drop: undefined,
  reorder: undefined,
  crash: undefined,
  pause: undefined,
  resume: undefined,
  partition: undefined,
  heal: undefined,
  tick: undefined,
};

/** The state after a message is dropped, duplicated or moved to the head of its queue. */
export function networkFault(
  model: Model,
  state: ReferenceState,
  action: ActionOnMessage,
): ReferenceState | undefined {
  const queued = queuedMessageOf(model, state, action);
  const { kind, process } = action;
  if (queued === undefined || kind === 'deliver') return undefined;
  if (kind === 'reorder' && isConnection(model, queued)) return overtaken(model, state, queued);
  if (isSpared(model, kind, process)) return undefined;
  if (isClosing(model, queued)) return undefined;
  const { letters } = state;
  const rest = letters.filter((other) => other !== queued);
  const used = spendBudget(model, state, kind, process);
  switch (kind) {
    case 'drop':
      return used && withLoss(model, { ...used, letters: rest }, action.from, process);
    case 'duplicate': {
      const doubled = letters.flatMap((one) => (one === queued ? [one, { ...one }] : [one]));
      return used && { ...used, letters: doubled };
    }
    case 'reorder': {
      const [head] = queueFor(model, state, queued);
      if (model.network.order !== 'fifo' || head === queued) return undefined;
      return used && { ...used, letters: [queued, ...rest] };
    }
  }
}

/** The state after a request of a restarted client has overtaken those of its earlier lives. Undefined if it can't. */
function overtaken(
  model: Model,
  state: ReferenceState,
  queued: ReferenceMessage,
): ReferenceState | undefined {
  const { from, to } = queued;
  const traits = serverTraits(model, to)?.lateRequests;
  if (traits === undefined) return undefined;
  const queue = queueFor(model, state, queued);
  const messages = queue.map(({ message }) => message);
  const after = overtaking(traits, from, messages, queue.indexOf(queued))?.map(({ at, fields }) => {
    if (fields === undefined) return queue[at]!;
    const { message, key } = newMessage(model, from, { ...messages[at]!, ...fields, to });
    return { ...queue[at]!, message, key };
  });
  const others = state.letters.filter((one) => !queue.includes(one));
  return after && { ...state, letters: [...others, ...after] };
}

/** The messages in flight from one process to another, in the order of sending. */
function channelOf(
  { letters }: ReferenceState,
  sender: string,
  receiver: string,
): readonly ReferenceMessage[] {
  return letters.filter(({ from, to }) => from === sender && to === receiver);
}

/** The messages in the queue to which a message belongs. Without queues, all from its sender to its receiver. */
export function queueFor(
  model: Model,
  state: ReferenceState,
  { from, to, message }: Pick<ReferenceMessage, 'from' | 'to' | 'message'>,
): readonly ReferenceMessage[] {
  const indexFor = ({ type }: EventData) => queueIndex(model, { type, from, to });
  const index = indexFor(message);
  return channelOf(state, from, to).filter((other) => indexFor(other.message) === index);
}

/** The process with this ID; undefined when it is down, paused or unknown. */
export function awake(state: ReferenceState, id: string): ReferenceProcess | undefined {
  const process = state.processes.find(({ declaration }) => declaration.id === id);
  return process?.wake === undefined && process?.paused === false ? process : undefined;
}

function received(
  model: Model,
  state: ReferenceState,
  action: ActionOnMessage,
): StartedStep | undefined {
  const { from, process: to, message, kind } = action;
  const { order, delivery, ignored } = networkBetween(model, { from, to });
  const queued = queuedMessageOf(model, state, action);
  const process = awake(state, to);
  if (queued === undefined || process === undefined || isCut(state, from, to)) return undefined;
  if (order === 'fifo' && !canArriveNext(model, state, queued)) return undefined;
  if (isOverdue(model, process)) return undefined;
  // Check the budget first: a step costs far more, and most models have no duplicates.
  const used = kind === 'duplicate' ? duplicated(model, state, to) : state;
  if (used === undefined) return undefined;
  const arrived = action.received ?? message;
  const isPossible = (order: EventData) => isSameData(order, arrived);
  if (arrived !== message && !ordersFrom(model, from, message).some(isPossible)) return undefined;
  const event: EventData = { ...arrived, from };
  const step = chartStep(model, state, process, { kind: 'event', event });
  if ((delivery === 'keeps' || ignored === 'deferred') && !step.step.taken) return undefined;
  const handled = (after: ReferenceState) => ({ ...stepOf(after, process, step), message: event });
  if (kind === 'duplicate') return handled(used);
  if (delivery === 'keeps') {
    const isReceived = model.time.timeouts === 'accurate';
    const kept = replaced(state.letters, queued, { ...queued, isReceived });
    return handled({ ...state, letters: kept });
  }
  const letters = state.letters.filter((other) => other !== queued);
  return handled({ ...state, letters });
}

/** Whether a message is the head of its queue, or a concurrent call that can overtake all messages ahead of it. */
function canArriveNext(model: Model, state: ReferenceState, queued: ReferenceMessage): boolean {
  const queue = queueFor(model, state, queued);
  if (queue[0] === queued) return true;
  if (!hasConcurrentCalls(model, queued)) return false;
  const envelopeOf = ({ message, from, to }: ReferenceMessage) => ({ ...message, from, to });
  const ahead = queue.slice(0, queue.indexOf(queued));
  return overtakesAll(model, envelopeOf(queued), ahead.map(envelopeOf));
}

/** The forms in which a message can arrive: one for each order of its `anyOrder` list, with the original first. */
export function ordersFrom(model: Model, from: string, message: EventData): readonly EventData[] {
  const sender = model.processes.find(({ id }) => id === from);
  return sender === undefined ? [message] : listOrders(sender, message);
}

/** The state after one more duplicate to a process; undefined when this is not allowed. */
function duplicated(model: Model, state: ReferenceState, to: string): ReferenceState | undefined {
  return isSpared(model, 'duplicate', to) ? undefined : spendBudget(model, state, 'duplicate', to);
}

/** The message that an action refers to. Among equal messages, the one that is due first. */
export function queuedMessageOf(
  model: Model,
  state: ReferenceState,
  { from, process, message, place }: ActionOnMessage,
): ReferenceMessage | undefined {
  const channel = queueFor(model, state, { from, to: process, message });
  // Actions generated from a state contain the same message object, whose key is already known.
  const same = channel.find((queued) => queued.message === message);
  const key = same?.key ?? messageKey(from, process, message);
  const equal = channel.filter(
    (queued, at) => queued.key === key && (place === undefined || place === at + 1),
  );
  if (networkBetween(model, { from, to: process }).order === 'fifo') return equal[0];
  return equal.toSorted((left, right) => left.due - right.due)[0];
}

function restarted(
  model: Model,
  state: ReferenceState,
  { process: id, amnesia }: Action & { readonly kind: 'restart' },
): StartedStep | undefined {
  const process = state.processes.find(({ declaration }) => declaration.id === id);
  if (process?.wake === undefined || model.faults.crash?.restart !== true) return undefined;
  const isLost = amnesia === true;
  if (isLost && isSpared(model, 'amnesia', id)) return undefined;
  const used = isLost ? spendBudget(model, state, 'amnesia', id) : state;
  if (used === undefined) return undefined;
  const { recovered } = process.wake;
  const given = process.declaration.inputs[process.input];
  const input = isLost ? given : restartInput(given, recovered);
  const step = chartStep(model, state, process, { kind: 'start', input });
  const closed = withClosedConnections(model, withOrphans(used, id), id, (event) =>
    newMessage(model, id, event),
  );
  const marked = withMarkedMessages(model, closed, id, (event) => newMessage(model, id, event));
  return { ...stepOf(marked, process, step), durable: isLost ? emptyDisk : recovered };
}

/** The state after a message between two processes is lost, or when it could have been. */
export function withLoss(
  model: Model,
  state: ReferenceState,
  one: string,
  other: string,
): ReferenceState {
  return suspecting(model, suspecting(model, state, one, other), other, one);
}

/** The state after something happened to `other` that may keep it from answering. */
export function suspecting(
  model: Model,
  state: ReferenceState,
  waiting: string,
  other: string,
): ReferenceState {
  const process = state.processes.find(({ declaration }) => declaration.id === waiting);
  const isIdle = process === undefined || process.wake !== undefined || waiting === other;
  if (model.time.timeouts !== 'accurate' || isIdle) return state;
  const vocabulary = vocabularyOf(process.declaration.chart);
  const awaiting = process.state.timers.filter((timer) =>
    awaitsOf(process, vocabulary.timerName(timer)),
  );
  const suspects = Object.fromEntries(
    awaiting.map(({ id }) => [id, [...new Set([...(process.suspects[id] ?? []), other])]]),
  );
  return { ...state, processes: replaced(state.processes, process, { ...process, suspects }) };
}

function awaitsOf({ declaration }: ReferenceProcess, timer: string) {
  const name = awaitingName(declaration, timer);
  return name === undefined ? undefined : declaration.awaits[name];
}

/**
 * Whether a timer may fire. Always true unless timeouts are accurate and the timer awaits a
 * process. Then none of these processes can answer any more, and no message from them is on its way.
 */
function mayTimeOut(
  model: Model,
  state: ReferenceState,
  process: ReferenceProcess,
  timer: { readonly id: string; readonly name: string },
): boolean {
  const awaits = awaitsOf(process, timer.name);
  if (model.time.timeouts !== 'accurate' || awaits === undefined) return true;
  const { id } = process.declaration;
  const context = process.state.snapshot.context as Context;
  const awaited = [...awaits({ ...process.declaration, context, timer: timer.name })].filter(
    (other) => other !== id,
  );
  const isFinal = model.faults.partition?.heal === false;
  const isMisled = misleadingFaults(model).some((kind) =>
    Object.keys(state.used).some((name) => name.startsWith(kind)),
  );
  const tags = isMisled
    ? silentTags(process.declaration, awaitingName(process.declaration, timer.name)!)
    : [];
  const canAnswer = (other: string): boolean => {
    const isDown = state.processes.some(
      ({ declaration, wake, paused }) =>
        declaration.id === other &&
        (wake !== undefined || (paused && process.declaration.suspectsPaused === true)),
    );
    const isCutOff = isCut(state, other, id);
    const isHeld = isCut(state, id, other) && isInFlight(model, state, id, other);
    if (isDown || ((isCutOff || isHeld) && isFinal)) return false;
    const hasMovedOn = state.processes.some(
      (one) => one.declaration.id === other && tags.some((tag) => one.state.snapshot.hasTag(tag)),
    );
    const isSuspect =
      isCutOff ||
      hasMovedOn ||
      process.suspects[timer.id]?.includes(other) === true ||
      isAbandoned(process.declaration, process.orphans, { id: timer.id, client: other });
    return !isSuspect || isOnItsWay(model, state, id, other);
  };
  return (
    awaited.length > 0 &&
    !awaited.some((other) => canAnswer(other) || isOnItsWay(model, state, other, id))
  );
}

/** Whether a message between two processes can still arrive. */
function isOnItsWay(model: Model, state: ReferenceState, from: string, to: string): boolean {
  if (isCut(state, from, to) && model.faults.partition?.heal === false) return false;
  return isInFlight(model, state, from, to);
}

/** Whether a message between two processes would arrive if no partition held it. */
function isInFlight(model: Model, state: ReferenceState, from: string, to: string): boolean {
  const { delivery, ignored } = networkBetween(model, { from, to });
  const receiver = state.processes.find(({ declaration }) => declaration.id === to);
  return channelOf(state, from, to).some(({ message, isReceived }) => {
    if (isReceived || receiver === undefined || isClosing(model, { to, message })) return false;
    if (delivery !== 'keeps' && ignored !== 'deferred') return true;
    const { chart } = receiver.declaration;
    const event = { ...message, from };
    return (
      receiver.wake === undefined &&
      publicStep(chart, receiver.state, { kind: 'event', event }, receiver.declaration).taken
    );
  });
}

function stepOf(
  state: ReferenceState,
  process: ReferenceProcess,
  { step, readsClock, dependsOnTime }: ChartStep,
): StartedStep {
  const durable = process.state.snapshot.context as Context;
  if (!dependsOnTime) return { state, process, step, durable, readsClock };
  const watching = { ...process, isWatched: true };
  const processes = replaced(state.processes, process, watching);
  return { state: { ...state, processes }, process: watching, step, durable, readsClock };
}

function isStimulus({ declaration, state }: ReferenceProcess, event: EventData): boolean {
  // The nonces of a real process are random, so no model declares them.
  if (event.type === nonceType) return true;
  // Nor does a model declare the values that real clients send, so any stimulus in a log is accepted.
  if (declaration.logRules !== undefined) return true;
  if (declaration.stimuli.includes(event)) return true;
  const text = canonical(event, 'a stimulus');
  return stimuliIn(declaration, state.snapshot).some(
    (stimulus) => canonical(stimulus, 'a stimulus') === text,
  );
}
