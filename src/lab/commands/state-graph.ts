import { effect, signal } from '@preact/signals';
import {
  longestPath,
  type GraphPicture,
  type GraphPath,
} from '../../report/pictures/state-graph/merge-states.ts';
import { graphPicture } from '../../report/pictures/state-graph/picture.ts';
import type { Model } from '../../protocol/model.ts';
import type { StateGraph } from '../../traces/simulation/state-graph.ts';
import { differences, jumpedTo, nearbyStates, type PathPrefix } from '../session/nearby-states.ts';
import { coloringsOf, groupingsOf } from '../session/state-groupings.ts';
import { open, type OpenProtocol } from '../state/lab.ts';
import { extent, kindId, viewId } from '../state/layout.ts';
import { announcement, notices, tellUndoable } from '../state/page.ts';
import { addressOf, newWorker } from '../state/spec-files.ts';
import type {
  SearchCounters,
  ExploreReply,
  GraphNews,
  GraphOrder,
} from '../state/worker-messages.ts';
import { currentTrace } from './export.ts';
import { markOwnStep } from './discarded-runs.ts';
import { show } from './open.ts';
import { goTo } from './steps.ts';
import { selectedNode } from '../../traces/simulation/run.ts';

/** Larger graphs are only drawn with their states grouped. */
export const statesDrawnMax = 3000;

/** The state graph to draw, with the selected state and the current branch in it. */
export interface ShownGraph {
  readonly graph: StateGraph;
  readonly way: GraphPath;
  /** The number of the selected state; undefined if it is not in the graph. */
  readonly here: number | undefined;
  readonly beginning: PathPrefix;
  /** The number of steps before the first state of the graph. */
  readonly depthMin: number;
}

/**
 * The graph that the reader wants to see; undefined if it needs all states and they are not known
 * yet.
 */
export function shownGraph(shown: OpenProtocol): ShownGraph | undefined {
  const { session } = shown;
  if (extent.value !== 'all') {
    const { graph, way, here, root, depthMin } = nearbyStates(session, extent.value);
    return { graph, way, here, depthMin, beginning: { root, from: 0 } };
  }
  const known = exploring.value;
  if (known.kind !== 'done' || known.explored.kind !== 'graph') return undefined;
  const graph = wholeGraph(shown, known.explored);
  const way = longestPath(graph, currentTrace(shown));
  return {
    graph,
    way,
    depthMin: 0,
    here: way.states[selectedNode(session).depth],
    beginning: { root: undefined, from: undefined },
  };
}

const wholes = new WeakMap<object, StateGraph>();

/** The worker cannot send the model, because it contains functions. */
function wholeGraph(
  { model }: OpenProtocol,
  explored: { readonly graph: Omit<StateGraph, 'model'> },
) {
  const known = wholes.get(explored.graph) ?? { ...explored.graph, model };
  wholes.set(explored.graph, known);
  return known;
}

/**
 * Draws a graph with the chosen grouping and colors.
 *
 * @returns undefined if there are too many states and no grouping is chosen.
 */
export function drawGraph(shown: OpenProtocol, looked: ShownGraph): GraphPicture | undefined {
  const { graph, way, here, depthMin } = looked;
  const { model, session } = shown;
  const record = selectedNode(session).state;
  const wanted = groupingsOf(model, record.processes).find(({ id }) => id === viewId.value)?.what;
  if (wanted === undefined && graph.states.length > statesDrawnMax) return undefined;
  const view = extent.value === 'all' ? wanted : (wanted ?? differences(record, here ?? 0));
  const kindOf = coloringsOf(model, record.processes).find(({ id }) => id === kindId.value);
  return graphPicture(graph, { view, way, here, depthMin, kindOf: kindOf?.what });
}

/** The largest graph that the worker returns. */
export const exploredMax = 20_000;

/** The status of the exploration of the open model. */
export type Exploring =
  | { readonly kind: 'none' }
  | {
      readonly kind: 'running';
      readonly counters: SearchCounters | undefined;
      readonly stop: () => void;
    }
  | { readonly kind: 'done'; readonly explored: ExploreReply }
  | { readonly kind: 'failed'; readonly problem: string };

/** The status of the exploration of the open model. */
export const exploring = signal<Exploring>({ kind: 'none' });

let exploredOf: Model | undefined;

effect(() => {
  // Explored states belong to one model, so they are discarded when the model changes.
  const model = open.value?.model;
  if (exploredOf === undefined || model === exploredOf) return;
  exploredOf = undefined;
  const before = exploring.peek();
  if (before.kind === 'running') before.stop();
  exploring.value = { kind: 'none' };
});

/** Explores the open model in a worker. */
export function startExploring(): void {
  const shown = open.value;
  if (shown === undefined || exploring.value.kind === 'running') return;
  const { entry, settings, model } = shown;
  exploredOf = model;
  const worker = newWorker();
  const end = (news: Exploring) => {
    worker.terminate();
    exploring.value = news;
  };
  const stop = () => end({ kind: 'none' });
  worker.addEventListener('message', ({ data }: MessageEvent<GraphNews>) => {
    switch (data.kind) {
      case 'progress':
        exploring.value = { kind: 'running', counters: data.counters, stop };
        break;
      case 'explored':
        end({ kind: 'done', explored: data.explored });
        announcement.value = 'All states are explored.';
        break;
      case 'failed':
        end(data);
        break;
    }
  });
  worker.addEventListener('error', ({ message }) => {
    end({ kind: 'failed', problem: `The states could not be explored: ${message}` });
  });
  exploring.value = { kind: 'running', counters: undefined, stop };
  const module = addressOf(entry.module);
  const order: GraphOrder = {
    kind: 'graph',
    module,
    protocol: entry.protocol,
    settings,
    statesMax: exploredMax,
  };
  worker.postMessage(order);
}

/** Selects a state of the graph: on the current branch if possible, else in a new branch. */
export function selectGraphState(
  shown: OpenProtocol,
  { graph, way, here, beginning, depthMin }: ShownGraph,
  to: number,
): void {
  const step = way.states.lastIndexOf(to);
  if (step >= 0) {
    goTo({ step: depthMin + step });
    return;
  }
  const { session } = shown;
  const onwards =
    beginning.root === undefined || here === undefined
      ? undefined
      : jumpedTo(session, graph, to, { root: session.selected, from: here });
  const there = onwards ?? jumpedTo(session, graph, to, beginning);
  if (there === undefined) {
    notices.value = ['No known path leads to this state.'];
    return;
  }
  const isBranch = there.nodes.length > session.nodes.length && session.selected !== session.tip;
  // The lab has found any longer path.
  if (selectedNode(there).before === selectedNode(session)) markOwnStep(selectedNode(there));
  show(there, 'place');
  if (isBranch) {
    tellUndoable(
      'This is a new branch with a shortest path to the state. Your earlier steps are kept under Branches.',
      () => show(session, 'place'),
    );
  } else notices.value = [];
}
