/**
 * How time passes in a zone. Each clock that drifts is a variable, which never goes back, and stays
 * near the true time. A zone can't limit the rate of a clock or count how often it drifts, so a
 * zone also contains states that no real run reaches.
 */
import { canFail } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import type { ZoneVariable } from './cases.ts';
import type { Terms } from './terms.ts';
import {
  blankMatrix,
  constrained,
  dimensionOf,
  nowIndex,
  unbounded,
  type Update,
  type Zone,
} from './zone.ts';

/**
 * A limit on waiting: time may only pass while `x[clock] - x[end] <= slack`, where `clock` and
 * `end` are indices of variables.
 */
export interface Deadline {
  readonly clock: number;
  readonly end: number;
  readonly slack: number;
}

/** The clocks of a model as variables of zones, and the operations that let time pass in a zone. */
export class ZoneClocks {
  /**
   * The first variables of each zone: the constant zero, the true time, and the clocks of the
   * `drifting` processes.
   */
  readonly variables: readonly ZoneVariable[];
  readonly drifting: readonly string[];
  /**
   * The indices of the variables that advance with time: the true time, and the clock of each
   * drifting process.
   */
  readonly clocks: readonly number[];
  /** The most milliseconds by which a drifting clock can differ from the true time. */
  readonly driftMs: number;
  readonly tickMs: number;
  /** The initial zone, in which each clock may be off by up to `driftMs`. */
  readonly start: Zone;

  constructor(model: Model, terms: Terms) {
    this.drifting = model.processes.flatMap((one) => (canFail(model, 'drift', one) ? one.id : []));
    this.tickMs = model.time.tick ?? 1;
    this.driftMs = this.drifting.length === 0 ? 0 : model.faults.drift!.ticks * this.tickMs;
    const own = this.drifting.map((id) => terms.variable(`clock ${id}`, 'time', ''));
    const variables = [terms.zero, terms.now, ...own];
    this.variables = variables;
    this.clocks = [...variables.keys()].slice(nowIndex);
    const free = blankMatrix(variables.length);
    for (const at of variables.keys()) free[at * variables.length + at] = 0;
    this.start = this.#withinDrift(free)!;
  }

  /**
   * The variable that `Date.now()` reads in a process: the process's own clock if it may drift, and
   * otherwise the true time.
   */
  clockOf(process: string): ZoneVariable {
    return this.variables[this.#indexOf(process)]!;
  }

  #indexOf(process: string): number {
    return nowIndex + 1 + this.drifting.indexOf(process);
  }

  /**
   * How far time may pass while a timer is running, given the index `end` of the variable for its
   * deadline. A drifting clock can move by two ticks at once, so it may pass the deadline by one
   * tick.
   */
  timerDeadlines(process: string, end: number): readonly Deadline[] {
    const clock = this.#indexOf(process);
    if (clock === nowIndex) return [{ clock, end, slack: 0 }];
    return [
      { clock, end, slack: this.tickMs },
      { clock: nowIndex, end, slack: this.driftMs },
    ];
  }

  /**
   * The zones that are reachable from a zone by letting time pass. No time can pass while a timer
   * or a message is overdue, as after a pause, so such states get a zone of their own.
   */
  after(zone: Zone, deadlines: readonly Deadline[]): readonly Zone[] {
    const n = dimensionOf(zone);
    const zones: Zone[] = [];
    for (const { clock, end, slack } of deadlines)
      if (zone[clock * n + end]! > slack) zones.push(constrained(zone, end, clock, -slack - 1)!);
    if (zones.length === 0 && this.driftMs === 0) return [untilFirstEnd(zone, deadlines)];
    const later = this.#timely(unbounded(zone, this.clocks, 'above'), deadlines);
    if (later !== undefined) zones.unshift(later);
    return zones;
  }

