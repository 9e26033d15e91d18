/**
 * Replays the runs that zones have found, with concrete times and counters and without zones. A
 * widened zone may contain states that no run reaches, so only a replayed run counts as a
 * counterexample or a witness.
 */
import { pausesAfter, type Pausable } from '../../engine/explore/pausable.ts';
import { judges } from '../../engine/refinement.ts';
import { greatestCommonDivisor } from '../../engine/statechart/chart.ts';
import type { Action } from '../../engine/system/action.ts';
import { idleTest } from '../../engine/system/environment-moves.ts';
import { stateRecord } from '../../engine/system/state-record.ts';
import { compileStatePredicate } from '../../engine/system/predicate.ts';
import {
  initialStates,
  packedState,
  slotsNow,
  stepFor,
  stepsFrom,
} from '../../engine/system/steps.ts';
import { System } from '../../engine/system/system.ts';
import { isOddDelay } from '../../engine/system/time/clock.ts';
import { withTick } from '../../engine/system/time/tick-length.ts';
import { horizonAskedBy } from '../../engine/system/time/horizon.ts';
import type { SlotLasso } from '../../engine/verdict/liveness.ts';
import { reportedCycle, testPathEnd } from '../../engine/verdict/property-kinds.ts';
import {
  SpecError,
  traceAlong,
  traceInSlices,
  verifyInSlices,
  type Trace,
} from '../../engine/verdict/trace.ts';
import { FaultlineError } from '../../base/errors.ts';
import { memoize } from '../../base/maps.ts';
import { hasClocks, type Model } from '../../protocol/model.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { SymbolicSteps } from './local-steps.ts';
import type { PointRun, PointStep } from './real-run.ts';
import { Unsupported } from './cases.ts';
import { hasBound, withoutDrift } from './scope.ts';
import { nowIndex } from './zone.ts';

/**
 * Roughly how many microseconds it takes to build a `System` for a replay, to test one initial
 * state, and to replay one step.
 */
const workOf = { system: 10_000, initialState: 30, step: 300 };

/**
 * The most initial states that the model may have in a replay: `traced` if the replay is to give a
 * trace, and `cheap` if it only looks for mistakes in the spec. There is one initial state for each
 * way in which the clocks can be off, and with short ticks these can be too many.
 */
const startsMax = { cheap: 2000, traced: 50_000 };

/**
 * Replays the runs of the zone search with concrete times and counters, as the plain search would
 * take them.
 */
export class Replays {
  /** An estimate of the microseconds spent on replays. */
  work = 0;
  /**
   * The properties for which a run was found but not replayed. The clocks drift so far in that run
   * that a replay would need too many initial states: one for each way in which the clocks can be
   * off.
   */
  readonly skipped = new Set<string>();
  readonly #model: Model;
  readonly #steps: SymbolicSteps;

  constructor(model: Model, steps: SymbolicSteps) {
    this.#model = model;
    this.#steps = steps;
  }

  /**
   * Replays a run, and returns its trace if it is a counterexample or a witness for the property
   * `name`. The optimized engine and the reference interpreter must agree on that.
   *
   * @throws SpecError if the run shows an error in a chart or a property; Unsupported if the run
   *   leaves the spec's `constraint`.
   */
  traceOf(run: PointRun, name: string): Pausable<Trace | undefined> {
    return this.#withSystem([run], startsMax.traced, (system) => this.#traceIn(system, run, name));
  }

  *#traceIn(system: System, run: PointRun, name: string): Pausable<Trace | undefined> {
    const property = this.#model.properties[name]!;
    const isLimited = typeof this.#model.faults.drift?.max === 'number';
    if (!isLimited && !system.stateSlots.model.faults.drift && this.#errorsIn([run]).size > 0)
      return void this.skipped.add(name);
    for (const start of this.#startsOf(system, run)) {
      let cycle: Trace['cycle'];
      const shows = (lasso: SlotLasso) => {
        if (!run.cycle) return testPathEnd(system, name, property, judges)(lasso.path);
        cycle = reportedCycle(system, name, property, lasso);
        return cycle !== undefined;
      };
      const taken = yield* this.#follow(system, start, run, { shows, onOutside: withdraw });
      if (taken === undefined) continue;
      const trace = {
        ...(yield* traceInSlices(system.stateSlots.model, system, taken.path, taken.actions)),
        ...(cycle && { cycle }),
      };
      yield* verifyInSlices(trace);
      return trace;
    }
    return undefined;
  }

