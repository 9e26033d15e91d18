/** Finds a run with real times and ids that ends in a given zone. */
import { finish, pausesAfter, type Pausable } from '../../engine/explore/pausable.ts';
import { greatestCommonDivisor } from '../../engine/statechart/chart.ts';
import { startTime } from '../../protocol/clock-time.ts';
import type { ZoneGoal } from './goals.ts';
import { withFittingWaits, type GuessingStage } from './guesses.ts';
import type { SymbolicSteps } from './local-steps.ts';
import type { ShapeEdge } from './shape-graph.ts';
import type { StateShape } from './shapes.ts';
import { timeLeftAt } from './waits.ts';
import type { ZoneNode } from './zone-store.ts';
import {
  beforeUpdate,
  intersection,
  nowIndex,
  pointAfter,
  pointNear,
  rangeIn,
  type Zone,
} from './zone.ts';

/** A run by the values of its variables. */
export interface PointRun {
  /** Zero and the clocks. */
  readonly start: readonly number[];
  readonly steps: readonly PointStep[];
  /** The steps that follow, and repeat forever. */
  readonly cycle?: readonly PointStep[];
}

/** A step from a shape. Without an edge, it is a wait in which each clock keeps its rate. */
export interface PointStep {
  readonly shape: StateShape;
  readonly before: readonly number[];
  readonly after: readonly number[];
  readonly edge?: ShapeEdge;
}

/** The points of a node from which the rest of a run is possible without waiting first. */
interface Stage extends GuessingStage {
  readonly node: ZoneNode;
  readonly zone: Zone;
  readonly next?: { readonly edge: ShapeEdge; readonly stage: Stage };
}

/** Widened zones have dead ends. The search for a run gives up after this many. */
const deadEndsMax = 200;

/**
 * In a zone, a clock can jump ahead, but a real one needs time for that. So clocks first drift only when they have to. Then they
 * are ahead whenever they may be, and at last the run also waits for them.
 */
const paces = ['steady', 'ahead', 'patient'] as const;

/** Turns paths through zones into runs. */
export class RealRuns {
  /** An estimate of the microseconds so far. */
  work = 0;
  /** The start with exact clocks. */
  readonly startPoint: readonly number[];
  readonly #steps: SymbolicSteps;
  readonly #edgesFrom: (node: ZoneNode) => readonly ShapeEdge[];
  /** The units for waits, the most welcome first. */
  readonly #units: readonly number[];

