/* oxlint-disable typescript/no-explicit-any -- Each class has its own types, and a test shouldn't need casts. */
import { deepStrictEqual } from 'node:assert';
import type { EventData } from '../../engine/system/action.ts';
import { requireKeys, type Keys } from '../../base/errors.ts';
import { openSandbox } from '../programs/sandbox.ts';
import { Supervisor } from '../programs/sandboxed-code.ts';
import { startTime } from '../../protocol/clock-time.ts';
import { isAlike } from '../../protocol/plain-data.ts';
import { hashText } from '../../base/random.ts';
import { HostTimers } from './host-timers.ts';
import { HostedCode } from './hosted-code.ts';
import { addToMessage, byReceiver, type Delays, type Implementation } from './implementation.ts';
import type { ExpectedStep } from './local-steps.ts';
import { currentHandler, type TestScope } from './test-scope.ts';

/**
 * The network, the disk and the named timers of one process. After a crash, it ignores the calls of
 * the old object.
 */
export interface Host<Saved = any> {
  /** Sends a message to the process in its field `to`. The message is copied as JSON. */
  readonly send: (
    message: { readonly type: string; readonly to: string } & Record<string, any>,
  ) => void;
  /** Replaces the content of the disk with a JSON copy of the data. */
  readonly save: (saved: Saved) => void;
  /** A copy of the data that was last saved. Undefined if the disk is empty. */
  readonly disk: Saved | undefined;
  /**
   * Starts the timer that has this name in the chart. Returns the function that cancels it. You can
   * use `setTimeout` instead.
   */
  readonly startTimer: (name: string, callback: () => unknown) => () => void;
}

/** What {@link adapt} needs of your object. */
export interface HostedProcess {
  /** Handles a stimulus, or a message with its sender in `from`. It may be asynchronous. */
  receive(event: any): unknown;
  /** Values that must equal the fields with the same names in the chart's context. */
  readonly fields?: object;
  /** Compares anything else after each step, and throws if it differs. */
  look?(expected: ExpectedStep<any>): unknown;
}

/** The options of {@link adapt}. */
export interface AdaptOptions {
  /**
   * The delays that your code passes to `setTimeout`, by timer name. Each is a number of
   * milliseconds, a range `[min, max]`, or a function that computes either from the chart's delay.
   * Default: the chart's delay.
   */
  readonly delays?: Delays | undefined;
}

const optionKeys: Keys<AdaptOptions> = { delays: true };

/**
 * Connects a class to `expectConforms` and `expectRunsConform`. After each step, it must have sent
 * the chart's messages, and have started and canceled exactly the chart's timers. It restarts from
 * its own disk, so a forgotten write fails the test.
 *
 * The class runs on the event loop of programs: the test fires its real timers, and sets its clock
 * and its random numbers.
 *
 * @param create - Makes a new object for each start and restart. It may be asynchronous.
 *
 * @example
 * const implementation = () =>
 *   adapt((_input, host) => ({ receive: ({ from }) => host.send({ type: 'pong', to: from }) }));
 */
export function adapt<Input = any, Saved = any>(
  create: (input: Input, host: Host<Saved>) => HostedProcess | Promise<HostedProcess>,
  options: AdaptOptions = {},
): Implementation {
  requireKeys('What adapt is given', options, optionKeys);
  let incarnation: Incarnation | undefined;
  return {
    start: (input) => {
      incarnation?.code.stop();
      const recovered = (input as { recovered?: object } | undefined)?.recovered;
      incarnation = new Incarnation(
        recovered === undefined ? undefined : incarnation,
        recovered,
        options,
      );
      incarnation.start((host) => create(input as Input, host as Host<Saved>));
    },
    receive: (event) => incarnation!.receive(event),
    fire: (timer) => incarnation!.timers.fire(timer),
    crash: () => incarnation?.crash(),
    runningTimers: () => incarnation!.timers.names,
    look: (step) => (step.state === undefined ? undefined : incarnation!.look(step)),
  };
}

type Fields = Readonly<Record<string, unknown>>;

