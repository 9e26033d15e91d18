/**
 * Looks for the cycles of cells in which a fair run could violate a property forever. If there are none, the property holds.
 *
 * Source: Emerson & Lei, "Modalities for model checking", 1987, for fairness. Herbreteau, Srivathsan & Walukiewicz, "Efficient
 * emptiness check for timed Büchi automata", 2010, for times that are never renewed.
 */
import type { Buchi } from '../../../engine/explore/liveness/buchi.ts';
import { sureStates } from '../../../engine/explore/liveness/find-lasso.ts';
import { strongComponents } from '../../../engine/explore/liveness/strong-components.ts';
import { finish, type Pausable } from '../../../engine/explore/pausable.ts';
import { getOrMake, groupedBy } from '../../../base/maps.ts';
import { nowIndex } from '../zone.ts';
import type { Cell, CellGraph, CellLink, ZoneClass } from './cells.ts';
import { holdsTimeUp } from '../shape-graph.ts';

/** A cell with a state of the automaton that accepts violations. */
export interface Vertex {
  readonly id: number;
  readonly cell: Cell;
  readonly state: number;
  readonly isAccepting: boolean;
  readonly arcs: VertexArc[];
  /** The previous vertex on a shortest path from the root. */
  readonly parent: Vertex | undefined;
}

/** A link with a step of the automaton. */
export interface VertexArc {
  readonly from: Vertex;
  readonly to: Vertex;
  readonly link: CellLink;
}

/** All vertices in breadth-first order. */
export function* productOfCells(cells: CellGraph, automaton: Buchi): Pausable<readonly Vertex[]> {
  const all: Vertex[] = [
    { id: 0, cell: cells.root, state: -1, isAccepting: false, arcs: [], parent: undefined },
  ];
  const known = new Map<Cell, Vertex[]>();
  // The list grows during the loop.
  for (const from of all) {
    const states = from.parent ? statesAfter(automaton, from) : automaton.initial;
    for (const link of states.length === 0 ? [] : cells.linksOf(from.cell)) {
      const vertices = getOrMake(known, link.to, () => []);
      for (const state of states) {
        const to = (vertices[state] ??= {
          id: all.length,
          cell: link.to,
          state,
          isAccepting: automaton.accepting[state]!,
          arcs: [],
          parent: from,
        });
        if (to.id === all.length) all.push(to);
        from.arcs.push({ from, to, link });
      }
    }
    cells.work += 1 + from.arcs.length / 2;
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
export function lostAmong(vertices: readonly Vertex[], automaton: Buchi): readonly Vertex[] {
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

/** Removes from a strongly connected set some arcs that no fair violation takes infinitely often, if it stays in that set. */
export function repeatableAmong(
  cells: CellGraph,
  arcs: readonly VertexArc[],
): readonly VertexArc[] {
  cells.work += arcs.length;
  if (!arcs.some(({ from }) => from.isAccepting)) return [];
  const hasWait = arcs.some(({ link }) => link.kind === 'wait');
  // Fairness can't make time go on if the charts never let it.
  if (cells.hasEndlessTime && !hasWait && !arcs.every(stopsClocks)) return arcs.filter(stopsClocks);
  const flow = new ValueFlow(arcs);
  cells.work += 10 + arcs.length * (2 + arcs[0]!.from.cell.variables.length / 4);
  const isPiling = arcs.some(({ link }) => link.edge?.isPiling);
  const kept = arcs.filter(
    (arc) =>
      (isPiling || !arc.link.edge?.effect.pile) &&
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
  return edge !== undefined && holdsTimeUp(edge.effect, from.node.shape.parts);
}

/**
 * Whether a step gives a class of fair actions other times or ids, for example by losing its message. The class then
 * counts as a different one. But if its values stay within a finite set, strong fairness still applies.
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

/** A graph as sparse rows, and the component of each of its nodes. */
function numberedComponents(count: number, from: readonly number[], to: readonly number[]) {
  const offsets = new Int32Array(count + 1);
  const targets = new Int32Array(to.length);
  for (const node of from) offsets[node + 1]! += 1;
  for (let node = 0; node < count; node += 1) offsets[node + 1]! += offsets[node]!;
  const free = offsets.slice();
  for (let at = 0; at < from.length; at += 1) targets[free[from[at]!]!++] = to[at]!;
  return { offsets, targets, components: finish(strongComponents({ offsets, targets })) };
}

/** How the steps of a strongly connected set copy values. Its graph has a place for each variable of each vertex. */
class ValueFlow {
  readonly #firstPlaces = new Map<Vertex, number>();
  readonly #components: Int32Array;
  /** For each place, whether it may get infinitely many values. */
  readonly #isMoving: Uint8Array;
  /** The components of the graph of places that each hold one counter which only rises or only falls. */
  readonly #monotonic: ReadonlySet<number>;

  constructor(arcs: readonly VertexArc[]) {
    const from: number[] = [];
    const to: number[] = [];
    const added: number[] = [];
    const inPiles: number[] = [];
    let count = 0;
    for (const vertex of new Set(arcs.map((arc) => arc.from))) {
      this.#firstPlaces.set(vertex, count);
      for (const { hole } of vertex.cell.node.shape.layout.ranges) inPiles.push(count + hole);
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
    // The bits are 1 for a rise and 2 for a fall. A value from elsewhere may be either.
    const changes = new Uint8Array(count);
    const sizes = new Int32Array(count);
    const open = [...inPiles];
    for (const place of inPiles) changes[components[place]!] = 3;
    for (const component of components) sizes[component]! += 1;
    for (let at = 0; at < to.length; at += 1) {
      const component = components[to[at]!]!;
      if (components[from[at]!] !== component) changes[component] = 3;
      else if (added[at] !== 0) {
        changes[component]! |= added[at]! > 0 ? 1 : 2;
        open.push(to[at]!);
      }
    }
    this.#components = components;
    this.#monotonic = new Set(
      components.filter((one) => changes[one] !== 3 && sizes[one] === this.#firstPlaces.size),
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

  /** Whether a variable gets only finitely many values in a run that stays in the set. */
  isSteady(vertex: Vertex, index: number): boolean {
    return this.#isMoving[this.#placeOf(vertex, index)] === 0;
  }

  /** Whether an arc is disabled once a variable is high enough. With a negative `direction`, once it is low enough. */
  isLimited({ from, link: { zone } }: VertexArc, index: number, direction: number): boolean {
    const { variables } = from.cell;
    const n = variables.length;
    return variables.some(
      (_, at) =>
        zone[direction > 0 ? index * n + at : at * n + index]! < Infinity &&
        this.isSteady(from, at),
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
