import { existsSync, readdirSync, readFileSync, statSync, type Stats } from 'node:fs';
import { basename, extname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ownExtension, packageFolder, specsFolder } from '../../base/package-files.ts';
import { FaultlineError } from '../../base/errors.ts';
import type { MachineNotes } from '../../protocol/machine.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { decodeText, parseLenientJson } from '../../report/decode-text.ts';
import { guard } from './guard.ts';
import type { Exports } from './import-file.ts';
import type { SharedVariables } from '../../testing/closures/shared-variables.ts';
import { compareLessons, isLesson, type Lesson } from '../../traces/lessons/lesson.ts';
import {
  chosenProtocol,
  hasMachine,
  hasProtocol,
  unloadedExport,
  type Machine,
} from './spec-exports.ts';
import { declaresTypes } from '../../check/machine/declared-types.ts';
import { protocolWithTypes } from '../../check/machine/protocol-of-machine.ts';
import type { LoadedPart } from './partial-load.ts';
import { readTextFile } from './read-text-file.ts';
import { writeOut } from '../terminal.ts';

/**
 * Whether a word is the name of a bundled spec, or the path of a file, optionally followed by
 * `#name`.
 */
export function isSpecName(word: string): boolean {
  return bundledNames().includes(word) || existsSync(splitSpec(word).path);
}

/** A protocol, and its name on the command line. */
export interface FoundSpec {
  readonly protocol: Protocol;
  readonly spec: string;
  /** Absolute path of the file that exports the protocol. */
  readonly file: string;
  /** Absolute path of the spec's README, if any. */
  readonly readme: string;
  /** Absolute path of the recorded results of a bundled spec. Only the repository has this file. */
  readonly results?: string;
  /** What to assume about the environment of a single machine, such as its input and events. */
  readonly notes?: MachineNotes;
  /** The lessons that the user's file exports. */
  readonly lessons?: readonly Lesson[];
  /** The statement that imports the machine, if the file exports it as it is. */
  readonly machineImport?: string | undefined;
  /** The variables that the modules of the user's file keep outside the charts. */
  readonly variables?: SharedVariables;
}

/**
 * Finds the protocol or machine that the user requested.
 *
 * @param spec - The name of a bundled spec, or the path of a file, or `path#name`.
 * @param surroundings - What to assume about the environment of a machine, or a function that reads
 *   it. It isn't called for a file with a protocol, which declares its own.
 * @param takesSteps - Whether the command runs the charts. Only then are they compared with a fresh
 *   copy, which loads the file again and can be slow.
 * @throws FaultlineError `FL602` for an unknown spec, `FL603` if the file can't be loaded or the
 *   protocol is ambiguous; the spec's own error for an invalid declaration.
 */
export async function findSpec(
  spec: string,
  surroundings: MachineNotes | (() => Promise<MachineNotes>) = {},
  takesSteps = true,
): Promise<FoundSpec> {
  if (!/[.\\/]/.test(spec)) return bundled(spec);
  const { path, id } = splitSpec(spec);
  const exports = await importExports(path).catch((error: unknown) => partOf(path, error));
  const notes = await notesFrom(surroundings, hasProtocol(exports, id));
  // Creating a machine may leave a rejected promise. So import this module now: nothing may be
  // awaited between that and `settleErrors`.
  const interference =
    extensionOf(path) === '.json' ? undefined : await import('./interference.ts');
  let protocol: Protocol;
  try {
    if (!hasProtocol(exports, id)) interference?.discardLogs();
    protocol = chosenProtocol(exports, { path, id, notes });
  } catch (error) {
    // Ignore uncaught errors from now on. An actor that the file has started may fail for the same
    // reason, with a less useful error.
    interference?.settleErrors(true);
    throw error;
  }
  const file = resolve(path);
  const readme = resolve(file, '..', 'README.md');
  const lessons = Object.values(exports).filter(isLesson).sort(compareLessons);
  const machineImport = importOf(exports, protocol, path);
  const untyped = { spec, protocol, file, readme, notes, lessons, machineImport };
  if (interference === undefined) return untyped;
  interference.settleErrors(protocol.machine !== undefined);
  if (!takesSteps) return untyped;
  const found = { ...untyped, ...(await withDeclaredTypes(untyped, exports)) };
  protocol = found.protocol;
  const { bundledCode, importCopy, scopes } = await import('./import-file.ts');
  const { SharedVariables } = await import('../../testing/closures/shared-variables.ts');
  if (guard.hasUsedSystem) return { ...found, variables: new SharedVariables() };
  // Reuse the values that were already generated for the machine.
  const known = protocol.machine?.assumed ?? {};
  const all = {
    ...known,
    ...notes,
    events: [...(notes.events ?? []), ...(known.events ?? [])],
    input: known.input ?? notes.input,
    actors: { ...known.actors, ...notes.actors },
    types: found.notes?.types,
    madeWith: protocol.machine?.madeWith,
    isOutOfTime: () => true,
  };
  const freshCopy = async () => {
    const copy = await importCopy(file).catch((error: unknown) => {
      throw loadsOnlyOnce(path, error);
    });
    return chosenProtocol(copy, { path, id, notes: all });
  };
  const variables = new SharedVariables({
    path,
    protocol,
    freshCopy,
    scope: scopes.get(file),
    code: bundledCode(file),
  });
  await variables.requireNone();
  return { ...found, variables };
}

