import { FaultlineError, requireKeys, type ErrorCode, type Keys } from '../../base/errors.ts';
import type { EventData } from '../../engine/system/action.ts';
import { ownFolder } from '../../base/package-files.ts';
import { startTime } from '../../protocol/clock-time.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import type { ProgramHandlers, ProgramHost } from '../../protocol/program.ts';
import { isObject, isPlainObject } from '../../protocol/records.ts';
import { Random } from '../../base/random.ts';
import { Datagrams } from './datagrams.ts';
import { EventLoop, type Pending } from './event-loop.ts';
import type { LoadedModules } from './fresh-modules.ts';
import { runAs } from './globals.ts';
import type {
  Disk,
  Instance,
  InstanceEffect,
  InstanceInput,
  InstanceOutput,
  Packet,
} from './instance.ts';
import type { LiveModel } from './live-model.ts';
import { copyData, findMessageType } from './messages.ts';
import { ProgramWork } from './real-work.ts';
import type { SandboxedCode } from './sandboxed-code.ts';
import { countOpenSteps } from './watchdog.ts';

/** All that the steps of a program may depend on, besides their inputs. */
export interface ProgramSetup {
  readonly live: LiveModel;
  readonly declaration: ProcessDeclaration;
  readonly disk: Disk;
  /** The seed of the program's random numbers. Each start in a run gets a different seed. */
  readonly seed: number;
  readonly isInterleaved: boolean;
  /** How far the program's `Date` is ahead of its clock. */
  readonly dateOffsetMs: number;
  /** Whether the program's console output is printed. */
  readonly mayLog: boolean;
  /** The number of the run's current step, for errors. */
  readonly countSteps: () => number;
}

/** A step that a program has taken. */
export interface LoggedStep {
  readonly number: number;
  readonly input: InstanceInput;
  readonly clockMs: number;
  readonly output: InstanceOutput;
}

/**
 * A step with more clock reads than this, or more than `effectsMax` effects, counts as an endless
 * loop.
 */
const clockReadsMax = 1_000_000;
const effectsMax = 100_000;

const handlerKeys: Keys<ProgramHandlers> = {
  receive: true,
  stimuli: true,
  accepts: true,
  state: true,
  connected: true,
  disconnected: true,
};

/**
 * The user's code, from a start of its process to the next crash. It must run inside `inSandbox`.
 */
export class ProgramInstance implements Instance, SandboxedCode {
  readonly setup: ProgramSetup;
  readonly id: string;
  readonly mayLog: boolean;
  readonly random: Random;
  readonly loop = new EventLoop(this);
  readonly work = new ProgramWork(this);
  readonly datagrams: Datagrams;
  readonly cleanups: (() => unknown)[] = [];
  readonly log: LoggedStep[] = [];
  clockMs = 0;
  hasReadClock = false;
  isStopped = false;
  error: FaultlineError | undefined;
  #handlers: ProgramHandlers | undefined;
  #input: InstanceInput = { kind: 'start' };
  /** The effects of the current step so far. Undefined between steps. */
  #effects: InstanceEffect[] | undefined;
  #thrown: InstanceOutput['thrown'];
  #clockReads = 0;
  #requestCount = 0;
  readonly #requests = new Map<string, (reply: unknown) => void>();
  readonly #calls: Pending[] = [];
  /**
   * The `connected` and `disconnected` notices that arrived before an asynchronous start had
   * returned the handlers.
   */
  readonly #early: (() => void)[] = [];

  constructor(setup: ProgramSetup) {
    this.setup = setup;
    this.id = setup.declaration.id;
    this.mayLog = setup.mayLog;
    this.random = new Random(setup.seed);
    this.datagrams = new Datagrams(this, 49_152 + 100 * setup.live.ids.indexOf(this.id));
    setup.live.running = [...setup.live.running, this];
  }

