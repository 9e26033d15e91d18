import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseEnv } from 'node:util';
import {
  build,
  type BuildFailure,
  type OnResolveArgs,
  type OnResolveResult,
  type Plugin,
} from 'esbuild';
import type { TsConfigJson } from 'get-tsconfig';
import { moduleUrl, ownFolder } from '../../base/package-files.ts';
import { decodeText, parseLenientJson } from '../../report/decode-text.ts';
import { notUtf8 } from './load-error.ts';
import { userFiles } from './user-files.ts';
import { requireXStateOf } from './xstate-version.ts';

/** A user's file and its imports, bundled into one ES module. */
export interface Bundle {
  readonly text: string;
  /**
   * The start of `text`, which defines helpers such as `require` for the bundled code. It has no
   * line break.
   */
  readonly prelude: string;
  /** The part of the text that comes from the user's files. */
  readonly code: string;
  /** The source map comment after the text, so that errors refer to the user's files. */
  readonly map: string;
  /** The source map of `code`, with the texts of the files. */
  readonly sourceMap: string;
}

/**
 * Bundles a file of the user's with the modules that it imports, except installed packages. The
 * result runs on any version of Node, however the project writes its imports: with the `paths` of
 * the nearest tsconfig.json, with `.js` for `.ts`, without an extension, as CommonJS, or from other
 * packages of a monorepo.
 *
 * `faultline` and `xstate` are the copies that run the check: a spec needs neither installed beside
 * it.
 *
 * @param path - Absolute.
 * @param gaps - See {@link bundlePartly}.
 * @throws An error of esbuild if a file doesn't compile or an import can't be found.
 */
export async function bundleFile(path: string, gaps?: Gaps): Promise<Bundle> {
  const folder = dirname(path);
  const users = new Set<string>();
  const { outputFiles } = await build({
    entryPoints: [entry],
    // Errors show paths relative to this folder.
    absWorkingDir: process.cwd(),
    outfile: join(folder, 'spec.mjs'),
    write: false,
    bundle: true,
    format: 'esm',
    platform: 'node',
    // Later syntax, such as `using`, becomes plain calls, which the analyses of a chart's functions
    // can follow.
    target: 'node26',
    // These are Node's export conditions. Without a list, esbuild adds "module", which Node doesn't
    // know.
    conditions: ['node', 'module-sync'],
    // Keep the names of functions, because pictures of charts show them.
    keepNames: true,
    jsx: 'automatic',
    sourcemap: 'external',
    logLevel: 'silent',
    // Vite defines `import.meta.env`, and applications read it when they load.
    define: {
      'import.meta.env': JSON.stringify(viteVariables(folder)),
      'import.meta.glob': '$glob',
      ...gaps?.globals,
    },
    plugins: [
      entryFile(path),
      ...(gaps === undefined ? [] : [missingImports(gaps)]),
      sharedPackages(users),
      packagesFor('node'),
      userFiles(path),
    ],
  }).finally(() => {
    for (const one of users) requireXStateOf(one);
  });
  const textOf = (ending: string) =>
    outputFiles.find((file) => file.path.endsWith(ending))?.text ?? '';
  const code = textOf('.mjs');
  return {
    text: requireFrom(path) + (await withSmallLibrary(code)),
    prelude: requireFrom(path),
    code,
    sourceMap: textOf('.map'),
    map: `\n//# sourceMappingURL=${mapUrl(textOf('.map'), folder)}\n`,
  };
}

/** What a partial bundle replaces: missing globals, and files that don't compile. */
interface Gaps {
  /** The code to use for globals, by name. */
  readonly globals: Readonly<Record<string, string>>;
  /** Why files don't compile, by path. */
  readonly broken: ReadonlyMap<string, string>;
}

/**
 * Like {@link bundleFile}, but imports that can't be found or compiled fail only when the bundle
 * runs, and so do dynamic ones.
 */
export async function bundlePartly(
  path: string,
  globals: Gaps['globals'],
  broken: Gaps['broken'] = new Map(),
): Promise<Bundle> {
  try {
    return await bundleFile(path, { globals, broken });
  } catch (error) {
    const more = new Map(broken);
    for (const { location, text } of (error as Partial<BuildFailure>).errors ?? []) {
      // A wrong encoding is easy to fix, and leaving the file out would change the result.
      if (text === notUtf8) throw error;
      if (location !== null) more.set(resolve(location.file), `${location.file}: ${text}`);
    }
    if (more.size === broken.size || more.has(path)) throw error;
    return bundlePartly(path, globals, more);
  }
}