  /**
   * Shifts a zone one millisecond forward or backward in time. Meanwhile, a drifting clock moves by
   * 0 to 2 ms.
   */
  shifted(zone: Zone, ms: 1 | -1, deadlines: readonly Deadline[]): Zone | undefined {
    const n = dimensionOf(zone);
    const moved = (at: number) => (at > 0 && at <= this.clocks.length ? ms : 0);
    const play = (at: number) => (at > nowIndex && at <= this.clocks.length ? 1 : 0);
    const next = zone.slice();
    for (let i = 0; i < n; i += 1)
      for (let j = 0; j < n; j += 1)
        if (i !== j) next[i * n + j]! += moved(i) - moved(j) + play(i) + play(j);
    return this.#timely(next, deadlines);
  }

  /** The values of all variables after waiting `ms` milliseconds, if no clock drifts. */
  later(point: readonly number[], ms: number): readonly number[] {
    return point.map((value, at) => (at > 0 && at <= this.clocks.length ? value + ms : value));
  }

  /**
   * The update that advances all clocks by `ms` milliseconds without drift, for a zone with `size`
   * variables.
   */
  update(size: number, ms: number): Update {
    const sources = Array.from({ length: size }, (_, at) => at);
    return { sources, offsets: sources.map((at) => (this.clocks.includes(at) ? ms : 0)) };
  }

  /**
   * The zones from which a real run may get into `zone` without a step, by letting some time or no
   * time pass.
   */
  before(zone: Zone, deadlines: readonly Deadline[]): readonly Zone[] {
    const onClocks = (slack: number) =>
      deadlines.map((one) => (one.clock === nowIndex ? one : { ...one, slack }));
    const timely = this.#timely(zone, onClocks(0));
    // Time can't pass while a timer is due, even if its drifting clock would stand still. So a wait
    // must start before each such deadline, which the slack -1 ensures. With drift, a wait also
    // takes at least a millisecond, hence the shift by -1. Otherwise a clock would jump between two
    // steps of one instant.
    const last = timely && this.driftMs > 0 ? this.shifted(timely, -1, onClocks(-1)) : timely;
    const earlier = last && this.#timely(unbounded(last, this.clocks, 'below'), onClocks(-1));
    return [
      ...(earlier ? [earlier] : []),
      ...(timely === zone && this.driftMs === 0 ? [] : [zone]),
    ];
  }

  #timely(zone: Zone, deadlines: readonly Deadline[]): Zone | undefined {
    let part = this.#withinDrift(zone);
    for (const { clock, end, slack } of deadlines) part = constrained(part, clock, end, slack);
    return part;
  }

  #withinDrift(zone: Zone): Zone | undefined {
    let part: Zone | undefined = zone;
    for (let clock = nowIndex + 1; clock <= this.clocks.length; clock += 1)
      part = constrained(
        constrained(part, clock, nowIndex, this.driftMs),
        nowIndex,
        clock,
        this.driftMs,
      );
    return part;
  }
}

/**
 * Lets time pass in a zone up to the first deadline, in the usual case that no clock drifts and
 * nothing is overdue. Only the upper bounds of the current time change. Cost: O(n²).
 */
function untilFirstEnd(zone: Zone, deadlines: readonly Deadline[]): Zone {
  const n = dimensionOf(zone);
  const later = zone.slice();
  const row = nowIndex * n;
  for (let at = 0; at < n; at += 1) later[row + at] = Infinity;
  for (const { end } of deadlines)
    for (let at = 0; at < n; at += 1)
      if (zone[end * n + at]! < later[row + at]!) later[row + at] = zone[end * n + at]!;
  later[row + nowIndex] = 0;
  return later;
}

/**
 * The milliseconds until the next deadline, given the value of each variable in `point`, if no
 * clock drifts.
 */
export function timeLeftAt(point: readonly number[], deadlines: readonly Deadline[]): number {
  const left = deadlines.map(
    ({ clock, end, slack }) => point[end]! - point[clock]! + (clock === nowIndex ? slack : 0),
  );
  return Math.max(0, Math.min(...left));
}
