/**
 * The zones that a search has reached.
 *
 * Source: Daws & Tripakis, "Model checking of real-time reachability properties using abstractions", 1998.
 */
import type { ZoneVariable } from './cases.ts';
import type { SymbolicSteps } from './local-steps.ts';
import type { ShapeEdge, ShapeGraph } from './shape-graph.ts';
import type { StateShape } from './shapes.ts';
import {
  closeBounds,
  convexHull,
  convexUnion,
  dimensionOf,
  includesZone,
  nowIndex,
  type Zone,
} from './zone.ts';

/**
 * The ways to store zones, the coarsest first. All but the last also contain states that no run reaches.
 *
 * - `hull`: one zone for each shape. A bound that keeps giving way jumps to the next constant of the code.
 * - `ordered`: the same for each order of related times and counters.
 * - `forgetful`: every zone, without the differences beyond the largest constant.
 * - `exact`: every zone.
 */
export const precisions = ['hull', 'ordered', 'forgetful', 'exact'] as const;

/** One of the {@link precisions}. */
export type Precision = (typeof precisions)[number];

/** A shape with a zone, and the step that has led there. */
export interface ZoneNode {
  readonly shape: StateShape;
  readonly zone: Zone;
  /** Undefined for the root. */
  readonly parent: ZoneNode | undefined;
  /** The index of the step among those from the parent. */
  readonly via: number;
  /** The earlier nodes whose zones are part of this one. */
  readonly merged: readonly ZoneNode[];
}

interface StoredNode extends ZoneNode {
  readonly group: string;
  /** How much each bound of a hull has given way: see `patience`. */
  readonly raises: Uint8Array | undefined;
  isReplaced: boolean;
  /** The next older one of its shape that isn't replaced. */
  older: StoredNode | undefined;
}

const none: readonly never[] = [];

/** A bound between times jumps after a few timeouts, or many other steps. Until then, it may settle at a sum of delays. */
const patience = { timeout: 8, other: 1, max: 32 };

/** The ups and downs of a shorter queue say nothing about the end of a search. */
const telltaleFrontierMin = 100;

/** Stores zones with one precision, and queues those that are new. */
export class ZoneStore {
  /** The number of zones that no other has replaced. */
  count = 0;
  /** The number of zones that were offered. */
  offered = 0;
  /** Estimates of the microseconds and the memory so far. */
  work = 0;
  bytes = 0;
  /** The node before the first steps. */
  readonly root: ZoneNode;
  readonly #precision: Precision;
  readonly #steps: SymbolicSteps;
  readonly #graph: ShapeGraph;
  /** The newest node of each shape, by its id. */
  readonly #newest: (StoredNode | undefined)[] = [];
  /** By their hashes. Many shapes have equal zones. */
  readonly #zones = new Map<number, Zone>();
  readonly #queue: StoredNode[] = [];
  #head = 0;
  /** The longest queue so far, and the number of zones that had been queued by then. */
  #peak = { frontier: 0, queued: 0 };
  #scales: { readonly key: number; readonly time: Scale; readonly counter: Scale } | undefined;
  /** The limits with which something was first forgotten. */
  readonly #forgottenAt = { time: Infinity, counter: Infinity };

  constructor(precision: Precision, steps: SymbolicSteps, graph: ShapeGraph) {
    this.#precision = precision;
    this.#steps = steps;
    this.#graph = graph;
    this.root = {
      shape: graph.shapes.root,
      zone: steps.waits.start,
      parent: undefined,
      via: 0,
      merged: none,
    };
  }

  get nodes(): readonly ZoneNode[] {
    return this.#queue.filter(({ isReplaced }) => !isReplaced);
  }

  get frontier(): number {
    return this.#queue.length - this.#head;
  }

  /** Whether the queue is below its peak, and that peak is recent. */
  get isConverging(): boolean {
    const { frontier, queued } = this.#peak;
    return (
      frontier >= telltaleFrontierMin &&
      this.frontier < 0.9 * frontier &&
      this.#queue.length < 4 * queued
    );
  }

  /** Whether it has forgotten a difference that matters for a constant which was learned later. */
  get isOutdated(): boolean {
    const { time, counter } = this.#currentScales();
    return time.limit > this.#forgottenAt.time || counter.limit > this.#forgottenAt.counter;
  }

