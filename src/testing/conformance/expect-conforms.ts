import { requireKeys, type Keys } from '../../errors.ts';
import { choiceKeys, modelOf } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { xstateTestModel } from '../../engine/reference/live-chart.ts';
import { testCoverage } from '../coverage-file.ts';
import { coverSteps, repeatSteps, shortcuts } from './cover-steps.ts';
import {
  DrivenProcess,
  requireRole,
  warnOfAnswers,
  warnOfTimers,
  type Implement,
  type TestedProcess,
} from './implementation.ts';
import {
  localSteps,
  statesMaxDefault,
  type Chart as AnyChart,
  type ExpectedStep,
  type LocalStepGraph,
  type StepsOptions,
} from './local-steps.ts';
import { withinTimeout } from '../test-timeout.ts';
import { pathTests, type PathTest, type TestModelClass } from './test-model.ts';

/** The paths on which a process is tested. */
export interface ProcessPaths extends TestedProcess {
  /** The distinct steps of the process in all reachable states. The paths cover each of them. */
  readonly steps: number;
  readonly paths: readonly PathTest[];
  /** False if some steps may be missing: the search was cut at `statesMax`, or an invoked actor answers. Otherwise absent. */
  readonly complete?: false;
}

/** The options of {@link processPaths}. */
export interface PathsOptions extends StepsOptions {
  /** The role to test. Default: all. */
  readonly role?: string | undefined;
  /** The approximate maximum number of steps in a path. Default: 50. */
  readonly stepsMax?: number | undefined;
  /** Runs the paths. Default: `TestModel` of `xstate/graph`, which comes with XState. You can pass that of `@xstate/test`. */
  readonly TestModel?: TestModelClass | undefined;
}

/** The implementation to test, and the steps. */
export interface ConformanceOptions<Chart extends AnyChart = never> extends PathsOptions {
  /** Creates the implementation. Default: the chart itself, as a live actor. */
  readonly implementation?: Implement<Chart> | undefined;
}

/** The tested steps of a process. */
export interface Conformance {
  readonly process: ProcessId;
  readonly role: string;
  /** The number of distinct steps, each of which is on at least one path. */
  readonly steps: number;
  readonly paths: number;
  /** False if some steps may be missing: the search was cut at `statesMax`, or an invoked actor answers. Otherwise absent. */
  readonly complete?: false;
  /**
   * False if the implementation has no `runningTimers`. Otherwise absent. It isn't enumerable, so
   * a test that compares the other fields with `toEqual` needn't list it.
   */
  readonly timersCompared?: false;
}

/**
 * Tests implementations against the charts of a protocol. Every step that a process takes in any reachable state is
 * repeated in the implementation, on few paths, and the results are compared.
 *
 * @param protocol - Made by `defineProtocol`.
 * @param options - The implementation, size, parameters and faults. A tiny size covers most steps of a chart.
 * @returns The tested steps, by process.
 * @throws The error of the first step that differs, with a short path to it; an error shortly before Vitest's timeout, or
 * if there is no step to test; FaultlineError and SpecError like `checkSync`.
 *
 * @example
 * it('runs as it was explored', async () => {
 *   await expectConforms(twoPhaseCommit, { size: 'tiny' });
 * });
 *
 * @example
 * // With the type of the chart, `start`, `receive` and `look` know the input, the events and the context.
 * await expectConforms<typeof participant>(twoPhaseCommit, { role: 'participant' });
 */
export async function expectConforms<Chart extends AnyChart = never>(
  protocol: Protocol,
  { implementation, ...options }: ConformanceOptions<Chart> = {},
): Promise<readonly Conformance[]> {
  const driven: DrivenProcess[] = [];
  let [taken, planned] = [0, 0];
  let failure: unknown;
  const progress = () => {
    if (failure instanceof Error) return failure;
    return `expectConforms has taken ${taken} of ${planned} steps.${driven.at(-1)?.delayText ?? ''}`;
  };
  return withinTimeout(progress, async () => {
    const model = modelOf(protocol, options);
    const coverage = testCoverage(model);
    const tested: Conformance[] = [];
    const processes = await plannedProcesses(protocol, options);
    planned = processes
      .flatMap(({ paths }) => paths.map(({ steps }) => steps.length))
      .reduce((sum, count) => sum + count, 0);
    for (const { paths, visit, shorter, complete, ...process } of processes) {
      const declaration = model.processes.find(({ id }) => id === process.id)!;
      const subject = new DrivenProcess(process, implementation, declaration);
      driven.push(subject);
      let count = 0;
      const test = (path: PathTest) => {
        count = 0;
        return path.test({
          happen: async (step) => {
            count += 1;
            await subject.take(step);
            taken += 1;
          },
          look: (step) => subject.compare(step),
        });
      };
      for (const path of paths) {
        try {
          await test(path);
        } catch (error) {
          failure = error;
          for (const other of shorter(path.steps.slice(0, count))) await test(other);
          throw error;
        }
      }
      await subject.stop();
      if (coverage !== undefined) visit(coverage.visited);
      const { id, role, steps } = process;
      tested.push({
        process: id,
        role,
        steps,
        paths: paths.length,
        ...(complete === false && { complete }),
      });
      if (!subject.tellsTimers) {
        Object.defineProperty(tested.at(-1), 'timersCompared', { value: false });
      }
    }
    coverage?.save();
    warnOfTimers(driven);
    return tested;
  });
}

