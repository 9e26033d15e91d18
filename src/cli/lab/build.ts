import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type BuildOptions, type Plugin } from '#esbuild';
import type { ListedSpec } from '../../lab/session/served-specs.ts';
import { kernelCode } from '../../engine/explore/kernel/code.ts';
import { modelOf, type ModelChoices } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { briefName, briefOutline } from '../../pictures/chart/brief.ts';
import type { LayoutEngine, LayoutNode } from '../../pictures/chart/graph.ts';
import { chartLayout, chartName } from '../../pictures/chart/layout.ts';
import { themes } from '../../pictures/svg.ts';
import { headerCss } from '../../pictures/header.ts';
import { buttonsCss, faviconSvg, tokensCss } from '../../pictures/theme.ts';
import { replaceFile } from '../../report/write-files.ts';
import { chartOutline, type ChartOutline } from '../../engine/statechart/chart-outline.ts';
import { courses } from '../../lessons/courses.ts';
import { stageStart } from '../../lessons/follow-lesson.ts';
import type { Lesson } from '../../lessons/lesson.ts';
import { renameWhenFree } from '../../portable.ts';
import { layoutEngine } from '../layout-engine.ts';
import { lessonsOf } from '../lessons.ts';
import { bundledSpecs, type FoundSpec } from '../../load/specs.ts';
import { embedScripts } from './embed-scripts.ts';
import { chartTexts, fileText, type ChartText } from './chart-source.ts';
import { compileKeepingNames } from './keep-names.ts';
import { storyOf, storyPage, type Story } from './stories.ts';

/** The part of a protocol's `results.json` that the lab shows. */
interface Results {
  readonly sizes: NonNullable<ListedSpec['counted']>;
  readonly opening?: object;
}

/** The esbuild options for all browser code. */
export const browserOptions = {
  bundle: true,
  format: 'esm',
  platform: 'browser',
  target: 'es2022',
  logLevel: 'silent',
  minify: true,
  legalComments: 'none',
  jsx: 'automatic',
  jsxImportSource: 'preact',
} as const satisfies BuildOptions;

/**
 * Writes the lab as a folder of static files: the page, the worker, and one file for each bundled spec.
 *
 * @param top - The root of the repository, which contains `src` and `specs`.
 * @param folder - The output folder. Existing content is replaced.
 * @returns The metafile of esbuild, which contains the file sizes.
 */
export async function buildLab(top: string, folder: string) {
  // Concurrent builds must not write into the same folder.
  const own = `${folder}.${process.pid}`;
  const metafile = await writeLab(top, own);
  replaceFolder(folder, own);
  return metafile;
}

function replaceFolder(folder: string, by: string): void {
  const old = `${by}.old`;
  try {
    if (existsSync(folder)) renameWhenFree(folder, old);
    renameWhenFree(by, folder);
  } catch (error) {
    // Another process has just written the same folder.
    if (!existsSync(folder)) throw error;
    rmSync(by, { recursive: true, force: true });
  }
  rmSync(old, { recursive: true, force: true });
}

async function writeLab(top: string, folder: string) {
  const source = join(top, 'src/lab');
  const names = readdirSync(join(top, 'specs')).filter((name) =>
    existsSync(join(top, 'specs', name, 'spec.ts')),
  );
  const forSpecs = join(top, 'src/exports/for-specs.ts');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const { metafile } = await build({
    ...browserOptions,
    absWorkingDir: top,
    entryPoints: [
      { in: join(source, 'main.tsx'), out: 'main' },
      { in: join(source, 'worker.ts'), out: 'worker' },
      { in: join(source, 'protocol-lab.ts'), out: 'protocol-lab' },
      { in: join(source, 'from-disk.ts'), out: 'from-disk' },
      { in: join(source, 'editor.ts'), out: 'editor' },
      { in: join(top, 'src/exports/for-lab.ts'), out: 'faultline' },
      { in: 'xstate', out: 'xstate' },
      { in: join(source, 'style.css'), out: 'style' },
      { in: join(source, 'print.css'), out: 'print' },
      ...names.map((name) => ({ in: `lab-spec:${name}`, out: `specs/${name}` })),
    ],
    chunkNames: 'parts/[name]-[hash]',
    outdir: folder,
    splitting: true,
    metafile: true,
    plugins: [specModules(top, forSpecs)],
  });
  writeFileSync(join(folder, 'theme.css'), coloursCss() + tokensCss + buttonsCss + headerCss);
  writeFileSync(join(folder, 'favicon.svg'), faviconSvg);
  const listed = await listedSpecs(top);
  writeFileSync(join(folder, 'specs.json'), `${JSON.stringify(listed, undefined, 1)}\n`);
  const found = await bundledSpecs();
  const protocols = found.map(({ protocol }) => protocol);
  const page = readFileSync(join(source, 'index.html'), 'utf8');
  const stories = new Map<string, Story>();
  const steps = courses.flatMap((course) => course.steps.map(({ lesson }) => lesson));
  // The last two are in no course, but saved links lead to their pages.
  for (const id of [...steps, 'a-lock-for-two', 'two-holders-one-writer']) {
    const story = await storyOf(id);
    if (story !== undefined) stories.set(id, story);
  }
  writeFileSync(join(folder, 'index.html'), page);
  const layoutCache = join(top, '.faultline/layouts');
  const charts = await chartFiles(protocols, layoutCache);
  const brief = await briefChartFiles(found, layoutCache);
  const written = found.map(({ spec, protocol }) =>
    textFile(spec, protocol, { file: join(top, 'specs', spec, 'spec.ts'), top }),
  );
  for (const name of ['charts', 'texts', 'stories']) mkdirSync(join(folder, name));
  for (const [id, story] of stories) {
    writeFileSync(join(folder, `stories/${id}.html`), storyPage(story));
  }
  const glossary = readFileSync(join(top, 'docs/reference/glossary.json'), 'utf8');
  const files = new Map([...charts, ...brief, ...written, ['glossary.json', glossary] as const]);
  for (const [path, text] of files) writeFileSync(join(folder, path), text);
  const texts = { 'specs.json': JSON.stringify(listed), ...Object.fromEntries(files) };
  const whole = await wholeLab(
    { source, names, texts },
    { ...browserOptions, absWorkingDir: top, plugins: [specModules(top, forSpecs)] },
  );
  writeFileSync(join(folder, 'whole.js'), whole);
  return metafile;
}