/**
 * The assumptions about a machine's environment. They aren't read for a protocol, which declares
 * its own events.
 */
async function notesFrom(
  surroundings: MachineNotes | (() => Promise<MachineNotes>),
  isProtocol: boolean,
): Promise<MachineNotes> {
  if (typeof surroundings !== 'function') return surroundings;
  return isProtocol ? {} : surroundings();
}

/**
 * The same machine with generated values of its declared types. The compiler is loaded only if
 * values or event types were generated.
 */
async function withDeclaredTypes(
  { protocol, file, notes }: Pick<FoundSpec, 'protocol' | 'file' | 'notes'>,
  exports: Exports,
): Promise<Partial<Pick<FoundSpec, 'protocol' | 'notes'>>> {
  const { machine, title } = protocol;
  if (machine === undefined || notes?.types !== undefined) return {};
  const { events = [], input, actors = {} } = machine.assumed;
  const isMadeUp = events.length > 0 || input !== undefined || Object.keys(actors).length > 0;
  const needsTypes = isMadeUp || machine.guessedTypes.length > 0;
  if (!needsTypes || !declaresTypes(machine.chart)) return {};
  const { readTypes } = await import('./project/read-types.ts');
  const isDefault = !(title in exports) && exportsOf(exports, machine.chart).includes('default');
  const [declared] = await readTypes([{ file, name: isDefault ? 'default' : title }]);
  if (declared?.values === undefined) {
    const untyped = declared?.fix && { why: declared.whyUnknown, fix: declared.fix };
    return untyped ? { protocol: { ...protocol, machine: { ...machine, untyped } } } : {};
  }
  const typed = { ...notes, types: declared.values };
  const { unloaded } = machine;
  return {
    protocol: protocolWithTypes(machine, { ...typed, name: title, unloaded }),
    notes: typed,
  };
}

function loadsOnlyOnce(path: string, cause: unknown): FaultlineError {
  if (cause instanceof FaultlineError) return cause;
  const message = cause instanceof Error ? cause.message : String(cause);
  return new FaultlineError(
    'FL603',
    `The spec "${path}" threw an error when Faultline loaded it a second time, to see whether its charts depend on module variables: ${message}`,
    "move the code that can run only once to a file that the spec doesn't import.",
    { cause },
  );
}

/**
 * Loads a failing file partly, and returns its exports if they include a machine, or if only
 * environment variables were missing.
 *
 * @param error - Why it can't be loaded. It is thrown again if the file has no such machine.
 */
async function partOf(path: string, error: unknown): Promise<Exports> {
  const isOfLoading = error instanceof FaultlineError && error.code === 'FL603';
  if (!isOfLoading || extensionOf(path) === '.json') throw error;
  const exports = await importExports(path, 'partly').catch(() => undefined);
  if (exports === undefined) throw error;
  if (!/\bdefineProtocol\b/.test(decodeText(readFileSync(path)))) {
    if (hasMachine(exports, path)) return exports;
    throw error;
  }
  // A protocol is written for Faultline, so its whole file must load, unless the sandbox has caused
  // the failure.
  const { lacksOnlyVariables, reasons } = exports[unloadedExport] as LoadedPart;
  const { hasFailedAttempts } = await import('./interference.ts');
  if (!lacksOnlyVariables && !hasFailedAttempts()) throw error;
  for (const reason of reasons) writeOut(`To load "${path}": ${reason}.\n`, process.stderr);
  return exports;
}

function importOf(exports: Exports, { machine }: Protocol, path: string): string | undefined {
  if (machine === undefined) return undefined;
  const names = exportsOf(exports, machine.chart);
  const name = names.find((one) => one !== 'default') ?? names[0];
  const what = name === 'default' ? 'machine' : `{ ${name} }`;
  return name && `import ${what} from './${basename(path)}';`;
}

function exportsOf(exports: Exports, { config }: Machine): readonly string[] {
  const isSame = (value: unknown) => (value as Partial<Machine> | undefined)?.config === config;
  return Object.keys(exports).filter((name) => isSame(exports[name]));
}

/**
 * Lists the bundled specs, in order.
 */
export async function bundledSpecs(): Promise<readonly FoundSpec[]> {
  return Promise.all(bundledNames().map(bundled));
}

