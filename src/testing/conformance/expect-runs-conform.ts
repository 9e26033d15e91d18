import type { AsyncCommand } from 'fast-check';
import { checkProperty, endlessStream, needed } from '../check-property.ts';
import { FaultlineError, requireKeys, type Keys } from '../../base/errors.ts';
import { modelOf } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { requireLimits } from '../../check/run-walks.ts';
import { counted } from '../../report/text-layout.ts';
import { testCoverage } from '../coverage-file.ts';
import { reportViolation, type RunsOptions, runsOptionKeys } from '../expect-no-violation.ts';
import { warnOfTimers } from './driven-process.ts';
import { requireRole, type Implement } from './implementation.ts';
import type { Chart as AnyChart } from './local-steps.ts';
import { ConformanceTest } from './conformance-test.ts';
import { LargerRuns } from './larger-runs.ts';
import { LocalWalks } from './local-walks.ts';
import { Sizes } from './sizes.ts';
import type { RunsConformance } from './outcomes.ts';
import { idleStepsMax, ConformanceRunner, type OpenRun } from './compared-runs.ts';
import { withProbedHorizon } from '../../engine/system/time/clock-probe.ts';

/** The implementation to test, and the options for random runs. */
export interface RunsConformanceOptions<Chart extends AnyChart = never> extends RunsOptions {
  /** The role that is implemented. The other processes run as charts. Default: all. */
  readonly role?: string | undefined;
  /**
   * Creates the implementation of a process, as for `expectConforms`. Default: the chart itself, as
   * a live actor.
   */
  readonly implementation?: Implement<Chart> | undefined;
  /** The maximum number of steps in a run. Default: 400. */
  readonly stepsMax?: number | undefined;
  /**
   * Whether each process is also tested alone, with restarts, delays and duplicates that the model
   * may not have. Default: true.
   */
  readonly localWalks?: boolean | undefined;
}

/**
 * Tests implementations in random runs of the whole protocol, with its faults. Nothing is explored
 * first, so the model can have any size. fast-check chooses the steps. Each is compared with the
 * chart, and all properties are evaluated.
 *
 * Local walks follow, in which each process is tested alone. Unless you pass `size`, `parameters`
 * or `mutation`, some walks and further runs have larger sizes.
 *
 * Runs that pass prove nothing. What they covered is returned and printed. fast-check must be
 * installed.
 *
 * @param protocol - Made by `defineProtocol`.
 * @param options - The implementation; size, parameters and faults; the number and length of the
 *   runs.
 * @throws ConformanceError with the diagram of the shrunk run and the seed that repeats it;
 *   ViolationError if a run violates a property; Error shortly before the test's timeout, or if too
 *   little was tested; FaultlineError and SpecError like `checkSync`.
 */
export async function expectRunsConform<Chart extends AnyChart = never>(
  protocol: Protocol,
  { runs = 100, stepsMax = 400, faultWeight = 1, ...options }: RunsConformanceOptions<Chart> = {},
): Promise<RunsConformance> {
  requireKeys('What expectRunsConform is given', options, optionKeys);
  requireLimits('expectRunsConform', { runs, stepsMax, faultWeight }, 1);
  const model = withProbedHorizon(modelOf(protocol, options));
  requireRole(model, options.role);
  return ConformanceTest.run(model, options, async (test) => {
    // The `path` of a local walk or a larger run ends with a colon and an index into `further`.
    const [path, kind] = options.path?.split(/:(?=\d$)/) ?? [];
    const sizes = new Sizes(test, options);
    const walks = new LocalWalks(test, sizes, { runs, stepsMax, faultWeight });
    const larger = new LargerRuns(test, sizes, { stepsMax, faultWeight });
    const { localWalks = true } = options;
    // A run in a larger size can cost as much as ten normal runs. Local walks also vary the size,
    // and are much cheaper.
    const largerShare = localWalks ? 0.02 : 0.2;
    const further = [
      { name: 'local walks', sampler: walks, count: localWalks ? runs : 0 },
      {
        name: 'runs in larger sizes',
        sampler: larger,
        count: sizes.isVaried ? Math.ceil(runs * largerShare) : 0,
      },
    ];
    const repeated = further[Number(kind)];
    if (repeated !== undefined && repeated.count > 0 && options.seed !== undefined) {
      await takeSamples(
        test,
        { ...repeated, count: 1, kind: Number(kind) },
        { seed: options.seed, path: path! },
      );
    }
    const taken = await takeRuns(test, { ...options, runs, stepsMax, faultWeight, path });
    if (path === undefined) {
      for (const [at, samples] of further.entries())
        await takeSamples(test, { ...samples, kind: at }, { seed: taken.seed });
    } else test.omissions.add('the runs and local walks that "path" skips');
    if (taken.unjudged.length > 0)
      test.omissions.add(`${taken.unjudged.join(', ')}, which no run could judge`);
    warnOfTimers(test.driven);
    const counts = [
      `${counted(taken.runs, 'run')} with ${counted(taken.steps, 'step')} and ${counted(taken.restarts, 'restart')}`,
      ...(larger.count > 0 ? [`${counted(larger.count, 'run')} in larger sizes`] : []),
      ...(walks.count > 0 ? [counted(walks.count, 'local walk')] : []),
    ];
    console.info(
      `"${protocol.id}": no difference in ${counts.join(', in ')} (seed: ${taken.seed}). This is a sample, not a proof.\n  ${test.describeLeftOut()}`,
    );
    return {
      ...taken,
      untaken: test.untaken,
      timersCompared: test.driven.every(({ tellsTimers }) => tellsTimers),
    };
  });
}

