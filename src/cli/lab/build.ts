import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type BuildOptions, type Plugin } from 'esbuild';
import type { ListedSpec } from '../../lab/session/served-specs.ts';
import { kernelCode } from '../../engine/explore/kernel/code.ts';
import { modelOf, type ModelChoices } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { briefName, briefOutline } from '../../report/pictures/chart/brief.ts';
import type { LayoutEngine, LayoutNode } from '../../report/pictures/chart/graph.ts';
import { chartLayout, chartName } from '../../report/pictures/chart/layout.ts';
import { themes } from '../../report/pictures/svg.ts';
import { headerCss } from '../../report/pictures/header.ts';
import { buttonsCss, faviconSvg, tokensCss } from '../../report/pictures/theme.ts';
import { replaceFile } from '../../report/write-files.ts';
import { chartOutline, type ChartOutline } from '../../engine/statechart/chart-outline.ts';
import { courses } from '../../traces/lessons/courses.ts';
import { stageStart } from '../../traces/lessons/follow-lesson.ts';
import type { Lesson } from '../../traces/lessons/lesson.ts';
import { pathFrom } from '../../base/portable.ts';
import { hashSentences, readRecorded } from '../../docgen/recorded.ts';
import { layoutEngine } from '../layout-engine.ts';
import { lessonsOf } from '../lessons.ts';
import { bundledSpecs, type FoundSpec } from '../load/specs.ts';
import type { LabFiles } from './archive.ts';
import { embedScripts } from './embed-scripts.ts';
import { chartTexts, fileText, type ChartText } from './chart-source.ts';
import { compileKeepingNames } from './keep-names.ts';
import { brokenStoryPage, storyOf, storyPage } from './stories.ts';

/** The part of a protocol's `results.json` that the lab shows. */
interface Results {
  readonly sizes: NonNullable<ListedSpec['counted']>;
  readonly opening?: object;
  readonly sentencesHash?: string;
}

/** The esbuild options for all browser code. */
export const browserOptions = {
  bundle: true,
  format: 'esm',
  platform: 'browser',
  target: 'es2025',
  logLevel: 'silent',
  minify: true,
  legalComments: 'none',
  jsx: 'automatic',
  jsxImportSource: 'preact',
} as const satisfies BuildOptions;

/**
 * Makes the static files of the lab: the page, the worker, and one file for each bundled spec.
 *
 * @param top - The root of the repository, which contains `src` and `specs`.
 */
export async function buildLab(top: string): Promise<LabFiles> {
  const source = join(top, 'src/lab');
  const names = readdirSync(join(top, 'specs')).filter((name) =>
    existsSync(join(top, 'specs', name, 'spec.ts')),
  );
  const forSpecs = join(top, 'src/api/for-specs.ts');
  const { outputFiles } = await build({
    ...browserOptions,
    absWorkingDir: top,
    entryPoints: [
      { in: join(source, 'main.tsx'), out: 'main' },
      { in: join(source, 'worker.ts'), out: 'worker' },
      { in: join(source, 'protocol-lab.ts'), out: 'protocol-lab' },
      { in: join(source, 'from-disk.ts'), out: 'from-disk' },
      { in: join(source, 'whole.ts'), out: 'whole' },
      { in: join(source, 'editor.ts'), out: 'editor' },
      { in: join(top, 'src/api/for-lab.ts'), out: 'faultline' },
      { in: 'xstate', out: 'xstate' },
      { in: join(source, 'style.css'), out: 'style' },
      { in: join(source, 'print.css'), out: 'print' },
      ...names.map((name) => ({ in: `lab-spec:${name}`, out: `specs/${name}` })),
    ],
    chunkNames: 'parts/[name]-[hash]',
    outdir: top,
    splitting: true,
    write: false,
    plugins: [specModules(top, forSpecs)],
  });
  return new Map([
    ...outputFiles.map(({ path, text }) => [pathFrom(top, path), text] as const),
    ['index.html', readFileSync(join(source, 'index.html'), 'utf8')],
    ['theme.css', coloursCss() + tokensCss + buttonsCss + headerCss],
    ['favicon.svg', faviconSvg],
    ...(await storyFiles()),
    ...(await dataFiles(top)),
  ]);
}

