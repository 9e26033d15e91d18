import { fork, spawn, type ChildProcess } from 'node:child_process';
import { FaultlineError } from '../base/errors.ts';
import { Random } from '../base/random.ts';
import type { Model } from '../protocol/model.ts';
import { nonceType, type ProcessId } from '../protocol/role.ts';
import type { LoggedEvent } from '../traces/logs/logged-event.ts';
import type { ChaosEvent } from './chaos.ts';
import type { FromChild, ToChild } from './child-process.ts';
import { timeoutMsMax } from './process-timers.ts';
import type { TransportFrame } from './transport.ts';

/** The options of {@link runProtocol}. */
export interface ProtocolRunOptions {
  readonly model: Model;
  readonly durationMs: number;
  /** Determines the delays of messages and the choice of stimuli. */
  readonly seed: number;
  /** Made by `planChaos`. */
  readonly chaos: readonly ChaosEvent[];
  /** The milliseconds between stimuli. */
  readonly stimulusEveryMs: number;
  /** The module that starts a process and calls `runChildProcess`, and its arguments. */
  readonly childModule: string;
  readonly childArguments: (process: ProcessId) => readonly string[];
  /** Receives the events of all processes, causes before effects. */
  readonly onEvent: (event: LoggedEvent) => void;
  /** Called when a fault begins, and again when it ends. */
  readonly onChaos: (event: ChaosEvent, isOver: boolean) => void;
  /** Ends the run early. */
  readonly signal?: AbortSignal;
}

const messageDelayMsMax = 5;
const slowDelayMs = 300;
const startMsMax = 60_000;
/** The exit code of a process that Ctrl-C has ended on Windows, which reports no signal for it. */
const windowsCtrlCCode = 0xc000013a;
/**
 * How many messages wait for a process that is stopped. Further ones are lost, as in a real
 * network.
 */
const waitingMax = 500;

/**
 * Runs each process of a protocol as a process of the operating system, delivers their messages,
 * and causes faults.
 *
 * @returns When the run is over and all processes have ended.
 * @throws FaultlineError `FL704` if a process can't start, or fails.
 */
export async function runProtocol(options: ProtocolRunOptions): Promise<void> {
  const run = new ProtocolRun(options);
  try {
    await run.start();
    await run.untilEnd();
  } finally {
    await run.stop();
  }
}

