import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { chartName, type ChartLayout } from '../../report/chart/layout.ts';
import { chartPicture } from '../../report/chart/picture.ts';
import { fitted, textWidth } from '../../report/geometry.ts';
import { actionSentence } from '../../report/step-words.ts';
import {
  element,
  pictureText,
  svgText,
  textElement,
  type Picture,
  type SvgElement,
} from '../../report/svg.ts';
import type { OutlineArrow, OutlineState } from '../../engine/statechart/chart-outline.ts';
import { takeAction } from '../commands/steps.ts';
import {
  guardSurroundings,
  closedArrows,
  type GuardSurroundings,
  type ClosedArrow,
} from '../session/charts.ts';
import { panesOfLesson } from '../session/lessons.ts';
import { layoutOf, loadLayout } from '../state/chart-files.ts';
import { checking, lessonPlace, offendersAt, type OpenProtocol } from '../state/lab.ts';
import { isGuided } from '../state/layout.ts';
import { OnDemand } from './deferred-render.tsx';
import { StateDetails, inspectState, areChartsFitted, ChartDrawing } from './live-chart.tsx';
import { Pane } from './pane.tsx';
import { SavePicture } from './picture.tsx';
import { outlinesIn, type ChartNow } from '../../traces/simulation/chart-now.ts';
import { enabledHere, selectedNode } from '../../traces/simulation/run.ts';

/** With more charts, processes with the same role share one. */
const picturesMax = 5;

/** The clicked transition, if several actions take it. */
const manyWays = signal<{ readonly id: string; readonly arrow: string } | undefined>(undefined);

/** The statechart of each process, with its current state and last transition. */
export function ChartsPane({ shown }: { readonly shown: OpenProtocol }) {
  const { model, session } = shown;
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
      <p class="buttons">
        {!isBrief && (
          <button
            type="button"
            class="small"
            aria-pressed={areChartsFitted.value}
            onClick={() => (areChartsFitted.value = !areChartsFitted.value)}
          >
            Fit
          </button>
        )}
        {session.nodes.length === 1 && (
          <span class="quiet">
            Click an event with a bold border to let it happen, or a state for details.
          </span>
        )}
      </p>
      <div class="charts">
        {groups.map((group) => (
          <SharedChart key={group[0]?.id} charts={group} shown={shown} />
        ))}
      </div>
    </Pane>
  );
}

/** Whether the lesson shows charts. Only for its models are there charts without details. */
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

/** A chart for several processes. It shows the last process that acted, unless the reader selects another. */
function SharedChart({ charts, shown }: SharedChartProps) {
  const [choice, choose] = useState({ id: '', at: -1 });
  const { selected } = shown.session;
  const chosen = charts.find(({ id }) => id === choice.id);
  const acting = charts.find(({ taken }) => taken.size > 0);
  const chart = (choice.at === selected ? chosen : undefined) ?? acting ?? chosen ?? charts[0];
  if (chart === undefined) return null;
  const look = (id: string) => choose({ id, at: selected });
  return (
    <OneChart chart={chart} shown={shown} sharing={charts} choose={look}>
      {charts.length > 1 && (
        <p class="buttons" role="group" aria-label="Whose chart">
          {charts.map(({ id, active }) => (
            <button
              type="button"
              class="small"
              key={id}
              aria-pressed={id === chart.id}
              onClick={() => look(id)}
            >
              {id}: {[...active].at(-1) ?? 'down'}
            </button>
          ))}
        </p>
      )}
    </OneChart>
  );
}

interface OneChartProps {
  readonly chart: ChartNow;
  readonly shown: OpenProtocol;
  readonly sharing: readonly ChartNow[];
  readonly choose: (id: string) => void;
  readonly children: ComponentChildren;
}

