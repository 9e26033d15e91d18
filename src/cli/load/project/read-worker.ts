// The process that loads one file of a project, and tells its parent what is in it. A file can end
// its process, or never finish loading.
import '../processes/guarded-child.ts';
import { readFileSync } from 'node:fs';
import { basename, extname, relative, resolve } from 'node:path';
import { ownFolder } from '../../../base/package-files.ts';
import { FaultlineError } from '../../../base/errors.ts';
import { unnamed } from '../../../engine/statechart/chart.ts';
import { chartName } from '../../../report/pictures/chart/layout.ts';
import { chartOutline } from '../../../engine/statechart/chart-outline.ts';
import { onNewMachines } from '../../../check/machine/on-new-machines.ts';
import {
  describeMachines,
  type AuthorNotes,
  type MachineIdentity,
} from '../../../check/machine/description.ts';
import { stateComments } from '../../../check/machine/state-comments.ts';
import { machineFromConfig } from '../../../check/machine/machine-from-json.ts';
import { madeUpArguments } from '../../../check/machine/machine-factories.ts';
import { modelOf } from '../../../protocol/model.ts';
import { declarationStack, type Protocol } from '../../../protocol/protocol.ts';
import { monitorChart } from '../../../report/pictures/chart/graph.ts';
import { decodeText } from '../../../report/decode-text.ts';
import { plainPalette } from '../../../report/text-layout.ts';
import { stackFrames } from '../../../base/portable.ts';
import { failureText } from '../../failure.ts';
import { declaresTypes } from '../../../check/machine/declared-types.ts';
import type { Exports } from '../import-file.ts';
import { settleErrors } from '../interference.ts';
import type { LoadedPart } from '../partial-load.ts';
import {
  hiddenIn,
  offeredBy,
  requireRunnable,
  unloadedExport,
  type Machine,
  type OfferedMachine,
} from '../spec-exports.ts';
import { importExports } from '../specs.ts';
import { endAtOnce } from '../../exit.ts';
import { writtenMachines, type WrittenMachine } from './chart-reader.ts';
import { importedCodeReader } from './code-reader.ts';
import type { FileContents, FoundMachine, FoundProtocol } from './file-contents.ts';

interface Place {
  readonly file: string;
  readonly line: number;
}

/**
 * Each machine that has been made, by its configuration, with the user's lines that were running,
 * the innermost first.
 */
const made = new Map<object, { readonly machine: Machine; readonly stack: readonly Place[] }>();
/**
 * The configurations of the machines that were made while the file was loaded, and so with real
 * arguments.
 */
const madeByFiles = new Set<object>();
/** The configurations of the machines that a function has returned. */
const returned = new Set<object>();
const sources = new Map<string, readonly WrittenMachine[]>();
const path = process.argv[2]!;
const file = resolve(path);
const send = process.send!.bind(process);

onNewMachines((machine) => {
  if (!made.has(machine.config)) made.set(machine.config, { machine, stack: usersStack() });
});
const contents = await read().catch((error: unknown): FileContents => {
  return { path, machines: [], protocols: [], problems: [problemOf(error)] };
});
send(contents, () => endAtOnce(0));

async function read(): Promise<FileContents> {
  const { exports, failure } = await loaded();
  for (const config of made.keys()) madeByFiles.add(config);
  const offered = offeredBy(exports, path);
  settleErrors(true);
  for (const { machine } of offered.machines) returned.add(machine.config);
  const candidates = candidatesIn(offered.machines, exports);
  const lines = new Set(candidates.map(({ machine }) => lineOf(machine)));
  // Don't report uncalled `createMachine` calls in a protocol's file. They make its charts for
  // other parameter values.
  const problems = (offered.protocols.length > 0 ? [] : writtenIn(file))
    .filter(({ line }) => !lines.has(line))
    .map(({ line }) => (failure === undefined ? notMade(line) : problemOf(failure)));
  const machines = new Map<string, FoundMachine>();
  const others: FoundMachine[] = [];
  const unloaded = exports[unloadedExport] as LoadedPart | undefined;
  for (const { machine, access, name } of candidates) {
    try {
      requireRunnable(machine, name ?? machine.id, path);
      const [own, ...children] = described(machine, name, unloaded?.lacksVariables);
      const names = Object.keys(exports).filter((one) => exports[one] === machine);
      const exported = access === 'made' ? [name] : names;
      if (!machines.has(own!.key)) machines.set(own!.key, { ...own!, access, exports: exported });
      others.push(...children);
    } catch (error) {
      problems.push(problemOf(error));
    }
  }
  for (const child of others) if (!machines.has(child.key)) machines.set(child.key, child);
  const protocols = offered.protocols.map((protocol) => foundProtocol(protocol, exports));
  const isEmpty = machines.size + protocols.length + problems.length === 0;
  if (isEmpty && failure !== undefined) throw failure;
  return { path, machines: [...machines.values()], protocols, problems: [...new Set(problems)] };
}

