/**
 * Divides zones into cells, in which neither the predicates of a property nor the enabled fair
 * actions change.
 */
import { TimerNames } from '../../../engine/reference/reference-records.ts';
import { actionType } from '../../../engine/system/action.ts';
import { fairClassesOf, type ProcessFairness } from '../../../engine/verdict/fairness.ts';
import type { LivenessTerms } from '../../../engine/verdict/property-kinds.ts';
import { memoize } from '../../../base/maps.ts';
import type { ZoneVariable } from '../cases.ts';
import type { ZoneGoals } from '../goals.ts';
import type { SymbolicSteps } from '../local-steps.ts';
import {
  arrivalOf,
  isSurelyEnabled,
  type ZoneEdge,
  type ZoneEffect,
  type ZoneGraph,
} from '../zone-graph.ts';
import { symbolsIn } from '../terms.ts';
import type { ZoneNode, ZoneStore } from '../zone-store.ts';
import {
  beforeUpdate,
  includesZone,
  intersection,
  zoneWithout,
  type Update,
  type Zone,
} from '../zone.ts';

/**
 * Roughly how many microseconds it takes to make a cell, to test it for one fair action, and to
 * make an edge between two cells.
 */
const workOf = { cell: 10, offer: 2, link: 4 };

/** Roughly how many entries of a zone's matrix each operation handles in a microsecond. */
const boundsPerWork = { overlapTest: 100, subtraction: 1000, stepLink: 20, waitLink: 10 };

/**
 * Roughly how many bytes an edge between two cells takes, and how many more for each bound of its
 * zone.
 */
const bytesOf = { link: 500, bound: 4 };

/**
 * A part of a stored zone in which neither a property's predicates nor the enabled fair actions
 * change.
 */
export interface Cell {
  readonly node: ZoneNode;
  readonly variables: readonly ZoneVariable[];
  readonly zone: Zone;
  /** A bit for each predicate of the property, set if that predicate is true in the cell. */
  readonly label: number;
  /**
   * Whether the truth of the property's predicates in this cell was guessed, because they compare
   * times that were rounded to seconds. Another cell then covers the same values with the other
   * guess.
   */
  readonly isGuessed?: boolean;
  /** The sets of actions that fairness demands, and that are enabled everywhere in the cell. */
  readonly enabled: readonly ZoneClass[];
}

/**
 * An edge between two cells: a step of the model, the passing of one millisecond (`wait`), or a
 * stuttering step (`stay`).
 */
export interface CellLink {
  readonly kind: 'step' | 'wait' | 'stay';
  readonly from: Cell;
  readonly to: Cell;
  /** A zone that includes all values of the cell `from` with which a run can take this edge. */
  readonly zone: Zone;
  readonly update: Update;
  readonly edge: ZoneEdge | undefined;
}

/**
 * A set of actions to which one fairness assumption applies, such as the deliveries of a message.
 * If the actions contain times or counters, this stands for one such set for each value of
 * `variables`.
 */
export interface ZoneClass {
  readonly isStrong: boolean;
  readonly variables: readonly ZoneVariable[];
  /**
   * The type of the actions and their sender. Two sets of actions that contain unknown times or
   * counters can only turn out to be the same set if they agree on this.
   */
  readonly family: string;
  readonly process: string | undefined;
  /** If the actions in this set are timeouts, the id of their timer. */
  readonly timer: string | undefined;
  /** If the actions are answers of an actor, the id of that actor. */
  readonly actor: string | undefined;
}

/**
 * The parts of a zone search that the check of liveness reads: its stored zones, and the means to
 * compute steps and evaluate properties.
 */
export interface SearchedZones {
  readonly steps: SymbolicSteps;
  readonly goals: ZoneGoals;
  readonly graph: ZoneGraph;
  readonly store: ZoneStore;
}

/**
 * The graph of cells for one liveness property. Once the zone search is complete, each real run is
 * a path in this graph.
 */
export class CellGraph {
  /** An estimate of the microseconds spent on this graph and on the searches in it. */
  work = 0;
  /** An estimate of the bytes that the edges between cells take. */
  bytes = 0;
  /**
   * Whether the graph may lack runs, because a step has thrown an error or has led outside the
   * stored zones.
   */
  hasGap = false;
  /**
   * Whether time passes without end in each fair run. That needs fairness for ticks, and for each
   * delivery and timeout that a tick may have to wait for.
   */
  readonly hasEndlessTime: boolean;
  readonly zones: SearchedZones;
  readonly #property: LivenessTerms;
  readonly #names: TimerNames;
  readonly #classes = new Map<string, ZoneClass>();
  readonly #updates: (readonly [stay: Update, wait: Update])[] = [];

