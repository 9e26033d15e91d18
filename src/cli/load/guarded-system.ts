// What guarded code gets instead of processes, threads, the network and native addons. Nothing here
// throws, because a function that also opens a connection must still return its machine. Failures
// arrive later, as they do when a server is down.
import childProcess, { type ChildProcess } from 'node:child_process';
import dgram from 'node:dgram';
import { subscribe } from 'node:diagnostics_channel';
import { EventEmitter } from 'node:events';
import nodeModule from 'node:module';
import net from 'node:net';
import { basename, resolve } from 'node:path';
import { PassThrough } from 'node:stream';
import threads from 'node:worker_threads';
import { transform } from 'esbuild';
import { standIn } from '../../check/machine/stand-in.ts';
import { clocksStandStill } from '../../protocol/without-clock.ts';
import { near } from '../failure.ts';
import { guard, isInFactory, isStubbed, type BlockedAttempt } from './guard.ts';
import { callBack, intercept, noteAttempt, type Replacement } from './guarded-calls.ts';
import { noteFailedAttempt } from './interference.ts';
import { dropCachePermission, dropSystemPermissions } from './processes/permissions.ts';

let installed: Promise<void> | undefined;

/**
 * Installs the sandbox's stubs in a guarded process, and does nothing in any other. Call it before
 * loading any of the user's files, which may save references to Node's functions.
 */
export async function installGuard(): Promise<void> {
  if (guard.isOn) await (installed ??= install());
}

async function install(): Promise<void> {
  // Start esbuild's child process now, while starting processes is still allowed. If that fails,
  // the first build reports it.
  void (async () => transform(''))().catch(() => undefined);
  dropCachePermission();
  if (!guard.guardsOnlyFiles) dropSystemPermissions();
  const { guardFiles, guardOpenFiles } = await import('./guarded-files.ts');
  await guardOpenFiles();
  guardFiles();
  guardProcesses();
  guardThreads();
  guardSockets();
  guardAddons();
  nodeModule.syncBuiltinESMExports();
  reportRefusals();
}

type Refusal = readonly [BlockedAttempt['kind'], action: (resource: string) => string];

/** How to report a call that Node has refused, by the name of its diagnostics channel. */
const refusals: Readonly<Record<string, Refusal>> = {
  fs: ['file', (path) => (path ? `write "${near(resolve(path)) || '.'}"` : 'change files')],
  net: ['network', (address) => (address === '' ? 'use the network' : `reach "${address}"`)],
  child: ['process', (program) => `start "${program}"`],
  worker: ['process', () => 'start a thread'],
  addon: ['addon', () => 'load a native addon'],
  ffi: ['addon', () => 'call a native library'],
  wasi: ['addon', () => 'run a WASI program'],
};

function reportRefusals(): void {
  for (const [name, [kind, action]] of Object.entries(refusals)) {
    subscribe(`node:permission-model:${name}`, (refused) => {
      const { resource, drop } = refused as { readonly resource: string; readonly drop?: true };
      if (!isStubbed() || drop) return;
      noteFailedAttempt();
      noteAttempt(kind, action(resource));
    });
  }
}

/**
 * Replaces a function for sandboxed code. The original still runs while `guard.guardsOnlyFiles` is
 * set.
 */
function interceptSystem(owner: object, name: string, replacement: Replacement): void {
  intercept(owner, name, (given, original, self) => {
    if (!guard.guardsOnlyFiles) return replacement(given, original, self);
    guard.hasUsedSystem = true;
    return original(...given);
  });
}

function blocked(action: string): Error {
  return Object.assign(new Error(`Faultline has blocked an attempt to ${action}.`), {
    code: 'EACCES',
  });
}

