import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';

/** For each spec, the hash of the code whose results are in its `results.json`. */
const record = new URL('checked-specs.json', import.meta.url);

/** Whether the code of a spec has changed since `npm run docs:update -- --check` wrote its `results.json`. */
export function hasChanged(spec: string): boolean {
  return recordedHashes()[spec] !== hashCode(specFile(spec));
}

/** Records that `results.json` of a spec has the results of its present code. */
export function recordAsChecked(spec: string): void {
  const hashes = { ...recordedHashes(), [spec]: hashCode(specFile(spec)) };
  writeFileSync(record, `${JSON.stringify(hashes, Object.keys(hashes).sort(), 2)}\n`);
}

/** A hash of a module and of all files that it imports, without packages and Faultline. Comments and layout don't count. */
export function hashCode(file: string): string {
  const { outputFiles } = buildSync({
    entryPoints: [file],
    bundle: true,
    write: false,
    format: 'esm',
    packages: 'external',
    external: ['#faultline', '#faultline/internal'],
    minifyWhitespace: true,
  });
  return createHash('sha256').update(outputFiles[0]!.contents).digest('hex').slice(0, 16);
}

function specFile(spec: string): string {
  return fileURLToPath(new URL(`../../specs/${spec}/spec.ts`, import.meta.url));
}

function recordedHashes(): Readonly<Record<string, string>> {
  return JSON.parse(readFileSync(record, 'utf8')) as Record<string, string>;
}
