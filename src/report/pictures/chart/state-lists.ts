import { sharedName } from './brief.ts';
import {
  isWithin,
  type DrawnArrow,
  type DrawnOutline,
  type DrawnState,
  type Notes,
} from './labels.ts';
import { flowOf } from './main-path.ts';

/** An event with fewer source states than this is drawn with a line from each state. */
const sourcesMin = 3;

/**
 * An event with more source states than this always gets a list of states, even if its arrows only
 * join branches.
 */
const confluenceMax = 4;

/**
 * Draws an event that leads from many states to one as a single arrow, from a box that lists these
 * states. An arrow from a compound state to one of its children starts at a box "any state",
 * instead of passing all others.
 *
 * Source: ITU-T Z.101, "Specification and Description Language", state lists; Z.103, the asterisk
 * state.
 */
export function withStateLists(outline: DrawnOutline, notes: Notes): DrawnOutline {
  const states = new Map(outline.states.map((state) => [state.path, state]));
  const boxes = new Map<string, DrawnState>();
  const replaced = new Map<DrawnArrow, readonly DrawnArrow[]>();
  const addBox = (target: string, lists: readonly string[]): string => {
    const { parent } = states.get(target)!;
    const key = JSON.stringify([target, lists]);
    const path = `${parent === '' ? '' : `${parent}.`}(list ${boxes.size + 1})`;
    if (!boxes.has(key)) boxes.set(key, { ...emptyBox, path, parent, lists });
    return boxes.get(key)!.path;
  };
  for (const group of groupsIn(outline)) {
    const [first] = group as [DrawnArrow];
    const [target] = first.targets as [string];
    const { parent } = states.get(target)!;
    if (first.source === parent) {
      const name = states.get(parent)!.parent === null ? '' : ` of ${states.get(parent)!.key}`;
      const again = first.reenters ? [`re-enters ${states.get(parent)!.key}`] : [];
      const source = addBox(target, [`any state${name}`]);
      replaced.set(first, [{ ...first, source, via: [...(first.via ?? []), ...again] }]);
    } else if (group.length >= sourcesMin && !isConfluence(group, outline)) {
      const source = addBox(target, sourceNames(group, outline, notes));
      // The shared arrow keeps its number among the alternatives only if that number is the same in
      // every source state.
      const isSamePlace = group.every(({ choice }) => choice?.place === first.choice?.place);
      const choice = { guard: first.choice!.guard, place: isSamePlace ? first.choice!.place : 0 };
      for (const arrow of group) replaced.set(arrow, []);
      replaced.set(first, [{ ...first, name: sharedName(group), source, choice }]);
    }
  }
  if (boxes.size === 0) return outline;
  return {
    ...outline,
    states: [...outline.states, ...boxes.values()],
    arrows: outline.arrows.flatMap((arrow) => replaced.get(arrow) ?? arrow),
  };
}

const emptyBox = {
  key: '',
  kind: 'atomic',
  initial: null,
  tags: [],
  entry: [],
  exit: [],
  description: null,
} as const;

/**
 * Groups the arrows that have the same label and target. An arrow from the parent of its target
 * forms a group by itself.
 */
function groupsIn({ states, arrows, main }: DrawnOutline): readonly (readonly DrawnArrow[])[] {
  const byPath = new Map(states.map((state) => [state.path, state]));
  const groups = new Map<string, DrawnArrow[]>();
  for (const arrow of arrows) {
    const { name, source, targets, kind, trigger, choice, effects, description, via } = arrow;
    const [target] = targets;
    if (target === undefined || targets.length > 1 || main?.has(name) === true) continue;
    const parent = byPath.get(byPath.get(target)!.parent ?? target)!;
    // In a parallel state, the box of a list would look like a region.
    if (parent.path === target || parent.kind !== 'compound') continue;
    const isAround = source === parent.path;
    const isNested = source === target || isWithin(target, source) || isWithin(source, target);
    if (isNested && !isAround) continue;
    const label = [kind, trigger, choice?.guard, effects, description, via ?? []];
    const key = JSON.stringify(isAround ? name : [target, label]);
    const group = groups.get(key) ?? [];
    if (!group.some((other) => other.source === source)) groups.set(key, [...group, arrow]);
  }
  return [...groups.values()];
}

/**
 * Whether the arrows merge a few branches that lead forward. Without their lines, the path through
 * the chart would be disconnected.
 */
function isConfluence(group: readonly DrawnArrow[], outline: DrawnOutline): boolean {
  if (group.length > confluenceMax) return false;
  const { places, straight } = flowOf(outline);
  const forward = outline.arrows.filter(({ source, targets }) =>
    targets.some((target) => places.get(target)! > places.get(source)!),
  );
  const others = forward.filter((arrow) => !group.includes(arrow));
  const goesOn = (path: string) => others.some(({ source }) => source === path);
  const [target] = group[0]!.targets as [string];
  const entries = forward.filter(({ targets }) => targets.includes(target));
  const isOnlyEntry = entries.length > 0 && entries.every((arrow) => group.includes(arrow));
  const deadEnds = group.filter((arrow) => forward.includes(arrow) && !goesOn(arrow.source));
  return (
    group.some(({ name }) => straight.has(name)) ||
    2 * deadEnds.length > group.length ||
    (isOnlyEntry && goesOn(target))
  );
}

/**
 * The lines in the box of a state list: each source state with its note, or a summary if nearly all
 * states are sources.
 */
function sourceNames(
  group: readonly DrawnArrow[],
  { states }: DrawnOutline,
  notes: Notes,
): readonly string[] {
  const [target] = group[0]!.targets;
  const { parent } = states.find(({ path }) => path === target)!;
  const nameOf = (path: string) =>
    parent !== '' && isWithin(path, parent!) ? path.slice(parent!.length + 1) : path;
  const siblings = states.filter((state) => state.parent === parent && state.path !== target);
  const others = siblings.filter(({ path }) => !group.some(({ source }) => source === path));
  const isPlain =
    siblings.length - others.length === group.length && !group.some(({ name }) => notes.has(name));
  if (isPlain && group.length > 5 && 2 * others.length < group.length) {
    if (others.length === 0) return ['any other state'];
    return ['any other state except', others.map(({ key }) => key).join(', ')];
  }
  const names = group.map(({ name, source }) =>
    notes.has(name) ? `${nameOf(source)}: ${notes.get(name)}` : nameOf(source),
  );
  return ['any of', ...names];
}
