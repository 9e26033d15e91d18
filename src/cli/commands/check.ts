import { FaultlineError } from '../../base/errors.ts';
import type { Model } from '../../protocol/model.ts';
import { withProperties, type Protocol } from '../../protocol/protocol.ts';
import { formatLevels } from '../../report/formats/check-json.ts';
import { wordLevels } from '../../report/text/check-text.ts';
import { growingLines } from '../../report/text/growth-text.ts';
import { mostValuesLines } from '../../report/text/profile-text.ts';
import { isExchangeFormat } from '../../report/pictures/trace-formats.ts';
import { modelToCheck } from '../../check/model-to-check.ts';
import { searchAsChosen } from '../../check/check.ts';
import { readOptions } from '../../check/given-options.ts';
import { runPlan } from '../../check/plan.ts';
import { eventsMaxOf, requireCompatible } from '../../searches/modes.ts';
import type { CheckProgress } from '../../engine/verdict/verdict.ts';
import type { ClusterShare } from '../cluster/cluster.ts';
import { modelChoices, openSpec } from '../options/model-options.ts';
import {
  exitCodeOf,
  memoryOptions,
  refuse,
  refuseOption,
  type CommandRun,
} from '../options/options.ts';
import type { ExitCode } from '../exit.ts';
import { chooseSearch, modeFlag, type SearchChoice } from '../options/search-flags.ts';
import { growthHint, largestHint } from '../growth-hint.ts';
import { progressLine, progressText, withProgress } from '../progress.ts';
import { assumingMissingAnswers } from '../../check/missing-answers.ts';
import { didYouMean } from '../../protocol/nearest.ts';
import { guard } from '../load/guard.ts';
import { processorLimit } from '../load/processor-limit.ts';
import { bundledNames, type FoundSpec } from '../load/specs.ts';
import { isProject } from '../project/source-files.ts';
import { textOptions } from '../terminal.ts';
import { makeFolder, saveAndPrint, saveTraces, themeOf, traceFormatOf } from '../trace-files.ts';
import { preferringTextbookRuns, searchUnlessTold } from './check-textbook.ts';
import type { CheckInput } from './check-options.ts';
import {
  printCheck,
  shownFor,
  skippedLines,
  withSkipped,
  type PrintedLevelsJson,
  writeLine,
  type CheckRequest,
  type FinishedCheck,
} from './check-output.ts';
import type { AsyncCheckOptions, CheckOptions } from '../../searches/options.ts';
import type { CheckResult, Search, CheckOutcome } from '../../check/result.ts';

/** `faultline check`. */
export const checkCommand: CommandRun<CheckInput> = async (typed) => {
  if (typed.written.watch !== undefined) {
    const { asksToWatch, watchChecks } = await import('../watch.ts');
    if (await asksToWatch(typed)) return watchChecks(typed);
  }
  if (isProject(typed, bundledNames())) {
    return (await import('../project/check-project.ts')).checkProject(typed);
  }
  const request = await readRequest(typed);
  const setup = await setUpSearch(request);
  if (setup.faultsMax !== undefined) return checkLevels(request, setup, setup.faultsMax);
  const { finished, saving } = await checkAndSave(request, setup);
  await printCheck(request, finished, saving);
  return exitCodeOf(finished.result);
};

async function readRequest(typed: CheckInput): Promise<CheckRequest> {
  const { found, given } = await openSpec(typed);
  const protocol = withAskedOnly(found.protocol, given);
  const skipped = Object.keys(found.protocol.properties).filter(
    (name) => !Object.hasOwn(protocol.properties, name),
  );
  const format = traceFormatOf(given);
  const output = { format, theme: themeOf(given, format), folder: given.options.save };
  return { given, found, protocol, skipped, output };
}

/** How to search, and which model. */
interface SearchSetup {
  readonly chosen: SearchChoice;
  readonly options: AsyncCheckOptions;
  readonly cluster: ClusterShare | undefined;
  readonly faultsMax: number | undefined;
}

/**
 * Reads and validates the options of the search. Code that few checks need is imported on demand,
 * so that other checks start faster.
 */
