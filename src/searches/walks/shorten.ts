/**
 * Shortens a counterexample or a witness: it removes steps, and keeps each removal after which the
 * trace still shows the property.
 */
import { finish, pausesAfter, type Pausable } from '../../engine/explore/pausable.ts';
import { FaultlineError } from '../../base/errors.ts';
import { rolledUp } from '../../engine/explore/liveness/find-lasso.ts';
import { Successors, sameSlots } from '../../engine/explore/transition-system.ts';
import { isLiveness, type LivenessProperty, type Property } from '../../protocol/property.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { actionShape, actionType, stretchMs, type Action } from '../../engine/system/action.ts';
import { System } from '../../engine/system/system.ts';
import { judges } from '../../engine/refinement.ts';
import { fairnessReasons } from '../../engine/verdict/liveness.ts';
import { isCostlyToRetrace } from '../../engine/verdict/retrace-cost.ts';
import { memoizeLast } from '../../traces/simulation/memoize-last.ts';
import {
  compileLiveness,
  testPathEnd,
  violatingCycle,
  type PathEndTest,
} from '../../engine/verdict/property-kinds.ts';
import {
  initialStates,
  packedState,
  slotKey,
  slotsNow,
  stepFor,
  stepsFrom,
  jsonKey,
  type SystemStep,
} from '../../engine/system/steps.ts';
import {
  longRunSteps,
  traceInSlices,
  verifyInSlices,
  type Trace,
  type TraceCycle,
} from '../../engine/verdict/trace.ts';
import { clocksAdvance } from '../../engine/verdict/timeless-runs.ts';
import { longWaitTicks } from '../../engine/system/time/clock-reads.ts';
import { compileConstraint } from './run-stepper.ts';

/** A trace, or the part of a trace that is needed to repeat its steps. */
export interface ActionsTaken extends Pick<Trace, 'model' | 'initial'> {
  readonly steps: readonly { readonly action: Action }[];
  /** The number of steps before the cycle, for a liveness property. */
  readonly cycle?: Pick<TraceCycle, 'start'>;
}

/**
 * An action that an attempt to shorten a trace should take. `isRepeated` is true if it belongs to
 * the cycle of a lasso.
 */
interface PlannedAction {
  readonly action: Action;
  readonly isRepeated: boolean;
}

/** A candidate for a shorter trace: the actions taken, and the states from the initial one on. */
interface Path {
  readonly actions: readonly PlannedAction[];
  readonly path: readonly Int32Array[];
  readonly cycle?: TraceCycle;
}

/**
 * Replays a list of actions, skipping those that aren't enabled. Undefined if the resulting path no
 * longer violates or witnesses the property.
 */
type Attempt = (actions: readonly PlannedAction[]) => Pausable<Path | undefined>;

/**
 * Removes the steps of a trace that aren't needed to show a property. The trace can come from a
 * random walk, a simulation or another tool.
 *
 * No single step of the result can be removed, unless the trace is so long (thousands of steps, or
 * hundreds of ticks) that trying them all would take too long. A breadth-first check may still find
 * a shorter trace.
 *
 * @param property - The name of the property that the trace violates or, for a `reachable`
 *   property, witnesses.
 * @returns A trace that shows the same, replayed through XState.
 * @throws FaultlineError `FL503` if the trace doesn't show the property.
 *
 * Cost: for n steps, of which k are needed, between about k · log n and n² attempts, each with up
 * to n expansions. The total is limited to about 2 million expansions.
 * Source: Zeller & Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", IEEE
 * Transactions on Software Engineering 28(2), 2002, §3.
 *
 * @example
 * const { properties: found } = walkSync(twoPhaseCommit, { mutation: 'vote-not-logged', shorten: false });
 * const trace = found.find(({ name }) => name === 'agreement')?.trace;
 * if (trace !== undefined) console.log(shortenTrace(trace, 'agreement').steps.length); // 6
 */
