import { IntList } from '../explore/int-list.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import type { ChartPlaces, ChartStates } from './chart-states.ts';
import { clockText, freeClock, type Clock } from './time/clock.ts';
import { noSilence, silenceText, type Silence } from './failures.ts';
import { Interner } from './interner.ts';

/** The state of a process apart from its chart. */
export interface ProcessCondition {
  readonly paused: boolean;
  readonly clock: Clock;
  /** The index of the input with which the process restarts. 0 if it can't crash. */
  readonly input: number;
  /** The indices of the processes whose messages a partition blocks, ascending. */
  readonly blockedSenders: readonly number[];
  /**
   * For each running timer, the processes that have crashed, or missed or lost a message, since the
   * timer started: see `accurateTimeout`. Empty if there are none.
   */
  readonly suspects: readonly (readonly number[])[];
  /**
   * The processes whose heartbeats this process doesn't get. Only tracked if its role has session
   * timers.
   */
  readonly silence: Silence;
}

/** The part of a global state that belongs to one process. */
export interface ProcessState extends ProcessCondition {
  readonly alive: boolean;
  /**
   * The chart's state. For a crashed process: the state after a restart, with the durable context
   * as the crash left it.
   */
  readonly state: LocalState;
  /** The durable context and the step that a restart takes. Undefined while the process is up. */
  readonly wake: Wake | undefined;
}

/** The step of a start or a restart. */
export interface Start {
  readonly step: LocalStep;
  readonly readsClock: boolean;
}

interface Wake extends Start {
  readonly recovered: Readonly<Record<string, unknown>>;
}

/**
 * The value of `suspects` if no timer of the process has seen a fault of a process that it awaits.
 */
export const noSuspects: ProcessCondition['suspects'] = [];

/** The {@link ProcessCondition} of a process without active faults or a running clock. */
export const healthy: ProcessCondition = {
  input: 0,
  paused: false,
  clock: freeClock,
  blockedSenders: [],
  suspects: noSuspects,
  silence: noSilence,
};

/** The approximate memory for one `ProcessCondition` and its text key. */
const conditionBytes = 300;

/**
 * Numbers the local states of one process from 0. A local state is a {@link ProcessCondition}
 * together with a state of the chart or, after a crash, with the durable context.
 */
export class ProcessStates {
  readonly #states: ChartStates;
  /** For each local state, the number of the chart's state, or -1 if the process is down. */
  readonly #chartStates = new IntList();
  readonly #conditions: ProcessCondition[] = [];
  /**
   * For each chart state, the number of the local state without faults or a clock, plus one. 0 if
   * there is none.
   */
  readonly #healthy = new IntList();
  /** The numbers of the local states with a fault or a clock, by text key. */
  readonly #others = new Interner<string, number>();
  readonly #down = new Map<number, ProcessState>();

  constructor(states: ChartStates) {
    this.#states = states;
  }

  get count(): number {
    return this.#conditions.length;
  }

  /** An estimate of the memory. */
  get bytes(): number {
    return 12 * this.count + this.#healthy.bytes + conditionBytes * this.#others.count;
  }

  /** The local states in which the process is down. */
  get allDown(): Iterable<ProcessState> {
    return this.#down.values();
  }

  at(local: number): ProcessState {
    const state = this.#chartStates.at(local);
    return state < 0
      ? this.#down.get(local)!
      : new Running(this.#states, state, this.#conditions[local]!);
  }

  conditionOf(local: number): ProcessCondition {
    return this.#conditions[local]!;
  }

  /** The number of the chart's state, or -1 if the process is down. */
  chartStateOf(local: number): number {
    return this.#chartStates.at(local);
  }

  /**
   * Whether the process is up, no fault is active, no clock runs, and it restarts with its first
   * input.
   */
  isHealthy(local: number): boolean {
    const state = this.#chartStates.at(local);
    return state >= 0 && this.#healthy.at(state) === local + 1;
  }

  /** The same as `at(local).state.key`, without making the objects of the state. */
  keyOf(local: number): number {
    const state = this.#chartStates.at(local);
    return state < 0 ? this.at(local).state.key : this.#states.keyAt(state);
  }

  /** The active states of the chart in a local state, without rebuilding its context. */
  placesOf(local: number): ChartPlaces {
    const state = this.#chartStates.at(local);
    return state < 0 ? this.at(local).state.snapshot : this.#states.placesAt(state);
  }

  /** The number of a local state in which the process is up, or -1 if it is new. */
  findUp(state: number, condition: ProcessCondition): number {
    if (isHealthy(condition)) return this.#healthy.at(state) - 1;
    const known = this.#others.find(upText(state, condition));
    return known < 0 ? -1 : this.#others.valueOf(known);
  }

  /** Adds a new local state in which the process is up, and returns its number. */
  addUp(state: number, condition: ProcessCondition): number {
    const local = this.#add(state, condition);
    if (isHealthy(condition)) this.#healthy.set(state, local + 1);
    else this.#others.intern(upText(state, condition), () => local);
    return local;
  }

  /**
   * The number of a local state in which the process is down, which is added if it is new.
   *
   * @param disk - Identifies its durable context.
   */
  down(
    disk: string,
    condition: ProcessCondition,
    make: () => Pick<ProcessState, 'state' | 'wake'>,
  ): number {
    const known = this.#others.intern(`down ${disk}${conditionText(condition)}`, () => {
      const { state, wake } = make();
      this.#down.set(this.count, { ...condition, alive: false, state, wake });
      return this.#add(-1, condition);
    });
    return this.#others.valueOf(known);
  }

  #add(state: number, condition: ProcessCondition): number {
    this.#conditions.push(condition);
    return this.#chartStates.push(state);
  }
}

/**
 * The state of a process that is up. The objects of its chart's state are only rebuilt when `state`
 * is read.
 */
class Running implements ProcessState {
  readonly alive = true;
  readonly wake = undefined;
  readonly paused: boolean;
  readonly clock: Clock;
  readonly input: number;
  readonly blockedSenders: readonly number[];
  readonly suspects: ProcessCondition['suspects'];
  readonly silence: Silence;
  readonly #states: ChartStates;
  readonly #state: number;

  constructor(states: ChartStates, state: number, condition: ProcessCondition) {
    this.paused = condition.paused;
    this.clock = condition.clock;
    this.input = condition.input;
    this.blockedSenders = condition.blockedSenders;
    this.suspects = condition.suspects;
    this.silence = condition.silence;
    this.#states = states;
    this.#state = state;
  }

  get state(): LocalState {
    return this.#states.stateAt(this.#state);
  }
}

function isHealthy(condition: ProcessCondition): boolean {
  const { paused, clock, blockedSenders, input, suspects, silence } = condition;
  if (silence !== noSilence && silenceText(silence) !== '') return false;
  const isFree = clock === freeClock || clockText(clock) === '';
  return !paused && isFree && blockedSenders.length === 0 && input === 0 && suspects.length === 0;
}

function upText(state: number, condition: ProcessCondition): string {
  return `up ${state}${conditionText(condition)}`;
}

/** A text key for a process's faults and clock. Empty when no fault is active and no clock runs. */
function conditionText(condition: ProcessCondition): string {
  const { paused, clock, blockedSenders, input, suspects, silence } = condition;
  const time = clockText(clock);
  const about = `${suspects.length === 0 ? '' : ` ${JSON.stringify(suspects)}`}${silenceText(silence)}`;
  if (!paused && time === '' && blockedSenders.length === 0 && input === 0) return about;
  return ` ${paused ? 'paused' : ''} ${time} ${blockedSenders.join()} ${input}${about}`;
}