  step(input: InstanceInput, clockMs: number): InstanceOutput | Promise<InstanceOutput> {
    this.#input = input;
    this.clockMs = clockMs;
    this.#effects = [];
    this.#clockReads = 0;
    countOpenSteps(1);
    if (input.kind !== 'refresh') this.loop.run(() => this.#handle(input));
    return this.loop.isAsync ? this.loop.drain().then(() => this.#endStep()) : this.#endStep();
  }

  stop(): void {
    this.isStopped = true;
    this.loop.stop();
    this.work.stop();
    for (const cleanUp of this.cleanups.splice(0)) cleanUp();
    const { live } = this.setup;
    live.running = live.running.filter((other) => other !== this);
  }

  #handle(input: Exclude<InstanceInput, { readonly kind: 'refresh' }>): unknown {
    if (input.kind === 'deliver' || input.kind === 'stimulus') this.loop.enterPhase('poll');
    switch (input.kind) {
      case 'start': {
        const made = this.setup.declaration.program!.start(this.#makeHost());
        if (!isObject(made) || !('then' in made)) return this.#setHandlers(made);
        return Promise.resolve(made).then((handlers) => {
          this.work.forgetAtomic();
          this.#setHandlers(handlers);
        });
      }
      case 'deliver':
        return this.#receive(input.from, input.packet);
      case 'timeout': {
        const timer = this.loop.nextTimer();
        if (timer === undefined) throw this.differ('another process has cleared its timer');
        return this.loop.fireTimer(timer);
      }
      case 'stimulus':
        return this.#handlers!.stimuli![input.event.type]!(input.event.n as number);
      case 'answer':
        return this.#answer(input.answer.actor);
    }
  }

  /**
   * The operations that can finish in the next step. Calls finish in order, and real I/O in any
   * order.
   */
  #listPending(): readonly Pending[] {
    const pending = this.loop.listPending();
    const [call] = this.#calls;
    return call === undefined ? pending : [call, ...pending];
  }

  #answer(name: string): void {
    const pending = this.#listPending();
    const chosen = pending[uniqueLabels(pending).indexOf(name)];
    if (chosen === undefined) throw this.differ(`it doesn't repeat: "${name}" is not open`);
    chosen.finish();
  }

