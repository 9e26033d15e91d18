import type { TraceExplanation, TraceProperty } from '../../traces/simulation/explain-trace.ts';
import { readSentence } from '../text/trace-text.ts';
import { reasonsOf } from '../reasons.ts';
import { describeStep, isReason } from '../step-description.ts';
import { stepsOf, type TakenStep } from '../../traces/simulation/step.ts';
import type { Envelope } from '../../protocol/role.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import type { ProcessRecord } from '../../engine/system/state-record.ts';
import type { GraphEdge, StateGraph } from '../../traces/simulation/state-graph.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { modelJson, type ModelJson } from './check-json.ts';
import {
  counted,
  dotText,
  escapeOf,
  jsonLines,
  mermaidStateText,
  onOneLine,
  wrap,
} from '../text-layout.ts';
import { readableLabel } from '../step-words.ts';

const stateColumns = 44;
const actionColumns = 30;

/**
 * A state graph in the DOT language, for Graphviz. Line break at the end.
 *
 * Every initial state is bold and has an arrow from a dot. Transitions between the same two states
 * are one edge with a label for each; those that change nothing are dashed loops. A graph that is
 * not complete says so above the picture.
 *
 * Source: Graphviz, "The DOT Language" and "escString".
 */
export function graphDot(graph: StateGraph): string {
  return [...graphDotLines(graph)].join('');
}

/**
 * Like {@link graphDot}, but line by line, because the text of a large graph is too long for one
 * string.
 */
export function* graphDotLines(graph: StateGraph): Iterable<string> {
  yield `digraph ${quoted(graph.model.protocol.id)} {\n`;
  for (const line of linesInside(graph)) yield `  ${line}\n`;
  yield '}\n';
}

function* linesInside({ states, edges, complete }: StateGraph): Iterable<string> {
  const title = `The first ${counted(states.length, 'state')}; more are reachable.`;
  yield `// ${counted(states.length, 'state')}, ${counted(edges.length, 'transition')}`;
  if (!complete) yield `label=${quoted(title)} labelloc=t`;
  yield 'fontname="Helvetica"';
  yield 'node [shape=box style=rounded fontname="Helvetica" fontsize=10]';
  yield 'edge [fontname="Helvetica" fontsize=9 arrowsize=0.7]';
  yield 'start [shape=point label=""]';
  for (const { id, initial } of states) if (initial) yield `start -> ${id}`;
  for (const { id, label, initial } of states) {
    yield `${id} [label=${stateLabel(label)}${initial ? ' style="rounded,bold"' : ''}]`;
  }
  for (const same of edgesBetween(edges)) {
    const { from, to } = same[0] as GraphEdge;
    const style = from === to ? ' style=dashed color=gray40' : '';
    yield `${from} -> ${to} [label=${actionLabel(same)}${style}]`;
  }
}

/** The DOT label of a state. Its lines are left-aligned, and long lines wrap with an indent. */
function stateLabel(label: string): string {
  const lines = label
    .split('\n')
    .flatMap((line) =>
      wrap(onOneLine(line), stateColumns).map((part, index) =>
        index === 0 ? part : `    ${part}`,
      ),
    );
  return `"${lines.map((line) => `${dotText(line)}\\l`).join('')}"`;
}

/** The labels of all actions of an edge, one below the other. */
function actionLabel(edges: readonly GraphEdge[]): string {
  const lines = edges.flatMap(({ label }) => wrap(onOneLine(label), actionColumns));
  return `"${lines.map(dotText).join('\\n')}"`;
}

function quoted(text: string): string {
  return `"${dotText(text)}"`;
}

