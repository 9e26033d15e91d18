/**
 * The *quiet search*: a small search of the states that follow a run if no further stimulus or
 * fault occurs.
 */
import { pathTo } from '../../engine/explore/graph-search.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { slotKey, type SystemStep } from '../../engine/system/steps.ts';
import { hasClocks } from '../../protocol/model.ts';
import { stepsPerPause, type Climber } from './climber.ts';
import type { LivelockSearch } from './livelock.ts';
import type { LinkedRun } from './checked-runs.ts';
import { released } from './run-strategies.ts';

/**
 * A state that `searchQuietly` has visited: the run that leads to it, and all steps that are
 * enabled in it.
 */
export interface QuietState {
  readonly run: LinkedRun;
  readonly steps: readonly SystemStep[];
}

/**
 * `searchQuietly` may visit at least this many states. If the model doesn't allow skipping ticks,
 * the limit is at least `Climber.patience`, so that timeouts can fire.
 */
const statesMin = 60;
/**
 * The extra states that `searchQuietly` may visit for each item of a full list, such as a pool of
 * connections. Replacing an item takes a tick, a timeout, a request and a reply; the rest is a
 * margin.
 */
const statesPerItem = 6;
/**
 * `searchQuietly` may visit enough extra states to deliver up to this many messages in flight, and
 * their replies.
 */
const backlogMax = 300;
/**
 * The climb tries at most this many different stimuli from one state, and about as many that differ
 * only in their numbers and ids.
 */
export const stimuliMax = 3;

/**
 * Runs a small search without further stimuli and faults ({@link searchQuietly}) from the end of a
 * run, and again after each of a few stimuli. Once a run has crossed a threshold, such as a full
 * batch, most bugs need at most one more request.
 *
 * @returns The work of the searches.
 */
export function* probe(
  climber: Climber,
  waits: readonly LivelockSearch[],
  end: LinkedRun,
  items = 0,
): Pausable<number> {
  const { runs } = climber;
  const start = released(end);
  let work = 0;
  const others = otherStimuli(climber, start).map((step) => runs.extend(start, step));
  for (const run of [...others, start])
    if (run?.isOutside === false) work += yield* searchQuietly(climber, waits, run, items);
  return work;
}

/**
 * Picks up to `stimuliMax` stimuli that change the last state of a run, other than its last action.
 * It prefers stimuli of different kinds.
 */
export function otherStimuli({ runs, random }: Climber, run: LinkedRun): readonly SystemStep[] {
  const steps = stimuliAmong(runs.stepsFrom(run), run).filter(({ id }) => id !== run.action);
  const first = random.next() % Math.max(1, steps.length);
  const rotated = [...steps.slice(first), ...steps.slice(0, first)];
  const ofKinds = new Map(rotated.map((step) => [runs.hashesOf(step.id).shape, step]));
  return [...new Set([...ofKinds.values(), ...rotated])].slice(0, stimuliMax);
}

/** The stimuli among `steps` that change the last state of the run `from`. */
export function stimuliAmong(steps: readonly SystemStep[], from: LinkedRun): readonly SystemStep[] {
  return steps.filter(({ action, slots }) => action.kind === 'stimulus' && slots !== from.slots);
}

/**
 * Visits the states that follow a run without stimuli and faults, and looks for fair cycles among
 * them. After a threshold, a livelock often shows only once no more requests arrive.
 *
 * @param items - The length of a list that is full. The processes get the time to replace each
 *   item.
 * @returns The work of the search.
 *
 * Cost: one expansion for each state, and that of `findLasso` for each goal.
 */
export function* searchQuietly(
  climber: Climber,
  waits: readonly LivelockSearch[],
  start: LinkedRun,
  items = 0,
): Pausable<number> {
  const { runs, regions } = climber;
  const backlog = Math.min(runs.inFlight(start), backlogMax);
  const least = statesMin + statesPerItem * Math.min(items, statesMin) + 2 * backlog;
  const { system } = runs;
  const statesMax = () => (runs.mayStretch ? least : Math.max(least, climber.patience));
  const states: QuietState[] = [];
  const open: LinkedRun[] = [released(start)];
  const seen = new Set([slotKey(start.slots)]);
  let work = 0;
  let before = runs.work;
  // Depth first, so that the search gets through the many ticks before a long timeout.
  for (let run = open.pop(); run !== undefined && states.length < statesMax(); run = open.pop()) {
    const steps = runs.focusedSteps(run, states.length === 0 ? undefined : 'none');
    regions.note(run, steps);
    const quiet = steps.filter(
      ({ id, action }) => action.kind !== 'stimulus' && system.roleOf(id) !== 'fault',
    );
    const stretch = quiet.every(({ action }) => action.kind === 'tick') && runs.stretchFrom(run);
    // A state without steps is left out: it was checked when it was expanded, and may be the result
    // of an error.
    if (steps.length > 0) states.push({ run, steps: stretch ? [...steps, stretch] : steps });
    for (const step of stretch && steps.length > 0 ? [stretch] : quiet) {
      const key = slotKey(step.slots);
      const next = seen.has(key) ? undefined : runs.extend(run, step);
      seen.add(key);
      if (next?.isOutside === false) open.push(next);
    }
    if (states.length % stepsPerPause !== 0) continue;
    work += runs.work - before;
    yield;
    before = runs.work;
  }
  for (const wait of waits.filter(({ isOpen }) => isOpen && states.length > 0)) {
    // With clocks, time keeps advancing, so no state repeats and there is no cycle to find.
    if (!hasClocks(system.stateSlots.model)) reportCycle(climber, wait, states);
    const path = pathTo(states.at(-1)!.run).slice(start.length);
    if (states.length >= statesMax() && path.every((run) => wait.waitIn(run) !== undefined))
      wait.follow(start);
  }
  return work + runs.work - before;
}

function reportCycle({ runs }: Climber, { goal }: LivelockSearch, states: readonly QuietState[]) {
  const { run: start } = states[0]!;
  const lasso = goal.lassoAmong(states, start.before?.automatonStates[runs.goals.indexOf(goal)]);
  let end: LinkedRun | undefined = start;
  for (const [at, id] of lasso?.actions.entries() ?? [])
    end &&= runs.extend(end, { id, slots: states[lasso!.states[at + 1]!]!.run.slots });
  if (lasso && end) runs.checkCycle(goal, end, start.length + lasso.cycleStart);
}
