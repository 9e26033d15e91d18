import {
  inlineFunction,
  type ChartOutline,
  type OutlineArrow,
} from '../../../engine/statechart/chart-outline.ts';
import { counted } from '../../text-layout.ts';
import { sharedName } from './brief.ts';
import {
  choiceAmong,
  isContainer,
  isWithin,
  type DrawnArrow,
  type DrawnOutline,
  type DrawnState,
  type Notes,
} from './labels.ts';
import { flowOf } from './main-path.ts';

/**
 * Prepares a chart for drawing. Names replace code, and a transition that doesn't leave its state
 * becomes text in that state. The main path and the order of alternative transitions are recorded,
 * because a picture of a part of the chart can't derive them.
 */
export function drawnOutline(outline: DrawnOutline): DrawnOutline {
  if (outline.main !== undefined) return outline;
  const states = new Map(outline.states.map((state) => [state.path, state]));
  const named = outline.arrows.map((arrow) => {
    const { guard, effects } = arrow.names ?? arrow;
    return { ...arrow, guard: guard?.replaceAll(inlineFunction, 'inline guard') ?? null, effects };
  });
  const arrows = named.map((plain): DrawnArrow => {
    const arrow = { ...plain, choice: plain.choice ?? choiceAmong(named, plain) };
    if (!restarts(arrow)) return arrow;
    const source = states.get(arrow.source);
    if (source === undefined || !isContainer(source)) return { ...arrow, targets: [] };
    const leadsTo = nameOf(source.initial ?? source.path, source.path, outline);
    return { ...arrow, targets: [], leadsTo };
  });
  return {
    ...outline,
    states: outline.states.map((state) => ({ ...state, ...state.names })),
    arrows,
    main: flowOf(outline).main,
  };
}

/**
 * The chart with all its states and arrows, but without actions, descriptions and tags. If a state
 * has only one actor, the labels of that actor's events omit its name.
 */
export function withShortLabels(outline: DrawnOutline): DrawnOutline {
  const { states, arrows } = outline;
  const hasOneActor = new Set(
    states.flatMap(({ path, invokes }) => (invokes?.length === 1 ? path : [])),
  );
  return {
    ...outline,
    states: states.map((state) => ({ ...state, tags: [], entry: [], exit: [], description: null })),
    arrows: arrows.map((arrow) => {
      const isOfActor = arrow.kind === 'event' && hasOneActor.has(arrow.source);
      const key = isOfActor ? actorKey.exec(arrow.name)?.[1] : undefined;
      return { ...arrow, trigger: key ?? arrow.trigger, effects: [], description: null };
    }),
  };
}

const actorKey = /\.(on(?:Done|Error|Snapshot))(?:\[\d+\])?$/;

/** Whether a chart has something that {@link withShortLabels} leaves out. */
export function hasDetails({ states, arrows }: ChartOutline): boolean {
  return (
    states.some(({ tags, entry, exit }) => tags.length + entry.length + exit.length > 0) ||
    arrows.some(({ effects }) => effects.length > 0) ||
    [...states, ...arrows].some(({ description }) => description !== null)
  );
}

/**
 * Makes a chart of the inside of a state. Arrows that leave the state name their targets. An arrow
 * that enters the state is shown only if its target would otherwise look unreachable.
 */
export function insideOf(whole: ChartOutline, path: string): DrawnOutline | undefined {
  const outline = drawnOutline(whole);
  const isInside = (other: string) => other === path || isWithin(other, path);
  const states = outline.states
    .filter((state) => isInside(state.path))
    .map((state) => (state.path === path ? { ...state, parent: null } : state))
    .map((state) => (isInside(state.initial ?? path) ? state : { ...state, initial: null }));
  if (states.length === 0) return undefined;
  const arrows = outline.arrows
    .filter(({ source }) => isInside(source))
    .map((arrow) => (arrow.targets.every(isInside) ? arrow : withoutLine(arrow, outline)));
  const looksUnreachable = (target: string) =>
    isWithin(target, path) && !isEntered(target, { states, arrows });
  const entries = outline.arrows
    .filter(({ source, targets }) => !isInside(source) && targets.some(looksUnreachable))
    .map((arrow) => asEntry(arrow, path, outline));
  return { ...outline, id: `${outline.id} ${path}`, states, arrows: [...entries, ...arrows] };
}

/** Whether a state is entered with its parent, or by an arrow from outside it. */
function isEntered(path: string, { states, arrows }: Pick<DrawnOutline, 'states' | 'arrows'>) {
  const isInside = (other: string) => other === path || isWithin(other, path);
  const { parent } = states.find((state) => state.path === path)!;
  const { kind, initial } = states.find((state) => state.path === parent)!;
  return (
    kind === 'parallel' ||
    initial === path ||
    arrows.some(({ source, targets }) => !isInside(source) && targets.some(isInside))
  );
}

/**
 * Converts an arrow from outside a state to an arrow of the state's frame. An arrow of an ancestor
 * applies to every state inside, so it gets a line. Any other arrow becomes text in the frame.
 */
function asEntry(arrow: DrawnArrow, path: string, outline: ChartOutline): DrawnArrow {
  const targets = arrow.targets.filter((target) => isWithin(target, path));
  const via = [`from ${arrow.source === '' ? outline.id : nameOf(arrow.source, path, outline)}`];
  const entry = { ...arrow, source: path, targets, reenters: false, via };
  return isWithin(path, arrow.source) ? entry : withoutLine(entry, outline);
}

/** Converts an arrow to text in its source state, with the names of its targets. */
export function withoutLine(arrow: DrawnArrow, outline: ChartOutline): DrawnArrow {
  const names = arrow.targets.map((target) => nameOf(target, arrow.source, outline));
  return { ...arrow, targets: [], leadsTo: names.join(', ') };
}

