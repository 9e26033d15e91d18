import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { tokenizer, tokTypes } from 'acorn';
import { FaultlineError } from '../../base/errors.ts';
import type { MachineNotes } from '../../protocol/machine.ts';
import { decodeText } from '../../report/decode-text.ts';
import { failureText } from '../failure.ts';
import { bundledNames, findSpec, splitSpec, type FoundSpec } from '../load/specs.ts';
import { textOptions } from '../terminal.ts';
import type { FileContents } from '../load/project/file-contents.ts';
import { machinesNamed, type NamedFile } from './machine-pages.ts';
import { readFiles } from '../load/project/read-files.ts';
import { withTypes } from '../load/project/read-types.ts';
import { isFolderOrGlob, makesCharts, nothingIn, sourceFiles } from './source-files.ts';

/** What the arguments of `faultline docs` stand for. */
export interface DocsSources {
  readonly protocols: readonly FoundSpec[];
  /** The single files with machines. */
  readonly named: readonly NamedFile[];
  /** The files of folders and globs. Undefined if no argument is one. */
  readonly project: readonly FileContents[] | undefined;
  /**
   * Whether all machines of a file have been found, given its absolute path. The file may have been
   * deleted.
   */
  readonly isKnown: (file: string) => boolean;
  /** Why files, or machines in them, are left out. */
  readonly problems: readonly string[];
}

/**
 * Finds the protocols and machines of specs, files, folders and globs.
 *
 * @throws FaultlineError `FL602` if there are none, and the errors of `findSpec` for a protocol
 *   that is named.
 */
export async function docsSources(
  names: readonly string[],
  notes: MachineNotes,
  onProgress: (path: string) => void,
  workersMax: number | undefined,
): Promise<DocsSources> {
  const folders = names.filter((name) => isFolderOrGlob(name, bundledNames()));
  const protocols: FoundSpec[] = [];
  const single: string[] = [];
  for (const name of names.filter((one) => !folders.includes(one))) {
    const found = mayBeProtocol(name) ? await findSpec(name, notes) : undefined;
    if (found !== undefined && found.protocol.machine === undefined) protocols.push(found);
    else single.push(name);
  }
  const listed = folders.map(sourceFiles);
  const inFolders = new Set(listed.flatMap(({ paths }) => paths));
  const paths = new Set([...inFolders, ...single.map((name) => splitSpec(name).path)]);
  const files = await withTypes(
    await readFiles([...paths], onProgress, { workersMax }),
    ({ path }) => !inFolders.has(path),
  );
  const problems: string[] = [];
  const failed = new Set<string>();
  const report = (path: string, texts: readonly string[]) => {
    if (texts.length > 0) failed.add(resolve(path));
    problems.push(...texts.map((text) => (paths.size > 1 ? `${path}: ${text}` : text)));
  };
  const named: NamedFile[] = [];
  for (const name of single) {
    const { path, id } = splitSpec(name);
    const file = { contents: files.find((one) => one.path === path)!, id };
    const isProtocol = file.contents.protocols.some((one) => id === undefined || one.id === id);
    if (!isProtocol && machinesNamed(file).length > 0) named.push(file);
    else if (file.contents.problems.length > 0) report(path, file.contents.problems);
    // Skip a file without charts, because a shell glob may have named it. If it is the only
    // argument, `findSpec` explains what it lacks.
    else if (isProtocol || names.length === 1 || makesCharts(path))
      protocols.push(await findSpec(name, notes));
  }
  const project = files.filter(({ path }) => inFolders.has(path));
  for (const file of project) {
    report(file.path, file.problems);
    for (const { id, key } of file.protocols) {
      const first = protocols.find(({ protocol }) => protocol.id === id);
      if (first !== undefined) {
        const clash = sameId(first.spec, file.path, id);
        if (!isFoundIn(first, key, files))
          report(file.path, [failureText(clash, textOptions(undefined))]);
        continue;
      }
      await findSpec(file.protocols.length === 1 ? file.path : `${file.path}#${id}`, notes).then(
        (found) => protocols.push(found),
        (error: unknown) => report(file.path, [failureText(error, textOptions(undefined))]),
      );
    }
  }
  const results = [named, protocols, problems, ...project.map(({ machines }) => machines)];
  if (results.every(({ length }) => length === 0)) throw nothingIn(names);
  const isKnown = (file: string) => !failed.has(file) && listed.some(({ covers }) => covers(file));
  return {
    protocols,
    named,
    project: folders.length === 0 ? undefined : project,
    isKnown,
    problems: [...new Set(problems)],
  };
}

/** Whether a spec is the protocol with this key, which several files may export. */
function isFoundIn({ file }: FoundSpec, key: string, files: readonly FileContents[]): boolean {
  const contents = files.find(({ path }) => resolve(path) === file);
  // A file that was named directly may not be among `files`. In that case, look for its path in the
  // key, which says where the protocol is declared.
  return contents?.protocols.some((one) => one.key === key) ?? key.includes(`\n${file}:`);
}

/** The error for two protocols whose pages would have the same path. */
export function sameId(first: string, second: string, id: string): FaultlineError {
  return new FaultlineError(
    'FL601',
    `"${first}" and "${second}" both have the id "${id}": one page would replace the other.`,
    'give one of the protocols another id, or document them into different folders.',
  );
}

/**
 * Whether the arguments are a single protocol. Its file then runs without the guard, as for
 * `check`.
 */
export function isOneProtocol([name = '', ...others]: readonly string[]): boolean {
  return others.length === 0 && !isFolderOrGlob(name, bundledNames()) && mayBeProtocol(name);
}

/**
 * Whether source code uses the name `defineProtocol` outside comments and strings. In doubt the
 * answer is no, so that the file runs in the sandbox.
 */
function namesDefineProtocol(code: string): boolean {
  try {
    for (const { type, start, end } of tokenizer(code, { ecmaVersion: 'latest' }))
      if (type === tokTypes.name && code.slice(start, end) === 'defineProtocol') return true;
  } catch {
    // The tokenizer fails on syntax that isn't JavaScript, such as a decorator.
  }
  return false;
}

function mayBeProtocol(name: string): boolean {
  const { path } = splitSpec(name);
  // A bundled spec isn't a file. A missing file also counts as a protocol, so that `findSpec`
  // suggests a similar name.
  return (
    !existsSync(path) ||
    bundledNames().includes(name) ||
    namesDefineProtocol(decodeText(readFileSync(path)))
  );
}
