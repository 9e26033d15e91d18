/**
 * Looks for the cycles in which a fair run could violate a property forever. If there are none, the
 * property holds. The graph consists of *cells*: parts of zones in which neither the property's
 * predicates nor the enabled fair actions change.
 *
 * Source: Emerson & Lei, "Modalities for model checking", 1987, for fairness. Herbreteau,
 * Srivathsan & Walukiewicz, "Efficient emptiness check for timed Büchi automata", 2010, for times
 * that are never renewed.
 */
import type { Buchi } from '../../../engine/explore/liveness/buchi.ts';
import { sureStates } from '../../../engine/explore/liveness/find-lasso.ts';
import { strongComponents } from '../../../engine/explore/liveness/strong-components.ts';
import { finish, type Pausable } from '../../../engine/explore/pausable.ts';
import { nowIndex } from '../zone.ts';
import type { Cell, CellGraph, CellLink, ZoneClass } from './cells.ts';
import { holdsTimeUp } from '../zone-graph.ts';

/**
 * Roughly how many microseconds it takes to add a vertex or an edge to the graph that pairs cells
 * with the states of the property's automaton. The `flow` entries are for finding out how times and
 * counters change along a set of cycles: once for the set, for each edge, and for each variable of
 * each edge.
 */
const workOf = { vertex: 1, productArc: 0.5, flow: 10, flowArc: 2, flowVariable: 0.25 };

/** The directions in which a value can change, as bits. */
const direction = { up: 1, down: 2, both: 3 };

/**
 * A vertex of the graph in which liveness is checked: a cell, paired with a state of the Büchi
 * automaton that accepts the violations of the property.
 */
export interface Vertex {
  readonly id: number;
  readonly cell: Cell;
  readonly state: number;
  readonly isAccepting: boolean;
  readonly arcs: VertexArc[];
  /**
   * The previous vertex on a shortest path from the vertex at which all runs begin. Undefined for
   * that first vertex.
   */
  readonly parent: Vertex | undefined;
}

/**
 * An edge of the graph in which liveness is checked: a move from one cell to another, taken
 * together with a step of the property's Büchi automaton.
 */
export interface VertexArc {
  readonly from: Vertex;
  readonly to: Vertex;
  readonly link: CellLink;
}

/**
 * Builds the graph that pairs each cell with the states of the automaton that accepts the
 * violations of a property. Returns its vertices in breadth-first order.
 */
export function* productOfCells(cells: CellGraph, automaton: Buchi): Pausable<readonly Vertex[]> {
  const all: Vertex[] = [
    { id: 0, cell: cells.root, state: -1, isAccepting: false, arcs: [], parent: undefined },
  ];
  const known = new Map<Cell, Vertex[]>();
  // `all` is the queue of the breadth-first search: the loop also visits the vertices that it
  // appends.
  for (const from of all) {
    const states = from.parent ? statesAfter(automaton, from) : automaton.initial;
    for (const link of states.length === 0 ? [] : cells.linksOf(from.cell)) {
      const vertices = known.getOrInsertComputed(link.to, () => []);
      for (const state of states) {
        vertices[state] ??= {
          id: all.length,
          cell: link.to,
          state,
          isAccepting: automaton.accepting[state]!,
          arcs: [],
          parent: from,
        };
        const to = vertices[state];
        if (to.id === all.length) all.push(to);
        from.arcs.push({ from, to, link });
      }
    }
    cells.work += workOf.vertex + from.arcs.length * workOf.productArc;
    yield;
  }
  return all;
}

function statesAfter({ edges }: Buchi, { state, cell: { label } }: Vertex): readonly number[] {
  return edges[state]!.filter(
    ({ requires, forbids }) => (label & requires) === requires && (label & forbids) === 0,
  ).map(({ to }) => to);
}

/** The vertices at which a run has violated the property, however it goes on. */
export function violatedAmong(vertices: readonly Vertex[], automaton: Buchi): readonly Vertex[] {
  const isSure = sureStates(automaton);
  return vertices.filter(
    (one) => one.parent && statesAfter(automaton, one).some((to) => isSure[to]),
  );
}

/**
 * Finds the cycles that a fair run could follow forever while it violates the property. Each result
 * is the edges of one strongly connected component.
 */
