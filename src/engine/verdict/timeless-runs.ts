/**
 * Transfers a run between two systems of one model: one whose clocks advance, and one whose clocks
 * stand still while its timestamps move into the past (aging). Their timestamps differ, but have
 * the same order. So a step is identified by its action without timestamps, and by its rank among
 * the enabled actions that look the same.
 */
import { compareTimes, splitTimes } from '../../protocol/stored-times.ts';
import { sameSlots, Successors } from '../explore/transition-system.ts';
import { stretchMs, type Action } from '../system/action.ts';
import { withAges } from '../system/time/ages.ts';
import { idleTest } from '../system/environment-moves.ts';
import { controlKey } from '../system/unbounded-messages.ts';
import { stateRecord } from '../system/state-record.ts';
import {
  initialStates,
  jsonKey,
  slotKey,
  slotsNow,
  stepFor,
  stepsFrom,
  stretchesAlong,
  type SystemStep,
} from '../system/steps.ts';
import { System } from '../system/system.ts';
import type { SlotLasso } from './liveness.ts';
import { timelessKey } from './trace.ts';

/** A step, identified in a way that doesn't depend on timestamps. */
export interface TimelessStep {
  /** The action without its timestamps, as text. */
  readonly key: string;
  /**
   * The action's index among the enabled actions with the same `key`, sorted by their timestamps,
   * oldest first.
   */
  readonly rank: number;
  /** The milliseconds that pass, if the step lets several ticks pass at once. */
  readonly ms?: number;
}

/** A run, described in a way that doesn't depend on timestamps. */
export interface TimelessWay {
  /** The index of its initial state. */
  readonly initial: number;
  readonly steps: readonly TimelessStep[];
}

/** A path of a system. */
export type SlotPath = Omit<SlotLasso, 'cycleStart'>;

/** A tick in which no clock drifts. */
export const plainTick: TimelessStep = { key: jsonKey({ kind: 'tick' }), rank: 0 };

/**
 * The maximum number of steps for repeating a cycle until its timestamps are so old that they no
 * longer change the state.
 */
const repeatedStepsMax = 100_000;

/**
 * A deadlock is tested again up to 90 days later. After that, its timestamps would no longer be
 * recognized as such.
 */
const waitMaxMs = 90 * 86_400_000;

/**
 * Whether the clocks of a system advance forever, so that it never returns to a state after a tick.
 */
export function clocksAdvance({ stateSlots: { model } }: System): boolean {
  const { clocks, time } = model;
  return clocks !== undefined && clocks.ages === undefined && time.horizon === undefined;
}

/**
 * Transfers a path from a system whose clocks advance to one whose clocks stand still while its
 * timestamps move into the past (aging), and runs `work` on it. Ages are kept as precisely as
 * `work` needs.
 *
 * @param given - The path. If it has no actions, any actions that connect its states are used.
 * @returns Undefined if aging isn't sound for this model.
 */
export function withAgesAlong<Result>(
  system: System,
  given: Pick<SlotPath, 'path'> & Partial<SlotPath>,
  work: (runs: TimelessRuns, way: TimelessWay) => Result,
): Result | undefined {
  const way = new TimelessRuns(system).wayOf(given);
  return withAges(system.stateSlots.model, (aged) => work(new TimelessRuns(new System(aged)), way));
}

/** Converts between the paths of a system and runs that are described without timestamps. */
export class TimelessRuns {
  readonly system: System;
  /** The number of steps that were taken. */
  stepCount = 0;
  readonly #sink = new Successors();
  readonly #keys: string[] = [];
  readonly #starts: readonly Int32Array[];

  constructor(system: System) {
    this.system = system;
    this.#starts = initialStates(system);
  }

