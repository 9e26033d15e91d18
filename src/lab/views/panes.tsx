import type { ComponentChildren, ComponentType, FunctionComponent } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import { focusPane } from '../commands/keyboard.ts';
import { hasNoActions, inWordsOfLesson, storyNow } from '../commands/lesson.ts';
import { writeAddress } from '../commands/open.ts';
import { captionOf } from '../session/stage.ts';
import { wholeSentence } from '../session/wording.ts';
import { lessonPlace, open, type OpenModel, type OpenProtocol } from '../state/lab.ts';
import {
  chosenTab,
  hidden,
  isGuided,
  isSimple,
  openPlace,
  paneLayout,
  paneTable,
  places,
  showPane,
  tabNames,
  tabNow,
  type PanePlace,
  type PlaceName,
  type TabName,
} from '../state/layout.ts';
import { ActionPreview, ActionsPane } from './actions-pane.tsx';
import { ChartsPane } from './charts-pane.tsx';
import { CheckPane } from './check-pane.tsx';
import { ComparePane } from './compare-pane.tsx';
import { AttemptPane, CyclePane, ViolationPane } from './counterexample-pane.tsx';
import { memoized } from './deferred-render.tsx';
import { EditorPlace } from './editor-button.tsx';
import { FailuresPane } from './failures-pane.tsx';
import { GraphPane } from './graph-pane.tsx';
import { LessonPane, LessonTools, TaskPane } from './lesson-pane.tsx';
import { ModelPane } from './model-pane.tsx';
import { NetworkPane } from './network-pane.tsx';
import { PropertiesPane } from './properties-pane.tsx';
import { AboutPane, ScenePane } from './scene-pane.tsx';
import { SourcePane } from './source-pane.tsx';
import { SpacetimePane } from './spacetime-pane.tsx';
import { hasFewProcesses } from './stage.tsx';
import { StatePane } from './state-pane.tsx';
import { TimeButtons } from './time-buttons.tsx';
import { selectedNode } from '../../traces/simulation/run.ts';

type View = ComponentType<{ readonly shown: OpenProtocol }>;

interface PaneEntry extends PanePlace {
  readonly View: View;
  readonly columns: Columns;
}

/**
 * The column of a pane on a wide screen: the protocol (0), pictures (1), or actions (2). And that during a lesson: the task
 * with its actions (0), the picture (1), or whatever else the lesson shows (2).
 */
type Columns = readonly [usual: 0 | 1 | 2, inLesson: 0 | 1 | 2];

function pane(
  View: View,
  name: string | undefined,
  columns: Columns,
  where: { readonly place?: PlaceName; readonly tab?: TabName } = {},
): PaneEntry {
  return { View, columns, ...(name && { name }), ...where };
}

/** A pane that is rendered again only when the model changes. */
function ofModel(View: FunctionComponent<{ readonly shown: OpenModel }>): View {
  const Memoized = memoized(View);
  return ({ shown }) => {
    const model = useMemo<OpenModel>(() => shown, [shown.model, shown.settings]);
    return <Memoized shown={model} />;
  };
}

/** The panes with the current task. They come first. */
const tasks = {
  editor: pane(ofModel(EditorPlace), undefined, [0, 0]),
  adversary: pane(TaskPane, undefined, [0, 0]),
  avoiding: pane(AttemptPane, undefined, [0, 0]),
  found: pane(ViolationPane, undefined, [0, 0]),
  forEver: pane(CyclePane, undefined, [0, 0]),
};

/** All panes, in the order in which they follow each other. To add one, write its component, and name it here. */
const panes = {
  ...tasks,
  actions: pane(ActionsPane, 'Actions', [2, 0]),
  failures: pane(FailuresPane, 'Failures', [2, 0], { place: 'Checker' }),
  preview: pane(ActionPreview, undefined, [2, 0]),
  compare: pane(ComparePane, undefined, [1, 1]),
  sentence: pane(StepSentence, undefined, [1, 1]),
  network: pane(NetworkPane, 'Messages', [1, 1], { tab: 'Messages' }),
  properties: pane(PropertiesPane, 'Properties', [2, 2], { place: 'State', tab: 'Properties' }),
  scene: pane(ScenePane, 'Overview', [1, 2], { place: 'State', tab: 'Messages' }),
  charts: pane(ChartsPane, 'Charts', [1, 2], { place: 'State', tab: 'Charts' }),
  source: pane(SourcePane, 'Source', [1, 2], { place: 'State', tab: 'Charts' }),
  spacetime: pane(SpacetimePane, 'Space-time', [1, 2], { place: 'State', tab: 'Space-time' }),
  graph: pane(GraphPane, 'Graph', [1, 2], { place: 'State', tab: 'Graph' }),
  state: pane(StatePane, 'Processes', [2, 2], { place: 'State', tab: 'Processes' }),
  lesson: pane(ofModel(LessonPane), 'Lessons', [0, 0], { place: 'Lesson', tab: 'Protocol' }),
  about: pane(ofModel(AboutPane), 'About', [0, 0], { place: 'Lesson', tab: 'Protocol' }),
  model: pane(ofModel(ModelPane), 'Model', [0, 0], { place: 'Checker', tab: 'Protocol' }),
  check: pane(ofModel(CheckPane), 'Checker', [0, 0], { place: 'Checker', tab: 'Protocol' }),
};

