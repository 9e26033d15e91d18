import * as xstate from 'xstate';
import type { AnyEventObject, StateMachine } from 'xstate';
import { requireKeys, requireKind, type Keys } from '../base/errors.ts';
import { role, type ProcessId, type ProcessInfo, type Role } from './role.ts';

/**
 * Declares a role from ordinary code. Each process has its own virtual timers, clock and random
 * numbers.
 *
 * A protocol with such a role runs at random, in `expectNoViolation` and `faultline walk`. No
 * search is exhaustive for it.
 *
 * @param start - Starts one process and returns its handlers. A restart calls it again. It may be
 *   asynchronous.
 * @param options - See {@link ProgramOptions}.
 * @throws FaultlineError `FL108` for an invalid option.
 *
 * @example
 * const replica = program(
 *   ({ peers, send }) => {
 *     let highest = 0;
 *     return {
 *       stimuli: { write: (n) => peers.forEach((peer) => send(peer, n)) },
 *       receive: (n: number) => (highest = Math.max(highest, n)),
 *       state: () => ({ highest }),
 *     };
 *   },
 *   { count: 3 },
 * );
 */
export function program<
  State extends object = Record<never, never>,
  Count extends number | undefined = undefined,
>(
  start: StartProgram<State>,
  options: ProgramOptions<Count> = {},
): Role<ProgramChart<State>, Count> {
  const example = 'a function, program(({ send }) => ({ receive: (message, from) => … }))';
  requireKind('The first argument of program()', start, example, typeof start === 'function');
  requireKind('The second argument of program()', options, 'options, such as { count: 3 }');
  requireKeys('The second argument of program()', options, optionKeys);
  const { count, typeOf, throws = 'violation', stimuliMax = 10, calmMs } = options;
  const requireOption = (name: keyof ProgramOptions, value: string, isRight: boolean) =>
    requireKind(`"${name}" of a program`, options[name], `${name}: ${value}`, isRight);
  requireOption('typeOf', '(message) => message.kind', typeof (typeOf ?? start) === 'function');
  requireOption('throws', "'crash'", throws === 'crash' || throws === 'violation');
  requireOption('stimuliMax', '20', Math.floor(stimuliMax) === stimuliMax && stimuliMax >= 0);
  requireOption('calmMs', '5000', calmMs === undefined || (Number.isFinite(calmMs) && calmMs >= 0));
  // Pictures and properties treat a program like a chart without states.
  const chart = xstate.createMachine({ id: 'program' }) as unknown as ProgramChart<State>;
  return {
    ...role(chart),
    count: count as Count,
    program: { start, typeOf, throws, stimuliMax, calmMs },
  };
}

/** Starts a process of a {@link program}. */
export type StartProgram<State extends object = object> = (
  host: ProgramHost,
) => ProgramHandlers<State> | void | Promise<ProgramHandlers<State> | void>;

/* oxlint-disable typescript/no-explicit-any -- Like the result of `JSON.parse`, this data has a type that only its user knows. */

/** The surroundings of one process of a {@link program}. */
export interface ProgramHost extends ProcessInfo {
  /** The other processes of its role. */
  readonly peers: ProcessId[];
  /** Sends a copy of a message: JSON, text or bytes. */
  readonly send: (to: ProcessId, message: unknown) => void;
  /**
   * Sends a message, and resolves with what the receiver's `receive` returns. A chart's reply is
   * the message that it sends back in the same step. The network can delay or lose the reply, too.
   *
   * @param timeoutMs - After this time, the promise rejects with an error named `TimeoutError`. By
   *   default, it waits forever.
   */
  readonly request: <Reply = any>(
    to: ProcessId,
    message: unknown,
    timeoutMs?: number,
  ) => Promise<Reply>;
  readonly storage: ProgramStorage;
  /**
   * Runs `work` in a later step, and resolves with its result. A crash before that step cancels it.
   * The calls of one process finish in the order in which they were made.
   *
   * @param label - Names the step in a diagram.
   */
  readonly call: <Result = void>(label: string, work?: () => Result) => Promise<Awaited<Result>>;
  /** Sends a copy of an event to all monitors, with this process as `from`. */
  readonly observe: <Event extends { readonly type: string }>(event: Event) => void;
  /**
   * Loads a package or file with all its imports anew for this start, so that no other process
   * shares their variables.
   *
   * @param specifier - As in an `import` of the calling file.
   */
  readonly load: <Module = any>(specifier: string) => Module;
}

/**
 * The data of a process that survives a crash. Values are copied when they are written and when
 * they are read.
 */
export interface ProgramStorage {
  readonly get: <Value = any>(key: string) => Value | undefined;
  readonly set: (key: string, value: unknown) => void;
  readonly delete: (key: string) => void;
  readonly keys: () => string[];
}

/** How the steps of a run reach a process of a {@link program}. */
export interface ProgramHandlers<State extends object = object> {
  /** Handles a message. If it came from `request`, the result or its promise is the reply. */
  readonly receive?: (message: any, from: ProcessId) => unknown;
  /**
   * What users can ask of the process at any moment, by name. The number is unique in a run, and at
   * least 1.
   */
  readonly stimuli?: Readonly<Record<string, (n: number) => unknown>>;
  /** Whether the stimulus with this name is possible now. By default, all are. */
  readonly accepts?: (stimulus: string) => boolean;
  /**
   * The data that properties read as `context`, and that diagrams show. It is called and copied
   * after each step.
   */
  readonly state?: () => State;
  /** With `order: 'connections'`: a connection to another process has opened. */
  readonly connected?: (peer: ProcessId) => unknown;
  /**
   * With `order: 'connections'`: the connection has broken, and its in-flight messages are lost.
   */
  readonly disconnected?: (peer: ProcessId) => unknown;
}

/** The options of a {@link program}. */
export interface ProgramOptions<Count extends number | undefined = number | undefined> {
  /**
   * How many processes play the role: `role1`, `role2` and so on. By default there is one, named
   * like the role.
   */
  readonly count?: Count;
  /**
   * Names a message that the role sends, for diagrams and random choices. By default, the name is
   * its field `type`.
   */
  readonly typeOf?: ((message: any) => string | undefined) | undefined;
  /** Whether an uncaught error is a `violation` (the default), or a `crash` of its process. */
  readonly throws?: 'violation' | 'crash' | undefined;
  /**
   * The maximum number of stimuli in a run, for all processes of the role together. Default: 10.
   */
  readonly stimuliMax?: number | undefined;
  /**
   * How much virtual time the processes get to satisfy the liveness properties, once faults have
   * stopped. Default: 30 seconds, or ten times the longest timer if that is more.
   */
  readonly calmMs?: number | undefined;
}

/**
 * The chart type that properties see for a program. Its context is the result of the handler
 * `state`.
 */
export type ProgramChart<State extends object> = StateMachine<
  State,
  AnyEventObject,
  any,
  any,
  any,
  any,
  any,
  any,
  any,
  any,
  any,
  { readonly type: any; readonly to: ProcessId; readonly [field: string]: any },
  any,
  any
>;

/* oxlint-enable typescript/no-explicit-any */

/** The code of a role that was made by {@link program}, with its options. */
export interface Program extends Pick<ProgramOptions, 'typeOf' | 'throws' | 'calmMs'> {
  readonly start: StartProgram;
  readonly stimuliMax: number;
}

const optionKeys: Keys<ProgramOptions> = {
  count: true,
  typeOf: true,
  throws: true,
  stimuliMax: true,
  calmMs: true,
};
