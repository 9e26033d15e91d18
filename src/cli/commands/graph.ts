import { FaultlineError } from '../../base/errors.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import {
  graphAutLines,
  graphDotLines,
  graphJsonLines,
  graphMermaidLines,
} from '../../report/formats/graph-formats.ts';
import {
  findPath,
  type GraphView,
  type CustomView,
} from '../../report/pictures/state-graph/merge-states.ts';
import { graphSvg } from '../../report/pictures/state-graph/svg.ts';
import type { Theme } from '../../report/pictures/svg.ts';
import { stateGraph, type StateGraph } from '../../traces/simulation/state-graph.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { modelChoices, openSpec } from '../options/model-options.ts';
import { refuse, type CommandRun } from '../options/options.ts';
import { exitCodes } from '../exit.ts';
import { printText, savedTrace, themeOf, writeText } from '../trace-files.ts';
import { writeOut } from '../terminal.ts';
import type { GraphInput } from './graph-options.ts';

const texts = {
  dot: graphDotLines,
  aut: graphAutLines,
  json: graphJsonLines,
  mermaid: graphMermaidLines,
} as const satisfies Readonly<Record<string, (graph: StateGraph) => Iterable<string>>>;

type Format = keyof typeof texts | 'svg';

/** `faultline graph`. */
export const graphCommand: CommandRun<GraphInput> = async (typed) => {
  const open = await openSpec(typed);
  const { found, given } = open;
  const format = formatOf(given);
  const statesMax = given.options.statesMax ?? statesMaxOf(format);
  const path = given.options.out;
  const choices = await modelChoices(open);
  const drawing = await graphDrawing(given, found.protocol, format);
  const graph = stateGraph(found.protocol, { ...choices, statesMax, judge: format === 'svg' });
  const text = format === 'svg' ? drawnGraph(graph, drawing) : texts[format](graph);
  if (path === undefined) await printText(text);
  else writeText(path, text);
  if (graph.complete) return exitCodes.holds;
  writeOut(
    `The graph is incomplete: it has the first ${graph.states.length} states. To change the limit, use --states-max.\n`,
    process.stderr,
  );
  return exitCodes.unknown;
};

/**
 * The maximum number of states in a Mermaid diagram. A larger diagram is unreadable, and Mermaid
 * refuses much larger ones.
 */
const mermaidStatesMax = 100;

function statesMaxOf(format: Format): number | undefined {
  return format === 'mermaid' ? mermaidStatesMax : undefined;
}

function formatOf(given: GraphInput): Format {
  const format = given.options.format ?? 'dot';
  if (given.options.json !== true) return format;
  if (format === 'json' || given.written.format === undefined) return 'json';
  throw new FaultlineError(
    'FL601',
    `--json and --format ${format} cannot be combined.`,
    'choose one.',
  );
}

/** The views that have a name on the command line. */
type NamedView = Exclude<GraphView, CustomView>;

/** The options for the picture of a graph. */
interface GraphDrawing {
  readonly view: NamedView | undefined;
  readonly trace: Trace | undefined;
  readonly theme: Theme;
}

/**
 * Reads the options for the picture, before the graph is made.
 *
 * @param format - The chosen format. Only pictures have a view and can highlight a trace.
 * @throws FaultlineError `FL601` for invalid options, and other codes for an invalid trace.
 */
async function graphDrawing(
  given: GraphInput,
  protocol: Protocol,
  format: string,
): Promise<GraphDrawing> {
  const view = given.options.view;
  const file = given.options.trace;
  const only = view !== undefined ? '--view' : '--trace';
  if (format !== 'svg' && (view ?? file) !== undefined) {
    throw new FaultlineError(
      'FL601',
      `${only} is only for pictures, but the format is ${format}.`,
      'add --format svg, or leave it out.',
    );
  }
  const theme = themeOf(given, format);
  return {
    view: view === undefined ? undefined : viewOf(view),
    trace: file === undefined ? undefined : await savedTrace(file, protocol),
    theme,
  };
}

/**
 * Draws a graph.
 *
 * @throws FaultlineError `FL601` for a view of unknown processes, and for a trace of another model.
 */
function drawnGraph(graph: StateGraph, { view, trace, theme }: GraphDrawing): string {
  if (view !== undefined && typeof view !== 'string') requireProcesses(view, graph);
  if (trace !== undefined && findPath(graph, trace) === undefined) {
    throw new FaultlineError(
      'FL601',
      'The graph does not contain the states of the trace.',
      'use the model of the trace: its size, parameters, faults and mutation.',
    );
  }
  return graphSvg(graph, { view, trace, theme });
}

function viewOf(text: string): NamedView {
  return text === 'all' || text === 'charts' || text === 'counts' ? text : text.split(',');
}

function requireProcesses(names: readonly string[], { states }: StateGraph): void {
  const processes = states[0]?.record.processes ?? [];
  const known = [...new Set(processes.flatMap(({ id, role }) => [role, id]))];
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  refuse('view', names.join(','), `use all, charts, counts, or some of ${known.join(', ')}.`);
}