/** Takes the runs in the chosen size. */
async function takeRuns(
  test: ConformanceTest,
  {
    faultWeight,
    save,
    spec,
    ...options
  }: RunsOptions & Record<'runs' | 'stepsMax' | 'faultWeight', number>,
): Promise<Omit<RunsConformance, 'untaken' | 'timersCompared'>> {
  const { model } = test;
  const { runs, path } = options;
  const coverage = testCoverage(model);
  const runner = new ConformanceRunner(test, model, { visited: coverage?.visited, faultWeight });
  test.progress = () =>
    `expectRunsConform has finished ${runner.runCount} of ${counted(runs, 'run')}.`;
  const details = await checkRuns(runner, options);
  coverage?.save(spec);
  const { seed, numRuns, counterexamplePath, errorInstance } = details;
  if (runner.difference !== undefined)
    throw await shrinkAndReport(test, runner, { seed, numRuns, path: counterexamplePath! });
  if (runner.violation !== undefined) {
    const again = `seed: ${seed}, path: '${counterexamplePath}'`;
    throw reportViolation(model, runner.violation, { save, spec, numRuns, again });
  }
  if (details.counterexample !== null) throw errorInstance;
  // A path selects a single run.
  if (numRuns < (path === undefined ? runs : 1)) {
    throw new Error(
      `fast-check stopped after ${numRuns} of ${counted(runs, 'run')} of "${model.protocol.id}".\n  Fix: raise the time limit that is configured for fast-check, or lower "runs".`,
    );
  }
  return { seed, runs: numRuns, ...runner.summarize() };
}

/**
 * A batch of additional random tests, either local walks or runs in larger sizes, that follows the
 * main runs.
 */
interface Samples {
  readonly name: string;
  readonly kind: number;
  readonly count: number;
  readonly sampler: LocalWalks | LargerRuns;
}

async function takeSamples(
  test: ConformanceTest,
  { name, kind, count, sampler }: Samples,
  replay: { readonly seed: number; readonly path?: string },
): Promise<void> {
  if (count === 0) return;
  const fc = await needed('fast-check', () => import('fast-check'));
  const numbers = fc.noShrink(
    endlessStream(fc, fc.noBias(fc.integer({ min: 0, max: 2 ** 31 - 1 }))),
  );
  const property = fc.asyncProperty(numbers, async (orders) => {
    if (test.hasTimeFor(name)) await sampler.sample(() => orders.next().value as number);
    return sampler.difference === undefined;
  });
  const details = await checkProperty(fc, property, {
    ...replay,
    numRuns: count,
    endOnFailure: true,
  });
  const { seed, numRuns, counterexamplePath } = details;
  if (sampler.difference !== undefined) {
    throw await shrinkAndReport(test, sampler, {
      seed,
      numRuns,
      path: `${counterexamplePath}:${kind}`,
    });
  }
  if (details.counterexample !== null) throw details.errorInstance;
  if (numRuns < count) test.omissions.add(`${name} beyond the time limit of fast-check`);
}

async function shrinkAndReport(
  test: ConformanceTest,
  finder: Pick<ConformanceRunner, 'shrink' | 'report'>,
  {
    seed,
    numRuns,
    path,
  }: { readonly seed: number; readonly numRuns: number; readonly path: string },
): Promise<Error> {
  const found = `fast-check found it in run ${numRuns}. To repeat it, add the options { seed: ${seed}, path: '${path}' }.`;
  test.progress = () => finder.report(found);
  return finder.report((await finder.shrink()) ? found : describeUnsteady(numRuns, seed));
}

const optionKeys: Keys<RunsConformanceOptions> = {
  ...runsOptionKeys,
  implementation: true,
  localWalks: true,
  role: true,
};

function describeUnsteady(run: number, seed: number): string {
  return `fast-check found it in run ${run}, but the same steps didn't fail again: your code depends on chance, on time, or on data from earlier runs that "start" does not reset. To repeat all runs, add the option { seed: ${seed} }.`;
}

/** Lets fast-check generate runs as lists of commands, until one fails. */
async function checkRuns(
  test: ConformanceRunner,
  {
    runs,
    stepsMax,
    seed,
    path,
  }: Pick<RunsOptions, 'seed' | 'path'> & Record<'runs' | 'stepsMax', number>,
) {
  const fc = await needed('fast-check', () => import('fast-check'));
  if (path !== undefined && seed === undefined) {
    throw new FaultlineError(
      'FL108',
      'expectRunsConform is given a "path" without its "seed", so it cannot repeat the run that failed.',
      'add the option "seed" of the failure, or remove "path".',
    );
  }
  const number = fc.noBias(fc.integer({ min: 0, max: 2 ** 31 - 1 }));
  // The enabled steps are known only during the run, so a command is just a random number that
  // selects one of them.
  const command = number.map((order): AsyncCommand<OpenRun, ConformanceRunner> => ({
    check: ({ idleCount }) => idleCount < idleStepsMax,
    run: (run, real) => real.advance(run, order),
    toString: () => String(order),
  }));
  const commands = fc.commands([command], { maxCommands: stepsMax, size: 'max' });
  return checkProperty(
    fc,
    fc.asyncProperty(number, commands, (swarmSeed, taken) =>
      test.run(swarmSeed, (run) => fc.asyncModelRun(() => ({ model: run, real: test }), taken)),
    ),
    // See `shrinkRun` for why fast-check doesn't shrink.
    {
      numRuns: runs,
      endOnFailure: true,
      ...(seed !== undefined && { seed }),
      ...(path !== undefined && { path }),
    },
  );
}