export function shortenTrace(trace: ActionsTaken, property: string): Trace {
  return finish(shortenInSlices(trace, property));
}

/**
 * {@link shortenTrace} with a pause after each attempt.
 *
 * @param onSteps - Gets the number of steps that were taken since the last pause.
 * @internal
 */
export function* shortenInSlices(
  trace: ActionsTaken,
  property: string,
  onSteps?: (count: number) => void,
  work: Work = { stepsLeft: stepsTakenMax },
): Pausable<Trace> {
  const { model } = trace;
  const { properties } = model.protocol;
  const named = Object.hasOwn(properties, property) ? properties[property] : undefined;
  const system = new System(model);
  const asked = named && { name: property, property: named };
  const attempt = asked && attempts(system, trace, work, asked);
  const start = trace.cycle?.start ?? trace.steps.length;
  const all = trace.steps.map(({ action }, at) => ({ action, isRepeated: at >= start }));
  const whole = attempt && (yield* attempt(all));
  if (attempt === undefined || whole === undefined) throw notShown(trace, property);
  const counted: Attempt = (wanted) => {
    onSteps?.(wanted.length);
    return attempt(wanted);
  };
  const lean = work.ignoresIds
    ? yield* withoutRepeats(yield* withoutTypes(whole, counted, work), counted, work)
    : whole;
  const loopless = yield* withoutLoops(lean, counted, work);
  // A trace that waits for a long timeout needs its ticks, but few of the steps between them. So
  // try to remove only the other steps first.
  const waits = loopless.actions.filter(isTick).length >= longWaitTicks;
  if (waits) work.stepsLeft = Math.min(work.stepsLeft, stepsWhileWaitingMax);
  const quiet = waits ? yield* withoutUnneeded(loopless, counted, work, isTick) : loopless;
  const { path, actions, cycle } = yield* withoutUnneeded(quiet, counted, work);
  const taken = actions.map(({ action }) => action);
  const shortened = {
    ...(yield* traceInSlices(model, system, path, taken)),
    ...(cycle && { cycle }),
  };
  yield* verifyInSlices(shortened);
  return shortened;
}

/**
 * Like {@link shortenInSlices}, but stops trying once `isOver` returns true, and returns the
 * shortest trace so far.
 * @internal
 */
export function* shortenUntil(
  trace: ActionsTaken,
  property: string,
  isOver: () => boolean,
): Pausable<Trace> {
  const work = { stepsLeft: stepsTakenMax };
  const shortening = shortenInSlices(trace, property, undefined, work);
  for (let part = shortening.next(); ; part = shortening.next()) {
    if (part.done === true) return part.value;
    if (isOver()) work.stepsLeft = 0;
    yield part.value;
  }
}

/**
 * Like {@link shortenInSlices}, but takes about a second, and is made for a long run that repeats
 * some steps to raise a number. Removing one repetition changes the ids in all later ones, so a
 * disabled action is replaced by one that differs only in its ids.
 *
 * @internal
 */
export function* shortenRounds(
  trace: Trace,
  property: string,
  onSteps: (count: number) => void,
): Pausable<Trace> {
  // Don't shorten if each attempt would need its own search for a goal, or would take seconds, or
  // if the trace is so long that it mostly counts up to some number.
  if (
    hasTrait(trace.model.properties[property], 'needsGoalSearch') ||
    trace.steps.length > repetitiveRun.lengthMax ||
    isCostlyToRetrace(trace)
  ) {
    yield* verifyInSlices(trace);
    return trace;
  }
  return yield* shortenInSlices(trace, property, onSteps, {
    stepsLeft: repetitiveRun.stepsTakenMax,
    ignoresIds: true,
  });
}

/** The steps that all attempts to shorten one trace may take together: about 10 seconds. */
const stepsTakenMax = 2_000_000;
/**
 * The limit that replaces `stepsTakenMax` for a trace that waits many ticks for a timeout. Once its
 * loops are gone, most of its other steps are polls that have to happen.
 */
