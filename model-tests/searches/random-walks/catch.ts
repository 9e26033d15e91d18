import { readFileSync } from 'node:fs';
import { replayTrace, traceFromJson, type Protocol, type Trace } from '#faultline';
import { expectNoViolation, ViolationError } from '../../../src/testing/index.ts';
import type { Beyond } from './beyond.ts';

/** A violation found by random walks of a protocol with a mutation. */
export interface Caught {
  readonly property: string;
  /** The trace, shrunk and saved. */
  readonly trace: Trace;
  readonly file: string;
}

/**
 * Takes random walks of a protocol with a mutation, with parameters too large for an exhaustive
 * check.
 *
 * @param folder - The folder for the saved trace.
 * @returns The violation, or undefined if there is none.
 */
export async function catchBeyond(
  protocol: Protocol,
  { parameters, mutation, faultWeight }: Beyond,
  folder: string,
): Promise<Caught | undefined> {
  const how = { parameters, mutation, faultWeight, seed: 1, runs: 500, save: folder };
  try {
    await expectNoViolation(protocol, how);
    return undefined;
  } catch (error) {
    if (!(error instanceof ViolationError)) throw error;
    const { property, trace, file } = error;
    return { property, trace, file };
  }
}

/** Replays a saved trace and returns the labels of its steps. */
export async function replayed(protocol: Protocol, file: string): Promise<readonly string[]> {
  const trace = replayTrace(protocol, await traceFromJson(readFileSync(file, 'utf8')));
  return trace.steps.map(({ label }) => label);
}
