import { checkSync, propertiesFor, type role } from '#faultline';
import { describe, expect, it } from 'vitest';
import { verdictsOf } from '../../../model-tests/compared-with/published-models/counts.ts';
import { caughtBy } from '../../../model-tests/support/caught.ts';
import { twoPhaseCommitAbstract, type resourceManager } from '../spec.ts';
import { resultsOf } from '../../../model-tests/support/results.ts';

type Roles = { readonly resourceManager: ReturnType<typeof role<typeof resourceManager, number>> };

const states = ['working', 'prepared', 'committed', 'aborted'] as const;

/**
 * The theorem of TwoPhase.tla, step by step: each step either leaves the resource managers
 * unchanged, or changes them as a step of TCommit.tla does.
 */
const refined = {
  ...twoPhaseCommitAbstract,
  properties: {
    isStepOfTCommit: propertiesFor<Roles>().stepInvariant(
      'every step is allowed by TCommit.tla',
      (before, after) => {
        const [now, next] = [before, after].map((view) =>
          view.all('resourceManager').map((rm) => states.find((state) => rm.matches(state))),
        );
        const changes = (next ?? []).flatMap((state, index) =>
          state === now?.[index] ? [] : [`${now?.[index]} → ${state}`],
        );
        return changes.length === 0 || (changes.length === 1 && mayHappen(changes[0], now ?? []));
      },
    ),
  },
};

/**
 * Whether the action `change` of TCommit.tla is enabled when the resource managers are in the
 * states `now`.
 */
function mayHappen(change: string | undefined, now: readonly (string | undefined)[]): boolean {
  switch (change) {
    case 'working → prepared':
      return true;
    case 'prepared → committed':
      return now.every((state) => state === 'prepared' || state === 'committed');
    case 'working → aborted':
    case 'prepared → aborted':
      return !now.includes('committed');
    default:
      return false;
  }
}
describe('Two-phase commit, abstract', () => {
  // Before the decision, a resource manager has 4 states: working, aborted, prepared, or prepared
  // and known to be so by the transaction manager. After a commit it has 2 states, after an
  // abort 6. That makes 4ⁿ + 2ⁿ + 6ⁿ states. There are (n+1)4ⁿ + 1 enabled steps before the
  // decision, n2ⁿ after a commit, 8n6ⁿ⁻¹ after an abort, plus the initial state.
  // `model-tests/specs/results.*` compare the recorded counts with real checks.
  it.each(Object.entries(resultsOf('two-phase-commit-abstract')))(
    'has the expected counts in size %s',
    (size, counts) => {
      const n = Number(twoPhaseCommitAbstract.sizes[size]?.resourceManagers);
      expect(counts).toMatchObject({
        distinct: 4 ** n + 2 ** n + 6 ** n,
        generated: (n + 1) * 4 ** n + 1 + n * 2 ** n + 8 * n * 6 ** (n - 1) + 1,
      });
    },
  );

  it.each([1, 2, 3, 4])('takes only steps that TCommit.tla allows: %i managers', (count) => {
    const parameters = { resourceManagers: count };
    const result = checkSync(refined, { parameters });
    expect(verdictsOf(result)).toEqual({ isStepOfTCommit: 'holds' });
  });

  it.each(Object.keys(twoPhaseCommitAbstract.mutations))(
    'takes another step with a mutation: %s',
    (mutation) => {
      const result = checkSync(refined, { mutation, keepGoing: true });
      expect(verdictsOf(result)).toEqual({ isStepOfTCommit: 'violated' });
    },
  );
});

describe('A mutation of two-phase commit, abstract', () => {
  const mutations = Object.entries(twoPhaseCommitAbstract.mutations);

  it.each(mutations)('is not caught with a single resource manager: %s', (name) => {
    const property = caughtBy(twoPhaseCommitAbstract, name, { resourceManagers: 1 });
    expect(property?.verdict).toBe('holds');
  });
});
