import type { Implementation, ProcessStep } from 'faultline/testing';
import { deepStrictEqual } from 'node:assert';

/** A message with its receiver. */
export interface Outgoing {
  readonly type: string;
  readonly to: string;
  readonly [field: string]: unknown;
}

/** The network, timers and disk of a process. */
export class Host<Saved> {
  sent: Outgoing[] = [];
  /** The timers that were started since the last comparison. */
  readonly started = new Set<string>();
  timers: { readonly name: string; readonly callback: () => void }[] = [];
  disk: Saved | undefined;

  send(message: Outgoing): void {
    this.sent.push(message);
  }

  save(saved: Saved): void {
    this.disk = JSON.parse(JSON.stringify(saved)) as Saved;
  }

  /** Starts a timer. Returns the function that cancels it. */
  startTimer(name: string, callback: () => void): () => void {
    const cancel = () => void (this.timers = this.timers.filter((other) => other !== timer));
    const timer = {
      name,
      callback: () => {
        cancel();
        callback();
      },
    };
    this.timers.push(timer);
    this.started.add(name);
    return cancel;
  }
}

/** What the adapter needs of a class. Each class has its own types of events. */
interface Process {
  receive(event: never): void;
  /** The fields that it shares with the context of its chart. */
  readonly fields?: object;
}

/**
 * Adapts a class that runs on a {@link Host}. It restarts from its own disk, and its messages, timers and
 * `fields` are compared.
 */
export function adapt(create: (input: never, host: Host<never>) => Process): Implementation {
  let host = new Host<never>();
  let process: Process;
  const shorten = (timer: string) => timer.split(' in ')[0]!;
  const runningTimers = () => host.timers.map(({ name }) => name);
  return {
    start: (input: { readonly recovered?: unknown }) => {
      const { disk } = host;
      host = new Host();
      if (input.recovered !== undefined) host.disk = disk;
      process = create(input as never, host);
    },
    receive: (event) => process.receive(event as never),
    fire: (timer) => host.timers.find(({ name }) => name === shorten(timer))!.callback(),
    crash: () => undefined,
    runningTimers,
    look: ({ state, emitted, started }: ProcessStep) => {
      if (state === undefined) return;
      deepStrictEqual(
        host.sent.splice(0),
        emitted.filter((event) => 'to' in event),
      );
      const context = state.context as Readonly<Record<string, unknown>>;
      for (const [name, value] of Object.entries(process.fields ?? {})) {
        deepStrictEqual({ [name]: value as unknown }, { [name]: context[name] });
      }
      const restarted = runningTimers().filter((name) => host.started.has(name));
      host.started.clear();
      for (const timer of started.map(shorten)) {
        if (!restarted.includes(timer)) throw new Error(`It didn't start "${timer}".`);
      }
    },
  };
}
