import { randomBytes, randomUUID } from 'node:crypto';
import { FaultlineError } from '../base/errors.ts';
import { modelOf, type Model, type ModelChoices } from '../protocol/model.ts';
import type { ProcessDeclaration } from '../protocol/process-declarations.ts';
import { withoutConnections } from '../protocol/server-crashes.ts';
import { withChangedRoles, type Protocol } from '../protocol/protocol.ts';
import { durablePart, nonceType, type ProcessId } from '../protocol/role.ts';
import { hears, unnamed } from '../engine/statechart/chart.ts';
import { LiveChart, type ChartState } from '../engine/reference/live-chart.ts';
import { isOwnType, startType } from '../engine/xstate.ts';
import { explain } from '../engine/statechart/sandbox.ts';
import { declaredEvent } from '../protocol/stimulus-objects.ts';
import { liveEvent, stimuliIn } from '../engine/statechart/stimuli.ts';
import type { EventData } from '../engine/system/action.ts';
import { jsonData } from '../protocol/plain-data.ts';
import { requireRequest } from '../protocol/server.ts';
import type { LoggedEvent } from '../traces/logs/logged-event.ts';
import { ProcessTimers } from './process-timers.ts';
import { ReliableDelivery, type WaitingLimit } from './reliable-delivery.ts';
import { StepLog } from './step-log.ts';
import { requireStorable } from './storable.ts';
import { memoryStorage, type Storage } from './storage.ts';
import type { TransportFrame, Transport } from './transport.ts';
import { stopDateAt } from '../protocol/clock-time.ts';

type Context = Readonly<Record<string, unknown>>;

/** The options of {@link runProcess}. */
export interface RunOptions extends Pick<ModelChoices, 'size' | 'parameters' | 'mutation'> {
  /** The protocol that the process belongs to. */
  readonly protocol: Protocol;
  /** The name of the process, such as `server1`. */
  readonly process: ProcessId;
  /** Carries the messages, such as a `tcpTransport`. */
  readonly transport: Transport;
  /** Where durable data survives a crash. Required if the role has any. */
  readonly storage?: Storage;
  /** The chart's input. Default: the first one that the protocol declares. */
  readonly input?: Context;
  /**
   * The value of the event `faultline.nonce`, which a chart with a transition for it gets after
   * each start. Default: a random one. With `false`, the chart doesn't get the event.
   */
  readonly nonce?: string | false;
  /** Delays in milliseconds by name. They replace those of the chart, whose unit may be ticks. */
  readonly delays?: Readonly<Record<string, number | (() => number)>>;
  /** Adjusts the delay of each timer when it starts, for example to add jitter. */
  readonly delayOf?: (timer: string, delayMs: number) => number;
  /**
   * The clock of a process in a timed protocol, if `delayOf` changes the pace of its timers.
   * Default: `Date.now`. @internal
   */
  readonly now?: () => number;
  /**
   * Whether a message has the fields that the chart reads. Invalid messages are dropped. By
   * default, all are valid.
   */
  readonly isValid?: (message: EventData) => boolean;
  /**
   * The maximum number of messages that wait to be handled. Further ones are dropped, and resent
   * later.
   */
  readonly waitingMax?: number;
  /**
   * The limit on messages queued for a receiver that is down: 100,000 messages and 64 MiB by
   * default. At the limit, `send` rejects events that would add to the queue, and timers that would
   * do so are postponed.
   */
  readonly undeliveredMax?: Partial<WaitingLimit>;
  /**
   * Called with each event of the process, after its step is stored and before the step's messages
   * are sent.
   */
  readonly onEvent?: (event: LoggedEvent) => void;
}

/** A process that runs. */
export interface RunningProcess {
  readonly id: ProcessId;
  /** The state of the chart. */
  readonly state: ChartState;
  /**
   * Sends the chart an event from the environment.
   *
   * @returns Resolves when the step is durable and its messages are on their way. Rejects if the
   *   process stops before, or with `FL708` if too much waits for a receiver. Then the process has
   *   not taken the step, and goes on.
   */
  send(event: EventData): Promise<void>;
  /** Stops the process as a crash would. It can be started again with the same storage. */
  stop(): Promise<void>;
  /**
   * Resolves when the process is stopped. Rejects if its chart or its storage fails. If you don't
   * handle that, it ends the program with the error and exit code 1.
   */
  readonly ended: Promise<void>;
}

