import { requireKeys, type Keys } from '../../base/errors.ts';
import { choiceKeys, modelOf, type Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { isAlike } from '../../protocol/plain-data.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { xstateTestModel } from '../../engine/reference/live-chart.ts';
import type { Action } from '../../engine/system/action.ts';
import { counted } from '../../report/text-layout.ts';
import { testCoverage } from '../coverage-file.ts';
import { currentTimeout, TestDeadline } from '../test-timeout.ts';
import { ConformanceTest, describeUndeclared } from './conformance-test.ts';
import { Continuations, type Continuation } from './continuations.ts';
import { coverSteps, repeatSteps, shortcuts } from './cover-steps.ts';
import { warnOfTimers } from './driven-process.ts';
import {
  addToMessage,
  requireRole,
  warnOfAnswers,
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
import { PossiblePaths } from './possible-paths.ts';
import { describeSteps, pathTests, type PathTest, type TestModelClass } from './test-model.ts';

/** The paths on which a process is tested. */
export interface ProcessPaths extends TestedProcess {
  /** The distinct steps of the process in all reachable states. The paths cover each of them. */
  readonly steps: number;
  readonly paths: readonly PathTest[];
  /**
   * False if some steps may be missing: the search was cut at `statesMax`, or an invoked actor
   * answers. Otherwise absent.
   */
  readonly complete?: false;
}

/** The options of {@link processPaths}. */
export interface PathsOptions extends StepsOptions {
  /** The role to test. Default: all. */
  readonly role?: string | undefined;
  /** The approximate maximum number of steps in a path. Default: 50. */
  readonly stepsMax?: number | undefined;
  /**
   * Runs the paths. Default: `TestModel` of `xstate/graph`, which comes with XState. You can pass
   * that of `@xstate/test`.
   */
  readonly TestModel?: TestModelClass | undefined;
}

/** The implementation to test, and the steps. */
export interface ConformanceOptions<Chart extends AnyChart = never> extends PathsOptions {
  /** Creates the implementation. Default: the chart itself, as a live actor. */
  readonly implementation?: Implement<Chart> | undefined;
  /**
   * If false, the test only uses faults that the model declares. By default, it also restarts
   * processes that have durable data.
   */
  readonly localWalks?: boolean | undefined;
}

/** The tested steps of a process. */
export interface Conformance {
  /** The name of the process. */
  readonly process: ProcessId;
  /** The name of its role. */
  readonly role: string;
  /** The number of distinct steps, each of which is on at least one path. */
  readonly steps: number;
  /** The number of paths that were run. */
  readonly paths: number;
  /**
   * False if some steps may be missing: the search was cut at `statesMax`, or an invoked actor
   * answers. Otherwise absent.
   */
  readonly complete?: false;
  /**
   * False if the implementation has no `runningTimers`. Otherwise absent. It isn't enumerable, so
   * a test that compares the other fields with `toEqual` needn't list it.
   */
  readonly timersCompared?: false;
}

/**
 * Tests implementations against the charts of a protocol. Every step that a process takes in any
 * reachable state is repeated in the implementation, on few paths, and the results are compared.
 * Further paths go on after each transition, also through a crash and a restart, until a wrong
 * state would show. A pass prints what it has left out.
 *
 * @param protocol - Made by `defineProtocol`.
 * @param options - The implementation, size, parameters and faults. A tiny size covers most steps
 *   of a chart.
 * @returns The tested steps, by process.
 * @throws The error of the first step that differs, with a short path to it; an error shortly
 *   before Vitest's timeout, or if there is no step to test; FaultlineError and SpecError like
 *   `checkSync`.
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
  options: ConformanceOptions<Chart> = {},
): Promise<readonly Conformance[]> {
  return ConformanceTest.run(chooseModel(protocol, options), options, async (test) => {
    const processes = await planProcesses(test.model, options, (action) => test.noteAction(action));
    await takePaths(test, processes);
    const count = await takeContinuations(test, processes, options.localWalks ?? true);
    const coverage = testCoverage(test.model);
    const tested = processes.map(({ id, role, steps, paths, complete, graph }): Conformance => {
      for (const step of graph.taken) {
        test.noteStep(graph.declaration, step);
        coverage?.visited.add(graph.declaration, step);
      }
      const result = {
        process: id,
        role,
        steps,
        paths: paths.length,
        ...(complete === false && { complete }),
      };
      if (test.drive(graph.declaration).tellsTimers) return result;
      return Object.defineProperty(result, 'timersCompared', { value: false });
    });
    coverage?.save();
    warnOfTimers(test.driven);
    const pathCount = tested.reduce((sum, { paths }) => sum + paths, 0);
    console.info(
      `"${protocol.id}": no difference on ${counted(pathCount, 'path')} and ${counted(count, 'continuation')}.\n  ${test.describeLeftOut()}`,
    );
    return tested;
  });
}

async function takePaths(
  test: ConformanceTest,
  processes: readonly PlannedProcess[],
): Promise<void> {
  let taken = 0;
  test.progress = () => `expectConforms has taken ${taken} of ${countSteps(processes)} steps.`;
  for (const { paths, shorter, graph } of processes) {
    const subject = test.drive(graph.declaration);
    let count = 0;
    const follow = async (path: PathTest) => {
      count = 0;
      const happen = async (step: ExpectedStep) => {
        if (test.isLate) await test.yield();
        count += 1;
        await subject.take(step);
        taken += 1;
        if (count === path.steps.length) await subject.stop();
      };
      await test.yield();
      await path.test({ happen, look: () => undefined }).finally(() => subject.stop());
    };
    for (const path of paths) {
      try {
        await follow(path);
      } catch (error) {
        if (error instanceof Error) test.progress = () => error;
        for (const other of shorter(path.steps.slice(0, count))) await follow(other);
        throw error;
      }
    }
  }
}

function countSteps(processes: readonly PlannedProcess[]): number {
  return processes.flatMap(({ paths }) => paths).reduce((sum, { steps }) => sum + steps.length, 0);
}

/** Continuations may take as many steps as the covering paths, plus this many. */
const continuedStepsMin = 6000;

/**
 * Tests the paths that continue after each transition, as far as time allows. Returns the number of
 * paths tested.
 */
async function takeContinuations(
  test: ConformanceTest,
  processes: readonly PlannedProcess[],
  mayLeaveModel: boolean,
): Promise<number> {
  let count = 0;
  for (const process of processes) {
    const { declaration } = process.graph;
    const possible = new PossiblePaths(test.model, declaration);
    let stepsLeft = countSteps([process]) + continuedStepsMin / processes.length;
    for (const continuation of new Continuations(process.graph, test.model, mayLeaveModel)) {
      if (!test.hasTimeFor('continuations')) return count;
      if (stepsLeft <= 0) {
        test.omissions.add('further continuations');
        break;
      }
      await takeContinuation(test, declaration, continuation, possible);
      stepsLeft -= continuation.steps.length;
      count += 1;
    }
  }
  return count;
}

async function takeContinuation(
  test: ConformanceTest,
  declaration: ProcessDeclaration,
  { steps, undeclared, premise }: Continuation,
  possible: PossiblePaths,
): Promise<void> {
  const failure = await test.follow(declaration, steps);
  if (failure !== undefined) {
    // `premise` lacks the crash and the restart, so it is two steps behind the failing path.
    const at = possible.findImpossible(
      premise?.slice(0, Math.max(failure.steps.length - 2, premise.length - 1)) ?? failure.steps,
    );
    if (at !== undefined) {
      test.omissions.add('differences on continuations that no run of the model has');
      // A failed `look` may leave state behind. Start the process once, so that this state doesn't
      // fail the next path.
      await test.follow(declaration, steps.slice(0, 1));
      // If the impossible step changes nothing, the path may be possible without it.
      if (premise !== undefined || !isAlike(steps[at]!.state, steps[at - 1]?.state)) return;
      return takeContinuation(
        test,
        declaration,
        { steps: steps.toSpliced(at, 1), undeclared },
        possible,
      );
    }
    addToMessage(failure.error, `\n\n${describeSteps(failure.steps)}`);
    if (undeclared.length > 0 && failure.steps.length >= steps.length - undeclared.length) {
      addToMessage(
        failure.error,
        `\n\n${describeUndeclared([`a crash and a restart of ${declaration.id}`])}`,
      );
    }
    throw failure.error;
  }
  for (const step of undeclared) test.noteStep(declaration, step);
  if (undeclared.length > 0) test.noteAction({ kind: 'restart', process: declaration.id });
}

function cutText({ title }: Protocol, statesMax: number): string {
  const states = statesMax.toLocaleString('en');
  return `Only the steps in the first ${states} states of ${title} are tested. To test all, choose a smaller size, or a higher "statesMax".`;
}

/**
 * Finds few paths that cover every step of every process, for tests that run them in their own way.
 *
 * @returns By process, in the order of the protocol.
 * @throws Error if there is no step to test, or shortly before the test's timeout; FaultlineError
 *   and SpecError like `checkSync`.
 *
 * Cost: the search, a second expansion of each state, and the cost of `coverSteps`.
 */
export async function processPaths(
  protocol: Protocol,
  options: PathsOptions = {},
): Promise<readonly ProcessPaths[]> {
  const processes = await planProcesses(chooseModel(protocol, options), options);
  return processes.map(({ graph: _graph, shorter: _shorter, ...process }) => process);
}

interface PlannedProcess extends ProcessPaths {
  readonly graph: LocalStepGraph;
  /**
   * Shorter paths that end with the same steps as a failing path, shortest first. They are likely
   * to fail in the same way.
   */
  readonly shorter: (path: readonly ExpectedStep[]) => Iterable<PathTest>;
}

const optionKeys: Keys<ConformanceOptions> = {
  ...choiceKeys,
  implementation: true,
  localWalks: true,
  role: true,
  statesMax: true,
  stepsMax: true,
  TestModel: true,
};

function chooseModel(protocol: Protocol, options: PathsOptions): Model {
  // With a misspelled `implementation`, the chart would be tested against itself.
  requireKeys('What a conformance test is given', options, optionKeys);
  const model = modelOf(protocol, options);
  requireRole(model, options.role);
  return model;
}

async function planProcesses(
  model: Model,
  { role, stepsMax = 50, statesMax = statesMaxDefault, TestModel }: PathsOptions,
  onAction?: (action: Action) => void,
): Promise<readonly PlannedProcess[]> {
  const { protocol } = model;
  const deadline = new TestDeadline(currentTimeout());
  const requireTime = (doing: string) => {
    if (deadline.isOver())
      throw deadline.error(`No step of "${protocol.id}" was tested: time ran out ${doing}.`);
  };
  const onStates = (count: number) =>
    requireTime(`while it was explored, with ${count} states so far`);
  const runner = TestModel ?? (await xstateTestModel());
  const graphs = localSteps(model, statesMax, onAction, onStates).filter(
    ({ declaration }) => declaration.role === (role ?? declaration.role),
  );
  const isCut = graphs.some(({ isComplete }) => !isComplete);
  if (graphs.every(isIdle)) {
    const fix = isCut
      ? 'raise "statesMax"'
      : 'give a role "stimuli", or choose a size in which it acts';
    throw new Error(
      `There is nothing to test: no ${role ?? 'process'} of "${protocol.id}" takes a step after its start.\n  Fix: ${fix}.`,
    );
  }
  if (isCut) console.warn(cutText(protocol, statesMax));
  warnOfAnswers(
    graphs.filter(({ hasAnswers }) => hasAnswers).map(({ declaration }) => declaration.id),
  );
  return graphs.map((graph) => ({
    ...pathsOf(graph, stepsMax, runner, () => requireTime('while its paths were planned')),
    graph,
    ...((isCut || graph.hasAnswers) && { complete: false as const }),
  }));
}

/** Whether a process only starts and crashes, without emitting anything or ignoring anything. */
function isIdle({ edges, ignored }: LocalStepGraph): boolean {
  return [...edges, ...ignored].every(
    ({ step: { cause, emitted } }) =>
      (cause.kind === 'start' || cause.kind === 'crash') && emitted.length === 0,
  );
}

function pathsOf(
  { declaration: { id, role, chart }, edges, ignored }: LocalStepGraph,
  stepsMax: number,
  TestModel: TestModelClass,
  requireTime: () => void,
): Omit<PlannedProcess, 'graph'> {
  const all = [...edges, ...ignored];
  const stepsOf = (path: readonly number[]) => path.map((index) => all[index]!.step);
  // A process remembers nothing across a start, except durable data.
  const isKept = (index: number) => !['start', 'crash'].includes(all[index]!.step.cause.kind);
  const covering = coverSteps(edges, 0, stepsMax, requireTime);
  const paths = repeatSteps(all, covering, { isKept, loops: edges.length }).map(stepsOf);
  return {
    id,
    role,
    chart,
    steps: new Set(covering.flat()).size,
    paths: pathTests(paths, TestModel, requireTime),
    *shorter(path) {
      const indices = path.map((step) => all.findIndex((edge) => edge.step === step));
      for (const other of shortcuts(all, indices)) yield* pathTests([stepsOf(other)], TestModel);
    },
  };
}