  #setHandlers(made: unknown = {}): void {
    const fix = 'return { receive: (message, from) => …, stimuli: { name: (n) => … } }.';
    this.#inHarness('the result of its start is invalid', fix, () => {
      if (!isPlainObject(made)) throw new TypeError('it is not an object literal');
      requireKeys('it', made, handlerKeys);
      const { stimuli, ...others } = made;
      if (!isPlainObject(stimuli ?? {})) throw new TypeError('"stimuli" is not an object literal');
      const given = Object.entries(others).filter(([, handler]) => handler !== undefined);
      for (const [name, handler] of [...given, ...Object.entries(stimuli ?? {})]) {
        if (typeof handler !== 'function') throw new TypeError(`"${name}" is not a function`);
      }
    });
    this.#handlers = made as ProgramHandlers;
    for (const notify of this.#early.splice(0)) notify();
  }

  #receive(from: string, packet: Packet): unknown {
    const handlers = this.#handlers;
    switch (packet.kind) {
      case 'message':
        return handlers!.receive?.(copyData(packet.body), from);
      case 'request':
        return Promise.resolve(handlers!.receive?.(copyData(packet.body), from)).then((result) => {
          const body = this.#copy('a reply', result);
          const type = findMessageType(body) ?? `${packet.type} reply`;
          this.#send(from, { kind: 'reply', type, body, id: packet.id });
        });
      case 'reply':
        return this.#requests.get(packet.id)?.(copyData(packet.body));
      case 'datagram':
        return this.datagrams.receive(packet);
      case 'notice':
        if (handlers !== undefined) return handlers[packet.type]?.(from);
        return this.#early.push(() => this.#receive(from, packet));
    }
  }

  #endStep(): InstanceOutput {
    const reads = this.#clockReads;
    let seen: Pick<InstanceOutput, 'context' | 'stimuli'>;
    try {
      if (this.error === undefined) seen = runAs(this, () => this.#inspect());
    } finally {
      countOpenSteps(-1);
    }
    if (this.error !== undefined) throw this.error;
    // Don't warn about I/O that can't be interleaved during an asynchronous start: messages wait
    // for the start anyway.
    if (this.#handlers === undefined) this.work.forgetAtomic();
    this.work.endStep((site) => listUserFrames(site, this.setup.live));
    const next = this.loop.nextTimer();
    const delayMs = Math.trunc(next?.timer.delayMs ?? 0);
    const pending = this.#listPending();
    const isImmediate = delayMs <= 1 && pending.length > 0 && this.#calls.length === 0;
    const output: InstanceOutput = {
      effects: this.#effects!,
      thrown: this.#thrown,
      context: seen!.context,
      timers:
        next === undefined
          ? []
          : [{ name: String(delayMs), delayMs, dueMs: next.dueMs, isImmediate }],
      stimuli: seen!.stimuli,
      answers:
        pending.length === 0
          ? []
          : uniqueLabels(pending).map((actor) => ({ actor, outcome: 'done' })),
      isVolatile: this.#clockReads > reads,
    };
    this.#effects = undefined;
    const { clockMs } = this;
    this.log.push({ number: this.setup.countSteps(), input: this.#input, clockMs, output });
    return output;
  }

  /**
   * Reads the program's state and enabled stimuli. After an uncaught error, the state may be
   * inconsistent, so the previous state is returned.
   */
  #inspect(): Pick<InstanceOutput, 'context' | 'stimuli'> {
    const handlers = this.#handlers;
    if (handlers === undefined || this.#thrown !== undefined) {
      return { context: this.log.at(-1)?.output.context, stimuli: [] };
    }
    const fix =
      'correct the function so that it works after every step, as in state: () => ({ term, log }).';
    const context = this.#inHarness('its state() fails', fix, () => {
      const copy = handlers.state === undefined ? {} : copyData(handlers.state());
      if (isPlainObject(copy)) return copy;
      throw new TypeError('its result is not a record');
    });
    const stimuli: EventData[] = [];
    this.#inHarness('its accepts() fails', 'correct it: it must work after every step.', () => {
      for (const type in handlers.stimuli) {
        if (handlers.accepts === undefined || handlers.accepts(type)) stimuli.push({ type });
      }
    });
    return { context, stimuli };
  }

  /**
   * The program's `state` function, whose source code shows which keys it returns. Undefined until
   * the start has finished.
   */
  get stateFunction(): (() => unknown) | undefined {
    return this.#handlers && (Reflect.get(this.#handlers, 'state') ?? (() => ({})));
  }

  get awaitsConnections(): boolean {
    return this.#handlers?.connected !== undefined;
  }

  get hasFailed(): boolean {
    return this.#thrown !== undefined || this.error !== undefined;
  }

  isLoading(): boolean {
    if (this.#handlers !== undefined || this.#thrown !== undefined) return false;
    const awaited = this.#listPending().length + this.#requests.size + this.datagrams.sockets.size;
    return awaited === 0 && this.loop.nextTimer() === undefined;
  }

  #makeHost(): ProgramHost {
    const { live, declaration } = this.setup;
    const { id, index, role } = declaration;
    const disk = new Map(this.setup.disk);
    const loaded: LoadedModules = new Map();
    const write = (key: string, given: unknown) => {
      const value = this.#copy('a stored value', given);
      if (value === undefined) disk.delete(key);
      else disk.set(key, value);
      this.addEffect({ kind: 'write', key, value });
    };
    return {
      id,
      index,
      peers: live.model.processes.flatMap((one) =>
        one.role === role && one.id !== id ? one.id : [],
      ),
      send: (to, message) => {
        const type = this.nameMessage(message, 'message');
        this.#send(to, { kind: 'message', type, body: this.#copy('a message', message) });
      },
      request: (to, message, timeoutMs) => this.#request(to, message, timeoutMs) as Promise<never>,
      storage: {
        get: (key) => copyData(disk.get(key)) as never,
        set: write,
        delete: (key) => write(key, undefined),
        keys: () => [...disk.keys()],
      },
      call: (label, work) => {
        if (typeof label !== 'string') {
          throw this.#fail('FL223', 'it makes a call without a label', "write call('save', work).");
        }
        return this.#call(label).then(work && (() => this.work.runInCall(work))) as never;
      },
      observe: (given) => {
        const event = this.#copy('an observation', given) as EventData | undefined;
        if (typeof event?.type === 'string') return this.addEffect({ kind: 'observe', event });
        throw this.#fail('FL223', 'an observation has no type', "write observe({ type: '…' }).");
      },
      load: (specifier) =>
        this.#inHarness(
          `it can't load "${specifier}"`,
          'name an installed package or a file that loads without errors and has no top-level `await`.',
          () => live.modules.load(role, specifier, loaded) as never,
        ),
    };
  }

  #call(label: string): Promise<void> {
    return new Promise((resolve) => {
      const finish = () => {
        this.loop.enterPhase('poll');
        this.#calls.shift();
        resolve();
      };
      this.#calls.push({ label, finish });
    });
  }

  #request(to: string, message: unknown, timeoutMs = Infinity): Promise<unknown> {
    // The id includes the seed, which differs for each start, so that a late reply can't resolve a
    // request made after a restart.
    const id = `${this.setup.seed} ${this.#requestCount++}`;
    const type = this.nameMessage(message, 'request');
    this.#send(to, { kind: 'request', type, body: this.#copy('a message', message), id });
    return new Promise((resolve, reject) => {
      const giveUp = () => {
        this.#requests.delete(id);
        const error = new Error(`${to} has not replied to "${type}" within ${timeoutMs} ms.`);
        reject(Object.assign(error, { name: 'TimeoutError' }));
      };
      const timer = timeoutMs < 2 ** 31 ? setTimeout(giveUp, timeoutMs) : undefined;
      this.#requests.set(id, (reply) => {
        this.#requests.delete(id);
        clearTimeout(timer);
        resolve(reply);
      });
    });
  }

  #send(to: string, packet: Packet): void {
    const { ids } = this.setup.live;
    if (ids.includes(to)) return this.addEffect({ kind: 'send', to, packet });
    const problem = `it sends a message to ${JSON.stringify(to)}, which is not a process`;
    throw this.#fail('FL201', problem, `name the receiver first: ${ids.join(', ')}.`);
  }

  /** The type of a message that this program sends. */
  nameMessage(message: unknown, otherwise: string): string {
    const { typeOf } = this.setup.declaration.program!;
    const fix = 'let it accept every message that the role sends.';
    const named = typeOf && this.#inHarness('its typeOf() fails', fix, () => typeOf(message));
    return String(named ?? findMessageType(message) ?? otherwise);
  }

  addEffect(effect: InstanceEffect): void {
    // An uncaught error ends a real process at once.
    if (this.#thrown !== undefined) return;
    if (this.#effects === undefined) {
      this.setup.live.strayError ??= this.differ('it acts outside of its own steps');
    } else if (this.#effects.push(effect) > effectsMax) {
      throw this.stall('it keeps sending or writing');
    }
  }

  noteThrown(error: unknown, isRejection = false): void {
    this.#thrown ??= { error, isRejection };
  }

  readDate(): number {
    this.hasReadClock = true;
    this.#clockReads += 1;
    if (this.#clockReads < clockReadsMax)
      return Math.floor(startTime + this.setup.dateOffsetMs + this.clockMs);
    throw this.stall('it keeps reading the clock');
  }

  readUptime(): number {
    this.readDate();
    return this.clockMs - (this.log[0]?.clockMs ?? this.clockMs);
  }

  #copy(what: string, value: unknown): unknown {
    const fix = 'pass on only JSON, text or bytes.';
    return this.#inHarness(`${what} can't be copied`, fix, () => copyData(value));
  }

  /**
   * Runs code that connects the program to the test, such as `state()`. Its errors are reported as
   * mistakes in the test, not as bugs of the program.
   */
  #inHarness<Result>(problem: string, fix: string, code: () => Result): Result {
    try {
      return code();
    } catch (cause) {
      const own = cause instanceof FaultlineError ? cause : undefined;
      const reason = own?.problem ?? String(isObject(cause) ? cause.message : cause);
      throw this.#fail('FL223', `${problem}: ${reason.replace(/\.$/, '')}`, own?.fix ?? fix, cause);
    }
  }

  refuse(what: string): FaultlineError {
    const fix =
      "give the code a transport that calls the program's `send` or `request`, and a disk that uses its `storage`.";
    return this.#fail('FL221', `it ${what}`, fix);
  }

  stall(why: string): FaultlineError {
    const fix =
      'make the code wait with a timer: during a step, the clock stands still and no message arrives.';
    return this.#fail('FL222', `the step never ends, because ${why}`, fix);
  }

  /** Makes the error for a step that depends on more than its inputs. */
  differ(how: string): FaultlineError {
    const fix =
      'if processes or runs share a variable or a file, declare it inside the program, or load its module with the program\'s `load`. If a library keeps the real clock or random numbers, import "faultline/testing" before it.';
    return this.#fail('FL220', how, fix);
  }

  #fail(code: ErrorCode, problem: string, fix: string, cause?: unknown): FaultlineError {
    const { countSteps, live } = this.setup;
    const step = `In step ${countSteps()}, when ${this.id} ${describeInput(this.#input)}`;
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 30;
    const frames = runAs(null, () => listUserFrames(cause ?? new Error(), live));
    Error.stackTraceLimit = stackTraceLimit;
    const text = [`${step}, ${problem}.`, ...frames.slice(0, 3)].join('\n');
    return (this.error ??= new FaultlineError(code, text, fix));
  }
}

