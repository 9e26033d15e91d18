import { longer } from '../../engine/explore/transition-system.ts';

/** The node of a decision diagram that stands for the empty set. */
export const none = 0;
/**
 * The terminal node of a decision diagram, at which all paths end. As a set, it has one member: the
 * empty list of values, since no variable is left.
 */
export const unit = 1;

/** Thrown when the diagrams would need more memory than they may have. */
export class DiagramsFull extends Error {}

/** Limits on the memory that decision diagrams use. Only tests set other fields than `bytesMax`. */
export interface DiagramLimits {
  readonly bytesMax: number;
  /** The maximum number of cached results, a power of 2. */
  readonly cachedMax?: number | undefined;
  /** Garbage is never collected while the diagrams have fewer edges than about this number. */
  readonly edgesMin?: number | undefined;
  /**
   * Garbage is collected when the number of edges has grown by this factor since the last
   * collection.
   */
  readonly growth?: number | undefined;
}

/**
 * The keys under which the operations of this file cache their results. Other operations get their
 * keys from `newKeys`.
 */
const unionKey = 1;
const minusKey = 2;
const intersectionKey = 3;
const valuesKey = 4;
const firstFreeKey = 5;

/**
 * A sentinel that is greater than the value of any edge. It stands in once a node's edges are used
 * up.
 */
const noValue = 0x3fff_ffff;

/**
 * Work is counted in cache lookups. Making a node counts as this many lookups for every 128 of its
 * edges.
 */
const lookupsPerWideNode = 64;

/**
 * The array of edges grows by this factor when it is full. It is the largest array, so doubling
 * would waste memory.
 */
const edgesGrowth = 1.5;

/**
 * The bytes of a diagram node without its edges: four integers, and the size of the set that it
 * stands for.
 */
const nodeBytes = 24;

/**
 * Sets of integer tuples as multi-valued decision diagrams.
 *
 * A set is a node. A node has an edge for each first value of its tuples, which leads to the set of
 * their remaining values. Equal sets are the same node, so sets share their common parts, and `===`
 * compares them. The nodes for one position of the tuples form a *level*. Level 0, for the first
 * position, is at the top.
 *
 * Cost: an operation takes at most one step for each pair of nodes, however many tuples the sets
 * have.
 * Source: Kam, Villa, Brayton & Sangiovanni-Vincentelli, "Multi-valued Decision Diagrams", 1998.
 */
export class Diagrams {
  /**
   * The edges of all nodes, each a value and a child, sorted by value. The array is replaced when
   * it grows, but a reference to the old array stays valid for the nodes in it until garbage is
   * collected.
   */
  edges = new Int32Array(1024);
  /**
   * How often garbage has been collected. A change tells a caller that the nodes which it remembers
   * may be invalid.
   */
  collections = 0;
  /**
   * The bytes that the diagrams may use. The search lowers this limit when its other parts need
   * more memory.
   */
  bytesMax: number;
  /**
   * For each diagram node, the number of members, such as states, in the set that it stands for.
   * Numbers beyond 2^53 are rounded.
   */
  #sizes = new Float64Array(256);
  /**
   * Four integers for each node, in one cache line: the start and end of its edges, its hash, and 1
   * if {@link isSaturated} is true for it.
   */
  #nodes = new Int32Array(1024);
  #edgesEnd = 0;
  #nodesEnd = 2;
  #freeNodes: number[] = [];
  /**
   * The unique table: a hash table of all nodes, with linear probing. It ensures that equal sets
   * are the same node.
   */
  #unique = new Int32Array(1024);
  /**
   * The cache of operations, with four integers for each entry: a key, two operands and the result.
   * A new entry replaces the one with the same hash.
   */
  #cache: Int32Array;
  #storedCount = 0;
  /**
   * How often the cache of operations was read. The time of all operations is about proportional to
   * this count.
   */
  lookups = 0;
  #nextKey = firstFreeKey;
  /** The edges of the nodes that are being built. */
  #stack = new Int32Array(1024);
  #top = 0;
  readonly #growth: number;
  readonly #cachedMax: number;
  readonly #edgesMin: number;
  #collectAt: number;

  constructor({ bytesMax, cachedMax = 2 ** 23, edgesMin = 2 ** 24, growth = 2 }: DiagramLimits) {
    this.bytesMax = bytesMax;
    this.#growth = growth;
    // A cached result takes 16 bytes, and an edge 8. So these limits give the cache at most a
    // quarter of the memory, and start collecting garbage once the edges take at most an eighth.
    this.#cachedMax = Math.min(cachedMax, bytesMax / 64);
    this.#edgesMin = Math.min(edgesMin, bytesMax / 64);
    this.#collectAt = this.#edgesMin;
    this.#cache = new Int32Array(4 * Math.min(cachedMax, 1024));
    this.#sizes[unit] = 1;
    this.markSaturated(none);
    this.markSaturated(unit);
  }