const defaultWaitingMax = 10_000;
const defaultUndeliveredMax = { messages: 100_000, bytes: 64 * 1024 * 1024 };
const nonceBytes = 12;
const resendFirstMs = 50;
const resendMaxMs = 1000;
/** The bytes by which a frame can grow when it is resent with larger numbers. */
const resentBytesMax = 32;
/** A process that has been silent for this long counts as down. */
const silentMsMax = 10_000;
/** How long a timer is postponed if its step would send to a receiver whose queue is full. */
const postponeMs = 1000;
/** The minimum time between two reports of the same problem. */
const reportEveryMs = 60_000;

/**
 * Runs one process of a protocol: the checked chart, with real timers, messages and storage.
 *
 * Each step's durable data is stored before any of its messages is sent, and a process that starts
 * again receives it as `input.recovered`. If the protocol's network doesn't lose messages, each one
 * is delivered exactly once, in order.
 *
 * @throws FaultlineError `FL701` for an unknown process or missing storage; `FL702` for a log that
 *   can't be read or is that of another process; `FL703` if the process is running already.
 */
export function runProcess(options: RunOptions): Promise<RunningProcess> {
  return startProcess(options);
}

/**
 * Like {@link runProcess}, but the caller can also make the process take stimuli, which are the
 * events from its environment.
 */
export async function startProcess(
  options: RunOptions,
): Promise<RunningProcess & Pick<Running, 'sendChoice'>> {
  const model = modelOf(withChangedRoles(options.protocol, withoutConnections), options);
  const declaration = model.processes.find(({ id }) => id === options.process);
  if (declaration === undefined) {
    throw new FaultlineError(
      'FL701',
      `The protocol "${options.protocol.id}" has no process "${options.process}".`,
      `use one of: ${model.processes.map(({ id }) => id).join(', ')}.`,
    );
  }
  if (declaration.durable.length > 0 && options.storage === undefined) {
    throw new FaultlineError(
      'FL701',
      `The process "${options.process}" has durable data (${declaration.durable.join(', ')}), but no storage to keep it in.`,
      `add "storage: fileStorage('${options.process}.log')".`,
    );
  }
  if (model.network.ignored === 'deferred') {
    throw new FaultlineError(
      'FL701',
      `The protocol "${options.protocol.id}" defers messages that a process ignores, but real processes can't defer messages.`,
      'remove "ignored: \'deferred\'" from its network, and let the charts keep such messages in their context.',
    );
  }
  const running = new Running(model, declaration, options);
  await running.start();
  return running;
}

/** A step that waits for its turn. */
interface Step {
  /**
   * Takes the step. Returns what to log; null for an unlogged step, undefined if nothing happens.
   */
  readonly take: () => LoggedEvent | null | undefined;
  readonly done?: () => void;
  readonly failed?: (error: unknown) => void;
}

class Running implements RunningProcess {
  readonly ended: Promise<void>;
  readonly #model: Model;
  readonly #declaration: ProcessDeclaration;
  readonly #options: RunOptions;
  readonly #machine: ProcessDeclaration['chart'];
  readonly #chart: LiveChart;
  readonly #log: StepLog;
  readonly #isReliable: boolean;
  readonly #delivery: ReliableDelivery;
  readonly #timers: ProcessTimers;
  #steps: Step[] = [];
  #isCommitting = false;
  /**
   * True while this class is making the chart take a step, as opposed to an invoked actor causing
   * one.
   */
  #isTaking = false;
  /**
   * The time of the current step in a timed protocol. As in a check, it is the same for the whole
   * step.
   */
  #now: number | undefined;
  #isStopped = false;
  #stopping: Promise<void> | undefined;
  /** Whether the chart has started. Messages that arrive earlier are lost. */
  #isReady = false;
  /** When something last arrived from each process. */
  readonly #heardMs = new Map<ProcessId, number>();
  /** When each problem was last reported. */
  readonly #reportedMs = new Map<string, number>();
  /** The last write to the storage. */
  #storing: Promise<unknown> = Promise.resolve();
  #resendTimer: NodeJS.Timeout | undefined;
  #resendMs = resendFirstMs;
  #end: { resolve: () => void; reject: (error: unknown) => void } | undefined;
  /** The error that has ended the process before it was ready. */
  #startError: unknown;

