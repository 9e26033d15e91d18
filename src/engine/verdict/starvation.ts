/**
 * Provides fairness to each individual message in a model that uses *aging*: its clocks stand
 * still, and stored timestamps move into the past.
 *
 * The timestamps in a message change with each tick, so its fairness class ignores them. With that
 * class alone, a cycle that delivers new pings would count as fair to an old ping that stays in
 * flight forever.
 *
 * Aging preserves the order of timestamps. So a message gets a second class from the *ranks* of its
 * timestamps in the state, counted from the oldest. The ranks identify the same message until an
 * older timestamp disappears, and that event ends the wait of the class. Only finitely many
 * timestamps are older than a starving message, so its class is eventually postponed forever.
 */
import { startTime } from '../../protocol/clock-time.ts';
import { retiming, splitTimes } from '../../protocol/stored-times.ts';
import { FairnessJudge, type FairClasses } from '../explore/liveness/fairness.ts';
import type { Lasso } from '../explore/liveness/find-lasso.ts';
import type { LassoQuestion } from '../explore/liveness/product.ts';
import { grown, type TransitionGraph } from '../explore/liveness/stored-graph.ts';
import { besides, type Bytes, type Pausable } from '../explore/pausable.ts';
import { Successors } from '../explore/transition-system.ts';
import { Interner } from '../system/interner.ts';
import { stepsFrom } from '../system/steps.ts';
import type { System } from '../system/system.ts';
import type { ActionClasses } from './fairness.ts';
import { shortLasso, type LassoSearch } from './time.ts';

const statesPerPart = 256;

/**
 * Makes a search for a fair behavior in which no message starves.
 *
 * Cost: one more search and one more expansion of each state, but only if a message starves in the
 * first behavior found.
 */
export function searchWithoutStarvation(
  system: System,
  classes: ActionClasses,
  slotsOf: (state: number) => Int32Array,
): LassoSearch {
  const starves = ({ states, actions, cycleStart }: Lasso) =>
    starvedIn(system, classes, states.slice(cycleStart, -1).map(slotsOf), actions.slice(cycleStart))
      .length > 0;
  return function* (question) {
    const first = yield* shortLasso(question);
    if (first === undefined || !starves(first)) return first;
    const steps = new RankedSteps(system, classes);
    const ranked = yield* withRanks(question, steps, (state) => steps.from(slotsOf(state)));
    const lasso = yield* besides(ranked.cycles.actions.byteLength, shortLasso(ranked));
    return lasso && { ...lasso, actions: lasso.actions.map((step) => steps.actionOf(step)) };
  };
}

/**
 * The numbers of the actions that a cycle postpones forever, although it takes actions that differ
 * only in their timestamps.
 *
 * @param taken - The action that the cycle takes in each of its states.
 */
export function starvedIn(
  system: System,
  classes: ActionClasses,
  states: readonly Int32Array[],
  taken: readonly number[],
): readonly number[] {
  if (system.stateSlots.aging === undefined || taken.length === 0) return [];
  const steps = new RankedSteps(system, classes);
  const enabled = states.map((slots) => steps.from(slots));
  const judge = new FairnessJudge(steps);
  for (const [at, there] of enabled.entries()) {
    judge.addState([...there.values()]);
    judge.addStep(there.get(taken[at]!)!);
  }
  return enabled
    .flatMap((there) => [...there.values()])
    .filter((step) => steps.rankedClassesOf(step).some((one) => judge.isPostponed(one)))
    .map((step) => steps.actionOf(step));
}

/** An action in a state. */
interface RankedStep {
  readonly action: number;
  /**
   * The fairness classes that the action gets from the ranks of its timestamps, counted from the
   * oldest in the state.
   */
  readonly classes: readonly number[];
  /**
   * The rank of the oldest timestamp that the step replaces or removes, or Infinity if there is
   * none.
   */
  readonly changedRank: number;
}

/**
 * Numbers the steps of a system whose timestamps move into the past with each tick, and assigns
 * their fairness classes.
 */
class RankedSteps implements FairClasses {
  readonly isStrong: readonly boolean[];
  readonly #system: System;
  readonly #classes: ActionClasses;
  readonly #steps = new Interner<string, RankedStep>();
  /**
   * For each fairness class that is defined by the ranks of timestamps, the highest of these ranks.
   */
  readonly #highestRanks = new Map<number, number>();
  /** Caches {@link #rankedClasses}, keyed by the action and the ranks of its timestamps. */
  readonly #known = new Map<string, readonly number[]>();
  readonly #sink = new Successors();

  constructor(system: System, classes: ActionClasses) {
    this.#system = system;
    this.#classes = classes;
    this.isStrong = classes.isStrong;
  }