/**
 * A state graph in the Aldebaran format, which CADP, mCRL2 and LTSmin read. Line break at the end.
 *
 * The format has one initial state, number 0. When the graph has several, 0 is an additional state
 * with a transition `i`, the internal action, to each of them, and every other number is one higher
 * than in the graph. The states of the format are bare numbers: what they are is in the JSON form
 * of the graph.
 *
 * A label is in quotes and ASCII: an arrow is `->`, a quote, a backslash or a character beyond
 * ASCII is written `\uXXXX`. So are a bar and a parenthesis within a string: mCRL2 takes a bar for
 * the end of an action, and refuses a label whose parentheses don't match. mCRL2 calls the internal
 * action `tau`; its tools take `--tau=i`.
 *
 * Source: CADP manual, "aut", 2014: `des (initial, transitions, states)`, then
 * `(from, "label", to)`; mCRL2, class `action_label_string`.
 */
export function graphAut(graph: StateGraph): string {
  return [...graphAutLines(graph)].join('');
}

/**
 * Like {@link graphAut}, but line by line, because the text of a large graph is too long for one
 * string.
 */
export function* graphAutLines({ states, edges }: StateGraph): Iterable<string> {
  const initial = states.filter((state) => state.initial);
  const added = initial.length === 1 && initial[0]?.id === 0 ? 0 : 1;
  const starts = added === 0 ? [] : initial;
  yield `des (0, ${starts.length + edges.length}, ${states.length + added})\n`;
  for (const { id } of starts) yield `(0, i, ${id + 1})\n`;
  for (const { from, to, label } of edges) {
    yield `(${from + added}, "${asciiLabel(label)}", ${to + added})\n`;
  }
}

/**
 * Escapes the characters of a label that tools for the Aldebaran format may misread, such as
 * quotes, `|` and non-ASCII.
 */