  /**
   * Makes a `System` and replays some runs in it, so that the tests for mistakes in the spec, such
   * as misspelled names, have concrete data. The properties are evaluated along each run, and on
   * each step from the run's last state.
   *
   * @throws SpecError if that shows an error in a chart or a property.
   */
  systemAfter(runs: readonly PointRun[]): Pausable<System> {
    return this.#withSystem(runs, startsMax.cheap, (system) => this.#takeAll(system, runs));
  }

  *#takeAll(system: System, runs: readonly PointRun[]): Pausable<System> {
    const tests = Object.entries(this.#model.properties)
      .filter(([, one]) => !hasTrait(one, 'readsDeadlocks') && !hasTrait(one, 'needsGoalSearch'))
      .map(([name, property]) => testPathEnd(system, name, property, judges));
    const visit = (path: readonly Int32Array[]) => tests.forEach((test) => test(path.slice(-2)));
    const isInside = insideTest(system);
    const shows = ({ path }: SlotLasso) => {
      if (!isInside(path.at(-1)!)) return true;
      for (const { slots } of stepsFrom(system, path.at(-1)!)) visit([...path, slots]);
      return true;
    };
    for (const run of runs)
      for (const start of this.#startsOf(system, run))
        if (yield* this.#follow(system, start, run, { visit, shows })) break;
    return system;
  }

  /**
   * The initial states of a system that match the start of a run, including how far each clock is
   * off.
   */
  #startsOf(system: System, { start, steps }: PointRun): readonly Int32Array[] {
    const { model } = system.stateSlots;
    const { drifting } = this.#steps.waits;
    const all = initialStates(system);
    const aheadOf = (id: string) =>
      (start[nowIndex + 1 + drifting.indexOf(id)]! - start[nowIndex]!) / (model.time.tick ?? 1);
    const index = (steps[0]?.edge!.effect.action ?? 0) as number;
    if (!hasClocks(model) || drifting.length === 0) return all.slice(index, index + 1);
    this.work += workOf.initialState * all.length;
    return all.filter((slots) =>
      stateRecord(system, slots).processes.every(({ id, ahead = 0 }) => ahead === aheadOf(id)),
    );
  }

  /**
   * Replays the steps of a run in a `System`, and returns its states and actions. Undefined if an
   * action isn't enabled, or if the caller's test `shows` rejects the replayed run, for example
   * because it violates nothing.
   */
  *#follow(
    system: System,
    start: Int32Array,
    { steps, cycle = [] }: PointRun,
    {
      visit,
      shows,
      onOutside,
    }: {
      readonly visit?: (path: readonly Int32Array[]) => void;
      readonly shows: (lasso: SlotLasso) => boolean;
      /** Called if the run would go on from a state outside the constraint. */
      readonly onOutside?: () => void;
    },
  ): Pausable<SlotLasso | undefined> {
    const { stateSlots } = system;
    const path: Int32Array[] = [start];
    const actions: Action[] = [];
    const isInside = insideTest(system);
    const takes = (action: Action) => {
      if (!isInside(path.at(-1)!)) {
        onOutside?.();
        return false;
      }
      const next = stepFor(system, path.at(-1)!, action);
      this.work += workOf.step;
      if (next === undefined)
        return (
          action.kind === 'tick' &&
          !action.drift &&
          idleTest(stateSlots)(slotsNow(system, path.at(-1)!))
        );
      path.push(next.slots);
      actions.push(action);
      visit?.(path);
      return true;
    };
    const actionsOf = (step: PointStep) => this.#actionsOf(step, stateSlots.model);
    function* takesAll(all: readonly PointStep[]): Pausable<boolean> {
      for (const step of all)
        for (const action of actionsOf(step)) {
          if (!takes(action)) return false;
          if (pausesAfter(actions.length)) yield 'in slice';
        }
      return true;
    }
    try {
      visit?.(path);
      if (!(yield* takesAll(steps.slice(1)))) return undefined;
      const lasso = { path, actions, cycleStart: actions.length };
      return (yield* takesAll(cycle)) && shows(lasso) ? lasso : undefined;
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      throw new SpecError(error, traceAlong(stateSlots.model, system, path, actions));
    }
  }

