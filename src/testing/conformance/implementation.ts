// The declarations of this file are public, so they must compile without Node's types.
import { FaultlineError } from '../../base/errors.ts';
import type { Model } from '../../protocol/model.ts';
import { didYouMean } from '../../protocol/nearest.ts';
import { canonical } from '../../protocol/plain-data.ts';
import type { ContextOf, ProcessId, ReceivedEvent, StartInput } from '../../protocol/role.ts';
import { LiveChart, type Inspector } from '../../engine/reference/live-chart.ts';
import { liveEvent } from '../../engine/statechart/stimuli.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { isTimerCalled, type EventData } from '../../engine/system/action.ts';
import { isObject } from '../../protocol/records.ts';
import type { Chart as AnyChart, ExpectedStep } from './local-steps.ts';

/**
 * An implementation of a role. Each function may be asynchronous. The type of the chart, such as
 * `typeof participant`, gives the functions the types of the input, the events and the context.
 */
export interface Implementation<Chart extends AnyChart = never> {
  /**
   * Starts from scratch, whatever ran before.
   *
   * @param input - The input of the process. After a crash, `recovered` contains the durable data.
   */
  start(input: InputIn<Chart>): void | Promise<void>;
  /** Delivers a message, with its sender in `from`, or a stimulus. */
  receive(event: EventIn<Chart>): void | Promise<void>;
  /**
   * A timer fires.
   *
   * @param timer - Its name in the chart: `prepareTimeout`, or `1000`.
   */
  fire(timer: string): void | Promise<void>;
  /** Crashes the process. The next call is a start. */
  crash(): void | Promise<void>;
  /**
   * Compares the implementation's outputs and state with those of the chart.
   *
   * @param expected - The events that the chart emitted in the step, and its state afterwards.
   * @throws If they differ. You can skip values that can't be compared.
   */
  look(expected: ExpectedStep<ContextIn<Chart>>): void | Promise<void>;
  /**
   * The names of the timers that are running, once for each timer. A timer too many or too few
   * fails the test. Without this function, timers aren't compared.
   */
  runningTimers?(): Iterable<string> | Promise<Iterable<string>>;
}

/** Without a chart, nothing is known about the context. */
type ContextIn<Chart extends AnyChart> = [Chart] extends [never] ? unknown : ContextOf<Chart>;

type InputIn<Chart extends AnyChart> = [Chart] extends [never] ? unknown : StartInput<Chart>;

type EventIn<Chart extends AnyChart> = [Chart] extends [never]
  ? EventData
  : ReceivedEvent<Chart> & EventData;

/**
 * Creates the implementation of a process. It is called once for each process, and again if another
 * size has another chart.
 */
export type Implement<Chart extends AnyChart = never> = (
  process: ImplementedProcess,
) => Implementation<Chart>;

/** A process whose implementation is tested. */
export interface TestedProcess {
  readonly id: ProcessId;
  readonly role: string;
  /** The chart that was explored. */
  readonly chart: AnyChart;
}

/** The process to implement. */
export interface ImplementedProcess extends TestedProcess {
  /**
   * Waits for the next message from another process, for code that calls a service and awaits its
   * answer. The test goes on while it waits. The message isn't passed to `receive`.
   */
  readonly answerFrom: (process: ProcessId) => Promise<ServiceAnswer>;
}

/** A message from another process, with its fields. */
export type ServiceAnswer = EventData & Readonly<Record<string, unknown>>;

/** For each name of a timer, its duration in the code. A function gets the chart's delay. */
export type Delays = Readonly<Record<string, Duration | ((delay: number) => Duration)>>;

/** A number of milliseconds, or a range. */
type Duration = number | readonly [min: number, max: number];

/**
 * Appends text to both an error's `message` and its `stack`. Node prints the stack, and test
 * runners print the message.
 */
export function addToMessage(error: unknown, text: string): void {
  if (!isObject(error) || typeof error.message !== 'string') return;
  const { message, stack } = error;
  Reflect.set(error, 'message', message + text);
  if (typeof stack === 'string')
    Reflect.set(
      error,
      'stack',
      stack.replace(message, () => message + text),
    );
}

