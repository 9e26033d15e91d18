import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { checkProperty, needed } from './check-property.ts';
import { cannotWrite, requireKeys, type Keys } from '../base/errors.ts';
import {
  choiceKeys,
  modelForRuns,
  needsLiveRuns,
  type Model,
  type ModelChoices,
} from '../protocol/model.ts';
import { ruledOutTexts } from '../report/text/model-text.ts';
import { hasTrait, showsWitness } from '../protocol/property-scopes.ts';
import { isLiveness, type Property } from '../protocol/property.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { counted, plainPalette, shellWord } from '../report/text-layout.ts';
import { traceText } from '../api/reports.ts';
import { backUpJson, firstFreeName, makeFolders, replaceFile } from '../report/write-files.ts';
import { isEarlierTrace, traceToJson } from '../traces/files/trace-file.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import { requireLimits, type WalkResult } from '../check/run-walks.ts';
import { testCoverage } from './coverage-file.ts';
import { testFolder } from './share-text.ts';
import { isDebugged } from './programs/watchdog.ts';
import { currentTimeout, TestDeadline } from './test-timeout.ts';
import { runLive } from './live-runs.ts';
import { keepingGlobals } from '../protocol/without-clock.ts';
import { worstViolation } from '../engine/verdict/verdict.ts';
import { explainWalks } from '../check/explain.ts';
import { skippingHardHistories } from '../check/hard-histories.ts';
import { livePassText } from '../report/text/walk-text.ts';
import { fileOf, saveRecordedPage } from './shared-page.ts';
import { ChosenRuns, type FoundInRun } from '../searches/walks/chosen-runs.ts';
import { followRarePath, isRarePath, takeRareRuns } from '../searches/climb/rare-runs.ts';
import { withProbedHorizon } from '../engine/system/time/clock-probe.ts';

/**
 * The maximum number of consecutive steps for which a random run keeps the same priority order of
 * actions.
 */
const timesMax = 30;

/** The options for random runs, and for the trace of a violation. */
export interface RunsOptions extends ModelChoices {
  /**
   * The number of runs. Default: 100, or with programs as many as fit into half of the test's
   * timeout.
   */
  readonly runs?: number | undefined;
  /** The maximum number of steps in a run. Default: 200, or 300 with programs. */
  readonly stepsMax?: number | undefined;
  /** The weight of a fault relative to other actions. Default: 1. Use 0 for no faults. */
  readonly faultWeight?: number | undefined;
  /** The seed, which reproduces the runs. Default: chosen by fast-check, different each time. */
  readonly seed?: number | undefined;
  /** The path that a failure prints, to repeat only its run. Needs its seed. */
  readonly path?: string | undefined;
  /** The folder for the trace of a violation. Default: one for temporary files. */
  readonly save?: string | undefined;
  /** How `faultline replay` finds the protocol. Default: the file that declares it. */
  readonly spec?: string | undefined;
}

/** The error that fails a test if a run violates a property. */
export class ViolationError extends Error {
  override readonly name = 'ViolationError';
  /** The name of the property. */
  readonly property: string;
  /** The counterexample, without unnecessary steps. */
  readonly trace: Trace;
  /** The path of the trace file. With programs, that of a page that plays the run. */
  readonly file: string;

  constructor(message: string, shown: Pick<ViolationError, 'property' | 'trace' | 'file'>) {
    super(message);
    this.property = shown.property;
    this.trace = shown.trace;
    this.file = shown.file;
  }
}