async function setUpSearch({ given, found, protocol, output }: CheckRequest): Promise<SearchSetup> {
  const { written } = given;
  const chosen = chooseSearch(given, protocol);
  const limits = { ...limitsOf(given), search: chosen.search };
  requireMachine(found, limits);
  for (const note of chosen.notes) writeLine(process.stderr, note);
  const choices = await modelChoices({ found, given });
  makeFolder(output.folder);
  const cluster =
    (written.cluster ?? written.job ?? written.shards ?? written.clusterShards) &&
    (await import('../cluster/cluster.ts')).clusterOf(given, protocol);
  if (cluster && written.timeMax) refuseOption(written.timeMax, 'leave it out with --cluster.');
  const faultsMax = given.options.faultsUpTo;
  const checkpoint =
    (written.checkpoint ?? written.resume) &&
    (await import('../checkpoint.ts')).checkpointOf(given, await codeToSave(given));
  const options = {
    ...choices,
    ...limits,
    checkpoint,
    profile: given.options.profile,
  };
  return { chosen, options, cluster, faultsMax };
}

/**
 * Runs the searches of a check. The traces are saved before the result is explained, because
 * explaining can fail or take long.
 */
async function checkAndSave(request: CheckRequest, { chosen, options, cluster }: SearchSetup) {
  const { found, protocol, output } = request;
  const elapsedSeconds = startTimer();
  let seconds = 0;
  let isPrinted = true;
  let saving = Promise.resolve();
  const search: Search = async (model) => {
    if (cluster === undefined)
      return searchUnlessTold(request, model, options, (own) => searchVisibly(model, own, chosen));
    if (eventsMaxOf(model, options) !== undefined)
      requireCompatible(['eventsMax', 'cluster'], protocol);
    const { searchInCluster } = await import('../cluster/cluster.ts');
    const shared = await searchInCluster(found.spec, model, options, cluster);
    isPrinted = shared.isPrinted;
    return shared.outcome;
  };
  const toShow = preferringTextbookRuns(request);
  const onConcluded = (result: CheckResult) => {
    seconds = elapsedSeconds();
    if (!isPrinted) return undefined;
    const properties = result.properties.map(toShow);
    saving = saveTraces({ model: result.model, properties }, { ...output, spec: found.spec });
    return Promise.allSettled([saving]);
  };
  const revise = assumingMissingAnswers(found.notes, options);
  const isShared = cluster !== undefined;
  const abilities = { search, isShared, variables: found.variables, revise, onConcluded };
  const { explained } = await runPlan(
    modelToCheck(protocol, options),
    options,
    abilities,
    shownFor(request),
  );
  const saves = savedBy(options.checkpoint, cluster);
  const properties = explained.properties.map(toShow);
  const worst = properties.find(({ name }) => name === explained.worst?.name);
  const result = { ...explained, properties, worst };
  return { finished: { result, isPrinted, seconds, chosen, saves }, saving };
}

/** Returns a function that tells the seconds since this call, to the millisecond. */
function startTimer(): () => number {
  const started = performance.now();
  return () => Math.round(performance.now() - started) / 1000;
}

/** Where the progress of a check is saved: in a checkpoint, in a cluster, or nowhere. */
function savedBy(checkpoint: unknown, cluster: unknown): FinishedCheck['saves'] {
  if (checkpoint !== undefined) return 'checkpoint';
  return cluster === undefined ? 'none' : 'cluster';
}

/**
 * @throws FaultlineError `FL601` if `--restore` is given for a protocol. It only applies to a
 *   single machine.
 */
function requireMachine({ protocol, spec }: FoundSpec, { restore }: CheckOptions): void {
  if (restore !== true || protocol.machine !== undefined) return;
  throw new FaultlineError(
    'FL601',
    `The option "--restore" is for a single machine, and "${spec}" is a protocol.`,
    'leave it out.',
  );
}

/** The protocol with the properties that `--only` names, or with all. */
function withAskedOnly(protocol: Protocol, given: CheckInput): Protocol {
  const text = given.options.only;
  if (text === undefined) return protocol;
  const names = text.split(',').map((name) => name.trim());
  const known = Object.keys(protocol.properties);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    refuse('only', unknown, didYouMean(unknown, known, `the properties are ${known.join(', ')}.`));
  }
  return withProperties(protocol, names);
}

/** The source code that a checkpoint depends on, so that a changed spec isn't resumed. */
async function codeToSave(given: CheckInput): Promise<string | undefined> {
  if (given.options.checkpoint === undefined) return undefined;
  const { importedCode } = await import('../load/import-file.ts');
  return importedCode();
}

