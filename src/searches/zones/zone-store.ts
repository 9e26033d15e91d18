/**
 * Stores the zones that a search has reached, and widens or merges them so that the search ends.
 *
 * Source: Daws & Tripakis, "Model checking of real-time reachability properties using abstractions", 1998.
 */
import { IntList } from '../../engine/explore/int-list.ts';
import { getOrMake } from '../../base/maps.ts';
import type { ZoneVariable } from './cases.ts';
import { IdLists } from './id-lists.ts';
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

/** A node in a store. There can be millions, so these objects are made on demand. */
export class StoredNode implements ZoneNode {
  readonly index: number;
  readonly shape: StateShape;
  readonly zone: Zone;
  readonly #store: ZoneStore;

  constructor(store: ZoneStore, index: number, shape: StateShape, zone: Zone) {
    this.#store = store;
    this.index = index;
    this.shape = shape;
    this.zone = zone;
  }

  get parent(): ZoneNode | undefined {
    return this.index === 0
      ? undefined
      : this.#store.nodeAt(this.#store.read(this.index, Column.parent));
  }

  get via(): number {
    return this.#store.read(this.index, Column.via);
  }

  get merged(): readonly ZoneNode[] {
    const store: ZoneStore = this.#store;
    const nodes: ZoneNode[] = [];
    for (
      let old = store.read(this.index, Column.merged);
      old !== 0;
      old = ~store.read(old, Column.older)
    )
      nodes.unshift(store.nodeAt(old));
    return nodes;
  }
}

/**
 * The numbers that are stored for a node. Through `older`, the nodes of a shape form a list, which ends with 0. A replaced node
 * moves to the list that starts at `merged` of its successor, and its link is then complemented.
 */
const Column = {
  shape: 0,
  zone: 1,
  parent: 2,
  via: 3,
  group: 4,
  older: 5,
  merged: 6,
  raises: 7,
  count: 8,
} as const;
/** The nodes are stored in blocks of 2 to the power of this. */
const blockBits = 12;

/**
 * When a growing bound between times is widened to the next constant: each raise adds `timeout` or `other`, and the
 * bound jumps at `max`. Until then, it may settle at a sum of delays.
 */
const patience = { timeout: 8, other: 1, max: 32 };

/** The shortest queue from which `isConverging` draws conclusions. The ups and downs of a shorter one say nothing. */
const telltaleFrontierMin = 100;

/** Stores zones with one precision, and queues those that are new. */
export class ZoneStore {
  /** The number of zones that no other has replaced. */
  count = 0;
  /** The number of zones that were offered. */
  offered = 0;
  /** An estimate of the microseconds so far. */
  work = 0;
  #zoneBytes = 0;
  /** The node before the first steps. */
  readonly root: StoredNode;
  readonly #precision: Precision;
  readonly #steps: SymbolicSteps;
  readonly #graph: ShapeGraph;
  /** The nodes in the order in which they were queued. */
  readonly #blocks: Int32Array[] = [];
  #queued = 0;
  /** The newest node of each shape, by its id. */
  readonly #newest = new IntList();
  /** Each distinct zone, stored once, because many shapes have equal zones. `#zoneNumbers` finds the index by a hash. */
  readonly #zones: Zone[] = [];
  readonly #zoneNumbers = new Map<number, number>();
  readonly #groups = new Map<string, number>();
  /**
   * Assigns a number to each list of how much the bounds of a hull have been raised: see `patience`. In a list, the
   * index of each bound is followed by its amount.
   */
  readonly #raises = new IdLists();
  #lastRaises = this.#raises.numberOf([]);
  readonly #handedOut = new Map<number, StoredNode>();
  #head = 0;
  /** The longest queue so far, and the number of zones that had been queued by then. */
  #peak = { frontier: 0, queued: 0 };
  #scales: { readonly key: number; readonly time: Scale; readonly counter: Scale } | undefined;
  /** The lowest limits beyond which a difference of times or of counters was forgotten. */
  readonly #forgottenAt = { time: Infinity, counter: Infinity };

