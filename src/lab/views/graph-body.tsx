import { useMemo } from 'preact/hooks';
import { graphDot } from '../../report/formats/graph-formats.ts';
import type { GraphPicture } from '../../report/pictures/state-graph/merge-states.ts';
import { graphPictureSvg } from '../../report/pictures/state-graph/svg.ts';
import type { StateGraph } from '../../traces/simulation/state-graph.ts';
import { downloadFile } from '../commands/export.ts';
import {
  drawGraph,
  exploredMax,
  exploring,
  shownGraph,
  startExploring,
  statesDrawnMax,
  type ShownGraph,
} from '../commands/state-graph.ts';
import { loadTrace } from '../commands/steps.ts';
import { coloringsOf, groupingsOf, type StateGrouping } from '../session/state-groupings.ts';
import type { OpenProtocol } from '../state/lab.ts';
import {
  drawStateGraph,
  extent,
  isGraphFitted,
  kindId,
  viewId,
  type Extent,
} from '../state/layout.ts';
import { problemOf } from '../state/page.ts';
import type { ExploreReply, Statistics } from '../state/worker-messages.ts';
import { GraphDrawing } from './graph-drawing.tsx';
import { SavePicture } from './picture.tsx';
import { selectedNode } from '../../traces/simulation/run.ts';

/** The content of the graph pane. */
export function GraphBody({ shown }: { readonly shown: OpenProtocol }) {
  const { model, session } = shown;
  const choices = [extent, viewId, kindId].map(({ value }) => value);
  const { looked, drawn, problem } = useMemo(
    () => found(shown),
    [model, session, exploring.value, ...choices],
  );
  return (
    <>
      <GraphControls shown={shown} drawn={drawn} graph={looked?.graph} />
      {extent.value === 'all' && <Exploration shown={shown} isDrawn={drawn !== undefined} />}
      {problem !== undefined && <pre class="problem">{problem}</pre>}
      {looked !== undefined && looked.here === undefined && (
        <p class="quiet">The selected state is not in this picture.</p>
      )}
      {looked !== undefined && drawn !== undefined && (
        <GraphDrawing shown={shown} looked={looked} picture={drawn} />
      )}
    </>
  );
}

interface Found {
  readonly looked?: ShownGraph | undefined;
  readonly drawn?: GraphPicture | undefined;
  readonly problem?: string;
}

/**
 * Computes and draws the graph. If the spec throws an error, it returns the error's message
 * instead.
 */
function found(shown: OpenProtocol): Found {
  try {
    const looked = shownGraph(shown);
    return { looked, drawn: looked && drawGraph(shown, looked) };
  } catch (error) {
    return { problem: problemOf(error) };
  }
}

const extents: readonly (readonly [Extent, string])[] = [
  [1, '1 step'],
  [2, '2 steps'],
  [3, '3 steps'],
  ['all', 'all states'],
];

interface ControlsProps {
  readonly shown: OpenProtocol;
  readonly drawn: GraphPicture | undefined;
  readonly graph: StateGraph | undefined;
}

/** The controls for which states the graph shows, and how they are grouped and colored. */
function GraphControls({ shown, drawn, graph }: ControlsProps) {
  return (
    <div class="graph-controls">
      <span class="buttons" role="group" aria-label="Part of the graph">
        {extents.map(([value, says]) => (
          <button
            type="button"
            key={value}
            aria-pressed={extent.value === value}
            onClick={() => want(value)}
          >
            {says}
          </button>
        ))}
      </span>
      <LookChoosers shown={shown} />
      <span class="buttons">
        <button
          type="button"
          aria-pressed={isGraphFitted.value}
          onClick={() => (isGraphFitted.value = !isGraphFitted.value)}
        >
          Fit
        </button>
        {drawn !== undefined && (
          <SavePicture
            name={`${shown.entry.name}-states`}
            draw={(theme) => graphPictureSvg(drawn, { theme })}
          />
        )}
        {graph !== undefined && (
          <button
            type="button"
            aria-label="Save the graph as DOT, for Graphviz"
            onClick={() => downloadFile(`${shown.entry.name}-states.dot`, graphDot(graph))}
          >
            DOT
          </button>
        )}
        <button type="button" onClick={() => drawStateGraph(false)}>
          Hide
        </button>
      </span>
    </div>
  );
}

