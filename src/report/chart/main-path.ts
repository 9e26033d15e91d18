import type {
  ChartOutline,
  OutlineArrow,
  OutlineState,
} from '../../engine/statechart/chart-outline.ts';

/** How a chart reads from its start to its end. */
export interface Flow {
  /** The place of each state, by path. An arrow leads to a later state, unless it closes a cycle. */
  readonly places: ReadonlyMap<string, number>;
  /** The arrows to draw straight, by name: in each state, those to its end or to its farthest state. */
  readonly straight: ReadonlySet<string>;
  /** The paths of the states and the names of the arrows on the way to a final state. Empty if there is none. */
  readonly main: ReadonlySet<string>;
}

/** An arrow as one between two children of the innermost state around both of its ends. */
interface Link {
  readonly arrow: OutlineArrow;
  readonly target: string;
  readonly from: string;
  readonly to: string;
}

const flows = new WeakMap<ChartOutline, Flow>();

/**
 * Finds the main path of a chart. It leads to the farthest final state, if possible without errors and timeouts, and takes
 * the first arrow of each state that gets there. The shortest path is often that of a cancellation.
 *
 * Cost: linear in states and arrows, times their depth.
 */
export function flowOf(outline: ChartOutline): Flow {
  const flow = flows.get(outline) ?? new FlowFinder(outline).flow;
  flows.set(outline, flow);
  return flow;
}

class FlowFinder {
  readonly flow = {
    places: new Map<string, number>(),
    straight: new Set<string>(),
    main: new Set<string>(),
  };
  readonly #children = new Map<string | null, OutlineState[]>();
  readonly #parents: ReadonlyMap<string, string | null>;
  /** By the child in which they start. */
  readonly #links = new Map<string, Link[]>();

  constructor({ states, arrows }: ChartOutline) {
    this.#parents = new Map(states.map(({ path, parent }) => [path, parent]));
    for (const state of states) append(this.#children, state.parent, state);
    const starts = states.flatMap(({ path, kind, initial }) =>
      kind.endsWith('history') && initial !== null ? [defaultArrow(path, initial)] : [],
    );
    for (const arrow of [...arrows, ...starts]) {
      for (const target of arrow.targets) {
        const [sources, targets] = [this.#lineOf(arrow.source), this.#lineOf(target)];
        const depth = sources.findIndex((path, at) => path !== targets[at]);
        const [from, to] = [sources[depth], targets[depth]];
        if (from !== undefined && to !== undefined)
          append(this.#links, from, { arrow, target, from, to });
      }
    }
    for (const root of this.#children.get(null) ?? []) this.#visit(root, { isMain: true });
  }

  /** A state and those around it, the outermost first. */
  #lineOf(path: string): readonly string[] {
    const parent = this.#parents.get(path) ?? null;
    return parent === null ? [path] : [...this.#lineOf(parent), path];
  }

  /** Places a state and those inside it. */
  #visit(state: OutlineState, { isMain, entry, exit }: Passage): void {
    const { places, main } = this.flow;
    places.set(state.path, places.size);
    const children = this.#children.get(state.path) ?? [];
    const childAround = (path: string | null | undefined) =>
      path === null || path === undefined
        ? undefined
        : this.#lineOf(path).find((one) => this.#parents.get(one) === state.path);
    const first = childAround(entry) ?? childAround(state.initial);
    if (first === undefined) {
      for (const child of children) this.#visit(child, { isMain: false });
      return;
    }
    const way = this.#wayThrough(state, { isMain, exit }, first, childAround(exit?.source));
    const stops = [first, ...way.map(({ to }) => to)];
    for (const child of this.#inOrder(children, stops)) {
      const at = stops.indexOf(child.path);
      this.#visit(child, {
        isMain: main.has(child.path),
        entry: at === 0 ? entry : way[at - 1]?.target,
        exit: at === way.length ? exit : way[at]?.arrow,
      });
    }
  }

  /** Finds and marks the way from one child of a state to another or, without that, to a final one. */
  #wayThrough(
    state: OutlineState,
    { isMain, exit }: Passage,
    first: string,
    last: string | undefined,
  ): readonly Link[] {
    const { straight, main } = this.flow;
    const needsFinal = state.parent === null || exit?.kind === 'done';
    const finals = this.#children.get(state.path)!.filter(({ kind }) => kind === 'final');
    const toEnd = this.#wayTo(first, last === undefined ? finals.map(({ path }) => path) : [last]);
    const way = toEnd ?? this.#wayTo(first, 'any') ?? [];
    const isShown = isMain && toEnd !== undefined && (needsFinal || last !== undefined);
    if (isShown || (isMain && state.parent !== null)) main.add(first);
    for (const { arrow, to } of way) {
      straight.add(arrow.name);
      if (isShown) main.add(arrow.name).add(to);
    }
    return way;
  }

  /** The way to the farthest of some states, over the most usual kinds of arrows that lead to any. */
  #wayTo(first: string, goals: readonly string[] | 'any'): readonly Link[] | undefined {
    for (const rankMax of goals === 'any' ? [1] : [0, 1, 2]) {
      const linksFrom = (path: string) =>
        (this.#links.get(path) ?? []).filter(({ arrow }) => rankOf(arrow) <= rankMax);
      // The map grows while it is visited.
      const distances = new Map([[first, 0]]);
      let goal: string | undefined;
      for (const [path, distance] of distances) {
        const isFarther = goal === undefined || distance > distances.get(goal)!;
        if (isFarther && (goals === 'any' || goals.includes(path))) goal = path;
        for (const { to } of linksFrom(path)) distances.set(to, distances.get(to) ?? distance + 1);
      }
      if (goal === undefined) continue;
      const seen = new Set<string>();
      const search = (path: string): readonly Link[] | undefined => {
        if (path === goal) return [];
        seen.add(path);
        for (const link of linksFrom(path)) {
          const rest = seen.has(link.to) ? undefined : search(link.to);
          if (rest !== undefined) return [link, ...rest];
        }
        return undefined;
      };
      return search(first);
    }
    return undefined;
  }

  /** The children of a state in reverse postorder of a depth-first search that follows the given ones first. */
  #inOrder(children: readonly OutlineState[], stops: readonly string[]): readonly OutlineState[] {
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
    return [stops[0]!, ...byPath.keys()].flatMap((path) => search(path, []).reverse());
  }
}

/** How a path leads through a state. */
interface Passage {
  readonly isMain: boolean;
  /** The target of the arrow by which it enters, and the arrow by which it leaves. */
  readonly entry?: string | undefined;
  readonly exit?: OutlineArrow | undefined;
}

/** How unusual an arrow is: 1 for a timeout, 2 for the failure of an actor. */
function rankOf({ name, kind }: OutlineArrow): number {
  if (/\bonError(?:\[\d+\])?$/.test(name)) return 2;
  return kind === 'after' ? 1 : 0;
}

/** The way from a history state to its default. */
function defaultArrow(source: string, target: string): OutlineArrow {
  const plain = { trigger: '', guard: null, effects: [], reenters: false, description: null };
  return { ...plain, name: `${source}.target`, kind: 'always', source, targets: [target] };
}

function append<Key, Item>(groups: Map<Key, Item[]>, key: Key, item: Item): void {
  if (!groups.has(key)) groups.set(key, []);
  groups.get(key)!.push(item);
}
