import type { ComponentType, FunctionComponent } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { peersWithLogs } from '../../report/pictures/network/log-grid.ts';
import { drawingOf } from '../../report/pictures/network/process-look.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { hasNoActions, inWordsOfLesson, storyNow } from '../commands/lesson.ts';
import { writeAddress } from '../commands/open.ts';
import { beat, playing } from '../commands/player.ts';
import { captionOf } from '../session/stage.ts';
import { wholeSentence } from '../session/wording.ts';
import { lessonPlace, type OpenModel, type OpenProtocol } from '../state/lab.ts';
import {
  areActionsListed,
  chosenTab,
  hidden,
  isGuided,
  isSimple,
  isUnfolded,
  isWide,
  paneTable,
  showPane,
  tabs,
  type PanePlace,
  type TabName,
} from '../state/layout.ts';
import { ActionsPane } from './actions-pane.tsx';
import { Branches } from './branches.tsx';
import { ChartsPane } from './charts-pane.tsx';
import { CheckPane } from './check-pane.tsx';
import { ComparePane } from './compare-pane.tsx';
import { AttemptPane, CyclePane, ViolationPane } from './counterexample-pane.tsx';
import { memoized } from './deferred-render.tsx';
import { EditorPlace } from './editor-button.tsx';
import { FailuresPane } from './failures-pane.tsx';
import { GraphPane } from './graph-pane.tsx';
import { ComparisonPanels } from './lesson-comparison.tsx';
import { comparisonNow } from './lesson-text.tsx';
import { LessonList, LessonSide, TaskPane } from './lesson-pane.tsx';
import { ModelPane } from './model-pane.tsx';
import { NetworkPane } from './network-pane.tsx';
import { Pane } from './pane.tsx';
import { PropertiesPane } from './properties-pane.tsx';
import { AboutPane, ScenePane } from './scene-pane.tsx';
import { SourcePane } from './source-pane.tsx';
import { ClockDiagram, EventDiagram } from './spacetime-clocks.tsx';
import { SpacetimePane } from './spacetime-pane.tsx';
import { StatePane } from './state-pane.tsx';
import { StepsPane } from './steps-pane.tsx';
import { TaskHelp } from './task-help.tsx';
import { withCode } from './words.tsx';
import { MoveButtons } from './your-move.tsx';

interface ShownProps {
  readonly shown: OpenProtocol;
}

interface PaneEntry extends PanePlace {
  readonly View: ComponentType<ShownProps>;
}

/** A pane that is rendered again only when the model changes. */
function ofModel(View: FunctionComponent<{ readonly shown: OpenModel }>): PaneEntry['View'] {
  const Memoized = memoized(View);
  return ({ shown }) => {
    const model = useMemo<OpenModel>(() => shown, [shown.model, shown.settings]);
    return <Memoized shown={model} />;
  };
}

/** The panes of the tabs, in their order. To add one, write its component, and name it here. */
const panes: Readonly<Record<string, PaneEntry>> = {
  spacetime: { View: SpacetimePane, name: 'Space-time', tab: 'Diagram' },
  state: { View: StatePane, name: 'Processes', tab: 'State' },
  properties: { View: PropertiesPane, name: 'Properties', tab: 'State' },
  charts: { View: ChartsPane, name: 'Charts', tab: 'Charts' },
  source: { View: SourcePane, name: 'Source', tab: 'Charts' },
  graph: { View: GraphPane, name: 'Graph', tab: 'Charts' },
  found: { View: ViolationPane, tab: 'Checker' },
  forEver: { View: CyclePane, tab: 'Checker' },
  model: { View: ofModel(ModelPane), name: 'Model', tab: 'Checker' },
  check: { View: ofModel(CheckPane), name: 'Checker', tab: 'Checker' },
  failures: { View: FailuresPane, name: 'Failures', tab: 'Checker' },
  steps: { View: StepsPane, tab: 'Steps' },
  compare: { View: ComparePane, tab: 'Steps' },
  about: { View: ofModel(AboutPane), name: 'About', tab: 'About' },
  lesson: { View: ofModel(LessonList), name: 'Lessons', tab: 'About' },
};

paneTable.set('actions', { name: 'Actions' }).set('network', { name: 'Messages' });
paneTable.set('scene', { name: 'Overview' });
for (const [id, entry] of Object.entries(panes)) paneTable.set(id, entry);
for (const id of ['branches', 'export']) paneTable.set(id, { tab: 'Steps' });

/**
 * The body of the lab: the picture with its data and caption and, beside it, the tabs and the
 * reader's possible moves.
 */
export function Panes({ shown }: ShownProps) {
  const names = tabs.filter((tab) => panesOf(shown, tab).length > 0);
  const isTableBeside = isWide.value && !isUnfolded.value && !hidden.value.has('network');
  return (
    <>
      <div class={hasData(shown) ? 'columns with-data' : 'columns'}>
        <div class="scenery">
          <MainPicture key={shown.entry.name} shown={shown} />
          <StepSentence shown={shown} />
          {isTableBeside && <ScenePane shown={shown} />}
        </div>
        <div class="side">
          <EditorPlace />
          {isSimple.value && <YourMove shown={shown} />}
          {!isTableBeside && <ScenePane shown={shown} />}
          {!isUnfolded.value && names.length > 0 && <Tabs shown={shown} names={names} />}
          {!isSimple.value && <YourMove shown={shown} />}
        </div>
      </div>
      {isUnfolded.value && (
        <div class="unfolded">
          {names.map((tab) => (
            <div class="plate" key={tab}>
              <TabContent shown={shown} tab={tab} />
            </div>
          ))}
        </div>
      )}
    </>
  );
}