const stepsWhileWaitingMax = 1_000_000;
/**
 * `shortenRounds` leaves a trace longer than `lengthMax` as it is, and its attempts take at most
 * `stepsTakenMax` steps.
 */
const repetitiveRun = { lengthMax: 20_000, stepsTakenMax: 800_000 };
/**
 * `shortenRounds` limits its effort by counting replayed steps. Computing a new local step, or a
 * new entry in the compiled system's tables, counts as this many of them.
 */
const stepsPerNew = { localStep: 100, tableEntry: 30 };
/**
 * `withoutTypes` tries to remove all actions of one type from the whole run, then from its first
 * 90%, then from its first half.
 */
const leadingShares = [1, 0.9, 0.5];

/** How much effort is left for shortening one trace. */
interface Work {
  /** The number of steps that further attempts may still take. */
  stepsLeft: number;
  /**
   * Whether an action with other ids may replace a disabled one: see {@link shortenRounds}.
   * Attempts then meet many new states, which count as further steps.
   */
  readonly ignoresIds?: true;
}

/**
 * Removes all actions of one type, such as an unrelated timer: from the whole run, or from its
 * first part.
 */
function* withoutTypes(whole: Path, attempt: Attempt, work: Work): Pausable<Path> {
  let best = whole;
  for (const part of leadingShares) {
    for (const type of new Set(best.actions.map(({ action }) => actionType(action)))) {
      if (work.stepsLeft <= 0) return best;
      yield;
      const end = part * best.actions.length;
      best =
        (yield* attempt(
          best.actions.filter(({ action }, at) => at >= end || actionType(action) !== type),
        )) ?? best;
    }
  }
  return best;
}

/**
 * Keeps only the first of equal stimuli that a process gets in a row. A random run may have
 * repeated a stimulus only to raise a number that the violation doesn't need.
 */
function* withoutRepeats(whole: Path, attempt: Attempt, work: Work): Pausable<Path> {
  let best = whole;
  const stimuli = whole.actions.filter(({ action }) => action.kind === 'stimulus');
  for (const type of new Set(stimuli.map(({ action }) => actionType(action)))) {
    const lastOf = new Map<unknown, string>();
    const rest = best.actions.filter(({ action }) => {
      const process = 'process' in action && action.process;
      const own = actionType(action);
      const isRepeat = own === type && lastOf.get(process) === own;
      if (action.kind === 'stimulus') lastOf.set(process, own);
      return !isRepeat;
    });
    if (work.stepsLeft <= 0 || rest.length === best.actions.length) continue;
    yield;
    best = (yield* attempt(rest)) ?? best;
  }
  return best;
}

/** Removes paths from a state back to itself, the longest first, if the trace doesn't need them. */
function* withoutLoops(whole: Path, attempt: Attempt, work: Work): Pausable<Path> {
  let best = whole;
  let places = placesOf(best.path);
  for (let start = 0; start < best.actions.length; start += 1) {
    let ends = placesAfter(start);
    for (let end = ends.pop(); end !== undefined; end = ends.pop()) {
      const { actions, path } = best;
      if (actions[start]?.isRepeated !== actions[end - 1]?.isRepeated) continue;
      if (work.stepsLeft <= 0) return best;
      yield;
      best = (yield* attempt([...actions.slice(0, start), ...actions.slice(end)])) ?? best;
      if (best.path === path) continue;
      places = placesOf(best.path);
      ends = placesAfter(start);
    }
  }
  return best;

  /** The later indices at which the path returns to the state at `start`. */
  function placesAfter(start: number): number[] {
    const same = places.get(slotKey(best.path[start] as Int32Array)) ?? [];
    return same.filter((place) => place > start);
  }
}

