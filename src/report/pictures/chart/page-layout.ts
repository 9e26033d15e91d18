import type { ChartOutline, OutlineState } from '../../../engine/statechart/chart-outline.ts';
import { connectionsOf, leadsBack, outerEnd, type Connection, type LayoutEngine } from './graph.ts';
import { faces, isContainer, noNotes, type DrawnOutline, type Notes } from './labels.ts';
import {
  chooseLayout,
  countCrossedArrows,
  layoutCost,
  requireDrawable,
  type ChartLayout,
  type LayoutSetting,
} from './layout.ts';
import { flowOf } from './main-path.ts';
import {
  drawnOutline,
  hasDetails,
  withClosedStates,
  withoutLine,
  withShortLabels,
} from './simplify.ts';
import { withStateLists } from './state-lists.ts';

/**
 * Lays out a chart so that it can be read on a page. It takes the first of these that is narrow and
 * clear enough:
 *
 * 1. a small chart with all its details;
 * 2. short labels, and one arrow for an event that leads from many states to one;
 * 3. an overview with collapsed compound states, each of which needs a picture of its own;
 * 4. the longest arrows written into their states, without lines.
 *
 * @throws FaultlineError `FL601` for a chart that is too large for a picture.
 *
 * Cost: one layout for most charts, and about ten for a tangled one.
 */
export async function pageLayout(
  outline: ChartOutline,
  engine: LayoutEngine,
  notes: Notes = noNotes,
): Promise<ChartLayout> {
  requireDrawable(outline);
  const whole = drawnOutline(outline);
  const setting = { engine, notes, widthMax: pictureWidthMax };
  if (whole.states.length <= smallStatesMax + 1) {
    const hasFan = whole.arrows.length - withStateLists(whole, notes).arrows.length > 2;
    const layout = await chooseLayout(hasFan ? withStateLists(whole, notes) : whole, setting);
    if (isClear(layout, 1)) return layout;
  }
  const short = withShortLabels(whole);
  const views = overviewsOf(short, notes).map((view) =>
    withStateLists(withoutReturns(view), notes),
  );
  const flattest = views.pop()!;
  const isShortened = hasDetails(whole);
  for (const view of views.filter(({ states }) => states.length <= nestedStatesMax + 1)) {
    const layout = await chooseLayout(view, setting);
    if (isClear(layout, 3)) return { ...layout, isShortened };
  }
  return { ...(await untangle(flattest, setting)), isShortened };
}

/** Scaled to a column of 880 px, a picture of this width has text of 11 px. */
const pictureWidthMax = (880 * faces.plain.size) / 11;

/** A taller picture takes more than two screens. */
const pictureHeightMax = 1800;

/**
 * A chart with more states than this is drawn without its actions. Above `nestedStatesMax`, its
 * compound states are always collapsed.
 */
const smallStatesMax = 10;
const nestedStatesMax = 30;

function isClear(layout: ChartLayout, crossingsMax: number): boolean {
  const fits = layout.width <= pictureWidthMax && layout.height <= pictureHeightMax;
  return fits && countCrossedArrows(layout) <= crossingsMax;
}

/**
 * Overviews of a chart: first the whole chart, then with more and more states collapsed. Parallel
 * states and only children stay open as long as possible, because an overview would show nothing
 * without them.
 */
function overviewsOf(outline: DrawnOutline, notes: Notes): DrawnOutline[] {
  const childrenOf = ({ path }: OutlineState) =>
    outline.states.filter(({ parent }) => parent === path);
  const isTiny = (state: OutlineState) =>
    childrenOf(state).length === 1 && !childrenOf(state).some(isContainer);
  const closedIn = (parent: OutlineState, staysOpen: StaysOpen): readonly string[] =>
    childrenOf(parent)
      .filter(isContainer)
      .flatMap((state) =>
        staysOpen(state, parent) || isTiny(state) ? closedIn(state, staysOpen) : state.path,
      );
  const isFrame: StaysOpen = (state, parent) =>
    state.kind === 'parallel' || childrenOf(parent).length === 1;
  const steps: readonly StaysOpen[] = [
    () => true,
    (state, parent) => isFrame(state, parent) || parent.kind === 'parallel',
    isFrame,
    () => false,
  ];
  const closings = steps.map((staysOpen) => closedIn(outline.states[0]!, staysOpen));
  const distinct = new Map(closings.map((closed) => [JSON.stringify(closed), closed]));
  return [...distinct.values()].map((closed) => withClosedStates(outline, closed, notes));
}

type StaysOpen = (state: OutlineState, parent: OutlineState) => boolean;

/**
 * Replaces each arrow to an ancestor of its source by text in the source. Its line would run back
 * up past all states in between.
 */
function withoutReturns(outline: DrawnOutline): DrawnOutline {
  return withoutLines(
    outline,
    connectionsOf(outline).filter((line) => outerEnd(line) === 'target'),
  );
}

/**
 * Replaces more and more arrows of a flat chart by text in their source states, as long as that
 * makes the chart easier to read.
 */
