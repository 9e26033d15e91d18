import { expect, it } from 'vitest';
import { caughtBy } from '../support/caught.ts';
import { expectSize, mainSizes } from '../support/size.ts';

// The long and slow tests check the other protocols, sizes and mutations.
it.each(mainSizes)('has the results in results.json: $protocol.id, size $size', expectSize);

const mutationsOfMainSpecs: Readonly<Record<string, string>> = {
  'two-phase-commit': 'unilateral-abort-after-yes',
  'three-phase-commit': 'naive-timeouts',
  paxos: 'no-adopt',
  raft: 'vote-twice',
  redlock: 'minority',
  'lamport-clocks': 'no-ack-wait',
  'vector-clocks': 'merge-without-increment',
};

it.each(mainSizes)('catches a mutation of $protocol.id', ({ protocol }) => {
  const mutation = mutationsOfMainSpecs[protocol.id]!;
  const { violates, steps } = protocol.mutations[mutation]!;
  const { name, verdict, trace } = caughtBy(protocol, mutation)!;
  expect([name, verdict, trace?.steps.length]).toEqual([violates, 'violated', steps]);
});