/** For each distinct state on a path, the positions at which the path visits it, in order. */
function placesOf(path: readonly Int32Array[]): ReadonlyMap<string, readonly number[]> {
  return Map.groupBy([...path.keys()], (place) => slotKey(path[place]!));
}

function isTick({ action }: PlannedAction): boolean {
  return action.kind === 'tick';
}

/**
 * Delta debugging: tries to remove ever smaller parts of a trace, and finally single actions, until
 * each one is needed.
 */
function* withoutUnneeded(
  whole: Path,
  attempt: Attempt,
  work: Work,
  isKept: (one: PlannedAction) => boolean = () => false,
): Pausable<Path> {
  let best = whole;
  let tried = whole.actions;
  let size = Math.ceil(best.actions.length / 2);
  while (size >= 1 && work.stepsLeft > 0) {
    const before = best;
    for (const { start, end } of partsToRemove(() => best.actions.length, size)) {
      if (work.stepsLeft <= 0) return best;
      // Copying the remaining actions of a long run takes a millisecond, so allow a pause even if
      // no attempt follows.
      if (best.actions.length > longRunSteps) yield 'in slice';
      const rest = best.actions.filter((one, at) => at < start || at >= end || isKept(one));
      // Skip a candidate that equals the previous one: in a row of equal actions, it makes no
      // difference which are removed.
      if (rest.length === best.actions.length || areSame(rest, tried)) continue;
      tried = rest;
      yield;
      best = (yield* attempt(rest)) ?? best;
    }
    if (size === 1 && best === before) return best;
    size = Math.ceil(Math.min(size, best.actions.length) / 2);
  }
  return best;
}

function areSame(some: readonly PlannedAction[], others: readonly PlannedAction[]): boolean {
  const isSame = ({ action, isRepeated }: PlannedAction, at: number) =>
    action === others[at]!.action && isRepeated === others[at]!.isRepeated;
  return some.length === others.length && some.every(isSame);
}

/**
 * One pass of delta debugging: the parts of a run that the caller tries to remove. It works from
 * the end to the start, because later steps depend on earlier ones.
 *
 * @param countSteps - The number of steps that are left. The number falls when the caller has
 *   removed a part.
 * @param stride - How far to move on from a part that is needed. Parts overlap if it is below
 *   `size`.
 */
export function* partsToRemove(
  countSteps: () => number,
  size: number,
  stride = size,
): Generator<{ readonly start: number; readonly end: number }> {
  for (let end = countSteps(); end > 0; end = Math.min(end, countSteps())) {
    const count = countSteps();
    yield { start: Math.max(0, end - size), end };
    end -= countSteps() < count ? size : stride;
  }
}

/** A property with its name. */
interface Named<Kind extends Property> {
  readonly name: string;
  readonly property: Kind;
}

function attempts(
  system: System,
  { initial, cycle }: ActionsTaken,
  work: Work,
  { name, property }: Named<Property>,
): Attempt | undefined {
  const start = initialStates(system)[initial];
  if (start === undefined) return undefined;
  const replay = replayingFrom(system, start, work);
  if (!isLiveness(property)) return pathAttempts(system, replay, { name, property });
  const asLasso = lassoAttempts(system, replay, { name, property });
  if (cycle !== undefined) return asLasso;
  // A liveness counterexample without a cycle either stays in its last state forever, or violates
  // the property however it continues. Accept a shortened trace of either kind.
  const asPath = pathAttempts(system, replay, { name, property });
  return function* (wanted) {
    return (yield* asLasso(wanted)) ?? (yield* asPath(wanted));
  };
}

function pathAttempts(
  system: System,
  replay: Replay,
  { name, property }: Named<Property>,
): Attempt {
  const shows = testPathEnd(system, name, property, judges);
  return function* (wanted) {
    const way = yield* replay(wanted, shows);
    return way && shows(way.path) ? way : undefined;
  };
}

