/**
 * The nodes of one round. A node has a place for each process, and the union of the messages and
 * observations of all paths to it. It is expanded again whenever these sets grow. In a search
 * without unions, paths with different sets lead to different nodes.
 */
import { IntList } from '../../engine/explore/int-list.ts';
import { absent, PairMap } from '../../engine/explore/pair-map.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import type { RoundStep } from './local-steps.ts';
import { awakePlace, RoundMoves, type RoundMove } from './round-moves.ts';
import type { RoundSearch } from './round-search.ts';
import { TupleTable } from './tuple-table.ts';

/** The search pauses after this many expansions, or so many new moves and results of invariants. */
const perSlice = { expansions: 2000, computed: 300 };

/** Finds all nodes of one round, and checks the invariants and the properties of pairs in them. */
export class RoundNodes {
  readonly moves: RoundMoves;
  /** The key of each node, then its inboxes and its observations, then whether it is queued. */
  readonly table: TupleTable;
  /** Once the round has ended: for each node, the node in which the next round begins. */
  readonly exits = new IntList();
  /** The nodes from this number on were never expanded, so no path leads through them yet. */
  expandedCount = 0;
  readonly #search: RoundSearch;
  readonly #width: number;
  /** Room for a node's key: its places, and without unions also the sets with which it is reached. */
  readonly #key: Int32Array;
  #queue = new IntList();
  /** The view of each place, plus one. */
  readonly #views = new IntList();
  readonly #viewTuple: Int32Array;
  /** The effects and sets of observations that have no conflict. */
  readonly #compatible = new PairMap();