/**
 * Runs a protocol at random if it is too large to check. fast-check chooses every step, and all
 * properties are checked along the way. If these runs pass, up to as much work again goes into
 * short runs from rare combinations of local states. A run that violates a property is shrunk, and
 * fails the test.
 *
 * Runs without a violation prove nothing. The test also fails if fast-check takes fewer runs than
 * asked for, or if the runs check nothing. It warns on the console about properties that no run
 * could judge. fast-check must be installed.
 *
 * It also runs protocols whose roles are made by `program`. A pass then prints what the runs have
 * covered.
 *
 * @param protocol - Made by `defineProtocol`.
 * @param options - Size, parameters, mutation, faults; the number and length of the runs.
 * @throws ViolationError with the shortened trace, the command that replays it, and the seed of
 *   fast-check; Error if too little was checked, or shortly before the test's timeout;
 *   FaultlineError and SpecError like `checkSync`.
 *
 * @example
 * it('holds for nine participants as far as runs can tell', async () => {
 *   await expectNoViolation(twoPhaseCommit, { parameters: { participants: 9, crashes: 3 } });
 * });
 */
export async function expectNoViolation(
  protocol: Protocol,
  options: RunsOptions = {},
): Promise<void> {
  const { runs = 100, stepsMax = 200, faultWeight = 1 } = options;
  requireKeys('What expectNoViolation is given', options, runsOptionKeys);
  requireLimits('expectNoViolation', { runs, stepsMax, faultWeight }, 1);
  const deadline = new TestDeadline(isDebugged() ? undefined : currentTimeout());
  await keepingGlobals(async () => {
    const model = modelForRuns(protocol, options);
    for (const text of ruledOutTexts(model)) console.warn(text);
    if (needsLiveRuns(model)) reportLiveRuns(await runLive(model, options), options.save);
    else
      await runToLimit(
        withProbedHorizon(model),
        { runs, stepsMax, faultWeight, deadline },
        options,
      );
  });
}

/**
 * Takes the random runs. If a `linearizable` monitor exceeds its limit, the runs are repeated
 * without the histories that are too hard. The test then fails with a violation if there is one,
 * and otherwise with the monitor's error.
 */
async function runToLimit(...[model, ...rest]: Parameters<typeof runCharts>): Promise<void> {
  try {
    await runCharts(model, ...rest);
  } catch (error) {
    await runToLimit(skippingHardHistories(model, error), ...rest);
    throw error;
  }
}

type RunLimits = Record<'runs' | 'stepsMax' | 'faultWeight', number> & {
  readonly deadline: TestDeadline;
};

/** The result of the runs, with the options that repeat a violation. */
interface RunsOutcome extends Pick<RunsOptions, 'seed' | 'path'> {
  readonly found: FoundInRun | undefined;
  readonly numRuns: number;
}

async function runCharts(model: Model, limits: RunLimits, options: RunsOptions): Promise<void> {
  const { save, spec } = options;
  const coverage = testCoverage(model);
  const chosen = new ChosenRuns(model, limits, coverage?.visited);
  const {
    found,
    numRuns,
    seed = 0,
    path,
  } = await takeRuns(chosen, limits, options).finally(() => coverage?.save(spec));
  const { deadline } = limits;
  if (found === undefined && deadline.hasCut) {
    const rest = numRuns < limits.runs ? '' : ', before the runs from rare states had ended';
    throw deadline.error(
      `It is not known whether runs of "${model.protocol.id}" violate a property: time ran out after ${numRuns} of ${counted(limits.runs, 'run')}${rest}.`,
    );
  }
  if (found === undefined) {
    // A path selects a single run.
    requireChecked(chosen, { taken: numRuns, asked: options.path === undefined ? limits.runs : 1 });
    return;
  }
  const again = `seed: ${seed}${path === undefined ? '' : `, path: '${path}'`}`;
  throw reportViolation(
    model,
    { property: found.property, trace: chosen.traceTo(found, deadline.isOver) },
    { save, spec, numRuns, again, isRare: isRarePath(path ?? '') },
  );
}

/**
 * Takes the runs that fast-check chooses. If they all pass, takes further runs that start from
 * rarely visited states.
 */
