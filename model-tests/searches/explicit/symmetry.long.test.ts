import { checkSync } from '#faultline';
import { expect, it } from 'vitest';
import { twoPhaseCommitAbstract } from '../../../specs/two-phase-commit-abstract/spec.ts';

it('A check with symmetry has one state for each orbit of 9 resource managers', () => {
  const options = { parameters: { resourceManagers: 9 }, symmetry: true };
  expect(checkSync(twoPhaseCommitAbstract, options).distinctStates).toBe(2_232);
});
