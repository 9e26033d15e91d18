/**
 * A TypeDoc plugin: each exported machine or protocol gets its chart and tables on its page. To use
 * it, add `"plugin": ["faultline/typedoc"]` to `typedoc.json`. It needs TypeDoc 0.28 or newer.
 *
 * @module faultline/typedoc
 */

import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
// An older TypeDoc lacks some names, and importing one of them would fail before `load` can say
// why.
import * as typedoc from 'typedoc';
import type {
  Application,
  CommentDisplayPart,
  Context,
  DeclarationReflection,
  ProjectReflection,
  SomeType,
} from 'typedoc';
import { modulePath } from '../../base/package-files.ts';
import { temporaryFolder } from '../load/temporary-folder.ts';
import { updateBuild } from '../clone-build.ts';
import { chooseXState } from '../load/xstate-version.ts';
import type { ShownChart, ShownFile, ShownPart } from './typedoc-worker.ts';

/** An export that is a machine or a protocol, or a function that makes a machine. */
interface Charted {
  readonly reflection: DeclarationReflection;
  /** Absolute path of the file that declares it. */
  readonly file: string;
  /** The names under which that file exports it. A member of a namespace has none. */
  readonly names: readonly string[];
  /** The first and the last line of its declaration, from 1. */
  readonly lines: readonly [number, number];
}

/** TypeDoc calls this when it loads the plugin. */
export async function load(app: Application): Promise<void> {
  const { VERSION: version } = app.constructor as typeof Application;
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major === 0 && minor < 28) {
    app.logger.error(
      `faultline/typedoc needs TypeDoc 0.28 or newer, and this is ${version}. Fix: run npm install --save-dev typedoc@0.28 typescript@6.`,
    );
    return;
  }
  await chooseXState();
  await updateBuild('code', 'specs');
  const { Converter, JSX, PageEvent } = typedoc;
  const found: Charted[] = [];
  app.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, reflection) => {
    found.push(...chartedAt(context, reflection));
  });
  // Add the charts after TypeDoc has resolved the links in comments, so that it doesn't treat the
  // tables as the author's text.
  app.converter.on(
    Converter.EVENT_RESOLVE_END,
    ({ project }) => addCharts(app, project, found.splice(0)),
    -1000,
  );
  app.renderer.hooks.on('head.end', () =>
    JSX.createElement('style', null, JSX.createElement(JSX.Raw, { html: signatureStyle })),
  );
  // Link each chart to its full-size picture, because phones scale it down. Markdown output gets no
  // link, because site generators move the pictures.
  app.renderer.on(PageEvent.END, (page) => {
    page.contents &&= page.contents.replaceAll(chartImage, '<a href="$1">$&</a>');
  });
}

const chartImage = /<img src="([^"]+)" alt="The statechart of [^>]*>/g;

/**
 * A factory's parameters can fill a screen, so a signature above a chart scrolls. TypeDoc lists
 * them again below.
 */
const signatureStyle =
  '.tsd-signature:has(+ * img[src*="media/chart-"]) { max-height: 6em; overflow-y: auto; }';

function chartedAt(context: Context, reflection: DeclarationReflection): readonly Charted[] {
  const { ReflectionKind, TypeScript } = typedoc;
  if (!reflection.kindOf([ReflectionKind.Variable, ReflectionKind.Function])) return [];
  const symbol = context.getSymbolFromReflection(reflection);
  const [declaration] = symbol?.declarations ?? [];
  if (symbol === undefined || declaration === undefined) return [];
  const type = context.checker.getTypeOfSymbolAtLocation(symbol, declaration);
  const [signature] = type.getCallSignatures();
  const returned = signature?.getReturnType();
  // A function such as `<Chart>(chart: Chart) => Chart` passes on a machine of its caller's.
  if (returned?.isTypeParameter() === true) return [];
  const has = (names: readonly string[], of = type) =>
    names.every((name) => of.getProperty(name) !== undefined);
  const isCharted =
    has(['getStateNodeById', 'provide'], returned) || has(['kind', 'mutations', 'expectationsFor']);
  const source = declaration.getSourceFile();
  if (!isCharted || source.isDeclarationFile) return [];
  const { checker } = context;
  const module = checker.getSymbolAtLocation(source);
  const names = (module === undefined ? [] : checker.getExportsOfModule(module))
    .filter((exported) => {
      const isAlias = (exported.flags & TypeScript.SymbolFlags.Alias) !== 0;
      return (isAlias ? checker.getAliasedSymbol(exported) : exported) === symbol;
    })
    .map(({ name }) => name);
  const lineAt = (position: number) => source.getLineAndCharacterOfPosition(position).line + 1;
  const lines = [lineAt(declaration.getStart()), lineAt(declaration.getEnd())] as const;
  return [{ reflection, file: source.fileName, names, lines }];
}