async function takeRuns(
  chosen: ChosenRuns,
  limits: RunLimits,
  { seed, path }: RunsOptions,
): Promise<RunsOutcome> {
  const { runs, stepsMax, deadline } = limits;
  if (path !== undefined && isRarePath(path))
    return { found: followRarePath(chosen, path), numRuns: 1, seed, path };
  const fc = await needed('fast-check', () => import('fast-check'));
  const choice = fc.record({
    // No priority order is simpler than another, so shrinking should only remove choices.
    order: fc.noShrink(fc.integer({ min: 0, max: 2 ** 31 - 1 })),
    times: fc.oneof(fc.constant(1), fc.integer({ min: 1, max: timesMax })),
  });
  const details = await checkProperty(
    fc,
    fc.property(fc.array(choice, { maxLength: stepsMax, size: 'max' }), (taken) => {
      const found = chosen.follow(taken, deadline.isOver);
      // This error interrupts fast-check, which keeps the smallest failure so far.
      if (found === undefined && deadline.hasCut) throw new fc.PreconditionFailure(true);
      return found === undefined;
    }),
    { numRuns: runs, ...(seed !== undefined && { seed }), ...(path !== undefined && { path }) },
  );
  const { seed: usedSeed, counterexample, counterexamplePath, numRuns } = details;
  if (counterexample !== null) {
    // If a chart or a property threw, repeating the run throws the error again, with the trace that
    // leads to it.
    const found = chosen.follow(counterexample[0]);
    if (found === undefined)
      throw new Error(`fast-check found a failing run, but could not repeat it.`);
    return { found, numRuns, seed: usedSeed, path: counterexamplePath };
  }
  const { sideEffect } = chosen;
  if (sideEffect !== undefined || path !== undefined || numRuns < runs)
    return { found: sideEffect, numRuns: sideEffect?.run ?? numRuns, seed: usedSeed };
  const found = takeRareRuns(chosen, { ...limits, seed: usedSeed }, deadline.isOver);
  return { found, numRuns, seed: usedSeed, path: found?.path };
}

/**
 * Reports the result of runs with programs: throws if they found a violation or checked nothing,
 * and otherwise prints their coverage.
 */
function reportLiveRuns(result: WalkResult, save: string | undefined): void {
  const { verdict, properties, steps, walks } = result;
  const { id } = result.model.protocol;
  if (verdict === 'no violation found') return console.log(livePassText(explainWalks(result, {})));
  if (verdict === 'unknown') {
    const reasons = properties.flatMap(({ name, why }) => (why ? `${name}, because ${why}` : []));
    const problem =
      steps === 0
        ? 'no run took a step.\n  Fix: let a program return "stimuli", or send a message when it starts.'
        : `the runs couldn't judge ${reasons.join('; nor ') || 'anything, because there are no properties'}.`;
    throw new Error(`It is not known whether runs of "${id}" violate a property: ${problem}`);
  }
  const property = worstViolation(result)!;
  const trace = property.trace!;
  const { file, hint } = saveRecordedPage(property, save);
  const message = [
    `"${id}" violates ${property.name} in ${counted(trace.steps.length, 'step')}; fast-check found it in run ${walks}.`,
    traceText(trace, { columns: 100, unicode: true, palette: plainPalette, property }),
    `To repeat only this run, as in a debugger, add the options\n  ${trace.recording!.repeat}`,
    `${hint}\n`,
  ].join('\n\n');
  throw new ViolationError(message, { property: property.name, trace, file });
}

/** The keys of {@link RunsOptions}. */
export const runsOptionKeys: Keys<RunsOptions> = {
  ...choiceKeys,
  runs: true,
  stepsMax: true,
  faultWeight: true,
  seed: true,
  path: true,
  save: true,
  spec: true,
};

/**
 * Fails if runs without a violation have checked too little, and warns about what they have left
 * out.
 */
