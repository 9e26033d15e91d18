import { FaultlineError } from '../base/errors.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { Role } from '../protocol/role.ts';
import type { LayoutEngine, LayoutNode } from '../report/pictures/chart/graph.ts';
import {
  chartPages,
  outlinePages,
  pagesPicture,
  type ChartPage,
  type ChartScope,
} from '../report/pictures/chart/subcharts.ts';
import {
  chartPicture,
  coverageOf,
  traceInChart,
  type ChartOverlay,
} from '../report/pictures/chart/picture.ts';
import type { CheckJson, CheckJsonProperty } from '../report/formats/check-json.ts';
import { flowLayout, flowPicture } from '../report/pictures/message-flow.ts';
import { spacetimeSvgPages } from '../report/pictures/spacetime/svg.ts';
import {
  graphPicture,
  layersPicture,
  statesToMergeMax,
} from '../report/pictures/state-graph/picture.ts';
import { graphPictureSvg } from '../report/pictures/state-graph/svg.ts';
import { storyboardSvg } from '../report/pictures/storyboard.ts';
import { pictureText } from '../report/pictures/svg.ts';
import {
  outlineWithCode,
  relatedCharts,
  type ChartOutline,
} from '../engine/statechart/chart-outline.ts';
import { mergedSteps, partsAlong, type ExploredSteps } from '../check/coverage/explored-steps.ts';
import { replayTrace } from '../traces/files/replay.ts';
import type { TraceFile } from '../traces/files/trace-file.ts';
import { linkTextTo } from '../traces/files/trace-link.ts';
import { stateGraph } from '../traces/simulation/state-graph.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import { withStateComments } from '../check/machine/state-comments.ts';
import { findGoodRun } from './good-run.ts';
import { code, image, joined, numberedSteps, plain, type Part } from './markdown.ts';
import { pictureMark } from './output.ts';
import { fileName, monitorsOf, rolesOf, type Charted, type Study } from './study.ts';
import type { TraceProperty } from '../traces/simulation/explain-trace.ts';

/**
 * Creates the pictures of a page. Each function saves one and returns the Markdown that shows it.
 */
export interface Figures {
  /**
   * The statechart of a role, with the number of times each transition is taken, or that of a
   * monitor.
   */
  chart(charted: Pick<Charted<unknown>, 'picture'>): ChartFigure;
  /** The space-time diagram of a counterexample or witness. */
  trace(check: CheckJson, property: CheckJsonProperty): Part;
  /** A run without faults to a goal or to the end of the protocol. Undefined if none is known. */
  goodRun(): Part;
  /** The steps of a trace as a list. */
  story(property: CheckJsonProperty): string;
  /** The address of the trace in the lab: `#raft/tiny?t=…`. Undefined if it has none. */
  link(property: CheckJsonProperty): Part;
  /**
   * The path of a counterexample through the charts. Only the first counterexample on a page gets
   * one.
   */
  way(check: CheckJson, property: CheckJsonProperty): Part;
  /** The messages between roles. */
  flow(): Part;
  /** The state graph of the first size, and how it is drawn. */
  states(): { readonly graph: StateGraphFigure; readonly shown: Part } | undefined;
}

/**
 * Prepares the pictures of a protocol.
 *
 * @param keep - Saves a file, and returns its path relative to the page.
 */