/** A process from a start to the next crash. */
class Incarnation {
  readonly code: HostedCode;
  readonly timers: HostTimers;
  /** The content of the disk, as JSON. */
  #disk: string | undefined;
  readonly #diskAtStart: string | undefined;
  /** The chart's durable data, if this is a restart. */
  readonly #recovered: object | undefined;
  /**
   * The chart's context after its first start. The code needn't save fields that still have these
   * initial values.
   */
  #firstContext: Fields | undefined;
  readonly #sent: EventData[] = [];
  #process: HostedProcess | undefined;
  readonly #scope: TestScope | undefined;
  /** The last step, if it has passed. */
  #passed: ExpectedStep | undefined;

  /** @param before - The incarnation before the crash, whose disk and clock carry over. */
  constructor(
    before: Incarnation | undefined,
    recovered: object | undefined,
    { delays = {} }: AdaptOptions,
  ) {
    const handler = currentHandler();
    const handlers = handler?.owner;
    // With `processPaths`, the caller runs the test.
    const close = handlers === undefined ? openSandbox() : undefined;
    handlers?.scope.useSandbox();
    const clock = { ms: before?.code.clockMs ?? startTime, readModel: () => handlers?.step?.now };
    const seed = before?.code.random.next() ?? hashText(handler?.name ?? '') >>> 0;
    this.code = new HostedCode(handlers?.scope ?? new Supervisor(), clock, seed);
    if (close !== undefined) this.code.cleanups.push(close);
    this.timers = new HostTimers(this.code, delays, handlers?.races);
    if (handlers !== undefined) handlers.isBehind = (step) => this.#isBehind(step);
    this.#scope = handlers?.scope;
    this.#disk = before === undefined ? undefined : before.#disk;
    this.#diskAtStart = this.#disk;
    this.#recovered = recovered;
    this.#firstContext = before === undefined ? undefined : before.#firstContext;
  }

  start(create: (host: Host) => HostedProcess | Promise<HostedProcess>): void {
    const { code } = this;
    const readDisk = (): unknown => this.#disk && JSON.parse(this.#disk);
    const host: Host = {
      send: (message) => void this.#sent.push(copyJson(message)),
      save: (saved) => {
        const json = JSON.stringify(saved);
        if (code.isStopped || json === this.#disk) return;
        this.#disk = json;
        if (this.#sent.length > 0)
          this.#scope?.omissions.add(
            'crashes inside the steps in which your code sends before it saves',
          );
      },
      get disk() {
        return readDisk();
      },
      startTimer: (name, callback) => this.timers.start(name, callback),
    };
    const keep = (made: HostedProcess | undefined) => {
      code.isStarting = false;
      this.#process = made;
      if (typeof made?.receive === 'function') return;
      throw new TypeError(
        'The function that you pass to adapt must return an object with a method receive(event).',
      );
    };
    code.isStarting = true;
    code.run(() => {
      const made = create(host);
      return 'then' in Object(made)
        ? Promise.resolve(made).then(keep)
        : keep(made as HostedProcess);
    });
  }

  receive(event: EventData): void {
    this.code.run(() => this.#process!.receive(event));
  }

  /**
   * Stops the code. Timers that the code has abandoned fire first, to check that they have no
   * effect.
   */
  crash(): void | Promise<void> {
    const { code, timers } = this;
    if (this.#passed === undefined || code.hasFailed || !timers.hasStale) return code.stop();
    return this.#fireStale(this.#passed, () => true).finally(() => code.stop());
  }

  async #fireStale(step: ExpectedStep, isDue: (name: string) => boolean): Promise<void> {
    const quiet = { ...step, emitted: [], started: [] };
    await this.timers.fireStale(isDue, async () => {
      await this.timers.settle(quiet);
      await this.#judge(quiet);
    });
  }

  async #isBehind(step: ExpectedStep): Promise<boolean> {
    const { timers } = this;
    await timers.settle(step);
    const keepsTimers =
      step.started.length === 0 && Object.keys(step.state!.timers).length === timers.names.length;
    return (
      this.#sent.length === 0 &&
      timers.isUntouched &&
      !(keepsTimers && listMessages(step).length === 0)
    );
  }

  look(step: ExpectedStep): void | Promise<void> {
    const { loop } = this.code;
    this.#passed = undefined;
    return loop.isAsync || loop.timers.length > 0 ? this.#lookLater(step) : this.#judge(step);
  }

  async #lookLater(step: ExpectedStep): Promise<void> {
    await this.timers.settle(step);
    await this.#judge(step);
    const isAtOnce = this.#scope?.firesStaleAtOnce === true;
    if (this.timers.hasStale)
      await this.#fireStale(step, (name) => isAtOnce || name === '' || step.started.includes(name));
    this.#passed = step;
  }

