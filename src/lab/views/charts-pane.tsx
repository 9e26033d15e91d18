import { signal } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import { chartName } from '../../report/pictures/chart/layout.ts';
import { actionSentence } from '../../report/step-words.ts';
import type { OutlineArrow, OutlineState } from '../../engine/statechart/chart-outline.ts';
import { inWordsOfLesson } from '../commands/lesson.ts';
import { takeAction } from '../commands/steps.ts';
import {
  guardSurroundings,
  closedArrows,
  type GuardSurroundings,
  type ClosedArrow,
} from '../session/charts.ts';
import { panesOfLesson } from '../session/lessons.ts';
import { layoutOf, loadLayout } from '../state/chart-files.ts';
import { lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { isGuided } from '../state/layout.ts';
import { OnDemand } from './deferred-render.tsx';
import {
  ChartDrawing,
  inspectState,
  StateDetails,
  untakenIn,
  type ChartProps,
} from './live-chart.tsx';
import { Pane } from './pane.tsx';
import { outlinesIn, type ChartNow } from '../../traces/simulation/chart-now.ts';
import { enabledHere, selectedNode } from '../../traces/simulation/run.ts';

/** With more processes than this, the processes of a role share one picture of their chart. */
const picturesMax = 5;

/**
 * The id of the process whose list of actions is open, because the reader clicked a transition that
 * several actions can take.
 */
const manyWays = signal<string | undefined>(undefined);

/** The statechart of each process, with its current state and last transition. */
export function ChartsPane({ shown }: { readonly shown: OpenProtocol }) {
  const { model } = shown;
  const isBrief = areBrief();
  useEffect(() => {
    for (const outline of outlinesIn(model)) loadLayout(outline, isBrief);
  }, [model, isBrief]);
  const place = lessonPlace.value;
  const stage = place?.lesson.stages[place.stage];
  const charts = selectedNode(shown.session).charts.filter(
    ({ id }) => !isBrief || stage?.kind !== 'foresee' || id === stage.process,
  );
  const groups = charts.length > picturesMax ? sharing(charts) : charts.map((chart) => [chart]);
  return (
    <Pane id="charts" title="Statecharts" keyName="H">
      {groups.map((group) => (
        <SharedChart key={group[0]?.id} charts={group} shown={shown} />
      ))}
    </Pane>
  );
}

/**
 * Whether to draw charts without details. Such layouts only exist for lessons that show the charts
 * pane.
 */
function areBrief(): boolean {
  const place = lessonPlace.value;
  if (place === undefined || !isGuided.value) return false;
  return panesOfLesson(place)?.includes('charts') === true;
}

interface SharedChartProps {
  /** Processes that share a role and a chart. */
  readonly charts: readonly ChartNow[];
  readonly shown: OpenProtocol;
}

/**
 * A chart for several processes. It shows the last process that acted, unless the reader selects
 * another.
 */
function SharedChart({ charts, shown }: SharedChartProps) {
  const [choice, choose] = useState({ id: '', at: -1 });
  const { selected } = shown.session;
  const chosen = charts.find(({ id }) => id === choice.id);
  const acting = charts.find(({ taken }) => taken.size > 0);
  const chart = (choice.at === selected ? chosen : undefined) ?? acting ?? chosen ?? charts[0];
  if (chart === undefined) return null;
  const { id, outline, ways } = chart;
  const layout = layoutOf(outline, areBrief());
  const never = untakenIn(chart) ?? [];
  const take = (arrow: string) => {
    const [only, ...more] = ways.get(arrow) ?? [];
    if (more.length > 0) manyWays.value = id;
    else if (only !== undefined) takeAction(only);
  };
  return (
    <section class="chart" data-chart={id} aria-label={`Statechart of ${id}`}>
      <h3>
        {inWordsOfLesson(id)}
        {!chart.isUp && <span class="bad"> ✕ down</span>}
        {chart.lost.size > 1 && <span class="quiet">, was {[...chart.lost].at(-1)}</span>}
      </h3>
      {charts.length > 1 && (
        <p class="buttons" role="group" aria-label="Whose chart">
          {charts.map((one) => (
            <button
              type="button"
              class="small"
              key={one.id}
              aria-pressed={one === chart}
              onClick={() => choose({ id: one.id, at: selected })}
            >
              {one.id}: {[...one.active].at(-1) ?? 'down'}
            </button>
          ))}
        </p>
      )}
      {layout === null && <p class="quiet">Charts with custom parameters have no picture.</p>}
      {layout && <ChartDrawing {...{ chart, shown, layout, take }} />}
      <Untaken arrows={outline.arrows.filter(({ name }) => never.includes(name))} />
      <StateDetails chart={chart} shown={shown} />
      <ChartList chart={chart} shown={shown} />
    </section>
  );
}

/** Groups the processes that have the same chart. */
function sharing(charts: readonly ChartNow[]): readonly (readonly ChartNow[])[] {
  const keyOf = ({ role, outline }: ChartNow) => `${role} ${chartName(outline)}`;
  return [...new Set(charts.map(keyOf))].map((key) => charts.filter((one) => keyOf(one) === key));
}

/** The transitions that are never taken, which are dashed in the picture. */
function Untaken({ arrows }: { readonly arrows: readonly OutlineArrow[] }) {
  if (arrows.length === 0) return null;
  return (
    <details class="untaken">
      <summary>
        {arrows.length === 1 ? 'One arrow is' : `${arrows.length} arrows are`} never taken in this
        model
      </summary>
      <ul>
        {arrows.map((arrow) => (
          <li key={arrow.name} data-untaken={arrow.name}>
            {arrow.source === '' ? 'anywhere' : arrow.source}: {arrowText(arrow)}
            {arrow.guard !== null && ` [${arrow.guard}]`}
          </li>
        ))}
      </ul>
    </details>
  );
}

/** The chart as a nested list of states, with the transitions of the active ones. */
function ChartList({ chart, shown }: ChartProps) {
  const list = () => {
    const around = guardSurroundings(selectedNode(shown.session));
    return <States {...{ chart, shown, around }} closed={closedArrows(chart, around)} parent="" />;
  };
  return (
    <OnDemand summary="As a list" isWanted={manyWays.value === chart.id}>
      {list}
    </OnDemand>
  );
}

interface StatesProps extends ChartProps {
  readonly around: GuardSurroundings;
  /** The transitions from active states that are not possible now. */
  readonly closed: readonly ClosedArrow[];
  readonly parent: string;
}

function States(props: StatesProps) {
  const states = props.chart.outline.states.filter(({ parent }) => parent === props.parent);
  if (states.length === 0) return null;
  return (
    <ul class="tree">
      {states.map((state) => (
        <OneState key={state.path} {...props} state={state} />
      ))}
    </ul>
  );
}

function OneState(props: StatesProps & { readonly state: OutlineState }) {
  const { chart, state } = props;
  const { path, key, kind } = state;
  const isActive = chart.active.has(path);
  const arrows = isActive ? chart.outline.arrows.filter(({ source }) => source === path) : [];
  return (
    <li aria-current={isActive ? 'true' : undefined} data-path={path}>
      <button
        type="button"
        class={`box-name${isActive ? ' now' : ''}`}
        onClick={() => inspectState({ id: chart.id, path })}
      >
        {key}
      </button>
      {kind === 'final' && <span class="quiet"> (final)</span>}
      {arrows.length > 0 && (
        <ul>
          {arrows.map((arrow) => (
            <Arrow key={arrow.name} {...props} arrow={arrow} />
          ))}
        </ul>
      )}
      <States {...props} parent={path} />
    </li>
  );
}

function Arrow({
  chart,
  shown,
  closed,
  around,
  arrow,
}: StatesProps & { readonly arrow: OutlineArrow }) {
  const enabled = enabledHere(shown);
  const choices = chart.ways.get(arrow.name) ?? [];
  const why = closed.find((one) => one.arrow.name === arrow.name)?.why;
  const guard = choices.length > 0 ? around.guardOf(chart.id, arrow) : undefined;
  return (
    <li data-list-arrow={arrow.name}>
      {choices.map((choice) => {
        const step = enabled[choice];
        return (
          step !== undefined && (
            <button type="button" key={choice} onClick={() => takeAction(choice)}>
              {arrowText(arrow)}: {actionSentence(step)}
            </button>
          )
        );
      })}
      {guard !== undefined && <span class="quiet"> {guard.text}</span>}
      {choices.length === 0 && (
        <span class="quiet">
          {arrowText(arrow)}
          {why !== undefined && `: not now, ${why}`}
        </span>
      )}
    </li>
  );
}

/** The trigger and target of a transition: `commit → committed`. */
function arrowText({ kind, trigger, targets }: OutlineArrow): string {
  const what = kind === 'after' ? `after ${trigger}` : trigger === '' ? kind : trigger;
  return targets.length === 0 ? what : `${what} → ${targets.join(', ')}`;
}
