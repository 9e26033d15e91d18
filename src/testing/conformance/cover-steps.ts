import { strongComponents } from '../../engine/explore/liveness/strong-components.ts';
import { finish } from '../../engine/explore/pausable.ts';

/** An edge between two places, both given by number. */
export interface GraphStep {
  readonly from: number;
  readonly to: number;
}

/**
 * Finds paths that cover every reachable edge, most of them once.
 *
 * A path continues with an uncovered edge or, if there is none, takes the shortest path to one.
 *
 * @param start - The start of every path.
 * @param lengthMax - A path ends at this length, to stay readable. It may exceed it to reach its first uncovered edge.
 * @param onPath - Called before each path. It can end the work by throwing.
 * @returns Paths, each as a list of edge indices.
 *
 * Cost: a breadth-first search each time a path has no uncovered edge to continue with.
 */
export function coverSteps(
  arrows: readonly GraphStep[],
  start: number,
  lengthMax: number,
  onPath: () => void = () => undefined,
): readonly (readonly number[])[] {
  const leaving = edgesByStart(arrows);
  const open = new Set(arrows.keys());
  const wayFrom = (place: number) => wayTo(arrows, leaving, place, (arrow) => open.has(arrow));
  const paths: number[][] = [];
  for (let way = wayFrom(start); way !== undefined; way = wayFrom(start)) {
    onPath();
    const path: number[] = [];
    while (way !== undefined && (path.length === 0 || path.length + way.length <= lengthMax)) {
      way.forEach((arrow) => open.delete(arrow));
      path.push(...way);
      way = wayFrom(arrows[path.at(-1)!]!.to);
    }
    paths.push(path);
  }
  return paths;
}

/**
 * Lengthens paths so that they take whatever can happen again at least twice. An implementation may remember more than
 * its chart, and go wrong only the second time.
 *
 * @param paths - From {@link coverSteps}.
 * @param options - `isKept`: whether an implementation remembers what was before this edge. `loops`: the first of the
 * edges that lead back to their place and aren't on the paths yet; each is taken twice when a path first gets there.
 */
export function repeatSteps(
  arrows: readonly GraphStep[],
  paths: readonly (readonly number[])[],
  { isKept, loops }: { readonly isKept: (arrow: number) => boolean; readonly loops: number },
): readonly (readonly number[])[] {
  const components = componentsOf(arrows, isKept);
  const isInCycle = (arrow: number): boolean => {
    const { from, to } = arrows[arrow]!;
    return components[from] === components[to] && isKept(arrow);
  };
  const cycles = edgesByStart(arrows, isInCycle);
  const loopsAt = edgesByStart(arrows, (arrow) => arrow >= loops);
  const repeated = new Set<number>();
  /** The rest of a cycle through these edges, and all of them again. */
  const again = (run: readonly number[]): readonly number[] => {
    run.forEach((arrow, at) => run.indexOf(arrow) < at && repeated.add(arrow));
    const first = run.findIndex((arrow) => !repeated.has(arrow));
    if (first < 0) return [];
    const part = run.slice(first);
    for (const arrow of part) repeated.add(arrow);
    const begin = part[0]!;
    const end = arrows[part.at(-1)!]!.to;
    return [...wayTo(arrows, cycles, end, (arrow) => arrow === begin)!, ...part.slice(1)];
  };
  return paths.map((path) => {
    const longer: number[] = [];
    let run: number[] = [];
    const take = (arrow: number) => {
      longer.push(arrow);
      const { to } = arrows[arrow]!;
      const here = loopsAt.get(to) ?? [];
      loopsAt.delete(to);
      longer.push(...here, ...here);
    };
    for (const arrow of path) {
      if (!isInCycle(arrow)) {
        again(run).forEach(take);
        run = [];
      } else run.push(arrow);
      take(arrow);
    }
    again(run).forEach(take);
    return longer;
  });
}

/** For each place, the number of the component in which a way leads from each place to each other one. */
function componentsOf(
  arrows: readonly GraphStep[],
  isKept: (arrow: number) => boolean,
): Int32Array {
  const leaving = edgesByStart(arrows, isKept);
  const count = arrows.reduce((max, { from, to }) => Math.max(max, from + 1, to + 1), 0);
  const offsets = new Int32Array(count + 1);
  const targets: number[] = [];
  for (let place = 0; place < count; place += 1) {
    for (const arrow of leaving.get(place) ?? []) targets.push(arrows[arrow]!.to);
    offsets[place + 1] = targets.length;
  }
  return finish(strongComponents({ offsets, targets: Int32Array.from(targets) }));
}

/** Shorter paths from place 0 that end with the last edge, the last two, four, eight and so on. */
export function* shortcuts(
  arrows: readonly GraphStep[],
  path: readonly number[],
): Generator<readonly number[]> {
  const leaving = edgesByStart(arrows);
  for (let kept = 1; kept < path.length; kept *= 2) {
    const next = path.at(-kept)!;
    const way = wayTo(arrows, leaving, 0, (arrow) => arrow === next) ?? path;
    const shorter = [...way, ...path.slice(path.length - kept + 1)];
    if (shorter.length >= path.length) return;
    yield shorter;
  }
}

function edgesByStart(
  arrows: readonly GraphStep[],
  isWanted: (arrow: number) => boolean = () => true,
): Map<number, number[]> {
  const leaving = new Map<number, number[]>();
  arrows.forEach(({ from }, index) => {
    if (!isWanted(index)) return;
    const known = leaving.get(from);
    if (known === undefined) leaving.set(from, [index]);
    else known.push(index);
  });
  return leaving;
}

/** The shortest path from a place that ends with a wanted edge. */
function wayTo(
  arrows: readonly GraphStep[],
  leaving: ReadonlyMap<number, readonly number[]>,
  place: number,
  isWanted: (arrow: number) => boolean,
): readonly number[] | undefined {
  /** The edge by which each place was found. */
  const found = new Map<number, number>([[place, -1]]);
  for (const here of found.keys()) {
    const next = leaving.get(here) ?? [];
    const last = next.find(isWanted);
    if (last !== undefined) {
      const way = [last];
      for (let at = found.get(here)!; at >= 0; at = found.get(arrows[at]!.from)!) way.push(at);
      return way.reverse();
    }
    for (const arrow of next) {
      const { to } = arrows[arrow]!;
      if (!found.has(to)) found.set(to, arrow);
    }
  }
  return undefined;
}
