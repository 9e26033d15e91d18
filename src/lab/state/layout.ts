import { computed, signal, type ReadonlySignal } from '@preact/signals';
import { lanesOf, withMoved, type Arrangement } from '../session/lanes.ts';
import { lessonPlace } from './lab.ts';
import { announcement, storeValue, storedValue } from './page.ts';

/** The id of the maximized pane; empty if there is none. */
export const maximizedPane = signal('');

/** Where a pane is shown. */
export interface PanePlace {
  /**
   * The name under which readers show and hide the pane. A pane without a name belongs to another
   * pane.
   */
  readonly name?: string;
  /** The pane's tab beside the picture. Undefined for a pane that is always visible. */
  readonly tab?: TabName;
}

/** All panes by id, in their order. The table in `views/panes.tsx` fills it. */
export const paneTable = new Map<string, PanePlace>();

const namedPanes = () => [...paneTable].flatMap(([id, { name }]) => (name === undefined ? [] : id));

/** The ids of the hidden panes. */
export const hidden = signal<ReadonlySet<string>>(new Set());

/** Shows or hides a pane. */
export function showPane(id: string, isShown: boolean): void {
  const others = [...hidden.value].filter((one) => one !== id);
  hidden.value = new Set(isShown ? others : [...others, id]);
}

/** Whether a lesson shows only what it needs. *Show all panes* ends this. */
export const isGuided = computed(() => lessonPlace.value !== undefined && hidden.value.size > 0);

/** Whether the page shows only the picture and the current step, in large type. */
export const isPresented = signal(false);

/** The value that selects the presenter view in a link, in place of the ids of panes. */
export const presenterView = 'stage';

/** Whether the page is a figure on another page, which always stays in the presenter view. */
export const isFigure =
  window.parent !== window && location.hash.split(/[?&]/).includes(`v=${presenterView}`);

/**
 * Whether the reader can see the page. A frame can be scrolled out of view, and then nothing plays
 * in it.
 */
export const isInView = signal(true);
if (window.parent !== window) {
  const tell = (entries: readonly IntersectionObserverEntry[]) => {
    isInView.value = entries.at(-1)?.isIntersecting === true;
  };
  new IntersectionObserver(tell).observe(document.documentElement);
}

/** Whether the reader wants nothing to move by itself. */
export const prefersNoMotion = matching('(prefers-reduced-motion: reduce)');

/** The link to a stage of a lesson, so that the presenter view stays open. */
export function inSameView(link: string): string {
  return isPresented.value && link.startsWith('#') ? `${link}&v=${presenterView}` : link;
}

/**
 * The ids of the visible panes, for a link; undefined if they are the usual ones.
 *
 * @param usual - All by default.
 */
export function shownPanes(usual: readonly string[] = namedPanes()): readonly string[] | undefined {
  if (isPresented.value) return [presenterView];
  const all = namedPanes();
  const shown = all.filter((id) => !hidden.value.has(id));
  const isUsual = all.every((id) => usual.includes(id) === shown.includes(id));
  return isUsual ? undefined : shown;
}

/** Shows only these panes. Shows all if none of the ids is known. */
export function showOnly(ids: readonly string[] = []): void {
  const all = namedPanes();
  const isAll = !all.some((id) => ids.includes(id));
  // The `scene` pane alone also needs the `network` pane, whose picture has the logs.
  const shown = ids.includes('scene') && ids.length === 1 ? [...ids, 'network'] : ids;
  hidden.value = new Set(isAll ? [] : all.filter((id) => !shown.includes(id)));
  // Open the tab of the last pane in the list, because a lesson lists its newest pane last.
  chosenTab.value = ids.flatMap((id) => paneTable.get(id)?.tab ?? []).at(-1);
}

/** Whether the reader wants all panes at once, instead of tabs. */
export const hasAllPanes = signal(storedValue('panes') === 'all');

/** Chooses between all panes at once and tabs. The browser remembers it. */
export function showAllAtOnce(isWanted: boolean): void {
  hasAllPanes.value = isWanted;
  storeValue('panes', isWanted ? 'all' : '');
}

/** Whether the page is being printed. Printing renders everything, not only what is in view. */
export const isPrinted = matching('print');

