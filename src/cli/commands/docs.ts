import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { PlannedFile } from '../../docgen/output.ts';
import { FaultlineError } from '../../base/errors.ts';
import { counted, fill, shellWord } from '../../report/text-layout.ts';
import { machineNotes } from '../options/events-file.ts';
import { notesOn } from '../../docgen/output.ts';
import { pathFrom } from '../../base/portable.ts';
import { near, reportFailure } from '../failure.ts';
import { memoryOptions, refuse, residentLimit, type CommandRun } from '../options/options.ts';
import { exitCodes, type ExitCode } from '../exit.ts';
import { progressLine } from '../progress.ts';
import { guard, onCommandFiles } from '../load/guard.ts';
import { bundledNames, type FoundSpec } from '../load/specs.ts';
import { withCharts } from '../project/chart-sections.ts';
import { checkApart, argvFor } from '../project/check-project.ts';
import { docsSources, isOneProtocol, sameId, type DocsSources } from '../project/docs-sources.ts';
import {
  documentMachines,
  pagesOfFiles,
  pagesOfProject,
  type PlannedPage,
} from '../project/machine-pages.ts';
import { runGuardedCommand, type ProcessOptions } from '../load/processes/run-module.ts';
import { runProcesses } from '../load/processes/process-jobs.ts';
import { textOptions, writeOut } from '../terminal.ts';
import { makeFolder, writeText } from '../trace-files.ts';
import type { DocsInput } from './docs-options.ts';
import { documentInOrder, withChecks, type Wanted } from './docs-protocols.ts';

/**
 * The default limits on states. The check of a size may stop at its limit, but a mutation's bug
 * must be found: figure 8 of the Raft paper takes 2,569,247 states and half a minute. Beyond these
 * limits, other search strategies are tried in turn.
 */
const defaultLimits = { statesMax: 200_000, mutationStatesMax: 5_000_000, search: 'auto' } as const;

/** `faultline docs`. */
export const docsCommand: CommandRun<DocsInput> = (given) => {
  const isBundled = given.arguments.every((name) => bundledNames().includes(name));
  if (guard.isOn || isBundled || isOneProtocol(given.arguments)) return document(given);
  return runGuardedCommand(given.argv, 'project');
};

async function document(given: DocsInput): Promise<ExitCode> {
  const folder = given.options.out ?? 'docs';
  const compares = given.options.check === true;
  const statesMax = given.options.statesMax;
  const selection = {
    sizes: given.options.size,
    mutations: given.options.mutation,
  };
  const notes = await machineNotes(given.options.events);
  const line = progressLine<string>(process.stderr, (text) => text);
  const sources = await docsSources(
    given.arguments,
    notes,
    (path) => line.update(`Loading ${path}`),
    given.options.workers,
  ).finally(line.erase);
  const { protocols, problems } = sources;
  requireOneEach(protocols);
  const wanted: Wanted = {
    folder,
    ...(statesMax === undefined ? defaultLimits : { statesMax, mutationStatesMax: statesMax }),
    ...memoryOptions(given),
    selection,
    writes: !compares,
  };
  const into = given.options.into;
  const code =
    into === undefined
      ? await writePages(sources, wanted, given)
      : problems.length > 0
        ? exitCodes.refused
        : await fillSections(into, sources, wanted, given);
  for (const problem of problems) writeOut(`${problem}\n`, process.stderr);
  if (into === undefined && code === exitCodes.violated) {
    writeOut(`\nTo update them:\n  ${again(given)}\n`, process.stderr);
  }
  return problems.length > 0 && code === exitCodes.holds ? exitCodes.refused : code;
}