function asciiLabel(label: string): string {
  const text = onOneLine(label.replaceAll('\\', escapeOf))
    .replace(/"[^"]*"/g, (string) => string.replace(/[()]/g, escapeOf))
    .replace(/["|]/g, escapeOf)
    .replaceAll('→', '->')
    .replace(/[^\x20-\x7e]/g, escapeOf);
  return isBalanced(text) ? text : text.replace(/[()]/g, escapeOf);
}

function isBalanced(text: string): boolean {
  let depth = 0;
  for (const character of text) {
    if (character === '(') depth += 1;
    if (character === ')') depth -= 1;
    if (depth < 0) return false;
  }
  return depth === 0;
}

/** A state in the JSON form of a graph. */
export interface GraphJsonState {
  /** Counts from 0, nearest to the initial states first; the index in `states`. */
  readonly id: number;
  /** Whether this is an initial state. */
  readonly initial: boolean;
  /** The state in a few lines, for people. */
  readonly label: string;
  /** The state of each process. */
  readonly processes: readonly ProcessRecord[];
  /** Messages in flight, by receiver; in a fifo network each queue from its head. */
  readonly messages: readonly Envelope[];
}

/** A state graph as one JSON object. */
export interface GraphJson extends ModelJson {
  /** Says what kind of object this is. */
  readonly format: 'faultline-graph';
  /** The version of this format. New fields don't increase it. */
  readonly version: 1;
  /** Whether every reachable state and every transition is there. */
  readonly complete: boolean;
  /** The states that were found. */
  readonly states: readonly GraphJsonState[];
  /** Every enabled action of every state, those that change nothing included. */
  readonly edges: readonly GraphEdge[];
}

/**
 * A state graph as JSON text, a {@link GraphJson}: a line for each state and each edge, so that two
 * of them can be compared line by line. Line break at the end.
 */
export function graphJson(graph: StateGraph): string {
  return [...graphJsonLines(graph)].join('');
}

/**
 * Like {@link graphJson}, but in parts, because the text of a large graph is too long for one
 * string.
 */
export function graphJsonLines({ model, complete, states, edges }: StateGraph): Iterable<string> {
  const object: GraphJson = {
    format: 'faultline-graph',
    version: 1,
    ...modelJson(model),
    complete,
    states: states.map(({ id, initial, label, record: { processes, messages } }) => ({
      id,
      initial,
      label,
      processes,
      messages,
    })),
    edges,
  };
  return jsonLines(object);
}

/**
 * A state graph as a Mermaid state diagram. Line break at the end.
 *
 * An arrow from a dot leads to each initial state. Transitions between the same two states are one
 * arrow, with a line for each. A graph that is not complete says so in a note. Mermaid is for small
 * graphs: it draws no text of more than 50 000 characters.
 *
 * Source: Mermaid 11, "State diagrams".
 */
export function graphMermaid(graph: StateGraph): string {
  return [...graphMermaidLines(graph)].join('');
}

/**
 * Like {@link graphMermaid}, but line by line, because the text of a large graph is too long for
 * one string.
 */
export function* graphMermaidLines(graph: StateGraph): Iterable<string> {
  yield 'stateDiagram-v2\n';
  for (const line of mermaidLinesInside(graph)) yield `  ${line}\n`;
}

function* mermaidLinesInside({ states, edges, complete }: StateGraph): Iterable<string> {
  const title = `The first ${counted(states.length, 'state')}; more are reachable.`;
  yield `%% ${counted(states.length, 'state')}, ${counted(edges.length, 'transition')}`;
  for (const { id, label } of states) {
    yield `s${id} : ${mermaidStateText(label.split('\n'), stateColumns)}`;
  }
  if (!complete) yield `note right of s0 : ${mermaidStateText([title], stateColumns)}`;
  for (const { id, initial } of states) if (initial) yield `[*] --> s${id}`;
  for (const same of edgesBetween(edges)) {
    const { from, to } = same[0] as GraphEdge;
    const labels = same.map(({ label }) => label);
    yield `s${from} --> s${to} : ${mermaidStateText(labels, actionColumns)}`;
  }
}

/**
 * A trace as a graph in the DOT language, for Graphviz: its states in order. If it has a cycle, the
 * last step leads back to the start of the cycle. Line break at the end.
 */
export function traceDot(
  trace: Trace,
  property?: TraceProperty,
  explanation: TraceExplanation = {},
): string {
  const { model, start, steps, cycle } = trace;
  const reasons = reasonsOf(explanation);
  const read = readSentence(trace, property, explanation);
  const reasonTexts = (step: TakenStep) =>
    describeStep(step, { detail: 'note', reasons })
      .effects.filter((effect) => isReason(effect) || effect.kind === 'look')
      .map(({ text }) => text);
  const end = steps.length;
  const records = [start, ...steps.map(({ state }) => state)];
  const isClosed = cycle !== undefined && cycle.start < end;
  const states = (isClosed ? records.slice(0, -1) : records).map((record, id) => ({
    id,
    record,
    initial: id === 0,
    label: record.processes
      .map((process) => `${process.id}: ${stateText(process.state)}`)
      .concat(id === (isClosed ? cycle.start : end) && read !== '' ? wrap(read, 60) : [])
      .join('\n'),
  }));
  const edges: GraphEdge[] = stepsOf(trace).map((step, index) => ({
    from: index,
    to: isClosed && index + 1 === end ? cycle.start : index + 1,
    label: [`${index + 1}. ${readableLabel(step.taken)}`, ...reasonTexts(step)].join('; '),
  }));
  if (cycle?.start === end) edges.push({ from: end, to: end, label: 'nothing more happens' });
  return graphDot({ model, states, edges, complete: true });
}

/**
 * Groups the edges of a graph that connect the same two states.
 *
 * @param edges - The edges that leave one state must be adjacent, as `stateGraph` lists them.
 */
function* edgesBetween(edges: readonly GraphEdge[]): Iterable<readonly GraphEdge[]> {
  let from: number | undefined;
  let byTarget = new Map<number, GraphEdge[]>();
  for (const edge of edges) {
    if (edge.from !== from) {
      yield* byTarget.values();
      byTarget = new Map();
      from = edge.from;
    }
    const same = byTarget.get(edge.to);
    if (same === undefined) byTarget.set(edge.to, [edge]);
    else same.push(edge);
  }
  yield* byTarget.values();
}