function guardProcesses(): void {
  const note = (program: unknown) => noteAttempt('process', `start "${String(program)}"`);
  // `spawn`, `exec`, `execFile`, `fork` and `cluster` all come here.
  interceptSystem(
    childProcess.ChildProcess.prototype,
    'spawn',
    ([options], _, child: ChildProcess) => {
      const { file, args = [] } = options as { file: string; args?: readonly string[] };
      const program = args[1] === '-c' ? args[2] : file;
      note(program);
      const stdio = [new PassThrough(), new PassThrough().end(), new PassThrough().end()];
      const [stdin, stdout, stderr] = stdio;
      Object.assign(child, { stdio, stdin, stdout, stderr, send: () => false, kill: () => false });
      setImmediate(() => child.emit('error', blocked(`start "${program}"`)));
      setImmediate(() => child.emit('close', 1, null));
    },
  );
  const noOutput = (given: readonly unknown[]) => {
    note(given[0]);
    const encodings = given.map((one) => (one as { encoding?: string } | undefined)?.encoding);
    return encodings.some((name) => Buffer.isEncoding(name ?? '')) ? '' : Buffer.alloc(0);
  };
  interceptSystem(childProcess, 'execSync', noOutput);
  interceptSystem(childProcess, 'execFileSync', noOutput);
  interceptSystem(childProcess, 'spawnSync', (given) => {
    const stdout = noOutput(given);
    return {
      pid: 0,
      status: 0,
      signal: null,
      stdout,
      stderr: stdout,
      output: [null, stdout, stdout],
    };
  });
  // The permission model doesn't cover signals.
  interceptSystem(process, 'kill', ([pid, signal], kill) => {
    if (pid === process.pid || signal === 0) return kill(pid, signal);
    noteAttempt('process', `send a signal to process ${String(pid)}`);
    return true;
  });
}

function guardThreads(): void {
  const action = 'start a thread';
  interceptSystem(threads, 'Worker', () => {
    noteAttempt('process', action);
    const ignore = () => undefined;
    const worker = Object.assign(new EventEmitter(), {
      postMessage: ignore,
      ref: ignore,
      unref: ignore,
      terminate: () => Promise.resolve(1),
      stdin: new PassThrough(),
      stdout: new PassThrough(),
      stderr: new PassThrough(),
    });
    setImmediate(() => worker.emit('exit', 1));
    setImmediate(() => worker.emit('error', blocked(action)));
    return worker;
  });
  interceptSystem(nodeModule, 'register', () => noteAttempt('process', action));
}

/** TLS, HTTP, HTTP/2, `fetch` and `WebSocket` all use the sockets of `node:net`. */
function guardSockets(): void {
  interceptSystem(net.Socket.prototype, 'connect', (given, _, socket: net.Socket) => {
    const action = `connect to "${addressIn(given.flat())}"`;
    noteAttempt('network', action);
    // Mark the socket as connecting, so that it buffers writes instead of failing at once.
    Reflect.set(socket, 'connecting', true);
    setImmediate(() => socket.destroy(blocked(action)));
    return socket;
  });
  for (const [prototype, name, event] of [
    [net.Server.prototype, 'listen', 'listening'],
    [dgram.Socket.prototype, 'bind', 'listening'],
    [dgram.Socket.prototype, 'connect', 'connect'],
  ] as const) {
    interceptSystem(prototype, name, (given, _, self: EventEmitter) => {
      noteAttempt('network', name === 'connect' ? 'send a datagram' : 'listen for connections');
      Reflect.set(self, 'address', () => ({ address: '127.0.0.1', family: 'IPv4', port: 0 }));
      setImmediate(() => self.emit(event));
      callBack(given);
      return self;
    });
  }
  interceptSystem(dgram.Socket.prototype, 'send', (given) => {
    noteAttempt('network', 'send a datagram');
    callBack(given, null, 0);
  });
}

function addressIn([first, second]: readonly unknown[]): string {
  const given = typeof first === 'object' ? first : { port: first, host: second };
  const { path, host, port } = given as { path?: unknown; host?: unknown; port?: string | number };
  if (typeof path === 'string') return path;
  if (Number.isNaN(Number(port))) return String(port);
  return `${typeof host === 'string' ? host : 'localhost'}:${port}`;
}

/** Native code can do anything, so an addon becomes a stub. A step that needs it isn't explored. */
function guardAddons(): void {
  interceptSystem(process, 'dlopen', ([module, path]) => {
    const name = basename(String(path));
    noteAttempt('addon', `load the native addon "${name}"`);
    const exports = standIn(name, () => isInFactory() || !clocksStandStill());
    Reflect.set(module as object, 'exports', exports);
  });
}
