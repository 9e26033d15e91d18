/**
 * Groups the states that the climb's random runs have seen, so that later runs can start from
 * rarely visited ones. A *threshold* is a value at which a chart starts to act differently, such as
 * the 25th retry. The states after one threshold form a *region*, in which those that differ only
 * in their numbers are of one *kind*.
 */
import { absent, PairMap } from '../../engine/explore/pair-map.ts';
import { eventShape } from '../../engine/system/action.ts';
import type { SystemStep } from '../../engine/system/steps.ts';
import { timeAfter } from '../../engine/system/time/horizon.ts';
import { combinedHash, hashText, type Random } from '../../base/random.ts';
import { cheapestOf } from './record-histories.ts';
import { Words, type Measurement } from './measures.ts';
import type { LinkedRun, CheckedRuns } from './checked-runs.ts';

/**
 * A group of states that differ only in their numbers: the shortest run to one of them, and how
 * often it was visited.
 */
interface Cell {
  run: LinkedRun;
  visits: number;
}

/**
 * How `Region.draw` picks a rarely visited group of similar states: it draws some candidates at
 * random, and takes the least visited.
 */
interface Sampling {
  /**
   * How many groups of similar states `Region.draw` draws, to pick the least visited of them. At
   * most `drawsMax`.
   */
  readonly count: number;
  /**
   * With 1, all groups of similar states are equally likely candidates. A higher value prefers the
   * groups that were found first.
   */
  readonly earlyBias: number;
}

/**
 * `Region.draw` gives up after this many random draws, even if too few candidates have passed
 * `isWanted`.
 */
const drawsMax = 32;
/**
 * `Region.draw` prefers rarely visited groups of similar states. A run that passes through a group
 * counts as this fraction of a visit. A run that starts there counts as 1.
 */
const passingVisit = 0.1;

/**
 * The states that the climb has seen after the initial states or after one threshold. States that
 * differ only in their numbers form a group, of which only the shortest run is kept.
 */
export class Region {
  /** The work of the runs that have started from a state in this region. */
  work = 0;
  /**
   * How many runs have repeated the stimuli that lead to this region's threshold while an earlier
   * message was still in flight or lost.
   */
  overtakings = 0;
  /**
   * The work of the runs that have repeated the steps to this region's threshold, starting from
   * other states.
   */
  approachWork = 0;
  /**
   * The shortest run to this region's threshold. Undefined for the region that follows the initial
   * states.
   */
  approach: LinkedRun | undefined;
  /**
   * The first run that has crossed this region's threshold, such as the first run to fill a batch.
   */
  entry: LinkedRun | undefined;
  readonly #cells: Cell[] = [];
  readonly #byKind = new Map<number, Cell>();
  readonly #sampling: Sampling;

  constructor(sampling: Sampling = { count: 3, earlyBias: 2 }) {
    this.#sampling = sampling;
  }

  /**
   * The number of states in this region, counting those that differ only in their numbers as one.
   */
  get size(): number {
    return this.#cells.length;
  }

  get depth(): number {
    return this.approach?.length ?? 0;
  }

  add(run: LinkedRun, kindOfState: number): void {
    const kind = run.disturbance
      ? combinedHash(kindOfState, hashText(run.disturbance.name))
      : kindOfState;
    const cell = this.#byKind.get(kind);
    if (cell === undefined) {
      this.#cells.push({ run, visits: 0 });
      this.#byKind.set(kind, this.#cells.at(-1)!);
    } else {
      if (run.length < cell.run.length) cell.run = run;
      cell.visits += passingVisit;
    }
  }

  /**
   * Draws a few groups of similar states at random, and returns the run to the least visited group.
   * That counts as a visit.
   */
  draw(random: Random, isWanted: (run: LinkedRun) => boolean = () => true): LinkedRun | undefined {
    const { count, earlyBias } = this.#sampling;
    let rarest: Cell | undefined;
    let found = 0;
    for (let tries = 0; tries < drawsMax && found < count; tries += 1) {
      const cell = this.#cells[Math.floor(random.fraction() ** earlyBias * this.#cells.length)];
      if (cell === undefined || !isWanted(cell.run)) continue;
      found += 1;
      if (cell.visits < (rarest?.visits ?? Infinity)) rarest = cell;
    }
    if (rarest !== undefined) rarest.visits += 1;
    return rarest?.run;
  }
}

/**
 * A new kind of step only counts as crossing a threshold if it takes at least this many steps to
 * get there. Steps that are possible sooner are covered by the search of all short runs.
 */
const depthMin = 10;

/**
 * The more steps it takes to reach a threshold, the more work the climb spends on the states after
 * it. For this purpose, a distance counts as at most this many steps.
 */
const weightedDepthMax = 50;
/**
 * When a run crosses a threshold, such as the 25th retry, later runs also start from a state
 * shortly before it. That state is fewer than this many steps back.
 */
const stepsBackMax = 8;

/**
 * Notices where a run crosses a threshold: a step does something that no short run has done. For
 * example, it takes another transition, or empties a list that has only grown so far. The states
 * around such a step get their own region, so they are explored even if they resemble earlier
 * states.
 */
