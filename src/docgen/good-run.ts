import { FaultlineError } from '../base/errors.ts';
import { stateText } from '../engine/statechart/chart.ts';
import { chartOutline } from '../engine/statechart/chart-outline.ts';
import { sameSlots } from '../engine/explore/transition-system.ts';
import { type Action, isFault } from '../engine/system/action.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import type { Model } from '../protocol/model.ts';
import { hasTrait, showsWitness } from '../protocol/property-scopes.ts';
import { propertiesFor } from '../protocol/property.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { View } from '../protocol/view.ts';
import type { TraceFile } from '../traces/files/trace-file.ts';
import { stepsOf, type TakenStep } from '../traces/simulation/step.ts';
import { ModelStepper, violatedNames, type Judgement } from '../traces/simulation/stepper.ts';
import type { Study } from './study.ts';
import { pathTo, searchGraph, type SearchedGraph } from '../engine/explore/graph-search.ts';
import { finish } from '../engine/explore/pausable.ts';
import type { TraceProperty } from '../traces/simulation/explain-trace.ts';

/** A run without faults, with which a page begins. */
export interface GoodRun {
  readonly trace: Trace;
  /** The sentence that introduces it, without punctuation at the end. */
  readonly caption: string;
  /** The `reachable` property that it shows, if any. */
  readonly property?: TraceProperty;
}

/**
 * Finds a run without faults and violations. It leads to the first of these that exists: the goal
 * of a `reachable` property, a proper end at which the declared main paths end, or the only proper
 * end.
 *
 * @returns Undefined if there is none, if it is too long, or if nothing says which of several ends
 *   is the good one.
 *
 * Cost: if no check has such a witness, two searches of at most 5,000 states in the first size.
 */
export function findGoodRun(
  protocol: Protocol,
  study: Study,
  replay: (file: TraceFile) => Trace,
): GoodRun | undefined {
  const witness = findWitness(protocol, study, replay);
  const [first] = study.steps;
  if (witness !== undefined || first === undefined) return witness;
  // The page's limit on states applies to this search too.
  const statesMax = Math.min(first.distinctStates, searchedMax);
  try {
    const found = searchGoodRun(first.model, statesMax);
    return found && found.trace.steps.length <= shownStepsMax ? found : undefined;
  } catch (error) {
    // The check may have ended before the step that throws. The page is still correct without a
    // good run.
    if (error instanceof FaultlineError) return undefined;
    throw error;
  }
}

const searchedMax = 5_000;
/**
 * The maximum number of steps in a run without faults. The pictures of a longer run would bury the
 * rest of the page.
 */
const shownStepsMax = 100;

/**
 * The first witness of a `reachable` property that has at least one step, no faults and no harmful
 * violation.
 */
function findWitness(
  protocol: Protocol,
  { sizes }: Study,
  replay: (file: TraceFile) => Trace,
): GoodRun | undefined {
  const isBad = ({ taken, violated }: TakenStep) =>
    isFault(taken.action) || isHarmful(violated, protocol);
  for (const [name, { kind, says }] of Object.entries(protocol.properties)) {
    if (!showsWitness(kind)) continue;
    for (const { properties } of sizes) {
      const file = properties.find((result) => result.name === name)?.trace ?? null;
      if (file === null || file.steps.length === 0) continue;
      const trace = replay(file);
      if (!stepsOf(trace).some(isBad)) return toGoal(trace, { name, kind, says });
    }
  }
  return undefined;
}

/**
 * A run to the goal of a property. Its caption doesn't say that the run goes well, because a goal
 * may be that an abort is possible.
 */
function toGoal(trace: Trace, property: TraceProperty): GoodRun {
  return { trace, property, caption: `A run without faults. At its end, ${property.says}` };
}

function isHarmful(violated: readonly string[], { tradeOffs = [] }: Protocol): boolean {
  return violated.some((name) => !tradeOffs.includes(name));
}

/**
 * Searches for a run without faults to a proper end. It first tries without timeouts, which usually
 * mean that something went wrong.
 */
