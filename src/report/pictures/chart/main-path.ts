import { memoize } from '../../../base/maps.ts';
import type {
  ChartOutline,
  OutlineArrow,
  OutlineState,
} from '../../../engine/statechart/chart-outline.ts';
import { isContainer, isWithin, type DrawnState } from './labels.ts';

/** The reading order of a chart's states, and its main path. */
export interface Flow {
  /**
   * The place of each state, by path. An arrow leads to a later state, unless it closes a cycle.
   */
  readonly places: ReadonlyMap<string, number>;
  /**
   * The states and arrows to draw in a straight line: in each compound state, the path to its final
   * or farthest child.
   */
  readonly straight: ReadonlySet<string>;
  /**
   * The paths of the states and the names of the arrows on the main path. Empty unless the chart
   * declares one, or has only one way forward.
   */
  readonly main: ReadonlySet<string>;
}

/** An arrow, lifted to the two children of the innermost state that contains both of its ends. */
interface Link {
  readonly arrow: OutlineArrow;
  readonly target: string;
  readonly from: string;
  readonly to: string;
  /** How unusual the arrow is. See {@link ranksIn}. */
  readonly rank: number;
}

/**
 * Finds the path through a chart that its layout draws straight. The path visits the states in the
 * chart's `mainPath`. Without those, it is a guess: it leads to the farthest final state, because
 * the nearest is often a cancellation, or else to the farthest dead end or state. It avoids errors
 * and timeouts, and takes the first suitable arrow of each state. A guessed path is never
 * highlighted as the main path.
 *
 * Cost: linear in states and arrows, times their depth.
 */
export const flowOf = memoize((outline: ChartOutline): Flow => new FlowFinder(outline).flow);

class FlowFinder {
  readonly flow = {
    places: new Map<string, number>(),
    straight: new Set<string>(),
    main: new Set<string>(),
  };
  readonly #children = new Map<string | null, OutlineState[]>();
  readonly #parents: ReadonlyMap<string, string | null>;
  /** The links, by the path of the child in which they start. */
  readonly #links = new Map<string, Link[]>();
  /** The links, by the path of the child in which they end. */
  readonly #entries = new Map<string, Link[]>();

  readonly #named: readonly string[];
  /** The arrows from a state to one inside it. */
  readonly #inward: readonly OutlineArrow[];
  /** Whether the main path had to be chosen among several paths in some state. */
  #hasGuessed = false;

  constructor(outline: ChartOutline) {
    const { states, arrows, mainPath = [] } = outline;
    this.#named = mainPath;
    this.#inward = arrows.filter(({ source, targets }) =>
      targets.some((target) => target !== source && isWithin(target, source)),
    );
    const rankOf = ranksIn(outline);
    this.#parents = new Map(states.map(({ path, parent }) => [path, parent]));
    for (const state of states)
      this.#children.getOrInsertComputed(state.parent, () => []).push(state);
    const starts = states.flatMap(({ path, kind, initial }) =>
      kind.endsWith('history') && initial !== null ? [defaultArrow(path, initial)] : [],
    );
    for (const arrow of [...arrows, ...starts]) {
      for (const target of arrow.targets) {
        const sources = this.#lineOf(arrow.source);
        const targets = this.#lineOf(target);
        const depth = sources.findIndex((path, at) => path !== targets[at]);
        const from = sources[depth];
        const to = targets[depth];
        if (from === undefined || to === undefined) continue;
        const link = { arrow, target, from, to, rank: rankOf(arrow) };
        this.#links.getOrInsertComputed(from, () => []).push(link);
        this.#entries.getOrInsertComputed(to, () => []).push(link);
      }
    }
    for (const root of this.#children.get(null) ?? []) this.#visit(root, { isMain: true });
    const isKnown = outline.mainPath === undefined ? !this.#hasGuessed : mainPath.length > 0;
    if (!isKnown || !arrows.some(({ name }) => this.flow.main.has(name))) this.flow.main.clear();
  }

  /** The paths of a state's ancestors and of the state itself, the outermost first. */
  #lineOf(path: string): readonly string[] {
    const parent = this.#parents.get(path) ?? null;
    return parent === null ? [path] : [...this.#lineOf(parent), path];
  }

