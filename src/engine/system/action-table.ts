import type { FaultKindOn, Partition } from '../../protocol/faults.ts';
import type { CrashLoss } from '../../protocol/server-crashes.ts';
import type { ActionRole } from '../explore/transition-system.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { cutText, roleOf, type Action, type CutStep, type EventData } from './action.ts';
import type { MessageTable } from './network.ts';
import type { ProcessTable } from './process-table.ts';

/** The kinds of actions on a message in flight. */
export type MessageActionKind = 'deliver' | FaultKindOn<'message'>;

/** The step of a process that an action starts. */
interface Started {
  /** The index of the process. */
  readonly process: number;
  readonly trigger: Trigger;
}

/** Numbers actions, so that tables can store them as integers. Equal actions share a number. */
export class ActionTable {
  readonly #actions: Action[] = [];
  /** For each action number, the process and the trigger of the step that the action starts. */
  readonly #started: (Started | undefined)[] = [];
  /**
   * For each action number, the timeout actions of the timers that its step restarts: see
   * {@link restarting}.
   */
  readonly #restarted: (readonly number[])[] = [];
  /** The numbers of the actions that count as `failures` of their role: see {@link failing}. */
  readonly #failures = new Set<number>();
  readonly #numbers = new Map<string, number>();
  readonly #messageTable: MessageTable;
  readonly #processes: readonly ProcessTable[];
  /** For each process, the action number of each trigger. */
  readonly #steps: Map<Trigger, number>[] = [];

  constructor(messageTable: MessageTable, processes: readonly ProcessTable[]) {
    this.#messageTable = messageTable;
    this.#processes = processes;
  }

  get count(): number {
    return this.#actions.length;
  }

  /** The action with this number. */
  action(id: number): Action {
    return this.#actions[id] as Action;
  }

  /**
   * The step of a process that an action starts. Undefined for faults, and for actions of the
   * environment.
   */
  startedBy(id: number): Started | undefined {
    return this.#started[id];
  }

  /**
   * The number of an action on a message.
   *
   * @param place - The position among equal messages in a queue, see `Action`.
   */
  message(kind: MessageActionKind, message: number, place?: number): number {
    const { event, from, to, trigger } = this.#messageTable.message(message);
    if (kind === 'deliver') return this.step(to, trigger);
    return this.#number(`${kind} ${message} ${place}`, () => {
      const subject = { from: this.#id(from), message: withoutFrom(event) };
      return { kind, process: this.#id(to), ...subject, ...(place !== undefined && { place }) };
    });
  }