type PaneName = keyof typeof panes;

for (const [id, entry] of Object.entries(panes)) paneTable.set(id, entry);

function panesWhere(isWanted: (entry: PaneEntry, name: PaneName) => boolean): readonly PaneName[] {
  return (Object.keys(panes) as PaneName[]).filter((name) => isWanted(panes[name], name));
}

/** The panes of a place. The protocol's own overview and the one after which the place is named come first. */
function panesIn(place: PlaceName): readonly PaneName[] {
  const isFirst = (name: PaneName) => name === 'scene' || place.toLowerCase().startsWith(name);
  const own = panesWhere((entry) => entry.place === place);
  return [...own.filter(isFirst), ...own.filter((name) => !isFirst(name))];
}

/** Arranges the panes for the width of the window. */
export function Panes({ shown }: { readonly shown: OpenProtocol }) {
  const tasksNow = Object.keys(tasks) as PaneName[];
  // A lesson counts as a task.
  const own = lessonPlace.value === undefined ? tasksNow : ['lesson' as const, ...tasksNow];
  const column = (names: readonly PaneName[]) =>
    names.map((name) => {
      const { View } = panes[name];
      return <View key={name} shown={shown} />;
    });
  if (isSimple.value) {
    const place = openPlace.value === undefined ? [] : panesIn(openPlace.value);
    const [pictures, next] = [
      column(['compare', 'sentence', 'network']),
      column(['actions', 'preview']),
    ];
    const aside = column([...own, ...place]);
    return paneLayout.value === 'list' ? (
      <main class="columns list">
        <div class="column">
          <div class="pinned">{pictures}</div>
          <TimeButtons />
          {aside}
          {next}
        </div>
      </main>
    ) : (
      <main class="columns simple">
        <div class="column">{aside}</div>
        <div class="column">{pictures}</div>
        <div class="column">
          <TimeButtons />
          {next}
        </div>
      </main>
    );
  }
  switch (paneLayout.value) {
    case 'columns': {
      const namesIn = (index: number) =>
        panesWhere(({ columns }) => columns[isGuided.value ? 1 : 0] === index);
      const next = namesIn(0).filter((name) => !own.includes(name));
      const tools = isGuided.value && <LessonTools />;
      return isGuided.value && hasFewProcesses(shown) ? (
        <main class="columns strip-above">
          <div class="column">
            {column(namesIn(1))}
            <div class="side-by-side">
              <div class="column">{column(['lesson'])}</div>
              <div class="column">{column([...tasksNow, ...next])}</div>
            </div>
            {tools}
          </div>
          <div class="column">{column(namesIn(2))}</div>
        </main>
      ) : (
        <main class="columns">
          <div class="column">
            {column([...own, ...next])}
            {tools}
          </div>
          <div class="column">{column(namesIn(1))}</div>
          <div class="column">{column(namesIn(2))}</div>
        </main>
      );
    }
    case 'tabs':
      return (
        <main class="columns beside-tabs">
          <div class="column">
            {column(['compare', 'sentence'])}
            <TabPanel>
              {column(panesWhere(({ tab }, name) => tab === tabNow.value && !own.includes(name)))}
            </TabPanel>
          </div>
          <div class="column">
            {column([...own, 'actions', 'failures', 'preview'])}
            {isGuided.value && <LessonTools />}
          </div>
        </main>
      );
    case 'list': {
      const first: readonly PaneName[] = ['compare', ...own, 'actions', 'failures', 'preview'];
      // Two sets are sorted in the task itself.
      const place = lessonPlace.value;
      const isAboutSets = place?.lesson.stages[place.stage]?.kind === 'sets';
      const picture: readonly PaneName[] = ['network', 'sentence'];
      const others = panesWhere((_, name) => ![...first, ...picture].includes(name));
      return (
        <main class="columns list">
          {/* The picture stays visible next to the task and the actions. */}
          <div class="column">
            {!isAboutSets && <div class="pinned">{column(picture)}</div>}
            {column(isAboutSets ? [...first, ...picture] : first)}
          </div>
          {column(others)}
          {isGuided.value && <LessonTools />}
        </main>
      );
    }
  }
}