type Candidate =
  | OfferedMachine
  | { readonly machine: Machine; readonly access: 'inner'; readonly name?: undefined };

/** The machines that the file has made, and one for each other call of `createMachine` in it. */
function candidatesIn(offered: readonly OfferedMachine[], exports: Exports): readonly Candidate[] {
  const inner = (machine: Machine): Candidate => ({ machine, access: 'inner' });
  const candidates: Candidate[] = [
    ...offered.filter(({ access }) => access !== 'made'),
    ...[...made.values()]
      .filter(
        ({ machine, stack }) =>
          madeByFiles.has(machine.config) && stack.some((at) => at.file === file),
      )
      .map(({ machine }) => inner(machine)),
  ];
  const isMissing = (line: number | undefined) =>
    line === undefined
      ? candidates.length === 0
      : candidates.every(({ machine }) => lineOf(machine) !== line);
  // A machine that Faultline made with generated arguments is only used if the file didn't make one
  // at the same line.
  candidates.push(
    ...offered.filter(({ access, machine }) => access === 'made' && isMissing(lineOf(machine))),
  );
  for (const { line, config = '' } of writtenIn(file).filter((one) => isMissing(one.line))) {
    // A React hook creates its machine before it fails outside a component, so look among all
    // machines created at this line.
    const found = [...made.values()].findLast(({ machine }) => lineOf(machine) === line);
    const machine = found?.machine ?? machineFromConfig(hiddenIn(exports)[config]);
    if (machine === undefined) continue;
    if (found === undefined) madeByFiles.add(machine.config);
    made.set(machine.config, { machine, stack: [{ file, line }] });
    candidates.push(inner(machine));
  }
  return candidates;
}

/** The line that has made a machine. Undefined if it is in another file. */
function lineOf(machine: Machine): number | undefined {
  const origin = originOf(machine);
  return origin?.file === file ? origin.line : undefined;
}

/** Loads the file, or as much of it as possible. */
async function loaded(): Promise<{ readonly exports: Exports; readonly failure?: FaultlineError }> {
  try {
    return { exports: await importExports(path) };
  } catch (failure) {
    if (!(failure instanceof FaultlineError) || failure.code === 'FL602') throw failure;
    made.clear();
    const exports = await importExports(path, 'partly').catch(() => undefined);
    if (exports === undefined) throw failure;
    return { exports, failure };
  }
}

/** Whether a machine comes from a call of a function with generated arguments. */
function isMadeUp(machine: Machine): boolean {
  if (madeByFiles.has(machine.config)) return false;
  // If a function failed after making its machine, its generated arguments weren't recorded, so
  // that machine counts as made up too.
  return madeUpArguments(machine) !== undefined || !returned.has(machine.config);
}

/**
 * Describes a machine and the child machines that it runs.
 *
 * @param lacksVariables - Whether the file was loaded with generated environment variables.
 */
