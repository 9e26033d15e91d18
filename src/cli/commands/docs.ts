import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { PlannedFile, Question, Selection, StudyOptions } from 'faultline/docgen';
import { FaultlineError } from '../../errors.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { counted, fill, grouped, shellWord } from '../../report/text-layout.ts';
import { machineStatesMax } from '../../machine/findings.ts';
import { machineNotes } from '../options/events-file.ts';
import { reportFailure } from '../failure.ts';
import {
  countOption,
  exitCodes,
  heapTest,
  memoryLimit,
  namesOption,
  refuse,
  switchOption,
  textOption,
  type CommandInput,
  type ExitCode,
  type CommandRun,
} from '../options/options.ts';
import { progressLine, withProgress } from '../progress.ts';
import { findSpec, type FoundSpec } from '../load/specs.ts';
import { textOptions, versionText, writeOut } from '../terminal.ts';
import { makeFolder, writeText } from '../trace-files.ts';

/**
 * Sizes are explored up to a limit, but a mutation must be found: figure 8 of the Raft paper takes 2,569,247 states and
 * half a minute.
 */
const defaultLimits = { statesMax: 200_000, mutationStatesMax: 5_000_000 };

/** `faultline docs`. */
export const docsCommand: CommandRun = async (given) => {
  const folder = textOption(given, 'out') ?? 'docs';
  const compares = switchOption(given, 'check') === true;
  const statesMax = countOption(given, 'statesMax');
  const selection = {
    sizes: namesOption(given, 'size'),
    mutations: namesOption(given, 'mutation'),
  };
  const found: FoundSpec[] = [];
  const notes = await machineNotes(given);
  for (const spec of given.arguments) found.push(await findSpec(spec, notes));
  requireOneEach(found);
  const wantedOf = ({ protocol }: FoundSpec): Wanted => ({
    folder,
    ...limitsFor(protocol, statesMax),
    bytesMax: memoryLimit(given),
    selection,
    writes: !compares,
  });
  const into = textOption(given, 'into');
  if (into !== undefined) {
    const [only] = found;
    if (only !== undefined && found.length === 1) return fillSections(into, only, wantedOf(only));
    return refuse('into', into, 'name one spec; a file has the sections of one.');
  }
  if (!compares) makeFolder(folder);
  let code: ExitCode = exitCodes.holds;
  for (const one of found) {
    const { files, interrupted, unchecked, gaps, ...counts } = await documented(one, wantedOf(one));
    if (interrupted) {
      writeOut(
        `Interrupted: ${counted(counts.checked, 'check')} of ${one.spec} cached for the next run.\n`,
        process.stderr,
      );
      return exitCodes.interrupted;
    }
    const stale = files.filter(({ state }) => state !== 'same');
    const says = summary(one.spec, counts, { stale, files, folder, compares });
    printFilled([says, ...gaps]);
    if (unchecked !== undefined) {
      writeOut(
        'The page has no findings, because the machine cannot be checked:\n',
        process.stderr,
      );
      reportFailure(unchecked);
    }
    if (compares && stale.length > 0) code = exitCodes.violated;
  }
  if (code !== exitCodes.holds) writeOut(`\nTo update them:\n  ${again(given)}\n`, process.stderr);
  return code;
};

function printFilled(sentences: readonly string[]): void {
  const { columns } = textOptions(undefined);
  for (const one of sentences) writeOut(`${fill(one.split(' '), columns).join('\n')}\n`);
}

/** The number of states that end a check. A machine whose context grows has infinitely many. */
function limitsFor({ machine }: Protocol, statesMax: number | undefined) {
  const limit = statesMax ?? (machine && machineStatesMax(machine));
  return limit === undefined ? defaultLimits : { statesMax: limit, mutationStatesMax: limit };
}

/** Rejects two specs whose pages would have the same path. */
function requireOneEach(found: readonly FoundSpec[]): void {
  for (const [index, { protocol, spec }] of found.entries()) {
    const other = found.slice(0, index).find((one) => one.protocol.id === protocol.id);
    if (other === undefined) continue;
    throw new FaultlineError(
      'FL601',
      `"${other.spec}" and "${spec}" both have the id "${protocol.id}": one page would replace the other.`,
      'give one of the protocols another id, or document them into different folders.',
    );
  }
}

