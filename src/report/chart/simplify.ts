import type { ChartOutline, OutlineArrow } from '../../engine/statechart/chart-outline.ts';
import { isContainer, type DrawnArrow } from './labels.ts';

/** The chart as it is drawn: a transition that doesn't leave its state has no line, and is written into the state. */
export function drawnOutline(outline: ChartOutline): ChartOutline {
  const states = new Map(outline.states.map((state) => [state.path, state]));
  const arrows = outline.arrows.map((arrow): DrawnArrow => {
    if (!restarts(arrow)) return arrow;
    const source = states.get(arrow.source);
    if (source === undefined || !isContainer(source)) return { ...arrow, targets: [] };
    const leadsTo = nameOf(source.initial ?? source.path, source.path, outline);
    return { ...arrow, targets: [], leadsTo };
  });
  return { ...outline, arrows };
}

/** Longer guards are cut in a large chart. */
const guardLengthMax = 26;

/** The chart with all its states and arrows, but without actions, descriptions and tags, and with short guards. */
export function withShortLabels(outline: ChartOutline): ChartOutline {
  const { states, arrows } = outline;
  return {
    ...outline,
    states: states.map((state) => ({ ...state, tags: [], entry: [], exit: [], description: null })),
    arrows: arrows.map((arrow) => {
      const characters = [...(arrow.guard ?? '')];
      const isLong = characters.length > guardLengthMax;
      const guard = isLong ? `${characters.slice(0, guardLengthMax - 1).join('')}…` : arrow.guard;
      return { ...arrow, guard, effects: [], description: null };
    }),
  };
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
  return { ...outline, id: `${outline.id} ${path}`, states, arrows };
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
