import type { WalkProgress } from '../../searches/walks/random-walk.ts';
import type { WalkedProperty, WalkResult } from '../../check/run-walks.ts';
import { FaultlineError } from '../../base/errors.ts';
import { requireRoleNames } from '../../engine/system/declared-names.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { expectedOf } from '../../engine/verdict/verdict.ts';
import { allFaultKinds, faultCounts, type FaultKind } from '../../protocol/faults.ts';
import { declaredOf, type Model } from '../../protocol/model.ts';
import { quickWorkMax } from '../../protocol/order-search.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import { isLiveness, type Property } from '../../protocol/property.ts';
import { realTime } from '../races/activity.ts';
import { Random } from '../../base/random.ts';
import { doubtText } from '../../report/text/doubts.ts';
import { counted } from '../../report/text-layout.ts';
import { listBrokenAssumptions, type BrokenAssumption } from './assumptions.ts';
import { runCalmly } from './calm-end.ts';
import {
  describeClocks,
  drawConditions,
  findAgreeingRun,
  simplifyConditions,
} from './conditions.ts';
import { Doubts } from './doubts.ts';
import { driveCatchingUp, driveRandomly, readPath, writePath } from './drivers.ts';
import { findMonitor } from './judge.ts';
import { LiveModel } from './live-model.ts';
import type { LiveRun } from './live-run.ts';
import { MissingKeys } from './missing-keys.ts';
import { traceRecordedRun } from './recorded-trace.ts';
import { requireRepeatable } from './repeat.ts';
import { inSandbox, realTimers } from './sandbox.ts';
import { failsAlike, listCauses, shrinkLiveRun } from './shrink.ts';

/** The options of random runs with live processes. */
export interface LiveWalkOptions {
  /**
   * The maximum number of steps in a run, not counting the final fault-free phase that judges
   * liveness. Default: 300.
   */
  readonly stepsMax?: number | undefined;
  readonly faultWeight?: number | undefined;
  /** Whether to shrink a failure. True by default. */
  readonly shorten?: boolean | undefined;
  /** Whether there is time left to shrink and explain a failure. */
  readonly hasTime: () => boolean;
  /** The most time to spend on shrinking one failure. Default: as long as `hasTime` allows. */
  readonly shrinkingMs?: number | undefined;
  /** The options or the command that repeat a failure, given the path of its shrunk run. */
  readonly repeatText: (path: string) => string;
}

/**
 * The determinism check replays each of the first `repeatFirst` runs, and then one run in
 * `repeatEvery`.
 */
const repeatFirst = 5;
const repeatEvery = 25;
/**
 * The most runs and steps to spend on reproducing a failure in a stricter model, such as one
 * without reordering.
 */
const probeRunsMax = 1000;
const probeStepsMax = 100_000;
/**
 * How often to yield to Node's event loop. With synchronous programs, the runs would otherwise
 * never yield.
 */
const turnEveryMs = 20;

/**
 * Random runs of a model with programs or connections. The caller supplies the randomness, and
 * decides when to stop.
 */
