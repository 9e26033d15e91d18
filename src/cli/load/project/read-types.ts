import type { DeclaredTypes } from '../../../check/machine/declared-types.ts';
import type { FileContents, FoundMachine } from './file-contents.ts';
import { runModule } from '../processes/run-module.ts';

/** Where the compiler finds a machine. */
export interface TypesQuery {
  /** Absolute. */
  readonly file: string;
  /** The line of its call of `createMachine`, from 1. */
  readonly line?: number | undefined;
  /** Without a line: the name of its export or variable, or of the function that makes it. */
  readonly name: string;
}

/**
 * Reads the types of some machines with the TypeScript compiler of their project, in a process of
 * its own.
 *
 * Cost: 2 CPU seconds, and more for each further tsconfig.json and for files that import much.
 */
export async function readTypes(queries: readonly TypesQuery[]): Promise<readonly DeclaredTypes[]> {
  if (queries.length === 0) return [];
  const input = JSON.stringify(queries.map(({ file, line, name }) => ({ file, line, name })));
  const { message } = await runModule('cli/load/project/types-worker', [], {
    timeout: compilingMaxMs,
    input,
  });
  const failed = {
    whyUnknown: 'the TypeScript compiler ran out of time or memory',
    fix: 'move the machine to a file with fewer imports.',
  };
  return (message as readonly DeclaredTypes[] | undefined) ?? queries.map(() => failed);
}

const compilingMaxMs = 300_000;

/**
 * Adds the declared types to the machines of some files.
 *
 * @param hasRoles - Whether the charts of protocols are wanted, too.
 */
export async function withTypes(
  files: readonly FileContents[],
  hasRoles: (file: FileContents) => boolean,
): Promise<readonly FileContents[]> {
  const wanted = files
    .filter((file) => file.protocols.length === 0 || hasRoles(file))
    .flatMap(({ machines, protocols }) => [
      ...machines,
      ...protocols.flatMap(({ charts }) => charts.map(([, chart]) => chart)),
    ]);
  const open = new Map(wanted.flatMap((found) => (found.mayHaveTypes ? [[found.key, found]] : [])));
  const read = await readTypes([...open.values()]);
  const types = new Map([...open.keys()].map((key, index) => [key, read[index]!]));
  const typed = (found: FoundMachine) => ({ ...found, types: types.get(found.key) ?? found.types });
  return files.map((file) => ({
    ...file,
    machines: file.machines.map(typed),
    protocols: file.protocols.map((protocol) => ({
      ...protocol,
      charts: protocol.charts.map(([name, chart]) => [name, typed(chart)] as const),
    })),
  }));
}
