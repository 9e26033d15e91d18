import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { highlightCode, tagHighlighter, tags } from '@lezer/highlight';
import { pathFrom } from '../../base/portable.ts';
import { syntaxOf, writtenMachines } from '../load/project/chart-reader.ts';

/** The source code of a chart, which the page shows next to its picture. */
export interface ChartText extends ChartLines {
  /** The path of the file. */
  readonly file: string;
  /** The lines of the file as HTML, with syntax highlighting. */
  readonly lines: readonly string[];
}

/**
 * Finds the source code of the charts that a spec file creates or imports. If two charts have the
 * same id, one in the spec's folder wins over one from elsewhere. Otherwise, the chart with fewer
 * imports in between wins.
 *
 * @param file - The path of the spec file.
 * @param top - The folder to which the file paths are relative.
 * @param ids - The ids of the requested charts.
 */
export function chartTexts(
  file: string,
  top: string,
  ids: ReadonlySet<string>,
): readonly ChartText[] {
  const sources = [...sourcesFrom(file)];
  const isForeign = (path: string) => Number(!path.startsWith(dirname(file) + sep));
  const found = new Map<string, ChartText>();
  for (const [path, source] of sources.sort(
    ([one], [other]) => isForeign(one) - isForeign(other),
  )) {
    for (const chart of chartsIn(source)) {
      if (!ids.has(chart.id) || found.has(chart.id)) continue;
      found.set(chart.id, { ...chart, file: pathFrom(top, path), lines: linesOf(source) });
    }
  }
  return [...found.values()];
}

/** The texts of a file and of all files that it imports, breadth first. */
function sourcesFrom(file: string): ReadonlyMap<string, string> {
  const sources = new Map([[file, readFileSync(file, 'utf8')]]);
  for (const [path, source] of sources) {
    for (const [, imported] of source.matchAll(/ from ['"](\.[^'"]+)['"]/g)) {
      const next = sourceOf(join(dirname(path), imported as string));
      if (next !== undefined && !sources.has(next)) sources.set(next, readFileSync(next, 'utf8'));
    }
  }
  return sources;
}

/** A whole spec file, with its name as the id. */
export function fileText(path: string): ChartText {
  const file = basename(path);
  return { id: file, line: 1, file, lines: linesOf(readFileSync(path, 'utf8')), arrows: {} };
}

/**
 * The file that an import refers to. TypeScript can be imported as `.js`, or without an extension.
 */
function sourceOf(path: string): string | undefined {
  const names = [path, path.replace(/\.js$/, '.ts'), `${path}.ts`];
  return names.find((name) => /\.[jt]s$/.test(name) && existsSync(name));
}

const colors = tagHighlighter([
  { tag: tags.comment, class: 'comment' },
  { tag: [tags.string, tags.regexp], class: 'text' },
  { tag: [tags.keyword, tags.bool, tags.null, tags.self], class: 'keyword' },
]);

function linesOf(source: string): readonly string[] {
  const lines = [''];
  const add = (text: string, kind: string) => {
    const html = text.replace(/&/g, '&amp;').replace(/</g, '&lt;');
    lines.push(`${lines.pop()}${kind === '' ? html : `<span class="${kind}">${html}</span>`}`);
  };
  highlightCode(source, syntaxOf(source, false), colors, add, () => lines.push(''));
  return lines;
}

/** The position of a chart in the source. */
export interface ChartLines {
  /** The chart's id or, if it has none, the name of its variable. */
  readonly id: string;
  /** The line of the id, from 1. */
  readonly line: number;
  /**
   * The first and last line of each transition, from 1, by its name in the chart:
   * `prepared.on.commit[1]`.
   */
  readonly arrows: Readonly<Record<string, readonly [from: number, to: number]>>;
}

/**
 * Finds the charts that a source file creates. Transitions that are spread into a chart from
 * another file are omitted.
 *
 * @param source - TypeScript.
 */
export function chartsIn(source: string): readonly ChartLines[] {
  return writtenMachines(source, false).flatMap(({ name, id = name, idLine, parts }) => {
    if (id === undefined) return [];
    const arrows = [...parts].flatMap(([part, { lines }]) =>
      part.startsWith('transition ') ? [[part.slice('transition '.length), lines] as const] : [],
    );
    return [{ id, line: idLine, arrows: Object.fromEntries(arrows) }];
  });
}