/** The JSON files that the page loads. */
async function dataFiles(top: string): Promise<LabFiles> {
  const found = await bundledSpecs();
  const protocols = found.map(({ protocol }) => protocol);
  const layoutCache = join(top, '.faultline/layouts');
  return new Map([
    ['specs.json', JSON.stringify(await Promise.all(found.map(listSpec)))],
    ...(await chartFiles(protocols, layoutCache)),
    ...(await briefChartFiles(found, layoutCache)),
    ...found.map(({ spec, protocol }) =>
      textFile(spec, protocol, { file: join(top, 'specs', spec, 'spec.ts'), top }),
    ),
    ['glossary.json', readFileSync(join(top, 'docs/reference/glossary.json'), 'utf8')],
  ]);
}

async function storyFiles(): Promise<LabFiles> {
  const files = new Map<string, string>();
  const steps = courses.flatMap((course) => course.steps.map(({ lesson }) => lesson));
  // The two extra lessons are in no course, but saved links lead to their pages.
  for (const id of new Set([...steps, 'a-lock-for-two', 'two-holders-one-writer'])) {
    const page = await storyOf(id)
      .then((story) => story && storyPage(story))
      .catch(brokenStoryPage);
    if (page !== undefined) files.set(`stories/${id}.html`, page);
  }
  return files;
}

/**
 * Bundles a spec and its lessons into one module, and gives the checker its compiled kernel.
 *
 * Function names are kept in specs, because charts show them. They aren't kept in other code, where
 * naming each new function would take a sixth of the time to show a step.
 */
function specModules(top: string, forSpecs: string): Plugin {
  return {
    name: 'specs',
    setup: (bundling) => {
      bundling.onResolve({ filter: /^#?faultline$|^#faultline\/internal$/ }, () => ({
        path: forSpecs,
      }));
      // A check is three times as fast in WebAssembly.
      bundling.onLoad({ filter: /[\\/]kernel[\\/]code\.ts$/ }, () => {
        if (kernelCode === undefined) return undefined;
        // Compressed, hex is smaller than decimal numbers or Base64.
        const bytes = `Uint8Array.fromHex('${kernelCode.toHex()}')`;
        return { contents: `export const kernelCode = ${bytes};` };
      });
      // Replace the profiler by a stub, because the lab never asks for a profile.
      bundling.onLoad({ filter: /[\\/]check[\\/]coverage[\\/]profile\.ts$/ }, () => ({
        contents: 'export {};',
      }));
      bundling.onLoad({ filter: /[\\/]base[\\/]embedded-scripts\.ts$/ }, () => ({
        contents: embedScripts(),
      }));
      bundling.onResolve({ filter: /^lab-spec:/ }, ({ path }) => ({
        path: path.slice('lab-spec:'.length),
        namespace: 'lab-spec',
      }));
      bundling.onLoad({ filter: /.*/, namespace: 'lab-spec' }, ({ path: name }) => {
        const folder = join(top, 'specs', name);
        const files = ['spec.ts', ...lessonFiles(folder)];
        return {
          contents: files.map((file) => `export * from './${file}';`).join('\n'),
          resolveDir: folder,
          loader: 'ts',
        };
      });
      bundling.onLoad({ filter: /[\\/]specs[\\/].*\.ts$/ }, async ({ path }) => {
        const code = await compileKeepingNames(readFileSync(path, 'utf8'), browserOptions.target);
        return { contents: code, loader: 'js' };
      });
    },
  };
}

function lessonFiles(folder: string): readonly string[] {
  const lessons = join(folder, 'lab', 'lessons');
  if (!existsSync(lessons)) return [];
  return readdirSync(lessons)
    .filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'))
    .sort()
    .map((file) => `lab/lessons/${file}`);
}

async function listSpec({ spec, protocol, results }: FoundSpec): Promise<ListedSpec> {
  // Use the results in `results.json` only if the spec still behaves as it did when they were
  // recorded.
  const isRecorded = results !== undefined && readRecorded(results) !== undefined;
  const { sizes, opening, sentencesHash }: Results = isRecorded
    ? (JSON.parse(readFileSync(results, 'utf8')) as Results)
    : { sizes: {} };
  return {
    name: spec,
    title: protocol.title,
    protocol: protocol.id,
    ...(protocol.source !== undefined && { source: protocol.source }),
    counted: Object.fromEntries(
      Object.entries(sizes).map(([size, { distinct, depth }]) => [size, { distinct, depth }]),
    ),
    ...(opening && sentencesHash === hashSentences(protocol) && { opening }),
    module: `specs/${spec}.js`,
    lessons: listedLessons(await lessonsOf(spec)),
  };
}

/** The entries of lessons in `specs.json`. */
export function listedLessons(lessons: readonly Lesson[]): ListedSpec['lessons'] {
  return lessons.map(({ id, number, title, about, stages }) => ({
    id,
    number,
    title,
    about,
    stages: stages.length,
    tells: stages[0]?.kind === 'tell',
  }));
}

