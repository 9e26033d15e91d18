import { fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { modulePath, type AddressedModule } from '../../../base/package-files.ts';
import { addAttempt, unguarded, type BlockedAttempt } from '../guard.ts';
import { requireXStateOf } from '../xstate-version.ts';
import { endingSignals } from '../../exit.ts';
import { endAtOnce, exitCodes } from '../../exit.ts';
import type { FileContents, FoundMachine } from './file-contents.ts';

/** Finds the machines and protocols of some files. Each is loaded in a process of its own, so none can stop another. */
export async function readFiles(
  paths: readonly string[],
  onProgress: (path: string) => void = () => undefined,
  signal?: AbortSignal,
): Promise<readonly FileContents[]> {
  return Promise.all(
    inTurns(paths, (path) => {
      onProgress(path);
      return readFile(path, signal);
    }),
  );
}

async function readFile(path: string, signal: AbortSignal | undefined): Promise<FileContents> {
  const failed = (problem: string) => ({ path, machines: [], protocols: [], problems: [problem] });
  if (/\.(?:vue|svelte|astro)$/i.test(path)) {
    return failed('A machine in a component file cannot be loaded. Move it to a .ts or .js file.');
  }
  const { message, stderr } = await runModule('cli/load/project/read-worker', [path], {
    timeout: readingMaxMs,
    signal,
  });
  if (message === undefined && signal?.aborted === true) return failed(interruptedText);
  if (message === undefined) {
    return failed(/^\[FL\d+\][^]*/m.exec(stderr)?.[0].trim() ?? 'The file never finishes loading.');
  }
  const contents = message as FileContents;
  if (contents.machines.length > 0) requireXStateOf(resolve(path));
  return contents;
}

/** Why a file or a check has no result. */
export const interruptedText = 'interrupted before it had a result.';

/** A file that takes longer is in an endless loop. */
const readingMaxMs = 180_000;

/** What another process has said. */
export interface ProcessOutput {
  /** Null if a signal has ended it. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The last message that it has sent. */
  readonly message: unknown;
}

/** The descriptor on which a child process reports what its guard has blocked, as lines of JSON. */
export const attemptsFd = 4;

/** How to run another process. */
interface ProcessOptions {
  /** In milliseconds. */
  readonly timeout?: number;
  /** Its standard input. Use it for lists: a command line of Windows has at most 32,767 characters. */
  readonly input?: string;
  /** Asks the process for its results so far. The caller then handles Ctrl-C, which otherwise ends the command at once. */
  readonly signal?: AbortSignal | undefined;
}

/** An interrupted process is killed after this time. It needs less than a second, unless it is stuck or the machine is busy. */
const reportingMaxMs = 2000;

/** Runs a module of Faultline in another process, which ends with this one. The module imports `guarded-child.ts` first. */
export async function runModule(
  module: AddressedModule,
  argv: readonly string[],
  { timeout, input, signal }: ProcessOptions = {},
): Promise<ProcessOutput> {
  const output = { stdout: '', stderr: '', message: undefined as unknown };
  if (signal?.aborted === true) return { ...output, code: null };
  const child = unguarded(() =>
    fork(modulePath(module), argv, {
      stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe', 'ipc', 'pipe'],
      killSignal: 'SIGKILL',
      timeout,
    }),
  );
  // A child may end without reading it.
  child.stdin?.on('error', () => undefined).end(input);
  createInterface(child.stdio[attemptsFd] as Readable).on('line', (line) =>
    addAttempt(JSON.parse(line) as BlockedAttempt),
  );
  const stop = () => child.kill('SIGKILL');
  // A signal would end this process without the event, and leave the child running.
  const interrupt = () => endAtOnce(exitCodes.interrupted);
  process.on('exit', stop);
  if (signal === undefined) for (const name of endingSignals) process.on(name, interrupt);
  // A terminal sends Ctrl-C to the child, too, and a second signal would end it without results. So it gets a message.
  const askToEnd = () => {
    child.send('interrupt', () => undefined);
    setTimeout(stop, reportingMaxMs).unref();
  };
  signal?.addEventListener('abort', askToEnd);
  for (const name of ['stdout', 'stderr'] as const) {
    child[name]!.setEncoding('utf8').on('data', (text: string) => (output[name] += text));
  }
  child.on('message', (message) => (output.message = message));
  return new Promise((done, fail) => {
    child.on('error', fail).on('close', (code) => {
      process.off('exit', stop);
      for (const name of endingSignals) process.off(name, interrupt);
      signal?.removeEventListener('abort', askToEnd);
      done({ ...output, code });
    });
  });
}

/** Starts a task for each item, with one running on each core. */
export function inTurns<Item, Result>(
  items: readonly Item[],
  task: (item: Item) => Promise<Result>,
): readonly Promise<Result>[] {
  const lanes = Math.min(availableParallelism(), 8);
  const results: Promise<Result>[] = [];
  for (const [index, item] of items.entries()) {
    const before = results[index - lanes] ?? Promise.resolve();
    results.push(before.then(() => task(item)));
  }
  return results;
}

/** A machine, and the argument with which a command finds it. Undefined if it has no name in any file. */
export interface ProjectMachine extends FoundMachine {
  readonly spec: string | undefined;
}

/** The machines of some files, each once, without the charts of protocols. */
export function machinesOf(files: readonly FileContents[]): readonly ProjectMachine[] {
  const charts = files.flatMap(({ protocols }) => protocols.flatMap((one) => one.charts));
  // A role may get another chart for other parameters, from the same call.
  const placeOf = ({ key }: { readonly key: string }) => key.slice(0, key.lastIndexOf(' '));
  const roles = new Set(charts.map(([, chart]) => placeOf(chart)));
  const all = files.flatMap(({ path, machines, protocols }) =>
    (protocols.length > 0 ? [] : machines).map((machine) => {
      const isNamed = machine.access !== 'inner' && machine.access !== 'imported';
      const rank = 2 * Number(isNamed) + Number(machine.file === resolve(path));
      return {
        machine: { ...machine, spec: isNamed ? `${path}#${machine.name}` : undefined },
        rank,
      };
    }),
  );
  const best = new Map<string, (typeof all)[number]>();
  for (const one of all) {
    if (one.rank > (best.get(one.machine.key)?.rank ?? -1)) best.set(one.machine.key, one);
  }
  return [...best.values()].map(({ machine }) => machine).filter((one) => !roles.has(placeOf(one)));
}
