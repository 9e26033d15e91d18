import { spawn, type ChildProcess } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { accessSync, constants, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** How to start a server. */
export interface Launch {
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** Resolves once the server answers; rejects while it does not. */
  readonly ping: () => Promise<unknown>;
}

const startMsMax = 60_000;
const pingMsMax = 2000;

/** No server outlives the tests. */
const children = new Set<ChildProcess>();
process.once('exit', () => children.forEach((child) => child.kill('SIGKILL')));

/** A real server that a test starts, kills, starts again and stops. */
export class ServerProcess {
  readonly #launch: Launch;
  #child: ChildProcess | undefined;
  #output = '';

  constructor(launch: Launch) {
    this.#launch = launch;
  }

  /** Undefined while it doesn't run. */
  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** Starts the server, and waits until it answers. */
  async start(): Promise<void> {
    const { command, args, env, cwd, ping } = this.#launch;
    const child = spawn(command, args, {
      env: { ...process.env, ...env },
      cwd,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#child = child;
    children.add(child);
    child.once('exit', () => children.delete(child));
    this.#output = '';
    const keep = (text: Buffer) => (this.#output = (this.#output + text.toString()).slice(-2000));
    child.stdout.on('data', keep);
    child.stderr.on('data', keep);
    const deadline = Date.now() + startMsMax;
    while (!(await succeeds(ping))) {
      if (child.exitCode !== null || Date.now() > deadline) {
        throw new Error(`${command} does not answer. Its last output:\n${this.#output}`);
      }
      await sleep(20);
    }
  }

  /** Kills the server without any warning, by default with `kill -9`. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.exitCode !== null || child.signalCode !== null) return;
    child.kill(signal);
    await once(child, 'exit');
  }
}

/** A server that is not ready may accept a connection and never answer. */
async function succeeds(ping: () => Promise<unknown>): Promise<boolean> {
  const answer = ping().then(
    () => true,
    () => false,
  );
  return Promise.race([answer, sleep(pingMsMax, false)]);
}

/**
 * Each worker of Vitest has its own ports. They are below those that the system hands out, which
 * any other program could get while a server is down.
 */
const portCount = 4000;
const portMin = 12_000 + (Number(process.env.VITEST_POOL_ID ?? 0) % 5) * portCount;
/** It begins anywhere, because other runs of the tests may use the same ports. */
let portIndex = randomInt(portCount);

/** Ports of the loopback interface that nothing listens on. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const ports: number[] = [];
  for (let tries = 0; ports.length < count; tries += 1) {
    if (tries === portCount)
      throw new Error(`There are no ${count} free ports from ${portMin} on.`);
    portIndex = (portIndex + 1) % portCount;
    const port = portMin + portIndex;
    if (await isPortFree(port)) ports.push(port);
  }
  return ports;
}

function isPortFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}

/** A new empty folder, and a function that deletes it. */
export function temporaryFolder(): { readonly path: string; readonly remove: () => void } {
  const path = mkdtempSync(join(tmpdir(), 'faultline-service-'));
  return { path, remove: () => rmSync(path, { recursive: true, force: true }) };
}

/** Whether a program is in the search path. */
export function isInstalled(command: string): boolean {
  return (process.env.PATH ?? '').split(delimiter).some((folder) => {
    try {
      accessSync(join(folder, command), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}