/** The navigation between panes on narrow screens. */
export function PaneNavigation() {
  if (isSimple.value) return null;
  const isNeeded = { columns: false, tabs: tabNames.value.length > 1, list: !isGuided.value };
  if (!isNeeded[paneLayout.value]) return null;
  return (
    <nav class="ways" aria-label="Panes">
      {paneLayout.value === 'tabs' ? <Tabs /> : <PaneLinks />}
    </nav>
  );
}

/**
 * The tabs on screens of medium width.
 *
 * Source: W3C, "ARIA Authoring Practices Guide", "Tabs Pattern", with automatic activation.
 */
function Tabs() {
  const list = useRef<HTMLDivElement>(null);
  const names = tabNames.value;
  const now = tabNow.value;
  const onKeyDown = (event: KeyboardEvent) => {
    const at = names.indexOf(now);
    const to = {
      ArrowLeft: (at + names.length - 1) % names.length,
      ArrowRight: (at + 1) % names.length,
      Home: 0,
      End: names.length - 1,
    }[event.key];
    if (to === undefined) return;
    event.preventDefault();
    chosenTab.value = names[to] ?? now;
    list.current?.querySelectorAll('button')[to]?.focus();
  };
  return (
    <div class="tabs" role="tablist" ref={list} onKeyDown={onKeyDown}>
      {names.map((name) => (
        <button
          type="button"
          role="tab"
          key={name}
          id={name === now ? 'tab-now' : undefined}
          aria-selected={name === now}
          aria-controls={name === now ? 'tab-panel' : undefined}
          tabIndex={name === now ? 0 : -1}
          onClick={() => (chosenTab.value = name)}
        >
          {name}
        </button>
      ))}
    </div>
  );
}

/** The content of the selected tab. */
function TabPanel({ children }: { readonly children: ComponentChildren }) {
  return (
    <div class="column" id="tab-panel" role="tabpanel" aria-labelledby="tab-now">
      {children}
    </div>
  );
}

/** Links to the panes on a small screen. */
function PaneLinks() {
  return (
    <div class="tabs">
      {namesNow()
        .filter(([id]) => !hidden.value.has(id))
        .map(([id, name]) => (
          <button
            type="button"
            key={id}
            onClick={() => {
              focusPane(id);
              document.getElementById(id)?.scrollIntoView();
            }}
          >
            {name}
          </button>
        ))}
    </div>
  );
}

/** Opens and closes the places beside the picture. */
export function PlaceButtons() {
  return (
    <span class="buttons" role="group" aria-label="Beside the picture">
      {places.map((name) => (
        <button
          key={name}
          type="button"
          aria-pressed={openPlace.value === name}
          onClick={() => (openPlace.value = openPlace.value === name ? undefined : name)}
        >
          {name}
        </button>
      ))}
    </span>
  );
}

/** Shows and hides panes. Links include this choice, so a teacher can prepare a view. */
export function PaneChooser() {
  return (
    <details class="views">
      <summary>Views</summary>
      <ul>
        {namesNow().map(([id, name]) => (
          <li key={id}>
            <label>
              <input
                type="checkbox"
                checked={!hidden.value.has(id)}
                onChange={({ currentTarget }) => {
                  showPane(id, currentTarget.checked);
                  writeAddress('step');
                }}
              />{' '}
              {name}
            </label>
          </li>
        ))}
      </ul>
    </details>
  );
}

/** The names of the panes that this protocol has. */
function namesNow() {
  const shown = open.value;
  const missing = [
    ...(shown?.model.protocol.scene === undefined ? ['scene'] : []),
    // A lesson has its own introduction.
    ...(shown?.model.protocol.about === undefined || lessonPlace.value !== undefined
      ? ['about']
      : []),
  ];
  return Object.entries<PaneEntry>(panes).flatMap(([id, { name }]) => {
    return name === undefined || missing.includes(id) ? [] : [[id, name] as const];
  });
}

/** The selected step, in words. */
function StepSentence({ shown: { session } }: { readonly shown: OpenProtocol }) {
  const node = selectedNode(session);
  const { depth, taken } = node;
  // A story has its own words.
  if (storyNow.value !== undefined || (isGuided.value && hidden.value.has('actions'))) return null;
  const isBrief = isGuided.value || isSimple.value || paneLayout.value === 'list';
  return (
    <p class="sentence">
      {taken === undefined
        ? `This is the initial state.${hasNoActions.value ? '' : ' Choose what happens next.'}`
        : `${depth}. ${inWordsOfLesson(isBrief ? captionOf(node) : wholeSentence(taken))}`}
    </p>
  );
}
