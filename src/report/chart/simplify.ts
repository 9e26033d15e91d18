import type {
  ChartOutline,
  OutlineArrow,
  OutlineState,
} from '../../engine/statechart/chart-outline.ts';
import { largest, type Box, type Point } from '../geometry.ts';
import { isContainer, type DrawnArrow, type DrawnState } from './labels.ts';

/** What is drawn in less space, so that a picture can be read when it is fitted to a screen. */
export interface Simplification {
  /** The names of the arrows that are written in the state in which they start: `stop → idle`. */
  readonly listed: ReadonlySet<string>;
  /** The paths of the states that are drawn without what is inside them: its states are only counted. */
  readonly closed: ReadonlySet<string>;
}

/** Everything is drawn. */
export const everything: Simplification = { listed: new Set(), closed: new Set() };

/** The largest picture whose text can be read on a screen of 1280 × 800 pixels: it is 8.4 pixels high there. */
export const readable = { width: 1828, height: 1142 };

/** How much a picture has to be scaled down for a screen: 1 for one that can be read. */
export function scaleOnScreen({ width, height }: Pick<Box, 'width' | 'height'>): number {
  return Math.min(1, readable.width / width, readable.height / height);
}

/** The line of an arrow. */
interface DrawnLine extends Pick<OutlineArrow, 'name' | 'source'> {
  readonly target: string;
  readonly points: readonly Point[];
}

/**
 * Leaves out the lines that are longer than a limit. The states that a chart is about keep one in and one out: the one to
 * which most arrows lead, and the outermost with states inside.
 *
 * @param lengthMax - With 0 all lines go that do not join two simple states side by side.
 */
export function simplification(
  { states, arrows }: ChartOutline,
  lines: readonly DrawnLine[],
  { before, lengthMax }: { readonly before: Simplification; readonly lengthMax: number },
): Simplification {
  const simple = new Map(
    states.filter((state) => !isContainer(state)).map(({ path, parent }) => [path, parent]),
  );
  const isFar = ({ source, target, points }: DrawnLine) =>
    lengthMax > 0
      ? lengthOf(points) > lengthMax
      : simple.get(source) === undefined || simple.get(source) !== simple.get(target);
  const containers = states.filter((state) => state.parent === '' && isContainer(state));
  const kept = [centerOf(arrows), ...containers.map(({ path }) => path)].flatMap((path = '') => {
    const isInside = (other: string) => other === path || other.startsWith(`${path}.`);
    const into = lines.filter(({ source, target }) => isInside(target) && !isInside(source));
    const out = lines.filter(({ source, target }) => isInside(source) && !isInside(target));
    return [shortest(into), shortest(out)];
  });
  const far = lines.filter((line) => isFar(line) && !kept.includes(line)).map(({ name }) => name);
  return { ...before, listed: new Set([...before.listed, ...far]) };
}

/** The state to which most arrows lead from others. */
function centerOf(arrows: ChartOutline['arrows']): string | undefined {
  const counts = new Map<string, number>();
  for (const { source, targets } of arrows) {
    for (const target of targets) {
      if (target !== source) counts.set(target, (counts.get(target) ?? 0) + 1);
    }
  }
  return [...counts].sort(([, one], [, other]) => other - one)[0]?.[0];
}

function shortest(lines: readonly DrawnLine[]): DrawnLine | undefined {
  return lines.toSorted((one, other) => lengthOf(one.points) - lengthOf(other.points))[0];
}

function lengthOf(points: readonly Point[]): number {
  return points.slice(1).reduce((sum, { x, y }, index) => {
    const before = points[index] as Point;
    return sum + Math.abs(x - before.x) + Math.abs(y - before.y);
  }, 0);
}

/** The chart as it is drawn: what is listed has no line, and what is nested too deep is left out. */
export function drawnOutline(
  outline: ChartOutline,
  { listed, closed }: Simplification,
): ChartOutline {
  const shown = closed.size === 0 ? outline : collapsed(outline, closed);
  const states = new Map(shown.states.map((state) => [state.path, state]));
  const arrows = shown.arrows.map((arrow): DrawnArrow => {
    if (changesNothing(arrow, states.get(arrow.source))) return { ...arrow, targets: [] };
    if (!listed.has(arrow.name) && !restarts(arrow)) return arrow;
    const targets = arrow.targets.map((target) =>
      nameOf(startOf(target, arrow), arrow.source, outline),
    );
    return { ...arrow, targets: [], leadsTo: targets.join(', ') };
  });
  return { ...shown, arrows };

  /** Where an arrow leads that restarts what is inside its state. */
  function startOf(target: string, arrow: OutlineArrow): string {
    return restarts(arrow) ? (states.get(target)?.initial ?? target) : target;
  }
}

/** A state in its place. */
interface DrawnBox extends Pick<OutlineState, 'path' | 'kind'> {
  readonly box: Box;
}

/**
 * Closes the largest of the states that have only simple ones inside, and those that are at least half as large.
 *
 * @param states - The chart itself first, which stays open.
 */