  constructor(zones: SearchedZones, property: LivenessTerms) {
    const { model } = zones.steps;
    this.zones = zones;
    this.#property = property;
    this.#names = new TimerNames(model);
    const urgent = model.time.delayMax === undefined ? ['timeout'] : ['timeout', 'deliver'];
    const mayBlock = (effect: ZoneEffect) =>
      effect.role === 'progress' &&
      typeof effect.action !== 'number' &&
      urgent.includes(effect.action.kind) &&
      this.classesOf(effect).length === 0;
    this.hasEndlessTime = property.fairness.some(isOfTicks) && !zones.graph.effects.some(mayBlock);
  }

  /** An artificial cell in which all runs begin. Its edges lead to the initial states. */
  get root(): Cell {
    const node = this.zones.store.root;
    return { node, variables: node.discrete.variables, zone: node.zone, label: 0, enabled: [] };
  }

  readonly classesOf = memoize(({ action, role, process }: ZoneEffect): readonly ZoneClass[] => {
    if (typeof action === 'number') return [];
    const { terms } = this.zones.steps;
    const variablesIn = (symbol: number): readonly ZoneVariable[] => {
      const { plus, minus } = terms.termOf(symbol);
      return [plus, minus].flatMap((one) =>
        one.rounds ? variablesIn(one.rounds) : one === terms.zero ? [] : one,
      );
    };
    const id =
      action.kind === 'timeout'
        ? process!.state.timers.find((one) => this.#names.nameOf(process!, one) === action.timer)!
            .id
        : undefined;
    return fairClassesOf(this.#property.fairness, action, role, id).map(({ key, isStrong, data }) =>
      this.#classes.getOrInsertComputed(key, () => ({
        isStrong,
        variables: symbolsIn(data).flatMap(variablesIn),
        family: `${actionType(action)} ${'from' in action ? action.from : ''}`,
        process: process?.declaration.id,
        timer: id,
        actor: action.kind === 'answer' ? action.actor : undefined,
      })),
    );
  });

  /**
   * Whether taking an edge satisfies the fairness assumption for a set of actions: the edge may
   * take one of these actions, or, for weak fairness, it restarts the timer or the actor that they
   * belong to.
   */
  serves({ edge }: CellLink, one: ZoneClass): boolean {
    if (edge === undefined) return false;
    const { process, timer, actor, family, variables, isStrong } = one;
    const mayBeSame = (own: ZoneClass) =>
      own === one || (own.family === family && own.variables.length + variables.length > 0);
    return (
      this.classesOf(edge.effect).some(mayBeSame) ||
      (!isStrong &&
        edge.effect.locals.some(
          ({ owner, step }) =>
            owner.id === process &&
            (step.actorsStarted?.some((id) => id === actor) === true ||
              step.next.timers.some(({ id }, at) => id === timer && step.timersBefore[at] !== id)),
        ))
    );
  }

  /**
   * Whether a part of a zone (a cell) may enable fair actions that its `enabled` doesn't list. A
   * cycle through such a cell may be unfair when it is repeated, so it doesn't count as a livelock.
   */
  readonly hasHiddenActions = memoize(({ node, zone }: Cell) =>
    [...this.#expansionOf(node).errors, ...this.#unsureEdgesOf(node)].some(
      (one) => intersection(zone, one.zone) !== undefined,
    ),
  );

  #unsureEdgesOf(node: ZoneNode): readonly ZoneEdge[] {
    return this.#expansionOf(node).edges.filter(
      (edge) => !isSurelyEnabled(edge, this.zones.steps.model) && this.#offersOf(edge).length > 0,
    );
  }

  /**
   * The sets of actions under a fairness assumption to which an edge's action belongs, each with
   * the zone in which the edge is enabled. Timers with weak fairness are left out if time passes
   * without end: time can't pass a due timer, so these fire anyway.
   */
  #offersOf({ effect, zone }: ZoneEdge) {
    return this.classesOf(effect)
      .filter(({ timer, isStrong }) => timer === undefined || isStrong || !this.hasEndlessTime)
      .map((one) => ({ one, zone }));
  }

  readonly #expansionOf = memoize(({ discrete, zone }: ZoneNode) => {
    const expansion = this.zones.graph.expand(discrete, zone);
    this.hasGap ||= expansion.errors.length > 0;
    return expansion;
  });

  readonly #cellsOf = memoize((node: ZoneNode): readonly Cell[] => {
    const { discrete } = node;
    let cells: readonly Cell[] = [
      { node, variables: discrete.variables, zone: node.zone, label: 0, enabled: [] },
    ];
    for (const [at, predicate] of this.#property.predicates.entries()) {
      cells = cells.flatMap((cell) =>
        this.zones.goals
          .valuesIn(predicate, discrete, cell.zone)
          .map(({ zone, value, guesses }) => ({
            ...cell,
            zone,
            isGuessed: cell.isGuessed === true || guesses.length > 0,
            label: cell.label | (Number(value) << at),
          })),
      );
    }
    const offers = this.#expansionOf(node)
      .edges.filter((edge) => isSurelyEnabled(edge, this.zones.steps.model))
      .flatMap((edge) => this.#offersOf(edge));
    for (const [one, own] of Map.groupBy(offers, (offer) => offer.one)) {
      const zones = [...new Set(own.map(({ zone }) => zone))];
      cells = cells.flatMap((cell) => this.#split(cell, [one], zones));
    }
    // A livelock must avoid the values for which zones can't tell whether a fair action is enabled,
    // so these values get their own cells.
    for (const { zone } of this.#unsureEdgesOf(node))
      cells = cells.flatMap((cell) => this.#split(cell, [], [zone]));
    this.work += cells.length * (workOf.cell + workOf.offer * offers.length);
    return cells;
  });

  /**
   * Splits a cell into the parts in which some sets of fair actions (`classes`) are enabled, and
   * the rest.
   *
   * @param zones - The zones in which these actions are enabled.
   */
  #split(cell: Cell, classes: readonly ZoneClass[], zones: readonly Zone[]): readonly Cell[] {
    let rest: readonly Zone[] = [cell.zone];
    for (const zone of zones) {
      const before = new Set(rest);
      rest = rest.flatMap((part) => zoneWithout(part, zone));
      // Add the subtraction of zones to the estimate of the work. It dominates if the state has
      // many variables for times.
      const newCount = rest.filter((part) => !before.has(part)).length;
      this.work +=
        (before.size * zone.length) / boundsPerWork.overlapTest +
        (newCount * zone.length ** 2) / boundsPerWork.subtraction;
    }
    const parts =
      rest.length === 0 ? [cell.zone] : zones.map((zone) => intersection(cell.zone, zone));
    return [
      ...parts.flatMap((zone) =>
        zone ? { ...cell, zone, enabled: [...cell.enabled, ...classes] } : [],
      ),
      ...rest.map((zone) => ({ ...cell, zone })),
    ];
  }

  /**
   * The edges that leave a cell.
   *
   * @throws What a predicate throws in a zone.
   */
  readonly linksOf = memoize((from: Cell): readonly CellLink[] => {
    const links = [
      ...this.#expansionOf(from.node).edges.flatMap((edge) => this.#stepLinks(from, edge)),
      ...(from.node.discrete.id === 0 ? [] : this.#idleLinks(from)),
    ];
    this.bytes += links.length * (bytesOf.link + bytesOf.bound * from.zone.length);
    return links;
  });

  #stepLinks(from: Cell, edge: ZoneEdge): readonly CellLink[] {
    const { graph, store } = this.zones;
    const part = from.zone === from.node.zone ? edge.zone : intersection(from.zone, edge.zone);
    const arrival = part && arrivalOf(edge, part);
    if (part === undefined || arrival === undefined) return [];
    const nodes = new Set(
      graph.zonesAfter({ ...edge, zone: part }).map((zone) => store.nodeAround(edge.target, zone)),
    );
    if (nodes.delete(undefined)) this.hasGap = true;
    return [...nodes]
      .flatMap((node) => this.#cellsOf(node!))
      .flatMap((to): CellLink | [] => {
        this.work += workOf.link + arrival.length / boundsPerWork.stepLink;
        const zone = includesZone(to.zone, arrival)
          ? part
          : edge.target.layout.ranges.length > 0
            ? intersection(arrival, to.zone) && part
            : beforeUpdate(part, edge, to.zone);
        return zone ? { kind: 'step', from, to, zone, update: edge, edge } : [];
      });
  }

  #idleLinks(from: Cell): readonly CellLink[] {
    const { waits, isTimed } = this.zones.steps;
    const { node } = from;
    const { length } = from.variables;
    this.#updates[length] ??= [waits.update(length, 0), waits.update(length, 1)];
    const [stay, wait] = this.#updates[length];
    const links: CellLink[] = this.hasEndlessTime
      ? []
      : [{ kind: 'stay', from, to: from, zone: from.zone, update: stay, edge: undefined }];
    const later = isTimed ? waits.shifted(from.zone, 1, node.discrete.layout.deadlines) : undefined;
    for (const to of later ? this.#cellsOf(node) : []) {
      const reached = intersection(later!, to.zone);
      const earlier = reached && waits.shifted(reached, -1, []);
      const zone = earlier && intersection(earlier, from.zone);
      this.work += workOf.link + from.zone.length / boundsPerWork.waitLink;
      if (zone) links.push({ kind: 'wait', from, to, zone, update: wait, edge: undefined });
    }
    return links;
  }
}

function isOfTicks({ of }: ProcessFairness): boolean {
  return of.kind === 'tick';
}
