import { resolve } from 'node:path';
import { runModule, type ProcessOptions } from '../processes/run-module.ts';
import { runProcesses, type ProcessLimits } from '../processes/process-jobs.ts';
import { requireXStateOf } from '../xstate-version.ts';
import type { FileContents, FoundMachine } from './file-contents.ts';

/**
 * Finds the machines and protocols of some files. Each is loaded in a process of its own, so none
 * can stop another.
 */
export async function readFiles(
  paths: readonly string[],
  onProgress: (path: string) => void = () => undefined,
  { signal, ...limits }: ProcessLimits & Pick<ProcessOptions, 'signal'> = {},
): Promise<readonly FileContents[]> {
  const jobs = paths.map((path) => ({
    name: path,
    task: (options: ProcessOptions) => {
      onProgress(path);
      return readFile(path, { ...options, signal });
    },
  }));
  return Promise.all(runProcesses(jobs, limits));
}

async function readFile(path: string, options: ProcessOptions): Promise<FileContents> {
  const failed = (problem: string) => ({ path, machines: [], protocols: [], problems: [problem] });
  if (/\.(?:vue|svelte|astro)$/i.test(path)) {
    return failed('A machine in a component file cannot be loaded. Move it to a .ts or .js file.');
  }
  const { message, stderr } = await runModule('cli/load/project/read-worker', [path], {
    ...options,
    timeout: readingMaxMs,
  });
  if (message === undefined && options.signal?.aborted === true) return failed(interruptedText);
  if (message === undefined) {
    const problem = /^\[FL\d+\][^]*/m.exec(stderr) ?? /^\w*Error\b.*/m.exec(stderr);
    return failed(problem?.[0].trim() ?? 'The file never finishes loading.');
  }
  const contents = message as FileContents;
  if (contents.machines.length > 0) requireXStateOf(resolve(path));
  return contents;
}

/** Why a file or a check has no result. */
export const interruptedText = 'interrupted before it had a result.';

/** The time limit for reading a file. A file that takes longer is probably in an endless loop. */
const readingMaxMs = 180_000;

/**
 * A machine, and the argument with which a command finds it. Undefined if it has no name in any
 * file.
 */
export interface ProjectMachine extends FoundMachine {
  readonly spec: string | undefined;
}

/** The machines of some files, each once, without the charts of protocols. */
export function machinesOf(files: readonly FileContents[]): readonly ProjectMachine[] {
  const charts = files.flatMap(({ protocols }) => protocols.flatMap((one) => one.charts));
  // Compare charts by the place of their `createMachine` call, because one call can make different
  // charts for a role under different parameters.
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
