/** Finds the comments above the states of a running chart in the charts that were read from its source files. */
import { unnamed } from '../engine/statechart/chart.ts';
import type { ChartOutline } from '../engine/statechart/chart-outline.ts';

/** A chart as it is written in a source file. */
export interface CommentedChart {
  /** Its id, if that is a constant text. */
  readonly id: string | undefined;
  /** Whether its states are in another file, or computed. Without an id, any chart may then be this one. */
  readonly isOpaque: boolean;
  /** For each state, by its path: the comment above it, or an empty text. */
  readonly comments: Readonly<Record<string, string>>;
}

/**
 * The comments on the states of a chart, by their paths. They come from the written chart with the same id that has the most
 * of its states, and no others. So a chart that `alterChart` has extended keeps its comments. A comment on which two such
 * charts disagree is left out.
 */
export function stateComments(
  { id, states }: ChartOutline,
  written: readonly CommentedChart[],
): ReadonlyMap<string, string> {
  const paths = states.map(({ path }) => path).filter((path) => path !== '');
  const countOf = ({ comments }: CommentedChart) => Object.keys(comments).length;
  const named = written.filter((chart) => (chart.id ?? unnamed) === id);
  if (id === unnamed && named.some(({ isOpaque }) => isOpaque)) return new Map();
  const matching = named.filter(
    (chart) =>
      (id !== unnamed || countOf(chart) === paths.length) &&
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

/** An outline in which each state without a description has its comment instead. */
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
