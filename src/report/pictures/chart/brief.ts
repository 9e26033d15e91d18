import type { ChartOutline, OutlineArrow } from '../../../engine/statechart/chart-outline.ts';

/** The name of a chart's brief layout, derived from the name of its full layout. */
export function briefName(name: string): string {
  return `${name}-brief`;
}

/** Separates the names of transitions that share an arrow. */
const nameSeparator = '\n';

/** The name of one arrow that stands for several transitions. */
export function sharedName(arrows: readonly Pick<OutlineArrow, 'name'>[]): string {
  return arrows.map(({ name }) => name).join(nameSeparator);
}

/** The names of the transitions that an arrow stands for. */
export function namesOfArrow(name: string): readonly string[] {
  return name.split(nameSeparator);
}

/**
 * Simplifies a chart for a learner: it keeps the states, and one arrow with its triggers for each
 * pair of them. It leaves out effects, transitions that change no state, and an initial state that
 * is left at once.
 */
export function briefOutline(outline: ChartOutline): ChartOutline {
  const { states, arrows } = withoutTransientStart(outline);
  const leaving = arrows.filter(({ source, targets }) => targets.some((one) => one !== source));
  const groups = Map.groupBy(leaving, ({ source, targets }) => JSON.stringify([source, targets]));
  const merged = [...groups.values()].map((group): OutlineArrow => {
    const [first, ...others] = group as [OutlineArrow, ...OutlineArrow[]];
    const causes = new Set(group.map(({ kind, trigger }) => `${kind} ${trigger}`));
    return {
      ...first,
      name: sharedName(group),
      trigger: causes.size > 1 ? `${first.trigger}, …` : first.trigger,
      guard: others.length > 0 ? null : first.guard,
      effects: [],
      reenters: false,
      description: null,
    };
  });
  const causeOf = ({ source, kind, trigger }: OutlineArrow) => [source, kind, trigger].join(' ');
  const causes = merged.map(causeOf);
  const mainPath = outline.mainPath?.filter((path) => states.some((one) => one.path === path));
  return {
    id: outline.id,
    ...(mainPath && { mainPath }),
    states: states.map(({ path, key, parent, kind, initial }) => {
      return { path, key, parent, kind, initial, tags: [], entry: [], exit: [], description: null };
    }),
    // A guard matters only if it decides between two arrows.
    arrows: merged.map((arrow) => {
      const isOnly = causes.filter((cause) => cause === causeOf(arrow)).length === 1;
      return { ...arrow, guard: isOnly ? null : (arrow.guard ?? 'else') };
    }),
  };
}

/**
 * Removes an initial state that is left immediately, such as one that decides where to resume after
 * a restart. The target of its last `always` transition becomes the initial state.
 */
function withoutTransientStart({ id, states, arrows }: ChartOutline): ChartOutline {
  const first = states[0]?.initial;
  const own = arrows.filter(({ source }) => source === first);
  const [start] = own.at(-1)?.targets ?? [];
  const isTransient = own.every(({ kind }) => kind === 'always') && own.at(-1)?.guard === null;
  const isEntered = arrows.some(({ targets }) => targets.some((target) => target === first));
  if (start === undefined || !isTransient || isEntered) return { id, states, arrows };
  return {
    id,
    states: states
      .filter(({ path }) => path !== first)
      .map((state) => (state.parent === null ? { ...state, initial: start } : state)),
    arrows: arrows.filter(({ source }) => source !== first),
  };
}
