/**
 * Starts modules of Faultline in guarded processes, which end with this one. Such a module imports
 * `guarded-child.ts` first.
 *
 * A guarded process may not start another one, so it asks its parent, which relays the messages in
 * both directions.
 */
import { fork, type ChildProcess, type ForkOptions } from 'node:child_process';
import { rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import type { Duplex, Readable } from 'node:stream';
import { modulePath, type AddressedModule } from '../../../base/package-files.ts';
import { guard, type BlockedAttempt } from '../guard.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { serveCommandFiles } from './command-files.ts';
import { commandFilesFd, reportsFd } from './descriptors.ts';
import { compileCacheFolder, permissionFlags } from './permissions.ts';

/** What to start. */
export interface ModuleRequest extends Pick<ForkOptions, 'timeout' | 'serialization'> {
  readonly module: AddressedModule;
  readonly argv: readonly string[];
  /**
   * The standard input of the process. Use it for lists: a command line of Windows has at most
   * 32,767 characters.
   */
  readonly input?: string | undefined;
  /**
   * What happens to the process's output. With `command`, the process takes over the terminal, and
   * may write the command's files.
   */
  readonly output: 'collected' | 'ignored' | 'command';
  /** See `guard.guardsOnlyFiles`. */
  readonly guardsOnlyFiles?: boolean;
}

/** What a process reports. `memory` comes several times a second, and `end` comes last. */
export type ModuleEvent =
  | { readonly kind: 'message'; readonly message: unknown }
  | { readonly kind: 'memory'; readonly bytes: number }
  | { readonly kind: 'attempt'; readonly attempt: BlockedAttempt }
  | ModuleEnd;

/** How a process has ended. */
export interface ModuleEnd {
  readonly kind: 'end';
  /** Null if a signal has ended it. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** Why the process couldn't be started. */
  readonly error?: Error | undefined;
}

/** A process that has been started. */
export interface RunningModule {
  /** @throws Error if the message can't be serialized. */
  readonly send: (message: object | string) => void;
  readonly kill: () => void;
}

type Listener = (event: ModuleEvent) => void;

/**
 * Starts a module in a guarded process.
 *
 * @throws FaultlineError `FL604` if its private folder can't be created.
 */
export function startModule(request: ModuleRequest, onEvent: Listener): RunningModule {
  return guard.isOn ? startThroughParent(request, onEvent) : startHere(request, onEvent);
}

/** For each running process, a function that kills it and removes its private folder. */
const cleanups = new Set<() => void>();
process.on('exit', () => cleanups.forEach((cleanUp) => cleanUp()));

function startHere(request: ModuleRequest, onEvent: Listener): RunningModule {
  const folder = makePrivateFolder(request);
  const child = forkGuarded(request, folder);
  const running: RunningModule = {
    send: (message) => void (child.connected && child.send(message, () => undefined)),
    kill: () => void child.kill('SIGKILL'),
  };
  const relayed = new Map<number, RunningModule>();
  const cleanUp = () => {
    cleanups.delete(cleanUp);
    for (const one of [running, ...relayed.values()]) one.kill();
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  };
  cleanups.add(cleanUp);
  const output = { stdout: '', stderr: '' };
  const end = (code: number | null, error?: Error) => {
    if (!cleanups.has(cleanUp)) return;
    cleanUp();
    onEvent({ kind: 'end', code, ...output, error });
  };
  child.on('error', (error) => end(null, error)).on('close', (code) => end(code));
  if (child.pid === undefined) return running;
  // A child may end without reading its input.
  child.stdin?.on('error', () => undefined).end(request.input);
  for (const name of ['stdout', 'stderr'] as const) {
    child[name]?.setEncoding('utf8').on('data', (text: string) => (output[name] += text));
  }
  child.on('message', (message) => {
    if (isRelayed<RelayRequest>(message)) serveRelay(message, running, relayed);
    else onEvent({ kind: 'message', message });
  });
  readReports(child.stdio[reportsFd] as Readable, onEvent);
  if (request.output === 'command') serveCommandFiles(child.stdio.at(commandFilesFd) as Duplex);
  return running;
}

function makePrivateFolder({ module }: ModuleRequest): string | undefined {
  try {
    return resolve(temporaryFolder('faultline-private-'));
  } catch (error) {
    // A pool worker can do without a private folder if it only loads a bundled spec.
    if (module === 'cli/pool/worker') return undefined;
    throw error;
  }
}

function forkGuarded(request: ModuleRequest, folder: string | undefined): ChildProcess {
  const { module, argv, input, output, timeout, serialization } = request;
  const stdin = input === undefined ? 'ignore' : 'pipe';
  const stdio: Record<ModuleRequest['output'], ForkOptions['stdio']> = {
    collected: [stdin, 'pipe', 'pipe', 'ipc', 'pipe'],
    ignored: [stdin, 'ignore', 'ignore', 'ipc', 'pipe'],
    command: ['inherit', 'inherit', 'inherit', 'ipc', 'pipe', 'pipe'],
  };
  const temporary = folder && { TMPDIR: folder, TEMP: folder, FAULTLINE_PRIVATE_FOLDER: folder };
  return fork(modulePath(module), argv, {
    execArgv: [...process.execArgv, ...permissionFlags(folder, request.guardsOnlyFiles)],
    env: { ...process.env, ...temporary, NODE_COMPILE_CACHE: compileCacheFolder() },
    stdio: stdio[output],
    killSignal: 'SIGKILL',
    timeout,
    serialization,
  });
}

function readReports(reports: Readable, onEvent: Listener): void {
  createInterface(reports)
    .on('error', () => undefined)
    .on('line', (line) => {
      const report = JSON.parse(line) as number | BlockedAttempt;
      if (typeof report === 'number') onEvent({ kind: 'memory', bytes: report });
      else onEvent({ kind: 'attempt', attempt: report });
    });
}

/** What a guarded process asks its parent to do with the process that has the number `relayId`. */
type RelayRequest = { readonly relayId: number } & (
  | { readonly kind: 'start'; readonly request: ModuleRequest }
  | { readonly kind: 'send'; readonly message: object | string }
  | { readonly kind: 'kill' }
);

interface RelayReply {
  readonly relayId: number;
  readonly kind: 'event';
  readonly event: ModuleEvent;
}

function isRelayed<Message>(message: unknown): message is Message {
  return typeof message === 'object' && message !== null && 'relayId' in message;
}

function serveRelay(
  asked: RelayRequest,
  asker: RunningModule,
  relayed: Map<number, RunningModule>,
): void {
  const { relayId } = asked;
  switch (asked.kind) {
    case 'start': {
      const started = startHere(asked.request, (event) => {
        if (event.kind === 'end') relayed.delete(relayId);
        asker.send({ relayId, kind: 'event', event } satisfies RelayReply);
      });
      relayed.set(relayId, started);
      return;
    }
    case 'send':
      return relayed.get(relayId)?.send(asked.message);
    case 'kill':
      return relayed.get(relayId)?.kill();
  }
}

/** The listeners of the processes that the parent runs for this one, by their numbers. */
const relayListeners = new Map<number, Listener>();
let relayCount = 0;

function startThroughParent(request: ModuleRequest, onEvent: Listener): RunningModule {
  if (relayCount === 0) {
    process.on('message', (reply) => {
      if (isRelayed<RelayReply>(reply)) relayListeners.get(reply.relayId)?.(reply.event);
    });
  }
  relayCount += 1;
  const relayId = relayCount;
  // This timer keeps the process alive, which the channel to the parent doesn't do.
  const keepAlive = setInterval(() => undefined, 60_000);
  relayListeners.set(relayId, (event) => {
    if (event.kind === 'end') {
      clearInterval(keepAlive);
      relayListeners.delete(relayId);
    }
    onEvent(event);
  });
  const ask = (asked: RelayRequest) => void process.send!(asked, () => undefined);
  ask({ relayId, kind: 'start', request });
  return {
    send: (message) => ask({ relayId, kind: 'send', message }),
    kill: () => ask({ relayId, kind: 'kill' }),
  };
}