export async function makeFigures(
  protocol: Protocol,
  study: Study,
  keep: (name: string, text: string) => string,
): Promise<Figures> {
  const engine = await loadEngine();
  const charts = await chartFigures(study, engine);
  const first = await firstTraceCharts(protocol, study, engine);
  const picture = (name: string, alt: string, svg: string) =>
    image(alt, keep(`${fileName(name)}.svg`, marked(svg)));
  const replayed = tracesOf(protocol);
  return {
    chart: ({ picture }) => {
      const pages = (charts.get(picture) ?? []).map((page) => {
        return { ...page, outline: withStateComments(page.outline, study.written) };
      });
      return savedFigure(pages, keep);
    },
    story: ({ trace }) => (trace === null ? '' : numberedSteps(replayed(trace))),
    link: ({ trace }) => (trace === null ? undefined : linkTextTo(replayed(trace), protocol.id)),
    trace: ({ size, mutation }, { name, says, trace }) => {
      if (trace === null) return undefined;
      const property = { name, says, kind: trace.property?.kind ?? 'invariant' };
      const file = [mutation ?? size, name].filter((part) => part !== null).join('.');
      return traceFigure(replayed(trace), property, { file, keep });
    },
    goodRun: () => {
      const found = findGoodRun(protocol, study, replayed);
      if (found === undefined) return undefined;
      const shown = traceFigure(found.trace, found.property, { file: 'good-run', keep });
      return joined(`${plain(found.caption)}:`, shown);
    },
    way: (check, property) =>
      first?.check === check && first.property === property
        ? [...first.charts]
            .map(([role, svg]) => picture(`way-${role}`, `The way of the trace in ${role}`, svg))
            .join('\n\n')
        : undefined,
    states: () => {
      const check = study.sizes[0];
      const explored = study.steps[0];
      if (check === undefined || explored === undefined) return undefined;
      if (check.zones !== undefined && explored.layers.length === 0) return undefined;
      const graph = stateGraphFigure(check, explored);
      return { graph, shown: picture('states', 'The graph of its states', graph.svg) };
    },
    flow: () => {
      const steps = mergedSteps(study.steps);
      if (steps === undefined) return undefined;
      const svg = pictureText(flowPicture(flowLayout(steps)));
      return picture('messages', 'Who sends what to whom', svg);
    },
  };
}

/**
 * Whether some Markdown contains a picture that {@link traceFigure} has drawn of a counterexample
 * or witness.
 */
export function showsCounterexample(markdown: string): boolean {
  return markdown.includes('![A trace: ');
}

/**
 * Draws a run that the spec declares as its textbook example as one slide. Draws any other trace as
 * a space-time diagram, in several pictures if it is long.
 */
export function traceFigure(
  trace: Trace,
  property: TraceProperty | undefined,
  { file, keep }: { readonly file: string; readonly keep: (name: string, text: string) => string },
): string {
  const alt = property === undefined ? 'A trace' : `A trace: ${property.name}`;
  const slide = storyboardSvg(trace, property);
  return (slide ? [slide] : spacetimeSvgPages(trace, { property, isIllustration: true }))
    .map((svg, index) => {
      const name = fileName(index === 0 ? file : `${file}.${index + 1}`);
      return image(alt, keep(`${name}.svg`, marked(svg)));
    })
    .join('\n\n');
}

/** Draws a chart without the results of a check. */
export async function chartFigure(
  name: string,
  chart: Role['chart'],
  keep: (name: string, text: string) => string,
): Promise<ChartFigure> {
  return savedFigure(
    await drawnPages(name, chart, {
      file: fileName(`plain-chart-${name}`),
      taken: new Set(),
      engine: await loadEngine(),
    }),
    keep,
  );
}

/**
 * Draws a machine without its child machines. Returns Markdown that shows the chart and the
 * pictures of its collapsed states.
 *
 * @param names - The name of the first picture, and the set of names in use, to which new names are
 *   added.
 */
export async function machineFigure(
  outline: ChartOutline,
  names: Pick<Drawing, 'file' | 'taken'>,
  keep: (name: string, text: string) => string,
): Promise<string> {
  const pages = await outlinePages(outline, await loadEngine());
  return savedFigure(linkedPages(pages, names), keep).shown;
}

/** Loads the large library that lays out charts. Do so only if the documentation has changed. */
export async function loadEngine(): Promise<LayoutEngine> {
  const { default: ELK } = await import('elkjs/lib/elk.bundled.js');
  const elk = new ELK.default();
  return (graph) => elk.layout(graph) as Promise<LayoutNode>;
}

/** Replays each trace once, for both its picture and its text. */
function tracesOf(protocol: Protocol): (file: TraceFile) => Trace {
  const known = new Map<TraceFile, Trace>();
  return (file) => {
    const trace = known.get(file) ?? replayTrace(protocol, file);
    known.set(file, trace);
    return trace;
  };
}

/** A chart on a page: its picture, and the pictures of its collapsed states and child machines. */
export interface ChartFigure {
  /** The picture and those of its collapsed states, as Markdown. */
  readonly shown: string;
  readonly others: readonly ChartFigurePart[];
}

/** The picture of a collapsed state or a child machine, which another picture only names. */
export interface ChartFigurePart {
  /** The address of its section within the page. */
  readonly anchor: string;
  /** The name of the chart. */
  readonly chart: string;
  readonly outline: ChartOutline;
  readonly shown: string;
}

