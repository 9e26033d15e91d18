import { signal } from '@preact/signals';
import { briefName } from '../../report/pictures/chart/brief.ts';
import { chartName, type ChartLayout } from '../../report/pictures/chart/layout.ts';
import type { ChartOutline } from '../../engine/statechart/chart-outline.ts';
import type { ChartNow } from '../../traces/simulation/chart-now.ts';
import { loadJson } from './spec-files.ts';

/** The loaded chart layouts by file name; null if a chart has none. */
const layouts = signal<ReadonlyMap<string, ChartLayout | null>>(new Map());

const asked = new Set<string>();

/**
 * The layout of a chart; null if it has none, and undefined until it is loaded.
 *
 * @param isBrief - Whether to prefer the one for lessons, which shows little more than the states.
 */
export function layoutOf(outline: ChartOutline, isBrief: boolean): ChartLayout | null | undefined {
  const name = chartName(outline);
  const brief = isBrief ? layouts.value.get(briefName(name)) : null;
  return brief === null ? layouts.value.get(name) : brief;
}

/** Loads the layouts of a chart, unless they are loaded or loading. */
export function loadLayout(outline: ChartOutline, isBrief: boolean): void {
  const name = chartName(outline);
  if (isBrief) loadFile(briefName(name));
  loadFile(name);
}

function loadFile(name: string): void {
  if (asked.has(name)) return;
  asked.add(name);
  void load(name).then((layout) => {
    layouts.value = new Map([...layouts.value, [name, layout]]);
  });
}

/**
 * Loads the layout of a chart. Null if there is none, as can happen with custom parameters. Then
 * only the chart's picture is missing.
 */
async function load(name: string): Promise<ChartLayout | null> {
  try {
    return ((await loadJson(`charts/${name}.json`)) ?? null) as ChartLayout | null;
  } catch {
    return null;
  }
}

/** The source code of a chart: see `ChartText` in the command that builds the lab. */
export interface ChartSource {
  readonly id: string;
  readonly file: string;
  readonly lines: readonly string[];
  readonly arrows: Readonly<Record<string, readonly [from: number, to: number]>>;
}

/**
 * The id of a process's chart among the sources. For a chart without one, that is the name of the
 * role.
 */
export function sourceIdOf({ outline, role }: ChartNow): string {
  return outline.id === '(machine)' ? role : outline.id;
}

/**
 * A chart's source as it is stored. The lines of a file are stored only once, with its first chart.
 */
type StoredSource = Omit<ChartSource, 'lines'> & Partial<Pick<ChartSource, 'lines'>>;

/** The loaded source code of charts, by spec. */
export const texts = signal<ReadonlyMap<string, readonly ChartSource[]>>(new Map());

/** Loads the source code of a spec's charts, unless it is loaded. */
export async function loadTexts(spec: string): Promise<void> {
  if (texts.value.has(spec)) return;
  const found = ((await loadJson(`texts/${spec}.json`)) ?? []) as readonly StoredSource[];
  const linesOf = new Map(found.flatMap(({ file, lines }) => (lines ? [[file, lines]] : [])));
  const charts = found.map((chart) => ({ ...chart, lines: linesOf.get(chart.file) ?? [] }));
  texts.value = new Map([...texts.value, [spec, charts]]);
}

/** Loads the source code again when it is shown next, because a file has changed. */
export function forgetTexts(): void {
  texts.value = new Map();
}

/**
 * Finds the transition that a line belongs to; of nested ones, the innermost.
 *
 * @param line - The line number, from 1.
 */
export function arrowAt({ arrows }: ChartSource, line: number): string | undefined {
  return Object.entries(arrows)
    .filter(([, [from, to]]) => from <= line && line <= to)
    .sort(([, one], [, other]) => one[1] - one[0] - (other[1] - other[0]))[0]?.[0];
}