  /** The index of the first edge of a node in {@link edges}. */
  start(node: number): number {
    return this.#nodes[4 * node]!;
  }

  /** The index in {@link edges} after the last edge of a node. */
  end(node: number): number {
    return this.#nodes[4 * node + 1]!;
  }

  /**
   * Whether a node is known to be saturated: its set is closed under all steps that involve only
   * the node's variable and the variables below it in the diagram.
   */
  isSaturated(node: number): boolean {
    return this.#nodes[4 * node + 3] === 1;
  }

  markSaturated(node: number): void {
    this.#nodes[4 * node + 3] = 1;
  }

  /** The number of nodes, including garbage. */
  get nodeCount(): number {
    return this.#nodesEnd - 2 - this.#freeNodes.length;
  }

  /** The memory for nodes and cached results. */
  get bytes(): number {
    const tables = this.edges.length + this.#unique.length + this.#cache.length;
    return 4 * tables + nodeBytes * this.#sizes.length;
  }

  /**
   * Begins a node. {@link push} its edges in the order of their values, and pass the result to
   * {@link make}.
   */
  begin(): number {
    return this.#top;
  }

  /** Adds an edge to the node that was begun last, unless `child` is the empty set. */
  push(value: number, child: number): void {
    if (child === none) return;
    if (this.#top === this.#stack.length) this.#stack = longer(this.#stack, 0);
    this.#stack[this.#top++] = value;
    this.#stack[this.#top++] = child;
  }

  /**
   * Finishes a node with the edges that were pushed since {@link begin} returned `base`. An equal
   * node is reused.
   *
   * @throws DiagramsFull if a new node would exceed `bytesMax`.
   */
  make(base: number): number {
    // Making a node with many edges takes as long as many lookups, so it counts as such.
    this.lookups += lookupsPerWideNode * ((this.#top - base) >> 8);
    const { edges } = this;
    const stack = this.#stack;
    const length = this.#top - base;
    this.#top = base;
    if (length === 0) return none;
    let hash = length;
    for (let at = base; at < base + length; at += 2) hash = mix(hash, stack[at]!, stack[at + 1]!);
    const unique = this.#unique;
    const mask = unique.length - 1;
    let place = hash & mask;
    for (; unique[place] !== none; place = (place + 1) & mask) {
      const node = unique[place]!;
      const start = this.start(node);
      if (this.#nodes[4 * node + 2] !== hash || this.end(node) !== start + length) continue;
      let same = 0;
      while (same < length && edges[start + same] === stack[base + same]) same += 1;
      if (same === length) return node;
    }
    const node = this.#newNode(base, length);
    this.#nodes[4 * node + 2] = hash;
    unique[place] = node;
    if (2 * this.nodeCount > mask) this.#rehash(2 * unique.length);
    return node;
  }

  #newNode(base: number, length: number): number {
    const start = this.#edgesEnd;
    if (start + length > this.edges.length) {
      const needed = Math.ceil(edgesGrowth * (start + length));
      this.#require(4 * needed);
      const edges = new Int32Array(needed);
      edges.set(this.edges);
      this.edges = edges;
    }
    if (this.#nodesEnd === this.#sizes.length) this.#growNodes();
    const node = this.#freeNodes.pop() ?? this.#nodesEnd++;
    let size = 0;
    for (let at = 0; at < length; at += 2) {
      const child = this.#stack[base + at + 1]!;
      this.edges[start + at] = this.#stack[base + at]!;
      this.edges[start + at + 1] = child;
      size += this.#sizes[child]!;
    }
    this.#nodes[4 * node] = start;
    this.#edgesEnd = start + length;
    this.#nodes[4 * node + 1] = this.#edgesEnd;
    this.#nodes[4 * node + 3] = 0;
    this.#sizes[node] = size;
    return node;
  }

  #growNodes(): void {
    this.#require(2 * nodeBytes * this.#sizes.length);
    this.#nodes = longer(this.#nodes, 0);
    const sizes = new Float64Array(2 * this.#sizes.length);
    sizes.set(this.#sizes);
    this.#sizes = sizes;
  }

  #rehash(length: number): void {
    this.#require(4 * length);
    const unique = new Int32Array(length);
    for (let node = 2; node < this.#nodesEnd; node += 1) {
      if (this.end(node) === 0) continue;
      let place = this.#nodes[4 * node + 2]! & (length - 1);
      while (unique[place] !== none) place = (place + 1) & (length - 1);
      unique[place] = node;
    }
    this.#unique = unique;
  }

  #require(moreBytes: number): void {
    if (this.bytes + moreBytes > this.bytesMax) throw new DiagramsFull();
  }

  /**
   * Reserves `count` consecutive keys, and returns the first. A key identifies an operation, such
   * as union, in the cache that all operations on diagrams share.
   */
  newKeys(count = 1): number {
    this.#nextKey += count;
    return this.#nextKey - count;
  }

  /** The cached result of the operation `key` on two operands, or -1 if it isn't cached. */
  cached(key: number, one: number, other: number): number {
    this.lookups += 1;
    const cache = this.#cache;
    const at = placeOf(key, one, other) & (cache.length - 4);
    const isHit = cache[at] === key && cache[at + 1] === one && cache[at + 2] === other;
    return isHit ? cache[at + 3]! : -1;
  }

  /** Caches the result of an operation, and returns it. */
  store(key: number, one: number, other: number, result: number): number {
    this.#storedCount += 1;
    if (4 * this.#storedCount > this.#cache.length) this.#growCache();
    this.#put(key, one, other, result);
    return result;
  }

  #put(key: number, one: number, other: number, result: number): void {
    const cache = this.#cache;
    const at = placeOf(key, one, other) & (cache.length - 4);
    cache[at] = key;
    cache[at + 1] = one;
    cache[at + 2] = other;
    cache[at + 3] = result;
  }

  #growCache(): void {
    const old = this.#cache;
    this.#storedCount = 0;
    if (old.length / 2 > this.#cachedMax || this.bytes + 8 * old.length > this.bytesMax) return;
    this.#cache = new Int32Array(2 * old.length);
    for (let at = 0; at < old.length; at += 4) {
      if (old[at] !== 0) this.#put(old[at]!, old[at + 1]!, old[at + 2]!, old[at + 3]!);
    }
  }

  /**
   * Whether the number of edges has grown enough since the last garbage collection to make another
   * one worthwhile.
   */
  get hasGarbage(): boolean {
    return this.#edgesEnd > this.#growth * this.#collectAt;
  }

  /**
   * Collects garbage: frees all nodes that the sets in `roots` don't use, and empties the cache.
   * The other nodes keep their numbers.
   */
  collect(roots: Iterable<number>): void {
    const { edges } = this;
    const isUsed = new Uint8Array(this.#nodesEnd).fill(1, 0, 2);
    let length = 0;
    const mark = (node: number): void => {
      if (isUsed[node] === 1) return;
      isUsed[node] = 1;
      length += this.end(node) - this.start(node);
      for (let at = this.start(node); at < this.end(node); at += 2) mark(edges[at + 1]!);
    };
    for (const root of roots) mark(root);
    this.edges = new Int32Array(length);
    this.#edgesEnd = 0;
    this.#freeNodes = [];
    for (let node = 2; node < this.#nodesEnd; node += 1) {
      const start = this.start(node);
      const end = this.end(node);
      this.#nodes[4 * node] = this.#edgesEnd;
      if (isUsed[node] === 0) this.#freeNodes.push(node);
      else for (let at = start; at < end; at += 1) this.edges[this.#edgesEnd++] = edges[at]!;
      this.#nodes[4 * node + 1] = isUsed[node] === 0 ? 0 : this.#edgesEnd;
    }
    this.#rehash(this.#unique.length);
    this.#cache.fill(0);
    this.#collectAt = Math.max(this.#edgesMin, length);
    this.collections += 1;
  }

  /**
   * The union of two sets. If both are marked as saturated (closed under the steps on their
   * variables), so is the result.
   */
  union(one: number, other: number): number {
    if (one === none || one === other) return other;
    if (other === none) return one;
    if (one > other) return this.union(other, one);
    const known = this.cached(unionKey, one, other);
    if (known >= 0) return known;
    const { edges } = this;
    const base = this.#top;
    const oneEnd = this.end(one);
    const otherEnd = this.end(other);
    let i = this.start(one);
    let j = this.start(other);
    while (i < oneEnd || j < otherEnd) {
      const left = i < oneEnd ? edges[i]! : noValue;
      const right = j < otherEnd ? edges[j]! : noValue;
      if (left < right) this.push(left, edges[i + 1]!);
      else if (right < left) this.push(right, edges[j + 1]!);
      else this.push(left, this.union(edges[i + 1]!, edges[j + 1]!));
      if (left <= right) i += 2;
      if (right <= left) j += 2;
    }
    const result = this.make(base);
    if (this.isSaturated(one) && this.isSaturated(other)) this.markSaturated(result);
    return this.store(unionKey, one, other, result);
  }

  /** The set difference: the members of `one`, such as states, that aren't in `other`. */
  minus(one: number, other: number): number {
    if (one === none || one === other) return none;
    if (other === none) return one;
    const known = this.cached(minusKey, one, other);
    if (known >= 0) return known;
    const rest = this.mapped(one, (value, child) => this.minus(child, this.child(other, value)));
    return this.store(minusKey, one, other, rest);
  }

  /**
   * The members, such as states, that are in both sets. It is faster if the first set is the
   * smaller one.
   */
  intersection(one: number, other: number): number {
    if (one === none || one === other) return one;
    if (other === none) return none;
    const known = this.cached(intersectionKey, one, other);
    if (known >= 0) return known;
    const common = this.mapped(one, (value, child) =>
      this.intersection(child, this.child(other, value)),
    );
    return this.store(intersectionKey, one, other, common);
  }

  /**
   * A copy of a node in which `childFor` gives the child of each edge. Edges to the empty set are
   * left out.
   */
  mapped(node: number, childFor: (value: number, child: number) => number): number {
    const { edges } = this;
    const base = this.#top;
    let isSame = true;
    for (let at = this.start(node), end = this.end(node); at < end; at += 2) {
      const child = childFor(edges[at]!, edges[at + 1]!);
      isSame &&= child === edges[at + 1];
      this.push(edges[at]!, child);
    }
    if (!isSame) return this.make(base);
    this.#top = base;
    return node;
  }

  /** Visits the edges of a node. */
  forEach(node: number, visit: (value: number, child: number) => void): void {
    const { edges } = this;
    for (let at = this.start(node), end = this.end(node); at < end; at += 2) {
      visit(edges[at]!, edges[at + 1]!);
    }
  }

  /**
   * The node to which the edge with this value leads, or the empty set if the node has no such
   * edge.
   */
  child(node: number, value: number): number {
    const { edges } = this;
    let low = this.start(node);
    let high = this.end(node);
    while (low < high) {
      const middle = ((low + high) >>> 2) << 1;
      if (edges[middle] === value) return edges[middle + 1]!;
      if (edges[middle]! < value) low = middle + 2;
      else high = middle;
    }
    return none;
  }

  /**
   * The values that the variable at `index` has in the members of the set `node`, as a diagram with
   * a single variable. For {[1, 5], [2, 7]} and the index 1, that is {[5], [7]}.
   */
  valuesAt(node: number, index: number): number {
    let values = this.cached(valuesKey, node, index);
    if (values >= 0) return values;
    if (index === 0)
      return this.store(
        valuesKey,
        node,
        index,
        this.mapped(node, () => unit),
      );
    values = none;
    for (let at = this.start(node); at < this.end(node); at += 2) {
      values = this.union(values, this.valuesAt(this.edges[at + 1]!, index - 1));
    }
    return this.store(valuesKey, node, index, values);
  }

  /**
   * Makes the set whose only member is `tuple`, a list with one value for each diagram variable,
   * such as a state.
   */
  single(tuple: readonly number[]): number {
    return tuple.reduceRight((child, value) => {
      const base = this.#top;
      this.push(value, child);
      return this.make(base);
    }, unit);
  }

  /**
   * Whether a set contains `tuple`, a list with one value for each diagram variable, such as a
   * state.
   */
  has(set: number, tuple: readonly number[]): boolean {
    return tuple.reduce((node, value) => this.child(node, value), set) === unit;
  }

  /**
   * The lexicographically smallest member of a set, as a list with one value for each diagram
   * variable. The set must not be empty.
   */
  first(set: number): number[] {
    const tuple = [];
    for (let node = set; node !== unit; node = this.edges[this.start(node) + 1]!) {
      tuple.push(this.edges[this.start(node)]!);
    }
    return tuple;
  }

  /** The number of members of a set, such as states, rounded beyond 2^53. */
  size(set: number): number {
    return this.#sizes[set]!;
  }

  /** The exact number of members of a set, such as states. */
  count(set: number): bigint {
    const counts = new Map<number, bigint>();
    const countOf = (node: number): bigint => {
      if (Number.isSafeInteger(this.size(node))) return BigInt(this.size(node));
      let sum = counts.get(node) ?? 0n;
      if (sum === 0n)
        this.forEach(node, (_, child) => {
          sum += countOf(child);
        });
      counts.set(node, sum);
      return sum;
    };
    return countOf(set);
  }
}

/**
 * The hash of an entry in the cache. Nodes that were made together are often used together, so the
 * hash puts their results next to each other in memory.
 */
function placeOf(key: number, one: number, other: number): number {
  return mix(key, one >> 2, other) ^ ((one & 3) << 2);
}

function mix(a: number, b: number, c: number): number {
  let hash = Math.imul(a, 0x9e37_79b1) ^ Math.imul(b, 0x85eb_ca6b);
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b_3c6d) ^ Math.imul(c, 0xc2b2_ae35);
  hash = Math.imul(hash ^ (hash >>> 13), 0x297a_2d39);
  return hash ^ (hash >>> 16);
}