/** The variables that Vite takes from the `.env` files of a project. */
export function viteVariables(folder: string): Readonly<Record<string, string | boolean>> {
  let root = folder;
  while (!existsSync(join(root, 'package.json')) && root !== dirname(root)) root = dirname(root);
  // `.env.example` counts too, because a fresh clone has no other such file.
  const files = ['.env.example', '.env', '.env.local', '.env.development', '.env.development.local']
    .map((name) => join(root, name))
    .filter((path) => existsSync(path));
  const written = files.map((path) => parseEnv(decodeText(readFileSync(path))));
  const all = Object.entries(Object.assign({}, ...written, process.env) as NodeJS.Dict<string>);
  const own = all.filter(([name]) => name.startsWith('VITE_'));
  const always = { MODE: 'development', DEV: true, PROD: false, SSR: false, BASE_URL: '/' };
  return { ...(Object.fromEntries(own) as Record<string, string>), ...always };
}

/**
 * Bundles a user's file for the browser. `entry` is the file.
 *
 * @param draft - The text to use instead of the file's.
 */
export function browserPlugins(path: string, draft?: string): readonly Plugin[] {
  return [entryFile(path), packagesFor('browser'), userFiles(path, draft)];
}

/**
 * The code that defines three helpers for a bundle. `require` lets bundled CommonJS load packages.
 * `$glob` replaces Vite's `import.meta.glob` and finds nothing, because it mostly lists pictures
 * and pages, which no machine depends on. `$resolve` is `import.meta.resolve` for any importer.
 */
function requireFrom(path: string): string {
  const from = JSON.stringify(pathToFileURL(path).href);
  return [
    'import{createRequire as $createRequire,registerHooks as $registerHooks}from"node:module";',
    `const require=$createRequire(${from});const $glob=()=>({});`,
    'const $resolve=(path,parentURL)=>{',
    'const hooks=$registerHooks({resolve:(one,context,next)=>next(one,{...context,parentURL})});',
    'try{return import.meta.resolve(path)}finally{hooks.deregister()}};',
  ].join('');
}

/** Makes the addresses in a source map absolute, because the bundle runs from another folder. */
function mapUrl(text: string, folder: string): string {
  const map = JSON.parse(text) as { readonly sources: readonly string[] };
  const sources = map.sources.map(
    (source) => pathToFileURL(resolve(folder, decodeURIComponent(source))).href,
  );
  const json = JSON.stringify({ ...map, sources, sourcesContent: undefined });
  return `data:application/json;base64,${Buffer.from(json).toString('base64')}`;
}

/**
 * A placeholder for the file's address: esbuild would parse a `?` in a path as the start of a
 * query.
 */
export const entry = 'faultline-spec';

function entryFile(path: string): Plugin {
  return {
    name: 'entry',
    setup: (bundling) => {
      bundling.onResolve({ filter: new RegExp(`^${entry}$`) }, () => ({ path }));
    },
  };
}

/**
 * Marks the resolve requests that {@link missingImports} makes itself, so that only the other
 * plugins answer them.
 */
const tried = Symbol('tried');

const missingImports = ({ broken }: Gaps): Plugin => ({
  name: 'missing imports',
  setup: (bundling) => {
    bundling.onResolve({ filter: /./, namespace: 'file' }, async (args) => {
      const { path, kind, importer, resolveDir, namespace } = args;
      if (args.pluginData !== undefined) return undefined;
      // Leave out modules that are loaded on demand. esbuild would wrap them, and all their
      // imports, in functions that can only fail as a whole.
      const isLate =
        kind === 'dynamic-import' || (kind === 'require-call' && /\.tsx?$/.test(importer));
      const options = { kind, importer, resolveDir, namespace, pluginData: tried };
      const found = isLate ? undefined : await bundling.resolve(path, options);
      const why = broken.get(found?.path ?? '');
      if (why !== undefined) {
        const code = encodeURIComponent(`throw new Error(${JSON.stringify(why)})`);
        return { path: `data:text/javascript,${code}`, external: true };
      }
      if (found?.errors.length === 0) return undefined;
      if (!path.startsWith('.')) return { path, external: true };
      const file = resolve(resolveDir, path);
      // `import` would take the `C:` of a path for the scheme of a URL.
      return { path: kind.startsWith('require') ? file : pathToFileURL(file).href, external: true };
    });
  },
});

const index = moduleUrl('index');

/**
 * The URL of the part of Faultline's API that specs use to declare protocols. The command has
 * already loaded this part, unlike the rest.
 */
const forSpecs = moduleUrl('api/for-specs');

/**
 * Lets code import only the part of Faultline that it needs: a small check then takes a tenth less
 * time.
 */