  /** Adds a state and its descendants to the reading order. */
  #visit(state: OutlineState, { isMain, entry, exit }: Passage): void {
    const { places, straight, main } = this.flow;
    places.set(state.path, places.size);
    const children = this.#children.get(state.path) ?? [];
    const childAround = (path: string | null | undefined) =>
      path === null || path === undefined
        ? undefined
        : this.#lineOf(path).find((one) => this.#parents.get(one) === state.path);
    const first = childAround(entry) ?? childAround(state.initial);
    if (first === undefined) {
      this.#visitRegions(children, isMain);
      return;
    }
    const named = [...this.#named, exit?.source].flatMap((path) => childAround(path) ?? []);
    const way = this.#wayThrough(children, first, named);
    const stops = [first, ...way.map(({ to }) => to)];
    const isDeclared = this.#named.length > 0 && named.length > 0;
    const isKnown = isMain && (isDeclared || this.#isOnlyWay(state, stops, way));
    if (isMain && !isKnown) this.#hasGuessed = true;
    for (const part of [...stops, ...way.map(({ arrow }) => arrow.name)]) {
      straight.add(part);
      if (isKnown || (isMain && part === first)) main.add(part);
    }
    for (const child of this.#inOrder(children, stops)) {
      const at = stops.indexOf(child.path);
      this.#visit(child, {
        isMain: main.has(child.path),
        entry: at === 0 ? entry : way[at - 1]?.target,
        exit: at === way.length ? exit : way[at]?.arrow,
      });
    }
  }

  /**
   * Visits the regions of a parallel state, all of which are active, and any of which may move
   * first.
   */
  #visitRegions(regions: readonly OutlineState[], isMain: boolean): void {
    if (isMain && regions.filter(isContainer).length > 1) this.#hasGuessed = true;
    for (const region of regions) {
      if (isMain && region.kind === 'compound') this.flow.main.add(region.path);
      this.#visit(region, { isMain });
    }
  }

  /**
   * Whether a path is the only way forward: every other arrow from its states leads back, and the
   * path doesn't look like a failure.
   */
  #isOnlyWay({ path }: OutlineState, stops: readonly string[], way: readonly Link[]): boolean {
    const jumps = this.#inward
      .filter(({ source }) => source === path || isWithin(path, source))
      .flatMap(({ targets }) => targets.filter((target) => isWithin(target, path)));
    const isFork = (stop: string, at: number) =>
      (this.#links.get(stop) ?? []).some(
        ({ arrow, target, to }) =>
          !stops.slice(0, at).includes(to) &&
          (arrow.source !== way[at]?.arrow.source || target !== way[at].target),
      );
    return (
      jumps.every((target) => target === stops[0]) &&
      way.every(({ rank }) => rank < 2) &&
      !stops.some(isFork)
    );
  }

  /**
   * The main path among the children of a state. It visits the children that the chart's `mainPath`
   * names or, if there are none, leads to an end.
   */
  #wayThrough(
    children: readonly OutlineState[],
    first: string,
    named: readonly string[],
  ): readonly Link[] {
    if (named.length > 0) {
      const way: Link[] = [];
      for (const stop of named) {
        const passed = [first, ...way.map(({ to }) => to)];
        if (!passed.includes(stop)) way.push(...(this.#wayTo(passed, [stop]) ?? []));
      }
      return way;
    }
    const finals = children.filter(({ kind }) => kind === 'final').map(({ path }) => path);
    const all = children.map(({ path }) => path);
    const ends = all.filter((path) => !this.#links.has(path));
    return (
      this.#wayTo([first], finals) ??
      this.#wayTo([first], ends, [0]) ??
      this.#wayTo([first], all, [1]) ??
      []
    );
  }

  /**
   * Extends a path to the farthest of the goals. It uses unusual arrows, such as timeouts, only if
   * no goal is reachable without them.
   */
  #wayTo(
    passed: readonly string[],
    goals: readonly string[],
    ranksMax = [0, 1, 2],
  ): readonly Link[] | undefined {
    const first = passed.at(-1)!;
    const isGoal = new Set(goals);
    // If two ends are equally far, the end with more incoming arrows is taken to be a cancellation.
    const isRarer = (end: string, other: string) =>
      !this.#links.has(end) &&
      this.#entries.get(end)!.length < (this.#entries.get(other)?.length ?? 0);
    for (const rankMax of ranksMax) {
      const linksFrom = (path: string) =>
        (this.#links.get(path) ?? [])
          .filter(({ rank, to }) => rank <= rankMax && !passed.includes(to))
          .sort((one, other) => one.rank - other.rank);
      // A breadth-first search: the loop also visits the entries that it adds to the map.
      const distances = new Map([[first, 0]]);
      let goal: string | undefined;
      for (const [path, distance] of distances) {
        const isFarther =
          goal === undefined || distance > distances.get(goal)! || isRarer(path, goal);
        if (isFarther && isGoal.has(path)) goal = path;
        for (const { to } of linksFrom(path)) distances.set(to, distances.get(to) ?? distance + 1);
      }
      if (goal === undefined) continue;
      const seen = new Set<string>();
      const search = (path: string): readonly Link[] | undefined => {
        if (path === goal) return [];
        seen.add(path);
        for (const link of linksFrom(path)) {
          const rest = seen.has(link.to) ? undefined : search(link.to);
          if (rest === undefined) continue;
          return [this.#bestExit(linksFrom(path), link), ...rest];
        }
        return undefined;
      };
      return search(first);
    }
    return undefined;
  }

  /**
   * Chooses among the links with the same ends as `link`. It prefers the link out of the last state
   * that `mainPath` names, and otherwise the link out of the last inner state.
   */
  #bestExit(links: readonly Link[], link: Link): Link {
    const alike = links.filter(({ to }) => to === link.to);
    const named = this.#named.findLast((path) => isWithin(path, link.from));
    const last = alike.findLast(({ rank }) => rank === link.rank)!;
    const source = alike.some(({ arrow }) => arrow.source === named) ? named : last.arrow.source;
    return alike.find(({ arrow }) => arrow.source === source)!;
  }

  /**
   * The children of a state in reverse postorder of a depth-first search that follows the given
   * ones first. A list of states stands right before its target.
   */
  #inOrder(children: readonly DrawnState[], stops: readonly string[]): readonly OutlineState[] {
    const byPath = new Map(children.map((child) => [child.path, child]));
    const nextStops = new Map(stops.map((path, at) => [path, stops.slice(at + 1, at + 2)]));
    const seen = new Set<string>();
    const search = (path: string, order: OutlineState[]): OutlineState[] => {
      if (seen.has(path)) return order;
      seen.add(path);
      const others = (this.#links.get(path) ?? []).map(({ to }) => to);
      for (const next of [...(nextStops.get(path) ?? []), ...others]) search(next, order);
      order.push(byPath.get(path)!);
      return order;
    };
    const lists = children.filter((child) => child.lists !== undefined).map(({ path }) => path);
    const rest = [...byPath.keys()].filter((path) => !lists.includes(path));
    const listsBefore = ({ path }: OutlineState) =>
      lists.filter((list) => this.#links.get(list)?.[0]?.to === path);
    return [stops[0]!, ...rest]
      .flatMap((path) => search(path, []).reverse())
      .flatMap((child) => [...listsBefore(child).map((list) => byPath.get(list)!), child]);
  }
}

/** How the main path enters and leaves a state. */
interface Passage {
  readonly isMain: boolean;
  /**
   * The target of the arrow by which the path enters the state. `exit` is the arrow by which the
   * path leaves.
   */
  readonly entry?: string | undefined;
  readonly exit?: OutlineArrow | undefined;
}

/**
 * How unusual the arrows of a chart are: 1 for a timeout, and for an arrow with the same ends as
 * one. 2 for the failure of an actor, for an arrow whose event or target is named like a failure,
 * and for the guarded choices of a first state that is left at once, which resume work after a
 * restart.
 */
function ranksIn({ states, arrows }: ChartOutline): (arrow: OutlineArrow) => number {
  const endsOf = ({ source, targets }: OutlineArrow) => JSON.stringify([source, targets]);
  const timeouts = new Set(arrows.filter(({ kind }) => kind === 'after').map(endsOf));
  const first = arrows.filter(({ source }) => source === states[0]?.initial);
  const isChoice = first.every(({ kind }) => kind === 'always') && first.at(-1)?.guard === null;
  const resumptions = new Set(isChoice ? first.slice(0, -1) : []);
  return (arrow) => {
    if (resumptions.has(arrow) || /\bonError(?:\[\d+\])?$/.test(arrow.name)) return 2;
    if ([arrow.trigger, ...arrow.targets].some((name) => failureName.test(name))) return 2;
    return timeouts.has(endsOf(arrow)) ? 1 : 0;
  };
}

/**
 * Matches names that suggest a failure. A wrong guess only changes which line is straight, or
 * leaves a chart without a main path.
 */
const failureName =
  /abort|broken|cancel|compensat|disconnect|error|expire|fail|lost|refute|reject|undo|violat/i;

/** The arrow from a history state to its default target. */
function defaultArrow(source: string, target: string): OutlineArrow {
  const plain = { trigger: '', guard: null, effects: [], reenters: false, description: null };
  return { ...plain, name: `${source}.target`, kind: 'always', source, targets: [target] };
}
