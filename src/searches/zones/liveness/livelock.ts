/**
 * Looks for a real livelock along the cycles of zones that may violate a liveness property. It
 * takes steps with concrete times and counters, until one round of a cycle has only added constants
 * to these values. If adding those constants again and again can never disable a step of the round,
 * the round can repeat forever.
 */
import type { Pausable } from '../../../engine/explore/pausable.ts';
import { isDeliverable } from '../../../engine/reference/reference-state.ts';
import { actionType } from '../../../engine/system/action.ts';
import { memoize } from '../../../base/maps.ts';
import { Random } from '../../../base/random.ts';
import { fitsGuesses } from '../guessed-comparisons.ts';
import type { PointRun, PointStep, RealRuns } from '../real-run.ts';
import type { DiscreteState } from '../discrete-states.ts';
import { timeLeftAt } from '../clocks.ts';
import { beforeUpdate, nowIndex, pointAfter, type Zone } from '../zone.ts';
import type { CellGraph, CellLink } from './cells.ts';
import { repeatableAmong, type Vertex, type VertexArc } from './components.ts';

/**
 * One state of a run with concrete times: its `vertex` (a cell and a state of the property's
 * automaton), and the value of each time and counter.
 */
interface Visit {
  readonly vertex: Vertex;
  readonly point: readonly number[];
  /**
   * How the run got here: its previous state, the milliseconds that passed in that state, and the
   * edge that it then took.
   */
  readonly last?: { readonly visit: Visit; readonly ms: number; readonly arc: VertexArc };
  readonly depth: number;
}

/**
 * How one attempt to find a livelock chooses which steps to take and how late, by the type of the
 * step. A run that always chooses in the same way soon repeats itself.
 */
interface WalkPolicy {
  readonly isLate: (type: string) => boolean;
  /**
   * Whether the run takes steps of this type even if it needs them neither for fairness nor to
   * reach a cycle that may violate the property.
   */
  readonly likes: (type: string) => boolean;
  readonly noise: () => number;
}

/**
 * Each attempt to find a livelock may take this many microseconds more than the one before. Some
 * livelocks are long: a 100 ms poll beside a 45 s lease needs over 1,000 steps.
 */
const walkWork = 15_000;
/**
 * When a run returns to a part of a zone (a cell) that it has visited before, each of its latest
 * visits there, up to this many, is tried as the start of a cycle that repeats forever.
 */
const recentVisits = 4;

/**
 * This many attempts to find a livelock make no random choices. The first half of them deliver
 * messages as early as possible, and the second half as late as possible.
 */
const fixedWalks = 4;

/**
 * A run that looks for a livelock takes the step with the lowest cost. Every `period`-th random run
 * adds up to `max` to each cost, so that it leaves the usual paths.
 */
const costNoise = { period: 3, max: 20 };

/**
 * The base costs of the choices inside a cycle that may violate the property. A run takes the
 * cheapest: a step that is fair or of a type that this run favors, then letting time pass, then any
 * other step. The gaps are so wide that all other costs only break ties.
 */
const innerCost = { wantedStep: -2e9, wait: -1e9, otherStep: -1e8 };

/**
 * Among otherwise equal steps, a run prefers one that it can take at once, and then one that leads
 * to an accepting state of the property's automaton.
 */
const tieCost = { delay: 0.5, accepting: -0.25 };

/**
 * On the way to a cycle that may violate the property, each earlier use of a step adds this to the
 * step's cost, so that the run doesn't go in circles.
 */
const repeatCost = { wantedStep: 0.1, other: 1 };

/**
 * Roughly how many microseconds it takes to extend a run by one step, to compute when a step is
 * possible, and to test whether a step can repeat forever.
 */
const workOf = { visit: 5, waits: 3, repeatTest: 2 };

/**
 * Roughly how many items are handled in a microsecond: entries of a zone's matrix for `waits` and
 * `repeatTest`, and steps of a cycle for `round`.
 */
const itemsPerWork = { waits: 50, repeatTest: 25, round: 10 };

/**
 * Searches for a real livelock that violates one property, by trying runs with concrete times along
 * the cycles of cells that may violate it.
 */
