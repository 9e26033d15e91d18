import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { unescape } from 'node:querystring';
import { FaultlineError } from '../base/errors.ts';
import { startJob } from '../base/jobs.ts';
import { withPauses } from '../check/given-options.ts';
import { describeMachines } from '../check/machine/description.ts';
import { modelOf } from '../protocol/model.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { requireDrawable } from '../report/pictures/chart/layout.ts';
import { chartOutline } from '../engine/statechart/chart-outline.ts';
import { pathFrom } from '../base/portable.ts';
import {
  contentKey,
  keepKnown,
  pagesKey,
  readKnown,
  requireSameFile,
  toolKey,
  unchangedFiles,
  writtenPages,
  type KnownChecks,
} from './cache.ts';
import { makeFigures } from './figures.ts';
import { machineFiles, type MachinePage } from './machine-page.ts';
import { proseOf } from './markdown.ts';
import { planFiles, writeFiles, type PlannedFile } from './output.ts';
import { answerTo, runTrial } from './page-checks.ts';
import { pagesAbout } from './page.ts';
import { automataFigures } from './automata.ts';
import { withFigures, withoutAutomata, type FigureSearch } from './readme-figures.ts';
import { knownSizes, readRecorded } from './recorded.ts';
import {
  gapTexts,
  inOrder,
  questionsOf,
  study,
  type Found,
  type ProtocolTask,
  type Study,
  type StudyOptions,
} from './study.ts';
import { readUtf8 } from './text-files.ts';

/** The protocol to document, and the output folder. */
export interface DocumentOptions extends Omit<StudyOptions, 'known' | 'recorded'> {
  /** The protocol to document. */
  readonly protocol: Protocol;
  /** Absolute path of the file that exports the protocol. */
  readonly file: string;
  /** Absolute path of a README, if any. Its introduction starts the page. */
  readonly readme: string;
  /** Absolute path of the `results.json` of a bundled protocol. @internal */
  readonly results?: string | undefined;
  /** The charts as the source files have them, for the comments on their states. @internal */
  readonly written?: Study['written'];
  /** The output folder. */
  readonly folder: string;
  /** The other dependencies of the checks, each with its name and version. */
  readonly versions: readonly string[];
  /** Whether to write the files. Otherwise they are only compared. */
  readonly writes: boolean;
  /**
   * Wraps each access to the output folder, so that the command's guard against file access allows
   * it.
   * @internal
   */
  readonly onDisk?: <Result>(access: () => Result) => Result;
  /**
   * Nothing is written before this resolves, so that several protocols write in a fixed order.
   * @internal
   */
  readonly turn?: Promise<void>;
}

/** The result of documenting a protocol. */
export interface DocumentResult {
  /**
   * The planned or written files. Empty after an interruption, which saves only the completed
   * checks.
   */
  readonly files: readonly PlannedFile[];
  /** The number of checks that were run, and of those that were cached. */
  readonly checked: number;
  readonly known: number;
  readonly interrupted: boolean;
  /**
   * Sentences that name the checks that were cut off, or whose results differ from what the spec
   * expects.
   */
  readonly gaps: readonly string[];
  /** Why a single machine can't be checked. Its page then has only its chart. */
  readonly unchecked?: FaultlineError;
}

/**
 * Checks a protocol in its sizes and mutations, unless the results are cached, and writes a page
 * about it with pictures.
 *
 * @throws FaultlineError `FL103` for a size, `FL105` for a mutation that it does not have; `FL601`
 *   for a chart that is too large for a picture, `FL604` for a file that cannot be written, `FL605`
 *   for one that is in the way; SpecError for an error in a chart or a property.
 */