function addCharts(app: Application, project: ProjectReflection, found: readonly Charted[]): void {
  if (found.length === 0) return;
  // The pictures must stay until the process exits, because TypeDoc only copies them when it writes
  // its output.
  const folder = temporaryFolder('faultline-typedoc-');
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  const worker = modulePath('cli/project/typedoc-worker');
  const files = [...new Set(found.map(({ file }) => file))];
  execFileSync(process.execPath, [...process.execArgv, worker, folder], {
    input: JSON.stringify(files),
  });
  const shown = JSON.parse(
    readFileSync(join(folder, 'shown.json'), 'utf8'),
  ) as readonly ShownFile[];
  for (const { reflection, file, names, lines } of found) {
    const { charts, problems } = shown.find(({ path }) => path === file)!;
    // The call that makes a machine comes before those that make its actors.
    const chart =
      charts.find(({ exports }) => exports.some((name) => names.includes(name))) ??
      charts
        .filter(({ line = 0 }) => line >= lines[0] && line <= lines[1])
        .toSorted((first, second) => first.line! - second.line!)[0];
    if (chart === undefined) {
      const why = problems.join(' ') || 'the machine is not created when its file loads.';
      app.logger.warn(`No chart for ${reflection.getFriendlyFullName()}: ${why}`);
      continue;
    }
    const owner = reflection.signatures?.[0] ?? reflection;
    owner.comment ??= new typedoc.Comment();
    owner.comment.summary = withChart(owner.comment.summary, chart, project);
    for (const { type } of reflection.signatures ?? [reflection]) shortenType(type, project);
  }
}

/**
 * Puts the first picture after the first paragraph of a comment, and everything else after the
 * comment.
 */
function withChart(
  comment: readonly CommentDisplayPart[],
  { about, parts }: ShownChart,
  project: ProjectReflection,
): CommentDisplayPart[] {
  const text = comment.length === 0 ? about : `\n\n${about}`;
  const [summary, details] = splitSummary([...comment, { kind: 'text', text }]);
  const picture = parts.find((part) => typeof part !== 'string');
  return [
    ...summary,
    ...displayParts(picture ?? '', project),
    { kind: 'text', text: '\n\n' },
    ...details,
    ...parts.filter((part) => part !== picture).flatMap((part) => displayParts(part, project)),
  ];
}

/** Matches an empty line, or the start of a list or a heading. */
const paragraphEnd = /\n\s*(?:\n|(?:[-*+]|1\.|#+) )/;

/** Splits a comment at the end of its first paragraph. */
function splitSummary(
  parts: readonly CommentDisplayPart[],
): readonly [readonly CommentDisplayPart[], readonly CommentDisplayPart[]] {
  for (const [index, { kind, text }] of parts.entries()) {
    const before = parts.slice(0, index);
    if (kind === 'code' && text.startsWith('```')) return [before, parts.slice(index)];
    const end = kind === 'text' ? text.search(paragraphEnd) : -1;
    if (end < 0) continue;
    return [
      [...before, { kind: 'text', text: text.slice(0, end) }],
      [{ kind: 'text', text: text.slice(end) }, ...parts.slice(index + 1)],
    ];
  }
  return [parts, []];
}

/** A type of this many characters fits on one line with the name of its export. */
const typeLengthMax = 60;

/**
 * Shortens a long type to `StateMachine<…>`. XState infers hundreds of lines, which repeat the
 * chart and its tables.
 */
function shortenType(type: SomeType | undefined, project: ProjectReflection): void {
  if (type?.type === 'union' || type?.type === 'intersection') {
    for (const member of type.types) shortenType(member, project);
  } else if (type?.type === 'reflection') {
    for (const signature of type.declaration.signatures ?? []) shortenType(signature.type, project);
  } else if (type?.type === 'reference' && type.toString().length > typeLengthMax) {
    for (const argument of type.typeArguments ?? []) project.removeTypeReflections(argument);
    type.typeArguments &&= [new typedoc.IntrinsicType('…')];
  }
}

function displayParts(part: ShownPart, project: ProjectReflection): readonly CommentDisplayPart[] {
  if (typeof part === 'string') return [{ kind: 'text', text: `\n\n${part}` }];
  const { target } = project.files.registerAbsolute(typedoc.normalizePath(part.picture));
  return [
    { kind: 'text', text: `\n\n![${part.alt}](` },
    { kind: 'relative-link', text: part.picture, target, targetAnchor: undefined },
    { kind: 'text', text: ')' },
  ];
}