async function writePages(
  sources: DocsSources,
  wanted: Wanted,
  given: DocsInput,
): Promise<ExitCode> {
  const { folder, writes } = wanted;
  const compares = !writes;
  if (writes) makeFolder(folder);
  const ofMachines = await machinePages(sources, wanted, given);
  const seen = new Set<'stale' | 'failed' | 'interrupted'>();
  if (ofMachines.some(({ state }) => state !== 'same')) seen.add('stale');
  await documentInOrder(sources.protocols, wanted, given, async ({ spec }, documented) => {
    const result = await documented().catch((error: unknown) => {
      if (sources.project === undefined) throw error;
      reportFailure(error);
      seen.add('failed');
    });
    if (result === undefined) return;
    const { files, interrupted, gaps, ...counts } = result;
    if (interrupted) {
      const text = `Interrupted: ${counted(counts.checked, 'check')} of ${spec} cached for the next run.\n`;
      if (counts.checked > 0 || !seen.has('interrupted')) writeOut(text, process.stderr);
      seen.add('interrupted');
      return;
    }
    const checks = `${counted(counts.checked, 'check')} run, ${counts.known} cached`;
    printFilled([summary(spec, checks, { files, folder, compares }), ...notesOn(files), ...gaps]);
    if (files.some(({ state }) => state !== 'same')) seen.add('stale');
  });
  if (seen.has('interrupted')) return exitCodes.interrupted;
  if (compares && seen.has('stale')) return exitCodes.violated;
  return seen.has('failed') ? exitCodes.refused : exitCodes.holds;
}

/** Writes the pages about machines and, for more than one, an index. */
async function machinePages(
  { protocols, named, project, isKnown }: DocsSources,
  { folder, writes }: Wanted,
  given: DocsInput,
): Promise<readonly PlannedFile[]> {
  if (project === undefined && named.length === 0) return [];
  const ids = protocols.map(({ protocol }) => protocol.id);
  const ofProject = pagesOfProject(project ?? [], folder, ids);
  const planned = [
    ...ofProject,
    ...pagesOfFiles(named, folder, [...ids, ...ofProject.map(({ name }) => name)]),
  ];
  const hasFindings = given.options.findings ?? given.written.events !== undefined;
  const pages = hasFindings ? await withFindings(planned, given) : planned;
  const indexed = protocols.map(({ protocol: { id, title }, file }) => ({
    id,
    title,
    source: pathFrom(folder, file),
  }));
  const line = progressLine<string>(process.stderr, (name) => `Drawing ${name}`);
  const files = await documentMachines({
    folder,
    pages,
    indexed: project !== undefined || pages.length > 1 ? indexed : undefined,
    isKnown,
    writes,
    onProgress: line.update,
  }).finally(line.erase);
  const subject =
    given.arguments.length > 2
      ? counted(given.arguments.length, 'source')
      : given.arguments.join(' ');
  printFilled([
    summary(subject, counted(pages.length, 'machine'), { files, folder, compares: !writes }),
    ...notesOn(files),
  ]);
  return files;
}

function withFindings(pages: readonly PlannedPage[], given: DocsInput) {
  const argv = argvFor(given, ['events', 'statesMax', 'memoryMax']);
  const jobs = pages.map((page) => ({
    name: page.name,
    task: async (options: ProcessOptions) => {
      if (page.spec === undefined)
        return { ...page, check: { problem: 'Its file does not export it.' } };
      const { check, problem = '' } = await checkApart(page.spec, argv, options);
      return { ...page, check: check ?? { problem } };
    },
  }));
  const limits = { workersMax: given.options.workers, residentMax: residentLimit(given) };
  return Promise.all(runProcesses(jobs, limits));
}

function printFilled(sentences: readonly string[]): void {
  const { columns } = textOptions(undefined);
  for (const one of sentences) writeOut(`${fill(one.split(' '), columns).join('\n')}\n`);
}

/** Rejects two specs whose pages would have the same path. */
function requireOneEach(found: readonly FoundSpec[]): void {
  for (const [index, { protocol, spec }] of found.entries()) {
    const other = found.slice(0, index).find((one) => one.protocol.id === protocol.id);
    if (other !== undefined) throw sameId(other.spec, spec, protocol.id);
  }
}

/**
 * Writes charts and tables into a hand-written file. They show no counterexample, so no mutation is
 * checked.
 */