  constructor(steps: SymbolicSteps, edgesFrom: (node: ZoneNode) => readonly ShapeEdge[]) {
    const { tickMs, clocks } = steps.waits;
    this.#steps = steps;
    this.#edgesFrom = edgesFrom;
    this.startPoint = [0, ...clocks.map(() => startTime)];
    this.#units = [
      ...new Set([tickMs, 1000, 100, 10, 1].map((ms) => greatestCommonDivisor(tickMs, ms))),
    ];
  }

  /** Runs to a goal, in the roundest times that were found. None if only a widening seems to reach it, and several only with drift. */
  find(node: ZoneNode, goal: Omit<ZoneGoal, 'error'>): readonly PointRun[] {
    return finish(this.findInSlices(node, goal));
  }

  /** {@link find} with pauses. */
  *findInSlices(
    node: ZoneNode,
    { zone, waitMs, edge, guesses }: Omit<ZoneGoal, 'error'>,
  ): Pausable<readonly PointRun[]> {
    if (node.parent === undefined) return [{ start: this.startPoint, steps: [] }];
    const { waits } = this.#steps;
    const last = { node, zone, guesses: [...(guesses ?? []), ...(edge?.guesses ?? [])] };
    const exact = yield* this.#firstStage(last, 1);
    for (const unit of exact ? this.#units : []) {
      const first = unit === 1 ? exact : yield* this.#firstStage(last, unit);
      const runs = paces
        .slice(0, waits.driftMs === 0 ? 1 : undefined)
        .flatMap((pace) => (first && this.#runFrom(first, pace)) ?? []);
      if (runs.length === 0) continue;
      if ((edge ?? waitMs) === undefined) return runs;
      return runs.map(({ start, steps }) => {
        const before = steps.at(-1)!.after;
        const after = pointAfter(before, edge ?? waits.update(before.length, waitMs!));
        return {
          start,
          steps: [...steps, { shape: node.shape, before, after, ...(edge && { edge }) }],
        };
      });
    }
    return [];
  }

  /** Goes backward from a stage to the root. Each point of each stage leads to the goal. */
  *#firstStage(last: Stage, unit: number): Pausable<Stage | undefined> {
    const { terms, waits } = this.#steps;
    const open = [this.#stagesBefore(last, unit)];
    for (let deadEnds = 0; open.length > 0 && deadEnds < deadEndsMax;) {
      if (pausesAfter(open.length)) yield 'in slice';
      const { value: stage } = open.at(-1)!.next();
      if (stage === undefined) [open.length, deadEnds] = [open.length - 1, deadEnds + 1];
      else if (stage.node.parent !== undefined) open.push(this.#stagesBefore(stage, unit));
      else {
        const first = waits.driftMs === 0 ? withFittingWaits(terms, stage, unit) : stage;
        if (first !== undefined) return first;
        deadEnds += 1;
      }
    }
    return undefined;
  }

  *#stagesBefore(exact: Stage, unit: number): Generator<Stage, undefined> {
    const { variables, layout } = exact.node.shape;
    const round = (zone: Zone) =>
      intersection(
        zone,
        zone.map((most, at) =>
          variables[at % variables.length]!.kind === 'time' ? Math.floor(most / unit) * unit : most,
        ),
      );
    const zone = round(exact.zone);
    if (zone === undefined) return;
    const arrivals = this.#steps.waits
      .before(zone, layout.deadlines)
      .map(round)
      .filter((one) => one !== undefined);
    const nodes = [exact.node];
    // The list grows during the loop. The oldest nodes end up last, and have the shortest runs.
    for (const { merged } of nodes)
      nodes.push(...merged.filter((one) => intersection(one.zone, zone) !== undefined));
    for (const { parent, via } of nodes.reverse()) {
      const edge = this.#edgesFrom(parent!)[via]!;
      this.work += 5 + zone.length / 10;
      for (const arrival of arrivals) {
        const before = beforeUpdate(edge.zone, edge, arrival);
        if (before !== undefined)
          yield {
            node: parent!,
            zone: before,
            guesses: edge.guesses,
            next: { edge, stage: { ...exact, zone } },
          };
      }
    }
  }

  #runFrom(first: Stage, pace: (typeof paces)[number]): PointRun | undefined {
    const start = pointNear(
      first.zone,
      this.startPoint.map((time, at) => (at > nowIndex && pace !== 'steady' ? Infinity : time)),
    );
    const steps: PointStep[] = [];
    let stage = first;
    let point = start;
    for (;;) {
      const { shape } = stage.node;
      const later = stage === first ? point : this.#waitInto(stage, point, pace);
      if (later === undefined) return undefined;
      steps.push(...this.#evenWaits({ shape, before: point, after: later }));
      if (stage.next === undefined) return { start, steps };
      const { edge } = stage.next;
      point = pointAfter(later, edge);
      steps.push({ shape, before: later, after: point, edge });
      ({ stage } = stage.next);
    }
  }

  /** The point of a stage after a short, round wait. Undefined if a clock would have to run at more than twice its rate. */
  #waitInto(
    { zone, waitMs, node }: Stage,
    point: readonly number[],
    pace: (typeof paces)[number],
  ): readonly number[] | undefined {
    const { clocks, driftMs } = this.#steps.waits;
    const { deadlines } = node.shape.layout;
    const later: (number | undefined)[] = point.map((value, at) =>
      clocks.includes(at) ? undefined : value,
    );
    const movesOf = (clock: number) => {
      const [low, high] = rangeIn(zone, clock, later);
      const left = timeLeftAt(
        point,
        deadlines.filter((one) => one.clock === clock),
      );
      return [Math.max(0, low - point[clock]!), Math.min(high - point[clock]!, left)] as const;
    };
    const latest = timeLeftAt(point, deadlines) === 0 ? 0 : movesOf(nowIndex)[1];
    // How much later it must be for each clock to be where the stage needs it.
    const needs = clocks.slice(1).flatMap((clock) => {
      const n = point.length;
      const ahead = point[clock]! - point[nowIndex]!;
      return [
        Math.ceil(movesOf(clock)[0] / 2),
        -zone[nowIndex * n + clock]! - ahead,
        ahead - zone[clock * n + nowIndex]!,
      ];
    });
    const earliest = Math.max(
      movesOf(nowIndex)[0],
      ...needs,
      pace === 'patient' ? Math.min(latest, 2 * driftMs) : 0,
    );
    const ms =
      waitMs ??
      this.#units.map((unit) => Math.ceil(earliest / unit) * unit).find((one) => one <= latest);
    if (ms === undefined) return undefined;
    later[nowIndex] = point[nowIndex]! + ms;
    for (const clock of clocks.slice(1)) {
      const [least, most] = movesOf(clock);
      const moved = Math.min(Math.max(pace === 'steady' ? ms : Infinity, least), most, 2 * ms);
      if (moved < least) return undefined;
      later[clock] = point[clock]! + moved;
    }
    return later as number[];
  }

  /** Divides a wait, so that each clock first stands still or runs twice as fast, and then runs as it should. */
  #evenWaits({ shape, before, after }: PointStep): readonly PointStep[] {
    const { clocks } = this.#steps.waits;
    const ms = after[nowIndex]! - before[nowIndex]!;
    const errorOf = (clock: number) => after[clock]! - before[clock]! - ms;
    const points = [...new Set([0, ms, ...clocks.map((clock) => Math.abs(errorOf(clock)))])]
      .sort((one, other) => one - other)
      .map((passed) =>
        before.map((value, at) =>
          clocks.includes(at)
            ? value + passed + Math.min(Math.max(errorOf(at), -passed), passed)
            : value,
        ),
      );
    return points.slice(1).map((point, at) => ({ shape, before: points[at]!, after: point }));
  }
}
