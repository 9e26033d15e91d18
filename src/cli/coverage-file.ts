import { appendFileSync, readFileSync } from 'node:fs';
import { FaultlineError } from '../base/errors.ts';
import { shellWord } from '../report/text-layout.ts';
import {
  coverageRecordsIn,
  type CoverageRecord,
  type CoverageSource,
  type VisitedParts,
} from '../traces/logs/coverage-record.ts';
import type { CommandInput } from './options/options.ts';
import { writing } from './load/guard.ts';

/** A file of coverage records, one on each line. */
export interface CoverageFile {
  /** Adds a record. Several programs can do so at the same time. */
  append(visited: VisitedParts | undefined, source: CoverageSource, spec: string): void;
}

/**
 * The file given as `--coverage`, if any.
 *
 * @throws FaultlineError `FL604` if it can't be written, before a long run is wasted.
 */
export function coverageFile(given: CommandInput<{ coverage: string }>): CoverageFile | undefined {
  const path = given.options.coverage;
  if (path === undefined) return undefined;
  const write = (text: string) => writing(path, () => appendFileSync(path, text));
  write('');
  return {
    append: (visited, source, spec) => {
      if (visited !== undefined) write(`${JSON.stringify(visited.record(source, spec))}\n`);
    },
  };
}

/**
 * Reads all records of a file.
 *
 * @throws FaultlineError `FL604` if it can't be read; `FL501` or `FL502` for an invalid line, or if
 *   there is none.
 */
export function readCoverage(path: string): readonly CoverageRecord[] {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    throw new FaultlineError(
      'FL604',
      `The coverage file "${path}" cannot be read: ${(error as Error).message}.`,
      'check the path; `npx faultline run <spec> --coverage <file>` writes one.',
      { cause: error },
    );
  }
  const records = coverageRecordsIn(text, path);
  if (records.length > 0) return records;
  throw new FaultlineError(
    'FL501',
    `The coverage file "${path}" has no records.`,
    `add some: npx faultline run <spec> --coverage ${shellWord(path)}.`,
  );
}