/**
 * Bundles a spec and its lessons into one module, and gives the checker its compiled kernel.
 *
 * Charts show the names of functions, so those of specs are kept. In other code they are not: naming each new function
 * took a sixth of the time to show a step.
 */
function specModules(top: string, forSpecs: string): Plugin {
  return {
    name: 'specs',
    setup: (bundling) => {
      bundling.onResolve({ filter: /^#faultline(?:\/internal)?$/ }, () => ({ path: forSpecs }));
      // A check is three times as fast in WebAssembly.
      bundling.onLoad({ filter: /[\\/]kernel[\\/]code\.ts$/ }, () => {
        if (kernelCode === undefined) return undefined;
        // Compressed, hex is smaller than decimal numbers or Base64.
        const pairs = `'${Buffer.from(kernelCode).toString('hex')}'.match(/../g)`;
        const bytes = `Uint8Array.from(${pairs}, (pair) => parseInt(pair, 16))`;
        return { contents: `export const kernelCode = ${bytes};` };
      });
      // The lab never asks for a profile, so it never imports this.
      bundling.onLoad({ filter: /[\\/]src[\\/]coverage[\\/]profile\.ts$/ }, () => ({
        contents: 'export {};',
      }));
      bundling.onLoad({ filter: /[\\/]src[\\/]embedded-scripts\.ts$/ }, () => ({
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

async function listedSpecs(top: string): Promise<readonly ListedSpec[]> {
  const found = await bundledSpecs();
  return Promise.all(
    found.map(async ({ spec, protocol }) => {
      const results = readFileSync(join(top, 'specs', spec, 'results', 'results.json'), 'utf8');
      const { sizes, opening } = JSON.parse(results) as Results;
      return {
        name: spec,
        title: protocol.title,
        protocol: protocol.id,
        ...(protocol.source !== undefined && { source: protocol.source }),
        counted: Object.fromEntries(
          Object.entries(sizes).map(([size, { distinct, depth }]) => [size, { distinct, depth }]),
        ),
        ...(opening && { opening }),
        module: `specs/${spec}.js`,
        lessons: listedLessons(await lessonsOf(spec)),
      };
    }),
  );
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
 * Lays out all charts of some protocols, in every size and with every mutation, as files for the lab. The page itself
 * computes no chart layouts.
 *
 * @param memory - A folder that caches layouts between runs. None if undefined.
 * @returns The files, by path in the lab.
 */
export async function chartFiles(
  protocols: readonly Protocol[],
  memory: string | undefined,
): Promise<ReadonlyMap<string, string>> {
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
async function briefChartFiles(
  specs: readonly FoundSpec[],
  memory: string,
): Promise<ReadonlyMap<string, string>> {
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
 * @param where - The spec file, the folder to which the shown paths are relative, and whether to add the whole file.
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

/** The content of the single script. */
interface WholeLab {
  /** The folder with the source code of the page. */
  readonly source: string;
  /** The names of the specs, which are imported as `lab-spec:<name>`. */
  readonly names: readonly string[];
  /** The other files that the page loads, by path. */
  readonly texts: Readonly<Record<string, string>>;
}

/**
 * Bundles the whole lab into one script, for a page that is opened from disk.
 *
 * The script is a function that is called with the other files. Without a document, it acts as the worker. Workers are
 * started with the source text of the function, because browsers do not load them from disk.
 */
async function wholeLab(
  { source, names, texts }: WholeLab,
  options: BuildOptions,
): Promise<string> {
  const modules = names.map((name) => `'specs/${name}.js': () => import('lab-spec:${name}')`);
  const { outputFiles } = await build({
    ...options,
    format: 'iife',
    write: false,
    stdin: {
      resolveDir: source,
      contents: `
        import { startWholeLab } from './whole.ts';
        startWholeLab({ modules: { ${modules.join(', ')} }, texts: faultlineTexts }, String(faultlineLab));`,
    },
    outdir: join(source, 'whole'),
  });
  const [script] = outputFiles ?? [];
  return `function faultlineLab(faultlineTexts) {\n${script?.text ?? ''}}\nfaultlineLab(${JSON.stringify(texts)});\n`;
}
