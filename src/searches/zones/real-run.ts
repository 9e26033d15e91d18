/** Finds a run with real times and ids that ends in a given zone. */
import { finish, pausesAfter, type Pausable } from '../../engine/explore/pausable.ts';
import { greatestCommonDivisor } from '../../engine/statechart/chart.ts';
import { startTime } from '../../protocol/clock-time.ts';
import type { ZoneGoal } from './goals.ts';
import { withFittingWaits, type GuessedWaypoint } from './guessed-comparisons.ts';
import type { SymbolicSteps } from './local-steps.ts';
import type { ZoneEdge } from './zone-graph.ts';
import type { DiscreteState } from './discrete-states.ts';
import { timeLeftAt } from './clocks.ts';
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

/** A run through zones, with a real value for each time and counter before and after each step. */
export interface PointRun {
  /** The values of the variables at the start: zero, followed by the time on each clock. */
  readonly start: readonly number[];
  readonly steps: readonly PointStep[];
  /** For a livelock, the steps that come after `steps` and repeat forever. */
  readonly cycle?: readonly PointStep[];
}

/**
 * One step of a run, with the values of all variables before and after it. Without an `edge`, only
 * time passes, and each clock runs at a constant rate.
 */
export interface PointStep {
  readonly discrete: DiscreteState;
  readonly before: readonly number[];
  readonly after: readonly number[];
  readonly edge?: ZoneEdge;
}

/**
 * A stop on a path through zones. Its `zone` has the values of times and counters with which the
 * run can take its next step at once, and still reach the violation or witness at the end of the
 * path.
 */
interface Waypoint extends GuessedWaypoint {
  readonly node: ZoneNode;
  readonly zone: Zone;
  readonly next?: { readonly edge: ZoneEdge; readonly waypoint: Waypoint };
}

/**
 * A path through widened zones may match no real run. The search for such a run goes backward from
 * the end of the path, and gives up after this many dead ends.
 */
const deadEndsMax = 200;

/**
 * Tracing a run back by one step takes about `work` microseconds, and one more for every
 * `boundsPerWork` entries of the zone's matrix.
 */
const backwardStep = { work: 5, boundsPerWork: 10 };

/**
 * The strategies for drifting clocks, in the order in which they are tried. In a zone, a clock can
 * jump ahead, but a real one needs time for that. `steady` clocks only drift when they have to, and
 * `ahead` clocks run ahead whenever they may. With `patient`, the run also waits so that they can
 * get ahead.
 */
const paces = ['steady', 'ahead', 'patient'] as const;

/**
 * Turns a path through zones into a run with concrete times and counters, by going backward from
 * the end of the path.
 */
export class RealRuns {
  /** An estimate of the microseconds spent on finding runs. */
  work = 0;
  /**
   * The values of a zone's first variables at the start of a run, if no clock is off: the constant
   * zero, then each clock.
   */
  readonly startPoint: readonly number[];
  readonly #steps: SymbolicSteps;
  readonly #edgesFrom: (node: ZoneNode) => readonly ZoneEdge[];
  /**
   * The time between two steps should be a multiple of one of these milliseconds, the roundest
   * first. Round times make a trace easier to read.
   */
  readonly #units: readonly number[];

