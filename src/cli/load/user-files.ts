import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Loader, type Plugin, transform } from 'esbuild';
import { idleWorkerScript } from '../../base/embedded-scripts.ts';
import { decodeText, isMisreadUtf16, parseLenientJson } from '../../report/decode-text.ts';
import { notUtf8 } from './load-error.ts';
import { hiddenMachines } from './spec-exports.ts';

const loaders = {
  '.ts': 'ts',
  '.mts': 'ts',
  '.cts': 'ts',
  '.tsx': 'tsx',
  '.js': 'jsx',
  '.mjs': 'jsx',
  '.cjs': 'jsx',
  '.jsx': 'jsx',
  '.json': 'json',
} as const;

/**
 * Loads a file as esbuild does, but with its own path in `import.meta` and `__dirname`, wherever
 * the bundle runs. The text of the file stays as it is: esbuild's `define` replaces only code,
 * never strings or comments.
 *
 * @param main - The file that the user has named. Its unexported machines are exposed too.
 * @param draft - The text to use instead of the file's.
 */
export const userFiles = (main: string, draft?: string): Plugin => ({
  name: 'user files',
  setup: (bundling) => {
    const { initialOptions } = bundling;
    initialOptions.define = { ...initialOptions.define, ...places };
    bundling.onLoad({ filter: /./, namespace: 'file' }, async (found) => {
      const path = withRealCase(found.path);
      const loader = loaders[extname(path).toLowerCase() as keyof typeof loaders] as
        Loader | undefined;
      if (loader === undefined) return asset;
      const text = (path === main ? draft : undefined) ?? decodeText(readFileSync(path));
      if (isMisreadUtf16(text)) {
        return { errors: [{ text: notUtf8, location: { file: path, line: 1 } }] };
      }
      if (loader === 'json') return { contents: JSON.stringify(parseLenientJson(text)), loader };
      const added =
        (await immerSetup(text, loader)) +
        (path === main ? await exportOfHidden(text, loader) : '');
      const contents = withPlaces(text, path) + added;
      return { ...(await withOldDecorators(contents, loader, path)), resolveDir: dirname(path) };
    });
    // Handle Vite's import suffixes, such as `?raw` for a file's text and `?url` for its address.
    bundling.onResolve(
      { filter: /\?(?:\w+&)*(?:inline|raw|react|url|(?:shared)?worker)(?:&\w+)*$/ },
      (file) => ({
        path: file.path.startsWith('.') ? join(file.resolveDir, file.path) : file.path,
        namespace: 'asset',
      }),
    );
    bundling.onLoad({ filter: /./, namespace: 'asset' }, ({ path }) => {
      const [file = '', query = ''] = path.split(/\?(?=[\w&]+$)/);
      const has = (word: string) => query.split('&').includes(word);
      if (has('url')) return { contents: `/${basename(file)}`, loader: 'text' };
      if (has('worker') || has('sharedworker')) return { contents: idleWorkerScript() };
      const isText = has('raw') && existsSync(file);
      return isText ? { contents: decodeText(readFileSync(file)), loader: 'text' } : asset;
    });
  },
});

/**
 * The path of a file as it is spelled on disk. esbuild finds a file whose import differs in case,
 * as macOS and Windows do, but returns the import's spelling.
 */
function withRealCase(path: string): string {
  if (existsSync(path) || !existsSync(dirname(path))) return path;
  const isSame = (name: string) => name.toLowerCase() === basename(path).toLowerCase();
  return join(dirname(path), readdirSync(dirname(path)).find(isSame) ?? basename(path));
}

/**
 * The expressions by which a module gets its own location, each with the per-file variable that
 * replaces it.
 */
const places = {
  'import.meta': 'faultline$meta',
  __dirname: 'faultline$dirname',
  __filename: 'faultline$filename',
};

/**
 * Declares the variables of {@link places}, without moving any line. `resolve` needs a bundle that
 * defines `$resolve`.
 */