  constructor(precision: Precision, steps: SymbolicSteps, graph: ShapeGraph) {
    this.#precision = precision;
    this.#steps = steps;
    this.#graph = graph;
    this.root = this.nodeAt(this.#append(steps.waits.start));
  }

  /** The nodes that no other node has replaced. */
  get nodes(): Iterable<ZoneNode> {
    return this.#nodes();
  }

  *#nodes(): Generator<ZoneNode> {
    for (let index = 1; index < this.#queued; index += 1)
      if (this.read(index, Column.older) >= 0) yield this.nodeAt(index);
  }

  nodeAt(index: number): StoredNode {
    return new StoredNode(
      this,
      index,
      this.#graph.shapes.shapeAt(this.read(index, Column.shape)),
      this.#zoneAt(index),
    );
  }

  read(index: number, column: number): number {
    return this.#blocks[index >> blockBits]![
      (index & ((1 << blockBits) - 1)) * Column.count + column
    ]!;
  }

  #write(index: number, column: number, value: number): void {
    this.#blocks[index >> blockBits]![(index & ((1 << blockBits) - 1)) * Column.count + column] =
      value;
  }

  #zoneAt(index: number): Zone {
    return this.#zones[this.read(index, Column.zone)]!;
  }

  get bytes(): number {
    return (
      this.#zoneBytes + 4 * Column.count * this.#queued + this.#newest.bytes + this.#raises.bytes
    );
  }

  get frontier(): number {
    return this.#queued - this.#head;
  }

  /** Whether the search seems to near its end: the queue is below its peak, and that peak is recent. */
  get isConverging(): boolean {
    const { frontier, queued } = this.#peak;
    return (
      frontier >= telltaleFrontierMin && this.frontier < 0.9 * frontier && this.#queued < 4 * queued
    );
  }

  /** Whether the store has forgotten a difference that matters for a constant which was learned later. */
  get isOutdated(): boolean {
    const { time, counter } = this.#currentScales();
    return time.limit > this.#forgottenAt.time || counter.limit > this.#forgottenAt.counter;
  }

  /** The next node to expand. */
  next(): StoredNode | undefined {
    while (this.frontier > 0 && this.read(this.#head, Column.older) < 0) this.#head += 1;
    return this.frontier === 0 ? undefined : this.nodeAt(this.#head++);
  }

  /** A node that includes a zone. For the same node, it is always the same object. */
  nodeAround(shape: StateShape, zone: Zone): ZoneNode | undefined {
    const index = this.#indexAround(shape, zone);
    return index === 0 ? undefined : getOrMake(this.#handedOut, index, () => this.nodeAt(index));
  }

  #indexAround({ id }: StateShape, zone: Zone): number {
    let index = this.#newest.at(id);
    for (
      ;
      index !== 0 && !includesZone(this.#zoneAt(index), zone);
      index = this.read(index, Column.older)
    )
      this.work += 1 / 25;
    return index;
  }

  /** Stores a zone after a step, and returns the index of its node. Undefined if the zone is known. */
  add(reached: Zone, edge: ShapeEdge, parent: StoredNode, via: number): number | undefined {
    const shape = edge.target;
    this.offered += 1;
    this.work += 0.3 + reached.length / 80;
    if (this.#indexAround(shape, reached) !== 0) return undefined;
    this.work += 1 + reached.length / 30;
    const isHull = this.#precision === 'hull' || this.#precision === 'ordered';
    let zone = this.#precision === 'exact' ? reached : this.#forgetting(shape, reached);
    const group = isHull
      ? getOrMake(this.#groups, this.#groupOf(shape, zone), () => this.#groups.size)
      : 0;
    let merged = 0;
    this.#lastRaises = 0;
    for (let kept = 0, old = this.#newest.at(shape.id), older; old !== 0; old = older) {
      older = this.read(old, Column.older);
      this.work += reached.length / 200;
      if (!isHull) zone = convexUnion(this.#zoneAt(old), zone) ?? zone;
      else if (this.read(old, Column.group) === group) zone = this.#widened(old, zone, edge);
      if (includesZone(zone, this.#zoneAt(old))) {
        if (kept === 0) this.#newest.set(shape.id, older);
        else this.#write(kept, Column.older, older);
        this.#write(old, Column.older, ~merged);
        merged = old;
        this.count -= 1;
      } else kept = old;
    }
    const index = this.#append(zone);
    this.#write(index, Column.shape, shape.id);
    this.#write(index, Column.parent, parent.index);
    this.#write(index, Column.via, via);
    this.#write(index, Column.group, group);
    this.#write(index, Column.older, this.#newest.at(shape.id));
    this.#write(index, Column.merged, merged);
    this.#write(index, Column.raises, this.#lastRaises);
    this.#newest.set(shape.id, index);
    this.count += 1;
    if (this.frontier > this.#peak.frontier)
      this.#peak = { frontier: this.frontier, queued: this.#queued };
    return index;
  }

  /** Queues a node with a zone, and returns its index. */
  #append(zone: Zone): number {
    let hash = 0;
    for (let at = 0; at < zone.length; at += 1)
      hash = (Math.imul(hash, 1_000_003) + (zone[at] === Infinity ? 7919 : zone[at]!)) | 0;
    let number = this.#zoneNumbers.get(hash) ?? 0;
    const known = this.#zones[number];
    if (known?.length !== zone.length || !includesZone(known, zone) || !includesZone(zone, known)) {
      this.#zoneNumbers.set(hash, (number = this.#zones.push(zone) - 1));
      this.#zoneBytes += 100 + 8 * zone.length;
    }
    this.#blocks[this.#queued >> blockBits] ??= new Int32Array(Column.count << blockBits);
    this.#write(this.#queued, Column.zone, number);
    return this.#queued++;
  }

  /**
   * The key of the zones that may be joined with this one. They agree on which deadlines have passed, and for `ordered`
   * on the order of related variables.
   */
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
    const n = variables.length;
    const scales = this.#currentScales();
    let bounds: number[] | undefined;
    for (let i = 0; i < n; i += 1) {
      const { limit } = variables[i]!.kind === 'time' ? scales.time : scales.counter;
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

  /** The hull of a stored zone and a new one, for the next node. */
  #widened(
    index: number,
    zone: Zone,
    { target: { variables }, effect: { action } }: ShapeEdge,
  ): Zone {
    const old = this.#zoneAt(index);
    const hull = convexHull(old, zone);
    const scales = this.#currentScales();
    const before = this.#raises.listOf(this.read(index, Column.raises));
    const raises: number[] = [];
    const raise =
      patience[typeof action !== 'number' && action.kind === 'timeout' ? 'timeout' : 'other'];
    let hasJumped = false;
    for (let at = 0, next = 0; at < hull.length; at += 1) {
      const earlier = next < before.length && before[next] === at ? before[(next += 2) - 1]! : 0;
      const amount = hull[at] === old[at] ? earlier : Math.min(earlier + raise, patience.max);
      if (amount > 0) raises.push(at, amount);
      if (hull[at] === old[at]) continue;
      const { kind } = variables[at % variables.length]!;
      if (kind === 'time' && amount < patience.max) continue;
      hull[at] = nextConstant(scales[kind], hull[at]!);
      hasJumped = true;
    }
    this.#lastRaises = this.#raises.numberOf(raises);
    return hasJumped ? closeBounds(hull) : hull;
  }

  #currentScales(): Readonly<Record<ZoneVariable['kind'], Scale>> {
    const { time, counter } = this.#steps.terms.decider.thresholds;
    const { durations } = this.#graph;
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
  /** The bounds to which a zone may be widened, in ascending order. */
  readonly constants: readonly number[];
  readonly limit: number;
}

function nextConstant({ constants }: Scale, bound: number): number {
  for (const one of constants) if (one >= bound) return one;
  return Infinity;
}

function scaleOf(sizes: readonly number[], limit: number): Scale {
  const constants = new Set(sizes.flatMap((size) => [size, size - 1, 0 - size, -1 - size]));
  return { constants: [...constants].sort((one, other) => one - other), limit };
}