interface DrawnPage extends ChartScope {
  readonly file: string;
  readonly outline: ChartOutline;
  readonly svg: string;
}

/** The charts of the roles with transition counts, and those of the monitors, by file name. */
async function chartFigures(
  study: Study,
  engine: LayoutEngine,
): Promise<ReadonlyMap<string, readonly DrawnPage[]>> {
  const found = new Map<string, readonly DrawnPage[]>();
  const roles = rolesOf(study);
  const monitors = monitorsOf(study);
  const taken = new Set([...roles, ...monitors].map(({ picture }) => picture));
  for (const { name, picture: file, part, within } of roles) {
    const steps = mergedSteps(within.steps);
    const isCounted = steps !== undefined && steps.parts.length > 0;
    const overlay = isCounted ? coverageOf(steps, name) : undefined;
    found.set(file, await drawnPages(name, part.chart, { file, taken, engine, overlay }));
  }
  for (const { name, picture: file, part } of monitors) {
    found.set(file, await drawnPages(name, part.chart, { file, taken, engine }));
  }
  return found;
}

interface Drawing {
  /** The name of the first picture. The names of the other pictures begin with it. */
  readonly file: string;
  /** The names of all pictures on the page. The new pictures are added to this set. */
  readonly taken: Set<string>;
  readonly engine: LayoutEngine;
  readonly overlay?: ChartOverlay | undefined;
}

/** Draws a chart, its collapsed states and its child machines, with links between the files. */
async function drawnPages(
  name: string,
  chart: Role['chart'],
  { file, taken, engine, overlay }: Drawing,
): Promise<readonly DrawnPage[]> {
  const family = relatedCharts(new Map([[name, chart]]));
  const pages = await chartPages({ chart: name, inside: undefined }, family, engine, overlay);
  return linkedPages(pages, { file, taken });
}

function linkedPages(
  pages: readonly ChartPage[],
  { file, taken }: Pick<Drawing, 'file' | 'taken'>,
): readonly DrawnPage[] {
  const files = pages.map(({ chart, inside }, index) => {
    if (index === 0) return file;
    const parts = [file, chart === pages[0]!.chart ? undefined : chart, inside];
    const name = fileName(parts.filter((part) => part !== undefined).join('.'));
    // Shorten the name, because file systems allow only 255 bytes.
    const free = freeName(name.slice(0, 200), taken);
    taken.add(free);
    return free;
  });
  return pages.map(({ layout, pageOf, ...page }, index) => {
    const picture = chartPicture(layout, page.overlay?.marks, page.overlay?.caption, (subchart) => {
      const linked = pageOf(subchart);
      return linked === undefined ? undefined : `${files[linked]}.svg`;
    });
    return { ...page, file: files[index] as string, svg: pictureText(picture) };
  });
}

/**
 * Makes a file name that differs from those in `taken`, even on a file system that ignores case.
 */
export function freeName(name: string, taken: ReadonlySet<string>): string {
  const isTaken = [...taken].some((other) => other.toLowerCase() === name.toLowerCase());
  return isTaken ? freeName(`${name}-`, taken) : name;
}

/** Saves the pictures of a chart, and refers to them. */
function savedFigure(
  pages: readonly DrawnPage[],
  keep: (name: string, text: string) => string,
): ChartFigure {
  const saved = ({ file, svg }: DrawnPage, alt: string) =>
    image(alt, keep(`${file}.svg`, marked(svg)));
  const machines = pages.filter(({ inside }) => inside === undefined);
  const [first, ...others] = machines.map((page) => {
    const { file, chart, outline } = page;
    const closed = pages.filter((other) => other.chart === chart && other !== page);
    const links = closed.map((part) => `[${code(part.inside!)}](#${part.file})`);
    const shown = joined(
      saved(page, `The statechart of ${chart}`),
      links.length === 0
        ? undefined
        : `Closed states have pictures of their own: ${links.join(', ')}.`,
      ...closed.map((part) =>
        joined(
          `<a id="${part.file}"></a>Inside ${code(part.inside!)}:`,
          saved(part, `The inside of ${part.inside} in ${chart}`),
        ),
      ),
    );
    return { anchor: file, chart, outline, shown };
  });
  return { shown: first?.shown ?? '', others };
}

