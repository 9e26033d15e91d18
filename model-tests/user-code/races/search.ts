import { expectEveryInterleaving } from '../../../src/testing/index.ts';
import type { InterleavingOptions, InterleavingResult, World } from '../../../src/testing/index.ts';

export type Test = (world: World) => Promise<void>;

/** The result of a short search that passes. */
export async function search(
  test: Test,
  options: InterleavingOptions = {},
): Promise<InterleavingResult> {
  const results: InterleavingResult[] = [];
  const report = (result: InterleavingResult) => void results.push(result);
  await expectEveryInterleaving(test, { runs: 0, freeRuns: 2, report, ...options });
  return results[0]!;
}