function described(
  first: Machine,
  exported: string | undefined,
  lacksVariables = false,
): readonly FoundMachine[] {
  const found = new Map<
    string,
    Pick<FoundMachine, 'name' | 'file' | 'line' | 'mayHaveTypes' | 'types'>
  >();
  const identify = (machine: Machine, actor: string | undefined): MachineIdentity => {
    const origin = originOf(machine);
    const written = origin && writtenIn(origin.file).find(({ line }) => line === origin.line);
    const from = origin?.file ?? file;
    const own = actor === undefined ? exported : undefined;
    const name = own ?? written?.name ?? actor ?? basename(from, extname(from));
    const key = `${from}:${origin?.line} ${chartName(chartOutline(machine))}`;
    const mayHaveTypes = declaresTypes(machine);
    const types = mayHaveTypes ? undefined : { whyUnknown: 'the machine has no `types`' };
    found.set(key, { name, file: from, line: origin?.line, mayHaveTypes, types });
    return {
      key,
      title: hasRealId(machine, written) ? String(machine.id) : name,
      notes: written?.notes ?? notesOfOriginal(machine),
      isMadeUp: origin !== undefined && (lacksVariables || isMadeUp(machine)),
    };
  };
  return describeMachines(first, identify, importedCodeReader).map((description) => ({
    ...description,
    ...found.get(description.key)!,
    access: 'imported',
    exports: [],
  }));
}

/**
 * The comments on the states of a chart that was derived from a written one, as by `alterChart`.
 */
function notesOfOriginal(machine: Machine): AuthorNotes {
  const files = new Set([...made.values()].flatMap(({ stack }) => stack[0]?.file ?? []));
  const written = [...files].flatMap((source) => writtenIn(source).map(({ states }) => states));
  const comments = [...stateComments(chartOutline(machine), written)].map(
    ([path, text]) => [`state ${path}`, text] as const,
  );
  return { comments: Object.fromEntries(comments), delays: new Map(), invoked: new Map() };
}

/**
 * Whether a machine's id is real. An id that a function computes from generated arguments isn't.
 */
function hasRealId(machine: Machine, written: WrittenMachine | undefined): boolean {
  if (machine.id === unnamed) return false;
  const isWritten = (written?.id ?? written?.config) !== undefined;
  return isWritten || madeByFiles.has(machine.config) || originOf(machine) === undefined;
}

function foundProtocol(protocol: Protocol, exports: Exports): FoundProtocol {
  const model = modelOf(protocol);
  const charts = new Map([
    ...model.processes.map(({ role, chart }) => [role, chart] as const),
    ...model.monitors.map(({ id, chart }) => [monitorChart(id, model), chart] as const),
  ]);
  const found = [...charts].map(([name, chart]) => [name, described(chart, name)[0]!] as const);
  // Cut the stack at esbuild's module loaders. The frames below them belong to whichever file
  // imports the protocol.
  const [declaring = ''] = (declarationStack(protocol) ?? '').split(/\bat __(?:require|init)/);
  const places = usersStack(declaring).map((at) => `${at.file}:${at.line}`);
  return {
    key: [protocol.id, protocol.title, ...places, ...found.map(([, { key }]) => key)].join('\n'),
    id: protocol.id,
    title: protocol.title,
    exports: Object.keys(exports).filter((name) => exports[name] === protocol),
    charts: found,
  };
}

function originOf({ config }: Machine): Place | undefined {
  return made.get(config)?.stack[0];
}

function writtenIn(source: string): readonly WrittenMachine[] {
  const known =
    sources.get(source) ??
    writtenMachines(decodeText(readFileSync(source)), !/\.[cm]?ts$/i.test(source));
  sources.set(source, known);
  return known;
}

function usersStack(stack = new Error().stack): readonly Place[] {
  const isOthers = /[\\/]node_modules[\\/]|[\\/]faultline-spec-/;
  return stackFrames(stack).filter(
    (at) => at.file === file || (!at.file.startsWith(ownFolder) && !isOthers.test(at.file)),
  );
}

function notMade(line: number): string {
  const place = `${relative('.', file)}:${line}`;
  return problemOf(
    new FaultlineError(
      'FL603',
      `The machine at ${place} is made inside a function that could not be called.`,
      'export the machine, or call the function in this file and export its result.',
    ),
  );
}

function problemOf(error: unknown): string {
  return failureText(error, { columns: 80, unicode: true, palette: plainPalette });
}
