/**
 * Finds which of the steps that a breadth-first search has computed it has really taken, to measure
 * coverage.
 */
import type { BreadthFirst } from '../engine/explore/breadth-first.ts';
import type { LocalState } from '../engine/statechart/local-state.ts';
import type { LocalStep } from '../engine/statechart/local-step.ts';
import { areSameItems } from '../protocol/plain-data.ts';
import { absent, PairMap } from '../engine/explore/pair-map.ts';
import { placesIn } from '../engine/xstate.ts';
import { knownMoves, type KnownMove, type System } from '../engine/system/system.ts';
import { expandedAgain, type Explored } from '../engine/explore/explored.ts';
import { type CoverageLog, marksIn, type CoverageMark } from './coverage-log.ts';

/**
 * Marks the parts of the spec that the steps of a search have exercised. Most follow from the
 * search's tables of computed steps. Others, such as faults with a limited budget, need a second
 * look at the states.
 *
 * Cost: one pass over the tables. If some parts remain open, one expansion of each state until all
 * are found.
 */
export function markMoves(system: System, search: BreadthFirst, log: CoverageLog): void {
  const open = markCertain(system, log, search);
  if (open.length > 0) markTaken(search, log, open);
}

/**
 * As the value of an `UncertainMove`, this means that the step counts as taken if its action occurs
 * in any state.
 */
const anyValue = -1;

/**
 * A step that the search has computed but may never have taken, and the parts of the spec that it
 * would exercise.
 */
interface UncertainMove {
  readonly move: KnownMove;
  readonly marks: readonly CoverageMark[];
}

/**
 * For each slot (a part of the state, such as one process) and each of its values: 1 if a state
 * that the search has expanded has that value.
 */
function expandedValues(system: System, { store, expandedCount }: Explored): readonly Uint8Array[] {
  const { slotCount, wordOf, shiftOf, maskOf } = store.layout;
  const values = Array.from(
    { length: slotCount },
    (_, slot) => new Uint8Array(system.valueCount(slot)),
  );
  for (let state = 0; state < expandedCount; state += 1) {
    const words = store.segmentOf(state);
    const offset = store.offsetOf(state);
    for (let slot = 0; slot < slotCount; slot += 1)
      values[slot]![(words[offset + wordOf[slot]!]! >>> shiftOf[slot]!) & maskOf[slot]!] = 1;
  }
  return values;
}

/**
 * Marks the parts of the spec that the search has certainly exercised. Returns the steps that the
 * search has computed but may never have taken, such as those beyond a bound.
 */
function markCertain(
  system: System,
  log: CoverageLog,
  search: BreadthFirst,
): readonly UncertainMove[] {
  // The search's tables also have steps that it never took: those of unexpanded states, and those
  // that would exceed a bound. Such steps must not count as exercised.
  const { hasProbedBorder, explored, cheapest } = search;
  const expanded = hasProbedBorder ? expandedValues(system, explored) : undefined;
  const raised = cheapest && expandedValues(system, { ...explored, expandedCount: cheapest.start });
  const exercises = new Exercises(system);
  const processCount = system.stateSlots.processes.length;
  const listed = new Set<number>();
  const uncertain = knownMoves(
    system,
    (slot, value, id, isCertain) => {
      if (expanded?.[slot]?.[value] === 0) return false;
      if (cheapest?.isCounted(id) === true && raised![slot]?.[value] !== 1) return false;
      // A step of the network or the environment exercises the same parts in every state. So list
      // its action only once, because a channel can have a million values.
      if (slot >= processCount && !isCertain) {
        if (listed.has(id)) return false;
        listed.add(id);
      }
      const exercise = exercises.of(slot, value, id);
      if (isCertain && !exercise.isMarked) {
        exercise.isMarked = true;
        exercise.marks.forEach((mark) => log.mark(mark));
      }
      return !exercise.isMarked;
    },
    expanded === undefined,
  );
  for (const exercise of exercises.all) exercise.isMarked ||= isSettled(exercise, log);
  return uncertain.flatMap((move) => {
    const { marks, isMarked } = exercises.of(move.slot, move.value, move.id);
    return isMarked
      ? []
      : [{ move: move.slot < processCount ? move : { ...move, value: anyValue }, marks }];
  });
}

/**
 * The parts of the spec that a group of similar steps exercises, and whether they are already
 * marked as exercised.
 */
interface Exercise {
  readonly marks: readonly CoverageMark[];
  /** The state of the process before the first step of this group. `step` is that local step. */
  readonly state: LocalState | undefined;
  readonly step: LocalStep | undefined;
  isMarked: boolean;
}

/**
 * Groups the computed steps by the parts of the spec that they exercise, because millions of steps
 * exercise the same few parts.
 */