/** Marks the picture as generated. */
export function marked(svg: string): string {
  const at = svg.indexOf('>') + 1;
  if (at === 0)
    throw new FaultlineError('FL901', 'A picture is not an SVG.', 'please report this.');
  return `${svg.slice(0, at)}${pictureMark}${svg.slice(at)}`;
}

/** The state graph of a size. */
export interface StateGraphFigure {
  /** Whether it shows each state, merged states, or only the number of states at each depth. */
  readonly drawn: 'each' | 'merged' | 'layers';
  /** The view, if one was chosen to fit the page. */
  readonly view: 'charts' | 'counts' | undefined;
  readonly svg: string;
}

/** The maximum width of a state graph's picture. Wider pictures are unreadable on a page. */
const widthMax = 1200;

/**
 * Draws the state graph of a size in a readable form: every state of a small graph, merged states
 * of a larger one, and only the number of states at each depth of a very large one.
 *
 * @param check - The check of this size, which may be incomplete.
 * @param explored - The steps counted in it.
 *
 * Cost: one more search for a graph of at most 3,000 states.
 */
function stateGraphFigure(
  { ending, searches, zones }: Pick<CheckJson, 'ending' | 'searches' | 'zones'>,
  explored: ExploredSteps,
): StateGraphFigure {
  const { model, distinctStates } = explored;
  if (distinctStates > statesToMergeMax) {
    return { drawn: 'layers', view: undefined, svg: graphPictureSvg(layersPicture(explored)) };
  }
  const statesMax =
    ending === 'complete' && searches === undefined && (zones === undefined || explored.complete)
      ? undefined
      : distinctStates;
  const { protocol, size } = model;
  const graph = stateGraph(protocol, { size, statesMax, judge: true });
  const pictures = ([undefined, 'charts', 'counts'] as const).map((view) => ({
    view,
    picture: graphPicture(graph, { view }),
  }));
  const fitting = pictures.find(({ picture }) => picture.width <= widthMax);
  const narrowest = pictures.reduce((one, other) =>
    other.picture.width < one.picture.width ? other : one,
  );
  const { view, picture } = fitting ?? narrowest;
  const nodes = picture.nodes.length;
  const isEach = nodes === distinctStates;
  return {
    drawn: nodes === 0 ? 'layers' : isEach ? 'each' : 'merged',
    view,
    svg: graphPictureSvg(picture),
  };
}

/** A counterexample, and its path through the charts. */
interface TraceCharts {
  readonly check: CheckJson;
  readonly property: CheckJsonProperty;
  /** The pictures by role name, for roles that take a transition. */
  readonly charts: ReadonlyMap<string, string>;
}

/**
 * Draws the first counterexample of a page into the charts of the roles. The others have only
 * space-time diagrams, to keep the page small.
 *
 * @returns Undefined if nothing is violated.
 */
async function firstTraceCharts(
  protocol: Protocol,
  study: Study,
  engine: LayoutEngine,
): Promise<TraceCharts | undefined> {
  const first = firstViolation(protocol, study);
  const saved = first?.property.trace ?? undefined;
  if (first === undefined || saved === undefined) return undefined;
  const trace = replayTrace(protocol, saved);
  const parts = partsAlong(trace);
  const moved = new Set(
    parts.flatMap(({ kind, process }) => (kind === 'transition' ? [process] : [])),
  );
  // A mutation may have a different chart.
  const roles = new Map(
    trace.model.processes
      .filter(({ id }) => moved.has(id))
      .map(({ role, chart }) => [role, chart] as const),
  );
  const charts = new Map<string, string>();
  for (const [role, chart] of roles) {
    const overlay = traceInChart({ trace, parts, role });
    const pages = await outlinePages(outlineWithCode(chart), engine, overlay);
    charts.set(role, pictureText(pagesPicture(pages)));
  }
  return { ...first, charts };
}

/**
 * The first counterexample on a page: one of the protocol itself or, failing that, of a mutation.
 */
function firstViolation(
  { mutations }: Protocol,
  study: Study,
): Pick<TraceCharts, 'check' | 'property'> | undefined {
  for (const check of [...study.sizes, ...study.mutations]) {
    const named = mutations[check.mutation ?? '']?.violates;
    const property = check.properties.find(
      ({ name, verdict, trace }) =>
        trace !== null && (check.mutation === null ? verdict === 'violated' : name === named),
    );
    if (property !== undefined) return { check, property };
  }
  return undefined;
}