export function moreClosed(
  states: readonly DrawnBox[],
  closed: Simplification['closed'],
): Simplification['closed'] {
  const containers = states.slice(1).filter(isContainer);
  const innermost = containers.filter(
    ({ path }) => !containers.some((other) => other.path.startsWith(`${path}.`)),
  );
  const areaOf = ({ box }: DrawnBox) => box.width * box.height;
  const areaMin = largest(innermost.map(areaOf)) / 2;
  const closing = innermost.filter((state) => areaOf(state) >= areaMin);
  return new Set([...closed, ...closing.map(({ path }) => path)]);
}

/** A chart without what is inside some states. Arrows from and to there end at the state around it. */
function collapsed(outline: ChartOutline, closed: ReadonlySet<string>): ChartOutline {
  const shown = new Map<string, string>();
  // Each state stands after the one around it.
  for (const { path, parent } of outline.states) {
    const around = parent === null ? undefined : shown.get(parent);
    const isHidden = around !== undefined && (around !== parent || closed.has(around));
    shown.set(path, isHidden ? around : path);
  }
  const shownAt = (path: string): string => shown.get(path) ?? path;
  const isShown = (path: string) => shownAt(path) === path;
  const hidden = new Map<string, number>();
  for (const { path } of outline.states) {
    if (!isShown(path)) hidden.set(shownAt(path), (hidden.get(shownAt(path)) ?? 0) + 1);
  }
  const states = outline.states
    .filter(({ path }) => isShown(path))
    .map((state): DrawnState => {
      const { path, initial } = state;
      const count = hidden.get(path);
      if (count !== undefined) return { ...state, kind: 'atomic', initial: null, hidden: count };
      return { ...state, initial: initial === null ? null : shownAt(initial) };
    });
  const arrows = outline.arrows.flatMap((arrow): readonly DrawnArrow[] => {
    const source = shownAt(arrow.source);
    const targets = arrow.targets.map(shownAt);
    const staysHidden = source !== arrow.source && targets.every((target) => target === source);
    if (staysHidden) return [];
    const leadsInside = targets.length > 0 && targets.every((target) => target === source);
    const namesOf = (paths: readonly string[]) => {
      const names = paths.map((target) => nameOf(target, source, outline));
      return names.length === 0 ? {} : { leadsTo: names.join(', ') };
    };
    if (leadsInside && !arrow.targets.includes(source)) {
      return [{ ...arrow, targets: [], ...namesOf(arrow.targets) }];
    }
    const entered = arrow.targets.filter(
      (target) => !isShown(target) && !beginsIn(shownAt(target), target, outline.states),
    );
    const origin = source === arrow.source ? {} : { origin: arrow.source };
    return [{ ...arrow, source, targets, ...origin, ...namesOf(entered) }];
  });
  return { ...outline, states, arrows };
}

/** Whether a state is active as soon as one around it is entered. */
function beginsIn(around: string, path: string, states: readonly OutlineState[]): boolean {
  const state = states.find((one) => one.path === around);
  if (around === path) return true;
  if (state?.kind === 'parallel') {
    return states.some((one) => {
      const isOnWay = path === one.path || path.startsWith(`${one.path}.`);
      return one.parent === around && isOnWay && beginsIn(one.path, path, states);
    });
  }
  const initial = state?.initial ?? null;
  if (initial === null) return false;
  // An initial target can be deeper inside.
  return initial === path || initial.startsWith(`${path}.`) || beginsIn(initial, path, states);
}

/** What is inside a state, as a chart of its own. Arrows that leave the state say where they lead. */
export function insideOf(outline: ChartOutline, path: string): ChartOutline | undefined {
  const isWithin = (other: string) => other === path || other.startsWith(`${path}.`);
  const states = outline.states
    .filter((state) => isWithin(state.path))
    .map((state) => (state.path === path ? { ...state, parent: null } : state));
  if (states.length === 0) return undefined;
  const arrows = outline.arrows
    .filter(({ source }) => isWithin(source))
    .map((arrow): DrawnArrow => {
      if (arrow.targets.every(isWithin)) return arrow;
      const names = arrow.targets.map((target) => nameOf(target, arrow.source, outline));
      return { ...arrow, targets: [], leadsTo: names.join(', ') };
    });
  return { id: `${outline.id} ${path}`, states, arrows };
}

/** Whether a transition stays in its state: XState neither leaves nor enters the state. */
function changesNothing(arrow: OutlineArrow, source: OutlineState | undefined): boolean {
  return restarts(arrow) && source !== undefined && !isContainer(source);
}

/** Whether a transition leads to its own state without leaving it: only what is inside starts again. */
function restarts({ source, targets, reenters }: OutlineArrow): boolean {
  return !reenters && targets.length > 0 && targets.every((target) => target === source);
}

/** The key of a state; where another one has the same key, its path from the state around both ends of the arrow. */
function nameOf(path: string, source: string, { states }: ChartOutline): string {
  const key = states.find((state) => state.path === path)?.key ?? path;
  if (path === '' || states.filter((state) => state.key === key).length === 1) return key;
  const keys = path.split('.');
  const own = source.split('.');
  const common = keys.findIndex((one, index) => one !== own[index]);
  return keys.slice(Math.min(common < 0 ? Infinity : common, keys.length - 1)).join('.');
}