  constructor(model: Model, declaration: ProcessDeclaration, options: RunOptions) {
    this.#model = model;
    this.#declaration = declaration;
    this.#options = options;
    const delays = options.delays ?? {};
    this.#machine = declaration.chart.provide({ delays: delays as never });
    if (this.#machine.id === unnamed) this.#machine.id = declaration.role;
    this.#chart = new LiveChart(this.#machine, undefined, declaration.id);
    this.#log = new StepLog(
      { protocol: model.protocol.id, process: declaration.id },
      options.storage ?? memoryStorage(),
    );
    const { loss, delivery } = model.network;
    this.#isReliable = loss === undefined && delivery !== 'keeps';
    const undeliveredMax = { ...defaultUndeliveredMax, ...options.undeliveredMax };
    this.#delivery = new ReliableDelivery(randomUUID(), undeliveredMax);
    // Keep deadlines across a restart only if the model lets timers fire at any moment. Other
    // protocols rely on a restarted timer waiting its full delay.
    const keepsTime = options.storage !== undefined && model.time.timeouts === 'nondeterministic';
    this.#timers = new ProcessTimers(
      (name) => void this.#enqueue(() => this.#fire(name)).catch(() => undefined),
      keepsTime ? () => void this.#enqueue(() => null).catch(() => undefined) : undefined,
    );
    this.ended = new Promise((resolve, reject) => {
      this.#end = { resolve, reject };
    });
  }

  get id(): ProcessId {
    return this.#declaration.id;
  }

  get state(): ChartState {
    return this.#chart.state;
  }

  async start(): Promise<void> {
    const { transport } = this.#options;
    // The transport starts first, so that a process that is started twice fails here, before it
    // touches the storage.
    await transport.start(
      this.id,
      (frame) => {
        if (this.#isReady) this.#receive(frame);
      },
      (error) => this.#fail(error),
      {
        protocol: this.#model.protocol.id,
        report: (error) => this.#report(error),
        refuse: (frame) => this.#postpone(frame),
      },
    );
    try {
      await this.#startChart();
      if (this.#isStopped) throw this.#stoppedError();
    } catch (error) {
      await this.stop();
      throw this.#startError ?? error;
    }
    this.#isReady = true;
    this.#resend();
  }

  async #startChart(): Promise<void> {
    const { durable: recovered, events: stored, deadlines } = await this.#log.open(this.#delivery);
    this.#timers.recover(deadlines);
    const input = this.#options.input ?? (this.#declaration.inputs[0] as Context | undefined);
    const start = (): LoggedEvent => {
      this.#react({ type: startType }, () =>
        this.#chart.start(recovered === undefined ? input : { ...input, recovered }),
      );
      // Watch for steps that this class didn't cause, because an invoked actor can answer at any
      // time.
      this.#chart.actor.subscribe({
        next: () => {
          if (!this.#isTaking) this.#enqueue(() => null).catch(() => undefined);
        },
        error: (error) => {
          if (!this.#isTaking) this.#fail(error);
        },
      });
      return { kind: 'started', process: this.id, ...(stored && { stored }) };
    };
    // Queue the start and the nonce event together, so that they are stored in one record.
    this.#steps.push({ take: start });
    await this.#enqueue(() => this.#takeNonce());
    this.#timers.endRecovery();
  }

  #takeNonce(): LoggedEvent | undefined {
    const { nonce = randomBytes(nonceBytes).toString('base64url') } = this.#options;
    if (nonce === false || !this.#machine.events.includes(nonceType)) return undefined;
    const event = { type: nonceType, nonce };
    this.#react(event, () => this.#chart.receive(event));
    return { kind: 'stimulus', process: this.id, event };
  }

  send(event: EventData): Promise<void> {
    return this.#send(() => ({ event: declaredEvent(event) ?? event, logged: event }));
  }

  /**
   * Queues a step that sends the chart one of the stimuli that are possible at that point, if there
   * are any.
   *
   * @param fraction - The position of the stimulus in their list: at least 0, and less than 1.
   */
  sendChoice(fraction: number): Promise<void> {
    return this.#send(() => {
      const { snapshot } = this.#chart;
      const stimuli = stimuliIn(this.#declaration, snapshot);
      const name = stimuli[Math.floor(fraction * stimuli.length)];
      if (name === undefined) return undefined;
      return {
        event: liveEvent(this.#declaration, snapshot, name),
        logged: jsonData(name) as EventData,
      };
    });
  }

  #send(chooseEvent: () => Record<'event' | 'logged', EventData> | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const take = (): LoggedEvent | undefined => {
        const chosen = chooseEvent();
        if (chosen === undefined) return undefined;
        const { event, logged } = chosen;
        const receiver = this.#fullReceiverOn(event);
        if (receiver !== undefined) {
          reject(this.#fullError(receiver));
          return undefined;
        }
        this.#react(event, () => this.#chart.receive(event));
        return { kind: 'stimulus', process: this.id, event: logged };
      };
      this.#enqueue(take).then(resolve, reject);
    });
  }

  stop(): Promise<void> {
    return (this.#stopping ??= this.#stop());
  }

  async #stop(): Promise<void> {
    this.#isStopped = true;
    this.#timers.keepOnly({});
    clearTimeout(this.#resendTimer);
    this.#chart.crash();
    for (const { failed } of this.#steps.splice(0)) failed?.(this.#stoppedError());
    await this.#options.transport.stop();
    // A write can't be interrupted, and the process may start again right after this.
    await this.#storing.catch(() => undefined);
    await this.#log.close();
    this.#end?.resolve();
  }

  /** Ends the process with an error. */
  #fail(error: unknown): void {
    // Until the process is ready, no caller holds its promise, so `runProcess` throws the error
    // instead.
    if (this.#isReady) this.#end?.reject(error);
    else this.#startError ??= error;
    this.stop().catch(() => undefined);
  }

  /** Emits a Node warning for a problem that doesn't end the process. */
  #report(error: Error): void {
    const nowMs = performance.now();
    if (nowMs - (this.#reportedMs.get(error.message) ?? -Infinity) < reportEveryMs) return;
    this.#reportedMs.set(error.message, nowMs);
    process.emitWarning(error);
  }

  #stoppedError(): FaultlineError {
    return new FaultlineError(
      'FL704',
      `The process "${this.id}" is stopped, so it takes no more events.`,
      'start it again with runProcess, and send the event to the new process.',
    );
  }

  #fullError(receiver: ProcessId): FaultlineError {
    return new FaultlineError(
      'FL708',
      `The process "${this.id}" did not take the event: it would send a message to ${receiver}, which has not confirmed its earlier messages.`,
      `start ${receiver} again, and send the event later. To allow more unconfirmed messages, raise "undeliveredMax" of runProcess.`,
    );
  }

  #enqueue(take: Step['take']): Promise<void> {
    if (this.#isStopped) return Promise.reject(this.#stoppedError());
    return new Promise((resolve, reject) => {
      this.#steps.push({ take, done: resolve, failed: reject });
      void this.#commit();
    });
  }

  /** Takes the waiting steps, stores their result, and only then sends their messages. */
  async #commit(): Promise<void> {
    if (this.#isCommitting) return;
    this.#isCommitting = true;
    let steps: readonly Step[] = [];
    try {
      while (this.#steps.length > 0 && !this.#isStopped) {
        steps = this.#steps;
        this.#steps = [];
        const events: LoggedEvent[] = [];
        const frames: TransportFrame[] = [];
        for (const step of steps) this.#take(step, events, frames);
        const storing = this.#store(events);
        this.#storing = storing;
        const record = await storing;
        if (this.#isStopped) {
          for (const { failed } of steps) failed?.(this.#stoppedError());
          return;
        }
        // Log the events before sending their messages, so that a log shared by all processes has
        // causes before effects.
        for (const event of events) {
          this.#options.onEvent?.(record === undefined ? event : { ...event, record });
        }
        for (const frame of frames) this.#options.transport.send(frame);
        for (const frame of this.#delivery.takeAcknowledgments(this.id)) {
          this.#options.transport.send(frame);
        }
        for (const { done } of steps) done?.();
      }
    } catch (error) {
      for (const { failed } of steps) failed?.(error);
      this.#fail(error);
    } finally {
      this.#isCommitting = false;
    }
  }

  #take({ take }: Step, events: LoggedEvent[], frames: TransportFrame[]): void {
    // An actor may have answered since the last step.
    this.#takeEmitted(events, frames);
    this.#isTaking = true;
    const isTimed = this.#model.time.timeouts === 'timed';
    this.#now = isTimed ? (this.#options.now ?? Date.now)() : undefined;
    const event = take();
    this.#isTaking = false;
    if (event === undefined) return;
    if (event !== null) events.push(this.#now === undefined ? event : { ...event, now: this.#now });
    this.#takeEmitted(events, frames);
    this.#startTimers();
  }

  /**
   * Runs the chart's reaction to an event. If the chart mutates its data in place, which a restart
   * would lose, this throws the same error as `check`.
   */
  #react(event: EventData, react: () => void): void {
    const isFirst = event.type === startType;
    const from = isFirst ? undefined : { snapshot: this.#chart.snapshot };
    const restore = this.#now === undefined ? undefined : stopDateAt(this.#now);
    try {
      react();
    } catch (error) {
      const explained = explain({ chart: this.#machine, from, event }, error);
      throw explained.code === 'FL207' ? explained : error;
    } finally {
      restore?.();
    }
  }

  #takeEmitted(events: LoggedEvent[], frames: TransportFrame[]): void {
    for (const emitted of this.#chart.takeEmitted()) {
      requireStorable(emitted, `the event "${emitted.type}" that ${this.id} emits`);
      if (!('to' in emitted)) {
        events.push({ kind: 'observed', process: this.id, event: emitted });
        continue;
      }
      const { to, ...message } = emitted as EventData & { readonly to: ProcessId };
      requireRequest(this.#model, { ...message, from: this.id, to });
      events.push({ kind: 'sent', process: this.id, message: emitted });
      const frame = this.#isReliable
        ? this.#delivery.send(this.id, to, message)
        : { from: this.id, to, message };
      this.#requireSize(frame);
      frames.push(frame);
    }
  }

  /**
   * Rejects a message that is too large for the transport, which would be resent forever. Its step
   * isn't stored, so nothing is lost.
   */
  #requireSize({ to, message, delivery }: TransportFrame): void {
    const { frameBytesMax } = this.#options.transport;
    if (frameBytesMax === undefined) return;
    const bytes = Buffer.byteLength(JSON.stringify({ from: this.id, to, message, delivery }));
    if (bytes + resentBytesMax <= frameBytesMax) return;
    throw new FaultlineError(
      'FL706',
      `The process "${this.id}" would send "${String(message?.type)}" to ${to} with ${bytes} bytes, but its transport carries at most ${frameBytesMax}.`,
      'send less at once, or raise the limit for all processes: `frameBytesMax` of tcpTransport, `max_payload` of a NATS server.',
    );
  }

  /** Stores what has changed. Returns the number of the record, if there is one. */
  #store(happened: readonly LoggedEvent[]): Promise<number | undefined> {
    return this.#log.store({
      durable: durablePart(this.#chart.state.context as Context, this.#declaration.durable),
      // Events are stored only to complete the log of the run after a crash, so they aren't needed
      // without a log.
      events: this.#options.onEvent === undefined ? [] : happened,
      delivery: this.#isReliable ? this.#delivery : undefined,
      deadlines: this.#timers.takeDeadlines(),
    });
  }

  #receive(frame: TransportFrame): void {
    const { from, message } = frame;
    const isKnown = this.#model.processes.some(({ id }) => id === from);
    if (this.#isStopped || !isKnown) return;
    this.#heardMs.set(from, performance.now());
    // An acknowledgment shows that the receiver is up again, so resend its queued messages at once.
    if (this.#delivery.acknowledge(frame) && this.#resendMs > resendFirstMs) {
      this.#resendMs = resendFirstMs;
      this.#resendAfter(resendFirstMs);
    }
    if (
      message === undefined ||
      this.#steps.length >= (this.#options.waitingMax ?? defaultWaitingMax)
    )
      return;
    const event = { ...message, from };
    this.#steps.push({
      take: () => {
        if (this.#isReliable) {
          // Don't accept a message whose step would send to a receiver that is down and has a full
          // queue. The sender will resend it. If that receiver is up, there will soon be room.
          const full = this.#fullReceiverOn(event);
          if (full !== undefined && !this.#isUp(full)) return undefined;
          if (!this.#delivery.receive(frame)) return undefined;
        }
        if (!this.#isExpected(event)) return undefined;
        this.#react(event, () => this.#chart.receive(event));
        return { kind: 'received', process: this.id, message: event };
      },
    });
    void this.#commit();
  }

  #isUp(process: ProcessId): boolean {
    return performance.now() - (this.#heardMs.get(process) ?? -Infinity) < silentMsMax;
  }

  /**
   * A receiver with a full queue to which the chart would send something on this event, if there is
   * one.
   */
  #fullReceiverOn(event: EventData): ProcessId | undefined {
    const full = this.#delivery.fullReceivers;
    if (full.length === 0) return undefined;
    const receivers = this.#chart.emissionsOn(event).map((emitted) => (emitted as EventData).to);
    return full.find((receiver) => receivers.includes(receiver));
  }

  /** Whether the chart can take a message. */
  #isExpected(event: EventData): boolean {
    if (typeof event.type !== 'string' || isOwnType(event.type)) return false;
    // A reliable network delivers every message, also one that the chart ignores.
    const isHeard = this.#isReliable || hears(this.#declaration.chart, event.type);
    return isHeard && (this.#options.isValid?.(event) ?? true);
  }

  /**
   * Moves a message that the transport can't carry behind the others, so that it doesn't block
   * them.
   */
  #postpone(frame: TransportFrame): void {
    const take = () => {
      this.#delivery.postpone(frame);
      return undefined;
    };
    this.#enqueue(take).catch(() => undefined);
  }

  /** Sends unacknowledged messages again, less and less often while nothing is acknowledged. */
  #resend(): void {
    if (!this.#isReliable || this.#isStopped) return;
    const frames = this.#delivery.unacknowledged(this.id);
    for (const frame of frames) this.#options.transport.send(frame);
    this.#resendMs =
      frames.length === 0 ? resendFirstMs : Math.min(2 * this.#resendMs, resendMaxMs);
    this.#resendAfter(this.#resendMs);
  }

  #resendAfter(delayMs: number): void {
    clearTimeout(this.#resendTimer);
    this.#resendTimer = setTimeout(() => {
      try {
        this.#resend();
      } catch (error) {
        this.#fail(error);
      }
    }, delayMs);
  }

  /**
   * Starts a real timer for each one that the chart has started, and stops those that it has
   * stopped.
   */
  #startTimers(): void {
    const running = this.#chart.state.timers;
    for (const name of this.#chart.takeStarted()) {
      const delayMs = running[name] ?? 0;
      const id = this.#chart.timer(name)?.id ?? name;
      this.#timers.start(name, id, this.#options.delayOf?.(name, delayMs) ?? delayMs);
    }
    this.#timers.keepOnly(running);
  }

  #fire(name: string): LoggedEvent | undefined {
    const timer = this.#chart.timer(name);
    if (timer === undefined || !this.#timers.isOver(name)) return undefined;
    if (this.#fullReceiverOn(timer.event) !== undefined) {
      this.#timers.postpone(name, postponeMs);
      return undefined;
    }
    this.#timers.stop(name);
    this.#react(timer.event, () => this.#chart.fire(name));
    return { kind: 'timer', process: this.id, timer: name };
  }
}