  /** Reports all differences of a step together, because the first is often only a symptom. */
  #judge(step: ExpectedStep): void | Promise<void> {
    if (this.#recovered === undefined) this.#firstContext ??= step.state!.context as Fields;
    const timers = findError(() => this.timers.compare(step));
    const data = findError(() => this.#compareData(step));
    if (timers && data) addToMessage(timers, `\n${data.message}`);
    const error = timers ?? data;
    if (error) throw this.#blamingDisk(error);
    this.#sent.length = 0;
    return this.#process!.look?.(step) as void | Promise<void>;
  }

  /**
   * Adds a hint to an error if the process restarted from other data than the chart did, which is
   * the likely cause.
   */
  #blamingDisk(error: Error): Error {
    const recovered = copyJson(this.#recovered ?? {});
    const saved = { ...this.#firstContext, ...(JSON.parse(this.#diskAtStart ?? '{}') as Fields) };
    if (Object.entries(recovered).every(([name, value]) => isAlike(saved[name], value)))
      return error;
    const disk =
      this.#diskAtStart === undefined ? 'an empty disk' : `the disk ${this.#diskAtStart}`;
    return new Error(
      `It has restarted from ${disk}, and the chart from its durable data ${JSON.stringify(recovered)}. If the disk lacks some of that, an earlier step didn't save it.\n${error.message}`,
      { cause: error },
    );
  }

  #compareData(step: ExpectedStep): void {
    if (this.#process === undefined) {
      throw new Error(
        'The function that you pass to adapt waits for a timer of the chart.\n  Fix: return the object first, and let it wait without being awaited.',
      );
    }
    const sent = withoutGhosts(this.#sent, step);
    const messages = withoutGhosts(listMessages(step), step);
    if (!isAlike(sent, messages)) {
      deepStrictEqual({ sent: byReceiver(sent) }, { sent: byReceiver(copyJson(messages)) });
    }
    if (messages.length < step.emitted.length && this.#process.look === undefined) {
      this.#scope?.omissions.add("emitted events that aren't messages, which need a method look");
    }
    const { fields } = this.#process;
    if (typeof fields === 'function')
      throw new TypeError('"fields" is a method.\n  Fix: write get fields() { … }.');
    const context = step.state!.context as Fields;
    for (const [name, value] of Object.entries<unknown>({ ...fields })) {
      if (value !== context[name]) deepStrictEqual({ [name]: value }, { [name]: context[name] });
    }
  }
}

function listMessages({ emitted }: ExpectedStep): readonly EventData[] {
  return emitted.filter((event) => 'to' in event);
}

function withoutGhosts(
  messages: readonly EventData[],
  { ghostFields }: ExpectedStep,
): readonly EventData[] {
  if (ghostFields === undefined) return messages;
  const isReal = ([field]: readonly [string, unknown]) => !ghostFields.includes(field);
  return messages.map((one) => Object.fromEntries(Object.entries(one).filter(isReal)) as EventData);
}

function findError(compare: () => void): Error | undefined {
  try {
    compare();
    return undefined;
  } catch (error) {
    return error as Error;
  }
}

function copyJson<Value>(value: Value): Value {
  return JSON.parse(JSON.stringify(value)) as Value;
}