function cutText({ title }: Protocol, { statesMax = statesMaxDefault }: StepsOptions): string {
  const states = statesMax.toLocaleString('en');
  return `Only the steps in the first ${states} states of ${title} are tested. To test all, choose a smaller size, or a higher "statesMax".`;
}

/**
 * Finds few paths that cover every step of every process, for tests that run them in their own way.
 *
 * @returns By process, in the order of the protocol.
 * @throws Error if there is no step to test; FaultlineError and SpecError like `checkSync`.
 *
 * Cost: the search, a second expansion of each state, and the cost of `coverSteps`.
 */
export async function processPaths(
  protocol: Protocol,
  options: PathsOptions = {},
): Promise<readonly ProcessPaths[]> {
  const processes = await plannedProcesses(protocol, options);
  return processes.map(({ visit: _visit, shorter: _shorter, ...process }) => process);
}

interface PlannedProcess extends ProcessPaths, Pick<LocalStepGraph, 'visit'> {
  /** Shorter paths that end like a given one, the shortest first. They probably fail like it. */
  readonly shorter: (path: readonly ExpectedStep[]) => Iterable<PathTest>;
}

const optionKeys: Keys<ConformanceOptions> = {
  ...choiceKeys,
  implementation: true,
  role: true,
  statesMax: true,
  stepsMax: true,
  TestModel: true,
};

async function plannedProcesses(
  protocol: Protocol,
  { role, stepsMax = 50, TestModel, ...choices }: PathsOptions,
): Promise<readonly PlannedProcess[]> {
  // With a misspelled `implementation`, the chart would be tested against itself.
  requireKeys('What a conformance test is given', choices, optionKeys);
  const runner = TestModel ?? (await xstateTestModel());
  requireRole(modelOf(protocol, choices), role);
  const graphs = localSteps(protocol, choices).filter((one) => one.role === (role ?? one.role));
  const isCut = graphs.some(({ isComplete }) => !isComplete);
  if (graphs.every(isIdle)) {
    const fix = isCut
      ? 'raise "statesMax"'
      : 'give a role "stimuli", or choose a size in which it acts';
    throw new Error(
      `There is nothing to test: no ${role ?? 'process'} of "${protocol.id}" takes a step after its start.\n  Fix: ${fix}.`,
    );
  }
  if (isCut) console.warn(cutText(protocol, choices));
  warnOfAnswers(graphs.filter(({ hasAnswers }) => hasAnswers).map(({ process }) => process));
  return graphs.map((graph) => ({
    ...pathsOf(graph, stepsMax, runner),
    visit: graph.visit,
    ...((isCut || graph.hasAnswers) && { complete: false as const }),
  }));
}

/** Whether a process only starts and crashes, without emitting anything or ignoring anything. */
function isIdle({ arrows, ignored }: LocalStepGraph): boolean {
  return [...arrows, ...ignored].every(
    ({ step: { cause, emitted } }) =>
      (cause.kind === 'start' || cause.kind === 'crash') && emitted.length === 0,
  );
}

function pathsOf(
  { process: id, role, chart, arrows, ignored }: LocalStepGraph,
  stepsMax: number,
  TestModel: TestModelClass,
): Omit<PlannedProcess, 'visit'> {
  const all = [...arrows, ...ignored];
  const stepsOf = (path: readonly number[]) => path.map((index) => all[index]!.step);
  // A process remembers nothing across a start, except durable data.
  const isKept = (index: number) => !['start', 'crash'].includes(all[index]!.step.cause.kind);
  const covering = coverSteps(arrows, 0, stepsMax);
  const paths = repeatSteps(all, covering, { isKept, loops: arrows.length }).map(stepsOf);
  return {
    id,
    role,
    chart,
    steps: new Set(covering.flat()).size,
    paths: pathTests(paths, TestModel),
    *shorter(path) {
      const indices = path.map((step) => all.findIndex((arrow) => arrow.step === step));
      for (const other of shortcuts(all, indices)) yield* pathTests([stepsOf(other)], TestModel);
    },
  };
}
