import { absent, PairMap } from '../engine/explore/pair-map.ts';
import { shapeOf } from '../engine/system/action.ts';
import type { SystemStep } from '../engine/system/steps.ts';
import { getOrMake } from '../maps.ts';
import { combinedHash, hashText, type Random } from '../random.ts';
import type { Run, Runs } from './runs.ts';

/** The shortest run to one kind of state, and how often the climb has gone on from there. */
interface Cell {
  run: Run;
  visits: number;
}

/** The kinds of states that follow the start, or a threshold. */
export class Region {
  /** The work of the runs that began in it. */
  work = 0;
  /** The fewest steps in which a run has got here. */
  depth: number;
  readonly #cells: Cell[] = [];
  readonly #byKind = new Map<number, Cell>();

  constructor(depth: number) {
    this.depth = depth;
  }

  add(run: Run, kindOfState: number): void {
    const kind = run.handicap
      ? combinedHash(kindOfState, hashText(run.handicap.name))
      : kindOfState;
    const cell = this.#byKind.get(kind);
    if (cell === undefined) {
      this.#cells.push({ run, visits: 0 });
      this.#byKind.set(kind, this.#cells.at(-1)!);
    } else {
      if (run.length < cell.run.length) cell.run = run;
      cell.visits += 0.1;
    }
  }

  /** Draws a few runs, and returns the one to the rarest kind of state. */
  draw(random: Random, isWanted: (run: Run) => boolean = () => true): Run | undefined {
    let rarest: Cell | undefined;
    for (let [tries, found] = [0, 0]; tries < 32 && found < 3; tries += 1) {
      const cell = this.#cells[Math.floor(random.fraction() ** 2 * this.#cells.length)];
      if (cell === undefined || !isWanted(cell.run)) continue;
      found += 1;
      if (cell.visits < (rarest?.visits ?? Infinity)) rarest = cell;
    }
    if (rarest !== undefined) rarest.visits += 1;
    return rarest?.run;
  }
}

/** A step that is possible sooner is no threshold. The search of all short runs covers it. */
const depthMin = 10;

/**
 * Notices where a run crosses a threshold: a step does something that no short run has done. For example, it takes another
 * transition, or empties a list that has only grown so far. The states around such a step are explored as if they were all new.
 */
export class Regions {
  readonly start = new Region(0);
  readonly #runs: Runs;
  /** For each local state and action, the hash of the step's effects. */
  readonly #effects = new PairMap();
  readonly #byEffects = new Map<number, Region>();

  constructor(runs: Runs) {
    this.#runs = runs;
  }

  get behindThresholds(): readonly Region[] {
    return [...this.#byEffects.values()].filter(({ depth }) => depth >= depthMin);
  }

  /** Looks at the steps that a run could take. */
  note(run: Run, steps: readonly SystemStep[]): void {
    const runs = this.#runs;
    const { system } = runs;
    for (const step of steps) {
      const slot = system.processOf(step.id);
      if (slot === undefined) continue;
      const { local } = system.stateSlots.pair(slot, run.slots[slot]!);
      let effects = this.#effects.get(local, step.id);
      if (effects === absent)
        this.#effects.set(local, step.id, (effects = this.#effectsOf(run, step, slot)));
      const region = getOrMake(this.#byEffects, effects, () => new Region(run.length));
      region.depth = Math.min(region.depth, run.length);
      const after = region.depth < depthMin ? undefined : runs.extend(run, step);
      if (after === undefined || after.isOutside) continue;
      region.add(after, runs.kindOf(after));
      // The bad moment may have to come shortly before the threshold.
      let earlier = run;
      for (let back = runs.stepCount % 8; back > 0; back -= 1) earlier = earlier.before!;
      region.add(earlier, ~runs.kindOf(earlier));
    }
  }

  /** A hash of the transitions and the messages of a step, and of which measures rise and fall. */
  #effectsOf({ slots }: Run, step: SystemStep, slot: number): number {
    const { system, measures } = this.#runs;
    const { visited, emissions } = system.stepIn(step.id, slots)!;
    const [before, after] = [measures.dataIn(slots, slot), measures.dataIn(step.slots, slot)];
    let hash = visited.length === 0 ? this.#runs.hashesOf(step.id).type : 0;
    for (const { name } of visited) hash = combinedHash(hash, hashText(name));
    for (const shape of new Set(emissions.map(({ event }) => shapeOf(event))))
      hash += hashText(shape);
    for (const [measure, { max }] of after.values) {
      const change = Math.sign(max - (before.values.get(measure)?.max ?? max));
      if (change !== 0) hash += combinedHash(measure.hash, change);
    }
    return combinedHash(hash, Number(before.kind === after.kind)) >>> 1;
  }
}
