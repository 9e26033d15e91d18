import { modelOf, type Model } from '../protocol/model.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { choicesOf } from '../traces/files/link.ts';
import { traceToJson } from '../traces/files/trace-file.ts';
import { graphFound, graphRun } from '../traces/simulation/state-graph.ts';
import { storedPath, traceAlong } from '../engine/verdict/trace.ts';
import type {
  SearchCounters,
  ExploreReply,
  GraphOrder,
  Sample,
  Statistics,
} from './state/worker-messages.ts';
import { withProbedHorizon } from '../engine/system/time/clock-probe.ts';

const statesPerSlice = 500;

type Run = ReturnType<typeof graphRun>;

/**
 * Explores a model for the page to draw: the graph or, if there are too many states, statistics.
 *
 * @param tell - Receives the progress from time to time.
 */
export function exploreModel(
  protocol: Protocol,
  { settings, statesMax }: Pick<GraphOrder, 'settings' | 'statesMax'>,
  tell: (counters: SearchCounters) => void,
): ExploreReply {
  const model = withProbedHorizon(modelOf(protocol, choicesOf(protocol, settings)));
  const run = graphRun(model, statesMax);
  while (run.advance(statesPerSlice)) {
    const { distinct, generated, frontier, depth, bytes } = run.progress();
    tell({ distinct, generated, frontier, depth, bytes, liveness: undefined });
  }
  const statistics = statisticsOf(run, model, settings.spec);
  if (run.search.ending !== 'complete') return { kind: 'large', statistics };
  const { states, edges, complete } = graphFound(run, model, true);
  return { kind: 'graph', graph: { states, edges, complete }, statistics };
}

function statisticsOf(run: Run, model: Model, spec: string): Statistics {
  const { store } = run.search;
  const depths: number[] = [];
  const layers: number[] = [];
  for (let index = 0; index < store.count; index += 1) {
    const parent = store.parentOf(index);
    const depth = parent < 0 ? 0 : (depths[parent] as number) + 1;
    depths.push(depth);
    layers[depth] = (layers[depth] ?? 0) + 1;
  }
  const sample = (says: string, from: number): Sample => {
    const trace = traceAlong(model, run.system, storedPath(run.search, from));
    return { says, trace: traceToJson(trace, { spec }) };
  };
  const last = store.count - 1;
  const { distinct, generated } = run.progress();
  return {
    distinct,
    generated,
    layers,
    samples: [
      sample('a state at the greatest depth', last),
      sample('a state at half that depth', depths.indexOf(Math.ceil((depths[last] as number) / 2))),
    ],
  };
}
