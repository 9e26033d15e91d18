/** Finds a run with real times and ids that ends in a given zone, and replays it. */
import { judges } from '../engine/refinement.ts';
import { greatestCommonDivisor } from '../engine/statechart/chart.ts';
import type { Action } from '../engine/system/action.ts';
import { initialStates, stepFor, stepsFrom } from '../engine/system/steps.ts';
import { System } from '../engine/system/system.ts';
import { isOddDelay } from '../engine/system/time/clock.ts';
import { withTick } from '../engine/system/time/half-tick.ts';
import { horizonAskedBy } from '../engine/system/time/horizon.ts';
import { testPathEnd } from '../engine/verdict/property-kinds.ts';
import { SpecError, traceAlong, verifyTrace, type Trace } from '../engine/verdict/trace.ts';
import type { ActionPath } from '../engine/verdict/verdict.ts';
import { FaultlineError } from '../errors.ts';
import { startTime } from '../protocol/clock-time.ts';
import type { Model } from '../protocol/model.ts';
import { hasTrait } from '../protocol/property-scopes.ts';
import type { ZoneGoal } from './goals.ts';
import { withFittingWaits, type GuessingStage } from './guesses.ts';
import type { SymbolicSteps } from './local-steps.ts';
import type { ShapeEdge } from './shapes.ts';
import type { ZoneNode } from './zone-store.ts';
import {
  beforeUpdate,
  intersection,
  nowIndex,
  rangeIn,
  untilDeadlines,
  withNow,
  type Zone,
} from './zone.ts';

/** The points of a node from which the rest of a run is possible without waiting first. */
interface Stage extends GuessingStage {
  readonly node: ZoneNode;
  readonly zone: Zone;
  readonly next?: { readonly edge: ShapeEdge; readonly stage: Stage };
}

/** Widened zones have dead ends. The search for a run gives up after this many. */
const deadEndsMax = 200;

/** Turns paths through zones into runs of a model. */
export class RealRuns {
  /** An estimate of the microseconds so far. */
  work = 0;
  readonly #model: Model;
  readonly #steps: SymbolicSteps;
  /** The units for waits, the most welcome first. */
  readonly #units: readonly number[];

