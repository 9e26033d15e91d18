import { RareStates } from './rare-states.ts';
import { CheckedRuns, type LinkedRun } from './checked-runs.ts';
import { pathTo } from '../../engine/explore/graph-search.ts';
import { finish } from '../../engine/explore/pausable.ts';
import { sameSlots } from '../../engine/explore/transition-system.ts';
import { initialStates } from '../../engine/system/steps.ts';
import { SpecError } from '../../engine/verdict/trace.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { ChosenRuns, FoundInRun } from '../walks/chosen-runs.ts';

/** A violation, and the text from which {@link followRarePath} repeats its run. */
export interface FoundOnPath extends FoundInRun {
  readonly path: string;
}

/**
 * The estimated work of each run that fast-check has chosen, and of each of its steps, not counting
 * charts and properties.
 */
const workPer = { run: 300, step: 3 };
/**
 * The maximum work for runs from rare states, per run that fast-check has chosen. Without this
 * limit, the test of a costly model could exceed the test runner's timeout.
 */
const addedWorkMax = 1200;

/**
 * Adds short runs from rare states to the runs that fast-check has chosen, for at most about as
 * much work as those took. The work is counted and not timed, so the result depends only on the
 * options. Each run that seems to violate a property is repeated and judged by `chosen`.
 *
 * @throws SpecError for an error in a chart or a property.
 */
export function takeRareRuns(
  chosen: ChosenRuns,
  options: Record<'seed' | 'runs' | 'stepsMax' | 'faultWeight', number>,
  isOver: () => boolean = () => false,
): FoundOnPath | undefined {
  const { system, model, safetyChecks: checks, steps: stepsBefore } = chosen;
  const runs = new CheckedRuns(system, { checks, hasFaults: options.faultWeight > 0 });
  const rare = new RareStates(runs, options);
  const readWork = () => rare.work + workPer.step * chosen.steps;
  const workPerRun = readWork() / options.runs + workPer.run;
  const workMax = readWork() + Math.min(workPerRun, addedWorkMax) * options.runs;
  const hasLiveness = Object.values(model.properties).some((one) => hasTrait(one, 'hasLasso'));
  let sideEffect: FoundOnPath | undefined;
  while (readWork() < workMax && !isOver()) {
    // Judging liveness means replaying the whole run, which costs far more than the few steps that
    // are added here. So only some runs are replayed. Choose them before taking the steps: choosing
    // afterwards would skip the runs that are stuck at once and add no steps.
    const isRepeated = hasLiveness && chosen.steps - stepsBefore < runs.stepCount / 2;
    const run = rare.takeRun();
    const suspects = runs.findings.splice(0).map(({ about, end, trace }) => {
      if (typeof about !== 'string') throw new SpecError(about, finish(trace()));
      return end;
    });
    if (run === undefined) break;
    chosen.visited?.addPath(system, walkedBy(run));
    if (isRepeated) suspects.push(run);
    for (const suspect of suspects) {
      const { found, path } = repeatRun(chosen, suspect);
      if (found !== undefined) return { ...found, path };
      sideEffect ??= chosen.sideEffect && { ...chosen.sideEffect, path };
    }
  }
  return sideEffect;
}

/**
 * Whether a path is from {@link takeRareRuns}, and not from fast-check. It lists the choice of the
 * initial state and of each step.
 */
export function isRarePath(path: string): boolean {
  return /^steps(:\d+)+$/.test(path);
}

/**
 * Replays the run that a `path` from {@link takeRareRuns} describes, and returns its violation, if
 * any.
 */
export function followRarePath(chosen: ChosenRuns, path: string): FoundInRun | undefined {
  const ranks = path.split(':').slice(1).map(Number);
  return chosen.walk((actions) => chosen.rank(actions)[ranks.shift() ?? -1]) ?? chosen.sideEffect;
}

function repeatRun(chosen: ChosenRuns, run: LinkedRun) {
  const { path, actions } = walkedBy(run);
  const initial = initialStates(chosen.system).findIndex((slots) => sameSlots(slots, path[0]!));
  const ranks: number[] = [];
  const found = chosen.walk((enabled) => {
    if (ranks.length === path.length) return undefined;
    const item = ranks.length === 0 ? initial : enabled.indexOf(actions[ranks.length - 1]!);
    ranks.push(chosen.rank(enabled).indexOf(item));
    return item;
  });
  return { found, path: ['steps', ...ranks].join(':') };
}

function walkedBy(run: LinkedRun) {
  const runs = pathTo(run);
  return {
    path: runs.map(({ slots }) => slots),
    actions: runs.slice(1).map(({ action }) => action),
  };
}