function lassoAttempts(
  system: System,
  replay: Replay,
  { name, property }: Named<LivenessProperty>,
): Attempt {
  const compiled = compileLiveness(system, name, property);
  return function* (wanted) {
    const way = yield* replay(wanted);
    if (way === undefined) return undefined;
    const { path } = way;
    const actions = way.actions.map(({ action }) => action);
    const cycleStart = way.actions.filter(({ isRepeated }) => !isRepeated).length;
    const lasso = { path, actions, cycleStart };
    const fairBecause = clocksAdvance(system)
      ? violatingCycle(system, name, property, lasso)?.fairBecause
      : fairnessReasons(system, compiled, lasso);
    if (fairBecause === undefined) return undefined;
    const rolled = rolledUp({ states: path, actions, cycleStart }, sameSlots);
    return {
      path: rolled.states,
      actions: rolled.actions.map((action, at) => ({
        action,
        isRepeated: at >= rolled.cycleStart,
      })),
      cycle: { start: rolled.cycleStart, fairBecause },
    };
  };
}

/**
 * Replays the actions that are enabled, to the end of the list or until `isEnough`. Undefined if
 * the path would continue from a state outside the constraint, where a check stops as well.
 */
type Replay = (
  wanted: readonly PlannedAction[],
  isEnough?: PathEndTest,
) => Pausable<Path | undefined>;

/**
 * While a trace is shortened, the steps of this many states are cached. The cache is emptied when
 * it is full.
 */
const knownStatesMax = 10_000;

function replayingFrom(system: System, start: Int32Array, work: Work): Replay {
  const constraint = compileConstraint(system);
  const isInside = (path: readonly Int32Array[]) =>
    constraint?.(packedState(system, path.at(-1)!), 0) ?? true;
  const textOf = memoizeLast((action: Action) => jsonKey(action));
  const shapeOf = memoizeLast(actionShape);
  const newWork = () =>
    work.ignoresIds
      ? stepsPerNew.localStep * system.localSteps + stepsPerNew.tableEntry * system.computed
      : 0;
  const sink = new Successors();
  // Caches the steps from each state, because most attempts pass through the same states. The entry
  // is undefined for a state outside the constraint.
  const known = new Map<string, readonly SystemStep[] | undefined>();
  const keys = new WeakMap<Int32Array, string>();
  const stepsAfter = (path: readonly Int32Array[]) => {
    const slots = path.at(-1)!;
    if (known.size >= knownStatesMax) known.clear();
    return known.getOrInsertComputed(
      keys.getOrInsertComputed(slots, () => slotKey(slots)),
      () => (isInside(path) ? stepsFrom(system, slotsNow(system, slots), sink) : undefined),
    );
  };
  return function* (wanted, isEnough) {
    const actions: PlannedAction[] = [];
    const path: Int32Array[] = [start];
    for (const [index, one] of wanted.entries()) {
      if (pausesAfter(index)) yield 'in slice';
      if (isEnough?.(path) === true) return { actions, path };
      const before = newWork();
      const steps = stepsAfter(path);
      if (steps === undefined) return undefined;
      work.stepsLeft -= 1 + newWork() - before;
      const next =
        (stretchMs(one.action) === undefined
          ? steps.find((other) => textOf(other.action) === textOf(one.action))
          : stepFor(system, path.at(-1)!, one.action)) ??
        (work.ignoresIds &&
          steps.findLast((other) => shapeOf(other.action) === shapeOf(one.action)));
      if (next === undefined) continue;
      actions.push({ ...one, action: next.action });
      path.push(next.slots);
    }
    return isEnough !== undefined || isInside(path) ? { actions, path } : undefined;
  };
}

function notShown({ steps }: ActionsTaken, property: string): FaultlineError {
  return new FaultlineError(
    'FL503',
    `The trace of ${steps.length} steps neither violates nor witnesses the property "${property}".`,
    'name the property that it violates or witnesses.',
  );
}
