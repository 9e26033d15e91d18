import { LiveChart } from '../../engine/reference/live-chart.ts';
import { WritableCopies } from '../../engine/statechart/repeated-step.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { isAlike } from '../../protocol/plain-data.ts';
import { isPlainObject } from '../../protocol/records.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { Handlers } from './handlers.ts';
import {
  adaptLiveChart,
  addToMessage,
  requireTimers,
  type Implementation,
  type ImplementedProcess,
} from './implementation.ts';
import { describeCrash, type ExpectedStep } from './local-steps.ts';
import type { TestScope } from './test-scope.ts';

/** Takes the steps of a chart in its implementation, and compares the two. */
export class DrivenProcess {
  readonly role: string;
  readonly handlers: Handlers;
  /**
   * Whether the chart has started a timer that couldn't be compared, because the implementation has
   * no `runningTimers`.
   */
  hasUncomparedTimers = false;
  /** Whether the implementation's `start` has ever returned. */
  hasStarted = false;
  /** If set, collects the names of the input fields that the implementation reads. */
  readFields: Set<string> | undefined;
  readonly #implementation: Implementation;
  #state: ExpectedStep['state'];
  #isUp = false;

  /** @param implement - Default: the chart itself, as a live actor. */
  constructor(
    declaration: ProcessDeclaration,
    implement: AnyImplement | undefined,
    scope: TestScope,
  ) {
    const { id, role, chart } = declaration;
    this.role = role;
    this.handlers = new Handlers(scope);
    const { answerFrom } = this.handlers;
    this.#implementation =
      implement === undefined
        ? adaptLiveChart(new LiveChart(chart, undefined, id), declaration)
        : (implement({ id, role, chart, answerFrom }) as Implementation);
  }

  /** Whether the implementation has `runningTimers`. */
  get tellsTimers(): boolean {
    return this.#implementation.runningTimers !== undefined;
  }

  /**
   * Takes a step in the implementation, and compares it with the chart. If the model has clocks,
   * `Date` shows the process's clock during the step.
   *
   * @throws The error of the implementation, or an error about the timers.
   */
  async take(step: ExpectedStep): Promise<void> {
    const { handlers } = this;
    if (handlers.scope.isClosed) throw new Error('The test has timed out.');
    const timers = Object.keys(step.state?.timers ?? {});
    handlers.step = step;
    const restore = step.now === undefined ? undefined : handlers.scope.stopDate(step.now);
    try {
      // Await only real promises: an `await` costs more than a whole synchronous step.
      const applied = this.#apply(step);
      if (applied) await applied;
      restore?.();
      this.#isUp = step.state !== undefined;
      this.hasStarted = true;
      this.#state = step.state;
      if (step.cause === unseenCrash) return;
      const looked = handlers.finish('look', () => this.#implementation.look(step));
      if (looked) await looked;
      const counted =
        step.state && handlers.finish('runningTimers', () => this.#compareTimers(timers));
      if (counted) await counted;
    } catch (error) {
      restore?.();
      const { notes } = handlers;
      if (notes.length > 0) addToMessage(error, `\n${notes.join('\n')}`);
      throw error;
    }
  }

  #apply(step: ExpectedStep): Promise<void> | undefined {
    const { cause, label, emitted, started, state } = step;
    const implementation = this.#implementation;
    const handlers = this.handlers;
    switch (cause.kind) {
      // The implementation gets its own copy of the data and may change it, as if it came from a
      // disk or a socket.
      case 'start': {
        const input = watchFields(copyData(cause.input), this.readFields);
        handlers.forget();
        return handlers.run(label, () => implementation.start(input));
      }
      case 'receive': {
        const event = copyData(cause.event);
        const receive = () => handlers.run(label, () => implementation.receive(event));
        if (!handlers.awaits(event)) return receive();
        const isAccepted = emitted.length + started.length > 0 || !isAlike(state, this.#state);
        return handlers
          .answer(event, isAccepted ? step : undefined)
          .then((isTaken) => (isTaken ? undefined : receive()));
      }
      case 'fire':
        handlers.noteTimeout();
        return handlers.run(label, () => implementation.fire(cause.timer));
      case 'crash':
        return this.stop();
    }
  }

  #compareTimers(expected: readonly string[]): void | Promise<void> {
    const running = this.#implementation.runningTimers?.();
    if (!this.tellsTimers) this.hasUncomparedTimers ||= expected.length > 0;
    else if (!('then' in running!)) requireTimers([...running!], expected);
    else return running.then((names) => requireTimers([...names], expected));
  }

  /** Crashes the implementation, if it is running. */
  stop(): Promise<void> | undefined {
    if (!this.#isUp) return undefined;
    this.#isUp = false;
    this.handlers.forget();
    return this.handlers.finish('crash', () => this.#implementation.crash());
  }
}

/** {@link Implement} for any chart. */
export type AnyImplement = (process: ImplementedProcess) => object;

/**
 * A crash that the model doesn't declare. It isn't passed to `look`, which may assume that every
 * step has a state.
 */
export function describeUnseenCrash(process: ProcessId): ExpectedStep {
  return { ...describeCrash(`crash ${process}`), cause: unseenCrash };
}

const unseenCrash = { kind: 'crash' } as const;

function watchFields(input: unknown, read: Set<string> | undefined): unknown {
  if (read === undefined || !isPlainObject(input)) return input;
  for (const [name, given] of Object.entries(input)) {
    let value = given;
    Object.defineProperty(input, name, {
      get: () => (read.add(name), value),
      set: (next: unknown) => (value = next),
    });
  }
  return input;
}

/** A deep copy that keeps functions and objects of classes, such as a logger in an input. */
function copyData<Value>(value: Value): Value {
  return new WritableCopies().read({ value }).value;
}

/** Warns on the console about the roles whose timers weren't compared. */
export function warnOfTimers(processes: readonly DrivenProcess[]): void {
  const roles = processes.filter((process) => process.hasUncomparedTimers).map(({ role }) => role);
  if (roles.length === 0) return;
  console.warn(
    `The timers of ${[...new Set(roles)].join(', ')} weren't compared, so a timer that is never canceled goes unnoticed. To compare them, give the implementation a function runningTimers() that returns their names.`,
  );
}