export class LiveWalk {
  readonly #live: LiveModel;
  readonly #options: LiveWalkOptions;
  readonly #rules: { readonly stepsMax: number; readonly faultWeight: number };
  readonly #failures = new Map<string, LiveRun>();
  /** The number of runs that have judged each property, or reached each goal. */
  readonly #judged = new Map<string, number>();
  /**
   * The liveness properties that were still unmet when a run's final fault-free phase was abandoned
   * as too long.
   */
  readonly #undecided = new Set<string>();
  /**
   * The `linearizable` monitors that have given up on a history, with the cause. Later runs still
   * look for a violation.
   */
  readonly #givenUp = new Map<string, string>();
  readonly #doubts = new Doubts();
  readonly #keys: MissingKeys;
  readonly #faults = new Map<FaultKind, number>();
  /** For each kind of step, the channels on which it was taken. */
  readonly #actions = new Map<string, Set<number>>();
  readonly #totals = {
    walks: 0,
    steps: 0,
    depth: 0,
    stimuli: 0,
    errors: 0,
    virtualMs: 0,
    outageMaxMs: 0,
  };
  /** The number of runs that a violation or the constraint has ended. */
  #cutShortCount = 0;
  #workLabelCount = 0;
  #turnedAt = realTime();

  /**
   * Prepares the runs, lets `work` take them, and restores the globals.
   *
   * @throws FaultlineError `FL22x` for a program that can't be run, and the errors of charts and
   *   properties.
   */
  static with<Result>(
    model: Model,
    options: LiveWalkOptions,
    work: (walk: LiveWalk) => Promise<Result>,
  ) {
    const live = new LiveModel(model);
    return inSandbox(() => live.supervise(() => work(new LiveWalk(live, options))));
  }

  private constructor(live: LiveModel, options: LiveWalkOptions) {
    this.#live = live;
    this.#options = options;
    this.#keys = new MissingKeys(live.model);
    this.#rules = { stepsMax: options.stepsMax ?? 300, faultWeight: options.faultWeight ?? 1 };
  }

  /** Whether a property is violated that the protocol doesn't expect to be. */
  get isViolated(): boolean {
    const declared = declaredOf(this.#live.model);
    return [...this.#failures.keys()].some((name) => declared[name] === undefined);
  }

  progress(): WalkProgress {
    const { walks, steps, depth } = this.#totals;
    const actions = [...this.#actions.values()].reduce((sum, { size }) => sum + size, 0);
    return { walks, steps, depth, actions };
  }

  /**
   * Takes one run. It looks only for the properties that no earlier run has violated.
   *
   * @param fraction - Returns a number from 0 (included) to 1 (excluded), for each choice.
   */
  async runRandomly(seed: number, fraction: () => number): Promise<void> {
    const sought = Object.keys(this.#live.model.properties).filter(
      (name) => !this.#failures.has(name) && !this.#undecided.has(name),
    );
    const drive = (run: LiveRun) => driveRandomly(run, { ...this.#rules, fraction });
    const { hasTime } = this.#options;
    const historyWorkMax = this.#givenUp.size > 0 ? quickWorkMax : undefined;
    const conditions = drawConditions(this.#live.model, seed, this.#totals.walks === 0);
    const keepsViews = this.#keys.isRecording;
    const options = { ...conditions, sought, hasTime, historyWorkMax, keepsViews };
    let run = await runCalmly(this.#live, options, drive);
    try {
      await this.#requireRepeatable(run);
    } catch (error) {
      // If processes share a cache of an I/O result, only the first run has a step for that I/O, so
      // the replay differs. Retry without interleaving, where I/O has no steps.
      const mayBeCache = conditions.isInterleaved === true && this.#live.workLabels.size > 0;
      if (!mayBeCache || !(error instanceof FaultlineError) || error.code !== 'FL220') throw error;
      run = await runCalmly(this.#live, { ...options, isInterleaved: false }, drive);
      await requireRepeatable(run.programs);
    }
    await this.#note(run);
  }

  /** Takes only the run that a failure has printed. */
  async runPath(path: string): Promise<void> {
    const { model } = this.#live;
    const { conditions, drive, stepCount } = readPath(path);
    const sought = Object.keys(model.properties).filter((name) => !declaredOf(model)[name]);
    // Take a warm-up run without interleaving, as the first random run is, to fill the caches that
    // all processes share.
    if (conditions.isInterleaved === true)
      await runCalmly(this.#live, { ...conditions, isInterleaved: false, sought: [] }, drive);
    const run = await runCalmly(this.#live, { ...conditions, sought, isRecorded: true }, drive);
    const skipped = stepCount - (run.calm?.stepCount ?? run.steps.length);
    if (skipped > 0) this.#doubts.add({ kind: 'stale path', steps: skipped });
    await this.#requireRepeatable(run);
    await this.#note(run);
  }

  /**
   * Checks a sample of the runs for determinism, by replaying each program alone with the same
   * inputs.
   */
  async #requireRepeatable(run: LiveRun): Promise<void> {
    const number = this.#totals.walks + 1;
    // A new kind of I/O may feed a promise that all runs share. If this run left that promise
    // pending, later runs would wait forever.
    const hasNewWork = run.live.workLabels.size > this.#workLabelCount;
    this.#workLabelCount = run.live.workLabels.size;
    const isDue = number <= repeatFirst || number % repeatEvery === 0;
    if (run.judge.violated !== undefined || hasNewWork || isDue)
      await requireRepeatable(run.programs);
  }

  async #note(run: LiveRun): Promise<void> {
    const totals = this.#totals;
    const { violated, judged, undecided } = run.judge;
    if (totals.walks === 0)
      requireRoleNames(run.live.model, (at) => run.processes[at]!.context ?? {});
    totals.walks += 1;
    if (violated !== undefined) this.#failures.set(violated, run);
    if (run.judge.isOver) this.#cutShortCount += 1;
    totals.steps += run.steps.length;
    totals.depth = Math.max(totals.depth, run.steps.length + 1);
    totals.errors += run.errors.length;
    totals.virtualMs += run.elapsedMs;
    totals.outageMaxMs = Math.max(totals.outageMaxMs, run.outageMaxMs);
    this.#doubts.noteRun(run);
    this.#keys.noteRun(run);
    for (const name of undecided) this.#undecided.add(name);
    for (const { id, whyUnknown } of run.judge.monitors) {
      if (whyUnknown !== undefined && run.options.sought.includes(id))
        this.#givenUp.getOrInsertComputed(id, () => whyUnknown);
    }
    for (const name of judged) addTo(this.#judged, name, 1);
    for (const kind of allFaultKinds) addTo(this.#faults, kind, run.faults[kind] ?? 0);
    for (const { kind, offer } of run.steps) {
      if (kind === 'stimulus') totals.stimuli += 1;
      this.#actions.getOrInsertComputed(kind, () => new Set()).add(offer.channel);
    }
    await this.#mayGoOn();
  }

  readonly #mayGoOn = async (): Promise<boolean> => {
    if (realTime() > this.#turnedAt + turnEveryMs) {
      await new Promise((resolve) => realTimers.setImmediate(resolve));
      this.#turnedAt = realTime();
    }
    return this.#options.hasTime();
  };

  /** The results so far, with a shrunk trace for each violation. */
  async finish(about: Pick<WalkResult, 'seed' | 'ending'>): Promise<WalkResult> {
    const { model } = this.#live;
    const { stimuli, errors, virtualMs, outageMaxMs, steps } = this.#totals;
    const properties: WalkedProperty[] = [];
    for (const entry of Object.entries(model.properties))
      properties.push(await this.#judge(...entry));
    const claims = properties.filter(
      ({ name, kind }) => name in model.protocol.properties && !showsWitness(kind),
    );
    const isJudged =
      claims.length === 0
        ? properties.length > 0
        : claims.some(({ verdict }) => verdict !== 'unknown');
    const isOpen =
      this.#undecided.size > 0 ||
      [...this.#givenUp.keys()].some((name) => !this.#failures.has(name));
    const unviolated = steps > 0 && isJudged && !isOpen ? 'no violation found' : 'unknown';
    const faults = faultCounts((kind) => this.#faults.get(kind) ?? 0);
    const goals = properties.flatMap(({ name, kind }) =>
      showsWitness(kind) ? [[name, this.#judged.get(name) ?? 0] as const] : [],
    );
    // Report missing keys only without a violation, which matters more and also ends the runs
    // before all keys have appeared.
    if (!this.isViolated) this.#keys.requirePossible();
    const audited = [...this.#doubts.list(), ...this.#keys.list()];
    return {
      model,
      verdict: this.isViolated ? 'violated' : unviolated,
      properties,
      ...about,
      ...this.progress(),
      faultSteps: [...this.#faults.values()].reduce((sum, count) => sum + count, 0),
      live: {
        faults,
        stimuli,
        errors,
        virtualMs,
        outageMaxMs,
        goals: Object.fromEntries(goals),
        doubts: audited.map(doubtText),
      },
      ...(audited.length > 0 && { audited }),
    };
  }

  async #judge(name: string, property: Property): Promise<WalkedProperty> {
    const { model } = this.#live;
    const failed = this.#failures.get(name);
    const count = this.#judged.get(name) ?? 0;
    const cause = this.#undecided.has(name) ? undecidedText : this.#givenUp.get(name);
    const verdict = failed
      ? 'violated'
      : count > 0 && cause === undefined
        ? 'no violation found'
        : 'unknown';
    const { kind, says, source } = property;
    return {
      name,
      kind,
      says,
      source,
      verdict,
      ...(verdict === 'unknown' &&
        !showsWitness(kind) && { why: cause ?? this.#explainUnjudged(name) }),
      expected: expectedOf(model, name),
      trace: failed && (await this.#explain(failed)),
      behaviors: isLiveness(property) ? count : undefined,
    };
  }

  /** Why no run has judged a property. */
  #explainUnjudged(name: string): string {
    const { properties, monitors } = this.#live.model;
    const property = properties[name]!;
    const isLasso = hasTrait(property, 'hasLasso');
    if (isLasso && this.#cutShortCount === this.#totals.walks) {
      return this.#failures.size > 0
        ? `the runs stopped at a violation of ${[...this.#failures.keys()].join(' or ')} before it could be judged`
        : 'each run left the constraint before it could be judged; loosen the constraint, or give a program a lower calmMs';
    }
    const where = isLasso && this.#cutShortCount > 0 ? ' in a run that reached its end' : '';
    const monitor = monitors[findMonitor(monitors, name, property)];
    if (monitor !== undefined) {
      const types = (monitor.chart.events as readonly string[]).map((type) => `"${type}"`);
      return `no process observed ${types.join(' or ') || 'anything'}${where}`;
    }
    if (property.kind === 'leadsTo') return `its premise was never true${where}`;
    if (hasTrait(property, 'needsGoalSearch') || hasTrait(property, 'hasAbstractTrace')) {
      return 'only a check of charts decides it';
    }
    return 'when' in property
      ? 'its "when" was never true'
      : 'it reads a program that never finished its start';
  }

  /** Shrinks a failure, repeats it, and names the assumptions that would rule it out. */
  async #explain(failed: LiveRun): Promise<Trace> {
    const { isRecorded = false } = failed.options;
    const { shorten = true, repeatText, hasTime, shrinkingMs = Infinity } = this.#options;
    const shrinks = shorten && !isRecorded;
    let shrunk = isRecorded ? failed : await findAgreeingRun(failed, this.#rules, this.#mayGoOn);
    const endMs = realTime() + shrinkingMs;
    const mayShrink = async () => (await this.#mayGoOn()) && realTime() < endMs;
    if (shrinks) shrunk = await shrinkLiveRun(shrunk, this.#rules, mayShrink);
    const isCutShort = shrinks && !(hasTime() && realTime() < endMs);
    if (!isRecorded) shrunk = await simplifyConditions(shrunk);
    const notes = isCutShort ? ['With more time, this run may shrink further.'] : [];
    const path = writePath(shrunk.options, listCauses(shrunk));
    const options = {
      ...shrunk.options,
      isRecorded: true,
      hasTime: undefined,
      historyWorkMax: undefined,
    };
    const run = isRecorded ? failed : await runCalmly(this.#live, options, readPath(path).drive);
    if (!isRecorded) await requireRepeatable(shrunk.programs);
    if (!failsAlike(run, failed)) {
      await requireRepeatable(run.programs);
      throw new FaultlineError(
        'FL220',
        `A run violates "${failed.judge.violated!}", but a replay of the same steps doesn't.`,
        'let the property read only its view, and pass data to it with `state` or `observe`.',
      );
    }
    notes.push(...describeClocks(run));
    for (const assumption of isRecorded ? [] : listBrokenAssumptions(run)) {
      notes.push(...(await this.#probe(run, assumption)));
    }
    return traceRecordedRun(run, notes, repeatText(path));
  }

  /**
   * Reruns the test in a model where an assumption holds. Returns a note about the assumption, or
   * no note if the same failure occurs there too.
   */
  async #probe(failed: LiveRun, { says, advice, stricter }: BrokenAssumption) {
    if (stricter === undefined) return [`${says} ${advice}`];
    const live = new LiveModel({ ...this.#live.model, ...stricter }, this.#live.modules);
    const { seed, isInterleaved = false } = failed.options;
    const dateOffsetsMs = stricter.time ? undefined : failed.options.dateOffsetsMs;
    const sought = [failed.judge.violated!];
    const random = new Random(seed);
    const rules = { ...this.#rules, fraction: () => random.fraction() };
    return live.supervise(async () => {
      let count = 0;
      let steps = 0;
      for (; count < probeRunsMax && steps < probeStepsMax && (await this.#mayGoOn()); count += 1) {
        const run = await runCalmly(
          live,
          {
            seed: seed + count,
            isInterleaved,
            dateOffsetsMs,
            sought,
            hasTime: this.#options.hasTime,
            historyWorkMax: quickWorkMax,
          },
          async (own) => {
            if (count === 0) await driveCatchingUp(own, listCauses(failed));
            await driveRandomly(own, rules);
          },
        );
        if (failsAlike(run, failed)) return [];
        steps += run.steps.length;
      }
      const tried =
        count === 0
          ? ''
          : ` Without that condition, the violation didn't occur in ${counted(count, 'run')}, although more runs might find it.`;
      return [`${says}${tried} ${advice}`];
    });
  }
}

function addTo<Key>(counts: Map<Key, number>, key: Key, count: number): void {
  counts.set(key, (counts.get(key) ?? 0) + count);
}

const undecidedText =
  'it was still unmet when a calm end became too long; set calmMs to the time that your code needs';