/**
 * Makes an overview in which some compound states are collapsed. An arrow that crosses the border
 * of a collapsed state starts or ends at that border, and names the inner state. Arrows that leave
 * it on the same event for the same target are merged. Its other arrows appear only in
 * {@link insideOf}, and the collapsed state lists their events.
 *
 * @param closed - The paths of the states to collapse, none of which is inside another.
 * @param notes - Arrows with a note keep their own labels.
 */
export function withClosedStates(
  outline: DrawnOutline,
  closed: readonly string[],
  notes: Notes,
): DrawnOutline {
  const shown = (path: string) => closed.find((outer) => isWithin(path, outer)) ?? path;
  const states = outline.states.flatMap((state): DrawnState[] => {
    const { path, initial } = state;
    if (shown(path) !== path) return [];
    if (!closed.includes(path)) return [{ ...state, initial: initial && shown(initial) }];
    const hides = outline.states.flatMap(({ parent, key }) => (parent === path ? key : []));
    const handles = eventsInside(outline, path);
    const words = { entry: [], exit: [], invokes: [] };
    return [{ ...state, ...words, kind: 'atomic', initial: null, hides, handles }];
  });
  const alike = new Map<string, DrawnArrow[]>();
  for (const arrow of outline.arrows) {
    const { name, source, targets, kind, trigger, effects } = arrow;
    const from = shown(source);
    if (closed.includes(from) && targets.every((target) => shown(target) === from)) continue;
    const own = from === source || notes.has(name) ? name : '';
    const key = JSON.stringify([own, from, targets.map(shown), kind, trigger, effects]);
    alike.set(key, [...(alike.get(key) ?? []), arrow]);
  }
  const inner = (word: string, paths: readonly string[]) => {
    const hidden = [...new Set(paths)].filter((path) => shown(path) !== path);
    if (hidden.length === 0) return [];
    const keys = hidden.map((path) => path.slice(shown(path).length + 1));
    const names = keys.join(', ');
    if (names.length <= innerNamesLengthMax) return [`${word} ${names}`];
    return [`${word} ${keys.length > 1 ? counted(keys.length, 'state') : names.split('.').at(-1)}`];
  };
  const arrows = [...alike.values()].map((group): DrawnArrow => {
    const [arrow] = group as [DrawnArrow];
    const sources = group.map(({ source }) => source);
    const targets = [...new Set(arrow.targets.map(shown))];
    const isOwn = sources.includes(shown(arrow.source)) || notes.has(arrow.name);
    return {
      ...arrow,
      ...(!isOwn && { choice: { place: 0, guard: sharedGuard(group) } }),
      name: sharedName(group),
      source: shown(arrow.source),
      targets,
      // An arrow with several targets has the same label on each of its lines, so the label says
      // `enters` instead of `to`.
      via: [
        ...(arrow.via ?? []),
        ...inner('from', sources),
        ...inner(
          targets.length > 1 ? 'enters' : 'to',
          group.flatMap((member) => member.targets),
        ),
      ],
    };
  });
  const mainPath = outline.mainPath?.map(shown);
  return { ...outline, states, arrows, ...(mainPath && { mainPath }) };
}

/**
 * The events that would vanish from the picture if a state were collapsed, apart from the results
 * of its actors.
 */
function eventsInside({ arrows }: DrawnOutline, path: string): readonly string[] {
  const isInside = (other: string) => other === path || isWithin(other, path);
  const own = arrows.filter(
    ({ kind, name, source }) => kind === 'event' && isInside(source) && !actorKey.test(name),
  );
  const events = new Set(own.map(({ trigger }) => trigger));
  for (const { trigger, targets } of own) if (!targets.every(isInside)) events.delete(trigger);
  if (events.size <= innerEventsMax) return [...events];
  const listed = [...events].slice(0, innerEventsMax - 1);
  return [...listed, `and ${events.size - listed.length} more`];
}

/**
 * The maximum number of events that a collapsed state lists. More would make it as large as an
 * expanded one.
 */
const innerEventsMax = 8;

/**
 * The maximum length of the inner state names in an arrow of a collapsed state. Longer names would
 * make the label too wide.
 */
const innerNamesLengthMax = 32;

/** The guard of one arrow that stands for several. */
function sharedGuard(arrows: readonly DrawnArrow[]): string {
  const guards = new Set(arrows.map(({ choice }) => choice?.guard ?? ''));
  if (guards.has('')) return '';
  return guards.size > 1 ? '[various guards]' : [...guards][0]!;
}

/**
 * Whether a transition targets its own source without exiting it, so that only the source's
 * children restart.
 */
function restarts({ source, targets, reenters }: OutlineArrow): boolean {
  return !reenters && targets.length > 0 && targets.every((target) => target === source);
}

/**
 * The name of an arrow's target: its key or, if another state has the same key, its path from the
 * common ancestor of both ends.
 */
function nameOf(path: string, source: string, { states }: ChartOutline): string {
  const key = states.find((state) => state.path === path)?.key ?? path;
  if (path === '' || states.filter((state) => state.key === key).length === 1) return key;
  const keys = path.split('.');
  const own = source.split('.');
  const common = keys.findIndex((one, index) => one !== own[index]);
  // The key alone could be mistaken for the source, or for a sibling of the source.
  const isBeside = keys.length === own.length && common === keys.length - 1;
  const start = Math.min(common < 0 ? Infinity : common, keys.length - (isBeside ? 1 : 2));
  return keys.slice(Math.max(start, 0)).join('.');
}
