// The last part of `npm run build`: removes the declarations that no entry point of the package reaches, and the modules
// that only re-export what join-modules.js has moved, unless something imports them.
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

const files = readdirSync('dist', { recursive: true })
  .map((path) => join('dist', path))
  .filter((path) => /^dist[\\/](?:src|specs|testing\.)/.test(path) && /\.c?[jt]s$/.test(path));

const { exports, imports, bin } = JSON.parse(readFileSync('package.json', 'utf8'));
const targetsIn = (value) =>
  typeof value === 'string' ? [value] : Object.values(value).flatMap(targetsIn);
const entries = targetsIn({ exports, imports, bin }).map((target) => join(target).split('*'));
const isEntry = (path) =>
  entries.some(([start, end]) =>
    end === undefined ? path === start : path.startsWith(start) && path.endsWith(end),
  );

const isDeclaration = (path) => /\.d\.c?ts$/.test(path);
const onlyReexports = (path) =>
  readFileSync(path, 'utf8')
    .split('\n')
    .every((line) => /^(?:import .*|export .* from .*|)$/.test(line));

// Other modules stay in any case: some are started by their address.
const used = new Set(
  files.filter((path) => isEntry(path) || !(isDeclaration(path) || onlyReexports(path))),
);
// The set grows while it is visited.
for (const path of used) {
  const text = readFileSync(path, 'utf8');
  for (const [, name] of text.matchAll(/(?:from|import) ?\(?['"](\.[^'"]*)\.[jt]s['"]/g)) {
    const imported = join(dirname(path), name + (isDeclaration(path) ? '.d.ts' : '.js'));
    if (files.includes(imported)) used.add(imported);
  }
}
for (const path of files) if (!used.has(path)) rmSync(path);