export async function documentProtocol(options: DocumentOptions): Promise<DocumentResult> {
  const { protocol, file, readme, folder, versions, selection, writes, onDisk = atOnce } = options;
  const recorded = readRecorded(options.results);
  const key = await contentKey(file, [...versions, toolKey(), ...limitsOf(options, recorded)]);
  const { [protocol.id]: before } = onDisk(() => readKnown(folder));
  if (before !== undefined) requireSameFile(folder, { id: protocol.id, file }, before);
  const same = before?.key === key ? before : undefined;
  const readProse = () => (protocol.machine === undefined ? proseIn(readme, folder) : undefined);
  // Wait for earlier protocols, because the README may show a picture that one of them is about to
  // write.
  const prose = await Promise.resolve()
    .then(readProse)
    .catch(() => Promise.resolve(options.turn).then(readProse));
  const { spec, written } = options;
  const pages = pagesKey([key, spec, prose ?? null, selection ?? null, written ?? null]);
  const unchanged = onDisk(() => unchangedFiles(folder, pages, same?.pages));
  const known = foundIn(same);
  if (unchanged !== undefined) {
    return {
      ...unchanged,
      checked: 0,
      interrupted: false,
      gaps: gapsIn(known.checks, recorded, options),
    };
  }
  requireDrawableCharts(protocol);
  const lengths = new Map(
    Object.entries(before?.checks ?? {}).map(([name, { distinctStates }]) => [
      name,
      distinctStates,
    ]),
  );
  const found = await studyOrError(protocol, { ...options, known, recorded, lengths });
  if (found instanceof FaultlineError) return documentUnchecked(options, found, { key, before });
  const task = { kind: 'pages', found, selection, written, prose } as const;
  const here = () => drawPages(protocol, task, options);
  const drawing = startJob(options.pool, { name: 'pages', task, here, length: Infinity });
  await options.turn;
  const made = [...found.checks.keys()].filter((name) => !known.checks.has(name)).length;
  // Checks that ran out of memory aren't cached, because another machine or run may have more.
  const checks = [...found.checks].filter(([, { ending }]) => ending !== 'bytesMax');
  const trials = [...found.trials].filter(([, trial]) => trial !== 'out of memory');
  const kept = {
    key,
    file: pathFrom(folder, file),
    // Keep the earlier checks too, because a later page may need those that this one doesn't use.
    checks: Object.fromEntries([...known.checks, ...checks]),
    steps: Object.fromEntries([...known.steps, ...found.steps]),
    trials: Object.fromEntries([...known.trials, ...trials]),
  };
  const keep = (pages: KnownChecks['pages']) =>
    onDisk(() => keepKnown(folder, protocol.id, { ...kept, pages }));
  // Keep the record of the previous files until the new ones are written.
  const hasNews = made > 0 || trials.some(([name]) => !known.trials.has(name));
  if (writes && hasNews) keep(before?.pages);
  const gaps = gapsIn(found.checks, recorded, options);
  const counts = { checked: made, known: found.checks.size - made, gaps };
  const files = await drawing();
  if (files === undefined) return { files: [], ...counts, interrupted: true };
  const planned = onDisk(() =>
    (writes ? writeFiles : planFiles)(folder, files, before?.pages?.files),
  );
  if (writes) {
    const isRepeatable = checks.length === found.checks.size && trials.length === found.trials.size;
    keep(writtenPages(isRepeatable ? pages : '', files, found.checks.size));
  }
  return { files: planned, ...counts, interrupted: false };
}

/** Everything that limits the searches, for the key of their results. */
function limitsOf(options: DocumentOptions, recorded: Found['recorded']): readonly string[] {
  const limits = `at most ${options.statesMax} states, ${options.mutationStatesMax} of a mutation${options.search === 'auto' ? ', then in turns' : ''}`;
  // Include the selected sizes, because the search depth for a size with recorded results depends
  // on which sizes precede it.
  const records =
    recorded === undefined ? [] : [JSON.stringify([recorded, options.selection?.sizes])];
  return [limits, ...records];
}

function atOnce<Result>(access: () => Result): Result {
  return access();
}

/**
 * The documentation. Undefined if a check, or the search for one of its figures, was interrupted.
 */
async function drawPages(
  protocol: Protocol,
  { found, selection, written, prose }: Extract<ProtocolTask, { kind: 'pages' }>,
  { signal, pause, bytesMax, isShortOfMemory }: StudyOptions,
): Promise<ReadonlyMap<string, string> | undefined> {
  const whole = { ...inOrder(protocol, found, selection), written };
  if (whole.isPartial) return undefined;
  const search = { signal, pause, bytesMax, isShortOfMemory };
  try {
    return await documentation({ protocol, study: whole, prose, search });
  } catch (error) {
    if (signal?.aborted === true) return undefined;
    throw error;
  }
}

/**
 * Does a job of {@link documentProtocol} in a worker. Returns undefined after an interruption.
 * @internal
 */
export function performDocsTask(
  protocol: Protocol,
  task: ProtocolTask,
  given: StudyOptions,
): Promise<unknown> {
  const options = withPauses({ ...given, recorded: task.recorded });
  if (task.kind === 'pages') return drawPages(protocol, task, options);
  if (task.kind === 'trial') return runTrial(protocol, task.question, options);
  return answerTo(protocol, task, options);
}

/**
 * Studies a protocol. Returns the error of a single machine whose chart can't be checked: it can
 * still be drawn.
 */
async function studyOrError(
  protocol: Protocol,
  options: StudyOptions,
): Promise<Required<Found> | FaultlineError> {
  try {
    return await study(protocol, options);
  } catch (error) {
    const isOfChart = error instanceof FaultlineError && error.code.startsWith('FL2');
    if (protocol.machine === undefined || !isOfChart) throw error;
    return error;
  }
}

