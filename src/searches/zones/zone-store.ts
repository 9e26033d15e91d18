/**
 * Stores the zones that a search has reached, and widens or merges them so that the search ends.
 *
 * Source: Daws & Tripakis, "Model checking of real-time reachability properties using
 * abstractions", 1998.
 */
import { IntList } from '../../engine/explore/int-list.ts';
import type { ZoneVariable } from './cases.ts';
import { IdLists } from './id-lists.ts';
import type { SymbolicSteps } from './local-steps.ts';
import type { ZoneEdge, ZoneGraph } from './zone-graph.ts';
import type { DiscreteState } from './discrete-states.ts';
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
 * The ways to store zones, the coarsest first. All but the last also contain states that no run
 * reaches.
 *
 * - `hull`: one convex hull for each discrete state. A bound that keeps growing is widened to the
 *   next constant of the code.
 * - `ordered`: like `hull`, with a separate zone for each order of related times and counters.
 * - `extrapolated`: every zone, without the bounds beyond the largest constant.
 * - `exact`: every zone as it is.
 */
export const precisions = ['hull', 'ordered', 'extrapolated', 'exact'] as const;

/**
 * How coarsely the search stores zones while it explores them, from `hull` to `exact`: see
 * {@link precisions}.
 */
export type Precision = (typeof precisions)[number];

/**
 * A node of the zone graph: a discrete state with a zone, and the step by which the search has
 * reached it.
 */
export interface ZoneNode {
  readonly discrete: DiscreteState;
  readonly zone: Zone;
  /**
   * The node of the zone graph from which the search has reached this one. Undefined for the node
   * at which it starts.
   */
  readonly parent: ZoneNode | undefined;
  /** The index of the edge that leads here, among the edges of `parent`. */
  readonly via: number;
  /**
   * The earlier nodes of the zone graph that this node has replaced, because its zone includes
   * theirs.
   */
  readonly merged: readonly ZoneNode[];
}

/**
 * A node of the zone graph whose data lies in the typed arrays of a `ZoneStore`. There can be
 * millions of nodes, so these objects are made on demand.
 */
export class StoredNode implements ZoneNode {
  readonly index: number;
  readonly discrete: DiscreteState;
  readonly zone: Zone;
  readonly #store: ZoneStore;

