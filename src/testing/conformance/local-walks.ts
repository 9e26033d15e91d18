import { removeSteps } from '../../searches/walks/shrink-run.ts';
import type { Stepper } from '../../engine/statechart/chart-stepper.ts';
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import { partsOf } from '../../engine/statechart/parts.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { isAlike } from '../../protocol/plain-data.ts';
import { drawFraction } from '../../base/random.ts';
import { ConformanceError } from './outcomes.ts';
import { describeDifference } from './compared-runs.ts';
import {
  describeUndeclared,
  type ConformanceTest,
  type ProcessFailure,
} from './conformance-test.ts';
import type { Chart } from './local-steps.ts';
import { findRestarts, StandaloneChart } from './standalone-chart.ts';
import { RelaxedRun, type RelaxedAction } from './relaxed-run.ts';
import { RelaxedSwarm } from './relaxed-swarm.ts';
import type { Sizes } from './sizes.ts';
import { describeSteps } from './test-model.ts';

/** A failing local walk, with the model, initial state and actions that reproduce it. */
interface WalkFailure extends ProcessFailure {
  readonly model: Model;
  readonly initial: number;
  readonly actions: readonly RelaxedAction[];
}

type WalkStart = Pick<WalkFailure, 'model' | 'initial' | 'declaration'>;

/** The share of walks in the default size, where long histories are cheapest. */
const defaultSizeShare = 0.5;
/**
 * How many writes of each kind are tested with a crash right after them, and how many actions
 * follow the restart.
 */
const crashesPerWrite = 3;
const actionsAfterCrash = 30;
/** The maximum number of actions in all attempts to shrink a walk. */
const shrinkingActionsMax = 40_000;
/** After this many actions, the caches of chart steps are cleared, to limit memory. */
const actionsPerTable = 200_000;

/**
 * Takes *local walks*: each process under test runs alone and is compared with its chart, with
 * restarts and with late and duplicate messages. The process gets the events that it received in a
 * {@link RelaxedRun}.
 */
export class LocalWalks {
  /** The number of walks that have passed. */
  count = 0;
  /** The shortest walk so far in which an implementation differs from its chart. */
  difference: WalkFailure | undefined;
  readonly #test: ConformanceTest;
  readonly #sizes: Sizes;
  readonly #limits: Record<'runs' | 'stepsMax' | 'faultWeight', number>;
  readonly #steppers = new Map<Chart, Stepper>();
  readonly #charts = new Map<Model, readonly StandaloneChart[]>();
  /** How often each kind of write was followed by a crash. */
  readonly #crashCounts = new Map<string, number>();
  #actionCount = 0;
  #stepsLeft: number;

  constructor(
    test: ConformanceTest,
    sizes: Sizes,
    limits: Record<'runs' | 'stepsMax' | 'faultWeight', number>,
  ) {
    this.#test = test;
    this.#sizes = sizes;
    this.#limits = limits;
    const charts = new Set(test.model.processes.filter(test.isTested).map(({ chart }) => chart));
    const transitions = [...charts]
      .flatMap((chart) => partsOf(chart))
      .filter(({ kind }) => kind === 'transition');
    // The limit on steps scales with the number of transitions, because a small chart is covered
    // sooner.
    this.#stepsLeft = limits.runs * limits.stepsMax * Math.max(0.2, 0.03 * transitions.length);
  }