export class Livelocks {
  readonly #cells: CellGraph;
  readonly #runs: RealRuns;
  readonly #root: Vertex;
  readonly #inner: ReadonlySet<VertexArc>;
  /**
   * The vertices that lie on a cycle that may violate the property, with those nearest to the
   * initial state first.
   */
  readonly #targets: readonly Vertex[];
  /**
   * For each vertex that can reach a cycle that may violate the property, the number of edges to
   * the nearest such cycle.
   */
  readonly #distances = new Map<Vertex, number>();
  readonly #random = new Random(1);

  constructor(
    cells: CellGraph,
    runs: RealRuns,
    vertices: readonly Vertex[],
    components: readonly (readonly VertexArc[])[],
  ) {
    this.#cells = cells;
    this.#runs = runs;
    this.#root = vertices[0]!;
    this.#inner = new Set(components.flat());
    for (const { from } of this.#inner) this.#distances.set(from, 0);
    this.#targets = vertices.filter((one) => this.#distances.has(one));
    const arriving = Map.groupBy(
      vertices.flatMap(({ arcs }) => arcs.filter(({ link }) => isExact(link))),
      ({ to }) => to,
    );
    // A breadth-first search backward: the loop also visits the entries that it adds to the map.
    for (const [vertex, distance] of this.#distances)
      for (const { from } of arriving.get(vertex) ?? [])
        if (!this.#distances.has(from)) this.#distances.set(from, distance + 1);
  }

  /**
   * Makes the `index`-th attempt to find a livelock, and returns the livelock if it succeeds. The
   * first attempts choose their steps by simple fixed rules, and later ones randomly.
   */
  *attempt(index: number): Pausable<PointRun | undefined> {
    const policy = this.#policy(index);
    const lastTaken = new Map<string, number>();
    const counts = new Map<VertexArc, number>();
    const visits = new Map<string, Visit[]>();
    const costOf = ({ vertex, last }: Visit) => {
      const { arc, ms } = last!;
      const type = typeOf(arc.link);
      const isWanted = policy.likes(type) || this.#isFair(arc.link);
      if (this.#inner.has(arc))
        return (
          (isWanted ? innerCost.wantedStep : arc.link.edge ? innerCost.otherStep : innerCost.wait) +
          (lastTaken.get(type) ?? 0) +
          Math.sign(ms) * tieCost.delay +
          Number(vertex.isAccepting) * tieCost.accepting +
          policy.noise()
        );
      return (
        this.#distances.get(vertex)! +
        (counts.get(arc) ?? 0) * (isWanted ? repeatCost.wantedStep : repeatCost.other) +
        policy.noise()
      );
    };
    const open = [...this.#entries(index)];
    const workMax = this.#cells.work + (index + 1) * walkWork;
    for (let count = 1; this.#cells.work < workMax && open.length > 0; count += 1) {
      const visit = open.pop()!;
      this.#cells.work += workOf.visit;
      const arc = visit.last?.arc;
      if (arc !== undefined) {
        lastTaken.set(typeOf(arc.link), count);
        counts.set(arc, (counts.get(arc) ?? 0) + 1);
      }
      const start =
        this.#distances.get(visit.vertex) === 0 ? this.#roundStart(visit, visits) : undefined;
      if (start !== undefined) return this.#runOf(start, visit);
      const next = visit.vertex.arcs
        .flatMap((one) => this.#take(visit, one, policy) ?? [])
        .map((one) => ({ one, cost: costOf(one) }));
      open.push(...next.sort((left, right) => right.cost - left.cost).map(({ one }) => one));
      yield;
    }
    return undefined;
  }

  #isFair({ edge }: CellLink): boolean {
    return edge !== undefined && this.#cells.classesOf(edge.effect).length > 0;
  }

  #policy(index: number): WalkPolicy {
    const random = this.#random;
    if (index < fixedWalks)
      return {
        isLate: (type) => index >= fixedWalks / 2 && type.startsWith('deliver'),
        likes: () => false,
        noise: () => 0,
      };
    const sometimes = (chance: number) => {
      const drawn = new Map<string, boolean>();
      return (type: string) => drawn.getOrInsertComputed(type, () => random.fraction() < chance);
    };
    return {
      isLate: sometimes(random.fraction()),
      likes: sometimes(random.fraction()),
      noise: () => (index % costNoise.period === 0 ? costNoise.max * random.fraction() : 0),
    };
  }

  /**
   * The states at which an attempt to find a livelock begins: the initial state, or the end of a
   * run that was computed to lead toward a cycle that may violate the property. Such a run can hit
   * a narrow window of time that choosing step by step would miss.
   */
  #entries(index: number): readonly Visit[] {
    const rank =
      index < fixedWalks ? 0 : Math.floor(this.#random.fraction() ** 2 * this.#targets.length);
    let goal = index % 2 === 0 ? this.#targets[rank] : undefined;
    for (let back = 1; goal?.parent !== undefined; back *= 2) {
      const [run] = this.#runs.find(goal.cell.node, goal.cell);
      const visits = run ? this.#follow(run) : [];
      if (visits.length > 0) return visits;
      for (let count = 0; count < back; count += 1) goal = goal?.parent;
    }
    return [{ vertex: this.#root, point: this.#runs.startPoint, depth: 0 }];
  }

  /**
   * Replays a run with concrete times in the graph that pairs zones with the states of the
   * property's automaton. Several paths may match, so it returns the end of each. The last is the
   * nearest to a cycle that may violate the property.
   */
  #follow({ start, steps }: PointRun): readonly Visit[] {
    let visits: readonly Visit[] = [{ vertex: this.#root, point: start, depth: 0 }];
    for (const step of steps) {
      const next =
        step.edge === undefined
          ? this.#afterWait(visits, step)
          : visits.flatMap((visit) =>
              visit.vertex.arcs.flatMap((arc) =>
                arc.link.edge?.effect === step.edge!.effect && this.#waitsFor(visit, arc)?.[0] === 0
                  ? (this.#after(visit, 0, arc) ?? [])
                  : [],
              ),
            );
      visits = [...new Map(next.map((one) => [one.vertex, one])).values()];
    }
    return visits.toSorted(
      (one, other) => this.#distances.get(other.vertex)! - this.#distances.get(one.vertex)!,
    );
  }

  /**
   * The states in which a run can be after some time has passed without a step. That time is split
   * wherever the run enters another cell, and each clock runs at a constant rate.
   */
  #afterWait(visits: readonly Visit[], { before, after }: PointStep): readonly Visit[] {
    const end = after[nowIndex]!;
    const rates = after.map((value, at) => (value - before[at]!) / (end - before[nowIndex]!));
    const reached = new Map(visits.map((one) => [`${one.vertex.id}`, one]));
    // This loop also handles the entries that it adds to `reached`.
    for (const visit of reached.values()) {
      const { vertex, point, depth } = visit;
      const left = end - point[nowIndex]!;
      const ms = Math.min(left, spanIn(vertex.cell.zone, point, rates)[1] + 1);
      const later = point.map((value, at) => value + ms * rates[at]!);
      for (const arc of left > 0 ? vertex.arcs : []) {
        if (arc.link.kind !== 'wait' || !this.#distances.has(arc.to)) continue;
        const [low, high] = spanIn(arc.to.cell.zone, later, rates);
        if (low <= 0 && high >= 0)
          reached.set(`${arc.to.id} ${left - ms}`, {
            vertex: arc.to,
            point: later,
            last: { visit, ms: ms - 1, arc },
            depth: depth + 1,
          });
      }
    }
    return [...reached.values()].filter(({ point }) => point[nowIndex] === end);
  }

  /**
   * The values of times and counters with which an edge between two cells really ends in its target
   * cell, if no clock drifts.
   */
  readonly #exactly = memoize(({ zone, update, to }: CellLink) => ({
    zone: beforeUpdate(zone, update, to.zone),
  }));

  /**
   * The fewest and the most milliseconds that may pass before a run takes an edge from its current
   * state. Undefined if the run can't take that edge.
   */
  #waitsFor(
    { point, vertex }: Visit,
    { link, to }: VertexArc,
  ): readonly [number, number] | undefined {
    const zone = this.#distances.has(to) && isExact(link) ? this.#exactly(link).zone : undefined;
    if (zone === undefined) return undefined;
    const { waits, isTimed } = this.#cells.zones.steps;
    const left =
      isTimed && vertex.parent && link.kind !== 'stay'
        ? timeLeftAt(point, vertex.cell.node.discrete.layout.deadlines)
        : 0;
    const [low, high] = spanIn(
      zone,
      point,
      waits.later(
        point.map(() => 0),
        1,
      ),
    );
    const span = [Math.max(0, low), Math.min(high, left - Number(link.kind === 'wait'))] as const;
    this.#cells.work += workOf.waits + zone.length / itemsPerWork.waits;
    return span[0] <= span[1] ? span : undefined;
  }

  #take(visit: Visit, arc: VertexArc, { isLate }: WalkPolicy): Visit | undefined {
    const [low, high] = this.#waitsFor(visit, arc) ?? [];
    if (low === undefined || high === undefined) return undefined;
    const { tickMs } = this.#cells.zones.steps.waits;
    if (arc.link.kind === 'wait') {
      const lastEnd = Math.max(tickMs, ...this.#countdownsOf(visit));
      return this.#after(visit, Math.max(low, high === Infinity ? lastEnd - 1 : high), arc);
    }
    const isEarly = high === Infinity || !isLate(typeOf(arc.link));
    const round = tickMs * (isEarly ? Math.ceil(low / tickMs) : Math.floor(high / tickMs));
    return this.#after(visit, round >= low && round <= high ? round : isEarly ? low : high, arc);
  }

  #after(visit: Visit, ms: number, arc: VertexArc): Visit | undefined {
    const later = this.#later(visit, ms);
    const { edge, from } = arc.link;
    if (
      !fitsGuesses(
        this.#cells.zones.steps.terms,
        { variables: from.variables, guesses: edge?.guesses ?? [] },
        later,
      )
    )
      return undefined;
    return {
      vertex: arc.to,
      point: pointAfter(later, arc.link.update),
      last: { visit, ms, arc },
      depth: visit.depth + 1,
    };
  }

  #later({ point }: Visit, ms: number): readonly number[] {
    return this.#cells.zones.steps.waits.later(point, ms);
  }

  /**
   * For each timer and each message in flight in a state of a run, the milliseconds until its
   * deadline.
   */
  #countdownsOf({ vertex, point }: Visit): readonly number[] {
    const { driftMs, clocks } = this.#cells.zones.steps.waits;
    return vertex.cell.variables.flatMap(({ field }, at) =>
      field === '' && at > clocks.length ? Math.max(-driftMs, point[at]! - point[nowIndex]!) : [],
    );
  }

  /**
   * Remembers a state of the run, and returns an earlier state such that the steps between the two
   * can repeat forever. It tries the earlier states with the same vertex and countdowns: the latest
   * few, and to find long rounds, one whose position is a power of two, as in Brent's cycle
   * detection.
   */
  #roundStart(visit: Visit, visits: Map<string, Visit[]>): Visit | undefined {
    const alike = visits.getOrInsertComputed(
      `${visit.vertex.id} ${this.#countdownsOf(visit).join()}`,
      () => [],
    );
    const anchor = alike[2 ** Math.floor(Math.log2(alike.length)) - 1];
    const starts = new Set([...alike.slice(-recentVisits).reverse(), ...(anchor ? [anchor] : [])]);
    alike.push(visit);
    return [...starts].find((start) => this.#repeats(start, visit));
  }

  #repeats(start: Visit, end: Visit): boolean {
    const shift = end.point.map((value, at) => value - start.point[at]!);
    const ms = shift[nowIndex]!;
    if (
      start.vertex.cell.variables.some(
        ({ kind }, at) => kind === 'time' && shift[at] !== 0 && shift[at] !== ms,
      )
    )
      return false;
    const round = visitsUpTo(end, start.depth).map(({ last }) => last!);
    this.#cells.work += round.length / itemsPerWork.round;
    if (
      round[0]?.visit !== start ||
      round.some(({ arc }) => this.#cells.hasHiddenActions(arc.from.cell))
    )
      return false;
    const arcs = new Set<VertexArc>();
    let moved = shift;
    for (const { arc, visit, ms: waited } of round) {
      const { link, from } = arc;
      const zone = this.#exactly(link).zone!;
      const { deadlines } = from.cell.node.discrete.layout;
      this.#cells.work += workOf.repeatTest + zone.length / itemsPerWork.repeatTest;
      if (spanIn(zone, this.#later(visit, waited), moved)[1] < Infinity) return false;
      if ((waited > 0 || link.kind === 'wait') && deadlines.some((one) => moved[one.end]! < ms))
        return false;
      // A comparison of times in whole seconds depends on where a second begins. So it is only sure
      // to give the same answer in each round if the round takes whole seconds.
      if (link.edge?.guesses.length && ms % 1000 !== 0) return false;
      moved = link.update.sources.map((source) => moved[source]!);
      arcs.add(arc);
      if (waited > 0) arcs.add(this.#waitIn(from));
    }
    return (
      moved.every((by, at) => by === shift[at]) &&
      repeatableAmong(this.#cells, [...arcs]).length === arcs.size
    );
  }

  readonly #waitIn = memoize((vertex: Vertex): VertexArc => {
    const link = this.#cells
      .linksOf(vertex.cell)
      .find(({ kind, to }) => kind === 'wait' && to === vertex.cell)!;
    return { from: vertex, to: vertex, link };
  });

  #runOf(start: Visit, end: Visit): PointRun {
    const visits = visitsUpTo(end, 0);
    const steps = visits.map(({ point, last }): readonly PointStep[] => {
      const {
        visit,
        ms,
        arc: {
          link: { kind, edge, from },
        },
      } = last!;
      const { discrete } = from.node;
      const waited = kind === 'wait' ? point : this.#later(visit, ms);
      return [
        ...(ms > 0 || kind === 'wait' ? [{ discrete, before: visit.point, after: waited }] : []),
        ...(edge ? [{ discrete, before: waited, after: point, edge }] : []),
      ];
    });
    return {
      start: visits[0]!.last!.visit.point,
      steps: steps.slice(0, start.depth).flat(),
      cycle: steps.slice(start.depth).flat(),
    };
  }
}

/**
 * Whether a real run can take an edge between two cells whenever its times and counters meet the
 * edge's conditions. That is uncertain if the edge takes a message from a summary, or if the truth
 * of the property's predicates in the target cell was guessed.
 */
function isExact({ edge, to }: CellLink): boolean {
  if (edge?.mergesCopies === true && hasDueSummary(edge.target)) return false;
  return to.isGuessed !== true && edge?.effect.summary === undefined;
}

/**
 * Whether a state has a summary of deliverable messages with deadlines. A summary keeps only the
 * latest deadline of its messages, so zones may let time pass beyond an earlier deadline, which a
 * real run can't.
 */
function hasDueSummary({ parts: { globalPart, messages } }: DiscreteState): boolean {
  return messages.some(
    ({ isSummary, ends, data }) =>
      isSummary && ends.length > 0 && isDeliverable(globalPart.data, data),
  );
}

const typeOf = memoize(({ kind, edge }: CellLink) => {
  const action = edge?.effect.action ?? 0;
  return typeof action === 'number'
    ? kind
    : `${actionType(action)} ${'from' in action ? action.from : ''}`;
});

/** The states of a run that come after its first `depth` steps, in order and ending with `end`. */
function visitsUpTo(end: Visit, depth: number): readonly Visit[] {
  const visits: Visit[] = [];
  for (let visit = end; visit.depth > depth; visit = visit.last!.visit) visits.push(visit);
  return visits.reverse();
}

/**
 * The lowest and the highest integer k for which `point + k × direction` is in a zone. If there is
 * no such k, the first result is greater than the second.
 */
function spanIn(
  zone: Zone,
  point: readonly number[],
  direction: readonly number[],
): readonly [number, number] {
  const n = point.length;
  let low = -Infinity;
  let high = Infinity;
  for (let i = 0; i < n; i += 1) {
    for (let j = 0; j < n; j += 1) {
      const room = zone[i * n + j]! - point[i]! + point[j]!;
      const rate = direction[i]! - direction[j]!;
      if (rate > 0) high = Math.min(high, Math.floor(room / rate));
      else if (rate < 0) low = Math.max(low, Math.ceil(room / rate));
      else if (room < 0) return [Infinity, -Infinity];
    }
  }
  return [low, high];
}