/** The colors of all pictures, as CSS variables for the page. */
function coloursCss(): string {
  const names = Object.keys(themes.light) as (keyof (typeof themes)['light'])[];
  const declared = names.map(
    (name) => `  --${name}: light-dark(${themes.light[name]}, ${themes.dark[name]});\n`,
  );
  return `:root {\n${declared.join('')}}\n`;
}

/**
 * Lays out all charts of some protocols, in every size and with every mutation, as files for the
 * lab. The page itself computes no chart layouts.
 *
 * @param memory - A folder that caches layouts between runs. None if undefined.
 * @returns The files, by path in the lab.
 */
export async function chartFiles(
  protocols: readonly Protocol[],
  memory: string | undefined,
): Promise<LabFiles> {
  const engine = memory === undefined ? layoutEngine : remembering(layoutEngine, memory);
  const outlines = new Map<string, ChartOutline>();
  for (const protocol of protocols) {
    for (const outline of outlinesOf(protocol)) outlines.set(chartName(outline), outline);
  }
  const files = new Map<string, string>();
  for (const [name, outline] of outlines) {
    files.set(
      `charts/${name}.json`,
      JSON.stringify(await chartLayout(outline, engine, undefined, 'pane')),
    );
  }
  return files;
}

/** Lays out the charts that lessons show, without details, as files for the lab. */
async function briefChartFiles(specs: readonly FoundSpec[], memory: string): Promise<LabFiles> {
  const engine = remembering(layoutEngine, memory);
  const files = new Map<string, string>();
  for (const { spec, protocol } of specs) {
    for (const lesson of await lessonsOf(spec)) {
      const own = [lesson, ...lesson.stages];
      if (!own.some(({ panes }) => panes?.includes('charts') === true)) continue;
      const models = lesson.stages.map((_, at) => modelOf(protocol, stageStart(lesson, at).model));
      const charts = models.flatMap(({ processes }) => processes.map(({ chart }) => chart));
      for (const chart of new Set(charts)) {
        const outline = chartOutline(chart);
        const path = `charts/${briefName(chartName(outline))}.json`;
        if (files.has(path)) continue;
        files.set(
          path,
          JSON.stringify(await chartLayout(briefOutline(outline), engine, undefined, 'pane')),
        );
      }
    }
  }
  return files;
}

/**
 * Makes the file of the lab with the source code of a protocol's charts.
 *
 * @param name - The name of the protocol in the lab.
 * @param where - The spec file, the folder to which the shown paths are relative, and whether to
 *   add the whole file.
 * @returns The path in the lab, and the text.
 */
export function textFile(
  name: string,
  protocol: Protocol,
  where: { readonly file: string; readonly top: string; readonly isWhole?: boolean },
): readonly [path: string, text: string] {
  const { file, top, isWhole = false } = where;
  // A chart without an id is found if its variable has the name of its role.
  const unnamed = modelOf(protocol, {}).processes.filter(({ chart }) => !chart.config.id);
  const ids = new Set([
    ...outlinesOf(protocol).map(({ id }) => id),
    ...unnamed.map(({ role }) => role),
  ]);
  const texts = [...chartTexts(file, top, ids), ...(isWhole ? [fileText(file)] : [])];
  // Charts in the same file share its lines.
  const isFirst = ({ file: path }: ChartText, index: number) =>
    texts.findIndex((text) => text.file === path) === index;
  const once = texts.map((text, index) =>
    isFirst(text, index) ? text : { ...text, lines: undefined },
  );
  return [`texts/${name}.json`, JSON.stringify(once)];
}

function outlinesOf(protocol: Protocol): readonly ChartOutline[] {
  const choices: readonly ModelChoices[] = [
    {},
    ...Object.keys(protocol.sizes).map((size) => ({ size })),
    ...Object.keys(protocol.mutations).map((mutation) => ({ mutation })),
  ];
  return choices.flatMap((choice) => {
    const { processes } = modelOf(protocol, choice);
    const charts = new Set(processes.map(({ chart }) => chart));
    return [...charts].map(chartOutline);
  });
}

/** Caches the results of a layout engine. */
function remembering(engine: LayoutEngine, folder: string): LayoutEngine {
  mkdirSync(folder, { recursive: true });
  return async (graph) => {
    const key = createHash('sha256').update(JSON.stringify(graph)).digest('hex');
    const file = join(folder, `${key}.json`);
    if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8')) as LayoutNode;
    const placed = await engine(graph);
    replaceFile(file, JSON.stringify(placed), fs);
    return placed;
  };
}
