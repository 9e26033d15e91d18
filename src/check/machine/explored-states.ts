import type { BreadthFirst } from '../../engine/explore/breadth-first.ts';
import { expandedAgain } from '../../engine/explore/explored.ts';
import { slotsAt } from '../../engine/explore/transition-system.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import type { LocalState } from '../../engine/statechart/local-state.ts';
import { isMachine } from '../../engine/xstate.ts';
import type { MachineQuestion } from './finding.ts';
import type { ProcessTable } from '../../engine/system/process-table.ts';
import type { System } from '../../engine/system/system.ts';
import { FirstValueQuestions } from './first-value-questions.ts';
import type { ChartPlaces } from '../../engine/system/chart-states.ts';
import { memoize } from '../../base/maps.ts';
import { RestoredStates } from './restored-states.ts';
import { activeLeaves, hasTransitions, stateName } from './structure.ts';

/**
 * What a search has found about one configuration, which is a set of a machine's states that are
 * active together.
 */
export interface Configuration {
  readonly text: string;
  readonly leaves: readonly string[];
  readonly isDone: boolean;
  /** Whether any of the active states has a transition. */
  readonly reacts: boolean;
  /** The number of the first stored state in which this set of the machine's states is active. */
  readonly first: number;
  /** The event types that the machine has handled while this set of its states was active. */
  readonly handled: Set<string>;
  /**
   * The number of the first stored state in which this set of the machine's states is active and
   * nothing can change any more, or -1.
   */
  dead: number;
}

/** What a finished search says about the states of a machine. */
export interface ExploredStates {
  readonly start: LocalState;
  readonly configurations: readonly Configuration[];
  /** The names of the leaf states that the machine has left at least once. */
  readonly left: ReadonlySet<string>;
  /** For the key of each local state, the number of the first stored state that contains it. */
  readonly firstOf: ReadonlyMap<number, number>;
  /** The steps in which an event has changed the active leaf states. */
  readonly moves: readonly Moved[];
  /** Whether another machine has run as an actor of this one. */
  readonly runsMachines: boolean;
  /** Whether all visited states pass a test. */
  readonly inAllStates: (test: (state: LocalState) => boolean) => boolean;
  readonly question: MachineQuestion | undefined;
  /**
   * What the visited states lose when they are persisted and restored. Undefined if the check
   * doesn't test that.
   */
  readonly restored: RestoredStates | undefined;
}

/**
 * A step in which an event has changed the active leaf states: `before` lists those that were left,
 * and `after` all that are then active.
 */
export interface Moved {
  readonly event: string;
  readonly before: readonly string[];
  readonly after: readonly string[];
}

/**
 * Goes through the states of a finished search again, and collects the facts that the findings
 * need.
 *
 * @param restore - Whether to find out what each state loses when it is restored.
 *
 * Cost: the successors of each state are looked up once, from cached steps.
 */
export function exploredStates(
  { system, search }: { readonly system: System; readonly search: BreadthFirst },
  restore = false,
): ExploredStates {
  const { stateSlots } = system;
  const process = stateSlots.processes[0] as ProcessTable;
  const { store } = search;
  const configurations = new Map<string, Configuration>();
  const left = new Set<string>();
  const firstOf = new Map<number, number>();
  const moves = new Map<string, Moved>();
  const visited: number[] = [];
  const questions = new FirstValueQuestions();
  const restored = restore ? new RestoredStates() : undefined;
  // An error stops the machine. So a state in which a step throws an error is reported neither as
  // stuck nor as never left.
  const failing = new Set(process.errors.map(({ state }) => state.key));
  const numberIn = (slots: Int32Array) => stateSlots.pair(0, slots[0]!).local;
  const leavesIn = memoize((places: ChartPlaces) =>
    activeLeaves(places as LocalState['snapshot']).map(stateName),
  );
  let runsMachines = false;
  for (const { state, slots, steps: sink } of expandedAgain(search.explored)) {
    const local = process.local(numberIn(slots)).state;
    const { key, snapshot } = local;
    if (!firstOf.has(key)) firstOf.set(key, state);
    visited.push(numberIn(slots));
    runsMachines ||=
      local.actors?.actors.some(
        ({ logic }) => isMachine(logic) && logic.config !== snapshot.machine.config,
      ) ?? false;
    const stutters = system.stutterNumbers(slots);
    const configuration = configurationOf(configurations, snapshot, state);
    questions.add(configuration.leaves, snapshot.context as Readonly<Record<string, unknown>>);
    restored?.add(local, configuration.text, state);
    for (let item = 0; item < sink.count; item += 1) {
      const next = numberIn(slotsAt(store.layout, sink.words, item * store.layout.wordCount));
      const after = leavesIn(process.locals.placesOf(next));
      const action = system.action(sink.actions[item]!);
      const before = configuration.leaves.filter((leaf) => !after.includes(leaf));
      before.forEach((leaf) => left.add(leaf));
      if (before.length === 0 || action.kind !== 'stimulus') continue;
      const event = action.event.type;
      moves.set(`${event} ${configuration.text} ${after.join()}`, { event, before, after });
    }
    for (const id of [...sink.actions.slice(0, sink.count), ...stutters]) {
      const action = system.action(id);
      if (action.kind === 'stimulus') configuration.handled.add(action.event.type);
    }
    if (failing.has(key)) configuration.leaves.forEach((leaf) => left.add(leaf));
    else if (sink.count === 0 && configuration.dead < 0) configuration.dead = state;
  }
  // An event that makes a guard or an action throw an error is not ignored.
  for (const { state, trigger } of process.errors) {
    const configuration = configurationOf(configurations, state.snapshot, -1);
    if (trigger.kind === 'event') configuration.handled.add(trigger.event.type);
  }
  return {
    start: process.start(0).step.next,
    configurations: [...configurations.values()],
    left,
    firstOf,
    moves: [...moves.values()],
    runsMachines,
    inAllStates: (test) => visited.every((local) => test(process.local(local).state)),
    question: questions.best(),
    restored,
  };
}

function configurationOf(
  known: Map<string, Configuration>,
  snapshot: LocalState['snapshot'],
  first: number,
): Configuration {
  const text = stateText(snapshot.value) || snapshot.machine.id;
  const key = `${text} ${snapshot.status}`;
  const before = known.get(key);
  if (before !== undefined) return before;
  const leaves = activeLeaves(snapshot).map(stateName);
  const isDone = snapshot.status !== 'active';
  const reacts = hasTransitions(snapshot);
  const made = { text, leaves, isDone, reacts, first, handled: new Set<string>(), dead: -1 };
  known.set(key, made);
  return made;
}
