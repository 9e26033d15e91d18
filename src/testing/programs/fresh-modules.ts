import { existsSync, readFileSync } from 'node:fs';
import {
  createRequire,
  isBuiltin,
  SourceMap,
  type SourceMapPayload,
  type SourceMapping,
} from 'node:module';
import { dirname, extname, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type * as Esbuild from 'esbuild';
import { ownFolder } from '../../base/package-files.ts';
import { stackFrames } from '../../base/portable.ts';
import { decodeText } from '../../report/decode-text.ts';
import { runAs, runningProgram } from './globals.ts';
import { countOpenSteps } from './watchdog.ts';

/** The code of a file as a function of {@link moduleParameters}. */
type ModuleCode = (...given: unknown[]) => void;

const moduleParameters = 'exports, require, module, __filename, __dirname, faultline$meta';

/** The modules that one program has loaded, by path. */
export type LoadedModules = Map<string, { exports: unknown }>;

/**
 * Evaluates modules anew for each start of a program. Each file is compiled once, to CommonJS: Node
 * would never free the copies of an ES module.
 */
export class FreshModules {
  readonly #paths = new Map<string, string>();
  readonly #code = new Map<string, ModuleCode>();
  readonly #sourceMaps = new Map<string, string>();

  /** Loads a module. The specifier is resolved relative to the user's file that made the call. */
  load(role: string, specifier: string, loaded: LoadedModules): unknown {
    const path = prepare(this.#paths, `${role} ${specifier}`, () =>
      this.#resolve(specifier, findCallingFile()),
    );
    return this.#evaluate(path, loaded);
  }

  /** Rewrites a stack trace so that positions in compiled files point to their sources. */
  mapStack(stack: string): string {
    return stack.replaceAll(/(file:\S+)\.fresh:(\d+):(\d+)/g, (whole, url: string, ...at) => {
      const text = this.#sourceMaps.get(url);
      const map = text && new SourceMap(JSON.parse(text) as SourceMapPayload);
      const found: Partial<SourceMapping> = map
        ? map.findEntry(Number(at[0]) - 1, Number(at[1]) - 1)
        : {};
      if (found.originalLine === undefined) return whole;
      return `${fileURLToPath(url)}:${found.originalLine + 1}:${found.originalColumn! + 1}`;
    });
  }

  #evaluate(path: string, loaded: LoadedModules): unknown {
    if (isBuiltin(path) || path.endsWith('.node')) return ownRequire(path);
    const known = loaded.get(path);
    if (known !== undefined) return known.exports;
    const code = prepare(this.#code, path, () => this.#compile(path));
    const module = { exports: {} };
    loaded.set(path, module);
    const find = (specifier: string) =>
      prepare(this.#paths, `${path} ${specifier}`, () => this.#resolve(specifier, path));
    const require = (specifier: string) => this.#evaluate(find(specifier), loaded);
    require.resolve = find;
    require.waiting = awaitImport;
    const meta = { url: pathToFileURL(path).href, filename: path, dirname: dirname(path) };
    code.call(module.exports, module.exports, require, module, path, meta.dirname, meta);
    return module.exports;
  }

  #resolve(specifier: string, importer: string): string {
    if (isBuiltin(specifier)) return specifier;
    if (specifier.startsWith('file:')) return fileURLToPath(specifier);
    try {
      return createRequire(importer).resolve(specifier);
    } catch (error) {
      // `require` finds neither TypeScript nor packages that only export ES modules.
      const key = `${importer} ${specifier}`;
      if (!this.#unresolved.has(key)) this.#resolveWithEsbuild(specifier, importer);
      const path = this.#paths.get(key);
      if (path === undefined) throw error;
      return path;
    }
  }

  /**
   * The imports that couldn't be resolved. They are cached because libraries try to load optional
   * packages at each start.
   */
  readonly #unresolved = new Set<string>();

  #resolveWithEsbuild(specifier: string, importer: string): void {
    const key = `${importer} ${specifier}`;
    const folder = dirname(importer);
    try {
      const { metafile } = loadEsbuild().buildSync({
        stdin: { contents: `import ${JSON.stringify(specifier)}`, resolveDir: folder },
        absWorkingDir: folder,
        packages: specifier.startsWith('.') ? 'external' : 'bundle',
        bundle: true,
        platform: 'node',
        format: 'esm',
        metafile: true,
        write: false,
        logLevel: 'silent',
      });
      this.#paths.set(key, resolve(folder, metafile.inputs['<stdin>']!.imports[0]!.path));
    } catch {
      this.#unresolved.add(key);
    }
  }

  #compile(path: string): ModuleCode {
    const text = decodeText(readFileSync(path)).replace(/^#!/, '//');
    const url = pathToFileURL(path).href;
    if (extname(path) === '.json') return compileFunction(`module.exports = ${text}`, url);
    const isTyped = /\.[cm]?tsx?$/.test(path);
    try {
      if (!isTyped && !/\bimport\(/.test(text)) return compileFunction(text, url);
    } catch {
      // The text doesn't compile as CommonJS, so treat it as an ES module.
    }
    const { code, map } = loadEsbuild().transformSync(text, {
      loader: isTyped ? (path.endsWith('x') ? 'tsx' : 'ts') : 'js',
      format: 'cjs',
      target: `node${process.versions.node}`,
      supported: { 'dynamic-import': false },
      define: { 'import.meta': 'faultline$meta' },
      tsconfigRaw: { compilerOptions: { alwaysStrict: true } },
      sourcemap: true,
      sourcefile: url,
    });
    this.#sourceMaps.set(url, map);
    const address = `data:application/json;base64,${Buffer.from(map).toString('base64')}`;
    // The inner function lets an ES module declare a name such as `require`.
    const body = `(() => {${code.replaceAll(compiledImport, 'require.waiting()')}\n})()`;
    // The suffix `.fresh` keeps a test runner from applying its own source map for that file.
    return compileFunction(`${body}\n//# ${'sourceMappingURL'}=${address}`, `${url}.fresh`);
  }
}

/**
 * Matches the start of an `import()` that esbuild has compiled. The replacement has the same
 * length, so the source map stays valid.
 */
const compiledImport = /Promise\.resolve\(\)(?=\.then\(\(\) => __toESM\(require\()/g;

/** Lets other steps happen during an `import()`. */
function awaitImport(): Promise<void> {
  const work = runningProgram()?.work;
  return new Promise((resolve) => (work ? work.addResult('import()', resolve) : resolve()));
}

const ownRequire = createRequire(join(ownFolder, 'index.js'));
const loadEsbuild = () => ownRequire('esbuild') as typeof Esbuild;

/**
 * Looks up or computes a cache entry. The computation runs outside the program's step, so the
 * watchdog doesn't limit its time.
 */
function prepare<Value>(cache: Map<string, Value>, key: string, make: () => Value): Value {
  return cache.getOrInsertComputed(key, () => {
    countOpenSteps(-1);
    try {
      return runAs(null, make);
    } finally {
      countOpenSteps(1);
    }
  });
}

function compileFunction(body: string, url: string): ModuleCode {
  const code = `(function (${moduleParameters}) {${body}\n})\n//# sourceURL=${url}`;
  // oxlint-disable-next-line no-eval -- Under Jest, `node:vm` would compile it for other globals than those of the test.
  return (0, eval)(code) as ModuleCode;
}

function findCallingFile(): string {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 30;
  const files = stackFrames(new Error().stack).map(({ file }) => file.replace(/\?.*$/, ''));
  Error.stackTraceLimit = stackTraceLimit;
  const found = files.find(
    (file) => !file.startsWith(ownFolder) && !file.includes('node_modules') && existsSync(file),
  );
  return found ?? resolve('index.js');
}
