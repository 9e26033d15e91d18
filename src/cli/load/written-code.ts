import { SourceMap, type SourceMapPayload, type SourceMapping } from 'node:module';
import { resolve } from 'node:path';
import { unescape } from 'node:querystring';
import type { Bundle } from './bundle-file.ts';

/**
 * Makes a function that finds code of a bundle in the user's files, with the types, the names and
 * the constants that compiling has removed or changed.
 *
 * @returns A function from compiled code to the text of its file, from the same place on. Undefined
 *   for other code.
 */
export function writtenCodeIn(bundle: Bundle): (compiled: string) => string | undefined {
  const find = writtenPlacesIn(bundle, '');
  return (compiled) => {
    const place = find(compiled);
    const lines = place?.source.split(/\r?\n/).slice(place.line - 1, place.line - 1 + linesMax);
    return lines?.join('\n').slice(place!.column);
  };
}

/** Where a function begins in a file of the user's. */
export interface WrittenPlace {
  readonly file: string;
  /** The text of the file. */
  readonly source: string;
  /** The line number, from 1. */
  readonly line: number;
  /** The column, from 0. */
  readonly column: number;
}

/**
 * Finds where a piece of compiled code was written in the user's files. If the bundle has it
 * several times, the last occurrence up to line `near` (from 0) is used.
 */
export type FindPlace = (compiled: string, near?: number) => WrittenPlace | undefined;

/**
 * Makes a function that finds where code of a bundle begins in the user's files.
 *
 * @param folder - The folder of the file that was bundled.
 */
export function writtenPlacesIn({ code, sourceMap }: Bundle, folder: string): FindPlace {
  let map: SourceMap | undefined;
  let payload: SourceMapPayload | undefined;
  return (compiled, near = 0) => {
    let nearest: readonly string[] | undefined;
    for (let at = code.indexOf(compiled); at >= 0; at = code.indexOf(compiled, at + 1)) {
      const before = code.slice(0, at).split('\n');
      if (nearest !== undefined && before.length - 1 > near) break;
      nearest = before;
    }
    if (nearest === undefined) return undefined;
    payload ??= JSON.parse(sourceMap) as SourceMapPayload;
    map ??= new SourceMap(payload);
    const line = nearest.length - 1;
    const start = nearest.at(-1)!;
    const found = map.findEntry(line, start.length) as Partial<SourceMapping>;
    // esbuild wraps a function in `__name(…)`, and the source map may point at that call instead of
    // the function.
    const isHere = /^(?:\/\*.*\*\/ )?(?:__name\d*\()?$/.test(start.slice(found.generatedColumn));
    if (found.generatedLine !== line || !isHere) return undefined;
    const source = payload.sourcesContent[payload.sources.indexOf(found.originalSource!)];
    if (source === undefined || source === null) return undefined;
    const file = resolve(folder, unescape(found.originalSource!));
    return { file, source, line: found.originalLine! + 1, column: found.originalColumn! };
  };
}

/** The maximum number of lines to read of a function, because a label shows only its beginning. */
const linesMax = 60;