  /**
   * Takes walks until they add up to about the length of an average run. A protocol that ends
   * quickly gets several walks.
   *
   * @param draw - Gives the random numbers of fast-check.
   */
  async sample(draw: () => number): Promise<void> {
    if (this.#stepsLeft <= 0) return;
    const lengthMax = Math.ceil(this.#limits.stepsMax / 2);
    for (let length = 0; length < lengthMax / 2 && this.difference === undefined;) {
      const seed = draw();
      for (const model of this.#listSizes(seed)) {
        const initial = seed % model.starts.length;
        const run = this.#begin(model, initial);
        const swarm = new RelaxedSwarm(run, seed, this.#test.isTested, this.#limits.faultWeight);
        let count = 1;
        while (swarm.advance(draw()) && count < lengthMax) count += 1;
        length += count;
        this.#actionCount += count;
        const failure =
          (await this.#walkEach(run, initial)) ?? (await this.#crashAfterWrites(run, initial));
        if (failure !== undefined && (await this.#sizes.isBuiltIn(model, failure))) continue;
        this.difference = failure;
        break;
      }
    }
  }

  *#listSizes(seed: number): Generator<Model> {
    if (drawFraction(seed, 3) >= defaultSizeShare) yield* this.#sizes.listLarger(seed + 1);
    yield this.#test.model;
  }

  #begin(model: Model, initial: number): RelaxedRun {
    if (this.#actionCount > actionsPerTable) {
      this.#actionCount = 0;
      this.#steppers.clear();
      this.#charts.clear();
    }
    const charts = this.#charts.getOrInsertComputed(model, () =>
      model.processes.map((process) => new StandaloneChart(process, this.#steppers)),
    );
    return new RelaxedRun(model, charts, initial);
  }

  async #walkEach(run: RelaxedRun, initial: number): Promise<WalkFailure | undefined> {
    const test = this.#test;
    for (const process of run.processes.values()) {
      const { declaration } = process.chart;
      if (!test.isTested(declaration)) continue;
      const found = await test.follow(declaration, run.listSteps(process));
      if (found === undefined) {
        for (const { step } of process.history) if (step) test.noteStep(declaration, step);
        this.count += 1;
        this.#stepsLeft -= process.history.length;
        continue;
      }
      const failure = locate(found, run, initial);
      if (!failure.actions.some(this.#repeatsAnswer(failure))) return failure;
      test.omissions.add('repeated answers to answerFrom');
      const without = await this.#attempt(failure, run.actions);
      if (without !== undefined) return without;
    }
    for (const action of run.actions) test.noteAction(action);
    return undefined;
  }

  /**
   * Repeats the run with a crash right after each kind of write that hasn't been tested enough.
   * Random crashes would usually come after a later write.
   */
  async #crashAfterWrites(
    { model, processes, actions }: RelaxedRun,
    initial: number,
  ): Promise<WalkFailure | undefined> {
    if (this.#limits.faultWeight === 0) return undefined;
    for (const { id, chart, history } of processes.values()) {
      const { declaration } = chart;
      if (!this.#test.isTested(declaration) || findRestarts(model, declaration) === 'never')
        continue;
      for (const [at, { step, actionCount }] of history.entries()) {
        const kind = classifyWrite(declaration, history[at - 1]?.step, step);
        const count = this.#crashCounts.get(kind) ?? 0;
        if (kind === '' || count >= crashesPerWrite) continue;
        this.#crashCounts.set(kind, count + 1);
        const crashing = actions
          .slice(0, actionCount + actionsAfterCrash)
          .toSpliced(actionCount, 0, { kind: 'restart', process: id });
        const failure = await this.#attempt({ model, initial, declaration }, crashing);
        if (failure !== undefined) return failure;
        this.#test.noteAction(crashing[actionCount]!);
      }
    }
    return undefined;
  }

  /**
   * Returns a predicate for actions that duplicate a request or its answer. Code that uses
   * `answerFrom` relies on its transport to deliver each answer once.
   */
  #repeatsAnswer({ declaration }: WalkStart): (action: RelaxedAction) => boolean {
    const { asked } = this.#test.drive(declaration).handlers;
    return (action) =>
      action.kind === 'duplicate' &&
      (asked.has(action.process) || (action.process === declaration.id && asked.has(action.from)));
  }

  #retake(start: WalkStart, actions: readonly RelaxedAction[]): RelaxedRun {
    const run = this.#begin(start.model, start.initial);
    const isLeftOut = this.#repeatsAnswer(start);
    for (const action of actions) if (!isLeftOut(action)) run.retake(action);
    return run;
  }

  /**
   * Replays the given actions, skipping those that are impossible, and tests one process on the
   * result.
   */
  async #attempt(
    start: WalkStart,
    actions: readonly RelaxedAction[],
  ): Promise<WalkFailure | undefined> {
    const { declaration, initial } = start;
    const run = this.#retake(start, actions);
    const found = await this.#test.followAgain(
      declaration,
      run.listSteps(run.processes.get(declaration.id)!),
    );
    return found && locate(found, run, initial);
  }

  /**
   * Shrinks the walk in `difference`. See `shrinkRun` for why this removes actions, and not
   * fast-check's random numbers.
   *
   * @returns Whether its steps fail again when they are repeated.
   */
  async shrink(): Promise<boolean> {
    const { declaration, steps, model } = this.difference!;
    if ((await this.#test.followAgain(declaration, steps)) === undefined) return false;
    let actionsLeft = shrinkingActionsMax;
    const remove = async (isRemoved: (action: RelaxedAction, at: number) => boolean) => {
      const best = this.difference!;
      const actions = best.actions.filter((action, at) => !isRemoved(action, at));
      if (actions.length === best.actions.length || actionsLeft <= 0) return;
      actionsLeft -= actions.length;
      const shorter = await this.#attempt(best, actions);
      if (shorter && !(await this.#sizes.isBuiltIn(model, shorter))) this.difference = shorter;
    };
    const removeGroups = async () => {
      for (const kind of ['duplicate', 'restart', 'tick'])
        await remove((action) => action.kind === kind);
      for (const { id } of model.processes)
        await remove((action) => 'process' in action && action.process === id);
    };
    await removeSteps(() => this.difference!.actions.length, remove, removeGroups, 1);
    return true;
  }

  /**
   * Creates the error that reports the failing walk.
   * @param found - Says how the failure was found, and how to repeat it.
   */
  report(found: string): ConformanceError {
    const { model, declaration, steps, actions, error } = this.difference!;
    const { undeclared } = this.#retake(this.difference!, actions);
    const beyond = model.protocol.constraint === undefined ? [] : [beyondText];
    const message = [
      describeDifference(model, declaration.id, 'in a local walk', error),
      describeSteps(steps),
      ...(undeclared.size > 0 ? [describeUndeclared(undeclared)] : beyond),
      ...this.#sizes.explain(model),
      `${found}\n`,
    ].join('\n\n');
    const labels = steps.slice(1).map(({ label }) => label);
    return new ConformanceError(message, { process: declaration.id, steps: labels, cause: error });
  }
}

const beyondText =
  "A local walk can go beyond the protocol's constraint. If your code relies on the constraint, add the option { localWalks: false }.";

function locate(
  found: ProcessFailure,
  { model, processes, actions }: RelaxedRun,
  initial: number,
): WalkFailure {
  const { actionCount } = processes.get(found.declaration.id)!.history[found.steps.length - 1]!;
  return { ...found, model, initial, actions: actions.slice(0, actionCount) };
}

/**
 * A key for the kind of write in a step: its transitions, and whether each changed durable field
 * grows, shrinks or keeps its size. Empty if no durable field changes.
 */
function classifyWrite(
  { role, durable }: ProcessDeclaration,
  before: LocalStep | undefined,
  step: LocalStep | undefined,
): string {
  if (before === undefined || step?.taken !== true) return '';
  const read = ({ next }: LocalStep, name: string) =>
    (next.snapshot.context as Record<string, unknown>)[name];
  const sizeOf = (value: unknown) =>
    typeof value === 'object' ? Object.keys(value ?? {}).length : 1;
  const changes = durable
    .filter((name) => !isAlike(read(before, name), read(step, name)))
    .map((name) => `${name} ${Math.sign(sizeOf(read(step, name)) - sizeOf(read(before, name)))}`);
  return changes.length === 0
    ? ''
    : [role, ...changes, ...step.visited.map(({ name }) => name)].join();
}