/** The controls for grouping and coloring. */
function LookChoosers({ shown: { model, session } }: Pick<ControlsProps, 'shown'>) {
  const { processes } = selectedNode(session).state;
  return (
    <>
      <label>
        Group states by{' '}
        <select
          id="graph-view"
          value={viewId.value}
          onChange={({ currentTarget }) => (viewId.value = currentTarget.value)}
        >
          <Options looks={groupingsOf(model, processes)} />
        </select>
      </label>
      <label>
        Color by{' '}
        <select
          id="graph-kinds"
          value={kindId.value}
          onChange={({ currentTarget }) => (kindId.value = currentTarget.value)}
        >
          <option value="">nothing</option>
          <Options looks={coloringsOf(model, processes)} />
        </select>
      </label>
    </>
  );
}

function Options({ looks }: { readonly looks: readonly StateGrouping<unknown>[] }) {
  return looks.map(({ id, says }) => (
    <option key={id} value={id}>
      {says}
    </option>
  ));
}

function want(value: Extent): void {
  extent.value = value;
  if (value === 'all' && exploring.value.kind === 'none') startExploring();
}

interface ExplorationProps {
  readonly shown: OpenProtocol;
  /** Whether the graph is drawn. */
  readonly isDrawn: boolean;
}

/** The progress of the exploration, and statistics if the graph is too large. */
function Exploration({ shown, isDrawn }: ExplorationProps) {
  const known = exploring.value;
  switch (known.kind) {
    case 'none':
      return (
        <p class="buttons">
          <button type="button" class="strong" onClick={startExploring}>
            Find all states
          </button>
        </p>
      );
    case 'running':
      return (
        <p class="buttons">
          <button type="button" onClick={known.stop}>
            Stop
          </button>
          <span class="counters">
            {known.counters === undefined
              ? 'Exploring all states.'
              : `${count(known.counters.distinct)} states, depth ${known.counters.depth}`}
          </span>
        </p>
      );
    case 'failed':
      return <pre class="problem">{known.problem}</pre>;
    case 'done': {
      const { explored } = known;
      if (explored.kind === 'graph' && explored.graph.states.length <= statesDrawnMax) return null;
      return isDrawn ? null : <TooMany title={shown.entry.title} explored={explored} />;
    }
  }
}

interface TooManyProps {
  /** The title of the protocol. */
  readonly title: string;
  readonly explored: ExploreReply;
}

/** Explains why the graph is not drawn, and offers statistics and sample traces. */
function TooMany({ title, explored }: TooManyProps) {
  const { distinct, generated, layers, samples } = explored.statistics;
  return (
    <div class="too-large" data-states={distinct} data-kind={explored.kind}>
      {explored.kind === 'large' ? (
        <p>
          <strong>Too many states to draw.</strong> The search was stopped at {count(distinct)}{' '}
          states and {count(generated)} steps; the limit is {count(exploredMax)}. Allow fewer
          failures, choose a smaller size, or show a few steps around the selected state.
        </p>
      ) : (
        <p>
          <strong>
            {title} has {count(distinct)} states here, too many to draw each.
          </strong>{' '}
          Group the states above, for example by <em>states per role</em>, or show a few steps
          around the selected state.
        </p>
      )}
      <Layers layers={layers} />
      <p class="buttons">
        {samples.map(({ says, trace }) => (
          <button type="button" key={says} onClick={() => loadTrace(trace)}>
            Go to {says} ({trace.steps.length} steps)
          </button>
        ))}
      </p>
    </div>
  );
}

function Layers({ layers }: Pick<Statistics, 'layers'>) {
  return (
    <details>
      <summary>States at each depth</summary>
      <table>
        <thead>
          <tr>
            <th scope="col">steps</th>
            <th scope="col">states</th>
          </tr>
        </thead>
        <tbody>
          {layers.map((states, depth) => (
            <tr key={depth}>
              <td>{depth}</td>
              <td>{count(states)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  );
}

function count(number: number): string {
  return number.toLocaleString('en');
}