  /** Maps each action that is enabled in a state to the number of its `RankedStep`. */
  from(slots: Int32Array): ReadonlyMap<number, number> {
    const aging = this.#system.stateSlots.aging!;
    const times = aging.timesIn(slots);
    const changedRanks = new Map<number, number>();
    aging.onStep = (action, after) => {
      const later = aging.timesIn(after);
      const rank = times.findIndex((time, at) => time !== later[at]);
      if (rank >= 0) changedRanks.set(action, Math.min(rank, changedRanks.get(action) ?? rank));
    };
    const enabled = stepsFrom(this.#system, slots, this.#sink);
    aging.onStep = undefined;
    return new Map(
      enabled.map(({ id: action }) => {
        const classes = this.#rankedClasses(action, times);
        const changedRank = changedRanks.get(action) ?? Infinity;
        const key = `${action} ${changedRank} ${classes.join()}`;
        return [action, this.#steps.intern(key, () => ({ action, classes, changedRank }))];
      }),
    );
  }

  #rankedClasses(id: number, times: readonly number[]): readonly number[] {
    const action = this.#system.action(id);
    const ranks = splitTimes(action).times.map(({ time }) => times.indexOf(time));
    if (ranks.length === 0 || ranks.includes(-1)) return [];
    return this.#known.getOrInsertComputed(`${id} ${ranks.join()}`, () => {
      const ranked = retiming((time) => startTime + 1000 * times.indexOf(time))(action);
      const timeless = this.#classes.of(id);
      const classes = this.#classes.ofVariant(id, ranked).filter((one) => !timeless.includes(one));
      for (const one of classes)
        this.#highestRanks.set(
          one,
          Math.min(Math.max(...ranks), this.#highestRanks.get(one) ?? Infinity),
        );
      return classes;
    });
  }

  actionOf(step: number): number {
    return this.#steps.valueOf(step).action;
  }

  rankedClassesOf(step: number): readonly number[] {
    return this.#steps.valueOf(step).classes;
  }

  of(step: number): readonly number[] {
    return [...this.#classes.of(this.actionOf(step)), ...this.rankedClassesOf(step)];
  }

  served(step: number): readonly number[] {
    const { action, classes, changedRank } = this.#steps.valueOf(step);
    const served = [...this.#classes.served(action), ...classes];
    for (const [one, rank] of this.#highestRanks) if (rank >= changedRank) served.push(one);
    return served;
  }
}

/** Maps each action that is enabled in a stored state to the number of its `RankedStep`. */
type StepsFrom = (state: number) => ReadonlyMap<number, number>;

/**
 * The same search for a lasso, with each action number replaced by the number of its `RankedStep`.
 */
function* withRanks(
  question: LassoQuestion,
  steps: RankedSteps,
  from: StepsFrom,
): Pausable<LassoQuestion, Bytes> {
  const { cycles, graph, excluded } = question;
  yield cycles.actions.byteLength;
  const actions = new Int32Array(cycles.actions.length);
  for (const [at, state] of cycles.states.entries()) {
    if (at % statesPerPart === 0) yield actions.byteLength;
    const numbers = from(state);
    for (let edge = cycles.offsets[at]!; edge < cycles.offsets[at + 1]!; edge += 1)
      actions[edge] = numbers.get(cycles.actions[edge]!)!;
  }
  return {
    ...question,
    graph: graphWithRanks(graph, from),
    cycles: { ...cycles, actions },
    fair: steps,
    ...(excluded && { excluded: { has: (step) => excluded.has(steps.actionOf(step)) } }),
  };
}

function graphWithRanks(graph: TransitionGraph, from: StepsFrom): TransitionGraph {
  const { stateCount, expandedCount, initialCount, offsets, ends } = graph;
  const isOpen = new Uint8Array(stateCount);
  const ranked = {
    stateCount,
    expandedCount,
    initialCount,
    offsets,
    ends,
    targets: graph.targets,
    actions: new Int32Array(0),
    bytes: graph.bytes,
    open(state: number): void {
      if (isOpen[state] === 1) return;
      isOpen[state] = 1;
      graph.open(state);
      while (ranked.actions.length < graph.actions.length) ranked.actions = grown(ranked.actions);
      ranked.targets = graph.targets;
      ranked.bytes = graph.bytes + ranked.actions.byteLength + stateCount;
      if (state >= expandedCount) return;
      const numbers = from(state);
      for (let edge = offsets[state]!; edge < ends[state]!; edge += 1)
        ranked.actions[edge] = numbers.get(graph.actions[edge]!)!;
    },
  };
  return ranked;
}