export class Regions {
  readonly start = new Region();
  readonly #runs: CheckedRuns;
  readonly #random: Random;
  /**
   * For each local state and action, the cached result of `#effectsOf`: a hash of what the step
   * does.
   */
  readonly #effects = new PairMap();
  readonly #shapes = new Map<string, Words>();
  readonly #byRun = new WeakMap<LinkedRun, Region>();
  readonly #byEffects = new Map<number, Region>();

  constructor(runs: CheckedRuns, random: Random) {
    this.#random = random;
    this.#runs = runs;
  }

  get behindThresholds(): readonly Region[] {
    return [...this.#byEffects.values()].filter(({ depth }) => depth >= depthMin);
  }

  /**
   * The region to explore next. Regions far from the start get more work: a step that only a long
   * run can take is more likely due to a threshold than to a rare interleaving.
   */
  leastExplored(): Region {
    return (
      cheapestOf(
        this.behindThresholds,
        ({ work, depth }) => work / Math.min(depth, weightedDepthMax) ** 2,
      ) ?? this.start
    );
  }

  /**
   * Picks a region at random. Half of the time, it is the one with the states before any threshold,
   * and otherwise one with the states after a threshold.
   */
  any(): Region {
    const regions = this.behindThresholds;
    return regions[Math.floor(this.#random.fraction() * 2 * regions.length)] ?? this.start;
  }

  /** The region for the states that follow the last state of a run. It is created on first use. */
  around(approach: LinkedRun): Region {
    return this.#byRun.getOrInsertComputed(approach, () =>
      Object.assign(new Region(), { approach }),
    );
  }

  /**
   * Adds a run to a region. States there are grouped as by `kindOf`, and also by which of their
   * numbers are below or above their values at the region's threshold.
   */
  add(region: Region, run: LinkedRun): void {
    const { measures } = this.#runs;
    const atThreshold = region.approach?.slots ?? new Int32Array(0);
    let kind = this.#runs.kindOf(run);
    for (let slot = 0; slot < atThreshold.length; slot += 1)
      kind = combinedHash(
        kind,
        hashOfChanges(measures.dataIn(atThreshold, slot), measures.dataIn(run.slots, slot)),
      );
    region.add(run, kind);
  }

  /**
   * Looks for thresholds among the steps that a run could take, and adds the states around each
   * threshold to its region.
   */
  note(run: LinkedRun, steps: readonly SystemStep[]): void {
    const runs = this.#runs;
    const { system } = runs;
    for (const step of steps) {
      const slot = system.processOf(step.id);
      if (slot === undefined) continue;
      const { local } = system.stateSlots.pair(slot, run.slots[slot]!);
      let effects = this.#effects.get(local, step.id);
      if (effects === absent) {
        effects = this.#effectsOf(run, step, slot);
        this.#effects.set(local, step.id, effects);
      }
      const region = this.#byEffects.getOrInsertComputed(effects, () => new Region());
      if (run.length < (region.approach?.length ?? Infinity)) region.approach = run;
      const after = region.depth < depthMin ? undefined : runs.extend(run, step);
      if (after === undefined || after.isOutside) continue;
      // Expand the first state after the threshold now, so that all its stimuli are cached.
      // Otherwise a run that asks for only one stimulus could get there first and cache only that
      // one, and `probe` needs them all to look for bugs.
      if (region.entry === undefined) {
        region.entry = after;
        runs.stepsFrom(after);
      }
      this.add(region, after);
      // A bug may need a fault or a delay shortly before the threshold, so add an earlier state
      // too.
      let earlier = run;
      for (let back = runs.stepCount % stepsBackMax; back > 0; back -= 1) earlier = earlier.before!;
      this.add(region, earlier);
    }
  }

  /**
   * A hash of what a step does: its transitions, the messages that it sends, the rough lengths of
   * its timers and deadlines, and which numbers rise and fall.
   */
  #effectsOf({ slots, ticks }: LinkedRun, step: SystemStep, slot: number): number {
    const { system, measures } = this.#runs;
    const { visited, emissions, next } = system.stepIn(step.id, slots)!;
    const before = measures.dataIn(slots, slot);
    const after = measures.dataIn(step.slots, slot);
    let hash = visited.length === 0 ? this.#runs.hashesOf(step.id).type : 0;
    for (const { name } of visited) hash = combinedHash(hash, hashText(name));
    const shapes = emissions.map(
      ({ event }) =>
        hashText(event.type) +
        this.#shapes.getOrInsertComputed(event.type, () => new Words()).numberOf(eventShape(event)),
    );
    for (const shape of new Set(shapes)) hash += shape;
    const { isTimed, model } = system.stateSlots;
    const deadline = after.time > before.time ? after.time - timeAfter(ticks, model.time) : 0;
    for (const ms of isTimed ? [deadline, ...new Set(next.timers.map(({ delay }) => delay))] : [])
      hash = combinedHash(hash, Math.round(2 * Math.log2(Math.max(1, ms))));
    hash += hashOfChanges(before, after);
    return combinedHash(hash, Number(before.kind === after.kind)) >>> 1;
  }
}

/** A hash of which measures have risen, and which have fallen. */
function hashOfChanges(before: Measurement, after: Measurement): number {
  let hash = 0;
  for (const [measure, { max }] of after.values) {
    const change = Math.sign(max - (before.values.get(measure)?.max ?? max));
    if (change !== 0) hash += combinedHash(measure.hash, change);
  }
  return hash;
}
