import { FaultlineError } from '../../base/errors.ts';
import { modelOf, type Model, type ModelChoices } from '../../protocol/model.ts';
import { chartDot, chartMermaid } from '../../report/pictures/chart/formats.ts';
import { monitorChart } from '../../report/pictures/chart/graph.ts';
import {
  automatonDot,
  automatonMermaid,
  automatonOf,
  automatonPicture,
} from '../../report/pictures/chart/automaton.ts';
import { isContainer } from '../../report/pictures/chart/labels.ts';
import {
  chartLayout,
  requireDrawable,
  type ChartLayout,
} from '../../report/pictures/chart/layout.ts';
import {
  coverageOf,
  traceInChart,
  type ChartOverlay,
} from '../../report/pictures/chart/picture.ts';
import { insideOf } from '../../report/pictures/chart/simplify.ts';
import { chartPages, pagesPicture } from '../../report/pictures/chart/subcharts.ts';
import {
  flowLayout,
  flowMermaid,
  flowPicture,
  type FlowLayout,
} from '../../report/pictures/message-flow.ts';
import { pictureText, type Theme } from '../../report/pictures/svg.ts';
import { counted, jsonText, shellWord, type Text } from '../../report/text-layout.ts';
import {
  outlineWithCode,
  relatedCharts,
  type ChartOutline,
  type RelatedChart,
} from '../../engine/statechart/chart-outline.ts';
import {
  exploredSteps,
  partsAlong,
  type ExploredSteps,
} from '../../check/coverage/explored-steps.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { modelChoices, openSpec } from '../options/model-options.ts';
import { layoutEngine } from '../layout-engine.ts';
import type { FoundSpec } from '../load/specs.ts';
import { findOtherOption, refuse, refuseOption, type CommandRun } from '../options/options.ts';
import { exitCodes } from '../exit.ts';
import { writeOut } from '../terminal.ts';
import { printText, savedTrace, writeText } from '../trace-files.ts';
import type { DrawInput } from './draw-options.ts';

/** `faultline draw`. */
export const drawCommand: CommandRun<DrawInput> = async (typed) => {
  const takesSteps = (['trace', 'coverage', 'flow', 'automaton'] as const).some(
    (name) => typed.written[name] !== undefined,
  );
  const open = await openSpec(typed, typed.argument, takesSteps);
  const { found, given } = open;
  const format = given.options.format ?? 'svg';
  const theme = given.options.theme ?? 'auto';
  const path = given.options.out;
  if (path !== undefined && otherPictures.test(path)) {
    refuse(
      'out',
      path,
      `Faultline draws SVG, so write --out ${shellWord(path.replace(otherPictures, '.svg'))}.`,
    );
  }
  const trace = await traceOf(found, given);
  const choices = trace === undefined ? await modelChoices(open) : {};
  const statesMax = given.options.statesMax;
  let explored: ExploredSteps | undefined;
  const drawing: Drawing = {
    found,
    choices,
    trace,
    format,
    theme,
    given,
    explore: () => (explored ??= exploredSteps(found.protocol, { ...choices, statesMax })),
  };
  requireTrace(drawing);
  const text = await textOf(drawing);
  if (path === undefined) await printText(text);
  else writeText(path, text);
  if (
    explored?.isExplored === false ||
    (explored?.complete === false && given.options.automaton !== true)
  ) {
    const states = counted(explored.distinctStates, 'state');
    writeOut(`The picture has the steps of only the first ${states}.\n`, process.stderr);
  }
  return exitCodes.holds;
};

/**
 * Matches the extensions of picture formats that `draw` can't write. Such a file would be broken
 * with SVG or text in it.
 */
const otherPictures = /\.(?:png|jpe?g|gif|webp|avif|bmp|tiff?|pdf|eps)$/i;

interface Drawing {
  readonly found: FoundSpec;
  readonly choices: ModelChoices;
  /** The trace that is shown in the chart. */
  readonly trace: Trace | undefined;
  readonly format: 'svg' | 'mermaid' | 'dot' | 'json';
  readonly theme: Theme;
  /** Explores the model, once. */
  readonly explore: () => ExploredSteps;
  readonly given: DrawInput;
}

/**
 * A statechart or an automaton, with the positions of all parts. Positions are in pixels, from the
 * top left corner.
 */
interface DrawnChartJson extends ChartLayout {
  /** With `--automaton`: the sentences below the picture, which say what was searched. */
  readonly caption?: string;
  /** With `--automaton` or `--coverage`: the extent of the search that the picture is based on. */
  readonly explored?: ExploredJson;
}