class Exercises {
  readonly all: Exercise[] = [];
  readonly #system: System;
  /** For each action, the indices in `all` of the latest groups of steps with that action. */
  readonly #ofAction: number[][] = [];
  /**
   * Caches the group of a step, as its index in `all`, by local state and action. The same step
   * occurs with many different inboxes.
   */
  readonly #known = new PairMap();

  constructor(system: System) {
    this.#system = system;
  }

  of(slot: number, value: number, id: number): Exercise {
    const { stateSlots } = this.#system;
    const process = stateSlots.processes[slot];
    if (process === undefined) return this.all[this.#indexOf({ slot, value, id })]!;
    const { locals, inboxes } = stateSlots.partsOf(slot);
    const local = locals.table[value]!;
    let index = this.#known.get(local, id);
    if (index === absent) {
      // A stimulus exercises the same parts in every local state. So don't read the state, which
      // may have to be rebuilt from its stored form.
      const isStimulus = this.#system.action(id).kind === 'stimulus';
      const state = isStimulus ? undefined : process.local(local).state;
      index = this.#indexOf({ slot, value, id }, state, this.#system.stepOf(id, value));
      if (inboxes.table[value] !== 0) this.#known.set(local, id, index);
    }
    return this.all[index]!;
  }

  #indexOf(
    move: Pick<KnownMove, 'slot' | 'value' | 'id'>,
    state?: LocalState,
    step?: LocalStep,
  ): number {
    this.#ofAction[move.id] ??= [];
    const indices = this.#ofAction[move.id]!;
    const known = indices.find((index) => {
      const other = this.all[index]!;
      return step?.visited === other.step?.visited && lookAlike(state, other.state);
    });
    if (known !== undefined) return known;
    // Forget the oldest group of this action: a chart with many states has too many different steps
    // to compare with all.
    if (indices.length === comparedMax) indices.shift();
    indices.push(this.all.length);
    return this.all.push({ marks: marksIn(this.#system, move), state, step, isMarked: false }) - 1;
  }
}

/**
 * To measure coverage faster, steps that exercise the same parts of the spec are put into one
 * group. To find its group, a new step is compared with at most this many earlier groups that have
 * the same action.
 */
const comparedMax = 16;

/**
 * Whether two local states have the same status, active states and timers, which is all that
 * `marksOf` reads of them.
 */
function lookAlike(one: LocalState | undefined, other: LocalState | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return (
    one.snapshot.status === other.snapshot.status &&
    areSameItems(placesIn(one.snapshot).active, placesIn(other.snapshot).active) &&
    one.timers.length === other.timers.length &&
    one.timers.every(
      ({ id, event }, at) =>
        id === other.timers[at]!.id && event.type === other.timers[at]!.event.type,
    )
  );
}

function isSettled({ marks }: Pick<UncertainMove, 'marks'>, log: CoverageLog): boolean {
  return marks.every((mark) => log.has(mark));
}

/**
 * Expands the search's states again, to find out which of the `open` steps the search has really
 * taken, and not just computed. Stops once all parts of the spec that these steps would exercise
 * are marked.
 */
function markTaken(search: BreadthFirst, log: CoverageLog, open: readonly UncertainMove[]): void {
  const waiting = byAction(open);
  // For each open step, the list of parts of the spec that it would exercise, until all of them are
  // marked. Many steps share one list, so this set stays small.
  let unsettled = new Set(open.map(({ marks }) => marks));
  const { cheapest, explored } = search;
  for (const { state, slots, steps } of expandedAgain(explored)) {
    for (const action of steps.actions.subarray(0, steps.count)) {
      if (cheapest?.isCounted(action) === true && state >= cheapest.start) continue;
      for (const { slot, byValue } of waiting.get(action) ?? []) {
        const met = byValue.get(slots[slot] as number) ?? byValue.get(anyValue);
        if (met === undefined || !unsettled.has(met.marks)) continue;
        met.marks.forEach((mark) => log.mark(mark));
        unsettled = new Set([...unsettled].filter((marks) => !isSettled({ marks }, log)));
      }
    }
    if (unsettled.size === 0) return;
  }
}

/**
 * The steps of one action that the search has computed but may never have taken. Each is keyed by
 * the value that one part of the state (`slot`), such as the acting process, has before the step.
 */
interface MovePlaces {
  readonly slot: number;
  readonly byValue: Map<number, UncertainMove>;
}

function byAction(open: readonly UncertainMove[]): ReadonlyMap<number, readonly MovePlaces[]> {
  const found = new Map<number, MovePlaces[]>();
  for (const one of open) {
    const { id, slot, value } = one.move;
    const places = found.get(id) ?? [];
    found.set(id, places);
    const same = places.find((place) => place.slot === slot);
    if (same === undefined) places.push({ slot, byValue: new Map([[value, one]]) });
    else same.byValue.set(value, one);
  }
  return found;
}
