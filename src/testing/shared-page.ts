import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { PropertyResult } from '../engine/verdict/verdict.ts';
import { declarationStack, type Protocol } from '../protocol/protocol.ts';
import { traceHtml } from '../report/network/network-player.ts';
import { makeFolders } from '../report/write-files.ts';

/** Where failed tests save traces and pages. */
export const testFolder = join(tmpdir(), 'faultline-traces');

/**
 * Saves a page that plays a failure, and tells where it is. The same failure always gets the same file.
 *
 * @param name - The start of the file name.
 * @returns A line for the message of the test. Empty if the page can't be saved, which must not hide the failure.
 */
export function shareText(name: string, page: () => string): string {
  try {
    const html = page();
    const digits = createHash('sha256').update(html).digest('hex').slice(0, 6);
    const file = join(testFolder, `${name.replace(/[^\w.-]+/g, '-').slice(0, 60)}.${digits}.html`);
    makeFolders(testFolder, { dirname, existsSync, mkdirSync, statSync });
    writeFileSync(file, html);
    return `To share it, send this page, which plays it: ${file}`;
  } catch {
    return '';
  }
}

/** The longest counterexample that fits on a page, as for `--format html`. */
const stepsMax = 300;

/** Saves a page that plays a counterexample, like {@link shareText}, unless it is too long. */
export function shareTraceText(protocol: Protocol, property: PropertyResult): string {
  const { trace } = property;
  if (trace === undefined || trace.steps.length > stepsMax) return '';
  const spec = fileOf(protocol) ?? protocol.id;
  return shareText(protocol.id, () => traceHtml(trace, { spec, property }));
}

/** The folder of the package, whose own protocols are found by their ids. */
const ownFolder = fileURLToPath(new URL('../..', import.meta.url));

/** The file that declares a protocol, as a path from the current folder. Undefined if it isn't known. */
export function fileOf(protocol: Protocol): string | undefined {
  const places = (declarationStack(protocol) ?? '')
    .split('\n')
    // The message, and `defineProtocol` itself.
    .slice(2)
    .map(
      (line) =>
        /(?:\(|at )((?:file:\/\/)?\/?[^():]*(?::[\\/][^():]*)?):\d+:\d+\)?$/.exec(line)?.[1] ?? '',
    )
    .map((path) => (path.startsWith('file:') ? fileURLToPath(path) : path).replace(/\?.*$/, ''));
  const file = places.find((path) => existsSync(path));
  if (file === undefined || file.startsWith(join(ownFolder, 'specs'))) return undefined;
  return `${relative('.', file)}#${protocol.id}`;
}