/** The message flow between the roles, with the positions of all parts. */
interface DrawnFlowJson extends FlowLayout {
  /** The extent of the search that the picture is based on. */
  readonly explored: ExploredJson;
}

/** The extent of the search for a picture. */
interface ExploredJson {
  /** The number of states that the search has found. */
  readonly distinctStates: number;
  /** Whether the search has visited every state. If not, the picture may lack arrows. */
  readonly complete: boolean;
}

function textOf(drawing: Drawing): Promise<Text> | Text {
  const { options, written } = drawing.given;
  if (options.automaton === true) return automatonText(drawing);
  if (written.withRestarts !== undefined) refuseOption(written.withRestarts, 'add --automaton.');
  return options.flow === true ? flowText(drawing) : chartText(drawing);
}

async function automatonText(drawing: Drawing): Promise<Text> {
  const { found, choices, format, theme, given } = drawing;
  const other = given.written.flow ?? given.written.coverage ?? given.written.inside;
  if (other !== undefined) refuseOption(other, 'remove it, or remove --automaton.');
  const model = modelOf(found.protocol, choices);
  const roles = [...new Set(model.processes.map(({ role }) => role))];
  const role = given.options.chart ?? (roles.length === 1 ? roles[0]! : undefined);
  const use = `use --chart with one of ${roles.join(', ')}.`;
  if (role === undefined)
    throw new FaultlineError('FL601', 'There are several roles, and none was chosen.', use);
  const process = model.processes.find((one) => one.role === role);
  if (process === undefined) throw new FaultlineError('FL601', `There is no role "${role}".`, use);
  const chart = outlineWithCode(process.chart);
  const automaton = automatonOf(drawing.explore(), role, chart, given.options.withRestarts);
  const { outline, caption } = automaton;
  if (format === 'mermaid') return automatonMermaid(automaton);
  if (format === 'dot') return automatonDot(automaton);
  if (format === 'svg')
    return pictureText(await automatonPicture(automaton, layoutEngine), { theme });
  const layout = await chartLayout(outline, layoutEngine);
  const explored = exploredJson(drawing.explore());
  return jsonText({ ...layout, caption, explored } satisfies DrawnChartJson);
}

function flowText({ format, theme, explore }: Drawing): Text {
  if (format === 'dot') return refuse('format', format, 'use svg, mermaid or json with --flow.');
  const explored = explore();
  if (format === 'mermaid') return flowMermaid(explored);
  const layout = flowLayout(explored);
  if (format === 'json')
    return jsonText({ ...layout, explored: exploredJson(explored) } satisfies DrawnFlowJson);
  return pictureText(flowPicture(layout), { theme });
}

function exploredJson({ distinctStates, complete }: ExploredSteps): ExploredJson {
  return { distinctStates, complete };
}

async function chartText(drawing: Drawing): Promise<Text> {
  const { found, choices, trace, format, theme, given } = drawing;
  const model = trace?.model ?? modelOf(found.protocol, choices);
  const { role, charts } = await chartOf(model, drawing);
  const { outline } = charts.get(role) as RelatedChart;
  const inside = stateOf(outline, given);
  const part = inside === undefined ? outline : (insideOf(outline, inside) ?? outline);
  if (format === 'svg' || format === 'json') requireDrawable(part);
  const overlay = trace === undefined ? coverageFor(role, drawing) : wayOf(trace, role, given);
  if (format === 'mermaid') return chartMermaid(part, overlay);
  if (format === 'dot') return chartDot(part, overlay);
  if (format === 'json') {
    const layout = await chartLayout(part, layoutEngine, overlay?.notes);
    if (given.options.coverage !== true) return jsonText(layout);
    const explored = exploredJson(drawing.explore());
    return jsonText({ ...layout, explored } satisfies DrawnChartJson);
  }
  const pages = await chartPages({ chart: role, inside }, charts, layoutEngine, overlay);
  return pictureText(pagesPicture(pages), { theme });
}

/** The path of the state to draw the inside of; undefined for the whole chart. */
function stateOf({ states }: ChartOutline, given: DrawInput): string | undefined {
  const path = given.options.inside;
  if (path === undefined) return undefined;
  const containers = states.filter((state) => isContainer(state) && state.path !== '');
  const names = containers.map((state) => state.path);
  if (names.length === 0) return refuse('inside', path, 'remove it; no state has others inside.');
  return names.includes(path) ? path : refuse('inside', path, `use one of ${names.join(', ')}.`);
}

