import type { CodeReader } from '../../../check/machine/description.ts';
import type { WrittenFunction } from '../../../check/machine/inline-code.ts';
import { closureVariable } from '../../../engine/functions/function-internals.ts';
import { findWrittenPlace } from '../import-file.ts';
import { madeOf } from '../spec-exports.ts';
import { writtenBody } from './chart-reader.ts';

/**
 * Caches the machine that each factory returns. A factory is called only once, because its machine
 * may spawn another of its kind.
 */
const machinesMade = new Map<unknown, unknown>();

/** Reads the functions of the files that this process has imported. */
export const importedCodeReader: CodeReader = {
  findWritten,
  findLogic: (code, variable, isCalled) => {
    const [name = '', ...fields] = variable.split('.');
    const value = fields.reduce(
      (holder, field) => (holder as Readonly<Record<string, unknown>> | undefined)?.[field],
      closureVariable(code, name),
    );
    return isCalled ? machinesMade.getOrInsertComputed(value, () => madeOf(value, {})) : value;
  },
};

function findWritten(code: object): WrittenFunction | undefined {
  const place = findWrittenPlace(code);
  if (place === undefined) return undefined;
  const { file, source, line, column } = place;
  const lineStart = source.split('\n', line - 1).reduce((sum, text) => sum + text.length + 1, 0);
  const body = writtenBody(source, !/\.[cm]?ts$/i.test(file), lineStart + column);
  return body && { ...body, place: { file, line } };
}