async function bundled(name: string): Promise<FoundSpec> {
  const names = bundledNames();
  if (names.includes(name)) {
    const exports = await importBundled(name);
    const protocol = chosenProtocol(exports, { path: bundledFile(name), id: undefined, notes: {} });
    const folder = join(packageFolder, 'specs', name);
    const readme = join(folder, 'README.md');
    const results = join(folder, 'results', 'results.json');
    return { spec: name, protocol, file: bundledFile(name), readme, results };
  }
  const { didYouMean } = await import('../../protocol/nearest.ts');
  throw new FaultlineError(
    'FL602',
    `There is no spec "${name}".`,
    didYouMean(
      name,
      names,
      `see \`npx faultline list\`; for a file, write its path, such as ./${name}.ts.`,
    ),
  );
}

/** The path of a file, and the name of an export after `#`. */
export function splitSpec(spec: string): { path: string; id: string | undefined } {
  const at = spec.lastIndexOf('#');
  if (at < 0 || existsSync(spec)) return { path: spec, id: undefined };
  return { path: spec.slice(0, at), id: spec.slice(at + 1) };
}

/** The extension of a file. Windows users write it in any case. */
function extensionOf(path: string): string {
  return extname(path).toLowerCase();
}

const extensions = ['.ts', '.tsx', '.mts', '.cts', '.js', '.jsx', '.mjs', '.cjs', '.json'];

async function requireFile(path: string): Promise<void> {
  const stats = statsOfFile(path);
  if (stats?.isFile() === true && extensions.includes(extensionOf(path))) return;
  if (stats === undefined) throw await missingFile(path);
  const [what, fix] = stats.isDirectory()
    ? [`"${path}" is a folder.`, 'write the path of the file that exports the protocol.']
    : [`"${path}" is not a spec file.`, `use a file that ends in ${extensions.join(', ')}.`];
  throw new FaultlineError('FL602', what, fix);
}

/** The stats of a file. Undefined if there is no such file, or if it is a link to itself. */
function statsOfFile(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ELOOP') return undefined;
    throw error;
  }
}

async function missingFile(path: string): Promise<FaultlineError> {
  const folder = path.slice(0, path.length - basename(path).length);
  const names = existsSync(resolve(folder)) ? readdirSync(resolve(folder)) : [];
  const files = names.filter(
    (name) => extensions.includes(extensionOf(name)) && existsSync(folder + name),
  );
  const { didYouMean } = await import('../../protocol/nearest.ts');
  return new FaultlineError(
    'FL602',
    `There is no file "${path}".`,
    didYouMean(
      path,
      files.map((name) => folder + name),
      'check the path; it is relative to the current folder.',
    ),
  );
}

/**
 * Imports a file of the user.
 *
 * @throws FaultlineError `FL602` if there is no such file, `FL603` if it can't be loaded.
 */
export async function importExports(path: string, how?: 'partly'): Promise<Exports> {
  await requireFile(path);
  if (extensionOf(path) === '.json') return importJson(path);
  const { commonJsFiles, importFile } = await import('./import-file.ts');
  const { noticeAllWrites } = await import('../../engine/statechart/chart.ts');
  const { whileWatching } = await import('./interference.ts');
  const absolute = resolve(path);
  try {
    const before = commonJsFiles().length;
    const exports = await whileWatching(path, () => importFile(absolute, how));
    // CommonJS can run in sloppy mode, where a write to a frozen object fails silently. So turn on
    // the detection of such writes.
    if (commonJsFiles().length > before) noticeAllWrites();
    return exports;
  } catch (error) {
    const { loadError } = await import('./load-error.ts');
    throw loadError(path, error);
  }
}

async function importJson(path: string): Promise<Exports> {
  const { machineFromJson, missingInJson } =
    await import('../../check/machine/machine-from-json.ts');
  try {
    const json = parseLenientJson(readTextFile(path));
    const machine = machineFromJson(json);
    const missing = machine && missingInJson(json);
    if (missing !== undefined) {
      writeOut(
        `${path} lacks ${missing}.\nTo see them, use the file that creates the machine.\n\n`,
        process.stderr,
      );
    }
    return machine === undefined ? {} : { default: machine };
  } catch (error) {
    const { loadError } = await import('./load-error.ts');
    throw loadError(path, error);
  }
}

/** The names of the bundled specs, in order. */
export function bundledNames(): readonly string[] {
  if (!existsSync(specsFolder)) return [];
  return readdirSync(specsFolder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && existsSync(bundledFile(entry.name)))
    .map(({ name }) => name)
    .sort();
}

/** Imports a bundled spec. */
async function importBundled(name: string): Promise<Exports> {
  return (await import(pathToFileURL(bundledFile(name)).href)) as Exports;
}

/** Absolute path of the file of a bundled spec. */
function bundledFile(name: string): string {
  return join(specsFolder, name, `spec${ownExtension}`);
}