export function* suspectComponents(
  cells: CellGraph,
  vertices: readonly Vertex[],
): Pausable<readonly (readonly VertexArc[])[]> {
  const found: (readonly VertexArc[])[] = [];
  const open = componentsIn(vertices.flatMap(({ arcs }) => arcs));
  for (let arcs = open.pop(); arcs !== undefined; arcs = open.pop()) {
    const kept = repeatableAmong(cells, arcs);
    if (kept.length === arcs.length) found.push(arcs);
    else for (const inner of componentsIn(kept)) open.push(inner);
    yield;
  }
  return found;
}

/**
 * Takes the edges of a strongly connected component, and removes edges that a fair, violating run
 * inside that component can take only finitely often. Returns the remaining edges.
 */
export function repeatableAmong(
  cells: CellGraph,
  arcs: readonly VertexArc[],
): readonly VertexArc[] {
  cells.work += arcs.length;
  if (!arcs.some(({ from }) => from.isAccepting)) return [];
  const hasWait = arcs.some(({ link }) => link.kind === 'wait');
  // A cycle in which no time passes is unfair, unless its own steps keep time from passing, as a
  // timer with the delay 0 does.
  if (cells.hasEndlessTime && !hasWait && !arcs.every(stopsClocks)) return arcs.filter(stopsClocks);
  const flow = new ValueFlow(arcs);
  cells.work +=
    workOf.flow +
    arcs.length * (workOf.flowArc + arcs[0]!.from.cell.variables.length * workOf.flowVariable);
  const mergesCopies = arcs.some(({ link }) => link.edge?.mergesCopies);
  const kept = arcs.filter(
    (arc) =>
      (mergesCopies || !arc.link.edge?.effect.summary) &&
      !(cells.hasEndlessTime && hasWait && flow.isLimited(arc, nowIndex, 1)) &&
      !flow.countsToLimit(arc),
  );
  if (kept.length < arcs.length) return kept;
  const own = [...new Set(arcs.map(({ from }) => from.cell))];
  const postponed = [...new Set(own.flatMap(({ enabled }) => enabled))].filter(
    (one) =>
      (one.isStrong || own.every(({ enabled }) => enabled.includes(one))) &&
      !arcs.some((arc) => cells.serves(arc.link, one) || replaces(arc, one, flow)),
  );
  return arcs.filter(({ from }) => !postponed.some((one) => from.cell.enabled.includes(one)));
}

function stopsClocks({ link: { edge, from } }: VertexArc): boolean {
  return edge !== undefined && holdsTimeUp(edge.effect, from.node.discrete.parts);
}

/**
 * Whether an edge changes the times or ids in a set of actions that fairness demands, for example
 * by losing the message that they would deliver. The actions then count as different ones, so the
 * old ones aren't postponed forever. But if the times and ids only take finitely many values, the
 * same actions recur, and strong fairness still applies.
 */
function replaces(
  { from, link: { to, update } }: VertexArc,
  one: ZoneClass,
  flow: ValueFlow,
): boolean {
  return one.variables.some((variable) => {
    const before = from.cell.variables.indexOf(variable);
    const after = to.variables.indexOf(variable);
    if (before < 0 || (one.isStrong && flow.isSteady(from, before))) return false;
    return update.sources[after] !== before || update.offsets[after] !== 0;
  });
}

function componentsIn(arcs: readonly VertexArc[]): VertexArc[][] {
  if (arcs.length === 0) return [];
  const numbers = new Map<Vertex, number>();
  const numberOf = (vertex: Vertex) => numbers.getOrInsertComputed(vertex, () => numbers.size);
  const sources = arcs.map(({ from }) => numberOf(from));
  const targets = arcs.map(({ to }) => numberOf(to));
  const { components } = numberedComponents(numbers.size, sources, targets);
  const inner = arcs.filter((_, at) => components[sources[at]!] === components[targets[at]!]);
  return [...Map.groupBy(inner, ({ from }) => components[numberOf(from)]).values()];
}

/**
 * Builds a graph in compressed sparse rows from the edges `from[i]` → `to[i]`, and finds the
 * strongly connected component of each node.
 */
function numberedComponents(count: number, from: readonly number[], to: readonly number[]) {
  const offsets = new Int32Array(count + 1);
  const targets = new Int32Array(to.length);
  for (const node of from) offsets[node + 1]! += 1;
  for (let node = 0; node < count; node += 1) offsets[node + 1]! += offsets[node]!;
  const free = offsets.slice();
  for (let at = 0; at < from.length; at += 1) {
    const node = from[at]!;
    targets[free[node]!] = to[at]!;
    free[node]! += 1;
  }
  return { offsets, targets, components: finish(strongComponents({ offsets, targets })) };
}