  constructor(search: RoundSearch, round: number, classes: readonly (readonly number[])[]) {
    this.#search = search;
    this.#width = search.steps.processCount;
    this.moves = new RoundMoves(search, round, classes);
    this.#key = new Int32Array(search.hasUnions ? this.#width : 2 * this.#width + 1);
    this.table = new TupleTable(this.#key.length, this.#width + 2);
    this.#viewTuple = new Int32Array(this.#width);
  }

  get bytes(): number {
    return this.table.bytes + this.moves.bytes + this.exits.bytes + this.#queue.bytes;
  }

  placesOf(node: number): Int32Array {
    return this.table.read(node, new Int32Array(this.#width));
  }

  /** The inbox of each process, and then the observations. */
  setsOf(node: number): Int32Array {
    return this.table.read(node, new Int32Array(this.#width + 1), this.#key.length);
  }

  /** The node to which {@link reach} would lead, or -1 if there is none yet. */
  find(places: Int32Array, sets: Int32Array, adds: Int32Array): number {
    return this.table.find(this.#keyOf(places, sets, adds));
  }

  #keyOf(places: Int32Array, sets: Int32Array, adds: Int32Array): Int32Array {
    if (this.#search.hasUnions) return places;
    this.#key.set(places);
    for (let at = 0; at < sets.length; at += 1)
      this.#key[this.#width + at] = this.#search.sets.union(sets[at]!, adds[at]!);
    return this.#key;
  }

  /** Adds the unions of `sets` and `adds` to the node with these places, and returns that node. */
  reach(places: Int32Array, sets: Int32Array, adds: Int32Array): number {
    const { table } = this;
    const numberSets = this.#search.sets;
    const known = table.count;
    const node = table.add(this.#keyOf(places, sets, adds));
    const { cells } = table;
    const first = node * table.rowLength + this.#key.length;
    let hasGrown = node === known;
    for (let at = 0; at < sets.length; at += 1) {
      const before = cells[first + at]!;
      const after = numberSets.union(before, numberSets.union(sets[at]!, adds[at]!));
      cells[first + at] = after;
      hasGrown ||= after !== before;
    }
    if (hasGrown && cells[first + sets.length] === 0) {
      cells[first + sets.length] = 1;
      this.#queue.push(node);
    }
    if (node === known) this.#checkInvariants(node, places);
    return node;
  }

  /** Expands nodes until none has grown, or until the search has to start again. */
  *explore(): Pausable<void> {
    const search = this.#search;
    const places = new Int32Array(this.#width);
    const sets = new Int32Array(this.#width + 1);
    let computedBefore = 0;
    while (this.#queue.length > 0) {
      const queue = this.#queue.all;
      this.#queue = new IntList();
      for (const node of queue) {
        this.table.cells[(node + 1) * this.table.rowLength - 1] = 0;
        this.table.read(node, sets, this.#key.length);
        this.#expand(node, this.table.read(node, places), sets);
        search.expansionCount += 1;
        const computed = this.moves.all.length + search.claims.evaluationCount;
        const hasComputed = computed > computedBefore + perSlice.computed;
        if (!hasComputed && search.expansionCount % perSlice.expansions !== 0) continue;
        computedBefore = computed;
        yield;
        if (search.isOutdated) return;
      }
    }
  }

  /** Adds the replies of all processes to `sets`, and then the replies to these replies. */
  saturate(places: Int32Array, sets: Int32Array): void {
    const { moves } = this;
    const numberSets = this.#search.sets;
    for (let hasGrown = true; hasGrown;) {
      hasGrown = false;
      for (let process = 0; process < places.length; process += 1) {
        const list = moves.listOf(places[process]!, sets[process]!);
        for (let to = 0; to < places.length; to += 1) {
          const more = numberSets.union(sets[to]!, moves.lists.at(list + 1 + to));
          hasGrown ||= more !== sets[to];
          sets[to] = more;
        }
      }
    }
  }

  #expand(node: number, places: Int32Array, sets: Int32Array): void {
    const { moves } = this;
    const width = this.#width;
    this.expandedCount = Math.max(this.expandedCount, node + 1);
    this.saturate(places, sets);
    this.table.cells.set(sets, node * this.table.rowLength + this.#key.length);
    for (let process = 0; process < width; process += 1) {
      const place = places[process]!;
      const list = moves.listOf(place, sets[process]!);
      const first = list + 1 + width;
      const end = first + moves.lists.at(list);
      for (let at = first; at < end; at += 1) {
        const move = moves.all[moves.lists.at(at)]!;
        if (move.adds[width] !== 0) this.#checkPairs(node, sets[width]!, move);
        places[process] = awakePlace(move.to);
        this.reach(places, sets, move.adds);
      }
      places[process] = place;
      this.#search.moveCount += end - first;
    }
  }

  /**
   * Checks the states just outside the user's bounds, as the plain search does: those that one more
   * step of a process can lead to.
   */
  *checkBorder(): Pausable<void> {
    const search = this.#search;
    const { reading } = search.claims;
    const places = new Int32Array(this.#width);
    const stepsByPlace = new Map<number, readonly RoundStep[]>();
    const stepsFrom = (place: number) => {
      const all = this.moves.membersOf(place).flatMap((local) => search.stepsOutFrom(local));
      const byKind = new Map(
        all.map((one) => [`${reading.viewOf(one.to)} ${one.effects.observes.join()}`, one]),
      );
      for (const { effects } of byKind.values()) search.compareWithOld(effects.observes);
      return [...byKind.values()];
    };
    for (let node = 0; node < this.table.count && !search.isOutdated; node += 1) {
      const observed = this.table.cells[(node + 1) * this.table.rowLength - 2]!;
      for (const place of this.table.read(node, places)) {
        for (const step of stepsByPlace.getOrInsertComputed(place, stepsFrom)) {
          this.#checkInvariants(node, places, step);
          if (step.effects.observes.length > 0) this.#checkPairs(node, observed, step);
        }
      }
      if (node % perSlice.expansions === 0) yield;
    }
  }

  #checkInvariants(node: number, places: Int32Array, last?: RoundStep): void {
    const search = this.#search;
    if (search.isOutdated) return;
    const { claims, steps } = search;
    const views = this.#viewTuple;
    for (let process = 0; process < views.length; process += 1) {
      const place = places[process]!;
      if (this.#views.at(place) === 0)
        this.#views.set(place, claims.reading.viewOf(this.moves.membersOf(place)[0]!) + 1);
      views[process] = this.#views.at(place) - 1;
    }
    if (last !== undefined) views[steps.processOf(last.to)] = claims.reading.viewOf(last.to);
    for (const name of claims.violatedIn(views))
      search.raise(name, { node, lastSteps: last === undefined ? [] : [last] });
  }

  #checkPairs(node: number, observed: number, last: RoundMove | RoundStep): void {
    if (this.#compatible.get(last.effects.id, observed) !== absent) return;
    const { claims, sets } = this.#search;
    const { observes } = last.effects;
    const violatedWith = (earlier: number) =>
      observes.flatMap((later, at) =>
        [...sets.items(earlier), ...observes.slice(0, at)].flatMap((one) =>
          claims.violatedBy(one, later),
        ),
      );
    const names = violatedWith(observed);
    if (names.every((name) => !claims.open.has(name)))
      this.#compatible.set(last.effects.id, observed, 0);
    for (const name of new Set(names)) {
      const isShownBy = (earlier: number) => violatedWith(earlier).includes(name);
      this.#search.raise(name, { node, lastSteps: [last], isShownBy });
    }
  }
}
