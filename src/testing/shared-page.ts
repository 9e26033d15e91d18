import { existsSync } from 'node:fs';
import { specsFolder } from '../base/package-files.ts';
import type { PropertyResult } from '../engine/verdict/verdict.ts';
import { declarationStack, type Protocol } from '../protocol/protocol.ts';
import { traceHtml } from '../report/pictures/network/network-player.ts';
import { pathFrom, stackFrames } from '../base/portable.ts';
import { pageHint, savePage, shareText } from './share-text.ts';

/** The longest counterexample that fits on a page, as for `--format html`. */
const stepsMax = 300;

/** Saves a page that plays a counterexample, like {@link shareText}, unless it is too long. */
export function shareTraceText(protocol: Protocol, property: PropertyResult): string {
  const { trace } = property;
  if (trace === undefined || trace.steps.length > stepsMax) return '';
  const spec = fileOf(protocol) ?? protocol.id;
  return shareText(protocol.id, () => traceHtml(trace, { spec, property }));
}

/**
 * Saves the page of a counterexample with live processes, which no command can replay.
 *
 * @returns Its path, and a line that tells where it is. Without a page, the path is empty and the
 *   line says why.
 */
export function saveRecordedPage(property: PropertyResult, folder: string | undefined) {
  const trace = property.trace!;
  const { id } = trace.model.protocol;
  try {
    if (trace.steps.length > 2 * stepsMax) throw new Error('the run is too long');
    const file = savePage(
      `${id}.${property.name}`,
      traceHtml(trace, { spec: id, property }),
      folder,
    );
    return { file, hint: pageHint(file) };
  } catch (error) {
    return { file: '', hint: `No page was saved: ${(error as Error).message}.` };
  }
}

/**
 * The file that declares a protocol, as a path from the current folder. Undefined if it isn't
 * known.
 */
export function fileOf(protocol: Protocol): string | undefined {
  // The first frame is `defineProtocol` itself. A test runner may add a query to a path.
  const places = stackFrames(declarationStack(protocol))
    .slice(1)
    .map(({ file }) => file.replace(/\?.*$/, ''));
  const file = places.find((path) => existsSync(path));
  // Bundled protocols are found by their ids.
  if (file === undefined || file.startsWith(specsFolder)) return undefined;
  return `${pathFrom('.', file)}#${protocol.id}`;
}
