// The process that asks the TypeScript compiler of a project for the types of its machines.
import '../processes/guarded-child.ts';
import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type TypeScript from 'typescript';
import type { DeclaredTypes } from '../../../check/machine/declared-types.ts';
import { endAtOnce } from '../../exit.ts';
import type { TypesQuery } from './read-types.ts';
import { TypeReader, type Compiler } from './type-reader.ts';

const xstatePackage = fileURLToPath(import.meta.resolve('xstate/package.json'));
/**
 * The paths at which the compiler looks for XState's types. The declaration file comes first,
 * because TypeScript before 5.4 doesn't find it from the folder.
 */
const xstatePaths = ['dist/xstate.cjs.d.ts', '.'].map((path) =>
  resolve(dirname(xstatePackage), path),
);
const configs = new Map<string, TypeScript.ParsedCommandLine | undefined>();
/**
 * Caches parsed source files. The packages of a monorepo share their libraries, whose parsing takes
 * most of the time.
 */
const parsedFiles = new Map<string, TypeScript.SourceFile | undefined>();

const queries = (await json(process.stdin)) as readonly TypesQuery[];
const answers = new Map<TypesQuery, DeclaredTypes>();
for (const [compiler, same] of Map.groupBy(queries, ({ file }) => findCompiler(file))) {
  try {
    if ('whyUnknown' in compiler) for (const query of same) answers.set(query, compiler);
    else answerAll(compiler, same);
  } catch (error) {
    const whyUnknown = `the TypeScript compiler failed: ${(error as Error).message}`;
    const fix = 'run `npx tsc --noEmit`, and correct what it reports.';
    for (const query of same) answers.set(query, answers.get(query) ?? { whyUnknown, fix });
  }
}
process.send!(
  queries.map((query) => answers.get(query)),
  () => endAtOnce(0),
);

/**
 * The TypeScript compiler that is installed for a file, or else beside Faultline. If there is none,
 * a result that says why.
 */
function findCompiler(file: string): Compiler | DeclaredTypes {
  const install = (name: string) => `run npm install --save-dev ${name}`;
  for (const from of [file, xstatePackage]) {
    const load = (name: string): unknown => {
      try {
        return createRequire(from)(name);
      } catch {
        return undefined;
      }
    };
    const { version } = (load('typescript/package.json') ?? {}) as { readonly version?: string };
    if (version === undefined) continue;
    if (Number.parseInt(version) < 5)
      return {
        whyUnknown: `the types of XState need TypeScript 5, not ${version}`,
        fix: install('typescript@6'),
      };
    for (const name of ['typescript', '@typescript/typescript6']) {
      const compiler = load(name) as Partial<Compiler> | undefined;
      if (compiler?.createProgram !== undefined) return compiler;
    }
    return {
      whyUnknown: `TypeScript ${version} has no JavaScript API to read types; install \`@typescript/typescript6\` beside it`,
      fix: install('@typescript/typescript6'),
    };
  }
  return { whyUnknown: 'the package `typescript` is not installed', fix: install('typescript@6') };
}

function answerAll(ts: Compiler, all: readonly TypesQuery[]): void {
  for (const [config, same] of Map.groupBy(all, ({ file }) => findConfig(ts, file))) {
    const files = same.map(({ file }) => file);
    const reader = new TypeReader(ts, makeProgram(ts, files, config));
    for (const query of same) answers.set(query, reader.read(query));
  }
}

/**
 * The nearest tsconfig.json. If that only refers to other configurations, as in Vite's templates,
 * the referenced one that includes the file.
 */
function findConfig(ts: Compiler, file: string): TypeScript.ParsedCommandLine | undefined {
  const parse = (path: string) => {
    const host = { ...ts.sys, onUnRecoverableConfigFileDiagnostic: () => undefined };
    if (!configs.has(path)) configs.set(path, ts.getParsedCommandLineOfConfigFile(path, {}, host));
    return configs.get(path);
  };
  const [nearest] = ['tsconfig.json', 'jsconfig.json'].flatMap(
    (name) => ts.findConfigFile(dirname(file), (path) => ts.sys.fileExists(path), name) ?? [],
  );
  const config = nearest === undefined ? undefined : parse(nearest);
  const others = config?.projectReferences?.map((to) => parse(ts.resolveProjectReferencePath(to)));
  const hasFile = (other: typeof config) => other?.fileNames.some((name) => resolve(name) === file);
  return [config, ...(others ?? [])].find(hasFile) ?? config;
}

/** A program of only some files, with what they import and the project's global declarations. */
function makeProgram(
  ts: Compiler,
  files: readonly string[],
  config: TypeScript.ParsedCommandLine | undefined,
): TypeScript.Program {
  const options: TypeScript.CompilerOptions = {
    target: ts.ScriptTarget.ESNext,
    ...config?.options,
    // Resolve imports as the loader does, and with the same copy of XState.
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    paths: { ...config?.options.paths, xstate: xstatePaths },
    allowJs: true,
    jsx: ts.JsxEmit.Preserve,
    // Otherwise the compiler turns `string | null` into `string`.
    strictNullChecks: true,
    exactOptionalPropertyTypes: false,
    // Don't load `@types` packages. A type that only such a package declares is then shown by its
    // name.
    types: [],
  };
  const host = ts.createCompilerHost(options);
  const parse = host.getSourceFile.bind(host);
  host.getSourceFile = (path, ...rest) => {
    if (!parsedFiles.has(path)) parsedFiles.set(path, parse(path, ...rest));
    return parsedFiles.get(path);
  };
  const globals = config?.fileNames.filter((name) => name.endsWith('.d.ts')) ?? [];
  return ts.createProgram([...files, ...globals], options, host);
}