/** Whether the window is as narrow as a phone. */
export const isNarrow = matching('(max-width: 640px)');

/** Whether the window has room for a table beside the picture. */
export const isWide = matching('(min-width: 1200px) and (min-height: 500px)');

/** Whether the panes of all tabs are shown at once. */
export const isUnfolded = computed(() => (hasAllPanes.value && !isGuided.value) || isPrinted.value);

/**
 * Whether the page has the default layout for new readers. A lesson or a link can choose other
 * panes.
 */
export const isSimple = computed(
  () => !isUnfolded.value && lessonPlace.value === undefined && hidden.value.size === 0,
);

/**
 * Whether the simple view lists the steps that can happen next. Their keyboard shortcuts also work
 * without the list.
 */
export const areActionsListed = signal(false);

/** Whether the reader has asked for the filter of the actions, which a short list lacks. */
export const isFilterWanted = signal(false);

/** Whether the list of next steps takes the place of the tabs, which then follow below it. */
export const isListFirst = computed(() => isSimple.value && areActionsListed.value);

/** The tabs beside the picture. */
export const tabs = ['Diagram', 'State', 'Charts', 'Checker', 'Steps', 'About'] as const;

/** The name of a tab. */
export type TabName = (typeof tabs)[number];

/** The tab that the reader selected last; undefined if there is none. */
export const chosenTab = signal<TabName | undefined>(undefined);

/**
 * Makes a hidden pane visible, and switches to its tab.
 *
 * @returns Whether anything changed. The pane exists after the next render.
 */
export function reveal(id: string): boolean {
  const isHidden = hidden.value.has(id) || (id === 'actions' && !areActionsListed.value);
  if (id === 'actions') areActionsListed.value = true;
  if (hidden.value.has(id)) showPane(id, true);
  const own = paneTable.get(id)?.tab;
  if (own === undefined || own === chosenTab.value) return isHidden;
  chosenTab.value = own;
  return isHidden || document.getElementById(id) === null;
}

function matching(query: string): ReadonlySignal<boolean> {
  const list = matchMedia(query);
  const matches = signal(list.matches);
  list.addEventListener('change', () => (matches.value = list.matches));
  return matches;
}

/** The order and visibility of lanes. It is kept when another protocol is opened. */
export const arrangement = signal<Arrangement>({ order: [], hidden: new Set() });

/** Whether consecutive local steps are shown as one event, except around the selected step. */
export const isCollapsed = signal(false);

/** Moves a lane to the right or, if negative, to the left. */
export function moveLane(ids: readonly string[], id: string, by: number): void {
  const before = arrangement.value;
  arrangement.value = withMoved(ids, before, { id, by });
  const { shown } = lanesOf(ids, arrangement.value);
  announcement.value = `The lane of ${id} is number ${shown.indexOf(id) + 1} of ${shown.length} now.`;
}

/** Shows or hides a lane. */
export function showLane(id: string, isShown: boolean): void {
  const { order, hidden } = arrangement.value;
  const others = [...hidden].filter((one) => one !== id);
  arrangement.value = { order, hidden: new Set(isShown ? others : [...others, id]) };
  announcement.value = `The lane of ${id} is ${isShown ? 'shown' : 'hidden'}.`;
}

/** Shows all lanes in their original order. */
export function resetLanes(): void {
  arrangement.value = { order: [], hidden: new Set() };
  announcement.value = 'All lanes are shown, in the order of the processes.';
}

/** The part of the graph to draw: states within some steps of the selected one, or all states. */
export type Extent = 1 | 2 | 3 | 'all';

/** Whether the graph is drawn. Drawing it slows down every step. */
export const isDrawn = signal(storedValue('graph') === 'drawn');
/** The part of the graph to draw. */
export const extent = signal<Extent>(1);
/** The id of the chosen grouping. */
export const viewId = signal('auto');
/** The id of the chosen coloring; empty for none. */
export const kindId = signal('');
/** Whether the picture is scaled to the width of the pane. */
export const isGraphFitted = signal(false);

/** Turns the graph on or off. */
export function drawStateGraph(isWanted: boolean): void {
  isDrawn.value = isWanted;
  storeValue('graph', isWanted ? 'drawn' : '');
}