  constructor(model: Model, steps: SymbolicSteps) {
    const { tick = 1 } = model.time;
    this.#model = model;
    this.#steps = steps;
    this.#units = [
      ...new Set([tick, 1000, 100, 10, 1].map((ms) => greatestCommonDivisor(tick, ms))),
    ];
  }

  /** A run to a goal, in the roundest times that were found. Undefined if only a widening seems to reach the goal. */
  find(node: ZoneNode, { zone, waitMs, guesses }: Omit<ZoneGoal, 'error'>): ActionPath | undefined {
    const exact = this.#firstStage({ node, zone, guesses }, 1);
    if (exact === undefined) return undefined;
    const round = this.#units
      .slice(0, -1)
      .reduce<Stage | undefined>(
        (found, unit) => found ?? this.#firstStage({ node, zone, guesses }, unit),
        undefined,
      );
    const { initial, actions } = this.#pathFrom(round ?? exact);

    if (waitMs === 0 && actions.at(-1)?.kind === 'tick')
      return { initial, actions: actions.slice(0, -1) };
    return { initial, actions: waitMs ? [...actions, { kind: 'tick', ms: waitMs }] : actions };
  }

  /** Goes backward from a stage to the root. Each point of each stage really leads to the goal. */
  #firstStage(last: Stage, unit: number): Stage | undefined {
    const open = [this.#stagesBefore(last, unit)];
    for (let deadEnds = 0; open.length > 0 && deadEnds < deadEndsMax;) {
      const { value: stage } = open.at(-1)!.next();
      if (stage === undefined) [open.length, deadEnds] = [open.length - 1, deadEnds + 1];
      else if (stage.node.origin !== undefined) open.push(this.#stagesBefore(stage, unit));
      else {
        const first = withFittingWaits(this.#steps.terms, stage, unit);
        if (first !== undefined) return first;
        deadEnds += 1;
      }
    }
    return undefined;
  }

  *#stagesBefore(exact: Stage, unit: number): Generator<Stage, undefined> {
    const { variables, deadlines } = exact.node.shape;
    const rounded = exact.zone.map((most, at) =>
      variables[at % variables.length]!.kind === 'time' ? Math.floor(most / unit) * unit : most,
    );
    const zone = intersection(exact.zone, rounded);
    if (zone === undefined) return;
    const timely = untilDeadlines(zone, deadlines);
    const arrivals = [
      ...(timely ? [withNow(timely, 'earlier')] : []),
      ...(timely === zone ? [] : [zone]),
    ];
    const nodes = [exact.node];
    // The list grows during the loop. The oldest nodes end up last, and have the shortest runs.
    for (const { merged } of nodes)
      nodes.push(...merged.filter((one) => intersection(one.zone, zone) !== undefined));
    for (const { parent, move, edge } of nodes.reverse().flatMap(({ origin }) => origin ?? [])) {
      const { moves, variables: own } = parent.shape;
      const offered = moves.split(parent.zone, own).find(({ value }) => value?.includes(move))!;
      const enabled = move.split(offered.zone, own).find(({ value }) => value?.includes(edge))!;
      this.work += 5 + zone.length / 10;
      for (const arrival of arrivals) {
        const before = beforeUpdate(enabled.zone, edge, arrival);
        if (before !== undefined)
          yield {
            node: parent,
            zone: before,
            guesses: enabled.guesses,
            next: { edge, stage: { ...exact, zone } },
          };
      }
    }
  }

  #pathFrom(first: Stage): ActionPath {
    const actions: Action[] = [];
    let point = [0, startTime];
    for (let stage = first; ;) {
      const [earliest, latest] = rangeIn(stage.zone, nowIndex, point).map(
        (time) => stage.waitMs ?? time - point[nowIndex]!,
      ) as [number, number];
      if (earliest > 0) {
        const ms = this.#units
          .map((unit) => Math.ceil(earliest / unit) * unit)
          .find((one) => one <= latest)!;
        actions.push({ kind: 'tick', ms });
        point[nowIndex]! += ms;
      }
      if (stage.next === undefined) return { initial: first.next!.edge.action as number, actions };
      const [{ action, sources, offsets }, before] = [stage.next.edge, point];
      if (typeof action !== 'number')
        actions.push(this.#steps.terms.filling(stage.node.shape.variables, before)(action));
      point = sources.map((source, at) => before[source]! + offsets[at]!);
      ({ stage } = stage.next);
    }
  }

  /**
   * The trace of a run, if the plain semantics and the reference interpreter agree that it is a counterexample or a witness.
   *
   * @throws SpecError if the run shows an error in a chart or a property.
   */
  traceOf(run: ActionPath, name: string): Trace | undefined {
    return this.#withSystem([run], (system) => {
      const test = testPathEnd(system, name, this.#model.properties[name]!, judges);
      const path = this.#follow(
        system,
        run,
        (states) => states.length <= run.actions.length || test(states),
      );
      const trace = path && traceAlong(system.stateSlots.model, system, path, run.actions);
      if (trace !== undefined) verifyTrace(trace);
      return trace;
    });
  }

  /**
   * A system that has taken some runs, and has evaluated the properties on the way and on each step from their ends.
   *
   * @throws SpecError if that shows an error in a chart or a property.
   */
  systemAfter(runs: readonly ActionPath[]): System {
    return this.#withSystem(runs, (system) => {
      const tests = Object.entries(this.#model.properties)
        .filter(([, one]) => hasTrait(one, 'isAssertion') || hasTrait(one, 'hasWitness'))
        .map(([name, property]) => testPathEnd(system, name, property, judges));
      for (const run of runs) {
        this.#follow(system, run, (path) => {
          const further = path.length > run.actions.length ? stepsFrom(system, path.at(-1)!) : [];
          for (const one of [path, ...further.map(({ slots }) => [...path, slots])])
            for (const test of tests) test(one);
          return true;
        });
      }
      return system;
    });
  }

  /** The states of a run. Undefined if an action isn't enabled, or if the run so far isn't accepted. */
  #follow(
    system: System,
    { initial, actions }: ActionPath,
    accepts: (path: readonly Int32Array[]) => boolean,
  ) {
    const path: Int32Array[] = [];
    this.work += 300 * actions.length;
    for (let slots = initialStates(system)[initial]; slots !== undefined;) {
      const action = actions[path.push(slots) - 1];
      try {
        if (!accepts(path)) return undefined;
        if (action === undefined) return path;
        slots = stepFor(system, slots, action)?.slots;
      } catch (error) {
        if (!(error instanceof FaultlineError)) throw error;
        throw new SpecError(error, traceAlong(system.stateSlots.model, system, path, actions));
      }
    }
    return undefined;
  }

  /** Does some work with the longest tick that can express some runs. */
  #withSystem<Result>(runs: readonly ActionPath[], work: (system: System) => Result): Result {
    const { isTimed, commonTick, reporter } = this.#steps;
    if (!isTimed) return work(new System(this.#model));
    const waits = runs.flatMap(({ actions }) =>
      actions.map((one) => (one.kind === 'tick' ? one.ms! : 0)),
    );
    try {
      const model = withTick(this.#model, waits.reduce(greatestCommonDivisor, commonTick));
      return work(new System(reporter.clock.isRead ? { ...model, clocks: {} } : model));
    } catch (error) {
      // A system also computes the steps beside the run, which zones may not have seen yet.
      if (!isOddDelay(error) && horizonAskedBy(error) === undefined) throw error;
      return work(new System({ ...withTick(this.#model, 1), clocks: {} }));
    }
  }
}
