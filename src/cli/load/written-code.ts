import { SourceMap, type SourceMapPayload, type SourceMapping } from 'node:module';
import type { Bundle } from './bundle-file.ts';

/**
 * Makes a function that finds code of a bundle in the user's files, with the types, the names and the constants that
 * compiling has removed or changed.
 *
 * @returns A function from compiled code to the text of its file, from the same place on. Undefined for other code.
 */
export function writtenCodeIn({
  code,
  sourceMap,
}: Bundle): (compiled: string) => string | undefined {
  let map: SourceMap | undefined;
  let payload: SourceMapPayload | undefined;
  return (compiled) => {
    const at = code.indexOf(compiled);
    if (at < 0) return undefined;
    payload ??= JSON.parse(sourceMap) as SourceMapPayload;
    map ??= new SourceMap(payload);
    const before = code.slice(0, at).split('\n');
    const [line, column] = [before.length - 1, before.at(-1)!.length];
    const found = map.findEntry(line, column) as Partial<SourceMapping>;
    // The call that keeps the name of a function has the same place as the function.
    const isHere = /^(?:\/\*.*\*\/ )?(?:__name\d*\()?$/.test(
      before.at(-1)!.slice(found.generatedColumn),
    );
    if (found.generatedLine !== line || !isHere) return undefined;
    const text = payload.sourcesContent[payload.sources.indexOf(found.originalSource!)];
    const lines = text?.split(/\r?\n/).slice(found.originalLine, found.originalLine! + linesMax);
    return lines?.join('\n').slice(found.originalColumn);
  };
}

/** A label shows only the beginning of a function. */
const linesMax = 60;