function requireChecked(
  chosen: ChosenRuns,
  runs: { readonly taken: number; readonly asked: number },
): void {
  const { protocol, properties } = chosen.model;
  const unknown = `It is not known whether runs of "${protocol.id}" violate a property`;
  if (runs.taken < runs.asked) {
    throw new Error(
      `${unknown}: fast-check stopped after ${runs.taken} of ${counted(runs.asked, 'run')}.\n  Fix: raise the time limit that is configured for fast-check, or lower "runs".`,
    );
  }
  const goals = Object.keys(properties).filter((name) =>
    hasTrait(properties[name], 'needsGoalSearch'),
  );
  if (goals.length > 0) {
    console.warn(`In "${protocol.id}", no run can judge ${goals.join(', ')}: use expectHolds.`);
  }
  const asked = Object.entries(properties).filter(
    ([name, { kind }]) => !showsWitness(kind) && !goals.includes(name),
  );
  if (asked.length === 0) {
    console.warn(`"${protocol.id}" has no property that a run can violate.`);
    return;
  }
  if (chosen.steps === 0) {
    throw new Error(
      `${unknown}: no run took a step.\n  Fix: give a role "stimuli", or let a chart send a message when it starts.`,
    );
  }
  const open = asked.flatMap(([name, one]) =>
    isLiveness(one) && !chosen.judged.has(name) ? name : [],
  );
  if (open.length === 0) return;
  const why = `no run could judge ${open.join(', ')}, because none ended in a fair cycle or could stay in its last state`;
  if (open.length < asked.length) console.warn(`In "${protocol.id}", ${why}.`);
  else throw new Error(`${unknown}: ${why}.\n  Fix: raise "stepsMax", or use expectHolds.`);
}

/** The details in the message of a violation. */
interface AboutFailure {
  readonly save: string | undefined;
  readonly spec: string | undefined;
  readonly numRuns: number;
  /** The seed and path that reproduce the violation, as source code. */
  readonly again: string;
  /** Whether the run started from a rarely visited state. */
  readonly isRare?: boolean;
}

/** Saves the trace of a violation, and makes the error that shows it. */
export function reportViolation(
  { protocol, mutation }: Model,
  { property: name, trace }: Pick<ViolationError, 'property' | 'trace'>,
  { save, spec, numRuns, again, isRare = false }: AboutFailure,
): ViolationError {
  const { kind, says } = protocol.properties[name] as Property;
  const property = { name, kind, says, verdict: 'violated' } as const;
  const folder = save ?? testFolder;
  const parts = [protocol.id, mutation, name].filter((part) => part !== undefined);
  const json = traceToJson(trace, { spec: spec ?? fileOf(protocol) ?? protocol.id, property });
  const isFree = (path: string) =>
    !fs.existsSync(path) ||
    (fs.statSync(path).isFile() && isEarlierTrace(fs.readFileSync(path, 'utf8'), json));
  const file = `${firstFreeName(join(folder, parts.join('.')), (path) => isFree(`${path}.json`))}.json`;
  try {
    makeFolders(folder, { ...fs, dirname });
    const saved = `${JSON.stringify(json, undefined, 2)}\n`;
    if (save !== undefined) backUpJson(file, () => saved, fs);
    replaceFile(file, saved, fs);
  } catch (error) {
    throw cannotWrite(file, error);
  }
  const finder = isRare
    ? 'a run from a rare state found it'
    : `fast-check found it in run ${numRuns}`;
  const text = traceText(trace, { columns: 80, unicode: true, palette: plainPalette, property });
  const message = [
    `"${protocol.id}" violates ${name} in ${counted(trace.steps.length, 'step')}; ${finder}.`,
    text,
    `To replay it:\n  npx faultline replay ${shellWord(file)}\nor with the options { ${again} }.`,
    `To share it, write a page that plays it:\n  npx faultline replay ${shellWord(file)} --format html > bug.html\n`,
  ].join('\n\n');
  return new ViolationError(message, { property: name, trace, file });
}