function foundIn(known: KnownChecks | undefined): Required<Omit<Found, 'recorded'>> {
  return {
    checks: new Map(Object.entries(known?.checks ?? {})),
    steps: new Map(Object.entries(known?.steps ?? {})),
    trials: new Map(Object.entries(known?.trials ?? {})),
  };
}

/** Writes the page about a machine that can't be checked: its chart, and the reason. */
async function documentUnchecked(
  { protocol, file, folder, writes, onDisk = atOnce }: DocumentOptions,
  error: FaultlineError,
  { key, before }: { readonly key: string; readonly before: KnownChecks | undefined },
): Promise<DocumentResult> {
  const { id } = protocol;
  const files = await checkedMachineFiles(protocol, error);
  const planned = onDisk(() =>
    (writes ? writeFiles : planFiles)(folder, files, before?.pages?.files),
  );
  const pages = writtenPages('', files, 0);
  const kept = { key, file: pathFrom(folder, file), checks: {}, steps: {}, pages };
  if (writes) onDisk(() => keepKnown(folder, id, kept));
  return { files: planned, checked: 0, known: 0, interrupted: false, gaps: [], unchecked: error };
}

/**
 * The page about the machine of a protocol from `protocolOfMachine`, with the result of its check.
 */
function checkedMachineFiles({ id, title, machine }: Protocol, check: MachinePage['check']) {
  const keys = new Set<string>();
  const machines = describeMachines(machine!.chart, (_, name = title) => {
    const key = `${name} ${keys.size}`;
    keys.add(key);
    return { key, title: name };
  });
  return machineFiles({ name: id, chart: machine!.process, machines, check });
}

/** Rejects a chart that is too large for a picture, before any check. */
function requireDrawableCharts(protocol: Protocol): void {
  const { processes, monitors } = modelOf(protocol);
  const charts = new Set([...processes, ...monitors].map(({ chart }) => chart));
  for (const chart of charts) requireDrawable(chartOutline(chart));
}

/** The introduction of a README. Its pictures stay where they are. */
function proseIn(readme: string, folder: string): string | undefined {
  if (!existsSync(readme)) return undefined;
  return proseOf(readUtf8(readme), (address) => {
    const file = resolve(dirname(readme), unescape(address.replace(/[?#].*/, '')));
    if (existsSync(file)) return encodeURI(`./${pathFrom(folder, file)}`);
    throw new FaultlineError(
      'FL604',
      `The picture "${address}" in "${readme}" does not exist.`,
      'correct its path, or remove it and the text about it.',
    );
  });
}

/** What the checks for a page have not confirmed, as sentences. */
function gapsIn(
  checks: Found['checks'],
  recorded: Found['recorded'],
  { protocol, selection }: DocumentOptions,
) {
  const asked = questionsOf(protocol, selection).flatMap(({ name }) => checks.get(name) ?? []);
  const open = asked.filter(({ mutation, verdict }) => mutation === null && verdict === 'unknown');
  const names = knownSizes({ sizes: open, recorded }).flatMap(({ size, isRecorded }) =>
    isRecorded ? [size] : [],
  );
  const gaps = gapTexts(
    asked.filter((check) => !open.includes(check) || !names.includes(check.size)),
  );
  return names.length === 0 ? gaps : [`Recorded: ${names.join(', ')}.`, ...gaps];
}

/** The input of a protocol's documentation. */
export interface Documented {
  readonly protocol: Protocol;
  readonly study: Study;
  /** The hand-written introduction, as Markdown. */
  readonly prose?: string | undefined;
  /** For counterexamples that the introduction shows and the study lacks. */
  readonly search?: FigureSearch;
}

/**
 * Generates the documentation of a protocol: Markdown pages and their pictures.
 *
 * @returns The files by path in the output folder: a page first, and in a folder of the same name
 *   its pictures and, if there is an introduction, the report.
 * @throws FaultlineError `FL601` for a figure of the introduction that can't be drawn.
 */
export async function documentation({
  protocol,
  study,
  prose,
  search = {},
}: Documented): Promise<ReadonlyMap<string, string>> {
  if (protocol.machine !== undefined) return checkedMachineFiles(protocol, study.sizes[0]);
  const files = new Map<string, string>();
  const keep = savingTo(files, protocol.id);
  const figures = await makeFigures(protocol, study, keep);
  const sources = { protocol, study, keep, search };
  const { options, rest } = withoutAutomata(prose ?? '');
  const automata = await automataFigures(sources, options);
  const shown = prose === undefined ? undefined : await withFigures(rest, sources);
  const parts = { study, figures, automata, prose: shown?.text, failures: shown?.failures };
  return new Map([...pagesAbout(protocol, parts), ...files]);
}

/** Keeps pictures in a folder, and returns the path of each. */
function savingTo(files: Map<string, string>, folder: string) {
  return (name: string, text: string): string => {
    const path = `${folder}/${name}`;
    files.set(path, text);
    return path;
  };
}
