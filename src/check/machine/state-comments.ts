/**
 * Finds the comments above the states of a running chart in the charts that were read from its
 * source files.
 */
import { unnamed } from '../../engine/statechart/chart.ts';
import type { ChartOutline } from '../../engine/statechart/chart-outline.ts';

/** A chart as it is written in a source file. */
export interface CommentedChart {
  /** The chart's id, or XState's default if it has none. Undefined if the id is computed. */
  readonly id: string | undefined;
  /**
   * Whether some of the chart's states are computed, or are in another file. The chart can then
   * only be recognized by its id.
   */
  readonly isOpaque: boolean;
  /** For each state, by its path: the comment above it, or an empty text. */
  readonly comments: Readonly<Record<string, string>>;
}

/**
 * The source comments on the states of a running chart, by their paths. `written` has the charts
 * found in the source files. Of those with the same id and no unknown states, the one with the most
 * states is used, so a chart that `alterChart` has extended keeps its comments. Without a matching
 * id, the states must be exactly the same. If two charts match equally well, a comment on which
 * they disagree is left out.
 */
export function stateComments(
  { id, states }: ChartOutline,
  written: readonly CommentedChart[],
): ReadonlyMap<string, string> {
  const paths = states.map(({ path }) => path).filter((path) => path !== '');
  const countOf = ({ comments }: CommentedChart) => Object.keys(comments).length;
  const isIdentified = id !== unnamed && written.some((chart) => chart.id === id);
  const candidates = written.filter(
    (chart) => chart.id === id || (!isIdentified && chart.id === undefined),
  );
  if (!isIdentified && candidates.some(({ isOpaque }) => isOpaque)) return new Map();
  const matching = candidates.filter(
    (chart) =>
      (isIdentified || countOf(chart) === paths.length) &&
      Object.keys(chart.comments).every((path) => paths.includes(path)),
  );
  const most = Math.max(0, ...matching.map(countOf));
  const [first, ...others] = matching.filter((chart) => countOf(chart) === most);
  return new Map(
    Object.entries(first?.comments ?? {}).filter(
      ([path, text]) => text !== '' && others.every(({ comments }) => comments[path] === text),
    ),
  );
}

/**
 * A copy of the data for drawing a chart, in which each state without a `description` has its
 * source comment instead.
 */
export function withStateComments(
  outline: ChartOutline,
  written: readonly CommentedChart[] = [],
): ChartOutline {
  const comments = stateComments(outline, written);
  const states = outline.states.map((state) => ({
    ...state,
    description: state.description ?? comments.get(state.path) ?? null,
  }));
  return { ...outline, states };
}