function withPlaces(text: string, path: string): string {
  if (!/\bimport\s*\.\s*meta\b|__dirname|__filename/.test(text)) return text;
  const url = JSON.stringify(pathToFileURL(path).href);
  const folder = JSON.stringify(dirname(path));
  const file = JSON.stringify(path);
  const meta = `{url:${url},dirname:${folder},filename:${file},main:false,resolve:(path)=>$resolve(path,${url})}`;
  const declared = `var ${places['import.meta']}=${meta},${places.__dirname}=${folder},${places.__filename}=${file};`;
  // A hashbang is allowed only at the very start.
  return declared + (text.startsWith('#!') ? '//' : '') + text;
}

/**
 * Compiles a file with decorators on parameters, as NestJS has them. Only TypeScript's older
 * decorators allow that, and esbuild reads no tsconfig.json for a file that a plugin has found.
 */
async function withOldDecorators(contents: string, loader: Loader, sourcefile: string) {
  if (!loader.startsWith('ts') || !/\bconstructor\s*\([^)]*?(?<![\w'"])@\w/.test(contents))
    return { contents, loader };
  // The pattern also matches in strings and comments. If the file compiles, it has no real
  // parameter decorators.
  if (await transform(contents, { loader }).catch(() => undefined)) return { contents, loader };
  const tsconfigRaw = { compilerOptions: { experimentalDecorators: true } };
  const options = {
    loader,
    sourcefile,
    tsconfigRaw,
    sourcemap: 'inline',
    jsx: 'preserve',
  } as const;
  return { contents: (await transform(contents, options)).code, loader: 'jsx' as const };
}

/**
 * Enables Immer's plugins for a file that uses Immer. An application does so when it starts, in a
 * file that isn't loaded.
 */
async function immerSetup(text: string, loader: Loader): Promise<string> {
  const importsProduce = /^import\s(?!type\b)[^;'"]*\bproduce[^;'"]*['"]immer['"]/m;
  if (!importsProduce.test(text) || !importsProduce.test(await codeOnly(text, loader))) return '';
  return `\nimport { enableMapSet as $enableMapSet, enablePatches as $enablePatches } from 'immer';\n$enableMapSet();\n$enablePatches();`;
}

/**
 * Code to append to a file, which exports its unexported top-level machines, and the functions and
 * configurations that make them.
 */
async function exportOfHidden(text: string, loader: Loader): Promise<string> {
  const statements = text.split(/^(?=[A-Za-z@])/m);
  const names = statements.flatMap((statement) => {
    const name = /^(?:const|let|var|function) (\w+)\b/.exec(statement)?.[1];
    return name !== undefined && /\bcreateMachine\(/.test(statement) ? [name] : [];
  });
  // Also expose the variables passed to `createMachine`. If the function around that call can't be
  // run, the configuration still gives the machine.
  for (const [, name] of text.matchAll(
    /\bcreateMachine\(\s*(?!(?:this|null|undefined|true|false)\b)([A-Z_a-z]\w*)\s*[,)]/g,
  ))
    names.push(name!);
  // Only an ES module can take an extra export. A CommonJS module has a single one.
  if (names.length === 0 || !/^(?:import|export)\b/m.test(await codeOnly(text, loader))) return '';
  // Test each name with `typeof`, because the line that declares it may be inside a comment or a
  // function.
  const fields = [...new Set(names)].map(
    (name) => `...(typeof ${name} !== 'undefined' && { ${name} })`,
  );
  return `\nexport const ${hiddenMachines} = { ${fields.join(', ')} };`;
}

/**
 * A file without comments and with each template string on one line, so that whatever starts a line
 * is code.
 */
async function codeOnly(text: string, loader: Loader): Promise<string> {
  const supported = { 'template-literal': false };
  const compiled = transform(text, { loader, supported, legalComments: 'none' });
  // Ignore a syntax error here, because the build reports it.
  return (await compiled.catch(() => ({ code: text }))).code;
}

/** The empty module that replaces styles, pictures and other assets. No machine depends on them. */
const asset = { contents: 'module.exports = {};' };
