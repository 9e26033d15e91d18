import { existsSync } from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';
import type { IndexedProtocol, MachinePage } from '../../docgen/machine-page.ts';
import type { PlannedFile } from '../../docgen/output.ts';
import { processName, protocolId } from '../../check/machine/protocol-of-machine.ts';
import { pathFrom } from '../../base/portable.ts';
import { onCommandFiles } from '../load/guard.ts';
import type { FileContents, FoundMachine } from '../load/project/file-contents.ts';
import { machinesOf, type ProjectMachine } from '../load/project/read-files.ts';

/** A page, and the argument with which its machine is checked. */
export interface PlannedPage extends MachinePage {
  readonly spec: string | undefined;
}

/**
 * The pages about the machines of folders and globs: one for each, named by its id.
 *
 * @param taken - The names of other pages.
 */
export function pagesOfProject(
  files: readonly FileContents[],
  folder: string,
  taken: readonly string[],
): readonly PlannedPage[] {
  const machines = machinesOf(files);
  const names = distinctNames(machines.map(namesById), [...taken, ...indexNames]);
  const others = new Map(machines.map(({ key }, index) => [key, names[index]!]));
  return machines.map((machine, index) => ({
    ...originOf(machine, folder),
    name: names[index]!,
    chart: names[index]!,
    machines: [machine],
    others,
    parents: machines.filter(({ actors }) => actors.some((one) => one.machine === machine.key)),
  }));
}

/** A file that the user has named, and the machine that is asked for after `#`. */
export interface NamedFile {
  readonly contents: FileContents;
  readonly id: string | undefined;
}

/**
 * The machines that a file argument stands for: the exported ones or, if there are none, those that
 * the file makes in another way.
 */
export function machinesNamed({ contents, id }: NamedFile): readonly ProjectMachine[] {
  const wanted = contents.machines.filter(
    ({ name, title }) => id === undefined || id === name || id === title,
  );
  const accesses = ['exported', 'made', 'hidden', 'inner'] as const;
  const best = accesses.find((access) => wanted.some((one) => one.access === access));
  return wanted
    .filter(({ access }) => access === best)
    .map((machine) => {
      const spec = best === 'inner' ? undefined : `${contents.path}#${machine.name}`;
      return { ...machine, spec };
    });
}

/**
 * The pages about the machines of single files, named by their exports. A machine's page has a
 * section for each of its child machines.
 */
export function pagesOfFiles(
  files: readonly NamedFile[],
  folder: string,
  taken: readonly string[],
): readonly PlannedPage[] {
  const all = files.flatMap((file) => machinesNamed(file).map((machine) => ({ machine, file })));
  const chosen = [...new Map(all.map((one) => [one.machine.key, one])).values()];
  const choices = chosen.map(({ machine }) => [
    protocolId(processName(machine.name)),
    ...namesById(machine),
  ]);
  const names = distinctNames(choices, taken);
  return chosen.map(({ machine, file }, index) => {
    // The set grows while it is visited.
    const family = new Set<FoundMachine>(
      file.contents.machines.filter(({ key }) => key === machine.key),
    );
    for (const { actors } of family) {
      for (const child of file.contents.machines) {
        if (actors.some((actor) => actor.machine === child.key)) family.add(child);
      }
    }
    const chart = processName(machine.name);
    return { ...originOf(machine, folder), name: names[index]!, chart, machines: [...family] };
  });
}

function originOf({ file, access, name, spec }: ProjectMachine, folder: string) {
  return {
    source: pathFrom(folder, file),
    pathTo: (other: string) => pathFrom(folder, other),
    madeBy: access === 'made' ? name : undefined,
    spec,
  };
}

/** Names for the page of a machine, from the shortest to the most exact. */
function namesById({ title, name, file }: FoundMachine): readonly string[] {
  const own = basename(file, extname(file));
  const around = basename(dirname(file));
  const choices = [[title], [title, name], [own, title], [around, title], [around, own, title]];
  return choices.map(
    (words) =>
      [...new Set(words)]
        .join('-')
        .replaceAll(/[^\p{L}\p{N}_.-]+/gu, '-')
        .replaceAll(/^[.-]+|-+$/g, '') || 'machine',
  );
}

/**
 * Chooses a distinct name for each page. In each round, a page takes its next candidate unless
 * another page wants it too. Case is ignored, as file systems may do.
 */
function distinctNames(
  choices: readonly (readonly string[])[],
  taken: readonly string[],
): readonly string[] {
  const used = new Set(taken.map((name) => name.toLowerCase()));
  const names: (string | undefined)[] = choices.map(() => undefined);
  for (let step = 0; names.includes(undefined); step += 1) {
    const wanted = choices.map((own, index) =>
      names[index] === undefined ? (own[step] ?? `${own[0]}-${index + step}`) : '',
    );
    const lower = wanted.map((name) => name.toLowerCase());
    for (const [index, name] of lower.entries()) {
      if (name === '' || used.has(name) || lower.indexOf(name) !== lower.lastIndexOf(name))
        continue;
      names[index] = wanted[index];
      used.add(name);
    }
  }
  return names as readonly string[];
}

/**
 * The names for the index page. The second is used if the folder already has an index of the
 * user's.
 */
const indexNames = ['index', 'machines'] as const;

/** What a run of `faultline docs` writes about machines. */
export interface MachineDocs {
  readonly folder: string;
  readonly pages: readonly MachinePage[];
  /** The protocols for the index. Undefined if there is to be no index. */
  readonly indexed: readonly IndexedProtocol[] | undefined;
  /**
   * Whether all machines of a file have pages in this run, given the file's absolute path. If so,
   * older pages about that file are removed.
   */
  readonly isKnown: (file: string) => boolean;
  readonly writes: boolean;
  readonly onProgress: (name: string) => void;
}

/**
 * Writes the pages about machines, or compares them with those in the folder.
 *
 * @throws FaultlineError `FL604` if a file can't be written, `FL605` if another one is in the way.
 */
export async function documentMachines(docs: MachineDocs): Promise<readonly PlannedFile[]> {
  // Entry points of src don't import each other, so this imports the module that docgen provides
  // for commands.
  const docgen = await import('../../docgen/for-commands.ts');
  const { folder, pages, indexed, isKnown, writes } = docs;
  const present = onCommandFiles(() => docgen.presentPages(folder));
  const files = new Map<string, string>();
  for (const page of pages) {
    const { name, source = '' } = page;
    const other = present.find((one) => one.name === name)?.source;
    if (other !== undefined && !isKnown(resolve(folder, other))) {
      docgen.requireSameFile(folder, { id: name, file: resolve(folder, source) }, { file: other });
    }
    docs.onProgress(name);
    for (const [path, text] of await docgen.machineFiles(page)) files.set(path, text);
  }
  const index = new Map<string, string>();
  if (indexed !== undefined) {
    const isFree = (name: string) =>
      !existsSync(join(folder, `${name}.md`)) || present.some((one) => one.name === name);
    index.set(`${indexNames.find(isFree) ?? indexNames[0]}.md`, docgen.indexPage(pages, indexed));
  }
  const isReplaced = ({ name, source }: (typeof present)[number]) =>
    files.has(`${name}.md`) ||
    (source !== undefined &&
      isKnown(resolve(folder, source)) &&
      indexed?.some(({ id }) => id === name) !== true);
  const before = Object.fromEntries(
    present.filter(isReplaced).flatMap((one) => Object.entries(one.files)),
  );
  const all = new Map([...index, ...files]);
  return onCommandFiles(() => (writes ? docgen.writeFiles : docgen.planFiles)(folder, all, before));
}