  constructor(steps: SymbolicSteps, edgesFrom: (node: ZoneNode) => readonly ZoneEdge[]) {
    const { tickMs, clocks } = steps.waits;
    this.#steps = steps;
    this.#edgesFrom = edgesFrom;
    this.startPoint = [0, ...clocks.map(() => startTime)];
    this.#units = [
      ...new Set([tickMs, 1000, 100, 10, 1].map((ms) => greatestCommonDivisor(tickMs, ms))),
    ];
  }

  /**
   * Finds runs with concrete times that end in `goal`, a part of the node's zone. The times are as
   * round as possible. The list is empty if no run was found, as when `goal` only exists because
   * the zone was widened. The list has several runs only if clocks drift.
   */
  find(node: ZoneNode, goal: Omit<ZoneGoal, 'error'>): readonly PointRun[] {
    return finish(this.findInSlices(node, goal));
  }

  /** Like {@link find}, but pauses during a long search, so that the caller stays responsive. */
  *findInSlices(
    node: ZoneNode,
    { zone, waitMs, edge, guesses }: Omit<ZoneGoal, 'error'>,
  ): Pausable<readonly PointRun[]> {
    if (node.parent === undefined) return [{ start: this.startPoint, steps: [] }];
    const { waits } = this.#steps;
    const last = { node, zone, guesses: [...(guesses ?? []), ...(edge?.guesses ?? [])] };
    const exact = yield* this.#firstWaypoint(last, 1);
    for (const unit of exact ? this.#units : []) {
      const first = unit === 1 ? exact : yield* this.#firstWaypoint(last, unit);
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
          steps: [...steps, { discrete: node.discrete, before, after, ...(edge && { edge }) }],
        };
      });
    }
    return [];
  }

  /**
   * Searches backward from `last`, the end of a run, for a path of zones that leads there from the
   * root of the zone graph. Returns the first stop of that path. Each zone on it is narrowed to the
   * values that can still reach `last`.
   */
  *#firstWaypoint(last: Waypoint, unit: number): Pausable<Waypoint | undefined> {
    const { terms, waits } = this.#steps;
    const open = [this.#waypointsBefore(last, unit)];
    for (let deadEnds = 0; open.length > 0 && deadEnds < deadEndsMax;) {
      if (pausesAfter(open.length)) yield 'in slice';
      const { value: waypoint } = open.at(-1)!.next();
      if (waypoint === undefined) {
        open.pop();
        deadEnds += 1;
      } else if (waypoint.node.parent !== undefined)
        open.push(this.#waypointsBefore(waypoint, unit));
      else {
        const first = waits.driftMs === 0 ? withFittingWaits(terms, waypoint, unit) : waypoint;
        if (first !== undefined) return first;
        deadEnds += 1;
      }
    }
    return undefined;
  }

  *#waypointsBefore(exact: Waypoint, unit: number): Generator<Waypoint, undefined> {
    const { variables, layout } = exact.node.discrete;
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
    // Collect all nodes of the zone graph that were merged into this node, directly or not, and
    // that overlap the zone. The oldest come last, and the shortest runs lead to them.
    for (const { merged } of nodes)
      nodes.push(...merged.filter((one) => intersection(one.zone, zone) !== undefined));
    for (const { parent, via } of nodes.reverse()) {
      const edge = this.#edgesFrom(parent!)[via]!;
      this.work += backwardStep.work + zone.length / backwardStep.boundsPerWork;
      for (const arrival of arrivals) {
        const before = beforeUpdate(edge.zone, edge, arrival);
        if (before !== undefined)
          yield {
            node: parent!,
            zone: before,
            guesses: edge.guesses,
            next: { edge, waypoint: { ...exact, zone } },
          };
      }
    }
  }

  #runFrom(first: Waypoint, pace: (typeof paces)[number]): PointRun | undefined {
    const start = pointNear(
      first.zone,
      this.startPoint.map((time, at) => (at > nowIndex && pace !== 'steady' ? Infinity : time)),
    );
    const steps: PointStep[] = [];
    let waypoint = first;
    let point = start;
    for (;;) {
      const { discrete } = waypoint.node;
      const later = waypoint === first ? point : this.#waitInto(waypoint, point, pace);
      if (later === undefined) return undefined;
      steps.push(...this.#evenWaits({ discrete, before: point, after: later }));
      if (waypoint.next === undefined) return { start, steps };
      const { edge } = waypoint.next;
      point = pointAfter(later, edge);
      steps.push({ discrete, before: later, after: point, edge });
      ({ waypoint } = waypoint.next);
    }
  }

  /**
   * Lets a short, round amount of time pass, so that the values in `point` get into the given zone,
   * and returns the new values. Undefined if that is impossible, for example because a clock would
   * have to run at more than twice its rate.
   */
  #waitInto(
    { zone, waitMs, node }: Waypoint,
    point: readonly number[],
    pace: (typeof paces)[number],
  ): readonly number[] | undefined {
    const { clocks, driftMs } = this.#steps.waits;
    const { deadlines } = node.discrete.layout;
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
    // Lower limits on how long the run has to wait, so that each drifting clock can reach a time
    // that the zone allows.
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

  /**
   * Splits the time between two steps into periods in which each clock has a constant rate. A
   * drifting clock first stands still or runs twice as fast, and then runs at the true rate.
   */
  #evenWaits({ discrete, before, after }: PointStep): readonly PointStep[] {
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
    return points.slice(1).map((point, at) => ({ discrete, before: points[at]!, after: point }));
  }
}
