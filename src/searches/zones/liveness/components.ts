/**
 * Looks for the cycles of cells in which a fair run could violate a property forever. If there are none, the property
 * holds.
 *
 * Source: Emerson & Lei, "Modalities for model checking", 1987, for fairness. Herbreteau, Srivathsan & Walukiewicz,
 * "Efficient emptiness check for timed Büchi automata", 2010, for times that are never renewed.
 */
import type { Buchi } from '../../../engine/explore/liveness/buchi.ts';
import { sureStates } from '../../../engine/explore/liveness/find-lasso.ts';
import { strongComponents } from '../../../engine/explore/liveness/strong-components.ts';
import { finish, type Pausable } from '../../../engine/explore/pausable.ts';
import { getOrMake, groupedBy } from '../../../base/maps.ts';
import { nowIndex } from '../zone.ts';
import type { Cell, CellGraph, CellLink, ZoneClass } from './cells.ts';
import { holdsTimeUp } from '../zone-graph.ts';

/**
 * Roughly how many microseconds it takes to add a vertex or an arc to the product graph, and to analyze the data flow
 * of a component: once, for each arc, and for each variable of each arc.
 */
const workOf = { vertex: 1, productArc: 0.5, flow: 10, flowArc: 2, flowVariable: 0.25 };

/** The directions in which a value can change, as bits. */
const direction = { up: 1, down: 2, both: 3 };

/** A vertex of the product graph: a cell, paired with a state of the Büchi automaton that accepts violations. */
export interface Vertex {
  readonly id: number;
  readonly cell: Cell;
  readonly state: number;
  readonly isAccepting: boolean;
  readonly arcs: VertexArc[];
  /** The previous vertex on a shortest path from the root. */
  readonly parent: Vertex | undefined;
}

/** An edge of the product graph: a link between cells, taken together with a step of the Büchi automaton. */
export interface VertexArc {
  readonly from: Vertex;
  readonly to: Vertex;
  readonly link: CellLink;
}

/**
 * Builds the product of the cells with the automaton that accepts violations. Returns its vertices in breadth-first
 * order.
 */
export function* productOfCells(cells: CellGraph, automaton: Buchi): Pausable<readonly Vertex[]> {
  const all: Vertex[] = [
    { id: 0, cell: cells.root, state: -1, isAccepting: false, arcs: [], parent: undefined },
  ];
  const known = new Map<Cell, Vertex[]>();
  // `all` is the queue of the breadth-first search: the loop also visits the vertices that it appends.
  for (const from of all) {
    const states = from.parent ? statesAfter(automaton, from) : automaton.initial;
    for (const link of states.length === 0 ? [] : cells.linksOf(from.cell)) {
      const vertices = getOrMake(known, link.to, () => []);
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

/** The strongly connected sets of arcs in which a violation may go on forever. */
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
 * Takes a strongly connected set of arcs, and removes arcs that a fair, violating run inside the set can take only
 * finitely often. Returns the remaining arcs.
 */
export function repeatableAmong(
  cells: CellGraph,
  arcs: readonly VertexArc[],
): readonly VertexArc[] {
  cells.work += arcs.length;
  if (!arcs.some(({ from }) => from.isAccepting)) return [];
  const hasWait = arcs.some(({ link }) => link.kind === 'wait');
  // A cycle without a wait is unfair, unless its own steps keep time from passing.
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
 * Whether an arc changes the times or ids in a class of fair actions, for example by losing its message. The class then
 * counts as a different one, so the old one isn't starved. But if its values stay within a finite set, strong fairness
 * still applies.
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
  const numberOf = (vertex: Vertex) => getOrMake(numbers, vertex, () => numbers.size);
  const sources = arcs.map(({ from }) => numberOf(from));
  const targets = arcs.map(({ to }) => numberOf(to));
  const { components } = numberedComponents(numbers.size, sources, targets);
  const inner = arcs.filter((_, at) => components[sources[at]!] === components[targets[at]!]);
  return [...groupedBy(inner, ({ from }) => components[numberOf(from)]).values()];
}

/**
 * Builds a graph in compressed sparse rows from the edges `from[i]` → `to[i]`, and finds the strongly connected
 * component of each node.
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
 * A data-flow analysis of a strongly connected set of arcs: which variables can take only finitely many values, and
 * which counters only move in one direction. Its graph has one node, called a place, for each variable of each vertex.
 */
class ValueFlow {
  readonly #firstPlaces = new Map<Vertex, number>();
  readonly #components: Int32Array;
  /** For each place (a variable at a vertex), 1 if it may take infinitely many values. */
  readonly #isMoving: Uint8Array;
  /** The components of the data-flow graph that represent a single counter which only rises or only falls. */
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
    // For each component, the directions in which its value changes. A value from elsewhere may go either way.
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

  /** Whether a variable takes only finitely many values in a run that stays in the strongly connected set. */
  isSteady(vertex: Vertex, index: number): boolean {
    return this.#isMoving[this.#placeOf(vertex, index)] === 0;
  }

  /** Whether an arc is disabled once a variable is high enough. With a negative `sign`, once it is low enough. */
  isLimited({ from, link: { zone } }: VertexArc, index: number, sign: number): boolean {
    const { variables } = from.cell;
    const n = variables.length;
    return variables.some(
      (_, at) =>
        zone[sign > 0 ? index * n + at : at * n + index]! < Infinity && this.isSteady(from, at),
    );
  }

  /** Whether an arc moves a counter toward a limit, and no arc moves it back. */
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
