/**
 * Random walks as a search that takes turns with the others.
 *
 * Proves: only what a trace shows, which is a violation or a witness. Walks that find nothing prove
 * nothing, and a trace need not be the shortest.
 * Rests on: the replay of each trace through XState, so a wrong step of the compiled system can't
 * become a finding.
 */
import type { Pausable } from '../../engine/explore/pausable.ts';
import { DataWork } from '../../engine/system/data-work.ts';
import type { System } from '../../engine/system/system.ts';
import { needsLaterTimes } from '../../engine/verdict/search-result.ts';
import type { CheckProgress } from '../../engine/verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';
import { shortenInSlices } from './shorten.ts';
import {
  askingOnly,
  noProgress,
  type SlicedSearch,
  type EarlyTrace,
  type SearchStatus,
} from '../sliced-search.ts';
import type { Reached } from '../reached.ts';
import { ownWorkOf, workOf, workOfTables } from '../work.ts';
import { WalkedModel } from './walked-model.ts';

/** The work of one step, for each process of the model. See `workOf` for the unit. */
const stepWorkPerProcess = 3;
/**
 * Walks are taken in series that share one compiled system. A series ends after this many steps or
 * bytes, and its cached local steps are dropped, to limit its memory.
 */
const seriesMax = { steps: 200_000, bytes: 2 ** 24 };
/**
 * In a timed model, a series of walks may use this many times `seriesMax.bytes`, because a long
 * walk has new local states at each tick.
 */
const timedBytesFactor = 4;
/** Large contexts make steps slower. That extra work is measured once in this many steps. */
const stepsPerDataCharge = 16;
/** The maximum number of states on a walk. Each series of walks takes the next of these depths. */
const depths = [100, 100, 1000];

/**
 * Random walks as a search that takes turns with the others. It never finishes, and can only find
 * violations and witnesses.
 */
export class WalkSearch implements SlicedSearch {
  work = 0;
  localSteps = 0;
  readonly #rest: Pausable<never>;
  readonly #traces: EarlyTrace[] = [];
  #stepCount = 0;
  #bytes = 0;
  #system: System | undefined;
  #isShortening = false;
  readonly #reached: Reached;

  /** @param open - Lists the properties that are still undecided. */
  constructor(model: Model, open: () => readonly string[], reached: Reached) {
    this.#reached = reached;
    this.#rest = this.#walkForever(model, open);
  }

  advance(): boolean {
    const end = ownWorkOf(this) + workOf.slice;
    while (ownWorkOf(this) < end) this.#rest.next();
    this.#reached.addSteps(this.#system!.stateSlots);
    return true;
  }

  *#walkForever(model: Model, open: () => readonly string[]): Pausable<never> {
    for (let seed = 1; ; seed += 1) yield* this.#series(askingOnly(model, open()), seed, open);
  }

  *#series(model: Model, seed: number, open: () => readonly string[]): Pausable<void> {
    const walked = new WalkedModel(model);
    if (this.#system !== undefined) this.#reached.addSteps(this.#system.stateSlots);
    const { system } = walked;
    this.#system = system;
    const depth = depths[(seed - 1) % depths.length]!;
    const walk = walked.walk({
      plan: { seed, walks: seriesMax.steps / depth, depth, guided: 'half' },
      pace: walked.pace(seed, depth),
    });
    const stepWork = stepWorkPerProcess * model.processes.length;
    const before = { localSteps: this.localSteps, steps: this.#stepCount, work: 0, findings: 0 };
    const bytesMax = seriesMax.bytes * (system.stateSlots.isTimed ? timedBytesFactor : 1);
    const data = new DataWork(system);
    let hasMore = true;
    for (let count = 0; hasMore; count += 1) {
      hasMore = walked.advance(walk, 1);
      if (count % stepsPerDataCharge === 0) data.charge();
      const work = workOfTables(system) + data.work;
      if (hasMore && work > before.work) {
        this.#bytes = system.bytes;
        hasMore = this.#bytes < bytesMax;
      }
      this.work += stepWork + work - before.work;
      before.work = work;
      this.localSteps = before.localSteps + system.localSteps;
      this.#stepCount = before.steps + walk.progress().steps;
      yield;
      for (; before.findings < walk.findings.length; before.findings += 1) {
        const finding = walk.findings[before.findings]!;
        const name = walked.names[finding.check]!;
        if (!open().includes(name)) continue;
        this.#isShortening = true;
        const trace = yield* shortenInSlices(yield* walked.traceTo(finding), name, (steps) => {
          this.work += steps * stepWork;
        });
        this.#isShortening = false;
        if (!needsLaterTimes(system, name, model.properties[name]!, trace))
          this.#traces.push({ name, trace, isShortest: false });
      }
    }
  }

  progress(): CheckProgress {
    return { ...noProgress, generated: this.#stepCount, bytes: this.#bytes };
  }

  status(): SearchStatus {
    return { states: this.#stepCount, hasFinding: this.#isShortening, ownWork: ownWorkOf(this) };
  }

  newTraces(): readonly EarlyTrace[] {
    return this.#traces.splice(0);
  }

  outcome(): undefined {
    return undefined;
  }
}