interface Wanted {
  readonly folder: string;
  readonly statesMax: number;
  readonly mutationStatesMax: number;
  readonly bytesMax: number;
  readonly selection: Selection;
  readonly writes: boolean;
}

async function documented({ protocol, spec, file, readme }: FoundSpec, wanted: Wanted) {
  // Entry points of src do not import each other, so this uses the public name.
  const { documentProtocol } = await import('faultline/docgen');
  const versions = [versionText().trim()];
  return visibly(spec, (options) =>
    documentProtocol({ ...wanted, ...options, protocol, file, readme, versions }),
  );
}

/** Writes the tables about a protocol into a hand-written file. They show no counterexample, so no mutation is checked. */
async function fillSections(
  path: string,
  { protocol, spec }: FoundSpec,
  { writes, selection: { sizes }, ...limits }: Wanted,
): Promise<ExitCode> {
  const { gapTexts, inOrder, study, withSections } = await import('faultline/docgen');
  const stored = readFileSync(path, 'utf8');
  const present = stored.replaceAll('\r\n', '\n');
  // A file without sections is refused before the checks.
  withSections(present, protocol, []);
  const selection = { sizes, mutations: [] };
  const found = await visibly(spec, (options) =>
    study(protocol, { ...limits, ...options, selection }),
  );
  const whole = inOrder(protocol, found, selection);
  if (whole.isPartial) return exitCodes.interrupted;
  const text = withSections(present, protocol, whole.sizes);
  const isStale = text !== present;
  if (isStale && writes) writeText(path, stored === present ? text : text.replaceAll('\n', '\r\n'));
  writeOut(`${path}: ${isStale ? (writes ? 'written' : 'out of date') : 'up to date'}.\n`);
  printFilled(gapTexts(whole.sizes));
  return isStale && !writes ? exitCodes.violated : exitCodes.holds;
}

/** Runs the checks of a spec with a line of progress, until the end or Ctrl-C. */
function visibly<Result>(
  spec: string,
  checks: (options: Omit<StudyOptions, 'statesMax' | 'mutationStatesMax'>) => Promise<Result>,
): Promise<Result> {
  const line = progressLine<readonly [Question, number]>(
    process.stderr,
    ([{ name }, distinct]) => `${spec}: ${name}  ${grouped(distinct)} distinct`,
  );
  return withProgress(line, ({ signal, isPauseDue, pause, onProgress }) =>
    checks({
      spec,
      onProgress: (question, distinct) => onProgress([question, distinct]),
      signal,
      isPauseDue,
      pause,
      isShortOfMemory: heapTest(),
    }),
  );
}

interface Outcome {
  readonly stale: readonly PlannedFile[];
  readonly files: readonly PlannedFile[];
  readonly folder: string;
  readonly compares: boolean;
}

function summary(
  spec: string,
  { checked, known }: { readonly checked: number; readonly known: number },
  { stale, files, folder, compares }: Outcome,
): string {
  const checks = `${counted(checked, 'check')} run, ${known} cached`;
  const page = files[0] === undefined ? '' : resolve(folder, files[0].path);
  if (stale.length === 0) return `${spec}: up to date (${checks}).`;
  if (compares)
    return `${spec}: out of date: ${stale.map(({ path }) => path).join(', ')} (${checks}).`;
  const unused = stale.filter(({ state }) => state === 'unused').length;
  const written = `${counted(stale.length - unused, 'file')} of ${files.length - unused} written`;
  const removed = unused === 0 ? '' : `, ${unused} removed`;
  return `${spec}: ${written}${removed}, ${relativeTo(page)} (${checks}).`;
}

function relativeTo(path: string): string {
  const here = `${process.cwd()}/`;
  return path.startsWith(here) ? path.slice(here.length) : path;
}

function again({ words }: CommandInput): string {
  return ['npx', 'faultline', ...words.filter((word) => word !== '--check')]
    .map(shellWord)
    .join(' ');
}