function OneChart({ chart, shown, sharing: others, choose, children }: OneChartProps) {
  const { id, outline, ways } = chart;
  const layout = layoutOf(outline, areBrief());
  const around = guardSurroundings(selectedNode(shown.session));
  const { model, session } = shown;
  const offenders = offendersAt(selectedNode(session));
  const untaken = untakenIn(chart);
  const never = new Set(untaken.map(({ name }) => name));
  const asks = manyWays.value?.id === id ? manyWays.value.arrow : undefined;
  const take = (arrow: string) => {
    const [only, ...more] = ways.get(arrow) ?? [];
    if (only !== undefined && more.length === 0) takeAction(only);
    else if (only !== undefined) manyWays.value = { id, arrow };
  };
  const placeOf = (one: string) => model.processes.findIndex((other) => other.id === one);
  return (
    <section class="chart" data-chart={id} aria-label={`Statechart of ${id}`}>
      <h3>
        {id} {chart.role !== id && <span class="role">{chart.role}</span>}
        {!chart.isUp && <span class="bad"> ✕ down</span>}
        {chart.lost.size > 1 && <span class="role">, was {[...chart.lost].at(-1)}</span>}
      </h3>
      {children}
      {layout === null && <p class="quiet">Charts with custom parameters have no picture.</p>}
      {layout !== undefined && layout !== null && (
        <>
          <ChartDrawing
            chart={chart}
            layout={layout}
            take={take}
            never={never}
            offends={offenders.has(`${id} state`)}
            tooltip={(arrow) => around.guardOf(id, arrow)?.words}
            chips={others.length > 1 ? chipsIn(layout, others, placeOf) : ''}
            choose={choose}
          />
          <SavePicture
            name={`${shown.entry.name}-${id}`}
            draw={(theme) => pictureText(pictureNow(chart, layout, never), { theme })}
          />
        </>
      )}
      {untaken.length > 0 && <Untaken arrows={untaken} />}
      <StateDetails chart={chart} shown={shown} />
      <ChartList {...{ chart, shown, around, asks }} />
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

/** The picture of a chart, with its active states and last transition. */
function pictureNow(
  { active, taken }: ChartNow,
  layout: ChartLayout,
  never: ReadonlySet<string>,
): Picture {
  // The root is always active, so marking it adds nothing.
  const marked = new Set([...active].filter((path) => path !== ''));
  return chartPicture(layout, { active: marked, taken, never });
}

/** A chart as a list. */
interface ChartListProps {
  readonly chart: ChartNow;
  readonly shown: OpenProtocol;
  /** The facts about the selected state. */
  readonly around: GuardSurroundings;
  /** The clicked transition, if several actions take it. */
  readonly asks: string | undefined;
}

/** The chart as a nested list of states, with the transitions of the active ones. */
function ChartList({ chart, shown, around, asks }: ChartListProps) {
  return (
    <OnDemand summary="As a list" isWanted={asks !== undefined}>
      {() => (
        <ul class="tree">
          <States
            {...{ chart, shown, around }}
            closed={closedArrows(chart, around)}
            parent={chart.outline.states[0]?.path ?? ''}
          />
        </ul>
      )}
    </OnDemand>
  );
}

interface StatesProps extends Omit<ChartListProps, 'asks'> {
  /** The transitions from active states that are not possible now. */
  readonly closed: readonly ClosedArrow[];
  readonly parent: string;
}

function States(props: StatesProps) {
  const { chart, parent } = props;
  return chart.outline.states
    .filter((state) => state.parent === parent)
    .map((state) => <OneState key={state.path} {...props} state={state} />);
}

function OneState(props: StatesProps & { readonly state: OutlineState }) {
  const { chart, state } = props;
  const { path, key, kind } = state;
  const isActive = chart.active.has(path);
  const hasInside = chart.outline.states.some((other) => other.parent === path);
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
      {hasInside && (
        <ul class="tree">
          <States {...props} parent={path} />
        </ul>
      )}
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
      {guard !== undefined && <span class="quiet"> {guard.words}</span>}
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
export function arrowText({ kind, trigger, targets }: OutlineArrow): string {
  const what = kind === 'after' ? `after ${trigger}` : trigger === '' ? kind : trigger;
  return targets.length === 0 ? what : `${what} → ${targets.join(', ')}`;
}

const face = { size: 11, bold: true };
const height = 18;
const gap = 3;

/**
 * Marks the current state of each process in a shared chart.
 *
 * @param colourOf - The index of a process, which determines its color.
 */
function chipsIn(
  layout: ChartLayout,
  charts: readonly ChartNow[],
  colourOf: (id: string) => number,
): string {
  return layout.states
    .flatMap(({ path, box }) => {
      const here = charts.filter((chart) => leafOf(chart) === path);
      let right = box.x + box.width + 8;
      return here.toReversed().map(({ id }): SvgElement => {
        const text = fitted(id, box.width, face);
        const width = textWidth(text, face) + 14;
        right -= width + gap;
        const at = { x: right, y: box.y + 3 - height };
        return element('g', { class: `chip own-${(colourOf(id) % 8) + 1}`, 'data-chip': id }, [
          element('rect', { ...at, width, height, rx: height / 2 }),
          textElement(text, { x: right + width / 2, y: at.y + 13, anchor: 'middle', ...face }),
        ]);
      });
    })
    .map(svgText)
    .join('');
}

/** The innermost active state; in a parallel state, that of the last region. */
function leafOf({ active }: ChartNow): string | undefined {
  return [...active].at(-1);
}

/** The transitions that are never taken; empty until a complete check. */
function untakenIn({ role, outline }: ChartNow): readonly OutlineArrow[] {
  const known = checking.value;
  if (known.kind !== 'done') return [];
  const names = new Set(known.checked.untaken[role]);
  return outline.arrows.filter(({ name }) => names.has(name));
}
