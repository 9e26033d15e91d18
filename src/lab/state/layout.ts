import { computed, signal, type ReadonlySignal } from '@preact/signals';
import { lanesOf, withMoved, type Arrangement } from '../session/lanes.ts';
import { lessonPlace } from './lab.ts';
import { announcement, storeValue, storedValue } from './page.ts';

/** The id of the maximized pane; empty if there is none. */
export const maximizedPane = signal('');

/** Where a pane is shown. */
export interface PanePlace {
  /** By this name, readers show and hide it. One without a name belongs to another pane. */
  readonly name?: string;
  /** The place beside the picture in which the simple view has it. */
  readonly place?: PlaceName;
  /** Its tab, on screens that are too narrow for three columns. */
  readonly tab?: TabName;
}

/** All panes by id, in the order of a small screen. The table in `views/panes.tsx` fills it. */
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

/** What a link has instead of the ids of panes for the presenter view. */
export const presenterView = 'stage';

/** Whether the page is a figure on another page, which always stays in the presenter view. */
export const isFigure =
  window.parent !== window && location.hash.split(/[?&]/).includes(`v=${presenterView}`);

/** The link to a stage of a lesson, so that the presenter view stays open. */
export function inSameView(link: string): string {
  return isPresented.value ? `${link}&v=${presenterView}` : link;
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
  hidden.value = new Set(isAll ? [] : all.filter((id) => !ids.includes(id)));
}

/** Where the lab shows everything besides the picture, the next steps and the timeline. */
export const places = ['State', 'Checker', 'Lesson'] as const;

/** The name of such a place. */
export type PlaceName = (typeof places)[number];

/** The place that is open beside the picture; undefined if none is. */
export const openPlace = signal<PlaceName | undefined>(undefined);

const hasAllPanes = signal(storedValue('panes') === 'all');

/** Whether to show all panes at once, or only the picture with one place. The browser remembers it. */
export function showAllAtOnce(isWanted: boolean): void {
  hasAllPanes.value = isWanted;
  storeValue('panes', isWanted ? 'all' : '');
}

/** Whether the page shows the picture, the next steps and the timeline. A lesson and a link can choose other panes. */
export const isSimple = computed(
  () =>
    !hasAllPanes.value &&
    !isPrinted.value &&
    lessonPlace.value === undefined &&
    hidden.value.size === 0,
);

/** The tabs on screens that are too narrow for three columns. */
const tabs = [
  ...(['Protocol', 'Messages', 'Charts', 'Space-time', 'Graph'] as const),
  ...(['Properties', 'Processes'] as const),
] as const;

/** The name of a tab. */
export type TabName = (typeof tabs)[number];

/** The tabs with at least one visible pane. */
export const tabNames = computed(() => {
  const shown = [...paneTable].filter(([id]) => {
    // The lesson that the reader takes is next to the tabs.
    return !hidden.value.has(id) && !(id === 'lesson' && lessonPlace.value !== undefined);
  });
  return tabs.filter((name) => shown.some(([, { tab }]) => tab === name));
});

/** The tab that the reader selected last. */
export const chosenTab = signal<TabName>('Messages');

/** The visible tab. */
export const tabNow = computed<TabName>(() =>
  tabNames.value.includes(chosenTab.value) ? chosenTab.value : (tabNames.value[0] ?? 'Protocol'),
);

/**
 * Makes a hidden pane visible, and switches to its tab.
 *
 * @returns Whether anything changed. The pane exists after the next render.
 */
export function reveal(id: string): boolean {
  const isHidden = hidden.value.has(id);
  if (isHidden) showPane(id, true);
  if (isSimple.value) {
    const own = paneTable.get(id)?.place;
    if (own === undefined || own === openPlace.value) return isHidden;
    openPlace.value = own;
    return true;
  }
  if (paneLayout.value !== 'tabs' || document.getElementById(id) !== null) return isHidden;
  const own = paneTable.get(id)?.tab;
  if (own === undefined || own === tabNow.value) return isHidden;
  chosenTab.value = own;
  return true;
}

/** Whether the page is being printed. Printing renders everything, not only what is in view. */
export const isPrinted = matching('print');

const isNarrow = matching('(max-width: 599.9px)');
const isMiddling = matching('(max-width: 1099.9px)');

/** The arrangement of the panes: three `columns`, some panes in `tabs`, or one `list`. */
export type PaneLayout = 'columns' | 'tabs' | 'list';

/** The arrangement for the width of the window. Printing always uses columns. */
export const paneLayout = computed<PaneLayout>(() => {
  if (isPrinted.value) return 'columns';
  if (isNarrow.value) return 'list';
  return isMiddling.value ? 'tabs' : 'columns';
});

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

/** The key of the message whose details are open; empty if there is none. */
export const inspectedMessage = signal('');

/** Whether the list of messages is open. */
export const isListOpen = signal(false);

/** Opens the details of a message in the list. */
export function inspectInList(key: string): void {
  isListOpen.value = true;
  inspectedMessage.value = key;
}
