import { FaultlineError, shortenTrace, type Protocol, type Trace } from '#faultline';
import { expect } from 'vitest';
import { mutatedSize } from '../../src/docgen/catching-sizes.ts';
import { counterexampleOf, isCaughtIn, replayedLabels } from './caught.ts';
import { everySpec } from './every-spec.ts';
import { recordOf } from './results.ts';

/** A mutation of a bundled spec. */
export interface BundledMutation {
  readonly protocol: Protocol;
  readonly name: string;
  /** The length that it declares for its shortest counterexample. */
  readonly steps: number | undefined;
}

const all: readonly BundledMutation[] = everySpec.flatMap((protocol) =>
  Object.entries(protocol.mutations).map(([name, { steps }]) => ({ protocol, name, steps })),
);

/** The mutations whose counterexamples are so short that a search takes less than a second. */
export const shallowMutations = all.filter(({ steps = Infinity }) => steps <= 6);

/** All other mutations. */
export const deepMutations = all.filter((one) => !shallowMutations.includes(one));

/**
 * Expects a shortest counterexample of the declared length, which can be saved and replayed. Also
 * expects a violation in the size that `results.json` names for the mutation. The tests of the
 * results verify the correct charts in that size.
 */
export async function expectCaught({ protocol, name, steps }: BundledMutation): Promise<void> {
  const found = counterexampleOf(protocol, name);
  expect(found.labels.length).toBe(steps);
  expect(await replayedLabels(protocol, found)).toEqual(found.labels);
  // Random runs test a mutation that has no size.
  const size = recordOf(protocol.id).caughtIn![name] as string | null;
  if (size === null) return;
  const model = mutatedSize(protocol, name, size)!;
  const isCaught =
    violates({ ...found.trace, model }, found.name) || isCaughtIn(protocol, name, size);
  expect(isCaught, `in size ${size}`).toBe(true);
}

/**
 * Whether the actions of a trace violate a property of its model, within the constraint. That saves
 * a second search.
 */
export function violates(trace: Trace, property: string): boolean {
  try {
    shortenTrace(trace, property);
    return true;
  } catch (error) {
    if (error instanceof FaultlineError && error.code === 'FL503') return false;
    throw error;
  }
}