/** Whether the picture needs room for logs or a table. */
function hasData(shown: OpenProtocol): boolean {
  const start = shown.session.nodes[0] as Step;
  const hasLogs = peersWithLogs(drawingOf(start, start.looks).things).length > 0;
  return !hidden.value.has('scene') && (hasLogs || hasPane(shown, 'scene'));
}

/**
 * The main picture: the processes with their messages or, for a protocol with logical clocks, a
 * diagram of their events. With vector clocks, the diagram is the default.
 */
function MainPicture({ shown }: ShownProps) {
  const place = lessonPlace.value;
  const looks = Object.values(shown.session.nodes[0]?.looks.processes ?? {});
  const clock = place === undefined ? looks.find((look) => look?.clock)?.clock : undefined;
  const [wanted, want] = useState<boolean | undefined>(undefined);
  const hasEvents = clock !== undefined && (wanted ?? (isSimple.value && clock.length > 1));
  useLayoutEffect(() => {
    // The diagram has no processes or messages to click, so the actions have to be listed.
    if (hasEvents) areActionsListed.value = true;
  }, [hasEvents]);
  return (
    <>
      {hasEvents || place?.lesson.diagram !== undefined ? (
        <Pane id="network" title="Events and their clocks">
          {hasEvents ? <EventDiagram shown={shown} /> : <ClockDiagram shown={shown} />}
        </Pane>
      ) : (
        <NetworkPane shown={shown} />
      )}
      {clock !== undefined && !hidden.value.has('network') && (
        <button type="button" class="small other-picture" onClick={() => want(!hasEvents)}>
          {hasEvents ? 'Show processes' : 'Show events'}
        </button>
      )}
    </>
  );
}

/**
 * What the reader can do now: answer, cause a failure, or take a step. There is no list while time
 * passes.
 */
export function YourMove({ shown }: ShownProps) {
  const place = lessonPlace.value;
  if (comparisonNow.value !== undefined) return <ComparisonPanels shown={shown} />;
  if (storyNow.value !== undefined && isGuided.value) return null;
  return (
    <div class="plate move">
      {place === undefined ? <MoveButtons shown={shown} /> : <LessonSide place={place} />}
      <AttemptPane shown={shown} />
      {playing.value !== 'time' && <ActionsPane shown={shown} />}
      {isGuided.value && <FailuresPane shown={shown} />}
      {isGuided.value && <Branches shown={shown} />}
      {place !== undefined && <TaskHelp />}
      <TaskPane />
    </div>
  );
}

/** The ids of the panes that a tab has now. A lesson has only those that it asks for. */
function panesOf(shown: OpenProtocol, tab: TabName): readonly string[] {
  const isWanted = (id: string) =>
    !isGuided.value || (panes[id]?.name !== undefined && id !== 'failures');
  return Object.keys(panes).filter(
    (id) => panes[id]?.tab === tab && hasPane(shown, id) && !hidden.value.has(id) && isWanted(id),
  );
}

/** Whether the protocol has something to show in a pane. A lesson has its own introduction. */
function hasPane(shown: OpenProtocol, id: string): boolean {
  const {
    model: { protocol },
    loaded,
  } = shown;
  const isFree = lessonPlace.value === undefined;
  if (id === 'scene') return protocol.scene !== undefined;
  if (id === 'about') return isFree && protocol.about !== undefined;
  return id !== 'lesson' || (isFree && loaded.lessons.length > 0);
}

function TabContent({ shown, tab }: ShownProps & { readonly tab: TabName }) {
  return panesOf(shown, tab).map((id) => {
    const { View } = panes[id] as PaneEntry;
    return <View key={id} shown={shown} />;
  });
}

/**
 * The tabs, in a pane that scrolls on its own.
 *
 * Source: W3C, "ARIA Authoring Practices Guide", "Tabs Pattern", with automatic activation.
 */
function Tabs({ shown, names }: ShownProps & { readonly names: readonly TabName[] }) {
  const list = useRef<HTMLDivElement>(null);
  const now = [chosenTab.value, ...names].find(
    (name) => name !== undefined && names.includes(name),
  ) as TabName;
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
    chosenTab.value = names[to];
    list.current?.querySelectorAll('button')[to]?.focus();
  };
  return (
    <div class="plate tabbed">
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
      <div id="tab-panel" role="tabpanel" aria-labelledby="tab-now" tabIndex={0} key={now}>
        <TabContent shown={shown} tab={now} />
      </div>
    </div>
  );
}

/** Shows and hides panes. Links include this choice, so a teacher can prepare a view. */
export function PaneChooser({ shown }: ShownProps) {
  const named = [...paneTable].filter(([id, { name }]) => name !== undefined && hasPane(shown, id));
  return (
    <details class="views">
      <summary>Views</summary>
      {named.map(([id, { name }]) => (
        <label key={id}>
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
      ))}
    </details>
  );
}

/** The selected step, in words. */
function StepSentence({ shown: { session } }: ShownProps) {
  const node = selectedNode(session);
  const { depth, taken } = node;
  if (taken === undefined && isSimple.value) return null;
  // A story has its own sentence for each step.
  if (storyNow.value !== undefined || (isGuided.value && hidden.value.has('actions'))) return null;
  return (
    <p class="sentence">
      {taken === undefined
        ? `This is the initial state.${hasNoActions.value ? '' : ' Choose what happens next.'}`
        : withCode(
            `${depth}. ${inWordsOfLesson(isUnfolded.value ? wholeSentence(taken) : captionOf(node, beat.value))}`,
          )}
    </p>
  );
}