/**
 * Compares the timers that an implementation runs, or has started in a step, with those of the
 * chart.
 *
 * @throws If they differ.
 */
export function requireTimers(
  actual: readonly string[],
  expected: readonly string[],
  verb: 'run' | 'start' = 'run',
): void {
  const missing = [...expected];
  const fail = (problem: string) =>
    new Error(
      `${problem} The chart ${verb}s ${expected.map((name) => `"${name}"`).join(' and ') || 'no timer'}.`,
    );
  // Match longer names first: a name that includes its state is more specific than the bare timer
  // name.
  for (const name of actual.map(String).sort((first, second) => second.length - first.length)) {
    const at = missing.findIndex((timer) => isTimerCalled(timer, name));
    if (at < 0) throw fail(`It ${verb}s a timer too many: "${name}".`);
    missing.splice(at, 1);
  }
  if (missing.length > 0) throw fail(`It doesn't ${verb} the timer "${missing[0]}".`);
}

/** Warns on the console about the processes that an invoked actor answers, if there are any. */
export function warnOfAnswers(processes: readonly ProcessId[]): void {
  if (processes.length === 0) return;
  console.warn(
    `Not tested: the steps in which an invoked actor answers ${processes.join(', ')}, and the states that are reachable only through those steps. To test them, make the actor a role.`,
  );
}

/**
 * Checks the role to test, if one is chosen.
 *
 * @throws FaultlineError `FL108` if no process has it.
 */
export function requireRole({ protocol, processes }: Model, role: string | undefined): void {
  const roles = [...new Set(processes.map((process) => process.role))];
  if (role === undefined || roles.includes(role)) return;
  throw new FaultlineError(
    'FL108',
    `No process of "${protocol.id}" has the role "${role}".`,
    didYouMean(role, roles, `the roles are ${roles.join(', ')}.`),
  );
}

/**
 * Uses a chart as the implementation: it runs as a live actor, created by XState's `createActor`.
 *
 * Compares the state value, context, status, emitted events, and the timers that are started and
 * running. The order of messages to different processes is ignored, as in a network.
 *
 * @param chart - Any chart that should behave like the explored one.
 * @param inspect - Receives XState's inspection events.
 * @param id - The process id, which the chart reads as `self.id`.
 */
export function liveActor(chart: AnyChart, inspect?: Inspector, id?: string): Implementation {
  return adaptLiveChart(new LiveChart(chart, inspect, id));
}

/**
 * Like {@link liveActor}.
 *
 * @param declaration - If given, each stimulus is replaced by the matching event that the role's
 *   `stimuli` return for the live actor, with its object references.
 */
export function adaptLiveChart(live: LiveChart, declaration?: ProcessDeclaration): Implementation {
  return {
    start: (input) => live.start(input),
    receive: (event) =>
      live.receive(declaration ? liveEvent(declaration, live.snapshot, event) : event),
    fire: (timer) => live.fire(timer),
    crash: () => live.crash(),
    runningTimers: () => Object.keys(live.state.timers),
    look: ({ state, emitted, started }) => {
      if (state === undefined) return;
      requireSame('It emits', byReceiver(live.takeEmitted()), byReceiver(emitted));
      requireSame('Its state is', live.state, state);
      requireSame('It starts the timers', live.takeStarted(), started);
    },
  };
}

/**
 * Sorts emitted events by receiver, and keeps each receiver's order. The order across receivers is
 * arbitrary, as in a broadcast to the keys of a record.
 */
export function byReceiver(emitted: readonly EventData[]): readonly EventData[] {
  const receiverOf = ({ to }: EventData) => (typeof to === 'string' ? to : '');
  const receivers = [...new Set(emitted.map(receiverOf))].sort();
  return receivers.flatMap((receiver) => emitted.filter((event) => receiverOf(event) === receiver));
}

function requireSame(what: string, actual: unknown, expected: unknown): void {
  const [is, shouldBe] = [actual, expected].map((value) => canonical(value, 'a live actor'));
  if (is !== shouldBe) throw new Error(`${what} ${is} instead of ${shouldBe}.`);
}