function limitsOf(given: CheckInput): AsyncCheckOptions {
  return readOptions({
    statesMax: given.options.statesMax,
    depthMax: given.options.depthMax,
    budgets: given.options.budget,
    eventsMax: given.options.eventsMax,
    copiesMax: given.options.copiesMax,
    roundsMax: given.options.roundsMax,
    sampledAfterMs: given.options.sampledAfterMs,
    ...memoryOptions(given),
    keepGoing: given.options.keepGoing,
    symmetry: given.options.symmetry,
    symbolic: given.options.symbolic,
    compareAll: given.options.compareAll,
    // A sandboxed process isn't allowed to start threads.
    workers: guard.isOn ? undefined : given.options.workers,
    timeMax: given.options.timeMax,
    stuck: given.options.stuck ?? 'warning',
    ignored: given.options.ignored ?? 'note',
    restore: given.options.restore,
  });
}

/** Searches with a line of progress, until the end or Ctrl-C. */
function searchVisibly(
  model: Model,
  options: AsyncCheckOptions,
  { alone }: SearchChoice,
): Promise<CheckOutcome> {
  const { protocol } = model;
  const afterMs = protocol.constraint === undefined ? growthAfterMs : boundedGrowthAfterMs;
  const flags = alone
    .filter((mode) => mode !== 'statesMax')
    .map((mode) => modeFlag(mode, protocol.parameters));
  const isBounded =
    (protocol.machine ?? options.depthMax ?? eventsMaxOf(model, options)) !== undefined;
  const hint = growthHint((growth) => {
    line.erase();
    const { columns } = textOptions(undefined, process.stderr);
    writeLine(process.stderr, `${growingLines(growth, flags.join(' and '), columns).join('\n')}\n`);
  }, afterMs);
  // If part of the state keeps growing, the search may never end, so an estimate of the remaining
  // time would mislead.
  const line = progressLine(process.stderr, (progress: CheckProgress, seconds) =>
    progressText(hint.isGrowing() ? { ...progress, remaining: undefined } : progress, seconds),
  );
  const onLargest = largestHint((largest) => {
    if (protocol.machine !== undefined || options.profile === true) return;
    line.erase();
    const { columns } = textOptions(undefined, process.stderr);
    for (const text of mostValuesLines(largest, protocol, columns)) writeLine(process.stderr, text);
  }, processorLimit(largestAfterMs));
  return withProgress(line, async (visible) =>
    searchAsChosen(model, {
      ...options,
      ...visible,
      onGrowth: isBounded || flags.length === 0 ? undefined : hint.look,
      onLargest,
    }),
  );
}

/**
 * The processor time after which a check reports the parts of the state that keep growing. Most
 * checks end before that.
 */
const growthAfterMs = 5000;
/**
 * Like {@link growthAfterMs}, for a model with a constraint. It is longer, because a constraint
 * ends most growth eventually.
 */
const boundedGrowthAfterMs = 12_000;
/**
 * A search that has taken this much processor time names the parts of the state with the most
 * values.
 */
const largestAfterMs = 10_000;

/** `faultline check --faults-up-to`. */
async function checkLevels(
  { given, found: { spec, variables }, protocol, skipped, output: { format } }: CheckRequest,
  { options }: SearchSetup,
  faultsMax: number,
): Promise<ExitCode> {
  if (isExchangeFormat(format)) {
    return refuse('format', format, 'use text or json with --faults-up-to.');
  }
  const { levelsUpTo, searchByLevels } = await import('../../check/fault-levels.ts');
  const elapsedSeconds = startTimer();
  const search: Search = (model) =>
    withProgress(progressLine(process.stderr, progressText), (visible) =>
      searchByLevels(model, { ...options, ...visible, faultsMax }),
    );
  const { explained: last } = await runPlan(
    modelToCheck(protocol, options),
    options,
    { search, variables },
    { traces: format === 'json' ? 'files' : 'violations' },
  );
  const { properties, doubts, covering, bound } = last;
  const levels = { ...levelsUpTo(last), properties, doubts, covering, bound };
  const seconds = elapsedSeconds();
  const layout = { ...textOptions(given), seconds };
  await saveAndPrint(levels, given, {
    spec,
    json:
      format === 'json'
        ? (): PrintedLevelsJson => withSkipped(formatLevels(levels, { spec, seconds }), skipped)
        : undefined,
    text: () => [wordLevels(levels, layout), ...skippedLines(skipped, layout)].join('\n'),
  });
  return exitCodeOf(last);
}
