import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { MachineNotes } from '../../protocol/machine.ts';
import { decodeText } from '../../report/decode-text.ts';
import { failureText } from '../failure.ts';
import { bundledNames, findSpec, splitSpec, type FoundSpec } from '../load/specs.ts';
import { textOptions } from '../terminal.ts';
import type { FileContents } from './file-contents.ts';
import { machinesNamed, type NamedFile } from './machine-pages.ts';
import { readFiles } from './read-files.ts';
import { isFolderOrGlob, makesCharts, nothingIn, sourceFiles } from './source-files.ts';

/** What the arguments of `faultline docs` stand for. */
export interface DocsSources {
  readonly protocols: readonly FoundSpec[];
  /** The single files with machines. */
  readonly named: readonly NamedFile[];
  /** The files of folders and globs. Undefined if no argument is one. */
  readonly project: readonly FileContents[] | undefined;
  /** Whether all machines of a file have been found, by its absolute path. The file may be gone. */
  readonly isKnown: (file: string) => boolean;
  /** Why files, or machines in them, are left out. */
  readonly problems: readonly string[];
}

/**
 * Finds the protocols and machines of specs, files, folders and globs.
 *
 * @throws FaultlineError `FL602` if there are none, and the errors of `findSpec` for a protocol that is named.
 */
export async function docsSources(
  names: readonly string[],
  notes: MachineNotes,
  onProgress: (path: string) => void,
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
  const files = await readFiles([...paths], onProgress);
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
    // A shell expands a glob to all its files. If only one is named, this says what it lacks.
    else if (isProtocol || names.length === 1 || makesCharts(path))
      protocols.push(await findSpec(name, notes));
  }
  const project = files.filter(({ path }) => inFolders.has(path));
  for (const file of project) {
    report(file.path, file.problems);
    for (const { id } of file.protocols) {
      if (protocols.some(({ protocol }) => protocol.id === id)) continue;
      await findSpec(file.protocols.length === 1 ? file.path : `${file.path}#${id}`, notes).then(
        (found) => protocols.push(found),
        (error: unknown) => report(file.path, [failureText(error, textOptions(undefined))]),
      );
    }
  }
  const hasMachine = named.length > 0 || project.some(({ machines }) => machines.length > 0);
  if (!hasMachine && protocols.length + problems.length === 0) throw nothingIn(names);
  const isKnown = (file: string) => !failed.has(file) && listed.some(({ covers }) => covers(file));
  return {
    protocols,
    named,
    project: folders.length === 0 ? undefined : project,
    isKnown,
    problems,
  };
}

function mayBeProtocol(name: string): boolean {
  const { path } = splitSpec(name);
  // A bundled spec is no file, and `findSpec` suggests a name for a missing one.
  return (
    !existsSync(path) ||
    bundledNames().includes(name) ||
    /\bdefineProtocol\b/.test(decodeText(readFileSync(path)))
  );
}