function searchGoodRun(model: Model, statesMax: number): GoodRun | undefined {
  const stepper = new ModelStepper(model);
  const [name, goal] =
    Object.entries(model.properties).find(([, { kind }]) => showsWitness(kind)) ?? [];
  const isProperEnd = testProperEnd(model);
  for (const hasTimeouts of [false, true]) {
    const { nodes: visited, isCutOff } = visitStates(stepper, { statesMax, hasTimeouts });
    const traceTo = (state: Visited) => {
      const path = pathTo(state);
      const actions = path.flatMap(({ action }) => action ?? []);
      return stepper.trace(
        path.map(({ slots }) => slots),
        actions,
      );
    };
    if (name !== undefined && goal !== undefined) {
      const reached = visited.find(({ judged }) =>
        judged!.some((each) => each.name === name && each.is === true),
      );
      if (reached?.before !== undefined) {
        return toGoal(traceTo(reached), { name, kind: goal.kind, says: goal.says });
      }
    }
    const ends = visited.filter(
      ({ isLast, before, slots }) => isLast && before && isProperEnd(stepper.view(slots)),
    );
    const chosen = chooseEnd(stepper, ends, !isCutOff);
    if (chosen !== undefined) return { trace: traceTo(chosen.end), caption: chosen.caption };
  }
  return undefined;
}

/**
 * Makes a test for whether a run may end in a state. It uses the model's `deadlockFree` properties,
 * or their default rule if there are none.
 */
function testProperEnd({ properties }: Model): (view: View) => boolean {
  const declared = Object.values(properties).filter((each) => hasTrait(each, 'readsDeadlocks'));
  const all = declared.length > 0 ? declared : [propertiesFor().deadlockFree('it ends')];
  return (view) => all.every(({ ends }) => ends(view));
}

/**
 * Chooses the nearest final state in which every chart has reached the end of its declared main
 * path. If no chart declares one, chooses the nearest final state, provided that all have the same
 * chart states.
 */
function chooseEnd(stepper: ModelStepper, ends: readonly Visited[], isComplete: boolean) {
  const goals = stepper.model.processes.map(({ chart }) => chartOutline(chart).mainPath?.at(-1));
  if (goals.some((goal) => goal !== undefined)) {
    const end = ends.find(({ slots }) =>
      stepper.view(slots).processes.every((process, index) => {
        const goal = goals[index];
        return goal === undefined || process.matches(goal);
      }),
    );
    return end && { end, caption: 'A run that goes well, to the end of each main path' };
  }
  const outcomes = ends.map(({ slots }) =>
    stepper
      .record(slots)
      .processes.map(({ role, state }) => `${role} ${stateText(state)}`)
      .sort()
      .join('\n'),
  );
  const isOnly = isComplete && new Set(outcomes).size === 1;
  return isOnly ? { end: ends[0]!, caption: 'A run without faults, from start to end' } : undefined;
}

/** A state, with a shortest path to it. */
interface Visited {
  readonly slots: Int32Array;
  /** The results of the properties in this state. Set once the state turns out to be new. */
  judged?: readonly Judgement[];
  readonly before?: Visited;
  readonly action?: Action;
  /** Whether only a fault can change this state. */
  isLast?: boolean;
}

/** Searches breadth first, without faults, errors of actors and violations. */
function visitStates(
  stepper: ModelStepper,
  { statesMax, hasTimeouts }: { readonly statesMax: number; readonly hasTimeouts: boolean },
): SearchedGraph<Visited> {
  const successors = (before: Visited): readonly Visited[] => {
    const steps = stepper
      .successors(before.slots)
      .filter(({ action, slots }) => !isFault(action) && !sameSlots(before.slots, slots));
    before.isLast = steps.length === 0;
    return steps
      .filter(({ action }) => action.kind !== 'answer' || action.outcome !== 'error')
      .filter(({ action }) => action.kind !== 'timeout' || hasTimeouts)
      .map(({ action, slots }) => ({ slots, before, action }));
  };
  const isKept = (state: Visited): boolean => {
    const { before, slots } = state;
    if (before !== undefined && !stepper.isWithinBounds(slots)) return false;
    state.judged = stepper.judge(before === undefined ? [slots] : [before.slots, slots]);
    return !isHarmful(violatedNames(state.judged), stepper.model.protocol);
  };
  return finish(
    searchGraph({
      starts: stepper.starts.map((slots): Visited => ({ slots })),
      successors,
      key: ({ slots }) => slots.join(),
      isKept,
      isOverLimit: (count) => count > statesMax,
    }),
  );
}