async function fillSections(
  path: string,
  sources: DocsSources,
  { writes, selection: { sizes }, ...limits }: Wanted,
  given: DocsInput,
): Promise<ExitCode> {
  const docgen = await import('../../docgen/for-commands.ts');
  const { protocols } = sources;
  const stored = storedText(path);
  const present = stored.replaceAll('\r\n', '\n');
  const charted = await withCharts(present, sources, { path, folder: limits.folder });
  let { text } = charted;
  let gaps: readonly string[] = [];
  if (protocols.length === 0) {
    // The page has no sections, so this throws the error that explains how to mark one.
    if (!charted.hasCharts) docgen.withSection(present, 'chart', '');
  } else if (!charted.hasCharts || docgen.hasProtocolSections(present)) {
    if (protocols.length > 1)
      refuse(
        'into',
        path,
        'name only one spec, because all sections of a file must be about the same spec.',
      );
    const [spec] = protocols as [FoundSpec];
    const { protocol } = spec;
    // This throws for a file without sections, before any time is spent on checks.
    docgen.withSections(present, protocol, []);
    const selection = { sizes, mutations: [] };
    const found = await withChecks(given, limits, async (optionsFor) =>
      docgen.study(protocol, { ...limits, ...(await optionsFor(spec)), selection }),
    );
    const whole = docgen.inOrder(protocol, found, selection);
    if (whole.isPartial) return exitCodes.interrupted;
    text = docgen.withSections(text, protocol, whole.sizes);
    gaps = docgen.gapTexts(whole.sizes);
  }
  if (writes && storedText(path) !== stored) {
    const problem = `"${path}" changed while its sections were being generated, so it was not written.`;
    throw new FaultlineError('FL605', problem, 'run the command again.');
  }
  const pictures = onCommandFiles(() =>
    (writes ? docgen.writeFiles : docgen.planFiles)(limits.folder, charted.pictures),
  );
  const isStale = text !== present || pictures.some(({ state }) => state !== 'same');
  if (text !== present && writes)
    writeText(path, stored === present ? text : text.replaceAll('\n', '\r\n'));
  writeOut(`${path}: ${isStale ? (writes ? 'written' : 'out of date') : 'up to date'}.\n`);
  printFilled([...notesOn(pictures), ...gaps]);
  return isStale && !writes ? exitCodes.violated : exitCodes.holds;
}

/**
 * @throws FaultlineError `FL604` for another encoding than UTF-8, which would be damaged when the
 *   file is written.
 */
function storedText(path: string): string {
  const bytes = onCommandFiles(() => readFileSync(path));
  if (isUtf8(bytes)) return bytes.toString();
  throw new FaultlineError('FL604', `"${path}" is not in UTF-8.`, 'save it as UTF-8.');
}

interface SearchOutcome {
  readonly files: readonly PlannedFile[];
  readonly folder: string;
  readonly compares: boolean;
}

/** @param checks - What the pages are about, or are based on. */
function summary(
  spec: string,
  checks: string,
  { files: all, folder, compares }: SearchOutcome,
): string {
  const files = all.filter(({ isLeft }) => isLeft !== true);
  const stale = files.filter(({ state }) => state !== 'same');
  const page = files[0] === undefined ? '' : resolve(folder, files[0].path);
  if (stale.length === 0) return `${spec}: up to date (${checks}).`;
  if (compares)
    return `${spec}: out of date: ${stale.map(({ path }) => path).join(', ')} (${checks}).`;
  const unused = stale.filter(({ state }) => state === 'unused').length;
  const written = `${counted(stale.length - unused, 'file')} of ${files.length - unused} written`;
  const removed = unused === 0 ? '' : `, ${unused} removed`;
  return `${spec}: ${written}${removed}, ${page && near(page)} (${checks}).`;
}

function again({ argv }: DocsInput): string {
  return ['npx', 'faultline', ...argv.filter((word) => word !== '--check')]
    .map(shellWord)
    .join(' ');
}