function coverageFor(role: string, { explore, given }: Drawing): ChartOverlay | undefined {
  if (given.options.coverage !== true) return undefined;
  const explored = explore();
  if (explored.model.processes.some((process) => process.role === role)) {
    return coverageOf(explored, role);
  }
  return refuse('coverage', role, 'choose a role; this is a monitor.');
}

/** The states of a role's processes after some steps of a trace, and the path to them. */
function wayOf(trace: Trace, role: string, given: DrawInput): ChartOverlay {
  const process = given.options.process;
  const ids = trace.model.processes.filter((one) => one.role === role).map(({ id }) => id);
  if (ids.length === 0) return refuse('trace', role, 'choose a role; this is a monitor.');
  if (process !== undefined && !ids.includes(process)) {
    return refuse('process', process, `use one of ${ids.join(', ')}.`);
  }
  const step = given.options.step;
  const { length } = trace.steps;
  if (step !== undefined && step > length) refuse('step', step, `the trace has ${length} steps.`);
  return traceInChart({ trace, parts: partsAlong(trace), role, process, step });
}

async function traceOf({ protocol }: FoundSpec, given: DrawInput): Promise<Trace | undefined> {
  const path = given.options.trace;
  if (path === undefined) return undefined;
  const choice = findOtherOption(given, ownOptions);
  if (choice !== undefined) refuseOption(choice, 'remove it; the trace already defines the model.');
  return savedTrace(path, protocol);
}

/** The options that work with a trace. All others select a model. */
const ownOptions = [
  'trace',
  'step',
  'process',
  'chart',
  'inside',
  'format',
  'theme',
  'out',
] as const;

/** Rejects options that need a trace, and a trace that has no effect. */
function requireTrace({ trace, format, given }: Drawing): void {
  const lone = given.written.step ?? given.written.process;
  if (trace === undefined && lone !== undefined) refuseOption(lone, 'add --trace.');
  if (trace !== undefined && (format === 'mermaid' || format === 'dot')) {
    refuse('format', format, 'use svg or json with --trace.');
  }
}

/** The chart of the requested role, or the only chart; and all others. */
async function chartOf(model: Model, { found, given }: Drawing): Promise<Drawn> {
  const own = new Map([
    ...model.processes.map(({ role, chart }) => [role, chart] as const),
    ...model.monitors.map(({ id, chart }) => [monitorChart(id, model), chart] as const),
  ]);
  const name = given.options.chart;
  const [only = '', ...more] = own.keys();
  const charts = relatedCharts(own, await chooseOutliner(found));
  const names = [...charts.keys()];
  const role = name ?? (more.length === 0 ? only : '');
  if (charts.has(role)) return { role, charts };
  const use = `use --chart with one of ${names.join(', ')}.`;
  if (name === undefined)
    throw new FaultlineError('FL601', 'There are several charts, and none was chosen.', use);
  const { didYouMean } = await import('../../protocol/nearest.ts');
  throw new FaultlineError('FL601', `There is no chart "${name}".`, didYouMean(name, names, use));
}

/**
 * Chooses the function that extracts a machine's states and transitions for drawing. If the machine
 * was made from generated arguments or environment variables, its delays may be made up. They are
 * then shown as written in the source, or as unknown.
 */
async function chooseOutliner({ protocol, file }: FoundSpec): Promise<typeof outlineWithCode> {
  const { madeWith, unloaded } = protocol.machine ?? {};
  if (madeWith === undefined && unloaded?.lacksVariables !== true) return outlineWithCode;
  const { readFiles } = await import('../load/project/read-files.ts');
  const { unknownDelay } = await import('../../check/machine/description.ts');
  const described = (await readFiles([file])).flatMap(({ machines }) => machines);
  const arrowNames = ({ arrows }: ChartOutline) => arrows.map(({ name }) => name).join('\n');
  return (chart) => {
    const outline = outlineWithCode(chart);
    const same = described.find((machine) => arrowNames(machine.outline) === arrowNames(outline));
    const arrows = outline.arrows.map((arrow, index) =>
      arrow.kind === 'after'
        ? { ...arrow, trigger: same?.outline.arrows[index]?.trigger ?? unknownDelay }
        : arrow,
    );
    return { ...outline, arrows };
  };
}

interface Drawn {
  /** The role, the title of a monitor's chart, or the name of an actor. */
  readonly role: string;
  readonly charts: ReadonlyMap<string, RelatedChart>;
}