/**
 * Finds out how times and counters change while a run stays in a strongly connected component of
 * cells: which variables can take only finitely many values, and which counters only move in one
 * direction. It builds a data-flow graph with one node, called a place, for each variable of each
 * vertex.
 */
class ValueFlow {
  readonly #firstPlaces = new Map<Vertex, number>();
  readonly #components: Int32Array;
  /** For each variable at each vertex, 1 if it may take infinitely many values. */
  readonly #isMoving: Uint8Array;
  /**
   * The numbers of the strongly connected components, in the graph of how values flow between
   * variables, that stand for a single counter which only rises or only falls.
   */
  readonly #monotonic: ReadonlySet<number>;

  constructor(arcs: readonly VertexArc[]) {
    const from: number[] = [];
    const to: number[] = [];
    const added: number[] = [];
    const inSummaries: number[] = [];
    let count = 0;
    for (const vertex of new Set(arcs.map((arc) => arc.from))) {
      this.#firstPlaces.set(vertex, count);
      for (const { value } of vertex.cell.node.discrete.layout.ranges)
        inSummaries.push(count + value);
      count += vertex.cell.variables.length;
    }
    for (const arc of arcs) {
      const { sources, offsets } = arc.link.update;
      const before = this.#placeOf(arc.from, 0);
      const after = this.#placeOf(arc.to, 0);
      for (let at = 0; at < sources.length; at += 1) {
        from.push(before + sources[at]!);
        to.push(after + at);
        added.push(offsets[at]!);
      }
    }
    const { components, offsets, targets } = numberedComponents(count, from, to);
    // The variables in one component of the data-flow graph pass a value around in a cycle. This
    // says for each component whether that value rises or falls. A value that is copied in from
    // outside the component may do both.
    const changes = new Uint8Array(count);
    const sizes = new Int32Array(count);
    const open = [...inSummaries];
    for (const place of inSummaries) changes[components[place]!] = direction.both;
    for (const component of components) sizes[component]! += 1;
    for (let at = 0; at < to.length; at += 1) {
      const component = components[to[at]!]!;
      if (components[from[at]!] !== component) changes[component] = direction.both;
      else if (added[at] !== 0) {
        changes[component]! |= added[at]! > 0 ? direction.up : direction.down;
        open.push(to[at]!);
      }
    }
    this.#components = components;
    this.#monotonic = new Set(
      components.filter(
        (one) => changes[one] !== direction.both && sizes[one] === this.#firstPlaces.size,
      ),
    );
    this.#isMoving = new Uint8Array(count);
    for (let place = open.pop(); place !== undefined; place = open.pop()) {
      if (this.#isMoving[place] === 1) continue;
      this.#isMoving[place] = 1;
      for (let at = offsets[place]!; at < offsets[place + 1]!; at += 1) open.push(targets[at]!);
    }
  }

  #placeOf(vertex: Vertex, index: number): number {
    return this.#firstPlaces.get(vertex)! + index;
  }

  /**
   * Whether a variable takes only finitely many values in a run that stays on the analyzed cycles
   * forever.
   */
  isSteady(vertex: Vertex, index: number): boolean {
    return this.#isMoving[this.#placeOf(vertex, index)] === 0;
  }

  /**
   * Whether an edge is disabled once the time or counter at `index` is high enough, as `retries` is
   * in `retries < 5`. With a negative `sign`: once it is low enough.
   */
  isLimited({ from, link: { zone } }: VertexArc, index: number, sign: number): boolean {
    const { variables } = from.cell;
    const n = variables.length;
    return variables.some(
      (_, at) =>
        zone[sign > 0 ? index * n + at : at * n + index]! < Infinity && this.isSteady(from, at),
    );
  }

  /**
   * Whether an edge moves a counter toward a limit that disables the edge, as with `retries < 5`,
   * and no other edge of the analyzed cycles moves the counter back.
   */
  countsToLimit(arc: VertexArc): boolean {
    const { sources, offsets } = arc.link.update;
    return (
      arc.link.kind === 'step' &&
      offsets.some(
        (offset, at) =>
          offset !== 0 &&
          this.#monotonic.has(this.#components[this.#placeOf(arc.to, at)]!) &&
          this.isLimited(arc, sources[at]!, offset),
      )
    );
  }
}