async function untangle(outline: DrawnOutline, setting: LayoutSetting): Promise<ChartLayout> {
  const { spare, needed } = rankLines(outline);
  const lines = [...spare, ...needed];
  const linked = new Set(lines.flatMap(({ source, target }) => [source, target]));
  // With more lines than this, a chart is unreadable and takes seconds to lay out.
  const linesMax = Math.min(Math.max(2 * linked.size, 14), 80);
  let best: { readonly layout: ChartLayout; readonly cost: number } | undefined;
  const attempt = async (written: readonly Connection[]): Promise<boolean> => {
    const layout = await chooseLayout(withoutLines(outline, written), setting);
    const cost = layoutCost(layout, pictureWidthMax) + writtenLineCost * new Set(written).size;
    if (cost < (best?.cost ?? Infinity)) best = { layout, cost };
    return layout.width <= pictureWidthMax;
  };
  const branches = extraBranches(outline);
  const counts = [0, 0.2, 0.4, 0.7, 1].map((share) => Math.ceil(share * spare.length));
  for (const count of new Set(counts)) {
    if (count < spare.length && lines.length - count > linesMax) continue;
    const written = spare.slice(0, count);
    if (!(await attempt(written)) && branches.length > 0)
      await attempt(withoutOnlyEntries([...written, ...branches], outline));
    if (best!.layout.width <= pictureWidthMax && countCrossedArrows(best!.layout) <= 3) break;
  }
  // While the chart is too wide, replace more lines by text. Without any line, the states form one
  // column, which always fits.
  const half = needed.slice(0, needed.length >> 1);
  for (const written of [branches, half, needed].filter(({ length }) => length > 0)) {
    if (best!.layout.width > pictureWidthMax) await attempt([...spare, ...written]);
  }
  return best!.layout;
}

/** A state with more outgoing lines than this makes a chart too wide. See {@link extraBranches}. */
const branchesMax = 4;

/**
 * The lines that make a chart too wide. Of a state with many branches, these are all but three:
 * those whose targets are on the straight path or have the most outgoing lines.
 */
function extraBranches(outline: DrawnOutline): readonly Connection[] {
  const forward = connectionsOf(outline).filter((line) => !leadsBack(outline, line));
  const linesFrom = (path: string) => forward.filter(({ source }) => source === path);
  const { straight } = flowOf(outline);
  const weigh = ({ target }: Connection) =>
    straight.has(target) ? forward.length : linesFrom(target).length;
  return outline.states
    .map(({ path }) => linesFrom(path))
    .filter((branches) => branches.length > branchesMax)
    .flatMap((branches) =>
      branches.toSorted((first, second) => weigh(second) - weigh(first)).slice(3),
    );
}

/**
 * Keeps one incoming line for each state whose incoming lines would all be replaced by text. It
 * keeps the line from the source with the fewest other lines.
 */
function withoutOnlyEntries(
  written: readonly Connection[],
  outline: DrawnOutline,
): readonly Connection[] {
  const forward = connectionsOf(outline).filter((line) => !leadsBack(outline, line));
  const drawn = forward.filter((line) => !written.includes(line));
  const countFrom = ({ source }: Connection) =>
    drawn.filter((line) => line.source === source).length;
  for (const { path } of outline.states) {
    const entries = forward.filter(({ source, target }) => target === path && source !== path);
    if (entries.some((line) => drawn.includes(line))) continue;
    drawn.push(
      ...entries.toSorted((first, second) => countFrom(first) - countFrom(second)).slice(0, 1),
    );
  }
  return written.filter((line) => !drawn.includes(line));
}

/**
 * The cost of writing an arrow as text instead of drawing it: a little more than a long line with a
 * crossing.
 */
const writtenLineCost = 450;

/**
 * The lines of a chart in the order in which they are replaced by text: the longest first.
 *
 * @returns Those that are `needed` form a tree, which has one line into each state.
 */
function rankLines(outline: DrawnOutline) {
  const { places, straight } = flowOf(outline);
  const spanOf = ({ source, target }: Connection) => places.get(target)! - places.get(source)!;
  const isStraight = ({ arrows }: Connection) => arrows.some(({ name }) => straight.has(name));
  const lines = connectionsOf(outline).toSorted(
    (first, second) =>
      Number(isStraight(first)) - Number(isStraight(second)) ||
      Math.abs(spanOf(second)) - Math.abs(spanOf(first)),
  );
  const lists = new Set(outline.states.flatMap(({ path, lists }) => (lists ? path : [])));
  const starts = outline.states.flatMap(({ initial }) => initial ?? []);
  const tree = new Set(lines.filter((line) => isStraight(line) || lists.has(line.source)));
  const linesFrom = (path: string) => lines.filter(({ source }) => source === path);
  // A breadth-first search: the set grows while it is visited.
  const reached = new Set([...starts, ...lines.filter(isStraight).map(({ target }) => target)]);
  for (const path of reached) {
    const branches = linesFrom(path);
    // If a state can jump to each step of a wizard, keep the lines from step to step rather than
    // those jumps.
    const steps = branches.flatMap(({ target }) => (target === path ? [] : linesFrom(target)));
    const shortcuts = branches.filter(({ target }) =>
      steps.some((step) => step.target === target && spanOf(step) === 1),
    );
    const skipped = shortcuts.length > branchesMax ? shortcuts : [];
    for (const line of branches.filter((branch) => !skipped.includes(branch))) {
      if (!reached.has(line.target)) tree.add(line);
      reached.add(line.target);
    }
  }
  const isNeeded = (line: Connection) => tree.has(line);
  return { spare: lines.filter((line) => !isNeeded(line)), needed: lines.filter(isNeeded) };
}

function withoutLines(outline: DrawnOutline, lines: readonly Connection[]): DrawnOutline {
  const written = new Set(lines.flatMap(({ arrows }) => arrows));
  const arrows = outline.arrows.map((arrow) =>
    written.has(arrow) ? withoutLine(arrow, outline) : arrow,
  );
  return { ...outline, arrows };
}