/**
 * The lines of an error's stack that are in the user's code or in a package, up to the start of the
 * step.
 */
export function listUserFrames(error: unknown, { modules }: LiveModel): readonly string[] {
  const stack = isObject(error) && typeof error.stack === 'string' ? error.stack : '';
  const isOwn = (line: string) =>
    [ownFolder, encodeURI(ownFolder), '/fast-check/'].some((own) => line.includes(own));
  return modules
    .mapStack(stack)
    .split('\n')
    .filter((line) => /^\s+at .*[\\/].*:\d+/.test(line) && !/[( ]node:/.test(line) && !isOwn(line));
}

/** The labels, with a number after each repetition: `fs.stat`, `fs.stat #2`. */
function uniqueLabels(pending: readonly Pending[]): readonly string[] {
  if (pending.length === 1) return [pending[0]!.label];
  const counts = new Map<string, number>();
  return pending.map(({ label }) => {
    const count = (counts.get(label) ?? 0) + 1;
    counts.set(label, count);
    return count === 1 ? label : `${label} #${count}`;
  });
}

function describeInput(input: InstanceInput): string {
  switch (input.kind) {
    case 'start':
      return 'starts';
    case 'deliver':
      return `receives "${input.packet.type}" from ${input.from}`;
    case 'timeout':
      return `times out after ${input.timer.name} ms`;
    case 'stimulus':
      return `gets the stimulus "${input.event.type}"`;
    case 'answer':
      return `finishes the call "${input.answer.actor}"`;
    case 'refresh':
      return 'is asked for its state';
  }
}