  /** Describes a path of this system without its timestamps. */
  wayOf({ path, actions }: Pick<SlotPath, 'path'> & Partial<SlotPath>): TimelessWay {
    const first = this.system.numberedStart(path[0]!);
    const stretches = actions?.map(stretchMs) ?? stretchesAlong(this.system, path);
    const steps = path.slice(1).map((after, at) => {
      const ms = stretches[at];
      if (ms !== undefined) return { ...plainTick, ms };
      const enabled = this.#enabled(path[at]!);
      const wanted = jsonKey(
        actions?.[at] ?? enabled.find(({ slots }) => sameSlots(slots, after))!.action,
      );
      const key = this.#keyOf(enabled.find(({ action }) => jsonKey(action) === wanted)!);
      return {
        key,
        rank: this.#ranked(enabled, key).findIndex(({ action }) => jsonKey(action) === wanted),
      };
    });
    return { initial: this.#starts.findIndex((slots) => sameSlots(slots, first)), steps };
  }

  /**
   * Replays a run that is described without timestamps, and returns its path. A tick that changes
   * nothing repeats the state. Undefined if a step isn't enabled.
   */
  take({ initial, steps }: TimelessWay, from = this.#starts[initial]!): SlotPath | undefined {
    const path = [from];
    const actions: Action[] = [];
    for (const { key, rank, ms } of steps) {
      this.stepCount += 1;
      const here = path.at(-1)!;
      const alike = this.#ranked(this.#enabled(here), key);
      const step =
        ms === undefined
          ? (alike[rank] ?? alike.at(-1))
          : stepFor(this.system, here, { kind: 'tick', ms });
      if (step === undefined && !(key === plainTick.key && this.#isIdle(here))) return undefined;
      if (step === undefined) continue;
      path.push(step.slots);
      actions.push(step.action);
    }
    return { path, actions };
  }

  /**
   * The lassos that take `stem` and then repeat `cycle` forever. An empty cycle gives up to two:
   * the behavior stays in its last state, or time passes and nothing else happens.
   *
   * @param mayAddCopies - Whether a round may end with more messages in flight. The caller has to
   * test such a cycle with `messagesAddedByLoop`.
   */
  lassos(
    stem: TimelessWay,
    cycle: readonly TimelessStep[],
    mayAddCopies = false,
  ): readonly SlotLasso[] {
    const before = this.take(stem);
    if (before === undefined) return [];
    if (cycle.length > 0) {
      const closed = this.#repeated(before, cycle, (slots) => this.textOf(slots));
      return closed.length > 0 || !mayAddCopies
        ? closed
        : this.#repeatedWithMoreCopies(before, cycle);
    }
    const offersIn = (slots: Int32Array) => {
      const keys = new Set(this.#enabled(slots).map((step) => this.#keyOf(step))).add(
        plainTick.key,
      );
      return `${this.textOf(slots)} ${[...keys].sort().join()}`;
    };
    return [
      { ...before, cycleStart: before.actions.length },
      ...this.#repeated(before, [plainTick], offersIn),
    ];
  }

  /**
   * The state long after a deadlock, in a system whose clocks advance. Undefined if waiting or
   * repairs enable progress.
   *
   * An exact answer would need one step for each tick. This samples about 250 later times instead,
   * so it misses a step that is enabled only in a short window far from any stored time.
   */
  afterDeadlock(slots: Int32Array): Int32Array | undefined {
    let last: Int32Array | undefined;
    // Test the given state last, because the function returns that state's future.
    for (const repaired of this.#stuckStates(slots)?.toReversed() ?? []) {
      const text = this.textOf(repaired);
      for (const ms of this.#sampleWaits(repaired)) {
        last = stepFor(this.system, repaired, { kind: 'tick', ms })?.slots;
        if (!last || this.textOf(last) !== text || !this.#stuckStates(last)) return undefined;
      }
    }
    return last;
  }

  /**
   * A state and those that repairs lead to. Undefined if one of them enables progress other than a
   * tick.
   */
  #stuckStates(first: Int32Array): readonly Int32Array[] | undefined {
    const states = new Map([[slotKey(first), first]]);
    for (const state of states.values()) {
      for (const { id, action, slots } of this.#enabled(state)) {
        const role = this.system.roleOf(id);
        if (role === 'progress' && action.kind !== 'tick') return undefined;
        if (role === 'repair') states.set(slotKey(slots), slots);
      }
    }
    return [...states.values()];
  }

  /**
   * The waiting times to try, in milliseconds: until around each stored timestamp, and then a
   * series that grows by 10% each.
   */
  #sampleWaits(slots: Int32Array): readonly number[] {
    const { tick = 1 } = this.system.stateSlots.model.time;
    const record = stateRecord(this.system, slots);
    const counts = splitTimes(record).times.flatMap(({ time }) =>
      [-1, 0, 1].map((offset) => Math.ceil((time - record.now!) / tick) + offset),
    );
    for (let count = 1; count * tick <= waitMaxMs; count = Math.ceil(1.1 * count))
      counts.push(count);
    return counts.map((count) => count * tick).filter((ms) => ms > 0 && ms <= waitMaxMs);
  }

  /** A text that is the same for states that differ only in their times. */
  textOf(slots: Int32Array): string {
    return timelessKey(stateRecord(this.system, slots), this.system.stateSlots.model);
  }

  /**
   * Repeats a cycle that adds messages until the rest of the state recurs. None unless its first
   * round only adds copies of messages that are already in flight.
   */
  #repeatedWithMoreCopies(before: SlotPath, cycle: readonly TimelessStep[]): readonly SlotLasso[] {
    const { stateSlots } = this.system;
    const textOf = (slots: Int32Array) => {
      const record = stateRecord(this.system, slots);
      const kinds = new Map(record.messages.map((message) => [jsonKey(message), message]));
      return timelessKey({ ...record, messages: [...kinds.values()] }, stateSlots.model);
    };
    return this.#repeated(before, cycle, textOf, (slots) => controlKey(stateSlots, slots));
  }

  /**
   * Repeats a cycle until a round begins in the same state as an earlier round. Returns no lasso if
   * a round changes `textOf` the state.
   */
  #repeated(
    before: SlotPath,
    steps: readonly TimelessStep[],
    textOf: (slots: Int32Array) => string,
    keyOf: (slots: Int32Array) => string = slotKey,
  ): readonly SlotLasso[] {
    const path = [...before.path];
    const actions = [...before.actions];
    const text = textOf(path.at(-1)!);
    const roundStarts = new Map<string, number>();
    while (actions.length < before.actions.length + repeatedStepsMax) {
      const here = path.at(-1)!;
      const cycleStart = roundStarts.get(keyOf(here));
      if (cycleStart !== undefined) return [{ path, actions, cycleStart }];
      roundStarts.set(keyOf(here), actions.length);
      const round = this.take({ initial: 0, steps }, here);
      if (round === undefined || textOf(round.path.at(-1)!) !== text) break;
      path.push(...round.path.slice(1));
      actions.push(...round.actions);
    }
    return [];
  }

  #enabled(slots: Int32Array): readonly SystemStep[] {
    return stepsFrom(this.system, slots, this.#sink);
  }

  #keyOf({ id }: SystemStep): string {
    return (this.#keys[id] ??= jsonKey(this.system.timelessAction(id)));
  }

  /**
   * The enabled steps whose actions have this key, one for each distinct action, sorted by their
   * timestamps.
   */
  #ranked(enabled: readonly SystemStep[], key: string): readonly SystemStep[] {
    const alike = enabled.filter((step) => this.#keyOf(step) === key);
    if (alike.length < 2) return alike;
    const byText = new Map(alike.toReversed().map((step) => [jsonKey(step.action), step]));
    return [...byText.values()].sort((one, other) => compareTimes(one.action, other.action));
  }

  #isIdle(slots: Int32Array): boolean {
    return idleTest(this.system.stateSlots)(slotsNow(this.system, slots));
  }
}
