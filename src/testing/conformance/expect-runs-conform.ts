import type { AsyncCommand } from 'fast-check';
import { checkProperty, needed } from '../check-property.ts';
import { FaultlineError, requireKeys, type Keys } from '../../errors.ts';
import { modelOf, type Model } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { VisitedParts } from '../../coverage/coverage-record.ts';
import { requireLimits } from '../../check/walk/walk.ts';
import { counted } from '../../report/text-layout.ts';
import { testCoverage } from '../coverage-file.ts';
import { reportViolation, type RunsOptions, runsOptionKeys } from '../expect-no-violation.ts';
import { requireRole, type Implement } from './implementation.ts';
import type { Chart as AnyChart } from './local-steps.ts';
import { withinTimeout } from '../test-timeout.ts';
import {
  idleStepsMax,
  ConformanceRunner,
  type OpenRun,
  type RunsConformance,
} from './compared-runs.ts';
import { withProbedHorizon } from '../../engine/system/time/clock-probe.ts';

/** The implementation to test, and the options for random runs. */
export interface RunsConformanceOptions<Chart extends AnyChart = never> extends RunsOptions {
  /** The role that is implemented. The other processes run as charts. Default: all. */
  readonly role?: string | undefined;
  /** Creates the implementation of a process, as for `expectConforms`. Default: the chart itself, as a live actor. */
  readonly implementation?: Implement<Chart> | undefined;
  /** The maximum number of steps in a run. Default: 400. */
  readonly stepsMax?: number | undefined;
}

/**
 * Tests implementations in random runs of the whole protocol, with its faults. Nothing is explored first, so the model can
 * have any size. fast-check chooses the steps. Each is compared with the chart, and all properties are evaluated.
 *
 * Runs that pass prove nothing. What they covered is returned and printed. fast-check must be installed.
 *
 * @param protocol - Made by `defineProtocol`.
 * @param options - The implementation; size, parameters and faults; the number and length of the runs.
 * @throws ConformanceError with the diagram of the shrunk run and the seed that repeats it; ViolationError if a run
 * violates a property; Error shortly before the test's timeout, or if too little was tested; FaultlineError and SpecError
 * like `checkSync`.
 */
export async function expectRunsConform<Chart extends AnyChart = never>(
  protocol: Protocol,
  { runs = 100, stepsMax = 400, faultWeight = 1, ...options }: RunsConformanceOptions<Chart> = {},
): Promise<RunsConformance> {
  requireKeys('What expectRunsConform is given', options, optionKeys);
  requireLimits('expectRunsConform', { runs, stepsMax, faultWeight }, 1);
  const { seed, path, save, spec, role, implementation, ...choices } = options;
  const model = withProbedHorizon(modelOf(protocol, choices));
  requireRole(model, role);
  const coverage = testCoverage(model);
  const visited = coverage?.visited ?? new VisitedParts(model);
  const test = new ConformanceRunner(model, { role, implementation, visited, faultWeight });
  let found = '';
  const progress = () => {
    test.isCanceled = true;
    if (test.difference !== undefined && found !== '') return test.report(found);
    return `expectRunsConform has finished ${test.runCount} of ${counted(runs, 'run')}.${test.delayText}`;
  };
  return withinTimeout(progress, async () => {
    const details = await checkRuns(test, { runs, stepsMax, seed, path });
    coverage?.save(spec);
    const { numRuns, counterexamplePath, errorInstance } = details;
    const again = `seed: ${details.seed}, path: '${counterexamplePath}'`;
    if (test.difference !== undefined) {
      found = `fast-check found it in run ${numRuns}. To repeat it, add the options { ${again} }.`;
      if (!(await test.shrink())) found = describeUnsteady(numRuns, details.seed);
      throw test.report(found);
    }
    if (test.violation !== undefined) {
      throw reportViolation(model, test.violation, { save, spec, numRuns, again });
    }
    if (details.counterexample !== null) throw errorInstance;
    // A path selects a single run.
    if (numRuns < (path === undefined ? runs : 1)) {
      throw new Error(
        `fast-check stopped after ${numRuns} of ${counted(runs, 'run')} of "${protocol.id}".\n  Fix: raise the time limit that is configured for fast-check, or lower "runs".`,
      );
    }
    const result = { seed: details.seed, runs: numRuns, ...test.summarize() };
    console.info(describeRuns(model, result));
    return result;
  });
}

const optionKeys: Keys<RunsConformanceOptions> = {
  ...runsOptionKeys,
  implementation: true,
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
  // Which steps are possible is known only during the run, so a command is a random order of them.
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

/** What passed runs have covered, as text. */
function describeRuns({ protocol }: Model, result: RunsConformance): string {
  const { seed, runs, steps, restarts, untaken, unjudged, timersCompared } = result;
  const lines = Object.entries(untaken).map(([role, names]) =>
    names.length === 0
      ? `${role}: every transition was taken.`
      : `${role}: never taken: ${names.join(', ')}.`,
  );
  if (!timersCompared) lines.push("Timers weren't compared.");
  if (unjudged.length > 0) lines.push(`No run could judge ${unjudged.join(', ')}.`);
  return [
    `"${protocol.id}": no difference in ${counted(runs, 'run')} with ${counted(steps, 'step')} and ${counted(restarts, 'restart')} (seed: ${seed}). This is a sample, not a proof.`,
    ...lines,
  ].join('\n  ');
}