class ProtocolRun {
  readonly #options: ProtocolRunOptions;
  readonly #random: Random;
  readonly #children = new Map<ProcessId, ChildProcess>();
  readonly #guard = startGuard();
  /** How many messages each process has not taken yet. */
  readonly #waiting = new WeakMap<ChildProcess, number>();
  readonly #timers = new Set<NodeJS.Timeout>();
  readonly #cut = new Set<ChaosEvent>();
  readonly #slow = new Set<ChaosEvent>();
  #isOver = false;
  #fail: (error: Error) => void = () => undefined;
  readonly #failed = new Promise<never>((_, reject) => {
    this.#fail = reject;
  });

  constructor(options: ProtocolRunOptions) {
    this.#options = options;
    this.#random = new Random(options.seed);
    this.#failed.catch(() => undefined);
  }

  async start(): Promise<void> {
    await Promise.all(this.#options.model.processes.map(({ id }) => this.#startProcess(id)));
    for (const event of this.#options.chaos) {
      this.#after(event.fromMs, () => {
        this.#begin(event);
      });
      this.#after(event.toMs, () => {
        this.#end(event);
      });
    }
    this.#stimulate();
  }

  untilEnd(): Promise<unknown> {
    const { durationMs, signal } = this.#options;
    const over = new Promise<void>((resolve) => {
      this.#after(durationMs, resolve);
      if (signal?.aborted === true) resolve();
      signal?.addEventListener('abort', () => {
        resolve();
      });
    });
    return Promise.race([over, this.#failed]);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    for (const timer of this.#timers) clearTimeout(timer);
    await Promise.all([...this.#children.values()].map(kill));
    this.#guard.kill('SIGKILL');
  }

  #after(ms: number, act: () => void): NodeJS.Timeout {
    const timer = setTimeout(
      () => {
        this.#timers.delete(timer);
        if (ms > timeoutMsMax) this.#after(ms - timeoutMsMax, act);
        else act();
      },
      Math.min(ms, timeoutMsMax),
    );
    this.#timers.add(timer);
    return timer;
  }

  async #startProcess(id: ProcessId): Promise<void> {
    const { childModule, childArguments } = this.#options;
    const child = fork(childModule, childArguments(id), {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    this.#children.set(id, child);
    this.#tellGuard();
    await new Promise<void>((resolve, reject) => {
      const fail = (why: string) => {
        const error = new FaultlineError(
          'FL704',
          `The process "${id}" ${why}`,
          'correct the chart or the spec; `faultline check` finds most errors in them.',
        );
        reject(error);
        this.#fail(error);
      };
      const timer = this.#after(startMsMax, () => {
        reject(
          new FaultlineError(
            'FL704',
            `The process "${id}" did not start.`,
            'try again on a machine that is less busy.',
          ),
        );
      });
      const settle = () => {
        clearTimeout(timer);
        resolve();
      };
      child.on('message', (message: FromChild) => {
        if (message.kind === 'ready') settle();
        else if (message.kind === 'event') this.#options.onEvent(message.event);
        else if (message.kind === 'frame') this.#deliver(message.frame);
        else fail(`failed: ${message.message}`);
      });
      // By the time of `disconnect`, all earlier messages of the child have arrived.
      child.on('disconnect', () => {
        if (!this.#isOver) this.#options.onEvent({ kind: 'crashed', process: id });
      });
      child.on('exit', (code) => {
        // A fault can kill the child before it has started.
        if (code === null || code === windowsCtrlCCode) settle();
        else if (!this.#isOver && this.#children.get(id) === child)
          fail(`ended with code ${code}.`);
      });
    });
  }

  #tellGuard(): void {
    const pids = [...this.#children.values()].flatMap(({ pid }) => pid ?? []);
    this.#guard.stdin?.write(`${pids.join(' ')}\n`);
  }

  #tell(id: ProcessId, message: ToChild): void {
    const child = this.#children.get(id);
    if (child?.connected !== true) return;
    const waiting = this.#waiting.get(child) ?? 0;
    if (waiting >= waitingMax) return;
    this.#waiting.set(child, waiting + 1);
    child.send(message, () => {
      this.#waiting.set(child, (this.#waiting.get(child) ?? 1) - 1);
    });
  }

  /** Delivers a frame after a short random delay, unless a partition is in the way. */
  #deliver(frame: TransportFrame): void {
    const isBetween = ({ processes }: ChaosEvent) =>
      processes.includes(frame.from) && processes.includes(frame.to);
    const isSlow = [...this.#slow].some(isBetween);
    this.#after(this.#random.fraction() * messageDelayMsMax + (isSlow ? slowDelayMs : 0), () => {
      const isCut = [...this.#cut].some(
        ({ processes }) => processes.includes(frame.from) !== processes.includes(frame.to),
      );
      if (!isCut) this.#tell(frame.to, { kind: 'frame', frame });
    });
  }

  #stimulate(): void {
    const all = this.#options.model.processes.flatMap(({ id, stimuli, chooseStimuli }) => {
      // Let the process choose the stimulus. The choice depends on its local state, and JSON
      // couldn't carry a stimulus that contains a Set.
      if (chooseStimuli !== undefined) return { id, fraction: this.#random.fraction() };
      return stimuli.flatMap(({ type }, index) =>
        type === nonceType ? [] : { id, fraction: (index + 0.5) / stimuli.length },
      );
    });
    const chosen = all[Math.floor(this.#random.fraction() * all.length)];
    if (chosen === undefined) return;
    this.#tell(chosen.id, { kind: 'choice', fraction: chosen.fraction });
    this.#after(this.#options.stimulusEveryMs, () => {
      this.#stimulate();
    });
  }

  #begin(event: ChaosEvent): void {
    this.#options.onChaos(event, false);
    if (event.kind === 'partition') this.#cut.add(event);
    else if (event.kind === 'slow') this.#slow.add(event);
    else {
      for (const id of event.processes) {
        const child = this.#children.get(id);
        if (event.kind === 'crash') this.#children.delete(id);
        child?.kill(event.kind === 'crash' ? 'SIGKILL' : 'SIGSTOP');
      }
    }
  }

  #end(event: ChaosEvent): void {
    this.#options.onChaos(event, true);
    this.#cut.delete(event);
    this.#slow.delete(event);
    for (const id of event.processes) {
      if (event.kind === 'pause') this.#children.get(id)?.kill('SIGCONT');
      // The end of another crash may have restarted the process already.
      if (event.kind === 'crash' && !this.#children.has(id)) {
        this.#startProcess(id).catch((error: unknown) => {
          this.#fail(error as Error);
        });
      }
    }
  }
}

/**
 * Starts a shell that kills the child processes once this program has ended, even if it was killed.
 * A stopped or busy child wouldn't notice that. The shell reads lists of process ids, one on each
 * line, and uses the last list.
 */
function startGuard(): ChildProcess {
  const script = "trap '' INT TERM HUP; while read -r line; do pids=$line; done; kill -9 $pids";
  const guard = spawn('/bin/sh', ['-c', script], { stdio: ['pipe', 'ignore', 'ignore'] });
  // Without a shell, processes still end by themselves unless they are stopped or busy.
  guard.on('error', () => undefined);
  guard.stdin.on('error', () => undefined);
  return guard;
}

/** Ends a process, also one that is stopped, and waits until it is gone. */
function kill(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return Promise.resolve();
  return new Promise((resolve) => {
    child.on('exit', () => {
      resolve();
    });
    child.kill('SIGKILL');
  });
}