  #actionsOf({ discrete, before, after, edge }: PointStep, model: Model): readonly Action[] {
    const { terms, waits } = this.#steps;
    if (edge !== undefined)
      return [terms.filling(discrete.variables, before)(edge.effect.action as Action)];
    const ms = after[nowIndex]! - before[nowIndex]!;
    const errors = waits.drifting.flatMap((id, at) => {
      const sign = Math.sign(after[nowIndex + 1 + at]! - before[nowIndex + 1 + at]! - ms);
      // The drift of a process's clock only has an effect if some code reads the clock or the
      // process has a running timer. Otherwise the trace leaves that drift out.
      const isMeasured =
        hasClocks(model) ||
        discrete.state.processes.some(
          ({ declaration, order }) => declaration.id === id && order.length > 0,
        );
      return sign !== 0 && isMeasured ? [[id, sign as 1 | -1] as const] : [];
    });
    if (errors.length === 0) return [{ kind: 'tick', ms }];
    return Array.from({ length: ms / (model.time.tick ?? 1) }, () => ({
      kind: 'tick',
      drift: Object.fromEntries(errors),
    }));
  }

  /**
   * Calls `work` with a `System` for replaying the runs. Its tick is the longest that divides all
   * durations in the runs.
   */
  *#withSystem<Result>(
    runs: readonly PointRun[],
    countMax: number,
    work: (system: System) => Pausable<Result>,
  ): Pausable<Result> {
    const { isTimed, commonTick, instrumenter, waits } = this.#steps;
    this.work += workOf.system;
    if (!isTimed) return yield* work(new System(this.#model));
    const durations = runs.flatMap(({ start, steps, cycle = [] }) => [
      ...waits.clocks.map((clock) => Math.abs(start[clock]! - start[nowIndex]!)),
      ...[...steps, ...cycle].map(({ before, after }) => after[nowIndex]! - before[nowIndex]!),
    ]);
    const withClocks = (tick: number) => ({
      ...this.#withFewStarts(withTick(this.#model, tick), runs, countMax),
      clocks: {},
    });
    try {
      const tick = durations.reduce(greatestCommonDivisor, commonTick);
      return yield* work(
        new System(instrumenter.clock.isRead ? withClocks(tick) : withTick(this.#model, tick)),
      );
    } catch (error) {
      // A replay also computes steps that the run doesn't take. Their delays may not be multiples
      // of the tick, or they may read the clock. The replay is then repeated with ticks of one
      // millisecond.
      if (!isOddDelay(error) && horizonAskedBy(error) === undefined) throw error;
      return yield* work(new System(withClocks(1)));
    }
  }

  /**
   * Limits the initial states of a model, which has one for each way in which its clocks can be
   * off. If there are many, the result only has as much drift as the runs need. If that still gives
   * more than `countMax` initial states, the result has no drift.
   */
  #withFewStarts(model: Model, runs: readonly PointRun[], countMax: number): Model {
    const { drifting, driftMs } = this.#steps.waits;
    const { tick = 1 } = model.time;
    if (((2 * driftMs) / tick + 1) ** drifting.length <= startsMax.cheap) return model;
    const errors = this.#errorsIn(runs);
    const ticks = Math.max(0, ...errors.values()) / tick;
    if (ticks === 0 || (2 * ticks + 1) ** errors.size > countMax) return withoutDrift(model);
    const { roles: _, ...drift } = model.faults.drift!;
    return {
      ...model,
      faults: { ...model.faults, drift: { ...drift, ticks, processes: [...errors.keys()] } },
    };
  }

  /** For each process whose clock is off in the runs, its largest error in milliseconds. */
  #errorsIn(runs: readonly PointRun[]): ReadonlyMap<string, number> {
    const points = runs.flatMap(({ start, steps }) => [start, ...steps.map(({ after }) => after)]);
    const errors = this.#steps.waits.drifting.map((id, at) => {
      const ms = points.reduce(
        (most, point) => Math.max(most, Math.abs(point[nowIndex + 1 + at]! - point[nowIndex]!)),
        0,
      );
      return [id, ms] as const;
    });
    return new Map(errors.filter(([, ms]) => ms > 0));
  }
}

const insideTest = memoize((system: System) => {
  const { constraint } = system.stateSlots.model.protocol;
  const test = constraint && compileStatePredicate(system, 'constraint', constraint);
  return (slots: Int32Array) => test?.(packedState(system, slots), 0) ?? true;
});

/**
 * Ends the zone search because a replayed run has reached a state in which the spec's `constraint`
 * is false. Zones ignore the constraint, so they are only used as long as it seems to cut off no
 * run.
 */
function withdraw(): never {
  throw new Unsupported(hasBound);
}
