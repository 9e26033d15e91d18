/**
 * A TypeDoc plugin: each exported machine or protocol gets its chart and tables on its page. To use it, add
 * `"plugin": ["faultline/typedoc"]` to `typedoc.json`.
 *
 * @module faultline/typedoc
 */

import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  Comment,
  Converter,
  normalizePath,
  ReflectionKind,
  type Application,
  type CommentDisplayPart,
  type Context,
  type DeclarationReflection,
  type ProjectReflection,
} from 'typedoc';
import { modulePath } from '../../package-files.ts';
import { temporaryFolder } from '../load/temporary-folder.ts';
import { chooseXState } from '../load/xstate-version.ts';
import type { ShownFile, ShownPart } from './typedoc-worker.ts';

/** An export that is a machine or a protocol, or a function that makes a machine. */
interface Charted {
  readonly reflection: DeclarationReflection;
  /** Absolute path of the file that declares it, and its name there. */
  readonly file: string;
  readonly name: string;
}

/** TypeDoc calls this when it loads the plugin. */
export async function load(app: Application): Promise<void> {
  await chooseXState();
  const found: Charted[] = [];
  app.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, reflection) => {
    found.push(...chartedAt(context, reflection));
  });
  // After TypeDoc has resolved the links in comments: the tables are no comment of the author's.
  app.converter.on(
    Converter.EVENT_RESOLVE_END,
    ({ project }) => addCharts(app, project, found.splice(0)),
    -1000,
  );
}

function chartedAt(context: Context, reflection: DeclarationReflection): readonly Charted[] {
  if (!reflection.kindOf([ReflectionKind.Variable, ReflectionKind.Function])) return [];
  const symbol = context.getSymbolFromReflection(reflection);
  const [declaration] = symbol?.declarations ?? [];
  if (symbol === undefined || declaration === undefined) return [];
  const type = context.checker.getTypeOfSymbolAtLocation(symbol, declaration);
  const [signature] = type.getCallSignatures();
  const has = (names: readonly string[], of = type) =>
    names.every((name) => of.getProperty(name) !== undefined);
  const isCharted =
    has(['getStateNodeById', 'provide'], signature?.getReturnType()) ||
    has(['kind', 'mutations', 'expectationsFor']);
  const file = declaration.getSourceFile().fileName;
  return isCharted && !/\.d\.[cm]?ts$/.test(file) ? [{ reflection, file, name: symbol.name }] : [];
}

function addCharts(app: Application, project: ProjectReflection, found: readonly Charted[]): void {
  if (found.length === 0) return;
  // TypeDoc copies the pictures when it writes its output.
  const folder = temporaryFolder('faultline-typedoc-');
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  const worker = modulePath('cli/project/typedoc-worker');
  const files = [...new Set(found.map(({ file }) => file))];
  execFileSync(process.execPath, [...process.execArgv, worker, folder, ...files]);
  const shown = JSON.parse(
    readFileSync(join(folder, 'shown.json'), 'utf8'),
  ) as readonly ShownFile[];
  for (const { reflection, file, name } of found) {
    const { exports, problems } = shown.find(({ path }) => path === file)!;
    const [, parts] = exports.find(([exported]) => exported === name) ?? [];
    if (parts === undefined) {
      for (const problem of problems) app.logger.warn(`No chart for ${name}: ${problem}`);
      continue;
    }
    const owner = reflection.signatures?.[0] ?? reflection;
    owner.comment ??= new Comment();
    owner.comment.summary.push(...parts.flatMap((part) => displayParts(part, project)));
  }
}

function displayParts(part: ShownPart, project: ProjectReflection): readonly CommentDisplayPart[] {
  if (typeof part === 'string') return [{ kind: 'text', text: `\n\n${part}` }];
  const { target } = project.files.registerAbsolute(normalizePath(part.picture));
  return [
    { kind: 'text', text: `\n\n![${part.alt}](` },
    { kind: 'relative-link', text: part.picture, target, targetAnchor: undefined },
    { kind: 'text', text: ')' },
  ];
}