  /**
   * The number of the action that drops a message because a server has crashed. For `place`, see
   * {@link message}.
   */
  lostInCrash(message: number, place: number | undefined, inCrash: CrashLoss): number {
    const { event, from, to } = this.#messageTable.message(message);
    return this.#number(`${inCrash} ${message} ${place}`, () => ({
      kind: 'drop',
      process: this.#id(to),
      from: this.#id(from),
      message: withoutFrom(event),
      ...(place !== undefined && { place }),
      inCrash,
    }));
  }

  /**
   * The number of a delivery in which the message's `anyOrder` list arrives in a different order.
   *
   * @param action - The number of the delivery with the original order.
   * @param received - The number of the reordered message.
   */
  reordered(action: number, received: number): number {
    const { event, to, trigger } = this.#messageTable.message(received);
    const make = () => ({ ...this.action(action), received: withoutFrom(event) });
    return this.#number(
      `${action} as ${received}`,
      make,
      this.startedBy(action) && { process: to, trigger },
    );
  }

  /** The number of the action in which a process takes a step on a trigger, such as a timeout. */
  step(process: number, trigger: Trigger): number {
    const numbers = (this.#steps[process] ??= new Map());
    let number = numbers.get(trigger);
    if (number === undefined) {
      number = this.#add(this.#processes[process]!.actionOn(trigger), { process, trigger });
      numbers.set(trigger, number);
    }
    return number;
  }

  /**
   * A separate number for an action whose step restarts running timers. Fairness needs the
   * distinction, because a restart interrupts the wait for a timer.
   *
   * @param timeouts - The action numbers of the timeouts of the restarted timers.
   */
  restarting(action: number, timeouts: readonly number[]): number {
    if (timeouts.length === 0) return action;
    const make = (): Action => this.action(action);
    const number = this.#number(
      `${action} restarts ${timeouts.join()}`,
      make,
      this.startedBy(action),
    );
    this.#restarted[number] = timeouts;
    if (this.isFailure(action)) this.#failures.add(number);
    return number;
  }

  /**
   * A separate number for a timeout or a stimulus that counts as one of its role's `failures`. In
   * states where it is an ordinary step, the action keeps its original number.
   */
  failing(action: number): number {
    const make = (): Action => this.action(action);
    const number = this.#number(`${action} fails`, make, this.startedBy(action));
    this.#failures.add(number);
    return number;
  }

  /** Whether an action is one of the `failures` of its role. */
  isFailure(action: number): boolean {
    return this.#failures.has(action);
  }

  /**
   * Whether an action makes progress, repairs a fault, or is a fault. The failures of roles count
   * as faults.
   */
  roleOf(action: number): ActionRole {
    return this.isFailure(action) ? 'fault' : roleOf(this.action(action));
  }

  /** The action numbers of the timeouts whose timers this action restarts. */
  restartedBy(action: number): readonly number[] {
    return this.#restarted[action] ?? [];
  }

  /** The number of a crash, pause or resume. */
  life(kind: 'crash' | 'pause' | 'resume', process: number): number {
    return this.#number(`${kind} ${process}`, () => ({ kind, process: this.#id(process) }));
  }

  /** The number of a crash in the middle of a step; `step` is the number of the step's action. */
  cut(process: number, step: number, cut: Omit<CutStep, 'action'>): number {
    const { sent, writes, heard } = cut;
    const key = `cut ${process} ${step} ${cutText(cut)}`;
    return this.#number(key, () => {
      const action = this.action(step) as CutStep['action'];
      const during = { action, sent, writes, ...(heard && { heard }) };
      return { kind: 'crash', process: this.#id(process), during };
    });
  }

  /**
   * The number of a tick.
   *
   * @param drift - The indices of the processes whose clocks drift, each with the direction: see
   *   `Action`.
   */
  tick(drift: readonly (readonly [process: number, ticks: 1 | -1])[]): number {
    return this.#number(`tick ${drift.join(' ')}`, () => {
      if (drift.length === 0) return { kind: 'tick' };
      const named = drift.map(([process, ticks]) => [this.#id(process), ticks] as const);
      return { kind: 'tick', drift: Object.fromEntries(named) };
    });
  }

  /**
   * The number of the action that lets `ms` milliseconds pass in one step. Searches never generate
   * this action: see `stepFor`.
   */
  stretch(ms: number): number {
    return this.#number(`stretch ${ms}`, () => ({ kind: 'tick', ms }));
  }

  /** The number of the start of a partition; `at` is its index among the model's partitions. */
  partition(partition: Partition, at: number): number {
    return this.#number(`partition ${at}`, () => ({ kind: 'partition', ...partition }));
  }

  /** The number of the action that heals a partition. */
  heal(): number {
    return this.#number('heal', () => ({ kind: 'heal' }));
  }

  #number(key: string, make: () => Action, started?: Started): number {
    return this.#numbers.getOrInsertComputed(key, () => this.#add(make(), started));
  }

  #add(action: Action, started?: Started): number {
    const number = this.#actions.push(action) - 1;
    this.#started[number] = started;
    return number;
  }

  #id(process: number): string {
    return this.#processes[process]!.declaration.id;
  }
}

function withoutFrom({ from, ...message }: EventData): EventData {
  return message;
}
