import { checkSync } from '#faultline';
import { expect, it } from 'vitest';
import { withOnly } from '../support/caught.ts';
import { textbookModels } from '../support/models.ts';
import { resultIn } from '../support/results.ts';

// These sizes of the specs have no extension that changes a step, so the model must have their
// recorded states.
it.each([
  ['two-phase-commit', 'tiny', { participants: 2, crashes: 1 }],
  ['three-phase-commit', 'tiny', { participants: 2, crashes: 2 }],
  ['lamport-clocks', 'tiny', { processes: 2, rounds: 2 }],
  ['vector-clocks', 'tiny', { processes: 2, rounds: 2, crashes: 1 }],
])('The model of %s holds, with the states of the size %s', (id, size, parameters) => {
  const { properties, distinctStates } = checkSync(textbookModels[id]!, {
    parameters,
    search: 'breadth-first',
  });
  expect(properties.filter(({ verdict, expected }) => verdict !== (expected ?? 'holds'))).toEqual(
    [],
  );
  expect(distinctStates).toBe(resultIn(id, size).distinct);
});

it("Redlock's model holds until a client is paused", () => {
  const verdictWith = (pauses: number) =>
    checkSync(withOnly(['mutualExclusion'], textbookModels.redlock!), {
      parameters: { nodes: 2, pauses },
    }).verdict;
  expect([verdictWith(0), verdictWith(1)]).toEqual(['holds', 'violated']);
});

it("Raft's model holds in its bounds, and refuses requests of old terms", () => {
  const { verdict, coverage } = checkSync(textbookModels.raft!, {
    parameters: { servers: 2, crashes: 0 },
  });
  expect(verdict).toBe('holds in bounds');
  const refusals = coverage.items.filter(({ name }) =>
    /on\.(requestVote\[2|appendEntries\[1)\]/.test(name),
  );
  expect(refusals.map(({ exercised }) => exercised)).toEqual([true, true]);
});