  /** The next node to expand. */
  next(): ZoneNode | undefined {
    while (this.#queue[this.#head]?.isReplaced === true) this.#head += 1;
    return this.frontier === 0 ? undefined : this.#queue[this.#head++];
  }

  /** A node that includes a zone. */
  nodeAround({ id }: StateShape, zone: Zone): ZoneNode | undefined {
    let node = this.#newest[id];
    for (; node !== undefined && !includesZone(node.zone, zone); node = node.older)
      this.work += 1 / 25;
    return node;
  }

  /** Stores a zone after a step, unless it is known. */
  add(reached: Zone, edge: ShapeEdge, parent: ZoneNode, via: number): void {
    const shape = edge.target;
    this.offered += 1;
    this.work += 0.3 + reached.length / 80;
    if (this.nodeAround(shape, reached) !== undefined) return;
    this.work += 1 + reached.length / 30;
    const isHull = this.#precision === 'hull' || this.#precision === 'ordered';
    let zone = this.#precision === 'exact' ? reached : this.#forgetting(shape, reached);
    const group = isHull ? this.#groupOf(shape, zone) : '';
    let raises: Uint8Array | undefined;
    let merged: readonly StoredNode[] = none;
    const head = { older: this.#newest[shape.id] };
    for (let kept = head, old = head.older; old !== undefined; old = old.older) {
      if (isHull && old.group === group) {
        raises = old.raises ?? new Uint8Array(zone.length);
        zone = this.#widened(old.zone, zone, edge, raises);
      } else if (!isHull) zone = convexUnion(old.zone, zone) ?? zone;
      old.isReplaced = includesZone(zone, old.zone);
      if (old.isReplaced) [kept.older, merged] = [old.older, merged.concat(old)];
      else kept = old;
      this.work += reached.length / 200;
    }
    const node = {
      shape,
      zone: this.#shared(zone),
      parent,
      via,
      merged,
      group,
      raises,
      isReplaced: false,
      older: head.older,
    };
    while (this.#newest.length < shape.id) this.#newest.push(undefined);
    this.#queue.push((this.#newest[shape.id] = node));
    if (this.frontier > this.#peak.frontier)
      this.#peak = { frontier: this.frontier, queued: this.#queue.length };
    this.count += 1 - merged.length;
    this.bytes += merged === none ? 120 : 300;
  }

  #shared(zone: Zone): Zone {
    let hash = 0;
    for (const most of zone)
      hash = (Math.imul(hash, 1_000_003) + (most === Infinity ? 7919 : most)) | 0;
    const known = this.#zones.get(hash);
    if (known?.length === zone.length && includesZone(known, zone) && includesZone(zone, known))
      return known;
    this.#zones.set(hash, zone);
    this.bytes += 100 + 8 * zone.length;
    return zone;
  }

  /** Zones are joined only if they agree on which deadlines have passed, and for `ordered` on the order of related variables. */
  #groupOf(shape: StateShape, zone: Zone): string {
    const n = dimensionOf(zone);
    let group = '';
    for (const { clock, end, slack } of shape.layout.deadlines)
      if (zone[end * n + clock]! < -slack) group += `${end} ${clock},`;
    if (this.#precision === 'hull') return group;
    const { variables } = shape;
    for (let i = nowIndex + 1; i < n; i += 1) {
      for (let j = nowIndex + 1; j < i; j += 1) {
        if (this.#steps.fields.areRelated(variables[i]!, variables[j]!))
          group += '?<>='[Number(zone[i * n + j]! <= 0) + 2 * Number(zone[j * n + i]! <= 0)]!;
      }
    }
    return group;
  }

  #forgetting({ variables }: StateShape, zone: Zone): Zone {
    const [n, scales] = [variables.length, this.#currentScales()];
    let bounds: number[] | undefined;
    for (let i = 0; i < n; i += 1) {
      const { limit } = scales[variables[i]!.kind];
      for (let at = i * n; at < (i + 1) * n; at += 1) {
        const most = zone[at]!;
        if (most !== Infinity && Math.abs(most) > limit)
          (bounds ??= zone.slice())[at] = most > 0 ? Infinity : -limit;
      }
    }
    if (bounds === undefined) return zone;
    for (const kind of ['time', 'counter'] as const)
      this.#forgottenAt[kind] = Math.min(this.#forgottenAt[kind], scales[kind].limit);
    return closeBounds(bounds);
  }

  #widened(
    old: Zone,
    zone: Zone,
    { target: { variables }, effect: { action } }: ShapeEdge,
    raises: Uint8Array,
  ): Zone {
    const [hull, scales] = [convexHull(old, zone), this.#currentScales()];
    const raise =
      patience[typeof action !== 'number' && action.kind === 'timeout' ? 'timeout' : 'other'];
    let hasJumped = false;
    for (let at = 0; at < hull.length; at += 1) {
      if (hull[at] === old[at]) continue;
      const { kind } = variables[at % variables.length]!;
      raises[at] = Math.min(raises[at]! + raise, patience.max);
      if (kind === 'time' && raises[at]! < patience.max) continue;
      hull[at] = scales[kind].constants.find((one) => one >= hull[at]!) ?? Infinity;
      hasJumped = true;
    }
    return hasJumped ? closeBounds(hull) : hull;
  }

  #currentScales(): Readonly<Record<ZoneVariable['kind'], Scale>> {
    const [{ time, counter }, { durations }] = [this.#steps.terms.decider.thresholds, this.#graph];
    const key = time.size + counter.size + durations.size;
    if (this.#scales?.key === key) return this.#scales;
    const { delayMax = 0 } = this.#steps.model.time;
    const { driftMs, tickMs } = this.#steps.waits;
    const errors = driftMs === 0 ? [0] : [0, tickMs, driftMs, -driftMs, 2 * driftMs, -2 * driftMs];
    const times = [0, ...time, ...durations].flatMap((ms) => errors.map((error) => ms + error));
    this.#scales = {
      key,
      // Two waits and two round trips can lie between times that are compared later.
      time: scaleOf(times, 2 * Math.max(...times) + 4 * delayMax + 1),
      counter: scaleOf([0, 1, ...counter], Math.max(1, ...counter) + 1),
    };
    return this.#scales;
  }
}

/** The differences that matter for one kind of variable. */
interface Scale {
  /** Ascending. */
  readonly constants: readonly number[];
  readonly limit: number;
}

function scaleOf(sizes: readonly number[], limit: number): Scale {
  const constants = new Set(sizes.flatMap((size) => [size, size - 1, 0 - size, -1 - size]));
  return { constants: [...constants].sort((one, other) => one - other), limit };
}
