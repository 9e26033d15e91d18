import type { Answer } from '../../engine/statechart/answer.ts';
import type { LocalState } from '../../engine/statechart/local-state.ts';
import type { EventData } from '../../engine/system/action.ts';
import type { ProcessId } from '../../protocol/role.ts';
import type { Endpoint } from './datagrams.ts';

/**
 * A program or a chart, from a start of its process to the next crash.
 *
 * A step changes nothing outside of the instance: it only lists its effects. So a crash can cut
 * that list, and the steps of an instance can be repeated without the other processes.
 */
export interface Instance {
  /** @param clockMs - The time on the process's clock, counted from the start of the run. */
  step(input: InstanceInput, clockMs: number): InstanceOutput | Promise<InstanceOutput>;
  stop(): void;
}

/** The durable data of a process. */
export type Disk = ReadonlyMap<string, unknown>;

/** The cause of a step. */
export type InstanceInput =
  | { readonly kind: 'start' }
  | {
      readonly kind: 'deliver';
      readonly from: ProcessId;
      readonly packet: Packet;
      /** Whether the sender has restarted since it sent the packet. */
      readonly isFromEarlierLife?: boolean;
    }
  | { readonly kind: 'timeout'; readonly timer: RunningTimer }
  | { readonly kind: 'stimulus'; readonly event: EventData }
  | { readonly kind: 'answer'; readonly answer: Answer }
  /**
   * Recomputes the output without running a handler, because time has passed or a fault has begun
   * or ended.
   */
  | { readonly kind: 'refresh' };

/** The effects of a step, and the instance after it. */
export interface InstanceOutput {
  readonly effects: readonly InstanceEffect[];
  readonly thrown?: Thrown | undefined;
  /**
   * The state that properties see. Undefined until an asynchronous start has finished, and until
   * then most messages wait.
   */
  readonly context: Readonly<Record<string, unknown>> | undefined;
  /** The timers that can fire next. */
  readonly timers: readonly RunningTimer[];
  readonly stimuli: readonly EventData[];
  /**
   * The pending operations that can finish next. For a program, these are its oldest `call`, its
   * immediates and its real I/O.
   */
  readonly answers: readonly Answer[];
  /** Whether this output can become outdated without a step, so that it needs a `refresh`. */
  readonly isVolatile: boolean;
  /** The state of a chart, and all its timers. */
  readonly chart?: { readonly state: LocalState; readonly timers: readonly RunningTimer[] };
}

/** An error that nothing has caught. */
export interface Thrown {
  readonly error: unknown;
  readonly isRejection: boolean;
}

/** A timer of an instance. */
export interface RunningTimer {
  readonly name: string;
  readonly delayMs: number;
  /** When the timer is due, by the clock of its process. */
  readonly dueMs: number;
  /**
   * Whether the role lists the timer in `failures`. Such a timer models something going wrong, so
   * it may never fire.
   */
  readonly isFailure?: boolean;
  /**
   * Whether the timer may fire before its process's pending operations finish, even with timed
   * timeouts. `setTimeout(…, 0)` may do that.
   */
  readonly isImmediate?: boolean;
}

/** What a step does to the rest of the run. */
export type InstanceEffect =
  | { readonly kind: 'send'; readonly to: ProcessId | Endpoint; readonly packet: Packet }
  /** A write to the disk. The value `undefined` deletes the key. */
  | { readonly kind: 'write'; readonly key: string; readonly value: unknown }
  | { readonly kind: 'observe'; readonly event: EventData }
  | { readonly kind: 'bind'; readonly endpoint: Endpoint };

/** What travels from one process to another. */
export type Packet = { readonly type: string; readonly body: unknown } & (
  | { readonly kind: 'message' }
  /** A reply has the id of its request. */
  | { readonly kind: 'request' | 'reply'; readonly id: string }
  | { readonly kind: 'datagram'; readonly source: Endpoint; readonly port: number }
  | { readonly kind: 'notice'; readonly type: 'connected' | 'disconnected' }
);