  constructor(store: ZoneStore, index: number, discrete: DiscreteState, zone: Zone) {
    this.#store = store;
    this.index = index;
    this.discrete = discrete;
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
 * The columns of the row of integers that stores a node of the zone graph. `older` is the index of
 * the next older node with the same discrete state, or 0 at the end of that list. When a node with
 * a larger zone replaces a node, the replaced node moves to the list that starts at the new node's
 * `merged`, and its `older` is stored with all bits inverted.
 */
const Column = {
  discrete: 0,
  zone: 1,
  parent: 2,
  via: 3,
  group: 4,
  older: 5,
  merged: 6,
  raises: 7,
  count: 8,
} as const;
/**
 * The nodes of the zone graph are stored in blocks of `2 ** blockBits` nodes, so that the store
 * grows without copying.
 */
const blockBits = 12;

/**
 * Delays the widening of a growing bound between times, because the bound may still settle at a sum
 * of delays. Each time the bound grows, its score rises by `timeout` if the step is a timeout, and
 * otherwise by `other`. At the score `max`, the bound jumps to the next constant that the model's
 * code uses, such as the length of a lease.
 */
const wideningDelay = { timeout: 8, other: 1, max: 32 };

/**
 * `isConverging` only draws conclusions once the queue has reached this length. A shorter queue
 * varies too much.
 */
const convergingFrontierMin = 100;

/**
 * The search seems to near its end if the queue has shrunk below `frontierShare` of its peak, and
 * the number of queued zones has grown by less than the factor `growthMax` since that peak.
 */
const convergence = { frontierShare: 0.9, growthMax: 4 };

/**
 * Roughly how many microseconds it takes to test whether one zone includes another, to look a zone
 * up, and to store a new zone.
 */
const workOf = { inclusionTest: 1 / 25, offer: 0.3, newZone: 1 };

/**
 * Roughly how many entries of a zone's matrix are handled in a microsecond, when a zone is looked
 * up, stored or merged.
 */
const boundsPerWork = { offer: 80, newZone: 30, merge: 200 };

/** Roughly how many bytes a zone takes, and how many more for each of its bounds. */
const bytesOf = { zone: 100, bound: 8 };

/**
 * Stores the zones that a search has reached, widened as far as its `Precision` says, and queues
 * the new ones.
 */
export class ZoneStore {
  /** The number of stored zones, without those that a larger zone has replaced. */
  count = 0;
  /**
   * How many zones were passed to {@link add}, including those that a stored zone included already.
   */
  offered = 0;
  /** An estimate of the microseconds spent on storing and comparing zones. */
  work = 0;
  #zoneBytes = 0;
  /**
   * The artificial node of the zone graph at which the search starts. Its edges lead to the initial
   * states.
   */
  readonly root: StoredNode;
  readonly #precision: Precision;
  readonly #steps: SymbolicSteps;
  readonly #graph: ZoneGraph;
  /**
   * The nodes of the zone graph as rows of integers, in the order in which they were queued.
   * `Column` describes a row.
   */
  readonly #blocks: Int32Array[] = [];
  #queued = 0;
  /** For the id of each discrete state, the index of its newest node, or 0 if it has none. */
  readonly #newest = new IntList();
  /**
   * Each distinct zone, stored once, because many discrete states have equal zones. `#zoneNumbers`
   * finds the index by a hash.
   */
  readonly #zones: Zone[] = [];
  readonly #zoneNumbers = new Map<number, number>();
  readonly #groups = new Map<string, number>();
  /**
   * Each bound of a zone has a score that rises when the bound grows, and that says when to widen
   * it: see `wideningDelay`. This stores each distinct list of scores once. A list alternates
   * between the index of a bound and its score.
   */
  readonly #raises = new IdLists();
  #lastRaises = this.#raises.numberOf([]);
  readonly #handedOut = new Map<number, StoredNode>();
  #head = 0;
  /** The longest queue so far, and the number of zones that had been queued by then. */
  #peak = { frontier: 0, queued: 0 };
  #scales: { readonly key: number; readonly time: Scale; readonly counter: Scale } | undefined;
  /**
   * To keep their number finite, zones drop the bounds beyond a limit that follows from the
   * constants in the code. For times and for counters, this is the lowest limit that was in force
   * when a bound was dropped.
   */
  readonly #extrapolatedAt = { time: Infinity, counter: Infinity };

  constructor(precision: Precision, steps: SymbolicSteps, graph: ZoneGraph) {
    this.#precision = precision;
    this.#steps = steps;
    this.#graph = graph;
    this.root = this.nodeAt(this.#append(steps.waits.start));
  }

  /**
   * The stored nodes of the zone graph, without those that a node with a larger zone has replaced.
   */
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
      this.#graph.discreteStates.stateAt(this.read(index, Column.discrete)),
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

  /**
   * Whether the search seems to near its end: the queue is shorter than at its longest, and that
   * peak is recent.
   */
  get isConverging(): boolean {
    const { frontier, queued } = this.#peak;
    return (
      frontier >= convergingFrontierMin &&
      this.frontier < convergence.frontierShare * frontier &&
      this.#queued < convergence.growthMax * queued
    );
  }

  /**
   * Whether the zones must be explored again. The search drops a zone's bounds beyond the largest
   * constant in the code, and it has found a larger constant since it dropped some.
   */
  get isOutdated(): boolean {
    const { time, counter } = this.#currentScales();
    return time.limit > this.#extrapolatedAt.time || counter.limit > this.#extrapolatedAt.counter;
  }

  /**
   * Takes the next node of the zone graph from the queue of nodes to expand. It skips those that a
   * node with a larger zone has replaced. Undefined if the queue is empty.
   */
  next(): StoredNode | undefined {
    while (this.frontier > 0 && this.read(this.#head, Column.older) < 0) this.#head += 1;
    if (this.frontier === 0) return undefined;
    this.#head += 1;
    return this.nodeAt(this.#head - 1);
  }

  /**
   * Finds a node of the zone graph that has this discrete state, and whose zone includes `zone`.
   * Repeated calls return the same object for the same node.
   */
  nodeAround(discrete: DiscreteState, zone: Zone): ZoneNode | undefined {
    const index = this.#indexAround(discrete, zone);
    return index === 0
      ? undefined
      : this.#handedOut.getOrInsertComputed(index, () => this.nodeAt(index));
  }

  #indexAround({ id }: DiscreteState, zone: Zone): number {
    let index = this.#newest.at(id);
    for (
      ;
      index !== 0 && !includesZone(this.#zoneAt(index), zone);
      index = this.read(index, Column.older)
    )
      this.work += workOf.inclusionTest;
    return index;
  }

  /**
   * Stores the zone that an edge has reached, and returns the index of its new node. Undefined if a
   * stored zone includes it.
   */
  add(reached: Zone, edge: ZoneEdge, parent: StoredNode, via: number): number | undefined {
    const discrete = edge.target;
    this.offered += 1;
    this.work += workOf.offer + reached.length / boundsPerWork.offer;
    if (this.#indexAround(discrete, reached) !== 0) return undefined;
    this.work += workOf.newZone + reached.length / boundsPerWork.newZone;
    const isHull = this.#precision === 'hull' || this.#precision === 'ordered';
    let zone = this.#precision === 'exact' ? reached : this.#extrapolated(discrete, reached);
    const group = isHull
      ? this.#groups.getOrInsertComputed(this.#groupOf(discrete, zone), () => this.#groups.size)
      : 0;
    let merged = 0;
    this.#lastRaises = 0;
    for (let kept = 0, old = this.#newest.at(discrete.id), older; old !== 0; old = older) {
      older = this.read(old, Column.older);
      this.work += reached.length / boundsPerWork.merge;
      if (!isHull) zone = convexUnion(this.#zoneAt(old), zone) ?? zone;
      else if (this.read(old, Column.group) === group) zone = this.#widened(old, zone, edge);
      if (includesZone(zone, this.#zoneAt(old))) {
        if (kept === 0) this.#newest.set(discrete.id, older);
        else this.#write(kept, Column.older, older);
        this.#write(old, Column.older, ~merged);
        merged = old;
        this.count -= 1;
      } else kept = old;
    }
    const index = this.#append(zone);
    this.#write(index, Column.discrete, discrete.id);
    this.#write(index, Column.parent, parent.index);
    this.#write(index, Column.via, via);
    this.#write(index, Column.group, group);
    this.#write(index, Column.older, this.#newest.at(discrete.id));
    this.#write(index, Column.merged, merged);
    this.#write(index, Column.raises, this.#lastRaises);
    this.#newest.set(discrete.id, index);
    this.count += 1;
    if (this.frontier > this.#peak.frontier)
      this.#peak = { frontier: this.frontier, queued: this.#queued };
    return index;
  }

  /**
   * Adds a node to the zone graph and to the queue of nodes to expand, and returns the node's
   * index. Only its zone is set: the caller fills in the rest.
   */
  #append(zone: Zone): number {
    let hash = 0;
    for (let at = 0; at < zone.length; at += 1)
      hash = (Math.imul(hash, 1_000_003) + (zone[at] === Infinity ? 7919 : zone[at]!)) | 0;
    let number = this.#zoneNumbers.get(hash) ?? 0;
    const known = this.#zones[number];
    if (known?.length !== zone.length || !includesZone(known, zone) || !includesZone(zone, known)) {
      number = this.#zones.push(zone) - 1;
      this.#zoneNumbers.set(hash, number);
      this.#zoneBytes += bytesOf.zone + bytesOf.bound * zone.length;
    }
    this.#blocks[this.#queued >> blockBits] ??= new Int32Array(Column.count << blockBits);
    this.#write(this.#queued, Column.zone, number);
    this.#queued += 1;
    return this.#queued - 1;
  }

  /**
   * A key that is equal for the zones which may be merged into their convex hull. Such zones agree
   * on which deadlines have passed. With the precision `ordered`, they also agree on the order of
   * variables that the code may compare.
   */
  #groupOf(discrete: DiscreteState, zone: Zone): string {
    const n = dimensionOf(zone);
    let group = '';
    for (const { clock, end, slack } of discrete.layout.deadlines)
      if (zone[end * n + clock]! < -slack) group += `${end} ${clock},`;
    if (this.#precision === 'hull') return group;
    const { variables } = discrete;
    for (let i = nowIndex + 1; i < n; i += 1) {
      for (let j = nowIndex + 1; j < i; j += 1) {
        if (this.#steps.fields.areRelated(variables[i]!, variables[j]!))
          group += '?<>='[Number(zone[i * n + j]! <= 0) + 2 * Number(zone[j * n + i]! <= 0)]!;
      }
    }
    return group;
  }

  #extrapolated({ variables }: DiscreteState, zone: Zone): Zone {
    const n = variables.length;
    const scales = this.#currentScales();
    let bounds: number[] | undefined;
    for (let i = 0; i < n; i += 1) {
      const { limit } = variables[i]!.kind === 'time' ? scales.time : scales.counter;
      for (let at = i * n; at < (i + 1) * n; at += 1) {
        const most = zone[at]!;
        if (most !== Infinity && Math.abs(most) > limit) {
          bounds ??= zone.slice();
          bounds[at] = most > 0 ? Infinity : -limit;
        }
      }
    }
    if (bounds === undefined) return zone;
    for (const kind of ['time', 'counter'] as const)
      this.#extrapolatedAt[kind] = Math.min(this.#extrapolatedAt[kind], scales[kind].limit);
    return closeBounds(bounds);
  }

  /**
   * The convex hull of the stored zone at `index` and a new zone, with the bounds that keep growing
   * widened. Each bound has a score for how often it has grown, and the new scores are left in
   * `#lastRaises`.
   */
  #widened(
    index: number,
    zone: Zone,
    { target: { variables }, effect: { action } }: ZoneEdge,
  ): Zone {
    const old = this.#zoneAt(index);
    const hull = convexHull(old, zone);
    const scales = this.#currentScales();
    const before = this.#raises.listOf(this.read(index, Column.raises));
    const raises: number[] = [];
    const raise =
      wideningDelay[typeof action !== 'number' && action.kind === 'timeout' ? 'timeout' : 'other'];
    let hasJumped = false;
    for (let at = 0, next = 0; at < hull.length; at += 1) {
      let earlier = 0;
      if (next < before.length && before[next] === at) {
        earlier = before[next + 1]!;
        next += 2;
      }
      const amount = hull[at] === old[at] ? earlier : Math.min(earlier + raise, wideningDelay.max);
      if (amount > 0) raises.push(at, amount);
      if (hull[at] === old[at]) continue;
      const { kind } = variables[at % variables.length]!;
      if (kind === 'time' && amount < wideningDelay.max) continue;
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
      // The second argument is the largest difference between two times that the code is expected
      // to test: twice its longest duration, plus two round trips of a message. Zones relax or drop
      // the bounds beyond it.
      time: scaleOf(times, 2 * Math.max(...times) + 4 * delayMax + 1),
      counter: scaleOf([0, 1, ...counter], Math.max(1, ...counter) + 1),
    };
    return this.#scales;
  }
}

/**
 * The constants of the code, for either times or counters. A growing bound of a zone is widened to
 * the next of `constants`, and a bound beyond `limit` is relaxed or dropped.
 */
interface Scale {
  /**
   * The values to which a growing bound of a zone may be raised when the zone is widened, in
   * ascending order.
   */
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
