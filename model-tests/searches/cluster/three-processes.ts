import type { CheckOptions, CheckResult, Protocol } from '#faultline';
import { checkTogether, isLiveness } from '#faultline/internal';
import { Killed, MemoryBroker } from './memory-links.ts';

/** The choices of a test with three processes. */
export interface Circumstances {
  /** Decides when messages arrive. */
  readonly seed?: number;
  /** Kills the process of shard 1 when it has sent this much, starts it again, and so on. */
  readonly killAfter?: readonly number[];
}

/**
 * Checks with three processes in memory. Almost nothing is explored in advance, so they have to ask
 * each other.
 */
export async function checkWithThree(
  protocol: Protocol,
  options: CheckOptions,
  { seed = 1, killAfter = [] }: Circumstances = {},
): Promise<readonly CheckResult[]> {
  const broker = new MemoryBroker(3, seed);
  const digest = (text: string) => text;
  const work = async (shard: number, [dies, ...later]: readonly number[]): Promise<CheckResult> => {
    const link = broker.connect(shard, dies);
    try {
      return await checkTogether(protocol, { ...options, link, digest, sampledStates: 10 });
    } catch (error) {
      if (!(error instanceof Killed)) throw error;
      return work(shard, later);
    }
  };
  return Promise.all([work(0, []), work(1, killAfter), work(2, [])]);
}

/** What must be the same for any number of processes if the search is complete. */
export function comparable(result: CheckResult) {
  const { distinctStates, generatedStates, depth, endStates, constrainedStates, model } = result;
  const properties = result.properties
    .filter(({ name }) => !isLiveness(model.properties[name]!))
    .map(({ name, verdict, trace }) => ({ name, verdict, length: trace?.steps.length }));
  return { distinctStates, generatedStates, depth, endStates, constrainedStates, properties };
}