async function withSmallLibrary(code: string): Promise<string> {
  const known = Object.keys((await import(forSpecs)) as object);
  return code.split(` from ${JSON.stringify(index)};`).reduce((before, after) => {
    const names = /import \{([^}]*)\}$/.exec(before)?.[1]?.split(',') ?? [''];
    const isSmall = names.every((name) => known.includes(name.trim().split(' ', 1)[0] ?? ''));
    return `${before} from ${JSON.stringify(isSmall ? forSpecs : index)};${after}`;
  });
}

/**
 * An esbuild plugin that resolves Faultline, XState and anything else in Faultline's folder to the
 * copies that the running command uses.
 *
 * @param users - Collects the files that import XState.
 */
const sharedPackages = (users: Set<string>): Plugin => ({
  name: 'shared packages',
  setup: (bundling) => {
    bundling.onResolve(
      { filter: /^#faultline(?:\/internal)?$|^(?:faultline|xstate)(?:\/|$)/ },
      ({ path, kind, importer }) => {
        if (path.startsWith('xstate')) users.add(importer);
        const url = sharedUrl(path);
        return kind === 'require-call'
          ? { path: url, namespace: 'shared' }
          : { path: url, external: true };
      },
    );
    // Turn a `require` of a shared package into an import, because the bundle is an ES module.
    bundling.onLoad({ filter: /./, namespace: 'shared' }, ({ path }) => ({
      contents: `export * from ${JSON.stringify(path)};`,
    }));
    bundling.onResolve({ filter: /^(?:file:|\.\.?[\\/])/ }, ({ path, resolveDir }) => {
      if (path.startsWith('file:')) return { path, external: true };
      const file = resolve(resolveDir, path);
      if (!file.startsWith(ownFolder) || !existsSync(file)) return undefined;
      return { path: pathToFileURL(file).href, external: true };
    });
  },
});

function sharedUrl(path: string): string {
  if (path === 'xstate') return moduleUrl('cli/load/watched-xstate');
  if (path === '#faultline/internal') return forSpecs;
  return path === 'faultline' || path === '#faultline' ? index : import.meta.resolve(path);
}

/**
 * Marks the resolve requests that a plugin makes itself, so that esbuild doesn't pass them back to
 * that plugin.
 */
const asked = Symbol('asked');
const inPackage = /[\\/]node_modules[\\/]/;

/**
 * An esbuild plugin that decides which packages to bundle. For Node, only those that are TypeScript
 * or have their own copy of XState are bundled. For a browser, all are.
 */
function packagesFor(host: 'node' | 'browser'): Plugin {
  return {
    name: 'packages',
    setup: (bundling) => {
      bundling.onResolve({ filter: /^[^./]/ }, async (args) => {
        const { path, kind, importer, resolveDir } = args;
        // The plugin's filter also matches absolute Windows paths, which aren't packages.
        if (args.pluginData === asked || kind === 'entry-point' || isAbsolute(path))
          return undefined;
        // SvelteKit generates `$app/*` and `$env/*`, and `vscode` exists only inside the editor.
        if (/^\$(?:app|env)\/|^vscode$/.test(path)) return { path, namespace: 'asset' };
        if (isBuiltin(path)) {
          return host === 'node' ? { path, external: true } : { path, namespace: 'asset' };
        }
        const options = { kind, importer, resolveDir, pluginData: asked };
        const found = await bundling.resolve(path, options);
        if (found.errors.length > 0) {
          const declared = await aliasedFiles(path, resolveDir);
          for (const file of [...declared, ...usualFiles(path, resolveDir)]) {
            const aliased = await bundling.resolve(file, options);
            if (aliased.errors.length === 0) return { path: aliased.path };
          }
          // A machine needs nothing that JSX renders, but its file may contain some.
          const isJsx = /\/jsx(?:-dev)?-runtime$/.test(path);
          return isJsx ? { path, namespace: 'asset' } : (unbuiltPackage(args) ?? found);
        }
        const { path: file, external } = found;
        // Let esbuild resolve the file again itself, because it ignores the tsconfig.json of a file
        // that a plugin has resolved.
        if (external || host === 'browser' || !runs(file)) return undefined;
        if (kind.startsWith('require')) return { path: file, external: true };
        if (isCommonJs(file)) return { path: file, namespace: 'commonjs' };
        return { path: pathToFileURL(file).href, external: true };
      });
      // Node doesn't find all names that CommonJS exports, but a bundled program can import each of
      // them.
      bundling.onLoad({ filter: /./, namespace: 'commonjs' }, ({ path }) => ({
        contents: `module.exports = require(${JSON.stringify(path)});`,
      }));
      bundling.onResolve({ filter: /./, namespace: 'commonjs' }, ({ path }) => {
        return { path, external: true };
      });
    },
  };
}

function runs(file: string): boolean {
  return inPackage.test(file) && /\.(?:[cm]?js|node)$/.test(file) && !hasOtherXState(file);
}

function isCommonJs(file: string): boolean {
  if (!file.endsWith('.js')) return file.endsWith('.cjs');
  let folder = dirname(file);
  while (!existsSync(join(folder, 'package.json'))) folder = dirname(folder);
  return packageIn(folder)?.type !== 'module';
}

/**
 * Caches, by folder, whether a package uses another copy of XState. The machines of that copy
 * wouldn't work with Faultline's.
 */
const otherXState = new Map<string, boolean>();

function hasOtherXState(file: string): boolean {
  const folder = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(file)?.[0] ?? '';
  const known = otherXState.get(folder);
  if (known !== undefined) return known;
  const { dependencies, peerDependencies } = packageIn(folder) ?? {};
  const uses = { ...dependencies, ...peerDependencies }.xstate !== undefined;
  const isOther =
    uses && xstateFrom(folder) !== fileURLToPath(import.meta.resolve('xstate/package.json'));
  otherXState.set(folder, isOther);
  return isOther;
}

function xstateFrom(folder: string): string | undefined {
  for (let at = folder; ; at = dirname(at)) {
    const path = join(at, 'node_modules/xstate/package.json');
    if (existsSync(path)) return realpathSync(path);
    if (at === dirname(at)) return undefined;
  }
}

interface PackageJson {
  readonly type?: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
}

function packageIn(folder: string): PackageJson | undefined {
  try {
    return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as PackageJson;
  } catch {
    return undefined;
  }
}

/**
 * The files that an import such as `@/cart` can mean. esbuild reads the `paths` of the nearest
 * tsconfig.json, but Vite's templates declare `paths` in a referenced tsconfig.app.json.
 */
async function aliasedFiles(path: string, from: string): Promise<readonly string[]> {
  const { createPathsMatcher, findTsconfig, parseTsconfig } = await import('get-tsconfig');
  const nearest = findTsconfig(from);
  if (nearest === undefined) return [];
  // A tsconfig.json doesn't inherit `references`.
  return (ownSettings(nearest).references ?? []).flatMap((reference) => {
    const target = resolve(dirname(nearest), reference.path);
    const file = target.endsWith('.json') ? target : join(target, 'tsconfig.json');
    // `parseTsconfig` throws if `extends` names a package that isn't installed, or a file that Nuxt
    // or SvelteKit hasn't generated yet. The file's own `paths` still apply.
    const config = unlessInvalid(() => parseTsconfig(file)) ?? ownSettings(file);
    return unlessInvalid(() => createPathsMatcher({ path: file, config }))?.(path) ?? [];
  });
}

/** The settings of a tsconfig.json without inherited ones. Empty if the file can't be read. */
function ownSettings(file: string): TsConfigJson {
  return unlessInvalid(() => parseLenientJson(decodeText(readFileSync(file)))) ?? {};
}

/** Returns the result of `read`, or undefined if a tsconfig.json is missing or invalid. */
function unlessInvalid<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/**
 * The files that `@/cart`, `~/cart` and `$lib/cart` mean in most projects. Nuxt and SvelteKit
 * generate the configuration that says so.
 */
function usualFiles(path: string, from: string): readonly string[] {
  const [, sign, rest = ''] = /^([@~]|\$lib)\/(.+)$/.exec(path) ?? [];
  if (sign === undefined) return [];
  let root = from;
  while (!existsSync(join(root, 'package.json')) && root !== dirname(root)) root = dirname(root);
  return (sign === '$lib' ? ['src/lib'] : ['src', 'app', '.']).map((folder) =>
    join(root, folder, rest),
  );
}

/**
 * The source of a package in a monorepo that isn't built: `src/index.ts`, or `src/events.ts` for
 * `@shop/api/events`.
 */
function unbuiltPackage({ path, resolveDir }: OnResolveArgs): OnResolveResult | undefined {
  const [, name = '', rest = 'index'] = /^((?:@[^/]+\/)?[^/]+)(?:\/(.+))?$/.exec(path) ?? [];
  for (let at = resolveDir; at !== dirname(at); at = dirname(at)) {
    const folder = join(at, 'node_modules', name);
    if (!existsSync(folder)) continue;
    const source = join(realpathSync(folder), 'src', rest);
    const files = ['.ts', '.tsx', '.js', '/index.ts', '/index.tsx'].map((end) => source + end);
    const file = files.find((one) => existsSync(one));
    return file === undefined ? undefined : { path: file };
  }
  return undefined;
}
